#include "model/endpoint/client_endpoint.h"

#include "model/store.h"

const struct client_endpoint *model_next_endpoint(const struct model *m, size_t *cursor)
{
	return *cursor < m->endpoint_count ? &m->endpoints[(*cursor)++] : NULL;
}

const struct client_endpoint *group_next_endpoint(const struct model *m, const struct group *g,
						  size_t *cursor)
{
	const struct deployment *d = g ? model_deployment(m, g->deployment_id) : NULL;
	const struct client_endpoint *e;

	while (d && (e = model_next_endpoint(m, cursor)))
		if (!e->spec.is_target && e->deployment_id == d->id &&
		    (e->group_id == g->id || d->kind == KIND_CLUSTER))
			return e;
	return NULL;
}

const struct client_endpoint *model_find_endpoint(const struct model *m, uint32_t profile,
						  const struct endpoint *addr)
{
	FOR_EACH_ENDPOINT(e, m)
		if (e->spec.profile == profile && endpoint_equal(&e->spec.addr, addr))
			return e;
	return NULL;
}

const char *endpoint_state_name(enum endpoint_state state)
{
	static const char *const names[] = {
#define X(id, name) name,
	    ENDPOINT_STATES(X)
#undef X
	};

	return names[state];
}

enum health endpoint_state_health(const struct client_endpoint *e, enum endpoint_state state)
{
	switch (state) {
	case LEADS_TO_MASTER:
	case LEADS_TO_CLUSTER:
		return HEALTH_OK;
	case LEADS_UNKNOWN:
	case LEADS_TO_PROXY:
		return HEALTH_UNKNOWN;
	case LEADS_TO_SEVERAL:
		return e->spec.is_target ? HEALTH_WARNING : HEALTH_CRITICAL;
	case LEADS_UNCHECKED:
	case LEADS_INTERMITTENTLY:
		return e->spec.is_target ? HEALTH_UNKNOWN : HEALTH_WARNING;
	case LEADS_NOWHERE:
		return e->spec.is_target ? HEALTH_UNKNOWN : HEALTH_CRITICAL;
	default:
		return e->spec.is_target ? HEALTH_OK : HEALTH_CRITICAL;
	}
}

enum health client_endpoint_health(const struct client_endpoint *e)
{
	return endpoint_state_health(e, e->state);
}

const struct destination *client_endpoint_destinations(const struct client_endpoint *e,
						       size_t *count)
{
	*count = e->is_mixed ? e->recent_count : 1;
	return e->is_mixed ? e->recent : &e->current;
}

static bool leads_to(const struct model *m, const struct client_endpoint *e, uint32_t master_id)
{
	return e->state == LEADS_TO_MASTER &&
	       e->current.node_id == model_node_resolve(m, master_id);
}

const struct client_endpoint *group_pending_endpoint(const struct model *m, const struct group *g,
						     uint32_t master_id)
{
	FOR_EACH_GROUP_ENDPOINT(e, m, g)
		if (e->group_id != 0 && e->state != LEADS_TO_PROXY && e->state != LEADS_UNCHECKED &&
		    !leads_to(m, e, master_id))
			return e;
	return NULL;
}

/* Kubernetes operators update a Service every 60 s at worst. Without Sentinels, the caller may move
 * the endpoint itself after redoubt has exited. */
int64_t group_endpoint_wait_ms(const struct group *g)
{
	return g && g->view_count > 0 ? 120000 : 5000;
}

int64_t group_endpoints_followed_ms(const struct model *m, const struct group *g,
				    uint32_t master_id)
{
	int64_t last_ms = 0;

	if (group_pending_endpoint(m, g, master_id))
		return 0;
	FOR_EACH_GROUP_ENDPOINT(e, m, g)
		if (leads_to(m, e, master_id) && e->arrived_ms > last_ms)
			last_ms = e->arrived_ms;
	return last_ms;
}
