/* The whole dialogs, commands and closing lines of :replicate ADDRESS, :meet and :accept-replicas. */
#include "config.h"

#include "joining.h"

#include "actions/membership/accept_replicas.h"

#define RENAMED "-ERR unknown command 'config'"
#define CLIENT(id, name)                                                                           \
	"id=" #id " addr=10.1.1.1:500" #id " name=" name                                           \
	" age=9 idle=1 flags=N db=0 cmd=get user=default\n"
#define OLDER_COPY REPLID(1) "master_repl_offset:10\r\n"
#define NO_FILE    "config_file:\r\n"

static const struct join_case refusals[] = {
    {"INFO is denied", .replies[QUERY_INFO] = "-NOPERM no permissions to run the 'info' command"},
    {"INFO fails", .replies[QUERY_INFO] = "-BUSY running a script"},
    {"INFO is no text", .replies[QUERY_INFO] = "(none)"},
    {"a Sentinel", .info = "redis_mode:sentinel\r\n"},
    {"a cluster node", .info = "redis_mode:cluster\r\n"},
    {"a standalone server", AS_CLUSTER_MASTER, .info = "redis_mode:standalone\r\n"},
    {"the master", .info = "run_id:0000000000000000000000000000000000021001\r\n"},
    {"it is loading", .info = "loading:1\r\n"},
    {"no run id", .replies[QUERY_INFO] = "role:master\r\nconnected_slaves:0\r\n# Keyspace\r\n"},
    {"no role", .replies[QUERY_INFO] = "run_id:" NEW_ID "\r\nconnected_slaves:0\r\n# Keyspace\r\n"},
    {"no keyspace",
     .replies[QUERY_INFO] = "run_id:" NEW_ID "\r\nrole:master\r\nconnected_slaves:0\r\n"},
    {"no count of replicas",
     .replies[QUERY_INFO] = "run_id:" NEW_ID "\r\nrole:master\r\n# Keyspace\r\n"},
    {"PUBSUB is denied",
     .replies[QUERY_PEERS] = "-NOPERM no permissions to run the 'pubsub|numsub' command"},
    {"PUBSUB is malformed", .replies[QUERY_PEERS] = "(none)"},
    {"CLUSTER NODES is malformed", AS_CLUSTER_MASTER,
     .replies[QUERY_PEERS] = NEW_MASTER("myself,", "") "x y\n"},
    {"a replica already", .info = FOLLOWS(21001) INFO_LINKED},
    {"another master's replica", .info = FOLLOWS(21008) INFO_LINKED},
    {"it has a replica", .info = "connected_slaves:1\r\n"},
    {"it has a disconnected replica", AS_CLUSTER_REPLICA,
     .replies[QUERY_PEERS] =
	 NEW_MASTER("myself,", "") LINE_SLAVE(CID("8888"), 7010, "", "", NEW_ID, 1)},
    {"another cluster", AS_CLUSTER_MASTER,
     .replies[QUERY_PEERS] =
	 NEW_MASTER("myself,", "") LINE_MASTER(CID("8888"), 7010, "", "", 1, "")},
    {"a handshake with a stranger", AS_CLUSTER_MASTER,
     .replies[QUERY_PEERS] =
	 NEW_MASTER("myself,", "") LINE_MASTER(CID("8888"), 7010, "", ",handshake", 1, "")},
    {"it has a slot", AS_CLUSTER_MASTER, .replies[QUERY_PEERS] = NEW_MASTER("myself,", " 5")},
    {"it imports a slot", AS_CLUSTER_MASTER,
     .replies[QUERY_PEERS] = NEW_MASTER("myself,", " [5-<-" CID1 "]")},
    {"one key", .info = KEYS(1)},
    {"functions", .info = "number_of_functions:2\r\n"},
    {"a cluster node with keys", AS_CLUSTER_REPLICA, .info = OLDER_COPY KEYS(5)},
    {"a writable replica", .info = FOLLOWS(21008) LINK_DOWN OLDER_COPY KEYS(5),
     .replies[QUERY_READ_ONLY] = "no"},
    {"too few databases", .master_info = "db3:keys=1\r\n", .replies[QUERY_DATABASES] = "3"},
    {"MEET is denied", AS_CLUSTER_MASTER,
     .replies[QUERY_MAY_MEET] = "-NOPERM no permissions to run the 'cluster|meet' command"},
    {"REPLICAOF is denied",
     .replies[QUERY_MAY_ATTACH] = "-NOPERM no permissions to run the 'replicaof' command"},
    {"masterauth cannot be set", .user = "default", .replies[QUERY_MAY_CONFIGURE] = RENAMED},
    {"the priority cannot be set", .is_never_promoted = true,
     .replies[QUERY_MAY_CONFIGURE] = "-NOPERM no permissions to run the 'config|set' command"},
    {"no-failover cannot be set", AS_CLUSTER_REPLICA, .is_never_promoted = true,
     .replies[QUERY_MAY_CONFIGURE] = RENAMED},
};

static void unfit_servers_are_refused(void **state)
{
	const struct join_case *c;
	struct joining j;

	(void)state;
	FOR_EACH_CASE(c, refusals) {
		inspect(&j, c);
		note_dialog(&j.w, j.a);
		assert_int_equal(j.a->sheet.state, SHEET_BLOCKED);
		joining_end(&j);
	}
	assert_transcript("action/newcomer_refusals");
}

static const struct join_case dialogs[] = {
    {"an empty server", .lists_queries = true, .is_open = true},
    {"a cluster replica", AS_CLUSTER_REPLICA, .lists_queries = true},
    {"a cluster master", AS_CLUSTER_MASTER, .lists_queries = true,
     .info = "maxmemory:1000000\r\nconnected_clients:5\r\n"},
    {"a handshake with a member", AS_CLUSTER_MASTER,
     .replies[QUERY_PEERS] =
	 NEW_MASTER("myself,", "") LINE_MASTER(CID("8888"), 7002, "", ",handshake", 1, "")},
    {"no password at all", .user = "default", .is_open = true},
    {"the right masterauth, and no CONFIG SET", .user = "default",
     .replies = {[QUERY_MASTERAUTH] = "secret", [QUERY_MAY_CONFIGURE] = RENAMED}},
    {"its own replication user", .user = "default",
     .replies = {[QUERY_MASTERUSER] = "repl", [QUERY_MASTERAUTH] = "other"}},
    {"masteruser without masterauth", .user = "default", .replies[QUERY_MASTERUSER] = "repl"},
    {"an ACL user, and no masterauth", .user = "alice"},
    {"an ACL user, and some masterauth", .user = "alice", .replies[QUERY_MASTERAUTH] = "other"},
    {"masterauth is denied", .user = "default",
     .replies[QUERY_MASTERAUTH] = "-NOPERM no permissions to run the 'config|get' command"},
    {"masterauth is not reported", .user = "default", .replies[QUERY_MASTERAUTH] = "(none)"},
    {"masterauth is not reported, nor needed", .replies[QUERY_MASTERAUTH] = "(none)"},
    {"two of four clients are applications", .info = "connected_clients:4\r\n",
     .replies[QUERY_CLIENTS] = CLIENT(1, "a") CLIENT(2, "b")},
    {"CLIENT LIST is denied", .info = "connected_clients:4\r\n",
     .replies[QUERY_CLIENTS] = "-NOPERM no permissions to run the 'client|list' command"},
    {"too many clients to list", .info = "connected_clients:33\r\n"},
    {"little memory", .info = "maxmemory:2000000\r\n"},
    {"enough memory", .info = "maxmemory:5000000\r\n"},
    {"the master's limit", .info = "maxmemory:2000000\r\n", .master_info = "maxmemory:2000000\r\n"},
    {"an older copy", .info = FOLLOWS(21001) LINK_DOWN OLDER_COPY KEYS(1)},
    {"an empty writable server with priority 0",
     .replies = {[QUERY_PROMOTION] = "0", [QUERY_READ_ONLY] = "no"}},
    {"never promoted already", AS_CLUSTER_REPLICA, .is_never_promoted = true,
     .replies[QUERY_PROMOTION] = "yes"},
    {"never promoted", .is_never_promoted = true},
    {"no file", .info = NO_FILE},
    {"the rewrite is declined", .declines_rewrite = true},
    {"rewrites are forbidden", .forbids_rewrite = true},
};

static void the_dialog_shows_what_the_inspection_found(void **state)
{
	const struct join_case *c;
	struct joining j;

	(void)state;
	FOR_EACH_CASE(c, dialogs) {
		inspect(&j, c);
		note_dialog(&j.w, j.a);
		assert_int_equal(j.a->sheet.state, SHEET_CONFIRM);
		joining_end(&j);
	}
	assert_transcript("action/newcomer_dialogs");
}

static const struct join_case endings[] = {
    {"all steps", .user = "default", .is_never_promoted = true, .is_rewrite_required = true,
     .attached_info = INFO_LINKED REPLID(1) KEYS(1) "slave_priority:0\r\n"},
    {"no file", .user = "default", .is_never_promoted = true,
     .info = NO_FILE "slave_priority:0\r\n"},
    {"the rewrite is declined", .declines_rewrite = true},
    {"the rewrite fails", .command_replies[1] = "-ERR Permission denied"},
    {"the rewrite times out", .command_replies[1] = "timeout"},
    {"a required rewrite times out", .is_rewrite_required = true, .command_replies[1] = "timeout"},
    {"a required rewrite is denied", .is_rewrite_required = true,
     .command_replies[1] = "-NOPERM no permissions to run the 'config|rewrite' command"},
    {"the first command is refused", .user = "default", .command_replies[0] = RENAMED},
    {"the third command is refused", .user = "default", .is_never_promoted = true,
     .command_replies[2] = "-ERR not now"},
    {"REPLICAOF times out", .command_replies[0] = "timeout"},
    {"the connection ends at once", .mishap = CONNECTION_ENDS},
    {"it ends before a reply", .command_replies[0] = "pending", .mishap = CONNECTION_ENDS,
     .mishap_after = 1},
    {"it ends after the last command", .mishap = CONNECTION_ENDS, .mishap_after = 2},
    {"the server falls silent", .user = "default", .mishap = SERVER_FALLS_SILENT,
     .mishap_after = 1},
    {"it gets keys meanwhile", .user = "default", .mishap = SERVER_GETS_KEYS, .mishap_after = 1},
    {"the master stops", .mishap = MASTER_STOPS},
    {"the master is demoted", .mishap = MASTER_IS_DEMOTED},
    {"the master is replaced at once", .mishap = MASTER_IS_REPLACED},
    {"the master is replaced later", .mishap = MASTER_IS_REPLACED, .mishap_after = 1},
    {"no link", .attached_info = LINK_DOWN REPLID(1)},
    {"no link, no masterauth", .user = "alice", .attached_info = LINK_DOWN},
    {"no link, unknown masterauth", .replies[QUERY_MASTERAUTH] = "(none)",
     .attached_info = LINK_DOWN},
    {"no link, its own user", .replies[QUERY_MASTERUSER] = "repl", .attached_info = LINK_DOWN},
    {"a link to another history", .attached_info = INFO_LINKED},
    {"a link, and the master stops", .attached_info = INFO_LINKED, .mishap = MASTER_STOPS,
     .mishap_after = 2},
    {"it falls silent before its link is up", .attached_info = LINK_DOWN,
     .mishap = SERVER_FALLS_SILENT_LATER, .mishap_after = 2},
    {"a long transfer", .attached_info = LINK_DOWN "master_sync_in_progress:1\r\n"},
    {"a long load", .attached_info = INFO_LINKED REPLID(1) "loading:1\r\n"},
    {"a long fork", .attached_info = LINK_DOWN,
     .master_info = "slave0:ip=" HOST ",port=7009,state=wait_bgsave,offset=0,lag=0\r\n"},
    {"resyncs fail", .attached_info = LINK_DOWN "master_sync_in_progress:1\r\n",
     .mishap = RESYNCS_REPEAT, .mishap_after = 2},
    {"a cluster replica", .role = AS_CLUSTER_REPLICA},
    {"one that is never promoted", AS_CLUSTER_REPLICA, .is_never_promoted = true, .info = NO_FILE},
    {"one that was never promoted before", AS_CLUSTER_REPLICA, .replies[QUERY_PROMOTION] = "yes"},
    {"no handshake", AS_CLUSTER_REPLICA, .mishap = HANDSHAKE_FAILS},
    {"a cluster master", .role = AS_CLUSTER_MASTER},
    {"one without functions", AS_CLUSTER_MASTER, .user = "default",
     .info = NO_FILE "number_of_functions:0\r\n", .master_info = "number_of_functions:2\r\n"},
    {"a master without a handshake", AS_CLUSTER_MASTER, .mishap = HANDSHAKE_FAILS},
    {"the other masters stop", AS_CLUSTER_MASTER, .mishap = OTHER_MASTERS_STOP, .mishap_after = 1},
};

static void each_ending_says_what_has_changed(void **state)
{
	const struct join_case *c;
	struct joining j;

	(void)state;
	FOR_EACH_CASE(c, endings) {
		inspect(&j, c);
		join(&j);
		joining_end(&j);
	}
	assert_transcript("action/newcomer_endings");
}

static void type(struct world *w, struct action *a, const char *typed, bool is_accepted)
{
	NOTE("# typed: %s", typed);
	assert_int_equal(action_set_value(a, w->m, typed, w->now), is_accepted);
	note_state(a);
}

static void the_dialog_asks_for_the_address_and_the_login(void **state)
{
	static const char *const wrong[] = {
	    "redis://127.0.0.1:7009", "me@127.0.0.1",    "a b",
	    "127.0.0.1:port",         "/run/redis.sock", "10.1.2:7009"};
	struct world w = cluster_world();
	struct action *a = open_on(&w, &action_add_replica, 7004);
	const char *const *typed;

	(void)state;
	NOTE("# no address");
	note_dialog(&w, a);
	assert_false(newcomer_needs_connection(a));
	FOR_EACH_CASE(typed, wrong)
		type(&w, a, *typed, false);
	type(&w, a, HOST ":7009", true);
	NOTE("# it wants a password");
	newcomer_ask_login(a);
	note_dialog(&w, a);
	type(&w, a, "no", false);
	assert_false(a->on.newcomer.may_log_in);
	type(&w, a, "Y", true);
	assert_true(a->on.newcomer.may_log_in);
	NOTE("# the connection fails");
	newcomer_handle_loss(a, "Connection refused");
	newcomer_ask_login(a);
	note_dialog(&w, a);
	assert_false(newcomer_needs_connection(a));
	action_free(a);
	world_end(&w);
	assert_transcript("action/newcomer_questions");
}

static void arrow_keys_step_through_the_masters(void **state)
{
	static const struct join_case replica = {"arrow keys", .role = AS_CLUSTER_REPLICA};
	static const int ports[] = {7002, 7003, 7001, 7003, 7002, 7001};
	struct joining j;

	(void)state;
	inspect(&j, &replica);
	for (size_t i = 0; i < 6; i++) {
		assert_true(action_choose_candidate(j.a, j.w.m, i >= 3, j.w.now));
		assert_int_equal(target_port(&j.w, j.a, 0), ports[i]);
		answer_round(&j);
	}
	buf_free(&transcript);
	joining_end(&j);
}

static void note_opened(const struct world *w, const struct action_kind *kind, const char *heading)
{
	struct action *a = open_on(w, kind, 21001);

	NOTE("# :%s, %s", kind->name, heading);
	note_dialog(w, a);
	action_free(a);
}

static void the_state_of_the_group_decides_what_is_offered(void **state)
{
	struct world w = known_world();

	(void)state;
	note_opened(&w, &action_add_node, "no cluster");
	note_opened(&w, &action_accept_replicas, "all is well");
	for (int port = 21003; port >= 21001; port--) {
		char heading[40];

		link_lost(&w, port);
		if (port > 21001)
			info_master(&w, 21001, 5000,
				    port == 21003 ? "connected_slaves:1\r\n" LISTED(0, 21002, 5000)
						  : "connected_slaves:0\r\n");
		text_format(heading, sizeof(heading), "%d has stopped", port);
		note_opened(&w, &action_add_replica, heading);
		note_opened(&w, &action_accept_replicas, heading);
	}
	world_end(&w);
	assert_transcript("action/membership");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(unfit_servers_are_refused),
	    cmocka_unit_test(the_dialog_shows_what_the_inspection_found),
	    cmocka_unit_test(each_ending_says_what_has_changed),
	    cmocka_unit_test(the_dialog_asks_for_the_address_and_the_login),
	    cmocka_unit_test(arrow_keys_step_through_the_masters),
	    cmocka_unit_test(the_state_of_the_group_decides_what_is_offered),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
