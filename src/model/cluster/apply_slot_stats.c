/* Stores the figures of single slots: their keys and their load. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "model/cluster/cluster_store.h"

/* --- the keys that remain in a migrating slot, to estimate the migration rate ----------------- */

#define RATE_WINDOW_MS   10000 /* the rate spans one to two windows, as keys move in batches */
#define NODES_MAX_AGE_MS 5000

static struct open_slot *find_migrating_slot(struct cluster_member *cm, int64_t slot)
{
	for (size_t i = 0; cm && i < cm->open_count; i++)
		if (cm->open[i].slot == slot && !cm->open[i].importing)
			return &cm->open[i];
	return NULL;
}

static void record_key_count(struct open_slot *o, int64_t keys, int64_t now_ms)
{
	if (o->keys_ms == 0 || keys > o->keys) { /* first count, or clients added keys */
		o->from_keys = o->next_keys = keys;
		o->from_ms = o->next_ms = now_ms;
	} else if (now_ms - o->next_ms >= RATE_WINDOW_MS) {
		o->from_keys = o->next_keys;
		o->from_ms = o->next_ms;
		o->next_keys = keys;
		o->next_ms = now_ms;
	}
	if (o->keys_ms == 0 || keys < o->keys)
		o->fell_ms = now_ms;
	o->keys = keys;
	o->keys_ms = now_ms;
}

/* Stores the number of keys that remain in a slot, if n is migrating it. */
static void open_slot_record_keys(struct model *m, struct node *n, int64_t slot, int64_t keys)
{
	struct open_slot *o = find_migrating_slot(n->member, slot);

	if (!o)
		return;
	record_key_count(o, keys, m->now_ms);
	m->changed |= TOPIC_VALUES;
	/* Request CLUSTER NODES to see if the slot is still open; large clusters poll it rarely. */
	if (o->keys == 0 || m->now_ms - n->member->self_ms >= NODES_MAX_AGE_MS)
		n->member->wanted_ms =
		    m->now_ms + 1; /* + 1: newer than a reply in this millisecond */
}

void apply_slot_keys(struct model *m, const struct observation *obs, struct node *n)
{
	int64_t slot;

	if (obs->arg && number_parse(obs->arg, strlen(obs->arg), 0, SLOT_COUNT - 1, &slot))
		open_slot_record_keys(m, n, slot, obs->u.slot_keys);
}

/* --- CLUSTER SLOT-STATS: each reply covers one range of slots --------------------------------- */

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
