/*
 * Decides which actions are possible on managed services, and on servers other than Redis and
 * Valkey.
 */
#ifndef ACTION_SUPPORT_H
#define ACTION_SUPPORT_H

#include "actions/action/action.h"

/* Returns false and writes the reason if the action is not supported for this selection. */
bool action_is_supported(const struct action_kind *kind, const struct action_context *on,
			 const struct model *m, char *why, size_t size);

#endif
