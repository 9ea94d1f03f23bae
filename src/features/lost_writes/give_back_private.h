/* The state that give_back*.c share: the connection to the new master, and the running batch. */
#ifndef LOST_WRITES_GIVE_BACK_PRIVATE_H
#define LOST_WRITES_GIVE_BACK_PRIVATE_H

#include "base/background_job.h"
#include "features/lost_writes/conflict_tracker.h"
#include "features/lost_writes/give_back.h"
#include "features/lost_writes/rewrite.h"
#include "io/net/link.h"

#define GIVE_TIMEOUT_MS 5000 /* the connection is reset after this long without a reply */

/* A transaction must run within this time after its keys were checked, or it is abandoned. */
#define GIVE_HORIZON_MS 15000

/* The kind of a command sent to the new master. Each reply is tagged with this kind, and with the
 * index of the batch entry that the command was sent for. */
enum give_request {
	GIVE_REQ_INFO,
	GIVE_REQ_OTHER,  /* a command for the batch as a whole; only an error reply matters */
	GIVE_REQ_WATCH,  /* SELECT, WATCH and EXISTS */
	GIVE_REQ_LIMIT,  /* BITFIELD, to test proto-max-bulk-len */
	GIVE_REQ_TTL,    /* PTTL */
	GIVE_REQ_FIELD,  /* HPEXPIRETIME */
	GIVE_REQ_LENGTH, /* HLEN */
	GIVE_REQ_SCAN,   /* HSCAN */
	GIVE_REQ_QUEUED,
	GIVE_REQ_EXEC,
	GIVE_REQ_COUNT,
};

/* The state of one key group (lost writes that share keys) while its batch is checked and
 * applied. */
struct batch_entry {
	struct plan_group *group;
	struct rewrite *rewrite;
	size_t commands; /* number of commands queued for this key group */
	bool has_failed; /* a command of this key group returned an error */
	/* State of the queries for the expiry of hash fields on the new master. */
	uint8_t *hashes; /* query flags for each key of the group, by plan_key.rank */
	size_t fields_received, next_hash;
	int64_t hash_length;
	bool has_expiring_field;
};

/* A batch of lost writes: the key groups that are checked together, and applied in one
 * transaction. */
struct give_batch {
	struct batch_entry *entries;
	size_t count, room;
	size_t end; /* index in plan.groups at which the next batch begins */
	struct buf marker;
	bool is_sending;
	size_t next_entry; /* index in `entries` of the next key group to send */
	/* For each command in the transaction, the index in `entries` of its key group. SIZE_MAX
	 * for SELECT and the marker commands, which belong to no group. */
	size_t *owners;
	size_t owner_count, owner_room;
	char error[160]; /* the first fatal error reply, or "" */
};

struct give_back_work {
	struct resolver *resolver;
	struct link *link;
	uint32_t node_id; /* node id of the new master */
	int db;           /* the database selected on the connection */
	size_t in_flight, slice_bytes;
	struct buf wire;
	int64_t lost_ms; /* when the connection was lost; 0: it is up */
	/* The new master's replication id and offset. The conflict tracker must read the stream up
	 * to that position before the give-back continues. */
	char replid[ID_BYTES];
	/* offset is the replication offset that the conflict tracker must reach. waits_since_ms is
	 * when the wait for it began; 0: not waiting. */
	int64_t offset, waits_since_ms;
	/* Properties of the new master, from its INFO. */
	struct plan_options options;
	struct rewrite_target target;
	int64_t clock_ahead_ms; /* the new master's clock minus redoubt's monotonic clock */
	/* State for building the plan. */
	const struct write_buffer *buffer;
	const struct key_rules *rules;
	struct plan *draft;
	/* Number of key groups in `draft` that were checked for conflicts. */
	size_t checked;
	ev_timer check_more;
	/* State for applying the plan. */
	size_t next_group, batch_limit;
	/* Numbers of aborted transactions in a row, and of lost connections in a row. */
	int aborts, disconnects;
	struct give_batch batch;
	struct background_job *job;
	int save_error;
};

/* Returns the lost writes that g gives back, or NULL if their write set was removed. */
struct write_set *give_set(const struct give_back *g);
struct conflict_tracker *give_conflict_tracker(const struct give_back *g);
int64_t give_server_now_ms(const struct give_back *g);
void give_end(struct give_back *g, enum give_stage stage, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
/* Fails with the number of writes that were given back before the event. */
void give_fail_midway(struct give_back *g, const char *event, const char *detail);
/* Records that the writes were saved or dismissed, apart from those that were given back. */
void give_settle_rest(struct give_back *g, enum lost_writes_state state);
/* Sends one command with binary-safe arguments to the new master. A lost connection is reported
 * later, not by this call. */
void give_send(struct give_back *g, enum give_request request, size_t entry, size_t argc,
	       const struct command_arg *argv);
/* Resets the connection, which discards an open transaction. A running give-back continues on a new
 * connection. */
void give_disconnect(struct give_back *g);
void give_select(struct give_back *g, enum give_request request, size_t entry, int db);

/* Starts the next batch of lost writes, or finishes if none is left. A batch is applied to the new
 * master, or only checked if the writes go to a file (give_back_batch.c). */
void give_batch_next(struct give_back *g);
void give_batch_reply(struct give_back *g, enum give_request request, size_t entry,
		      const struct reply *reply);
/* Sends the batch's transaction. Call it once the conflict tracker has caught up with the new
 * master. */
void give_batch_commit(struct give_back *g);
void give_batch_clear(struct give_batch *b);

/* Starts to save the lost writes to files (give_back_save.c). */
void give_save_begin(struct give_back *g);

/* Connects to the process that keeps the writes of s, and sets g->remote (give_back_remote.c). */
void give_remote_open(struct give_back *g, const struct write_set *s);
void give_remote_send(struct give_back *g, const char *request, const char *argument);
void give_remote_tick(struct give_back *g);
/* Adds the lines of that process's dialog. */
void give_remote_add_facts(const struct give_back *g, struct sheet *out);
void give_remote_free(struct give_back *g);

#endif
