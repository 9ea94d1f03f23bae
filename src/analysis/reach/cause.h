/*
 * Finds the simplest causes that explain who cannot reach whom (edges.h).
 *
 * Servers that nobody reaches are folded into hosts and zones (cause_silent.c). Lost edges between
 * running servers are folded into sides, links and ports (cause_network.c). A reply counts as
 * evidence against a cause only if it is newer than the fault, and no cause is named while reports
 * from before the fault could still change it.
 */
#ifndef REACH_CAUSE_H
#define REACH_CAUSE_H

#include "analysis/health/problem.h"

/* X(id, name in JSON and metrics), the widest first. Key frames store the values. */
#define ROOT_CAUSES(X)                                                                             \
	X(NONE, "none")                                                                            \
	X(ZONE_DOWN, "zone-down")                                                                  \
	X(HOST_DOWN, "host-down")                                                                  \
	X(PARTITION, "partition")                                                                  \
	X(ZONE_ISOLATED, "zone-isolated")                                                          \
	X(HOST_ISOLATED, "host-isolated")                                                          \
	X(LINK_BLOCKED, "link-blocked")                                                            \
	X(PORT_BLOCKED, "port-blocked")                                                            \
	X(PROCESS_HUNG, "process-hung")                                                            \
	X(PROCESS_DOWN, "process-down")                                                            \
	X(REDOUBT_CUT_OFF, "redoubt-cut-off")

enum root_kind {
#define X(id, name) ROOT_##id,
	ROOT_CAUSES(X)
#undef X
	    ROOT_COUNT
};

#define ROOT_BIT(kind)   (1u << (kind))
#define CAUSE_NAMED_MAX  3
#define CAUSE_LOGGED_MAX 16 /* named in an event, and so in a report */

/* Some hosts or servers. The first few are named, each by a node. */
struct cause_side {
	size_t count;
	uint32_t node_ids[CAUSE_LOGGED_MAX];
	bool is_servers;
	char zones[128]; /* the zones that consist of exactly these hosts; or "" */
	size_t zone_count;
};

struct root_cause {
	enum root_kind kind;
	unsigned alternatives; /* ROOT_BIT of other kinds that fit the evidence as well */
	struct cause_side subject, others; /* `others` cannot reach `subject` */
	size_t servers, masters, old_masters, replicas, sentinels; /* the affected servers */
	size_t count;        /* blocked links, or the parts of a partition */
	uint16_t ports[2];   /* the lowest and the highest blocked port */
	bool is_bus;         /* they are cluster bus ports */
	bool has_more_ports; /* between those two */
	bool is_one_way;
	bool is_only_replication; /* the only evidence is a replica that cannot connect */
	bool accepts_writes;      /* a master of the subject does, although it is cut off */
	int64_t since_ms;         /* 0: unknown */
};

struct cause_member {
	uint32_t id;
	uint8_t kind;      /* the enum root_kind that has this server as its subject */
	bool may_be_apart; /* nothing at its address answers redoubt, and it may still run */
};

struct root_causes {
	uint64_t change; /* of the model, when they were found */
	int64_t at_ms;
	size_t host_count;    /* 0 if all is reachable */
	size_t silent_owners; /* masters with slots that may be apart, and that no peer reaches */
	/* Some servers have just come back after a timeout, and others have yet to. */
	bool is_healing;
	bool has_many_addresses; /* several hosts, or several pods on one */
	bool is_pending;         /* the next polls are likely to show a cause */
	size_t count, member_count;
	struct root_cause items[ROOT_COUNT]; /* the widest first; one for each kind at most */
	struct cause_member members[];       /* by id */
};

/* The result is cached in d, and valid until the model changes. */
const struct root_causes *root_causes_of(const struct model *m, const struct deployment *d);
const char *root_kind_name(enum root_kind kind);
/* True for the kinds in which running servers do not reach each other. */
bool root_kind_is_network(enum root_kind kind);
/* Returns the cause of such a kind, or NULL. d may be NULL. */
const struct root_cause *root_cause_in_network(const struct model *m, const struct deployment *d);
/* Returns the cause that has n as its subject, or NULL. */
const struct root_cause *root_cause_of_node(const struct model *m, const struct node *n);
/* True if the processes of all servers on the host of n are down, and other hosts have servers. */
bool host_has_stopped(const struct model *m, const struct node *n);
/* Returns the cause of which p is a symptom or a consequence, or NULL. On a single host there is
 * none: the problem itself says which process is affected. */
const struct root_cause *root_cause_of_problem(const struct model *m, const struct problem *p);
/* True if p only says that somebody does not reach somebody, so that its cause can replace it. */
bool problem_is_symptom(const struct problem *p);
/* Returns when a partition or a lost host will count as over, if it is not seen again; or 0. */
int64_t lost_hosts_forgotten_ms(const struct deployment *d);
/* True if neither n nor its host answers redoubt, so that n may be working behind a partition. */
bool node_may_be_apart(const struct model *m, const struct node *n);

#endif
