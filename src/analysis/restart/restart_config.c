#include "analysis/restart/restart_config.h"

#include "analysis/drift/modules.h"
#include "base/text.h"
#include "model/node_settings.h"
#include "model/replication/link_age.h"
#include "model/server_config.h"
#include "model/failover/manager.h"

const char *restart_rewrite_obstacle(const struct model *m, const struct node *n)
{
	if (model_rewrite_policy(m, n->deployment_id) != REWRITE_NEVER)
		return server_role_persistence_error(n);
	return deployment_manager(m, model_deployment(m, n->deployment_id))
		   ? "redoubt leaves its file to the failover manager"
		   : "rewrite-config is never";
}

/* The counters have no order: a rewrite may have preceded the last change. */
static const char *why_unsaved(const struct model *m, const struct node *n)
{
	const struct role_commands *c = &node_settings_of(n)->role_commands;
	const char *obstacle = restart_rewrite_obstacle(m, n);

	if (obstacle)
		return obstacle;
	if (c->failed_rewrites > 0)
		return "CONFIG REWRITE has failed";
	if (c->rewrites == 0 && node_version_from(n, 7, 0) && settings_are_read(n))
		return "no CONFIG REWRITE has saved that";
	return n->config_refused == ERROR_UNKNOWN_COMMAND && c->rewrites == 0
		   ? "CONFIG is not available"
		   : NULL;
}

enum restart_role restart_role_of(const struct model *m, const struct node *n, const char **why)
{
	const struct role_commands *c = &node_settings_of(n)->role_commands;

	if (role_is_unsaved(n)) {
		*why = "no CONFIG REWRITE has saved that";
		return RESTART_ROLE_UNSAVED;
	}
	/* The target of FAILOVER is promoted without a command of its own. */
	if (n->info.mode != MODE_STANDALONE || (c->changes == 0 && !node_was_promoted(n)))
		return RESTART_ROLE_UNCHANGED;
	/* Without Sentinels and with that policy, the rewrites had another purpose. */
	bool is_unmanaged = model_rewrite_policy(m, n->deployment_id) == REWRITE_NEVER &&
			    model_deployment(m, n->deployment_id)->kind == KIND_REPLICATION;
	bool may_be_saved = c->rewrites > 0 && c->rewrites >= c->changes && !is_unmanaged;

	if (may_be_saved && c->failed_rewrites == 0)
		return RESTART_ROLE_REWRITTEN;
	*why = may_be_saved ? NULL : why_unsaved(m, n);
	if (*why)
		return RESTART_ROLE_UNSAVED;
	*why = "redoubt cannot tell whether its file has that";
	return RESTART_ROLE_UNSURE;
}

/* A cache may also save, once for each full resync that it serves. Before 7.0, only the last
 * save's duration is listed. */
static bool has_saved_for_itself(const struct info_facts *f)
{
	int64_t saves = f->rdb_saves != FACT_UNKNOWN ? f->rdb_saves : f->last_save_s >= 0;

	return saves > 0 && saves > f->sync_full;
}

/* Without CONFIG GET, only a save shows the save points. */
bool restart_has_data(const struct node *n)
{
	bool is_reported;
	bool has_save_points = server_config_of(n, CONFIG_SAVES, &is_reported) != 0;

	if (n->info.aof_enabled == 1)
		return true;
	return is_reported ? has_save_points : has_saved_for_itself(&n->info);
}

bool restart_module_warning(const struct node *n, char out[static SENTENCE_BYTES])
{
	struct module_difference module;
	char addr[ENDPOINT_TEXT_BYTES];

	if (n->info.has_config_file != 1 || !modules_find_loaded(n, &module))
		return false;
	text_format(
	    out, SENTENCE_BYTES,
	    "%s has the module %s, which CONFIG REWRITE adds to its file: before a restart, "
	    "check that no include or command line has that loadmodule too, or it will not "
	    "start",
	    endpoint_format(&n->addr, addr), module.name);
	return true;
}

/* No command shows where a user was defined. 7.0 refuses a duplicate (acl.c:ACLAppendUserForLoading). */
const char *restart_user_caveat(const struct node *n)
{
	if (n->info.has_config_file == 0 || !node_version_from(n, 7, 0))
		return NULL;
	return "if an included file or the command line defines a user, remove its duplicate from "
	       "the rewritten file, or the server will not start";
}
