/* A scrolling list with a selection that stays with its row. The owner fills rows; the list keeps
 * position, selection and filter over rebuilds by row id. */
#ifndef TUI_LIST_H
#define TUI_LIST_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "tui/pane.h"

struct list {
	uint64_t *ids;        /* of the rows, in order; owned */
	size_t count, cap;
	uint64_t selected_id; /* 0: none */
	size_t selected;      /* index of selected_id */
	size_t top;           /* first visible row */
	size_t pinned;        /* rows at the top that do not scroll; fewer than a page */
	bool follow_tail;     /* keeps to the newest row until scrolled away */
	bool chosen;          /* somebody moved or acted: until then the first row is selected */
	bool held;            /* he only acted */
	int page;             /* rows visible at the last draw */
	int lines;            /* of each of them; 0: 1 */
};

void list_init(struct list *l, bool follow_tail);
void list_done(struct list *l);
/* Rebuild: begin, add each row's stable id (never 0), end. end finds the selection again. Where nobody
 * chose one, or the one chosen is gone, it is the first row, whichever that is now: the row that took its
 * place was never meant. Only of a tail, where one reads on, it is the nearest one. */
void list_begin(struct list *l);
void list_add(struct list *l, uint64_t id);
void list_end(struct list *l);
enum list_move { LIST_UP, LIST_DOWN, LIST_PAGE_UP, LIST_PAGE_DOWN, LIST_HALF_UP, LIST_HALF_DOWN,
		 LIST_TOP, LIST_BOTTOM };
bool list_move(struct list *l, enum list_move how); /* true when something changed */
bool list_select_id(struct list *l, uint64_t id);
void list_hold(struct list *l); /* what is selected now was meant: it stays selected */
/* The next rows are of something else: what was selected is not among them, whatever their ids. */
void list_forget(struct list *l);
/* Rows of height 1: brings the selection into view for `page` rows, returns the first visible. */
size_t list_layout(struct list *l, int page);
/* The row, counted from the first of all, that a line of the visible ones belongs to. */
size_t list_row_at(const struct list *l, int line);
/* After list_layout: the room of its rows, without the column of the marks where there will be any. */
struct pane list_room(const struct list *l, const struct pane *p);
/* Marks at the pane's right edge that there is more above or below. Its rows are the list's: a click
 * there is one on HOT_LIST, with the list's address. */
void list_draw_marks(const struct list *l, const struct pane *p);

#endif
