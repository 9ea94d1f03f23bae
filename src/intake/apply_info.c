/* INFO: a node's word on itself, and a master's word on its replicas. */
#include <stdio.h>
#include <string.h>

#include "analysis/clients/client_recovery.h"
#include "analysis/replication/redundancy.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/clients/client_errors.h"
#include "model/clients/clients.h"
#include "model/cluster/masterless.h"
#include "model/cluster/reset.h"
#include "model/copies/copy_record.h"
#include "model/replication/catch_up.h"
#include "model/replication/lag_meter.h"
#include "model/replication/shared_history.h"
#include "model/replication/stale_replica.h"
#include "model/connect_probe.h"
#include "model/store.h"
#include "model/series.h"
#include "model/change.h"
#include "model/phase.h"
#include "model/alias.h"
#include "model/route.h"
#include "model/failover/manager.h"

/* Keeps the node's own copy; the replicas array is reused. */
static void copy_info(struct node *n, const struct info_facts *f)
{
	struct info_replica *replicas = n->info.replicas;
	size_t cap = n->info.replica_cap;
	if (f->replica_count > 0)
		replicas = mem_grow(replicas, &cap, f->replica_count, sizeof(*replicas));
	for (size_t i = 0; i < f->replica_count; i++) {
		replicas[i] = f->replicas[i];
		bound_number(&replicas[i].offset);
		bound_number(&replicas[i].lag_s);
		bound_number(&replicas[i].lag_records);
	}
	n->info = *f;
	n->info.replicas = replicas;
	n->info.replica_cap = cap;
}

static void bound_numbers(struct info_facts *f)
{
#define X(kind, member, name) bound_number(&f->member);
	INFO_ALL_NUMBERS(X)
#undef X
}

/* The run id is the process: a new one means a restart, one that we know at another address means
 * that both addresses are one node. An address that answered as one known process and now answers as
 * another one is a moving one (a virtual IP, a service name): what it was goes on elsewhere.
 * Returns the node to go on with. */
static struct node *apply_run_id(struct model *m, struct node *n, const char *run_id)
{
	if (run_id[0] == '\0' || strcmp(n->run_id, run_id) == 0)
		return n;
	struct node *same = node_by_key(m, "run:", run_id);
	if (n->run_id[0] != '\0' && same != NULL && same != n) {
		node_part(m, n);
	} else if (n->run_id[0] != '\0') {
		node_drop_key(m, n, "run:", n->run_id);
		model_node_event(m, EVENT_RESTARTED, n, "restarted");
		repeats_note_restart(m, n);
		n->returned_ms = m->now_ms;
	}
	snprintf(n->run_id, sizeof(n->run_id), "%.*s", ID_BYTES - 1, run_id);
	if (same != NULL && same != n)
		n = node_merge(m, same, n);
	node_add_key(m, n, "run:", run_id);
	return way_by_run_id(m, n);
}

static void apply_mode(struct model *m, struct node *n, const struct info_facts *f)
{
	struct deployment *d = deployment_get(m, n->deployment_id);
	if (!n->mode_known) {
		n->mode_known = true;
		m->changed |= TOPIC_NODES | TOPIC_TOPOLOGY;
	}
	bool sentinel = f->mode == MODE_SENTINEL;
	if (n->is_sentinel != sentinel) {
		n->is_sentinel = sentinel;
		m->changed |= TOPIC_NODES;
	}
	if (d == NULL)
		return;
	if (sentinel)
		deployment_set_kind(m, d, KIND_SENTINEL);
	else if (f->mode == MODE_CLUSTER && d->kind != KIND_SENTINEL)
		deployment_set_kind(m, d, KIND_CLUSTER);
	else if (d->kind == KIND_UNKNOWN)
		deployment_set_kind(m, d, KIND_REPLICATION);
}

/* Whether the first INFO moves a node: where others have listed it, it mostly says what they do. Of a thousand
 * nodes each one's would else work out all groups anew. */
static bool finds_its_place(const struct model *m, const struct deployment *d, const struct node *n,
			    const struct info_facts *f)
{
	const struct group *g = model_group(m, n->group_id);
	if (d->kind == KIND_REPLICATION || g == NULL || f->role == ROLE_UNKNOWN)
		return true;
	if (model_node_resolve(m, g->master_id) == n->id)
		return f->role != ROLE_MASTER || n->upstream_id != 0;
	const struct node *up = f->role == ROLE_REPLICA ? node_by_addr(m, &f->master) : NULL;
	return up == NULL || up == n || model_node_resolve(m, n->upstream_id) != up->id;
}

void node_say_role(struct model *m, const struct node *n, enum event_what what)
{
	static const char *const details[EVENT_WHAT_COUNT] = { [WHAT_ELSE] = "master -> replica",
							       [WHAT_PROMOTION] = "replica -> master",
							       [WHAT_RESET] = "reset: replica -> master" };
	model_event_of(m, n, (struct event_args){ .kind = EVENT_OWN_ROLE_CHANGED, .what = what,
						  .detail = details[what], .by = n });
}

static void apply_own_role(struct model *m, struct node *n, const struct info_facts *f, bool first)
{
	struct deployment *d = deployment_get(m, n->deployment_id);
	bool moved = f->role == ROLE_REPLICA && !endpoint_equal(&f->master, &n->info.master);
	cluster_reset_observe_info(m, n, f);
	if (m->rules >= RULES_1_6 && n->was_reset && n->info.role == ROLE_REPLICA)
		redundancy_note_departure(m, n);
	if (d == NULL || (!first && f->role == n->info.role && !moved))
		return;
	m->changed |= TOPIC_TOPOLOGY;
	d->regroup |= !first || finds_its_place(m, d, n, f);
	change_note(m, n);
	if (!first)
		n->repointed_ms = m->now_ms;
	if (first || f->role != n->info.role)
		n->role_ms = m->now_ms;
	if (f->role == ROLE_MASTER && n->info.role == ROLE_REPLICA && !n->was_reset)
		node_note_promotion(m, n);
	if (first || f->role == n->info.role || f->role == ROLE_UNKNOWN || n->info.role == ROLE_UNKNOWN)
		return;
	node_say_role(m, n, n->was_reset ? WHAT_RESET : f->role == ROLE_MASTER ? WHAT_PROMOTION : WHAT_ELSE);
}

/* A replica names its master: discovery upwards. A cluster lists its nodes by itself, and under
 * other addresses where it announces names. */
static void apply_own_master(struct model *m, struct node *n, const struct info_facts *f)
{
	const struct deployment *d = deployment_get(m, n->deployment_id);
	if (d == NULL || f->role != ROLE_REPLICA || !endpoint_is_set(&f->master))
		return;
	if (d->kind == KIND_CLUSTER || alias_is_taken(m, n, f) || info_awaits_manager(m, f))
		return;
	struct node *up = node_by_addr(m, &f->master);
	if (up == NULL && node_is_stale_replica(n))
		n->claimed_ms = m->now_ms; /* that address is no member */
	else if (up == NULL || d->kind == KIND_REPLICATION)
		up = node_obtain(m, d->id, &f->master, false);
	if (up != NULL && up->deployment_id == n->deployment_id)
		n->claimed_ms = m->now_ms;
}

static void apply_listed_replica(struct model *m, struct node *master,
				 const struct info_facts *f, const struct info_replica *r,
				 int64_t at_ms)
{
	struct deployment *d = deployment_get(m, master->deployment_id);
	struct node *n = d->kind == KIND_CLUSTER ? node_by_addr(m, &r->addr)
						  : node_obtain(m, d->id, &r->addr, false);
	if (n == NULL || n == master)
		return;
	/* A master that is cut off lists its former replicas until repl-timeout. */
	if (r->lag_s > 2 && node_says_replica(n) && n->info.master_link_up == 1 && n->upstream_id != 0 &&
	    model_node_resolve(m, n->upstream_id) != master->id && n->listed_by == n->upstream_id)
		return;
	n->listed_by = master->id;
	if (d->kind == KIND_REPLICATION)
		route_follow_listing(m, n, &r->addr);
	bool online = strcmp(r->state, "online") == 0;
	sync_listed(n, online, at_ms);
	int64_t offset = r->offset, lag_s = r->lag_s;
	bound_number(&offset);
	bound_number(&lag_s);
	n->lag_now_bytes = online ? lag_meter_listed_bytes(f->master_repl_offset, offset) : FACT_UNKNOWN;
	n->lag_now_s = online ? lag_s : FACT_UNKNOWN;
	n->lag_at_ms = at_ms;
}

/* A cluster's replica may become known only after its master listed it. */
void node_list_replicas_again(struct model *m, struct node *master)
{
	for (size_t i = 0; i < master->info.replica_count; i++) {
		const struct info_replica *r = &master->info.replicas[i];
		const struct node *n = node_by_addr(m, &r->addr);
		if (n != NULL && n->lag_at_ms == 0)
			apply_listed_replica(m, master, &master->info, r, master->info_at_ms);
	}
}

/* A replica that its master listed a moment ago and no longer does has no lag that anybody knows,
 * unless it follows another one by now. */
static void forget_unlisted(struct model *m, const struct node *master)
{
	for (size_t i = 0; i < master->info.replica_count; i++) {
		struct node *n = node_by_addr(m, &master->info.replicas[i].addr);
		if (n == NULL || n->lag_at_ms == m->now_ms || n->lag_at_ms == 0 ||
		    (n->upstream_id != 0 && model_node_resolve(m, n->upstream_id) != master->id))
			continue;
		n->lag_now_bytes = n->lag_now_s = FACT_UNKNOWN;
		n->lag_at_ms = 0;
		history_add(&n->lag_bytes, m->now_ms, FACT_UNKNOWN);
		m->changed |= TOPIC_HEALTH;
	}
}

/* Whom a node follows that was never asked, its master knows. */
static bool lists_new_follower(const struct model *m, const struct node *n, const struct info_facts *f)
{
	for (size_t i = 0; i < f->replica_count; i++) {
		const struct node *listed = node_by_addr(m, &f->replicas[i].addr);
		if (listed != NULL && listed->info_at_ms == 0 &&
		    model_node_resolve(m, listed->upstream_id) != n->id)
			return true;
	}
	return false;
}

static void apply_listed_replicas(struct model *m, struct node *n, const struct info_facts *f)
{
	struct deployment *d = deployment_get(m, n->deployment_id);
	if (d == NULL || f->mode == MODE_SENTINEL)
		return;
	for (size_t i = 0; i < f->replica_count; i++)
		apply_listed_replica(m, n, f, &f->replicas[i], m->now_ms);
	forget_unlisted(m, n);
	/* A replica at a known address may have drawn two deployments together. */
	d = deployment_get(m, n->deployment_id);
	if (d == NULL)
		return;
	if (f->replica_count != n->info.replica_count &&
	    (d->kind == KIND_REPLICATION || lists_new_follower(m, n, f)))
		d->regroup = true;
	if (d->kind == KIND_REPLICATION) {
		d->listed_ms = m->now_ms;
		if (d->complete_ms == 0)
			d->complete_ms = m->now_ms;
	}
}

static double rate(int64_t now, int64_t before, int64_t span_ms)
{
	if (now == FACT_UNKNOWN || before == FACT_UNKNOWN || span_ms <= 0 || now < before)
		return FACT_UNKNOWN_DOUBLE;
	return (double)(now - before) * 1000.0 / (double)span_ms;
}

/* Rates come from differences; a restart or CONFIG RESETSTAT starts anew. */
static void apply_rates(struct node *n, const struct info_facts *f, int64_t now_ms)
{
	int64_t span_ms = now_ms - n->info_at_ms;
	n->repl_rate_bytes_s = rate(f->master_repl_offset, n->info.master_repl_offset, span_ms);
	if (f->keyspace_hits < n->info.keyspace_hits ||
	    f->keyspace_misses < n->info.keyspace_misses || n->info.keyspace_hits == FACT_UNKNOWN ||
	    n->info.keyspace_misses == FACT_UNKNOWN) {
		n->hit_rate = FACT_UNKNOWN_DOUBLE;
		return;
	}
	int64_t hits = f->keyspace_hits - n->info.keyspace_hits;
	double reads = (double)hits + (double)(f->keyspace_misses - n->info.keyspace_misses);
	if (reads <= 0)
		return;
	n->hit_rate = (double)hits / reads;
	n->reads_per_s = reads * 1000 / (double)(span_ms > 0 ? span_ms : 1);
	series_add(n, SERIES_HIT_RATE, n->hit_rate * 100, now_ms);
}

static bool health_changed(const struct info_facts *a, const struct info_facts *b)
{
	return a->loading != b->loading || a->master_link_up != b->master_link_up ||
	       a->sync_in_progress != b->sync_in_progress || a->sentinel_tilt != b->sentinel_tilt;
}

/* TILT and version are cells of it. */
static void judge_agreement(struct model *m, const struct node *sentinel)
{
	struct deployment *d = deployment_get(m, sentinel->deployment_id);
	if (d != NULL)
		d->judge = true;
}

/* What ROLE would say, where our user may not ask it. */
static void take_role(struct node *n, const struct info_facts *f, int64_t now_ms)
{
	n->role_fast = (struct role_facts){ .role = f->role, .offset = f->master_repl_offset };
	if (f->role == ROLE_REPLICA) {
		n->role_fast.offset = f->slave_repl_offset;
		n->role_fast.master = f->master;
		text_format(n->role_fast.state, sizeof(n->role_fast.state), "%s",
			    f->master_link_up == 1 ? "connected" : "connect");
	}
	n->role_fast_at_ms = now_ms;
}

/* A cluster node reports role:master until the first cron after its load, whatever nodes.conf says (cluster.c:clusterCron). */
static void correct_loading_role(const struct model *m, const struct node *n, struct info_facts *f)
{
	bool starts = f->loading == 1 || (n->member != NULL && (n->info.loading == 1 || (f->uptime_s >= 0 && f->uptime_s <= 1)));
	if (f->mode != MODE_CLUSTER || f->role != ROLE_MASTER || !starts ||
	    (n->member != NULL && !(n->member->flags & CFLAG_SLAVE)))
		return;
	const struct node *master = model_node(m, n->upstream_id);
	f->role = n->member != NULL ? ROLE_REPLICA : ROLE_UNKNOWN;
	if (f->role == ROLE_UNKNOWN)
		return;
	f->master = endpoint_is_set(&n->info.master) || master == NULL ? n->info.master : master->addr;
	f->master_link_up = 0;
	f->master_link_down_s = -1;
}

void apply_info(struct model *m, const struct observation *obs, struct node *n)
{
	struct info_facts facts = *obs->u.info;
	const struct info_facts *f = &facts;
	const struct node *other = node_leads_to(m, n, f->run_id);
	bound_numbers(&facts);
	if ((other != NULL ? other->id : 0) != n->leads_to)
		m->changed |= TOPIC_HEALTH | TOPIC_NODES;
	n->leads_to = other != NULL ? other->id : 0;
	if (other != NULL && endpoint_is_set(&n->dial) && !endpoint_is_numeric(&n->dial))
		way_lost(m, n); /* the target's name has followed its server to a new address */
	if (other != NULL)
		return; /* nothing of it is said of this member */
	route_note_promoted(m, n, f);
	if (way_leads_elsewhere(m, n, f)) {
		way_lost(m, n);
		return;
	}
	n = apply_run_id(m, n, f->run_id);
	bool first = n->info_at_ms == 0;
	apply_mode(m, n, f);
	correct_loading_role(m, n, &facts);
	masterless_correct_role(m, n, &facts);
	if (!n->is_sentinel) {
		stale_replica_observe(m, n, f);
		capture_note(m, n, f);
		node_note_replacement(m, n, f->role);
		apply_own_role(m, n, f, first);
		apply_own_master(m, n, f);
		apply_listed_replicas(m, n, f);
	}
	m->changed |= TOPIC_VALUES;
	if (first || health_changed(&n->info, f))
		m->changed |= TOPIC_HEALTH;
	if (n->is_sentinel && (first || n->info.sentinel_tilt != f->sentinel_tilt ||
			       strcmp(n->info.version, f->version) != 0))
		judge_agreement(m, n);
	if (!first)
		apply_rates(n, f, m->now_ms);
	sync_note(m, n, f);
	catch_up_update(m, n, f);
	if (!n->is_sentinel)
		copy_record_update(m, n, f);
	denials_info(n, f, m->now_ms);
	client_recovery_skip_probe(m, n, f);
	client_errors_update(m, n, f);
	connect_probe_observe_info(m, n, f);
	clients_record_memory(n, f);
	repeats_note(m, n, f);
	pressure_observe(n, f, m->now_ms);
	rates_observe(n, f, m->now_ms);
	if (f->sentinel_tilt == 1 && (n->info.sentinel_tilt != 1 || n->tilt_seen_ms == 0))
		n->tilt_seen_ms = m->now_ms;
	/* A Sentinel that hung publishes +tilt before we listen again. */
	if (n->info.sentinel_tilt == 0 && f->sentinel_tilt == 1 &&
	    (n->event_link.state != LINK_UP || n->event_link.since_ms > n->info_at_ms))
		model_node_event(m, EVENT_TILT, n, "");
	bool succeeds = first || succession_changes(&n->info, f);
	if (!first && (n->info.master_link_up != f->master_link_up || n->info.loading != f->loading))
		change_note(m, n);
	phase_observe(m, n, f);
	n->has_served |= f->role == ROLE_REPLICA ? f->master_link_up == 1 : n->is_sentinel || f->keys > 0 || node_has_slots(n);
	copy_info(n, f);
	n->info_at_ms = m->now_ms;
	if (succeeds) {
		node_note_succession(m, n);
		shared_history_observe(m, n);
	}
	manager_observe(m, n);
	if (node_refusal(n, ASK_ROLE) != NULL)
		take_role(n, &n->info, m->now_ms);
	n->link.rtt_us = obs->rtt_us;
	series_note(n, m->now_ms);
	lag_meter_update(m, n);
	surges_note(m, n);
	client_errors_log(m, n);
	/* A single server lists nobody: its own answer completes the set. */
	struct deployment *d = deployment_get(m, n->deployment_id);
	if (d != NULL && d->kind == KIND_REPLICATION && d->complete_ms == 0)
		d->complete_ms = d->listed_ms = m->now_ms;
	if (d != NULL && d->kind == KIND_REPLICATION)
		route_match_promoted(m, n);
}
