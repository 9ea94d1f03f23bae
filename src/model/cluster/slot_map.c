/*
 * Builds the slot map from CLUSTER NODES replies, which can disagree while slots move.
 *
 * A node's report about its own slots overrides the reports of other nodes. If two nodes claim a
 * slot, the higher config epoch wins. When an owner gives up a slot, the new owner is taken from
 * the same reply, because the new owner's last reply may be many polls old.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"
#include "model/cluster/bus_reports.h"
#include "model/cluster/cluster_state.h"
#include "model/cluster/cluster_store.h"
#include "model/cluster/slot_text.h"
#include "model/cluster/slots.h"

/* For this long after a slot moved, its new owner's reply may not show the slot yet. */
#define HANDOVER_SETTLE_MS 1000
/* The most (source, target) pairs that are logged for one change of the map. */
#define MOVES_MAX 32
/* A resharding is logged at its start, and again when no slot has moved for this long. */
#define MOVES_QUIET_MS  5000
#define MOVES_FORGET_MS 60000
#define MOVES_POLL_MS   500
/* The first replies may show only part of the cluster, so new slot owners are not logged yet. */
#define PARTIAL_MAP_MS 3000

void cluster_free(struct cluster *c)
{
	if (!c)
		return;
	free(c->owners);
	free(c->shares);
	free(c->spares);
	free(c->moves);
	free(c->migrations);
	free(c->heat);
	bus_reports_free(c);
	free(c);
}

/* --- what a node claims -------------------------------------------------------------------- */

bool slots_are_same(const struct cluster_member *cm, const struct cluster_node_line *line)
{
	return cm->slot_count == line->slot_count &&
	       (line->slot_count == 0 ||
		memcmp(cm->slots, line->slots, line->slot_count * sizeof(*line->slots)) == 0);
}

/* True for a peer that has missed the failover of n, as beyond a partition. */
static bool lists_former_slots(const struct model *m, const struct node *n,
			       const struct cluster_node_line *line)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct node *owner = line->slot_count > 0 && !node_has_slots(n)
				       ? model_node(m, slot_owner(d, line->slots[0].first))
				       : NULL;

	return owner && owner->member && owner->member->config_epoch > line->config_epoch;
}

static bool has_owner_for(const struct cluster_nodes_facts *f, unsigned slot)
{
	for (size_t i = 0; i < f->count; i++)
		for (size_t k = 0; k < f->lines[i].slot_count; k++)
			if (f->lines[i].slots[k].first <= slot && slot <= f->lines[i].slots[k].last)
				return true;
	return false;
}

/*
 * True if the reply f has no owner for the slots of n. Gossip carries no slots, so a node that joins
 * after the failure of n never learns them (cluster_legacy.c:clusterProcessGossipSection).
 */
static bool lacks_slots_of(const struct model *m, const struct node *n,
			   const struct cluster_nodes_facts *f,
			   const struct cluster_node_line *line)
{
	return m->rules >= RULES_1_7 && line->slot_count == 0 && node_has_slots(n) &&
	       line->config_epoch == n->member->config_epoch && !(line->flags & CFLAG_SLAVE) &&
	       !has_owner_for(f, n->member->slots[0].first);
}

void slots_claim(struct model *m, struct node *n, const struct cluster_nodes_facts *f,
		 const struct cluster_node_line *line)
{
	struct cluster_member *cm = n->member;
	bool self = line->flags & CFLAG_MYSELF;
	bool has_own_report = cm->self_claimed && n->link.state == LINK_UP;

	if (!self && (line->config_epoch < cm->config_epoch ||
		      (line->config_epoch == cm->config_epoch && has_own_report)))
		return;
	if (!self && lacks_slots_of(m, n, f, line))
		return;
	cm->self_claimed = self;
	if (self)
		cm->self_ms = m->now_ms;
	cm->config_epoch = line->config_epoch;
	if (slots_are_same(cm, line) || (!self && lists_former_slots(m, n, line)))
		return;
	free(cm->slots);
	cm->slots = mem_alloc((line->slot_count + 1) * sizeof(*cm->slots));
	if (line->slot_count > 0)
		memcpy(cm->slots, line->slots, line->slot_count * sizeof(*cm->slots));
	cm->slot_count = line->slot_count;
	deployment_get(m, n->deployment_id)->regroup = true; /* shards are in slot order */
	m->changed |= TOPIC_TOPOLOGY;
}

/* --- moves --------------------------------------------------------------------------------- */

static void moves_add_slot(struct slot_move *moves, size_t *count, uint32_t from, uint32_t to,
			   unsigned slot)
{
	const struct slot_range one = {(uint16_t)slot, (uint16_t)slot};
	size_t i = 0;

	while (i < *count && (moves[i].from != from || moves[i].to != to))
		i++;
	if (i == MOVES_MAX)
		return;
	if (i == *count)
		moves[(*count)++] = (struct slot_move){.from = from, .to = to};
	moves[i].untold++;
	slot_ranges_add(moves[i].ranges, &moves[i].range_count, MOVE_RANGES_MAX, one);
}

static void move_add(struct slot_move *mv, const struct slot_move *more)
{
	mv->untold += more->untold;
	for (size_t i = 0; i < more->range_count; i++)
		slot_ranges_add(mv->ranges, &mv->range_count, MOVE_RANGES_MAX, more->ranges[i]);
}

static uint64_t log_move(struct model *m, const struct deployment *d, struct slot_move *mv,
			 const struct node *by)
{
	const struct node *from = node_get(m, mv->from), *to = node_get(m, mv->to);
	const struct node *about = to ? to : from;
	const struct slot_summary summary = {mv->ranges, mv->range_count, mv->untold,
					     mv->total > 0};
	char a[ENDPOINT_TEXT_BYTES] = "", b[ENDPOINT_TEXT_BYTES] = "", total_text[64] = "";
	char age[UNITS_BYTES], slots[SLOTS_TEXT_BYTES];
	char detail[2 * ENDPOINT_TEXT_BYTES + SLOTS_TEXT_BYTES + 80];
	struct event_args args = {.kind = EVENT_SLOTS_MOVED,
				  .use_severity = true,
				  .severity = to ? SEVERITY_NOTICE : SEVERITY_CRITICAL,
				  .deployment_id = d->id,
				  .node_id = about ? about->id : 0,
				  .subject = d->name,
				  .addr = to ? b : a,
				  .detail = detail,
				  .by = by};

	if (mv->total > 0)
		snprintf(total_text, sizeof(total_text), "; %u within %s", mv->total + mv->untold,
			 units_age(mv->last_ms - mv->since_ms, age));
	text_format(detail, sizeof(detail), "%s: %s -> %s%s", slots_text(&summary, slots),
		    from ? endpoint_format(&from->addr, a) : "no owner",
		    to ? endpoint_format(&to->addr, b) : "no owner", total_text);
	slots_text_cut(&summary, args.n);
	mv->total += mv->untold;
	mv->untold = 0;
	mv->range_count = 0;
	return model_event(m, &args);
}

static struct slot_move *move_running(struct model *m, struct cluster *c,
				      const struct slot_move *mv)
{
	for (size_t i = 0; i < c->move_count; i++)
		if (model_node_resolve(m, c->moves[i].from) == mv->from &&
		    model_node_resolve(m, c->moves[i].to) == mv->to)
			return &c->moves[i];
	return NULL;
}

/* Logs the first slots that move between two nodes immediately, and the rest when the move ends. */
static void moves_report(struct model *m, struct deployment *d, struct slot_move *moves,
			 size_t count)
{
	struct cluster *c = d->cluster;

	if (c->move_count == 0)
		c->resharded = 0;
	for (size_t i = 0; i < count; i++) {
		struct slot_move *mv = &moves[i], *running = move_running(m, c, mv);

		if (mv->from == 0 && m->now_ms - d->complete_ms < PARTIAL_MAP_MS)
			continue;
		if (running || (mv->to != 0 && slot_count_of(d, mv->from) > 0))
			c->resharded += mv->untold;
		if (running) {
			move_add(running, mv);
			running->last_ms = m->now_ms;
			continue;
		}
		mv->since_ms = mv->last_ms = m->now_ms;
		log_move(m, d, mv, model_heard(m));
		if (mv->from == 0 || mv->to == 0)
			continue;
		c->moves = mem_realloc(c->moves, (c->move_count + 1) * sizeof(*c->moves));
		c->moves[c->move_count++] = *mv;
	}
}

/*
 * A move ends when both nodes were polled after the last slot moved, and neither has an open slot.
 */
static bool is_over(const struct model *m, const struct slot_move *mv)
{
	const struct node *both[] = {node_get(m, mv->from), node_get(m, mv->to)};

	if (m->now_ms - mv->last_ms > MOVES_FORGET_MS)
		return true;
	if (m->now_ms - mv->last_ms < MOVES_QUIET_MS)
		return false;
	for (size_t i = 0; i < 2; i++)
		if (both[i] && both[i]->member && both[i]->link.state == LINK_UP &&
		    (both[i]->member->self_ms <= mv->last_ms || both[i]->member->open_count > 0))
			return false;
	return true;
}

/* Nodes are polled for CLUSTER NODES in turn, but only these two know which slots have moved. */
static void request_polls(const struct model *m, const struct slot_move *mv)
{
	const struct node *both[] = {node_get(m, mv->from), node_get(m, mv->to)};
	bool is_advancing = both[0] && both[1] && both[0]->group_id != both[1]->group_id &&
			    m->now_ms - mv->last_ms < MOVES_QUIET_MS;

	for (size_t i = 0; i < 2; i++)
		if (both[i] && both[i]->member &&
		    m->now_ms - both[i]->member->self_ms >=
			(is_advancing ? MOVES_POLL_MS : MOVES_QUIET_MS))
			both[i]->member->wanted_ms = m->now_ms;
}

/* Returns the node if it has replied to CLUSTER NODES since the last slot moved; else NULL. */
static const struct node *node_if_polled_since(const struct model *m, uint32_t id,
					       const struct slot_move *mv)
{
	const struct node *n = node_get(m, id);

	return n && n->member && n->member->self_ms > mv->last_ms ? n : NULL;
}

static void move_end(struct model *m, struct deployment *d, size_t at)
{
	struct cluster *c = d->cluster;
	struct slot_move *mv = &c->moves[at];
	const struct node *from = node_if_polled_since(m, mv->from, mv),
			  *to = node_if_polled_since(m, mv->to, mv);

	if (mv->untold > 0) {
		uint64_t seq = log_move(m, d, mv, to ? to : from);

		if (from && to)
			model_event_second(m, seq, from);
	}
	c->moves[at] = c->moves[--c->move_count];
}

void cluster_moves_end(struct model *m, struct deployment *d, const struct node *n)
{
	struct cluster *c = d->cluster;

	for (size_t i = c ? c->move_count : 0; i-- > 0;)
		if (node_get(m, c->moves[i].from) == n || node_get(m, c->moves[i].to) == n)
			move_end(m, d, i);
}

/* Letters stay while slots move. Afterwards they follow the order of the slots, as on a dashboard
 * that has just started: `owners` is in that order. */
static void settle_letters(struct model *m, struct deployment *d)
{
	for (size_t i = 0; i < d->group_count; i++) {
		struct group *g = d->groups[i];
		unsigned letter =
		    g->first_slot == SLOT_COUNT ? 0 : d->cluster->owner[g->first_slot] + 1u;

		if (g->letter != letter)
			m->changed |= TOPIC_TOPOLOGY;
		g->letter = letter;
	}
}

/* An owner that gave up its slots right after another handover must confirm that. */
static void poll_owners_without_slots(const struct model *m, const struct cluster *c)
{
	for (size_t i = 0; c && i < c->owner_count; i++) {
		const struct node *n = node_get(m, c->owners[i]);

		if (n && n->member && !node_has_slots(n) &&
		    m->now_ms - n->member->self_ms >= HANDOVER_SETTLE_MS)
			n->member->wanted_ms = m->now_ms;
	}
}

void cluster_moves_expire(struct model *m, struct deployment *d)
{
	struct cluster *c = d->cluster;

	poll_owners_without_slots(m, c);
	for (size_t i = c ? c->move_count : 0; i-- > 0;) {
		if (!is_over(m, &c->moves[i])) {
			request_polls(m, &c->moves[i]);
			continue;
		}
		move_end(m, d, i);
	}
	if (c && c->move_count == 0 && c->assigned == SLOT_COUNT)
		settle_letters(m, d);
}

/* --- the map ------------------------------------------------------------------------------- */

/* The owner's node id of each slot, 0 for none. Owned by the caller. */
static uint32_t *owners_by_slot(const struct model *m, const struct cluster *c)
{
	uint32_t *ids = mem_alloc(SLOT_COUNT * sizeof(*ids));
	uint16_t last = OWNER_NONE;
	uint32_t id = 0;

	for (unsigned slot = 0; slot < SLOT_COUNT; slot++) {
		if (c->owner[slot] != last) {
			last = c->owner[slot];
			id = last == OWNER_NONE ? 0 : model_node_resolve(m, c->owners[last]);
		}
		ids[slot] = id;
	}
	return ids;
}

/* Returns the node's index in c->owners, and appends the node if necessary. */
static uint16_t owner_index(const struct deployment *d, struct cluster *c, uint16_t *index,
			    uint32_t id)
{
	size_t at = deployment_member_place(d, id);

	if (id == 0 || at >= d->member_count || d->member_ids[at] != id)
		return OWNER_NONE;
	if (index[at] == OWNER_NONE && c->owner_count < OWNER_NONE) {
		c->owners =
		    mem_grow(c->owners, &c->owner_cap, c->owner_count + 1, sizeof(*c->owners));
		index[at] = (uint16_t)c->owner_count;
		c->owners[c->owner_count++] = id;
	}
	return index[at];
}

static void map_store(struct model *m, struct deployment *d, const uint32_t *before,
		      const uint32_t *now)
{
	struct cluster *c = d->cluster;
	struct slot_move moves[MOVES_MAX];
	size_t move_count = 0;
	uint16_t *index = mem_alloc((d->member_count + 1) * sizeof(*index)), at = OWNER_NONE;

	memset(index, 0xff, (d->member_count + 1) * sizeof(*index));
	c->owner_count = c->assigned = 0;
	free(c->shares);
	c->shares = NULL;
	for (unsigned slot = 0; slot < SLOT_COUNT; slot++) {
		if (slot == 0 || now[slot] != now[slot - 1])
			at = owner_index(d, c, index, now[slot]);
		c->owner[slot] = at;
		c->assigned += at != OWNER_NONE;
		if (c->mapped && now[slot] != before[slot])
			moves_add_slot(moves, &move_count, before[slot], now[slot], slot);
	}
	free(index);
	if (c->mapped)
		moves_report(m, d, moves, move_count);
	if (move_count > 0 || !c->mapped)
		m->changed |= TOPIC_TOPOLOGY | TOPIC_HEALTH;
	c->mapped = true;
}

/* A node that owns slots according to one CLUSTER NODES reply. */
struct listed_owner {
	const struct node *node;
	bool is_confirmed; /* its stored slots and config epoch match this reply */
};

struct node *member_by_id(const struct model *m, const char *id)
{
	struct node *n = node_by_key(m, "cluster:", id);

	return n && n->member && strcmp(n->cluster_id, id) == 0 ? n : NULL;
}

/* Returns an entry for each line of f, and sets named[slot] to the index of its owner plus 1. */
static struct listed_owner *read_listed_owners(const struct model *m, const struct node *by,
					       const struct cluster_nodes_facts *f, uint16_t *named)
{
	struct listed_owner *listed = mem_alloc((f->count + 1) * sizeof(*listed));

	for (size_t i = 0; i < f->count && i < OWNER_NONE; i++) {
		const struct cluster_node_line *line = &f->lines[i];

		if (line->slot_count == 0)
			continue;
		/* A node in handshake is not a member yet. */
		listed[i].node = !(line->flags & CFLAG_MYSELF) ? member_by_id(m, line->id)
				 : by->member                  ? by
							       : NULL;
		listed[i].is_confirmed =
		    listed[i].node && listed[i].node->member->config_epoch == line->config_epoch &&
		    slots_are_same(listed[i].node->member, line);
		for (size_t k = 0; listed[i].node && k < line->slot_count; k++)
			for (unsigned s = line->slots[k].first; s <= line->slots[k].last; s++)
				named[s] = (uint16_t)(i + 1);
	}
	return listed;
}

bool member_has_slot(const struct cluster_member *cm, unsigned slot)
{
	for (size_t i = 0; i < cm->slot_count && cm->slots[i].first <= slot; i++)
		if (slot <= cm->slots[i].last)
			return true;
	return false;
}

/*
 * Returns the owner of a slot on which the reply of `by` and the map disagree. `settled` means that
 * the reply is recent enough to reflect the last handover of a slot.
 */
static uint32_t decide_owner(const struct node *by, const struct node *old_owner,
			     const struct listed_owner *p, unsigned slot, bool settled)
{
	int64_t epoch = p && p->node->member ? p->node->member->config_epoch : 0;

	if (!old_owner || !old_owner->member)
		return p && p->is_confirmed ? p->node->id : 0;
	/* cluster.c:clusterCommand, SETSLOT NODE: the old owner redirects clients to the new one.
	 */
	if (old_owner == by && settled)
		return p ? p->node->id : 0;
	/* The higher config epoch wins (cluster.c:clusterUpdateSlotsConfigWith). */
	if (old_owner != by && p && p->is_confirmed &&
	    (epoch > old_owner->member->config_epoch ||
	     (epoch == old_owner->member->config_epoch &&
	      !member_has_slot(old_owner->member, slot))))
		return p->node->id;
	return old_owner->id;
}

/* True if the map assigns all slots of the line to its node. Adds their number to *slots. */
static bool owns_by_map(const struct model *m, const struct cluster *c,
			const struct cluster_node_line *line, size_t *slots)
{
	uint16_t owner = c->owner[line->slots[0].first];
	const struct node *n = owner == OWNER_NONE ? NULL : node_get(m, c->owners[owner]);

	if (!n || n != member_by_id(m, line->id))
		return false;
	for (size_t i = 0; i < line->slot_count; i++) {
		for (unsigned s = line->slots[i].first; s <= line->slots[i].last; s++)
			if (c->owner[s] != owner)
				return false;
		*slots += line->slots[i].last - line->slots[i].first + 1u;
	}
	return true;
}

bool slot_map_confirms(const struct model *m, const struct cluster *c,
		       const struct cluster_nodes_facts *f)
{
	size_t slots = 0;

	for (size_t i = 0; i < f->count; i++)
		if (f->lines[i].slot_count > 0 && !owns_by_map(m, c, &f->lines[i], &slots))
			return false;
	return c->mapped && slots == c->assigned;
}

/* Returns the owner, or NULL if only its own last report supports its claim. */
static const struct node *supported_owner(const struct model *m, uint32_t id)
{
	const struct node *n = node_get(m, id);

	if (m->rules >= RULES_1_6 && node_is_unresponsive(n) && cluster_node_is_forgotten(m, n))
		return NULL;
	return n;
}

bool slot_map_update(struct model *m, struct deployment *d, const struct node *by,
		     const struct cluster_nodes_facts *f, int64_t asked_ms)
{
	struct cluster *c = d->cluster;
	if (slot_map_confirms(m, c, f))
		return false;

	uint16_t *named = mem_alloc(SLOT_COUNT * sizeof(*named));
	uint32_t *before = owners_by_slot(m, c), *now = mem_alloc(SLOT_COUNT * sizeof(*now));
	struct listed_owner *listed = read_listed_owners(m, by, f, named);
	const struct node *old_owner = NULL;
	bool changed = !c->mapped, given = false;
	bool settled = asked_ms >= c->given_ms && m->now_ms - c->given_ms >= HANDOVER_SETTLE_MS;

	for (unsigned slot = 0; slot < SLOT_COUNT; slot++) {
		const struct listed_owner *p = named[slot] ? &listed[named[slot] - 1] : NULL;

		if (slot == 0 || before[slot] != before[slot - 1])
			old_owner = supported_owner(m, before[slot]);
		now[slot] = before[slot];
		if ((p ? p->node->id : 0) == before[slot])
			continue;
		now[slot] = decide_owner(by, old_owner, p, slot, settled);
		changed |= now[slot] != before[slot];
		given |= before[slot] != 0 && now[slot] != before[slot] && now[slot] != by->id &&
			 now[slot] != 0;
	}
	if (changed)
		map_store(m, d, before, now);
	if (given)
		c->given_ms = m->now_ms;
	free(listed);
	free(named);
	free(before);
	free(now);
	return changed;
}

/* Assigns each slot without an owner to the claimant with the highest config epoch, if any. */
void cluster_map_rebuild(struct model *m, struct deployment *d)
{
	uint32_t *before = owners_by_slot(m, d->cluster);
	uint32_t *now = mem_alloc(SLOT_COUNT * sizeof(*now));

	memcpy(now, before, SLOT_COUNT * sizeof(*now));
	FOR_EACH_NODE(n, m, d->id)
		for (size_t k = 0; n->member && k < n->member->slot_count; k++)
			for (unsigned s = n->member->slots[k].first; s <= n->member->slots[k].last;
			     s++)
				if (before[s] == 0 &&
				    (now[s] == 0 || node_get(m, now[s])->member->config_epoch <
							n->member->config_epoch))
					now[s] = n->id;
	map_store(m, d, before, now);
	free(before);
	free(now);
}

static bool is_owner(const struct model *m, const struct cluster *c, const struct node *n)
{
	for (size_t i = 0; i < c->owner_count; i++)
		if (model_node_resolve(m, c->owners[i]) == n->id)
			return true;
	return false;
}

void cluster_claims_expire(struct model *m, struct deployment *d)
{
	for (size_t i = 0; d->cluster && d->cluster->mapped && i < d->member_count; i++) {
		const struct node *n = member_at(m, d, i);

		if (node_is_connected(n) || !node_has_slots(n) ||
		    d->cluster->owner[n->member->slots[0].first] == OWNER_NONE ||
		    is_owner(m, d->cluster, n))
			continue;
		n->member->slot_count = 0;
		d->regroup = true;
	}
}

/* --- shard letters ---------------------------------------------------------------------------- */

void cluster_letter_shards(struct deployment *d)
{
	size_t most = d->group_count, next = 1;
	bool *taken;

	if (d->kind != KIND_CLUSTER)
		return;
	taken = mem_alloc((most + 2) * sizeof(*taken));
	for (size_t i = 0; i < d->group_count; i++)
		if (d->groups[i]->letter <= most)
			taken[d->groups[i]->letter] = true;
	for (size_t i = 0; i < d->group_count; i++) {
		struct group *g = d->groups[i];

		if (g->letter != 0 || g->first_slot == SLOT_COUNT)
			continue;
		while (taken[next])
			next++;
		taken[next] = true;
		g->letter = (unsigned)next;
	}
	free(taken);
}

/* --- shares ----------------------------------------------------------------------------------- */

/*
 * Caches the slot count and ranges (the share) of each owner. All shares are computed together, on
 * first use after the slot map has changed.
 */

struct share {
	uint32_t node_id; /* 0: slots without an owner */
	size_t slots, range_count;
	size_t first; /* index of its first range in slot_shares.ranges */
};

struct slot_shares {
	size_t count;
	struct slot_range *ranges; /* grouped by share; allocated directly after items[] */
	struct share items[];
};

/* Returns the last slot of the range that starts at `slot` and has a single owner. */
static unsigned run_end(const struct cluster *c, unsigned slot)
{
	uint16_t owner = c->owner[slot];

	while (slot + 1 < SLOT_COUNT && c->owner[slot + 1] == owner)
		slot++;
	return slot;
}

static struct share *share_at(struct slot_shares *s, const struct cluster *c, unsigned slot)
{
	return &s->items[c->owner[slot] == OWNER_NONE ? 0 : c->owner[slot] + 1u];
}

static struct slot_shares *shares_count(const struct cluster *c)
{
	size_t runs = 0, head = sizeof(struct slot_shares);
	struct slot_shares *s;

	for (unsigned slot = 0; slot < SLOT_COUNT; slot = run_end(c, slot) + 1)
		runs++;
	head += (c->owner_count + 1) * sizeof(s->items[0]);
	s = mem_alloc(head + runs * sizeof(*s->ranges));
	s->ranges = (struct slot_range *)(void *)((char *)s + head);
	s->count = c->owner_count + 1;
	for (size_t i = 0; i < c->owner_count; i++)
		s->items[i + 1].node_id = c->owners[i];
	for (unsigned slot = 0; slot < SLOT_COUNT; slot = run_end(c, slot) + 1)
		share_at(s, c, slot)->range_count++;
	return s;
}

static void shares_fill(struct slot_shares *s, const struct cluster *c)
{
	size_t next = 0;

	for (size_t i = 0; i < s->count; i++) {
		s->items[i].first = next;
		next += s->items[i].range_count;
		s->items[i].range_count = 0;
	}
	for (unsigned slot = 0, last; slot < SLOT_COUNT; slot = last + 1) {
		struct share *share = share_at(s, c, slot);

		last = run_end(c, slot);
		share->slots += last - slot + 1;
		s->ranges[share->first + share->range_count++] =
		    (struct slot_range){(uint16_t)slot, (uint16_t)last};
	}
}

static int by_node(const void *a, const void *b)
{
	const struct share *x = a, *y = b;

	return (x->node_id > y->node_id) - (x->node_id < y->node_id);
}

static const struct share *share_of(const struct deployment *d, uint32_t node_id)
{
	const struct share wanted = {.node_id = node_id};
	struct cluster *c = d->cluster;

	if (!c)
		return NULL;
	if (!c->shares) {
		c->shares = shares_count(c);
		shares_fill(c->shares, c);
		qsort(c->shares->items, c->shares->count, sizeof(wanted), by_node);
	}
	return bsearch(&wanted, c->shares->items, c->shares->count, sizeof(wanted), by_node);
}

static size_t copy_ranges(const struct deployment *d, uint32_t node_id, struct slot_range *out,
			  size_t max)
{
	const struct share *share = share_of(d, node_id);

	for (size_t i = 0; share && i < share->range_count && i < max; i++)
		out[i] = d->cluster->shares->ranges[share->first + i];
	return share ? share->range_count : 0;
}

size_t slot_ranges(const struct deployment *d, uint32_t node_id, struct slot_range *out, size_t max)
{
	return node_id == 0 ? 0 : copy_ranges(d, node_id, out, max);
}

size_t slot_uncovered(const struct deployment *d, struct slot_range *out, size_t max)
{
	return copy_ranges(d, 0, out, max);
}

size_t slot_count_of(const struct deployment *d, uint32_t node_id)
{
	const struct share *share = node_id == 0 ? NULL : share_of(d, node_id);

	return share ? share->slots : 0;
}

bool master_has_no_clients(const struct model *m, const struct node *n)
{
	const struct deployment *d = n ? model_deployment(m, n->deployment_id) : NULL;
	if (!d || !d->cluster || !d->cluster->mapped || cluster_reports_fail(m, d))
		return false;
	return slot_count_of(d, n->id) == 0 && (node_is_former_master(n) || node_is_connected(n));
}
