/*
 * Builds the headline, which an operator reads first: a status word, the effect on clients, one
 * statement and one step. The statement is about what the status word stands for, and may add its
 * cause or consequence. Outputs without panes append the facts that the dashboard's rows show.
 */
#ifndef STATUS_LINE_HEADLINE_H
#define STATUS_LINE_HEADLINE_H

#include "analysis/health/advice_check.h"
#include "analysis/health/health.h"
#include "analysis/health/problem_format.h"
#include "analysis/reach/cause.h"
#include "model/failover/failovers.h"

enum headline_topic {
	HEADLINE_PROBLEM,
	HEADLINE_HEALTHY, /* clients are served, possibly after an outage */
	HEADLINE_CHANGE,  /* the master is being replaced */
};

/* The key that carries out the advice. */
enum headline_key { HEADLINE_NO_KEY, HEADLINE_FAILOVER, HEADLINE_ACTIONS };

/* The screen that explains the note. */
enum headline_screen { HEADLINE_NO_SCREEN, HEADLINE_LOAD, HEADLINE_DOCTOR };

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
	size_t warning_at; /* where further facts follow the statement in `text`; 0: none does */
	char brief[SENTENCE_BYTES];      /* a short form of the statement */
	char least[SENTENCE_BYTES];      /* replaces `brief` if even that is too long */
	char note[SENTENCE_BYTES];       /* what the servers do next, or a fact; or "" */
	char note_brief[SENTENCE_BYTES]; /* replaces a long note or wait; or "" */
	enum headline_screen note_screen;
	uint32_t candidate_id;                /* the replica that the note names as such; or 0 */
	uint32_t note_group_id;               /* the group that this screen should show; 0: any */
	bool quotes_lead, quotes_lost_writes; /* `text` has the sentence of that problem */
	bool adds_no_failover; /* `text` or `note` adds that no failover would come */
	bool dates_cause; /* the duration in `text` or `effect` is also that of the lead's cause */
	char todo[SENTENCE_BYTES]; /* the next step of the plan (plan.h); or "" */
	int64_t since_ms;          /* when the reported condition began; 0: unknown */
	/* Only the most urgent part of the advice; or "". */
	char todo_brief[SENTENCE_BYTES];
	const char *todo_alternative;    /* follows `todo_brief` if there is room; or NULL */
	char hold[SENTENCE_BYTES];       /* what must not be done yet; or "" */
	char hold_brief[SENTENCE_BYTES]; /* the same without its reason */
	const char *ask;                 /* when to answer, such as "if gone, "; NULL: do not ask */
	bool waits;                      /* the operator need not act now */
	bool names_dead;                 /* the advice is to bring a server back */
	bool keeps_files;                /* it starts a server whose files must be kept first */
	bool promotes;                   /* the advised step is a promotion */
	struct problem about;            /* the subject of the advised step */
	bool unprotected;      /* the headline reports that there is no automatic failover */
	enum headline_key key; /* only set if its dialog would accept */
	char key_does[SENTENCE_BYTES]; /* such as "promote 6381" */
};

/* A risk that has just arisen, although the deployment may be healthy. */
struct headline_risk {
	const char *id, *subject, *text;
	bool is_of_node, is_of_group; /* neither: the subject is the deployment */
};

/* Builds the headline of d. verdict must be the result of health_deployment at now_ms. */
void headline_of(const struct model *m, const struct deployment *d, const struct verdict *verdict,
		 int64_t now_ms, struct headline *out);
/* Builds the status line, which has short names and no further facts. `risk` may be NULL. */
void headline_of_screen(const struct model *m, const struct deployment *d,
			const struct verdict *verdict, const struct headline_risk *risk,
			int64_t now_ms, struct headline *out);
/* Builds a headline with short names and all facts, for a list of deployments. */
void headline_of_row(const struct model *m, const struct deployment *d,
		     const struct verdict *verdict, int64_t now_ms, struct headline *out);
/* Builds a headline with all facts but the root cause, which the caller lists. `text` may be "". */
void headline_of_impact(const struct model *m, const struct deployment *d,
			const struct verdict *verdict, int64_t now_ms, bool short_names,
			struct headline *out);
/* Builds the headline of an alert: only the problem, without news such as a recent failover. */
void headline_of_alert(const struct model *m, const struct deployment *d,
		       const struct verdict *verdict, int64_t now_ms, struct headline *out);
/* True if the promotion f, which may be NULL, is recent enough to show. */
bool headline_is_news(const struct failover_record *f, int64_t now_ms);
/* Writes the effect, the text and the note as one line, after the state if `with_state`. */
void headline_join(const struct headline *h, bool with_state, char *out, size_t size);
/* Sets the advice to the next step against p. */
void headline_advise(const struct format_ctx *s, const struct deployment *d,
		     const struct problem *p, struct headline *h);
/*
 * Writes the advice with its key and its hold: "press f to promote 6381; do not start 6380 yet".
 * key_name may be NULL. Writes "" if there is nothing to do.
 */
void headline_todo(const struct headline *h, const char *key_name, char *out, size_t size);
/* The most variants of the advice that headline_todo_forms writes. */
#define HEADLINE_FORMS      6
#define HEADLINE_TODO_BYTES SENTENCE_BYTES
/* Writes the advice in variants of decreasing length. Returns their number. */
size_t headline_todo_forms(const struct headline *h, const char *key_name,
			   char out[static HEADLINE_FORMS][HEADLINE_TODO_BYTES]);

#endif
