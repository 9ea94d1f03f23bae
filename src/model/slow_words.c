/* The figures in sentences about a slow master. */
#include "model/slow.h"

#include <string.h>

#include "base/text.h"
#include "base/units.h"

#define WAIT_LEAST_MS 20 /* less is within what a busy machine adds */

static char *wait_text(int64_t ms, char out[static UNITS_BYTES])
{
	if (ms >= 100)
		return units_duration(ms, out);
	text_format(out, UNITS_BYTES, "%d ms", (int)(ms / 10 * 10));
	return out;
}

/* Leaves out empty where there is nothing to say. False: there is no such word. */
static bool write_figure(const struct load_span *told, const struct problem *p, const char *word,
			 char out[static COMMAND_NAME_BYTES])
{
	int64_t wait_ms = p->kind == PROBLEM_SLOW_COMMAND ? slow_wait_ms(told) : told->late_ms;

	if (strcmp(word, "command") == 0)
		text_format(out, COMMAND_NAME_BYTES, "%s", told->command);
	else if (strcmp(word, "rate") == 0)
		units_count(units_calm(p->needed), out);
	else if (strcmp(word, "wait") != 0)
		return false;
	else if (wait_ms >= WAIT_LEAST_MS)
		wait_text(wait_ms, out);
	return true;
}

enum word slow_word(const struct speech *s, const struct problem *p, const char *word, char *out,
		    size_t size)
{
	static const struct load_span none;
	const struct node *n = s->m ? model_node(s->m, p->node_id) : NULL;
	char text[COMMAND_NAME_BYTES] = "";

	if (problem_row(p->kind)->alert != TROUBLE_SLOW)
		return WORD_UNKNOWN;
	if (strcmp(word, "lasted") == 0) {
		if (p->since_ms != 0 && !s->without_ages)
			units_age(s->now_ms > p->since_ms ? s->now_ms - p->since_ms : 0, text);
	} else if (!write_figure(n && n->load ? &n->load->told : &none, p, word, text)) {
		return WORD_UNKNOWN;
	}
	text_format(out, size, "%s", text);
	return text[0] ? WORD_WRITTEN : WORD_MISSING;
}
