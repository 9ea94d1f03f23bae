/* The dialog that lists remedies: Enter opens an action, and y copies a command. It sends nothing. */
#ifndef UI_UI_REMEDIES_H
#define UI_UI_REMEDIES_H

#include "analysis/remedy/remedy.h"

#define REMEDIES_SHOWN_MAX 9

struct ui;

/*
 * Lists those of the choices that apply now, below `what` and `why`, which may be "". A single action
 * opens immediately. Returns false, and opens nothing, if none applies.
 */
bool ui_remedies_open(struct ui *ui, const char *what, const char *why,
		      const struct remedy_choice *choices, size_t count);

#endif
