#include "analysis/failover/latest_failover.h"

const struct failover_record *failover_latest(const struct model *m, const struct group *g)
{
	for (size_t i = model_failover_count(m); g && i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->group_id == g->id && (!f->over || f->step_ms[STEP_ROLE_MASTER] != 0) &&
		    !failover_lost_race(m, f))
			return f;
	}
	return NULL;
}
