/* A question of an action whose answer is more than a line of text, or must not get into the log. An action has one at a time,
 * from the moment its sheet opens; src/app/app_inquiry.c sends it and reads the answer. */
#ifndef ACTION_INQUIRY_H
#define ACTION_INQUIRY_H

#include "facts/key_facts.h"
#include "facts/observation.h"
#include "model/census.h"

#define INQUIRY_WORDS_MAX 4

/* How its answer is read. */
enum inquiry_reads { READS_VALUE, READS_CLIENTS, READS_SLOW_KEY, READS_HOT_KEYS };

struct inquiry {
	uint32_t node_id;
	enum inquiry_reads reads;
	const char *words[INQUIRY_WORDS_MAX]; /* NULL ends them */
	const char *key;                      /* a last word of any bytes; NULL: none */
	size_t key_len;
	int64_t slow_id; /* READS_SLOW_KEY: of which entry */
};

/* All of it is borrowed for the call. */
struct inquiry_answer {
	enum answer answer;
	enum server_error error;
	const char *why;   /* cleaned; unless ANSWER_OK. A server's words may quote the key */
	const char *bytes; /* a string as it came, or the key of that entry; NULL: there is none */
	size_t len;
	int64_t number; /* FACT_UNKNOWN: it is none */
	const struct client_census *clients;
	const struct hot_keys_facts *hot_keys;
};

#endif
