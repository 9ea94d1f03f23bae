/* Replies become a table (replies_table.c), its rows become lines of the screen's width
 * (replies_layout.c), and the visible lines are drawn (replies_view.c). */
#ifndef REPLIES_REPLIES_PRIVATE_H
#define REPLIES_REPLIES_PRIVATE_H

#include "views/parts.h"
#include "features/replies/evidence.h"
#include "features/replies/replies.h"

#define REPLY_TABS 9

struct reply_tab {
	enum question question;
	const char *family, *name; /* "SENTINEL" and "MASTERS"; the family may be "" */
};

struct reply_column {
	struct endpoint source;
	const char *name, *age;
	int64_t at_ms; /* of its oldest reply */
	bool is_subject, has_reply, has_failed;
};

struct reply_cell {
	const char *text; /* NULL: that reply lacks the field */
	bool has_changed;
};

/* The kinds after REPLY_HEADING have cells. */
enum reply_row_kind {
	REPLY_SOURCES, /* the first row: names and ages */
	REPLY_NOTE,    /* redoubt's own words */
	REPLY_FAILURE,
	REPLY_HEADING,
	REPLY_FIELD,
	REPLY_TEXT,     /* a line without a name */
	REPLY_VERBATIM, /* a line of the first column only */
};

struct reply_row {
	struct reply_row *next;
	struct reply_row *heading; /* NULL: none */
	enum reply_row_kind kind;
	uint64_t id;
	const char *name;
	struct reply_cell *cells; /* one for each column */
	bool is_shown;            /* it passes the filter */
};

struct reply_piece {
	struct reply_piece *next;
	int x;
	enum style_role style;
	const char *text;
};

struct reply_line {
	const struct reply_row *row;
	struct reply_piece *pieces;
	bool differs, has_changed;
};

struct replies {
	struct view view;
	struct reply_set set;
	enum question question;
	const char *evidence; /* the filter that the view has set itself */
	/* The table. Rows and texts are in view.texts. */
	struct selection selection;
	const char *title;
	const struct reply_tab *tabs[REPLY_TABS];
	size_t tab_count, tab;
	struct reply_column *columns;
	size_t column_count, column_cap;
	struct reply_row *rows;
	/* The layout. */
	struct arena pieces;
	struct reply_line *lines;
	size_t line_count, line_cap;
	int width, height; /* of the room for lines */
	int strips;        /* a long single reply continues in this many strips, side by side */
	size_t first_column, visible_columns;
};

static inline struct replies *replies_of(const struct view *v)
{
	return (struct replies *)(void *)v;
}

/* Returns the set that the view shows and owns. The caller fills it, and makes the view stale. */
struct reply_set *replies_view_set(struct view *v);
/* Starts at that subject, command and fields. */
void replies_view_open(struct view *v, const struct evidence *start);
enum question replies_view_question(const struct view *v);

void replies_build_table(struct replies *r, const struct view_context *c);
/* Returns the text on which all cells agree that have one, or NULL. */
const char *replies_common_value(const struct replies *r, const struct reply_row *row);
bool replies_row_differs(const struct replies *r, const struct reply_row *row);
void replies_layout(struct replies *r);

#endif
