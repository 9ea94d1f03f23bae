/* Tests which new servers are refused, which get a warning, and when one counts as a member. */
#include "config.h"

#include "tests/unit/helpers/actions.h"

#include "actions/membership/newcomer.h"
#include "base/text.h"
#include "io/redis/credentials.h"
#include "io/redis/reply.h"

enum { MASTER = 21001, LISTED_REPLICA = 21003, STRANGER = 21009 };

static struct reply text_reply(const char *text)
{
	return (struct reply){.type = REPLY_STRING, .str = text, .len = strlen(text)};
}

static const struct newcomer_access no_login = {.master_login = CREDENTIALS_NO_LOGIN};

/* Inspects a server with that INFO, at which that many Sentinels listen. */
static struct action *inspect_server(struct world *w, int port, int sentinels, const char *text)
{
	const struct node *master = node_at(w, MASTER);
	const struct action_context on = {.deployment_id = master->deployment_id,
					  .group_id = master->group_id,
					  .node_id = master->id,
					  .newcomer.addr = at_host(HOST, port)};
	struct action *a = action_open(&action_add_replica, &on, w->m, NULL, w->now);
	struct reply channel = text_reply(SENTINEL_HELLO_CHANNEL);
	struct reply count = {.type = REPLY_INTEGER, .integer = sentinels};
	struct reply *pair[] = {&channel, &count};
	const struct reply listeners = {.type = REPLY_ARRAY, .elements = pair, .element_count = 2};
	const struct reply info = text_reply(text);

	newcomer_begin_round(a, &no_login, w->now);
	newcomer_handle_reply(a, w->m, QUERY_PEERS, &listeners, w->now);
	newcomer_handle_reply(a, w->m, QUERY_INFO, &info, w->now);
	return a;
}

/* Inspects an empty master. Its run id is its port. */
static struct action *inspect(struct world *w, int port, int sentinels, int clients)
{
	char text[SENTENCE_BYTES];

	text_format(text, sizeof(text),
		    INFO_HEAD
		    "connected_clients:%d\r\n# Replication\r\nrole:master\r\nconnected_slaves:0\r\n"
		    "master_replid:2%039d\r\nmaster_repl_offset:0\r\n# Keyspace\r\n",
		    "standalone", port, clients, 0);
	return inspect_server(w, port, sentinels, text);
}

static void accepted(struct world *w, int port, int sentinels)
{
	struct action *a = inspect(w, port, sentinels, 1);

	assert_string_equal(a->blocked, "");
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	action_free(a);
}

static void refused(struct world *w, int port, int sentinels)
{
	struct action *a = inspect(w, port, sentinels, 1);

	assert_has(a->blocked, "is monitored by other Sentinels");
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	action_free(a);
}

static void unlisted_server_must_have_no_sentinel(void **state)
{
	struct world w = known_world();

	(void)state;
	accepted(&w, STRANGER, 0);
	refused(&w, STRANGER, 1);
	refused(&w, STRANGER, 3);
	world_end(&w);
}

static void listed_server_may_have_only_the_groups_sentinels(void **state)
{
	struct world w = known_world();

	(void)state;
	accepted(&w, LISTED_REPLICA, 3);
	refused(&w, LISTED_REPLICA, 4);
	world_end(&w);
}

/* Inspects a replica of a dead port, which has that replication id and that many keys. */
static void assert_stale_replica_gets(struct world *w, int port, int id, int keys,
				      const char *obstacle)
{
	char text[SENTENCE_BYTES];

	text_format(text, sizeof(text),
		    INFO_HEAD
		    "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:%d\r\n"
		    "master_link_status:down\r\nconnected_slaves:0\r\nmaster_replid:%040d\r\n"
		    "master_repl_offset:10\r\n# Keyspace\r\ndb0:keys=%d,expires=0\r\n",
		    "standalone", STRANGER, port, id, keys);
	struct action *a = inspect_server(w, STRANGER, 0, text);

	assert_has(a->blocked, obstacle);
	assert_int_equal(a->sheet.state, obstacle[0] ? SHEET_BLOCKED : SHEET_CONFIRM);
	action_free(a);
}

static void stale_replica_of_this_master_is_no_stranger(void **state)
{
	struct world w = known_world();

	(void)state;
	infof(&w, id_at(&w, MASTER),
	      INFO_HEAD "role:master\r\nmaster_replid:%040d\r\nmaster_repl_offset:5000\r\n"
			"# Keyspace\r\ndb0:keys=100,expires=0\r\n",
	      "standalone", MASTER, 1);
	assert_stale_replica_gets(&w, 21008, 1, 80, "");
	assert_stale_replica_gets(&w, 0, 1, 80, "may be a parked copy");
	assert_stale_replica_gets(&w, 21008, 1, 101, "may be a restored copy");
	assert_stale_replica_gets(&w, 21008, 2, 80, "is a replica of another master");
	world_end(&w);
}

static bool is_in_use(struct world *w, int port, int sentinels, int clients)
{
	struct action *a = inspect(w, port, sentinels, clients);
	bool has_warning = has_line(a, "in use?", "1 other client is");

	assert_int_equal(has_line(a, "in use?", ""), has_warning);
	action_free(a);
	return has_warning;
}

static void only_applications_count_as_clients(void **state)
{
	struct world w = known_world();

	(void)state;
	assert_false(is_in_use(&w, STRANGER, 0, 1));
	assert_true(is_in_use(&w, STRANGER, 0, 2));
	target(&w, STRANGER);
	link_up(&w, STRANGER);
	infof(&w, id_at(&w, STRANGER), INFO_HEAD "role:master\r\n", "standalone", STRANGER);
	assert_false(is_in_use(&w, STRANGER, 0, 2));
	assert_true(is_in_use(&w, STRANGER, 0, 3));
	info_master_as(&w, id_at(&w, LISTED_REPLICA), "standalone", LISTED_REPLICA, 0, "");
	assert_false(is_in_use(&w, LISTED_REPLICA, 3, 8));
	assert_true(is_in_use(&w, LISTED_REPLICA, 3, 9));
	world_end(&w);
}

/* --- in a cluster ----------------------------------------------------------------------------- */

#define NEW_ID   CID("7777")
#define VALKEY_9 "server_name:valkey\r\nvalkey_version:9.0.0\r\n"
#define ALONE    LINE_MASTER(NEW_ID, 7009, "myself,", "", 0, "")
#define EMPTY    "role:master\r\nmaster_repl_offset:0\r\n"
#define MASTERS(a, b, c)                                                                           \
	LINE_MASTER(CID1, 7001, a, "", 1, " 0-5460")                                               \
	LINE_MASTER(CID2, 7002, b, "", 2, " 5461-10922")                                           \
	LINE_MASTER(CID3, 7003, c, "", 3, " 10923-16383")
#define REPLICAS                                                                                   \
	LINE_SLAVE(CID4, 7004, "", "", CID1, 1)                                                    \
	LINE_SLAVE(CID5, 7005, "", "", CID2, 2) LINE_SLAVE(CID6, 7006, "", "", CID3, 3)
#define NEW_REPLICA LINE_SLAVE(NEW_ID, 7009, "", "", CID1, 1)

static void answer_round(struct world *w, struct action *a, const char *nodes, const char *more)
{
	char text[SENTENCE_BYTES];

	text_format(text, sizeof(text), INFO_HEAD "connected_slaves:0\r\n%s# Keyspace\r\n",
		    "cluster", 7009, more);
	const struct reply peers = text_reply(nodes), info = text_reply(text);

	w->now += 10;
	newcomer_begin_round(a, &no_login, w->now);
	newcomer_handle_reply(a, w->m, QUERY_PEERS, &peers, w->now);
	newcomer_handle_reply(a, w->m, QUERY_INFO, &info, w->now);
}

/* `databases` is its cluster-databases; NULL: it does not report that. */
static struct action *inspect_node(struct world *w, const struct action_kind *kind,
				   const char *databases, const char *info)
{
	const struct node *master = node_at(w, 7001);
	const struct action_context on = {.deployment_id = master->deployment_id,
					  .node_id = master->id,
					  .newcomer.addr = at_host(HOST, 7009)};
	struct action *a = action_open(kind, &on, w->m, NULL, w->now);
	struct action_command query;

	newcomer_query_command(a, QUERY_DATABASES, &query);
	assert_string_equal(query.argv[2], "cluster-databases");
	struct reply name = text_reply(query.argv[2]),
		     value = text_reply(databases ? databases : "");
	struct reply *pair[] = {&name, &value};
	const struct reply setting = {
	    .type = REPLY_ARRAY, .elements = pair, .element_count = databases ? 2 : 0};

	newcomer_handle_reply(a, w->m, QUERY_DATABASES, &setting, w->now);
	answer_round(w, a, ALONE, info);
	return a;
}

static void assert_databases(struct world *w, const struct action_kind *kind, const char *databases,
			     bool is_refused)
{
	struct action *a = inspect_node(w, kind, databases, VALKEY_9 EMPTY);

	assert_int_equal(a->sheet.state, is_refused ? SHEET_BLOCKED : SHEET_CONFIRM);
	assert_has(a->blocked, is_refused ? "raise cluster-databases in its file" : "");
	assert_int_equal(has_line(a, "databases", "must be above 2"), databases == NULL);
	action_free(a);
}

static void node_needs_the_databases_that_it_will_get(void **state)
{
	struct world w = cluster_world();

	(void)state;
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100, VALKEY_9 "db2:keys=1\r\n");
	assert_databases(&w, &action_add_replica, "1", false);
	assert_databases(&w, &action_add_node, "2", true);
	assert_databases(&w, &action_add_node, "3", false);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, VALKEY_9 "db2:keys=1\r\n");
	assert_databases(&w, &action_add_replica, "1", true);
	assert_databases(&w, &action_add_replica, NULL, false);
	world_end(&w);
}

static bool lacks_functions(struct world *w, const struct action_kind *kind, const char *info)
{
	struct action *a = inspect_node(w, kind, NULL, info);
	bool has_warning = has_line(a, "functions", "7002 has 2, so FCALL would fail");

	assert_string_equal(a->blocked, "");
	action_free(a);
	return has_warning;
}

static void only_a_new_master_needs_the_functions(void **state)
{
	struct world w = cluster_world();

	(void)state;
	assert_false(lacks_functions(&w, &action_add_node, EMPTY "number_of_functions:0\r\n"));
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100, "number_of_functions:2\r\n");
	assert_true(lacks_functions(&w, &action_add_node, EMPTY "number_of_functions:0\r\n"));
	assert_true(lacks_functions(&w, &action_add_node, EMPTY "number_of_functions:1\r\n"));
	assert_false(lacks_functions(&w, &action_add_node, EMPTY "number_of_functions:2\r\n"));
	assert_false(lacks_functions(&w, &action_add_replica, EMPTY "number_of_functions:0\r\n"));
	world_end(&w);
}

#define PEER(id, port, times) id " " HOST ":" #port "@1" #port " master - " times " 1 connected\n"
#define ANSWERED              "0 1700000000000"

/* `times` are the ping-sent and pong-recv of the masters of the other shards. */
#define PEERS(times)                                                                               \
	PEER(CID1, 7001, ANSWERED)                                                                 \
	PEER(CID2, 7002, times)                                                                    \
	PEER(CID3, 7003, times) LINE_SLAVE(NEW_ID, 7009, "myself,", "", CID1, 1)

static void answer_with_peers(struct world *w, struct action *a, const char *peers)
{
	char info[SENTENCE_BYTES];

	text_format(info, sizeof(info),
		    "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:7001\r\n" INFO_LINKED
		    "master_replid:%s\r\n",
		    node_at(w, 7001)->info.replid);
	answer_round(w, a, peers, info);
	tick(w, 10);
	a->kind->follow(a, w->m, w->now);
}

static void answer_as_replica(struct world *w, struct action *a)
{
	answer_with_peers(w, a, PEERS(ANSWERED));
}

/* Returns the action once the new replica's link is up. */
static struct action *attach(struct world *w)
{
	struct action *a = inspect_node(w, &action_add_replica, NULL, EMPTY);
	struct action_command command;

	sent(a, w);
	for (size_t i = 0; i < 2; i++) {
		answer_round(w, a, MASTERS("", "", "") ALONE, EMPTY);
		assert_true(a->kind->next(a, w->m, w->now, &command));
		action_replied(a, w->m, i, ANSWER_OK, "OK", w->now);
	}
	answer_round(w, a, MASTERS("", "", "") ALONE, EMPTY);
	assert_false(a->kind->next(a, w->m, w->now, &command));
	answer_as_replica(w, a);
	return a;
}

static void replica_that_no_master_lists_has_failed(void **state)
{
	struct world w = cluster_world();
	struct action *a = attach(&w);

	(void)state;
	assert_false(action_is_over(a));
	w.now += 30000;
	answer_as_replica(&w, a);
	assert_int_equal(a->stage, ACTION_FAILED);
	assert_has(a->outcome, "listed by 0 of 3 masters, so the cluster cannot promote it");
	action_free(a);
	world_end(&w);
}

static void replica_is_done_when_most_masters_list_it(void **state)
{
	struct world w = cluster_world();

	(void)state;
	cluster_nodes(&w, 7002, MASTERS("", "myself,", "") REPLICAS);
	cluster_nodes(&w, 7003, MASTERS("", "", "myself,") REPLICAS);
	struct action *a = attach(&w);

	/* The other masters' replies are older than the newcomer, and prove nothing. */
	for (size_t i = 0; i < 2; i++) {
		cluster_nodes(&w, 7001, MASTERS("myself,", "", "") REPLICAS NEW_REPLICA);
		answer_as_replica(&w, a);
	}
	cluster_nodes(&w, 7003, MASTERS("", "", "myself,") REPLICAS);
	answer_as_replica(&w, a);
	assert_false(action_is_over(a));
	cluster_nodes(&w, 7002, MASTERS("", "myself,", "") REPLICAS NEW_REPLICA);
	answer_as_replica(&w, a);
	assert_int_equal(a->stage, ACTION_VERIFIED);
	action_free(a);
	world_end(&w);
}

/* Both sides learn of each other by gossip, and list a link that a firewall drops as connected. */
static void masters_must_have_answered_the_newcomer(void **state)
{
	struct world w = cluster_world();
	struct action *a = attach(&w);

	(void)state;
	for (size_t i = 0; i < 3; i++) {
		cluster_nodes(&w, 7001, MASTERS("myself,", "", "") REPLICAS NEW_REPLICA);
		cluster_nodes(&w, 7002, MASTERS("", "myself,", "") REPLICAS NEW_REPLICA);
		cluster_nodes(&w, 7003, MASTERS("", "", "myself,") REPLICAS NEW_REPLICA);
		answer_with_peers(&w, a, PEERS("1700000000000 0"));
	}
	assert_false(action_is_over(a));
	w.now += 30000;
	answer_with_peers(&w, a, PEERS("1700000000000 0"));
	assert_int_equal(a->stage, ACTION_FAILED);
	assert_has(a->outcome, "reaches 1 of 3 masters");
	action_free(a);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(unlisted_server_must_have_no_sentinel),
	    cmocka_unit_test(listed_server_may_have_only_the_groups_sentinels),
	    cmocka_unit_test(stale_replica_of_this_master_is_no_stranger),
	    cmocka_unit_test(only_applications_count_as_clients),
	    cmocka_unit_test(node_needs_the_databases_that_it_will_get),
	    cmocka_unit_test(only_a_new_master_needs_the_functions),
	    cmocka_unit_test(replica_that_no_master_lists_has_failed),
	    cmocka_unit_test(replica_is_done_when_most_masters_list_it),
	    cmocka_unit_test(masters_must_have_answered_the_newcomer),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
