/*
 * close-slot: sends CLUSTER SETSLOT STABLE for a slot that an interrupted reshard left half-open.
 * The dialog refuses a slot whose keys must be moved first, and refers to :to-copy.
 *
 * If the slot is only migrating, no other master may have keys of it: clients would recreate them
 * at the owner. Any master can have such keys, because a replica that replaced the target does not
 * know of the import. If the slot is only importing, the importing node may have no keys of it:
 * they would become unreachable.
 *
 * The keys are counted at those nodes (like redis-cli.c:clusterManagerFixOpenSlot) when the dialog
 * opens, and again before the change. COUNTKEYSINSLOT sees only the selected database, so a
 * cluster with several (Valkey 9) is counted in each.
 */
#include "actions/action/acl_probe.h"
#include "actions/commands/cluster_common.h"

#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/units.h"
#include "analysis/cluster/node_listing.h"
#include "analysis/cluster/open_slots.h"
#include "model/cluster/slots.h"
#include "actions/failover/failover.h"

#define FINISH_IT     "close this dialog, and type :to-copy for the command"
#define HALF_OPEN_MAX 64
#define DATABASES_MAX 256
#define PENDING_MAX   16
/*
 * A slot opened more recently may belong to a running reshard, which opens one side after the
 * other.
 */
#define SETTLE_MS 10000
/*
 * The verification timeout grows with the cluster, because nodes are polled for CLUSTER NODES in
 * turn.
 */
#define READ_BACK_MS      20000
#define READ_BACK_NODE_MS 1500

/* A command sent to count a slot's keys: COUNTKEYSINSLOT, or the SELECT before it. */
struct key_count {
	uint32_t id;
	int database;
	bool is_select;
	int64_t keys; /* FACT_UNKNOWN until the node replies; 0 for SELECT */
};

struct plan {
	uint16_t slot;
	bool importing;
	/* Number of commands in a count; requests and replies of the second count. */
	size_t count, sent, replies;
	size_t permission_checks; /* number of permission checks sent before the first key count */
	bool closing;
	struct key_count commands[];
};

/* --- preconditions ---------------------------------------------------------------------------- */

static int relevance(const struct half_open_slot *h, const struct node *n)
{
	if (h->node == n)
		return 3;
	return h->from == n || h->to == n ? 2 : 1;
}

/*
 * Finds a half-open slot, preferring one that is open at n, then one that involves n. Returns its
 * relevance, or 0 if there is none.
 */
static int find_half_open(const struct model *m, const struct node *n, struct half_open_slot *out)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	struct half_open_slot half[HALF_OPEN_MAX];
	size_t count = half_open_slots(m, d, half, HALF_OPEN_MAX);
	int best = 0;

	for (size_t i = 0; i < count && i < HALF_OPEN_MAX; i++) {
		if (relevance(&half[i], n) <= best)
			continue;
		best = relevance(&half[i], n);
		*out = half[i];
	}
	return best;
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct node *n = cluster_selected_member(m, on);
	struct half_open_slot half;

	(void)now_ms;
	return n && (n->member->open_count > 0 || find_half_open(m, n, &half) > 1);
}

static bool is_counted(const struct half_open_slot *h, const struct node *n)
{
	return h->slot->importing ? n == h->node
				  : n != h->node && n->member && n->member->flags & CFLAG_MASTER;
}

/* Writes the commands for n to `out` unless that is NULL, and returns their number. Database 0 comes
 * last, so the connection ends up there. */
static size_t plan_node(const struct node *n, struct key_count *out)
{
	int64_t last = n->info.last_database;
	size_t databases = last > 0 && last < DATABASES_MAX ? (size_t)last + 1 : 1;
	size_t count =
	    last > 0 || (n->info.valkey && node_version_from(n, 9, 0)) ? 2 * databases : 1;

	for (size_t i = 0; out && i < count; i++)
		out[count - 1 - i] =
		    (struct key_count){n->id, (int)(i / 2), i % 2 == 1, FACT_UNKNOWN};
	return count;
}

static size_t plan_nodes(const struct model *m, const struct half_open_slot *h,
			 struct key_count *out)
{
	size_t count = 0;

	FOR_EACH_NODE(n, m, h->node->deployment_id)
		if (is_counted(h, n))
			count += plan_node(n, out ? out + count : NULL);
	return count;
}

static void plan_key_counts(struct action *a, const struct model *m, const struct half_open_slot *h)
{
	struct plan *p = mem_alloc(sizeof(*p) + plan_nodes(m, h, NULL) * sizeof(p->commands[0]));

	p->slot = h->slot->slot;
	p->importing = h->slot->importing;
	p->count = plan_nodes(m, h, p->commands);
	a->plan = p;
	a->fingerprint = p->count; /* another database may come into use before the confirmation */
}

static bool is_hidden(const struct plan *p, const struct node *n)
{
	return !p->importing && n && hides_keys_of_other_slots(n);
}

static bool can_count(struct action *a, const struct model *m)
{
	const struct plan *p = a->plan;
	char addr[ENDPOINT_TEXT_BYTES];

	for (size_t i = 0; i < p->count; i++) {
		const struct node *n = model_node(m, p->commands[i].id);

		if (!cluster_node_responds(n))
			return action_block(a, "%s does not answer: keys of slot %u may be there",
					    endpoint_format(&n->addr, addr), p->slot);
		if (n->info.last_database >= DATABASES_MAX || p->count >= ACTION_REPLIES_MAX)
			return action_block(a, "%s uses too many databases to count their keys",
					    endpoint_format(&n->addr, addr));
		if (is_hidden(p, n))
			return action_block(a,
					    "closing it could lose keys: from Redis 8.4 on, other "
					    "masters do not report their keys of this slot");
	}
	return true;
}

static bool may_close(struct action *a, const struct model *m, const struct half_open_slot *h,
		      int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, h->node->deployment_id);
	const struct node *owner = model_node(m, slot_owner(d, h->slot->slot));

	if (!owner)
		return action_block(a, "slot %u has no owner: press ! for the plan", h->slot->slot);
	if ((owner == h->node) == h->slot->importing)
		return action_block(
		    a,
		    "slot %u has another owner by now: see \"A stalled migration\" in the runbook",
		    h->slot->slot);
	if (!cluster_node_responds(h->node))
		return action_block(a, "it does not answer");
	if (now_ms - h->slot->since_ms < SETTLE_MS)
		return action_block(a, "it was opened a moment ago: a reshard may be starting");
	return can_count(a, m);
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = cluster_selected_member(m, &a->on);
	struct half_open_slot h;
	char slot[8];

	a->by_commands = true;
	a->sheet.confirm_what = "the node that has it open";
	if (!n)
		return action_block(a, "it needs a node of a cluster");
	cluster_set_subject(a, n);
	if (!find_half_open(m, n, &h))
		return action_block(
		    a, "%s",
		    n->member->open_count > 0
			? "both masters have the slot open, so its keys must move. If the "
			  "reshard was interrupted, " FINISH_IT
			: "none of its slots is half-open");
	snprintf(slot, sizeof(slot), "%u", h.slot->slot);
	const char *const argv[] = {"CLUSTER", "SETSLOT", slot, "STABLE"};
	cluster_set_subject(a, h.node);
	action_set_argv(a, 4, argv);
	a->target_ids[a->target_count++] = h.node->id;
	plan_key_counts(a, m, &h);
	return may_close(a, m, &h, now_ms);
}

/* --- counting keys when the dialog opens ------------------------------------------------------ */

static bool write_command(const struct plan *p, size_t index, struct action_command *out)
{
	const struct key_count *entry = &p->commands[index];
	char number[UNITS_BYTES];

	snprintf(number, sizeof(number), "%d", entry->is_select ? entry->database : (int)p->slot);
	if (entry->is_select)
		return ACTION_COMMAND(out, entry->id, "SELECT", number);
	return ACTION_COMMAND(out, entry->id, "CLUSTER", "COUNTKEYSINSLOT", number);
}

static bool build_check(const struct action *a, const struct model *m, size_t checks_sent,
			struct action_command *out)
{
	struct plan *p = a->plan;

	if (!p)
		return false;
	if (checks_sent == 0 && acl_probe_is_needed(m, a->target_ids[0])) {
		p->permission_checks = 1;
		return acl_probe_command(ACL_PROBE_CLUSTER_SETSLOT, a->target_ids[0], out);
	}
	size_t index = checks_sent - p->permission_checks;

	return index < p->count && write_command(p, index, out);
}

static bool parse_count(struct key_count *entry, const struct action_reply *reply)
{
	if (!entry->is_select)
		return reply->answer == ANSWER_OK &&
		       number_parse(reply->text, strlen(reply->text), 0, INT32_MAX, &entry->keys);
	entry->keys = 0;
	/* A user without SELECT cannot have left database 0. */
	return reply->answer == ANSWER_OK ||
	       (reply->answer == ANSWER_REFUSED && entry->database == 0);
}

static bool handle_check_reply(struct action *a, const struct action_reply *reply, int64_t now_ms)
{
	struct plan *p = a->plan;
	size_t index = a->may.questions - 1 - (p ? p->permission_checks : 0);

	(void)now_ms;
	if (!p || index >= p->count || !parse_count(&p->commands[index], reply))
		return false;
	if (p->commands[index].keys > 0 && a->sheet.state == SHEET_CONFIRM) {
		a->sheet.state = SHEET_BLOCKED;
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome),
			 "closing it would lose keys, which have to be moved first");
	}
	return true;
}

/* --- confirmation dialog ---------------------------------------------------------------------- */

/* Returns whether keys were found, or may be hidden. */
static bool describe_keys(struct action *a, const struct model *m)
{
	const struct plan *p = a->plan;
	char addr[ENDPOINT_TEXT_BYTES], keys[UNITS_BYTES];
	int64_t sum = 0;
	size_t unknown = 0;
	bool hidden = false;

	for (size_t i = 0; i < p->count; i++) {
		const struct node *n = model_node(m, p->commands[i].id);

		hidden |= is_hidden(p, n);
		unknown += p->commands[i].keys == FACT_UNKNOWN;
		if (p->commands[i].keys <= 0 || !n)
			continue;
		sum += p->commands[i].keys;
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "keys",
			       "%s of this slot at %s, database %d",
			       units_count(p->commands[i].keys, keys),
			       endpoint_format(&n->addr, addr), p->commands[i].database);
	}
	if (hidden && sum == 0)
		sheet_line_add(&a->sheet, HEALTH_UNKNOWN, "keys", "cannot be counted");
	else if (unknown > 0 && !hidden)
		sheet_line_add(&a->sheet, HEALTH_UNKNOWN, "keys", "being counted");
	else if (sum == 0)
		sheet_line_add(&a->sheet, HEALTH_OK, "keys", "%s",
			       p->importing
				   ? "none of this slot there: nothing is lost"
				   : "none of this slot at another master: nothing is lost");
	return sum > 0 || hidden;
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = cluster_selected_member(m, &a->on);
	struct half_open_slot h;
	char text[HALF_OPEN_BYTES];

	if (!n || !a->plan || !find_half_open(m, n, &h))
		return;
	sheet_subject_add(&a->sheet, HEALTH_WARNING, ABOUT_PRESENT, "%s: %s",
			  half_open_text(&h, text, sizeof(text)), half_open_impact(&h));
	if (describe_keys(a, m))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "to do",
			       "finish the migration: " FINISH_IT);
	failover_brief_permission(a, m, now_ms);
}

/* --- execution -------------------------------------------------------------------------------- */

static bool next(struct action *a, const struct model *m, int64_t now_ms,
		 struct action_command *out)
{
	struct plan *p = a->plan;

	(void)m;
	(void)now_ms;
	if (p->sent < p->count) {
		/* A count follows its SELECT immediately, so that both use the same connection. */
		if (p->commands[p->sent].is_select && p->sent - p->replies >= PENDING_MAX)
			return false;
		write_command(p, p->sent, out);
		p->commands[p->sent++].keys = FACT_UNKNOWN;
	} else if (p->replies == p->count && !p->closing) {
		*out = (struct action_command){.node_id = a->target_ids[0], .argc = a->argc};
		memcpy(out->argv, a->argv, sizeof(out->argv));
		p->closing = true;
	} else {
		return false;
	}
	a->command_count++;
	return true;
}

static void handle_recount(struct action *a, const struct model *m, struct key_count *entry,
			   const struct action_reply *reply)
{
	const struct node *n = model_node(m, entry->id);
	char addr[ENDPOINT_TEXT_BYTES] = "(unknown)", keys[UNITS_BYTES];

	if (n)
		endpoint_format(&n->addr, addr);
	if (!parse_count(entry, reply))
		action_end(a, ACTION_FAILED,
			   "nothing was changed: the keys at %s are not known: %s", addr,
			   reply->text);
	else if (entry->keys > 0)
		action_end(a, ACTION_FAILED,
			   "nothing was changed: %s key%s of this slot %s at %s, and would be lost",
			   units_count(entry->keys, keys), entry->keys == 1 ? "" : "s",
			   entry->keys == 1 ? "is" : "are", addr);
}

static void replied(struct action *a, const struct model *m, size_t index,
		    const struct action_reply *reply, int64_t now_ms)
{
	struct plan *p = a->plan;

	if (index < p->count) {
		p->replies++;
		handle_recount(a, m, &p->commands[index], reply);
		return;
	}
	a->replied_ms = now_ms;
	if (reply->answer == ANSWER_REFUSED)
		action_end(a, ACTION_REFUSED, "refused: %s", reply->text);
	else
		action_go_on(a, ACTION_ACCEPTED, "%s, reading its list of slots", reply->text);
}

static void check_progress(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->target_ids[0]);
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	const struct plan *p = a->plan;
	int64_t timeout_ms = READ_BACK_MS + READ_BACK_NODE_MS * (d ? (int64_t)d->member_count : 0);
	bool was_polled =
	    n && n->member && a->replied_ms != 0 && n->member->self_ms > a->replied_ms;

	if (was_polled && !node_has_open_slot(n, p->slot))
		action_end(a, ACTION_VERIFIED, "slot %u is closed, and no key was lost", p->slot);
	else if (now_ms - a->sent_ms > timeout_ms)
		action_end(a, was_polled ? ACTION_FAILED : ACTION_UNKNOWN, "%s",
			   was_polled ? "the slot is still open there"
				      : "its list of slots was not read");
}

const struct action_kind action_close_slot = {
    .name = "close-slot",
    .label = "Close a half-open slot",
    .help = "close a slot left open by an aborted reshard",
    .needs_confirm = true,
    .changes = true,
    .urgency = URGENCY_PLANNED,
    .applies = applies,
    .prepare = prepare,
    .ask = build_check,
    .heard = handle_check_reply,
    .brief = describe,
    .follow = check_progress,
    .next = next,
    .replied = replied,
};
