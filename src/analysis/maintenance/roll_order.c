/* The order of a rolling restart. It goes only by what stays the same from one poll to the next, never by offsets or by the
 * order in which nodes were found: every redoubt has to name the same next step. */
#include "analysis/maintenance/roll_private.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"

static int order(int64_t a, int64_t b)
{
	return (a > b) - (a < b);
}

/* A name and its address are one machine. */
char *roll_host_of(const struct node *n, char out[static ENDPOINT_HOST_BYTES])
{
	const char *host =
	    n->host_addrs[0] && !endpoint_is_set(&n->dial) ? n->host_addrs : n->addr.host;

	text_format(out, ENDPOINT_HOST_BYTES, "%.*s", (int)strcspn(host, " "), host);
	return out;
}

static int by_address(const struct roll_member *a, const struct roll_member *b)
{
	if (a->node && b->node)
		return endpoint_compare(&a->node->addr, &b->node->addr);
	return a->node || b->node ? order(!a->node, !b->node) : strcmp(a->mark->key, b->mark->key);
}

static int by_set(const struct group *a, const struct group *b)
{
	if (!a || !b || a == b)
		return order(!a, !b);
	return a->first_slot != b->first_slot ? order(a->first_slot, b->first_slot)
					      : strcmp(a->name, b->name);
}

static int64_t distance_from_promotion(const struct node *n)
{
	return n->info.priority > 0 ? n->info.priority : INT64_MAX;
}

/* The replica that a crash would promote comes last, since all can copy an old master. Sentinels take the lowest priority, and
 * with equal data the lowest run id. */
static int by_promotion(const struct roll_member *a, const struct roll_member *b)
{
	int by = order(distance_from_promotion(b->node), distance_from_promotion(a->node));

	if (by == 0 && a->group && a->group->view_count > 0)
		by = strcmp(b->node->run_id, a->node->run_id);
	return by;
}

/* A replica without its data comes first: it costs no copy, and the others have to wait for it. */
static int by_turn(const struct roll_member *a, const struct roll_member *b)
{
	int by = order(a->phase, b->phase);

	by = by != 0 ? by : order(b->is_astray, a->is_astray);
	by = by != 0 ? by : by_set(a->group, b->group);
	by = by != 0 ? by : order(b->depth, a->depth);
	return by != 0 ? by : by_promotion(a, b);
}

static int compare_nodes(const void *x, const void *y)
{
	const struct roll_step *s = x, *t = y;
	const struct roll_member *a = s->members, *b = t->members;
	int by = order(s->state, t->state);

	by = by != 0 ? by : order(a->phase == ROLL_SENTINELS, b->phase == ROLL_SENTINELS);
	if (by == 0 && s->state == ROLL_WAITS)
		by = by_turn(a, b);
	return by != 0 ? by : by_address(a, b);
}

/* --- machines ------------------------------------------------------------------------------------- */

static int by_host(const struct roll_member *a, const struct roll_member *b)
{
	char one[ENDPOINT_HOST_BYTES], other[ENDPOINT_HOST_BYTES];

	if (!a->node || !b->node)
		return by_address(a, b);
	return strcmp(roll_host_of(a->node, one), roll_host_of(b->node, other));
}

static int compare_members(const void *x, const void *y)
{
	const struct roll_member *a = x, *b = y;
	int by = by_host(a, b);

	by = by != 0 ? by : order(a->phase == ROLL_SENTINELS, b->phase == ROLL_SENTINELS);
	return by != 0 ? by : by_address(a, b);
}

static bool has_astray(const struct roll_step *s)
{
	for (size_t i = 0; i < s->count; i++)
		if (s->members[i].is_astray)
			return true;
	return false;
}

/* The fewest masters come first, so a machine stays next while its masters leave. */
static int compare_hosts(const void *x, const void *y)
{
	const struct roll_step *s = x, *t = y;
	int by = order(s->state, t->state);

	if (by == 0 && s->state == ROLL_WAITS)
		by = s->masters != t->masters ? order((int64_t)s->masters, (int64_t)t->masters)
					      : order(has_astray(t), has_astray(s));
	return by != 0 ? by : by_address(s->members, t->members);
}

/* --- steps ---------------------------------------------------------------------------------------- */

/* A machine is done when all on it are, and waited for as soon as one is. */
static void add_to_step(struct roll_step *s, const struct roll_member *member)
{
	static const int weight[] = {[ROLL_SKIPPED] = 0,
				     [ROLL_DONE] = 1,
				     [ROLL_WAITS] = 2,
				     [ROLL_RETURNING] = 3,
				     [ROLL_AWAY] = 4};

	if (s->count++ == 0 || weight[member->state] > weight[s->state])
		s->state = member->state;
	s->masters += member->phase == ROLL_MASTERS;
	s->phase = s->masters > 0 ? ROLL_MASTERS : s->members->phase;
}

void roll_order(struct roll_plan *p)
{
	bool by_hosts = p->goal->by_hosts;

	if (by_hosts)
		qsort(p->members, p->member_count, sizeof(*p->members), compare_members);
	p->steps = mem_alloc((p->member_count + 1) * sizeof(*p->steps));
	for (size_t i = 0; i < p->member_count; i++) {
		struct roll_member *member = &p->members[i];

		if (i == 0 || !by_hosts || by_host(member - 1, member) != 0)
			p->steps[p->step_count++].members = member;
		add_to_step(&p->steps[p->step_count - 1], member);
	}
	qsort(p->steps, p->step_count, sizeof(*p->steps), by_hosts ? compare_hosts : compare_nodes);
}
