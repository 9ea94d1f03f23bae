/* Connects on-alert to the event loop: once a second it updates the alert state, and runs the
 * command for each notification that is due. */
#ifndef ALERT_APP_ALERTS_H
#define ALERT_APP_ALERTS_H

struct app;
struct app_alerts;

/* Returns NULL if on-alert is not configured, or the mode is neither the screen nor --serve. */
struct app_alerts *app_alerts_new(struct app *app);
void app_alerts_free(struct app_alerts *a); /* accepts NULL */
void app_alerts_tick(struct app_alerts *a); /* accepts NULL */

#endif
