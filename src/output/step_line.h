/* Formats a step of the recovery plan as a line that is safe to paste into a shell. */
#ifndef OUTPUT_STEP_LINE_H
#define OUTPUT_STEP_LINE_H

#include "actions/plan/step_commands.h"

/* Appends the redis-cli call that reaches n as redoubt does. Returns false if there is none. */
typedef bool step_client_writer(void *owner, const struct model *m, const struct node *n,
				struct buf *out);
/* Sets the writer for the whole process. Without one, no line has commands. */
void step_line_set_client(step_client_writer *writer, void *owner);
/* Writes the commands or start options to the empty buffer; nothing unless all can be written. */
void step_line(const struct model *m, const struct plan_step *step, struct buf *out);
/* Appends `before` and the word, in quotes if a shell would interpret it. */
void shell_add_word(struct buf *out, const char *before, const char *word);

#endif
