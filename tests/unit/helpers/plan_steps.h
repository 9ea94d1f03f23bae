/* The recovery plan of a world's only deployment, for assertions. */
#ifndef TESTS_PLAN_STEPS_H
#define TESTS_PLAN_STEPS_H

#include "base/text.h"
#include "observe.h"
#include "output/output_plan.h"
#include "output/step_line.h"

static inline bool find_client(void *owner, const struct model *m, const struct node *n,
			       struct cli_call *out)
{
	(void)owner;
	(void)m;
	*out = (struct cli_call){.client = "cli",
				 .at = n->addr,
				 .needs_password = true,
				 .variable = "REDISCLI_AUTH",
				 .is_default = true};
	return true;
}

static inline const struct recovery_plan *plan_in(const struct world *w)
{
	return recovery_plan_of(w->m, only_deployment(w), w->now);
}

/* Returns the plan as --once prints it; valid until the next call. */
static inline const char *printed_plan(const struct world *w)
{
	static char text[4 * SENTENCE_BYTES];
	struct buf out = BUF_INIT;

	step_line_set_client(find_client, NULL);
	output_plan_text(&(struct text_page){
	    .format = {.m = w->m, .now_ms = w->now}, .d = only_deployment(w), .out = &out});
	text_format(text, sizeof(text), "%s", buf_str(&out));
	buf_free(&out);
	return text;
}

#endif
