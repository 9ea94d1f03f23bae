/* Fills the dashboard's time before the start from --server-logs and from each deployment's
 * log-command, once its members are known. All functions accept NULL. */
#ifndef SERVER_LOGS_SERVER_LOGS_H
#define SERVER_LOGS_SERVER_LOGS_H

struct app;
struct app_logs;

/* Returns NULL if there is no dashboard, or nothing to read. */
struct app_logs *app_logs_new(struct app *app);
void app_logs_tick(struct app_logs *l);
/* Runs the event loop until the logs are read, for --dump. */
void app_logs_wait(struct app_logs *l);
void app_logs_free(struct app_logs *l);

#endif
