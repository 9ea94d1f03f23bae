/* Plays a new server for :replicate and :meet, from its inspection to the closing line. */
#ifndef TESTS_JOINING_H
#define TESTS_JOINING_H

#include "tests/unit/helpers/action_transcript.h"

#include "actions/membership/newcomer.h"
#include "io/redis/credentials.h"
#include "io/redis/reply.h"
#include "model/rewrite_policy.h"

#define NEW_ID                CID("7777")
#define NEW_MASTER(my, slots) LINE_MASTER(NEW_ID, 7009, my, "", 0, slots)
#define PEER(id, port, slots)                                                                      \
	id " " HOST ":" #port "@1" #port " %smaster - 0 9 1 connected" slots "\n"
#define FOLLOWS(port) "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:" #port "\r\n"
#define REPLID(digit) "master_replid:000000000000000000000000000000000000000" #digit "\r\n"
#define KEYS(count)   "db0:keys=" #count ",expires=0\r\n"
#define LINK_DOWN     "master_link_status:down\r\n"

enum new_role { AS_REPLICA, AS_CLUSTER_REPLICA, AS_CLUSTER_MASTER };
enum mishap {
	NO_MISHAP,
	SERVER_FALLS_SILENT,
	SERVER_FALLS_SILENT_LATER, /* after five seconds */
	CONNECTION_ENDS,
	MASTER_STOPS,
	MASTER_IS_REPLACED,
	MASTER_IS_DEMOTED,
	SERVER_GETS_KEYS,
	HANDSHAKE_FAILS,
	OTHER_MASTERS_STOP,
	RESYNCS_REPEAT,
};

struct join_case {
	const char *name;
	enum new_role role;
	const char *info, *master_info;   /* lines that override those of INFO */
	const char *replies[QUERY_COUNT]; /* "-TEXT" is an error, and "(none)" an empty list */
	const char *user;                 /* with which redoubt logs in to the master */
	bool is_open, is_never_promoted, declines_rewrite, is_rewrite_required, forbids_rewrite;
	bool lists_queries;
	const char *attached_info; /* as a replica; NULL: its link is up */
	const char *command_replies[4];
	enum mishap mishap;
	size_t mishap_after; /* that many commands */
};

struct joining {
	const struct join_case *c;
	struct world w;
	struct action *a;
	struct credentials *credentials;
	int master, resyncs;
	bool has_met, is_attached;
};

static inline bool suffers(const struct joining *j, enum mishap mishap)
{
	return j->c->mishap == mishap && j->a && j->a->stage != ACTION_NONE &&
	       j->a->command_count >= j->c->mishap_after;
}

/* Appends CLUSTER NODES as the server at that port would report it. */
static inline void add_nodes(const struct joining *j, int port, struct buf *out)
{
	if (port != 7009 || j->has_met)
		buf_addf(out,
			 PEER(CID1, 7001, " 0-5460") PEER(CID2, 7002, " 5461-10922")
			     PEER(CID3, 7003, " 10923-16383")
				 LINE_SLAVE(CID4, 7004, "", "", CID1, 1)
				     LINE_SLAVE(CID5, 7005, "", "", CID2, 2)
					 LINE_SLAVE(CID6, 7006, "", "", CID3, 3),
			 port == 7001 ? "myself," : "", port == 7002 ? "myself," : "",
			 port == 7003 ? "myself," : "");
	if (port == 7009 || j->has_met)
		buf_addf(out, NEW_MASTER("%s", ""), port == 7009 ? "myself," : "");
}

static inline void poll_members(struct joining *j)
{
	struct world *w = &j->w;
	char more[400];

	j->resyncs += suffers(j, RESYNCS_REPEAT);
	text_format(more, sizeof(more), "used_memory:5000000\r\nsync_full:%d\r\n" KEYS(100) "%s",
		    j->resyncs, j->c->master_info ? j->c->master_info : "");
	if (suffers(j, MASTER_STOPS))
		link_lost(w, j->master);
	else if (suffers(j, MASTER_IS_DEMOTED))
		info_replica(w, j->master, j->master + 1, 5000);
	else
		info_master_as(w, id_at(w, j->master),
			       j->c->role == AS_REPLICA ? "standalone" : "cluster", j->master, 5000,
			       more);
	for (int port = 26001; suffers(j, MASTER_IS_REPLACED) && port <= 26003; port++)
		masters(w, port, 21002, 1, 0);
	for (int port = 7001; j->c->role != AS_REPLICA && port <= 7003; port++) {
		struct buf nodes = BUF_INIT;

		add_nodes(j, port, &nodes);
		if (port > 7001 && suffers(j, OTHER_MASTERS_STOP))
			link_lost(w, port);
		else
			cluster_nodes(w, port, buf_str(&nodes));
		buf_free(&nodes);
	}
}

static inline void add_info(const struct joining *j, struct buf *out)
{
	buf_addf(out,
		 INFO_HEAD
		 "config_file:/etc/redis.conf\r\nconnected_clients:1\r\nrole:master\r\n"
		 "connected_slaves:0\r\nmaster_repl_offset:0\r\n# Keyspace\r\n" REPLID(2) "%s",
		 j->c->role == AS_REPLICA ? "standalone" : "cluster", 7009,
		 j->c->info ? j->c->info : "");
	if (suffers(j, SERVER_GETS_KEYS))
		buf_addstr(out, KEYS(2));
	if (j->is_attached)
		buf_addf(
		    out, "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:%d\r\n%s", j->master,
		    j->c->attached_info ? j->c->attached_info : INFO_LINKED REPLID(1) KEYS(100));
}

static inline struct reply string_reply(const char *text)
{
	return (struct reply){.type = REPLY_STRING, .str = text, .len = strlen(text)};
}

static inline void add_reply(const struct joining *j, enum newcomer_query query, struct buf *out)
{
	bool is_cluster = j->c->role != AS_REPLICA;

	if (j->c->replies[query])
		buf_addstr(out, j->c->replies[query]);
	else if (query <= QUERY_MAY_ATTACH)
		buf_addstr(out, "-ERR syntax error");
	else if (query == QUERY_PROMOTION)
		buf_addstr(out, is_cluster ? "no" : "100");
	else if (query == QUERY_READ_ONLY)
		buf_addstr(out, "yes");
	else if (query == QUERY_DATABASES)
		buf_addstr(out, is_cluster ? "1" : "16");
	else if (query == QUERY_INFO)
		add_info(j, out);
	else if (query == QUERY_PEERS && is_cluster)
		add_nodes(j, 7009, out);
}

static inline void answer_query(struct joining *j, enum newcomer_query query)
{
	struct buf text = BUF_INIT;
	struct action_command c;

	newcomer_query_command(j->a, query, &c);
	add_reply(j, query, &text);
	struct reply name = string_reply(c.argv[c.argc - 1]), value = string_reply(buf_str(&text));
	struct reply *pair[] = {&name, &value};
	struct reply reply = {.type = REPLY_ARRAY, .elements = pair, .element_count = 2};

	if (j->c->lists_queries)
		note_command(&j->w, &c, "asked");
	if (value.str[0] == '-') {
		reply = string_reply(value.str + 1);
		reply.type = REPLY_ERROR;
	} else if (strcmp(value.str, "(none)") == 0) {
		reply.element_count = 0;
	} else if (strcmp(c.argv[0], "PUBSUB") == 0) {
		value = (struct reply){.type = REPLY_INTEGER};
	} else if (query > QUERY_DATABASES) {
		reply = value;
	}
	newcomer_handle_reply(j->a, j->w.m, query, &reply, j->w.now);
	buf_free(&text);
}

static inline void answer_round(struct joining *j)
{
	const struct newcomer_access access = {
	    .credentials = j->credentials,
	    .master_login = credentials_login(j->credentials, &node_at(&j->w, j->master)->addr,
					      NULL, CREDENTIAL_DATA, false, 0),
	    .is_open = j->c->is_open,
	    .connected_ms = T0};

	if (!newcomer_needs_connection(j->a))
		return;
	unsigned queries = newcomer_begin_round(j->a, &access, j->w.now);

	for (enum newcomer_query query = 0; query < QUERY_COUNT; query++)
		if (queries >> query & 1)
			answer_query(j, query);
}

static inline void inspect(struct joining *j, const struct join_case *c)
{
	*j = (struct joining){.c = c,
			      .w = c->role == AS_REPLICA ? known_world() : cluster_world(),
			      .credentials = credentials_new(),
			      .master = c->role == AS_REPLICA ? 21001 : 7001,
			      .resyncs = 2};
	NOTE("# %s", c->name);
	if (c->user)
		credentials_set(j->credentials, CREDENTIAL_DATA, c->user, "secret");
	model_set_rewrite_policy(j->w.m, only_deployment(&j->w)->profile,
				 c->forbids_rewrite       ? REWRITE_NEVER
				 : c->is_rewrite_required ? REWRITE_REQUIRE
							  : REWRITE_TRY);
	poll_members(j);
	const struct action_context on = {.deployment_id = only_deployment(&j->w)->id,
					  .node_id = id_at(&j->w, j->master),
					  .newcomer.addr = at_host(HOST, 7009)};

	j->a = action_open(c->role == AS_CLUSTER_MASTER ? &action_add_node : &action_add_replica,
			   &on, j->w.m, NULL, j->w.now);
	if (c->is_never_promoted)
		assert_true(action_choose_scope(j->a, j->w.m, j->w.now));
	answer_round(j);
	if (c->declines_rewrite)
		assert_true(action_toggle_rewrite(j->a, j->w.m, j->w.now));
	answer_round(j);
}

static inline void answer_command(struct joining *j)
{
	struct action_command c;

	if (!action_next(j->a, j->w.m, j->w.now, &c))
		return;
	size_t index = j->a->command_count - 1;
	const char *reply = index < 4 ? j->c->command_replies[index] : NULL;

	note_command(&j->w, &c, reply ? reply : "OK");
	j->has_met |= strcmp(c.argv[1], "MEET") == 0 && !suffers(j, HANDSHAKE_FAILS);
	j->is_attached |=
	    strcmp(c.argv[0], "REPLICAOF") == 0 || strcmp(c.argv[1], "REPLICATE") == 0;
	if (!reply || strcmp(reply, "pending") != 0)
		reply_with(&j->w, j->a, index, reply ? reply : "OK");
	assert_false(action_next(j->a, j->w.m, j->w.now, &c));
}

/* Confirms the dialog, and follows the action for up to a minute. */
static inline void join(struct joining *j)
{
	struct action *a = j->a;
	char shown[sizeof(a->sheet.outcome)] = "";
	int seconds = 0;

	sent(a, &j->w);
	while (!action_is_over(a) && seconds++ < 60) {
		tick(&j->w, 1000);
		poll_members(j);
		if (suffers(j, CONNECTION_ENDS))
			newcomer_handle_loss(a, "connection reset");
		else if (!suffers(j, SERVER_FALLS_SILENT) &&
			 !(suffers(j, SERVER_FALLS_SILENT_LATER) && seconds > 5))
			answer_round(j);
		answer_command(j);
		action_follow(a, j->w.m, j->w.now);
		if (action_is_over(a) || strcmp(shown, a->sheet.outcome) == 0)
			continue;
		text_format(shown, sizeof(shown), "%s", a->sheet.outcome);
		NOTE("  %d s: %s%s", seconds, shown,
		     (*a->kind->stop)(a, j->w.now) ? " (quitting waits)" : "");
	}
	NOTE("  after %d s", seconds);
	note_summary(&j->w, a);
	note_state(a);
}

static inline void joining_end(struct joining *j)
{
	action_free(j->a);
	credentials_free(j->credentials);
	world_end(&j->w);
}

#endif
