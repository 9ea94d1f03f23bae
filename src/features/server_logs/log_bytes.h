/* Splits a stream of bytes into lines, in constant memory. Decodes gzip, zstd and UTF-16. */
#ifndef SERVER_LOGS_LOG_BYTES_H
#define SERVER_LOGS_LOG_BYTES_H

#include <stdbool.h>
#include <stddef.h>

#define LOG_LINE_MAX 8192 /* a longer line is passed on in parts */

enum log_bytes_state {
	BYTES_TEXT,
	BYTES_DAMAGED,
	BYTES_ARCHIVE,
	BYTES_JOURNAL,
	BYTES_DATA_FILE,
	BYTES_MIXED, /* a later part has another encoding or compression, and was not decoded */
};

struct log_bytes;

/* The part ends with a NUL, and the callback may change it. */
typedef void log_part_fn(char *part, size_t len, bool ends_line, void *owner);

struct log_bytes *log_bytes_new(log_part_fn *on_part, void *owner);
/* Returns false if further bytes are of no use. */
bool log_bytes_add(struct log_bytes *b, const char *data, size_t len);
/* Passes on the last line, and frees b. */
enum log_bytes_state log_bytes_end(struct log_bytes *b);

#endif
