/* Proves and reports the outcome of any planned move. */
#include "config.h"

#include <stdio.h>
#include <string.h>

#include "action/steps.h"

void steps_count_full_syncs(struct steps *r, const struct node *new)
{
	if (new->info.sync_full != FACT_UNKNOWN && r->full_syncs_before != FACT_UNKNOWN)
		r->full_syncs = new->info.sync_full - r->full_syncs_before;
}

/* The new master must continue the old one's history, from beyond the offset that was read within the pause. Where no pause
 * held, the count decides: an old master with writes that the new one lacks needs a full resync. */
bool steps_lost_nothing(const struct steps *r, const struct node *new)
{
	if (!new || r->replid[0] == '\0' || strcmp(new->info.replid2, r->replid) != 0)
		return false;
	if (r->offset == FACT_UNKNOWN)
		return r->full_syncs == 0;
	return new->info.second_repl_offset > r->offset && (!r->lapsed || r->full_syncs == 0);
}

const char *steps_addr(const struct model *m, uint32_t id, char out[ENDPOINT_TEXT_BYTES])
{
	const struct node *n = model_node(m, id);

	return n ? endpoint_format(&n->addr, out) : "?";
}

void steps_say_command(struct action *a, const struct model *m, const struct action_command *c,
		       const char *note)
{
	char addr[ENDPOINT_TEXT_BYTES], text[256];

	sheet_line_add(&a->sheet, HEALTH_OK, "", "%.60s  %s%s", steps_addr(m, c->node_id, addr),
		       action_words(c->argc, c->argv, text, sizeof(text)), note);
}

void steps_say_step_down(struct action *a, const struct model *m, const struct endpoint *to)
{
	const struct steps *r = a->plan;
	char addr[ENDPOINT_TEXT_BYTES], text[220];

	step_down_text(&r->down, to, text, sizeof(text));
	sheet_line_add(&a->sheet, HEALTH_OK, "", "%.60s  %s", steps_addr(m, r->old_id, addr), text);
}

void steps_label(struct action *a, size_t first, const char *label)
{
	if (first < a->sheet.line_count)
		snprintf(a->sheet.lines[first].label, sizeof(a->sheet.lines[first].label), "%s",
			 label);
}

void steps_say_done(struct action *a, int first, const char *const words[STEPS_MAX])
{
	const struct steps *r = a->plan;
	size_t line = a->sheet.line_count;
	int64_t before = a->sent_ms;

	for (int step = first; step < STEPS_MAX; step++) {
		int64_t at_ms = r->over_ms[step];

		if (at_ms == 0 || !words[step])
			continue;
		action_step(a, at_ms, "%s", words[step]);
		sheet_line_add(&a->sheet, HEALTH_OK, "", "%5lld ms (+%lld)  %s",
			       (long long)(at_ms - a->sent_ms), (long long)(at_ms - before),
			       words[step]);
		before = at_ms;
	}
	steps_label(a, line, "steps");
}
