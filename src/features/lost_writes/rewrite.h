/* Turns lost writes into commands that give the old master's result, however much later they run.
 *
 * Expiry times need care. A replica that applies an expiry time in the past keeps the key and waits
 * for its master's DEL. A master deletes the key immediately, so the next write would start from an
 * empty key. Therefore each expiry time is replaced by one in the far future, and the real times
 * are set after the last write. The XX option then skips keys and fields that no longer have an
 * expiry. */
#ifndef LOST_WRITES_REWRITE_H
#define LOST_WRITES_REWRITE_H

#include "features/lost_writes/field_expiry.h"
#include "features/lost_writes/plan.h"

/* Properties of the server that will run the rewritten commands. */
struct rewrite_target {
	/* The server supports the options PXAT (Redis 6.2) and XX (Redis 7.0). */
	bool has_pxat, has_xx;
	bool has_expiring_fields; /* the server has a hash with expiring fields */
	/* The current time, and the latest time at which the commands run; both on the server's
	 * clock. */
	int64_t now_ms, latest_ms;
	int64_t clock_ahead_ms; /* the server's clock minus redoubt's wall clock */
};

typedef void rewrite_output(int db, size_t argc, const struct command_arg *argv, void *owner);

struct rewrite;

struct rewrite *rewrite_new(const struct plan *p, const struct plan_group *g,
			    const struct rewrite_target *target);
void rewrite_free(struct rewrite *r); /* accepts NULL */
/* Returns the hash fields whose current expiry is needed, or NULL. Before rewrite_start, the caller
 * must query each one on the new master and pass the result to field_expiry_set_base. */
struct field_expiry *rewrite_fields(const struct rewrite *r);
/* Prepares the first command. Returns false if the commands would not give exactly the old master's
 * result. */
bool rewrite_start(struct rewrite *r);
/* True if the commands have a deadline: they give the exact result only if they run by
 * rewrite_target.latest_ms. */
bool rewrite_is_timed(const struct rewrite *r);
/* Advances the rewrite by one step. If the step produces a command, passes the command to `output`.
 * Returns false after the last step. */
bool rewrite_next(struct rewrite *r, rewrite_output *output, void *owner);

#endif
