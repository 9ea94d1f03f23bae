#include "actions/membership/accept_replicas.h"

#include "analysis/replication/redundancy.h"
#include "base/text.h"

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = action_group(a, m);

	(void)now_ms;
	if (!g)
		return false;
	text_format(a->subject, sizeof(a->subject), "%s", g->name);
	text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", g->name);
	if (!redundancy_can_count(m, g))
		return action_block(a, "its replicas cannot be counted until its master answers");
	a->master_id = a->target_ids[a->target_count++] = g->master_id;
	a->fingerprint = (uint64_t)redundancy_healthy(m, g);
	return true;
}

static void describe_sentinels(struct action *a, const struct model *m)
{
	struct problems missing = {.deployment_id = a->on.deployment_id};

	find_missing_sentinels(m, model_deployment(m, a->on.deployment_id), &missing);
	if (missing.count > 0)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "Sentinels",
			       "%lld will be expected, instead of %lld",
			       (long long)missing.items[0].count, (long long)missing.items[0].of);
	problems_free(&missing);
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);
	char before[40] = "";

	(void)now_ms;
	if (!g || a->blocked[0] != '\0')
		return;
	int64_t count = redundancy_healthy(m, g), wanted = redundancy_wanted(g);

	if (wanted != FACT_UNKNOWN && wanted != count)
		text_format(before, sizeof(before), ", instead of %lld", (long long)wanted);
	sheet_line_add(&a->sheet, count == 0 ? HEALTH_WARNING : HEALTH_OK, "replicas",
		       "%lld will be expected%s%s", (long long)count, before,
		       count == 0 ? ": nothing can replace the master" : "");
	describe_sentinels(a, m);
	if (g->redundancy.is_configured)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "configured",
			       "also change replicas in redoubt's configuration file");
	sheet_line_add(&a->sheet, HEALTH_OK, "scope",
		       "this dashboard; for a service, run redoubt --accept-replicas %s", g->name);
	a->sheet.lines[a->sheet.line_count - 1].look = LOOK_COMMAND;
}

const struct action_kind action_accept_replicas = {
    .name = "accept-replicas",
    .label = "Accept the number of replicas",
    .help = "expect only the current replicas and Sentinels",
    .needs_confirm = true,
    .live = true,
    .prepare = prepare,
    .brief = describe,
};
