/*
 * Holds the entries of a server's slow log without user data, which redis/slow_log.h removes when
 * it parses the reply.
 */
#ifndef LOAD_SLOW_LOG_FACTS_H
#define LOAD_SLOW_LOG_FACTS_H

#include "model/facts.h"

#define SLOW_CALLS_MAX    16
#define SLOW_KEY_BYTES    26
#define SLOW_CLIENT_BYTES 48
#define SLOW_ADDR_BYTES   64
#define SLOW_FIGURE_MAX   (INT64_C(1) << 40)

struct slow_call {
	int64_t id;     /* the server's entry id, used to fetch the full entry again */
	int64_t wall_s; /* end of the call, by the server's clock */
	int64_t at_ms;  /* wall_s on the model's clock, within a second; may be negative */
	int64_t amount; /* microseconds; in the log of large replies, bytes */
	int64_t arguments;
	int64_t key_bytes;  /* 0: the command has no key */
	int64_t key_number; /* equal for calls with the same key in one reply; 0: no key */
	char command[COMMAND_NAME_BYTES]; /* as in commandstats; "?": not listed there */
	char key[SLOW_KEY_BYTES];         /* prefix up to the first colon: "cart:"; "": none fits */
	char client[SLOW_CLIENT_BYTES];   /* the client's name, or "" */
	char addr[SLOW_ADDR_BYTES];
};

/* The newest call is first. */
struct slow_log_facts {
	struct slow_call items[SLOW_CALLS_MAX];
	size_t count;
};

#endif
