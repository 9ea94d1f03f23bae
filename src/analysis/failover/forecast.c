/* Forecasts: who is eligible, in which order, and what it would cost. Rules from
 * sentinel.c:sentinelSelectSlave and compareSlavesForPromotion, and from
 * cluster_legacy.c:clusterGetSlaveRank. */
#include "analysis/failover/forecast_private.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"
#include "model/server_kind.h"
#include "model/replication/second_master.h"
#include "analysis/replication/lag.h"
#include "analysis/sentinel/faults.h"
#include "model/sentinel/agreement.h"
#include "model/store.h"
#include "model/server_timing.h"
#include "analysis/state/server_state.h"
#include "model/address.h"

#define PING_AGE_MAX_MS       (5 * SENTINEL_PING_MS)
#define INFO_AGE_MAX_MS       (3 * SENTINEL_INFO_MS)
#define INFO_AGE_MAX_DOWN_MS  (5 * SENTINEL_PING_MS)
/* While a failover runs a replica is asked anew when its INFO is older than this; with the ticks of
 * both sides the moment is known to within the second figure. */
#define INFO_HURRY_MS         SENTINEL_FAST_INFO_MS
#define INFO_HURRY_SLACK_MS   250
/* The INFOs of one tick are a millisecond or two apart. Up to this rate (the Sentinels' own hellos are
 * a few hundred bytes a second) nearly never anything is written in between. */
#define QUIET_BYTES_S         1024
/* sentinel.c: SENTINEL_DEFAULT_SLAVE_PRIORITY */
#define PRIORITY_DEFAULT      100
#define ASKED_ANEW_MS         2000
/* Own words this old are no longer compared byte for byte. */
#define FRESH_MS              3000

const char *pass_reason_name(enum pass_reason one)
{
	static const char *const names[] = {
#define X(id, name) name,
		PASS_REASONS(X)
#undef X
	};
	for (size_t i = 0; i < PASS_REASON_COUNT; i++)
		if ((unsigned)one == 1u << i)
			return names[i];
	return "?";
}

static void add_words(char *out, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
static void add_words(char *out, const char *fmt, ...)
{
	va_list ap;
	if (out[0] != '\0')
		text_append(out, FORECAST_REASONS_BYTES, "; ");
	size_t len = strlen(out);
	va_start(ap, fmt);
	text_vformat(out + len, FORECAST_REASONS_BYTES - len, fmt, ap);
	va_end(ap);
}

char *forecast_reasons(const struct forecast_replica *r, char out[FORECAST_REASONS_BYTES])
{
	char a[UNITS_BYTES], b[UNITS_BYTES];
	out[0] = '\0';
	if (r->passed_over & PASS_UNRESOLVED)
		add_words(out, "its name does not resolve at the Sentinel");
	if (r->passed_over & PASS_DOWN)
		add_words(out, "down");
	if (r->passed_over & PASS_DISCONNECTED)
		add_words(out, "the Sentinel has no connection to it");
	if (r->passed_over & PASS_NO_PING)
		add_words(out, "no ping reply for %s", units_age(r->ping_age_ms, a));
	if (r->passed_over & PASS_PRIORITY_0)
		add_words(out, "replica-priority 0");
	if (r->passed_over & PASS_OLD_INFO && r->info_age_ms == FACT_UNKNOWN)
		add_words(out, "the Sentinel never got its INFO");
	else if (r->passed_over & PASS_OLD_INFO)
		add_words(out, "no INFO for %s (%s allowed)", units_age(r->info_age_ms, a),
			  units_age(r->info_allowed_ms, b));
	if (r->passed_over & PASS_LINK_DOWN)
		add_words(out, "no link to the master for %s (%s allowed%s)", units_age(r->link_down_ms, a),
			  units_age(r->link_down_allowed_ms, b), r->by_default ? " by default" : "");
	if (r->passed_over & PASS_NEVER_LINKED)
		add_words(out, "never in sync with its master");
	if (r->passed_over & PASS_SUB_REPLICA)
		add_words(out, "replicates from a replica");
	if (r->passed_over & PASS_FORGOTTEN)
		add_words(out, "it and the voting masters do not know each other");
	if (r->passed_over & PASS_NO_BUS)
		add_words(out, "it and the voting masters do not reach each other");
	if (r->passed_over & PASS_OLD_EPOCH)
		add_words(out, "it has an old config epoch of its master, so it gets no votes");
	if (r->passed_over & PASS_NOFAILOVER)
		add_words(out, "cluster-replica-no-failover is set");
	if (r->passed_over & PASS_UNREACHABLE)
		add_words(out, "does not answer");
	if (r->passed_over & PASS_OFFLINE)
		add_words(out, "no link to the master");
	return out;
}

char *forecast_main_reason(const struct forecast_replica *r, char out[FORECAST_REASONS_BYTES])
{
	struct forecast_replica first = *r;
	/* In the order in which they are said. */
	static const unsigned order[] = { PASS_UNRESOLVED, PASS_DOWN, PASS_DISCONNECTED, PASS_NO_PING, PASS_PRIORITY_0,
					  PASS_OLD_INFO, PASS_LINK_DOWN, PASS_NEVER_LINKED, PASS_SUB_REPLICA,
					  PASS_FORGOTTEN, PASS_NO_BUS, PASS_OLD_EPOCH, PASS_NOFAILOVER, PASS_UNREACHABLE, PASS_OFFLINE };
	for (size_t i = 0; i < sizeof(order) / sizeof(order[0]); i++)
		if (r->passed_over & order[i]) {
			first.passed_over = order[i];
			break;
		}
	return forecast_reasons(&first, out);
}

/* --- one Sentinel's data ------------------------------------------------------------------------ */

static int64_t age_of(int64_t at_reply_ms)
{
	return at_reply_ms == FACT_UNKNOWN ? 0 : at_reply_ms;
}

/* Rule by rule, as sentinelSelectSlave does, but without stopping at the first. */
static unsigned pass_over(const struct forecast_replica *r, const struct listed_facts *f,
			  bool info_matters)
{
	unsigned why = 0;
	/* All else follows from that. */
	if (f->addr_digest == 0)
		return PASS_UNRESOLVED;
	if (f->flags & (SFLAG_S_DOWN | SFLAG_O_DOWN))
		why |= PASS_DOWN;
	if (f->flags & SFLAG_DISCONNECTED)
		why |= PASS_DISCONNECTED;
	if (r->ping_age_ms > PING_AGE_MAX_MS)
		why |= PASS_NO_PING;
	if (f->priority == 0)
		why |= PASS_PRIORITY_0;
	/* At a crash every replica is asked anew before the choice: an old INFO says nothing yet. */
	if (r->info_age_ms == FACT_UNKNOWN || (info_matters && r->info_age_ms > r->info_allowed_ms))
		why |= PASS_OLD_INFO;
	if (r->link_down_ms > r->link_down_allowed_ms)
		why |= PASS_LINK_DOWN;
	return why;
}

/* redoubt lost it, and the Sentinel did not hear from it since: by the time of the choice it will have
 * noticed as well. What only redoubt cannot reach (NAT, a password) is no loss. */
static bool is_lost(const struct node *n, const struct member_view *v)
{
	int64_t heard_ms = v->at_ms - age_of(v->facts.last_ok_ping_reply_ms);
	/* It can resume for a moment without answering redoubt, and hang again. */
	bool hangs_again = node_hangs(n) && v->at_ms - heard_ms > 2 * (int64_t)SENTINEL_PING_MS;
	return node_is_unresponsive(n) && n->info_at_ms != 0 &&
	       (heard_ms <= n->link.lost_ms + SENTINEL_PING_MS || hangs_again);
}

/* How long the link to the master may be down. At a crash the Sentinels are sure only after down-after,
 * and by then it will have been down for so much longer. */
static int64_t link_down_allowed(const struct sentinel_instance *master, enum forecast_case which)
{
	int64_t down_after_ms = master->down_after_ms != FACT_UNKNOWN ? master->down_after_ms : SENTINEL_DOWN_AFTER_MS;
	if (master->flags & SFLAG_S_DOWN)
		return 10 * down_after_ms + age_of(master->s_down_time_ms);
	return which == FORECAST_CRASH ? 9 * down_after_ms : 10 * down_after_ms;
}

/* A second master: Sentinels go on listing it as a replica, and sentinelSelectSlave does not look at the
 * role that it reports. Not the one that a failover promotes, before it is named and after. */
static bool is_second_master(const struct model *m, const struct group *g, const struct node *n,
			     const struct listed_facts *f)
{
	bool is_master = !node_is_connected(n) || n->info_at_ms == 0 ? f->role_reported == ROLE_MASTER : node_says_master(n);
	/* group_promotes reads every Sentinel's list, so it comes last. */
	return is_master && n->id != model_node_resolve(m, g->master_id) && !(f->flags & SFLAG_PROMOTED) &&
	       !group_promotes(m, g, n);
}

/* True if the Sentinel has had time to renew the INFO that it chooses by. It polls each second only once the master
 * is o_down, or the replica's link is broken (sentinel.c:sentinelSendPeriodicCommands). */
static bool is_asked_anew(const struct sentinel_view *by, const struct member_view *v)
{
	bool is_unlinked = age_of(v->facts.master_link_down_time_ms) != 0;
	if (!(by->facts.flags & (is_unlinked ? SFLAG_S_DOWN : SFLAG_O_DOWN)))
		return false;
	int64_t down_ms = by->at_ms - age_of(is_unlinked ? by->facts.s_down_time_ms : by->facts.o_down_time_ms);
	return v->at_ms - down_ms >= ASKED_ANEW_MS;
}

/* True if the replica has answered the Sentinel's PING long after an INFO was due. It then refuses
 * INFO, also after a crash. */
static bool withholds_info(const struct forecast_replica *r)
{
	return r->info_age_ms != FACT_UNKNOWN && r->ping_age_ms <= PING_AGE_MAX_MS &&
	       r->info_age_ms - r->ping_age_ms > SENTINEL_INFO_MS + ASKED_ANEW_MS;
}

/* The link to a silent master stays up until repl-timeout. A crash closes it. */
static bool has_silent_master(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);
	return master != NULL &&
	       (master->link.fell_silent || node_hangs(master) || node_presence(master) == PRESENCE_UNREACHABLE);
}

static void judge_listed(const struct model *m, const struct group *g, const struct member_view *v,
			 const struct sentinel_view *by, enum forecast_case which, int64_t now_ms,
			 struct forecast_replica *r)
{
	const struct listed_facts *f = &v->facts;
	const struct sentinel_instance *master = &by->facts;
	const struct node *n = model_node(m, v->node_id);
	bool master_down = master->flags & SFLAG_S_DOWN;
	struct lag lag;
	*r = (struct forecast_replica){
		.node_id = v->node_id,
		.priority = f->priority != FACT_UNKNOWN ? f->priority : PRIORITY_DEFAULT,
		.offset = f->repl_offset,
		.listed_offset = f->repl_offset,
		.loss_bytes = FACT_UNKNOWN,
		.ping_age_ms = age_of(f->last_ok_ping_reply_ms),
		.info_age_ms = f->info_refresh_ms > 0 ? f->info_refresh_ms : FACT_UNKNOWN,
		.info_allowed_ms = master_down ? INFO_AGE_MAX_DOWN_MS : INFO_AGE_MAX_MS,
		.link_down_ms = age_of(f->master_link_down_time_ms),
		.link_down_allowed_ms = link_down_allowed(master, which),
	};
	text_format(r->run_id, sizeof(r->run_id), "%s", f->run_id);
	bool lacks_info = which == FORECAST_CRASH && withholds_info(r);
	if (lacks_info)
		r->info_allowed_ms = INFO_AGE_MAX_DOWN_MS;
	r->passed_over = pass_over(r, f, which == FORECAST_MANUAL || lacks_info || is_asked_anew(by, v));
	if (n == NULL)
		return;
	if (which == FORECAST_CRASH && priority_was_raised(n, v)) {
		r->priority = n->info.priority;
		r->passed_over &= ~(unsigned)PASS_PRIORITY_0;
	}
	if (which == FORECAST_CRASH && is_lost(n, v))
		r->passed_over |= PASS_UNREACHABLE;
	/* sentinel.c:sentinelSendPeriodicCommands polls faster only with a quorum, or a broken link. */
	r->is_intermittent = master_down && !(master->flags & SFLAG_O_DOWN) && r->link_down_ms == 0 &&
			     has_silent_master(m, n);
	r->says_master = is_second_master(m, g, n, f);
	lag_of(m, n, now_ms, &lag);
	r->loss_bytes = lag.bytes;
}

/* replica-announced no: SENTINEL REPLICAS leaves it out, sentinelSelectSlave does not. What the Sentinel
 * knows of it is what it says of itself. */
static void judge_hidden(const struct model *m, const struct node *n, int64_t now_ms,
			 struct forecast_replica *r)
{
	struct lag lag;
	lag_of(m, n, now_ms, &lag);
	*r = (struct forecast_replica){
		.node_id = n->id,
		.hidden = true,
		.priority = n->info.priority != FACT_UNKNOWN ? n->info.priority : PRIORITY_DEFAULT,
		.offset = n->info.slave_repl_offset,
		.listed_offset = FACT_UNKNOWN,
		.loss_bytes = lag.bytes,
		.info_age_ms = now_ms - n->info_at_ms,
		.info_allowed_ms = INFO_AGE_MAX_MS,
	};
	text_format(r->run_id, sizeof(r->run_id), "%s", n->run_id);
	if (r->priority == 0)
		r->passed_over |= PASS_PRIORITY_0;
	if (!node_is_connected(n))
		r->passed_over |= PASS_UNREACHABLE;
}

static bool is_listed(const struct model *m, const struct sentinel_view *v, uint32_t node_id)
{
	for (size_t i = 0; i < v->replica_count; i++)
		if (model_node_resolve(m, v->replicas[i].node_id) == node_id)
			return true;
	return false;
}

static void add_hidden(const struct model *m, const struct group *g, const struct sentinel_view *v,
		       int64_t now_ms, struct forecast *out)
{
	FOR_EACH_MEMBER(n, m, g) {
		if (n->info_at_ms == 0 || n->info.replica_announced != 0 ||
		    server_last_role(n) != ROLE_REPLICA || is_listed(m, v, n->id))
			continue;
		if (out->count < FORECAST_REPLICAS_MAX)
			judge_hidden(m, n, now_ms, &out->replicas[out->count++]);
		else
			out->more++;
	}
}

/* compareSlavesForPromotion: those passed over come last. */
static int compare_replicas(const void *a, const void *b)
{
	const struct forecast_replica *x = a, *y = b;
	if ((x->passed_over == 0) != (y->passed_over == 0))
		return x->passed_over == 0 ? -1 : 1;
	if (x->priority != y->priority)
		return x->priority < y->priority ? -1 : 1;
	if (x->offset != y->offset)
		return x->offset > y->offset ? -1 : 1;
	if ((x->run_id[0] == '\0') != (y->run_id[0] == '\0'))
		return x->run_id[0] == '\0' ? 1 : -1;
	return strcasecmp(x->run_id, y->run_id);
}

static void sort_replicas(struct forecast *out)
{
	mem_sort(out->replicas, out->count, sizeof(out->replicas[0]), compare_replicas);
	out->eligible = 0;
	for (size_t i = 0; i < out->count; i++)
		out->eligible += out->replicas[i].passed_over == 0;
}

/* --- which of the best is it? ------------------------------------------------------------------- */

/* The replica keeps up, by its master's word: what it lacks is under way. */
static bool is_level(const struct model *m, const struct node *n, int64_t now_ms, int64_t *offset)
{
	struct lag lag;
	if (n == NULL)
		return false;
	lag_of(m, n, now_ms, &lag);
	*offset = n->info_at_ms != 0 && n->info.slave_repl_offset > lag.offset ? n->info.slave_repl_offset
									       : lag.offset;
	return lag.link_known && lag.link_up && !lag.syncing && lag.seconds != FACT_UNKNOWN &&
	       lag.seconds <= 1 && !(n->in_step.behind && n->lag_meter.delay_ms > 1000);
}

/* Its own word on its offset since the master was lost, when nothing moves any more. */
static bool settled_offset(const struct model *m, const struct group *g, const struct node *n,
			   int64_t now_ms, int64_t *offset)
{
	const struct node *master = model_node(m, g->master_id);
	if (master == NULL || n == NULL || master->link.lost_ms == 0 || !node_is_connected(n) ||
	    n->info_at_ms <= master->link.lost_ms || now_ms - n->info_at_ms > FRESH_MS ||
	    server_last_role(n) != ROLE_REPLICA || !server_was_unlinked(n))
		return false;
	*offset = n->info.slave_repl_offset;
	return *offset != FACT_UNKNOWN;
}

/* What one that keeps up will have: all that there is, or what the replica has that it follows. */
static int64_t fed_offset(const struct model *m, const struct forecast *out, const bool *level, size_t which,
			  int64_t highest)
{
	for (size_t step = 0; step < out->count && level[which]; step++) {
		const struct node *n = model_node(m, out->replicas[which].node_id);
		const struct node *up = model_node(m, n->upstream_id);
		which = 0;
		while (which < out->count && model_node(m, out->replicas[which].node_id) != up)
			which++;
		if (which == out->count || up == NULL || !node_says_replica(up))
			return highest;
	}
	return level[which] ? highest : out->replicas[which].offset;
}

/* Offsets as they will be when the choice is made, as far as that can be known: those that keep up
 * are level with each other, unless they said more exactly where they stopped. */
static void level_offsets(const struct model *m, const struct group *g, int64_t now_ms,
			  struct forecast *out)
{
	bool level[FORECAST_REPLICAS_MAX];
	int64_t highest = 0;
	for (size_t i = 0; i < out->count; i++) {
		struct forecast_replica *r = &out->replicas[i];
		const struct node *n = model_node(m, r->node_id);
		int64_t offset;
		level[i] = false;
		if (settled_offset(m, g, n, now_ms, &offset))
			r->offset = offset;
		else if (is_level(m, n, now_ms, &offset))
			level[i] = true;
		else
			continue;
		if (offset > highest)
			highest = offset;
	}
	for (size_t i = 0; i < out->count; i++) {
		int64_t fed = level[i] ? fed_offset(m, out, level, i, highest) : 0;
		if (level[i] && out->replicas[i].offset < fed)
			out->replicas[i].offset = fed;
	}
}

/* Asked again before the choice: only INFO that is fresh is taken as it is. */
static bool is_refreshed(const struct forecast_replica *r, int64_t at_ms, int64_t now_ms)
{
	return r->info_age_ms == FACT_UNKNOWN ||
	       r->info_age_ms + (now_ms - at_ms) > INFO_HURRY_MS + INFO_HURRY_SLACK_MS;
}

static void say_choice(struct forecast *out)
{
	const struct forecast_replica *first = &out->replicas[0], *second = &out->replicas[1];
	char bytes[UNITS_BYTES];
	if (out->eligible == 1)
		text_format(out->text, sizeof(out->text), "the only one that can be promoted");
	else if (first->priority != second->priority)
		text_format(out->text, sizeof(out->text), "best priority: %lld, the lowest number",
			    (long long)first->priority);
	else if (first->offset != second->offset && second->offset == FACT_UNKNOWN)
		text_format(out->text, sizeof(out->text), "most data");
	else if (first->offset != second->offset)
		text_format(out->text, sizeof(out->text), "most data: %s ahead of the next replica",
			    units_bytes(first->offset - second->offset, bytes));
	else
		text_format(out->text, sizeof(out->text),
			    "the replicas tie, and it has the lowest run id");
}

static void add_name(const struct model *m, uint32_t node_id, const char *before, char *out, size_t size)
{
	char addr[ENDPOINT_TEXT_BYTES];
	text_append(out, size, "%s%s", before, address_of(m, node_id, addr));
}

/* Names the rivals of the first, which the rules do not tell apart for certain. */
static void say_tie(struct forecast *out, const struct model *m, size_t rivals, const char *why)
{
	size_t named = rivals > 3 ? 2 : rivals; /* never "or 1 more" */
	out->tie = true;
	out->rivals = rivals;
	out->candidate_id = 0;
	out->text[0] = '\0';
	for (size_t i = 0; i < named; i++)
		add_name(m, out->replicas[i].node_id, i == 0 ? "" : " or ", out->text, sizeof(out->text));
	size_t len = strlen(out->text);
	if (rivals > named)
		text_format(out->text + len, sizeof(out->text) - len, " or %zu more, %s", rivals - named,
			    why);
	else
		text_format(out->text + len, sizeof(out->text) - len, ", %s", why);
}

/* Eligible replicas that share the first one's priority and offset. */
static size_t count_rivals(const struct forecast *out)
{
	size_t rivals = 0;
	while (rivals < out->eligible && out->replicas[rivals].priority == out->replicas[0].priority &&
	       out->replicas[rivals].offset == out->replicas[0].offset)
		rivals++;
	return rivals;
}

/* Manual: of replicas that keep up each is taken at the offset of its last INFO, and what is written
 * between two INFOs decides. */
static bool moving_tie(const struct model *m, const struct group *g, struct forecast *out,
		       enum forecast_case which, int64_t now_ms, size_t rivals)
{
	const struct node *master = model_node(m, g->master_id);
	bool all_refreshed = true, same_listed = true;
	if (which != FORECAST_MANUAL || rivals < 2 || master == NULL || !node_is_connected(master))
		return false;
	for (size_t i = 0; i < rivals; i++) {
		const struct forecast_replica *r = &out->replicas[i];
		all_refreshed = all_refreshed && is_refreshed(r, out->at_ms, now_ms);
		same_listed = same_listed && r->listed_offset == out->replicas[0].listed_offset;
	}
	double rate = master->repl_rate_bytes_s;
	bool quiet = rate >= 0 && rate <= QUIET_BYTES_S, still = rate == 0 && same_listed;
	if (still || (all_refreshed && quiet))
		return false;
	say_tie(out, m, rivals, "Sentinel decides");
	return true;
}

/* The rules ask nobody for his role: a second master is chosen as any other, and with it a history that
 * the others do not have. */
static void warn_second_master(struct forecast *out, size_t rivals)
{
	for (size_t i = 0; i < rivals; i++)
		out->second_master |= out->replicas[i].says_master;
	if (out->second_master)
		text_append(out->text, sizeof(out->text), "; %s", rivals > 1 ?
			    "one of them runs as a second master, and its data has diverged" : FORECAST_SECOND_MASTER);
}

static void choose(const struct model *m, const struct group *g, enum forecast_case which,
		   int64_t now_ms, struct forecast *out)
{
	if (out->eligible == 0) {
		text_format(out->text, sizeof(out->text), "%s",
			    out->count > 0 ? "no replica can be promoted" :
			    g->view_count > 0 ? "the Sentinels list no replica" : "there is no replica");
		return;
	}
	size_t rivals = count_rivals(out);
	if (rivals > 1 && out->by == 0) {
		say_tie(out, m, rivals, "equal data, any of them");
		return;
	}
	if (moving_tie(m, g, out, which, now_ms, rivals)) {
		warn_second_master(out, rivals);
		return;
	}
	const struct node *first = model_node(m, out->replicas[0].node_id);
	/* It follows now this master and now that: its data may be the other one's. */
	if (first != NULL && first->also_listed_in != 0) {
		text_format(out->text, sizeof(out->text), "the next one is listed under another master too");
		return;
	}
	out->candidate_id = out->replicas[0].node_id;
	out->loss_bytes = out->replicas[0].loss_bytes;
	say_choice(out);
	warn_second_master(out, 1);
}

void forecast_choose(const struct model *m, const struct group *g, enum forecast_case which,
		   int64_t now_ms, struct forecast *out)
{
	level_offsets(m, g, now_ms, out);
	sort_replicas(out);
	/* The one that the servers choose may be among those that there was no room for. */
	if (out->more > 0) {
		out->known = false;
		text_format(out->text, sizeof(out->text), "%zu replicas, more than the %zu that redoubt compares",
			    out->count + out->more, out->count);
		return;
	}
	choose(m, g, which, now_ms, out);
	forecast_cost(m, g, out);
}

void forecast_clear(struct forecast *out)
{
	memset(out, 0, offsetof(struct forecast, replicas));
	out->loss_bytes = FACT_UNKNOWN;
	out->loss_ms = FACT_UNKNOWN;
}

static void forecast_copy(struct forecast *out, const struct forecast *f)
{
	memcpy(out, f, offsetof(struct forecast, replicas) + f->count * sizeof(f->replicas[0]));
}

void forecast_by_sentinel(const struct model *m, const struct group *g, const struct sentinel_view *v,
			  enum forecast_case which, int64_t now_ms, struct forecast *out)
{
	forecast_clear(out);
	out->by = v->sentinel_id;
	out->at_ms = v->replicas_at_ms;
	/* A list from before the switch has the new master as a replica. */
	bool is_outdated = member_view_find(v->replicas, v->replica_count, g->master_id) != NULL &&
			   (v->replicas_at_ms < v->freed_ms || agreement_is_switching(m, g, now_ms));
	if (v->replicas_at_ms == 0 || v->at_ms == 0 || is_outdated) {
		text_format(out->text, sizeof(out->text), "this Sentinel has not reported its replicas yet");
		return;
	}
	out->known = true;
	for (size_t i = 0; i < v->replica_count; i++) {
		if (out->count == FORECAST_REPLICAS_MAX) {
			out->more++;
			continue;
		}
		judge_listed(m, g, &v->replicas[i], v, which, now_ms,
			     &out->replicas[out->count++]);
	}
	add_hidden(m, g, v, now_ms, out);
	forecast_choose(m, g, which, now_ms, out);
}

static bool chooses_otherwise(const struct model *m, const struct group *g, const struct forecast *a, const struct forecast *b)
{
	if ((a->eligible == 0) != (b->eligible == 0))
		return true;
	/* Each Sentinel samples the offsets at its own times. Only direct replies can level them. */
	const struct node *master = model_node(m, g->master_id);
	if (master != NULL && (master->is_hidden || (!node_answers(master) && server_state_of(m, master).phase == SERVER_SERVING)) &&
	    a->eligible > 1 && a->eligible == b->eligible && a->replicas[0].priority == b->replicas[1].priority)
		return false;
	return !a->tie && !b->tie && a->candidate_id != b->candidate_id;
}

static void say_difference(const struct model *m, const struct forecast *a, const struct forecast *b,
			   struct forecast *out)
{
	/* Cut after the first words it still says what is the matter. */
	char text[sizeof(out->text)] = "the Sentinels prefer different replicas:";
	const struct forecast *const both[] = { a, b };
	for (size_t i = 0; i < 2; i++) {
		add_name(m, both[i]->by, i == 0 ? " " : ", ", text, sizeof(text));
			if (both[i]->candidate_id != 0)
			add_name(m, both[i]->candidate_id, " promotes ", text, sizeof(text));
		else
			text_append(text, sizeof(text), " promotes %s",
				    both[i]->eligible > 0 ? "one of several" : "none");
	}
	out->candidate_id = 0;
	out->tie = false;
	out->rivals = 0;
	out->loss_bytes = out->loss_ms = FACT_UNKNOWN;
	text_format(out->text, sizeof(out->text), "%s", text);
}

/* Of all that answer: the first one's, unless another one cannot tell, or can choose where the first
 * cannot, or chooses another. */
static void forecast_sentinels(const struct model *m, const struct group *g, enum forecast_case which,
			       int64_t now_ms, struct forecast *out, bool *differ)
{
	struct forecast one;
	text_format(out->text, sizeof(out->text), "%s",
		    group_sentinels_reject_us(m, g) ? "the Sentinels reject redoubt" : "no Sentinel is up");
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);
		if (n == NULL || !node_is_connected(n) || g->views[i].is_foreign)
			continue;
		forecast_by_sentinel(m, g, &g->views[i], which, now_ms, &one);
		if (!one.known && out->known)
			continue;
		if (!one.known || !out->known) {
			forecast_copy(out, &one);
			continue;
		}
		bool second_master = out->second_master || one.second_master;
		if (!*differ && chooses_otherwise(m, g, out, &one)) {
			const struct forecast first = *out;
			*differ = true;
			if (out->eligible == 0)
				forecast_copy(out, &one);
			say_difference(m, &first, &one, out);
		} else if (!*differ && one.tie) {
			forecast_copy(out, &one);
		}
		out->second_master = second_master;
	}
}

void forecast_group(const struct model *m, const struct group *g, enum forecast_case which,
		    int64_t now_ms, struct forecast *out, bool *differ)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	bool differs = false;
	forecast_clear(out);
	const char *owner = deployment_failover_owner(m, d);
	if (owner != NULL && which != FORECAST_MANUAL)
		text_format(out->text, sizeof(out->text), "failovers are up to %s", owner);
	else if (d != NULL && d->kind == KIND_SENTINEL)
		forecast_sentinels(m, g, which, now_ms, out, &differs);
	else if (d != NULL)
		forecast_members(m, g, d->kind == KIND_CLUSTER, which, now_ms, out);
	if (differ != NULL)
		*differ = differs;
}

const struct forecast_replica *forecast_find(const struct forecast *f, uint32_t node_id)
{
	for (size_t i = 0; i < f->count; i++)
		if (f->replicas[i].node_id == node_id)
			return &f->replicas[i];
	return NULL;
}
