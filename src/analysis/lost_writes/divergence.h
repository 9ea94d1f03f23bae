/* Finds the offset at which the replication histories of an old and a new master diverged. The
 * writes that the old master accepted after that offset will be discarded by its next resync. */
#ifndef LOST_WRITES_DIVERGENCE_H
#define LOST_WRITES_DIVERGENCE_H

#include "model/model.h"

struct divergence {
	uint32_t deployment_id, group_id; /* the new master's deployment and group */
	uint32_t old_id, new_id;          /* node ids of the old and the new master */
	char replid[ID_BYTES];            /* replication id of the old master */
	char new_replid[ID_BYTES];        /* replication id of the new master */
	/* The replication id that both masters had before `offset`; set while is_tentative. */
	char shared_replid[ID_BYTES];
	/* Replication offset of the first byte that only the old master has. */
	int64_t offset;
	/* The "old" master is a replica that was promoted manually while the Sentinels' master was
	 * down. Its writes are lost only if the Sentinels end up with a different master: see
	 * divergence_settle. */
	bool is_tentative;
	/* Both cluster masters were seen to claim the same slots. */
	bool is_proven;
};

/* Returns an identifier of the divergence that is the same in every redoubt process, and never
 * 0. */
int64_t divergence_id(const struct divergence *p);

/* Calls `found` for each replaced master that still reports itself as master, hangs or is
 * unreachable. A standalone replica that was promoted only to get a copy does not count as a
 * replacement. `found` must not change the model. */
void divergence_find(const struct model *m, void (*found)(const struct divergence *p, void *owner),
		     void *owner);
/* Finds where a replaced master's replication stream diverged from the new master's. This is for an
 * old master that has crashed, or is no longer a master with the replication id `replid`. Returns
 * false if there is no such divergence. */
bool divergence_of_gone_master(const struct model *m, uint32_t old_id, const char *replid,
			       struct divergence *out);
/* Completes a tentative divergence once the group has a master again. Returns false if that master
 * has the writes, so that none are lost. */
bool divergence_settle(const struct model *m, struct divergence *p);
/* True if the old master was not replaced after all: the promotion was undone after `since_ms`, or
 * the promoted cluster node merely left the shard. */
bool divergence_is_false(const struct model *m, struct divergence *p, int64_t since_ms);
/* True if the cluster node `successor` became a master without replacing `old`. */
bool divergence_has_left_shard(const struct node *successor, const struct node *old);
/* True if the server hangs or is unreachable, and was last seen as a master with the replication id
 * `replid`. Its process may still run. */
bool divergence_master_is_unreachable(const struct node *old, const char *replid);
/* Returns the last replication offset that the old master has reported. */
int64_t divergence_last_offset(const struct node *old);

#endif
