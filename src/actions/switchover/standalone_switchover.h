/* Promotes a replica in standalone replication, which has no Sentinels. Each command is verified
 * before the next one is sent. There are five methods:
 *
 *   PAUSE     The master answers. Pause its writes, and wait until the replica has every byte. Make
 *             the old master a replica and disconnect its clients (step_down.h), so that it refuses
 *             writes even if the pause ends. Send REPLICAOF NO ONE to the replica, then CLIENT
 *             UNPAUSE. For a moment each replicates from the other and there is no master; there
 *             are never two.
 *   HANDOVER  The same with the FAILOVER command, if our user lacks a permission or the server's
 *             pause may never expire. Waiting clients get UNBLOCKED.
 *   DEAD      The master does not answer. Check again that no replica reaches it, then send
 *             REPLICAOF NO ONE to the candidate.
 *   ORPHANED  There is no master, because the method PAUSE was interrupted. Send REPLICAOF NO ONE
 *             to the node that the others still replicate from.
 *   EMPTIED   The master restarted without its data. Send REPLICAOF NO ONE to a replica that still
 *             has the data.
 *
 * The other replicas are then pointed at the new master; otherwise they would keep replicating from
 * the old one.
 *
 * These functions do no I/O. They receive replies and the model, and return the next command. */
#ifndef SWITCHOVER_STANDALONE_SWITCHOVER_H
#define SWITCHOVER_STANDALONE_SWITCHOVER_H

#include "actions/switchover/switchover.h"
#include "analysis/failover/promotion_plan.h"

/* Chooses how to promote the replica, depending on the master's state, and stores the plan in
 * a->switchover. */
void standalone_switchover_plan(struct action *a, const struct model *m, const struct group *g,
				const struct promotion_plan *promotion);
/* Adds each command with its node, and the effect on writes, to the dialog. */
void standalone_switchover_describe(struct action *a, const struct model *m, int64_t now_ms);
/* Adds the main steps, completed or not, to the summary. */
void standalone_switchover_checklist(const struct action *a, struct sheet_summary *out);
/* Builds the next command that tests a permission. Returns false if no test is left. */
bool standalone_switchover_permission_check(const struct action *a, size_t checks_sent,
					    struct action_command *out);
/* Shows the completed steps in the dialog, and ends the action after the last one. */
void standalone_switchover_follow(struct action *a, const struct model *m, int64_t now_ms);
/* Returns how long client writes waited during the switchover, or FACT_UNKNOWN. */
int64_t standalone_switchover_waited_ms(const struct action *a);
/* Lists the commands that follow an emergency promotion. Returns false past the last one. */
bool standalone_follow_up_at(const struct action *a, const struct model *m, size_t index,
			     struct action_command *out);

#endif
