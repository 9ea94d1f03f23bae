/* What the files of the switchover share. */
#ifndef ACTION_SWITCHOVER_PRIVATE_H
#define ACTION_SWITCHOVER_PRIVATE_H

#include "action/steps.h"
#include "action/switchover.h"
#include "forecast/forecast.h"

enum switch_stage {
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
	SWITCH_RECALL,    /* none came: until the Sentinel has given up */
	SWITCH_ASK_OTHER, /* the Sentinel that was asked is gone */
	SWITCH_NAMED,
	SWITCH_STEP_DOWN,
	SWITCH_RELEASE,
	SWITCH_SEND_AWAY,
	SWITCH_HOLD,      /* the old master would not step down: until the Sentinels demote it */
	SWITCH_TAKE_BACK, /* given up: its standing order holds no more */
	SWITCH_THAW,      /* given up: the old master is one again */
	SWITCH_GIVE_UP,   /* unpauses */
	SWITCH_WRITE,
	SWITCH_TIDY, /* until every setting is as before; then why it was given up is said */
	SWITCH_THROUGH,
	SWITCH_STAGES,
	/* Commands beside the stages. */
	SWITCH_BACK = SWITCH_STAGES,
	SWITCH_FILE,
	SWITCH_TIMEOUT,
	SWITCH_OTHERS,
	SWITCH_FENCE,
};

_Static_assert(SWITCH_STAGES <= STEPS_MAX, "each stage has a place in over_ms");

/* One replica-priority that is another one for the moment. */
struct priority_change {
	uint32_t node_id;
	int64_t before, during;
	struct endpoint upstream; /* whom it follows meanwhile */
	enum {
		PRIORITY_PLANNED,
		PRIORITY_ASKED,
		PRIORITY_CHANGED,
		PRIORITY_ASKED_BACK,
		PRIORITY_BACK,  /* is the other one in its configuration file? its ROLE tells */
		PRIORITY_STALE, /* it may be */
		PRIORITY_ASKED_FILE,
		PRIORITY_OVER,
	} state;
	int64_t since_ms, retry_ms;
};

#define SWITCH_CHANGES_MAX 7

/* The replica that is to be master, and what makes the Sentinel choose it. */
struct switch_target {
	uint32_t id;  /* 0: the Sentinel chooses */
	bool is_ours; /* the operator did not choose it, and any other one will do */
	size_t count;
	struct priority_change changes[SWITCH_CHANGES_MAX];
	int64_t back_ms; /* since when all are to be as before; 0: not yet */
	char refusal[120];
};

/* The failover-timeout of the Sentinel that was asked, shorter for the moment. */
struct switch_recall {
	uint32_t sentinel_id;
	int64_t before, during;
	bool wanted;  /* during, as long as the stage needs it */
	bool changed; /* it may have another value than before */
	bool asked;   /* there is no answer yet */
	bool is_back; /* the last command restored the old value */
	bool refused;
	int64_t retry_ms;
};

#define SWITCH_LEADERS_MAX 16
/* A Sentinel that may lead. */
struct switch_leader {
	uint32_t id;
	bool is_known;
	size_t asking, hearing; /* clients */
};

/* A replica that is not the new master. */
struct switch_other {
	uint32_t id;
	uint32_t told_id; /* whom it was told to follow; 0: nobody yet */
};

enum fence_state {
	FENCE_NONE,
	FENCE_PLANNED,
	FENCE_RAISING,
	FENCE_RAISED,
	FENCE_LOWERING,
	FENCE_LOWERED,
};

struct switchover {
	struct steps run; /* must be the first member */
	uint32_t sentinel_id;
	bool ordered;    /* the old master may have its standing order */
	size_t unpauses; /* answers to CLIENT UNPAUSE after giving up, or their absence */
	uint32_t whole_ids[FORECAST_REPLICAS_MAX]; /* replicas that had every write then */
	size_t whole_count;
	int64_t linked_ms; /* since when all follow it; 0: not yet */
	int64_t taken_ms;  /* a Sentinel knows that it is master; 0: none yet */
	bool led;          /* the one that leads lists it as well */
	struct switch_leader leaders[SWITCH_LEADERS_MAX];
	size_t leader_count;
	struct switch_other others[FORECAST_REPLICAS_MAX];
	size_t other_count;
	bool planned; /* the chosen replica can be promoted, and what it takes is known */
	struct switch_target target;
	char unwritten[120]; /* why the old master's file still says master */
	struct switch_recall recall;
	int64_t asked_ms; /* a Sentinel answered */
	bool saw_two;     /* different replicas were promoted */
	bool ask_unheard; /* SENTINEL FAILOVER had no reply, and may still be read */
	bool orphaned;    /* it is gone, and no other one took it on */
	uint32_t hung_id; /* one that was asked before, and may go on with it; 0: none */
	int64_t other_asked_ms;
	bool in_doubt; /* given up, and who is master may change all the same */
	enum fence_state fence;
	bool keeps_fence;    /* given up while a Sentinel may still promote a replica */
	int64_t outdated_ms; /* when a Sentinel last took a candidate for a master; 0: never */
};

/* --- switchover.c --- */
/* What waits at the master would be lost if it went on there. */
bool switchover_holds_writes(const struct switchover *s);
/* Writes the command of a stage. False: the stage only waits, or has several commands. */
bool switchover_command(const struct action *a, const struct model *m, enum switch_stage stage,
			struct action_command *out);

/* Nothing is different from before for the moment only any more. */
bool switchover_is_tidy(const struct switchover *s);

/* --- switchover_fence.c --- */
void switch_fence_brief(struct action *a, const struct model *m);
void switch_fence_brief_command(struct action *a, const struct model *m, bool back);
/* Decides whether the old master is fenced, and for how many replicas. */
void switch_fence_plan(struct action *a, const struct model *m);
/* False: the master has another number of replicas by now. */
bool switch_fence_still_fits(const struct action *a, const struct model *m);
/* Hands out the command that raises or lowers the fence, when it is due. */
bool switch_fence_next(struct action *a, struct action_command *out);
void switch_fence_replied(struct action *a, enum fence_state sent_in, enum answer answer,
			  const char *text, int64_t now_ms);

/* --- switchover_leader.c --- */
/* No client depends on the one that leads. */
bool switch_leader_is_alone(struct switchover *s);
void switch_leader_choose(struct action *a, const struct model *m, const struct group *g);

/* --- switchover_moment.c --- */
void switchover_wait_for_moment(struct action *a, const struct model *m, const struct group *g,
				int64_t now_ms);

/* --- switchover_others.c: the replicas that are not promoted --- */
void switch_others_list(struct switchover *s, const struct model *m, const struct group *g);
/* The next one that has to be told whom to follow. */
bool switch_others_next(struct switchover *s, const struct model *m, struct action_command *out);

/* --- switchover_answers.c --- */
/* What has become of the old master's standing order. */
void switchover_note_order(struct action *a, int64_t now_ms);

/* --- switchover_say.c --- */
/* "; 127.0.0.1:6381 may still have ...", of whatever was to be for the moment only; "" when all is as before. */
void switchover_say_left(const struct action *a, const struct model *m, char *out, size_t size);

/* --- switchover_wait.c: goes on to the next stage when what this one waits for has come --- */
/* Starts the first stage, and makes redoubt's own choice of a replica. Later calls do nothing. */
void switchover_begin(struct action *a, const struct model *m, const struct group *g,
		      int64_t now_ms);
/* g is NULL when no Sentinel watches the set any more. */
void switchover_look(struct action *a, const struct model *m, const struct group *g,
		     int64_t now_ms);

/* --- switchover_promotion.c: the same from the Sentinel's answer on --- */
void switchover_wait_for_promotion(struct action *a, const struct model *m, const struct group *g,
				   int64_t now_ms);
void switchover_wait_for_names(struct action *a, const struct model *m, const struct group *g,
			       int64_t now_ms);
/* Whether the Sentinel that leads lists the new master by now. */
void switchover_note_led(struct action *a, const struct model *m, const struct group *g);

/* --- switchover_recall.c: has the Sentinel that was asked give up, or come to its end --- */
/* v: of the Sentinel that was asked, or NULL. */
void switch_recall_plan(struct switch_recall *r, const struct sentinel_view *v);
void switch_recall_begin(struct switch_recall *r, const struct sentinel_view *v);
void switch_recall_end_soon(struct switch_recall *r, const struct sentinel_view *v);
void switch_recall_command(const struct action *a, int64_t timeout_ms, struct action_command *out);
/* Its command that is due, or its way back. */
bool switch_recall_next(struct action *a, int64_t now_ms, struct action_command *out);
void switch_recall_replied(struct switch_recall *r, enum answer answer, const char *text,
			   int64_t now_ms);
/* "; 127.0.0.1:26379 may still have ..."; "" when all is as before. */
void switch_recall_say_left(const struct action *a, const struct model *m, char *out, size_t size);

/* --- switchover_target.c --- */
/* Plans which priorities must change so that the Sentinel asked chooses the selected replica. False
 * and the action blocked: it cannot be promoted. */
bool switch_target_plan(struct action *a, const struct model *m, const struct group *g,
			struct switch_target *t);
/* Chooses one itself where the Sentinel's choice would cost clients a second: it looks at the replicas at different times,
 * and takes one that it has just looked at. */
void switch_target_choose(struct action *a, const struct model *m, const struct group *g);
/* When that Sentinel last looked at the replicas between which nothing but their data decides, or at the chosen one: first
 * and last of these looks. False: not known. */
bool switch_target_looks(const struct model *m, const struct group *g,
			 const struct sentinel_view *v, const struct switch_target *t,
			 int64_t *first_ms, int64_t *last_ms);
/* The Sentinel chooses after all. */
void switch_target_drop(struct switch_target *t, int64_t now_ms);
/* By the data of the Sentinel asked no other one can be chosen. */
bool switch_target_is_seen_by(const struct model *m, const struct group *g,
			      const struct sentinel_view *v, const struct switch_target *t);
bool switch_target_is_seen(const struct action *a, const struct model *m, const struct group *g,
			   const struct switch_target *t);
/* Of one that is back its own word tells whether the Sentinel had its file written before that. */
void switch_target_look(struct switch_target *t, const struct model *m);
/* The next change that is due, or its way back: its command, index and SWITCH_ stage. */
bool switch_target_next(struct switch_target *t, int64_t now_ms, struct action_command *out,
			enum switch_stage *stage, size_t *change);
/* False: a change was refused. */
bool switch_target_replied(struct switch_target *t, enum switch_stage stage, size_t change,
			   enum answer answer, const char *text, int64_t now_ms);
bool switch_target_is_set(const struct switch_target *t);
void switch_target_put_back(struct switch_target *t, int64_t now_ms);
bool switch_target_is_back(const struct switch_target *t);
void switch_target_command(const struct priority_change *c, int64_t priority,
			   struct action_command *out);
/* "; 127.0.0.1:6381 still has replica-priority 1 (was 100)"; "" when all is as before. */
void switch_target_say_left(const struct switch_target *t, const struct model *m, char *out,
			    size_t size);

#endif
