/* What an operator reads first: the state of a deployment in a word, what it means for clients, and what to do. Made from
 * the same verdicts as everything else; where none of the states below fits, it is the worst verdict's own words. */
#ifndef HEADLINE_HEADLINE_H
#define HEADLINE_HEADLINE_H

#include "health/health.h"

/* What it tells of: trouble; that clients are served, also after an outage; or a change of masters that goes on. */
enum headline_topic { HEADLINE_TROUBLE, HEADLINE_WELL, HEADLINE_CHANGE };

struct headline {
	enum health health;
	enum headline_topic topic;
	char state[16];       /* "NO MASTER" */
	bool is_health;       /* state says no more than health */
	bool is_unsettled;    /* the servers are well, but clients may not be back yet */
	char text[240];       /* "for 8 s, and no automatic failover: 2 of 3 Sentinels are down" */
	char brief[120];      /* the same where there is little room; "": there is no other */
	char least[120];      /* what must stay of it beside the to-do; "": its first clause */
	bool least_yields;    /* least is left out if the to-do does not fit beside it */
	char outage[48];      /* "no master for 5.7 s", or "" */
	char todo[300];       /* "start 26380 or 26381", or "" */
	int64_t since_ms;     /* that the text's age counts from; 0 unknown */
	char todo_brief[200]; /* the first and most urgent of it, where todo has more; else "" */
	bool todo_names_it;   /* todo says which server is meant */
	bool unprotected;     /* what it says is that nobody would replace the master */
	enum headline_key key;
	bool key_follows;  /* on what todo says; else it is another way */
	bool key_is_todo;  /* it does what todo says */
	char key_does[90]; /* "promote 6381"; "": what its name says */
};

/* verdict: of health_deployment at now_ms. short_names: servers on one host are called by their port. */
void headline_of(const struct model *m, const struct deployment *d, const struct verdict *verdict,
		 int64_t now_ms, bool short_names, struct headline *out);
/* What an alert of the same says: the trouble itself, not what else has happened to its master. */
void headline_of_alert(const struct model *m, const struct deployment *d,
		       const struct verdict *verdict, int64_t now_ms, struct headline *out);
/* todo and key in one: "start 26380 or 26381, or press f"; without a key's name "..., or fail over by hand". "" when
 * there is nothing to do. */
void headline_todo(const struct headline *h, const char *key_name, char *out, size_t size);
/* The same from the fullest to the shortest: "start 26380 or 26381, or press f", "press f to fail over", "press f".
 * Returns how many there are. */
#define HEADLINE_FORMS      4
#define HEADLINE_TODO_BYTES 400
size_t headline_todo_forms(const struct headline *h, const char *key_name,
			   char out[static HEADLINE_FORMS][HEADLINE_TODO_BYTES]);

/* What there is to do in the whole deployment, the worst first, each once; for outputs without keys. */
#define HEADLINE_TODOS_MAX 16
struct headline_todos {
	size_t count;
	char text[HEADLINE_TODOS_MAX][HEADLINE_TODO_BYTES + 110];
};
void headline_todos_of(const struct model *m, const struct deployment *d, int64_t now_ms,
		       struct headline_todos *out);

#endif
