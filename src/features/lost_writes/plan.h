/* Sorts lost writes into key groups, and decides for each group whether it can be given back.
 *
 * Keys that occur in one command or one transaction belong to one group. A group is applied whole,
 * in one transaction, or is left to the operator. Its writes give the old master's result only if
 * none of its keys has changed on the new master.
 *
 * No server records a command that had no effect, such as a DEL of a missing key. A group can undo
 * such a command, so the operator must choose to apply the plan.
 *
 * MULTI has no rollback, so a group that the new master might refuse half-way is not sent. */
#ifndef LOST_WRITES_PLAN_H
#define LOST_WRITES_PLAN_H

#include "features/lost_writes/key_changes.h"
#include "features/lost_writes/key_table.h"

/* Size limits of one key group, which is applied in one transaction. A transaction blocks the
 * server, and each WATCH takes time proportional to the number of keys already watched. */
#define GROUP_WRITES_MAX 200000
#define GROUP_KEYS_MAX   20000
#define GROUP_BYTES_MAX  ((size_t)64 * 1024 * 1024)

enum plan_action {
	PLAN_GIVE,
	PLAN_LEAVE,
	PLAN_GIVEN,
	PLAN_SAME, /* nothing to do: the key is absent on both masters */
	PLAN_ACTIONS,
};

/* Why a key's lost writes are not given back automatically. plan_reason_text describes each
 * reason. */
enum plan_reason {
	REASON_NONE,
	REASON_GAP,
	REASON_UNPROVEN,
	REASON_CHANGED,
	REASON_TIED,
	REASON_DATABASE,
	REASON_KEYS,
	REASON_COMMAND,
	REASON_FLUSHED,
	REASON_KEYLESS,
	REASON_SLOTS,
	REASON_SIZE,
	REASON_EXPIRY,
	REASON_VERSION,
	REASON_LIMIT,
	REASON_MOVED,
	REASON_REFUSED,
	REASON_DAMAGED,
	REASON_UNDATED, /* only a warning: the key is given back */
	PLAN_REASONS,
};

/* A key that the lost writes touch, or a command without keys. Its name is in plan.table, at the
 * same index. */
struct plan_key {
	/* `group` is an index into plan.groups. `rank` is the key's position in that group. */
	uint32_t group, rank;
	uint32_t writes, last_write;
	/* Time from which the key no longer exists on the old master: its expiry time, or 0 if it
	 * was deleted. INT64_MAX: unknown. */
	int64_t gone_ms;
	/* Why the key cannot be given back, as enum plan_reason. `fixed` follows from the lost
	 * writes alone. `reason` is the result of the last plan_check. */
	uint8_t fixed, reason;
	/* is_command: the entry is a command without keys. is_listed: the entry is shown to the
	 * operator; false for an argument that may not be a key. */
	bool is_command, is_listed;
	bool is_shared; /* a command uses this key together with another key */
	/* The key's final value depends on its value before the failover. */
	bool needs_base;
	bool is_same;
	bool is_undated; /* as the write that set its TTL */
};

struct plan_group {
	/* The group's writes, as a range in plan.writes. */
	uint32_t first_write, write_count;
	uint32_t first_key, key_count; /* the group's keys, as a range in plan.members */
	uint32_t last_write;
	uint32_t bytes;
	uint16_t slot;
	/* `action` is an enum plan_action. `reason` is an enum plan_reason that rules out the whole
	 * group for good, or REASON_NONE. */
	uint8_t action, reason;
	bool has_expiry, has_fields, grows_string;
	bool is_compound; /* the group needs several commands, so it could fail half-way */
};

struct plan_options {
	/* Returns a key's hash slot; NULL if the deployment is not a cluster. */
	unsigned (*slot_of)(const char *key, size_t len);
	bool has_gap; /* writes are missing before some of the stored ones */
	/* The new master runs an older version, so it may refuse options that the old master
	 * accepted. */
	bool target_is_older;
};

struct plan_totals {
	size_t writes[PLAN_ACTIONS], keys[PLAN_ACTIONS];
	size_t left_keys[PLAN_REASONS];
	size_t undated_keys; /* among those that can be given back */
};

#define PLAN_COMMANDS_MAX 8

struct plan {
	const struct write_buffer *buffer;
	const struct key_rules *rules;
	struct key_table table;
	struct plan_key *keys;
	size_t key_room;
	struct plan_group *groups; /* key groups, in the order in which they are applied */
	size_t group_count;
	/* Indexes of the writes in `buffer`, and of the keys in `keys`. Both are sorted by
	 * group. */
	uint32_t *writes, *members;
	struct {
		const char *name;
		size_t count;
	} commands[PLAN_COMMANDS_MAX]; /* the most frequent commands */
	size_t command_count;
	/* Numbers of writes and keys for each action. plan_summarize sets them, and `rows`. */
	struct plan_totals totals;
	/* Indexes in `keys` of the keys to show; the skipped ones come first, then the undated ones. */
	uint32_t *rows;
	size_t row_count;
};

/* Sorts the lost writes in `buffer` into groups that share keys. Takes time proportional to the
 * number of writes, so call it in a thread. `buffer` and `rules` must outlive the plan. */
struct plan *plan_new(const struct write_buffer *buffer, const struct key_rules *rules,
		      const struct plan_options *options);
void plan_free(struct plan *p); /* accepts NULL */
/* Returns the key at position `rank` in the key group g. */
struct key_ref plan_member(const struct plan *p, const struct plan_group *g, size_t rank);

/* Decides whether the key group can be given back, given the keys that the new master has changed,
 * and sets g->action. is_current is true if `changes` is complete up to now_ms. now_ms is on the
 * new master's clock. */
void plan_check(struct plan *p, struct plan_group *g, const struct key_changes *changes,
		bool is_current, int64_t now_ms);
void plan_leave(struct plan_group *g, enum plan_reason reason);
void plan_summarize(struct plan *p);

struct plan_row {
	struct key_ref key;
	bool is_command;
	enum plan_action action;
	enum plan_reason reason;
	size_t writes, last_write;
};
struct plan_row plan_row_at(const struct plan *p, size_t row);

/* Returns the action's name in output for scripts, such as "give-back". */
const char *plan_action_name(enum plan_action action);
/* Returns the reason's name in output for scripts, such as "changed". */
const char *plan_reason_name(enum plan_reason reason);
/* Returns a description of the reason, to print after a key's name. */
const char *plan_reason_text(enum plan_reason reason);

#endif
