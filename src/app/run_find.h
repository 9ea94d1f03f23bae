/* Whom --switchover means: a name on the command line to a set or shard of what was found. */
#ifndef APP_RUN_FIND_H
#define APP_RUN_FIND_H

#include "action/action.h"
#include "base/buf.h"
#include "model/model.h"

struct run_found {
	struct action_context on; /* node_id: the replica of --to, 0 without */
	bool already;             /* nothing is to be done */
};

/* name: what Sentinels call the set, or the address of a master. to: of the replica to promote, or
 * NULL. False with the reason, and what there is instead, in words; if nothing is to be done they say why. */
bool run_find(const struct model *m, const char *name, const char *to, struct run_found *out,
	      struct buf *words);
/* Finds only the group, by its name or the address of any member. */
bool run_find_group(const struct model *m, const char *name, struct action_context *on,
		    struct buf *words);

#endif
