#include "actions/action/support.h"

#include "base/text.h"
#include "model/server_kind.h"

static bool changes_only_clients(const struct action_kind *kind)
{
	return kind == &action_disconnect || kind == &action_end_monitor ||
	       kind == &action_stop_script;
}

bool action_is_supported(const struct action_kind *kind, const struct action_context *on,
			 const struct model *m, char *why, size_t size)
{
	const struct deployment *d = model_deployment(m, on->deployment_id);
	const struct group *g = model_group(m, on->group_id);
	const char *provider = deployment_provider(m, d);
	const struct node *untested;

	if (kind == &action_ping || kind == &action_ckquorum)
		return true;
	if (!g && d && d->kind != KIND_SENTINEL && d->group_count > 0)
		g = d->groups[0];
	untested = server_find_untested(m, g, model_node(m, on->node_id));
	if (untested)
		text_format(why, size, "this action was not tested on %s: use its own tools",
			    server_name(untested));
	else if (provider && kind->changes && !changes_only_clients(kind))
		text_format(why, size, "%s manages these servers: use its console or API",
			    provider);
	else
		return true;
	return false;
}
