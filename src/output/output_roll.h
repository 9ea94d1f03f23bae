/* The plan of a rolling restart for --roll. */
#ifndef OUTPUT_OUTPUT_ROLL_H
#define OUTPUT_OUTPUT_ROLL_H

#include "roll/roll.h"

/* restart_command: of the deployment's settings, or NULL. */
void output_roll_text(const struct roll_plan *p, const char *restart_command, int64_t wall_ms,
		      struct buf *out);
/* Writes one object on one line. */
void output_roll_json(const struct roll_plan *p, const char *restart_command, struct buf *out);
/* Returns 0: all done; 1: the next step is safe now; 2: it is not; 3: unknown. */
int output_roll_status(const struct roll_plan *p);

#endif
