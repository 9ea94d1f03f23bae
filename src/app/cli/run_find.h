/* Resolves a master's name or address from the command line to a replication group or shard. */
#ifndef CLI_RUN_FIND_H
#define CLI_RUN_FIND_H

#include "actions/action/action.h"
#include "base/buf.h"
#include "model/model.h"

struct run_found {
	/* The group that was found; on.node_id is the replica given by --to, or 0. */
	struct action_context on;
	/* Nothing is left to do: the replica given by --to is already master, or the named master
	 * is already a replica. */
	bool already;
};

/* Finds the replication group to switch over. `name` is the master's name at the Sentinels, or its
 * name or address. `to` names the replica to promote, or is NULL. On failure, returns false and
 * writes the reason and the valid choices to `message`. If out->already is set, `message` explains
 * why. */
bool run_find(const struct model *m, const char *name, const char *to, struct run_found *out,
	      struct buf *message);
/* True if `name` is the name of a master at the Sentinels, or the name or address of a member. */
bool run_find_knows(const struct model *m, const char *name);
/* Finds a replication group by its name at the Sentinels, or by the address of any member. On
 * failure, returns false and writes the reason to `message`. */
bool run_find_group(const struct model *m, const char *name, struct action_context *on,
		    struct buf *message);

#endif
