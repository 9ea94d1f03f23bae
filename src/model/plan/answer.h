/*
 * What the operator has stated about a server, where redoubt cannot find out (:answer). An answer
 * lapses as soon as an observation outdates it.
 */
#ifndef PLAN_ANSWER_H
#define PLAN_ANSWER_H

#include "model/facts.h"
#include "model/local_facts.h"

struct model;
struct node;

/* Recordings store these numbers. */
enum operator_answer {
	ANSWER_NONE,
	ANSWER_OFF,     /* the server is not running; its host may return */
	ANSWER_GONE,    /* off, and not to be waited for: continue without it and its data */
	ANSWER_SAVED,   /* its data was backed up: it may be overwritten, but can still be chosen */
	ANSWER_DISCARD, /* its data is given up; the server itself rejoins as a replica */
	ANSWER_RECOVER, /* only in recordings and histories of releases before 2.0; it has no effect */
	/* These are about two deployments (relation.h), so no node has them. */
	ANSWER_SAME,
	ANSWER_SEPARATE,
	/* Its configuration has its present role. This only ends the reminder of saved_role.h. */
	ANSWER_CONFIGURED,
	ANSWER_ONLY, /* it is the only master: none of its replicas was promoted */
	/* The setting that prevented a failover stays. This only ends the reminder of past_obstacle.h. */
	ANSWER_INTENDED,
};
#define ANSWER_LAST ANSWER_INTENDED

/* An answer, and the state of the server that it refers to. */
struct node_answer {
	enum operator_answer kind;
	int64_t wall_ms;
	bool was_refusing, was_replicating;
	char run_id[ID_BYTES], replid[ID_BYTES];
};

/* n may be NULL. */
enum operator_answer answer_of(const struct node *n);
/* True for off and for gone. */
bool answer_is_off(const struct node *n);
/* True for saved, for off after saved, and for discard. */
bool answer_allows_resync(const struct node *n);
/* True for same and for separate. */
bool answer_is_relation(enum operator_answer answer);
/* Returns the word that :answer takes. */
const char *answer_name(enum operator_answer answer);
const char *answer_meaning(enum operator_answer answer);
/* False if n contradicts the answer: a server that responds is not off or gone. */
bool answer_is_possible(const struct node *n, enum operator_answer answer);

/* For intake and the history. n may be NULL. */
void answer_apply(struct model *m, struct node *n, const union local_facts *f);
/*
 * Off and gone lapse when the server responds, or its silent host starts to refuse connections.
 * Saved lapses when the server restarts, resyncs or is promoted; for a running master also after
 * ten minutes, because the backup lacks its later writes. Discard outlasts a restart, and so
 * does the backup of a replica. Only lapses when the master accepts writes again.
 */
void answer_expire(struct model *m, struct node *n);

#endif
