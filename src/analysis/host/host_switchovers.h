/* Internal interface of the files that evaluate a host. */
#ifndef HOST_HOST_SWITCHOVERS_H
#define HOST_HOST_SWITCHOVERS_H

#include "analysis/failover/forecast.h"
#include "analysis/host/host.h"

/* Adds n's own host names and addresses to out, without looking at other nodes. */
void host_names_of(const struct node *n, struct host *out);
/* True if n is the group's master and clients need it. False for a cluster master without slots. */
bool node_is_serving_master(const struct model *m, const struct group *g, const struct node *n);
/* Returns the best replica to promote that does not run on host h. If there is none, returns NULL
 * with the reason in `why`. Sets *worse if the reason is that a promotion would harm clients: they
 * would lose keys or could not write. `worse` may be NULL. */
const struct node *host_replica_elsewhere(const struct model *m, const struct host *h,
					  const struct group *g, enum forecast_case which,
					  int64_t now_ms, bool *worse, char *why, size_t size);

#endif
