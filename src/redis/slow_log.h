/* SLOWLOG GET, and Valkey's COMMANDLOG GET. Their entries have keys and values word for word, so nothing but
 * slow_log_strip may read such a reply. */
#ifndef REDIS_SLOW_LOG_H
#define REDIS_SLOW_LOG_H

#include "base/buf.h"
#include "facts/load_facts.h"
#include "redis/reply.h"

/* Appends a line for each entry, without users' data. Only commands that commandstats have are named, and only their
 * keys are looked at: the log has a renamed command by its secret name. */
void slow_log_strip(struct buf *out, const struct reply *log, const struct command_stat *known,
		    size_t known_count);
/* Reads such lines, and passes over others. */
void slow_log_parse(struct slow_log_facts *out, const char *text, size_t len);
/* Returns the key in the entry of that id, which the server cuts at 128 bytes; NULL: there is no such entry, or it has no
 * key. The key is users' data: it must not get into the model. */
const struct reply *slow_log_whole_key(const struct reply *log, int64_t id);

#endif
