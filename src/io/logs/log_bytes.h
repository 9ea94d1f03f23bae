/* Splits a stream of bytes into lines, in constant memory. Decodes gzip and UTF-16. */
#ifndef LOGS_LOG_BYTES_H
#define LOGS_LOG_BYTES_H

#include <stdbool.h>
#include <stddef.h>

#define LOG_LINE_MAX 8192 /* a longer line is passed on as an empty one */

struct log_bytes;

/* The line ends with a NUL, and the callback may change it. */
typedef void log_line_fn(char *line, size_t len, void *owner);

struct log_bytes *log_bytes_new(log_line_fn *on_line, void *owner);
void log_bytes_add(struct log_bytes *b, const char *data, size_t len);
/* Passes on the last line, and frees b. Returns false if gzip data was damaged or truncated. */
bool log_bytes_end(struct log_bytes *b);

#endif
