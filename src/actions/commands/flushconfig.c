/* flushconfig: SENTINEL FLUSHCONFIG, each Sentinel writes its configuration file anew.
 *
 * The reply is the proof, there is no command that reads the file back: sentinel.c answers after fsync
 * and rename, since 7.0 with an error when that failed. Older ones say OK whatever came of it. */
#include "actions/commands/sentinels.h"

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const char *const argv[] = { "SENTINEL", "FLUSHCONFIG" };
	(void)now_ms;
	action_set_argv(a, 2, argv);
	return sentinels_prepare(a, m) != NULL;
}

static bool tells_failure(const struct node *n)
{
	return n != NULL && node_version_from(n, 7, 0);
}

static void brief(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);
	(void)now_ms;
	if (g == NULL || g->deployment_id != a->on.deployment_id)
		return;
	for (size_t i = 0; i < a->target_count; i++) {
		const struct node *n = model_node(m, a->target_ids[i]);
		char addr[ENDPOINT_TEXT_BYTES];
		if (n == NULL)
			continue;
		bool tells = tells_failure(n);
		sheet_line_add(&a->sheet, tells ? HEALTH_OK : HEALTH_WARNING, "Sentinel", "%s  %s%s",
			       endpoint_format(&n->addr, addr), n->info.version,
			       tells ? "" : ": answers OK even if the file could not be written");
	}
	sentinels_brief_missed(a, m, g, "its file stays as it is");
	sheet_line_add(&a->sheet, HEALTH_OK, "purpose",
		       "restores a configuration file that was lost or changed manually, with all masters");
}

static void replied(struct action *a, const struct model *m, size_t index, const struct action_reply *reply, int64_t now_ms)
{
	size_t sure = 0;
	(void)now_ms;
	if (!sentinels_replied(a, m, index, reply))
		return;
	for (size_t i = 0; i < a->target_count; i++)
		sure += a->reply_ms[i] != 0 && tells_failure(model_node(m, a->target_ids[i]));
	if (a->agreed < a->target_count)
		sentinels_end_incomplete(a, sure == a->agreed ? "written by" : "OK from");
	else if (sure < a->agreed)
		action_end(a, ACTION_UNKNOWN, "OK from %zu of %zu, but %zu of them answer OK even if it failed: "
				"see their logs", a->agreed, a->target_count, a->agreed - sure);
	else
		action_end(a, ACTION_VERIFIED, "written by %zu of %zu Sentinels", a->agreed,
			   a->target_count);
}

const struct action_kind action_flushconfig = {
	.name = "flushconfig",
	.label = "Write their configuration",
	.help = "make every Sentinel rewrite its configuration",
	.needs_confirm = true,
	.changes = true,
	.applies = sentinels_watch,
	.prepare = prepare,
	.brief = brief,
	.replied = replied,
};
