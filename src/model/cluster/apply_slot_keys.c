/* The keys of open slots. */
#include <string.h>

#include "base/number.h"
#include "model/cluster/cluster_store.h"

#define RATE_OVER_MS 10000 /* and up to twice as long: a reshard moves keys by the dozen */
#define OWN_WORD_MS  5000

static struct open_slot *migrating(struct cluster_member *cm, int64_t slot)
{
	for (size_t i = 0; cm && i < cm->open_count; i++)
		if (cm->open[i].slot == slot && !cm->open[i].importing)
			return &cm->open[i];
	return NULL;
}

static void take_count(struct open_slot *o, int64_t keys, int64_t now_ms)
{
	if (o->keys_ms == 0 || keys > o->keys) { /* clients can still write what is left there */
		o->from_keys = o->next_keys = keys;
		o->from_ms = o->next_ms = now_ms;
	} else if (now_ms - o->next_ms >= RATE_OVER_MS) {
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

void apply_slot_keys(struct model *m, const struct observation *obs, struct node *n)
{
	struct open_slot *o;
	int64_t slot;

	if (!obs->arg || !number_parse(obs->arg, strlen(obs->arg), 0, SLOT_COUNT - 1, &slot))
		return;
	o = migrating(n->member, slot);
	if (!o)
		return;
	take_count(o, obs->u.slot_keys, m->now_ms);
	m->changed |= TOPIC_VALUES;
	/* Whether it is still open: its turn in a large cluster comes round slowly. */
	if (o->keys == 0 || m->now_ms - n->member->self_ms >= OWN_WORD_MS)
		n->member->wanted_ms =
		    m->now_ms + 1; /* its list may have come in this millisecond */
}
