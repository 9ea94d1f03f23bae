/* Opens the Replies screen for the selection, and connects it to its feed while it is shown. */
#ifndef REPLIES_REPLIES_H
#define REPLIES_REPLIES_H

#include "model/model.h"
#include "views/keymap.h"

struct ui;

void ui_replies_init(struct ui *ui);
void ui_replies_free(struct ui *ui);
/* Opens a server, or without one the group. */
void ui_replies_open(struct ui *ui, const struct node *n, const struct group *g);
/* Opens the selected server, group, problem or event. */
void ui_replies_open_selected(struct ui *ui, enum command cmd);
/* Call before any command runs. Returns true if the Replies screen has handled it. */
bool ui_replies_command(struct ui *ui, enum command cmd);
/* Returns the screen from an event's time to the time that all other screens show. */
void ui_replies_unpin(struct ui *ui);
/* Call before each frame, and with each tick. */
void ui_replies_update(struct ui *ui);
void ui_replies_await(struct ui *ui); /* for --dump; blocks */

#endif
