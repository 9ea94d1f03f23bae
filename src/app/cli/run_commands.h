/* Entry points of the program's modes (--once, --events and so on) that have no header of their
 * own. Each function returns the exit status. */
#ifndef CLI_RUN_COMMANDS_H
#define CLI_RUN_COMMANDS_H

struct app;

int run_once(struct app *app);
int run_events(struct app *app);
int run_dump(struct app *app);
int run_screen(struct app *app);
int run_switchover(struct app *app);
int run_repair(struct app *app);

/* Returns the width of standard output; 0 if it is no terminal. */
int terminal_columns(void);

#endif
