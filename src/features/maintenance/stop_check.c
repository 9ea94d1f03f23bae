/* Collects the reasons why a set of nodes should not be stopped. */
#include "features/maintenance/stop_private.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/cluster/open_slots.h"
#include "analysis/endpoint/describe.h"
#include "analysis/failover/readiness_votes.h"
#include "analysis/health/peer_report.h"
#include "analysis/host/host_switchovers.h"
#include "analysis/restart/node_settings_compare.h"
#include "analysis/restart/restart_config.h"
#include "analysis/sentinel/faults.h"
#include "analysis/state/server_state.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "features/maintenance/restart_cost.h"
#include "features/maintenance/staleness.h"
#include "features/maintenance/upgrade_path.h"
#include "model/failover/group_failover.h"
#include "model/failover/manager.h"
#include "model/majority.h"
#include "model/server_kind.h"

const char *stop_kind_name(enum stop_kind kind)
{
#define X(id, name) name,
	static const char *const names[] = {STOP_REASONS(X)};
#undef X
	return names[kind];
}

const char *stop_answer_name(enum stop_answer answer)
{
	static const char *const names[] = {"yes", "less-safe", "unknown", "no"};
	return names[answer];
}

const char *stop_answer_text(enum stop_answer answer)
{
	static const char *const texts[] = {"yes", "yes, with less safety", "unknown", "NO"};
	return texts[answer];
}

enum health stop_answer_health(enum stop_answer answer)
{
	static const enum health healths[] = {HEALTH_OK, HEALTH_WARNING, HEALTH_UNKNOWN,
					      HEALTH_CRITICAL};
	return healths[answer];
}

bool stop_reason_is_temporary(const struct stop_reason *r)
{
	if (r->kind == STOP_MEMBER_NOT_READY || r->kind == STOP_NO_MAJORITY)
		return r->other_id != 0 && r->member.state != REJOIN_STUCK;
	return r->kind == STOP_FAILOVER || r->kind == STOP_SLOTS_MOVE ||
	       r->kind == STOP_CANNOT_SWITCH_OVER || r->kind == STOP_ENDPOINT ||
	       r->answer == STOP_UNKNOWN;
}

const struct stop_reason *stop_reason_of(const struct stop_verdict *v, enum stop_kind kind)
{
	for (size_t i = 0; i < v->count; i++)
		if (v->reasons[i].kind == kind)
			return &v->reasons[i];
	return NULL;
}

/* Finds the same reason for another group. Sentinels may monitor hundreds of groups, so such
 * reasons are merged. */
static struct stop_reason *same_reason(struct stop_verdict *v, const struct stop_reason *r)
{
	for (size_t i = 0; i < v->count; i++) {
		struct stop_reason *old = &v->reasons[i];
		bool has_same_servers = old->node_id == r->node_id && old->other_id == r->other_id;
		bool has_same_counts = old->count == r->count && old->total == r->total;

		if (old->kind == r->kind && old->answer == r->answer && has_same_servers &&
		    has_same_counts && old->group_id != r->group_id)
			return old;
	}
	return NULL;
}

/* Returns a slot for a new reason, in order of severity; NULL if the list is full and has no milder
 * reason. */
static struct stop_reason *make_room(struct stop_verdict *v, enum stop_answer answer)
{
	size_t at = v->count;
	while (at > 0 && v->reasons[at - 1].answer < answer)
		at--;
	v->more += v->count == STOP_REASONS_MAX;
	if (at == STOP_REASONS_MAX)
		return NULL;
	size_t last = v->count < STOP_REASONS_MAX ? v->count++ : STOP_REASONS_MAX - 1;
	memmove(&v->reasons[at + 1], &v->reasons[at], (last - at) * sizeof(v->reasons[0]));
	return &v->reasons[at];
}

void stop_add_reason(struct stop_ctx *s, struct stop_reason reason, const char *format, ...)
{
	struct stop_reason *r = same_reason(s->v, &reason);
	char text[2 * STOP_TEXT_BYTES];
	va_list args;
	if (reason.answer > s->v->answer)
		s->v->answer = reason.answer;
	if (r) {
		r->more++;
		return;
	}
	r = make_room(s->v, reason.answer);
	if (!r)
		return;
	*r = reason;
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	text_format(r->text, sizeof(r->text), "%s", text);
}

static void append_group_count(struct stop_reason *r)
{
	if (r->more > 0)
		text_append(r->text, sizeof(r->text), "; the same in %zu more group%s", r->more,
			    r->more == 1 ? "" : "s");
}

/* --- the copies of a group's data that remain ------------------------------------------------- */

/* A role that a node reports later than this after its discovery is a change of role. */
#define FIRST_POLL_MS 3000

struct copies {
	const struct group *g;
	const struct node *master;  /* NULL: the group has no master */
	const struct node *first;   /* the master if it stops, else the first stopping member */
	const struct node *replica; /* a stopping replica whose link is up; NULL: none */
	size_t staying;             /* number of replicas that keep running */
	size_t linked;              /* number of stopping replicas whose link is up */
	bool all_ready;             /* all members that keep running are ready */
};

static struct stop_reason make_reason(const struct copies *c, enum stop_kind kind,
				      enum stop_answer answer, const struct node *other)
{
	return (struct stop_reason){.kind = kind,
				    .answer = answer,
				    .node_id = c->first->id,
				    .other_id = other ? other->id : 0,
				    .group_id = c->g->id};
}

static void count_copies(const struct stop_ctx *s, const struct group *g, struct copies *c)
{
	*c = (struct copies){.g = g, .master = model_node(s->m, g->master_id), .all_ready = true};
	FOR_EACH_MEMBER(n, s->m, g) {
		bool stops = host_has(&s->nodes, n->id);
		if (stops && !c->first)
			c->first = n;
		if (n == c->master)
			continue;
		c->staying += !stops;
		if (stops && server_is_linked(n)) {
			c->replica = n;
			c->linked++;
		}
	}
}

/* True if all stopping members are replicas that are down or stuck. A restart may fix them, so they
 * need not wait for each other. */
static bool stops_only_broken_replicas(const struct stop_ctx *s, const struct copies *c)
{
	if (!c->master || !node_answers(c->master) || c->replica ||
	    host_has(&s->nodes, c->master->id))
		return false;
	FOR_EACH_MEMBER(n, s->m, c->g) {
		struct rejoin r;
		if (!host_has(&s->nodes, n->id))
			continue;
		rejoin_of(s->m, n, NULL, &r);
		if (r.state != REJOIN_STUCK && r.wait != WAIT_ANSWER)
			return false;
	}
	return true;
}

static void check_remaining_members(struct stop_ctx *s, struct copies *c)
{
	bool harmless = stops_only_broken_replicas(s, c);
	FOR_EACH_MEMBER(n, s->m, c->g) {
		char addr[ENDPOINT_TEXT_BYTES], text[REJOIN_TEXT_BYTES];
		if (host_has(&s->nodes, n->id))
			continue;
		struct stop_reason r = make_reason(c, STOP_MEMBER_NOT_READY, STOP_NO, n);
		rejoin_of(s->m, n, NULL, &r.member);
		if (r.member.state == REJOIN_READY)
			continue;
		/* Standalone replication may use chained replicas on purpose. */
		bool chained = r.member.wait == WAIT_FOLLOWING && r.member.state == REJOIN_STUCK &&
			       server_was_linked(n);
		c->all_ready &= chained;
		if (chained || (harmless && n != c->master))
			r.answer = STOP_LESS_SAFE;
		else if (r.member.state == REJOIN_UNPROVED)
			r.answer = STOP_UNKNOWN;
		stop_add_reason(s, r, "%s %s", endpoint_format(&n->addr, addr),
				rejoin_text(s->m, n, NULL, &r.member, text));
	}
}

static void check_master(struct stop_ctx *s, const struct copies *c)
{
	char addr[ENDPOINT_TEXT_BYTES], other[ENDPOINT_TEXT_BYTES], why[SENTENCE_BYTES],
	    crash[SENTENCE_BYTES];
	const struct node *to = host_replica_elsewhere(s->m, &s->nodes, c->g, FORECAST_MANUAL,
						       s->now_ms, NULL, why, sizeof(why));
	endpoint_format(&c->master->addr, addr);
	if (to)
		stop_add_reason(s, make_reason(c, STOP_SWITCH_OVER_FIRST, STOP_NO, to),
				"%s is master: switch over to %s first", addr,
				endpoint_format(&to->addr, other));
	else if (c->replica)
		stop_add_reason(s, make_reason(c, STOP_WITH_REPLICA, STOP_NO, c->replica),
				"%s is master and %s its replica: stop one at a time", addr,
				endpoint_format(&c->replica->addr, other));
	else if (host_replica_elsewhere(s->m, &s->nodes, c->g, FORECAST_CRASH, s->now_ms, NULL,
					crash, sizeof(crash)))
		stop_add_reason(s, make_reason(c, STOP_CANNOT_SWITCH_OVER, STOP_NO, NULL),
				"%s is master and cannot be switched over now: %s", addr, why);
	else if (c->all_ready)
		stop_add_reason(s, make_reason(c, STOP_MASTER_STAYS, STOP_LESS_SAFE, NULL),
				"%s is master, and clients wait until it is back: %s", addr,
				c->staying > 0 ? why : "no replica can be promoted");
}

/* Whether a majority is left to elect a replica is judged with the votes. */
static void check_crashed_master(struct stop_ctx *s, const struct copies *c,
				 enum deployment_kind kind)
{
	const struct stop_reason r = make_reason(c, STOP_MASTER_STAYS, STOP_NO, NULL);
	char why[SENTENCE_BYTES];
	if (kind == KIND_REPLICATION)
		stop_add_reason(s, r,
				"no automatic failover of %s: standalone replication has none",
				c->g->name);
	else if (!host_replica_elsewhere(s->m, &s->nodes, c->g, FORECAST_CRASH, s->now_ms, NULL,
					 why, sizeof(why)))
		stop_add_reason(s, r, "nothing replaces %s: %s", c->g->name, why);
}

/* replication.c:checkGoodReplicasStatus; INFO has the count only where min-replicas-to-write is not 0. */
static void check_min_replicas(struct stop_ctx *s, const struct copies *c)
{
	char addr[ENDPOINT_TEXT_BYTES];
	struct stop_reason r = make_reason(c, STOP_MIN_REPLICAS, STOP_NO, c->master);
	int64_t good = c->master->info.good_replicas, gone = (int64_t)c->linked;
	bool reported;
	int64_t wanted = server_config_of(c->master, CONFIG_MIN_REPLICAS, &reported);
	if (!node_answers(c->master) || good == FACT_UNKNOWN || gone == 0)
		return;
	r.count = good > gone ? good - gone : 0;
	if (r.count > 0 && reported && r.count >= wanted)
		return;
	if (r.count > 0 && !reported)
		r.answer = s->is_crash ? STOP_LESS_SAFE : STOP_UNKNOWN;
	stop_add_reason(s, r, "%s %s refuse writes: min-replicas-to-write, and %lld replica%s left",
			endpoint_format(&c->master->addr, addr),
			r.answer == STOP_NO ? "would" : "may", (long long)r.count,
			r.count == 1 ? "" : "s");
}

static void check_replicas(struct stop_ctx *s, const struct copies *c)
{
	char addr[ENDPOINT_TEXT_BYTES], why[SENTENCE_BYTES];
	endpoint_format(&c->master->addr, addr);
	check_min_replicas(s, c);
	if (c->staying == 0)
		stop_add_reason(s, make_reason(c, STOP_LAST_REPLICA, STOP_LESS_SAFE, c->master),
				"%s is left without a replica", addr);
	else if (c->all_ready && !host_replica_elsewhere(s->m, &s->nodes, c->g, FORECAST_CRASH,
							 s->now_ms, NULL, why, sizeof(why)))
		stop_add_reason(s, make_reason(c, STOP_NO_TAKEOVER, STOP_LESS_SAFE, c->master),
				"no replica replaces %s meanwhile: %s", addr, why);
}

static bool leads_to_stopping_node(const struct stop_ctx *s, const struct client_endpoint *e)
{
	size_t count;
	const struct destination *to = client_endpoint_destinations(e, &count);
	for (size_t i = 0; i < count; i++)
		if (host_has(&s->nodes, model_node_resolve(s->m, to[i].node_id)))
			return true;
	return false;
}

/* An endpoint that has long been wrong, and that the stop does not affect, is only a warning. */
static void check_endpoints(struct stop_ctx *s, const struct copies *c)
{
	const struct client_endpoint *e = group_pending_endpoint(s->m, c->g, c->master->id);
	char text[SENTENCE_BYTES];
	if (!e)
		return;
	bool may_follow = c->master->role_ms - c->master->joined_ms > FIRST_POLL_MS &&
			  s->now_ms - c->master->role_ms < group_endpoint_wait_ms(c->g);
	enum stop_answer answer = e->state == LEADS_UNKNOWN                    ? STOP_UNKNOWN
				  : may_follow || leads_to_stopping_node(s, e) ? STOP_NO
									       : STOP_LESS_SAFE;
	stop_add_reason(s, make_reason(c, STOP_ENDPOINT, answer, NULL), "%s",
			client_endpoint_sentence(s->m, e, text));
}

static void stop_check_copies(struct stop_ctx *s, const struct deployment *d, const struct group *g)
{
	const enum stop_answer unsettled = s->is_crash ? STOP_LESS_SAFE : STOP_NO;
	struct copies c;
	count_copies(s, g, &c);
	if (!c.first || (c.master && d->kind == KIND_CLUSTER && node_is_former_master(c.master)))
		return;
	if (group_failover_running(s->m, g, s->now_ms)) {
		stop_add_reason(s, make_reason(&c, STOP_FAILOVER, unsettled, NULL),
				"a failover of %s is running", g->name);
		return;
	}
	/* Only a planned stop can wait for the other members to become ready. */
	if (!s->is_crash)
		check_remaining_members(s, &c);
	if (!s->is_crash && c.master && node_says_master(c.master) &&
	    !host_has(&s->nodes, c.master->id))
		check_endpoints(s, &c);
	if (!c.master)
		stop_add_reason(s, make_reason(&c, STOP_FAILOVER, unsettled, NULL),
				"%s has no master", g->name);
	else if (!host_has(&s->nodes, c.master->id))
		check_replicas(s, &c);
	else if (s->is_crash)
		check_crashed_master(s, &c, d->kind);
	else
		check_master(s, &c);
}

/* --- the restart of one server: its version, data and settings -------------------------------- */

static enum stop_kind kind_of(enum upgrade_finding_kind kind)
{
	switch (kind) {
	case UPGRADE_CLUSTER_CLASH:
		return STOP_MIXED_CLUSTER;
	case UPGRADE_CANNOT_SYNC:
		return STOP_CANNOT_COPY;
	case UPGRADE_STRANDS_REPLICA:
		return STOP_STRANDS;
	case UPGRADE_PROTECTS_BUS:
		return STOP_PROTECTED_BUS;
	case UPGRADE_VERIFIES_NAMES:
		return STOP_CERTIFICATE_NAMES;
	case UPGRADE_FORMAT_UNKNOWN:
		return STOP_UNKNOWN_FORMAT;
	case UPGRADE_SKIPS_7_0:
		return STOP_VERSION_JUMP;
	case UPGRADE_CANNOT_READ_FILES:
		return STOP_OWN_FILES;
	default:
		return STOP_ENDS_ROLLBACK;
	}
}

static void add_reason(struct stop_ctx *s, const struct node *n, enum stop_kind kind,
		       enum health health, const char *separator, const char *text)
{
	char addr[ENDPOINT_TEXT_BYTES];
	struct stop_reason r = {.kind = kind,
				.answer = health == HEALTH_CRITICAL ? STOP_NO : STOP_LESS_SAFE,
				.node_id = n->id,
				.group_id = n->group_id};
	if (health != HEALTH_OK)
		stop_add_reason(s, r, "%s%s%s", endpoint_format(&n->addr, addr), separator, text);
}

static void check_version(struct stop_ctx *s, const struct node *n)
{
	struct upgrade_path path;
	char text[UPGRADE_TEXT_BYTES];
	upgrade_step_of(s->m, n, s->version, &path);
	for (size_t i = 0; i < path.count; i++)
		add_reason(s, n, kind_of(path.items[i].kind),
			   upgrade_finding_health(path.items[i].kind), ": ",
			   upgrade_finding_text(&path.items[i], text));
}

static void check_settings(struct stop_ctx *s, const struct node *n)
{
	struct setting_changes own;
	char first[SETTING_TEXT_BYTES], text[SETTING_TEXT_BYTES + 32];
	settings_unique_to_node(s->m, n, &own);
	if (own.count == 0)
		return;
	setting_change_text(&own.items[0], first);
	text_format(text, sizeof(text), "%s (and %zu more)", first, own.count + own.more - 1);
	add_reason(s, n, STOP_OWN_SETTINGS, HEALTH_WARNING, " ", own.count > 1 ? text : first);
}

static void warn_of_role(struct stop_ctx *s, const struct node *n, struct stop_reason r,
			 const char *why)
{
	const char *manager = deployment_manager(s->m, model_deployment(s->m, n->deployment_id));
	char addr[ENDPOINT_TEXT_BYTES], line[WITH_ADDRESSES(1, 60)] = "no replicaof";

	if (manager)
		text_format(line, sizeof(line), "%s in charge of its role", manager);
	else if (server_last_role(n) == ROLE_REPLICA)
		text_format(line, sizeof(line), "\"replicaof %s %u\"", n->info.master.host,
			    n->info.master.port);
	r.kind = STOP_OLD_ROLE;
	stop_add_reason(s, r,
			"%s may restart in its old role: its role or master has changed, and %s. "
			"Start it with %s",
			endpoint_format(&n->addr, addr), why, line);
}

/* Only a role that is known to be unsaved, and that no Sentinel corrects, changes the answer. */
static void check_config(struct stop_ctx *s, const struct node *n)
{
	const struct node_settings *settings = node_settings_of(n);
	bool is_standalone = model_deployment(s->m, n->deployment_id)->kind == KIND_REPLICATION;
	bool is_rewritten = settings->role_commands.rewrites > 0;
	struct stop_reason r = {.kind = STOP_MODULE, .node_id = n->id, .group_id = n->group_id};
	char addr[ENDPOINT_TEXT_BYTES], text[SENTENCE_BYTES];
	const char *why = NULL;
	enum restart_role role = restart_role_of(s->m, n, &why);

	if ((n->info.mode != MODE_CLUSTER || is_rewritten) && restart_module_warning(n, text))
		stop_add_reason(s, r, "%s", text);
	r.kind = STOP_REWRITTEN;
	if ((is_standalone && (role == RESTART_ROLE_REWRITTEN || role == RESTART_ROLE_UNSURE)) ||
	    (is_rewritten && settings->users[0] && strcmp(settings->users, "default") != 0))
		stop_add_reason(s, r, "%s: " REWRITE_CAVEAT, endpoint_format(&n->addr, addr));
	r.answer = is_standalone && role == RESTART_ROLE_UNSAVED ? STOP_LESS_SAFE : STOP_YES;
	if (role == RESTART_ROLE_UNSAVED || (is_standalone && role == RESTART_ROLE_UNSURE))
		warn_of_role(s, n, r, why);
}

static void stop_check_server(struct stop_ctx *s, const struct node *n)
{
	struct restart_cost cost;
	char text[RESTART_TEXT_BYTES];
	check_version(s, n);
	if (n->is_sentinel || !node_answers(n))
		return;
	check_config(s, n);
	restart_cost_of(s->m, n, false, &cost);
	add_reason(s, n, STOP_NOTHING_SAVED, restart_loss(&cost), ": ",
		   restart_loss_text(&cost, text));
	if (cost.resync == RESYNC_FULL && restart_cost_text(&cost, text)[0] != '\0')
		add_reason(s, n, STOP_FULL_RESYNC, HEALTH_WARNING, " needs ", text);
	check_settings(s, n);
}

/* --- the votes of Sentinels ------------------------------------------------------------------- */

struct tally {
	const struct node *first;   /* the first Sentinel that stops */
	size_t ready, unproved;     /* numbers of remaining Sentinels in these states */
	const struct node *unready; /* the least ready remaining Sentinel; NULL: all are ready */
	struct rejoin unready_status;
};

/* Counts a Sentinel as a voter even if its lists lack dead members. */
static void check_voter(const struct model *m, const struct group *g, const struct node *n,
			struct rejoin *r)
{
	*r = (struct rejoin){.state = REJOIN_READY, .group_id = g->id};
	if (!node_answers(n))
		rejoin_of(m, n, NULL, r);
	else if (n->info.sentinel_tilt == 1)
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_TILT, NULL);
	else
		rejoin_check_sentinel(m, g, n, r);
	if (r->state == REJOIN_STUCK && r->wait == WAIT_MEMBERS)
		r->state = REJOIN_READY;
	r->group_id = g->id;
}

static void count_voter(const struct stop_ctx *s, const struct group *g, const struct node *n,
			struct tally *t)
{
	struct rejoin r;
	if (!n)
		return;
	if (host_has(&s->nodes, n->id)) {
		t->first = t->first ? t->first : n;
		return;
	}
	check_voter(s->m, g, n, &r);
	t->ready += r.state == REJOIN_READY;
	t->unproved += r.state == REJOIN_UNPROVED;
	if (r.state > t->unready_status.state) {
		t->unready = n;
		t->unready_status = r;
	}
}

static bool stops_sentinel(const struct stop_ctx *s)
{
	for (size_t i = 0; i < s->nodes.count; i++)
		if (model_node(s->m, s->nodes.ids[i])->is_sentinel)
			return true;
	return false;
}

static void count_voters(const struct stop_ctx *s, const struct group *g, struct tally *t)
{
	for (size_t i = 0; i < g->view_count; i++)
		if (!sentinel_has_duplicate_id(s->m, g, i))
			count_voter(s, g, model_node(s->m, g->views[i].sentinel_id), t);
	for (size_t i = 0; i < g->peer_count; i++)
		if (!group_view_of(s->m, g, g->peers[i].node_id))
			count_voter(s, g, model_node(s->m, g->peers[i].node_id), t);
}

static void report_no_majority(struct stop_ctx *s, const struct group *g, const struct tally *t,
			       struct stop_reason r)
{
	char addr[ENDPOINT_TEXT_BYTES] = "", text[REJOIN_TEXT_BYTES] = "";
	if (t->unready) {
		r.other_id = t->unready->id;
		r.member = t->unready_status;
		endpoint_format(&t->unready->addr, addr);
		rejoin_text(s->m, t->unready, NULL, &t->unready_status, text);
	}
	stop_add_reason(
	    s, r, "%s automatic failover of %s: %lld of %lld Sentinels left, %lld needed%s%s%s%s",
	    r.answer == STOP_UNKNOWN ? "perhaps no" : "no", g->name, (long long)r.count,
	    (long long)r.total, (long long)r.needed, t->unready ? "; " : "", addr,
	    t->unready ? " " : "", text);
}

/* Checks whether enough Sentinels would remain for a failover of the group. */
static void stop_check_sentinels(struct stop_ctx *s, const struct group *g)
{
	struct tally t = {.first = NULL};
	struct votes votes;
	const struct node *master = model_node(s->m, g->master_id);
	bool must_elect = s->is_crash && master && host_has(&s->nodes, master->id);
	if (must_elect || stops_sentinel(s))
		count_voters(s, g, &t);
	if (!t.first && !must_elect)
		return;
	readiness_count_votes(s->m, g, s->nodes.ids, s->nodes.count, s->now_ms, &votes);
	struct stop_reason r = {.kind = STOP_NO_MAJORITY,
				.answer = STOP_NO,
				.node_id = t.first ? t.first->id : master->id,
				.group_id = g->id,
				.count = (int64_t)t.ready,
				.total = (int64_t)votes.known,
				.needed = (int64_t)votes.needed};
	if (s->is_crash) {
		r.count += (int64_t)t.unproved;
		r.answer = must_elect ? STOP_NO : STOP_LESS_SAFE;
		if (r.count < r.needed)
			report_no_majority(s, g, &t, r);
	} else if (group_failover_running(s->m, g, s->now_ms)) {
		r.kind = STOP_FAILOVER;
		if (!stop_reason_of(s->v, STOP_FAILOVER))
			stop_add_reason(s, r, "a failover of %s is running", g->name);
	} else if (t.ready < votes.needed) {
		r.answer = t.ready + t.unproved < votes.needed ? STOP_NO : STOP_UNKNOWN;
		report_no_majority(s, g, &t, r);
	} else if (t.ready == votes.needed) {
		r.kind = STOP_BARE_MAJORITY;
		r.answer = STOP_LESS_SAFE;
		stop_add_reason(s, r,
				"%zu of %zu Sentinels left: one more failure, and %s has no "
				"automatic failover",
				t.ready, votes.known, g->name);
	}
}

/* --- votes, failovers and migrations in a cluster --------------------------------------------- */

static void check_slots(struct stop_ctx *s, const struct deployment *d, struct stop_reason r)
{
	struct half_open_slot half;
	char text[HALF_OPEN_BYTES];
	if (half_open_slots(s->m, d, &half, 1) > 0) {
		r.kind = STOP_SLOT_HALF_OPEN;
		stop_add_reason(s, r, "%s: close it first",
				half_open_text(&half, text, sizeof(text)));
	} else if (slots_are_migrating(s->m, d)) {
		r.kind = STOP_SLOTS_MOVE;
		stop_add_reason(s, r, "slots are being moved: let that finish first");
	}
}

static void check_unfinished(struct stop_ctx *s, const struct deployment *d, struct stop_reason r)
{
	for (size_t i = 0; i < d->group_count && !stop_reason_of(s->v, STOP_FAILOVER); i++)
		if (group_failover_running(s->m, d->groups[i], s->now_ms))
			stop_add_reason(s, r, "a failover of %s is running", d->groups[i]->name);
	check_slots(s, d, r);
}

/* Masters with slots vote: cluster_legacy.c:clusterHandleSlaveFailover. */
struct voters {
	size_t all, stopping, left;
};

static struct voters count_masters(const struct stop_ctx *s, const struct deployment *d)
{
	struct voters v = {.all = 0};
	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *n = model_node(s->m, d->groups[i]->master_id);
		if (!node_has_slots(n))
			continue;
		bool stops = host_has(&s->nodes, n->id);
		v.all++;
		v.stopping += stops;
		v.left += !stops && peer_report_is_up(s->m, n);
	}
	return v;
}

/* Checks whether enough masters would remain for a failover in the cluster. For a planned stop,
 * also checks for running failovers and slot migrations. */
static void stop_check_cluster(struct stop_ctx *s, const struct deployment *d,
			       const struct node *first)
{
	struct stop_reason r = {.kind = STOP_FAILOVER, .answer = STOP_NO, .node_id = first->id};
	const struct voters voters = count_masters(s, d);
	if (!s->is_crash)
		check_unfinished(s, d, r);
	/* A cluster's only master needs no majority for a planned stop, but its crash leaves no
	 * voter. */
	if (voters.stopping == 0 || (voters.all == 1 && !s->is_crash) ||
	    is_majority(voters.left, voters.all))
		return;
	r.kind = STOP_NO_MAJORITY;
	r.count = (int64_t)voters.left;
	r.total = (int64_t)voters.all;
	r.needed = (int64_t)majority_of(voters.all);
	stop_add_reason(s, r, "all keys would be refused: %zu of %zu masters left, %lld needed",
			voters.left, voters.all, (long long)r.needed);
}

/* --- all checks together ---------------------------------------------------------------------- */

static void set_nodes(struct stop_ctx *s, const uint32_t *ids, size_t count)
{
	struct host *h = &s->nodes;
	h->ids = mem_alloc((count + 1) * sizeof(*h->ids));
	for (size_t i = 0; i < count; i++)
		h->ids[i] = model_node_resolve(s->m, ids[i]);
	qsort(h->ids, count, sizeof(*h->ids), id_compare);
	for (size_t i = 0; i < count; i++)
		if (h->ids[i] != 0 && (h->count == 0 || h->ids[h->count - 1] != h->ids[i]))
			h->ids[h->count++] = h->ids[i];
}

/* Returns the first node to stop that is in the deployment, and in the group unless that is NULL. */
static const struct node *first_in(const struct stop_ctx *s, const struct deployment *d,
				   const struct group *g)
{
	for (size_t i = 0; i < s->nodes.count; i++) {
		const struct node *n = model_node(s->m, s->nodes.ids[i]);
		if (n && n->deployment_id == d->id && (!g || n->group_id == g->id))
			return n;
	}
	return NULL;
}

/* Reports only one stale node, because a gap in polling makes all nodes stale. */
static void check_staleness(struct stop_ctx *s, const struct deployment *d)
{
	const struct node *stale = NULL;
	char addr[ENDPOINT_TEXT_BYTES];
	for (size_t i = 0; i < s->nodes.count && !stale; i++) {
		const struct node *n = model_node(s->m, s->nodes.ids[i]);
		if (n->deployment_id == d->id)
			stale = stale_node_around(s->m, n, s->now_ms);
	}
	if (stale)
		stop_add_reason(
		    s,
		    (struct stop_reason){
			.kind = STOP_NOT_POLLED, .answer = STOP_UNKNOWN, .node_id = stale->id},
		    "%s has not answered a recent poll", endpoint_format(&stale->addr, addr));
}

static void check_deployment(struct stop_ctx *s, const struct deployment *d)
{
	const struct node *first = first_in(s, d, NULL);
	if (!first)
		return;
	/* For a crash, an outage of the whole cluster is listed first. */
	if (d->kind == KIND_CLUSTER && s->is_crash)
		stop_check_cluster(s, d, first);
	for (size_t i = 0; i < d->group_count; i++) {
		if (first_in(s, d, d->groups[i]))
			stop_check_copies(s, d, d->groups[i]);
		if (d->kind == KIND_SENTINEL)
			stop_check_sentinels(s, d->groups[i]);
	}
	if (s->is_crash)
		return;
	if (d->kind == KIND_CLUSTER)
		stop_check_cluster(s, d, first);
	check_staleness(s, d);
}

/* The restart of a master that needs a switchover is checked later, once it is a replica. */
static bool needs_switchover(const struct stop_verdict *v, const struct node *n)
{
	for (size_t i = 0; i < v->count; i++)
		if (v->reasons[i].kind == STOP_SWITCH_OVER_FIRST && v->reasons[i].node_id == n->id)
			return true;
	return false;
}

/* Returns why the effect of stopping n is unknown, or NULL if it is known. */
static const char *why_unknown(const struct model *m, const struct node *n)
{
	struct rejoin r;
	if (n->info_at_ms == 0 && n->group_id == 0 && !n->is_sentinel)
		return "cannot be queried, and no deployment lists it";
	if (node_answers(n))
		return n->is_sentinel && n->masters_at_ms == 0 ? "has not reported its masters"
							       : NULL;
	/* Peers still reach the node, and its role may have changed since redoubt's timeout. */
	if (!node_is_connected(n) && n->link.fell_silent && peer_report_is_up(m, n))
		return "runs, but does not answer redoubt";
	rejoin_of(m, n, NULL, &r);
	return r.state == REJOIN_UNPROVED ? "runs, but cannot be queried from here" : NULL;
}

/* If n is a second master (split brain), returns the other master; else NULL. */
static const struct node *rival_master(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;
	if (!node_says_master(n) || node_is_former_master(n))
		return NULL;
	if (master && master != n)
		return master;
	return left_behind_by(m, n, &master) ? master : NULL;
}

static void check_node(struct stop_ctx *s, const struct node *n)
{
	const struct node *master = rival_master(s->m, n);
	const char *why = s->is_crash ? NULL : why_unknown(s->m, n);
	char addr[ENDPOINT_TEXT_BYTES], other[ENDPOINT_TEXT_BYTES];
	endpoint_format(&n->addr, addr);
	if (why)
		stop_add_reason(s,
				(struct stop_reason){.kind = STOP_NOT_POLLED,
						     .answer = STOP_UNKNOWN,
						     .node_id = n->id},
				"%s %s", addr, why);
	if (master)
		stop_add_reason(
		    s,
		    (struct stop_reason){.kind = STOP_SECOND_MASTER,
					 .answer = s->is_crash ? STOP_LESS_SAFE : STOP_NO,
					 .node_id = n->id,
					 .other_id = master->id},
		    "%s is a second master beside %s, and may have writes of its own: "
		    "demote it first",
		    addr, endpoint_format(&master->addr, other));
	else if (!s->is_crash && !needs_switchover(s->v, n) &&
		 (n->info_at_ms != 0 || n->group_id != 0))
		stop_check_server(s, n);
}

static void warn_of_untested(struct stop_ctx *s)
{
	char addr[ENDPOINT_TEXT_BYTES];
	for (size_t i = 0; i < s->nodes.count; i++) {
		const struct node *n = model_node(s->m, s->nodes.ids[i]);
		const struct node *untested =
		    server_find_untested(s->m, model_group(s->m, n->group_id), n);
		const char *name =
		    untested ? server_name(untested)
			     : deployment_provider(s->m, model_deployment(s->m, n->deployment_id));
		if (name)
			stop_add_reason(s,
					(struct stop_reason){.kind = STOP_UNSUPPORTED,
							     .answer = STOP_LESS_SAFE,
							     .node_id = n->id},
					"%s runs on %s, where this check was not tested",
					endpoint_format(&n->addr, addr), name);
	}
}

static void run_checks(struct stop_ctx *s, const uint32_t *ids, size_t count)
{
	s->v->answer = STOP_YES;
	s->v->count = s->v->more = 0;
	set_nodes(s, ids, count);
	FOR_EACH_DEPLOYMENT(d, s->m)
		check_deployment(s, d);
	for (size_t i = 0; i < s->nodes.count; i++)
		check_node(s, model_node(s->m, s->nodes.ids[i]));
	warn_of_untested(s);
	for (size_t i = 0; i < s->v->count; i++)
		append_group_count(&s->v->reasons[i]);
	host_free(&s->nodes);
}

void stop_check(const struct model *m, const uint32_t *ids, size_t count,
		const struct version *version, int64_t now_ms, struct stop_verdict *out)
{
	run_checks(&(struct stop_ctx){.m = m, .version = version, .now_ms = now_ms, .v = out}, ids,
		   count);
}

void stop_check_crash(const struct model *m, const uint32_t *ids, size_t count, int64_t now_ms,
		      struct stop_verdict *out)
{
	run_checks(&(struct stop_ctx){.m = m, .is_crash = true, .now_ms = now_ms, .v = out}, ids,
		   count);
}

const struct node *find_unreachable_deployment(const struct model *m)
{
	FOR_EACH_DEPLOYMENT(d, m) {
		const struct node *n, *last = NULL;
		size_t members = 0;
		while ((n = model_next_member(m, d->id, &members)) && !node_answers(n))
			last = n;
		if (!n && last)
			return last;
	}
	return NULL;
}

void stop_check_host(const struct model *m, const uint32_t *ids, size_t count,
		     const struct version *version, int64_t now_ms, struct stop_verdict *out)
{
	const struct node *silent;
	char addr[ENDPOINT_TEXT_BYTES];
	stop_check(m, ids, count, version, now_ms, out);
	if (out->answer < STOP_UNKNOWN && (silent = find_unreachable_deployment(m)))
		stop_add_reason(
		    &(struct stop_ctx){.m = m, .v = out},
		    (struct stop_reason){.kind = STOP_NOT_POLLED, .answer = STOP_UNKNOWN},
		    "%s cannot be queried: its deployment may have nodes on that host",
		    endpoint_format(&silent->addr, addr));
}
