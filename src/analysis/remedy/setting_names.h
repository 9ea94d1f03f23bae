/* What the name of a server's setting reveals, also for settings that redoubt does not list. */
#ifndef REMEDY_SETTING_NAMES_H
#define REMEDY_SETTING_NAMES_H

#include <stdbool.h>
#include <stddef.h>

/*
 * Writes the name in lower case, with the servers' aliases resolved to the spelling that every
 * supported server accepts: "replica" for "slave", and "master" for "primary". Returns out.
 */
char *setting_name_resolve(const char *typed, char *out, size_t size);

/* The others take a resolved name. */

/* True if the setting identifies or ranks a server, so that two servers must not share a value. */
bool setting_is_per_server(const char *name);
bool setting_is_secret(const char *name);
/* True for the options of SENTINEL SET that have no dialog. CONFIG SET does not know them. */
bool setting_is_sentinel_option(const char *name);

#endif
