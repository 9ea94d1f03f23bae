/* Tests a group under a failover manager: its recognition, the plan, the dialog and a virtual IP. */
#include "config.h"

#include "tests/unit/helpers/takeovers.h"

#include "actions/failover/failover.h"
#include "analysis/state/group_state.h"
#include "model/endpoint/virtual_ip.h"
#include "model/failover/manager.h"
#include "model/route.h"
#include "model/store.h"
#include "output/output_verdicts.h"
#include "tests/unit/helpers/client_lines.h"
#include "tests/unit/helpers/plan_steps.h"

static struct world managed(struct world w)
{
	model_name_manager(w.m, 0, "keepalived");
	tick(&w, 1);
	return w;
}

static void hold(struct world *w, int port)
{
	info_replica_as(w, id_at(w, port), "standalone", port, "no-such-master", 6379, 5000,
			"master_link_status:down\r\nmaster_link_down_since_seconds:-1\r\n");
}

static struct run open_dialog(struct world w, bool is_attended, enum failover_mode_id mode)
{
	const struct action_context on = {.deployment_id = only_deployment(&w)->id,
					  .group_id = only_deployment(&w)->groups[0]->id,
					  .is_attended = is_attended,
					  .mode = mode};
	struct run r = {w, action_open(&action_failover, &on, w.m, NULL, w.now)};

	assert_string_equal(r.a->sheet.outcome, "");
	assert_int_equal(r.a->sheet.state, SHEET_CONFIRM);
	return r;
}

static void assert_advice(const struct run *r, const char *part)
{
	struct sheet_summary summary;

	action_summarize(r->a, r->w.m, r->w.now, &summary);
	assert_has(summary.rows[SUMMARY_ADVICE].text, part);
}

/* --- Pacemaker's placeholder --- */

static void placeholder_is_no_server_and_reveals_pacemaker(void **state)
{
	struct world w = standalone_world();

	(void)state;
	assert_null(deployment_manager(w.m, only_deployment(&w)));
	hold(&w, OLD);
	assert_int_equal(node_count(&w), 3);
	assert_int_equal(only_deployment(&w)->group_count, 1);
	assert_int_equal(plan_in(&w)->steps[0].form, STEP_MANAGER_PROMOTES);
	info_master(&w, OLD, 5000, "");
	assert_string_equal(deployment_manager(w.m, only_deployment(&w)), "Pacemaker");
	world_end(&w);
}

static void older_recordings_keep_the_placeholder_as_a_node(void **state)
{
	struct world w = standalone_world();

	(void)state;
	w.m->rules = RULES_1_6;
	hold(&w, OLD);
	assert_int_equal(node_count(&w), 4);
	assert_null(deployment_manager(w.m, only_deployment(&w)));
	world_end(&w);
}

static void only_a_common_history_joins_held_servers(void **state)
{
	struct world w = world_new();

	(void)state;
	for (int port = OLD; port <= OTHER; port++) {
		target(&w, port);
		link_up(&w, port);
	}
	hold(&w, OLD);
	hold(&w, NEW);
	infof(&w, id_at(&w, OTHER),
	      INFO_HEAD "role:slave\r\nmaster_host:no-such-master\r\nmaster_port:6379\r\n"
			"master_link_status:down\r\nmaster_replid:%040d\r\n",
	      "standalone", OTHER, 7);
	assert_ptr_equal(group_of(&w, OLD), group_of(&w, NEW));
	assert_int_equal(model_deployment_count(w.m), 2);
	world_end(&w);
}

/* The first server to reply has become a group before the others join its deployment. */
static void held_servers_are_one_group_in_any_order(void **state)
{
	(void)state;
	for (int order = 0; order < 12; order++) {
		struct world w = world_new();
		bool has_master = order >= 6;

		for (int port = OLD; port <= OTHER; port++) {
			target(&w, port);
			link_up(&w, port);
		}
		for (int i = 0; i < 3; i++) {
			int port = OLD + (order + i * (1 + order / 3 % 2)) % 3;

			if (has_master && port == OLD)
				info_master(&w, port, 5000, "");
			else
				hold(&w, port);
			tick(&w, 10);
		}
		assert_int_equal(only_deployment(&w)->group_count, 1);
		assert_true(!has_master || group_of(&w, OLD)->master_id == id_at(&w, OLD));
		assert_int_equal(model_failover_count(w.m), 0);
		world_end(&w);
	}
}

static void json_changes_only_with_the_setting(void **state)
{
	(void)state;
	for (int is_named = 0; is_named <= 1; is_named++) {
		struct world w = is_named ? managed(standalone_world()) : standalone_world();

		hold(&w, OTHER);
		json_t *readiness = readiness_json(w.m, group_of(&w, OLD), w.now);

		assert_string_equal(json_string_value(json_object_get(readiness, "automatic")),
				    is_named ? "external" : "manual");
		json_decref(readiness);
		world_end(&w);
	}
}

/* --- a named manager --- */

static void promotion_waits_for_a_check_of_the_manager(void **state)
{
	struct world w = managed(dead_world());
	const struct recovery_plan *plan = plan_in(&w);
	struct failover_state failover;
	size_t promotions = 0;

	(void)state;
	group_failover_state(w.m, group_of(&w, OLD), w.now, &failover);
	assert_int_equal(failover.outlook, FAILOVER_MANAGED);
	assert_has(printed_plan(&w), "do not promote " HOST ":21002 while keepalived may act");
	for (size_t i = 1; i < plan->step_count; i++) {
		assert_false(plan->steps[i].is_ready);
		promotions += plan->steps[i].kind == PLAN_PROMOTE;
	}
	assert_int_equal(promotions, 1);
	world_end(&w);
}

static void dialog_allows_a_failover_with_check_first(void **state)
{
	const struct world worlds[] = {managed(standalone_world()), managed(dead_world())};

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		struct run r = open_dialog(worlds[i], true, FAILOVER_ANY);

		assert_advice(&r, "CHECK FIRST: keepalived");
		assert_true(has_line(r.a, "manager", "keepalived may undo this"));
		finish(&r);
	}
}

static void files_are_rewritten_only_on_request(void **state)
{
	struct world w = managed(standalone_world());

	(void)state;
	assert_int_equal(model_rewrite_policy(w.m, only_deployment(&w)->id), REWRITE_NEVER);
	blocked(&w, &action_rewrite, OLD, "the default under a failover manager");
	model_set_rewrite_policy(w.m, 1, REWRITE_TRY);
	assert_int_equal(model_rewrite_policy(w.m, only_deployment(&w)->id), REWRITE_NEVER);
	model_set_rewrite_policy(w.m, 0, REWRITE_TRY);
	assert_int_equal(model_rewrite_policy(w.m, only_deployment(&w)->id), REWRITE_TRY);
	world_end(&w);
}

static void takeover_leaves_no_pending_demotion(void **state)
{
	(void)state;
	for (int has_manager = 0; has_manager <= 1; has_manager++) {
		struct world w = standalone_world();

		w.now += 1000;
		link_state(&w, id_at(&w, OLD), LINK_SILENT, "no reply");
		tick(&w, 20000);
		for (int port = NEW; port <= OTHER; port++)
			info_replica(&w, port, OLD, 5000);
		struct run r = open_dialog(has_manager ? managed(w) : w, true, FAILOVER_TAKEOVER);

		assert_int_equal(has_line(r.a, "old master", "Keep redoubt running"), !has_manager);
		r.a->new_master_id = id_at(&r.w, NEW);
		assert_int_equal(failover_owes_demotion(r.a), !has_manager);
		finish(&r);
	}
}

/* --- no known manager --- */

static void only_an_operator_reads_of_the_risk(void **state)
{
	(void)state;
	for (int is_attended = 0; is_attended <= 1; is_attended++) {
		struct world w = standalone_world();

		model_set_rewrite_policy(w.m, 0, REWRITE_TRY);
		struct run r = open_dialog(w, is_attended, FAILOVER_ANY);

		assert_advice(&r, "READY");
		assert_int_equal(has_line(r.a, "manager", "none known"), is_attended);
		finish(&r);
	}
}

static void virtual_ip_is_a_warning_and_no_longer_the_route(void **state)
{
	struct world w;
	struct observation found;
	uint32_t id = moving_world(&w);

	(void)state;
	assert_true(virtual_ip_is_possible(w.m, model_node(w.m, id)));
	found = observe(&w, ASK_RESOLVED, id);
	found.arg = VIRTUAL_IP_ARG;
	found.u.addrs = "10.0.0.100:6379";
	apply(&w, &found);
	assert_int_equal(node_dial(model_node(w.m, id))->port, OLD);
	struct run r = open_dialog(w, true, FAILOVER_ANY);

	assert_advice(&r, "CHECK FIRST");
	assert_true(has_line(r.a, "manager", "vip:6379 seems to be a virtual IP"));
	finish(&r);
}

static void dead_master_is_not_reached_through_an_address_that_has_moved(void **state)
{
	(void)state;
	for (int run = OLD; run <= NEW; run++) {
		struct world w;
		uint32_t id = moving_world(&w);

		link_lost(&w, OLD);
		int64_t lost_ms = w.now;

		tick(&w, 5000);
		link_state(&w, id, LINK_UP, NULL);
		info_master_as(&w, id, "standalone", run, 20, "");
		assert_int_equal(count_events(&w, EVENT_LINK_BACK, &(const struct event *){NULL}),
				 run == OLD);
		assert_int_equal(node_at(&w, OLD)->link.lost_ms, run == OLD ? 0 : lost_ms);
		world_end(&w);
	}
}

/* --- Sentinels that redoubt's user may not find --- */

static void refuse_subscription(struct world *w, int port)
{
	const struct link_facts facts = {.state = LINK_FAILED, .events = true};
	struct observation obs = observe(w, ASK_LINK, id_at(w, port));

	obs.u.link = &facts;
	obs.error = ERROR_NOPERM;
	obs.text = "events refused: NOPERM";
	apply(w, &obs);
}

/* The master has died. Its replica has a subscriber, and refuses to say on which channel. */
static struct world subscribed_world(int master_channels)
{
	struct world w = dead_world();
	struct observation count = observe(&w, ASK_SENTINEL_WATCHERS, id_at(&w, NEW));

	node_get(w.m, id_at(&w, OLD))->info.channels = master_channels;
	count.answer = ANSWER_REFUSED;
	count.error = ERROR_NOPERM;
	apply(&w, &count);
	assert_null(deployment_manager(w.m, only_deployment(&w)));
	info_replica_as(&w, id_at(&w, NEW), "standalone", NEW, HOST, OLD, 5100,
			"master_link_status:down\r\nmaster_link_down_since_seconds:2\r\n"
			"pubsub_channels:1\r\n");
	tick(&w, 1);
	return w;
}

static void unreadable_channel_makes_sentinels_a_manager(void **state)
{
	struct run r = open_dialog(subscribed_world(1), true, FAILOVER_ANY);
	struct observation count = observe(&r.w, ASK_SENTINEL_WATCHERS, id_at(&r.w, NEW));

	(void)state;
	assert_advice(&r, "CHECK FIRST: a suspected Sentinel may be about to promote");
	count.u.watchers = 3;
	apply(&r.w, &count);
	refuse_subscription(&r.w, NEW);
	assert_string_equal(deployment_manager(r.w.m, only_deployment(&r.w)), "Sentinel");
	assert_false(deployment_has_manager_tool(r.w.m, only_deployment(&r.w)));
	finish(&r);
}

static void subscribers_of_replicas_alone_are_no_sentinels(void **state)
{
	struct world w = subscribed_world(0);

	(void)state;
	refuse_subscription(&w, NEW);
	assert_null(deployment_manager(w.m, only_deployment(&w)));
	world_end(&w);
}

/* Polls the replica's commandstats for five seconds, with `step` new calls in every second one. */
static void poll_publishes(struct world *w, int *calls, int step)
{
	for (int i = 0; i < 5; i++) {
		char text[96];

		*calls += i % 2 == 0 ? step : 0;
		text_format(text, sizeof(text),
			    "# Commandstats\r\ncmdstat_publish:calls=%d,usec=9\r\n", *calls);
		apply_text_reply(w, NEW, ASK_COMMANDS, NULL, REPLY_STRING, text);
		w->now += 1000;
	}
}

static void suspicion_lasts_only_while_someone_publishes_on_the_replica(void **state)
{
	struct world w = subscribed_world(1);
	int calls = 40;

	(void)state;
	assert_true(manager_is_undecided(w.m, node_at(&w, NEW)));
	poll_publishes(&w, &calls, 1);
	assert_non_null(deployment_manager(w.m, only_deployment(&w)));
	assert_false(manager_is_undecided(w.m, node_at(&w, NEW)));
	poll_publishes(&w, &calls, 0);
	assert_null(deployment_manager(w.m, only_deployment(&w)));
	poll_publishes(&w, &calls, 1);
	assert_non_null(deployment_manager(w.m, only_deployment(&w)));
	world_end(&w);
}

static void replicated_messages_do_not_renew_the_suspicion(void **state)
{
	struct world w = subscribed_world(1);
	int calls = 40;

	(void)state;
	poll_publishes(&w, &calls, 0);
	node_get(w.m, id_at(&w, NEW))->info.master_link_up = 1;
	poll_publishes(&w, &calls, 100);
	node_get(w.m, id_at(&w, NEW))->info.master_link_up = 0;
	poll_publishes(&w, &calls, 0);
	assert_null(deployment_manager(w.m, only_deployment(&w)));
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(placeholder_is_no_server_and_reveals_pacemaker),
	    cmocka_unit_test(older_recordings_keep_the_placeholder_as_a_node),
	    cmocka_unit_test(only_a_common_history_joins_held_servers),
	    cmocka_unit_test(held_servers_are_one_group_in_any_order),
	    cmocka_unit_test(json_changes_only_with_the_setting),
	    cmocka_unit_test(promotion_waits_for_a_check_of_the_manager),
	    cmocka_unit_test(dialog_allows_a_failover_with_check_first),
	    cmocka_unit_test(files_are_rewritten_only_on_request),
	    cmocka_unit_test(takeover_leaves_no_pending_demotion),
	    cmocka_unit_test(only_an_operator_reads_of_the_risk),
	    cmocka_unit_test(virtual_ip_is_a_warning_and_no_longer_the_route),
	    cmocka_unit_test(dead_master_is_not_reached_through_an_address_that_has_moved),
	    cmocka_unit_test(unreadable_channel_makes_sentinels_a_manager),
	    cmocka_unit_test(subscribers_of_replicas_alone_are_no_sentinels),
	    cmocka_unit_test(suspicion_lasts_only_while_someone_publishes_on_the_replica),
	    cmocka_unit_test(replicated_messages_do_not_renew_the_suspicion),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
