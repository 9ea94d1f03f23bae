/*
 * Builds the headline, which an operator reads first: the state of a deployment in a word, what it
 * means for clients, and what to do. The headline is based on the same health results as all other
 * outputs. If no sentence of headline_sentences.h applies, it shows the text of the most severe
 * problem.
 */
#ifndef STATUS_LINE_HEADLINE_H
#define STATUS_LINE_HEADLINE_H

#include "analysis/health/advice_check.h"
#include "analysis/health/health.h"
#include "analysis/health/problem_format.h"
#include "analysis/reach/cause.h"

/* HEALTHY: clients are served, possibly after an outage. CHANGE: the master is being replaced. */
enum headline_topic { HEADLINE_PROBLEM, HEADLINE_HEALTHY, HEADLINE_CHANGE };

/* The key that carries out the advice. */
enum headline_key { HEADLINE_NO_KEY, HEADLINE_FAILOVER, HEADLINE_ACTIONS };

#define HEADLINE_CLAUSES 10

struct headline {
	enum health health;
	enum headline_topic topic;
	enum root_kind cause; /* the cause that the text names */
	char state[16];       /* the state in a word or two, such as "NO MASTER" */
	bool is_health;       /* `state` is only the generic severity, such as "WARNING" */
	bool is_unsettled; /* the servers are healthy, but clients may not have reconnected yet */
	char effect[64];   /* on clients, such as "writes fail (8 s)"; "": nothing is known */
	/* The statement: "6379 is down; no automatic failover: 2 of 3 Sentinels are down". */
	char text[SENTENCE_BYTES];
	size_t warning_at; /* where further clauses follow the statement in `text`; 0: none does */
	char brief[SENTENCE_BYTES]; /* a short form of `text` */
	char least[SENTENCE_BYTES]; /* replaces `brief` if even that is too long */
	size_t clause_ends[HEADLINE_CLAUSES], clause_count; /* of `least` */
	bool is_minor[HEADLINE_CLAUSES];      /* low priority: dropped first if space is short */
	char note[SENTENCE_BYTES];            /* what the servers do next; or "" */
	bool quotes_lead, quotes_lost_writes; /* `text` has the sentence of that problem */
	bool adds_no_failover;                /* a clause reports no automatic failover */
	bool dates_cause; /* the duration in `text` or `effect` is also that of the lead's cause */
	char todo[SENTENCE_BYTES]; /* the next step of the plan (plan.h); or "" */
	int64_t since_ms;          /* when the reported condition began; 0: unknown */
	/* Only the most urgent part of the advice; or "". */
	char todo_brief[SENTENCE_BYTES];
	char hold[SENTENCE_BYTES]; /* what must not be done yet; or "" */
	size_t step_count;         /* of the whole plan, without its waits */
	bool waits;                /* the operator need not act now */
	bool names_dead;           /* the advice is to bring a server back */
	bool promotes;             /* the advised step is a promotion */
	struct problem about;      /* the subject of the advised step */
	bool unprotected;          /* the headline reports that there is no automatic failover */
	enum headline_key key;     /* only set if its dialog would accept */
	char key_does[SENTENCE_BYTES]; /* such as "promote 6381" */
};

/* verdict must be that of health_deployment at now_ms. short_names: it is for the screen. */
void headline_of(const struct model *m, const struct deployment *d, const struct verdict *verdict,
		 int64_t now_ms, bool short_names, struct headline *out);
/* The same without the root cause, for outputs that list the causes below. `text` may be empty. */
void headline_of_impact(const struct model *m, const struct deployment *d,
			const struct verdict *verdict, int64_t now_ms, bool short_names,
			struct headline *out);
/* Has only the problem itself, without additions such as a recent failover. */
void headline_of_alert(const struct model *m, const struct deployment *d,
		       const struct verdict *verdict, int64_t now_ms, struct headline *out);
/* Writes the effect, the text and the note as one line, after the state if `with_state`. */
void headline_join(const struct headline *h, bool with_state, char *out, size_t size);
/* Sets the advice to the next step against p; with p NULL, to the first step of the plan. */
void headline_advise(const struct format_ctx *s, const struct deployment *d,
		     const struct problem *p, struct headline *h);
/* Writes "press f to promote 6381; do not start 6380 yet", or "". key_name may be NULL. */
void headline_todo(const struct headline *h, const char *key_name, char *out, size_t size);
#define HEADLINE_FORMS      4
#define HEADLINE_TODO_BYTES SENTENCE_BYTES
/* Writes the advice in variants of decreasing length. Returns their number. */
size_t headline_todo_forms(const struct headline *h, const char *key_name,
			   char out[static HEADLINE_FORMS][HEADLINE_TODO_BYTES]);

#endif
