/* Handles `:roll` and the keyboard commands of the rolling-restart screen. src/features/maintenance/roll_view.c draws the
 * screen, and src/features/maintenance/roll_session.c stores the plan. */
#ifndef MAINTENANCE_UI_ROLL_H
#define MAINTENANCE_UI_ROLL_H

#include "base/buf.h"
#include "ui/ui_line.h"
#include "views/keymap.h"

struct ui;

/* Runs the :roll command. `argument` is "", "off", or any of "new", "hosts", "to VERSION" and
 * "since TIME". On failure, returns false with the reason in err. */
bool ui_roll_open(struct ui *ui, const char *argument, struct buf *err);
void ui_roll_complete(struct ui *ui, const char *typed, struct line_candidates *out);
/* Handles the keyboard shortcut for :roll without arguments. */
void ui_roll_command(struct ui *ui, enum command cmd);
/* Handles a key press on the rolling-restart screen. Returns false if that screen is not shown, or
 * has no use for the key. */
bool ui_roll_key(struct ui *ui, uint32_t key, enum command cmd);

#endif
