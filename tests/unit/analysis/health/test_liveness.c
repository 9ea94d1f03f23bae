/* A server that rejects redoubt is running, and what it reported earlier is no longer evidence. */
#include "config.h"

#include "analysis/failover/readiness.h"
#include "analysis/health/liveness.h"
#include "analysis/replication/obsolete.h"
#include "model/failover/failovers.h"
#include "model/sentinel/reconcile.h"
#include "tests/unit/helpers/told.h"
#include "analysis/failover/readiness_votes.h"

static void reject(struct world *w, int port, enum link_state state, enum server_error error)
{
	struct link_facts facts = {.state = state, .cause = LINK_CAUSE_OTHER};
	struct observation o = observe(w, ASK_LINK, id_at(w, port));

	o.u.link = &facts;
	o.error = error;
	apply(w, &o);
}

static void lock_sentinels(struct world *w)
{
	for (int port = 26001; port <= 26003; port++)
		reject(w, port, LINK_AUTH_ERROR, ERROR_NOAUTH);
	tick(w, 1000);
}

static struct readiness readiness(const struct world *w)
{
	struct readiness r;

	readiness_of(w->m, only_deployment(w)->groups[0], w->now, &r);
	return r;
}

static void any_reply_outranks_a_down_report(void **state)
{
	static const enum server_error errors[] = {ERROR_DENIED, ERROR_MAXCLIENTS, ERROR_TLS};
	struct world w = sentinel_world();

	(void)state;
	replicas(&w, 26001, 21002, SFLAG_S_DOWN, 21003, 0);
	for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
		reject(&w, 21002, LINK_FAILED, errors[i]);
		assert_true(node_is_running(w.m, node_at(&w, 21002)));
		assert_int_not_equal(node_status(node_at(&w, 21002)), STATUS_DOWN);
	}
	link_refused(&w, 21002);
	assert_true(node_is_down(w.m, node_at(&w, 21002)));
	assert_int_equal(node_status(node_at(&w, 21002)), STATUS_DOWN);
	world_end(&w);
}

static void protected_mode_is_the_reason_for_no_failover(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	reject(&w, 21002, LINK_FAILED, ERROR_DENIED);
	link_refused(&w, 21003);
	replicas(&w, 26001, 21002, SFLAG_S_DOWN, 21003, SFLAG_S_DOWN);
	assert_has(readiness(&w).text, "21002 is in protected mode");
	link_refused(&w, 21002);
	assert_has(readiness(&w).text, "no replica is up");
	world_end(&w);
}

static void failover_by_locked_sentinels_is_unknown(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	lock_sentinels(&w);
	assert_int_equal(readiness(&w).verdict, READY_UNKNOWN);
	for (int port = 26001; port <= 26003; port++)
		link_refused(&w, port);
	assert_int_equal(readiness(&w).verdict, READY_NO);
	world_end(&w);
}

static void data_nodes_show_the_master_of_locked_sentinels(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	lock_sentinels(&w);
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply");
	info_master(&w, 21002, 5000, LISTED(0, 21003, 5000));
	info_replica(&w, 21003, 21002, 5000);
	tick(&w, 3000);
	assert_int_equal(master_port(&w, group_of(&w, 21001)), 21002);
	assert_int_equal(reconcile_group(w.m, group_of(&w, 21001)).kind, MISMATCH_NONE);
	world_end(&w);
}

static void down_report_ends_with_its_reporter(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	replicas(&w, 26001, 21002, SFLAG_S_DOWN, 21003, 0);
	tick(&w, 1000);
	assert_true(node_at(&w, 21002)->said_down);
	lock_sentinels(&w);
	assert_false(node_at(&w, 21002)->said_down);
	world_end(&w);
}

static bool quorum_after_reply(struct world *w, int port, bool ok)
{
	struct ckquorum_facts facts = {.ok = ok};
	struct observation o;

	tick(w, 100);
	o = observe(w, ASK_SENTINEL_CKQUORUM, id_at(w, port));
	o.arg = "mymaster";
	o.u.ckquorum = &facts;
	apply(w, &o);
	return group_ckquorum_answering(w->m, group_of(w, 21001))->ok;
}

static void ckquorum_is_that_of_most_sentinels(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	assert_true(quorum_after_reply(&w, 26001, true));
	assert_true(quorum_after_reply(&w, 26002, true));
	assert_true(quorum_after_reply(&w, 26003, false));
	assert_false(quorum_after_reply(&w, 26002, false));
	assert_false(quorum_after_reply(&w, 26001, true));
	world_end(&w);
}

static struct world standalone_pair(void)
{
	struct world w = world_new();

	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 10, LISTED(0, 21002, 10) "sync_full:1\r\n");
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 10);
	w.now += 10000;
	return w;
}

static void dead_master_is_not_succeeded_by_its_dead_predecessor(void **state)
{
	struct world w = standalone_pair();

	(void)state;
	link_refused(&w, 21001);
	tick(&w, 1000);
	info_master(&w, 21002, 10, "");
	tick(&w, 1000);
	link_refused(&w, 21002);
	assert_int_equal(master_port(&w, group_of(&w, 21001)), 21002);
	world_end(&w);
}

static void backup_is_no_resync_of_the_only_replica(void **state)
{
	struct world w = standalone_pair();
	const struct event *e = NULL;

	(void)state;
	for (int i = 0; i < 5; i++) {
		info_master(&w, 21001, 10, LISTED(0, 21002, 10) "sync_full:2\r\n");
		info_replica(&w, 21002, 21001, 10);
		tick(&w, 1000);
	}
	assert_int_equal(count_events(&w, EVENT_RESYNC, &e), 1);
	assert_true(e && e->what == WHAT_SERVED && e->severity == SEVERITY_INFO);
	world_end(&w);
}

static void backup_tool_is_no_server(void **state)
{
	struct sentinel_instance entry = unresolved(HOST ":0", SFLAG_SLAVE | SFLAG_S_DOWN);
	struct world w = sentinel_world();
	struct forecast f;

	(void)state;
	entry.addr.port = 0;
	w.now++;
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", &entry, 1);
	forecast_group(w.m, group_of(&w, 21001), FORECAST_CRASH, w.now, &f, NULL);
	assert_int_equal(f.count, 0);
	assert_int_equal(node_count(&w), 6);
	world_end(&w);
}

/* 21003 was dead at the failover a minute ago. 21002 has run for 30 s, and been a replica for 21 s. */
static void restarted_old_master_replaces_nobody(void **state)
{
	struct sentinel_instance items[] = {instance("a", 21002, SFLAG_SLAVE),
					    instance("b", 21003, SFLAG_SLAVE | SFLAG_S_DOWN)};
	struct world w = world_new();

	(void)state;
	target(&w, 26001);
	link_up(&w, 26001);
	masters(&w, 26001, 21001, 1, 0);
	snprintf(items[0].run_id, ID_BYTES, "%040d", 21002);
	items[0].role_reported_time_ms = 21000;
	items[1].role_reported_time_ms = items[1].last_ok_ping_reply_ms = 60000;
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", items, 2);
	link_up(&w, 21001);
	link_up(&w, 21002);
	link_refused(&w, 21003);
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 10,
			INFO_LINKED "uptime_in_seconds:30\r\n");
	info_master(&w, 21001, 10, "sync_partial_err:0\r\n");
	assert_int_equal(obsolete_of(w.m, node_at(&w, 21003)), OBSOLETE_REPLACED);
	info_master(&w, 21001, 10, "sync_partial_err:1\r\n");
	assert_int_equal(obsolete_of(w.m, node_at(&w, 21003)), OBSOLETE_NO);
	/* The same if 21003 died after the failover. */
	snprintf(items[1].run_id, ID_BYTES, "%040d", 21003);
	items[1].last_ok_ping_reply_ms = 45000;
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", items, 2);
	assert_int_equal(obsolete_of(w.m, node_at(&w, 21003)), OBSOLETE_NO);
	world_end(&w);
}

static void late_events_of_the_leader_add_no_failover(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	message(&w, 26002, "+switch-master", "mymaster " HOST " 21001 " HOST " 21002");
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+elected-leader", ABOUT_MASTER);
	message(&w, 26001, "+selected-slave", ABOUT_REPLICA);
	message(&w, 26001, "+promoted-slave", ABOUT_REPLICA);
	tick(&w, 1000);
	assert_int_equal(model_failover_count(w.m), 1);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(late_events_of_the_leader_add_no_failover),
	    cmocka_unit_test(restarted_old_master_replaces_nobody),
	    cmocka_unit_test(backup_tool_is_no_server),
	    cmocka_unit_test(any_reply_outranks_a_down_report),
	    cmocka_unit_test(protected_mode_is_the_reason_for_no_failover),
	    cmocka_unit_test(failover_by_locked_sentinels_is_unknown),
	    cmocka_unit_test(data_nodes_show_the_master_of_locked_sentinels),
	    cmocka_unit_test(down_report_ends_with_its_reporter),
	    cmocka_unit_test(ckquorum_is_that_of_most_sentinels),
	    cmocka_unit_test(dead_master_is_not_succeeded_by_its_dead_predecessor),
	    cmocka_unit_test(backup_is_no_resync_of_the_only_replica),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
