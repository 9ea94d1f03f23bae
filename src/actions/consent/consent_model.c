#include "actions/consent/consent_model.h"

#include <string.h>

#include "base/mem.h"

/* The stream of a master whose promotion only ROLE has reported. No replication id has this digest. */
#define UNREPORTED_STREAM (-1)

struct consent *consent_new(void)
{
	struct consent *c = mem_alloc(sizeof(*c));

	c->old_master = c->new_master = CONSENT_NONE;
	return c;
}

static size_t find_newcomer(const struct consent *c)
{
	for (size_t i = 0; i < c->count; i++)
		if (c->servers[i].node_id == NEWCOMER_ID)
			return i;
	return CONSENT_NONE;
}

size_t consent_find(const struct consent *c, const struct model *m, uint32_t node_id)
{
	uint32_t id = model_node_resolve(m, node_id);

	if (node_id == NEWCOMER_ID)
		return find_newcomer(c);
	for (size_t i = 0; id != 0 && i < c->count; i++)
		if (model_node_resolve(m, c->servers[i].node_id) == id)
			return i;
	return CONSENT_NONE;
}

/* --- reports ---------------------------------------------------------------------------------- */

static bool is_on_this_connection(const struct node *n, int64_t at_ms)
{
	return node_is_connected(n) && at_ms != 0 && at_ms >= n->link.since_ms;
}

/* Without the permission for INFO, only an unbroken connection identifies a data node. */
static bool has_current_report(const struct node *n)
{
	if (n->is_sentinel)
		return is_on_this_connection(n, n->masters_at_ms);
	return is_on_this_connection(n, n->info_at_ms) ||
	       (node_is_connected(n) && node_denies_info(n));
}

static bool is_listed(const struct consent *c, const struct model *m, const struct node *n)
{
	return n && consent_find(c, m, n->id) != CONSENT_NONE;
}

static struct server_report report_of_info(const struct node *n)
{
	struct server_report report = {0};

	if (n->info_at_ms != 0)
		report = consent_report_of(&n->info);
	memcpy(report.run_id, n->run_id, sizeof(report.run_id));
	/* The model notes a promotion in n->info before the next INFO. */
	report.data.is_original = n->copy.held.is_original;
	report.started_ms = node_started_ms(n) != 0 ? node_started_ms(n) + 1000 : 0;
	return report;
}

static void raise_offset(struct data_set *data, int64_t offset)
{
	if (data->depth == 0 || offset <= data->lineage[0].offset)
		return;
	data->lineage[0].offset = offset;
	data->last_write = data->lineage[0];
}

/* True if n has become master since its last INFO. */
static bool is_newly_promoted(const struct node *n, int64_t replica_ms)
{
	if (!node_says_master(n))
		return false;
	if (!n->copy.held.is_original)
		return true;
	return n->info_at_ms <= replica_ms && replica_ms < n->role_fast_at_ms;
}

/* Adds what ROLE has reported since the last INFO. */
static void add_role(struct server_report *report, const struct node *n,
		     const struct consent_server *s)
{
	const struct role_facts *role = &n->role_fast;
	const struct stream_position *reached =
	    data_set_reach(&s->latest.data, report->data.lineage[0].stream);

	if (reached && s->latest.connected_ms == n->link.since_ms)
		raise_offset(&report->data, reached->offset);
	if (is_newly_promoted(n, s->replica_ms)) {
		data_set_advance(&report->data, UNREPORTED_STREAM, role->offset);
		report->data.last_write = report->data.lineage[0];
		report->data.is_original = false;
		report->role = ROLE_MASTER;
		return;
	}
	if (n->role_fast_at_ms < n->info_at_ms)
		return;
	if (role->role == report->role && listed_digest(&role->master) == report->upstream)
		raise_offset(&report->data, role->offset);
	if (n->role_fast_at_ms == n->info_at_ms)
		return;
	report->role = role->role;
	report->upstream = listed_digest(&role->master);
	report->is_empty = false;
}

/* ROLE reports a parked server with the host that it was given. */
static bool replicates_from_member(const struct consent *c, const struct model *m,
				   const struct node *n)
{
	const struct endpoint *master =
	    n->role_fast_at_ms > n->info_at_ms ? &n->role_fast.master : &n->info.master;

	if (master->port == 0 || is_listed(c, m, model_find_node(m, n->deployment_id, master)))
		return true;
	return endpoint_equal(master, &n->info.master) &&
	       is_listed(c, m, model_node(m, n->upstream_id));
}

static bool monitors_member(const struct consent *c, const struct model *m, const struct group *g,
			    const struct node *sentinel)
{
	const struct sentinel_view *v = g ? group_view_of(m, g, sentinel->id) : NULL;

	return v && is_on_this_connection(sentinel, v->at_ms) &&
	       is_listed(c, m, group_named(m, g, v));
}

static struct server_report current_report(const struct consent *c, const struct model *m,
					   const struct group *g, const struct node *n,
					   const struct consent_server *s)
{
	struct server_report report = {0};

	if (is_on_this_connection(n, n->info_at_ms))
		report = report_of_info(n);
	report.connected_ms = n->link.since_ms;
	if (n->is_sentinel) {
		report.names_member = monitors_member(c, m, g, n);
	} else if (is_on_this_connection(n, n->info_at_ms)) {
		add_role(&report, n, s);
		report.names_member = replicates_from_member(c, m, n);
	}
	return report;
}

/* A node id follows its address, and a virtual IP can move to another process. */
static const struct node *node_of(const struct consent_server *s, const struct model *m,
				  const struct group *g)
{
	const struct node *n = g ? model_find_node(m, g->deployment_id, &s->addr) : NULL;

	if (n && n->run_id[0] != '\0' && strcmp(n->run_id, s->confirmed.run_id) == 0)
		return n;
	return model_node(m, s->node_id);
}

void consent_observe(struct consent *c, const struct model *m, uint32_t group_id)
{
	const struct group *g = model_group(m, group_id);

	for (size_t i = 0; i < c->count; i++) {
		struct consent_server *s = &c->servers[i];
		const struct node *n = node_of(s, m, g);

		if (s->node_id == NEWCOMER_ID)
			continue;
		s->is_current = false;
		if (!n)
			continue;
		s->node_id = n->id;
		if (!has_current_report(n))
			continue;
		struct server_report report = current_report(c, m, g, n, s);

		if (report.role == ROLE_REPLICA && n->role_fast_at_ms > s->replica_ms)
			s->replica_ms = n->role_fast_at_ms;
		consent_update(c, i, &report);
	}
}

/* --- the list of servers ---------------------------------------------------------------------- */

/* Returns NULL if n is NULL or listed already, or if there is no room. */
static struct consent_server *append(struct consent *c, const struct model *m, const struct node *n)
{
	if (!n || is_listed(c, m, n) || c->count == CONSENT_SERVERS_MAX)
		return NULL;
	struct consent_server *s = &c->servers[c->count++];

	*s = (struct consent_server){.node_id = n->id, .addr = n->addr};
	s->is_sentinel = n->is_sentinel;
	return s;
}

size_t consent_add(struct consent *c, const struct model *m, uint32_t node_id)
{
	const struct node *n = model_node(m, node_id);
	struct consent_server *s = append(c, m, n);

	if (s) {
		s->confirmed = report_of_info(n);
		s->confirmed.connected_ms = has_current_report(n) ? n->link.since_ms : 0;
		s->latest = s->confirmed;
	}
	return consent_find(c, m, node_id);
}

void consent_add_old_master(struct consent *c, const struct model *m, uint32_t node_id,
			    uint32_t replica_id)
{
	const struct node *replica = model_node(m, replica_id);

	c->old_master = consent_add(c, m, node_id);
	if (c->old_master == CONSENT_NONE || !replica || model_node(m, node_id)->info_at_ms != 0)
		return;
	struct data_set *data = &c->servers[c->old_master].confirmed.data;

	c->servers[c->old_master].confirmed.role = ROLE_MASTER;
	data_set_advance(data, data_stream_of(replica->info.replid), 0);
	data->last_write = data->lineage[0];
}

void consent_add_newcomers(struct consent *c, const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		append(c, m, n);
	for (size_t i = 0; g && i < g->view_count; i++)
		append(c, m, model_node(m, g->views[i].sentinel_id));
}

/* --- a server outside the model --------------------------------------------------------------- */

void consent_report_newcomer(struct consent *c, const struct endpoint *addr,
			     const struct server_report *report)
{
	if (find_newcomer(c) == CONSENT_NONE && c->count < CONSENT_SERVERS_MAX)
		c->servers[c->count++] = (struct consent_server){
		    .node_id = NEWCOMER_ID, .addr = *addr, .confirmed = *report};
	if (find_newcomer(c) != CONSENT_NONE)
		consent_update(c, find_newcomer(c), report);
}

void consent_lose_newcomer(struct consent *c)
{
	if (find_newcomer(c) != CONSENT_NONE)
		c->servers[find_newcomer(c)].is_current = false;
}
