/* Reads log files and the output of log-command in a background thread, and makes a model of them. */
#ifndef SERVER_LOGS_LOG_FETCH_H
#define SERVER_LOGS_LOG_FETCH_H

#include <ev.h>

#include "base/argv.h"
#include "base/endpoint.h"
#include "features/server_logs/log_entries.h"

/* log-command is a program with arguments, in which {host}, {port} and {name} stand for a server.
 * No shell runs it here, but ssh passes its arguments to one. Returns false if a value is needed
 * that a shell could interpret, or a program take as an option. */
bool log_command_expand(const char *command, const struct endpoint *addr, const char *name,
			struct argv_list *out);

#define LOG_COMMANDS_MAX 256

struct log_fetch;

/* `error` is the first failure, or "". The callback must free the fetch. */
typedef void log_fetch_done(const struct model *logged, const struct server_logs *logs,
			    const char *error, void *owner);

/* Takes ownership of `logs`. env is the environment of the commands, and must outlive the fetch. */
struct log_fetch *log_fetch_new(struct ev_loop *loop, struct server_logs *logs, char **env);
void log_fetch_add_file(struct log_fetch *f, const char *path);
/* Takes ownership of the words, and ignores a repeated command. All must have the same program. */
void log_fetch_add_command(struct log_fetch *f, const char *name, struct argv_list words);
/* Notes a failure, before the start. */
void log_fetch_fail(struct log_fetch *f, const char *name, const char *why);
void log_fetch_start(struct log_fetch *f, log_fetch_done *done, void *owner);
/* Kills the commands that still run. Accepts NULL. */
void log_fetch_free(struct log_fetch *f);

#endif
