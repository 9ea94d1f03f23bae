#include "model/failover/manager.h"

#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/sentinel/unlisted.h"
#include "model/server_kind.h"
#include "model/store.h"

/* See redis_demote in the resource agent ocf:heartbeat:redis. */
#define PACEMAKER_PLACEHOLDER "no-such-master"
#define HELLO_PAUSE_MS        3000 /* SENTINEL_PUBLISH_PERIOD is 2 s */

void model_name_manager(struct model *m, uint32_t profile, const char *name)
{
	struct named_manager *entry = MEM_APPEND(m->managers, m->manager_count, m->manager_cap);

	entry->profile = profile;
	text_clean(entry->name, sizeof(entry->name), name, strlen(name));
}

const char *deployment_named_manager(const struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < m->manager_count; i++)
		if (m->managers[i].profile == d->profile)
			return m->managers[i].name;
	return NULL;
}

static bool refuses_subscription(const struct node *n)
{
	return n->event_link.lost_ms != 0 && (n->event_link.error == ERROR_NOPERM ||
					      n->event_link.error == ERROR_UNKNOWN_COMMAND);
}

/* Sentinels subscribe on the master and on its replicas, which few applications do. */
static bool suggests_sentinels(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);

	if (n->watchers != FACT_UNKNOWN || n->info.role != ROLE_REPLICA || n->info.channels <= 0)
		return false;
	return node_answers(n) && (!master || master->info_at_ms == 0 || master->info.channels > 0);
}

bool manager_needs_publishes(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	return suggests_sentinels(m, n) && d && d->kind == KIND_REPLICATION &&
	       (!n->publish_has_paused || n->info.master_link_up != 1);
}

bool manager_is_undecided(const struct model *m, const struct node *n)
{
	return manager_needs_publishes(m, n) && n->info.master_link_up != 1 &&
	       !n->publish_has_paused && !n->publish_is_direct;
}

void manager_count_publishes(struct model *m, const struct observation *obs, struct node *n)
{
	bool is_unlinked = n->info.master_link_up != 1, had_paused = n->publish_has_paused;

	if (!manager_needs_publishes(m, n))
		return;
	if (n->publish_calls_ms == 0 || n->publish_calls != obs->u.commands->publish_calls) {
		n->publish_is_direct = is_unlinked && n->publish_was_unlinked;
		n->publish_has_paused &= !n->publish_is_direct;
		n->publish_calls = obs->u.commands->publish_calls;
		n->publish_calls_ms = m->now_ms;
		n->publish_was_unlinked = is_unlinked;
	} else if (obs->sent_ms - n->publish_calls_ms >= HELLO_PAUSE_MS) {
		n->publish_has_paused = true;
	}
	if (n->publish_has_paused != had_paused)
		m->changed |= TOPIC_HEALTH;
}

/* Returns a name for Sentinels whose addresses redoubt may not read, or NULL. */
static const char *hidden_sentinels(const struct model *m, const struct deployment *d)
{
	const char *name = NULL;

	FOR_EACH_NODE(n, m, d->id) {
		if (n->is_sentinel)
			return NULL;
		if (n->watchers > 0 && refuses_subscription(n))
			name = "Sentinel";
		else if (!name && suggests_sentinels(m, n) && !n->publish_has_paused)
			name = "a suspected Sentinel";
	}
	return name;
}

static const char *named_or_recognised(const struct model *m, const struct deployment *d)
{
	const char *name = deployment_named_manager(m, d);

	return !name && d->has_pacemaker ? "Pacemaker" : name;
}

const char *deployment_manager(const struct model *m, const struct deployment *d)
{
	const char *name = d ? named_or_recognised(m, d) : NULL;

	if (!name && d && d->kind == KIND_REPLICATION)
		name = hidden_sentinels(m, d);
	return name && !deployment_provider(m, d) ? name : NULL;
}

bool deployment_has_manager_tool(const struct model *m, const struct deployment *d)
{
	return named_or_recognised(m, d) && !deployment_provider(m, d);
}

const char *group_manager(const struct model *m, const struct group *g)
{
	return g ? deployment_manager(m, model_deployment(m, g->deployment_id)) : NULL;
}

/* --- Pacemaker's placeholder ------------------------------------------------------------------ */

bool info_awaits_manager(const struct model *m, const struct info_facts *f)
{
	return f->role == ROLE_REPLICA && f->master_link_up != 1 && m->rules >= RULES_1_7 &&
	       strcmp(f->master.host, PACEMAKER_PLACEHOLDER) == 0;
}

bool node_awaits_manager(const struct model *m, const struct node *n)
{
	return n && n->info_at_ms != 0 && info_awaits_manager(m, &n->info);
}

static bool has_replid(const struct node *n, const char *replid)
{
	return replid_is_set(replid) &&
	       (strcmp(n->info.replid, replid) == 0 || strcmp(n->info.replid2, replid) == 0);
}

/* A held server has no link, so only its history shows where it belongs. */
static bool are_peers(const struct model *m, const struct node *a, const struct node *b)
{
	return a != b && (node_awaits_manager(m, a) || node_awaits_manager(m, b)) &&
	       (has_replid(a, b->info.replid) || has_replid(a, b->info.replid2));
}

static void join_peers(struct model *m, const struct node *n)
{
	const struct node *other;

	for (size_t cursor = 0; (other = model_next_node(m, &cursor));) {
		const struct deployment *own = deployment_get(m, n->deployment_id);
		const struct deployment *d = deployment_get(m, other->deployment_id);

		if (d && d != own && d->kind == KIND_REPLICATION && d->profile == own->profile &&
		    are_peers(m, n, other))
			deployment_merge(m, own->id, d->id);
	}
}

void manager_observe(struct model *m, const struct node *n)
{
	struct deployment *d = deployment_get(m, n->deployment_id);

	if (!d || d->kind != KIND_REPLICATION)
		return;
	if (node_awaits_manager(m, n) && !d->has_pacemaker) {
		d->has_pacemaker = true;
		m->changed |= TOPIC_HEALTH;
	}
	if (m->changed & TOPIC_TOPOLOGY)
		join_peers(m, n);
}

const struct node *manager_placed_peer(const struct model *m, const struct node *n)
{
	FOR_EACH_NODE(other, m, n->deployment_id)
		if (other->group_id != 0 && are_peers(m, n, other))
			return other;
	return NULL;
}
