/* Recognises the log messages about failovers, restarts and resyncs, and extracts their values. */
#ifndef LOGS_LOG_MESSAGE_H
#define LOGS_LOG_MESSAGE_H

#include "model/logs/server_logs.h"

/* The strings of `entry` point to the arrays. */
struct log_message {
	struct log_entry entry;
	char id[ID_BYTES], name[MASTER_NAME_BYTES];
	char addr[ENDPOINT_TEXT_BYTES], master[ENDPOINT_TEXT_BYTES], self[ENDPOINT_TEXT_BYTES];
};

/* Returns false for an unknown message. */
bool log_message_parse(const char *text, struct log_message *out);

#endif
