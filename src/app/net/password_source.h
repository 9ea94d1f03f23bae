/* Reads a password from a file, a command or the terminal. Each function blocks, and returns the
 * password for password_free, or NULL with the reason in err. */
#ifndef NET_PASSWORD_SOURCE_H
#define NET_PASSWORD_SOURCE_H

#include <stdbool.h>

#include "base/buf.h"

#define PASSWORD_MAX 4096 /* bytes, with the NUL */

char *password_from_file(const char *path, struct buf *err);
/* shows_errors: the command writes to redoubt's standard error. */
char *password_from_command(const char *command, bool shows_errors, struct buf *err);
bool password_command_exists(const char *command, struct buf *err); /* does not run it */
char *password_from_terminal(const char *question, struct buf *err);
/* True if it starts or ends with white space or a quote, which is seldom meant. */
bool password_is_padded(const char *password);
void password_free(char *password); /* wipes it; accepts NULL */

#endif
