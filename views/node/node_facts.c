/* What is known of one node: what it says of itself, what others say of it, what we see of it. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/failover/readiness.h"
#include "analysis/health/peer_report.h"
#include "analysis/health/restart_advice.h"
#include "analysis/host/zone.h"
#include "analysis/lost_writes/keepable.h"
#include "analysis/replication/lag.h"
#include "analysis/state/group_state.h"
#include "analysis/state/server_state.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "features/maintenance/maintenance.h"
#include "model/lost_writes/stream_readers.h"
#include "model/phase.h"
#include "model/server_kind.h"
#include "model/server_timing.h"
#include "views/lag_cells.h"
#include "views/node/node_private.h"
#include "views/outlook.h"
#include "views/topology/topology.h"
#include "views/totals.h"

void node_facts_done(struct node_facts *f)
{
	free(f->items);
	memset(f, 0, sizeof(*f));
}

static struct node_fact *item_add(struct node_facts *f)
{
	struct node_fact *item;

	item = MEM_APPEND(f->items, f->count, f->cap);
	memset(item, 0, offsetof(struct node_fact, text) + 1);
	item->rank = RANK_OTHER;
	return item;
}

struct sieve {
	struct view *view;
	const struct view_context *context;
	struct node_fact title;      /* of the section */
	const char *label;           /* of the lines that have none of their own */
	bool is_titled, is_labelled; /* so is what was left */
};

static bool sieve_passes(const struct sieve *s, const struct node_fact *item)
{
	char line[sizeof(s->title.text) + sizeof(item->text) + 80];

	text_format(line, sizeof(line), "%s %s %s", s->title.text, s->label, item->text);
	return view_matches_servers(s->view, s->context, s->context->deployment_id, line);
}

static void sieve_take(struct sieve *s, struct node_facts *f, struct node_fact item)
{
	if (!item.label) {
		s->title = item;
		s->is_titled = false;
		return;
	}
	if (item.label[0]) {
		s->label = item.label;
		s->is_labelled = false;
	}
	if (!sieve_passes(s, &item))
		return;
	if (!s->is_titled && s->title.text[0])
		f->items[f->count++] = s->title;
	item.label = s->is_labelled ? "" : s->label;
	f->items[f->count++] = item;
	s->is_titled = s->is_labelled = true;
}

void node_facts_filter(struct node_facts *f, struct view *v, const struct view_context *c)
{
	struct sieve s = {.view = v, .context = c, .label = ""};
	size_t all = f->count;

	f->count = 0;
	for (size_t i = 0; i < all; i++)
		sieve_take(&s, f, f->items[i]);
	if (f->count == 0)
		facts_section(f, "nothing matches the filter");
}

void facts_section(struct node_facts *f, const char *title)
{
	struct node_fact *item = item_add(f);

	item->role = STYLE_TITLE;
	snprintf(item->text, sizeof(item->text), "%s", title);
}

void facts_add(struct node_facts *f, const char *label, enum style_role role, const char *fmt, ...)
{
	struct node_fact *item = item_add(f);
	va_list ap;

	item->label = label;
	item->role = role;
	va_start(ap, fmt);
	text_vformat(item->text, sizeof(item->text), fmt, ap);
	va_end(ap);
}

/* As facts_add, for a fact that has a rank other than RANK_OTHER. */
__attribute__((format(printf, 5, 6)))
static void facts_add_ranked(struct node_facts *f, enum fact_rank rank, const char *label, enum style_role role,
			     const char *fmt, ...)
{
	struct node_fact *item = item_add(f);
	va_list ap;

	item->rank = rank;
	item->label = label;
	item->role = role;
	va_start(ap, fmt);
	text_vformat(item->text, sizeof(item->text), fmt, ap);
	va_end(ap);
}

static void facts_add_id(struct node_facts *f, const char *label, const char *id)
{
	facts_add(f, label, STYLE_TEXT, "%s", id[0] ? id : "?");
	f->items[f->count - 1].is_id = true;
}

enum style_role facts_own_role(const struct node_facts *f)
{
	return f->own_stale ? STYLE_STALE : STYLE_TEXT;
}

int64_t facts_rounded(const struct node_facts *f, int64_t value)
{
	return f->brief ? units_calm(value) : value;
}

/* "?" for what is not known. All return out, or a literal. */
static const char *facts_bytes(int64_t value, char out[UNITS_BYTES])
{
	return value == FACT_UNKNOWN || value < 0 ? "?" : units_bytes(value, out);
}

static const char *facts_age(const struct view_context *c, int64_t since_ms, char out[UNITS_BYTES])
{
	return units_age(c->now_ms > since_ms ? c->now_ms - since_ms : 0, out);
}

/* Without the seconds, which would tick on a quiet screen. */
static const char *facts_calm_age(const struct view_context *c, int64_t since_ms, char out[UNITS_BYTES])
{
	int64_t minutes = c->now_ms > since_ms ? (c->now_ms - since_ms) / 60000 : 0;

	if (minutes < 1)
		snprintf(out, UNITS_BYTES, "<1 m");
	else if (minutes < 60)
		snprintf(out, UNITS_BYTES, "%lld m", (long long)minutes);
	else
		units_age(minutes * 60000, out);
	return out;
}

/* ", 12 s ago", or nothing for what came with the last polls. */
static const char *facts_ago(const struct view_context *c, int64_t at_ms, char out[FACTS_AGO_BYTES])
{
	int64_t quiet_ms = 3 * c->interval_ms > 3000 ? 3 * c->interval_ms : 3000;
	char text[UNITS_BYTES];

	out[0] = '\0';
	if (c->now_ms - at_ms > quiet_ms)
		snprintf(out, FACTS_AGO_BYTES, ", %s ago", facts_age(c, at_ms, text));
	return out;
}

/* --- what others say: Sentinels, the cluster's other nodes, its master ------------------------ */

#define SENTINELS_ASKED 16
#define HELLO_QUIET_MS  (2 * SENTINEL_HELLO_MS + 1000)

struct flag_name {
	uint32_t flag;
	const char *name;
};

static const struct flag_name sentinel_flags[] = {
    {SFLAG_S_DOWN, "s_down"},
    {SFLAG_O_DOWN, "o_down"},
    {SFLAG_MASTER, "master"},
    {SFLAG_SLAVE, "slave"},
    {SFLAG_SENTINEL, "sentinel"},
    {SFLAG_DISCONNECTED, "disconnected"},
    {SFLAG_MASTER_DOWN, "master_down"},
    {SFLAG_FAILOVER_IN_PROGRESS, "failover_in_progress"},
    {SFLAG_PROMOTED, "promoted"},
    {SFLAG_RECONF_SENT, "reconf_sent"},
    {SFLAG_RECONF_INPROG, "reconf_inprog"},
    {SFLAG_RECONF_DONE, "reconf_done"},
    {SFLAG_FORCE_FAILOVER, "force_failover"},
    {SFLAG_COORDINATED_FAILOVER, "coordinated_failover"},
    {SFLAG_SCRIPT_KILL_SENT, "script_kill_sent"},
    {SFLAG_MASTER_REBOOT, "master_reboot"},
    {0, NULL},
};
static const struct flag_name cluster_flags[] = {
    {CFLAG_MASTER, "master"},         {CFLAG_SLAVE, "slave"},
    {CFLAG_PFAIL, "fail?"},           {CFLAG_FAIL, "fail"},
    {CFLAG_HANDSHAKE, "handshake"},   {CFLAG_NOADDR, "noaddr"},
    {CFLAG_NOFAILOVER, "nofailover"}, {0, NULL},
};

static const char *flags_text(const struct flag_name *names, uint32_t flags,
			      char out[FACTS_FLAGS_BYTES])
{
	size_t len = 0;

	out[0] = '\0';
	for (; names->name; names++) {
		if (!(flags & names->flag))
			continue;
		text_format(out + len, FACTS_FLAGS_BYTES - len, "%s%s", len ? "," : "", names->name);
		len = strlen(out);
	}
	return out[0] ? out : "no flags";
}

/* As the servers write them; returns out, or a literal for none. */
static const char *facts_sentinel_flags(uint32_t flags, char out[FACTS_FLAGS_BYTES])
{
	return flags_text(sentinel_flags, flags, out);
}

static enum style_role facts_sentinel_flags_style(uint32_t flags)
{
	if (flags & SFLAG_O_DOWN)
		return STYLE_CRITICAL;
	return flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED | SFLAG_MASTER_DOWN) ? STYLE_WARNING
									       : STYLE_TEXT;
}

static void add_said_down(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	char since[CLOCK_ISO_BYTES], by[ENDPOINT_TEXT_BYTES];

	if (!n->said_down)
		return;
	/* No age: since when it is down stands in its state, and others notice later. */
	facts_add_ranked(f, RANK_HIDDEN, "down", STYLE_CRITICAL, "since %s, first reported by %s",
		  clock_format_dated(c->shown_wall_ms - (c->now_ms - n->said_down_ms), c->wall_ms, since),
		  n->said_down_by ? address_of(c->model, n->said_down_by, by) : "its deployment");
}

/* Sentinels that say the same in one line. */
static void add_master_views(struct node_facts *f, const struct view_context *c,
			     const struct group *g)
{
	char flags[FACTS_FLAGS_BYTES], by[ENDPOINT_TEXT_BYTES], old[FACTS_AGO_BYTES];

	for (size_t i = 0; i < g->view_count; i++) {
		uint32_t said = g->views[i].facts.flags;
		size_t same = 0, before = 0;
		int64_t oldest_ms = g->views[i].at_ms;

		for (size_t k = 0; k < g->view_count; k++) {
			if (g->views[k].facts.flags != said)
				continue;
			same++;
			before += k < i;
			if (g->views[k].at_ms < oldest_ms)
				oldest_ms = g->views[k].at_ms;
		}
		if (before > 0)
			continue;
		flags_text(sentinel_flags, said, flags);
		facts_ago(c, oldest_ms, old);
		if (same == 1 && g->view_count > 1)
			facts_add_ranked(f, RANK_HIDDEN, "Sentinel", facts_sentinel_flags_style(said), "%s: %s%s",
				  address_of(c->model, g->views[i].sentinel_id, by), flags, old);
		else
			facts_add_ranked(f, RANK_HIDDEN, "Sentinels", facts_sentinel_flags_style(said),
				  "%zu of %zu: %s%s", same, g->view_count, flags, old);
	}
}

static void add_replica_view(struct node_facts *f, const struct view_context *c,
			     const struct member_view *v)
{
	char flags[FACTS_FLAGS_BYTES], by[ENDPOINT_TEXT_BYTES], old[FACTS_AGO_BYTES],
	    prio[UNITS_BYTES];
	const struct listed_facts *s = &v->facts;

	facts_add_ranked(f, RANK_HIDDEN, "Sentinel", facts_sentinel_flags_style(s->flags), "%s: %s",
		  address_of(c->model, v->sentinel_id, by),
		  flags_text(sentinel_flags, s->flags, flags));
	facts_add(f, "", s->master_link_ok == 0 ? STYLE_WARNING : STYLE_TEXT,
		  "link to master %s, priority %s%s",
		  s->master_link_ok == 1   ? "ok"
		  : s->master_link_ok == 0 ? "err"
					   : "?",
		  units_exact(s->priority, prio), facts_ago(c, v->at_ms, old));
}

/* Whether a failover would make it the master; where the Sentinels are not of one mind, by how
 * many. */
static void add_promotion(struct node_facts *f, const struct view_context *c, const struct group *g,
			  const struct node *n)
{
	struct forecast *by = mem_alloc(sizeof(*by));
	struct forecast_replica first = {0};
	size_t asked = 0, take = 0, same = 0, other = 0;
	bool diverged = false;
	char why[FORECAST_REASONS_BYTES];

	for (size_t i = 0; i < g->view_count && i < SENTINELS_ASKED; i++) {
		const struct node *s = model_node(c->model, g->views[i].sentinel_id);
		const struct forecast_replica *r;

		if (!s || !node_is_connected(s))
			continue;
		forecast_by_sentinel(c->model, g, &g->views[i], FORECAST_CRASH, c->now_ms, by);
		if (!by->known)
			continue;
		asked++;
		take += by->candidate_id == n->id;
		diverged |= by->candidate_id == n->id && by->second_master;
		r = forecast_find(by, n->id);
		if (!r || !r->passed_over)
			continue;
		if (same == 0)
			first = *r;
		same += r->passed_over == first.passed_over;
		other += r->passed_over != first.passed_over;
	}
	if (take > 0)
		facts_add_ranked(f, RANK_PROMOTION, "promotion", take < asked ? STYLE_WARNING : STYLE_TEXT,
			  "%zu of %zu Sentinels would promote it", take, asked);
	if (take > 0 && diverged)
		facts_add(f, "", STYLE_CRITICAL, FORECAST_SECOND_MASTER);
	if (same > 0)
		facts_add_ranked(f, RANK_PROMOTION, take > 0 ? "" : "promotion", STYLE_WARNING,
			  "excluded by %zu of %zu Sentinels: %s%s", same, asked,
			  forecast_reasons(&first, why),
			  other > 0 ? "; other Sentinels give other reasons" : "");
	free(by);
}

static void add_ready(struct node_facts *f, const struct view_context *c, const struct group *g)
{
	struct failover_state failover;
	const struct readiness *r = &failover.readiness;

	if (g->view_count == 0)
		return;
	group_failover_outlook(c->model, g, c->now_ms, &failover);
	readiness_add_manual_choice(c->model, g, c->now_ms, &failover.readiness);
	/* The dashboard already names the candidate. */
	bool is_plain = c->dashboard && !c->zoomed && failover.outlook == FAILOVER_READY && r->verdict == READY_YES;

	if (is_plain && r->uncompared != 0)
		facts_add_ranked(f, RANK_READY, "ready", STYLE_TEXT, "%s; %s not checked", ready_words(r), readiness_uncompared(r));
	else
		facts_add_ranked(f, RANK_READY, "ready", failover.outlook == FAILOVER_READY ? STYLE_TEXT : STYLE_WARNING, "%s",
			  is_plain ? ready_words(r) : r->text);
}

static void add_peer_views(struct node_facts *f, const struct deployment *d, const struct node *n)
{
	char flags[FACTS_FLAGS_BYTES], hello[UNITS_BYTES];
	size_t listed = 0, shown = 0;

	for (size_t i = 0; i < d->group_count; i++) {
		const struct group *g = d->groups[i];
		const struct member_view *v;
		size_t at = 0;

		while (at < g->peer_count && g->peers[at].node_id != n->id)
			at++;
		if (at == g->peer_count)
			continue;
		v = &g->peers[at];
		listed++;
		if (shown >= FACTS_LISTED_MAX)
			continue;
		shown++;
		facts_add_ranked(f, RANK_HIDDEN, "peers", facts_sentinel_flags_style(v->facts.flags),
			  "%s: listed as %s, last hello %s ago", g->name,
			  flags_text(sentinel_flags, v->facts.flags, flags),
			  v->facts.last_hello_message_ms == FACT_UNKNOWN ? "?"
			  : v->facts.last_hello_message_ms < HELLO_QUIET_MS
			      ? "<5 s"
			      : units_age(v->facts.last_hello_message_ms, hello));
	}
	if (listed > shown)
		facts_add(f, "", STYLE_TEXT, "+%zu masters", listed - shown);
	if (listed == 0)
		facts_add_ranked(f, RANK_HIDDEN, "peers", STYLE_TEXT, "?");
}

static void add_cluster_word(struct node_facts *f, const struct view_context *c,
			     const struct node *n)
{
	const struct cluster_member *m = n->member;
	char flags[FACTS_FLAGS_BYTES], by[ENDPOINT_TEXT_BYTES], old[FACTS_AGO_BYTES],
	    epoch[UNITS_BYTES];

	if (!m || m->at_ms == 0) {
		facts_add(f, "cluster", STYLE_TEXT, "?");
		return;
	}
	facts_add_ranked(f, RANK_HIDDEN, "flags",
		  m->flags & CFLAG_FAIL    ? STYLE_CRITICAL
		  : m->flags & CFLAG_PFAIL ? STYLE_WARNING
					   : STYLE_TEXT,
		  "%s, %s", flags_text(cluster_flags, m->flags, flags),
		  m->link_connected ? "connected" : "not connected");
	facts_add(f, "epoch", STYLE_TEXT, "%s", units_exact(m->config_epoch, epoch));
	facts_add(f, "by", STYLE_TEXT, "%s%s", address_of(c->model, m->claimed_by, by),
		  facts_ago(c, m->at_ms, old));
	for (size_t i = 0; i < m->claim_count && i < FACTS_LISTED_MAX; i++)
		facts_add_ranked(f, RANK_HIDDEN, m->claims[i].fail ? "fail" : "fail?",
			  m->claims[i].fail ? STYLE_CRITICAL : STYLE_WARNING, "by %s%s",
			  address_of(c->model, m->claims[i].by, by),
			  facts_ago(c, m->claims[i].at_ms, old));
	if (m->claim_count > FACTS_LISTED_MAX)
		facts_add(f, "", STYLE_WARNING, "+%zu more", m->claim_count - FACTS_LISTED_MAX);
}

static void add_slots(struct node_facts *f, const struct node *n)
{
	char text[SENTENCE_BYTES] = "";
	size_t sum = 0, len = 0, listed = 0;

	if (!n->member || f->role != ROLE_MASTER)
		return;
	for (size_t i = 0; i < n->member->slot_count; i++) {
		const struct slot_range *r = &n->member->slots[i];

		sum += (size_t)(r->last - r->first) + 1;
		if (listed >= FACTS_LISTED_MAX)
			continue;
		listed++;
		len += (size_t)snprintf(text + len, sizeof(text) - len,
					r->first == r->last ? " %u" : " %u-%u", r->first, r->last);
	}
	if (n->member->slot_count > listed)
		snprintf(text + len, sizeof(text) - len, " +%zu more",
			 n->member->slot_count - listed);
	facts_add_ranked(f, RANK_SLOTS, "slots", STYLE_TEXT, "%zu%s%s", sum, sum ? ":" : "", text);
	for (size_t i = 0; i < n->member->open_count && i < FACTS_LISTED_MAX; i++)
		facts_add(f, n->member->open[i].importing ? "importing" : "migrating",
			  STYLE_WARNING, "slot %u %s %.8s", n->member->open[i].slot,
			  n->member->open[i].importing ? "from" : "to", n->member->open[i].peer);
}

/* What its master's INFO lists of it. After a promotion, that may be the last word of a dead master. */
static void add_masters_word(struct node_facts *f, const struct view_context *c,
			     const struct node *n)
{
	const struct node *master = n->listed_by ? model_node(c->model, n->listed_by) : NULL;
	char by[ENDPOINT_TEXT_BYTES], old[FACTS_AGO_BYTES];

	if (f->role == ROLE_MASTER || (n->upstream_id != 0 && master != model_node(c->model, n->upstream_id)))
		return;
	for (size_t i = 0; master && i < master->info.replica_count; i++) {
		const struct info_replica *r = &master->info.replicas[i];

		if (!node_is_at(c->model, n, &r->addr))
			continue;
		facts_add(f, "its master", STYLE_TEXT, "%s lists it as %s, offset %lld%s",
			  endpoint_format(&master->addr, by), r->state, (long long)r->offset,
			  facts_ago(c, master->info_at_ms, old));
		return;
	}
}

static void facts_add_others(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	const struct deployment *d = model_deployment(c->model, n->deployment_id);
	const struct group *g = n->group_id ? model_group(c->model, n->group_id) : NULL;
	const struct member_view *v = g ? group_replica_view(g, n->id) : NULL;
	size_t before;

	facts_section(f, "Seen by others");
	before = f->count;
	add_said_down(f, c, n);
	if (d && d->kind == KIND_CLUSTER) {
		add_cluster_word(f, c, n);
		add_slots(f, n);
	}
	if (n->is_sentinel && d)
		add_peer_views(f, d, n);
	else if (g && model_node_resolve(c->model, g->master_id) == n->id)
		add_master_views(f, c, g);
	else if (v)
		add_replica_view(f, c, v);
	if (g && !n->is_sentinel && model_node_resolve(c->model, g->master_id) == n->id)
		add_ready(f, c, g);
	else if (g && v)
		add_promotion(f, c, g, n);
	if (!n->is_sentinel)
		add_masters_word(f, c, n);
	if (f->count == before)
		facts_add(f, "", STYLE_TEXT, "nothing");
}

/* --- what it says of itself; a Sentinel, whom it watches -------------------------------------- */

/* The title of what it says of itself: with its age where that is more than a poll's. */
static void own_section(struct node_facts *f, const struct view_context *c, const struct node *n,
			const char *title)
{
	char text[80], old[UNITS_BYTES];

	if (!f->own_stale) {
		facts_section(f, title);
		return;
	}
	snprintf(text, sizeof(text), "%s, %s old", title, facts_age(c, n->info_at_ms, old));
	facts_section(f, text);
	f->items[f->count - 1].role = STYLE_STALE;
}

static void add_master_facts(struct node_facts *f, const struct node *n)
{
	const struct info_facts *i = &n->info;
	char a[UNITS_BYTES], b[UNITS_BYTES];
	size_t online = 0;

	for (size_t k = 0; k < i->replica_count; k++)
		online += strcmp(i->replicas[k].state, "online") == 0;
	facts_add_ranked(f, RANK_REPLICAS, "replicas", online < i->replica_count ? STYLE_WARNING : facts_own_role(f),
		  "%s, %zu online", units_exact(i->connected_slaves, a), online);
	if (n->repl_rate_bytes_s >= 0)
		facts_add_ranked(f, RANK_WRITES, "writes", facts_own_role(f), "%s", units_speed(n->repl_rate_bytes_s, a));
	if (i->backlog_active == 0)
		facts_add(f, "backlog", STYLE_WARNING, "off");
	else
		facts_add(f, "backlog", facts_own_role(f), "%s of %s used",
			  facts_bytes(i->backlog_histlen_bytes, a),
			  facts_bytes(i->backlog_size_bytes, b));
	if (i->failover_state[0] && strcmp(i->failover_state, "no-failover") != 0)
		facts_add(f, "failover", STYLE_WARNING, "%s", i->failover_state);
}

/* Only newer servers report these. */
static void add_link_counters(struct node_facts *f, const struct info_facts *i)
{
	int64_t buffered = i->valkey ? i->dual_channel_bytes : i->sync_buffer_bytes;
	char a[UNITS_BYTES], b[UNITS_BYTES];

	if (buffered > 0)
		facts_add(f, "buffered", facts_own_role(f), "%s of writes during the resync", facts_bytes(buffered, a));
	if (i->all_link_attempts <= 1)
		return;
	if (i->master_link_up_s >= 0)
		facts_add(f, "linked for", facts_own_role(f), "%s", units_age(i->master_link_up_s * 1000, a));
	facts_add(f, "attempts", facts_own_role(f), "%s to connect, %s since the last break",
		  units_exact(i->all_link_attempts, a), units_exact(i->link_attempts, b));
	if (i->disconnected_s > 0)
		facts_add(f, "link down", facts_own_role(f), "%s in total", units_age(i->disconnected_s * 1000, a));
}

static void add_replica_facts(struct node_facts *f, const struct view_context *c,
			      const struct node *n)
{
	const struct info_facts *i = &n->info;
	char a[ENDPOINT_TEXT_BYTES], b[UNITS_BYTES], d[UNITS_BYTES];
	struct lag lag;
	struct lag_forecast outlook;
	enum style_role lag_role;

	lag_shown(c->model, n, c->now_ms, &lag);
	const struct lag_cells cells = lag_cells_of(c, n, &lag);
	lag_forecast_of(c->model, n, &lag, &outlook);
	/* The lag is its master's word as much as its own. */
	lag_role = lag.current ? facts_own_role(f) : STYLE_STALE;
	facts_add_ranked(f, RANK_REPLICA_OF, "replica of", facts_own_role(f), "%s",
		  endpoint_is_set(&i->master) ? endpoint_format(&i->master, a) : "(unknown)");
	if (lag.syncing)
		facts_add(f, "link", STYLE_WARNING, "full resync, %s of %s",
			  facts_bytes(i->sync_read_bytes, b),
			  i->sync_total_bytes > 0 ? facts_bytes(i->sync_total_bytes, d) : "?");
	else if (i->master_link_up == 0)
		facts_add(f, "link", STYLE_WARNING, "down %s",
			  i->master_link_down_s >= 0 ? units_age(i->master_link_down_s * 1000, b)
						     : "");
	else
		facts_add(f, "link", facts_own_role(f), "%s", i->master_link_up == 1 ? "up" : "?");
	add_link_counters(f, i);
	if (cells.in_records)
		facts_add_ranked(f, RANK_LAG, "lag", lag_role, "%s records", units_exact(cells.records, b));
	else if (lag.bytes == FACT_UNKNOWN || lag.syncing)
		facts_add_ranked(f, RANK_LAG, "lag", lag_role, "?");
	else
		facts_add_ranked(f, RANK_LAG, "lag", cells.stale ? STYLE_STALE : facts_own_role(f), "%s, %s",
			  units_bytes(lag.bytes, b), cells.basis == LAG_BEST ? "most data" : lag_delay_text(&cells, d));
	if (lag.off_backlog)
		facts_add_ranked(f, RANK_HEADROOM, "headroom", STYLE_WARNING, "none: %s",
			  outlook_format(&outlook, a));
	else
		facts_add_ranked(f, RANK_HEADROOM, "headroom", lag_role, "%s%s",
			  facts_bytes(lag.backlog_headroom_bytes, b),
			  lag.backlog_headroom_bytes >= 0 ? " of backlog left" : "");
	facts_add(f, "priority", i->priority == 0 ? STYLE_WARNING : facts_own_role(f), "%s",
		  i->priority == 0 ? "0: never promoted" : units_exact(i->priority, b));
}

static void add_stream_reader(struct node_facts *f, const struct node *n)
{
	char who[READER_TEXT_BYTES];

	if (keepable_reader(n))
		facts_add(f, "stream", STYLE_TEXT, "read by %s",
			  reader_describe(keepable_reader(n), who));
}

static void add_replication(struct node_facts *f, const struct view_context *c,
			    const struct node *n)
{
	const struct info_facts *i = &n->info;
	char a[UNITS_BYTES], b[UNITS_BYTES], d[UNITS_BYTES];

	own_section(f, c, n, "Replication");
	if (n->role_ms != 0)
		facts_add(f, "role", facts_own_role(f), "%s, observed for %s", role_name(i->role),
			  facts_calm_age(c, n->role_ms, a));
	else
		facts_add(f, "role", facts_own_role(f), "%s",
			  i->role == ROLE_UNKNOWN ? "?" : role_name(i->role));
	if (i->role == ROLE_REPLICA)
		add_replica_facts(f, c, n);
	else if (i->role == ROLE_MASTER)
		add_master_facts(f, n);
	add_stream_reader(f, n);
	facts_add(f, "offset", facts_own_role(f), "%s", units_exact(i->master_repl_offset, a));
	facts_add_id(f, "replid", i->replid);
	facts_add(f, "syncs", facts_own_role(f), "%s full, %s partial, %s refused",
		  units_exact(i->sync_full, a), units_exact(i->sync_partial_ok, b),
		  units_exact(i->sync_partial_err, d));
}

static void add_memory(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	const struct info_facts *i = &n->info;
	char a[UNITS_BYTES], b[UNITS_BYTES];

	own_section(f, c, n, "Memory");
	facts_add_ranked(f, RANK_USED, "used", facts_own_role(f), "%s", facts_bytes(facts_rounded(f, i->used_memory_bytes), a));
	if (i->maxmemory_bytes > 0 && i->used_memory_bytes >= 0)
		facts_add_ranked(f, RANK_MAXMEMORY, "maxmemory", facts_own_role(f), "%s, %.0f %% used",
			  facts_bytes(i->maxmemory_bytes, b), totals_memory_percent(n));
	else
		facts_add_ranked(f, RANK_MAXMEMORY, "maxmemory", facts_own_role(f), "%s",
			  i->maxmemory_bytes == 0 ? "none" : "?");
	/* The server reports the difference between its resident and its used memory. */
	if (i->used_memory_bytes >= 0 && i->fragmentation_bytes != FACT_UNKNOWN && i->fragmentation >= 0)
		facts_add_ranked(f, RANK_RSS, "RSS", facts_own_role(f), "%s, fragmentation %.1f",
			  facts_bytes(facts_rounded(f, fact_add(i->used_memory_bytes, i->fragmentation_bytes)), a),
			  i->fragmentation);
	facts_add(f, "evicted", facts_own_role(f), "%s key%s", units_exact(i->evicted_keys, a), i->evicted_keys == 1 ? "" : "s");
}

static const char *count_text(const struct node_facts *f, int64_t value, char out[UNITS_BYTES])
{
	return f->brief && value >= 0 ? units_count(units_calm(value), out) : units_exact(value, out);
}

/* Only newer servers report these. */
static void add_stall_counters(struct node_facts *f, const struct info_facts *i)
{
	char a[UNITS_BYTES];

	if (i->pause_left_ms > 0 && i->pause_left_ms < INT32_MAX)
		facts_add(f, "paused", STYLE_WARNING, "%s left", units_age(i->pause_left_ms, a));
	if (f->brief)
		return;
	if (i->slow_commands > 0 && i->slowest_command_ms > 0)
		facts_add(f, "slow", facts_own_role(f), "%s commands, at most %.0f ms", units_exact(i->slow_commands, a),
			  i->slowest_command_ms);
	if (i->loop_cycle_us >= 1000)
		facts_add(f, "event loop", facts_own_role(f), "%s ms per cycle", units_exact(i->loop_cycle_us / 1000, a));
	if (i->active_s > 0 && i->uptime_s > 0)
		facts_add(f, "main thread", facts_own_role(f), "%.0f %% busy since its start",
			  units_percent(i->active_s, (double)i->uptime_s));
	if (i->tilts > 0)
		facts_add(f, "TILT count", facts_own_role(f), "%s", units_exact(i->tilts, a));
}

static void add_load(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	const struct info_facts *i = &n->info;
	char a[UNITS_BYTES], b[UNITS_BYTES];

	own_section(f, c, n, "Clients");
	facts_add_ranked(f, RANK_CONNECTED, "connected", facts_own_role(f), "%s of %s",
		  count_text(f, i->connected_clients, a), units_exact(i->maxclients, b));
	if (!n->is_sentinel)
		facts_add(f, "blocked", facts_own_role(f), "%s",
			  units_exact(i->blocked_clients, a));
	facts_add(f, "rejected", i->rejected_connections > 0 ? STYLE_WARNING : facts_own_role(f),
		  "%s", units_exact(i->rejected_connections, a));
	facts_add_ranked(f, RANK_COMMANDS, "commands", facts_own_role(f), "%s/s", count_text(f, i->ops_per_sec, a));
	add_stall_counters(f, i);
}

static void add_keys(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	const struct info_facts *i = &n->info;
	char a[UNITS_BYTES], b[UNITS_BYTES];

	own_section(f, c, n, "Keys");
	facts_add(f, "keys", facts_own_role(f), "%s", units_exact(i->keys, a));
	if (n->hit_rate >= 0)
		facts_add(f, "hit rate", facts_own_role(f), "%.0f %%",
			  units_percent(n->hit_rate, 1));
	else
		facts_add(f, "hit rate", facts_own_role(f), "? (no reads seen)");
	facts_add(f, "in total", facts_own_role(f), "%s hits, %s misses",
		  i->keyspace_hits >= 0 ? units_count(i->keyspace_hits, a) : "?",
		  i->keyspace_misses >= 0 ? units_count(i->keyspace_misses, b) : "?");
}

static enum style_role status_style(const struct node_facts *f, const char *status)
{
	return status[0] && strcmp(status, "ok") != 0 ? STYLE_WARNING : facts_own_role(f);
}

static void add_persistence(struct node_facts *f, const struct view_context *c,
			    const struct node *n)
{
	const struct info_facts *i = &n->info;

	own_section(f, c, n, "Persistence");
	int percent = node_phase_progress(c->model, n).percent;

	if (i->loading == 1 && percent >= 0)
		facts_add(f, "loading", STYLE_WARNING, "%d %%", percent);
	else if (i->loading == 1)
		facts_add(f, "loading", STYLE_WARNING, "progress not known");
	facts_add_ranked(f, RANK_LAST_RDB, "last RDB", status_style(f, i->rdb_last_bgsave_status), "%s",
		  i->rdb_last_bgsave_status[0] ? i->rdb_last_bgsave_status : "?");
	facts_add(f, "last AOF", status_style(f, i->aof_last_write_status), "write %s",
		  i->aof_last_write_status[0] ? i->aof_last_write_status : "?");
}

/* What a Sentinel says of the masters that it watches. */
static void add_watched(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	const struct deployment *d = model_deployment(c->model, n->deployment_id);
	char flags[FACTS_FLAGS_BYTES], a[UNITS_BYTES], b[UNITS_BYTES], at[ENDPOINT_TEXT_BYTES];
	size_t watched = 0;

	facts_section(f, "Its masters");
	if (n->info_at_ms != 0 && n->info.sentinel_tilt == 1)
		facts_add(f, "TILT", STYLE_CRITICAL, "it cannot act");
	for (size_t i = 0; d && i < d->group_count; i++) {
		const struct group *g = d->groups[i];
		const struct sentinel_view *v = g->views;
		const struct sentinel_view *end = g->views + g->view_count;

		while (v < end && v->sentinel_id != n->id)
			v++;
		if (g->view_count == 0 || v == end || watched++ >= FACTS_LISTED_MAX)
			continue;
		facts_add_ranked(f, RANK_MASTER, "master", facts_sentinel_flags_style(v->facts.flags),
			  "%s at %s: %s", g->name, endpoint_format(&v->facts.addr, at),
			  facts_sentinel_flags(v->facts.flags, flags));
		facts_add(f, "", STYLE_TEXT, "epoch %s, quorum %s%s",
			  units_exact(v->facts.config_epoch, a), units_exact(v->facts.quorum, b),
			  facts_ago(c, v->at_ms, flags));
		facts_add(f, "", STYLE_TEXT, "knows %s replicas, %s other Sentinels",
			  units_exact(v->facts.num_slaves, a),
			  units_exact(v->facts.num_other_sentinels, b));
	}
	if (watched == 0)
		facts_add(f, "", STYLE_TEXT, "?");
	if (watched > FACTS_LISTED_MAX)
		facts_add(f, "", STYLE_TEXT, "+%zu more", watched - FACTS_LISTED_MAX);
}

static void add_sections(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	if (n->is_sentinel)
		add_watched(f, c, n);
	if (n->info_at_ms == 0) {
		facts_section(f, "Reported by itself");
		facts_add(f, "INFO", STYLE_UNKNOWN_STATE, "? (no answer yet)");
		return;
	}
	if (!n->is_sentinel) {
		add_replication(f, c, n);
		add_memory(f, c, n);
	}
	add_load(f, c, n);
	if (n->is_sentinel)
		return;
	add_keys(f, c, n);
	add_persistence(f, c, n);
}

/* Without the section titles, which give the age, each line has to say that it is old. */
static void mark_stale(const struct node_facts *f, struct node_fact *item)
{
	char text[sizeof(item->text)];

	item->role = STYLE_STALE;
	if (!f->brief || !item->label || !item->label[0] || item->text[0] == '?')
		return;
	text_format(text, sizeof(text), "was %s", item->text);
	text_format(item->text, sizeof(item->text), "%s", text);
}

static void facts_add_own(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	size_t first = f->count;

	add_sections(f, c, n);
	for (size_t i = first; f->own_stale && i < f->count; i++)
		mark_stale(f, &f->items[i]);
}

/* --- what we see of it ------------------------------------------------------------------------ */

static void add_identity(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	const struct deployment *d = model_deployment(c->model, n->deployment_id);
	const struct group *g = n->group_id ? model_group(c->model, n->group_id) : NULL;
	char text[ENDPOINT_TEXT_BYTES], since[UNITS_BYTES];
	bool said = n->info_at_ms != 0;

	facts_section(f, "Identity");
	facts_add(f, "address", STYLE_TEXT, "%s", endpoint_format(&n->addr, text));
	if (node_label(n, NODE_HOST))
		facts_add(f, "host", STYLE_TEXT, "%s", node_host(n));
	if (zone_of(c->model, n))
		facts_add(f, "zone", STYLE_TEXT, "%s", zone_of(c->model, n));
	if (endpoint_is_set(&n->dial))
		facts_add(f, "reached at", STYLE_TEXT, "%s", endpoint_format(&n->dial, text));
	if (said && n->info.version[0])
		facts_add(f, "version", facts_own_role(f), "%s %s",
			  server_name(n), server_release(n));
	else
		facts_add(f, "version", STYLE_TEXT, "?");
	if (deployment_provider(c->model, d))
		facts_add(f, "managed by", STYLE_TEXT, "%s", deployment_provider(c->model, d));
	if (said && n->info.modules[0])
		facts_add(f, "modules", facts_own_role(f), "%s", n->info.modules);
	facts_add(f, "uptime", facts_own_role(f), "%s",
		  said && n->info.uptime_s >= 0
		      ? facts_calm_age(c, c->now_ms - n->info.uptime_s * 1000, since)
		      : "?");
	facts_add_id(f, "run id", n->run_id);
	if (n->is_sentinel)
		facts_add_id(f, "sentinel id", n->sentinel_id);
	if (d && d->kind == KIND_CLUSTER)
		facts_add_id(f, "cluster id", n->cluster_id);
	if (g && d)
		facts_add(f, d->kind == KIND_CLUSTER ? "shard of" : "group", STYLE_TEXT, "%s",
			  g->name);
	facts_add(f, "known", STYLE_TEXT, "%s",
		  n->is_target ? "as a target" : "reported by other members");
}

static void add_link_line(struct node_facts *f, const struct view_context *c, const char *label,
			  const struct node_link *l)
{
	char since[UNITS_BYTES];
	bool up = l->state == LINK_UP;

	if (l->state == LINK_NONE) {
		facts_add(f, label, STYLE_TEXT, "?");
		return;
	}
	if (up)
		facts_calm_age(c, l->since_ms, since);
	else
		facts_age(c, l->lost_ms != 0 ? l->lost_ms : l->since_ms, since);
	facts_add(f, label, up ? STYLE_TEXT : STYLE_WARNING, "%s %s%s%s",
		  link_state_name(l->state), since, l->reason[0] ? ": " : "", l->reason);
}

/* As it is, it would come back as a second master. */
static void add_restart(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	const struct node *below = restart_needs_replicaof(c->model, n);
	char way[RESTART_REPLICAOF_BYTES];

	if (below && !node_answers(n) && !peer_report_is_up(c->model, n))
		facts_add(f, "start with", STYLE_WARNING, "%s", restart_replicaof_text(below, way));
}

static void add_link(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	char old[FACTS_AGO_BYTES];

	facts_section(f, "Link from here");
	add_link_line(f, c, "link", &n->link);
	if (n->is_sentinel)
		add_link_line(f, c, "events", &n->event_link);
	if (n->link.last_reply_ms == 0)
		facts_add(f, "answered", STYLE_TEXT, "never");
	else if (facts_ago(c, n->link.last_reply_ms, old)[0])
		facts_add(f, "answered", STYLE_WARNING, "%s ago", facts_age(c, n->link.last_reply_ms, old));
	else
		facts_add(f, "answered", STYLE_TEXT, "now");
	if (n->link.rtt_us < 0)
		facts_add(f, "latency", STYLE_TEXT, "?");
	else
		facts_add(f, "latency", facts_own_role(f), "%s%.1f ms", f->own_stale ? "was " : "",
			  n->link.rtt_us / 1000.0);
	add_restart(f, c, n);
}

static void add_refusals(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	char since[UNITS_BYTES];

	if (n->refusal_count == 0)
		return;
	facts_section(f, "Refused");
	for (size_t i = 0; i < n->refusal_count && i < FACTS_LISTED_MAX; i++) {
		const struct refusal *r = &n->refusals[i];

		facts_add(f, question_name(r->question), STYLE_WARNING, "%s%s%s (%s ago)",
			  r->arg, r->arg[0] ? ": " : "", r->text, facts_age(c, r->at_ms, since));
	}
	if (n->refusal_count > FACTS_LISTED_MAX)
		facts_add(f, "", STYLE_WARNING, "+%zu more", n->refusal_count - FACTS_LISTED_MAX);
}

/* The same words as in the topology. */
/* The name and the address; only the address if the name is its beginning or its end. */
static void fill_headline(struct node_facts *f, const struct model *m, const struct node *n)
{
	const char *addr = endpoint_format(&n->addr, f->address);
	const char *name = node_short_name(m, n), *within = strstr(addr, name);

	if (within && (within == addr || strcmp(within, name) == 0))
		text_format(f->headline, sizeof(f->headline), "%s", addr);
	else
		text_format(f->headline, sizeof(f->headline), "%s  %s", name, addr);
}

static void fill_state(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	struct arena texts = {0};
	struct topo_row row = topology_node_row(c, &texts, n->id, n->group_id);

	f->health = row.health;
	f->state_style = topology_state_style(&row);
	f->role = row.role;
	text_format(f->role_text, sizeof(f->role_text), "%s", row.role_text);
	f->own_stale = row.stale || (n->info_at_ms != 0 && !node_is_connected(n));
	text_format(f->state, sizeof(f->state), "%s", row.state);
	arena_clear(&texts);
	fill_headline(f, c->model, n);
	view_use_names(c, f->state, sizeof(f->state));
}

static void use_names(struct node_facts *f, const struct view_context *c)
{
	for (size_t i = 0; i < f->count; i++)
		view_use_names(c, f->items[i].text, sizeof(f->items[i].text));
}

void node_facts_build(struct node_facts *f, const struct view_context *c, const struct node *n,
		      bool brief)
{
	f->count = 0;
	f->brief = brief;
	fill_state(f, c, n);
	add_refusals(f, c, n);
	if (brief) {
		facts_add_others(f, c, n);
		/* An old master that is down speaks of replicas that it has no more. */
		if (n->is_sentinel || server_last_role(n) == f->role)
			facts_add_own(f, c, n);
		use_names(f, c);
		node_facts_shorten(f);
		return;
	}
	add_link(f, c, n);
	facts_add_others(f, c, n);
	reboot_add_facts(f, c, n);
	facts_add_own(f, c, n);
	facts_add_copies(f, c, n);
	use_names(f, c);
	add_identity(f, c, n);
}
