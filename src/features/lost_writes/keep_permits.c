#include "features/lost_writes/keep_permits.h"

#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"

/* The new master's INFO, which shows where the streams diverge, may come this late. */
#define LAPSE_MS 10000

static struct keep_permit *find(const struct keep_permits *p, const char *replid)
{
	for (size_t i = 0; i < p->count; i++)
		if (strcmp(p->items[i].replid, replid) == 0)
			return &p->items[i];
	return NULL;
}

void keep_permits_set(struct keep_permits *p, const char *replid, enum permit permit)
{
	struct keep_permit *item = find(p, replid);

	if (!item)
		item = MEM_APPEND(p->items, p->count, p->cap);
	text_format(item->replid, sizeof(item->replid), "%s", replid);
	item->permit = permit;
	item->until_ms = clock_mono_ms() + LAPSE_MS;
}

void keep_permits_renew(struct keep_permits *p, const char *replid)
{
	struct keep_permit *item = find(p, replid);

	if (item)
		item->until_ms = clock_mono_ms() + LAPSE_MS;
}

enum permit keep_permits_of(const struct keep_permits *p, const char *replid)
{
	const struct keep_permit *item = find(p, replid);

	return item ? item->permit : PERMIT_NONE;
}

bool keep_permits_allow(const struct keep_permits *p, const char *replid)
{
	enum permit permit = keep_permits_of(p, replid);

	return permit == PERMIT_CONFIRMED || (permit == PERMIT_NONE && p->policy == KEEP_ALWAYS);
}

void keep_permits_tick(struct keep_permits *p, int64_t now_ms)
{
	for (size_t i = p->count; i-- > 0;)
		if (now_ms >= p->items[i].until_ms)
			p->items[i] = p->items[--p->count];
}

void keep_permits_done(struct keep_permits *p)
{
	free(p->items);
}
