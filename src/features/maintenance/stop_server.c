/* Finds the reasons against the restart of one server: its version, its data, its settings. */
#include "features/maintenance/stop_private.h"

#include <string.h>

#include "base/text.h"
#include "analysis/restart/restart_config.h"
#include "analysis/restart/node_settings_compare.h"
#include "features/maintenance/restart_cost.h"
#include "features/maintenance/upgrade_path.h"
#include "analysis/state/server_state.h"
#include "model/failover/manager.h"

static enum stop_kind kind_of(enum upgrade_finding_kind kind)
{
	switch (kind) {
	case UPGRADE_CLUSTER_CLASH:
		return STOP_MIXED_CLUSTER;
	case UPGRADE_CANNOT_SYNC:
		return STOP_CANNOT_COPY;
	case UPGRADE_STRANDS_REPLICA:
		return STOP_STRANDS;
	case UPGRADE_PROTECTS_BUS:
		return STOP_PROTECTED_BUS;
	case UPGRADE_VERIFIES_NAMES:
		return STOP_CERTIFICATE_NAMES;
	case UPGRADE_FORMAT_UNKNOWN:
		return STOP_UNKNOWN_FORMAT;
	case UPGRADE_SKIPS_7_0:
		return STOP_VERSION_JUMP;
	case UPGRADE_CANNOT_READ_FILES:
		return STOP_OWN_FILES;
	default:
		return STOP_ENDS_ROLLBACK;
	}
}

static void add_reason(struct stop_ctx *s, const struct node *n, enum stop_kind kind,
		       enum health health, const char *separator, const char *text)
{
	char addr[ENDPOINT_TEXT_BYTES];
	struct stop_reason r = {.kind = kind,
				.answer = health == HEALTH_CRITICAL ? STOP_NO : STOP_LESS_SAFE,
				.node_id = n->id,
				.group_id = n->group_id};
	if (health != HEALTH_OK)
		stop_add_reason(s, r, "%s%s%s", endpoint_format(&n->addr, addr), separator, text);
}

static void check_version(struct stop_ctx *s, const struct node *n)
{
	struct upgrade_path path;
	char text[UPGRADE_TEXT_BYTES];
	upgrade_step_of(s->m, n, s->version, &path);
	for (size_t i = 0; i < path.count; i++)
		add_reason(s, n, kind_of(path.items[i].kind),
			   upgrade_finding_health(path.items[i].kind), ": ",
			   upgrade_finding_text(&path.items[i], text));
}

static void check_settings(struct stop_ctx *s, const struct node *n)
{
	struct setting_changes own;
	char first[SETTING_TEXT_BYTES], text[SETTING_TEXT_BYTES + 32];
	settings_unique_to_node(s->m, n, &own);
	if (own.count == 0)
		return;
	setting_change_text(&own.items[0], first);
	text_format(text, sizeof(text), "%s (and %zu more)", first, own.count + own.more - 1);
	add_reason(s, n, STOP_OWN_SETTINGS, HEALTH_WARNING, " ", own.count > 1 ? text : first);
}

static void warn_of_role(struct stop_ctx *s, const struct node *n, struct stop_reason r,
			 const char *why)
{
	const char *manager = deployment_manager(s->m, model_deployment(s->m, n->deployment_id));
	char addr[ENDPOINT_TEXT_BYTES], line[WITH_ADDRESSES(1, 60)] = "no replicaof";

	if (manager)
		text_format(line, sizeof(line), "%s in charge of its role", manager);
	else if (server_last_role(n) == ROLE_REPLICA)
		text_format(line, sizeof(line), "\"replicaof %s %u\"", n->info.master.host,
			    n->info.master.port);
	r.kind = STOP_OLD_ROLE;
	stop_add_reason(s, r,
			"%s may restart in its old role: its role or master has changed, and %s. "
			"Start it with %s",
			endpoint_format(&n->addr, addr), why, line);
}

/* Only a role that is known to be unsaved, and that no Sentinel corrects, changes the answer. */
static void check_config(struct stop_ctx *s, const struct node *n)
{
	const struct node_settings *settings = node_settings_of(n);
	bool is_standalone = model_deployment(s->m, n->deployment_id)->kind == KIND_REPLICATION;
	bool is_rewritten = settings->role_commands.rewrites > 0;
	struct stop_reason r = {.kind = STOP_MODULE, .node_id = n->id, .group_id = n->group_id};
	char addr[ENDPOINT_TEXT_BYTES], text[SENTENCE_BYTES];
	const char *why = NULL;
	enum restart_role role = restart_role_of(s->m, n, &why);

	if ((n->info.mode != MODE_CLUSTER || is_rewritten) && restart_module_warning(n, text))
		stop_add_reason(s, r, "%s", text);
	r.kind = STOP_REWRITTEN;
	if ((is_standalone && (role == RESTART_ROLE_REWRITTEN || role == RESTART_ROLE_UNSURE)) ||
	    (is_rewritten && settings->users[0] && strcmp(settings->users, "default") != 0))
		stop_add_reason(s, r, "%s: " REWRITE_CAVEAT, endpoint_format(&n->addr, addr));
	r.answer = is_standalone && role == RESTART_ROLE_UNSAVED ? STOP_LESS_SAFE : STOP_YES;
	if (role == RESTART_ROLE_UNSAVED || (is_standalone && role == RESTART_ROLE_UNSURE))
		warn_of_role(s, n, r, why);
}

void stop_check_server(struct stop_ctx *s, const struct node *n)
{
	struct restart_cost cost;
	char text[RESTART_TEXT_BYTES];
	check_version(s, n);
	if (n->is_sentinel || !node_answers(n))
		return;
	check_config(s, n);
	restart_cost_of(s->m, n, false, &cost);
	add_reason(s, n, STOP_NOTHING_SAVED, restart_loss(&cost), ": ",
		   restart_loss_text(&cost, text));
	if (cost.resync == RESYNC_FULL && restart_cost_text(&cost, text)[0] != '\0')
		add_reason(s, n, STOP_FULL_RESYNC, HEALTH_WARNING, " needs ", text);
	check_settings(s, n);
}
