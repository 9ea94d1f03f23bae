/* Logs +problem and -problem for lasting problems without an event of their own (is_logged). */
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/problem_format.h"
#include "analysis/replication/redundancy.h"
#include "model/hooks.h"
#include "model/contact.h"
#include "model/store.h"

#define DEBOUNCE_MS     2000 /* delay before a start or end is logged */
#define GROUPS_PER_TICK 4    /* bounds the work per second for any number of masters */

static struct logged_problem *entry_of(const struct model *m, const struct problem_log *log,
				       const struct problem *p)
{
	for (size_t i = 0; i < log->count; i++)
		if (model_node_resolve(m, log->items[i].node_id) == p->node_id &&
		    strcmp(log->items[i].name, problem_row(p->kind)->name) == 0)
			return &log->items[i];
	return NULL;
}

static void log_event(struct model *m, const struct problems *list, const struct node *n,
		      struct event_args args)
{
	const struct group *g = model_group(m, list->group_id);

	if (n) {
		model_event_of(m, n, args);
		return;
	}
	args.deployment_id = list->deployment_id;
	args.group_id = list->group_id;
	args.subject = g ? g->name : NULL;
	model_event(m, &args);
}

static void log_start(struct model *m, const struct problems *list, const struct problem *p)
{
	const struct format_ctx s = {
	    .m = m, .now_ms = m->now_ms, .without_ages = true, .with_means = true};
	char detail[PROBLEM_TEXT_BYTES];

	problem_format(&s, p, SCOPE_ROLE, NULL, detail, sizeof(detail));
	log_event(m, list, model_node(m, p->node_id),
		  (struct event_args){.kind = EVENT_PROBLEM,
				      .severity = SEVERITY_CRITICAL,
				      .use_severity = p->health == HEALTH_CRITICAL,
				      .detail = detail,
				      .n = {[DETAIL_HAS_SUBJECT] = problem_row(p->kind)->of_node}});
}

static void log_end(struct model *m, const struct problems *list, const struct logged_problem *e)
{
	char detail[sizeof(e->summary) + UNITS_BYTES + 48], lasted[UNITS_BYTES];
	bool is_exact = contact_watched_period(model_deployment(m, list->deployment_id),
					       e->first_ms, e->last_ms);

	text_format(detail, sizeof(detail), "%s (resolved after %s%s)",
		    e->summary[0] ? e->summary : e->name, is_exact ? "" : "at least ",
		    units_age(e->last_ms - e->first_ms, lasted));
	log_event(m, list, model_node(m, e->node_id),
		  (struct event_args){
		      .kind = EVENT_PROBLEM_OVER, .detail = detail, .n = {e->has_subject}});
}

static void record_problem(struct model *m, struct problem_log *log, const struct problems *found,
			   const struct problem *p)
{
	const struct problem_row *row = problem_row(p->kind);
	struct logged_problem *e = entry_of(m, log, p);

	if (!e && (p->is_progress || log->count == PROBLEM_LOG_MAX))
		return;
	if (!e) {
		log->items = mem_realloc(log->items, (log->count + 1) * sizeof(*log->items));
		e = &log->items[log->count++];
		*e = (struct logged_problem){.node_id = p->node_id, .first_ms = m->now_ms};
		text_format(e->name, sizeof(e->name), "%s", row->name);
	}
	e->last_ms = m->now_ms;
	if (e->is_told || m->now_ms - e->first_ms < DEBOUNCE_MS)
		return;
	e->is_told = true;
	e->has_subject = !row->of_node || (row->line && row->brief);
	problem_format_brief(
	    &(struct format_ctx){.m = m, .now_ms = m->now_ms, .without_ages = true}, p, SCOPE_ROW,
	    e->summary, sizeof(e->summary));
	log_start(m, found, p);
}

/* A logged problem does not end while its server is unresponsive, because it cannot be checked. */
static bool is_over(const struct model *m, const struct logged_problem *e)
{
	const struct node *n = model_node(m, e->node_id);

	if (!e->is_told)
		return e->last_ms != m->now_ms;
	return m->now_ms - e->last_ms >= DEBOUNCE_MS && (!n || node_answers(n));
}

static enum problem_family family_named(const char *name)
{
	for (enum problem_kind kind = PROBLEM_NONE + 1; kind < PROBLEM_COUNT; kind++)
		if (strcmp(problem_row(kind)->name, name) == 0)
			return problem_row(kind)->family;
	return FAMILY_NONE;
}

/* True if the server now has a critical problem, or another stage of the same fault, in its place. */
static bool has_become_worse(const struct model *m, const struct logged_problem *e,
			     const struct problems *found)
{
	for (size_t i = 0; e->is_told && e->node_id != 0 && i < found->count; i++) {
		const struct problem *p = &found->items[i];
		enum problem_family family = problem_row(p->kind)->family;

		if (p->node_id != model_node_resolve(m, e->node_id) || p->is_progress)
			continue;
		if (p->health == HEALTH_CRITICAL ||
		    (family != FAMILY_NONE && family == family_named(e->name)))
			return true;
	}
	return false;
}

/* Compares what was found with the log, and frees the list. */
static void update(struct model *m, struct problem_log *log, struct problems *found)
{
	size_t kept = 0;

	for (size_t i = 0; i < found->count; i++)
		if (problem_row(found->items[i].kind)->is_logged &&
		    found->items[i].health >= HEALTH_WARNING)
			record_problem(m, log, found, &found->items[i]);
	for (size_t i = 0; i < log->count; i++) {
		if (log->items[i].last_ms != m->now_ms &&
		    has_become_worse(m, &log->items[i], found))
			log->items[i].last_ms = m->now_ms;
		if (!is_over(m, &log->items[i]))
			log->items[kept++] = log->items[i];
		else if (log->items[i].is_told)
			log_end(m, found, &log->items[i]);
	}
	log->count = kept;
	problems_free(found);
}

static void update_deployment_log(struct model *m, struct deployment *d)
{
	struct problems found = {.deployment_id = d->id};

	find_cluster_problems(m, d, m->now_ms, &found);
	find_missing_sentinels(m, d, &found);
	FOR_EACH_NODE(n, m, d->id)
		if (n->group_id == 0)
			problems_of_node(m, n, m->now_ms, &found);
	found.group_id = 0;
	update(m, &d->problem_log, &found);
}

void problem_log_update(struct model *m, struct deployment *d)
{
	size_t turns = d->group_count > 0 ? (d->group_count - 1) / GROUPS_PER_TICK + 1 : 1;
	size_t first = (size_t)(m->now_ms / 1000) % turns * GROUPS_PER_TICK;

	if (first == 0)
		update_deployment_log(m, d);
	for (size_t i = first; i < d->group_count && i < first + GROUPS_PER_TICK; i++) {
		struct problems found = {.deployment_id = d->id, .group_id = d->groups[i]->id};

		find_group_problems(m, d->groups[i], m->now_ms, &found);
		update(m, &d->groups[i]->problem_log, &found);
	}
}
