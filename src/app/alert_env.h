/* What a command of on-alert finds in its environment: docs/alerts.md has the names. */
#ifndef APP_ALERT_ENV_H
#define APP_ALERT_ENV_H

#include "config/options.h"
#include "headline/alert_book.h"

/* That of redoubt, without what may be a password, and with the message. Ends with NULL. since_wall_ms: 0 unknown. */
char **alert_env_new(const struct alert_message *message, int64_t since_wall_ms,
		     const struct options *o);
void alert_env_free(char **env);

#endif
