/* The state of a switchover under Sentinels, shared by its source files. sentinel_switchover.h
 * describes the stages. The "leader" is the Sentinel that gets SENTINEL FAILOVER. */
#ifndef SWITCHOVER_SENTINEL_SWITCHOVER_PRIVATE_H
#define SWITCHOVER_SENTINEL_SWITCHOVER_PRIVATE_H

#include "analysis/failover/forecast.h"
#include "actions/switchover/sentinel_switchover.h"
#include "actions/switchover/steps.h"

enum sentinel_stage {
	SWITCH_CHOOSE,
	SWITCH_SEEN,
	SWITCH_CATCH_UP,
	SWITCH_TIMING,
	SWITCH_PAUSE,
	SWITCH_DRAIN,
	SWITCH_ARM,
	SWITCH_FAILOVER,
	SWITCH_READ_ONLY,
	SWITCH_PROMOTION,
	SWITCH_EXPIRE,   /* no replica was promoted: wait until the Sentinel aborts its failover */
	SWITCH_REASSIGN, /* the Sentinel that got SENTINEL FAILOVER is gone: ask another one */
	SWITCH_ANNOUNCE,
	SWITCH_STEP_DOWN,
	SWITCH_UNPAUSE,
	SWITCH_DISCONNECT,
	SWITCH_HOLD,   /* the old master refused to step down: wait for the Sentinels */
	SWITCH_ABORT,  /* the rollback runs (rollback.h) */
	SWITCH_REJOIN, /* the old master was parked: point it at the new one */
	SWITCH_REWRITE,
	SWITCH_CLEANUP, /* wait until every setting is restored; then report the abort, if any */
	SWITCH_DONE,
	SWITCH_STAGES,
	/* The remaining values are not stages. They identify commands that are sent in parallel to
	 * the stages, so that each reply reaches the right handler. */
	SWITCH_RESTORE_PRIORITY = SWITCH_STAGES,
	SWITCH_TIMEOUT,
	SWITCH_REPOINT,
	SWITCH_FENCE,
};

_Static_assert(SWITCH_STAGES <= STEPS_MAX, "each stage has a place in over_ms");

/* A temporary change of one replica's replica-priority. */
struct priority_change {
	uint32_t node_id;
	int64_t before, during;
	struct endpoint upstream; /* the replica's master when the change was planned */
	enum {
		PRIORITY_PLANNED,
		PRIORITY_CHANGING,
		PRIORITY_CHANGED,
		PRIORITY_RESTORING,
		/* The priority is restored. The next ROLE reply shows whether a Sentinel
		 * reconfigured the replica, and so saved the temporary value to its file. */
		PRIORITY_RESTORED,
		/* The replica's configuration file may have the temporary priority. The
		 * recovery rewrites it. */
		PRIORITY_STALE,
		PRIORITY_DONE,
	} state;
	int64_t since_ms, retry_ms;
};

#define SWITCH_CHANGES_MAX 7

/* The replica to promote, and the priority changes that make the Sentinel choose it. */
struct priority_plan {
	uint32_t id; /* node id of the replica to promote; 0: the Sentinel chooses */
	/* redoubt chose the replica, not the operator, so another one is acceptable. */
	bool is_automatic;
	size_t count;
	struct priority_change changes[SWITCH_CHANGES_MAX];
	int64_t restore_ms; /* when restoring the priorities began; 0: not yet */
	char refusal[120];
};

/* A temporary reduction of failover-timeout at the Sentinel that runs the failover. */
struct timeout_change {
	uint32_t sentinel_id;
	int64_t before, during;
	bool wanted;  /* the temporary timeout (`during`) still has to be sent */
	bool changed; /* the Sentinel's timeout may differ from the original (`before`) */
	bool pending; /* a SENTINEL SET failover-timeout has no reply yet */
	/* The last SENTINEL SET was the one that restores the original timeout. */
	bool is_restoring;
	bool refused;
	bool cannot_save; /* the Sentinel replied that it failed to write its configuration file */
	int64_t retry_ms;
};

#define SWITCH_LEADERS_MAX 16
/* A Sentinel that could be chosen to receive SENTINEL FAILOVER. */
struct leader_candidate {
	uint32_t id;
	bool is_known;
	/*
	 * Numbers of the Sentinel's clients: `querying` query its list of masters, and `subscribed`
	 * subscribe to its events.
	 */
	size_t querying, subscribed;
};

/* A replica that is not promoted, and must be pointed at the new master. */
struct other_replica {
	uint32_t id;
	/* Node id of the master in the last REPLICAOF sent to it; 0: none was sent. */
	uint32_t sent_master_id;
};

enum fence_state {
	FENCE_NONE,
	FENCE_PLANNED,
	FENCE_RAISING,
	FENCE_RAISED,
	FENCE_LOWERING,
	FENCE_LOWERED,
};

struct sentinel_switchover {
	struct steps run; /* state common to all switchovers */
	uint32_t sentinel_id;
	/* Node ids of the replicas that received all of the old master's writes during the
	 * pause. */
	uint32_t synced_ids[FORECAST_REPLICAS_MAX];
	size_t synced_count;
	/* When all nodes were first seen replicating from the new master; 0: not yet. */
	int64_t linked_ms;
	int64_t announced_ms; /* when a Sentinel first reported the promotion; 0: not yet */
	/* The Sentinel that runs the failover now lists the new master. */
	bool leader_switched;
	struct leader_candidate leaders[SWITCH_LEADERS_MAX];
	size_t leader_count;
	struct other_replica others[FORECAST_REPLICAS_MAX];
	size_t other_count;
	/* Planning succeeded: `target` is complete, and its replica can be promoted. */
	bool planned;
	struct priority_plan target;
	struct timeout_change timeout;
	int64_t requested_ms;      /* when SENTINEL FAILOVER was last answered, or timed out */
	bool saw_two_promoted;     /* two different replicas were seen promoted */
	bool failover_unconfirmed; /* SENTINEL FAILOVER had no reply, and may still run */
	/* The Sentinel that ran the failover is gone, and no other has taken over. */
	bool leader_is_gone;
	/* Node id of a Sentinel that got SENTINEL FAILOVER earlier and then hung. It may still
	 * resume its failover. 0: none. */
	uint32_t hung_id;
	int64_t reassigned_ms;
	bool is_overtaken; /* another failover began before the old master was fenced */
	bool in_doubt;     /* the switchover was aborted, but the master may still change */
	enum fence_state fence;
	/* min-replicas-to-write stays raised after an abort, because a Sentinel may still promote a
	 * replica. */
	const char *fence_obstacle; /* why the promised fence is impossible, or NULL */
	bool keeps_fence;
	bool was_parked; /* the last demotion was sent before the new master was identified */
	/* When a Sentinel last reported an outdated role (master) for a replica that may be
	 * promoted; 0: never. */
	int64_t outdated_ms;
};

/* --- sentinel_switchover.c --- */

/* True while writes must stay paused at the old master, because any write that it accepted now
 * would be lost. */
bool sentinel_switchover_holds_writes(const struct sentinel_switchover *s);
/* Writes the command of a stage. Returns false if the stage only waits, or has several commands. */
bool sentinel_switchover_command(const struct action *a, const struct model *m,
				 enum sentinel_stage stage, struct action_command *out);

/* --- sentinel_fence.c --- */
void sentinel_fence_describe(struct action *a, const struct model *m);
void sentinel_fence_describe_command(struct action *a, const struct model *m, bool is_restore);
/* Decides whether to fence the old master by raising its min-replicas-to-write, and to which
 * value. */
void sentinel_fence_plan(struct action *a, const struct model *m);
/* True if the planned min-replicas-to-write still equals the old master's number of good replicas,
 * or if no such fence is planned. */
bool sentinel_fence_still_fits(const struct action *a, const struct model *m);
/* Writes the CONFIG SET that raises or restores min-replicas-to-write at the old master. Returns
 * false if none is due. */
bool sentinel_fence_next(struct action *a, struct action_command *out);
void sentinel_fence_replied(struct action *a, enum fence_state sent_in,
			    const struct action_reply *reply, int64_t now_ms);

/* --- sentinel_leader.c --- */
/* True if no client depends on the Sentinel that runs the failover to find the master. */
bool sentinel_leader_has_no_clients(struct sentinel_switchover *s);

void sentinel_timing_wait(struct action *a, const struct model *m, const struct group *g,
			  int64_t now_ms);

/* --- sentinel_promotion.c --- */
/* Writes REPLICAOF for the next replica that needs it. Returns false if none does. */
bool sentinel_replicas_next(struct action *a, const struct model *m, int64_t now_ms,
			    struct action_command *out);
/*
 * Checks the replicas that SENTINEL FAILOVER may promote. One that is down is no obstacle
 * if another is fit, because the Sentinel then chooses that one.
 */
struct consent_answer sentinel_replicas_check(const struct action *a, const struct model *m,
					      enum role_change change);

bool sentinel_step_down_next(struct action *a, const struct model *m, int64_t now_ms,
			     struct action_command *out);
void sentinel_step_down_replied(struct action *a, const struct model *m, size_t part,
				const struct action_reply *reply, int64_t now_ms);
bool sentinel_rejoin_next(struct action *a, const struct model *m, int64_t now_ms,
			  struct action_command *out);
void sentinel_rejoin_replied(struct action *a, const struct model *m, enum answer answer,
			     int64_t now_ms);
enum sentinel_stage sentinel_stage_after_unpause(const struct action *a, const struct model *m);

void sentinel_promotion_wait(struct action *a, const struct model *m, const struct group *g,
			     int64_t now_ms);
void sentinel_promotion_wait_for_sentinels(struct action *a, const struct model *m,
					   const struct group *g, int64_t now_ms);
/* Records whether the Sentinel that runs the failover lists the new master yet. */
void sentinel_promotion_check_leader(struct action *a, const struct model *m,
				     const struct group *g);

/* --- sentinel_dialog.c --- */
/* Formats the temporary settings that are not restored, as "; 127.0.0.1:6381 may still have ...".
 * Writes "" if all are restored. */
void sentinel_switchover_format_unrestored(const struct action *a, const struct model *m, char *out,
					   size_t size);

/* --- sentinel_timeout.c: makes the Sentinel abort or end its failover early --- */
/* Stores a Sentinel's current failover-timeout in r, so that it can be restored later. v is that
 * Sentinel's view of the group; NULL does nothing. */
void sentinel_timeout_plan(struct timeout_change *r, const struct sentinel_view *v);
void sentinel_timeout_abort_soon(struct timeout_change *r, const struct sentinel_view *v);
void sentinel_timeout_end_soon(struct timeout_change *r, const struct sentinel_view *v);
void sentinel_timeout_command(const struct action *a, int64_t timeout_ms,
			      struct action_command *out);
/* Writes the command that shortens or restores the Sentinel's failover-timeout. Returns false if
 * none is due. */
bool sentinel_timeout_next(struct action *a, int64_t now_ms, struct action_command *out);
void sentinel_timeout_replied(struct timeout_change *r, const struct action_reply *reply,
			      int64_t now_ms);
/* Formats a warning like "; 127.0.0.1:26379 may still have failover-timeout 1, it was
 * 180000". Writes "" if the timeout is restored. */
void sentinel_timeout_format_unrestored(const struct action *a, const struct model *m, char *out,
					size_t size);

/* --- sentinel_priority.c --- */
/* Plans the replica-priority changes that make the Sentinel choose the selected replica. If that
 * replica cannot be promoted, blocks the action and returns false. */
bool sentinel_priority_plan(struct action *a, const struct model *m, const struct group *g,
			    struct priority_plan *t);
/* Chooses the replica to promote if the operator selected none. It does so in two cases: one
 * replica is nearer to the master, or the Sentinel polls the replicas at different times. In the
 * second case the Sentinel would pick a replica that it has just polled, and clients would wait a
 * second longer. */
void sentinel_priority_choose(struct action *a, const struct model *m, const struct group *g);
/* Finds when the Sentinel of view v last polled the replicas that it may promote: the chosen
 * replica, or else all with the best priority. Sets *first_ms and *last_ms to the earliest and the
 * latest poll time. Returns false if no time is known. */
bool sentinel_priority_poll_times(const struct model *m, const struct group *g,
				  const struct sentinel_view *v, const struct priority_plan *t,
				  int64_t *first_ms, int64_t *last_ms);
/* Gives up the chosen replica, so that the Sentinel chooses freely, and starts to restore each
 * replica-priority. */
void sentinel_priority_drop(struct priority_plan *t, int64_t now_ms);
/* True if the Sentinel of view v has read priorities that make it promote the chosen replica
 * (t->id) and no other. */
bool sentinel_priority_is_seen_by(const struct model *m, const struct group *g,
				  const struct sentinel_view *v, const struct priority_plan *t);
bool sentinel_priority_is_seen(const struct action *a, const struct model *m, const struct group *g,
			       const struct priority_plan *t);
/* Finds the replicas whose configuration file may hold the temporary replica-priority. A Sentinel
 * has a replica rewrite its file when it changes the replica's role or master; ROLE shows whether
 * that happened. */
void sentinel_priority_check_files(struct priority_plan *t, const struct model *m);
/* Writes the next command that changes or restores a replica-priority. Sets *stage to the tag for
 * its reply, and *change to its index in t->changes. Returns false if none is due. */
bool sentinel_priority_next(struct priority_plan *t, int64_t now_ms, struct action_command *out,
			    enum sentinel_stage *stage, size_t *change);
/* Handles the reply to a command that changed or restored a replica-priority. Returns false if
 * setting a temporary priority failed. */
bool sentinel_priority_replied(struct priority_plan *t, enum sentinel_stage stage, size_t change,
			       const struct action_reply *reply, int64_t now_ms);
bool sentinel_priority_is_set(const struct priority_plan *t);
void sentinel_priority_restore(struct priority_plan *t, int64_t now_ms);
bool sentinel_priority_is_restored(const struct priority_plan *t);
void sentinel_priority_command(const struct priority_change *c, int64_t priority,
			       struct action_command *out);
/* Formats "; 127.0.0.1:6381 may still have replica-priority 1, it was 100", or "" if all priorities
 * are restored. */
void sentinel_priority_format_unrestored(const struct priority_plan *t, const struct model *m,
					 char *out, size_t size);
/* False if writes already fail, or stalls would spoil the timing of the pause. */
bool sentinel_timing_is_useful(const struct action *a, const struct model *m);

#endif
