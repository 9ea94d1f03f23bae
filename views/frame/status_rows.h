/*
 * Fits a headline into the one or two rows of the status line. The effect on clients and the next
 * step have priority over the explanation. A text that is too long is replaced by its short form;
 * only if that does not fit either is it cut, and then visibly.
 */
#ifndef VIEWS_STATUS_ROWS_H
#define VIEWS_STATUS_ROWS_H

#include "analysis/status_line/headline.h"

struct status_rows {
	int columns[2];   /* the room in each row; 0: there is no second row */
	const char *mark; /* ends a text that was cut */
	char text[2][2 * SENTENCE_BYTES];
};

/* Fills rows->text with all but the state. `key` is the name of the headline's key, or NULL. */
void status_rows_fill(struct status_rows *rows, const struct headline *h, const char *key);

#endif
