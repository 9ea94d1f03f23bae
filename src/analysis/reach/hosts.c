#include "analysis/reach/hosts.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/health/health_checks.h"
#include "analysis/host/host.h"
#include "analysis/host/zone.h"
#include "analysis/replication/obsolete.h"
#include "base/mem.h"
#include "base/port.h"
#include "model/inventory/node_labels.h"
#include "model/store.h"

static bool is_real(const struct model *m, const struct node *n)
{
	return endpoint_is_set(&n->addr) && n->leads_to == 0 &&
	       (node_is_connected(n) ||
		(!node_was_replaced(n) && obsolete_of(m, n) == OBSOLETE_NO &&
		 !node_is_internal(m, n)));
}

static void add_server(const struct model *m, struct reach_host *h, const struct node *n)
{
	h->server_count++;
	h->has_one_address &= strcmp(h->first->addr.host, n->addr.host) == 0;
	if (!h->zone)
		h->zone = zone_of(m, n);
}

static int compare_zones(const struct reach_host *a, const struct reach_host *b)
{
	return a->zone && b->zone ? strverscmp(a->zone, b->zone) : !a->zone - !b->zone;
}

bool reach_same_zone(const struct reach_host *a, const struct reach_host *b)
{
	return compare_zones(a, b) == 0;
}

static int by_zone_and_name(const void *a, const void *b)
{
	const struct reach_host *x = a, *y = b;
	int order = compare_zones(x, y);

	return order != 0 ? order : strverscmp(node_host(x->first), node_host(y->first));
}

static void sort_hosts(struct reach_hosts *hosts)
{
	size_t *moved_to = mem_alloc((hosts->count + 1) * sizeof(*moved_to));

	qsort(hosts->items, hosts->count, sizeof(*hosts->items), by_zone_and_name);
	for (size_t i = 0; i < hosts->count; i++)
		moved_to[hosts->of_member[deployment_member_place(hosts->d,
								  hosts->items[i].first->id)]] = i;
	for (size_t i = 0; i < hosts->d->member_count; i++)
		if (hosts->of_member[i] != REACH_NO_HOST)
			hosts->of_member[i] = moved_to[hosts->of_member[i]];
	free(moved_to);
}

void reach_hosts_of(const struct model *m, const struct deployment *d, struct reach_hosts *out)
{
	size_t room = d->member_count + 1;
	const struct node **nodes = mem_alloc(room * sizeof(const struct node *));

	*out = (struct reach_hosts){.d = d,
				    .items = mem_alloc(room * sizeof(*out->items)),
				    .of_member = mem_alloc(room * sizeof(*out->of_member))};
	for (size_t i = 0; i < d->member_count; i++)
		nodes[i] = is_real(m, member_at(m, d, i)) ? member_at(m, d, i) : NULL;
	/* The network can separate nodes that announce the same hostname to clients. */
	size_t *named_by = host_partition(nodes, d->member_count, true);

	for (size_t i = 0; i < d->member_count; i++)
		if (nodes[i] && named_by[i] == i) {
			out->of_member[i] = out->count;
			out->items[out->count++] =
			    (struct reach_host){.first = nodes[i], .has_one_address = true};
		}
	for (size_t i = 0; i < d->member_count; i++) {
		out->of_member[i] = nodes[i] ? out->of_member[named_by[i]] : REACH_NO_HOST;
		if (nodes[i])
			add_server(m, &out->items[out->of_member[i]], nodes[i]);
	}
	free(named_by);
	free(nodes);
	sort_hosts(out);
}

void reach_hosts_free(struct reach_hosts *hosts)
{
	free(hosts->items);
	free(hosts->of_member);
}

size_t reach_host_index(const struct reach_hosts *hosts, const struct node *n)
{
	size_t at = deployment_member_place(hosts->d, n->id);

	return at < hosts->d->member_count && hosts->d->member_ids[at] == n->id
		   ? hosts->of_member[at]
		   : REACH_NO_HOST;
}
