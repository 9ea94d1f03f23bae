/* The entry points of --switchover, --repair and --drain. Each returns the exit status. */
#ifndef CLI_RUN_COMMANDS_H
#define CLI_RUN_COMMANDS_H

struct app;

int run_switchover(struct app *app);
int run_repair(struct app *app);
int run_drain(struct app *app);

#endif
