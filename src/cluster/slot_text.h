/* Formats sets of cluster slots as lists of ranges. */
#ifndef CLUSTER_SLOT_TEXT_H
#define CLUSTER_SLOT_TEXT_H

#include "model/facts.h"

/*
 * Inserts r into a sorted list, and merges it with overlapping or adjacent ranges. Drops r if the
 * list is full.
 */
void slot_ranges_add(struct slot_range *list, size_t *count, size_t max, struct slot_range r);

struct slot_summary {
	const struct slot_range *ranges; /* may cover only some of the slots */
	size_t range_count;
	unsigned slots;
	bool more; /* in addition to slots reported earlier */
};

#define SLOTS_TEXT_BYTES 256
/* "slot 7", "1500 slots, 0-999, 5461-5960", "1180 more slots, 21-1100 and 100 others" */
char *slots_text(const struct slot_summary *s, char out[static SLOTS_TEXT_BYTES]);

/* Writes " and 21 others", or "" if others is 0. */
void slots_others_text(int64_t others, char *out, size_t size);

/*
 * A screen line has room for two ranges. slots_text_cut computes where to shorten the result of
 * slots_text: the offset at which the third range starts, the offset at which the text ends, and
 * the number of slots that the cut hides. With two ranges or fewer it leaves cut unchanged.
 */
enum { CUT_AT, CUT_END, CUT_OTHERS };
void slots_text_cut(const struct slot_summary *s, int64_t cut[static 3]);

#endif
