#include "model/connect_probe.h"

#include <string.h>

#include "model/clients/client_errors.h"
#include "model/store.h"
#include "model/address.h"

#define QUIET_MS 4000
/* A short stall of the server or the network can make a single probe fail. */
#define MIN_FAILURES 2

/* Skips a server near maxclients, which would count the probe as a rejected connection. */
bool connect_probe_is_due(const struct model *m, const struct node *n, int64_t now_ms)
{
	return node_answers(n) && node_is_master_of(m, n, model_group(m, n->group_id)) &&
	       n->info.connections_received != FACT_UNKNOWN &&
	       !clients_near_maxclients(n, &n->info) &&
	       (n->knocks.failed > 0 || now_ms - n->knocks.connected_ms >= QUIET_MS);
}

bool node_accepts_no_connections(const struct node *n)
{
	return n->knocks.is_shut && node_answers(n);
}

static void record_connection(struct model *m, struct node *n)
{
	if (n->knocks.is_shut)
		m->changed |= TOPIC_HEALTH;
	n->knocks = (struct knocks){.connected_ms = m->now_ms};
}

void connect_probe_observe_info(struct model *m, struct node *n, const struct info_facts *f)
{
	if (n->info_at_ms == 0 || f->role != ROLE_MASTER || clients_near_maxclients(n, f) ||
	    f->connections_received != n->info.connections_received ||
	    f->rejected_connections != n->info.rejected_connections) {
		record_connection(m, n);
	} else if (n->knocks.failed >= MIN_FAILURES && !n->knocks.is_shut) {
		n->knocks.is_shut = true;
		m->changed |= TOPIC_HEALTH;
	}
}

void apply_connect_probe(struct model *m, const struct observation *obs, struct node *n)
{
	if (obs->arg && strcmp(obs->arg, PROBE_ANNOUNCED) == 0) {
		if (n->member) {
			n->member->own_addr_works = obs->answer == ANSWER_OK;
			n->member->own_addr_fails = obs->answer != ANSWER_OK;
		} else {
			n->announced_works = obs->answer == ANSWER_OK;
			n->announced_fails = obs->answer != ANSWER_OK;
		}
		m->changed |= TOPIC_HEALTH;
		return;
	}
	if (obs->answer == ANSWER_OK) {
		record_connection(m, n);
		return;
	}
	if (n->knocks.failed == 0)
		n->knocks.failed_ms = m->now_ms;
	n->knocks.failed += n->knocks.failed < MIN_FAILURES;
}
