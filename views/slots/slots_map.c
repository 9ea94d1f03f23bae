/* Draws the slot map. The 16384 slots run from left to right in one or more lanes. A column of a
 * lane is a cell; it shows the worst state of its slots, so a single bad slot is always visible. */
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "views/slots/slots_private.h"

static enum slot_mark slots_mark(const struct slots *s, unsigned slot)
{
	const struct owner *o;

	if (s->rank_of[slot] == RANK_NONE)
		return MARK_UNCOVERED;
	o = &s->owners[s->rank_of[slot]];
	if (o->state == SLOT_FAIL)
		return MARK_FAILED;
	if (o->state == SLOT_PFAIL)
		return MARK_SUSPECTED;
	if (o->silent)
		return MARK_SILENT;
	if ((s->open[slot / 8] >> (slot % 8)) & 1)
		return (s->half[slot / 8] >> (slot % 8)) & 1 ? MARK_HALF_OPEN : MARK_MIGRATING;
	return o->state == SLOT_REFUSED ? MARK_REFUSED : MARK_SERVED;
}

/* --- by keys or load: each cell has a bar for its fullest or busiest slot --------------------- */

#define LEVELS 8

const char *const slots_modes[] = {"owner", "keys", "load", NULL};

bool slots_by(struct view *v, const char *mode)
{
	struct slots *s = (struct slots *)(void *)v;

	for (int i = 0; slots_modes[i]; i++) {
		if (strcmp(slots_modes[i], mode) != 0)
			continue;
		s->by = (enum slots_by)i;
		v->stale = true;
		return true;
	}
	return false;
}

bool slots_view_counts(const struct view *v)
{
	return v->ops == &slots_view &&
	       ((const struct slots *)(const void *)v)->by != SLOTS_BY_OWNER;
}

void slots_heat_build(struct slots *s, const struct view_context *c, const struct deployment *d)
{
	enum heat_figure figure = s->by == SLOTS_BY_LOAD ? HEAT_LOAD : HEAT_KEYS;

	s->heat_max = 0;
	s->heat_known = 0;
	if (s->by == SLOTS_BY_OWNER)
		return;
	s->heat_why = slot_heat_status(c->model, d, figure);
	if (s->heat_why != SLOT_HEAT_KNOWN)
		return;
	for (unsigned i = 0; i < SLOT_COUNT; i++) {
		s->heat[i] = slot_heat_figure(d->cluster->heat, figure, i, model_now_ms(c->model));
		s->heat_known += s->heat[i] != FACT_UNKNOWN;
		if (s->heat[i] <= s->heat_max)
			continue;
		s->heat_max = s->heat[i];
		s->heat_top = i;
	}
}

static bool slots_heat_is_shown(const struct slots *s)
{
	return s->by != SLOTS_BY_OWNER && s->heat_why == SLOT_HEAT_KNOWN;
}

const char *slots_title(const struct slots *s)
{
	static const char *const titles[SLOTS_MODES] = {"", "by keys", "by load"};

	return slots_heat_is_shown(s) || s->heat_why == SLOT_HEAT_PENDING ? titles[s->by] : "";
}

static int level_of(const struct slots *s, int64_t value, int rows)
{
	return 1 + (int)((double)value / (double)s->heat_max * LEVELS * rows - .0001);
}

static void put_level(const struct pane *p, int y, enum style_role role, int level)
{
	static const char *const bars[] = {"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
	char digit[2] = {(char)('0' + level), '\0'};

	pane_text(p, y, 0, 1, role, !screen_is_ascii(p->screen) ? bars[level - 1] : digit);
}

/* Draws one cell of the slot map: a bar for the keys or the load of the slots from `first` to `end`
 * - 1. Draws nothing if none of those slots has a known value. */
static void slots_heat_cell(const struct slots *s, const struct pane *p, unsigned first,
			    unsigned end, enum style_role role)
{
	int64_t max = FACT_UNKNOWN;
	int y = p->height - 1;

	for (unsigned i = first; i < end; i++)
		if (s->heat[i] > max)
			max = s->heat[i];
	if (max == 0)
		pane_glyph(p, y, 0, STYLE_DIM, GLYPH_MARK);
	for (int left = max > 0 ? level_of(s, max, p->height) : 0; left > 0; left -= LEVELS)
		put_level(p, y--, role, left < LEVELS ? left : LEVELS);
}

/* --- the legend ------------------------------------------------------------------------------ */

static const char *value_text(const struct slots *s, int64_t value, char out[UNITS_BYTES])
{
	if (s->by == SLOTS_BY_LOAD)
		/* "%.2g" would print 100 as 1e+02. */
		snprintf(out, UNITS_BYTES, value < 100000 ? "%.2g %%" : "%.0f %%",
			 (double)value / 10000.);
	else
		units_count(value, out);
	return out;
}

static const char *unit_of(const struct slots *s, int64_t value)
{
	return s->by == SLOTS_BY_LOAD ? " of a core" : value == 1 ? " key" : " keys";
}

/* Formats the keys or the load of a range. False if they are not shown, or not all known. */
static bool slots_heat_sum(const struct slots *s, struct slot_range range, char *out, size_t size)
{
	char value[UNITS_BYTES];
	int64_t sum = 0;

	if (!slots_heat_is_shown(s))
		return false;
	for (unsigned i = range.first; i <= range.last; i++) {
		if (s->heat[i] < 0 || s->heat[i] > INT64_MAX - sum)
			return false;
		sum += s->heat[i];
	}
	text_format(out, size, "%s%s", value_text(s, sum, value), unit_of(s, sum));
	return true;
}

static const char *owner_text(const struct slots *s, unsigned slot, char out[static NAME_BYTES])
{
	uint16_t r = s->rank_of[slot];
	char name[ENDPOINT_TEXT_BYTES];

	out[0] = '\0';
	if (r == RANK_NONE)
		return out;
	slots_owner_name(&s->owners[r], name);
	short_names_apply(&s->names, name, sizeof(name));
	text_format(out, NAME_BYTES, " (%s)", name);
	return out;
}

static const char *why_no_bars(const struct slots *s)
{
	if (s->heat_why == SLOT_HEAT_FORBIDDEN)
		return "keys and load per slot: our user needs +cluster|slot-stats";
	if (s->heat_why == SLOT_HEAT_OFF)
		return "load per slot: cluster-slot-stats-enabled is off";
	if (s->heat_why == SLOT_HEAT_UNSUPPORTED)
		return "keys and load per slot: needs Valkey 8 or Redis 8.2";
	if (s->heat_known + s->uncovered < SLOT_COUNT)
		return s->by == SLOTS_BY_LOAD ? "measuring, takes about 20 s" : "counting";
	return s->by == SLOTS_BY_LOAD ? "no slot has any load" : "no slot has a key";
}

size_t slots_heat_legend(const struct slots *s, const struct pane *p,
			 char out[][SLOTS_LEGEND_BYTES])
{
	char value[UNITS_BYTES];
	char owner[NAME_BYTES];
	size_t count = 1;
	bool bars = !screen_is_ascii(p->screen);

	if (s->heat_why != SLOT_HEAT_KNOWN || s->heat_max == 0) {
		snprintf(out[0], SLOTS_LEGEND_BYTES, "%s", why_no_bars(s));
		return 1;
	}
	text_format(out[0], SLOTS_LEGEND_BYTES, "%s slot %u%s: %s%s",
		    bars ? "█" : "8 =", s->heat_top, owner_text(s, s->heat_top, owner),
		    value_text(s, s->heat_max, value), unit_of(s, s->heat_max));
	snprintf(out[count++], SLOTS_LEGEND_BYTES, "%s none", glyph_text(p->screen, GLYPH_MARK));
	return count;
}

/* --- the cursor: it follows the selected row, and selects the row of its slots ---------------- */

/* Returns the slots around `slot` that have the same owner and state. */
static struct slot_range slots_range_at(const struct slots *s, unsigned slot)
{
	enum slot_mark mark = slots_mark(s, slot);
	uint16_t rank = s->rank_of[slot];
	unsigned first = slot, end = slot + 1;

	while (first > 0 && s->rank_of[first - 1] == rank && slots_mark(s, first - 1) == mark)
		first--;
	while (end < SLOT_COUNT && s->rank_of[end] == rank && slots_mark(s, end) == mark)
		end++;
	return (struct slot_range){.first = (uint16_t)first, .last = (uint16_t)(end - 1)};
}

/* Returns the range around the cursor. In the keys and load modes it is limited to one cell. */
static struct slot_range slots_cursor_range(const struct slots *s)
{
	struct slot_range range = slots_range_at(s, s->cursor);
	unsigned first;

	if (!slots_heat_is_shown(s) || s->cell_slots == 0)
		return range;
	first = s->cursor / s->cell_slots * s->cell_slots;
	if (first > range.first)
		range.first = (uint16_t)first;
	if (first + s->cell_slots <= range.last)
		range.last = (uint16_t)(first + s->cell_slots - 1);
	return range;
}

void slots_cursor_set(struct slots *s, unsigned slot)
{
	unsigned first = slots_range_at(s, slot).first;

	for (size_t i = 0; i < s->row_count; i++) {
		const struct legend_row *row = &s->rows[i];

		if (row->kind == LEGEND_OWNER ? row->rank != s->rank_of[slot] : row->slot != first)
			continue;
		list_select_id(&s->view.list, row->id);
		break;
	}
	s->cursor = slot;
	s->cursor_row = s->view.list.selected_id;
}

void slots_cursor_follow(struct slots *s)
{
	const struct list *l = &s->view.list;
	const struct legend_row *row;
	uint16_t rank = s->rank_of[s->cursor];

	if (l->selected >= s->row_count)
		return;
	row = &s->rows[l->selected];
	if (row->id != s->cursor_row ||
	    (row->kind == LEGEND_OWNER && rank != RANK_NONE && rank != row->rank))
		s->cursor = row->slot;
	s->cursor_row = row->id;
}

void slots_cursor_move(struct slots *s, bool forward)
{
	struct slot_range range;

	slots_cursor_follow(s);
	range = slots_cursor_range(s);
	slots_cursor_set(s,
			 (forward ? range.last + 1u : range.first + SLOT_COUNT - 1u) % SLOT_COUNT);
}

static void draw_load(const struct owner *o, const struct pane *p, int x)
{
	char value[UNITS_BYTES], text[UNITS_BYTES + 16];

	if (o->ops == FACT_UNKNOWN)
		return;
	text_format(text, sizeof(text), "shard: %s ops/s", units_count(units_calm(o->ops), value));
	if (slots_append_text(p, x, STYLE_TEXT, text) == x)
		return;
	x += 2 + text_width(text);
	text_format(text, sizeof(text), "%s key%s", units_count(units_calm(o->keys), value),
		    o->keys == 1 ? "" : "s");
	x = slots_append_text(p, x, STYLE_TEXT, text);
	slots_append_text(p, x, STYLE_TEXT, units_bytes(o->memory_bytes, value));
}

void slots_cursor_draw(const struct slots *s, const struct pane *p)
{
	struct slot_range range = slots_cursor_range(s);
	enum slot_mark mark = slots_mark(s, s->cursor);
	int x = pane_glyph(p, 0, 0, STYLE_STRONG, GLYPH_CURSOR) + 1;
	char text[SENTENCE_BYTES];
	const struct owner *o;

	if (range.first == range.last)
		x = pane_textf(p, 0, x, -1, STYLE_STRONG, "slot %u", range.first);
	else
		x = pane_textf(p, 0, x, -1, STYLE_STRONG, "slots %u-%u", range.first, range.last);
	if (mark != MARK_SERVED)
		x = slots_append_text(p, x, slot_symbols[mark].role, slot_symbols[mark].name);
	if (mark == MARK_UNCOVERED)
		return;
	o = &s->owners[s->rank_of[s->cursor]];
	text_format(text, sizeof(text), "%c %s", owner_letter(o->letter), o->addr);
	short_names_apply(&s->names, text, sizeof(text));
	x = slots_append_text(p, x, STYLE_TEXT, owner_has_letter(o->letter) ? text : text + 2);
	if (slots_heat_sum(s, range, text, sizeof(text)))
		x = slots_append_text(p, x, STYLE_STRONG, text);
	draw_load(o, p, x);
}

/* --- the map ---------------------------------------------------------------------------------- */

#define CELLS_PER_RANGE 6
#define HEAT_CELLS      128
#define LANE_ROWS_MAX   16 /* a higher lane is split, which doubles the resolution */
#define LANE_ROWS_AXIS  4  /* lower lanes have slot numbers at their left instead of an axis */
#define MARGIN          6  /* width of the slot numbers left of a lane */
#define TICK_COLUMNS    12 /* the least distance between two numbers on an axis */
#define HATCH           3  /* columns between the lines over refused slots */
#define LABEL_LINES     3

const struct slot_symbol slot_symbols[MARK_COUNT] = {
    [MARK_SERVED] = {"", "", STYLE_TEXT, ""},
    [MARK_REFUSED] = {"/", "/", STYLE_ROW_CRITICAL, "refused"},
    [MARK_MIGRATING] = {"→", ">", STYLE_STRONG, "migrating"},
    [MARK_HALF_OPEN] = {"≠", "%", STYLE_WARNING, "half-open"},
    [MARK_SILENT] = {"?", "?", STYLE_ALERT_CRITICAL, "no answer"},
    [MARK_SUSPECTED] = {"?", "?", STYLE_ALERT_WARNING, "suspected"},
    [MARK_FAILED] = {"✖", "X", STYLE_ALERT_CRITICAL, "failed"},
    [MARK_UNCOVERED] = {"!", "!", STYLE_CRITICAL, "uncovered"},
};

struct cell {
	unsigned first, end;
	unsigned slot; /* the first slot with the cell's worst state */
	enum slot_mark mark;
	bool found;
};

struct lane {
	const struct slots *slots;
	struct pane pane; /* without axis and margin */
	unsigned first, end;
	bool has_axis;
	const struct slot_range *cursor; /* or NULL */
};

int slots_mark_draw(const struct pane *p, int y, int x, enum slot_mark mark)
{
	const struct slot_symbol *symbol = &slot_symbols[mark];

	return pane_text(p, y, x, 1, symbol->role,
			 screen_is_ascii(p->screen) ? symbol->ascii : symbol->utf8);
}

/* --- cells --------------------------------------------------------------------------------- */

static struct cell cell_bounds(const struct lane *l, int x)
{
	unsigned count = l->end - l->first, width = (unsigned)l->pane.width;
	unsigned first = l->first + (unsigned)x * count / width;
	unsigned end = l->first + ((unsigned)x + 1) * count / width;

	return (struct cell){.first = first, .end = end > first ? end : first + 1, .slot = first};
}

static struct cell cell_at(const struct lane *l, int x)
{
	const struct slots *s = l->slots;
	struct cell cell = cell_bounds(l, x);

	if (s->found == FOUND_SLOT || s->found == FOUND_KEY)
		cell.found = s->found_slot >= cell.first && s->found_slot < cell.end;
	for (unsigned slot = cell.first; slot < cell.end; slot++) {
		enum slot_mark mark = slots_mark(s, slot);

		cell.found |= mark != MARK_UNCOVERED && s->owners[s->rank_of[slot]].found;
		if (mark <= cell.mark)
			continue;
		cell.mark = mark;
		cell.slot = slot;
	}
	return cell;
}

static bool has_cursor(const struct lane *l, const struct cell *cell)
{
	return l->cursor && l->cursor->first < cell->end && l->cursor->last >= cell->first;
}

static const struct owner *owner_of(const struct lane *l, const struct cell *cell)
{
	return &l->slots->owners[l->slots->rank_of[cell->slot]];
}

static enum style_role fill_of(const struct lane *l, const struct cell *cell)
{
	if (cell->mark != MARK_SERVED)
		return slot_symbols[cell->mark].role;
	return cell->found ? STYLE_MATCH : style_fill(owner_of(l, cell)->colour);
}

static void draw_cell(const struct lane *l, int x, const struct cell *cell)
{
	struct pane column = pane_sub(&l->pane, 0, x, l->pane.height, 1);
	bool is_cursor = !l->has_axis && has_cursor(l, cell);

	if (cell->mark != MARK_SERVED) {
		for (int y = 0; y < column.height; y++)
			if (cell->mark != MARK_REFUSED || column.height < HATCH ||
			    (x + y) % HATCH == 0)
				slots_mark_draw(&column, y, 0, cell->mark);
		if (is_cursor && cell->mark < MARK_SILENT)
			pane_restyle(&column, column.height - 1, 0, 1, STYLE_SELECTED);
		if (cell->found && column.height > 1)
			pane_restyle(&column, column.height - 1, 0, 1, STYLE_MATCH);
	} else if (slots_heat_is_shown(l->slots)) {
		slots_heat_cell(l->slots, &column, cell->first, cell->end,
				owner_of(l, cell)->colour);
		if (is_cursor || cell->found)
			pane_restyle(&column, column.height - 1, 0, 1, STYLE_MATCH);
	} else if (is_cursor || cell->found) {
		for (int y = 0; y < column.height; y++)
			pane_glyph(&column, y, 0, cell->found ? STYLE_MATCH : STYLE_STRONG,
				   GLYPH_CURSOR);
	} else {
		pane_solid(&column, fill_of(l, cell));
	}
}

/* --- labels -------------------------------------------------------------------------------- */

/* The letter and the address of a shard, as far as they fit. */
static void name_text(const struct slots *s, const struct owner *o, int width,
		      char out[static SENTENCE_BYTES])
{
	char letter[2] = {0};

	if (owner_has_letter(o->letter))
		letter[0] = owner_letter(o->letter);
	text_format(out, SENTENCE_BYTES, "%s%s%s", letter, letter[0] ? " " : "", o->addr);
	short_names_apply(&s->names, out, SENTENCE_BYTES);
	if (text_width(out) + 4 > width)
		text_format(out, SENTENCE_BYTES, "%s", letter);
}

/* Labels the block of equal cells from column `from` to `to` - 1. Its edges stay visible. */
static void draw_label(const struct lane *l, int from, int to, const struct cell *cell)
{
	char lines[LABEL_LINES][SENTENCE_BYTES];
	int width = to - from, count = 0;

	if (width < (cell->mark == MARK_SERVED ? 3 : 8) ||
	    (cell->mark == MARK_SERVED && slots_heat_is_shown(l->slots)))
		return;
	if (cell->mark != MARK_UNCOVERED) {
		name_text(l->slots, owner_of(l, cell), width, lines[0]);
		count += lines[0][0] != '\0';
	}
	if (cell->mark != MARK_SERVED && text_width(slot_symbols[cell->mark].name) + 4 <= width)
		text_format(lines[count++], SENTENCE_BYTES, "%s", slot_symbols[cell->mark].name);
	if (count < l->pane.height && width >= (int)strlen("  10000-16383  ")) {
		struct slot_range range = slots_range_at(l->slots, cell->slot);
		struct cell last = cell_bounds(l, to - 1);

		if (range.last >= last.first) /* else the block consists of several ranges */
			text_format(lines[count++], SENTENCE_BYTES, "%u-%u", range.first,
				    range.last);
	}
	count = count < l->pane.height ? count : l->pane.height;
	for (int i = 0; i < count; i++) {
		const char *pad = width >= 8 ? " " : "";
		int x = from + (width - text_width(lines[i])) / 2 - (int)strlen(pad);

		pane_textf(&l->pane, (l->pane.height - count) / 2 + i, x, -1, fill_of(l, cell),
			   "%s%s%s", pad, lines[i], pad);
	}
}

/* --- lanes --------------------------------------------------------------------------------- */

/* Returns a bit for each enum slot_mark that it drew. */
static unsigned draw_lane(const struct lane *l)
{
	const uint16_t *rank_of = l->slots->rank_of;
	struct cell block = cell_at(l, 0);
	unsigned marks = 0;
	int from = 0;

	for (int x = 0; x < l->pane.width; x++) {
		struct cell cell = cell_at(l, x);

		draw_cell(l, x, &cell);
		marks |= 1u << cell.mark;
		if (cell.mark == block.mark && cell.found == block.found &&
		    rank_of[cell.slot] == rank_of[block.slot])
			continue;
		draw_label(l, from, x, &block);
		block = cell;
		from = x;
	}
	draw_label(l, from, l->pane.width, &block);
	return marks;
}

/* The axis is heavy below the cursor's range. */
static void draw_axis(const struct lane *l, const struct pane *p)
{
	unsigned count = l->end - l->first, width = (unsigned)p->width, step = 1;
	char last[16];
	int end = p->width - snprintf(last, sizeof(last), "%u", l->end - 1), cursor_x = -1;

	for (int x = 0; x < p->width; x++) {
		struct cell cell = cell_bounds(l, x);

		pane_glyph(p, 0, x, STYLE_BORDER,
			   has_cursor(l, &cell) ? GLYPH_PLAYED : GLYPH_TREE_DASH);
		if (!has_cursor(l, &cell))
			continue;
		pane_restyle(p, 0, x, 1, STYLE_STRONG);
		if (cursor_x < 0 || cell.first <= (l->cursor->first + l->cursor->last) / 2u)
			cursor_x = x;
	}
	while (step * width < TICK_COLUMNS * count)
		step *= 2;
	for (unsigned offset = 0; offset < count; offset += step) {
		char text[16];
		int x = (int)(offset * width / count);
		int after = x + snprintf(text, sizeof(text), "%u", l->first + offset);

		if (after < end && (cursor_x < x || cursor_x >= after))
			pane_text(p, 0, x, -1, STYLE_DIM, text);
	}
	if (cursor_x < end)
		pane_text(p, 0, end, -1, STYLE_DIM, last);
	if (cursor_x >= 0)
		pane_glyph(p, 0, cursor_x, STYLE_STRONG, GLYPH_CURSOR);
}

int slots_map_lanes(const struct slots *s, int width)
{
	int cells = (int)s->runs * CELLS_PER_RANGE;

	if (slots_heat_is_shown(s) && cells < HEAT_CELLS)
		cells = HEAT_CELLS;
	return width > 0 && cells > width ? (cells + width - 1) / width : 1;
}

/* Lanes with an axis come in powers of two, so they start at round slot numbers. Without an axis,
 * the count divides the pane's height. */
static int lane_count(const struct slots *s, const struct pane *p)
{
	int wanted = slots_map_lanes(s, p->width), lanes = 1;

	while (lanes < wanted || p->height / lanes > LANE_ROWS_MAX)
		lanes *= 2;
	if (lanes == 1 || p->height / lanes >= LANE_ROWS_AXIS)
		return lanes;
	lanes = wanted < p->height ? wanted : p->height;
	while (p->height % lanes != 0)
		lanes++;
	return lanes;
}

unsigned slots_map_draw(struct slots *s, const struct pane *p, bool with_cursor)
{
	struct lane l = {.slots = s};
	struct slot_range cursor;
	unsigned marks = 0;
	int lanes, margin;

	if (p->height < 1 || p->width <= MARGIN)
		return 0;
	lanes = lane_count(s, p);
	l.has_axis = p->height / lanes >= (lanes == 1 ? 2 : LANE_ROWS_AXIS);
	margin = l.has_axis || lanes == 1 ? 0 : MARGIN;
	s->cell_slots = (SLOT_COUNT - 1) / (unsigned)(lanes * (p->width - margin)) + 1;
	cursor = slots_cursor_range(s);
	l.cursor = with_cursor ? &cursor : NULL;
	for (int i = 0; i < lanes; i++) {
		int top = i * p->height / lanes, end = (i + 1) * p->height / lanes;
		struct pane axis = pane_sub(p, end - 1, 0, 1, p->width);

		l.first = (unsigned)(i * SLOT_COUNT / lanes);
		l.end = (unsigned)((i + 1) * SLOT_COUNT / lanes);
		l.pane = pane_sub(p, top, margin, end - top - l.has_axis, p->width - margin);
		marks |= draw_lane(&l);
		if (l.has_axis)
			draw_axis(&l, &axis);
		pane_textf(p, top, 0, margin, STYLE_DIM, "%5u", l.first);
		if (margin > 0 && has_cursor(&l, &(struct cell){.first = l.first, .end = l.end}))
			pane_glyph(p, top, margin - 1, STYLE_STRONG, GLYPH_CURSOR);
	}
	return marks;
}
