/* Tests how an old master's lost writes appear in text, JSON, metrics, the report and the
 * screen. */
#include "config.h"

#include <jansson.h>

#include "model/store.h"
#include "tests/unit/helpers/kept_world.h"
#include "output/output.h"
#include "features/reports/reports.h"
#include "features/serve/serve.h"
#include "tests/unit/helpers/worlds.h"

static struct world lost_world(void)
{
	struct world w = replaced_world();
	struct kept_facts f = facts_of(&w, LOST_WRITES_PARTLY_GONE, 20);

	f.lost_bytes = 192000;
	snprintf(f.why, sizeof(f.why), "its backlog was too small");
	apply_lost_writes_facts(&w, &f);
	return w;
}

static json_t *kept_json(const struct world *w)
{
	struct buf out = BUF_INIT;
	json_t *whole, *kept;

	output_snapshot_json(w->m, w->now, WALL, NULL, &out);
	whole = json_loads(buf_str(&out), 0, NULL);
	assert_non_null(whole);
	kept = json_object_get(
	    json_array_get(json_object_get(json_array_get(json_object_get(whole, "deployments"), 0),
					   "masters"),
			   0),
	    "kept_writes");
	assert_non_null(kept);
	json_incref(kept);
	json_decref(whole);
	buf_free(&out);
	return kept;
}

static void assert_text(const json_t *o, const char *name, const char *value)
{
	assert_string_equal(json_string_value(json_object_get(o, name)), value);
}

static void json_lists_lost_writes_until_dismissed(void **state)
{
	struct world w = replaced_world();
	json_t *o = kept_json(&w);

	(void)state;
	assert_true(json_is_null(o));
	json_decref(o);
	world_end(&w);
	w = lost_world();
	o = kept_json(&w);
	assert_text(o, "state", "partly");
	assert_text(o, "old_master", "127.0.0.1:21001");
	assert_text(o, "new_master", "127.0.0.1:21002");
	assert_has(json_string_value(json_object_get(o, "message")), "backlog was too small");
	assert_int_equal(json_integer_value(json_object_get(o, "count")), 20);
	assert_int_equal(json_integer_value(json_object_get(o, "bytes")), 2000);
	assert_int_equal(json_integer_value(json_object_get(o, "lost_bytes")), 192000);
	assert_has(json_string_value(json_object_get(o, "since")), "T");
	json_decref(o);
	/* Dismissed writes are no longer listed. */
	report_lost_writes(&w, LOST_WRITES_DISMISSED, 20);
	o = kept_json(&w);
	assert_true(json_is_null(o));
	json_decref(o);
	world_end(&w);
}

static void metrics_count_stored_and_lost_writes(void **state)
{
	struct world w = replaced_world();
	struct buf out = BUF_INIT;

	(void)state;
	output_metrics(w.m, w.now, NULL, &out);
	assert_null(strstr(out.data, "redoubt_kept_writes{"));
	world_end(&w);
	w = lost_world();
	buf_reset(&out);
	output_metrics(w.m, w.now, NULL, &out);
	assert_has(out.data,
		   "\nredoubt_kept_writes{deployment=\"mymaster\",master=\"mymaster\"} 20\n");
	assert_has(
	    out.data,
	    "\nredoubt_lost_write_bytes{deployment=\"mymaster\",master=\"mymaster\"} 192000\n");
	assert_has(out.data, "id=\"lost-writes\",severity=\"warning\"} 1\n");
	report_lost_writes(&w, LOST_WRITES_RESTORED, 20);
	buf_reset(&out);
	output_metrics(w.m, w.now, NULL, &out);
	assert_has(out.data,
		   "\nredoubt_kept_writes{deployment=\"mymaster\",master=\"mymaster\"} 0\n");
	assert_has(out.data,
		   "\nredoubt_lost_write_bytes{deployment=\"mymaster\",master=\"mymaster\"} 0\n");
	buf_free(&out);
	world_end(&w);
}

static void text_snapshot_warns_of_lost_writes(void **state)
{
	struct world w = lost_world();
	struct buf out = BUF_INIT;

	(void)state;
	output_snapshot_text(w.m, w.now, WALL, NULL, 0, &out);
	assert_has(out.data, "mymaster  sentinel  warning\n impact     WRITES LOST  clients can "
			     "write; 127.0.0.1:21002 is master");
	assert_has(out.data,
		   " to do      save the kept writes of 127.0.0.1:21001 to a file (:give-back)\n");
	/* The writes are mentioned even if the group has another problem. */
	link_lost(&w, 21003);
	w.now += 9000;
	buf_reset(&out);
	output_snapshot_text(w.m, w.now, WALL, NULL, 0, &out);
	assert_has(out.data, "188 kB of writes are permanently lost on 127.0.0.1:21001");
	buf_free(&out);
	world_end(&w);
}

static void advice_names_a_backup_of_the_old_master(void **state)
{
	struct world w = replaced_world();
	struct kept_facts f = facts_of(&w, LOST_WRITES_GONE, 0);
	struct buf out = BUF_INIT;

	(void)state;
	f.lost_bytes = 192000;
	apply_lost_writes_facts(&w, &f);
	node_get(w.m, id_at(&w, 21001))->copy.backup_ms = w.now;
	output_snapshot_text(w.m, w.now, WALL, NULL, 0, &out);
	assert_has(out.data, "recover the writes from the backup of 127.0.0.1:21001");
	buf_free(&out);
	world_end(&w);
}

/* --- the report ------------------------------------------------------------------------------- */

static void write_report(const struct world *w, struct buf *out)
{
	const struct report_options o = {.deployment_id = only_deployment(w)->id,
					 .now_ms = w->now,
					 .wall_ms = WALL + w->now - T0,
					 .operator_name = "ann",
					 .version = "1.0"};

	buf_reset(out);
	report_write(w->m, &o, out);
}

static void report_warns_until_writes_are_given_back(void **state)
{
	struct world w = replaced_world();
	struct buf out = BUF_INIT;

	(void)state;
	write_report(&w, &out);
	assert_null(strstr(out.data, "unless given back"));
	report_lost_writes(&w, LOST_WRITES_GROWING, 90);
	report_lost_writes(&w, LOST_WRITES_GROWING, 150);
	write_report(&w, &out);
	assert_has(out.data, "**Data:** lost unless given back: 150 writes of 21001 are kept");
	report_lost_writes(&w, LOST_WRITES_ALL_KEPT, 311);
	write_report(&w, &out);
	assert_has(out.data, "**Data:** lost unless given back: 311 writes of 21001 are kept");
	assert_null(strstr(out.data, "90 writes of 21001"));
	report_lost_writes(&w, LOST_WRITES_RESTORED, 311);
	write_report(&w, &out);
	assert_has(out.data, "311 writes of 21001 were given back to the new master");
	assert_null(strstr(out.data, "lost unless given back: "));
	buf_free(&out);
	world_end(&w);
}

/* If redoubt did not store the writes, the loss is estimated from replication offsets. */
static void report_estimates_loss_if_writes_were_not_stored(void **state)
{
	struct world w = sentinel_world();
	struct buf out = BUF_INIT;

	(void)state;
	w.now += 1000;
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+selected-slave", ABOUT_REPLICA);
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	infof(&w, id_at(&w, 21002),
	      INFO_HEAD "# Replication\r\nrole:master\r\nconnected_slaves:1\r\n" LISTED(
		  0, 21003,
		  5300) "master_replid:%040d\r\nmaster_replid2:%040d\r\nmaster_repl_offset:5300\r\n"
			"second_repl_offset:5101\r\n",
	      "standalone", 21002, 2, 1);
	w.now += 100;
	info_master(&w, 21001, 9100, "");
	w.now += 1000;
	report_new_master(&w);
	tick(&w, 400000);
	report_new_master(&w);
	write_report(&w, &out);
	assert_has(out.data, "the last writes to 21001 (at least 3.9 kB)");
	assert_has(out.data, "in that time were LOST");
	report_lost_writes(&w, LOST_WRITES_ALL_KEPT, 50);
	write_report(&w, &out);
	assert_has(out.data, "in that time are lost unless given back");
	assert_has(out.data, "**Data:** lost unless given back: 50 writes of 21001 are kept");
	report_lost_writes(&w, LOST_WRITES_NONE, 0);
	write_report(&w, &out);
	assert_has(out.data, "no write to it was lost");
	assert_null(strstr(out.data, "lost unless given back: "));
	buf_free(&out);
	world_end(&w);
}

/* --- the screen ------------------------------------------------------------------------------- */

static void dashboard_shows_stored_writes(void **state)
{
	struct world w = replaced_world();
	char *drawn;

	(void)state;
	report_lost_writes(&w, LOST_WRITES_ALL_KEPT, 311);
	drawn = draw_fresh(&topology_view, &w, "", 22, 80);
	assert_has(drawn, "311 writes of 21001 are kept");
	free(drawn);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(json_lists_lost_writes_until_dismissed),
	    cmocka_unit_test(metrics_count_stored_and_lost_writes),
	    cmocka_unit_test(text_snapshot_warns_of_lost_writes),
	    cmocka_unit_test(advice_names_a_backup_of_the_old_master),
	    cmocka_unit_test(report_warns_until_writes_are_given_back),
	    cmocka_unit_test(report_estimates_loss_if_writes_were_not_stored),
	    cmocka_unit_test(dashboard_shows_stored_writes),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
