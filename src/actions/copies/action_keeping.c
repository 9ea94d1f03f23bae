#include "actions/copies/action_keeping.h"

#include <string.h>

#include "actions/failover/mode_table.h"
#include "analysis/lost_writes/keepable.h"
#include "base/text.h"

static bool attaches_target(const struct action *a)
{
	return a->kind == &action_demote ||
	       (a->kind == &action_repoint && a->on.step.intent == INTENT_ATTACH);
}

/* False for a master that has restarted: no other server continues its stream. */
static bool has_successor(const struct model *m, const struct group *g, const struct node *master)
{
	FOR_EACH_MEMBER(n, m, g)
		if (n != master && (strcmp(n->info.replid, master->info.replid) == 0 ||
				    strcmp(n->info.replid2, master->info.replid) == 0))
			return true;
	return false;
}

/* Returns the master whose own writes the action discards, or NULL. */
static const struct node *find_old_master(const struct action *a, const struct model *m)
{
	const struct node *master = model_node(m, a->master_id);
	uint32_t target_id = a->target_ids[0];
	struct divergence p;

	if (attaches_target(a)) {
		bool is_replaced = keepable_find(m, 0, target_id, &p) && p.old_id == target_id;

		return is_replaced ? model_node(m, target_id) : NULL;
	}
	if (a->kind != &action_repoint && !failover_mode_has(a->failover.mode, MODE_SKIPS_SYNC))
		return NULL;
	if (!master || a->master_id == a->candidate_id)
		return NULL;
	return has_successor(m, model_group(m, a->on.group_id), master) ? master : NULL;
}

/* True if a backlog has already dropped writes that a give-back needs. */
static bool lacks_start(const struct model *m, const struct node *old)
{
	struct divergence p;

	if (!keepable_find(m, 0, old->id, &p) || p.old_id != old->id || p.is_tentative)
		return false;
	return keepable_missing_bytes(m, &p) > 0 || !keepable_has_new_writes(m, &p);
}

static void add_line(struct action *a, const struct model *m, const struct node *old)
{
	char addr[ENDPOINT_TEXT_BYTES];
	size_t at = a->sheet.line_count;

	endpoint_format(&old->addr, addr);
	if (a->keeping.is_declined)
		sheet_line_add(
		    &a->sheet, HEALTH_WARNING, "stream",
		    "not read, so the writes of %s cannot be given back. Ctrl-K reads it", addr);
	else if (lacks_start(m, old))
		sheet_line_add(
		    &a->sheet, HEALTH_WARNING, "stream",
		    "redoubt attaches to %s as a replica. The first writes have left a "
		    "backlog, so the rest can be saved, but not given back. Ctrl-K omits this",
		    addr);
	else
		sheet_line_add(&a->sheet, HEALTH_OK, "stream",
			       "attaches as a replica, for :give-back; Ctrl-K omits this");
	if (at < a->sheet.line_count)
		a->sheet.lines[at].is_pinned = true;
}

void action_keeping_describe(struct action *a, const struct model *m)
{
	if (!a->kind->changes_roles)
		return;
	const struct node *old = a->on.is_attended && !a->blocked[0] ? find_old_master(a, m) : NULL;

	a->keeping = (struct action_keeping){.is_declined = a->keeping.is_declined};
	if (!old || !keepable_on_request(m, old))
		return;
	a->keeping.old_id = old->id;
	text_format(a->keeping.replid, sizeof(a->keeping.replid), "%s", old->info.replid);
	add_line(a, m, old);
}

bool action_keeps_writes(const struct action *a)
{
	return a->keeping.old_id != 0 && !a->keeping.is_declined;
}

/* Sentinels wait 8 s before they demote a master, and a takeover waits for its reply. */
bool action_demotes_at_once(const struct action *a)
{
	return attaches_target(a) || a->failover.mode == &mode_direct_force ||
	       failover_mode_fits(a->failover.mode, KIND_CLUSTER);
}

bool action_needs_stream(const struct action *a)
{
	return action_keeps_writes(a) && attaches_target(a) && a->loss.level >= OVERWRITE_MAYBE;
}

bool action_toggle_keeping(struct action *a, const struct model *m, int64_t now_ms)
{
	if (a->sheet.state != SHEET_CONFIRM || !a->kind->changes_roles || a->keeping.old_id == 0)
		return false;
	a->keeping.is_declined = !a->keeping.is_declined;
	action_brief_again(a, m, now_ms);
	return true;
}
