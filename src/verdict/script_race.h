/* Says whether it is too late to stop the script that blocks a master. Sentinels go on with a failover that they have begun, so
 * a master that serves clients again by then is a second master, and loses their writes. */
#ifndef VERDICT_SCRIPT_RACE_H
#define VERDICT_SCRIPT_RACE_H

#include "verdict/problem.h"

/* True while the Sentinels are replacing the blocked server, or can no longer be kept from it. */
bool script_is_overtaken(const struct model *m, const struct node *n, int64_t now_ms);
/* Changes the kind of a script's problem in the list, if its server is being replaced or has been. */
void script_race_revise(const struct model *m, const struct node *n, int64_t now_ms,
			struct problems *list);

#endif
