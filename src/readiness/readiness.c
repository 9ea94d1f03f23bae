#include "readiness/readiness_private.h"

#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "forecast/takeover.h"
#include "health/health_private.h"
#include "health/problem_words.h"
#include "health/start.h"
#include "model/model_private.h"
#include "verdict/agreement_verdict.h"
#include "verdict/hearsay.h"
#include "verdict/sentinels.h"
#include "verdict/writes.h"

const char *ready_name(enum ready r)
{
	static const char *const names[] = { "yes", "unknown", "doubtful", "no" };
	return names[r];
}

enum health ready_health(enum ready r)
{
	static const enum health healths[] = { HEALTH_OK, HEALTH_UNKNOWN, HEALTH_WARNING, HEALTH_CRITICAL };
	return healths[r];
}

enum health readiness_health(const struct readiness *r)
{
	return r->running ? HEALTH_WARNING : ready_health(r->verdict);
}

static bool has_reason(const struct readiness *r, enum problem_kind kind)
{
	for (size_t i = 0; i < r->reason_count; i++)
		if (r->reasons[i].problem.kind == kind)
			return true;
	return false;
}

const char *ready_words(const struct readiness *r)
{
	static const char *const words[] = { "failover ok", "failover not known", "failover may fail", "NO failover" };
	if (r->running)
		return "failover running";
	bool works = r->verdict == READY_YES ||
		     (r->verdict == READY_DOUBTFUL && !has_reason(r, PROBLEM_REFUSED_BY_HAND));
	if (r->verdict == READY_NO && !r->is_plain)
		return "NO automatic failover";
	if (!r->by_hand || !works)
		return words[r->verdict];
	/* A plain set never has one. */
	return r->verdict == READY_YES ? "no automatic failover" : "NO automatic failover";
}

void readiness_against(struct weighing *w, struct problem p, const char *said)
{
	const struct speech s = { .m = w->m, .now_ms = w->now_ms, .said = said, .with_todo = true };
	enum ready least = problem_row(p.kind)->ready;
	struct readiness *r = w->r;
	p.ready = p.ready > least ? p.ready : least;
	if (p.ready > r->verdict)
		r->verdict = p.ready;
	if (r->reason_count == READINESS_REASONS_MAX)
		return;
	struct readiness_reason *reason = &r->reasons[r->reason_count++];
	p.deployment_id = w->d->id;
	p.group_id = w->g->id;
	*reason = (struct readiness_reason){ .problem = p, .verdict = p.ready };
	problem_tell(&s, &p, SCOPE_SET, NULL, reason->text, sizeof(reason->text));
}

static bool is_of_next(const struct problem *p)
{
	return problem_row(p->kind)->of_node || p->kind == PROBLEM_NEXT_IS_WORSE || p->kind == PROBLEM_RIVALS;
}

/* The worst; of equals the kind that leads. */
static size_t find_lead(const struct readiness *r, bool without_running)
{
	size_t lead = r->reason_count;
	for (size_t i = 0; i < r->reason_count; i++) {
		const struct readiness_reason *one = &r->reasons[i];
		if (without_running && one->problem.kind == PROBLEM_FAILOVER_RUNS)
			continue;
		/* A flaw of the next master is not why none comes. */
		if (r->by_hand && !r->is_plain && is_of_next(&one->problem))
			continue;
		if (lead == r->reason_count || one->verdict > r->reasons[lead].verdict ||
		    (one->verdict == r->reasons[lead].verdict &&
		     one->problem.kind < r->reasons[lead].problem.kind))
			lead = i;
	}
	return lead;
}

const struct readiness_reason *readiness_blocker(const struct readiness *r)
{
	size_t lead = find_lead(r, true);
	const struct readiness_reason *one = lead < r->reason_count ? &r->reasons[lead] : NULL;
	bool blocks = one != NULL && (one->verdict == READY_NO || (one->verdict == READY_DOUBTFUL && r->by_hand) ||
				      one->problem.kind == PROBLEM_LAST_FAILED);
	return blocks ? one : NULL;
}

/* --- what is against it -------------------------------------------------------------------------- */

static void judge_agreement(struct weighing *w)
{
	struct agreement a;
	agreement_of(w->m, w->g, w->now_ms, &a);
	if (a.known && !a.agree && !a.passing)
		readiness_against(w, (struct problem){ .kind = PROBLEM_DISAGREEMENT, .node_id = a.sentinel_id }, NULL);
}

/* A failover by hand was refused here before, for want of a permission. */
static void judge_own_refusal(struct weighing *w, uint32_t node_id, const char *permission)
{
	const struct node *n = model_node(w->m, node_id);
	const struct refusal *refusal = n != NULL ? node_action_refusal(n, permission) : NULL;
	if (refusal != NULL)
		readiness_against(w, (struct problem){ .kind = PROBLEM_REFUSED_BY_HAND, .node_id = n->id,
						       .since_ms = refusal->at_ms }, permission);
}

static void judge_own_refusals(struct weighing *w)
{
	const struct group *g = w->g;
	enum deployment_kind kind = w->d->kind;
	const char *permission = kind == KIND_SENTINEL ? "+sentinel|failover" :
				 kind == KIND_CLUSTER  ? "+cluster|failover" :
							 "+replicaof"; /* there is a way without FAILOVER */
	for (size_t i = 0; i < g->view_count; i++)
		judge_own_refusal(w, g->views[i].sentinel_id, permission);
	for (size_t i = 0; kind != KIND_SENTINEL && i < g->member_count; i++)
		judge_own_refusal(w, g->member_ids[i], permission);
	/* A plain set's master that refuses FAILOVER can pause writes instead. */
	for (size_t i = 0; kind == KIND_REPLICATION && i < g->member_count; i++) {
		const struct node *n = model_node(w->m, g->member_ids[i]);
		if (n != NULL && node_action_refusal(n, "+client|pause") != NULL)
			judge_own_refusal(w, n->id, "+failover");
	}
}

/* Of a Sentinel everything counts, of a member what says who it is and how far it has come. */
static bool matters(const struct refusal *r, bool sentinel)
{
	if (r->error != ERROR_NOPERM || r->question == ASK_ACTION)
		return false;
	return sentinel || r->question == ASK_INFO || r->question == ASK_CLUSTER_INFO ||
	       r->question == ASK_CLUSTER_NODES;
}

/* Counts those that were asked, and those that refused something that matters. */
static void count_refusing(const struct model *m, uint32_t node_id, bool sentinel, struct problem *out)
{
	const struct node *n = model_node(m, node_id);
	size_t i = 0;
	if (n == NULL)
		return;
	out->of++;
	while (i < n->refusal_count && !matters(&n->refusals[i], sentinel))
		i++;
	if (i < n->refusal_count && out->count++ == 0)
		out->node_id = n->id;
}

/* What the operator's own user may not ask. */
static void judge_permissions(struct weighing *w)
{
	const struct group *g = w->g;
	struct problem sentinels = { .kind = PROBLEM_NO_PERMISSION }, members = sentinels;
	for (size_t i = 0; i < g->view_count; i++)
		count_refusing(w->m, g->views[i].sentinel_id, true, &sentinels);
	for (size_t i = 0; i < g->member_count; i++)
		count_refusing(w->m, g->member_ids[i], false, &members);
	if (sentinels.count > 0)
		readiness_against(w, sentinels, NULL);
	if (members.count > 0)
		readiness_against(w, members, NULL);
}

/* Versions of one set that do not understand each other's data. */
static void judge_versions(struct weighing *w)
{
	struct forecast_stranded s;
	forecast_strands(w->m, w->g, &w->f, w->f.candidate_id, false, &s);
	/* The old master may come back some day: that is worth knowing, and no reason against it. */
	enum ready ready = s.promoted != NULL ? READY_DOUBTFUL : READY_YES;
	if (s.promoted == NULL)
		forecast_strands(w->m, w->g, &w->f, w->f.candidate_id, true, &s);
	if (s.promoted != NULL)
		readiness_against(w, (struct problem){ .kind = PROBLEM_CANNOT_FOLLOW, .ready = ready, .node_id = s.first->id,
						       .other_id = s.promoted->id, .count = (int64_t)s.count }, NULL);
}

/* --- whom ------------------------------------------------------------------------------------------ */

static bool master_is_gone(const struct weighing *w)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	return master == NULL || !hearsay_is_up(w->m, master);
}

#define MINUTE_MS     60000
#define ALLOWED_TIMES 10
#define LINK_SLACK_MS 15000 /* a Sentinel reads INFO each 10 s */

/* Its link broke while the master was there: it lacks what was written since, and is no choice. */
static bool was_behind(const struct weighing *w, const struct forecast_replica *r)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	return master != NULL && master->info_at_ms != 0 &&
	       r->link_down_ms > w->now_ms - master->info_at_ms + LINK_SLACK_MS;
}

/* Sentinels that were started long after the master died: by then all replicas have been without it for longer than
 * ten times down-after, and sentinel.c:sentinelSelectSlave passes them over. That never ends by itself. */
static bool judge_late(struct weighing *w)
{
	int64_t least_ms = FACT_UNKNOWN;
	for (size_t i = 0; w->d->kind == KIND_SENTINEL && master_is_gone(w) && i < w->f.count; i++) {
		const struct forecast_replica *r = &w->f.replicas[i];
		if (r->passed_over == PASS_LINK_DOWN && !was_behind(w, r) &&
		    (least_ms == FACT_UNKNOWN || r->link_down_ms < least_ms))
			least_ms = r->link_down_ms;
	}
	if (least_ms == FACT_UNKNOWN)
		return false;
	readiness_against(w, (struct problem){ .kind = PROBLEM_REPLICAS_LATE,
					       .count = (least_ms / ALLOWED_TIMES / MINUTE_MS + 1) * MINUTE_MS }, NULL);
	return true;
}

static int64_t last_replica_lost_ms(const struct weighing *w)
{
	int64_t last_ms = 0;
	for (size_t i = 0; i < w->f.count; i++) {
		const struct node *n = model_node(w->m, w->f.replicas[i].node_id);
		int64_t lost_ms = n != NULL ? node_down_since(w->m, n) : 0;
		last_ms = lost_ms > last_ms ? lost_ms : last_ms;
	}
	return last_ms;
}

static bool all_refuse_password(const struct weighing *w)
{
	for (size_t i = 0; i < w->f.count; i++) {
		const struct node *n = model_node(w->m, w->f.replicas[i].node_id);
		if (n == NULL || !refuses_our_password(n))
			return false;
	}
	return true;
}

/* No replica can be promoted: one reason for all of them, else that of each. */
static void judge_candidates(struct weighing *w)
{
	if (has_reason(w->r, PROBLEM_NO_CANDIDATE) || judge_late(w))
		return;
	if (all_refuse_password(w))
		readiness_against(w, (struct problem){ .kind = PROBLEM_REPLICAS_LOCKED }, NULL);
	else if (start_replicas_up(w->m, w->g) == 0)
		readiness_against(w, (struct problem){ .kind = PROBLEM_REPLICAS_DOWN, .since_ms = last_replica_lost_ms(w) },
				  NULL);
	for (size_t i = 0; i < w->f.count && i < 4; i++) {
		char why[FORECAST_REASONS_BYTES];
		uint32_t id = w->f.replicas[i].node_id;
		bool by_disk = node_is_barred_by_disk(model_node(w->m, id));
		readiness_against(w, (struct problem){ .kind = by_disk ? PROBLEM_DISK_BARS : PROBLEM_NOT_PROMOTABLE, .node_id = id },
				  forecast_reasons(&w->f.replicas[i], why));
	}
}

static void judge_forecast(struct weighing *w)
{
	struct forecast *f = &w->f;
	bool differ;
	/* A plain set is failed over by hand or not at all. */
	forecast_group(w->m, w->g, w->d->kind == KIND_REPLICATION ? FORECAST_MANUAL : FORECAST_CRASH, w->now_ms, f,
		       &differ);
	if (!f->known) {
		readiness_against(w, (struct problem){ .kind = PROBLEM_CHOICE_UNKNOWN }, f->text);
		return;
	}
	if (differ)
		readiness_against(w, (struct problem){ .kind = PROBLEM_CHOICES_DIFFER }, f->text);
	if (f->eligible > 0)
		return;
	if (f->count == 0) {
		readiness_against(w, (struct problem){ .kind = PROBLEM_NO_REPLICA }, NULL);
		return;
	}
	if (w->d->kind == KIND_CLUSTER)
		readiness_judge_unelected(w);
	if (!w->r->by_hand)
		judge_candidates(w);
}

/* A failover by hand acts on the last INFO as it is; after a crash all replicas are asked again. "" where
 * both take the same one, or it is not known. */
static void by_hand_text(const struct model *m, const struct group *g, int64_t now_ms, uint32_t after_crash,
			 char *out, size_t size)
{
	struct forecast f;
	char addr[ENDPOINT_TEXT_BYTES];
	out[0] = '\0';
	forecast_group(m, g, FORECAST_MANUAL, now_ms, &f, NULL);
	const struct node *n = model_node(m, f.candidate_id);
	if (!f.known || after_crash == 0 || f.candidate_id == after_crash)
		return;
	if (n != NULL)
		text_format(out, size, "%.60s by hand", endpoint_format(&n->addr, addr));
	else if (f.tie)
		text_format(out, size, "one of %zu by hand", f.rivals);
	else
		text_format(out, size, "by hand not certain");
}

static void candidate_text(const struct model *m, const struct forecast *f, const char *by_hand, char *out,
			   size_t size)
{
	const struct node *n = model_node(m, f->candidate_id);
	char addr[ENDPOINT_TEXT_BYTES];
	if (n != NULL && by_hand[0] != '\0')
		text_format(out, size, "%.60s next after a crash, %s", endpoint_format(&n->addr, addr), by_hand);
	else if (n != NULL)
		text_format(out, size, "%.60s next", endpoint_format(&n->addr, addr));
	else
		text_format(out, size, "%zu replica%s to choose from", f->eligible, f->eligible == 1 ? "" : "s");
}

static bool loads(const struct node *n)
{
	return n != NULL && node_answers(n) && n->info.loading == 1;
}

/* Sentinels take LOADING for a sign of life (sentinel.c:sentinelPingReplyCallback). So the master is not replaced, and a
 * replica is chosen although it refuses REPLICAOF. In a cluster a node that loads does not answer the others. */
static void judge_loading(struct weighing *w)
{
	const struct node *next = model_node(w->m, w->f.candidate_id);
	if (w->d->kind != KIND_SENTINEL)
		return;
	if (loads(next))
		readiness_against(w, (struct problem){ .kind = PROBLEM_NEXT_LOADS, .node_id = next->id,
						       .needed = next->info.loading_eta_s > 1 ? next->info.loading_eta_s * 1000 : 0 },
				  NULL);
	if (!loads(model_node(w->m, w->g->master_id)))
		return;
	w->r->by_hand |= w->r->verdict != READY_NO;
	readiness_against(w, (struct problem){ .kind = PROBLEM_MASTER_LOADS }, NULL);
}

/* What is wrong with the next master, and no reason for the servers to take another one. */
static void judge_candidate(struct weighing *w)
{
	const struct node *n = model_node(w->m, w->f.candidate_id);
	struct problems list = { 0 };
	bool found = false;
	if (n != NULL)
		problems_of_node(w->m, n, w->now_ms, &list);
	for (size_t i = 0; i < list.count; i++)
		found |= list.items[i].ready != READY_YES;
	if (!found)
		find_worse_master(w->m, w->g, w->now_ms, &list);
	for (size_t i = 0; i < list.count; i++)
		if (list.items[i].ready != READY_YES)
			readiness_against(w, list.items[i], NULL);
	problems_free(&list);
}

/* --- each kind of set ------------------------------------------------------------------------------ */

/* All have called the master down for longer than it takes them to agree, and they did not. */
static void judge_stuck(struct weighing *w, const struct votes *v)
{
	if (!sentinels_stuck(w->m, w->g, w->now_ms))
		return;
	if (w->r->verdict < READY_DOUBTFUL)
		readiness_against(w, (struct problem){ .kind = PROBLEM_SENTINELS_STUCK }, NULL);
	w->r->by_hand |= v->usable > 0;
}

static void judge_sentinels(struct weighing *w, char *who, size_t size)
{
	const struct group *other = group_namesake(w->m, w->g);
	struct votes votes;
	readiness_count_votes(w->m, w->g, NULL, w->now_ms, &votes);
	readiness_judge_votes(w, &votes);
	if (other != NULL)
		readiness_against(w, (struct problem){ .kind = PROBLEM_TWO_NAMES, .other_id = other->id }, NULL);
	if (group_has_rivals(w->g, w->now_ms))
		readiness_against(w, (struct problem){ .kind = PROBLEM_RIVALS, .node_id = w->g->master_id }, NULL);
	judge_agreement(w);
	judge_stuck(w, &votes);
	text_format(who, size, "%zu of %zu Sentinels up, %zu needed", votes.usable, votes.known, votes.needed);
}

/* What an operator's command would do, and nothing else. */
static void judge_plain(struct weighing *w)
{
	struct takeover t;
	takeover_of(w->m, w->g, 0, w->now_ms, &t);
	w->f.candidate_id = t.candidate_id;
	w->r->by_hand = w->r->is_plain = true;
	if (t.how == TAKEOVER_NONE && w->r->verdict != READY_NO)
		readiness_against(w, (struct problem){ .kind = PROBLEM_NO_TAKEOVER }, t.why);
}

/* --- the verdict ----------------------------------------------------------------------------------- */

static void sum_up(const struct weighing *w, const char *by_hand, const char *who)
{
	struct readiness *r = w->r;
	char candidate[180];
	candidate_text(w->m, &w->f, by_hand, candidate, sizeof(candidate));
	r->lead = r->running ? 0 : r->verdict == READY_YES ? r->reason_count : find_lead(r, false);
	if (r->running) /* the first reason, and worded as the verdict */
		text_format(r->text, sizeof(r->text), "%s", r->reasons[0].text);
	else if (r->lead < r->reason_count)
		text_format(r->text, sizeof(r->text), "%s: %s", ready_words(r), r->reasons[r->lead].text);
	else
		text_format(r->text, sizeof(r->text), "%s: %s%s%s", ready_words(r), who, who[0] != '\0' ? ", " : "",
			    candidate);
}

void readiness_of(const struct model *m, const struct group *g, int64_t now_ms, struct readiness *out)
{
	struct weighing w = { .m = m, .d = model_deployment(m, g->deployment_id), .g = g, .now_ms = now_ms, .r = out };
	char who[80] = "", by_hand[100] = "";
	*out = (struct readiness){ .verdict = READY_YES, .possible_in_ms = FACT_UNKNOWN };
	if (w.d == NULL)
		return;
	readiness_judge_last(&w);
	readiness_judge_faults(&w);
	/* Where the master itself is to lead again, no replica need be fit for it. */
	if (!takeover_is_orphaned(m, g))
		judge_forecast(&w);
	if (w.d->kind == KIND_SENTINEL) {
		by_hand_text(m, g, now_ms, w.f.candidate_id, by_hand, sizeof(by_hand));
		judge_sentinels(&w, who, sizeof(who));
	} else if (w.d->kind == KIND_CLUSTER) {
		readiness_judge_cluster(&w, who, sizeof(who));
	} else {
		judge_plain(&w);
	}
	out->differs_by_hand = by_hand[0] != '\0';
	judge_loading(&w);
	judge_candidate(&w);
	judge_versions(&w);
	judge_permissions(&w);
	judge_own_refusals(&w);
	sum_up(&w, by_hand, who);
}
