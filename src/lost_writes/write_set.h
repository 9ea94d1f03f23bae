/* The writes that one old master accepted after it was replaced: its replication stream from the
 * point of divergence on (divergence.h). */
#ifndef LOST_WRITES_WRITE_SET_H
#define LOST_WRITES_WRITE_SET_H

#include "base/buf.h"
#include "lost_writes/divergence.h"
#include "lost_writes/lost_writes_facts.h"
#include "lost_writes/write_buffer.h"

#define CONTROL_SOCKET_NAME_BYTES 40

struct app;
struct conflict_tracker;
struct write_store;
struct old_stream;

struct write_set {
	struct app *app;
	struct write_store *keeper;
	uint32_t id;
	struct divergence parting;
	char name[NAME_BYTES]; /* the group's name; for a shard, its old master's address */
	struct endpoint old_master, new_master; /* addresses when the set was created */
	struct write_buffer *kept;              /* NULL if wiped, or never in this process */
	struct conflict_tracker *follower;      /* reads the new master while `kept` is set */
	/* The socket of another redoubt that has the writes (peer_writes.h), or "". */
	char door[CONTROL_SOCKET_NAME_BYTES];
	uint32_t heard_round; /* last polling round in which that redoubt reported them */
	uint32_t also_round;  /* last round in which a third redoubt reported them */
	struct kept_facts facts;
	int64_t first_wall_ms, last_wall_ms; /* arrival of the first and last write; 0: none */
	struct old_stream *stream;           /* NULL if this redoubt never read it */
	/* Since when the old master has not been seen as master; 0: it is master. */
	int64_t away_ms;
	/* The facts that were last reported to the model. */
	struct kept_facts told;
	bool is_told;
	int64_t told_ms;
	int64_t decide_by_ms; /* when undecided writes are wiped; 0: not set yet */
	bool busy;            /* being given back or saved; must not be changed */
};

/* Creates a set from the prefetched writes (prefetch.h), and continues to read the stream. */
struct write_set *write_set_new(struct app *app, struct write_store *keeper, uint32_t id,
				const struct divergence *p);
/* Creates a set that has only reported facts, and no writes in this process. */
struct write_set *write_set_new_remote(struct app *app, struct write_store *keeper, uint32_t id,
				       const struct kept_facts *facts);
void write_set_free(struct write_set *s); /* wipes the writes; reports nothing */
/* Reopens a set that seemed complete: the old master was only unreachable, and accepts writes
 * again. */
void write_set_reopen(struct write_set *s);
/* Reconnects a broken stream, closes a finished one, and wipes undecided writes that have
 * expired. */
void write_set_tick(struct write_set *s, int64_t now_ms);
/* Changes the state and closes the stream. `left` is the number of writes that were neither given
 * back nor saved. Wipes the writes if they need no further decision. */
void write_set_change_state(struct write_set *s, enum lost_writes_state state, int64_t left,
			    const char *why);
/* False while there is nothing to report: the old master may never accept a write. */
bool write_set_is_reportable(const struct write_set *s);
/* True if the writes are in this process and await a decision. */
bool write_set_is_undecided(const struct write_set *s);

#endif
