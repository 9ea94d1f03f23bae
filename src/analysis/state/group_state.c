#include "analysis/state/group_state.h"

#include "analysis/health/liveness.h"
#include "analysis/maintenance/host.h"
#include "analysis/reach/access.h"
#include "analysis/replication/redundancy.h"
#include "analysis/state/transition.h"
#include "model/cluster/slots.h"

void group_state_of(const struct model *m, const struct group *g, int64_t now_ms,
		    struct group_state *out)
{
	const struct readiness *r = &out->readiness;

	out->master = model_node(m, g->master_id);
	availability_of_writes(m, g, &out->writes);
	readiness_of(m, g, now_ms, &out->readiness);
	out->replicas_ready = redundancy_healthy(m, g);
	out->blocker = readiness_blocker(r);
	out->is_stuck = readiness_is_stuck(m, g, r);
	out->failover = r->running                             ? FAILOVER_RUNNING
			: r->verdict == READY_NO || r->by_hand ? FAILOVER_IMPOSSIBLE
			: r->verdict == READY_YES              ? FAILOVER_READY
							       : FAILOVER_UNCERTAIN;
}

static const struct failover_record *latest_change(const struct model *m,
						   const struct deployment *d)
{
	const struct failover_record *latest = NULL;

	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);
		const struct node *n =
		    f->deployment_id == d->id ? model_node(m, f->new_master_id) : NULL;

		if (n && failover_replaced_ms(f) != 0 && !server_is_replica(n) &&
		    !access_is_replica(m, n) &&
		    node_is_master_of(m, n, model_group(m, n->group_id)) &&
		    (!latest || failover_replaced_ms(f) > failover_replaced_ms(latest)))
			latest = f;
	}
	return latest;
}

struct deployment_state deployment_state_of(const struct model *m, const struct deployment *d)
{
	struct deployment_state s = {.change = latest_change(m, d)};
	struct availability writes;
	const struct node *n;
	bool has_replicas = false;

	for (size_t i = 0; i < d->group_count; i++) {
		n = model_node(m, d->groups[i]->master_id);
		if (n && (node_is_former_master(n) || master_has_no_clients(m, n)))
			continue;
		bool is_down = node_is_confirmed_down(m, n);

		if (!is_down)
			availability_of_writes_undated(m, d->groups[i], &writes);
		else if (s.masters_down++ == 0)
			s.on_host = n;
		else if (s.on_host && !nodes_share_host(s.on_host, n))
			s.on_host = NULL;
		s.has_stopped_master |= is_down && node_presence(n) == PRESENCE_REFUSED;
		if (is_down && (!s.last_due || group_failover_due_ms(m, d->groups[i]) >
						   group_failover_due_ms(m, s.last_due)))
			s.last_due = d->groups[i];
		s.is_outage_older |= (node_is_hidden(n) && (is_down || d->cluster)) ||
				     (n && is_down && d->cluster && n->info_at_ms == 0);
		s.is_outage_older |=
		    d->groups[i]->writes.refused && d->groups[i]->writes.since_ms == 0 && n &&
		    (d->cluster || (node_lost_since(n) != 0 && !n->link.lost_with_all));
		if (node_has_slots(n) && d->groups[i]->member_count == 1)
			s.lone = d->groups[i];
		has_replicas |= d->groups[i]->member_count > 1;
		s.masters++;
		s.writable += !is_down && writes.state == AVAILABILITY_OK;
		s.hidden += n && n->is_hidden;
		s.undecided +=
		    !is_down && writes.state == AVAILABILITY_UNKNOWN &&
		    (!node_is_hidden(n) || !node_is_running(m, n) || server_is_starting(m, n));
		s.without_writes += is_down || writes.state > AVAILABILITY_OK;
	}
	for (size_t cursor = 0; !s.busy && (n = model_next_member(m, d->id, &cursor));)
		if (server_has_progress(m, n))
			s.busy = n;
	s.lone = has_replicas ? s.lone : NULL;
	return s;
}
