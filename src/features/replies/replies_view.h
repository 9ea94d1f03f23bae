/* The Replies screen: what servers replied, with one tab for each command and one column for each
 * server that replied. */
#ifndef REPLIES_REPLIES_VIEW_H
#define REPLIES_REPLIES_VIEW_H

#include "features/replies/evidence.h"
#include "views/view.h"

extern const struct view_ops replies_view;

/* Returns the set that the view shows and owns. The caller fills it, and makes the view stale. */
struct reply_set *replies_view_set(struct view *v);
/* Starts at that subject, command and fields. */
void replies_view_open(struct view *v, const struct evidence *start);
enum question replies_view_question(const struct view *v);
void replies_view_choose(struct view *v, enum question q);
void replies_footer_draw(const struct view *v, const struct view_context *c, const struct pane *p);

#endif
