/*
 * Builds the headline, which an operator reads first: the state of a deployment in a word, what it
 * means for clients, and what to do. It uses the same verdicts as all other outputs. If no special
 * sentence applies, it shows the text of the leading problem.
 */
#ifndef STATUS_LINE_HEADLINE_H
#define STATUS_LINE_HEADLINE_H

#include "health/health.h"

/*
 * What the headline reports: a problem; that clients are served, possibly after an outage; or a
 * change of master in progress.
 */
enum headline_topic { HEADLINE_PROBLEM, HEADLINE_HEALTHY, HEADLINE_CHANGE };

struct headline {
	enum health health;
	enum headline_topic topic;
	char state[16];    /* "NO MASTER" */
	bool is_health;    /* `state` is only the name of `health` */
	bool is_unsettled; /* the servers are well, but clients may not be back yet */
	/* "for 8 s, and no automatic failover: 2 of 3 Sentinels are down" */
	char text[SENTENCE_BYTES];
	char brief[SENTENCE_BYTES]; /* a short form of `text`; "": none */
	/* The part of `text` to keep beside `todo`; "": its first clause. */
	char least[SENTENCE_BYTES];
	bool least_yields;         /* omit `least` if `todo` does not fit beside it */
	char outage[48];           /* "no master for 5.7 s", or "" */
	char todo[SENTENCE_BYTES]; /* "start 26380 or 26381", or "" */
	int64_t since_ms;          /* start of the age in `text`; 0: unknown */
	/* The most urgent part of `todo`, if that has more; else "". */
	char todo_brief[SENTENCE_BYTES];
	bool todo_names_it; /* `todo` names the server */
	bool unprotected;   /* the headline reports that there is no automatic failover */
	enum headline_key key;
	bool key_follows; /* the key is the step after `todo`, not an alternative to it */
	bool key_is_todo; /* the key performs `todo` */
	/* "promote 6381"; "": the key's default description. */
	char key_does[WITH_ADDRESSES(1, 90)];
};

/*
 * verdict is the result of health_deployment at now_ms. With short_names, addresses are shortened
 * as in model/short_names.h.
 */
void headline_of(const struct model *m, const struct deployment *d, const struct verdict *verdict,
		 int64_t now_ms, bool short_names, struct headline *out);
/* Builds the headline of an alert: only the problem itself, without other news of its master. */
void headline_of_alert(const struct model *m, const struct deployment *d,
		       const struct verdict *verdict, int64_t now_ms, struct headline *out);
/*
 * Combines todo and key: "start 26380 or 26381, or press f", or with a NULL key_name "..., or fail
 * over by hand". Writes "" if there is nothing to do.
 */
void headline_todo(const struct headline *h, const char *key_name, char *out, size_t size);
/*
 * headline_todo_forms writes that advice in decreasing length: "start 26380 or 26381, or press f",
 * "press f to fail over", "press f". It returns the number of forms.
 */
#define HEADLINE_FORMS      4
#define HEADLINE_TODO_BYTES SENTENCE_BYTES
size_t headline_todo_forms(const struct headline *h, const char *key_name,
			   char out[static HEADLINE_FORMS][HEADLINE_TODO_BYTES]);

/*
 * All advice for a deployment, the most urgent first and without duplicates; for outputs that have
 * no keys.
 */
#define HEADLINE_TODOS_MAX 16
struct headline_todos {
	size_t count;
	char text[HEADLINE_TODOS_MAX][HEADLINE_TODO_BYTES + 110];
};
void headline_todos_of(const struct model *m, const struct deployment *d, int64_t now_ms,
		       struct headline_todos *out);

#endif
