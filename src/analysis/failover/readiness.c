#include "analysis/failover/readiness_private.h"

#include <stdarg.h>
#include <string.h>

#include "base/text.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/problem_format.h"
#include "analysis/reach/access.h"
#include "model/contact.h"
#include "model/logins.h"
#include "model/server_kind.h"
#include "model/store.h"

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

const struct readiness_reason *readiness_reason(const struct readiness *r, enum problem_kind kind)
{
	for (size_t i = 0; i < r->reason_count; i++)
		if (r->reasons[i].problem.kind == kind)
			return &r->reasons[i];
	return NULL;
}

bool readiness_lead_is(const struct readiness *r, enum problem_kind kind)
{
	return r->lead < r->reason_count && r->reasons[r->lead].problem.kind == kind;
}

const char *ready_words(const struct readiness *r)
{
	static const char *const words[] = { "failover ok", "failover not known", "failover may fail", "NO failover" };
	if (r->running)
		return "failover running";
	if (readiness_lead_is(r, PROBLEM_FAILOVER_EXTERNAL))
		return "external failover";
	bool works = r->verdict == READY_YES ||
		     (r->verdict == READY_DOUBTFUL && !readiness_reason(r, PROBLEM_REFUSED_BY_HAND));
	if (r->verdict == READY_NO && !r->is_plain)
		return readiness_elects(r) ? "UNSAFE failover" : "NO automatic failover";
	if (!r->by_hand || !works)
		return words[r->verdict];
	if (r->is_managed)
		return "external failover";
	if (r->is_plain) /* it never has one, so a doubt concerns the manual one */
		return r->verdict == READY_YES ? "no automatic failover" : words[r->verdict];
	return "NO automatic failover";
}

const char *readiness_uncompared(const struct readiness *r)
{
	return r->verdict == READY_YES && !r->running ? logins_uncompared_text(r->uncompared) : "";
}

void readiness_add_reason(struct readiness_ctx *w, struct problem p, const char *said)
{
	const struct format_ctx s = { .m = w->m, .now_ms = w->now_ms, .said = said, .with_todo = true };
	const struct problem_row *row = problem_row(p.kind);
	enum condition_id condition = row->condition != CONDITION_NONE ? row->condition : w->condition;
	struct readiness *r = w->r;
	p.ready = p.ready > row->ready ? p.ready : row->ready;
	if (p.ready > w->worst[condition])
		w->worst[condition] = p.ready;
	if (p.ready > r->verdict)
		r->verdict = p.ready;
	if (r->reason_count == READINESS_REASONS_MAX)
		return;
	struct readiness_reason *reason = &r->reasons[r->reason_count++];
	p.deployment_id = w->d->id;
	p.group_id = w->g->id;
	*reason = (struct readiness_reason){ .problem = p, .verdict = p.ready, .condition = condition };
	problem_format(&s, &p, SCOPE_ROLE, NULL, reason->text, sizeof(reason->text));
}

void readiness_take_problems(struct readiness_ctx *w, struct problems *list, bool all)
{
	for (size_t i = 0; i < list->count; i++)
		if (all || list->items[i].ready != READY_YES)
			readiness_add_reason(w, list->items[i], NULL);
	problems_free(list);
}

void readiness_object(struct readiness_ctx *w, enum ready verdict, const struct node *n, const char *fmt, ...)
{
	char said[SENTENCE_BYTES] = "", addr[ENDPOINT_TEXT_BYTES];
	va_list ap;
	if (n != NULL)
		text_format(said, sizeof(said), "%s ", endpoint_format(&n->addr, addr));
	va_start(ap, fmt);
	text_vformat(said + strlen(said), sizeof(said) - strlen(said), fmt, ap);
	va_end(ap);
	READINESS_REASON(w, said, PROBLEM_UNPROVEN, .ready = verdict, .node_id = n != NULL ? n->id : 0);
}

void readiness_prove(struct readiness_ctx *w, const char *fmt, ...)
{
	struct condition *c = &w->r->conditions[w->condition];
	va_list ap;
	va_start(ap, fmt);
	text_vformat(c->evidence, sizeof(c->evidence), fmt, ap);
	va_end(ap);
	c->state = READY_YES;
}

static bool is_of_next(const struct readiness_reason *why)
{
	return problem_row(why->problem.kind)->of_node || why->problem.kind == PROBLEM_RIVALS ||
	       (why->condition >= CONDITION_DATA && why->verdict != READY_NO);
}

/* The worse one; of equals, one that concerns the election, and then the kind that leads. */
static bool leads(const struct readiness_reason *one, const struct readiness_reason *other)
{
	if (one->verdict != other->verdict)
		return one->verdict > other->verdict;
	if ((one->condition < CONDITION_DATA) != (other->condition < CONDITION_DATA))
		return one->condition < CONDITION_DATA;
	return one->problem.kind < other->problem.kind;
}

/* Considers the conditions up to `last`. That a failover is running is no reason here. */
static size_t find_lead(const struct readiness *r, enum condition_id last)
{
	size_t lead = r->reason_count;
	for (size_t i = 0; i < r->reason_count; i++) {
		const struct readiness_reason *one = &r->reasons[i];
		if (one->problem.kind == PROBLEM_FAILOVER_RUNS || one->condition > last)
			continue;
		/* A flaw of the next master is not why none comes. */
		if (r->by_hand && !r->is_plain && is_of_next(one))
			continue;
		if (lead == r->reason_count || leads(one, &r->reasons[lead]))
			lead = i;
	}
	return lead;
}

static const struct readiness_reason *find_blocker(const struct readiness *r, enum condition_id last)
{
	size_t lead = find_lead(r, last);
	const struct readiness_reason *one = lead < r->reason_count ? &r->reasons[lead] : NULL;
	bool blocks = one != NULL && (one->verdict == READY_NO || (one->verdict == READY_DOUBTFUL && r->by_hand) ||
				      one->problem.kind == PROBLEM_LAST_FAILED);
	return blocks ? one : NULL;
}

const struct readiness_reason *readiness_blocker(const struct readiness *r)
{
	const struct readiness_reason *why = find_blocker(r, CONDITION_CANDIDATE);
	return why != NULL ? why : find_blocker(r, CONDITION_WRITES);
}

bool readiness_elects(const struct readiness *r)
{
	return r->has_next && !r->by_hand && find_blocker(r, CONDITION_CANDIDATE) == NULL;
}

bool readiness_is_stuck(const struct model *m, const struct group *g, const struct readiness *r)
{
	const struct readiness_reason *why = readiness_blocker(r);
	const struct failover_record *f = why && r->running ? failover_latest(m, g) : NULL;
	return why && model_deployment(m, g->deployment_id)->kind == KIND_SENTINEL &&
	       (!f || f->new_master_id == 0 || why->problem.kind == PROBLEM_NEXT_LOADS ||
		why->problem.kind == PROBLEM_PROMOTION_REFUSED);
}

/* --- redoubt's own access -------------------------------------------------------------------------- */

/* A failover by hand was refused here before, for want of a permission. */
static void judge_own_refusal(struct readiness_ctx *w, uint32_t node_id, const char *permission)
{
	const struct node *n = model_node(w->m, node_id);
	const struct refusal *refusal = n != NULL ? node_action_refusal(n, permission) : NULL;
	if (refusal != NULL)
		READINESS_REASON(w, permission, PROBLEM_REFUSED_BY_HAND, .node_id = n->id, .since_ms = refusal->at_ms);
}

static void judge_own_refusals(struct readiness_ctx *w)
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
	FOR_EACH_MEMBER(n, w->m, g)
		if (kind == KIND_REPLICATION && node_action_refusal(n, "+client|pause") != NULL)
			judge_own_refusal(w, n->id, "+failover");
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
	if (n == NULL || n->is_hidden)
		return;
	out->of++;
	while (i < n->refusal_count && !matters(&n->refusals[i], sentinel))
		i++;
	if (i < n->refusal_count && out->count++ == 0)
		out->node_id = n->id;
}

/* What the operator's own user may not ask. */
static void judge_permissions(struct readiness_ctx *w)
{
	const struct group *g = w->g;
	struct problem sentinels = { .kind = PROBLEM_NO_PERMISSION }, members = sentinels;
	for (size_t i = 0; i < g->view_count; i++)
		count_refusing(w->m, g->views[i].sentinel_id, true, &sentinels);
	for (size_t i = 0; i < g->member_count; i++)
		count_refusing(w->m, g->member_ids[i], false, &members);
	if (sentinels.count > 0)
		readiness_add_reason(w, sentinels, NULL);
	if (members.count > 0)
		readiness_add_reason(w, members, NULL);
}

/* --- the verdict ----------------------------------------------------------------------------------- */

#define ADD(r, ...) text_append((r)->text, sizeof((r)->text), __VA_ARGS__)

/* Sentinels that fail over by hand act on the last INFO as it is; after a crash they ask all replicas again. */
void readiness_add_manual_choice(const struct model *m, const struct group *g, int64_t now_ms, struct readiness *r)
{
	struct forecast f;
	char addr[ENDPOINT_TEXT_BYTES];
	bool names_candidate = r->lead == r->reason_count && model_node(m, r->next_id) != NULL;
	if (!names_candidate || model_deployment(m, g->deployment_id)->kind != KIND_SENTINEL)
		return;
	forecast_group(m, g, FORECAST_MANUAL, now_ms, &f, NULL);
	const struct node *n = model_node(m, f.candidate_id);
	if (!f.known || f.candidate_id == r->next_id)
		return;
	if (n != NULL)
		ADD(r, "; a manual failover picks %s", endpoint_format(&n->addr, addr));
	else
		ADD(r, "; a manual failover %s", f.eligible > 0 ? "may pick another" : "has no candidate yet");
}

static void sum_up(const struct readiness_ctx *w)
{
	struct readiness *r = w->r;
	const struct node *next = model_node(w->m, w->f.candidate_id);
	char addr[ENDPOINT_TEXT_BYTES];
	if (r->running)
		r->lead = 0;
	else
		r->lead = r->verdict == READY_YES ? r->reason_count : find_lead(r, CONDITION_WRITES);
	if (!r->running) /* else the first reason is worded as the verdict */
		ADD(r, "%s: ", ready_words(r));
	if (r->lead < r->reason_count) {
		ADD(r, "%s", r->reasons[r->lead].text);
		return;
	}
	ADD(r, "%s%s", w->voters, w->voters[0] != '\0' ? ", " : "");
	if (next != NULL)
		ADD(r, "candidate %s", endpoint_format(&next->addr, addr));
	else
		ADD(r, "%zu replica%s to choose from", w->f.eligible, w->f.eligible == 1 ? "" : "s");
	if (readiness_uncompared(r)[0] != '\0')
		ADD(r, "; %s not checked", readiness_uncompared(r));
}

/* Leaves the large arrays alone: clearing them would cost more than judging a healthy group. */
static void begin(struct readiness_ctx *w, const struct model *m, const struct group *g, int64_t now_ms,
		  struct readiness *out)
{
	memset(w, 0, offsetof(struct readiness_ctx, f));
	w->m = m;
	w->d = model_deployment(m, g->deployment_id);
	w->g = g;
	w->now_ms = now_ms;
	w->r = out;
	forecast_clear(&w->f);
	memset(out, 0, offsetof(struct readiness, conditions));
	for (enum condition_id id = 0; id < CONDITION_COUNT; id++) {
		out->conditions[id].applies = false;
		out->conditions[id].state = READY_UNKNOWN;
		out->conditions[id].evidence[0] = '\0';
	}
}

static void note_candidate(const struct readiness_ctx *w)
{
	w->r->next_id = w->f.candidate_id;
	w->r->has_next = w->f.candidate_id != 0 || w->f.tie;
}

/* The conditions in the order of evaluation. The candidate comes first, because the others need it. */
struct requirement {
	enum condition_id id;
	void (*prove)(struct readiness_ctx *w);
};
static const struct requirement sentinel_proof[] = {
	{ CONDITION_CANDIDATE, prove_sentinel_candidate },
	{ CONDITION_VOTERS, prove_sentinel_voters },
	{ CONDITION_DATA, prove_data },
	{ CONDITION_WRITES, prove_writes },
	{ CONDITION_NONE, NULL },
};
static const struct requirement cluster_proof[] = {
	{ CONDITION_CANDIDATE, prove_cluster_candidate },
	{ CONDITION_VOTERS, prove_cluster_voters },
	{ CONDITION_DATA, prove_data },
	{ CONDITION_WRITES, prove_writes },
	{ CONDITION_NONE, NULL },
};
static const struct requirement standalone_proof[] = {
	{ CONDITION_CANDIDATE, prove_standalone_candidate },
	{ CONDITION_DATA, prove_data },
	{ CONDITION_WRITES, prove_writes },
	{ CONDITION_NONE, NULL },
};

static const struct requirement *proof_of(enum deployment_kind kind)
{
	if (kind == KIND_SENTINEL)
		return sentinel_proof;
	return kind == KIND_CLUSTER ? cluster_proof : standalone_proof;
}

/* A reason overrules the evidence. A condition with neither stays unknown, and so does the verdict. */
static void conclude(struct readiness_ctx *w, const struct requirement *proof)
{
	for (; proof->prove != NULL; proof++) {
		struct condition *c = &w->r->conditions[proof->id];
		w->condition = proof->id;
		c->applies = true;
		if (c->state == READY_UNKNOWN && w->r->verdict == READY_YES)
			readiness_object(w, READY_UNKNOWN, NULL, "redoubt cannot check the %s", condition_name(proof->id));
		if (w->worst[proof->id] != READY_YES)
			c->state = w->worst[proof->id];
	}
	w->r->is_certain = true;
	for (enum condition_id id = CONDITION_NONE; id < CONDITION_WRITES; id++)
		w->r->is_certain &= w->worst[id] == READY_YES && (!w->r->conditions[id].applies || w->r->conditions[id].state == READY_YES);
	sum_up(w);
}

/* Returns false, and adds the reason, if redoubt sees too little to check any condition. */
static bool can_observe(struct readiness_ctx *w)
{
	struct problems lost = { 0 };
	if (find_lost_contact(w->m, w->d->id, &lost)) {
		readiness_take_problems(w, &lost, true);
		return false;
	}
	if (!access_hides_votes(w->m, w->d))
		return true;
	w->condition = CONDITION_VOTERS;
	readiness_object(w, READY_UNKNOWN, NULL, "redoubt %s", w->d->cluster ? "can query no node" : "cannot query the Sentinels");
	return false;
}

void readiness_of(const struct model *m, const struct group *g, int64_t now_ms, struct readiness *out)
{
	struct readiness_ctx w;
	begin(&w, m, g, now_ms, out);
	if (w.d == NULL)
		return;
	const char *owner = deployment_failover_owner(m, w.d);
	if (owner != NULL && !contact_is_lost(w.d)) {
		READINESS_REASON(&w, owner, PROBLEM_FAILOVER_EXTERNAL);
		ADD(out, "%s", out->reasons[0].text);
		return;
	}
	const struct requirement *proof = proof_of(w.d->kind);
	if (can_observe(&w)) {
		readiness_check_last_failover(&w);
		for (const struct requirement *one = proof; one->prove != NULL; one++) {
			w.condition = one->id;
			one->prove(&w);
			note_candidate(&w);
		}
		w.condition = CONDITION_NONE;
		judge_permissions(&w);
		judge_own_refusals(&w);
	}
	conclude(&w, proof);
}

