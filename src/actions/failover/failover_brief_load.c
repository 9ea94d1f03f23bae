/* The failover dialog's line about a slow master: whether the new master would be slow, too. */
#include "actions/failover/failover.h"
#include "analysis/load/slow_causes.h"

void failover_brief_load(struct action *a, const struct model *m, const struct group *g,
			 int64_t now_ms)
{
	const struct node *master = model_node(m, g->master_id);
	const struct format_ctx ctx = {.m = m, .now_ms = now_ms, .without_ages = true};
	struct slow_causes causes;
	char cause[PROBLEM_TEXT_BYTES];
	bool persists;

	if (!master)
		return;
	slow_causes_of(m, master, now_ms, &causes);
	if (!causes.is_slow || causes.count == 0)
		return;
	slow_cause_name(&ctx, &causes.items[0], cause, sizeof(cause));
	persists = slow_survives_failover(causes.items[0].kind);
	sheet_line_add(&a->sheet, persists ? HEALTH_WARNING : HEALTH_OK, "load",
		       "slow because of %s. %s", cause,
		       persists ? "The load would move to the new master, so stop it first"
				: "A failover to another host can help");
}
