#include "output/text_page.h"

#include <string.h>

#include "base/text.h"
#include "base/wrap.h"
#include "model/inventory/node_labels.h"

#define LABEL_COLUMNS 12

void text_page_verbatim(struct text_page *p, const char *label, int indent, const char *text,
			bool is_command)
{
	char margin[32] = "";

	if (!text[0])
		return;
	if (!p->label || strcmp(label, p->label) != 0)
		text_format(margin, sizeof(margin), " %s ", label);
	buf_addstr(p->out, p->wants_gap ? "\n" : "");
	p->wants_gap = false;
	p->label = label;
	if (p->columns > 0 && !is_command)
		wrap_add(p->out, margin, LABEL_COLUMNS + indent, text, p->columns);
	else
		buf_addf(p->out, "%-*s%s\n", LABEL_COLUMNS + indent, margin, text);
}

void text_page_row(struct text_page *p, const char *label, const char *fmt, ...)
{
	char text[2 * SENTENCE_BYTES];
	va_list ap;

	va_start(ap, fmt);
	text_vformat(text, sizeof(text), fmt, ap);
	va_end(ap);
	if (p->format.names)
		short_names_apply(p->format.names, text, sizeof(text));
	else
		node_names_apply(p->format.m, p->d->id, text, sizeof(text));
	text_page_verbatim(p, label, 0, text, false);
}
