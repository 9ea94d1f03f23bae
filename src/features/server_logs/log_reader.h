/* Reads one log into a struct server_logs, and assigns each recognised line to a process. */
#ifndef SERVER_LOGS_LOG_READER_H
#define SERVER_LOGS_LOG_READER_H

#include <sys/types.h>

#include "base/buf.h"
#include "features/server_logs/log_entries.h"

struct log_reader;

/* now_ms is the wall clock, for timestamps without a year. */
struct log_reader *log_reader_new(struct server_logs *logs, const char *name, int64_t now_ms);
void log_reader_add(struct log_reader *r, const char *data, size_t len);
/* Adds the result of one read() on fd. Returns false at the end, or after an error. */
bool log_reader_read(struct log_reader *r, int fd);
/* Frees r. If the log was unreadable, damaged or without a usable line, appends "NAME: reason" to
 * err and returns false. */
bool log_reader_end(struct log_reader *r, struct buf *err);

/* Does all of this for a file, a pipe, or the logs in a directory tree; "-" is standard input.
 * Appends one line to err for each failure. Blocks. */
bool log_read_path(struct server_logs *logs, const char *path, struct buf *err);

#endif
