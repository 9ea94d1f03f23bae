/*
 * The report is stored in every member of the group, because single nodes leave it: under Sentinels
 * the old master belongs to no group until they list it as a replica.
 */
#include "model/switchover/unfinished_switchover.h"

#include "model/store.h"

int64_t group_unfinished_switchover_wall_ms(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (n->unfinished_wall_ms != 0)
			return n->unfinished_wall_ms;
	return 0;
}

bool group_has_unfinished_switchover(const struct model *m, const struct group *g)
{
	return group_unfinished_switchover_wall_ms(m, g) != 0;
}

/* True if both nodes are in the same group now, or were when the report arrived. */
static bool shares_report(const struct node *n, const struct node *other)
{
	return n == other || (n->group_id != 0 && n->group_id == other->group_id) ||
	       (n->unfinished_id != 0 && n->unfinished_id == other->unfinished_id);
}

void apply_unfinished_switchover(struct model *m, struct node *n, int64_t wall_ms)
{
	const struct deployment *d = n ? deployment_get(m, n->deployment_id) : NULL;

	if (!d)
		return;
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *other = member_at(m, d, i);

		if (other == n || !shares_report(n, other))
			continue;
		other->unfinished_wall_ms = wall_ms;
		other->unfinished_id = wall_ms != 0 ? n->id : 0;
	}
	n->unfinished_wall_ms = wall_ms;
	n->unfinished_id = wall_ms != 0 ? n->id : 0;
	m->changed |= TOPIC_HEALTH;
}
