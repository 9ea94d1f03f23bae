/* Collects the reasons why a set of nodes should not be stopped. */
#include "features/maintenance/stop_private.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "analysis/health/peer_report.h"
#include "features/maintenance/staleness.h"
#include "model/server_kind.h"

const char *stop_kind_name(enum stop_kind kind)
{
#define X(id, name) name,
	static const char *const names[] = {STOP_REASONS(X)};
#undef X
	return names[kind];
}

const char *stop_answer_name(enum stop_answer answer)
{
	static const char *const names[] = {"yes", "less-safe", "unknown", "no"};
	return names[answer];
}

const char *stop_answer_text(enum stop_answer answer)
{
	static const char *const texts[] = {"yes", "yes, with less safety", "unknown", "NO"};
	return texts[answer];
}

enum health stop_answer_health(enum stop_answer answer)
{
	static const enum health healths[] = {HEALTH_OK, HEALTH_WARNING, HEALTH_UNKNOWN,
					      HEALTH_CRITICAL};
	return healths[answer];
}

bool stop_reason_is_temporary(const struct stop_reason *r)
{
	if (r->kind == STOP_MEMBER_NOT_READY || r->kind == STOP_NO_MAJORITY)
		return r->other_id != 0 && r->member.state != REJOIN_STUCK;
	return r->kind == STOP_FAILOVER || r->kind == STOP_SLOTS_MOVE ||
	       r->kind == STOP_CANNOT_SWITCH_OVER || r->kind == STOP_ENDPOINT ||
	       r->answer == STOP_UNKNOWN;
}

const struct stop_reason *stop_reason_of(const struct stop_verdict *v, enum stop_kind kind)
{
	for (size_t i = 0; i < v->count; i++)
		if (v->reasons[i].kind == kind)
			return &v->reasons[i];
	return NULL;
}

/* Finds the same reason for another group. Sentinels may monitor hundreds of groups, so such
 * reasons are merged. */
static struct stop_reason *same_reason(struct stop_verdict *v, const struct stop_reason *r)
{
	for (size_t i = 0; i < v->count; i++) {
		struct stop_reason *old = &v->reasons[i];
		bool has_same_servers = old->node_id == r->node_id && old->other_id == r->other_id;
		bool has_same_counts = old->count == r->count && old->total == r->total;

		if (old->kind == r->kind && old->answer == r->answer && has_same_servers &&
		    has_same_counts && old->group_id != r->group_id)
			return old;
	}
	return NULL;
}

/* Returns a slot for a new reason, in order of severity; NULL if the list is full and has no milder
 * reason. */
static struct stop_reason *make_room(struct stop_verdict *v, enum stop_answer answer)
{
	size_t at = v->count;
	while (at > 0 && v->reasons[at - 1].answer < answer)
		at--;
	v->more += v->count == STOP_REASONS_MAX;
	if (at == STOP_REASONS_MAX)
		return NULL;
	size_t last = v->count < STOP_REASONS_MAX ? v->count++ : STOP_REASONS_MAX - 1;
	memmove(&v->reasons[at + 1], &v->reasons[at], (last - at) * sizeof(v->reasons[0]));
	return &v->reasons[at];
}

void stop_add_reason(struct stop_ctx *s, struct stop_reason reason, const char *format, ...)
{
	struct stop_reason *r = same_reason(s->v, &reason);
	char text[2 * STOP_TEXT_BYTES];
	va_list args;
	if (reason.answer > s->v->answer)
		s->v->answer = reason.answer;
	if (r) {
		r->more++;
		return;
	}
	r = make_room(s->v, reason.answer);
	if (!r)
		return;
	*r = reason;
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	text_format(r->text, sizeof(r->text), "%s", text);
}

static void append_group_count(struct stop_reason *r)
{
	if (r->more > 0)
		text_append(r->text, sizeof(r->text), "; the same in %zu more group%s", r->more,
			    r->more == 1 ? "" : "s");
}

static void set_nodes(struct stop_ctx *s, const uint32_t *ids, size_t count)
{
	struct host *h = &s->nodes;
	h->ids = mem_alloc((count + 1) * sizeof(*h->ids));
	for (size_t i = 0; i < count; i++)
		h->ids[i] = model_node_resolve(s->m, ids[i]);
	qsort(h->ids, count, sizeof(*h->ids), id_compare);
	for (size_t i = 0; i < count; i++)
		if (h->ids[i] != 0 && (h->count == 0 || h->ids[h->count - 1] != h->ids[i]))
			h->ids[h->count++] = h->ids[i];
}

/* Returns the first node to stop that is in the deployment, and in the group unless that is NULL. */
static const struct node *first_in(const struct stop_ctx *s, const struct deployment *d,
				   const struct group *g)
{
	for (size_t i = 0; i < s->nodes.count; i++) {
		const struct node *n = model_node(s->m, s->nodes.ids[i]);
		if (n && n->deployment_id == d->id && (!g || n->group_id == g->id))
			return n;
	}
	return NULL;
}

/* Reports only one stale node, because a gap in polling makes all nodes stale. */
static void check_staleness(struct stop_ctx *s, const struct deployment *d)
{
	const struct node *stale = NULL;
	char addr[ENDPOINT_TEXT_BYTES];
	for (size_t i = 0; i < s->nodes.count && !stale; i++) {
		const struct node *n = model_node(s->m, s->nodes.ids[i]);
		if (n->deployment_id == d->id)
			stale = stale_node_around(s->m, n, s->now_ms);
	}
	if (stale)
		stop_add_reason(
		    s,
		    (struct stop_reason){
			.kind = STOP_NOT_POLLED, .answer = STOP_UNKNOWN, .node_id = stale->id},
		    "%s has not answered a recent poll", endpoint_format(&stale->addr, addr));
}

static void check_deployment(struct stop_ctx *s, const struct deployment *d)
{
	const struct node *first = first_in(s, d, NULL);
	if (!first)
		return;
	/* For a crash, an outage of the whole cluster is listed first. */
	if (d->kind == KIND_CLUSTER && s->is_crash)
		stop_check_cluster(s, d, first);
	for (size_t i = 0; i < d->group_count; i++) {
		if (first_in(s, d, d->groups[i]))
			stop_check_copies(s, d, d->groups[i]);
		if (d->kind == KIND_SENTINEL)
			stop_check_sentinels(s, d->groups[i]);
	}
	if (s->is_crash)
		return;
	if (d->kind == KIND_CLUSTER)
		stop_check_cluster(s, d, first);
	check_staleness(s, d);
}

/* The restart of a master that needs a switchover is checked later, once it is a replica. */
static bool needs_switchover(const struct stop_verdict *v, const struct node *n)
{
	for (size_t i = 0; i < v->count; i++)
		if (v->reasons[i].kind == STOP_SWITCH_OVER_FIRST && v->reasons[i].node_id == n->id)
			return true;
	return false;
}

/* Returns why the effect of stopping n is unknown, or NULL if it is known. */
static const char *why_unknown(const struct model *m, const struct node *n)
{
	struct rejoin r;
	if (n->info_at_ms == 0 && n->group_id == 0 && !n->is_sentinel)
		return "cannot be queried, and no deployment lists it";
	if (node_answers(n))
		return n->is_sentinel && n->masters_at_ms == 0 ? "has not reported its masters"
							       : NULL;
	/* Peers still reach the node, and its role may have changed since redoubt's timeout. */
	if (!node_is_connected(n) && n->link.fell_silent && peer_report_is_up(m, n))
		return "runs, but does not answer redoubt";
	rejoin_of(m, n, NULL, &r);
	return r.state == REJOIN_UNPROVED ? "runs, but cannot be queried from here" : NULL;
}

/* If n is a second master (split brain), returns the other master; else NULL. */
static const struct node *rival_master(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;
	if (!node_says_master(n) || node_is_former_master(n))
		return NULL;
	if (master && master != n)
		return master;
	return left_behind_by(m, n, &master) ? master : NULL;
}

static void check_node(struct stop_ctx *s, const struct node *n)
{
	const struct node *master = rival_master(s->m, n);
	const char *why = s->is_crash ? NULL : why_unknown(s->m, n);
	char addr[ENDPOINT_TEXT_BYTES], other[ENDPOINT_TEXT_BYTES];
	endpoint_format(&n->addr, addr);
	if (why)
		stop_add_reason(s,
				(struct stop_reason){.kind = STOP_NOT_POLLED,
						     .answer = STOP_UNKNOWN,
						     .node_id = n->id},
				"%s %s", addr, why);
	if (master)
		stop_add_reason(
		    s,
		    (struct stop_reason){.kind = STOP_SECOND_MASTER,
					 .answer = s->is_crash ? STOP_LESS_SAFE : STOP_NO,
					 .node_id = n->id,
					 .other_id = master->id},
		    "%s is a second master beside %s, and may have writes of its own: "
		    "demote it first",
		    addr, endpoint_format(&master->addr, other));
	else if (!s->is_crash && !needs_switchover(s->v, n) &&
		 (n->info_at_ms != 0 || n->group_id != 0))
		stop_check_server(s, n);
}

static void warn_of_untested(struct stop_ctx *s)
{
	char addr[ENDPOINT_TEXT_BYTES];
	for (size_t i = 0; i < s->nodes.count; i++) {
		const struct node *n = model_node(s->m, s->nodes.ids[i]);
		const struct node *untested =
		    server_find_untested(s->m, model_group(s->m, n->group_id), n);
		const char *name =
		    untested ? server_name(untested)
			     : deployment_provider(s->m, model_deployment(s->m, n->deployment_id));
		if (name)
			stop_add_reason(s,
					(struct stop_reason){.kind = STOP_UNSUPPORTED,
							     .answer = STOP_LESS_SAFE,
							     .node_id = n->id},
					"%s runs on %s, where this check was not tested",
					endpoint_format(&n->addr, addr), name);
	}
}

static void run_checks(struct stop_ctx *s, const uint32_t *ids, size_t count)
{
	s->v->answer = STOP_YES;
	s->v->count = s->v->more = 0;
	set_nodes(s, ids, count);
	FOR_EACH_DEPLOYMENT(d, s->m)
		check_deployment(s, d);
	for (size_t i = 0; i < s->nodes.count; i++)
		check_node(s, model_node(s->m, s->nodes.ids[i]));
	warn_of_untested(s);
	for (size_t i = 0; i < s->v->count; i++)
		append_group_count(&s->v->reasons[i]);
	host_free(&s->nodes);
}

void stop_check(const struct model *m, const uint32_t *ids, size_t count,
		const struct version *version, int64_t now_ms, struct stop_verdict *out)
{
	run_checks(&(struct stop_ctx){.m = m, .version = version, .now_ms = now_ms, .v = out}, ids,
		   count);
}

void stop_check_crash(const struct model *m, const uint32_t *ids, size_t count, int64_t now_ms,
		      struct stop_verdict *out)
{
	run_checks(&(struct stop_ctx){.m = m, .is_crash = true, .now_ms = now_ms, .v = out}, ids,
		   count);
}

const struct node *find_unreachable_deployment(const struct model *m)
{
	FOR_EACH_DEPLOYMENT(d, m) {
		const struct node *n, *last = NULL;
		size_t members = 0;
		while ((n = model_next_member(m, d->id, &members)) && !node_answers(n))
			last = n;
		if (!n && last)
			return last;
	}
	return NULL;
}

void stop_check_host(const struct model *m, const uint32_t *ids, size_t count,
		     const struct version *version, int64_t now_ms, struct stop_verdict *out)
{
	const struct node *silent;
	char addr[ENDPOINT_TEXT_BYTES];
	stop_check(m, ids, count, version, now_ms, out);
	if (out->answer < STOP_UNKNOWN && (silent = find_unreachable_deployment(m)))
		stop_add_reason(
		    &(struct stop_ctx){.m = m, .v = out},
		    (struct stop_reason){.kind = STOP_NOT_POLLED, .answer = STOP_UNKNOWN},
		    "%s cannot be queried: its deployment may have nodes on that host",
		    endpoint_format(&silent->addr, addr));
}
