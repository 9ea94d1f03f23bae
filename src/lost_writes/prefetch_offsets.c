/* Collects the offsets of a master and its replicas: from the model, and with ROLE where the backlog is too short for that. */
#include "config.h"

#include <string.h>

#include "app/app.h"
#include "base/clock.h"
#include "lost_writes/prefetch_private.h"
#include "lost_writes/write_store.h"
#include "redis/reply.h"

#define SHORT_BACKLOG_POLLS 6 /* a backlog that lasts fewer poll intervals needs fast polls */
#define POLLS_PER_BACKLOG   10
#define POLL_MIN_MS         40
#define POLL_HOLD_MS        30000 /* after the write rate has dropped */
#define POLLED_MAX          16    /* masters */
#define PENDING_MAX         4
#define ACK_MS              1000

static const struct model *model_of(const struct watched_master *w)
{
	return w->prefetch->app->model;
}

/* --- from the model ------------------------------------------------------------------------------ */

static bool has_history(const struct watched_master *w, const struct node *n)
{
	return n->info_at_ms != 0 && strcmp(n->info.replid, w->stream->replid) == 0;
}

static void take_replica(struct watched_master *w, struct replica_progress *r, int64_t now_ms)
{
	const struct node *n = model_node(model_of(w), r->node_id);

	if (!n)
		return;
	r->is_down = n->link.cause == LINK_CAUSE_REFUSED;
	if (node_says_master(n))
		replica_progress_promoted(r, now_ms);
	if (r->is_promoted && strcmp(n->info.replid2, w->stream->replid) == 0 &&
	    n->info.second_repl_offset > 1) {
		r->offset = r->promoted_at = n->info.second_repl_offset - 1;
		old_stream_record_offset(w->stream, r->offset);
	}
	if (r->info_at_ms == n->info_at_ms || n->info.role != ROLE_REPLICA || !has_history(w, n))
		return;
	r->info_at_ms = n->info_at_ms;
	old_stream_record_offset(w->stream, n->info.master_repl_offset);
	/* An INFO that is older than the master's offset would show a stall after each burst. */
	if (n->info.master_repl_offset > r->offset ||
	    (!ev_is_active(&w->poll) && n->info_at_ms >= w->info_at_ms))
		replica_progress_reported(&w->progress, r, n->info.master_repl_offset, now_ms);
}

static void take_master(struct watched_master *w, const struct node *master)
{
	w->info_at_ms = master->info_at_ms;
	w->progress.backlog_bytes = master->info.backlog_size_bytes;
	for (size_t i = 0; i < master->info.replica_count; i++) {
		const struct info_replica *listed = &master->info.replicas[i];
		const struct node *n =
		    model_find_node(model_of(w), master->deployment_id, &listed->addr);
		struct replica_progress *r = n ? replica_progress_of(&w->progress, n->id) : NULL;

		if (r)
			replica_progress_acknowledged(r, listed->offset);
	}
	replica_progress_master_at(&w->progress, master->info.master_repl_offset,
				   master->info_at_ms);
}

/* A promoted replica may have left the group. It is forgotten once the prefetch has had its turn. */
static void forget_former_replicas(struct watched_master *w)
{
	struct progress *p = &w->progress;

	for (size_t i = p->count; !w->stream->kept && i-- > 0;) {
		const struct node *n = model_node(model_of(w), p->replicas[i].node_id);

		if (!n || (n->group_id != w->group_id &&
			   (p->replicas[i].is_promoted || p->replicas[i].offset == 0 ||
			    !node_says_master(n))))
			p->replicas[i] = p->replicas[--p->count];
	}
}

void prefetch_collect_offsets(struct watched_master *w, int64_t now_ms)
{
	const struct node *master = model_node(model_of(w), w->stream->node_id);
	const struct group *g = model_group(model_of(w), w->group_id);

	forget_former_replicas(w);
	for (size_t i = 0; g && i < g->member_count; i++)
		if (g->member_ids[i] != w->stream->node_id)
			replica_progress_of(&w->progress, g->member_ids[i]);
	for (size_t i = 0; i < w->progress.count; i++)
		take_replica(w, &w->progress.replicas[i], now_ms);
	if (master && master->info_at_ms != w->info_at_ms && has_history(w, master))
		take_master(w, master);
}

/* --- fast polls ---------------------------------------------------------------------------------- */

static bool has_offset(const struct reply *role, const char *name, size_t index)
{
	return role->type == REPLY_ARRAY && role->element_count > index &&
	       reply_is(role->elements[0], name) && role->elements[index]->type == REPLY_INTEGER;
}

/* ROLE has no replication id. The offset is of the history in the last INFO as long as the replica has the same master. */
static bool has_same_master(const struct node *n, const struct reply *role)
{
	struct endpoint master;

	return role->elements[1]->str && role->elements[2]->type == REPLY_INTEGER &&
	       endpoint_set(&master, role->elements[1]->str, role->elements[1]->len,
			    role->elements[2]->integer) &&
	       endpoint_equal(&master, &n->info.master);
}

static void take_replica_role(struct watched_master *w, const struct node *n,
			      struct replica_progress *r, const struct reply *role, int64_t now_ms)
{
	if (has_offset(role, "master", 1) && r->offset > 0 && !r->is_promoted) {
		replica_progress_promoted(r, now_ms);
		watch_poll_now(
		    w->prefetch->app->watch); /* only INFO has the offset of the promotion */
	} else if (has_offset(role, "slave", 4) && has_history(w, n) && has_same_master(n, role)) {
		int64_t offset = role->elements[4]->integer; /* -1 while its link is down */

		old_stream_record_offset(w->stream, offset);
		replica_progress_reported(&w->progress, r, offset < 0 ? r->offset : offset, now_ms);
	}
}

static void take_master_role(struct watched_master *w, const struct reply *role, int64_t now_ms)
{
	if (!has_offset(role, "master", 1) ||
	    role->elements[1]->integer < w->progress.master_offset)
		return;
	old_stream_record_offset(w->stream, role->elements[1]->integer);
	replica_progress_master_at(&w->progress, role->elements[1]->integer, now_ms);
}

static void on_role(uint32_t node_id, const struct reply *role, const char *why, void *owner)
{
	const struct app *app = owner;
	const struct prefetch *p = write_store_prefetch(app->write_store);
	const struct node *n = model_node(app->model, node_id);
	const struct group *g = n ? model_group(app->model, n->group_id) : NULL;
	struct watched_master *w =
	    p && g && g->master_id < p->node_count ? p->by_node[g->master_id] : NULL;
	struct replica_progress *r;
	int64_t now_ms = clock_mono_ms();
	int *pending;

	if (!w)
		return;
	r = node_id == w->stream->node_id ? NULL : replica_progress_of(&w->progress, node_id);
	pending = r ? &r->pending : &w->pending;
	*pending -= *pending > 0;
	if (role && role->type == REPLY_ERROR)
		why = role->str;
	if (why && (strstr(why, "NOPERM") || strstr(why, "unknown command")))
		w->refuses_role = true;
	if (!role)
		return;
	if (r)
		take_replica_role(w, n, r, role, now_ms);
	else if (node_id == w->stream->node_id)
		take_master_role(w, role, now_ms);
	prefetch_decide(w, now_ms);
}

static void ask_role(const struct watched_master *w, uint32_t node_id, int *pending)
{
	struct app *app = w->prefetch->app;
	struct buf command = BUF_INIT;

	buf_addstr(&command, "*1\r\n$4\r\nROLE\r\n");
	if (*pending < PENDING_MAX &&
	    watch_ask_reply(app->watch, node_id, &command, node_id, on_role, app))
		(*pending)++;
	buf_free(&command);
}

static void on_poll(struct ev_loop *loop, ev_timer *timer, int events)
{
	struct watched_master *w = timer->data;

	(void)loop, (void)events;
	ask_role(w, w->stream->node_id, &w->pending);
	for (size_t i = 0; i < w->progress.count; i++)
		ask_role(w, w->progress.replicas[i].node_id, &w->progress.replicas[i].pending);
}

void prefetch_stop_polls(struct watched_master *w)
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

/* Returns for how many milliseconds the backlog holds a byte; 0: nothing is written. */
static double backlog_ms(const struct node *master)
{
	return master && master->repl_rate_bytes_s > 0 && master->info.backlog_size_bytes > 0
		   ? 1000. * (double)master->info.backlog_size_bytes / master->repl_rate_bytes_s
		   : 0;
}

void prefetch_adjust_polls(struct watched_master *w, int64_t now_ms)
{
	int64_t interval_ms = w->prefetch->app->interval_ms;
	double lasts_ms = backlog_ms(model_node(model_of(w), w->stream->node_id));
	double every_ms = lasts_ms / POLLS_PER_BACKLOG;

	if (w->seen_ms != now_ms || w->refuses_role) {
		prefetch_stop_polls(w);
	} else if (lasts_ms > 0 && lasts_ms < (double)(SHORT_BACKLOG_POLLS * interval_ms)) {
		w->poll_until_ms = now_ms + POLL_HOLD_MS;
		start_polls(w, (every_ms > POLL_MIN_MS ? every_ms : POLL_MIN_MS) / 1000.);
	} else if (now_ms >= w->poll_until_ms) {
		prefetch_stop_polls(w);
	}
	w->progress.ack_ms = 2 * (interval_ms > ACK_MS ? interval_ms : ACK_MS) + ACK_MS / 2;
	w->progress.report_ms =
	    ev_is_active(&w->poll) ? (int64_t)(w->poll.repeat * 1800) : w->progress.ack_ms;
	old_stream_stand_by(w->stream, ev_is_active(&w->poll));
}
