/*
 * A client endpoint is a fixed address that applications write to: a Kubernetes Service, a proxy,
 * a virtual IP or a DNS name. The model stores where new connections to it arrive.
 *
 * An endpoint is never a node, so it cannot affect discovery or receive an action's commands.
 */
#ifndef ENDPOINT_CLIENT_ENDPOINT_H
#define ENDPOINT_CLIENT_ENDPOINT_H

#include "model/endpoint/endpoint_facts.h"
#include "model/model.h"

#define CLIENT_ENDPOINTS_MAX 4096 /* of all deployments, including targets */
#define DESTINATIONS_MAX     8

/* X(id, name in JSON and metrics). Key frames store the numbers: do not reorder them. */
#define ENDPOINT_STATES(X)                                                                         \
	X(LEADS_UNKNOWN, "unknown")                                                                \
	X(LEADS_TO_MASTER, "master")                                                               \
	X(LEADS_TO_CLUSTER, "cluster")                                                             \
	X(LEADS_TO_PROXY, "proxy")                                                                 \
	X(LEADS_UNCHECKED, "unchecked")                                                            \
	X(LEADS_TO_REPLICA, "replica")                                                             \
	X(LEADS_TO_OLD_MASTER, "old-master")                                                       \
	X(LEADS_TO_SENTINEL, "sentinel")                                                           \
	X(LEADS_TO_FOREIGN, "foreign")                                                             \
	X(LEADS_TO_SEVERAL, "several")                                                             \
	X(LEADS_INTERMITTENTLY, "intermittent")                                                    \
	X(LEADS_NOWHERE, "unreachable")

enum endpoint_state {
#define X(id, name) id,
	ENDPOINT_STATES(X)
#undef X
	    ENDPOINT_STATE_COUNT
};

/* Where a connection arrived, or how it failed. */
struct destination {
	enum sample_kind kind;
	char run_id[ID_BYTES];
	enum role role;
	enum server_mode mode;
	uint32_t node_id;   /* 0: no known node has the run id */
	int64_t running_ms; /* the process was already running at this time */
	int64_t seen_ms;
};

struct client_endpoint {
	struct endpoint_spec spec;
	int64_t declared_ms;

	/* The sequence of samples. */
	struct destination current;                  /* the last confirmed destination */
	struct destination recent[DESTINATIONS_MAX]; /* since the last stable run, newest first */
	size_t recent_count;
	uint32_t streak;    /* consecutive samples of recent[0] */
	uint32_t changes;   /* number of destination changes since the last stable run */
	bool is_mixed;      /* connections alternate between the recent destinations */
	bool is_conclusive; /* no further sample is needed now */
	int64_t arrived_ms; /* since when all connections arrive at `current` */
	char reason[WITH_ADDRESSES(1, 160)]; /* error text of the last failed sample */

	/* The endpoint's place and state in the topology. */
	uint32_t deployment_id;
	uint32_t group_id; /* 0: it belongs to a cluster, or its master is unknown */
	bool lacks_master; /* the Sentinels do not monitor spec.master */
	enum endpoint_state state;
	int64_t since_ms;     /* when `state` began; 0: before the first sample */
	uint32_t server_id;   /* the last node that it led to */
	uint32_t previous_id; /* the node before that */
	enum endpoint_state logged;
};

/* Iterates from *cursor = 0. Endpoints are never removed, so *cursor - 1 identifies the result. */
const struct client_endpoint *model_next_endpoint(const struct model *m, size_t *cursor);
#define FOR_EACH_ENDPOINT(e, m) FOR_EACH_OF(client_endpoint, e, model_next_endpoint, m)
/* Iterates over the configured endpoints of group g, or of its cluster. */
const struct client_endpoint *group_next_endpoint(const struct model *m, const struct group *g,
						  size_t *cursor);
#define FOR_EACH_GROUP_ENDPOINT(e, m, g) FOR_EACH_OF(client_endpoint, e, group_next_endpoint, m, g)
const struct client_endpoint *model_find_endpoint(const struct model *m, uint32_t profile,
						  const struct endpoint *addr);

const char *endpoint_state_name(enum endpoint_state state);
/* The severity that e has in the given state. */
enum health endpoint_state_health(const struct client_endpoint *e, enum endpoint_state state);
enum health client_endpoint_health(const struct client_endpoint *e);
/* Returns the destinations of new connections: several if e is mixed, else one. */
const struct destination *client_endpoint_destinations(const struct client_endpoint *e,
						       size_t *count);

/*
 * Returns an endpoint of g that does not lead to master_id yet; NULL: none. Ignores those that
 * redoubt cannot check.
 */
const struct client_endpoint *group_pending_endpoint(const struct model *m, const struct group *g,
						     uint32_t master_id);
/*
 * Returns since when all endpoints of g lead to master_id; 0: one is pending, or none can be
 * checked.
 */
int64_t group_endpoints_followed_ms(const struct model *m, const struct group *g,
				    uint32_t master_id);
/* Returns how long redoubt waits for the group's endpoints after a switchover. */
int64_t group_endpoint_wait_ms(const struct group *g);

#endif
