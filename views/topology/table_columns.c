/* The columns of the table: which ones a width has room for, and the figures in them. */
#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "views/meter.h"
#include "views/nodes/node_cells.h"
#include "views/topology/server_table.h"

#define ROLE_WIDTH    9  /* "sentinel" and a gap */
#define BESIDE_NAME   43 /* columns for role, state, lag and bar; longer names are cut */
#define BESIDE_MASTER 41 /* for a master's replicas, failover, lag, traffic and memory */
#define FIGURES       43 /* from a server's lag in bytes to its memory */
#define RATES_WIDTH   20 /* CPU, errors and evictions */
#define BESIDE_RATES  76 /* for a server's role, state, lag, bar, traffic, rates and memory */
#define NAME_KEPT     35 /* as at 80 columns; a longer name is cut for the rates */
#define STATE_WIDTH   16 /* "no reply for 4 s" */
#define NAME_LEAST    10
#define WIDE_COLUMNS  100

/* A narrow table drops the highest rank first. */
static const struct table_column all_columns[TABLE_PARTS] = {
    [PART_NAME] = {.title = "  node", .sort = COLUMN_ADDRESS + 1},
    [PART_BADGE] = {.title = ""},
    [PART_SERVER] = {.title = "server", .rank = 1},
    [PART_REPLICAS] = {.title = "replicas", .rank = 4, .right = true},
    [PART_FAILOVER] = {.title = "failover", .sort = COLUMN_STATE + 1},
    [PART_WORDS] = {.title = "", .max_width = TABLE_REST},
    [PART_BYTES] = {.title = "", .min_width = 7, .rank = 8, .right = true},
    [PART_DELAY] = {.title = "lag", .min_width = 6, .right = true, .sort = COLUMN_DELAY + 1},
    [PART_BAR] = {.title = "", .min_width = 6, .max_width = 18, .rank = 6, .right = true},
    [PART_OPS] =
	{.title = "ops/s", .min_width = 5, .rank = 2, .right = true, .sort = COLUMN_OPS + 1},
    [PART_TRAFFIC] = {.title = "", .min_width = 5, .max_width = 16, .rank = 7, .right = true},
    [PART_CPU] = {.title = "cpu", .min_width = 5, .rank = 4, .right = true, .sort = COLUMN_CPU + 1},
    [PART_ERRORS] = {.title = "err/s",
		     .min_width = 5,
		     .max_width = 6,
		     .rank = 4,
		     .right = true,
		     .sort = COLUMN_ERRORS + 1},
    [PART_EVICTIONS] = {.title = "evict/s",
			.min_width = 7,
			.max_width = 8,
			.rank = 4,
			.right = true,
			.sort = COLUMN_EVICTIONS + 1},
    [PART_MEMORY] =
	{.title = "memory", .min_width = 7, .rank = 3, .right = true, .sort = COLUMN_MEMORY + 1},
    [PART_METER] = {.title = "", .min_width = 5, .max_width = 10, .rank = 10, .right = true},
    [PART_CLIENTS] =
	{.title = "clients", .min_width = 7, .rank = 9, .right = true, .sort = COLUMN_CLIENTS + 1},
    [PART_VERSION] =
	{.title = "version", .min_width = 8, .rank = 11, .right = true, .sort = COLUMN_VERSION + 1},
    [PART_UPTIME] =
	{.title = "uptime", .min_width = 7, .rank = 12, .right = true, .sort = COLUMN_UPTIME + 1},
    [PART_LAST_WORDS] = {.title = "", .max_width = TABLE_REST, .rank = 5},
};

/* --- layout ----------------------------------------------------------------------------------- */

static bool has_rates(const struct server_table *s)
{
	return s->width >= TABLE_RATES_FROM;
}

/* Words need the room of a narrow table more. A wide one drops the lag in bytes first. */
static void size_rates(struct server_table *s)
{
	if (!has_rates(s)) {
		for (enum table_part part = PART_CPU; part <= PART_EVICTIONS; part++)
			s->columns[part].min_width = 0;
		return;
	}
	s->columns[PART_BYTES].rank = all_columns[PART_METER].rank + 1;
}

static void size_for_servers(struct server_table *s)
{
	const struct topology *t = s->topology;
	int width = s->width, words = max_int(STATE_WIDTH, (width - 50) / 3);
	int name = min_int(t->name_width, width < 70 ? width / 2 : width - BESIDE_NAME);
	int lag = all_columns[PART_DELAY].min_width + 1;

	s->indent = t->lettered ? 2 : 0;
	if (has_rates(s) && !t->more.are_alone) {
		int room = width - BESIDE_RATES - s->indent;

		name = min_int(name, max_int(room, NAME_KEPT));
		words = min_int(words, STATE_WIDTH + max_int(room - name, 0));
	}
	s->role_x = s->indent + name + (width < 60 ? 1 : 2);
	s->state_x = s->role_x + max_int(ROLE_WIDTH, t->role_width);
	int left = width - s->state_x - FIGURES;

	if (left < STATE_WIDTH && left >= STATE_WIDTH - 3) /* a little less saves a column */
		words = left;
	s->columns[PART_NAME].min_width = s->role_x - 1;
	if (t->form != FORM_FOLDED) /* a replica's lag says more than its traffic */
		s->columns[PART_BAR].rank = 1;
	if (width < WIDE_COLUMNS) /* words need the spare room more */
		s->columns[PART_BAR].max_width = 0;
	s->columns[PART_WORDS].min_width =
	    max_int(min_int(s->state_x + words, width - 1 - lag) - s->role_x, 1);
}

static int room_for_names(const struct server_table *s, int badge)
{
	return s->width - BESIDE_MASTER - (has_rates(s) ? RATES_WIDTH : 0) - badge - (badge > 0);
}

/* What the names leave of their room. */
static int room_for_words(const struct server_table *s)
{
	return room_for_names(s, s->columns[PART_BADGE].min_width) -
	       s->columns[PART_NAME].min_width - s->columns[PART_SERVER].min_width - 2;
}

/* The names of a master and of its server share what the other columns leave. */
static void size_for_masters(struct server_table *s)
{
	const struct topology *t = s->topology;
	int badge = min_int(t->badge_width, s->width < 60 ? 2 : s->width / 10);
	int room = max_int(room_for_names(s, badge), 2 * NAME_LEAST + 4);
	int server = max_int(t->server_width, text_width(all_columns[PART_SERVER].title));
	int needed = max_int(t->group_width + 3, 8),
	    wanted = max_int(needed, t->deployment_width + 3);
	int name = min_int(wanted, max_int(room - server - 1, min_int(needed, room / 2)));

	s->columns[PART_NAME].title = t->owned ? "  slots" : "  master";
	s->columns[PART_NAME].min_width = name;
	s->columns[PART_BADGE].min_width = badge;
	s->columns[PART_SERVER].min_width = min_int(server, room - name - 1);
	s->columns[PART_REPLICAS].min_width = text_width(all_columns[PART_REPLICAS].title);
	s->columns[PART_FAILOVER].min_width = text_width(all_columns[PART_FAILOVER].title);
	s->columns[PART_BYTES].rank = all_columns[PART_UPTIME].rank;
	s->columns[PART_BAR].max_width = min_int(s->columns[PART_BAR].max_width, LAG_BAR_COLUMNS);
	s->columns[PART_TRAFFIC].max_width = 8;
	s->columns[PART_WORDS].min_width =
	    s->width < WIDE_COLUMNS ? 1 : min_int(s->width / 5, (s->width - 80) / 2);
	if (has_rates(s))
		s->columns[PART_WORDS].min_width =
		    clamp(room_for_words(s), 1, s->columns[PART_WORDS].min_width);
}

/* A replica's fault gets its room before the graph of the traffic does. */
static void size_for_fleet(struct server_table *s)
{
	static const enum table_part absent[] = {PART_WORDS, PART_BYTES, PART_BAR, PART_UPTIME};
	int fault = s->topology->server_width + text_width(" down 10 s");
	int words = max_int(fault, min_int(s->width / 4, (s->width - 85) / 2));

	for (size_t i = 0; i < sizeof(absent) / sizeof(absent[0]); i++)
		s->columns[absent[i]].min_width = 0;
	s->columns[PART_METER].rank = all_columns[PART_BYTES].rank;
	s->columns[PART_LAST_WORDS].min_width =
	    s->width < WIDE_COLUMNS ? 0 : clamp(room_for_words(s) - 1, 0, words);
}

/* Returns the part that draws a column of lag, or else PART_NAME. */
static enum table_part lag_part_of(enum node_column column)
{
	static const enum table_part parts[COLUMN_COUNT] = {
	    [COLUMN_LAG] = PART_BYTES, [COLUMN_DELAY] = PART_DELAY, [COLUMN_DELAY_BAR] = PART_BAR};

	return parts[column];
}

bool server_table_has_column(enum node_column column)
{
	for (size_t i = 0; i < TABLE_PARTS; i++)
		if (all_columns[i].sort == (int)column + 1)
			return true;
	return column == COLUMN_SHARE || lag_part_of(column) != PART_NAME;
}

/* Alone, they appear in their order and the first in any case. Else they get what is left. */
static void add_more_columns(struct server_table *s, const struct more_columns *more)
{
	for (enum table_part part = PART_BYTES; more->are_alone && part <= PART_UPTIME; part++)
		s->columns[part].min_width = 0;
	if (more->hide_words)
		s->columns[PART_WORDS].min_width = 0;
	for (size_t i = 0; i < more->count; i++) {
		const struct node_column_info *info = &node_columns[more->ids[i]];

		s->columns[s->table.count++] = (struct table_column){
		    .title = node_column_title(more->ids[i]),
		    .min_width = info->min - 1,
		    .max_width = info->max - 1,
		    .rank =
			more->are_alone ? (int)i : all_columns[PART_UPTIME].rank + info->priority,
		    .right = !info->left,
		    .sort = (int)more->ids[i] + 1,
		    .paint_title = more->ids[i] == COLUMN_DELAY_BAR ? lag_draw_scale : NULL};
	}
}

/* Below the rows of masters, a server's name is in the column of theirs. */
static void align_servers(struct server_table *s)
{
	const struct table *table = &s->table;

	if (table->width[PART_SERVER] == 0)
		return;
	s->indent = table->x[PART_SERVER] - 4;
	s->role_x = table->x[PART_SERVER] + table->width[PART_SERVER] + 1;
	s->state_x = max_int(table->x[PART_FAILOVER], s->role_x + ROLE_WIDTH);
	s->omits_replica =
	    table->x[PART_WORDS] + table->width[PART_WORDS] - s->state_x < STATE_WIDTH;
	if (s->omits_replica)
		s->state_x = s->role_x;
}

const char *server_table_role(const struct server_table *s, const struct topo_row *row)
{
	bool is_plain = row->depth > 0 && strcmp(row->role_text, role_name(ROLE_REPLICA)) == 0;

	return s->omits_replica && is_plain ? "" : row->role_text;
}

void server_table_lay_out(struct server_table *s, const struct topology *t,
			  const struct view_context *c, int width)
{
	*s = (struct server_table){.topology = t, .width = width};
	memcpy(s->columns, all_columns, sizeof(all_columns));
	s->table = (struct table){.columns = s->columns,
				  .count = TABLE_PARTS,
				  .untitled = true,
				  .descending = table_order_descends(t)};
	size_rates(s);
	size_for_servers(s);
	if (t->form == FORM_FOLDED)
		size_for_masters(s);
	if (t->is_fleet)
		size_for_fleet(s);
	add_more_columns(s, &t->more);
	for (size_t i = 0; t->view.is_sorted && i < s->table.count; i++)
		if (s->columns[i].sort == (int)t->order + 1)
			s->table.sorted = &s->columns[i];
	table_layout(&s->table, &(struct list){0}, 1, width);
	if (t->form == FORM_FOLDED)
		align_servers(s);
	s->totals =
	    t->is_fleet ? (struct totals){.traffic_scale = t->traffic_scale} : totals_now(c);
}

/* A silent node's numbers are outdated, except its lag, which its master still reports. */
static bool has_figure(const struct topo_row *row, enum table_part part)
{
	if (part < PART_BAR && row->lag.basis == LAG_BEST && !row->lag.syncing)
		return false; /* the bar says that it has the most data */
	if (part <= PART_BAR)
		return row->lag.bytes != FACT_UNKNOWN || row->lag.syncing ||
		       (part == PART_DELAY && row->lag.in_records);
	if (row->silent || part >= PART_VERSION)
		return !row->silent && (row->kind != ROW_NODE || row->node_id != 0);
	/* Only the list of servers has the load of a Sentinel. */
	return row->role != ROLE_SENTINEL ||
	       (row->cells && (part == PART_OPS || part == PART_CLIENTS));
}

static bool has_no_figures(const struct topo_row *row)
{
	return row->silent && row->state[0] && !has_figure(row, PART_DELAY);
}

/* Two blanks keep "may fail" and "refuses writes" from reading as one phrase. */
static int behind_failover(const struct server_table *s, const struct topo_row *row)
{
	return s->table.x[PART_FAILOVER] +
	       max_int(s->table.width[PART_FAILOVER] + 1, text_width(row->failover) + 2);
}

struct pane server_table_words(const struct server_table *s, const struct topo_row *row,
			       const struct pane *p)
{
	const struct table *table = &s->table;
	enum table_part own = s->topology->is_fleet ? PART_LAST_WORDS : PART_WORDS;
	int role = text_width(server_table_role(s, row));
	int x = max_int(s->state_x, s->role_x + role + (role > 0)), end = s->width - 1;

	if (row->is_folded && has_no_figures(row))
		return pane_sub(p, 0, behind_failover(s, row), 1, end - behind_failover(s, row));
	if (row->is_folded) {
		x = max_int(table->x[own], behind_failover(s, row));
		return pane_sub(p, 0, x, 1, max_int(table->x[own] + table->width[own] - x, 0));
	}
	for (size_t i = table->count; i-- > TABLE_PARTS;)
		if (table->width[i] > 0)
			end = table->x[i] - 1;
	for (enum table_part part = PART_UPTIME; part >= PART_BYTES; part--)
		if (table->width[part] > 0 && has_figure(row, part))
			end = table->x[part] - 1;
	return pane_sub(p, 0, x, 1, end - x);
}

struct pane server_table_rates(const struct server_table *s, const struct pane *p)
{
	const struct table *table = &s->table;
	int x = table->x[PART_CPU], end = table->x[PART_EVICTIONS] + table->width[PART_EVICTIONS];
	bool is_sorted = table->sorted && table->sorted >= &s->columns[PART_CPU] &&
			 table->sorted <= &s->columns[PART_EVICTIONS];

	return pane_sub(p, 0, x, 1, table->width[PART_EVICTIONS] > 0 && !is_sorted ? end - x : 0);
}

/* --- figures ---------------------------------------------------------------------------------- */

static bool is_rate(enum table_part part)
{
	return part >= PART_CPU && part <= PART_EVICTIONS;
}

static const char *rate_text(const struct topo_row *row, enum table_part part,
			     char out[static NODE_CELL_BYTES])
{
	int64_t value = row->rates[part - PART_CPU];

	if (value < 0)
		return "?";
	return part == PART_CPU ? totals_percent_text((double)value, out)
				: units_count(units_calm(value), out);
}

static const char *figure_text(const struct topo_row *row, enum table_part part,
			       char out[static NODE_CELL_BYTES])
{
	if (part == PART_VERSION)
		return row->version[0] ? row->version : "?";
	if (is_rate(part))
		return rate_text(row, part, out);
	if (part == PART_MEMORY && row->memory_percent >= 0)
		return totals_percent_text(row->memory_percent, out);
	if (part == PART_UPTIME)
		node_value_text(COLUMN_UPTIME, row->uptime_s, out);
	else if (part == PART_MEMORY)
		units_bytes(row->memory_bytes, out);
	else
		units_count(units_calm(part == PART_OPS ? row->ops : row->clients), out);
	return out;
}

static enum style_role figure_style(const struct server_table *s, const struct topo_row *row,
				    enum table_part part)
{
	if (row->stale)
		return STYLE_STALE;
	if (part == PART_OPS && row->role == ROLE_MASTER && totals_stands_out(&s->totals, row->ops))
		return STYLE_STRONG;
	if (part == PART_MEMORY && row->is_memory_short)
		return STYLE_WARNING;
	if (is_rate(part) && row->rates[part - PART_CPU] <= 0)
		return STYLE_DIM;
	if (part == PART_ERRORS)
		return STYLE_STRONG;
	return part >= PART_VERSION ? STYLE_DIM : STYLE_TEXT;
}

static enum style_role meter_style(const struct topo_row *row)
{
	if (row->stale)
		return STYLE_STALE;
	return row->is_memory_short ? STYLE_WARNING : STYLE_BAR;
}

static void draw_traffic(const struct server_table *s, const struct view_context *c,
			 const struct topo_row *row, const struct pane *cell)
{
	const struct node *n = model_node(c->model, row->measured_id);
	float values[SPARKLINE_MAX];

	if (!n)
		return;
	totals_read_node(c, n, SERIES_OPS, values, cell->width);
	sparkline_draw(cell, values, s->totals.traffic_scale);
}

static void draw_figure(const struct server_table *s, const struct view_context *c,
			const struct topo_row *row, enum table_part part, const struct pane *cell)
{
	char text[NODE_CELL_BYTES];

	if (part == PART_DELAY && !row->lag.in_records) {
		lag_draw_delay(cell, &row->lag);
	} else if (part <= PART_DELAY) {
		lag_draw_bytes(cell, &row->lag);
	} else if (part == PART_BAR) {
		lag_draw_bar(cell, &row->lag);
	} else if (part == PART_TRAFFIC) {
		draw_traffic(s, c, row, cell);
	} else if (part != PART_METER) {
		pane_text_right(cell, 0, 0, cell->width, figure_style(s, row, part),
				figure_text(row, part, text));
	} else if (row->memory_percent >= 0) {
		meter_draw(cell, row->memory_percent / 100, meter_style(row));
	}
}

static void draw_more_columns(const struct server_table *s, const struct view_context *c,
			      const struct topo_row *row, const struct pane *p)
{
	enum style_role style = row->stale ? STYLE_STALE : STYLE_TEXT;

	for (size_t i = TABLE_PARTS; i < s->table.count; i++) {
		const struct pane cell = pane_sub(p, 0, s->table.x[i], 1, s->table.width[i]);
		enum table_part lag = lag_part_of(s->topology->more.ids[i - TABLE_PARTS]);
		const char *text = row->cells[i - TABLE_PARTS];

		if (cell.width <= 0)
			continue;
		if (lag != PART_NAME && has_figure(row, lag))
			draw_figure(s, c, row, lag, &cell);
		else if (s->columns[i].right)
			pane_text_right(&cell, 0, 0, cell.width, style, text);
		else
			addr_draw(&cell, 0, 0, cell.width, style, text);
	}
}

void server_table_draw_figures(const struct server_table *s, const struct view_context *c,
			       const struct topo_row *row, const struct pane *p)
{
	for (enum table_part part = PART_BYTES; part <= PART_UPTIME; part++) {
		const struct pane cell = pane_sub(p, 0, s->table.x[part], 1, s->table.width[part]);

		if (cell.width > 0 && has_figure(row, part))
			draw_figure(s, c, row, part, &cell);
		else if (row->is_folded && !has_no_figures(row) && s->columns[part].sort != 0 &&
			 part < PART_VERSION)
			pane_text_right(&cell, 0, 0, cell.width, STYLE_DIM, "-");
	}
	draw_more_columns(s, c, row, p);
}
