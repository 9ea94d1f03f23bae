/* Finds the nodes that run on a host, under any of the host's names. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/string_map.h"
#include "base/text.h"
#include "analysis/failover/readiness_votes.h"
#include "model/address.h"
#include "model/inventory/node_labels.h"
#include "analysis/host/host_switchovers.h"
#include "model/probe/probe.h"
#include "model/short_names.h"
#include "analysis/state/server_state.h"

/* --- names ------------------------------------------------------------------------------------ */

static bool has_name(const struct host *h, const char *name, size_t len)
{
	for (size_t i = 0; i < h->name_count; i++)
		if (strncasecmp(h->names[i], name, len) == 0 && h->names[i][len] == '\0')
			return true;
	return false;
}

bool host_has_name(const struct host *h, const char *name)
{
	return has_name(h, name, strlen(name));
}

static void add_name(struct host *h, const char *name, size_t len)
{
	if (len == 0 || len >= sizeof(h->names[0]) || h->name_count == HOST_NAMES_MAX ||
	    has_name(h, name, len))
		return;
	memcpy(h->names[h->name_count], name, len);
	h->names[h->name_count++][len] = '\0';
}

/* Visits the node's announced host names and their resolved addresses, until `visit` returns true.
 * Any other dialled address is skipped, because one forwarding host may lead to many machines. */
static bool each_name(const struct node *n, struct host *h,
		      bool (*visit)(struct host *, const char *, size_t))
{
	const char *at = address_of_announced_name(n);
	if (visit(h, n->addr.host, strlen(n->addr.host)))
		return true;
	if (address_is_dialled_directly(n) && visit(h, n->dial.host, strlen(n->dial.host)))
		return true;
	if (n->member && !h->ignores_hostnames &&
	    visit(h, n->member->hostname, strlen(n->member->hostname)))
		return true;
	for (size_t len; *at != '\0'; at += len, at += *at == ' ') {
		len = strcspn(at, " ");
		if (visit(h, at, len))
			return true;
	}
	return false;
}

static bool is_known_name(struct host *h, const char *name, size_t len)
{
	return len > 0 && has_name(h, name, len);
}

static bool learn_name(struct host *h, const char *name, size_t len)
{
	add_name(h, name, len);
	return false;
}

/* --- nodes ------------------------------------------------------------------------------------ */

bool host_has(const struct host *h, uint32_t node_id)
{
	size_t at = ids_lower_bound(h->ids, h->count, node_id);
	return at < h->count && h->ids[at] == node_id;
}

/* Nodes with different host labels are on different hosts, even if they share an address. */
static bool runs_on(const struct node *n, struct host *h)
{
	const char *label = node_label(n, NODE_HOST);
	if (label && h->is_labelled)
		return strcasecmp(label, h->name) == 0;
	return (label && host_has_name(h, label)) || each_name(n, h, is_known_name);
}

void host_names_of(const struct node *n, struct host *out)
{
	const char *label = node_label(n, NODE_HOST);
	if (label && !out->is_labelled) {
		out->is_labelled = true;
		text_format(out->name, sizeof(out->name), "%s", label);
		add_name(out, label, strlen(label));
	}
	each_name(n, out, learn_name);
}

bool nodes_share_host(const struct node *a, const struct node *b)
{
	struct host h = {.count = 0};
	host_names_of(a, &h);
	return runs_on(b, &h);
}

/* Collects the host's nodes. Repeats while they add new host names, which may match more nodes. */
static void collect_nodes(const struct model *m, struct host *h)
{
	size_t known = 0;
	while (known != h->name_count) {
		known = h->name_count;
		h->count = 0;
		FOR_EACH_MODEL_NODE(n, m) {
			if (!runs_on(n, h))
				continue;
			host_names_of(n, h);
			*MEM_APPEND(h->ids, h->count, h->cap) = n->id;
		}
	}
}

bool host_of(const struct model *m, const struct node *n, struct host *out)
{
	memset(out, 0, sizeof(*out));
	text_format(out->name, sizeof(out->name), "%s", n->addr.host);
	host_names_of(n, out);
	collect_nodes(m, out);
	return out->count > 0;
}

/* Matches a host label or an announced host first, else a node's name, dialled host, short host or
 * looked-up host name. */
static const struct node *find_node_by_host_name(const struct model *m, const char *typed)
{
	struct host wanted = {.count = 0};
	const struct node *fallback = NULL;
	struct endpoint ep;
	add_name(&wanted, typed, strlen(typed));
	if (endpoint_parse(&ep, typed, 1))
		add_name(&wanted, ep.host, strlen(ep.host));
	FOR_EACH_MODEL_NODE(n, m) {
		if (runs_on(n, &wanted))
			return n;
		if (node_has_name(n, typed) ||
		    is_known_name(&wanted, n->dial.host, strlen(n->dial.host)))
			fallback = n;
	}
	if (!fallback)
		fallback = node_by_short_name(m, typed, true);
	return fallback ? fallback : node_by_host_name(m, typed);
}

/* True for "db-1" and "db-1.example". */
static bool is_first_label(const char *typed, const char *host)
{
	size_t len = strlen(typed);
	return host && strncasecmp(host, typed, len) == 0 && host[len] == '.';
}

const char *name_lookup_failure(const struct model *m, const char *typed)
{
	FOR_EACH_MODEL_NODE(n, m)
		if (strcasecmp(node_short_name(m, n), typed) == 0 ||
		    strcasecmp(node_short_host(m, n), typed) == 0 ||
		    (isalpha((unsigned char)typed[0]) &&
		     is_first_label(typed, node_short_host(m, n))))
			return " is ambiguous: give the full address";
	if (isalpha((unsigned char)typed[0]))
		return " is in none of the deployments under that name: try its IP address";
	return " is in none of the deployments";
}

bool host_by_name(const struct model *m, const char *typed, struct host *out)
{
	const struct node *n = find_node_by_host_name(m, typed);
	memset(out, 0, sizeof(*out));
	return n && host_of(m, n, out);
}

void host_free(struct host *h)
{
	free(h->ids);
	h->ids = NULL;
	h->count = h->cap = 0;
}

/* --- all hosts at once ------------------------------------------------------------------------ */

#define SEVERAL_HOSTS SIZE_MAX

/* A union-find structure. The root of a host with a label is a node with that label. */
struct host_sets {
	const struct node *const *nodes;
	size_t *parents;
	bool ignores_hostnames;
	struct string_map *labels, *names; /* the index of a node plus one, or SEVERAL_HOSTS */
};

static size_t root_of(const struct host_sets *s, size_t i)
{
	while (s->parents[i] != i) {
		s->parents[i] = s->parents[s->parents[i]];
		i = s->parents[i];
	}
	return i;
}

/* Returns the entry of a name, which is converted to lower case. A new name belongs to node i. */
static size_t *owner_of(struct string_map **map, char *name, size_t i)
{
	for (char *at = name; *at; at++)
		*at = (char)tolower((unsigned char)*at);
	size_t *owner = string_map_put(map, name);
	if (*owner == 0)
		*owner = i + 1;
	return owner;
}

static void join_host(struct host_sets *s, size_t i)
{
	struct host h = {.ignores_hostnames = s->ignores_hostnames};
	host_names_of(s->nodes[i], &h);
	s->parents[i] = h.is_labelled ? *owner_of(&s->labels, h.name, i) - 1 : i;
	for (size_t k = 0; k < h.name_count; k++) {
		size_t *owner = owner_of(&s->names, h.names[k], i);
		if (*owner == SEVERAL_HOSTS) {
			*owner = h.is_labelled ? SEVERAL_HOSTS : i + 1;
			continue;
		}
		size_t own = root_of(s, i), other = root_of(s, *owner - 1);
		if (!node_label(s->nodes[own], NODE_HOST))
			s->parents[own] = other;
		else if (!node_label(s->nodes[other], NODE_HOST))
			s->parents[other] = own;
		else if (own != other)
			*owner = SEVERAL_HOSTS;
	}
}

size_t *host_partition(const struct node *const *nodes, size_t count, bool ignores_hostnames)
{
	struct host_sets s = {.nodes = nodes,
			      .parents = mem_alloc((count + 1) * sizeof(size_t)),
			      .ignores_hostnames = ignores_hostnames};
	for (size_t i = 0; i < count; i++)
		if (nodes[i] && node_label(nodes[i], NODE_HOST))
			join_host(&s, i);
	for (size_t i = 0; i < count; i++)
		if (nodes[i] && !node_label(nodes[i], NODE_HOST))
			join_host(&s, i);
	for (size_t i = 0; i < count; i++)
		s.parents[i] = nodes[i] ? root_of(&s, i) : i;
	string_map_free(s.labels);
	string_map_free(s.names);
	return s.parents;
}

/* --- what runs on a host ---------------------------------------------------------------------- */

/* Estimates the application clients: connected_clients minus two connections per Sentinel, a
 * replica's link to its master, and redoubt's own connections. */
static int64_t clients_of(const struct model *m, const struct node *n, int64_t now_ms)
{
	const struct group *g = model_group(m, n->group_id);
	const struct probe *probe = g ? probe_of(g) : NULL;
	int64_t others = 1 + (n->event_link.state == LINK_UP) + (g ? g->comeback.redoubts : 0);
	if (!node_answers(n) || n->info.connected_clients == FACT_UNKNOWN)
		return FACT_UNKNOWN;
	if (g && g->view_count > 0) {
		struct votes votes;
		readiness_count_votes(m, g, NULL, 0, now_ms, &votes);
		others += 2 * (int64_t)(votes.usable + votes.tilted);
	}
	others += server_last_role(n) == ROLE_REPLICA && server_was_linked(n);
	others += probe && model_node_resolve(m, probe->node_id) == n->id;
	return n->info.connected_clients > others ? n->info.connected_clients - others : 0;
}

static void count_nodes(const struct model *m, const struct host *h, int64_t now_ms,
			struct host_counts *v)
{
	for (size_t i = 0; i < h->count; i++) {
		const struct node *n = model_node(m, h->ids[i]);
		int64_t clients;
		if (!n)
			continue;
		v->silent += !node_is_connected(n);
		v->sentinels += n->is_sentinel;
		if (n->is_sentinel)
			continue;
		if (node_is_serving_master(m, model_group(m, n->group_id), n))
			v->masters++;
		else if (n->group_id == 0 && server_last_role(n) == ROLE_UNKNOWN)
			v->unknown++;
		else
			v->replicas++;
		clients = clients_of(m, n, now_ms);
		if (clients != FACT_UNKNOWN)
			v->clients = v->clients == FACT_UNKNOWN ? clients : v->clients + clients;
	}
}

static void add_count(char *out, size_t size, size_t count, const char *what)
{
	if (count > 0)
		text_append(out, size, "%s%zu %s%s", out[0] ? ", " : "", count, what,
			    count == 1 ? "" : "s");
}

void host_count(const struct model *m, const struct host *h, int64_t now_ms,
		struct host_counts *out)
{
	const size_t size = sizeof(out->text);
	*out = (struct host_counts){.clients = FACT_UNKNOWN};
	count_nodes(m, h, now_ms, out);
	add_count(out->text, size, out->masters, "master");
	add_count(out->text, size, out->replicas, "replica");
	add_count(out->text, size, out->sentinels, "Sentinel");
	add_count(out->text, size, out->unknown, "unknown server");
	if (out->clients != FACT_UNKNOWN)
		text_append(out->text, size, ", %lld client%s", (long long)out->clients,
			    out->clients == 1 ? "" : "s");
	if (out->silent > 0)
		text_append(out->text, size, "; %zu of %zu down", out->silent, h->count);
}
