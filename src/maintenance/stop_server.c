/* Finds the reasons against the restart of one server: its version, its data, its settings. */
#include "maintenance/stop_private.h"

#include "base/text.h"
#include "maintenance/node_settings.h"
#include "maintenance/restart_cost.h"
#include "maintenance/upgrade_path.h"

static enum stop_kind kind_of(enum path_kind kind)
{
	switch (kind) {
	case PATH_CLASH:
		return STOP_MIXED_CLUSTER;
	case PATH_CANNOT_COPY:
		return STOP_CANNOT_COPY;
	case PATH_STRANDS:
		return STOP_STRANDS;
	case PATH_SKIPS_7_0:
		return STOP_VERSION_JUMP;
	case PATH_OWN_FILES:
		return STOP_OWN_FILES;
	default:
		return STOP_NO_WAY_BACK;
	}
}

static void against(struct stopping *s, const struct node *n, enum stop_kind kind,
		    enum health health, const char *joint, const char *text)
{
	char addr[ENDPOINT_TEXT_BYTES];
	struct stop_reason r = {.kind = kind,
				.answer = health == HEALTH_CRITICAL ? STOP_NO : STOP_LESS_SAFE,
				.node_id = n->id,
				.group_id = n->group_id};
	if (health != HEALTH_OK)
		stop_against(s, r, "%s%s%s", endpoint_format(&n->addr, addr), joint, text);
}

static void judge_version(struct stopping *s, const struct node *n)
{
	struct version_path path;
	char text[PATH_TEXT_BYTES];
	version_step_of(s->m, n, s->version, &path);
	for (size_t i = 0; i < path.count; i++)
		against(s, n, kind_of(path.items[i].kind), path_health(path.items[i].kind), ": ",
			path_text(&path.items[i], text));
}

static void judge_settings(struct stopping *s, const struct node *n)
{
	struct setting_changes own;
	char first[SETTING_TEXT_BYTES], text[SETTING_TEXT_BYTES + 32];
	settings_only_here(s->m, n, &own);
	if (own.count == 0)
		return;
	setting_change_text(&own.items[0], first);
	text_format(text, sizeof(text), "%s (and %zu more)", first, own.count + own.more - 1);
	against(s, n, STOP_OWN_SETTINGS, HEALTH_WARNING, " ", own.count > 1 ? text : first);
}

void stop_judge_server(struct stopping *s, const struct node *n)
{
	struct restart_cost cost;
	char text[RESTART_TEXT_BYTES];
	judge_version(s, n);
	if (!node_answers(n))
		return;
	restart_cost_of(s->m, n, false, &cost);
	against(s, n, STOP_NOTHING_SAVED, restart_loss(&cost), ": ",
		restart_loss_text(&cost, text));
	if (cost.resync == RESYNC_FULL && restart_cost_text(&cost, text)[0] != '\0')
		against(s, n, STOP_FULL_RESYNC, HEALTH_WARNING, " needs ", text);
	judge_settings(s, n);
}
