/* The state of the action `demote`, which makes a second master a replica. */
#ifndef ACTION_DEMOTE_PRIVATE_H
#define ACTION_DEMOTE_PRIVATE_H

#include "replication/second_master.h"
#include "switchover/step_down.h"

enum demote_step {
	DEMOTE_LOOK, /* CLIENT LIST, to recognize clients that later stay on this server */
	DEMOTE_STEP_DOWN,
	DEMOTE_WRITE, /* CONFIG REWRITE: Sentinels send it only if they demote the server */
	DEMOTE_FOLLOW,
};

#define DEMOTE_COMMANDS_MAX 16

struct demotion {
	enum demote_step step;
	struct step_down down;
	bool sent;           /* the step's command was sent and has no reply yet */
	int64_t linked_ms;   /* when it linked to the new master; 0: not yet */
	bool by_sentinels;   /* Sentinels monitor the group, and clients ask them for the master */
	char unwritten[120]; /* why CONFIG REWRITE failed */
	struct {
		enum demote_step step;
		size_t part; /* index of the command within the step-down (step_down.h) */
	} asked[DEMOTE_COMMANDS_MAX];
};

/* Returns the selected node if it is a second master, else the second master of its group, or NULL.
 * Sets *master to the master that it should replicate from. */
const struct node *demote_find_second_master(const struct model *m, const struct action_context *on,
					     const struct node **master);

/* Fills the confirmation dialog. */
void demote_describe(struct action *a, const struct model *m, int64_t now_ms);

#endif
