#include "model/cluster/slots.h"

#include "base/number.h"
#include "model/cluster/cluster_state.h"
#include "model/phase.h"

uint32_t slot_owner(const struct deployment *d, unsigned slot)
{
	if (d->cluster == NULL || slot >= SLOT_COUNT || d->cluster->owner[slot] == OWNER_NONE)
		return 0;
	return d->cluster->owners[d->cluster->owner[slot]];
}

enum slot_state slot_state(const struct model *m, const struct deployment *d, unsigned slot)
{
	const struct node *n = model_node(m, slot_owner(d, slot));
	if (n == NULL || n->member == NULL)
		return SLOT_UNCOVERED;
	if (n->member->flags & CFLAG_FAIL)
		return SLOT_FAIL;
	if (node_refuses_clients(n) || node_phase(m, n) == SERVER_LOADING)
		return SLOT_REFUSED;
	return n->member->flags & CFLAG_PFAIL ? SLOT_PFAIL : SLOT_OK;
}

size_t shard_letter(const struct model *m, uint32_t node_id, size_t order)
{
	const struct node *n = model_node(m, node_id);
	const struct group *g = n != NULL ? model_group(m, n->group_id) : NULL;
	return g != NULL && g->letter != 0 ? g->letter - 1 : order;
}

static size_t find_char(const char *s, size_t from, size_t len, char c)
{
	while (from < len && s[from] != c)
		from++;
	return from;
}

unsigned slot_of_key(const char *key, size_t len)
{
	size_t open = find_char(key, 0, len, '{');
	if (open < len) {
		size_t close = find_char(key, open + 1, len, '}');
		/* "{}" is no tag: the whole key counts (cluster.c:keyHashSlot). */
		if (close < len && close > open + 1)
			return number_crc16(key + open + 1, close - open - 1) % SLOT_COUNT;
	}
	return number_crc16(key, len) % SLOT_COUNT;
}
