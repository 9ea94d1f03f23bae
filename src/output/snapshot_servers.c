/* The table of servers. Empty columns are left out, and a version that all share is named once. */
#include "output/snapshot_private.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/copies/copy_text.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/reach/cause.h"
#include "analysis/replication/lag.h"
#include "base/arena.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"
#include "base/wrap.h"
#include "model/cluster/slots.h"
#include "model/host_names.h"
#include "model/inventory/node_labels.h"
#include "model/server_kind.h"
#include "analysis/health/liveness.h"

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
	const struct copy copy = copy_of(t->s->m, n), best = copy_best(t->s->m, n);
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
	arena_clear(&t.texts);
}
