/* The statements of a report, each with its evidence. They come from server logs, or from what
 * redoubt observed; incidents.h groups them. Other features get this file through reports.h. */
#ifndef REPORTS_INCIDENT_FACTS_H
#define REPORTS_INCIDENT_FACTS_H

#include "model/failover/failovers.h"

#define INCIDENT_GAP_MS 300000 /* a longer quiet period separates two incidents */

enum aspect { ASPECT_OUTAGE, ASPECT_CAUSE, ASPECT_ACTION, ASPECT_DATA, ASPECT_END, ASPECT_COUNT };
/* WEIGHT_CONTEXT makes no incident by itself. */
enum fact_weight { WEIGHT_CONTEXT, WEIGHT_MINOR, WEIGHT_MAJOR };

/* X(id, name in JSON, aspect, weight), in the order of a report. */
#define INCIDENT_FACTS(X)                                                                          \
	X(IF_NO_MASTER, "no-master", OUTAGE, MAJOR)                                                \
	X(IF_UNREACHABLE, "unreachable", OUTAGE, MAJOR)                                            \
	X(IF_CLUSTER_DOWN, "cluster-down", OUTAGE, MAJOR)                                          \
	X(IF_REFUSED, "writes-refused", OUTAGE, MAJOR)                                             \
	X(IF_SUSPECTED, "suspected", OUTAGE, MINOR)                                                \
	X(IF_PAUSE, "pause", OUTAGE, CONTEXT)                                                      \
	X(IF_MASTER_FAULT, "master-fault", CAUSE, MINOR)                                           \
	X(IF_REQUEST, "request", CAUSE, MINOR)                                                     \
	X(IF_FAULT, "fault", CAUSE, MINOR)                                                         \
	X(IF_SYMPTOM, "symptom", CAUSE, MINOR)                                                     \
	X(IF_LINK, "link", CAUSE, MINOR)                                                           \
	X(IF_CONTEXT, "context", CAUSE, CONTEXT)                                                   \
	X(IF_PROMOTION, "promotion", ACTION, MAJOR)                                                \
	X(IF_ATTEMPT, "attempt", ACTION, MAJOR)                                                    \
	X(IF_OPERATOR, "operator", ACTION, CONTEXT)                                                \
	X(IF_RESTART, "restart", ACTION, MINOR)                                                    \
	X(IF_REPOINT, "repoint", ACTION, CONTEXT)                                                  \
	X(IF_RESYNC, "resync", ACTION, MINOR)                                                      \
	X(IF_START, "start", ACTION, CONTEXT)                                                      \
	X(IF_NOTE, "note", ACTION, CONTEXT)                                                        \
	X(IF_LOSS, "loss", DATA, MAJOR)                                                            \
	X(IF_MAYBE_LOSS, "possible-loss", DATA, MINOR)                                             \
	X(IF_TWO_MASTERS, "two-masters", DATA, MINOR)                                              \
	X(IF_NOT_KNOWN, "not-known", DATA, CONTEXT)                                                \
	X(IF_KEPT, "kept", DATA, CONTEXT)                                                          \
	/* The state of a server from this time on. */                                             \
	X(IF_MASTER, "master", END, CONTEXT)                                                       \
	X(IF_DOWN, "down", END, CONTEXT)                                                           \
	X(IF_UNLINKED, "unlinked", END, CONTEXT)                                                   \
	X(IF_REPLICA, "replica", END, CONTEXT)                                                     \
	X(IF_STATE, "state", END, CONTEXT)

enum fact_kind {
#define X(id, name, aspect, weight) id,
	INCIDENT_FACTS(X)
#undef X
};

struct fact_kind_info {
	const char *name;
	enum aspect aspect;
	enum fact_weight weight;
};

enum fact_time { TIME_SEEN, TIME_OR_EARLIER, TIME_OR_LATER };

struct incident_fact {
	enum fact_kind kind;
	uint32_t deployment_id, node_id;
	uint32_t master_id; /* of IF_REPLICA */
	uint32_t repeats;
	bool
	    may_be_alias; /* only its own log names this replica, so another node can be the same */
	bool is_open;     /* its end is not known */
	bool is_unproven; /* of an outage: clients may have been served in it */
	bool is_lost_server;    /* redoubt could not reach that server, or logs report it down */
	bool has_survived;      /* of IF_MASTER_FAULT: the same process answered again */
	bool is_inexact;        /* its event can come late, and again for the same fact */
	enum fact_time time;    /* qualifies from_ms */
	int64_t from_ms, to_ms; /* on the model's clock */
	int64_t extent;         /* keys of IF_LOSS, bytes of IF_MAYBE_LOSS; 0: not known */
	const char *text;       /* "": withdrawn, or an unknown state */
	size_t subject_bytes;   /* of IF_RESTART: the length of the name that begins `text` */
	const char *evidence;   /* "FILE:LINE" of a server log, or "" */
};

struct incident_facts {
	struct incident_fact *items;
	size_t count, cap;
	struct pool *strings; /* equal texts have equal pointers */
};

/* The log lines that prove a failover, each as "FILE:LINE"; "": there is none. */
struct logged_failover {
	const char *steps[STEP_COUNT], *cause;
	int64_t cause_ms;
	bool was_master;         /* the new master, by its own log, before this failover */
	bool is_known_by_switch; /* STEP_ROLE_MASTER has no other line than STEP_SWITCHED */
	unsigned peer_votes;     /* that the leader logged */
};

/* What server logs show beyond the model that was made from them. */
struct logged_past {
	const struct incident_facts *facts;
	struct logged_failover failovers[FAILOVERS_MAX]; /* by id, modulo the size */
	int64_t first_ms;                                /* of the period to report */
	size_t source_count;
	const char
	    *directory; /* the names of all sources begin with its first directory_len bytes */
	size_t directory_len;
	struct pool *strings; /* for short names */
	const char *caveats;  /* sentences about the clocks, and about what was left out */
};

/* Returns NULL if `logs` is NULL. */
const struct logged_failover *logged_failover_of(const struct logged_past *logs,
						 const struct failover_record *f);
/* Shortens the name of a logged server without an address: a cluster node id, or the path of its
 * log. The result belongs to `strings`. */
const char *logged_short_name(struct pool *strings, const char *directory, size_t directory_len,
			      const char *name);

const struct fact_kind_info *fact_kind_info(enum fact_kind kind);
/* Copies the fact and its evidence. The result is valid until the next call. */
struct incident_fact *incident_fact_add(struct incident_facts *all, struct incident_fact fact,
					const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void incident_facts_free(struct incident_facts *all);

#endif
