/* Remembers the members that the dashboard finds for each target. If a target does not answer at a
 * later start, the dashboard connects through one of them, and other modes print them as a hint. */
#ifndef HISTORY_TARGET_FALLBACK_H
#define HISTORY_TARGET_FALLBACK_H

#include <stdint.h>

struct app;
struct endpoint;
struct target_fallback;

/* Call when the model has just got its targets. Returns NULL in a demo; the others accept NULL. */
struct target_fallback *target_fallback_new(struct app *app);
void target_fallback_tick(struct target_fallback *f);
/* Calls fn for each remembered address whose password awaits the operator's agreement. */
typedef void locked_address_fn(uint32_t profile, const struct endpoint *addr, void *arg);
void target_fallback_each_locked(const struct target_fallback *f, locked_address_fn *fn, void *arg);
/* Prints the hints. Call after the event loop has ended. */
void target_fallback_free(struct target_fallback *f);

#endif
