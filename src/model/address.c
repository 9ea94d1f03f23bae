#include "model/address.h"

#include <string.h>

#include "base/loopback.h"
#include "base/mem.h"
#include "model/announced.h"
#include "model/store.h"
#include "model/route.h"

#define SLACK_MS     2000 /* for uptimes in whole seconds, and for a ping in flight */
#define STALL_MS     7000 /* a synchronous read of a replica times out after 5 s */
#define COMPARED_MAX 64

const char *address_of(const struct model *m, uint32_t id, char out[ENDPOINT_TEXT_BYTES])
{
	const struct node *n = model_node(m, id);

	return n ? endpoint_format(&n->addr, out) : "(unknown)";
}

const char *address_of_announced_name(const struct node *n)
{
	return endpoint_is_set(&n->dial) ? n->announced_addrs : n->host_addrs;
}

bool address_is_dialled_directly(const struct node *n)
{
	const char *announced = endpoint_is_numeric(&n->addr) ? n->addr.host : n->announced_addrs;

	return endpoint_is_set(&n->dial) && !endpoint_is_loopback(&n->dial) && announced[0] &&
	       strcmp(announced, n->host_addrs) == 0;
}

/* --- the Sentinels' entries ------------------------------------------------------------------- */

bool address_began_nameless(const struct sentinel_instance *f)
{
	return f->name[0] == ':';
}

/* The former entry of a server that has moved keeps its run id, but gets no more replies. */
static bool is_live(const struct sentinel_instance *f)
{
	return !(f->flags & SFLAG_DISCONNECTED) && f->last_ping_reply_ms <= SLACK_MS;
}

/*
 * A known pair outlasts stalls of its server, which replicating from itself can cause. A Sentinel
 * looks entries up by name, so it adds a second one beside an entry that began without an address.
 */
static bool is_same_server(const struct sentinel_instance *a, const struct sentinel_instance *b,
			   bool is_known)
{
	if (!a->run_id[0] || strcmp(a->run_id, b->run_id) != 0 ||
	    (endpoint_equal(&a->addr, &b->addr) && !address_began_nameless(a) &&
	     !address_began_nameless(b)))
		return false;
	return (is_live(a) && is_live(b)) ||
	       (is_known && a->last_ping_reply_ms <= fact_add(b->last_ping_reply_ms, STALL_MS) &&
		b->last_ping_reply_ms <= fact_add(a->last_ping_reply_ms, STALL_MS));
}

/*
 * True if the replica entry b has its master's own address. A switch gives the old master such an
 * entry, so b must be older than v's report on the master.
 */
static bool repeats_master(const struct model *m, const struct sentinel_view *v,
			   const struct sentinel_instance *b)
{
	return endpoint_equal(&v->facts.addr, &b->addr) && is_live(b) &&
	       !((v->facts.flags | b->flags) & (SFLAG_S_DOWN | SFLAG_FAILOVER_IN_PROGRESS)) &&
	       b->role_reported_time_ms > m->now_ms - v->at_ms;
}

void address_observe_replicas(struct model *m, struct sentinel_view *v,
			      const struct sentinel_list *list)
{
	size_t before = v->duplicate_count;
	bool is_known = false;

	for (size_t i = 0; i < before; i++)
		is_known |= !endpoint_equal(&v->duplicates[i].first, &v->duplicates[i].second);
	v->duplicate_count = 0;
	for (size_t i = 0; i < list->count && i < COMPARED_MAX; i++)
		for (size_t k = v->switched_ms != 0; k <= i; k++) {
			const struct sentinel_instance *a = k > 0 ? &list->items[k - 1] : &v->facts;
			const struct sentinel_instance *b = &list->items[i];
			bool is_dead =
			    k == i && (!endpoint_is_set(&b->addr) ||
				       route_is_former(node_by_addr(m, &b->addr), &b->addr));
			struct duplicate_entry e = {is_dead ? b->addr : a->addr, b->addr};

			if (!is_dead && !is_same_server(a, b, is_known) &&
			    !(k == 0 && repeats_master(m, v, b)))
				continue;
			if (!is_dead && endpoint_equal(&e.first, &e.second))
				e.second = (struct endpoint){.port = e.first.port};
			v->duplicates = mem_realloc(v->duplicates, (v->duplicate_count + 1) *
								       sizeof(*v->duplicates));
			v->duplicates[v->duplicate_count++] = e;
			break;
		}
	if (v->duplicate_count != before)
		m->changed |= TOPIC_HEALTH;
}

size_t address_count_unusable(const struct sentinel_view *v, bool has_port)
{
	size_t count = 0;

	for (size_t i = 0; i < v->duplicate_count; i++)
		count += !endpoint_is_set(&v->duplicates[i].first) &&
			 (v->duplicates[i].first.port != 0) == has_port;
	return count;
}

const struct duplicate_entry *address_duplicate_of(const struct model *m, const struct group *g,
						   const struct node *n, bool is_former)
{
	for (size_t i = 0; i < g->view_count; i++)
		for (size_t k = 0; k < g->views[i].duplicate_count; k++) {
			const struct duplicate_entry *e = &g->views[i].duplicates[k];

			if (group_view_answers(m, &g->views[i]) && endpoint_is_set(&e->first) &&
			    endpoint_equal(&e->first, &e->second) == is_former &&
			    (node_is_at(m, n, &e->first) || node_is_at(m, n, &e->second)))
				return e;
		}
	return NULL;
}

const struct endpoint *address_at_master(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);

	for (size_t i = 0; master && i < master->info.replica_count; i++)
		if (node_is_at(m, n, &master->info.replicas[i].addr))
			return &master->info.replicas[i].addr;
	return &n->addr;
}

/* --- cluster nodes ---------------------------------------------------------------------------- */

bool address_is_reached(const struct node *n)
{
	return n->member->reached_ms != 0 && n->member->reached_ms > node_started_ms(n);
}

void address_observe_line(const struct model *m, struct node *n, const struct node *observer,
			  const struct cluster_node_line *line)
{
	struct cluster_member *cm = n->member;
	/* A node dates every pong to its own start (cluster.c:clusterLoadConfig). */
	bool was_heard = line->pong_recv_ms != 0 && cm->pong_ms != 0 &&
			 cm->pong_ms > node_started_ms(observer) + SLACK_MS;
	bool is_unanswered = line->flags & (CFLAG_PFAIL | CFLAG_FAIL | CFLAG_NOADDR) ||
			     (cm->ping_ms != 0 && m->now_ms - cm->ping_ms > SLACK_MS);

	if (line->flags & CFLAG_MYSELF) {
		if (!endpoint_equal(&cm->own_addr, &line->addr) || cm->self_ms < n->link.since_ms)
			cm->own_addr_fails = cm->own_addr_works = false;
		cm->own_addr = line->addr;
	} else if (!is_unanswered && line->link_connected && (was_heard || cm->pong_ms == 0)) {
		cm->peer_addr = line->addr;
		cm->reached_ms = cm->pong_ms;
	} else if (is_unanswered && !line->is_hidden &&
		   (!was_heard || !endpoint_equal(&line->addr, &n->addr))) {
		cm->sought_addr = line->addr;
		cm->sought_by = observer->id;
		cm->misplaced_ms = m->now_ms;
	}
}

static bool own_address_is_taken(const struct model *m, const struct node *n)
{
	const struct node *there = model_find_node(m, n->deployment_id, &n->member->own_addr);

	return there && there != n && node_answers(there);
}

struct endpoint address_for_peers(const struct model *m, const struct node *n)
{
	const struct cluster_member *cm = n->member;
	struct endpoint at = *node_dial(n);

	if (address_is_reached(n))
		return cm->peer_addr;
	if (!endpoint_is_numeric(&at) && n->host_addrs[0])
		endpoint_set(&at, n->host_addrs, strcspn(n->host_addrs, " "), at.port);
	/* A tunnel or a forwarded port is of use only to redoubt. */
	if (!endpoint_is_numeric(&at) || at.port != n->addr.port ||
	    (endpoint_is_loopback(&at) && endpoint_is_numeric(&n->addr) &&
	     !endpoint_is_loopback(&n->addr)))
		return n->addr;
	return cm->own_addr_works && !own_address_is_taken(m, n) ? n->addr : at;
}

static bool has_current_line(const struct node *n)
{
	return n && n->member && node_answers(n) && n->member->self_ms >= n->link.since_ms;
}

bool address_has_moved(const struct model *m, const struct node *n)
{
	const struct node *seeker =
	    has_current_line(n) ? model_node(m, n->member->sought_by) : NULL;

	if (!has_current_line(seeker) || n->member->misplaced_ms < seeker->member->self_ms ||
	    n->member->misplaced_ms < node_started_ms(n) + SLACK_MS ||
	    (address_is_reached(n) && !address_is_reached(seeker)))
		return false;

	const struct endpoint real = address_for_peers(m, n);

	return !endpoint_equal(&n->member->sought_addr, &real);
}

static bool announces_other_host(const struct model *m, const struct node *n)
{
	const struct cluster_member *cm = n->member;

	if (!has_current_line(n) || !endpoint_is_set(&cm->own_addr) ||
	    !endpoint_is_set(&cm->peer_addr))
		return false;
	if (model_is_seen_from_outside(m, n->deployment_id) &&
	    !endpoint_equal(node_dial(n), &cm->peer_addr))
		return false;
	return strcmp(cm->own_addr.host, cm->peer_addr.host) != 0 && !cm->hostname[0];
}

bool address_needs_probe(const struct model *m, const struct node *n)
{
	bool sets_other_port = n->config[CONFIG_CLUSTER_ANNOUNCE_PORT] > 0 &&
			       announced_difference_of(m, n) == ANNOUNCED_OTHER_PORT;

	return announces_other_host(m, n) || sets_other_port ||
	       announced_replica_needs_probe(m, n) ||
	       (address_has_moved(m, n) && endpoint_is_set(&n->member->own_addr));
}

bool address_announced_is_dead(const struct model *m, const struct node *n)
{
	return announces_other_host(m, n) &&
	       (n->member->own_addr_fails || own_address_is_taken(m, n));
}

/* Returns the responding cluster node that has run for the longest time; or NULL. */
static const struct node *find_first_started(const struct model *m, uint32_t deployment_id)
{
	const struct node *first = NULL;

	FOR_EACH_NODE(n, m, deployment_id)
		if (has_current_line(n) && n->info.server_time_us > 0 && node_started_ms(n) != 0 &&
		    (!first || node_started_ms(n) < node_started_ms(first)))
			first = n;
	return first;
}

/* A node dates every pong to its own start. */
static bool was_heard_since_start(const struct model *m, const struct node *n)
{
	const struct node *observer = model_node(m, n->member->claimed_by);

	if (node_answers(n))
		return address_is_reached(n);
	return observer && n->member->pong_ms != 0 &&
	       n->member->pong_ms > node_started_ms(observer) + SLACK_MS;
}

const struct node *address_doubted_by(const struct model *m, const struct node *n)
{
	if (!n || !n->member || !node_is_unresponsive(n) || was_heard_since_start(m, n))
		return NULL;
	const struct node *first = find_first_started(m, n->deployment_id);
	bool has_reached_peer = false;

	if (!first || n->member->reached_ms > node_started_ms(first))
		return NULL;
	FOR_EACH_NODE(peer, m, n->deployment_id) {
		if (announces_other_host(m, peer))
			return peer;
		has_reached_peer |= peer != first && peer->member && was_heard_since_start(m, peer);
	}
	return has_reached_peer ? NULL : first;
}
