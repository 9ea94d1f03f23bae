#include "output/output_verdicts.h"

#include <string.h>

#include "model/cluster/agreement_cluster.h"
#include "model/lost_writes/lost_writes.h"
#include "model/probe/probe.h"
#include "analysis/failover/forecast.h"
#include "analysis/failover/successor.h"
#include "analysis/health/health.h"
#include "analysis/health/problem_format.h"
#include "analysis/failover/readiness.h"
#include "model/logins.h"
#include "output/output_plan.h"
#include "output/output_values.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "analysis/replication/data_loss.h"
#include "analysis/sentinel/faults.h"
#include "analysis/state/group_state.h"
#include "model/failover/manager.h"

static json_t *reason_ids(unsigned passed_over)
{
	json_t *list = json_array();
	for (unsigned i = 0; i < PASS_REASON_COUNT; i++)
		if (passed_over & 1u << i)
			json_array_append_new(list, value_string(pass_reason_name((enum pass_reason)(1u << i))));
	return list;
}

/* By hand a Sentinel acts at once, on what it knows: of equal replicas it may take another one. */
static json_t *manual_json(const struct model *m, const struct group *g, int64_t now_ms)
{
	struct forecast f;
	bool differ;
	forecast_group(m, g, FORECAST_MANUAL, now_ms, &f, &differ);
	json_t *o = json_object();
	json_object_set_new(o, "candidate", value_node(m, f.candidate_id));
	json_object_set_new(o, "why", value_string(f.text));
	json_object_set_new(o, "sentinels_differ", json_boolean(differ));
	json_object_set_new(o, "second_master", json_boolean(f.second_master));
	return o;
}

static json_t *drawbacks_json(const struct model *m, const struct group *g, const struct forecast *f)
{
	json_t *list = json_array();
	const struct node *n;
	struct successor s;
	for (size_t cursor = 0; (n = successor_next_drawback(m, g, f, &cursor, &s)) != NULL;) {
		json_t *o = json_object();
		json_object_set_new(o, "addr", value_node(m, n->id));
		json_object_set_new(o, "reason", value_string(s.text));
		json_object_set_new(o, "worse", json_boolean(s.state == SUCCESSOR_WORSE));
		json_array_append_new(list, o);
	}
	return list;
}

json_t *forecast_json(const struct model *m, const struct group *g, int64_t now_ms)
{
	struct forecast f;
	bool differ;
	forecast_group(m, g, FORECAST_CRASH, now_ms, &f, &differ);
	if (!f.known)
		return json_null();
	json_t *o = json_object(), *excluded = json_array();
	json_object_set_new(o, "candidate", value_node(m, f.candidate_id));
	json_object_set_new(o, "why", value_string(f.text));
	json_object_set_new(o, "loss_bytes", value_number(f.loss_bytes));
	json_object_set_new(o, "loss_ms", value_number(f.loss_ms));
	json_object_set_new(o, "sentinels_differ", json_boolean(differ));
	json_object_set_new(o, "second_master", json_boolean(f.second_master));
	for (size_t i = 0; i < f.count; i++) {
		char words[FORECAST_REASONS_BYTES];
		const struct forecast_replica *r = &f.replicas[i];
		if (r->passed_over == 0)
			continue;
		json_t *e = json_object();
		json_object_set_new(e, "addr", value_node(m, r->node_id));
		json_object_set_new(e, "reason", value_string(forecast_reasons(r, words)));
		json_object_set_new(e, "reasons", reason_ids(r->passed_over));
		json_array_append_new(excluded, e);
	}
	json_object_set_new(o, "excluded", excluded);
	json_t *cannot_load = json_array();
	for (size_t i = 0; i < f.count; i++)
		if (f.replicas[i].cannot_load)
			json_array_append_new(cannot_load, value_node(m, f.replicas[i].node_id));
	json_object_set_new(o, "cannot_load", cannot_load);
	json_object_set_new(o, "drawbacks", drawbacks_json(m, g, &f));
	json_object_set_new(o, "manual", manual_json(m, g, now_ms));
	return o;
}

json_t *sentinel_flags_json(uint32_t flags)
{
	static const char *const names[] = { "s_down", "o_down", "master", "slave", "sentinel",
					     "disconnected", "master_down", "failover_in_progress", "promoted",
					     "reconf_sent", "reconf_inprog", "reconf_done", "force_failover",
					     "coordinated_failover", "script_kill_sent", "master_reboot" };
	json_t *list = json_array();
	for (unsigned i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (flags & 1u << i)
			json_array_append_new(list, value_string(names[i]));
	return list;
}

/* --- agreement ----------------------------------------------------------------------------------- */

static json_t *cell_json(const struct model *m, const struct group *g, const struct sentinel_view *v,
			 enum agreement_field f)
{
	const struct sentinel_instance *s = &v->facts;
	const struct node *n = model_node(m, v->sentinel_id);
	const struct info_facts *own = n != NULL && n->info_at_ms != 0 ? &n->info : NULL;
	char leader[ENDPOINT_TEXT_BYTES];
	int64_t epoch;
	switch (f) {
	case AGREE_MASTER:
		return value_endpoint(model_known_as(m, g->deployment_id, &s->addr));
	case AGREE_EPOCH:
		return value_number(s->config_epoch);
	case AGREE_STATE:
		return sentinel_flags_json(s->flags);
	case AGREE_QUORUM:
		return value_number(s->quorum);
	case AGREE_SENTINELS:
		return value_number(fact_add(s->num_other_sentinels, 1));
	case AGREE_REPLICAS:
		return value_number(s->num_slaves);
	case AGREE_DOWN_AFTER:
		return value_number(s->down_after_ms);
	case AGREE_FAILOVER_TIMEOUT:
		return value_number(s->failover_timeout_ms);
	case AGREE_PARALLEL_SYNCS:
		return value_number(s->parallel_syncs);
	case AGREE_VOTE:
		return agreement_vote(m, g, v, leader, &epoch) ? value_text(leader) : json_null();
	case AGREE_TILT:
		return own != NULL && own->sentinel_tilt != FACT_UNKNOWN ?
			       json_boolean(own->sentinel_tilt == 1) : json_null();
	case AGREE_VERSION:
		return value_text(own != NULL ? own->version : NULL);
	case AGREE_COUNT:
		break;
	}
	return json_null();
}

static json_t *dissent_json(enum agreement_field f, const struct agreement_cell *cell, const char *most,
			    int64_t now_ms)
{
	json_t *o = json_object();
	json_object_set_new(o, "about", value_string(agreement_name(f)));
	json_object_set_new(o, "says", value_text(cell->text));
	json_object_set_new(o, "most_say", value_text(most));
	json_object_set_new(o, "age_ms", value_age(now_ms, cell->since_ms));
	json_object_set_new(o, "passing", json_boolean(cell->passing));
	return o;
}

/* Of one that does not answer: what it said last, as its age shows. */
static json_t *view_json(const struct model *m, const struct group *g, const struct sentinel_view *v,
			 int64_t now_ms)
{
	json_t *o = json_object(), *titles = json_array(), *dissents = json_array();
	char leader[ENDPOINT_TEXT_BYTES], most[ENDPOINT_TEXT_BYTES];
	int64_t epoch = FACT_UNKNOWN;
	agreement_vote(m, g, v, leader, &epoch);
	json_object_set_new(o, "sentinel", value_node(m, v->sentinel_id));
	json_object_set_new(o, "answers", json_boolean(group_view_answers(m, v)));
	json_object_set_new(o, "age_ms", value_age(now_ms, v->at_ms));
	for (enum agreement_field f = 0; f < AGREE_COUNT; f++) {
		struct agreement_cell cell;
		agreement_cell(m, g, v, f, &cell);
		json_object_set_new(o, agreement_name(f),
				    cell.known ? cell_json(m, g, v, f) : json_null());
		if (!cell.dissents)
			continue;
		/* The others may have come round since it was judged: that is done once a second. */
		agreement_most_say(m, g, f, most, sizeof(most));
		if (strcmp(most, cell.text) == 0)
			continue;
		json_array_append_new(titles, value_string(agreement_title(f)));
		json_array_append_new(dissents, dissent_json(f, &cell, most, now_ms));
	}
	json_object_set_new(o, "voted_epoch", value_number(epoch));
	json_object_set_new(o, "stands_alone_with", titles);
	json_object_set_new(o, "dissent", dissents);
	return o;
}

#define GHOSTS_SAID 64

static json_t *ghosts_json(const struct model *m, const struct group *g, int64_t now_ms)
{
	struct stale_entry ghosts[GHOSTS_SAID];
	size_t count = agreement_stale_entries(m, g, now_ms, ghosts, GHOSTS_SAID);
	json_t *list = json_array();
	for (size_t i = 0; i < count; i++) {
		const struct stale_entry *ghost = &ghosts[i];
		size_t named = sizeof(ghost->listed_by) / sizeof(ghost->listed_by[0]);
		json_t *o = json_object(), *by = json_array();
		for (size_t k = 0; k < named && k < ghost->listed_count; k++)
			json_array_append_new(by, value_node(m, ghost->listed_by[k]));
		json_object_set_new(o, "addr", value_node(m, ghost->node_id));
		json_object_set_new(o, "role", value_string(ghost->is_sentinel ? "sentinel" : "replica"));
		json_object_set_new(o, "age_ms", value_age(now_ms, ghost->since_ms));
		json_object_set_new(o, "listed_by", by);
		json_object_set_new(o, "advice", value_string("when it is permanently gone: " STALE_ENTRY_ADVICE));
		json_array_append_new(list, o);
	}
	return list;
}

json_t *agreement_json(const struct model *m, const struct group *g, int64_t now_ms)
{
	struct agreement a;
	if (g->view_count == 0)
		return json_null();
	agreement_of(m, g, now_ms, &a);
	json_t *o = json_object(), *views = json_array();
	json_object_set_new(o, "agree", a.known ? json_boolean(a.agree) : json_null());
	json_object_set_new(o, "split_brain", json_boolean(a.split_brain));
	json_object_set_new(o, "message", value_string(a.text));
	for (size_t i = 0; i < g->view_count; i++)
		json_array_append_new(views, view_json(m, g, &g->views[i], now_ms));
	json_object_set_new(o, "views", views);
	json_object_set_new(o, "ghosts", ghosts_json(m, g, now_ms));
	return o;
}

json_t *cluster_agreement_json(const struct model *m, const struct deployment *d)
{
	struct agreement_cluster a;
	agreement_cluster_of(m, d, &a);
	if (!a.known)
		return json_null();
	json_t *o = json_object(), *dissent = json_array();
	FOR_EACH_NODE(n, m, d->id)
		for (enum cluster_agreement_field f = 0; f < CLUSTER_AGREE_COUNT; f++) {
			struct agreement_cell cell;
			agreement_cluster_cell(n, f, &cell);
			if (!cell.dissents)
				continue;
			json_t *e = json_object();
			json_object_set_new(e, "node", value_node(m, n->id));
			json_object_set_new(e, "about", value_string(agreement_cluster_title(f)));
			json_object_set_new(e, "says", value_string(cell.text));
			json_object_set_new(e, "most_say", value_string(a.most[f]));
			json_array_append_new(dissent, e);
		}
	json_object_set_new(o, "agree", json_boolean(a.agree));
	json_object_set_new(o, "dissent", dissent);
	return o;
}

static json_t *uncompared_json(unsigned set)
{
	json_t *names = json_array();
	for (unsigned bit = 1; bit <= set; bit <<= 1)
		if (set & bit)
			json_array_append_new(names, value_string(logins_uncompared_name(bit)));
	return names;
}

json_t *readiness_json(const struct model *m, const struct group *g, int64_t now_ms)
{
	static const char *const outlooks[] = {
		[FAILOVER_UNKNOWN] = "unknown", [FAILOVER_UNCERTAIN] = "uncertain", [FAILOVER_READY] = "ready",
		[FAILOVER_RUNNING] = "running", [FAILOVER_DELAYED] = "delayed", [FAILOVER_IMPOSSIBLE] = "impossible",
		[FAILOVER_MANUAL] = "manual", [FAILOVER_MANAGED] = "external", [FAILOVER_EXTERNAL] = "external",
	};
	struct failover_state s;
	const struct readiness *r = &s.readiness;
	group_failover_outlook(m, g, now_ms, &s);
	readiness_add_manual_choice(m, g, now_ms, &s.readiness);
	if (s.outlook == FAILOVER_MANAGED && deployment_named_manager(m, model_deployment(m, g->deployment_id)) == NULL)
		s.outlook = FAILOVER_MANUAL;
	json_t *o = json_object(), *reasons = json_array();
	json_object_set_new(o, "verdict", value_string(ready_name(r->verdict)));
	json_object_set_new(o, "automatic", value_string(outlooks[s.outlook]));
	json_object_set_new(o, "message", value_string(r->text));
	for (size_t i = 0; i < r->reason_count; i++)
		json_array_append_new(reasons, value_string(r->reasons[i].text));
	json_object_set_new(o, "reasons", reasons);
	json_object_set_new(o, "not_compared", uncompared_json(r->uncompared));
	return o;
}

json_t *service_json(const struct availability *s, int64_t now_ms)
{
	json_t *o = json_object();
	bool known = s->state != AVAILABILITY_UNKNOWN;
	json_object_set_new(o, "ok", known ? json_boolean(s->state != AVAILABILITY_REFUSED) : json_null());
	json_object_set_new(o, "reason", value_text(s->reason));
	json_object_set_new(o, "error", value_text(denial_error(s->why)));
	json_object_set_new(o, "since_ms", value_age(now_ms, s->since_ms));
	json_object_set_new(o, "refused_per_sec", value_real(s->refused_per_s));
	return o;
}

json_t *writes_json(const struct writes_state *w, int64_t now_ms)
{
	static const char *const impacts[] = {
		[IMPACT_UNOBSERVED] = "unknown", [IMPACT_UNKNOWN] = "unknown", [IMPACT_NONE] = "none",
		[IMPACT_ACCEPTED] = "accepted", [IMPACT_SLOW] = "slow", [IMPACT_ERRORS] = "errors",
		[IMPACT_AT_RISK] = "at-risk", [IMPACT_MAY_WAIT] = "may-wait", [IMPACT_MAY_FAIL] = "may-fail",
		[IMPACT_WAIT] = "wait", [IMPACT_NO_CONNECTIONS] = "no-connections", [IMPACT_FAIL] = "fail",
	};
	json_t *o = service_json(&w->service, now_ms);
	json_object_set_new(o, "impact", value_string(impacts[w->impact]));
	json_object_set_new(o, "since_at_least", json_boolean(w->is_older && w->service.since_ms != 0));
	return o;
}

json_t *reads_json(const struct model *m, const struct group *g, int64_t now_ms)
{
	struct availability s;
	availability_of_reads(m, g, &s);
	return service_json(&s, now_ms);
}

json_t *faults_json(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct format_ctx s = { .m = m, .now_ms = now_ms };
	struct problems faults = { .deployment_id = g->deployment_id, .group_id = g->id };
	json_t *list = json_array();
	char text[PROBLEM_TEXT_BYTES];
	sentinels_find_faults(m, g, &faults);
	for (size_t i = 0; i < faults.count; i++) {
		const struct problem *p = &faults.items[i];
		const struct problem_row *row = problem_row(p->kind);
		json_t *o = json_object();
		json_object_set_new(o, "fault", value_string(row->name));
		json_object_set_new(o, "severity", value_string(health_name(p->health)));
		json_object_set_new(o, "addr", value_node(m, p->node_id));
		problem_expand_template(&s, p, row->words, text, sizeof(text));
		json_object_set_new(o, "message", value_string(text));
		json_object_set_new(o, "means", value_string(row->means[p->what] ? row->means[p->what] : ""));
		json_object_set_new(o, "advice", advice_json(m, p, model_now_ms(m)));
		json_array_append_new(list, o);
	}
	problems_free(&faults);
	return list;
}

static json_t *outage_json(const struct probe_outage *o, int64_t now_ms)
{
	bool over = o->first_good_ms != 0;
	int64_t length_ms = (over ? o->first_good_ms : now_ms) - o->first_failed_ms;
	json_t *out = json_object();
	json_object_set_new(out, "first_failed_write", value_time(o->wall_ms));
	json_object_set_new(out, "first_good_write", over ? value_time(o->wall_ms + length_ms) : json_null());
	json_object_set_new(out, "duration_ms", json_integer(length_ms));
	json_object_set_new(out, "writes_failed", json_integer(o->failed));
	json_object_set_new(out, "writes_lost", value_number(o->lost));
	json_object_set_new(out, "reason", value_text(o->reason));
	return out;
}

json_t *data_lost_json(const struct model *m, const struct group *g, int64_t now_ms)
{
	struct data_loss loss;
	if (!data_loss_of(m, g, now_ms, &loss))
		return json_null();
	json_t *o = json_object();
	json_object_set_new(o, "cause", value_string(loss_cause_name(loss.cause)));
	json_object_set_new(o, "message", value_string(loss.text));
	json_object_set_new(o, "age_ms", value_age(now_ms, loss.since_ms));
	json_object_set_new(o, "keys_before", value_number(loss.before));
	json_object_set_new(o, "keys_now", value_number(loss.now));
	json_object_set_new(o, "still_has", value_node(m, loss.holder_id));
	return o;
}

json_t *loss_verdict_json(const struct model *m, const struct group *g)
{
	const struct loss_record *r = &g->loss.record;
	char text[SENTENCE_BYTES];
	enum loss_verdict verdict = data_loss_verdict(m, g, text);
	bool is_lost = verdict == VERDICT_LOST && r->verdict == VERDICT_LOST;
	int64_t bytes = r->bytes + r->more_bytes + g->loss.earlier.bytes + g->loss.earlier.more_bytes;
	return json_pack("{ss so so so so sb}", "verdict", loss_verdict_name(verdict), "message", value_string(text),
			 "bytes", value_number(is_lost && bytes > 0 ? bytes : FACT_UNKNOWN),
			 "from", is_lost && r->from_ms != 0 ? value_time(model_wall_ms(m, r->from_ms)) : json_null(),
			 "backup", value_text(r->backup), "acknowledged", r->is_acknowledged);
}

json_t *kept_writes_json(const struct model *m, const struct group *g)
{
	size_t more;
	const struct kept_writes *k = lost_writes_latest_open(g, &more);
	const struct kept_facts *f = k != NULL ? &k->facts : NULL;
	char words[LOST_WRITES_TEXT_BYTES];
	if (k == NULL)
		return json_null();
	json_t *o = json_object();
	lost_writes_text(f, k->old_master, words);
	json_object_set_new(o, "state", value_string(lost_writes_state_name(f->state)));
	json_object_set_new(o, "message", value_string(words));
	json_object_set_new(o, "count", json_integer(f->left > 0 ? f->left : f->writes));
	json_object_set_new(o, "bytes", json_integer(f->bytes));
	json_object_set_new(o, "lost_bytes", value_number(f->lost_bytes));
	json_object_set_new(o, "lost_at_least", json_boolean(f->lost_at_least));
	json_object_set_new(o, "since", f->since_ms != 0 ? value_time(model_wall_ms(m, f->since_ms)) : json_null());
	json_object_set_new(o, "old_master", value_text(k->old_master));
	json_object_set_new(o, "new_master", value_text(k->new_master));
	json_object_set_new(o, "others", json_integer((json_int_t)more));
	return o;
}

json_t *client_json(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct probe *p = probe_of(g);
	char words[PROBE_WORDS_BYTES];
	if (p == NULL)
		return json_null();
	json_t *o = json_object(), *outages = json_array();
	json_object_set_new(o, "writable", p->barred[0] != '\0' || (p->acknowledged == 0 && p->failed == 0) ?
					       json_null() : json_boolean(probe_outage_now(g) == NULL));
	probe_text(g, now_ms, words);
	json_object_set_new(o, "message", value_string(words));
	json_object_set_new(o, "master", value_node(m, p->node_id));
	json_object_set_new(o, "latency_ms", value_real((double)p->latency_us / 1000.));
	json_object_set_new(o, "writes_acknowledged", json_integer(p->acknowledged));
	json_object_set_new(o, "writes_failed", json_integer(p->failed));
	json_object_set_new(o, "writes_lost", json_integer(p->lost));
	for (size_t i = 0; i < p->outage_count; i++)
		json_array_append_new(outages, outage_json(&p->outages[i], now_ms));
	json_object_set_new(o, "outages", outages);
	return o;
}
