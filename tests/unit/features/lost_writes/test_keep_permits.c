/* With default settings, only a confirmation starts a replication stream. */
#include "tests/unit/features/lost_writes/lost_writes_run.h"
#include "features/lost_writes/keeper.h"
#include "tests/unit/helpers/outage_seams.h"

#include "analysis/plan/plan.h"
#include "analysis/replication/data_loss.h"
#include "features/lost_writes/peer_writes.h"
#include "base/clock.h"
#include "base/number.h"
#include "model/lost_writes/lost_writes.h"

static int stream_count, most_streams;
static void (*note_changes)(void);

static void count_stream(struct rig_connection *c)
{
	stream_count += c->is_replica;
}

static int open_streams(void)
{
	stream_count = 0;
	rig_each_connection(count_stream);
	return stream_count;
}

static void on_tick(void)
{
	if (open_streams() > most_streams)
		most_streams = stream_count;
	note_changes();
}

static struct rig_process *start(enum deployment_kind kind, const char *heading,
				 const char *arguments)
{
	default_scenario(kind, heading);
	most_streams = 0;
	note_changes = streams.on_tick;
	streams.on_tick = on_tick;
	struct rig_process *p = dashboard(arguments);

	client_write(OLD, "SET replicated 1");
	rig_pass(1000);
	return p;
}

static void promote_beside_old_master(void)
{
	promote();
	rig.o.servers[OLD].noticed_ms = INT64_MAX;
	rig_pass(1500);
}

static void write_beside_new_master(void)
{
	promote_beside_old_master();
	client_write(OLD, "SET a 1|SET b 1");
	rig_pass(3000);
}

static void overflow_backlog(void)
{
	streams.backlog_bytes = 16384;
	write_beside_new_master();
	for (int i = 0; i < 80; i++) {
		client_write_many(OLD, "later", 1, 300);
		rig_pass(1000);
	}
}

static bool plan_starts_with_keeping(const struct rig_process *p)
{
	const struct model *m = p->app->model;
	const struct recovery_plan *plan =
	    recovery_plan_of(m, model_deployment(m, rig_node(p, NEW)->deployment_id), rig.o.w.now);

	return plan->step_count > 0 && plan->steps[0].kind == PLAN_KEEP_WRITES;
}

static struct action *open_on_new_master(struct rig_process *p, const struct action_kind *kind)
{
	struct action *a = rig_open(p, kind, rig_selection(p, NEW));

	assert_non_null(a);
	rig_note_dialog(&a->sheet);
	return a;
}

static void keep_writes(struct rig_process *p)
{
	rig_confirm(p, open_on_new_master(p, &action_keep_writes));
}

static void finish(const struct rig_process *p)
{
	demote();
	rig_pass(5000);
	note_sets(p);
}

static void watching_opens_no_stream(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		struct rig_process *p = start(kind, "nothing is confirmed", "");

		rig_spawn("--events");
		lose_writes("SET a 1|SET b 1");
		assert_int_equal(most_streams, 0);
		assert_int_equal(write_store_count(keeper_store(p->app)), 0);
	}
	scenarios_end(NULL);
}

static void the_plan_offers_to_keep_writes(void **state)
{
	struct rig_process *p = start(KIND_SENTINEL, "the backlogs have all writes", "");

	(void)state;
	write_beside_new_master();
	assert_true(plan_starts_with_keeping(p));
	assert_int_equal(most_streams, 0);
	keep_writes(p);
	assert_false(plan_starts_with_keeping(p));
	finish(p);
	assert_true(has_state(p, LOST_WRITES_ALL_KEPT));
	assert_int_equal(rig_run("--give-back mymaster --yes --anyway"), 0);
	rig_pass(2000);
	assert_int_equal(open_streams(), 0);

	rig_note("the permit does not extend to the next failover");
	most_streams = 0;
	outage_elect(&rig.o, OTHER);
	client_write(NEW, "SET c 1");
	rig_pass(5000);
	assert_int_equal(most_streams, 0);

	p = start(KIND_SENTINEL, "the first writes have left the backlog", "");
	overflow_backlog();
	keep_writes(p);
	finish(p);
	assert_true(has_state(p, LOST_WRITES_PARTLY_GONE));
	/* With the Sentinels' messages, the backlog has room for 31. */
	assert_in_range(newest_set(p)->facts.writes, 26, 31);

	p = start(KIND_SENTINEL, "the old master hangs", "");
	block_replicas(true);
	client_write(OLD, "SET a 1");
	outage_fail(&rig.o, OLD, IS_HUNG);
	rig_pass(4000);
	promote();
	rig_pass(4000);
	keep_writes(p);
	rig_pass(60000);
	outage_reconnect(&rig.o, OLD);
	rig_pass(2000);
	finish(p);
	assert_true(has_state(p, LOST_WRITES_ALL_KEPT));
	scenarios_end("on_request");
}

static void assert_refused(struct rig_process *p)
{
	struct action *a = open_on_new_master(p, &action_keep_writes);

	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	app_action_send(p->app, a);
	rig_pass(3000);
	assert_int_equal(most_streams, 0);
}

static void keeping_is_refused_where_it_must_be(void **state)
{
	struct rig_process *p;

	(void)state;
	assert_refused(start(KIND_SENTINEL, "no master was replaced", ""));

	p = start(KIND_SENTINEL, "the dashboard is read-only", "--read-only");
	write_beside_new_master();
	assert_refused(p);

	p = start(KIND_SENTINEL, "streams are forbidden", "--no-keep-writes");
	write_beside_new_master();
	assert_false(plan_starts_with_keeping(p));
	assert_refused(p);

	p = start(KIND_SENTINEL, "a reader would count for min-replicas-to-write", "");
	write_beside_new_master();
	rig.o.servers[OLD].min_replicas = 1;
	rig_pass(2000);
	assert_false(plan_starts_with_keeping(p));
	assert_refused(p);
	rig_confirm(p, open_on_new_master(p, &action_demote));
	assert_int_equal(most_streams, 0);
	scenarios_end("refused");
}

static struct action *open_failover(struct rig_process *p, enum failover_mode_id mode)
{
	struct action_context on = rig_selection(p, OLD);

	on.mode = mode;
	on.lists_all_modes = true;
	struct action *a = rig_open(p, &action_failover, on);

	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	rig_pass(2000);
	assert_int_equal(most_streams, 0);
	return a;
}

static void a_demotion_reads_the_writes_first(void **state)
{
	struct rig_process *p;
	struct action *a;

	(void)state;
	p = start(KIND_SENTINEL, ":demote", "");
	write_beside_new_master();
	rig_confirm(p, open_on_new_master(p, &action_demote));
	rig_pass(3000);
	assert_true(has_state(p, LOST_WRITES_ALL_KEPT));
	assert_int_equal(newest_set(p)->facts.writes, 2);

	p = start(KIND_SENTINEL, "the operator omits the stream", "");
	write_beside_new_master();
	a = rig_open(p, &action_demote, rig_selection(p, NEW));
	assert_true(action_toggle_keeping(a, p->app->model, rig.o.w.now));
	rig_note_dialog(&a->sheet);
	rig_confirm(p, a);
	rig_pass(3000);
	assert_int_equal(most_streams, 0);

	p = start(KIND_SENTINEL, "the stream does not arrive", "");
	write_beside_new_master();
	streams.is_stalled[OLD] = true;
	rig_confirm(p, rig_open(p, &action_demote, rig_selection(p, NEW)));
	rig_pass(3000);
	assert_true(has_state(p, LOST_WRITES_GONE));

	p = start(KIND_SENTINEL, "the server refuses the stream", "");
	write_beside_new_master();
	rig_refuse(OLD, "REPLCONF*",
		   "NOPERM this user has no permissions to run the 'replconf' command");
	rig_confirm(p, rig_open(p, &action_demote, rig_selection(p, NEW)));
	rig_pass(3000);
	assert_true(node_says_master(rig_node(p, OLD)));
	a = rig_open(p, &action_demote, rig_selection(p, NEW));
	assert_true(action_toggle_keeping(a, p->app->model, rig.o.w.now));
	rig_confirm(p, a);
	rig_pass(3000);
	assert_true(node_says_replica(rig_node(p, OLD)));

	p = start(KIND_SENTINEL, "the first writes have left the backlog", "");
	overflow_backlog();
	open_on_new_master(p, &action_demote);
	scenarios_end("demotion");
}

static void a_failover_reads_only_if_it_can_lose_writes(void **state)
{
	struct rig_process *p;
	struct action *a;

	(void)state;
	FOR_EACH_KIND(kind)
	{
		p = start(kind, "graceful", "--rewrite-config never");
		a = open_failover(p, FAILOVER_GRACEFUL);
		assert_false(action_keeps_writes(a));
		rig_confirm(p, a);
		rig_pass(3000);
		assert_int_equal(write_store_count(keeper_store(p->app)), 0);
	}
	p = start(KIND_SENTINEL, "immediate", "");
	a = open_failover(p, FAILOVER_IMMEDIATE);
	app_action_send(p->app, a);
	RIG_UNTIL(rig.o.master != OLD, 5000);
	client_write(OLD, "SET a 1");
	rig_await(a);
	rig_pass(20000);
	assert_true(has_state(p, LOST_WRITES_ALL_KEPT));

	p = start(KIND_REPLICATION, "FORCE", "--rewrite-config never");
	block_replicas(true);
	client_write(OLD, "SET a 1|SET b 1");
	rig_pass(5000);
	rig_confirm(p, open_failover(p, FAILOVER_FORCE));
	rig_pass(5000);
	assert_true(has_state(p, LOST_WRITES_ALL_KEPT));
	assert_int_equal(newest_set(p)->facts.writes, 2);

	p = start(KIND_REPLICATION, "the master has crashed", "--rewrite-config never");
	outage_stop(&rig.o, OLD);
	rig_pass(5000);
	a = open_failover(p, FAILOVER_ANY);
	assert_false(action_keeps_writes(a));

	p = start(KIND_SENTINEL, "the Sentinel refuses", "");
	rig_refuse(ANY_SERVER, "SENTINEL FAILOVER mymaster", "NOGOODSLAVE No suitable replica");
	rig_confirm(p, open_failover(p, FAILOVER_IMMEDIATE));
	client_write(OLD, "SET a 1|SET b 1");
	rig_pass(12000);
	assert_int_equal(open_streams(), 0);
	scenarios_end(NULL);
}

static void stop_streams(const struct rig_process *p)
{
	rig_note("the operator stops the streams");
	assert_true(write_store_stop(keeper_store(p->app), rig_node(p, NEW)->deployment_id, 0));
	rig_pass(100);
	most_streams = 0;
}

static void streams_can_be_stopped_and_continued(void **state)
{
	struct rig_process *p;

	(void)state;
	for (int is_automatic = 0; is_automatic <= 1; is_automatic++) {
		p = start(KIND_SENTINEL, "a stop", is_automatic ? "--keep-writes" : "");
		write_beside_new_master();
		if (!is_automatic)
			keep_writes(p);
		stop_streams(p);
		client_write(OLD, "SET c 1");
		rig_pass(30000);
		assert_int_equal(most_streams, 0);
		assert_int_equal(newest_set(p)->facts.writes, 2);
		assert_false(plan_starts_with_keeping(p));
		keep_writes(p);
		finish(p);
		assert_true(has_state(p, LOST_WRITES_ALL_KEPT));
		assert_int_equal(newest_set(p)->facts.writes, 3);
		assert_int_equal(rig_run("--give-back mymaster --yes --anyway"), 0);
	}
	p = start(KIND_SENTINEL, "a stop after the demotion", "");
	write_beside_new_master();
	keep_writes(p);
	finish(p);
	stop_streams(p);
	rig_pass(5000);
	keep_writes(p);
	assert_int_equal(rig_run("--give-back mymaster --yes --anyway"), 0);
	scenarios_end("stopped");
}

static void streams_end_if_the_old_master_is_declared_gone(void **state)
{
	struct rig_process *p = start(KIND_SENTINEL, "the old master hangs for good", "");

	(void)state;
	outage_fail(&rig.o, OLD, IS_HUNG);
	rig_pass(4000);
	promote();
	rig_pass(4000);
	keep_writes(p);
	rig_pass(20000);
	assert_true(open_streams() > 0);
	app_observe_local(p->app, ASK_ANSWER, rig_node(p, OLD)->id,
			  (union local_facts){.answer = {ANSWER_GONE, "operator"}});
	rig_pass(5000);
	assert_int_equal(open_streams(), 0);
	scenarios_end(NULL);
}

static void a_late_start_reports_a_possible_loss(void **state)
{
	(void)state;
	for (int updates = 0; updates <= 600; updates += 600) {
		struct data_loss loss;

		default_scenario(KIND_SENTINEL, "redoubt starts after the failover");
		rig_pass(1000);
		promote_beside_old_master();
		for (int i = 0; i < updates; i++)
			client_write(OLD, "SET lock 1|DEL lock");
		const struct rig_process *p = dashboard("");

		rig_pass(3000);
		finish(p);
		const struct model *m = p->app->model;

		data_loss_of(m, model_group(m, rig_node(p, NEW)->group_id), rig.o.w.now, &loss);
		assert_int_equal(loss.cause, updates ? LOSS_DOUBT : LOSS_NONE);
	}
	scenarios_end(NULL);
}

static void another_redoubt_may_keep_the_writes(void **state)
{
	struct rig_process *p = start(KIND_SENTINEL, "another dashboard reads", "");
	struct rig_process *other = dashboard("--keep-writes");

	(void)state;
	write_beside_new_master();
	assert_true(has_state(other, LOST_WRITES_GROWING));
	assert_null(newest_set(p)->buffer);
	assert_true(lost_writes_are_undecided(&newest_set(p)->facts));
	assert_false(plan_starts_with_keeping(p));
	assert_int_equal(open_on_new_master(p, &action_keep_writes)->sheet.state, SHEET_BLOCKED);

	peer_poller_stop_streams(p->app->keeper->peer_poller,
				 model_deployment(p->app->model, rig_node(p, NEW)->deployment_id),
				 NULL);
	rig_pass(1000);
	most_streams = 0;
	rig_pass(30000);
	assert_int_equal(most_streams, 0);
	scenarios_end(NULL);
}

static void a_relative_ttl_counts_from_the_poll_after_its_write(void **state)
{
	struct buffered_write w;
	int64_t expiry_ms;

	(void)state;
	default_scenario(KIND_SENTINEL, "Redis 6.2");
	streams.info[OLD] = streams.info[NEW] = "redis_version:6.2.14\r\n";
	struct rig_process *p = dashboard("");

	client_write(OLD, "SET replicated 1");
	rig_pass(1000);
	promote_beside_old_master();
	int64_t first_ms = clock_wall_ms();

	for (int i = 0; i < 2; i++) {
		client_write(OLD, "EXPIRE replicated 100");
		rig_pass(20000);
	}
	keep_writes(p);
	finish(p);
	for (size_t i = 0; i < 2; i++) {
		int64_t exact_ms = first_ms + 100000 + 20000 * (int64_t)i;

		assert_true(write_buffer_at(newest_set(p)->buffer, i, &w));
		assert_true(number_parse(w.argv[2].data, w.argv[2].len, 0, INT64_MAX, &expiry_ms));
		assert_in_range(expiry_ms, exact_ms, exact_ms + 1500);
	}
	scenarios_end(NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    SCENARIOS(watching_opens_no_stream),
	    SCENARIOS(the_plan_offers_to_keep_writes),
	    SCENARIOS(keeping_is_refused_where_it_must_be),
	    SCENARIOS(a_demotion_reads_the_writes_first),
	    SCENARIOS(a_failover_reads_only_if_it_can_lose_writes),
	    SCENARIOS(streams_can_be_stopped_and_continued),
	    SCENARIOS(streams_end_if_the_old_master_is_declared_gone),
	    SCENARIOS(a_late_start_reports_a_possible_loss),
	    SCENARIOS(another_redoubt_may_keep_the_writes),
	    SCENARIOS(a_relative_ttl_counts_from_the_poll_after_its_write),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
