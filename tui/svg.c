/* Exports a frame as SVG. Text stays text, so it can be searched and copied. */
#include "tui/screen_state.h"

/* Cell size in pixels. Each run of text is stretched to its columns, so any font lines up. */
#define CELL_WIDTH  8.4
#define CELL_HEIGHT 17
#define BASELINE    13
#define FOREGROUND  0xd0d0d0
#define BACKGROUND  0x1c1c1c

struct colors {
	int32_t fg, bg; /* bg -1: the default background */
};

static int32_t rgb_of(int32_t exact, int number, int32_t fallback)
{
	if (exact >= 0)
		return exact;
	return number >= 0 ? theme_rgb_of_256(number) : fallback;
}

static struct colors colors_of(const struct screen *s, const struct style *style)
{
	struct colors c = {rgb_of(style->fg_rgb, style->fg, FOREGROUND),
			   rgb_of(style->bg_rgb, style->bg, -1)};

	if (s->no_color)
		c = (struct colors){FOREGROUND, -1};
	if (style->attrs & ATTR_REVERSE)
		c = (struct colors){c.bg >= 0 ? c.bg : BACKGROUND, c.fg};
	return c;
}

static void add_character(struct buf *out, uint32_t code)
{
	char utf8[5];

	if (code == '<')
		buf_addstr(out, "&lt;");
	else if (code == '&')
		buf_addstr(out, "&amp;");
	else if (code == '>' && out->data[out->len - 1] == ']') /* XML forbids "]]>" */
		buf_addstr(out, "&gt;");
	else
		buf_add(out, utf8, (size_t)screen_encode_utf8(code, utf8));
}

static void add_text(const struct cell *row, int from, int to, int y, const struct colors *c,
		     uint16_t attrs, struct buf *out)
{
	while (from < to && row[from].code == ' ')
		from++;
	while (to > from && row[to - 1].code == ' ')
		to--;
	if (from == to)
		return;
	buf_addf(out, "<text x=\"%.1f\" y=\"%d\" textLength=\"%.1f\" fill=\"#%06x\"%s%s%s%s>",
		 from * CELL_WIDTH, y * CELL_HEIGHT + BASELINE, (to - from) * CELL_WIDTH,
		 (unsigned)c->fg, attrs & ATTR_BOLD ? " font-weight=\"bold\"" : "",
		 attrs & ATTR_ITALIC ? " font-style=\"italic\"" : "",
		 attrs & ATTR_DIM ? " opacity=\"0.6\"" : "",
		 attrs & ATTR_UNDERLINE ? " text-decoration=\"underline\"" : "");
	for (int x = from; x < to; x++) {
		if (row[x].width == 0)
			continue;
		add_character(out, row[x].code);
		if (row[x].mark)
			add_character(out, row[x].mark);
	}
	buf_addstr(out, "</text>\n");
}

static void add_row(const struct screen *s, int y, struct buf *out)
{
	const struct cell *row = &s->cells[(size_t)y * (size_t)s->width];

	for (int from = 0, to; from < s->width; from = to) {
		const struct style *style = &s->theme.full[row[from].role];
		struct colors c = colors_of(s, style);

		for (to = from + 1; to < s->width && row[to].role == row[from].role; to++)
			;
		if (c.bg >= 0)
			buf_addf(out,
				 "<rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\" "
				 "fill=\"#%06x\"/>\n",
				 from * CELL_WIDTH, y * CELL_HEIGHT, (to - from) * CELL_WIDTH,
				 CELL_HEIGHT, (unsigned)c.bg);
		add_text(row, from, to, y, &c, style->attrs, out);
	}
}

void screen_svg(const struct screen *s, struct buf *out)
{
	double width = s->width * CELL_WIDTH;
	int height = s->height * CELL_HEIGHT;

	buf_addf(
	    out,
	    "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%.0f\" height=\"%d\" viewBox=\"0 0 "
	    "%.1f %d\" "
	    "font-family=\"ui-monospace, 'DejaVu Sans Mono', Menlo, Consolas, monospace\" "
	    "font-size=\"14\" shape-rendering=\"crispEdges\" "
	    "xml:space=\"preserve\">\n<style>text { white-space: pre }</style>\n"
	    "<rect width=\"100%%\" height=\"100%%\" fill=\"#%06x\"/>\n",
	    width, height, width, height, BACKGROUND);
	for (int y = 0; y < s->height; y++)
		add_row(s, y, out);
	buf_addstr(out, "</svg>\n");
}
