/* Parses INFO commandstats. */
#ifndef REDIS_COMMAND_STATS_H
#define REDIS_COMMAND_STATS_H

#include "model/facts.h"

/* Parses INFO commandstats, and stores the commands that have used the most time. Skips invalid
 * lines. */
void command_stats_parse(struct commands_facts *out, const char *text, size_t len);

#endif
