/* Orders the steps of a rolling restart. The order never depends on offsets or discovery order, so
 * that every redoubt process names the same next step. */
#include "features/maintenance/roll_private.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "analysis/host/host.h"
#include "base/number.h"

static int by_address(const struct roll_member *a, const struct roll_member *b)
{
	if (a->node && b->node)
		return endpoint_compare(&a->node->addr, &b->node->addr);
	return a->node || b->node ? COMPARE(!a->node, !b->node)
				  : strcmp(a->mark->key, b->mark->key);
}

static int by_group(const struct group *a, const struct group *b)
{
	if (!a || !b || a == b)
		return COMPARE(!a, !b);
	return a->first_slot != b->first_slot ? COMPARE(a->first_slot, b->first_slot)
					      : strcmp(a->name, b->name);
}

static int64_t distance_from_promotion(const struct node *n)
{
	return n->info.priority > 0 ? n->info.priority : INT64_MAX;
}

/* The replica that a failover would promote restarts last, because every version can replicate from
 * an old master. Sentinels choose the lowest priority, then, at equal offsets, the lowest run
 * id. */
static int by_promotion(const struct roll_member *a, const struct roll_member *b)
{
	int cmp = COMPARE(distance_from_promotion(b->node), distance_from_promotion(a->node));

	if (cmp == 0 && a->group && a->group->view_count > 0)
		cmp = strcmp(b->node->run_id, a->node->run_id);
	return cmp;
}

/* An unsynced replica restarts first: no redundancy is lost, and it would block the others. */
static int by_restart_order(const struct roll_member *a, const struct roll_member *b)
{
	int cmp = COMPARE(a->phase, b->phase);

	cmp = cmp != 0 ? cmp : COMPARE(b->is_unsynced, a->is_unsynced);
	cmp = cmp != 0 ? cmp : by_group(a->group, b->group);
	cmp = cmp != 0 ? cmp : COMPARE(b->depth, a->depth);
	return cmp != 0 ? cmp : by_promotion(a, b);
}

static int compare_nodes(const void *x, const void *y)
{
	const struct roll_step *s = x, *t = y;
	const struct roll_member *a = s->members, *b = t->members;
	int cmp = COMPARE(s->state, t->state);

	cmp = cmp != 0 ? cmp : COMPARE(a->phase == ROLL_SENTINELS, b->phase == ROLL_SENTINELS);
	if (cmp == 0 && s->state == ROLL_WAITS)
		cmp = by_restart_order(a, b);
	return cmp != 0 ? cmp : by_address(a, b);
}

/* --- machines ------------------------------------------------------------------------------------- */

static int by_host(const struct roll_member *a, const struct roll_member *b)
{
	return COMPARE((int64_t)a->host, (int64_t)b->host);
}

static int compare_members(const void *x, const void *y)
{
	const struct roll_member *a = x, *b = y;
	int cmp = by_host(a, b);

	cmp = cmp != 0 ? cmp : COMPARE(a->phase == ROLL_SENTINELS, b->phase == ROLL_SENTINELS);
	return cmp != 0 ? cmp : by_address(a, b);
}

static void sort_by_host(struct roll_plan *p)
{
	const struct node **nodes = mem_alloc((p->member_count + 1) * sizeof(const struct node *));

	for (size_t i = 0; i < p->member_count; i++)
		nodes[i] = p->members[i].node;
	size_t *hosts = host_partition(nodes, p->member_count, false);

	for (size_t i = 0; i < p->member_count; i++)
		p->members[i].host = hosts[i];
	qsort(p->members, p->member_count, sizeof(*p->members), compare_members);
	free(hosts);
	free(nodes);
}

static bool has_unsynced_replica(const struct roll_step *s)
{
	for (size_t i = 0; i < s->count; i++)
		if (s->members[i].is_unsynced)
			return true;
	return false;
}

/* Hosts with fewer masters come first, so a host stays next while its masters are switched over. */
static int compare_hosts(const void *x, const void *y)
{
	const struct roll_step *s = x, *t = y;
	int cmp = COMPARE(s->state, t->state);

	if (cmp == 0 && s->state == ROLL_WAITS)
		cmp = s->masters != t->masters
			  ? COMPARE((int64_t)s->masters, (int64_t)t->masters)
			  : COMPARE(has_unsynced_replica(t), has_unsynced_replica(s));
	return cmp != 0 ? cmp : by_address(s->members, t->members);
}

/* --- steps ---------------------------------------------------------------------------------------- */

/* A host's step is done when all its nodes are done, and awaited if any node is awaited. */
static void add_to_step(struct roll_step *s, const struct roll_member *member)
{
	static const int weight[] = {[ROLL_SKIPPED] = 0,
				     [ROLL_DONE] = 1,
				     [ROLL_WAITS] = 2,
				     [ROLL_RETURNING] = 3,
				     [ROLL_DOWN] = 4};

	if (s->count++ == 0 || weight[member->state] > weight[s->state])
		s->state = member->state;
	s->masters += member->phase == ROLL_MASTERS;
	s->phase = s->masters > 0 ? ROLL_MASTERS : s->members->phase;
}

void roll_order(struct roll_plan *p)
{
	bool by_hosts = p->goal->by_hosts;

	if (by_hosts)
		sort_by_host(p);
	p->steps = mem_alloc((p->member_count + 1) * sizeof(*p->steps));
	for (size_t i = 0; i < p->member_count; i++) {
		struct roll_member *member = &p->members[i];

		if (i == 0 || !by_hosts || by_host(member - 1, member) != 0)
			p->steps[p->step_count++].members = member;
		add_to_step(&p->steps[p->step_count - 1], member);
	}
	qsort(p->steps, p->step_count, sizeof(*p->steps), by_hosts ? compare_hosts : compare_nodes);
}
