/* Internal interface of the files that decide whether nodes may stop. */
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
/* Checks which copies of a group's data remain when some of its servers stop. */
void stop_check_copies(struct stop_ctx *s, const struct deployment *d, const struct group *g);
/* Checks the restart of one server: its version, data and settings. */
void stop_check_server(struct stop_ctx *s, const struct node *n);
/* Checks whether enough Sentinels would remain for a failover of the group. */
void stop_check_sentinels(struct stop_ctx *s, const struct group *g);
/* Checks whether enough masters would remain for a failover in the cluster. For a planned stop,
 * also checks for running failovers and slot migrations. */
void stop_check_cluster(struct stop_ctx *s, const struct deployment *d, const struct node *first);

#endif
