/* Draws the map: the boxes in bands that scroll with the selection, and the matrix below them. */
#include "views/topology/map.h"

#include "base/number.h"
#include "base/text.h"
#include "base/units.h"

#define BOX_HEIGHT_MIN  3
#define STATE_WIDTH_MIN 24
#define CELL_WIDTH      9
#define CORNER          "from \\ to"

/* --- boxes ------------------------------------------------------------------------------------ */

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

/* --- the matrix ------------------------------------------------------------------------------- */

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

void map_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused)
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
