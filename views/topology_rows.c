/* What a row says: headings, notes, and a node's state in words. */
#include "config.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "episodes/kept_writes.h"
#include "episodes/probe.h"
#include "episodes/second_master.h"
#include "forecast/successor.h"
#include "health/problem_words.h"
#include "verdict/hearsay.h"
#include "verdict/lag.h"
#include "views/outlook.h"
#include "views/topology_private.h"

#define STALE_SENTINEL_MS 15000

/* One more thing, and how grave it is. */
static void __attribute__((format(printf, 3, 4)))
say(struct topo_row *row, enum health h, const char *fmt, ...)
{
	size_t len = strlen(row->state), at = len ? len + 2 : 0;
	va_list ap;

	row->health = health_worse(row->health, h);
	if (at >= sizeof(row->state))
		return;
	va_start(ap, fmt);
	text_vformat(row->state + at, sizeof(row->state) - at, fmt, ap);
	va_end(ap);
	if (len && row->state[at])
		memcpy(row->state + len, ", ", 2);
}

/* --- headings ------------------------------------------------------------------------------ */

static void fill_sentinel_heading(struct topo_row *row, const struct model *m,
				  const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	/* Of who does not answer now it would be no word of now. */
	const struct ckquorum_facts *asked = group_ckquorum_answering(m, g);

	if (best && best->facts.quorum != FACT_UNKNOWN)
		say(row, HEALTH_OK, "quorum %lld of %zu", (long long)best->facts.quorum,
		    group_sentinels_known(m, g));
	else
		say(row, HEALTH_OK, "quorum ?");
	row->more_is_bad = asked && !asked->ok;
	snprintf(row->more, sizeof(row->more), "ckquorum %s",
		 !asked ? "?" : asked->ok ? "ok" : "NOT OK");
}

static void fill_shard_heading(struct topo_row *row, const struct owned *owned)
{
	say(row, HEALTH_OK, "%zu slots", owned ? owned->slots : 0);
	if (owned)
		owned_text(owned, 6, row->more, sizeof(row->more));
}

void topology_weigh(struct topology *t, const struct view_context *c, const struct group *g)
{
	struct forecast f;

	if (t->chance.group_id == g->id)
		return;
	t->chance.group_id = g->id;
	readiness_of(c->model, g, c->now_ms, &t->chance.ready);
	forecast_group(c->model, g, FORECAST_CRASH, c->now_ms, &f, NULL);
	t->chance.candidate_id = f.candidate_id;
	t->chance.harm = successor_harm(c->model, g, &f, &t->chance.certain);
}

static bool only_next_is_worse(const struct readiness *r)
{
	return r->lead < r->reason_count && r->reasons[r->lead].problem.kind == PROBLEM_NEXT_IS_WORSE;
}

/* The verdict in a few words; the reasons are notes below it, and on the agreement screen. */
static void fill_ready(struct topology *t, struct topo_row *row, const struct view_context *c,
		       const struct group *g)
{
	const size_t size = sizeof(*row->ready);
	const struct node *master = model_node(c->model, g->master_id), *next;
	bool lost = master && master->link.lost_ms != 0 && !hearsay_is_up(c->model, master);
	char addr[ENDPOINT_TEXT_BYTES], does[40] = "takes over";

	topology_weigh(t, c, g);
	row->ready_style = health_style(readiness_health(&t->chance.ready));
	row->ready_least = READY_FORMS - 1;
	text_format(row->ready[2], size, "%s", ready_words(&t->chance.ready));
	if ((t->chance.ready.verdict != READY_YES && !only_next_is_worse(&t->chance.ready)) || t->chance.ready.running)
		return;
	if (t->chance.harm[0]) {
		snprintf(does, sizeof(does), "%s %s", t->chance.certain ? "would" : "might", t->chance.harm);
		text_format(row->ready[2], size, "next %s", does);
	}
	next = model_node(c->model, t->chance.candidate_id);
	if (!next)
		return;
	endpoint_format(&next->addr, addr);
	text_format(row->ready[0], size, "%s%.64s %s", lost ? "" : "if it fails, ", addr, does);
	if (!t->chance.harm[0])
		text_format(row->ready[1], size, "%s: %.64s", lost ? "next" : "if it fails", addr);
	/* The candidate of a shard stands in the tree as well; how many slots it is about, nowhere else. */
	row->ready_least = t->chance.harm[0] ? 0 : row->owner == NONE ? 1 : 2;
}

static void fill_group(struct topology *t, struct topo_row *row, const struct view_context *c)
{
	const struct group *g = model_group(c->model, row->group_id);
	const struct deployment *d = g ? model_deployment(c->model, g->deployment_id) : NULL;
	struct verdict verdict;

	if (!g || !d)
		return;
	health_group(c->model, g, c->now_ms, &verdict);
	row->health = verdict.health;
	if (d->kind == KIND_SENTINEL)
		fill_sentinel_heading(row, c->model, g);
	else if (d->kind == KIND_CLUSTER)
		fill_shard_heading(row, row->owner != NONE ? &t->owned[row->owner] : NULL);
	else
		say(row, HEALTH_OK, "no automatic failover");
	if (d->kind != KIND_REPLICATION)
		fill_ready(t, row, c, g);
}

static void fill_reason(struct topology *t, struct topo_row *row, const struct view_context *c,
			const struct group *g)
{
	size_t nth = (size_t)((row->id - ID_REASON) >> 32);
	const struct readiness_reason *reason = &t->chance.ready.reasons[nth];

	topology_weigh(t, c, g);
	if (nth < t->chance.ready.reason_count)
		say(row, ready_health(reason->verdict), "%s", reason->text);
}

/* What a client feels. */
static void fill_client(struct topo_row *row, const struct view_context *c, const struct group *g)
{
	char words[PROBE_WORDS_BYTES];
	enum health health = probe_text(g, c->now_ms, words);

	say(row, health, "client: %s", words);
}

static void fill_kept(struct topo_row *row, const struct group *g)
{
	const struct kept_writes *k = kept_open_of(g, NULL);
	char words[KEPT_WORDS_BYTES];

	if (!k)
		return;
	kept_words(&k->facts, k->old_master, words);
	say(row, HEALTH_WARNING, "%s", words);
}

/* How long a step takes stands with the last failover: here it would be taken for the outage's age. */
static void fill_failover(struct topo_row *row, const struct view_context *c, const struct group *g)
{
	const struct node *leader = model_node(c->model, g->failover.leader_id);
	const char *phase = group_failover_phase(g, c->now_ms);
	char addr[ENDPOINT_TEXT_BYTES];

	say(row, HEALTH_WARNING, "%s", phase[0] ? phase : "failover running");
	if (leader && g->failover.phase != PHASE_TRY)
		say(row, HEALTH_WARNING, "led by %.70s", endpoint_format(&leader->addr, addr));
}

static void fill_note(struct topology *t, struct topo_row *row, const struct view_context *c)
{
	const struct group *g = model_group(c->model, row->group_id);

	if (!g)
		return;
	if (row->id >= ID_REASON)
		fill_reason(t, row, c, g);
	else if (row->id >= ID_KEPT)
		fill_kept(row, g);
	else if (row->id >= ID_CLIENT)
		fill_client(row, c, g);
	else if (row->id >= ID_CKQUORUM)
		say(row, HEALTH_CRITICAL, "%s", g->ckquorum.message);
	else
		fill_failover(row, c, g);
}

/* --- what a node's row says ---------------------------------------------------------------- */

static bool is_promoted_now(const struct model *m, const struct node *n, const struct group *g,
			    int64_t now_ms)
{
	const struct member_view *seen = group_replica_view(g, n->id);

	return (group_failover_running(m, g, now_ms) &&
		model_node_resolve(m, g->failover.selected_id) == n->id) ||
	       (seen && (seen->facts.flags & SFLAG_PROMOTED) &&
		model_node_resolve(m, g->master_id) != n->id);
}

/* What it said before it fell silent may be long over. */
static enum role own_role(const struct node *n)
{
	return n->link.state == LINK_UP && n->info_at_ms != 0 ? n->info.role : ROLE_UNKNOWN;
}

/* A node that takes itself for something else than its deployment does: the old master that came
 * back, or a replica turned by hand. */
static bool has_odd_role(const struct model *m, const struct node *n, const struct group *g)
{
	enum role expected = model_node_resolve(m, g->master_id) == n->id ? ROLE_MASTER : ROLE_REPLICA;

	return g->master_id != 0 && own_role(n) != ROLE_UNKNOWN && own_role(n) != expected;
}

/* INFO and CLUSTER NODES are asked at different times, and an election spreads by gossip: that one
 * of them is ahead of the other is no contradiction. */
static bool is_changing_role(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	if (!d || d->kind != KIND_CLUSTER || !n->member)
		return false;
	return (n->info.role == ROLE_MASTER) == ((n->member->flags & CFLAG_SLAVE) != 0);
}

/* "" where it stays what it is. */
static const char *role_change(const struct model *m, const struct node *n, const struct group *g,
			       int64_t now_ms)
{
	bool is_master = own_role(n) == ROLE_MASTER;

	if (is_promoted_now(m, n, g, now_ms))
		return is_master ? "promoted" : "promoting";
	if (!has_odd_role(m, n, g) || !is_changing_role(m, n))
		return "";
	return is_master ? "changing role, now master" : "changing role, now replica";
}

static bool is_about_role(enum problem_kind kind)
{
	return kind == PROBLEM_SECOND_MASTER || kind == PROBLEM_SECOND_MASTER_KEPT ||
	       kind == PROBLEM_SECOND_MASTER_REFUSES || kind == PROBLEM_NOT_MASTER ||
	       kind == PROBLEM_ALONE;
}

static void fill_odd_role(struct topo_row *row, const struct model *m, const struct node *n,
			  const struct group *g, enum problem_kind lead)
{
	struct stray_master stray;

	/* Until the Sentinels list it as a replica nobody says what it should be. */
	if (row->old_master)
		row->odd_role = stray_master_of(m, g, &stray) && stray.node_id == n->id;
	else
		row->odd_role = has_odd_role(m, n, g);
	if (row->odd_role && !is_about_role(lead))
		say(row, HEALTH_CRITICAL, "%s",
		    row->old_master               ? "still takes writes"
		    : n->info.role == ROLE_MASTER ? "is master, should be a replica"
						  : "is a replica, should be master");
}

static void fill_values(struct topo_row *row, const struct model *m, const struct node *n)
{
	bool said = n->info_at_ms != 0;

	row->uptime_s = said ? n->info.uptime_s : FACT_UNKNOWN;
	row->clients = said ? n->info.connected_clients : FACT_UNKNOWN;
	row->ops = said ? n->info.ops_per_sec : FACT_UNKNOWN;
	row->memory_bytes = said ? n->info.used_memory_bytes : FACT_UNKNOWN;
	row->lag_bytes = row->role == ROLE_REPLICA ? lag_bytes_of(m, n) : FACT_UNKNOWN;
	snprintf(row->version, sizeof(row->version), "%s", said ? n->info.version : "");
}

/* Sentinels are asked for INFO rarely: any answer shows that the facts hold. */
static bool is_stale(const struct node *n, const struct view_context *c)
{
	if (n->is_sentinel)
		return n->link.last_reply_ms != 0 &&
		       (n->link.state != LINK_UP ||
			c->now_ms - n->link.last_reply_ms > STALE_SENTINEL_MS);
	return (n->info_at_ms != 0 && !node_answers(n)) ||
	       node_is_stale(n, c->now_ms, c->interval_ms);
}

/* Where its trouble does not say since when already. */
static void state_say_age(struct topo_row *row, const struct node *n, int64_t now_ms)
{
	int64_t heard_ms = n->is_sentinel ? n->link.last_reply_ms : n->info_at_ms;
	char age[UNITS_BYTES];

	say(row, HEALTH_UNKNOWN, "last answer %s ago", units_age(now_ms - heard_ms, age));
}

/* Whom a failover would promote now. */
static void fill_candidate(struct topology *t, struct topo_row *row, const struct view_context *c,
			   const struct group *g)
{
	if (!t || row->role != ROLE_REPLICA || row->silent || group_failover_running(c->model, g, c->now_ms))
		return;
	topology_weigh(t, c, g);
	if (t->chance.candidate_id == row->node_id)
		say(row, HEALTH_OK, "candidate");
}

static const struct problem *find_resync(const struct problems *list)
{
	for (size_t i = 0; i < list->count; i++)
		if (list->items[i].kind == PROBLEM_RESYNC_AHEAD ||
		    list->items[i].kind == PROBLEM_RESYNC_RISK)
			return &list->items[i];
	return NULL;
}

static void add_reason(struct topo_row *row, const char *reason)
{
	size_t len = strlen(row->state);

	text_format(row->state + len, sizeof(row->state) - len, ": %s", reason);
}

static void say_problem(struct topo_row *row, const struct view_context *c, const struct problem *p,
			const char *template)
{
	const struct speech speech = {
	    .m = c->model, .now_ms = c->now_ms, .with_means = true, .with_todo = true};
	char text[PROBLEM_TEXT_BYTES];

	problem_tell(&speech, p, SCOPE_ROW, template, text, sizeof(text));
	say(row, p->health, "%s", text);
}

/* That it will cost a full resync is worth more than why it is behind, or does not answer:
 * "down 4 s, full resync when it reconnects: Connection refused". */
static void fill_trouble(struct topo_row *row, const struct view_context *c, const struct node *n,
			 const struct problems *list)
{
	const struct problem *lead = problems_lead(list), *resync = find_resync(list);
	const char *brief = lead ? problem_row(lead->kind)->brief : NULL;

	if (!lead)
		return;
	if (lead->kind == PROBLEM_PERMISSION_LACKS && n->refused_error != ERROR_NOPERM &&
	    !row->state[0])
		row->refused = n->refused;
	if (resync && row->silent && brief)
		say_problem(row, c, lead, brief);
	if (resync && resync != lead)
		say_problem(row, c, resync, NULL);
	if (!resync || !row->silent || !brief)
		say_problem(row, c, lead, NULL);
	else if (lead->kind != PROBLEM_SILENT)
		add_reason(row, n->link.reason);
}

static void fill_state(struct topo_row *row, const struct view_context *c, const struct node *n,
		       const struct group *g, const struct problems *list)
{
	const char *change = row->old_master ? "" : role_change(c->model, n, g, c->now_ms);
	const struct problem *lead = problems_lead(list);
	enum problem_kind kind = lead ? lead->kind : PROBLEM_NONE;

	say(row, HEALTH_OK, "%s", row->old_master ? "old master" : change);
	if (!change[0] || !is_about_role(kind)) /* else that explains that there are two masters */
		fill_trouble(row, c, n, list);
	if (!change[0])
		fill_odd_role(row, c->model, n, g, kind);
}

static void fill_node(struct topology *t, struct topo_row *row, const struct view_context *c)
{
	const struct node *n = model_node(c->model, row->node_id);
	const struct group *g = model_group(c->model, row->group_id);
	struct problems list = {0};
	struct lag lag;

	if (!n)
		return;
	row->role = node_role(c->model, n);
	row->stale = is_stale(n, c);
	row->silent = n->link.state != LINK_UP;
	fill_values(row, c->model, n);
	problems_of_node(c->model, n, c->now_ms, &list);
	if (find_resync(&list)) {
		lag_of(c->model, n, c->now_ms, &lag);
		outlook_of(c->model, n, &lag, &row->outlook);
	}
	if (g)
		fill_state(row, c, n, g, &list);
	else
		fill_trouble(row, c, n, &list);
	problems_free(&list);
	if (!row->state[0])
		say(row, HEALTH_OK, "%s", node_status_name(node_status(n)));
	if (g)
		fill_candidate(t, row, c, g);
	if (row->stale && n->link.lost_ms == 0)
		state_say_age(row, n, c->now_ms);
}

void topology_fill_row(struct topology *t, struct topo_row *row, const struct view_context *c)
{
	if (row->filled)
		return;
	row->filled = true;
	if (row->kind == ROW_GROUP)
		fill_group(t, row, c);
	else if (row->kind == ROW_NOTE)
		fill_note(t, row, c);
	else if (row->kind == ROW_NODE)
		fill_node(t, row, c);
}

void topology_fill_all(struct topology *t, const struct view_context *c)
{
	if (t->filled_all)
		return;
	t->filled_all = true;
	for (size_t i = 0; i < t->count; i++)
		topology_fill_row(t, &t->rows[i], c);
}
