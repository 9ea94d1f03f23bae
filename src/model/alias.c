#include "model/alias.h"

#include <string.h>

#include "model/replication/second_master.h"
#include "model/route.h"
#include "model/server_timing.h"
#include "model/store.h"
#include "model/sentinel/unlisted.h"

#define ALIAS "alias:" /* prefix of the node keys that mark an address as an alias */

#define SLACK_MS       3000 /* pings, acknowledgements and ages have a resolution of one second */
#define SAME_MOMENT_MS 100

static bool parse_key(const struct node_key *key, struct endpoint *out)
{
	const char *at = strstr(key->text, "/" ALIAS);

	return at && endpoint_parse(out, at + sizeof(ALIAS), 0);
}

bool alias_is_of(const struct node *n, const struct endpoint *addr)
{
	struct endpoint alias;

	if (!n || (addr && endpoint_equal(&n->addr, addr)))
		return false;
	for (const struct node_key *key = n->keys; key; key = key->next)
		if (parse_key(key, &alias) && (!addr || endpoint_equal(&alias, addr)))
			return true;
	return false;
}

void alias_add(struct model *m, struct node *n, const struct endpoint *addr)
{
	char text[ENDPOINT_TEXT_BYTES];

	node_add_key(m, n, "", endpoint_format(addr, text));
	node_add_key(m, n, ALIAS, text);
	deployment_get(m, n->deployment_id)->regroup = true;
	m->changed |= TOPIC_HEALTH;
}

void alias_drop(struct model *m, struct node *n, const struct endpoint *addr)
{
	char text[ENDPOINT_TEXT_BYTES];

	node_drop_key(m, n, ALIAS, endpoint_format(addr, text));
	node_drop_key(m, n, FORMER, text);
	if (!endpoint_equal(&n->addr, addr) && !endpoint_equal(&n->dial, addr))
		node_drop_key(m, n, "", text);
	deployment_get(m, n->deployment_id)->regroup = true;
}

struct node *alias_absorb(struct model *m, struct node *server, struct node *address)
{
	const struct endpoint addr = server->addr, dial = server->dial, alias = address->addr;
	const struct node_link link = server->link;
	struct node *n = route_merge_nodes(m, server, address);

	n->addr = addr;
	n->dial = dial;
	n->link = link;
	alias_add(m, n, &alias);
	return n;
}

/* --- the address by which a replica names its master ------------------------------------------ */

static int64_t heard_master_ms(const struct node *replica)
{
	const struct info_facts *f = &replica->info;
	int64_t age_s = f->master_link_up == 1 ? f->master_last_io_s : f->master_link_down_s;

	return age_s < 0 ? INT64_MIN : replica->info_at_ms - age_s * 1000;
}

/* A link that was cut is silent at both ends. A replica that has left gets data from elsewhere. */
static bool fell_silent_at_both_ends(const struct node *replica)
{
	const struct info_facts *f = &replica->info;

	return f->master_link_up == 1 && f->master_last_io_s >= SLACK_MS / 1000 &&
	       f->master_last_io_s >= replica->lag_now_s - SLACK_MS / 1000;
}

/* A whole chain shares one replication id, but only the direct master lists the replica. */
static struct node *listing_master(const struct model *m, const struct node *replica)
{
	struct node *master = node_get(m, replica->listed_by);

	if (!master || master == replica || !node_answers(master) ||
	    replica->lag_at_ms != master->info_at_ms || replica->lag_at_ms <= replica->repointed_ms)
		return NULL;
	if (replica->lag_now_s >= SLACK_MS / 1000 && !fell_silent_at_both_ends(replica))
		return NULL;
	/* A replica gets the id with its first snapshot. */
	if (replica->info.master_link_up != 1)
		return replica->sync.listed_busy && replica->info.master_link_down_s < 0 ? master
											 : NULL;
	return replid_is_set(master->info.replid) &&
		       strcmp(master->info.replid, replica->info.replid) == 0
		   ? master
		   : NULL;
}

static bool may_be_name_of(const struct endpoint *name, const struct endpoint *addr)
{
	return !endpoint_is_numeric(name) && endpoint_is_numeric(addr) && name->port == addr->port;
}

/*
 * If the master's replica list is unavailable, use the Sentinels' list, provided that the
 * replica and the Sentinels last heard from their masters at the same time.
 */
static struct node *monitored_master(const struct model *m, const struct node *replica)
{
	const struct group *g = model_group(m, replica->group_id);
	const struct sentinel_view *v = g ? group_best_answering(m, g) : NULL;
	struct node *master = v ? node_by_addr(m, &v->facts.addr) : NULL;
	const struct info_facts *f = &replica->info;

	if (!master || !node_is_unresponsive(master) || master->info_at_ms != 0)
		return NULL;
	if (v->switched_ms != 0 || v->facts.last_ok_ping_reply_ms < 0 ||
	    !group_replica_view(g, replica->id) || !may_be_name_of(&f->master, &master->addr))
		return NULL;
	/* The name could also belong to another member that redoubt does not reach. */
	FOR_EACH_MEMBER(other, m, g)
		if (other != master && !node_answers(other))
			return NULL;

	int64_t silent_ms = v->at_ms - v->facts.last_ok_ping_reply_ms;

	if (f->master_link_up == 1)
		return heard_master_ms(replica) <= silent_ms + SLACK_MS ? master : NULL;
	return v->at_ms - silent_ms > SLACK_MS &&
		       heard_master_ms(replica) >= silent_ms - SLACK_MS &&
		       heard_master_ms(replica) <= silent_ms + REPL_TIMEOUT_MS + SLACK_MS
		   ? master
		   : NULL;
}

/* True if the replica's stream cannot come from `master`. */
static bool is_fed_by_another(const struct node *replica, const struct node *master)
{
	return node_answers(master) &&
	       heard_master_ms(replica) > node_started_ms(master) + SLACK_MS &&
	       strcmp(replica->info.replid, master->info.replid) != 0 &&
	       strcmp(replica->info.replid, master->info.replid2) != 0;
}

/* True if another replica still reaches `master` by that address. */
static bool is_in_use(const struct model *m, const struct node *master, const struct endpoint *addr)
{
	for (size_t i = 0; i < master->info.replica_count; i++) {
		const struct node *r = node_by_addr(m, &master->info.replicas[i].addr);

		if (r && endpoint_equal(&r->info.master, addr) && listing_master(m, r) == master)
			return true;
	}
	return false;
}

/* True if `named` also stands for a lost master, whose replicas nobody has listed. */
static bool hides_another(const struct model *m, const struct node *named,
			  const struct node *master, const struct endpoint *addr)
{
	FOR_EACH_NODE(r, m, named->deployment_id)
		if (r->listed_by == 0 && r->info.master_link_up == 0 &&
		    r->info.sync_in_progress != 1 && endpoint_equal(&r->info.master, addr) &&
		    is_fed_by_another(r, master))
			return true;
	return false;
}

bool alias_is_taken(const struct model *m, const struct node *n, const struct info_facts *f)
{
	const struct node *named = model_find_node(m, n->deployment_id, &f->master);

	if (!named || named->deployment_id == n->deployment_id || endpoint_is_numeric(&f->master) ||
	    (!route_is_only_address(named) && !alias_is_of(named, &f->master)))
		return false;
	FOR_EACH_NODE(r, m, named->deployment_id)
		if (f->master_link_up == 1 && r->info.master_link_up == 1 &&
		    endpoint_equal(&r->info.master, &f->master) &&
		    strcmp(r->info.replid, f->replid) != 0)
			return true;
	return n->listed_by != 0 && alias_is_of(named, &f->master);
}

static void match_master(struct model *m, const struct node *replica)
{
	/* After its first poll, a replica may have changed masters since it last replied. */
	if (!replica || replica->info.role != ROLE_REPLICA || !node_answers(replica) ||
	    (replica->lag_at_ms > replica->info_at_ms && replica->role_ms < replica->info_at_ms))
		return;

	const struct endpoint *addr = &replica->info.master;
	struct node *named = node_by_addr(m, addr), *master = listing_master(m, replica);

	if (!named || named == master)
		return;
	if (alias_is_taken(m, replica, &replica->info)) {
		if (master && replica->upstream_id != master->id)
			deployment_get(m, replica->deployment_id)->regroup = true;
	} else if (alias_is_of(named, addr) && hides_another(m, named, named, addr)) {
		alias_drop(m, named, addr);
		node_obtain(m, replica->deployment_id, addr, false);
	} else if (alias_is_of(named, addr)) {
		if ((!master &&
		     (replica->info.master_link_up != 1 || !is_fed_by_another(replica, named))) ||
		    is_in_use(m, named, addr))
			return;
		alias_drop(m, named, addr);
		if (master)
			alias_add(m, master, addr);
	} else if (route_is_only_address(named) && node_connect_fails(named) &&
		   !alias_is_announced(m, named, addr, false)) {
		master = master ? master : monitored_master(m, replica);
		if (master && !hides_another(m, named, master, addr))
			alias_absorb(m, master, named);
	}
}

/* An old master that restarts with its data has the same previous id as its successor. */
static void match_old_master(struct model *m, struct node *unnamed)
{
	const struct group *g = model_group(m, unnamed->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (!master || !replid_is_set(master->info.replid2))
		return;
	FOR_EACH_DEPLOYMENT(d, m) {
		struct node *n = d->member_count == 1 ? member_at(m, d, 0) : NULL;

		if (n && d->profile == model_deployment(m, g->deployment_id)->profile &&
		    node_says_master(n) && n->info.replicated_bytes <= 0 &&
		    strcmp(n->info.replid2, master->info.replid2) == 0) {
			node_merge(m, n, unnamed);
			return;
		}
	}
}

void alias_observe(struct model *m, struct node *n)
{
	const struct deployment *d = n ? deployment_get(m, n->deployment_id) : NULL;

	if (!d || d->kind == KIND_CLUSTER || (d->has_plain_names && !(m->changed & TOPIC_TOPOLOGY)))
		return;
	if (m->changed & TOPIC_TOPOLOGY || n->masters_at_ms == m->now_ms) {
		for (size_t i = 0; !d->gone && i < d->member_count; i++)
			if (endpoint_is_set(&member_at(m, d, i)->addr))
				match_master(m, member_at(m, d, i));
			else
				match_old_master(m, member_at(m, d, i));
	} else if (n->info_at_ms == m->now_ms) {
		match_master(m, n);
		for (size_t i = 0; i < n->info.replica_count; i++)
			match_master(m, node_by_addr(m, &n->info.replicas[i].addr));
	}
}

bool alias_is_likely(const struct model *m, const struct node *n)
{
	const struct deployment *d = deployment_get(m, n->deployment_id);

	if (!d || !route_is_only_address(n) || !node_connect_fails(n) ||
	    alias_is_announced(m, n, &n->addr, false))
		return false;
	FOR_EACH_NODE(r, m, d->id)
		if (r->upstream_id == n->id &&
		    (listing_master(m, r) ||
		     (r->info.master_link_up == 1 && n->link.cause == LINK_CAUSE_LOOKUP)))
			return true;
	return false;
}

/* --- who lists an address --------------------------------------------------------------------- */

size_t alias_replicas_at(const struct node *master, const struct endpoint *addr)
{
	size_t count = 0;

	for (size_t i = 0; master && i < master->info.replica_count; i++)
		count += endpoint_equal(&master->info.replicas[i].addr, addr) &&
			 master->info.replicas[i].lag_s < SLACK_MS / 1000;
	return count;
}

static bool view_lists(const struct sentinel_view *v, const struct node *n,
		       const struct endpoint *addr, bool must_work)
{
	const struct member_view *entry = member_view_find(v->replicas, v->replica_count, n->id);

	for (size_t i = 0; i < v->duplicate_count; i++)
		if (endpoint_equal(&v->duplicates[i].first, addr) ||
		    endpoint_equal(&v->duplicates[i].second, addr))
			return true;
	return endpoint_equal(&v->facts.addr, addr) ||
	       (entry && entry->facts.addr_digest == listed_digest(addr) &&
		!(must_work && entry->facts.flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED)));
}

bool alias_is_announced(const struct model *m, const struct node *n, const struct endpoint *addr,
			bool must_work)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = model_node(m, n->listed_by);

	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (view_lists(v, n, addr, must_work))
			return true;
	for (size_t i = 0; master && i < master->info.replica_count; i++)
		if (endpoint_equal(&master->info.replicas[i].addr, addr))
			return true;
	return false;
}

static bool is_named_in(const struct model *m, const struct group *g, const struct endpoint *addr)
{
	FOR_EACH_MEMBER(other, m, g)
		if (endpoint_equal(&other->info.master, addr))
			return true;
	return false;
}

static void expire(struct model *m, struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	struct endpoint addr;

	/* While a server is down, duplicate Sentinel entries for it cannot be detected. */
	if (!g || (g->view_count > 0 && !node_answers(n)))
		return;
	for (const struct node_key *key = n->keys; key; key = key->next)
		if (parse_key(key, &addr) &&
		    (alias_replicas_at(model_node(m, n->upstream_id), &addr) > 1 ||
		     (!alias_is_announced(m, n, &addr, false) && !is_named_in(m, g, &addr)))) {
			alias_drop(m, n, &addr);
			return;
		}
}

/* --- entries without an address --------------------------------------------------------------- */

static bool is_listed_nameless(const struct group *g, const struct node *n)
{
	const struct member_view *entry = group_replica_view(g, n->id);

	return entry && entry->facts.addr_digest == 0;
}

static bool is_replaced_master(const struct model *m, const struct group *g, const struct node *n)
{
	return n->group_id == 0 &&
	       (n == group_left_behind(m, g) || n == model_node(m, g->comeback.left_id));
}

static bool has_entry(const struct model *m, const struct sentinel_list *list, const struct node *n)
{
	for (size_t i = 0; i < list->count; i++)
		if (node_is_at(m, n, &list->items[i].addr))
			return true;
	return false;
}

/* True if entry f remains from a failover, and no known server can be that old master. */
static bool is_unknown_old_master(const struct model *m, const struct group *g,
				  const struct sentinel_list *list,
				  const struct sentinel_instance *f)
{
	const struct sentinel_view *v = group_best_view(g);
	const struct deployment *d = model_deployment(m, g->deployment_id);
	int64_t started_ms = d->complete_ms != 0 ? d->complete_ms : m->now_ms;

	for (const struct sentinel_instance *e = list->items; e < list->items + list->count; e++)
		if (endpoint_is_set(&e->addr) &&
		    (e->role_reported_time_ms <
			 fact_add(f->role_reported_time_ms, -SAME_MOMENT_MS) ||
		     e->role_reported_time_ms >
			 fact_add(f->role_reported_time_ms, SAME_MOMENT_MS) ||
		     !e->run_id[0] || e->role_reported == ROLE_MASTER))
			return false;
	return v && v->facts.config_epoch > 0 && f->role_reported_time_ms > 0 &&
	       m->now_ms - f->role_reported_time_ms < started_ms;
}

/*
 * A failover creates all entries anew from their host names, and a stopped container has none
 * (sentinel.c:sentinelResetMasterAndChangeAddress).
 */
struct node *alias_of_nameless(struct model *m, const struct group *g,
			       const struct sentinel_list *list, const struct sentinel_instance *f)
{
	bool is_explained = f->addr.port == 0;
	const struct node *n;

	for (size_t i = 0; f->addr.port != 0 && (n = model_next_member(m, g->deployment_id, &i));) {
		bool is_of_group = n->group_id == g->id || is_replaced_master(m, g, n);
		bool fits_entry = n->addr.port == f->addr.port || is_listed_nameless(g, n);

		if (!is_of_group || !fits_entry || !endpoint_is_set(&n->addr) ||
		    node_is_master_of(m, n, g) || has_entry(m, list, n))
			continue;
		if (!node_says_replica(n) || (!endpoint_is_numeric(&n->addr) && n->listed_by != 0))
			return node_get(m, n->id);
		is_explained = true;
	}
	if (is_explained || !is_unknown_old_master(m, g, list, f))
		return NULL;
	/* The group's id changes when the deployments of two Sentinels merge. */
	for (size_t i = 0; (n = model_next_member(m, g->deployment_id, &i));)
		if (endpoint_equal(&n->addr, &f->addr) && is_listed_nameless(g, n))
			return node_get(m, n->id);
	return node_obtain_unplaced(m, g->deployment_id, g->id, f);
}

static bool may_take_address(const struct node *n, const struct endpoint *addr)
{
	if (!endpoint_is_set(&n->addr))
		return true;
	/* Only an old master is known to have had a name. */
	if (n->info.role != ROLE_MASTER || !endpoint_is_numeric(&n->addr) ||
	    n->addr.port != addr->port)
		return false;
	return endpoint_is_set(&n->dial) || (!n->is_target && !node_replies(n));
}

void alias_follow_entry(struct model *m, const struct group *g, const struct sentinel_instance *f)
{
	char text[ENDPOINT_TEXT_BYTES];

	if (!g || !endpoint_is_set(&f->addr) || node_by_addr(m, &f->addr))
		return;
	for (size_t i = 0; i < g->member_count; i++) {
		struct node *n = node_get(m, g->member_ids[i]);

		if (!n || !is_listed_nameless(g, n) || !may_take_address(n, &f->addr))
			continue;
		node_drop_key(m, n, "", endpoint_format(&n->addr, text));
		n->addr = f->addr;
		model_node_event(m, EVENT_ADDRESS_CHANGED, n, text);
		node_add_key(m, n, "", endpoint_format(&n->addr, text));
		m->changed |= TOPIC_NODES | TOPIC_TOPOLOGY;
		return;
	}
}

void alias_expire(struct model *m, struct deployment *d)
{
	bool is_plain = true;

	for (size_t i = 0; !d->has_plain_names && i < d->member_count; i++) {
		struct node *n = member_at(m, d, i), *named = node_by_addr(m, &n->info.master);

		is_plain &= n->info_at_ms != 0 && !alias_is_of(n, NULL) &&
			    (!named || named->deployment_id == d->id);
		expire(m, n);
	}
	d->has_plain_names = is_plain;
}
