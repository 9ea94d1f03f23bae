/* Outputs the plan of a rolling restart for --roll, as text and as JSON. */
#ifndef MAINTENANCE_OUTPUT_ROLL_H
#define MAINTENANCE_OUTPUT_ROLL_H

#include "features/maintenance/roll.h"

/* Appends the plan of a rolling restart as text. restart_command is the configured shell command
 * that restarts a node, or NULL. */
void output_roll_text(const struct roll_plan *p, const char *restart_command, int64_t wall_ms,
		      struct buf *out);
/* Appends the plan of a rolling restart as one JSON object on one line. */
void output_roll_json(const struct roll_plan *p, const char *restart_command, struct buf *out);
/* Returns the exit status of --roll. 0: all steps are done. 1: the next step is safe now. 2: the
 * next step is not safe now. 3: unknown. */
int output_roll_status(const struct roll_plan *p);

#endif
