/* Turns the writes of a key group into commands that give the old master's result at any later
 * time.
 *
 * A replica that applies an expiry time in the past keeps the key and waits for its master's DEL. A
 * master deletes the key immediately, so the next write would start from an empty key. Therefore
 * each expiry time is replaced by one in the far future, and the real ones are set after the last
 * write. XX skips keys and fields that have lost their expiry by then. */
#ifndef LOST_WRITES_REWRITE_H
#define LOST_WRITES_REWRITE_H

#include "lost_writes/field_expiry.h"
#include "lost_writes/plan.h"

/* The server that gets the commands. */
struct rewrite_target {
	bool has_pxat, has_xx;     /* supported since Redis 6.2 and 7.0 */
	bool has_expiring_fields;  /* at least one of its hashes has expiring fields */
	int64_t now_ms, latest_ms; /* on its clock; the commands run by latest_ms */
	int64_t clock_ahead_ms;    /* its clock minus our wall clock */
};

typedef void rewrite_output(int db, size_t argc, const struct command_arg *argv, void *owner);

struct rewrite;

struct rewrite *rewrite_new(const struct plan *p, const struct plan_group *g,
			    const struct rewrite_target *target);
void rewrite_free(struct rewrite *r); /* accepts NULL */
/* Returns the fields whose state the caller must query and set before rewrite_start, or NULL. */
struct field_expiry *rewrite_fields(const struct rewrite *r);
/* Prepares the first command. Returns false if the commands would not give exactly the old master's
 * result. */
bool rewrite_start(struct rewrite *r);
/* True if the result is exact only if the commands are run by the target's latest_ms. */
bool rewrite_is_timed(const struct rewrite *r);
/* Passes the next command, if this step yields one, to `output`. Returns false after the last
 * step. */
bool rewrite_next(struct rewrite *r, rewrite_output *output, void *owner);

#endif
