/* Waits until a newcomer replicates and its cluster lists it, and words the result. */
#include "actions/membership/newcomer_private.h"

#include <string.h>

#include "analysis/cluster/node_listing.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/majority.h"

/* For a handshake, or for the start of a resync. A replica tries once a second. */
#define CONNECT_MS 15000
/* Cluster nodes are polled for CLUSTER NODES in turn. */
#define GOSSIP_NODE_MS 1500
#define RESYNCS_MAX    3

/* --- the configuration file ------------------------------------------------------------------- */

/* Returns NULL if the file has all changes. */
static const char *file_obstacle(const struct action *a)
{
	const struct newcomer *p = a->plan;

	if (!newcomer_has_step(p, JOIN_REWRITE) || p->done >> JOIN_REWRITE & 1)
		return NULL;
	if (p->rewrite_error[0])
		return p->rewrite_error;
	return p->server.info.has_config_file == 0 ? "it has no configuration file"
						   : "its file was not rewritten";
}

static void append_missing_lines(const struct action *a, char out[static SENTENCE_BYTES])
{
	const struct newcomer *p = a->plan;
	const char *joint = "";

	text_append(out, SENTENCE_BYTES, ". Before it restarts, configure ");
	if (!p->is_cluster) {
		text_append(out, SENTENCE_BYTES, "\"replicaof %s %u\"", p->master.host,
			    p->master.port);
		joint = ", ";
	}
	if (a->on.newcomer.is_never_promoted) {
		text_append(out, SENTENCE_BYTES, "%s\"%s %s\"", joint,
			    newcomer_promotion_setting(p), p->is_cluster ? "yes" : "0");
		joint = ", ";
	}
	if (newcomer_has_step(p, JOIN_MASTERAUTH))
		text_append(out, SENTENCE_BYTES, "%s%s masterauth", joint,
			    p->login == LOGIN_NEEDS_NONE ? "no" : "its");
}

static void succeed(struct action *a, const struct model *m, const char *result)
{
	const struct newcomer *p = a->plan;
	const char *obstacle = file_obstacle(a);
	enum action_stage stage = ACTION_VERIFIED;
	char note[SENTENCE_BYTES] = "";

	if (obstacle) {
		text_format(note, sizeof(note), "%s", obstacle);
		append_missing_lines(a, note);
	}
	if (obstacle && action_rewrite_policy(a, m) == REWRITE_REQUIRE)
		stage = p->is_rewrite_unknown ? ACTION_UNKNOWN : ACTION_FAILED;
	action_end(a, stage, "%s%s%s", result, obstacle ? "; but " : "", note);
}

/* --- membership in a cluster ------------------------------------------------------------------ */

#define CHECK_BUS "check the cluster bus ports in both directions, and tls-cluster"

struct voters {
	size_t count, informed;
	size_t unknown; /* they have not been polled since the newcomer was first listed */
};

bool newcomer_is_voter(const struct deployment *d, const struct node *n)
{
	return node_has_slots(n) ||
	       (d->cluster && d->cluster->assigned == 0 && node_is_former_master(n));
}

static struct voters count_voters(const struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	const struct node *member = newcomer_cluster_member(a, m);
	struct voters v = {0};

	FOR_EACH_NODE(n, m, d->id) {
		if (n == member || !newcomer_is_voter(d, n))
			continue;
		v.count++;
		/* The model records only deviations, so an older reply looks like agreement. */
		if (!cluster_node_responds(n) || n->member->self_ms < p->listed_ms)
			v.unknown++;
		else if (member && node_listing_of(m, n, member) == LISTED_REACHED)
			v.informed++;
	}
	return v;
}

static void report_no_handshake(struct action *a)
{
	newcomer_abort(a, ACTION_FAILED,
		       "the new node and the cluster do not reach each other: " CHECK_BUS);
}

static void report_no_majority(struct action *a, const struct voters *v)
{
	const struct newcomer *p = a->plan;
	bool is_listed = is_majority(v->informed, v->count);
	bool is_unknown = !is_listed && is_majority(v->informed + v->unknown, v->count);
	char why[SENTENCE_BYTES];

	text_format(why, sizeof(why),
		    is_listed ? "%s reaches %zu of %zu masters"
			      : "%s is listed by %zu of %zu masters",
		    a->subject, is_listed ? p->peers.reached_voters : v->informed, v->count);
	if (is_unknown)
		text_append(why, sizeof(why), ", and %zu did not answer redoubt", v->unknown);
	else
		text_append(why, sizeof(why), ", so %s: " CHECK_BUS,
			    newcomer_attaches(a) ? "the cluster cannot promote it"
						 : "it has not joined the cluster");
	newcomer_abort(a, is_unknown ? ACTION_UNKNOWN : ACTION_FAILED, why);
}

/* True if most masters list the newcomer, and it reaches them. Ends the action if that is overdue. */
static bool follow_membership(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct newcomer *p = a->plan;
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	const struct voters v = count_voters(a, m);

	if (is_majority(v.informed, v.count) && is_majority(p->peers.reached_voters, v.count))
		return true;
	if (now_ms - p->advanced_ms > CONNECT_MS + GOSSIP_NODE_MS * (int64_t)d->member_count)
		report_no_majority(a, &v);
	else
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome),
			    "%zu of %zu masters list it", v.informed, v.count);
	return false;
}

/* --- a replica -------------------------------------------------------------------------------- */

/* The replication id proves that the address has led it to this master. */
static bool is_linked(const struct action *a, const struct model *m, const struct node *master)
{
	const struct info_facts *f = &((const struct newcomer *)a->plan)->server.info;

	return newcomer_follows_master(a, m) && f->master_link_up == 1 && f->loading != 1 &&
	       strcmp(f->replid, master->info.replid) == 0;
}

static bool is_syncing(const struct newcomer *p, const struct node *master)
{
	for (size_t i = 0; i < master->info.replica_count; i++)
		if (strcmp(master->info.replicas[i].state, "online") != 0)
			return true;
	return p->server.info.sync_in_progress == 1 || p->server.info.loading == 1;
}

static void report_link(struct action *a, const struct model *m, const struct node *master)
{
	const struct newcomer *p = a->plan;
	const struct info_facts *f = &p->server.info;
	char addr[ENDPOINT_TEXT_BYTES], keys[UNITS_BYTES], result[SENTENCE_BYTES];
	bool is_never_promoted = p->is_cluster
				     ? p->is_never_promoted || a->on.newcomer.is_never_promoted
				     : f->priority == 0;

	text_format(result, sizeof(result), "%s replicates from %s, has %s key%s%s", a->subject,
		    endpoint_format(&master->addr, addr), units_count(f->keys, keys),
		    f->keys == 1 ? "" : "s", is_never_promoted ? ", and is never promoted" : "");
	if (model_group(m, a->on.group_id)->view_count > 0)
		text_append(result, sizeof(result), ". The Sentinels find it within 10 s");
	succeed(a, m, result);
}

static void report_no_link(struct action *a, const struct node *master, bool has_resynced)
{
	const struct newcomer *p = a->plan;
	char addr[ENDPOINT_TEXT_BYTES], why[SENTENCE_BYTES];

	text_format(why, sizeof(why), "%s has no link to %s: check its log, %s", a->subject,
		    endpoint_format(&master->addr, addr),
		    has_resynced ? "its disk and its memory, because its resyncs fail"
		    : p->login == LOGIN_MISSING || p->login == LOGIN_UNKNOWN || p->has_masteruser
			? "its masteruser and masterauth, tls-replication, and the network"
			: "tls-replication, and the network");
	if (!has_resynced && !endpoint_is_numeric(&p->master))
		text_append(why, sizeof(why), ". Its host must resolve the name %s",
			    p->master.host);
	text_append(why, sizeof(why), ". It keeps trying");
	newcomer_abort(a, ACTION_FAILED, why);
}

/* The replication id of a master changes with its first replica, so an old poll proves nothing. */
static void report_foreign_link(struct action *a, const struct node *master)
{
	char addr[ENDPOINT_TEXT_BYTES], why[SENTENCE_BYTES];

	endpoint_format(&master->addr, addr);
	if (!node_answers(master)) {
		text_format(why, sizeof(why),
			    "%s has a link, but its master %s does not answer redoubt", a->subject,
			    addr);
		newcomer_abort(a, ACTION_UNKNOWN, why);
		return;
	}
	text_format(why, sizeof(why),
		    "%s has a link, but not the replication id of %s: check which server it "
		    "reaches at that address",
		    a->subject, addr);
	newcomer_abort(a, ACTION_FAILED, why);
}

static void follow_replica(struct action *a, const struct model *m, const struct node *master,
			   int64_t now_ms)
{
	struct newcomer *p = a->plan;
	bool is_current = now_ms - p->server.info_at_ms < CONNECT_MS;
	int64_t resyncs = max_i64(master->info.sync_full, 0) - max_i64(p->full_resyncs, 0);

	if (is_current && is_linked(a, m, master)) {
		if (!p->is_cluster || follow_membership(a, m, now_ms))
			report_link(a, m, master);
	} else if (is_current && is_syncing(p, master) && resyncs <= RESYNCS_MAX) {
		p->advanced_ms = now_ms;
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "full resync");
	} else if (!is_current && now_ms - p->advanced_ms > CONNECT_MS) {
		newcomer_abort(a, ACTION_UNKNOWN, "the new server no longer answers");
	} else if (p->server.info_at_ms - p->advanced_ms <= CONNECT_MS) {
		/* Only a reply from after the deadline shows that the server has missed it. */
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "waiting for its link");
	} else if (p->server.info.master_link_up == 1 && newcomer_follows_master(a, m)) {
		report_foreign_link(a, master);
	} else {
		report_no_link(a, master, resyncs > 0);
	}
}

/* --- a new master ----------------------------------------------------------------------------- */

static void follow_node(struct action *a, const struct model *m, int64_t now_ms)
{
	char result[SENTENCE_BYTES], functions[SENTENCE_BYTES];

	if (!follow_membership(a, m, now_ms))
		return;
	text_format(result, sizeof(result), "%s has joined as a master without slots. ",
		    a->subject);
	if (newcomer_lacks_functions(a, m, functions))
		text_append(result, sizeof(result), "First type :copy-functions: %s. ", functions);
	text_append(result, sizeof(result),
		    ":replicate ADDRESS attaches a replica; for a new shard, then type :rebalance");
	succeed(a, m, result);
}

void newcomer_follow(struct action *a, const struct model *m, int64_t now_ms)
{
	struct newcomer *p = a->plan;
	const struct node *master = model_node(m, a->master_id);
	bool is_overdue = now_ms - max_i64(a->sent_ms, a->replied_ms) > CONNECT_MS;

	if (p->listed_ms == 0 && newcomer_cluster_member(a, m))
		p->listed_ms = model_now_ms(m);
	if (!node_is_master_of(m, master, model_group(m, a->on.group_id)))
		newcomer_abort(a, p->done != 0 ? ACTION_UNKNOWN : ACTION_FAILED,
			       "the master has changed");
	else if (p->step == JOIN_VERIFY && newcomer_attaches(a))
		follow_replica(a, m, master, now_ms);
	else if (p->step == JOIN_VERIFY)
		follow_node(a, m, now_ms);
	else if (is_overdue && p->step == JOIN_MEET && !p->peers.knows_master)
		report_no_handshake(a);
	else if (is_overdue)
		newcomer_abort(a, ACTION_UNKNOWN, "the new server no longer answers");
}
