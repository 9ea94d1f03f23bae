/* One record of a log collector: finds the message, its time and its server among the fields. */
#ifndef SERVER_LOGS_LOG_RECORD_H
#define SERVER_LOGS_LOG_RECORD_H

#include <jansson.h>
#include <stdbool.h>

/* `server` has the words that identify the writer, its name first; it can be empty. The callback
 * may change the line. */
typedef void log_line_fn(char *line, size_t len, const char *server, void *owner);

bool log_record_is_message_field(const char *name);
/* Passes on each line of the message. `labels` has further fields, and may be NULL. Returns false
 * if the record has no message. */
bool log_record_read(json_t *record, json_t *labels, log_line_fn *on_line, void *owner);

#endif
