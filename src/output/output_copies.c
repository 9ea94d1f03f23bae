#include "output/output_copies.h"

#include "analysis/copies/copy_text.h"

json_t *copy_json(const struct model *m, const struct node *n, int64_t now_ms,
		  struct best_copies *bests)
{
	if (n->is_sentinel)
		return json_null();
	struct copy c = copy_of(m, n), best = best_copies_get(bests, m, n);
	json_t *o = json_object();

	json_object_set_new(o, "state", value_string(copy_state_name(c.state)));
	json_object_set_new(o, "keys",
			    value_number(c.held.kind != DATA_UNKNOWN ? c.held.keys : FACT_UNKNOWN));
	json_object_set_new(o, "replid", value_text(n->copy.replid));
	json_object_set_new(
	    o, "offset", value_number(c.held.depth > 0 ? c.held.lineage[0].offset : FACT_UNKNOWN));
	json_object_set_new(o, "age_ms", value_age(now_ms, c.held.at_ms));
	json_object_set_new(o, "after_restart", value_string(copy_source_name(c.loads)));
	json_object_set_new(o, "snapshot_age_ms",
			    value_age(now_ms, c.loads == LOADS_SNAPSHOT ? c.restarted.at_ms : 0));
	json_object_set_new(o, "best", value_endpoint(&best.node->addr));
	json_object_set_new(
	    o, "compared",
	    value_string(copy_order_name(copy_compare(&c.survives, &best.survives))));
	return o;
}
