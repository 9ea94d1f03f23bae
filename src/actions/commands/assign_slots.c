/*
 * assign-slots: gives the slots of a lost master a new owner, as a step of the recovery plan. A
 * replica of that master takes them with its keys; without one, another master takes them empty.
 */
#include "actions/action/acl_probe.h"
#include "actions/commands/cluster_common.h"

#include "actions/commands/nodes.h"
#include "actions/failover/failover.h"
#include "analysis/cluster/node_listing.h"
#include "model/cluster/slots.h"

#include <string.h>

#define VERIFY_MS 30000

struct assignment {
	char lost_id[ID_BYTES];
	size_t slots_after, range_count, member_count;
	struct slot_range ranges[SLOT_COUNT];
	uint32_t members[];
};

/* BUMPEPOCH comes first, because its permission cannot be tested, and it is harmless alone. */
static bool command_at(const struct action *a, const struct model *m, size_t index,
		       struct action_command *out)
{
	const struct assignment *p = a->plan;
	const struct node *heir = model_node(m, a->candidate_id);

	if (a->on.step.target_id == 0)
		return index == 0 &&
		       ACTION_COMMAND(out, a->candidate_id, "CLUSTER", "FAILOVER", "FORCE");
	if (index-- == 0)
		return ACTION_COMMAND(out, a->candidate_id, "CLUSTER", "BUMPEPOCH");
	if (index < p->member_count)
		return ACTION_COMMAND(out, p->members[index], "CLUSTER", "FORGET", p->lost_id);
	index -= p->member_count;
	for (size_t i = 0; heir && i < p->range_count; i++)
		if (cluster_add_slots_command(heir, p->ranges[i], &index, out))
			return true;
	return false;
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	const struct node *n = model_node(m, a->on.step.node_id), *other;
	const struct node *heir = a->on.step.target_id ? model_node(m, a->on.step.target_id) : n;

	(void)now_ms;
	if (!d || !n || !n->member || !heir || !cluster_node_responds(heir))
		return action_block(a, "the new owner does not respond");
	struct assignment *p = mem_alloc(sizeof(*p) + d->member_count * sizeof(p->members[0]));

	a->plan = p;
	a->by_commands = a->sheet.lists_commands = true;
	a->sheet.confirm_what = "the new owner";
	a->candidate_id = heir->id;
	cluster_set_subject(a, heir);
	memcpy(p->lost_id, n->cluster_id, sizeof(p->lost_id));
	p->slots_after = heir == n ? 1 : slot_count_of(d, heir->id);
	for (size_t i = 0; heir != n && i < n->member->slot_count && i < SLOT_COUNT; i++) {
		p->ranges[p->range_count++] = n->member->slots[i];
		p->slots_after += n->member->slots[i].last - n->member->slots[i].first + 1U;
	}
	for (size_t cursor = 0; heir != n && (other = model_next_member(m, d->id, &cursor));) {
		if (!cluster_node_responds(other))
			continue;
		if (other == n || strcmp(other->member->master_id, p->lost_id) == 0)
			return action_block(a, "a server of the lost shard is running");
		p->members[p->member_count++] = other->id;
	}
	return action_set_main_command(a, m, heir == n ? 0 : 1 + p->member_count) ||
	       action_block(a, "the lost master owns no slots");
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	if (a->on.step.target_id != 0)
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "keys",
			       "the slots start empty. Never start the lost shard's servers again");
	failover_brief_permission(a, m, now_ms);
	if (a->target_count > 0)
		action_describe_commands(a, m);
}

static void check_progress(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct assignment *p = a->plan;
	const struct node *n = model_node(m, a->candidate_id);
	size_t slots =
	    n && n->member ? slot_count_of(model_deployment(m, n->deployment_id), n->id) : 0;

	if (a->stage != ACTION_ACCEPTED)
		return;
	if (slots >= p->slots_after && failover_says_master_since(n, a->replied_ms))
		action_end(a, ACTION_VERIFIED, "%s is master of %zu slot%s", a->subject, slots,
			   slots == 1 ? "" : "s");
	else if (now_ms - a->replied_ms > VERIFY_MS)
		cluster_end_without_slots(a, n);
}

const struct action_kind action_assign_slots = {
    .name = "assign-slots",
    .label = "Assign slots",
    .help = "make this server the owner of a lost master's slots",
    .data_loss = "all keys of those slots that this server lacks",
    .impact = "clients are redirected to the new owner",
    .needs_confirm = true,
    .changes = true,
    .changes_roles = true,
    .urgency = URGENCY_EMERGENCY,
    .undoable = UNDOABLE_ROLES,
    .live = true,
    .prepare = prepare,
    .command_at = command_at,
    .ask = acl_probe_listed_commands,
    .brief = describe,
    .next = action_next_command,
    .replied = action_command_replied,
    .follow = check_progress,
};
