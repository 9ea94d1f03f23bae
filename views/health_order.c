#include "views/health_order.h"

#include <stdlib.h>

#include "base/mem.h"

static size_t groups_add(struct ranked_group *out, size_t count, const struct deployment *d,
			 const enum health *healths, enum health wanted)
{
	for (size_t i = 0; i < d->group_count; i++)
		if (healths[i] == wanted)
			out[count++] =
			    (struct ranked_group){.group = d->groups[i],
						  .is_bad = wanted >= HEALTH_WARNING,
						  .is_critical = wanted == HEALTH_CRITICAL};
	return count;
}

struct ranked_group *health_order_groups(const struct view_context *c, const struct deployment *d,
					 bool by_health)
{
	struct ranked_group *out = mem_alloc((d->group_count + 1) * sizeof(*out));
	enum health *healths = mem_alloc((d->group_count + 1) * sizeof(*healths));
	size_t count = 0;

	for (size_t i = 0; i < d->group_count; i++) {
		struct verdict verdict = {.health = HEALTH_OK};

		if (by_health)
			health_group(c->model, d->groups[i], c->now_ms, &verdict);
		/* Unknown health sorts like OK. */
		healths[i] = verdict.health == HEALTH_UNKNOWN ? HEALTH_OK : verdict.health;
	}
	count = groups_add(out, count, d, healths, HEALTH_CRITICAL);
	count = groups_add(out, count, d, healths, HEALTH_WARNING);
	groups_add(out, count, d, healths, HEALTH_OK);
	free(healths);
	return out;
}

void health_order_members(const struct view_context *c, const struct node **members, size_t count)
{
	const struct node **healthy = mem_alloc((count + 1) * sizeof(const struct node *));
	size_t bad_count = 0, healthy_count = 0;

	for (size_t i = 0; i < count; i++) {
		if (node_lead(c->model, members[i], c->now_ms).health >= HEALTH_WARNING)
			members[bad_count++] = members[i];
		else
			healthy[healthy_count++] = members[i];
	}
	for (size_t i = 0; i < healthy_count; i++)
		members[bad_count + i] = healthy[i];
	free(healthy);
}
