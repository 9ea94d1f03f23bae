/* Between the files that judge a machine. */
#ifndef READINESS_HOST_PRIVATE_H
#define READINESS_HOST_PRIVATE_H

#include "forecast/forecast.h"
#include "readiness/host.h"

/* Only what it is announced by: no other node is looked at. */
void host_names_of(const struct node *n, struct host *out);
/* The node is the group's master, and clients need it: one without slots is none. */
bool host_leads(const struct model *m, const struct group *g, const struct node *n);
/* The first that can take over on another machine; NULL: none can, and why says why. worse: one could, but clients would be
 * worse off with it, and why is about that one; it may be NULL. */
const struct node *host_replica_elsewhere(const struct model *m, const struct host *h,
					  const struct group *g, enum forecast_case which,
					  int64_t now_ms, bool *worse, char *why, size_t size);

#endif
