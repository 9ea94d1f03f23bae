#include "actions/action/support.h"

#include "model/server_kind.h"

void support_warning_add(struct sheet *s, const struct model *m, const struct action_context *on)
{
	const struct deployment *d = model_deployment(m, on->deployment_id);
	const struct group *g = model_group(m, on->group_id);
	const char *provider = deployment_provider(m, d);
	const struct node *untested;

	if (!g && d && d->kind != KIND_SENTINEL && d->group_count > 0)
		g = d->groups[0];
	untested = server_find_untested(m, g, model_node(m, on->node_id));
	if (untested)
		sheet_line_add(
		    s, HEALTH_WARNING, "untested",
		    "this action was not tested on %s: check the result with its own tools",
		    server_name(untested));
	else if (provider)
		sheet_line_add(s, HEALTH_WARNING, "untested",
			       "%s manages these servers, and may refuse or revert this action",
			       provider);
}
