#include "analysis/reach/cause_text.h"

#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/inventory/node_labels.h"
#include "analysis/cluster/bus.h"
#include "analysis/health/connect_advice.h"
#include "analysis/health/down_since.h"
#include "analysis/host/host.h"

#define PUT(text, ...) text_format(text, SENTENCE_BYTES, __VA_ARGS__)
#define ADD(text, ...) text_append(text, SENTENCE_BYTES, __VA_ARGS__)

static bool is_singular(const struct cause_side *side)
{
	return side->count == 1 || (side->zone_count == 1 && !side->is_servers);
}

static bool is_same_side(const struct cause_side *a, const struct cause_side *b)
{
	return a->count > 1 && a->count == b->count &&
	       memcmp(a->node_ids, b->node_ids, sizeof(a->node_ids)) == 0;
}

static bool may_be(const struct root_cause *c, enum root_kind kind)
{
	return c->alternatives & ROOT_BIT(kind);
}

static void name_first(const struct format_ctx *s, const struct cause_side *side, size_t named,
		       char *out)
{
	char name[PROBLEM_NAME_BYTES];

	out[0] = '\0';
	if (side->zone_count > 0 && (!side->is_servers || named < side->count)) {
		if (side->is_servers)
			PUT(out, "%zu servers in ", side->count);
		ADD(out, "zone%s %s", side->zone_count > 1 ? "s" : "", side->zones);
		return;
	}
	for (size_t i = 0; i < named; i++) {
		const struct node *n = model_node(s->m, side->node_ids[i]);

		ADD(out, "%s%s",
		    i == 0          ? ""
		    : i + 1 < named ? ", "
				    : " and ",
		    side->is_servers || !n ? problem_node_name(s, n, name)
		    : s->names             ? node_short_host(s->m, n)
					   : node_host(n));
	}
	if (named < side->count)
		ADD(out, " and %zu more %s", side->count - named,
		    side->is_servers ? "servers" : "hosts");
}

/* A sentence must have room for two sides. */
static void name_side(const struct format_ctx *s, const struct cause_side *side, char *out)
{
	bool is_listed = s->names_all && side->count <= CAUSE_LOGGED_MAX;

	if (is_listed)
		name_first(s, side, side->count, out);
	if (!is_listed || strlen(out) > SENTENCE_BYTES / 3)
		name_first(s, side, side->count <= CAUSE_NAMED_MAX ? side->count : 1, out);
}

static void describe_hosts(const struct root_cause *c, struct cause_text *t)
{
	bool is_one = is_singular(&c->subject);

	PUT(t->brief, "%s%s %s down or cut off%s", c->subject.count == 1 ? "host " : "", t->subject,
	    is_one ? "is" : "are",
	    !may_be(c, ROOT_PROCESS_DOWN) ? ""
	    : c->subject.count == 1       ? ", or its pod is gone"
					  : ", or the pods are gone");
}

static void describe_split(const struct root_cause *c, const char *others, struct cause_text *t)
{
	if (c->kind == ROOT_LINK_BLOCKED && (c->is_one_way || c->others.count > 1))
		PUT(t->brief, "network: %s cannot reach %s", others, t->subject);
	else if (c->kind == ROOT_LINK_BLOCKED)
		PUT(t->brief, "network: %s and %s cannot reach each other", t->subject, others);
	else
		PUT(t->brief, "%s%s %s cut off from %s",
		    c->kind == ROOT_PARTITION ? "network partition: " : "", t->subject,
		    is_singular(&c->subject) ? "is" : "are", others);
	if (c->kind == ROOT_LINK_BLOCKED && c->count > c->others.count)
		ADD(t->brief, " (%zu links are blocked)", c->count);
	else if (c->kind == ROOT_PARTITION && c->count > 2)
		ADD(t->brief, " (%zu sides)", c->count);
	ADD(t->brief, "%s", may_be(c, ROOT_PORT_BLOCKED) ? ", or only a port is blocked" : "");
	PUT(t->todo, "restore the network between %s and %s", t->subject, others);
	if (may_be(c, ROOT_PORT_BLOCKED))
		ADD(t->todo, ", at least for port %u", c->ports[1]);
}

static void describe_ports(const struct root_cause *c, const char *others, struct cause_text *t)
{
	const char *bus = c->is_bus ? "bus " : "";
	char ports[40];

	if (c->ports[0] == c->ports[1])
		text_format(ports, sizeof(ports), "port %u", c->ports[0]);
	else
		text_format(ports, sizeof(ports), "ports %u %s %u", c->ports[0],
			    c->has_more_ports ? "to" : "and", c->ports[1]);
	if (is_same_side(&c->subject, &c->others))
		PUT(t->brief, "%s cannot reach each other on %s%s", t->subject, bus, ports);
	else
		PUT(t->brief, "%s cannot reach %s%s on %s", others, bus, ports, t->subject);
	PUT(t->todo, "restore the connection to %s%s on %s", bus, ports, t->subject);
}

static void describe_replication(const char *others, struct cause_text *t)
{
	PUT(t->brief, "no replication between %s and %s", others, t->subject);
	PUT(t->todo, "restore the connection between %s and %s", others, t->subject);
}

/* True if the cause's servers are exactly those of n's host. */
static bool is_whole_host(const struct model *m, const struct root_cause *c, const struct node *n)
{
	size_t count = 0;

	if (!n || c->servers < 2 || !host_has_stopped(m, n))
		return false;
	FOR_EACH_NODE(other, m, n->deployment_id)
		count += nodes_share_host(n, other);
	return count == c->servers;
}

static void describe_refusal(const struct format_ctx *s, const struct root_cause *c,
			     struct cause_text *t)
{
	const struct node *n = model_node(s->m, c->subject.node_ids[0]);

	if (is_whole_host(s->m, c, n))
		PUT(t->brief, "all servers on host %s are down",
		    s->names ? node_short_host(s->m, n) : node_host(n));
	else
		PUT(t->brief, "%s %s down", t->subject, is_singular(&c->subject) ? "is" : "are");
	ADD(t->brief, "%s",
	    may_be(c, ROOT_PORT_BLOCKED) ? ", or a firewall rejects connections" : "");
}

static void describe_hang(const struct root_cause *c, struct cause_text *t)
{
	PUT(t->brief, "%s %s", t->subject, is_singular(&c->subject) ? "hangs" : "hang");
	if (may_be(c, ROOT_PORT_BLOCKED))
		ADD(t->brief, ", or the port is blocked%s",
		    may_be(c, ROOT_PROCESS_DOWN) ? ", or the pod is gone" : "");
	else if (may_be(c, ROOT_HOST_DOWN))
		ADD(t->brief, ", or the host does");
}

static void describe_own_loss(const struct root_cause *c, struct cause_text *t)
{
	if (c->subject.count == 0) {
		PUT(t->brief, "redoubt is cut off, or all hosts are down");
		PUT(t->todo, "change no server until another host confirms the outage");
	} else if (may_be(c, ROOT_PORT_BLOCKED)) {
		PUT(t->brief, "redoubt cannot reach %s, but other servers can", t->subject);
		PUT(t->todo, "restore the connection from here to %s; clients may lack it too",
		    t->subject);
	} else {
		PUT(t->brief, "only redoubt cannot reach %s", t->subject);
		PUT(t->todo, "restore the connection from here to %s", t->subject);
	}
}

/* An error of redoubt's own host or proxy, such as an expired login, outranks any network advice. */
static void advise_on_own_error(const struct model *m, const struct root_cause *c,
				struct cause_text *t)
{
	const struct node *n = model_node(m, c->subject.node_ids[0]);

	if (c->kind != ROOT_REDOUBT_CUT_OFF || !n)
		return;
	if (n->link.cause == LINK_CAUSE_DESCRIPTORS) {
		PUT(t->brief, "redoubt has too many open files to reach %s", t->subject);
		PUT(t->todo, "%s", connect_advice(m, n));
		PUT(t->todo_brief, "raise ulimit -n for redoubt");
	} else if (n->link.cause == LINK_CAUSE_PROXY) {
		PUT(t->todo, "fix %s", n->link.reason);
		PUT(t->todo_brief, "fix the port-forward to %s", t->subject);
	}
}

static void advise_on_versions(const struct model *m, const struct root_cause *c,
			       struct cause_text *t)
{
	const struct node *newer, *n = model_node(m, c->subject.node_ids[0]);

	if (!n || !c->is_bus ||
	    !bus_outdated_node(m, model_deployment(m, n->deployment_id), &newer))
		return;
	PUT(t->todo, BUS_VERSIONS_ADVICE);
	PUT(t->todo_brief, "upgrade the older nodes");
}

static void advise_briefly(const struct root_cause *c, struct cause_text *t)
{
	if (c->subject.count == 0)
		PUT(t->todo_brief, "%s", t->todo);
	else
		PUT(t->todo_brief, "restore the link to %s", t->subject);
}

static void add_servers(const struct root_cause *c, char *out)
{
	const size_t counts[] = {c->masters, c->old_masters, c->replicas, c->sentinels};
	static const char *const roles[] = {"master", "old master", "replica", "Sentinel"};
	static const char *const articles[] = {"the", "the", "a", "a"};
	size_t listed = 0;

	if (c->servers > c->masters + c->old_masters + c->replicas + c->sentinels) {
		ADD(out, " (affects %zu server%s)", c->servers, c->servers > 1 ? "s" : "");
		return;
	}

	for (size_t i = 0; i < sizeof(counts) / sizeof(counts[0]); i++)
		if (counts[i] > 0 && c->servers == 1)
			ADD(out, " (%s %s)", articles[i], roles[i]);
		else if (counts[i] > 0)
			ADD(out, "%s%zu %s%s", listed++ == 0 ? " (affects " : ", ", counts[i],
			    roles[i], counts[i] > 1 ? "s" : "");
	ADD(out, "%s", listed > 0 ? ")" : "");
}

/* True if only the servers' timers date the cause. */
static bool may_be_older(const struct model *m, const struct root_cause *c)
{
	const struct node *n = model_node(m, c->subject.node_ids[0]);

	if (!n || deployment_saw_since(model_deployment(m, n->deployment_id), c->since_ms) != 0)
		return false;
	return root_kind_is_network(c->kind) || node_failed_unwatched(n);
}

void cause_describe(const struct format_ctx *s, const struct root_cause *c, struct cause_text *out)
{
	char others[SENTENCE_BYTES], age[UNITS_BYTES];

	out->todo[0] = '\0';
	name_side(s, &c->subject, out->subject);
	name_side(s, &c->others, others);
	if (c->kind <= ROOT_HOST_DOWN) {
		describe_hosts(c, out);
	} else if (c->is_only_replication) {
		describe_replication(others, out);
	} else if (c->kind <= ROOT_LINK_BLOCKED) {
		describe_split(c, others, out);
	} else if (c->kind == ROOT_PORT_BLOCKED) {
		describe_ports(c, others, out);
	} else if (c->kind == ROOT_PROCESS_HUNG) {
		describe_hang(c, out);
	} else if (c->kind == ROOT_PROCESS_DOWN) {
		describe_refusal(s, c, out);
	} else {
		describe_own_loss(c, out);
	}
	out->proven_bytes = strlen(out->brief);
	if (c->kind > ROOT_HOST_DOWN && c->is_only_replication)
		ADD(out->brief, ": network, port, TLS or address");
	advise_briefly(c, out);
	advise_on_own_error(s->m, c, out);
	advise_on_versions(s->m, c, out);
	PUT(out->full, "%s", out->brief);
	if (c->since_ms != 0 && !s->without_ages && s->now_ms >= c->since_ms)
		ADD(out->full, "%s for %s%s",
		    c->kind == ROOT_PROCESS_DOWN && may_be(c, ROOT_PORT_BLOCKED) ? "," : "",
		    may_be_older(s->m, c) ? "at least " : "",
		    units_age(s->now_ms - c->since_ms, age));
	if (c->accepts_writes)
		ADD(out->full, ", and still %s writes",
		    is_singular(&c->subject) ? "accepts" : "accept");
	else if (!root_kind_is_network(c->kind))
		add_servers(c, out->full);
}
