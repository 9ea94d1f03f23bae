/* Keeps a dashboard running without its terminal, while it has kept writes or has paused a server. */
#ifndef APP_HANGUP_H
#define APP_HANGUP_H

#include <stdbool.h>

struct app;

/* Call after a hangup, once the screen is closed and the actions have ended. Returns within an hour. */
void hangup_linger(struct app *app);

/* After a hangup, bash wakes a suspended dashboard and sends it SIGTERM. Call hangup_note_resume
 * after each suspension, so that this signal can be told from a request to stop. */
void hangup_note_resume(struct app *app, int terminal_fd);
bool hangup_explains_sigterm(const struct app *app);

#endif
