/* The state that give_back*.c share: the connection to the new master, and the running batch. */
#ifndef LOST_WRITES_GIVE_BACK_PRIVATE_H
#define LOST_WRITES_GIVE_BACK_PRIVATE_H

#include "base/background_job.h"
#include "lost_writes/conflict_tracker.h"
#include "lost_writes/give_back.h"
#include "lost_writes/rewrite.h"
#include "net/link.h"

#define GIVE_TIMEOUT_MS 5000 /* the connection is reset after this long without a reply */

#define GIVE_HORIZON_MS                                                                            \
	15000 /* a transaction runs within this time after its checks, or not at all */

/* The purpose of a command. The reply carries it back, together with the index of a batch entry. */
enum give_request {
	PIECE_INFO,
	PIECE_OTHER,  /* belongs to no entry; only an error matters */
	PIECE_WATCH,  /* SELECT, WATCH and EXISTS */
	PIECE_LIMIT,  /* BITFIELD */
	PIECE_TTL,    /* PTTL */
	PIECE_FIELD,  /* HPEXPIRETIME */
	PIECE_LENGTH, /* HLEN */
	PIECE_SCAN,   /* HSCAN */
	PIECE_QUEUED,
	PIECE_EXEC,
	PIECE_COUNT,
};

/* A key group in a batch. */
struct batch_entry {
	struct plan_group *group;
	struct rewrite *rewrite;
	size_t commands; /* number of its commands in the transaction */
	bool has_failed; /* one of these commands returned an error */
	/* The queries for base fields (give_back_probe.c). */
	uint8_t *hashes; /* flags for each key, indexed by its rank */
	size_t fields_heard, next_hash;
	int64_t hash_length;
	bool has_expiring_field;
};

/* The key groups that are checked together, and applied in one transaction. */
struct give_batch {
	struct batch_entry *entries;
	size_t count, room;
	size_t end; /* index of the group after the last one */
	struct buf marker;
	bool is_sending;
	size_t next_entry; /* the next entry to send */
	size_t *owners;    /* the entry of each command in the transaction, or SIZE_MAX */
	size_t owner_count, owner_room;
	char error[160]; /* the first error that ends the give-back */
};

struct give_back_work {
	struct resolver *resolver;
	struct link *link;
	uint32_t node_id; /* the new master */
	int db;           /* the database selected on the connection */
	size_t in_flight, slice_bytes;
	struct buf wire;
	int64_t lost_ms; /* when the connection was lost; 0: it is up */
	/* The follower must reach this stream position before the work continues. */
	char replid[ID_BYTES];
	int64_t offset, waits_since_ms; /* waits_since_ms is 0 unless the work is waiting */
	/* Properties of the new master, from its INFO. */
	struct plan_options options;
	struct rewrite_target target;
	int64_t clock_ahead_ms; /* its clock minus our monotonic clock */
	/* Planning. */
	const struct write_buffer *kept;
	const struct key_rules *rules;
	struct plan *draft;
	size_t checked; /* number of groups of the draft checked so far */
	ev_timer check_more;
	/* Applying. */
	size_t next_group, batch_limit;
	int aborts, losses; /* consecutive aborted transactions, and lost connections */
	struct give_batch batch;
	struct background_job *job;
	int save_error;
};

/* give_back.c */
struct write_set *give_set(const struct give_back *g); /* NULL if the set is gone */
struct conflict_tracker *give_conflict_tracker(const struct give_back *g);
int64_t give_server_now_ms(const struct give_back *g);
void give_end(struct give_back *g, enum give_stage stage, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
/* Sends one command with binary-safe arguments. A lost connection is reported later. */
void give_send(struct give_back *g, enum give_request piece, size_t entry, size_t argc,
	       const struct command_arg *argv);
/* Resets the connection, which discards an open transaction. A running give-back continues on a new
 * connection. */
void give_disconnect(struct give_back *g);
void give_select(struct give_back *g, enum give_request piece, size_t entry, int db);

/* give_back_plan.c: everything before GIVE_PLANNED. */
void give_plan_begin(struct give_back *g);
/* Parses the new master's INFO. */
void give_plan_parse_info(struct give_back *g, const char *info);
/* Builds the plan once the follower has caught up, or has failed to for the reason `trouble`. */
void give_plan_build(struct give_back *g, const char *trouble);
void give_plan_free(struct give_back *g);

/* give_back_batch.c: iterates over the key groups, to apply them or to check them for a file. */
void give_batch_next(struct give_back *g);
void give_batch_reply(struct give_back *g, enum give_request piece, size_t entry,
		      const struct reply *reply);
void give_batch_commit(struct give_back *g); /* call once the follower has caught up */
void give_batch_clear(struct give_batch *b);

/* give_back_probe.c: queries the properties of a batch's keys that the stream does not show. */
void give_probe_send(struct give_back *g, size_t entry);
void give_probe_reply(struct give_back *g, enum give_request piece, struct batch_entry *e,
		      const struct reply *reply);

/* give_back_save.c */
void give_save_begin(struct give_back *g);

#endif
