#include <stdlib.h>

#include "base/mem.h"
#include "model/history/history_import_private.h"
#include "model/lost_writes/lost_writes.h"
#include "model/store.h"

#define BOOT_MS 1 /* the earliest time on the monotonic clock */

struct item {
	uint32_t group_id; /* in the model of the last session */
	struct kept_writes kept;
};

struct import_lost_writes {
	struct item *items;
	size_t count, cap;
};

/* Converts a time of the previous session to this session's clock. Returns 0 if it predates the
 * machine's boot or lies in the future. */
static int64_t shifted(int64_t ms, int64_t shift_ms, int64_t now_ms)
{
	return ms > 0 && ms + shift_ms > 0 && ms + shift_ms <= now_ms ? ms + shift_ms : 0;
}

static bool is_recovered(const struct kept_facts *f)
{
	return (f->state == LOST_WRITES_RESTORED || f->state == LOST_WRITES_SAVED) && f->left == 0;
}

static void copy_group_reports(struct import_lost_writes *a, const struct group *g,
			       int64_t shift_ms, int64_t now_ms)
{
	for (size_t i = 0; i < g->kept_count; i++) {
		const struct kept_facts *f = &g->kept[i].facts;
		/* Settled writes stay known, or they would be found and reported again. */
		bool is_settled = is_recovered(f) || f->state == LOST_WRITES_DISMISSED;
		struct item *to;

		if (f->divergence_id == 0 || !(is_settled || lost_writes_are_undecided(f)))
			continue;
		to = MEM_APPEND(a->items, a->count, a->cap);
		*to = (struct item){.group_id = g->id, .kept = g->kept[i]};
		to->kept.facts.since_ms = shifted(to->kept.facts.since_ms, shift_ms, now_ms);
		to->kept.facts.until_ms = shifted(to->kept.facts.until_ms, shift_ms, now_ms);
		to->kept.logged_ms = shifted(to->kept.logged_ms, shift_ms, now_ms);
		/* Without a time, they would match every later failover between these servers. */
		if (is_settled && to->kept.facts.since_ms == 0)
			to->kept.facts.since_ms = BOOT_MS;
	}
}

struct import_lost_writes *import_lost_writes_extract(const struct model *old,
						      const uint32_t *deployment_map,
						      int64_t shift_ms, int64_t now_ms)
{
	struct import_lost_writes *a = mem_alloc(sizeof(*a));

	FOR_EACH_DEPLOYMENT(d, old)
		for (size_t i = 0; deployment_map[d->id] != 0 && i < d->group_count; i++)
			copy_group_reports(a, d->groups[i], shift_ms, now_ms);
	return a;
}

void import_lost_writes_apply(const struct import_lost_writes *a, const struct model *m,
			      const struct deployment *d, const struct import_group *old_group)
{
	for (size_t i = 0; a && old_group->now && i < a->count; i++) {
		struct kept_writes k = a->items[i].kept;

		if (a->items[i].group_id != old_group->id)
			continue;
		k.facts.old_master_id = import_member_id(m, d, k.old_master);
		/* Nobody has watched whether the new master still has the recovered writes. */
		k.facts.new_master_id =
		    is_recovered(&k.facts) ? 0 : import_member_id(m, d, k.new_master);
		kept_adopt(m, old_group->now->id, &k);
	}
}

void import_lost_writes_free(struct import_lost_writes *a)
{
	if (!a)
		return;
	free(a->items);
	free(a);
}
