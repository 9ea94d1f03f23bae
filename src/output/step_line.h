/* Formats a step of the recovery plan as a line that is safe to paste into a shell. */
#ifndef OUTPUT_STEP_LINE_H
#define OUTPUT_STEP_LINE_H

#include "actions/plan/step_commands.h"
#include "base/shell.h"
#include "output/cli_line.h"

/* Describes the redis-cli call that reaches n as redoubt does. Returns false if there is none. */
typedef bool step_client_finder(void *owner, const struct model *m, const struct node *n,
				struct cli_call *out);
/* Sets the finder for the whole process. Without one, no line has commands. */
void step_line_set_client(step_client_finder *finder, void *owner);
/* Writes the commands or start options to the empty buffer; nothing unless all can be written. */
void step_line(const struct model *m, const struct plan_step *step, struct buf *out);

#endif
