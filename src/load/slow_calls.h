/* Analyses a master's slow log: which calls were slow, when, and from which client. */
#ifndef LOAD_SLOW_CALLS_H
#define LOAD_SLOW_CALLS_H

#include "load/load.h"

/* Applies the reply or error to ASK_SLOW_LOG or ASK_LARGE_REPLIES. */
void slow_calls_observe(const struct model *m, const struct observation *obs, struct node *n);
/* Returns the log that request q fetches; it is empty before the first reply. l may be NULL. */
const struct load_log *slow_calls_of(const struct load *l, enum question q);
/*
 * True if the log was never fetched or is at least `ms` old. After a permanent error, ten minutes
 * replace `ms`.
 */
bool slow_calls_are_older(const struct load_log *log, int64_t now_ms, int64_t ms);

/* The client and the key behind a set of slow calls. The pointers point into the log. */
struct slow_call_source {
	size_t calls, clients;
	int64_t longest;                /* the largest amount */
	const struct slow_call *client; /* newest call of a client with 75 % or more; or NULL */
	const struct slow_call *key;    /* newest call with a key in 75 % or more; or NULL */
};
/* Analyses the calls of `command` (NULL: all commands) since from_ms. */
void slow_calls_find_source(const struct load_log *log, const char *command, int64_t from_ms,
			    struct slow_call_source *out);
/* Writes the client's name, else its host. */
char *slow_call_client(const struct slow_call *c, char out[static SLOW_ADDR_BYTES]);

/* A series of slow calls of one command that was still going on when the log was read. */
struct slow_call_series {
	struct load_span span; /* the last ten seconds: duration and command only, no counters */
	int64_t began_ms;
	bool begin_is_logged; /* false: older calls have dropped out of the log */
};
/* Finds such a series. Returns false if the log shows none or is out of date. */
bool slow_calls_find_series(const struct load *l, int64_t now_ms, struct slow_call_series *out);

#endif
