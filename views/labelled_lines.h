/* Draws lines from top to bottom, each with a label in one column and a wrapped text in the next. */
#ifndef VIEWS_LABELLED_LINES_H
#define VIEWS_LABELLED_LINES_H

#include "tui/pane.h"

#define DETAILS_TEXT_X 12 /* in the details below a list */

struct labelled_lines {
	const struct pane *pane; /* NULL: the rows are only counted */
	int y;                   /* the next row */
	int width;
	int label_x, text_x; /* a label is cut one column before the text */
	enum style_role label_role;
	int max_rows; /* after which a text is shortened; 0: at the end of the pane */
};

/* Returns lines with dim labels that fill the pane from row y on. */
struct labelled_lines labelled_lines_in(const struct pane *p, int y, int text_x);

/* Takes at least one row. The label may be NULL. */
void labelled_line(struct labelled_lines *l, const char *label, enum style_role role,
		   const char *text);
/* The same, but draws nothing if the text is empty. */
void labelled_detail(struct labelled_lines *l, const char *label, enum style_role role,
		     const char *text);

/* The two halves of a line, for one that has something else in the other half. */
void labelled_label(const struct labelled_lines *l, const char *label);
void labelled_text(struct labelled_lines *l, int x, enum style_role role, const char *text);

#endif
