/* The state of a switchover under Sentinels, shared by its source files. sentinel_switchover.h describes the
 * stages. The "leader" is the Sentinel that gets SENTINEL FAILOVER. */
#ifndef SWITCHOVER_SENTINEL_SWITCHOVER_PRIVATE_H
#define SWITCHOVER_SENTINEL_SWITCHOVER_PRIVATE_H

#include "failover/forecast.h"
#include "switchover/sentinel_switchover.h"
#include "switchover/steps.h"

enum sentinel_stage {
	SWITCH_CHOOSE,
	SWITCH_SEEN,
	SWITCH_LEVEL,
	SWITCH_MOMENT,
	SWITCH_PAUSE,
	SWITCH_DRAIN,
	SWITCH_ARM,
	SWITCH_ASK,
	SWITCH_FREEZE,
	SWITCH_PROMOTION,
	SWITCH_RECALL,    /* no promotion: wait until the leader aborts */
	SWITCH_ASK_OTHER, /* the leader is gone */
	SWITCH_NAMED,
	SWITCH_STEP_DOWN,
	SWITCH_RELEASE,
	SWITCH_SEND_AWAY,
	SWITCH_HOLD,            /* the old master refused to step down: wait for the Sentinels */
	SWITCH_CANCEL_DEMOTION, /* rollback: cancel the standing order */
	SWITCH_RESTORE_MASTER,  /* rollback: make the old master a master again */
	SWITCH_ABORT,           /* rollback: CLIENT UNPAUSE */
	SWITCH_WRITE,
	SWITCH_TIDY, /* wait until every setting is restored, then report an abort */
	SWITCH_DONE,
	SWITCH_STAGES,
	/* Tags for commands that are sent in parallel to the stages. */
	SWITCH_RESTORE_PRIORITY = SWITCH_STAGES,
	SWITCH_FILE,
	SWITCH_TIMEOUT,
	SWITCH_OTHERS,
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
		PRIORITY_ASKED,
		PRIORITY_CHANGED,
		PRIORITY_ASKED_BACK,
		/* Restored; ROLE will show whether its file was rewritten meanwhile. */
		PRIORITY_BACK,
		PRIORITY_STALE, /* its configuration file may have the temporary value */
		PRIORITY_ASKED_FILE,
		PRIORITY_OVER,
	} state;
	int64_t since_ms, retry_ms;
};

#define SWITCH_CHANGES_MAX 7

/* The replica to promote, and the priority changes that make the Sentinel choose it. */
struct priority_plan {
	uint32_t id;  /* 0: the Sentinel chooses */
	bool is_ours; /* redoubt chose the replica, so any other one is acceptable */
	size_t count;
	struct priority_change changes[SWITCH_CHANGES_MAX];
	int64_t back_ms; /* when restoring the priorities began; 0: not yet */
	char refusal[120];
};

/* A temporary reduction of the leader's failover-timeout. */
struct timeout_change {
	uint32_t sentinel_id;
	int64_t before, during;
	bool wanted;  /* `during` still has to be sent */
	bool changed; /* the Sentinel's value may differ from `before` */
	bool asked;   /* a command has no reply yet */
	bool is_back; /* the last command restored the old value */
	bool refused;
	int64_t retry_ms;
};

#define SWITCH_LEADERS_MAX 16
/* A Sentinel that could be the leader. */
struct leader_candidate {
	uint32_t id;
	bool is_known;
	size_t asking, hearing; /* its clients that query the masters, and its subscribers */
};

/* A replica that is not the new master. */
struct other_replica {
	uint32_t id;
	uint32_t told_id; /* the master in its last REPLICAOF; 0: none was sent */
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
	struct steps run; /* must be the first member */
	uint32_t sentinel_id;
	bool ordered;    /* the old master may have its standing order */
	size_t unpauses; /* attempts at CLIENT UNPAUSE during the rollback, answered or not */
	uint32_t whole_ids[FORECAST_REPLICAS_MAX]; /* replicas with every write after DRAIN */
	size_t whole_count;
	int64_t linked_ms; /* since when all nodes replicate from the new master; 0: not yet */
	int64_t taken_ms;  /* when a Sentinel first reported the promotion; 0: not yet */
	bool led;          /* the leader lists the new master too */
	struct leader_candidate leaders[SWITCH_LEADERS_MAX];
	size_t leader_count;
	struct other_replica others[FORECAST_REPLICAS_MAX];
	size_t other_count;
	bool planned; /* the chosen replica can be promoted, and `target` is complete */
	struct priority_plan target;
	char unwritten[120]; /* why CONFIG REWRITE failed at the old master */
	struct timeout_change recall;
	int64_t asked_ms; /* when SENTINEL FAILOVER was last answered, or timed out */
	bool saw_two;     /* different replicas were promoted */
	bool ask_unheard; /* SENTINEL FAILOVER had no reply, and may still run */
	bool orphaned;    /* the leader is gone, and no other Sentinel has replaced it */
	uint32_t hung_id; /* an earlier leader that hangs and may resume its failover; 0: none */
	int64_t other_asked_ms;
	bool in_doubt; /* aborted, but the master may still change */
	enum fence_state fence;
	bool keeps_fence;    /* aborted while a Sentinel may still promote a replica */
	int64_t outdated_ms; /* when a Sentinel last listed a candidate as a master; 0: never */
};

/* --- sentinel_switchover.c --- */
/* True while the old master must stay paused, because the waiting writes would be lost there. */
bool sentinel_switchover_holds_writes(const struct sentinel_switchover *s);
/* Writes the command of a stage. Returns false if the stage only waits, or has several commands. */
bool sentinel_switchover_command(const struct action *a, const struct model *m,
				 enum sentinel_stage stage, struct action_command *out);

/* True if replica-priority and failover-timeout have their original values everywhere. */
bool sentinel_switchover_is_restored(const struct sentinel_switchover *s);

/* --- sentinel_fence.c --- */
void sentinel_fence_describe(struct action *a, const struct model *m);
void sentinel_fence_describe_command(struct action *a, const struct model *m, bool back);
/* Decides whether the old master is fenced, and for how many replicas. */
void sentinel_fence_plan(struct action *a, const struct model *m);
/* False if the master's number of replicas has changed since the fence was planned. */
bool sentinel_fence_still_fits(const struct action *a, const struct model *m);
/* Writes the command that raises or lowers the fence. Returns false if none is due. */
bool sentinel_fence_next(struct action *a, struct action_command *out);
void sentinel_fence_replied(struct action *a, enum fence_state sent_in, enum answer answer,
			    const char *text, int64_t now_ms);

/* --- sentinel_leader.c --- */
/* True if no client depends on the leader to find the master. */
bool sentinel_leader_has_no_clients(struct sentinel_switchover *s);
void sentinel_leader_choose(struct action *a, const struct model *m, const struct group *g);

/* --- sentinel_timing.c --- */
void sentinel_timing_wait(struct action *a, const struct model *m, const struct group *g,
			  int64_t now_ms);

/* --- sentinel_replicas.c: the replicas that are not promoted --- */
void sentinel_replicas_list(struct sentinel_switchover *s, const struct model *m,
			    const struct group *g);
/* Writes REPLICAOF for the next replica that needs it. Returns false if none does. */
bool sentinel_replicas_next(struct sentinel_switchover *s, const struct model *m,
			    struct action_command *out);

/* --- sentinel_replies.c --- */
/* Updates the switchover from the state of the old master's standing order. */
void sentinel_switchover_check_demotion(struct action *a, int64_t now_ms);

/* --- sentinel_dialog.c --- */
/* Formats the temporary settings that are not restored, as "; 127.0.0.1:6381 may still have ...".
 * Writes "" if all are restored. */
void sentinel_switchover_format_unrestored(const struct action *a, const struct model *m, char *out,
					   size_t size);

/* --- sentinel_stages.c: enters the next stage when the current one is complete --- */
/* Starts the first stage, and lets redoubt choose a replica if that helps. Later calls do
 * nothing. */
void sentinel_switchover_begin(struct action *a, const struct model *m, const struct group *g,
			       int64_t now_ms);
/* Checks the current stage against the model. g is NULL if no Sentinel monitors the group any
 * more. */
void sentinel_switchover_advance(struct action *a, const struct model *m, const struct group *g,
				 int64_t now_ms);

/* --- sentinel_promotion.c: the stages after SENTINEL FAILOVER --- */
void sentinel_promotion_wait(struct action *a, const struct model *m, const struct group *g,
			     int64_t now_ms);
void sentinel_promotion_wait_for_sentinels(struct action *a, const struct model *m,
					   const struct group *g, int64_t now_ms);
/* Records whether the leader lists the new master yet. */
void sentinel_promotion_check_leader(struct action *a, const struct model *m,
				     const struct group *g);

/* --- sentinel_timeout.c: makes the leader abort or end its failover early --- */
/* v is the leader's view of the group, or NULL. */
void sentinel_timeout_plan(struct timeout_change *r, const struct sentinel_view *v);
void sentinel_timeout_abort_soon(struct timeout_change *r, const struct sentinel_view *v);
void sentinel_timeout_end_soon(struct timeout_change *r, const struct sentinel_view *v);
void sentinel_timeout_command(const struct action *a, int64_t timeout_ms,
			      struct action_command *out);
/* Writes the command that shortens or restores the timeout. Returns false if none is due. */
bool sentinel_timeout_next(struct action *a, int64_t now_ms, struct action_command *out);
void sentinel_timeout_replied(struct timeout_change *r, enum answer answer, const char *text,
			      int64_t now_ms);
/* Formats "; 127.0.0.1:26379 may still have ...", or "" if the timeout is restored. */
void sentinel_timeout_format_unrestored(const struct action *a, const struct model *m, char *out,
					size_t size);

/* --- sentinel_priority.c --- */
/* Plans the priority changes that make the leader choose the selected replica. If that replica
 * cannot be promoted, blocks the action and returns false. */
bool sentinel_priority_plan(struct action *a, const struct model *m, const struct group *g,
			    struct priority_plan *t);
/* Chooses a replica if the operator did not, and either one replica is nearer or the leader polls
 * the replicas at different times. In the second case the leader's own choice would cost clients a
 * second, because it takes a replica that it has just polled. */
void sentinel_priority_choose(struct action *a, const struct model *m, const struct group *g);
/* Finds when the Sentinel last polled the chosen replica or, without a choice, each candidate of
 * the best priority. Sets the earliest and the latest of these times. Returns false if none is
 * known. */
bool sentinel_priority_poll_times(const struct model *m, const struct group *g,
				  const struct sentinel_view *v, const struct priority_plan *t,
				  int64_t *first_ms, int64_t *last_ms);
/* Leaves the choice to the Sentinel, and starts to restore the priorities. */
void sentinel_priority_drop(struct priority_plan *t, int64_t now_ms);
/* True if, by that Sentinel's data, it can choose only the target replica. */
bool sentinel_priority_is_seen_by(const struct model *m, const struct group *g,
				  const struct sentinel_view *v, const struct priority_plan *t);
bool sentinel_priority_is_seen(const struct action *a, const struct model *m, const struct group *g,
			       const struct priority_plan *t);
/* Checks by ROLE whether a Sentinel had a replica rewrite its configuration file before the
 * replica's priority was restored. */
void sentinel_priority_check_files(struct priority_plan *t, const struct model *m);
/* Writes the next command that changes or restores a priority, with its SWITCH_ tag and its index
 * in `changes`. Returns false if none is due. */
bool sentinel_priority_next(struct priority_plan *t, int64_t now_ms, struct action_command *out,
			    enum sentinel_stage *stage, size_t *change);
/* Handles the reply to such a command. Returns false if setting a temporary priority failed. */
bool sentinel_priority_replied(struct priority_plan *t, enum sentinel_stage stage, size_t change,
			       enum answer answer, const char *text, int64_t now_ms);
bool sentinel_priority_is_set(const struct priority_plan *t);
void sentinel_priority_restore(struct priority_plan *t, int64_t now_ms);
bool sentinel_priority_is_restored(const struct priority_plan *t);
void sentinel_priority_command(const struct priority_change *c, int64_t priority,
			       struct action_command *out);
/* Formats "; 127.0.0.1:6381 may still have replica-priority 1, it was 100", or "" if all priorities
 * are restored. */
void sentinel_priority_format_unrestored(const struct priority_plan *t, const struct model *m,
					 char *out, size_t size);

#endif
