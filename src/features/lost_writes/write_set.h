/* The writes that one old master accepted after it was replaced: its replication stream from the
 * point of divergence on (divergence.h). */
#ifndef LOST_WRITES_WRITE_SET_H
#define LOST_WRITES_WRITE_SET_H

#include "base/buf.h"
#include "analysis/lost_writes/divergence.h"
#include "model/lost_writes/lost_writes_facts.h"
#include "features/lost_writes/write_buffer.h"

#define CONTROL_SOCKET_NAME_BYTES 40
#define STREAM_STOPPED_TEXT       "an operator has stopped the stream"
#define SERVICE_COMMAND_BYTES     WITH_ADDRESSES(1, 1200)

struct app;
struct conflict_tracker;
struct write_store;
struct old_stream;
struct given_check;

struct write_set {
	struct app *app;
	struct write_store *store;
	uint32_t id;
	struct divergence divergence; /* where the old and the new master diverged */
	char name[NAME_BYTES];        /* the group's name; for a shard, its old master's address */
	/* The masters' addresses when this write set was created. */
	struct endpoint old_master, new_master;
	/* The lost writes; NULL if they were wiped, or were never stored in this process. */
	struct write_buffer *buffer;
	/* Tracks the keys that the new master changes, as long as the writes are stored. */
	struct conflict_tracker *tracker;
	/* The control socket of another redoubt process that stores the writes (peer_writes.h), or
	 * "". */
	char socket_name[CONTROL_SOCKET_NAME_BYTES];
	/* The command that reaches that process if it is a service (service_command.h), or "". */
	char service_command[SERVICE_COMMAND_BYTES];
	/* Last polling round in which the process at `socket_name` reported the writes. */
	uint32_t peer_round;
	/* Last polling round in which a process other than the one at `socket_name` reported the
	 * writes. */
	uint32_t other_peer_round;
	/* Another redoubt has the old master's stream (LOST_WRITES_ELSEWHERE): when a server last listed it. 0: none has. */
	int64_t keeper_seen_ms;
	bool lacks_only_end;    /* no missing write precedes a stored one */
	bool has_client_writes; /* the stream has more than heartbeats, expiry and eviction */
	int64_t counted_offset; /* of the old master's last poll in that stream */
	int64_t idle_offset;    /* the same, if polls rule out writes since diverging; else 0 */
	bool was_busy;          /* clients were writing at that poll */
	size_t deletions;       /* how many of the first writes may be expiry or eviction */
	size_t probe_writes;    /* how many of the first writes are those of a write probe */
	/* At its last poll, the old master had keys that expire, or had evicted some. */
	bool old_deletes_by_itself;
	/* Notices a give-back by another redoubt; NULL before the first sign of one. */
	struct given_check *given_check;
	size_t own_transactions; /* that this process has sent to give the writes back */
	struct kept_facts facts;
	/* Arrival times of the first and the last write; 0: no writes. */
	int64_t first_wall_ms, last_wall_ms;
	/* Reader of the old master's replication stream; NULL if this process never read it. */
	struct old_stream *stream;
	/* Time since which the old master has not been seen as a master; 0: it is still a
	 * master. */
	int64_t away_ms;
	/* The facts that were last reported to the model. */
	struct kept_facts reported;
	bool is_reported;
	int64_t reported_ms;
	/* Deadline for the operator's decision, at which the writes are wiped; 0: not set yet. */
	int64_t decide_by_ms;
	bool
	    may_read; /* false once the operator has stopped its streams, or if nobody permitted them */
	bool busy; /* the writes are being given back or saved, and must not be changed */
};

/* Creates a write set from the writes that were read in advance (prefetch.h), and continues to read
 * the old master's replication stream. */
struct write_set *write_set_new(struct app *app, struct write_store *store, uint32_t id,
				const struct divergence *p);
/* Creates a write set that opens no stream, for an old master that another redoubt reads. */
struct write_set *write_set_new_elsewhere(struct app *app, struct write_store *store, uint32_t id,
					  const struct divergence *p);
/* Creates a write set for lost writes that this process does not store. The set holds only the
 * status that another process or an earlier session reported. */
struct write_set *write_set_new_remote(struct app *app, struct write_store *store, uint32_t id,
				       const struct kept_facts *facts);
/* Wipes the writes from memory and frees the write set, without notifying the model. */
void write_set_free(struct write_set *s);
/* Resumes reading the old master's writes after they seemed complete. This is needed if the old
 * master was only unreachable, and accepts writes again. */
void write_set_reopen(struct write_set *s);
/* Closes both streams. The writes that were read stay. */
void write_set_stop(struct write_set *s);
/* Continues them, as far as the backlogs allow. */
void write_set_resume(struct write_set *s);
/* Notes what the old master's latest poll shows about client writes. */
void write_set_note_last_poll(struct write_set *s);
/* Reconnects the old master's replication stream if it broke, and closes it once it is complete.
 * Wipes the writes if no operator has decided on them in time. */
void write_set_tick(struct write_set *s, int64_t now_ms);
/* Sets the state of the lost writes, and closes the old master's stream. `left` is the number of
 * writes that were neither given back nor saved. Wipes the writes if they need no further
 * decision. */
void write_set_change_state(struct write_set *s, enum lost_writes_state state, int64_t left,
			    const char *why);
/* True if the write set should be reported to the model. False while no write of the old master has
 * been seen, because that master may never accept one. */
bool write_set_is_reportable(const struct write_set *s);
/* True if the lost writes are stored in this process and await an operator's decision. */
bool write_set_is_undecided(const struct write_set *s);
/* True if a write is missing that precedes a stored one. */
bool write_set_has_gap(const struct write_set *s);
/* True if they await the decision in the process at s->socket_name. */
bool write_set_is_kept_by_peer(const struct write_set *s);
/* True if writes are stored here, and all are those of a write probe. */
bool write_set_has_only_probes(const struct write_set *s);
/* Wipes the writes, and marks them as permanently lost. */
void write_set_discard(struct write_set *s, const char *why);

#endif
