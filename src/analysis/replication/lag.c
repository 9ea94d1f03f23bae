#include "analysis/replication/lag.h"

#include <string.h>

#include "analysis/failover/ranking.h"
#include "model/replication/full_resync.h"
#include "model/series.h"
#include "model/phase.h"
#include "analysis/state/server_state.h"
#include "analysis/reach/access.h"
#include "model/server_timing.h"

/* Trends look back this far: long enough to be calm, short enough to follow an incident. */
#define TREND_WINDOW_MS 10000
/* Fewer, or closer together, say nothing. */
#define TREND_SAMPLES   6
#define TREND_SPAN_MS   4000
/* Below this many bytes a second a lag wobbles; a forecast from that would be noise. */
#define FORECAST_MIN    1000
/* A measured lag varies by this many seconds of writes without having a trend. */
#define JITTER_S        0.2
/* The slave_repl_offset of a replica without a cached master, as while it loads a snapshot. */
#define NO_OFFSET       1

/* The samples since the last gap that are recent enough, oldest first. Slow polls have few samples in
 * any ten seconds: their window is longer. */
static size_t trend_samples(const struct history *h, int64_t now_ms, int64_t *at_ms, int64_t *value)
{
	size_t first = h->count, count = 0;
	int64_t at, bytes, newest_ms = 0, window = TREND_WINDOW_MS;
	for (; history_at(h, first - 1, &at, &bytes) && bytes != FACT_UNKNOWN; first--) {
		size_t taken = h->count - first;
		newest_ms = taken == 0 ? at : newest_ms;
		if (taken + 1 == TREND_SAMPLES && newest_ms - at > window)
			window = newest_ms - at;
		if (taken + 1 >= TREND_SAMPLES && now_ms - at > window)
			break;
	}
	while (history_at(h, first + count, &at_ms[count], &value[count]))
		count++;
	return count;
}

static int64_t half_of(const int64_t *at_ms, const int64_t *value, size_t count, double *centre_ms)
{
	int64_t low = value[0];
	for (size_t i = 1; i < count; i++)
		low = value[i] < low ? value[i] : low;
	*centre_ms = (double)(at_ms[0] + at_ms[count - 1]) / 2;
	return low;
}

/* A replica acknowledges once a second (replication.c:replicationCron), so under a steady load an
 * estimated lag is a sawtooth as high as one second of writes. Its lower edge is what grows: the lowest of the
 * older half against the lowest of the newer one, and less than a tooth is no difference. */
static void trend_of(const struct history *h, int64_t now_ms, double tooth_bytes, struct lag *out)
{
	int64_t at_ms[HISTORY_SAMPLES], value[HISTORY_SAMPLES];
	size_t count = trend_samples(h, now_ms, at_ms, value), half = count / 2;
	double older_ms, newer_ms;
	if (count < TREND_SAMPLES || at_ms[count - 1] - at_ms[0] < TREND_SPAN_MS)
		return;
	int64_t older = half_of(at_ms, value, half, &older_ms);
	int64_t newer = half_of(at_ms + half, value + half, count - half, &newer_ms);
	double growth = (double)newer - (double)older;
	out->trend_known = true;
	if (growth < -tooth_bytes || growth > tooth_bytes)
		out->trend_bytes_s = growth * 1000.0 / (newer_ms - older_ms);
}

/* The backlog of the node that it follows: who would serve a partial resynchronisation. */
static void backlog_of(const struct node *upstream, struct lag *out)
{
	const struct info_facts *u = &upstream->info;
	if (upstream->info_at_ms == 0 || u->backlog_active != 1 || out->offset == FACT_UNKNOWN ||
	    u->backlog_first_byte_offset == FACT_UNKNOWN || u->master_repl_offset == FACT_UNKNOWN ||
	    u->backlog_size_bytes == FACT_UNKNOWN)
		return;
	/* replication.c:masterTryPartialResync refuses an offset before the first byte held. */
	out->off_backlog = out->offset + 1 < u->backlog_first_byte_offset;
	/* The backlog keeps its last backlog_size bytes, and drops only when full. */
	out->backlog_headroom_bytes = u->backlog_size_bytes - out->bytes;
	if (out->off_backlog || out->backlog_headroom_bytes < 0)
		out->backlog_headroom_bytes = 0;
	double growth = out->trend_known ? out->trend_bytes_s : 0;
	if (!out->link_up && out->link_known && upstream->repl_rate_bytes_s > 0)
		growth = upstream->repl_rate_bytes_s;
	if (!out->off_backlog && growth > FORECAST_MIN)
		out->backlog_off_ms = (int64_t)((double)out->backlog_headroom_bytes * 1000.0 / growth);
}

static void sync_of(const struct model *m, const struct node *n, struct lag *out)
{
	const struct info_facts *f = &n->info;
	out->sync_read_bytes = out->sync_total_bytes = FACT_UNKNOWN;
	if (n->info_at_ms == 0)
		return;
	out->syncing = full_resync_is_running(m, n);
	if (out->syncing)
		out->sync_percent = node_phase_progress(m, n).percent;
	out->sync_read_bytes = f->sync_read_bytes;
	/* Diskless transfers have no total: it is 0 or -1. */
	if (f->sync_total_bytes > 0)
		out->sync_total_bytes = f->sync_total_bytes;
}

/* A replica that the master no longer lists falls behind all the same: its own offset, as far as we
 * know it, against the master's. Only where both speak of one history. */
static int64_t unlisted_bytes(const struct node *replica, const struct node *upstream, int64_t offset)
{
	if (upstream == NULL || offset == FACT_UNKNOWN || offset == NO_OFFSET || upstream->info_at_ms == 0 ||
	    upstream->info.master_repl_offset < offset || replica->info.replid[0] == '\0' ||
	    strcmp(replica->info.replid, upstream->info.replid) != 0)
		return FACT_UNKNOWN;
	return upstream->info.master_repl_offset - offset;
}

static int64_t unacknowledged_bytes(const struct model *m, const struct node *replica)
{
	if (replica->lag_at_ms != 0 && replica->lag_now_bytes != FACT_UNKNOWN)
		return replica->lag_now_bytes;
	if (replica->info_at_ms == 0)
		return FACT_UNKNOWN;
	return unlisted_bytes(replica, model_node(m, replica->upstream_id),
			      replica->info.slave_repl_offset);
}

static bool told_offset(const struct node *n, enum role role, int64_t since_ms)
{
	return n && n->role_fast_at_ms > since_ms && n->role_fast.role == role &&
	       n->role_fast.offset != FACT_UNKNOWN;
}

int64_t lag_bytes_since(const struct model *m, const struct node *replica, int64_t since_ms)
{
	const struct node *master = model_node(m, replica->upstream_id);
	int64_t listed = unacknowledged_bytes(m, replica), bytes;

	if (!told_offset(master, ROLE_MASTER, since_ms) || !told_offset(replica, ROLE_REPLICA, since_ms))
		return listed;
	bytes = master->role_fast.offset - replica->role_fast.offset;
	if (bytes < 0)
		bytes = 0;
	return listed == FACT_UNKNOWN || bytes < listed ? bytes : listed;
}

static void read_acknowledged(const struct model *m, const struct node *replica, struct lag *out)
{
	*out = (struct lag){ .bytes = replica->lag_now_bytes,
			     .seconds = replica->lag_now_s,
			     .delay_ms = FACT_UNKNOWN,
			     .offset = FACT_UNKNOWN,
			     .catch_up_ms = FACT_UNKNOWN,
			     .backlog_headroom_bytes = FACT_UNKNOWN,
			     .backlog_off_ms = FACT_UNKNOWN,
			     .at_ms = replica->lag_at_ms };
	if (replica->lag_at_ms == 0)
		out->bytes = out->seconds = FACT_UNKNOWN;
	if (node_is_connected(replica) && replica->info_at_ms != 0 &&
	    replica->info.master_link_up != FACT_UNKNOWN) {
		out->link_known = true;
		out->link_up = server_was_linked(replica);
	} else if (lag_meter_was_online(replica)) {
		out->link_known = out->link_up = true;
	}
	sync_of(m, replica, out);
	const struct node *upstream =
	    model_node(m, replica->info.is_active_replica ? replica->listed_by : replica->upstream_id);
	/* What another master listed, before this one was followed, is of then. */
	out->current = upstream != NULL && node_answers(upstream) &&
		       (!lag_meter_was_online(replica) || upstream->info_at_ms == replica->lag_at_ms);
	/* Both from one INFO, or the difference would be of two different moments or masters. */
	if (upstream != NULL && out->bytes != FACT_UNKNOWN &&
	    upstream->info_at_ms == replica->lag_at_ms &&
	    upstream->info.master_repl_offset != FACT_UNKNOWN)
		out->offset = upstream->info.master_repl_offset - out->bytes;
	else if (replica->info_at_ms != 0)
		out->offset = replica->info.slave_repl_offset;
	if (out->bytes == FACT_UNKNOWN)
		out->bytes = unlisted_bytes(replica, upstream, out->offset);
}

static void add_forecast(const struct model *m, const struct node *replica, int64_t now_ms, struct lag *out)
{
	const struct node *upstream = model_node(m, replica->upstream_id);
	double rate = upstream != NULL && upstream->repl_rate_bytes_s > 0 ? upstream->repl_rate_bytes_s : 0;
	trend_of(&replica->lag_bytes, now_ms, out->basis == LAG_MEASURED ? rate * JITTER_S : rate, out);
	if (out->bytes == FACT_UNKNOWN)
		return;
	if (out->trend_known && out->trend_bytes_s < -FORECAST_MIN && out->bytes > 0)
		out->catch_up_ms = (int64_t)((double)out->bytes * 1000.0 / -out->trend_bytes_s);
	if (upstream != NULL)
		backlog_of(upstream, out);
}

void lag_without_trend(const struct model *m, const struct node *replica, struct lag *out)
{
	const struct node *upstream = model_node(m, replica->upstream_id);
	const struct lag_meter *s = &replica->lag_meter;
	read_acknowledged(m, replica, out);
	if (upstream == NULL || !s->known || s->master_id != upstream->id || s->mark_count == 0 ||
	    s->marks[s->mark_count - 1].at_ms != upstream->info_at_ms)
		return;
	out->basis = s->sampled_ms != 0 ? LAG_MEASURED : LAG_UPPER_BOUND;
	out->bytes = s->bytes;
	out->delay_ms = s->delay_ms;
	out->bound = lag_meter_bound(s);
	out->offset = s->marks[s->mark_count - 1].offset - s->bytes;
	out->current = node_answers(upstream);
}

static int64_t own_offset(const struct info_facts *f)
{
	return f->role == ROLE_REPLICA && f->slave_repl_offset != NO_OFFSET ? f->slave_repl_offset : f->master_repl_offset;
}

/* How far n has got in the history `replid`; a promoted replica keeps that as its second id. */
static int64_t offset_in(const struct node *n, const char *replid)
{
	if (n == NULL || n->info_at_ms == 0 || replid[0] == '\0')
		return FACT_UNKNOWN;
	if (strcmp(n->info.replid, replid) == 0)
		return own_offset(&n->info);
	if (strcmp(n->info.replid2, replid) == 0 && n->info.second_repl_offset > 0)
		return n->info.second_repl_offset - 1;
	return FACT_UNKNOWN;
}

/* Offsets that still move cannot be compared: then only redoubt has lost the master. */
static void compare_with_peers(const struct model *m, const struct node *replica, struct lag *out)
{
	const struct node *upstream = model_node(m, replica->upstream_id);
	const struct group *g = model_group(m, replica->group_id);
	const struct info_facts *f = &replica->info;
	int64_t own = own_offset(f), highest = own;
	if (g == NULL || upstream == NULL || node_answers(upstream) || !node_says_replica(replica) ||
	    !node_answers(replica) || own < 0 || out->syncing ||
	    (!server_was_unlinked(replica) && (replica->repl_rate_bytes_s > 0 || upstream->info_at_ms == 0)))
		return;
	/* It may never have had this master's data. */
	if (upstream->info_at_ms != 0 ? offset_in(upstream, f->replid) == FACT_UNKNOWN : f->master_link_down_s < 0)
		return;
	FOR_EACH_MEMBER(peer, m, g) {
		int64_t offset = offset_in(peer, f->replid);
		/* A replica that restarted empty has a history of its own, in which it would be the best. */
		if (offset == FACT_UNKNOWN && node_says_replica(peer) &&
		    peer->info.slave_repl_offset > own)
			return;
		if (offset > highest)
			highest = offset;
	}
	out->basis = ranking_has_best_data(m, g, replica) ? LAG_BEST : LAG_BEHIND_BEST;
	out->bytes = highest - own;
	out->offset = own;
}

static void drop_outdated(const struct node *replica, struct lag *out)
{
	if (!node_answers(replica))
		out->syncing = false;
	if (out->current)
		return;
	out->bytes = out->seconds = out->offset = out->catch_up_ms = out->delay_ms = FACT_UNKNOWN;
	out->backlog_headroom_bytes = out->backlog_off_ms = FACT_UNKNOWN;
	out->off_backlog = out->trend_known = false;
	out->link_known &= node_answers(replica);
}

void lag_of(const struct model *m, const struct node *replica, int64_t now_ms, struct lag *out)
{
	read_acknowledged(m, replica, out);
	add_forecast(m, replica, now_ms, out);
}

void lag_of_now(const struct model *m, const struct node *replica, int64_t now_ms, struct lag *out)
{
	lag_of(m, replica, now_ms, out);
	drop_outdated(replica, out);
}

void lag_measured(const struct model *m, const struct node *replica, int64_t now_ms, struct lag *out)
{
	lag_without_trend(m, replica, out);
	add_forecast(m, replica, now_ms, out);
}

/* Gossiped offsets differ in age by seconds, so their difference is a lag only while nothing is written. */
static int64_t gossiped_lag_bytes(int64_t master_offset, int64_t offset)
{
	int64_t bytes = master_offset - offset;
	if (bytes > REPL_PING_BYTES || bytes < -REPL_PING_BYTES)
		return FACT_UNKNOWN;
	return bytes > 0 ? bytes : 0;
}

static void add_relayed(const struct model *m, const struct node *replica, struct lag *out)
{
	const struct node *master = model_node(m, replica->upstream_id);
	const struct relayed_facts *from = access_relayed(m, master), *own = &replica->relayed;
	if (from == NULL || replica->relayed_ms == 0 || out->bytes != FACT_UNKNOWN || !(node_answers(replica) || access_relayed(m, replica)))
		return;
	out->bytes = replica->member == NULL ? own->lag_bytes : gossiped_lag_bytes(from->offset, own->offset);
	out->delay_ms = out->bytes == 0 && own->offset > 0 ? 0 : replica->relayed_delay_ms;
	out->bound = DELAY_AT_MOST;
}

void lag_shown(const struct model *m, const struct node *replica, int64_t now_ms, struct lag *out)
{
	lag_measured(m, replica, now_ms, out);
	drop_outdated(replica, out);
	compare_with_peers(m, replica, out);
	add_relayed(m, replica, out);
}

const char *lag_qualifier(const struct lag *lag)
{
	return lag->basis == LAG_UPPER_BOUND && lag->bytes > 0 ? "up to " : "";
}

void lag_shown_without_trend(const struct model *m, const struct node *replica, struct lag *out)
{
	lag_without_trend(m, replica, out);
	drop_outdated(replica, out);
	compare_with_peers(m, replica, out);
	add_relayed(m, replica, out);
}

int64_t lag_bytes_of(const struct model *m, const struct node *replica)
{
	struct lag lag;
	lag_shown_without_trend(m, replica, &lag);
	return lag.bytes;
}

int64_t lag_records_of(const struct model *m, const struct node *replica)
{
	const struct node *master = model_node(m, replica->upstream_id);
	if (master == NULL || !program_counts_records(master->info.program) || !node_answers(master))
		return FACT_UNKNOWN;
	for (size_t i = 0; i < master->info.replica_count; i++)
		if (node_is_at(m, replica, &master->info.replicas[i].addr))
			return master->info.replicas[i].lag_records;
	return FACT_UNKNOWN;
}

/* Between distant polls the delay is interpolated, so the replica must also have missed a mark. */
int64_t replica_lag_ms(const struct model *m, const struct node *n)
{
	struct lag lag;

	if (!n->in_step.behind)
		return 0;
	lag_without_trend(m, n, &lag);
	return lag.current && lag.delay_ms > 0 ? lag.delay_ms : 0;
}

int64_t unlinked_replica_lag_ms(const struct model *m, const struct node *n)
{
	struct lag lag;

	lag_without_trend(m, n, &lag);
	if (lag.bytes <= 0 || n->info.slave_repl_offset > lag.offset)
		return 0;
	if (lag.delay_ms == FACT_UNKNOWN)
		return lag.current ? FACT_UNKNOWN : 0;
	/* Within the last poll interval, the delay is only interpolated. */
	return lag.delay_ms > n->lag_meter.period_ms ? lag.delay_ms : 0;
}

static int64_t count_linked_replicas(const struct model *m, const struct node *master)
{
	int64_t count = 0;

	FOR_EACH_MEMBER(n, m, model_group(m, master->group_id))
		count += server_is_replica(n) && server_was_linked(n) &&
			 model_node(m, n->upstream_id) == master;
	return count;
}

/* Behind NAT the master lists n under another address, so its count must agree. */
bool replica_has_half_open_link(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);

	if (n->info.master_last_io_s < PING_OVERDUE_S || !server_is_replica(n) ||
	    !server_was_linked(n) || !master || !node_answers(master))
		return false;
	return n->lag_at_ms != master->info_at_ms && master->info.connected_slaves >= 0 &&
	       master->info.connected_slaves < count_linked_replicas(m, master);
}
