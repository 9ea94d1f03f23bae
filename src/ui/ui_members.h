/* The `:` commands that add and retire members. */
#ifndef UI_UI_MEMBERS_H
#define UI_UI_MEMBERS_H

#include <stdbool.h>

#include "base/buf.h"

struct line_candidates;
struct ui;

/* These return false with the reason in err. */
bool ui_add_replica(struct ui *ui, const char *argument, struct buf *err);
bool ui_add_node(struct ui *ui, const char *argument, struct buf *err);
/* Without an argument, these two prefer a spare or a lost member to a new server. */
bool ui_replicate(struct ui *ui, const char *argument, struct buf *err);
bool ui_meet(struct ui *ui, const char *argument, struct buf *err);

bool ui_accept_replicas(struct ui *ui, const char *argument, struct buf *err);
void ui_replicate_complete(struct ui *ui, const char *typed, struct line_candidates *out);

#endif
