#include "model/contact.h"

#include <string.h>

#include "base/clock.h"
#include "base/text.h"
#include "base/units.h"
#include "model/store.h"
#include "model/poll/poll_lag.h"

#define MIN_SERVERS 2
/* A reply may exceed the poll interval by this much before it counts as late. */
#define JITTER_MS 500
/* Connection timeouts and backoff delay the last reconnection by some seconds. */
#define RECONNECT_MS 10000
/* A gap exceeds two poll intervals by this much. Shorter stalls are common on a busy host. */
#define GAP_MARGIN_MS 3000
/* Finding a state, or its end, can take two polls. */
#define DETECTION_MS 2000

bool contact_is_lost(const struct deployment *d)
{
	return d && d->contact.is_lost;
}

/* True if the link is down, and nothing at all has come from that server since. */
static bool has_timed_out(const struct node_link *l)
{
	bool is_silent = l->lost_ms != 0 && l->fell_silent && !l->woke;
	bool is_reached = l->cause == LINK_CAUSE_REFUSED || l->cause == LINK_CAUSE_HUNG;

	return is_silent && !is_reached && (l->error == ERROR_NONE || l->error == ERROR_OTHER);
}

static bool was_reachable(const struct node *n, int64_t at_ms)
{
	return n->link.last_reply_ms != 0 && (n->link.lost_ms == 0 || n->link.lost_ms >= at_ms);
}

static int64_t last_reply_ms(const struct model *m, const struct deployment *d)
{
	int64_t last_ms = 0;

	for (size_t i = 0; i < d->member_count; i++)
		if (member_at(m, d, i)->link.last_reply_ms > last_ms)
			last_ms = member_at(m, d, i)->link.last_reply_ms;
	return last_ms;
}

static bool has_recent_reply(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	for (size_t i = 0; i < d->member_count; i++) {
		const struct node_link *l = &member_at(m, d, i)->link;

		if (l->state == LINK_UP && (m->late_after_ms == 0 ||
					    now_ms - l->last_reply_ms <=
						m->late_after_ms / 2 + JITTER_MS + m->poll_lag_ms))
			return true;
	}
	return false;
}

bool contact_is_silent(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	size_t count = 0;
	bool is_overdue = false;
	int64_t heard_ms;

	if (!d || has_recent_reply(m, d, now_ms))
		return false;
	heard_ms = last_reply_ms(m, d);
	FOR_EACH_NODE(n, m, d->id) {
		/* With one reachable server, its silence also ends the reports on the others. */
		count += n->is_hidden && (d->kind != KIND_REPLICATION ||
					  node_is_master_of(m, n, model_group(m, n->group_id)));
		if (!was_reachable(n, heard_ms))
			continue;
		if (n->link.lost_ms != 0 && !has_timed_out(&n->link))
			return false;
		is_overdue |= n->link.lost_ms != 0 || node_late_ms(m, n, now_ms) > 0;
		count++;
	}
	return is_overdue && count >= MIN_SERVERS;
}

size_t contact_count_servers(const struct model *m, const struct deployment *d, bool *share_host)
{
	const struct node *first = NULL;
	size_t count = 0;

	*share_host = true;
	FOR_EACH_NODE(n, m, d->id) {
		if (!was_reachable(n, d->contact.since_ms))
			continue;
		first = first ? first : n;
		*share_host &= strcmp(n->addr.host, first->addr.host) == 0;
		count++;
	}
	return count;
}

static void log_event(struct model *m, const struct deployment *d, enum event_kind kind,
		      const char *detail, int64_t silent_ms)
{
	model_event(m, &(struct event_args){.kind = kind,
					    .deployment_id = d->id,
					    .subject = d->name,
					    .detail = detail,
					    .n[CONTACT_SILENT_MS] = silent_ms});
}

static void log_contact_loss(struct model *m, struct deployment *d)
{
	char detail[80];
	bool share_host;

	text_format(detail, sizeof(detail), "none of %zu servers answers",
		    contact_count_servers(m, d, &share_host));
	log_event(m, d, EVENT_NO_CONTACT, detail, m->now_ms - d->contact.since_ms);
	d->contact.is_logged = true;
}

/* Also logs +link-lost for each server that is still disconnected. */
static void end_contact_loss(struct model *m, struct deployment *d)
{
	char detail[UNITS_BYTES + 8], duration[UNITS_BYTES];

	text_format(detail, sizeof(detail), "after %s",
		    units_age(d->contact.back_ms - d->contact.since_ms, duration));
	if (d->contact.is_logged)
		log_event(m, d, EVENT_NO_CONTACT_OVER, detail,
			  d->contact.back_ms - d->contact.since_ms);
	d->contact = (struct contact){0};
	m->changed |= TOPIC_HEALTH;
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i);

		if (n->link.is_unlogged && n->link.lost_ms != 0)
			model_node_event(m, EVENT_LINK_LOST, n, n->link.reason);
		n->link.is_unlogged = false;
	}
}

/* A refused connection also proves that the network works. */
static bool has_sign_of_life(const struct model *m, const struct deployment *d)
{
	FOR_EACH_NODE(n, m, d->id) {
		if (n->link.last_reply_ms > d->contact.heard_ms ||
		    (was_reachable(n, d->contact.heard_ms) && n->link.lost_ms != 0 &&
		     n->link.state != LINK_LOST && !n->link.woke && !has_timed_out(&n->link)))
			return true;
	}
	return false;
}

/* True if its master, a Sentinel or a cluster node also waits for n. */
static bool is_missed(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	for (size_t i = 0; g && g->master_id == n->id && i < g->view_count; i++)
		if (g->views[i].facts.last_ping_reply_ms > GAP_MARGIN_MS)
			return true;
	return n->said_down || n->lag_now_s > GAP_MARGIN_MS / 1000 ||
	       (n->member && n->member->ping_ms != 0 &&
		n->member->at_ms - n->member->ping_ms > GAP_MARGIN_MS);
}

static bool is_awaited(const struct model *m, const struct deployment *d, const struct node *n)
{
	if (!was_reachable(n, d->contact.since_ms) || is_missed(m, n))
		return false;
	if (n->link.lost_ms != 0)
		return n->link.woke || has_timed_out(&n->link);
	if (n->is_sentinel)
		return n->masters_at_ms <= d->contact.heard_ms ||
		       n->masters_at_ms < n->link.since_ms ||
		       n->event_link.lost_ms >= d->contact.since_ms;
	return n->refused != ASK_INFO && (n->info_at_ms <= d->contact.heard_ms || !node_answers(n));
}

static bool awaits_servers(const struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < d->member_count; i++)
		if (is_awaited(m, d, member_at(m, d, i)))
			return true;
	return false;
}

static void begin_if_silent(struct model *m, struct deployment *d)
{
	struct contact *c = &d->contact;

	if ((c->is_lost && c->back_ms == 0) || !contact_is_silent(m, d, m->now_ms))
		return;
	c->heard_ms = last_reply_ms(m, d);
	c->since_ms = c->is_lost ? c->since_ms : c->heard_ms;
	c->back_ms = 0;
	c->is_lost = true;
	m->changed |= TOPIC_HEALTH;
}

int64_t contact_gap_start(const struct deployment *d, int64_t at_ms)
{
	for (size_t i = 0; d && i < d->gap_count && at_ms <= d->gaps[i].to_ms; i++)
		if (at_ms > d->gaps[i].from_ms)
			return d->gaps[i].from_ms;
	return 0;
}

bool contact_has_gap_between(const struct deployment *d, int64_t from_ms, int64_t to_ms)
{
	for (size_t i = 0; i < d->gap_count; i++)
		if (d->gaps[i].from_ms < to_ms)
			return d->gaps[i].to_ms > from_ms;
	/* A full list may have dropped an earlier gap. */
	return d->gap_count == GAPS_MAX;
}

bool contact_watched_period(const struct deployment *d, int64_t from_ms, int64_t to_ms)
{
	return d && deployment_saw_since(d, from_ms) != 0 &&
	       deployment_saw_since(d, from_ms - DETECTION_MS) != 0 &&
	       contact_gap_start(d, to_ms + DETECTION_MS) == 0;
}

static bool is_gap(const struct model *m, int64_t from_ms)
{
	return m->late_after_ms != 0 && m->now_ms - from_ms > m->late_after_ms + GAP_MARGIN_MS;
}

static void add_gap(struct deployment *d, int64_t from_ms, int64_t to_ms)
{
	if (from_ms > d->gaps[0].to_ms) {
		memmove(d->gaps + 1, d->gaps, sizeof(d->gaps) - sizeof(*d->gaps));
		d->gap_count += d->gap_count < GAPS_MAX;
		d->gaps[0].from_ms = from_ms;
	}
	d->gaps[0].to_ms = to_ms;
	d->gaps[0].is_unexamined = true;
}

void contact_log_gap(struct model *m, const struct deployment *d, int64_t from_wall_ms,
		     int64_t to_wall_ms)
{
	char from[CLOCK_ISO_BYTES], to[CLOCK_ISO_BYTES], zone[CLOCK_ISO_BYTES];
	char detail[3 * CLOCK_ISO_BYTES + 8];

	text_format(detail, sizeof(detail), "%s to %s%s", clock_format_hms(from_wall_ms, from),
		    clock_format_hms(to_wall_ms, to), clock_format_zone(to_wall_ms, zone));
	log_event(m, d, EVENT_UNWATCHED, detail, to_wall_ms - from_wall_ms);
}

void contact_advance_time(struct model *m, int64_t now_ms, int64_t wall_ms)
{
	int64_t last_ms = m->now_ms;

	m->now_ms = now_ms;
	m->wall_ms = wall_ms;
	for (size_t i = 0; is_gap(m, last_ms) && i < m->deployment_count; i++) {
		struct deployment *d = m->deployments[i];

		if (d->gone || d->complete_ms == 0)
			continue;
		add_gap(d, last_ms, now_ms + m->late_after_ms);
		contact_log_gap(m, d, model_wall_ms(m, last_ms), wall_ms);
	}
}

/* True if the servers that report on the hidden ones are all down. */
static bool is_blind(const struct model *m, const struct deployment *d)
{
	bool has_hidden = false;

	for (size_t i = 0; i < d->member_count; i++) {
		if (node_replies(member_at(m, d, i)))
			return false;
		has_hidden |=
		    member_at(m, d, i)->is_hidden && member_at(m, d, i)->link.last_reply_ms == 0;
	}
	return has_hidden && d->kind == KIND_CLUSTER && is_gap(m, last_reply_ms(m, d));
}

void contact_update(struct model *m, struct deployment *d)
{
	struct contact *c = &d->contact;

	begin_if_silent(m, d);
	if (c->is_lost && is_gap(m, c->since_ms))
		add_gap(d, c->since_ms, m->now_ms + JITTER_MS);
	else if (is_blind(m, d))
		add_gap(d, last_reply_ms(m, d), m->now_ms + m->late_after_ms);
	if (c->is_lost && c->back_ms == 0 && has_sign_of_life(m, d)) {
		c->back_ms = m->now_ms;
		m->changed |= TOPIC_HEALTH;
	}
	if (c->back_ms != 0 && (m->now_ms - c->back_ms > RECONNECT_MS || !awaits_servers(m, d)))
		end_contact_loss(m, d);
}

bool contact_absorbs_event(struct model *m, struct deployment *d, struct node *n)
{
	bool was_unlogged = n->link.is_unlogged;

	n->link.is_unlogged = n->link.lost_with_all = false;
	if (!d || n->link.lost_ms == 0)
		return was_unlogged;
	n->link.lost_with_all = contact_gap_start(d, m->now_ms) != 0;
	begin_if_silent(m, d);
	if (!d->contact.is_lost || !has_timed_out(&n->link))
		return false;
	if (!d->contact.is_logged)
		log_contact_loss(m, d);
	n->link.is_unlogged = n->link.lost_with_all = true;
	return true;
}
