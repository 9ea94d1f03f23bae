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
	/* The slot ranges to print; they may cover only some of the slots. */
	const struct slot_range *ranges;
	size_t range_count;
	unsigned slots;
	bool more; /* write "N more slots", because other slots were reported earlier */
};

#define SLOTS_TEXT_BYTES 256
/*
 * Formats a set of slots: "slot 7", "1500 slots, 0-999, 5461-5960", or "1180 more slots, 21-1100
 * and 100 others".
 */
char *slots_text(const struct slot_summary *s, char out[static SLOTS_TEXT_BYTES]);

/* Writes " and 21 others", or "" if others is 0. */
void slots_others_text(int64_t others, char *out, size_t size);

/* The indexes into the array that slots_text_cut fills in. */
enum { CUT_AT, CUT_END, CUT_OTHERS };
/*
 * Computes how to shorten the result of slots_text to the two ranges that fit on a screen line:
 * - cut[CUT_AT]: the offset at which the third range starts.
 * - cut[CUT_END]: the offset at which the text ends.
 * - cut[CUT_OTHERS]: the number of slots that the shortened text omits.
 *
 * Leaves cut unchanged if there are at most two ranges.
 */
void slots_text_cut(const struct slot_summary *s, int64_t cut[static 3]);

#endif
