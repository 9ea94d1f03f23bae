/* Targets that have left their deployment. They are no nodes, but the poller still tries them. */
#ifndef MODEL_RETIRED_TARGETS_H
#define MODEL_RETIRED_TARGETS_H

#include "model/model.h"

struct retired_target {
	struct endpoint addr; /* as the operator wrote it */
	uint32_t node_id;     /* the node that it was */
	uint32_t deployment_id;
	bool is_sentinel;
};

const struct retired_target *retired_target_next(const struct model *m, size_t *cursor);
#define FOR_EACH_RETIRED_TARGET(t, m) FOR_EACH_OF(retired_target, t, retired_target_next, m)
/* Returns the target that was this node, or NULL. */
const struct retired_target *retired_target_of(const struct model *m, uint32_t node_id);

/* Call before n is removed. */
void retired_target_add(struct model *m, const struct node *n);
void retired_target_drop(struct model *m, uint32_t node_id);
/* Makes each new node at such an address the target again. */
void retired_targets_restore(struct model *m);
void retired_targets_redirect(struct model *m, uint32_t from_deployment, uint32_t to_deployment);

#endif
