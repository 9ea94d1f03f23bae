/*
 * Decides whether it is too late to kill the script that blocks a master. Sentinels complete a
 * failover once they have begun it, so a master that serves clients again by then is a second
 * master, and loses their writes.
 */
#ifndef HEALTH_SCRIPT_RACE_H
#define HEALTH_SCRIPT_RACE_H

#include "health/problem.h"

/*
 * True while the Sentinels are replacing the blocked server, or will begin before they can notice
 * that it is back.
 */
bool script_kill_is_too_late(const struct model *m, const struct node *n, int64_t now_ms);
/*
 * Changes the kind of n's script problem in the list if n is being replaced or has been replaced.
 */
void script_race_revise(const struct model *m, const struct node *n, int64_t now_ms,
			struct problems *list);

#endif
