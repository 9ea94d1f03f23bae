#include "model/history/import_copies.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/string_map.h"
#include "base/text.h"
#include "model/history/history_import_private.h"
#include "model/known_server.h"
#include "model/route.h"
#include "model/store.h"

/* A server that was down when the session ended has probably not run during a shorter gap. */
#define STILL_DOWN_MS 900000
#define STILL_UP_MS   3000
#define OLD_MASTER_MS 3600000 /* as long as a running redoubt waits for it */
#define KEY_BYTES     (ENDPOINT_TEXT_BYTES + 12)

/* A standalone server that was promoted, and its old master, which has not been demoted. */
struct promotion {
	struct endpoint old, promoted;
	uint32_t profile;
	int64_t stream;     /* of the promoted server */
	int64_t claimed_ms; /* when the old master last responded or was listed */
};

/* An old master that the Sentinels listed in order to demote it. They forget it at SENTINEL RESET. */
struct old_master {
	struct endpoint addr;
	char group[NAME_BYTES];
	uint32_t profile;
	int64_t stream; /* of the group's master */
	struct member_view entry;
};

/* A node that this file has added. */
struct remembered_node {
	uint32_t id;
	int64_t claimed_ms; /* changes when a running server lists it */
};

struct imported_copies {
	struct remembered_node *remembered; /* until somebody names or announces them */
	size_t remembered_count, remembered_cap;
	struct old_master *old_masters; /* until the group's master has replied */
	size_t old_master_count, old_master_cap;
	struct promotion *promotions; /* until both servers are known */
	size_t promotion_count, promotion_cap;
	struct string_map *known;  /* by profile and address: 1 for a known server */
	struct string_map *places; /* by profile and address: the index in records, plus 1 */
	struct copy_record *records;
	size_t count, cap;
};

static const char *key_of(uint32_t profile, const struct endpoint *addr, char out[static KEY_BYTES])
{
	text_format(out, KEY_BYTES, "%u %s", profile,
		    endpoint_format(addr, (char[ENDPOINT_TEXT_BYTES]){0}));
	return out;
}

static void age_set(struct data_set *set, int64_t shift_ms, bool is_outdated)
{
	set->at_ms += set->at_ms != 0 ? shift_ms : 0;
	set->written_ms += set->written_ms != 0 ? shift_ms : 0;
	set->is_outdated |= is_outdated;
	if (is_outdated && set->kind == DATA_EMPTY)
		set->kind = DATA_UNKNOWN;
}

static void add_record(struct imported_copies *all, const struct node *n, uint32_t profile,
		       int64_t shift_ms, int64_t gap_ms)
{
	bool is_outdated = gap_ms > (node_answers(n) ? STILL_UP_MS : STILL_DOWN_MS);
	struct copy_record record = n->copy;
	char key[KEY_BYTES];

	record.replaced = (struct data_set){0};
	record.changed_ms += record.changed_ms != 0 ? shift_ms : 0;
	record.paused_ms += record.paused_ms != 0 ? shift_ms : 0;
	record.pause_from_ms += record.pause_from_ms != 0 ? shift_ms : 0;
	record.pause_to_ms += record.pause_to_ms != 0 ? shift_ms : 0;
	age_set(&record.held, shift_ms, is_outdated);
	age_set(&record.snapshot, shift_ms, is_outdated && !record.never_saves);
	*MEM_APPEND(all->records, all->count, all->cap) = record;
	*string_map_put(&all->places, key_of(profile, &n->addr, key)) = all->count;
	if (endpoint_is_set(&n->dial))
		*string_map_put(&all->places, key_of(profile, &n->dial, key)) = all->count;
}

static void add_known_server(struct imported_copies *all, const struct node *n, uint32_t profile)
{
	char key[KEY_BYTES];

	*string_map_put(&all->known, key_of(profile, &n->addr, key)) = 1;
	if (endpoint_is_set(&n->dial))
		*string_map_put(&all->known, key_of(profile, &n->dial, key)) = 1;
}

static void add_promotion(struct imported_copies *all, const struct node *old,
			  const struct node *promoted, uint32_t profile, int64_t shift_ms)
{
	all->promotions = mem_grow(all->promotions, &all->promotion_cap, all->promotion_count + 1,
				   sizeof(*all->promotions));
	all->promotions[all->promotion_count++] = (struct promotion){
	    old->addr, promoted->addr, profile, promoted->copy.held.lineage[0].stream,
	    (node_answers(old) ? old->info_at_ms : old->claimed_ms) + shift_ms};
}

static void add_old_master(struct imported_copies *all, const struct model *old,
			   const struct node *n, uint32_t profile, int64_t shift_ms)
{
	const struct group *g = model_group(old, n->group_id);
	const struct node *master = g ? model_node(old, g->master_id) : NULL;
	const struct member_view *entry = master ? group_replica_view(g, n->id) : NULL;

	if (!entry || master == n || !node_was_master(n) || answer_of(n) == ANSWER_GONE ||
	    !endpoint_is_set(&n->addr))
		return;
	struct old_master *to =
	    MEM_APPEND(all->old_masters, all->old_master_count, all->old_master_cap);

	*to = (struct old_master){.addr = n->addr,
				  .profile = profile,
				  .stream = master->copy.held.lineage[0].stream,
				  .entry = *entry};
	to->entry.at_ms += shift_ms;
	text_format(to->group, sizeof(to->group), "%s", g->name);
}

bool import_copies(struct model *m, const struct model *old, int64_t shift_ms, int64_t gap_ms)
{
	uint32_t *deployment_map = import_map_deployments(m, old);
	const struct node *n, *promoted;

	if (!deployment_map)
		return false;
	import_copies_free(m);
	m->imported_copies = mem_alloc(sizeof(*m->imported_copies));
	for (size_t cursor = 0; (n = model_next_node(old, &cursor));) {
		const struct deployment *d = model_deployment(m, deployment_map[n->deployment_id]);

		if (d && !node_is_mere_address(old, n))
			add_known_server(m->imported_copies, n, d->profile);
		if (d && n->copy.held.at_ms != 0)
			add_record(m->imported_copies, n, d->profile, shift_ms, gap_ms);
		if (d && left_behind_by(old, n, &promoted) && !route_is_only_address(n))
			add_promotion(m->imported_copies, n, promoted, d->profile, shift_ms);
		if (d && gap_ms < OLD_MASTER_MS)
			add_old_master(m->imported_copies, old, n, d->profile, shift_ms);
	}
	free(deployment_map);
	return true;
}

static bool is_unplaced_and_down(const struct node *n)
{
	return n && !n->gone && n->info_at_ms == 0 && n->link.lost_ms != 0 && n->listed_by == 0;
}

/* Nobody lists a standalone replica that is down, so as a target it would be a group of its own. */
static void place_siblings(struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct group *g = model_group(m, n->group_id);

	if (!g || d->kind != KIND_REPLICATION || n->copy.family == 0)
		return;
	const uint32_t master_id = g->master_id, profile = d->profile;

	for (size_t i = 0; i < m->node_count; i++) {
		struct node *other = m->nodes[i];

		if (!is_unplaced_and_down(other) || other->copy.family != n->copy.family ||
		    other->group_id == n->group_id ||
		    model_deployment(m, other->deployment_id)->profile != profile)
			continue;
		other->listed_by = master_id;
		deployment_merge(m, n->deployment_id, other->deployment_id);
		deployment_regroup(m, deployment_get(m, n->deployment_id));
		m->changed |= TOPIC_TOPOLOGY;
		m->log_imports++; /* a replay cannot repeat this, so it needs a key frame */
	}
}

static void adopt_record(struct model *m, struct node *n)
{
	struct imported_copies *all = m->imported_copies;
	char key[KEY_BYTES];
	size_t *place = string_map_put(
	    &all->places, key_of(model_deployment(m, n->deployment_id)->profile, &n->addr, key));

	/* The history may be older than what other sessions know of the saved role. */
	if (*place != 0) {
		all->records[*place - 1].saved_role = n->copy.saved_role;
		n->copy = all->records[*place - 1];
	}
	*place = 0;
}

static void recognise(const struct model *m, struct node *n)
{
	uint32_t profile = model_deployment(m, n->deployment_id)->profile;
	char key[KEY_BYTES];

	if (string_map_get(m->imported_copies->known, key_of(profile, &n->addr, key)) > 0)
		n->is_known_server = true;
}

static struct node *obtain_remembered(struct model *m, uint32_t deployment_id,
				      const struct endpoint *addr)
{
	struct imported_copies *all = m->imported_copies;
	bool is_new = !node_by_addr(m, addr);
	struct node *n = node_obtain(m, deployment_id, addr, false);

	if (n && is_new)
		*MEM_APPEND(all->remembered, all->remembered_count, all->remembered_cap) =
		    (struct remembered_node){.id = n->id};
	return n;
}

static void drop_announced(struct model *m, struct imported_copies *all)
{
	for (size_t i = all->remembered_count; i-- > 0;) {
		const struct remembered_node *r = &all->remembered[i];
		const struct node *n = node_get(m, r->id);

		if (n && n->id == r->id && !n->is_target && n->claimed_ms == r->claimed_ms)
			continue;
		all->remembered[i] = all->remembered[--all->remembered_count];
		m->changed |= TOPIC_NODES;
	}
}

/* The claims that this file makes are no announcement. */
static void note_claims(const struct model *m, struct imported_copies *all)
{
	for (size_t i = 0; i < all->remembered_count; i++) {
		const struct node *n = node_get(m, all->remembered[i].id);

		all->remembered[i].claimed_ms = n ? n->claimed_ms : 0;
	}
}

bool import_copies_is_remembered(const struct model *m, const struct node *n)
{
	const struct imported_copies *all = m->imported_copies;

	for (size_t i = 0; all && i < all->remembered_count; i++)
		if (all->remembered[i].id == n->id)
			return true;
	return false;
}

/* Returns true once the promotion is restored, or somebody has changed the roles since. */
static bool restore_promotion(struct model *m, const struct promotion *p)
{
	struct node *old = node_by_addr(m, &p->old), *promoted = node_by_addr(m, &p->promoted);
	/* Nobody lists the other server. A snapshot reports only what its targets lead to. */
	bool may_add = m->adopted && m->now_ms - p->claimed_ms < OLD_MASTER_MS;

	if (old && !promoted && m->adopted && node_says_master(old)) {
		promoted = obtain_remembered(m, old->deployment_id, &p->promoted);
		m->log_imports++;
	}
	if (!promoted || (promoted->info_at_ms == 0 && promoted->link.lost_ms == 0) ||
	    (!old && !may_add))
		return false;
	if (promoted->info.role == ROLE_REPLICA ||
	    !data_set_reach(&promoted->copy.held, p->stream) ||
	    (old && (old->info.role == ROLE_REPLICA || data_set_reach(&old->copy.held, p->stream))))
		return true;
	if (model_deployment(m, (old && old->info_at_ms != 0 ? old : promoted)->deployment_id)
		->kind != KIND_REPLICATION)
		return false;
	old = obtain_remembered(m, promoted->deployment_id, &p->old);
	if (!old)
		return true;
	old->claimed_ms = old->info_at_ms == 0 && may_add ? p->claimed_ms : old->claimed_ms;
	old->replaced_by = promoted->id;
	old->replaced_ms = m->now_ms;
	deployment_regroup(m, deployment_get(m, promoted->deployment_id));
	m->changed |= TOPIC_TOPOLOGY;
	m->log_imports++;
	return true;
}

/* Returns true if n is the master of the old master's group, so that nothing is left to wait for. */
static bool restore_old_master(struct model *m, const struct old_master *o, const struct node *n)
{
	struct group *g = group_get(m, n->group_id);
	const struct node *known = node_by_addr(m, &o->addr);

	if (!g || g->view_count == 0 || strcmp(g->name, o->group) != 0 ||
	    !node_is_master_of(m, n, g) || !data_set_reach(&n->copy.held, o->stream))
		return false;
	/* A snapshot reports only what its targets lead to. */
	if (!m->adopted)
		return false;
	if (known && (known == n || known->info.role == ROLE_REPLICA ||
		      (known->monitored_ms != 0 && known->group_id != g->id)))
		return true;
	struct node *old = obtain_remembered(m, n->deployment_id, &o->addr);

	if (!old)
		return true;
	old->replaced_by = n->id;
	old->replaced_ms = m->now_ms;
	g = group_get(m, n->group_id); /* a target's deployment may have been merged */
	if (g && !group_replica_view(g, old->id)) {
		struct member_view *entry =
		    member_view_obtain(&g->replicas, &g->replica_count, &g->replica_cap, old->id);

		*entry = o->entry;
		entry->node_id = old->id;
		entry->sentinel_id = group_best_view(g)->sentinel_id;
	}
	deployment_regroup(m, deployment_get(m, n->deployment_id));
	m->changed |= TOPIC_TOPOLOGY | TOPIC_HEALTH;
	m->log_imports++;
	return true;
}

void import_copies_observe(struct model *m, const struct observation *obs)
{
	struct imported_copies *all = m->imported_copies;
	struct node *n = all ? node_get(m, obs->node_id) : NULL;

	if (all)
		drop_announced(m, all);
	if (n && obs->question == ASK_LINK)
		recognise(m, n);
	if (!n || n->is_sentinel)
		return;
	if (obs->question == ASK_LINK && n->copy.held.at_ms == 0)
		adopt_record(m, n);
	for (size_t i = all->promotion_count; i-- > 0;)
		if (all->promotions[i].profile == m->scope &&
		    restore_promotion(m, &all->promotions[i]))
			all->promotions[i] = all->promotions[--all->promotion_count];
	for (size_t i = all->old_master_count; obs->question == ASK_INFO && i-- > 0;)
		if (all->old_masters[i].profile == m->scope &&
		    restore_old_master(m, &all->old_masters[i], n))
			all->old_masters[i] = all->old_masters[--all->old_master_count];
	note_claims(m, all);
	/* A sibling's first reply and the failure of this connection come in either order. */
	if (obs->question == ASK_INFO && n->role_ms == m->now_ms)
		place_siblings(m, n);
	if (obs->question != ASK_LINK || n->info_at_ms != 0 || n->link.lost_ms == 0 ||
	    !n->is_target)
		return;
	for (size_t i = 0; n->listed_by == 0 && n->copy.family != 0 && i < m->node_count; i++)
		if (m->nodes[i] && !m->nodes[i]->gone &&
		    m->nodes[i]->copy.family == n->copy.family && node_answers(m->nodes[i]))
			place_siblings(m, m->nodes[i]);
}

void import_copies_free(struct model *m)
{
	if (m->imported_copies) {
		string_map_free(m->imported_copies->known);
		string_map_free(m->imported_copies->places);
		free(m->imported_copies->records);
		free(m->imported_copies->remembered);
		free(m->imported_copies->promotions);
		free(m->imported_copies->old_masters);
	}
	free(m->imported_copies);
	m->imported_copies = NULL;
}
