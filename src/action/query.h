/* An inquiry is a query by an action whose reply is longer than a line of text, or must not be
 * logged. An action has at most one pending inquiry, and may send it as soon as its dialog opens.
 * src/action/app_query.c sends the inquiry and parses the reply. */
#ifndef ACTION_QUERY_H
#define ACTION_QUERY_H

#include "clients/client_list.h"
#include "model/hot_key_facts.h"
#include "model/observation.h"

#define QUERY_ARGS_MAX 4

/* Selects the parser for the reply. */
enum query_parser { READS_VALUE, READS_CLIENTS, READS_SLOW_KEY, READS_HOT_KEYS };

struct action_query {
	uint32_t node_id;
	enum query_parser reads;
	const char *words[QUERY_ARGS_MAX]; /* the command; unused words are NULL */
	const char *key;                   /* a binary-safe last argument, or NULL */
	size_t key_len;
	int64_t slow_id; /* for READS_SLOW_KEY: the id of the slow log entry */
};

/* The parsed reply. Its pointers are valid only during the callback. */
struct query_reply {
	enum answer answer;
	enum server_error error;
	const char *why;   /* the sanitized error unless ANSWER_OK; it may quote the key */
	const char *bytes; /* the raw string reply, or the slow log entry's key, or NULL */
	size_t len;
	int64_t number; /* FACT_UNKNOWN if the reply is not an integer */
	const struct client_list_reply *clients;
	const struct hot_keys_facts *hot_keys;
};

#endif
