#include "config.h"

#include "app/kept_set.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "app/follower.h"
#include "app/keeper.h"
#include "app/stream_db.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "episodes/kept_writes.h"
#include "net/tail.h"

#define LEAD_BYTES    (64 * 1024)
#define RETRY_MS      1000
#define FRUITLESS_MAX 5
#define SILENT_MS     10000 /* an old master that is silent for so long counts as down */

bool kept_set_is_open(const struct kept_set *s)
{
	enum kept_state state = s->facts.state;

	return s->kept && (state == KEPT_GROWING || state == KEPT_COMPLETE ||
			   (state == KEPT_PARTLY && s->facts.writes > 0) ||
			   (state == KEPT_GIVEN_BACK && s->facts.left > 0));
}

/* --- bytes of the stream ------------------------------------------------------------------------- */

static void wipe_lead(struct kept_set *s)
{
	mem_wipe_free(s->lead.data, s->lead.cap);
	s->lead = (struct buf)BUF_INIT;
}

static bool keep(struct kept_set *s, const char *data, size_t len)
{
	int64_t wall_ms = clock_wall_ms();
	size_t before = kept_count(s->kept);
	bool takes = len <= keeper_room(s->keeper) && kept_feed(s->kept, data, len, wall_ms);

	s->next += (int64_t)len;
	s->facts.writes = (int64_t)kept_count(s->kept);
	s->facts.bytes = (int64_t)kept_bytes(s->kept);
	if (kept_count(s->kept) > before) {
		if (before == 0)
			s->first_wall_ms = wall_ms;
		s->last_wall_ms = wall_ms;
		s->facts.until_ms = clock_mono_ms();
	}
	s->full = !takes;
	return takes;
}

/* Takes the bytes in front of the parting byte, which only show the selected database. True: *data is at the parting byte. */
static bool take_lead(struct kept_set *s, const char **data, size_t *len)
{
	size_t some = (int64_t)*len < s->lead_left ? *len : (size_t)s->lead_left;
	int db;

	buf_add(&s->lead, *data, some);
	*data += some;
	*len -= some;
	s->lead_left -= (int64_t)some;
	if (s->lead_left > 0)
		return false;
	db = stream_db_before(buf_str(&s->lead), s->lead.len);
	wipe_lead(s);
	kept_begins_in(s->kept, db != STREAM_DB_UNKNOWN ? db : s->only_db);
	return true;
}

static bool on_data(const char *data, size_t len, void *owner)
{
	struct kept_set *s = owner;

	s->fruitless = 0;
	if (s->lead_left > 0 && !take_lead(s, &data, &len))
		return true;
	return len == 0 || keep(s, data, len);
}

void kept_set_take(struct kept_set *s, const char *data, size_t before, size_t len)
{
	int db = stream_db_before(data - before, before);

	kept_begins_in(s->kept, db != STREAM_DB_UNKNOWN ? db : s->only_db);
	keep(s, data, len);
}

static void on_ended(const char *why, void *owner)
{
	struct kept_set *s = owner;

	s->ended = true;
	snprintf(s->ended_why, sizeof(s->ended_why), "%.99s", why ? why : "");
}

/* --- the stream ---------------------------------------------------------------------------------- */

static void close_stream(struct kept_set *s)
{
	tail_free(s->tail);
	s->tail = NULL;
	s->ended = false;
	wipe_lead(s);
}

/* Returns how many bytes in front of the parting byte to ask for: half of what the backlog has there, since the older half
 * may be overwritten before the request arrives. */
static int64_t lead_of(const struct kept_set *s, const struct node *old)
{
	int64_t first = old->info.backlog_first_byte_offset, room = s->next - first;

	if (s->next > s->parting.offset || first == FACT_UNKNOWN || room <= 0)
		return 0;
	return room / 2 < LEAD_BYTES ? room / 2 : LEAD_BYTES;
}

static void open_stream(struct kept_set *s, const struct node *old)
{
	struct tail_config config = {.loop = s->app->loop,
				     .model = s->app->model,
				     .profiles = s->app->network->profiles,
				     .profile_count = s->app->network->count,
				     .node_id = old->id,
				     .data = on_data,
				     .ended = on_ended,
				     .owner = s};
	s->lead_left = lead_of(s, old);
	if (s->lead_left == 0 && s->next == s->parting.offset)
		kept_begins_in(s->kept, s->only_db);
	snprintf(config.replid, sizeof(config.replid), "%s", s->parting.replid);
	config.offset = s->next - s->lead_left;
	s->fruitless++;
	s->tail = tail_new(&config);
}

void kept_set_heard_db(struct kept_set *s, const char *keyspace)
{
	const struct node *old = model_node(s->app->model, s->parting.old_id);

	s->asks_db = false;
	s->only_db = stream_db_only(keyspace);
	if (s->facts.state != KEPT_GROWING || s->tail)
		return;
	keeper_hand_over(s->keeper, s);
	if (old && !s->full)
		open_stream(s, old);
}

/* --- the state of the set ------------------------------------------------------------------------ */

/* Returns how many bytes the old master's stream has that did not come here. */
static int64_t missing(const struct kept_set *s)
{
	const struct node *old = model_node(s->app->model, s->parting.old_id);
	int64_t reached;

	if (!old || s->next == 0 || strcmp(old->info.replid, s->parting.replid) != 0)
		return s->facts.lost_bytes;
	reached = parting_reached(old);
	return reached >= s->next ? reached - s->next + 1 : 0;
}

void kept_set_becomes(struct kept_set *s, enum kept_state state, int64_t left, const char *why)
{
	close_stream(s);
	s->facts.lost_bytes = missing(s);
	s->facts.state = state;
	s->facts.left = left;
	snprintf(s->facts.why, sizeof(s->facts.why), "%.119s", why ? why : "");
	s->decide_by_ms = clock_mono_ms() + (int64_t)KEEPER_HOURS * 3600 * 1000;
	if (kept_set_is_open(s) || s->busy)
		return;
	kept_free(s->kept);
	s->kept = NULL;
}

static void give_up(struct kept_set *s, const char *why)
{
	kept_set_becomes(s, s->facts.writes > 0 ? KEPT_PARTLY : KEPT_LOST, 0, why);
}

/* Ends the stream. A cluster demotes a master that hung within milliseconds after it wakes up: nobody
 * could read what it took by then. */
static void end(struct kept_set *s)
{
	if (missing(s) > REPL_PING_BYTES)
		give_up(s, "it became a replica before they could be read");
	else
		kept_set_becomes(s, s->facts.writes == 0 ? KEPT_NOTHING : KEPT_COMPLETE, 0, "");
}

static bool goes_on(const struct kept_set *s, const struct node *old)
{
	return old &&
	       ((node_says_master(old) && strcmp(old->info.replid, s->parting.replid) == 0) ||
		parting_hangs(old, s->parting.replid));
}

void kept_set_revive(struct kept_set *s)
{
	if (s->tail || s->busy || s->door[0] ||
	    (s->facts.state != KEPT_NOTHING && s->facts.state != KEPT_COMPLETE))
		return;
	if (!s->kept) {
		s->kept = kept_new(KEEPER_BYTES);
		s->next = s->parting.offset;
		s->facts.writes = s->facts.bytes = 0;
		s->door[0] = '\0';
	}
	if (!s->kept)
		return;
	s->facts.state = KEPT_GROWING;
	s->fruitless = 0;
	s->silent_ms = s->retry_ms = 0;
}

/* True if the stream has brought more than the last INFO knew of, so that INFO cannot say whether it can go on. */
static bool is_ahead_of_info(const struct kept_set *s, const struct node *old)
{
	return old->info.master_repl_offset != FACT_UNKNOWN &&
	       s->next - 1 > old->info.master_repl_offset;
}

/* Opens a broken stream again as long as the old master may take writes, else ends it. */
static void take_up(struct kept_set *s, int64_t now_ms)
{
	const struct node *old = model_node(s->app->model, s->parting.old_id);
	char why[100];

	if (goes_on(s, old)) {
		s->silent_ms = 0;
		if (now_ms < s->retry_ms)
			return;
		if (parting_hangs(old, s->parting.replid))
			s->fruitless = 0;
		if (s->fruitless >= FRUITLESS_MAX)
			give_up(s, s->ended_why);
		else if (s->fruitless > 0 && !is_ahead_of_info(s, old) &&
			 !tail_is_possible(old, s->parting.replid, s->next, why, sizeof(why)))
			give_up(s, why);
		else
			open_stream(s, old);
		return;
	}
	if (s->silent_ms == 0)
		s->silent_ms = now_ms;
	if (!old || node_says_replica(old) || node_answers(old) ||
	    now_ms - s->silent_ms >= SILENT_MS)
		end(s);
}

static void expire(struct kept_set *s)
{
	char why[40];

	snprintf(why, sizeof(why), "nobody decided for %d h", KEEPER_HOURS);
	kept_free(s->kept);
	s->kept = NULL;
	kept_lose(&s->facts, why);
}

/* Wipes decided writes once their give-back is closed, and follows the new master for as long as the writes are here. */
static void tend_follower(struct kept_set *s)
{
	if (s->kept && !s->busy && !kept_set_is_open(s)) {
		kept_free(s->kept);
		s->kept = NULL;
	}
	if (s->kept && !s->follower)
		s->follower = follower_new(s);
	if (!s->kept) {
		follower_free(s->follower);
		s->follower = NULL;
	}
	follower_tick(s->follower);
}

void kept_set_tick(struct kept_set *s, int64_t now_ms)
{
	tend_follower(s);
	if (!s->kept)
		return;
	if (s->facts.state != KEPT_GROWING) {
		if (kept_set_is_open(s) && !s->busy && now_ms >= s->decide_by_ms)
			expire(s);
		return;
	}
	if (s->full) {
		const char *trouble = kept_trouble(s->kept);

		give_up(s, trouble[0] ? trouble : "more than redoubt keeps");
		return;
	}
	if (s->ended) {
		close_stream(s);
		s->retry_ms = s->fruitless > 1 ? now_ms + RETRY_MS : now_ms;
	}
	if (!s->tail && !s->asks_db)
		take_up(s, now_ms);
}

/* --- life ---------------------------------------------------------------------------------------- */

static void name_it(struct kept_set *s)
{
	const struct model *m = s->app->model;
	const struct group *g = model_group(m, s->parting.group_id);
	const struct node *old = model_node(m, s->parting.old_id),
			  *new = model_node(m, s->parting.new_id);

	if (g)
		snprintf(s->name, sizeof(s->name), "%s", g->name);
	if (old)
		s->old_master = old->addr;
	if (new)
		s->new_master = new->addr;
}

struct kept_set *kept_set_new(struct app *app, struct keeper *keeper, uint32_t id,
			      const struct parting *p)
{
	struct kept_set *s = mem_alloc(sizeof(*s));

	s->app = app;
	s->keeper = keeper;
	s->parting = *p;
	s->next = p->offset;
	s->only_db = STREAM_DB_UNKNOWN;
	s->id = id;
	s->facts = (struct kept_facts){.state = KEPT_GROWING,
				       .parting = parting_name(p),
				       .since_ms = clock_mono_ms(),
				       .group_id = p->group_id,
				       .old_master_id = p->old_id,
				       .new_master_id = p->new_id};
	name_it(s);
	s->kept = kept_new(KEEPER_BYTES);
	if (!s->kept)
		kept_set_becomes(s, KEPT_LOST, 0, "no memory left");
	tend_follower(s);
	return s;
}

struct kept_set *kept_set_without(struct app *app, struct keeper *keeper, uint32_t id,
				  const struct kept_facts *facts)
{
	const struct group *g = model_group(app->model, facts->group_id);
	struct kept_set *s = mem_alloc(sizeof(*s));

	s->app = app;
	s->keeper = keeper;
	s->id = id;
	s->facts = *facts;
	s->parting = (struct parting){.deployment_id = g ? g->deployment_id : 0,
				      .group_id = facts->group_id,
				      .old_id = facts->old_master_id,
				      .new_id = facts->new_master_id};
	name_it(s);
	return s;
}

void kept_set_free(struct kept_set *s)
{
	if (!s)
		return;
	close_stream(s);
	/* A thread that hangs may still read them; the program ends. */
	if (s->busy)
		return;
	follower_free(s->follower);
	kept_free(s->kept);
	free(s);
}
