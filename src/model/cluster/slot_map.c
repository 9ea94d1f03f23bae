/* The slot map, from answers that come one after the other while slots move.
 *
 * Each answer names an owner for every slot, as its node sees it. An owner's own word goes before
 * what others say of it; of two that claim a slot the higher config epoch has it; and a slot that
 * its owner gives up goes to whom that very answer names: the new owner's own word may be as many
 * rounds old as there are nodes. */
#include "model/cluster/cluster_store.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"
#include "model/cluster/slot_text.h"

#define OWNER_NONE 0xffff
/* A node that was just given a slot may have answered right before it knew. */
#define GIVEN_SETTLES_MS 1000
/* Different (from, to) pairs that one change of the map reports one by one. */
#define MOVES_MAX 32
/* A reshard is told when it begins and when it is over: no slot has moved for so long. */
#define MOVES_QUIET_MS  5000
#define MOVES_FORGET_MS 60000
/* Who joins an answering cluster first may see only a part of it. */
#define FIRST_LOOK_MS 3000

void cluster_free(struct cluster *c)
{
	if (!c)
		return;
	free(c->owners);
	free(c->shares);
	free(c->moves);
	free(c->migrations);
	free(c->heat);
	free(c);
}

/* --- what a node claims -------------------------------------------------------------------- */

bool slots_are_same(const struct cluster_member *cm, const struct cluster_node_line *line)
{
	return cm->slot_count == line->slot_count &&
	       (line->slot_count == 0 ||
		memcmp(cm->slots, line->slots, line->slot_count * sizeof(*line->slots)) == 0);
}

void slots_claim(struct model *m, struct node *n, const struct cluster_node_line *line)
{
	struct cluster_member *cm = n->member;
	bool self = line->flags & CFLAG_MYSELF;
	bool own_word_stands = cm->self_claimed && n->link.state == LINK_UP;

	if (!self && (line->config_epoch < cm->config_epoch ||
		      (line->config_epoch == cm->config_epoch && own_word_stands)))
		return;
	cm->self_claimed = self;
	if (self)
		cm->self_ms = m->now_ms;
	cm->config_epoch = line->config_epoch;
	if (slots_are_same(cm, line))
		return;
	free(cm->slots);
	cm->slots = mem_alloc((line->slot_count + 1) * sizeof(*cm->slots));
	if (line->slot_count > 0)
		memcpy(cm->slots, line->slots, line->slot_count * sizeof(*cm->slots));
	cm->slot_count = line->slot_count;
	m->changed |= TOPIC_TOPOLOGY;
}

/* --- moves --------------------------------------------------------------------------------- */

static void moves_note(struct slot_move *moves, size_t *count, uint32_t from, uint32_t to,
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

static uint64_t move_tell(struct model *m, const struct deployment *d, struct slot_move *mv,
			  const struct node *by)
{
	const struct node *from = node_get(m, mv->from), *to = node_get(m, mv->to);
	const struct node *about = to ? to : from;
	const struct slot_summary told = {mv->ranges, mv->range_count, mv->untold, mv->total > 0};
	char a[ENDPOINT_TEXT_BYTES] = "", b[ENDPOINT_TEXT_BYTES] = "", in_all[64] = "";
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
		snprintf(in_all, sizeof(in_all), "; %u within %s", mv->total + mv->untold,
			 units_age(mv->last_ms - mv->since_ms, age));
	text_format(detail, sizeof(detail), "%s: %s -> %s%s", slots_text(&told, slots),
		    from ? endpoint_format(&from->addr, a) : "no owner",
		    to ? endpoint_format(&to->addr, b) : "no owner", in_all);
	slots_text_cut(&told, args.n);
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

/* The first slots from one to another are told at once, what follows them when it is over. */
static void moves_report(struct model *m, struct deployment *d, struct slot_move *moves,
			 size_t count)
{
	struct cluster *c = d->cluster;

	for (size_t i = 0; i < count; i++) {
		struct slot_move *mv = &moves[i], *running = move_running(m, c, mv);

		if (mv->from == 0 && m->now_ms - d->complete_ms < FIRST_LOOK_MS)
			continue;
		if (running) {
			move_add(running, mv);
			running->last_ms = m->now_ms;
			continue;
		}
		mv->since_ms = mv->last_ms = m->now_ms;
		move_tell(m, d, mv, model_heard(m));
		if (mv->from == 0 || mv->to == 0)
			continue;
		c->moves = mem_realloc(c->moves, (c->move_count + 1) * sizeof(*c->moves));
		c->moves[c->move_count++] = *mv;
	}
}

/* Both were asked since the last slot that is known to have moved, and no slot is open. */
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

/* The slot that goes next shows in its source's own list, whose turn in a large cluster comes slowly. */
static void want_source(const struct model *m, const struct slot_move *mv)
{
	const struct node *from = node_get(m, mv->from);

	if (from && from->member && m->now_ms - from->member->self_ms >= MOVES_QUIET_MS)
		from->member->wanted_ms = m->now_ms;
}

/* Its own list has come since the last slot went. */
static const struct node *has_told(const struct model *m, uint32_t id, const struct slot_move *mv)
{
	const struct node *n = node_get(m, id);

	return n && n->member && n->member->self_ms > mv->last_ms ? n : NULL;
}

static void move_end(struct model *m, struct deployment *d, size_t at)
{
	struct cluster *c = d->cluster;
	struct slot_move *mv = &c->moves[at];
	const struct node *from = has_told(m, mv->from, mv), *to = has_told(m, mv->to, mv);

	if (mv->untold > 0) {
		uint64_t seq = move_tell(m, d, mv, to ? to : from);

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

void cluster_moves_expire(struct model *m, struct deployment *d)
{
	struct cluster *c = d->cluster;

	for (size_t i = c ? c->move_count : 0; i-- > 0;) {
		if (!is_over(m, &c->moves[i])) {
			want_source(m, &c->moves[i]);
			continue;
		}
		move_end(m, d, i);
	}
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

/* The place of a node among the map's owners, which it gets with its first slot. */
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
			moves_note(moves, &move_count, before[slot], now[slot], slot);
	}
	free(index);
	if (c->mapped)
		moves_report(m, d, moves, move_count);
	if (move_count > 0 || !c->mapped)
		m->changed |= TOPIC_TOPOLOGY | TOPIC_HEALTH;
	c->mapped = true;
}

/* A node that owns slots by an answer. */
struct party {
	const struct node *node;
	bool backed; /* the best word on that node says so too */
};

struct node *member_by_id(const struct model *m, const char *id)
{
	struct node *n = node_by_key(m, "cluster:", id);

	return n && n->member && strcmp(n->cluster_id, id) == 0 ? n : NULL;
}

/* Fills named[slot] with the place of its owner in the list that is returned, plus 1. */
static struct party *read_answer(const struct model *m, const struct node *by,
				 const struct cluster_nodes_facts *f, uint16_t *named)
{
	struct party *parties = mem_alloc((f->count + 1) * sizeof(*parties));

	for (size_t i = 0; i < f->count && i < OWNER_NONE; i++) {
		const struct cluster_node_line *line = &f->lines[i];

		if (line->slot_count == 0)
			continue;
		/* In a handshake it is no member yet. */
		parties[i].node = !(line->flags & CFLAG_MYSELF) ? member_by_id(m, line->id)
				  : by->member                  ? by
								: NULL;
		parties[i].backed = parties[i].node &&
				    parties[i].node->member->config_epoch == line->config_epoch &&
				    slots_are_same(parties[i].node->member, line);
		for (size_t k = 0; parties[i].node && k < line->slot_count; k++)
			for (unsigned s = line->slots[k].first; s <= line->slots[k].last; s++)
				named[s] = (uint16_t)(i + 1);
	}
	return parties;
}

bool member_has_slot(const struct cluster_member *cm, unsigned slot)
{
	for (size_t i = 0; i < cm->slot_count && cm->slots[i].first <= slot; i++)
		if (slot <= cm->slots[i].last)
			return true;
	return false;
}

/* Decides who has a slot of which an answer names another owner. settled: the answer is newer than
 * the last move that a node other than the new owner has told. */
static uint32_t owner_now(const struct node *by, const struct node *had, const struct party *p,
			  unsigned slot, bool settled)
{
	int64_t epoch = p && p->node->member ? p->node->member->config_epoch : 0;

	if (!had || !had->member)
		return p && p->backed ? p->node->id : 0;
	/* cluster.c:clusterCommand, SETSLOT NODE: the old owner redirects clients to the new one.
	 */
	if (had == by && settled)
		return p ? p->node->id : 0;
	/* cluster.c:clusterUpdateSlotsConfigWith: the higher epoch has it. */
	if (had != by && p && p->backed &&
	    (epoch > had->member->config_epoch ||
	     (epoch == had->member->config_epoch && !member_has_slot(had->member, slot))))
		return p->node->id;
	return had->id;
}

/* Of a line with slots: whether the map gives it all of them, whose number is added. */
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

/* As nearly all answers do. */
bool slot_map_confirms(const struct model *m, const struct cluster *c,
		       const struct cluster_nodes_facts *f)
{
	size_t slots = 0;

	for (size_t i = 0; i < f->count; i++)
		if (f->lines[i].slot_count > 0 && !owns_by_map(m, c, &f->lines[i], &slots))
			return false;
	return c->mapped && slots == c->assigned;
}

bool slot_map_update(struct model *m, struct deployment *d, const struct node *by,
		     const struct cluster_nodes_facts *f, int64_t asked_ms)
{
	struct cluster *c = d->cluster;
	if (slot_map_confirms(m, c, f))
		return false;

	uint16_t *named = mem_alloc(SLOT_COUNT * sizeof(*named));
	uint32_t *before = owners_by_slot(m, c), *now = mem_alloc(SLOT_COUNT * sizeof(*now));
	struct party *parties = read_answer(m, by, f, named);
	bool changed = !c->mapped, given = false;
	bool settled = asked_ms >= c->given_ms && m->now_ms - c->given_ms >= GIVEN_SETTLES_MS;

	for (unsigned slot = 0; slot < SLOT_COUNT; slot++) {
		const struct party *p = named[slot] ? &parties[named[slot] - 1] : NULL;

		now[slot] = before[slot];
		if ((p ? p->node->id : 0) == before[slot])
			continue;
		now[slot] = owner_now(by, node_get(m, before[slot]), p, slot, settled);
		changed |= now[slot] != before[slot];
		given |= before[slot] != 0 && now[slot] != before[slot] && now[slot] != by->id &&
			 now[slot] != 0;
	}
	if (changed)
		map_store(m, d, before, now);
	if (given)
		c->given_ms = m->now_ms;
	free(parties);
	free(named);
	free(before);
	free(now);
	return changed;
}

/* Whose owner has left goes to whoever else claims it, or to nobody. */
void cluster_map_rebuild(struct model *m, struct deployment *d)
{
	uint32_t *before = owners_by_slot(m, d->cluster);
	uint32_t *now = mem_alloc(SLOT_COUNT * sizeof(*now));

	memcpy(now, before, SLOT_COUNT * sizeof(*now));
	for (size_t i = 0; i < d->member_count; i++) {
		const struct node *n = member_at(m, d, i);

		for (size_t k = 0; n->member && k < n->member->slot_count; k++)
			for (unsigned s = n->member->slots[k].first; s <= n->member->slots[k].last;
			     s++)
				if (before[s] == 0 &&
				    (now[s] == 0 || node_get(m, now[s])->member->config_epoch <
							n->member->config_epoch))
					now[s] = n->id;
	}
	map_store(m, d, before, now);
	free(before);
	free(now);
}

/* --- letters ------------------------------------------------------------------------------- */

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
