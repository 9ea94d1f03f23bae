/* Internal interface of the files that decide whether nodes may stop. */
#ifndef MAINTENANCE_STOP_PRIVATE_H
#define MAINTENANCE_STOP_PRIVATE_H

#include "maintenance/host.h"
#include "maintenance/stop_check.h"

struct stopping {
	const struct model *m;
	struct host nodes; /* the stopping nodes; has no name */
	const struct version *version;
	bool is_crash; /* set by stop_judge_crash */
	int64_t now_ms;
	struct stop_verdict *v;
};

/* Adds a reason against the stop, with its text. */
__attribute__((format(printf, 3, 4))) void
stop_against(struct stopping *s, struct stop_reason reason, const char *format, ...);
/* Checks which copies of a group's data remain when some of its servers stop. */
void stop_judge_copies(struct stopping *s, const struct deployment *d, const struct group *g);
/* Checks the restart of one server: its version, data and settings. */
void stop_judge_server(struct stopping *s, const struct node *n);
/* Check whether enough voters remain to elect a master. */
void stop_judge_sentinels(struct stopping *s, const struct group *g);
void stop_judge_cluster(struct stopping *s, const struct deployment *d, const struct node *first);

#endif
