/* One forwarded port leads to staging today and to production tomorrow: what was taken over for its address is then the
 * past of another deployment. That shows when all members are known; until then the log had it. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/events/event_ring.h"
#include "model/failover/failovers.h"
#include "model/failover/failovers_store.h"
#include "model/history/history_import_private.h"
#include "model/store.h"

#define ENOUGH 64 /* members of one deployment */

struct member {
	uint32_t deployment_id; /* of today */
	const char *kind;       /* of its id */
	char id[ID_BYTES];      /* which it keeps for life; "" none is known */
	struct endpoint addr;   /* that it announced; unset: only that of a target is known */
};

struct import_members {
	struct member *items;
	size_t count, cap;
};

static const char *lasting_id(const struct node *n)
{
	return n->is_sentinel ? n->sentinel_id : n->cluster_id;
}

static void take(struct import_members *a, const struct node *n, uint32_t deployment_id)
{
	struct member *to;

	a->items = mem_grow(a->items, &a->cap, a->count + 1, sizeof(*a->items));
	to = &a->items[a->count++];
	*to = (struct member){.deployment_id = deployment_id,
			      .kind = n->is_sentinel ? "sentinel:" : "cluster:"};
	text_format(to->id, sizeof(to->id), "%s", lasting_id(n));
	if (!n->is_target || endpoint_is_set(&n->dial))
		to->addr = n->addr;
}

struct import_members *import_members_extract(const struct model *old, const uint32_t *here)
{
	struct import_members *a = mem_alloc(sizeof(*a));
	const struct deployment *d;
	size_t cursor = 0;

	while ((d = model_next_deployment(old, &cursor)))
		for (size_t i = 0; here[d->id] != 0 && i < d->member_count && i < ENOUGH; i++)
			take(a, member_at(old, d, i), here[d->id]);
	return a;
}

void import_members_free(struct import_members *a)
{
	if (a)
		free(a->items);
	free(a);
}

static bool is_there(const struct model *m, const struct deployment *d, const struct member *then)
{
	const struct node *n = then->id[0] ? node_by_key(m, then->kind, then->id) : NULL;

	if (!n && endpoint_is_set(&then->addr))
		n = model_find_node(m, d->id, &then->addr);
	return n && n->deployment_id == d->id;
}

static bool has_lasting_ids(const struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < d->member_count; i++)
		if (lasting_id(member_at(m, d, i))[0])
			return true;
	return false;
}

bool import_members_are_unrelated(const struct import_members *a, const struct model *m,
				  const struct deployment *d)
{
	bool had_ids = false;

	for (size_t i = 0; i < a->count; i++) {
		const struct member *then = &a->items[i];

		if (then->deployment_id != d->id)
			continue;
		if (is_there(m, d, then))
			return false;
		had_ids = had_ids || then->id[0];
	}
	return had_ids && has_lasting_ids(m, d);
}

/* --- what vanishes ------------------------------------------------------------------------------- */

static struct event *at(struct event_log *log, size_t index)
{
	return &log->ring[(log->first + index) % log->capacity];
}

/* The log has no gaps: what stays moves up to the newest. seqs: by the numbers of before, from the oldest on. */
static void drop_events(struct event_log *log, const struct import_range *past, uint64_t *seqs)
{
	size_t to = log->count;

	log->generation++;
	for (size_t i = log->count; i-- > 0;) {
		struct event *e = at(log, i);

		if (e->seq <= past->last_seq && (e->deployment_id == past->deployment_id ||
						 (past->is_all && e->deployment_id == 0))) {
			event_clear(log, e);
			continue;
		}
		if (--to != i) {
			*at(log, to) = *e;
			memset(e, 0, sizeof(*e));
			at(log, to)->seq = log->last_seq - (log->count - 1 - to);
			at(log, to)->generation = log->generation;
		}
		seqs[i] = at(log, to)->seq;
	}
	log->first = (log->first + to) % log->capacity;
	log->count -= to;
	log->cuts++;
}

static uint64_t seq_now(const uint64_t *seqs, size_t count, uint64_t oldest, uint64_t seq)
{
	return seq >= oldest && seq - oldest < count ? seqs[seq - oldest] : seq;
}

void import_drop(struct model *m, const struct import_range *past)
{
	size_t count = m->events->count;
	uint64_t oldest = m->events->last_seq - count + 1;
	uint64_t *seqs = mem_alloc((count + 1) * sizeof(*seqs));
	struct failover_record *f;

	drop_events(m->events, past, seqs);
	for (size_t age = 0; (f = failover_recent(m, age));) {
		if (f->id <= past->last_failover_id && f->deployment_id == past->deployment_id) {
			import_drop_failover(m, age);
			continue;
		}
		f->first_seq = seq_now(seqs, count, oldest, f->first_seq);
		f->last_seq = seq_now(seqs, count, oldest, f->last_seq);
		age++;
	}
	free(seqs);
	m->changed |= TOPIC_EVENTS;
}
