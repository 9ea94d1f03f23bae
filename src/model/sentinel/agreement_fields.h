/* Lists the values that redoubt compares between the Sentinels of one master. */
#ifndef SENTINEL_AGREEMENT_FIELDS_H
#define SENTINEL_AGREEMENT_FIELDS_H

#include <stdbool.h>

/*
 * Lists the values that are compared between Sentinels. Each row is X(id, name, title, binding,
 * grave, help):
 * - name: the field's name in JSON.
 * - binding: true if a difference between two Sentinels counts as a disagreement. Other fields may
 *   differ for a while in a healthy deployment, so their differences are only highlighted.
 * - grave: true if a difference does harm now, as a different master does. A different quorum or
 *   timeout matters only at the next failover.
 */
#define AGREEMENT_FIELDS(X)                                                                        \
	X(AGREE_MASTER, "master", "master", true, true, "address of the master")                   \
	X(AGREE_EPOCH, "config_epoch", "epoch", true, true,                                        \
	  "configuration epoch: the higher one wins")                                              \
	X(AGREE_STATE, "flags", "flags", false, false, "s_down, o_down, a failover that it leads") \
	X(AGREE_QUORUM, "quorum", "quorum", true, false,                                           \
	  "Sentinels that must report the master down")                                            \
	X(AGREE_SENTINELS, "known_sentinels", "Sentinels", false, false,                           \
	  "known, itself included; dead ones count for the majority")                              \
	X(AGREE_REPLICAS, "known_replicas", "replicas", false, false, "known")                     \
	X(AGREE_DOWN_AFTER, "down_after_ms", "down-after", true, false,                            \
	  "how long the master must be silent until it reports it down")                           \
	X(AGREE_FAILOVER_TIMEOUT, "failover_timeout_ms", "failover-timeout", true, false,          \
	  "limit of each phase; after a failed failover it waits twice as long")                   \
	X(AGREE_PARALLEL_SYNCS, "parallel_syncs", "parallel-syncs", true, false,                   \
	  "replicas that switch to a new master in parallel")                                      \
	X(AGREE_VOTE, "voted_leader", "vote", false, false, "its last vote, and the epoch of it")  \
	X(AGREE_TILT, "tilt", "TILT", false, false, "in TILT mode: does not act")                  \
	X(AGREE_VERSION, "version", "version", false, false, "of the server")

enum agreement_field {
#define X(id, name, title, binding, grave, help) id,
	AGREEMENT_FIELDS(X)
#undef X
	    AGREE_COUNT
};

#endif
