#include "model/action/sheet.h"

#include <stdarg.h>
#include <string.h>

#include "base/text.h"

static struct sheet_line *new_line(struct sheet *s, enum sheet_line_kind kind, enum health health, const char *label)
{
	if (s->line_count == SHEET_LINES_MAX)
		return NULL;
	struct sheet_line *line = &s->lines[s->line_count++];
	line->subject = ABOUT_OTHER;
	line->look = LOOK_FACT;
	line->kind = kind;
	line->health = health;
	line->before = false; /* lines are written anew in their places */
	line->is_pinned = line->is_caveat = false;
	text_format(line->label, sizeof(line->label), "%s", label);
	return line;
}

void sheet_line_add(struct sheet *s, enum health health, const char *label, const char *fmt, ...)
{
	struct sheet_line *line = new_line(s, SHEET_FACT, health, label);
	va_list ap;
	va_start(ap, fmt);
	if (line != NULL)
		text_vformat(line->text, sizeof(line->text), fmt, ap);
	va_end(ap);
}

void sheet_subject_add(struct sheet *s, enum health health, enum sheet_subject subject, const char *fmt, ...)
{
	static const char *const labels[] = {
	    [ABOUT_OTHER] = "",       [ABOUT_CANDIDATE] = "promoted", [ABOUT_WRITES] = "writes",
	    [ABOUT_RISK] = "at risk", [ABOUT_MANAGER] = "manager",    [ABOUT_PRESENT] = "now",
	};
	struct sheet_line *line = new_line(s, subject == ABOUT_RISK ? SHEET_DETAIL : SHEET_FACT, health, labels[subject]);
	va_list ap;
	if (line == NULL)
		return;
	line->subject = subject;
	va_start(ap, fmt);
	text_vformat(line->text, sizeof(line->text), fmt, ap);
	va_end(ap);
}

void sheet_line_add_once(struct sheet *s, enum health health, const char *label, const char *text)
{
	for (size_t i = 0; i < s->line_count; i++)
		if (strcmp(s->lines[i].text, text) == 0)
			return;
	sheet_line_add(s, health, label, "%s", text);
}

void sheet_detail_add(struct sheet *s, enum health health, const char *label, const char *fmt, ...)
{
	struct sheet_line *line = new_line(s, SHEET_DETAIL, health, label);
	va_list ap;
	va_start(ap, fmt);
	if (line != NULL)
		text_vformat(line->text, sizeof(line->text), fmt, ap);
	va_end(ap);
}

void sheet_caveat_add(struct sheet *s, const char *label, const char *text)
{
	struct sheet_line *line = new_line(s, SHEET_FACT, HEALTH_OK, label);
	if (line == NULL)
		return;
	line->look = LOOK_PLAIN;
	line->is_pinned = line->is_caveat = true;
	text_format(line->text, sizeof(line->text), "%s", text);
}

void sheet_mark_commands(struct sheet *s, size_t first, enum sheet_line_kind kind)
{
	s->lists_commands |= kind == SHEET_COMMAND;
	for (size_t i = first; i < s->line_count; i++)
		if (s->lines[i].health == HEALTH_OK)
			s->lines[i].kind = kind;
}

void sheet_lines_before(struct sheet *s, const char *heading)
{
	if (s->line_count == 0)
		return;
	if (s->line_count == SHEET_LINES_MAX)
		s->line_count--;
	memmove(&s->lines[1], &s->lines[0], s->line_count * sizeof(s->lines[0]));
	memset(&s->lines[0], 0, sizeof(s->lines[0]));
	text_format(s->lines[0].text, sizeof(s->lines[0].text), "%s", heading);
	s->line_count++;
	for (size_t i = 0; i < s->line_count; i++) {
		s->lines[i].before = true;
		if (s->lines[i].subject == ABOUT_PRESENT)
			text_format(s->lines[i].label, sizeof(s->lines[i].label), "before");
	}
}
