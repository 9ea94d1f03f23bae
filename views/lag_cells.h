/* Formats and draws a replica's lag, in the same way on every screen. */
#ifndef VIEWS_LAG_CELLS_H
#define VIEWS_LAG_CELLS_H

#include "base/units.h"
#include "analysis/replication/lag.h"
#include "views/view.h"

struct lag_cells {
	int64_t bytes, delay_ms; /* each may be FACT_UNKNOWN */
	int64_t backlog_bytes;   /* the scale of the bar; <= 0: unknown */
	enum lag_basis basis;
	int8_t trend; /* 1: growing, -1: shrinking */
	bool stale;
	bool in_records; /* the lag is `records`, and `bytes` is unknown */
	int64_t records;
};

/* `lag` comes from lag_shown. */
struct lag_cells lag_cells_of(const struct view_context *c, const struct node *replica,
			      const struct lag *lag);
/* "1.4 s"; "<1.4 s" for an upper bound; "best" or "behind" while the master is down. */
const char *lag_delay_text(const struct lag_cells *l, char out[static UNITS_BYTES]);

/* Each of these draws one cell of a table. */
void lag_draw_delay(const struct pane *cell, const struct lag_cells *l);
/* The last column of the cell holds the trend arrow. */
void lag_draw_bytes(const struct pane *cell, const struct lag_cells *l);
/* Draws the lag as a share of the replication backlog; a wide cell also gets the percentage. */
void lag_draw_bar(const struct pane *cell, const struct lag_cells *l);
/* Draws recent lag as a sparkline, scaled to the backlog or the peak. `replica` may be NULL. */
void lag_draw_history(const struct pane *cell, const struct lag_cells *l,
		      const struct node *replica);

#endif
