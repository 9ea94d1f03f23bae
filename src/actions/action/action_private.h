/* Declarations shared by the files of the engine. */
#ifndef ACTION_ACTION_PRIVATE_H
#define ACTION_ACTION_PRIVATE_H

#include "actions/action/action.h"

/* Only a dialog that is followed (consent/shown.h) can show a restarted member, and be confirmed for it. */
enum comparison { AS_OPENED, AS_FOLLOWED };

/* --- action.c --- */
/* Adds the kind's lines to the dialog, and the warnings that all actions share. */
void action_brief(struct action *a, const struct model *m, int64_t now_ms);

/* --- action_recheck.c --- */
/* Records which processes the master, the candidate and the targets are. */
void action_bind_nodes(struct action *a, const struct model *m);

#endif
