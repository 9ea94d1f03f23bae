/* What the feature's commands and its screen share. */
#ifndef MEMKEYS_MEMKEYS_PRIVATE_H
#define MEMKEYS_MEMKEYS_PRIVATE_H

#include "base/units.h"
#include "features/memkeys/memkeys.h"
#include "features/memkeys/scan.h"

struct memkeys {
	struct ui *ui;
	struct scan *scan; /* NULL before the first one */
	struct scan_result latest;
	struct scan_result earlier; /* of the same master, to show growth */
};

/* Scans the same master again. */
void memkeys_repeat(struct memkeys *mk);
/* Shows the scans of mk, from the top of the table. */
void memkeys_view_reset(struct view *v, struct memkeys *mk);

/* --- summary.c --- */
/* Writes the words after the screen's title. */
void summary_title(const struct memkeys *mk, const struct view_context *c,
		   char out[static SENTENCE_BYTES]);
/* Draws the scan's state and the parts of the memory. Returns the lines used. */
int summary_draw(const struct memkeys *mk, const struct view_context *c, const struct pane *p);
/* Writes "19 MB", or "~19 MB" for an estimate. Returns out. */
const char *summary_bytes(double bytes, bool is_exact, char out[static UNITS_BYTES + 1]);

#endif
