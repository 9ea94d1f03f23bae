/* Lists the values that redoubt compares between the Sentinels of one master. */
#ifndef SENTINEL_AGREEMENT_FIELDS_H
#define SENTINEL_AGREEMENT_FIELDS_H

#include <stdbool.h>

/*
 * Lists the values that are compared between Sentinels. Each row is X(id, name, title, binding,
 * grave):
 * - name: the field's name in JSON.
 * - binding: true if a difference between two Sentinels counts as a disagreement. Other fields may
 *   differ for a while in a healthy deployment, so their differences are only highlighted.
 * - grave: true if a difference does harm now, as a different master does. A different quorum or
 *   timeout matters only at the next failover.
 */
#define AGREEMENT_FIELDS(X)                                                                        \
	X(AGREE_MASTER, "master", "master", true, true)                                            \
	X(AGREE_EPOCH, "config_epoch", "epoch", true, true)                                        \
	X(AGREE_STATE, "flags", "flags", false, false)                                             \
	X(AGREE_QUORUM, "quorum", "quorum", true, false)                                           \
	X(AGREE_SENTINELS, "known_sentinels", "Sentinels", false, false)                           \
	X(AGREE_REPLICAS, "known_replicas", "replicas", false, false)                              \
	X(AGREE_DOWN_AFTER, "down_after_ms", "down-after", true, false)                            \
	X(AGREE_FAILOVER_TIMEOUT, "failover_timeout_ms", "failover-timeout", true, false)          \
	X(AGREE_PARALLEL_SYNCS, "parallel_syncs", "parallel-syncs", true, false)                   \
	X(AGREE_VOTE, "voted_leader", "vote", false, false)                                        \
	X(AGREE_TILT, "tilt", "TILT", false, false)                                                \
	X(AGREE_VERSION, "version", "version", false, false)

enum agreement_field {
#define X(id, name, title, binding, grave) id,
	AGREEMENT_FIELDS(X)
#undef X
	    AGREE_COUNT
};

#endif
