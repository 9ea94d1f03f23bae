/*
 * `on-alert` runs the operator's command when an alert fires or is resolved. Once a second,
 * alert_state.h decides which messages are due, and alert_runner.h runs a child process for each.
 * Which alerts are active, and which are acknowledged, is decided in analysis/alert.
 */
#ifndef ALERT_COMMAND_ALERT_COMMAND_H
#define ALERT_COMMAND_ALERT_COMMAND_H

struct app;
struct alert_command;

/* Sets up the running of the on-alert command. Returns NULL if on-alert is not configured. Also
 * returns NULL in all modes except the interactive screen and --serve. */
struct alert_command *alert_command_new(struct app *app);
void alert_command_free(struct alert_command *a); /* accepts NULL */
void alert_command_tick(struct alert_command *a); /* accepts NULL */

#endif
