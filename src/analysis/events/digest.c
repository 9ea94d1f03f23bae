#include "analysis/events/digest.h"

#include <stdlib.h>

#include "analysis/health/health.h"
#include "analysis/health/peer_report.h"
#include "base/text.h"
#include "analysis/reach/access.h"

#define MOMENT_MS    60000  /* an event that nothing ends is over after this long */
#define AFTERMATH_MS 10000  /* a change of role or a restart has settled after this long */
#define INCIDENT_MS  300000 /* milestones further apart belong to different incidents */
#define POLL_LAG_MS  2000   /* a master can report a resync this long before its replica does */
#define RECENT_MAX   256    /* bounds the searches during a flood of events */

/* --- what is over ----------------------------------------------------------------------------- */

static bool reports_down(const struct event *e)
{
	return e->kind == EVENT_SDOWN || e->kind == EVENT_ODOWN || e->kind == EVENT_NODE_FAIL ||
	       e->kind == EVENT_NODE_PFAIL || e->kind == EVENT_LINK_LOST;
}

static bool reports_change(const struct event *e)
{
	return e->kind == EVENT_SWITCH_MASTER || e->kind == EVENT_OWN_ROLE_CHANGED ||
	       e->kind == EVENT_TRY_FAILOVER || e->kind == EVENT_RESTARTED ||
	       e->kind == EVENT_REBOOT;
}

/* "-sdown" ends "+sdown". Returns EVENT_UNKNOWN if no event ends this one. */
static enum event_kind ending_of(const struct event *e)
{
	char name[64];

	if (e->name[0] != '+' || e->kind == EVENT_UNKNOWN)
		return EVENT_UNKNOWN;
	text_format(name, sizeof(name), "-%s", event_kind_info(e->kind)->name + 1);
	return event_kind_find(name);
}

static bool have_same_subject(const struct event *a, const struct event *b)
{
	return a->deployment_id == b->deployment_id &&
	       (a->node_id == b->node_id ||
		(!reports_down(a) && a->kind != EVENT_PROBLEM && a->severity == SEVERITY_CRITICAL &&
		 a->group_id == b->group_id && a->kind != EVENT_TILT));
}

static bool replaces_subject(const struct event *later, const struct event *e)
{
	return later->kind == EVENT_SWITCH_MASTER && later->node_id == e->node_id;
}

static bool was_replaced(const struct model *m, const struct event *e)
{
	for (const struct event *later = e;
	     (later = event_log_from(model_events(m), later->seq + 1));)
		if (replaces_subject(later, e))
			return true;
	return false;
}

bool event_is_over(const struct model *m, const struct event *e, int64_t now_ms)
{
	if (e->severity < SEVERITY_WARNING || e->kind == EVENT_WRITES_LOST)
		return false;
	const struct node *n = model_node(m, e->node_id);
	enum event_kind ending = ending_of(e);
	int open = 1; /* a server can have several problems at a time */

	if (e->kind == EVENT_RESYNC && e->servers <= 1)
		return !n || (!node_is_connected(n) && now_ms - e->mono_ms > MOMENT_MS) ||
		       server_last_role(n) != ROLE_REPLICA ||
		       n->sync.down_ms > e->mono_ms + POLL_LAG_MS ||
		       (server_was_linked(n) && n->info_at_ms >= e->mono_ms);
	/* After a failover, -odown only means that the Sentinels have stopped voting. */
	if (e->kind == EVENT_ODOWN && was_replaced(m, e))
		ending = EVENT_SDOWN_OVER;
	if (ending == EVENT_UNKNOWN)
		return now_ms - e->mono_ms > (reports_change(e) ? AFTERMATH_MS : MOMENT_MS);
	/* The Sentinels send no -sdown or -odown for a master that they have replaced. */
	if (reports_down(e) && (!n || (node_is_connected(n) && n->link.since_ms > e->mono_ms)))
		return true;
	for (const struct event *later = e;
	     open > 0 && (later = event_log_from(model_events(m), later->seq + 1));) {
		if (replaces_subject(later, e) &&
		    (e->kind == EVENT_ODOWN || e->kind == EVENT_SDOWN) && peer_report_is_up(m, n))
			return true;
		if (later->kind == ending ||
		    (later->kind == EVENT_PROBLEM && e->kind == EVENT_PROBLEM))
			open += !have_same_subject(e, later) ? 0 : later->kind == ending ? -1 : 1;
	}
	return open == 0;
}

enum severity event_shown_severity(const struct model *m, const struct event *e, int64_t now_ms)
{
	const struct node *n = model_node(m, e->node_id);

	/* Once the master is replaced, only a server is down. */
	if (e->kind == EVENT_ODOWN && was_replaced(m, e) && !event_is_over(m, e, now_ms))
		return SEVERITY_WARNING;
	if (e->kind != EVENT_DISAGREEMENT || !n)
		return e->severity;
	const struct problem lead = node_lead(m, n, now_ms);

	return problem_is_demotion(&lead) ? SEVERITY_WARNING : e->severity;
}

/* --- the choice ------------------------------------------------------------------------------- */

struct choice {
	const struct model *m;
	const struct event_log *log;
	const struct deployment *d;
	size_t rows;
	struct digest *out;
};

static bool is_bookkeeping(const struct event *e)
{
	static const bool kinds[EVENT_KIND_COUNT] = {
	    [EVENT_ACTION] = true, [EVENT_STREAM] = true,     [EVENT_STREAM_OVER] = true,
	    [EVENT_CAUSE] = true,  [EVENT_CAUSE_OVER] = true, [EVENT_WRITES_KEPT_OVER] = true,
	};

	/* A switchover shortens failover-timeout, and lets it expire. */
	return kinds[e->kind] ||
	       (e->kind == EVENT_SET && text_contains(e->detail, "failover-timeout")) ||
	       (e->kind == EVENT_UNWATCHED && e->what != WHAT_CHANGE) ||
	       (e->kind == EVENT_FAILOVER_END_FOR_TIMEOUT && e->severity < SEVERITY_WARNING);
}

static bool belongs(const struct choice *c, const struct event *e)
{
	return (e->deployment_id == 0 || e->deployment_id == c->d->id) && e->what != WHAT_SAME_LOSS;
}

/* The Sentinels report a restart seconds after redoubt does, which would read as a second one. */
static bool repeats_restart(const struct choice *c, const struct event *e, size_t at)
{
	for (size_t back = 1; e->kind == EVENT_REBOOT && back <= at && back <= RECENT_MAX; back++) {
		const struct event *before = event_log_at(c->log, at - back);

		if (before->kind == EVENT_RESTARTED && before->node_id == e->node_id)
			return e->mono_ms - before->mono_ms <= MOMENT_MS;
	}
	return false;
}

/* Returns the newest event for the dashboard below the index *at, or NULL. */
static const struct event *previous(const struct choice *c, size_t *at)
{
	while (*at > 0) {
		const struct event *e = event_log_at(c->log, --*at);

		if (belongs(c, e) && event_is_notable(e) && !access_explains(c->m, e) &&
		    !is_bookkeeping(e) && !repeats_restart(c, e, *at))
			return e;
	}
	return NULL;
}

static void choose(struct choice *c, const struct event *e)
{
	for (size_t i = 0; i < c->out->count; i++)
		if (c->out->seqs[i] == e->seq)
			return;
	if (c->out->count < c->rows)
		c->out->seqs[c->out->count++] = e->seq;
}

static bool is_promotion(const struct choice *c, const struct event *e)
{
	if (c->d->kind == KIND_SENTINEL)
		return e->kind == EVENT_PROMOTED_SLAVE || e->kind == EVENT_SWITCH_MASTER;
	return e->kind == EVENT_OWN_ROLE_CHANGED && e->what == WHAT_PROMOTION;
}

static bool is_failure(const struct choice *c, const struct event *e)
{
	return e->kind == EVENT_ODOWN || e->kind == EVENT_NODE_FAIL ||
	       (e->kind == EVENT_SDOWN && e->what == WHAT_ELSE) ||
	       (e->kind == EVENT_LINK_LOST && c->d->kind == KIND_REPLICATION);
}

/* Returns the index after the last promotion and its aftermath, or 0. A cluster's promotion can be
 * polled before the failure. */
static size_t end_of_failover(const struct choice *c)
{
	size_t at = event_log_count(c->log);
	const struct event *e, *later;

	do
		e = previous(c, &at);
	while (e && !is_promotion(c, e));
	while (e && (later = event_log_at(c->log, ++at)) && c->d->kind == KIND_CLUSTER)
		if (later->mono_ms - e->mono_ms > AFTERMATH_MS)
			break;
	return at;
}

/* Lists the milestones of the last incident with a promotion, newest first. */
static size_t find_milestones(const struct choice *c, const struct event **out)
{
	const struct event *e;
	size_t count = 0;

	for (size_t at = end_of_failover(c); count < DIGEST_ROWS_MAX && (e = previous(c, &at));) {
		bool is_repeated = false, is_replaced = c->d->kind != KIND_SENTINEL;

		if (count > 0 && out[count - 1]->mono_ms - e->mono_ms > INCIDENT_MS)
			break;
		if (!is_promotion(c, e) && !is_failure(c, e))
			continue;
		for (size_t i = 0; i < count; i++) {
			is_replaced |= out[i]->group_id == e->group_id;
			is_repeated |= out[i]->group_id == e->group_id && out[i]->kind == e->kind;
		}
		if (is_repeated && is_promotion(c, e))
			break;
		if (!is_repeated && (is_replaced || is_promotion(c, e)))
			out[count++] = e;
	}
	return count;
}

/* Where several masters failed together, one whole failover tells more than the ends of many. */
static void choose_milestones(struct choice *c, const struct event *const *milestones, size_t count)
{
	for (size_t i = 0; i < count; i++)
		for (size_t k = 0; k < count && is_promotion(c, milestones[i]); k++)
			if (milestones[k]->group_id == milestones[i]->group_id)
				choose(c, milestones[k]);
	for (size_t i = 0; i < count; i++)
		choose(c, milestones[i]);
}

/* True if the server was already reported down: the Sentinels repeat that after a failover. */
static bool is_still_down(const struct choice *c, const struct event *e, size_t at)
{
	const struct event *before;

	for (int i = 0; e->kind == EVENT_SDOWN && e->what != WHAT_ELSE && i < RECENT_MAX &&
			(before = previous(c, &at));
	     i++)
		if (before->node_id == e->node_id &&
		    (before->kind == EVENT_LINK_LOST || before->kind == EVENT_SDOWN ||
		     before->kind == EVENT_SDOWN_OVER))
			return before->kind != EVENT_SDOWN_OVER;
	return false;
}

static void choose_faults(struct choice *c, const struct event *failover, int64_t now_ms)
{
	size_t at = event_log_count(c->log);
	const struct event *e;

	/* The newest event always has a row, unless the failover needs it. */
	for (int i = 0; i < RECENT_MAX && c->out->count + 1 < c->rows && (e = previous(c, &at)) &&
			e != failover;
	     i++) {
		bool is_new = !failover || e->mono_ms - failover->mono_ms > AFTERMATH_MS;

		if (e->kind == EVENT_NOTE && now_ms - e->mono_ms <= MOMENT_MS)
			choose(c, e);
		/* A replaced master always returns as a second one. */
		if (failover && e->kind == EVENT_DISAGREEMENT && e->node_id == failover->node_id)
			continue;
		if ((e->severity == SEVERITY_CRITICAL ||
		     (is_new && reports_down(e) && !is_still_down(c, e, at))) &&
		    e->kind != EVENT_WRITES_LOST && !event_is_over(c->m, e, now_ms))
			choose(c, e);
	}
}

/* True if redoubt had lost the server of e by the end of the failover. */
static bool was_lost_in(const struct choice *c, const struct event *failover, const struct event *e,
			size_t at)
{
	for (size_t back = 1; back <= at && back <= RECENT_MAX; back++) {
		const struct event *before = event_log_at(c->log, at - back);

		if (before->kind == EVENT_LINK_LOST && before->node_id == e->node_id)
			return before->mono_ms - failover->mono_ms <= AFTERMATH_MS;
	}
	return e->node_id == failover->node_id;
}

/* The return of the servers that failed still belongs to the failover. */
static bool starts_news(const struct choice *c, const struct event *failover, const struct event *e,
			size_t at)
{
	if (e->mono_ms - failover->mono_ms > INCIDENT_MS || e->what == WHAT_CHANGE)
		return true;
	if (event_is_of_link(e) && e->n[LINK_SERVERS] > 0)
		return true;
	if (e->mono_ms - failover->mono_ms <= AFTERMATH_MS)
		return false;
	if (e->kind == EVENT_LINK_LOST) /* one connection of redoubt's own is no incident */
		return false;
	if (e->kind == EVENT_RESTARTED || reports_down(e))
		return !was_lost_in(c, failover, e, at);
	return e->kind == EVENT_NO_CONTACT;
}

/* The events of a later incident displace the failover, even when that incident is over. */
static void choose_news(struct choice *c, const struct event *failover)
{
	const struct event *later[RECENT_MAX], *e;
	size_t at = event_log_count(c->log), count = 0, news = 0;

	while (failover && count < RECENT_MAX && (e = previous(c, &at)) && e != failover) {
		later[count++] = e;
		if (starts_news(c, failover, e, at))
			news = count;
	}
	for (size_t i = 0; i < news; i++)
		choose(c, later[i]);
}

static int by_seq(const void *left, const void *right)
{
	const uint64_t *a = left, *b = right;

	return (*a > *b) - (*a < *b);
}

void digest_of(const struct model *m, uint32_t deployment_id, size_t rows, int64_t seen_ms,
	       int64_t now_ms, struct digest *out)
{
	struct choice c = {m, model_events(m), model_deployment(m, deployment_id),
			   rows < DIGEST_ROWS_MAX ? rows : DIGEST_ROWS_MAX, out};
	const struct event *milestones[DIGEST_ROWS_MAX] = {NULL}, *e;

	out->count = 0;
	if (!c.d)
		return;
	for (size_t at = event_log_count(c.log); at-- > 0;) {
		e = event_log_at(c.log, at);
		if ((e->kind == EVENT_WRITES_LOST || e->kind == EVENT_DATA_LOST) &&
		    belongs(&c, e) && e->mono_ms > seen_ms && out->count < c.rows / 2)
			choose(&c, e);
	}
	size_t count = find_milestones(&c, milestones);

	choose_faults(&c, milestones[0], now_ms);
	choose_news(&c, milestones[0]);
	choose_milestones(&c, milestones, count);
	for (size_t at = event_log_count(c.log);
	     out->count < c.rows / 2 && (e = previous(&c, &at));)
		if (e->severity == SEVERITY_CRITICAL && e->mono_ms > seen_ms)
			choose(&c, e);
	for (size_t at = event_log_count(c.log); out->count < c.rows && (e = previous(&c, &at));)
		choose(&c, e);
	qsort(out->seqs, out->count, sizeof(out->seqs[0]), by_seq);
}
