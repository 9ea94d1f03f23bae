/* Facts without a verdict: when they appear and end, and what the status line says of them. */
#include "config.h"

#include "analysis/facts/server_facts.h"
#include "analysis/remedy/leads.h"
#include "tests/unit/helpers/places.h"
#include "tests/unit/helpers/slow_stage.h"

#define FIVE_MINUTES_S 300

static const char *leading_fact(const struct world *w, int port)
{
	static char text[SENTENCE_BYTES];
	const struct format_ctx format = {.m = w->m, .now_ms = w->now};
	struct server_facts facts;

	server_facts_of(w->m, node_at(w, port), w->now, &facts);
	return facts.count > 0 ? server_fact_text(&format, facts.items, text) : "";
}

/* Also requires that the status is OK without a step. */
static const char *second_row(const struct world *w)
{
	static struct headline h;

	h = line_of(&(struct stage){.w = *w});
	assert_string_equal(h.state, "OK");
	assert_string_equal(h.todo, "");
	return h.note;
}

/* A second later, the master reports that counter. */
static void master_counts(struct world *w, const char *field, int value)
{
	tick(w, 1000);
	infof(w, id_at(w, MASTER),
	      INFO_HEAD "role:master\r\nmaxclients:400\r\n%s:%d\r\n" LISTED(0, 21002, 5000)
		  LISTED(1, 21003, 5000),
	      "standalone", MASTER, field, value);
}

/* A standalone master with two replicas, whose first INFO has that counter. */
static struct world first_poll_with(const char *field, int value)
{
	struct world w = world_new();

	target(&w, MASTER);
	link_up(&w, MASTER);
	master_counts(&w, field, value);
	for (int port = 21002; port <= 21003; port++) {
		link_up(&w, port);
		info_replica(&w, port, MASTER, 5000);
	}
	return w;
}

static void test_connections_do_not_flicker(void **state)
{
	struct world w = listed_world();

	(void)state;
	master_counts(&w, "connected_clients", 350);
	assert_has(second_row(&w), "if it fails");
	master_counts(&w, "connected_clients", 383);
	assert_string_equal(second_row(&w), "21001 has 383 of 400 connections");
	master_counts(&w, "connected_clients", 350);
	assert_string_equal(leading_fact(&w, MASTER), "has 350 of 400 connections");
	master_counts(&w, "connected_clients", 20);
	assert_string_equal(leading_fact(&w, MASTER), "");
	world_end(&w);
}

static void test_evictions_keep_their_rate_and_end(void **state)
{
	struct world w = first_poll_with("evicted_keys", 25000);
	int evicted = 25000;

	(void)state;
	assert_string_equal(second_row(&w), "21001 evicted 25k keys since its start");
	master_counts(&w, "evicted_keys", evicted += 500);
	for (int i = 0; i < 60; i++) {
		master_counts(&w, "evicted_keys", evicted += i % 2 ? 420 : 500);
		assert_string_equal(second_row(&w), "21001 evicts 500 keys/s");
	}
	for (int i = 0; i < 30; i++)
		master_counts(&w, "evicted_keys", evicted += 2000);
	assert_string_equal(leading_fact(&w, MASTER), "evicts 2.0k keys/s");
	for (int i = 0; i < FIVE_MINUTES_S; i++)
		master_counts(&w, "evicted_keys", evicted);
	assert_string_equal(leading_fact(&w, MASTER), "");
	world_end(&w);
}

static void test_refusals_get_a_date(void **state)
{
	struct world w = first_poll_with("rejected_connections", 200);

	(void)state;
	assert_string_equal(second_row(&w), "21001 refused 200 connections since its start");
	for (int i = 0; i < 41; i++)
		master_counts(&w, "rejected_connections", 201);
	assert_string_equal(leading_fact(&w, MASTER), "refused 1 connection 40 s ago");
	for (int i = 0; i < FIVE_MINUTES_S; i++)
		master_counts(&w, "rejected_connections", 201);
	assert_string_equal(leading_fact(&w, MASTER), "");
	world_end(&w);
}

static void test_resyncs_before_the_start(void **state)
{
	static const struct {
		const char *field;
		int value;
		const char *fact;
	} cases[] = {
	    {"sync_full", 3, ""},
	    {"sync_full", 6, "served 6 full resyncs since its start"},
	    {"sync_partial_ok", 4, ""},
	    {"sync_partial_ok", 40, "had 40 replica reconnections since its start"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = first_poll_with(cases[i].field, cases[i].value);

		assert_string_equal(leading_fact(&w, MASTER), cases[i].fact);
		assert_has(second_row(&w), cases[i].fact);
		world_end(&w);
	}
}

static void sentinel_counts_errors(struct world *w, int errors)
{
	tick(w, 1000);
	infof(w, id_at(w, 26002), INFO_HEAD "total_error_replies:%d\r\nsentinel_masters:1\r\n",
	      "sentinel", 26002, errors);
}

static void test_sentinel_refuses_requests(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int i = 0; i < 200; i++) { /* a health check every 5 s */
		sentinel_counts_errors(&w, i / 5);
		assert_string_equal(leading_fact(&w, 26002), "");
	}
	for (int i = 0; i < 30; i++)
		sentinel_counts_errors(&w, 40 + 5 * i);
	assert_string_equal(leading_fact(&w, 26002), "refuses 5 requests/s");
	world_end(&w);
}

static void test_replica_that_is_never_promoted(void **state)
{
	struct world w = listed_world();

	(void)state;
	assert_string_equal(leading_fact(&w, 21003), "");
	infof(&w, id_at(&w, 21003),
	      INFO_HEAD "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:21001\r\n" INFO_LINKED
			"slave_repl_offset:5000\r\nslave_priority:0\r\n",
	      "standalone", 21003);
	assert_string_equal(leading_fact(&w, 21003), "never promoted");
	assert_string_equal(second_row(&w), "21003 is never promoted");
	world_end(&w);
}

static void read_slow_log(struct stage *s)
{
	struct slow_log_facts facts;
	struct observation o = observe(&s->w, ASK_SLOW_LOG, id_at(&s->w, MASTER));

	assert_true(slow_calls_need_routine_poll(s->w.m, node_at(&s->w, MASTER)->load));
	slow_log_parse(&facts, s->log, strlen(s->log));
	o.u.slow_log = &facts;
	apply(&s->w, &o);
	assert_false(slow_calls_need_routine_poll(s->w.m, node_at(&s->w, MASTER)->load));
}

static const char *fact_after_calls(const char *client, int count)
{
	const struct second call = {
	    .command = "keys", .client = client, .key = "user:", .logged_ms = 70};
	struct stage s = stage_new();

	for (int i = count; i > 0; i--)
		log_call(&s, &call, 2 * i);
	read_slow_log(&s);
	const char *fact = leading_fact(&s.w, MASTER);

	world_end(&s.w);
	return fact;
}

static void test_repeated_slow_calls(void **state)
{
	(void)state;
	assert_string_equal(fact_after_calls("recommend", 4),
			    "runs slow KEYS calls of up to 70 ms");
	assert_string_equal(fact_after_calls("recommend", 2), "");
	assert_string_equal(fact_after_calls("redoubt", 4), "");
	assert_string_equal(fact_after_calls("sentinel-0f3a9c1e-cmd", 4), "");
}

static void test_slow_calls_lead_to_their_client(void **state)
{
	const struct second call = {
	    .command = "keys", .client = "recommend", .key = "user:", .logged_ms = 70};
	struct stage s = stage_new();
	struct server_fact fact;
	struct leads leads = {.count = 0};
	char text[SENTENCE_BYTES];

	(void)state;
	for (int i = 4; i > 0; i--)
		log_call(&s, &call, 2 * i);
	read_slow_log(&s);
	assert_true(server_fact_leading(s.w.m, only_deployment(&s.w), s.w.now, &fact));
	assert_has(server_fact_explanation(&fact, text), "recommend sends them");
	leads_of_fact(s.w.m, &fact, &leads);
	assert_int_equal(leads.items[0].id, REMEDY_APPLICATION);
	assert_string_equal(leads.items[0].client.name, "recommend");
	assert_string_not_equal(leads.items[0].client.host, "");
	world_end(&s.w);
}

static void test_evictions_name_a_larger_limit_of_a_replica(void **state)
{
	struct world w = first_poll_with("evicted_keys", 100);
	struct server_fact fact;
	char text[SENTENCE_BYTES];

	(void)state;
	for (int replica_mb = 8; replica_mb <= 32; replica_mb += 24) {
		char limit[256];

		text_format(limit, sizeof(limit), INFO_LINKED "maxmemory:%d000000\r\n", replica_mb);
		info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, "127.0.0.1", MASTER,
				5000, limit);
		for (int i = 1; i <= 3; i++)
			master_counts(&w, "maxmemory:8000000\r\nevicted_keys",
				      replica_mb * 100 + i);
		assert_true(server_fact_leading(w.m, only_deployment(&w), w.now, &fact));
		assert_has(server_fact_explanation(&fact, text),
			   replica_mb == 8 ? "7.6 MB, and" : "7.6 MB, but 31 MB on its replica");
	}
	world_end(&w);
}

/* The status line never has this fact. */
static bool third_sentinel_lacks_data_node(const struct places *p, int64_t watched_ms)
{
	struct world w = sentinel_group_at(p);
	struct server_facts facts;
	struct server_fact leading;

	server_facts_of(w.m, model_node(w.m, id_in(&w, C, 26003)), w.now + watched_ms, &facts);
	assert_false(server_fact_leading(w.m, only_deployment(&w), w.now, &leading));
	world_end(&w);
	return server_facts_include(&facts, SERVER_FACT_NO_DATA_NODE);
}

static void test_sentinel_without_a_data_node(void **state)
{
	const struct places two_hosts = {{A, B, C}, A, {B, B}}, three = {{A, B, C}, A, {B, C}};
	const struct places apart = {{A, B, C}, "10.0.1.1", {"10.0.1.2", "10.0.1.3"}};

	(void)state;
	assert_true(third_sentinel_lacks_data_node(&two_hosts, 0));
	assert_false(third_sentinel_lacks_data_node(&two_hosts, FIVE_MINUTES_S * 1000L));
	assert_false(third_sentinel_lacks_data_node(&three, 0));
	assert_false(third_sentinel_lacks_data_node(&apart, 0));
}

static void test_slow_calls_end(void **state)
{
	const struct second call = {
	    .command = "keys", .client = "job", .key = "user:", .logged_ms = 70};
	struct stage s = stage_new();

	(void)state;
	for (int i = 4; i > 0; i--)
		log_call(&s, &call, 2 * i);
	read_slow_log(&s);
	run(&s, &calm, 20);
	read_slow_log(&s);
	assert_string_equal(leading_fact(&s.w, MASTER), "");
	world_end(&s.w);
}

static void test_load_does_not_call_it_fine(void **state)
{
	const struct second cache = {.cpu = 20, .commands = 400, .evicted = 10};
	struct stage s = stage_new();
	struct slow_causes causes;
	char fine[SENTENCE_BYTES];

	(void)state;
	for (int evicts = 0; evicts <= 1; evicts++) {
		run(&s, evicts ? &cache : &calm, 6);
		slow_causes_of(s.w.m, node_at(&s.w, MASTER), s.w.now, &causes);
		slow_ruled_out_text(node_at(&s.w, MASTER), &causes, false, fine, sizeof(fine));
		assert_int_equal(strstr(fine, "eviction") == NULL, evicts);
	}
	world_end(&s.w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_connections_do_not_flicker),
	    cmocka_unit_test(test_evictions_keep_their_rate_and_end),
	    cmocka_unit_test(test_refusals_get_a_date),
	    cmocka_unit_test(test_resyncs_before_the_start),
	    cmocka_unit_test(test_sentinel_refuses_requests),
	    cmocka_unit_test(test_replica_that_is_never_promoted),
	    cmocka_unit_test(test_repeated_slow_calls),
	    cmocka_unit_test(test_slow_calls_lead_to_their_client),
	    cmocka_unit_test(test_evictions_name_a_larger_limit_of_a_replica),
	    cmocka_unit_test(test_sentinel_without_a_data_node),
	    cmocka_unit_test(test_slow_calls_end),
	    cmocka_unit_test(test_load_does_not_call_it_fine),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
