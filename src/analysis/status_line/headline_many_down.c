/* Headlines for several servers that are down at once, as after a rack or switch failure. */
#include "analysis/status_line/headline_private.h"

#include <string.h>

#include "model/cluster/slots.h"
#include "base/number.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/maintenance/fault_domains.h"
#include "analysis/plan/plan.h"
#include "analysis/replication/obsolete.h"
#include "model/server_kind.h"
#include "model/inventory/node_labels.h"

#define MANY_LEAST 10
#define SHARE      20 /* at least 1 in 20 members must be down */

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

/* Writes the failed servers' common address prefix, unless all members share it. */
static void describe_network(struct headline_ctx *t, const char *prefix, const struct node *failed)
{
	bool is_named = t->format.names && strcmp(prefix, failed->addr.host) == 0;
	const struct node *n;
	size_t cursor = 0, len = strlen(prefix);

	while (len > 0 && !t->detail[0] && (n = model_next_member(t->m, t->d->id, &cursor)))
		if (strncmp(n->addr.host, prefix, len) != 0)
			PUT(t->detail, " at %s%s",
			    is_named ? node_short_host(t->m, failed) : prefix,
			    prefix[len - 1] == '.' ? "*" : "");
}

/* True if many are unresponsive. Puts counts in t->about, and the zone or network in t->detail. */
static bool count_unresponsive(struct headline_ctx *t)
{
	int64_t since[MANY_LEAST] = {0}, gone = 0, members = 0, masters = 0;
	char prefix[ENDPOINT_HOST_BYTES] = "";
	const char *zone = NULL, *own;
	const struct node *n, *failed = NULL;

	for (size_t cursor = 0; (n = model_next_member(t->m, t->d->id, &cursor)); members++) {
		if (!node_is_confirmed_down(t->m, n))
			continue;
		own = gone == 0 || zone ? zone_of(t->m, n) : NULL;
		zone = own && (gone == 0 || strcmp(own, zone) == 0) ? own : NULL;
		if (gone == 0)
			PUT(prefix, "%s", n->addr.host);
		failed = n;
		narrow_prefix(prefix, n->addr.host);
		insert_failure_time(since, gone++, node_down_since(t->m, n));
		masters += node_is_master_of(t->m, n, model_group(t->m, n->group_id));
	}
	if (!failed || gone < MANY_LEAST || gone * SHARE < members)
		return false;
	t->about = (struct problem){.count = gone,
				    .of = members,
				    .needed = masters > 0 ? masters : FACT_UNKNOWN,
				    .since_ms = since[MANY_LEAST - 1]};
	if (zone)
		PUT(t->detail, " in %s", zone);
	else
		describe_network(t, prefix, failed);
	return true;
}

bool headline_many_down(struct headline_ctx *t)
{
	return count_unresponsive(t) && headline_choose(t, LINE_MANY_GONE);
}

static bool has_exited(const struct headline_ctx *t, const struct node *n)
{
	return node_is_confirmed_down(t->m, n) && !node_hangs(n) &&
	       obsolete_of(t->m, n) == OBSOLETE_NO;
}

bool headline_several_down(struct headline_ctx *t)
{
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);

	if (t->verdict->health != HEALTH_WARNING || t->verdict->bad_groups == 0 ||
	    !has_exited(t, n))
		return false;
	t->about.count = t->about.since_ms = 0;
	for (size_t cursor = 0; (n = model_next_member(t->m, t->d->id, &cursor));) {
		if (!has_exited(t, n))
			continue;
		t->about.count++;
		t->about.since_ms = max_i64(t->about.since_ms, node_down_since(t->m, n));
	}
	if (t->about.count < 2)
		return false;
	t->h->since_ms = t->about.since_ms;
	t->h->dates_cause = t->h->since_ms != 0;
	return t->counts_exits = headline_choose(t, LINE_SEVERAL_DOWN);
}

/* Each group fails over independently, so count those that cannot do so automatically. */
bool headline_masters_down(struct headline_ctx *t, bool is_certain)
{
	const struct group *first;
	size_t lost = 0, down = t->all.masters_down;

	if (down < 2 || deployment_failover_owner(t->m, t->d))
		return false;
	t->about.count = (int64_t)down;
	t->about.of = down < t->all.masters ? (int64_t)t->all.masters : FACT_UNKNOWN;
	PUT(t->detail, "%s",
	    !t->all.on_host || root_causes_of(t->m, t->d)->host_count < 2 ? ""
	    : t->format.names ? node_short_host(t->m, t->all.on_host)
			      : node_host(t->all.on_host));
	if (!is_certain)
		return headline_choose(t, LINE_ALL_LOST);
	for (size_t i = 0; i < t->d->group_count; i++) {
		const struct node *n = model_node(t->m, t->d->groups[i]->master_id);

		lost += node_is_confirmed_down(t->m, n) && !node_is_former_master(n) &&
			(headline_group(t, t->d->groups[i])->failover == FAILOVER_IMPOSSIBLE ||
			 (t->state.failover == FAILOVER_RUNNING && t->state.is_stuck));
	}
	if (lost == 0)
		return headline_choose(t,
				       t->d->cluster ? LINE_REPLICAS_ACT : LINE_SENTINELS_ACT_ALL);
	t->about.needed = (int64_t)lost;
	if (lost < down)
		return headline_choose(t, LINE_REPLICAS_SOME);
	return headline_choose(t, !t->d->cluster ||
					  manual_failover_count_shards(t->m, t->d, NULL, &first) > 0
				      ? LINE_REPLICAS_WAIT
				      : LINE_REPLICAS_NONE);
}

/* --- a cluster -------------------------------------------------------------------------------- */

/* Returns FACT_UNKNOWN instead of 0, so that the template omits the number. */
static int64_t slots_without_master(const struct headline_ctx *t)
{
	int64_t count = SLOT_COUNT - t->d->cluster->assigned;

	for (size_t i = 0; i < t->d->group_count; i++) {
		const struct node *n = model_node(t->m, t->d->groups[i]->master_id);

		if (n && n->member && n->member->fail_since_ms != 0)
			count += slot_count_of(t->d, n->id);
	}
	return count > 0 ? count : FACT_UNKNOWN;
}

static bool recovers_by_itself(const struct headline_ctx *t)
{
	const struct recovery_plan *plan = recovery_plan_of(t->m, t->d, t->now_ms);

	return plan->step_count > 0 && plan->steps[0].form == STEP_AWAIT_FAILOVER;
}

bool headline_promotion_spreads(struct headline_ctx *t)
{
	const struct failover_record *f =
	    t->d->cluster && (t->is_for_screen || t->verdict->lead.kind == PROBLEM_CLUSTER_DOWN)
		? promotion_in_gossip(t->m, t->d, t->now_ms)
		: NULL;
	struct availability writes;

	if (!f || t->verdict->lead.of_master || slots_without_master(t) != FACT_UNKNOWN)
		return false;
	availability_of_all_writes(t->m, t->d, &writes);
	/* At the start, a target that has missed an earlier failover makes that one look new. */
	if (!t->d->cluster->down && writes.why != DENIED_CLUSTER &&
	    (t->verdict->lead.kind != PROBLEM_NODES_REFUSE ||
	     deployment_saw_since(t->d, f->step_ms[STEP_LOST]) == 0))
		return false;
	/* In a mass failure, one promotion is not the news. */
	struct headline_ctx trial = *t;

	if (count_unresponsive(&trial))
		return false;
	t->h->since_ms = f->step_ms[STEP_LOST];
	t->is_electing = t->is_for_screen;
	return headline_choose(t, LINE_CLUSTER_MENDS);
}

bool headline_cluster_down(struct headline_ctx *t)
{
	bool many = count_unresponsive(t);

	t->about.since_ms = t->h->since_ms;
	t->is_electing = !many && t->is_for_screen && !t->omits_cause && recovers_by_itself(t);
	if (!many)
		t->about.count = slots_without_master(t);
	return headline_choose(t, many                    ? LINE_CLUSTER_GONE
				  : recovers_by_itself(t) ? LINE_CLUSTER_MENDS
							  : LINE_CLUSTER_DOWN);
}
