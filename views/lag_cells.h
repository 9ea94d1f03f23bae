/* Formats and draws a replica's lag, in the same way on every screen. */
#ifndef VIEWS_LAG_CELLS_H
#define VIEWS_LAG_CELLS_H

#include "base/units.h"
#include "analysis/replication/lag.h"
#include "views/view.h"

#define LAG_BAR_COLUMNS 12 /* the narrowest bar with a scale */

struct lag_cells {
	int64_t bytes, delay_ms; /* each may be FACT_UNKNOWN */
	int64_t backlog_bytes;   /* <= 0: unknown */
	enum lag_basis basis;
	enum delay_bound bound;
	bool syncing; /* a full resync runs; its progress replaces the lag */
	int sync_percent;
	int64_t sync_read_bytes;
	int8_t trend; /* 1: growing, -1: shrinking */
	bool stale;
	bool in_records; /* the lag is `records`, and `bytes` is unknown */
	int64_t records;
};

#define LAG_CELLS_NONE ((struct lag_cells){.bytes = FACT_UNKNOWN, .delay_ms = FACT_UNKNOWN})

/* `lag` comes from lag_shown. */
struct lag_cells lag_cells_of(const struct view_context *c, const struct node *replica,
			      const struct lag *lag);
/* Orders lags, with a full resync as the largest. Negative: none is known. */
int64_t lag_cells_rank(const struct lag_cells *l);
/* Replaces *worst, which starts as LAG_CELLS_NONE, by the lag of a replica of g that is further behind. */
void lag_cells_find_worst(const struct view_context *c, const struct group *g,
			  struct lag_cells *worst);
/* "1.4 s"; "<1.4 s", ">1.4 s" or "~1.4 s" if inexact; "-" or "behind" without a master. */
const char *lag_delay_text(const struct lag_cells *l, char out[static UNITS_BYTES]);
/* The lag as a share of the replication backlog; negative: unknown. */
double lag_backlog_share(const struct lag_cells *l);

/* Each of these draws one cell of a table. */
void lag_draw_delay(const struct pane *cell, const struct lag_cells *l);
/* The last column of the cell holds the trend arrow. */
void lag_draw_bytes(const struct pane *cell, const struct lag_cells *l);
/* Draws the delay on a fixed scale, or the progress of a resync. */
void lag_draw_bar(const struct pane *cell, const struct lag_cells *l);
/* Draws a ruler for the bars below the cell. */
void lag_draw_scale(const struct pane *cell);

#endif
