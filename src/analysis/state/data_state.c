/* Decides whether a group lacks data that the operator must still give back or acknowledge. */
#include "analysis/state/group_state.h"

#include "model/lost_writes/lost_writes.h"

struct data_state group_data_state(const struct group *g)
{
	struct data_state s = {.kept = lost_writes_latest_open(g, NULL)};

	if (g->loss.record.is_announced && !g->loss.record.is_acknowledged)
		s.missing = MISSING_DATA;
	else if (s.kept && lost_writes_some_gone(&s.kept->facts))
		s.missing = MISSING_WRITES;
	else if (s.kept)
		s.missing = MISSING_KEPT;
	return s;
}

const struct group *deployment_missing_data(const struct deployment *d)
{
	enum missing_data worst = MISSING_NOTHING;
	const struct group *found = NULL;

	for (size_t i = 0; i < d->group_count; i++) {
		enum missing_data missing = group_data_state(d->groups[i]).missing;

		if (missing > worst) {
			worst = missing;
			found = d->groups[i];
		}
	}
	return found;
}

const struct group *deployment_kept_writes(const struct deployment *d)
{
	const struct group *first = NULL;

	for (size_t i = 0; i < d->group_count; i++) {
		const struct kept_writes *kept = group_data_state(d->groups[i]).kept;

		if (kept && lost_writes_some_gone(&kept->facts))
			return d->groups[i];
		if (kept && !first)
			first = d->groups[i];
	}
	return first;
}
