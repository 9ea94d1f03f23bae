/* Keeps a dashboard running without its terminal, while it has kept writes or has paused a server. */
#ifndef APP_HANGUP_H
#define APP_HANGUP_H

struct app;

/* Call after a hangup, once the screen is closed and the actions have ended. Returns within an hour. */
void hangup_linger(struct app *app);

#endif
