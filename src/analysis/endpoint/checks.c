#include "analysis/endpoint/checks.h"

#include <string.h>

#include "analysis/endpoint/describe.h"
#include "model/clients/client_errors.h"
#include "model/poll/poll_lag.h"

/* The next poll still counts errors from before the endpoint followed. */
#define LAST_ERRORS_MS 2000
/* Errors that start later than this after both the move and the demotion have another cause. */
#define FIRST_ERROR_MS 10000

static enum problem_kind kind_of(const struct client_endpoint *e)
{
	switch (e->state) {
	case LEADS_UNCHECKED:
		return PROBLEM_ENDPOINT_UNCHECKED;
	case LEADS_INTERMITTENTLY:
		return PROBLEM_ENDPOINT_INTERMITTENT;
	case LEADS_NOWHERE:
		return PROBLEM_ENDPOINT_UNREACHABLE;
	case LEADS_TO_SEVERAL:
		return e->spec.is_target ? PROBLEM_TARGET_SEVERAL : PROBLEM_ENDPOINT_SEVERAL;
	case LEADS_TO_OLD_MASTER:
		return PROBLEM_ENDPOINT_OLD_MASTER;
	case LEADS_TO_FOREIGN:
		return PROBLEM_ENDPOINT_FOREIGN;
	default:
		return PROBLEM_ENDPOINT_READ_ONLY;
	}
}

/* The master's own problem explains the failure, and changing the endpoint would not help. */
static bool is_fault_of_master(const struct model *m, const struct client_endpoint *e,
			       const struct node *master)
{
	if (e->state == LEADS_TO_REPLICA)
		return e->current.node_id == master->id;
	return e->state == LEADS_NOWHERE && master->info_at_ms != 0 &&
	       (!node_answers(master) || node_late_ms(m, master, model_now_ms(m)) > 0);
}

void find_endpoint_problems(const struct model *m, struct problems *list)
{
	const struct client_endpoint *e;

	for (size_t cursor = 0; (e = model_next_endpoint(m, &cursor));) {
		if (e->group_id != list->group_id || e->deployment_id != list->deployment_id ||
		    client_endpoint_health(e) < HEALTH_WARNING)
			continue;
		const struct group *g = model_group(m, e->group_id);
		const struct node *master = g ? model_node(m, g->master_id) : NULL;

		if (master && is_fault_of_master(m, e, master))
			continue;
		struct problem *p = problem_add(list, kind_of(e), NULL, e->since_ms);

		p->other_id = master ? master->id : 0;
		p->of = (int64_t)cursor - 1;
	}
}

uint32_t endpoint_problem_server(const struct model *m, const struct problem *p)
{
	size_t cursor = (size_t)p->of;
	bool has_one =
	    p->kind == PROBLEM_ENDPOINT_OLD_MASTER || p->kind == PROBLEM_ENDPOINT_READ_ONLY;
	const struct client_endpoint *e = has_one ? model_next_endpoint(m, &cursor) : NULL;

	return e ? e->current.node_id : 0;
}

bool find_proxy_target(const struct model *m, const struct node *n, struct problems *list)
{
	const struct deployment *d =
	    n->is_target && n->info_at_ms == 0 ? model_deployment(m, n->deployment_id) : NULL;
	const struct client_endpoint *e = d ? model_find_endpoint(m, d->profile, &n->addr) : NULL;

	if (!e || e->state != LEADS_TO_PROXY)
		return false;
	problem_add(list, PROBLEM_PROXY_TARGET, n, 0);
	return true;
}

/* True if an endpoint of g has moved away from n, or with NULL, has changed in any way. */
static bool has_moved(const struct model *m, const struct group *g, const struct node *n)
{
	FOR_EACH_GROUP_ENDPOINT(e, m, g)
		if (n ? model_node_resolve(m, e->previous_id) == n->id : e->since_ms != 0)
			return true;
	return false;
}

void find_stuck_clients(const struct model *m, const struct group *g, const struct node *n,
			struct problems *list)
{
	const struct error_run *run = client_error_run(n, FAULT_WRITES_TO_REPLICA);
	int64_t followed_ms = run && g ? group_endpoints_followed_ms(m, g, g->master_id) : 0;
	int64_t grace_ms =
	    model_late_after(m) > LAST_ERRORS_MS ? model_late_after(m) : LAST_ERRORS_MS;
	size_t at = 0, cursor = 0;

	while (at < list->count && (list->items[at].kind != PROBLEM_WRITES_TO_REPLICA ||
				    list->items[at].node_id != n->id))
		at++;
	if (at == list->count || followed_ms == 0)
		return;
	/* The endpoint may have moved before redoubt started, so the advice names it. */
	group_next_endpoint(m, g, &cursor);
	list->items[at].of = (int64_t)cursor - 1;
	if (run->last_ms <= followed_ms + grace_ms && has_moved(m, g, NULL))
		list->items[at] = list->items[--list->count];
	else if (run->first_ms <=
		     (n->role_ms > followed_ms ? n->role_ms : followed_ms) + FIRST_ERROR_MS &&
		 has_moved(m, g, n))
		list->items[at].kind = PROBLEM_CLIENTS_STUCK;
}

enum placeholder_result endpoint_placeholder(const struct format_ctx *s, const struct problem *p,
					     const char *word, char *out, size_t size)
{
	bool is_address = strcmp(word, "endpoint") == 0;
	size_t cursor = (size_t)p->of;
	const struct client_endpoint *e;
	char text[SENTENCE_BYTES];

	if (!is_address && strcmp(word, "leads") != 0)
		return PLACEHOLDER_UNKNOWN;
	e = s->m && p->of >= 0 ? model_next_endpoint(s->m, &cursor) : NULL;
	if (!e)
		return PLACEHOLDER_MISSING;
	problem_shorten_addresses(s,
				  is_address ? endpoint_format(&e->spec.addr, text)
					     : client_endpoint_predicate(s->m, e, text),
				  out, size);
	return PLACEHOLDER_WRITTEN;
}
