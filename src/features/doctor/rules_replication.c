/* Rules on replication: replica lag, and the cost of a broken link. */
#include "features/doctor/rules.h"

#include <inttypes.h>
#include <math.h>

#include "base/text.h"
#include "base/units.h"
#include "model/replication/full_resync.h"
#include "analysis/replication/lag.h"
#include "model/replication/rdb_version.h"
#include "analysis/state/server_state.h"

#define LAG_BYTES       (10 * 1000 * 1000)
#define LAG_S           10
#define LAG_RECORDS     100000
#define BACKLOG_LEAST_S 60

static bool lag_high(const struct doctor_ctx *e, const struct node *n, char *text)
{
	struct lag lag;
	char bytes[UNITS_BYTES];

	if (!doctor_is_data_node(n) || server_last_role(n) != ROLE_REPLICA)
		return false;
	if (lag_records_of(e->m, n) > LAG_RECORDS) {
		text_format(text, FINDING_TEXT_BYTES, "lags its master by %s records",
			    units_count(lag_records_of(e->m, n), bytes));
		return true;
	}
	lag_shown(e->m, n, e->now_ms, &lag);
	if (lag.bytes > LAG_BYTES || (lag.basis == LAG_MEASURED && lag.delay_ms / 1000 > LAG_S)) {
		text_format(text, FINDING_TEXT_BYTES, "lags its master by %s",
			    units_bytes(lag.bytes, bytes));
		return true;
	}
	if (!lag.link_up || lag.seconds <= LAG_S)
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "its master has heard nothing of it for %" PRId64 " s", lag.seconds);
	return true;
}

static bool cannot_load(const struct doctor_ctx *e, const struct node *n, char *text)
{
	const struct node *up = model_node(e->m, n->upstream_id);
	char own[SERVER_TEXT_BYTES], other[SERVER_TEXT_BYTES];

	if (!doctor_is_data_node(n) || server_last_role(n) != ROLE_REPLICA || !up ||
	    rdb_can_load(n, up))
		return false;
	text_format(text, FINDING_TEXT_BYTES, "%s cannot load the data of %s: %s",
		    server_version_text(n, own), server_version_text(up, other),
		    server_was_linked(n) ? "its next full resync will fail"
					 : "every full resync fails");
	return true;
}

static bool resync_loops(const struct doctor_ctx *e, const struct node *n, char *text)
{
	int64_t failures = n->is_sentinel ? 0 : full_resync_failures(n);

	if (failures <= 0 || cannot_load(e, n, text))
		return false;
	if (full_resync_repeats(n))
		text_format(text, FINDING_TEXT_BYTES, "it needed %" PRId64 " full resyncs in a row",
			    n->sync.tries);
	else if (failures == 1)
		text_format(text, FINDING_TEXT_BYTES, "its last full resync has failed");
	else
		text_format(text, FINDING_TEXT_BYTES,
			    "%" PRId64 " full resyncs in a row have failed", failures);
	return true;
}

static bool backlog_short(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct node *master = doctor_master_of(e, g);
	char size[UNITS_BYTES];
	double lasts_s;

	if (!master || !doctor_master_has_replicas(g, master) || master->repl_rate_bytes_s <= 0 ||
	    master->info.backlog_size_bytes <= 0)
		return false;
	lasts_s = (double)master->info.backlog_size_bytes / master->repl_rate_bytes_s;
	text_format(text, FINDING_TEXT_BYTES, "its backlog of %s holds only %.0f s of writes",
		    units_bytes(master->info.backlog_size_bytes, size), lasts_s);
	return lasts_s < BACKLOG_LEAST_S;
}

static bool min_replicas_unset(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct node *master = doctor_master_of(e, g);

	text_format(text, FINDING_TEXT_BYTES, "it would accept writes even without any replica");
	/*
	 * INFO has good_replicas only if min-replicas-to-write is set. The setting is not advised
	 * on one host, which cannot be partitioned, or with one replica, which would refuse writes
	 * after its promotion.
	 */
	return master && !e->one_host && g->member_count > 2 &&
	       master->info.good_replicas == FACT_UNKNOWN;
}

static bool is_writable(const struct doctor_ctx *e, const struct node *n, char *text)
{
	(void)e;
	if (!doctor_is_data_node(n) || server_last_role(n) != ROLE_REPLICA ||
	    n->info.read_only != 0)
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "this replica accepts writes: replica-read-only is no");
	return true;
}

/* INFO has good_replicas only if min-replicas-to-write is set. */
static bool min_replicas_too_high(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct node *master = doctor_master_of(e, g);
	int64_t replicas = (int64_t)g->member_count - 1, wanted;
	bool is_known;

	if (!master || master->info.good_replicas == FACT_UNKNOWN)
		return false;
	wanted = server_config_of(master, CONFIG_MIN_REPLICAS, &is_known);
	if (!is_known) {
		text_format(
		    text, FINDING_TEXT_BYTES,
		    "min-replicas-to-write is set, and it has no replica: it refuses writes");
		return replicas == 0;
	}
	text_format(text, FINDING_TEXT_BYTES,
		    "min-replicas-to-write %" PRId64 " with %" PRId64
		    " replicas: it refuses writes%s",
		    wanted, replicas, wanted > replicas ? "" : " when one of them is down");
	return wanted > replicas || (wanted == replicas && replicas > 1);
}

/*
 * Returns how long a full resync may take before the replica's output buffer overflows; 0: no limit
 * (networking.c:checkClientOutputBufferLimits).
 */
static double buffer_lasts_s(const struct node *master)
{
	double rate = master->repl_rate_bytes_s;
	int64_t hard = server_config_of(master, CONFIG_BUFFER_HARD, NULL),
		soft = server_config_of(master, CONFIG_BUFFER_SOFT, NULL),
		wait_s = server_config_of(master, CONFIG_BUFFER_SOFT_S, NULL);
	double hard_s, soft_s = (double)soft / rate + (double)wait_s;

	hard = server_replica_hard_limit(master, hard, master->info.backlog_size_bytes);
	hard_s = (double)hard / rate;
	if (hard > 0 && soft > 0)
		return hard_s < soft_s ? hard_s : soft_s;
	return hard > 0 ? hard_s : soft > 0 ? soft_s : 0;
}

static bool has_second_channel(const struct node *n)
{
	return node_version_from(n, 8, 0) &&
	       server_config_of(n, n->info.valkey ? CONFIG_DUAL_CHANNEL : CONFIG_RDB_CHANNEL,
				NULL) == 1;
}

/*
 * Returns how many bytes of writes the replica itself buffers during a full resync, over the second
 * channel of 8.0 and later. The master's buffer fills only after that. INFINITY: no limit.
 */
static double replica_buffer_bytes(const struct node *master, const struct node *n)
{
	int64_t limit = server_config_of(n, CONFIG_SYNC_BUFFER, NULL);

	if (!has_second_channel(master) || !has_second_channel(n) ||
	    master->info.valkey != n->info.valkey ||
	    server_config_of(master, CONFIG_DISKLESS, NULL) != 1)
		return 0;
	if (limit <= 0)
		limit = server_config_of(n, CONFIG_BUFFER_HARD, NULL);
	return limit > 0 ? (double)limit : INFINITY;
}

static double min_buffer_bytes(const struct doctor_ctx *e, const struct group *g,
			       const struct node *master)
{
	double least = INFINITY;

	FOR_EACH_MEMBER(n, e->m, g)
		if (n != master && n->info_at_ms != 0 && replica_buffer_bytes(master, n) < least)
			least = replica_buffer_bytes(master, n);
	return has_second_channel(master) ? least : 0;
}

static bool buffer_short(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct node *master = doctor_master_of(e, g);
	bool is_known;
	double lasts_s;

	if (!master || !doctor_master_has_replicas(g, master) || master->repl_rate_bytes_s <= 0)
		return false;
	server_config_of(master, CONFIG_BUFFER_HARD, &is_known);
	lasts_s = buffer_lasts_s(master);
	if (lasts_s > 0)
		lasts_s += min_buffer_bytes(e, g, master) / master->repl_rate_bytes_s;
	text_format(text, FINDING_TEXT_BYTES,
		    "a replica that copies its data for more than %.0f s is cut off", lasts_s);
	return is_known && lasts_s > 0 && lasts_s < BACKLOG_LEAST_S;
}

static const struct doctor_rule rules[] = {
    {.id = "versions-clash",
     .severity = FINDING_CRITICAL,
     .what = "a replica runs a version that cannot load the data of its master",
     .why = "Each full resync fails, can empty the replica, and is retried for ever. No setting "
	    "helps.",
     .advice = "run the same software (Redis or Valkey) on the replica as on the master, in the "
	       "same or a later version. Valkey cannot "
	       "replicate from Redis 7.4 or later, so migrate by copying the keys with a client",
     .source = "rdb.c:rdbLoadRio",
     .of_node = cannot_load},
    {.id = "resync-loop",
     .severity = FINDING_CRITICAL,
     .topic = FINDING_PRESENT,
     .what = "a replica copies the whole data set again and again",
     .why = "The replica is no help while it copies, and each try costs its master memory and "
	    "network.",
     .advice =
	 "read the logs of both servers. If the master's log names output buffer limits, run "
	 "CONFIG SET client-output-buffer-limit \"replica <bytes> 0 0\" on the master. Set <bytes> "
	 "below the host's free memory, and keep that limit until the replica is in sync",
     .source = "replication.c:syncCommand",
     .of_node = resync_loops},
    {.id = "lag-high",
     .severity = FINDING_WARNING,
     .topic = FINDING_PRESENT,
     .what = "a replica lags by more than 9.5 MB or 10 s",
     .why = "If this replica is promoted now, the writes that it lacks are lost.",
     .advice = "look for slow commands (SLOWLOG GET 10), a saturated network or a busy disk on the "
	       "replica's host",
     .source = "replication.c:replicationCron",
     .of_node = lag_high},
    {.id = "backlog-short",
     .severity = FINDING_WARNING,
     .what = "the replication backlog holds less than a minute of writes",
     .why = "A replica that loses its link for longer than the backlog lasts has to copy the whole "
	    "data set.",
     .advice = "CONFIG SET repl-backlog-size <bytes>, enough for the writes during the longest "
	       "expected interruption. Before 7.0 this empties the backlog, so do it only while "
	       "all replicas are connected",
     .source = "replication.c:masterTryPartialResynchronization",
     .of_group = backlog_short},
    {.id = "buffer-short",
     .severity = FINDING_WARNING,
     .what = "the output buffer for replicas holds less than a minute of writes",
     .why = "During a full resync, new writes wait in this buffer. If the buffer overflows, the "
	    "resync starts again. From Redis 8.0 and Valkey 8.0, the replica can buffer writes "
	    "too, and the doctor counts both buffers.",
     .advice = "CONFIG SET client-output-buffer-limit \"replica <bytes> 0 0\", enough for the "
	       "writes during the longest full resync",
     .source = "networking.c:checkClientOutputBufferLimits",
     .of_group = buffer_short},
    {.id = "replica-writable",
     .severity = FINDING_WARNING,
     .what = "a replica accepts writes",
     .why = "No other server gets these writes, and the next full resync erases them.",
     .advice = "CONFIG SET replica-read-only yes",
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/",
     .of_node = is_writable},
    {.id = "min-replicas-many",
     .severity = FINDING_WARNING,
     .what = "min-replicas-to-write requires every replica to be up",
     .why = "When one replica restarts, the master refuses writes.",
     .advice = "add a replica",
     .builds_up = true,
     .source = "replication.c:checkGoodReplicasStatus",
     .of_group = min_replicas_too_high},
    {.id = "min-replicas-unset",
     .severity = FINDING_INFO,
     .what = "min-replicas-to-write is not set",
     .why = "A master that is cut off keeps accepting writes, which are lost when a replica is "
	    "promoted. With min-replicas-to-write, a cut-off master refuses writes after "
	    "min-replicas-max-lag seconds.",
     .advice = "CONFIG SET min-replicas-to-write 1, if losing writes is worse than refusing them",
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/",
     .of_group = min_replicas_unset},
};

const struct rule_file replication_rules = {
    .subject = "Replication", .rules = rules, .count = sizeof(rules) / sizeof(rules[0])};
