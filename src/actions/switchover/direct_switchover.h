/*
 * Replaces a master over the connections that redoubt already has, under Sentinel or in standalone
 * replication. It needs no guard and no acting Sentinel, and changes no setting.
 *
 *   direct    Pause writes, wait until the candidate has them all, demote the master, promote.
 *   FORCE     Demote the master, then promote. Unreplicated writes are lost.
 *   TAKEOVER  Only promote. The operator has confirmed that clients cannot write to the master,
 *             which is demoted when it answers (app/action/app_demotion.h).
 *
 * The demotion parks the master (step_down.h), so an interruption leaves its data intact.
 * Sentinels learn of the new master from the hello message of :repoint. These functions do no I/O.
 */
#ifndef SWITCHOVER_DIRECT_SWITCHOVER_H
#define SWITCHOVER_DIRECT_SWITCHOVER_H

#include "actions/switchover/switchover.h"

/* Plans a->failover.mode. Returns false, and blocks the action, if that cannot work. */
bool direct_switchover_plan(struct action *a, const struct model *m, const struct group *g,
			    int64_t now_ms);
/* Lists the commands that change a server. Returns false past the last one. */
bool direct_switchover_command_at(const struct action *a, size_t index, struct action_command *out);
/* Implements the callback `ask` of struct action_kind. */
bool direct_switchover_permission_check(const struct action *a, const struct model *m,
					size_t checks_sent, struct action_command *out);
/* Adds warnings and commands to the dialog. */
void direct_switchover_describe(struct action *a, const struct model *m);
/* Shows the progress, and ends the action once the servers confirm the new master. */
void direct_switchover_follow(struct action *a, const struct model *m, int64_t now_ms);

#endif
