#include "analysis/status_line/headline_private.h"

#include "analysis/failover/latest_failover.h"
#include "analysis/health/availability.h"
#include "analysis/health/liveness.h"
#include "analysis/health/progress.h"
#include "analysis/replication/data_loss.h"
#include "base/units.h"
#include "model/replication/second_master.h"

#define BLIP_MS 8000

/* --- formatting ------------------------------------------------------------------------------- */

static const struct line {
	const char *state; /* NULL: the name of the severity */
	enum health least; /* the minimum severity; the verdict may raise it */
	enum headline_topic topic;
	const char *brief, *more; /* the short text, and the rest of the full text */
	const char *text;         /* if set, replaces brief + more as the full text */
	const char *shortest, *note, *todo;
	bool is_outage;
} lines[] = {
#define LINE(id, ...) [LINE_##id] = {__VA_ARGS__},
#include "analysis/status_line/headline_sentences.h"
#undef LINE
};

void headline_set_state(struct headline *h, const char *state, enum health health)
{
	static const char *const names[] = {"OK", "UNKNOWN", "WARNING", "CRITICAL"};

	PUT(h->state, "%s", state ? state : names[health]);
	h->health = health;
	h->is_health = !state;
}

bool headline_format(struct headline_ctx *t, enum headline_sentence_id id)
{
	const struct line *line = &lines[id];
	struct headline *h = t->h;
	char rest[sizeof(h->text)];

	headline_set_state(h, line->state, health_worse(t->verdict->health, line->least));
	h->topic = line->topic;
	t->is_outage = line->is_outage;
	WRITE(t, line->brief, h->brief);
	WRITE(t, line->text ? line->text : line->more, rest);
	PUT(h->text, "%s%s", line->text ? "" : h->brief, rest);
	WRITE(t, line->shortest, h->least);
	WRITE(t, line->note, h->note);
	if (line->todo)
		WRITE(t, line->todo, h->todo);
	return true;
}

void headline_join(const struct headline *h, bool with_state, char *out, size_t size)
{
	const char *const fields[] = {h->effect, h->text, h->note};
	const char *gap = with_state ? "  " : "";

	text_format(out, size, "%s", with_state ? h->state : "");
	for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++) {
		if (!fields[i][0])
			continue;
		text_append(out, size, "%s%s", gap, fields[i]);
		gap = "; ";
	}
}

const struct readiness *headline_readiness(struct headline_ctx *t, const struct group *g)
{
	if (t->ready_group != g)
		readiness_of(t->m, g, t->now_ms, &t->ready);
	t->ready_group = g;
	return &t->ready;
}

/* --- a healthy deployment --------------------------------------------------------------------- */

static bool report_healthy(struct headline_ctx *t)
{
	const struct deployment *d = t->d;
	const struct readiness *r;
	struct availability writes;

	if (t->verdict->health != HEALTH_OK)
		return false;
	availability_of_all_writes(t->m, d, t->now_ms, &writes);
	PUT(t->detail, "%s", t->verdict->text);
	if (t->detail[0] || writes.state != AVAILABILITY_OK || d->group_count == 0)
		return headline_format(t, LINE_ALL_WELL);
	/* A cluster's master without slots serves no key. */
	t->about.count =
	    d->cluster && d->cluster->mapped ? d->cluster->owner_count : d->group_count;
	if (d->group_count > 1)
		return headline_format(t, d->kind == KIND_CLUSTER ? LINE_CLUSTER_WELL
								  : LINE_MASTERS_WELL);
	if (d->kind == KIND_REPLICATION)
		return headline_format(t, LINE_MASTER_WELL);
	r = headline_readiness(t, t->g);
	t->about.other_id = r->next_id;
	return headline_format(t, r->verdict == READY_YES && r->has_next &&
					  !readiness_reason(r, PROBLEM_CONFIG_RENAMED)
				      ? LINE_MASTER_GUARDED
				      : LINE_MASTER_WELL);
}

/* --- a problem, with the templates of its kind ------------------------------------------------ */

/* The templates of these kinds are written for table rows. Returns NULL for other kinds. */
static const char *sentence_for(const struct headline_ctx *t, const struct problem *p)
{
	static const char *const sentences[PROBLEM_COUNT] = {
	    [PROBLEM_SILENT] = "does not answer[ ({duration})]",
	    [PROBLEM_LATE] = "does not answer[ ({duration})]",
	    [PROBLEM_RESYNC_RUNS] = "is in a full resync",
	    [PROBLEM_RESYNC_RISK] = "risks a full resync [in {left}|if the link drops]",
	    [PROBLEM_RESYNC_AHEAD] = "needs a full resync [in {left}|when it reconnects]",
	    [PROBLEM_UNACKNOWLEDGED] = "has acknowledged nothing for {count} s",
	    [PROBLEM_BEHIND] = "is {bytes} behind",
	    [PROBLEM_PAUSE_BEGINS] = "is {refusal}",
	    [PROBLEM_ENTRY_REPLACED] =
		"is a stale entry[{in full}, likely replaced by a new server]",
	};
	const struct node *n = model_node(t->m, p->node_id);

	if (p->kind == PROBLEM_DOWN && node_hangs(n))
		return sentences[PROBLEM_SILENT];
	if (p->kind != PROBLEM_DOWN && p->kind != PROBLEM_LOST && p->kind != PROBLEM_UNREACHABLE)
		return sentences[p->kind];
	return node_is_down(t->m, n)
		   ? "is down[ ({duration})]{former}[{in full}: {reason}]"
		   : "is not reachable from here[ ({duration})][{in full}: {reason}]";
}

static void report_problem(struct headline_ctx *t)
{
	const struct problem *p = &t->verdict->lead;
	const struct problem_row *row = problem_row(p->kind);
	/* In a cluster, also name the shard by its master. */
	enum problem_scope scope = t->d->kind == KIND_CLUSTER ? SCOPE_ALL : SCOPE_ROLE;
	bool has_state = t->verdict->health == row->health || row->alert == ALERT_SLOW;
	struct headline *h = t->h;

	h->quotes_lead = true;
	headline_set_state(h, has_state ? row->state : NULL, t->verdict->health);
	if (sentence_for(t, p)) {
		struct format_ctx brief = t->format;

		brief.briefly = true;
		problem_format(&t->format, p, scope, sentence_for(t, p), h->text, sizeof(h->text));
		problem_format(&brief, p, SCOPE_ROLE, sentence_for(t, p), h->brief,
			       sizeof(h->brief));
		return;
	}
	problem_format(&t->format, p, row->line ? SCOPE_ROW : scope, row->line, h->text,
		       sizeof(h->text));
	/* The brief form omits the server's role to leave room for the advice. */
	if (row->brief)
		problem_format_brief(&t->format, p, row->todo ? SCOPE_NAME : SCOPE_ROLE, h->brief,
				     sizeof(h->brief));
}

/* A short loss of packets needs no order. */
static void report_no_contact(struct headline_ctx *t)
{
	report_problem(t);
	t->omits_advice = t->is_for_screen && t->now_ms - t->h->since_ms < BLIP_MS;
}

/* Sentinels do not replace a loading master. */
static void report_loading(struct headline_ctx *t)
{
	report_problem(t);
	if (t->d->kind == KIND_SENTINEL)
		WRITE(t,
		      "{node} loads its data{for}[, {count} %][, {left} left], and no automatic "
		      "failover comes",
		      t->h->text);
}

/* --- what the servers do by themselves -------------------------------------------------------- */

/* Returns the server whose progress is the verdict, or else one that is joining; or NULL. */
static const struct node *node_in_progress(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct node *n = model_node(t->m, lead->other_id);

	if (lead->kind == PROBLEM_NODE_DOUBTED && n && progress_is_rejoining(t->m, n, t->now_ms))
		return lead->is_progress ? n : NULL;
	if (t->verdict->health != HEALTH_OK)
		return lead->is_progress ? model_node(t->m, lead->node_id) : NULL;
	for (size_t cursor = 0; (n = model_next_member(t->m, t->d->id, &cursor));)
		if (progress_is_joining(t->m, n, t->now_ms))
			return n;
	return NULL;
}

static void describe_progress(struct headline_ctx *t, char out[static SENTENCE_BYTES])
{
	const struct node *n = node_in_progress(t);
	enum problem_kind kind = t->verdict->lead.kind;
	const char *does = "is connecting to its master";
	char name[PROBLEM_NAME_BYTES];

	if (!n || node_is_unresponsive(n))
		return;
	if (t->verdict->health == HEALTH_OK)
		does = "is joining";
	else if (n->is_sentinel || node_is_master_of(t->m, n, model_group(t->m, n->group_id)))
		does = "is back, and is reconnecting";
	else if (progress_is_rejoining(t->m, n, t->now_ms))
		does = "is back, and rejoins as a replica";
	else if (kind == PROBLEM_SECOND_MASTER_IDLE)
		does = "becomes a replica next";
	else if (n->sync.listed_busy || kind == PROBLEM_LOADING)
		does = "is in a full resync";
	text_format(out, SENTENCE_BYTES, "%s%s %s", n->is_sentinel ? "Sentinel " : "",
		    problem_node_name(&t->format, n, name), does);
}

/* After a late start, the change that led to a resync is unknown, so that is a plain warning. */
static bool report_progress(struct headline_ctx *t)
{
	const struct node *n = t->verdict->health == HEALTH_WARNING ? node_in_progress(t) : NULL;

	if (!n || !node_is_connected(n) ||
	    (n->outdated_ms == 0 && t->verdict->lead.kind != PROBLEM_SECOND_MASTER_IDLE))
		return false;
	return headline_format(t, t->g && !t->d->cluster ? LINE_MASTER_WELL : LINE_ALL_WELL);
}

/* --- choosing the headline -------------------------------------------------------------------- */

/* Returns the group with a recent failover that explains the verdict, or else the verdict's. */
static const struct group *subject_of(const struct headline_ctx *t)
{
	const struct group *g = t->is_of_group ? NULL : headline_changed_group(t);

	if (!g)
		g = model_group(t->m, t->verdict->lead.group_id);
	return g || t->d->group_count != 1 ? g : t->d->groups[0];
}

/* Prefixes the master's name if the Sentinels monitor several: "cache: 6379 is down". */
static void name_master(const struct headline_ctx *t, char *text, size_t size)
{
	char rest[sizeof(t->h->text)];

	if (!t->g || t->d->kind != KIND_SENTINEL || t->d->group_count < 2 || t->counts_servers ||
	    (t->h->health < HEALTH_WARNING && !t->h->least[0]) || !text[0])
		return;
	PUT(rest, "%s", text);
	text_format(text, size, "%s: %s", t->g->name, rest);
}

/* A failover explains one lost host. A second one is more important than that news. */
static bool has_further_failure(const struct headline_ctx *t)
{
	size_t down[2] = {0}; /* data nodes of the group, and Sentinels */
	const struct node *n;

	if (!t->g || t->verdict->health < HEALTH_WARNING)
		return false;
	for (size_t cursor = 0; (n = model_next_member(t->m, t->d->id, &cursor));)
		if ((n->is_sentinel || n->group_id == t->g->id) && node_is_down(t->m, n))
			down[n->is_sentinel]++;
	return down[0] > 1 || down[1] > 1;
}

/* Priority: data loss and outages, then recent failovers, then other problems. */
static void choose(struct headline_ctx *t, bool with_news)
{
	const struct verdict *v = t->verdict;
	const struct problem_row *row = problem_row(v->lead.kind);
	bool of_data = row->alert == ALERT_DATA_LOSS || row->alert == ALERT_SPLIT_BRAIN;

	if (row->event == EVENT_NO_CONTACT)
		report_no_contact(t);
	else if ((with_news && headline_switchover_running(t)) || headline_promotion_spreads(t))
		return;
	else if (v->lead.kind == PROBLEM_CLUSTER_DOWN)
		headline_cluster_down(t);
	else if (v->health >= HEALTH_WARNING && !of_data && headline_many_down(t))
		return;
	else if (t->g && v->lead.of_master)
		headline_master_down(t);
	else if (v->lead.kind == PROBLEM_LOADING && v->health == HEALTH_CRITICAL && t->g)
		report_loading(t);
	else if (((of_data || row->affects_clients) && !v->lead.is_progress) ||
		 v->lead.kind == PROBLEM_REPLICA_WATCHED ||
		 v->lead.kind == PROBLEM_SWITCHOVER_UNFINISHED ||
		 v->lead.kind == PROBLEM_REPLICA_OF_ITSELF ||
		 (v->health == HEALTH_CRITICAL && row->state))
		report_problem(t);
	else if (!((with_news || v->lead.group_id != 0) && headline_failover_running(t)) &&
		 !(with_news && !has_further_failure(t) &&
		   (headline_quiet(t) || headline_recovered(t) || headline_recovering(t) ||
		    headline_prior_failover(t) || report_progress(t))) &&
		 !headline_no_failover(t) && !report_healthy(t) && !headline_several_down(t))
		report_problem(t);
}

/* Mentions an old master that still accepts writes while the new master is unavailable. */
static void add_second_master(struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct failover_record *f = t->g ? failover_latest(t->m, t->g) : NULL;
	const struct node *old = f ? model_node(t->m, f->old_master_id) : NULL;
	char name[PROBLEM_NAME_BYTES];

	if (!old || t->d->kind != KIND_SENTINEL || t->h->topic != HEADLINE_PROBLEM ||
	    !(lead->of_master || problem_row(lead->kind)->alert == ALERT_NO_WRITES) ||
	    !node_says_master(old) || node_is_master_of(t->m, old, t->g) ||
	    group_promotes(t->m, t->g, old))
		return;
	problem_node_name(&t->format, old, name);
	ADD(t->h->text, "; %s is a second master", name);
	if (t->h->brief[0])
		ADD(t->h->brief, "; %s is a second master", name);
}

/* Builds the headline t->h. The caller sets m, d, verdict, now_ms, is_for_screen and h. */
static void build_headline(struct headline_ctx *t, bool with_news)
{
	const struct problem *lead = &t->verdict->lead;
	struct headline *h = t->h;

	t->is_of_group = !with_news;
	t->g = subject_of(t);
	short_names_of(t->m, t->d, &t->names);
	t->format = (struct format_ctx){.m = t->m,
					.now_ms = t->now_ms,
					.names = t->is_for_screen ? &t->names : NULL,
					.said = t->detail};
	t->about = *lead;
	t->about.deployment_id = t->d->id;
	t->about.group_id = t->g ? t->g->id : 0;
	*h = (struct headline){.health = t->verdict->health, .since_ms = lead->since_ms};
	choose(t, with_news);
	add_second_master(t);
	if (!t->is_electing) {
		headline_add_bus_fault(t);
		headline_add_cause(t);
	}
	if (!with_news)
		headline_advise(&t->format, t->d, lead, h);
	if (h->topic == HEADLINE_HEALTHY)
		describe_progress(t, h->note);
	headline_add_effect(t);
	name_master(t, h->text, sizeof(h->text));
	name_master(t, h->brief, sizeof(h->brief));
	name_master(t, h->least, sizeof(h->least));
}

/* A loss stays on the screen after its alert has ended, until it is acknowledged. */
static void report_earlier_loss(struct headline_ctx *t)
{
	const struct group *g = data_loss_unacknowledged(t->d);
	char loss[SENTENCE_BYTES], name[PROBLEM_NAME_BYTES], age[UNITS_BYTES];
	struct headline *h = t->h;

	if (!g || !t->is_for_screen || (h->health != HEALTH_OK && h->health != HEALTH_WARNING) ||
	    h->topic == HEADLINE_CHANGE)
		return;
	units_age(t->now_ms - g->loss.record.at_ms, age);
	problem_shorten_addresses(&t->format, g->name, name, sizeof(name));
	/* A standing warning keeps its sentence and its advice. */
	if (h->health == HEALTH_WARNING) {
		headline_set_state(h, "DATA LOSS", HEALTH_WARNING);
		PUT(loss, "%s", h->brief[0] ? h->brief : h->text);
		PUT(h->least, "%s lost data %s ago (:ack)", name, age);
		PUT(h->brief, "%s; %s", h->least, loss);
		ADD(h->text, "; %s", h->least);
		return;
	}
	PUT(loss, "%s", h->effect);
	*h = (struct headline){.topic = HEADLINE_PROBLEM};
	PUT(h->effect, "%s", loss);
	headline_set_state(h, "DATA LOSS", HEALTH_WARNING);
	data_loss_verdict(t->m, g, loss);
	PUT(h->text, "%s, %s ago: %s", name, age, loss);
	problem_shorten_addresses(&t->format, g->loss.record.backup, name, sizeof(name));
	if (name[0])
		PUT(h->todo, "recover the keys in the backup of %s, then ", name);
	ADD(h->todo, "type :ack");
}

static void build_for_deployment(struct headline_ctx *t)
{
	const struct verdict *verdict = t->verdict;
	const struct verdict healthy = {.lead.group_id = verdict->lead.group_id};

	if (verdict->lead.kind == PROBLEM_WRITES_KEPT)
		t->verdict = &healthy;
	build_headline(t, true);
	if (t->is_electing) {
		t->verdict = verdict;
		return;
	}
	if ((verdict->health != HEALTH_OK || t->d->group_count == 1) && !t->omits_advice)
		headline_advise(&t->format, t->d, NULL, t->h);
	headline_add_no_failover(t);
	headline_add_lost_writes(t, model_group(t->m, verdict->kept_group_id));
	report_earlier_loss(t);
	t->h->waits |= t->needs_patience;
	t->verdict = verdict;
}

void headline_of(const struct model *m, const struct deployment *d, const struct verdict *verdict,
		 int64_t now_ms, bool short_names, struct headline *out)
{
	build_for_deployment(&(struct headline_ctx){.m = m,
						    .d = d,
						    .verdict = verdict,
						    .now_ms = now_ms,
						    .is_for_screen = short_names,
						    .h = out});
}

void headline_of_impact(const struct model *m, const struct deployment *d,
			const struct verdict *verdict, int64_t now_ms, bool short_names,
			struct headline *out)
{
	build_for_deployment(&(struct headline_ctx){.m = m,
						    .d = d,
						    .verdict = verdict,
						    .now_ms = now_ms,
						    .is_for_screen = short_names,
						    .omits_cause = true,
						    .h = out});
}

void headline_of_alert(const struct model *m, const struct deployment *d,
		       const struct verdict *verdict, int64_t now_ms, struct headline *out)
{
	build_headline(
	    &(struct headline_ctx){.m = m, .d = d, .verdict = verdict, .now_ms = now_ms, .h = out},
	    false);
}
