/* Applies the write store's reports on lost writes to the model. The store
 * (src/features/lost_writes/write_store.h) reports every change of a counter, but only significant
 * changes become events. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/failover/failovers.h"
#include "model/lost_writes/lost_writes.h"
#include "model/store.h"

#define EVENT_REPEAT_MS 10000

/* --- a group's lost-writes entries ------------------------------------------------------------ */

static struct group *group_of_node(const struct model *m, uint32_t node_id)
{
	const struct node *n = node_get(m, node_id);

	return n ? group_get(m, n->group_id) : NULL;
}

static struct group *group_of(const struct model *m, const struct kept_facts *f)
{
	struct group *g = group_get(m, f->group_id);

	g = g ? g : group_of_node(m, f->new_master_id);
	return g ? g : group_of_node(m, f->old_master_id);
}

/* True if both ids refer to the same node. A merged node has two ids, and the id of a removed node
 * no longer resolves. */
static bool same_node(const struct model *m, uint32_t a, uint32_t b)
{
	uint32_t resolved = model_node_resolve(m, a);

	return a == b || (resolved != 0 && resolved == model_node_resolve(m, b));
}

static bool is_same_entry(const struct model *m, const struct kept_writes *k,
			  const struct kept_facts *f)
{
	if (k->facts.divergence_id != 0 && f->divergence_id != 0)
		return k->facts.divergence_id == f->divergence_id;
	return same_node(m, k->facts.old_master_id, f->old_master_id) &&
	       (k->facts.since_ms == f->since_ms || k->facts.since_ms == 0 || f->since_ms == 0);
}

/* Returns the index of the latest entry about the same writes, or g->kept_count if there is
 * none. */
static size_t find_entry(const struct model *m, const struct group *g, const struct kept_facts *f)
{
	for (size_t i = g->kept_count; i-- > 0;)
		if (is_same_entry(m, &g->kept[i], f))
			return i;
	return g->kept_count;
}

static void drop_entry(struct group *g, size_t at)
{
	memmove(&g->kept[at], &g->kept[at + 1], (g->kept_count - at - 1) * sizeof(*g->kept));
	g->kept_count--;
}

/* If the list is full, drops the oldest entry that needs no operator decision, or else the oldest
 * entry. */
static void make_room(struct group *g)
{
	size_t at = 0;

	if (g->kept_count < LOST_WRITES_ENTRIES_MAX)
		return;
	while (at < g->kept_count && lost_writes_entry_is_open(&g->kept[at]))
		at++;
	drop_entry(g, at < g->kept_count ? at : 0);
}

static struct kept_writes *add_entry(struct group *g)
{
	struct kept_writes *list;

	make_room(g);
	list = mem_alloc((g->kept_count + 1) * sizeof(*list));
	if (g->kept_count > 0)
		memcpy(list, g->kept, g->kept_count * sizeof(*list));
	free(g->kept);
	g->kept = list;
	return &list[g->kept_count++];
}

static struct group *successor_group(const struct model *m, const struct group *g)
{
	for (size_t i = g->kept_count; i-- > 0;) {
		struct group *successor = group_of(m, &g->kept[i].facts);

		if (successor && successor != g)
			return successor;
	}
	return NULL;
}

void kept_move(const struct model *m, struct group *from, struct group *to)
{
	if (!to)
		to = successor_group(m, from);
	if (!to)
		return;
	for (size_t i = 0; i < from->kept_count; i++)
		if (find_entry(m, to, &from->kept[i].facts) == to->kept_count)
			*add_entry(to) = from->kept[i];
	from->kept_count = 0;
}

void kept_adopt(const struct model *m, uint32_t group_id, const struct kept_writes *k)
{
	struct group *g = group_get(m, group_id);

	if (g && find_entry(m, g, &k->facts) == g->kept_count)
		*add_entry(g) = *k;
}

/* --- events ----------------------------------------------------------------------------------- */

/* True if the warning has ended without a decision that this process knows of. */
static bool is_withdrawn(const struct kept_facts *f)
{
	return f->state == LOST_WRITES_NONE ||
	       (f->state == LOST_WRITES_ELSEWHERE && !lost_writes_are_undecided(f));
}

static enum event_kind kind_of(const struct kept_facts *f)
{
	static const enum event_kind kinds[] = {
	    [LOST_WRITES_GROWING] = EVENT_WRITES_KEPT,
	    [LOST_WRITES_ALL_KEPT] = EVENT_WRITES_KEPT,
	    [LOST_WRITES_PARTLY_GONE] = EVENT_WRITES_LOST,
	    [LOST_WRITES_GONE] = EVENT_WRITES_LOST,
	    [LOST_WRITES_RESTORED] = EVENT_WRITES_GIVEN_BACK,
	    [LOST_WRITES_SAVED] = EVENT_WRITES_SAVED,
	    [LOST_WRITES_DISMISSED] = EVENT_WRITES_DISMISSED,
	    [LOST_WRITES_ELSEWHERE] = EVENT_WRITES_KEPT,
	};

	if (is_withdrawn(f))
		return EVENT_WRITES_KEPT_OVER;
	return lost_writes_some_gone(f) ? EVENT_WRITES_LOST : kinds[f->state];
}

static bool is_decided(enum lost_writes_state s)
{
	return s == LOST_WRITES_RESTORED || s == LOST_WRITES_SAVED || s == LOST_WRITES_DISMISSED;
}

static bool needs_event(const struct model *m, const struct kept_writes *k)
{
	const struct kept_facts *f = &k->facts;

	if (is_withdrawn(f))
		return k->logged_state == LOST_WRITES_ELSEWHERE ||
		       (f->state == LOST_WRITES_NONE && k->logged_state != LOST_WRITES_NONE);
	if (!is_decided(f->state) && !lost_writes_entry_is_open(k))
		return false;
	/* Log the first report and each state change. A return to GROWING is logged only once the
	 * counts have doubled. */
	if (k->logged_state == LOST_WRITES_NONE ||
	    (f->state != k->logged_state && f->state != LOST_WRITES_GROWING))
		return true;
	if (lost_writes_some_gone(f) && f->lost_bytes > 0 && k->logged_lost_bytes == 0)
		return true;
	return m->now_ms - k->logged_ms >= EVENT_REPEAT_MS &&
	       (f->writes > 2 * k->logged_writes ||
		(f->lost_bytes > 0 && f->lost_bytes / 2 > k->logged_lost_bytes));
}

static void log_event(struct model *m, const struct group *g, struct kept_writes *k)
{
	const struct kept_facts *f = &k->facts;
	char detail[LOST_WRITES_TEXT_BYTES];

	if (is_decided(f->state) || is_withdrawn(f))
		lost_writes_decision_text(f, k->old_master, detail);
	else
		lost_writes_text(f, k->old_master, detail);
	k->logged_state = is_withdrawn(f) ? LOST_WRITES_NONE : f->state;
	k->logged_ms = m->now_ms;
	k->logged_writes = f->writes;
	k->logged_lost_bytes = f->lost_bytes > 0 ? f->lost_bytes : 0;
	model_event(m, &(struct event_args){.kind = kind_of(f),
					    .deployment_id = g->deployment_id,
					    .node_id = model_node_resolve(m, f->old_master_id),
					    .group_id = g->id,
					    .subject = g->name,
					    .addr = k->old_master,
					    .detail = detail});
}

/* --- observations ----------------------------------------------------------------------------- */

static void copy_node_address(const struct model *m, uint32_t *node_id,
			      char out[static ENDPOINT_TEXT_BYTES])
{
	const struct node *n = node_get(m, *node_id);
	char addr[ENDPOINT_TEXT_BYTES];

	/* A damaged recording may contain an invalid node id. */
	if (*node_id > m->node_count)
		*node_id = 0;
	if (n)
		text_format(out, ENDPOINT_TEXT_BYTES, "%s", endpoint_format(&n->addr, addr));
}

/* The old master may have left the deployment before the store reports its writes. */
static void recall_old_master(const struct model *m, struct kept_writes *k)
{
	for (size_t i = 0; k->facts.old_master_id != 0 && i < model_failover_count(m); i++) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->old_master_id == k->facts.old_master_id)
			text_format(k->old_master, sizeof(k->old_master), "%s", f->old_master);
	}
}

void apply_kept(struct model *m, const struct observation *obs)
{
	const struct kept_facts *f = obs->u.kept;
	struct group *g = group_of(m, f);
	struct kept_writes *k;
	size_t at;

	if (!g)
		return;
	at = find_entry(m, g, f);
	k = at < g->kept_count ? &g->kept[at] : add_entry(g);
	m->changed |= k->facts.state == f->state && !is_withdrawn(f) ? TOPIC_VALUES : TOPIC_HEALTH;
	k->facts = *f;
	k->facts.group_id = 0;
	if (f->state == LOST_WRITES_ALL_KEPT)
		k->facts.lost_bytes = 0;
	copy_node_address(m, &k->facts.old_master_id, k->old_master);
	copy_node_address(m, &k->facts.new_master_id, k->new_master);
	if (k->old_master[0] == '\0')
		recall_old_master(m, k);
	if (needs_event(m, k))
		log_event(m, g, k);
}
