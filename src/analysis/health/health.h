/* Verdicts: pure functions of the model and the time. */
#ifndef HEALTH_HEALTH_H
#define HEALTH_HEALTH_H

#include "model/failover/group_failover.h"
#include "analysis/health/problem.h"

const char *health_name(enum health h); /* ok unknown warning critical */
enum health health_worse(enum health a, enum health b);

/* node's status as in the JSON: up down loading auth-error unreachable */
enum node_status { STATUS_UP, STATUS_LOADING, STATUS_DOWN, STATUS_AUTH_ERROR, STATUS_UNREACHABLE,
		   STATUS_PENDING /* not yet known; "unreachable" in JSON */ };
enum node_status node_status(const struct node *n);
const char *node_status_name(enum node_status s);
const char *role_name(enum role r); /* master replica sentinel unknown */
/* Returns how much of its memory holds answers that clients do not read, in percent; 0: not much. */
int node_buffers_percent(const struct node *n);
/* True when the last good INFO is older than max(3 intervals, 3 s): to be shown as stale. */
bool node_is_stale(const struct node *n, int64_t now_ms, int64_t interval_ms);

/* What is told of a node, a master or a deployment: the problem that leads (problem.h). */
struct verdict {
	enum health health;
	struct problem lead;    /* PROBLEM_NONE: all is well */
	size_t bad_groups;      /* of a deployment: so many of its masters need attention */
	/* `lead` in words: "down 12 s: Connection refused"; "" while all is well. Last, so that a copy can end with it. */
	char text[SENTENCE_BYTES];
};
/* All that is wrong with a node. */
void problems_of_node(const struct model *m, const struct node *n, int64_t now_ms, struct problems *list);
/* Returns the one of them that leads, without the cost of its words. PROBLEM_NONE: all is well. */
struct problem node_lead(const struct model *m, const struct node *n, int64_t now_ms);
void health_node(const struct model *m, const struct node *n, int64_t now_ms, struct verdict *out);
void health_group(const struct model *m, const struct group *g, int64_t now_ms, struct verdict *out);
void health_deployment(const struct model *m, const struct deployment *d, int64_t now_ms,
		       struct verdict *out);
/* The master's status as in the JSON: ok sdown odown failover */
const char *group_status(const struct model *m, const struct group *g);
/* True for an old master while its successor has subscribers: a client that still publishes there gets no error. */
bool may_keep_publishers(const struct model *m, const struct node *n, int64_t now_ms);
/* True while something of the deployment is wrong: the poll schedule hurries then. */
bool group_in_trouble(const struct model *m, const struct group *g, int64_t now_ms);

#endif
