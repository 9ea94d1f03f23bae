#include "views/graph_marks.h"

#include <stdlib.h>

#include "analysis/state/group_state.h"
#include "base/mem.h"
#include "model/failover/failovers.h"
#include "views/graph_span.h"

/* The log has an outage only once the servers agree on it. The status line reports it earlier. */
static void add_current_outage(struct outages *list, const struct view_context *c,
			       const struct deployment *d)
{
	if (!c->judged || c->judged->deployment_id != d->id ||
	    c->judged->verdict.health != HEALTH_CRITICAL ||
	    (list->count > 0 && list->items[list->count - 1].is_ongoing))
		return;
	const struct deployment_state all = deployment_state_of(c->model, d);
	const struct writes_state writes =
	    deployment_writes_state(c->model, d, &all, &c->judged->verdict, c->now_ms);

	if (writes.impact == IMPACT_FAIL && writes.service.since_ms != 0)
		*MEM_APPEND(list->items, list->count, list->cap) = (struct outage){
		    .from_ms = writes.service.since_ms, .to_ms = c->now_ms, .is_ongoing = true};
}

static void read_promotions(struct graph_marks *marks, const struct view_context *c,
			    uint32_t group_id)
{
	for (size_t i = model_failover_count(c->model); i-- > 0;) {
		const struct failover_record *f = model_failover_at(c->model, i);

		if (f->deployment_id != c->deployment_id ||
		    (group_id != 0 && f->group_id != group_id))
			continue;
		int64_t at_ms = failover_replaced_ms(f);

		if (at_ms >= c->now_ms - graph_span_ms(c->span) &&
		    failover_time_is_known(f, at_ms) && !failover_lost_race(c->model, f))
			*MEM_APPEND(marks->promotions, marks->promotion_count,
				    marks->promotion_cap) =
			    (struct promotion_mark){at_ms, failover_is_switchover(f)};
	}
}

void graph_marks_read(struct graph_marks *marks, const struct view_context *c, uint32_t group_id)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	int64_t since_ms = c->now_ms - graph_span_ms(SPAN_MINUTES);

	graph_marks_free(marks);
	if (!d)
		return;
	outages_for_frame(c->model, d, group_id, since_ms, c->now_ms, &marks->outages);
	if (group_id == 0 || d->group_count == 1)
		add_current_outage(&marks->outages, c, d);
	read_promotions(marks, c, group_id);
}

void graph_marks_free(struct graph_marks *marks)
{
	outages_free(&marks->outages);
	free(marks->promotions);
	*marks = (struct graph_marks){0};
}
