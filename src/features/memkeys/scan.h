/*
 * Reads the keys of one server into a census. A batch is one round trip: it measures the keys that
 * the last SCAN listed, and lists those of the next database. Plain pipelined commands need no right
 * to run scripts, and none of them changes a key's idle time or frequency.
 */
#ifndef MEMKEYS_SCAN_H
#define MEMKEYS_SCAN_H

#include "features/memkeys/census.h"
#include "features/memkeys/scan_source.h"

struct app;
struct scan;

enum scan_stage { SCAN_STARTING, SCAN_RUNNING, SCAN_COMPLETE, SCAN_STOPPED };

struct scan_result {
	struct census *census; /* owned; NULL: there was no scan */
	enum scan_stage stage;
	struct scan_source source;
	int64_t started_ms;
	int64_t redirected_keys; /* whose slot is moving, or belongs to another shard */
	bool is_slowed, replica_lags;
	bool lacks_pttl, lacks_type; /* permissions that the scan can do without */
	char reason[SENTENCE_BYTES]; /* for SCAN_STOPPED */
};

/* Overwrites *result, and updates it until scan_free. */
struct scan *scan_start(struct app *app, const struct group *g, struct scan_result *result);
/* Does nothing if the scan has ended. */
void scan_stop(struct scan *s, const char *reason);
/* Call several times a second. A held scan sends nothing. */
void scan_tick(struct scan *s, bool is_held);
void scan_free(struct scan *s); /* accepts NULL */
bool scan_is_over(const struct scan *s);

#endif
