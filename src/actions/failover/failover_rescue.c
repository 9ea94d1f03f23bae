/* Emergency failover after a master restarted empty. A replica keeps the data only for the seconds
 * until its resync, so this failover neither pauses writes nor waits for the replica to catch
 * up. */
#include "base/units.h"
#include "actions/failover/failover.h"

bool failover_is_rescue(const struct model *m, const struct group *g, struct data_loss *out)
{
	return data_loss_is_imminent(m, g, model_now_ms(m), out);
}

bool failover_rescue_fits(struct action *a, const struct model *m, const struct group *g)
{
	const struct sentinel_view *v = group_view_of(m, g, a->target_ids[0]);
	const struct node *n;
	struct forecast f = {.known = false};
	char addr[ENDPOINT_TEXT_BYTES];

	if (v)
		forecast_by_sentinel(m, g, v, FORECAST_MANUAL, model_now_ms(m), &f);
	n = model_node(m, f.candidate_id);
	return !n || data_loss_node_has_keys(m, g, n) ||
	       action_block(a,
			    "the Sentinels would promote %s, which lacks the data: run CONFIG SET "
			    "replica-priority 0 there, and try again",
			    endpoint_format(&n->addr, addr));
}

void failover_brief_rescue(struct action *a, const struct model *m, const struct group *g,
			   const struct data_loss *loss)
{
	const struct node *replica = model_node(m, a->candidate_id),
			  *master = model_node(m, g->master_id);
	char addr[ENDPOINT_TEXT_BYTES], age[UNITS_BYTES];

	if (!data_loss_node_has_keys(m, g, replica))
		replica = model_node(m, loss->holder_id);
	sheet_line_add(&a->sheet, HEALTH_CRITICAL, "urgent",
		       "%s still has %lld key%s, its master %lld: it copies that within seconds",
		       endpoint_format(&replica->addr, addr), (long long)replica->info.keys,
		       replica->info.keys == 1 ? "" : "s", (long long)loss->now);
	if (master)
		sheet_detail_add(&a->sheet, HEALTH_WARNING, "lost", "writes to %s in the last %s",
				 endpoint_format(&master->addr, addr),
				 units_age(model_now_ms(m) - loss->since_ms, age));
	if (master && g->view_count > 0)
		sheet_line_add(&a->sheet, HEALTH_OK, "then",
			       "redoubt makes %s a replica, as :demote does",
			       endpoint_format(&master->addr, addr));
}
