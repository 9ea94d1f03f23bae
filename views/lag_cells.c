#include "config.h"

#include "views/lag_cells.h"

#include "base/text.h"
#include "model/series.h"

#define TREND_MIN_BYTES_S 100
#define PERCENT_FROM      17 /* minimum cell width for a percentage beside the bar */
#define PERCENT_WIDTH     7
#define HISTORY_LEVELS    8

struct lag_cells lag_cells_of(const struct view_context *c, const struct node *replica,
			      const struct lag *lag)
{
	const struct node *master = model_node(c->model, replica->upstream_id);
	const struct node *source = master && master->info_at_ms ? master : replica;
	struct lag_cells l = {.bytes = lag->bytes, .delay_ms = lag->delay_ms, .basis = lag->basis};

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

const char *lag_delay_text(const struct lag_cells *l, char out[static UNITS_BYTES])
{
	const char *bound = l->basis == LAG_UPPER_BOUND ? "<" : "";
	char time[UNITS_BYTES];

	if (l->basis == LAG_BEST || l->basis == LAG_BEHIND_BEST)
		return l->basis == LAG_BEST ? "best" : "behind";
	if (l->bytes == 0)
		return "0 s";
	if (l->delay_ms == FACT_UNKNOWN)
		return "?";
	if (l->delay_ms < 100)
		return "<0.1 s";
	if (l->delay_ms < 60000)
		text_format(out, UNITS_BYTES, "%s%s", bound, units_duration(l->delay_ms, time));
	else if (l->delay_ms < 600000)
		text_format(out, UNITS_BYTES, "%s%.1f m", bound, (double)l->delay_ms / 60e3);
	else if (l->delay_ms < 36000000)
		text_format(out, UNITS_BYTES, "%s%.0f m", bound, (double)l->delay_ms / 60e3);
	else
		text_format(out, UNITS_BYTES, "%s%.0f h", bound, (double)l->delay_ms / 3600e3);
	return out;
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

	if (l->bytes != FACT_UNKNOWN)
		pane_text_right(cell, 0, 0, cell->width, number_style(l), lag_delay_text(l, text));
}

void lag_draw_bytes(const struct pane *cell, const struct lag_cells *l)
{
	static const char *const arrows[2][2] = {{"↓", "↑"}, {"-", "+"}};
	char text[UNITS_BYTES];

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

/* Squares leave a gap between rows, so that adjacent bars do not merge. */
void lag_draw_bar(const struct pane *cell, const struct lag_cells *l)
{
	int track = cell->width >= PERCENT_FROM ? cell->width - PERCENT_WIDTH : cell->width;
	char text[UNITS_BYTES] = ">100 %";
	enum style_role style;
	double share;

	if (l->bytes == FACT_UNKNOWN || l->backlog_bytes <= 0)
		return;
	share = (double)l->bytes / (double)l->backlog_bytes;
	style = share > 1 ? STYLE_WARNING : STYLE_BAR;
	for (int x = 0; x < track; x++) {
		if (share * track < x + 0.5)
			pane_glyph(cell, 0, x, STYLE_BAR_BACK, GLYPH_MARK);
		else
			pane_text(cell, 0, x, 1, l->stale ? STYLE_STALE : style,
				  screen_is_ascii(cell->screen) ? "#" : "■");
	}
	if (share <= 1)
		text_format(text, sizeof(text), "%.0f %%", share * 100);
	if (track < cell->width)
		pane_text_right(cell, 0, track, PERCENT_WIDTH, number_style(l), text);
}

void lag_draw_history(const struct pane *cell, const struct lag_cells *l,
		      const struct node *replica)
{
	double samples[HISTORY_SAMPLES], top = (double)l->backlog_bytes;
	int64_t at_ms, bytes;
	int count = 0, first;

	if (!replica || l->bytes == FACT_UNKNOWN)
		return;
	first = replica->lag_bytes.count > cell->width ? replica->lag_bytes.count - cell->width : 0;
	for (size_t i = (size_t)first; history_at(&replica->lag_bytes, i, &at_ms, &bytes); i++) {
		samples[count++] = (double)bytes;
		top = (double)bytes > top ? (double)bytes : top;
	}
	/* pane_spark raises any value above 0 by one level, which would make the line flicker. */
	for (int i = 0; i < count; i++)
		if (samples[i] > 0 && samples[i] < top / (2 * HISTORY_LEVELS))
			samples[i] = 0;
	pane_spark(cell, 0, 0, cell->width, samples, count, top);
	if (l->stale || l->basis == LAG_BEST || l->basis == LAG_BEHIND_BEST)
		pane_restyle(cell, 0, 0, cell->width, STYLE_STALE);
}
