/* Opens and closes the session's two recordings: the file of --record, and the automatic
 * history. */
#ifndef HISTORY_APP_RECORDINGS_H
#define HISTORY_APP_RECORDINGS_H

#include <stdbool.h>

struct app;

/* Opens the file of --record. On failure, prints the reason, sets the exit status and returns
 * false. */
bool app_record_open(struct app *app);
/* Starts a new recording at the path of --record if the file was renamed, as by log rotation. */
void app_record_reopen(struct app *app);
/* Opens the history and loads the previous session. The targets must be known by now. If there is
 * no history, redoubt continues without it. */
void app_history_open(struct app *app);
/* Reports once when a recording has stopped because of an error. */
void app_recordings_tick(struct app *app);
void app_recordings_close(struct app *app);
/* Starts a new history file after app_recordings_close, unless one is open. */
void app_history_resume(struct app *app);

#endif
