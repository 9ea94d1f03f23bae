/* What an operator can do for a shard of a cluster: which form of CLUSTER FAILOVER can work now, and
 * which replica should take over. */
#ifndef FORECAST_BY_HAND_H
#define FORECAST_BY_HAND_H

#include "forecast/forecast.h"

/* Each asks fewer than the one before, and may lose more. */
enum cluster_form {
	CLUSTER_SAFE,     /* the master pauses writes and hands over; a majority votes */
	CLUSTER_FORCE,    /* without the master; a majority votes */
	CLUSTER_TAKEOVER, /* nobody is asked */
};
const char *cluster_form_name(enum cluster_form form); /* safe FORCE TAKEOVER */

/* Masters with slots, and those that a replica's request for votes can reach. */
struct cluster_votes {
	size_t voting, up, needed;
};
/* replica may be NULL: as far as redoubt can tell. */
void cluster_votes_of(const struct model *m, const struct deployment *d, const struct node *replica,
		      struct cluster_votes *out);
/* The first one that can work with this replica. */
enum cluster_form cluster_form_for(const struct model *m, const struct group *g,
				   const struct node *replica);

/* Of a forecast's replicas the one to promote by hand: one that has data, one that is linked, one with
 * which clients are no worse off, one that has more. NULL: none can be. */
const struct node *by_hand_choice(const struct model *m, const struct group *g,
				  const struct forecast *f);
/* Keys that the master had when it last told; FACT_UNKNOWN. */
int64_t by_hand_master_keys(const struct model *m, const struct group *g);
/* It has no keys, while its master had some or another replica has. */
bool by_hand_is_empty(const struct model *m, const struct group *g, const struct node *replica);

/* Shards that have lost their master and have a replica that answers, but for one (NULL: all); the first
 * of them is in *first. */
size_t by_hand_waiting(const struct model *m, const struct deployment *d, const struct group *but,
		       const struct group **first);
/* Returns the shard to help first: one that the cluster leaves without a master, else the first that waits. NULL: none. */
const struct group *by_hand_first(const struct model *m, const struct deployment *d,
				  int64_t now_ms);
/* For the whole cluster, while it is down: "Start them, or TAKEOVER (f)". "" when the cluster helps itself
 * or nobody can. */
void by_hand_advice(const struct model *m, const struct deployment *d, int64_t now_ms, char *out,
		    size_t size);

#endif
