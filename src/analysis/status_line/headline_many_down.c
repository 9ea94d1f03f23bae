/* Headlines for several servers that are down at once, as after a rack or switch failure. */
#include "analysis/status_line/headline_private.h"

#include <string.h>

#include "model/cluster/slots.h"
#include "base/number.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/host/zone.h"
#include "analysis/plan/plan.h"
#include "analysis/replication/obsolete.h"
#include "model/server_kind.h"
#include "model/inventory/node_labels.h"

#define MANY_LEAST 10
#define SHARE      20 /* at least 1 in 20 members must be down */

/* The servers that are down, and what they have in common. */
struct down_servers {
	int64_t count, masters;
	int64_t members; /* of the deployment, whether down or not */
	int64_t since_ms[MANY_LEAST];
	const struct node *last;
	const char *zone;                 /* NULL: unknown, or several */
	char prefix[ENDPOINT_HOST_BYTES]; /* of their addresses */
};

/* Keeps the earliest MANY_LEAST times sorted; the last is when the threshold was reached. */
static void insert_failure_time(int64_t since[static MANY_LEAST], size_t count, int64_t at_ms)
{
	size_t at = count < MANY_LEAST ? count : MANY_LEAST - 1;

	if (count >= MANY_LEAST && at_ms >= since[at])
		return;
	for (; at > 0 && since[at - 1] > at_ms; at--)
		since[at] = since[at - 1];
	since[at] = at_ms;
}

/* Shortens prefix to the whole octets that it shares with host, such as "10.0.2.". */
static void narrow_prefix(char *prefix, const char *host)
{
	size_t same = 0;

	while (prefix[same] && prefix[same] == host[same])
		same++;
	if (prefix[same] || host[same])
		while (same > 0 && prefix[same - 1] != '.')
			same--;
	prefix[same] = '\0';
}

static void add_down_server(const struct model *m, const struct node *n, struct down_servers *down)
{
	if (down->count == 0) {
		down->zone = zone_of(m, n);
		PUT(down->prefix, "%s", n->addr.host);
	} else if (down->zone) {
		const char *zone = zone_of(m, n);

		if (!zone || strcmp(zone, down->zone) != 0)
			down->zone = NULL;
	}
	narrow_prefix(down->prefix, n->addr.host);
	insert_failure_time(down->since_ms, down->count, node_down_since(m, n));
	if (node_is_master_of(m, n, model_group(m, n->group_id)))
		down->masters++;
	down->last = n;
	down->count++;
}

/* Collects the servers that are down. Returns true if they are many. */
static bool find_mass_failure(const struct headline_ctx *t, struct down_servers *down)
{
	*down = (struct down_servers){0};
	FOR_EACH_NODE(n, t->m, t->d->id) {
		down->members++;
		if (node_is_confirmed_down(t->m, n))
			add_down_server(t->m, n, down);
	}
	return down->count >= MANY_LEAST && down->count * SHARE >= down->members;
}

static bool is_prefix_of_all(const struct headline_ctx *t, const char *prefix)
{
	FOR_EACH_NODE(n, t->m, t->d->id)
		if (strncmp(n->addr.host, prefix, strlen(prefix)) != 0)
			return false;
	return true;
}

/* Sets the counts, and {said} to the zone, network or host that sets these servers apart. */
static void describe_mass_failure(struct headline_ctx *t, const struct down_servers *down)
{
	const char *prefix = down->prefix;

	t->about = (struct problem){.deployment_id = t->d->id,
				    .kind = PROBLEM_DOWN,
				    .count = down->count,
				    .of = down->members,
				    .needed = down->masters > 0 ? down->masters : FACT_UNKNOWN,
				    .since_ms = down->since_ms[MANY_LEAST - 1]};
	if (down->zone) {
		PUT(t->detail, " in %s", down->zone);
		return;
	}
	if (!prefix[0] || is_prefix_of_all(t, prefix))
		return;
	if (prefix[strlen(prefix) - 1] == '.')
		PUT(t->detail, " at %s*", prefix);
	else
		PUT(t->detail, " at %s",
		    t->format.names ? node_short_host(t->m, down->last) : prefix);
}

bool headline_many_down(struct headline_ctx *t)
{
	struct down_servers down;

	if (!find_mass_failure(t, &down))
		return false;
	describe_mass_failure(t, &down);
	return headline_choose(t, LINE_MANY_GONE);
}

static bool has_exited(const struct headline_ctx *t, const struct node *n)
{
	return node_is_confirmed_down(t->m, n) && !node_hangs(n) &&
	       obsolete_of(t->m, n) == OBSOLETE_NO;
}

bool headline_several_down(struct headline_ctx *t)
{
	int64_t count = 0, since_ms = 0;
	bool is_one_group = true, are_all_sentinels = true;

	if (t->verdict->health != HEALTH_WARNING)
		return false;
	if (!has_exited(t, model_node(t->m, t->verdict->lead.node_id)))
		return false;
	FOR_EACH_NODE(n, t->m, t->d->id) {
		if (!has_exited(t, n))
			continue;
		count++;
		since_ms = max_i64(since_ms, node_down_since(t->m, n));
		if (n->group_id != t->about.group_id)
			is_one_group = false;
		if (!n->is_sentinel)
			are_all_sentinels = false;
	}
	if (count < 2)
		return false;
	bool has_faulty_group = t->verdict->bad_groups > 0;
	bool counts_sentinels = are_all_sentinels && t->has_panes;

	/* If all groups are healthy, the dead are outside them. Only the dashboard counts such Sentinels. */
	if (!has_faulty_group && !counts_sentinels)
		return false;
	if (!is_one_group)
		t->about.group_id = 0;
	t->about.count = count;
	t->about.since_ms = since_ms;
	t->h->since_ms = since_ms;
	t->h->dates_cause = since_ms != 0;
	return headline_choose(t, counts_sentinels ? LINE_SENTINELS_DOWN : LINE_SEVERAL_DOWN);
}

/* Returns the host of all masters that are down, if there are other hosts too; else "". */
static const char *common_host(const struct headline_ctx *t)
{
	const struct node *n = t->all.on_host;

	if (!n || root_causes_of(t->m, t->d)->host_count < 2)
		return "";
	return t->format.names ? node_short_host(t->m, n) : node_host(n);
}

/* Reports for how many of the dead masters an automatic failover comes. */
static bool report_their_failovers(struct headline_ctx *t)
{
	const struct dead_masters dead = deployment_dead_masters(t->m, t->d, t->now_ms);
	const struct group *first;

	if (dead.stuck == 0) {
		headline_set_countdown(t, t->all.last_due);
		if (dead.doubtful > 0)
			return headline_choose(t, LINE_ALL_MAY_FAIL_OVER);
		return headline_choose(t,
				       t->d->cluster ? LINE_REPLICAS_ACT : LINE_SENTINELS_ACT_ALL);
	}
	t->about.needed = (int64_t)dead.stuck;
	if (dead.stuck < t->all.masters_down)
		return headline_choose(t, LINE_REPLICAS_SOME);
	if (t->d->cluster && manual_failover_count_shards(t->m, t->d, NULL, &first) == 0)
		return headline_choose(t, LINE_REPLICAS_NONE);
	return headline_choose(t, LINE_REPLICAS_WAIT);
}

bool headline_masters_down(struct headline_ctx *t)
{
	size_t down = t->all.masters_down;

	/* These lines forecast the servers' own failovers, not those of another system. */
	if (down < 2 || deployment_failover_owner(t->m, t->d))
		return false;
	t->about.count = (int64_t)down;
	t->about.of = down < t->all.masters ? (int64_t)t->all.masters : FACT_UNKNOWN;
	PUT(t->detail, "%s", common_host(t));
	if (t->writes.basis != BASIS_MASTER_DOWN)
		return headline_choose(t, LINE_ALL_LOST);
	return report_their_failovers(t);
}

/* --- a cluster -------------------------------------------------------------------------------- */

static bool is_marked_failed(const struct node *n)
{
	return n && n->member && n->member->fail_since_ms != 0;
}

/* Counts the slots that have no owner, or one that the cluster has marked as failed. */
static int64_t slots_without_master(const struct headline_ctx *t)
{
	int64_t count = SLOT_COUNT - t->d->cluster->assigned;

	for (size_t i = 0; i < t->d->group_count; i++) {
		const struct node *n = model_node(t->m, t->d->groups[i]->master_id);

		if (is_marked_failed(n))
			count += slot_count_of(t->d, n->id);
	}
	return count;
}

/* Returns the failed master that owns all of that many slots; or NULL. */
static const struct node *only_failed_owner(const struct headline_ctx *t, int64_t slots)
{
	for (size_t i = 0; slots > 0 && i < t->d->group_count; i++) {
		const struct node *n = model_node(t->m, t->d->groups[i]->master_id);

		if (is_marked_failed(n) && (int64_t)slot_count_of(t->d, n->id) == slots)
			return n;
	}
	return NULL;
}

static bool recovers_by_itself(const struct headline_ctx *t)
{
	const struct recovery_plan *plan = recovery_plan_of(t->m, t->d, t->now_ms);

	return plan->step_count > 0 && plan->steps[0].form == STEP_AWAIT_FAILOVER;
}

/* The plan knows which shard takes longest. */
static bool report_election(struct headline_ctx *t)
{
	const struct recovery_plan *plan = recovery_plan_of(t->m, t->d, t->now_ms);

	if (plan->step_count > 0)
		t->about.expected = plan_step_expectation(t->m, &plan->steps[0], t->now_ms);
	return headline_choose(t, LINE_CLUSTER_MENDS);
}

bool headline_promotion_spreads(struct headline_ctx *t)
{
	struct down_servers down;

	if (t->writes.basis != BASIS_GOSSIP)
		return false;
	/* Scripts and alerts get the status word of the leading problem. */
	if (!t->is_for_screen && t->verdict->lead.kind != PROBLEM_CLUSTER_DOWN)
		return false;
	/* In a mass failure, one promotion is not the news. */
	if (find_mass_failure(t, &down))
		return false;
	t->h->since_ms = t->writes.service.since_ms;
	t->is_electing = t->is_for_screen;
	return report_election(t);
}

bool headline_cluster_down(struct headline_ctx *t)
{
	struct down_servers down;

	if (find_mass_failure(t, &down)) {
		describe_mass_failure(t, &down);
		return headline_choose(t, LINE_CLUSTER_GONE);
	}
	if (recovers_by_itself(t)) {
		t->is_electing = t->is_for_screen && !t->omits_cause;
		return report_election(t);
	}
	int64_t slots = slots_without_master(t);
	const struct node *owner = only_failed_owner(t, slots);

	t->about.count = slots > 0 ? slots : FACT_UNKNOWN;
	/* A root cause names the servers itself. */
	if (!owner || root_cause_of_problem(t->m, &t->verdict->lead))
		return headline_choose(t, LINE_CLUSTER_DOWN);
	t->about.node_id = owner->id;
	PUT(t->detail, "%s", server_is_loading(owner) ? "is loading" : "has failed");
	return headline_choose(t, LINE_OWNER_FAILED);
}
