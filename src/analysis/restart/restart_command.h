/* Fills in the configured restart-command. It is text to copy: redoubt never runs it. */
#ifndef RESTART_RESTART_COMMAND_H
#define RESTART_RESTART_COMMAND_H

#include "base/buf.h"
#include "model/model.h"

/* Appends the command `at` for one server. */
void restart_command_expand(struct buf *out, const char *at, const struct node *n);
/* Appends text with '_' for shell metacharacters, because host names come from untrusted servers. */
void restart_command_add_safe(struct buf *out, const char *text, size_t len);
/* Returns the host name that {name} is taken from. */
const char *restart_command_host(const struct node *n);

#endif
