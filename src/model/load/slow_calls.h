/* Analyses a master's slow log: which calls were slow, when, and from which client. */
#ifndef LOAD_SLOW_CALLS_H
#define LOAD_SLOW_CALLS_H

#include "model/load/load.h"

/* Stores the reply or error to a request for the slow log or for the log of large replies. */
void slow_calls_observe(const struct model *m, const struct observation *obs, struct node *n);
/*
 * Returns the stored slow log if q is ASK_SLOW_LOG, else the log of large replies. The log is empty
 * before the first reply. l may be NULL.
 */
const struct load_log *slow_calls_of(const struct load *l, enum question q);
/*
 * True if the log should be fetched again: it was never fetched, or is at least `ms` old. After a
 * permanent error such as NOPERM, the age limit is ten minutes instead.
 */
bool slow_calls_are_older(const struct load_log *log, int64_t now_ms, int64_t ms);

/*
 * The client and the key that are responsible for a group of slow log entries. The pointers point
 * into the log.
 */
struct slow_call_source {
	size_t calls, clients;
	/*
	 * Duration of the longest call in microseconds; in the log of large replies, the largest
	 * size in bytes.
	 */
	int64_t longest;
	/*
	 * The newest call of the client that made at least 75 % of the calls; NULL if no client
	 * did.
	 */
	const struct slow_call *client;
	/*
	 * The newest call on the key that at least 75 % of the calls used; NULL if no key
	 * dominates.
	 */
	const struct slow_call *key;
};
/*
 * Finds the client and the key that dominate the logged calls of `command` since from_ms. A NULL
 * command selects all commands.
 */
void slow_calls_find_source(const struct load_log *log, const char *command, int64_t from_ms,
			    struct slow_call_source *out);
/* Writes the client's name, else its host. */
char *slow_call_client(const struct slow_call *c, char out[static SLOW_ADDR_BYTES]);

/* A series of slow calls of one command that was still going on when the log was read. */
struct slow_call_series {
	/*
	 * The last ten seconds of the series; only the times and the command figures are filled in,
	 * not the INFO counters.
	 */
	struct load_span span;
	int64_t began_ms;
	/*
	 * began_ms is the real start of the series; false if older calls may have dropped out of
	 * the slow log.
	 */
	bool begin_is_logged;
};
/*
 * Finds an ongoing series of slow calls of one command in the slow log. Returns false if there is
 * none, or if the stored log is out of date.
 */
bool slow_calls_find_series(const struct load *l, int64_t now_ms, struct slow_call_series *out);

/* Slow calls of one command that keep recurring, however little of the master's time they take. */
struct repeated_calls {
	const char *command; /* points into the log */
	int64_t count, longest_ms;
	const struct slow_call *client; /* as in struct slow_call_source */
};
/* Returns false if there are none, or if the stored log is out of date. l may be NULL. */
bool slow_calls_find_repeated(const struct load *l, int64_t now_ms, struct repeated_calls *out);
/* True if it is time to read the slow log of a master that shows no symptom. */
bool slow_calls_need_routine_poll(const struct model *m, const struct load *l);

#endif
