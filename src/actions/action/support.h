/* Warns of actions on managed services, and on servers other than Redis and Valkey. */
#ifndef ACTION_SUPPORT_H
#define ACTION_SUPPORT_H

#include "actions/action/action.h"

/* Adds a warning to the dialog if the selection runs on such a service or server. */
void support_warning_add(struct sheet *s, const struct model *m, const struct action_context *on);

#endif
