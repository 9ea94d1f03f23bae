/* The state that give_back*.c share: the connection to the new master, and the batch that is under way there. */
#ifndef APP_GIVE_BACK_PRIVATE_H
#define APP_GIVE_BACK_PRIVATE_H

#include "app/aside.h"
#include "app/follower.h"
#include "app/give_back.h"
#include "kept/rewrite.h"
#include "net/link.h"

#define GIVE_TIMEOUT_MS 5000 /* a connection without a reply for so long is reset */

#define GIVE_HORIZON_MS                                                                            \
	15000 /* a transaction runs within this time after its checks, or not at all */

/* The purpose of a command. It comes back with the reply, together with the index of a batch entry. */
enum give_piece {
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
	size_t commands; /* in the transaction */
	bool has_failed; /* one of them was refused when it ran */
	/* The queries for base fields (give_back_probe.c). */
	uint8_t *hashes; /* flags, by the rank of the key */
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
	size_t next_entry; /* to send */
	size_t *owners;    /* for each command of the transaction, its entry; SIZE_MAX: none */
	size_t owner_count, owner_room;
	char error[160]; /* the first error that ends the give-back */
};

struct give_back_work {
	struct resolver *resolver;
	struct link *link;
	uint32_t node_id; /* the new master */
	int db;           /* that is selected on the connection */
	size_t in_flight, slice_bytes;
	struct buf wire;
	int64_t lost_ms; /* when the connection was lost; 0: it is up */
	/* The follower has to reach this place of the stream before the work goes on. */
	char replid[ID_BYTES];
	int64_t offset, waits_since_ms; /* 0: it does not wait */
	/* The new master, by its INFO. */
	struct plan_options options;
	struct rewrite_target target;
	int64_t clock_ahead_ms; /* its clock minus our monotonic one */
	/* Planning. */
	const struct kept *kept;
	const struct key_rules *rules;
	struct plan *draft;
	size_t checked; /* groups of the draft */
	ev_timer check_more;
	/* Applying. */
	size_t next_group, batch_limit;
	int aborts, losses; /* in a row */
	struct give_batch batch;
	struct aside *aside;
	int save_error;
};

/* give_back.c */
struct kept_set *give_set(const struct give_back *g); /* NULL: it is gone */
struct follower *give_follower(const struct give_back *g);
int64_t give_server_now_ms(const struct give_back *g);
void give_end(struct give_back *g, enum give_stage stage, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
/* Sends one command, whose words may be any bytes. A lost connection is reported later. */
void give_send(struct give_back *g, enum give_piece piece, size_t entry, size_t argc,
	       const struct kept_word *argv);
/* Resets the connection, which discards an open transaction. A give-back that runs goes on over a new one. */
void give_disconnect(struct give_back *g);
void give_select(struct give_back *g, enum give_piece piece, size_t entry, int db);

/* give_back_plan.c: everything before GIVE_PLANNED. */
void give_plan_begin(struct give_back *g);
/* Takes the new master's INFO. */
void give_plan_describe(struct give_back *g, const char *info);
/* The follower has caught up; or it cannot, for that reason. */
void give_plan_build(struct give_back *g, const char *trouble);
void give_plan_free(struct give_back *g);

/* give_back_batch.c: goes through the groups, to apply them or to check them for a file. */
void give_batch_next(struct give_back *g);
void give_batch_reply(struct give_back *g, enum give_piece piece, size_t entry,
		      const struct reply *reply);
void give_batch_commit(struct give_back *g); /* the follower has caught up */
void give_batch_clear(struct give_batch *b);

/* give_back_probe.c: what the stream cannot tell about the keys of a batch. */
void give_probe_send(struct give_back *g, size_t entry);
void give_probe_reply(struct give_back *g, enum give_piece piece, struct batch_entry *e,
		      const struct reply *reply);

/* give_back_save.c */
void give_save_begin(struct give_back *g);

#endif
