/* What the steps of a takeover and the words for them share. */
#ifndef ACTION_TAKEOVER_PRIVATE_H
#define ACTION_TAKEOVER_PRIVATE_H

#include "action/steps.h"
#include "action/takeover.h"

#define TAKEOVER_OTHERS_MAX 40
#define TAKEOVER_PAUSE_MS   3000 /* renewed at half of it, while it goes on */

enum takeover_way { WAY_HANDOVER, WAY_PAUSE, WAY_DEAD, WAY_ORPHANED, WAY_EMPTIED, WAYS };

/* Each way takes its steps in this order. */
enum takeover_step {
	TAKE_END, /* of the list of a way's steps */
	TAKE_CHECK,
	TAKE_LEVEL,
	TAKE_HAND_OVER,
	TAKE_PAUSE,
	TAKE_DRAIN,
	TAKE_FREEZE,
	TAKE_PROMOTE,
	TAKE_MASTER, /* until it says so */
	TAKE_RELEASE,
	TAKE_OTHERS,
	/* given up: the old master is one again, and writes go on there */
	TAKE_THAW,
	TAKE_GIVE_UP,
};

/* A replica that is pointed at the new master. */
struct takeover_other {
	uint32_t id;
	bool is_old;   /* the old master: it is told by a step of its own, or follows by itself */
	bool answered; /* when this began: it is waited for, though it falls silent */
	int64_t told_ms, linked_ms;
	bool unheard; /* nobody knows whether it has taken the command: it is sent again */
	int64_t retry_ms;
	bool copied; /* everything anew */
	bool refused;
	char why[120]; /* it was */
};

struct takeover_run {
	struct steps run; /* must be the first member */
	enum takeover_way way;
	size_t at;          /* step of the way */
	int64_t loss_bytes; /* WAY_DEAD; at most */
	bool lead_unheard;  /* the command that makes the new master had no answer */
	struct takeover_other others[TAKEOVER_OTHERS_MAX];
	size_t other_count, more;
};

/* Its steps, ended by TAKE_END. */
const enum takeover_step *takeover_steps(enum takeover_way way);
/* The command of a step, where it has one; TAKE_FREEZE and TAKE_OTHERS have several. to: whom it names, where it names one. */
bool takeover_command(const struct takeover_run *t, enum takeover_step step,
		      const struct endpoint *to, struct action_command *out);

/* --- takeover.c --- */
/* The step has come true: on to the next one of the way. */
void takeover_done(struct takeover_run *t, int64_t now_ms);

/* --- takeover_plan.c --- */
/* A moving address takes its id along to another process: who is who now. */
void takeover_find_both(struct action *a, const struct model *m);
/* Those that follow the master of now, and are not the one that is promoted. */
void takeover_list_others(struct takeover_run *t, const struct model *m, const struct group *g);
bool takeover_is_linked(const struct model *m, const struct node *n, const struct node *master,
			int64_t since_ms);

#endif
