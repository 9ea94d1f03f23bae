/* Line 2 does not say OK while clients may still be on their way back from an outage. */
#include "tests/unit/helpers/config_said.h"
#include "model/connect_probe.h"
#include "io/redis/culprits.h"
#include "tests/unit/helpers/told.h"

#define OWN_CLIENTS 7 /* redoubt, and two of each Sentinel */

struct stage {
	struct world w;
	int master, run;
	int clients, changes;
	bool they_write;
	const char *more; /* lines of INFO */
	int errors, connections;
};

static void pass(struct stage *s, int seconds)
{
	for (int i = 0; i < seconds; i++) {
		s->changes += s->they_write;
		s->w.now += 1000;
		infof(&s->w, id_at(&s->w, s->master),
		      INFO_HEAD "# Replication\r\nrole:master\r\nconnected_clients:%d\r\n"
				"rdb_changes_since_last_save:%d\r\n%s",
		      "standalone", s->run, OWN_CLIENTS + s->clients, s->changes, s->more);
		tick(&s->w, 0);
	}
}

static struct stage with_clients(int clients)
{
	struct stage s = {.w = listed_world(),
			  .master = 21001,
			  .run = 21001,
			  .clients = clients,
			  .they_write = clients > 0,
			  .more = ""};

	pass(&s, 5);
	return s;
}

static void refuse_writes(struct stage *s, int seconds)
{
	s->more = "min_slaves_good_slaves:0\r\n";
	pass(s, seconds);
	assert_string_equal(line_of(&s->w).state, "NO WRITES");
	s->more = "";
	pass(s, 1);
}

/* The master goes, and after five seconds 21002 is master with so many clients. */
static void fail_over(struct stage *s, bool hangs, int clients)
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
	s->they_write = clients > 0;
	pass(s, 2);
}

static void assert_state(const struct stage *s, const char *state)
{
	assert_string_equal(line_of(&s->w).state, state);
}

static void libraries_get_time_to_try_again(void **state)
{
	struct stage s = with_clients(4);

	(void)state;
	assert_state(&s, "OK");
	refuse_writes(&s, 4);
	assert_state(&s, "RECOVERING");
	assert_string_equal(line_of(&s.w).text,
			    "21001 accepts writes; clients may still be retrying");
	assert_true(line_of(&s.w).is_unsettled);
	assert_fine(&s.w);
	pass(&s, 12);
	assert_state(&s, "RECOVERING");
	pass(&s, 1);
	assert_state(&s, "OK");
	assert_false(line_of(&s.w).is_unsettled);

	refuse_writes(&s, 100);
	pass(&s, 32);
	assert_state(&s, "RECOVERING");
	pass(&s, 1);
	assert_state(&s, "OK");
	world_end(&s.w);
}

static void without_clients_nobody_retries(void **state)
{
	struct stage s = with_clients(0);

	(void)state;
	s.clients = 1; /* redis-cli, for one look */
	pass(&s, 1);
	s.clients = 0;
	refuse_writes(&s, 4);
	assert_state(&s, "OK");
	world_end(&s.w);
}

static void a_restart_between_two_looks_is_an_outage(void **state)
{
	struct stage s = with_clients(4);

	(void)state;
	s.run = 1;
	s.clients = 1;
	pass(&s, 1);
	assert_state(&s, "RECOVERING");
	assert_has(line_of(&s.w).text, "1 of 4 clients is back");
	world_end(&s.w);
}

static void missing_clients_are_waited_for(void **state)
{
	struct stage s = with_clients(9);

	(void)state;
	fail_over(&s, false, 5);
	assert_state(&s, "RECOVERING");
	assert_string_equal(line_of(&s.w).text,
			    "21002 is master (was 21001); 5 of 9 clients are back");
	assert_has(line_of(&s.w).outage, "no master for ");
	pass(&s, 20);
	assert_state(&s, "RECOVERING");
	s.clients = 9;
	pass(&s, 2);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void a_smaller_pool_is_no_lasting_trouble(void **state)
{
	struct stage s = with_clients(9);

	(void)state;
	fail_over(&s, false, 2);
	pass(&s, 110);
	assert_state(&s, "RECOVERING"); /* a library may hang */
	pass(&s, 11);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void clients_that_never_come_are_a_warning(void **state)
{
	struct stage s = with_clients(3);

	(void)state;
	fail_over(&s, false, 0);
	pass(&s, 33);
	assert_told(&s.w,
		    "master 21002 has had no write in the 34 s since it replaced 21001: 0 of "
		    "3 clients are back",
		    "send clients from 21001 to 21002");
	s.they_write = true;
	s.clients = 3;
	pass(&s, 2);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void readers_do_not_stand_for_writers(void **state)
{
	struct stage s = with_clients(3);

	(void)state;
	pass(&s, 30);
	fail_over(&s, false, 0);
	s.clients = 5;
	pass(&s, 33);
	assert_told(&s.w, "master 21002 has had no write in the 34 s since it replaced 21001",
		    "send clients from 21001 to 21002");
	world_end(&s.w);
}

static void a_short_job_is_not_missed_later(void **state)
{
	struct stage s = with_clients(3);

	(void)state;
	fail_over(&s, false, 0);
	s.clients = 3;
	pass(&s, 125);
	s.clients = 2;
	pass(&s, 5);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void the_probe_is_no_client(void **state)
{
	struct stage s = with_clients(3);
	struct observation o = observe(&s.w, ASK_PROBE, id_at(&s.w, 21001));
	struct probe_facts on = {.news = PROBE_ON, .group_id = group_of(&s.w, 21001)->id};

	(void)state;
	o.u.probe = &on;
	apply(&s.w, &o);
	fail_over(&s, false, 1); /* its connection, and its writes */
	pass(&s, 33);
	assert_has(line_of(&s.w).text, "0 of 3 clients are back");
	world_end(&s.w);
}

static void idle_clients_may_come_late(void **state)
{
	struct stage s = with_clients(3);

	(void)state;
	s.they_write = false;
	pass(&s, 10);
	fail_over(&s, false, 0);
	pass(&s, 125);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void clients_leave_without_an_outage(void **state)
{
	struct stage s = with_clients(3);

	(void)state;
	pass(&s, 10);
	s.they_write = false;
	pass(&s, 3);
	assert_state(&s, "OK"); /* they are only idle */
	s.clients = 0;
	pass(&s, 1);
	assert_state(&s, "QUIET");
	assert_string_equal(line_of(&s.w).text,
			    "no write to 21001 for 4 s: 3 of 3 clients have left");
	assert_fine(&s.w);
	pass(&s, 300);
	assert_state(&s, "OK");
	world_end(&s.w);
}

static void a_restarted_master_has_not_told_its_role_yet(void **state)
{
	struct stage s = with_clients(3);

	(void)state;
	fail_over(&s, false, 3);
	s.w.now += 100;
	link_up(&s.w, 21001);
	assert_int_equal(line_of(&s.w).health, HEALTH_WARNING);
	s.w.now += 100;
	info_master_as(&s.w, id_at(&s.w, 21001), "standalone", 1, 5000, "");
	assert_state(&s, "DATA LOSS");
	world_end(&s.w);
}

/* In each second the master counts 1,000 commands, and so many more errors, and new connections. */
static void give_errors(struct stage *s, int seconds, int errors, int connections)
{
	char lines[160];

	s->more = lines;
	for (int i = 0; i < seconds; i++) {
		snprintf(lines, sizeof(lines),
			 "total_commands_processed:%lld\r\ntotal_connections_received:%d\r\n# "
			 "Errorstats\r\nerrorstat_ERR:count=%d\r\n",
			 (long long)s->w.now, s->connections += connections, s->errors += errors);
		pass(s, 1);
	}
	s->more = "";
}

static void errors_are_told_after_an_outage(void **state)
{
	struct stage s = with_clients(3);

	(void)state;
	give_errors(&s, 10, 20, 10); /* CLIENT SETINFO */
	fail_over(&s, false, 3);
	give_errors(&s, 10, 20, 10);
	assert_state(&s, "RECOVERING");
	give_errors(&s, 4, 10, 0);
	assert_has(line_of(&s.w).text, "master 21002 failed 40 commands in 4 s with ERR");
	give_errors(&s, 1000, 10, 0);
	assert_has(line_of(&s.w).text, "with ERR");
	world_end(&s.w);
}

static void errors_from_before_the_outage_are_usual(void **state)
{
	struct stage s = with_clients(3);

	(void)state;
	give_errors(&s, 20, 10, 0);
	assert_fine(&s.w);
	fail_over(&s, false, 3);
	give_errors(&s, 40, 10, 0);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void errors_to_most_commands_need_no_outage(void **state)
{
	struct stage s = with_clients(3);

	(void)state;
	give_errors(&s, 5, 600, 0);
	assert_has(line_of(&s.w).text, "with ERR");
	world_end(&s.w);
}

static void the_new_master_lacks_a_database_and_a_user(void **state)
{
	struct stage s = with_clients(3);

	(void)state;
	s.more = "# Keyspace\r\ndb0:keys=1,expires=0\r\ndb9:keys=1,expires=0\r\n";
	pass(&s, 1);
	s.more = "";
	config_said(&s.w, 21002, "databases", "4");
	assert_told(&s.w,
		    "replica 21002 has 4 databases, and its master uses number 9: its data differs",
		    "raise databases in its file, then restart 21002 without its data files");
	replies(&s.w, 21001, ASK_USERS, "billing,default");
	replies(&s.w, 21002, ASK_USERS, "default");
	fail_over(&s, false, 3);
	assert_has(line_of(&s.w).text, "master 21002 lacks database 9");
	assert_true(group_of(&s.w, 21002)->comeback.lacks_user);
	world_end(&s.w);
}

static void clients_wait_at_a_master_that_hangs(void **state)
{
	struct stage s = with_clients(4);

	(void)state;
	fail_over(&s, true, 3);
	pass(&s, 200);
	assert_state(&s, "RECOVERING");
	assert_string_equal(line_of(&s.w).todo, "check 21001: clients may hang on it");
	link_refused(&s.w, 21001);
	pass(&s, 5);
	assert_state(&s, "RECOVERING");
	pass(&s, 6);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void clients_wait_at_a_sentinel_that_hangs(void **state)
{
	struct stage s = with_clients(4);

	(void)state;
	link_state(&s.w, id_at(&s.w, 26003), LINK_SILENT, "no reply within 2 s");
	pass(&s, 5);
	assert_string_equal(line_of(&s.w).outage, "clients can write");
	refuse_writes(&s, 2);
	assert_string_equal(line_of(&s.w).outage, "writable again");
	pass(&s, 60);
	assert_string_equal(line_of(&s.w).outage, "master writable");
	pass(&s, 900);
	assert_string_equal(line_of(&s.w).outage, "clients can write");
	world_end(&s.w);
}

static void without_a_sentinel_no_client_finds_the_master(void **state)
{
	struct stage s = with_clients(4);

	(void)state;
	for (int port = 26001; port <= 26003; port++)
		link_state(&s.w, id_at(&s.w, port), LINK_SILENT, "no reply within 2 s");
	pass(&s, 1);
	assert_string_equal(line_of(&s.w).outage, "master writable");
	world_end(&s.w);
}

static void a_closed_connection_to_the_sentinels_is_no_outage(void **state)
{
	struct stage s = with_clients(4);

	(void)state;
	for (int port = 26001; port <= 26003; port++)
		link_lost(&s.w, port);
	master_adds(&s.w, "");
	tick(&s.w, 900);
	for (int port = 26001; port <= 26003; port++)
		link_up(&s.w, port);
	pass(&s, 1);
	assert_state(&s, "OK");
	world_end(&s.w);
}

static void clients_take_no_master_that_is_called_down(void **state)
{
	struct stage s = with_clients(4);

	(void)state;
	masters(&s.w, 26001, 21001, 0, SFLAG_S_DOWN);
	masters(&s.w, 26002, 21001, 0, SFLAG_S_DOWN);
	pass(&s, 1);
	assert_string_equal(line_of(&s.w).outage, "clients can write");
	masters(&s.w, 26003, 21001, 0, SFLAG_S_DOWN);
	pass(&s, 1);
	assert_string_equal(line_of(&s.w).outage, "master writable");
	for (int port = 26001; port <= 26003; port++)
		masters(&s.w, port, 21001, 0, 0);
	pass(&s, 3);
	assert_state(&s, "RECOVERING");
	pass(&s, 12);
	assert_state(&s, "OK");
	world_end(&s.w);
}

static void a_second_master_is_told_while_the_first_is_silent(void **state)
{
	struct stage s = with_clients(4);

	(void)state;
	fail_over(&s, false, 4);
	pass(&s, 60);
	link_state(&s.w, id_at(&s.w, 21002), LINK_SILENT, "no reply within 2 s");
	tick(&s.w, 1000);
	assert_lacks(line_of(&s.w).text, "second master");
	link_up(&s.w, 21001);
	master_adds(&s.w, "");
	assert_state(&s, "NO ANSWER");
	assert_has(line_of(&s.w).text, "; 21001 is a second master");
	assert_has(line_of(&s.w).brief, "; 21001 is a second master");
	world_end(&s.w);
}

static void a_replica_dies_that_a_client_took_for_the_master(void **state)
{
	struct stage s = with_clients(4);

	(void)state;
	replica_adds(&s.w, "# Errorstats\r\nerrorstat_READONLY:count=0\r\n");
	pass(&s, 1);
	replica_adds(&s.w, "# Errorstats\r\nerrorstat_READONLY:count=10\r\n");
	link_refused(&s.w, 21002);
	pass(&s, 3);
	assert_string_equal(line_of(&s.w).outage, "master writable");
	world_end(&s.w);
}

static void knock(struct stage *s, enum answer answer)
{
	struct observation o = observe(&s->w, ASK_KNOCK, id_at(&s->w, s->master));

	assert_true(connect_probe_is_due(s->w.m, node_at(&s->w, s->master), s->w.now));
	o.answer = answer;
	apply(&s->w, &o);
	pass(s, 1);
}

static void a_master_takes_no_new_connections(void **state)
{
	struct stage s = with_clients(4);

	(void)state;
	s.more = "total_connections_received:50\r\n";
	pass(&s, 4);
	assert_false(connect_probe_is_due(s.w.m, node_at(&s.w, 21001), s.w.now));
	assert_false(connect_probe_is_due(s.w.m, node_at(&s.w, 21002), s.w.now));
	pass(&s, 1);
	knock(&s, ANSWER_LOST);
	assert_state(&s, "OK");
	/* Others get through: only the way from here is broken. */
	s.more = "total_connections_received:51\r\n";
	knock(&s, ANSWER_LOST);
	assert_state(&s, "OK");

	pass(&s, 4);
	knock(&s, ANSWER_LOST);
	knock(&s, ANSWER_LOST);
	assert_state(&s, "WARNING");
	assert_has(line_of(&s.w).text, "21001 accepts no new connection from here for 2 s");
	assert_string_not_equal(line_of(&s.w).outage, "clients can write");
	knock(&s, ANSWER_OK);
	assert_state(&s, "RECOVERING");
	world_end(&s.w);
}

static void old_master_lists(struct stage *s, const char *clients)
{
	struct observation o = observe(&s->w, ASK_CULPRITS, id_at(&s->w, 21001));
	struct culprits_facts facts;
	struct buf lines = BUF_INIT;

	culprits_extract_clients(&lines, clients, strlen(clients));
	culprits_parse(&facts, buf_str(&lines), lines.len);
	o.u.culprits = &facts;
	apply(&s->w, &o);
	buf_free(&lines);
}

static bool is_told_of_messages(const struct stage *s)
{
	return node_lead(s->w.m, node_at(&s->w, 21001), s->w.now).kind == PROBLEM_REPLICA_PUBLISHED;
}

#define SENTINEL_CLIENT "addr=10.0.0.1:1 name=sentinel-1a2b3c4d-cmd idle=0 flags=N cmd=publish\n"
#define CHAT_CLIENT     "addr=10.0.0.7:1 name=chat idle=3 flags=N cmd=publish\n"

static void a_publisher_stays_with_the_old_master(void **state)
{
	struct stage s = with_clients(4);

	(void)state;
	s.more = "pubsub_channels:2\r\n";
	fail_over(&s, false, 3);
	link_state(&s.w, id_at(&s.w, 21001), LINK_UP, NULL);
	info_replica(&s.w, 21001, 21002, 4000);
	for (int port = 26001; port <= 26003; port++)
		lists(&s.w, port, good(21001), good(21003));
	old_master_lists(&s, SENTINEL_CLIENT CHAT_CLIENT);
	assert_false(is_told_of_messages(&s)); /* that message is older than its role */
	pass(&s, 5);
	old_master_lists(&s, SENTINEL_CLIENT CHAT_CLIENT);
	assert_true(is_told_of_messages(&s));
	assert_has(line_of(&s.w).text, "accepts messages from chat at 10.0.0.7");

	s.more = "pubsub_channels:1\r\n"; /* only Sentinels listen */
	pass(&s, 1);
	assert_false(is_told_of_messages(&s));
	s.more = "pubsub_channels:2\r\n";
	pass(&s, 1);
	old_master_lists(&s, SENTINEL_CLIENT "addr=10.0.0.2:1 name= idle=0 flags=M cmd=publish\n");
	assert_false(is_told_of_messages(&s));
	old_master_lists(&s, "addr=10.0.0.1:1 name= idle=0 flags=N cmd=publish\n"
			     "addr=10.0.0.1:2 name= idle=0 flags=P cmd=subscribe\n");
	assert_false(is_told_of_messages(&s));
	old_master_lists(&s, CHAT_CLIENT "addr=10.0.0.7:2 name= idle=0 flags=P cmd=subscribe\n");
	assert_true(is_told_of_messages(&s));
	world_end(&s.w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(libraries_get_time_to_try_again),
	    cmocka_unit_test(without_clients_nobody_retries),
	    cmocka_unit_test(a_restart_between_two_looks_is_an_outage),
	    cmocka_unit_test(missing_clients_are_waited_for),
	    cmocka_unit_test(a_smaller_pool_is_no_lasting_trouble),
	    cmocka_unit_test(clients_that_never_come_are_a_warning),
	    cmocka_unit_test(readers_do_not_stand_for_writers),
	    cmocka_unit_test(a_short_job_is_not_missed_later),
	    cmocka_unit_test(the_probe_is_no_client),
	    cmocka_unit_test(idle_clients_may_come_late),
	    cmocka_unit_test(clients_leave_without_an_outage),
	    cmocka_unit_test(a_restarted_master_has_not_told_its_role_yet),
	    cmocka_unit_test(errors_are_told_after_an_outage),
	    cmocka_unit_test(errors_from_before_the_outage_are_usual),
	    cmocka_unit_test(errors_to_most_commands_need_no_outage),
	    cmocka_unit_test(the_new_master_lacks_a_database_and_a_user),
	    cmocka_unit_test(clients_wait_at_a_master_that_hangs),
	    cmocka_unit_test(clients_wait_at_a_sentinel_that_hangs),
	    cmocka_unit_test(a_replica_dies_that_a_client_took_for_the_master),
	    cmocka_unit_test(without_a_sentinel_no_client_finds_the_master),
	    cmocka_unit_test(a_closed_connection_to_the_sentinels_is_no_outage),
	    cmocka_unit_test(clients_take_no_master_that_is_called_down),
	    cmocka_unit_test(a_second_master_is_told_while_the_first_is_silent),
	    cmocka_unit_test(a_master_takes_no_new_connections),
	    cmocka_unit_test(a_publisher_stays_with_the_old_master),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
