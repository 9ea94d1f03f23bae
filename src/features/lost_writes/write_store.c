#include "features/lost_writes/write_store.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "actions/failover/mode_table.h"
#include "analysis/lost_writes/keepable.h"
#include "app/app.h"
#include "base/clock.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "features/lost_writes/conflict_tracker.h"
#include "features/lost_writes/peer_writes.h"
#include "features/lost_writes/prefetch.h"
#include "features/lost_writes/service_command.h"
#include "features/lost_writes/tail.h"
#include "model/lost_writes/lost_writes.h"
#include "model/lost_writes/stream_readers.h"

#define SCAN_INTERVAL_MS   1000 /* between scans for replaced masters */
#define REPORT_INTERVAL_MS 1000
#define STALL_MS           1500 /* a demotion waits this long for a stream's next bytes */
#define CATCH_UP_MAX_MS    6000 /* and this long in all; Sentinels demote after 8 s */
#define SETS_MAX           64
#define DEBOUNCE_MS        40 /* changes of the model come in bursts */

struct stream_log {
	struct tail_reader reader;
	struct tail_reader detached_reader; /* the same process after a hangup */
	/* Streams start and end while the model is being read, so their events are queued. */
	struct stream_event *events;
	size_t count, cap;
};

struct stream_event {
	uint32_t node_id;
	bool is_start;
	char reason[WITH_ADDRESSES(1, 200)];
};

struct write_store {
	struct app *app;
	struct write_set *sets[SETS_MAX]; /* oldest first */
	size_t count;
	struct prefetch *prefetch;
	struct keep_permits permits;
	struct stream_log log;
	uint32_t last_id;
	ev_timer scan_timer;
	int64_t scanned_ms;
	int64_t deadline_wall_ms; /* 0: the process is not detached */
};

/* --- this process as a reader, and the log of its streams ------------------------------------- */

static void queue_event(uint32_t node_id, bool is_start, const char *reason, void *owner)
{
	struct stream_log *log = owner;
	struct stream_event *e;

	e = MEM_APPEND(log->events, log->count, log->cap);
	e->node_id = node_id;
	e->is_start = is_start;
	text_format(e->reason, sizeof(e->reason), "%s", reason);
}

/* Looks up the name of the user, so it blocks. */
static void stream_log_init(struct stream_log *log, bool is_service)
{
	char user[SERVICE_USER_BYTES], host[256] = "";
	const char *variable = getenv("USER");

	*log = (struct stream_log){.reader = {.log = queue_event, .owner = log}};
	service_command_user(geteuid(), user);
	if (user[0] == '\0')
		text_format(user, sizeof(user), "%s", variable ? variable : "unknown");
	gethostname(host, sizeof(host) - 1);
	reader_name_format(is_service, (uint16_t)(hash_text(HASH_INIT, host) + (uint64_t)getpid()),
			   user, host, log->reader.name);
	log->detached_reader = log->reader;
	reader_name_detach(log->detached_reader.name);
}

static void stream_log_flush(struct stream_log *log, struct app *app)
{
	for (size_t i = 0; i < log->count; i++) {
		const struct stream_event *e = &log->events[i];

		app_observe_local(app, ASK_STREAM, e->node_id,
				  (union local_facts){.stream = {e->is_start, e->reason}});
	}
	log->count = 0;
}

/* --- masters that are being replaced ---------------------------------------------------------- */

struct prefetch *write_store_prefetch(const struct write_store *k)
{
	return k ? k->prefetch : NULL;
}

const struct tail_reader *write_store_reader(const struct write_store *k)
{
	return k->deadline_wall_ms != 0 ? &k->log.detached_reader : &k->log.reader;
}

bool write_store_is_reading(const struct write_store *k, const char *replid)
{
	for (size_t i = 0; i < k->count; i++)
		if ((k->sets[i]->facts.state == LOST_WRITES_GROWING ||
		     k->sets[i]->facts.state == LOST_WRITES_ELSEWHERE) &&
		    strcmp(k->sets[i]->divergence.replid, replid) == 0)
			return true;
	return false;
}

static const struct old_stream *find_stream(const struct write_store *k, const char *replid)
{
	for (size_t i = 0; i < k->count; i++) {
		const struct write_set *s = k->sets[i];

		if (s->buffer && s->stream && strcmp(s->stream->replid, replid) == 0)
			return s->stream;
	}
	return prefetch_stream(k->prefetch, replid);
}

bool write_store_is_catching_up(const struct write_store *k, const char *replid, int64_t offset,
				int64_t since_ms)
{
	const struct old_stream *s = k ? find_stream(k, replid) : NULL;
	int64_t now_ms = clock_mono_ms();

	if (!s) /* the next scan may start one */
		return k && keep_permits_allow(&k->permits, replid) && now_ms - since_ms < STALL_MS;
	if (s->next > offset || s->is_stopped || (s->awaits_write && offset <= s->attach_after))
		return false;
	return now_ms - max_i64(since_ms, s->read_ms) < STALL_MS &&
	       now_ms - since_ms < CATCH_UP_MAX_MS;
}

const char *write_store_refusal(const struct write_store *k, const char *replid)
{
	const struct old_stream *s = k ? find_stream(k, replid) : NULL;

	return s && s->is_refused && s->next == 0 ? s->why : NULL;
}

bool write_store_is_switching_over(const struct write_store *k, uint32_t group_id)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		const struct action *a = k->app->actions[i].action;

		if (a && (action_keeps_writes(a) ||
			  (switchover_is_direct(a) && a->failover.loses_writes)))
			continue; /* the old master's writes must be kept */
		if (a && a->by_commands && a->on.group_id == group_id && a->stage != ACTION_NONE)
			return true;
	}
	return false;
}

bool write_store_expects_force(const struct write_store *k, uint32_t group_id)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		const struct action *a = k->app->actions[i].action;

		if (a && a->failover.mode == &mode_direct_force && a->on.group_id == group_id &&
		    (a->sheet.state == SHEET_CONFIRM || a->sheet.state == SHEET_SENT) &&
		    a->new_master_id == 0)
			return true;
	}
	return false;
}

/* --- write sets ------------------------------------------------------------------------------- */

struct write_set *write_store_by_divergence(const struct write_store *k, int64_t id)
{
	for (size_t i = 0; i < write_store_count(k); i++)
		if (k->sets[i]->facts.divergence_id == id)
			return k->sets[i];
	return NULL;
}

static void drop(struct write_store *k, size_t index)
{
	write_set_free(k->sets[index]);
	memmove(&k->sets[index], &k->sets[index + 1],
		(--k->count - index) * sizeof(struct write_set *));
}

/* Drops a write set that only mirrors another process's report, so that this process can read the
 * writes itself. Always returns NULL. */
static struct write_set *drop_remote_set(struct write_store *k, const struct write_set *s)
{
	for (size_t i = 0; i < k->count; i++)
		if (k->sets[i] == s) {
			drop(k, i);
			break;
		}
	return NULL;
}

/* If the store is full, drops the oldest write set that needs no decision. Such sets are not
 * dropped earlier, because divergence_find would report them as new. */
static bool make_room(struct write_store *k)
{
	for (size_t i = 0; k->count == SETS_MAX && i < k->count; i++)
		if (!write_set_is_undecided(k->sets[i]) && !k->sets[i]->busy)
			drop(k, i);
	return k->count < SETS_MAX;
}

static bool may_add_set(struct write_store *k, const struct divergence *p)
{
	const struct group *g = model_group(k->app->model, p->group_id);

	return !(g && lost_writes_were_dismissed(g, divergence_id(p))) && make_room(k);
}

/* A set that awaits a decision continues its streams by itself. Else this process only watches. */
static void follow_without_permit(struct write_store *k, struct write_set *s,
				  const struct divergence *p)
{
	const struct node *old = model_node(k->app->model, p->old_id);

	if (s && s->facts.state != LOST_WRITES_NONE)
		write_set_reopen(s);
	if (!s || !s->buffer)
		prefetch_note_replaced(k->prefetch, p);
	if (!s && keepable_reader(old) && may_add_set(k, p)) {
		s = write_set_new_elsewhere(k->app, k, ++k->last_id, p);
		k->sets[k->count++] = s;
	}
}

static void on_divergence(const struct divergence *p, void *owner)
{
	struct write_store *k = owner;
	const struct node *old = model_node(k->app->model, p->old_id);
	struct write_set *s = write_store_by_divergence(k, divergence_id(p));

	keep_permits_renew(&k->permits, p->replid);
	if (write_store_is_switching_over(k, p->group_id) &&
	    divergence_last_offset(old) < p->offset)
		return;
	if (!keep_permits_allow(&k->permits, p->replid)) {
		follow_without_permit(k, s, p);
		return;
	}
	if (s && write_set_is_remote(s) && lost_writes_are_undecided(&s->facts) &&
	    node_says_master(old))
		s = drop_remote_set(k, s);
	keep_permits_set(&k->permits, p->replid, PERMIT_NONE);
	if (s) {
		write_set_reopen(s);
	} else if (may_add_set(k, p)) {
		s = write_set_new(k->app, k, ++k->last_id, p);
		k->sets[k->count++] = s;
	}
}

/* --- reports to the model --------------------------------------------------------------------- */

static bool needs_report(const struct write_set *s, int64_t now_ms)
{
	/* Delay the first report until there are writes, to avoid a false alert. */
	if (!s->is_reported)
		return write_set_is_reportable(s);
	if (s->facts.deadline_wall_ms != s->reported.deadline_wall_ms)
		return true;
	if (s->facts.state != s->reported.state || s->facts.left != s->reported.left ||
	    (s->facts.state == LOST_WRITES_ELSEWHERE &&
	     (strcmp(s->facts.why, s->reported.why) != 0 ||
	      lost_writes_are_undecided(&s->facts) != lost_writes_are_undecided(&s->reported))))
		return true;
	return (s->facts.writes != s->reported.writes ||
		s->facts.lost_bytes != s->reported.lost_bytes) &&
	       now_ms - s->reported_ms >= REPORT_INTERVAL_MS;
}

static void report_to_model(struct write_store *k, struct write_set *s, int64_t now_ms)
{
	const struct observation obs = {.question = ASK_KEPT,
					.node_id = s->facts.old_master_id,
					.recv_ms = now_ms,
					.wall_ms = clock_wall_ms(),
					.rtt_us = -1,
					.u.kept = &s->facts};

	s->reported = s->facts;
	s->is_reported = true;
	s->reported_ms = now_ms;
	app_observe(k->app, &obs);
}

static void report_changes(struct write_store *k, int64_t now_ms)
{
	for (size_t i = 0; i < write_store_count(k); i++) {
		struct write_set *s = k->sets[i];

		if (s->socket_name[0] == '\0')
			s->facts.deadline_wall_ms =
			    write_set_is_undecided(s) ? k->deadline_wall_ms : 0;
		if (needs_report(s, now_ms))
			report_to_model(k, s, now_ms);
	}
}

/* --- timers ----------------------------------------------------------------------------------- */

static void scan(struct write_store *k, int64_t now_ms)
{
	k->scanned_ms = now_ms;
	divergence_find(k->app->model, on_divergence, k);
	prefetch_find_divergences(k->prefetch, on_divergence, k);
	peer_writes_import(k->app);
}

/* Looks for diverging masters right after a model change. The next tick would be too late: a busy
 * master overwrites its backlog within two or three ticks. */
static void on_scan_timer(struct ev_loop *loop, ev_timer *timer, int events)
{
	struct write_store *k = timer->data;
	int64_t now_ms = clock_mono_ms();

	(void)loop, (void)events;
	scan(k, now_ms);
	prefetch_tick(k->prefetch, now_ms);
}

void write_store_model_changed(struct write_store *k)
{
	if (!k || ev_is_active(&k->scan_timer))
		return;
	ev_timer_set(&k->scan_timer,
		     clock_mono_ms() - k->scanned_ms < DEBOUNCE_MS ? DEBOUNCE_MS / 1000. : 0., 0.);
	ev_timer_start(k->app->loop, &k->scan_timer);
}

void write_store_note_last_polls(struct write_store *k)
{
	for (size_t i = 0; i < write_store_count(k); i++)
		write_set_note_last_poll(k->sets[i]);
}

void write_store_tick(struct write_store *k)
{
	int64_t now_ms = clock_mono_ms();

	if (!k)
		return;
	keep_permits_tick(&k->permits, now_ms);
	if (prefetch_is_reading(k->prefetch) || now_ms - k->scanned_ms >= SCAN_INTERVAL_MS)
		scan(k, now_ms);
	prefetch_tick(k->prefetch, now_ms);
	for (size_t i = 0; i < k->count; i++)
		write_set_tick(k->sets[i], now_ms);
	stream_log_flush(&k->log, k->app);
	report_changes(k, now_ms);
}

/* --- the operator's decisions ----------------------------------------------------------------- */

struct keep_permits *write_store_permits(struct write_store *k)
{
	return &k->permits;
}

void write_store_permit(struct write_store *k, const char *replid)
{
	for (size_t i = k->count; i-- > 0;) {
		struct write_set *s = k->sets[i];

		if (!s->stream || strcmp(s->divergence.replid, replid) != 0)
			continue;
		if (s->buffer)
			write_set_resume(s);
		else if (!s->busy) /* the next scan starts anew */
			drop(k, i);
	}
	keep_permits_set(&k->permits, replid, PERMIT_CONFIRMED);
	prefetch_wake(k->prefetch);
	write_store_model_changed(k);
}

void write_store_renew_permit(struct write_store *k, const char *replid)
{
	keep_permits_renew(&k->permits, replid);
}

void write_store_resume(struct write_store *k, uint32_t group_id)
{
	for (size_t i = 0; i < k->count; i++) {
		struct write_set *s = k->sets[i];

		if (s->stream && s->buffer && s->divergence.group_id == group_id)
			write_set_resume(s);
	}
}

bool write_store_stop(struct write_store *k, uint32_t deployment_id, uint32_t group_id)
{
	bool was_reading = k && prefetch_stop(k->prefetch, deployment_id, group_id);

	for (size_t i = write_store_count(k); i-- > 0;) {
		struct write_set *s = k->sets[i];
		const struct divergence *p = &s->divergence;

		if (!s->may_read || p->deployment_id != deployment_id ||
		    (group_id != 0 && p->group_id != group_id))
			continue;
		was_reading |= s->buffer != NULL;
		keep_permits_set(&k->permits, p->replid, PERMIT_STOPPED);
		write_set_stop(s);
		/* Without any write, the offsets and keys must judge the loss. */
		if (!s->is_reported && !s->busy && s->facts.writes == 0)
			drop(k, i);
	}
	return was_reading;
}

/* --- after a hangup --------------------------------------------------------------------------- */

static bool has_undecided_writes(const struct write_set *s)
{
	return write_set_is_undecided(s) && s->facts.writes > 0 && !s->divergence.is_tentative;
}

static bool is_valuable(const struct write_set *s)
{
	return has_undecided_writes(s) && !write_set_has_only_probes(s);
}

size_t write_store_count_valuable(const struct write_store *k)
{
	size_t count = 0;

	for (size_t i = 0; i < write_store_count(k); i++)
		count += is_valuable(k->sets[i]);
	return count;
}

void write_store_detach(struct write_store *k, int64_t deadline_wall_ms)
{
	if (!k)
		return;
	k->deadline_wall_ms = deadline_wall_ms;
	prefetch_detach(k->prefetch);
	for (size_t i = 0; i < k->count; i++) {
		struct write_set *s = k->sets[i];

		/* A capture that has writes keeps its slot: no other redoubt may get them all. */
		if (s->stream && !has_undecided_writes(s))
			old_stream_detach(s->stream);
		conflict_tracker_detach(s->tracker);
	}
	write_store_tick(k);
}

void write_store_dismiss_probes(struct write_store *k)
{
	for (size_t i = 0; i < write_store_count(k); i++) {
		struct write_set *s = k->sets[i];

		if (s->facts.state == LOST_WRITES_ALL_KEPT && write_set_has_only_probes(s) &&
		    !s->busy)
			write_set_change_state(s, LOST_WRITES_DISMISSED, 0, "");
	}
	report_changes(k, clock_mono_ms());
}

void write_store_discard(struct write_store *k, const char *why)
{
	for (size_t i = 0; i < write_store_count(k); i++)
		if (is_valuable(k->sets[i]) && !k->sets[i]->busy)
			write_set_discard(k->sets[i], why);
	report_changes(k, clock_mono_ms());
}

/* --- public functions ------------------------------------------------------------------------- */

size_t write_store_count(const struct write_store *k)
{
	return k ? k->count : 0;
}

struct write_set *write_store_at(const struct write_store *k, size_t index)
{
	return index < write_store_count(k) ? k->sets[index] : NULL;
}

struct write_set *write_store_by_id(const struct write_store *k, uint32_t id)
{
	for (size_t i = 0; i < write_store_count(k); i++)
		if (k->sets[i]->id == id)
			return k->sets[i];
	return NULL;
}

static int rank(const struct write_set *s)
{
	if (s->facts.state == LOST_WRITES_GROWING && !lost_writes_are_undecided(&s->facts))
		return 4;
	if (!s->buffer)
		return write_set_is_kept_by_peer(s) ? 2 : 3;
	return s->facts.state == LOST_WRITES_RESTORED ? 1 : 0;
}

struct write_set *write_store_find(const struct write_store *k,
				   bool (*matches)(const struct write_set *s, const void *context),
				   const void *context)
{
	struct write_set *best = NULL;

	for (size_t i = 0; i < write_store_count(k); i++) {
		struct write_set *s = k->sets[i];

		if ((write_set_is_undecided(s) || lost_writes_are_undecided(&s->facts)) &&
		    !s->divergence.is_tentative && matches(s, context) &&
		    (!best || rank(s) < rank(best)))
			best = s;
	}
	return best;
}

uint32_t write_store_new_id(struct write_store *k)
{
	return ++k->last_id;
}

bool write_store_add(struct write_store *k, struct write_set *s)
{
	if (!make_room(k)) {
		write_set_free(s);
		return false;
	}
	k->sets[k->count++] = s;
	return true;
}

static bool is_of_group(const struct write_set *s, const void *group_id)
{
	return s->divergence.group_id == *(const uint32_t *)group_id;
}

static bool awaits_first_decision(const struct write_set *s)
{
	bool is_captured =
	    s->facts.state == LOST_WRITES_ALL_KEPT || s->facts.state == LOST_WRITES_PARTLY_GONE;

	return is_captured && s->facts.writes > 0 && s->service_command[0] == '\0';
}

struct write_set *write_store_of_group(const struct write_store *k, uint32_t group_id)
{
	const struct group *g = k ? model_group(k->app->model, group_id) : NULL;
	const struct kept_writes *shown = g ? lost_writes_latest_open(g, NULL) : NULL;
	struct write_set *s =
	    shown ? write_store_by_divergence(k, shown->facts.divergence_id) : NULL;

	if (s && awaits_first_decision(s))
		return s;
	return write_store_find(k, is_of_group, &group_id);
}

size_t write_store_count_undecided(const struct write_store *k)
{
	size_t open = 0;

	for (size_t i = 0; i < write_store_count(k); i++)
		open += has_undecided_writes(k->sets[i]);
	return open;
}

void write_store_print_discarded(const struct write_store *k)
{
	for (size_t i = 0; i < write_store_count(k); i++) {
		const struct write_set *s = k->sets[i];
		bool given = s->facts.state == LOST_WRITES_RESTORED;
		int64_t left = given ? s->facts.left : s->facts.writes;
		char addr[ENDPOINT_TEXT_BYTES];

		if (!write_set_is_undecided(s) || left == 0 || s->divergence.is_tentative)
			continue;
		fprintf(stderr,
			"redoubt: %" PRId64 " write%s of %s kept here and not given back: gone\n",
			left, left == 1 ? "" : "s", endpoint_format(&s->old_master, addr));
	}
}

size_t write_store_free_bytes(const struct write_store *k)
{
	size_t used = prefetch_bytes(k->prefetch);

	for (size_t i = 0; i < k->count; i++)
		used += (k->sets[i]->buffer ? write_buffer_bytes(k->sets[i]->buffer) : 0) +
			conflict_tracker_bytes(k->sets[i]->tracker);
	return used < WRITE_STORE_BYTES ? WRITE_STORE_BYTES - used : 0;
}

struct write_store *write_store_new(struct app *app)
{
	struct write_store *k = mem_alloc(sizeof(*k));

	k->app = app;
	stream_log_init(&k->log, app->options->mode == RUN_SERVE);
	k->permits.policy = model_keep_policy(app->model);
	k->prefetch = prefetch_new(app);
	ev_timer_init(&k->scan_timer, on_scan_timer, 0., 0.);
	k->scan_timer.data = k;
	return k;
}

void write_store_free(struct write_store *k)
{
	if (!k)
		return;
	ev_timer_stop(k->app->loop, &k->scan_timer);
	prefetch_free(k->prefetch);
	while (k->count > 0)
		drop(k, k->count - 1);
	free(k->log.events);
	keep_permits_done(&k->permits);
	free(k);
}
