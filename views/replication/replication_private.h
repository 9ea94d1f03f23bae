/* Inside the replication screen: its rows, what they say, and how they are drawn. */
#ifndef VIEWS_REPLICATION_PRIVATE_H
#define VIEWS_REPLICATION_PRIVATE_H

#include "base/units.h"
#include "tui/table.h"
#include "views/lag_cells.h"
#include "views/outlook.h"
#include "views/parts.h"

#define REPL_FACTS 4

struct repl_row {
	uint64_t id;
	uint32_t group_id, node_id;
	bool heading, note, filled, stale;
	enum health health;
	struct arena *texts; /* stores the strings of this row */
	const char *name;
	const char *message; /* what is the matter now */
	struct lag_forecast outlook;
	/* heading: of its master, "" where there is none; the first is a warning */
	const char *facts[REPL_FACTS];
	char trend[UNITS_BYTES];
	struct lag lag;
	int64_t priority;
	struct lag_cells cells;
};

struct replication {
	struct view view;
	struct repl_row *rows;
	size_t count, cap, replicas;
	int name_width;
	bool narrow;  /* messages have rows of their own */
	bool crowded; /* not all replicas are in sight: those in trouble come first */
	bool filled_all;
};

enum { REPL_GLYPH, REPL_NAME, REPL_DELAY, REPL_BYTES, REPL_BAR, REPL_BACKLOG, REPL_TREND, REPL_WORDS, REPL_SILENCE,
       REPL_OFFSET, REPL_HEADROOM, REPL_PRIORITY, REPL_COLUMNS };

struct repl_drawing {
	struct replication *r;
	const struct view_context *context;
	struct table table;
	struct table_column columns[REPL_COLUMNS];
};

/* --- replication_graphs.c --- */
/* The least height for a graph. */
#define LAG_GRAPHS_LEAST 4
/* Draws the replicas that lag most and the selected one, and then the selection's neighbours. */
void lag_graphs_draw(const struct pane *p, const struct view_context *c, const struct replication *r);

#endif
