/* The placeholders of problem texts for a running server: its clients, its data and its
 * resources. */
#include <string.h>

#include "analysis/drift/modules.h"
#include "analysis/drift/resync_check.h"
#include "analysis/failover/successor.h"
#include "analysis/health/availability.h"
#include "analysis/health/details_private.h"
#include "analysis/host/host.h"
#include "analysis/lost_writes/advice.h"
#include "analysis/replication/data_loss.h"
#include "analysis/sentinel/promotion_acl.h"
#include "analysis/state/group_state.h"
#include "analysis/state/server_state.h"
#include "analysis/state/transition.h"
#include "base/units.h"
#include "model/clients/client_errors.h"
#include "model/clients/clients.h"
#include "model/health/peer_limits.h"
#include "model/lost_writes/lost_writes.h"
#include "model/node_settings.h"
#include "model/replication/full_resync.h"
#include "model/replication/lag_meter.h"
#include "model/replication/rdb_version.h"

/* --- refused commands, clients and their users ------------------------------------------------ */

/* Returns whether the node serves its clients: writes for a master, else reads. */
static struct availability service_of(const struct detail *d)
{
	struct availability s;

	if (node_is_master_of(d->m, d->n, d->g))
		availability_of_writes_undated(d->m, d->g, &s);
	else
		availability_of_replica_reads(d->n, &s);
	return s;
}

static void refusal_reason(const struct detail *d)
{
	const struct availability s = service_of(d);

	WRITE(d, "%s", s.reason);
}

static void refusal_advice(const struct detail *d)
{
	const struct availability s = service_of(d);

	WRITE(d, "%s", s.advice);
}

static void paused_commands(const struct detail *d)
{
	WRITE(d, service_of(d).reads_too ? "reads and writes" : "writes");
}

/* Returns the client that causes that fault on the node; NULL if it was not identified. */
static const struct culprit *known_client(const struct detail *d, enum client_fault fault)
{
	const struct culprit *c = culprit_of(d->n, fault);

	return c && c->addr[0] ? c : NULL;
}

static void client(const struct detail *d)
{
	const struct culprit *c = known_client(d, d->p->what);

	if (c)
		culprit_text(c, d->out, d->size);
}

static void client_address(const struct detail *d)
{
	const struct culprit *c = known_client(d, d->p->what);

	if (c)
		WRITE(d, "%s", c->addr);
}

static void client_command(const struct detail *d)
{
	const struct culprit *c = known_client(d, d->p->what);

	if (c)
		WRITE(d, "%s", c->command);
}

static void client_monitors(const struct detail *d)
{
	const struct culprit *c = known_client(d, d->p->what);

	if (c && strcmp(c->command, "monitor") == 0)
		WRITE(d, "MONITOR");
}

static void sentinels_user(const struct detail *d)
{
	const struct culprit *c = known_client(d, FAULT_NO_HELLO);

	if (c)
		WRITE(d, "%s", c->user);
}

static void login_user(const struct detail *d)
{
	const struct culprit *login = culprit_of(d->n, FAULT_WRONG_PASSWORD);

	if (login && strcmp(login->user, UNNAMED_USER) != 0)
		WRITE(d, "%s", login->user);
}

static void denied_command(const struct detail *d)
{
	const char *user = "";
	const char *command = promotion_denied_command(d->n, &user);

	if (command)
		WRITE(d, "%s", command);
}

static void denied_user(const struct detail *d)
{
	const char *user = "";

	if (promotion_denied_command(d->n, &user))
		WRITE(d, "%s", user);
}

static const struct {
	const char *subject, *setting;
} size_limits[FAULT_COUNT] = {
    [FAULT_OUTPUT_LIMIT] = {"answers", "client-output-buffer-limit"},
    [FAULT_QUERY_LIMIT] = {"commands", "client-query-buffer-limit"},
    [FAULT_MEMORY_LIMIT] = {"buffers", "maxmemory-clients"},
};

static void oversized(const struct detail *d)
{
	const char *subject = size_limits[d->p->what].subject;

	WRITE(d, "%s", subject ? subject : "buffers");
}

static void size_limit(const struct detail *d)
{
	const char *setting = size_limits[d->p->what].setting;

	WRITE(d, "%s", setting ? setting : "a limit");
}

/* --- replication, persistence and data loss --------------------------------------------------- */

static void missing_module(const struct detail *d)
{
	struct module_difference module;

	if (modules_find_missing(d->n, d->other, &module))
		WRITE(d, "%s", module.name);
}

/* Writes the node's name if it is up and has replica-priority 0. */
static void zero_priority_replica(const struct detail *d)
{
	if (node_answers(d->n) && !d->n->said_down && d->n->info.priority == 0)
		WRITE(d, "%s", NAME(d, d->n));
}

static void sync_fault(const struct detail *d)
{
	struct replication_fault fault;

	if (replication_fault_of(d->m, d->n, d->now_ms, &fault))
		WRITE(d, "%s", fault.text);
}

static void sync_advice(const struct detail *d)
{
	struct replication_fault fault;

	if (replication_fault_of(d->m, d->n, d->now_ms, &fault))
		WRITE(d, "%s", fault.advice);
}

/* Writes what must be fixed before a full resync, besides what the problem's advice names. */
static void login_fault(const struct detail *d)
{
	struct replication_fault fault;

	if (replication_fault_of(d->m, d->n, d->now_ms, &fault) && fault.cause == LINK_FAULT_LOGIN)
		WRITE(d, "likely cannot log in");
}

static void resync_repeats(const struct detail *d)
{
	if (full_resync_repeats(d->n))
		WRITE(d, "resyncs repeatedly");
}

static void before_resync(const struct detail *d)
{
	const struct node *master = d->other ? d->other : model_node(d->m, d->n->upstream_id);
	enum resync_obstacle advised = OBSTACLE_NONE;
	char remedy[RESYNC_REMEDY_BYTES];

	if (d->p->kind == PROBLEM_DATABASES_FEW)
		advised = OBSTACLE_DATABASES;
	else if (d->p->kind == PROBLEM_SKIPS_COMMANDS)
		advised = OBSTACLE_VERSION;
	resync_check(d->n, master, advised, remedy);
	WRITE(d, "%s", remedy);
}

static void databases_setting(const struct detail *d)
{
	WRITE(d, "%s", server_config_name(server_databases_setting(d->n)));
}

static void candidate_flaw(const struct detail *d)
{
	struct successor s;

	successor_of(d->m, d->g, d->n, false, &s);
	WRITE(d, "%s", s.text);
}

static void candidate_harm(const struct detail *d)
{
	struct successor s;

	successor_of(d->m, d->g, d->n, false, &s);
	WRITE(d, "%s", s.harm);
}

static void candidate_remedy(const struct detail *d)
{
	struct successor s;

	successor_of(d->m, d->g, d->n, false, &s);
	WRITE(d, "%s", s.remedy);
}

static void missing_keys(const struct detail *d)
{
	struct successor s;

	if (successor_lacks_keys(d->m, d->g, d->n, &s))
		WRITE(d, "%s", s.text);
}

static void missing_keys_remedy(const struct detail *d)
{
	struct successor s;

	if (successor_lacks_keys(d->m, d->g, d->n, &s))
		WRITE(d, "%s", s.remedy);
}

static void restart_cause(const struct detail *d)
{
	if (d->n->restart_cause == RESTART_LOADING)
		WRITE(d, "it ends while it loads its data");
	else if (d->n->restart_cause == RESTART_DISK)
		WRITE(d, "it cannot write to its disk");
}

static void failed_saves(const struct detail *d)
{
	const struct streak *s = &d->n->failed_saves;
	char took[UNITS_BYTES];

	if (s->count > 1 && streak_is_active(s, SAVES_GAP_MS, d->now_ms))
		WRITE(d, "%lld saves failed in %s", (long long)s->count,
		      units_age(s->last_ms - s->first_ms, took));
}

static void loss_text(const struct detail *d)
{
	struct data_loss loss;

	if (data_loss_of(d->m, d->g, d->now_ms, &loss))
		WRITE(d, "%s", loss.text);
}

static void loss_summary(const struct detail *d)
{
	struct data_loss loss;

	if (data_loss_of(d->m, d->g, d->now_ms, &loss))
		WRITE(d, "%s", loss.summary);
}

/* A replica can be ahead of its master by heartbeats or expiry alone, which proves no loss. */
static void loss_claim(const struct detail *d)
{
	char text[SENTENCE_BYTES];
	bool is_proved = data_loss_verdict(d->m, d->g, text) == VERDICT_LOST;

	WRITE(d, "%s", is_proved ? "lost its data" : "may have lost data");
}

static void lost_data(const struct detail *d)
{
	const struct node *master = model_node(d->m, d->g->master_id);
	char text[SENTENCE_BYTES];

	if ((master && master->info.keys == 0) ||
	    data_loss_verdict(d->m, d->g, text) == VERDICT_LOST)
		WRITE(d, "the data");
}

static void failing_phase(const struct detail *d)
{
	if (server_phase_keeps_failing(d->m, d->n))
		WRITE(d, "%s", full_resync_is_running(d->m, d->n) ? "resync" : "load");
}

static void kept_writes(const struct detail *d)
{
	const struct kept_writes *k = group_data_state(d->g).kept;

	if (k)
		lost_writes_text(&k->facts, k->old_master, d->out);
}

static void kept_advice(const struct detail *d)
{
	lost_writes_advice(d->s, d->g, d->out, d->size);
}

static void lag_bound(const struct detail *d)
{
	if (d->p->count == DELAY_AT_LEAST)
		WRITE(d, "at least");
	else if (d->p->count != DELAY_EXACT)
		WRITE(d, "%s", d->p->count == DELAY_ABOUT ? "about" : "up to");
}

static void version(const struct detail *d)
{
	char text[SERVER_TEXT_BYTES];

	WRITE(d, "%s", server_version_text(d->n, text));
}

static void other_version(const struct detail *d)
{
	char text[SERVER_TEXT_BYTES];

	WRITE(d, "%s", server_version_text(d->other, text));
}

/* --- the measurements that an operator decides by, where no cure is proven -------------------- */

#define ADD_FACT(d, ...) (WRITE(d, "%s", (d)->out[0] ? "; " : ""), WRITE(d, __VA_ARGS__))

static void peers_maxmemory(const struct detail *d)
{
	char text[PEER_LIMIT_BYTES];

	WRITE(d, "%s", peer_limit_text(d->m, d->n, LIMIT_MAXMEMORY, text));
}

static void peers_maxclients(const struct detail *d)
{
	char text[PEER_LIMIT_BYTES];

	WRITE(d, "%s", peer_limit_text(d->m, d->n, LIMIT_MAXCLIENTS, text));
}

/* Writes "40 on this server, 200 on the replicas", if their limit is higher. */
static void add_limit(const struct detail *d, enum server_limit limit, const char *own)
{
	char theirs[PEER_LIMIT_BYTES];

	if (!peer_limit_text(d->m, d->n, limit, theirs)[0])
		return;
	if (limit == LIMIT_MAXCLIENTS && d->n->info.maxclients <= 0)
		ADD_FACT(d, "%s", theirs);
	else
		ADD_FACT(d, "%s on this server, %s", own, theirs);
}

static void add_blocked_clients(const struct detail *d)
{
	int64_t blocked = d->n->info.blocked_clients, most = d->n->denials.most_blocked;

	if (blocked != FACT_UNKNOWN && blocked * 2 < most)
		ADD_FACT(d, "blocked clients fell from %lld to %lld", (long long)most,
			 (long long)blocked);
}

static void memory_facts(const struct detail *d)
{
	char own[UNITS_BYTES];

	add_limit(d, LIMIT_MAXMEMORY, units_bytes(d->n->info.maxmemory_bytes, own));
	add_blocked_clients(d);
}

static void connection_facts(const struct detail *d)
{
	const struct clients *c = node_clients(d->n);
	char own[UNITS_BYTES];

	add_limit(d, LIMIT_MAXCLIENTS, units_exact(d->n->info.maxclients, own));
	for (size_t i = 0; c && i < c->application_count; i++) {
		const struct application *a = &c->applications[i];

		if (a->count * 2 > c->total && a->host[0])
			ADD_FACT(d, "%lld from %s", (long long)a->count,
				 a->name[0] ? a->name : a->host);
	}
}

static void disk_facts(const struct detail *d)
{
	char dir[SETTING_VALUE_BYTES];

	if (settings_value(d->n, "dir", dir))
		ADD_FACT(d, "dir %s", dir);
}

/* The master's counters show whether a replica's attempts arrive, and how they end. */
static void link_facts(const struct detail *d)
{
	const struct node *master =
	    node_says_master(d->n) ? d->n : model_node(d->m, d->n->upstream_id);

	if (!master || !node_answers(master) || master->info.sync_full == FACT_UNKNOWN ||
	    master->info.sync_partial_ok == FACT_UNKNOWN)
		return;
	ADD_FACT(d, "%s answers, and has served %lld full and %lld partial resyncs",
		 NAME(d, master), (long long)master->info.sync_full,
		 (long long)master->info.sync_partial_ok);
}

static void lag_facts(const struct detail *d)
{
	const struct node *master = model_node(d->m, d->n->upstream_id);
	const struct info_facts *f = &d->n->info;
	char sent[UNITS_BYTES];

	if (master && master->info.master_repl_offset > f->slave_repl_offset &&
	    f->slave_repl_offset != FACT_UNKNOWN)
		ADD_FACT(d, "%s of writes not applied yet",
			 units_bytes(master->info.master_repl_offset - f->slave_repl_offset, sent));
	if (f->master_last_io_s >= 0)
		ADD_FACT(d, "last data from its master %lld s ago", (long long)f->master_last_io_s);
	if (f->paused_reason[0] && strcmp(f->paused_reason, "none") != 0)
		ADD_FACT(d, "it is paused");
}

/* A replica that shares a Sentinel's host, and reaches the master, rules out the network. */
static void replica_beside_sentinel(const struct detail *d)
{
	FOR_EACH_NODE(replica, d->m, d->d->id) {
		if (!server_is_linked(replica) || replica->upstream_id != d->n->id)
			continue;
		FOR_EACH_ANSWERING_VIEW(v, d->m, d->g)
			if (nodes_share_host(replica, model_node(d->m, v->sentinel_id))) {
				WRITE(d,
				      "%s reaches it from a Sentinel's host, but has its own bind "
				      "and tls-replication",
				      NAME(d, replica));
				return;
			}
	}
}

const struct placeholder server_placeholders[] = {
    {"oversized", oversized, 0},
    {"size limit", size_limit, 0},
    {"refusal", refusal_reason, NODE},
    {"cure", refusal_advice, NODE},
    {"what waits", paused_commands, NODE},
    {"client", client, NODE},
    {"client address", client_address, NODE},
    {"its command", client_command, NODE},
    {"monitor", client_monitors, NODE},
    {"their user", sentinels_user, NODE},
    {"login user", login_user, NODE},
    {"denied command", denied_command, NODE},
    {"denied user", denied_user, NODE},
    {"version", version, NODE},
    {"other version", other_version, OTHER},
    {"module", missing_module, NODE | OTHER},
    {"barred", zero_priority_replica, NODE},
    {"sync", sync_fault, NODE},
    {"sync advice", sync_advice, NODE},
    {"before resync", before_resync, NODE},
    {"databases setting", databases_setting, NODE},
    {"login fault", login_fault, NODE},
    {"resync repeats", resync_repeats, NODE},
    {"its flaw", candidate_flaw, NODE | GROUP},
    {"harm", candidate_harm, NODE | GROUP},
    {"its cure", candidate_remedy, NODE | GROUP},
    {"missing keys", missing_keys, NODE | GROUP},
    {"cure of that", missing_keys_remedy, NODE | GROUP},
    {"why it ends", restart_cause, NODE},
    {"failed saves", failed_saves, NODE},
    {"loss", loss_text, GROUP},
    {"lost", loss_summary, GROUP},
    {"lost its data", loss_claim, GROUP},
    {"lost data", lost_data, GROUP},
    {"failing phase", failing_phase, NODE},
    {"kept writes", kept_writes, GROUP},
    {"kept advice", kept_advice, GROUP},
    {"bound", lag_bound, 0},
    {"memory facts", memory_facts, NODE},
    {"connection facts", connection_facts, NODE},
    {"their maxmemory", peers_maxmemory, NODE},
    {"their maxclients", peers_maxclients, NODE},
    {"disk facts", disk_facts, NODE},
    {"link facts", link_facts, NODE},
    {"lag facts", lag_facts, NODE},
    {"replica beside", replica_beside_sentinel, NODE | GROUP},
    {NULL, NULL, 0},
};
