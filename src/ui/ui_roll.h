/* :roll, and the keys of its screen. What is drawn is in views/roll.c, what is kept in src/app/roll_keeper.c. */
#ifndef UI_UI_ROLL_H
#define UI_UI_ROLL_H

#include "base/buf.h"
#include "ui/ui_line.h"
#include "views/keymap.h"

struct ui;

/* argument: "", "off", or any of "new", "hosts", "to VERSION" and "since TIME". False with the reason in err. */
bool ui_roll_open(struct ui *ui, const char *argument, struct buf *err);
void ui_roll_complete(struct ui *ui, const char *typed, struct line_candidates *out);
void ui_roll_command(struct ui *ui, enum command cmd); /* :roll without an argument, by a key */
/* True if the screen is shown and the key is one of its own. */
bool ui_roll_key(struct ui *ui, uint32_t key, enum command cmd);

#endif
