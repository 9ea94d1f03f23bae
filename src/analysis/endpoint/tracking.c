#include "analysis/endpoint/tracking.h"

#include "analysis/endpoint/describe.h"
#include "model/contact.h"
#include "model/store.h"
#include "model/replication/second_master.h"
#include "analysis/state/server_state.h"

/* --- the servers and the master of an endpoint --- */

/* The Sentinels also list the run ids of nodes that redoubt cannot reach. */
static const struct node *identify(const struct model *m, struct destination *d)
{
	const struct node *n = d->run_id[0] ? node_by_key(m, "run:", d->run_id) : NULL;

	if (!n && d->run_id[0])
		n = node_by_key(m, "listed:", d->run_id);
	if (!n) /* it may have restarted since the sample */
		n = model_node(m, d->node_id);
	d->node_id = n ? n->id : 0;
	return n;
}

/* Returns a node that e leads to, or NULL. */
static const struct node *identify_all(struct model *m, struct client_endpoint *e)
{
	const uint32_t scope = m->scope;
	const struct node *found;

	m->scope = e->spec.profile;
	found = identify(m, &e->current);
	for (size_t i = 0; i < e->recent_count; i++) {
		const struct node *n = identify(m, &e->recent[i]);

		/* An endpoint that alternates between two masters stays with one of them. */
		if (!found || (n && e->is_mixed && e->group_id != 0 && n->group_id == e->group_id))
			found = n;
	}
	if (!found && e->spec.is_target)
		found = node_by_addr(m, &e->spec.addr);
	m->scope = scope;
	return found;
}

/*
 * Returns the group that the configuration names, or NULL. *first is the profile's first
 * deployment.
 */
static const struct group *configured_group(const struct model *m, const struct client_endpoint *e,
					    const struct deployment **first)
{
	const struct group *g = NULL;

	*first = NULL;
	for (size_t i = 0; !g && i < m->deployment_count; i++) {
		struct deployment *d = m->deployments[i];

		if (d->gone || d->profile != e->spec.profile)
			continue;
		if (!*first || ((*first)->group_count == 0 && d->group_count > 0))
			*first = d;
		if (e->spec.master[0])
			g = group_find(d, e->spec.master);
	}
	return g;
}

/* Without a configured master, an endpoint belongs to the group that it last led to. */
static void assign(const struct model *m, struct client_endpoint *e, const struct node *n)
{
	const struct deployment *d;
	const struct group *named = configured_group(m, e, &d), *g = named;
	const struct node *successor;

	n = n ? n : model_node(m, e->server_id);
	if (n && left_behind_by(m, n, &successor))
		n = successor;
	if (!g && n)
		g = model_group(m, n->group_id);
	if (!g && e->server_id != 0)
		g = model_group(m, e->group_id);
	if (g || n)
		d = model_deployment(m, g ? g->deployment_id : n->deployment_id);
	if (!g && d && d->group_count == 1)
		g = d->groups[0];
	e->deployment_id = d ? d->id : 0;
	e->group_id = g && d && d->kind != KIND_CLUSTER ? g->id : 0;
	e->lacks_master =
	    e->spec.master[0] && !named && d && d->group_count > 0 && d->groups[0]->view_count > 0;
}

/* --- the endpoint's state --- */

/* An unknown run id may be n after a restart, unless both processes ran at the same time. */
static bool is_other_process(const struct node *n, const struct destination *to)
{
	return n && n->run_id[0] && to->run_id[0] && n->info_at_ms > to->running_ms;
}

static bool is_foreign(const struct model *m, const struct deployment *d, const struct group *g,
		       const struct destination *to)
{
	if (!d || d->complete_ms == 0)
		return false;
	if (d->kind == KIND_CLUSTER && to->mode != MODE_CLUSTER)
		return true;
	if (g)
		return is_other_process(model_node(m, g->master_id), to);
	FOR_EACH_NODE(n, m, d->id)
		if (!n->is_sentinel && !is_other_process(n, to))
			return false;
	return true;
}

static enum endpoint_state state_of_server(const struct model *m, const struct client_endpoint *e,
					   const struct destination *to)
{
	const struct deployment *d = model_deployment(m, e->deployment_id);
	const struct group *g = model_group(m, e->group_id);
	const struct node *n = model_node(m, to->node_id), *successor;
	enum role role = n && n->info_at_ms > to->seen_ms ? server_last_role(n) : to->role;

	if (to->mode == MODE_SENTINEL)
		return LEADS_TO_SENTINEL;
	if (role == ROLE_REPLICA && to->mode != MODE_CLUSTER)
		return LEADS_TO_REPLICA;
	if (!n)
		return is_foreign(m, d, g, to) ? LEADS_TO_FOREIGN : LEADS_UNKNOWN;
	if (!g)
		return to->mode == MODE_CLUSTER ? LEADS_TO_CLUSTER : LEADS_UNKNOWN;
	if (left_behind_by(m, n, &successor))
		return LEADS_TO_OLD_MASTER;
	if (n->id == model_node_resolve(m, g->master_id) || group_promotes(m, g, n))
		return LEADS_TO_MASTER;
	if (n->group_id != 0 && n->group_id != g->id)
		return LEADS_TO_FOREIGN;
	/* A sample may show a promotion before the next poll does. */
	return node_says_replica(n) ? LEADS_UNKNOWN : LEADS_TO_OLD_MASTER;
}

static enum endpoint_state state_of_mix(const struct model *m, const struct client_endpoint *e)
{
	const struct destination *server = NULL;
	enum endpoint_state state;

	for (size_t i = 0; i < e->recent_count; i++) {
		if (e->recent[i].kind != SAMPLE_SERVER)
			continue;
		if (server)
			return LEADS_TO_SEVERAL;
		server = &e->recent[i];
	}
	state = server ? state_of_server(m, e, server) : LEADS_UNKNOWN;
	return endpoint_state_health(e, state) == HEALTH_CRITICAL ? state : LEADS_INTERMITTENTLY;
}

static enum endpoint_state state_of(const struct model *m, const struct client_endpoint *e)
{
	static const enum endpoint_state by_kind[SAMPLE_KINDS] = {
	    [SAMPLE_FAILED] = LEADS_NOWHERE,
	    [SAMPLE_NO_INFO] = LEADS_TO_PROXY,
	    [SAMPLE_DENIED] = LEADS_UNCHECKED,
	    [SAMPLE_BUSY] = LEADS_NOWHERE,
	};

	if (contact_is_lost(model_deployment(m, e->deployment_id)))
		return LEADS_UNKNOWN;
	if (e->lacks_master)
		return LEADS_UNCHECKED;
	if (e->is_mixed)
		return state_of_mix(m, e);
	return e->current.kind == SAMPLE_SERVER ? state_of_server(m, e, &e->current)
						: by_kind[e->current.kind];
}

/* --- events --- */

static void log_event(struct model *m, const struct client_endpoint *e, enum event_kind kind)
{
	const struct group *g = model_group(m, e->group_id);
	char addr[ENDPOINT_TEXT_BYTES], text[SENTENCE_BYTES];

	endpoint_format(&e->spec.addr, addr);
	model_event(
	    m, &(struct event_args){.kind = kind,
				    .severity = SEVERITY_WARNING,
				    .use_severity = client_endpoint_health(e) == HEALTH_WARNING,
				    .deployment_id = e->deployment_id,
				    .group_id = e->group_id,
				    .subject = g ? g->name : addr,
				    .addr = addr,
				    .detail = client_endpoint_sentence(m, e, text)});
}

static void log_changes(struct model *m, struct client_endpoint *e)
{
	uint32_t before = model_node_resolve(m, e->server_id),
		 now = e->is_mixed ? 0 : e->current.node_id;
	bool has_moved =
	    before != 0 && now != 0 && before != now && e->current.mode == MODE_STANDALONE;

	if (client_endpoint_health(e) >= HEALTH_WARNING) {
		if (has_moved || e->state != e->logged)
			log_event(m, e, EVENT_ENDPOINT_WRONG);
	} else if (endpoint_state_health(e, e->logged) >= HEALTH_WARNING) {
		log_event(m, e, EVENT_ENDPOINT_WRONG_OVER);
	} else if (has_moved) {
		log_event(m, e, EVENT_ENDPOINT_MOVED);
	}
	e->logged = e->state;
	if (has_moved)
		e->previous_id = before;
	if (now != 0)
		e->server_id = now;
}

void client_endpoint_update(struct model *m, struct client_endpoint *e)
{
	enum endpoint_state state;

	assign(m, e, identify_all(m, e));
	state = state_of(m, e);
	if (state != e->state) {
		e->state = state;
		e->since_ms = e->logged != LEADS_UNKNOWN ? m->now_ms : 0;
		m->changed |= TOPIC_HEALTH;
	}
	if (!e->is_conclusive || state == LEADS_UNKNOWN || e->deployment_id == 0)
		return;
	log_changes(m, e);
	client_endpoint_update_timeline(m, e);
}

void client_endpoints_update(struct model *m)
{
	for (size_t i = 0; i < m->endpoint_count; i++)
		client_endpoint_update(m, &m->endpoints[i]);
}
