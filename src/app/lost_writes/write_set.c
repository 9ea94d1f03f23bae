#include "config.h"

#include "app/lost_writes/write_set.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "app/lost_writes/conflict_tracker.h"
#include "model/lost_writes/lost_writes.h"
#include "app/lost_writes/prefetch.h"
#include "app/lost_writes/write_store.h"

#define DRAIN_MS 2000    /* for the last bytes of a demoted master */
#define DOWN_MS  10000   /* an old master that is unreachable for so long counts as down */
#define AWAY_MS  3600000 /* ... unless it hangs, or nothing of it was read yet */

bool write_set_is_undecided(const struct write_set *s)
{
	enum lost_writes_state state = s->facts.state;

	return s->kept && (state == LOST_WRITES_GROWING || state == LOST_WRITES_ALL_KEPT ||
			   (state == LOST_WRITES_PARTLY_GONE && s->facts.writes > 0) ||
			   (state == LOST_WRITES_RESTORED && s->facts.left > 0));
}

bool write_set_is_reportable(const struct write_set *s)
{
	if (s->parting.is_tentative)
		return false;
	if (s->facts.state == LOST_WRITES_GROWING)
		return lost_writes_are_undecided(&s->facts);
	return s->facts.state != LOST_WRITES_NONE || (s->stream && s->stream->next > 0);
}

/* --- the stream ---------------------------------------------------------------------------------- */

static void count_writes(struct write_set *s)
{
	size_t count = write_buffer_count(s->kept);
	struct buffered_write w;

	if ((int64_t)count > s->facts.writes) {
		s->first_wall_ms = write_buffer_at(s->kept, 0, &w) ? w.at_ms : 0;
		s->last_wall_ms = write_buffer_at(s->kept, count - 1, &w) ? w.at_ms : 0;
		s->facts.until_ms = clock_mono_ms();
	}
	s->facts.writes = (int64_t)count;
	s->facts.bytes = (int64_t)write_buffer_bytes(s->kept);
}

/* is_over: unread bytes will not arrive any more. */
static void count_loss(struct write_set *s, bool is_over)
{
	const struct old_stream *stream = s->stream;
	struct kept_facts *f = &s->facts;

	f->lost_bytes = old_stream_skipped(stream) + (is_over ? old_stream_unread(stream) : 0);
	f->lost_at_least = f->lost_bytes > 0 && !stream->is_final;
	text_format(f->why, sizeof(f->why), "%s", f->lost_bytes > 0 ? stream->why : "");
}

static void read_stream(struct write_set *s)
{
	s->kept = s->stream->kept ? s->stream->kept : write_buffer_new(WRITE_STORE_BYTES);
	if (!s->kept) {
		write_set_change_state(s, LOST_WRITES_GONE, 0, "no memory left");
		return;
	}
	if (!s->stream->kept)
		old_stream_read(s->stream, s->kept, s->parting.offset);
	old_stream_diverges_at(s->stream, s->parting.offset);
}

/* --- the state of the set ------------------------------------------------------------------------ */

void write_set_change_state(struct write_set *s, enum lost_writes_state state, int64_t left,
			    const char *why)
{
	if (s->stream)
		old_stream_close(s->stream);
	s->facts.state = state;
	s->facts.left = left;
	text_format(s->facts.why, sizeof(s->facts.why), "%s", why ? why : "");
	s->decide_by_ms = clock_mono_ms() + (int64_t)WRITE_STORE_HOURS * 3600 * 1000;
	if (write_set_is_undecided(s) || s->busy)
		return;
	write_buffer_free(s->kept);
	s->kept = NULL;
}

static void end(struct write_set *s, int64_t now_ms)
{
	const char *why = s->stream->why;

	count_loss(s, true);
	/* An old master that left the deployment while it answered may still accept writes. */
	if (s->facts.writes > 0 && s->facts.lost_bytes == 0 && !s->stream->is_final &&
	    s->away_ms == now_ms && !model_node(s->app->model, s->parting.old_id)) {
		s->facts.lost_bytes = FACT_UNKNOWN;
		write_set_change_state(s, LOST_WRITES_PARTLY_GONE, 0,
				       "it left the deployment while it was a master");
		return;
	}
	if (s->facts.lost_bytes == 0) {
		write_set_change_state(
		    s, s->facts.writes == 0 ? LOST_WRITES_NONE : LOST_WRITES_ALL_KEPT, 0, "");
		return;
	}
	if (why[0] == '\0')
		why = s->stream->is_final ? "it became a replica before they could be read"
					  : "it went away before they could be read";
	write_set_change_state(s, s->facts.writes > 0 ? LOST_WRITES_PARTLY_GONE : LOST_WRITES_GONE,
			       0, why);
}

static bool is_master_still(const struct write_set *s, const struct node *old)
{
	return old && node_says_master(old) && strcmp(old->info.replid, s->parting.replid) == 0;
}

/* True if the promotion was undone: the promoted server replicates the old master's history again. */
static bool is_undone(const struct write_set *s, const struct node *old)
{
	const struct node *new = model_node(s->app->model, s->parting.new_id);

	return is_master_still(s, old) && new &&node_says_replica(new) &&
	       new->info.master_link_up == 1 && strcmp(new->info.replid, s->parting.replid) == 0 &&
	       new->info_at_ms > s->facts.since_ms;
}

/* Returns how long to wait for more bytes of a server that is not seen as master of that history. */
static int64_t patience_ms(const struct write_set *s, const struct node *old)
{
	const struct old_stream *stream = s->stream;

	if (!old || (stream->is_final && old_stream_unread(stream) == 0))
		return 0;
	if (divergence_master_is_away(old, s->parting.replid) &&
	    (old->link.state == LINK_SILENT || !lost_writes_are_undecided(&s->facts)))
		return AWAY_MS;
	if (!node_answers(old))
		return DOWN_MS;
	return stream->tail || old->info.role == ROLE_MASTER ? DRAIN_MS : 0;
}

static void grow(struct write_set *s, int64_t now_ms)
{
	const struct node *old = model_node(s->app->model, s->parting.old_id);

	old_stream_tick(s->stream, now_ms);
	count_writes(s);
	count_loss(s, old_stream_is_stuck(s->stream));
	if (is_undone(s, old)) {
		s->facts.writes = s->facts.bytes = s->facts.lost_bytes = 0;
		s->facts.lost_at_least = false;
		write_set_change_state(s, LOST_WRITES_NONE, 0, "");
	} else if (is_master_still(s, old)) {
		s->away_ms = 0;
	} else {
		if (s->away_ms < s->stream->read_ms || s->away_ms == 0)
			s->away_ms = now_ms;
		if (now_ms - s->away_ms >= patience_ms(s, old))
			end(s, now_ms);
	}
}

void write_set_reopen(struct write_set *s)
{
	if (!s->stream || s->busy || s->door[0] ||
	    (s->facts.state != LOST_WRITES_NONE && s->facts.state != LOST_WRITES_ALL_KEPT) ||
	    !is_master_still(s, model_node(s->app->model, s->parting.old_id)))
		return;
	s->facts.state = LOST_WRITES_GROWING;
	s->away_ms = 0;
	if (s->kept)
		return;
	s->facts.writes = s->facts.bytes = 0;
	old_stream_reset(s->stream);
	read_stream(s);
}

static void expire(struct write_set *s)
{
	char why[40];

	snprintf(why, sizeof(why), "nobody decided for %d h", WRITE_STORE_HOURS);
	write_buffer_free(s->kept);
	s->kept = NULL;
	lost_writes_mark_gone(&s->facts, why);
}

/* Wipes decided writes once their give-back is closed, and follows the new master for as long as the writes are here. */
static void tend_follower(struct write_set *s)
{
	if (s->kept && !s->busy && !write_set_is_undecided(s)) {
		write_buffer_free(s->kept);
		s->kept = NULL;
	}
	if (s->kept && !s->follower && !s->parting.is_tentative)
		s->follower = conflict_tracker_new(s);
	if (!s->kept) {
		conflict_tracker_free(s->follower);
		s->follower = NULL;
	}
	conflict_tracker_tick(s->follower);
}

static void name_it(struct write_set *s)
{
	const struct model *m = s->app->model;
	const struct group *g = model_group(m, s->parting.group_id);
	const struct node *old = model_node(m, s->parting.old_id),
			  *new = model_node(m, s->parting.new_id);

	if (g)
		text_format(s->name, sizeof(s->name), "%s", g->name);
	if (old)
		s->old_master = old->addr;
	if (new)
		s->new_master = new->addr;
}

static void settle(struct write_set *s, int64_t now_ms)
{
	if (!divergence_settle(s->app->model, &s->parting)) {
		s->facts.writes = s->facts.bytes = s->facts.lost_bytes = 0;
		write_set_change_state(s, LOST_WRITES_NONE, 0, "");
	} else if (!s->parting.is_tentative) {
		s->facts.new_master_id = s->parting.new_id;
		s->facts.since_ms = now_ms;
		name_it(s);
	}
}

void write_set_tick(struct write_set *s, int64_t now_ms)
{
	if (s->parting.is_tentative && s->facts.state != LOST_WRITES_NONE)
		settle(s, now_ms);
	tend_follower(s);
	if (!s->kept)
		return;
	if (s->facts.state != LOST_WRITES_GROWING) {
		if (write_set_is_undecided(s) && !s->busy && now_ms >= s->decide_by_ms)
			expire(s);
		return;
	}
	grow(s, now_ms);
}

/* --- life ---------------------------------------------------------------------------------------- */

struct write_set *write_set_new(struct app *app, struct write_store *keeper, uint32_t id,
				const struct divergence *p)
{
	struct write_set *s = mem_alloc(sizeof(*s));

	s->app = app;
	s->keeper = keeper;
	s->parting = *p;
	s->id = id;
	s->facts = (struct kept_facts){.state = LOST_WRITES_GROWING,
				       .parting = divergence_id(p),
				       .since_ms = clock_mono_ms(),
				       .group_id = p->group_id,
				       .old_master_id = p->old_id,
				       .new_master_id = p->new_id};
	name_it(s);
	s->stream = prefetch_take(write_store_prefetch(keeper), p);
	read_stream(s);
	tend_follower(s);
	return s;
}

struct write_set *write_set_new_remote(struct app *app, struct write_store *keeper, uint32_t id,
				       const struct kept_facts *facts)
{
	const struct group *g = model_group(app->model, facts->group_id);
	struct write_set *s = mem_alloc(sizeof(*s));

	s->app = app;
	s->keeper = keeper;
	s->id = id;
	s->facts = *facts;
	s->parting = (struct divergence){.deployment_id = g ? g->deployment_id : 0,
					 .group_id = facts->group_id,
					 .old_id = facts->old_master_id,
					 .new_id = facts->new_master_id};
	name_it(s);
	return s;
}

void write_set_free(struct write_set *s)
{
	if (!s)
		return;
	old_stream_free(s->stream);
	s->stream = NULL;
	/* A thread that hangs may still read them; the program ends. */
	if (s->busy)
		return;
	conflict_tracker_free(s->follower);
	write_buffer_free(s->kept);
	free(s);
}
