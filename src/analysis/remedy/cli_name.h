/* Chooses the command-line client that advice and copied lines name. Either works with any server. */
#ifndef REMEDY_CLI_NAME_H
#define REMEDY_CLI_NAME_H

#include <stdbool.h>

/* Notes which clients this host has, for the whole process. By default it has neither. */
void cli_name_set_installed(bool has_redis_cli, bool has_valkey_cli);
/* Returns the client of that kind of server, unless only the other one is installed. */
const char *cli_name_for(bool is_valkey);
/* The same for advice that is about no particular server. */
const char *cli_name(void);

#endif
