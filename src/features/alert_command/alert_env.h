/* Builds the environment of the on-alert command. docs/monitoring.md lists the variables. */
#ifndef ALERT_COMMAND_ALERT_ENV_H
#define ALERT_COMMAND_ALERT_ENV_H

#include "features/alert_command/alert_state.h"
#include "config/options.h"

/* Returns a NULL-terminated copy of redoubt's environment, without the variables that may hold a
 * password, and with the alert's variables added unless `message` is NULL. since_wall_ms is 0 if unknown. */
char **alert_env_new(const struct alert_message *message, int64_t since_wall_ms,
		     const struct options *o);
void alert_env_free(char **env);

#endif
