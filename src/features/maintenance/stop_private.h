/* Adds reasons to the verdict on a stop. */
#ifndef MAINTENANCE_STOP_PRIVATE_H
#define MAINTENANCE_STOP_PRIVATE_H

#include "analysis/host/host.h"
#include "features/maintenance/stop_check.h"

struct stop_ctx {
	const struct model *m;
	/* The nodes to be stopped; only the ids are set, not the host names. */
	struct host nodes;
	const struct version *version;
	bool is_crash; /* the nodes crash instead of being stopped (stop_check_crash) */
	int64_t now_ms;
	struct stop_verdict *v;
};

/* Adds a reason against the stop, with its text. */
__attribute__((format(printf, 3, 4))) void
stop_add_reason(struct stop_ctx *s, struct stop_reason reason, const char *format, ...);

#endif
