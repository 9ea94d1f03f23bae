#include "analysis/health/availability.h"

#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/clients/client_errors.h"
#include "model/clients/clients.h"
#include "model/cluster/slots.h"
#include "analysis/health/down_since.h"
#include "model/certificate.h"
#include "analysis/sentinel/faults.h"

/* A failover by hand pauses writes for a moment: what is over by the next look is no incident. */
#define PAUSE_BLIP_MS             800
#define CLUSTER_FAILOVER_PAUSE_MS 10000
/* One refused write a second is not in every INFO's count. */
#define ERRORS_HOLD_MS 1500
/* Our user gets the parameter one day: not asked for at each look, since each refusal is logged
 * there. */
#define BARRED_MS 600000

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

/* Where it depends on more than why they are refused: problem_kinds.h has the others. */
static void refuse_until(struct availability *s, enum denial why, const char *cure)
{
	refuse(s, why);
	text_format(s->cure, sizeof(s->cure), "%s", cure);
}

#define REASON(s, ...) text_format((s)->reason, sizeof((s)->reason), __VA_ARGS__)

/* --- one thing that may be wrong each: true when it is -------------------------------------------
 */

static bool is_recent(const struct node *n, int64_t at_ms)
{
	return at_ms != 0 && n->info_at_ms - at_ms <= ERRORS_HOLD_MS;
}

/* A script answers for the server: BUSY to all but a few commands, INFO not among them. */
static bool is_blocked(const struct node *n)
{
	for (size_t i = 0; i < n->refusal_count; i++)
		if (n->refusals[i].question == ASK_INFO && n->refusals[i].error == ERROR_BUSY)
			return true;
	return false;
}

static bool blocked(const struct node *n, struct availability *s)
{
	if (!is_blocked(n))
		return false;
	refuse(s, DENIED_BUSY);
	char script[80];
	script_text(n, script, sizeof(script));
	REASON(s, "%s blocks it", script);
	return true;
}

/* evict.c:getMaxmemoryState */
int64_t maxmemory_counted_bytes(const struct info_facts *f)
{
	return fact_add(f->used_memory_bytes,
			f->not_evicted_bytes != FACT_UNKNOWN ? -f->not_evicted_bytes : 0);
}

/* FACT_UNKNOWN: it is not limited, or nothing is known. */
static int64_t memory_used(const struct info_facts *f)
{
	return f->maxmemory_bytes > 0 ? maxmemory_counted_bytes(f) : FACT_UNKNOWN;
}

static bool evicts_volatile_only(const struct info_facts *f)
{
	return strncmp(f->maxmemory_policy, "volatile-", 9) == 0;
}

/* evict.c:performEvictions */
bool maxmemory_evicts_nothing(const struct info_facts *f)
{
	return strcmp(f->maxmemory_policy, "noeviction") == 0 ||
	       (evicts_volatile_only(f) && f->volatile_keys == 0);
}

static bool out_of_memory(const struct node *n, struct availability *s)
{
	const struct info_facts *f = &n->info;
	int64_t used = memory_used(f), most = f->maxmemory_bytes;
	char bytes[UNITS_BYTES];
	if (used == FACT_UNKNOWN)
		return false;
	/* At the brim each client that comes or goes decides: then its count of errors tells. */
	bool refuses = is_recent(n, n->denials.oom_ms) && used >= most - most / 20;
	if (!refuses && !(used > most && maxmemory_evicts_nothing(f)))
		return false;
	refuse(s, DENIED_MEMORY);
	REASON(s, "out of memory (maxmemory %s, %s%s)", units_bytes(most, bytes),
	       f->maxmemory_policy, evicts_volatile_only(f) ? ", no key expires" : "");
	return true;
}

int maxmemory_warning_percent(const struct node *n)
{
	const struct info_facts *f = &n->info;
	int64_t used = memory_used(f);
	if (used == FACT_UNKNOWN || !maxmemory_evicts_nothing(f) ||
	    used < f->maxmemory_bytes / 10 * 9)
		return 0;
	return (int)((double)used * 100. / (double)f->maxmemory_bytes);
}

static bool append_only_fails(const struct info_facts *f)
{
	return f->aof_enabled == 1 && strcmp(f->aof_last_write_status, "err") == 0;
}

static bool save_fails(const struct info_facts *f)
{
	return strcmp(f->rdb_last_bgsave_status, "err") == 0;
}

/* server.c:writeCommandsDeniedByDiskError. Whether a failed save counts depends on two settings, on
 * which the answer to PING does as well. */
static bool cannot_save(const struct node *n, struct availability *s)
{
	const struct info_facts *f = &n->info;
	const struct node_denials *d = &n->denials;
	bool appends = !append_only_fails(f), pinged = d->ping_ms != 0 && d->ping != ERROR_NOPERM;
	if (appends && !save_fails(f))
		return false;
	if (pinged ? d->ping != ERROR_MISCONF : appends && !is_recent(n, d->misconf_ms)) {
		if (!pinged)
			s->state = AVAILABILITY_UNKNOWN;
		return false;
	}
	/* The append-only file is written again by itself; the next save can be an hour away. */
	refuse_until(s, DENIED_DISK,
		     appends ? "make room on its disk, then BGSAVE" : "make room on its disk");
	REASON(s,
	       appends ? "its last save to disk failed" : "it cannot write its append-only file");
	return true;
}

/* replication.c:checkGoodReplicasStatus. The bound is no part of INFO. */
static bool too_few_replicas(const struct node *n, struct availability *s)
{
	bool told;
	int64_t good = n->info.good_replicas;
	int64_t wanted = server_config_of(n, CONFIG_MIN_REPLICAS, &told);
	if (good == FACT_UNKNOWN)
		return false;
	if (good > 0 && !told && !is_recent(n, n->denials.noreplicas_ms)) {
		s->state = AVAILABILITY_UNKNOWN;
		REASON(s, "%lld replicas in time; unknown whether min-replicas-to-write needs more",
		       (long long)good);
		return false;
	}
	if (good > 0 && told && good >= wanted)
		return false;
	refuse(s, DENIED_REPLICAS);
	if (!told)
		REASON(s, "too few replicas: %lld in time, min-replicas-to-write needs more",
		       (long long)good);
	else
		REASON(s, "too few replicas: %lld in time, min-replicas-to-write is %lld",
		       (long long)good, (long long)wanted);
	return true;
}

/* A cluster's master pauses writes for the replica that is to take over, and Redis does not say so. CLIENT UNPAUSE has no
 * effect on that since 7.0; before, the writes that it lets through are lost. Such a pause is over in time
 * (cluster_legacy.c: CLUSTER_MF_TIMEOUT, CLUSTER_MF_PAUSE_MULT), whatever becomes of the failover. */
static bool may_be_handing_over(const struct node *n)
{
	return n->info.mode == MODE_CLUSTER && n->info.paused_reason[0] == '\0' &&
	       n->denials.paused_seen_ms - n->denials.paused_ms <= CLUSTER_FAILOVER_PAUSE_MS;
}

/* Who pauses them, and how it ends: networking.c:getPausedReason of Valkey; replication.c:failoverCommand
 * pauses in all versions. */
static void tell_pause(const struct node *n, bool watched, struct availability *s)
{
	const struct info_facts *f = &n->info;
	static const struct {
		const char *paused_reason, *words, *cure;
	} others[] = {
	    {"failover_in_progress", "paused by a failover of the cluster",
	     "wait, it ends by itself"},
	    {"slot_migration_in_progress", "paused by a slot migration", "wait, it ends by itself"},
	    {"shutdown_in_progress", "paused by SHUTDOWN, which waits for replicas",
	     "end it by SHUTDOWN ABORT"},
	};
	if (f->failover_state[0] != '\0' && strcmp(f->failover_state, "no-failover") != 0) {
		REASON(s, "paused by FAILOVER, which waits for a replica");
		/* Valkey's Sentinels send CLIENT PAUSE as well. */
		refuse_until(s, DENIED_PAUSE,
			     watched ? "end it by FAILOVER ABORT and CLIENT UNPAUSE"
				     : "end it by FAILOVER ABORT");
		return;
	}
	if (may_be_handing_over(n)) {
		REASON(s, "paused by CLUSTER FAILOVER, or by CLIENT PAUSE");
		refuse_until(s, DENIED_PAUSE, "wait 10 s, a failover ends it by itself");
		return;
	}
	REASON(s, "paused by CLIENT PAUSE");
	refuse_until(s, DENIED_PAUSE, "end it by CLIENT UNPAUSE");
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		if (strcmp(f->paused_reason, others[i].paused_reason) == 0) {
			REASON(s, "%s", others[i].words);
			refuse_until(s, DENIED_PAUSE, others[i].cure);
		}
}

static bool writes_paused(const struct node *n, bool watched, struct availability *s)
{
	if (n->denials.paused_ms == 0)
		return false;
	tell_pause(n, watched, s);
	if (n->denials.paused_seen_ms - n->denials.paused_ms < PAUSE_BLIP_MS)
		s->state = AVAILABILITY_DEGRADED;
	return true;
}

/* networking.c:acceptCommonHandler. Who is connected is served. */
static bool no_room(const struct node *n, struct availability *s)
{
	const struct info_facts *f = &n->info;
	int64_t most = f->maxclients;
	if (!clients_near_maxclients(f))
		return false;
	/* One that went may have made room for the next one that is turned away. */
	bool refuses = is_recent(n, n->denials.turned_away_ms);
	if (!refuses && clients_counted_for_maxclients(f) < most)
		return false;
	refuse(s, DENIED_FULL);
	if (!refuses)
		s->state = AVAILABILITY_DEGRADED;
	REASON(s, "full: all %lld connections of maxclients are taken", (long long)most);
	return true;
}

/* Connections that exist are served; new ones fail in the handshake. */
static bool certificate_expired(const struct node *n, struct availability *s)
{
	if (!certificate_has_expired(n))
		return false;
	refuse(s, DENIED_CERTIFICATE);
	REASON(s, "no new clients: a certificate has expired");
	return true;
}

/* It told us so when we came. */
static bool full_for_us(const struct node *n, struct availability *s)
{
	if (n->link.lost_ms == 0 || n->link.error != ERROR_MAXCLIENTS)
		return false;
	refuse(s, DENIED_FULL);
	REASON(s, "full: maxclients reached");
	return true;
}

bool node_rejects_our_password(const struct node *n)
{
	return n->link.state == LINK_AUTH_ERROR &&
	       (n->link.error == ERROR_NOAUTH || n->link.error == ERROR_WRONGPASS);
}

/* --- a master ------------------------------------------------------------------------------------
 */

/* Nothing can be asked of it. */
static void judge_silent(const struct model *m, const struct group *g, const struct node *n,
			 struct availability *s)
{
	if (n->link.state == LINK_SILENT && n->link.error == ERROR_PAUSED) {
		/* CLIENT UNPAUSE would wait as well, and after a restart the master may be empty. */
		refuse_until(s, DENIED_PAUSE, "wait");
		s->reads_too = true;
		REASON(s, "all commands are paused by CLIENT PAUSE ALL");
		return;
	}
	/* The Sentinels call it down where they have no password either; clients may have one. */
	if (g->view_count > 0 && node_rejects_our_password(n)) {
		REASON(s, "the master refuses our password");
		return;
	}
	if (!full_for_us(n, s) && !certificate_expired(n, s) &&
	    (n->said_down || (n->link.lost_ms != 0 && node_is_lost_by_peers(m, n)))) {
		refuse(s, DENIED_DOWN);
		REASON(s, "the master is down");
	}
}

/* What keeps reads and writes away alike. */
static bool judge_both(const struct model *m, const struct group *g, const struct node *n,
		       struct availability *s)
{
	if (n == NULL) {
		refuse(s, DENIED_NO_MASTER);
		REASON(s, "no master");
		return true;
	}
	if (n->link.state != LINK_UP) {
		judge_silent(m, g, n, s);
		return true;
	}
	if (blocked(n, s) || !node_answers(n))
		return true;
	s->state = AVAILABILITY_OK;
	s->refused_per_s = n->denials.per_s;
	if (n->info.loading == 1) {
		refuse(s, DENIED_LOADING);
		REASON(s, "loading its data");
		return true;
	}
	return false;
}

static bool cluster_down(const struct node *n, struct availability *s)
{
	if (n->info.mode == MODE_CLUSTER && n->cluster_info_at_ms == 0)
		s->state = AVAILABILITY_UNKNOWN;
	if (n->cluster_info_at_ms == 0 || n->cluster_info.state_ok)
		return false;
	refuse(s, DENIED_CLUSTER);
	REASON(s, "the cluster is down");
	return true;
}

/* A master that lost them, and has not heard of it yet: no client asks it for a key. */
static bool has_no_slots(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	return d != NULL && d->cluster != NULL && d->cluster->mapped &&
	       slot_count_of(d, n->id) == 0;
}

static void judge_writes(const struct model *m, const struct group *g, struct availability *s)
{
	const struct node *n = model_node(m, g->master_id);
	if (n != NULL && node_answers(n) && n->info.loading == 1 && has_no_slots(m, n)) {
		s->state = AVAILABILITY_OK;
		return;
	}
	if (judge_both(m, g, n, s) || cluster_down(n, s))
		return;
	if (n->info.role == ROLE_REPLICA || sentinels_misdirect(m, g)) {
		refuse(s, DENIED_REPLICA);
		REASON(s, "the node that should be master is a replica");
		return;
	}
	if (!out_of_memory(n, s) && !cannot_save(n, s) && !too_few_replicas(n, s) &&
	    !writes_paused(n, g->view_count > 0, s) && !certificate_expired(n, s))
		no_room(n, s);
	if (s->state == AVAILABILITY_REFUSED && has_no_slots(m, n))
		*s = (struct availability){.state = AVAILABILITY_OK,
					   .refused_per_s = s->refused_per_s};
}

/* What others tell of the same outage as well has their time. */
static int64_t refused_since(const struct model *m, const struct group *g, enum denial why)
{
	const struct node *master = model_node(m, g->master_id);
	const struct deployment *d = model_deployment(m, g->deployment_id);
	if (why == DENIED_DOWN && master != NULL)
		return node_down_since(m, master);
	if (why == DENIED_CLUSTER && d != NULL && d->cluster != NULL && d->cluster->down)
		return cluster_down_since(m, d);
	/* A script has run since the last answer, whatever else was told of that silence. */
	if (why == DENIED_BUSY && master != NULL && g->writes.refused && g->writes.since_ms != 0)
		return master->info_at_ms;
	return g->writes.refused ? g->writes.since_ms : 0;
}

void availability_of_writes(const struct model *m, const struct group *g, int64_t now_ms,
			    struct availability *out)
{
	(void)now_ms;
	*out = (struct availability){.refused_per_s = FACT_UNKNOWN_DOUBLE};
	judge_writes(m, g, out);
	if (out->state == AVAILABILITY_REFUSED)
		out->since_ms = refused_since(m, g, out->why);
}

/* cluster.c:getNodeByQuery: where cluster-allow-reads-when-down is set, keys can be read on. */
static void judge_reads_when_down(const struct node *n, struct availability *s)
{
	bool told;
	if (server_config_of(n, CONFIG_READS_WHEN_DOWN, &told) == 1)
		*s = (struct availability){.state = AVAILABILITY_OK,
					   .refused_per_s = s->refused_per_s};
	else if (!told)
		s->state = AVAILABILITY_UNKNOWN;
}

void availability_of_reads(const struct model *m, const struct group *g, int64_t now_ms,
			   struct availability *out)
{
	const struct node *n = model_node(m, g->master_id);
	(void)now_ms;
	*out = (struct availability){.refused_per_s = FACT_UNKNOWN_DOUBLE};
	if (!judge_both(m, g, n, out)) {
		if (cluster_down(n, out))
			judge_reads_when_down(n, out);
		else if (!certificate_expired(n, out))
			no_room(n, out);
	}
	if (out->state == AVAILABILITY_REFUSED)
		out->since_ms = refused_since(m, g, out->why);
}

void availability_of_replica_reads(const struct node *n, struct availability *out)
{
	*out = (struct availability){.refused_per_s = FACT_UNKNOWN_DOUBLE};
	if (full_for_us(n, out) || n->link.state != LINK_UP || blocked(n, out) || !node_answers(n))
		return;
	/* How many is not known: most errors of a replica are writes that went to the wrong server. */
	out->state = AVAILABILITY_OK;
	if (n->info.loading == 1) {
		refuse(out, DENIED_LOADING);
		REASON(out, "loading its data");
	} else if (n->info.master_link_up == 0 && n->denials.ping == ERROR_MASTERDOWN) {
		refuse(out, DENIED_STALE);
		REASON(out, "its master is lost, replica-serve-stale-data is no");
	} else if (cluster_down(n, out)) {
		judge_reads_when_down(n, out);
	}
}

bool node_refuses_all_clients(const struct node *n)
{
	struct availability s;
	availability_of_replica_reads(n, &s);
	return n->info_at_ms == 0 && n->group_id == 0 && !n->is_sentinel &&
	       s.state == AVAILABILITY_REFUSED;
}

/* No master is known: who turns everybody away may be one. */
static void judge_strangers(const struct model *m, const struct deployment *d,
			    struct availability *out)
{
	const struct node *n;
	size_t cursor = 0;
	while ((n = model_next_member(m, d->id, &cursor)) != NULL)
		if (node_refuses_all_clients(n)) {
			availability_of_replica_reads(n, out);
			return;
		}
}

void availability_of_all_writes(const struct model *m, const struct deployment *d, int64_t now_ms,
				struct availability *out)
{
	size_t refused = 0;
	*out = (struct availability){.state = d->group_count > 0 ? AVAILABILITY_OK
								 : AVAILABILITY_UNKNOWN,
				     .refused_per_s = d->group_count > 0 ? 0 : FACT_UNKNOWN_DOUBLE};
	for (size_t i = 0; i < d->group_count; i++) {
		struct availability s;
		double sum = out->refused_per_s;
		availability_of_writes(m, d->groups[i], now_ms, &s);
		sum = sum < 0 || s.refused_per_s < 0 ? FACT_UNKNOWN_DOUBLE : sum + s.refused_per_s;
		refused += s.state == AVAILABILITY_REFUSED;
		if ((s.state == AVAILABILITY_REFUSED && refused == 1) ||
		    (s.state != AVAILABILITY_OK && out->state == AVAILABILITY_OK))
			*out = s;
		out->refused_per_s = sum;
	}
	if (d->group_count == 0)
		judge_strangers(m, d, out);
	if (refused == 0 || d->group_count == 1)
		return;
	char reason[sizeof(out->reason)];
	text_format(reason, sizeof(reason), "%s", out->reason);
	REASON(out, "%zu of %zu masters: %s", refused, d->group_count, reason);
}

/* --- what else is to be asked --------------------------------------------------------------------
 */

bool availability_needs_ping(const struct node *n)
{
	const struct info_facts *f = &n->info;
	if (!node_answers(n) || n->is_sentinel)
		return false;
	if (save_fails(f) || append_only_fails(f))
		return true;
	return f->role == ROLE_REPLICA && f->master_link_up == 0;
}

bool availability_needs_client_list(const struct node *n, int64_t now_ms)
{
	const struct info_facts *f = &n->info;
	const struct node_denials *d = &n->denials;
	if (!node_answers(n) || n->is_sentinel || f->role != ROLE_MASTER ||
	    f->paused_reason[0] != '\0' || f->blocked_clients <= 0 || now_ms < d->clients_ms)
		return false;
	return d->paused_ms != 0 || f->blocked_clients > d->waiting || (d->moved && d->still);
}

bool availability_needs_second_poll(const struct node *n)
{
	struct availability s = {.state = AVAILABILITY_OK};
	const struct info_facts *f = &n->info;
	if (!node_answers(n) || n->is_sentinel || f->role != ROLE_MASTER)
		return false;
	if (writes_paused(n, false, &s) || no_room(n, &s))
		return s.state == AVAILABILITY_DEGRADED;
	/* It refused some since its start: now as well? */
	bool brimful = f->maxmemory_bytes > 0 &&
		       f->used_memory_bytes >= f->maxmemory_bytes - f->maxmemory_bytes / 20;
	return (f->errors_oom > 0 && brimful) || (f->errors_noreplicas > 0 && f->good_replicas > 0);
}
