/* The behaviour of the simulated Sentinels and cluster masters; see outage.h. */
#include "outage.h"

enum { CONVERT_MS = 8000, RETRY_MS = 20000, INFO_PERIOD_MS = 10000, PING_PERIOD_MS = 10000 };

static bool is_reached(const struct outage *o, int index)
{
	return o->servers[index].state == IS_RUNNING && o->w.now >= o->servers[index].noticed_ms &&
	       !o->servers[index].setup.old_ip[0];
}

static bool can_vote(const struct outage *o, int index)
{
	return is_reached(o, index) && o->servers[index].setup.monitored >= 0 &&
	       !o->servers[index].setup.has_other_name;
}

/* sentinel.c:sentinelCheckSubjectivelyDown also flags a master that reports being a replica. */
bool outage_is_flagged(const struct outage *o, int index)
{
	const struct outage_server *s = &o->servers[index];

	if (!is_reached(o, index))
		return o->w.now - s->reached_ms >= o->down_after_ms;
	return o->kind == KIND_SENTINEL && index == o->master && s->upstream != AS_MASTER &&
	       o->w.now - s->role_ms > o->down_after_ms + 2 * INFO_PERIOD_MS;
}

static int running_voters(const struct outage *o)
{
	int count = 0;

	for (int i = OUTAGE_MEMBERS; i < OUTAGE_SERVERS; i++)
		count += can_vote(o, i);
	return count;
}

bool outage_has_majority(const struct outage *o)
{
	return running_voters(o) + (o->kind == KIND_CLUSTER && o->master < OUTAGE_MEMBERS &&
				    is_reached(o, o->master)) >=
	       2;
}

/* sentinel.c:sentinelSelectSlave, cluster.c:clusterHandleSlaveFailover */
static bool is_eligible(const struct outage *o, int index)
{
	const struct outage_server *s = &o->servers[index];
	int64_t until_ms =
	    o->kind == KIND_SENTINEL ? o->servers[o->master].reached_ms : o->w.now - PING_PERIOD_MS;

	if (index == o->master || !is_reached(o, index) || outage_is_loading(o, index) ||
	    s->upstream == AS_MASTER || (o->kind == KIND_SENTINEL && s->setup.priority == 0))
		return false;
	if (s->linked_ms == 0)
		return o->kind == KIND_SENTINEL;
	return until_ms - s->linked_ms <= INT64_C(11) * o->down_after_ms;
}

/* sentinel.c:compareSlavesForPromotion, cluster.c:clusterGetSlaveRank */
static bool outranks(const struct outage *o, const struct outage_server *a,
		     const struct outage_server *b)
{
	int priority =
	    (a->setup.priority - a->is_preferred) - (b->setup.priority - b->is_preferred);
	int lead =
	    (a->can_continue ? a->memory.offset : 1) - (b->can_continue ? b->memory.offset : 1);

	if (o->kind == KIND_SENTINEL && priority != 0)
		return priority < 0;
	return lead != 0 ? lead > 0 : a->run < b->run;
}

int outage_select_replica(const struct outage *o, unsigned excluded)
{
	int best = -1;

	for (int i = 0; i < o->count; i++)
		if (!(excluded & 1U << i) && is_eligible(o, i) &&
		    (best < 0 || outranks(o, &o->servers[i], &o->servers[best])))
			best = i;
	return best;
}

static void tell_voters(struct outage *o)
{
	for (int i = OUTAGE_MEMBERS; i < OUTAGE_SERVERS; i++) {
		struct outage_setup *voter = &o->servers[i].setup;

		if (can_vote(o, i) && voter->config_epoch < o->epoch) {
			voter->monitored = o->master;
			voter->config_epoch = o->epoch;
		}
	}
}

static void switch_master(struct outage *o, int index, bool demotes)
{
	outage_replicaof(o, index, AS_MASTER);
	for (int i = 0; i < o->count; i++)
		if (i != index && outage_is_serving(o, i) &&
		    ((demotes && i == o->master) || o->servers[i].upstream != AS_MASTER))
			outage_replicaof(o, i, index);
	o->servers[o->master].role_ms = o->w.now;
	o->master = index;
	o->epoch++;
	tell_voters(o);
}

void outage_promote(struct outage *o, int index)
{
	switch_master(o, index, true);
}

void outage_elect(struct outage *o, int index)
{
	switch_master(o, index, o->kind == KIND_CLUSTER);
	o->servers[index].was_elected = true;
}

/* sentinel.c:sentinelProcessHelloMessage. The highest epoch among the running Sentinels wins. */
void outage_exchange_hellos(struct outage *o)
{
	const struct outage_setup *newest = NULL;

	for (int i = OUTAGE_MEMBERS; i < OUTAGE_SERVERS; i++)
		if (can_vote(o, i) &&
		    (!newest || o->servers[i].setup.config_epoch > newest->config_epoch))
			newest = &o->servers[i].setup;
	if (!newest)
		return;
	for (int i = 0; newest->monitored != o->master && i < o->count; i++)
		o->servers[i].role_ms = o->w.now;
	o->master = newest->monitored;
	o->epoch = newest->config_epoch;
	tell_voters(o);
}

/* A Sentinel learns of replicas and of other Sentinels through its master. */
static void discover(struct outage *o, struct outage_setup *sentinel)
{
	sentinel->forgotten &= ~(1U << sentinel->monitored);
	for (int i = 0; outage_is_serving(o, sentinel->monitored) && i < OUTAGE_SERVERS; i++)
		if (i >= OUTAGE_MEMBERS
			? can_vote(o, i)
			: o->servers[i].is_linked && o->servers[i].upstream == sentinel->monitored)
			sentinel->forgotten &= ~(1U << i);
}

/* Returns a bit for each server that no running voter lists. */
static unsigned unlisted(const struct outage *o)
{
	unsigned servers = ~0U;

	for (int i = OUTAGE_MEMBERS; i < OUTAGE_SERVERS; i++)
		if (can_vote(o, i))
			servers &= o->servers[i].setup.forgotten;
	return servers;
}

static void fail_over(struct outage *o)
{
	int best = outage_select_replica(o, unlisted(o));

	if (best >= 0)
		outage_elect(o, best);
	else if (o->kind == KIND_SENTINEL)
		o->retry_ms = o->w.now + RETRY_MS;
}

/* A cluster leaves a node where CLUSTER REPLICATE has put it. */
static bool serves_other_shard(const struct outage *o, int index)
{
	int upstream = o->servers[index].upstream;

	return o->kind == KIND_CLUSTER && (upstream == o->owners[0] || upstream == o->owners[1]);
}

static void reconfigure(struct outage *o)
{
	bool is_sane = is_reached(o, o->master) && o->servers[o->master].upstream == AS_MASTER;

	for (int i = 0; i < o->count; i++) {
		bool is_listed = !(unlisted(o) & 1U << i);
		bool is_due =
		    o->kind == KIND_CLUSTER
			? is_sane || is_listed
			: is_sane && is_listed && o->w.now - o->servers[i].role_ms > CONVERT_MS;

		if (i != o->master && is_reached(o, i) && !outage_is_loading(o, i) && is_due &&
		    !serves_other_shard(o, i))
			outage_replicaof(o, i, o->master);
	}
}

/* A Sentinel takes the second entry of a promoted replica for a second master. */
static void demote_duplicate(struct outage *o)
{
	for (int i = OUTAGE_MEMBERS; i < OUTAGE_SERVERS; i++)
		if (can_vote(o, i) && (o->servers[i].setup.duplicates & 1U << o->master) &&
		    outage_is_serving(o, o->master) &&
		    o->w.now - o->servers[o->master].role_ms > CONVERT_MS)
			outage_replicaof(o, o->master, o->master);
}

void outage_run_voters(struct outage *o)
{
	if (o->kind == KIND_SENTINEL)
		outage_exchange_hellos(o);
	if (o->fails_over && outage_is_flagged(o, o->master) && outage_has_majority(o) &&
	    o->w.now >= o->retry_ms)
		fail_over(o);
	reconfigure(o);
	demote_duplicate(o);
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		struct outage_server *s = &o->servers[i];

		if (!is_reached(o, i))
			continue;
		s->reached_ms = o->w.now;
		s->reported_offset =
		    s->upstream == AS_MASTER || s->can_continue ? s->memory.offset : 1;
		if (outage_is_sentinel(o, i) && can_vote(o, i))
			discover(o, &s->setup);
	}
}
