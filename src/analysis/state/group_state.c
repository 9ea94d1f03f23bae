#include "analysis/state/group_state.h"

#include "analysis/replication/redundancy.h"

void group_state_of(const struct model *m, const struct group *g, int64_t now_ms,
		    struct group_state *out)
{
	const struct readiness *r = &out->readiness;

	out->master = model_node(m, g->master_id);
	availability_of_writes(m, g, &out->writes);
	readiness_of(m, g, now_ms, &out->readiness);
	out->replicas_ready = redundancy_healthy(m, g);
	out->blocker = readiness_blocker(r);
	out->is_stuck = readiness_is_stuck(m, g, r);
	out->failover = r->running                             ? FAILOVER_RUNNING
			: r->verdict == READY_NO || r->by_hand ? FAILOVER_IMPOSSIBLE
			: r->verdict == READY_YES              ? FAILOVER_READY
							       : FAILOVER_UNCERTAIN;
}
