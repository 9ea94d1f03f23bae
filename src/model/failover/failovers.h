/* Every failover seen, as a time line: what happened when, by whose word, and how it ended. Kept by
 * the model from the events and replies that it applies, so a recording gives the same.
 *
 * With Sentinels a record is one attempt of one leader: of two that try at once each has its own, and
 * what led to it (last reply, sdown, odown) is in both. struct failover in a group is made from the
 * group's records (failovers.c, show_in_group) and written nowhere else.
 *
 * A record is opened when somebody acts; what led to it is looked up in the log. In a cluster the new master's own line
 * opens it, and claim_echo keeps who listed it before that. */
#ifndef FAILOVER_FAILOVERS_H
#define FAILOVER_FAILOVERS_H

#include "model/model.h"

#define FAILOVERS_MAX          256 /* of the fleet; the oldest go first */
#define FAILOVER_REPLICAS_MAX  32  /* further ones are counted, not timed */
#define FAILOVER_OPERATOR_BYTES 96

/* X(id, name, help): the steps of a failover, in their usual order. */
#define FAILOVER_STEPS(X)                                                                          \
	X(STEP_LAST_REPLY, "last reply", "the old master's last good answer to redoubt")            \
	X(STEP_LOST, "master lost", "redoubt lost the old master")                                  \
	X(STEP_SDOWN, "sdown", "the first Sentinel (cluster node) reports it down")                  \
	X(STEP_ODOWN, "odown", "the quorum (the cluster's majority) agrees")                        \
	X(STEP_TRY, "started", "a Sentinel or an operator starts the failover")                    \
	X(STEP_ELECTED, "elected", "that Sentinel leads it")                                        \
	X(STEP_SELECTED, "replica selected", "the replica that it will promote")                   \
	X(STEP_PROMOTING, "promoting", "the promotion was sent to the replica")                                      \
	X(STEP_ROLE_MASTER, "writable", "the new master's first reply as master")                  \
	X(STEP_PROMOTED, "promoted", "the leader saw it")                                           \
	X(STEP_SWITCHED, "announced", "the first Sentinel (node) has the new master")              \
	X(STEP_SWITCHED_ALL, "all agree", "all that are up have the new master")                   \
	X(STEP_RECONFIGURED, "reconfigured", "the last replica replicates from it")                        \
	X(STEP_ENDED, "ended", "the leader is done; without Sentinels: all are reconfigured and agree")       \
	X(STEP_ENDPOINT, "endpoint followed", "all client endpoints lead to the new master")       \
	X(STEP_ABORTED, "given up", "the leader gave up, or there is nothing left to wait for")

enum failover_step {
#define X(id, name, help) id,
	FAILOVER_STEPS(X)
#undef X
	STEP_COUNT
};

enum failover_cause {
	CAUSE_UNKNOWN,
	CAUSE_CRASH,   /* the old master was lost, or held for down */
	CAUSE_MANUAL,  /* somebody asked for it */
	CAUSE_REDOUBT, /* our own action did */
};

/* X(id, name in JSON, text). Why a failover ended otherwise than it should. The messages of its leader come first. */
#define ABORT_CAUSES(X)                                                                             \
	X(ABORT_NONE, "", "")                                                                       \
	X(ABORT_NOT_ELECTED, "-failover-abort-not-elected",                                         \
	  "no majority of Sentinels elected this leader")                                           \
	X(ABORT_NO_GOOD_SLAVE, "-failover-abort-no-good-slave", "no replica can be promoted")       \
	X(ABORT_SLAVE_TIMEOUT, "-failover-abort-slave-timeout",                                     \
	  "the chosen replica was not promoted in time")                                            \
	X(ABORT_MASTER_TIMEOUT, "-failover-abort-master-timeout", "the master did not answer in time") \
	X(ABORT_END_FOR_TIMEOUT, "+failover-end-for-timeout",                                       \
	  "not all replicas were reconfigured within failover-timeout")                                      \
	X(ABORT_SUPERSEDED, "superseded", "another Sentinel's failover came first")                 \
	X(ABORT_ELECTION_LOST, "election-lost", "no majority of masters voted for this replica")    \
	X(ABORT_CAME_BACK, "came-back", "the old master came back before a replica was promoted")      \
	X(ABORT_NO_PROMOTION, "no-promotion", "no replica was promoted")                               \
	X(ABORT_NOT_FOLLOWED, "not-followed", "not all nodes were reconfigured in time")                     \
	X(ABORT_OUT_OF_SIGHT, "out-of-sight", "its leader went silent or stopped: the end was not seen") \
	X(ABORT_REFUSED, "refused", "the server refused the command")                               \
	X(ABORT_FAILED, "failed", "the command had no effect")                                      \
	X(ABORT_UNKNOWN, "unknown", "the effect of the command is not known")                       \
	X(ABORT_OTHER, "other", "for an unknown reason")

enum abort_cause {
#define X(id, name, text) id,
	ABORT_CAUSES(X)
#undef X
};

/* A member of the group but the old master: how it was before, and when it followed. */
struct failover_replica {
	uint32_t node_id;
	char addr[ENDPOINT_TEXT_BYTES];
	int64_t offset, lag_bytes; /* before; FACT_UNKNOWN */
	int8_t link_up;            /* before, to its master by its own word: 0, 1; -1 not known */
	bool reachable;            /* before, from here */
	int64_t sent_ms, done_ms;  /* told of the new master; linked to it. 0: not seen */
};

/* A Sentinel (cluster node, member of a plain set): when it first said what. 0: never */
struct failover_observer {
	uint32_t node_id;
	int64_t sdown_ms, odown_ms, voted_ms, switched_ms;
};

/* Who started one by hand, past this redoubt. It is asked for once, as soon as the failover is seen: the
 * command is the client's last one only until it sends another, and many leave at once. */
enum starter_state {
	STARTER_NONE,    /* nobody is asked: a crash, our own, or too long ago */
	STARTER_SOUGHT,
	STARTER_FOUND,
	STARTER_GONE,    /* no client there has such a command as its last */
	STARTER_REFUSED, /* our user may not ask */
	STARTER_CROWDED, /* not asked: more than STARTER_CLIENTS_MAX clients */
	STARTER_SILENT,  /* no answer, or nobody to ask */
};
#define STARTER_CLIENTS_MAX 5000 /* of a data node: 20 ms of its time, and 1.6 MB */

struct failover_starter {
	enum starter_state state;
	enum starter_state why;        /* SOUGHT: nobody is found so far */
	int64_t sought_ms;             /* since then */
	unsigned answered;             /* bits: of the places where it is asked */
	char at[ENDPOINT_TEXT_BYTES];  /* where it is a client, or could not be asked */
	struct starter_facts client;   /* FOUND */
	int64_t others;                /* clients that may as well have done it */
};

/* Whether the client endpoints have followed a failover. Key frames store the numbers. */
enum endpoint_follow { FOLLOW_UNWATCHED, FOLLOW_PENDING, FOLLOW_DONE };

/* The fault of the old master, for a failover with CAUSE_CRASH. */
enum old_fate {
	FATE_NONE, /* another cause */
	FATE_OPEN, /* not known until it answers again */
	FATE_CRASHED,
	FATE_HUNG,
	FATE_CUT_OFF,     /* from those that replaced it, not from redoubt */
	FATE_UNREACHABLE, /* from redoubt as well */
	FATE_LOCKED,      /* its password was changed */
	FATE_REFUSED,     /* it answered the Sentinels with errors */
	/* From server logs. Key frames store the numbers. */
	FATE_SHUT_DOWN,
	FATE_CRASH_REPORT,
	FATE_KILLED,
	FATE_SILENT,
	FATE_REPLICA, /* observed: it ran as a replica, which Sentinels count as down */
	FATE_COUNT
};

/* How redoubt knows of a failover. Key frames store the numbers. */
enum failover_origin {
	FAILOVER_OBSERVED,
	FAILOVER_LOGGED,
	FAILOVER_INFERRED,        /* from the servers' state at the start, or after a gap */
	FAILOVER_INFERRED_BEFORE, /* the same, but it happened before the recorded time */
	FAILOVER_INFERRED_AFTER,
};

struct failover_record {
	uint32_t id;              /* of this run (recording), from 1 */
	uint32_t deployment_id, group_id;
	enum deployment_kind kind;
	char name[NAME_BYTES];    /* the master's name; without Sentinels the old master's address */
	enum failover_cause cause;
	enum failover_origin origin;
	int64_t gap_ms;           /* the start of the gap (contact.h) that hid its promotion or end; 0: none */
	enum old_fate logged_fate; /* FATE_NONE: the old_ members decide */
	char operator_name[FAILOVER_OPERATOR_BYTES]; /* of CAUSE_REDOUBT; "" unknown */
	char manager[MANAGER_NAME_BYTES]; /* the deployment's failover manager; "": none was known */
	struct failover_starter starter; /* not of CAUSE_REDOUBT */
	int64_t epoch;            /* of the election; FACT_UNKNOWN */
	int64_t asked_digest;     /* listed_digest of the only Sentinel that can lead it; 0: any */
	uint32_t leader_id;       /* Sentinel node; 0 unknown */
	uint32_t old_master_id;
	uint32_t new_master_id;   /* whom it promotes: from STEP_SELECTED on */
	char leader[ENDPOINT_TEXT_BYTES]; /* these as they were called: nodes may leave; "" unknown */
	char old_master[ENDPOINT_TEXT_BYTES], new_master[ENDPOINT_TEXT_BYTES];
	int64_t old_offset;       /* the old master's, last known */
	enum failover_phase phase; /* with Sentinels */
	int64_t phase_ms;
	int64_t step_ms[STEP_COUNT];      /* first word of it; monotonic; 0: not seen */
	int64_t step_last_ms[STEP_COUNT]; /* latest other word of it: the spread */
	uint16_t step_sources[STEP_COUNT]; /* who said so; at most FAILOVER_OBSERVERS_MAX are told apart */
	int64_t wall_ms;          /* of its first step */
	struct failover_replica *replicas; /* owned */
	size_t replica_count;
	size_t replica_total;     /* with those that are not timed */
	int64_t waited_ms;        /* of our own move, by its closing line: writes waited so long; FACT_UNKNOWN */
	int64_t served_ms;        /* the new master refused writes at first, and took them then; 0: it did not */
	int64_t demoted_ms;       /* the old master's first reply that says replica; until then it took writes.
				   * Not before the new one says master */
	bool old_lived;           /* the old master's process went on: it hung, or was cut off */
	bool old_died;            /* nobody listened at its port, or another process answers there */
	bool old_locked;          /* it refused redoubt's password before it was replaced */
	bool old_refused;         /* it answered the Sentinels' PING with errors */
	bool old_was_replica;     /* it had the replica role when the Sentinels flagged it */
	bool old_heard;           /* it answered redoubt promptly when the failover began */
	bool old_unreachable;     /* redoubt could not connect to it */
	int64_t old_silent_ms;    /* since when it had answered none of the Sentinels that flagged it; 0: unknown */
	int64_t old_changes;      /* its rdb_changes_since_last_save, last known; FACT_UNKNOWN */
	int64_t old_changes_ms;   /* when it told that; 0: before the promotion */
	bool old_wrote;           /* clients changed keys there beside the new master: stray_bytes is more than the
				   * Sentinels' own messages */
	int64_t discarded_ms;     /* it became a replica, which threw these writes away; 0: not yet */
	int64_t missed_bytes;     /* the old master had surely taken these before it was lost, and the new one lacks them */
	bool missed_told;
	enum loss_verdict verdict; /* from analysis/replication/data_loss.h */
	bool loss_told;           /* an event has said so, or none is needed */
	int64_t stray_bytes;      /* written there since the promotion, which are lost; FACT_UNKNOWN */
	int64_t stray_changes;    /* of keys there, between polls after the promotion; 0 or FACT_UNKNOWN: none were counted */
	int64_t crash_bytes;      /* of a master that was lost: at most so much of its last writes the new one has
				   * not; FACT_UNKNOWN */
	int64_t final_bytes;      /* how far the replaced process, once a replica, was beyond the promotion; FACT_UNKNOWN */
	int64_t replicated_ms;    /* the new master has all that the lost one had accepted by then; 0: not known */
	bool old_closed;          /* the lost master's connection was closed, so it accepted nothing later */
	/* By --probe, as clients felt it (model/probe/probe.h). 0 and FACT_UNKNOWN: not seen */
	bool client_probed;       /* it was on: without a failed write none failed */
	int64_t client_failed_ms; /* the first write that failed was begun */
	int64_t client_good_ms;   /* first one acknowledged after the last that failed; 0: none yet */
	int64_t client_failed;    /* writes */
	int64_t client_lost;      /* acknowledged, and not on the new master */
	enum endpoint_follow endpoints;
	char busy_with[COMMAND_NAME_BYTES]; /* the command that kept the old master from answering; "": none is known */
	int64_t busy_ms;
	struct failover_observer *observers; /* owned */
	size_t observer_count;
	enum abort_cause abort_cause;
	char abort_reason[48];    /* its name */
	uint64_t first_seq, last_seq; /* of its events; 0 none */
	bool over;
	int64_t over_ms;          /* when; late words of an ended one are still taken for a while */
};

/* Newest last; borrowed until the next model_apply. */
size_t model_failover_count(const struct model *m);
const struct failover_record *model_failover_at(const struct model *m, size_t index);
/* A cluster's failover that is running is known to be agreed on only when that node names the new master. */
bool failover_waits_for(const struct model *m, const struct node *n);
/* The nodes whose clients are still to be asked about: none, one or two. */
#define STARTER_PLACES 2
size_t failover_starter_places(const struct model *m, const struct failover_record *f,
			       uint32_t ids[STARTER_PLACES]);
#define FAILOVER_STARTER_BYTES WITH_ADDRESSES(1, 320)
/* "10.0.0.9:51234, name anna, user ops"; "" while it is not known. */
void failover_starter_name(const struct failover_record *f, char *out, size_t size);
/* "started by ...", or why that is not known; "" where nobody was asked. */
void failover_starter_text(const struct failover_record *f, char *out, size_t size);
const char *failover_starter_state_name(enum starter_state s); /* none sought found gone ... */
/* Writes "the old master was busy for 9.0 s with KEYS". False: no such command is known. */
bool failover_busy_text(const struct failover_record *f, char *out, size_t size);
/* The last stop of that master has a known command: load.h. */
void failovers_note_stop(struct model *m, const struct node *n);
const char *failover_step_name(enum failover_step s);
/* A record's step in its kind's own words: what was asked for and nobody has begun has not started, and what
 * nobody knows the end of was not given up. */
const char *failover_step_words(const struct failover_record *f, enum failover_step s);
bool failover_end_is_unknown(const struct failover_record *f);
bool failover_is_inferred(const struct failover_record *f);
/* True if redoubt knew the group before the failover, and follows its servers through it. */
bool failover_is_tracked(const struct failover_record *f);
const char *failover_cause_name(enum failover_cause c); /* unknown crash manual redoubt */
enum old_fate failover_old_fate(const struct failover_record *f);
const char *old_fate_name(enum old_fate fate); /* "" down crash hang partition password refused */
const char *old_fate_text(enum old_fate fate); /* "the old master crashed or was stopped" */
/* The cause for people: its name, or that of the old master's fate. */
const char *failover_cause_words(const struct failover_record *f);
/* True if an operator started it while the old master was up. */
bool failover_is_switchover(const struct failover_record *f);
/* True if this is the attempt of a Sentinel that tried while another one was elected: no failover of its own. */
bool failover_lost_race(const struct model *m, const struct failover_record *f);
/* True if `f` is such an attempt, and `winner` the failover that took place. */
bool failover_lost_to(const struct failover_record *f, const struct failover_record *winner);
/* Returns the first sign that there is a new master; 0: there is none. */
int64_t failover_replaced_ms(const struct failover_record *f);
/* True if the old master's writes were thrown away, and no keeper (lost_writes.h) knows of them. */
bool failover_discarded(const struct model *m, const struct failover_record *f);
#define FAILOVER_LOSS_BYTES 48
/* Writes "up to 5.6 kB of writes"; "at least" if the old master's last poll gave the size; or only "writes". */
char *failover_discarded_words(const struct failover_record *f, char out[static FAILOVER_LOSS_BYTES]);
/* First moment, and the last one known so far. */
int64_t failover_begin_ms(const struct failover_record *f);
bool failover_is_of(const struct failover_record *f, const struct group *g);
int64_t failover_end_ms(const struct failover_record *f);
/* False if that time of the record is 0, or a gap has distorted its distance from the first step. */
bool failover_time_is_known(const struct failover_record *f, int64_t at_ms);
/* The steps that were seen, in the order of time; those of one moment in their usual order. Returns how
 * many. */
size_t failover_steps_in_order(const struct failover_record *f, enum failover_step out[STEP_COUNT]);
/* Between its first and its last source; 0 with a single one. */
int64_t failover_spread_ms(const struct failover_record *f, enum failover_step s);
/* Without a writable master. Of our own move that is how long writes waited (waited_ms). Else from the last good
 * reply of the old one to the first of the new one that says master; FACT_UNKNOWN while either is missing.
 * SENTINEL FAILOVER leaves the old master writable: 0 as soon as it is seen to take writes beside the new one, which are
 * lost. Until then it may hold them back, as in another redoubt's planned move: FACT_UNKNOWN. */
int64_t failover_unwritable_ms(const struct failover_record *f);
/* Under Sentinels: it was replaced by hand, and was there all the time. */
bool failover_old_answered(const struct failover_record *f);
int64_t failover_unwritable_from_ms(const struct failover_record *f); /* where that begins; 0: not seen */
/* That is only the most that it can have been: the old master handed over between two of its answers. */
bool failover_unwritable_is_limit(const struct failover_record *f);
/* ...and writes may have waited for longer: a master that hands over holds them back first, and still answers as one. */
bool failover_may_have_waited(const struct failover_record *f);
/* For how long both took writes: from the new master's first word as one until the old one says
 * replica, or until now_ms; 0 if the old one held them back. FACT_UNKNOWN where that cannot be said: no promotion
 * seen, or the old master was lost (who comes back later is another story). */
int64_t failover_two_masters_ms(const struct failover_record *f, int64_t now_ms);
/* True if the old master crashed with writes of clients that had not reached the new one. */
bool failover_missed_writes(const struct failover_record *f);
/* Writes that are gone, at most; FACT_UNKNOWN unless the old master exited in sight, or showed its final offset. */
int64_t failover_lost_bytes(const struct failover_record *f);
enum abort_cause abort_cause_find(const char *name);
bool abort_cause_is_message(enum abort_cause c); /* its name is that of the leader's own one */
bool failover_leader_gave_up(const struct failover_record *f); /* as such a message says */
/* True if its Sentinel started it, and was not seen to win the election. */
bool failover_was_only_tried(const struct failover_record *f);
const char *abort_cause_text(enum abort_cause c); /* "no replica can be promoted" */
/* "ended, 127.0.0.1:6380 is master", "given up: no replica can be promoted", "running". */
void failover_outcome_text(const struct failover_record *f, char *out, size_t size);

#endif
