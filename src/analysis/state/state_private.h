/* Shared by the files that implement group_state.h. */
#ifndef STATE_STATE_PRIVATE_H
#define STATE_STATE_PRIVATE_H

#include "analysis/state/group_state.h"

/* Returns the latest promotion of g (NULL: of any group) whose server is still master; or NULL. */
const struct failover_record *promotion_in_effect(const struct model *m, uint32_t deployment_id,
						  const struct group *g);
/* Adds the master of g to the counts in s, unless it is a cluster node without slots. */
void count_master(const struct model *m, const struct deployment *d, const struct group *g,
		  struct deployment_state *s);

#endif
