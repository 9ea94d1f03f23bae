/* Queries a newcomer, and decides from its replies whether it can be added without harm. What is
 * unknown counts as an obstacle. */
#include <string.h>

#include "actions/action/acl_probe.h"
#include "actions/commands/targeted.h"
#include "actions/consent/action_consent.h"
#include "actions/consent/consent_model.h"
#include "actions/membership/newcomer_private.h"
#include "analysis/cluster/node_listing.h"
#include "analysis/drift/resync_check.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "io/redis/client_list_parse.h"
#include "io/redis/cluster.h"
#include "io/redis/credentials.h"
#include "io/redis/info.h"
#include "io/redis/parse.h"
#include "io/redis/reply.h"
#include "model/cluster/functions.h"
#include "model/replication/stale_replica.h"
#include "model/short_names.h"

/* --- checks ----------------------------------------------------------------------------------- */

#define BLOCK(fmt, ...) action_block(a, "%s " fmt, a->subject, __VA_ARGS__)
#define BLOCK_FOR(text) BLOCK("%s", text)

bool newcomer_follows_master(const struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct node *master = model_node(m, a->master_id);
	const struct info_facts *f = &p->server.info;

	return f->role == ROLE_REPLICA && master &&
	       (endpoint_equal(&f->master, &p->master) || node_is_at(m, master, &f->master));
}

const struct node *newcomer_cluster_member(const struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	const struct node *n = d && p->peers.id[0] ? cluster_member_of_id(m, d, p->peers.id) : NULL;

	return n && n->member ? n : NULL;
}

bool newcomer_gets_data_of(const struct action *a, const struct model *m, const struct node *n)
{
	if (newcomer_attaches(a) && n->id == a->master_id)
		return true;
	bool starts_shard = !newcomer_attaches(a) || !node_has_slots(model_node(m, a->master_id));

	return starts_shard && node_has_slots(n) && n->info_at_ms != 0;
}

bool newcomer_lacks_functions(const struct action *a, const struct model *m,
			      char out[static SENTENCE_BYTES])
{
	const struct newcomer *p = a->plan;
	const struct node *source = functions_source(m, a->on.deployment_id);

	if (newcomer_attaches(a) || !functions_are_missing(&p->server, source))
		return false;
	functions_missing_text(m, "it", &p->server, source, out);
	return true;
}

static bool check_kind(struct action *a, const struct node *master)
{
	const struct newcomer *p = a->plan;
	const struct info_facts *f = &p->server.info;

	if (p->errors[QUERY_INFO][0])
		return BLOCK("cannot be inspected: %s", p->errors[QUERY_INFO]);
	if (f->mode == MODE_SENTINEL)
		return BLOCK_FOR("is a Sentinel, not a data node");
	if (p->is_cluster != (f->mode == MODE_CLUSTER))
		return BLOCK("has cluster-enabled %s: change that in its file, and restart it",
			     p->is_cluster ? "no" : "yes");
	if (f->run_id[0] != '\0' && strcmp(f->run_id, master->run_id) == 0)
		return BLOCK_FOR("is the master itself");
	if (f->loading == 1)
		return BLOCK_FOR("is loading its data: try again when it has finished");
	if (f->run_id[0] == '\0' || f->keys < 0 || f->connected_slaves < 0 ||
	    (f->role != ROLE_MASTER && f->role != ROLE_REPLICA))
		return BLOCK_FOR("cannot be inspected: its INFO lacks the run id, role or keys");
	return !p->errors[QUERY_PEERS][0] ||
	       BLOCK("may belong to %s: %s", p->is_cluster ? "another cluster" : "other Sentinels",
		     p->errors[QUERY_PEERS]);
}

/* Another target of the same section may well be the new server, so only other sections count. */
static bool check_deployment(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct deployment *own = model_deployment(m, a->on.deployment_id);

	FOR_EACH_MODEL_NODE(n, m) {
		const struct deployment *d = model_deployment(m, n->deployment_id);

		if (d && d->named && d->profile != own->profile &&
		    strcmp(n->run_id, p->server.info.run_id) == 0)
			return BLOCK("belongs to the deployment %s in redoubt's configuration",
				     d->name);
	}
	return true;
}

/* True if it has lost another upstream, and has this master's data. */
static bool is_stale_replica(const struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;

	return !newcomer_follows_master(a, m) &&
	       info_is_unlinked_copy_of(&p->server.info, &model_node(m, a->master_id)->info);
}

static bool check_replication(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct info_facts *f = &p->server.info;
	char addr[ENDPOINT_TEXT_BYTES];

	endpoint_format(&f->master, addr);
	if (newcomer_follows_master(a, m) && f->master_link_up == 1)
		return BLOCK("already replicates from %s", addr);
	if (f->is_active_replica || (f->role == ROLE_REPLICA && !info_is_parked(f) &&
				     !newcomer_follows_master(a, m) && !is_stale_replica(a, m)))
		return BLOCK("is a replica of another master, %s", addr);
	return (f->connected_slaves == 0 && !p->peers.has_replicas) ||
	       BLOCK_FOR("has replicas of its own, which would lose their data");
}

/* The group's own Sentinels listen at a server that they still list. */
static bool check_sentinels(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct group *g = model_group(m, a->on.group_id);
	int64_t own = 0;

	FOR_EACH_MEMBER(n, m, g)
		if (strcmp(n->run_id, p->server.info.run_id) == 0 && group_replica_view(g, n->id))
			own = (int64_t)group_sentinels_known(m, g);
	return p->sentinels <= own ||
	       BLOCK_FOR("is monitored by other Sentinels, which would undo this or fail over");
}

static bool check_peers(struct action *a, const struct model *m, const struct node *master)
{
	const struct newcomer *p = a->plan;
	const struct node *member = newcomer_cluster_member(a, m);

	if (p->peers.count > 0 && p->peers.members == 0)
		return BLOCK_FOR("belongs to another cluster");
	if (p->peers.has_slots)
		return BLOCK_FOR("has slots: only a node without slots can be added");
	if (!newcomer_attaches(a) && a->stage == ACTION_NONE && p->peers.knows_master && member &&
	    node_listing_of(m, master, member) == LISTED_REACHED)
		return BLOCK("is a member already; :replicate %s makes it a replica", a->subject);
	return true;
}

/* Returns why the newcomer's keys must stay even if its history is older than the master's, or NULL. */
static const char *reason_to_keep_keys(const struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct node *member = model_find_node(m, a->on.deployment_id, &p->server.addr);

	if (p->server.info.keys == 0)
		return NULL;
	if (p->is_cluster && p->server.info.role == ROLE_MASTER)
		return "only an empty node can be added";
	if (is_stale_replica(a, m) && answer_allows_resync(member))
		return NULL;
	if (is_stale_replica(a, m) &&
	    info_has_more_keys(&p->server.info, &model_node(m, a->master_id)->info))
		return "the master has fewer, so it may be a restored copy";
	/* A listed member at port 0 is a switchover's leftover, and the plan asks for no backup. */
	bool is_leftover = member && member->group_id == a->on.group_id &&
			   !node_is_stale_replica(member) && info_is_parked(&p->server.info);

	if (is_stale_replica(a, m) && node_has_closed_upstream(&p->server) && !is_leftover)
		return "it may be a parked copy";
	/* Writes to a replica do not advance its offset. */
	return p->is_writable_as_replica ? "with replica-read-only no, some may be its own" : NULL;
}

static bool check_data(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct info_facts *f = &p->server.info;
	struct consent_answer answer =
	    action_may_change(a, m, CHANGE_FOLLOW, NEWCOMER_ID, a->master_id);
	const char *reason = reason_to_keep_keys(a, m);
	char keys[UNITS_BYTES], obstacle[CONSENT_TEXT_BYTES];

	if (answer.verdict == CONSENT_GIVEN && !reason)
		return true;
	if (answer.verdict != CONSENT_GIVEN && answer.verdict != CONSENT_OWN_WRITES)
		return action_block(a, "%s", consent_text(a->consent, answer, obstacle));
	return BLOCK("has %s %s%s, and %s. Back that data up, then restart the server without its "
		     "data files",
		     units_count(f->keys > 0 ? f->keys : f->functions, keys),
		     f->keys > 0 ? "key" : "function",
		     (f->keys > 0 ? f->keys : f->functions) == 1 ? "" : "s",
		     reason ? reason : "its replication history does not prove an older copy");
}

static bool check_loading(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	char remedy[RESYNC_REMEDY_BYTES];

	FOR_EACH_NODE(n, m, a->on.deployment_id)
		if (newcomer_gets_data_of(a, m, n) &&
		    resync_load_obstacle(&p->server, n, OBSTACLE_NONE, remedy))
			return BLOCK("could not load the data of %s: %s, and restart it",
				     node_short_name(m, n), remedy);
	return true;
}

static bool check_commands(struct action *a)
{
	const struct newcomer *p = a->plan;
	const char *no_config = p->errors[QUERY_MAY_CONFIGURE];

	if (newcomer_has_step(p, JOIN_MEET) && p->errors[QUERY_MAY_MEET][0])
		return BLOCK("cannot join: %s", p->errors[QUERY_MAY_MEET]);
	if (newcomer_has_step(p, JOIN_ATTACH) && p->errors[QUERY_MAY_ATTACH][0])
		return BLOCK("cannot be attached: %s", p->errors[QUERY_MAY_ATTACH]);
	if (newcomer_has_step(p, JOIN_MASTERAUTH) && no_config[0])
		return BLOCK(
		    "needs another masterauth, but %s. Correct it in its file, and restart it",
		    no_config);
	if (newcomer_has_step(p, JOIN_NEVER_PROMOTE) && no_config[0])
		return BLOCK(
		    "could be promoted, because %s. Put \"%s %s\" in its file, restart it, "
		    "and add it in the ordinary mode",
		    no_config, newcomer_promotion_setting(p), p->is_cluster ? "yes" : "0");
	return true;
}

bool newcomer_is_fit(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct node *master = model_node(m, a->master_id);

	if (!master)
		return action_block(a, "the master has left");
	if (!check_kind(a, master) || !check_deployment(a, m) || !check_replication(a, m))
		return false;
	if (p->is_cluster ? !check_peers(a, m, master) : !check_sentinels(a, m))
		return false;
	return check_data(a, m) && check_loading(a, m) && check_commands(a);
}

/* --- queries ---------------------------------------------------------------------------------- */

#define ALL_QUERIES ((1U << QUERY_COUNT) - 1)
/* Monitoring distorts only a small count of clients, for which CLIENT LIST is cheap. */
#define LISTED_MAX 32

bool newcomer_needs_connection(const struct action *a)
{
	return a->kind->adds_member && endpoint_is_set(&a->on.newcomer.addr) &&
	       a->sheet.state != SHEET_BLOCKED && !action_is_over(a);
}

static bool needs_client_list(const struct action *a)
{
	const struct newcomer *p = a->plan;
	int64_t clients = p->server.info.connected_clients;

	return a->stage == ACTION_NONE && !p->is_cluster && !p->errors[QUERY_CLIENTS][0] &&
	       clients > 1 && clients <= LISTED_MAX;
}

/* Settings and permissions are read once, because the server logs each denial. */
unsigned newcomer_begin_round(struct action *a, const struct newcomer_access *access,
			      int64_t now_ms)
{
	struct newcomer *p = a->plan;

	p->access = *access;
	p->round_ms = now_ms;
	if (needs_client_list(a))
		return 1U << QUERY_CLIENTS | 1U << QUERY_PEERS | 1U << QUERY_INFO;
	p->applications = FACT_UNKNOWN;
	if (p->asked_ms != 0)
		return 1U << QUERY_PEERS | 1U << QUERY_INFO;
	return ALL_QUERIES & ~(1U << QUERY_CLIENTS) & ~(p->is_cluster ? 0 : 1U << QUERY_MAY_MEET) &
	       ~(newcomer_attaches(a) ? 0 : 1U << QUERY_MAY_ATTACH);
}

/* Goes by the deployment's kind, because the newcomer's INFO has not shown its mode yet. */
static enum server_config databases_setting(const struct newcomer *p)
{
	return p->is_cluster ? CONFIG_CLUSTER_DATABASES : CONFIG_DATABASES;
}

void newcomer_query_command(const struct action *a, enum newcomer_query query,
			    struct action_command *out)
{
	static const enum join_step tested[] = {[QUERY_MAY_CONFIGURE] = JOIN_NEVER_PROMOTE,
						[QUERY_MAY_MEET] = JOIN_MEET,
						[QUERY_MAY_ATTACH] = JOIN_ATTACH};
	const struct newcomer *p = a->plan;
	const char *settings[] = {[QUERY_MASTERUSER] = "masteruser",
				  [QUERY_MASTERAUTH] = "masterauth",
				  [QUERY_PROMOTION] = newcomer_promotion_setting(p),
				  [QUERY_READ_ONLY] = "replica-read-only",
				  [QUERY_DATABASES] = server_config_name(databases_setting(p))};

	if (query <= QUERY_MAY_ATTACH) {
		newcomer_step_command(p, tested[query], out);
		acl_probe_replace(out);
	} else if (query <= QUERY_DATABASES) {
		ACTION_COMMAND(out, NEWCOMER_ID, "CONFIG", "GET", settings[query]);
	} else if (query == QUERY_CLIENTS) {
		ACTION_COMMAND(out, NEWCOMER_ID, "CLIENT", "LIST");
	} else if (query == QUERY_INFO) {
		ACTION_COMMAND(out, NEWCOMER_ID, "INFO");
	} else if (p->is_cluster) {
		ACTION_COMMAND(out, NEWCOMER_ID, "CLUSTER", "NODES");
	} else {
		ACTION_COMMAND(out, NEWCOMER_ID, "PUBSUB", "NUMSUB", SENTINEL_HELLO_CHANNEL);
	}
}

/* --- replies ---------------------------------------------------------------------------------- */

/* A test of a permission succeeds with any error about its arguments. */
static void read_error(struct action *a, enum newcomer_query query, const struct reply *reply)
{
	enum server_error error = error_classify(reply->str, reply->len);
	char *out = ((struct newcomer *)a->plan)->errors[query];
	char words[SENTENCE_BYTES], text[160], permission[PERMISSION_BYTES];
	struct action_command c;

	newcomer_query_command(a, query, &c);
	action_words(c.argc, c.argv, words, sizeof(words));
	text_clean(text, sizeof(text), reply->str, reply->len);
	if (error == ERROR_NOPERM)
		text_format(out, NEWCOMER_ERROR_BYTES, "the user lacks %s there",
			    permission_name(words, text, permission));
	else if (error == ERROR_UNKNOWN_COMMAND)
		text_format(out, NEWCOMER_ERROR_BYTES, "%s is renamed or disabled there",
			    c.argv[0]);
	else if (query > QUERY_MAY_ATTACH)
		text_format(out, NEWCOMER_ERROR_BYTES, "%s failed: %s", c.argv[0], text);
}

static enum replication_login judge_login(const struct newcomer *p, const struct node *master,
					  const struct reply *masterauth)
{
	const struct newcomer_access *access = &p->access;

	if (p->has_masteruser && masterauth->len > 0)
		return LOGIN_PLAUSIBLE;
	/* With TLS, a certificate may have logged redoubt in. */
	if (access->master_login == CREDENTIALS_NO_LOGIN)
		return masterauth->len > 0 && master && master->link.open ? LOGIN_NEEDS_NONE
									  : LOGIN_PLAUSIBLE;
	if (p->has_masteruser ||
	    strcmp(credentials_user(access->credentials, access->master_login), "default") != 0)
		return masterauth->len > 0 ? LOGIN_PLAUSIBLE : LOGIN_MISSING;
	return credentials_is_password(access->credentials, access->master_login, masterauth->str,
				       masterauth->len)
		   ? LOGIN_PLAUSIBLE
		   : LOGIN_NEEDS_PASSWORD;
}

/* A server that lacks the setting sends an empty list, and one before 6.0 nil for an unset one. */
static void read_setting(struct action *a, const struct model *m, enum newcomer_query query,
			 const struct reply *reply)
{
	static const struct reply unset = {.type = REPLY_STRING, .str = ""};
	struct newcomer *p = a->plan;

	if (reply->type != REPLY_ARRAY || reply->element_count != 2)
		return;
	const struct reply *value = reply_is_text(reply->elements[1]) ? reply->elements[1] : &unset;

	if (query == QUERY_MASTERUSER)
		p->has_masteruser = value->len > 0;
	else if (query == QUERY_MASTERAUTH)
		p->login = judge_login(p, model_node(m, a->master_id), value);
	else if (query == QUERY_PROMOTION)
		p->is_never_promoted = reply_is(value, p->is_cluster ? "yes" : "0");
	else if (query == QUERY_READ_ONLY)
		p->is_writable_as_replica = reply_is(value, "no");
	else
		number_parse(value->str, value->len, 1, INT32_MAX,
			     &p->server.config[databases_setting(p)]);
}

static void read_peer(struct newcomer *p, const struct model *m, const struct deployment *d,
		      const struct cluster_node_line *line)
{
	/* A node in a handshake has a temporary id. */
	bool is_handshake = line->flags & CFLAG_HANDSHAKE;
	bool is_reached = !is_handshake && line->link_connected;
	/* A link counts as connected from the first attempt, even if a firewall drops it. */
	bool has_answered = is_reached && line->ping_sent_ms == 0 && line->pong_recv_ms != 0;
	const struct node *member = cluster_member_of_id(m, d, line->id);

	p->peers.count++;
	p->peers.members += is_handshake ? model_find_node(m, d->id, &line->addr) ||
					       endpoint_equal(&line->addr, &p->master)
					 : member && !member->was_reset;
	p->peers.has_replicas |= strcmp(line->master_id, p->peers.id) == 0;
	p->peers.reached_voters += has_answered && member && newcomer_is_voter(d, member);
	p->peers.knows_master |= is_reached && strcmp(line->id, p->master_id) == 0;
}

static bool read_cluster_nodes(struct action *a, const struct model *m, const struct reply *reply)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	struct newcomer *p = a->plan;
	struct cluster_scratch scratch = {0};
	struct cluster_nodes_facts list = {0};
	bool is_valid = d && reply_is_text(reply) &&
			cluster_nodes_parse(&list, &scratch, reply->str, reply->len) &&
			list.malformed == 0;

	p->peers = (struct newcomer_peers){0};
	for (size_t i = 0; is_valid && i < list.count; i++) {
		if (!(list.lines[i].flags & CFLAG_MYSELF))
			continue;
		memcpy(p->peers.id, list.lines[i].id, sizeof(p->peers.id));
		p->peers.has_slots = list.lines[i].slot_count + list.lines[i].open_count > 0;
	}
	for (size_t i = 0; is_valid && i < list.count; i++)
		if (!(list.lines[i].flags & CFLAG_MYSELF))
			read_peer(p, m, d, &list.lines[i]);
	cluster_scratch_done(&scratch);
	return p->peers.id[0] != '\0';
}

static bool read_sentinels(struct newcomer *p, const struct reply *reply)
{
	const struct reply *count = reply_value(reply, SENTINEL_HELLO_CHANNEL);

	p->sentinels = count && count->type == REPLY_INTEGER ? count->integer : FACT_UNKNOWN;
	return p->sentinels >= 0;
}

static bool read_clients(struct newcomer *p, const struct reply *reply)
{
	struct client_list_reply list = {0};
	bool is_valid =
	    reply_is_text(reply) && client_list_parse(&list, NULL, reply->str, reply->len);

	p->applications = is_valid ? (int64_t)(list.count + list.left_out) : FACT_UNKNOWN;
	client_list_done(&list);
	return is_valid;
}

static bool read_info(struct newcomer *p, const struct reply *reply)
{
	struct info_facts *info = &p->server.info;
	bool is_valid = reply_is_text(reply) && info_parse(info, reply->str, reply->len);

	info_done(info);
	return is_valid;
}

static bool read_value(struct action *a, const struct model *m, enum newcomer_query query,
		       const struct reply *reply)
{
	struct newcomer *p = a->plan;

	if (query == QUERY_INFO)
		return read_info(p, reply);
	if (query == QUERY_CLIENTS)
		return read_clients(p, reply);
	if (query == QUERY_PEERS)
		return p->is_cluster ? read_cluster_nodes(a, m, reply) : read_sentinels(p, reply);
	if (query > QUERY_MAY_ATTACH)
		read_setting(a, m, query, reply);
	return true;
}

/* --- the end of a round ----------------------------------------------------------------------- */

static void update_consent(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	struct server_report report = consent_report_of(&p->server.info);

	report.connected_ms = p->access.connected_ms;
	/* A full resync replaces functions, but a master keeps them. */
	report.is_empty &= p->server.info.functions <= 0 || !newcomer_attaches(a);
	report.names_member |= newcomer_follows_master(a, m);
	consent_observe(a->consent, m, a->on.group_id);
	consent_report_newcomer(a->consent, &p->server.addr, &report);
}

void newcomer_handle_reply(struct action *a, const struct model *m, enum newcomer_query query,
			   const struct reply *reply, int64_t now_ms)
{
	struct newcomer *p = a->plan;

	p->errors[query][0] = '\0';
	if (reply->type == REPLY_ERROR)
		read_error(a, query, reply);
	else if (!read_value(a, m, query, reply))
		text_format(p->errors[query], NEWCOMER_ERROR_BYTES, "its reply is malformed");
	if (query != QUERY_INFO)
		return;
	p->asked_ms = p->round_ms;
	if (p->errors[QUERY_INFO][0] == '\0') {
		p->server.info_at_ms = now_ms;
		update_consent(a, m);
	}
	if (a->stage != ACTION_NONE)
		return;
	p->server.config_refused = p->errors[QUERY_READ_ONLY][0] ? ERROR_NOPERM : ERROR_NONE;
	newcomer_choose_steps(a, m);
	if (newcomer_is_fit(a, m))
		targeted_resume(a);
	else
		newcomer_refuse(a);
	action_brief_again(a, m, now_ms);
}

/* A server can be silent for a while during a full resync, so the verification waits. */
void newcomer_handle_loss(struct action *a, const char *why)
{
	const struct newcomer *p = a->plan;
	char text[SENTENCE_BYTES];

	consent_lose_newcomer(a->consent);
	text_format(text, sizeof(text), "%s %s: %s",
		    p->asked_ms != 0 ? "lost the connection to" : "cannot query", a->subject, why);
	if (a->stage == ACTION_NONE) {
		action_block(a, "%s", text);
		newcomer_refuse(a);
	} else if (!(p->done >> JOIN_ATTACH & 1)) {
		newcomer_abort(a, a->answered < a->command_count ? ACTION_UNKNOWN : ACTION_FAILED,
			       text);
	}
}
