/* Sorts lost writes into key groups, and decides for each group whether it can be given back.
 *
 * Keys that occur in one command or one transaction belong to one group. A group is applied whole,
 * in one transaction, or is left to the operator. Its writes give the old master's result only if
 * none of its keys has changed on the new master. */
#ifndef LOST_WRITES_PLAN_H
#define LOST_WRITES_PLAN_H

#include "lost_writes/key_changes.h"
#include "lost_writes/key_table.h"

/* Limits of one group: a transaction blocks the server, and each WATCH takes time proportional to
 * the keys already watched. */
#define GROUP_WRITES_MAX 200000
#define GROUP_KEYS_MAX   20000
#define GROUP_BYTES_MAX  ((size_t)64 * 1024 * 1024)

enum plan_action {
	PLAN_GIVE,
	PLAN_LEAVE,
	PLAN_GIVEN,
	PLAN_SAME, /* absent on both masters */
	PLAN_ACTIONS,
};

/* Why a key is left to the operator. plan_reason_text describes each reason. */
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
	PLAN_REASONS,
};

/* A key, or a command without keys. Its name is in plan.table, at the same index. */
struct plan_key {
	uint32_t group, rank; /* rank: its position among the keys of the group */
	uint32_t writes, last_write;
	int64_t gone_ms; /* when it is gone at the old master; INT64_MAX: unknown */
	/* enum plan_reason: `fixed` follows from the writes alone, `reason` from the last check. */
	uint8_t fixed, reason;
	bool is_command, is_listed; /* an argument that may not be a key is not listed */
	bool is_shared;             /* a command uses it together with another key */
	bool needs_base;            /* its result depends on its value before the failover */
	bool is_same;
};

struct plan_group {
	uint32_t first_write, write_count; /* range in plan.writes */
	uint32_t first_key, key_count;     /* range in plan.members */
	uint32_t last_write;
	uint32_t bytes;
	uint16_t slot;
	uint8_t action, reason; /* reason: applies to all keys of the group, and is final */
	bool has_expiry, has_fields, grows_string;
	bool is_compound; /* needs several commands, so it could fail half-way */
};

struct plan_options {
	unsigned (*slot_of)(const char *key, size_t len); /* NULL unless it is a cluster */
	bool has_gap;
	/* The new master may not know every option that the old one accepted. */
	bool target_is_older;
};

struct plan_totals {
	size_t writes[PLAN_ACTIONS], keys[PLAN_ACTIONS];
	size_t left_keys[PLAN_REASONS];
};

#define PLAN_COMMANDS_MAX 8

struct plan {
	const struct write_buffer *kept;
	const struct key_rules *rules;
	struct key_table table;
	struct plan_key *keys;
	size_t key_room;
	struct plan_group *groups; /* in the order in which they are to be applied */
	size_t group_count;
	uint32_t *writes, *members; /* indexes of writes and keys, by group */
	struct {
		const char *name;
		size_t count;
	} commands[PLAN_COMMANDS_MAX]; /* the most frequent commands */
	size_t command_count;
	/* Set by plan_summarize. */
	struct plan_totals totals;
	uint32_t *rows; /* indexes of the listed keys; those with PLAN_LEAVE come first */
	size_t row_count;
};

/* Takes time proportional to the number of writes, so call it in a thread. `kept` and `rules` must
 * outlive the result. */
struct plan *plan_new(const struct write_buffer *kept, const struct key_rules *rules,
		      const struct plan_options *options);
void plan_free(struct plan *p); /* accepts NULL */
/* Returns the key of a group's member. */
struct key_ref plan_member(const struct plan *p, const struct plan_group *g, size_t rank);

/* Sets the group's action according to the new master's changes. is_current is true if `changes`
 * has no gap up to now_ms, which is on the server's clock. */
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

/* Return the names used in output for scripts, and a description to print after a key's name. */
const char *plan_action_name(enum plan_action action);
const char *plan_reason_name(enum plan_reason reason);
const char *plan_reason_text(enum plan_reason reason);

#endif
