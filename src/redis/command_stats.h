/* INFO commandstats to facts. */
#ifndef REDIS_COMMAND_STATS_H
#define REDIS_COMMAND_STATS_H

#include "facts/facts.h"

/* Keeps the commands that have taken most time. Lines that cannot be read are passed over. */
void command_stats_parse(struct commands_facts *out, const char *text, size_t len);

#endif
