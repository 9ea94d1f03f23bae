/* The demo's load: a few writes of varying size and more reads every 50 ms, to whichever nodes are masters.
 * Keys expire, so memory stays bounded. */
#ifndef DEMO_DEMO_LOAD_H
#define DEMO_DEMO_LOAD_H

#define DEMO_LAG_S 30
#define DEMO_OUTAGE_DELAY_S 3

struct demo_node;
struct demo_plan;

/* Writes until the process is killed. For a child of the guard only. */
_Noreturn void demo_load_run(const struct demo_plan *plan);
/* Makes a replica lag in waves for DEMO_LAG_S, then exits. Also for a child of the guard. */
_Noreturn void demo_lag_run(const struct demo_plan *plan, const struct demo_node *replica);
/* Gives the master of node's group keys that do not expire, and turns its AOF off. Exits with 0 after
 * DEMO_OUTAGE_DELAY_S, in which redoubt sees that. Also for a child of the guard. */
_Noreturn void demo_outage_prepare(const struct demo_plan *plan, const struct demo_node *node);

#endif
