/*
 * Fits a headline into the two rows of the status line, as sentences. The first row has the effect
 * on clients and what happened. The second has the next step: the operator's, after "to do:", or
 * else the servers' own. A long statement takes a shorter form, or continues in the second row
 * before the step. A text is cut last, and then visibly.
 */
#ifndef VIEWS_STATUS_ROWS_H
#define VIEWS_STATUS_ROWS_H

#include "analysis/status_line/headline.h"

#define STATUS_ROW_BYTES ((size_t)2 * SENTENCE_BYTES)

struct status_rows {
	struct short_names names; /* a name keeps its case at the start of a sentence */
	int columns[2];           /* the room in each row; 0: there is no second row */
	int padding;              /* after the state: more room for the first row, if it needs it */
	const char *mark;         /* ends a text that was cut */
	char text[2][STATUS_ROW_BYTES];
	bool shows_note; /* the headline's note has found room */
};

/* Fills rows->text with all but the state. `key` names the key of the step or note, or is NULL. */
void status_rows_fill(struct status_rows *rows, const struct headline *h, const char *key);

#endif
