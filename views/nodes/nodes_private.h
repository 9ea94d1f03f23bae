/* The table of nodes: rows, and what its columns say of them. */
#ifndef VIEWS_NODES_PRIVATE_H
#define VIEWS_NODES_PRIVATE_H

#include "views/lag_cells.h"
#include "views/nodes/nodes_columns.h"
#include "views/parts.h"

/* A number that this kind of node does not have, unlike one that is not known. */
#define VALUE_NONE (INT64_MIN + 1)
#define NODE_CELL_BYTES ENDPOINT_TEXT_BYTES

struct node_row {
	uint64_t id;          /* of the node */
	uint32_t group_id;
	bool judged;          /* health, role and state are known */
	bool filled;          /* all of the below; else address and group only */
	bool is_fold;         /* of a group of nodes: nodes_folds.c; its name is the address */
	size_t badness, in_trouble; /* the order of these, and how many of its nodes need attention */
	bool stale, odd_role, has_fact;
	struct lag_cells lag;
	enum health health;
	enum role role;
	struct arena *texts; /* stores the strings of this row */
	const char *address, *group, *follows, *role_text, *state;
	char version[24], run_id[ID_BYTES];
	int64_t values[COLUMN_COUNT];
};

enum { OF_ALL = 1, ROUNDED = 2 };

struct node_column_info {
	int min, max;         /* columns of the screen, with the gap before it */
	int priority;         /* who gets room first; 0: always */
	bool left;            /* aligned */
	bool falls;           /* sorted with the largest first */
	bool has_value;       /* else it is sorted by its text */
	/* Finds the number; NULL: it stands in struct info_facts, at info_at. */
	int64_t (*value)(const struct view_context *c, const struct node *n);
	size_t info_at;
	unsigned info_how; /* OF_ALL, ROUNDED */
	/* Text of the cell; a number that is not known, or that it has not, never comes here. */
	void (*format)(const struct node_row *row, int64_t value, char *out);
};
extern const struct node_column_info node_columns[COLUMN_COUNT];
extern const char *const node_column_names[COLUMN_COUNT + 1];
const char *node_column_title(enum node_column column);
/* Returns the number that is shown and sorted by. It is rounded as shown, so rows that look the same stay in place. */
int64_t node_column_value(enum node_column column, const struct view_context *c,
			  const struct node *n);

/* COLUMN_COUNT: there is no such column. */
enum node_column node_column_find(const char *name, size_t len);
/* What is known at once: id, address, group. */
void node_row_begin(struct node_row *row, struct arena *texts, const struct view_context *c, const struct node *n);
/* Health and state, by which rows are sorted; then all the rest, for rows in sight. */
void node_row_judge(struct node_row *row, const struct view_context *c);
void node_row_fill(struct node_row *row, const struct view_context *c);
/* out: NODE_CELL_BYTES. */
void node_cell_text(const struct node_row *row, enum node_column column, char *out);
enum style_role node_cell_style(const struct node_row *row, enum node_column column);
/* Unknown is less than anything, what it has not is less still: both go to the end. */
int64_t node_row_value(const struct node_row *row, enum node_column column,
		       const struct view_context *c);
const char *node_row_text(const struct node_row *row, enum node_column column);

/* In the order of nodes_ways. */
enum nodes_by { NODES_BY_NODE, NODES_BY_ZONE, NODES_BY_HOST, NODES_BY_HEALTH, NODES_WAYS };
extern const char *const nodes_ways[];

struct node_folds {
	enum nodes_by by;
	bool chosen;    /* by the operator; else by how many nodes there are */
	bool filtered;  /* groups in which nothing matches are left out */
	uint64_t *open; /* ids of groups whose nodes are shown; owned */
	size_t open_count, open_cap;
	uint32_t *of; /* the row of each node's group; owned */
	size_t of_cap;
};

void node_folds_done(struct node_folds *f);
/* Adds a row for each group behind the nodes' rows; returns how many. */
size_t node_folds_build(struct node_folds *f, const struct view_context *c, struct node_row **rows,
			size_t total, size_t *cap);
bool node_folds_is_open(const struct node_folds *f, uint64_t id);
/* The group is open, or it is one of few that need attention there. */
bool node_folds_shows(const struct node_folds *f, const struct node_row *rows, size_t node);
void node_folds_toggle(struct node_folds *f, uint64_t id);
/* The nodes of the order below their groups, the worst group first; returns how many rows that makes. */
size_t node_folds_weave(const struct node_folds *f, const struct node_row *rows, size_t total,
			size_t groups, uint32_t **order, size_t *cap, size_t count);

#endif
