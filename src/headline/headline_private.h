/* Between the files that make the headline. A teller chooses a row of headline_lines.h and fills in what it speaks of; one
 * that returns false had nothing to tell. */
#ifndef HEADLINE_HEADLINE_PRIVATE_H
#define HEADLINE_HEADLINE_PRIVATE_H

#include "base/text.h"
#include "headline/headline.h"
#include "health/readiness.h"
#include "health/start.h"
#include "verdict/latest_failover.h"

enum line_id {
#define LINE(id, ...) LINE_##id,
#include "headline/headline_lines.h"
#undef LINE
	LINE_COUNT
};

struct telling {
	const struct model *m;
	const struct deployment *d;
	const struct group *g; /* the master that it is about; NULL: no single one */
	const struct verdict *verdict;
	int64_t now_ms;
	struct speech speech;
	struct problem about; /* begins as the verdict's lead */
	char said[300];       /* what {said} stands for */
	struct headline *h;
	const struct group *weighed; /* whose readiness is kept in `ready` */
	struct readiness ready;
};

/* Both take an array. */
#define PUT(text, ...) text_format(text, sizeof(text), __VA_ARGS__)
#define ADD(text, ...) text_append(text, sizeof(text), __VA_ARGS__)

/* Writes that row into t->h. Returns true. */
bool headline_say(struct telling *t, enum line_id id);
/* state: NULL is the word for the health. */
void headline_state(struct headline *h, const char *state, enum health health);
/* Writes what can be done about a problem: by its kind, else the server is to be started. */
void headline_advise(struct telling *t, const struct problem *p);
/* Writes what is to be started. False: nothing is. */
bool headline_start(struct telling *t, enum start_which which, uint32_t id);
/* Offers the key for a failover, if all words of the template for what it does are known. */
void headline_offer(struct telling *t, const char *does);
/* Adds "clients can write", if they can; after an outage only as much as is known of them. */
void headline_served(struct telling *t);
/* The result is valid until another master is asked for. */
const struct readiness *headline_readiness(struct telling *t, const struct group *g);

/* --- headline_news.c: told while nothing worse is --- */
/* One master takes over from another right now. */
bool headline_change(struct telling *t);
/* The end of an outage that redoubt saw. */
bool headline_recovered(struct telling *t);
/* Any other outage is over, and its clients may not be back yet. */
bool headline_recovering(struct telling *t);
/* The servers are well, but the clients that wrote have left. */
bool headline_quiet(struct telling *t);
/* What happened before redoubt was started, as long as that explains what is. */
bool headline_before(struct telling *t);
/* Adds the writes of g's old master to what is said already, if that is no outage. g may be NULL. */
void headline_add_kept(struct telling *t, const struct group *g);

/* --- headline_many.c --- */
void headline_cluster_down(struct telling *t);
/* A large part of the servers does not answer: one cause, most likely. */
bool headline_many_gone(struct telling *t);
/* More than one server, and clients can write. */
bool headline_several_down(struct telling *t);
/* More than one master of a cluster. */
bool headline_masters_down(struct telling *t);

/* --- headline_outage.c --- */
/* The master is down, or does not answer us. */
void headline_master_down(struct telling *t);
/* The master is there, and nobody would replace it. */
bool headline_unprotected(struct telling *t);
/* Adds that to what is said already, of this master or of another one. */
void headline_add_unprotected(struct telling *t);

#endif
