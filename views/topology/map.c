/*
 * The map on the Topology screen: a box for each place, and a matrix of who reaches whom. A place is
 * a host. If the hosts do not fit the screen, it is a zone, and only hosts with a problem stand apart.
 */
#include <stdlib.h>
#include <string.h>

#include "analysis/health/down_since.h"
#include "analysis/reach/cause.h"
#include "analysis/reach/edges.h"
#include "analysis/reach/hosts.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/port.h"
#include "base/text.h"
#include "base/units.h"
#include "views/parts.h"
#include "views/topology/topology.h"

#define MAP_PLACES_MAX    40
#define MAP_BOX_WIDTH_MIN 26

struct map_line {
	uint32_t node_id, group_id; /* 0 in a summary of the servers that are not listed */
	enum health health;
	const char *text;
	const char *master_name; /* drawn where there is room; may be NULL */
	struct topo_row *row;    /* replaces the text in the wide box of a single place; or NULL */
};

struct map_place {
	const char *name, *note; /* the note is the zone, or the number of hosts */
	const char *state;       /* such as "ISOLATED"; or NULL */
	size_t host_count, first_line, line_count;
};

/* The connections from one place to another. */
struct map_cell {
	size_t working, lost;
	bool has_pings; /* which supersede the slower evidence of replication links */
	int64_t since_ms;
	int32_t rtt_us;
};

struct map {
	struct view view; /* its list has an entry for each line */
	struct map_place places[MAP_PLACES_MAX];
	size_t place_count;
	int height, width; /* the room in the last frame */
	struct map_line *lines;
	size_t line_count, line_cap;
	struct topology table; /* the columns of the lines' rows */
	/* By origin and destination. The row after the last place is redoubt's. */
	struct map_cell cells[MAP_PLACES_MAX + 1][MAP_PLACES_MAX];
};

#define UNFOLDED_HOSTS_MAX   9 /* on any screen */
#define FOLDED_PLACES_MAX    12
#define UNFOLDED_SERVERS_MAX 64
#define PROBLEM_HOSTS_MAX    4 /* more are folded by zone too */
#define FOLDED_LINES_MAX     4
#define ID_SUMMARY           ((uint64_t)1 << 32)

struct host_place {
	size_t place;
	bool has_problem;
	enum root_kind cause;
};

struct builder {
	struct map *map;
	const struct view_context *c;
	const struct deployment *d;
	struct reach_hosts hosts;
	struct host_place *of_host;
};

static struct map *map_of(struct view *v)
{
	return (struct map *)(void *)v;
}

static size_t map_selected_place(const struct map *map)
{
	for (size_t i = 0; i < map->place_count; i++)
		if (map->view.list.selected < map->places[i].first_line + map->places[i].line_count)
			return i;
	return 0;
}

static const struct node *member(const struct builder *b, size_t i)
{
	return b->hosts.of_member[i] != REACH_NO_HOST ? model_node(b->c->model, b->d->member_ids[i])
						      : NULL;
}

/* --- places ----------------------------------------------------------------------------------- */

static size_t mark_problem_hosts(struct builder *b)
{
	size_t count = 0;

	for (size_t i = 0; i < b->d->member_count; i++) {
		const struct node *n = member(b, i);
		const struct root_cause *cause = n ? root_cause_of_node(b->c->model, n) : NULL;
		struct host_place *host;

		if (!n || (!cause && n->link.lost_ms == 0))
			continue;
		host = &b->of_host[b->hosts.of_member[i]];
		count += !host->has_problem;
		host->has_problem = true;
		host->cause = cause ? cause->kind : host->cause;
	}
	return count;
}

static void add_host(struct builder *b, size_t index, size_t at)
{
	static const char *const states[ROOT_COUNT] = {[ROOT_ZONE_DOWN] = "SILENT",
						       [ROOT_HOST_DOWN] = "SILENT",
						       [ROOT_PARTITION] = "CUT OFF",
						       [ROOT_ZONE_ISOLATED] = "CUT OFF",
						       [ROOT_HOST_ISOLATED] = "CUT OFF"};
	const struct reach_host *host = &b->hosts.items[index];
	struct map_place *place = &b->map->places[at];
	struct arena *texts = &b->map->view.texts;
	const char *state = states[b->of_host[index].cause];

	b->of_host[index].place = at;
	if (place->host_count++ == 0) {
		place->name = arena_copy(texts, node_short_host(b->c->model, host->first));
		place->note = host->zone ? arena_format(texts, "zone %s", host->zone) : "";
		place->state = state;
		return;
	}
	if (place->host_count == 2)
		place->name = at + 1 == FOLDED_PLACES_MAX     ? "more"
			      : host->zone                    ? place->note
			      : b->of_host[index].has_problem ? "affected"
							      : "others";
	if (!state || !place->state || strcmp(state, place->state) != 0)
		place->state = NULL;
}

/* Adds the hosts that have a problem, or those that have none. */
static void add_hosts(struct builder *b, bool with_problem, bool by_zone)
{
	const struct reach_host *previous = NULL;

	for (size_t i = 0; i < b->hosts.count; i++) {
		if (b->of_host[i].has_problem != with_problem)
			continue;
		if (!(by_zone && previous && reach_same_zone(previous, &b->hosts.items[i])) &&
		    b->map->place_count < FOLDED_PLACES_MAX)
			b->map->place_count++;
		add_host(b, i, b->map->place_count - 1);
		previous = &b->hosts.items[i];
	}
}

/* True if a box for each host fits above the matrix. Health does not count, so the map never jumps. */
static bool hosts_fit(const struct builder *b)
{
	int count = (int)b->hosts.count, width = MAP_BOX_WIDTH_MIN, lines = 1;

	if (count > MAP_PLACES_MAX)
		return false;
	for (const struct reach_host *h = b->hosts.items; h < b->hosts.items + count; h++) {
		int title = text_width(node_short_host(b->c->model, h->first)) +
			    (h->zone ? text_width("zone ") + text_width(h->zone) : 0);

		width = max_int(width, title + 6);
		lines = max_int(lines, (int)h->server_count);
	}
	int per_band = max_int(1, b->map->width / width), bands = (count + per_band - 1) / per_band;

	return bands * (lines + 2) + count + 2 <= b->map->height;
}

static void add_places(struct builder *b)
{
	size_t problem_hosts = mark_problem_hosts(b);

	if (b->hosts.count > UNFOLDED_HOSTS_MAX && !hosts_fit(b)) {
		add_hosts(b, true, problem_hosts > PROBLEM_HOSTS_MAX);
		add_hosts(b, false, true);
		return;
	}
	for (size_t i = 0; i < b->hosts.count; i++)
		add_host(b, i, b->map->place_count++);
}

/* --- lines ------------------------------------------------------------------------------------ */

static void add_line(struct map *map, uint64_t id, struct map_line line)
{
	*MEM_APPEND(map->lines, map->line_count, map->line_cap) = line;
	list_add(&map->view.list, id);
}

/* Returns "" unless the Sentinels monitor several masters. */
static const char *master_name(const struct builder *b, const struct node *n)
{
	const struct group *g = model_group(b->c->model, n->group_id);

	return g && b->d->kind == KIND_SENTINEL && b->d->group_count > 1 ? g->name : "";
}

static void add_server(const struct builder *b, const struct map_place *place, const struct node *n)
{
	struct arena *texts = &b->map->view.texts;
	const struct topo_row row = topology_node_row(b->c, texts, n->id, n->group_id);
	char text[SENTENCE_BYTES];

	if (place->host_count > 1 || node_label(n, NODE_NAME) || node_label(n, NODE_HOST) ||
	    n->addr.port == 0)
		text_format(text, sizeof(text), "%s", node_short_name(b->c->model, n));
	else
		text_format(text, sizeof(text), row.brief[0] ? "%u" : "%-5u", n->addr.port);
	text_append(text, sizeof(text), " %s%s%s", row.role_text, row.brief[0] ? " " : "",
		    row.brief);
	if (!view_matches_node(&b->map->view, b->c, n->id,
			       arena_format(texts, "%s %s", text, master_name(b, n))))
		return;
	struct map_line line = {.node_id = n->id,
				.group_id = n->group_id,
				.health = row.health,
				.text = arena_copy(texts, text),
				.master_name = arena_copy(texts, master_name(b, n))};

	if (b->map->place_count == 1) {
		line.row = arena_alloc(texts, sizeof(*line.row));
		*line.row = topology_flat_row(&b->map->table, b->c, texts, n, line.master_name);
	}
	add_line(b->map, n->id, line);
}

/* Data nodes precede Sentinels. */
static int by_address(const void *left, const void *right)
{
	const struct node *a = *(const struct node *const *)left;
	const struct node *b = *(const struct node *const *)right;
	int order = a->is_sentinel - b->is_sentinel;

	order = order != 0 ? order : strverscmp(node_host(a), node_host(b));
	return order != 0 ? order : endpoint_compare(&a->addr, &b->addr);
}

static void add_summary(struct map *map, size_t at, size_t count, bool is_up)
{
	if (count > 0 && !map->view.filter[0])
		add_line(map, ID_SUMMARY + 2 * at + is_up,
			 (struct map_line){.health = is_up ? HEALTH_OK : HEALTH_CRITICAL,
					   .text = arena_format(&map->view.texts, "%zu server%s %s",
								count, count == 1 ? "" : "s",
								is_up ? "up" : "silent")});
}

static void add_lines(struct builder *b, size_t at)
{
	struct map *map = b->map;
	struct map_place *place = &map->places[at];
	const struct map_cell *own = &map->cells[map->place_count][at];
	bool lists_all = map->view.filter[0] || own->working + own->lost <= FOLDED_LINES_MAX ||
			 (place->host_count == 1 && b->d->member_count <= UNFOLDED_SERVERS_MAX);
	const struct node **listed = mem_alloc(b->d->member_count * sizeof(const struct node *));
	size_t folded[2] = {0, 0}, count = 0;

	place->first_line = map->line_count;
	for (size_t i = 0; i < b->d->member_count; i++) {
		const struct node *n = member(b, i);

		if (!n || b->of_host[b->hosts.of_member[i]].place != at)
			continue;
		if (!lists_all && (n->link.lost_ms == 0 || own->lost > FOLDED_LINES_MAX))
			folded[node_is_connected(n)]++;
		else
			listed[count++] = n;
	}
	qsort(listed, count, sizeof(const struct node *), by_address);
	for (size_t i = 0; i < count; i++)
		add_server(b, place, listed[i]);
	free(listed);
	add_summary(map, at, folded[false], false);
	add_summary(map, at, folded[true], true);
	place->line_count = map->line_count - place->first_line;
	if (place->host_count > 1)
		place->note = arena_format(&map->view.texts, "%zu hosts", place->host_count);
}

/* --- the matrix ------------------------------------------------------------------------------- */

static void count_loss(struct map_cell *cell, int64_t since_ms)
{
	cell->lost++;
	if (since_ms != 0 && (cell->since_ms == 0 || since_ms < cell->since_ms))
		cell->since_ms = since_ms;
}

static void count_edge(void *owner, const struct reach_edge *e)
{
	struct builder *b = owner;
	size_t from = reach_host_index(&b->hosts, e->from), to = reach_host_index(&b->hosts, e->to);
	bool is_ping = e->source == REACH_SENTINEL || e->source == REACH_BUS;
	struct map_cell *cell;

	if (from == REACH_NO_HOST || e->state == REACH_WAITING)
		return;
	cell = &b->map->cells[b->of_host[from].place][b->of_host[to].place];
	if (is_ping && !cell->has_pings)
		*cell = (struct map_cell){.has_pings = true};
	if (is_ping != cell->has_pings)
		return;
	if (e->state == REACH_OK)
		cell->working++;
	else
		count_loss(cell, e->since_ms);
}

static void count_connections(struct builder *b, const struct node *n, size_t place)
{
	struct map_cell *own = &b->map->cells[b->map->place_count][place];

	reach_edges_to(b->c->model, n, count_edge, b);
	if (reach_own_state(b->c->model, n) == OWN_ANSWERS) {
		own->working++;
		own->rtt_us =
		    n->link.least_rtt_us > own->rtt_us ? n->link.least_rtt_us : own->rtt_us;
	} else if (n->link.lost_ms != 0) {
		count_loss(own, node_unresponsive_since(n));
	}
}

/* --- drawing: boxes in bands that scroll with the selection, and the matrix below them -------- */

#define BOX_HEIGHT_MIN  3
#define STATE_WIDTH_MIN 24
#define CELL_WIDTH      9
#define CORNER          "from \\ to"

static void draw_line(const struct map_line *line, const struct pane *p)
{
	int end = pane_text(p, 0, 2, -1, health_tint(line->health), line->text);

	pane_glyph(p, 0, 0, health_style(line->health), health_glyph(line->health));
	if (line->master_name && end + text_width(line->master_name) < p->width)
		pane_text_right(p, 0, 0, p->width, STYLE_DIM, line->master_name);
}

static bool has_room_for_table(const struct map *map, int width)
{
	const struct topology *t = &map->table;

	return t->name_width > 0 && t->name_width + t->role_width + STATE_WIDTH_MIN <= width;
}

static void draw_box(const struct map *map, const struct view_context *c, size_t at,
		     const struct pane *p)
{
	const struct map_place *place = &map->places[at];
	bool is_selected = at == map_selected_place(map) && place->line_count > 0;
	int selected = is_selected ? (int)(map->view.list.selected - place->first_line) : -1;
	bool is_table = has_room_for_table(map, p->width);
	const struct pane border = pane_sub(p, 0, 1, 1, p->width - 2);
	char title[SENTENCE_BYTES];
	struct pane in;
	int top;

	text_format(title, sizeof(title), "%s%s%s", place->name, place->note[0] ? "  " : "",
		    place->note);
	in = pane_box(p, title, is_selected);
	if (is_table)
		topology_draw_flat_titles(&map->table, c, &border, text_width(title) + 2);
	if (place->state)
		pane_textf(p, p->height - 1, 1, p->width - 2, STYLE_CRITICAL, " %s ", place->state);
	top = max_int(0, selected + 1 - in.height);
	for (int y = 0; y < in.height && top + y < (int)place->line_count; y++) {
		const struct map_line *line = &map->lines[place->first_line + (size_t)(top + y)];
		const struct pane room = pane_sub(&in, y, 0, 1, in.width);

		if (is_table && line->row)
			topology_draw_flat_row(&map->table, c, &room, line->row);
		else
			draw_line(line, &room);
		if (top + y == selected)
			pane_restyle(&in, y, 0, in.width, STYLE_SELECTED);
	}
	if (top + in.height < (int)place->line_count)
		pane_glyph(p, p->height - 1, p->width - 2, STYLE_DIM, GLYPH_MORE_DOWN);
}

static size_t boxes_per_band(const struct map *map, int width)
{
	int needed = MAP_BOX_WIDTH_MIN;

	for (size_t i = 0; i < map->place_count; i++)
		needed = max_int(needed, text_width(map->places[i].name) +
					     text_width(map->places[i].note) + 6);
	for (size_t i = 0; i < map->line_count; i++)
		needed = max_int(needed, text_width(map->lines[i].text) + 4);
	return (size_t)max_int(1, min_int(width / needed, (int)map->place_count));
}

static int band_height(const struct map *map, size_t first, size_t per_band)
{
	int height = BOX_HEIGHT_MIN;

	for (size_t i = first; i < first + per_band && i < map->place_count; i++)
		height = max_int(height, (int)map->places[i].line_count + 2);
	return height;
}

/* Returns the number of rows used. */
static int draw_boxes(const struct map *map, const struct view_context *c, const struct pane *p)
{
	size_t per_band = boxes_per_band(map, p->width);
	size_t top = map_selected_place(map) / per_band * per_band, first;
	int width = p->width / (int)per_band, used = band_height(map, top, per_band), y = 0;

	while (top > 0 && (used += band_height(map, top - per_band, per_band)) <= p->height)
		top -= per_band;
	for (first = top; first < map->place_count && y + BOX_HEIGHT_MIN <= p->height;
	     first += per_band) {
		int height = min_int(band_height(map, first, per_band), p->height - y);

		for (size_t i = 0; i < per_band && first + i < map->place_count; i++) {
			const struct pane box = pane_sub(p, y, (int)i * width, height, width);

			draw_box(map, c, first + i, &box);
		}
		y += height;
	}
	if (top > 0)
		pane_glyph(p, 0, p->width - 1, STYLE_DIM, GLYPH_MORE_UP);
	if (first < map->place_count)
		pane_glyph(p, y - 1, p->width - 1, STYLE_DIM, GLYPH_MORE_DOWN);
	return y;
}

/* --- drawing: the matrix ---------------------------------------------------------------------- */

static void draw_cell(const struct map_cell *cell, int64_t now_ms, const struct pane *p)
{
	enum health health = cell->working > 0 ? HEALTH_OK : HEALTH_UNKNOWN;
	char text[UNITS_BYTES] = "";

	if (cell->lost > 0)
		health = cell->working > 0 ? HEALTH_WARNING : HEALTH_CRITICAL;
	if (cell->since_ms != 0 && now_ms >= cell->since_ms)
		units_age(now_ms - cell->since_ms, text);
	else if (cell->lost == 0 && cell->rtt_us > 0)
		text_format(text, sizeof(text), "%d ms", (cell->rtt_us - 1) / 1000 + 1);
	pane_glyph(p, 0, 0, health_style(health), health_glyph(health));
	if (text_width(text) + 2 < p->width)
		pane_text(p, 0, 2, -1, health_tint(health), text);
}

static void draw_legend(const struct pane *p, int y)
{
	pane_textf(p, y, 1, -1, STYLE_DIM,
		   "%s reaches all   %s reaches some   %s reaches none (duration)   %s no report",
		   glyph_text(p->screen, GLYPH_OK), glyph_text(p->screen, GLYPH_WARNING),
		   glyph_text(p->screen, GLYPH_DOWN), glyph_text(p->screen, GLYPH_UNKNOWN));
}

/* If the names do not fit above the columns, rows and columns are numbered. */
static void draw_matrix(const struct map *map, int64_t now_ms, const struct pane *p)
{
	int count = (int)map->place_count, names = 0, left, step;
	bool is_numbered;

	for (int i = 0; i < count; i++)
		names = max_int(names, text_width(map->places[i].name));
	left = max_int(names, text_width(CORNER)) + 3;
	is_numbered = left + count * (names + 1) > p->width;
	left = min_int(left + 3 * is_numbered, p->width / 2);
	step = min_int((p->width - left) / count, max_int(names + 2, CELL_WIDTH));
	pane_text(p, 0, 1, -1, STYLE_DIM, CORNER);
	pane_text(p, count + 1, 1, -1, STYLE_STRONG, "redoubt");
	for (int i = 0; i < count; i++) {
		char number[16] = "";

		if (is_numbered)
			text_format(number, sizeof(number), "%d ", i + 1);
		pane_text(p, 0, left + i * step, -1, STYLE_STRONG,
			  is_numbered ? number : map->places[i].name);
		pane_textf(p, i + 1, 1, left - 2, STYLE_STRONG, "%s%s", number,
			   map->places[i].name);
		for (int from = 0; from <= count; from++) {
			const struct pane cell = pane_sub(p, from + 1, left + i * step, 1, step);

			if (from == i && count > 1 && map->places[i].host_count == 1)
				pane_glyph(&cell, 0, 0, STYLE_DIM, GLYPH_MARK);
			else
				draw_cell(&map->cells[from][i], now_ms, &cell);
		}
	}
	draw_legend(p, max_int(count + 2, min_int(count + 3, p->height - 1)));
}

/* A narrow footer has no room for the key of the tree. */
static struct pane draw_frame(const struct view *v, const struct view_context *c,
			      const struct pane *p, bool focused)
{
	const struct keymap *keys = c->keys ? c->keys : keymap_builtin();
	char key[16], hint[48] = "";

	if (keys->keys[CMD_BY][0] != KEYC_NONE) {
		key_name(keys->keys[CMD_BY][0], key);
		text_format(hint, sizeof(hint), "(%s: replication tree)", key);
	}
	return view_frame(v, p, hint, focused);
}

static void map_draw(struct view *v, const struct view_context *c, const struct pane *p,
		     bool focused)
{
	struct map *map = (struct map *)(void *)v;
	struct pane in = draw_frame(v, c, p, focused), part;

	if (map->height != in.height || map->width != in.width) {
		map->height = in.height;
		map->width = in.width;
		view_rebuild(v, c);
	}
	int matrix_height = (int)map->place_count + 2, y;

	if (map->place_count == 0) {
		view_say(&in, STYLE_DIM, "no servers found yet");
		return;
	}
	if (matrix_height + BOX_HEIGHT_MIN > in.height)
		matrix_height = 0;
	part = pane_sub(&in, 0, 0, in.height - matrix_height, in.width);
	list_layout(&v->list, part.height);
	y = draw_boxes(map, c, &part);
	y += y + matrix_height + 1 < in.height;
	part = pane_sub(&in, y, 0, in.height - y, in.width);
	if (matrix_height > 0)
		draw_matrix(map, c->now_ms, &part);
}

/* --- the view --------------------------------------------------------------------------------- */

static void build(struct builder *b)
{
	reach_hosts_of(b->c->model, b->d, &b->hosts);
	b->of_host = mem_alloc((b->hosts.count + 1) * sizeof(*b->of_host));
	add_places(b);
	for (size_t i = 0; i < b->d->member_count; i++)
		if (member(b, i))
			count_connections(b, member(b, i), b->of_host[b->hosts.of_member[i]].place);
	for (size_t i = 0; i < b->map->place_count; i++)
		add_lines(b, i);
	free(b->of_host);
	reach_hosts_free(&b->hosts);
}

static void map_rebuild(struct view *v, const struct view_context *c)
{
	struct builder b = {
	    .map = map_of(v), .c = c, .d = model_deployment(c->model, c->deployment_id)};

	arena_clear(&v->texts);
	memset(b.map->places, 0, sizeof(b.map->places));
	memset(b.map->cells, 0, sizeof(b.map->cells));
	memset(&b.map->table, 0, sizeof(b.map->table));
	b.map->place_count = b.map->line_count = 0;
	list_begin(&v->list);
	if (b.d)
		build(&b);
	list_end(&v->list);
	v->stale = false;
}

static unsigned map_act(struct view *v, const struct view_context *c, enum command cmd)
{
	const struct map_place *place = &map_of(v)->places[map_selected_place(map_of(v))];
	size_t beside =
	    cmd == CMD_LEFT ? place->first_line - 1 : place->first_line + place->line_count;

	(void)c;
	if (cmd == CMD_BACK)
		return view_drop_filter(v) ? EFFECT_REDRAW : EFFECT_NONE;
	if (cmd != CMD_LEFT && cmd != CMD_RIGHT)
		return view_list_act(v, cmd);
	if (beside < v->list.count)
		list_select_id(&v->list, v->list.ids[beside]);
	return EFFECT_REDRAW;
}

static void map_selection(const struct view *v, struct selection *out)
{
	const struct map *map = (const struct map *)(const void *)v;

	if (v->list.selected >= map->line_count)
		return;
	out->node_id = map->lines[v->list.selected].node_id;
	out->group_id = map->lines[v->list.selected].group_id;
}

static void map_done(struct view *v)
{
	free(map_of(v)->lines);
}

static const enum command takes[] = {CMD_ENTER, CMD_BY, CMD_LEFT, CMD_RIGHT, CMD_NONE};

const struct view_ops map_view = {
    .name = "map",
    .title = "Topology by host",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct map),
    .uses_filter = true,
    .takes = takes,
    .by_hint = "tree",
    .done = map_done,
    .rebuild = map_rebuild,
    .draw = map_draw,
    .act = map_act,
    .selection = map_selection,
};
