/* The screen as the operator drives it: which views are shown, keys to commands, sheets, prompts,
 * and the frame step.
 *
 * A freeze keeps a copy of the model, made as a key frame is. The past (ui_history.c) is an app of its own that only plays.
 * Views draw from either as from the live model (ui_shown_app); line 2 stays live.
 *
 * Keys and events are drawn immediately, at most 30 frames a second; changed numbers are drawn
 * once an interval. */
#ifndef UI_UI_H
#define UI_UI_H

#include "views/keymap.h"

struct buf;
struct screen_ops;
struct typed_command;
struct ui;

/* For app_run. */
extern const struct screen_ops ui_screen_ops;

/* The commands that take an argument or have no key, for the help and the manual; false behind the last one. */
bool ui_line_command_at(size_t index, struct typed_command *out);
/* Dumps a frame with the selected master's failover dialog, which a replay cannot open by key. */
bool ui_dump_failover_dialog(struct ui *ui, struct buf *out, struct buf *err);

#endif
