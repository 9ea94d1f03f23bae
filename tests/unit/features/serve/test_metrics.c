/* Tests the Prometheus output: unique series, omitted unknown values, and escaped labels. */
#include "config.h"

#include <stdlib.h>

#include "tests/unit/helpers/candidates.h"
#include "tests/unit/helpers/failover_records.h"
#include "features/serve/serve.h"

static char *metrics(const struct world *w)
{
	struct buf out = BUF_INIT;
	char *text;

	output_metrics(w->m, w->now, NULL, &out);
	text = strdup(buf_str(&out));
	buf_free(&out);
	return text;
}

static int compare(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

/* A duplicate series would invalidate the whole scrape. */
static void assert_unique_series(char *text)
{
	char *lines[2000];
	size_t count = 0;

	for (char *line = strtok(text, "\n"); line; line = strtok(NULL, "\n")) {
		char *end = strrchr(line, ' ');

		if (line[0] != '#')
			*end = '\0';
		assert_true(count < 2000);
		lines[count++] = line;
	}
	qsort(lines, count, sizeof(lines[0]), compare);
	for (size_t i = 1; i < count; i++)
		assert_string_not_equal(lines[i], lines[i - 1]);
}

static void sentinel_deployment_exports_only_known_values(void **state)
{
	struct world w = listed_world();
	char *text = metrics(&w);

	(void)state;
	assert_has(text, "\nredoubt_health{deployment=\"mymaster\"} 0\n");
	assert_has(text,
		   "\nredoubt_master_writable{deployment=\"mymaster\",master=\"mymaster\"} 1\n");
	assert_has(text, "candidate=\"127.0.0.1:21002\"} 1\n");
	assert_has(text, "\nredoubt_member{deployment=\"mymaster\",master=\"mymaster\","
			 "instance=\"127.0.0.1:21003\"} 1\n");
	assert_has(text, "\nredis_up{deployment=\"mymaster\",instance=\"127.0.0.1:26003\"} 1\n");
	assert_has(text,
		   "redis_master_link_up{deployment=\"mymaster\",instance=\"127.0.0.1:21002\","
		   "master_host=\"127.0.0.1\",master_port=\"21001\"} 1\n");
	assert_null(strstr(text, "} -"));
	assert_unique_series(text);
	free(text);
	link_lost(&w, 21003);
	text = metrics(&w);
	assert_has(text, "\nredis_up{deployment=\"mymaster\",instance=\"127.0.0.1:21003\"} 0\n");
	assert_null(strstr(
	    text, "redis_master_repl_offset{deployment=\"mymaster\",instance=\"127.0.0.1:21003\""));
	free(text);
	world_end(&w);
}

/* The master writes 1,000 bytes a second. One replica keeps up, and the other stands still. */
static void replica_lag_is_exported_in_seconds(void **state)
{
	struct world w = listed_world();
	const char *series =
	    "redoubt_replica_lag_seconds{deployment=\"mymaster\",instance=\"127.0.0.1:21003\"} ";
	char replicas[200], *text;

	(void)state;
	for (int offset = 6000; offset <= 11000; offset += 1000) {
		tick(&w, 1000);
		snprintf(replicas, sizeof(replicas),
			 "slave0:ip=127.0.0.1,port=21002,state=online,offset=%d,lag=0\r\n" LISTED(
			     1, 21003, 5000),
			 offset);
		info_master(&w, 21001, offset, replicas);
		info_replica(&w, 21002, 21001, offset);
		info_replica(&w, 21003, 21001, 5000);
	}
	text = metrics(&w);
	assert_has(
	    text,
	    "redoubt_replica_lag_seconds{deployment=\"mymaster\",instance=\"127.0.0.1:21002\"} 0");
	assert_has(text, series);
	assert_in_range((int)strtod(strstr(text, series) + strlen(series), NULL), 4, 6);
	free(text);
	world_end(&w);
}

static void deployments_with_same_name_get_distinct_labels(void **state)
{
	struct world w = world_new();
	struct sentinel_instance s = instance("a\"b\\c", 21001, SFLAG_MASTER);
	char *text;

	(void)state;
	for (int port = 26001; port <= 26002; port++) {
		target(&w, port);
		link_up(&w, port);
		info_sentinel(&w, id_at(&w, port), port);
		s.addr = at_host(HOST, port - 5000);
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &s, 1);
	}
	assert_int_equal(model_deployment_count(w.m), 2);
	text = metrics(&w);
	assert_has(text, "redoubt_health{deployment=\"a\\\"b\\\\c\"} ");
	assert_has(text, "redoubt_health{deployment=\"a\\\"b\\\\c #2\"} ");
	assert_unique_series(text);
	free(text);
	world_end(&w);
}

/* The Sentinel that was not elected has a record of the failover, too, in which nothing was
 * promoted. */
static void failover_metrics_ignore_attempt_of_unelected_sentinel(void **state)
{
	struct world w = sentinel_world();
	char *text;

	(void)state;
	link_lost(&w, 21001);
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+elected-leader", ABOUT_MASTER);
	message(&w, 26001, "+selected-slave", ABOUT_REPLICA);
	w.now += 2000;
	role(&w, 21002, ROLE_MASTER);
	message(&w, 26002, "+try-failover", ABOUT_MASTER);
	assert_int_equal(records(&w), 2);
	text = metrics(&w);
	assert_has(text, "master=\"mymaster\",step=\"writable\"} 2\n");
	assert_has(text, "\nredoubt_last_failover_outage_seconds{deployment=\"mymaster\",");
	assert_unique_series(text);
	free(text);
	world_end(&w);
}

/* Nodes without an address would all have the same instance label. */
static void unresolvable_nodes_produce_no_duplicate_series(void **state)
{
	struct sentinel_instance masters[3] = {instance("mymaster", 21001, SFLAG_MASTER),
					       unresolved("old", SFLAG_MASTER),
					       unresolved("older", SFLAG_MASTER)},
				 replicas[3] = {good(21002), unresolved("a", SFLAG_SLAVE),
						unresolved("b", SFLAG_SLAVE)},
				 peers[2] = {unresolved("", SFLAG_SENTINEL),
					     unresolved("", SFLAG_SENTINEL)};
	struct world w = listed_world();
	char *text;

	(void)state;
	for (int i = 0; i < 2; i++) {
		snprintf(peers[i].run_id, ID_BYTES, "%040d", 77 + i);
		memcpy(peers[i].name, peers[i].run_id, ID_BYTES);
	}
	for (int port = 26001; port <= 26003; port++) {
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, masters, 3);
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, port), "mymaster", replicas, 3);
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, port), "old", replicas + 1, 1);
		listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, port), "mymaster", peers, 2);
	}
	assert_int_equal(node_count(&w), 10);
	text = metrics(&w);
	assert_has(text, "\nredis_up{deployment=\"mymaster and 2 more\","
			 "instance=\"127.0.0.1:21001\"} 1\n");
	assert_null(strstr(text, "instance=\"(unnamed)"));
	assert_has(text, "subject=\"0000000000000000000000000000000000000078\",id=\"sentinel\"");
	assert_unique_series(text);
	free(text);
	world_end(&w);
}

static void cluster_exports_slot_and_finding_metrics(void **state)
{
	struct world w = cluster_world();
	char *text = metrics(&w);

	(void)state;
	assert_has(text, "redoubt_cluster_slots_uncovered{");
	assert_has(text, "redoubt_finding{");
	assert_unique_series(text);
	free(text);
	world_end(&w);
}

static void slots_of_a_dead_master_are_down_but_not_uncovered(void **state)
{
	struct world w = cluster_world();
	char *text = metrics(&w);

	(void)state;
	assert_has(text, "redoubt_cluster_slots_down{deployment=\"cluster 127.0.0.1:7001\"} 0\n");
	free(text);
	link_lost(&w, 7002);
	w.now += 20000;
	cluster_nodes(&w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")
			  LINE_MASTER(CID2, 7002, "", ",fail", 2, " 5461-10922")
			      LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383"));
	text = metrics(&w);
	assert_has(text,
		   "redoubt_cluster_slots_down{deployment=\"cluster 127.0.0.1:7001\"} 5462\n");
	assert_has(text,
		   "redoubt_cluster_slots_uncovered{deployment=\"cluster 127.0.0.1:7001\"} 0\n");
	free(text);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(sentinel_deployment_exports_only_known_values),
	    cmocka_unit_test(replica_lag_is_exported_in_seconds),
	    cmocka_unit_test(deployments_with_same_name_get_distinct_labels),
	    cmocka_unit_test(failover_metrics_ignore_attempt_of_unelected_sentinel),
	    cmocka_unit_test(unresolvable_nodes_produce_no_duplicate_series),
	    cmocka_unit_test(cluster_exports_slot_and_finding_metrics),
	    cmocka_unit_test(slots_of_a_dead_master_are_down_but_not_uncovered),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
