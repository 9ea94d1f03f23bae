/* Tests that each wait of the plan says how long it lasts, and gives way to a step. */
#include <stdlib.h>

#include "actions/action/action.h"
#include "actions/consent/action_consent.h"
#include "analysis/health/liveness.h"
#include "analysis/plan/plan_private.h"
#include "analysis/sentinel/tilt.h"
#include "analysis/state/transition.h"
#include "base/text.h"
#include "model/store.h"
#include "tests/unit/helpers/outage.h"
#include "tests/unit/helpers/plan_steps.h"
#include "tests/unit/helpers/told.h"

#define UNLINKED "master_link_status:down\r\nmaster_link_down_since_seconds:1\r\n"

static enum plan_form first_form(const struct world *w)
{
	assert_true(plan_in(w)->step_count > 0);
	return plan_in(w)->steps[0].form;
}

/* Polls the replicas, which know their master by that host. */
static void poll_replicas(struct world *w, const char *host, const char *link)
{
	for (int port = 21002; port <= 21003; port++)
		info_replica_as(w, id_at(w, port), "standalone", port, host, 21001, 5000, link);
}

/* Polls the Sentinels, which last stalled that long ago; -1: they are not in TILT mode. */
static void poll_sentinels(struct world *w, int stalled_s)
{
	for (int port = 26001; port <= 26003; port++) {
		infof(w, id_at(w, port),
		      INFO_HEAD "sentinel_tilt:%d\r\nsentinel_tilt_since_seconds:%d\r\n",
		      "sentinel", port, stalled_s >= 0, stalled_s);
		masters(w, port, 21001, 0, SFLAG_DISCONNECTED);
		replicas(w, port, 21002, 0, 21003, 0);
	}
}

static struct world crashed_master(const char *host)
{
	struct world w = sentinel_world();

	for (int i = 0; i < 3; i++) {
		tick(&w, 1000);
		info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
		poll_replicas(&w, host, INFO_LINKED);
	}
	link_refused(&w, 21001);
	tick(&w, 2000);
	poll_replicas(&w, host, UNLINKED);
	return w;
}

static void a_failover_that_never_starts_becomes_a_check(void **state)
{
	struct world w = crashed_master(HOST);

	(void)state;
	poll_sentinels(&w, -1);
	assert_has(printed_plan(&w), "1. wait about ");
	int64_t until_ms = plan_in(&w)->steps[0].servers[0].expected.deadline_ms;

	while (w.now < until_ms) {
		assert_int_equal(first_form(&w), STEP_AWAIT_FAILOVER);
		tick(&w, 1000);
		poll_sentinels(&w, -1);
	}
	assert_int_equal(first_form(&w), STEP_CHECK_ELECTION);
	world_end(&w);
}

static void the_status_line_and_the_plan_state_the_same_time(void **state)
{
	struct world w = crashed_master(HOST);
	int seconds_at_one = 0;

	(void)state;
	for (poll_sentinels(&w, -1); first_form(&w) == STEP_AWAIT_FAILOVER;
	     poll_sentinels(&w, -1)) {
		const char *plan = printed_plan(&w);
		char expected[SENTENCE_BYTES];
		const char *time = strstr(plan, "1. wait ") + strlen("1. wait ");
		bool is_estimate = strncmp(time, "about", strlen("about")) == 0;
		long seconds = strtol(time + strlen("about "), NULL, 10);

		text_format(expected, sizeof(expected), "the Sentinels replace it %s %ld s",
			    is_estimate ? "in about" : "within", seconds);
		assert_string_equal(line_of(&w).note, expected);
		seconds_at_one += is_estimate && seconds == 1;
		tick(&w, 1000);
	}
	assert_in_range(seconds_at_one, 1, 4);
	assert_has(line_of(&w).text, "its automatic failover is overdue");
	assert_string_equal(line_of(&w).note, "");
	world_end(&w);
}

/* The first Sentinel leads a failover that is in that state. */
static void poll_leader(struct world *w, const char *failover_state)
{
	struct sentinel_instance master =
	    instance("mymaster", 21001,
		     SFLAG_MASTER | SFLAG_S_DOWN | SFLAG_O_DOWN | SFLAG_FAILOVER_IN_PROGRESS);

	tick(w, 1000);
	poll_replicas(w, HOST, UNLINKED);
	text_format(master.failover_state, sizeof(master.failover_state), "%s", failover_state);
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, 26001), NULL, &master, 1);
	for (int port = 26001; port <= 26003; port++) {
		if (port != 26001)
			masters(w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
		replicas(w, port, 21002, 0, 21003, 0);
	}
}

static void only_a_new_phase_extends_the_wait_for_a_running_failover(void **state)
{
	struct world w = crashed_master(HOST);

	(void)state;
	for (int second = 0; second < 15; second++)
		poll_leader(&w, "select_slave");
	for (int second = 0; second < 20; second++) {
		poll_leader(&w, "wait_promotion");
		assert_int_equal(first_form(&w), STEP_AWAIT_FAILOVER);
	}
	poll_leader(&w, "wait_promotion");
	assert_int_equal(first_form(&w), STEP_CHECK_ELECTION);
	assert_has(line_of(&w).text, "overdue");
	world_end(&w);
}

/* FAILOVER has made 21001 a replica of 21002, which it does not reach. */
static void poll_handover(struct world *w)
{
	tick(w, 1000);
	info_replica_as(w, id_at(w, 21001), "standalone", 21001, HOST, 21002, 5000,
			UNLINKED "master_failover_state:failover-in-progress\r\n");
}

static struct world standalone_pair(void)
{
	struct world w = world_new();

	for (int port = 21001; port <= 21002; port++) {
		target(&w, port);
		link_up(&w, port);
	}
	for (int second = 0; second < 10; second++) {
		tick(&w, 1000);
		info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
		info_replica(&w, 21002, 21001, 5000);
	}
	return w;
}

static void a_stuck_failover_command_is_aborted(void **state)
{
	struct world w = standalone_pair();

	(void)state;
	for (int second = 0; second < 5; second++) {
		poll_handover(&w);
		info_replica(&w, 21002, 21001, 5000);
		assert_lacks(printed_plan(&w), "ABORT");
	}
	assert_has(printed_plan(&w), "wait up to 1 s for the failover of 127.0.0.1:21001");
	poll_handover(&w);
	info_replica(&w, 21002, 21001, 5000);
	assert_has(printed_plan(&w), "if 127.0.0.1:21002 is still a replica, run FAILOVER ABORT");
	assert_lacks(printed_plan(&w), "wait");
	assert_int_equal(line_of(&w).health, HEALTH_CRITICAL);
	/* With a promoted target, an abort would create a second master. */
	poll_handover(&w);
	info_master(&w, 21002, 5000, "");
	assert_lacks(printed_plan(&w), "ABORT");
	world_end(&w);
}

static void an_aborted_failover_command_is_over_at_once(void **state)
{
	struct world w = standalone_pair();

	(void)state;
	poll_handover(&w);
	info_replica(&w, 21002, 21001, 5000);
	assert_has(line_of(&w).text, "is replacing");
	tick(&w, 1000);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
	info_replica(&w, 21002, 21001, 5000);
	assert_lacks(line_of(&w).text, "is replacing");
	assert_int_equal(line_of(&w).health, HEALTH_OK);
	assert_int_equal(model_failover_at(w.m, 0)->abort_cause, ABORT_CAME_BACK);
	world_end(&w);
}

static void a_fix_may_abort_a_failover_but_not_start_one(void **state)
{
	static const struct action fix = {.kind = &action_fix};
	struct world w = standalone_pair();
	struct action_command command;

	(void)state;
	ACTION_COMMAND(&command, id_at(&w, 21001), "FAILOVER", "ABORT");
	assert_int_equal(action_may_send(&fix, w.m, &command).verdict, CONSENT_GIVEN);
	ACTION_COMMAND(&command, id_at(&w, 21001), "FAILOVER", "TO", HOST, "21002");
	assert_int_not_equal(action_may_send(&fix, w.m, &command).verdict, CONSENT_GIVEN);
	world_end(&w);
}

static void recurring_tilt_becomes_a_check(void **state)
{
	struct world w = crashed_master(HOST);

	(void)state;
	poll_sentinels(&w, 12);
	assert_has(printed_plan(&w), "1. wait about 18 s for the Sentinels");
	for (int second = 0; second < 18; second++) {
		tick(&w, 1000);
		poll_sentinels(&w, 0);
	}
	assert_int_equal(first_form(&w), STEP_CHECK_TILT);
	world_end(&w);
}

static void silence_sentinels(struct world *w)
{
	tick(w, 3000);
	for (int port = 26001; port <= 26003; port++)
		link_state(w, id_at(w, port), LINK_SILENT, "no reply within 2 s");
}

static void blocked_lookups_are_named_until_the_stalls_end(void **state)
{
	struct world w = crashed_master("redis-master");

	(void)state;
	silence_sentinels(&w);
	assert_null(group_blocked_lookup(w.m, group_of(&w, 21002)));
	for (int round = 0; round < 3; round++) {
		for (int port = 26001; port <= 26003; port++)
			link_up(&w, port);
		poll_sentinels(&w, 0);
		assert_has(printed_plan(&w), "1. end the DNS stalls: add redis-master");
		silence_sentinels(&w);
		assert_int_equal(first_form(&w), STEP_RESTORE_NAME);
	}
	for (int port = 26001; port <= 26003; port++)
		link_up(&w, port);
	/* A Sentinel retries every 15 s, after lookups that take several seconds more. */
	for (int second = 0; second < 30; second++) {
		tick(&w, 1000);
		poll_sentinels(&w, second);
		assert_int_equal(first_form(&w), STEP_RESTORE_NAME);
	}
	tick(&w, 2000);
	poll_sentinels(&w, -1);
	assert_lacks(printed_plan(&w), "DNS");
	world_end(&w);
}

static void the_step_against_blocked_lookups_fits_with_a_long_name(void **state)
{
	struct world w = crashed_master("redis-0.redis-headless.payments.svc.cluster.local");

	(void)state;
	silence_sentinels(&w);
	for (int port = 26001; port <= 26003; port++)
		link_up(&w, port);
	poll_sentinels(&w, 0);
	assert_has(line_of(&w).todo_brief, "DNS stalls the Sentinels");
	assert_true(strlen(" to do: ") + strlen(line_of(&w).todo_brief) < 80);
	world_end(&w);
}

static void poll_loading_replica(struct world *w, int percent)
{
	char lines[256];

	tick(w, 1000);
	text_format(lines, sizeof(lines),
		    UNLINKED "loading:1\r\nloading_loaded_perc:%d\r\nloading_eta_seconds:40\r\n",
		    percent);
	info_master(w, 21001, 5000, LISTED(0, 21003, 5000));
	info_replica(w, 21003, 21001, 5000);
	info_replica_as(w, id_at(w, 21002), "standalone", 21002, HOST, 21001, 5000, lines);
}

static void a_load_is_awaited_only_while_it_advances(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	for (int percent = 1; percent <= 60; percent++)
		poll_loading_replica(&w, percent);
	assert_has(printed_plan(&w), "wait about 40 s for 127.0.0.1:21002 to load");
	for (int second = 0; second < 30; second++)
		poll_loading_replica(&w, 60);
	assert_int_equal(first_form(&w), STEP_CHECK_STALLED);
	assert_lacks(printed_plan(&w), "wait about");
	world_end(&w);
}

struct transfer_seen {
	int saved_keys, read_bytes, silent_s;
};

/* Polls once, as --once does. The master has been writing its snapshot for 90 s. */
static struct world first_sight_of(struct transfer_seen r)
{
	struct world w = world_new();
	char lines[512];

	for (int port = 21001; port <= 21002; port++) {
		target(&w, port);
		link_up(&w, port);
	}
	tick(&w, 100000);
	text_format(lines, sizeof(lines),
		    "slave0:ip=" HOST ",port=21002,state=wait_bgsave,offset=0,lag=0\r\n"
		    "rdb_bgsave_in_progress:1\r\nrdb_current_bgsave_time_sec:90\r\n"
		    "current_save_keys_processed:%d\r\ncurrent_save_keys_total:5000\r\n",
		    r.saved_keys);
	info_master(&w, 21001, 5000, lines);
	text_format(lines, sizeof(lines),
		    UNLINKED "master_sync_in_progress:1\r\nmaster_sync_read_bytes:%d\r\n"
			     "master_sync_last_io_seconds_ago:%d\r\n",
		    r.read_bytes, r.silent_s);
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000, lines);
	return w;
}

static void the_servers_date_a_stall_that_began_before_the_first_poll(void **state)
{
	static const struct {
		struct transfer_seen resync;
		bool is_stalled;
	} cases[] = {
	    {{1025, 9000, 0}, false}, /* it advances */
	    {{1025, 9000, 30}, true}, /* the transfer has stopped */
	    {{1025, 0, 0}, false},    /* the master saves to its disk */
	    {{0, 0, 0}, true},        /* that save is stuck at its first key */
	    {{0, 9000, 0}, false},    /* a large first key is on its way */
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = first_sight_of(cases[i].resync);

		if (cases[i].is_stalled)
			assert_lacks(printed_plan(&w), "wait ");
		else
			assert_has(printed_plan(&w), "wait ");
		assert_int_equal(first_form(&w) == STEP_CHECK_STALLED, cases[i].is_stalled);
		world_end(&w);
	}
}

static void a_stall_is_checked_before_a_promotion(void **state)
{
	struct outage o;

	(void)state;
	outage_init(&o, KIND_SENTINEL, 3, PERSISTS_SNAPSHOTS);
	o.down_after_ms = 30000;
	for (size_t i = 0; i < sizeof(o.servers) / sizeof(o.servers[0]); i++)
		o.servers[i].setup.down_after_ms = o.down_after_ms;
	o.servers[1].setup.priority = 10;
	outage_run(&o, 100);
	outage_watch(&o);
	outage_write(&o, 0, 1000);
	outage_run(&o, 3);
	/* The Sentinels would elect this outdated replica. */
	o.servers[1].is_blocked = true;
	outage_run(&o, 1);
	outage_write(&o, 0, 1000);
	outage_run(&o, 3);
	outage_fail(&o, 0, IS_HUNG);
	o.servers[2].has_dead_link = true;
	outage_run(&o, 4);
	assert_int_equal(first_form(&o.w), STEP_RESUME);
	outage_run(&o, 18);
	assert_int_equal(first_form(&o.w), STEP_PROMOTE_DIRECTLY);
	world_end(&o.w);
}

static void the_answer_off_outranks_a_replica_link(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21002);
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 5000);
	link_state(&w, id_at(&w, 21001), LINK_FAILED, "no connection within 2 s");
	tick(&w, 3000);
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_LINKED "master_last_io_seconds_ago:9\r\n");
	assert_true(node_is_running(w.m, node_at(&w, 21001)));
	apply_local_facts(&w, ASK_ANSWER, id_at(&w, 21001),
			  (union local_facts){.answer = {ANSWER_OFF, "operator"}});
	assert_true(node_is_down(w.m, node_at(&w, 21001)));
	world_end(&w);
}

static void every_form_names_its_subject_within_one_row(void **state)
{
	struct world w = crashed_master("redis-master");
	const struct short_names names = {w.m, only_deployment(&w)->id};
	const struct format_ctx format = {.m = w.m, .now_ms = w.now, .names = &names};
	const struct plan_server server = {.node_id = id_at(&w, 21001),
					   .target_id = id_at(&w, 21002),
					   .expected =
					       expectation_after(ACTOR_SERVER, w.now, 25000)};
	struct plan_step step = {
	    .about = {.node_id = server.node_id, .group_id = group_of(&w, 21001)->id},
	    .servers = &server,
	    .server_count = 1};
	struct plan_text text;
	char bad[4096] = "";

	(void)state;
	for (step.form = STEP_RESCUE; step.form <= HOLD_UNDO; step.form++) {
		if (!form_row(step.form)->text || step.form == STEP_ASK_PROVIDER)
			continue;
		/* The time of a wait needs the deployment. */
		step.about.deployment_id =
		    form_row(step.form)->kind == PLAN_WAIT ? names.deployment_id : 0;
		plan_outline(&format, &step, &text);
		bool has_subject = strstr(text.brief, "21001") || strstr(text.brief, "Sentinel") ||
				   strstr(text.brief, "redoubt's") || step.form == STEP_AWAIT_PEERS;

		if (!has_subject || text_width(text.brief) > 58)
			text_append(bad, sizeof(bad), "%s\n", text.brief);
		if (form_row(step.form)->kind == PLAN_WAIT)
			assert_has(text.brief, "25 s");
	}
	assert_string_equal(bad, "");
	world_end(&w);
}

/* The Sentinels have seen their master as a replica for that long. Their limit is 25 s. */
static void poll_loop(struct world *w, const int seconds[3])
{
	tick(w, 2000);
	info_replica(w, 21001, 21002, 5000);
	poll_replicas(w, HOST, UNLINKED);
	for (int i = 0; i < 3; i++) {
		struct sentinel_instance master = instance("mymaster", 21001, SFLAG_MASTER);

		master.role_reported = ROLE_REPLICA;
		master.role_reported_time_ms = (int64_t)seconds[i] * 1000;
		listed(w, ASK_SENTINEL_MASTERS, id_at(w, 26001 + i), NULL, &master, 1);
		replicas(w, 26001 + i, 21002, 0, 21003, 0);
	}
}

static void a_promotion_does_not_race_the_sentinels(void **state)
{
	static const struct {
		int seconds[3];
		enum plan_form form;
	} cases[] = {
	    {{5, 5, 5}, STEP_PROMOTE_DIRECTLY},
	    {{16, 7, 7}, STEP_PROMOTE_DIRECTLY}, /* one Sentinel is no quorum */
	    {{16, 16, 7}, STEP_AWAIT_FAILOVER},
	    {{35, 26, 26}, STEP_AWAIT_FAILOVER},
	    {{45, 45, 45}, STEP_PROMOTE_DIRECTLY}, /* their failover has not come */
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = sentinel_world();

		for (int poll = 0; poll < 5; poll++)
			poll_loop(&w, cases[i].seconds);
		assert_int_equal(first_form(&w), cases[i].form);
		world_end(&w);
	}
}

#define RESTARTED_RUN 31002

/* 21002 has restarted. The only Sentinel left has an INFO of that age, from the process `run`. */
static void poll_restarted_replica(struct world *w, int run, int age_s)
{
	struct sentinel_instance listing[] = {
	    instance("a", 21002, SFLAG_SLAVE),
	    instance("b", 21003, SFLAG_SLAVE | SFLAG_S_DOWN | SFLAG_DISCONNECTED)};

	tick(w, 1000);
	info_replica_as(w, id_at(w, 21002), "standalone", RESTARTED_RUN, HOST, 21001, 5000,
			UNLINKED);
	text_format(listing[0].run_id, ID_BYTES, "%040d", run);
	listing[0].info_refresh_ms = (int64_t)age_s * 1000;
	info_sentinel(w, id_at(w, 26001), 26001);
	masters(w, 26001, 21001, 0, SFLAG_S_DOWN | SFLAG_DISCONNECTED);
	listed(w, ASK_SENTINEL_REPLICAS, id_at(w, 26001), "mymaster", listing, 2);
}

/* Runs until the Sentinel's INFO of the former process has that age. */
static struct world awaited_replica(int age_s)
{
	struct world w = crashed_master(HOST);

	link_refused(&w, 21003);
	link_refused(&w, 26002);
	link_refused(&w, 26003);
	for (int age = 1; age <= age_s; age++) {
		poll_restarted_replica(&w, 21002, age);
		assert_int_equal(first_form(&w), STEP_AWAIT_PEERS);
		assert_true(plan_in(&w)->steps[0].servers[0].expected.deadline_ms > w.now);
	}
	return w;
}

/* The old INFO expires after 5 s, so a promotion that is offered before then is refused after it. */
static void a_restarted_replica_is_promoted_once_the_sentinel_has_polled_it(void **state)
{
	struct world w = awaited_replica(10);

	(void)state;
	poll_restarted_replica(&w, RESTARTED_RUN, 1);
	assert_int_equal(first_form(&w), STEP_PROMOTE);
	world_end(&w);
}

static void the_wait_for_the_sentinels_poll_ends(void **state)
{
	struct world w = awaited_replica(14);

	(void)state;
	poll_restarted_replica(&w, 21002, 15);
	assert_int_equal(first_form(&w), STEP_PROMOTE_DIRECTLY);
	world_end(&w);
}

static void nobody_repoints_an_old_master_that_is_stuck_in_failover(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	for (int second = 0; second < 8; second++) {
		tick(&w, 1000);
		info_replica_as(&w, id_at(&w, 21001), "standalone", 21001, HOST, 21009, 5000,
				UNLINKED "master_failover_state:failover-in-progress\r\n");
		link_refused(&w, 21009);
		if (second < 6)
			continue;
		info_master(&w, 21002, 5000, LISTED(0, 21003, 5000));
		info_replica(&w, 21003, 21002, 5000);
		for (int port = 26001; port <= 26003; port++) {
			masters(&w, port, 21002, 1, 0);
			replicas(&w, port, 21001, 0, 21003, 0);
		}
	}
	assert_ptr_equal(model_node(w.m, group_of(&w, 21001)->master_id), node_at(&w, 21002));
	assert_false(server_is_linking(w.m, node_at(&w, 21001), w.now));
	assert_has(printed_plan(&w), "run FAILOVER ABORT and REPLICAOF");
	assert_lacks(printed_plan(&w), "make 127.0.0.1:21001 a replica");
	assert_lacks(line_of(&w).text, "wait");
	world_end(&w);
}

/* 21001 has stepped down for 21002, which has never replied to redoubt. */
static struct world late_start_in_failover(int first_port)
{
	struct world w = world_new();

	target(&w, first_port);
	target(&w, 21001);
	link_up(&w, 21001);
	info_replica_as(&w, id_at(&w, 21001), "standalone", 21001, HOST, 21002, 5000,
			UNLINKED "master_failover_state:failover-in-progress\r\n");
	link_refused(&w, 21002);
	tick(&w, 1000);
	return w;
}

static void a_late_start_finds_a_stuck_failover(void **state)
{
	(void)state;
	for (int first_port = 21001; first_port <= 21002; first_port++) {
		struct world w = late_start_in_failover(first_port);

		assert_has(printed_plan(&w), "FAILOVER ABORT");
		assert_lacks(printed_plan(&w), "promote");
		assert_int_equal(group_of(&w, 21002)->master_id, id_at(&w, 21001));
		world_end(&w);
	}
}

static void a_failover_is_not_aborted_if_its_target_may_be_master(void **state)
{
	struct world w = late_start_in_failover(21001);

	(void)state;
	target(&w, 21003);
	link_up(&w, 21003);
	info_replica(&w, 21003, 21002, 5000);
	tick(&w, 1000);
	assert_int_equal(group_of(&w, 21001)->master_id, id_at(&w, 21002));
	assert_lacks(printed_plan(&w), "FAILOVER ABORT");
	world_end(&w);
}

/* 21002 has replaced 21001, which 21003 still names. */
static void poll_after_failover(struct world *w, bool is_quick, int seconds, bool has_returned)
{
	struct sentinel_instance master = instance("mymaster", 21002, SFLAG_MASTER);

	master.config_epoch = 1;
	master.failover_timeout_ms = is_quick ? 10000 : 180000;
	while (seconds-- > 0) {
		tick(w, 1000);
		info_master(w, 21002, 5000, "");
		if (has_returned)
			info_replica_as(w, id_at(w, 21003), "standalone", 21003, HOST, 21001, 5000,
					UNLINKED);
		for (int port = 26001; port <= 26003; port++) {
			listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, &master, 1);
			replicas(w, port, 21001, SFLAG_S_DOWN, 21003,
				 has_returned ? 0 : SFLAG_S_DOWN);
		}
	}
}

static void a_returned_replica_is_left_to_the_sentinels_only_if_they_are_quick(void **state)
{
	(void)state;
	for (int is_quick = 0; is_quick < 2; is_quick++) {
		struct world w = listed_world();

		link_refused(&w, 21003);
		link_refused(&w, 21001);
		poll_after_failover(&w, is_quick, 30, false);
		link_up(&w, 21003);
		poll_after_failover(&w, is_quick, 8, true);
		assert_int_equal(strstr(printed_plan(&w), "21003 a replica") != NULL, !is_quick);
		world_end(&w);
	}
}

static void a_load_that_has_failed_three_times_is_not_awaited(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	poll_loading_replica(&w, 1);
	for (int restarts = 1; restarts <= 3; restarts++) {
		assert_has(printed_plan(&w), "to load");
		repeats_note_restart(w.m, node_get(w.m, id_at(&w, 21002)));
		for (int percent = 1; percent <= 5; percent++)
			poll_loading_replica(&w, 10 * restarts + percent);
	}
	assert_lacks(printed_plan(&w), "wait");
	assert_has(printed_plan(&w), "read the log of 127.0.0.1:21002");
	world_end(&w);
}

static void a_failover_that_has_failed_three_times_is_not_awaited(void **state)
{
	struct world w = crashed_master(HOST);

	(void)state;
	for (int attempt = 1; attempt <= 4; attempt++) {
		message(&w, 26001, "+try-failover", ABOUT_MASTER);
		message(&w, 26001, "+elected-leader", ABOUT_MASTER);
		poll_leader(&w, "select_slave");
		assert_int_equal(first_form(&w) == STEP_AWAIT_FAILOVER, attempt <= 3);
		message(&w, 26001, "-failover-abort-slave-timeout", ABOUT_MASTER);
		tick(&w, 5000);
	}
	world_end(&w);
}

static void tilt_says_when_it_ends(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	infof(&w, id_at(&w, 26003),
	      INFO_HEAD "sentinel_tilt:1\r\nsentinel_tilt_since_seconds:12\r\n", "sentinel", 26003);
	assert_has(line_of(&w).text, "30 s after its last stall");
	assert_string_equal(line_of(&w).note, "TILT mode ends by itself in about 18 s");
	world_end(&w);
}

static void a_master_whose_load_keeps_failing_leads_to_its_log(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	for (int poll = 0; poll < 20; poll++) {
		if (poll > 0 && poll % 5 == 0)
			repeats_note_restart(w.m, node_get(w.m, id_at(&w, 21001)));
		tick(&w, 1000);
		infof(&w, id_at(&w, 21001),
		      INFO_HEAD "role:master\r\nloading:1\r\nloading_loaded_perc:%d\r\n",
		      "standalone", 21001, poll);
	}
	assert_has(line_of(&w).todo, "read the log of 21001");
	assert_int_equal(plan_in(&w)->step_count, 1);
	world_end(&w);
}

static void the_promotion_of_a_stale_replica_is_called_unsafe(void **state)
{
	struct world w = crashed_master(HOST);

	(void)state;
	poll_sentinels(&w, -1);
	assert_lacks(line_of(&w).note, "unsafe");
	poll_replicas(&w, HOST, "master_link_status:down\r\nmaster_link_down_since_seconds:-1\r\n");
	assert_has(line_of(&w).note, "unsafe failover");
	assert_has(line_of(&w).text, "be promoted, but has not synced");
	assert_lacks(line_of(&w).text, "may fail");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_failover_that_never_starts_becomes_a_check),
	    cmocka_unit_test(the_status_line_and_the_plan_state_the_same_time),
	    cmocka_unit_test(only_a_new_phase_extends_the_wait_for_a_running_failover),
	    cmocka_unit_test(a_stuck_failover_command_is_aborted),
	    cmocka_unit_test(an_aborted_failover_command_is_over_at_once),
	    cmocka_unit_test(a_fix_may_abort_a_failover_but_not_start_one),
	    cmocka_unit_test(recurring_tilt_becomes_a_check),
	    cmocka_unit_test(the_step_against_blocked_lookups_fits_with_a_long_name),
	    cmocka_unit_test(blocked_lookups_are_named_until_the_stalls_end),
	    cmocka_unit_test(a_load_is_awaited_only_while_it_advances),
	    cmocka_unit_test(the_servers_date_a_stall_that_began_before_the_first_poll),
	    cmocka_unit_test(a_stall_is_checked_before_a_promotion),
	    cmocka_unit_test(the_answer_off_outranks_a_replica_link),
	    cmocka_unit_test(every_form_names_its_subject_within_one_row),
	    cmocka_unit_test(a_promotion_does_not_race_the_sentinels),
	    cmocka_unit_test(a_restarted_replica_is_promoted_once_the_sentinel_has_polled_it),
	    cmocka_unit_test(the_wait_for_the_sentinels_poll_ends),
	    cmocka_unit_test(nobody_repoints_an_old_master_that_is_stuck_in_failover),
	    cmocka_unit_test(a_late_start_finds_a_stuck_failover),
	    cmocka_unit_test(a_failover_is_not_aborted_if_its_target_may_be_master),
	    cmocka_unit_test(a_returned_replica_is_left_to_the_sentinels_only_if_they_are_quick),
	    cmocka_unit_test(a_load_that_has_failed_three_times_is_not_awaited),
	    cmocka_unit_test(the_promotion_of_a_stale_replica_is_called_unsafe),
	    cmocka_unit_test(a_master_whose_load_keeps_failing_leads_to_its_log),
	    cmocka_unit_test(a_failover_that_has_failed_three_times_is_not_awaited),
	    cmocka_unit_test(tilt_says_when_it_ends),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
