#include "analysis/failover/readiness_private.h"

#include <string.h>

#include "base/text.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/failover/promotion_plan.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/problem_format.h"
#include "analysis/health/liveness.h"
#include "model/server_kind.h"
#include "model/store.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "analysis/health/peer_report.h"
#include "analysis/sentinel/faults.h"
#include "analysis/health/availability.h"
#include "model/sentinel/reconcile.h"
#include "analysis/failover/ranking.h"
#include "model/server_timing.h"
#include "analysis/reach/access.h"
#include "model/clients/clients.h"
#include "analysis/replication/redundancy.h"
#include "model/failover/manager.h"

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
		return "NO automatic failover";
	if (!r->by_hand || !works)
		return words[r->verdict];
	if (r->is_managed)
		return "external failover";
	/* A plain set never has one. */
	return r->verdict == READY_YES ? "no automatic failover" : "NO automatic failover";
}

void readiness_add_reason(struct readiness_ctx *w, struct problem p, const char *said)
{
	const struct format_ctx s = { .m = w->m, .now_ms = w->now_ms, .said = said, .with_todo = true };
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
	problem_format(&s, &p, SCOPE_ROLE, NULL, reason->text, sizeof(reason->text));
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

bool readiness_is_stuck(const struct model *m, const struct group *g, const struct readiness *r)
{
	const struct readiness_reason *why = readiness_blocker(r);
	const struct failover_record *f = why && r->running ? failover_latest(m, g) : NULL;
	return why && model_deployment(m, g->deployment_id)->kind == KIND_SENTINEL &&
	       (!f || f->new_master_id == 0 || why->problem.kind == PROBLEM_NEXT_LOADS ||
		why->problem.kind == PROBLEM_PROMOTION_REFUSED);
}

/* --- what is against it -------------------------------------------------------------------------- */

/* Takes what a finder of health*.c has found, and frees the list. all: also what does not bar a failover. */
static void take_found(struct readiness_ctx *w, struct problems *list, bool all)
{
	for (size_t i = 0; i < list->count; i++)
		if (all || list->items[i].ready != READY_YES)
			readiness_add_reason(w, list->items[i], NULL);
	problems_free(list);
}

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

/* Versions of one set that do not understand each other's data. */
static void judge_versions(struct readiness_ctx *w)
{
	struct forecast_stranded s;
	forecast_strands(w->m, w->g, &w->f, w->f.candidate_id, false, &s);
	/* The old master may come back some day: that is worth knowing, and no reason against it. */
	enum ready ready = s.promoted != NULL ? READY_DOUBTFUL : READY_YES;
	if (s.promoted == NULL)
		forecast_strands(w->m, w->g, &w->f, w->f.candidate_id, true, &s);
	if (s.promoted != NULL)
		READINESS_REASON(w, NULL, PROBLEM_CANNOT_FOLLOW, .ready = ready, .node_id = s.first->id,
			.other_id = s.promoted->id, .count = (int64_t)s.count);
}

/* --- whom ------------------------------------------------------------------------------------------ */

static bool master_is_gone(const struct readiness_ctx *w)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	return master == NULL || !peer_report_is_up(w->m, master);
}

#define MINUTE_MS     60000
#define ALLOWED_TIMES 10

/* Its link broke while the master was there: it lacks what was written since, and is no choice. */
static bool was_behind(const struct readiness_ctx *w, const struct forecast_replica *r)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	return master != NULL && master->info_at_ms != 0 &&
	       r->link_down_ms > w->now_ms - master->info_at_ms + SENTINEL_INFO_SEEN_MS;
}

/* Sentinels that were started long after the master died: by then all replicas have been without it for longer than
 * ten times down-after, and sentinel.c:sentinelSelectSlave passes them over. That never ends by itself. */
static bool judge_late(struct readiness_ctx *w)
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
	READINESS_REASON(w, NULL, PROBLEM_REPLICAS_LATE, .count = (least_ms / ALLOWED_TIMES / MINUTE_MS + 1) * MINUTE_MS);
	return true;
}

static int64_t last_replica_lost_ms(const struct readiness_ctx *w)
{
	int64_t last_ms = 0;
	for (size_t i = 0; i < w->f.count; i++) {
		const struct node *n = model_node(w->m, w->f.replicas[i].node_id);
		int64_t lost_ms = n != NULL ? node_down_since(w->m, n) : 0;
		last_ms = lost_ms > last_ms ? lost_ms : last_ms;
	}
	return last_ms;
}

static bool all_refuse_password(const struct readiness_ctx *w)
{
	for (size_t i = 0; i < w->f.count; i++) {
		const struct node *n = model_node(w->m, w->f.replicas[i].node_id);
		if (n == NULL || !node_rejects_our_password(n))
			return false;
	}
	return true;
}

/* Returns a replica that runs, but rejects redoubt's connection; or NULL. */
static const struct node *rejecting_replica(const struct readiness_ctx *w)
{
	for (size_t i = 0; i < w->f.count; i++) {
		const struct node *n = model_node(w->m, w->f.replicas[i].node_id);
		if (node_rejects_us(n))
			return n;
	}
	return NULL;
}

/* None of a cluster's replicas would be elected: finds whom an operator can promote all the same. */
static void judge_unelected(struct readiness_ctx *w)
{
	for (size_t i = 0; i < w->f.count; i++) {
		const struct forecast_replica *one = &w->f.replicas[i];
		const struct node *n = model_node(w->m, one->node_id);
		char why[FORECAST_REASONS_BYTES];
		if (n == NULL || (one->passed_over & ~PASS_BY_HAND) != 0)
			continue;
		enum failover_mode_id mode = cluster_failover_mode_for(w->m, w->g, n);
		if (mode == FAILOVER_GRACEFUL && (master_is_gone(w) || forecast_needs_force(one)))
			mode = FAILOVER_FORCE;
		w->r->by_hand = true;
		READINESS_REASON(w, forecast_reasons(one, why), PROBLEM_NEEDS_FORCE, .node_id = n->id, .what = mode);
	}
}

static bool a_replica_runs(const struct readiness_ctx *w)
{
	for (size_t i = 0; i < w->f.count; i++)
		if (node_is_running(w->m, model_node(w->m, w->f.replicas[i].node_id)))
			return true;
	return false;
}

/* No replica can be promoted: one reason for all of them, else that of each. */
static void judge_candidates(struct readiness_ctx *w)
{
	if (readiness_reason(w->r, PROBLEM_NO_CANDIDATE) || judge_late(w))
		return;
	const struct node *rejecting = rejecting_replica(w);
	if (all_refuse_password(w))
		READINESS_REASON(w, NULL, PROBLEM_REPLICAS_LOCKED);
	else if (rejecting != NULL && rejecting->link.error == ERROR_DENIED)
		READINESS_REASON(w, NULL, PROBLEM_REPLICA_PROTECTED, .node_id = rejecting->id);
	else if (!a_replica_runs(w))
		READINESS_REASON(w, NULL, PROBLEM_REPLICAS_DOWN, .since_ms = last_replica_lost_ms(w));
	for (size_t i = 0; i < w->f.count && i < 4; i++) {
		char why[FORECAST_REASONS_BYTES];
		uint32_t id = w->f.replicas[i].node_id;
		bool by_disk = node_is_down_by_disk_error(model_node(w->m, id));
		READINESS_REASON(w, forecast_reasons(&w->f.replicas[i], why),
			by_disk ? PROBLEM_DISK_BARS : PROBLEM_NOT_PROMOTABLE, .node_id = id);
	}
}

/* Adds a reason if the Sentinels' lists are incomplete, and returns true then. */
static bool judge_unlisted(struct readiness_ctx *w)
{
	const struct node *n = reconcile_unlisted_replica(w->m, w->g);
	if (n != NULL)
		READINESS_REASON(w, NULL, PROBLEM_REPLICA_UNLISTED, .node_id = n->id);
	else if (reconcile_lists_are_empty(w->m, w->g))
		READINESS_REASON(w, NULL, PROBLEM_LISTS_EMPTY);
	else
		return false;
	return true;
}

/* The servers choose by priority first, and only among the replicas that they reach. */
static void judge_copy(struct readiness_ctx *w)
{
	const struct node *next = w->f.eligible > 0 ? model_node(w->m, w->f.replicas[0].node_id) : NULL;
	const struct node *newer = ranking_newer_copy(w->m, w->g, next);
	if (newer != NULL && w->d->kind != KIND_REPLICATION)
		READINESS_REASON(w, NULL, PROBLEM_WORSE_COPY_NEXT, .node_id = next->id, .other_id = newer->id);
}

static void judge_forecast(struct readiness_ctx *w)
{
	struct forecast *f = &w->f;
	bool differ;
	/* A plain set is failed over by hand or not at all. */
	forecast_group(w->m, w->g, w->d->kind == KIND_REPLICATION ? FORECAST_MANUAL : FORECAST_CRASH, w->now_ms, f,
		       &differ);
	if (!f->known) {
		READINESS_REASON(w, f->text, PROBLEM_CHOICE_UNKNOWN);
		return;
	}
	if (differ)
		READINESS_REASON(w, f->text, PROBLEM_CHOICES_DIFFER);
	judge_copy(w);
	if (f->eligible == 0 && !judge_unlisted(w) && f->count == 0)
		READINESS_REASON(w, NULL, PROBLEM_NO_REPLICA);
	if (f->count == 0 || f->eligible > 0)
		return;
	if (w->d->kind == KIND_CLUSTER)
		judge_unelected(w);
	if (!w->r->by_hand)
		judge_candidates(w);
}

/* Sentinels take LOADING for a sign of life (sentinel.c:sentinelPingReplyCallback). So the master is not replaced, and a
 * replica is chosen although it refuses REPLICAOF. In a cluster a node that loads does not answer the others. */
static void judge_loading(struct readiness_ctx *w)
{
	const struct node *next = model_node(w->m, w->f.candidate_id);
	if (w->d->kind != KIND_SENTINEL)
		return;
	if (server_is_loading(next))
		READINESS_REASON(w, NULL, PROBLEM_NEXT_LOADS, .node_id = next->id);
	if (!server_is_loading(model_node(w->m, w->g->master_id)))
		return;
	w->r->by_hand |= w->r->verdict != READY_NO;
	READINESS_REASON(w, NULL, PROBLEM_MASTER_LOADS);
}

/* A master that a script blocks still answers on the cluster bus (networking.c:processEventsWhileBlocked). */
static void judge_script(struct readiness_ctx *w)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	if (w->d->kind != KIND_CLUSTER || !node_is_connected(master) || master->said_down || !node_script(master))
		return;
	w->r->by_hand |= w->r->verdict != READY_NO;
	READINESS_REASON(w, NULL, PROBLEM_MASTER_SCRIPTED);
}

/* The servers may choose a replica that is not in sync yet, but it lacks the data, so it protects no running master. */
static void judge_unsynced(struct readiness_ctx *w)
{
	const struct readiness *r = w->r;
	if (r->is_plain || r->running || readiness_blocker(r) != NULL)
		return;
	if (redundancy_awaits_first(w->m, w->g) && !master_is_gone(w))
		READINESS_REASON(w, NULL, PROBLEM_NO_HEALTHY_REPLICA, .ready = READY_NO);
}

/* What is wrong with the next master, and no reason for the servers to take another one. */
static void judge_candidate(struct readiness_ctx *w)
{
	const struct node *n = model_node(w->m, w->f.candidate_id);
	struct problems list = { 0 };
	bool found = false;
	if (n != NULL)
		problems_of_node(w->m, n, w->now_ms, &list);
	for (size_t i = 0; i < list.count; i++)
		found |= list.items[i].ready != READY_YES;
	if (!found)
		find_unfit_candidate(w->m, w->g, w->now_ms, &list);
	take_found(w, &list, false);
	find_promotion_obstacle(w->m, w->g, n, w->now_ms, &list);
	take_found(w, &list, true);
}

/* --- each kind of set ------------------------------------------------------------------------------ */

static void judge_sentinels(struct readiness_ctx *w, char *who, size_t size)
{
	struct problems rivals = { 0 };
	struct agreement a;
	struct votes votes;
	readiness_count_votes(w->m, w->g, NULL, 0, w->now_ms, &votes);
	readiness_check_votes(w, &votes);
	text_format(who, size, "%zu of %zu Sentinels up, %zu needed", votes.usable, votes.known, votes.needed);
	find_duplicate_monitoring(w->m, w->g, w->now_ms, &rivals);
	take_found(w, &rivals, true);
	agreement_of(w->m, w->g, w->now_ms, &a);
	if (a.known && !a.agree && !a.passing)
		READINESS_REASON(w, NULL, PROBLEM_DISAGREEMENT, .node_id = a.sentinel_id);
	if (!sentinels_stuck(w->m, w->g, w->now_ms))
		return;
	if (w->r->verdict < READY_DOUBTFUL)
		READINESS_REASON(w, NULL, PROBLEM_SENTINELS_STUCK);
	w->r->by_hand |= votes.usable > 0;
}

/* What an operator's command would do, and nothing else. */
static void judge_plain(struct readiness_ctx *w)
{
	struct promotion_plan t;
	promotion_plan_of(w->m, w->g, 0, w->now_ms, &t);
	w->f.candidate_id = t.candidate_id;
	w->r->by_hand = w->r->is_plain = true;
	w->r->is_managed = deployment_manager(w->m, w->d) != NULL;
	if (t.method == PROMOTION_IMPOSSIBLE && w->r->verdict != READY_NO)
		READINESS_REASON(w, t.why, PROBLEM_NO_TAKEOVER);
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

/* who: how many can vote, or "" */
static void sum_up(const struct readiness_ctx *w, const char *who)
{
	struct readiness *r = w->r;
	const struct node *next = model_node(w->m, w->f.candidate_id);
	char addr[ENDPOINT_TEXT_BYTES];
	r->next_id = w->f.candidate_id;
	r->has_next = w->f.candidate_id != 0 || w->f.tie;
	r->lead = r->running ? 0 : r->verdict == READY_YES ? r->reason_count : find_lead(r, false);
	if (!r->running) /* else the first reason is worded as the verdict */
		ADD(r, "%s: ", ready_words(r));
	if (r->lead < r->reason_count) {
		ADD(r, "%s", r->reasons[r->lead].text);
		return;
	}
	ADD(r, "%s%s", who, who[0] != '\0' ? ", " : "");
	if (next != NULL)
		ADD(r, "candidate %s", endpoint_format(&next->addr, addr));
	else
		ADD(r, "%zu replica%s to choose from", w->f.eligible, w->f.eligible == 1 ? "" : "s");
}

/* Leaves the large arrays alone: clearing them would cost more than judging a healthy group. */
static void begin(struct readiness_ctx *w, const struct model *m, const struct group *g, int64_t now_ms,
		  struct readiness *out)
{
	w->m = m;
	w->d = model_deployment(m, g->deployment_id);
	w->g = g;
	w->now_ms = now_ms;
	w->r = out;
	forecast_clear(&w->f);
	memset(out, 0, offsetof(struct readiness, reasons));
	out->verdict = READY_YES;
}

void readiness_of(const struct model *m, const struct group *g, int64_t now_ms, struct readiness *out)
{
	struct readiness_ctx w;
	struct problems faults = { 0 };
	char who[SENTENCE_BYTES] = "";
	begin(&w, m, g, now_ms, out);
	if (w.d == NULL)
		return;
	if (find_lost_contact(m, w.d->id, &faults)) {
		take_found(&w, &faults, true);
		sum_up(&w, who);
		return;
	}
	const char *owner = deployment_failover_owner(m, w.d);
	if (owner != NULL) {
		READINESS_REASON(&w, owner, PROBLEM_FAILOVER_EXTERNAL);
		ADD(out, "%s", out->reasons[0].text);
		return;
	}
	if (access_hides_votes(m, w.d)) {
		READINESS_REASON(&w, w.d->cluster ? "redoubt can query no node" : "redoubt cannot query the Sentinels", PROBLEM_CHOICE_UNKNOWN);
		sum_up(&w, who);
		return;
	}
	readiness_check_last_failover(&w);
	sentinels_find_faults(m, g, &faults);
	take_found(&w, &faults, true);
	find_address_problems(m, g, &faults);
	take_found(&w, &faults, false);
	/* Where the master itself is to lead again, no replica need be fit for it. */
	if (!group_has_only_replicas(m, g))
		judge_forecast(&w);
	if (w.d->kind == KIND_SENTINEL)
		judge_sentinels(&w, who, sizeof(who));
	else if (w.d->kind == KIND_CLUSTER)
		readiness_check_cluster(&w, who, sizeof(who));
	else
		judge_plain(&w);
	judge_loading(&w);
	judge_script(&w);
	judge_candidate(&w);
	judge_unsynced(&w);
	judge_versions(&w);
	judge_permissions(&w);
	judge_own_refusals(&w);
	sum_up(&w, who);
}
