/* A server's value and text in each column of nodes_columns.h. */
#ifndef VIEWS_NODE_CELLS_H
#define VIEWS_NODE_CELLS_H

#include "views/nodes/nodes_columns.h"
#include "views/parts.h"

/* A number that this kind of node does not have, unlike one that is not known. */
#define VALUE_NONE      (INT64_MIN + 1)
#define NODE_CELL_BYTES ENDPOINT_TEXT_BYTES

enum { OF_ALL = 1, ROUNDED = 2 };

/* Name, role, state and lag have neither text nor format: the table draws them from its rows. */
struct node_column_info {
	int min, max;   /* columns of the screen, with the gap before it */
	int priority;   /* the lowest gets room first */
	bool left;      /* aligned */
	bool falls;     /* sorted with the largest first */
	bool has_value; /* else it is sorted by its text */
	/* Finds the number; NULL: it stands in struct info_facts, at info_at. */
	int64_t (*value)(const struct view_context *c, const struct node *n);
	size_t info_at;
	unsigned info_how; /* OF_ALL, ROUNDED */
	void (*text)(const struct view_context *c, const struct node *n, char *out);
	void (*format)(int64_t value, char *out); /* of a known number */
};

extern const struct node_column_info node_columns[COLUMN_COUNT];
extern const char *const node_column_names[COLUMN_COUNT + 1];

const char *node_column_title(enum node_column column);
/* COLUMN_COUNT: there is no such column. */
enum node_column node_column_find(const char *name, size_t len);
/* Returns the number, rounded as it is shown, so that rows that look the same stay in place. */
int64_t node_column_value(enum node_column column, const struct view_context *c,
			  const struct node *n);
/* True if the number is of no use once the server has stopped replying. */
bool node_column_gets_outdated(enum node_column column);
const char *node_value_text(enum node_column column, int64_t value,
			    char out[static NODE_CELL_BYTES]);
const char *node_cell_text(enum node_column column, const struct view_context *c,
			   const struct node *n, char out[static NODE_CELL_BYTES]);

#endif
