#include "features/lost_writes/write_set.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/lost_writes/keepable.h"
#include "analysis/state/server_state.h"
#include "app/app.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "features/lost_writes/command_words.h"
#include "features/lost_writes/conflict_tracker.h"
#include "features/lost_writes/plan.h"
#include "features/lost_writes/prefetch.h"
#include "features/lost_writes/tail.h"
#include "features/lost_writes/write_store.h"
#include "model/lost_writes/lost_writes.h"
#include "model/lost_writes/stream_readers.h"
#include "model/probe/probe.h"
#include "model/replication/second_master.h"

#define DRAIN_MS     2000    /* wait for the last bytes from a demoted master */
#define DOWN_MS      10000   /* wait for an unreachable old master */
#define LONG_WAIT_MS 3600000 /* wait if the old master hangs, or sent no writes yet */

#define TAKE_OVER_MS   3000 /* a reader that is missing this long is not just reconnecting */
#define KEEPER_GONE_MS 15000

bool write_set_is_undecided(const struct write_set *s)
{
	enum lost_writes_state state = s->facts.state;

	if (!s->buffer)
		return false;
	return state == LOST_WRITES_GROWING || state == LOST_WRITES_ALL_KEPT ||
	       (state == LOST_WRITES_PARTLY_GONE && s->facts.writes > 0) ||
	       (state == LOST_WRITES_RESTORED && s->facts.left > 0);
}

bool write_set_has_gap(const struct write_set *s)
{
	return s->facts.state == LOST_WRITES_PARTLY_GONE && !s->lacks_only_end;
}

bool write_set_is_kept_by_peer(const struct write_set *s)
{
	return !s->buffer && s->socket_name[0] && s->facts.writes > 0 &&
	       lost_writes_are_undecided(&s->facts);
}

bool write_set_has_only_probes(const struct write_set *s)
{
	return s->buffer && s->facts.writes > 0 && (int64_t)s->probe_writes == s->facts.writes;
}

bool write_set_is_reportable(const struct write_set *s)
{
	if (s->divergence.is_tentative)
		return false;
	if (s->facts.state == LOST_WRITES_GROWING || s->facts.state == LOST_WRITES_ELSEWHERE)
		return lost_writes_are_undecided(&s->facts);
	return s->facts.state != LOST_WRITES_NONE || (s->stream && s->stream->next > 0);
}

/* --- replication stream ----------------------------------------------------------------------- */

/* A server replicates the expiry and eviction of keys as DEL or UNLINK. */
static bool deletes_by_itself(const struct node *old)
{
	return old->info.volatile_keys > 0 || old->info.expired_keys > 0 ||
	       old->info.evicted_keys > 0;
}

/* True if a poll has shown a change that may be a client's, and may be after the divergence. */
static bool may_be_written_since(const struct divergence *d, const struct node *old)
{
	const struct stream_position *last = &old->copy.held.last_write;

	return last->stream == data_stream_of(d->replid) && last->offset >= d->offset;
}

/* For changes that no poll dates as before or after the divergence. */
static bool totals_show_client_write(const struct write_set *s, const struct group *g,
				     const struct node *old)
{
	const struct node *next = model_node(s->app->model, s->divergence.new_id);
	struct stray_master stray;

	if (s->deletions > 0 && s->stream->reached <= s->counted_offset &&
	    (int64_t)s->deletions > fact_add(old->info.expired_keys, old->info.evicted_keys))
		return true;
	if (server_acts_as_master(next) && old->copy.busy_polls > 0 && !deletes_by_itself(old) &&
	    old->info.keys > next->info.keys)
		return true;
	return g && stray_master_of(s->app->model, g, &stray) && stray.node_id == old->id &&
	       stray.is_far_ahead;
}

/* Expiry and eviction delete one key per command. */
static bool may_be_expiry(const struct buffered_write *w)
{
	return w->argc == 2 && (arg_is(w->argv, "DEL") || arg_is(w->argv, "UNLINK"));
}

static bool buffer_has_client_write(struct write_set *s)
{
	struct buffered_write w;

	for (; s->buffer && write_buffer_at(s->buffer, s->deletions, &w); s->deletions++)
		if (!s->old_deletes_by_itself || !may_be_expiry(&w))
			return true;
	return false;
}

/* Only the old master's counters can show that a DEL or an unread write is a client's. */
static bool finds_client_write(struct write_set *s, const struct node *old)
{
	/* NULL once the Sentinels have removed or renamed the master. */
	const struct group *g = model_group(s->app->model, s->divergence.group_id);
	int64_t stream = data_stream_of(s->divergence.replid);

	/* An old master that has left is not polled, so missed bytes may be client writes. */
	if (!old)
		return buffer_has_client_write(s) ||
		       old_stream_missed_after(s->stream, s->idle_offset);
	const struct data_set *held = &old->copy.held;

	if (held->changed_after.stream == stream &&
	    held->changed_after.offset >= s->divergence.offset - 1)
		return true;
	if (may_be_written_since(&s->divergence, old) && totals_show_client_write(s, g, old))
		return true;
	if (buffer_has_client_write(s))
		return true;
	bool has_uncounted = s->counted_offset > 0 && s->stream->reached > s->counted_offset &&
			     s->stream->reached >= s->divergence.offset;
	/* A resync or a crash reset the counter before a poll could read it. */
	bool was_reset = held->lineage[0].stream != stream || node_connect_fails(old);

	return has_uncounted && was_reset &&
	       (s->was_busy || (g && g->view_count == 0 && !deletes_by_itself(old)));
}

static void note_client_writes(struct write_set *s, const struct node *old)
{
	if (old)
		s->old_deletes_by_itself = deletes_by_itself(old);
	if (old && strcmp(old->info.replid, s->divergence.replid) == 0) {
		s->counted_offset = old->info.master_repl_offset;
		s->idle_offset = may_be_written_since(&s->divergence, old) ? 0 : s->counted_offset;
		s->was_busy = old->copy.busy_polls > 0;
	}
	s->has_client_writes = s->has_client_writes || (s->stream && finds_client_write(s, old));
}

static bool is_probe_write(const struct buffered_write *w)
{
	const size_t len = strlen(PROBE_KEY_PREFIX);
	bool has_one_key = w->argc == 2 || (w->argc > 2 && arg_is(w->argv, "SET"));

	return has_one_key && w->argv[1].len > len &&
	       memcmp(w->argv[1].data, PROBE_KEY_PREFIX, len) == 0;
}

static void count_writes(struct write_set *s)
{
	size_t count = s->has_client_writes ? write_buffer_count(s->buffer) : 0;
	struct buffered_write w;

	if ((int64_t)count > s->facts.writes) {
		s->first_wall_ms = write_buffer_at(s->buffer, 0, &w) ? w.at_ms : 0;
		s->last_wall_ms = write_buffer_at(s->buffer, count - 1, &w) ? w.at_ms : 0;
		s->facts.until_ms = clock_mono_ms();
	}
	while (write_buffer_at(s->buffer, s->probe_writes, &w) && is_probe_write(&w))
		s->probe_writes++;
	s->facts.writes = (int64_t)count;
	s->facts.bytes = count > 0 ? (int64_t)write_buffer_bytes(s->buffer) : 0;
}

/* Counts the bytes that are permanently lost. is_over is true if unread bytes can no longer
 * arrive. */
static void count_loss(struct write_set *s, bool is_over)
{
	const struct old_stream *stream = s->stream;
	struct kept_facts *f = &s->facts;

	if (!s->has_client_writes)
		return;
	f->lost_bytes = old_stream_skipped(stream) + (is_over ? old_stream_unread(stream) : 0);
	s->lacks_only_end = old_stream_skipped(stream) == 0;
	f->lost_at_least = f->lost_bytes > 0 && !stream->is_final;
	text_format(f->why, sizeof(f->why), "%s", f->lost_bytes > 0 ? stream->why : "");
}

static void read_stream(struct write_set *s)
{
	s->deletions = s->probe_writes = 0;
	s->buffer = s->stream->buffer ? s->stream->buffer : write_buffer_new(WRITE_STORE_BYTES);
	if (!s->buffer) {
		write_set_change_state(s, LOST_WRITES_GONE, 0, "no memory left");
		return;
	}
	if (!s->stream->buffer)
		old_stream_read(s->stream, s->buffer, s->divergence.offset,
				"it was replaced, and still acts as a master");
	old_stream_diverges_at(s->stream, s->divergence.offset);
}

/* --- state changes ---------------------------------------------------------------------------- */

void write_set_change_state(struct write_set *s, enum lost_writes_state state, int64_t left,
			    const char *why)
{
	if (s->stream)
		old_stream_close(s->stream, state == LOST_WRITES_NONE
						? "no client write was found"
						: "it no longer acts as a master");
	s->facts.state = state;
	s->facts.left = left;
	text_format(s->facts.why, sizeof(s->facts.why), "%s", why ? why : "");
	s->decide_by_ms = clock_mono_ms() + (int64_t)WRITE_STORE_HOURS * 3600 * 1000;
	if (write_set_is_undecided(s) || s->busy)
		return;
	write_buffer_free(s->buffer);
	s->buffer = NULL;
}

static void finish_reading(struct write_set *s, const struct node *old, int64_t now_ms)
{
	const char *why = s->stream->why;

	if (old && !node_answers(old))
		old_stream_close(s->stream, "it does not answer");
	count_loss(s, true);
	/* An old master that left the deployment while it answered may still accept writes. */
	if (s->facts.writes > 0 && s->facts.lost_bytes == 0 && !s->stream->is_final &&
	    s->away_ms == now_ms && !old) {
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

static bool is_still_master(const struct write_set *s, const struct node *old)
{
	return old && node_says_master(old) && strcmp(old->info.replid, s->divergence.replid) == 0;
}

static void withdraw(struct write_set *s)
{
	old_stream_close(s->stream, "it has lost no writes after all");
	s->facts.writes = s->facts.bytes = s->facts.lost_bytes = 0;
	s->facts.lost_at_least = false;
	s->socket_name[0] = s->service_command[0] = '\0';
	write_set_change_state(s, LOST_WRITES_NONE, 0, "");
}

/* --- writes that another redoubt keeps -------------------------------------------------------- */

/* Returns the name of the redoubt that reads the old master, or NULL. After the old master's
 * demotion, that redoubt reads a server of the group until somebody decides. */
static const char *find_keeper(const struct write_set *s, const struct node *old)
{
	const struct group *g = model_group(s->app->model, s->divergence.group_id);
	const char *own = write_store_reader(s->store)->name, *keeper = NULL;

	if (is_still_master(s, old))
		return stream_readers_other(&old->info, own);
	FOR_EACH_MEMBER(n, s->app->model, g) {
		const char *name = node_answers(n) ? stream_readers_other(&n->info, own) : NULL;

		keeper = reader_preferred(keeper, name);
	}
	return keeper;
}

/* The old master's offset also grows without writes, so the set is reported only if keys have
 * changed, or if the keeper stays after the demotion. */
static void follow_keeper(struct write_set *s, const struct node *old, int64_t now_ms)
{
	const char *keeper = find_keeper(s, old);
	const struct node *next = model_node(s->app->model, s->divergence.new_id);
	char text[READER_TEXT_BYTES];

	if (keeper)
		s->keeper_seen_ms = now_ms;
	if (s->facts.state != LOST_WRITES_ELSEWHERE)
		return;
	if (is_still_master(s, old) || s->away_ms == 0)
		s->away_ms = now_ms;
	if (s->stream) /* NULL for a set from the previous session */
		old_stream_tick(s->stream, now_ms);
	if (keeper && (s->has_client_writes || now_ms - s->away_ms > TAKE_OVER_MS)) {
		if (s->stream && s->stream->reached >= s->divergence.offset)
			s->facts.bytes = s->stream->reached + 1 - s->divergence.offset;
		text_format(s->facts.why, sizeof(s->facts.why), "%s",
			    reader_describe(keeper, text));
	} else if (now_ms - s->keeper_seen_ms > KEEPER_GONE_MS && (!next || node_answers(next))) {
		s->facts.bytes = s->keeper_seen_ms = 0;
	}
}

static bool backlog_has(const struct node *n, int64_t offset)
{
	return n && n->info.backlog_first_byte_offset > 0 &&
	       n->info.backlog_first_byte_offset <= offset;
}

/* True if a redoubt that is not detached reads the old master, and came in time to get both
 * masters' streams from the divergence on. */
static bool live_reader_has_all(const struct write_set *s, const struct node *old)
{
	const struct node *next = model_node(s->app->model, s->divergence.new_id);
	const char *keeper = is_still_master(s, old) ? find_keeper(s, old) : NULL;

	return keeper && !reader_is_detached(keeper) && backlog_has(old, s->divergence.offset) &&
	       backlog_has(next, s->divergence.offset);
}

/* A give-back needs both streams in one process. While the old master hangs, only the new one's
 * slots can be taken, so they decide. */
static bool must_yield(const struct write_set *s, const struct node *old)
{
	if (s->divergence.is_tentative)
		return false;
	if (reader_is_detached(s->stream->reader->name) && live_reader_has_all(s, old))
		return true;
	if (s->stream->was_admitted)
		return false;
	/* A claim counts a reader twice while it attaches, so only INFO proves that none is free. */
	if (s->stream->lacks_slot)
		return !is_still_master(s, old) ||
		       !stream_readers_admit(&old->info, (struct reader_counts){0},
					     s->stream->reader->name);
	return s->stream->next == 0 && conflict_tracker_lacks_slot(s->tracker) && old &&
	       divergence_master_is_unreachable(old, s->divergence.replid);
}

static void yield_to_keeper(struct write_set *s, const struct node *old, int64_t now_ms)
{
	old_stream_reset(s->stream, "another redoubt keeps the writes");
	withdraw(s);
	s->facts.state = LOST_WRITES_ELSEWHERE;
	s->keeper_seen_ms = now_ms;
	follow_keeper(s, old, now_ms);
}

/* --- give-backs by another redoubt ------------------------------------------------------------ */

/* Their transactions appear in the new master's stream (key_changes.h), so this works across users
 * and hosts. */

#define QUIET_MS      5000 /* leaves time to continue an interrupted give-back here */
#define KEYS_PER_TICK 50000
#define JOB_WAIT_MS   2000

struct given_check {
	size_t transactions; /* of give-backs in the stream */
	int64_t due_ms;      /* 0: those were checked */
	const struct write_buffer *buffer;
	const struct key_rules *rules;
	struct background_job *job;
	struct plan *plan;
	size_t checked; /* groups of the plan */
};

static void build_plan(void *data)
{
	struct given_check *c = data;

	c->plan = plan_new(c->buffer, c->rules, &(struct plan_options){0});
}

static void on_plan_built(void *data)
{
	((struct given_check *)data)->job = NULL;
}

static void check_groups(struct write_set *s, struct given_check *c)
{
	const size_t *writes = c->plan->totals.writes;

	for (size_t keys = 0; keys < KEYS_PER_TICK && c->checked < c->plan->group_count;) {
		struct plan_group *g = &c->plan->groups[c->checked++];

		plan_check(c->plan, g, conflict_tracker_changes(s->tracker),
			   !conflict_tracker_error(s->tracker), clock_wall_ms());
		keys += g->key_count;
	}
	if (c->checked < c->plan->group_count)
		return;
	plan_summarize(c->plan);
	if (writes[PLAN_GIVEN] > 0)
		write_set_change_state(s, LOST_WRITES_RESTORED,
				       (int64_t)(writes[PLAN_GIVE] + writes[PLAN_LEAVE]), "");
	plan_free(c->plan);
	c->plan = NULL;
	s->busy = false;
}

static bool can_check(const struct write_set *s)
{
	return !s->busy && write_set_is_undecided(s) && s->facts.state != LOST_WRITES_GROWING &&
	       !write_set_has_gap(s);
}

/* Changes the set's state once such transactions have stopped. The set is busy during the check. */
static void given_check_tick(struct write_set *s, int64_t now_ms)
{
	const struct key_changes *changes =
	    s->tracker ? conflict_tracker_changes(s->tracker) : NULL;
	size_t transactions = changes ? key_changes_give_backs(changes) : 0;
	struct given_check *c = s->given_check;

	if (transactions == 0 || (c && c->job))
		return;
	if (!c)
		c = s->given_check = mem_alloc(sizeof(*c));
	if (c->plan) {
		check_groups(s, c);
	} else if (transactions != c->transactions) {
		c->transactions = transactions;
		c->due_ms = now_ms + QUIET_MS;
	} else if (c->due_ms != 0 && now_ms >= c->due_ms && transactions > s->own_transactions &&
		   can_check(s)) {
		*c = (struct given_check){transactions, .buffer = s->buffer,
					  .rules = conflict_tracker_rules(s->tracker)};
		s->busy = true;
		c->job = background_job_start(s->app->loop, build_plan, on_plan_built, c);
	}
}

static void given_check_free(struct write_set *s)
{
	struct given_check *c = s->given_check;

	if (!c || !background_job_cancel(c->job, JOB_WAIT_MS, NULL))
		return;
	s->busy &= !c->plan;
	plan_free(c->plan);
	free(c);
	s->given_check = NULL;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Returns how long to wait for more stream data after the old master was demoted or stopped
 * responding. */
static int64_t read_timeout_ms(const struct write_set *s, const struct node *old)
{
	const struct old_stream *stream = s->stream;

	if (!old || keepable_will_not_return(old) ||
	    (stream->is_final && old_stream_unread(stream) == 0))
		return 0;
	if (divergence_master_is_unreachable(old, s->divergence.replid) &&
	    (node_hangs(old) || !lost_writes_are_undecided(&s->facts)))
		return LONG_WAIT_MS;
	if (!node_answers(old))
		return DOWN_MS;
	return stream->tail || server_last_role(old) == ROLE_MASTER ? DRAIN_MS : 0;
}

static void continue_reading(struct write_set *s, int64_t now_ms)
{
	const struct node *old = model_node(s->app->model, s->divergence.old_id);

	old_stream_tick(s->stream, now_ms);
	if (must_yield(s, old)) {
		yield_to_keeper(s, old, now_ms);
		return;
	}
	note_client_writes(s, old);
	count_writes(s);
	count_loss(s, old_stream_is_stuck(s->stream));
	if (is_still_master(s, old)) {
		s->away_ms = 0;
	} else {
		if (s->away_ms < s->stream->read_ms || s->away_ms == 0)
			s->away_ms = now_ms;
		if (now_ms - s->away_ms >= read_timeout_ms(s, old))
			finish_reading(s, old, now_ms);
	}
}

void write_set_reopen(struct write_set *s)
{
	bool takes_over =
	    s->keeper_seen_ms != 0 && clock_mono_ms() - s->keeper_seen_ms > TAKE_OVER_MS &&
	    (s->facts.state == LOST_WRITES_ELSEWHERE || s->facts.state == LOST_WRITES_GONE);

	if (!s->stream || !s->may_read || s->busy || s->socket_name[0])
		return;
	if ((s->facts.state != LOST_WRITES_NONE && s->facts.state != LOST_WRITES_ALL_KEPT &&
	     !takes_over) ||
	    !is_still_master(s, model_node(s->app->model, s->divergence.old_id)))
		return;
	s->facts.state = LOST_WRITES_GROWING;
	s->away_ms = s->keeper_seen_ms = 0;
	if (s->buffer)
		return;
	s->facts.writes = s->facts.bytes = 0;
	old_stream_reset(s->stream, "");
	read_stream(s);
}

void write_set_stop(struct write_set *s)
{
	s->may_read = false;
	old_stream_stop(s->stream, STREAM_STOPPED_TEXT);
	conflict_tracker_tick(s->tracker);
}

void write_set_resume(struct write_set *s)
{
	s->may_read = true;
	old_stream_resume(s->stream);
}

void write_set_discard(struct write_set *s, const char *why)
{
	old_stream_close(s->stream, why);
	write_buffer_free(s->buffer);
	s->buffer = NULL;
	lost_writes_mark_gone(&s->facts, why);
}

static void expire(struct write_set *s)
{
	char why[40];

	snprintf(why, sizeof(why), "nobody decided for %d h", WRITE_STORE_HOURS);
	write_set_discard(s, why);
}

/* Wipes the writes once the operator has decided and the give-back is closed. Runs the conflict
 * tracker for as long as the writes are stored. */
static void update_tracker(struct write_set *s)
{
	if (s->buffer && !s->busy && !write_set_is_undecided(s)) {
		write_buffer_free(s->buffer);
		s->buffer = NULL;
	}
	if (s->buffer && s->stream && !s->tracker && !s->divergence.is_tentative &&
	    (!s->stream->lacks_slot || s->stream->was_admitted))
		s->tracker = conflict_tracker_new(s);
	if (!s->buffer) {
		conflict_tracker_free(s->tracker);
		s->tracker = NULL;
	}
	conflict_tracker_tick(s->tracker);
}

static void copy_name_and_addresses(struct write_set *s)
{
	const struct model *m = s->app->model;
	const struct group *g = model_group(m, s->divergence.group_id);
	const struct node *old = model_node(m, s->divergence.old_id),
			  *new = model_node(m, s->divergence.new_id);

	if (g)
		text_format(s->name, sizeof(s->name), "%s", g->name);
	if (old)
		s->old_master = old->addr;
	if (new)
		s->new_master = new->addr;
}

static void resolve_tentative(struct write_set *s, int64_t now_ms)
{
	if (!divergence_settle(s->app->model, &s->divergence)) {
		withdraw(s);
	} else if (!s->divergence.is_tentative) {
		s->facts.new_master_id = s->divergence.new_id;
		s->facts.since_ms = now_ms;
		copy_name_and_addresses(s);
	}
}

void write_set_note_last_poll(struct write_set *s)
{
	const struct node *old = model_node(s->app->model, s->divergence.old_id);
	bool is_reading = s->facts.state == LOST_WRITES_GROWING && s->buffer;

	if (old && (is_reading || s->facts.state == LOST_WRITES_ELSEWHERE))
		note_client_writes(s, old);
}

void write_set_tick(struct write_set *s, int64_t now_ms)
{
	const struct node *old = model_node(s->app->model, s->divergence.old_id);

	if (s->facts.state == LOST_WRITES_ELSEWHERE)
		note_client_writes(s, old);
	if (s->stream &&
	    (s->facts.state == LOST_WRITES_GROWING || s->facts.state == LOST_WRITES_ELSEWHERE) &&
	    divergence_is_false(s->app->model, &s->divergence, s->facts.since_ms))
		withdraw(s);
	if (s->keeper_seen_ms != 0)
		follow_keeper(s, old, now_ms);
	given_check_tick(s, now_ms);
	if (s->divergence.is_tentative && s->facts.state != LOST_WRITES_NONE)
		resolve_tentative(s, now_ms);
	update_tracker(s);
	if (!s->buffer || !s->stream)
		return;
	if (s->facts.state != LOST_WRITES_GROWING) {
		if (write_set_is_undecided(s) && !s->busy && now_ms >= s->decide_by_ms)
			expire(s);
		return;
	}
	continue_reading(s, now_ms);
}

/* --- setup and cleanup ------------------------------------------------------------------------ */

static struct write_set *create(struct app *app, struct write_store *store, uint32_t id,
				const struct divergence *p)
{
	struct write_set *s = mem_alloc(sizeof(*s));

	s->app = app;
	s->store = store;
	s->divergence = *p;
	s->id = id;
	s->facts = (struct kept_facts){.state = LOST_WRITES_GROWING,
				       .divergence_id = divergence_id(p),
				       .since_ms = clock_mono_ms(),
				       .group_id = p->group_id,
				       .old_master_id = p->old_id,
				       .new_master_id = p->new_id};
	copy_name_and_addresses(s);
	note_client_writes(s, model_node(app->model, p->old_id));
	return s;
}

struct write_set *write_set_new(struct app *app, struct write_store *store, uint32_t id,
				const struct divergence *p)
{
	struct write_set *s = create(app, store, id, p);

	s->may_read = true;
	s->stream = prefetch_take(write_store_prefetch(store), p);
	read_stream(s);
	update_tracker(s);
	return s;
}

struct write_set *write_set_new_elsewhere(struct app *app, struct write_store *store, uint32_t id,
					  const struct divergence *p)
{
	struct write_set *s = create(app, store, id, p);

	s->stream = old_stream_new(app, p->old_id, p->replid);
	s->facts.state = LOST_WRITES_ELSEWHERE;
	s->keeper_seen_ms = clock_mono_ms();
	return s;
}

struct write_set *write_set_new_remote(struct app *app, struct write_store *store, uint32_t id,
				       const struct kept_facts *facts)
{
	const struct group *g = model_group(app->model, facts->group_id);
	struct write_set *s = mem_alloc(sizeof(*s));

	s->app = app;
	s->store = store;
	s->id = id;
	s->facts = *facts;
	s->divergence = (struct divergence){.deployment_id = g ? g->deployment_id : 0,
					    .group_id = facts->group_id,
					    .old_id = facts->old_master_id,
					    .new_id = facts->new_master_id};
	copy_name_and_addresses(s);
	return s;
}

void write_set_free(struct write_set *s)
{
	if (!s)
		return;
	old_stream_free(s->stream);
	s->stream = NULL;
	given_check_free(s);
	/* At exit, a hung thread may still be reading the writes, so do not free them. */
	if (s->busy)
		return;
	conflict_tracker_free(s->tracker);
	write_buffer_free(s->buffer);
	free(s);
}
