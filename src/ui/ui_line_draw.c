/* Draws the `:` line, and above it the list of matching commands or arguments. */
#include "ui/ui_line.h"

#include "base/text.h"
#include "views/parts.h"

#define LIST_WIDTH  80
#define HELP_COLUMN 23
#define OPTIONS     "[OPTIONS]" /* replaces an argument that does not fit */
#define KEY_COLUMNS 9
#define HELP_FROM   46 /* a narrower row has no description */
#define KEY_FROM    60 /* a narrower row has no key */

static void draw_row(const struct pane *row, const char *word, const struct line_detail *d,
		     bool is_selected)
{
	int x, key = row->width >= KEY_FROM && d->key[0] ? KEY_COLUMNS : 0;
	bool has_help = d->help && row->width >= HELP_FROM;

	pane_text(row, 0, 0, 1, STYLE_DIALOG, is_selected ? ">" : " ");
	x = pane_text(row, 0, 2, -1, STYLE_STRONG, word) + 1;
	if (d->argument && x + text_width(d->argument) < HELP_COLUMN)
		pane_text(row, 0, x, -1, STYLE_DIM, d->argument);
	else if (d->argument && x + text_width(OPTIONS) < HELP_COLUMN)
		pane_text(row, 0, x, -1, STYLE_DIM, OPTIONS);
	x = x < HELP_COLUMN ? HELP_COLUMN : x;
	if (has_help)
		pane_text(row, 0, x, row->width - x - 1 - key, STYLE_DIALOG, d->help);
	if (key > 0)
		pane_text_right(row, 0, row->width - key - 2, key, STYLE_KEY, d->key);
	if (is_selected)
		pane_restyle(row, 0, 0, row->width, STYLE_SELECTED);
}

/* Scrolls by pages, so that most key presses redraw only two rows. */
static void draw_rows(const struct line *l, const struct pane *p)
{
	const struct line_candidates *c = &l->candidates;
	size_t rows = (size_t)p->height, top = l->chosen < c->count ? l->chosen / rows * rows : 0;

	for (size_t i = top; i < c->count && i < top + rows; i++) {
		struct pane row = pane_sub(p, (int)(i - top), 0, 1, p->width);

		draw_row(&row, c->words[i], &c->details[i], i == l->chosen);
	}
	if (top > 0)
		pane_glyph(p, 0, p->width - 1, STYLE_DIM, GLYPH_MORE_UP);
	if (top + rows < c->count)
		pane_glyph(p, p->height - 1, p->width - 1, STYLE_DIM, GLYPH_MORE_DOWN);
}

static struct pane draw_frame(const struct line_candidates *c, const struct pane *box)
{
	static const char keys[] =
	    " Type to search  Down select  Tab complete  Enter run  Up history ";
	char title[96];
	struct pane in;

	if (c->command)
		text_format(title, sizeof(title), ":%s %s", c->command, c->usage.argument);
	else
		text_format(title, sizeof(title), "Commands (%zu)", c->count);
	in = pane_box(box, title, true);
	if (c->count > 0 && text_width(keys) <= in.width)
		pane_text(box, box->height - 1, 1, -1, STYLE_KEY_LABEL, keys);
	return in;
}

static void draw_list(const struct line *l, const struct pane *room)
{
	const struct line_candidates *c = &l->candidates;
	int note = c->command || c->count == 0,
	    frame = view_is_framed(room->height, room->width) ? 2 : 0;
	int height = (c->count < LINE_LIST_ROWS ? (int)c->count : LINE_LIST_ROWS) + note + frame;
	int width = LIST_WIDTH;
	struct pane p;

	for (size_t i = 0; i < c->count; i++)
		if (text_width(c->words[i]) + 5 > width)
			width = text_width(c->words[i]) + 5;
	height = height < room->height ? height : room->height;
	p = pane_sub(room, room->height - height, 0, height, width);
	pane_fill(&p, STYLE_DIALOG);
	if (frame)
		p = draw_frame(c, &p);
	if (note)
		pane_text(&p, 0, 2, -1, STYLE_DIALOG,
			  c->command ? c->usage.help : "no matching command");
	p = pane_sub(&p, note, 0, p.height - note, p.width);
	if (p.height > 0)
		draw_rows(l, &p);
}

void line_draw(const struct line *l, const struct pane *p)
{
	struct pane above = pane_sub(p, 0, 0, p->height - 1, p->width);
	struct pane foot = pane_sub(p, p->height - 1, 0, 1, p->width);

	if (above.height > 0)
		draw_list(l, &above);
	prompt_draw(&l->prompt, &foot, 0, 0, ":");
}
