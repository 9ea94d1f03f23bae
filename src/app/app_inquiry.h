/* Sends the inquiries of actions (action/inquiry.h), and hands them the answers. */
#ifndef APP_APP_INQUIRY_H
#define APP_APP_INQUIRY_H

struct app;
struct app_action;

/* Sends the action's next inquiry, if it has one and none is on its way. */
void app_inquire(struct app *app, struct app_action *slot);

#endif
