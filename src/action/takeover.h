/* Another master for a plain set, where no Sentinel does it: the commands, one after the other, each verified before the
 * next one. Five ways:
 *
 *   PAUSE     the master answers. CLIENT PAUSE there, wait until the replica has every byte, have the old master follow it
 *             and close its clients' connections (step_down.h: it takes no write any more, even if the pause ends),
 *             REPLICAOF NO ONE at the replica, CLIENT UNPAUSE. For a moment each follows the other, and nobody is master;
 *             there are never two
 *   HANDOVER  the same by FAILOVER, where our user lacks a permission or a pause may not end by itself. Clients that wait
 *             are told UNBLOCKED
 *   DEAD      it does not. All are asked once more whether they reach it, then REPLICAOF NO ONE at the replica
 *   ORPHANED  nobody is master, since PAUSE was broken off in that moment: REPLICAOF NO ONE at the one that the
 *             others follow still
 *   EMPTIED   the master came back without its data: REPLICAOF NO ONE at a replica that still has it
 *
 * Then the other replicas are pointed at the new master: they would stay below the old one for ever.
 *
 * Pure: it is told of replies and of the model's changes, and says which command is due where. */
#ifndef ACTION_TAKEOVER_H
#define ACTION_TAKEOVER_H

#include "action/action.h"
#include "forecast/takeover.h"

/* Makes it the action's plan. */
void takeover_plan(struct action *a, const struct model *m, const struct group *g,
		   const struct takeover *of);
/* Each command with its node, and what it means for writes, for the sheet. */
void takeover_brief(struct action *a, const struct model *m, int64_t now_ms);
/* As in struct action_kind. */
int takeover_ask(const struct action *a, size_t questions, const char *word, uint32_t *node_id,
		 char argv[ACTION_ASK_ARGV][NAME_BYTES]);
bool takeover_next(struct action *a, const struct model *m, int64_t now_ms,
		   struct action_command *out);
void takeover_replied(struct action *a, const struct model *m, size_t index, enum answer answer,
		      const char *text, int64_t now_ms);
bool takeover_stop(struct action *a, int64_t now_ms);
void takeover_progress(const struct action *a, struct journal *j);
/* True if the old master takes part, and no write is to be lost. */
bool takeover_is_graceful(const struct action *a);
/* The steps so far, and the end of it. */
void takeover_follow(struct action *a, const struct model *m, int64_t now_ms);
/* For how long writes waited, as its closing line says; FACT_UNKNOWN. */
int64_t takeover_waited_ms(const struct action *a);

#endif
