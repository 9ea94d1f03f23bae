/* Draws the sections of a dialog. sheet.c decides which of them fit, and where. */
#ifndef VIEWS_SHEET_SECTIONS_H
#define VIEWS_SHEET_SECTIONS_H

#include "model/action/sheet.h"
#include "tui/pane.h"

/* In the order in which they are drawn. */
enum sheet_section {
	SECTION_ROUTE = 1 << 0,   /* from and to */
	SECTION_SUMMARY = 1 << 1, /* the summary's rows, checks and checklist */
	SECTION_FACTS = 1 << 2,   /* the lines that the decision needs */
	SECTION_CHOICES = 1 << 3, /* candidate and mode */
	SECTION_ADDRESSES = 1 << 8,
	SECTION_COMMANDS = 1 << 4,
	SECTION_DETAILS = 1 << 5,     /* all other lines */
	SECTION_SPACING = 1 << 6,     /* not a section: a blank row follows the route */
	SECTION_WORST_FIRST = 1 << 7, /* not a section: critical facts precede the others */
};

/* Draws a set of sections from row y, which may be negative. Returns their height. */
int sheet_sections_draw(const struct pane *p, int y, const struct sheet *s, unsigned sections);
/* Returns their height in a pane as wide as p. */
int sheet_sections_height(const struct pane *p, const struct sheet *s, unsigned sections);

#endif
