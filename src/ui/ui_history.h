/* Rewinds the live screen: shows a past moment from the recorded history, using the replay code,
 * while monitoring continues. Only the status line still shows the present. */
#ifndef UI_UI_HISTORY_H
#define UI_UI_HISTORY_H

#include <stdbool.h>
#include <stdint.h>

#include "base/buf.h"
#include "views/keymap.h"

struct app;
struct ui;

/* Returns the app whose state is drawn: the one that replays the history while the screen is
 * rewound, otherwise the live one. */
struct app *ui_shown_app(const struct ui *ui);
/* Handles the keyboard commands that rewind the screen, move through the history, and return to the
 * present. Returns false for any other command. A command that needs another history file takes
 * effect once a background job has read that file. */
bool ui_history_command(struct ui *ui, enum command cmd);
/* Handles `:at TIME` on the live screen. */
bool ui_history_at(struct ui *ui, const char *time, struct buf *err);
/* Goes to a time of the history. Returns false if there is no history (reason in err). */
bool ui_history_seek(struct ui *ui, int64_t wall_ms, struct buf *err);
/* Returns the screen to the present, and cancels a command that is waiting for a history file. */
void ui_history_leave(struct ui *ui);
void ui_past_close(struct ui *ui);

#endif
