#include "views/lag_cells.h"

#include "analysis/health/liveness.h"
#include "base/number.h"
#include "base/text.h"
#include "views/meter.h"

#define TREND_MIN_BYTES_S 100
#define BACKLOG_WARNING   0.75 /* share of the backlog */
#define RULER_COLUMNS     27   /* from which the scale has its full labels */
#define VISIBLE_S         0.1  /* a shorter delay leaves the bar empty */

/* Each third of a bar ends at one of these delays. */
#define TICKS 3
static const struct {
	double seconds;
	const char *label, *brief;
} ticks[TICKS] = {{1, " 1 s", " 1s"}, {10, " 10 s", " 10s"}, {60, " 1 min", " 1m"}};

struct lag_cells lag_cells_of(const struct view_context *c, const struct node *replica,
			      const struct lag *lag)
{
	const struct node *master = model_node(c->model, replica->upstream_id);
	const struct node *source = master && master->info_at_ms ? master : replica;
	struct lag_cells l = {.bytes = lag->bytes,
			      .delay_ms = lag->delay_ms,
			      .basis = lag->basis,
			      .bound = lag->bound,
			      .syncing = lag->syncing,
			      .sync_percent = lag->sync_percent,
			      .sync_read_bytes = lag->sync_read_bytes};

	l.records = lag_records_of(c->model, replica);
	l.in_records = l.records != FACT_UNKNOWN;
	l.backlog_bytes = source->info_at_ms ? source->info.backlog_size_bytes : 0;
	l.stale = !node_answers(replica) ||
		  node_is_stale(lag->current ? source : replica, c->now_ms, c->interval_ms);
	if (lag->trend_known && lag->bytes > 0)
		l.trend = (int8_t)((lag->trend_bytes_s >= TREND_MIN_BYTES_S) -
				   (lag->trend_bytes_s <= -TREND_MIN_BYTES_S));
	return l;
}

int64_t lag_cells_rank(const struct lag_cells *l)
{
	if (l->syncing)
		return INT64_MAX;
	if (l->in_records)
		return l->records;
	if (l->bytes == FACT_UNKNOWN || l->basis == LAG_BEST || l->basis == LAG_BEHIND_BEST)
		return -1;
	return l->bytes == 0 ? 0 : max_i64(l->delay_ms, 1);
}

void lag_cells_find_worst(const struct view_context *c, const struct group *g,
			  struct lag_cells *worst)
{
	FOR_EACH_MEMBER(n, c->model, g) {
		struct lag lag;

		/* A replica that hangs falls behind; one that is gone would hide the others. */
		if (node_role(c->model, n) != ROLE_REPLICA ||
		    (n->link.state != LINK_SILENT && node_is_down(c->model, n)))
			continue;
		lag_shown_without_trend(c->model, n, &lag);
		const struct lag_cells own = lag_cells_of(c, n, &lag);

		if (lag_cells_rank(&own) <= lag_cells_rank(worst))
			continue;
		lag_shown(c->model, n, c->now_ms, &lag);
		*worst = lag_cells_of(c, n, &lag);
	}
}

const char *lag_delay_text(const struct lag_cells *l, char out[static UNITS_BYTES])
{
	static const char *const signs[] = {
	    [DELAY_EXACT] = "", [DELAY_AT_MOST] = "<", [DELAY_AT_LEAST] = ">", [DELAY_ABOUT] = "~"};
	const char *bound = signs[l->bound];
	char time[UNITS_BYTES];

	if (l->syncing) {
		text_format(out, UNITS_BYTES, "%d %%", l->sync_percent);
		return l->sync_percent < 0 ? "resync" : out;
	}
	if (l->basis == LAG_BEST || l->basis == LAG_BEHIND_BEST)
		return l->basis == LAG_BEST ? "-" : "behind";
	if (l->bytes == 0)
		return "0 s";
	if (l->delay_ms == FACT_UNKNOWN)
		return "?";
	if (l->delay_ms < 100)
		return l->bound == DELAY_AT_LEAST ? "?" : "<0.1 s";
	/* Rounded down, as in the status line. */
	if (l->delay_ms < 10000)
		text_format(out, UNITS_BYTES, "%s%s", bound,
			    units_duration(l->delay_ms / 100 * 100, time));
	else if (l->delay_ms < 600000)
		text_format(out, UNITS_BYTES, "%s%d s", bound, (int)(l->delay_ms / 1000));
	else if (l->delay_ms < 36000000)
		text_format(out, UNITS_BYTES, "%s%d m", bound, (int)(l->delay_ms / 60000));
	else
		text_format(out, UNITS_BYTES, "%s%.0f h", bound, (double)l->delay_ms / 3600e3);
	return out;
}

double lag_backlog_share(const struct lag_cells *l)
{
	if (l->syncing || l->bytes == FACT_UNKNOWN || l->backlog_bytes <= 0)
		return -1;
	return (double)l->bytes / (double)l->backlog_bytes;
}

static const char *lag_records_text(int64_t records, char out[static UNITS_BYTES])
{
	char count[UNITS_BYTES];

	text_format(out, UNITS_BYTES, "%s rec", units_count(records, count));
	return out;
}

static enum style_role number_style(const struct lag_cells *l)
{
	return l->stale ? STYLE_STALE : STYLE_TEXT;
}

void lag_draw_delay(const struct pane *cell, const struct lag_cells *l)
{
	char text[UNITS_BYTES];

	if (l->bytes != FACT_UNKNOWN || l->syncing)
		pane_text_right(cell, 0, 0, cell->width, number_style(l), lag_delay_text(l, text));
}

void lag_draw_bytes(const struct pane *cell, const struct lag_cells *l)
{
	static const char *const arrows[2][2] = {{"↓", "↑"}, {"-", "+"}};
	char text[UNITS_BYTES];

	if (l->syncing)
		return;
	if (l->in_records) {
		if (text_width(lag_records_text(l->records, text)) > cell->width)
			units_count(l->records, text);
		pane_text_right(cell, 0, 0, cell->width, number_style(l), text);
		return;
	}
	pane_text_right(cell, 0, 0, cell->width - 1, number_style(l), units_bytes(l->bytes, text));
	if (l->trend != 0)
		pane_text(cell, 0, cell->width - 1, 1, number_style(l),
			  arrows[screen_is_ascii(cell->screen)][l->trend > 0]);
}

/* The position of a delay on the scale, from 0 to 1. */
static double scale_position(double seconds)
{
	double from = 0;

	if (seconds < VISIBLE_S)
		return 0;
	for (int i = 0; i < TICKS; from = ticks[i++].seconds)
		if (seconds < ticks[i].seconds)
			return (i + (seconds - from) / (ticks[i].seconds - from)) / TICKS;
	return 1;
}

void lag_draw_bar(const struct pane *cell, const struct lag_cells *l)
{
	bool is_ascii = screen_is_ascii(cell->screen),
	     outruns = lag_backlog_share(l) >= BACKLOG_WARNING;
	enum style_role style =
	    l->delay_ms >= LAG_WARNING_MS || outruns ? STYLE_WARNING : STYLE_BAR;
	char text[UNITS_BYTES];

	if (l->syncing && l->sync_percent < 0 && l->sync_read_bytes <= 0)
		return;
	if (l->syncing && l->sync_percent < 0)
		pane_textf(cell, 0, 0, -1, STYLE_TEXT, "%s read",
			   units_bytes(l->sync_read_bytes, text));
	else if (l->syncing)
		meter_draw_marks(cell, l->sync_percent / 100.0, STYLE_BAR, is_ascii ? ">" : "▸");
	else if (l->basis == LAG_BEST)
		pane_text(cell, 0, 0, -1, number_style(l),
			  cell->width < 9 ? "newest" : "most data");
	else if (l->bytes == 0 || (l->bytes != FACT_UNKNOWN && l->delay_ms != FACT_UNKNOWN))
		meter_draw(cell, scale_position((double)l->delay_ms / 1000),
			   l->stale ? STYLE_STALE : style);
	if (outruns)
		pane_text(cell, 0, cell->width - 1, 1, STYLE_ALERT_WARNING, "!");
}

void lag_draw_scale(const struct pane *cell)
{
	for (int x = 2; x < cell->width; x++)
		pane_glyph(cell, 0, x, STYLE_BORDER, GLYPH_TREE_DASH);
	pane_text(cell, 0, 0, -1, STYLE_DIM, "0");
	for (int i = 0; i < TICKS; i++) {
		const char *label = cell->width < RULER_COLUMNS ? ticks[i].brief : ticks[i].label;
		int end = ((i + 1) * cell->width + 1) / TICKS;

		pane_text(cell, 0, end - text_width(label), -1, STYLE_DIM, label);
	}
}
