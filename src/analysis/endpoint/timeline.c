/* Adds the step "endpoint followed" to the record of a failover. */
#include "analysis/endpoint/tracking.h"
#include "model/failover/failovers_store.h"
#include "model/store.h"

static struct failover_record *latest_promotion(const struct model *m, const struct group *g)
{
	struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(m, age)); age++)
		if (failover_is_of(f, g) && failover_replaced_ms(f) != 0 &&
		    !failover_lost_race(m, f))
			return f->origin == FAILOVER_OBSERVED ? f : NULL;
	return NULL;
}

void client_endpoint_update_timeline(struct model *m, const struct client_endpoint *e)
{
	const struct group *g = e->spec.is_target ? NULL : model_group(m, e->group_id);
	struct failover_record *f = g ? latest_promotion(m, g) : NULL;
	int64_t followed_ms, promoted_ms = f ? failover_replaced_ms(f) : 0;

	/* The delay after a failover of an earlier session is unknown. */
	if (!f || f->endpoints == FOLLOW_DONE || promoted_ms < e->declared_ms)
		return;
	followed_ms = group_endpoints_followed_ms(m, g, f->new_master_id);
	if (followed_ms == 0) {
		f->endpoints = group_pending_endpoint(m, g, f->new_master_id) ? FOLLOW_PENDING
									      : FOLLOW_UNWATCHED;
		return;
	}
	f->endpoints = FOLLOW_DONE;
	m->changed |= TOPIC_HEALTH;
	/* An endpoint that led to the new master all along shows nothing about its delay. */
	if (followed_ms >= failover_begin_ms(f))
		failover_note(m, f, STEP_ENDPOINT,
			      followed_ms > promoted_ms ? followed_ms : promoted_ms);
}
