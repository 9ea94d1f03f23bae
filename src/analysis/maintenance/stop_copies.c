/* Finds which copies of a set's data are left when servers of it stop. */
#include "analysis/maintenance/stop_private.h"

#include "model/failover/group_failover.h"
#include "analysis/maintenance/host_private.h"

struct copies {
	const struct group *g;
	const struct node *master;  /* NULL: there is none */
	const struct node *first;   /* the master if it stops, else the first that does */
	const struct node *replica; /* one that stops, and has the data; NULL: none */
	size_t staying;             /* replicas */
	size_t linked;              /* replicas that stop, and are linked to a master */
	bool all_ready;             /* of the members that stay */
};

static struct stop_reason about(const struct copies *c, enum stop_kind kind,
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
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(s->m, g->member_ids[i]);
		if (!n)
			continue;
		bool stops = host_has(&s->nodes, n->id);
		if (stops && !c->first)
			c->first = n;
		if (n == c->master)
			continue;
		c->staying += !stops;
		if (stops && node_answers(n) && n->info.master_link_up == 1) {
			c->replica = n;
			c->linked++;
		}
	}
}

/* True if only replicas stop that are down or stuck. A restart may cure them, so they need not wait for each other. */
static bool only_useless_stop(const struct stop_ctx *s, const struct copies *c)
{
	if (!c->master || !node_answers(c->master) || c->replica ||
	    host_has(&s->nodes, c->master->id))
		return false;
	for (size_t i = 0; i < c->g->member_count; i++) {
		const struct node *n = model_node(s->m, c->g->member_ids[i]);
		struct rejoin r;
		if (!n || !host_has(&s->nodes, n->id))
			continue;
		rejoin_of(s->m, n, NULL, &r);
		if (r.state != REJOIN_STUCK && r.wait != WAIT_ANSWER)
			return false;
	}
	return true;
}

static void judge_staying(struct stop_ctx *s, struct copies *c)
{
	bool harmless = only_useless_stop(s, c);
	for (size_t i = 0; i < c->g->member_count; i++) {
		const struct node *n = model_node(s->m, c->g->member_ids[i]);
		char addr[ENDPOINT_TEXT_BYTES], words[REJOIN_TEXT_BYTES];
		if (!n || host_has(&s->nodes, n->id))
			continue;
		struct stop_reason r = about(c, STOP_MEMBER_NOT_READY, STOP_NO, n);
		rejoin_of(s->m, n, NULL, &r.member);
		if (r.member.state == REJOIN_READY)
			continue;
		/* A plain set may have replicas of replicas on purpose. */
		bool chained = r.member.wait == WAIT_FOLLOWING && r.member.state == REJOIN_STUCK &&
			       n->info.master_link_up == 1;
		c->all_ready &= chained;
		if (chained || (harmless && n != c->master))
			r.answer = STOP_LESS_SAFE;
		else if (r.member.state == REJOIN_UNPROVED)
			r.answer = STOP_UNKNOWN;
		stop_add_reason(s, r, "%s %s", endpoint_format(&n->addr, addr),
				rejoin_text(s->m, n, NULL, &r.member, words));
	}
}

static void judge_master(struct stop_ctx *s, const struct copies *c)
{
	char addr[ENDPOINT_TEXT_BYTES], other[ENDPOINT_TEXT_BYTES], why[SENTENCE_BYTES],
	    crash[SENTENCE_BYTES];
	const struct node *to = host_replica_elsewhere(s->m, &s->nodes, c->g, FORECAST_MANUAL,
						       s->now_ms, NULL, why, sizeof(why));
	endpoint_format(&c->master->addr, addr);
	if (to)
		stop_add_reason(s, about(c, STOP_SWITCH_OVER_FIRST, STOP_NO, to),
				"%s is master: switch over to %s first", addr,
				endpoint_format(&to->addr, other));
	else if (c->replica)
		stop_add_reason(s, about(c, STOP_WITH_REPLICA, STOP_NO, c->replica),
				"%s is master and %s its replica: stop one at a time", addr,
				endpoint_format(&c->replica->addr, other));
	else if (host_replica_elsewhere(s->m, &s->nodes, c->g, FORECAST_CRASH, s->now_ms, NULL,
					crash, sizeof(crash)))
		stop_add_reason(s, about(c, STOP_CANNOT_SWITCH_OVER, STOP_NO, NULL),
				"%s is master and cannot be switched over now: %s", addr, why);
	else if (c->all_ready)
		stop_add_reason(s, about(c, STOP_MASTER_STAYS, STOP_LESS_SAFE, NULL),
				"%s is master, and clients wait until it is back: %s", addr,
				c->staying > 0 ? why : "no replica can be promoted");
}

/* Whether a majority is left to elect a replica is judged in stop_votes.c. */
static void judge_crashed_master(struct stop_ctx *s, const struct copies *c,
				 enum deployment_kind kind)
{
	const struct stop_reason r = about(c, STOP_MASTER_STAYS, STOP_NO, NULL);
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
static void judge_writes(struct stop_ctx *s, const struct copies *c)
{
	char addr[ENDPOINT_TEXT_BYTES];
	struct stop_reason r = about(c, STOP_MIN_REPLICAS, STOP_NO, c->master);
	int64_t good = c->master->info.good_replicas, gone = (int64_t)c->linked;
	bool told;
	int64_t wanted = server_config_of(c->master, CONFIG_MIN_REPLICAS, &told);
	if (!node_answers(c->master) || good == FACT_UNKNOWN || gone == 0)
		return;
	r.count = good > gone ? good - gone : 0;
	if (r.count > 0 && told && r.count >= wanted)
		return;
	if (r.count > 0 && !told)
		r.answer = s->is_crash ? STOP_LESS_SAFE : STOP_UNKNOWN;
	stop_add_reason(s, r, "%s %s refuse writes: min-replicas-to-write, and %lld replica%s left",
			endpoint_format(&c->master->addr, addr),
			r.answer == STOP_NO ? "would" : "may", (long long)r.count,
			r.count == 1 ? "" : "s");
}

static void judge_replicas(struct stop_ctx *s, const struct copies *c)
{
	char addr[ENDPOINT_TEXT_BYTES], why[SENTENCE_BYTES];
	endpoint_format(&c->master->addr, addr);
	judge_writes(s, c);
	if (c->staying == 0)
		stop_add_reason(s, about(c, STOP_LAST_REPLICA, STOP_LESS_SAFE, c->master),
				"%s has the only copy meanwhile; another replica would help", addr);
	else if (c->all_ready && !host_replica_elsewhere(s->m, &s->nodes, c->g, FORECAST_CRASH,
							 s->now_ms, NULL, why, sizeof(why)))
		stop_add_reason(s, about(c, STOP_NO_TAKEOVER, STOP_LESS_SAFE, c->master),
				"no replica replaces %s meanwhile: %s", addr, why);
}

void stop_check_copies(struct stop_ctx *s, const struct deployment *d, const struct group *g)
{
	const enum stop_answer unsettled = s->is_crash ? STOP_LESS_SAFE : STOP_NO;
	struct copies c;
	count_copies(s, g, &c);
	if (!c.first || (c.master && d->kind == KIND_CLUSTER && node_is_former_master(c.master)))
		return;
	if (group_failover_running(s->m, g, s->now_ms)) {
		stop_add_reason(s, about(&c, STOP_FAILOVER, unsettled, NULL),
				"a failover of %s is running", g->name);
		return;
	}
	/* A crash does not wait for the others: only what is left counts. */
	if (!s->is_crash)
		judge_staying(s, &c);
	if (!c.master)
		stop_add_reason(s, about(&c, STOP_FAILOVER, unsettled, NULL), "%s has no master",
				g->name);
	else if (!host_has(&s->nodes, c.master->id))
		judge_replicas(s, &c);
	else if (s->is_crash)
		judge_crashed_master(s, &c, d->kind);
	else
		judge_master(s, &c);
}
