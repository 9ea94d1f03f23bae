/*
 * Ranks the servers of a group for a promotion. Every feature that names or promotes a candidate
 * uses this ranking. It is redoubt's own choice; forecast.h predicts that of the servers.
 */
#ifndef FAILOVER_RANKING_H
#define FAILOVER_RANKING_H

#include "model/model.h"

/* The purpose selects the order of the keys. */
enum ranking_purpose {
	RANK_FOR_SWITCHOVER, /* the master hands over all its data, so clients count most */
	RANK_FOR_RECOVERY,   /* the master is down or lost its data, so the data counts most */
};

enum ranking_key {
	RANK_READY,    /* is connected to the master */
	RANK_DATA,     /* has the better copy (copies.h) */
	RANK_HARM,     /* would not harm clients (successor.h) */
	RANK_PRIORITY, /* has the lower priority; 0 and no-failover come last */
	RANK_DRAWBACK,
	RANK_LAG,
	RANK_VERSION, /* the other server can load its data */
	RANK_DISTANCE,
	RANK_SAVING, /* runs no background save, for which the preflight would wait */
	RANK_TIE,    /* the lower address; under Sentinels, their own rule: the lower run id */
};

/* Returns the purpose that a promotion would have now. */
enum ranking_purpose ranking_purpose_of(const struct model *m, const struct group *g);
/*
 * Returns the better of two members; either may be NULL. The result does not depend on their
 * order, or on offsets that are still moving. A caller with its own filter folds over this.
 */
const struct node *ranking_better(const struct model *m, const struct group *g,
				  enum ranking_purpose purpose, const struct node *a,
				  const struct node *b);
/* Returns the first key in which the two differ. */
enum ranking_key ranking_reason(const struct model *m, const struct group *g,
				enum ranking_purpose purpose, const struct node *a,
				const struct node *b);
/* Returns the best running replica, or NULL. It may be empty or stale, if all of them are. */
const struct node *ranking_candidate(const struct model *m, const struct group *g,
				     enum ranking_purpose purpose);
/* True if its configuration keeps n from being promoted: priority 0, or no-failover. */
bool ranking_is_barred(const struct node *n);
/* True if no other running server of g ranks above n by its data. */
bool ranking_has_best_data(const struct model *m, const struct group *g, const struct node *n);
/* If replica n is disconnected, returns a replica with newer data, running or not; else NULL. */
const struct node *ranking_newer_copy(const struct model *m, const struct group *g,
				      const struct node *n);
/* Returns a replica that loses to `chosen` only by its distance from the master, or NULL. */
const struct node *ranking_farther(const struct model *m, const struct group *g,
				   const struct node *chosen);
/* Returns why `chosen` ranks above the next replica, such as "most data". */
const char *ranking_explain(const struct model *m, const struct group *g,
			    const struct node *chosen);

#endif
