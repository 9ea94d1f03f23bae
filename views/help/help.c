/* The help: a page each for the keys, the legend and the `:` commands, made from their tables. A
 * page has as many columns as fit, and wraps its texts. */
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/wrap.h"
#include "views/help/legend.h"
#include "views/parts.h"

#define COLUMNS_MAX    4
#define NARROW         46 /* in fewer columns, the title names only the current page */
#define KEY_COLUMNS    20 /* a wider key has a line to itself */
#define TEXT_MIN_WIDTH 8
#define ENTRIES_MAX    320
#define LINES_MAX      1200

enum entry_kind { ENTRY_BLANK, ENTRY_HEADING, ENTRY_ITEM };

struct help_entry {
	enum entry_kind kind;
	char key[64];
	enum style_role role; /* of the key */
	const char *text;
	const char *command; /* the name of a key's command, which a search finds too; or NULL */
	int text_at;
};

/* The piece of an entry's text that is on one line. */
struct help_line {
	const struct help_entry *entry;
	uint16_t from, length;
	bool first; /* the entry's first line, which also shows the key */
};

struct help_page {
	struct help_entry entries[ENTRIES_MAX];
	struct help_line lines[LINES_MAX];
	int entry_count, count, columns, width, rows;
	int column_starts[COLUMNS_MAX + 1]; /* first line of each column */
	bool is_ascii, has_sections;
	struct filter_state filter_state;
};

/* --- the lines ------------------------------------------------------------------------------- */

static void line_add(struct help_page *h, const struct help_entry *e, const char *from,
		     size_t length)
{
	bool first = h->count == 0 || h->lines[h->count - 1].entry != e;

	if (h->count < LINES_MAX)
		h->lines[h->count++] =
		    (struct help_line){e, (uint16_t)(from - e->text), (uint16_t)length, first};
}

/* A key that is wider than its column has a line to itself. */
static void entry_wrap(struct help_page *h, const struct help_entry *e)
{
	int room = h->width - e->text_at - 1;
	const char *text = e->text;

	if (e->kind == ENTRY_ITEM && 1 + text_width(e->key) >= e->text_at)
		line_add(h, e, text, 0);
	do {
		struct span row =
		    wrap_next(&text, room > TEXT_MIN_WIDTH ? room : TEXT_MIN_WIDTH, WRAP_SPLIT);

		line_add(h, e, row.at, row.len);
	} while (*text);
}

/* Returns the column at which the texts begin in the section that starts with entry `first`. */
static int text_column(const struct help_page *h, int first)
{
	int widest = 0;

	for (int i = first; i < h->entry_count && h->entries[i].kind == ENTRY_ITEM; i++) {
		int width = text_width(h->entries[i].key);

		if (width > widest && width <= KEY_COLUMNS && width < h->width / 2)
			widest = width;
	}
	return widest + 3;
}

static void lines_make(struct help_page *h)
{
	int text_at = text_column(h, 0);

	for (int i = 0; i < h->entry_count; i++) {
		struct help_entry *e = &h->entries[i];

		if (e->kind == ENTRY_HEADING)
			text_at = text_column(h, i + 1);
		e->text_at = e->kind == ENTRY_ITEM ? text_at : 1;
		entry_wrap(h, e);
	}
}

/* --- the entries ----------------------------------------------------------------------------- */

static void entry_add(struct help_page *h, struct help_entry e)
{
	if (h->entry_count < ENTRIES_MAX)
		h->entries[h->entry_count++] = e;
}

static void heading_add(struct help_page *h, const char *text)
{
	if (h->entry_count > 0)
		entry_add(h, (struct help_entry){.kind = ENTRY_BLANK, .text = ""});
	entry_add(h, (struct help_entry){.kind = ENTRY_HEADING, .text = text});
	h->has_sections = true;
}

static void item_add(struct help_page *h, const char *key, enum style_role role, const char *text)
{
	struct help_entry e = {.kind = ENTRY_ITEM, .role = role, .text = text};

	text_format(e.key, sizeof(e.key), "%s", key);
	entry_add(h, e);
}

static void legend_add(struct help_page *h, const struct view_context *c)
{
	(void)c;
	for (size_t i = 0; i < legend_entry_count; i++) {
		const struct legend_entry *s = &legend_entries[i];

		if (s->heading)
			heading_add(h, s->heading);
		item_add(h, h->is_ascii && s->ascii ? s->ascii : s->utf8, s->role, s->meaning);
	}
}

/* Keys that have a special meaning in one place. */
static void local_keys_add(struct help_page *h, const struct view_context *c)
{
	char key[KEYMAP_HINT_BYTES];

	heading_add(h, "Slot map");
	item_add(h, "Left, Right", STYLE_KEY, "move the cursor");
	item_add(h, keymap_hint(c->keys, CMD_FILTER, key), STYLE_KEY, "find a key or a slot");
	if (c->replay)
		return;
	heading_add(h, "Dialogs");
	item_add(h, "Up, Down", STYLE_KEY, "choose the candidate");
	item_add(h, "Tab", STYLE_KEY, "change the mode");
	item_add(h, "Ctrl-O", STYLE_KEY, "show commands and details");
}

static void keys_add(struct help_page *h, const struct view_context *c)
{
	const char *group = "";
	char keys[sizeof(h->entries[0].key)];

	for (size_t i = 0; i < key_binding_count; i++) {
		const struct key_binding *b = &key_bindings[i];

		if (!key_binding_applies(b, c->replay))
			continue;
		if (strcmp(group, b->group) != 0)
			heading_add(h, b->group);
		group = b->group;
		keymap_keys_text(c->keys ? c->keys : keymap_builtin(), b->command, keys,
				 sizeof(keys));
		if (!keys[0])
			text_format(keys, sizeof(keys), ":%s", b->name);
		item_add(h, keys, STYLE_KEY, b->help);
		h->entries[h->entry_count - 1].command = b->name;
	}
	local_keys_add(h, c);
}

static void commands_add(struct help_page *h, const struct view_context *c)
{
	char usage[sizeof(h->entries[0].key)];
	struct typed_command t;

	for (size_t i = 0; c->typed_command_at && c->typed_command_at(i, &t); i++) {
		if (t.use == (c->replay ? KEYS_LIVE : KEYS_REPLAY))
			continue;
		text_format(usage, sizeof(usage), ":%s%s%s", t.name, t.argument[0] ? " " : "",
			    t.argument);
		item_add(h, usage, STYLE_KEY, t.help);
	}
}

static const struct {
	const char *name;
	int column_width; /* minimum */
	void (*add)(struct help_page *h, const struct view_context *c);
} topics[HELP_TOPICS] = {
    [HELP_KEYS] = {"Keys", 39, keys_add},
    [HELP_LEGEND] = {"Legend", 58, legend_add},
    [HELP_COMMANDS] = {"Commands", 76, commands_add},
};

/* --- the search ------------------------------------------------------------------------------ */

static bool entry_matches(struct help_page *h, const struct help_entry *e, const char *heading,
			  const char *search)
{
	char text[SENTENCE_BYTES];

	text_format(text, sizeof(text), "%s\n%s %s\n%s", heading, e->key, e->text,
		    e->command ? e->command : "");
	return filter_matches(search, &h->filter_state, text, "");
}

/* Keeps the matching items, and their headings. */
static void entries_filter(struct help_page *h, const char *search)
{
	const char *heading = "";
	bool has_heading = false;
	int total = h->entry_count;

	h->entry_count = 0;
	for (int i = 0; i < total; i++) {
		const struct help_entry e = h->entries[i];

		if (e.kind == ENTRY_HEADING) {
			heading = e.text;
			has_heading = false;
		}
		if (e.kind != ENTRY_ITEM || !entry_matches(h, &e, heading, search))
			continue;
		if (!has_heading)
			heading_add(h, heading);
		has_heading = true;
		entry_add(h, e);
	}
}

static void matches_add(struct help_page *h, const struct view_context *c, const char *search)
{
	do {
		h->entry_count = 0;
		keys_add(h, c);
		heading_add(h, topics[HELP_COMMANDS].name);
		commands_add(h, c);
		legend_add(h, c);
		entries_filter(h, search);
	} while (filter_choose_mode(&h->filter_state));
}

/* --- the columns ----------------------------------------------------------------------------- */

/* Neither an entry nor a section is split. */
static bool may_begin_column(const struct help_page *h, int line)
{
	return h->lines[line].first &&
	       (!h->has_sections || h->lines[line].entry->kind == ENTRY_BLANK);
}

static bool columns_fit(struct help_page *h, int rows)
{
	int at = 0;

	for (int i = 0; i < h->columns; i++) {
		int end;

		while (at < h->count && h->lines[at].entry->kind == ENTRY_BLANK)
			at++;
		end = at + rows < h->count ? at + rows : h->count;
		while (end < h->count && end > at && !may_begin_column(h, end))
			end--;
		h->column_starts[i] = at;
		at = end;
	}
	h->column_starts[h->columns] = at;
	return at >= h->count;
}

static void page_make(struct help_page *h, const struct view_context *c, enum help_topic topic,
		      const char *search, int width, bool is_ascii)
{
	h->count = h->entry_count = 0;
	h->has_sections = false;
	h->is_ascii = is_ascii;
	h->filter_state = (struct filter_state){0};
	h->columns = width / topics[search[0] ? HELP_COMMANDS : topic].column_width;
	h->columns = h->columns < 1 ? 1 : h->columns > COLUMNS_MAX ? COLUMNS_MAX : h->columns;
	h->width = width / h->columns;
	if (search[0])
		matches_add(h, c, search);
	else
		topics[topic].add(h, c);
	lines_make(h);
	h->rows = (h->count + h->columns - 1) / h->columns;
	while (!columns_fit(h, h->rows))
		h->rows++;
}

int help_height(const struct view_context *c, enum help_topic topic, int width)
{
	struct help_page h;

	page_make(&h, c, topic, "", view_is_framed(4, width) ? width - 2 : width, false);
	return h.rows + 2; /* the frame */
}

/* --- drawing --------------------------------------------------------------------------------- */

static void draw_line(const struct pane *p, int y, const struct help_line *line)
{
	const struct help_entry *e = line->entry;
	char text[256];

	snprintf(text, sizeof(text), "%.*s", (int)line->length, e->text + line->from);
	pane_text(p, y, e->text_at, -1, e->kind == ENTRY_HEADING ? STYLE_TITLE : STYLE_TEXT, text);
	for (int x = text_width(text) + 2; e->kind == ENTRY_HEADING && x < p->width; x++)
		pane_glyph(p, y, x, STYLE_BORDER, GLYPH_TREE_DASH);
	if (line->first)
		pane_text(p, y, 1, -1, e->role, e->key);
}

/* The title has a tab for each page. */
static struct pane draw_frame(const struct pane *p, enum help_topic topic)
{
	char title[64] = "Help ";
	struct pane in;
	int active_at = 0;

	for (enum help_topic t = HELP_KEYS; t < HELP_TOPICS; t++) {
		if (t == topic)
			active_at = text_width(title);
		if (t == topic || p->width >= NARROW)
			text_append(title, sizeof(title), t == topic ? "[%s]" : " %s ",
				    topics[t].name);
	}
	text_append(title, sizeof(title), " (Esc closes)");
	in = pane_box(p, title, true);
	pane_restyle(p, 0, 2 + active_at, text_width(topics[topic].name) + 2, STYLE_TAB_ACTIVE);
	return in;
}

static struct pane draw_search_frame(const struct pane *p, const char *search)
{
	char title[PROMPT_BYTES + 32];

	text_format(title, sizeof(title), "Help  all pages  /%s", search);
	return pane_box(p, title, true);
}

int help_draw(const struct pane *p, const struct view_context *c, enum help_topic topic,
	      const char *search, int scroll)
{
	struct pane in = *p;
	struct help_page h;
	int scroll_max;

	pane_fill(p, STYLE_TEXT);
	if (view_is_framed(p->height, p->width))
		in = search[0] ? draw_search_frame(p, search) : draw_frame(p, topic);
	page_make(&h, c, topic, search, in.width, screen_is_ascii(p->screen));
	scroll_max = h.rows > in.height ? h.rows - in.height : 0;
	scroll = scroll > scroll_max ? scroll_max : scroll < 0 ? 0 : scroll;
	for (int i = 0; i < h.columns; i++) {
		/* The last screen column is reserved for the scroll marks. */
		struct pane part = pane_sub(&in, 0, i * h.width, in.height, h.width - 1);

		for (int y = 0;
		     y < in.height && h.column_starts[i] + y + scroll < h.column_starts[i + 1]; y++)
			draw_line(&part, y, &h.lines[h.column_starts[i] + y + scroll]);
	}
	filter_mark(search, &h.filter_state, &in);
	if (h.count == 0)
		view_say(&in, STYLE_DIM, "nothing matches the search");
	if (scroll > 0)
		pane_glyph(&in, 0, in.width - 1, STYLE_DIM, GLYPH_MORE_UP);
	if (scroll < scroll_max)
		pane_glyph(&in, in.height - 1, in.width - 1, STYLE_DIM, GLYPH_MORE_DOWN);
	return scroll_max;
}
