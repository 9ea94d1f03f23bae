/* Gives the spare rows of a folded topology to replicas that do not fit beside their master. */
#include <string.h>

#include "views/topology/topology.h"

static bool is_folded_group(const struct topo_row *row)
{
	return row->kind == ROW_GROUP && row->is_folded && !row->is_replica;
}

static struct topo_member take_member(struct topo_row *row, size_t index)
{
	struct topo_member member = row->members[index];

	memmove(&row->members[index], &row->members[index + 1],
		(FOLD_MEMBERS - index - 1) * sizeof(member));
	row->members[FOLD_MEMBERS - 1] = (struct topo_member){.health = HEALTH_OK};
	row->member_count--;
	row->is_spread = true;
	if (row->member_count == 1)
		row->lag = (struct lag_cells){.bytes = FACT_UNKNOWN};
	if (row->member_count == 2 && row->members[1].name)
		row->lag = row->members[1].lag;
	return member;
}

static void insert_replica(struct topology *t, size_t at, struct topo_member replica)
{
	struct topo_row row = *topology_row_add(t, replica.node_id, ROW_GROUP);

	row.group_id = t->rows[at - 1].group_id;
	row.node_id = replica.node_id;
	row.health = replica.health;
	row.lag = replica.lag;
	row.members[0].health = HEALTH_OK;
	row.members[1] = replica;
	row.member_count = 2;
	row.filled = row.is_folded = row.is_replica = true;
	row.silent = true; /* only the master's row has figures */
	memmove(&t->rows[at + 1], &t->rows[at], (t->count - at - 1) * sizeof(row));
	t->rows[at] = row;
}

/* Moves the replicas of the group in row `at` to rows below it, except for the first `kept`. */
static void spread_group(struct topology *t, size_t at, size_t kept)
{
	size_t below = at + 1;

	while (below < t->count && t->rows[below].is_replica)
		below++;
	while (t->count < (size_t)t->height && t->rows[at].members[1 + kept].name)
		insert_replica(t, below++, take_member(&t->rows[at], 1 + kept));
}

static void spread_crowded(struct topology *t, const struct view_context *c, bool only_faulty)
{
	for (size_t i = 0; i < t->count; i++) {
		const struct topo_row *row = &t->rows[i];

		if (!is_folded_group(row) || (only_faulty && row->health < HEALTH_WARNING))
			continue;
		size_t fitting = topology_replicas_fitting(t, c, row);

		if (1 + fitting < row->member_count)
			spread_group(t, i, fitting > 0 ? 1 : 0);
	}
}

void topology_spread(struct topology *t, const struct view_context *c)
{
	size_t wanted;

	if (t->form != FORM_FOLDED || t->count >= (size_t)t->height)
		return;
	topology_fill_all(t, c);
	spread_crowded(t, c, true);
	spread_crowded(t, c, false);
	/* If there is room for all, each replica of a cluster gets a row for its own lag. */
	wanted = t->count;
	for (size_t i = 0; i < t->count; i++)
		if (is_folded_group(&t->rows[i]) && t->rows[i].member_count > 2)
			wanted += t->rows[i].member_count - 2;
	if (!t->owned || wanted > (size_t)t->height)
		return;
	for (size_t i = 0; i < t->count; i++)
		if (is_folded_group(&t->rows[i]))
			spread_group(t, i, 1);
}
