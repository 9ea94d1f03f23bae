/*
 * rewrite: sends CONFIG REWRITE. Without that, a restart undoes REPLICAOF and CONFIG SET.
 */

#include "actions/commands/nodes.h"
#include "analysis/restart/restart_config.h"
#include "analysis/restart/node_settings_compare.h"
#include "analysis/state/server_state.h"
#include "model/failover/manager.h"

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, on->deployment_id);
	const struct node *n = action_node(m, on);
	(void)now_ms;
	return d && n && (d->kind == KIND_REPLICATION || settings_are_read(n));
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const char *const argv[] = {"CONFIG", "REWRITE"};
	const struct node *n = action_node_prepare(a, m);
	(void)now_ms;
	action_set_argv(a, 2, argv);
	if (!n)
		return false;
	if (model_rewrite_policy(m, a->on.deployment_id) == REWRITE_NEVER)
		return action_block(a, "rewrite-config is never%s: another tool owns its file",
				    deployment_manager(m, model_deployment(m, n->deployment_id))
					? ", the default under a failover manager"
					: "");
	return node_answers(n) || action_block(a, "it does not answer");
}

#define OWN_SETTINGS_SHOWN 4

static void describe_settings(struct action *a, const struct model *m, const struct node *n)
{
	struct setting_changes own;
	char text[SETTING_TEXT_BYTES];

	sheet_line_add(&a->sheet, HEALTH_OK, "purpose",
		       "a restart keeps what CONFIG SET has changed, and its role");
	settings_unique_to_node(m, n, &own);
	for (size_t i = 0; i < own.count && i < OWN_SETTINGS_SHOWN; i++)
		sheet_line_add(&a->sheet, HEALTH_OK, "", "it %s",
			       setting_change_text(&own.items[i], text));
	sheet_line_add(&a->sheet, HEALTH_WARNING, "side effect",
		       "writes values that were meant for an emergency, too");
	sheet_line_add(&a->sheet, HEALTH_OK, "users",
		       "are written as well, unless it has an aclfile: then run ACL SAVE");
	if (n->info.has_config_file == 0 || n->rewrites_fail)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "will fail", "it %s",
			       n->rewrites_fail ? "could not write its configuration file before"
						: "has no configuration file");
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = action_node(m, &a->on);
	char addr[ENDPOINT_TEXT_BYTES], module[SENTENCE_BYTES];
	(void)now_ms;
	if (!n)
		return;
	if (restart_module_warning(n, module))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "restart", "%s", module);
	sheet_line_add(&a->sheet, HEALTH_WARNING, "restart", REWRITE_CAVEAT);
	if (role_is_unsaved(n) && node_says_master(n) && !restart_has_data(n))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "restart", REWRITE_WITHOUT_DATA);
	if (settings_are_read(n)) {
		describe_settings(a, m, n);
		return;
	}
	sheet_line_add(&a->sheet, HEALTH_OK, "purpose", "its main file records that it is %s%s",
		       server_last_role(n) == ROLE_REPLICA ? "a replica of " : "master",
		       server_last_role(n) == ROLE_REPLICA ? endpoint_format(&n->info.master, addr)
							   : "");
	sheet_line_add(&a->sheet, HEALTH_WARNING, "side effect",
		       "writes every other setting changed since its start, too");
}

/* OK needs no verification: the server replies only after it has replaced the file (config.c). */
static void replied(struct action *a, const struct model *m, size_t index,
		    const struct action_reply *reply, int64_t now_ms)
{
	(void)m, (void)index, (void)now_ms;
	if (reply->answer == ANSWER_OK)
		action_end(a, ACTION_VERIFIED, "its configuration file was written");
	else if (reply->answer == ANSWER_REFUSED)
		action_end(a, ACTION_REFUSED, "refused: %s", reply->text);
	else
		action_end(a, ACTION_UNKNOWN, "no reply (%s)", reply->text);
}

const struct action_kind action_rewrite = {
    .name = "rewrite",
    .label = "Write its configuration",
    .help = "persist role and settings (CONFIG REWRITE)",
    .needs_confirm = true,
    .changes = true,
    .applies = applies,
    .prepare = prepare,
    .brief = describe,
    .replied = replied,
};
