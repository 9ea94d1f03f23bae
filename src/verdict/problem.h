/* What is wrong, as records without words. The files health*.c and readiness*.c find problems, problem_kinds.h knows how each
 * kind is told, and problem_words.h writes the sentences. */
#ifndef VERDICT_PROBLEM_H
#define VERDICT_PROBLEM_H

#include "facts/trouble_kinds.h"
#include "model/model.h"

/* What a problem does to an automatic failover. */
enum ready { READY_YES, READY_UNKNOWN, READY_DOUBTFUL, READY_NO };

/* A key of the screen that helps; other outputs say what it does. */
enum headline_key { HEADLINE_NO_KEY, HEADLINE_FAILOVER, HEADLINE_ACTIONS };

/* Whether a problem is a cause on the screen Load, and what a failover to another host does to it. */
enum load_cause { LOAD_NO_CAUSE, LOAD_FOLLOWS, LOAD_STAYS };

enum problem_kind {
	PROBLEM_NONE,
#define PROBLEM(id, ...) PROBLEM_##id,
#include "verdict/problem_kinds.h"
#undef PROBLEM
	PROBLEM_COUNT
};

/* The templates are written by problem_write. NULL: there is none. */
struct problem_row {
	const char *name;
	const char *state;       /* the word that heads line 2 while it is as bad as `health` */
	enum trouble_kind alert; /* ... and the alert that it raises then */
	enum health health;      /* the worst that it can be; a finder may set a milder one */
	enum ready ready;
	enum event_kind event; /* begins it in the log; EVENT_UNKNOWN: none does */
	bool is_logged;        /* +problem and -problem tell of it */
	bool of_node;          /* its words follow the name of a server */
	bool hurts; /* some clients fail, though the master takes writes: no news goes before it */
	bool
	    is_repaired; /* an unfinished switchover can cause it; then the advice is to repair that */
	const char *words;
	const char *line;     /* the same for line 2, with the server's name in it */
	const char *brief;    /* ... where there is little room */
	const char *means[3]; /* for clients, or for the next crash; problem.what chooses */
	const char *todo;
	enum headline_key key;
	bool
	    key_is_todo; /* the key does what todo says: a screen names the key, other outputs todo */
	const char *key_does;
	enum load_cause load;
	const char *cause, *detail; /* as such a cause: in a few words, and with its figures */
};

struct problem {
	enum problem_kind kind;
	enum health
	    health; /* HEALTH_OK: it matters for a failover alone, or is only worth knowing */
	enum ready ready;
	bool of_master; /* it does not answer us, and is a master: clients may be without one */
	uint8_t what;   /* the kind knows its meaning */
	uint8_t share;  /* of a master's time that it explains, in percent; 0: not known */
	uint32_t deployment_id, group_id, node_id, other_id; /* 0: none */
	int64_t since_ms;                                    /* 0: nobody knows */
	int64_t count, of, needed; /* the kind's words say what is counted; FACT_UNKNOWN */
};

const struct problem_row *problem_row(enum problem_kind kind);

/* Returns the row whose advice (todo, key) applies to p: its own, or that of an unfinished switchover that explains p. */
const struct problem_row *problem_advice(const struct model *m, const struct problem *p);

/* In the order in which they were found. */
struct problems {
	uint32_t deployment_id, group_id; /* what is looked at; 0: no single one */
	struct problem *items;            /* owned */
	size_t count, cap;
};
/* Returns the new one, valid until the next: as bad as its row says. n: whom it is about, or NULL. */
struct problem *problem_add(struct problems *list, enum problem_kind kind, const struct node *n,
			    int64_t since_ms);
/* Adds a copy. */
void problem_take(struct problems *list, const struct problem *p);
/* Returns the one that is told first; NULL: the list is empty. */
const struct problem *problems_lead(const struct problems *list);
void problems_free(struct problems *list);
/* True if p is told before the other one. */
bool problem_leads(const struct problem *p, const struct problem *other);

#endif
