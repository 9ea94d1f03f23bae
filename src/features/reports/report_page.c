#include "features/reports/report_page.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/events/event_format.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "features/reports/fact_index.h"
#include "model/contact.h"
#include "model/presence.h"
#include "model/short_names.h"

#define ROW_FACTS_MAX   40
#define MAIN_OUTAGES    4 /* the longest; the total includes the others */
#define MAIN_PROMOTIONS 4 /* the first and the latest; the total includes the others */
#define CAUSES_MIN      3
#define MOMENTS_MIN     6
#define FRAME_WORDS     28    /* the headings and the labels */
#define SAME_FAULT_MS   15000 /* between two signs of one fault */
#define NOTICED_MS      5000  /* from a fault to its outage; logs show that only after down-after */
#define LOGGED_MS       60000
#define POLL_SLACK_MS   2000
#define LOSS_FOLLOWS_MS 60000
#define FIRST_POLL_MS   10000

enum rank { RANK_ESSENTIAL, RANK_MAIN, RANK_FURTHER, RANK_MINOR, RANK_ROUTINE };

struct item {
	const struct incident_fact *fact; /* NULL: an event, which only the timeline has */
	const char *text;
	const char *predicate; /* the end of `text`, if it suits several subjects too; else NULL */
	int64_t at_ms;
	enum page_row row;
	enum rank rank;
	bool is_in_row, is_in_timeline;
};

struct choice {
	const struct report *r;
	const struct incident *in;
	const struct incident_fact *facts, *end;
	struct fact_index index;
	struct item *items;
	size_t count, cap;
	bool is_cut[ROW_COUNT];
	struct report_page *page;
};

/* --- what a fact means for the incident ------------------------------------------------------- */

/* True if a fact of a kind from `first` to `last` lasts into that period. */
static bool has_fact(const struct choice *c, enum fact_kind first, enum fact_kind last,
		     int64_t from_ms, int64_t to_ms)
{
	for (enum fact_kind kind = first; kind <= last; kind++)
		if (fact_index_has(&c->index, kind, from_ms, to_ms))
			return true;
	return false;
}

static bool has_any(const struct choice *c, enum fact_kind first, enum fact_kind last)
{
	return has_fact(c, first, last, INT64_MIN, INT64_MAX);
}

static bool is_near(const struct choice *c, const struct incident_fact *f, enum fact_kind first,
		    enum fact_kind last)
{
	return has_fact(c, first, last, f->from_ms - SAME_FAULT_MS, f->to_ms + SAME_FAULT_MS);
}

/* Returns the time after which a new outage is no longer the request's. */
static int64_t settled_ms(const struct choice *c, const struct incident_fact *request)
{
	int64_t limit_ms = request->to_ms + SAME_FAULT_MS;
	struct fact_range later =
	    fact_index_starting(&c->index, IF_PROMOTION, request->from_ms, INT64_MAX);

	if (later.first == later.end)
		return limit_ms;
	return min_i64(limit_ms, later.first->fact->from_ms + NOTICED_MS);
}

/* A request during an outage is an attempt to end it. */
static bool did_harm(const struct choice *c, const struct incident_fact *request)
{
	int64_t before_ms = request->from_ms - POLL_SLACK_MS;
	struct fact_range faults =
	    fact_index_starting(&c->index, IF_FAULT, INT64_MIN, before_ms - 1);

	/* A replica that has crashed lacks writes because of that, and logs may show no outage. */
	for (const struct indexed_fact *i = faults.first; c->r->o->logs && i < faults.end; i++)
		if (i->fact->node_id == request->node_id)
			return false;
	return !has_fact(c, IF_NO_MASTER, IF_REFUSED, request->from_ms, before_ms) &&
	       !has_fact(c, IF_MASTER_FAULT, IF_MASTER_FAULT, before_ms - SAME_FAULT_MS,
			 request->to_ms + SAME_FAULT_MS) &&
	       (has_fact(c, IF_NO_MASTER, IF_REFUSED, request->from_ms, settled_ms(c, request)) ||
		has_fact(c, IF_LOSS, IF_MAYBE_LOSS, before_ms, request->to_ms + LOSS_FOLLOWS_MS));
}

/* True for the failed save from which on a master may have refused writes. */
static bool starts_suspicion(const struct choice *c, const struct incident_fact *fault)
{
	struct fact_range suspected =
	    fact_index_starting(&c->index, IF_SUSPECTED, fault->from_ms, fault->from_ms);

	for (const struct indexed_fact *i = suspected.first; i < suspected.end; i++)
		if (i->fact->node_id == fault->node_id)
			return true;
	return false;
}

/* If the outage was not seen, only its failover can date it. */
static bool leads_to_outage(const struct choice *c, const struct incident_fact *f)
{
	bool is_older = f->time == TIME_OR_EARLIER && !c->r->o->logs;
	int64_t from_ms = is_older ? c->in->from_ms : f->from_ms - POLL_SLACK_MS;

	if (!has_any(c, IF_NO_MASTER, IF_REFUSED) && !has_any(c, IF_REQUEST, IF_REQUEST) &&
	    has_fact(c, IF_PROMOTION, IF_PROMOTION, from_ms, f->to_ms + LOGGED_MS))
		return true;
	bool may_be_late = c->r->o->logs && !has_any(c, IF_MASTER_FAULT, IF_MASTER_FAULT);
	int64_t to_ms = f->to_ms + (may_be_late ? LOGGED_MS : NOTICED_MS);

	/* A master that refuses writes gives its own reason. */
	return has_fact(c, IF_NO_MASTER, f->is_lost_server ? IF_CLUSTER_DOWN : IF_REFUSED, from_ms,
			to_ms) ||
	       (c->r->o->logs ? starts_suspicion(c, f)
			      : has_fact(c, IF_SUSPECTED, IF_SUSPECTED, from_ms, to_ms));
}

static bool is_period(const struct incident_fact *f)
{
	return f->kind <= IF_PAUSE && f->to_ms > f->from_ms;
}

/* True for a time without any replies that a seen outage includes. */
static bool is_covered(const struct choice *c, const struct incident_fact *possible)
{
	int64_t begun_ms = possible->from_ms + POLL_SLACK_MS;
	int64_t lasting_ms = possible->to_ms - POLL_SLACK_MS;

	return is_period(possible) && possible->node_id == 0 &&
	       has_fact(c, IF_NO_MASTER, IF_REFUSED, lasting_ms, begun_ms);
}

/* A time without replies extends an outage only if a master failed in it, or next to it. */
static bool may_be_outage(const struct choice *c, const struct incident_fact *f)
{
	int64_t from_ms = f->from_ms - POLL_SLACK_MS, to_ms = f->to_ms + NOTICED_MS;

	return is_period(f) && (has_fact(c, IF_NO_MASTER, IF_REFUSED, from_ms, to_ms) ||
				has_fact(c, IF_MASTER_FAULT, IF_MASTER_FAULT, from_ms, to_ms) ||
				has_fact(c, IF_PROMOTION, IF_PROMOTION, from_ms, to_ms));
}

/* The facts of a kind are in the order of time. */
struct promotions {
	const struct incident_fact *first, *last;
	size_t count;
};

static struct promotions promotions_of(const struct choice *c)
{
	struct promotions p = {0};

	for (const struct incident_fact *f = c->facts; f < c->end; f++) {
		if (f->kind != IF_PROMOTION)
			continue;
		p.first = p.first ? p.first : f;
		p.last = f;
		p.count++;
	}
	return p;
}

/* True for a promotion that only the total of a long series stands for. */
static bool is_amid_series(const struct choice *c, const struct incident_fact *f)
{
	if (f->kind != IF_PROMOTION)
		return false;
	struct promotions p = promotions_of(c);

	return f != p.first && p.last - f >= MAIN_PROMOTIONS - 1;
}

static enum page_row row_of(const struct choice *c, const struct incident_fact *f)
{
	static const enum page_row rows[] = {[ASPECT_OUTAGE] = ROW_OUTAGE,
					     [ASPECT_CAUSE] = ROW_CAUSE,
					     [ASPECT_ACTION] = ROW_ACTION,
					     [ASPECT_DATA] = ROW_DATA,
					     [ASPECT_END] = ROW_END};

	if (f->kind == IF_REQUEST && !did_harm(c, f))
		return ROW_ACTION;
	return f->kind == IF_NOTE ? ROW_NOTES : rows[fact_kind_info(f->kind)->aspect];
}

static enum rank rank_of(const struct choice *c, const struct incident_fact *f, enum page_row row)
{
	static const enum rank ranks[IF_STATE + 1] = {
	    [IF_SUSPECTED] = RANK_MAIN,      [IF_PAUSE] = RANK_FURTHER,
	    [IF_MASTER_FAULT] = RANK_MAIN,   [IF_CONTEXT] = RANK_ROUTINE,
	    [IF_PROMOTION] = RANK_ESSENTIAL, [IF_ATTEMPT] = RANK_FURTHER,
	    [IF_OPERATOR] = RANK_MAIN,       [IF_RESTART] = RANK_MINOR,
	    [IF_REPOINT] = RANK_ROUTINE,     [IF_RESYNC] = RANK_ROUTINE,
	    [IF_START] = RANK_ROUTINE,       [IF_MAYBE_LOSS] = RANK_MAIN,
	    [IF_TWO_MASTERS] = RANK_MINOR,   [IF_NOT_KNOWN] = RANK_MAIN,
	    [IF_KEPT] = RANK_FURTHER,        [IF_MASTER] = RANK_MINOR,
	    [IF_DOWN] = RANK_MAIN,           [IF_UNLINKED] = RANK_FURTHER,
	    [IF_REPLICA] = RANK_MINOR,       [IF_STATE] = RANK_MAIN};
	bool is_in_outage = leads_to_outage(c, f);

	if (f->kind <= IF_REFUSED && f - c->facts >= MAIN_OUTAGES)
		return RANK_FURTHER;
	if (f->kind > IF_REFUSED && f->kind <= IF_PAUSE && is_covered(c, f))
		return RANK_ROUTINE;
	if (f->kind == IF_PAUSE && may_be_outage(c, f))
		return RANK_MAIN;
	if (f->kind == IF_REQUEST && row == ROW_CAUSE)
		return RANK_MAIN;
	if (f->kind == IF_STATE && !c->r->o->logs)
		return RANK_ESSENTIAL;
	if (f->kind == IF_REQUEST)
		return is_near(c, f, IF_PROMOTION, IF_PROMOTION) ? RANK_ROUTINE : RANK_MINOR;
	if (f->kind == IF_LINK && is_near(c, f, IF_MASTER_FAULT, IF_FAULT))
		return RANK_ROUTINE;
	if (f->kind == IF_FAULT || f->kind == IF_LINK)
		return is_in_outage ? RANK_MAIN : RANK_FURTHER;
	if (f->kind == IF_SYMPTOM && !has_any(c, IF_MASTER_FAULT, IF_FAULT))
		return RANK_FURTHER;
	if (f->kind == IF_SYMPTOM)
		return is_in_outage ? RANK_MINOR : RANK_ROUTINE;
	return ranks[f->kind];
}

/* --- the candidates --------------------------------------------------------------------------- */

static struct item *add_item(struct choice *c, int64_t at_ms, char text[static SENTENCE_BYTES])
{
	struct item *item = MEM_APPEND(c->items, c->count, c->cap);

	if (!c->r->o->logs)
		short_names_apply(&(struct short_names){c->r->m, c->r->d->id}, text,
				  SENTENCE_BYTES);
	*item = (struct item){.text = arena_copy(&c->page->texts, text),
			      .at_ms = at_ms,
			      .row = ROW_COUNT,
			      .rank = RANK_MINOR,
			      .is_in_timeline = true};
	return item;
}

static bool belongs_in_timeline(const struct choice *c, const struct item *item)
{
	const struct incident_fact *f = item->fact;
	bool has_many_outages = c->in->count > 2 && c->facts[2].kind <= IF_REFUSED;

	if (item->row == ROW_END || item->row == ROW_NOTES || f->kind == IF_PAUSE ||
	    f->kind >= IF_TWO_MASTERS)
		return false;
	if (item->row == ROW_DATA && f->is_inexact)
		return false;
	if (f->kind <= IF_REFUSED && f > c->facts && has_many_outages)
		return false;
	return f->kind != IF_LINK || item->rank != RANK_ROUTINE;
}

/* Facts have the form "SUBJECT: PREDICATE", apart from those that give their subject's length.
 * Short names have changed that length, so it is taken from the end. */
static const char *find_predicate(const struct item *i)
{
	char text[SENTENCE_BYTES];
	size_t len = strlen(i->text);

	if (i->row == ROW_NOTES)
		return NULL;
	if (i->fact->subject_bytes == 0)
		return strstr(i->text, ": ");
	size_t bytes = strlen(report_fact_text(i->fact, text)) - i->fact->subject_bytes;

	return bytes < len ? i->text + len - bytes : NULL;
}

static void add_fact(struct choice *c, const struct incident_fact *f)
{
	char text[SENTENCE_BYTES];
	struct item *item = add_item(c, f->from_ms, report_fact_text(f, text));

	item->fact = f;
	item->row = row_of(c, f);
	item->predicate = find_predicate(item);
	item->rank = rank_of(c, f, item->row);
	item->is_in_timeline = belongs_in_timeline(c, item);
}

static void add_milestones(struct choice *c)
{
	static const bool is_milestone[EVENT_KIND_COUNT] = {[EVENT_ODOWN] = true,
							    [EVENT_NODE_FAIL] = true,
							    [EVENT_CLUSTER_UP] = true,
							    [EVENT_WRITES_REFUSED_OVER] = true};
	const struct event_log *log = model_events(c->r->m);
	char text[EVENT_DESCRIPTION_BYTES];

	for (size_t i = 0; i < event_log_count(log); i++) {
		const struct event *e = event_log_at(log, i);

		if (e->deployment_id != c->r->d->id || !is_milestone[e->kind] || e->servers > 1 ||
		    e->mono_ms < c->in->from_ms || e->mono_ms >= c->in->until_ms ||
		    e->mono_ms > c->in->to_ms + SAME_FAULT_MS)
			continue;
		/* Its peers also report a server as down if it is only cut off from them. */
		if (e->kind == EVENT_NODE_FAIL)
			text_format(text, sizeof(text), "%s was declared down by the cluster",
				    e->addr);
		else if (!event_describe_past(c->r->m, e, text))
			event_describe(c->r->m, e, text);
		add_item(c, e->mono_ms, text);
	}
}

/* --- the choice ------------------------------------------------------------------------------- */

/* Within a kind, the facts are in the order of their size already. */
static int by_rank(const void *a, const void *b)
{
	const struct item *x = a, *y = b;

	if (x->rank != y->rank)
		return COMPARE(x->rank, y->rank);
	if (x->fact && y->fact)
		return COMPARE(x->fact, y->fact);
	return x->fact || y->fact ? COMPARE(!x->fact, !y->fact) : COMPARE(x->at_ms, y->at_ms);
}

/* A cause precedes its effect. */
static int by_time(const void *a, const void *b)
{
	const struct item *x = a, *y = b;

	if (x->at_ms != y->at_ms)
		return COMPARE(x->at_ms, y->at_ms);
	return x->row != y->row && (x->row == ROW_CAUSE || y->row == ROW_CAUSE)
		   ? COMPARE(x->row != ROW_CAUSE, y->row != ROW_CAUSE)
		   : by_rank(x, y);
}

static bool is_harmless_change(const struct choice *c)
{
	return has_any(c, IF_REQUEST, IF_REQUEST) && !has_any(c, IF_NO_MASTER, IF_SUSPECTED) &&
	       !has_any(c, IF_MASTER_FAULT, IF_MASTER_FAULT) &&
	       !has_any(c, IF_ATTEMPT, IF_ATTEMPT) && !has_any(c, IF_LOSS, IF_MAYBE_LOSS);
}

/* `best` is the highest rank of its row. A fault at another time is not the cause of an outage. */
static bool belongs_in_row(const struct choice *c, const struct item *i, enum rank best)
{
	bool needs_no_other_cause =
	    has_any(c, IF_NO_MASTER, IF_REFUSED) || has_any(c, IF_PROMOTION, IF_PROMOTION);

	if (i->row != ROW_CAUSE)
		return i->rank != RANK_ROUTINE || best == RANK_ROUTINE;
	if (c->r->o->logs && i->fact->is_lost_server)
		return false;
	if (is_harmless_change(c) && has_any(c, IF_PROMOTION, IF_PROMOTION))
		return false;
	return i->rank == best && (best == RANK_MAIN || c->r->o->logs || !needs_no_other_cause);
}

static void choose_by_rank(struct choice *c)
{
	size_t counts[ROW_COUNT] = {0}, moments = 0;
	enum rank best[ROW_COUNT] = {0};

	if (c->count == 0)
		return;
	qsort(c->items, c->count, sizeof(*c->items), by_rank);
	for (struct item *i = c->items; i < c->items + c->count; i++) {
		i->is_in_timeline = i->is_in_timeline && moments++ < PAGE_MOMENTS_MAX;
		if (!i->fact)
			continue;
		best[i->row] = counts[i->row] == 0 ? i->rank : best[i->row];
		if (!belongs_in_row(c, i, best[i->row])) {
			if (i->fact->kind != IF_FAULT &&
			    !(i->fact->kind == IF_SYMPTOM && i->fact->is_lost_server))
				continue;
			i->row = ROW_ALSO;
		}
		i->is_in_row = counts[i->row]++ < ROW_FACTS_MAX || i->row == ROW_NOTES;
		c->is_cut[i->row] |= !i->is_in_row;
	}
}

static size_t count_words(const char *text)
{
	size_t words = 1;

	while ((text = strchr(text + 1, ' ')))
		words++;
	return words;
}

static bool leads_its_row(const struct choice *c, const struct item *item)
{
	size_t before = 0;

	for (const struct item *i = c->items; i < item; i++)
		before += i->is_in_row && i->row == item->row;
	return before < (item->row == ROW_CAUSE ? CAUSES_MIN : 1);
}

/* Takes one mention off the page, from the timeline first. Returns false if all must stay. */
static bool drop_least(struct choice *c)
{
	bool has_long_timeline = c->page->moment_count > MOMENTS_MIN;

	for (struct item *i = c->items + c->count; i-- > c->items;) {
		if (i->is_in_timeline && has_long_timeline) {
			i->is_in_timeline = false;
			return true;
		}
		if (i->is_in_row && i->row != ROW_NOTES && i->fact->kind != IF_LOSS &&
		    !leads_its_row(c, i) && (i->rank > RANK_FURTHER || !has_long_timeline)) {
			i->is_in_row = false;
			c->is_cut[i->row] |= i->rank <= RANK_FURTHER && i->fact->kind != IF_KEPT;
			return true;
		}
	}
	return false;
}

/* --- the words -------------------------------------------------------------------------------- */

bool report_sees_masters(const struct report *r)
{
	for (size_t i = 0; i < r->d->group_count; i++) {
		const struct node *n = model_node(r->m, r->d->groups[i]->master_id);

		if (n && (node_is_hidden(n) || node_refusal(n, ASK_INFO)))
			return false;
	}
	return true;
}

/* Without a promotion or a restart, the master still has what it acknowledged. */
static bool master_stayed(const struct choice *c)
{
	for (const struct incident_fact *f = c->facts; f < c->end; f++)
		if (f->is_open || f->kind == IF_PROMOTION ||
		    (f->kind == IF_MASTER_FAULT && !f->has_survived))
			return false;
	return report_sees_masters(c->r);
}

static bool precedes_start(const struct choice *c)
{
	for (const struct incident_fact *f = c->facts; f < c->end; f++)
		if (f->time == TIME_OR_EARLIER)
			return true;
	return false;
}

static const char *missing_text(const struct choice *c, enum page_row row)
{
	bool is_logged = c->r->o->logs;

	if (row == ROW_ALSO || row == ROW_NOTES)
		return "";
	if (row == ROW_OUTAGE && !is_logged && precedes_start(c))
		return "none seen, but the problems began before redoubt watched";
	if (row == ROW_OUTAGE && !is_logged)
		return has_any(c, IF_PROMOTION, IF_PROMOTION) && !has_any(c, IF_REQUEST, IF_REQUEST)
			   ? "not known"
			   : "none seen";
	if (row == ROW_DATA && (is_logged || !master_stayed(c) || precedes_start(c)))
		return "not known whether writes were lost";
	if (row == ROW_DATA)
		return c->in->weight == WEIGHT_MAJOR
			   ? "no loss seen: the master was neither restarted nor replaced"
			   : "no loss seen";
	/* Logs do not show that a master was unreachable, only that it took part. */
	if (row == ROW_CAUSE && is_harmless_change(c) && is_logged && !has_any(c, IF_KEPT, IF_KEPT))
		return "not known; the change was requested, and no failure of the master is "
		       "logged";
	if (row == ROW_CAUSE && is_harmless_change(c))
		return "none: a planned change, with no sign of failed or lost writes";
	return row == ROW_ACTION && !is_logged ? "none seen" : "not known";
}

struct total {
	int64_t ms, from_ms, to_ms;
	size_t periods, separate;
	bool is_open; /* it began before redoubt started, is not over, or lacks an unknown part */
};

static int by_start(const void *a, const void *b)
{
	return COMPARE(((const struct incident_fact *)a)->from_ms,
		       ((const struct incident_fact *)b)->from_ms);
}

/* A master that was only silent for a while may have served the clients on its side of a partition. */
static bool is_proven(const struct choice *c, const struct incident_fact *outage)
{
	struct fact_range faults =
	    fact_index_starting(&c->index, IF_MASTER_FAULT, INT64_MIN, outage->to_ms);

	for (const struct indexed_fact *i = faults.first;
	     outage->kind == IF_UNREACHABLE && i < faults.end; i++)
		if (i->fact->has_survived && i->fact->to_ms + POLL_SLACK_MS >= outage->from_ms)
			return false;
	return outage->kind <= IF_REFUSED && !outage->is_unproven;
}

static bool is_possible(const struct choice *c, const struct incident_fact *f)
{
	if (f->is_unproven)
		return false;
	return f->kind <= IF_REFUSED ||
	       (f->kind <= IF_PAUSE && may_be_outage(c, f) && !is_covered(c, f));
}

/* Adds up the outages that count. Those of several shards or causes can overlap. */
static struct total total_of(const struct choice *c,
			     bool (*counts)(const struct choice *, const struct incident_fact *))
{
	struct incident_fact *all = mem_alloc((c->in->count + 1) * sizeof(*all));
	struct total t = {0};

	for (const struct incident_fact *f = c->facts; f < c->end; f++) {
		if (counts(c, f))
			all[t.periods++] = *f;
		t.is_open |= f->is_unproven;
	}
	qsort(all, t.periods, sizeof(*all), by_start);
	t.from_ms = t.to_ms = all->from_ms;
	for (const struct incident_fact *f = all; f < all + t.periods; f++) {
		bool meets_gap = contact_has_gap_between(c->r->d, f->from_ms - POLL_SLACK_MS,
							 f->to_ms + POLL_SLACK_MS);

		t.separate += f == all || f->from_ms > t.to_ms + 1000;
		t.ms += max_i64(f->to_ms - max_i64(f->from_ms, t.to_ms), 0);
		t.to_ms = max_i64(t.to_ms, f->to_ms);
		t.is_open |= f->is_open && (!meets_gap || f->to_ms >= c->r->o->now_ms ||
					    f->time == TIME_OR_EARLIER);
	}
	free(all);
	return t;
}

/* Only observed outages have exact lengths. Where redoubt saw nothing, the total has two limits. */
static void write_total(const struct choice *c, struct buf *out)
{
	struct total seen = total_of(c, is_proven), most = total_of(c, is_possible);
	char least_text[UNITS_BYTES], most_text[UNITS_BYTES];

	if (most.periods < 2)
		return;
	units_duration(seen.ms, least_text);
	units_duration(most.ms, most_text);
	if (most.separate > 1)
		buf_addf(out, "%zu periods, ", most.separate);
	if (strcmp(least_text, most_text) == 0)
		buf_addf(out, "%s%s", most.is_open ? "at least " : "", least_text);
	else if (seen.periods == 0)
		buf_addf(out, "possibly %s%s", most_text, most.is_open ? " or more" : "");
	else if (most.is_open)
		buf_addf(out, "at least %s, possibly %s or more", least_text, most_text);
	else
		buf_addf(out, "between %s and %s", least_text, most_text);
	buf_addstr(out, " in all, from ");
	report_add_time(c->r, most.from_ms, &c->in->from_ms, out);
	buf_addstr(out, most.is_open && precedes_start(c) ? " or earlier to " : " to ");
	report_add_time(c->r, most.to_ms, &c->in->from_ms, out);
	buf_addstr(out, ": ");
}

static void write_promotion_total(const struct choice *c, struct buf *out)
{
	struct promotions p = promotions_of(c);

	if (p.count <= MAIN_PROMOTIONS)
		return;
	buf_addf(out, "%s%zu promotions in all, from ",
		 model_failover_count(c->r->m) == FAILOVERS_MAX ? "at least " : "", p.count);
	report_add_time(c->r, p.first->from_ms, &c->in->from_ms, out);
	buf_addstr(out, " to ");
	report_add_time(c->r, p.last->from_ms, &c->in->from_ms, out);
	buf_addstr(out, ": ");
}

static bool is_dated(const struct item *i)
{
	return i->row == ROW_CAUSE || i->row == ROW_ALSO || i->row == ROW_NOTES ||
	       i->fact->kind <= IF_SUSPECTED || is_period(i->fact);
}

/* True for a fault that the first reply after the silence of a master has shown. */
static bool is_found_on_return(const struct choice *c, const struct item *i)
{
	if (c->r->o->logs || !i->fact || (i->row != ROW_CAUSE && i->row != ROW_ALSO))
		return false;
	for (const struct incident_fact *f = c->facts; f < c->end; f++)
		if (f->kind == IF_UNREACHABLE && !f->is_open &&
		    llabs(i->at_ms - f->to_ms) <= POLL_SLACK_MS)
			return true;
	return false;
}

/* An outage that the first poll finds has begun at an unknown time, and so has its cause. */
static bool may_be_earlier(const struct choice *c, const struct item *i)
{
	const struct deployment *d = c->r->d;

	if (i->fact && (i->fact->time == TIME_OR_EARLIER || i->fact->is_inexact))
		return true;
	if (is_found_on_return(c, i))
		return true;
	if (c->r->o->logs || i->row == ROW_NOTES || i->at_ms - d->complete_ms > FIRST_POLL_MS)
		return false;
	for (const struct incident_fact *f = c->facts; f < c->end && f->kind <= IF_REFUSED; f++)
		if (f->is_open && f->from_ms - d->complete_ms <= FIRST_POLL_MS &&
		    !contact_watched_period(d, f->from_ms, f->from_ms) &&
		    i->at_ms <= f->from_ms + POLL_SLACK_MS)
			return true;
	return false;
}

/* Returns what qualifies the item's time, or NULL. */
static const char *time_doubt(const struct choice *c, const struct item *i)
{
	if (may_be_earlier(c, i))
		return "or earlier";
	return i->fact && i->fact->time == TIME_OR_LATER ? "or later" : NULL;
}

static void add_date(const struct choice *c, const struct item *i, struct buf *out)
{
	bool has_end = i->row == ROW_OUTAGE && i->fact->to_ms - i->at_ms >= 1000 &&
		       !c->r->o->logs && (!i->fact->is_open || i->fact->to_ms < c->r->o->now_ms);

	buf_addstr(out, i->row == ROW_OUTAGE && !has_end ? " (from " : " (");
	report_add_time(c->r, i->at_ms, &c->in->from_ms, out);
	if (time_doubt(c, i))
		buf_addf(out, " %s", time_doubt(c, i));
	if (has_end) {
		buf_addstr(out, " to ");
		report_add_time(c->r, i->fact->to_ms, &c->in->from_ms, out);
	}
	buf_addch(out, ')');
}

static bool says_the_same(const struct item *a, const struct item *b)
{
	if (!b->is_in_row || a->row != b->row || a->fact->time != b->fact->time ||
	    (a->fact->kind != b->fact->kind && a->row != ROW_CAUSE))
		return false;
	if (is_dated(a) && llabs(a->at_ms - b->at_ms) > POLL_SLACK_MS)
		return false;
	return a->predicate && text_equal(a->predicate, b->predicate) &&
	       strcmp(a->text, b->text) != 0;
}

/* Writes the fact once for all its subjects, and takes the later ones out of the row. */
static void add_joined(const struct item *first, struct item *rest, const struct item *end,
		       struct buf *out)
{
	const char *predicate = first->predicate;

	buf_add(out, first->text,
		predicate ? (size_t)(predicate - first->text) : strlen(first->text));
	for (struct item *i = rest; i < end; i++) {
		if (!says_the_same(first, i))
			continue;
		buf_addf(out, ", %.*s", (int)(i->predicate - i->text), i->text);
		i->is_in_row = false;
	}
	buf_addstr(out, predicate ? predicate : "");
}

static void write_row(const struct choice *c, struct item *items, size_t count, enum page_row row,
		      struct buf *out)
{
	const char *separator = "";

	buf_reset(out);
	if (row == ROW_OUTAGE && !c->r->o->logs)
		write_total(c, out);
	else if (row == ROW_OUTAGE && c->facts->kind == IF_SUSPECTED)
		buf_addstr(out, "not known whether writes failed: ");
	if (row == ROW_ACTION)
		write_promotion_total(c, out);
	for (struct item *i = items; i < items + count; i++) {
		if (!i->is_in_row || i->row != row)
			continue;
		buf_addstr(out, separator);
		separator = "; ";
		add_joined(i, i + 1, items + count, out);
		if (is_dated(i))
			add_date(c, i, out);
	}
	if (!separator[0])
		buf_addstr(out, missing_text(c, row));
	if (c->is_cut[row])
		buf_addstr(out, "; the appendix has the rest");
}

/* Returns the number of words. */
static size_t write_page(const struct choice *c)
{
	struct item *shown = mem_alloc((c->count + 1) * sizeof(*shown));
	struct report_page *p = c->page;
	size_t count = 0, words = FRAME_WORDS;

	for (size_t i = 0; i < c->count; i++)
		if (c->items[i].is_in_row || c->items[i].is_in_timeline)
			shown[count++] = c->items[i];
	/* The largest loss comes first; the other rows are in the order of time. */
	write_row(c, shown, count, ROW_DATA, &p->rows[ROW_DATA]);
	qsort(shown, count, sizeof(*shown), by_time);
	for (enum page_row row = 0; row < ROW_COUNT; row++) {
		if (row != ROW_DATA)
			write_row(c, shown, count, row, &p->rows[row]);
		words += p->rows[row].len > 0 ? count_words(p->rows[row].data) : 0;
	}
	p->moment_count = 0;
	for (const struct item *i = shown; i < shown + count; i++) {
		if (!i->is_in_timeline)
			continue;
		const char *doubt = time_doubt(c, i);

		p->moments[p->moment_count++] = (struct page_moment){i->at_ms, doubt, i->text};
		words += 1 + (doubt ? count_words(doubt) : 0) + count_words(i->text);
	}
	free(shown);
	return words;
}

void report_page_fill(const struct report *r, const struct incidents *all,
		      const struct incident *in, struct report_page *out)
{
	const struct incident_fact *facts = all->facts.items + in->first;
	struct choice c = {.r = r, .in = in, .facts = facts, .end = facts + in->count, .page = out};

	*out = (struct report_page){0};
	fact_index_init(&c.index, facts, in->count);
	for (const struct incident_fact *f = c.facts; f < c.end; f++)
		if (is_amid_series(&c, f))
			c.is_cut[ROW_ACTION] = true;
		else
			add_fact(&c, f);
	if (!r->o->logs) /* there, each is the view of one server */
		add_milestones(&c);
	choose_by_rank(&c);
	while (write_page(&c) > PAGE_WORDS && drop_least(&c))
		continue;
	free(c.items);
	fact_index_done(&c.index);
}

void report_page_free(struct report_page *p)
{
	for (enum page_row row = 0; row < ROW_COUNT; row++)
		buf_free(&p->rows[row]);
	arena_clear(&p->texts);
}
