/*
 * Matches rows against a filter. "a|b" matches either, and a leading "!" inverts. Text with blanks
 * is a phrase. If no row contains a phrase, a row must instead contain each word, in any order.
 *
 * That choice depends on all rows, so the owner tests them all, and repeats this if
 * filter_choose_mode returns true.
 */
#ifndef VIEWS_FILTER_H
#define VIEWS_FILTER_H

#include "tui/pane.h"

struct filter_state {
	bool by_words;
	bool found_phrase, found_words; /* in the rows tested so far */
};

/* `details` is further text of the row, which is not searched for separate words. */
bool filter_matches(const char *filter, struct filter_state *state, const char *text,
		    const char *details);
/* Chooses between phrase and words after all rows were tested. Returns true if that changed. */
bool filter_choose_mode(struct filter_state *state);
/* Highlights the matches in a pane that is already drawn. */
void filter_mark(const char *filter, const struct filter_state *state, const struct pane *p);

#endif
