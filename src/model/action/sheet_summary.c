#include "model/action/sheet_summary.h"

#include <stdarg.h>

#include "base/text.h"

void summary_set(struct sheet_summary *s, enum summary_row row, enum health health, const char *fmt,
		 ...)
{
	va_list ap;

	s->rows[row].health = health;
	va_start(ap, fmt);
	text_vformat(s->rows[row].text, sizeof(s->rows[row].text), fmt, ap);
	va_end(ap);
}

void summary_add_check(struct sheet_summary *s, enum health health, const char *fmt, ...)
{
	va_list ap;

	if (s->check_count == SUMMARY_ITEMS_MAX)
		return;
	s->checks[s->check_count].health = health;
	va_start(ap, fmt);
	text_vformat(s->checks[s->check_count++].text, sizeof(s->checks[0].text), fmt, ap);
	va_end(ap);
}

void summary_add_step(struct sheet_summary *s, const char *text, bool is_done)
{
	if (s->step_count == SUMMARY_ITEMS_MAX)
		return;
	s->steps[s->step_count].text = text;
	s->steps[s->step_count++].is_done = is_done;
}

void summary_add_result(struct sheet_summary *s, enum health health, const char *label,
			const char *fmt, ...)
{
	struct summary_result *row;
	va_list ap;

	if (s->result_count == SUMMARY_RESULTS_MAX)
		return;
	row = &s->results[s->result_count++];
	*row = (struct summary_result){.health = health, .label = label};
	va_start(ap, fmt);
	text_vformat(row->text, sizeof(row->text), fmt, ap);
	va_end(ap);
}

void summary_add_todo(struct sheet_summary *s, const char *text)
{
	if (s->result_count == SUMMARY_RESULTS_MAX)
		return;
	summary_add_result(s, HEALTH_OK, "to do", "%s", text);
	s->results[s->result_count - 1].is_todo = true;
}
