#include "views/frame/status_rows.h"

#include <string.h>

#include "base/text.h"

#define GAP      "  "
#define TODO     "to do: "
#define TEXT_MIN 12 /* columns; less of a text says nothing */

/* The parts in the order of the screen; any may be "". */
enum { TEXT, OUTAGE, WRITES, ADVICE, PARTS };

static void append(struct status_rows *r, int row, const char *label, const char *text)
{
	if (text[0])
		text_append(r->text[row], sizeof(r->text[row]), "%s%s%s",
			    r->text[row][0] ? GAP : "", label, text);
}

/* Starts the second row at part `second`, after any of the text beyond its first `len` bytes. */
static bool place(struct status_rows *r, const char *const parts[PARTS], size_t len, int second)
{
	const char *rest = parts[TEXT] + len;

	text_format(r->text[0], sizeof(r->text[0]), "%.*s", (int)len, parts[TEXT]);
	text_format(r->text[1], sizeof(r->text[1]), "%s", rest + strspn(rest, " "));
	for (int i = OUTAGE; i < PARTS; i++)
		append(r, i >= second, i == ADVICE ? TODO : "", parts[i]);
	return text_width(r->text[0]) <= r->columns[0] && text_width(r->text[1]) <= r->columns[1];
}

/* Breaks the row between two parts, or else after a clause of the text, or else after a word. */
static bool fit(struct status_rows *r, const char *const parts[PARTS], bool breaks_clauses)
{
	const char *text = parts[TEXT];
	size_t len = text_fit(text, r->columns[0]);

	for (int second = PARTS; !text[len] && second > TEXT; second--)
		if (place(r, parts, len, second))
			return true;
	while (len > 0 && !(text[len] == ' ' && (breaks_clauses || strchr(":;.", text[len - 1]))))
		len--;
	return len >= (breaks_clauses ? 1 : TEXT_MIN) && place(r, parts, len, OUTAGE);
}

static bool fit_with_advice(struct status_rows *r, const struct headline *h, const char *advice)
{
	const char *brief = h->brief[0] ? h->brief : h->text;
	const char *const full[] = {h->text, h->outage, h->writes, advice};
	const char *const shorter[] = {brief, h->outage, h->writes, advice};

	return fit(r, full, false) || (!advice[0] && fit(r, full, true)) ||
	       fit(r, shorter, false) || fit(r, shorter, true);
}

/* Returns the longest run of final words that fits, but never the first word; or NULL. */
static const char *fitting_tail(const char *text, int columns)
{
	while ((text = strchr(text, ' ')) && text_width(++text) > columns)
		;
	return text;
}

/* The advice gets the second row, and may begin in the first. The text gets what is left. */
static void fit_by_cutting(struct status_rows *r, const struct headline *h, const char *advice)
{
	const char *text = h->least[0] ? h->least : h->brief[0] ? h->brief : h->text;
	const char *parts[] = {text, h->writes[0] ? "" : h->outage, h->writes, advice};
	int second = r->columns[1] > 0 ? OUTAGE : PARTS, room;
	char cut[SENTENCE_BYTES], head[SENTENCE_BYTES];
	const char *tail = NULL;

	if (fit(r, parts, true))
		return;
	parts[TEXT] = "";
	if (!place(r, parts, 0, second) && second == OUTAGE)
		place(r, parts, 0, second = ADVICE);
	if (second == ADVICE && text_width(r->text[1]) > r->columns[1] &&
	    (tail = fitting_tail(advice, r->columns[1]))) {
		text_format(head, sizeof(head), "%.*s", (int)(tail - 1 - advice), advice);
		parts[ADVICE] = head;
		place(r, parts, 0, second = PARTS);
	}
	if (text_width(r->text[0]) > r->columns[0]) {
		parts[OUTAGE] = parts[WRITES] = "";
		place(r, parts, 0, second);
	}
	room = r->columns[0] - (r->text[0][0] ? text_width(r->text[0]) + (int)strlen(GAP) : 0);
	if (room >= TEXT_MIN || !r->text[0][0]) {
		size_t statement = strcspn(text, ";");

		if (statement <= text_fit(text, room))
			text_format(cut, sizeof(cut), "%.*s", (int)statement, text);
		else
			text_cut(text, room, r->mark, cut, sizeof(cut));
		parts[TEXT] = text_width(text) <= room ? text : cut;
		place(r, parts, strlen(parts[TEXT]), second);
	}
	if (tail)
		append(r, 1, "", tail);
}

void status_rows_fill(struct status_rows *rows, const struct headline *h, const char *key)
{
	char advice[HEADLINE_FORMS][HEADLINE_TODO_BYTES];
	size_t count = headline_todo_forms(h, key, advice);

	for (size_t i = 0; i < count; i++)
		if (fit_with_advice(rows, h, advice[i]))
			return;
	fit_by_cutting(rows, h, advice[count - 1]);
}
