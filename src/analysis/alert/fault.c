#include "analysis/alert/fault.h"

#include <string.h>
#include <strings.h>

#include "analysis/reach/cause.h"
#include "analysis/replication/redundancy.h"

static const char *const family_names[FAMILY_COUNT] = {[FAMILY_NONE] = "",
						       [FAMILY_SLOW] = "slow",
						       [FAMILY_ENDPOINT] = "endpoint",
						       [FAMILY_DOWN] = "down",
						       [FAMILY_REPLICATION] = "replication",
						       [FAMILY_MASTER] = "master"};

static enum problem_family family_of(const struct problem *p)
{
	const struct problem_row *row = problem_row(p->kind);
	bool is_critical = p->health == HEALTH_CRITICAL;

	if (row->family == FAMILY_DOWN && (is_critical || p->is_master_unresponsive))
		return FAMILY_MASTER;
	if (p->kind == PROBLEM_LOADING && is_critical)
		return FAMILY_MASTER;
	if (row->family != FAMILY_NONE)
		return row->family;
	switch (row->alert) {
	case ALERT_NO_MASTER:
		return FAMILY_MASTER;
	case ALERT_SLOW:
		return FAMILY_SLOW;
	case ALERT_ENDPOINT:
		return FAMILY_ENDPOINT;
	default:
		return FAMILY_NONE;
	}
}

static bool is_of_replica_or_sentinel(const struct model *m, const struct problem *p)
{
	const struct node *n = problem_row(p->kind)->of_node ? model_node(m, p->node_id) : NULL;

	return n && !node_is_master_of(m, n, model_group(m, n->group_id));
}

struct fault fault_of(const struct model *m, const struct problem *p)
{
	enum problem_family family = family_of(p);

	return (struct fault){family != FAMILY_NONE ? family_names[family]
						    : problem_row(p->kind)->name,
			      is_of_replica_or_sentinel(m, p) ? p->node_id : 0};
}

bool fault_equal(struct fault a, struct fault b)
{
	return a.node_id == b.node_id && strcmp(a.name, b.name) == 0;
}

static bool is_maskable(const struct problem *p)
{
	enum problem_family family = family_of(p);

	return family == FAMILY_DOWN || family == FAMILY_REPLICATION || family == FAMILY_MASTER ||
	       problem_row(p->kind)->is_maskable;
}

bool fault_can_mask(const struct problem *p)
{
	const struct problem_row *row = problem_row(p->kind);

	if (row->category == CATEGORY_DATA_LOST)
		return false;
	return is_maskable(p) || p->health == HEALTH_CRITICAL || row->ready != READY_YES ||
	       p->kind == PROBLEM_STRANDED;
}

static bool stops_replication(const struct problem *p)
{
	return family_of(p) == FAMILY_MASTER ||
	       problem_row(p->kind)->category == CATEGORY_CLUSTER_DOWN;
}

/* Dead or hung processes are displayed as one cause, but each needs its own repair. */
static bool shares_root_cause(const struct model *m, const struct problem *cause,
			      const struct problem *p)
{
	const struct root_cause *root = root_cause_of_problem(m, p);

	if (!root || root != root_cause_of_problem(m, cause))
		return false;
	return family_of(p) != FAMILY_DOWN ||
	       (root->kind != ROOT_PROCESS_DOWN && root->kind != ROOT_PROCESS_HUNG);
}

bool fault_explains(const struct model *m, const struct problem *cause, const struct problem *p)
{
	struct fault of_cause = fault_of(m, cause), own = fault_of(m, p);

	if (fault_equal(of_cause, own) || p->kind == PROBLEM_NO_HEALTHY_REPLICA ||
	    (p->kind == PROBLEM_REPLICAS_MISSING && cause->kind == PROBLEM_UNREPLICATED))
		return true;
	if (!is_maskable(p) || !fault_can_mask(cause))
		return false;
	if (of_cause.node_id == own.node_id ||
	    (family_of(p) != FAMILY_DOWN && stops_replication(cause)) ||
	    (p->kind == PROBLEM_DISAGREEMENT && problem_row(cause->kind)->alert == ALERT_DATA_LOSS))
		return true;
	return fault_needs_operator(m, cause) && shares_root_cause(m, cause, p);
}

static bool is_name(const char *name, const char *word, size_t len)
{
	return len > 0 && strlen(name) == len && strncasecmp(name, word, len) == 0;
}

static bool is_listed(const char *list, const char *name)
{
	for (const char *at = list; *at; at += strspn(at, ", \t")) {
		size_t len = strcspn(at, ", \t");

		if (is_name(name, at, len))
			return true;
		at += len;
	}
	return false;
}

/* Muting "down" must not silence a master that is down. */
static bool is_muted(const struct model *m, const struct problem *p)
{
	return is_listed(model_alerts(m)->muted, fault_of(m, p).name) ||
	       (!p->is_master_unresponsive &&
		is_listed(model_alerts(m)->muted, problem_row(p->kind)->name));
}

static bool may_be_ordinary(const struct model *m, const struct problem *p)
{
	const struct node *n = model_node(m, p->node_id);
	const struct group *g = model_group(m, p->group_id);

	if (!n || p->health != HEALTH_WARNING)
		return false;
	switch (p->kind) {
	case PROBLEM_LEAK:
		return n->info.connected_clients < n->info.maxclients / 2;
	case PROBLEM_ENTRY_PHANTOM:
	case PROBLEM_ENTRY_REPLACED:
		return !n->is_sentinel; /* a stale Sentinel raises the majority */
	case PROBLEM_RESYNC_RUNS:
	case PROBLEM_LOADING:
		return redundancy_is_met(m, g);
	default:
		return redundancy_is_surplus(m, n);
	}
}

bool fault_needs_operator(const struct model *m, const struct problem *p)
{
	return !is_muted(m, p) && !may_be_ordinary(m, p);
}

static const char *find_name(const char *word, size_t len)
{
	for (enum problem_family f = 0; f < FAMILY_COUNT; f++)
		if (is_name(family_names[f], word, len))
			return family_names[f];
	for (enum problem_kind k = PROBLEM_NONE + 1; k < PROBLEM_COUNT; k++)
		if (is_name(problem_row(k)->name, word, len))
			return problem_row(k)->name;
	return NULL;
}

void fault_each_muted(const struct model *m, void (*visit)(void *owner, const char *name),
		      void *owner)
{
	for (const char *at = model_alerts(m)->muted; *at; at += strspn(at, ", \t")) {
		size_t len = strcspn(at, ", \t");
		const char *name = find_name(at, len);

		at += len;
		if (name && !is_listed(at, name))
			visit(owner, name);
	}
}

bool fault_name_exists(const char *name, size_t len)
{
	return find_name(name, len) != NULL;
}
