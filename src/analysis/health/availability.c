#include "analysis/health/availability.h"

#include <string.h>

#include "analysis/health/liveness.h"
#include "analysis/reach/own_link.h"
#include "base/text.h"
#include "base/units.h"
#include "model/clients/client_errors.h"
#include "model/clients/clients.h"
#include "model/cluster/slots.h"
#include "analysis/health/down_since.h"
#include "model/certificate.h"
#include "analysis/sentinel/faults.h"
#include "analysis/state/server_state.h"
#include "analysis/reach/access.h"
#include "model/change.h"
#include "model/known_server.h"

/* A manual failover pauses writes briefly, so a shorter pause is not an outage. */
#define PAUSE_BLIP_MS             800
#define SHUTDOWN_PAUSE_MS         2500 /* SHUTDOWN waits for the next acknowledgement of each replica */
#define CLUSTER_FAILOVER_PAUSE_MS 10000
/* An error stays current this long, because some polls miss a client that retries once a second. */
#define ERRORS_HOLD_MS 1500

const char *denial_error(enum denial why)
{
	static const char *const errors[] = {
#define X(id, error) error,
	    DENIALS(X)
#undef X
	};
	return errors[why];
}

static void refuse(struct availability *s, enum denial why)
{
	s->state = AVAILABILITY_REFUSED;
	s->why = why;
}

/* For advice that depends on more than `why`. The fixed advice is in problem_kinds.h. */
static void refuse_with_advice(struct availability *s, enum denial why, const char *cure)
{
	refuse(s, why);
	text_format(s->advice, sizeof(s->advice), "%s", cure);
}

#define REASON(s, ...) text_format((s)->reason, sizeof((s)->reason), __VA_ARGS__)

static bool refuse_for(struct availability *s, enum denial why, const char *reason)
{
	refuse(s, why);
	REASON(s, "%s", reason);
	return true;
}

/* --- checks: each returns true and fills in s if its condition applies ------------------------ */

static bool is_recent(const struct node *n, int64_t at_ms)
{
	return at_ms != 0 && n->info_at_ms - at_ms <= ERRORS_HOLD_MS;
}

/* INFO gets the error BUSY while a script blocks the server. */
static bool blocked(const struct node *n, struct availability *s)
{
	if (!node_refusal(n, ASK_INFO) || node_refusal(n, ASK_INFO)->error != ERROR_BUSY)
		return false;
	refuse(s, DENIED_BUSY);
	char script[80];
	script_text(n, script, sizeof(script));
	REASON(s, "%s blocks it", script);
	return true;
}

/* Computed as in the server's evict.c:getMaxmemoryState. */
int64_t maxmemory_counted_bytes(const struct info_facts *f)
{
	return fact_add(f->used_memory_bytes,
			f->not_evicted_bytes != FACT_UNKNOWN ? -f->not_evicted_bytes : 0);
}

static bool evicts_volatile_only(const struct info_facts *f)
{
	return strncmp(f->maxmemory_policy, "volatile-", 9) == 0;
}

/* Follows the server's evict.c:performEvictions. */
bool maxmemory_evicts_nothing(const struct info_facts *f)
{
	return strcmp(f->maxmemory_policy, "noeviction") == 0 ||
	       (evicts_volatile_only(f) && f->volatile_keys == 0);
}

bool maxmemory_evicts_any_key(const struct info_facts *f)
{
	return strncmp(f->maxmemory_policy, "allkeys-", 8) == 0;
}

static bool out_of_memory(const struct node *n, struct availability *s)
{
	const struct info_facts *f = &n->info;
	int64_t used = maxmemory_counted_bytes(f), limit = f->maxmemory_bytes;
	char bytes[UNITS_BYTES];
	if (limit <= 0 || used == FACT_UNKNOWN)
		return false;
	/* Near maxmemory, usage fluctuates around the limit, so recent OOM errors decide. */
	bool refuses = is_recent(n, n->denials.oom_ms) && used >= limit - limit / 20;
	if (!refuses && !(used > limit && (maxmemory_evicts_nothing(f) || f->keys == 0)))
		return false;
	refuse(s, DENIED_MEMORY);
	REASON(s, "out of memory (maxmemory %s, %s%s)", units_bytes(limit, bytes),
	       f->maxmemory_policy, evicts_volatile_only(f) ? ", no key expires" : "");
	return true;
}

int maxmemory_warning_percent(const struct node *n)
{
	const struct info_facts *f = &n->info;
	int64_t used = maxmemory_counted_bytes(f);
	if (f->maxmemory_bytes <= 0 || used == FACT_UNKNOWN || !maxmemory_evicts_nothing(f) ||
	    used < f->maxmemory_bytes / 10 * 9)
		return 0;
	return (int)((double)used * 100. / (double)f->maxmemory_bytes);
}

static bool append_only_fails(const struct info_facts *f)
{
	return f->aof_enabled == 1 && status_failed(f->aof_last_write_status);
}

/*
 * Two settings decide whether a failed save blocks writes
 * (server.c:writeCommandsDeniedByDiskError). PING fails under the same conditions, so its reply
 * shows the result.
 */
static bool cannot_save(const struct node *n, struct availability *s)
{
	const struct info_facts *f = &n->info;
	const struct node_denials *d = &n->denials;
	bool aof_works = !append_only_fails(f), pinged = d->ping_ms != 0 && d->ping != ERROR_NOPERM;
	if (aof_works && !status_failed(f->rdb_last_bgsave_status))
		return false;
	if (pinged ? d->ping != ERROR_MISCONF : aof_works && !is_recent(n, d->misconf_ms)) {
		if (!pinged)
			s->state = AVAILABILITY_UNKNOWN;
		return false;
	}
	/* The server retries AOF writes by itself, but the next RDB save can be an hour away. */
	refuse_with_advice(s, DENIED_DISK,
			   aof_works ? "BGSAVE once it can write to its disk again"
				     : "let it write to its disk again");
	REASON(s,
	       aof_works ? "its last save to disk failed" : "it cannot write its append-only file");
	return true;
}

/*
 * INFO lacks min-replicas-to-write, so it may be unknown (replication.c:checkGoodReplicasStatus).
 */
static bool too_few_replicas(const struct node *n, struct availability *s)
{
	bool is_known;
	int64_t good = n->info.good_replicas;
	int64_t wanted = server_config_of(n, CONFIG_MIN_REPLICAS, &is_known);
	if (good == FACT_UNKNOWN)
		return false;
	if (good > 0 && !is_known && !is_recent(n, n->denials.noreplicas_ms)) {
		s->state = AVAILABILITY_UNKNOWN;
		REASON(s, "%lld replicas in sync; unknown whether min-replicas-to-write needs more",
		       (long long)good);
		return false;
	}
	if (good > 0 && is_known && good >= wanted)
		return false;
	refuse(s, DENIED_REPLICAS);
	if (!is_known)
		REASON(s, "too few replicas: %lld in sync, min-replicas-to-write needs more",
		       (long long)good);
	else
		REASON(s, "too few replicas: %lld in sync, min-replicas-to-write is %lld",
		       (long long)good, (long long)wanted);
	return true;
}

/*
 * True if the pause may come from CLUSTER FAILOVER; Redis does not report the reason. Such a pause
 * times out (cluster_legacy.c: CLUSTER_MF_TIMEOUT, CLUSTER_MF_PAUSE_MULT). CLIENT UNPAUSE does not
 * end it since 7.0, and loses writes in earlier versions.
 */
static bool may_be_cluster_failover(const struct node *n)
{
	return n->info.mode == MODE_CLUSTER && n->info.paused_reason[0] == '\0' &&
	       n->denials.paused_seen_ms - n->denials.paused_ms <= CLUSTER_FAILOVER_PAUSE_MS;
}

/* Advises on a pause that the cluster ends by itself. Only Valkey reports the remaining time. */
static void advise_timed_pause(const struct node *n, struct availability *s)
{
	int64_t age_ms = n->denials.paused_seen_ms - n->denials.paused_ms;
	int64_t left_ms = n->info.pause_left_ms;
	char time[UNITS_BYTES];

	refuse_with_advice(s, DENIED_PAUSE, "");
	if (age_ms > CLUSTER_FAILOVER_PAUSE_MS)
		return;
	if (left_ms <= 0)
		left_ms = CLUSTER_FAILOVER_PAUSE_MS - age_ms;
	s->ends_within_ms = left_ms > 0 ? left_ms : 1;
	text_format(s->advice, sizeof(s->advice), "wait up to %s for the pause to end",
		    units_age(fact_add(left_ms, 999), time));
}

/*
 * Describes why writes are paused and how to end the pause. Only Valkey reports a reason
 * (networking.c:getPausedReason); FAILOVER is recognized by its state in INFO.
 */
static void describe_pause(const struct node *n, bool has_sentinels, struct availability *s)
{
	const struct info_facts *f = &n->info;
	static const struct {
		const char *paused_reason, *text, *cure, *command;
	} others[] = {
	    {"failover_in_progress", "paused by a failover of the cluster", NULL, NULL},
	    {"slot_migration_in_progress", "paused by a slot migration", NULL, NULL},
	    {"shutdown_in_progress", "paused by SHUTDOWN, which waits for replicas",
	     "end the pause with SHUTDOWN ABORT", "SHUTDOWN"},
	};
	if (f->failover_state[0] != '\0' && strcmp(f->failover_state, "no-failover") != 0) {
		REASON(s, "paused by FAILOVER, which waits for a replica");
		/* Valkey's Sentinels send CLIENT PAUSE as well. */
		refuse_with_advice(s, DENIED_PAUSE,
				   has_sentinels
				       ? "end the pause with FAILOVER ABORT and CLIENT UNPAUSE"
				       : "end the pause with FAILOVER ABORT");
		s->command_to_abort = "FAILOVER";
		s->needs_unpause = has_sentinels;
		return;
	}
	if (may_be_cluster_failover(n)) {
		REASON(s, "paused by CLUSTER FAILOVER, or by CLIENT PAUSE");
		advise_timed_pause(n, s);
		return;
	}
	REASON(s, "paused by CLIENT PAUSE");
	refuse_with_advice(s, DENIED_PAUSE, "end the pause with CLIENT UNPAUSE");
	s->needs_unpause = true;
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		if (strcmp(f->paused_reason, others[i].paused_reason) == 0) {
			REASON(s, "%s", others[i].text);
			if (others[i].cure)
				refuse_with_advice(s, DENIED_PAUSE, others[i].cure);
			else
				advise_timed_pause(n, s);
			s->command_to_abort = others[i].command;
			s->needs_unpause = false;
		}
}

static bool pause_is_brief(const struct node *n)
{
	/* A pause that the master's first INFO already shows can have any age. */
	bool shuts_down = strcmp(n->info.paused_reason, "shutdown_in_progress") == 0 &&
			  n->denials.paused_ms != n->role_ms;

	return n->denials.paused_ms != 0 && n->denials.paused_seen_ms - n->denials.paused_ms <
						(shuts_down ? SHUTDOWN_PAUSE_MS : PAUSE_BLIP_MS);
}

static bool writes_paused(const struct node *n, bool has_sentinels, struct availability *s)
{
	/* Each atomic migration ends with a pause of some milliseconds. */
	if (n->denials.paused_ms == 0 ||
	    (pause_is_brief(n) && strcmp(n->info.paused_reason, "slot_migration_in_progress") == 0))
		return false;
	describe_pause(n, has_sentinels, s);
	if (pause_is_brief(n))
		s->state = AVAILABILITY_DEGRADED;
	return true;
}

/* Without CONFIG GET, only the refusals show that the rest of maxclients is reserved. */
static bool at_unread_reserve(const struct node *n, struct availability *s)
{
	return n->config[CONFIG_RESERVED] == FACT_UNKNOWN && n->info.priority_clients > 0 &&
	       is_recent(n, n->denials.turned_away_ms) && !clients_refused_by_protected_mode(n) &&
	       refuse_for(s, DENIED_FULL, "full: maxclients reached, less any maxclients-reserved");
}

/* At maxclients, only new connections are refused (networking.c:acceptCommonHandler). */
static bool at_maxclients(const struct node *n, struct availability *s)
{
	const struct info_facts *f = &n->info;
	int64_t limit = f->maxclients;
	if (!clients_near_maxclients(n, f))
		return at_unread_reserve(n, s);
	/* The count may dip below maxclients between refusals, so recent refusals count too. */
	bool refuses = is_recent(n, n->denials.turned_away_ms);
	if (!refuses && clients_counted_for_maxclients(n, f) < limit)
		return false;
	refuse(s, DENIED_FULL);
	if (!refuses)
		s->state = AVAILABILITY_DEGRADED;
	REASON(s, "full: all %lld connections of maxclients are taken%s", (long long)limit,
	       clients_unused_reserve(n, f) > 0 ? " or reserved" : "");
	return true;
}

/* Connections that exist are served; new ones fail in the handshake. */
static bool certificate_expired(const struct node *n, struct availability *s)
{
	return certificate_has_expired(n) &&
	       refuse_for(s, DENIED_CERTIFICATE, "no new clients: a certificate has expired");
}

/* True if the server rejected redoubt's own connection because of maxclients. */
static bool rejected_by_maxclients(const struct node *n, struct availability *s)
{
	return n->link.lost_ms != 0 && n->link.error == ERROR_MAXCLIENTS &&
	       refuse_for(s, DENIED_FULL, "full: maxclients reached");
}

bool node_rejects_our_password(const struct node *n)
{
	return node_rejects_login(n) &&
	       (n->link.error == ERROR_NOAUTH || n->link.error == ERROR_WRONGPASS);
}

/* --- a master ------------------------------------------------------------------------------------
 */

/*
 * True if the master and another server of g refuse connections, and none is left to confirm that.
 * A forwarded port proves nothing: it also refuses when only its tunnel has ended.
 */
static bool is_whole_group_stopped(const struct model *m, const struct group *g,
				   const struct node *master)
{
	size_t stopped = 0;

	if (!g || node_presence(master) != PRESENCE_REFUSED || master->link.last_reply_ms == 0)
		return false;
	if (own_link_is_forwarded(master))
		return false;
	for (size_t i = 0; i < g->member_count + g->view_count; i++) {
		uint32_t id = i < g->member_count ? g->member_ids[i]
						  : g->views[i - g->member_count].sentinel_id;
		const struct node *n = model_node(m, id);

		if (node_replies(n) || node_is_hidden(n))
			return false;
		stopped += node_presence(n) == PRESENCE_REFUSED;
	}
	return stopped > 1;
}

/* True if more than redoubt's own connection shows that the master n serves nobody. */
static bool is_down_for_clients(const struct model *m, const struct group *g, const struct node *n)
{
	if (n->said_down && !(n->is_hidden && peer_report_is_up(m, n)))
		return true;
	if (node_phase(m, n) == SERVER_SHUTTING_DOWN)
		return true;
	if (!node_is_unresponsive(n) || node_is_unproven_master(m, n))
		return false;

	enum peer_report_state peers = liveness_of(m, n).peers;

	if (peers == PEER_REPORT_NONE)
		return is_whole_group_stopped(m, g, n);
	return peers == PEER_REPORT_DOWN;
}

/* Checks a master to which redoubt has no working connection. */
static void check_disconnected(const struct model *m, const struct group *g, const struct node *n,
			       struct availability *s)
{
	if (node_hangs(n) && n->link.error == ERROR_PAUSED &&
	    node_phase(m, n) != SERVER_SHUTTING_DOWN) {
		/*
		 * CLIENT UNPAUSE would wait as well, and after a restart the master may be empty.
		 */
		refuse_with_advice(s, DENIED_PAUSE,
				   "do not restart it: the pause ends at its timeout");
		s->reads_too = true;
		REASON(s, "all commands are paused by CLIENT PAUSE ALL");
		return;
	}
	/* Sentinels without the password report the master down, but clients may still log in. */
	if (g && g->view_count > 0 && node_rejects_our_password(n)) {
		REASON(s, "the master refuses our password");
		return;
	}
	if (rejected_by_maxclients(n, s) || certificate_expired(n, s))
		return;
	if (is_down_for_clients(m, g, n))
		refuse_for(s, DENIED_DOWN, "the master is down");
}

/* Checks the conditions that block both reads and writes. Returns true if s is final. */
static bool check_common(const struct model *m, const struct group *g, const struct node *n,
			 struct availability *s)
{
	if (n == NULL)
		return refuse_for(s, DENIED_NO_MASTER, "no master");
	if (access_is_loading(m, n) ||
	    (node_hangs(n) && n->link.error != ERROR_PAUSED && node_phase(m, n) == SERVER_LOADING))
		return refuse_for(s, DENIED_LOADING, "loading its data");
	if (!node_is_connected(n)) {
		check_disconnected(m, g, n, s);
		return true;
	}
	if (blocked(n, s) || !node_answers(n))
		return true;
	s->state = AVAILABILITY_OK;
	s->refused_per_s = n->denials.per_s;
	return server_was_loading(n) && refuse_for(s, DENIED_LOADING, "loading its data");
}

static bool cluster_down(const struct node *n, struct availability *s)
{
	if (n->info.mode == MODE_CLUSTER &&
	    (n->cluster_info_at_ms == 0 || (n->cluster_info_at_ms < n->link.since_ms &&
					    n->cluster_info_at_ms < node_started_ms(n))))
		s->state = AVAILABILITY_UNKNOWN;
	return n->cluster_info_at_ms != 0 && !n->cluster_info.state_ok &&
	       refuse_for(s, DENIED_CLUSTER, "the cluster is down");
}

/* Finds the first limit that keeps a running master from accepting writes. */
static void check_limits(const struct group *g, const struct node *n, struct availability *s)
{
	bool has_sentinels = g && g->view_count > 0;

	if (out_of_memory(n, s) || cannot_save(n, s) || too_few_replicas(n, s))
		return;
	if (writes_paused(n, has_sentinels, s) || certificate_expired(n, s))
		return;
	at_maxclients(n, s);
}

void availability_of_server(const struct model *m, const struct group *g, const struct node *n,
			    struct availability *s)
{
	*s = (struct availability){.refused_per_s = FACT_UNKNOWN_DOUBLE};
	if (n && access_relayed(m, n) && n->relayed.lacks_replicas && !n->relayed.is_loading) {
		refuse_for(s, DENIED_REPLICAS,
			   "too few replicas: none in sync, the Sentinels report");
		return;
	}
	if (check_common(m, g, n, s) || cluster_down(n, s))
		return;
	if (reply_predates_promotion(g, n))
		s->state = AVAILABILITY_UNKNOWN;
	else if (server_last_role(n) == ROLE_REPLICA || (g && sentinels_monitor_replica(m, g)))
		refuse_for(s, DENIED_REPLICA, "the node that should be master is a replica");
	else
		check_limits(g, n, s);
}

/* Returns when the refusal began, consistent with other reports of the same outage; 0: unknown. */
static int64_t refused_since(const struct model *m, const struct group *g, enum denial why)
{
	const struct node *master = model_node(m, g->master_id);
	const struct deployment *d = model_deployment(m, g->deployment_id);
	int64_t down_ms = why == DENIED_DOWN ? node_down_since(m, master) : 0;
	if (down_ms != 0 &&
	    (g->writes.since_ms == 0 || down_ms < g->writes.since_ms || master->info_at_ms == 0))
		return down_ms;
	if (why == DENIED_CLUSTER && d != NULL && d->cluster != NULL && d->cluster->down)
		return cluster_down_since(m, d);
	/* A blocking script is dated from the last INFO reply, even if the outage began earlier. */
	if (why == DENIED_BUSY && master != NULL && g->writes.refused && g->writes.since_ms != 0)
		return master->info_at_ms;
	return g->writes.since_ms;
}

void availability_of_writes_undated(const struct model *m, const struct group *g,
				    struct availability *out)
{
	const struct node *n = model_node(m, g->master_id);
	if (master_has_no_clients(m, n))
		*out = (struct availability){.state = AVAILABILITY_OK};
	else
		availability_of_server(m, g, n, out);
}

void availability_of_writes(const struct model *m, const struct group *g, struct availability *out)
{
	availability_of_writes_undated(m, g, out);
	if (out->state == AVAILABILITY_REFUSED)
		out->since_ms = refused_since(m, g, out->why);
}

/* With cluster-allow-reads-when-down, reads still succeed (cluster.c:getNodeByQuery). */
static void check_reads_when_down(const struct node *n, struct availability *s)
{
	bool is_known;
	if (server_config_of(n, CONFIG_READS_WHEN_DOWN, &is_known) == 1)
		*s = (struct availability){.state = AVAILABILITY_OK,
					   .refused_per_s = s->refused_per_s};
	else if (!is_known)
		s->state = AVAILABILITY_UNKNOWN;
}

void availability_of_reads(const struct model *m, const struct group *g, struct availability *out)
{
	const struct node *n = model_node(m, g->master_id);
	*out = (struct availability){.refused_per_s = FACT_UNKNOWN_DOUBLE};
	if (!check_common(m, g, n, out)) {
		if (cluster_down(n, out))
			check_reads_when_down(n, out);
		else if (!certificate_expired(n, out))
			at_maxclients(n, out);
	}
	if (out->state == AVAILABILITY_REFUSED)
		out->since_ms = refused_since(m, g, out->why);
}

void availability_of_replica_reads(const struct node *n, struct availability *out)
{
	*out = (struct availability){.refused_per_s = FACT_UNKNOWN_DOUBLE};
	if (rejected_by_maxclients(n, out) || !node_is_connected(n) || blocked(n, out) ||
	    !node_answers(n))
		return;
	/* The refusal rate stays unknown: most errors at a replica are misdirected writes. */
	out->state = AVAILABILITY_OK;
	if (server_was_loading(n))
		refuse_for(out, DENIED_LOADING, "loading its data");
	else if (server_was_unlinked(n) && n->denials.ping == ERROR_MASTERDOWN)
		refuse_for(out, DENIED_STALE,
			   "it has no link to its master, and replica-serve-stale-data is off");
	else if (cluster_down(n, out))
		check_reads_when_down(n, out);
}

bool node_refuses_all_clients(const struct node *n)
{
	struct availability s;
	availability_of_replica_reads(n, &s);
	return n->info_at_ms == 0 && n->group_id == 0 && !n->is_sentinel &&
	       s.state == AVAILABILITY_REFUSED;
}

/* While no master is known, a node that refuses all clients may be the master. */
static void check_without_master(const struct model *m, const struct deployment *d,
				 struct availability *out)
{
	*out = (struct availability){.refused_per_s = FACT_UNKNOWN_DOUBLE};
	FOR_EACH_NODE(n, m, d->id)
		if (node_refuses_all_clients(n)) {
			availability_of_replica_reads(n, out);
			return;
		}
}

static bool counts_as_master(const struct model *m, const struct group *g)
{
	return !server_is_down_without_role(m, model_node(m, g->master_id));
}

void availability_of_all_writes(const struct model *m, const struct deployment *d,
				const struct group *subject, struct availability *out)
{
	size_t masters = 0, refused = 0, alike = 0;

	if (d->group_count == 0) {
		check_without_master(m, d, out);
		return;
	}
	if (subject && !counts_as_master(m, subject))
		subject = NULL;
	if (subject)
		availability_of_writes(m, subject, out);
	if (!subject || out->state != AVAILABILITY_REFUSED)
		*out = (struct availability){.state = AVAILABILITY_OK};
	out->refused_per_s = 0;
	for (size_t i = 0; i < d->group_count; i++) {
		struct availability s;
		double sum = out->refused_per_s;
		if (!counts_as_master(m, d->groups[i]))
			continue;
		masters++;
		availability_of_writes_undated(m, d->groups[i], &s);
		sum = sum < 0 || s.refused_per_s < 0 ? FACT_UNKNOWN_DOUBLE : sum + s.refused_per_s;
		refused += s.state == AVAILABILITY_REFUSED;
		if ((s.state == AVAILABILITY_REFUSED && out->state != AVAILABILITY_REFUSED) ||
		    (s.state != AVAILABILITY_OK && out->state == AVAILABILITY_OK))
			availability_of_writes(m, d->groups[i], out);
		alike += s.state == AVAILABILITY_REFUSED && s.why == out->why;
		out->refused_per_s = sum;
	}
	if (masters == 0)
		check_without_master(m, d, out);
	if (refused == 0 || masters == 1)
		return;
	char reason[sizeof(out->reason)];
	text_format(reason, sizeof(reason), "%s", out->reason);
	if (out->why == DENIED_DOWN)
		REASON(out, "%zu of %zu masters %s down", alike, masters,
		       alike == 1 ? "is" : "are");
	else
		REASON(out, "%zu of %zu masters: %s", alike, masters, reason);
	if (refused > alike)
		text_append(out->reason, sizeof(out->reason), "; writes fail on %zu more",
			    refused - alike);
}

/* --- when further requests are needed --------------------------------------------------------- */

bool availability_needs_ping(const struct node *n)
{
	if (!node_answers(n) || n->is_sentinel)
		return false;
	bool disk_fails =
	    status_failed(n->info.rdb_last_bgsave_status) || append_only_fails(&n->info);

	return disk_fails || (server_is_replica(n) && server_was_unlinked(n));
}

bool availability_needs_client_list(const struct node *n, int64_t now_ms)
{
	const struct info_facts *f = &n->info;
	const struct node_denials *d = &n->denials;
	if (!node_answers(n) || n->is_sentinel || server_last_role(n) != ROLE_MASTER)
		return false;
	if (f->paused_reason[0] != '\0' || f->blocked_clients <= 0 || now_ms < d->clients_ms)
		return false;
	return d->paused_ms != 0 || f->blocked_clients > d->waiting || (d->moved && d->still);
}

bool availability_needs_second_poll(const struct node *n)
{
	struct availability s = {.state = AVAILABILITY_OK};
	const struct info_facts *f = &n->info;
	if (!node_answers(n) || n->is_sentinel || server_last_role(n) != ROLE_MASTER)
		return false;
	if (n->denials.paused_ms != 0)
		return pause_is_brief(n);
	if (at_maxclients(n, &s))
		return s.state == AVAILABILITY_DEGRADED;
	/*
	 * The error counters are cumulative, so only a second poll shows whether errors continue.
	 */
	bool nearly_full = f->maxmemory_bytes > 0 &&
			   f->used_memory_bytes >= f->maxmemory_bytes - f->maxmemory_bytes / 20;
	return (f->errors_oom > 0 && nearly_full) ||
	       (f->errors_noreplicas > 0 && f->good_replicas > 0);
}
