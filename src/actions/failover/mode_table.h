/* The modes of :failover: one entry for each mode and kind of deployment. `failover.mode` points
 * to its entry, and is NULL if the action is no failover, or was blocked before a mode was chosen.
 * failover_modes.c chooses the entry. */
#ifndef FAILOVER_MODE_TABLE_H
#define FAILOVER_MODE_TABLE_H

#include "actions/action/action.h"

enum failover_mode_flag {
	MODE_SKIPS_SYNC = 1 << 0,       /* promotes without waiting for the master's last writes */
	MODE_NEEDS_MASTER = 1 << 1,     /* redoubt waits for replies from the old master */
	MODE_IS_DIRECT = 1 << 2,        /* runs switchover/direct_switchover.h */
	MODE_DEMOTES_LATER = 1 << 3,    /* only redoubt demotes the old master, when it answers */
	MODE_SENTINEL_CHOOSES = 1 << 4, /* redoubt cannot steer the choice of the replica */
	MODE_HANDS_OVER = 1 << 5,       /* the old master runs the FAILOVER command */
};

struct failover_mode {
	enum failover_mode_id id;
	const char *name;
	const char *key, *distant_key; /* hints for Tab, if it needs one press or several */
	unsigned kinds;                /* one bit for each enum deployment_kind */
	unsigned flags;
	/* Replaces this entry if the user lacks one of its permissions; or NULL. */
	const struct failover_mode *fallback;
	/* Plans the commands. Returns false, and blocks the action, if they cannot work. */
	bool (*prepare)(struct action *a, const struct model *m, const struct group *g,
			int64_t now_ms);
	/* These two implement `ask` and `follow` of struct action_kind. */
	bool (*check_permission)(const struct action *a, const struct model *m, size_t checks_sent,
				 struct action_command *out);
	void (*follow)(struct action *a, const struct model *m, int64_t now_ms);
};

extern const struct failover_mode mode_sentinel_graceful, mode_sentinel_coordinated,
    mode_sentinel_immediate, mode_standalone_graceful, mode_standalone_handover,
    mode_standalone_bare, mode_standalone_no_pause, mode_standalone_immediate, mode_direct,
    mode_direct_force, mode_direct_takeover, mode_cluster_graceful, mode_cluster_force,
    mode_cluster_takeover, mode_cluster_overrule;

/* Returns the main entry of that mode, or NULL if this kind of deployment has no such mode. */
const struct failover_mode *failover_mode_find(enum deployment_kind kind, enum failover_mode_id id);
/* These two accept NULL, and then return false. */
bool failover_mode_fits(const struct failover_mode *mode, enum deployment_kind kind);
bool failover_mode_has(const struct failover_mode *mode, enum failover_mode_flag flag);

#endif
