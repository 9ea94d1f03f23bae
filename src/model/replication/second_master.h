/* Two masters of one name: a former master that still says so of itself after another one was promoted
 * (SENTINEL FAILOVER demotes nobody), or a promoted one that the Sentinels did not hear of. What is
 * written there is lost when it is made a replica. */
#ifndef REPLICATION_SECOND_MASTER_H
#define REPLICATION_SECOND_MASTER_H

#include "model/model.h"

struct stray_master {
	uint32_t node_id;
	uint32_t master_id; /* whom the group follows */
	int64_t since_ms;   /* both say master since; monotonic; 0: nobody knows */
	int64_t bytes;      /* of writes there that the master has not, Sentinels' hellos included;
			     * FACT_UNKNOWN */
	bool refuses;       /* it has no replica and min-replicas-to-write: nothing is written there */
	bool is_far_ahead;  /* heartbeats and expiry cannot explain so many bytes */
	bool is_written;    /* clients were seen to write there since then */
	bool may_be_written; /* before the first poll: only a flood of hellos explains so many bytes */
};

/* Whom the last failover of a group left behind: until the Sentinels list it as a replica it is in no group. */
const struct node *group_left_behind(const struct model *m, const struct group *g);
/* True for a master that was started at the address of a replica after the Sentinels had dropped that one. No client is sent there. */
bool group_is_outsider(const struct model *m, const struct group *g, const struct node *n);
/* The first one of a group; false: there is none that answers. */
bool stray_master_of(const struct model *m, const struct group *g, struct stray_master *out);
/* Whether one of which that was said is no second master any more by somebody's word: that it only does
 * not answer, or that the other one does not, ends nothing. */
bool stray_is_over(const struct model *m, const struct group *g, uint32_t stray_id);
/* A failover of the group is promoting that node right now: it says master before any Sentinel names it. */
bool group_promotes(const struct model *m, const struct group *g, const struct node *n);
/* How far the replication stream of a node went on since it and another one parted. */
int64_t stray_bytes(const struct node *stray, const struct node *master);

/* What a Sentinel that answers has against making it follow the other one; the later ones are worse. */
enum stray_word {
	STRAY_AGREED,
	STRAY_UNHEARD,  /* names it still, by an older epoch: it takes over the newer one when it hears of it */
	STRAY_DISPUTED, /* names it by an epoch that is no older: nobody knows which of the two is right */
	STRAY_MOVING,   /* is replacing the other one */
};
/* *by: whose word that is; NULL: all agree. */
enum stray_word stray_word_of(const struct model *m, const struct group *g, const struct node *stray,
			      const struct node *master, const struct sentinel_view **by);

#endif
