/* The demo's write load: a few keys of varying size every 50 ms to whichever nodes are masters.
 * Keys expire, so memory stays bounded. */
#ifndef DEMO_DEMO_LOAD_H
#define DEMO_DEMO_LOAD_H

#define DEMO_LAG_S 30

struct demo_node;
struct demo_plan;

/* Writes until the process is killed. For a child of the guard only. */
_Noreturn void demo_load_run(const struct demo_plan *plan);
/* Makes a replica lag in waves for DEMO_LAG_S, then exits. Also for a child of the guard. */
_Noreturn void demo_lag_run(const struct demo_plan *plan, const struct demo_node *replica);

#endif
