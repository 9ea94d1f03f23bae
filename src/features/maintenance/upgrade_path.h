/* Checks a deployment's upgrade or downgrade path: which version can replicate from which, which
 * versions must not share a cluster, and until when a rollback is possible. These are pure
 * functions of the model. */
#ifndef MAINTENANCE_UPGRADE_PATH_H
#define MAINTENANCE_UPGRADE_PATH_H

#include "model/version.h"

/* Ordered by decreasing severity. */
enum upgrade_finding_kind {
	/* Errors, for which the restart is refused: */
	UPGRADE_CLUSTER_CLASH, /* Redis 8+ and Valkey 8+ would share a cluster */
	UPGRADE_CANNOT_SYNC,   /* the new version cannot load the data of its master */
	/* Warnings: */
	UPGRADE_PROTECTS_BUS,      /* the new version does not start with a bus without TLS */
	UPGRADE_VERIFIES_NAMES,    /* an upgraded Sentinel would reject a server's certificate */
	UPGRADE_STRANDS_REPLICA,   /* a replica could not load the upgraded master's data */
	UPGRADE_SKIPS_7_0,         /* a cluster from before 7.0 goes to 7.2 or later */
	UPGRADE_CANNOT_READ_FILES, /* the new version cannot load the server's own data files */
	UPGRADE_FORMAT_UNKNOWN,    /* it goes back from a release whose RDB format is unknown */
	/* The restart upgrades a group's last copy on the old version, which ends rollback. */
	UPGRADE_ENDS_ROLLBACK,
	/* Notes, which only upgrade_path_of reports: */
	/* The new version can replicate from the old one, but not vice versa. */
	UPGRADE_SYNCS_ONE_WAY,
	UPGRADE_MAY_SYNC_ONE_WAY, /* the same, unless the new, unknown RDB format is the old one */
	UPGRADE_SYNCS_BOTH_WAYS,  /* each version can replicate from the other */
	UPGRADE_NO_RESHARDING,    /* slots can move only to the same or a newer version */
	UPGRADE_FINDING_KINDS
};

struct upgrade_finding {
	enum upgrade_finding_kind kind;
	uint32_t other_id; /* id of the node that runs the version `other` */
	/* `to` is the target version. `other` is the version now running on node other_id, which
	 * `to` was compared with. */
	struct version to, other;
};

/* The findings on an upgrade or downgrade: at most one of each kind, the worst first. */
struct upgrade_path {
	struct upgrade_finding items[UPGRADE_FINDING_KINDS];
	size_t count;
};

/* Checks the upgrade or downgrade of a whole deployment to the version `wanted`, before the first
 * restart. Finds nothing if `wanted` is NULL or its major number is 0. */
void upgrade_path_of(const struct model *m, uint32_t deployment_id, const struct version *wanted,
		     struct upgrade_path *out);
/* Checks the restart of n with the version `wanted`, in n's current role. Reports only errors and
 * warnings. Without `wanted`, n keeps its version; even that version may be unable to replicate
 * from a newer master. */
void upgrade_step_of(const struct model *m, const struct node *n, const struct version *wanted,
		     struct upgrade_path *out);

/* Returns HEALTH_CRITICAL for an error, HEALTH_WARNING for a warning, and HEALTH_OK for a note. */
enum health upgrade_finding_health(enum upgrade_finding_kind kind);
#define UPGRADE_TEXT_BYTES WITH_ADDRESSES(2, 240)
const char *upgrade_finding_text(const struct upgrade_finding *f,
				 char out[static UPGRADE_TEXT_BYTES]);

enum rollback_state {
	ROLLBACK_NOT_APPLICABLE, /* no other version is wanted, or the old one is unknown */
	/* Rollback stays possible: the old version can replicate from the new one. */
	ROLLBACK_ALWAYS,
	/* Rollback is still possible: every group has an in-sync member on the old version. */
	ROLLBACK_OPEN,
	/* Rollback is impossible: some group has no in-sync member on the old version. */
	ROLLBACK_CLOSED,
	ROLLBACK_UNKNOWN, /* redoubt does not know the new version's RDB format */
};

struct rollback {
	enum rollback_state state;
	struct version to;
	/* For ROLLBACK_OPEN, a node that is its group's last in-sync member on the old version; 0:
	 * none. */
	uint32_t last_id;
};

/*
 * Determines whether a rollback is possible. `from` is the version at the start of the plan, used
 * when no member runs it any more; it may be NULL.
 */
void rollback_of(const struct model *m, uint32_t deployment_id, const struct version *wanted,
		 const struct version *from, struct rollback *out);
/* Describes whether a rollback is possible: "to Redis 7.0.15 until db1:6379 is upgraded, not after
 * that". Writes "" for ROLLBACK_NOT_APPLICABLE. */
const char *rollback_text(const struct model *m, const struct rollback *w,
			  char out[static UPGRADE_TEXT_BYTES]);

#endif
