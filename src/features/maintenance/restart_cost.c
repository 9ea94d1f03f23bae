#include "features/maintenance/restart_cost.h"

#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/node_settings.h"
#include "model/server_timing.h"
#include "analysis/state/server_state.h"

/* Assumed sync and load speed, typical of small keys on a fast network. Servers do not report
 * it. */
#define BYTES_PER_MS 100000
#define START_MS     1000
/* A backlog that lasts longer than this counts as unlimited. */
#define BACKLOG_DURATION_MAX_MS 3600000
#define SYNC_DELAY_MAX_S        86400

/* After CONFIG SET appendonly yes there is no file until the first rewrite has succeeded. */
static bool aof_is_incomplete(const struct info_facts *f)
{
	bool rewrite_due =
	    f->aof_rewrite_in_progress == 1 || status_failed(f->aof_last_bgrewrite_status);

	return status_failed(f->aof_last_write_status) || (rewrite_due && f->aof_size_bytes == 0);
}

/* server.c:prepareForShutdown saves where there are save points, unless shutdown-on-sigterm says otherwise. */
static enum restart_persistence persistence_of(const struct node *n)
{
	char texts[2][SETTING_VALUE_BYTES];
	const char *points = settings_are_read(n) ? settings_value(n, "save", texts[0]) : NULL;
	const char *at_signal = settings_value(n, "shutdown-on-sigterm", texts[1]);
	bool reported;
	bool saves = server_config_of(n, CONFIG_SAVES, &reported) != 0;

	if (n->copy.preloads)
		return STORE_PRELOADS;
	if (n->info.aof_enabled == 1)
		return aof_is_incomplete(&n->info) ? STORE_AOF_FAILS : STORE_AOF;
	if (status_failed(n->info.rdb_last_bgsave_status))
		return STORE_RDB_FAILS;
	if (at_signal && strstr(at_signal, "save"))
		return strstr(at_signal, "nosave") ? STORE_NOTHING : STORE_RDB;
	if (points)
		return points[0] ? STORE_RDB : STORE_NOTHING;
	if (!reported)
		return STORE_UNKNOWN;
	return saves ? STORE_RDB : STORE_NOTHING;
}

static int64_t sync_delay_ms(const struct node *master)
{
	char texts[2][SETTING_VALUE_BYTES];
	const char *diskless = settings_value(master, "repl-diskless-sync", texts[0]);
	const char *delay = settings_value(master, "repl-diskless-sync-delay", texts[1]);
	int64_t seconds = REPL_SYNC_DELAY_S;

	if (diskless ? strcmp(diskless, "yes") != 0 : !node_version_from(master, 7, 0))
		return 0;
	if (delay)
		number_parse(delay, strlen(delay), 0, SYNC_DELAY_MAX_S, &seconds);
	return seconds * 1000;
}

static void estimate_full_resync(const struct node *master, struct restart_cost *c)
{
	const struct info_facts *f = &master->info;

	if (master->info_at_ms == 0 || f->used_memory_bytes < 0)
		return;
	c->bytes = f->used_memory_bytes;
	c->load_ms = START_MS + c->bytes / BYTES_PER_MS;
	c->ms = c->load_ms + sync_delay_ms(master);
	if (f->fork_us > 0)
		c->fork_ms = f->fork_us / 1000;
}

static int64_t backlog_lasts_ms(const struct node *master)
{
	double ms;

	if (master->repl_rate_bytes_s <= 0 || master->info.backlog_size_bytes < 0)
		return FACT_UNKNOWN;
	ms = (double)master->info.backlog_size_bytes * 1000 / master->repl_rate_bytes_s;
	return ms < BACKLOG_DURATION_MAX_MS ? units_calm((int64_t)ms) : FACT_UNKNOWN;
}

/* A partial resync needs the replication id and offset, which only an RDB file stores. A master
 * restores them only since 7.0. */
static enum resync resync_of(const struct node *n, const struct restart_cost *c)
{
	if (c->store == STORE_UNKNOWN || (c->as_master && c->replicas == 0))
		return RESYNC_UNKNOWN;
	if (c->store != STORE_RDB)
		return RESYNC_FULL;
	if (c->as_master)
		return node_version_from(n, 7, 0) ? RESYNC_PARTIAL : RESYNC_FULL;
	return c->within_ms != FACT_UNKNOWN && c->within_ms < c->load_ms ? RESYNC_FULL
									 : RESYNC_PARTIAL;
}

static void count_others(const struct model *m, const struct group *g, const struct node *n,
			 struct restart_cost *c)
{
	FOR_EACH_MEMBER(other, m, g) {
		if (other == n || !node_answers(other))
			continue;
		c->replicas += c->as_master && server_last_role(other) == ROLE_REPLICA;
		if (server_was_linked(other) || node_is_master_of(m, other, g))
			c->only_copy = false;
	}
}

void restart_cost_of(const struct model *m, const struct node *n, bool after_switchover,
		     struct restart_cost *out)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	*out = (struct restart_cost){0};
	out->bytes = out->ms = out->fork_ms = out->within_ms = out->load_ms = FACT_UNKNOWN;
	out->keys = out->functions = FACT_UNKNOWN;
	if (n->is_sentinel || n->info_at_ms == 0)
		return;
	out->store = persistence_of(n);
	out->as_master =
	    !after_switchover && (master ? master == n : server_last_role(n) == ROLE_MASTER);
	out->only_copy = true;
	out->keys = n->info.keys;
	out->functions = n->info.functions;
	count_others(m, g, n, out);
	estimate_full_resync(master ? master : n, out);
	if (master && !out->as_master)
		out->within_ms = backlog_lasts_ms(master);
	out->resync = resync_of(n, out);
}

enum health restart_loss(const struct restart_cost *c)
{
	if (!(c->as_master || c->only_copy) || (c->keys <= 0 && c->functions <= 0))
		return HEALTH_OK;
	if (c->store == STORE_UNKNOWN)
		return HEALTH_WARNING;
	return c->store == STORE_AOF || c->store == STORE_RDB ? HEALTH_OK : HEALTH_CRITICAL;
}

/* --- text ------------------------------------------------------------------------------------- */

#define FORMAT_OUT(...) text_format(out, RESTART_TEXT_BYTES, __VA_ARGS__)
/* A shorter fork stall is not worth reporting. */
#define FORK_NOTICEABLE_MS 100

static const char *full_resync_reason(const struct restart_cost *c)
{
	if (c->store == STORE_AOF || c->store == STORE_AOF_FAILS)
		return "it has an append-only file";
	if (c->store == STORE_RDB_FAILS)
		return "its last save failed";
	if (c->store == STORE_PRELOADS)
		return "it loads the backup in preload-file";
	if (c->store == STORE_NOTHING)
		return "it has no persistence";
	return c->as_master ? "it is older than 7.0" : "the backlog is too small for its restart";
}

static void format_full_resync(const struct restart_cost *c, const char *size, char *out)
{
	char stall[UNITS_BYTES], fork[80] = "";

	if (c->fork_ms >= FORK_NOTICEABLE_MS)
		text_format(fork, sizeof(fork), "; the fork stalls the master for %s",
			    units_duration(c->fork_ms, stall));
	FORMAT_OUT("%sa full resync of %s%s: %s%s",
		   c->store == STORE_AOF || c->as_master ? "" : "likely ", size,
		   c->as_master ? ", for each replica" : "", full_resync_reason(c), fork);
}

const char *restart_cost_text(const struct restart_cost *c, char out[static RESTART_TEXT_BYTES])
{
	char bytes[UNITS_BYTES], time[UNITS_BYTES], size[2 * UNITS_BYTES + 12];

	text_format(size, sizeof(size), "%s, about %s", units_bytes(c->bytes, bytes),
		    units_age(c->ms, time));
	if (c->bytes == FACT_UNKNOWN || (c->as_master && c->replicas == 0))
		out[0] = '\0';
	else if (c->resync == RESYNC_FULL)
		format_full_resync(c, size, out);
	else if (c->resync == RESYNC_UNKNOWN)
		FORMAT_OUT("at worst a full resync of %s", size);
	else if (c->as_master)
		FORMAT_OUT(
		    "a partial resync of its replicas, if it has the time to save when it stops");
	else if (c->within_ms == FACT_UNKNOWN)
		FORMAT_OUT("a partial resync, as long as little is written");
	else
		FORMAT_OUT("a partial resync if it is back within %s, else a full one of %s",
			   units_age(c->within_ms, time), bytes);
	return out;
}

const char *restart_loss_text(const struct restart_cost *c, char out[static RESTART_TEXT_BYTES])
{
	char count[UNITS_BYTES], functions[UNITS_BYTES + 16] = "";

	if (c->functions > 0)
		text_format(functions, sizeof(functions), " and %s function%s",
			    units_count(c->functions, count), c->functions == 1 ? "" : "s");
	units_count(c->keys, count);
	if (restart_loss(c) == HEALTH_OK)
		out[0] = '\0';
	else if (c->store == STORE_RDB_FAILS)
		FORMAT_OUT(
		    "its last save failed, so a restart can lose its %s key%s%s: repair its disk, "
		    "and "
		    "run BGSAVE first",
		    count, c->keys == 1 ? "" : "s", functions);
	else if (c->store == STORE_AOF_FAILS)
		FORMAT_OUT(
		    "its append-only file is incomplete, so a restart can lose its %s key%s%s: "
		    "check "
		    "its disk, and let BGREWRITEAOF finish first",
		    count, c->keys == 1 ? "" : "s", functions);
	else if (c->store == STORE_PRELOADS)
		FORMAT_OUT(
		    "a start with preload-file replaces its %s key%s%s by that backup: remove that "
		    "setting from its configuration, and stop it with SHUTDOWN SAVE",
		    count, c->keys == 1 ? "" : "s", functions);
	else if (c->store == STORE_UNKNOWN)
		FORMAT_OUT("it may save nothing, and lose %s key%s%s: stop it with SHUTDOWN SAVE",
			   count, c->keys == 1 ? "" : "s", functions);
	else
		FORMAT_OUT(
		    "it saves nothing of its %s key%s%s, and comes back empty or with an old "
		    "file%s: "
		    "stop it with SHUTDOWN SAVE",
		    count, c->keys == 1 ? "" : "s", functions,
		    c->replicas > 0 ? ", which its replicas copy" : "");
	return out;
}
