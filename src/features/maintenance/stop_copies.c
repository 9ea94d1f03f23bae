/* Checks which copies of a replication group's data remain when some of its servers stop. */
#include "features/maintenance/stop_private.h"

#include "model/failover/group_failover.h"
#include "analysis/endpoint/describe.h"
#include "analysis/host/host_switchovers.h"
#include "analysis/state/server_state.h"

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

/* Whether a majority is left to elect a replica is judged in stop_votes.c. */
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

void stop_check_copies(struct stop_ctx *s, const struct deployment *d, const struct group *g)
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
