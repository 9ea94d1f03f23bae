/* Internal interface of the files that decide whether nodes may stop. */
#ifndef MAINTENANCE_STOP_PRIVATE_H
#define MAINTENANCE_STOP_PRIVATE_H

#include "maintenance/host.h"
#include "maintenance/stop_check.h"

struct stop_ctx {
	const struct model *m;
	struct host nodes; /* the stopping nodes; has no name */
	const struct version *version;
	bool is_crash; /* set by stop_check_crash */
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
/* Check whether enough voters remain to elect a master. */
void stop_check_sentinels(struct stop_ctx *s, const struct group *g);
void stop_check_cluster(struct stop_ctx *s, const struct deployment *d, const struct node *first);

#endif
