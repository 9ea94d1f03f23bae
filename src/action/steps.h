/* What the planned moves of a master share. */
#ifndef ACTION_STEPS_H
#define ACTION_STEPS_H

#include "action/step_down.h"

/* --- commands --------------------------------------------------------------------------------- */

/* Writes a command to *out. words ends with NULL. */
void steps_command(struct action_command *out, uint32_t node_id, const char *const *words);
#define STEPS_COMMAND(out, node_id, ...)                                                           \
	steps_command(out, node_id, (const char *const[]){__VA_ARGS__, NULL})
/* Writes REPLICAOF, with the address of master. */
void steps_follow_command(struct action_command *out, uint32_t node_id,
			  const struct endpoint *master);

#endif
