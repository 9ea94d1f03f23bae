/*
 * Sends the queries with which actions read data from a server (actions/action/query.h), and passes
 * the replies back to the actions.
 */
#ifndef ACTION_APP_QUERY_H
#define ACTION_APP_QUERY_H

struct app;
struct app_action;

/* Sends the action's next query to its server, if one is due and no earlier query awaits its
 * reply. */
void app_send_query(struct app *app, struct app_action *slot);

#endif
