/* Adds a newcomer: chooses the commands, sends them one by one, and verifies the result. */
#include <string.h>

#include "actions/membership/newcomer_private.h"
#include "analysis/cluster/node_listing.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/failover/group_failover.h"
#include "model/majority.h"

/* --- the commands ----------------------------------------------------------------------------- */

const char *newcomer_promotion_setting(const struct newcomer *p)
{
	return p->is_cluster ? "cluster-replica-no-failover" : "replica-priority";
}

static bool has_met_master(const struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct node *member = newcomer_cluster_member(a, m);
	const struct node *master = model_node(m, a->master_id);

	return p->peers.knows_master && member && master &&
	       node_listing_of(m, master, member) == LISTED_REACHED;
}

/* A cluster node stores its role in nodes.conf. */
void newcomer_choose_steps(struct action *a, const struct model *m)
{
	struct newcomer *p = a->plan;
	const bool needs[JOIN_VERIFY] = {
	    [JOIN_MASTERAUTH] = p->login == LOGIN_NEEDS_PASSWORD || p->login == LOGIN_NEEDS_NONE,
	    [JOIN_NEVER_PROMOTE] = a->on.newcomer.is_never_promoted && !p->is_never_promoted,
	    [JOIN_MEET] = p->is_cluster && !has_met_master(a, m),
	    [JOIN_ATTACH] = newcomer_attaches(a)};

	p->steps = 0;
	for (unsigned step = 0; step < JOIN_REWRITE; step++)
		p->steps |= (unsigned)needs[step] << step;
	if (!p->is_cluster || needs[JOIN_MASTERAUTH] || a->on.newcomer.is_never_promoted)
		p->steps |= 1U << JOIN_REWRITE;
}

const struct node *newcomer_server(const struct action *a)
{
	const struct newcomer *p = a->plan;

	return p ? &p->server : NULL;
}

bool newcomer_changes_role(const struct action *a)
{
	return a->plan && newcomer_has_step(a->plan, JOIN_ATTACH);
}

bool newcomer_is_saved(const struct action *a)
{
	const struct newcomer *p = a->plan;

	return p && p->done >> JOIN_REWRITE & 1;
}

bool newcomer_step_command(const struct newcomer *p, enum join_step step,
			   struct action_command *out)
{
	char port[8], bus_port[8];

	text_format(port, sizeof(port), "%u", p->master.port);
	text_format(bus_port, sizeof(bus_port), "%u", p->master_bus_port);
	switch (step) {
	case JOIN_MASTERAUTH:
		return ACTION_COMMAND(out, NEWCOMER_ID, "CONFIG", "SET", "masterauth",
				      p->login == LOGIN_NEEDS_NONE ? "" : NEWCOMER_PASSWORD);
	case JOIN_NEVER_PROMOTE:
		return ACTION_COMMAND(out, NEWCOMER_ID, "CONFIG", "SET",
				      newcomer_promotion_setting(p), p->is_cluster ? "yes" : "0");
	case JOIN_MEET:
		return ACTION_COMMAND(out, NEWCOMER_ID, "CLUSTER", "MEET", p->master.host, port,
				      p->master_bus_port != 0 ? bus_port : NULL);
	case JOIN_ATTACH:
		return p->is_cluster
			   ? ACTION_COMMAND(out, NEWCOMER_ID, "CLUSTER", "REPLICATE", p->master_id)
			   : ACTION_COMMAND(out, NEWCOMER_ID, "REPLICAOF", p->master.host, port);
	case JOIN_REWRITE:
		return ACTION_COMMAND(out, NEWCOMER_ID, "CONFIG", "REWRITE");
	default:
		return false;
	}
}

static enum join_step step_at(const struct action *a, const struct model *m, size_t index)
{
	const struct newcomer *p = a->plan;
	bool rewrites =
	    action_rewrite_policy(a, m) != REWRITE_NEVER && p->server.info.has_config_file != 0;

	for (enum join_step step = 0; step < (rewrites ? JOIN_VERIFY : JOIN_REWRITE); step++)
		if (newcomer_has_step(p, step) && index-- == 0)
			return step;
	return JOIN_VERIFY;
}

bool newcomer_command_at(const struct action *a, const struct model *m, size_t index,
			 struct action_command *out)
{
	return newcomer_step_command(a->plan, step_at(a, m, index), out);
}

/* --- sending ---------------------------------------------------------------------------------- */

void newcomer_abort(struct action *a, enum action_stage stage, const char *why)
{
	static const char *const changes[] = {[JOIN_MASTERAUTH] = "its masterauth is set",
					      [JOIN_NEVER_PROMOTE] = "it is set to never promoted",
					      [JOIN_MEET] = "it was sent CLUSTER MEET",
					      [JOIN_ATTACH] = "it is configured as a replica"};
	const struct newcomer *p = a->plan;
	char done[160] = "";

	for (unsigned step = 0; step <= JOIN_ATTACH; step++)
		if (p->done >> step & 1)
			text_append(done, sizeof(done), "%s%s", done[0] ? ", " : ". However, ",
				    changes[step]);
	action_end(a, stage, "%s%s%s",
		   p->done == 0 && stage != ACTION_UNKNOWN ? "nothing was changed: " : "", why,
		   done);
}

static bool master_holds(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *master = model_node(m, a->master_id);

	if (!master || !node_answers(master))
		return action_block(a, "the master no longer answers");
	return (node_is_master_of(m, master, g) && node_says_master(master) &&
		!group_failover_running(m, g, now_ms)) ||
	       action_block(a, "the master is being replaced");
}

/* Only a round that began after the previous reply shows what the next command would meet. */
static bool has_fresh_round(const struct action *a)
{
	const struct newcomer *p = a->plan;

	return a->answered == a->command_count && p->asked_ms > a->sent_ms &&
	       p->asked_ms > a->replied_ms;
}

bool newcomer_next(struct action *a, const struct model *m, int64_t now_ms,
		   struct action_command *out)
{
	struct newcomer *p = a->plan;
	enum join_step step = step_at(a, m, a->command_count);

	if (p->step == JOIN_VERIFY || !has_fresh_round(a))
		return false;
	if (step <= JOIN_ATTACH && !(master_holds(a, m, now_ms) && newcomer_is_fit(a, m))) {
		newcomer_abort(a, ACTION_FAILED, a->blocked);
		return false;
	}
	if (step == JOIN_ATTACH && p->is_cluster && !p->peers.knows_master)
		return false;
	if (step <= JOIN_ATTACH)
		p->full_resyncs = model_node(m, a->master_id)->info.sync_full;
	p->step = step;
	a->command_count += step != JOIN_VERIFY;
	return newcomer_step_command(p, step, out);
}

/* Without the remaining commands, a restart could turn the replica into a master or a candidate. */
bool newcomer_stop(struct action *a, int64_t now_ms)
{
	const struct newcomer *p = a->plan;

	(void)now_ms;
	return a->command_count > 0 && p->step != JOIN_VERIFY;
}

void newcomer_command_replied(struct action *a, const struct model *m, size_t index,
			      const struct action_reply *reply, int64_t now_ms)
{
	struct newcomer *p = a->plan;
	struct action_command c = {0};
	char words[SENTENCE_BYTES], why[SENTENCE_BYTES];

	(void)m, (void)index;
	a->answered++;
	a->replied_ms = p->advanced_ms = now_ms;
	newcomer_step_command(p, p->step, &c);
	action_words(c.argc, c.argv, words, sizeof(words));
	if (reply->answer == ANSWER_OK) {
		p->done |= 1U << p->step;
		action_go_on(a, ACTION_ACCEPTED, "%s accepted %s", a->subject, words);
		return;
	}
	if (reply->error == ERROR_NOPERM)
		permission_format(why, sizeof(why), words, reply->text);
	else
		text_format(why, sizeof(why), "%s",
			    reply->error == ERROR_UNKNOWN_COMMAND ? "it is renamed or disabled"
								  : reply->text);
	if (p->step == JOIN_REWRITE) {
		p->is_rewrite_unknown = action_reply_is_missing(reply);
		text_format(p->rewrite_error, sizeof(p->rewrite_error), "CONFIG REWRITE %s: %s",
			    action_reply_verb(reply), why);
		return;
	}
	text_append(words, sizeof(words), " %s: %s", action_reply_verb(reply), why);
	newcomer_abort(a, reply->answer == ANSWER_REFUSED ? ACTION_REFUSED : ACTION_UNKNOWN, words);
}

/* --- verifying: the configuration file -------------------------------------------------------- */

/* For a handshake, or for the start of a resync. A replica tries once a second. */
#define CONNECT_MS 15000
/* Cluster nodes are polled for CLUSTER NODES in turn. */
#define GOSSIP_NODE_MS 1500
#define RESYNCS_MAX    3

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

/* --- verifying: membership in a cluster ------------------------------------------------------- */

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

/* --- verifying: a replica --------------------------------------------------------------------- */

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

/* --- verifying: a new master ------------------------------------------------------------------ */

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
