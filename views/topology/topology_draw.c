/* The rows on the screen: tree, state and as many columns as there is room for; and everything
 * about the selected one. */
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "analysis/health/problem_format.h"
#include "model/server_kind.h"
#include "views/labelled_lines.h"
#include "views/meter.h"
#include "views/topology/topology.h"
#include "views/totals.h"
#include "analysis/reach/access.h"
#include "analysis/state/server_state.h"

static void uptime_text(int64_t seconds, char *out)
{
	if (seconds == FACT_UNKNOWN || seconds < 0)
		snprintf(out, UNITS_BYTES, "?");
	else if (seconds < 60)
		snprintf(out, UNITS_BYTES, "<1 m");
	else if (seconds < 3600)
		snprintf(out, UNITS_BYTES, "%lld m", (long long)(seconds / 60));
	else if (seconds < 2 * 86400)
		snprintf(out, UNITS_BYTES, "%lld h", (long long)(seconds / 3600));
	else
		snprintf(out, UNITS_BYTES, "%lld d", (long long)(seconds / 86400));
}

/* In the order of the screen. */
enum column { COL_STATE, COL_BYTES, COL_DELAY, COL_BAR, COL_OPS, COL_TRAFFIC, COL_MEMORY, COL_METER, COL_CLIENTS,
	      COL_VERSION, COL_UPTIME, COLUMNS };
static const char *const titles[COLUMNS] = {
    [COL_STATE] = "state",     [COL_DELAY] = "lag",       [COL_OPS] = "ops/s",    [COL_MEMORY] = "memory",
    [COL_CLIENTS] = "clients", [COL_VERSION] = "version", [COL_UPTIME] = "uptime"};

#define BYTES_WIDTH 8

/* Columns appear and grow in this order, until the width is used up. A width includes the gap on the left. */
static const struct {
	enum column column;
	int width;
} growth[] = {{COL_STATE, 14},   {COL_DELAY, 7},    {COL_BAR, 7},     {COL_STATE, 22},  {COL_OPS, 6},
	      {COL_MEMORY, 7},   {COL_TRAFFIC, 6},  {COL_METER, 6},   {COL_CLIENTS, 8},
	      {COL_STATE, 28},   {COL_BAR, 10},     {COL_OPS, 7},     {COL_TRAFFIC, 9}, {COL_MEMORY, 8},
	      {COL_STATE, 30},   {COL_METER, 11},   {COL_BYTES, BYTES_WIDTH},           {COL_VERSION, 9},
	      {COL_STATE, 38},   {COL_BAR, 13},     {COL_UPTIME, 8},  {COL_STATE, 42},  {COL_TRAFFIC, 17},
	      {COL_BAR, 19},     {COL_METER, 21},   {COL_TRAFFIC, 25}};

/* The server that has a row's figures: a folded group has its master's. May be NULL. */
static const struct node *measured_node(const struct view_context *c, const struct topo_row *row)
{
	return model_node(c->model, row->is_folded ? row->members[0].node_id : row->node_id);
}

/* Counts are calmed as in the table of nodes. */
static void cell_text(const struct topo_row *row, enum column column, double memory_percent, char out[static UNITS_BYTES])
{
	if (column == COL_VERSION)
		text_format(out, UNITS_BYTES, "%s", row->version[0] ? row->version : "?");
	else if (column == COL_UPTIME)
		uptime_text(row->uptime_s, out);
	else if (column == COL_MEMORY && memory_percent >= 0)
		text_format(out, UNITS_BYTES, "%s", totals_percent_text(memory_percent, (char[UNITS_BYTES]){0}));
	else if (column == COL_MEMORY)
		units_bytes(row->memory_bytes, out);
	else
		units_count(units_calm(column == COL_OPS ? row->ops : row->clients), out);
}

#define ROLE_WIDTH     9 /* "sentinel" and a gap */
#define BESIDE_NAME    43 /* columns for role, state, lag and bar; longer names are cut to keep them */
#define SHARD_WIDTH    13 /* "A  5461 slots" */
#define STATE_LEAST    14 /* "no answer 12 s" */
#define FACT_LEAST     25 /* "refused 1.2k connections…" */
#define URGENT_LEAST   30 /* with fewer columns, an urgent fact is left to the status line */
#define NO_REPLICA     "no replica"
#define NOTE_ROWS      2  /* kept free, so that the notes of an incident move no pane */

struct layout {
	const struct view_context *context;
	const struct topology *topology;
	int indent, name, role, state;
	int master, replicas; /* in a folded row */
	int x[COLUMNS], width[COLUMNS]; /* width 0: hidden */
	struct totals totals;           /* what a row's traffic is compared with */
};

static struct layout layout_for(const struct topology *t, const struct view_context *c, int width)
{
	struct layout l = {.context = c, .topology = t, .indent = t->lettered ? 2 : 0};
	int shard = width - 2 * t->name_width > 40 ? SHARD_WIDTH : SHARD_WIDTH - (int)strlen(" slots");
	int group = t->owned ? shard : t->group_width < width / 4 ? t->group_width : width / 4;
	int room = width < 70 || width - BESIDE_NAME > width / 2 ? width / 2 : width - BESIDE_NAME;

	l.name = t->name_width < room ? t->name_width : room;
	l.role = l.indent + l.name + 2;
	if (width < 60)
		l.role--;
	l.state = l.role + max_int(ROLE_WIDTH, t->role_width);
	l.master = 2 + group + 2;
	l.replicas = l.master + (l.name > 10 ? l.name - 2 : 8);
	if (t->form == FORM_FOLDED && l.state < l.replicas)
		l.state = l.replicas;
	room = width - l.state - 1; /* the last column is for scroll marks */
	for (size_t i = 0; i < sizeof(growth) / sizeof(growth[0]); i++) {
		int more = growth[i].width - l.width[growth[i].column];

		if (more > room)
			break;
		l.width[growth[i].column] += more;
		room -= more;
	}
	l.width[COL_STATE] += room;
	l.x[COL_STATE] = l.state;
	for (size_t i = 1; i < COLUMNS; i++)
		l.x[i] = l.x[i - 1] + l.width[i - 1];
	return l;
}

static int draw_tree(const struct pane *p, int y, int x, const struct topo_row *row)
{
	for (unsigned d = 1; d < row->depth; d++) {
		if (row->lines & (1u << d))
			pane_glyph(p, y, x, STYLE_DIM, GLYPH_TREE_LINE);
		x += 2;
	}
	if (row->depth == 0)
		return x;
	pane_glyph(p, y, x, STYLE_DIM, row->last ? GLYPH_TREE_END : GLYPH_TREE_TEE);
	pane_glyph(p, y, x + 1, STYLE_DIM, GLYPH_TREE_DASH);
	return x + 2;
}

enum style_role topology_state_style(const struct topo_row *row)
{
	return row->fact && row->health == HEALTH_OK ? STYLE_TEXT : health_style(row->health);
}

/* A problem that is cut after its first word, or before a unit, can mean anything. */
static bool fits_legibly(const char *problem, int columns)
{
	char shorter[SENTENCE_BYTES];

	text_shorten(problem, columns, "~", shorter, sizeof(shorter));
	const char *cut = strchr(shorter, '~');

	return columns >= 8 && (!cut || (cut > shorter && strchr(shorter, ' ') && !isdigit((unsigned char)cut[-1])));
}

/* Shortens a fact, but not between a number and its unit. */
static int draw_fact(const struct pane *p, int y, int x, int room, enum style_role style, const char *fact)
{
	while (room > STATE_LEAST && !fits_legibly(fact, room))
		room--;
	return sentence_draw(p, y, x, room, style, fact);
}

/* Writes the state of a narrow row with a fact, which takes the place of "up" and of the slots. */
static const char *fact_state(const struct topo_row *row, char out[static SENTENCE_BYTES])
{
	text_format(out, SENTENCE_BYTES, "%s%s", row->names_candidate ? "candidate, " : "", row->fact);
	return out;
}

/* What is worse comes first in it: where there is no room for all, the rest goes. */
static int draw_state(const struct pane *p, int y, int x, int room, enum style_role style,
		       const struct topo_row *row)
{
	const char *state = row->state;
	char text[SENTENCE_BYTES];
	size_t clause;

	if (row->fact && room >= STATE_LEAST && row->before_fact + (int)strlen(", ") + text_width(row->fact) > room)
		return draw_fact(p, y, x, room, style, fact_state(row, text));
	/* Cut at its colon "info: BUSY Redis is ..." would say nothing. */
	if (row->refused != ASK_NONE && text_width(state) > room)
		state += strlen(question_name(row->refused)) + 2;
	clause = text_clause(state, room);
	text_format(text, sizeof(text), "%.*s", clause ? (int)clause : (int)strlen(state), state);
	if (!clause && !row->silent && row->resync.kind != PROBLEM_NONE)
		problem_format_brief(&(struct format_ctx){0}, &row->resync, SCOPE_ROW, text, sizeof(text));
	return sentence_draw(p, y, x, room, style, text);
}

/* A silent node's numbers are outdated, except its lag, which its master still reports. */
static bool has_cell(const struct topo_row *row, enum column column)
{
	if (column <= COL_BAR)
		return row->lag.bytes != FACT_UNKNOWN || row->lag.syncing ||
		       (column == COL_DELAY && row->lag.in_records);
	return !row->silent && (row->role != ROLE_SENTINEL || column >= COL_VERSION);
}

/* How much of the state is more important than the cells that it would cover. */
static int essential_width(const struct topo_row *row)
{
	char text[SENTENCE_BYTES];

	if (row->is_fact_urgent)
		return text_width(fact_state(row, text));
	if (row->fact && row->names_candidate)
		return text_width(fact_state(row, text)) - max_int(text_width(row->fact) - FACT_LEAST, 0);
	if (row->health < HEALTH_WARNING || row->lag.syncing)
		return 0;
	if (row->odd_role || row->lag.bytes == FACT_UNKNOWN || row->refused != ASK_NONE ||
	    (row->silent && row->resync.kind == PROBLEM_NONE))
		return text_width(row->state);
	text_format(text, sizeof(text), "%.*s", (int)strcspn(row->state, ",:;"), row->state);
	return text_width(text);
}

static void draw_traffic(const struct pane *cell, const struct topo_row *row, const struct layout *l)
{
	const struct node *n = measured_node(l->context, row);
	float values[SPARKLINE_MAX];

	if (!n)
		return;
	totals_read_node(l->context, n, SERIES_OPS, values, cell->width);
	sparkline_draw(cell, values, l->totals.traffic_scale);
}

static bool is_hot(const struct topo_row *row, const struct layout *l)
{
	return row->role == ROLE_MASTER && totals_stands_out(&l->totals, row->ops);
}

static enum style_role figure_style(const struct topo_row *row, enum column column, const struct layout *l)
{
	if (row->stale)
		return STYLE_STALE;
	if (column == COL_OPS && is_hot(row, l))
		return STYLE_STRONG;
	return column >= COL_VERSION ? STYLE_DIM : STYLE_TEXT;
}

static void draw_cell(const struct pane *cell, const struct topo_row *row, enum column column, const struct layout *l)
{
	double memory_percent = totals_memory_percent(measured_node(l->context, row));
	char text[UNITS_BYTES];

	if (column == COL_DELAY && !row->lag.in_records) {
		lag_draw_delay(cell, &row->lag);
	} else if (column <= COL_DELAY) {
		lag_draw_bytes(cell, &row->lag);
	} else if (column == COL_BAR) {
		lag_draw_bar(cell, &row->lag);
	} else if (column == COL_TRAFFIC) {
		draw_traffic(cell, row, l);
	} else if (column == COL_METER) {
		if (memory_percent >= 0)
			meter_draw(cell, memory_percent / 100, row->stale ? STYLE_STALE : STYLE_BAR);
	} else {
		cell_text(row, column, memory_percent, text);
		pane_text_right(cell, 0, 0, cell->width, figure_style(row, column, l), text);
	}
}

/* Draws the cells from column `from` on. Returns where the first one begins. */
static int draw_cells(const struct pane *p, int y, int from, const struct topo_row *row, const struct layout *l)
{
	int end = p->width;

	for (enum column i = COLUMNS - 1; i > COL_STATE && l->x[i] >= from; i--) {
		struct pane cell = pane_sub(p, y, l->x[i] + 1, 1, l->width[i] - 1);

		if (l->width[i] == 0 || !has_cell(row, i) || (i == COL_BAR && row->silent && l->x[COL_DELAY] < from))
			continue;
		draw_cell(&cell, row, i, l);
		end = l->x[i];
	}
	return end;
}

/* Without a column of their own, the bytes that a replica lacks use the room that its state leaves. */
static void draw_spare_bytes(const struct pane *p, int y, int from, const struct topo_row *row, const struct layout *l)
{
	const struct pane cell = pane_sub(p, y, l->x[COL_DELAY] - BYTES_WIDTH + 1, 1, BYTES_WIDTH - 1);

	if (l->width[COL_BYTES] == 0 && l->width[COL_DELAY] > 0 && row->lag.bytes != FACT_UNKNOWN &&
	    from <= l->x[COL_DELAY] - BYTES_WIDTH)
		lag_draw_bytes(&cell, &row->lag);
}

static int draw_letter(const struct pane *p, int y, int x, const struct topo_row *row)
{
	char letter[2] = {owner_letter(row->rank), '\0'};

	return row->owner == NONE ? x : pane_text(p, y, x, 1, owner_style(row->rank), letter) + 1;
}

/* Returns how much of `room` a state may take before the marks. They never displace its first `least` columns. */
static int room_beside_marks(int room, int marks, int least)
{
	return max_int(room - marks, min_int(room, least));
}

/* Returns how much of a state matters more than a mark's reason or a figure: a whole fault, or only "up". */
static int width_before_marks(const struct topo_row *row)
{
	return row->health == HEALTH_OK ? (int)strcspn(row->state, ",") : text_width(row->state);
}

static void draw_node(const struct pane *p, int y, const struct topo_row *row, const struct layout *l)
{
	enum style_role style = health_style(row->health);
	int x = draw_tree(p, y, l->indent, row), end;

	x = pane_glyph(p, y, x, style, health_glyph(row->health)) + 1;
	addr_draw(p, y, x, l->role - 1 - x,
		  row->stale && row->health < HEALTH_WARNING ? STYLE_STALE : STYLE_STRONG, row->name);
	pane_text(p, y, l->role, l->state - l->role,
		      row->odd_role ? STYLE_CRITICAL : row->silent ? STYLE_TEXT : role_style(row->role), row->role_text);
	draw_letter(p, y, 0, row);
	int marks_room = p->width - l->state - width_before_marks(row);
	int marks = master_marks_width(&row->marks, marks_room);
	int state_width = max_int(essential_width(row), marks > 0 ? width_before_marks(row) : 0);

	end = draw_cells(p, y, l->state + state_width + marks, row, l);
	int least = row->health == HEALTH_OK ? width_before_marks(row) : STATE_LEAST;

	x = draw_state(p, y, l->state, room_beside_marks(end - l->state, marks, least), topology_state_style(row), row);
	master_marks_draw(p, y, x + 2, &row->marks, marks_room);
	draw_spare_bytes(p, y, x + marks, row, l);
}

/* Lists the replicas that fit, each with its problem, and counts the others. Returns the next free column. */
static int draw_replicas(const struct pane *p, int x, const struct topo_row *row)
{
	for (size_t i = 1; i < row->member_count; i++) {
		const struct topo_member *m = &row->members[i];
		int end = p->width - (i + 1 < row->member_count ? 4 : 0);

		if (i == FOLD_MEMBERS || !m->name || x + 2 + text_width(m->name) > (i == 1 ? p->width : end)) {
			if (x + 2 <= p->width)
				x = pane_textf(p, 0, x, -1, STYLE_DIM, "+%zu", row->member_count - i);
			return x + 2;
		}
		x = pane_glyph(p, 0, x, health_style(m->health), health_glyph(m->health)) + 1;
		x = pane_text(p, 0, x, -1, STYLE_TEXT, m->name);
		if (m->health != HEALTH_OK && row->members[0].health == HEALTH_OK && fits_legibly(m->state, end - x - 1))
			x = sentence_draw(p, 0, x + 1, end - x - 1, health_style(m->health), m->state);
		x += 2;
	}
	return x;
}

/* A problem of the master, or of no single server, takes the place of the numbers. */
static const char *folded_problem(const struct topo_row *row)
{
	if (row->members[0].health != HEALTH_OK)
		return row->members[0].state;
	return row->state;
}

static bool says_no_replica(const struct topo_row *row)
{
	return !folded_problem(row)[0] && row->member_count == 1 && !row->is_spread && !row->marks.has[MARK_NO_FAILOVER];
}

static bool shows_fact(const struct topo_row *row)
{
	return row->health == HEALTH_OK && row->fact;
}

/* Returns the columns of a folded row's fact that matter more than its lag. */
static int fact_essential(const struct topo_row *row)
{
	return row->is_fact_urgent ? text_width(row->fact) : min_int(text_width(row->fact), row->before_fact + FACT_LEAST);
}

/* Returns the columns that a folded row needs for its problem, its fact, or else its first replica. */
static int folded_essential(const struct topo_row *row)
{
	const struct topo_member *replica = &row->members[1];

	if (folded_problem(row)[0])
		return text_width(folded_problem(row));
	if (shows_fact(row))
		return (says_no_replica(row) ? text_width(NO_REPLICA) + 2 : 0) + fact_essential(row);
	if (!replica->name)
		return 0;
	return 2 + text_width(replica->name) + (replica->health != HEALTH_OK ? 1 + STATE_LEAST : 0);
}

/* Beside a fact, a mark drops its reason before a figure is covered. */
static int folded_marks_room(const struct topo_row *row, int width, const struct layout *l)
{
	return (shows_fact(row) ? l->x[COL_OPS] : width) - l->replicas - folded_essential(row);
}

size_t topology_replicas_fitting(const struct topology *t, const struct view_context *c, const struct topo_row *row)
{
	const struct layout l = layout_for(t, c, t->width);
	const char *problem = folded_problem(row);
	int room = problem[0] ? t->width - l.replicas - text_width(problem) - 2 : l.x[COL_BYTES] - l.replicas;
	int marks = master_marks_width(&row->marks, folded_marks_room(row, t->width, &l));
	size_t count = 0;

	room -= marks;
	while (count + 1 < FOLD_MEMBERS && row->members[count + 1].name) {
		const struct topo_member *m = &row->members[count + 1];
		bool needs_no_other_row = count == 0 && !problem[0] && marks == 0; /* which would be no wider */

		room -= 2 + text_width(m->name);
		if (room < 0 && !needs_no_other_row)
			break;
		if (m->health != HEALTH_OK && !problem[0])
			room -= 1 + text_width(m->state);
		room -= 2;
		count++;
	}
	return count;
}

/*
 * Draws the replicas of a healthy folded row, and then its fact. If both do not fit, the fact takes the place
 * of their names, and is then shortened.
 */
static void draw_replicas_and_fact(const struct pane *p, int x, const struct topo_row *row)
{
	const struct pane names = pane_sub(p, 0, 0, 1, max_int(p->width - text_width(row->fact) - 2, 0));

	if (p->width - x < min_int(text_width(row->fact), row->is_fact_urgent ? URGENT_LEAST : STATE_LEAST)) {
		draw_replicas(p, x, row);
		return;
	}
	if (names.width - x >= (int)strlen("+1"))
		x = draw_replicas(&names, x, row);
	draw_fact(p, 0, x, p->width - x, STYLE_TEXT, row->fact);
}

static void draw_folded(const struct pane *p, int y, const struct topo_row *row, const struct layout *l)
{
	const struct topo_member *master = &row->members[0];
	const char *problem = folded_problem(row);
	int marks_room = folded_marks_room(row, p->width, l);
	int marks = master_marks_width(&row->marks, marks_room);
	int cells_from = marks > 0 || shows_fact(row) ? l->replicas + marks + folded_essential(row) : 0;
	bool has_cells = !problem[0] && (row->health == HEALTH_OK || cells_from <= l->x[COL_DELAY]);

	if (shows_fact(row) && !row->is_fact_urgent)
		cells_from = min_int(cells_from, max_int(l->x[COL_OPS], l->replicas + marks));
	struct pane line = pane_sub(p, y, 0, 1, has_cells ? draw_cells(p, y, cells_from, row, l) : p->width);
	int x = pane_glyph(p, y, 0, health_style(row->health), health_glyph(row->health)) + 1;

	draw_letter(p, y, x, row);
	if (l->topology->owned)
		pane_textf(p, y, x + 2, -1, STYLE_TEXT, "%5zu%s", row->owner != NONE ? l->topology->owned[row->owner].slots : 0,
			   l->master > SHARD_WIDTH ? " slots" : "");
	else
		addr_draw(p, y, x, l->master - x - 2, STYLE_TITLE, row->name);
	addr_draw(p, y, l->master, l->replicas - l->master - 2, STYLE_STRONG, master->name);
	x = l->replicas;
	if (problem[0])
		x = sentence_draw(p, y, x, room_beside_marks(p->width - x, marks, STATE_LEAST), health_style(row->health), problem) + 2;
	x = master_marks_draw(p, y, x, &row->marks, marks_room);
	if (says_no_replica(row))
		x = pane_text(&line, 0, x, -1, STYLE_DIM, NO_REPLICA) + 2;
	if (shows_fact(row))
		draw_replicas_and_fact(&line, x, row);
	else
		draw_replicas(&line, x, row);
	if (row->health >= HEALTH_WARNING)
		pane_tint(p, y, health_tint(row->health));
}

/* One fact or both, as there is room. */
static int draw_heading_state(const struct pane *p, int y, int x, int room, const struct topo_row *row)
{
	enum style_role style = row->health == HEALTH_OK ? STYLE_DIM : STYLE_TEXT;
	int first = text_width(row->state);

	if (!first || first > room)
		return x;
	x = pane_text(p, y, x, -1, style, row->state);
	if (row->more[0] && first + 2 + text_width(row->more) <= room) {
		x = pane_text(p, y, x, -1, style, "  ");
		x = pane_text(p, y, x, -1, row->more_is_bad ? STYLE_CRITICAL : style, row->more);
	}
	return x + 2;
}

#define READY_FORMS 2
#define READY_BYTES WITH_ADDRESSES(3, 128)

/* Writes "6380 would refuse writes if the master fails", or leaves that form empty, and then the verdict. Returns the form
 * that must fit before other facts are shown. */
static int ready_forms(const struct model *m, const struct topo_row *row, char forms[][READY_BYTES])
{
	const struct topo_chance *c = &row->chance;
	const struct node *next = model_node(m, c->candidate_id);
	const char *verb = c->certain ? "would" : "might";
	char addr[ENDPOINT_TEXT_BYTES];

	if (!c->tells_next) {
		text_format(forms[1], READY_BYTES, "%s", c->verdict ? c->verdict : "");
		return 1;
	}
	text_format(forms[1], READY_BYTES, "next %s %s", verb, c->harm);
	if (!next || server_acts_as_master(next) || (next->is_hidden && !next->member && !access_is_replica(m, next)))
		return 1;
	text_format(forms[0], READY_BYTES, "%s %s %s%s", endpoint_format(&next->addr, addr), verb, c->harm,
		    c->lost ? "" : " if the master fails");
	return 0;
}

/* Whether it can fail over comes first: without it no other word of the head matters. */
static void draw_heading(const struct pane *p, int y, const struct model *m, const struct topo_row *row,
			 const struct layout *l)
{
	char ready[READY_FORMS][READY_BYTES] = {""};
	int x = 0, room, form = 0, least = ready_forms(m, row, ready), shortest;

	for (size_t i = 0; i < READY_FORMS; i++)
		view_use_names(l->context, ready[i], sizeof(ready[i]));
	shortest = text_width(ready[READY_FORMS - 1]);
	if (row->can_fold)
		x = pane_glyph(p, y, x, health_style(row->health), health_glyph(row->health)) + 1;
	x = draw_letter(p, y, x, row);
	/* A name as long as the pane must not hide what is said of it. */
	room = p->width - x - 2 - (shortest ? shortest : text_width(row->state));
	x = pane_text(p, y, x, room < 14 ? 14 : room, STYLE_TITLE, row->name) + 2;
	room = p->width - x - (shortest ? 2 + text_width(ready[least]) : 0);
	x = draw_heading_state(p, y, x, room, row);
	while (form + 1 < READY_FORMS &&
	       (!ready[form][0] || text_width(ready[form]) > p->width - x))
		form++;
	pane_text(p, y, x, -1, row->chance.style, ready[form]);
}

static void draw_row(const struct pane *p, int y, const struct model *m, const struct topo_row *full,
		     const struct layout *l)
{
	struct topo_row row = *full;
	struct arena shortened = {0};
	enum style_role style = health_style(row.health);
	struct pane node = pane_sub(p, y, l->indent + 2 * row.depth, 1, p->width); /* all but the tree's lines */

	row.name = view_copy_with_names(l->context, &shortened, row.name);
	row.state = view_copy_with_names(l->context, &shortened, row.state);
	if (row.kind == ROW_NODE)
		draw_node(p, y, &row, l);
	else if (row.kind == ROW_NOTE)
		sentence_draw(p, y, pane_glyph(p, y, 0, style, health_glyph(row.health)) + 1, -1, style, row.state);
	else
		draw_heading(p, y, m, &row, l);
	if (row.kind == ROW_NODE && row.health >= HEALTH_WARNING)
		pane_tint(&node, 0, health_tint(row.health));
	arena_clear(&shortened);
}

/* Titles may stand on the frame, to the right of column `from`, so each gets a blank on both sides. */
static void draw_title(const struct pane *p, int from, int x, const char *title)
{
	if (x > from)
		pane_textf(p, 0, x - 1, -1, STYLE_DIM, " %s ", title);
}

static void draw_titles(const struct pane *p, int from, const struct layout *l)
{
	if (l->topology->form == FORM_FOLDED) {
		draw_title(p, from, 2, l->topology->owned ? "shard" : "name");
		draw_title(p, from, l->master, "master");
		draw_title(p, from, l->replicas, "replicas");
	} else if (from == 0) {
		draw_title(p, from, l->indent + 2, "node");
		draw_title(p, from, l->role, "role");
		draw_title(p, from, l->state, titles[COL_STATE]);
	}
	for (size_t i = COL_DELAY; i < COLUMNS; i++)
		if (l->width[i] > 0 && titles[i])
			draw_title(p, from, l->x[i] + l->width[i] - text_width(titles[i]), titles[i]);
}

void topology_draw_flat_row(const struct topology *t, const struct view_context *c, const struct pane *p,
			    const struct topo_row *row)
{
	struct layout l = layout_for(t, c, p->width);

	l.totals = totals_now(c);
	draw_row(p, 0, c->model, row, &l);
}

void topology_draw_flat_titles(const struct topology *t, const struct view_context *c, const struct pane *p, int from)
{
	const struct layout l = layout_for(t, c, p->width);

	draw_titles(p, from, &l);
}

/* --- details ------------------------------------------------------------------------------- */

static void detail_sentinels(struct labelled_lines *lines, const struct view_context *c,
			    const struct node *n)
{
	const struct group *g = model_group(c->model, n->group_id);
	const struct member_view *said = g ? group_replica_view(g, n->id) : NULL;
	char text[SENTENCE_BYTES] = "", addr[ENDPOINT_TEXT_BYTES];
	const struct node *who = said ? model_node(c->model, said->sentinel_id) : NULL;

	if (g && node_is_master_of(c->model, n, g) && g->view_count > 0)
		snprintf(
		    text, sizeof(text), "%zu of %zu report it down (s_down), %zu agreed (o_down)",
		    group_sdown_count(c->model, g), g->view_count, group_odown_count(c->model, g));
	else if (said)
		text_format(text, sizeof(text), "for %s:%s%s link to its master %s, priority %lld",
			    who ? endpoint_format(&who->addr, addr) : "one",
			    said->facts.flags & SFLAG_S_DOWN ? " down (s_down)," : "",
			    said->facts.flags & SFLAG_DISCONNECTED ? " disconnected," : "",
			    said->facts.master_link_ok == 1 ? "up" : "down",
			    (long long)said->facts.priority);
	labelled_detail(lines, "Sentinels", STYLE_TEXT, text);
}

static void detail_values(const struct node *n, char *out, size_t size)
{
	char clients[UNITS_BYTES], ops[UNITS_BYTES], used[UNITS_BYTES], most[UNITS_BYTES],
	    up[UNITS_BYTES];

	out[0] = '\0';
	if (n->info_at_ms == 0)
		return;
	uptime_text(n->info.uptime_s, up);
	text_format(out, size, "version %s  up %s", n->info.version[0] ? server_release(n) : "?", up);
	if (!n->is_sentinel)
		text_append(out, size, "  %s clients  %s ops/s  memory %s of %s", units_count(units_calm(n->info.connected_clients), clients),
			    units_count(units_calm(n->info.ops_per_sec), ops), units_bytes(n->info.used_memory_bytes, used),
			    n->info.maxmemory_bytes == 0 ? "unlimited" : units_bytes(n->info.maxmemory_bytes, most));
}

static void draw_details(const struct pane *p, const struct view_context *c,
			 const struct topo_row *row)
{
	const struct node *n = model_node(c->model, row->node_id);
	char addr[ENDPOINT_TEXT_BYTES], dial[ENDPOINT_TEXT_BYTES], text[SENTENCE_BYTES], age[UNITS_BYTES];
	struct labelled_lines lines = labelled_lines_in(p, 1, DETAILS_TEXT_X);

	for (int x = 0; x < p->width; x++)
		pane_glyph(p, 0, x, STYLE_BORDER, GLYPH_TREE_DASH);
	if (!n) {
		text_format(text, sizeof(text), "%s  %s", row->state, row->more);
		labelled_detail(&lines, row->name, STYLE_TEXT, text);
		return;
	}
	text_format(text, sizeof(text), "%s  %s%s%s", endpoint_format(&n->addr, addr),
		    row->role_text, endpoint_is_set(&n->dial) ? "  reached at " : "",
		    endpoint_is_set(&n->dial) ? endpoint_format(&n->dial, dial) : "");
	labelled_detail(&lines, "node", STYLE_STRONG, text);
	labelled_detail(&lines, "state", topology_state_style(row), row->state);
	detail_sentinels(&lines, c, n);
	detail_values(n, text, sizeof(text));
	labelled_detail(&lines, "values", row->stale ? STYLE_STALE : STYLE_TEXT, text);
	units_age(c->now_ms - n->info_at_ms, age);
	text_format(text, sizeof(text), "%s%s%s%s%s", n->info_at_ms ? "last answer " : "never answered",
		    n->info_at_ms ? age : "", n->info_at_ms ? " ago" : "", row->silent ? ": " : "",
		    row->silent ? n->link.reason : "");
	labelled_detail(&lines, "heard", STYLE_TEXT, text);
	snprintf(text, sizeof(text), "%s%s%s", n->cluster_id[0] ? n->cluster_id : n->run_id,
		 n->sentinel_id[0] ? "  Sentinel id " : "", n->sentinel_id);
	labelled_detail(&lines, "id", STYLE_DIM, text);
}

/* --- the pane ------------------------------------------------------------------------------ */

/* The titles get a row of their own only if that costs no form and no room for notes. */
static bool has_title_row(const struct view_context *c, int height)
{
	return (size_t)height > topology_steady_rows(c, FORM_FULL) + NOTE_ROWS || height >= 16;
}

static void draw_rows(struct topology *t, const struct view_context *c, const struct pane *p,
		      const struct layout *l, bool focused)
{
	struct list *list = &t->view.list;
	struct pane room;

	list_layout(list, p->height);
	room = list_room(list, p);
	for (int y = 0; y < p->height && list_row_at(list, y) < t->count; y++) {
		struct topo_row *row = &t->rows[list_row_at(list, y)];

		topology_fill_row(t, row, c);
		if (row->is_replica) {
			struct pane line = pane_sub(&room, y, 0, 1, draw_cells(&room, y, 0, row, l));

			draw_replicas(&line, l->replicas, row);
		} else if (row->kind == ROW_GROUP && row->is_folded)
			draw_folded(&room, y, row, l);
		else
			draw_row(&room, y, c->model, row, l);
		if (focused && list_row_at(list, y) == list->selected)
			pane_restyle(p, y, 0, p->width, STYLE_SELECTED);
	}
	list_draw_marks(list, p);
}

void topology_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused)
{
	struct topology *t = (struct topology *)(void *)v;
	struct pane in = view_frame(v, p, "", focused), rows = in, details = {0}, head;
	struct topo_row *selected;
	struct layout l;
	bool titled, refits;

	t->low = in.height < 9;
	t->on_dashboard = c->dashboard;
	if (t->details && !t->low)
		view_split(&in, &rows, &details);
	titled = has_title_row(c, rows.height);
	rows = pane_sub(&rows, titled, 0, rows.height - titled, rows.width);
	refits = (t->height != rows.height || t->width != rows.width) && (t->form != FORM_FULL || t->count > (size_t)rows.height);
	t->height = rows.height;
	t->width = rows.width;
	if (refits)
		view_rebuild(v, c);
	if (c->frozen)
		topology_fill_all(t, c);
	if (t->count == 0) {
		view_say(&in, STYLE_DIM, v->filter[0] ? "nothing matches the filter" : "no answer yet");
		return;
	}
	selected = &t->rows[v->list.selected];
	topology_fill_row(t, selected, c);
	if (details.height > 0)
		draw_details(&details, c, selected);
	l = layout_for(t, c, in.width);
	l.totals = totals_now(c);
	head = titled ? pane_sub(&in, 0, 0, 1, in.width) : pane_sub(p, 0, 1, in.y > p->y, in.width);
	draw_titles(&head, titled ? 0 : 1 + text_width(v->ops->title) + (v->filter[0] ? 3 + text_width(v->filter) : 0), &l);
	pane_hot(&head, HOT_TITLE, (uintptr_t)&v->list);
	draw_rows(t, c, &rows, &l, focused);
}

int topology_wanted_height(const struct view *v, const struct view_context *c, int width)
{
	size_t rows = topology_steady_rows(c, FORM_FULL);

	(void)v;
	(void)width;
	return (int)(rows < 1000 ? rows : 1000) + NOTE_ROWS + 3; /* the frame and the titles */
}
