/* Tracks since when a master refuses writes, and logs the start and end as events. */
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "analysis/clients/client_recovery.h"
#include "analysis/health/availability.h"
#include "model/contact.h"
#include "model/health/peer_limits.h"
#include "model/hooks.h"
#include "model/store.h"
#include "analysis/health/liveness.h"
#include "analysis/state/transition.h"
#include "analysis/health/down_since.h"
#include "analysis/reach/access.h"

/* In any change of roles, the master is a replica for a moment. */
#define ROLE_CHANGE_MS 3000

/* Returns since when redoubt has seen that g's clients are sent to a replica. */
static int64_t replica_since_ms(const struct model *m, const struct group *g)
{
	const struct node *n = model_node(m, g->master_id);
	/* A cluster's peers can name the new master before its own next reply. */
	int64_t named_ms = max_i64(g->writes.since_ms, n->member ? n->member->claim_ms : 0);

	return max_i64(named_ms, max_i64(n->role_ms, n->link.since_ms));
}

/* False for the causes that another event already reports. */
static bool has_own_event(const struct model *m, const struct group *g, enum denial why)
{
	if (why == DENIED_REPLICA)
		return m->now_ms - replica_since_ms(m, g) >= ROLE_CHANGE_MS &&
		       !expectation_holds(expect_change_end(m, g, m->now_ms), m->now_ms);
	return why != DENIED_NO_MASTER && why != DENIED_DOWN && why != DENIED_CLUSTER &&
	       why != DENIED_CERTIFICATE;
}

/* Each cause is logged once per outage. Key frames of older releases do not store the causes. */
static bool is_new_cause(const struct group_writes *w, enum denial why)
{
	return !w->said || (w->said_causes != 0 && !(w->said_causes & 1 << why));
}

static enum event_what variant_of(const struct group_writes *w, enum denial why)
{
	if (why == DENIED_FULL)
		return WHAT_NEW_CLIENTS;
	return w->said ? WHAT_NEXT_CAUSE : WHAT_ELSE;
}

static void log_refusal_start(struct model *m, struct group *g, const struct availability *s)
{
	const struct node *master = model_node(m, g->master_id);
	char detail[sizeof(s->reason) + PEER_LIMIT_BYTES + 48], rate[UNITS_BYTES];
	int64_t from_ms = s->why == DENIED_REPLICA ? replica_since_ms(m, g) : m->now_ms;

	text_format(detail, sizeof(detail), "%s", s->reason);
	if (s->why == DENIED_MEMORY || s->why == DENIED_FULL)
		peer_limit_append(m, master,
				  s->why == DENIED_FULL ? LIMIT_MAXCLIENTS : LIMIT_MAXMEMORY,
				  detail, sizeof(detail));
	if (s->refused_per_s > 0)
		text_append(detail, sizeof(detail), "; %s commands refused per second",
			    units_count((int64_t)(s->refused_per_s + .5), rate));
	model_event_of(m, master,
		       (struct event_args){.kind = EVENT_WRITES_REFUSED,
					   .what = variant_of(&g->writes, s->why),
					   .detail = detail,
					   .n = {m->now_ms - from_ms, s->why}});
	if (!g->writes.said)
		g->writes.said_ms = from_ms;
	g->writes.said_causes = (g->writes.said ? g->writes.said_causes : 0) | 1 << s->why;
	g->writes.said = true;
}

static void log_refusal_end(struct model *m, struct group *g)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	int64_t from_ms = g->writes.said_ms, gap_ms = contact_gap_start(d, m->now_ms);
	int64_t to_ms = gap_ms >= from_ms ? gap_ms : m->now_ms;
	char detail[UNITS_BYTES + 16], age[UNITS_BYTES];

	text_format(detail, sizeof(detail), "after %s%s",
		    contact_watched_period(d, from_ms, to_ms) ? "" : "at least ",
		    units_duration(to_ms - from_ms, age));
	model_node_event(m, EVENT_WRITES_REFUSED_OVER, model_node(m, g->master_id), detail);
	g->writes.said = false;
	failover_note_served(m, g, g->writes.said_ms);
}

/* A target is a group of its own until its Sentinels are found. That group may have logged it. */
static void adopt_logged_refusal(const struct model *m, struct group *g, enum denial why)
{
	const struct node *master = model_node(m, g->master_id);

	for (size_t i = event_log_count(m->events); master && i-- > 0;) {
		const struct event *e = event_log_at(m->events, i);

		if (e->mono_ms < master->joined_ms)
			return;
		if (model_node_resolve(m, e->node_id) != master->id)
			continue;
		if (e->kind == EVENT_WRITES_REFUSED_OVER)
			return;
		if (e->kind == EVENT_WRITES_REFUSED) {
			g->writes.said = true;
			g->writes.said_ms = e->mono_ms - e->n[REFUSED_EARLIER_MS];
			g->writes.said_causes = 1 << why;
			return;
		}
	}
}

/* Returns when the master stopped accepting writes; 0 if redoubt did not watch that. */
static int64_t outage_start_ms(const struct model *m, const struct group *g, enum denial why)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	const struct node *n = model_node(m, g->master_id);
	bool saw_it_before = g->writes.looked && why != DENIED_CLUSTER;
	bool was_watching = saw_it_before ? contact_gap_start(d, m->now_ms) == 0
					  : deployment_saw_since(d, m->now_ms) != 0;

	if (!was_watching)
		return 0;
	if (why == DENIED_PAUSE)
		return n->denials.paused_ms != 0 ? n->denials.paused_ms : n->link.last_reply_ms;
	if (why == DENIED_BUSY)
		return n->info_at_ms;
	return why == DENIED_DOWN || node_is_unresponsive(n) ? node_down_since(m, n) : m->now_ms;
}

/* True if the peers of a hidden master have current reports on it, which then end a refusal. */
static bool is_cleared_by_peers(const struct model *m, const struct group *g, const struct node *n)
{
	if (!node_is_hidden(n) || !peer_report_is_up(m, n))
		return false;
	return n->relayed_ms == 0 || (access_relayed(m, n) && n->relayed_ms > g->writes.since_ms);
}

/* Sets or clears the start of g's outage, which lasts until writes are accepted, whatever its cause. */
static void date_outage(const struct model *m, struct group *g, const struct availability *s,
			bool is_known)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	const struct node *n = model_node(m, g->master_id);
	struct group_writes *w = &g->writes;
	bool is_blocked = s->state == AVAILABILITY_REFUSED || s->why == DENIED_PAUSE;
	bool was_writable = !w->refused && w->since_ms == 0;
	bool is_over;

	if (was_writable && (is_blocked || node_is_confirmed_down(m, n))) {
		w->since_ms = outage_start_ms(m, g, s->why);
		return;
	}
	if (is_known)
		is_over = !is_blocked && !(d->cluster && d->cluster->down);
	else
		is_over = !w->refused && node_is_running(m, n) && !server_is_starting(m, n);
	if (is_over)
		w->since_ms = 0;
}

void availability_update_group(struct model *m, struct group *g)
{
	const struct node *n = model_node(m, g->master_id);
	const struct deployment *d = model_deployment(m, g->deployment_id);
	struct group_writes *w = &g->writes;
	struct availability s;

	if (!d || contact_is_lost(d))
		return;
	availability_of_writes_undated(m, g, &s);
	bool refused = s.state == AVAILABILITY_REFUSED;
	bool is_known = s.state != AVAILABILITY_UNKNOWN || is_cleared_by_peers(m, g, n);

	client_recovery_update(m, g, refused);
	date_outage(m, g, &s, is_known);
	/* The outage may have been interrupted while redoubt was not watching. */
	if ((refused || !is_known) && w->since_ms <= contact_gap_start(d, m->now_ms))
		w->since_ms = 0;
	if (!is_known) {
		bool exited_in_gap = node_presence(n) == PRESENCE_REFUSED && n->link.lost_with_all;

		w->refused |= exited_in_gap;
		return;
	}
	m->changed |= refused != w->refused ? TOPIC_HEALTH : 0;
	if (refused && !w->looked)
		adopt_logged_refusal(m, g, s.why);
	w->refused = refused;
	w->looked = true;
	if (refused && is_new_cause(w, s.why) && has_own_event(m, g, s.why))
		log_refusal_start(m, g, &s);
	else if (s.state <= AVAILABILITY_OK && w->said)
		log_refusal_end(m, g);
}

void availability_update_cluster(struct model *m, struct deployment *d)
{
	if (d->cluster)
		d->cluster->outage_ms = d->cluster->down ? cluster_down_since(m, d) : 0;
}

void availability_update_node(struct model *m, uint32_t node_id)
{
	const struct node *n = model_node(m, node_id);
	struct group *g = n != NULL ? group_get(m, n->group_id) : NULL;
	if (g != NULL && model_node_resolve(m, g->master_id) == n->id)
		availability_update_group(m, g);
}
