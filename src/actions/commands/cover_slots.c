/*
 * cover-slots: gives slots without an owner to the master that still has their keys, as a step of
 * the recovery plan. The keys are counted when the dialog opens. The dialog is then made anew, with
 * that master as its node, and the mask of its ranges as its value.
 */
#include <string.h>
#include <sys/param.h>

#include "actions/action/query.h"
#include "actions/commands/cluster_common.h"
#include "actions/commands/targeted.h"
#include "analysis/cluster/node_listing.h"
#include "analysis/cluster/open_slots.h"
#include "analysis/state/server_state.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/cluster/slots.h"
#include "model/model.h"
#include "model/short_names.h"

/* A set of ranges is a bit mask. Further ranges are searched once these have an owner. */
#define UNOWNED_RANGES_MAX 62

struct unowned_keys {
	struct slot_range ranges[UNOWNED_RANGES_MAX];
	size_t range_count;
	struct {
		uint32_t node_id; /* one of the servers with keys in that range */
		size_t count;
	} holders[UNOWNED_RANGES_MAX];
	/* The search. */
	size_t member;   /* the server's place in the deployment */
	unsigned cursor; /* the next slot to look at */
	int64_t total;   /* its DBSIZE before the count; FACT_UNKNOWN: not read yet */
	int64_t in_own_slots;
	char slot[8];
	char failure[SENTENCE_BYTES]; /* why the search has ended without a result; or "" */
};

/* --- finding the servers that have keys in slots without an owner, one query at a time -------- */

/* From Redis 8.4 on, a server counts only the keys of its own slots. What DBSIZE has beyond those
 * is in other slots, but the server does not tell in which. */

#define FAIL(k, ...) text_format((k)->failure, sizeof((k)->failure), __VA_ARGS__)

/* A replica without a link may have the keys of a master that is gone. */
static bool is_searched(const struct node *n)
{
	return n && n->member && n->info.keys != 0 && !server_is_linked(n);
}

static const struct node *searched_server(const struct unowned_keys *k, const struct model *m,
					  const struct deployment *d)
{
	return k->member < d->member_count ? model_node(m, d->member_ids[k->member]) : NULL;
}

static void check_server(struct unowned_keys *k, const struct model *m, const struct node *n)
{
	const char *name = node_short_name(m, n);

	if (!cluster_node_responds(n)) {
		if (server_last_role(n) != ROLE_REPLICA)
			FAIL(k, "%s does not answer, and may have keys of these slots", name);
	} else if (n->info.last_database > 0) {
		FAIL(k, "%s uses several databases, and only the first can be counted", name);
	} else if (hides_keys_of_other_slots(n) && k->range_count > 1) {
		FAIL(k,
		     "from Redis 8.4 on, a server does not tell which of these slots has its keys");
	}
}

/* Returns false, with a failure, if the keys cannot be counted now. */
static bool unowned_keys_begin(struct unowned_keys *k, const struct model *m,
			       const struct deployment *d)
{
	*k = (struct unowned_keys){.total = FACT_UNKNOWN};
	k->range_count = slot_uncovered(d, k->ranges, UNOWNED_RANGES_MAX);
	k->range_count = MIN(k->range_count, UNOWNED_RANGES_MAX);
	if (k->range_count == 0)
		FAIL(k, "every slot has an owner");
	FOR_EACH_NODE(n, m, d->id)
		if (is_searched(n) && !k->failure[0])
			check_server(k, m, n);
	return !k->failure[0];
}

/* Returns the index of the first range that ends at or after the slot; `count` if there is none. */
static size_t range_from(const struct slot_range *ranges, size_t count, unsigned slot)
{
	size_t i = 0;

	while (i < count && ranges[i].last < slot)
		i++;
	return i;
}

/* Moves the cursor to the next slot that n must count. Returns false if none is left. */
static bool find_slot(struct unowned_keys *k, const struct node *n)
{
	bool counts_own = hides_keys_of_other_slots(n);
	const struct slot_range *ranges = counts_own ? n->member->slots : k->ranges;
	size_t count = counts_own ? n->member->slot_count : k->range_count;
	size_t i = range_from(ranges, count, k->cursor);

	k->cursor = i < count ? MAX(k->cursor, ranges[i].first) : SLOT_COUNT;
	return i < count;
}

static void next_server(struct unowned_keys *k)
{
	k->member++;
	k->cursor = 0;
	k->total = FACT_UNKNOWN;
	k->in_own_slots = 0;
}

/* Returns false once the search has ended. */
static bool unowned_keys_next(struct unowned_keys *k, const struct model *m,
			      const struct deployment *d, struct action_query *out)
{
	for (; !k->failure[0] && k->member < d->member_count; next_server(k)) {
		const struct node *n = searched_server(k, m, d);

		if (!is_searched(n) || !cluster_node_responds(n))
			continue;
		bool has_slot = find_slot(k, n);

		if (hides_keys_of_other_slots(n) && (k->total == FACT_UNKNOWN || !has_slot)) {
			*out = (struct action_query){.node_id = n->id, .argv = {"DBSIZE"}};
			return true;
		}
		if (!has_slot)
			continue;
		text_format(k->slot, sizeof(k->slot), "%u", k->cursor);
		*out = (struct action_query){.node_id = n->id,
					     .argv = {"CLUSTER", "COUNTKEYSINSLOT", k->slot}};
		return true;
	}
	return false;
}

static void add_holder(struct unowned_keys *k, size_t range, const struct node *n)
{
	k->holders[range].node_id = n->id;
	k->holders[range].count++;
}

/* Skips the rest of a range once one of its slots has a key. */
static void apply_unowned_count(struct unowned_keys *k, const struct node *n, int64_t keys)
{
	size_t range = range_from(k->ranges, k->range_count, k->cursor);

	if (keys > 0) {
		add_holder(k, range, n);
		k->cursor = k->ranges[range].last;
	}
	k->cursor++;
}

/* The replies are DBSIZE, the count of each slot of n, and DBSIZE again. */
static void apply_own_count(struct unowned_keys *k, const struct model *m, const struct node *n,
			    int64_t keys)
{
	if (k->total == FACT_UNKNOWN) {
		k->total = keys;
	} else if (k->cursor < SLOT_COUNT) {
		k->in_own_slots += keys;
		k->cursor++;
	} else if (keys != k->total) {
		FAIL(k, "the keys of %s changed while they were counted", node_short_name(m, n));
	} else {
		if (k->total > k->in_own_slots)
			add_holder(k, 0, n);
		next_server(k);
	}
}

static void unowned_keys_apply(struct unowned_keys *k, const struct model *m,
			       const struct deployment *d, const struct query_reply *r)
{
	const struct node *n = searched_server(k, m, d);
	char why[TARGETED_ERROR_BYTES];

	if (!n || !n->member)
		FAIL(k, "a node left the cluster while the keys were counted");
	else if (r->answer != ANSWER_OK || r->number < 0)
		FAIL(k, "the keys of %s cannot be counted: %s", node_short_name(m, n),
		     targeted_format_error("CLUSTER COUNTKEYSINSLOT", r->error, r->why, why));
	else if (hides_keys_of_other_slots(n))
		apply_own_count(k, m, n, r->number);
	else
		apply_unowned_count(k, n, r->number);
}

/* --- the action ------------------------------------------------------------------------------- */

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
