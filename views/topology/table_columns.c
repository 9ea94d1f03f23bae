/* Fits the table to a width: which columns it has room for, the figures in them, and the words of
 * each row. */
#include <string.h>

#include "analysis/health/problem_format.h"
#include "base/number.h"
#include "base/text.h"
#include "base/wrap.h"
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

/* --- a row's state and marks: beside the figures, or in a row below --------------------------- */

#define GAP         2
#define STATE_LEAST 14 /* "no answer 12 s" */

/* How much the words that do not fit need a row. */
enum need { NEED_NONE, NEED_SPARE_ROW, NEED_WARNING, NEED_CRITICAL, NEED_URGENT };

enum style_role topology_state_style(const struct topo_row *row)
{
	return row->fact && row->health == HEALTH_OK ? STYLE_TEXT : health_style(row->health);
}

/* Returns the state for a room that may be too small. A fact then takes the place of "up". */
static const char *state_within(const struct topo_row *row, int room,
				char out[static SENTENCE_BYTES])
{
	const char *state = row->state;

	if (text_width(state) <= room)
		return state;
	if (row->fact && row->health == HEALTH_OK && room >= STATE_LEAST) {
		text_format(out, SENTENCE_BYTES, "%s%s", row->names_candidate ? "candidate, " : "",
			    row->fact);
		return out;
	}
	if (row->names_candidate && row->health == HEALTH_OK && !row->fact)
		return "candidate";
	/* Cut at its colon, "info: BUSY Redis is ..." would say nothing. */
	if (row->refused != ASK_NONE && !row->is_folded)
		state += strlen(question_name(row->refused)) + strlen(": ");
	size_t clause = text_clause(state, room);

	if (clause == 0 && !row->silent && !row->is_folded && row->resync.kind != PROBLEM_NONE)
		problem_format_brief(&(struct format_ctx){0}, &row->resync, SCOPE_ROW, out,
				     SENTENCE_BYTES);
	else
		text_format(out, SENTENCE_BYTES, "%.*s", (int)(clause ? clause : strlen(state)),
			    state);
	return out;
}

/* Returns the column for what follows. */
static int draw_state(const struct topo_row *row, const char *state, int room, const struct pane *p)
{
	while (room > 0 && !wrap_shortens_legibly(state, room))
		room--;
	if (room <= 0 || !state[0])
		return 0;
	return sentence_draw(p, 0, 0, room, topology_state_style(row), state) + GAP;
}

/* A mark gives up its reason for a whole fault, and displaces all but the start of a state. */
static void draw_state_and_marks(const struct topo_row *row, const struct pane *p)
{
	bool is_well = row->health == HEALTH_OK;
	int wanted = is_well ? (int)strcspn(row->state, ",") : text_width(row->state);
	int marks_room = p->width + (wanted > 0 ? 0 : GAP) - wanted;
	int marks = master_marks_width(&row->marks, marks_room);
	int room = max_int(p->width - marks, min_int(p->width, min_int(wanted, STATE_LEAST)));
	char text[SENTENCE_BYTES];
	const char *state = state_within(row, room, text);

	if (!row->is_folded) {
		master_marks_draw(p, 0, draw_state(row, state, room, p), &row->marks, marks_room);
		return;
	}
	/* The state may name a replica, and a mark behind it would seem to be the replica's. */
	const struct pane first = pane_sub(p, 0, 0, 1, state[0] ? p->width - room : p->width);
	int x = master_marks_draw(&first, 0, 0, &row->marks, marks_room);
	const struct pane rest = pane_sub(p, 0, x, 1, p->width - x);

	draw_state(row, state, rest.width, &rest);
}

/* Beside a master's failover column, its fault matters more than the reason for that verdict. */
static struct topo_row beside_columns(const struct topo_row *row, int room)
{
	struct topo_row brief = *row;

	if (row->is_folded && row->health != HEALTH_OK && row->state[0] &&
	    text_width(row->state) + master_marks_width(&row->marks, INT16_MAX) > room)
		brief.marks.has[MARK_NO_FAILOVER] = false;
	return brief;
}

/* "new master" stays in the line of the server's name. */
static bool keeps_new_master(const struct topo_row *row, int room)
{
	return !row->is_folded && row->marks.has[MARK_NEW_MASTER] && room >= text_width(NEW_MASTER);
}

/* Returns the bytes of the state that stay in the row's own line. */
static size_t first_part(const struct topo_row *row, int room)
{
	if (keeps_new_master(row, room))
		room = max_int(room - text_width(NEW_MASTER) - GAP, 0);
	if (text_width(row->state) <= room)
		return strlen(row->state);
	return row->is_folded || row->refused != ASK_NONE ? 0 : text_clause(row->state, room);
}

void table_words_draw(const struct topo_row *row, const struct pane *room)
{
	const struct topo_row brief = beside_columns(row, room->width);

	if (!row->continues) {
		if (room->width > 1)
			draw_state_and_marks(&brief, room);
		return;
	}
	int x = pane_textf(room, 0, 0, -1, topology_state_style(row), "%.*s",
			   (int)first_part(row, room->width), row->state);

	if (keeps_new_master(row, room->width))
		pane_text(room, 0, x > 0 ? x + GAP : 0, -1, STYLE_STRONG, NEW_MASTER);
}

bool table_words_lose_fault(const struct topo_row *row, int room)
{
	return row->is_folded && !row->continues && row->health >= HEALTH_WARNING &&
	       text_width(row->state) > room && text_clause(row->state, room) == 0;
}

void table_words_draw_rest(const struct topo_row *row, int used, const struct pane *room)
{
	struct topo_row rest = *row;

	rest.state += first_part(row, used);
	rest.state += strspn(rest.state, ":;,. ");
	if (keeps_new_master(row, used))
		master_marks_omit_new_master(&rest.marks);
	rest = beside_columns(&rest, room->width);
	draw_state_and_marks(&rest, room);
}

static enum need need_of(const struct topo_row *row, int room)
{
	int marks = master_marks_width(&row->marks, INT16_MAX);
	bool is_brief = row->is_folded && row->health != HEALTH_OK && row->state[0];
	char text[SENTENCE_BYTES];

	if (row->kind != ROW_NODE && (row->kind != ROW_GROUP || !row->is_folded))
		return NEED_NONE;
	if (text_width(row->state) + marks <= room + (row->state[0] ? 0 : GAP))
		return NEED_NONE;
	/* The first clause of a master's fault is enough. A deployment's is only the effect. */
	if (is_brief && row->group_id != 0 && text_clause(row->state, room - marks) > 0)
		return NEED_NONE;
	if (row->is_fact_urgent || master_marks_are_urgent(&row->marks))
		return NEED_URGENT;
	if (row->health == HEALTH_CRITICAL)
		return NEED_CRITICAL;
	if (row->health != HEALTH_OK || row->marks.has[MARK_NO_FAILOVER])
		return NEED_WARNING;
	if (marks > 0)
		return NEED_SPARE_ROW;
	if (!row->fact && !row->names_candidate)
		return NEED_NONE;
	if (row->fact && room < STATE_LEAST)
		return NEED_SPARE_ROW;
	return text_width(state_within(row, room, text)) > room ? NEED_SPARE_ROW : NEED_NONE;
}

static void insert_row(struct topology *t, size_t above)
{
	struct topo_row row = *topology_row_add(t, ID_WORDS | t->rows[above].id, ROW_WORDS);

	row.deployment_id = t->rows[above].deployment_id;
	row.group_id = t->rows[above].group_id;
	row.node_id = t->rows[above].node_id;
	row.filled = true;
	memmove(&t->rows[above + 2], &t->rows[above + 1], (t->count - above - 2) * sizeof(row));
	t->rows[above + 1] = row;
	t->rows[above].continues = true;
	t->view.list.pinned +=
	    above < t->view.list.pinned && (int)t->view.list.pinned < t->height - 2;
}

/* The cursor stays on its row, even if nobody has chosen that. */
static void list_again(struct topology *t)
{
	struct list *l = &t->view.list;
	bool chosen = l->chosen;

	l->chosen = true;
	topology_list_rows(t);
	l->chosen = chosen;
}

static bool is_above_open_row(const struct topology *t, size_t index)
{
	for (size_t i = index + 1; t->open_id != 0 && i < t->count; i++)
		if (t->rows[i].id == t->open_id)
			return t->count > (size_t)t->height;
	return false;
}

/* True if the words matter more than the row of a server. */
static bool may_displace(const struct topology *t, const struct topo_row *row, enum need need,
			 int room)
{
	if (t->fits_all_servers && room >= STATE_LEAST)
		return false;
	bool is_minor = row->kind == ROW_NODE || row->tells_of_replica ||
			(row->lists_replicas && !row->state[0]);

	if (t->replica_rows > 0 && is_minor)
		return need == NEED_URGENT;
	return need > NEED_SPARE_ROW;
}

/* Adds the rows of that kind, the most urgent first. False if `limit` left some out. */
static bool add_rows(struct topology *t, const struct server_table *s, const struct view_context *c,
		     const struct pane *line, bool displacing, size_t limit)
{
	for (enum need need = NEED_URGENT; need > NEED_NONE; need--)
		for (size_t i = 0; i < t->count && (int)i + 1 < t->height; i++) {
			struct topo_row *row = &t->rows[i];

			if (i >= t->view.list.pinned && is_above_open_row(t, i))
				continue; /* it would push that master's servers out of sight */
			topology_fill_row(t, row, c);
			int room = server_table_words(s, row, line).width;
			const struct topo_row brief = beside_columns(row, room);

			if (need_of(&brief, room) != need ||
			    may_displace(t, row, need, room) != displacing)
				continue;
			if (t->count >= limit)
				return false;
			insert_row(t, i);
		}
	return true;
}

bool table_words_add_rows(struct topology *t, const struct server_table *s,
			  const struct view_context *c, const struct pane *line)
{
	size_t before = t->count, height = (size_t)t->height;
	/* A table that scrolls or folds anyway can afford some rows for its faults. */
	size_t most = before > height || t->form == FORM_FOLDED ? before + (height + 2) / 5 : 0;
	bool is_complete = add_rows(t, s, c, line, true, most > height ? most : height) &&
			   add_rows(t, s, c, line, false, height);

	if (t->count > before)
		list_again(t);
	return is_complete && t->count <= height;
}
