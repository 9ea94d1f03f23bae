/* Checks key groups against the new master's changes, and lists the result for each key. */
#include "config.h"

#include "lost_writes/plan.h"

#include <stdlib.h>

#include "base/mem.h"

static const struct {
	const char *name, *text;
} reasons[PLAN_REASONS] = {
    [REASON_NONE] = {"", ""},
    [REASON_GAP] = {"gap", "some of the old master's writes are missing"},
    [REASON_UNPROVEN] = {"unproven", "may have been changed on the new master"},
    [REASON_CHANGED] = {"changed", "changed, deleted or expired on the new master"},
    [REASON_TIED] = {"tied", "shares a command or transaction with a key that is left"},
    [REASON_DATABASE] = {"database", "the database is not known"},
    [REASON_KEYS] = {"keys", "written by a command whose keys are not known"},
    [REASON_COMMAND] = {"command", "written by a command that only a replica accepts"},
    [REASON_FLUSHED] = {"flushed", "the old master ran a command on the whole database"},
    [REASON_KEYLESS] = {"keyless", "commands without keys are not repeated"},
    [REASON_SLOTS] = {"slots", "written together with keys of other slots"},
    [REASON_SIZE] = {"size", "too many writes or tied keys for one transaction"},
    [REASON_EXPIRY] = {"expiry", "the expiry cannot be reproduced exactly"},
    [REASON_VERSION] = {"version", "the new master is older, and might refuse some writes"},
    [REASON_LIMIT] = {"limit", "might exceed the new master's proto-max-bulk-len"},
    [REASON_MOVED] = {"moved", "the slot has moved to another shard"},
    [REASON_REFUSED] = {"refused", "refused by the new master"},
    [REASON_DAMAGED] = {"damaged", "PARTLY APPLIED: the new master refused a write half-way"},
};

const char *plan_reason_name(enum plan_reason reason)
{
	return reasons[reason].name;
}

const char *plan_reason_text(enum plan_reason reason)
{
	return reasons[reason].text;
}

const char *plan_action_name(enum plan_action action)
{
	static const char *const names[PLAN_ACTIONS] = {[PLAN_GIVE] = "give-back",
							[PLAN_LEAVE] = "leave",
							[PLAN_GIVEN] = "given",
							[PLAN_SAME] = "same"};

	return names[action];
}

/* --- checking ------------------------------------------------------------------------------------ */

/* Both masters expire a key by themselves, so a deletion is no conflict if the old master lacks the key by now as well. */
static void check_key(struct plan_key *key, enum key_change change, int64_t now_ms)
{
	key->is_same = change == KEY_DELETED && key->fixed == REASON_NONE && !key->is_shared &&
		       key->gone_ms < now_ms;
	if (key->fixed != REASON_NONE)
		key->reason = key->fixed;
	else if (change == KEY_UNPROVEN)
		key->reason = REASON_UNPROVEN;
	else
		key->reason =
		    change == KEY_UNCHANGED || key->is_same ? REASON_NONE : REASON_CHANGED;
}

void plan_check(struct plan *p, struct plan_group *g, const struct key_changes *changes,
		bool is_current, int64_t now_ms)
{
	bool given = false, left = false, all_same = true;

	if (g->action == PLAN_GIVEN)
		return;
	for (size_t i = 0; i < g->key_count; i++) {
		struct plan_key *key = &p->keys[p->members[g->first_key + i]];
		struct key_ref ref = plan_member(p, g, i);
		enum key_change change = key_changes_of(changes, &ref);

		if (!is_current && (change == KEY_UNCHANGED || change == KEY_DELETED))
			change = KEY_UNPROVEN;
		check_key(key, change, now_ms);
		if (change == KEY_DAMAGED)
			g->reason = REASON_DAMAGED;
		given |= change == KEY_GIVEN && g->last_write < key_changes_known_writes(changes);
		left |= key->reason != REASON_NONE;
		all_same &= key->is_same;
	}
	if (g->reason == REASON_GAP || g->reason == REASON_DAMAGED)
		g->action = PLAN_LEAVE;
	else if (given)
		g->action = PLAN_GIVEN;
	else if (all_same)
		g->action = PLAN_SAME;
	else
		g->action = left || g->reason != REASON_NONE ? PLAN_LEAVE : PLAN_GIVE;
}

void plan_leave(struct plan_group *g, enum plan_reason reason)
{
	g->action = PLAN_LEAVE;
	if (g->reason == REASON_NONE || reason == REASON_DAMAGED)
		g->reason = (uint8_t)reason;
}

/* --- listing ------------------------------------------------------------------------------------- */

static enum plan_reason reason_of(const struct plan_key *key, const struct plan_group *g)
{
	if (key->is_command)
		return REASON_KEYLESS;
	if (g->reason == REASON_GAP || g->reason == REASON_DAMAGED)
		return g->reason;
	if (key->reason != REASON_NONE)
		return key->reason;
	return g->reason != REASON_NONE ? g->reason : REASON_TIED;
}

static struct plan_row row_of(const struct plan *p, uint32_t index)
{
	const struct plan_key *key = &p->keys[index];
	const struct plan_group *g = &p->groups[key->group];
	enum plan_action action = g->action == PLAN_GIVE && key->is_same ? PLAN_SAME : g->action;

	return (struct plan_row){.key = plan_key_ref(p, index),
				 .is_command = key->is_command,
				 .action = action,
				 .reason = action == PLAN_LEAVE ? reason_of(key, g) : REASON_NONE,
				 .writes = key->writes,
				 .last_write = key->last_write};
}

struct plan_row plan_row_at(const struct plan *p, size_t row)
{
	return row_of(p, p->rows[row]);
}

static void add_rows(struct plan *p, bool left)
{
	for (uint32_t i = 0; i < p->table.count; i++) {
		struct plan_row row = row_of(p, i);

		if (!p->keys[i].is_listed || (row.action == PLAN_LEAVE) != left)
			continue;
		p->rows[p->row_count++] = i;
		p->totals.keys[row.action]++;
		p->totals.left_keys[row.reason] += left;
	}
}

void plan_summarize(struct plan *p)
{
	p->totals = (struct plan_totals){0};
	for (size_t i = 0; i < p->group_count; i++)
		p->totals.writes[p->groups[i].action] += p->groups[i].write_count;
	free(p->rows);
	p->rows = mem_alloc(p->table.count * sizeof(*p->rows));
	p->row_count = 0;
	add_rows(p, true);
	add_rows(p, false);
}
