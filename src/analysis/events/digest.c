#include "analysis/events/digest.h"

#include "analysis/health/health.h"
#include "analysis/health/peer_report.h"
#include "base/number.h"
#include "base/text.h"
#include "analysis/reach/access.h"

#define MOMENT_MS    60000  /* an event that nothing ends is over after this long */
#define AFTERMATH_MS 10000  /* a change of role or a restart has settled after this long */
#define INCIDENT_MS  300000 /* for this long, the last failover stays in sight */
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
	bool is_about_group = a->severity == SEVERITY_CRITICAL && !reports_down(a) &&
			      a->kind != EVENT_PROBLEM && a->kind != EVENT_TILT;

	return a->deployment_id == b->deployment_id &&
	       (a->node_id == b->node_id || (is_about_group && a->group_id == b->group_id));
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

static bool resync_is_over(const struct node *n, const struct event *e, int64_t now_ms)
{
	if (!node_is_connected(n) && now_ms - e->mono_ms > MOMENT_MS)
		return true;
	return server_last_role(n) != ROLE_REPLICA || n->sync.down_ms > e->mono_ms + POLL_LAG_MS ||
	       (server_was_linked(n) && n->info_at_ms >= e->mono_ms);
}

bool event_is_over(const struct model *m, const struct event *e, int64_t now_ms)
{
	if (e->severity < SEVERITY_WARNING || e->kind == EVENT_WRITES_LOST)
		return false;
	const struct node *n = model_node(m, e->node_id);
	enum event_kind ending = ending_of(e);
	int open = 1; /* a server can have several problems at a time */

	if (e->kind == EVENT_RESYNC && e->servers <= 1)
		return !n || resync_is_over(n, e, now_ms);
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

/* --- what matters ----------------------------------------------------------------------------- */

struct entry {
	const struct event *event;
	const struct failover_record *failover; /* of which it is a step; or NULL */
	bool is_milestone, is_outcome; /* the outcome is the newest report of the promotion */
	bool is_chosen;
};

struct choice {
	const struct model *m;
	uint32_t deployment_id;
	struct entry entries[RECENT_MAX]; /* newest first */
	size_t count, rows_left;
	const struct failover_record
	    *failovers[FAILOVERS_MAX]; /* of the entries' time, newest first */
	size_t failover_count;
};

static bool is_bookkeeping(const struct event *e)
{
	static const bool kinds[EVENT_KIND_COUNT] = {
	    [EVENT_ACTION] = true, [EVENT_STREAM] = true,     [EVENT_STREAM_OVER] = true,
	    [EVENT_CAUSE] = true,  [EVENT_CAUSE_OVER] = true, [EVENT_WRITES_KEPT_OVER] = true,
	};

	/* A switchover shortens failover-timeout, and lets it expire. */
	if (e->kind == EVENT_SET)
		return text_contains(e->detail, "failover-timeout");
	if (e->kind == EVENT_FAILOVER_END_FOR_TIMEOUT)
		return e->severity < SEVERITY_WARNING;
	return kinds[e->kind] || (e->kind == EVENT_UNWATCHED && e->what != WHAT_CHANGE);
}

/* The Sentinels report a restart seconds after redoubt does, which would read as a second one. */
static bool repeats_restart(const struct event_log *log, const struct event *e, size_t at)
{
	for (size_t back = 1; e->kind == EVENT_REBOOT && back <= at && back <= RECENT_MAX; back++) {
		const struct event *before = event_log_at(log, at - back);

		if (before->kind == EVENT_RESTARTED && before->node_id == e->node_id)
			return e->mono_ms - before->mono_ms <= MOMENT_MS;
	}
	return false;
}

/* The Sentinels report a dead peer once for each master. */
static bool repeats_for_other_master(const struct choice *c, const struct event *e)
{
	const struct node *n = e->kind == EVENT_SDOWN || e->kind == EVENT_SDOWN_OVER
				   ? model_node(c->m, e->node_id)
				   : NULL;

	for (size_t i = 0; n && n->is_sentinel && i < c->count; i++) {
		const struct event *newer = c->entries[i].event;

		if (newer->node_id == e->node_id && newer->kind == e->kind &&
		    newer->group_id != e->group_id)
			return newer->mono_ms - e->mono_ms <= MOMENT_MS;
	}
	return false;
}

static bool matters(const struct choice *c, const struct event *e, size_t at)
{
	if (c->deployment_id != 0 && e->deployment_id != 0 && e->deployment_id != c->deployment_id)
		return false;
	return e->what != WHAT_SAME_LOSS && event_is_notable(e) && !access_explains(c->m, e) &&
	       !is_bookkeeping(e) && !repeats_restart(model_events(c->m), e, at) &&
	       !repeats_for_other_master(c, e);
}

/* --- the steps of a failover ------------------------------------------------------------------ */

static bool is_promotion(const struct failover_record *f, const struct event *e)
{
	if (f->kind == KIND_SENTINEL)
		return e->kind == EVENT_PROMOTED_SLAVE || e->kind == EVENT_SWITCH_MASTER;
	return e->kind == EVENT_OWN_ROLE_CHANGED && e->what == WHAT_PROMOTION;
}

static bool is_failure(const struct failover_record *f, const struct event *e)
{
	return e->kind == EVENT_ODOWN || e->kind == EVENT_NODE_FAIL ||
	       (e->kind == EVENT_SDOWN && e->what == WHAT_ELSE) ||
	       (e->kind == EVENT_LINK_LOST && f->kind == KIND_REPLICATION);
}

static bool concerns(const struct failover_record *f, const struct event *e)
{
	bool is_of_old_master = e->node_id == f->old_master_id;

	if (e->deployment_id != f->deployment_id)
		return false;
	if (reports_down(e))
		return is_of_old_master;
	if (e->kind == EVENT_CLUSTER_DOWN || e->kind == EVENT_CLUSTER_UP)
		return true;
	if (e->kind == EVENT_OWN_ROLE_CHANGED || e->kind == EVENT_SLOTS_MOVED)
		return is_of_old_master || e->node_id == f->new_master_id;
	return e->group_id == f->group_id && (e->kind == EVENT_TRY_FAILOVER ||
					      e->kind == EVENT_FAILOVER_END || is_promotion(f, e));
}

static bool is_over_at(const struct failover_record *f, int64_t at_ms)
{
	return f->over && at_ms > f->over_ms + AFTERMATH_MS;
}

/* A failover that ended without a promotion has no outcome that could stand for its events. */
static void collect_failovers(struct choice *c)
{
	int64_t oldest_ms = INT64_MAX;

	for (size_t i = 0; i < c->count; i++)
		oldest_ms = min_i64(oldest_ms, c->entries[i].event->mono_ms);
	for (size_t i = model_failover_count(c->m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(c->m, i);

		if (!is_over_at(f, oldest_ms) && (!f->over || failover_replaced_ms(f) != 0) &&
		    !failover_lost_race(c->m, f))
			c->failovers[c->failover_count++] = f;
	}
}

static const struct failover_record *failover_of(const struct choice *c, const struct event *e)
{
	for (size_t i = 0; i < c->failover_count; i++) {
		const struct failover_record *f = c->failovers[i];

		if (!is_over_at(f, e->mono_ms) && concerns(f, e) &&
		    e->mono_ms >= failover_begin_ms(f) - POLL_LAG_MS)
			return f;
	}
	return NULL;
}

/* The newer entries must have their failovers already. */
static void find_failover(const struct choice *c, struct entry *entry)
{
	const struct event *e = entry->event;
	const struct failover_record *f = entry->failover = failover_of(c, e);

	if (!f)
		return;
	entry->is_outcome = is_promotion(f, e);
	entry->is_milestone = entry->is_outcome || is_failure(f, e);
	for (const struct entry *newer = c->entries; newer < entry; newer++) {
		if (newer->failover != f || !newer->is_milestone)
			continue;
		entry->is_outcome &= !newer->is_outcome;
		entry->is_milestone &= newer->event->kind != e->kind;
	}
}

/* --- the choice ------------------------------------------------------------------------------- */

static void choose(struct choice *c, struct entry *entry)
{
	if (entry->is_chosen || c->rows_left == 0)
		return;
	entry->is_chosen = true;
	c->rows_left--;
}

/* False for a step that its failover's outcome stands for. */
static bool has_own_row(const struct choice *c, const struct entry *entry)
{
	for (const struct entry *other = c->entries;
	     entry->failover && other < c->entries + c->count; other++)
		if (other->failover == entry->failover && other->is_outcome)
			return other == entry;
	return true;
}

static bool stays_in_sight(const struct choice *c, const struct entry *entry, int64_t seen_ms,
			   int64_t now_ms)
{
	const struct event *e = entry->event;

	if (e->kind == EVENT_WRITES_LOST || e->kind == EVENT_DATA_LOST)
		return e->mono_ms > seen_ms;
	if (e->kind == EVENT_NOTE)
		return now_ms - e->mono_ms <= MOMENT_MS;
	return !entry->failover && e->severity == SEVERITY_CRITICAL &&
	       !event_is_over(c->m, e, now_ms);
}

/* Returns the newest step of the last failover, if that is recent; else NULL. */
static struct entry *last_failover_step(struct choice *c, int64_t now_ms)
{
	for (struct entry *entry = c->entries; entry < c->entries + c->count; entry++)
		if (entry->is_milestone)
			return now_ms - entry->event->mono_ms <= INCIDENT_MS ? entry : NULL;
	return NULL;
}

/* True if that step's failover runs, or if all its milestones fit beside the newer events. */
static bool can_unfold(const struct choice *c, const struct entry *last)
{
	size_t wanted = 0;

	for (const struct entry *entry = c->entries; entry < c->entries + c->count; entry++)
		if (entry->failover == last->failover)
			wanted += entry->is_milestone && !entry->is_chosen;
		else
			wanted += entry < last && !entry->failover && !entry->is_chosen;
	return !last->failover->over || wanted <= c->rows_left;
}

/* A lost host fails over several masters at once. Each outcome matters more than the steps of one. */
static void choose_concurrent_outcomes(struct choice *c, const struct failover_record *last)
{
	for (struct entry *entry = c->entries; entry < c->entries + c->count; entry++)
		if (entry->is_outcome &&
		    (entry->failover == last || entry->event->mono_ms > failover_begin_ms(last)))
			choose(c, entry);
}

/* Returns the last failover if its steps get rows of their own; else NULL. */
static const struct failover_record *choose_last_failover(struct choice *c, int64_t now_ms)
{
	const struct entry *last = last_failover_step(c, now_ms);

	if (!last)
		return NULL;
	choose_concurrent_outcomes(c, last->failover);
	if (!can_unfold(c, last))
		return NULL;
	for (struct entry *entry = c->entries; entry < c->entries + c->count; entry++)
		if (entry->failover == last->failover && entry->is_milestone)
			choose(c, entry);
	for (struct entry *entry = c->entries; entry < last; entry++)
		if (!entry->failover)
			choose(c, entry);
	return last->failover;
}

/* Returns the newest milestone of f that has no row; or NULL. */
static struct entry *hidden_milestone(struct choice *c, const struct failover_record *f)
{
	for (struct entry *entry = c->entries; entry < c->entries + c->count; entry++)
		if (entry->failover == f && entry->is_milestone && !entry->is_chosen)
			return entry;
	return NULL;
}

/* Sentinels report a promotion twice. The second report gives its row to a hidden milestone. */
static void merge_promotions(struct choice *c, struct entry *outcome)
{
	struct entry *hidden = hidden_milestone(c, outcome->failover);

	for (struct entry *first = outcome + 1; hidden && first < hidden; first++) {
		if (first->failover != outcome->failover || !first->is_milestone ||
		    !is_promotion(first->failover, first->event))
			continue;
		outcome->is_chosen = outcome->is_outcome = false;
		hidden->is_chosen = first->is_outcome = true;
		return;
	}
}

void digest_of(const struct model *m, uint32_t deployment_id, size_t rows, int64_t seen_ms,
	       int64_t now_ms, struct digest *out)
{
	const struct event_log *log = model_events(m);
	struct choice c = {.m = m, .deployment_id = deployment_id};
	struct entry *entry;

	for (size_t at = event_log_count(log); at-- > 0 && c.count < RECENT_MAX;)
		if (matters(&c, event_log_at(log, at), at))
			c.entries[c.count++].event = event_log_at(log, at);
	struct entry *end = c.entries + c.count;

	collect_failovers(&c);
	for (entry = c.entries; entry < end; entry++)
		find_failover(&c, entry);
	rows = c.rows_left = rows < DIGEST_ROWS_MAX ? rows : DIGEST_ROWS_MAX;
	for (entry = c.entries; entry < end && c.rows_left == rows; entry++)
		if (has_own_row(&c, entry))
			choose(&c, entry);
	for (entry = c.entries; entry < end && c.rows_left > (rows - 1) / 2; entry++)
		if (stays_in_sight(&c, entry, seen_ms, now_ms))
			choose(&c, entry);
	const struct failover_record *unfolded = choose_last_failover(&c, now_ms);

	for (entry = c.entries; entry < end && c.rows_left > rows / 2; entry++)
		if (entry->event->severity == SEVERITY_CRITICAL &&
		    entry->event->mono_ms > seen_ms && has_own_row(&c, entry))
			choose(&c, entry);
	for (entry = c.entries; entry < end && c.rows_left > 0; entry++)
		if (entry->is_milestone || has_own_row(&c, entry) || entry->failover == unfolded)
			choose(&c, entry);
	for (entry = c.entries; entry < end; entry++)
		choose(&c, entry);
	for (entry = c.entries; entry < end; entry++)
		if (entry->is_chosen && entry->is_outcome && entry->failover != unfolded)
			merge_promotions(&c, entry);
	out->count = 0;
	for (size_t i = c.count; i-- > 0;) {
		entry = &c.entries[i];
		if (!entry->is_chosen)
			continue;
		out->seqs[out->count] = entry->event->seq;
		bool is_folded = entry->is_outcome && entry->failover != unfolded &&
				 hidden_milestone(&c, entry->failover);

		out->folded[out->count++] = is_folded ? entry->failover : NULL;
	}
}
