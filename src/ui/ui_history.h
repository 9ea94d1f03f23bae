/* Rewinds the live screen: it shows a moment of the history, with the code of a replay, while
 * monitoring continues. Only the status line shows the present. */
#ifndef UI_UI_HISTORY_H
#define UI_UI_HISTORY_H

#include <stdbool.h>

#include "base/buf.h"
#include "views/keymap.h"

struct app;
struct ui;

/* Returns the app to draw: the replaying one while the past is shown, otherwise the live one. */
struct app *ui_shown_app(const struct ui *ui);
/* Handles the keys that enter the past, move through it across files, and return to the present.
 * Returns false for any other key. A key that needs another file takes effect once a background job has read it. */
bool ui_history_command(struct ui *ui, enum command cmd);
/* Handles `:at TIME` on the live screen. */
bool ui_history_at(struct ui *ui, const char *time, struct buf *err);
/* Returns to the present, and cancels a key that waits for a file. */
void ui_history_leave(struct ui *ui);
void ui_past_close(struct ui *ui);

#endif
