/* Finds the right moment to ask a Sentinel for a failover.
 *
 * A Sentinel promotes a replica some 0.2 s after it was asked, and learns from the replica's INFO that this is done. It reads
 * INFO every 10 s, and once a second while a failover runs (sentinel.c:sentinelSendPeriodicCommands). If it is asked 0.7 to
 * 0.8 s after its last look, the next one comes right after the promotion. If it is asked later, that look comes too early,
 * and writes wait a second longer, for the one after it. Clients notice nothing while redoubt waits for this moment. */
#include "config.h"

#include <stdio.h>

#include "action/switchover_private.h"

#define ASKED_FROM_MS  715 /* after the last look */
#define ASKED_UNTIL_MS 765
#define DRAIN_MS                                                                                   \
	5 /* from the answer to CLIENT PAUSE until all replicas have said how far they are */
#define LOOK_PERIOD_MS 10040 /* 10 s, and half a turn of its timer */
#define MOMENT_MS      12000
#define ORDER_MS                                                                                   \
	4000 /* longest wait for the connections of the standing order and the placeholders */

/* Returns how long ago the Sentinel looked at the replicas that it may promote; the oldest look counts. FACT_UNKNOWN: it
 * has not looked, or does not say. */
static int64_t look_age_ms(const struct action *a, const struct model *m, const struct group *g,
			   int64_t now_ms)
{
	const struct switchover *s = a->plan;
	const struct sentinel_view *v = group_view_of(m, g, s->sentinel_id);
	int64_t first_ms, last_ms;

	return v != NULL && switch_target_looks(m, g, v, &s->target, &first_ms, &last_ms)
		   ? now_ms - first_ms
		   : FACT_UNKNOWN;
}

/* Returns how long it takes from now until the Sentinel has the command: a round trip for the pause and the offsets, one
 * to arm the old master, and half of one to the Sentinel. Its report of the last look was another half on its way. */
static int64_t lead_ms(const struct action *a, const struct model *m)
{
	const struct switchover *s = a->plan;
	const struct node *master = model_node(m, s->run.old_id);
	int64_t rtt_us = master != NULL && master->link.rtt_us > 0 ? master->link.rtt_us : 0;
	bool arms = a->order.state == ORDER_READY || s->fence != FENCE_NONE;

	return DRAIN_MS + rtt_us * (arms ? 3 : 2) / 1000;
}

void switchover_wait_for_moment(struct action *a, const struct model *m, const struct group *g,
				int64_t now_ms)
{
	struct switchover *s = a->plan;
	int64_t waited_ms = now_ms - s->run.since_ms, age_ms, asked_ms;

	if (waited_ms < ORDER_MS && (a->order.state == ORDER_NONE ||
				     (s->fence != FENCE_NONE && a->order.state == ORDER_READY &&
				      a->fence.placeholders == ORDER_NONE)))
		return;
	switch_leader_choose(a, m, g);
	age_ms = look_age_ms(a, m, g, now_ms);
	/* Over a long distance the pause has to start before the look that it aims at is reported. */
	asked_ms = age_ms != FACT_UNKNOWN ? (age_ms + lead_ms(a, m)) % LOOK_PERIOD_MS : 0;
	if (age_ms == FACT_UNKNOWN || waited_ms > MOMENT_MS ||
	    (asked_ms >= ASKED_FROM_MS && asked_ms <= ASKED_UNTIL_MS)) {
		steps_done(&s->run, SWITCH_PAUSE, now_ms);
		return;
	}
	snprintf(a->sheet.outcome, sizeof(a->sheet.outcome),
		 "waiting up to 10 s for the moment at which writes wait shortest; nothing is held "
		 "yet");
}
