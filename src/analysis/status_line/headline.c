/* Chooses the statement of the status line, and the cause that goes with it. */
#include "analysis/status_line/headline_private.h"

#include "analysis/reach/partial_view.h"

#define BLIP_MS 8000 /* shorter packet loss gets no advice */

bool headline_choose(struct headline_ctx *t, enum headline_sentence_id id)
{
	static const struct line lines[] = {
#define LINE(id, ...) [LINE_##id] = {__VA_ARGS__},
#include "analysis/status_line/headline_sentences.h"
#undef LINE
	};

	t->line = lines[id];
	return true;
}

const struct group_state *headline_group(struct headline_ctx *t, const struct group *g)
{
	if (t->state_of != g)
		group_state_of(t->m, g, t->now_ms, &t->state);
	t->state_of = g;
	return &t->state;
}

static bool report_healthy(struct headline_ctx *t)
{
	const struct deployment *d = t->d;
	const struct readiness *r;

	if (t->verdict->health != HEALTH_OK)
		return false;
	PUT(t->detail, "%s", t->verdict->text);
	if (t->hides_master)
		return headline_choose(t, d->group_count > 1 ? LINE_MASTERS_REPORTED
							     : LINE_MASTER_REPORTED);
	if (t->detail[0] || t->all.writable < t->all.masters || d->group_count == 0)
		return headline_choose(t, LINE_ALL_WELL);
	/* A cluster's master without slots serves no key. */
	t->about.count =
	    d->cluster && d->cluster->mapped ? d->cluster->owner_count : d->group_count;
	if (d->group_count > 1)
		return headline_choose(t, d->kind == KIND_CLUSTER ? LINE_CLUSTER_WELL
								  : LINE_MASTERS_WELL);
	if (d->kind == KIND_REPLICATION)
		return headline_choose(t, LINE_MASTER_WELL);
	r = &headline_group(t, t->g)->readiness;
	t->about.other_id = r->next_id;
	return headline_choose(t, r->verdict == READY_YES && r->has_next &&
					  !readiness_reason(r, PROBLEM_CONFIG_RENAMED)
				      ? LINE_MASTER_GUARDED
				      : LINE_MASTER_WELL);
}

static bool report_problem(struct headline_ctx *t)
{
	const struct problem_row *row = problem_row(t->verdict->lead.kind);

	t->about = t->verdict->lead;
	/* Sentinels do not replace a loading master. */
	headline_choose(t, t->about.kind == PROBLEM_LOADING && t->about.health == HEALTH_CRITICAL &&
				   t->d->kind == KIND_SENTINEL
			       ? LINE_MASTER_LOADS
			       : LINE_PROBLEM);
	if (t->verdict->health == row->health || row->alert == ALERT_SLOW)
		t->line.state = row->state;
	return t->h->quotes_lead = true;
}

const struct node *headline_node_in_progress(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct node *n = model_node(t->m, lead->other_id);

	if (lead->kind == PROBLEM_NODE_DOUBTED && n && server_is_rejoining(t->m, n))
		return lead->is_progress ? n : NULL;
	if (t->verdict->health != HEALTH_OK)
		return lead->is_progress ? model_node(t->m, lead->node_id) : NULL;
	for (size_t cursor = 0; (n = model_next_member(t->m, t->d->id, &cursor));)
		if (server_is_joining(t->m, n))
			return n;
	return NULL;
}

/* After a late start, the change that led to a resync is unknown, so that is a plain warning. */
static bool report_progress(struct headline_ctx *t)
{
	const struct node *n =
	    t->verdict->health == HEALTH_WARNING ? headline_node_in_progress(t) : NULL;

	if (server_has_progress(t->m, n)) /* show only its progress */
		return headline_choose(t, LINE_ALL_WELL);
	if (!n || !node_is_connected(n) ||
	    (n->outdated_ms == 0 && t->verdict->lead.kind != PROBLEM_SECOND_MASTER_IDLE))
		return false;
	return headline_choose(t, t->g && !t->d->cluster && !headline_has_change(t)
				      ? LINE_MASTER_WELL
				      : LINE_ALL_WELL);
}

/* Returns the group with a recent failover that explains the verdict, or else the verdict's. */
static const struct group *subject_of(const struct headline_ctx *t)
{
	const struct group *g = t->is_of_group ? NULL : headline_changed_group(t);

	if (!g)
		g = model_group(t->m, t->verdict->lead.group_id);
	return g || t->d->group_count != 1 ? g : t->d->groups[0];
}

/* A failover explains one lost host. A second one is more important than that news. */
static bool has_further_failure(const struct headline_ctx *t)
{
	size_t down[2] = {0}; /* data nodes of the group, and Sentinels */

	if (!t->g || t->verdict->health < HEALTH_WARNING)
		return false;
	FOR_EACH_NODE(n, t->m, t->d->id)
		if ((n->is_sentinel || n->group_id == t->g->id) && node_is_down(t->m, n))
			down[n->is_sentinel]++;
	return down[0] > 1 || down[1] > 1;
}

static bool goes_before_news(const struct verdict *v, bool of_data)
{
	const struct problem_row *row = problem_row(v->lead.kind);

	return ((of_data || row->affects_clients) && !v->lead.is_progress) ||
	       v->lead.kind == PROBLEM_REPLICA_WATCHED ||
	       v->lead.kind == PROBLEM_SWITCHOVER_UNFINISHED ||
	       v->lead.kind == PROBLEM_REPLICA_OF_ITSELF ||
	       (v->health == HEALTH_CRITICAL && row->state);
}

/* Priority: data loss and outages, then recent failovers, then other problems. */
static bool choose_statement(struct headline_ctx *t)
{
	const struct verdict *v = t->verdict;
	const struct problem_row *row = problem_row(v->lead.kind);
	bool of_data = row->alert == ALERT_DATA_LOSS || row->alert == ALERT_SPLIT_BRAIN;
	bool with_news = !t->is_of_group;
	const struct node *n = model_node(t->m, v->lead.node_id);
	const struct node *busy = node_is_busy(t->m, n) ? n : t->all.busy;

	if (row->event == EVENT_NO_CONTACT)
		return report_problem(t);
	if (v->health == HEALTH_CRITICAL && t->d->cluster && busy &&
	    access_hides_votes(t->m, t->d)) {
		t->about.node_id = busy->id;
		return t->h->quotes_lead = headline_choose(t, LINE_UNWITNESSED);
	}
	if ((with_news && headline_switchover_running(t)) || headline_promotion_spreads(t))
		return true;
	if (v->lead.kind == PROBLEM_CLUSTER_DOWN)
		return headline_cluster_down(t);
	if (v->health >= HEALTH_WARNING && !of_data && headline_many_down(t))
		return true;
	if (t->g && v->lead.of_master)
		return headline_master_down(t);
	if (goes_before_news(v, of_data))
		return report_problem(t);
	return ((with_news || v->lead.group_id != 0) && headline_failover_running(t)) ||
	       (with_news && !has_further_failure(t) && (headline_news(t) || report_progress(t))) ||
	       headline_no_failover(t) || report_healthy(t) || headline_several_down(t) ||
	       report_problem(t);
}

/* The problem's own text is already exact for a dead process, a short stall, and NAT. */
static bool adds_nothing(const struct headline_ctx *t, const struct root_cause *c)
{
	const struct problem *lead = &t->verdict->lead;

	if (c->kind == ROOT_PROCESS_DOWN)
		return t->line.counts_servers || lead->kind != PROBLEM_CLUSTER_DOWN;
	if (c->kind == ROOT_PROCESS_HUNG)
		return t->line.counts_servers || (lead->kind == PROBLEM_SILENT && lead->of_master);
	return c->kind == ROOT_REDOUBT_CUT_OFF && lead->kind == PROBLEM_OUT_OF_REACH;
}

/* No server on this side can know whether clients are served on the other. */
static bool report_partial_view(struct headline_ctx *t, const struct root_cause *c)
{
	bool may_hide_servers =
	    c->kind <= ROOT_HOST_DOWN || (c->kind == ROOT_PROCESS_DOWN && c->alternatives != 0);
	bool accepts_writes =
	    t->g && !t->d->cluster && server_acts_as_master(model_node(t->m, t->g->master_id));

	if (!may_hide_servers || !view_is_partial(t->m, t->d, t->g))
		return false;
	t->line = (struct line){.state = "PARTIAL VIEW",
				.least = t->line.least,
				.counts_servers = t->line.counts_servers,
				.effect = accepts_writes ? "writes are at risk" : "writes may fail",
				.note = accepts_writes ? "writes on this side may be lost"
						       : "the other side may serve clients"};
	return t->cause_replaces = true;
}

static void choose_cause(struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct root_cause *c = root_cause_of_problem(t->m, lead);
	bool is_cluster_down = lead->kind == PROBLEM_CLUSTER_DOWN;

	t->h->dates_cause |= t->line.topic != HEADLINE_HEALTHY && t->h->since_ms != 0 &&
			     (lead->of_master || is_cluster_down || t->line.counts_servers);
	if (!c || (!report_partial_view(t, c) && adds_nothing(t, c)))
		return;
	t->cause = c;
	t->h->cause = c->kind;
	if (!t->cause_replaces && t->line.topic == HEADLINE_PROBLEM &&
	    (problem_is_symptom(lead) || c->kind == ROOT_REDOUBT_CUT_OFF ||
	     t->line.counts_servers)) {
		t->cause_replaces = true;
		t->line.state = is_cluster_down ? t->line.state : NULL;
		t->line.note = NULL;
		t->line.text = t->h->unprotected ? "no automatic failover"
			       : is_cluster_down ? "all keys are refused"
						 : NULL;
	}
	if (t->cause_replaces)
		t->h->quotes_lead = t->h->dates_cause = false;
}

static void build(struct headline_ctx *t, const struct model *m, const struct deployment *d,
		  const struct verdict *v, int64_t now_ms)
{
	/* Kept writes and limited access are added to a statement, and never replace it. */
	bool is_limited =
	    !t->is_of_group && (v->lead.is_access || v->lead.kind == PROBLEM_SEEN_FROM_OUTSIDE);
	const struct verdict healthy = {.lead.group_id = is_limited ? 0 : v->lead.group_id,
					.kept_group_id = v->kept_group_id};
	bool is_blip = problem_row(v->lead.kind)->event == EVENT_NO_CONTACT && t->is_for_screen &&
		       now_ms - v->lead.since_ms < BLIP_MS;
	struct short_names names;

	short_names_of(m, d, &names);
	t->m = m;
	t->d = d;
	t->now_ms = now_ms;
	t->hides_master = is_limited && access_describe(m, d, t->access, sizeof(t->access));
	if (t->access[0] && !t->is_for_screen && !v->lead.is_access)
		ADD(t->access, "; %s", v->text);
	t->verdict =
	    t->access[0] || (v->lead.kind == PROBLEM_WRITES_KEPT && !t->is_of_group) ? &healthy : v;
	t->format = (struct format_ctx){
	    .m = m, .now_ms = now_ms, .names = t->is_for_screen ? &names : NULL, .said = t->detail};
	if (!t->is_of_group || (d->cluster && v->health == HEALTH_CRITICAL))
		t->all = deployment_state_of(m, d);
	t->all.is_outage_older |= node_is_hidden(model_node(m, v->lead.node_id));
	t->g = subject_of(t);
	t->about = t->verdict->lead;
	t->about.deployment_id = d->id;
	t->about.group_id = t->g ? t->g->id : 0;
	*t->h = (struct headline){.since_ms = v->lead.since_ms,
				  .health = t->access[0] ? v->health : HEALTH_OK};
	choose_statement(t);
	if (!t->is_electing && t->verdict->health >= HEALTH_WARNING)
		choose_cause(t);
	if (t->is_of_group ||
	    ((v->health != HEALTH_OK || d->group_count == 1) && !is_blip && !t->is_electing))
		headline_advise(&t->format, d, t->is_of_group ? &v->lead : NULL, t->h);
	t->h->waits |= t->line.needs_patience && !t->is_of_group;
	headline_word(t);
}

void headline_of(const struct model *m, const struct deployment *d, const struct verdict *verdict,
		 int64_t now_ms, bool short_names, struct headline *out)
{
	build(&(struct headline_ctx){.is_for_screen = short_names, .h = out}, m, d, verdict,
	      now_ms);
}

void headline_of_impact(const struct model *m, const struct deployment *d,
			const struct verdict *verdict, int64_t now_ms, bool short_names,
			struct headline *out)
{
	build(&(struct headline_ctx){.is_for_screen = short_names, .omits_cause = true, .h = out},
	      m, d, verdict, now_ms);
}

void headline_of_alert(const struct model *m, const struct deployment *d,
		       const struct verdict *verdict, int64_t now_ms, struct headline *out)
{
	build(&(struct headline_ctx){.is_of_group = true, .h = out}, m, d, verdict, now_ms);
}
