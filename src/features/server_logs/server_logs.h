/*
 * Reads the logs of Redis, Valkey and Sentinel, and replays them into a model of their own.
 * --explain prints the incident report of that model. --server-logs and log-command copy its events
 * and failovers into the dashboard, for the time before redoubt started.
 */
#ifndef SERVER_LOGS_SERVER_LOGS_H
#define SERVER_LOGS_SERVER_LOGS_H

struct app;
struct app_logs;
struct options;

/* Contacts no server. Returns the exit status: 0, 1 if a file or lines beyond a limit were left
 * out, or EXIT_USAGE if no file was usable. */
int run_explain(const struct options *o);

/* Returns NULL if there is no dashboard, or nothing to read. The other functions accept that. */
struct app_logs *app_logs_new(struct app *app);
/* Fetches a deployment's logs once its members are known. */
void app_logs_tick(struct app_logs *l);
/* Runs the event loop until the logs are read, for --dump. */
void app_logs_wait(struct app_logs *l);
void app_logs_free(struct app_logs *l);

#endif
