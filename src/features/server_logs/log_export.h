/* Finds the records of JSON and CSV exports in a stream of lines, and passes other lines through.
 * Only one record is in memory at a time, even if the whole export is one JSON document. */
#ifndef SERVER_LOGS_LOG_EXPORT_H
#define SERVER_LOGS_LOG_EXPORT_H

#include <stdbool.h>
#include <stddef.h>

#define LOG_RECORD_MAX 262144 /* bytes */

struct log_export;

/* `server` has the words that identify the writer, its name first; it can be empty. The callback
 * may change the line. */
typedef void log_line_fn(char *line, size_t len, const char *server, void *owner);

struct log_export *log_export_new(log_line_fn *on_line, void *owner);
/* A log_part_fn. */
void log_export_add(char *part, size_t len, bool ends_line, void *export);
/* Frees x. Returns false if it is an export, and a record was damaged or too large. */
bool log_export_end(struct log_export *x);

#endif
