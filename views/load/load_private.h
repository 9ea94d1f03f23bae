/* Helpers for the panes of the Load screen: number formats, lines of text, and tables that sort and
 * filter. */
#ifndef VIEWS_LOAD_PRIVATE_H
#define VIEWS_LOAD_PRIVATE_H

#include "base/text.h"
#include "base/units.h"
#include "analysis/load/hot_shard.h"
#include "tui/table.h"
#include "views/load/load.h"
#include "views/parts.h"

#define LOAD_TOPICS (TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES)
#define LOAD_FRAME  2 /* rows taken by a pane's frame */

/* --- load_parts.c --- */
/* The formatting functions write into `out`, and return it. */
char *load_format_percent(double percent,
			  char out[static UNITS_BYTES]);         /* "62 %" "0.2 %"; negative: "?" */
char *load_format_time(double us, char out[static UNITS_BYTES]); /* "5 us" "868 ms" "1.4 s" */
char *load_format_latency(int64_t ms, char out[static UNITS_BYTES]); /* "<1 ms" "80 ms" "1.2 s" */
char *load_format_rate(double per_s, char out[static UNITS_BYTES]);  /* "0.7" "402" "2.8k" */
char *load_format_clock(const struct view_context *c, int64_t at_ms, char out[static UNITS_BYTES]);
/* Returns why a pane has no data from the master. */
const char *load_no_data_reason(const struct view_context *c, const struct node *n);
/* Returns a formatting context with the short names of the shown deployment, which it stores in
 * `names`. */
struct format_ctx load_format_ctx(const struct view_context *c, struct short_names *names);
/* Returns a `struct selection` that refers to the master on the Load screen. */
struct selection load_selection(const struct view_context *c);

#define LOAD_LINE_BYTES  WITH_ADDRESSES(3, 400)
#define LOAD_LINE_VALUES 60

struct load_line {
	/* Static text before the line; NULL: no label, and the text gets the whole width. */
	const char *label;
	enum health health; /* selects the health symbol before the line */
	bool has_glyph;
	/* The text is a comma-separated list; if it is too long, whole items are dropped from its
	 * end. */
	bool is_list;
	enum style_role role;
	int rank; /* if not all lines fit, the highest rank is dropped first */
	char text[LOAD_LINE_BYTES];
	/* Data for a sparkline that is drawn instead of the text. */
	double values[LOAD_LINE_VALUES];
	int value_count;
};

struct load_lines {
	struct load_line *items; /* owned */
	size_t count, cap;
};

/* Appends a formatted line. The returned pointer is valid until the next line is added. */
struct load_line *load_line_add(struct load_lines *lines, const char *label, enum style_role role,
				const char *fmt, ...) __attribute__((format(printf, 4, 5)));
void load_lines_done(struct load_lines *lines);
/* Returns the number of screen rows that the lines need when they are wrapped to `width`. */
int load_lines_height(const struct load_lines *lines, int width);
/* Draws the lines so that they fit the pane. Long lines are wrapped if there is room. Otherwise
 * they are shortened at a clause, and the least important lines are left out. */
void load_lines_fit(const struct load_lines *lines, const struct pane *p);
/* Draws the lines wrapped, scrolled down by `top` screen rows. */
void load_lines_draw(const struct load_lines *lines, const struct pane *p, int top);

#define LOAD_COLUMNS_MAX 10
#define LOAD_CELL_BYTES  WITH_ADDRESSES(1, 96)

struct load_cell {
	char text[LOAD_CELL_BYTES];
	double value; /* sort key of a right-aligned column; negative: unknown */
	bool is_dim;
};

struct load_row {
	uint64_t id; /* identifies the row across rebuilds; never 0 */
	size_t item; /* index into the pane's own data */
	size_t order;
	enum health health;
	bool stands_out; /* a master with far more traffic than the others */
	struct selection selection;
	struct load_cell cells[LOAD_COLUMNS_MAX];
};

struct load_table;

/* Describes one table of the Load screen. The first column must be the health symbol. The `sort`
 * member of each column is set to the column's index. */
struct load_kind {
	const struct table_column *columns;
	size_t count;
	/* Adds the table's rows in their default order. Also writes t->extra, a note in the pane's
	 * frame, and t->empty, the text for an empty table. n is the master that is shown. */
	void (*fill)(struct load_table *t, const struct view_context *c, const struct node *n);
	/* Adds the details of the selected row, for the zoomed pane. */
	void (*details)(const struct load_row *row, const struct view_context *c,
			const struct node *n, struct load_lines *out);
};

struct load_table {
	struct view view;
	const struct load_kind *kind;
	struct load_row *rows; /* owned */
	size_t count, cap;
	uint32_t node_id;
	struct selection master;
	size_t sorted; /* the sort column; 0: the default order */
	bool descending;
	bool is_stale;          /* the master does not answer */
	bool always_highlights; /* highlight the selected row even without the focus */
	char extra[120], empty[200];
};

/* Appends a row to the table. The returned pointer is valid until the next row is added. */
struct load_row *load_row_add(struct load_table *t, uint64_t id, size_t item);
void load_cell_text(struct load_row *row, size_t column, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
void load_cell_number(struct load_row *row, size_t column, double value, const char *text);
/* Returns a row id that is a hash of `text` and `before`. Pass 0 as `before`, or an earlier result
 * to hash several texts. */
uint64_t load_row_id(uint64_t before, const char *text);
const struct load_row *load_table_selected(const struct load_table *t);
void load_table_paint_glyph(void *owner, size_t row, const struct pane *cell);
#define LOAD_GLYPH_COLUMN                                                                          \
	{                                                                                          \
		.title = "", .min_width = 1, .paint = load_table_paint_glyph                       \
	}

extern const enum command load_table_commands[];
void load_table_done(struct view *v);
void load_table_rebuild(struct view *v, const struct view_context *c);
void load_table_draw(struct view *v, const struct view_context *c, const struct pane *p,
		     bool focused);
unsigned load_table_act(struct view *v, const struct view_context *c, enum command cmd);
bool load_table_sort(struct view *v, const char *column);
int load_table_height(const struct view *v, const struct view_context *c, int width);
void load_table_selection(const struct view *v, struct selection *out);

/* The members of view_ops that all tables share. */
#define LOAD_TABLE_OPS                                                                             \
	.topics = LOAD_TOPICS, .uses_filter = true, .takes = load_table_commands,                  \
	.sort = load_table_sort, .done = load_table_done, .rebuild = load_table_rebuild,           \
	.draw = load_table_draw, .wanted_height = load_table_height,                               \
	.selection = load_table_selection

/* --- load_causes.c --- */
/* Returns the pane that best shows the main cause of a slow master, or LOAD_CAUSES if there is no
 * such pane. */
enum load_pane load_causes_evidence(const struct view *v);
/* True if the problem is a script that still runs. */
bool load_is_script(enum problem_kind kind);

/* --- load_slow_log.c --- */
/* Formats a command from the slow log, such as "HGETALL cart:...". Returns out. */
char *load_call_text(const struct slow_call *call, char out[static LOAD_CELL_BYTES]);
struct action_target load_target_of_call(const struct slow_call *call);

#endif
