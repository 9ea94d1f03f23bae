/* Adapts the status line to the kind of server, and to the state of the cluster bus. */
#include "analysis/status_line/headline_private.h"

#include "analysis/drift/resync_check.h"
#include "analysis/health/check_server.h"
#include "model/server_kind.h"

static void clear_todo(struct headline *h)
{
	h->todo[0] = h->todo_brief[0] = '\0';
	h->todo_names_server = false;
}

static void clear_key(struct headline *h)
{
	h->key = HEADLINE_NO_KEY;
	h->key_follows = h->key_is_todo = false;
}

/* True if the remedy needs access to the hosts, or changes the topology. */
static bool needs_provider(const struct headline_ctx *t)
{
	const struct problem *p = &t->verdict->lead;
	const struct problem_row *row = problem_row(p->kind);

	return t->h->todo_names_server || t->h->key == HEADLINE_FAILOVER || p->of_master ||
	       row->is_repairable || row->alert == ALERT_NO_MASTER ||
	       row->event == EVENT_CLUSTER_DOWN || row->event == EVENT_REPLICA_STUCK ||
	       p->kind == PROBLEM_SLOTS_UNCOVERED || p->kind == PROBLEM_SLOT_HALF_OPEN ||
	       p->kind == PROBLEM_KEYS_MISSING;
}

void headline_limit_advice(struct headline_ctx *t)
{
	const char *provider = deployment_provider(t->m, t->d);
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);
	char remedy[RESYNC_REMEDY_BYTES];

	if (provider && needs_provider(t)) {
		clear_todo(t->h);
		clear_key(t->h);
		PUT(t->h->todo, "check the %s console", provider);
	} else if (server_find_untested(t->m, t->g, n)) {
		clear_key(t->h);
	} else if (t->h->todo_names_server && n && start_is_needed(t->m, n, t->now_ms) &&
		   n->info.role == ROLE_REPLICA &&
		   resync_check(n, model_node(t->m, n->upstream_id), OBSTACLE_VERSION, remedy)) {
		/* Started as it was, the replica would crash again. */
		ADD(t->h->todo, ", but %s", remedy);
	}
}

static bool may_come_from_bus(enum problem_kind kind)
{
	return kind == PROBLEM_CLUSTER_DOWN || kind == PROBLEM_SLOTS_UNCOVERED ||
	       kind == PROBLEM_SLOTS_LOST || kind == PROBLEM_NODES_REFUSE ||
	       kind == PROBLEM_REFUSES_ALL || kind == PROBLEM_NODE_DOUBTED ||
	       kind == PROBLEM_CALLED_DOWN;
}

void headline_add_bus_fault(struct headline_ctx *t)
{
	struct problems found = {.deployment_id = t->d->id};
	struct headline *h = t->h;
	char cause[SENTENCE_BYTES];

	if (h->topic != HEADLINE_PROBLEM || !may_come_from_bus(t->verdict->lead.kind))
		return;
	find_bus_fault(t->m, t->d, &found);
	if (found.count == 0)
		return;
	problem_format(&t->format, found.items, SCOPE_ROW, NULL, cause, sizeof(cause));
	if (!h->brief[0])
		PUT(h->brief, "%s", h->text);
	ADD(h->text, "; %s", cause);
	/* The advice to start a server has priority. */
	if (!h->todo_names_server) {
		clear_todo(h);
		headline_advise(t, found.items);
	}
	problems_free(&found);
}
