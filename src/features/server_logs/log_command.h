/* The setting log-command: a program with arguments, in which {host}, {port} and {name} stand for a
 * server. No shell runs it here, but ssh passes its arguments to one. */
#ifndef SERVER_LOGS_LOG_COMMAND_H
#define SERVER_LOGS_LOG_COMMAND_H

#include "base/argv.h"
#include "base/endpoint.h"

/* Returns false if a value is needed that a shell could interpret, or a program take as an option. */
bool log_command_expand(const char *command, const struct endpoint *addr, const char *name,
			struct argv_list *out);

#endif
