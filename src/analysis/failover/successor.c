#include "analysis/failover/successor.h"

#include <ctype.h>
#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "analysis/drift/modules.h"
#include "analysis/drift/resync_check.h"
#include "model/acl_rights.h"
#include "analysis/failover/distance.h"
#include "model/logins.h"
#include "analysis/health/availability.h"
#include "analysis/sentinel/promotion_acl.h"
#include "model/replication/catch_up.h"
#include "model/replication/full_resync.h"
#include "model/rewrite_policy.h"
#include "model/clients/client_errors.h"
#include "model/cluster/migrations.h"
#include "analysis/state/server_state.h"
#include "analysis/state/transition.h"

/* Tolerance when comparing the memory of a full cache and its replica, whose client buffers
 * differ. */
#define CACHE_PERCENT 3
/* Warn about a replica's smaller maxmemory once the data fills this percentage of it. */
#define NEAR_PERCENT 90
/* Tolerance when comparing the key counts of master and replica, which are polled at different
 * times. */
#define KEYS_PERCENT 1
/* Converts a difference in replication offsets to the most keys that it can explain. A DEL with
 * many short names needs about this many bytes per key. */
#define MIN_BYTES_PER_KEY 10
#define MIGRATION_ENDS_MS 2000

static bool report(struct successor *out, enum successor_state state, const char *cure,
		   const char *fmt, ...) __attribute__((format(printf, 4, 5)));
static bool report(struct successor *out, enum successor_state state, const char *cure,
		   const char *fmt, ...)
{
	va_list ap;

	if (state <= out->state)
		return false;
	out->state = state;
	out->harm = state == SUCCESSOR_WORSE ? "refuse writes" : "";
	va_start(ap, fmt);
	text_vformat(out->text, sizeof(out->text), fmt, ap);
	va_end(ap);
	text_format(out->remedy, sizeof(out->remedy), "%s", cure);
	return true;
}

/* --- refused writes --------------------------------------------------------------------------- */

/* True if the current master already refuses writes because of memory, disk or too few replicas. */
static bool master_refuses_writes(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	struct availability s;

	if (!master || !node_answers(master))
		return false;
	availability_of_writes_undated(m, g, &s);
	return s.state == AVAILABILITY_REFUSED &&
	       (s.why == DENIED_MEMORY || s.why == DENIED_DISK || s.why == DENIED_REPLICAS);
}

static void report_refused_writes(const struct model *m, const struct group *g,
				  struct successor *out, const char *cure, const char *why)
{
	bool already = master_refuses_writes(m, g);

	report(out, already ? SUCCESSOR_HAS_DRAWBACK : SUCCESSOR_WORSE, cure,
	       "would refuse every write%s: %s", already ? ", as the master does now" : "", why);
	out->refuses_writes = true;
}

/* Reports that the result depends on a setting that redoubt has not read yet, or is not permitted
 * to read. */
static void report_unknown_setting(const struct node *n, struct successor *out,
				   const char *pending_text, const char *denied_text)
{
	bool refused = n->config_refused != ERROR_NONE || n->denials.ping == ERROR_NOPERM;

	report(out, refused ? SUCCESSOR_UNSURE : SUCCESSOR_PENDING, "",
	       "may refuse every write: %s", refused ? denied_text : pending_text);
}

/* --- memory ----------------------------------------------------------------------------------- */

/* Estimates the memory that the replica's data needs. With equal versions, uses the lower usage of
 * master and replica, because the excess is temporary buffers. Different versions may need
 * different amounts for the same data. */
static int64_t data_bytes(const struct info_facts *master, const struct info_facts *f)
{
	int64_t used = maxmemory_counted_bytes(f), other = FACT_UNKNOWN;

	if (master && master->valkey == f->valkey && strcmp(master->version, f->version) == 0)
		other = maxmemory_counted_bytes(master);
	return used != FACT_UNKNOWN && other > 0 && other < used ? other : used;
}

static bool is_cache(const struct info_facts *f)
{
	return f->maxmemory_bytes > 0 && strcmp(f->maxmemory_policy, "noeviction") != 0;
}

/* True if the master is a full cache as well, with no more room than this replica. */
static bool is_as_full(const struct info_facts *master, const struct info_facts *f, int64_t used)
{
	int64_t limit = master->maxmemory_bytes, room = f->maxmemory_bytes;

	return is_cache(master) && maxmemory_counted_bytes(master) >= limit / 100 * NEAR_PERCENT &&
	       room >= limit / 100 * (100 - CACHE_PERCENT) &&
	       used - room <= used / 100 * 2 * CACHE_PERCENT;
}

/* Reports how many keys the replica would evict to get below its maxmemory
 * (evict.c:performEvictions). */
static void report_evictions(const struct info_facts *f, int64_t used, struct successor *out)
{
	bool only_volatile = strncmp(f->maxmemory_policy, "volatile-", 9) == 0;
	int64_t excess = used - f->maxmemory_bytes, keys = f->keys > 0 ? f->keys : 0;
	int64_t gone = (int64_t)((double)keys * (double)excess / (double)used);
	char limit[UNITS_BYTES], data[UNITS_BYTES], bytes[UNITS_BYTES], some[UNITS_BYTES],
	    all[UNITS_BYTES];

	units_bytes(f->maxmemory_bytes, limit);
	units_bytes(used, data);
	if (only_volatile && gone > f->volatile_keys)
		report(out, SUCCESSOR_WORSE, "raise its maxmemory first",
		       "would evict all %s keys that expire, and refuse every write: its "
		       "maxmemory is %s, but the data takes %s",
		       units_count(f->volatile_keys, all), limit, data);
	else if (report(out, SUCCESSOR_WORSE, "raise its maxmemory first",
			"would evict %s, some %s of %s keys: its maxmemory is %s, but the data "
			"takes %s",
			units_bytes(excess, bytes), units_count(gone, some), units_count(keys, all),
			limit, data))
		out->harm = "lose keys";
}

static void report_nearly_full(const struct info_facts *master, const struct info_facts *f,
			       int64_t used, struct successor *out)
{
	int64_t limit = f->maxmemory_bytes, before = master->maxmemory_bytes;
	char room[UNITS_BYTES], now[UNITS_BYTES], old[UNITS_BYTES];

	if (before == FACT_UNKNOWN ||
	    (before > 0 && limit >= before / 100 * (100 - CACHE_PERCENT)) ||
	    used < limit / 100 * NEAR_PERCENT)
		return;
	report(out, SUCCESSOR_HAS_DRAWBACK, "raise its maxmemory",
	       "has room for %s more until it %s: its maxmemory is %s, the old master%s%s",
	       units_bytes(limit - used, room),
	       maxmemory_evicts_nothing(f) ? "refuses writes" : "evicts keys",
	       units_bytes(limit, now), before > 0 ? "'s " : " has no limit",
	       before > 0 ? units_bytes(before, old) : "");
}

/* From the policy that evicts the fewest keys to the one that evicts the most. */
enum eviction { EVICTS_NOTHING, EVICTS_EXPIRING, EVICTS_ALL };

static enum eviction eviction_of(const struct info_facts *f, const struct info_facts *data)
{
	if (maxmemory_evicts_any_key(f))
		return EVICTS_ALL;
	if (!text_starts_with(f->maxmemory_policy, "volatile-") || data->volatile_keys == 0)
		return EVICTS_NOTHING;
	return data->volatile_keys >= data->keys ? EVICTS_ALL : EVICTS_EXPIRING;
}

/* Near its limit, a replica must treat the data as its master does. */
static void check_eviction(const struct info_facts *master, const struct info_facts *f,
			   int64_t used, struct successor *out)
{
	enum eviction before = eviction_of(master, master), after = eviction_of(f, master);
	/* The master keeps accepting writes only because it evicts. */
	bool is_certain = after == EVICTS_NOTHING && master->evicted_keys > 0 &&
			  is_as_full(master, f, used) &&
			  used >= f->maxmemory_bytes / 100 * (100 - CACHE_PERCENT);
	char limit[UNITS_BYTES];

	if (before == after || !master->maxmemory_policy[0] || !f->maxmemory_policy[0] ||
	    used < f->maxmemory_bytes / 100 * NEAR_PERCENT)
		return;
	/* report_nearly_full covers a limit that the master does not have. */
	if (after > before && master->maxmemory_bytes <= 0)
		return;
	report(out, is_certain ? SUCCESSOR_WORSE : SUCCESSOR_DOUBTFUL,
	       "give it the master's maxmemory-policy",
	       "%s %s at its maxmemory of %s: its policy is %s, the master's %s",
	       is_certain ? "would soon" : "may", after < before ? "refuse writes" : "evict keys",
	       units_bytes(f->maxmemory_bytes, limit), f->maxmemory_policy,
	       master->maxmemory_policy);
}

/* Checks that the data fits in the replica's maxmemory, which is enforced only after the
 * promotion. */
static void check_memory(const struct model *m, const struct group *g, const struct node *n,
			 const struct info_facts *master, struct successor *out)
{
	const struct info_facts *f = &n->info;
	int64_t used = data_bytes(master, f);
	char why[SENTENCE_BYTES], limit[UNITS_BYTES], data[UNITS_BYTES];

	if (used == FACT_UNKNOWN || f->maxmemory_bytes <= 0)
		return;
	if (used <= f->maxmemory_bytes) {
		if (master) {
			report_nearly_full(master, f, used, out);
			check_eviction(master, f, used, out);
		}
		return;
	}
	text_format(why, sizeof(why), "its maxmemory is %s (%s%s), but the data takes %s",
		    units_bytes(f->maxmemory_bytes, limit), f->maxmemory_policy,
		    strcmp(f->maxmemory_policy, "noeviction") == 0 ? "" : ", no key expires",
		    units_bytes(used, data));
	if (maxmemory_evicts_nothing(f))
		report_refused_writes(m, g, out, "raise its maxmemory first", why);
	else if (!master || !is_as_full(master, f, used))
		report_evictions(f, used, out);
}

/* --- connections ------------------------------------------------------------------------------ */

/* Reports a replica whose maxclients is lower than the master's, and too low for the current
 * clients. */
static void check_clients(const struct node *master, const struct info_facts *master_info,
			  const struct node *replica, struct successor *out)
{
	const struct info_facts *f = &replica->info;
	int64_t reserve = clients_unused_reserve(replica, f);
	int64_t clients =
	    master_info->connected_clients - max_i64(master_info->priority_clients, 0);
	bool has_less_room = f->maxclients - reserve <
			     master_info->maxclients - clients_unused_reserve(master, master_info);

	if (f->maxclients > 0 && has_less_room && clients > f->maxclients - reserve &&
	    report(
		out, SUCCESSOR_WORSE, "raise its maxclients first",
		"would refuse clients: its maxclients is %lld%s, and the master has %lld clients",
		(long long)f->maxclients, reserve > 0 ? ", partly reserved" : "",
		(long long)master_info->connected_clients))
		out->harm = "turn clients away";
}

/* Reports a replica that lacks one of the master's ACL users. A seemingly unused user counts too,
 * because CLIENT LIST can miss short connections. */
static void check_users(const struct node *master, const struct node *n, struct successor *out)
{
	struct missing_user user;
	char cure[SENTENCE_BYTES];

	if (!acl_users_find_missing(master, n, &user))
		return;
	text_format(cure, sizeof(cure), "add the user %s with ACL SETUSER", user.name);
	if (!user.client)
		report(out, SUCCESSOR_HAS_DRAWBACK, cure,
		       "lacks its master's user %s: a client with that user would be refused",
		       user.name);
	else if (report(out, SUCCESSOR_WORSE, cure,
			"would refuse the logins of %s: it has no user %s",
			application_short_name(user.client), user.name))
		out->harm = "refuse logins";
}

static void check_rights(const struct node *master, const struct node *n, struct successor *out)
{
	static const char cure[] = "give that user the master's ACL rules";
	const struct lost_right lost = acl_lost_right(master, n);

	if (lost.loss == RIGHT_WRITE_LOST)
		report(out, SUCCESSOR_WORSE, cure, "would refuse writes: its user %s may not %s",
		       lost.user, lost.what);
	else if (lost.loss == RIGHT_KEPT || !logins_rules_are_current(master, n))
		return;
	else if (lost.loss == RIGHT_IDLE_WRITE_LOST)
		report(out, SUCCESSOR_DOUBTFUL, cure, "may refuse writes: its user %s may not %s",
		       lost.user, lost.what);
	else if (lost.loss == RIGHT_MAY_BE_LOST)
		report(out, SUCCESSOR_DOUBTFUL, cure,
		       "may refuse commands: its user %s has other permissions than on the master",
		       lost.user);
	else
		report(out, SUCCESSOR_DOUBTFUL, "compare ACL LIST on both",
		       "may refuse clients: its user %s differs in an ACL rule that redoubt does "
		       "not know",
		       lost.user);
}

static void check_user_passwords(const struct node *master, const struct node *n,
				 struct successor *out)
{
	struct lost_password lost;

	if (logins_find_lost_password(master, n, &lost) &&
	    report(out, lost.is_certain ? SUCCESSOR_WORSE : SUCCESSOR_DOUBTFUL,
		   "add that password with ACL SETUSER",
		   "%s refuse logins: its user %s lacks a password that the master accepts",
		   lost.is_certain ? "would" : "may", lost.user) &&
	    lost.is_certain)
		out->harm = "refuse logins";
}

/* A server without a password replies to AUTH with an error, which client libraries treat as
 * fatal. */
static void check_password(const struct model *m, const struct group *g, const struct node *n,
			   struct successor *out)
{
	if (server_lacks_password(m, n) && g->comeback.last_count > 0 &&
	    report(out, SUCCESSOR_WORSE, "set its requirepass first",
		   "would refuse clients that send the master's password: it has none"))
		out->harm = "refuse logins";
}

/* Applications often enable keyspace events with CONFIG SET at startup, which changes only the
 * current master. INFO does not show whether the events are used, so this is only a warning. */
static void check_notifications(const struct node *master, const struct node *n,
				struct successor *out)
{
	if (server_lacks_notifications(n, master))
		report(out, SUCCESSOR_HAS_DRAWBACK, "give it the master's notify-keyspace-events",
		       "would send no keyspace events, unlike the master");
}

/* --- keys ------------------------------------------------------------------------------------- */

static void check_databases(const struct node *master, const struct node *n, struct successor *out)
{
	char remedy[RESYNC_REMEDY_BYTES];

	if (!server_lacks_database(n, master))
		return;
	if (!resync_check(n, master, OBSTACLE_DATABASES, remedy))
		text_format(remedy, sizeof(remedy),
			    "raise %s in its file, and restart it without its data files",
			    server_config_name(server_databases_setting(n)));
	if (report(out, SUCCESSOR_WORSE, remedy,
		   "lacks database %lld, in which the master has keys",
		   (long long)master->info.last_database))
		out->harm = "lack a database";
}

/* INFO does not show whether clients use a module, until the replica has skipped one of its
 * commands. */
static void check_modules(const struct node *master, const struct node *n, struct successor *out)
{
	struct module_difference module;
	bool is_used = n->sync.skipped > 0;

	if (modules_find_missing(n, master, &module) &&
	    report(out, is_used ? SUCCESSOR_WORSE : SUCCESSOR_HAS_DRAWBACK,
		   "load that module first", "lacks its master's module %s", module.name) &&
	    is_used)
		out->harm = "lack a module";
}

/* Counts the keys without a TTL. Keys with a TTL may expire between the polls of master and
 * replica. */
static int64_t persistent_keys(const struct info_facts *f)
{
	return f->volatile_keys != FACT_UNKNOWN ? f->keys - f->volatile_keys : f->keys;
}

static void check_keys(const struct model *m, const struct node *source, const struct node *n,
		       struct successor *out)
{
	const struct info_facts *master = &source->info, *f = &n->info;
	char remedy[RESYNC_REMEDY_BYTES];
	/* Cluster nodes reject REPLICAOF, so they need a restart to force a full resync. */
	static const char *const remedies[2][2] = {
	    {"force a full resync", "raise its maxmemory, and force a full resync"},
	    {"restart it without its data files",
	     "raise its maxmemory, and restart it without its data files"}};
	bool evicted = f->evicted_keys > 0;
	int64_t offset_gap, missing;
	char has[UNITS_BYTES + 24], all[UNITS_BYTES], gone[UNITS_BYTES], why[SENTENCE_BYTES] = "";

	/* The keys of an atomic migration appear and vanish at once, on one node after the other. */
	if (migrations_involve(m, source, n->info_at_ms - MIGRATION_ENDS_MS))
		return;
	if (master->keys <= 0 || f->keys == FACT_UNKNOWN ||
	    master->master_repl_offset == FACT_UNKNOWN || f->slave_repl_offset == FACT_UNKNOWN)
		return;
	offset_gap = master->master_repl_offset - f->slave_repl_offset;
	missing = evicted || f->keys == 0 ? master->keys - f->keys
					  : persistent_keys(master) - persistent_keys(f);
	missing -= (offset_gap < 0 ? -offset_gap : offset_gap) / MIN_BYTES_PER_KEY;
	if (missing <= master->keys / 100 * KEYS_PERCENT)
		return;
	if (evicted)
		text_format(why, sizeof(why), ": it evicted %s for its own maxmemory",
			    units_count(f->evicted_keys, gone));
	if (f->keys == 0)
		text_format(has, sizeof(has), "is empty, and has none");
	else
		text_format(has, sizeof(has), "has only %s", units_count(f->keys, all));
	if (report(out, SUCCESSOR_WORSE,
		   resync_check(n, source, OBSTACLE_NONE, remedy)
		       ? remedy
		       : remedies[f->mode == MODE_CLUSTER][evicted],
		   "%s of %s keys%s", has, units_count(master->keys, all), why))
		out->harm = "lack keys";
}

/* --- min-replicas-to-write -------------------------------------------------------------------- */

/* True for a replica that still loads, or a server that has returned and will be made a replica. */
static bool is_about_to_rejoin(const struct model *m, const struct node *n)
{
	return node_is_connected(n) &&
	       ((server_is_loading(n) && server_is_replica(n)) || server_is_rejoining(m, n));
}

bool successor_may_be_fenced(const struct node *master, const struct node *replica)
{
	return replica->info.good_replicas != FACT_UNKNOWN &&
	       master->info.good_replicas == FACT_UNKNOWN;
}

/*
 * True if n can be expected to follow a new master after a crash. Whatever keeps it from a running
 * master may also keep it from the next, and Sentinels must be able to reconfigure it
 * (sentinel.c:sentinelFailoverReconfNextSlave).
 */
static bool would_follow(const struct model *m, const struct group *g, const struct node *n)
{
	const struct node *master = model_node(m, g->master_id);

	if (is_about_to_rejoin(m, n))
		return true;
	/* Until redoubt can query it, its peers' reports count. */
	if (n->info_at_ms == 0)
		return !n->said_down && (n->link.lost_ms == 0 ||
					 (master && catch_up_is_listed_online(m, n, master)));
	if (!server_is_replica(n) || promotion_is_denied(n))
		return false;
	if (g->view_count > 0 && n->said_down && !server_awaits_peers(m, n))
		return false;
	return server_is_linked(n) || !server_acts_as_master(master) ||
	       server_is_linking(m, n, model_now_ms(m));
}

/* True if n would try to replicate from `replica` after its promotion. */
static bool is_follower(const struct model *m, const struct group *g, const struct node *n,
			const struct node *replica, bool with_master)
{
	if (n == replica)
		return false;
	if (n->id == model_node_resolve(m, g->master_id))
		return with_master && node_answers(n);
	return with_master ? server_is_replica(n) && server_is_linked(n) : would_follow(m, g, n);
}

/* Counts the replicas that the new master would have, and those whose login it would refuse. */
static int64_t replicas_left(const struct model *m, const struct group *g,
			     const struct node *replica, bool with_master, int64_t *refused)
{
	const struct node *master = model_node(m, g->master_id);
	int64_t count = 0;

	*refused = 0;
	if (master && acl_denies_replicas(master, replica))
		return 0;
	FOR_EACH_MEMBER(n, m, g) {
		if (!is_follower(m, g, n, replica, with_master))
			continue;
		if (logins_of_replica(n, replica) == REPLICA_LOGIN_PLAUSIBLE)
			count++;
		else
			++*refused;
	}
	return count;
}

const struct node *successor_refused_follower(const struct model *m, const struct group *g,
					      const struct node *replica, bool with_master,
					      char out[static SUCCESSOR_TEXT_BYTES])
{
	const struct node *master = model_node(m, g->master_id), *first = NULL;
	char addr[ENDPOINT_TEXT_BYTES], to[ENDPOINT_TEXT_BYTES], why[SENTENCE_BYTES];

	FOR_EACH_MEMBER(n, m, g)
		if ((!first || n == master) && n != replica &&
		    logins_of_replica(n, replica) != REPLICA_LOGIN_PLAUSIBLE &&
		    is_follower(m, g, n, replica, with_master) && !node_is_sub_replica(m, g, n))
			first = n;
	if (first)
		text_format(out, SUCCESSOR_TEXT_BYTES, "%s %s, so it cannot replicate from %s",
			    endpoint_format(&first->addr, addr),
			    logins_refusal_text(first, logins_of_replica(first, replica), why),
			    endpoint_format(&replica->addr, to));
	return first;
}

/* ACL SETUSER changes a password without changing requirepass. */
static const char *login_cure(const struct node *n)
{
	return node_settings_of(n)->acl_rules
		   ? "correct the other members' masterauth, or their user"
		   : "correct the other members' masterauth; if it is right, grant +acl|list";
}

/* Checks min-replicas-to-write like replication.c:checkGoodReplicasStatus. INFO has a count of good
 * replicas only if that setting is enabled, even on a replica. */
static void check_replicas(const struct model *m, const struct group *g, const struct node *n,
			   bool with_master, struct successor *out)
{
	bool is_known;
	int64_t wanted = server_config_of(n, CONFIG_MIN_REPLICAS, &is_known), left, refused;
	char why[SENTENCE_BYTES], count[80];

	if (n->info.good_replicas == FACT_UNKNOWN)
		return;
	left = out->replicas_left = replicas_left(m, g, n, with_master, &refused);
	if (left == 0 && refused > 0)
		text_format(count, sizeof(count), "no replica could log in to it");
	else if (left == 0)
		text_format(count, sizeof(count), "no replica is left");
	else
		text_format(count, sizeof(count), "%lld replica%s left", (long long)left,
			    left == 1 ? " is" : "s are");
	if (is_known)
		text_format(why, sizeof(why), "its min-replicas-to-write is %lld, and %s",
			    (long long)wanted, count);
	else
		text_format(why, sizeof(why), "%s, and %s",
			    left == 0 ? "its min-replicas-to-write is set"
				      : "our user may not read its min-replicas-to-write",
			    count);
	if (is_known ? left < wanted : left == 0)
		report_refused_writes(m, g, out,
				      refused > 0 ? login_cure(n) : "start or add replicas", why);
	else if (!is_known)
		report_unknown_setting(n, out, "its min-replicas-to-write is being read", why);
	else if (with_master && wanted > 1) /* the other replicas connect a moment later */
		report(out, SUCCESSOR_HAS_DRAWBACK, "",
		       "would refuse writes for about a second: its min-replicas-to-write is %lld, "
		       "and at first only the old master replicates from it",
		       (long long)wanted);
}

/* --- the disk --------------------------------------------------------------------------------- */

/* Reports a replica that cannot save. As master it would refuse writes and PING
 * (server.c:processCommand), and the replication handshake needs PING. */
static void report_disk_error(struct successor *out, const char *cure, const char *why)
{
	report(out, SUCCESSOR_WORSE, cure, "would refuse every write, and every replica: %s", why);
	out->rejects_replicas = true;
}

/* True if a failed save makes n refuse writes. From Redis 7.0 on, a MISCONF reply to PING shows
 * that. For older versions, check `save` and stop-writes-on-bgsave-error. */
static bool stops_writes(const struct node *n, bool *is_known)
{
	bool stops, saves, stops_known, saves_known;

	if (node_version_from(n, 7, 0)) {
		*is_known = n->denials.ping_ms != 0 && n->denials.ping != ERROR_NOPERM;
		return n->denials.ping == ERROR_MISCONF;
	}
	stops = server_config_of(n, CONFIG_STOP_WRITES, &stops_known) != 0;
	saves = server_config_of(n, CONFIG_SAVES, &saves_known) != 0;
	*is_known =
	    (stops_known && saves_known) || (stops_known && !stops) || (saves_known && !saves);
	return stops && saves;
}

static void check_disk(const struct node *n, struct successor *out)
{
	const struct info_facts *f = &n->info;
	bool is_known, stops;

	if (f->aof_enabled == 1 && status_failed(f->aof_last_write_status))
		report_disk_error(out, "let it write to its disk again",
				  "it cannot write its append-only file");
	if (!status_failed(f->rdb_last_bgsave_status))
		return;
	stops = stops_writes(n, &is_known);
	if (is_known && stops)
		report_disk_error(out, "BGSAVE once it can write to its disk again",
				  "its last save to disk failed");
	else if (!is_known)
		report_unknown_setting(
		    n, out, "its last save failed, and whether that stops writes is being read",
		    "its last save failed, and our user may not read "
		    "stop-writes-on-bgsave-error");
}

/* --- role after a restart --------------------------------------------------------------------- */

static void check_restart(const struct model *m, const struct node *n, struct successor *out)
{
	const char *why = server_role_persistence_error(n);

	if (why)
		report(out, SUCCESSOR_ROLE_NOT_PERSISTED,
		       model_deployment(m, n->deployment_id)->kind == KIND_SENTINEL
			   ? "that is fine if a start script or an operator sets the role"
		       : n->info.has_config_file == 0
			   ? "change --replicaof on all command lines afterwards"
		       : model_rewrite_policy(m, n->deployment_id) == REWRITE_NEVER
			   ? "change replicaof in the managed files afterwards"
			   : "make the file and its directory writable",
		       "would not keep its new role over a restart: %s", why);
}

/* --- overall result --------------------------------------------------------------------------- */

/* Says how long to wait for the load or resync of n. Returns out. */
static const char *wait_advice(const struct model *m, const struct node *n, char *out, size_t size)
{
	struct phase_progress progress = node_phase_progress(m, n);
	char time[UNITS_BYTES];

	if (progress.stalled_ms != 0 || server_phase_keeps_failing(m, n))
		out[0] = '\0';
	else if (progress.left_ms >= 1000)
		text_format(out, size, "wait about %s", units_age(progress.left_ms, time));
	else
		text_format(out, size, "wait while it advances");
	return out;
}

static bool is_not_ready(const struct model *m, const struct node *n, struct successor *out)
{
	char progress[PHASE_TEXT_BYTES], advice[sizeof(out->remedy)];

	if (full_resync_incompatible_master(m, n))
		report(out, SUCCESSOR_WORSE, "", "cannot load the data of its master's version");
	else if (server_is_loading(n) && node_phase_text(m, n, progress)[0])
		report(out, SUCCESSOR_WORSE, wait_advice(m, n, advice, sizeof(advice)),
		       "still loads its data: %s", progress);
	else if (server_was_loading(n))
		report(out, SUCCESSOR_WORSE, wait_advice(m, n, advice, sizeof(advice)),
		       "still loads its data");
	else if (full_resync_is_running(m, n) && server_phase_keeps_failing(m, n))
		report(out, SUCCESSOR_WORSE, "", "cannot copy its master's data");
	else if (full_resync_is_running(m, n))
		report(out, SUCCESSOR_WORSE, wait_advice(m, n, advice, sizeof(advice)),
		       "still copies its master's data");
	else
		return false;
	out->harm = "not be ready";
	return true;
}

static const struct info_facts *info_of_master(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	return master && server_last_role(master) == ROLE_MASTER && !server_was_loading(master)
		   ? &master->info
		   : NULL;
}

static bool is_replica(const struct model *m, const struct group *g, const struct node *n)
{
	return n && n->id != model_node_resolve(m, g->master_id) && server_is_replica(n);
}

bool successor_lacks_keys(const struct model *m, const struct group *g, const struct node *replica,
			  struct successor *out)
{
	const struct info_facts *master_info = info_of_master(m, g);

	*out = (struct successor){.state = SUCCESSOR_FINE, .harm = ""};
	if (!master_info || !is_replica(m, g, replica) || !server_was_linked(replica) ||
	    is_not_ready(m, replica, out))
		return false;
	check_keys(m, model_node(m, g->master_id), replica, out);
	return out->state == SUCCESSOR_WORSE;
}

void successor_of(const struct model *m, const struct group *g, const struct node *replica,
		  bool with_master, struct successor *out)
{
	const struct info_facts *master_info = info_of_master(m, g);

	*out = (struct successor){.state = SUCCESSOR_FINE, .harm = ""};
	if (!is_replica(m, g, replica))
		return;
	out->lacks_data = is_not_ready(m, replica, out);
	if (out->lacks_data)
		return;
	check_disk(replica, out);
	check_memory(m, g, replica, master_info, out);
	if (master_info) {
		const struct node *master = model_node(m, g->master_id);
		bool was_worse = out->state == SUCCESSOR_WORSE;

		check_modules(master, replica, out);
		check_databases(master, replica, out);
		check_keys(m, master, replica, out);
		out->lacks_data = !was_worse && out->state == SUCCESSOR_WORSE;
		check_clients(master, master_info, replica, out);
		check_password(m, g, replica, out);
		check_users(master, replica, out);
		check_rights(master, replica, out);
		check_user_passwords(master, replica, out);
		check_notifications(master, replica, out);
	}
	check_replicas(m, g, replica, with_master, out);
	check_restart(m, replica, out);
}

/* The old master's clients bring their buffers along, and soon fill a little more room. */
static bool is_nearly_out_of_memory(const struct info_facts *f)
{
	return f->maxmemory_bytes > 0 && maxmemory_evicts_nothing(f) &&
	       maxmemory_counted_bytes(f) >= f->maxmemory_bytes / 100 * NEAR_PERCENT;
}

bool successor_ends_refusal(const struct model *m, const struct group *g,
			    const struct node *replica)
{
	struct availability master;
	struct successor s;

	if (!is_replica(m, g, replica))
		return false;
	availability_of_writes_undated(m, g, &master);
	successor_of(m, g, replica, true, &s);
	return s.state != SUCCESSOR_WORSE && !s.refuses_writes &&
	       !(master.why == DENIED_MEMORY && is_nearly_out_of_memory(&replica->info));
}

static bool may_be_next(const struct forecast *f, const struct forecast_replica *r)
{
	return f->candidate_id ? r->node_id == f->candidate_id : forecast_may_choose(f, r);
}

const struct node *successor_next_drawback(const struct model *m, const struct group *g,
					   const struct forecast *f, size_t *cursor,
					   struct successor *out)
{
	while (*cursor < f->count) {
		const struct forecast_replica *r = &f->replicas[(*cursor)++];
		const struct node *n = model_node(m, r->node_id);

		if (!may_be_next(f, r))
			continue;
		successor_of(m, g, n, false, out);
		if (out->state != SUCCESSOR_FINE && out->state != SUCCESSOR_PENDING)
			return n;
	}
	return NULL;
}

const char *successor_harm(const struct model *m, const struct group *g, const struct forecast *f,
			   bool *certain)
{
	const char *harm = "";

	*certain = true;
	for (size_t i = 0; i < f->count; i++) {
		const struct forecast_replica *r = &f->replicas[i];
		struct successor s;

		if (!may_be_next(f, r))
			continue;
		successor_of(m, g, model_node(m, r->node_id), false, &s);
		if (!harm[0])
			harm = s.harm;
		*certain &= s.harm[0] && strcmp(s.harm, harm) == 0;
	}
	return harm;
}

char *successor_text(const struct node *replica, const struct successor *s, char *out, size_t size)
{
	char addr[ENDPOINT_TEXT_BYTES];
	size_t len;

	text_format(out, size, "%s %s", endpoint_format(&replica->addr, addr), s->text);
	len = strlen(out);
	if (s->remedy[0] && len + strlen(s->remedy) + sizeof(". ") <= size)
		text_format(out + len, size - len, ". %c%s", toupper((unsigned char)s->remedy[0]),
			    s->remedy + 1);
	return out;
}

/* --- the old master --------------------------------------------------------------------------- */

static const struct node *master_to_demote(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	return master && node_answers(master) && server_config_matters(m, master, CONFIG_READ_ONLY)
		   ? master
		   : NULL;
}

/* server.c:processCommand refuses writes at a replica only with replica-read-only yes. */
bool successor_leaves_writable(const struct model *m, const struct group *g, char *out, size_t size)
{
	const struct node *master = master_to_demote(m, g);
	char addr[ENDPOINT_TEXT_BYTES];

	if (!master || server_config_of(master, CONFIG_READ_ONLY, NULL) != 0)
		return false;
	text_format(
	    out, size,
	    "%s would accept writes after its demotion, and lose them. First run CONFIG SET "
	    "replica-read-only yes there",
	    endpoint_format(&master->addr, addr));
	return true;
}

bool successor_awaits_replies(const struct model *m, const struct group *g)
{
	const struct node *master = master_to_demote(m, g);
	struct successor s;

	if (master && master->config[CONFIG_READ_ONLY] == FACT_UNKNOWN &&
	    master->config_refused == ERROR_NONE)
		return true;
	if (distance_is_measuring(m, g))
		return true;
	for (size_t i = 0; i < g->member_count; i++) {
		successor_of(m, g, model_node(m, g->member_ids[i]), true, &s);
		if (s.state == SUCCESSOR_PENDING)
			return true;
	}
	return false;
}
