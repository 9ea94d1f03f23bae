/* Lists the hosts of a deployment (analysis/host/host.h). Stale entries have no host. */
#ifndef REACH_HOSTS_H
#define REACH_HOSTS_H

#include "model/model.h"

#define REACH_NO_HOST SIZE_MAX

struct reach_host {
	const struct node *first; /* names the host */
	const char *zone;         /* NULL: none */
	size_t server_count;
	bool has_one_address;
};

/* Borrows from the model until its next change. */
struct reach_hosts {
	const struct deployment *d;
	struct reach_host *items; /* sorted by zone and name */
	size_t count;
	size_t *of_member; /* an index into items for each of d->member_ids */
};

void reach_hosts_of(const struct model *m, const struct deployment *d, struct reach_hosts *out);
void reach_hosts_free(struct reach_hosts *hosts);
/* Returns the index of n's host, or REACH_NO_HOST. */
size_t reach_host_index(const struct reach_hosts *hosts, const struct node *n);
bool reach_same_zone(const struct reach_host *a, const struct reach_host *b);

#endif
