/* Counts the masters of a deployment by their state. */
#include "analysis/state/state_private.h"

#include "analysis/health/down_since.h"
#include "analysis/health/liveness.h"
#include "analysis/host/host.h"
#include "analysis/state/transition.h"
#include "model/cluster/slots.h"

/* True if only its peers can date an outage of the master n. They notice one late. */
static bool is_dated_by_peers(const struct model *m, const struct deployment *d,
			      const struct node *n)
{
	/* A cluster master that redoubt cannot query may refuse writes before any peer flags it. */
	if (n->is_hidden && d->cluster)
		return true;
	return (n->is_hidden || node_failed_unwatched(n)) && node_is_confirmed_down(m, n);
}

/* True if an outage of g may have begun before the time that redoubt knows. */
static bool outage_may_be_older(const struct model *m, const struct deployment *d,
				const struct group *g)
{
	const struct node *n = model_node(m, g->master_id);

	if (!n)
		return false;
	if (is_dated_by_peers(m, d, n))
		return true;
	/* Writes already failed when redoubt began to watch, or returned from a gap. */
	return g->writes.refused && g->writes.since_ms == 0;
}

static bool has_replicas(const struct deployment *d)
{
	for (size_t i = 0; i < d->group_count; i++)
		if (d->groups[i]->member_count > 1)
			return true;
	return false;
}

static bool lacks_replica(const struct model *m, const struct group *g)
{
	return g->member_count == 1 && node_has_slots(model_node(m, g->master_id));
}

bool shard_is_lone(const struct model *m, const struct deployment *d, const struct group *g)
{
	return lacks_replica(m, g) && has_replicas(d);
}

static void count_dead_master(const struct model *m, const struct group *g, const struct node *n,
			      struct deployment_state *s)
{
	if (s->masters_down == 0)
		s->on_host = n;
	else if (s->on_host && !nodes_share_host(s->on_host, n))
		s->on_host = NULL;
	if (node_presence(n) == PRESENCE_REFUSED)
		s->has_stopped_master = true;
	if (!s->last_due || group_failover_due_ms(m, g) > group_failover_due_ms(m, s->last_due))
		s->last_due = g;
	s->masters_down++;
	s->without_writes++;
}

/* True for a master that redoubt cannot query, and that has run for a while by its peers' reports. */
static bool is_reported_well(const struct model *m, const struct node *n)
{
	return node_is_hidden(n) && node_is_running(m, n) && !server_is_starting(m, n);
}

static void count_other_master(const struct model *m, const struct group *g, const struct node *n,
			       struct deployment_state *s)
{
	struct availability writes;

	availability_of_server(m, g, n, &writes);
	if (s->refused_per_s < 0 || writes.refused_per_s < 0)
		s->refused_per_s = FACT_UNKNOWN_DOUBLE;
	else
		s->refused_per_s += writes.refused_per_s;
	if (writes.state == AVAILABILITY_OK)
		s->writable++;
	else if (writes.state != AVAILABILITY_UNKNOWN)
		s->without_writes++;
	else if (!is_reported_well(m, n))
		s->undecided++;
}

void count_master(const struct model *m, const struct deployment *d, const struct group *g,
		  struct deployment_state *s)
{
	const struct node *n = model_node(m, g->master_id);

	if (n && (node_is_former_master(n) || master_has_no_clients(m, n)))
		return;
	if (server_is_down_without_role(m, n))
		return;
	s->masters++;
	if (node_is_confirmed_down(m, n) && !server_is_presumed_master(m, n))
		count_dead_master(m, g, n, s);
	else
		count_other_master(m, g, n, s);
	if (node_is_hidden(n))
		s->hidden++;
	if (outage_may_be_older(m, d, g))
		s->is_outage_older = true;
}

static const struct node *find_busy_server(const struct model *m, const struct deployment *d)
{
	FOR_EACH_NODE(n, m, d->id)
		if (server_has_progress(m, n))
			return n;
	return NULL;
}

struct deployment_state deployment_state_of(const struct model *m, const struct deployment *d)
{
	struct deployment_state s = {.change = promotion_in_effect(m, d->id, NULL),
				     .busy = find_busy_server(m, d)};
	bool wants_replicas = has_replicas(d);

	for (size_t i = 0; i < d->group_count; i++) {
		count_master(m, d, d->groups[i], &s);
		if (wants_replicas && lacks_replica(m, d->groups[i]))
			s.lone = d->groups[i];
	}
	return s;
}
