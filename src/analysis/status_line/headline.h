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
#include "analysis/reach/cause.h"

/*
 * What the headline reports: a problem; that clients are served, possibly after an outage; or a
 * change of master in progress.
 */
enum headline_topic { HEADLINE_PROBLEM, HEADLINE_HEALTHY, HEADLINE_CHANGE };

struct headline {
	enum health health;
	enum headline_topic topic;
	enum root_kind cause; /* the cause that the text names */
	char state[16];       /* the state in a word or two, such as "NO MASTER" */
	bool is_health;       /* `state` is only the generic severity, such as "WARNING" */
	bool is_unsettled; /* the servers are healthy, but clients may not have reconnected yet */
	/*
	 * The sentence after the state: "for 8 s, and no automatic failover: 2 of 3 Sentinels are
	 * down".
	 */
	char text[SENTENCE_BYTES];
	char brief[SENTENCE_BYTES]; /* a short form of `text`; "": none */
	char least[SENTENCE_BYTES]; /* replaces `brief` if even that is too long; "": none */
	/* For the screen: whether clients can write, unless the other parts tell (`tells_writes`). */
	char writes[32];
	bool tells_writes;
	char outage[48];           /* the effect on clients, such as "no master for 5.7 s"; or "" */
	char todo[SENTENCE_BYTES]; /* the advice, such as "start 26380 or 26381"; or "" */
	int64_t since_ms;          /* when the reported condition began; 0: unknown */
	/*
	 * A short form of the advice with only its most urgent part; "" if there is no short form.
	 */
	char todo_brief[SENTENCE_BYTES];
	bool todo_names_server; /* the advice (`todo`) already names the affected server */
	bool unprotected;       /* the headline reports that there is no automatic failover */
	enum headline_key key;
	enum advice_result
	    key_result; /* the advice names the key only if this is ADVICE_ACCEPTED */
	/*
	 * The keyboard shortcut is the step after the advice (", then press f"), not an alternative
	 * (", or press f").
	 */
	bool key_follows;
	bool key_is_todo; /* the keyboard shortcut carries out the advice in `todo` */
	/*
	 * What the keyboard shortcut does, such as "promote 6381"; "" selects the default, "fail
	 * over".
	 */
	char key_does[WITH_ADDRESSES(1, 90)];
};

/*
 * Builds the headline of deployment d. verdict must be the result of health_deployment at now_ms.
 * If short_names is true, it is for the screen, and servers have their short names.
 */
void headline_of(const struct model *m, const struct deployment *d, const struct verdict *verdict,
		 int64_t now_ms, bool short_names, struct headline *out);
/* Only the screen has short names. For the clipboard, commands are marked with COMMAND_MARK. */
enum headline_use { HEADLINE_FOR_OUTPUT, HEADLINE_FOR_SCREEN, HEADLINE_FOR_CLIPBOARD };
void headline_for(const struct model *m, const struct deployment *d, const struct verdict *verdict,
		  int64_t now_ms, enum headline_use use, struct headline *out);
/* Builds the headline that p would have as the only problem. */
void headline_of_problem(const struct model *m, const struct deployment *d, const struct problem *p,
			 int64_t now_ms, enum headline_use use, struct headline *out);
/*
 * Builds the headline of an alert. It has only the problem itself, and omits additions such as a
 * recent failover.
 */
void headline_of_alert(const struct model *m, const struct deployment *d,
		       const struct verdict *verdict, int64_t now_ms, struct headline *out);
/*
 * Writes the headline's advice together with its keyboard shortcut: "start 26380 or 26381, or press
 * f". If key_name is NULL, the action is named instead: "..., or fail over manually". Writes "" if
 * there is nothing to do.
 */
void headline_todo(const struct headline *h, const char *key_name, char *out, size_t size);
/* The most variants of the advice that headline_todo_forms writes. */
#define HEADLINE_FORMS      4
#define HEADLINE_TODO_BYTES SENTENCE_BYTES
/*
 * Writes the headline's advice in variants of decreasing length: "start 26380 or 26381, or press
 * f", "press f to fail over", "press f". Returns the number of variants.
 */
size_t headline_todo_forms(const struct headline *h, const char *key_name,
			   char out[static HEADLINE_FORMS][HEADLINE_TODO_BYTES]);

/* The most pieces of advice that are listed for one deployment. */
#define HEADLINE_TODOS_MAX 16
/*
 * All advice for a deployment, the most urgent first and without duplicates. It is meant for
 * outputs that have no keyboard shortcuts.
 */
struct headline_todos {
	size_t count;
	char text[HEADLINE_TODOS_MAX][HEADLINE_TODO_BYTES + 110];
};
void headline_todos_of(const struct model *m, const struct deployment *d, int64_t now_ms,
		       struct headline_todos *out);

#endif
