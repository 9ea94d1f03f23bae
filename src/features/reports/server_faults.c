#include "features/reports/server_faults.h"

#include <string.h>

#include "analysis/health/availability.h"
#include "analysis/health/outages.h"
#include "analysis/reach/access.h"
#include "analysis/reach/cause_text.h"
#include "base/mem.h"
#include "base/number.h"
#include "model/host_names.h"
#include "model/inventory/node_labels.h"
#include "model/presence.h"

#define RESTART_SEEN_MS 3000 /* from a reconnection to the INFO that reveals a restart */
#define NEW_PROCESS_MS                                                                             \
	5000 /* a younger one may have restarted in a fault that redoubt did not see */
#define UPTIME_ROUNDING_MS 1000
#define BUSY_THRESHOLD_MS  5000 /* the default of busy-reply-threshold */
#define POLLS_AROUND_MS    3000 /* by which a silence can seem longer than its stall */
#define DIAGNOSIS_MS       5000 /* by which a +cause can precede or follow its fault */

struct fault_scan {
	const struct model *m;
	struct server_faults *out;
	int64_t now_ms;
	int64_t silent_ms, contact_ms; /* the start and end of the last loss of contact */
};

uint32_t server_fault_id(const struct model *m, uint32_t node_id)
{
	return model_node(m, node_id) ? model_node_resolve(m, node_id) : node_id;
}

static struct server_fault *latest_of(const struct fault_scan *s, const struct event *e)
{
	for (size_t i = s->out->count; i-- > 0;)
		if (s->out->items[i].node_id == server_fault_id(s->m, e->node_id))
			return &s->out->items[i];
	return NULL;
}

/* The servers that stay silent after a loss of contact get their events only at its end. */
static struct server_fault *begin(struct fault_scan *s, const struct event *e)
{
	int64_t silent_ms = e->kind == EVENT_LINK_LOST ? e->n[LINK_SILENT_MS] : 0;
	bool is_in_gap = e->mono_ms == s->contact_ms || e->kind == EVENT_RESTARTED;
	struct server_fault *f = MEM_APPEND(s->out->items, s->out->count, s->out->cap);

	*f = (struct server_fault){.event = e,
				   .node_id = server_fault_id(s->m, e->node_id),
				   .from_ms = e->mono_ms,
				   .to_ms = s->now_ms,
				   .is_master = outage_event_is_of_master(s->m, e),
				   .is_silent = is_in_gap || silent_ms > LINK_NEVER_REPLIED,
				   .precedes_start = silent_ms == LINK_NEVER_REPLIED,
				   .began_in_gap = is_in_gap};
	if (f->is_silent)
		f->from_ms = is_in_gap ? s->silent_ms : e->mono_ms - silent_ms;
	return f;
}

static void end(struct server_fault *f, const struct event *e)
{
	if (!f || f->is_over)
		return;
	f->is_over = true;
	f->to_ms = e->mono_ms;
}

static void read_restart(struct fault_scan *s, const struct event *e)
{
	struct server_fault *f = latest_of(s, e);

	if (f && (f->outcome == OUTCOME_RESTARTED || f->to_ms + RESTART_SEEN_MS < e->mono_ms))
		f = NULL;
	if (!f && e->mono_ms <= s->contact_ms && e->servers <= 1)
		f = begin(s, e);
	if (f)
		f->outcome = OUTCOME_RESTARTED;
	end(f, e);
}

/* Without a failover's record, a server counts as the master that it has only become. */
static void read_promotion(const struct fault_scan *s, const struct event *e)
{
	struct server_fault *f = latest_of(s, e);

	if (f && f->precedes_start)
		f->is_master = false;
}

static bool lasts_until(const struct server_fault *f, const struct event *e)
{
	return f->from_ms <= e->mono_ms && e->mono_ms <= f->to_ms;
}

static bool is_named_by(const struct model *m, const struct server_fault *f,
			const struct event *cause)
{
	const struct node *n = model_node(m, f->node_id);
	char host[ENDPOINT_TEXT_BYTES];

	/* The node may have left, or have another address by now. */
	if (cause_event_names_server(cause, f->event->addr) ||
	    (n && cause_event_names_server(cause, endpoint_format(&n->addr, host))))
		return true;
	text_format(host, sizeof(host), "%s", f->event->addr);
	if (strrchr(host, ':'))
		*strrchr(host, ':') = '\0';
	return cause_event_names_host(cause, host) ||
	       (n && cause_event_names_host(cause, node_host(n)));
}

static bool blames_servers(const struct event *cause)
{
	int64_t kind = cause->n[CAUSE_KIND];

	return kind == ROOT_HOST_DOWN || kind == ROOT_PROCESS_HUNG || kind == ROOT_PROCESS_DOWN;
}

/* A host that is down replaces a first guess. A later refusal only shows that the host is back. */
static void read_cause(const struct fault_scan *s, const struct event *e)
{
	for (size_t i = 0; i < s->out->count; i++) {
		struct server_fault *f = &s->out->items[i];

		if (blames_servers(e) && lasts_until(f, e) && is_named_by(s->m, f, e) &&
		    (f->cause == ROOT_NONE || e->n[CAUSE_KIND] == ROOT_HOST_DOWN))
			f->cause = (enum root_kind)e->n[CAUSE_KIND];
	}
}

static bool names_stall(const struct event *e)
{
	return e->kind == EVENT_STOOD_STILL ||
	       (e->kind == EVENT_WRITES_REFUSED && e->n[REFUSED_WHY] == DENIED_BUSY);
}

/* A script gets BUSY replies only after busy-reply-threshold, and the slow log has a command at its end. */
static void read_stall(const struct fault_scan *s, const struct event *e)
{
	struct server_fault *f = latest_of(s, e);
	bool has_length = e->kind == EVENT_STOOD_STILL && e->n[STALL_LENGTH_MS] != 0;
	int64_t stall_ms = has_length ? e->n[STALL_LENGTH_MS] : BUSY_THRESHOLD_MS;

	if (!f || !f->is_silent || f->began_in_gap || f->stall || f->outcome == OUTCOME_RESTARTED)
		return;
	int64_t silent_ms = min_i64(f->to_ms, e->mono_ms) - f->from_ms;

	if (e->mono_ms <= f->to_ms + DIAGNOSIS_MS && silent_ms <= stall_ms + POLLS_AROUND_MS)
		f->stall = e;
}

static bool is_fault(const struct model *m, const struct event *e)
{
	return e->kind == EVENT_LINK_LOST && !e->brief && e->servers <= 1 &&
	       e->n[LINK_IS_SETUP] != 1 && !access_explains(m, e);
}

static void read_event(struct fault_scan *s, const struct event *e)
{
	if (is_fault(s->m, e)) {
		end(latest_of(s, e), e); /* its end fell between two sessions */
		begin(s, e);
	} else if (e->kind == EVENT_LINK_BACK) {
		end(latest_of(s, e), e);
	} else if (e->kind == EVENT_RESTARTED) {
		read_restart(s, e);
	} else if (e->kind == EVENT_OWN_ROLE_CHANGED && e->what == WHAT_PROMOTION) {
		read_promotion(s, e);
	} else if (names_stall(e)) {
		read_stall(s, e);
	} else if (e->kind == EVENT_CAUSE) {
		read_cause(s, e);
	} else if (e->kind == EVENT_NO_CONTACT) {
		s->silent_ms = e->mono_ms - e->n[CONTACT_SILENT_MS];
		s->contact_ms = INT64_MAX;
	} else if (e->kind == EVENT_NO_CONTACT_OVER && s->silent_ms != 0) {
		s->contact_ms = e->mono_ms;
	}
}

/* A new run id has logged +restarted. Only the uptime judges a server that redoubt had not seen before. */
static void judge_outcome(const struct model *m, struct server_fault *f)
{
	const struct node *n = model_node(m, f->node_id);

	if (f->outcome != OUTCOME_NOT_KNOWN || !f->is_over || !n || n->info_at_ms < f->to_ms)
		return;
	int64_t started_ms = node_started_ms(n);

	if (started_ms > f->from_ms + UPTIME_ROUNDING_MS &&
	    started_ms <= f->to_ms + UPTIME_ROUNDING_MS)
		f->outcome = OUTCOME_RESTARTED;
	else if (!f->precedes_start ||
		 (started_ms != 0 && started_ms < f->from_ms - NEW_PROCESS_MS))
		f->outcome = OUTCOME_SURVIVED;
}

void server_faults_of(const struct model *m, const struct deployment *d, int64_t now_ms,
		      struct server_faults *out)
{
	const struct event_log *log = model_events(m);
	struct fault_scan s = {.m = m, .out = out, .now_ms = now_ms};

	*out = (struct server_faults){0};
	for (size_t i = 0; i < event_log_count(log); i++) {
		const struct event *e = event_log_at(log, i);

		if (e->deployment_id == d->id && e->mono_ms <= now_ms)
			read_event(&s, e);
	}
	for (size_t i = 0; i < out->count; i++)
		judge_outcome(m, &out->items[i]);
}

const struct server_fault *server_fault_between(const struct server_faults *all, uint32_t node_id,
						int64_t from_ms, int64_t to_ms)
{
	for (size_t i = all->count; i-- > 0;) {
		const struct server_fault *f = &all->items[i];

		if (f->node_id == node_id && f->from_ms <= to_ms && f->to_ms >= from_ms)
			return f;
	}
	return NULL;
}

/* Its peers can report a server as reachable for some seconds after it has failed. */
static bool supersedes(const struct server_fault *f, const struct event *cause)
{
	if (cause->n[CAUSE_KIND] == ROOT_REDOUBT_CUT_OFF)
		return f->cause != ROOT_NONE || f->outcome == OUTCOME_RESTARTED;
	return blames_servers(cause);
}

bool server_faults_cover(const struct model *m, const struct server_faults *all,
			 const struct event *e)
{
	int64_t lost = 0;
	bool is_named = false;

	for (size_t i = 0; names_stall(e) && i < all->count; i++)
		if (all->items[i].stall == e)
			return true;
	if (e->kind != EVENT_CAUSE)
		return is_fault(m, e);
	for (size_t i = 0; i < all->count; i++) {
		const struct server_fault *f = &all->items[i];

		if (e->mono_ms < f->from_ms - DIAGNOSIS_MS || e->mono_ms > f->to_ms + DIAGNOSIS_MS)
			continue;
		lost++;
		is_named |= supersedes(f, e) && is_named_by(m, f, e);
	}
	return is_named && lost >= e->n[CAUSE_SERVERS];
}

/*
 * Claims no more than is proven. From outside, a hang looks like lost packets or like the last save
 * of a shutdown, a dead host looks like a cut, and anything on the path can close a connection.
 */
static const char *words_of(const struct model *m, const struct server_fault *f)
{
	const struct node *n = model_node(m, f->node_id);
	bool is_refused = f->cause == ROOT_PROCESS_DOWN ||
			  (!f->is_over && n && n->link.cause == LINK_CAUSE_REFUSED);
	bool was_closed = !f->is_silent && !f->precedes_start;

	if (f->cause == ROOT_HOST_DOWN && f->outcome == OUTCOME_SURVIVED)
		return "host cut off or frozen";
	if (f->cause == ROOT_HOST_DOWN)
		return was_closed ? "disconnected, then host down or cut off"
				  : "host down or cut off";
	if (was_closed && f->outcome != OUTCOME_SURVIVED &&
	    (is_refused || f->outcome == OUTCOME_RESTARTED))
		return "crashed or stopped";
	if (f->outcome == OUTCOME_SURVIVED && f->cause == ROOT_PROCESS_HUNG)
		return "hung, or packets to its port were lost";
	if (f->outcome == OUTCOME_SURVIVED && f->is_silent)
		return "hung or unreachable";
	if (f->precedes_start && f->event->detail[0])
		return f->event->detail;
	if (f->began_in_gap)
		return "fell silent with all others";
	return "out of contact with redoubt";
}

void server_fault_describe(const struct model *m, const struct server_fault *f,
			   char out[static SENTENCE_BYTES])
{
	static const char *const outcomes[] = {[OUTCOME_NOT_KNOWN] = "",
					       [OUTCOME_RESTARTED] = ", and later restarted",
					       [OUTCOME_SURVIVED] =
						   ", and returned without a restart"};
	const struct node *n = model_node(m, f->node_id);
	char addr[ENDPOINT_TEXT_BYTES];
	/* A host's name replaces only the present address. */
	bool is_named = n && node_host_name(n);

	text_format(out, SENTENCE_BYTES, "%s%s%s: ", n && n->is_sentinel ? "Sentinel " : "",
		    is_named ? endpoint_format(&n->addr, addr) : f->event->addr,
		    f->is_master ? " (master)" : "");
	/* The rate of refusals follows the reason. */
	if (f->stall)
		text_append(out, SENTENCE_BYTES, "%.*s", (int)strcspn(f->stall->detail, ";"),
			    f->stall->detail);
	else
		text_append(out, SENTENCE_BYTES, "%s%s", words_of(m, f), outcomes[f->outcome]);
}
