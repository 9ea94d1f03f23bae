/*
 * Finds a word in the names that the readers of a recording or a screen know anyway: those of
 * masters, hosts, ports, users, configuration files and INFO's own fields. Asterisks in such a name
 * would reveal a password that equals it, or one of its parts.
 */
#ifndef REDIS_PUBLIC_NAMES_H
#define REDIS_PUBLIC_NAMES_H

#include "io/redis/reply.h"

/* True if `word` is the name, or a part of it between punctuation, as "prod" is of "db-prod.eu". */
bool public_name_has(const char *name, const char *word);
/* True if the reply has such a name, in a place where the protocol has one. */
bool public_names_have(const struct reply *r, const char *word);

#endif
