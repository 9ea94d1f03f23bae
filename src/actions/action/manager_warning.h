/* Tells the operator that a failover manager, known or not, may oppose a change of roles. */
#ifndef ACTION_MANAGER_WARNING_H
#define ACTION_MANAGER_WARNING_H

#include "model/action/sheet.h"

/* Warns if g, which may be NULL, has a manager. Repeats no line. */
void manager_warning_add(struct sheet *s, const struct model *m, const struct group *g);
/* Mentions the risk for a standalone group without a known manager, or warns of a virtual IP. */
void manager_risk_add(struct sheet *s, const struct model *m, const struct group *g);

#endif
