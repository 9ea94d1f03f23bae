/* Stores per-slot statistics from CLUSTER SLOT-STATS. Each reply covers one range of slots. */
#include <stdlib.h>

#include "base/mem.h"
#include "model/cluster/cluster_store.h"

#define RETENTION_MS 300000

static struct slot_heat *heat_of(struct model *m, const struct node *n)
{
	struct deployment *d = deployment_get(m, n->deployment_id);

	if (!d || !d->cluster)
		return NULL;
	if (!d->cluster->heat) {
		d->cluster->heat = mem_alloc(sizeof(*d->cluster->heat));
		for (size_t i = 0; i < HEAT_FIGURES; i++)
			for (size_t k = 0; k < SLOT_COUNT; k++)
				d->cluster->heat->by_slot[i][k] = FACT_UNKNOWN;
	}
	d->cluster->heat->at_ms = m->now_ms;
	return d->cluster->heat;
}

/*
 * Returns the slot's CPU microseconds per second; unknown if a restart or a new owner reset the
 * counter.
 */
static int64_t load_of(const struct slot_heat *h, const struct slot_stat *s, int64_t now_ms)
{
	int64_t before = h->by_slot[HEAT_CPU][s->slot],
		reported_ms = h->by_slot[HEAT_TOLD_MS][s->slot];

	if (s->cpu_us == FACT_UNKNOWN || before == FACT_UNKNOWN || before > s->cpu_us ||
	    reported_ms >= now_ms)
		return FACT_UNKNOWN;
	return (int64_t)((double)(s->cpu_us - before) * 1000. / (double)(now_ms - reported_ms));
}

void apply_slot_stats(struct model *m, const struct observation *obs, struct node *n)
{
	const struct slot_stats_facts *f = obs->u.slot_stats;
	struct slot_heat *h = heat_of(m, n);

	if (!h)
		return;
	h->refused = ERROR_NONE;
	if (f->count == 1 && f->items[0].keys >= 0)
		open_slot_record_keys(m, n, f->items[0].slot, f->items[0].keys);
	for (size_t i = 0; i < f->count; i++) {
		const struct slot_stat *s = &f->items[i];

		h->by_slot[HEAT_LOAD][s->slot] = load_of(h, s, m->now_ms);
		h->by_slot[HEAT_KEYS][s->slot] = s->keys;
		h->by_slot[HEAT_CPU][s->slot] = s->cpu_us;
		h->by_slot[HEAT_TOLD_MS][s->slot] = m->now_ms;
	}
	m->changed |= TOPIC_VALUES;
}

void slot_stats_refused(struct model *m, const struct node *n, enum server_error error)
{
	struct slot_heat *h = heat_of(m, n);

	if (h)
		h->refused = error;
	m->changed |= TOPIC_VALUES;
}

void slot_heat_expire(const struct model *m, struct deployment *d)
{
	if (!d->cluster || !d->cluster->heat || m->now_ms - d->cluster->heat->at_ms < RETENTION_MS)
		return;
	free(d->cluster->heat);
	d->cluster->heat = NULL;
}
