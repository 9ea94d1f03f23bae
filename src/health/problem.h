/*
 * Defines problems: records of what is wrong, without any text. health*.c and readiness*.c find
 * them, problem_kinds.h has the templates for each kind, and problem_format.h formats the sentences.
 */
#ifndef HEALTH_PROBLEM_H
#define HEALTH_PROBLEM_H

#include "alert/alert_kinds.h"
#include "model/model.h"

/* Whether an automatic failover can still work with this problem. */
enum ready { READY_YES, READY_UNKNOWN, READY_DOUBTFUL, READY_NO };

/*
 * The key that remedies a problem on the screen. Other outputs describe the key's action instead.
 */
enum headline_key { HEADLINE_NO_KEY, HEADLINE_FAILOVER, HEADLINE_ACTIONS };

/*
 * Whether the Load screen lists a problem as a cause, and whether that cause follows the master to
 * another host in a failover or stays behind.
 */
enum load_cause { LOAD_NO_CAUSE, LOAD_SURVIVES_FAILOVER, LOAD_ENDS_WITH_FAILOVER };

enum problem_kind {
	PROBLEM_NONE,
#define PROBLEM(id, ...) PROBLEM_##id,
#include "health/problem_kinds.h"
#undef PROBLEM
	PROBLEM_COUNT
};

/*
 * The description of one problem kind. problem_expand_template expands the text templates; a missing template
 * is NULL.
 */
struct problem_row {
	const char *name;
	const char *state; /* heads the status line while the problem is as severe as `health` */
	enum alert_kind alert; /* the alert raised in that case */
	enum health health;    /* the highest severity; a check may set a lower one */
	enum ready ready;
	enum event_kind event; /* the event that logs its start; EVENT_UNKNOWN: none */
	bool is_logged;        /* logged as +problem and -problem */
	bool of_node;          /* `words` follows the name of a server */
	bool hurts;       /* some clients fail though the master accepts writes; outranks news */
	bool is_repaired; /* an unfinished switchover can cause it; the advice is then :repair */
	const char *words;
	const char *line;     /* `words` for the status line, including the server's name */
	const char *brief;    /* a short form of `line` */
	const char *means[3]; /* effect on clients or on the next crash; indexed by problem.what */
	const char *todo;
	enum headline_key key;
	bool key_is_todo; /* the key performs `todo`; the screen names the key instead */
	const char *key_does;
	enum load_cause load;
	const char *cause, *detail; /* for the Load screen: a short label, and the figures */
};

struct problem {
	enum problem_kind kind;
	enum health health; /* HEALTH_OK: matters only for a failover, or is informational */
	enum ready ready;
	bool of_master; /* the unresponsive node is a master, so clients may have none */
	uint8_t what;   /* meaning depends on the kind */
	uint8_t share;  /* percentage of the master's time that it explains; 0: unknown */
	uint32_t deployment_id, group_id, node_id, other_id; /* 0: none */
	int64_t since_ms;                                    /* 0: unknown */
	int64_t count, of, needed; /* meaning depends on the kind's templates; or FACT_UNKNOWN */
};

const struct problem_row *problem_row(enum problem_kind kind);

/* Returns the row whose advice (todo, key) applies to p: its own, or that of an unfinished switchover that explains p. */
const struct problem_row *problem_advice(const struct model *m, const struct problem *p);

/* A list of problems, in the order in which they were found. */
struct problems {
	uint32_t deployment_id, group_id; /* the subject of the check; 0: no single one */
	struct problem *items;            /* owned */
	size_t count, cap;
};
/*
 * Appends a problem with the severity of its row. n is its subject, or NULL. The returned pointer
 * is valid until the next append.
 */
struct problem *problem_add(struct problems *list, enum problem_kind kind, const struct node *n,
			    int64_t since_ms);
/* Appends a copy of p. */
void problem_add_copy(struct problems *list, const struct problem *p);
/* Returns the problem with the highest priority; NULL if the list is empty. */
const struct problem *problems_worst(const struct problems *list);
void problems_free(struct problems *list);
/* True if p has a higher priority than other. */
bool problem_outranks(const struct problem *p, const struct problem *other);

#endif
