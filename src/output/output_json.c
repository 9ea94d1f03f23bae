/* The JSON of --once and --events. Field names are what scripts rely on: they are never changed,
 * only added to. An absent fact is null, never 0. */
#include <jansson.h>
#include <stdlib.h>

#include "features/maintenance/maintenance.h"
#include "model/server_kind.h"
#include "model/inventory/node_labels.h"
#include "analysis/host/zone.h"
#include "output/output.h"
#include "base/mem.h"
#include "output/output_alerts.h"
#include "output/output_copies.h"
#include "output/output_endpoints.h"
#include "output/output_failovers.h"
#include "features/doctor/doctor.h"
#include "output/output_info.h"
#include "output/output_load.h"
#include "output/output_values.h"
#include "output/output_verdicts.h"
#include "model/cluster/agreement_cluster.h"
#include "analysis/cluster/dissent.h"
#include "model/cluster/cluster_state.h"
#include "model/certificate.h"
#include "analysis/status_line/headline.h"
#include "analysis/replication/lag.h"
#include "model/cluster/migrations.h"
#include "analysis/cluster/open_slots.h"
#include "model/cluster/slots.h"
#include "model/replication/full_resync.h"
#include "output/output_causes.h"
#include "output/output_plan.h"
#include "analysis/reach/partial_view.h"
#include "analysis/failover/readiness_votes.h"
#include "model/failover/manager.h"

#define RANGES_MAX (SLOT_COUNT / 2) /* every second slot */

/* --- masters ----------------------------------------------------------------------------------- */

static const char *link_word(const struct lag *lag)
{
	if (lag->syncing)
		return "sync";
	if (!lag->link_known)
		return NULL;
	return lag->link_up ? "up" : "down";
}

static json_t *replica_reads_json(const struct node *n, int64_t now_ms)
{
	struct availability s;
	availability_of_replica_reads(n, &s);
	return service_json(&s, now_ms);
}

static json_t *replica_json(const struct model *m, const struct group *g, const struct node *n,
			    int64_t now_ms)
{
	const struct member_view *v = group_replica_answering(m, g, n->id);
	bool answers = node_answers(n);
	struct lag lag;
	lag_of_now(m, n, now_ms, &lag);
	int64_t priority = answers ? n->info.priority : v != NULL ? v->facts.priority : FACT_UNKNOWN;
	json_t *o = json_object();
	json_object_set_new(o, "addr", value_endpoint(&n->addr));
	json_object_set_new(o, "link", value_text(link_word(&lag)));
	json_object_set_new(o, "offset", value_number(answers ? n->info.slave_repl_offset : lag.offset));
	json_object_set_new(o, "lag_bytes", value_number(lag.bytes));
	json_object_set_new(o, "lag_seconds", value_number(lag.seconds));
	json_object_set_new(o, "lag_records", value_number(lag_records_of(m, n)));
	json_object_set_new(o, "priority", value_number(priority));
	json_object_set_new(o, "flags", v != NULL ? sentinel_flags_json(v->facts.flags) : json_null());
	json_object_set_new(o, "backlog_headroom_bytes", value_number(lag.backlog_headroom_bytes));
	json_object_set_new(o, "reads", replica_reads_json(n, now_ms));
	json_object_set_new(o, "upstream", value_node(m, n->upstream_id));
	json_object_set_new(o, "full_syncs_failed", json_integer(full_resync_failures(n)));
	return o;
}

static json_t *replicas_json(const struct model *m, const struct group *g, int64_t now_ms)
{
	json_t *list = json_array();
	FOR_EACH_MEMBER(n, m, g)
		if (!node_is_master_of(m, n, g))
			json_array_append_new(list, replica_json(m, g, n, now_ms));
	return list;
}

static json_t *ckquorum_json(const struct model *m, const struct group *g)
{
	const struct ckquorum_facts *f = group_ckquorum_answering(m, g);
	if (f == NULL)
		return json_null();
	json_t *o = json_object();
	json_object_set_new(o, "ok", json_boolean(f->ok));
	json_object_set_new(o, "usable", value_number(f->usable));
	json_object_set_new(o, "message", value_text(f->message));
	return o;
}

static json_t *with_client_verdicts(json_t *o, const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct writes_state writes = group_writes_state(m, g, now_ms);
	const struct node *second = group_second_master(m, g).node;
	json_object_set_new(o, "second_master", value_node(m, second != NULL ? second->id : 0));
	json_object_set_new(o, "client", client_json(m, g, now_ms));
	json_object_set_new(o, "writes", writes_json(&writes, now_ms));
	json_object_set_new(o, "reads", reads_json(m, g, now_ms));
	json_object_set_new(o, "data_lost", data_lost_json(m, g, now_ms));
	json_object_set_new(o, "loss", loss_verdict_json(m, g));
	json_object_set_new(o, "kept_writes", kept_writes_json(m, g));
	json_object_set_new(o, "slow", slow_json(m, g, now_ms));
	return o;
}

static json_t *master_json(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct sentinel_view *best = group_best_answering(m, g);
	const struct sentinel_instance *f = best != NULL ? &best->facts : NULL;
	json_t *o = json_object(), *sentinels = json_object();
	json_object_set_new(o, "name", value_string(g->name));
	json_object_set_new(o, "addr", value_node(m, g->master_id));
	json_object_set_new(o, "status", value_string(group_status(m, g)));
	json_object_set_new(o, "flags", f != NULL ? sentinel_flags_json(f->flags) : json_null());
	json_object_set_new(o, "quorum", f != NULL ? value_number(f->quorum) : json_null());
	json_object_set_new(o, "config_epoch", f != NULL ? value_number(f->config_epoch) : json_null());
	json_object_set_new(o, "down_after_ms", f != NULL ? value_number(f->down_after_ms) : json_null());
	json_object_set_new(o, "failover_timeout_ms", f != NULL ? value_number(f->failover_timeout_ms) : json_null());
	json_object_set_new(o, "parallel_syncs", f != NULL ? value_number(f->parallel_syncs) : json_null());
	if (g->view_count > 0) {
		json_object_set_new(sentinels, "known", json_integer((json_int_t)group_sentinels_known(m, g)));
		json_object_set_new(sentinels, "reachable",
				    json_integer((json_int_t)group_sentinels_reachable(m, g)));
		json_object_set_new(sentinels, "faults", faults_json(m, g, now_ms));
	}
	json_object_set_new(o, "sentinels", g->view_count > 0 ? sentinels : json_null());
	if (g->view_count == 0)
		json_decref(sentinels);
	json_object_set_new(o, "ckquorum", ckquorum_json(m, g));
	json_object_set_new(o, "replicas", replicas_json(m, g, now_ms));
	json_object_set_new(o, "forecast", forecast_json(m, g, now_ms));
	json_object_set_new(o, "readiness", readiness_json(m, g, now_ms));
	json_object_set_new(o, "agreement", agreement_json(m, g, now_ms));
	return with_client_verdicts(o, m, g, now_ms);
}

/* --- cluster ----------------------------------------------------------------------------------- */

/* Numbers of the whole come from a node that is of one mind with most: of those that answer the one with
 * the highest epoch. A node that is cut off counts epochs too. */
static const struct node *cluster_witness(const struct model *m, const struct deployment *d)
{
	const struct node *best = NULL;
	struct agreement_cluster a;
	bool best_agrees = false;
	agreement_cluster_of(m, d, &a);
	FOR_EACH_NODE(n, m, d->id) {
		if (n->cluster_info_at_ms == 0 || !node_is_connected(n))
			continue;
		bool agrees = !agreement_cluster_stands_alone(&a, n);
		if (best == NULL || (agrees && !best_agrees) ||
		    (agrees == best_agrees &&
		     n->cluster_info.current_epoch > best->cluster_info.current_epoch)) {
			best = n;
			best_agrees = agrees;
		}
	}
	return best;
}

/* Who says cluster_state:fail now. */
static json_t *refusing_json(const struct model *m, const struct deployment *d)
{
	json_t *list = json_array();
	FOR_EACH_NODE(n, m, d->id)
		if (node_refuses_clients(n))
			json_array_append_new(list, value_endpoint(&n->addr));
	return list;
}

#define LISTED_MAX 256 /* of what is wrong between nodes */
/* No command is safe without a count of the slot's keys on both nodes. Old scripts may pass this text to a shell. */
#define HALF_OPEN_REMEDY "use :close-slot in the dashboard, or follow docs/rare-cases.md#a-stalled-migration"

static json_t *half_open_json(const struct model *m, const struct deployment *d)
{
	struct half_open_slot *found = mem_alloc(LISTED_MAX * sizeof(*found));
	size_t count = half_open_slots(m, d, found, LISTED_MAX);
	json_t *list = json_array();
	for (size_t i = 0; i < count && i < LISTED_MAX; i++) {
		json_t *o = json_object();
		json_object_set_new(o, "slot", json_integer(found[i].slot->slot));
		json_object_set_new(o, "from", found[i].from != NULL ? value_endpoint(&found[i].from->addr) : json_null());
		json_object_set_new(o, "to", found[i].to != NULL ? value_endpoint(&found[i].to->addr) : json_null());
		json_object_set_new(o, "open_at", value_endpoint(&found[i].node->addr));
		json_object_set_new(o, "clients", value_string(half_open_impact(&found[i])));
		json_object_set_new(o, "remedy", json_string(HALF_OPEN_REMEDY));
		json_array_append_new(list, o);
	}
	free(found);
	return list;
}

static json_t *doubts_json(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	struct cluster_dissent *found = mem_alloc(LISTED_MAX * sizeof(*found));
	size_t count = cluster_find_dissents(m, d, now_ms, found, LISTED_MAX);
	json_t *list = json_array();
	for (size_t i = 0; i < count && i < LISTED_MAX; i++) {
		json_t *o = json_object();
		json_object_set_new(o, "node", value_endpoint(&found[i].by->addr));
		json_object_set_new(o, "about", value_endpoint(&found[i].about->addr));
		json_object_set_new(o, "says", value_string(claim_flag_name(found[i].claim)));
		json_object_set_new(o, "clients", value_string(cluster_dissent_impact(&found[i])));
		json_array_append_new(list, o);
	}
	free(found);
	return list;
}

static json_t *migration_json(const struct model *m, const struct slot_migration *g, int64_t now_ms)
{
	const struct node *from = model_node(m, g->from), *to = model_node(m, g->to);
	double done = migration_progress(m, g);
	int64_t left_ms = migration_left_ms(m, g, now_ms);
	json_t *o = json_object(), *ranges = json_array();
	for (size_t i = 0; i < g->range_count; i++)
		json_array_append_new(ranges, json_pack("[ii]", g->ranges[i].first, g->ranges[i].last));
	json_object_set_new(o, "slots", json_integer(g->slots));
	json_object_set_new(o, "ranges", ranges);
	json_object_set_new(o, "from", from != NULL ? value_endpoint(&from->addr) : json_null());
	json_object_set_new(o, "to", to != NULL ? value_endpoint(&to->addr) : json_null());
	json_object_set_new(o, "state", value_text(g->state));
	json_object_set_new(o, "message", value_text(g->message));
	json_object_set_new(o, "running", json_boolean(g->over_ms == 0));
	json_object_set_new(o, "duration_ms",
			    json_integer((g->over_ms != 0 ? g->over_ms : now_ms) - g->since_ms));
	json_object_set_new(o, "done", done >= 0 ? value_real(done) : json_null());
	json_object_set_new(o, "left_ms", value_number(left_ms));
	return o;
}

static json_t *migrations_json(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	json_t *list = json_array();
	for (size_t i = 0; i < d->cluster->migration_count; i++)
		json_array_append_new(list, migration_json(m, &d->cluster->migrations[i], now_ms));
	return list;
}

static json_t *cluster_json(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	const struct node *n = d->cluster != NULL ? cluster_witness(m, d) : NULL;
	if (n == NULL)
		return json_null();
	const struct cluster_info_facts *f = &n->cluster_info;
	json_t *o = json_object();
	json_object_set_new(o, "state", value_string(cluster_reports_fail(m, d) ? "fail" : "ok"));
	json_object_set_new(o, "refusing", refusing_json(m, d));
	json_object_set_new(o, "slots_assigned", value_number(f->slots_assigned));
	json_object_set_new(o, "slots_ok", value_number(f->slots_ok));
	json_object_set_new(o, "slots_pfail", value_number(f->slots_pfail));
	json_object_set_new(o, "slots_fail", value_number(f->slots_fail));
	json_object_set_new(o, "known_nodes", value_number(f->known_nodes));
	json_object_set_new(o, "size", value_number(f->size));
	json_object_set_new(o, "current_epoch", value_number(f->current_epoch));
	json_object_set_new(o, "agreement", cluster_agreement_json(m, d));
	json_object_set_new(o, "doubts", doubts_json(m, d, now_ms));
	json_object_set_new(o, "half_open", half_open_json(m, d));
	json_object_set_new(o, "migrations", migrations_json(m, d, now_ms));
	return o;
}

static json_t *slots_json(const struct deployment *d, uint32_t node_id)
{
	static struct slot_range ranges[RANGES_MAX];
	size_t count = slot_ranges(d, node_id, ranges, RANGES_MAX);
	json_t *list = json_array();
	for (size_t i = 0; i < count && i < RANGES_MAX; i++)
		json_array_append_new(list, json_pack("[ii]", ranges[i].first, ranges[i].last));
	return list;
}

static json_t *identified(const struct node *n)
{
	json_t *o = json_object();
	json_object_set_new(o, "id", value_text(n->cluster_id));
	json_object_set_new(o, "addr", value_endpoint(&n->addr));
	return o;
}

static json_t *open_json(const struct node *n, bool importing, int64_t now_ms)
{
	json_t *list = json_array();
	for (size_t i = 0; n->member != NULL && i < n->member->open_count; i++) {
		const struct open_slot *s = &n->member->open[i];
		if (s->importing != importing)
			continue;
		json_t *o = json_object();
		json_object_set_new(o, "slot", json_integer(s->slot));
		json_object_set_new(o, importing ? "from" : "to", value_text(s->peer));
		if (!importing) {
			json_object_set_new(o, "keys_left", value_number(open_keys_left(s, now_ms)));
			json_object_set_new(o, "left_ms", value_number(open_keys_left_ms(s, now_ms)));
		}
		json_array_append_new(list, o);
	}
	return list;
}

static json_t *shard_replicas_json(const struct model *m, const struct group *g, int64_t now_ms)
{
	json_t *list = json_array();
	FOR_EACH_MEMBER(n, m, g) {
		struct lag lag;
		if (node_is_master_of(m, n, g))
			continue;
		lag_of_now(m, n, now_ms, &lag);
		json_t *o = identified(n);
		json_object_set_new(o, "lag_bytes", value_number(lag.bytes));
		json_object_set_new(o, "lag_seconds", value_number(lag.seconds));
		json_object_set_new(o, "lag_records", value_number(lag_records_of(m, n)));
		json_object_set_new(o, "link", value_text(link_word(&lag)));
		json_object_set_new(o, "full_syncs_failed", json_integer(full_resync_failures(n)));
		json_object_set_new(o, "reads", replica_reads_json(n, now_ms));
		json_array_append_new(list, o);
	}
	return list;
}

static json_t *shard_json(const struct model *m, const struct deployment *d, const struct group *g,
			  int64_t now_ms)
{
	const struct node *master = model_node(m, g->master_id);
	json_t *o = json_object();
	json_object_set_new(o, "slots", slots_json(d, g->master_id));
	json_object_set_new(o, "master", master != NULL ? identified(master) : json_null());
	json_object_set_new(o, "replicas", shard_replicas_json(m, g, now_ms));
	json_object_set_new(o, "migrating", master != NULL ? open_json(master, false, now_ms) : json_array());
	json_object_set_new(o, "importing", master != NULL ? open_json(master, true, now_ms) : json_array());
	json_object_set_new(o, "forecast", forecast_json(m, g, now_ms));
	json_object_set_new(o, "readiness", readiness_json(m, g, now_ms));
	return with_client_verdicts(o, m, g, now_ms);
}

/* --- nodes ------------------------------------------------------------------------------------- */

/* Whose version: both have a 7.2.4. */
static void set_server(json_t *o, const struct node *n)
{
	bool known = node_answers(n) && n->info.version[0] != '\0';
	json_object_set_new(o, "server", known ? value_string(server_id(n)) : json_null());
	json_object_set_new(o, "version", known ? value_text(server_release(n)) : json_null());
}

static json_t *sentinel_json(const struct node *n, int64_t now_ms)
{
	json_t *o = json_object();
	bool known = node_answers(n);
	json_object_set_new(o, "addr", value_endpoint(&n->addr));
	json_object_set_new(o, "id", value_text(n->sentinel_id));
	json_object_set_new(o, "status", value_string(node_status_name(node_status(n))));
	set_server(o, n);
	json_object_set_new(o, "tilt", known ? json_boolean(n->info.sentinel_tilt == 1) : json_null());
	json_object_set_new(o, "age_ms", value_age(now_ms, n->info_at_ms));
	return o;
}

static void set_error(json_t *o, const struct node *n)
{
	const char *error = n->link.lost_ms != 0 ? n->link.reason
			    : n->refused != ASK_NONE ? n->refused_text : NULL;
	json_object_set_new(o, "error", value_text(error));
}

static json_t *state_json(const struct model *m, const struct node *n)
{
	static const char *const sources[] = { NULL, "direct", "memory", "peers" };
	struct server_state s = server_state_of(m, n);
	struct phase_progress p = node_phase_progress(m, n);
	return json_pack("{s:s, s:o, s:o, s:b, s:o, s:s?, s:o}", "phase", server_phase_name(s.phase),
			 "percent", value_number(p.percent < 0 ? FACT_UNKNOWN : p.percent), "left_ms", value_number(p.left_ms),
			 "stalled", p.stalled_ms != 0,
			 "accepts_writes", s.writes == WRITES_UNKNOWN ? json_null() : json_boolean(s.writes == WRITES_YES),
			 "source", sources[s.source], "age_ms",
			 value_number(s.reported_ms != 0 && s.reported_ms <= model_now_ms(m) ? model_now_ms(m) - s.reported_ms : FACT_UNKNOWN));
}

static json_t *node_json(const struct model *m, const struct node *n, int64_t now_ms, struct best_copies *bests)
{
	const struct info_facts *f = &n->info;
	bool known = node_answers(n);
	double hit_rate = n->hit_rate;
	enum role role = node_role(m, n);
	/* One reading has no difference yet: the rate since the server started stands in. */
	if (known && hit_rate < 0 && f->keyspace_hits >= 0 && f->keyspace_misses >= 0 &&
	    f->keyspace_hits + f->keyspace_misses > 0)
		hit_rate = (double)f->keyspace_hits / (double)(f->keyspace_hits + f->keyspace_misses);
	json_t *o = json_object();
	json_object_set_new(o, "addr", value_endpoint(&n->addr));
	json_object_set_new(o, "name", value_text(node_label(n, NODE_NAME)));
	json_object_set_new(o, "host", value_text(node_label(n, NODE_HOST)));
	json_object_set_new(o, "zone", value_text(zone_of(m, n)));
	json_object_set_new(o, "role", role == ROLE_UNKNOWN ? json_null() : value_string(role_name(role)));
	json_object_set_new(o, "state", state_json(m, n));
	json_object_set_new(o, "status", value_string(node_status_name(node_status(n))));
	set_error(o, n);
	set_server(o, n);
#define X(field, member, meaning) json_object_set_new(o, field, known ? value_number(f->member) : json_null());
	INFO_IN_JSON(X)
#undef X
	json_object_set_new(o, "hit_rate", known ? value_real(hit_rate) : json_null());
	json_object_set_new(o, "input_kbps", known ? value_real(f->input_kbps) : json_null());
	json_object_set_new(o, "output_kbps", known ? value_real(f->output_kbps) : json_null());
	json_object_set_new(o, "certificate_left_seconds", value_number(certificate_left_s(m, certificate_of(n), now_ms)));
	json_object_set_new(o, "copy", copy_json(m, n, now_ms, bests));
	json_object_set_new(o, "load", load_json(n, now_ms));
	json_object_set_new(o, "latency_ms", known ? value_real(n->link.rtt_us / 1000.0) : json_null());
	json_object_set_new(o, "age_ms", value_age(now_ms, n->info_at_ms));
	return o;
}

static json_t *all_writes_json(const struct model *m, const struct deployment *d, const struct verdict *v, int64_t now_ms)
{
	const struct deployment_state all = deployment_state_of(m, d);
	const struct writes_state writes = deployment_writes_state(m, d, &all, v, now_ms);
	return writes_json(&writes, now_ms);
}

/* The status line, such as "NO MASTER  writes fail (8 s); 10.0.0.1:6379 is down". */
static json_t *headline_json(const struct model *m, const struct deployment *d, const struct verdict *v, int64_t now_ms)
{
	struct headline h;
	char text[2 * SENTENCE_BYTES];
	headline_of(m, d, v, now_ms, &h);
	headline_join(&h, true, text, sizeof(text));
	return value_text(text);
}

static json_t *deployment_json(const struct model *m, const struct deployment *d, int64_t now_ms, const char *muted)
{
	json_t *o = json_object(), *masters = json_array(), *shards = json_array();
	json_t *sentinels = json_array(), *nodes = json_array();
	struct best_copies bests = {0};
	struct verdict v;
	health_deployment(m, d, now_ms, &v);
	for (size_t i = 0; i < d->group_count; i++) {
		if (d->kind == KIND_CLUSTER)
			json_array_append_new(shards, shard_json(m, d, d->groups[i], now_ms));
		else
			json_array_append_new(masters, master_json(m, d->groups[i], now_ms));
	}
	FOR_EACH_NODE(n, m, d->id) {
		if (n->is_sentinel)
			json_array_append_new(sentinels, sentinel_json(n, now_ms));
		json_array_append_new(nodes, node_json(m, n, now_ms, &bests));
	}
	best_copies_free(&bests);
	json_object_set_new(o, "name", value_text(d->name));
	json_object_set_new(o, "kind", d->kind == KIND_UNKNOWN ? json_null()
							       : value_string(deployment_kind_name(d->kind)));
	json_object_set_new(o, "provider", value_text(deployment_provider(m, d)));
	json_object_set_new(o, "failover_manager", value_text(deployment_manager(m, d)));
	json_object_set_new(o, "health", value_string(health_name(v.health)));
	json_object_set_new(o, "summary", value_text(v.text));
	json_object_set_new(o, "headline", headline_json(m, d, &v, now_ms));
	json_object_set_new(o, "todo", todo_json(m, d, now_ms));
	json_object_set_new(o, "plan", plan_json(m, d, now_ms));
	json_object_set_new(o, "causes", causes_json(m, d, now_ms));
	json_object_set_new(o, "partial_view", json_boolean(view_is_partial(m, d, NULL)));
	json_object_set_new(o, "alerts", alerts_json(m, d, now_ms));
	json_object_set_new(o, "writes", all_writes_json(m, d, &v, now_ms));
	json_object_set_new(o, "endpoints", endpoints_json(m, d, now_ms));
	json_object_set_new(o, "masters", masters);
	json_object_set_new(o, "sentinels", sentinels);
	json_object_set_new(o, "cluster", cluster_json(m, d, now_ms));
	json_object_set_new(o, "shards", shards);
	json_object_set_new(o, "nodes", nodes);
	json_object_set_new(o, "failovers", failovers_json(m, d, now_ms));
	json_object_set_new(o, "findings", findings_json(m, d, now_ms, muted));
	json_object_set_new(o, "fault_domains", domains_json(m, d, now_ms));
	return o;
}

void output_snapshot_json(const struct model *m, int64_t now_ms, int64_t wall_ms, const char *muted,
			  struct buf *out)
{
	json_t *o = json_object(), *deployments = json_array();
	FOR_EACH_DEPLOYMENT(d, m)
		json_array_append_new(deployments, deployment_json(m, d, now_ms, muted));
	json_object_set_new(o, "redoubt", value_string(PACKAGE_VERSION));
	json_object_set_new(o, "time", value_time(wall_ms));
	json_object_set_new(o, "health", value_string(health_name(fleet_health(m, now_ms))));
	json_object_set_new(o, "deployments", deployments);
	value_add(o, JSON_INDENT(2), out);
	buf_addch(out, '\n');
}

/* For every line the same keys. */
static json_t *event_json(const struct event *e, json_t *sources)
{
	json_t *o = json_object();
	json_object_set_new(o, "time", value_time(e->wall_ms));
	json_object_set_new(o, "deployment", value_text(e->deployment));
	json_object_set_new(o, "event", value_string(e->name));
	json_object_set_new(o, "subject", value_text(e->subject));
	json_object_set_new(o, "addr", value_text(e->addr));
	json_object_set_new(o, "detail", value_text(e->detail));
	json_object_set_new(o, "about", value_text(e->about));
	json_object_set_new(o, "severity", value_string(severity_name(e->severity)));
	json_object_set_new(o, "sources", sources);
	return o;
}

void output_event_json(const struct event *e, struct buf *out)
{
	json_t *sources = json_array();
	/* Of what it noticed itself redoubt is the first source, whoever said so. */
	if (event_is_by_nodes(e))
		json_array_append_new(sources, value_string("redoubt"));
	for (unsigned i = 0; i < e->source_count; i++)
		if (e->sources[i].mono_ms - e->mono_ms <= EVENT_SETTLE_MS)
			json_array_append_new(sources, value_string(e->sources[i].addr));
	json_t *o = event_json(e, sources);
	if (e->evidence != NULL)
		json_object_set_new(o, "evidence", value_string(e->evidence));
	if (e->servers > 1) {
		json_object_set_new(o, "servers", json_integer(e->servers));
		json_object_set_new(o, "others", value_string(e->others));
	}
	value_add_line(o, out);
}

void output_lost_json(const struct event *gap, uint64_t lost, struct buf *out)
{
	json_t *o = event_json(gap, json_array());
	json_object_set_new(o, "lost", json_integer((json_int_t)lost));
	value_add_line(o, out);
}
