/* Runs alert commands as child processes, a few at a time, and kills those that exceed the timeout.
 * Only alert_runner_free blocks. */
#ifndef ALERT_COMMAND_ALERT_RUNNER_H
#define ALERT_COMMAND_ALERT_RUNNER_H

#include <ev.h>
#include <stdbool.h>
#include <stdint.h>

#include "config/options.h"
#include "features/alert_command/alert_state.h"

/* Called when an alert command has ended. `failure` is NULL on success. Otherwise it has the
 * reason, and the command's last line of output. */
typedef void alert_ended(void *owner, uint32_t number, const char *failure);

struct alert_runner;
/* `loop` must be libev's default loop, because only that loop reports the exit of children. */
struct alert_runner *alert_runner_new(struct ev_loop *loop, int64_t timeout_s, alert_ended *ended,
				      void *owner);
/* Gives running commands two seconds to finish, and then kills them. */
void alert_runner_free(struct alert_runner *r);

bool alert_runner_has_room(const struct alert_runner *r);
/* Starts an alert command; path, argv and env are as for execve. If the process cannot be started,
 * sets errno and returns false, and the alert_ended callback is not called. */
bool alert_runner_start(struct alert_runner *r, uint32_t number, const char *path,
			char *const *argv, char *const *env);
/* Returns the command's environment, for child_env_free. docs/monitoring.md lists the variables.
 * since_wall_ms is 0 if unknown. */
char **alert_env_new(const struct alert_message *message, int64_t since_wall_ms,
		     const struct options *o);

#endif
