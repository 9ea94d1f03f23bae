/*
 * Decides whether it is too late to kill the script that blocks a master. Sentinels complete a
 * failover once they have begun it. If the script is killed after that point, the old master
 * accepts writes beside the new one, and those writes are lost.
 */
#ifndef HEALTH_SCRIPT_RACE_H
#define HEALTH_SCRIPT_RACE_H

#include "analysis/health/problem.h"

/*
 * True if killing the script on master n can no longer prevent a failover. The Sentinels have begun
 * the failover, or will begin it before their next PING reaches n.
 */
bool script_kill_is_too_late(const struct model *m, const struct node *n, int64_t now_ms);
/* Adds the problem of the script that blocks n. Its kind depends on how far a failover has come. */
struct problem *add_script_problem(const struct model *m, const struct node *n, int64_t since_ms,
				   int64_t now_ms, struct problems *list);

#endif
