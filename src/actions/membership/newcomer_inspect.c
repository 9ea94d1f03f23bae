/* Queries a newcomer, and reads its replies. */
#include "actions/action/acl_probe.h"
#include "actions/membership/newcomer_private.h"

#include <string.h>

#include "actions/commands/targeted.h"
#include "actions/consent/consent_model.h"
#include "analysis/cluster/node_listing.h"
#include "base/number.h"
#include "base/text.h"
#include "io/redis/client_list_parse.h"
#include "io/redis/cluster.h"
#include "io/redis/credentials.h"
#include "io/redis/info.h"
#include "io/redis/parse.h"
#include "io/redis/reply.h"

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
