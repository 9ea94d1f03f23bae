#include "features/maintenance/gate_nodes.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/host_names.h"
#include "model/inventory/node_labels.h"
#include "analysis/host/host.h"
#include "model/short_names.h"

static bool was_seen(const struct gate_nodes *nodes, uint32_t id)
{
	for (size_t i = 0; i < nodes->seen_count; i++)
		if (nodes->seen[i].id == id)
			return true;
	return false;
}

static void add(struct gate_nodes *nodes, const struct node *n)
{
	for (size_t i = 0; i < nodes->count; i++)
		if (nodes->ids[i] == n->id)
			return;
	*MEM_APPEND(nodes->ids, nodes->count, nodes->cap) = n->id;
	if (was_seen(nodes, n->id))
		return;
	*MEM_APPEND(nodes->seen, nodes->seen_count, nodes->seen_cap) =
	    (struct gate_seen){n->id, n->addr};
}

static bool add_address(const struct model *m, const struct endpoint *addr,
			struct gate_nodes *nodes)
{
	bool found = false;

	FOR_EACH_DEPLOYMENT(d, m) {
		const struct node *n = model_find_node(m, d->id, addr);

		if (n)
			add(nodes, n);
		found |= n != NULL;
	}
	return found;
}

/* Adds the host's nodes with this port, or all its nodes if port is 0. */
static bool add_host(const struct model *m, const char *name, uint16_t port,
		     struct gate_nodes *nodes)
{
	struct host h;
	bool found = false;

	host_by_name(m, name, &h);
	for (size_t i = 0; i < h.count; i++) {
		const struct node *n = model_node(m, h.ids[i]);

		if (port != 0 && n->addr.port != port)
			continue;
		add(nodes, n);
		found = true;
	}
	host_free(&h);
	return found;
}

static bool add_named_nodes(const struct model *m, const char *name, struct gate_nodes *nodes)
{
	bool found = false;

	FOR_EACH_MODEL_NODE(n, m)
		if (strcasecmp(node_host(n), name) == 0)
			return false; /* the whole host is meant */
	FOR_EACH_MODEL_NODE(n, m) {
		if (!node_has_name(n, name))
			continue;
		add(nodes, n);
		found = true;
	}
	return found;
}

static bool add_name(const struct model *m, const char *name, struct gate_nodes *nodes)
{
	struct endpoint addr;

	if (add_named_nodes(m, name, nodes))
		return true;
	/* With default port 0, a host name without a port fails to parse. */
	bool has_port = endpoint_parse(&addr, name, 0);

	if (!has_port && add_host(m, name, 0, nodes)) {
		nodes->has_host = true;
		return true;
	}
	if (has_port && (add_address(m, &addr, nodes) ||
			 (addr.port != 0 && add_host(m, addr.host, addr.port, nodes))))
		return true;
	const struct node *n = node_by_short_name(m, name, false);

	/* A host name means all servers at its address, so here it is ambiguous. */
	if (n && !has_port && node_host_name(n) && !node_label(n, NODE_NAME))
		n = NULL;
	if (n)
		add(nodes, n);
	nodes->has_host |= !n && !has_port && name[strspn(name, "0123456789")];
	return n != NULL;
}

/* Adds the nodes of earlier calls, or reports them missing: in standalone replication, a replica
 * that is down leaves the model. */
static void add_previously_seen(const struct model *m, struct gate_nodes *nodes)
{
	for (size_t i = 0; i < nodes->seen_count && nodes->missing[0] == '\0'; i++) {
		const struct gate_seen seen = nodes->seen[i];
		const struct node *n = model_node(m, seen.id);

		if (n)
			add(nodes, n);
		else if (!add_address(m, &seen.addr, nodes))
			endpoint_format(&seen.addr, nodes->missing);
	}
}

void gate_nodes_find(const struct model *m, const char *names, struct gate_nodes *nodes)
{
	nodes->count = 0;
	nodes->missing[0] = '\0';
	for (bool more = true; more;) {
		char name[ENDPOINT_TEXT_BYTES];
		size_t len = strcspn(names, ",");

		text_clean(name, sizeof(name), names, len);
		if (!add_name(m, name, nodes) && nodes->missing[0] == '\0')
			text_format(nodes->missing, sizeof(nodes->missing), "%s",
				    len > 0 ? name : "''");
		more = names[len] != '\0';
		names += len + more;
	}
	add_previously_seen(m, nodes);
}

void gate_nodes_free(struct gate_nodes *nodes)
{
	free(nodes->ids);
	free(nodes->seen);
	*nodes = (struct gate_nodes){.count = 0};
}
