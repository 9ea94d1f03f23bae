#include "actions/switchover/journal.h"

#include <string.h>

#include "base/text.h"
#include "model/alias.h"

const char *setting_key_name(enum setting_key key)
{
	static const char *const names[SETTING_KEYS] = {
	    [SETTING_PRIORITY] = "replica-priority",
	    [SETTING_TIMEOUT] = "failover-timeout",
	    [SETTING_FENCE] = "min-replicas-to-write",
	};

	return names[key];
}

size_t journal_find_node(const struct journal *j, uint32_t node_id)
{
	for (size_t i = 0; node_id != 0 && i < j->node_count; i++)
		if (j->nodes[i].node_id == node_id)
			return i;
	return JOURNAL_NONE;
}

size_t journal_find_addr(const struct journal *j, const struct endpoint *addr)
{
	for (size_t i = 0; i < j->node_count; i++)
		if (endpoint_equal(&j->nodes[i].addr, addr) ||
		    (endpoint_is_set(addr) && endpoint_equal(&j->nodes[i].alias, addr)))
			return i;
	return JOURNAL_NONE;
}

static void add_node(struct journal *j, const struct node *n)
{
	struct journal_node *added;

	if (!n || j->node_count == JOURNAL_NODES_MAX || journal_find_node(j, n->id) != JOURNAL_NONE)
		return;
	added = &j->nodes[j->node_count++];
	added->node_id = n->id;
	added->addr = n->addr;
	added->is_sentinel = n->is_sentinel;
	added->full_syncs = n->info_at_ms != 0 ? n->info.sync_full : FACT_UNKNOWN;
	memcpy(added->run_id, n->run_id, sizeof(added->run_id));
}

static void add_alias(struct journal *j, const struct model *m, const struct node *replica)
{
	const struct node *master =
	    alias_is_taken(m, replica, &replica->info)
		? model_node(m, replica->upstream_id)
		: model_find_node(m, replica->deployment_id, &replica->info.master);
	size_t at = master ? journal_find_node(j, master->id) : JOURNAL_NONE;

	if (at != JOURNAL_NONE && !endpoint_equal(&master->addr, &replica->info.master))
		j->nodes[at].alias = replica->info.master;
}

void journal_begin(struct journal *j, const struct model *m, const struct group *g,
		   const struct node *old, const struct node *candidate)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	const struct sentinel_view *best = group_best_view(g);

	memset(j, 0, sizeof(*j));
	j->kind = d ? d->kind : KIND_REPLICATION;
	j->started_wall_ms = model_wall_ms(m, model_now_ms(m));
	j->epoch = best ? best->facts.config_epoch : 0;
	j->progress.offset = FACT_UNKNOWN;
	text_format(j->name, sizeof(j->name), "%s", g->name);
	memcpy(j->replid, old->info.replid, sizeof(j->replid));
	add_node(j, old);
	add_node(j, candidate);
	j->candidate = candidate ? journal_find_node(j, candidate->id) : JOURNAL_NONE;
	for (size_t i = 0; i < g->view_count; i++)
		add_node(j, model_node(m, g->views[i].sentinel_id));
	for (size_t i = 0; i < g->member_count; i++)
		add_node(j, model_node(m, g->member_ids[i]));
	for (size_t i = j->node_count; i-- > 0;)
		add_alias(j, m, model_node(m, j->nodes[i].node_id));
}

void journal_add_setting(struct journal *j, uint32_t node_id, enum setting_key key, int64_t before,
			 int64_t during)
{
	size_t node = journal_find_node(j, node_id);

	if (node != JOURNAL_NONE && j->setting_count < JOURNAL_SETTINGS_MAX)
		j->settings[j->setting_count++] =
		    (struct journal_setting){node, key, before, during};
}

void journal_record_setting(struct journal *j, uint32_t node_id, enum setting_key key,
			    bool is_restored)
{
	size_t node = journal_find_node(j, node_id);

	for (size_t i = 0; i < j->setting_count; i++) {
		uint32_t bit = UINT32_C(1) << i;

		if (j->settings[i].node != node || j->settings[i].key != key)
			continue;
		j->progress.changed |= bit;
		j->progress.restored = (j->progress.restored & ~bit) | (is_restored ? bit : 0);
	}
}

bool journal_is_temporary(const struct journal_setting *s, int64_t value)
{
	if (value == s->before)
		return false;
	return value == s->during ||
	       (s->key == SETTING_TIMEOUT && value == JOURNAL_TIMEOUT_ABORT_MS);
}

bool journal_has_changes(const struct journal *j)
{
	return j->progress.changed != 0 || j->progress.roles;
}

void journal_assume_all_sent(struct journal *j)
{
	j->progress = (struct journal_progress){
	    .changed = UINT32_MAX, .asked = UINT64_MAX, .roles = true, .offset = FACT_UNKNOWN};
}

static const struct node *member_at(const struct model *m, const struct deployment *d,
				    const struct endpoint *addr)
{
	const struct node *n = model_find_node(m, d->id, addr);

	return n && n->deployment_id == d->id ? n : NULL;
}

/*
 * True if a server of the journal still runs in d. Run ids are compared, because deployments in
 * different networks can have the same addresses.
 */
static bool is_of_deployment(const struct journal *j, const struct model *m,
			     const struct deployment *d)
{
	for (size_t i = 0; d->kind == j->kind && i < j->node_count; i++) {
		const struct node *n = member_at(m, d, &j->nodes[i].addr);

		if (n && n->run_id[0] != '\0' && strcmp(n->run_id, j->nodes[i].run_id) == 0)
			return true;
	}
	return false;
}

static const struct group *bind_nodes(struct journal *j, const struct model *m,
				      const struct deployment *d)
{
	const struct group *g = NULL;

	for (size_t i = 0; i < j->node_count; i++) {
		const struct node *n = model_find_node(m, d->id, &j->nodes[i].addr);

		j->nodes[i].node_id = n ? n->id : 0;
		if (n && !n->is_sentinel && !g)
			g = model_group(m, n->group_id);
	}
	return g;
}

const struct group *journal_bind(struct journal *j, const struct model *m)
{
	FOR_EACH_DEPLOYMENT(d, m)
		if (is_of_deployment(j, m, d))
			return bind_nodes(j, m, d);
	return NULL;
}
