#include "analysis/reach/access.h"

#include "analysis/failover/latest_failover.h"
#include "analysis/health/availability.h"
#include "analysis/health/connect_advice.h"
#include "analysis/health/liveness.h"
#include "base/text.h"
#include "model/contact.h"
#include "model/majority.h"
#include "model/server_timing.h"
#include "model/store.h"
#include "analysis/state/server_state.h"

static bool is_barred(const struct node *n)
{
	return node_denies_info(n) || node_rejects_our_password(n) ||
	       (node_connect_fails(n) && !n->is_target);
}

/* True if n runs, or replies to any Sentinel. A partition may separate it from the others. */
static bool is_seen_running(const struct model *m, const struct node *n)
{
	struct peer_report report;

	peer_report_of(m, n, &report);
	return node_is_running(m, n) ||
	       (report.answers_sentinel && report.info_ms != 0 && report.reply_ms > n->joined_ms);
}

static bool is_limited(const struct model *m, const struct deployment *d, bool sentinels)
{
	bool was_limited = false, runs = false, is_pending = false;

	FOR_EACH_NODE(n, m, d->id) {
		if (n->is_sentinel != sentinels)
			continue;
		if (n->info_at_ms != 0 && !n->is_target)
			return false;
		was_limited |= n->is_hidden;
		is_pending |= n->info_at_ms == 0 && n->link.lost_ms == 0 && n->refusal_count == 0;
		/* Until a Sentinel replies, each one is known from its own hello message. */
		runs =
		    runs || (n->info_at_ms == 0 && is_barred(n) &&
			     (is_seen_running(m, n) || (sentinels && d->kind == KIND_REPLICATION)));
	}
	return was_limited || (runs && !is_pending && d->group_count > 0);
}

void access_update(struct model *m, const struct deployment *d)
{
	const bool limited[] = {is_limited(m, d, false), is_limited(m, d, true)};

	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i);
		bool is_hidden =
		    limited[n->is_sentinel] && n->info_at_ms == 0 && (n->is_hidden || is_barred(n));
		struct peer_report report;

		m->changed |= is_hidden != n->is_hidden ? TOPIC_HEALTH : 0;
		n->is_hidden = is_hidden;
		if (!is_hidden)
			continue;
		peer_report_of(m, n, &report);
		if (report.state == PEER_REPORT_UP || node_replies(n))
			n->hidden_lost_ms = 0;
		else if (report.state == PEER_REPORT_DOWN && n->hidden_lost_ms == 0)
			/* A cluster node may have run for seconds after its last pong. */
			n->hidden_lost_ms =
			    n->member ? (n->member->ping_ms != 0 ? n->member->ping_ms : m->now_ms)
			    : report.reply_ms != 0 ? report.reply_ms
						   : m->now_ms;
	}
}

bool access_wants_relay(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g) {
		struct peer_report report;

		if (!is_barred(n))
			continue;
		peer_report_of(m, n, &report);
		if (report.state == PEER_REPORT_UP &&
		    (n->member || report.info_ms > n->relayed_ms + SENTINEL_INFO_MS / 2))
			return true;
	}
	return false;
}

/* True if peers have recently reported on n, and redoubt has nothing newer from n itself. */
static bool has_current_relay(const struct model *m, const struct node *n)
{
	if (!n || n->relayed_ms == 0 || !is_barred(n))
		return false;
	return n->relayed_ms > n->info_at_ms && m->now_ms - n->relayed_ms <= SENTINEL_INFO_SEEN_MS;
}

const struct relayed_facts *access_relayed(const struct model *m, const struct node *n)
{
	const struct failover_record *f =
	    n && n->relayed.lacks_replicas ? failover_latest(m, model_group(m, n->group_id)) : NULL;

	/* No master has replicas at the moment of its promotion. */
	if (f && f->new_master_id == n->id &&
	    n->relayed_ms < failover_replaced_ms(f) + PEERS_CONNECT_MS)
		return NULL;
	return has_current_relay(m, n) && peer_report_is_up(m, n) ? &n->relayed : NULL;
}

bool access_is_loading(const struct model *m, const struct node *n)
{
	const struct node_denials *d = &n->denials;

	if (node_is_connected(n) && node_denies_info(n) && d->ping_ms >= n->link.since_ms &&
	    (d->ping == ERROR_LOADING || (d->ping == ERROR_NONE && d->ping_ms > n->relayed_ms)))
		return d->ping == ERROR_LOADING;
	return access_relayed(m, n) && n->relayed.is_loading;
}

bool access_is_unsynced(const struct model *m, const struct node *n)
{
	if (n->relayed_ms == 0 || n->relayed.offset != 0 || !n->member ||
	    !(n->member->flags & CFLAG_SLAVE))
		return false;

	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	/* In a new shard, the offset is also 0 until the first ping or write has arrived. */
	if (!master || master->relayed_ms == 0 || master->relayed.offset <= REPL_PING_BYTES)
		return false;
	if (has_current_relay(m, n))
		return true;
	/* It cannot sync from a dead master, so the last report before the failure stays true. */
	return n->is_hidden && master->hidden_lost_ms != 0 &&
	       master->hidden_lost_ms - n->relayed_ms <= SENTINEL_INFO_SEEN_MS;
}

bool access_is_replica(const struct model *m, const struct node *n)
{
	struct peer_report report = {0};

	if (node_is_hidden(n))
		peer_report_of(m, n, &report);
	return report.role == ROLE_REPLICA;
}

bool access_only_stalls(const struct model *m, const struct node *n)
{
	const struct group *g = node_is_hidden(n) ? model_group(m, n->group_id) : NULL;
	const struct sentinel_view *v = g ? group_best_answering(m, g) : NULL;

	return v && !n->said_down && node_is_out_of_reach(n) && v->facts.flags == SFLAG_MASTER &&
	       m->now_ms - n->hidden_lost_ms < SENTINEL_RECONNECT_MS;
}

bool access_lacks_witness(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	bool has_hidden = n->is_hidden;

	for (size_t i = 0; d && d->kind == KIND_REPLICATION && i < d->member_count; i++)
		has_hidden |= member_at(m, d, i)->is_hidden;
	if (!has_hidden && d && d->member_count > 1 && !model_is_seen_from_outside(m, d->id))
		return false;
	if (node_presence(n) == PRESENCE_REFUSED)
		return false;
	return n->is_hidden || access_hides_votes(m, d) ||
	       (d && node_connect_fails(n) && n->link.last_reply_ms != 0 &&
		contact_count_servers(m, d, &(bool){0}) == 1);
}

bool access_hides_votes(const struct model *m, const struct deployment *d)
{
	bool has_hidden = false;
	size_t unseen = 0;

	FOR_EACH_NODE(n, m, d ? d->id : 0) {
		if ((n->is_sentinel || n->member) && node_is_connected(n) && !server_was_loading(n))
			return false;
		has_hidden |= (n->is_sentinel || n->member) && n->is_hidden;
		has_hidden |= n->member && node_rejects_login(n);
		unseen += node_has_slots(n) && n->info_at_ms == 0 && !n->said_down &&
			  node_presence(n) == PRESENCE_UNREACHABLE;
	}
	return has_hidden || (d && d->cluster && is_majority(unseen, d->cluster->owner_count));
}

bool access_explains(const struct model *m, const struct event *e)
{
	const struct node *n = model_node(m, e->node_id);

	return node_is_hidden(n) &&
	       e->kind == (node_denies_info(n) ? EVENT_REFUSED : EVENT_LINK_LOST);
}

bool access_describe(const struct model *m, const struct deployment *d, char *out, size_t size)
{
	const struct node *first = NULL;
	bool has_master = false;
	size_t count = 0;

	FOR_EACH_NODE(n, m, d->id) {
		first = first || !n->is_hidden ? first : n;
		count += n->is_hidden;
		has_master |= n->is_hidden && node_is_master_of(m, n, model_group(m, n->group_id));
	}
	if (first)
		text_format(out, size, "no access to %zu of %zu servers: %s", count,
			    d->member_count,
			    node_rejects_login(first) || first->link.cause == LINK_CAUSE_DESCRIPTORS
				? connect_advice(m, first)
			    : node_denies_info(first) ? "grant the user +info +role"
						      : "use --proxy or --map");
	return has_master;
}
