/* `:set NAME [VALUE]`: opens the dialog of a setting, or shows the command for any other setting. */
#ifndef UI_UI_SET_H
#define UI_UI_SET_H

#include "base/buf.h"
#include "ui/ui_line.h"

#define SENTINEL_SET_PREFIX "set-" /* of the actions that change a Sentinel's setting */

struct ui;

/* False with the reason in err. */
bool ui_set(struct ui *ui, const char *argument, struct buf *err);
void ui_set_complete(struct ui *ui, const char *typed, struct line_candidates *out);
/* Adds "set NAME" for each setting with a dialog whose name contains `typed`. */
void ui_set_search(const char *typed, struct line_candidates *out);
/* Returns the setting with a dialog that `word` names or abbreviates, or NULL. */
const char *ui_set_name_in_full(const char *word);

#endif
