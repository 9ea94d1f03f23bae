/* Client endpoints: from samples to the status line, the timeline and the dialogs. */
#include "tests/unit/helpers/told.h"

#include "analysis/endpoint/describe.h"
#include "config/endpoint_setting.h"
#include "features/serve/serve.h"
#include "io/recording/keyframe.h"
#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/client_lines.h"
#include "views/topology/topology.h"

static struct endpoint_spec spec;

static int reset(void **state)
{
	(void)state;
	spec = (struct endpoint_spec){.addr = at_host("db", 6379)};
	return 0;
}

static const struct client_endpoint *endpoint(const struct world *w)
{
	return model_next_endpoint(w->m, &(size_t){0});
}

/* Port 0 is a refused connection. An unknown port is a master that has just started. */
static void sample(struct world *w, int port)
{
	const struct node *n = port ? find_at(w, HOST, port) : NULL;
	struct endpoint_facts f = {.spec = spec, .kind = port ? SAMPLE_SERVER : SAMPLE_FAILED};
	struct observation o = observe(w, ASK_ENDPOINT, 0);

	if (port) {
		snprintf(f.run_id, sizeof(f.run_id), "%040d", port);
		f.role = n ? n->info.role : ROLE_MASTER;
		f.mode = n ? n->info.mode : MODE_STANDALONE;
	}
	o.text = port ? NULL : "Connection refused";
	o.u.endpoint = &f;
	apply(w, &o);
}

static void leads_to(struct world *w, int port)
{
	for (int i = 0; i < 24; i++)
		sample(w, port);
}

static void alternates(struct world *w, int one, int other)
{
	for (int i = 0; i < 8; i++)
		sample(w, i % 2 ? one : other);
}

static void promote(struct world *w)
{
	w->now += 100;
	message(w, 26001, "+try-failover", ABOUT_MASTER);
	message(w, 26001, "+selected-slave", ABOUT_REPLICA);
	info_master(w, 21002, 5000, LISTED(0, 21001, 5000) LISTED(1, 21003, 5000));
	info_replica(w, 21003, 21002, 5000);
	message(w, 26001, "+failover-end", ABOUT_MASTER);
	for (int port = 26001; port <= 26003; port++) {
		message(w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
		masters(w, port, 21002, 1, 0);
		replicas(w, port, 21001, 0, 21003, 0);
	}
}

static void each_wrong_destination_gets_specific_message(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	leads_to(&w, 21002);
	assert_critical(&w, "NO WRITES", "endpoint db:6379 leads to replica 21002",
			"point the endpoint at 21001");
	leads_to(&w, 0);
	assert_critical(&w, "NO SERVICE", "leads to no working server: Connection refused",
			"21001");
	leads_to(&w, 26001);
	assert_critical(&w, "NO WRITES", "leads to Sentinel 26001", "21001");
	alternates(&w, 21002, 21001);
	assert_critical(&w, "CRITICAL", "several servers: master 21001, replica 21002",
			"21001 only");
	leads_to(&w, 21001);
	assert_healthy(&w);
	assert_int_equal(events_of(&w, EVENT_ENDPOINT_WRONG), 4);
	assert_int_equal(events_of(&w, EVENT_ENDPOINT_WRONG_OVER), 1);
	world_end(&w);
}

static void single_failure_or_restart_raises_no_alarm(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	leads_to(&w, 21001);
	sample(&w, 0);
	assert_healthy(&w);
	leads_to(&w, 21001);
	leads_to(&w, 999);
	assert_int_equal(events_of(&w, EVENT_ENDPOINT_WRONG), 0);
	w.now += 500;
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 4000));
	tick(&w, 0);
	assert_critical(&w, "WRONG MASTER", "foreign server", "21001");
	world_end(&w);
}

static void random_balancer_logs_one_event(void **state)
{
	struct world w = sentinel_world();
	uint32_t bits = 1;

	(void)state;
	for (int i = 0; i < 10000; i++) {
		bits = bits * 1664525 + 1013904223;
		sample(&w, 21001 + (int)(bits >> 31));
	}
	assert_int_equal(events_of(&w, EVENT_ENDPOINT_WRONG), 1);
	assert_int_equal(events_of(&w, EVENT_ENDPOINT_WRONG_OVER), 0);
	world_end(&w);
}

static void a_balancer_over_two_masters_keeps_its_group(void **state)
{
	struct world w = sentinel_world();
	struct sentinel_instance both[] = {instance("mymaster", 21001, SFLAG_MASTER),
					   instance("other", 21004, SFLAG_MASTER)};

	(void)state;
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, both, 2);
	link_up(&w, 21004);
	info_master(&w, 21004, 0, "");
	leads_to(&w, 21001);
	alternates(&w, 21001, 21004);
	for (int i = 0; i < 12; i++) {
		sample(&w, i / 3 % 2 ? 21001 : 21004);
		assert_int_equal(endpoint(&w)->state, LEADS_TO_SEVERAL);
		assert_int_equal(endpoint(&w)->group_id, node_at(&w, 21001)->group_id);
	}
	world_end(&w);
}

static void a_target_warns_only_of_several_servers(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	spec.is_target = true;
	leads_to(&w, 21002);
	assert_healthy(&w);
	alternates(&w, 26001, 26002);
	assert_healthy(&w);
	alternates(&w, 21001, 21002);
	assert_int_equal(line_of(&w).health, HEALTH_WARNING);
	world_end(&w);
}

static void cluster_endpoint_may_lead_to_any_node(void **state)
{
	struct world w = cluster_world();

	(void)state;
	alternates(&w, 7001, 7005);
	assert_int_equal(endpoint(&w)->state, LEADS_TO_CLUSTER);
	assert_healthy(&w);
	leads_to(&w, 0);
	assert_critical(&w, "NO SERVICE", "endpoint db:6379", "point the endpoint at");
	world_end(&w);
}

static void a_mistyped_master_is_reported(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	snprintf(spec.master, sizeof(spec.master), "typo");
	leads_to(&w, 21001);
	assert_warning(&w, "endpoint db:6379 cannot be checked: no Sentinel monitors typo", "");
	world_end(&w);
}

static void endpoint_delay_is_measured_across_key_frame(void **state)
{
	struct world w = sentinel_world();
	struct buf text = BUF_INIT, err = BUF_INIT;
	struct action *a;

	(void)state;
	leads_to(&w, 21001);
	promote(&w);
	assert_int_equal(endpoint(&w)->state, LEADS_TO_OLD_MASTER);
	model_save(w.m, &text);
	model_free(w.m);
	w.m = model_load(text.data, text.len, &err);
	assert_string_equal(buf_str(&err), "");
	w.now += 30000;
	info_replica(&w, 21001, 21002, 5000);
	leads_to(&w, 21002);
	a = open_on(&w, &action_failover, 21002);
	assert_true(has_line(a, "endpoint", "that took 30 s last time"));
	action_free(a);
	buf_reset(&text);
	output_metrics(w.m, w.now, NULL, &text);
	assert_has(text.data, "address=\"db:6379\"} 30.000\n");
	assert_has(text.data, "address=\"db:6379\",state=\"master\"} 1\n");
	buf_free(&text);
	world_end(&w);
}

/* For five seconds, the old master refuses `rate` writes per second. */
static void refuses_writes(struct world *w, int *total, int rate)
{
	char lines[200];

	for (int i = 0; i < 5; i++) {
		w->now += 1000;
		snprintf(lines, sizeof(lines),
			 INFO_LINKED "# Errorstats\r\nerrorstat_READONLY:count=%d\r\n",
			 *total += rate);
		info_master(w, 21002, 5000, LISTED(0, 21001, 5000) LISTED(1, 21003, 5000));
		info_replica_as(w, id_at(w, 21001), "standalone", 21001, HOST, 21002, 5000, lines);
		apply_text_reply(w, 21001, ASK_CULPRITS, NULL, REPLY_ERROR, "NOPERM no");
	}
}

static void errors_after_endpoint_moves_indicate_stuck_clients(void **state)
{
	struct world w = sentinel_world();
	int total = 0;

	(void)state;
	leads_to(&w, 21001);
	promote(&w);
	for (int i = 0; i < 4; i++)
		refuses_writes(&w, &total, 20);
	leads_to(&w, 21002);
	assert_int_equal(node_lead(w.m, node_at(&w, 21001), w.now).kind, PROBLEM_NONE);
	refuses_writes(&w, &total, 20);
	assert_has(line_of(&w).text, "clients likely stayed there after the endpoint moved");
	assert_int_equal(line_of(&w).key, HEADLINE_ACTIONS);
	world_end(&w);
}

static void step_names_the_cure_if_the_endpoint_moved_before_the_start(void **state)
{
	struct world w = sentinel_world();
	int total = 0;

	(void)state;
	promote(&w);
	leads_to(&w, 21002);
	for (int i = 0; i < 4; i++)
		refuses_writes(&w, &total, 20);
	assert_has(line_of(&w).todo, "if the client uses db:6379, type :disconnect-stuck");
	world_end(&w);
}

/* Opens the dialog while the old master has one client with the given CLIENT LIST fields. */
static struct action *open_with_client(const struct world *w, const char *fields)
{
	struct action *a = open_on(w, &action_disconnect_stuck, 21002);
	struct client_list_reply clients;
	struct action_query query;
	struct buf list = BUF_INIT;

	assert_true(a->kind->inquire(a, w->m, w->now, &query));
	assert_int_equal(query.node_id, id_at(w, 21001));
	add_clients(&list, 7, 1, "", fields);
	client_list_parse_all(&clients, NULL, list.data, list.len);
	a->kind->informed(a, w->m, &(struct query_reply){.clients = &clients}, w->now);
	client_list_done(&clients);
	buf_free(&list);
	return a;
}

static void only_stuck_clients_are_disconnected(void **state)
{
	static const char *const spared[] = {"age=3", "flags=S", "flags=M", "name=sentinel-ab-cmd",
					     "cmd=info"};
	struct world w = sentinel_world();
	struct action *a;

	(void)state;
	leads_to(&w, 21001);
	promote(&w);
	info_replica(&w, 21001, 21002, 5000);
	blocked(&w, &action_disconnect_stuck, 21001, "would not reach the master yet");
	leads_to(&w, 21002);
	w.now += 10000;
	for (size_t i = 0; i < sizeof(spared) / sizeof(spared[0]); i++) {
		a = open_with_client(&w, spared[i]);
		assert_int_equal(a->sheet.state, SHEET_BLOCKED);
		action_free(a);
	}
	a = open_with_client(&w, "");
	assert_string_equal(a->sheet.command, "CLIENT KILL ID 7");
	leads_to(&w, 21001);
	not_sent(a, &w, "would not reach the master yet");
	world_end(&w);
}

static void invalid_endpoint_is_rejected_without_echoing_it(void **state)
{
	static const char *const bad[] = {
	    "redis://:hush@db:1", "hush@db:1", "password=hush", "=db:1", "db:0", "6379", "b=db:1"};
	struct endpoint_specs list = {0};
	struct buf text = BUF_INIT;

	(void)state;
	assert_true(endpoint_specs_add(&list, "a=db:1", &text));
	assert_true(endpoint_specs_add(&list, "[::1]:2", &text));
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_false(endpoint_specs_add(&list, bad[i], &text));
	assert_lacks(text.data, "hush");
	endpoint_specs_print(&list, &text);
	assert_has(text.data, "endpoint = a=db:1\nendpoint = [::1]:2\n");
	buf_free(&text);
	free(list.items);
}

static void a_dead_target_moves_no_row(void **state)
{
	struct world w = sentinel_world();
	const struct view_context c = {.model = w.m, .deployment_id = only_deployment(&w)->id};
	size_t rows = topology_steady_rows(&c, FORM_FULL);

	(void)state;
	spec.is_target = true;
	leads_to(&w, 26001);
	assert_int_equal(topology_steady_rows(&c, FORM_FULL), rows + 1);
	leads_to(&w, 0);
	assert_int_equal(topology_steady_rows(&c, FORM_FULL), rows + 1);
	world_end(&w);
}

static bool has_endpoint_row(const struct world *w, bool on_dashboard)
{
	const struct view_context c = {.model = w->m,
				       .deployment_id = only_deployment(w)->id,
				       .now_ms = w->now,
				       .dashboard = on_dashboard};
	struct view *v = view_new(&topology_view);
	bool is_found = false;

	view_rebuild(v, &c);
	for (size_t i = 0; i < v->list.count; i++)
		is_found |= v->list.ids[i] == ID_ENDPOINT;
	view_free(v);
	return is_found;
}

static void the_dashboard_lists_only_unhealthy_targets(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	spec.is_target = true;
	leads_to(&w, 21001);
	assert_true(has_endpoint_row(&w, false));
	assert_false(has_endpoint_row(&w, true));
	alternates(&w, 21001, 21002);
	assert_true(has_endpoint_row(&w, true));
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup(a_dead_target_moves_no_row, reset),
	    cmocka_unit_test_setup(the_dashboard_lists_only_unhealthy_targets, reset),
	    cmocka_unit_test_setup(each_wrong_destination_gets_specific_message, reset),
	    cmocka_unit_test_setup(single_failure_or_restart_raises_no_alarm, reset),
	    cmocka_unit_test_setup(random_balancer_logs_one_event, reset),
	    cmocka_unit_test_setup(a_balancer_over_two_masters_keeps_its_group, reset),
	    cmocka_unit_test_setup(a_target_warns_only_of_several_servers, reset),
	    cmocka_unit_test_setup(cluster_endpoint_may_lead_to_any_node, reset),
	    cmocka_unit_test_setup(a_mistyped_master_is_reported, reset),
	    cmocka_unit_test_setup(endpoint_delay_is_measured_across_key_frame, reset),
	    cmocka_unit_test_setup(errors_after_endpoint_moves_indicate_stuck_clients, reset),
	    cmocka_unit_test_setup(step_names_the_cure_if_the_endpoint_moved_before_the_start,
				   reset),
	    cmocka_unit_test_setup(only_stuck_clients_are_disconnected, reset),
	    cmocka_unit_test_setup(invalid_endpoint_is_rejected_without_echoing_it, reset),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
