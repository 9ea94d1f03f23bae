/*
 * `:memkeys` shows what fills a master's memory. While its screen is open, it scans the keys of a
 * replica that is in sync, or else of the master, and sums their sizes by prefix. An estimate comes
 * first. The scan only reads, over connections of its own: no key name reaches the model.
 */
#ifndef MEMKEYS_MEMKEYS_H
#define MEMKEYS_MEMKEYS_H

#include "views/view.h"

struct memkeys;
struct ui;

extern const struct view_ops memkeys_view;

/* Call after the views exist. */
struct memkeys *memkeys_new(struct ui *ui);
void memkeys_free(struct memkeys *mk);
/* Shows the screen for that group, and starts a scan. */
void memkeys_open(struct memkeys *mk, uint32_t group_id);
/* The same for the selected master. */
void memkeys_command(struct ui *ui, enum command cmd);
/* Call before each frame and with each tick: the scan stops once its screen is left. */
void memkeys_follow_screen(struct memkeys *mk);
/* For --dump. Blocks until the scan ends, at most for the timeout. */
void memkeys_await(struct memkeys *mk);
void memkeys_footer_draw(const struct view *v, const struct view_context *c, const struct pane *p);

#endif
