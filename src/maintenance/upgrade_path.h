/*
 * Checks a deployment's upgrade or downgrade path: which version can replicate from which, which
 * versions must not meet in a cluster, and until when a rollback is possible. These are pure
 * functions of the model.
 */
#ifndef MAINTENANCE_UPGRADE_PATH_H
#define MAINTENANCE_UPGRADE_PATH_H

#include "model/version.h"

/* Ordered by decreasing severity. */
enum upgrade_finding_kind {
	/* errors: the step is refused */
	UPGRADE_CLUSTER_CLASH, /* Redis 8 and Valkey 8 or later would meet in one cluster */
	UPGRADE_CANNOT_SYNC,   /* the new version cannot load the data of its master */
	/* warnings */
	UPGRADE_STRANDS_REPLICA, /* a master gets a version whose data one of its replicas cannot load */
	UPGRADE_SKIPS_7_0,       /* a cluster from before 7.0 goes to 7.2 or later */
	UPGRADE_CANNOT_READ_FILES, /* the new version cannot load the server's own data files */
	UPGRADE_ENDS_ROLLBACK,     /* the step upgrades the last copy that a rollback needs */
	/* notes, only for the path as a whole */
	UPGRADE_SYNCS_ONE_WAY, /* the new version can replicate from the old one, but not vice versa */
	UPGRADE_SYNCS_BOTH_WAYS, /* each version can replicate from the other */
	UPGRADE_NO_RESHARDING,   /* slots can move only to the same or a newer version */
	UPGRADE_FINDING_KINDS
};

struct upgrade_finding {
	enum upgrade_finding_kind kind;
	uint32_t other_id;        /* the node that runs `other` */
	struct version to, other; /* the version to be started, and the version that it meets */
};

/* At most one finding of each kind, the worst first. */
struct upgrade_path {
	struct upgrade_finding items[UPGRADE_FINDING_KINDS];
	size_t count;
};

/*
 * Checks the whole path before its first step. Finds nothing without a wanted version (NULL, or
 * major 0).
 */
void upgrade_path_of(const struct model *m, uint32_t deployment_id, const struct version *wanted,
		     struct upgrade_path *out);
/*
 * Checks one restart of n in its current role, and finds only errors and warnings. Without a wanted
 * version n keeps its own, which may be unable to replicate from a newer master.
 */
void upgrade_step_of(const struct model *m, const struct node *n, const struct version *wanted,
		     struct upgrade_path *out);

/* Returns HEALTH_CRITICAL for an error, HEALTH_WARNING for a warning, and HEALTH_OK for a note. */
enum health upgrade_finding_health(enum upgrade_finding_kind kind);
/* Returns the name for JSON: "cannot-copy". */
const char *upgrade_finding_name(enum upgrade_finding_kind kind);
#define UPGRADE_TEXT_BYTES WITH_ADDRESSES(2, 240)
const char *upgrade_finding_text(const struct upgrade_finding *f,
				 char out[static UPGRADE_TEXT_BYTES]);

enum rollback_state {
	ROLLBACK_NOT_APPLICABLE, /* no other version is wanted, or the old one is unknown */
	ROLLBACK_ALWAYS,         /* the old version can replicate from the new one */
	ROLLBACK_OPEN,           /* every group has a member on the old version with all data */
	ROLLBACK_CLOSED,         /* some group has no such member */
};

struct rollback {
	enum rollback_state state;
	struct version to;
	uint32_t last_id; /* if open: a node that is its group's only such member; else 0 */
};

/*
 * Determines whether a rollback is possible. `from` is the version at the start of the plan, used
 * when no member runs it any more; it may be NULL.
 */
void rollback_of(const struct model *m, uint32_t deployment_id, const struct version *wanted,
		 const struct version *from, struct rollback *out);
/* Writes "to Redis 7.0.15 until db1:6379 is upgraded, not after that"; "" for ROLLBACK_NOT_APPLICABLE. */
const char *rollback_text(const struct model *m, const struct rollback *w,
			  char out[static UPGRADE_TEXT_BYTES]);

/*
 * True for Redis 8 or later with Valkey 8 or later: they use one field of the cluster bus for
 * different things.
 */
bool versions_clash(const struct version *a, const struct version *b);

#endif
