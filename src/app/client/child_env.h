/* The environment for a program that redoubt starts: its own, without the variables that may hold a
 * password. */
#ifndef CLIENT_CHILD_ENV_H
#define CLIENT_CHILD_ENV_H

#include "config/options.h"

char **child_env_new(const struct options *o); /* NULL-terminated, also if it is empty */
/* Appends a copy of "NAME=value". Returns the list, which may have moved. */
char **child_env_add(char **env, const char *variable);
void child_env_free(char **env);

#endif
