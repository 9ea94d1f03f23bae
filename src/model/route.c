/* Routes to members whose announced addresses are unreachable from here (containers, port
 * forwarding, tunnels). A target is matched to a member by the run id that the Sentinels list.
 *
 * A new run id means a restart, unless that process was already running while the old process still
 * replied, or the Sentinels see a different process at the address. Then the route leads to another
 * server, and the target is added again. With standalone replication, and right after a restart, no
 * Sentinel lists the run id, so io/poll/watch_address.c queries the server's address. */
#include <string.h>

#include "base/text.h"
#include "model/route.h"
#include "model/store.h"
#include "base/loopback.h"
#include "model/alias.h"
#include "model/sentinel/unlisted.h"

#define LISTED       "listed:"   /* prefix of the node key with the run id that Sentinels list */
#define PROMOTED     "promoted:" /* ... of the nodes that may be the process with a given run id */
#define PROMOTED_MAX 16

/* Tolerance for start times: INFO has the uptime in whole seconds, and replies take time to
 * arrive. */
#define START_SLACK_MS 2000

static bool has_run_id(const struct node *n, const char *run_id)
{
	return strcmp(n->run_id, run_id) == 0;
}

/* Returns the run id that the Sentinels list for n, or "". */
static const char *listed_run_id(const struct node *n)
{
	for (const struct node_key *key = n->keys; key != NULL; key = key->next) {
		const char *at = strstr(key->text, "/" LISTED);

		if (at != NULL)
			return at + sizeof("/" LISTED) - 1;
	}
	return "";
}

static void forget_listed(struct model *m, struct node *n)
{
	char before[ID_BYTES];

	text_format(before, sizeof(before), "%s", listed_run_id(n));
	if (before[0] != '\0')
		node_drop_key(m, n, LISTED, before);
}

static void record_listed(struct model *m, struct node *n, const char *run_id)
{
	if (strcmp(listed_run_id(n), run_id) == 0)
		return;
	forget_listed(m, n);
	node_add_key(m, n, LISTED, run_id);
}

/* --- matching targets to members -------------------------------------------------------------- */

/* True for a target that has not been matched to a member's announced address yet. */
static bool is_unmatched_target(const struct node *n)
{
	return n->is_target && !endpoint_is_set(&n->dial) && listed_run_id(n)[0] == '\0';
}

void route_forget_identity(struct model *m, struct node *member)
{
	if (member->run_id[0] != '\0')
		node_drop_key(m, member, "run:", member->run_id);
	member->run_id[0] = '\0';
	member->info_at_ms = member->role_fast_at_ms = member->link.last_reply_ms = 0;
	member->leads_to = 0;
}

bool route_is_only_address(const struct node *n)
{
	if (n == NULL || n->is_target || n->member != NULL || n->is_sentinel)
		return false;
	return n->info_at_ms == 0 && n->link.last_reply_ms == 0 && !node_replies(n);
}

static bool loss_is_logged(const struct node *n)
{
	return n->link.lost_ms != 0 && !n->link.is_unlogged;
}

/* For a member that was only ever unreachable at its announced address, this is no recovery. */
static void log_reconnection(struct model *m, const struct node *n, bool is_setup)
{
	model_event_of(
	    m, n,
	    (struct event_args){.kind = EVENT_LINK_BACK,
				.n = {[LINK_IS_MINOR] = is_setup, [LINK_IS_SETUP] = is_setup}});
}

struct node *route_merge_nodes(struct model *m, struct node *a, struct node *b)
{
	const bool is_reconnected = (loss_is_logged(a) && b->link.state == LINK_UP) ||
				    (loss_is_logged(b) && a->link.state == LINK_UP);
	const bool is_setup = (loss_is_logged(a) ? a : b)->link.last_reply_ms == 0;
	struct node *n = node_merge(m, a, b);

	if (is_reconnected)
		log_reconnection(m, n, is_setup);
	return n;
}

static struct node *merge_target(struct model *m, struct node *member, struct node *target)
{
	const struct endpoint addr = member->addr, dial = target->addr;
	const bool was_connected = member->link.state == LINK_UP, was_lost = loss_is_logged(member);
	const bool is_setup = member->link.last_reply_ms == 0;
	struct node_link link = target->link;

	route_forget_identity(m, member);

	struct node *n = node_merge(m, member, target);

	if (n == member && was_connected)
		link.state = LINK_CONNECTING; /* reconnects through the target's address */
	n->link = link;
	n->addr = addr;
	n->dial = dial;
	record_listed(m, n, n->run_id);
	if (was_lost && link.lost_ms == 0)
		log_reconnection(m, n, is_setup);
	return n;
}

struct node *way_by_run_id(struct model *m, struct node *n)
{
	struct node *member = node_by_key(m, LISTED, n->run_id);

	return member != NULL && member != n && is_unmatched_target(n) ? merge_target(m, member, n)
								       : n;
}

/* --- matching by address: standalone replication, or right after a restart -------------------- */

static bool is_unreachable(const struct node *n)
{
	return n != NULL && n->link.state == LINK_FAILED && n->info_at_ms == 0;
}

/* True if the node at `addr` is unreachable there, or is reached through another address. */
static bool needs_indirect_route(const struct model *m, const struct node *of,
				 const struct endpoint *addr)
{
	const struct node *n = model_find_node(m, of->deployment_id, addr);

	return is_unreachable(n) || (n != NULL && n != of && endpoint_is_set(&n->dial));
}

static bool is_listed_otherwise(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);

	if (!master || n->member || n->lag_at_ms == master->info_at_ms ||
	    n->info.master_link_up != 1 || !node_answers(n))
		return false;
	for (size_t i = 0; i < master->info.replica_count; i++)
		if (is_unreachable(
			model_find_node(m, n->deployment_id, &master->info.replicas[i].addr)))
			return true;
	return false;
}

/* Restarted containers get their addresses in the order in which they start. */
static bool may_have_moved(const struct model *m, const struct node *n)
{
	return n && endpoint_is_set(&n->dial) && (n->returned_ms != 0 || !node_answers(n)) &&
	       deployment_get(m, n->deployment_id)->kind == KIND_REPLICATION;
}

static void move_to(struct model *m, struct node *n, const struct endpoint *addr)
{
	char text[ENDPOINT_TEXT_BYTES];

	endpoint_format(&n->addr, text);
	n->addr = *addr;
	model_node_event(m, EVENT_ADDRESS_CHANGED, n, text);
	node_add_key(m, n, "", endpoint_format(addr, text));
	deployment_get(m, n->deployment_id)->regroup = true;
	m->changed |= TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH;
}

bool route_needs_own_address(const struct model *m, const struct node *n)
{
	const struct deployment *d = deployment_get(m, n->deployment_id);

	if (is_listed_otherwise(m, n))
		return true;
	if (d != NULL && may_have_moved(m, n) && node_answers(n))
		return n->info.role == ROLE_MASTER ? n->info.replica_count > 0
						   : n->info.master_link_up == 1;
	if (d == NULL || d->kind == KIND_CLUSTER || n->is_sentinel || n->listed_by != 0 ||
	    !is_unmatched_target(n) || !node_answers(n))
		return false;
	if (n->info.role == ROLE_REPLICA)
		return n->info.master_link_up == 1 && needs_indirect_route(m, n, &n->info.master);
	for (size_t i = 0; i < n->info.replica_count; i++)
		if (needs_indirect_route(m, n, &n->info.replicas[i].addr))
			return true;
	/* Other servers cannot replicate from a published port. */
	return n->info.replica_count > 0 && alias_is_of(n, NULL) &&
	       (endpoint_is_loopback(&n->addr) || endpoint_is_unix(&n->addr));
}

/* A link through a local proxy, or between loopback addresses, starts at an address that identifies
 * no server. */
static bool is_only_source_address(const struct node *n, const struct endpoint *own)
{
	return n->info.role == ROLE_REPLICA && strcmp(own->host, n->info.master.host) != 0 &&
	       (strcmp(own->host, "127.0.0.1") == 0 || strcmp(own->host, "::1") == 0);
}

void route_apply_own_address(struct model *m, const struct observation *obs, struct node *n)
{
	struct endpoint own;

	if (!endpoint_parse(&own, obs->u.addrs, 0) || own.port == 0 ||
	    endpoint_equal(&own, &n->addr))
		return;

	struct node *member = node_by_addr(m, &own);

	if (may_have_moved(m, n) && may_have_moved(m, member) &&
	    endpoint_equal(&member->addr, &own) && !is_only_source_address(n, &own)) {
		move_to(m, member, &n->addr);
		move_to(m, n, &own);
		return;
	}
	if (!is_unmatched_target(n)) {
		if (route_is_only_address(member) && member->upstream_id == n->upstream_id &&
		    alias_replicas_at(model_node(m, n->upstream_id), &own) < 2 &&
		    !is_only_source_address(n, &own))
			alias_absorb(m, n, member);
		return;
	}
	if (member == n && alias_is_of(n, &own)) {
		alias_drop(m, n, &own);
		member = node_by_addr(m, &own);
	}
	if (member == NULL &&
	    (n->info.role != ROLE_REPLICA || needs_indirect_route(m, n, &n->info.master)) &&
	    !is_only_source_address(n, &own)) /* its peers will list this address */
		member = node_new(m, n->deployment_id, &own);
	if (member != NULL && member != n && member->info_at_ms == 0)
		merge_target(m, member, n);
}

/* --- a target that leads to the current master ------------------------------------------------ */

static const char *promoted_key(const char *run_id, size_t i, char out[static NAME_BYTES])
{
	text_format(out, NAME_BYTES, "%s/%zu", run_id, i);
	return out;
}

/* It is no restart if the new process started before the old process last replied. */
static bool ran_beside(const struct model *m, const struct node *n, const struct info_facts *f)
{
	return f->uptime_s != FACT_UNKNOWN &&
	       m->now_ms - f->uptime_s * 1000 + START_SLACK_MS < n->info_at_ms;
}

static bool was_replica_of(const struct info_facts *f, const struct info_facts *master)
{
	return master->role == ROLE_MASTER && replid_is_set(master->replid) &&
	       strcmp(f->role == ROLE_MASTER ? f->replid2 : f->replid, master->replid) == 0;
}

void route_note_promoted(struct model *m, const struct node *n, const struct info_facts *f)
{
	char key[NAME_BYTES];

	if (has_run_id(n, f->run_id) || !ran_beside(m, n, f) || !was_replica_of(f, &n->info))
		return;
	if (n->info.replica_count > PROMOTED_MAX || node_by_key(m, "run:", f->run_id) != NULL ||
	    deployment_get(m, n->deployment_id)->kind != KIND_REPLICATION)
		return;
	for (size_t i = 0; i < n->info.replica_count; i++) {
		struct node *listed = node_by_addr(m, &n->info.replicas[i].addr);

		if (route_is_only_address(listed))
			node_add_key(m, listed, PROMOTED, promoted_key(f->run_id, i, key));
	}
}

/* Identifies the promoted replica by elimination: the new master lists all the others. */
void route_match_promoted(struct model *m, struct node *n)
{
	struct node *last = NULL;
	size_t count = 0;
	char key[NAME_BYTES];

	if (!n->is_target || n->info.role != ROLE_MASTER || !replid_is_set(n->info.replid2))
		return;
	for (size_t i = 0; i < PROMOTED_MAX; i++) {
		struct node *listed = node_by_key(m, PROMOTED, promoted_key(n->run_id, i, key));

		if (listed != NULL && listed != n && listed->lag_at_ms == n->info_at_ms) {
			node_drop_key(m, listed, PROMOTED, key);
		} else if (listed != NULL) {
			last = listed;
			count++;
		}
	}
	if (count != 1 || !route_is_only_address(last))
		return;
	n = is_unmatched_target(n) ? merge_target(m, last, n) : alias_absorb(m, n, last);
	n->role_ms = m->now_ms;
}

/* --- matching by the Sentinels' lists --------------------------------------------------------- */

/* Call when the run ids differ. True if the process that redoubt reaches was running when the
 * Sentinel last read INFO from the address, so a restart cannot explain the difference. */
static bool reaches_other_server(const struct model *m, const struct node *n,
				 const struct sentinel_instance *f)
{
	const int64_t refreshed_ms = f->info_refresh_ms > 0 ? m->now_ms - f->info_refresh_ms : 0;

	if (!endpoint_is_set(&n->dial) || !node_answers(n) || n->run_id[0] == '\0' ||
	    n->info.uptime_s == FACT_UNKNOWN)
		return false;
	return refreshed_ms > 0 && refreshed_ms + START_SLACK_MS < n->info_at_ms &&
	       refreshed_ms > n->info_at_ms - n->info.uptime_s * 1000 + START_SLACK_MS;
}

/* True if any Sentinel lists n with the run id that redoubt sees. A Sentinel that disagrees is then
 * in another network that uses the same address. */
static bool is_confirmed(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	for (size_t i = 0; g != NULL && i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct member_view *listed =
		    member_view_find(v->replicas, v->replica_count, n->id);

		if (has_run_id(n, v->facts.run_id) ||
		    (listed != NULL && has_run_id(n, listed->facts.run_id)))
			return true;
	}
	return false;
}

void route_report_conflict(struct model *m, struct node *sentinel, const struct node *n,
			   const struct sentinel_instance *f, enum question question)
{
	char text[WITH_ADDRESSES(1, 128)], addr[ENDPOINT_TEXT_BYTES];

	if (n == NULL || f->run_id[0] == '\0' || has_run_id(n, f->run_id) ||
	    !reaches_other_server(m, n, f) || !is_confirmed(m, n) || alias_is_of(n, &f->addr))
		return;
	text_format(text, sizeof(text),
		    "another server at %s: deployments with the same addresses need a section each",
		    endpoint_format(&f->addr, addr));
	apply_answer(
	    m, &(struct observation){.question = question, .error = ERROR_OTHER, .text = text},
	    sentinel);
}

/* True if n's route stays valid although f lists another run id, for example from before a
 * restart. */
static bool keeps_route(const struct model *m, const struct node *n,
			const struct sentinel_instance *f)
{
	return endpoint_is_set(&n->dial) && node_answers(n) &&
	       (!reaches_other_server(m, n, f) || is_confirmed(m, n));
}

/* True for a replica that was matched by its socket's source address, although neither its master
 * nor a Sentinel lists that address. */
static bool is_mismatched_target(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	if (!n->is_target || !endpoint_is_set(&n->dial) || n->info.role != ROLE_REPLICA ||
	    n->listed_by != 0)
		return false;
	return g == NULL || (!node_is_master_of(m, n, g) && group_replica_view(g, n->id) == NULL);
}

static void unmatch_target(struct model *m, struct node *n)
{
	char text[ENDPOINT_TEXT_BYTES];

	node_drop_key(m, n, "", endpoint_format(&n->addr, text));
	forget_listed(m, n);
	n->addr = n->dial;
	n->dial = (struct endpoint){0};
}

struct node *way_listed(struct model *m, struct node *n, const struct sentinel_instance *f)
{
	if (n == NULL || f->run_id[0] == '\0' || !endpoint_is_set(&f->addr))
		return n;

	bool is_live = !(f->flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED));

	/* Another server has the address now, unless n has only restarted. */
	bool is_reassigned = is_live && !has_run_id(n, f->run_id) && f->info_refresh_ms >= 0 &&
			     m->now_ms - f->info_refresh_ms > node_started_ms(n) + START_SLACK_MS;
	/* The alias is the target's announced address, if a replica named it before any Sentinel. */
	bool is_first_listing = has_run_id(n, f->run_id) && is_unmatched_target(n);

	if ((is_reassigned || is_first_listing) && alias_is_of(n, &f->addr)) {
		alias_drop(m, n, &f->addr);
		if ((n = node_obtain(m, n->deployment_id, &f->addr, false)) == NULL)
			return NULL;
	}
	if (!has_run_id(n, f->run_id)) {
		if (keeps_route(m, n, f))
			return n;
		if (reaches_other_server(m, n, f))
			way_lost(m, n);

		struct node *same = node_by_key(m, "run:", f->run_id);

		if (same != NULL && same != n && n->info_at_ms == 0 &&
		    is_mismatched_target(m, same))
			unmatch_target(m, same);
		if (same != NULL && same != n && is_unmatched_target(same))
			return merge_target(m, n, same);
		if (same != NULL && is_live && route_is_only_address(n) &&
		    alias_replicas_at(model_node(m, n->upstream_id), &n->addr) < 2 &&
		    (is_unreachable(n) || endpoint_is_set(&same->dial)))
			n = alias_absorb(m, same, n);
	}
	if (is_live && has_run_id(n, f->run_id))
		route_follow_listing(m, n, &f->addr);
	record_listed(m, n, f->run_id);
	return n;
}

/* --- servers that return at a new address ----------------------------------------------------- */

bool route_is_former(const struct node *n, const struct endpoint *addr)
{
	char text[ENDPOINT_TEXT_BYTES];

	if (n == NULL || !n->is_target || (addr && endpoint_equal(&n->addr, addr)))
		return false;
	for (const struct node_key *key = n->keys; key != NULL; key = key->next) {
		const char *at = strstr(key->text, "/" FORMER);

		if (at != NULL &&
		    (!addr || strcmp(at + sizeof(FORMER), endpoint_format(addr, text)) == 0))
			return true;
	}
	return false;
}

/* A published port follows its container to a new address, and commands must name that one. */
void route_follow_listing(struct model *m, struct node *n, const struct endpoint *addr)
{
	char text[ENDPOINT_TEXT_BYTES];

	if (n->returned_ms == 0 || !endpoint_is_set(&n->dial) || !endpoint_is_numeric(&n->addr))
		return;
	if (endpoint_equal(&n->addr, addr) || endpoint_is_loopback(addr) ||
	    route_is_former(n, addr) || alias_is_announced(m, n, &n->addr, true))
		return;
	alias_add(m, n, &n->addr);
	node_add_key(m, n, FORMER, endpoint_format(&n->addr, text));
	move_to(m, n, addr);
}

/* If each other member shares its host with one of the Sentinel's peers, n shared the Sentinel's. */
static bool is_on_remaining_host(const struct model *m, const struct node *sentinel,
				 const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct sentinel_view *v = g ? group_view(g, sentinel->id) : NULL;

	if (!v || v->peer_count == 0 || v->peer_count + 1 != g->member_count)
		return false;
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *member = model_node(m, g->member_ids[i]);
		bool has_peer = false;

		for (size_t k = 0; member && k < v->peer_count; k++) {
			const struct node *peer = model_node(m, v->peers[k].node_id);

			has_peer |= peer && strcmp(peer->addr.host, member->addr.host) == 0;
		}
		if (has_peer == (member == n))
			return false;
	}
	return true;
}

/* Behind NAT or in a partition, a Sentinel would still reach the server on its own host. */
static struct node *target_beside(const struct model *m, const struct node *sentinel,
				  const struct node *listed, const struct sentinel_instance *f)
{
	struct endpoint at = *node_dial(sentinel);
	bool shared_host = endpoint_is_set(&sentinel->dial)
			       ? sentinel->said_down && at.port == sentinel->addr.port &&
				     strcmp(sentinel->addr.host, f->addr.host) == 0
			       : is_on_remaining_host(m, sentinel, listed);

	if (f->run_id[0] != '\0' || !shared_host)
		return NULL;
	at.port = f->addr.port;

	struct node *n = node_by_addr(m, &at);

	return n != NULL && is_unmatched_target(n) && n->info.replica_count == 0 &&
		       n->info.master_link_up != 1
		   ? n
		   : NULL;
}

/* True if the name no longer leads to the process of the Sentinel's entry. */
static bool has_left_entry(const struct node *named, const struct sentinel_instance *f,
			   bool had_name)
{
	if (node_answers(named))
		return !has_run_id(named, f->run_id);
	return had_name && named->link.cause == LINK_CAUSE_REFUSED;
}

static bool can_move_to(const struct model *m, const struct node *n, const struct endpoint *addr)
{
	const struct node *owner = node_by_addr(m, addr);

	return endpoint_is_numeric(addr) && !endpoint_is_loopback(addr) && (!owner || owner == n);
}

struct node *route_follow_name(struct model *m, const struct node *sentinel, struct node *n,
			       const struct sentinel_instance *f)
{
	char text[ENDPOINT_TEXT_BYTES];
	struct endpoint now;

	if (route_is_former(n, &f->addr) && node_answers(n) && f->run_id[0] != '\0' &&
	    has_run_id(n, f->run_id))
		n->addr = f->addr; /* it works again */
	/* A restarted Sentinel needs down-after to flag an address that it has never reached. */
	bool is_dead = f->flags & SFLAG_S_DOWN || (is_unreachable(n) && !f->run_id[0] &&
						   f->last_ok_ping_reply_ms > START_SLACK_MS);

	if (n == NULL || !is_dead || !endpoint_equal(&n->addr, &f->addr) ||
	    !endpoint_is_numeric(&f->addr))
		return n;

	bool had_name = node_by_key(m, RESOLVED, endpoint_format(&f->addr, text)) == n;
	struct node *named = had_name ? n : NULL;

	if (!had_name && is_unreachable(n))
		named = target_beside(m, sentinel, n, f);
	if (named == NULL || !has_left_entry(named, f, had_name))
		return n;
	if (!endpoint_set(&now, named->host_addrs, strlen(named->host_addrs), f->addr.port))
		return n;
	if (endpoint_equal(&now, &f->addr) || !can_move_to(m, named, &now))
		return n;
	n = had_name ? n : merge_target(m, n, named);
	node_add_key(m, n, FORMER, text);
	move_to(m, n, &now);
	node_add_key(m, n, RESOLVED, endpoint_format(&now, text));
	return n;
}

/* --- losing a route --------------------------------------------------------------------------- */

/* merge_target, which is for members that are unreachable at that address, records the run id. */
void route_use_announced(struct model *m, struct node *n)
{
	if (!endpoint_is_set(&n->dial) || listed_run_id(n)[0] != '\0')
		return;
	n->dial = (struct endpoint){0};
	m->changed |= TOPIC_NODES;
}

bool route_may_lead_elsewhere(const struct model *m, const struct node *n)
{
	return m->rules >= RULES_1_7 && endpoint_is_set(&n->dial) && n->run_id[0] != '\0';
}

bool way_leads_elsewhere(const struct model *m, const struct node *n, const struct info_facts *f)
{
	if (!endpoint_is_set(&n->dial) || n->run_id[0] == '\0' || has_run_id(n, f->run_id))
		return false;

	const struct node *same = node_by_key(m, "run:", f->run_id);
	const struct node *listed = node_by_key(m, LISTED, f->run_id);

	if ((same != NULL && same != n) || (listed != NULL && listed != n))
		return true;
	return ran_beside(m, n, f);
}

void way_lost(struct model *m, struct node *n)
{
	const struct endpoint target = n->dial;
	char text[ENDPOINT_TEXT_BYTES];
	struct endpoint at;
	/* A name that resolves to a member's own address is no tunnel, so n's address has worked too. */
	bool is_direct = endpoint_set(&at, n->host_addrs, strlen(n->host_addrs), target.port) &&
			 target.port == n->addr.port && node_by_addr(m, &at) != NULL &&
			 !endpoint_is_loopback(&at);
	int64_t reached_ms = is_direct ? n->info_at_ms : 0;

	endpoint_format(&target, text);
	node_drop_key(m, n, "", text);
	forget_listed(m, n);
	route_forget_identity(m, n);
	n->link.last_reply_ms = reached_ms;
	n->dial = (struct endpoint){0};
	n->is_target = false;
	n->link.state = LINK_LOST;
	n->link.woke = false;
	n->link.since_ms = m->now_ms;
	if (n->link.lost_ms == 0 || m->rules < RULES_1_7)
		n->link.lost_ms = m->now_ms;
	n->link.cause = LINK_CAUSE_OTHER;
	text_format(n->link.reason, sizeof(n->link.reason), "%s leads to another server now", text);
	model_node_event(m, EVENT_LINK_LOST, n, n->link.reason);
	target_add(m, deployment_get(m, n->deployment_id), &target);
	m->changed |= TOPIC_NODES | TOPIC_HEALTH;
}

/* Merges only after connecting to n has failed: n could be a cloned Sentinel with the same id. */
void route_apply_hello(struct model *m, struct node *n, const struct sentinel_hello *hello)
{
	if (!is_unreachable(n))
		return;
	const struct node *master = node_by_addr(m, &hello->master);
	struct node *same =
	    sentinel_by_id(m, (master != NULL ? master : n)->deployment_id, hello->run_id);

	if (same != NULL && same != n && is_unmatched_target(same))
		merge_target(m, n, same);
}
