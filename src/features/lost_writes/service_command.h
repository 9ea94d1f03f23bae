/* Formats the shell command with which an operator resolves the writes that a service (--serve) has
 * kept, such as "sudo -u redoubt redoubt --give-back mymaster". The service advises that command
 * itself, and reports it to the dashboards of other users (peer_writes.h). */
#ifndef LOST_WRITES_SERVICE_COMMAND_H
#define LOST_WRITES_SERVICE_COMMAND_H

#include <sys/types.h>

#include "features/lost_writes/write_set.h"

#define SERVICE_USER_BYTES 64

struct service_command;

/* Makes the advice of this process name the command. Blocks. */
struct service_command *service_command_new(const struct app *app);
void service_command_free(struct service_command *c); /* accepts NULL */

/* Writes the part of the command that runs as the service's user: "redoubt --give-back NAME". */
void service_command_format(const struct service_command *c, const struct write_set *s,
			    char out[static SERVICE_COMMAND_BYTES]);
/* Writes the user's name for sudo, or "" if the id has none. Blocks. */
void service_command_user(uid_t uid, char out[static SERVICE_USER_BYTES]);
/* Writes "sudo -u USER COMMAND". Writes "" if a shell or sudo could take a part of `command` for
 * something that does not run as that user. */
void service_command_with_sudo(const char *user, const char *command,
			       char out[static SERVICE_COMMAND_BYTES]);

#endif
