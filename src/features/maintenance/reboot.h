/* Judges a host before and after its reboot. */
#ifndef MAINTENANCE_REBOOT_H
#define MAINTENANCE_REBOOT_H

#include "analysis/host/host.h"
#include "features/maintenance/stop_check.h"

/* Whether the host can be rebooted now, according to stop_check_host. */
struct host_verdict {
	struct host_counts counts;
	struct stop_verdict stop;
	/* "yes", "yes, with less safety until it is back", "NO: 2 masters run here" */
	char answer[80];
};
void host_check_reboot(const struct model *m, const struct host *h, int64_t now_ms,
		       struct host_verdict *out);

/* Returns the number of the host's nodes that are ready after a restart (rejoin.h). Describes the
 * first node that is not ready in the buffer `wait_text`. */
size_t host_count_ready_nodes(const struct model *m, const struct host *h, char *wait_text,
			      size_t size);

#endif
