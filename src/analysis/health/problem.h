/*
 * Defines problems: records of what is wrong, without any text. The health and readiness checks
 * find them. problem_kinds.h has the text templates for each kind, and problem_format.h expands
 * them into sentences.
 *
 * All checks follow three rules. A report by one node is attributed to that node, never to the
 * whole deployment. A node that never answered redoubt is judged by the reports of the nodes
 * that reach it (peer_report.h). A start time comes from the servers, or is omitted.
 */
#ifndef HEALTH_PROBLEM_H
#define HEALTH_PROBLEM_H

#include "model/alert/alert_kinds.h"
#include "analysis/health/problem_classes.h"
#include "analysis/plan/precondition.h"
#include "analysis/remedy/remedy_id.h"
#include "analysis/state/expectation.h"
#include "analysis/state/server_state.h"

/* Whether an automatic failover can still work with this problem. */
enum ready { READY_YES, READY_UNKNOWN, READY_DOUBTFUL, READY_NO };
/* The conditions of a failover (analysis/failover/readiness.h). */
enum condition_id {
	CONDITION_NONE,
	CONDITION_VOTERS,
	CONDITION_CANDIDATE,
	CONDITION_DATA,
	CONDITION_WRITES,
	CONDITION_COUNT
};

#define PROBLEM_CAUSES_MAX 2
#define REMEDY_LIST_MAX    6 /* the remedies in a list, and the REMEDY_NONE after them */

enum problem_kind {
	PROBLEM_NONE,
#define PROBLEM(id, ...) PROBLEM_##id,
#include "analysis/health/problem_kinds.h"
#undef PROBLEM
	PROBLEM_COUNT
};

/*
 * The constant description of one problem kind: one row of problem_kinds.h. Its texts are templates
 * for problem_expand_template. A text that the kind lacks is NULL.
 */
struct problem_row {
	const char *name;
	/*
	 * The first words of the status line, such as "NO MASTER"; used while the problem has the
	 * kind's highest severity.
	 */
	const char *state;
	enum alert_kind alert; /* the alert that the problem raises at its highest severity */
	enum health health;    /* the kind's highest severity; a check may report a lower one */
	enum ready ready;
	/* The condition of a failover that it counts against; by default, the one being checked. */
	enum condition_id condition;
	enum event_kind event; /* the event that logs the problem's start; EVENT_UNKNOWN: none */
	enum problem_category category;
	enum problem_family family;
	enum cause_relation relation;
	enum evidence_kind evidence;
	bool has_past_evidence; /* the evidence is the reply from the problem's start */
	/* Another fault can mask its alert. The families DOWN, REPLICATION and MASTER imply this. */
	bool is_maskable;
	bool is_logged; /* the start and the end are logged as the events +problem and -problem */
	bool of_node;   /* the problem is about one server, whose name is written before the text */
	/*
	 * Some clients fail although the master accepts writes; the status line shows this before a
	 * recent failover or another warning.
	 */
	bool affects_clients;
	/* An unfinished switchover can cause the problem; the advice is then to run :repair. */
	bool is_repairable;
	const char *words;
	const char *line;  /* the problem's text for the status line, including the server's name */
	const char *brief; /* a short form of the text, for narrow screens */
	/* Texts for the effect on clients or on the next failover; problem.what selects one. */
	const char *means[3];
	const char *todo;        /* the cure of a proven cause; plan.h changes the topology */
	const char *facts;       /* the measurements that stand in for a missing `todo` */
	const char *action;      /* the action that carries out `todo` (advice_check.h) */
	const char *action_does; /* for ADVICE_MENU, what its entry does */
	enum precondition when;  /* of `todo` */
	/* `todo` is no step while one of these, at the same server or its master, has a step. */
	enum problem_kind causes[PROBLEM_CAUSES_MAX];
	/* The remedies that Enter on `todo` offers, the most useful first. */
	enum remedy_id remedies[REMEDY_LIST_MAX];
	enum load_cause load;
	/* Texts for the Load screen: `cause` is a short label, `detail` adds the measurements. */
	const char *cause, *detail;
};

struct problem {
	enum problem_kind kind;
	/*
	 * The severity; HEALTH_OK if the problem matters only for a failover, or is informational.
	 */
	enum health health;
	enum ready ready;
	bool is_progress; /* the servers are about to end it by themselves: problem_expect */
	bool is_planned;  /* that progress is a stop for maintenance: planned_stop.h */
	bool is_access;   /* a limit of redoubt's access, not a fault: reach/access.h */
	bool is_master_unresponsive; /* clients may have no master */
	/*
	 * Selects a variant of the kind, such as an enum client_fault or an index into
	 * problem_row.means.
	 */
	uint8_t what;
	/* For a cause of slowness, its percentage of the master's time; 0: unknown. */
	uint8_t share;
	/*
	 * Ids of what the problem is about; other_id is a second node or group that the text names;
	 * 0: none.
	 */
	uint32_t deployment_id, group_id, node_id, other_id;
	int64_t since_ms;            /* when the problem began; 0: unknown */
	struct expectation expected; /* who ends it, and by when */
	/*
	 * Values of the placeholders {count}, {of} and {needed}, as in "{count} of {of} Sentinels
	 * up, {needed} needed"; FACT_UNKNOWN: no value.
	 */
	int64_t count, of, needed;
};

const struct problem_row *problem_row(enum problem_kind kind);

/*
 * Returns the row that has the advice for p. This is normally the row of p's kind. If an unfinished
 * switchover explains p, it is the row of PROBLEM_SWITCHOVER_UNFINISHED.
 */
const struct problem_row *problem_advice(const struct model *m, const struct problem *p);

/* A list of problems, in the order in which they were found. */
struct problems {
	/*
	 * The deployment and the group that are checked, copied into each new problem; 0: no single
	 * one.
	 */
	uint32_t deployment_id, group_id;
	struct problem *items; /* owned */
	size_t count, cap;
};
/*
 * Appends a problem with the default severity of its kind. n is the affected node, or NULL. The
 * returned pointer is valid until the next append.
 */
struct problem *problem_add(struct problems *list, enum problem_kind kind, const struct node *n,
			    int64_t since_ms);
/* The same for an undated problem that names a second node. */
struct problem *problem_add_pair(struct problems *list, enum problem_kind kind,
				 const struct node *n, uint32_t other_id);
/*
 * While `expected` holds, the servers are about to end p by themselves: it is a warning without
 * advice, and ranks below the others. On a member that is still joining, it is harmless.
 */
void problem_expect(const struct model *m, struct problem *p, struct expectation expected);
/* True for a second master that no client writes to, and that the servers will demote. */
bool problem_is_demotion(const struct problem *p);
/* Appends a copy of p. */
void problem_add_copy(struct problems *list, const struct problem *p);
/* Returns the problem with the highest priority; NULL if the list is empty. */
const struct problem *problems_worst(const struct problems *list);
/* Sorts by priority, and drops duplicates and what does not affect health. */
void problems_rank(struct problems *list);
/* Stays the same while the problem lasts. */
uint64_t problem_id(const struct problem *p);
void problems_free(struct problems *list);
/* True if p has a higher priority than other. */
bool problem_outranks(const struct problem *p, const struct problem *other);

#endif
