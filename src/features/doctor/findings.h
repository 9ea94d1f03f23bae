/*
 * Checks the model against checklists for running Redis in production. A rule is a table entry and a
 * small function in the file of its subject (rules_*.c); the screen, JSON, text and docs/doctor.md
 * are generated from the entries. The core gets this file through doctor.h.
 */
#ifndef DOCTOR_FINDINGS_H
#define DOCTOR_FINDINGS_H

#include "analysis/plan/precondition.h"
#include "model/model.h"

enum finding_severity { FINDING_INFO, FINDING_WARNING, FINDING_CRITICAL };

/* What a finding is about. At equal severity, a later topic is listed first. */
enum finding_topic {
	FINDING_SETUP,   /* the configuration, or where the servers run */
	FINDING_ROLES,   /* where the masters are, which a failover changes */
	FINDING_PAST,    /* something that has happened, and may happen again */
	FINDING_PRESENT, /* something that is happening now */
};

#define DOCTOR_RULES_MAX      128
#define FINDING_TEXT_BYTES    WITH_ADDRESSES(3, 260)
#define FINDING_SUBJECT_BYTES NAME_BYTES
#define FINDING_ADVICE_BYTES  WITH_ADDRESSES(1, 512)

struct doctor_ctx;
struct leads;

struct doctor_rule {
	/* The rule's name in JSON and in the configuration; never changes. */
	const char *id;
	enum finding_severity severity;
	enum finding_topic topic;
	const char *what; /* a general description, for the documentation */
	const char *why;  /* why the finding matters to the operator */
	/* A command to copy, or numbered steps, one per line. <node> becomes a responding node,
	 * <cli> the name of the client, and <rewrite> the way to save a setting. */
	const char *advice;
	/* For rewrite-config = never. If NULL, only the advice's <rewrite> differs. */
	const char *managed_advice;
	/* If `when` does not hold for the first affected node, other_advice is given instead. */
	enum precondition when;
	const char *other_advice;
	/* Replaces the advice for g if a simpler change helps there. It has FINDING_ADVICE_BYTES. */
	void (*simpler_advice)(const struct doctor_ctx *e, const struct group *g, char *advice);
	bool builds_up; /* the advice adds a replica or a Sentinel, or lowers the quorum */
	/* The basis of the rule: a documentation page, or a function in the server's source. */
	const char *source;
	/* The rule's check. Exactly one of of_group, of_node and of_all is set. The check returns
	 * true if it finds the risk, and then writes the details into `text`. */
	bool (*of_group)(const struct doctor_ctx *e, const struct group *g, char *text);
	bool (*of_node)(const struct doctor_ctx *e, const struct node *n, char *text);
	bool (*of_all)(const struct doctor_ctx *e, char *text);
	/* For of_all: returns the replica that the advice would switch over to first, or NULL. */
	const struct node *(*first_replica)(const struct doctor_ctx *e);
	bool
	    has_differences; /* the finding is shown with the table of analysis/drift/differences.h */
};

/* A risk that a doctor rule has found. A rule yields one finding, however many nodes or groups are
 * affected. */
struct finding {
	const struct doctor_rule *rule;
	size_t order;               /* the rule's position in the documentation */
	uint32_t group_id, node_id; /* the first affected group or node; 0: none */
	size_t more;                /* number of further affected groups or nodes */
	char subject[FINDING_SUBJECT_BYTES];
	char text[FINDING_TEXT_BYTES];
	char advice[FINDING_ADVICE_BYTES]; /* the rule's advice, with its placeholders filled in */
};

#define FINDINGS_MAX 64

struct findings {
	size_t count;
	struct finding items[FINDINGS_MAX]; /* the findings, the worst first */
};

/* Facts about this process, which apply to all its models. All are false by default. */
struct doctor_session {
	bool keeps_writes, runs_in_pod;
};

void doctor_set_session(struct doctor_session s);
/* Runs the doctor's rules on the deployment. `muted` lists the ids of rules to skip, separated by
 * commas or spaces; it may be NULL. */
void doctor_examine(const struct model *m, const struct deployment *d, int64_t now_ms,
		    const char *muted, struct findings *out);
bool doctor_has_rule(const char *id, size_t len);
const char *finding_severity_name(enum finding_severity s); /* info warning critical */
/* Returns the index-th rule in the order of the documentation; NULL past the end. Sets *subject to
 * the topic under which the rule is listed. */
const struct doctor_rule *doctor_rule_at(size_t index, const char **subject);
/* Writes the rule's advice for no particular deployment, as the documentation has it. Returns out. */
char *doctor_general_advice(const struct doctor_rule *rule, char out[static FINDING_ADVICE_BYTES]);
/* Appends the remedies that Enter offers for f (finding_leads.c). */
void leads_of_finding(const struct model *m, uint32_t deployment_id, const struct finding *f,
		      struct leads *out);

#endif
