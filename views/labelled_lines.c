#include "views/labelled_lines.h"

#include "views/parts.h"

struct labelled_lines labelled_lines_in(const struct pane *p, int y, int text_x)
{
	return (struct labelled_lines){
	    .pane = p, .y = y, .width = p->width, .text_x = text_x, .label_role = STYLE_DIM};
}

void labelled_label(const struct labelled_lines *l, const char *label)
{
	int columns = l->text_x - l->label_x - 1;

	if (l->pane && columns > 0)
		pane_text(l->pane, l->y, l->label_x, columns, l->label_role, label);
}

void labelled_text(struct labelled_lines *l, int x, enum style_role role, const char *text)
{
	int max_rows = l->max_rows == 0 && l->pane ? l->pane->height - l->y : l->max_rows;
	int rows = text_wrap_draw(l->pane, l->y, x, l->width - x, max_rows, role, text);

	l->y += rows > 0 ? rows : 1;
}

void labelled_line(struct labelled_lines *l, const char *label, enum style_role role,
		   const char *text)
{
	labelled_label(l, label);
	labelled_text(l, l->text_x, role, text);
}

void labelled_detail(struct labelled_lines *l, const char *label, enum style_role role,
		     const char *text)
{
	if (text[0])
		labelled_line(l, label, role, text);
}
