/* Who is who: a Sentinel under several addresses is one, and who answers at a member's address need not
 * be that member. */
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "model/store.h"
#include "model/known_server.h"
#include "model/route.h"
#include "model/sentinel/sides.h"

/* Out of reach for so long a process may be back: until then one that has its id is another one. */
#define MAY_COME_BACK_MS 60000

bool model_same_node(const struct model *m, uint32_t deployment_id, const struct endpoint *a,
		     const struct endpoint *b)
{
	if (endpoint_equal(a, b))
		return true;
	const struct node *n = model_find_node(m, deployment_id, a);
	return n != NULL && n == model_find_node(m, deployment_id, b);
}

const struct endpoint *model_known_as(const struct model *m, uint32_t deployment_id, const struct endpoint *addr)
{
	const struct node *n = model_find_node(m, deployment_id, addr);
	return n != NULL ? &n->addr : addr;
}

bool node_is_at(const struct model *m, const struct node *n, const struct endpoint *addr)
{
	return endpoint_equal(&n->addr, addr) || model_find_node(m, n->deployment_id, addr) == n;
}

const struct node *group_named(const struct model *m, const struct group *g, const struct sentinel_view *v)
{
	if (endpoint_is_set(&v->facts.addr))
		return model_find_node(m, g->deployment_id, &v->facts.addr);
	/* Who has no address for it says nothing against those who have one. */
	const struct node *master = model_node(m, g->master_id);
	return master != NULL && !endpoint_is_set(&master->addr) ? master : NULL;
}

/* Sentinels that know the address go before those that do not, so in the second case none does. Once one
 * does, it is that server, and no other one came. */
void group_claim_master(struct model *m, const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	struct node *master = node_get(m, g->master_id), *named;
	if (!endpoint_is_set(&best->facts.addr)) {
		named = node_obtain_unplaced(m, g->deployment_id, g->id, &best->facts);
		if (named != master)
			deployment_get(m, g->deployment_id)->regroup = true;
		return;
	}
	named = node_by_addr(m, &best->facts.addr);
	if (master != NULL && !endpoint_is_set(&master->addr) && named != NULL)
		node_merge(m, named, master);
}

struct node *group_master_by(struct model *m, const struct group *g, const struct sentinel_view *v)
{
	if (endpoint_is_set(&v->facts.addr))
		return node_by_addr(m, &v->facts.addr);
	return node_obtain_unplaced(m, g->deployment_id, g->id, &v->facts);
}

/* --- host names in a cluster ----------------------------------------------------------------------- */

static struct endpoint announced(const char *hostname, uint16_t port)
{
	struct endpoint ep;
	endpoint_set(&ep, hostname, strlen(hostname), port);
	return ep;
}

struct node *node_by_line(const struct model *m, const struct cluster_node_line *line)
{
	const struct endpoint name = announced(line->hostname, line->addr.port);
	struct node *n = node_by_addr(m, &line->addr), *named = node_by_addr(m, &name);
	/* A target that was written by its name, and has not said who it is. */
	return named != NULL && (n == NULL || named->cluster_id[0] == '\0') ? named : n;
}

/* Others may still tell the name of before; its own line goes before theirs. */
void member_take_hostname(struct model *m, struct node *n, const struct cluster_node_line *line)
{
	struct cluster_member *cm = n->member;
	const struct endpoint before = announced(cm->hostname, n->addr.port),
			      now = announced(line->hostname, n->addr.port);
	char text[ENDPOINT_TEXT_BYTES];
	if (strcmp(cm->hostname, line->hostname) != 0 &&
	    (line->flags & CFLAG_MYSELF || (line->hostname[0] != '\0' && n->link.state != LINK_UP) ||
	     cm->hostname[0] == '\0')) {
		if (!endpoint_equal(&before, &n->addr) && !endpoint_equal(&before, &n->dial))
			node_drop_key(m, n, "", endpoint_format(&before, text));
		snprintf(cm->hostname, sizeof(cm->hostname), "%s", line->hostname);
		m->changed |= TOPIC_NODES;
	}
	/* Whoever else goes by it was there before. */
	if (strcmp(cm->hostname, line->hostname) == 0 && endpoint_is_set(&now) && node_by_addr(m, &now) == NULL)
		node_add_key(m, n, "", endpoint_format(&now, text));
}

/* --- cluster nodes that come back elsewhere ---------------------------------------------------------- */

/* By the process that answers now. Its INFO says when it was started, to within a second, and may come later. */
static bool has_said_its_id(const struct node *n)
{
	if (!node_answers(n) || n->info.uptime_s < 0 || n->member == NULL)
		return true;
	return n->member->self_ms >= n->link.since_ms ||
	       n->member->self_ms > n->info_at_ms - n->info.uptime_s * 1000 + 1000;
}

/* Which server is there is asked anew. */
static void take_place(struct model *m, struct node *n, const struct node *from)
{
	char text[ENDPOINT_TEXT_BYTES];
	n->addr = from->addr;
	n->dial = from->dial;
	n->is_target = from->is_target;
	memcpy(n->host_addrs, from->host_addrs, sizeof(n->host_addrs));
	memcpy(n->announced_addrs, from->announced_addrs, sizeof(n->announced_addrs));
	node_add_key(m, n, "", endpoint_format(&n->addr, text));
	if (endpoint_is_set(&n->dial))
		node_add_key(m, n, "", endpoint_format(&n->dial, text));
	route_forget_identity(m, n);
	n->link.state = LINK_CONNECTING;
	n->link.since_ms = m->now_ms;
	n->link.lost_ms = 0;
}

void members_exchange(struct model *m, struct node *n, struct node *other)
{
	const struct node before = *n;
	char was[ENDPOINT_TEXT_BYTES];
	if (n->deployment_id != other->deployment_id || has_said_its_id(n) ||
	    (other->link.state == LINK_UP && has_said_its_id(other)))
		return;
	endpoint_format(&other->addr, was);
	take_place(m, n, other);
	take_place(m, other, &before);
	model_node_event_by(m, EVENT_ADDRESS_CHANGED, other, was, model_heard(m));
	deployment_get(m, n->deployment_id)->regroup = true;
	m->changed |= TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH;
}

/* One that went a moment ago may be back, and is another still. */
bool members_are_clones(const struct model *m, const struct node *known, const struct node *n)
{
	if (!text_conflicts(known->run_id, n->run_id) || !node_answers(n))
		return false;
	if (known->link.state == LINK_UP)
		return node_answers(known);
	return strcmp(known->cluster_id, n->cluster_id) == 0 &&
	       m->now_ms - known->link.last_reply_ms < MAY_COME_BACK_MS;
}

/* --- host names of servers without INFO -------------------------------------------------------------- */

/* A server that answers INFO is known by its run id. One that refuses it, as during a script, is not. */
static bool is_unidentified(const struct model *m, const struct node *n)
{
	if (n == NULL || n->run_id[0] != '\0' || !endpoint_is_set(&n->addr))
		return false;
	return n->link.state != LINK_UP || (m->rules >= RULES_1_8 && node_refusal(n, ASK_INFO) != NULL);
}

/* A name of several servers is none of theirs: of each family only one address counts. */
static bool is_one_server(const char *addrs)
{
	size_t count[2] = { 0, 0 };
	for (const char *at = addrs; *at != '\0'; at += strcspn(at, " "), at += *at == ' ')
		count[memchr(at, ':', strcspn(at, " ")) != NULL]++;
	return count[0] <= 1 && count[1] <= 1;
}

void apply_resolved(struct model *m, const struct observation *obs, struct node *n)
{
	struct endpoint ep;
	char text[ENDPOINT_TEXT_BYTES];
	if (!is_one_server(obs->u.addrs))
		return;
	/* Nobody announces a standalone server without links, so only its name shows that it has moved. */
	if (deployment_get(m, n->deployment_id)->kind == KIND_REPLICATION &&
	    strcmp(n->host_addrs, n->addr.host) == 0 && endpoint_set(&ep, obs->u.addrs, strlen(obs->u.addrs), n->addr.port) &&
	    endpoint_is_numeric(&ep) && node_by_addr(m, &ep) == NULL) {
		n->addr = ep;
		node_add_key(m, n, "", endpoint_format(&ep, text));
	}
	text_format(n->host_addrs, sizeof(n->host_addrs), "%s", obs->u.addrs);
	if (!is_unidentified(m, n))
		return;
	for (const char *at = obs->u.addrs; *at != '\0'; at += *at == ' ') {
		size_t len = strcspn(at, " ");
		if (endpoint_set(&ep, at, len, node_dial(n)->port))
			node_add_key(m, n, RESOLVED, endpoint_format(&ep, text));
		at += len;
	}
}

void apply_announced_addrs(struct model *m, const struct observation *obs, struct node *n)
{
	text_format(n->announced_addrs, sizeof(n->announced_addrs), "%s", is_one_server(obs->u.addrs) ? obs->u.addrs : "");
	m->changed |= TOPIC_NODES;
}

/* Whom its keys lead to by address. */
static struct node *twin_by_name(const struct model *m, const struct node *n)
{
	for (const struct node_key *key = n->keys; key != NULL; key = key->next) {
		const char *at = strstr(key->text, "/" RESOLVED);
		struct node *twin = at != NULL ? node_by_key(m, "", at + 1 + strlen(RESOLVED)) : NULL;
		if (twin != n && is_unidentified(m, twin))
			return twin;
	}
	return NULL;
}

/* True for a target that was given by a name, and that neither has replied nor is listed by that name. */
static bool is_unmatched_name(const struct model *m, const struct node *n)
{
	return n->is_target && n->host_addrs[0] != '\0' && !endpoint_is_set(&n->dial) && node_connect_fails(n) &&
	       n->link.last_reply_ms == 0 && !n->is_sentinel && n->member == NULL && n->lag_at_ms == 0 &&
	       n->monitored_ms == 0 && node_named_by(m, n) == NULL;
}

static bool resolve_alike(const struct model *m, const struct node *a, const struct node *b)
{
	return a != b && a->addr.port == b->addr.port && strcmp(a->host_addrs, b->host_addrs) == 0 &&
	       deployment_get(m, a->deployment_id)->profile == deployment_get(m, b->deployment_id)->profile;
}

/* A proxy that routes by the TLS name gives several servers one address, so a third name rules both out. */
static struct node *only_other_name(const struct model *m, const struct node *n)
{
	const struct node *found = NULL;
	FOR_EACH_MODEL_NODE(other, m) {
		if (!resolve_alike(m, n, other))
			continue;
		if (found != NULL)
			return NULL;
		found = other;
	}
	return found != NULL ? node_get(m, found->id) : NULL;
}

/* Merges a target into the member whose announced name has the same addresses. n is either one. */
static bool join_by_names(struct model *m, struct node *n)
{
	struct node *other = n->host_addrs[0] != '\0' ? only_other_name(m, n) : NULL;
	if (other == NULL)
		return false;
	struct node *target = n->is_target ? n : other, *member = n->is_target ? other : n;
	if (member->is_target || node_replies(member) || !is_unmatched_name(m, target))
		return false;
	const struct node listed = *member;
	n = node_merge(m, member, target);
	memcpy(n->announced_addrs, n->host_addrs, sizeof(n->announced_addrs));
	n->said_down = listed.said_down;
	n->said_down_ms = listed.said_down_ms;
	n->said_down_by = listed.said_down_by;
	n->monitored_ms = listed.monitored_ms;
	return true;
}

void node_join_twin(struct model *m, struct node *n)
{
	char text[ENDPOINT_TEXT_BYTES];
	if (m->rules >= RULES_2_1 && join_by_names(m, n))
		return;
	if (!is_unidentified(m, n))
		return;
	struct node *twin = node_by_key(m, RESOLVED, endpoint_format(&n->addr, text));
	if (twin == n || !is_unidentified(m, twin))
		twin = twin_by_name(m, n);
	if (twin != NULL && twin != n && (twin->deployment_id == n->deployment_id || twin->is_target || n->is_target))
		node_merge(m, n, twin);
}

/* --- Sentinels ------------------------------------------------------------------------------------- */

/* A peer's clock and a tick of ours: nearer moments are one. */
#define HELLO_SLACK_MS 1000

static int64_t hello_ms(int64_t at_ms, int64_t age_ms)
{
	return age_ms == FACT_UNKNOWN || age_ms < 0 ? 0 : at_ms - age_ms;
}

/* When a peer last heard it say the address that it goes by; 0: nobody lists it there. */
static int64_t heard_ms(const struct model *m, const struct node *n)
{
	const struct deployment *d = deployment_get(m, n->deployment_id);
	int64_t latest = 0;
	for (size_t i = 0; d != NULL && i < d->group_count; i++) {
		const struct group *g = d->groups[i];
		for (size_t k = 0; k < g->view_count; k++) {
			const struct sentinel_view *v = &g->views[k];
			const struct member_view *listed = member_view_find(v->peers, v->peer_count, n->id);
			if (listed == NULL || listed->facts.addr_digest != listed_digest(&n->addr))
				continue;
			int64_t heard = hello_ms(listed->at_ms, listed->facts.last_hello_message_ms);
			latest = heard > latest ? heard : latest;
			/* Listed without an age is listed all the same. */
			latest = latest > 0 ? latest : 1;
		}
	}
	return latest;
}

/* The address by which it goes: the one that it announces, which its peers heard last. What answers is
 * left alone, but for a target that was written otherwise than it is announced. */
static void take_listed_addr(struct model *m, struct node *n, const struct sentinel_instance *f)
{
	bool up = n->link.state == LINK_UP;
	if (endpoint_equal(&n->addr, &f->addr) || (up && !n->is_target))
		return;
	if (m->rules >= RULES_1_6 && (f->flags & SFLAG_S_DOWN) && route_is_former(n, &f->addr))
		return;
	int64_t heard = endpoint_is_set(&n->addr) ? heard_ms(m, n) : 0;
	if (heard != 0 && (up || hello_ms(m->now_ms, f->last_hello_message_ms) <= heard + HELLO_SLACK_MS))
		return;
	if (n->is_target && !endpoint_is_set(&n->dial))
		n->dial = n->addr;
	n->addr = f->addr;
	m->changed |= TOPIC_NODES | TOPIC_TOPOLOGY;
}

void sentinel_leave_address(struct model *m, const struct group *g, const struct sentinel_view *v)
{
	struct node *n = node_get(m, v->sentinel_id);
	char text[ENDPOINT_TEXT_BYTES];
	if (!group_view_answers(m, v) || !n->is_target || !endpoint_is_set(&n->dial) ||
	    !side_has_left_address(m, g, v, &n->addr))
		return;
	node_add_key(m, n, FORMER, endpoint_format(&n->addr, text));
	n->addr = n->dial;
	n->dial = (struct endpoint){ 0 };
	m->changed |= TOPIC_NODES | TOPIC_TOPOLOGY;
}

/* Peers list one address for an id that two announce, now this one and now that: of a link that broke
 * just now their lists alone do not tell. */
static bool lives(const struct model *m, const struct node *n)
{
	return n->link.state == LINK_UP || heard_ms(m, n) != 0 ||
	       (n->link.last_reply_ms != 0 && m->now_ms - n->link.last_reply_ms < MAY_COME_BACK_MS);
}

/* Peers list a dead Sentinel for ever, so only the order of events shows that it has moved. */
static bool is_successor(const struct node *n, const struct node *old)
{
	return old->said_down && !node_replies(old) && node_may_have_started_since(n, old->link.last_reply_ms);
}

/* Two processes that have answered, with one id: a configuration was copied. They stay two. */
static bool are_two_processes(const struct model *m, const struct node *a, const struct node *b)
{
	if (m->rules >= RULES_1_6 && (is_successor(a, b) || is_successor(b, a)))
		return false;
	return text_conflicts(a->run_id, b->run_id) && lives(m, a) && lives(m, b);
}

/* True if n may have a copy of the id that `other` has, or sees at work. A merge would hide one of the two. */
static bool may_be_copy(const struct model *m, const struct node *n, const struct node *other)
{
	if (m->rules < RULES_1_6)
		return false;
	bool awaits_masters = node_answers(n) && n->masters_at_ms == 0 && n->refusal_count == 0;
	if (awaits_masters && !sentinel_has_side(m, n))
		return sentinel_has_side(m, other) && other->link.state != LINK_FAILED;
	return sentinels_monitor_different_servers(m, n, other);
}

struct node *sentinel_by_id(const struct model *m, uint32_t deployment_id, const char *id)
{
	if (id[0] == '\0')
		return NULL;
	struct node *indexed = node_by_key(m, "sentinel:", id);
	if (m->rules < RULES_1_7 || (indexed != NULL && indexed->deployment_id == deployment_id))
		return indexed;
	FOR_EACH_NODE(n, m, deployment_id)
		if (strcmp(n->sentinel_id, id) == 0)
			return node_get(m, n->id);
	return NULL;
}

/* Deployments from one image have the same ids. The index keeps that of the first. */
static void index_id(struct model *m, struct node *n)
{
	const struct node *indexed = node_by_key(m, "sentinel:", n->sentinel_id);
	if (m->rules < RULES_1_7 || indexed == NULL || indexed->deployment_id == n->deployment_id)
		node_add_key(m, n, "sentinel:", n->sentinel_id);
}

/* Returns the Sentinel with that id in the deployment of n, or NULL. In 1.6, an id joined two deployments. */
static struct node *find_namesake(struct model *m, const struct node *n, const char *id)
{
	struct node *same = sentinel_by_id(m, n->deployment_id, id);
	if (same != NULL && m->rules == RULES_1_6)
		deployment_merge(m, same->deployment_id, n->deployment_id);
	return same;
}

static struct node *obtain_listed(struct model *m, uint32_t deployment_id,
				  const struct sentinel_instance *f)
{
	struct node *n = node_obtain(m, deployment_id, &f->addr, true);
	if (n == NULL || f->run_id[0] == '\0')
		return n;
	if (n->sentinel_id[0] == '\0')
		snprintf(n->sentinel_id, sizeof(n->sentinel_id), "%s", f->run_id);
	if (strcmp(n->sentinel_id, f->run_id) == 0)
		index_id(m, n);
	return n;
}

/* Without an address its id is all that there is of it. */
static struct node *obtain_unplaced(struct model *m, uint32_t deployment_id, const struct sentinel_instance *f)
{
	struct node *n = sentinel_by_id(m, deployment_id, f->run_id);
	if (n == NULL || n->deployment_id != deployment_id)
		n = node_obtain_unplaced(m, deployment_id, 0, f);
	if (n == NULL)
		return NULL;
	n->claimed_ms = m->now_ms;
	if (n->sentinel_id[0] == '\0' && f->run_id[0] != '\0') {
		snprintf(n->sentinel_id, sizeof(n->sentinel_id), "%s", f->run_id);
		index_id(m, n);
	}
	return n;
}

struct node *sentinel_obtain(struct model *m, const struct node *lister, const struct sentinel_instance *f)
{
	struct node *same = find_namesake(m, lister, f->run_id);
	uint32_t deployment_id = lister->deployment_id;
	if (!endpoint_is_set(&f->addr))
		return obtain_unplaced(m, deployment_id, f);
	struct node *there = node_by_addr(m, &f->addr);
	char addr[ENDPOINT_TEXT_BYTES];
	if (same == NULL || same->deployment_id != deployment_id)
		return obtain_listed(m, deployment_id, f);
	if (same == there) {
		/* It went to an address of before, or its first word from a new one came too early. */
		take_listed_addr(m, same, f);
		return obtain_listed(m, deployment_id, f);
	}
	/* Another one lives there by now, by its own word or by that of all: the list is old. */
	if (there != NULL && text_conflicts(there->sentinel_id, f->run_id))
		return same;
	if (there != NULL && are_two_processes(m, there, same))
		return obtain_listed(m, deployment_id, f);
	if (!(f->flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED)) && may_be_copy(m, same, lister))
		return obtain_listed(m, deployment_id, f);
	if (there != NULL)
		same = route_merge_nodes(m, same, there);
	else
		node_add_key(m, same, "", endpoint_format(&f->addr, addr));
	same->claimed_ms = m->now_ms;
	take_listed_addr(m, same, f);
	return same;
}

static bool is_same_sentinel(const struct model *m, const struct node *n, const struct node *other)
{
	return !are_two_processes(m, other, n) && !may_be_copy(m, n, other);
}

void sentinel_match_id(struct model *m, struct node *n)
{
	if (m->rules < RULES_1_6 || n->sentinel_id[0] == '\0')
		return;
	FOR_EACH_NODE(other, m, n->deployment_id)
		if (other != n && strcmp(other->sentinel_id, n->sentinel_id) == 0 && is_same_sentinel(m, n, other)) {
			route_merge_nodes(m, node_get(m, other->id), n);
			return;
		}
}

void apply_myid(struct model *m, const struct observation *obs, struct node *n)
{
	struct node *same = find_namesake(m, n, obs->u.myid);
	if (same == n && strcmp(n->sentinel_id, obs->u.myid) == 0)
		return;
	if (n->sentinel_id[0] != '\0' && strcmp(n->sentinel_id, obs->u.myid) != 0)
		node_drop_key(m, n, "sentinel:", n->sentinel_id);
	snprintf(n->sentinel_id, sizeof(n->sentinel_id), "%s", obs->u.myid);
	m->changed |= TOPIC_TOPOLOGY;
	if (same != NULL && same != n && !is_same_sentinel(m, n, same))
		return;
	if (same != NULL && same != n)
		n = route_merge_nodes(m, same, n);
	index_id(m, n);
}

/* --- an address that leads to another member ------------------------------------------------------- */

struct listing {
	bool here, here_as_seen;
	bool is_elsewhere; /* listed with the run id that answers */
	struct node *elsewhere;
};

/* True if it has the run id that answers, at another address. */
static bool look(const char *listed_id, bool is_here, const char *run_id, struct listing *out)
{
	bool is_seen = strcmp(listed_id, run_id) == 0;
	if (listed_id[0] == '\0')
		return false;
	out->here |= is_here;
	out->here_as_seen |= is_here && is_seen;
	out->is_elsewhere |= !is_here && is_seen;
	return !is_here && is_seen;
}

static void look_at_master(const struct model *m, const struct sentinel_view *v, const struct node *n,
			   const char *run_id, struct listing *out)
{
	if (look(v->facts.run_id, endpoint_equal(&v->facts.addr, &n->addr), run_id, out))
		out->elsewhere = node_by_addr(m, &v->facts.addr);
}

static void look_at_replica(const struct model *m, const struct member_view *v, const struct node *n,
			    const char *run_id, struct listing *out)
{
	if (look(v->facts.run_id, v->facts.addr_digest == listed_digest(&n->addr), run_id, out))
		out->elsewhere = v->facts.addr_digest != 0 ? node_get(m, v->node_id) : NULL;
}

/* In its own group: who it is has to be known of each, so never through the whole deployment. */
static void look_at(const struct model *m, const struct node *listed, const struct node *n,
		    const char *run_id, struct listing *out)
{
	const struct group *g = model_group(m, listed->group_id);
	for (size_t k = 0; g != NULL && k < g->view_count; k++) {
		const struct sentinel_view *v = &g->views[k];
		const struct member_view *replica = member_view_find(v->replicas, v->replica_count, listed->id);
		look_at_master(m, v, n, run_id, out);
		if (replica != NULL)
			look_at_replica(m, replica, n, run_id, out);
	}
}

static void look_everywhere(const struct model *m, const struct deployment *d, const struct node *n,
			    const char *run_id, struct listing *out)
{
	for (size_t i = 0; d != NULL && i < d->group_count; i++) {
		const struct group *g = d->groups[i];
		for (size_t k = 0; k < g->view_count; k++) {
			look_at_master(m, &g->views[k], n, run_id, out);
			for (size_t r = 0; r < g->views[k].replica_count; r++)
				look_at_replica(m, &g->views[k].replicas[r], n, run_id, out);
		}
	}
}

/* Sentinels list each server with its run id. Through all of them goes only what is listed as another
 * one, and once: who was found is looked at first, and none found means that it restarted. */
static struct node *listed_elsewhere(const struct model *m, const struct node *n, const char *run_id,
				     const struct node *same)
{
	const struct node *last = node_get(m, n->leads_to);
	struct listing found = { .here = false };
	look_at(m, n, n, run_id, &found);
	if (!found.here || found.here_as_seen)
		return NULL;
	if (!found.is_elsewhere && same != NULL)
		look_at(m, same, n, run_id, &found);
	if (!found.is_elsewhere && last != NULL)
		look_at(m, last, n, run_id, &found);
	if (!found.is_elsewhere)
		look_everywhere(m, deployment_get(m, n->deployment_id), n, run_id, &found);
	return found.here_as_seen ? NULL : found.elsewhere;
}

/* Whose address was changed while it ran is listed by its new one only, and is no second member. */
static bool is_listed_now(const struct node *master, const struct node *n)
{
	for (size_t i = 0; i < master->info.replica_count; i++)
		if (endpoint_equal(&master->info.replicas[i].addr, &n->addr))
			return true;
	return false;
}

/* By one process, which cannot be both: a master does not list itself as its replica, nor one replica
 * twice, and nobody has two ids in a cluster or among Sentinels. */
static bool are_two_members(const struct model *m, const struct node *n, const struct node *same)
{
	const struct node *by = node_get(m, n->listed_by);
	if (by != NULL && (by == same || (by == node_get(m, same->listed_by) && is_listed_now(by, same))))
		return true;
	if (n->member != NULL && (n->member->flags & (CFLAG_FAIL | CFLAG_PFAIL | CFLAG_NOADDR)))
		return false;
	return text_conflicts(n->cluster_id, same->cluster_id) || text_conflicts(n->sentinel_id, same->sentinel_id);
}

struct node *node_leads_to(const struct model *m, const struct node *n, const char *run_id)
{
	/* A known process that answers as before, or one that only moved. */
	if (run_id[0] == '\0' || n->run_id[0] != '\0')
		return NULL;
	struct node *same = node_by_key(m, "run:", run_id), *other;
	other = listed_elsewhere(m, n, run_id, same != n ? same : NULL);
	if (other != NULL && other != n)
		return other;
	return same != NULL && same != n && are_two_members(m, n, same) ? same : NULL;
}
