/* --roll: prints the plan of a rolling restart. It stores nothing, and sends nothing that changes
 * a server. */
#ifndef MAINTENANCE_RUN_ROLL_H
#define MAINTENANCE_RUN_ROLL_H

struct app;

/* Runs --roll, and returns the exit status. */
int run_roll(struct app *app);

#endif
