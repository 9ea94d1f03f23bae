#include "actions/commands/cluster_common.h"

#include <stdio.h>

#include "actions/commands/nodes.h"
#include "base/text.h"

const struct node *cluster_selected_member(const struct model *m, const struct action_context *on)
{
	const struct deployment *d = model_deployment(m, on->deployment_id);
	const struct node *n = action_node(m, on);

	return d && d->kind == KIND_CLUSTER && n && n->member ? n : NULL;
}

void cluster_set_subject(struct action *a, const struct node *n)
{
	char addr[ENDPOINT_TEXT_BYTES];

	endpoint_format(&n->addr, addr);
	snprintf(a->subject, sizeof(a->subject), "%s", addr);
	snprintf(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", addr);
}

static void add_slot(struct action_command *c, unsigned slot)
{
	text_format(c->argv[c->argc++], NAME_BYTES, "%u", slot);
}

bool cluster_add_slots_command(const struct node *n, struct slot_range slots, size_t *index,
			       struct action_command *out)
{
	bool has_ranges = node_version_from(n, 7, 0);
	unsigned most = has_ranges ? SLOT_COUNT : ACTION_ARGV_MAX - 2;
	size_t count = (slots.last - slots.first) / most + 1;

	if (*index >= count) {
		*index -= count;
		return false;
	}
	unsigned first = slots.first + (unsigned)*index * most;
	unsigned last = first + most > slots.last ? slots.last : first + most - 1;

	ACTION_COMMAND(out, n->id, "CLUSTER", has_ranges ? "ADDSLOTSRANGE" : "ADDSLOTS");
	for (unsigned slot = first; slot < (has_ranges ? first + 1 : last); slot++)
		add_slot(out, slot);
	add_slot(out, last);
	return true;
}

void cluster_end_without_slots(struct action *a, const struct node *n)
{
	if (n && node_answers(n))
		action_end(a, ACTION_FAILED, "%s has not taken the slots: see its log", a->subject);
	else
		action_end(a, ACTION_UNKNOWN, "%s accepted the commands, but no longer answers",
			   a->subject);
}
