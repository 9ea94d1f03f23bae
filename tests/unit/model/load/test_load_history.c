/* Tests a master's load history: stalls, their period, the doctor's findings, and hot shards. */
#include "tests/unit/helpers/candidates.h"
#include "tests/unit/helpers/client_lines.h"
#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/findings.h"

#include "analysis/load/hot_shard.h"
#include "analysis/load/slow_causes.h"
#include "analysis/load/slow_clients.h"
#include "model/load/commandstats.h"
#include "analysis/load/stalls.h"
#include "io/redis/command_stats.h"
#include "analysis/status_line/headline.h"

#define MASTER  21001
#define REPLICA 21002

/* A simulated master's counters; times are in milliseconds. */
struct counts {
	int port, busy, forks, fork, keys, keys_ms;
	int sent_kb; /* kB sent per busy millisecond, in replies to 100 commands */
	bool saves, reads_ranges;
};

static void commandstats(struct world *w, const struct counts *c)
{
	struct observation o = observe(w, ASK_COMMANDS, id_at(w, c->port));
	struct commands_facts facts;
	char text[100];

	snprintf(text, sizeof(text), "cmdstat_keys:calls=%d,usec=%d000\r\n", c->keys, c->keys_ms);
	if (c->reads_ranges)
		snprintf(text, sizeof(text), "cmdstat_zrange:calls=%d0,usec=%d000\r\n", c->busy,
			 c->busy / 2);
	command_stats_parse(&facts, text, strlen(text));
	o.u.commands = &facts;
	apply(w, &o);
}

static void reply_info(struct world *w, const struct counts *c, int late_ms)
{
	struct observation o = observe(w, ASK_INFO, id_at(w, c->port));
	struct info_facts facts = {0};
	char text[600];

	snprintf(text, sizeof(text),
		 INFO_HEAD
		 "role:master\r\neventloop_duration_sum:%d000\r\n"
		 "eventloop_duration_cmd_sum:%d000\r\nused_cpu_sys_main_thread:0.0\r\n"
		 "used_cpu_user_main_thread:%f\r\ninstantaneous_ops_per_sec:5000\r\n"
		 "total_forks:%d\r\nlatest_fork_usec:%d000\r\nrdb_bgsave_in_progress:%d\r\n"
		 "total_net_output_bytes:%d001\r\ntotal_commands_processed:%d\r\n",
		 c->port == MASTER ? "standalone" : "cluster", c->port, c->busy, c->busy / 2,
		 1 + c->busy / 1000., c->forks, c->fork, c->saves, c->busy * c->sent_kb,
		 c->sent_kb > 0 ? c->busy * 100 : 0);
	assert_true(info_parse(&facts, text, strlen(text)));
	o.u.info = &facts;
	o.sent_ms -= late_ms;
	o.rtt_us += late_ms * 1000;
	apply(w, &o);
	info_done(&facts);
	if (node_at(w, c->port)->load->commands_due)
		commandstats(w, c);
}

static void run_idle(struct world *w, const struct counts *c, int seconds)
{
	for (int i = 0; i < 4; i++) {
		tick(w, seconds * 250);
		reply_info(w, c, 0);
	}
}

static void runs_keys(struct world *w, struct counts *c, int ms)
{
	tick(w, ms);
	c->keys++;
	c->keys_ms += ms;
	reply_info(w, c, ms);
}

static void saves(struct world *w, struct counts *c, int fork_ms)
{
	tick(w, 1000);
	c->forks++;
	c->fork = fork_ms;
	c->saves = true;
	reply_info(w, c, 0);
	c->saves = false;
}

static const char *period_text(const struct world *w)
{
	static char text[STALL_TEXT_BYTES];

	stalls_period_text(w->m, node_at(w, MASTER), text, sizeof(text));
	return text;
}

/* --- stalls ----------------------------------------------------------------------------------- */

static void periodic_save_stalls_are_detected(void **state)
{
	struct world w = listed_world();
	struct counts c = {.port = MASTER};

	(void)state;
	for (int i = 0; i < 5; i++) {
		run_idle(&w, &c, 601 + 2 * i);
		saves(&w, &c, 800);
		assert_string_equal(period_text(&w), i == 0  ? ""
						     : i < 4 ? "at the save"
							     : "every 10 minutes, at the save");
	}
	run_idle(&w, &c, 1400);
	assert_string_equal(period_text(&w), "");
	world_end(&w);
}

static void periodic_command_bursts_are_detected(void **state)
{
	struct world w = listed_world();
	struct counts c = {.port = MASTER};

	(void)state;
	for (int i = 0; i < 5; i++) {
		run_idle(&w, &c, 35);
		runs_keys(&w, &c, 1500);
		run_idle(&w, &c, 2);
		runs_keys(&w, &c, 1500);
	}
	assert_int_equal(node_at(&w, MASTER)->load_past->stall_count, 5);
	assert_string_equal(period_text(&w), "every 40 s");
	run_idle(&w, &c, 25);
	runs_keys(&w, &c, 1500);
	assert_string_equal(period_text(&w), "");
	world_end(&w);
}

static void longest_stall_is_kept_for_a_day(void **state)
{
	struct world w = listed_world();
	struct counts c = {.port = MASTER};

	(void)state;
	run_idle(&w, &c, 10);
	runs_keys(&w, &c, 2400);
	assert_no_finding(&w, "stops-long");
	run_idle(&w, &c, 20);
	runs_keys(&w, &c, 3100);
	for (int i = 0; i < 2 * STALLS_MAX; i++) {
		run_idle(&w, &c, 20);
		saves(&w, &c, 300);
	}
	assert_int_equal(node_at(&w, MASTER)->load_past->stall_count, STALLS_MAX);
	assert_finding(&w, "stops-long", "stalled for 3.1 s with KEYS (down-after 5 s)");
	info_replica(&w, MASTER, REPLICA, 5000);
	assert_finding(&w, "stops-long", "3.1 s with KEYS");
	assert_string_equal(find_finding(&w, "stops-long")->subject, HOST ":21001");
	tick(&w, STALLS_RETENTION_MS + 2000);
	info_replica(&w, MASTER, REPLICA, 5000);
	assert_null(node_at(&w, MASTER)->load_past);
	world_end(&w);
}

static void late_reply_is_a_stall_only_if_another_node_responded(void **state)
{
	struct world w = listed_world();
	struct counts c = {.port = MASTER};

	(void)state;
	run_idle(&w, &c, 10);
	apply_config_reply(&w, MASTER, "latency-monitor-threshold", "0");
	runs_keys(&w, &c, 1200);
	assert_no_finding(&w, "latency-monitor-off");
	run_idle(&w, &c, 20);
	tick(&w, 60000); /* redoubt itself was suspended */
	reply_info(&w, &c, 60000);
	assert_no_finding(&w, "stops-long");
	run_idle(&w, &c, 20);
	tick(&w, 3000);
	info_replica(&w, REPLICA, MASTER, 5000);
	tick(&w, 1000);
	reply_info(&w, &c, 4000);
	assert_finding(&w, "stops-long", "stalled for 4.0 s (down-after");
	assert_finding(&w, "latency-monitor-off", "4.0 s without a long command");
	apply_config_reply(&w, MASTER, "latency-monitor-threshold", "100");
	assert_no_finding(&w, "latency-monitor-off");
	world_end(&w);
}

static void long_fork_before_startup_is_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	reply_info(&w, &(struct counts){.port = MASTER, .fork = 2600}, 0);
	assert_finding(&w, "stops-long", "its last fork stalled it for 2.6 s");
	world_end(&w);
}

static void doctor_reports_disabled_or_coarse_slow_log(void **state)
{
	struct world w = listed_world();

	(void)state;
	apply_config_reply(&w, MASTER, "slowlog-log-slower-than", "100000");
	assert_no_finding(&w, "slow-log-off");
	apply_config_reply(&w, MASTER, "slowlog-log-slower-than", "500000");
	assert_finding(&w, "slow-log-off", "only calls over 0.5 s");
	apply_config_reply(&w, MASTER, "slowlog-log-slower-than", "-1");
	assert_finding(&w, "slow-log-off", "the slow log is off");
	world_end(&w);
}

/* --- a hot shard ------------------------------------------------------------------------------ */

struct shards {
	struct world w;
	struct counts of[3];
};

static struct shards shards_new(void)
{
	return (struct shards){cluster_world(), {{.port = 7001}, {.port = 7002}, {.port = 7003}}};
}

static struct headline work(struct shards *s, int seconds, int others, int third)
{
	struct headline h;
	struct verdict v;

	for (int i = 0; i < seconds; i++) {
		tick(&s->w, 1000);
		for (size_t k = 0; k < 3; k++) {
			s->of[k].busy += 10 * (k == 2 ? third : others);
			reply_info(&s->w, &s->of[k], 0);
		}
	}
	health_deployment(s->w.m, only_deployment(&s->w), s->w.now, &v);
	headline_of_screen(s->w.m, only_deployment(&s->w), &v, NULL, s->w.now, &h);
	return h;
}

static void report_slot_stats(struct world *w, int64_t hot_us)
{
	static struct slot_stats_facts f;
	struct observation o = observe(w, ASK_SLOT_STATS, id_at(w, 7003));

	o.u.slot_stats = &f;
	for (unsigned slot = 10923; slot < SLOT_COUNT; slot++) {
		f.items[f.count++] = (struct slot_stat){.slot = (uint16_t)slot,
							.cpu_us = slot == 16382 ? hot_us : 7};
		if (f.count < SLOT_STATS_MAX && slot + 1 < SLOT_COUNT)
			continue;
		apply(w, &o);
		f.count = 0;
	}
}

static void hot_shard_is_reported_with_busiest_slot(void **state)
{
	struct shards s = shards_new();
	struct slow_causes causes;

	(void)state;
	assert_string_equal(work(&s, 20, 30, 60).state, "OK");
	assert_int_equal(hot_shard_poll_interval_ms(s.w.m, node_at(&s.w, 7003)), 0);
	assert_has(work(&s, 12, 5, 60).text, "60 % busy versus 5 % on the others");
	assert_int_equal(hot_shard_poll_interval_ms(s.w.m, node_at(&s.w, 7003)), 5000);
	report_slot_stats(&s.w, 0);
	work(&s, 5, 5, 60);
	report_slot_stats(&s.w, 2000000);
	assert_string_equal(work(&s, 2, 5, 60).brief, "7003 is 60 % busy with slot 16382");
	assert_string_equal(work(&s, 14, 5, 97).state, "SLOW");
	assert_has(work(&s, 1, 5, 97).brief, "slot 16382 overloads 7003");
	slow_causes_of(s.w.m, node_at(&s.w, 7003), s.w.now, &causes);
	assert_int_equal(causes.count, 1);
	assert_int_equal(causes.items[0].kind, PROBLEM_SLOW_SHARD);
	assert_string_equal(work(&s, 20, 5, 10).state, "OK");
	world_end(&s.w);
}

static void hot_shard_advice_names_client(void **state)
{
	struct shards s = shards_new();
	struct buf list = BUF_INIT;

	(void)state;
	s.of[2].reads_ranges = true;
	work(&s, 20, 30, 60);
	assert_int_equal(client_list_need_for_load(node_at(&s.w, 7003)), NEEDS_NO_LIST);
	work(&s, 12, 5, 60);
	assert_int_equal(client_list_need_for_load(node_at(&s.w, 7003)), NEEDS_LIST_NOW);
	add_clients(&list, 1, 20, "web", "");
	add_clients(&list, 100, 4, "ranking", "cmd=zrange");
	apply_client_list(&s.w, 7003, NULL, &list);
	assert_string_equal(work(&s, 1, 5, 60).todo_brief, "7003: find its hot keys");
	assert_has(work(&s, 1, 5, 60).text, "likely by ranking");
	assert_int_equal(client_list_need_for_load(node_at(&s.w, 7003)), NEEDS_NO_LIST);
	world_end(&s.w);
}

static void many_small_replies_are_reported_as_hot_shard(void **state)
{
	struct shards s = shards_new();

	(void)state;
	s.of[2].sent_kb = 160;
	assert_has(work(&s, 20, 5, 95).text, "7003 is a hot shard");
	world_end(&s.w);
}

static void shard_stall_is_compared_with_node_timeout(void **state)
{
	struct shards s = shards_new();

	(void)state;
	work(&s, 4, 5, 5);
	assert_false(server_config_matters(s.w.m, node_at(&s.w, 7003), CONFIG_NODE_TIMEOUT));
	runs_keys(&s.w, &s.of[2], 1200);
	assert_true(server_config_matters(s.w.m, node_at(&s.w, 7003), CONFIG_NODE_TIMEOUT));
	apply_config_reply(&s.w, 7003, "cluster-node-timeout", "2000");
	assert_finding(&s.w, "stops-long", "1.2 s with KEYS (node timeout 2 s)");
	world_end(&s.w);
}

/* --- rates and errors ------------------------------------------------------------------------- */

static void reply_counters(struct world *w, int commands, int cpu_ms, int errors, int evicted)
{
	struct observation o = observe(w, ASK_INFO, id_at(w, MASTER));
	struct info_facts facts = {0};
	char text[600];

	snprintf(text, sizeof(text),
		 INFO_HEAD "role:master\r\ntotal_commands_processed:%d\r\n"
			   "used_cpu_sys_main_thread:0.0\r\nused_cpu_user_main_thread:%f\r\n"
			   "total_error_replies:%d\r\nevicted_keys:%d\r\n",
		 "standalone", MASTER, commands, cpu_ms / 1000., errors, evicted);
	assert_true(info_parse(&facts, text, strlen(text)));
	o.u.info = &facts;
	apply(w, &o);
	info_done(&facts);
}

static void refuse_redoubt(struct world *w)
{
	struct observation o = observe(w, ASK_CONFIG, id_at(w, MASTER));

	o.answer = ANSWER_REFUSED;
	o.error = ERROR_NOPERM;
	o.text = "NOPERM";
	apply(w, &o);
}

static void assert_rates(const struct world *w, int64_t cpu, int64_t errors, int64_t evictions)
{
	assert_int_equal(node_rate(node_at(w, MASTER), RATE_CPU), cpu);
	assert_int_equal(node_rate(node_at(w, MASTER), RATE_ERRORS), errors);
	assert_int_equal(node_rate(node_at(w, MASTER), RATE_EVICTIONS), evictions);
}

static void rates_leave_out_own_errors_and_survive_a_reset(void **state)
{
	struct world w = listed_world();

	(void)state;
	reply_counters(&w, 10, 1000, 500, 70);
	assert_rates(&w, FACT_UNKNOWN, FACT_UNKNOWN, FACT_UNKNOWN);
	tick(&w, 1000);
	for (int i = 0; i < 4; i++)
		refuse_redoubt(&w);
	reply_counters(&w, 20, 1250, 514, 100);
	assert_rates(&w, 25, 10, 30);
	tick(&w, 3000);
	reply_counters(&w, 20, 1250, 514, 100); /* as a brief INFO leaves them */
	assert_rates(&w, 25, 10, 30);
	tick(&w, 1000);
	reply_counters(&w, 30, 3250, 514, 140);
	assert_rates(&w, 50, 0, 10);
	tick(&w, 1000);
	reply_counters(&w, 1, 3300, 0, 0);
	assert_rates(&w, FACT_UNKNOWN, FACT_UNKNOWN, FACT_UNKNOWN);
	world_end(&w);
}

/* Each second, KEYS is costly, SET is refused, INCR fails, and CONFIG GET is refused. */
static void reply_commands(struct world *w, int seconds)
{
	struct observation o = observe(w, ASK_COMMANDS, id_at(w, MASTER));
	struct commands_facts facts;
	char text[600];

	snprintf(
	    text, sizeof(text),
	    "cmdstat_info:calls=%d,usec=%d00,usec_per_call=1,rejected_calls=0,failed_calls=0\r\n"
	    "cmdstat_get:calls=%d,usec=%d0,usec_per_call=1,rejected_calls=0,failed_calls=0\r\n"
	    "cmdstat_keys:calls=%d,usec=%d00000\r\n"
	    "cmdstat_set:calls=0,usec=0,usec_per_call=0,rejected_calls=%d00,failed_calls=0\r\n"
	    "cmdstat_incr:calls=%d0,usec=%d,usec_per_call=1,rejected_calls=0,failed_calls=%d0\r\n"
	    "cmdstat_config|get:calls=0,usec=0,usec_per_call=0,rejected_calls=%d,failed_calls="
	    "0\r\n",
	    seconds, seconds, seconds, seconds, seconds, seconds, seconds, seconds, seconds,
	    seconds, seconds);
	command_stats_parse(&facts, text, strlen(text));
	o.arg = COMMANDSTATS_KEEP_ALL;
	o.u.commands = &facts;
	apply(w, &o);
}

static void commands_with_errors_are_listed_without_redoubts_own(void **state)
{
	static const char *const names[] = {"KEYS", "SET", "INCR", "GET"};
	struct world w = listed_world();
	struct command_table t;

	(void)state;
	reply_counters(&w, 10, 1000, 0, 0);
	reply_commands(&w, 50);
	tick(&w, 1000);
	refuse_redoubt(&w);
	reply_commands(&w, 51);
	slow_client_commands_of(node_at(&w, MASTER), w.now, &t);
	assert_int_equal(t.count, 4);
	for (size_t i = 0; i < t.count; i++)
		assert_string_equal(t.rows[i].name, names[i]);
	assert_int_equal((int)(t.rows[1].refused_per_second + 0.5), 100);
	assert_int_equal((int)(t.rows[2].failed_per_second + 0.5), 10);

	tick(&w, 1000);
	reply_commands(&w, 52); /* this refusal is another client's */
	slow_client_commands_of(node_at(&w, MASTER), w.now, &t);
	assert_string_equal(t.rows[3].name, "CONFIG GET");
	world_end(&w);
}

static void reply_replicaof(struct world *w, int failed, uint16_t action_errors)
{
	struct observation o = observe(w, ASK_COMMANDS, id_at(w, MASTER));
	struct commands_facts facts;
	char text[200];

	snprintf(text, sizeof(text),
		 "cmdstat_replicaof:calls=%d,usec=%d,usec_per_call=1,rejected_calls=0,"
		 "failed_calls=%d\r\n",
		 failed, failed, failed);
	command_stats_parse(&facts, text, strlen(text));
	o.arg = COMMANDSTATS_KEEP_ALL;
	o.u.commands = &facts;
	o.action_errors = action_errors;
	apply(w, &o);
}

static void a_dialogs_permission_probes_are_no_errors_of_clients(void **state)
{
	struct world w = listed_world();
	struct command_table t;

	(void)state;
	reply_counters(&w, 10, 1000, 0, 0);
	reply_replicaof(&w, 1, 0);
	tick(&w, 1000);
	reply_replicaof(&w, 4, 3);
	reply_counters(&w, 20, 1000, 3, 0);
	assert_rates(&w, 0, 0, 0);
	slow_client_commands_of(node_at(&w, MASTER), w.now, &t);
	assert_int_equal(t.count, 0);

	tick(&w, 1000);
	reply_replicaof(&w, 5, 0); /* this one is another client's */
	slow_client_commands_of(node_at(&w, MASTER), w.now, &t);
	assert_int_equal(t.count, 1);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(periodic_save_stalls_are_detected),
	    cmocka_unit_test(periodic_command_bursts_are_detected),
	    cmocka_unit_test(longest_stall_is_kept_for_a_day),
	    cmocka_unit_test(late_reply_is_a_stall_only_if_another_node_responded),
	    cmocka_unit_test(long_fork_before_startup_is_reported),
	    cmocka_unit_test(doctor_reports_disabled_or_coarse_slow_log),
	    cmocka_unit_test(hot_shard_is_reported_with_busiest_slot),
	    cmocka_unit_test(hot_shard_advice_names_client),
	    cmocka_unit_test(many_small_replies_are_reported_as_hot_shard),
	    cmocka_unit_test(shard_stall_is_compared_with_node_timeout),
	    cmocka_unit_test(rates_leave_out_own_errors_and_survive_a_reset),
	    cmocka_unit_test(commands_with_errors_are_listed_without_redoubts_own),
	    cmocka_unit_test(a_dialogs_permission_probes_are_no_errors_of_clients),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
