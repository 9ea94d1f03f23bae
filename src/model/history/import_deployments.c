/* Decides which deployments of the previous session are those of this one. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/events/event_ring.h"
#include "model/failover/failovers.h"
#include "model/failover/failovers_store.h"
#include "model/history/history_import.h"
#include "model/history/history_import_private.h"
#include "model/retired_targets.h"
#include "model/store.h"

/* An announced or dialled address of a node in the previous session. */
struct address_entry {
	const struct endpoint *addr;
	uint32_t deployment_id;
};

struct address_index {
	struct address_entry *items;
	size_t count, cap;
};

static int by_addr(const void *a, const void *b)
{
	const struct address_entry *x = a, *y = b;

	return endpoint_compare(x->addr, y->addr);
}

static void add_address(struct address_index *p, const struct endpoint *addr,
			uint32_t deployment_id)
{
	if (!endpoint_is_set(addr))
		return;
	*MEM_APPEND(p->items, p->count, p->cap) = (struct address_entry){addr, deployment_id};
}

static struct address_index index_addresses(const struct model *old, bool with_silent)
{
	struct address_index p = {0};

	for (size_t i = 0; i < old->node_count; i++) {
		const struct node *n = old->nodes[i];

		if (!n || (!with_silent && node_is_unresponsive(n)))
			continue;
		add_address(&p, &n->addr, n->deployment_id);
		add_address(&p, &n->dial, n->deployment_id);
	}
	FOR_EACH_RETIRED_TARGET(t, old)
		if (with_silent)
			add_address(&p, &t->addr, t->deployment_id);
	mem_sort(p.items, p.count, sizeof(*p.items), by_addr);
	return p;
}

static void match_addr(const struct address_index *p, const struct endpoint *addr,
		       uint32_t current_id, uint32_t *deployment_map)
{
	const struct address_entry key = {.addr = addr};
	const struct address_entry *found =
	    p->count > 0 ? bsearch(&key, p->items, p->count, sizeof(key), by_addr) : NULL;

	if (found && deployment_map[found->deployment_id] == 0)
		deployment_map[found->deployment_id] = current_id;
}

static bool match_name(const struct deployment *d, const struct model *old,
		       uint32_t *deployment_map)
{
	const struct deployment *old_deployment;
	size_t cursor = 0;

	while (d->named && (old_deployment = model_next_deployment(old, &cursor)))
		if (old_deployment->named && deployment_map[old_deployment->id] == 0 &&
		    strcmp(old_deployment->name, d->name) == 0) {
			deployment_map[old_deployment->id] = d->id;
			return true;
		}
	return false;
}

static void match(const struct model *m, const struct deployment *d, const struct model *old,
		  const struct address_index *p, uint32_t *deployment_map)
{
	if (!match_name(d, old, deployment_map))
		for (size_t i = 0; i < d->member_count; i++)
			match_addr(p, &member_at(m, d, i)->addr, d->id, deployment_map);
}

static uint32_t *new_deployment_map(const struct model *old)
{
	return mem_alloc((old->deployment_count + 1) * sizeof(uint32_t));
}

static bool has_any(const struct model *old, const uint32_t *deployment_map)
{
	for (size_t i = 0; i <= old->deployment_count; i++)
		if (deployment_map[i] != 0)
			return true;
	return false;
}

uint32_t *import_map_deployments(const struct model *m, const struct model *old)
{
	uint32_t *deployment_map = new_deployment_map(old);
	struct address_index running = index_addresses(old, false),
			     all = index_addresses(old, true);

	/* A silent target may have been retired, and would then keep the history to itself. */
	FOR_EACH_DEPLOYMENT(d, m)
		match(m, d, old, d->named ? &all : &running, deployment_map);
	FOR_EACH_DEPLOYMENT(d, m)
		if (!d->named)
			match(m, d, old, &all, deployment_map);
	free(running.items);
	free(all.items);
	if (has_any(old, deployment_map))
		return deployment_map;
	free(deployment_map);
	return NULL;
}

uint32_t model_deployment_in(const struct model *other, const struct model *m,
			     uint32_t deployment_id)
{
	uint32_t *deployment_map = deployment_id != 0 ? import_map_deployments(m, other) : NULL,
		 found = 0;

	for (uint32_t id = 1; deployment_map && found == 0 && id <= other->deployment_count; id++)
		found = deployment_map[id] == deployment_id ? id : 0;
	free(deployment_map);
	return found;
}

uint32_t model_node_in(const struct model *other, uint32_t deployment_id, const struct model *m,
		       uint32_t node_id)
{
	const struct node *n = model_node(m, node_id);
	const struct node *found = n ? model_find_node(other, deployment_id, &n->addr) : NULL;

	return found ? found->id : 0;
}

bool model_shares_deployment(const struct model *other, const struct model *m)
{
	uint32_t *deployment_map = import_map_deployments(m, other);

	free(deployment_map);
	return deployment_map != NULL;
}

/* Matches each deployment separately, because two targets of m may be one deployment in `other`. */
bool model_has_all_deployments(const struct model *other, const struct model *m)
{
	struct address_index p = index_addresses(other, true);
	const struct deployment *d;
	size_t cursor = 0;
	bool ok = true;

	while (ok && (d = model_next_deployment(m, &cursor))) {
		uint32_t *deployment_map = new_deployment_map(other);

		match(m, d, other, &p, deployment_map);
		ok = has_any(other, deployment_map);
		free(deployment_map);
	}
	free(p.items);
	return ok;
}

/* --- history of another deployment ------------------------------------------------------------ */

/* Detects and drops imported history that belongs to another deployment, as when a forwarded port
 * leads to staging one day and to production the next. This is possible only once all members are
 * known. */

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
