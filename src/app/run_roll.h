/* --roll: prints the plan of a rolling restart. It stores nothing, and sends nothing that changes
 * a server. */
#ifndef APP_RUN_ROLL_H
#define APP_RUN_ROLL_H

struct app;

/* Returns the exit status. */
int run_roll(struct app *app);

#endif
