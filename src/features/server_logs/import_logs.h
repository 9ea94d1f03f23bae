/* Copies the events and failovers from before redoubt started out of a model made from server logs
 * (apply_logs.h). */
#ifndef SERVER_LOGS_IMPORT_LOGS_H
#define SERVER_LOGS_IMPORT_LOGS_H

#include "model/model.h"

struct log_import {
	bool is_related; /* the logs name a member of the deployment */
	bool is_aligned; /* an event that both models have confirms the times */
	size_t events;   /* new ones */
	size_t dropped;  /* older events beyond the limit */
};

/* has_zone: the times of `logged` do not depend on an assumed time zone. */
struct log_import import_logs(struct model *m, uint32_t deployment_id, const struct model *logged,
			      bool has_zone);

#endif
