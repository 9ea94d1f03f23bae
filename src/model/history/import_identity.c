/* Detects and drops imported history that belongs to another deployment, as when a forwarded port
 * leads to staging one day and to production the next. This is possible only once all members are
 * known. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/events/event_ring.h"
#include "model/failover/failovers.h"
#include "model/failover/failovers_store.h"
#include "model/history/history_import_private.h"
#include "model/store.h"

#define COMPARED_MEMBERS_MAX 64 /* per deployment */
#define UPTIME_ERROR_MS      2000

struct member {
	uint32_t deployment_id; /* id in the current session */
	const char *kind;       /* key prefix of `id`: "sentinel:" or "cluster:" */
	char id[ID_BYTES];      /* Sentinel id or cluster node id; "": unknown */
	struct endpoint addr;   /* announced address; unset if only the target address is known */
	char run_id[ID_BYTES];
	int64_t seen_wall_ms; /* when that process last replied; 0: never */
};

struct import_members {
	struct member *items;
	size_t count, cap;
};

static const char *persistent_id(const struct node *n)
{
	return n->is_sentinel ? n->sentinel_id : n->cluster_id;
}

static void add_member(struct import_members *a, const struct model *old, const struct node *n,
		       uint32_t deployment_id)
{
	struct member *to;

	to = MEM_APPEND(a->items, a->count, a->cap);
	*to = (struct member){.deployment_id = deployment_id,
			      .kind = n->is_sentinel ? "sentinel:" : "cluster:"};
	text_format(to->id, sizeof(to->id), "%s", persistent_id(n));
	if (!n->is_target || endpoint_is_set(&n->dial))
		to->addr = n->addr;
	text_format(to->run_id, sizeof(to->run_id), "%s", n->run_id);
	to->seen_wall_ms = n->info_at_ms != 0 ? model_wall_ms(old, n->info_at_ms) : 0;
}

struct import_members *import_members_extract(const struct model *old,
					      const uint32_t *deployment_map)
{
	struct import_members *a = mem_alloc(sizeof(*a));

	FOR_EACH_DEPLOYMENT(d, old)
		for (size_t i = 0;
		     deployment_map[d->id] != 0 && i < d->member_count && i < COMPARED_MEMBERS_MAX;
		     i++)
			add_member(a, old, member_at(old, d, i), deployment_map[d->id]);
	return a;
}

void import_members_free(struct import_members *a)
{
	if (a)
		free(a->items);
	free(a);
}

static const struct node *find_by_id(const struct model *m, const struct deployment *d,
				     const struct member *old_member)
{
	const struct node *n =
	    old_member->id[0] ? node_by_key(m, old_member->kind, old_member->id) : NULL;

	return n && n->is_sentinel ? sentinel_by_id(m, d->id, old_member->id) : n;
}

/* True if n is another process that already ran while the old member replied. */
static bool ran_beside(const struct model *m, const struct node *n, const struct member *old_member)
{
	return node_started_ms(n) != 0 && strcmp(n->run_id, old_member->run_id) != 0 &&
	       model_wall_ms(m, node_started_ms(n)) + UPTIME_ERROR_MS < old_member->seen_wall_ms;
}

/* Environments from one image share their Sentinels' ids. So do servers that have all moved, but
 * those have restarted since. */
static bool has_copied_ids(const struct import_members *a, const struct model *m,
			   const struct deployment *d)
{
	for (size_t i = 0; i < a->count; i++) {
		const struct member *old = &a->items[i];
		const struct node *n = old->deployment_id == d->id ? find_by_id(m, d, old) : NULL;

		if (n && n->is_sentinel && ran_beside(m, n, old))
			return true;
	}
	return false;
}

static bool is_current_member(const struct model *m, const struct deployment *d,
			      const struct member *old_member, bool trusts_id)
{
	const struct node *n = trusts_id ? find_by_id(m, d, old_member) : NULL;

	if (!n && endpoint_is_set(&old_member->addr))
		n = model_find_node(m, d->id, &old_member->addr);
	return n && n->deployment_id == d->id;
}

static bool has_persistent_ids(const struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < d->member_count; i++)
		if (persistent_id(member_at(m, d, i))[0])
			return true;
	return false;
}

bool import_members_are_unrelated(const struct import_members *a, const struct model *m,
				  const struct deployment *d)
{
	bool had_ids = false, trusts_ids = !has_copied_ids(a, m, d);

	for (size_t i = 0; i < a->count; i++) {
		const struct member *old_member = &a->items[i];

		if (old_member->deployment_id != d->id)
			continue;
		if (is_current_member(m, d, old_member, trusts_ids))
			return false;
		had_ids = had_ids || old_member->id[0];
	}
	return had_ids && has_persistent_ids(m, d);
}

/* --- dropping imported events and failovers --------------------------------------------------- */

/* Removes the imported events, and renumbers the older survivors to close the gaps. seqs receives
 * the new sequence numbers, indexed by old position. */
static void drop_events(struct event_log *log, const struct import_range *past, uint64_t *seqs)
{
	size_t to = log->count;

	log->generation++;
	for (size_t i = log->count; i-- > 0;) {
		struct event *e = event_slot(log, i);

		if (e->seq <= past->last_seq && (e->deployment_id == past->deployment_id ||
						 (past->is_all && e->deployment_id == 0))) {
			event_clear(log, e);
			continue;
		}
		if (--to != i) {
			*event_slot(log, to) = *e;
			memset(e, 0, sizeof(*e));
			event_slot(log, to)->seq = log->last_seq - (log->count - 1 - to);
			event_slot(log, to)->generation = log->generation;
		}
		seqs[i] = event_slot(log, to)->seq;
	}
	log->first = (log->first + to) % log->capacity;
	log->count -= to;
	log->cuts++;
}

static uint64_t map_seq(const uint64_t *seqs, size_t count, uint64_t oldest, uint64_t seq)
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
			failover_drop(m, failover_recent(m, age));
			continue;
		}
		f->first_seq = map_seq(seqs, count, oldest, f->first_seq);
		f->last_seq = map_seq(seqs, count, oldest, f->last_seq);
		age++;
	}
	free(seqs);
	m->changed |= TOPIC_EVENTS;
}
