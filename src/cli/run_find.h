/* Resolves a master's name or address from the command line to a replication group or shard. */
#ifndef CLI_RUN_FIND_H
#define CLI_RUN_FIND_H

#include "action/action.h"
#include "base/buf.h"
#include "model/model.h"

struct run_found {
	struct action_context on; /* node_id is the replica of --to, or 0 */
	bool already;             /* the requested state already holds */
};

/* `name` is the master's name at the Sentinels, or its address. `to` is the address of the replica
 * to promote, or NULL. On failure, returns false and writes the reason and the valid choices to
 * `words`. If out->already is set, `words` explains why. */
bool run_find(const struct model *m, const char *name, const char *to, struct run_found *out,
	      struct buf *words);
/* Finds only the group, by its name or the address of any member. */
bool run_find_group(const struct model *m, const char *name, struct action_context *on,
		    struct buf *words);

#endif
