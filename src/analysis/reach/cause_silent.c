/* Explains the servers that do not answer redoubt: by their process, their host or zone, or by
 * redoubt's own network. */
#include "analysis/reach/cause_private.h"

#include <stdlib.h>

#include "analysis/health/down_since.h"
#include "analysis/health/peer_report.h"
#include "analysis/sentinel/tilt.h"
#include "base/mem.h"
#include "base/string_map.h"
#include "model/inventory/node_labels.h"
#include "model/store.h"
#include "model/change.h"
#include "model/phase.h"
#include "model/replication/full_resync.h"
#include "analysis/reach/misdirected.h"
#include "model/known_server.h"

/* A fault shows at all its servers within this time. */
#define SAME_FAULT_MS 5000
/* Evidence that has not arrived after this time is no longer waited for. */
#define PATIENCE_MS 12000

struct server {
	enum reach_own own;
	bool is_lost, is_awaited; /* by some peer */
	bool has_client_reply;    /* a Sentinel or a replica reaches its client port */
	bool has_peers, has_unlinked_replica;
	int64_t lost_ms;  /* when the first peer lost it */
	int64_t reply_ms; /* the newest reply to any peer */
};

struct machine {
	int64_t reply_ms; /* the newest reply to redoubt */
	int64_t lost_ms;  /* when redoubt lost the first of its servers */
	size_t timeouts, undecided, only_peers_reach;
	bool refuses, is_lost_by_peers, has_running_server;
};

struct silence {
	struct cause_search *s;
	struct server *servers;
	struct machine *machines;
	struct string_map *answering; /* the addresses at which a server answers */
	int64_t owner_lost_ms;        /* when the peers last lost a master with slots; 0: never */
	int64_t undecided_ms; /* the earliest recent loss that cannot be judged yet; 0: none */
};

static void read_edge(void *owner, const struct reach_edge *e)
{
	struct server *server = owner;
	/* A replica reports whole seconds. */
	int64_t reply_ms = e->since_ms - (e->source == REACH_UPSTREAM ? 1000 : 0);

	server->has_peers = true;
	if (e->state == REACH_OK) {
		server->has_client_reply |=
		    e->source == REACH_SENTINEL || e->source == REACH_UPSTREAM;
		if (e->since_ms != 0 && (server->reply_ms == 0 || reply_ms > server->reply_ms))
			server->reply_ms = reply_ms;
		return;
	}
	/* A master lists its replica at another port than cluster-announce-port. The bus decides. */
	if (e->source == REACH_ACK && e->to->member && node_is_out_of_reach(e->to))
		return;
	server->is_awaited = true;
	server->is_lost |= e->state == REACH_LOST;
	server->has_unlinked_replica |= e->state == REACH_BROKEN && e->source == REACH_UPSTREAM;
	if (e->state != REACH_BROKEN)
		keep_earliest(&server->lost_ms, e->since_ms);
}

static bool peers_reach(const struct node *n, const struct server *server)
{
	int64_t fault_ms = n->link.lost_ms;

	/* A timeout is reported well after the fault. */
	if (n->link.last_reply_ms == 0)
		fault_ms = n->joined_ms;
	else if (n->link.fell_silent)
		fault_ms -= PROOF_MARGIN_MS;
	if (server->lost_ms != 0 && server->lost_ms > fault_ms)
		fault_ms = server->lost_ms;
	return n->link.lost_ms != 0 && server->reply_ms != 0 &&
	       server->reply_ms > fault_ms + PROOF_MARGIN_MS;
}

static void read_server(struct silence *w, size_t i)
{
	const struct node *n = member_at(w->s->m, w->s->d, i);
	struct machine *host = &w->machines[w->s->hosts.of_member[i]];
	struct server *server = &w->servers[i];

	/* Such a Sentinel replies between its stalls, so neither its host nor the network has failed. */
	server->own =
	    sentinel_stalls_on_lookup(w->s->m, n) ? OWN_ANSWERS : reach_own_state(w->s->m, n);
	if (server->own == OWN_ANSWERS) {
		int64_t reply_ms = node_is_connected(n) ? n->link.last_reply_ms : w->s->m->now_ms;

		w->s->is_running[i] = true;
		*string_map_put(&w->answering, n->addr.host) = 1;
		host->reply_ms = reply_ms > host->reply_ms ? reply_ms : host->reply_ms;
		return;
	}
	reach_edges_to(w->s->m, n, read_edge, server);
	w->s->is_running[i] = n->is_hidden
				  ? peer_report_is_up(w->s->m, n)
				  : peers_reach(n, server) && !refusal_may_be_outdated(w->s->m, n);
	if (node_has_slots(n) && server->lost_ms > w->owner_lost_ms)
		w->owner_lost_ms = server->lost_ms;
	keep_earliest(&host->lost_ms, n->link.lost_ms);
	host->timeouts += server->own == OWN_TIMEOUT;
	host->undecided += server->own == OWN_UNDECIDED;
	host->refuses |= server->own == OWN_REFUSED;
	host->is_lost_by_peers |= server->is_awaited;
	host->has_running_server |= w->s->is_running[i];
	host->only_peers_reach += w->s->is_running[i] && !server->is_lost;
}

static bool answers_redoubt(const struct machine *host)
{
	return host->reply_ms != 0 && host->reply_ms >= host->lost_ms - PROOF_MARGIN_MS;
}

static bool is_up(const struct machine *host)
{
	return answers_redoubt(host) || host->refuses || host->has_running_server;
}

/* True for a master's address of which nothing shows that it has ever had a server, or a replica. */
static bool may_be_wrong_address(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	if (g && g->view_count > 0)
		return g->member_count == 1 && node_is_mere_address(m, n);
	return node_is_stray_address(m, n) || node_is_unproven_master(m, n);
}

/* Returns ROOT_NONE if the evidence does not suffice. */
static enum root_kind classify(const struct silence *w, size_t i)
{
	size_t index = w->s->hosts.of_member[i];
	const struct machine *host = &w->machines[index];
	const struct server *server = &w->servers[i];
	const struct node *n = member_at(w->s->m, w->s->d, i);
	bool is_wide_outage =
	    !is_up(host) && (host->timeouts >= 2 || w->s->out->silent_owners >= 2);

	/* A flush, a last save or a failing resync explains its silence. */
	if (node_is_busy(w->s->m, n) || full_resync_retries_silently(w->s->m, n))
		return ROOT_NONE;
	if (may_be_wrong_address(w->s->m, n) ||
	    (!w->s->is_running[i] && node_is_only_heard(w->s->m, n)))
		return ROOT_NONE;
	if (n->is_hidden && (n->hidden_lost_ms == 0 || w->s->is_running[i]))
		return ROOT_NONE;
	/* For a hidden server, timeouts count only if its peers lost a host or a majority. */
	if (n->is_hidden && server->own == OWN_TIMEOUT && node_lost_since(n) == 0 &&
	    w->s->d->kind != KIND_REPLICATION && !is_wide_outage)
		return ROOT_NONE;
	if (w->s->is_running[i])
		return ROOT_REDOUBT_CUT_OFF;
	if (server->own == OWN_UNDECIDED)
		return node_hangs(n) && server->is_lost && answers_redoubt(host) ? ROOT_PROCESS_HUNG
										 : ROOT_NONE;
	if (!is_up(host) && host->timeouts == w->s->hosts.items[index].server_count)
		return host->is_lost_by_peers ? ROOT_HOST_DOWN : ROOT_NONE;
	if (server->own == OWN_REFUSED)
		return server->is_awaited || (!server->has_peers && n->link.last_reply_ms != 0)
			   ? ROOT_PROCESS_DOWN
			   : ROOT_NONE;
	if (!server->is_awaited || (!is_up(host) && (host->undecided > 0 || host->reply_ms != 0)))
		return ROOT_NONE;
	/* A process that has exited does not hang: its host is probably shutting down. */
	if (server->own == OWN_TIMEOUT && !n->link.fell_silent && n->link.last_reply_ms != 0 &&
	    !answers_redoubt(host))
		return ROOT_NONE;
	return ROOT_PROCESS_HUNG;
}

static void note_undecided(struct silence *w, size_t i)
{
	const struct node *n = member_at(w->s->m, w->s->d, i);
	int64_t since_ms = n->link.lost_ms != 0 ? n->link.lost_ms : n->joined_ms;

	if (node_presence(n) == PRESENCE_CLOSED || (n->is_hidden && w->s->is_running[i]) ||
	    w->s->m->now_ms - since_ms > PATIENCE_MS)
		return;
	keep_earliest(&w->undecided_ms, since_ms);
	w->s->out->is_pending |= w->servers[i].is_awaited && w->s->hosts.count > 1;
}

/* A crash closes the connection. A rejecting firewall silences it, and refuses the next one. */
static bool has_exited(const struct node *n)
{
	return n->link.cause == LINK_CAUSE_REFUSED && (!n->link.fell_silent || n->link.was_off);
}

static unsigned alternatives_of(const struct silence *w, size_t i, enum root_kind kind)
{
	size_t index = w->s->hosts.of_member[i];
	const struct reach_host *host = &w->s->hosts.items[index];
	const struct node *n = member_at(w->s->m, w->s->d, i);
	/* The address of a pod vanishes with the pod. */
	unsigned pod = node_label(host->first, NODE_HOST) ? ROOT_BIT(ROOT_PROCESS_DOWN) : 0;

	if (kind == ROOT_HOST_DOWN)
		return (host->has_one_address ? pod : 0) |
		       (host->server_count == 1 ? ROOT_BIT(ROOT_PORT_BLOCKED) : 0);
	if (kind == ROOT_PROCESS_HUNG && w->servers[i].own != OWN_HUNG)
		return ROOT_BIT(ROOT_PORT_BLOCKED) | pod;
	if (kind == ROOT_PROCESS_DOWN && w->s->out->has_many_addresses &&
	    (!has_exited(n) || n->link.last_reply_ms == 0))
		return ROOT_BIT(ROOT_PORT_BLOCKED);
	/* A tunnel accepts connections on behalf of a dead host. */
	if (kind == ROOT_PROCESS_HUNG && !is_up(&w->machines[index]))
		return ROOT_BIT(ROOT_HOST_DOWN);
	if (kind == ROOT_REDOUBT_CUT_OFF && !w->servers[i].has_client_reply)
		return ROOT_BIT(ROOT_PORT_BLOCKED);
	return 0;
}

static void add_subject(struct silence *w, size_t i, enum root_kind kind, struct root_cause *c)
{
	const struct node *n = member_at(w->s->m, w->s->d, i);
	int64_t since_ms = node_unresponsive_since(n);

	cause_add_member(w->s, c, i);
	c->alternatives |= alternatives_of(w, i, kind);
	keep_earliest(&c->since_ms, since_ms != 0 ? since_ms : w->servers[i].lost_ms);
	if (c->subject.is_servers)
		cause_side_add(&c->subject, n);
}

static bool had_more_silent_hosts(const struct deployment *d, size_t count)
{
	for (size_t i = 0; i < d->logged_cause_count; i++)
		if (d->logged_causes[i].kind <= ROOT_HOST_DOWN && d->logged_causes[i].size > count)
			return true;
	return false;
}

/* Adds one cause for all members of that kind. Names their hosts if those are wholly affected. */
static void fold(struct silence *w, const enum root_kind *kinds, enum root_kind kind)
{
	struct cause_search *s = w->s;
	bool *chosen = mem_alloc(s->hosts.count + 1), is_whole = true, is_early = true;
	struct cause_side hosts;
	struct root_cause *c;

	for (size_t i = 0; i < s->d->member_count; i++) {
		size_t host = s->hosts.of_member[i];

		if (kinds[i] != kind)
			continue;
		chosen[host] = true;
		is_whole &= w->machines[host].only_peers_reach == s->hosts.items[host].server_count;
		is_early &= w->undecided_ms != 0 &&
			    w->undecided_ms < w->machines[host].lost_ms + SAME_FAULT_MS;
	}
	hosts = cause_side_of_hosts(s, chosen);
	free(chosen);
	/* The servers may reach each other again before redoubt reaches any of them. */
	s->out->is_healing |=
	    kind == ROOT_HOST_DOWN && hosts.count > 0 && had_more_silent_hosts(s->d, hosts.count);
	if (s->out->is_healing)
		return;
	if (hosts.count == 0 || (is_early && kind != ROOT_PROCESS_DOWN)) {
		s->out->is_pending |= hosts.count > 0 && kind == ROOT_HOST_DOWN;
		return;
	}
	c = cause_obtain(s, kind == ROOT_HOST_DOWN && hosts.zone_count > 0 ? ROOT_ZONE_DOWN : kind);
	c->subject = hosts;
	if (kind != ROOT_HOST_DOWN && !is_whole) {
		c->subject.is_servers = true;
		c->subject.count = 0;
	}
	for (size_t i = 0; i < s->d->member_count; i++)
		if (kinds[i] == kind)
			add_subject(w, i, kind, c);
	if (kind == ROOT_HOST_DOWN && hosts.count == 1)
		c->alternatives |= ROOT_BIT(ROOT_HOST_ISOLATED);
	else if (kind == ROOT_HOST_DOWN)
		c->alternatives |=
		    ROOT_BIT(hosts.zone_count == 1 ? ROOT_ZONE_ISOLATED : ROOT_PARTITION);
}

/* A server that some peers have lost belongs to a network cause; one behind NAT has no fault. */
static bool is_only_redoubts_loss(const struct silence *w, size_t i)
{
	const struct node *n = member_at(w->s->m, w->s->d, i);

	/* Sentinels keep their connections to a master that nobody can connect to anymore. */
	if (w->servers[i].has_unlinked_replica)
		return false;
	return !w->servers[i].is_lost && !n->said_down &&
	       !node_is_up_but_out_of_reach(w->s->m, n) &&
	       !cause_is_aftermath(w->s, ROOT_REDOUBT_CUT_OFF, n->link.lost_ms);
}

static void explain(struct silence *w)
{
	struct cause_search *s = w->s;
	enum root_kind *kinds = mem_alloc((s->d->member_count + 1) * sizeof(*kinds));

	for (size_t i = 0; i < s->d->member_count; i++) {
		if (w->servers[i].own == OWN_ANSWERS)
			continue;
		kinds[i] = classify(w, i);
		if (kinds[i] == ROOT_NONE)
			note_undecided(w, i);
		else if (kinds[i] == ROOT_REDOUBT_CUT_OFF
			     ? !is_only_redoubts_loss(w, i)
			     : kinds[i] == ROOT_PROCESS_HUNG &&
				   cause_is_aftermath(s, kinds[i],
						      member_at(s->m, s->d, i)->link.lost_ms))
			kinds[i] = ROOT_NONE;
	}
	fold(w, kinds, ROOT_HOST_DOWN);
	fold(w, kinds, ROOT_PROCESS_HUNG);
	fold(w, kinds, ROOT_PROCESS_DOWN);
	fold(w, kinds, ROOT_REDOUBT_CUT_OFF);
	free(kinds);
}

static void explain_lost_contact(struct cause_search *s)
{
	struct root_cause *c = cause_obtain(s, ROOT_REDOUBT_CUT_OFF);

	c->alternatives = ROOT_BIT(ROOT_HOST_DOWN);
	c->since_ms = s->d->contact.since_ms;
	for (size_t i = 0; i < s->d->member_count; i++)
		cause_add_member(s, c, i);
}

/* A network policy can separate the pods of one host. */
static bool address_answers(const struct silence *w, size_t i)
{
	const struct node *n = member_at(w->s->m, w->s->d, i);

	return answers_redoubt(&w->machines[w->s->hosts.of_member[i]]) &&
	       (!node_label(n, NODE_HOST) || string_map_get(w->answering, n->addr.host) > 0);
}

static void mark_if_apart(const struct silence *w, size_t i)
{
	struct cause_search *s = w->s;
	const struct node *n = member_at(s->m, s->d, i);

	if (w->servers[i].own == OWN_ANSWERS || has_exited(n) || address_answers(w, i) ||
	    answer_is_off(n))
		return;
	s->out->members[i].may_be_apart = true;
	/* Cluster nodes ping rarely, so a pong from before another master's loss proves nothing. */
	s->out->silent_owners +=
	    node_has_slots(n) &&
	    (!peer_report_is_up(s->m, n) || (w->owner_lost_ms != 0 && !n->is_hidden &&
					     w->servers[i].reply_ms <= w->owner_lost_ms));
}

static bool has_started_since(const struct node *n, int64_t since_ms)
{
	return n->info.uptime_s >= 0 && n->info_at_ms > since_ms &&
	       n->info.uptime_s <= (n->info_at_ms - since_ms) / 1000;
}

static bool is_healing(const struct cause_search *s)
{
	int64_t named_ms = 0;
	bool has_resumed = false, is_awaited = false;

	for (size_t i = 0; i < s->d->logged_cause_count; i++)
		if (s->d->logged_causes[i].kind <= ROOT_HOST_DOWN ||
		    s->d->logged_causes[i].kind == ROOT_PROCESS_DOWN)
			keep_earliest(&named_ms, s->d->logged_causes[i].first_ms);
	for (size_t i = 0; named_ms != 0 && i < s->d->member_count; i++) {
		const struct node *n = member_at(s->m, s->d, i);

		if (sentinel_stalls_on_lookup(s->m, n))
			continue;
		has_resumed |= node_is_connected(n) && n->link.resumed_ms == n->link.since_ms &&
			       n->link.resumed_ms > named_ms && !has_started_since(n, named_ms) &&
			       s->m->now_ms - n->link.resumed_ms < SAME_FAULT_MS;
		is_awaited |= !has_exited(n) && (n->link.lost_ms != 0 || n->said_down);
	}
	return has_resumed && is_awaited;
}

void cause_find_silent(struct cause_search *s)
{
	struct silence w = {.s = s,
			    .servers = mem_alloc((s->d->member_count + 1) * sizeof(*w.servers)),
			    .machines = mem_alloc((s->hosts.count + 1) * sizeof(*w.machines))};

	for (size_t i = 0; i < s->d->member_count; i++)
		if (s->hosts.of_member[i] != REACH_NO_HOST)
			read_server(&w, i);
	for (size_t i = 0; i < s->d->member_count; i++)
		mark_if_apart(&w, i);
	s->out->is_healing = is_healing(s);
	if (!s->d->contact.is_lost && !s->out->is_healing)
		explain(&w);
	else if (s->d->contact.is_lost && s->d->contact.back_ms == 0)
		explain_lost_contact(s);
	string_map_free(w.answering);
	free(w.servers);
	free(w.machines);
}
