/* The store as a whole: its life and its settings. */
#include "model/model.h"

#include <stdlib.h>

#include "base/mem.h"
#include "model/rewrite_policy.h"
#include "model/history/import_peaks.h"
#include "model/store.h"
#include "model/failover/manager.h"

#define LATE_AFTER_MS 2000
/* A member counts as gone when the others were listed again this much later without it. */
#define LEAVE_AFTER_MS 30000

struct model *store_new(size_t event_capacity, const struct store_listener *listener)
{
	struct model *m = mem_alloc(sizeof(*m));
	m->listener = listener;
	m->groups = mem_alloc(GROUP_BUCKETS * sizeof(*m->groups));
	m->addresses = mem_alloc(ADDRESS_CACHE_SLOTS * sizeof(*m->addresses));
	m->events = event_log_new(event_capacity);
	m->leave_after_ms = LEAVE_AFTER_MS;
	m->rules = RULES_CURRENT;
	m->keep_policy = KEEP_ALWAYS;
	m->alerts = ALERTS_DEFAULT;
	return m;
}

void model_set_alerts(struct model *m, const struct alerts *alerts)
{
	m->alerts = *alerts;
}

const struct alerts *model_alerts(const struct model *m)
{
	return &m->alerts;
}

void model_add_zone(struct model *m, const struct zone *zone)
{
	*MEM_APPEND(m->zones, m->zone_count, m->zone_cap) = *zone;
}

#define POLICY_UNSET UINT8_MAX

void model_set_rewrite_policy(struct model *m, uint32_t profile, enum rewrite_policy policy)
{
	size_t count = m->rewrite_policy_count;

	m->rewrite_policies = mem_grow(m->rewrite_policies, &m->rewrite_policy_count, profile + 1, 1);
	while (count < m->rewrite_policy_count)
		m->rewrite_policies[count++] = POLICY_UNSET;
	m->rewrite_policies[profile] = (uint8_t)policy;
}

enum rewrite_policy model_rewrite_policy(const struct model *m, uint32_t deployment_id)
{
	const struct deployment *d = model_deployment(m, deployment_id);

	if (d && d->profile < m->rewrite_policy_count && m->rewrite_policies[d->profile] != POLICY_UNSET)
		return m->rewrite_policies[d->profile];
	return deployment_manager(m, d) ? REWRITE_NEVER : REWRITE_UNSET;
}

const struct zone *model_zones(const struct model *m, size_t *count)
{
	*count = m->zone_count;
	return m->zones;
}

void model_set_interval(struct model *m, int64_t interval_ms)
{
	m->leave_after_ms = 3 * interval_ms > LEAVE_AFTER_MS ? 3 * interval_ms : LEAVE_AFTER_MS;
	m->late_after_ms = 2 * interval_ms > LATE_AFTER_MS ? 2 * interval_ms : LATE_AFTER_MS;
}

int64_t model_late_after(const struct model *m)
{
	return m->late_after_ms;
}

void store_free(struct model *m)
{
	struct node_key *key, *next;
	HASH_ITER(hh, m->keys, key, next)
	{
		HASH_DEL(m->keys, key);
		free(key);
	}
	lost_addrs_free(m);
	free(m->zones);
	free(m->managers);
	free(m->rewrite_policies);
	for (size_t i = 0; i < m->node_count; i++) {
		if (m->nodes[i] != NULL)
			node_release(m->nodes[i]);
		free(m->nodes[i]);
	}
	for (size_t i = 0; i < m->deployment_count; i++) {
		deployment_release(m, m->deployments[i]);
		deployment_drop_peaks(m->deployments[i]);
		free(m->deployments[i]->member_ids);
		free(m->deployments[i]);
	}
	nodes_free_dead(m);
	free(m->groups);
	free(m->addresses);
	free(m->nodes);
	free(m->forwards);
	free(m->dead);
	free(m->deployments);
	free(m->acks);
	free(m->retired);
	free(m->relations);
	free(m->endpoints);
	event_log_free(m->events);
	free(m);
}
