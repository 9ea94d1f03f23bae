#include "analysis/endpoint/describe.h"

#include <stdlib.h>

#include "base/text.h"
#include "model/failover/failovers.h"

#define SERVERS_NAMED 3

static void append_server(const struct model *m, const struct destination *d, const char *role,
			  char *out)
{
	const struct node *n = model_node(m, d->node_id);
	char addr[ENDPOINT_TEXT_BYTES];

	if (n)
		text_append(out, SENTENCE_BYTES, "%s %s", role, endpoint_format(&n->addr, addr));
	else
		text_append(out, SENTENCE_BYTES, "an unidentified %s", role);
}

static const char *role_of(const struct destination *d)
{
	if (d->mode == MODE_CLUSTER)
		return "cluster node";
	if (d->mode == MODE_SENTINEL)
		return "Sentinel";
	return d->role == ROLE_MASTER ? "master" : d->role == ROLE_REPLICA ? "replica" : "server";
}

static int compare_servers(const void *left, const void *right)
{
	const struct destination *a = left, *b = right;

	if (a->role != b->role)
		return a->role < b->role ? -1 : 1;
	return (a->node_id > b->node_id) - (a->node_id < b->node_id);
}

/*
 * Sorted, so that the text does not change with each sample. `role` overrides the sampled one, or
 * is NULL.
 */
static void write_servers(const struct model *m, const struct client_endpoint *e, const char *role,
			  char *out)
{
	struct destination servers[DESTINATIONS_MAX];
	size_t total, count = 0;
	const struct destination *all = client_endpoint_destinations(e, &total);

	for (size_t i = 0; i < total; i++)
		if (all[i].kind == SAMPLE_SERVER)
			servers[count++] = all[i];
	qsort(servers, count, sizeof(*servers), compare_servers);
	text_format(out, SENTENCE_BYTES, "%s",
		    count == 0   ? "is being checked"
		    : count == 1 ? "leads to "
				 : "leads to several servers: ");
	for (size_t i = 0; i < count && i < SERVERS_NAMED; i++) {
		text_append(out, SENTENCE_BYTES, "%s", i > 0 ? ", " : "");
		append_server(m, &servers[i], role ? role : role_of(&servers[i]), out);
	}
	if (count > SERVERS_NAMED)
		text_append(out, SENTENCE_BYTES, " and more");
}

char *client_endpoint_predicate(const struct model *m, const struct client_endpoint *e,
				char out[static SENTENCE_BYTES])
{
	static const char *const roles[ENDPOINT_STATE_COUNT] = {
	    [LEADS_TO_MASTER] = "master",
	    [LEADS_TO_REPLICA] = "replica",
	    [LEADS_TO_OLD_MASTER] = "old master",
	    [LEADS_TO_FOREIGN] = "foreign server",
	};

	if (e->lacks_master)
		text_format(out, SENTENCE_BYTES, "cannot be checked: no Sentinel monitors %s",
			    e->spec.master);
	else if (e->state == LEADS_UNCHECKED)
		text_format(out, SENTENCE_BYTES, "cannot be checked: %s", e->reason);
	else if (e->state == LEADS_NOWHERE)
		text_format(out, SENTENCE_BYTES, "leads to no working server: %s", e->reason);
	else if (e->state == LEADS_INTERMITTENTLY)
		text_format(out, SENTENCE_BYTES, "fails for some connections: %s", e->reason);
	else if (e->state == LEADS_TO_PROXY)
		text_format(out, SENTENCE_BYTES,
			    "is likely a proxy without INFO: only --probe can test it");
	else
		write_servers(m, e, roles[e->state], out);
	return out;
}

char *client_endpoint_sentence(const struct model *m, const struct client_endpoint *e,
			       char out[static SENTENCE_BYTES])
{
	char addr[ENDPOINT_TEXT_BYTES], predicate[SENTENCE_BYTES];

	text_format(out, SENTENCE_BYTES, "%s %s %s", e->spec.is_target ? "target" : "endpoint",
		    endpoint_format(&e->spec.addr, addr),
		    client_endpoint_predicate(m, e, predicate));
	return out;
}

bool client_endpoint_is_listed(const struct client_endpoint *e, uint32_t deployment_id)
{
	return e->deployment_id == deployment_id &&
	       (!e->spec.is_target || e->is_mixed || e->current.kind == SAMPLE_SERVER);
}

int64_t group_endpoint_delay_ms(const struct model *m, uint32_t group_id)
{
	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);
		int64_t delay_ms = f->step_ms[STEP_ENDPOINT] - failover_replaced_ms(f);

		if (f->group_id == group_id && f->step_ms[STEP_ENDPOINT] != 0)
			return delay_ms > 0 ? delay_ms : 0;
	}
	return FACT_UNKNOWN;
}
