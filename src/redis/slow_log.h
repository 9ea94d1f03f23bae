/* Parses SLOWLOG GET and Valkey's COMMANDLOG GET. Their entries contain keys and values verbatim,
 * so only slow_log_strip and slow_log_whole_key may read such a reply. */
#ifndef REDIS_SLOW_LOG_H
#define REDIS_SLOW_LOG_H

#include "base/buf.h"
#include "load/slow_log_facts.h"
#include "redis/reply.h"

/* Appends a line for each entry, without user data. It names only the commands in `known`, from
 * INFO commandstats, and examines only their keys, because the log shows a renamed command under
 * its secret name. */
void slow_log_strip(struct buf *out, const struct reply *log, const struct command_stat *known,
		    size_t known_count);
/* Parses such lines, and skips others. */
void slow_log_parse(struct slow_log_facts *out, const char *text, size_t len);
/* Returns the key of the entry with that id, which the server truncates at 128 bytes. Returns NULL
 * if there is no such entry, or it has no key. The key is user data and must not enter the
 * model. */
const struct reply *slow_log_whole_key(const struct reply *log, int64_t id);

#endif
