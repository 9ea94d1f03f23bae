/* Groups lost writes by the keys that they share, and checks which groups can be given back. */
#include "features/lost_writes/plan.h"

#include <stdlib.h>

#include "base/mem.h"
#include "features/lost_writes/effects.h"

/* A command without keys is stored in the key table under its name. This offset is added to its
 * database number, so that it cannot collide with a real key. */
#define COMMAND_DBS (STREAM_DB_MAX + 2)

enum { HAS_EXPIRY = 1, HAS_FIELDS = 2, GROWS_STRING = 4, IS_COMPOUND = 8 };

struct builder {
	struct plan *plan;
	const struct plan_options *options;
	struct footprint footprint;
	uint32_t *key_of; /* for each write, one of its keys */
	uint8_t *traits;  /* flags of each write: HAS_EXPIRY and so on */
	uint8_t *flushed; /* bitmap of flushed or swapped databases */
	bool all_flushed, has_unknown_db;
	size_t *command_counts;
};

static struct key_ref plan_key_ref(const struct plan *p, uint32_t key)
{
	const struct table_key *k = &p->table.keys[key];

	return (struct key_ref){p->keys[key].is_command ? k->db - COMMAND_DBS : k->db,
				{k->data, k->len}};
}

struct key_ref plan_member(const struct plan *p, const struct plan_group *g, size_t rank)
{
	return plan_key_ref(p, p->members[g->first_key + rank]);
}

/* --- keys ------------------------------------------------------------------------------------- */

static uint32_t add_key(struct plan *p, int db, const struct command_arg *name, uint32_t write)
{
	size_t before = p->table.count;
	uint32_t at = key_table_add(&p->table, db, name);

	p->keys = mem_grow(p->keys, &p->key_room, p->table.count, sizeof(*p->keys));
	if (at == before)
		p->keys[at] = (struct plan_key){.gone_ms = INT64_MAX};
	if (at == before || p->keys[at].last_write != write) /* MSET may name a key twice */
		p->keys[at].writes++;
	p->keys[at].last_write = write;
	return at;
}

static int64_t gone_after(int64_t gone_ms, const struct effects *e)
{
	if (e->key == EFFECT_DELETES)
		return 0;
	if (e->time_at && (e->key == EFFECT_REPLACES || e->key == EFFECT_EXPIRES))
		return e->time_ms > 0 ? e->time_ms : 1;
	return e->key == EFFECT_KEEPS && gone_ms > 0 ? gone_ms : INT64_MAX;
}

static void update_key(struct builder *b, struct plan_key *key, size_t position,
		       const struct effects *e)
{
	const struct footprint *f = &b->footprint;

	if (key->writes == 1)
		key->needs_base =
		    e->key != EFFECT_DELETES && (e->key != EFFECT_REPLACES || e->is_conditional);
	key->gone_ms = gone_after(key->gone_ms, e);
	key->is_shared |= f->count > 1 && e->key != EFFECT_DELETES;
	key->is_listed |= f->kind != FOOTPRINT_ALL_ARGS || position == 0;
	if (f->keys[position].db == STREAM_DB_UNKNOWN) {
		b->has_unknown_db = true;
		key->fixed = REASON_DATABASE;
	} else if (f->kind != FOOTPRINT_KEYS) {
		key->fixed = REASON_KEYS;
	} else if (e->is_for_replicas) {
		key->fixed = REASON_COMMAND;
	} else if (e->is_malformed) {
		key->fixed = REASON_EXPIRY;
	}
}

/* Returns plan_key.is_undated after the write. `first` is the write's first key. */
static bool undated_after(const struct plan_key *key, const struct plan_key *first,
			  const struct buffered_write *w, const struct effects *e)
{
	if (e->key == EFFECT_MOVES || e->key == EFFECT_COPIES)
		return first->is_undated;
	if (e->key == EFFECT_KEEPS || e->key == EFFECT_OTHER)
		return key->is_undated;
	return w->is_undated;
}

static uint32_t add_keyless(struct builder *b, const struct buffered_write *w, uint32_t index)
{
	const struct footprint *f = &b->footprint;
	uint32_t at = add_key(b->plan, COMMAND_DBS + w->db, &w->argv[0], index);
	struct plan_key *key = &b->plan->keys[at];

	key->is_command = key->is_listed = true;
	key->fixed = REASON_KEYLESS;
	b->all_flushed |= f->kind == FOOTPRINT_EVERYTHING;
	for (size_t i = 0; i < f->count; i++)
		b->flushed[f->keys[i].db / 8] |= (uint8_t)(1u << f->keys[i].db % 8);
	return at;
}

/* Adds the write's keys, merges them into one group, and returns the index of the first key. */
static uint32_t add_write(struct builder *b, const struct buffered_write *w, uint32_t index)
{
	struct plan *p = b->plan;
	struct footprint *f = &b->footprint;
	struct effects e = effects_of(w);
	uint32_t first = NO_KEY;

	footprint_find(f, p->rules, w);
	if (f->count == 0 || f->kind == FOOTPRINT_DATABASES)
		return add_keyless(b, w, index);
	b->traits[index] = (uint8_t)((e.time_at || e.restores_fields ? HAS_EXPIRY : 0) |
				     (e.fields != FIELDS_NONE ? HAS_FIELDS : 0) |
				     (e.grows_string ? GROWS_STRING : 0) |
				     (e.idmp_at || (e.time_at && e.field_count) ? IS_COMPOUND : 0));
	for (size_t i = 0; i < f->count; i++) {
		uint32_t at = add_key(p, f->keys[i].db, &f->keys[i].name, index);

		update_key(b, &p->keys[at], i, &e);
		if (first == NO_KEY)
			first = at;
		p->keys[at].is_undated = undated_after(&p->keys[at], &p->keys[first], w, &e);
		key_table_join(&p->table, first, at);
	}
	return first;
}

static unsigned slot_of(const struct builder *b, uint32_t key)
{
	const struct table_key *k = &b->plan->table.keys[key];

	return b->options->slot_of ? b->options->slot_of(k->data, k->len) : 0;
}

/* True if the transaction only deletes keys, in several hash slots. A cluster client cannot send
 * that. The server generates it when one command, such as SCAN, expires several keys. */
static bool is_expiry_sweep(const struct builder *b, size_t from, size_t end)
{
	struct buffered_write w;
	bool spans_slots = false;

	for (size_t i = from; b->options->slot_of && i < end; i++) {
		if (!write_buffer_at(b->plan->buffer, i, &w) || w.argc != 2 ||
		    effects_of(&w).key != EFFECT_DELETES)
			return false;
		spans_slots |= slot_of(b, b->key_of[i]) != slot_of(b, b->key_of[from]);
	}
	return spans_slots;
}

static void join_transaction(struct builder *b, size_t from, size_t end)
{
	if (end - from < 2 || is_expiry_sweep(b, from, end))
		return;
	for (size_t i = from + 1; i < end; i++)
		key_table_join(&b->plan->table, b->key_of[from], b->key_of[i]);
}

static void add_writes(struct builder *b, size_t count)
{
	uint32_t transaction = 0;
	size_t from = 0, command;
	struct buffered_write w;

	for (size_t i = 0; i < count && write_buffer_at(b->plan->buffer, i, &w); i++) {
		bool begins = w.transaction == 0 || w.transaction != transaction;

		transaction = w.transaction;
		b->key_of[i] = add_write(b, &w, (uint32_t)i);
		command = key_rules_number(b->plan->rules, &w);
		if (command != SIZE_MAX)
			b->command_counts[command]++;
		if (begins) {
			join_transaction(b, from, i);
			from = i;
		}
	}
	join_transaction(b, from, count);
}

/* Excludes keys whose state is uncertain. A write to an unknown database may have changed the key
 * of that name in any database, and a flush affects every key of its database. */
static void mark_uncertain_keys(struct builder *b)
{
	struct plan *p = b->plan;

	for (uint32_t i = 0; i < p->table.count; i++) {
		struct key_ref key = plan_key_ref(p, i);
		uint32_t same_name;

		if (p->keys[i].is_command || key.db == STREAM_DB_UNKNOWN)
			continue;
		same_name = b->has_unknown_db
				? key_table_find(&p->table, STREAM_DB_UNKNOWN, &key.name)
				: NO_KEY;
		if (same_name != NO_KEY) {
			p->keys[i].fixed = REASON_DATABASE;
			key_table_join(&p->table, same_name, i);
		} else if (b->all_flushed || (b->flushed[key.db / 8] >> key.db % 8 & 1)) {
			p->keys[i].fixed = REASON_FLUSHED;
		}
	}
}

/* --- groups ----------------------------------------------------------------------------------- */

struct ordering {
	uint32_t slot_last, last, root;
};

static int compare_ordering(const void *a, const void *b)
{
	const struct ordering *one = a, *other = b;

	if (one->slot_last != other->slot_last)
		return one->slot_last < other->slot_last ? -1 : 1;
	return one->last < other->last ? -1 : one->last > other->last;
}

/* Orders the groups by their last write, so that a queue comes after the data of its jobs. In a
 * cluster the groups of one slot stay together, since a transaction is limited to one slot. */
static void number_groups(struct builder *b, size_t writes)
{
	struct plan *p = b->plan;
	struct ordering *order = mem_alloc(p->table.count * sizeof(*order));
	uint32_t *slot_last = mem_alloc(((size_t)UINT16_MAX + 1) * sizeof(*slot_last));
	bool *seen = mem_alloc(p->table.count * sizeof(*seen));

	for (size_t i = writes; i-- > 0;) {
		uint32_t root = key_table_root(&p->table, b->key_of[i]);
		unsigned slot;

		if (seen[root])
			continue;
		seen[root] = true;
		slot = slot_of(b, root);
		if (slot_last[slot] == 0)
			slot_last[slot] = (uint32_t)i + 1;
		order[p->group_count++] = (struct ordering){slot_last[slot], (uint32_t)i, root};
	}
	qsort(order, p->group_count, sizeof(*order), compare_ordering);
	p->groups = mem_alloc(p->group_count * sizeof(*p->groups));
	for (uint32_t i = 0; i < p->group_count; i++) {
		p->keys[order[i].root].group = i;
		p->groups[i].last_write = order[i].last;
		p->groups[i].slot = (uint16_t)slot_of(b, order[i].root);
	}
	free(seen);
	free(slot_last);
	free(order);
}

static void count_members(struct builder *b, size_t writes)
{
	struct plan *p = b->plan;
	struct command_arg wire;

	for (uint32_t i = 0; i < p->table.count; i++) {
		struct plan_key *key = &p->keys[i];

		key->group = p->keys[key_table_root(&p->table, i)].group;
		key->rank = p->groups[key->group].key_count++;
		if (key->fixed == REASON_NONE && slot_of(b, i) != p->groups[key->group].slot)
			p->groups[key->group].reason = REASON_SLOTS;
	}
	for (size_t i = 0; i < writes && write_buffer_wire_at(p->buffer, i, &wire); i++) {
		struct plan_group *g = &p->groups[p->keys[b->key_of[i]].group];

		g->is_compound = ++g->write_count > 1 || (b->traits[i] & IS_COMPOUND);
		g->bytes += (uint32_t)wire.len;
		g->has_expiry |= (b->traits[i] & HAS_EXPIRY) != 0;
		g->has_fields |= (b->traits[i] & HAS_FIELDS) != 0;
		g->grows_string |= (b->traits[i] & GROWS_STRING) != 0;
	}
}

static void list_members(struct builder *b, size_t writes)
{
	struct plan *p = b->plan;
	uint32_t write_end = 0, key_end = 0;

	p->writes = mem_alloc(writes * sizeof(*p->writes));
	p->members = mem_alloc(p->table.count * sizeof(*p->members));
	for (size_t i = 0; i < p->group_count; i++) {
		write_end += p->groups[i].write_count;
		p->groups[i].first_write =
		    write_end; /* the next loop decrements this to the start */
		p->groups[i].first_key = key_end;
		key_end += p->groups[i].key_count;
	}
	for (size_t i = writes; i-- > 0;)
		p->writes[--p->groups[p->keys[b->key_of[i]].group].first_write] = (uint32_t)i;
	for (uint32_t i = 0; i < p->table.count; i++)
		p->members[p->groups[p->keys[i].group].first_key + p->keys[i].rank] = i;
}

/* Excludes a group if writes are missing, the group is too large, or an older server might apply
 * only part of it. */
static void check_group_limits(struct plan_group *g, const struct plan_options *options)
{
	if (options->has_gap)
		g->reason = REASON_GAP;
	else if (g->key_count > GROUP_KEYS_MAX || g->write_count > GROUP_WRITES_MAX ||
		 (g->write_count > 1 && g->bytes > GROUP_BYTES_MAX))
		g->reason = REASON_SIZE;
	else if (g->is_compound && options->target_is_older)
		g->reason = REASON_VERSION;
}

static void list_commands(struct plan *p, size_t *counts)
{
	size_t number = key_rules_count(p->rules);

	for (; p->command_count < PLAN_COMMANDS_MAX; p->command_count++) {
		size_t most = 0;

		for (size_t i = 1; i < number; i++)
			if (counts[i] > counts[most])
				most = i;
		if (counts[most] == 0)
			return;
		p->commands[p->command_count].name = key_rules_name(p->rules, most);
		p->commands[p->command_count].count = counts[most];
		counts[most] = 0;
	}
}

/* --- setup and cleanup ------------------------------------------------------------------------ */

struct plan *plan_new(const struct write_buffer *buffer, const struct key_rules *rules,
		      const struct plan_options *options)
{
	size_t writes = write_buffer_count(buffer);
	struct plan *p = mem_alloc(sizeof(*p));
	struct builder b = {
	    .plan = p,
	    .options = options,
	    .key_of = mem_alloc(writes * sizeof(*b.key_of)),
	    .traits = mem_alloc(writes),
	    .flushed = mem_alloc(STREAM_DB_MAX / 8 + 1),
	    .command_counts = mem_alloc(key_rules_count(rules) * sizeof(*b.command_counts)),
	};

	p->buffer = buffer;
	p->rules = rules;
	p->table = key_table_new();
	add_writes(&b, writes);
	mark_uncertain_keys(&b);
	number_groups(&b, writes);
	count_members(&b, writes);
	list_members(&b, writes);
	for (size_t i = 0; i < p->group_count; i++)
		check_group_limits(&p->groups[i], options);
	list_commands(p, b.command_counts);
	footprint_done(&b.footprint);
	free(b.command_counts);
	free(b.flushed);
	free(b.traits);
	free(b.key_of);
	return p;
}

void plan_free(struct plan *p)
{
	if (!p)
		return;
	key_table_done(&p->table);
	free(p->keys);
	free(p->groups);
	free(p->writes);
	free(p->members);
	free(p->rows);
	free(p);
}

/* --- checks against the new master's changes -------------------------------------------------- */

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
    [REASON_UNDATED] = {"undated", "may expire late"},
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

/* --- conflict checks -------------------------------------------------------------------------- */

/* Checks one key for a conflict. A deletion on the new master is no conflict if the key would be
 * deleted or expired on the old master by now, too. */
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

/* --- listing ---------------------------------------------------------------------------------- */

static enum plan_reason reason_of(const struct plan_key *key, const struct plan_group *g,
				  enum plan_action action)
{
	if (action != PLAN_LEAVE)
		return action != PLAN_SAME && key->is_undated ? REASON_UNDATED : REASON_NONE;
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
				 .reason = reason_of(key, g, action),
				 .writes = key->writes,
				 .last_write = key->last_write};
}

struct plan_row plan_row_at(const struct plan *p, size_t row)
{
	return row_of(p, p->rows[row]);
}

enum row_rank { RANK_SKIPPED, RANK_WARNED, RANK_OTHER, ROW_RANKS };

static enum row_rank rank_of(const struct plan_row *row)
{
	if (row->action == PLAN_LEAVE)
		return RANK_SKIPPED;
	return row->reason != REASON_NONE ? RANK_WARNED : RANK_OTHER;
}

static void add_rows(struct plan *p, enum row_rank rank)
{
	for (uint32_t i = 0; i < p->table.count; i++) {
		struct plan_row row = row_of(p, i);

		if (!p->keys[i].is_listed || rank_of(&row) != rank)
			continue;
		p->rows[p->row_count++] = i;
		p->totals.keys[row.action]++;
		p->totals.left_keys[row.reason] += row.action == PLAN_LEAVE;
		p->totals.undated_keys += row.action == PLAN_GIVE && row.reason == REASON_UNDATED;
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
	for (enum row_rank rank = 0; rank < ROW_RANKS; rank++)
		add_rows(p, rank);
}
