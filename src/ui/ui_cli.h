/* Lends the terminal to redis-cli, and takes it back when the client exits. */
#ifndef UI_UI_CLI_H
#define UI_UI_CLI_H

#include "model/model.h"
#include "views/keymap.h"

struct ui;

/* `advice` is a command to show above the prompt, or "". Returns NULL, or why it cannot open. */
const char *ui_cli_open(struct ui *ui, uint32_t node_id, const char *advice);
void ui_cli_open_selected(struct ui *ui, enum command cmd);
/* Ends a running client, because the screen closes. */
void ui_cli_close(struct ui *ui);

#endif
