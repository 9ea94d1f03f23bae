/*
 * Lists replicas below the rows of their masters, as far as the pane has room. Replicas in trouble
 * get their rows first, and then whole groups, the worst first. The last group may get only some
 * rows, so that none stays blank.
 */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "model/replication/second_master.h"
#include "views/topology/topology.h"

struct folded_group {
	const struct group *group;
	enum health health;
	size_t rows; /* that it gets */
};

static const struct group *folded_group_of(const struct topo_row *row, const struct model *m)
{
	return row->kind == ROW_GROUP && row->is_folded ? model_group(m, row->group_id) : NULL;
}

static size_t count_replicas(const struct view_context *c, const struct group *g,
			     bool only_in_trouble)
{
	size_t count = group_left_behind(c->model, g) != NULL;

	FOR_EACH_MEMBER(n, c->model, g)
		if (n->id != model_node_resolve(c->model, g->master_id))
			count += !only_in_trouble ||
				 node_lead(c->model, n, c->now_ms).health >= HEALTH_WARNING;
	return count;
}

size_t replica_rows_wanted(const struct topology *t, const struct view_context *c)
{
	size_t wanted = 0;

	for (size_t i = 0; i < t->count; i++) {
		const struct group *g = folded_group_of(&t->rows[i], c->model);

		wanted += g ? count_replicas(c, g, false) : 0;
	}
	return wanted;
}

/* Returns the rows that are left. */
static size_t share_rows(struct folded_group *groups, size_t count, const struct view_context *c,
			 size_t room, bool only_in_trouble)
{
	static const enum health order[] = {HEALTH_CRITICAL, HEALTH_WARNING, HEALTH_UNKNOWN,
					    HEALTH_OK};

	for (size_t pass = 0; pass < sizeof(order) / sizeof(order[0]); pass++)
		for (struct folded_group *g = groups; g < groups + count && room > 0; g++) {
			if (g->health != order[pass] || (only_in_trouble && g->health == HEALTH_OK))
				continue;
			size_t wanted = count_replicas(c, g->group, only_in_trouble) - g->rows;
			size_t more = wanted < room ? wanted : room;

			g->rows += more;
			room -= more;
		}
	return room;
}

/* Moves the rows from `first` on to the place below the row of their group. */
static void move_below_master(struct topology *t, size_t first, const struct group *g)
{
	size_t count = t->count - first, at = 0, size = sizeof(*t->rows);
	struct topo_row *moved = mem_alloc((count + 1) * size);

	while (t->rows[at].id != (ID_GROUP | g->id))
		at++;
	for (size_t i = first; i < t->count; i++)
		t->rows[i].deployment_id = t->rows[at].deployment_id;
	t->rows[at++].lists_replicas = true;
	memcpy(moved, &t->rows[first], count * size);
	memmove(&t->rows[at + count], &t->rows[at], (first - at) * size);
	memcpy(&t->rows[at], moved, count * size);
	free(moved);
}

static void add_group(struct topology *t, const struct view_context *c,
		      const struct folded_group *folded)
{
	const struct group *g = folded->group;
	size_t first = t->count, kept = first;
	size_t left_out = count_replicas(c, g, false) - folded->rows;

	topology_members_add(t, c, g, left_out > 0);
	for (size_t i = first; i < t->count; i++)
		if (t->rows[i].node_id != model_node_resolve(c->model, g->master_id))
			t->rows[kept++] = t->rows[i];
	/* An old master comes last in the tree, but is the first in trouble. */
	if (left_out > 0 && t->rows[kept - 1].old_master)
		t->rows[first + folded->rows - 1] = t->rows[kept - 1];
	t->count = first + folded->rows;
	t->replica_rows += folded->rows;
	move_below_master(t, first, g);
}

void replica_rows_add(struct topology *t, const struct view_context *c, size_t room)
{
	struct folded_group *groups = mem_alloc((t->count + 1) * sizeof(*groups));
	size_t count = 0;

	for (size_t i = 0; room > 0 && i < t->count; i++) {
		const struct group *g = folded_group_of(&t->rows[i], c->model);
		struct verdict verdict;

		if (!g)
			continue;
		health_group(c->model, g, c->now_ms, &verdict);
		groups[count++] = (struct folded_group){g, verdict.health, 0};
	}
	share_rows(groups, count, c, share_rows(groups, count, c, room, true), false);
	for (size_t i = 0; i < count; i++)
		if (groups[i].rows > 0)
			add_group(t, c, &groups[i]);
	free(groups);
}
