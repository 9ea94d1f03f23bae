/* Explains why running servers do not reach each other: by a partition, a link or a port. */
#include "analysis/reach/cause_private.h"

#include <stdlib.h>

#include "base/mem.h"
#include "model/store.h"
#include "model/server_timing.h"
#include "model/phase.h"

/* Reports that are still missing after this time are no longer waited for. */
#define PATIENCE_MS      20000
#define FIRST_CONNECT_MS 5000

/* Two hosts with a lost edge between them. Direction 0 leads from hosts[0] to hosts[1]. */
struct pair {
	size_t hosts[2];
	bool is_lost[2], has_pong[2];
	bool has_traffic; /* another connection between the two works */
	int64_t since_ms;
	UT_hash_handle hh;
};

struct network {
	struct cause_search *s;
	struct pair *pairs;
	size_t *parents;           /* a union-find forest of the hosts that reach each other */
	bool *subject, *others;    /* for each host */
	bool *has_own_fault;       /* for each member: a neighbour reaches what it has lost */
	int64_t first_ms, last_ms; /* when the first and the last pair was lost */
	bool has_old_report;
	struct root_cause cause;
	void (*read)(struct network *w, const struct reach_edge *e, size_t from, size_t to);
};

/* --- reading the edges ------------------------------------------------------------------------ */

static void dispatch(void *owner, const struct reach_edge *e)
{
	struct network *w = owner;
	size_t from = reach_host_index(&w->s->hosts, e->from),
	       to = reach_host_index(&w->s->hosts, e->to);

	if (from == to || from == REACH_NO_HOST)
		return;
	if (e->source == REACH_ACK) /* the replica has opened this connection */
		w->read(w, e, to, from);
	else
		w->read(w, e, from, to);
}

static void read_edges(struct network *w,
		       void (*read)(struct network *, const struct reach_edge *, size_t, size_t))
{
	w->read = read;
	for (size_t i = 0; i < w->s->d->member_count; i++)
		if (w->s->is_running[i])
			reach_edges_to(w->s->m, member_at(w->s->m, w->s->d, i), dispatch, w);
}

/* After REPLICAOF, INFO has no age for a link that has never been up. Returns 0 if unknown. A cluster
 * repoints its replicas by itself, and has its bus as evidence. */
static int64_t tries_since(const struct reach_edge *e)
{
	const struct node *replica = e->from;
	bool is_repointed = !replica->member && replica->info.master_link_down_s < 0 &&
			    replica->repointed_ms > replica->restarts.last_ms;

	return is_repointed ? replica->repointed_ms : e->since_ms;
}

/* True if the master shows no trace of a replica that has long tried to connect. */
static bool never_arrives(const struct reach_edge *e)
{
	const struct info_facts *master = &e->to->info;
	int64_t since_ms = tries_since(e);
	/* A master without a password answers each attempt with masterauth with a plain ERR. */
	bool may_reject = e->to->link.open && master->errors_err >= (e->at_ms - since_ms) / 2000;
	bool has_rejected = master->errors_noauth > 0 || master->errors_wrongpass > 0 ||
			    master->errors_noperm > 0 || master->rejected_connections > 0;
	bool has_arrived = e->from->info.sync_in_progress == 1 || e->from->sync.tries != 0 ||
			   e->from->lag_at_ms >= e->at_ms - REPL_RELINK_MS;

	if (e->source != REACH_UPSTREAM || may_reject || has_rejected || has_arrived)
		return false;
	return since_ms != 0 && e->at_ms - since_ms > REPL_RELINK_MS && node_says_master(e->to);
}

/* When a server restarts or resumes, the reports about it and by it change one at a time. */
static bool leads_to_stopped_server(const struct model *m, const struct reach_edge *e)
{
	enum reach_own own = reach_own_state(m, e->to);

	if (own == OWN_HUNG || e->to->link.woke || node_presence(e->to) == PRESENCE_UNASKED)
		return true;
	if (own == OWN_REFUSED && (!e->to->link.fell_silent || e->to->link.was_off) &&
	    node_lost_since(e->to) != 0)
		return true;
	return node_hangs(e->to) && (e->source == REACH_BUS || node_is_busy(m, e->to));
}

/* -sdown can arrive before the next listing, and before redoubt has reconnected. */
static bool is_withdrawn(const struct reach_edge *e)
{
	return e->source == REACH_SENTINEL && e->entry->flags & SFLAG_S_DOWN && !e->to->said_down &&
	       node_is_unresponsive(e->to);
}

static bool *own_fault_of(const struct network *w, const struct node *n)
{
	return &w->has_own_fault[deployment_member_place(w->s->d, n->id)];
}

struct neighbour_search {
	const struct network *w;
	const struct reach_edge *lost;
};

static void read_neighbour(void *owner, const struct reach_edge *e)
{
	const struct neighbour_search *search = owner;
	const struct reach_hosts *hosts = &search->w->s->hosts;
	const struct reach_edge *lost = search->lost;
	/* A replica reports whole seconds. */
	bool is_newer = e->since_ms > lost->since_ms + PROOF_MARGIN_MS + 1000;

	if (e->source == REACH_UPSTREAM && e->state == REACH_OK && is_newer &&
	    reach_host_index(hosts, e->from) == reach_host_index(hosts, lost->from))
		*own_fault_of(search->w, lost->from) = true;
}

/* A Sentinel's losses say nothing about its host, if a replica there reaches the same port. */
static void read_own_fault(struct network *w, const struct reach_edge *e, size_t from, size_t to)
{
	(void)from;
	(void)to;
	if (e->source == REACH_SENTINEL && e->state == REACH_LOST)
		reach_edges_to(w->s->m, e->to, read_neighbour, &(struct neighbour_search){w, e});
}

static bool is_lost(const struct network *w, const struct reach_edge *e)
{
	if (e->source == REACH_SENTINEL && *own_fault_of(w, e->from))
		return false;
	if (e->state == REACH_OK || reach_edge_is_excused(e) || is_withdrawn(e) ||
	    leads_to_stopped_server(w->s->m, e))
		return false;
	if (e->source == REACH_SENTINEL || e->source == REACH_BUS)
		return e->state == REACH_LOST;
	/* After a fault, TCP's backoff keeps a replication link silent for a long time. */
	if (e->source == REACH_ACK && w->s->d->cause_ended_ms != 0 &&
	    e->since_ms < w->s->d->cause_ended_ms)
		return false;
	/* A paused master is silent too, so both ends of a replication link must agree. */
	if (e->source == REACH_ACK)
		return e->state == REACH_LOST && node_answers(e->to) &&
		       e->to->info.master_last_io_s > 3;
	return e->state == REACH_BROKEN && w->s->d->kind != KIND_SENTINEL && never_arrives(e);
}

static struct pair *find_pair(const struct network *w, size_t a, size_t b)
{
	const size_t key[2] = {a < b ? a : b, a < b ? b : a};
	struct pair *p;

	/* NOLINTNEXTLINE(clang-analyzer-core.UndefinedBinaryOperatorResult): uthash reads bytes */
	HASH_FIND(hh, w->pairs, key, sizeof(key), p);
	return p;
}

static void read_loss(struct network *w, const struct reach_edge *e, size_t from, size_t to)
{
	uint16_t *ports = w->cause.ports;
	struct pair *p;

	if (!is_lost(w, e))
		return;
	p = find_pair(w, from, to);
	if (!p) {
		p = mem_alloc(sizeof(*p));
		p->hosts[from > to] = from;
		p->hosts[from < to] = to;
		HASH_ADD(hh, w->pairs, hosts, sizeof(p->hosts), p);
	}
	p->is_lost[from > to] = true;
	keep_earliest(&p->since_ms, e->since_ms);
	w->cause.is_bus &= e->source == REACH_BUS;
	w->cause.is_only_replication &= e->state == REACH_BROKEN;
	w->cause.has_more_ports |=
	    ports[0] != ports[1] && e->port != ports[0] && e->port != ports[1];
	ports[0] = ports[0] == 0 || e->port < ports[0] ? e->port : ports[0];
	ports[1] = e->port > ports[1] ? e->port : ports[1];
}

static size_t part_of(const struct network *w, size_t host)
{
	while (w->parents[host] != host)
		host = w->parents[host] = w->parents[w->parents[host]];
	return host;
}

static void read_reply(struct network *w, const struct reach_edge *e, size_t from, size_t to)
{
	struct pair *p = find_pair(w, from, to);
	bool is_ping = e->source == REACH_SENTINEL || e->source == REACH_BUS;
	/* Cluster nodes ping each other rarely, so they find the same fault at different times. */
	int64_t fault_ms = e->source == REACH_BUS && w->last_ms - w->first_ms < PATIENCE_MS / 2
			       ? w->first_ms
			       : w->last_ms;

	if (e->state != REACH_OK) {
		w->has_old_report |= e->state == REACH_WAITING &&
				     (!p || (e->source == REACH_BUS && !p->is_lost[from > to]));
	} else if (e->since_ms <= fault_ms + PROOF_MARGIN_MS + (is_ping ? 0 : 1000)) {
		w->has_old_report |=
		    is_ping && !(p && p->is_lost[from > to] && e->source == REACH_BUS);
	} else if (!p) {
		w->parents[part_of(w, from)] = part_of(w, to);
	} else if (e->source == REACH_BUS) {
		p->has_pong[from > to] = true;
	} else {
		p->has_traffic = true;
	}
}

static bool has_reported(const struct cause_search *s, const struct node *n)
{
	const struct sentinel_view *view;

	if (n->link.lost_ms != 0 || s->m->now_ms - n->joined_ms > FIRST_CONNECT_MS)
		return true;
	if (n->member && s->d->member_count <= BUS_REPORTS_MAX)
		return n->member->self_ms != 0;
	if (!n->is_sentinel || s->d->group_count == 0)
		return n->info_at_ms != 0;
	view = group_view_of(s->m, s->d->groups[0], n->id);
	return view && view->replicas_at_ms != 0 && view->peers_at_ms != 0;
}

static bool is_settled(const struct network *w)
{
	for (size_t i = 0; i < w->s->d->member_count; i++)
		if (!has_reported(w->s, member_at(w->s->m, w->s->d, i)))
			return false;
	return !w->has_old_report || (w->s->m->now_ms - w->last_ms > PATIENCE_MS &&
				      w->s->m->now_ms - w->s->d->complete_ms > FIRST_CONNECT_MS);
}

/* --- the shape of the fault ------------------------------------------------------------------- */

static bool is_mutual(const struct pair *p)
{
	return p->is_lost[0] && p->is_lost[1];
}

/* Gossip can hide a loss on the bus for a while, so one such pair alone proves no working link. */
static bool has_working_link(const struct network *w, const struct pair *p)
{
	return p->has_traffic ||
	       (!is_mutual(p) && p->has_pong[p->is_lost[0]] && HASH_COUNT(w->pairs) > 1);
}

/* Returns the host at one end of all pairs, if several others cannot reach it; or REACH_NO_HOST. */
static size_t common_host(const struct network *w)
{
	for (int end = 0; end < 2; end++) {
		size_t host = w->pairs->hosts[end], ends = 0, losses = 0;

		for (const struct pair *p = w->pairs; p; p = p->hh.next) {
			ends += p->hosts[0] == host || p->hosts[1] == host;
			losses += p->is_lost[p->hosts[0] == host];
		}
		if (ends == HASH_COUNT(w->pairs) && losses > 1)
			return host;
	}
	return REACH_NO_HOST;
}

static bool find_ports(struct network *w)
{
	bool all_work = true, any_traffic = false;
	size_t common = common_host(w);

	for (const struct pair *p = w->pairs; p; p = p->hh.next) {
		all_work &= has_working_link(w, p);
		any_traffic |= p->has_traffic;
	}
	if (!all_work && !(any_traffic && w->cause.is_bus))
		return false;
	for (const struct pair *p = w->pairs; p; p = p->hh.next)
		for (int way = 0; way < 2; way++) {
			if (p->hosts[way] == common)
				continue;
			w->others[p->hosts[way]] |= p->is_lost[way];
			w->subject[p->hosts[!way]] |= p->is_lost[way];
		}
	w->cause.kind = ROOT_PORT_BLOCKED;
	return true;
}

/* Weighs each part by its votes, and then by its servers. Returns the heaviest. */
static size_t main_part(const struct network *w, const bool *is_cut)
{
	const struct cause_search *s = w->s;
	size_t *weights = mem_alloc(s->hosts.count * sizeof(*weights)), best = 0;

	for (size_t i = 0; i < s->d->member_count; i++) {
		const struct node *n = member_at(s->m, s->d, i);

		if (s->is_running[i] && is_cut[part_of(w, s->hosts.of_member[i])])
			weights[part_of(w, s->hosts.of_member[i])] +=
			    n->is_sentinel || node_has_slots(n) ? MEMBERS_MAX : 1;
	}
	for (size_t i = 0; i < s->hosts.count; i++)
		if (i == 0 || weights[part_of(w, i)] > weights[best])
			best = part_of(w, i);
	free(weights);
	return best;
}

static bool find_sides(struct network *w)
{
	size_t count = w->s->hosts.count, cuts = 0, majority;
	bool *is_cut = mem_alloc(count), is_split = true;

	for (const struct pair *p = w->pairs; p; p = p->hh.next)
		if (p->has_traffic)
			w->parents[part_of(w, p->hosts[0])] = part_of(w, p->hosts[1]);
	for (const struct pair *p = w->pairs; p; p = p->hh.next) {
		if (p->has_traffic)
			continue;
		cuts++;
		is_split &= part_of(w, p->hosts[0]) != part_of(w, p->hosts[1]);
		is_cut[part_of(w, p->hosts[0])] = is_cut[part_of(w, p->hosts[1])] = true;
	}
	is_split &= cuts > 1;
	majority = main_part(w, is_cut);
	for (size_t i = 0; is_split && i < count; i++) {
		w->others[i] = part_of(w, i) == majority;
		w->subject[i] = !w->others[i] && is_cut[part_of(w, i)];
		w->cause.count += is_cut[i];
	}
	free(is_cut);
	w->cause.kind = ROOT_PARTITION;
	return is_split;
}

/* Names the host with the most blocked links, and their other ends. */
static void find_links(struct network *w)
{
	size_t *links = mem_alloc(w->s->hosts.count * sizeof(*links)), worst = 0;

	w->cause.kind = ROOT_LINK_BLOCKED;
	for (const struct pair *p = w->pairs; p; p = p->hh.next)
		for (int end = 0; end < 2 && !p->has_traffic; end++)
			links[p->hosts[end]] += 2 + (size_t)p->is_lost[!end];
	for (size_t i = 0; i < w->s->hosts.count; i++)
		worst = links[i] > links[worst] ? i : worst;
	w->subject[worst] = true;
	for (const struct pair *p = w->pairs; p; p = p->hh.next) {
		w->cause.count += !p->has_traffic;
		if (!p->has_traffic && (p->hosts[0] == worst || p->hosts[1] == worst))
			w->others[p->hosts[p->hosts[0] == worst]] = true;
	}
	free(links);
}

static void describe(struct network *w)
{
	struct root_cause *c = &w->cause;

	if (!find_ports(w) && !find_sides(w))
		find_links(w);
	c->since_ms = w->first_ms;
	c->subject = cause_side_of_hosts(w->s, w->subject);
	c->others = cause_side_of_hosts(w->s, w->others);
	if (c->kind == ROOT_PARTITION && c->subject.count == 1)
		c->kind = ROOT_HOST_ISOLATED;
	else if (c->kind == ROOT_PARTITION && c->subject.zone_count == 1)
		c->kind = ROOT_ZONE_ISOLATED;
	c->is_one_way = true;
	for (const struct pair *p = w->pairs; p; p = p->hh.next)
		c->is_one_way &= !is_mutual(p);
	if (c->kind != ROOT_PORT_BLOCKED && (c->is_one_way || c->count > 2))
		c->alternatives = ROOT_BIT(ROOT_PORT_BLOCKED);
}

static bool accepts_writes(const struct node *n)
{
	int64_t needed = server_config_of(n, CONFIG_MIN_REPLICAS, NULL);

	return node_says_master(n) && !n->member && n->copy.paused_ms == 0 &&
	       (n->info.good_replicas == FACT_UNKNOWN ||
		(needed > 0 && n->info.good_replicas >= needed));
}

static void publish(const struct network *w)
{
	struct cause_search *s = w->s;
	struct root_cause *c = cause_obtain(s, w->cause.kind);

	*c = w->cause;
	for (size_t i = 0; i < s->d->member_count; i++) {
		size_t host = s->hosts.of_member[i];

		if (!s->is_running[i] || s->out->members[i].kind != ROOT_NONE ||
		    !(w->subject[host] || (c->kind == ROOT_LINK_BLOCKED && w->others[host])))
			continue;
		cause_add_member(s, c, i);
		c->accepts_writes |=
		    c->kind < ROOT_LINK_BLOCKED && accepts_writes(member_at(s->m, s->d, i));
	}
}

static void explain(struct network *w)
{
	for (size_t i = 0; i < w->s->hosts.count; i++)
		w->parents[i] = i;
	w->last_ms = w->pairs->since_ms;
	for (const struct pair *p = w->pairs; p; p = p->hh.next) {
		keep_earliest(&w->first_ms, p->since_ms);
		w->last_ms = p->since_ms > w->last_ms ? p->since_ms : w->last_ms;
	}
	read_edges(w, read_reply);
	describe(w);
	if (!is_settled(w) && !cause_is_logged(w->s, &w->cause))
		w->s->out->is_pending = true;
	else if (!cause_is_aftermath(w->s, w->cause.kind, w->first_ms))
		publish(w);
}

void cause_find_network(struct cause_search *s)
{
	struct network w = {.s = s,
			    .parents = mem_alloc(s->hosts.count * sizeof(*w.parents)),
			    .subject = mem_alloc(s->hosts.count),
			    .others = mem_alloc(s->hosts.count),
			    .has_own_fault = mem_alloc(s->d->member_count + 1),
			    .cause = {.is_bus = true, .is_only_replication = true}};
	struct pair *p;

	read_edges(&w, read_own_fault);
	read_edges(&w, read_loss);
	if (w.pairs)
		explain(&w);
	p = w.pairs;
	HASH_CLEAR(hh, w.pairs);
	while (p) {
		struct pair *next = p->hh.next;

		free(p);
		p = next;
	}
	free(w.parents);
	free(w.subject);
	free(w.others);
	free(w.has_own_fault);
}
