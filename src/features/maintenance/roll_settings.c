/* Lists the settings that changed during a rolling restart, rarest first. A new version changes the
 * same defaults on every node, which must not hide a setting lost on a single node. */
#include "features/maintenance/roll_private.h"

#include <string.h>

static bool is_same(const struct setting_change *a, const struct setting_change *b)
{
	return a->kind == b->kind && strcmp(a->name, b->name) == 0 &&
	       strcmp(a->before, b->before) == 0 && strcmp(a->now, b->now) == 0;
}

static void count_change(struct roll_changes *out, const struct node *n,
			 const struct setting_change *c)
{
	struct roll_changed *item = out->items;

	while (item < out->items + out->count && !is_same(&item->change, c))
		item++;
	if (item == out->items + ROLL_CHANGES_MAX) {
		out->has_more = true;
		return;
	}
	if (item == out->items + out->count)
		out->items[out->count++] = (struct roll_changed){.change = *c, .first = n};
	if (endpoint_compare(&n->addr, &item->first->addr) < 0)
		item->first = n;
	item->nodes++;
}

static void put_rarest_first(struct roll_changes *c)
{
	for (size_t i = 1; i < c->count; i++)
		for (size_t at = i; at > 0 && c->items[at].nodes < c->items[at - 1].nodes; at--) {
			struct roll_changed other = c->items[at];

			c->items[at] = c->items[at - 1];
			c->items[at - 1] = other;
		}
}

static void add_member(const struct roll_member *member, struct roll_changes *out)
{
	const struct node *n = member->node;
	struct setting_changes changes;

	if (!n || !node_answers(n) || !member->mark || member->mark->settings[0] == '\0' ||
	    strcmp(member->mark->run_before, n->run_id) == 0)
		return;
	settings_compare(member->mark->settings, n, &changes);
	out->has_more |= changes.more > 0;
	for (size_t i = 0; i < changes.count; i++)
		count_change(out, n, &changes.items[i]);
}

void roll_changes_of(const struct roll_plan *p, struct roll_changes *out)
{
	out->count = 0;
	out->has_more = false;
	for (size_t i = 0; i < p->step_count; i++)
		for (size_t k = 0; k < p->steps[i].count; k++)
			add_member(&p->steps[i].members[k], out);
	put_rarest_first(out);
}
