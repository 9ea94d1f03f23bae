/* Shared by the steps of demote and the text about them. */
#ifndef ACTION_DEMOTE_PRIVATE_H
#define ACTION_DEMOTE_PRIVATE_H

#include "action/step_down.h"
#include "episodes/second_master.h"

enum demote_step {
	DEMOTE_LOOK, /* CLIENT LIST: some clients may stay there afterwards */
	DEMOTE_STEP_DOWN,
	DEMOTE_WRITE, /* CONFIG REWRITE: Sentinels ask for it only if they demote the server */
	DEMOTE_FOLLOW,
};

#define DEMOTE_COMMANDS_MAX 16

struct demotion {
	enum demote_step step;
	struct step_down down;
	bool sent;           /* the step's command was sent and has no answer yet */
	int64_t linked_ms;   /* since when it follows the new master; 0: not yet */
	bool by_sentinels;   /* Sentinels watch the set, and clients ask them for the master */
	char unwritten[120]; /* why its configuration file still says master */
	struct {
		enum demote_step step;
		size_t part; /* index of a command of step_down.h */
	} asked[DEMOTE_COMMANDS_MAX];
};

/* Returns the second master that the selection is about, or NULL. *master: the one that it has to follow. */
const struct node *demote_whom(const struct model *m, const struct action_context *on,
			       const struct node **master);

/* --- demote_say.c: the sheet before anything is sent --- */
void demote_brief(struct action *a, const struct model *m, int64_t now_ms);

#endif
