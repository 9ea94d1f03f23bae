#include "actions/inventory/operator_warning.h"

#include "model/inventory/node_labels.h"

bool operator_warning_add(struct sheet *s, const struct model *m, uint32_t group_id,
			  enum undoable what)
{
	const struct group *g = what == UNDOABLE_NOTHING ? NULL : model_group(m, group_id);
	enum node_label label =
	    what == UNDOABLE_ROLES ? NODE_FAILOVER_WARNING : NODE_SETTINGS_WARNING;

	for (size_t i = 0; g && i < g->member_count + g->view_count; i++) {
		const struct node *n =
		    model_node(m, i < g->member_count ? g->member_ids[i]
						      : g->views[i - g->member_count].sentinel_id);
		const char *warning = n ? node_label(n, label) : NULL;

		if (warning) {
			sheet_line_add(s, HEALTH_WARNING, "operator", "%s", warning);
			return true;
		}
	}
	return false;
}
