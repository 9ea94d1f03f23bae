/*
 * Lists a deployment's fault domains: its hosts, and the zones that the operator named.
 * stop_check_crash determines the effect of losing each one.
 */
#ifndef MAINTENANCE_FAULT_DOMAINS_H
#define MAINTENANCE_FAULT_DOMAINS_H

#include "analysis/host/fault_domain.h"

/*
 * Lists the zones in the operator's order, then the hosts, the worst first. Returns their number.
 * *out is NULL if there are none; release it with domains_free.
 */
size_t fault_domains_of(const struct model *m, const struct deployment *d, int64_t now_ms,
			struct fault_domain **out);

#endif
