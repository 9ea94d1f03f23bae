/* CLUSTER NODES and CLUSTER INFO. Every value is one node's opinion: slots are believed by config
 * epoch, and an owner's own word goes before what others say of it; fail flags are kept as claims
 * of those who make them. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "analysis/cluster/bus.h"
#include "model/cluster/cluster_store.h"
#include "model/cluster/bus_reports.h"
#include "model/address.h"
#include "model/cluster/masterless.h"
#include "model/cluster/nodes_digest.h"
#include "model/cluster/reset.h"
#include "model/change.h"
#include "model/route.h"

/* A record of a failover may be opened this much later than the first node named the new master. */
#define CLAIM_NEWS_MS 60000
#define DEAD_ID_KEPT_MS 60000
#define ACK_AGE_S 2
#define START_SLACK_MS 2000 /* uptimes are in whole seconds */

/* --- claims on slots --------------------------------------------------------------------------- */

static bool echoes_already(const struct cluster_member *cm, uint32_t by)
{
	for (size_t i = 0; i < cm->echo_count; i++)
		if (cm->echoes[i].by == by)
			return true;
	return false;
}

static void forget_echoes(struct cluster_member *cm)
{
	free(cm->echoes);
	cm->echoes = NULL;
	cm->echo_count = 0;
	cm->claim_ms = 0;
}

/* Who says that a master took slots over, from the first word of it on: a record of that is opened only
 * when the new master itself says master. In a settled cluster no claim is new, and nothing is kept. */
static void note_claim(struct model *m, struct cluster_member *cm, const struct node *by,
		       const struct cluster_node_line *line, bool is_new)
{
	bool names = line->flags & CFLAG_MASTER && line->slot_count > 0;
	if (is_new || (cm->claim_ms != 0 && m->now_ms - cm->claim_ms > CLAIM_NEWS_MS))
		forget_echoes(cm);
	if (is_new && names)
		cm->claim_ms = m->now_ms;
	if (cm->claim_ms == 0 || !names || line->flags & CFLAG_MYSELF ||
	    line->config_epoch != cm->config_epoch || cm->echo_count == FAILOVER_OBSERVERS_MAX ||
	    echoes_already(cm, by->id))
		return;
	cm->echoes = mem_realloc(cm->echoes, (cm->echo_count + 1) * sizeof(*cm->echoes));
	cm->echoes[cm->echo_count++] = (struct claim_echo){ by->id, m->now_ms };
}

/* --- open slots -------------------------------------------------------------------------------- */

static int by_slot(const void *a, const void *b)
{
	return (int)((const struct open_slot *)a)->slot - (int)((const struct open_slot *)b)->slot;
}

/* A node's own word on a slot; NULL: it is not open there. Servers list them in order. */
static struct open_slot *find_open(const struct cluster_member *cm, uint16_t slot, bool importing,
				   const char *peer)
{
	const struct open_slot key = {.slot = slot};
	struct open_slot *o =
	    cm->open_count > 0 ? bsearch(&key, cm->open, cm->open_count, sizeof(*cm->open), by_slot)
			       : NULL;

	return o && o->importing == importing && strcmp(o->peer, peer) == 0 ? o : NULL;
}

/* The two are asked one after the other, while slots open and close: it is half-open when it was
 * open before and after the other one said that it is not. redis-cli opens the target first. */
static void judge_open(struct model *m, struct node *n, struct open_slot *o)
{
	struct node *peer = member_by_id(m, o->peer);
	struct open_slot *other =
	    peer ? find_open(peer->member, o->slot, !o->importing, n->cluster_id) : NULL;

	o->peer_id = peer ? peer->id : 0;
	o->half = false;
	if (other) {
		other->half = false;
	} else if (!peer || (peer->link.state == LINK_UP && o->since_ms != m->now_ms &&
			     peer->member->self_ms > o->since_ms)) {
		o->half = true;
	} else {
		n->member->wanted_ms = peer->member->wanted_ms = m->now_ms + 1;
	}
}

static void open_slots_take(struct model *m, struct node *n, const struct cluster_node_line *line)
{
	struct cluster_member *cm = n->member;
	/* Valkey 8 and later tell replicas too, which neither give slots nor take them. */
	size_t count = line->flags & CFLAG_SLAVE ? 0 : line->open_count;
	struct open_slot *open = mem_alloc((count + 1) * sizeof(*open));

	if (count > 0)
		memcpy(open, line->open, count * sizeof(*open));
	for (size_t i = 0; i < count; i++) {
		const struct open_slot *old =
		    find_open(cm, open[i].slot, open[i].importing, open[i].peer);

		if (old)
			open[i] = *old;
		else
			open[i].since_ms = m->now_ms;
		judge_open(m, n, &open[i]);
		if (!old || old->half != open[i].half)
			m->changed |= TOPIC_TOPOLOGY | TOPIC_HEALTH;
	}
	if (cm->open_count != count)
		m->changed |= TOPIC_TOPOLOGY | TOPIC_HEALTH;
	free(cm->open);
	cm->open = open;
	cm->open_count = count;
}

/* --- members ----------------------------------------------------------------------------------- */

static struct node *line_node(struct model *m, struct node *observer,
			      const struct cluster_node_line *line)
{
	bool self = line->flags & CFLAG_MYSELF;
	struct node *by_id = node_by_key(m, "cluster:", line->id);
	/* The address belongs to a node with another id by now. */
	if (by_id != NULL && strcmp(by_id->cluster_id, line->id) != 0)
		by_id = NULL;
	if (self && by_id != NULL && by_id != observer && !members_are_clones(m, by_id, observer))
		return by_id->link.last_reply_ms == 0 ? route_merge_nodes(m, by_id, observer) : node_merge(m, by_id, observer);
	if (self)
		return observer;
	/* An address without a node id yet is the same node if the id has none. */
	struct node *by_addr = node_by_line(m, line);
	if (by_id == NULL)
		return by_addr != NULL && by_addr->cluster_id[0] == '\0' ? by_addr : NULL;
	if (by_addr != NULL && by_addr != by_id && by_addr->cluster_id[0] == '\0')
		return node_merge(m, by_id, by_addr);
	return by_id;
}

/* --- events ------------------------------------------------------------------------------------- */

static void tell_address(struct model *m, const struct node *n, const struct endpoint *old)
{
	char text[ENDPOINT_TEXT_BYTES];

	if (n->member && n->member->at_ms != 0)
		model_node_event_by(m, EVENT_ADDRESS_CHANGED, n, endpoint_format(old, text),
				    model_heard(m));
}

/* Within its shard that is part of a failover, which has events of its own. */
static void tell_master(struct model *m, const struct node *n, const char *master_id)
{
	const struct node *old = member_by_id(m, n->member->master_id), *new = member_by_id(m, master_id);
	char a[ENDPOINT_TEXT_BYTES], b[ENDPOINT_TEXT_BYTES], detail[2 * ENDPOINT_TEXT_BYTES + 20];

	if (!old || !new || old == new || old->group_id == new->group_id || new->group_id == 0)
		return;
	text_format(detail, sizeof(detail), "%s; its master was %s", endpoint_format(&new->addr, a),
		    endpoint_format(&old->addr, b));
	model_node_event_by(m, EVENT_REPLICA_MOVED, n, detail, model_heard(m));
}

static void tell_epoch(struct model *m, const struct deployment *d, const struct node *by)
{
	int64_t epoch = by->cluster_info.current_epoch;
	char text[32];

	if (!d || !d->cluster || epoch == FACT_UNKNOWN || epoch <= d->cluster->epoch)
		return;
	snprintf(text, sizeof(text), "%lld", (long long)epoch);
	if (d->cluster->epoch != 0)
		model_event_of(m, by, (struct event_args){.kind = EVENT_CLUSTER_EPOCH, .detail = text,
							  .n = {[EPOCH_NOW] = epoch}, .by = by});
	d->cluster->epoch = epoch;
}

/* Another member answers there, or will in a moment: the list is older than its move. */
static bool is_taken(const struct model *m, const struct node *n, const struct endpoint *addr)
{
	const struct node *other = node_by_addr(m, addr);
	return other != NULL && other != n && other->link.lost_ms == 0 &&
	       (other->is_target || (other->member != NULL && other->member->self_ms != 0));
}

/* A time of the observer's clock on ours; 0: not known. Its INFO says what time it is there (7.0+). */
static int64_t observer_time(const struct node *observer, int64_t their_ms)
{
	if (their_ms <= 0 || observer->info_at_ms == 0 || observer->info.server_time_us <= 0)
		return 0;
	return observer->info_at_ms - (observer->info.server_time_us / 1000 - their_ms);
}

/* True if a peer has reached n at its address, and the observer has only the one in its nodes.conf.
 * A node dates every pong to its own start. */
static bool is_outdated(const struct node *n, const struct node *observer, const struct cluster_node_line *line)
{
	return !(line->flags & CFLAG_MYSELF) && !line->link_connected && n->member != NULL &&
	       endpoint_equal(&n->member->peer_addr, &n->addr) &&
	       observer_time(observer, line->pong_recv_ms) <= node_started_ms(observer) + START_SLACK_MS;
}

/* The node moved: its id is known, its address is new. */
static void follow_address(struct model *m, struct node *n, const struct node *observer,
			   const struct cluster_node_line *line)
{
	char text[ENDPOINT_TEXT_BYTES];
	if (!endpoint_is_set(&line->addr) || endpoint_equal(&n->addr, &line->addr) ||
	    is_taken(m, n, &line->addr) || is_outdated(n, observer, line))
		return;
	/* A node that restarts elsewhere goes on listing the addresses in its nodes.conf, its own and its peers'. */
	if ((line->flags & CFLAG_MYSELF || !line->link_connected) && !(n->is_target && endpoint_is_set(&n->dial)) &&
	    (node_by_key(m, "left:", endpoint_format(&line->addr, text)) == n ||
	     (line->flags & CFLAG_MYSELF && n->member != NULL && endpoint_equal(&n->member->peer_addr, &n->addr))))
		return;
	bool moved = false;
	bool by_name = n->is_target && line->hostname[0] != '\0' && strcmp(n->addr.host, line->hostname) == 0;
	if (line->flags & CFLAG_MYSELF || by_name) {
		/* How it was reached stays how it is reached. */
		if (!endpoint_is_set(&n->dial))
			n->dial = n->addr;
	} else if (n->link.state == LINK_UP || node_by_addr(m, &line->addr) == n) {
		return;
	} else {
		node_drop_key(m, n, "", endpoint_format(&n->addr, text));
		node_add_key(m, n, "left:", text);
		if (!n->is_target)
			n->dial = (struct endpoint){ 0 };
		n->link.state = endpoint_is_set(&n->dial) ? n->link.state : LINK_NONE; /* that was the old address */
		moved = true;
	}
	const struct endpoint old = n->addr;
	n->addr = line->addr;
	if (moved)
		tell_address(m, n, &old);
	node_add_key(m, n, "", endpoint_format(&n->addr, text));
	/* Rows are in the order of addresses, and a shard is called by its master's. */
	deployment_get(m, n->deployment_id)->regroup = true;
	m->changed |= TOPIC_NODES | TOPIC_TOPOLOGY;
}

/* A node that joined after a member's failure has never heard from it, and cannot date the failure. */
static bool lacks_failure_times(const struct cluster_member *cm, const struct cluster_node_line *line)
{
	return line->flags & CFLAG_FAIL && line->pong_recv_ms == 0 && cm->pong_ms != 0;
}

static void take_line(struct model *m, struct node *n, struct node *observer,
		      const struct cluster_nodes_facts *f, const struct cluster_node_line *line)
{
	struct deployment *d = deployment_get(m, n->deployment_id);
	if (n->member == NULL)
		n->member = mem_alloc(sizeof(*n->member));
	struct cluster_member *cm = n->member;
	uint32_t keep = cm->flags & (CFLAG_PFAIL | CFLAG_FAIL);
	uint32_t flags = (line->flags & ~(uint32_t)(CFLAG_MYSELF | CFLAG_PFAIL | CFLAG_FAIL)) | keep;
	bool own_word = cm->self_claimed && n->link.state == LINK_UP && n != observer &&
			line->config_epoch <= cm->config_epoch;
	/* A node that joined after a replica's failure does not know its master. */
	bool is_vague = flags & cm->flags & CFLAG_SLAVE && line->master_id[0] == '\0' && n != observer;
	if (!own_word && !is_vague && (cm->flags != flags || strcmp(cm->master_id, line->master_id) != 0)) {
		if (cm->at_ms != 0 && (cm->flags ^ flags) & CFLAG_SLAVE)
			change_note(m, n);
		cm->flags = flags;
		tell_master(m, n, line->master_id);
		snprintf(cm->master_id, sizeof(cm->master_id), "%s", line->master_id);
		d->regroup = true;
	}
	bool listed_before = cm->at_ms != 0, had_slots = cm->slot_count > 0;
	int64_t epoch_before = cm->config_epoch;
	cm->link_connected = line->link_connected;
	cm->claimed_by = observer->id;
	cm->at_ms = m->now_ms;
	member_take_hostname(m, n, line);
	if (n != observer && !lacks_failure_times(cm, line)) {
		cm->pong_ms = observer_time(observer, line->pong_recv_ms);
		cm->ping_ms = observer_time(observer, line->ping_sent_ms);
	}
	address_observe_line(m, n, observer, line);
	slots_claim(m, n, f, line);
	note_claim(m, cm, observer, line,
		   listed_before && (cm->config_epoch != epoch_before ||
				     (!had_slots && cm->slot_count > 0)));
	if (n != observer && line->flags & CFLAG_MASTER && line->slot_count > 0 &&
	    line->config_epoch == cm->config_epoch && slots_are_same(cm, line)) {
		cm->seconded_by = observer->id;
		cm->seconded_ms = m->now_ms;
	}
	if (line->flags & CFLAG_MYSELF) {
		cm->bus_port = line->bus_port;
		open_slots_take(m, n, line);
	}
	if (n != observer)
		failure_reports_record(m, n, observer->id, line->flags);
}

/* Replicas that just became known may be in what their masters said before. */
static void list_replicas_again(struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i);
		if (n->info_at_ms != 0)
			node_list_replicas_again(m, n);
	}
}

/* After CLUSTER RESET HARD, or a new server at the address of a dead one, both ids are listed until
 * the old one is forgotten: who lives there has the address. */
static bool take_id(struct model *m, struct node *member, const struct cluster_node_line *line)
{
	if (strcmp(member->cluster_id, line->id) == 0)
		return true;
	if (member->cluster_id[0] != '\0') {
		if (line->flags & (CFLAG_FAIL | CFLAG_PFAIL | CFLAG_NOADDR))
			return false;
		if (!(line->flags & CFLAG_MYSELF) && node_is_connected(member) && member->member != NULL &&
		    member->member->self_ms >= member->link.since_ms) {
			member->member->wanted_ms = m->now_ms; /* only its own reply can change its id */
			return false;
		}
		node_drop_key(m, member, "cluster:", member->cluster_id);
		cluster_reset_observe_new_id(m, member);
	}
	snprintf(member->cluster_id, sizeof(member->cluster_id), "%s", line->id);
	const struct node *clone = node_by_key(m, "cluster:", line->id);
	if (clone == NULL || strcmp(clone->cluster_id, line->id) != 0)
		node_add_key(m, member, "cluster:", line->id);
	deployment_get(m, member->deployment_id)->regroup = true;
	return true;
}

/* A new server at the address of a dead one leaves the old id behind in the others' lists. One is kept at a time:
 * the next one shows when that is forgotten. */
static void note_dead_id(struct model *m, struct cluster *c, const struct cluster_node_line *line)
{
	bool other = c->dead_id[0] != '\0' && strcmp(c->dead_id, line->id) != 0;
	if (!(line->flags & (CFLAG_FAIL | CFLAG_NOADDR)) || line->slot_count > 0 ||
	    (other && m->now_ms - c->dead_id_ms < DEAD_ID_KEPT_MS))
		return;
	memcpy(c->dead_id, line->id, sizeof(c->dead_id));
	c->dead_id_ms = m->now_ms;
	const struct node *master = line->flags & CFLAG_NOADDR ? node_by_key(m, "cluster:", line->master_id) : NULL;
	c->dead_id_master = master != NULL ? master->id : 0;
}

/* The peers also drop the address of a replica that announces another node's. Only its master's INFO then leads to it. */
static void discover_replica_without_address(struct model *m, const struct deployment *d)
{
	const struct node *master = model_node(m, d->cluster->dead_id_master);

	if (master == NULL || d->cluster->dead_id_ms != m->now_ms || !node_answers(master) ||
	    master->info.replica_count != 1)
		return;
	FOR_EACH_NODE(n, m, d->id)
		if (n->member != NULL && strcmp(n->member->master_id, master->cluster_id) == 0)
			return;
	const struct info_replica *r = &master->info.replicas[0];

	if (strcmp(r->state, "online") == 0 && r->lag_s <= ACK_AGE_S)
		node_obtain(m, d->id, &r->addr, false);
}

#define ELECTED_WITHIN_MS 5000

static bool lists_running_replica(const struct cluster_nodes_facts *f, const char *master_id)
{
	for (size_t i = 0; i < f->count; i++)
		if (!(f->lines[i].flags & (CFLAG_FAIL | CFLAG_NOADDR)) && strcmp(f->lines[i].master_id, master_id) == 0)
			return true;
	return false;
}

/* Redis does not watch a node without an address (cluster_legacy.c:clusterCron), so no replica is elected for it. A node that
 * is alone knows nothing of it. */
static void note_lost_owner(struct model *m, struct cluster *c, const struct cluster_nodes_facts *f)
{
	int64_t slots = 0, failed_ms = 0;
	if (f->count == 1)
		return;
	for (size_t i = 0; slots == 0 && i < f->count; i++) {
		const struct cluster_node_line *line = &f->lines[i];
		if (!(line->flags & CFLAG_NOADDR) || line->is_hidden || line->slot_count == 0)
			continue;
		failed_ms = c->owner_failed_ms == 0 && line->flags & CFLAG_FAIL ? m->now_ms : c->owner_failed_ms;
		/* A failed one is replaced within seconds, unless its replicas are barred or have restarted. A suspected one never is. */
		if (line->flags & CFLAG_FAIL && lists_running_replica(f, line->id) &&
		    m->now_ms - (c->down ? c->down_since_ms : failed_ms) <= ELECTED_WITHIN_MS)
			continue;
		for (size_t k = 0; k < line->slot_count && slots < SLOT_COUNT; k++)
			slots += line->slots[k].last - line->slots[k].first + 1;
		memcpy(c->lost_owner, line->id, sizeof(c->lost_owner));
	}
	c->owner_failed_ms = failed_ms;
	if ((slots > 0) != (c->lost_owner_slots > 0))
		m->changed |= TOPIC_HEALTH;
	c->lost_owner_slots = slots < SLOT_COUNT ? slots : SLOT_COUNT;
}

/* The member that it says it is, if that is not the one that it was. */
static struct node *says_another(const struct model *m, const struct node *n,
				 const struct cluster_nodes_facts *f)
{
	for (size_t i = 0; n->cluster_id[0] != '\0' && i < f->count; i++) {
		const char *id = f->lines[i].id;
		if (!(f->lines[i].flags & CFLAG_MYSELF) || strcmp(id, n->cluster_id) == 0)
			continue;
		struct node *known = node_by_key(m, "cluster:", id);
		if (known != NULL && known != n && strcmp(known->cluster_id, id) == 0)
			return known;
	}
	return NULL;
}

/* True if the sender of this list knows no running node that could list it. */
static bool is_last_running(const struct model *m, const struct cluster_nodes_facts *f)
{
	if (m->rules < RULES_1_6)
		return f->count == 1;
	for (size_t i = 0; i < f->count; i++)
		if (!(f->lines[i].flags & (CFLAG_MYSELF | CFLAG_PFAIL | CFLAG_FAIL | CFLAG_NOADDR)))
			return false;
	return true;
}

void apply_cluster_nodes(struct model *m, const struct observation *obs, struct node *n)
{
	const struct cluster_nodes_facts *f = obs->u.cluster_nodes;
	struct deployment *d = deployment_get(m, n->deployment_id);
	size_t nodes_before = m->node_count;
	uint32_t unlinked = 0, empty_masters = 0;
	struct node *another = says_another(m, n, f);
	if (d == NULL)
		return;
	/* Or a moving address leads to another member than last time: INFO sorts that out first. */
	if (another != NULL) {
		members_exchange(m, n, another);
		return;
	}
	deployment_set_kind(m, d, KIND_CLUSTER);
	if (d->kind != KIND_CLUSTER)
		return;
	if (!obs->again)
		d->cluster->hides_members = false;
	for (size_t i = 0; i < f->count; i++) {
		const struct cluster_node_line *line = &f->lines[i];
		if (line->flags & CFLAG_HANDSHAKE)
			continue; /* not a member yet: its id is made up */
		struct node *member = line_node(m, n, line);
		/* The line may have shown that who was asked is an older node. */
		n = node_get(m, n->id);
		if (n == NULL)
			return;
		if (member == NULL && endpoint_is_set(&line->addr))
			member = node_obtain(m, d->id, &line->addr, false);
		if (member == NULL) {
			d->cluster->hides_members |= line->is_hidden;
			note_dead_id(m, d->cluster, line);
			continue;
		}
		if (line->flags & CFLAG_MYSELF)
			n = member; /* a merge may have moved the observer */
		if (member->deployment_id != d->id) {
			deployment_merge(m, member->deployment_id, d->id);
			d = deployment_get(m, n->deployment_id);
		}
		if (d == NULL || d->kind != KIND_CLUSTER)
			return; /* drawn into a deployment that Sentinels know better */
		if (!take_id(m, member, line)) {
			note_dead_id(m, d->cluster, line);
			continue;
		}
		follow_address(m, member, n, line);
		/* A node that the others forgot still lists itself. */
		if (member != n || (is_last_running(m, f) && !n->was_reset))
			member->claimed_ms = m->now_ms;
		take_line(m, member, n, f, line);
		failure_reports_expire(m, member->member, n, f->count);
		failure_reports_evaluate(m, d, member);
		if (!line->link_connected && !(line->flags & (CFLAG_PFAIL | CFLAG_FAIL)))
			unlinked |= CLUSTER_NODE_BIT(member->id);
		if ((line->flags & CFLAG_MASTER) && line->slot_count == 0)
			empty_masters |= CLUSTER_NODE_BIT(member->id);
	}
	if (n->member != NULL) {
		n->member->unlinked = unlinked;
		n->member->empty_masters = obs->again ? nodes_digest_empty_masters(m, d) : empty_masters;
	}
	d->listed_ms = d->cluster->nodes_at_ms = m->now_ms;
	if (d->complete_ms == 0)
		d->complete_ms = m->now_ms;
	m->changed |= TOPIC_VALUES;
	bus_observe(m, d->cluster, n, f);
	bus_reports_record(m, d, n, obs);
	if (obs->again) {
		nodes_digest_confirm(m, d, n);
		return;
	}
	discover_replica_without_address(m, d);
	if (m->node_count != nodes_before)
		list_replicas_again(m, d);
	failure_reports_record_missing(m, d, n, f);
	note_lost_owner(m, d->cluster, f);
	if (masterless_correct_role(m, n, &n->info))
		m->changed |= TOPIC_TOPOLOGY | TOPIC_HEALTH;
	if (slot_map_update(m, d, n, f, obs->sent_ms)) {
		d->regroup = true;
		cluster_judge_state(m, d);
	}
	cluster_add_event_sources(m, d, n, f);
	nodes_digest_record(m, d, n, obs);
}

/* --- the cluster's state ----------------------------------------------------------------------- */

void apply_cluster_info(struct model *m, const struct observation *obs, struct node *n)
{
	const struct cluster_info_facts *f = obs->u.cluster_info;
	struct deployment *d = deployment_get(m, n->deployment_id);
	/* What it said before its link broke is no word on today. */
	bool first = n->cluster_info_at_ms == 0 || n->cluster_info_at_ms < n->link.since_ms;
	bool turned = first || n->cluster_info.state_ok != f->state_ok;
	bool news = first || memcmp(&n->cluster_info, f, sizeof(*f)) != 0;
	if (d != NULL && news)
		d->judge = true;
	if (!first)
		cluster_reset_observe_state(m, n, f);
	n->cluster_info = *f;
	int64_t *const numbers[] = { &n->cluster_info.slots_assigned, &n->cluster_info.slots_ok,
				     &n->cluster_info.slots_pfail, &n->cluster_info.slots_fail,
				     &n->cluster_info.known_nodes, &n->cluster_info.size,
				     &n->cluster_info.current_epoch, &n->cluster_info.my_epoch };
	for (size_t i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++)
		bound_number(numbers[i]);
	n->cluster_info_at_ms = m->now_ms;
	if (turned && !first)
		change_note_cluster_state(m, n);
	tell_epoch(m, d, n);
	if (d != NULL)
		cluster_add_event_sources(m, d, n, NULL);
	m->changed |= turned ? TOPIC_VALUES | TOPIC_HEALTH : TOPIC_VALUES;
	/* What is shown of a small cluster does not wait for the next tick. */
	if (d != NULL && news && d->member_count <= JUDGED_AT_ONCE)
		cluster_judge_agreement(m, d);
	if (d != NULL && turned)
		cluster_state_received(m, d);
}
