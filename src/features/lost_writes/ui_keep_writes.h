/* The command :keep-writes [MASTER] [off]. */
#ifndef LOST_WRITES_UI_KEEP_WRITES_H
#define LOST_WRITES_UI_KEEP_WRITES_H

#include "ui/ui_line.h"

struct ui;

bool ui_keep_writes(struct ui *ui, const char *argument, struct buf *err);
void ui_keep_writes_complete(struct ui *ui, const char *typed, struct line_candidates *out);

#endif
