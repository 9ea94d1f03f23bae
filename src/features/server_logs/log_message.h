/* Recognises the log messages about failovers, restarts, resyncs and their causes. */
#ifndef SERVER_LOGS_LOG_MESSAGE_H
#define SERVER_LOGS_LOG_MESSAGE_H

#include "features/server_logs/log_line.h"
#include "features/server_logs/log_entries.h"

/* The strings of `entry` point to the arrays. */
struct log_message {
	struct log_entry entry;
	char id[ID_BYTES], name[MASTER_NAME_BYTES];
	char addr[ENDPOINT_TEXT_BYTES], master[ENDPOINT_TEXT_BYTES], self[ENDPOINT_TEXT_BYTES];
};

/* Returns false for an unknown message. */
bool log_message_parse(const struct log_line *line, struct log_message *out);
/* Returns a constant for a well-known error in the text, such as "Permission denied", or NULL. */
const char *log_message_reason(const char *text);

#endif
