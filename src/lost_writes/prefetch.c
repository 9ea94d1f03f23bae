#include "config.h"

#include "lost_writes/prefetch.h"

#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/mem.h"
#include "failover/group_failover.h"
#include "lost_writes/prefetch_private.h"
#include "lost_writes/write_store.h"
#include "model/server_config.h"
#include "model/streak.h"

/* How long a sign counts, in addition to the time in which the deployment detects a failure. */
#define HOLD_MS       60000
#define HOLD_ALONE_MS 300000 /* if no replica is current */
/* How long reading goes on after the last sign. */
#define AFTER_STALL_MS    2000
#define AFTER_FAILOVER_MS 10000 /* the new master's INFO may come late */

/* A master counts each PSYNC like a replica that reconnects. If stalls recur, staying attached avoids a report of flapping. */
#define RECURRING_MS (RELINKS_GAP_MS + 5000)

#define CATCH_UP_BYTES ((int64_t)32 << 20)     /* at most so much is read from the backlog */
#define RESERVED_BYTES (WRITE_STORE_BYTES / 4) /* left for writes that are known to be lost */
#define READING_MAX(p) (sizeof((p)->reading) / sizeof(struct watched_master *))

/* --- reading ------------------------------------------------------------------------------------- */

/* Returns the place of that master among those that are read, or a free one for NULL. NULL: there is none. */
static struct watched_master **place_of(struct prefetch *p, const struct watched_master *w)
{
	for (size_t i = 0; i < READING_MAX(p); i++)
		if (p->reading[i] == w)
			return &p->reading[i];
	return NULL;
}

static void leave_place(struct watched_master *w)
{
	struct watched_master **place = place_of(w->prefetch, w);

	if (place)
		*place = NULL;
}

static void stop_reading(struct watched_master *w)
{
	struct write_buffer *kept = w->stream->kept;

	if (!kept)
		return;
	leave_place(w);
	old_stream_reset(w->stream);
	write_buffer_free(kept);
}

static void start_reading(struct watched_master *w, int64_t least_offset, int64_t now_ms)
{
	struct watched_master **place = place_of(w->prefetch, NULL);
	int64_t farthest = w->stream->reached - CATCH_UP_BYTES;
	struct write_buffer *kept = place ? write_buffer_new(WRITE_STORE_BYTES) : NULL;

	if (!kept)
		return;
	*place = w;
	if (w->started_ms != 0 && now_ms - w->started_ms < RECURRING_MS)
		w->read_until_ms = now_ms + RECURRING_MS;
	w->started_ms = now_ms;
	if (least_offset == 0)
		least_offset = w->stream->reached;
	old_stream_await_write(w->stream, OLD_STREAM_NOW);
	old_stream_read(w->stream, kept, (least_offset > farthest ? least_offset : farthest) + 1);
}

/* --- signs of a failover ------------------------------------------------------------------------- */

static int64_t detection_ms(const struct group *g, const struct node *master)
{
	if (master->member)
		return server_config_of(master, CONFIG_NODE_TIMEOUT, NULL);
	return g->view_count > 0 && g->views[0].facts.down_after_ms > 0
		   ? g->views[0].facts.down_after_ms
		   : 0;
}

/* A failover starts anew the time for which the sign counts. */
static bool is_being_replaced(struct watched_master *w, const struct group *g,
			      const struct node *master, int64_t now_ms)
{
	bool is_running =
	    failover_phase_is_running(&g->failover, now_ms) && g->failover.phase < PHASE_RECONF;

	if (g->master_id != master->id || (!is_running && !master->said_down))
		w->failover_ms = 0;
	else if (w->failover_ms == 0 || is_running)
		w->failover_ms = now_ms;
	return w->failover_ms != 0 && now_ms - w->failover_ms < HOLD_MS;
}

static void read_until(struct watched_master *w, int64_t until_ms)
{
	if (until_ms > w->read_until_ms)
		w->read_until_ms = until_ms;
}

static struct replica_progress_summary sum_up(const struct watched_master *w, int64_t since_ms)
{
	struct replica_progress_summary sum =
	    replica_progress_summarize(&w->progress, since_ms - HOLD_MS);

	return sum.has_current ? sum
			       : replica_progress_summarize(&w->progress, since_ms - HOLD_ALONE_MS);
}

void prefetch_decide(struct watched_master *w, int64_t now_ms)
{
	const struct app *app = w->prefetch->app;
	const struct node *master = model_node(app->model, w->stream->node_id);
	const struct group *g = model_group(app->model, w->group_id);
	bool is_master = master && g && master->info.role == ROLE_MASTER &&
			 strcmp(master->info.replid, w->stream->replid) == 0;
	struct replica_progress_summary sum = {0};

	if (is_master) {
		sum = sum_up(w, now_ms - detection_ms(g, master));
		if (is_being_replaced(w, g, master, now_ms) || sum.has_promoted)
			read_until(w, now_ms + AFTER_FAILOVER_MS);
		if (sum.has_stalled)
			read_until(w, now_ms + AFTER_STALL_MS);
	}
	if (now_ms >= w->read_until_ms ||
	    write_store_is_switching_over(app->write_store, w->group_id) ||
	    write_store_is_reading(app->write_store, w->stream->replid)) {
		w->read_until_ms = 0;
		stop_reading(w);
	} else if (w->stream->kept) {
		old_stream_discard_before(w->stream, sum.least_offset + 1);
	} else if (is_master && master->link.cause != LINK_CAUSE_REFUSED) {
		start_reading(w, sum.least_offset, now_ms);
	}
	if (w->stream->kept && sum.has_stalled)
		old_stream_await_write(w->stream, sum.least_offset);
	else if (w->stream->kept && sum.promoted_at > 0)
		old_stream_await_write(w->stream, sum.promoted_at);
}

/* --- the masters --------------------------------------------------------------------------------- */

/* The caller frees the stream. */
static struct old_stream *unwatch(struct watched_master *w)
{
	struct old_stream *stream = w->stream;

	prefetch_stop_polls(w);
	leave_place(w);
	w->prefetch->by_node[stream->node_id] = NULL;
	free(w);
	return stream;
}

static void forget(struct watched_master *w)
{
	stop_reading(w);
	old_stream_free(unwatch(w));
}

static void watch_master(struct prefetch *p, const struct group *g, int64_t now_ms)
{
	const struct node *n = model_node(p->app->model, g->master_id);
	size_t old_count = p->node_count;
	struct watched_master *w;

	if (!n || n->info_at_ms == 0 || n->info.role != ROLE_MASTER ||
	    n->info.backlog_active != 1 || g->member_count < 2)
		return;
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
	if (strcmp(w->stream->replid, n->info.replid) != 0)
		return;
	w->group_id = g->id;
	w->seen_ms = now_ms;
}

static void tick_master(struct watched_master *w, int64_t now_ms)
{
	if (w->stream->kept &&
	    write_store_free_bytes(w->prefetch->app->write_store) < RESERVED_BYTES)
		old_stream_close(w->stream);
	else
		old_stream_tick(w->stream, now_ms);
	prefetch_adjust_polls(w, now_ms);
	prefetch_collect_offsets(w, now_ms);
	prefetch_decide(w, now_ms);
	/* A replaced master's command boundaries are needed until its kept set exists. */
	if (!w->stream->kept && w->seen_ms != now_ms &&
	    (now_ms - w->seen_ms >= AFTER_FAILOVER_MS || w->stream->is_final))
		forget(w);
}

void prefetch_tick(struct prefetch *p, int64_t now_ms)
{
	const struct deployment *d;
	size_t cursor = 0;

	while ((d = model_next_deployment(p->app->model, &cursor)))
		for (size_t i = 0; i < d->group_count; i++)
			watch_master(p, d->groups[i], now_ms);
	for (size_t i = 0; i < p->node_count; i++)
		if (p->by_node[i])
			tick_master(p->by_node[i], now_ms);
}

/* --- after a failover ---------------------------------------------------------------------------- */

void prefetch_find_divergences(const struct prefetch *p,
			       void (*found)(const struct divergence *parting, void *owner),
			       void *owner)
{
	for (size_t i = 0; i < READING_MAX(p); i++) {
		const struct old_stream *s = p->reading[i] ? p->reading[i]->stream : NULL;
		struct divergence parting;

		if (s &&
		    divergence_of_gone_master(p->app->model, s->node_id, s->replid, &parting) &&
		    s->whole > parting.offset + REPL_PING_BYTES)
			found(&parting, owner);
	}
}

struct old_stream *prefetch_take(struct prefetch *p, const struct divergence *parting)
{
	struct watched_master *w =
	    parting->old_id < p->node_count ? p->by_node[parting->old_id] : NULL;
	const struct node *old = model_node(p->app->model, parting->old_id);

	if (!w || strcmp(w->stream->replid, parting->replid) != 0)
		return old_stream_new(p->app, parting->old_id, parting->replid);
	/* A replica that lagged was promoted, and a large backlog has more than the prefetch. */
	if (old && node_says_master(old) && w->stream->first > parting->offset &&
	    w->stream->reached - parting->offset < old->info.backlog_size_bytes / 2)
		stop_reading(w);
	return unwatch(w);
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
		if (p->reading[i] && p->reading[i]->stream->kept)
			bytes += write_buffer_bytes(p->reading[i]->stream->kept);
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
