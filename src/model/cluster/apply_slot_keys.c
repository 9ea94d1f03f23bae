/* Stores how many keys remain in each migrating slot, to estimate the migration rate. */
#include <string.h>

#include "base/number.h"
#include "model/cluster/cluster_store.h"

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

void open_slot_record_keys(struct model *m, struct node *n, int64_t slot, int64_t keys)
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
