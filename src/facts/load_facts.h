/* What is kept of a server's slow log. Users' data is not: redis/slow_log.h takes it out where the reply comes in. */
#ifndef FACTS_LOAD_FACTS_H
#define FACTS_LOAD_FACTS_H

#include "facts/facts.h"

#define SLOW_CALLS_MAX    16
#define SLOW_KEY_BYTES    26
#define SLOW_CLIENT_BYTES 48
#define SLOW_ADDR_BYTES   64
#define SLOW_FIGURE_MAX   (INT64_C(1) << 40)

struct slow_call {
	int64_t id;     /* the server's; by it the whole entry can be fetched again */
	int64_t wall_s; /* when it ended, by the server's clock */
	int64_t at_ms;  /* the same on the model's clock, within a second; may be negative */
	int64_t amount; /* microseconds; in the log of large replies, bytes */
	int64_t arguments;
	int64_t key_bytes;  /* 0: the command has no key */
	int64_t key_number; /* equal for calls of one reply with the same key; 0: none */
	char command[COMMAND_NAME_BYTES]; /* as in commandstats; "?": they do not have it */
	char key[SLOW_KEY_BYTES]; /* up to its first colon: "cart:"; "": it has none so early */
	char client[SLOW_CLIENT_BYTES]; /* its name, or "" */
	char addr[SLOW_ADDR_BYTES];
};

/* The newest call is first. */
struct slow_log_facts {
	struct slow_call items[SLOW_CALLS_MAX];
	size_t count;
};

#endif
