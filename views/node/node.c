/* One node: how it is, up to ten minutes as graphs, and every fact with who said it.
 *
 * Facts and numbers are taken at the rebuild, so that a frozen screen shows that moment. What does
 * not fit is scrolled: facts and graphs stand side by side where there is room, else below each
 * other. At a long span, a master has the Trends pane of its group instead of its own graphs. */
#include <math.h>

#include "base/text.h"
#include "model/series.h"
#include "model/server_kind.h"
#include "analysis/replication/lag.h"
#include "tui/graph.h"
#include "views/dashboard/trends.h"
#include "views/labelled_lines.h"
#include "views/node/node_private.h"
#include "views/series_graph.h"

#define TITLE_EXTRA 8  /* columns of the body that the headline in the frame cannot use */
#define WRAPPED_MAX 40 /* lines of one text: enough for the longest addresses */
#define TWO_COLUMNS   72 /* facts beside graphs */
#define TALL_ROWS 18 /* from which a dashboard pane lists more facts beside its graphs */
#define TWO_COLUMNS_BRIEF 100 /* few lines: words go before graphs */
#define FACTS_LEAST   36
#define FACTS_MOST    72
#define GRAPH_LEAST   44 /* columns of one graph beside another */
#define GRAPH_NARROW  33 /* the same, where one column would make all graphs low */
#define GRAPH_LINES   6  /* of a graph with its title, beside other panes */
#define BESIDE_TRENDS 100 /* columns from which the facts stand beside the Trends pane */
#define ABOVE_TRENDS  16  /* else the rows from which they stand above it */
#define LABEL_WIDTH   12
#define ID_LEAST      40 /* columns that an id takes; with less, its beginning */
#define ID_SHORT      12

struct node_view {
	struct view view;
	struct node_facts facts;
	uint32_t node_id, group_id, shown_id;
	bool found, has_series;
	bool brief; /* beside other panes */
	struct series series;
	uint16_t series_cells[SERIES_CELLS * SERIES_COUNT];
	struct time_axis axis; /* of the rebuild */
	struct graph_marks marks;
	struct view *trends; /* owned; NULL: the node shows its own graphs */
	double current[SERIES_COUNT]; /* the values that the facts show; negative: unknown */
	char summary[120];
	int top, page, height;
};

static struct node_view *node_of(const struct view *v)
{
	return (struct node_view *)(void *)v;
}

static void node_done(struct view *v)
{
	node_facts_done(&node_of(v)->facts);
	graph_marks_free(&node_of(v)->marks);
	view_free(node_of(v)->trends);
}

/* --- rebuild ------------------------------------------------------------------------------- */

static void fill_summary(struct node_view *s, const struct node *n)
{
	bool said = n->info_at_ms != 0;

	text_format(s->summary, sizeof(s->summary), "%s %s%s",
		    server_name(n),
		    said && n->info.version[0] ? server_release(n) : "?",
		    s->facts.own_stale ? " (when it last answered)" : "");
}

/* Beside other panes there is room for a few lines. */
static bool is_brief(const struct view_context *c)
{
	return c->dashboard && !c->zoomed;
}

static void fill_current(struct node_view *s, const struct view_context *c, const struct node *n)
{
	const struct node_facts *f = &s->facts;

	s->current[SERIES_OPS] = (double)facts_rounded(f, n->info.ops_per_sec);
	s->current[SERIES_CLIENTS] = (double)facts_rounded(f, n->info.connected_clients);
	s->current[SERIES_MEMORY] = (double)facts_rounded(f, n->info.used_memory_bytes);
	s->current[SERIES_INPUT] = n->info.input_kbps * 1024;
	s->current[SERIES_OUTPUT] = n->info.output_kbps * 1024;
	s->current[SERIES_HIT_RATE] = n->hit_rate * 100;
	s->current[SERIES_LAG] = f->role == ROLE_REPLICA ? (double)lag_bytes_of(c->model, n) : -1;
	s->current[SERIES_LATENCY] = n->link.rtt_us / 1000.0;
	for (int id = 0; id < SERIES_COUNT && (f->own_stale || n->info_at_ms == 0); id++)
		s->current[id] = -1;
}

/* Beside the totals, a single master's peaks would only repeat them. g may be NULL. */
static void fill_trends(struct node_view *s, const struct view_context *c, const struct group *g)
{
	if (!g || c->span == SPAN_MINUTES || s->view.filter[0] ||
	    (is_brief(c) && model_deployment(c->model, g->deployment_id)->group_count == 1)) {
		view_free(s->trends);
		s->trends = NULL;
		return;
	}
	if (!s->trends)
		s->trends = view_new(&trends_view);
	trends_view_set_group(s->trends, g->id);
	view_rebuild(s->trends, c);
}

static void node_rebuild(struct view *v, const struct view_context *c)
{
	struct node_view *s = node_of(v);
	const struct node *n = c->node_id ? model_node(c->model, c->node_id) : NULL;
	const struct group *led = trends_group_of(c->model, c->node_id);

	v->stale = false;
	if (c->node_id != s->shown_id)
		s->top = 0;
	s->shown_id = c->node_id;
	s->found = n != NULL;
	s->node_id = s->group_id = 0;
	fill_trends(s, c, led);
	if (!n)
		return;
	s->node_id = n->id;
	s->group_id = n->group_id;
	s->brief = is_brief(c);
	node_facts_build(&s->facts, c, n, s->brief && !v->filter[0]);
	if (v->filter[0])
		node_facts_filter(&s->facts, v, c);
	fill_summary(s, n);
	fill_current(s, c, n);
	s->axis = (struct time_axis){0};
	time_axis_include(&s->axis, c, n);
	if (led && !s->trends) {
		graph_marks_read(&s->marks, c, led->id);
		s->axis.marks = &s->marks;
	}
	s->has_series = n->series != NULL;
	if (s->has_series)
		s->series = series_snapshot(n->series, s->series_cells);
}

/* --- graphs -------------------------------------------------------------------------------- */

static bool is_known(const struct series *s, enum series_id id)
{
	for (size_t i = 0; i < SERIES_CELLS; i++)
		if (!isnan(series_cell(s, id, i)))
			return true;
	return false;
}

/* The lines that this kind of node has. */
static size_t pick_graphs(const struct node_view *s, enum series_id out[SERIES_COUNT])
{
	static const bool of_sentinels[SERIES_COUNT] = {[SERIES_OPS] = true,
							[SERIES_CLIENTS] = true,
							[SERIES_INPUT] = true,
							[SERIES_OUTPUT] = true,
							[SERIES_LATENCY] = true};
	size_t count = 0;

	for (int id = 0; id < SERIES_COUNT; id++) {
		bool known = s->has_series && is_known(&s->series, (enum series_id)id);

		if (s->facts.role == ROLE_SENTINEL && !of_sentinels[id] && !known)
			continue;
		if (id == SERIES_DELAY || (id == SERIES_LAG && s->facts.role != ROLE_REPLICA && !known))
			continue;
		out[count++] = (enum series_id)id;
	}
	return count;
}

static void draw_graph_title(const struct pane *p, int y, const struct node_view *s,
			     enum series_id id, float most)
{
	char now[UNITS_BYTES], max[UNITS_BYTES];
	double value = s->current[id], peak = (double)most;
	enum series_unit unit = series_unit_of(id);
	int x = pane_text(p, y, 0, -1, STYLE_TITLE, series_name(id));

	x = pane_text(p, y, x + 2, -1, STYLE_DIM, "now ");
	x = pane_text(p, y, x, -1, value < 0 ? STYLE_STALE : STYLE_STRONG,
		      value < 0 ? "?" : series_value_text(unit, value, now));
	if (most < 0)
		return;
	if (peak >= 100 && peak < 1e18)
		peak = (double)facts_rounded(&s->facts, (int64_t)(peak + 0.5));
	series_value_text(unit, peak > value ? peak : value, max);
	if (x + text_width("  max ") + text_width(max) > p->width)
		return;
	x = pane_text(p, y, x, -1, STYLE_DIM, "  max ");
	pane_text(p, y, x, -1, facts_own_role(&s->facts), max);
}

/* A block of `height` lines from line y on, which may lie above the pane's first: title, graph and
 * axis. */
static void draw_graph(const struct pane *p, int y, int height, bool axis, const struct node_view *s,
		       enum series_id id, enum graph_style style)
{
	const struct series_graph g = {&s->axis, s->has_series ? &s->series : NULL, id, style, s->facts.own_stale, axis};

	if (p->width >= 4 && height > 1 + axis)
		draw_graph_title(p, y, s, id, series_graph_draw(p, y + 1, height - 1, &g));
}

/* Draws a grid of graphs that fills `room` lines from line y on; returns the lines used. Beside other
 * panes it has only the graphs that fit. Low graphs share one axis. p NULL: only counts. */
static int draw_graphs(const struct pane *p, int y, int width, int room, const struct node_view *s,
		       enum graph_style style)
{
	enum series_id ids[SERIES_COUNT];
	int count = (int)pick_graphs(s, ids), across = width / GRAPH_LEAST, down, lines;
	bool dense;

	if (across == 1 && !s->brief && width >= 2 * GRAPH_NARROW)
		across = 2;
	across = across < 1 ? 1 : across > 3 ? 3 : across;
	down = count > across ? (count + across - 1) / across : 1;
	if (s->brief && room < 3)
		return 0;
	while (s->brief && down > 1 && (down * GRAPH_LINES > room || down * across > count))
		down--;
	if (!s->brief && room < down * 3 + 1)
		room = down * 3 + 1;
	dense = room / down < GRAPH_LINES + 2;
	lines = dense ? room - 1 : room + 1; /* without the shared axis, or with a last blank line */
	for (int i = 0; p && i < count && i < down * across; i++) {
		int one = (width + 2) / across, at = i / across;
		int top = at * lines / down, height = (at + 1) * lines / down - top;
		bool last = at == down - 1 || i + across >= count;
		struct pane part = pane_sub(p, 0, i % across * one, p->height, one - 2);

		draw_graph(&part, y + top, dense ? height + last : height - 1, !dense || last, s, ids[i],
			   style);
	}
	return room;
}

/* --- facts --------------------------------------------------------------------------------- */

/* Draws a text that is cut rather than wrapped. */
static void draw_row(struct labelled_lines *lines, int x, int columns, enum style_role role,
		     const char *text)
{
	if (lines->pane)
		pane_text(lines->pane, lines->y, x, columns, role, text);
	lines->y++;
}

/* From line y on; returns the lines used. p NULL: only counted. */
static int draw_facts(const struct pane *p, int y, int width, const struct node_facts *f)
{
	bool is_narrow = width < 34; /* a label has a row to itself */
	struct labelled_lines lines = { .pane = p, .y = y, .width = width, .label_x = 1,
					.text_x = is_narrow ? 2 : LABEL_WIDTH,
					.label_role = STYLE_DIM, .max_rows = WRAPPED_MAX };

	for (size_t i = 0; i < f->count; i++) {
		const struct node_fact *item = &f->items[i];

		if (!item->label) {
			lines.y += i > 0; /* a blank line between sections */
			draw_row(&lines, 0, width, item->role, item->text);
			continue;
		}
		if (is_narrow && item->label[0])
			draw_row(&lines, 1, width - 1, STYLE_DIM, item->label);
		if (item->is_id) {
			labelled_label(&lines, item->label);
			draw_row(&lines, lines.text_x, width - lines.text_x >= ID_LEAST ? -1 : ID_SHORT,
				 item->role, item->text);
		} else {
			labelled_line(&lines, item->label, item->role, item->text);
		}
	}
	return lines.y - y;
}

/* How it is, over all of the width; returns the lines used, with a blank one. `named`: the frame says
 * which node. */
static int draw_head(const struct pane *p, int y, const struct node_view *s, int width, bool named)
{
	const struct node_facts *f = &s->facts;
	const char *role = f->role == ROLE_UNKNOWN ? "role ?" : f->role_text;
	int x = 2 + text_width(role) + 2 + text_width(s->summary) + 2, lines;
	bool one_line = named && x + text_width(f->state) <= width;

	if (p) {
		x = pane_glyph(p, y, 0, health_style(f->health), health_glyph(f->health)) + 1;
		if (!named)
			x = addr_draw(p, y, x, width - x, STYLE_STRONG, f->headline) + 2;
		x = pane_text(p, y, x, -1, role_style(f->role), role) + 2;
		x = pane_text(p, y, x, -1, f->own_stale ? STYLE_STALE : STYLE_TEXT, s->summary) + 2;
		if (one_line)
			pane_text(p, y, x, -1, f->state_style, f->state);
	}
	if (one_line)
		return 2;
	lines = text_wrap_draw(p, y + 1, 2, width - 2, WRAPPED_MAX, f->state_style, f->state);
	return 2 + lines;
}

/* --- the view ------------------------------------------------------------------------------ */

static int draw_all(const struct pane *p, const struct node_view *s, int top, int width, int height,
		    bool named, enum graph_style style)
{
	bool is_cut = !s->brief && text_width(s->facts.headline) > width - TITLE_EXTRA;
	int address = is_cut ? text_wrap_draw(p, -top, 0, width, WRAPPED_MAX, STYLE_STRONG, s->facts.address) : 0;
	int head = address + draw_head(p, address - top, s, width, named) - s->brief, facts, graphs, left;
	struct pane beside;

	if (s->trends)
		return head + draw_facts(p, head - top, width, &s->facts);
	if (width < (s->brief ? TWO_COLUMNS_BRIEF : TWO_COLUMNS)) {
		facts = draw_facts(p, head - top, width, &s->facts);
		graphs = draw_graphs(p, head + facts + 1 - top, width, height - head - facts - 1, s, style);
		return head + facts + (graphs > 0) + graphs;
	}
	left = width * 2 / 5;
	left = left < FACTS_LEAST ? FACTS_LEAST : left > FACTS_MOST ? FACTS_MOST : left;
	facts = draw_facts(p, head - top, left, &s->facts);
	width -= left + 2;
	if (p)
		beside = pane_sub(p, 0, left + 2, p->height, width);
	graphs = draw_graphs(p ? &beside : NULL, head - top, width, height - head, s, style);
	return head + (facts > graphs ? facts : graphs);
}

static void draw_node(struct view *v, const struct view_context *c, const struct pane *p,
		      bool focused)
{
	struct node_view *s = node_of(v);
	struct pane in = view_frame(v, p, s->found ? s->facts.headline : "", focused), body;
	bool named = view_is_framed(p->height, p->width);

	if (!s->found) {
		view_say(&in, STYLE_DIM,
			 c->node_id == 0 ? "no node is selected" : "this node is no longer listed");
		return;
	}
	body = pane_sub(&in, 0, 0, in.height, in.width - 1);
	s->page = in.height;
	s->height = draw_all(NULL, s, 0, body.width, body.height, named, c->graph);
	if (s->top > s->height - s->page)
		s->top = s->height > s->page ? s->height - s->page : 0;
	draw_all(&body, s, s->top, body.width, body.height, named, c->graph);
	if (s->top > 0)
		pane_glyph(&in, 0, in.width - 1, STYLE_DIM, GLYPH_MORE_UP);
	if (s->top + s->page < s->height)
		pane_glyph(&in, in.height - 1, in.width - 1, STYLE_DIM, GLYPH_MORE_DOWN);
}

/* A small pane has room for only one of the two. On the dashboard, Enter shows both. */
static void draw_with_trends(struct view *v, const struct view_context *c, const struct pane *p,
			     bool focused)
{
	struct node_view *s = node_of(v);
	bool is_beside = p->width >= BESIDE_TRENDS;
	int columns = is_beside ? p->width * 2 / 5 : 0, rows = is_beside ? 0 : p->height / 2;

	if (!is_beside && p->height < ABOVE_TRENDS) {
		view_draw(s->trends, c, p, focused);
		return;
	}
	const struct pane facts = pane_sub(p, 0, 0, is_beside ? p->height : rows, is_beside ? columns : p->width);
	const struct pane graphs = pane_sub(p, rows, columns, p->height - rows, p->width - columns);

	draw_node(v, c, &facts, focused);
	view_draw(s->trends, c, &graphs, false);
}

static void node_draw(struct view *v, const struct view_context *c, const struct pane *p,
		      bool focused)
{
	struct node_view *s = node_of(v);
	bool was_tall = s->facts.tall;

	s->facts.tall = p->height >= TALL_ROWS && p->width > TWO_COLUMNS_BRIEF + 2;
	if (s->found && (s->brief != is_brief(c) || s->facts.tall != was_tall)) /* zoomed or resized */
		node_rebuild(v, c);
	(s->trends ? draw_with_trends : draw_node)(v, c, p, focused);
}

static unsigned node_act(struct view *v, const struct view_context *c, enum command cmd)
{
	struct node_view *s = node_of(v);
	int page = s->page > 2 ? s->page - 1 : 1, end = s->height - s->page, before = s->top;

	switch (cmd) {
	case CMD_UP:
		s->top--;
		break;
	case CMD_DOWN:
		s->top++;
		break;
	case CMD_HALF_UP:
		s->top -= page / 2 + 1;
		break;
	case CMD_HALF_DOWN:
		s->top += page / 2 + 1;
		break;
	case CMD_PAGE_UP:
		s->top -= page;
		break;
	case CMD_PAGE_DOWN:
		s->top += page;
		break;
	case CMD_TOP:
		s->top = 0;
		break;
	case CMD_BOTTOM:
		s->top = end;
		break;
	case CMD_ENTER:
		return c->dashboard ? EFFECT_OPEN_NODE : EFFECT_NONE;
	case CMD_BACK: /* opened again, it begins at its beginning */
		s->top = 0;
		return view_drop_filter(v) ? EFFECT_REDRAW : EFFECT_NONE;
	default:
		return EFFECT_NONE;
	}
	if (s->top > end)
		s->top = end;
	if (s->top < 0)
		s->top = 0;
	return s->top != before ? EFFECT_REDRAW : EFFECT_DONE;
}

static void node_selection(const struct view *v, struct selection *out)
{
	const struct node_view *s = node_of(v);

	out->node_id = s->node_id;
	out->group_id = s->group_id;
}

const struct view_ops node_view = {
    .name = "node",
    .title = "Node",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct node_view),
    .uses_filter = true,
    .done = node_done,
    .rebuild = node_rebuild,
    .draw = node_draw,
    .act = node_act,
    .selection = node_selection,
};
