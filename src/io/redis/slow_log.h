/* Parses SLOWLOG GET and Valkey's COMMANDLOG GET. Their entries contain keys and values verbatim,
 * so only slow_log_strip and slow_log_whole_key may read such a reply. */
#ifndef REDIS_SLOW_LOG_H
#define REDIS_SLOW_LOG_H

#include "base/buf.h"
#include "model/load/slow_log_facts.h"
#include "io/redis/reply.h"

/* Converts a SLOWLOG GET reply to text without user data, one line for each entry. Only commands in
 * `known` (from INFO commandstats) are named and have their keys examined, because the log shows a
 * renamed command under its secret name. */
void slow_log_strip(struct buf *out, const struct reply *log, const struct command_stat *known,
		    size_t known_count);
/* Removes the prefixes of keys from the lines that slow_log_strip wrote. */
void slow_log_drop_prefixes(struct buf *lines);
/* Parses the slow log lines that slow_log_strip wrote, and skips any other line. */
void slow_log_parse(struct slow_log_facts *out, const char *text, size_t len);
/* Returns the key name in the slow log entry `id`, or NULL if that entry is missing or has no key.
 * The server truncates the name at 128 bytes. The name is user data and must not enter the
 * model. */
const struct reply *slow_log_whole_key(const struct reply *log, int64_t id);

#endif
