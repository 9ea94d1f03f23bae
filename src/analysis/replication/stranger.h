/*
 * Decides what became of the data of a standalone master that was made the replica of a foreign
 * server. The health checks and the loss verdict both read this.
 *
 * A master that is down is foreign if it is no target, and only one standalone replica names it,
 * which was a master, has never synced, and has lost no replica of its own. The master of a
 * restarted replica may still have the best data. A running foreign master from before redoubt's
 * start is detectable for about an hour, if it is empty and the former master (Redis 7.0, no AOF)
 * has about 100 unsaved writes.
 */
#ifndef REPLICATION_STRANGER_H
#define REPLICATION_STRANGER_H

#include "model/model.h"

enum stranger_effect {
	STRANGER_NONE,       /* the server has no foreign master */
	STRANGER_UNREACHED,  /* it has not synced, so its keys are intact */
	STRANGER_UNCOMPARED, /* it copies data that may or may not contain its keys */
	STRANGER_ERASED,     /* the resync has left it with fewer keys */
};

enum stranger_effect stranger_effect_on(const struct model *m, const struct node *n,
					int64_t now_ms);
/*
 * Returns the former master that was made a replica of the current, empty master before redoubt
 * started; or NULL. The former master must have accepted writes.
 */
const struct node *stranger_emptied_before(const struct model *m, const struct group *g);

#endif
