/* The help: signs, keys and `:` commands, made from their tables. It has as many columns as there is
 * room for, and texts over several lines where there is little. */
#include "config.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "views/legend.h"
#include "views/parts.h"

#define COLUMN_LEAST  58
#define COLUMNS_MAX   3
#define NARROW        46 /* columns; below, texts begin further left */
#define KEY_COLUMNS   14
#define TYPED_COLUMNS 21
#define TEXT_LEAST    8
#define ENTRIES_MAX   224
#define LINES_MAX     1200

enum entry_kind { ENTRY_BLANK, ENTRY_HEADING, ENTRY_ITEM };
enum { PART_SIGNS, PART_KEYS, PART_TYPED, PARTS };

struct help_entry {
	enum entry_kind kind;
	char key[64];
	enum style_role role; /* of the key */
	const char *text;
	int text_at;
};

/* The piece of an entry's text that is on one line. */
struct help_line {
	const struct help_entry *entry;
	uint16_t from, length;
	bool first; /* with the key */
};

struct help_page {
	struct help_entry entries[ENTRIES_MAX];
	struct help_line lines[LINES_MAX];
	int entry_count, count, columns, width, rows, key_at;
	int begins[COLUMNS_MAX + 1]; /* first line of each column */
	int parts[PARTS];            /* first line of each */
};

/* --- the lines --------------------------------------------------------------------------------- */

static void line_add(struct help_page *h, const struct help_entry *e, const char *from,
		     size_t length)
{
	bool first = h->count == 0 || h->lines[h->count - 1].entry != e;

	if (h->count < LINES_MAX)
		h->lines[h->count++] =
		    (struct help_line){e, (uint16_t)(from - e->text), (uint16_t)length, first};
}

/* Cuts the text at blanks. A key that is wider than its column has a line to itself. */
static void entry_add(struct help_page *h, const struct help_entry *entry)
{
	struct help_entry *e = &h->entries[h->entry_count];
	int room = h->width - entry->text_at - 1;
	const char *text = entry->text;

	if (h->entry_count == ENTRIES_MAX)
		return;
	h->entry_count++;
	*e = *entry;
	if (e->kind == ENTRY_ITEM && h->key_at + text_width(e->key) >= e->text_at)
		line_add(h, e, text, 0);
	do {
		size_t fit = text_fit(text, room > TEXT_LEAST ? room : TEXT_LEAST), cut = fit;

		while (text[fit] && cut > 0 && text[cut] != ' ')
			cut--;
		cut = cut > 0 ? cut : fit;
		line_add(h, e, text, cut);
		text += cut;
		text += strspn(text, " ");
	} while (*text);
}

static void heading_add(struct help_page *h, const char *text)
{
	if (h->count > 0)
		entry_add(h, &(struct help_entry){.kind = ENTRY_BLANK, .text = ""});
	entry_add(h, &(struct help_entry){.kind = ENTRY_HEADING, .text = text, .text_at = 1});
}

static struct help_entry help_entry_of(const struct help_page *h, const char *text, int key_columns)
{
	return (struct help_entry){.kind = ENTRY_ITEM,
				   .role = STYLE_KEY,
				   .text = text,
				   .text_at = h->key_at + key_columns};
}

static void signs_add(struct help_page *h, bool is_ascii)
{
	for (size_t i = 0; i < legend_entry_count; i++) {
		const struct legend_entry *s = &legend_entries[i];
		struct help_entry e = help_entry_of(h, s->meaning, KEY_COLUMNS);

		if (s->heading)
			heading_add(h, s->heading);
		snprintf(e.key, sizeof(e.key), "%s", is_ascii && s->ascii ? s->ascii : s->utf8);
		e.role = s->role;
		entry_add(h, &e);
	}
}

static void keys_add(struct help_page *h, const struct view_context *c)
{
	const char *group = "";

	for (size_t i = 0; i < key_binding_count; i++) {
		const struct key_binding *b = &key_bindings[i];
		struct help_entry e = help_entry_of(h, b->help, KEY_COLUMNS);

		if (!key_binding_applies(b, c->replay) ||
		    key_binding_is_missing(b, c->missing_screens))
			continue;
		if (strcmp(group, b->group) != 0)
			heading_add(h, b->group);
		group = b->group;
		keymap_keys_text(c->keys ? c->keys : keymap_builtin(), b->command, e.key,
				 sizeof(e.key));
		if (!e.key[0])
			text_format(e.key, sizeof(e.key), ":%s", b->name);
		entry_add(h, &e);
	}
}

static void typed_add(struct help_page *h, const struct view_context *c)
{
	struct typed_command t;

	for (size_t i = 0; c->typed_command_at && c->typed_command_at(i, &t); i++) {
		struct help_entry e =
		    help_entry_of(h, t.help, h->width < COLUMN_LEAST ? KEY_COLUMNS : TYPED_COLUMNS);

		if (i == 0)
			heading_add(h, "Commands");
		if (t.use == (c->replay ? KEYS_LIVE : KEYS_REPLAY))
			continue;
		text_format(e.key, sizeof(e.key), ":%s%s%s", t.name, t.argument[0] ? " " : "",
			    t.argument);
		entry_add(h, &e);
	}
}

/* --- the columns ------------------------------------------------------------------------------- */

/* An entry stays in one piece, and a heading with what follows. */
static bool may_begin_column(const struct help_page *h, int line)
{
	return h->lines[line].first && h->lines[line - 1].entry->kind == ENTRY_ITEM;
}

static bool columns_fit(struct help_page *h, int rows)
{
	int at = 0;

	for (int i = 0; i < h->columns; i++) {
		int end;

		while (at < h->count && h->lines[at].entry->kind == ENTRY_BLANK)
			at++;
		end = at + rows < h->count ? at + rows : h->count;
		while (end < h->count && end > at + 1 && !may_begin_column(h, end))
			end--;
		h->begins[i] = at;
		at = end;
	}
	h->begins[h->columns] = at;
	return at >= h->count;
}

static void page_make(struct help_page *h, const struct view_context *c, int width, bool is_ascii)
{
	h->count = h->entry_count = 0;
	h->columns = width / COLUMN_LEAST;
	h->columns = h->columns < 1 ? 1 : h->columns > COLUMNS_MAX ? COLUMNS_MAX : h->columns;
	h->width = width / h->columns;
	h->key_at = h->width < NARROW ? 1 : 2;
	h->parts[PART_SIGNS] = 0;
	signs_add(h, is_ascii);
	h->parts[PART_KEYS] = h->count + 1; /* behind the blank line */
	keys_add(h, c);
	h->parts[PART_TYPED] = h->count + 1;
	typed_add(h, c);
	h->rows = (h->count + h->columns - 1) / h->columns;
	while (!columns_fit(h, h->rows))
		h->rows++;
}

int help_height(const struct view_context *c, int width)
{
	struct help_page h;

	page_make(&h, c, view_is_framed(4, width) ? width - 2 : width, false);
	return h.rows + 2; /* the frame */
}

/* Finds the first row below `scroll` in which a part begins; 0 if there is none. */
static int next_part(const struct help_page *h, int scroll)
{
	int next = 0;

	for (int part = 0; part < PARTS; part++)
		for (int i = 0; i < h->columns; i++) {
			int row = h->parts[part] - h->begins[i];

			if (h->parts[part] < h->begins[i + 1] && row > scroll &&
			    (next == 0 || row < next))
				next = row;
		}
	return next;
}

/* --- drawing ----------------------------------------------------------------------------------- */

static void draw_line(const struct pane *p, int y, const struct help_page *h,
		      const struct help_line *line)
{
	const struct help_entry *e = line->entry;
	char text[256];

	snprintf(text, sizeof(text), "%.*s", (int)line->length, e->text + line->from);
	pane_text(p, y, e->text_at, -1, e->kind == ENTRY_HEADING ? STYLE_TITLE : STYLE_TEXT, text);
	if (line->first)
		pane_text(p, y, h->key_at, -1, e->role, e->key);
}

struct help_places help_draw(const struct pane *p, const struct view_context *c, int scroll)
{
	struct pane in = *p;
	struct help_page h;
	int most;

	pane_fill(p, STYLE_TEXT);
	if (view_is_framed(p->height, p->width))
		in = pane_box(p,
			      p->width < NARROW ? "Help  (Esc closes)"
						: "Help: signs, keys, commands  (Esc closes)",
			      true);
	page_make(&h, c, in.width, screen_is_ascii(p->screen));
	most = h.rows > in.height ? h.rows - in.height : 0;
	scroll = scroll > most ? most : scroll < 0 ? 0 : scroll;
	for (int i = 0; i < h.columns; i++) {
		/* The last column of cells is for the marks. */
		struct pane part = pane_sub(&in, 0, i * h.width, in.height, h.width - 1);

		for (int y = 0; y < in.height && h.begins[i] + y + scroll < h.begins[i + 1]; y++)
			draw_line(&part, y, &h, &h.lines[h.begins[i] + y + scroll]);
	}
	if (scroll > 0)
		pane_glyph(&in, 0, in.width - 1, STYLE_DIM, GLYPH_MORE_UP);
	if (scroll < most)
		pane_glyph(&in, in.height - 1, in.width - 1, STYLE_DIM, GLYPH_MORE_DOWN);
	return (struct help_places){.most = most,
				    .next = scroll < most ? next_part(&h, scroll) : 0};
}
