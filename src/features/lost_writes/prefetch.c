/* A master that is watched for signs of a failover. Replication offsets come from the regular
 * polls, and from faster ROLE polls if the backlog is small. */
#include "features/lost_writes/prefetch.h"

#include <ev.h>
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/cpu_cache.h"
#include "base/mem.h"
#include "base/number.h"
#include "io/redis/resp.h"
#include "model/failover/group_failover.h"
#include "features/lost_writes/replica_progress.h"
#include "features/lost_writes/write_store.h"
#include "model/server_config.h"
#include "features/lost_writes/psync.h"
#include "model/majority.h"
#include "io/redis/parse.h"
#include "io/redis/reply.h"
#include "model/server_timing.h"
#include "analysis/state/server_state.h"

struct watched_master {
	struct prefetch *prefetch;
	uint32_t group_id;
	struct old_stream *stream;
	struct progress progress;
	int64_t seen_ms;        /* when the node was last seen as its group's master */
	int64_t replaced_ms;    /* when it was last seen as a replaced master; 0: never */
	uint64_t idle_revision; /* a tick has nothing to do at this group_revision; 0: not idle */
	int64_t info_at_ms;     /* time of the last INFO that was processed */
	int64_t failover_ms;    /* since when a failover has been imminent; 0: none is */
	int64_t read_until_ms;  /* reading stops then, unless a new sign of a failover appears */
	int64_t early_ms;       /* when a handshake last began ahead of the evidence; 0: never */
	const char *evidence;   /* the latest; static */
	ev_timer poll;          /* timer of the fast ROLE polls */
	int64_t poll_until_ms;
	int pending; /* ROLE commands without a reply */
	bool refuses_role;
	bool expects_failover;
};

struct prefetch {
	struct app *app;
	struct watched_master **by_node; /* indexed by node id */
	size_t node_count;
	size_t polled;
	struct watched_master *reading[16]; /* NULL marks a free slot */
};

/* Fast polls start if the backlog holds fewer than this many poll intervals of writes. */
#define SHORT_BACKLOG_POLLS 6
#define POLLS_PER_BACKLOG   13
#define POLL_MIN_MS         40
#define POLL_HOLD_MS        30000 /* fast polls continue this long after the load drops */
#define POLLED_MAX          16    /* maximum number of masters with fast polls */
#define PENDING_MAX         4
#define PATIENCE_MIN_MS     10
#define PATIENCE_MAX_MS     2000
#define DISTANT_MS          20 /* round trip */
#define SURGE_FACTOR        4
#define SURGE_BACKLOG_MS    500 /* the default backlog at 2 MB/s */
#define EARLY_GAP_MS        15000

static const char no_replica[] = "no promotable replica receives its writes";

/* How long a sign of a failover, such as a stalled replica, stays valid. For replicas, down-after
 * or the node timeout is added. */
#define HOLD_MS       60000
#define HOLD_ALONE_MS 300000 /* replaces HOLD_MS if no replica is keeping up */
/* How long the stream is still read after the last sign of a stall or a failover. */
#define AFTER_STALL_MS    2000
#define AFTER_FAILOVER_MS 10000 /* the new master's INFO may come late */

#define CATCH_UP_BYTES ((int64_t)32 << 20) /* maximum to read from the backlog */
/* Memory that the prefetch leaves free for writes that are known to be lost. */
#define RESERVED_BYTES (WRITE_STORE_BYTES / 4)
#define GROUPS_AHEAD   4
#define READING_MAX(p) (sizeof((p)->reading) / sizeof(struct watched_master *))

static void prefetch_decide(struct watched_master *w, int64_t now_ms);

static const struct model *model_of(const struct watched_master *w)
{
	return w->prefetch->app->model;
}

static struct keep_permits *permits_of(const struct watched_master *w)
{
	return write_store_permits(keeper_store(w->prefetch->app));
}

static bool may_read(const struct watched_master *w)
{
	return keep_permits_allow(permits_of(w), w->stream->replid);
}

/* --- offsets from the model ------------------------------------------------------------------- */

static bool has_same_replid(const struct watched_master *w, const struct node *n)
{
	return n->info_at_ms != 0 && strcmp(n->info.replid, w->stream->replid) == 0;
}

/* A replica also becomes a master through CLUSTER RESET, or a restart without `replicaof`. */
static bool was_promoted(const struct watched_master *w, const struct node *n)
{
	const struct node *master = model_node(model_of(w), w->stream->node_id);

	return strcmp(n->info.replid2, w->stream->replid) == 0 && n->info.second_repl_offset > 1 &&
	       !(master && master->member && divergence_has_left_shard(n, master));
}

/* True if a restart or resync of the replica explains its stalled offset. */
static bool is_restarting(const struct node *n)
{
	return node_presence(n) == PRESENCE_REFUSED || server_was_loading(n) ||
	       n->info.sync_in_progress == 1 ||
	       (server_was_unlinked(n) && n->info.master_link_down_s == -1);
}

/* True if the master is preparing or sending a full resync for the replica. */
static bool is_being_synced(const struct watched_master *w, const struct node *n)
{
	return n->sync.listed_busy && n->listed_by == w->stream->node_id;
}

static void update_replica(struct watched_master *w, struct replica_progress *r, int64_t now_ms)
{
	const struct node *n = model_node(model_of(w), r->node_id);

	if (!n)
		return;
	r->is_ineligible = n->member ? n->member->flags & CFLAG_NOFAILOVER : n->info.priority == 0;
	if (node_says_master(n) && was_promoted(w, n)) {
		replica_progress_promoted(r, now_ms);
		if (r->promoted_ms != 0) {
			r->offset = r->promoted_at = n->info.second_repl_offset - 1;
			old_stream_record_offset(w->stream, r->offset);
		}
	} else if (node_says_master(n) || is_restarting(n) || is_being_synced(w, n)) {
		replica_progress_forget(r, now_ms);
	} else if (r->info_at_ms != n->info_at_ms && server_last_role(n) == ROLE_REPLICA &&
		   has_same_replid(w, n)) {
		r->info_at_ms = n->info_at_ms;
		old_stream_record_offset(w->stream, n->info.master_repl_offset);
		replica_progress_reported(&w->progress, r, n->info.master_repl_offset,
					  n->info_at_ms);
	}
}

static void update_master(struct watched_master *w, const struct node *master)
{
	w->info_at_ms = master->info_at_ms;
	w->progress.backlog_bytes = master->info.backlog_size_bytes;
	for (size_t i = 0; i < master->info.replica_count; i++) {
		const struct info_replica *listed = &master->info.replicas[i];
		const struct node *n =
		    model_find_node(model_of(w), master->deployment_id, &listed->addr);
		struct replica_progress *r = n ? replica_progress_of(&w->progress, n->id) : NULL;

		if (r)
			replica_progress_acknowledged(r, listed->offset, master->info_at_ms);
	}
	replica_progress_master_at(&w->progress, master->info.master_repl_offset,
				   master->info_at_ms);
}

/* Stops tracking replicas that have left the group. A promoted replica stays until its promotion
 * was noticed and reading has stopped. */
static void forget_former_replicas(struct watched_master *w)
{
	struct progress *p = &w->progress;

	for (size_t i = p->count; !w->stream->buffer && i-- > 0;) {
		const struct node *n = model_node(model_of(w), p->replicas[i].node_id);

		if (!n || (n->group_id != w->group_id &&
			   (p->replicas[i].promoted_ms != 0 ||
			    !replica_progress_is_known(&p->replicas[i]) || !node_says_master(n))))
			p->replicas[i] = p->replicas[--p->count];
	}
}

static void prefetch_collect_offsets(struct watched_master *w, int64_t now_ms)
{
	const struct node *master = model_node(model_of(w), w->stream->node_id);
	const struct group *g = model_group(model_of(w), w->group_id);

	forget_former_replicas(w);
	for (size_t i = 0; g && i < g->member_count; i++)
		if (g->member_ids[i] != w->stream->node_id)
			replica_progress_of(&w->progress, g->member_ids[i]);
	for (size_t i = 0; i < w->progress.count; i++)
		update_replica(w, &w->progress.replicas[i], now_ms);
	if (master && master->info_at_ms != w->info_at_ms && has_same_replid(w, master))
		update_master(w, master);
}

/* --- fast polls ------------------------------------------------------------------------------- */

static bool has_offset(const struct reply *role, const char *name, size_t index)
{
	return role->type == REPLY_ARRAY && role->element_count > index &&
	       reply_is(role->elements[0], name) && role->elements[index]->type == REPLY_INTEGER;
}

/* True if ROLE shows the same master as the replica's last INFO. ROLE has no replication id, so its
 * offset is comparable only in that case. */
static bool has_same_master(const struct node *n, const struct reply *role)
{
	struct endpoint master;

	return role->elements[1]->str && role->elements[2]->type == REPLY_INTEGER &&
	       endpoint_set(&master, role->elements[1]->str, role->elements[1]->len,
			    role->elements[2]->integer) &&
	       endpoint_equal(&master, &n->info.master);
}

static void handle_replica_role(struct watched_master *w, const struct node *n,
				struct replica_progress *r, const struct reply *role,
				int64_t now_ms)
{
	if (has_offset(role, "master", 1) && r->offset > 0 && r->promoted_ms == 0) {
		/* Only INFO has the offset of the promotion, and tells it from CLUSTER RESET. */
		if (!n->member && server_last_role(n) == ROLE_REPLICA)
			replica_progress_promoted(r, now_ms);
		watch_poll_now(w->prefetch->app->watch);
	} else if (has_offset(role, "slave", 4) && has_same_replid(w, n) &&
		   has_same_master(n, role)) {
		/* The offset is -1 while the replication link is down. */
		int64_t offset = role->elements[4]->integer;

		old_stream_record_offset(w->stream, offset);
		if (reply_is(role->elements[3], "handshake") || reply_is(role->elements[3], "sync"))
			r->forgotten_ms = now_ms; /* the replica has reached its master */
		else
			replica_progress_reported(&w->progress, r, offset < 0 ? r->offset : offset,
						  now_ms);
	}
}

static void handle_master_role(struct watched_master *w, const struct reply *role, int64_t now_ms)
{
	if (!has_offset(role, "master", 1) ||
	    role->elements[1]->integer < w->progress.master_offset)
		return;
	old_stream_record_offset(w->stream, role->elements[1]->integer);
	replica_progress_master_at(&w->progress, role->elements[1]->integer, now_ms);
}

static bool denies_command(const struct reply *reply)
{
	enum server_error error =
	    reply->type == REPLY_ERROR ? error_classify(reply->str, reply->len) : ERROR_NONE;

	return error == ERROR_NOPERM || error == ERROR_UNKNOWN_COMMAND;
}

static void on_role(uint32_t node_id, const struct reply *role, const char *why, void *owner)
{
	const struct app *app = owner;
	const struct prefetch *p = write_store_prefetch(keeper_store(app));
	const struct node *n = model_node(app->model, node_id);
	const struct group *g = n ? model_group(app->model, n->group_id) : NULL;
	struct watched_master *w =
	    p && g && g->master_id < p->node_count ? p->by_node[g->master_id] : NULL;
	struct replica_progress *r;
	int64_t now_ms = clock_mono_ms();
	int *pending;

	(void)why;
	if (!w)
		return;
	r = node_id == w->stream->node_id ? NULL : replica_progress_of(&w->progress, node_id);
	pending = r ? &r->pending : &w->pending;
	*pending -= *pending > 0;
	if (!role)
		return;
	w->refuses_role |= denies_command(role);
	if (r)
		handle_replica_role(w, n, r, role, now_ms);
	else if (node_id == w->stream->node_id)
		handle_master_role(w, role, now_ms);
	prefetch_decide(w, now_ms);
}

static void send_role(const struct watched_master *w, uint32_t node_id, int *pending)
{
	struct app *app = w->prefetch->app;
	struct buf command = BUF_INIT;

	RESP_ADD_COMMAND(&command, "ROLE");
	if (*pending < PENDING_MAX &&
	    watch_ask_reply(app->watch, node_id, &command, node_id, on_role, app))
		(*pending)++;
	buf_free(&command);
}

static void on_poll(struct ev_loop *loop, ev_timer *timer, int events)
{
	struct watched_master *w = timer->data;

	(void)loop, (void)events;
	for (size_t i = 0; i < w->progress.count; i++) {
		struct replica_progress *r = &w->progress.replicas[i];
		const struct node *n = model_node(model_of(w), r->node_id);

		/* An old master has no progress to report until it is demoted. */
		if (!r->is_ineligible && n && server_last_role(n) != ROLE_MASTER)
			send_role(w, r->node_id, &r->pending);
	}
}

static void prefetch_stop_polls(struct watched_master *w)
{
	if (!ev_is_active(&w->poll))
		return;
	ev_timer_stop(w->prefetch->app->loop, &w->poll);
	w->prefetch->polled--;
}

static void start_polls(struct watched_master *w, double seconds)
{
	if (ev_is_active(&w->poll)) {
		w->poll.repeat = seconds;
		return;
	}
	if (w->prefetch->polled == POLLED_MAX)
		return;
	w->prefetch->polled++;
	w->pending = 0;
	for (size_t i = 0; i < w->progress.count; i++)
		w->progress.replicas[i].pending = 0;
	ev_timer_init(&w->poll, on_poll, 0., seconds);
	w->poll.data = w;
	ev_timer_start(w->prefetch->app->loop, &w->poll);
}

/* Returns how many milliseconds of writes fit in the backlog, or 0 if there are no writes. */
static double backlog_ms(const struct node *master)
{
	return master && master->repl_rate_bytes_s > 0 && master->info.backlog_size_bytes > 0
		   ? 1000. * (double)master->info.backlog_size_bytes / master->repl_rate_bytes_s
		   : 0;
}

/* The measured rate is an average, so the timing allows for a surge during the stall. */
static double surge_backlog_ms(const struct node *master)
{
	double ms = backlog_ms(master);

	if (ms > SURGE_FACTOR * SURGE_BACKLOG_MS)
		return ms / SURGE_FACTOR;
	return ms < SURGE_BACKLOG_MS ? ms : SURGE_BACKLOG_MS;
}

/* Polls the master only when its replicas stand still. Short gaps are common between bursts of
 * writes, so they leave a request in reserve for a longer one. */
static void poll_master(struct watched_master *w, const struct node *master, int64_t idle_ms)
{
	unsigned reserve = (double)idle_ms < surge_backlog_ms(master) / 3;

	if (ev_is_active(&w->poll) && w->pending == 0 && (double)idle_ms >= w->poll.repeat * 750 &&
	    (double)(clock_mono_ms() - w->progress.master_ms) >= w->poll.repeat * 500 &&
	    watch_has_spare_request(w->prefetch->app->watch, master->id, reserve))
		send_role(w, master->id, &w->pending);
}

/* A stall may last for a third of the time that is left to start a stream from its offset. */
static int64_t patience_ms(const struct node *master, double lasts_ms)
{
	double ms;

	if (!master || lasts_ms <= 0)
		return PATIENCE_MAX_MS;
	ms = (lasts_ms - (double)psync_start_ms(master) - 3 * POLL_MIN_MS -
	      master->link.least_rtt_us / 500.) /
	     3;
	return ms < PATIENCE_MIN_MS   ? PATIENCE_MIN_MS
	       : ms < PATIENCE_MAX_MS ? (int64_t)ms
				      : PATIENCE_MAX_MS;
}

/* Starts or stops the fast polls, depending on how much time the backlog covers. */
static void prefetch_adjust_polls(struct watched_master *w, int64_t now_ms)
{
	int64_t interval_ms = w->prefetch->app->interval_ms;
	const struct node *master = model_node(model_of(w), w->stream->node_id);
	double lasts_ms = backlog_ms(master);
	double every_ms = surge_backlog_ms(master) / POLLS_PER_BACKLOG;
	bool is_short = lasts_ms > 0 && lasts_ms < (double)(SHORT_BACKLOG_POLLS * interval_ms);

	if (w->seen_ms != now_ms || w->refuses_role || !may_read(w)) {
		prefetch_stop_polls(w);
	} else if (is_short) {
		w->poll_until_ms = now_ms + POLL_HOLD_MS;
		start_polls(w, (every_ms > POLL_MIN_MS ? every_ms : POLL_MIN_MS) / 1000.);
	} else if (now_ms >= w->poll_until_ms) {
		prefetch_stop_polls(w);
	}
	w->progress.ack_ms =
	    2 * (interval_ms > REPL_CRON_MS ? interval_ms : REPL_CRON_MS) + REPL_CRON_MS / 2;
	/* The patience is held like the polls. A broken link causes an extra INFO, whose rate may
	 * be measured between two bursts of writes. */
	if (is_short || !ev_is_active(&w->poll))
		w->progress.patience_ms = patience_ms(master, surge_backlog_ms(master));
	old_stream_stand_by(w->stream, ev_is_active(&w->poll));
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Returns the slot of p->reading that holds w, or NULL. Pass NULL for w to find a free slot. */
static struct watched_master **find_reader_slot(struct prefetch *p, const struct watched_master *w)
{
	for (size_t i = 0; i < READING_MAX(p); i++)
		if (p->reading[i] == w)
			return &p->reading[i];
	return NULL;
}

static void release_reader_slot(struct watched_master *w)
{
	struct watched_master **slot = find_reader_slot(w->prefetch, w);

	if (slot)
		*slot = NULL;
}

static void stop_reading(struct watched_master *w, const char *reason)
{
	struct write_buffer *buffer = w->stream->buffer;

	if (!buffer)
		return;
	release_reader_slot(w);
	old_stream_reset(w->stream, reason);
	write_buffer_free(buffer);
}

static void start_reading(struct watched_master *w, int64_t least_offset)
{
	struct watched_master **slot = find_reader_slot(w->prefetch, NULL);
	int64_t farthest = w->stream->reached - CATCH_UP_BYTES;
	struct write_buffer *buffer = slot ? write_buffer_new(WRITE_STORE_BYTES) : NULL;

	if (!buffer)
		return;
	*slot = w;
	if (least_offset == 0)
		least_offset = w->stream->reached;
	old_stream_await_write(w->stream, OLD_STREAM_NOW);
	old_stream_read(w->stream, buffer, (least_offset > farthest ? least_offset : farthest) + 1,
			w->evidence);
}

/* --- signs of a failover ---------------------------------------------------------------------- */

static int64_t detection_ms(const struct group *g, const struct node *master)
{
	if (master->member)
		return server_config_of(master, CONFIG_NODE_TIMEOUT, NULL);
	return g->view_count > 0 && g->views[0].facts.down_after_ms > 0
		   ? g->views[0].facts.down_after_ms
		   : 0;
}

/* True while a failover runs, and for up to HOLD_MS while the master is flagged as down. A running
 * failover restarts that period. */
static bool is_being_replaced(struct watched_master *w, const struct group *g,
			      const struct node *master, int64_t now_ms)
{
	bool is_running = failover_phase_is_running(&g->failover, now_ms) &&
			  g->failover.phase < PHASE_RECONF && g->failover.selected_id != master->id;

	if (g->master_id != master->id || (!is_running && !master->said_down))
		w->failover_ms = 0;
	else if (w->failover_ms == 0 || is_running)
		w->failover_ms = now_ms;
	return w->failover_ms != 0 && now_ms - w->failover_ms < HOLD_MS;
}

static void read_until(struct watched_master *w, int64_t until_ms, const char *evidence)
{
	if (until_ms <= w->read_until_ms)
		return;
	w->read_until_ms = until_ms;
	w->evidence = evidence;
}

/* True if a majority of the Sentinels or cluster masters answers, and so would report a failover. */
static bool voters_answer(const struct model *m, const struct group *g)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	size_t count = d->cluster ? d->cluster->owner_count : g->view_count, answering = 0;

	for (size_t i = 0; i < count; i++)
		answering += node_is_connected(
		    model_node(m, d->cluster ? d->cluster->owners[i] : g->views[i].sentinel_id));
	return is_majority(answering, count);
}

static struct replica_progress_summary summarize_replicas(const struct watched_master *w,
							  int64_t since_ms)
{
	struct replica_progress_summary sum =
	    replica_progress_summarize(&w->progress, since_ms - HOLD_MS);

	return sum.has_current ? sum
			       : replica_progress_summarize(&w->progress, since_ms - HOLD_ALONE_MS);
}

/* A master can itself stall between a reply and the same turn's writes to its replicas. So during a
 * short stall, PSYNC waits until the backlog begins to run out. */
static int64_t tolerated_lag(const struct watched_master *w, int64_t stalled_ms)
{
	return w->evidence == no_replica && stalled_ms < PATIENCE_MAX_MS
		   ? w->progress.backlog_bytes / 3
		   : 0;
}

/* Over a long round trip, the backlog does not last for a poll of the master and then the handshake.
 * So the handshake begins when a steady flow stops, and its INFO shows whether the master went on. */
static bool starts_early(struct watched_master *w, const struct node *master, int64_t now_ms)
{
	int64_t rtt_ms = master->link.least_rtt_us / 1000;

	if (rtt_ms >= DISTANT_MS && w->progress.patience_ms < rtt_ms &&
	    (w->early_ms == 0 || now_ms - w->early_ms >= EARLY_GAP_MS))
		w->early_ms = now_ms;
	if (!w->stream->buffer)
		return w->early_ms == now_ms;
	return now_ms - w->early_ms <
	       (w->stream->reached > w->stream->attach_after ? AFTER_STALL_MS : 2 * rtt_ms);
}

/* Starts or stops reading, according to the current signs of a failover. */
static void prefetch_decide(struct watched_master *w, int64_t now_ms)
{
	const struct app *app = w->prefetch->app;
	const struct node *master = model_node(app->model, w->stream->node_id);
	const struct group *g = model_group(app->model, w->group_id);
	bool is_master = master && g && server_last_role(master) == ROLE_MASTER &&
			 strcmp(master->info.replid, w->stream->replid) == 0;
	struct replica_progress_summary sum = {0};
	bool is_confirmed = keep_permits_of(permits_of(w), w->stream->replid) == PERMIT_CONFIRMED;
	bool has_stalled = false, is_early = false;

	if (is_master) {
		sum = summarize_replicas(w, now_ms - detection_ms(g, master));
		if (is_confirmed)
			read_until(w, now_ms + AFTER_FAILOVER_MS, "an operator has confirmed that");
		if (is_being_replaced(w, g, master, now_ms))
			read_until(w, now_ms + AFTER_FAILOVER_MS,
				   failover_phase_is_running(&g->failover, now_ms)
				       ? "a failover is running"
				       : "it is flagged as down");
		if (write_store_expects_force(keeper_store(app), w->group_id))
			read_until(w, now_ms + AFTER_FAILOVER_MS, "an operator has chosen FORCE");
		if (sum.has_promoted)
			read_until(w, now_ms + AFTER_FAILOVER_MS, "a replica was promoted");
		has_stalled = sum.all_cut_off || (sum.all_silent && !voters_answer(app->model, g));
		if (has_stalled)
			read_until(w, now_ms + AFTER_STALL_MS, no_replica);
		else if (sum.idle_since_ms != 0)
			poll_master(w, master, now_ms - sum.idle_since_ms);
		if (!has_stalled && sum.has_current && w->evidence == no_replica &&
		    w->stream->next == 0)
			w->read_until_ms = 0; /* the stall ended before the stream began */
		is_early = sum.all_stopped && now_ms >= w->read_until_ms &&
			   starts_early(w, master, now_ms);
		if (is_early)
			w->evidence = no_replica;
	}
	w->idle_revision = 0;
	w->expects_failover = is_early || now_ms < w->read_until_ms;
	if (w->expects_failover && !may_read(w))
		keep_permits_renew(permits_of(w), w->stream->replid);
	if (!w->expects_failover || !may_read(w) ||
	    write_store_is_switching_over(keeper_store(app), w->group_id) ||
	    write_store_is_reading(keeper_store(app), w->stream->replid)) {
		w->read_until_ms = 0;
		stop_reading(w, "there is no sign of a failover any more");
	} else if (w->stream->buffer) {
		old_stream_discard_before(w->stream, sum.least_offset + 1);
	} else if (is_master && master->link.cause != LINK_CAUSE_REFUSED) {
		start_reading(w, sum.least_offset);
	}
	if (w->stream->buffer && is_confirmed && sum.least_offset > 0)
		old_stream_await_write(w->stream, sum.least_offset);
	else if (w->stream->buffer && is_early)
		old_stream_await_write(w->stream,
				       sum.least_offset + w->progress.backlog_bytes / 16);
	else if (w->stream->buffer && has_stalled)
		old_stream_await_write(w->stream,
				       sum.least_offset + tolerated_lag(w, now_ms - sum.moved_ms));
	else if (w->stream->buffer && sum.promoted_at > 0)
		old_stream_await_write(w->stream, sum.promoted_at);
}

/* --- the masters ------------------------------------------------------------------------------ */

/* The caller frees the stream. */
static struct old_stream *unwatch(struct watched_master *w)
{
	struct old_stream *stream = w->stream;

	prefetch_stop_polls(w);
	release_reader_slot(w);
	w->prefetch->by_node[stream->node_id] = NULL;
	free(w);
	return stream;
}

static void forget(struct watched_master *w)
{
	stop_reading(w, "the server is no longer watched");
	old_stream_free(unwatch(w));
}

/* Returns NULL while an earlier stream of n is watched. */
static struct watched_master *find_or_add(struct prefetch *p, const struct node *n)
{
	size_t old_count = p->node_count;
	struct watched_master *w;

	p->by_node = mem_grow(p->by_node, &p->node_count, (size_t)n->id + 1,
			      sizeof(struct watched_master *));
	for (size_t i = old_count; i < p->node_count; i++)
		p->by_node[i] = NULL;
	w = p->by_node[n->id];
	if (!w) {
		w = p->by_node[n->id] = mem_alloc(sizeof(*w));
		w->prefetch = p;
		w->stream = old_stream_new(p->app, n->id, n->info.replid);
	}
	return strcmp(w->stream->replid, n->info.replid) == 0 ? w : NULL;
}

static void watch_master(struct prefetch *p, const struct group *g, int64_t now_ms)
{
	const struct node *n = model_node(p->app->model, g->master_id);

	if (!n || server_last_role(n) != ROLE_MASTER || n->info.backlog_active != 1 ||
	    g->member_count < 2)
		return;
	struct watched_master *w = find_or_add(p, n);

	if (!w)
		return;
	w->stream->spacing = 0;
	w->group_id = g->id;
	w->seen_ms = now_ms;
}

/* Skips a master whose group is unchanged since an idle tick. */
static bool stays_idle(struct prefetch *p, const struct group *g, int64_t now_ms)
{
	struct watched_master *w = g->master_id < p->node_count ? p->by_node[g->master_id] : NULL;

	if (w && w->group_id == g->id && w->idle_revision == group_revision(p->app->model, g) &&
	    !failover_phase_is_running(&g->failover, now_ms)) {
		w->seen_ms = now_ms;
		return true;
	}
	if (w)
		w->idle_revision = 0;
	return false;
}

static void tick_master(struct watched_master *w, int64_t now_ms)
{
	const struct group *g = model_group(model_of(w), w->group_id);

	if (w->stream->buffer &&
	    write_store_free_bytes(keeper_store(w->prefetch->app)) < RESERVED_BYTES)
		old_stream_close(w->stream, "the memory for lost writes is full");
	else
		old_stream_tick(w->stream, now_ms);
	prefetch_adjust_polls(w, now_ms);
	prefetch_collect_offsets(w, now_ms);
	prefetch_decide(w, now_ms);
	if (g && w->seen_ms == now_ms && !w->expects_failover && !ev_is_active(&w->poll))
		w->idle_revision = group_revision(model_of(w), g);
	/* Remember a replaced master for a while: its command boundaries are needed to read its
	 * lost writes. */
	if (!w->stream->buffer && w->seen_ms != now_ms &&
	    (now_ms - max_i64(w->seen_ms, w->replaced_ms) >= AFTER_FAILOVER_MS ||
	     w->stream->is_final))
		forget(w);
}

void prefetch_tick(struct prefetch *p, int64_t now_ms)
{
	for (size_t i = 0; i < p->node_count; i++)
		if (p->by_node[i])
			CPU_CACHE_WARM_MEMBERS(p->by_node[i], seen_ms, idle_revision);
	FOR_EACH_DEPLOYMENT(d, p->app->model)
		for (size_t i = 0; i < d->group_count; i++) {
			if (i + GROUPS_AHEAD < d->group_count) {
				const struct group *next = d->groups[i + GROUPS_AHEAD];

				CPU_CACHE_WARM_MEMBERS(next, master_id, master_id);
				CPU_CACHE_WARM_MEMBERS(next, member_change, member_change);
				CPU_CACHE_WARM_MEMBERS(next, failover, failover);
			}
			if (!stays_idle(p, d->groups[i], now_ms))
				watch_master(p, d->groups[i], now_ms);
		}
	for (size_t i = 0; i < p->node_count; i++) {
		struct watched_master *w = p->by_node[i];

		if (w && (w->idle_revision == 0 || w->seen_ms != now_ms))
			tick_master(w, now_ms);
	}
}

/* --- after a failover ------------------------------------------------------------------------- */

void prefetch_find_divergences(const struct prefetch *p,
			       void (*found)(const struct divergence *divergence, void *owner),
			       void *owner)
{
	for (size_t i = 0; i < READING_MAX(p); i++) {
		const struct old_stream *s = p->reading[i] ? p->reading[i]->stream : NULL;
		struct divergence divergence;

		if (s &&
		    divergence_of_gone_master(p->app->model, s->node_id, s->replid, &divergence) &&
		    (s->lacks_slot && !s->was_admitted ? s->reached : s->complete) >
			divergence.offset + REPL_PING_BYTES)
			found(&divergence, owner);
	}
}

struct old_stream *prefetch_take(struct prefetch *p, const struct divergence *divergence)
{
	struct watched_master *w =
	    divergence->old_id < p->node_count ? p->by_node[divergence->old_id] : NULL;
	const struct node *old = model_node(p->app->model, divergence->old_id);

	if (!w || strcmp(w->stream->replid, divergence->replid) != 0)
		return old_stream_new(p->app, divergence->old_id, divergence->replid);
	/* If a lagging replica was promoted, the prefetched data may start too late. Discard it if
	 * the backlog still has all lost writes. */
	if (old && node_says_master(old) && w->stream->first > divergence->offset &&
	    w->stream->reached - divergence->offset < old->info.backlog_size_bytes / 2)
		stop_reading(w, "an earlier offset is needed");
	return unwatch(w);
}

void prefetch_note_replaced(struct prefetch *p, const struct divergence *divergence)
{
	const struct node *old = model_node(p->app->model, divergence->old_id);
	struct watched_master *w = old ? find_or_add(p, old) : NULL;

	if (!w)
		return;
	w->replaced_ms = clock_mono_ms();
	w->stream->spacing = old->info.backlog_size_bytes / OLD_STREAM_BOUNDARIES;
}

/* --- the operator's decisions ----------------------------------------------------------------- */

void prefetch_wake(struct prefetch *p)
{
	for (size_t i = 0; i < p->node_count; i++)
		if (p->by_node[i])
			p->by_node[i]->idle_revision = 0;
}

bool prefetch_stop(struct prefetch *p, uint32_t deployment_id, uint32_t group_id)
{
	bool was_reading = false;

	for (size_t i = 0; i < READING_MAX(p); i++) {
		struct watched_master *w = p->reading[i];
		const struct node *n = w ? model_node(model_of(w), w->stream->node_id) : NULL;

		if (!n || n->deployment_id != deployment_id ||
		    (group_id && w->group_id != group_id))
			continue;
		keep_permits_set(permits_of(w), w->stream->replid, PERMIT_STOPPED);
		stop_reading(w, STREAM_STOPPED_TEXT);
		was_reading = true;
	}
	return was_reading;
}

const struct old_stream *prefetch_stream(const struct prefetch *p, const char *replid)
{
	for (size_t i = 0; i < READING_MAX(p); i++)
		if (p->reading[i] && strcmp(p->reading[i]->stream->replid, replid) == 0)
			return p->reading[i]->stream;
	return NULL;
}

void prefetch_detach(struct prefetch *p)
{
	for (size_t i = 0; i < p->node_count; i++)
		if (p->by_node[i])
			old_stream_detach(p->by_node[i]->stream);
}

bool prefetch_is_reading(const struct prefetch *p)
{
	for (size_t i = 0; i < READING_MAX(p); i++)
		if (p->reading[i])
			return true;
	return false;
}

size_t prefetch_bytes(const struct prefetch *p)
{
	size_t bytes = 0;

	for (size_t i = 0; i < READING_MAX(p); i++)
		if (p->reading[i] && p->reading[i]->stream->buffer)
			bytes += write_buffer_bytes(p->reading[i]->stream->buffer);
	return bytes;
}

struct prefetch *prefetch_new(struct app *app)
{
	struct prefetch *p = mem_alloc(sizeof(*p));

	p->app = app;
	return p;
}

void prefetch_free(struct prefetch *p)
{
	for (size_t i = 0; i < p->node_count; i++)
		if (p->by_node[i])
			forget(p->by_node[i]);
	free(p->by_node);
	free(p);
}
