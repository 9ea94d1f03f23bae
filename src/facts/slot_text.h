/* Slots in words, by their ranges. */
#ifndef FACTS_SLOT_TEXT_H
#define FACTS_SLOT_TEXT_H

#include "facts/facts.h"

/* Puts a range into a list in order, joined with those that it touches. One that finds no room is left out. */
void slot_ranges_add(struct slot_range *list, size_t *count, size_t max, struct slot_range r);

struct slots_told {
	const struct slot_range *ranges; /* not always all of them */
	size_t range_count;
	unsigned slots;
	bool more; /* than were told before */
};

#define SLOTS_TEXT_BYTES 256
/* "slot 7", "1500 slots, 0-999, 5461-5960", "1180 more slots, 21-1100 and 100 others" */
char *slots_text(const struct slots_told *s, char out[static SLOTS_TEXT_BYTES]);

/* " and 21 others"; "" for none. */
void slots_others_text(int64_t others, char *out, size_t size);

/* A line of the screen has room for two ranges: from which byte on the others are in those words, where the words end, and
 * how many slots that leaves out. All 0 where there are no others. */
enum { CUT_AT, CUT_END, CUT_OTHERS };
void slots_text_cut(const struct slots_told *s, int64_t cut[static 3]);

#endif
