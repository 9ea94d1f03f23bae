/* Connects on-alert to the event loop: once a second it updates the alert state, and runs the
 * command for each notification that is due. */
#ifndef ALERT_COMMAND_ALERT_COMMAND_H
#define ALERT_COMMAND_ALERT_COMMAND_H

struct app;
struct app_alerts;

/* Sets up the running of the on-alert command. Returns NULL if on-alert is not configured. Also
 * returns NULL in all modes except the interactive screen and --serve. */
struct app_alerts *app_alerts_new(struct app *app);
void app_alerts_free(struct app_alerts *a); /* accepts NULL */
void app_alerts_tick(struct app_alerts *a); /* accepts NULL */

#endif
