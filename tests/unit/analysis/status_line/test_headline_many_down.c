/* Many servers of a large deployment that fail at once: few events, and one headline. */
#include "config.h"

#include "base/buf.h"
#include "analysis/events/event_format.h"
#include "analysis/status_line/headline.h"
#include "tests/unit/helpers/observe.h"
#include "tests/unit/helpers/worlds.h"

#define RACK 40

/* The master lists RACK replicas in each of two racks. */
static void listed_as(struct world *w, const char *first_replica)
{
	struct buf text = BUF_INIT;

	buf_addf(&text, "%040d 127.0.0.1:7001@17001 myself,master - 0 0 1 connected 0-16383\n",
		 7001);
	for (int i = 0; i < 2 * RACK; i++)
		buf_addf(&text, "%040d 10.0.%d.%d:6379@16379 %s %040d 0 0 1 connected\n", 10000 + i,
			 i / RACK, i % RACK + 1, i == 0 ? first_replica : "slave", 7001);
	cluster_nodes(w, 7001, buf_str(&text));
	buf_free(&text);
}

static struct world two_racks(void)
{
	struct world w = world_new();

	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	listed_as(&w, "slave");
	return w;
}

static void change_rack(struct world *w, int rack, int count, enum link_state state)
{
	char host[32];

	for (int i = 0; i < count; i++) {
		snprintf(host, sizeof(host), "10.0.%d.%d", rack, i + 1);
		link_state(w, find_at(w, host, 6379)->id, state, state == LINK_UP ? NULL : "gone");
	}
}

static struct headline headline(const struct world *w)
{
	const struct deployment *d = only_deployment(w);
	struct verdict v;
	struct headline h;

	health_deployment(w->m, d, w->now, &v);
	headline_of(w->m, d, &v, w->now, &h);
	return h;
}

static void mass_failure_is_merged_into_few_events(void **state)
{
	struct world w = two_racks();
	const struct event *last = NULL;
	char description[EVENT_DESCRIPTION_BYTES];

	(void)state;
	change_rack(&w, 1, RACK, LINK_UP);
	change_rack(&w, 1, RACK, LINK_LOST);
	assert_int_equal(count_events(&w, EVENT_LINK_LOST, &last), 4);
	assert_int_equal(last->servers, RACK - 3);
	assert_string_equal(last->addr, "10.0.1.4:6379");
	assert_has(last->others, "10.0.1.5:6379 10.0.1.6:6379");
	assert_has(last->others, "10.0.1.40:6379");
	event_describe(w.m, last, description);
	assert_string_equal(description, "no connection to 37 servers (10.0.1.4:6379, ...)");
	/* One second later, a new batch of events begins. */
	w.now += 1000;
	change_rack(&w, 1, RACK, LINK_UP);
	assert_int_equal(count_events(&w, EVENT_LINK_BACK, &last), 4);
	assert_int_equal(last->servers, RACK - 3);
	world_end(&w);
}

static void merged_event_description_includes_count(void **state)
{
	static const struct {
		enum event_kind kind;
		enum event_what what;
		const char *detail, *want;
	} cases[] = {
	    {EVENT_NODE_FAIL, WHAT_ELSE, "reported by x", "9 servers (10.0.0.1:1, ...) are down"},
	    {EVENT_OWN_ROLE_CHANGED, WHAT_PROMOTION, "",
	     "9 servers (10.0.0.1:1, ...) became masters"},
	    {EVENT_CLUSTER_EPOCH, WHAT_ELSE, "7", "a new epoch of the cluster: 7, and 8 more"},
	    {EVENT_SLOTS_MOVED, WHAT_ELSE, "slot 7: a -> b", "slot 7: a -> b, and 8 more"},
	    {EVENT_REPLICA_MOVED, WHAT_ELSE, "b", "10.0.0.1:1 now replicates from b, and 8 more"},
	};
	struct model *m = model_new(1);
	char description[EVENT_DESCRIPTION_BYTES];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const struct event e = {.kind = cases[i].kind,
					.servers = 9,
					.subject = "",
					.addr = "10.0.0.1:1",
					.what = cases[i].what,
					.detail = cases[i].detail};

		event_describe(m, &e, description);
		assert_string_equal(description, cases[i].want);
	}
	model_free(m);
}

static void stuck(struct event_log *log, enum event_what what, const char *detail)
{
	event_log_add(log, &(struct event_draft){.kind = EVENT_REPLICA_STUCK,
						 .mono_ms = 1,
						 .deployment = "",
						 .subject = "",
						 .addr = "",
						 .source = "redoubt",
						 .of_many = true,
						 .what = what,
						 .detail = detail});
}

/* Events whose details differ only in a duration are merged. */
static void only_events_with_same_cause_are_merged(void **state)
{
	struct event_log *log = event_log_new(20);

	(void)state;
	for (int i = 0; i < 3; i++)
		stuck(log, WHAT_ELSE, "link down 10 s");
	stuck(log, WHAT_ELSE, "link down 11 s");
	stuck(log, WHAT_ELSE, "link down 12 s");
	stuck(log, WHAT_FAILED_SYNCS, "full resync failed 4 times in a row");
	assert_int_equal(event_log_count(log), 5);
	assert_int_equal(event_log_at(log, 3)->servers, 2);
	assert_int_equal(event_log_at(log, 4)->servers, 1);
	event_log_free(log);
}

static void small_cluster_events_are_not_merged(void **state)
{
	struct world w = cluster_world();
	size_t count = node_count(&w);

	(void)state;
	for (int port = 7001; port < 7001 + (int)count; port++)
		link_up(&w, port);
	for (int port = 7001; port < 7001 + (int)count; port++)
		link_lost(&w, port);
	assert_int_equal(events_of(&w, EVENT_LINK_LOST), count);
	world_end(&w);
}

static void mass_failure_headline_names_network_or_zone(void **state)
{
	struct world w = two_racks();
	struct headline h;

	(void)state;
	change_rack(&w, 0, RACK, LINK_UP);
	change_rack(&w, 1, RACK, LINK_UP);
	change_rack(&w, 1, 9, LINK_LOST);
	assert_null(strstr(headline(&w).text, "of 81 servers"));
	change_rack(&w, 1, RACK, LINK_LOST);
	w.now += 4000;
	h = headline(&w);
	assert_string_equal(h.state, "NO ANSWER");
	assert_string_equal(h.brief, "40 of 81 servers at 10.0.1.* do not answer (at least 4 s)");
	/* A configured zone name replaces the address prefix. */
	model_add_zone(w.m, &(struct zone){.name = "rack-b", .pattern = "10.0.1.*"});
	assert_has(headline(&w).text, "40 of 81 servers in rack-b do not answer (at least 4 s)");
	change_rack(&w, 0, 1, LINK_LOST);
	assert_has(headline(&w).text, "41 of 81 servers at 10.0.* do not answer (at least 4 s)");
	world_end(&w);
}

/* Through one forwarded port, nearly all nodes are unreachable although they are healthy. */
static void never_reached_nodes_are_not_a_mass_failure(void **state)
{
	struct world w = two_racks();
	struct headline h;

	(void)state;
	change_rack(&w, 0, RACK, LINK_FAILED);
	change_rack(&w, 1, RACK, LINK_FAILED);
	listed_as(&w, "slave,fail");
	w.now += 4000;
	h = headline(&w);
	assert_string_not_equal(h.state, "NO ANSWER");
	assert_has(h.text, "10.0.0.1");
	world_end(&w);
}

static void mass_failure_does_not_hide_a_split_brain(void **state)
{
	struct world w = two_racks();
	const struct verdict split = {.health = HEALTH_CRITICAL, .lead.kind = PROBLEM_SPLIT_BRAIN};
	struct headline h;

	(void)state;
	change_rack(&w, 0, RACK, LINK_UP);
	change_rack(&w, 1, RACK, LINK_UP);
	change_rack(&w, 1, RACK, LINK_LOST);
	w.now += 4000;
	assert_string_equal(headline(&w).state, "NO ANSWER");
	headline_of_screen(w.m, only_deployment(&w), &split, NULL, w.now, &h);
	assert_string_equal(h.state, "SPLIT BRAIN");
	world_end(&w);
}

static void dead_host_is_not_attributed_to_one_master(void **state)
{
	struct world w = world_new();
	struct sentinel_instance listing[12];
	char name[20];

	(void)state;
	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	for (int i = 0; i < 12; i++) {
		snprintf(name, sizeof(name), "set-%02d", i);
		listing[i] = instance(name, 21000 + i, SFLAG_MASTER);
	}
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, listing, 12);
	for (int i = 0; i < 12; i++) {
		link_up(&w, 21000 + i);
		info_master(&w, 21000 + i, 100, "");
	}
	for (int i = 0; i < 10; i++)
		link_refused(&w, 21000 + i);
	w.now += 4000;
	assert_has(headline(&w).text, "10 of 13 servers");
	assert_lacks(headline(&w).text, "set-");
	world_end(&w);
}

static void failed_host_has_its_short_name(void **state)
{
	struct world w = world_new();
	struct buf text = BUF_INIT;
	struct verdict v;
	struct headline h;

	(void)state;
	target(&w, 7001);
	link_up(&w, 7001);
	for (int i = 0; i < RACK; i++)
		buf_addf(&text,
			 "slave%d:ip=db%d.example.org,port=%d,state=online,offset=100,lag=0\r\n", i,
			 i % 2, 6400 + i);
	info_master_as(&w, id_at(&w, 7001), "standalone", 7001, 100, buf_str(&text));
	for (int i = 1; i < RACK; i += 2) {
		link_state(&w, find_at(&w, "db1.example.org", 6400 + i)->id, LINK_UP, NULL);
		link_state(&w, find_at(&w, "db1.example.org", 6400 + i)->id, LINK_LOST, "gone");
	}
	w.now += 3000;
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	headline_of_screen(w.m, only_deployment(&w), &v, NULL, w.now, &h);
	assert_has(h.text, "servers at db1 do not answer");
	assert_has(headline(&w).text, "servers at db1.example.org do not answer");
	buf_free(&text);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(failed_host_has_its_short_name),
	    cmocka_unit_test(mass_failure_is_merged_into_few_events),
	    cmocka_unit_test(merged_event_description_includes_count),
	    cmocka_unit_test(only_events_with_same_cause_are_merged),
	    cmocka_unit_test(small_cluster_events_are_not_merged),
	    cmocka_unit_test(mass_failure_headline_names_network_or_zone),
	    cmocka_unit_test(never_reached_nodes_are_not_a_mass_failure),
	    cmocka_unit_test(mass_failure_does_not_hide_a_split_brain),
	    cmocka_unit_test(dead_host_is_not_attributed_to_one_master),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
