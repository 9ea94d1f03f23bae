#include "actions/switchover/switchover.h"

#include <stdlib.h>

#include "base/mem.h"
#include "actions/switchover/steps.h"
#include "analysis/failover/master_contact.h"

struct switchover *switchover_new(struct action *a, const struct switchover_ops *ops,
				  struct steps *steps)
{
	a->switchover = mem_alloc(sizeof(*a->switchover));
	*a->switchover =
	    (struct switchover){.ops = ops, .steps = steps, .is_graceful = true, .has_steps = true};
	return a->switchover;
}

void switchover_free(struct switchover *s)
{
	if (!s)
		return;
	free(s->sentinel);
	free(s->standalone);
	free(s->cluster);
	free(s->direct);
	free(s);
}

bool switchover_is_graceful(const struct action *a)
{
	return a->switchover && a->switchover->is_graceful;
}

bool switchover_is_sentinel(const struct action *a)
{
	return a->switchover && a->switchover->sentinel;
}

bool switchover_is_standalone(const struct action *a)
{
	return a->switchover && a->switchover->standalone;
}

bool switchover_is_direct(const struct action *a)
{
	return a->switchover && a->switchover->direct;
}

/* The pause is renewed after half of its time, and a stall may delay the renewal. */
void switchover_allow_stalls(struct action *a)
{
	if (a->switchover)
		a->switchover->steps->limit_ms += 2 * a->failover.stall_allowance_ms;
}

bool switchover_is_preparing(const struct action *a)
{
	const struct steps *r = switchover_is_graceful(a) ? a->switchover->steps : NULL;

	return r && !a->switchover->cluster && a->stage == ACTION_SENT && !r->sent &&
	       r->renewed_ms == 0 && r->rollback.phase == ROLLBACK_NONE;
}

bool switchover_journal(struct action *a, const struct model *m, int64_t now_ms,
			struct journal *out)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *old = model_node(m, a->master_id);

	if (!g || !old || old->is_hidden || !switchover_is_graceful(a))
		return false;
	/* The recovery could not connect, and a cluster completes the failover by itself. */
	if (a->switchover->cluster && master_lacks_connections(old))
		return false;
	journal_begin(out, m, g, old, model_node(m, a->candidate_id));
	if (a->switchover->ops->journal)
		a->switchover->ops->journal(a, m, g, now_ms, out);
	return true;
}

enum safeguard_need switchover_safeguards(const struct action *a, uint32_t *node_id)
{
	if (!a->switchover || !a->switchover->ops->safeguards || a->stage == ACTION_NONE ||
	    action_is_over(a))
		return SAFEGUARD_UNWANTED;
	return a->switchover->ops->safeguards(a, node_id);
}
