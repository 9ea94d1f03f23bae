#include "features/replies/reply_search.h"

#include <stdlib.h>

#include "base/mem.h"
#include "io/recording/player.h"
#include "io/recording/recording_entry.h"
#include "features/replies/reply_text.h"

/* How far the search goes back from a server's last reply to any command. In a cluster of 1,000
 * nodes, each one is polled for CLUSTER NODES every 17 minutes. */
#define LOOK_BACK_MS 1200000

struct encoded_reply {
	struct buf resp;
	int64_t at_ms;
};

/* The progress for one slot. Times are on the clock of the set. */
struct target {
	struct reply_slot *slot;
	int64_t from_ms, until_ms; /* the reply is expected in between */
	bool is_dated;             /* from_ms is known */
	bool is_done;
	uint32_t node_id; /* in the current file; 0: that has none of its replies */
	bool is_active;   /* in the current segment */
	struct encoded_reply last, previous; /* only these two of a segment are converted to text */
};

struct reply_search {
	struct reply_set found;
	struct target *targets; /* one for each slot */
	char section[NAME_BYTES];
	int64_t at_ms, wall_ms;
	int64_t shift_ms; /* converts the current file's clock to that of the set */
};

#define FOR_EACH_TARGET(t, s)                                                                      \
	for (struct target * (t) = (s)->targets; (t) < (s)->targets + (s)->found.count; (t)++)

static struct target target_for(struct reply_slot *slot, int64_t at_ms)
{
	if (slot->question != ASK_MESSAGE)
		return (struct target){.slot = slot, .until_ms = at_ms};
	return (struct target){.slot = slot,
			       .from_ms = slot->message_ms - REPLY_CLOCK_ERROR_MS,
			       .until_ms = slot->message_ms + REPLY_CLOCK_ERROR_MS,
			       .is_dated = true};
}

struct reply_search *reply_search_new(const struct reply_set *set, const char *section,
				      int64_t at_ms, int64_t wall_ms)
{
	struct reply_search *s = mem_alloc(sizeof(*s));

	text_format(s->section, sizeof(s->section), "%s", section);
	s->at_ms = at_ms;
	s->wall_ms = wall_ms;
	for (size_t i = 0; i < set->count; i++) {
		struct reply_slot slot = set->slots[i];

		slot.last = slot.previous = slot.error = (struct timed_text){0};
		if (reply_slot_needs_search(&slot))
			*MEM_APPEND(s->found.slots, s->found.count, s->found.cap) = slot;
	}
	s->targets = mem_alloc((s->found.count + 1) * sizeof(*s->targets));
	for (size_t i = 0; i < s->found.count; i++)
		s->targets[i] = target_for(&s->found.slots[i], at_ms);
	return s;
}

void reply_search_free(struct reply_search *s)
{
	reply_set_clear(&s->found);
	free(s->targets);
	free(s);
}

/* A brief INFO matters only if it is found on the way to the full one. */
static bool is_pending(const struct target *t)
{
	return !t->is_done && t->slot->question != ASK_INFO_BRIEF;
}

bool reply_search_needs(const struct reply_search *s, int64_t begin_wall_ms)
{
	FOR_EACH_TARGET(t, s)
		if (is_pending(t) && begin_wall_ms - s->wall_ms <= t->until_ms - s->at_ms)
			return true;
	return false;
}

/* --- one segment ------------------------------------------------------------------------------ */

static bool target_wants(const struct target *t, const struct observation *obs)
{
	return t->is_active && t->node_id == obs->node_id && reply_slot_wants(t->slot, obs);
}

static bool wants_source(const struct observation *obs, void *owner)
{
	const struct reply_search *s = owner;

	FOR_EACH_TARGET(t, s)
		if (target_wants(t, obs))
			return true;
	return false;
}

static void convert(struct target *t, struct encoded_reply *reply)
{
	if (reply->resp.len > 0)
		reply_text_store_encoded(t->slot, &reply->resp, reply->at_ms, NULL, NULL);
	buf_free(&reply->resp);
}

static void take_reply(struct target *t, const struct entry *e, int64_t at_ms)
{
	struct encoded_reply reply = {.at_ms = at_ms};

	buf_add(&reply.resp, e->raw, e->raw_len);
	if (t->slot->question == ASK_MESSAGE || buf_str(&reply.resp)[0] == '-') {
		convert(t, &reply);
		return;
	}
	buf_free(&t->previous.resp);
	t->previous = t->last;
	t->last = reply;
}

static void take_entry(const struct entry *e, void *owner)
{
	struct reply_search *s = owner;
	struct observation obs = e->obs;

	obs.recv_ms += s->shift_ms;
	FOR_EACH_TARGET(t, s) {
		bool is_later = obs.recv_ms > s->at_ms && t->slot->question != ASK_MESSAGE;

		if (is_later || !target_wants(t, &obs))
			continue;
		if (e->raw)
			take_reply(t, e, obs.recv_ms);
		else
			reply_text_store(t->slot, &obs, NULL, NULL);
	}
}

static void read_segment(struct reply_search *s, struct player *p, size_t segment)
{
	const struct player_scanner scanner = {wants_source, take_entry, s};
	int64_t begin_ms = player_segment_begin_ms(p, segment) + s->shift_ms;
	bool is_needed = false;

	FOR_EACH_TARGET(t, s) {
		t->is_active = !t->is_done && t->node_id != 0 && begin_ms <= t->until_ms;
		is_needed |= t->is_active && is_pending(t);
	}
	if (!is_needed)
		return;
	if (!player_scan_segment(p, segment, &scanner))
		text_format(s->found.trouble, sizeof(s->found.trouble), "part of it is damaged");
	FOR_EACH_TARGET(t, s) {
		bool had_reply = t->slot->last.text != NULL;

		if (!t->is_active)
			continue;
		convert(t, &t->previous);
		convert(t, &t->last);
		/* The previous reply only marks changes, which is worth one more segment. */
		t->is_done =
		    had_reply || t->slot->previous.text || (t->is_dated && begin_ms < t->from_ms);
	}
}

/* --- one file --------------------------------------------------------------------------------- */

/* Two configured deployments may use the same addresses. */
static const struct node *find_server(const struct reply_search *s, const struct model *m,
				      const struct endpoint *addr)
{
	FOR_EACH_DEPLOYMENT(d, m) {
		const struct node *n = model_find_node(m, d->id, addr);
		bool is_other_section = d->named && text_conflicts(d->name, s->section);

		if (n && n->deployment_id == d->id && !is_other_section)
			return n;
	}
	return NULL;
}

/* Finds the ids that are still missing, in the model at the end of the segment. */
static void identify_servers(struct reply_search *s, struct player *p, size_t segment)
{
	struct model *m = NULL;

	FOR_EACH_TARGET(t, s) {
		if (t->is_done || t->node_id != 0)
			continue;
		if (!m)
			m = player_segment_model(p, segment + 1);
		if (!m)
			m = player_segment_model(p, segment);
		if (!m)
			return;
		const struct node *n = find_server(s, m, &t->slot->source);

		t->node_id = n ? n->id : 0;
	}
	model_free(m);
}

/* m is the model at the start of the segment that was just read. */
static void date_target(const struct reply_search *s, struct target *t, const struct model *m)
{
	const struct node *n = model_node(m, t->node_id);
	int64_t replied_ms = 0;

	if (!n)
		n = find_server(s, m, &t->slot->source);
	if (n)
		replied_ms = t->slot->question == ASK_INFO ? n->info_at_ms : n->link.last_reply_ms;
	t->node_id = replied_ms != 0 ? n->id : 0;
	if (replied_ms == 0)
		return;
	t->until_ms = replied_ms + s->shift_ms;
	t->from_ms = t->until_ms - LOOK_BACK_MS;
	t->is_dated = true;
}

static void date_targets(struct reply_search *s, struct player *p, size_t segment)
{
	struct model *m = NULL;

	FOR_EACH_TARGET(t, s)
		if (!m && is_pending(t) && !t->is_dated && !t->slot->last.text)
			m = player_segment_model(p, segment);
	FOR_EACH_TARGET(t, s)
		if (m && !t->is_done && !t->is_dated)
			date_target(s, t, m);
	model_free(m);
}

static void read_file(struct reply_search *s, struct player *p, bool is_shown)
{
	int64_t nearest_ms = player_at_wall(p, s->wall_ms);
	size_t current;

	s->shift_ms = 0;
	if (!is_shown)
		s->shift_ms = s->at_ms - s->wall_ms + player_wall_ms(p, nearest_ms) - nearest_ms -
			      REPLY_CLOCK_ERROR_MS / 2;
	if (player_begin_ms(p) + s->shift_ms > s->at_ms)
		return;
	current = player_segment_at(p, s->at_ms - s->shift_ms);
	FOR_EACH_TARGET(t, s)
		t->node_id = is_shown ? t->slot->node_id : 0;
	identify_servers(s, p, current);
	/* Other Sentinels may have published an event's message in a later segment. */
	for (size_t segment = player_segment_at(p, INT64_MAX) + 1; segment-- > 0;) {
		read_segment(s, p, segment);
		if (segment == current)
			date_targets(s, p, segment);
	}
	FOR_EACH_TARGET(t, s)
		t->is_done |= t->slot->last.text != NULL;
}

void reply_search_read(struct reply_search *s, const char *path, bool is_shown)
{
	struct buf err = BUF_INIT;
	struct player *p = player_open(path, &err);

	if (p)
		read_file(s, p, is_shown);
	else if (is_shown)
		text_format(s->found.trouble, sizeof(s->found.trouble), "%s", buf_str(&err));
	player_free(p);
	buf_free(&err);
}

void reply_search_finish(const struct reply_search *s, struct reply_set *set)
{
	FOR_EACH_TARGET(t, s) {
		struct reply_slot *slot =
		    reply_set_obtain(set, &t->slot->source, t->slot->question, t->slot->arg);

		reply_slot_merge(slot, t->slot);
		slot->is_searched = true;
	}
	memcpy(set->trouble, s->found.trouble, sizeof(set->trouble));
}
