/* Builds a headline: chooses its statement, adds the cause and the advice, and has it worded. */
#include "analysis/status_line/headline_private.h"

#define BLIP_MS      8000 /* shorter packet loss gets no advice */
#define NEW_MASTER_S 3600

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

const struct failover_state *headline_failover(struct headline_ctx *t, const struct group *g)
{
	if (t->failover_of != g)
		group_failover_state(t->m, g, t->now_ms, &t->failover);
	t->failover_of = g;
	return &t->failover;
}

/* --- the statement ---------------------------------------------------------------------------- */

/* Sentinels also accept a new server at which an operator points them, while the data is elsewhere. */
static bool report_empty_master(struct headline_ctx *t)
{
	const struct node *master = model_node(t->m, t->g->master_id);

	if (!t->has_panes || t->d->kind != KIND_SENTINEL || t->g->member_count > 1 || !master)
		return false;
	if (master->info.keys != 0 || master->info.uptime_s < 0 ||
	    master->info.uptime_s >= NEW_MASTER_S)
		return false;
	t->about.since_ms = node_started_ms(master);
	return headline_choose(t, LINE_MASTER_EMPTY);
}

/* Names the only master, and its successor if an automatic failover is certain. */
static bool report_healthy_master(struct headline_ctx *t)
{
	if (t->d->kind == KIND_REPLICATION)
		return headline_choose(t, LINE_MASTER_WELL);
	const struct failover_state *failover = headline_failover(t, t->g);
	const struct readiness *r = &failover->readiness;

	if (failover->outlook != FAILOVER_READY || !r->has_next)
		return headline_choose(t, LINE_MASTER_WELL);
	t->about.other_id = failover->successor ? failover->successor->id : 0;
	return headline_choose(t, LINE_MASTER_GUARDED);
}

/* Gives the number of masters, without those of a cluster that have no slots. */
static bool report_healthy_masters(struct headline_ctx *t)
{
	const struct deployment *d = t->d;
	bool has_slot_map = d->cluster && d->cluster->mapped;

	t->about.count = has_slot_map ? d->cluster->owner_count : d->group_count;
	/* The Fleet counts the masters of all deployments right below. */
	if (t->has_panes && model_deployment_count(t->m) > 1)
		PUT(t->detail, "this deployment");
	return headline_choose(t, d->kind == KIND_CLUSTER ? LINE_CLUSTER_WELL : LINE_MASTERS_WELL);
}

/* Reports a deployment without a fault. */
static bool report_healthy(struct headline_ctx *t)
{
	size_t groups = t->d->group_count;
	const char *remark = t->verdict->text;
	bool are_all_writable = groups > 0 && t->all.writable == t->all.masters;

	if (t->verdict->health != HEALTH_OK)
		return false;
	if (t->hides_master)
		return headline_choose(t,
				       groups > 1 ? LINE_MASTERS_REPORTED : LINE_MASTER_REPORTED);
	if (remark[0] || !are_all_writable) {
		/* This line is only the remark, which may be empty. */
		PUT(t->detail, "%s", remark);
		return headline_choose(t, LINE_ALL_WELL);
	}
	if (groups > 1)
		return report_healthy_masters(t);
	return report_empty_master(t) || report_healthy_master(t);
}

/* Reports the leading problem in its own words. This always applies. */
static bool report_problem(struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct problem_row *row = problem_row(lead->kind);
	bool is_master_loading = lead->kind == PROBLEM_LOADING && lead->health == HEALTH_CRITICAL;

	/* Sentinels do not replace a loading master. */
	if (is_master_loading && t->d->kind == KIND_SENTINEL)
		headline_choose(t, LINE_MASTER_LOADS);
	else
		headline_choose(t, LINE_PROBLEM);
	/* A kind's status word is for its highest severity, but SLOW is a warning's word too. */
	if (t->verdict->health == row->health || row->alert == ALERT_SLOW)
		t->line.state = row->state;
	t->about = *lead;
	t->h->quotes_lead = true;
	return true;
}

/* Reports that the cluster's state is unknown, because the node that redoubt can query is busy. */
static bool report_busy_witness(struct headline_ctx *t)
{
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);

	if (t->writes.basis != BASIS_UNWITNESSED)
		return false;
	if (!node_is_busy(t->m, n))
		n = t->all.busy;
	if (!n)
		return false;
	t->about.node_id = n->id;
	t->h->quotes_lead = true;
	return headline_choose(t, LINE_UNWITNESSED);
}

/* Reports that a cluster, a large part of the servers, or a master is down. */
static bool report_outage(struct headline_ctx *t)
{
	const struct verdict *v = t->verdict;

	if (headline_promotion_spreads(t))
		return true;
	if (v->lead.kind == PROBLEM_CLUSTER_DOWN)
		return headline_cluster_down(t);
	if (v->health >= HEALTH_WARNING && !problem_threatens_data(&v->lead) &&
	    headline_many_down(t))
		return true;
	if (t->g && v->lead.is_master_unresponsive)
		return headline_master_down(t);
	return false;
}

/* True if more servers are down than the one lost host that a failover explains. */
static bool has_further_failure(const struct headline_ctx *t)
{
	size_t nodes = 0, sentinels = 0;

	if (!t->g || t->verdict->health < HEALTH_WARNING)
		return false;
	FOR_EACH_NODE(n, t->m, t->d->id) {
		if (n->is_sentinel)
			sentinels += node_is_down(t->m, n);
		else if (n->group_id == t->g->id)
			nodes += node_is_down(t->m, n);
	}
	return nodes > 1 || sentinels > 1;
}

/* Reports what the servers are doing, or have just done, by themselves. */
static bool report_news(struct headline_ctx *t)
{
	if (t->is_alert)
		return headline_change_running(t);
	if (headline_planned_stop(t))
		return true;
	if (has_further_failure(t))
		return false;
	return headline_news(t) || headline_progress(t);
}

/*
 * Chooses the first statement that applies: harm to clients or data, then news, then warnings.
 * Each function returns true if it has chosen one.
 */
static void choose_statement(struct headline_ctx *t)
{
	if (problem_row(t->verdict->lead.kind)->category == CATEGORY_NO_CONTACT) {
		report_problem(t);
		return;
	}
	if (report_busy_witness(t) || report_outage(t))
		return;
	/* For an alert, a running change of master ranks below harm, as news. */
	if (!t->is_alert && headline_change_running(t))
		return;
	if (problem_outweighs_failover(&t->verdict->lead)) {
		report_problem(t);
		return;
	}
	if (report_news(t) || report_healthy(t))
		return;
	if (headline_no_failover(t) || headline_several_down(t))
		return;
	report_problem(t);
}

/* --- whether a root cause, such as a lost host, follows the statement or replaces it ---------- */

/* True if the statement is exact without the cause: a dead process, a short stall, or NAT. */
static bool adds_nothing(const struct headline_ctx *t, const struct root_cause *c)
{
	const struct problem *lead = &t->verdict->lead;

	if (c->kind == ROOT_PROCESS_DOWN)
		return t->line.counts_servers || lead->kind != PROBLEM_CLUSTER_DOWN;
	if (c->kind == ROOT_PROCESS_HUNG)
		return t->line.counts_servers ||
		       (lead->kind == PROBLEM_SILENT && lead->is_master_unresponsive);
	return c->kind == ROOT_REDOUBT_CUT_OFF && lead->kind == PROBLEM_OUT_OF_REACH;
}

/* Chooses PARTIAL VIEW: no server on this side knows whether clients are served on the other. */
static void choose_partial_view(struct headline_ctx *t)
{
	t->line = (struct line){.state = "PARTIAL VIEW",
				.min_health = t->line.min_health,
				.counts_servers = t->line.counts_servers};
	if (t->writes.impact == IMPACT_AT_RISK)
		t->line.note = "writes on this side may be lost";
	else
		t->line.note = "the other side may serve clients";
}

static bool states_only_symptom(const struct headline_ctx *t, const struct root_cause *c)
{
	if (t->line.topic != HEADLINE_PROBLEM)
		return false;
	return problem_is_symptom(&t->verdict->lead) || c->kind == ROOT_REDOUBT_CUT_OFF ||
	       t->line.counts_servers;
}

/* Reduces the statement to the consequence that follows the cause, if there is one. */
static void keep_only_consequence(struct headline_ctx *t)
{
	t->line.note = NULL;
	if (t->verdict->lead.kind == PROBLEM_CLUSTER_DOWN) {
		t->line.text = "all keys are refused";
		return;
	}
	t->line.state = NULL;
	t->line.text = t->h->unprotected ? "no automatic failover" : NULL;
}

/* True if the headline has the age of an outage, which its cause need not repeat. */
static bool dates_outage(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;

	if (t->line.topic == HEADLINE_HEALTHY || t->h->since_ms == 0)
		return false;
	return lead->is_master_unresponsive || lead->kind == PROBLEM_CLUSTER_DOWN ||
	       t->line.counts_servers;
}

/* Sets t->cause. If the chosen line is only a symptom, reduces it to its consequence. */
static void headline_choose_cause(struct headline_ctx *t)
{
	if (t->is_electing || t->verdict->health < HEALTH_WARNING)
		return;
	if (dates_outage(t))
		t->h->dates_cause = true;
	const struct root_cause *c = root_cause_of_problem(t->m, &t->verdict->lead);

	if (!c)
		return;
	if (!t->writes.is_partial_view && adds_nothing(t, c))
		return;
	t->cause = c;
	t->h->cause = c->kind;

	if (t->writes.is_partial_view)
		choose_partial_view(t);
	else if (states_only_symptom(t, c))
		keep_only_consequence(t);
	else
		return;
	t->cause_replaces = true;
	t->h->quotes_lead = false;
	t->h->dates_cause = false;
}

/* --- the whole headline ----------------------------------------------------------------------- */

/* Describes redoubt's limited access in t->access, if that is the leading problem. */
static void find_limited_access(struct headline_ctx *t, const struct verdict *v)
{
	if (t->is_alert || (!v->lead.is_access && v->lead.kind != PROBLEM_SEEN_FROM_OUTSIDE))
		return;
	t->hides_master = access_describe(t->m, t->d, t->access, sizeof(t->access));
	if (!t->access[0])
		return;
	t->access_health = v->health;
	if (!t->is_for_screen && !v->lead.is_access)
		ADD(t->access, "; %s", v->text);
}

/* Reads whether clients can write, and the counts of the masters. */
static void read_state(struct headline_ctx *t, const struct verdict *v)
{
	const struct group *g = model_group(t->m, v->lead.group_id);

	/* An alert is about its group alone, but a cluster's clients use all shards. */
	if (t->is_alert && g && !t->d->cluster) {
		t->writes = group_writes_state(t->m, g, t->now_ms);
		return;
	}
	t->all = deployment_state_of(t->m, t->d);
	t->writes = deployment_writes_state(t->m, t->d, &t->all, v, t->now_ms);
}

/* Returns the group with a recent failover that explains the verdict, or else the verdict's. */
static const struct group *group_to_report(const struct headline_ctx *t)
{
	const struct group *g = t->is_alert ? NULL : headline_changed_group(t);

	if (!g)
		g = model_group(t->m, t->verdict->lead.group_id);
	if (!g && t->d->group_count == 1)
		g = t->d->groups[0];
	return g;
}

/* False if the plan is empty, or will be outdated before the operator has read it. */
static bool needs_plan(const struct headline_ctx *t, const struct verdict *v)
{
	bool has_lost_contact = problem_row(v->lead.kind)->category == CATEGORY_NO_CONTACT;

	if (has_lost_contact && t->is_for_screen && t->now_ms - v->lead.since_ms < BLIP_MS)
		return false;
	if (t->is_electing)
		return false;
	/* A single healthy master may still have an obstacle to its failover. */
	return v->health != HEALTH_OK || t->d->group_count == 1;
}

static void choose_step(struct headline_ctx *t, const struct verdict *v)
{
	if (t->is_alert) {
		headline_advise(&t->format, t->d, &v->lead, t->h);
		return;
	}
	if (needs_plan(t, v))
		headline_advise_next(t);
	if (t->line.needs_patience)
		t->h->waits = true;
}

/* Builds t->h. The caller has set the model, the deployment, the time and the kind of output. */
static void build(struct headline_ctx *t, const struct verdict *v)
{
	struct verdict healthy = {.health = HEALTH_OK};
	struct short_names names;

	short_names_of(t->m, t->d, &names);
	t->format = (struct format_ctx){.m = t->m, .now_ms = t->now_ms, .said = t->detail};
	if (t->is_for_screen)
		t->format.names = &names;

	/* Limited access and kept writes are no faults of the servers, and are worded separately. */
	find_limited_access(t, v);
	t->verdict = v;
	if (t->access[0]) {
		t->verdict = &healthy;
	} else if (v->lead.kind == PROBLEM_WRITES_KEPT && !t->is_alert) {
		healthy.lead.group_id = v->lead.group_id;
		t->verdict = &healthy;
	}

	read_state(t, v);
	t->g = group_to_report(t);
	t->about = t->verdict->lead;
	t->about.deployment_id = t->d->id;
	t->about.group_id = t->g ? t->g->id : 0;
	*t->h = (struct headline){.since_ms = v->lead.since_ms};

	choose_statement(t);
	headline_choose_cause(t);
	choose_step(t, v);
	headline_word(t);
	headline_note_planned_stop(t);
}

void headline_of(const struct model *m, const struct deployment *d, const struct verdict *verdict,
		 int64_t now_ms, struct headline *out)
{
	struct headline_ctx t = {.m = m, .d = d, .now_ms = now_ms, .h = out};

	build(&t, verdict);
}

void headline_of_screen(const struct model *m, const struct deployment *d,
			const struct verdict *verdict, const struct headline_risk *risk,
			int64_t now_ms, struct headline *out)
{
	struct headline_ctx t = {.m = m, .d = d, .now_ms = now_ms, .h = out, .risk = risk};

	t.is_for_screen = true;
	t.has_panes = true;
	build(&t, verdict);
}

void headline_of_row(const struct model *m, const struct deployment *d,
		     const struct verdict *verdict, int64_t now_ms, struct headline *out)
{
	struct headline_ctx t = {.m = m, .d = d, .now_ms = now_ms, .h = out, .is_for_screen = true};

	build(&t, verdict);
}

void headline_of_impact(const struct model *m, const struct deployment *d,
			const struct verdict *verdict, int64_t now_ms, bool short_names,
			struct headline *out)
{
	struct headline_ctx t = {.m = m, .d = d, .now_ms = now_ms, .h = out};

	t.is_for_screen = short_names;
	t.omits_cause = true;
	build(&t, verdict);
}

void headline_of_alert(const struct model *m, const struct deployment *d,
		       const struct verdict *verdict, int64_t now_ms, struct headline *out)
{
	struct headline_ctx t = {.m = m, .d = d, .now_ms = now_ms, .h = out, .is_alert = true};

	build(&t, verdict);
}
