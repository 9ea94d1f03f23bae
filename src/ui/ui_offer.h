/*
 * Opens the action that a key or a `:` command names. If it does not fit the selection, the menu
 * offers the servers that it fits, even if there is only one.
 */
#ifndef UI_UI_OFFER_H
#define UI_UI_OFFER_H

#include <stdbool.h>
#include <stddef.h>

struct action_context;
struct action_kind;
struct menu;
struct offer;
struct remedy_choice;
struct ui;

/* `value` answers the dialog's question for a value, and may be "". */
void ui_open_or_offer(struct ui *ui, const struct action_kind *kind,
		      const struct action_context *on, const char *value);
/* Offers the servers even if the selection fits. */
void ui_offer(struct ui *ui, const struct action_kind *kind, const struct action_context *on,
	      const char *value);
/* The same for commands to copy, whose `about` it fills. Returns false if they fit no server. */
bool ui_show_or_offer(struct ui *ui, const char *why, const struct remedy_choice *choices,
		      size_t count);
/* For a command that names its server: opens the `:` line after `command`, which lists them. */
void ui_offer_arguments(struct ui *ui, const char *command);

/* For the menu: lists the servers that match `search`, and keeps the selected one. */
void offer_fill(struct ui *ui, struct offer *offer, const char *search, struct menu *menu);
/* Opens the dialog for an entry of the last offer_fill. */
void offer_accept(struct ui *ui, struct offer *offer, size_t index);
void offer_free(struct offer *offer); /* accepts NULL */

#endif
