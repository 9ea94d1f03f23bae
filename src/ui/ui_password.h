/* The dialog that asks for a password. It opens by itself when servers that redoubt has never
 * polled need one that is not configured, or that only the operator may send them. Only a key closes it, so that no part of a password can
 * be taken for commands. */
#ifndef UI_UI_PASSWORD_H
#define UI_UI_PASSWORD_H

#include "app/net/password_request.h"
#include "tui/prompt.h"

struct ui;

struct password_dialog {
	bool is_open;
	bool is_agreement; /* it asks whether remembered addresses may have the known password */
	struct password_request request;
	struct prompt typed;
	bool was_dismissed; /* it no longer opens by itself */
};

void ui_password_tick(struct ui *ui);
bool ui_password_command(struct ui *ui, const char *argument, struct buf *err);
/* Returns false if the dialog is closed. */
bool ui_password_key(struct ui *ui, uint32_t key);
/* Covers the last rows of the screen, if the dialog is open. */
void ui_password_draw(const struct ui *ui, const struct pane *whole);

#endif
