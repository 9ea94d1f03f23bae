/* Saves and loads the whole model (keyframe.h). A model that is loaded is checked first. */
#include "io/recording/keyframe.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "io/recording/keyframe_private.h"
#include "model/copies/copy_record.h"
#include "model/failover/failovers.h"

/* --- checks of a loaded model ----------------------------------------------------------------- */

/* What the rest of the model relies on and no table says: ids that must lead somewhere, members that
 * know their group, lists that are searched. Makes the indexes along the way. */

static bool refuse(struct buf *err, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
static bool refuse(struct buf *err, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	if (err != NULL)
		buf_vaddf(err, fmt, ap);
	va_end(ap);
	return false;
}

static bool settle_deployment(struct deployment *d, uint32_t id, struct buf *err)
{
	d->id = id;
	if (d->gone && (d->group_count > 0 || d->cluster != NULL))
		return refuse(err, "deployment %u is gone, but holds something", id);
	if (!d->gone && (d->kind == KIND_CLUSTER) != (d->cluster != NULL))
		return refuse(err, "deployment %u does not match its kind", id);
	if (d->cluster != NULL && d->cluster->owner_count >= UINT16_MAX)
		return refuse(err, "deployment %u has too many owners of slots", id);
	return true;
}

/* By id, as they come: the list of members is in that order. */
static bool settle_node(struct model *m, struct node *n, struct buf *err)
{
	struct deployment *d = deployment_get(m, n->deployment_id);
	if (d == NULL)
		return refuse(err, "node %u is in no deployment that there is", n->id);
	if (n->upstream_id == n->id)
		return refuse(err, "node %u replicates from itself", n->id);
	*MEM_APPEND(d->member_ids, d->member_count, d->member_cap) = n->id;
	node_note_lost_addr(m, n);
	copy_record_restore(m, n);
	return true;
}

static bool in_order(const struct member_view *list, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (list[i].node_id == 0 || (i > 0 && list[i].node_id <= list[i - 1].node_id))
			return false;
	return true;
}

static bool index_group(struct model *m, struct group *g, struct buf *err)
{
	if (group_get(m, g->id) != NULL || g->id == 0 || g->id > m->next_group_id)
		return refuse(err, "group %u is there twice, or never was", g->id);
	group_index(m, g);
	return true;
}

/* Each member is in one group, and knows in which. */
static bool settle_members(const struct model *m, const struct deployment *d, const struct group *g,
			   bool *seen, struct buf *err)
{
	for (size_t i = 0; i < g->member_count; i++) {
		uint32_t id = g->member_ids[i];
		const struct node *n = m->nodes[id - 1];
		if (n == NULL || n->group_id != g->id || n->deployment_id != d->id || seen[id - 1])
			return refuse(err, "node %u is no member of group %u", id, g->id);
		seen[id - 1] = true;
	}
	return true;
}

static bool settle_group(struct model *m, struct deployment *d, size_t at, bool *seen,
			 struct buf *err)
{
	struct group *g = d->groups[at];
	g->deployment_id = d->id;
	if (!index_group(m, g, err) || !settle_members(m, d, g, seen, err))
		return false;
	/* Those of Sentinels are found by name, in that order. */
	if (d->kind == KIND_SENTINEL && at > 0 && strcmp(d->groups[at - 1]->name, g->name) >= 0)
		return refuse(err, "group %u is not where its name belongs", g->id);
	if (!in_order(g->replicas, g->replica_count) || !in_order(g->peers, g->peer_count))
		return refuse(err, "group %u has its members in disorder", g->id);
	for (size_t i = 0; i < g->view_count; i++)
		if (g->views[i].sentinel_id == 0)
			return refuse(err, "group %u is watched by nobody", g->id);
		else if (!in_order(g->views[i].replicas, g->views[i].replica_count) ||
			 !in_order(g->views[i].peers, g->views[i].peer_count))
			return refuse(err, "group %u has a view in disorder", g->id);
	return true;
}

static bool settle_groups(struct model *m, struct buf *err)
{
	bool *seen = mem_alloc(m->node_count * sizeof(*seen)), ok = true;
	for (size_t i = 0; ok && i < m->deployment_count; i++)
		for (size_t k = 0; ok && k < m->deployments[i]->group_count; k++)
			ok = settle_group(m, m->deployments[i], k, seen, err);
	for (size_t i = 0; ok && i < m->node_count; i++)
		if (m->nodes[i] != NULL && !seen[i] && m->nodes[i]->group_id != 0)
			ok = refuse(err, "node %u is in no group that there is", m->nodes[i]->id);
	free(seen);
	return ok;
}

/* In the order in which they began: the next one takes the id after the last. */
static bool settle_failovers(const struct model *m, struct buf *err)
{
	uint32_t before = 0;
	for (size_t i = 0; i < model_failover_count(m); i++) {
		uint32_t id = model_failover_at(m, i)->id;
		if (id <= before || id > m->last_failover_id)
			return refuse(err, "failover %u is out of order, or never was", id);
		before = id;
	}
	if (m->failovers_live > m->failover_count)
		return refuse(err, "more failovers run than there are");
	return true;
}

/* What the rest of the model relies on: ids, members, groups; makes what is derived from them. */
static bool state_settle(struct model *m, struct buf *err)
{
	for (size_t i = 0; i < m->deployment_count; i++)
		if (!settle_deployment(m->deployments[i], (uint32_t)i + 1, err))
			return false;
	for (size_t i = 0; i < m->node_count; i++)
		if (m->nodes[i] != NULL && !settle_node(m, m->nodes[i], err))
			return false;
	return settle_failovers(m, err) && settle_groups(m, err);
}

/* --- saving and loading ----------------------------------------------------------------------- */

void model_save(const struct model *m, struct buf *out)
{
	state_write(&state_model, m, m->now_ms, NULL, NULL, NULL, out);
}

void model_save_edited(const struct model *m, text_edit *edit, state_drain *drain, void *owner,
		       struct buf *out)
{
	state_write(&state_model, m, m->now_ms, edit, drain, owner, out);
}

struct model *model_load(const char *data, size_t len, struct buf *err)
{
	struct model *m = model_new(1);
	m->rules = RULES_1_4; /* unless the key frame has it */
	if (state_read(&state_model, m, m, data, len, err) && state_settle(m, err))
		return m;
	model_free(m);
	return NULL;
}

struct event_log *model_events_of_load(struct model *m)
{
	return m->events;
}

void model_enlarge_events_of_load(struct model *m, size_t more)
{
	size_t capacity = m->events->capacity + more;

	event_log_free(m->events);
	m->events = event_log_new(capacity);
}
