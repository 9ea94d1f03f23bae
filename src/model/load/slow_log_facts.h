/*
 * Holds the entries of a server's slow log without user data, which io/redis/slow_log.h removes
 * when it parses the reply.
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
	/* End of the call on redoubt's monotonic clock, accurate to a second; may be negative. */
	int64_t at_ms;
	/*
	 * Duration of the call in microseconds; in the log of large replies, the reply's size in
	 * bytes.
	 */
	int64_t amount;
	int64_t arguments;
	int64_t key_bytes; /* length of the key's name; 0: the command has no key */
	/*
	 * Identifies the key without its name: within one reply, calls on the same key have the
	 * same number; 0: no key.
	 */
	int64_t key_number;
	/* The command's name as in commandstats; "?" if it is not listed there. */
	char command[COMMAND_NAME_BYTES];
	/*
	 * The key's prefix up to the first colon, such as "cart:"; "" if there is no prefix that
	 * fits.
	 */
	char key[SLOW_KEY_BYTES];
	char client[SLOW_CLIENT_BYTES]; /* the client's name, or "" */
	char addr[SLOW_ADDR_BYTES];
};

/* The entries of one slow log reply, newest first. */
struct slow_log_facts {
	struct slow_call items[SLOW_CALLS_MAX];
	size_t count;
};

#endif
