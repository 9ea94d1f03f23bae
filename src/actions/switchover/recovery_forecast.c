/* Runs the decisions of a repair on the model's replies, without sending anything. */
#include <stdlib.h>

#include "actions/switchover/recovery_private.h"
#include "base/text.h"

/* Longer than any wait of the recovery for commands that are still in transit. */
#define SETTLED_MS 60000

static void take_replies(struct recovery_node *out, const struct model *m, const struct group *g,
			 const struct node *n)
{
	if (node_presence(n) == PRESENCE_REFUSED)
		out->reach = REACH_DEAD;
	if (!n || !node_answers(n))
		return;
	const struct sentinel_view *v = group_view_of(m, g, n->id);

	out->reach = REACH_ANSWERED;
	out->info = n->info;
	out->monitors = v != NULL;
	if (v)
		out->master = v->facts;
}

bool recovery_would_hand_over(const struct journal *j, const struct model *m, const struct group *g,
			      char reason[static SENTENCE_BYTES])
{
	struct recovery *r = recovery_new(j, RECOVERY_REPAIR, SETTLED_MS);

	for (size_t i = 0; i < j->node_count; i++)
		take_replies(&r->nodes[i], m, g, model_node(m, j->nodes[i].node_id));
	r->idle_ms = 1;
	r->now_ms = SETTLED_MS;
	recovery_update_consent(r);
	recovery_fix_roles(r);
	bool is_refused = r->result.is_refused;

	text_format(reason, SENTENCE_BYTES, "the switchover cannot be repaired yet: %s",
		    r->result.left);
	free(r);
	return is_refused;
}
