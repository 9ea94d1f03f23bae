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

#endif
