/* What a node says of itself: replication, memory, load, keys, persistence; a Sentinel, whom it
 * watches. */
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "analysis/replication/lag.h"
#include "analysis/lost_writes/keepable.h"
#include "model/lost_writes/stream_readers.h"
#include "model/phase.h"
#include "views/node/node_private.h"
#include "views/lag_cells.h"
#include "views/outlook.h"
#include "views/totals.h"

/* The title of what it says of itself: with its age where that is more than a poll's. */
static void own_section(struct node_facts *f, const struct view_context *c, const struct node *n,
			const char *title)
{
	char text[80], old[UNITS_BYTES];

	if (!f->own_stale) {
		facts_section(f, title);
		return;
	}
	snprintf(text, sizeof(text), "%s, %s old", title, facts_age(c, n->info_at_ms, old));
	facts_section(f, text);
	f->items[f->count - 1].role = STYLE_STALE;
}

static void add_master_facts(struct node_facts *f, const struct node *n)
{
	const struct info_facts *i = &n->info;
	char a[UNITS_BYTES], b[UNITS_BYTES];
	size_t online = 0;

	for (size_t k = 0; k < i->replica_count; k++)
		online += strcmp(i->replicas[k].state, "online") == 0;
	facts_add_ranked(f, RANK_REPLICAS, "replicas", online < i->replica_count ? STYLE_WARNING : facts_own_role(f),
		  "%s, %zu online", units_exact(i->connected_slaves, a), online);
	if (n->repl_rate_bytes_s >= 0)
		facts_add_ranked(f, RANK_WRITES, "writes", facts_own_role(f), "%s", units_speed(n->repl_rate_bytes_s, a));
	if (i->backlog_active == 0)
		facts_add(f, "backlog", STYLE_WARNING, "off");
	else
		facts_add(f, "backlog", facts_own_role(f), "%s of %s used",
			  facts_bytes(i->backlog_histlen_bytes, a),
			  facts_bytes(i->backlog_size_bytes, b));
	if (i->failover_state[0] && strcmp(i->failover_state, "no-failover") != 0)
		facts_add(f, "failover", STYLE_WARNING, "%s", i->failover_state);
}

/* Only newer servers report these. */
static void add_link_counters(struct node_facts *f, const struct info_facts *i)
{
	int64_t buffered = i->valkey ? i->dual_channel_bytes : i->sync_buffer_bytes;
	char a[UNITS_BYTES], b[UNITS_BYTES];

	if (buffered > 0)
		facts_add(f, "buffered", facts_own_role(f), "%s of writes during the resync", facts_bytes(buffered, a));
	if (i->all_link_attempts <= 1)
		return;
	if (i->master_link_up_s >= 0)
		facts_add(f, "linked for", facts_own_role(f), "%s", units_age(i->master_link_up_s * 1000, a));
	facts_add(f, "attempts", facts_own_role(f), "%s to connect, %s since the last break",
		  units_exact(i->all_link_attempts, a), units_exact(i->link_attempts, b));
	if (i->disconnected_s > 0)
		facts_add(f, "link down", facts_own_role(f), "%s in total", units_age(i->disconnected_s * 1000, a));
}

static void add_replica_facts(struct node_facts *f, const struct view_context *c,
			      const struct node *n)
{
	const struct info_facts *i = &n->info;
	char a[ENDPOINT_TEXT_BYTES], b[UNITS_BYTES], d[UNITS_BYTES];
	struct lag lag;
	struct lag_forecast outlook;
	enum style_role lag_role;

	lag_shown(c->model, n, c->now_ms, &lag);
	const struct lag_cells cells = lag_cells_of(c, n, &lag);
	lag_forecast_of(c->model, n, &lag, &outlook);
	/* The lag is its master's word as much as its own. */
	lag_role = lag.current ? facts_own_role(f) : STYLE_STALE;
	facts_add_ranked(f, RANK_REPLICA_OF, "replica of", facts_own_role(f), "%s",
		  endpoint_is_set(&i->master) ? endpoint_format(&i->master, a) : "(unknown)");
	if (lag.syncing)
		facts_add(f, "link", STYLE_WARNING, "full resync, %s of %s",
			  facts_bytes(i->sync_read_bytes, b),
			  i->sync_total_bytes > 0 ? facts_bytes(i->sync_total_bytes, d) : "?");
	else if (i->master_link_up == 0)
		facts_add(f, "link", STYLE_WARNING, "down %s",
			  i->master_link_down_s >= 0 ? units_age(i->master_link_down_s * 1000, b)
						     : "");
	else
		facts_add(f, "link", facts_own_role(f), "%s", i->master_link_up == 1 ? "up" : "?");
	add_link_counters(f, i);
	if (cells.in_records)
		facts_add_ranked(f, RANK_LAG, "lag", lag_role, "%s records", units_exact(cells.records, b));
	else if (lag.bytes == FACT_UNKNOWN || lag.syncing)
		facts_add_ranked(f, RANK_LAG, "lag", lag_role, "?");
	else
		facts_add_ranked(f, RANK_LAG, "lag", cells.stale ? STYLE_STALE : facts_own_role(f), "%s, %s",
			  units_bytes(lag.bytes, b), cells.basis == LAG_BEST ? "most data" : lag_delay_text(&cells, d));
	if (lag.off_backlog)
		facts_add_ranked(f, RANK_HEADROOM, "headroom", STYLE_WARNING, "none: %s",
			  outlook_format(&outlook, a));
	else
		facts_add_ranked(f, RANK_HEADROOM, "headroom", lag_role, "%s%s",
			  facts_bytes(lag.backlog_headroom_bytes, b),
			  lag.backlog_headroom_bytes >= 0 ? " of backlog left" : "");
	facts_add(f, "priority", i->priority == 0 ? STYLE_WARNING : facts_own_role(f), "%s",
		  i->priority == 0 ? "0: never promoted" : units_exact(i->priority, b));
}

static void add_stream_reader(struct node_facts *f, const struct node *n)
{
	char who[READER_TEXT_BYTES];

	if (keepable_reader(n))
		facts_add(f, "stream", STYLE_TEXT, "read by %s",
			  reader_describe(keepable_reader(n), who));
}

static void add_replication(struct node_facts *f, const struct view_context *c,
			    const struct node *n)
{
	const struct info_facts *i = &n->info;
	char a[UNITS_BYTES], b[UNITS_BYTES], d[UNITS_BYTES];

	own_section(f, c, n, "Replication");
	if (n->role_ms != 0)
		facts_add(f, "role", facts_own_role(f), "%s, observed for %s", role_name(i->role),
			  facts_calm_age(c, n->role_ms, a));
	else
		facts_add(f, "role", facts_own_role(f), "%s",
			  i->role == ROLE_UNKNOWN ? "?" : role_name(i->role));
	if (i->role == ROLE_REPLICA)
		add_replica_facts(f, c, n);
	else if (i->role == ROLE_MASTER)
		add_master_facts(f, n);
	add_stream_reader(f, n);
	facts_add(f, "offset", facts_own_role(f), "%s", units_exact(i->master_repl_offset, a));
	facts_add_id(f, "replid", i->replid);
	facts_add(f, "syncs", facts_own_role(f), "%s full, %s partial, %s refused",
		  units_exact(i->sync_full, a), units_exact(i->sync_partial_ok, b),
		  units_exact(i->sync_partial_err, d));
}

static void add_memory(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	const struct info_facts *i = &n->info;
	char a[UNITS_BYTES], b[UNITS_BYTES];

	own_section(f, c, n, "Memory");
	facts_add_ranked(f, RANK_USED, "used", facts_own_role(f), "%s", facts_bytes(facts_rounded(f, i->used_memory_bytes), a));
	if (i->maxmemory_bytes > 0 && i->used_memory_bytes >= 0)
		facts_add_ranked(f, RANK_MAXMEMORY, "maxmemory", facts_own_role(f), "%s, %.0f %% used",
			  facts_bytes(i->maxmemory_bytes, b), totals_memory_percent(n));
	else
		facts_add_ranked(f, RANK_MAXMEMORY, "maxmemory", facts_own_role(f), "%s",
			  i->maxmemory_bytes == 0 ? "none" : "?");
	/* The server reports the difference between its resident and its used memory. */
	if (i->used_memory_bytes >= 0 && i->fragmentation_bytes != FACT_UNKNOWN && i->fragmentation >= 0)
		facts_add_ranked(f, RANK_RSS, "RSS", facts_own_role(f), "%s, fragmentation %.1f",
			  facts_bytes(facts_rounded(f, fact_add(i->used_memory_bytes, i->fragmentation_bytes)), a),
			  i->fragmentation);
	facts_add(f, "evicted", facts_own_role(f), "%s key%s", units_exact(i->evicted_keys, a), i->evicted_keys == 1 ? "" : "s");
}

static const char *count_text(const struct node_facts *f, int64_t value, char out[UNITS_BYTES])
{
	return f->brief && value >= 0 ? units_count(units_calm(value), out) : units_exact(value, out);
}

/* Only newer servers report these. */
static void add_stall_counters(struct node_facts *f, const struct info_facts *i)
{
	char a[UNITS_BYTES];

	if (i->pause_left_ms > 0 && i->pause_left_ms < INT32_MAX)
		facts_add(f, "paused", STYLE_WARNING, "%s left", units_age(i->pause_left_ms, a));
	if (f->brief)
		return;
	if (i->slow_commands > 0 && i->slowest_command_ms > 0)
		facts_add(f, "slow", facts_own_role(f), "%s commands, at most %.0f ms", units_exact(i->slow_commands, a),
			  i->slowest_command_ms);
	if (i->loop_cycle_us >= 1000)
		facts_add(f, "event loop", facts_own_role(f), "%s ms per cycle", units_exact(i->loop_cycle_us / 1000, a));
	if (i->active_s > 0 && i->uptime_s > 0)
		facts_add(f, "main thread", facts_own_role(f), "%.0f %% busy since its start",
			  units_percent(i->active_s, (double)i->uptime_s));
	if (i->tilts > 0)
		facts_add(f, "TILT count", facts_own_role(f), "%s", units_exact(i->tilts, a));
}

static void add_load(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	const struct info_facts *i = &n->info;
	char a[UNITS_BYTES], b[UNITS_BYTES];

	own_section(f, c, n, "Clients");
	facts_add_ranked(f, RANK_CONNECTED, "connected", facts_own_role(f), "%s of %s",
		  count_text(f, i->connected_clients, a), units_exact(i->maxclients, b));
	if (!n->is_sentinel)
		facts_add(f, "blocked", facts_own_role(f), "%s",
			  units_exact(i->blocked_clients, a));
	facts_add(f, "rejected", i->rejected_connections > 0 ? STYLE_WARNING : facts_own_role(f),
		  "%s", units_exact(i->rejected_connections, a));
	facts_add_ranked(f, RANK_COMMANDS, "commands", facts_own_role(f), "%s/s", count_text(f, i->ops_per_sec, a));
	add_stall_counters(f, i);
}

static void add_keys(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	const struct info_facts *i = &n->info;
	char a[UNITS_BYTES], b[UNITS_BYTES];

	own_section(f, c, n, "Keys");
	facts_add(f, "keys", facts_own_role(f), "%s", units_exact(i->keys, a));
	if (n->hit_rate >= 0)
		facts_add(f, "hit rate", facts_own_role(f), "%.0f %%",
			  units_percent(n->hit_rate, 1));
	else
		facts_add(f, "hit rate", facts_own_role(f), "? (no reads seen)");
	facts_add(f, "in total", facts_own_role(f), "%s hits, %s misses",
		  i->keyspace_hits >= 0 ? units_count(i->keyspace_hits, a) : "?",
		  i->keyspace_misses >= 0 ? units_count(i->keyspace_misses, b) : "?");
}

static enum style_role status_style(const struct node_facts *f, const char *status)
{
	return status[0] && strcmp(status, "ok") != 0 ? STYLE_WARNING : facts_own_role(f);
}

static void add_persistence(struct node_facts *f, const struct view_context *c,
			    const struct node *n)
{
	const struct info_facts *i = &n->info;

	own_section(f, c, n, "Persistence");
	int percent = node_phase_progress(c->model, n).percent;

	if (i->loading == 1 && percent >= 0)
		facts_add(f, "loading", STYLE_WARNING, "%d %%", percent);
	else if (i->loading == 1)
		facts_add(f, "loading", STYLE_WARNING, "progress not known");
	facts_add_ranked(f, RANK_LAST_RDB, "last RDB", status_style(f, i->rdb_last_bgsave_status), "%s",
		  i->rdb_last_bgsave_status[0] ? i->rdb_last_bgsave_status : "?");
	facts_add(f, "last AOF", status_style(f, i->aof_last_write_status), "write %s",
		  i->aof_last_write_status[0] ? i->aof_last_write_status : "?");
}

/* What a Sentinel says of the masters that it watches. */
static void add_watched(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	const struct deployment *d = model_deployment(c->model, n->deployment_id);
	char flags[FACTS_FLAGS_BYTES], a[UNITS_BYTES], b[UNITS_BYTES], at[ENDPOINT_TEXT_BYTES];
	size_t watched = 0;

	facts_section(f, "Its masters");
	if (n->info_at_ms != 0 && n->info.sentinel_tilt == 1)
		facts_add(f, "TILT", STYLE_CRITICAL, "it cannot act");
	for (size_t i = 0; d && i < d->group_count; i++) {
		const struct group *g = d->groups[i];
		const struct sentinel_view *v = g->views;
		const struct sentinel_view *end = g->views + g->view_count;

		while (v < end && v->sentinel_id != n->id)
			v++;
		if (g->view_count == 0 || v == end || watched++ >= FACTS_LISTED_MAX)
			continue;
		facts_add_ranked(f, RANK_MASTER, "master", facts_sentinel_flags_style(v->facts.flags),
			  "%s at %s: %s", g->name, endpoint_format(&v->facts.addr, at),
			  facts_sentinel_flags(v->facts.flags, flags));
		facts_add(f, "", STYLE_TEXT, "epoch %s, quorum %s%s",
			  units_exact(v->facts.config_epoch, a), units_exact(v->facts.quorum, b),
			  facts_ago(c, v->at_ms, flags));
		facts_add(f, "", STYLE_TEXT, "knows %s replicas, %s other Sentinels",
			  units_exact(v->facts.num_slaves, a),
			  units_exact(v->facts.num_other_sentinels, b));
	}
	if (watched == 0)
		facts_add(f, "", STYLE_TEXT, "?");
	if (watched > FACTS_LISTED_MAX)
		facts_add(f, "", STYLE_TEXT, "+%zu more", watched - FACTS_LISTED_MAX);
}

static void add_sections(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	if (n->is_sentinel)
		add_watched(f, c, n);
	if (n->info_at_ms == 0) {
		facts_section(f, "Reported by itself");
		facts_add(f, "INFO", STYLE_UNKNOWN_STATE, "? (no answer yet)");
		return;
	}
	if (!n->is_sentinel) {
		add_replication(f, c, n);
		add_memory(f, c, n);
	}
	add_load(f, c, n);
	if (n->is_sentinel)
		return;
	add_keys(f, c, n);
	add_persistence(f, c, n);
}

/* Without the section titles, which give the age, each line has to say that it is old. */
static void mark_stale(const struct node_facts *f, struct node_fact *item)
{
	char text[sizeof(item->text)];

	item->role = STYLE_STALE;
	if (!f->brief || !item->label || !item->label[0] || item->text[0] == '?')
		return;
	text_format(text, sizeof(text), "was %s", item->text);
	text_format(item->text, sizeof(item->text), "%s", text);
}

void facts_add_own(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	size_t first = f->count;

	add_sections(f, c, n);
	for (size_t i = first; f->own_stale && i < f->count; i++)
		mark_stale(f, &f->items[i]);
}
