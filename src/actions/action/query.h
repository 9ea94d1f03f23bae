/* A query is a command with which an action reads data from a server, such as CLIENT LIST. Actions
 * use a query if the reply is longer than a line of text, or must not be logged. An action has at
 * most one pending query, and may send it as soon as its dialog opens. app_query.c sends the query
 * and parses the reply. */
#ifndef ACTION_QUERY_H
#define ACTION_QUERY_H

#include "model/clients/client_list.h"
#include "model/hot_key_facts.h"
#include "model/observation.h"

#define QUERY_ARGS_MAX 4

struct settings_facts;

/* Selects the parser for the reply. */
enum query_parser {
	READS_VALUE,
	READS_CLIENTS,
	READS_SLOW_KEY,
	READS_HOT_KEYS,
	READS_SETTING,
};

struct action_query {
	uint32_t node_id;
	enum query_parser parser;
	const char *argv[QUERY_ARGS_MAX]; /* the command; unused words are NULL */
	const char *key;                  /* a binary-safe last argument, or NULL */
	size_t key_len;
	int64_t slow_id; /* for READS_SLOW_KEY: the id of the slow log entry */
};

/* The parsed reply to an action's query. Its pointers are valid only during the callback that
 * receives it. */
struct query_reply {
	enum answer answer;
	enum server_error error;
	const char *why;   /* sanitized error text if the query failed; it may contain a key name */
	const char *bytes; /* the unsanitized string reply; for READS_SLOW_KEY, the key; or NULL */
	size_t len;
	int64_t number; /* the value of an integer reply; otherwise FACT_UNKNOWN */
	const struct client_list_reply *clients;
	const struct hot_keys_facts *hot_keys;
	const struct settings_facts *settings;
};

#endif
