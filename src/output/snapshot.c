/* Writes the sections of a deployment in the text of --once (snapshot_private.h). */
#include <stdlib.h>
#include <string.h>

#include "analysis/alert/fault.h"
#include "analysis/cluster/dissent.h"
#include "analysis/cluster/open_slots.h"
#include "analysis/copies/best_copies.h"
#include "analysis/copies/copy_text.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/failover/readiness.h"
#include "analysis/failover/readiness_votes.h"
#include "analysis/failover/successor.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/liveness.h"
#include "analysis/reach/cause.h"
#include "analysis/reach/cause_text.h"
#include "analysis/replication/lag.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "analysis/state/group_state.h"
#include "analysis/status_line/headline.h"
#include "base/arena.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"
#include "base/wrap.h"
#include "model/cluster/agreement_cluster.h"
#include "model/cluster/slots.h"
#include "model/failover/manager.h"
#include "model/host_names.h"
#include "model/inventory/node_labels.h"
#include "model/server_kind.h"
#include "output/output_endpoints.h"
#include "output/output_load.h"
#include "output/snapshot_private.h"

/* --- the summary ------------------------------------------------------------------------------ */

#define OPEN_SLOTS_MAX 8

static bool snapshot_has_stated(const struct snapshot *s, const struct problem *p)
{
	for (size_t i = 0; i < s->stated.count; i++) {
		const struct problem *stated = &s->stated.items[i];

		if (stated->kind == p->kind && stated->node_id == p->node_id &&
		    (p->group_id == 0 || stated->group_id == p->group_id))
			return true;
	}
	return false;
}

static void add_clause(char text[static SENTENCE_BYTES], const char *clause)
{
	if (clause[0])
		text_append(text, SENTENCE_BYTES, "%s%s", text[0] ? "; " : "", clause);
}

/* Without a state of its own, such as NO MASTER, a problem's text is no effect on clients. */
static bool text_is_cause(const struct snapshot *s, const struct headline *h)
{
	return h->quotes_lead && h->is_health && h->effect[0] &&
	       s->verdict.lead.kind != PROBLEM_SLOT_HALF_OPEN;
}

static void add_impact(struct snapshot *s, const struct headline *h)
{
	const struct problem *lead = &s->verdict.lead;
	const struct problem_row *row = problem_row(lead->kind);
	char text[SENTENCE_BYTES] = "";

	add_clause(text, h->effect);
	if (!text_is_cause(s, h))
		add_clause(text, h->text);
	else if (h->warning_at > 0)
		text_append(text, sizeof(text), "%s", h->text + h->warning_at);
	add_clause(text, h->note);
	if (h->quotes_lead && lead->what < sizeof(row->means) / sizeof(*row->means) &&
	    row->means[lead->what] && !row->line && !h->adds_no_failover)
		add_clause(text, row->means[lead->what]);
	text_page_row(&s->page, h->health == HEALTH_OK ? "status" : "impact", "%s%s%s",
		      h->is_health ? "" : h->state, h->is_health ? "" : "  ", text);
}

static void add_causes(struct snapshot *s, const struct headline *h)
{
	const struct root_causes *all = root_causes_of(s->m, s->d);
	const struct root_cause *of_lead = root_cause_of_problem(s->m, &s->verdict.lead);
	struct format_ctx format = s->page.format;
	struct cause_text text;

	if (text_is_cause(s, h))
		text_page_row(&s->page, "cause", "%.*s",
			      h->warning_at > 0 ? (int)h->warning_at : SENTENCE_BYTES, h->text);
	/* On a single host, only an outage needs more than the table, which also has the ages. */
	if (all->host_count < 2 && (h->health < HEALTH_CRITICAL || h->quotes_lead))
		return;
	for (size_t i = 0; i < all->count; i++) {
		const struct root_cause *c = &all->items[i];

		if (c == of_lead && text_is_cause(s, h) && h->cause == ROOT_NONE &&
		    c->servers == 1 && c->kind != ROOT_REDOUBT_CUT_OFF)
			continue;
		format.without_ages = all->host_count < 2 || (c == of_lead && h->dates_cause);
		cause_describe(&format, c, &text);
		text_page_row(&s->page, "cause", "%s", text.full);
	}
}

/* True if p only restates the impact or a cause, or has a row of its own elsewhere. */
static bool is_implied(const struct snapshot *s, const struct problem *p)
{
	const struct problem *lead = &s->verdict.lead;
	bool has_own_row = problem_row(p->kind)->of_node ||
			   problem_row(p->kind)->alert == ALERT_SLOW ||
			   problem_row(p->kind)->alert == ALERT_ENDPOINT ||
			   p->kind == PROBLEM_SLOT_HALF_OPEN || p->kind == PROBLEM_NODE_DOUBTED;

	if (has_own_row || p->is_master_unresponsive || p->kind == PROBLEM_NO_HEALTHY_REPLICA)
		return true;
	if (problem_is_symptom(p) && root_cause_of_problem(s->m, p))
		return true;
	return p->kind != lead->kind && (lead->group_id == 0 || lead->group_id == p->group_id) &&
	       fault_explains(s->m, lead, p);
}

/* Lost slots are part of the impact; the other problems follow the causes. */
static void add_problems(struct snapshot *s, const struct problems *found, bool of_impact)
{
	struct format_ctx format = s->page.format;
	char text[SENTENCE_BYTES];

	format.with_means = true;
	for (size_t i = 0; i < found->count; i++) {
		const struct problem *p = &found->items[i];

		if ((p->kind == PROBLEM_SLOTS_LOST) != of_impact || is_implied(s, p) ||
		    snapshot_has_stated(s, p))
			continue;
		problem_format(&format, p, s->d->group_count > 1 ? SCOPE_ALL : SCOPE_ROLE, NULL,
			       text, sizeof(text));
		text_page_row(&s->page, of_impact ? "impact" : "also", "%s", text);
		problem_add_copy(&s->stated, p);
	}
}

/* Only the first half-open slot is a problem, and has a step in the plan. */
static void add_open_slots(struct snapshot *s)
{
	struct half_open_slot open[OPEN_SLOTS_MAX];
	char text[HALF_OPEN_BYTES];
	size_t count = half_open_slots(s->m, s->d, open, OPEN_SLOTS_MAX);
	bool has_first = snapshot_has_stated(s, &(struct problem){.kind = PROBLEM_SLOT_HALF_OPEN});

	if (count == 0 && slots_are_migrating(s->m, s->d))
		text_page_row(&s->page, "open slots", "a slot migration is not finished");
	for (size_t i = has_first; i < count && i < OPEN_SLOTS_MAX; i++)
		text_page_row(&s->page, "open slots", "%s: %s",
			      half_open_text(&open[i], text, sizeof(text)),
			      half_open_impact(&open[i]));
	if (count > OPEN_SLOTS_MAX)
		text_page_row(&s->page, "open slots", "and %zu more", count - OPEN_SLOTS_MAX);
}

static bool states_lead(const struct headline *h, const struct problem *lead)
{
	return h->quotes_lead || lead->kind == PROBLEM_CLUSTER_DOWN ||
	       (lead->kind == PROBLEM_FAILOVER_RUNS && h->topic == HEADLINE_CHANGE) ||
	       (lead->kind == PROBLEM_CKQUORUM_FAILS && h->unprotected);
}

void snapshot_summary(struct snapshot *s)
{
	struct problems found = {0};
	struct headline h;

	find_all_problems(s->m, s->d, s->now_ms, &found);
	problems_rank(&found);
	headline_of_impact(s->m, s->d, &s->verdict, s->now_ms, s->page.format.names != NULL, &h);
	if (states_lead(&h, &s->verdict.lead))
		problem_add_copy(&s->stated, &s->verdict.lead);
	if (h.quotes_lost_writes)
		problem_add(&s->stated, PROBLEM_WRITES_KEPT, NULL, 0)->group_id =
		    deployment_kept_writes(s->d)->id;
	const struct problem quoted = h.quotes_lead ? s->verdict.lead : (struct problem){0};

	add_impact(s, &h);
	add_problems(s, &found, true);
	add_causes(s, &h);
	for (size_t i = 0; i < s->d->group_count; i++)
		output_text_slow(&s->page, s->d->groups[i], &quoted);
	add_problems(s, &found, false);
	problems_free(&found);
	output_endpoints_text(&s->page, &quoted);
	if (s->d->kind == KIND_CLUSTER)
		add_open_slots(s);
}

/* --- the table of servers --------------------------------------------------------------------- */

/* Empty columns are left out, and a version that all share is named once. */

#define TOGETHER_MS 5000 /* reports of one failure differ by up to this much */
#define GAP         2
#define NOTE_INDENT 5 /* of a note that does not fit beside its row */

enum column { SERVER, ROLE, STATE, NAME, GROUP, SLOTS, DATA, LAG, RELEASE, NOTE, COLUMNS };

struct row {
	const char *cells[COLUMNS]; /* NULL: empty */
};

static const struct row headings = {
    {"server", "role", "state", "name", "group", "slots", "data", "lag", "version", NULL}};

struct server_table {
	const struct snapshot *s;
	struct arena texts;
	struct best_copies bests;
	struct row *rows;
	size_t count;
	int widths[COLUMNS];
	enum problem_kind limit; /* of the access, which only its first row states */
};

/* --- cells ------------------------------------------------------------------------------------ */

static void add_note(struct server_table *t, struct row *r, const char *prefix, const char *text)
{
	const char *before = r->cells[NOTE];

	r->cells[NOTE] = arena_format(&t->texts, "%s%s%s%s", before ? before : "",
				      before ? "; " : "", prefix, text);
}

/* Processes that failed one after the other share a cause, which has the age of the first. */
static bool is_dated_by_cause(const struct model *m, const struct problem *p, const struct node *n)
{
	const struct root_cause *c = root_cause_of_problem(m, p);

	return c && (!c->subject.is_servers || c->servers == 1 || node_was_lost_as_master(m, n) ||
		     p->since_ms - c->since_ms <= TOGETHER_MS);
}

/* The state column says "down", and a cause says since when. */
static void add_problem(struct server_table *t, struct row *r, const struct node *n)
{
	const struct snapshot *s = t->s;
	const struct problem p = node_lead(s->m, n, s->now_ms);
	struct format_ctx format = s->page.format;
	bool is_lost =
	    p.kind == PROBLEM_DOWN || p.kind == PROBLEM_LOST || p.kind == PROBLEM_UNREACHABLE;
	char text[SENTENCE_BYTES] = "see above", health[16] = "";

	if (p.kind == PROBLEM_NONE || (p.is_access && p.kind == t->limit && !n->is_sentinel))
		return;
	t->limit = p.is_access ? p.kind : t->limit;
	format.with_means = true;
	format.without_ages =
	    is_dated_by_cause(s->m, &p, n) ||
	    (s->verdict.lead.is_master_unresponsive && s->verdict.lead.node_id == n->id);
	if (!snapshot_has_stated(s, &p))
		problem_format(&format, &p, SCOPE_ROW,
			       is_lost ? "{reason}[ (for {duration})]" : NULL, text, sizeof(text));
	if (p.health != HEALTH_OK)
		text_format(health, sizeof(health), "%s: ", health_name(p.health));
	add_note(t, r, health, text);
}

static void add_data(struct server_table *t, struct row *r, const struct node *n)
{
	const struct copy copy = copy_of(t->s->m, n), best = best_copies_get(&t->bests, t->s->m, n);
	enum copy_order order = copy_compare(&copy.held, &best.survives);
	bool differs =
	    copy.held.kind == DATA_KEYS && (order == COPY_OLDER || order == COPY_DIVERGED);
	char text[COPY_TEXT_BYTES];

	r->cells[DATA] = copy.held.kind == DATA_UNKNOWN
			     ? "?"
			     : arena_format(&t->texts, "%s%s%s%s", node_answers(n) ? "" : "had ",
					    copy_keys_text(&copy.held, text), differs ? ", " : "",
					    differs ? copy_order_name(order) : "");
	if (!node_answers(n) && copy.loads != LOADS_UNKNOWN)
		add_note(t, r, "after a restart: ", copy_restart_text(&copy, t->s->now_ms, text));
}

static const char *lag_text(struct server_table *t, const struct node *n)
{
	int64_t records = lag_records_of(t->s->m, n);
	char bytes[UNITS_BYTES];
	struct lag lag;

	lag_of_now(t->s->m, n, t->s->now_ms, &lag);
	if (lag.bytes == FACT_UNKNOWN)
		return records == FACT_UNKNOWN
			   ? "?"
			   : arena_format(&t->texts, "%lld records", (long long)records);
	lag_shown(t->s->m, n, t->s->now_ms, &lag);
	units_bytes(lag.bytes, bytes);
	/* Replicas acknowledge once a second. */
	return lag.seconds > 1 ? arena_format(&t->texts, "%s%s, %lld s", lag_qualifier(&lag), bytes,
					      (long long)lag.seconds)
			       : arena_format(&t->texts, "%s%s", lag_qualifier(&lag), bytes);
}

static const char *name_of(const struct snapshot *s, const struct node *n, char *addr)
{
	return s->page.format.names ? node_short_name(s->m, n) : endpoint_format(&n->addr, addr);
}

const char *snapshot_other_name(const struct snapshot *s, const struct node *n)
{
	return s->page.format.names && node_host_name(n) ? node_short_name(s->m, n)
							 : node_label(n, NODE_NAME);
}

static void add_membership(struct server_table *t, struct row *r, const struct group *g,
			   const struct node *n)
{
	const struct snapshot *s = t->s;
	const struct node *upstream = model_node(s->m, n->upstream_id);
	char addr[ENDPOINT_TEXT_BYTES];

	if (!node_is_master_of(s->m, n, g)) {
		r->cells[SERVER] = arena_format(&t->texts, "  %s", r->cells[SERVER]);
		r->cells[LAG] = lag_text(t, n);
		if (upstream && !node_is_master_of(s->m, upstream, g))
			add_note(t, r, "replica of ", name_of(s, upstream, addr));
	} else if (s->d->kind == KIND_CLUSTER) {
		r->cells[SLOTS] = arena_format(&t->texts, "%zu", slot_count_of(s->d, n->id));
	} else if (s->d->kind == KIND_SENTINEL && s->d->group_count > 1) {
		r->cells[GROUP] = g->name;
	}
}

static void add_row(struct server_table *t, const struct group *g, const struct node *n)
{
	const struct snapshot *s = t->s;
	struct row *r = &t->rows[t->count++];
	char addr[ENDPOINT_TEXT_BYTES];

	r->cells[SERVER] =
	    arena_copy(&t->texts, s->lists_addresses ? node_short_name(s->m, n)
						     : endpoint_format(&n->addr, addr));
	r->cells[ROLE] = node_role_label(s->m, n);
	r->cells[STATE] = node_status_name(node_status(n) == STATUS_DOWN &&
						   node_is_running(s->m, n) && n->is_hidden
					       ? STATUS_UNREACHABLE
					       : node_status(n));
	r->cells[NAME] = s->lists_addresses ? NULL : snapshot_other_name(s, n);
	if (node_answers(n))
		r->cells[RELEASE] =
		    arena_format(&t->texts, "%s %s", server_name(n), server_release(n));
	add_problem(t, r, n);
	if (!n->is_sentinel)
		add_data(t, r, n);
	if (g)
		add_membership(t, r, g, n);
}

static void add_rows(struct server_table *t)
{
	const struct deployment *d = t->s->d;
	size_t most = d->member_count + 1;
	const struct node *n;

	/* Sentinels may monitor one server under several names. */
	for (size_t i = 0; i < d->group_count; i++)
		most += d->groups[i]->member_count;
	t->rows = mem_alloc(most * sizeof(*t->rows));
	for (size_t i = 0; i < d->group_count; i++)
		for (size_t k = 0; k < d->groups[i]->member_count; k++) {
			n = model_node(t->s->m, d->groups[i]->member_ids[k]);
			if (n)
				add_row(t, d->groups[i], n);
		}
	for (size_t cursor = 0; (n = model_next_member(t->s->m, d->id, &cursor));)
		if (n->group_id == 0)
			add_row(t, NULL, n);
}

/* --- layout ----------------------------------------------------------------------------------- */

static int column_width(const struct server_table *t, enum column column)
{
	int width = 0, least = text_width(headings.cells[column]);

	for (const struct row *r = t->rows; r < t->rows + t->count; r++)
		if (r->cells[column] && text_width(r->cells[column]) > width)
			width = text_width(r->cells[column]);
	return width > 0 && width < least ? least : width;
}

/* Returns NULL if the versions differ, or none is known. */
static const char *common_release(const struct server_table *t)
{
	const char *first = NULL;

	for (const struct row *r = t->rows; r < t->rows + t->count; r++)
		if (!first)
			first = r->cells[RELEASE];
		else if (r->cells[RELEASE] && strcmp(first, r->cells[RELEASE]) != 0)
			return NULL;
	return first;
}

static void write_row(const struct server_table *t, const struct row *r)
{
	const struct text_page *p = &t->s->page;
	const char *note = r->cells[NOTE];
	int x = 1, written = 0;

	for (enum column c = 0; c < NOTE; c++) {
		if (t->widths[c] == 0)
			continue;
		if (r->cells[c]) {
			buf_addf(p->out, "%*s%s", x - written, "", r->cells[c]);
			written = x + text_width(r->cells[c]);
		}
		x += t->widths[c] + GAP;
	}
	if (note && (p->columns == 0 || x + text_width(note) <= p->columns)) {
		buf_addf(p->out, "%*s%s\n", x - written, "", note);
		return;
	}
	buf_addch(p->out, '\n');
	if (note)
		wrap_add(p->out, "", NOTE_INDENT, note, p->columns);
}

void snapshot_servers(struct snapshot *s)
{
	struct server_table t = {.s = s};

	add_rows(&t);
	const char *release = common_release(&t);

	for (enum column c = 0; c < (release ? RELEASE : NOTE); c++)
		t.widths[c] = column_width(&t, c);
	buf_addch(s->page.out, '\n');
	write_row(&t, &headings);
	for (size_t i = 0; i < t.count; i++)
		write_row(&t, &t.rows[i]);
	s->page.wants_gap = true;
	if (release)
		text_page_row(&s->page, "version", "%s", release);
	free(t.rows);
	best_copies_free(&t.bests);
	arena_clear(&t.texts);
}

/* --- readiness for a failover ----------------------------------------------------------------- */

#define DISSENTS_MAX 8

static void add_sentinels(struct snapshot *s, const struct group *g)
{
	const struct sentinel_view *best = group_best_answering(s->m, g);
	const struct ckquorum_facts *check = group_ckquorum_answering(s->m, g);
	size_t known = group_sentinels_known(s->m, g);
	char quorum[UNITS_BYTES], epoch[UNITS_BYTES];
	struct agreement a;

	text_page_row(&s->page, "Sentinels", "%s has quorum %s of %zu, epoch %s%s", g->name,
		      units_exact(best ? best->facts.quorum : FACT_UNKNOWN, quorum), known,
		      units_exact(best ? best->facts.config_epoch : FACT_UNKNOWN, epoch),
		      check && !check->ok ? "; CKQUORUM fails" : "");
	agreement_of(s->m, g, s->now_ms, &a);
	if (!a.known)
		text_page_row(&s->page, "agreement", "not known: no Sentinel answers");
	else if (a.agree && a.answering < known)
		text_page_row(&s->page, "agreement", "yes, among %zu of %zu Sentinels", a.answering,
			      known);
	else if (a.agree || a.passing)
		text_page_row(&s->page, "agreement", "%s", a.agree ? "yes" : a.text);
	else /* the readiness has the details */
		text_page_row(&s->page, "agreement", "NO%s", a.split_brain ? ": split brain" : "");
}

static void add_dissents(struct snapshot *s)
{
	struct cluster_dissent found[DISSENTS_MAX];
	size_t count = cluster_find_dissents(s->m, s->d, s->now_ms, found, DISSENTS_MAX);
	char text[CLUSTER_DISSENT_BYTES];

	for (size_t i = 0; i < count && i < DISSENTS_MAX; i++)
		text_page_row(&s->page, "agreement", "%s: %s",
			      cluster_dissent_text(&found[i], text, sizeof(text)),
			      cluster_dissent_impact(&found[i]));
	if (count > DISSENTS_MAX)
		text_page_row(&s->page, "agreement", "and %zu more", count - DISSENTS_MAX);
}

static void add_cluster_agreement(struct snapshot *s)
{
	char addr[ENDPOINT_TEXT_BYTES];
	struct agreement_cluster a;
	struct agreement_cell cell;
	const struct node *n;

	agreement_cluster_of(s->m, s->d, &a);
	if (a.known)
		text_page_row(&s->page, "agreement", "%s, among %zu of %zu nodes",
			      a.agree ? "yes" : "NO", a.answering, s->d->member_count);
	if (root_cause_in_network(s->m, s->d))
		return;
	for (size_t at = 0; a.known && !a.agree && (n = model_next_member(s->m, s->d->id, &at));)
		for (enum cluster_agreement_field f = 0; f < CLUSTER_AGREE_COUNT; f++) {
			agreement_cluster_cell(n, f, &cell);
			if (cell.dissents)
				text_page_row(&s->page, "agreement",
					      "%s disagrees on the %s: %s, but most report %s",
					      endpoint_format(&n->addr, addr),
					      agreement_cluster_field_name(f), cell.text,
					      a.most[f]);
		}
	add_dissents(s);
}

/* The table already shows the replicas that are down. */
static void add_candidates(struct snapshot *s, const struct group *g, const struct readiness *r)
{
	char addr[ENDPOINT_TEXT_BYTES], bytes[UNITS_BYTES], why[FORECAST_REASONS_BYTES],
	    text[SUCCESSOR_TEXT_BYTES];
	struct successor successor;
	struct forecast f;
	const struct node *n;

	forecast_group(s->m, g, FORECAST_CRASH, s->now_ms, &f, NULL);
	if (s->d->kind == KIND_SENTINEL && r->verdict == READY_YES && !r->running && r->has_next)
		text_page_row(&s->page, "readiness", "choice: %s%s%s", f.text,
			      f.loss_bytes > 0 ? "; could lose " : "",
			      f.loss_bytes > 0 ? units_bytes(f.loss_bytes, bytes) : "");
	for (size_t at = 0; (n = successor_next_drawback(s->m, g, &f, &at, &successor));)
		text_page_row(&s->page, "readiness", "%s",
			      successor_text(n, &successor, text, sizeof(text)));
	/* Without any candidate, the readiness has these reasons. */
	for (size_t i = 0; !readiness_reason(r, PROBLEM_NOT_PROMOTABLE) && i < f.count; i++) {
		n = model_node(s->m, f.replicas[i].node_id);
		if (n && f.replicas[i].passed_over != 0 && node_status(n) != STATUS_DOWN)
			text_page_row(&s->page, "readiness", "%s cannot be promoted: %s",
				      endpoint_format(&n->addr, addr),
				      forecast_reasons(&f.replicas[i], why));
	}
}

static bool is_repeated(const struct snapshot *s, const struct problem *p)
{
	const struct node *n = model_node(s->m, p->node_id);

	return snapshot_has_stated(s, p) || p->kind == PROBLEM_CKQUORUM_FAILS ||
	       (p->kind == PROBLEM_NOT_PROMOTABLE && n && node_status(n) == STATUS_DOWN);
}

static void add_group(struct snapshot *s, const struct group *g)
{
	char shard[WITH_ADDRESSES(1, 16)] = "";
	struct failover_state failover;
	const struct readiness *r = &failover.readiness;

	if (s->d->kind == KIND_SENTINEL)
		add_sentinels(s, g);
	else if (s->d->group_count > 1)
		text_format(shard, sizeof(shard), "%s  ", g->name);
	group_failover_outlook(s->m, g, s->now_ms, &failover);
	readiness_add_manual_choice(s->m, g, s->now_ms, &failover.readiness);
	s->page.label = NULL;
	text_page_row(&s->page, "readiness", "%s%s", shard, r->text);
	for (size_t i = 0; i < r->reason_count; i++)
		if (i != r->lead && !is_repeated(s, &r->reasons[i].problem))
			text_page_row(&s->page, "readiness", "%s", r->reasons[i].text);
	add_candidates(s, g, r);
}

void snapshot_readiness(struct snapshot *s)
{
	if (s->d->kind == KIND_REPLICATION && !deployment_failover_owner(s->m, s->d) &&
	    !deployment_manager(s->m, s->d))
		return;
	if (s->d->kind == KIND_CLUSTER)
		add_cluster_agreement(s);
	for (size_t i = 0; i < s->d->group_count; i++)
		add_group(s, s->d->groups[i]);
}
