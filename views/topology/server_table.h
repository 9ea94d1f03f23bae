/*
 * The table of servers and masters, for the dashboard, the fleet, the list of servers and a single
 * host. Its columns depend on the width and the names, never on a state. Words get the room that
 * the figures leave, or a row of their own.
 */
#ifndef VIEWS_SERVER_TABLE_H
#define VIEWS_SERVER_TABLE_H

#include "tui/table.h"
#include "views/topology/topology.h"
#include "views/totals.h"

/* In the order of the screen. */
enum table_part {
	PART_NAME,
	PART_BADGE,
	PART_SERVER,
	PART_REPLICAS,
	PART_FAILOVER,
	PART_WORDS,
	PART_BYTES, /* the first figure */
	PART_DELAY,
	PART_BAR,
	PART_OPS,
	PART_TRAFFIC,
	PART_CPU, /* these three are in the order of enum rate */
	PART_ERRORS,
	PART_EVICTIONS,
	PART_MEMORY,
	PART_METER,
	PART_CLIENTS,
	PART_VERSION,
	PART_UPTIME,
	PART_LAST_WORDS, /* the fleet has its words behind the figures */
	TABLE_PARTS
};

#define TABLE_RATES_FROM 98 /* columns: the inside of a frame on a terminal of 100 */

/* The layout of one frame. It points into itself, so do not copy it. */
struct server_table {
	struct table table;
	struct table_column columns[TABLE_PARTS + COLUMN_COUNT]; /* then those of topology.more */
	const struct topology *topology;
	int width;
	int indent, role_x, state_x; /* in a server's row */
	bool omits_replica;          /* the tree shows that role, and the state needs the room */
	struct totals totals;        /* what a row's traffic is compared with */
};

/* --- table_columns.c --- */

void server_table_lay_out(struct server_table *s, const struct topology *t,
			  const struct view_context *c, int width);
/* True if one of the parts shows what that column does. */
bool server_table_has_column(enum node_column column);
const char *server_table_role(const struct server_table *s, const struct topo_row *row);
/* Returns the part of a row's line p that its words may use. */
struct pane server_table_words(const struct server_table *s, const struct topo_row *row,
			       const struct pane *p);
/* Returns the part that has the rates; it is empty if the rows are sorted by one. */
struct pane server_table_rates(const struct server_table *s, const struct pane *p);
void server_table_draw_figures(const struct server_table *s, const struct view_context *c,
			       const struct topo_row *row, const struct pane *p);

/* Draws the words of a server or a master, as far as no row below has them. */
void table_words_draw(const struct topo_row *row, const struct pane *room);
/* True if a master's row would show no clause of its fault in that room, and has no row below. */
bool table_words_lose_fault(const struct topo_row *row, int room);
/* Draws the rest, for a row whose own line has `used` columns for words. */
void table_words_draw_rest(const struct topo_row *row, int used, const struct pane *room);
/* Adds rows for words that do not fit, the most urgent first. False if the pane lacks room. */
bool table_words_add_rows(struct topology *t, const struct server_table *s,
			  const struct view_context *c, const struct pane *line);

/* --- table_order.c --- */

struct order_entry {
	double value; /* negative: unknown */
	const char *name;
	const void *item;
	const char *text; /* NULL: the column has none */
	size_t place;     /* orders equal values, before their names do */
};

bool table_order_descends(const struct topology *t);
struct order_entry table_order_of_node(struct topology *t, const struct view_context *c,
				       const struct node *n);
struct order_entry table_order_of_group(const struct topology *t, const struct view_context *c,
					const struct group *g);
/* Unknown values come last, and equal ones are sorted by name. */
void table_order_sort(const struct topology *t, struct order_entry *entries, size_t count);
/* For view_ops.sort. */
bool table_order_choose(struct view *v, const char *name);
/* Handles the keys that sort, and those that move the cursor. */
unsigned table_act(struct view *v, enum command cmd);

#endif
