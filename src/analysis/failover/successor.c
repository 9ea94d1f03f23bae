#include "analysis/failover/successor.h"

#include <ctype.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "analysis/drift/modules.h"
#include "analysis/drift/resync_check.h"
#include "analysis/failover/distance.h"
#include "analysis/health/availability.h"
#include "model/acl_users.h"
#include "model/replication/full_resync.h"

/* A full cache and its replica may differ by this much: their clients' buffers are counted too. */
#define CACHE_PERCENT 3
/* A smaller maxmemory is worth a warning once the data fills this much of it. */
#define NEAR_PERCENT 90
/* Keys of master and replica are counted at two moments: a difference of this much is no loss. */
#define KEYS_PERCENT 1
/* Writes between these moments may have deleted keys, too: a DEL with many short names takes this many bytes for each. */
#define BYTES_A_KEY 10

static bool found(struct successor *out, enum successor_state state, const char *cure,
		  const char *fmt, ...) __attribute__((format(printf, 4, 5)));
static bool found(struct successor *out, enum successor_state state, const char *cure,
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
	text_format(out->cure, sizeof(out->cure), "%s", cure);
	return true;
}

/* --- can it take writes? ------------------------------------------------------------------------ */

/* True if the master refuses writes as well, for a reason that a move may not mend. */
static bool refuses_already(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	struct availability s;

	if (!master || !node_answers(master))
		return false;
	availability_of_writes(m, g, model_now_ms(m), &s);
	return s.state == AVAILABILITY_REFUSED &&
	       (s.why == DENIED_MEMORY || s.why == DENIED_DISK || s.why == DENIED_REPLICAS);
}

static void refuses(const struct model *m, const struct group *g, struct successor *out,
		    const char *cure, const char *why)
{
	bool already = refuses_already(m, g);

	found(out, already ? SUCCESSOR_HAS_DRAWBACK : SUCCESSOR_WORSE, cure,
	      "would refuse every write%s: %s", already ? ", as the master does now" : "", why);
}

/* Reports that a setting decides, but the server has not told it yet, or our user may not read it. */
static void say_unread(const struct node *n, struct successor *out, const char *asked,
		       const char *barred)
{
	bool refused = n->config_refused != ERROR_NONE || n->denials.ping == ERROR_NOPERM;

	found(out, refused ? SUCCESSOR_UNSURE : SUCCESSOR_PENDING,
	      refused ? "check that node first" : "", "may refuse every write: %s",
	      refused ? barred : asked);
}

/* --- memory --------------------------------------------------------------------------------------- */

/* Returns how much memory the data takes. Master and replica have the same data, and what one of them uses beyond that is
 * in buffers for the moment. So the smaller number counts, unless their versions differ: another one may need more for the
 * same data. */
static int64_t data_of(const struct info_facts *master, const struct info_facts *f)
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
	int64_t most = master->maxmemory_bytes, room = f->maxmemory_bytes;

	return is_cache(master) && maxmemory_counted_bytes(master) >= most / 100 * NEAR_PERCENT &&
	       room >= most / 100 * (100 - CACHE_PERCENT) &&
	       used - room <= used / 100 * 2 * CACHE_PERCENT;
}

/* Says how many keys the replica would evict to get below its maxmemory: evict.c:performEvictions. */
static void throws_away(const struct info_facts *f, int64_t used, struct successor *out)
{
	bool only_some = strncmp(f->maxmemory_policy, "volatile-", 9) == 0;
	int64_t excess = used - f->maxmemory_bytes, keys = f->keys > 0 ? f->keys : 0;
	int64_t gone = (int64_t)((double)keys * (double)excess / (double)used);
	char most[UNITS_BYTES], data[UNITS_BYTES], bytes[UNITS_BYTES], some[UNITS_BYTES],
	    all[UNITS_BYTES];

	units_bytes(f->maxmemory_bytes, most);
	units_bytes(used, data);
	if (only_some && gone > f->volatile_keys)
		found(out, SUCCESSOR_WORSE, "raise its maxmemory first",
		      "would evict all %s keys that expire, and refuse every write: its "
		      "maxmemory is %s, the data %s",
		      units_count(f->volatile_keys, all), most, data);
	else if (found(out, SUCCESSOR_WORSE, "raise its maxmemory first",
		       "would evict %s, some %s of %s keys: its maxmemory is %s, the data %s",
		       units_bytes(excess, bytes), units_count(gone, some), units_count(keys, all),
		       most, data))
		out->harm = "lose keys";
}

static void say_nearly_full(const struct info_facts *master, const struct info_facts *f,
			    int64_t used, struct successor *out)
{
	int64_t most = f->maxmemory_bytes, before = master->maxmemory_bytes;
	char room[UNITS_BYTES], now[UNITS_BYTES], old[UNITS_BYTES];

	if (before == FACT_UNKNOWN ||
	    (before > 0 && most >= before / 100 * (100 - CACHE_PERCENT)) ||
	    used < most / 100 * NEAR_PERCENT)
		return;
	found(out, SUCCESSOR_HAS_DRAWBACK, "raise its maxmemory",
	      "has room for %s more until it %s: its maxmemory is %s, the old master%s%s",
	      units_bytes(most - used, room),
	      maxmemory_evicts_nothing(f) ? "refuses writes" : "evicts keys",
	      units_bytes(most, now), before > 0 ? "'s " : " has no limit",
	      before > 0 ? units_bytes(before, old) : "");
}

/* A replica takes what its master sends, and looks at its own maxmemory once it is promoted. */
static void judge_memory(const struct model *m, const struct group *g, const struct node *n,
			 const struct info_facts *master, struct successor *out)
{
	const struct info_facts *f = &n->info;
	int64_t used = data_of(master, f);
	char why[SENTENCE_BYTES], most[UNITS_BYTES], data[UNITS_BYTES];

	if (used == FACT_UNKNOWN || f->maxmemory_bytes <= 0)
		return;
	if (used <= f->maxmemory_bytes) {
		if (master)
			say_nearly_full(master, f, used, out);
		return;
	}
	text_format(why, sizeof(why), "its maxmemory is %s (%s%s), the data %s",
		    units_bytes(f->maxmemory_bytes, most), f->maxmemory_policy,
		    strcmp(f->maxmemory_policy, "noeviction") == 0 ? "" : ", no key expires",
		    units_bytes(used, data));
	if (maxmemory_evicts_nothing(f))
		refuses(m, g, out, "raise its maxmemory first", why);
	else if (!master || !is_as_full(master, f, used))
		throws_away(f, used, out);
}

/* --- connections ---------------------------------------------------------------------------------- */

/* Reports a replica that has no room for the master's clients. A master that is full itself is told as that. */
static void judge_clients(const struct info_facts *master, const struct info_facts *f,
			  struct successor *out)
{
	if (f->maxclients > 0 && f->maxclients < master->maxclients &&
	    master->connected_clients > f->maxclients &&
	    found(out, SUCCESSOR_WORSE, "raise its maxclients first",
		  "would refuse clients: its maxclients is %lld, and the master has %lld clients",
		  (long long)f->maxclients, (long long)master->connected_clients))
		out->harm = "turn clients away";
}

/* Reports a replica that lacks a user of its master. Short connections may be in no list, so an unused one counts too. */
static void judge_users(const struct node *master, const struct node *n, struct successor *out)
{
	struct missing_user user;
	char cure[SENTENCE_BYTES];

	if (!acl_users_find_missing(master, n, &user))
		return;
	text_format(cure, sizeof(cure), "add the user %s with ACL SETUSER", user.name);
	if (!user.client)
		found(out, SUCCESSOR_HAS_DRAWBACK, cure,
		      "lacks its master's user %s: a client with that user would be refused",
		      user.name);
	else if (found(out, SUCCESSOR_WORSE, cure,
		       "would refuse the logins of %s: it has no user %s",
		       application_short_name(user.client), user.name))
		out->harm = "refuse logins";
}

/* A server without a password answers AUTH with an error, at which libraries give up. */
static void judge_password(const struct model *m, const struct group *g, const struct node *n,
			   struct successor *out)
{
	if (server_lacks_password(m, n) && g->comeback.last_count > 0 &&
	    found(out, SUCCESSOR_WORSE, "set its requirepass first",
		  "would refuse clients that send the master's password: it has none"))
		out->harm = "refuse logins";
}

/* Applications switch keyspace events on with CONFIG SET at their start, which reaches only the master of that day. INFO does
 * not tell whether anybody listens, so a move is still possible. */
static void judge_notifications(const struct node *master, const struct node *n,
				struct successor *out)
{
	if (server_lacks_notifications(n, master))
		found(out, SUCCESSOR_HAS_DRAWBACK, "give it the master's notify-keyspace-events",
		      "would send no keyspace events, unlike the master");
}

/* --- keys ----------------------------------------------------------------------------------------- */

static void judge_databases(const struct node *master, const struct node *n, struct successor *out)
{
	char remedy[RESYNC_REMEDY_BYTES];

	if (server_lacks_database(n, master) &&
	    found(out, SUCCESSOR_WORSE,
		  resync_check(n, master, OBSTACLE_DATABASES, remedy)
		      ? remedy
		      : "raise databases in its file, and restart it without its data files",
		  "lacks database %lld, in which the master has keys",
		  (long long)master->info.last_database))
		out->harm = "lack a database";
}

/* INFO does not show whether clients use a module, until the replica has skipped one of its commands. */
static void judge_modules(const struct node *master, const struct node *n, struct successor *out)
{
	struct module_difference module;
	bool is_used = n->sync.skipped > 0;

	if (modules_find_missing(n, master, &module) &&
	    found(out, is_used ? SUCCESSOR_WORSE : SUCCESSOR_HAS_DRAWBACK, "load that module first",
		  "lacks its master's module %s", module.name) &&
	    is_used)
		out->harm = "lack a module";
}

/* Counts the keys that never expire: others may be gone already at one of the two. */
static int64_t lasting_keys(const struct info_facts *f)
{
	return f->volatile_keys != FACT_UNKNOWN ? f->keys - f->volatile_keys : f->keys;
}

static void judge_keys(const struct node *source, const struct node *n, struct successor *out)
{
	const struct info_facts *master = &source->info, *f = &n->info;
	char remedy[RESYNC_REMEDY_BYTES];
	/* A cluster's node refuses REPLICAOF. */
	static const char *const cures[2][2] = {
	    {"force a full resync", "raise its maxmemory, and force a full resync"},
	    {"restart it without its data files",
	     "raise its maxmemory, and restart it without its data files"}};
	bool evicted = f->evicted_keys > 0;
	int64_t apart, missing;
	char has[UNITS_BYTES], all[UNITS_BYTES], gone[UNITS_BYTES], why[SENTENCE_BYTES] = "";

	if (master->keys <= 0 || f->keys == FACT_UNKNOWN ||
	    master->master_repl_offset == FACT_UNKNOWN || f->slave_repl_offset == FACT_UNKNOWN)
		return;
	apart = master->master_repl_offset - f->slave_repl_offset;
	missing = evicted ? master->keys - f->keys : lasting_keys(master) - lasting_keys(f);
	missing -= (apart < 0 ? -apart : apart) / BYTES_A_KEY;
	if (missing <= master->keys / 100 * KEYS_PERCENT)
		return;
	if (evicted)
		text_format(why, sizeof(why), ": it evicted %s for its own maxmemory",
			    units_count(f->evicted_keys, gone));
	if (found(out, SUCCESSOR_WORSE,
		  resync_check(n, source, OBSTACLE_NONE, remedy)
		      ? remedy
		      : cures[f->mode == MODE_CLUSTER][evicted],
		  "has only %s of %s keys%s", units_count(f->keys, has),
		  units_count(master->keys, all), why))
		out->harm = "lack keys";
}

/* --- replicas of its own -------------------------------------------------------------------------- */

/* Counts the replicas that the new master would have. */
static int64_t replicas_left(const struct model *m, const struct group *g,
			     const struct node *replica, bool with_master)
{
	int64_t count = 0;

	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (!n || n == replica || !node_answers(n))
			continue;
		if (n->id == model_node_resolve(m, g->master_id))
			count += with_master;
		else
			count += n->info.role == ROLE_REPLICA &&
				 (n->info.master_link_up == 1 || !with_master);
	}
	return count;
}

/* Applies min-replicas-to-write as replication.c:checkGoodReplicasStatus does. Where it is set, INFO has a count of good
 * replicas, also at a replica. */
static void judge_replicas(const struct model *m, const struct group *g, const struct node *n,
			   bool with_master, struct successor *out)
{
	bool told;
	int64_t wanted = server_config_of(n, CONFIG_MIN_REPLICAS, &told), left;
	char why[SENTENCE_BYTES], count[40];

	if (n->info.good_replicas == FACT_UNKNOWN)
		return;
	left = replicas_left(m, g, n, with_master);
	if (left == 0)
		text_format(count, sizeof(count), "no replica is left");
	else
		text_format(count, sizeof(count), "%lld replica%s left", (long long)left,
			    left == 1 ? " is" : "s are");
	if (told)
		text_format(why, sizeof(why), "its min-replicas-to-write is %lld, and %s",
			    (long long)wanted, count);
	else
		text_format(why, sizeof(why), "%s, and %s",
			    left == 0 ? "its min-replicas-to-write is set"
				      : "our user may not read its min-replicas-to-write",
			    count);
	if (told ? left < wanted : left == 0)
		refuses(m, g, out, "lower min-replicas-to-write, or start replicas", why);
	else if (!told)
		say_unread(n, out, "its min-replicas-to-write is being read", why);
	else if (with_master && wanted > 1) /* the other replicas follow a moment later */
		found(out, SUCCESSOR_HAS_DRAWBACK, "",
		      "would refuse writes for about a second: its min-replicas-to-write is %lld, "
		      "and at first only the old master replicates from it",
		      (long long)wanted);
}

/* --- the disk ------------------------------------------------------------------------------------- */

/* Reports a replica that cannot save. As a master it would refuse PING as well as writes (server.c:processCommand), and no
 * replica can begin to follow a master without PING. */
static void cannot_save(struct successor *out, const char *cure, const char *why)
{
	found(out, SUCCESSOR_WORSE, cure, "would refuse every write, and every replica: %s", why);
	out->is_shut = true;
}

/* True if a failed save stops writes. From 7.0 on a replica refuses PING then; before that two settings decide:
 * writeCommandsDeniedByDiskError. */
static bool stops_writes(const struct node *n, bool *told)
{
	bool stops, saves, stops_told, saves_told;

	if (node_version_from(n, 7, 0)) {
		*told = n->denials.ping_ms != 0 && n->denials.ping != ERROR_NOPERM;
		return n->denials.ping == ERROR_MISCONF;
	}
	stops = server_config_of(n, CONFIG_STOP_WRITES, &stops_told) != 0;
	saves = server_config_of(n, CONFIG_SAVES, &saves_told) != 0;
	*told = (stops_told && saves_told) || (stops_told && !stops) || (saves_told && !saves);
	return stops && saves;
}

static void judge_disk(const struct node *n, struct successor *out)
{
	const struct info_facts *f = &n->info;
	bool told, stops;

	if (f->aof_enabled == 1 && strcmp(f->aof_last_write_status, "err") == 0)
		cannot_save(out, "make room on its disk", "it cannot write its append-only file");
	if (strcmp(f->rdb_last_bgsave_status, "err") != 0)
		return;
	stops = stops_writes(n, &told);
	if (told && stops)
		cannot_save(out, "make room on its disk, then BGSAVE",
			    "its last save to disk failed");
	else if (!told)
		say_unread(n, out,
			   "its last save failed, and whether that stops writes is being read",
			   "its last save failed, and our user may not read "
			   "stop-writes-on-bgsave-error");
}

/* --- a restart ------------------------------------------------------------------------------------ */

static void judge_restart(const struct node *n, struct successor *out)
{
	const char *why = server_role_persistence_error(n);

	if (why)
		found(out, SUCCESSOR_ROLE_NOT_PERSISTED,
		      n->info.has_config_file == 0
			  ? "change --replicaof on all command lines afterwards"
			  : "make the file and its directory writable",
		      "would not keep its new role over a restart: %s", why);
}

/* --- the verdict ---------------------------------------------------------------------------------- */

static bool is_not_ready(const struct model *m, const struct node *n, struct successor *out)
{
	char left[UNITS_BYTES];

	if (full_resync_incompatible_master(m, n))
		found(out, SUCCESSOR_WORSE, "", "cannot load the data of its master's version");
	else if (n->info.loading == 1 && n->info.loading_eta_s > 0)
		found(out, SUCCESSOR_WORSE, "wait for it", "still loads its data, %s left",
		      units_age(n->info.loading_eta_s * 1000, left));
	else if (n->info.loading == 1)
		found(out, SUCCESSOR_WORSE, "wait for it", "still loads its data");
	else if (full_resync_is_running(m, n))
		found(out, SUCCESSOR_WORSE, "wait for it", "still copies its master's data");
	else
		return false;
	out->harm = "not be ready";
	return true;
}

static const struct info_facts *info_of_master(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	return master && master->info_at_ms != 0 && master->info.role == ROLE_MASTER &&
		       master->info.loading != 1
		   ? &master->info
		   : NULL;
}

static bool is_replica(const struct model *m, const struct group *g, const struct node *n)
{
	return n && n->id != model_node_resolve(m, g->master_id) && node_answers(n) &&
	       n->info.role == ROLE_REPLICA;
}

bool successor_lacks_keys(const struct model *m, const struct group *g, const struct node *replica,
			  struct successor *out)
{
	const struct info_facts *of_master = info_of_master(m, g);

	*out = (struct successor){.state = SUCCESSOR_FINE, .harm = ""};
	if (!of_master || !is_replica(m, g, replica) || replica->info.master_link_up != 1 ||
	    is_not_ready(m, replica, out))
		return false;
	judge_keys(model_node(m, g->master_id), replica, out);
	return out->state == SUCCESSOR_WORSE;
}

void successor_of(const struct model *m, const struct group *g, const struct node *replica,
		  bool with_master, struct successor *out)
{
	const struct info_facts *of_master = info_of_master(m, g);

	*out = (struct successor){.state = SUCCESSOR_FINE, .harm = ""};
	if (!is_replica(m, g, replica) || is_not_ready(m, replica, out))
		return;
	judge_disk(replica, out);
	judge_memory(m, g, replica, of_master, out);
	if (of_master) {
		const struct node *master = model_node(m, g->master_id);

		judge_modules(master, replica, out);
		judge_databases(master, replica, out);
		judge_keys(master, replica, out);
		judge_clients(of_master, &replica->info, out);
		judge_password(m, g, replica, out);
		judge_users(master, replica, out);
		judge_notifications(master, replica, out);
	}
	judge_replicas(m, g, replica, with_master, out);
	judge_restart(replica, out);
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
	if (s->cure[0] && len + strlen(s->cure) + sizeof(". ") <= size)
		text_format(out + len, size - len, ". %c%s", toupper((unsigned char)s->cure[0]),
			    s->cure + 1);
	return out;
}

/* --- the old master ------------------------------------------------------------------------------- */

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
