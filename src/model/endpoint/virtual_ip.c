#include "model/endpoint/virtual_ip.h"

#include <string.h>

#include "base/loopback.h"
#include "model/route.h"
#include "model/store.h"

bool virtual_ip_is_possible(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct endpoint *dial = node_dial(n);

	if (!n->is_target || !d || d->kind != KIND_REPLICATION || !node_says_master(n) ||
	    endpoint_is_loopback(dial) || endpoint_is_unix(dial))
		return false;
	/* The result may replace the connection, which a switchover needs. */
	if (n->repointed_ms != 0)
		return false;
	FOR_EACH_MEMBER(replica, m, model_group(m, n->group_id))
		if (replica->upstream_id == n->id && replica->info_at_ms != 0 &&
		    replica->info.master_link_up == 1 &&
		    !node_is_dialled_at(n, &replica->info.master))
			return true;
	return false;
}

static bool resolves_to(const struct node *n, const char *host)
{
	for (const char *at = n->host_addrs; *at != '\0'; at += *at == ' ') {
		size_t len = strcspn(at, " ");

		if (len == strlen(host) && memcmp(at, host, len) == 0)
			return true;
		at += len;
	}
	return false;
}

bool node_is_dialled_at(const struct node *n, const struct endpoint *addr)
{
	const struct endpoint *dial = node_dial(n);

	return endpoint_equal(dial, addr) ||
	       (dial->port == addr->port && !endpoint_is_numeric(dial) &&
		resolves_to(n, addr->host));
}

void virtual_ip_apply(struct model *m, struct node *n)
{
	struct deployment *d = deployment_get(m, n->deployment_id);

	if (!d)
		return;
	d->virtual_ip = *node_dial(n);
	m->changed |= TOPIC_HEALTH;
	/* The address leaves a master that is about to be demoted, which would look like its failure. */
	route_use_announced(m, n);
}

const struct endpoint *group_virtual_ip(const struct model *m, const struct group *g)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	const struct node *n;

	if (!d || !endpoint_is_set(&d->virtual_ip))
		return NULL;
	n = model_find_node(m, d->id, &d->virtual_ip);
	return d->group_count == 1 || (n && n->group_id == g->id) ? &d->virtual_ip : NULL;
}
