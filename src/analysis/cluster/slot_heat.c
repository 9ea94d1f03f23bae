#include "analysis/cluster/slot_heat.h"

#define MAX_AGE_MS 60000 /* slot statistics are polled every 20 s */

bool slot_heat_is_supported(const struct node *n)
{
	return n->info.valkey ? node_version_from(n, 8, 0) : node_version_from(n, 8, 2);
}

unsigned slot_heat_next_owned(const struct node *n, unsigned from)
{
	for (size_t i = 0; n->member && i < n->member->slot_count; i++)
		if (n->member->slots[i].last >= from)
			return n->member->slots[i].first > from ? n->member->slots[i].first : from;
	return SLOT_COUNT;
}

static bool any_owner_has_slot_stats(const struct model *m, const struct deployment *d)
{
	FOR_EACH_NODE(n, m, d->id)
		if (n->info_at_ms != 0 && n->member && n->member->slot_count > 0 &&
		    slot_heat_is_supported(n))
			return true;
	return false;
}

int64_t slot_heat_figure(const struct slot_heat *h, enum heat_figure figure, unsigned slot,
			 int64_t now_ms)
{
	int64_t reported_ms = h->by_slot[HEAT_TOLD_MS][slot];

	return reported_ms != FACT_UNKNOWN && now_ms - reported_ms < MAX_AGE_MS
		   ? h->by_slot[figure][slot]
		   : FACT_UNKNOWN;
}

static bool is_known(const struct slot_heat *h, enum heat_figure figure, int64_t now_ms)
{
	for (unsigned i = 0; i < SLOT_COUNT; i++)
		if (slot_heat_figure(h, figure, i, now_ms) != FACT_UNKNOWN)
			return true;
	return false;
}

enum slot_heat_status slot_heat_status(const struct model *m, const struct deployment *d,
				       enum heat_figure figure)
{
	const struct slot_heat *h = d->cluster ? d->cluster->heat : NULL;
	int64_t now_ms = model_now_ms(m);

	if (h && is_known(h, figure, now_ms))
		return SLOT_HEAT_KNOWN;
	if (h && h->refused == ERROR_NOPERM)
		return SLOT_HEAT_FORBIDDEN;
	if (h ? h->refused != ERROR_NONE : !any_owner_has_slot_stats(m, d))
		return SLOT_HEAT_UNSUPPORTED;
	return h && figure == HEAT_LOAD && is_known(h, HEAT_KEYS, now_ms) &&
		       !is_known(h, HEAT_CPU, now_ms)
		   ? SLOT_HEAT_OFF
		   : SLOT_HEAT_PENDING;
}
