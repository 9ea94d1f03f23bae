/* Between the files that make the headline. */
#ifndef HEADLINE_HEADLINE_PRIVATE_H
#define HEADLINE_HEADLINE_PRIVATE_H

#include "headline/headline.h"
#include "health/start.h"
#include "verdict/latest_failover.h"

struct telling {
	const struct model *m;
	const struct deployment *d;
	const struct group *g; /* the master that it is about; NULL: no single one */
	const struct verdict *verdict;
	int64_t now_ms;
	struct speech speech;
};

char *headline_name(const struct telling *t, const struct node *n,
		    char out[static PROBLEM_NAME_BYTES]);
/* Has the addresses in a text of others written as line 2 has them. */
void headline_shorten(const struct telling *t, char *text);
/* state: NULL is the word for the health. */
void headline_state(struct headline *h, const char *state, enum health health);
/* Writes what can be done about a problem: by its kind, else the server is to be started. */
void headline_advise(const struct telling *t, const struct problem *p, struct headline *h);
/* Writes what is to be started. False: nothing is. */
bool headline_start(const struct telling *t, enum start_which which, uint32_t id,
		    struct headline *h);
/* So long after an outage it is the first thing to know, if nothing worse is. */
#define RECOVERED_MS 300000

/* --- headline_past.c: news, while nothing worse is to be told. False: there is none. --- */
/* One master takes over from another right now. */
bool headline_change(const struct telling *t, struct headline *h);
/* The end of an outage that redoubt saw. */
bool headline_recovered(const struct telling *t, struct headline *h);
/* What happened before redoubt was started, as long as that explains what is. */
bool headline_before(const struct telling *t, struct headline *h);

/* --- headline_kept.c --- */
/* To what is said already, if that is no outage. g: whose old master it is; NULL: none's. */
void headline_add_kept(const struct telling *t, const struct group *g, struct headline *h);

/* --- headline_many.c --- */
#define MANY_LEAST 10
struct many {
	size_t gone, members; /* do not answer, of all */
	size_t masters;       /* among them */
	int64_t since_ms;     /* they are many */
	char where[60];       /* " at 10.0.2.*", or "" */
};
/* A large part of the servers does not answer: one cause, most likely. */
bool headline_many_gone(const struct telling *t, struct many *out);
void headline_many(const struct telling *t, const struct many *many, struct headline *h);
/* More than one server, and clients can write. */
bool headline_several_down(const struct telling *t, struct headline *h);
/* More than one master of a cluster. since: "for 8 s", or "". */
bool headline_masters_down(const struct telling *t, const char *since, struct headline *h);

/* --- headline_stop.c --- */
/* Writes the text for a silent master that its Sentinels will replace, or that is slow. Else returns false. */
bool headline_stands_still(const struct telling *t, const struct node *n, struct headline *h);

/* --- headline_outage.c --- */
void headline_cluster_down(const struct telling *t, struct headline *h);
/* The master is down, or does not answer us. */
void headline_master_down(const struct telling *t, struct headline *h);
/* The master is there, and nobody would replace it. */
bool headline_unprotected(const struct telling *t, struct headline *h);
/* Adds that to what is said already, of this master or of another one. */
void headline_add_unprotected(const struct telling *t, struct headline *h);

#endif
