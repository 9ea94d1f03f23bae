/* Sends the inquiries of actions (action/query.h), and passes the replies back to them. */
#ifndef ACTION_APP_QUERY_H
#define ACTION_APP_QUERY_H

struct app;
struct app_action;

/* Sends the action's next inquiry, if one is due and none is pending. */
void app_send_query(struct app *app, struct app_action *slot);

#endif
