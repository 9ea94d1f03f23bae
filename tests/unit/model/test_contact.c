/* When all servers fall silent at once, redoubt reports its own loss of contact, and no outage. */
#include "tests/unit/helpers/told.h"

#include "analysis/alert/active_alert.h"
#include "model/failover/failovers.h"
#include "analysis/failover/readiness.h"
#include "analysis/health/outages.h"
#include "model/contact.h"

static const int all_ports[] = {21001, 21002, 21003, 26001, 26002, 26003};
#define SERVERS (sizeof(all_ports) / sizeof(all_ports[0]))

static void reply_to_poll(struct world *w, int port)
{
	if (node_at(w, port)->link.state != LINK_UP)
		link_up(w, port);
	if (port == 21001) {
		master_info_with(w, LISTED(0, 21002, 5000)
					LISTED(1, 21003, 5000) "connected_clients:30\r\n");
	} else if (port < 26000) {
		info_replica(w, port, 21001, 5000);
	} else {
		info_sentinel(w, id_at(w, port), port);
		masters(w, port, 21001, 0, 0);
	}
}

/* Returns a world in which the first `count` servers have timed out, 20 s ago. */
static struct world silent_world(size_t count)
{
	struct world w = listed_world();

	model_set_interval(w.m, 1000);
	for (int second = 0; second < 26; second++) {
		tick(&w, 1000);
		for (size_t i = second < 3 ? 0 : count; i < SERVERS; i++)
			reply_to_poll(&w, all_ports[i]);
		for (size_t i = 0; second == 5 && i < count; i++)
			link_state(&w, id_at(&w, all_ports[i]), LINK_SILENT, "no reply within 2 s");
	}
	return w;
}

static void count_alert(void *owner, const struct active_alert *t)
{
	assert_int_equal(t->kind, ALERT_UNKNOWN);
	++*(int *)owner;
}

static void timeout_of_all_servers_is_not_reported_as_outage(void **state)
{
	struct world w = silent_world(SERVERS);
	struct readiness ready;
	struct verdict row;
	int alerts = 0;

	(void)state;
	assert_string_equal(line_of(&w).state, "NO CONTACT");
	assert_int_equal(line_of(&w).health, HEALTH_UNKNOWN);
	assert_has(line_of(&w).text, "none of 6 servers has answered for 23 s");
	health_node(w.m, node_at(&w, 21001), w.now, &row);
	assert_int_equal(row.health, HEALTH_UNKNOWN);
	readiness_of(w.m, group_of(&w, 21001), w.now, &ready);
	assert_int_equal(ready.verdict, READY_UNKNOWN);
	active_alerts_each(w.m, only_deployment(&w), w.now, count_alert, &alerts);
	assert_int_equal(alerts, 1);
	assert_int_equal(events_of(&w, EVENT_NO_CONTACT), 1);
	world_end(&w);
}

static void staggered_reconnects_log_no_link_events_or_outage(void **state)
{
	struct world w = silent_world(SERVERS);
	struct outages outages;

	(void)state;
	for (size_t i = SERVERS; i-- > 0;) {
		assert_int_equal(line_of(&w).health, HEALTH_UNKNOWN);
		reply_to_poll(&w, all_ports[i]);
		tick(&w, 200);
	}
	assert_string_equal(line_of(&w).state, "OK");
	assert_int_equal(events_of(&w, EVENT_NO_CONTACT_OVER), 1);
	assert_int_equal(events_of(&w, EVENT_LINK_LOST) + events_of(&w, EVENT_LINK_BACK), 0);
	outages_of(w.m, only_deployment(&w), 0, w.now, &outages);
	assert_int_equal(outages.count, 0);
	outages_free(&outages);
	world_end(&w);
}

static void silent_master_is_reported_after_contact_returns(void **state)
{
	struct world w = silent_world(SERVERS);

	(void)state;
	for (int second = 0; second < 12; second++) {
		for (size_t i = 1; i < SERVERS; i++)
			reply_to_poll(&w, all_ports[i]);
		tick(&w, 1000);
	}
	assert_string_equal(line_of(&w).state, "NO ANSWER");
	assert_int_equal(events_of(&w, EVENT_LINK_LOST), 1);
	world_end(&w);
}

static void replica_that_its_master_misses_is_not_awaited(void **state)
{
	struct world w = silent_world(SERVERS);

	(void)state;
	for (size_t i = 0; i < SERVERS; i++)
		if (all_ports[i] != 21003)
			reply_to_poll(&w, all_ports[i]);
	tick(&w, 200);
	assert_true(contact_is_lost(only_deployment(&w)));
	master_info_with(&w, "slave0:ip=" HOST ",port=21003,state=online,offset=5000,lag=9\r\n");
	tick(&w, 200);
	assert_false(contact_is_lost(only_deployment(&w)));
	world_end(&w);
}

static void master_restart_during_contact_loss_is_reported(void **state)
{
	struct world w = silent_world(SERVERS);

	(void)state;
	for (size_t i = 1; i < SERVERS; i++)
		reply_to_poll(&w, all_ports[i]);
	link_up(&w, 21001);
	info_master_as(&w, id_at(&w, 21001), "standalone", 1, 5000,
		       LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	tick(&w, 1000);
	assert_int_equal(events_of(&w, EVENT_RESTARTED), 1);
	assert_string_equal(line_of(&w).state, "RECOVERING");
	world_end(&w);
}

static void failover_during_contact_loss_has_unknown_downtime(void **state)
{
	struct world w = silent_world(SERVERS);

	(void)state;
	reply_to_poll(&w, 26001);
	message(&w, 26001, "+odown", ABOUT_MASTER);
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	link_up(&w, 21002);
	info_master(&w, 21002, 5000, "");
	assert_int_equal(model_failover_count(w.m), 1);
	assert_int_equal(failover_unwritable_ms(model_failover_at(w.m, 0)), FACT_UNKNOWN);
	assert_int_equal(failover_two_masters_ms(model_failover_at(w.m, 0), w.now), FACT_UNKNOWN);
	world_end(&w);
}

static void one_responding_server_rules_out_contact_loss(void **state)
{
	struct world w = silent_world(SERVERS - 1);

	(void)state;
	assert_int_equal(line_of(&w).health, HEALTH_CRITICAL);
	assert_int_equal(events_of(&w, EVENT_NO_CONTACT), 0);
	world_end(&w);
}

static void refused_connections_end_contact_loss(void **state)
{
	struct world w = silent_world(SERVERS);

	(void)state;
	for (size_t i = 0; i < SERVERS; i++)
		link_refused(&w, all_ports[i]);
	tick(&w, 200);
	assert_int_equal(line_of(&w).health, HEALTH_CRITICAL);
	assert_int_equal(events_of(&w, EVENT_LINK_LOST), SERVERS);
	world_end(&w);
}

static void timeout_of_only_server_is_not_contact_loss(void **state)
{
	struct world w = world_new();

	(void)state;
	model_set_interval(w.m, 1000);
	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, "");
	tick(&w, 3000);
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply within 2 s");
	tick(&w, 1000);
	assert_false(contact_is_lost(only_deployment(&w)));
	assert_string_equal(line_of(&w).state, "NO ANSWER");
	world_end(&w);
}

static void report_poll_lag(struct world *w, int64_t ms)
{
	apply_local_facts(w, ASK_POLL_LAG, 0, (union local_facts){.poll_lag_ms = ms});
}

static void a_stall_of_redoubt_is_no_loss_of_contact(void **state)
{
	struct world w = silent_world(0);

	(void)state;
	report_poll_lag(&w, 4000);
	tick(&w, 5000);
	assert_string_equal(line_of(&w).state, "OK");
	tick(&w, 2000);
	assert_string_equal(line_of(&w).state, "NO CONTACT");
	world_end(&w);
}

static void a_stall_of_redoubt_does_not_hide_a_hung_master(void **state)
{
	struct world w = silent_world(0);

	(void)state;
	report_poll_lag(&w, 4000);
	tick(&w, 5000);
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply within 2 s");
	assert_string_equal(line_of(&w).state, "NO ANSWER");
	assert_int_equal(events_of(&w, EVENT_LINK_LOST), 1);
	world_end(&w);
}

static void poll_lag_does_not_make_master_overdue(void **state)
{
	struct world w = silent_world(0);

	(void)state;
	report_poll_lag(&w, 2000);
	tick(&w, 3000);
	for (size_t i = 1; i < SERVERS; i++)
		reply_to_poll(&w, all_ports[i]);
	assert_string_equal(line_of(&w).state, "OK");
	report_poll_lag(&w, 0);
	assert_int_equal(line_of(&w).health, HEALTH_WARNING);
	world_end(&w);
}

/* With high latency, the other Sentinels are polled noticeably later than the first. */
static void sentinels_that_were_not_polled_yet_are_not_missing(void **state)
{
	struct world w = world_new();
	struct readiness ready;

	(void)state;
	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	masters(&w, 26001, 21001, 0, 0);
	assert_int_equal(line_of(&w).health, HEALTH_UNKNOWN);
	peers(&w, 26001, 26002, 26003);
	link_up(&w, 26002);
	link_up(&w, 26003);
	readiness_of(w.m, only_deployment(&w)->groups[0], w.now, &ready);
	assert_null(readiness_reason(&ready, PROBLEM_SENTINELS_FEW));
	world_end(&w);
}

/* With high latency, the master's first INFO is displayed before the replicas have replied. */
static void replicas_not_yet_polled_cause_no_warning(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
	assert_int_equal(line_of(&w).health, HEALTH_UNKNOWN);
	world_end(&w);
}

/* The servers report that 21002 has replaced 21001, which is dead. */
static void assert_failover_is_inferred(struct world *w)
{
	const struct failover_record *f;

	link_refused(w, 21001);
	for (size_t i = 1; i < SERVERS; i++)
		link_up(w, all_ports[i]);
	for (int second = 0; second < 4; second++) {
		info_master(w, 21002, 5000,
			    "master_replid2:" CID1 "\r\nsecond_repl_offset:5001\r\n");
		info_replica(w, 21003, 21002, 5000);
		for (int port = 26001; port <= 26003; port++)
			masters(w, port, 21002, 1, 0);
		tick(w, 1000);
	}
	assert_int_equal(model_failover_count(w->m), 1);
	f = model_failover_at(w->m, 0);
	assert_string_equal(f->old_master, HOST ":21001");
	assert_string_equal(f->new_master, HOST ":21002");
	assert_true(failover_is_inferred(f));
	assert_int_equal(failover_unwritable_ms(f), FACT_UNKNOWN);
	assert_int_equal(failover_two_masters_ms(f, w->now), FACT_UNKNOWN);
}

static void failover_without_contact_is_inferred(void **state)
{
	struct world w = silent_world(SERVERS);

	(void)state;
	assert_failover_is_inferred(&w);
	world_end(&w);
}

static void events_buffered_during_a_suspension_give_no_durations(void **state)
{
	struct world w = silent_world(0);

	(void)state;
	assert_int_equal(events_of(&w, EVENT_UNWATCHED), 0);
	w.now += 60000;
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+promoted-slave", ABOUT_REPLICA);
	message(&w, 26001, "+failover-end", ABOUT_MASTER);
	assert_int_equal(deployment_saw_since(only_deployment(&w), w.now), 0);
	assert_failover_is_inferred(&w);
	assert_int_equal(events_of(&w, EVENT_UNWATCHED), 1);
	assert_int_equal(deployment_saw_since(only_deployment(&w), w.now), w.now);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(timeout_of_all_servers_is_not_reported_as_outage),
	    cmocka_unit_test(staggered_reconnects_log_no_link_events_or_outage),
	    cmocka_unit_test(silent_master_is_reported_after_contact_returns),
	    cmocka_unit_test(replica_that_its_master_misses_is_not_awaited),
	    cmocka_unit_test(master_restart_during_contact_loss_is_reported),
	    cmocka_unit_test(failover_during_contact_loss_has_unknown_downtime),
	    cmocka_unit_test(one_responding_server_rules_out_contact_loss),
	    cmocka_unit_test(refused_connections_end_contact_loss),
	    cmocka_unit_test(timeout_of_only_server_is_not_contact_loss),
	    cmocka_unit_test(a_stall_of_redoubt_is_no_loss_of_contact),
	    cmocka_unit_test(a_stall_of_redoubt_does_not_hide_a_hung_master),
	    cmocka_unit_test(poll_lag_does_not_make_master_overdue),
	    cmocka_unit_test(sentinels_that_were_not_polled_yet_are_not_missing),
	    cmocka_unit_test(replicas_not_yet_polled_cause_no_warning),
	    cmocka_unit_test(failover_without_contact_is_inferred),
	    cmocka_unit_test(events_buffered_during_a_suspension_give_no_durations),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
