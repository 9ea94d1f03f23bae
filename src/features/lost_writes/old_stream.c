#include "features/lost_writes/old_stream.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/failover/master_contact.h"
#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "features/lost_writes/db_proof.h"
#include "analysis/lost_writes/divergence.h"
#include "features/lost_writes/write_store.h"
#include "features/lost_writes/psync.h"
#include "features/lost_writes/tail.h"
#include "model/lost_writes/stream_readers.h"

/* How far before the wanted offset reading starts. Earlier commands may reveal the selected
 * database. */
#define LOOKBACK_BYTES ((int64_t)2 << 20)
#define RETRY_MS       1000
#define RARE_RETRY_MS  30000
#define STUCK_FAILURES 3
#define BACKOFF_MS     30000 /* doubles each time the reader is too slow */
#define BACKOFF_MAX_MS 600000
#define DATES_MAX      4096
#define UNDATED_MS     2500 /* a write whose time is less certain than this is undated */
#define HEAD_START_MS  1500 /* others see the same evidence within one default poll interval */

/* --- offsets reported by servers -------------------------------------------------------------- */

void old_stream_record_offset(struct old_stream *s, int64_t offset)
{
	if (offset < 0 || offset == INT64_MAX)
		return;
	s->reached = max_i64(s->reached, offset);
	for (size_t i = 0; i < OLD_STREAM_BOUNDARIES; i++)
		if (s->boundaries[i] == offset + 1)
			return;
	size_t last = (s->boundary_count + OLD_STREAM_BOUNDARIES - 1) % OLD_STREAM_BOUNDARIES;

	if (s->spacing > 0 && s->boundary_count > 0 && offset - s->boundaries[last] < s->spacing)
		return;
	s->boundaries[s->boundary_count++ % OLD_STREAM_BOUNDARIES] = offset + 1;
}

/* Dropping a date makes the writes before it seem later, never earlier. */
static void record_date(struct old_stream *s, int64_t offset, int64_t wall_ms)
{
	const struct node *n = model_node(s->app->model, s->node_id);

	if (!n || node_version_from(n, 7, 0))
		return;
	if (s->date_count > 0 && s->dates[s->date_count - 1].offset >= offset) {
		struct stream_date *last = &s->dates[s->date_count - 1];

		if (last->offset == offset)
			last->last_wall_ms = max_i64(last->last_wall_ms, wall_ms);
		return;
	}
	if (s->date_count == DATES_MAX)
		memmove(s->dates, s->dates + 1, --s->date_count * sizeof(*s->dates));
	*MEM_APPEND(s->dates, s->date_count, s->date_room) =
	    (struct stream_date){offset, wall_ms, wall_ms};
}

/* A demoted master keeps its replication id, offset and keys until it loads the new master's
 * data. */
static void handle_info(struct old_stream *s, const struct info_facts *f, int only_db,
			int64_t age_ms)
{
	if (strcmp(f->replid2, s->replid) == 0 && f->second_repl_offset > s->reached) {
		s->reached = f->second_repl_offset - 1;
		s->is_final = true;
	}
	if (strcmp(f->replid, s->replid) != 0 || f->master_repl_offset == FACT_UNKNOWN)
		return;
	if (f->master_repl_offset >= s->reached)
		s->is_final = f->role == ROLE_REPLICA;
	old_stream_record_offset(s, f->master_repl_offset);
	record_date(s, f->master_repl_offset, clock_wall_ms() - age_ms);
	if (s->buffer && only_db != STREAM_DB_UNKNOWN && f->loading != 1)
		write_buffer_record_only_db(s->buffer, f->master_repl_offset, only_db);
}

static void on_info(const struct tail_info *info, void *owner)
{
	handle_info(owner, info->facts, db_proof_only_db(info->text, info->len), 0);
}

/* --- choosing the start offset ---------------------------------------------------------------- */

static int64_t lower_from(int64_t best, int64_t candidate, int64_t min_offset)
{
	return candidate >= min_offset && (best == 0 || candidate < best) ? candidate : best;
}

/* Returns the first known command boundary at or after min_offset, or 0. */
static int64_t boundary_from(const struct old_stream *s, const struct info_facts *f,
			     int64_t min_offset)
{
	int64_t best = lower_from(0, 1, min_offset);

	best = lower_from(best, f->second_repl_offset, min_offset);
	best = lower_from(best, s->diverged, min_offset);
	for (size_t i = 0; i < OLD_STREAM_BOUNDARIES; i++)
		best = lower_from(best, s->boundaries[i], min_offset);
	return best;
}

/* Returns the last known command boundary at or before `offset`, or else `offset` itself. */
static int64_t boundary_until(const struct old_stream *s, int64_t offset)
{
	int64_t best = 0;

	for (size_t i = 0; i < OLD_STREAM_BOUNDARIES; i++)
		if (s->boundaries[i] <= offset)
			best = max_i64(best, s->boundaries[i]);
	return best > 0 ? best : offset;
}

/* Returns the lowest offset to read from. Bytes before s->wanted are optional, so with a full
 * backlog only the newer half of them is requested. */
static int64_t lookback_start(const struct old_stream *s, const struct info_facts *f,
			      int64_t earliest)
{
	if (s->next > 0 || s->wanted <= earliest)
		return earliest;
	if (earliest > f->backlog_first_byte_offset)
		earliest += (s->wanted - earliest) / 2;
	return max_i64(earliest, s->wanted - LOOKBACK_BYTES);
}

static int64_t choose_offset(const struct info_facts *f, int64_t earliest, void *owner)
{
	struct old_stream *s = owner;
	int64_t offset;

	if (s->attach_after == OLD_STREAM_NOW)
		s->attach_after = s->reached + REPL_PING_BYTES;
	s->awaits_write = s->next == 0 && f->master_repl_offset <= s->attach_after;
	if (s->awaits_write)
		return 0;
	if (s->next > 0 && s->next >= earliest)
		return s->next;
	offset = boundary_from(s, f, max_i64(lookback_start(s, f, earliest), 1));
	/* Without a known boundary, use the current offset. The connection reports an error if that
	 * is unsafe. */
	return offset > 0 ? offset : f->master_repl_offset + 1;
}

/* --- receiving data --------------------------------------------------------------------------- */

/* A cluster has only database 0, except from Valkey 9 on (cluster-databases). */
static bool has_one_database(const struct old_stream *s)
{
	const struct node *n = model_node(s->app->model, s->node_id);

	return n && n->info.mode == MODE_CLUSTER && !(n->info.valkey && node_version_from(n, 9, 0));
}

/* Boundaries are spaced only while a replaced master is not read. */
static const char *gap_reason(const struct old_stream *s)
{
	if (s->spacing > 0 && s->gap_count == 0)
		return "they had left the replication backlog when reading began";
	return "the replication backlog is too small for this write rate";
}

static void add_gap(struct old_stream *s, int64_t end)
{
	if (s->gap_count == OLD_STREAM_GAPS) {
		s->gaps[1].bytes += s->gaps[0].bytes;
		memmove(s->gaps, s->gaps + 1, --s->gap_count * sizeof(*s->gaps));
	}
	s->gaps[s->gap_count++] = (struct stream_gap){end, end - s->complete};
}

static void jump_to(struct old_stream *s, int64_t offset)
{
	if (s->next > 0)
		add_gap(s, offset);
	else
		s->first = max_i64(s->first, offset);
	s->complete = offset;
	write_buffer_resume_at(s->buffer, offset);
	if (has_one_database(s))
		write_buffer_set_first_db(s->buffer, 0);
}

/* Stores bytes that were written by wall_ms, and after the first `earlier` dates. */
static bool store_dated(struct old_stream *s, const char *data, size_t len, size_t earlier,
			int64_t wall_ms)
{
	bool is_dated = earlier > 0 && wall_ms - s->dates[earlier - 1].last_wall_ms <= UNDATED_MS;

	write_buffer_set_undated(s->buffer, !is_dated);
	return write_buffer_feed(s->buffer, data, len, wall_ms);
}

/* Stores the bytes that end before s->next. Those from the backlog are dated by the first poll that
 * followed them, so that a relative TTL does not start again. */
static bool store_bytes(struct old_stream *s, const char *data, size_t len)
{
	for (size_t i = 0; i < s->date_count && len > 0; i++) {
		int64_t part =
		    min_i64(s->dates[i].offset + 1 - s->next + (int64_t)len, (int64_t)len);

		if (part <= 0)
			continue;
		if (!store_dated(s, data, (size_t)part, i, s->dates[i].wall_ms))
			return false;
		data += part;
		len -= (size_t)part;
	}
	return store_dated(s, data, len, s->date_count, clock_wall_ms());
}

static bool on_data(const char *data, size_t len, void *owner)
{
	struct old_stream *s = owner;
	int64_t end = tail_offset(s->tail);

	if (end - (int64_t)len != s->next)
		jump_to(s, end - (int64_t)len);
	s->next = end;
	s->reached = max_i64(s->reached, end - 1);
	s->read_ms = clock_mono_ms();
	s->lacks_slot = false;
	s->failures = 0;
	s->is_full =
	    len > write_store_free_bytes(keeper_store(s->app)) || !store_bytes(s, data, len);
	s->complete = write_buffer_complete_offset(s->buffer);
	if (s->is_full)
		text_format(s->why, sizeof(s->why), "%s",
			    write_buffer_error(s->buffer)[0] ? write_buffer_error(s->buffer)
							     : "more than redoubt keeps");
	else if (s->backoff_ms == 0 || s->why[0] == '\0')
		text_format(s->why, sizeof(s->why), "%s",
			    old_stream_skipped(s) ? gap_reason(s) : "");
	return !s->is_full;
}

/* --- the connection --------------------------------------------------------------------------- */

static void on_ended(const char *why, void *owner)
{
	struct old_stream *s = owner;
	const struct node *n = model_node(s->app->model, s->node_id);
	enum tail_end cause = tail_end_cause(s->tail);

	s->has_ended = true;
	s->is_refused = cause == TAIL_REFUSED;
	s->lacks_slot |= cause == TAIL_NO_SLOT;
	if (cause == TAIL_TOO_SLOW) {
		if (s->backoff_ms < BACKOFF_MAX_MS / 2)
			s->backoff_ms = max_i64(2 * s->backoff_ms, BACKOFF_MS);
		s->resume_ms = clock_mono_ms() + s->backoff_ms;
	}
	bool keeps_failing = s->failures > 0 || s->is_refused;

	if (cause == TAIL_NO_SLOT || cause == TAIL_TOO_SLOW ||
	    (keeps_failing && n && node_says_master(n) && !s->is_final))
		text_format(s->why, sizeof(s->why), "%s", why);
}

static void open_tail(struct old_stream *s)
{
	struct tail_config config = {.loop = s->app->loop,
				     .model = s->app->model,
				     .profiles = s->app->network->profiles,
				     .profile_count = s->app->network->count,
				     .reader = s->reader,
				     .reason = s->reason,
				     .node_id = s->node_id,
				     .data = on_data,
				     .ended = on_ended,
				     .info = on_info,
				     .choose = choose_offset,
				     .is_standby = !s->buffer,
				     .owner = s};

	memcpy(config.replid, s->replid, sizeof(config.replid));
	s->tail = tail_new(&config);
}

void old_stream_close(struct old_stream *s, const char *reason)
{
	s->was_admitted |= s->tail && tail_was_admitted(s->tail);
	tail_close(s->tail, reason);
	s->tail = NULL;
	s->has_ended = false;
}

void old_stream_stop(struct old_stream *s, const char *reason)
{
	old_stream_close(s, reason);
	s->is_stopped = true;
	text_format(s->why, sizeof(s->why), "%s", reason);
}

void old_stream_resume(struct old_stream *s)
{
	s->is_stopped = s->is_refused = false;
	s->failures = 0;
}

void old_stream_detach(struct old_stream *s)
{
	s->reader = write_store_reader(keeper_store(s->app));
	old_stream_close(s, STREAM_DETACHED_TEXT);
}

void old_stream_stand_by(struct old_stream *s, bool is_wanted)
{
	if (s->buffer)
		return;
	if (!is_wanted)
		old_stream_close(s, "");
	else if (!s->tail)
		open_tail(s);
}

/* Reconnects with a backoff. A hung master is retried immediately, so that a connection is waiting
 * when it resumes: a cluster demotes it moments later. */
static void reconnect(struct old_stream *s, const struct node *n, int64_t now_ms)
{
	if (s->is_stopped || now_ms < s->resume_ms)
		return;
	/* Every attempt would get BUSY, and delay the one after the script. */
	if (master_runs_script(n)) {
		s->failures = 0;
		return;
	}
	if (node_answers(n) &&
	    !stream_readers_admit(&n->info, (struct reader_counts){0}, s->reader->name)) {
		s->lacks_slot = true;
		return;
	}
	if (node_hangs(n) && divergence_master_is_unreachable(n, s->replid))
		s->failures = 0;
	else if (!node_says_master(n) || strcmp(n->info.replid, s->replid) != 0 ||
		 now_ms < s->retry_ms)
		return;
	s->failures++;
	s->retry_ms = now_ms + (s->failures < 2 ? 0 : s->failures < 6 ? RETRY_MS : RARE_RETRY_MS);
	open_tail(s);
}

void old_stream_tick(struct old_stream *s, int64_t now_ms)
{
	const struct node *n = model_node(s->app->model, s->node_id);

	if (n && n->info_at_ms != s->info_at_ms) {
		s->info_at_ms = n->info_at_ms;
		handle_info(s, &n->info,
			    n->info.keys > 0 && n->info.last_database == 0 ? 0 : STREAM_DB_UNKNOWN,
			    clock_mono_ms() - n->info_at_ms);
	}
	if (s->has_ended || s->is_full)
		old_stream_close(s, s->why);
	if (s->failures == 0)
		s->retry_ms = 0;
	if (n && s->buffer && !s->tail && !s->is_full)
		reconnect(s, n, now_ms);
}

/* --- public functions ------------------------------------------------------------------------- */

/* A read-only dashboard can only save the writes, so it lets other dashboards claim their single
 * slot first. That may use up a quarter of the time that the backlog leaves. */
static int64_t head_start_ms(const struct app *app, const struct node *n)
{
	double ms;

	if (!n || !app_is_read_only(app, n->deployment_id) ||
	    !reader_is_dashboard(write_store_reader(keeper_store(app))->name))
		return 0;
	if (!(n->repl_rate_bytes_s > 0))
		return HEAD_START_MS;
	ms = 1000. * (double)n->info.backlog_size_bytes / n->repl_rate_bytes_s;
	ms = (ms - 2. * (double)psync_start_ms(n)) / 4;
	return ms < 0 ? 0 : ms < HEAD_START_MS ? (int64_t)ms : HEAD_START_MS;
}

void old_stream_read(struct old_stream *s, struct write_buffer *buffer, int64_t wanted,
		     const char *reason)
{
	const struct node *n = model_node(s->app->model, s->node_id);
	bool has_standby;

	s->claim_ms = clock_mono_ms() + head_start_ms(s->app, n);
	s->buffer = buffer;
	s->reason = reason;
	if (clock_mono_ms() < s->resume_ms)
		old_stream_close(s, "");
	s->wanted = boundary_until(s, wanted);
	has_standby = s->tail != NULL;
	if (!has_standby)
		old_stream_tick(s, clock_mono_ms());
	/* A hung master may be demoted moments after it resumes. */
	if (s->tail && n && node_answers(n))
		tail_defer(s->tail, s->claim_ms);
	if (!has_standby)
		return;
	s->failures = 1;
	tail_start(s->tail, reason);
}

void old_stream_await_write(struct old_stream *s, int64_t offset)
{
	s->attach_after = offset == OLD_STREAM_NOW ? offset : offset + REPL_PING_BYTES;
}

void old_stream_discard_before(struct old_stream *s, int64_t offset)
{
	if (s->next == 0 || offset <= s->first)
		return;
	s->first = offset;
	write_buffer_discard_before(s->buffer, offset);
}

void old_stream_diverges_at(struct old_stream *s, int64_t offset)
{
	s->wanted = s->diverged = offset;
	s->retry_ms = 0;
	old_stream_await_write(s, offset - 1);
	write_buffer_discard_before(s->buffer, offset);
	if (old_stream_skipped(s) > 0 && !s->is_full && (s->backoff_ms == 0 || s->why[0] == '\0'))
		text_format(s->why, sizeof(s->why), "%s", gap_reason(s));
}

bool old_stream_is_stuck(const struct old_stream *s)
{
	return s->is_full || s->is_stopped ||
	       (s->failures > STUCK_FAILURES && (s->was_admitted || !s->lacks_slot)) ||
	       clock_mono_ms() < s->resume_ms;
}

int64_t old_stream_skipped(const struct old_stream *s)
{
	int64_t from = max_i64(s->diverged, s->first), bytes = from - s->diverged;

	if (s->diverged == 0)
		return 0;
	for (size_t i = 0; i < s->gap_count; i++) {
		int64_t since = max_i64(s->gaps[i].end - from, 0);

		bytes += since < s->gaps[i].bytes ? since : s->gaps[i].bytes;
	}
	return bytes > REPL_PING_BYTES ? bytes : 0;
}

int64_t old_stream_unread(const struct old_stream *s)
{
	int64_t bytes = s->reached + 1 - max_i64(s->complete, s->diverged);

	return bytes > REPL_PING_BYTES ? bytes : 0;
}

bool old_stream_missed_after(const struct old_stream *s, int64_t offset)
{
	int64_t last_gap_end = s->gap_count > 0 ? s->gaps[s->gap_count - 1].end : 0;
	int64_t last_skipped = max_i64(s->first, last_gap_end) - 1;

	return (old_stream_skipped(s) > 0 && last_skipped > offset) ||
	       (old_stream_unread(s) > 0 && s->reached > offset);
}

struct old_stream *old_stream_new(struct app *app, uint32_t node_id, const char *replid)
{
	struct old_stream *s = mem_alloc(sizeof(*s));

	s->app = app;
	s->reader = write_store_reader(keeper_store(app));
	s->node_id = node_id;
	text_format(s->replid, sizeof(s->replid), "%s", replid);
	return s;
}

void old_stream_reset(struct old_stream *s, const char *reason)
{
	struct old_stream idle = {.app = s->app,
				  .reader = s->reader,
				  .node_id = s->node_id,
				  .boundary_count = s->boundary_count,
				  .dates = s->dates,
				  .date_count = s->date_count,
				  .date_room = s->date_room,
				  .reached = s->reached,
				  .backoff_ms = s->backoff_ms,
				  .resume_ms = s->resume_ms,
				  .is_final = s->is_final};

	old_stream_close(s, reason);
	memcpy(idle.replid, s->replid, sizeof(idle.replid));
	memcpy(idle.boundaries, s->boundaries, sizeof(idle.boundaries));
	*s = idle;
}

void old_stream_free(struct old_stream *s)
{
	if (!s)
		return;
	old_stream_close(s, "the writes are no longer kept");
	free(s->dates);
	free(s);
}
