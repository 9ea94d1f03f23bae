/* The Slots view: collects the owner and the state of each slot, and the rows below the map. */
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/cluster/migrations.h"
#include "model/contact.h"
#include "analysis/cluster/open_slots.h"
#include "analysis/health/advice_check.h"
#include "views/slots/slots_private.h"
#include "base/units.h"
#include "analysis/health/liveness.h"
#include "analysis/reach/access.h"

#define ID_UNCOVERED  ((uint64_t)1 << 40)
#define ID_OPEN       ((uint64_t)2 << 40)
#define ID_MIGRATION  ((uint64_t)4 << 40)
#define ID_RESHARD    ((uint64_t)8 << 40)
#define COLOURS       8
#define STANDS_OUT    1.25 /* times the average */
#define MAP_ROWS_MIN  6 /* that the map requests on the dashboard */
#define MAP_ROWS_MAX  12
#define OPS_LEAST     100
#define UNCOVERED_MAX 256 /* ranges listed; the rest is counted */

static struct slots *slots_of(const struct view *v)
{
	return (struct slots *)(void *)v;
}

static void slots_done(struct view *v)
{
	free(slots_of(v)->owners);
	free(slots_of(v)->rows);
}

/* --- rebuild ------------------------------------------------------------------------------- */

static struct legend_row *row_add(struct slots *s, uint64_t id, enum legend_kind kind)
{
	struct legend_row *row;

	row = MEM_APPEND(s->rows, s->row_count, s->row_cap);
	memset(row, 0, sizeof(*row));
	row->id = id;
	row->kind = kind;
	return row;
}

static void owner_measure(struct owner *o, const struct node *n)
{
	bool now = n && node_answers(n);
	const struct info_facts *f = now ? &n->info : NULL;

	o->keys = now ? f->keys : FACT_UNKNOWN;
	o->ops = now ? f->ops_per_sec : FACT_UNKNOWN;
	o->memory_bytes = now ? f->used_memory_bytes : FACT_UNKNOWN;
	o->net_bytes = now && f->input_kbps >= 0 && f->output_kbps >= 0
			   ? (int64_t)((f->input_kbps + f->output_kbps) * 1024)
			   : FACT_UNKNOWN;
}

/* The one with the most, if that is clearly more than what all have. */
static struct owner *outstanding(const struct slots *s, size_t member)
{
	struct owner *most = NULL;
	int64_t sum = 0, highest = 0;
	size_t count = s->owner_count;

	for (size_t i = 0; i < s->owner_count; i++) {
		int64_t value;

		memcpy(&value, (char *)&s->owners[i] + member, sizeof(value));
		count -= s->owners[i].silent && value == FACT_UNKNOWN;
		if (value == FACT_UNKNOWN)
			continue;
		sum += value;
		if (value <= highest)
			continue;
		highest = value;
		most = &s->owners[i];
	}
	return most && (double)highest * (double)count >= STANDS_OUT * (double)sum ? most : NULL;
}

static void owners_compare(struct slots *s)
{
	struct owner *hottest = outstanding(s, offsetof(struct owner, ops));
	struct owner *largest = outstanding(s, offsetof(struct owner, memory_bytes));

	if (s->owner_count < 2)
		return;
	if (hottest && hottest->ops >= OPS_LEAST)
		hottest->hottest = true;
	if (largest)
		largest->largest = true;
}

void slots_owner_fill(struct owner *o, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	const struct node *n = model_node(c->model, o->node_id);
	struct owned owned = {0};
	struct verdict verdict;

	if (o->filled || !d || !n)
		return;
	o->filled = true;
	owned.range_total = slot_ranges(d, o->node_id, owned.ranges, OWNED_RANGES);
	owned_text(&owned, OWNED_RANGES, o->ranges, sizeof(o->ranges));
	health_node(c->model, n, c->now_ms, &verdict);
	o->trouble = arena_copy(o->texts, verdict.text);
}

const char *slots_owner_name(const struct owner *o, char out[static ENDPOINT_TEXT_BYTES])
{
	if (owner_has_letter(o->letter))
		snprintf(out, ENDPOINT_TEXT_BYTES, "%c", owner_letter(o->letter));
	else
		text_format(out, ENDPOINT_TEXT_BYTES, "%s", o->addr);
	return out;
}

/* What the map and the order of the rows need. */
static void owner_begin(struct owner *o, const struct view_context *c, const struct deployment *d,
			uint32_t node_id, const struct owned *owned)
{
	const struct node *n = model_node(c->model, node_id);
	const struct group *g = n ? model_group(c->model, n->group_id) : NULL;
	struct verdict shard;

	o->node_id = node_id;
	o->letter = shard_letter(c->model, node_id, owned->rank);
	o->state = slot_state(c->model, d, owned->ranges[0].first);
	o->slots = owned->slots;
	o->first_slot = owned->ranges[0].first;
	o->addr = arena_copy(o->texts, n ? node_short_name(c->model, n) : "(unknown)");
	owner_measure(o, n);
	if (!n)
		return;
	o->port = n->addr.port;
	if (g) {
		o->group_id = g->id;
		FOR_EACH_MEMBER(member, c->model, g)
			o->replicas += member != n && !node_is_down(c->model, member);
	}
	/* The frame judges every group anyway, and a healthy one has only healthy members. */
	if (g)
		health_group(c->model, g, c->now_ms, &shard);
	o->health = g && shard.health == HEALTH_OK ? HEALTH_OK : node_lead(c->model, n, c->now_ms).health;
	o->silent = node_is_unresponsive(n) && o->health >= HEALTH_WARNING;
}

/* Colours repeat from the ninth shard on, but not between neighbours. */
static void separate_neighbours(struct slots *s)
{
	uint64_t borders[64] = {0}; /* a bit for each neighbour */

	for (unsigned slot = 1; slot < SLOT_COUNT; slot++) {
		uint16_t a = s->rank_of[slot - 1], b = s->rank_of[slot];

		if (a != b && a < 64 && b < 64) {
			borders[a] |= UINT64_C(1) << b;
			borders[b] |= UINT64_C(1) << a;
		}
	}
	for (size_t r = 0; r < s->owner_count && r < 64; r++) {
		struct owner *o = &s->owners[r];
		unsigned taken = 0;

		for (size_t k = 0; k < s->owner_count && k < 64; k++)
			if (borders[r] >> k & 1)
				taken |= 1u << (s->owners[k].colour - STYLE_OWNER_1);
		for (size_t i = 1; o->letter >= COLOURS && i <= COLOURS && taken >> (o->colour - STYLE_OWNER_1) & 1; i++)
			o->colour = owner_style(o->letter + i);
	}
}

static void owners_build(struct slots *s, const struct view_context *c, const struct deployment *d)
{
	const struct cluster *cl = d->cluster;
	struct owned *owned = mem_alloc((cl->owner_count + 1) * sizeof(*owned));

	s->owner_count = owned_collect(cl, owned);
	s->owners = mem_grow(s->owners, &s->owner_cap, s->owner_count + 1, sizeof(*s->owners));
	s->uncovered = s->failing = s->refused = s->suspected = s->silent = 0;
	for (size_t i = 0; i < cl->owner_count; i++) {
		struct owner *o;

		if (owned[i].rank == RANK_NONE)
			continue;
		o = &s->owners[owned[i].rank];
		*o = (struct owner){.texts = &s->view.texts, .trouble = ""};
		owner_begin(o, c, d, cl->owners[i], &owned[i]);
		/* Among hundreds of small blocks in eight colours a red one would not stand out. */
		if (owner_has_letter(s->owner_count - 1))
			o->colour = owner_style(o->letter);
		else
			o->colour = owned[i].rank % 2 ? STYLE_OWNER_8 : STYLE_OWNER_1;
		s->failing += o->state == SLOT_FAIL ? o->slots : 0;
		s->refused += o->state == SLOT_REFUSED ? o->slots : 0;
		s->suspected += o->state == SLOT_PFAIL && !o->silent ? o->slots : 0;
		s->silent += (o->state == SLOT_OK || o->state == SLOT_PFAIL) && o->silent ? o->slots : 0;
	}
	s->runs = 0;
	for (unsigned slot = 0; slot < SLOT_COUNT; slot++) {
		uint16_t owner = cl->owner[slot];

		s->rank_of[slot] = owner < cl->owner_count ? owned[owner].rank : RANK_NONE;
		s->uncovered += s->rank_of[slot] == RANK_NONE;
		s->runs += slot == 0 || s->rank_of[slot] != s->rank_of[slot - 1];
	}
	s->name_width = (int)strlen("shard");
	for (size_t i = 0; i < s->owner_count; i++)
		widen_to(&s->name_width, s->owners[i].addr, 0);
	separate_neighbours(s);
	owners_compare(s);
	free(owned);
}

static void uncovered_build(struct slots *s, const struct deployment *d)
{
	struct slot_range *ranges;
	size_t total, count;

	if (s->uncovered == 0)
		return;
	ranges = mem_alloc(UNCOVERED_MAX * sizeof(*ranges));
	total = slot_uncovered(d, ranges, UNCOVERED_MAX);
	count = total < UNCOVERED_MAX ? total : UNCOVERED_MAX;
	for (size_t i = 0; i < count; i++) {
		struct legend_row *row =
		    row_add(s, ID_UNCOVERED | ranges[i].first, LEGEND_UNCOVERED);
		unsigned slots = ranges[i].last - ranges[i].first + 1u;

		row->slot = ranges[i].first;
		if (slots == 1)
			row->text = arena_format(&s->view.texts, "slot %u has no master: its keys are refused", ranges[i].first);
		else
			row->text = arena_format(&s->view.texts, "slots %u-%u have no master: keys of these %u are refused",
				 ranges[i].first, ranges[i].last, slots);
	}
	if (total > count) {
		struct legend_row *row = row_add(s, ID_UNCOVERED | SLOT_COUNT, LEGEND_UNCOVERED);

		row->slot = ranges[count - 1].first;
		row->text = arena_format(&s->view.texts, "and %zu more ranges without a master",
			 total - count);
	}
	free(ranges);
}

static const char *party_name(const struct view_context *c, const struct node *n)
{
	return n ? node_short_name(c->model, n) : "an unknown node";
}

static bool is_open(const struct node *n, unsigned slot, bool importing)
{
	for (size_t i = 0; n && n->member && i < n->member->open_count; i++)
		if (n->member->open[i].slot == slot && n->member->open[i].importing == importing)
			return true;
	return false;
}

static const char *open_text(struct slots *s, const struct half_open_slot *h, const struct view_context *c)
{
	const struct problem about = { .deployment_id = h->node->deployment_id, .node_id = h->node->id };
	const char *from = party_name(c, h->from), *to = party_name(c, h->to);
	char keys[OPEN_KEYS_BYTES];

	if (h->slot->half)
		return arena_format(&s->view.texts,
			    "slot %u half-open %s to %s: %s; %s",
			    h->slot->slot, from, to, half_open_impact(h),
			    advice_is_accepted(c->model, "close-slot", &about, c->now_ms) ? "type :close-slot"
										       : "finish the migration");
	return arena_format(&s->view.texts, "slot %u %s%s %s to %s%s", h->slot->slot,
			    open_slot_stalled(h->node) == h->slot ? "STUCK " : "",
			    h->slot->importing ? "importing" : "migrating", from, to,
			    open_keys_text(h->slot, c->now_ms, keys));
}

static bool has_open_slot(const struct node *n, const struct node *peer)
{
	for (size_t i = 0; n->member && i < n->member->open_count; i++)
		if (n->member->open[i].peer_id == peer->id)
			return true;
	return false;
}

#define IDLE_MS      1500
#define SEEN_LATE_MS 10000 /* the last slots of one pair can be polled after the first of the next */

/* The model waits a while for further slots, but the line must not claim that any are moving. */
static bool is_idle(const struct node *n, const struct slot_move *mv)
{
	return n->member && n->member->open_count == 0 && n->member->self_ms - mv->last_ms >= IDLE_MS;
}

static bool has_next_partner(const struct node *n, const struct node *former, const struct slot_move *mv)
{
	return is_idle(former, mv) && n->member && n->member->open_count > 0 && !has_open_slot(n, former);
}

/* A failover hands over slots too, but all at once. redis-cli finishes one pair
 * of masters before it starts the next. */
static bool is_reshard(const struct model *m, const struct deployment *d, const struct slot_move *mv)
{
	const struct cluster *cl = d->cluster;
	const struct node *from = model_node(m, mv->from), *to = model_node(m, mv->to);

	if (!from || !to || (mv->untold == 0 && slot_count_of(d, from->id) == 0))
		return false;
	for (const struct slot_move *next = cl->moves; next < cl->moves + cl->move_count; next++)
		if (next->since_ms > mv->since_ms && !has_open_slot(from, to) &&
		    next->since_ms >= mv->last_ms - (next->from == mv->from || next->to == mv->to ? SEEN_LATE_MS : 0))
			return false;
	/* The next pair's first slot can take long, and has a row of its own until it has moved. */
	return !open_slot_stalled(from) && !has_next_partner(to, from, mv) && !has_next_partner(from, to, mv);
}

static void reshard_add(struct slots *s, const struct view_context *c, const struct slot_move *mv, int64_t total)
{
	struct legend_row *row = row_add(s, ID_RESHARD | (uint64_t)mv->from << 20 | mv->to, LEGEND_OPEN);
	const char *from = party_name(c, model_node(c->model, mv->from)), *to = party_name(c, model_node(c->model, mv->to));
	unsigned moved = mv->total + mv->untold;
	bool is_terse = text_width(from) + text_width(to) > (total > moved ? 13 : 27); /* the figures must fit 80 columns */
	int64_t took_ms = mv->last_ms - mv->since_ms, per_minute = took_ms >= 500 ? mv->untold * INT64_C(60000) / took_ms : 0;
	bool has_ended = is_idle(model_node(c->model, mv->from), mv) && is_idle(model_node(c->model, mv->to), mv);
	char rate[80] = "";

	if (per_minute > 0 && !has_ended)
		text_format(rate, sizeof(rate), ", %lld%s", (long long)units_calm(per_minute < 120 ? per_minute : per_minute / 60),
			    per_minute < 120 ? (is_terse ? "/min" : " a minute") : is_terse ? "/s" : " a second");
	if (total > moved)
		text_append(rate, sizeof(rate), "; %lld in total", (long long)total);
	row->node_id = mv->from;
	if (mv->range_count > 0) {
		row->slot = mv->ranges[mv->range_count - 1].last;
		s->open[row->slot / 8] |= (uint8_t)(!has_ended << (row->slot % 8));
	}
	row->text = arena_format(&s->view.texts, "%s %s to %s%c %u slot%s%s%s", has_ended ? "resharded" : "resharding", from, to,
				 is_terse ? ',' : ':', moved, moved == 1 ? "" : "s", is_terse ? "" : " moved", rate);
}

/* One row for a move: told by its source; by its destination only where the source does not know.
 */
static void open_add(struct slots *s, const struct view_context *c, const struct node *n,
		     const struct open_slot *o, bool is_resharding)
{
	bool is_stuck = open_slot_stalled(n) == o;
	const struct node *peer = model_node(c->model, o->peer_id);
	const struct half_open_slot h = {o->importing ? peer : n, o->importing ? n : peer, n, o};
	struct legend_row *row;

	/* The row of a reshard stands for the slots that it opens and closes. */
	if (o->slot >= SLOT_COUNT || (is_resharding && !o->half && !is_stuck))
		return;
	s->open[o->slot / 8] |= (uint8_t)(1u << (o->slot % 8));
	if (o->half)
		s->half[o->slot / 8] |= (uint8_t)(1u << (o->slot % 8));
	if (o->importing && is_open(peer, o->slot, false))
		return;
	row = row_add(s, ID_OPEN | (uint64_t)n->id << 15 | (uint64_t)o->slot << 1 | o->importing,
		      LEGEND_OPEN);
	row->node_id = n->id;
	row->slot = o->slot;
	row->is_half_open = o->half;
	row->is_failing = is_stuck;
	row->text = open_text(s, &h, c);
}

static void migration_add(struct slots *s, const struct view_context *c, const struct deployment *d,
			  size_t at)
{
	const struct slot_migration *g = &d->cluster->migrations[at];
	const char *from = party_name(c, model_node(c->model, g->from)), *to = party_name(c, model_node(c->model, g->to));
	size_t failures = migration_failures(c->model, d->cluster, g);
	int64_t stuck_ms = migration_stuck_since(c->model, d, g);
	char text[MIGRATION_TEXT_BYTES] = "FAILED", age[UNITS_FOR_BYTES];
	struct legend_row *row;

	if (g->over_ms != 0 && failures == 0)
		return;
	for (size_t i = 0; g->over_ms == 0 && i < g->range_count; i++)
		for (unsigned slot = g->ranges[i].first; slot <= g->ranges[i].last; slot++)
			s->open[slot / 8] |= (uint8_t)(1u << (slot % 8));
	row = row_add(s, ID_MIGRATION | at, LEGEND_OPEN);
	row->node_id = g->from;
	row->slot = g->range_count > 0 ? g->ranges[0].first : 0;
	row->is_failing = failures > 0 || stuck_ms != 0 || migration_is_retrying(g);
	if (failures > 1)
		text_append(text, sizeof(text), " %zu times", failures);
	else if (migration_is_retrying(g))
		text_append(text, sizeof(text), " and is retried");
	else if (stuck_ms != 0)
		text_format(text, sizeof(text), "STUCK%s", units_for(c->now_ms, stuck_ms, age));
	if (row->is_failing)
		row->text = arena_format(&s->view.texts, "migration %s, %s to %s, %u slots: %s", text, from, to, g->slots,
					 g->message[0] ? g->message : g->state);
	else
		row->text = arena_format(&s->view.texts, "%u slot%s, %s to %s, %s", g->slots, g->slots == 1 ? "" : "s", from, to,
					 migration_progress_text(c->model, g, c->now_ms, text));
}

static void owners_add(struct slots *s, enum health of, bool refusing)
{
	for (size_t r = 0; r < s->owner_count; r++) {
		struct legend_row *row;

		if (slots_owner_health(&s->owners[r]) != of || (s->owners[r].state == SLOT_REFUSED) != refusing)
			continue;
		row = row_add(s, s->owners[r].node_id, LEGEND_OWNER);
		row->slot = s->owners[r].first_slot;
		row->rank = (uint16_t)r;
		row->node_id = s->owners[r].node_id;
	}
}

/* What is wrong comes first. */
static void legend_build(struct slots *s, const struct view_context *c, const struct deployment *d)
{
	bool is_resharding = false;

	s->row_count = 0;
	memset(s->open, 0, sizeof(s->open));
	memset(s->half, 0, sizeof(s->half));
	uncovered_build(s, d);
	for (size_t i = 0; i < d->cluster->move_count; i++)
		is_resharding |= is_reshard(c->model, d, &d->cluster->moves[i]);
	FOR_EACH_NODE(n, c->model, c->deployment_id)
		for (size_t i = 0; n->member && i < n->member->open_count; i++)
			open_add(s, c, n, &n->member->open[i], is_resharding);
	for (size_t i = 0; i < d->cluster->migration_count; i++)
		migration_add(s, c, d, i);
	for (size_t i = 0; i < d->cluster->move_count; i++)
		if (is_reshard(c->model, d, &d->cluster->moves[i]))
			reshard_add(s, c, &d->cluster->moves[i], d->cluster->resharded);
	s->troubles = s->row_count;
	for (int now = HEALTH_CRITICAL; now >= HEALTH_OK; now--) {
		owners_add(s, (enum health)now, false); /* failed shards are the reason why others refuse */
		owners_add(s, (enum health)now, true);
	}
}

static void slots_rebuild(struct view *v, const struct view_context *c)
{
	struct slots *s = slots_of(v);
	const struct deployment *d = model_deployment(c->model, c->deployment_id);

	v->stale = false;
	s->known = d && d->cluster && d->cluster->nodes_at_ms != 0;
	s->row_count = s->troubles = s->owner_count = 0;
	arena_clear(&v->texts);
	if (s->known) {
		s->lacks_contact = contact_is_lost(d);
		s->down = d->cluster->down && !s->lacks_contact && !access_hides_votes(c->model, d);
		owners_build(s, c, d);
		slots_heat_build(s, c, d);
		legend_build(s, c, d);
	}
	list_begin(&v->list);
	for (size_t i = 0; i < s->row_count; i++)
		list_add(&v->list, s->rows[i].id);
	list_end(&v->list);
	if (s->known)
		slots_find(s, c);
}

static unsigned slots_act(struct view *v, const struct view_context *c, enum command cmd)
{
	(void)c;
	if (cmd == CMD_BACK)
		return view_drop_filter(v) ? EFFECT_REDRAW : EFFECT_NONE;
	if ((cmd == CMD_LEFT || cmd == CMD_RIGHT) && slots_of(v)->known) {
		slots_cursor_move(slots_of(v), cmd == CMD_RIGHT);
		return EFFECT_REDRAW;
	}
	if (cmd == CMD_BY)
		return slots_by(v, slots_modes[(slots_of(v)->by + 1) % SLOTS_MODES]) ? EFFECT_REDRAW
										   : EFFECT_NONE;
	return view_list_act(v, cmd);
}

static int slots_wanted_height(const struct view *v, const struct view_context *c, int width)
{
	const struct slots *s = slots_of(v);
	int rows = slots_map_lanes(s, width - 2);

	(void)c;
	rows = rows < MAP_ROWS_MIN ? MAP_ROWS_MIN : rows > MAP_ROWS_MAX ? MAP_ROWS_MAX : rows;
	return rows + 4; /* the frame, the summary and the legend */
}

static void slots_selection(const struct view *v, struct selection *out)
{
	const struct slots *s = slots_of(v);
	const struct legend_row *row;

	if (v->list.selected >= s->row_count)
		return;
	row = &s->rows[v->list.selected];
	out->node_id = row->node_id;
	if (row->kind == LEGEND_OWNER)
		out->group_id = s->owners[row->rank].group_id;
}

static bool slots_applies(enum deployment_kind kind)
{
	return kind == KIND_CLUSTER;
}

/* Of the owner's node: the program opens it. */
static const enum command takes[] = {CMD_ENTER, CMD_BY, CMD_LEFT, CMD_RIGHT, CMD_NONE};

const struct view_ops slots_view = {
    .name = "slots",
    .title = "Slots",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct slots),
    .uses_filter = true,
    .ways = slots_modes,
    .by = slots_by,
    .by_hint = "by keys, load",
    .filter_help = "find",
    .filter_asks = "slot, key or shard",
    .done = slots_done,
    .rebuild = slots_rebuild,
    .draw = slots_draw,
    .takes = takes,
    .act = slots_act,
    .wanted_height = slots_wanted_height,
    .selection = slots_selection,
    .applies = slots_applies,
};
