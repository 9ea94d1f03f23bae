/* Line 2 does not say OK while clients may still be on their way back from an outage. */
#include "told.h"

#define OWN_CLIENTS 7 /* redoubt, and two of each Sentinel */

struct stage {
	struct world w;
	int master, run;
	int clients, changes;
	bool they_write;
	const char *more; /* lines of INFO */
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
	struct stage s = {listed_world(), 21001, 21001, clients, 0, clients > 0, ""};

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
			    "21001 takes writes; clients may still be retrying");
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
	pass(&s, 33);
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
		    "master 21002 has had no write in the 34 s since it took over from 21001: 0 of "
		    "3 clients are back",
		    "send clients from 21001 to 21002");
	s.they_write = true;
	pass(&s, 1);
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
	assert_told(&s.w, "master 21002 has had no write in the 34 s since it took over from 21001",
		    "send clients from 21001 to 21002");
	world_end(&s.w);
}

static void a_short_job_is_not_missed_later(void **state)
{
	struct stage s = with_clients(3);

	(void)state;
	fail_over(&s, false, 0);
	s.clients = 3;
	pass(&s, 40);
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
	pass(&s, 40);
	assert_state(&s, "RECOVERED");
	world_end(&s.w);
}

static void clients_wait_at_a_master_that_hangs(void **state)
{
	struct stage s = with_clients(4);

	(void)state;
	fail_over(&s, true, 3);
	pass(&s, 100);
	assert_state(&s, "RECOVERING");
	assert_string_equal(line_of(&s.w).todo, "look at 21001: clients may hang on it");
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
	assert_string_equal(line_of(&s.w).outage, "clients may still be retrying");
	pass(&s, 60);
	assert_string_equal(line_of(&s.w).outage, "the master takes writes");
	pass(&s, 900);
	assert_string_equal(line_of(&s.w).outage, "clients can write");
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
	assert_string_equal(line_of(&s.w).outage, "the master takes writes");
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
	    cmocka_unit_test(clients_wait_at_a_master_that_hangs),
	    cmocka_unit_test(clients_wait_at_a_sentinel_that_hangs),
	    cmocka_unit_test(a_replica_dies_that_a_client_took_for_the_master),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
