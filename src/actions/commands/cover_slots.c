/*
 * cover-slots: gives slots without an owner to the master that still has their keys, as a step of
 * the recovery plan. The keys are counted when the dialog opens. The dialog is then made anew, with
 * that master as its node, and the mask of its ranges as its value.
 */
#include "actions/commands/cluster_common.h"

#include <string.h>

#include "actions/commands/targeted.h"
#include "actions/commands/unowned_keys.h"
#include "analysis/cluster/node_listing.h"
#include "analysis/cluster/open_slots.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/cluster/slots.h"
#include "model/short_names.h"

#define VERIFY_MS 30000
#define RUNBOOK   "see \"Slots without an owner\" in the runbook"

static const struct deployment *cluster_of(const struct action *a, const struct model *m)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);

	return d && d->cluster ? d : NULL;
}

static bool is_chosen(const struct action *a, size_t range)
{
	return a->has_value && (a->value >> range & 1) != 0;
}

static bool command_at(const struct action *a, const struct model *m, size_t index,
		       struct action_command *out)
{
	const struct unowned_keys *k = a->plan;
	const struct node *heir = model_node(m, a->on.node_id);

	for (size_t i = 0; k && heir && i < k->range_count; i++)
		if (is_chosen(a, i) && cluster_add_slots_command(heir, k->ranges[i], &index, out))
			return true;
	return false;
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct deployment *d = cluster_of(a, m);
	const struct node *heir = model_node(m, a->on.node_id);
	struct unowned_keys *k = a->plan = mem_alloc(sizeof(*k));

	(void)now_ms;
	a->by_commands = a->sheet.lists_commands = true;
	a->sheet.confirm_what = "the new owner";
	if (!d)
		return action_block(a, "it needs a cluster");
	if (!unowned_keys_begin(k, m, d))
		return action_block(a, "%s", k->failure);
	for (size_t i = 0; i < k->range_count; i++)
		a->fingerprint =
		    hash_add(hash_add(a->fingerprint, k->ranges[i].first), k->ranges[i].last);
	if (!a->has_value) {
		text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", d->name);
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "counting their keys");
		return true;
	}
	if (!heir || !cluster_node_responds(heir) || !node_says_master(heir))
		return action_block(a, "the server with the keys is not a running master any more");
	cluster_set_subject(a, heir);
	return action_set_main_command(a, m, 0) || action_block(a, "those slots have an owner now");
}

static enum sheet_state awaits(const struct action *a)
{
	return a->has_value ? SHEET_CONFIRM : SHEET_ASKS;
}

/* --- choosing the owner ----------------------------------------------------------------------- */

/* Returns the master that alone has keys in that range, or NULL. */
static const struct node *sole_holder(const struct unowned_keys *k, const struct model *m,
				      size_t range)
{
	const struct node *n = model_node(m, k->holders[range].node_id);

	return n && k->holders[range].count == 1 && node_says_master(n) ? n : NULL;
}

static void refuse(struct action *a, const struct model *m)
{
	const struct unowned_keys *k = a->plan;

	for (size_t i = 0; i < k->range_count; i++) {
		const struct node *n = model_node(m, k->holders[i].node_id);

		if (k->holders[i].count > 1)
			targeted_block(a, "several servers have keys of these slots: " RUNBOOK);
		else if (n)
			targeted_block(a, "only the replica %s has keys of these slots: " RUNBOOK,
				       node_short_name(m, n));
	}
	targeted_block(a, "no running server has keys of these slots: " RUNBOOK);
}

/* If other ranges belong to another master, the step remains for them. */
static void choose_owner(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct unowned_keys *k = a->plan;
	const struct node *heir = NULL;

	for (size_t i = 0; i < k->range_count; i++) {
		heir = heir ? heir : sole_holder(k, m, i);
		if (heir && heir == sole_holder(k, m, i))
			a->value |= INT64_C(1) << i;
	}
	if (!heir) {
		refuse(a, m);
		return;
	}
	a->on.node_id = heir->id;
	a->has_value = true;
	action_reopen(a, m, now_ms);
}

/* The mask of ranges is valid only for the ranges that were counted. */
static bool has_same_ranges(const struct unowned_keys *k, const struct deployment *d)
{
	struct slot_range now[UNOWNED_RANGES_MAX];
	size_t count = slot_uncovered(d, now, UNOWNED_RANGES_MAX);

	return count >= k->range_count &&
	       memcmp(now, k->ranges, k->range_count * sizeof(*now)) == 0;
}

static bool next_query(struct action *a, const struct model *m, int64_t now_ms,
		       struct action_query *out)
{
	const struct deployment *d = cluster_of(a, m);
	struct unowned_keys *k = a->plan;

	if (!d || a->has_value || (a->sheet.state != SHEET_ASKS && !a->is_only_refused))
		return false;
	if (unowned_keys_next(k, m, d, out))
		return true;
	/* A session that may change nothing still shows the result. */
	a->is_only_refused = false;
	a->sheet.state = SHEET_ASKS;
	if (k->failure[0])
		targeted_block(a, "%s", k->failure);
	else if (!has_same_ranges(k, d))
		targeted_block(a,
			       "the slot map changed while the keys were counted: open it again");
	else
		choose_owner(a, m, now_ms);
	return false;
}

static void informed(struct action *a, const struct model *m, const struct query_reply *r,
		     int64_t now_ms)
{
	(void)now_ms;
	if (cluster_of(a, m))
		unowned_keys_apply(a->plan, m, cluster_of(a, m), r);
}

/* --- the dialog and its result ---------------------------------------------------------------- */

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct unowned_keys *k = a->plan;
	const struct node *heir = a->has_value ? model_node(m, a->on.node_id) : NULL;
	char slots[SENTENCE_BYTES] = "";

	(void)now_ms;
	for (size_t i = 0; i < k->range_count; i++)
		if (!heir || is_chosen(a, i))
			text_append(slots, sizeof(slots), "%s%u-%u", slots[0] ? ", " : "",
				    k->ranges[i].first, k->ranges[i].last);
	if (slots[0])
		sheet_line_add(&a->sheet, HEALTH_WARNING, "no owner", "slots %s", slots);
	if (!heir || a->target_count == 0)
		return;
	sheet_line_add(&a->sheet, HEALTH_WARNING, "keys", "only %s has keys %s",
		       node_short_name(m, heir),
		       hides_keys_of_other_slots(heir)
			   ? "outside its own slots. From Redis 8.4 on, it does not tell in which"
			   : "in these slots");
	action_describe_commands(a, m);
}

static void check_progress(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct unowned_keys *k = a->plan;
	const struct deployment *d = cluster_of(a, m);
	bool is_done = d != NULL;

	if (a->stage != ACTION_ACCEPTED)
		return;
	for (size_t i = 0; is_done && i < k->range_count; i++)
		is_done = !is_chosen(a, i) || slot_owner(d, k->ranges[i].last) == a->on.node_id;
	if (is_done)
		action_end(a, ACTION_VERIFIED, "%s is master of these slots", a->subject);
	else if (now_ms - a->replied_ms > VERIFY_MS)
		cluster_end_without_slots(a, model_node(m, a->on.node_id));
}

const struct action_kind action_cover_slots = {
    .name = "cover-slots",
    .label = "Assign slots",
    .help = "give slots without an owner to the master that has their keys",
    .data_loss = "keys of these slots on any master that is missing from the cluster",
    .impact = "clients are redirected to the new owner",
    .needs_confirm = true,
    .changes = true,
    .fixes_problem = true,
    .urgency = URGENCY_EMERGENCY,
    .undoable = UNDOABLE_ROLES,
    .prepare = prepare,
    .awaits = awaits,
    .command_at = command_at,
    .inquire = next_query,
    .informed = informed,
    .brief = describe,
    .next = action_next_command,
    .replied = action_command_replied,
    .follow = check_progress,
};
