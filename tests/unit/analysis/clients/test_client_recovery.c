/* The status line must not show OK while clients may still be reconnecting after an outage. */
#include "tests/unit/helpers/config_said.h"
#include "analysis/clients/client_recovery.h"
#include "model/connect_probe.h"
#include "io/redis/culprits.h"
#include "tests/unit/helpers/client_lines.h"
#include "tests/unit/helpers/told.h"

#define OWN_CLIENTS 7 /* one connection from redoubt, and two from each Sentinel */

struct fixture {
	struct world w;
	int master, run;
	int clients, changes;
	bool clients_write;
	const char *extra_info; /* lines appended to the master's INFO */
	int errors, connections;
};

static void run_seconds(struct fixture *s, int seconds)
{
	for (int i = 0; i < seconds; i++) {
		s->changes += s->clients_write;
		s->w.now += 1000;
		infof(&s->w, id_at(&s->w, s->master),
		      INFO_HEAD "# Replication\r\nrole:master\r\nconnected_clients:%d\r\n"
				"rdb_changes_since_last_save:%d\r\n%s",
		      "standalone", s->run, OWN_CLIENTS + s->clients, s->changes, s->extra_info);
		tick(&s->w, 0);
	}
}

static struct fixture with_clients(int clients)
{
	struct fixture s = {.w = listed_world(),
			    .master = 21001,
			    .run = 21001,
			    .clients = clients,
			    .clients_write = clients > 0,
			    .extra_info = ""};

	run_seconds(&s, 5);
	return s;
}

static void refuse_writes(struct fixture *s, int seconds)
{
	s->extra_info = "min_slaves_good_slaves:0\r\n";
	run_seconds(s, seconds);
	assert_string_equal(line_of(&s->w).state, "NO WRITES");
	s->extra_info = "";
	run_seconds(s, 1);
}

/* The master dies or hangs. Five seconds later, 21002 is master and has `clients` clients. */
static void fail_over(struct fixture *s, bool hangs, int clients)
{
	struct world *w = &s->w;

	if (hangs)
		link_state(w, id_at(w, 21001), LINK_SILENT, "no reply within 2 s");
	else
		link_refused(w, 21001);
	for (int second = 0; second < 5; second++)
		tick(w, 1000);
	for (int port = 26001; port <= 26003; port++) {
		struct sentinel_instance old = good(21001);

		old.flags |= SFLAG_S_DOWN;
		message(w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
		masters(w, port, 21002, 1, 0);
		lists(w, port, old, good(21003));
	}
	info_replica(w, 21003, 21002, 4000);
	s->master = s->run = 21002;
	s->clients = clients;
	s->clients_write = clients > 0;
	run_seconds(s, 2);
}

static void assert_state(const struct fixture *s, const char *state)
{
	assert_string_equal(line_of(&s->w).state, state);
}

static void recovering_state_lasts_for_client_backoff(void **state)
{
	struct fixture s = with_clients(4);

	(void)state;
	assert_state(&s, "OK");
	refuse_writes(&s, 4);
	assert_state(&s, "RECOVERING");
	assert_string_equal(line_of(&s.w).note, "clients may still be reconnecting");
	assert_true(line_of(&s.w).is_unsettled);
	assert_healthy(&s.w);
	run_seconds(&s, 12);
	assert_state(&s, "RECOVERING");
	run_seconds(&s, 1);
	assert_state(&s, "OK");
	assert_false(line_of(&s.w).is_unsettled);

	refuse_writes(&s, 100);
	run_seconds(&s, 32);
	assert_state(&s, "RECOVERING");
	run_seconds(&s, 1);
	assert_state(&s, "OK");
	world_end(&s.w);
}

static void outage_without_clients_skips_recovering_state(void **state)
{
	struct fixture s = with_clients(0);

	(void)state;
	s.clients = 1; /* redis-cli connects for one poll */
	run_seconds(&s, 1);
	s.clients = 0;
	refuse_writes(&s, 4);
	assert_state(&s, "OK");
	world_end(&s.w);
}

static void connections_of_a_switchover_are_not_awaited(void **state)
{
	(void)state;
	for (int applications = 0; applications <= 4; applications += 4) {
		struct fixture s = with_clients(applications);

		s.clients += 3;
		run_seconds(&s, 8);
		fail_over(&s, false, applications);
		run_seconds(&s, 20);
		assert_state(&s, "RECOVERED");
		world_end(&s.w);
	}
}

static void restart_between_polls_counts_as_outage(void **state)
{
	struct fixture s = with_clients(4);

	(void)state;
	s.run = 1;
	s.clients = 1;
	run_seconds(&s, 1);
	assert_state(&s, "RECOVERING");
	run_seconds(&s, 20);
	assert_has(line_of(&s.w).note, "1 of 4 clients is back");
	world_end(&s.w);
}

static void recovering_state_lasts_until_clients_return(void **state)
{
	struct fixture s = with_clients(9);

	(void)state;
	fail_over(&s, false, 5);
	assert_state(&s, "RECOVERING");
	assert_string_equal(line_with_facts(&s.w).text,
			    "21002 replaced 21001 as master after 6.0 s; 21001 is down");
	run_seconds(&s, 20);
	assert_string_equal(line_of(&s.w).note, "5 of 9 clients are back");
	assert_state(&s, "RECOVERING");
	s.clients = 9;
	run_seconds(&s, 2);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void smaller_pool_counts_as_recovered_after_two_minutes(void **state)
{
	struct fixture s = with_clients(9);

	(void)state;
	fail_over(&s, false, 2);
	run_seconds(&s, 110);
	assert_state(&s, "RECOVERING"); /* a library may hang */
	run_seconds(&s, 11);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void writers_that_never_reconnect_cause_warning(void **state)
{
	struct fixture s = with_clients(3);

	(void)state;
	fail_over(&s, false, 0);
	run_seconds(&s, 33);
	assert_warning(&s.w,
		       "master 21002 has had no write in the 34 s since it replaced 21001: 0 of "
		       "3 clients are back",
		       "send clients from 21001 to 21002");
	s.clients_write = true;
	s.clients = 3;
	run_seconds(&s, 2);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void connected_readers_do_not_hide_missing_writes(void **state)
{
	struct fixture s = with_clients(3);

	(void)state;
	run_seconds(&s, 30);
	fail_over(&s, false, 0);
	s.clients = 5;
	run_seconds(&s, 33);
	assert_warning(&s.w, "master 21002 has had no write in the 34 s since it replaced 21001",
		       "send clients from 21001 to 21002");
	world_end(&s.w);
}

static void finished_short_job_causes_no_warning(void **state)
{
	struct fixture s = with_clients(3);

	(void)state;
	fail_over(&s, false, 0);
	s.clients = 3;
	run_seconds(&s, 125);
	s.clients = 2;
	run_seconds(&s, 5);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void probe_is_not_counted_as_client(void **state)
{
	struct fixture s = with_clients(3);
	struct observation o = observe(&s.w, ASK_PROBE, id_at(&s.w, 21001));
	struct probe_facts on = {.news = PROBE_ON, .group_id = group_of(&s.w, 21001)->id};

	(void)state;
	o.u.probe = &on;
	apply(&s.w, &o);
	fail_over(&s, false, 1); /* the probe is the only client and writer */
	run_seconds(&s, 33);
	assert_has(line_of(&s.w).text, "0 of 3 clients are back");
	world_end(&s.w);
}

static void missing_idle_clients_cause_no_warning(void **state)
{
	struct fixture s = with_clients(3);

	(void)state;
	s.clients_write = false;
	run_seconds(&s, 10);
	fail_over(&s, false, 0);
	run_seconds(&s, 125);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void writers_leaving_without_outage_show_quiet_state(void **state)
{
	struct fixture s = with_clients(3);

	(void)state;
	run_seconds(&s, 10);
	s.clients_write = false;
	run_seconds(&s, 3);
	assert_state(&s, "OK"); /* the clients are idle, but still connected */
	s.clients = 0;
	run_seconds(&s, 1);
	assert_state(&s, "QUIET");
	assert_string_equal(line_of(&s.w).text,
			    "no write to 21001 for 4 s: 3 of 3 clients have left");
	assert_healthy(&s.w);
	run_seconds(&s, 300);
	assert_state(&s, "OK");
	world_end(&s.w);
}

static void restarted_old_master_is_only_a_warning_without_writes(void **state)
{
	struct fixture s = with_clients(3);

	(void)state;
	fail_over(&s, false, 3);
	s.w.now += 100;
	link_up(&s.w, 21001);
	assert_int_equal(line_of(&s.w).health, HEALTH_WARNING);
	s.w.now += 100;
	info_master_as(&s.w, id_at(&s.w, 21001), "standalone", 1, 5000, "");
	assert_int_equal(line_of(&s.w).health, HEALTH_WARNING);
	world_end(&s.w);
}

/* Each second, the master counts 1,000 commands and the given numbers of errors and connections. */
static void give_errors(struct fixture *s, int seconds, int errors, int connections)
{
	char lines[160];

	s->extra_info = lines;
	for (int i = 0; i < seconds; i++) {
		snprintf(lines, sizeof(lines),
			 "total_commands_processed:%lld\r\ntotal_connections_received:%d\r\n# "
			 "Errorstats\r\nerrorstat_ERR:count=%d\r\n",
			 (long long)s->w.now, s->connections += connections, s->errors += errors);
		run_seconds(s, 1);
	}
	s->extra_info = "";
}

static void storm_that_begins_just_before_a_poll_is_reported(void **state)
{
	struct fixture s = with_clients(3);

	(void)state;
	give_errors(&s, 10, 0, 0);
	give_errors(&s, 1, 100, 0);
	give_errors(&s, 20, 900, 0);
	assert_int_equal(line_of(&s.w).health, HEALTH_WARNING);
	assert_has(line_of(&s.w).text, "ERR");
	world_end(&s.w);
}

static void errors_that_predate_the_start_warn_only_in_a_storm(void **state)
{
	static const int errors_per_second[] = {10, 900};

	(void)state;
	for (int is_storm = 0; is_storm <= 1; is_storm++) {
		struct fixture s = {
		    .w = listed_world(), .master = 21001, .run = 21001, .errors = 50000};

		give_errors(&s, 20, errors_per_second[is_storm], 0);
		assert_int_equal(line_of(&s.w).health, is_storm ? HEALTH_WARNING : HEALTH_OK);
		world_end(&s.w);
	}
}

static void new_errors_after_outage_are_reported(void **state)
{
	struct fixture s = with_clients(3);

	(void)state;
	give_errors(&s, 10, 20, 10); /* handshake errors, as from CLIENT SETINFO */
	fail_over(&s, false, 3);
	give_errors(&s, 10, 20, 10);
	assert_state(&s, "RECOVERING");
	give_errors(&s, 4, 10, 0);
	assert_has(line_of(&s.w).text, "master 21002 failed 40 commands in 4 s with ERR");
	give_errors(&s, 1000, 10, 0);
	assert_has(line_of(&s.w).text, "with ERR");
	world_end(&s.w);
}

static void errors_that_predate_outage_are_ignored(void **state)
{
	struct fixture s = with_clients(3);

	(void)state;
	give_errors(&s, 20, 10, 0);
	assert_healthy(&s.w);
	fail_over(&s, false, 3);
	give_errors(&s, 40, 10, 0);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void high_error_rate_is_reported_without_outage(void **state)
{
	struct fixture s = with_clients(3);

	(void)state;
	give_errors(&s, 5, 600, 0);
	assert_has(line_of(&s.w).text, "with ERR");
	world_end(&s.w);
}

static void missing_database_and_user_on_new_master_are_detected(void **state)
{
	struct fixture s = with_clients(3);

	(void)state;
	s.extra_info = "# Keyspace\r\ndb0:keys=1,expires=0\r\ndb9:keys=1,expires=0\r\n";
	run_seconds(&s, 1);
	s.extra_info = "";
	apply_config_reply(&s.w, 21002, "databases", "4");
	assert_warning(
	    &s.w, "replica 21002 has 4 databases, and its master uses number 9: its data differs",
	    "raise databases in its file, then restart 21002 without its data files");
	apply_array_reply(&s.w, 21001, ASK_USERS, "billing,default");
	apply_array_reply(&s.w, 21002, ASK_USERS, "default");
	fail_over(&s, false, 3);
	assert_has(line_of(&s.w).text, "master 21002 lacks database 9");
	assert_true(group_of(&s.w, 21002)->comeback.lacks_user);
	world_end(&s.w);
}

static void one_idle_client_does_not_prolong_recovering_state(void **state)
{
	(void)state;
	for (int hangs = 0; hangs < 2; hangs++) {
		struct fixture s = with_clients(4);

		fail_over(&s, hangs, 3);
		assert_state(&s, "RECOVERING");
		run_seconds(&s, 20);
		assert_state(&s, "RECOVERED");
		world_end(&s.w);
	}
}

static void check_crash_behind_forwarder(enum link_cause cause)
{
	struct fixture s = with_clients(4);
	struct link_facts closed = {.state = LINK_FAILED, .cause = cause};
	struct sentinel_instance old = good(21001);
	struct observation o;

	s.extra_info = "# Keyspace\r\n";
	run_seconds(&s, 1);
	fail_over(&s, false, 2);
	o = observe(&s.w, ASK_LINK, id_at(&s.w, 21001));
	o.u.link = &closed;
	o.text = "connection closed by the server before any reply";
	apply(&s.w, &o);
	run_seconds(&s, 20);
	old.flags |= SFLAG_S_DOWN;
	old.last_ping_reply_ms = old.last_ok_ping_reply_ms = 27000;
	for (int port = 26001; port <= 26003; port++)
		lists(&s.w, port, old, good(21003));
	run_seconds(&s, 1);
	assert_string_equal(line_of(&s.w).todo, "start or reconnect 21001");
	world_end(&s.w);
}

static void server_behind_closing_forwarder_is_not_called_hung(void **state)
{
	(void)state;
	check_crash_behind_forwarder(LINK_CAUSE_OTHER);
	/* The cause on a connection that has never been up. */
	check_crash_behind_forwarder(LINK_CAUSE_WANTS_TLS);
}

static void hung_old_master_prolongs_recovering_state(void **state)
{
	struct fixture s = with_clients(4);

	(void)state;
	s.extra_info = "# Keyspace\r\n";
	run_seconds(&s, 1);
	fail_over(&s, true, 2);
	run_seconds(&s, 200);
	assert_state(&s, "RECOVERING");
	assert_string_equal(line_of(&s.w).todo, "unblock 21001: clients may hang on it");
	link_refused(&s.w, 21001);
	run_seconds(&s, 5);
	assert_state(&s, "RECOVERING");
	run_seconds(&s, 6);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void hung_sentinel_leaves_client_recovery_in_doubt(void **state)
{
	struct fixture s = with_clients(4);

	(void)state;
	link_state(&s.w, id_at(&s.w, 26003), LINK_SILENT, "no reply within 2 s");
	run_seconds(&s, 5);
	assert_string_equal(line_of(&s.w).effect, "clients can write");
	refuse_writes(&s, 2);
	assert_string_equal(line_of(&s.w).effect, "servers accept writes");
	run_seconds(&s, 60);
	assert_string_equal(line_of(&s.w).effect, "servers accept writes");
	run_seconds(&s, 900);
	assert_string_equal(line_of(&s.w).effect, "clients can write");
	world_end(&s.w);
}

static void unreachable_sentinels_leave_client_access_in_doubt(void **state)
{
	struct fixture s = with_clients(4);

	(void)state;
	for (int port = 26001; port <= 26003; port++)
		link_state(&s.w, id_at(&s.w, port), LINK_SILENT, "no reply within 2 s");
	run_seconds(&s, 1);
	assert_string_equal(line_of(&s.w).effect, "servers accept writes");
	world_end(&s.w);
}

static void brief_sentinel_disconnect_is_not_an_outage(void **state)
{
	struct fixture s = with_clients(4);

	(void)state;
	for (int port = 26001; port <= 26003; port++)
		link_lost(&s.w, port);
	master_info_with(&s.w, "");
	tick(&s.w, 900);
	for (int port = 26001; port <= 26003; port++)
		link_up(&s.w, port);
	run_seconds(&s, 1);
	assert_state(&s, "OK");
	world_end(&s.w);
}

static void sdown_at_all_sentinels_counts_as_outage(void **state)
{
	struct fixture s = with_clients(4);

	(void)state;
	masters(&s.w, 26001, 21001, 0, SFLAG_S_DOWN);
	masters(&s.w, 26002, 21001, 0, SFLAG_S_DOWN);
	run_seconds(&s, 1);
	assert_string_equal(line_of(&s.w).effect, "clients can write");
	masters(&s.w, 26003, 21001, 0, SFLAG_S_DOWN);
	run_seconds(&s, 1);
	assert_critical(&s.w, "CRITICAL", "clients cannot find the master", "");
	for (int port = 26001; port <= 26003; port++)
		masters(&s.w, port, 21001, 0, 0);
	run_seconds(&s, 3);
	assert_state(&s, "RECOVERING");
	run_seconds(&s, 12);
	assert_state(&s, "OK");
	world_end(&s.w);
}

static void second_master_is_reported_while_master_is_unresponsive(void **state)
{
	struct fixture s = with_clients(4);

	(void)state;
	fail_over(&s, false, 4);
	run_seconds(&s, 60);
	link_state(&s.w, id_at(&s.w, 21002), LINK_SILENT, "no reply within 2 s");
	tick(&s.w, 1000);
	assert_lacks(line_with_facts(&s.w).text, "second master");
	link_up(&s.w, 21001);
	master_info_with(&s.w, "");
	assert_state(&s, "NO ANSWER");
	assert_has(line_with_facts(&s.w).text, "; 21001 is an old master");
	world_end(&s.w);
}

static void dead_replica_with_writers_leaves_client_access_in_doubt(void **state)
{
	struct fixture s = with_clients(4);

	(void)state;
	replica_info_with(&s.w, "# Errorstats\r\nerrorstat_READONLY:count=0\r\n");
	run_seconds(&s, 1);
	replica_info_with(&s.w, "# Errorstats\r\nerrorstat_READONLY:count=10\r\n");
	link_refused(&s.w, 21002);
	run_seconds(&s, 3);
	assert_string_equal(line_of(&s.w).effect, "servers accept writes");
	world_end(&s.w);
}

static void finish_connect_probe(struct fixture *s, enum answer answer)
{
	struct observation o = observe(&s->w, ASK_KNOCK, id_at(&s->w, s->master));

	assert_true(connect_probe_is_due(s->w.m, node_at(&s->w, s->master), s->w.now));
	o.answer = answer;
	apply(&s->w, &o);
	run_seconds(s, 1);
}

static void master_that_accepts_no_connections_causes_warning(void **state)
{
	struct fixture s = with_clients(4);

	(void)state;
	s.extra_info = "total_connections_received:50\r\n";
	run_seconds(&s, 4);
	assert_false(connect_probe_is_due(s.w.m, node_at(&s.w, 21001), s.w.now));
	assert_false(connect_probe_is_due(s.w.m, node_at(&s.w, 21002), s.w.now));
	run_seconds(&s, 1);
	finish_connect_probe(&s, ANSWER_LOST);
	assert_state(&s, "OK");
	/* Other clients still connect, so only redoubt's network path is broken. */
	s.extra_info = "total_connections_received:51\r\n";
	finish_connect_probe(&s, ANSWER_LOST);
	assert_state(&s, "OK");

	run_seconds(&s, 4);
	finish_connect_probe(&s, ANSWER_LOST);
	finish_connect_probe(&s, ANSWER_LOST);
	assert_state(&s, "WARNING");
	assert_has(line_of(&s.w).text, "21001 accepts no new connection from here for 2 s");
	assert_string_not_equal(line_of(&s.w).effect, "clients can write");
	finish_connect_probe(&s, ANSWER_OK);
	assert_state(&s, "RECOVERING");
	world_end(&s.w);
}

static void old_master_lists(struct fixture *s, const char *clients)
{
	struct observation o = observe(&s->w, ASK_CULPRITS, id_at(&s->w, 21001));
	struct culprits_facts facts;
	struct buf lines = BUF_INIT;

	culprits_extract_clients(&lines, NULL, clients, strlen(clients));
	culprits_parse(&facts, buf_str(&lines), lines.len);
	o.u.culprits = &facts;
	apply(&s->w, &o);
	buf_free(&lines);
}

static bool reports_publisher(const struct fixture *s)
{
	return node_lead(s->w.m, node_at(&s->w, 21001), s->w.now).kind == PROBLEM_REPLICA_PUBLISHED;
}

#define SENTINEL_CLIENT "addr=10.0.0.1:1 name=sentinel-1a2b3c4d-cmd idle=0 flags=N cmd=publish\n"
#define CHAT_CLIENT     "addr=10.0.0.7:1 name=chat idle=3 flags=N cmd=publish\n"

static void publisher_on_old_master_is_reported(void **state)
{
	struct fixture s = with_clients(4);

	(void)state;
	s.extra_info = "pubsub_channels:2\r\n";
	fail_over(&s, false, 3);
	link_state(&s.w, id_at(&s.w, 21001), LINK_UP, NULL);
	info_replica(&s.w, 21001, 21002, 4000);
	for (int port = 26001; port <= 26003; port++)
		lists(&s.w, port, good(21001), good(21003));
	old_master_lists(&s, SENTINEL_CLIENT CHAT_CLIENT);
	assert_false(reports_publisher(&s)); /* the PUBLISH predates the demotion */
	run_seconds(&s, 5);
	old_master_lists(&s, SENTINEL_CLIENT CHAT_CLIENT);
	assert_true(reports_publisher(&s));
	assert_has(line_of(&s.w).text, "accepts messages from chat at 10.0.0.7");

	s.extra_info = "pubsub_channels:1\r\n"; /* only Sentinels listen */
	run_seconds(&s, 1);
	assert_false(reports_publisher(&s));
	s.extra_info = "pubsub_channels:2\r\n";
	run_seconds(&s, 1);
	old_master_lists(&s, SENTINEL_CLIENT "addr=10.0.0.2:1 name= idle=0 flags=M cmd=publish\n");
	assert_false(reports_publisher(&s));
	old_master_lists(&s, "addr=10.0.0.1:1 name= idle=0 flags=N cmd=publish\n"
			     "addr=10.0.0.1:2 name= idle=0 flags=P cmd=subscribe\n");
	assert_false(reports_publisher(&s));
	old_master_lists(&s, CHAT_CLIENT "addr=10.0.0.7:2 name= idle=0 flags=P cmd=subscribe\n");
	assert_true(reports_publisher(&s));
	world_end(&s.w);
}

static void another_redoubt_is_no_client(void **state)
{
	struct fixture s = with_clients(4);
	struct buf list = BUF_INIT;

	(void)state;
	add_clients(&list, 1, 3, "shop", "");
	add_clients(&list, 4, 2, "redoubt", "");
	apply_client_list(&s.w, 21001, NULL, &list);
	run_seconds(&s, 2);
	fail_over(&s, false, 2);
	run_seconds(&s, 20);
	assert_has(line_of(&s.w).note, "1 of 3 clients");
	world_end(&s.w);
}

/* Another redoubt is the only connection when it is listed, and then leaves as a client returns. */
static struct fixture client_replaces_redoubt(void)
{
	struct fixture s = with_clients(1);
	struct buf list = BUF_INIT;

	s.run = 1;
	s.clients_write = false;
	run_seconds(&s, 4);
	add_clients(&list, 3, 2, "redoubt", "");
	apply_client_list(&s.w, 21001, NULL, &list);
	run_seconds(&s, 4);
	return s;
}

static void writes_prove_that_a_client_is_back(void **state)
{
	struct fixture s = client_replaces_redoubt();

	(void)state;
	s.clients_write = true;
	run_seconds(&s, 20);
	assert_lacks(line_of(&s.w).note, "0 of 1");
	assert_state(&s, "OK");
	world_end(&s.w);
}

static void other_redoubts_are_counted_again_while_clients_are_missing(void **state)
{
	struct fixture s = client_replaces_redoubt();

	(void)state;
	assert_true(client_recovery_needs_list(s.w.m, node_at(&s.w, 21001)));
	world_end(&s.w);
}

/* redoubt starts after the master 21001 has died. 21002 has readers before its promotion. */
static struct fixture promoted_after_a_late_start(void)
{
	struct fixture s = {.w = world_new(), .master = 21002, .run = 21002, .extra_info = ""};

	target(&s.w, 21002);
	link_up(&s.w, 21002);
	for (int second = 0; second < 5; second++) {
		info_replica_as(&s.w, id_at(&s.w, 21002), "standalone", 21002, HOST, 21001, 5000,
				"master_link_status:down\r\nmaster_sync_in_progress:0\r\n"
				"master_link_down_since_seconds:30\r\n");
		link_refused(&s.w, 21001);
		tick(&s.w, 1000);
	}
	run_seconds(&s, 5);
	return s;
}

static bool needs_redirect(const struct fixture *s)
{
	const struct group *g = model_group(s->w.m, node_at(&s->w, s->master)->group_id);

	return client_recovery_needs_redirect(s->w.m, g, s->w.now);
}

static void readers_end_the_redirect_after_a_late_start(void **state)
{
	struct fixture s = promoted_after_a_late_start();

	(void)state;
	assert_true(needs_redirect(&s));
	s.clients += 3;
	run_seconds(&s, 3);
	assert_false(needs_redirect(&s));
	world_end(&s.w);
}

static void return_of_the_old_master_does_not_end_the_redirect(void **state)
{
	struct fixture s = promoted_after_a_late_start();

	(void)state;
	link_up(&s.w, 21001);
	info_replica_as(&s.w, id_at(&s.w, 21001), "standalone", 21001, HOST, 21002, 5000,
			INFO_LINKED "uptime_in_seconds:1\r\n");
	run_seconds(&s, 3);
	assert_true(needs_redirect(&s));
	world_end(&s.w);
}

static void one_test_write_does_not_end_the_redirect(void **state)
{
	struct fixture s = promoted_after_a_late_start();

	(void)state;
	s.changes++;
	run_seconds(&s, 10);
	assert_true(needs_redirect(&s));
	/* These clients connect for each request. */
	s.clients_write = true;
	run_seconds(&s, 3);
	s.clients_write = false;
	run_seconds(&s, 10);
	assert_false(needs_redirect(&s));
	world_end(&s.w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(one_test_write_does_not_end_the_redirect),
	    cmocka_unit_test(return_of_the_old_master_does_not_end_the_redirect),
	    cmocka_unit_test(readers_end_the_redirect_after_a_late_start),
	    cmocka_unit_test(writes_prove_that_a_client_is_back),
	    cmocka_unit_test(other_redoubts_are_counted_again_while_clients_are_missing),
	    cmocka_unit_test(another_redoubt_is_no_client),
	    cmocka_unit_test(recovering_state_lasts_for_client_backoff),
	    cmocka_unit_test(outage_without_clients_skips_recovering_state),
	    cmocka_unit_test(connections_of_a_switchover_are_not_awaited),
	    cmocka_unit_test(restart_between_polls_counts_as_outage),
	    cmocka_unit_test(recovering_state_lasts_until_clients_return),
	    cmocka_unit_test(smaller_pool_counts_as_recovered_after_two_minutes),
	    cmocka_unit_test(writers_that_never_reconnect_cause_warning),
	    cmocka_unit_test(connected_readers_do_not_hide_missing_writes),
	    cmocka_unit_test(finished_short_job_causes_no_warning),
	    cmocka_unit_test(probe_is_not_counted_as_client),
	    cmocka_unit_test(missing_idle_clients_cause_no_warning),
	    cmocka_unit_test(writers_leaving_without_outage_show_quiet_state),
	    cmocka_unit_test(restarted_old_master_is_only_a_warning_without_writes),
	    cmocka_unit_test(storm_that_begins_just_before_a_poll_is_reported),
	    cmocka_unit_test(errors_that_predate_the_start_warn_only_in_a_storm),
	    cmocka_unit_test(new_errors_after_outage_are_reported),
	    cmocka_unit_test(errors_that_predate_outage_are_ignored),
	    cmocka_unit_test(high_error_rate_is_reported_without_outage),
	    cmocka_unit_test(missing_database_and_user_on_new_master_are_detected),
	    cmocka_unit_test(one_idle_client_does_not_prolong_recovering_state),
	    cmocka_unit_test(server_behind_closing_forwarder_is_not_called_hung),
	    cmocka_unit_test(hung_old_master_prolongs_recovering_state),
	    cmocka_unit_test(hung_sentinel_leaves_client_recovery_in_doubt),
	    cmocka_unit_test(dead_replica_with_writers_leaves_client_access_in_doubt),
	    cmocka_unit_test(unreachable_sentinels_leave_client_access_in_doubt),
	    cmocka_unit_test(brief_sentinel_disconnect_is_not_an_outage),
	    cmocka_unit_test(sdown_at_all_sentinels_counts_as_outage),
	    cmocka_unit_test(second_master_is_reported_while_master_is_unresponsive),
	    cmocka_unit_test(master_that_accepts_no_connections_causes_warning),
	    cmocka_unit_test(publisher_on_old_master_is_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
