/* What the first page of a report says about outages that redoubt saw only in part. */
#include "config.h"

#include "analysis/reach/cause_text.h"
#include "analysis/replication/loss_record.h"
#include "model/failover/failovers_store.h"
#include "model/store.h"
#include "features/reports/reports.h"
#include "tests/unit/helpers/takeovers.h"
#include "tests/unit/helpers/worlds.h"

static struct buf page;

static void write_page(struct world *w)
{
	const struct report_options o = {.deployment_id = only_deployment(w)->id,
					 .now_ms = w->now,
					 .wall_ms = WALL + w->now - T0,
					 .operator_name = "ann",
					 .version = "1"};

	buf_reset(&page);
	report_write(w->m, &o, &page);
	*strstr(page.data, "## Appendix") = '\0';
	world_end(w);
}

static void expect(const char *present, const char *absent)
{
	if (!strstr(page.data, present) || strstr(page.data, absent))
		fail_msg("expected \"%s\" without \"%s\":\n%s", present, absent, page.data);
}

static void return_as_replica_then_promote(struct world *w)
{
	tick(w, 8000);
	link_up(w, OLD);
	info_replica_as(w, id_at(w, OLD), "standalone", 77, HOST, NEW, 0,
			"master_link_status:down\r\nuptime_in_seconds:0\r\n");
	tick(w, 4000);
	info_orphan(w, NEW, 5100);
	tick(w, 1000);
	info_master(w, NEW, 5100, "");
	tick(w, 1000);
}

static void a_master_that_returns_as_a_replica_ends_no_outage(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	link_refused(&w, OLD);
	return_as_replica_then_promote(&w);
	write_page(&w);
	expect("**Outage:** no master for 13 s", "planned change");
}

static void an_outage_can_precede_the_first_poll(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, OLD);
	target(&w, NEW);
	target(&w, OTHER);
	link_refused(&w, OLD);
	link_up(&w, NEW);
	link_up(&w, OTHER);
	for (int i = 0; i < 13; i++) {
		info_orphan(&w, NEW, 5100);
		info_orphan(&w, OTHER, 4900);
		tick(&w, 1000);
	}
	write_page(&w);
	expect("**Outage:** no answer from the master for at least 13 s", "extent not known");
	expect(" or earlier)", "at most");
	expect(" or earlier | no answer from the master", "at most");
}

static void a_hang_begins_with_the_last_reply(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	info_master(&w, OLD, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 4000));
	w.now += 3000;
	info_replica(&w, NEW, OLD, 5000);
	info_replica(&w, OTHER, OLD, 5000);
	link_state(&w, id_at(&w, OLD), LINK_SILENT, "no reply");
	w.now += 6000;
	link_up(&w, OLD);
	info_master(&w, OLD, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 4000));
	write_page(&w);
	expect("no answer from the master for 9.0 s", "not known whether");
}

static void a_quick_restart_of_a_cluster_master_is_an_outage(void **state)
{
	struct world w = shown_cluster("master", " 5461-10922", true);

	(void)state;
	for (int run = 200; run < 203; run++) {
		tick(&w, 20000);
		shown_master(&w, id_at(&w, 7002), "cluster", run, 5000, "");
	}
	tick(&w, 5000);
	write_page(&w);
	expect("writes refused for at least 2.0 s", "**Outage:** none seen");
	expect("**Cause:** 7002 restarted", "**Cause:** not known");
}

static void a_cluster_is_down_by_its_majority(void **state)
{
	struct world w = shown_cluster("master", " 5461-10922", true);
	struct event_args e = {.kind = EVENT_CLUSTER_DOWN,
			       .deployment_id = only_deployment(&w)->id};

	(void)state;
	tick(&w, 20000);
	model_event(w.m, &e);
	tick(&w, 5000);
	e.kind = EVENT_CLUSTER_UP;
	model_event(w.m, &e);
	write_page(&w);
	expect("most reachable masters reported the cluster down for 5.0 s", ":** cluster down");
}

static void a_restart_of_the_master_is_a_cause(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	link_refused(&w, OLD);
	tick(&w, 5000);
	link_up(&w, OLD);
	info_master_as(&w, id_at(&w, OLD), "standalone", 77, 5000, "");
	write_page(&w);
	expect("**Cause:** 21001 (master): crashed or stopped, and later restarted",
	       "no loss seen");
}

static void a_fault_that_a_returning_master_shows_may_be_older(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	info_master(&w, OLD, 5000, "");
	link_state(&w, id_at(&w, OLD), LINK_SILENT, "no reply");
	for (int i = 0; i < 14; i++) {
		tick(&w, 1000);
		info_replica(&w, OTHER, OLD, 5000);
	}
	link_up(&w, OLD);
	for (int i = 0; i < 8; i++) {
		info_master(&w, OLD, 5000, "min_slaves_good_slaves:0\r\n");
		tick(&w, 1000);
	}
	write_page(&w);
	expect(" or earlier | 21001 refuses writes", "or later");
}

static void a_backup_is_not_said_to_help(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	link_refused(&w, OLD);
	tick(&w, 5000);
	link_up(&w, OLD);
	info_master_as(&w, id_at(&w, OLD), "standalone", 77, 5000, "");
	struct loss_record *r = &group_get(w.m, node_at(&w, OLD)->group_id)->loss.record;

	r->verdict = VERDICT_NOT_KNOWN;
	r->at_ms = w.now;
	text_format(r->backup, sizeof(r->backup), "%s:%d", HOST, OTHER);
	write_page(&w);
	expect("not known whether the master has all that 21003 had", "backup");
}

static void a_stall_of_the_master_makes_clients_wait(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	model_node_event(w.m, EVENT_STOOD_STILL, model_node(w.m, id_at(&w, OLD)), "busy for 4.0 s");
	write_page(&w);
	expect("**Outage:** clients of 21001 waited", "**Outage:** none seen");
}

static void a_silent_master_is_a_possible_outage(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	tick(&w, 20000);
	info_master(&w, OLD, 5000, "");
	w.now += 3000;
	info_replica(&w, NEW, OLD, 5000);
	link_state(&w, id_at(&w, OLD), LINK_SILENT, "no reply");
	w.now += 3000;
	link_up(&w, OLD);
	info_master(&w, OLD, 5000, "");
	write_page(&w);
	expect("**Outage:** possible: master 21001", "**Outage:** none seen");
}

static void close_master(bool is_replica_stuck)
{
	struct world w = sentinel_world();

	tick(&w, 20000);
	info_master(&w, OLD, 5000, "");
	link_state(&w, id_at(&w, OLD), LINK_FAILED, "connection closed by the server");
	w.now += 28000;
	info_replica(&w, NEW, OLD, 5000);
	link_up(&w, OLD);
	info_master(&w, OLD, 5000, "");
	if (is_replica_stuck)
		model_node_event(w.m, EVENT_REPLICA_STUCK, node_at(&w, NEW), "no link for 28 s");
	write_page(&w);
}

static void a_master_that_takes_no_new_connection_is_a_possible_outage(void **state)
{
	(void)state;
	close_master(true);
	expect("**Outage:** possible: master 21001 did not answer redoubt for 28 s",
	       "**Outage:** none");
	close_master(false);
	expect("## Summary", "possible:");
}

static void one_peers_timeout_does_not_prove_that_there_is_no_master(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	tick(&w, 20000);
	info_master(&w, OLD, 5000, "");
	w.now += 3000;
	info_replica(&w, NEW, OLD, 5000);
	link_state(&w, id_at(&w, OLD), LINK_SILENT, "no reply");
	model_node_event(w.m, EVENT_SDOWN, model_node(w.m, id_at(&w, OLD)), "");
	w.now += 3000;
	link_up(&w, OLD);
	info_master(&w, OLD, 5000, "");
	write_page(&w);
	expect("**Outage:** no answer from the master for 6.0 s", "no master");
}

static void a_later_outage_is_not_caused_by_a_finished_switchover(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	info_master(&w, OLD, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	info_replica(&w, OLD, NEW, 5000);
	info_master(&w, NEW, 5000, "");
	for (int i = 0; i < 10; i++) {
		tick(&w, 1000);
		info_master(&w, NEW, 5000, "");
		info_replica(&w, OLD, NEW, 5000);
		info_replica(&w, OTHER, NEW, 5000);
	}
	link_refused(&w, NEW);
	tick(&w, 5000);
	write_page(&w);
	expect("on request", "requested a failover (");
}

static void servers_that_are_down_are_named(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	tick(&w, 20000);
	link_refused(&w, 21002);
	link_refused(&w, 21003);
	link_refused(&w, 26002);
	link_refused(&w, 26003);
	tick(&w, 5000);
	write_page(&w);
	expect("26003: no answer", " more");
}

static void all_fall_silent(struct world *w)
{
	tick(w, 20000);
	model_set_interval(w->m, 1000);
	info_master(w, OLD, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	info_replica(w, NEW, OLD, 5000);
	info_replica(w, OTHER, OLD, 5000);
	for (int i = 0; i < 3; i++)
		tick(w, 1000);
	for (int port = OLD; port <= OTHER; port++)
		link_state(w, id_at(w, port), LINK_SILENT, "no reply");
	for (int i = 0; i < 17; i++)
		tick(w, 1000);
}

static void an_outage_that_begins_without_contact_has_two_limits(void **state)
{
	struct world w = standalone_world();

	(void)state;
	all_fall_silent(&w);
	link_up(&w, NEW);
	link_up(&w, OTHER);
	for (int i = 0; i < 20; i++) {
		info_orphan(&w, NEW, 5000);
		info_orphan(&w, OTHER, 5000);
		tick(&w, 1000);
	}
	info_master(&w, NEW, 5000, "");
	tick(&w, 1000);
	write_page(&w);
	expect("**Outage:** between 19 s and 40 s in all", "lost contact");
	expect("no host answered redoubt for 21 s", "**Cause:** not known");
}

static void a_master_that_was_only_silent_sets_no_lower_limit(void **state)
{
	struct world w = standalone_world();

	(void)state;
	for (int i = 0; i < 2; i++) {
		tick(&w, 10000);
		info_master(&w, OLD, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 4000));
		w.now += 3000;
		info_replica(&w, NEW, OLD, 5000);
		link_state(&w, id_at(&w, OLD), LINK_SILENT, "no reply");
		w.now += 3000;
		link_up(&w, OLD);
		info_master(&w, OLD, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 4000));
	}
	write_page(&w);
	expect("2 periods, possibly 12 s in all", "0.0 s");
}

static void hidden_peers_may_have_ended_an_outage_in_a_gap(void **state)
{
	struct world w = standalone_world();

	(void)state;
	model_set_interval(w.m, 1000);
	link_refused(&w, OLD);
	tick(&w, 1000);
	tick(&w, 60000);
	for (int i = 0; i < 5; i++)
		tick(&w, 1000);
	node_get(w.m, id_at(&w, NEW))->is_hidden = true;
	write_page(&w);
	expect("possible: no answer from the master, length not known", "for 1 m 6 s");
}

static void a_lost_replica_does_not_explain_a_failed_save(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	link_refused(&w, OTHER);
	tick(&w, 1000);
	const struct node *master = model_node(w.m, id_at(&w, OLD));

	model_node_event(w.m, EVENT_WRITES_REFUSED, master, "its last save to disk failed");
	w.now += 5000;
	info_master(&w, OLD, 5000, LISTED(0, 21002, 5000));
	model_node_event(w.m, EVENT_WRITES_REFUSED_OVER, master, "after 5 s");
	write_page(&w);
	expect("**Also:** 21003: crashed or stopped", "**Cause:** 21003");
}

static void switch_master(struct world *w)
{
	struct sentinel_message msg = {.channel = "+switch-master",
				       .master_name = "mymaster",
				       .addr = at_host("10.0.0.1", 6379),
				       .master = at_host("10.0.0.1", 6379),
				       .new_master = at_host("10.0.0.2", 6379),
				       .epoch = FACT_UNKNOWN};
	struct observation o = observe(w, ASK_MESSAGE, id_of(w, "10.0.0.9", 26379));

	o.u.message = &msg;
	model_apply(w->m, &o);
}

static void a_manual_promotion_precedes_the_sentinels_switch(void **state)
{
	struct world w = shown_set();

	(void)state;
	link_state(&w, id_of(&w, "10.0.0.1", 6379), LINK_SILENT, "no reply");
	tick(&w, 5000);
	shown_master(&w, id_of(&w, "10.0.0.2", 6379), "standalone", 2, 5000, "");
	tick(&w, 5000);
	switch_master(&w);
	shown_master(&w, id_of(&w, "10.0.0.2", 6379), "standalone", 2, 5000, "");
	write_page(&w);
	expect("10:31:23 | 10.0.0.2 was promoted", "2 times");
	expect("was promoted", "clients are sent");
}

static void a_problem_of_one_shard_names_it(void **state)
{
	struct world w = shown_cluster("master", " 5461-10922", true);

	(void)state;
	tick(&w, 20000);
	model_node_event(w.m, EVENT_PROBLEM, model_node(w.m, id_at(&w, 7002)),
			 "no automatic failover");
	write_page(&w);
	expect("| 7002: no automatic failover", "| no automatic");
}

static void a_switch_does_not_revive_an_aborted_attempt(void **state)
{
	struct world w = shown_set();
	const struct group *g = only_deployment(&w)->groups[0];

	(void)state;
	tick(&w, 1000);
	failover_finish(w.m, failover_open(w.m, g, g->master_id, CAUSE_CRASH), STEP_ABORTED,
			ABORT_NO_PROMOTION);
	tick(&w, 1000);
	switch_master(&w);
	write_page(&w);
	expect("a failover was aborted", "2 times");
	expect("10.0.0.2 was promoted", "2 times");
}

static void a_crash_limits_the_loss(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	info_master(&w, OLD, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	info_replica(&w, NEW, OLD, 5000);
	w.now += 500;
	info_master(&w, OLD, 5100, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	w.now += 300;
	link_refused(&w, OLD);
	tick(&w, 5000);
	infof(&w, id_at(&w, NEW),
	      INFO_HEAD "role:master\r\nmaster_replid:%040d\r\nmaster_replid2:%040d\r\n"
			"master_repl_offset:5000\r\nsecond_repl_offset:5001\r\n",
	      "standalone", NEW, 2, 1);
	tick(&w, 1000);
	write_page(&w);
	expect("failover to 21002, which can have lost only the last 0.8 s of writes to 21001",
	       "not known whether");
}

static void an_earlier_fault_is_named_but_is_no_cause(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	link_refused(&w, OTHER);
	tick(&w, 15000);
	link_refused(&w, OLD);
	tick(&w, 5000);
	write_page(&w);
	expect("**Cause:** 21001 (master): crashed or stopped (10:31:42)\n", "(master), 21003");
	expect("**Also:** 21003: crashed or stopped (10:31:27)\n", "**Outage:** none");
}

static void a_logged_cause_names_its_servers(void **state)
{
	struct world w = sentinel_world();
	struct root_cause cause = {.kind = ROOT_PROCESS_HUNG, .subject.is_servers = true};
	struct cause_text text;

	(void)state;
	FOR_EACH_MODEL_NODE(n, w.m)
		cause.subject.node_ids[cause.subject.count++] = n->id;
	cause_describe(&(struct format_ctx){.m = w.m, .names_all = true}, &cause, &text);
	assert_has(text.brief, ":21003");
	assert_has(text.brief, ":26003");
	assert_null(strstr(text.brief, " more"));
	world_end(&w);
}

/* Returns the record of a failover from OLD, which was lost before redoubt started. */
static struct failover_record *start_in_failover(struct world *w)
{
	target(w, OLD);
	target(w, NEW);
	target(w, OTHER);
	link_refused(w, OLD);
	link_up(w, NEW);
	link_up(w, OTHER);
	for (int i = 0; i < 10; i++) {
		info_orphan(w, NEW, 5100);
		info_orphan(w, OTHER, 4900);
		tick(w, 1000);
	}
	const struct node *old = model_node(w->m, id_at(w, OLD));
	struct failover_record *f =
	    failover_open(w->m, model_group(w->m, old->group_id), old->id, CAUSE_CRASH);

	failover_set_new_master(w->m, f, model_node(w->m, id_at(w, NEW)));
	failover_note(w->m, f, STEP_ROLE_MASTER, w->now);
	return f;
}

static void the_sentinels_date_an_outage_before_the_first_poll(void **state)
{
	struct world w = world_new();
	int64_t start_ms = w.now;

	(void)state;
	start_in_failover(&w)->old_silent_ms = start_ms - 30000;
	write_page(&w);
	expect("for at least 40 s", "at least 10 s");
}

static void an_inferred_promotion_has_no_exact_time(void **state)
{
	struct world w = world_new();

	(void)state;
	start_in_failover(&w)->origin = FAILOVER_INFERRED_BEFORE;
	write_page(&w);
	expect(", by this time", "or later");
}

static void the_pause_of_a_backup_blocks_a_second_master(void **state)
{
	struct world w = standalone_world();
	const union local_facts pause = {.is_paused = 1};
	struct observation o;

	(void)state;
	tick(&w, 20000);
	info_master(&w, OTHER, 4000, "");
	o = observe(&w, ASK_BACKUP_PAUSE, id_at(&w, OTHER));
	o.u.local = &pause;
	model_apply(w.m, &o);
	for (int i = 0; i < 17; i++) {
		tick(&w, 1000);
		info_master(&w, OLD, 5000, "");
		info_master(&w, OTHER, 4000, "");
	}
	tick(&w, 1000);
	info_replica(&w, OTHER, OLD, 5000);
	write_page(&w);
	expect("any clients of 21003 could not write for 17 s", "**Outage:** none seen");
}

static void a_returning_cluster_master_aborts_no_failover(void **state)
{
	struct world w = shown_cluster("master", " 5461-10922", true);
	const struct group *g = only_deployment(&w)->groups[0];

	(void)state;
	failover_finish(w.m, failover_open(w.m, g, g->master_id, CAUSE_CRASH), STEP_ABORTED,
			ABORT_CAME_BACK);
	write_page(&w);
	expect("## Summary", "aborted");
}

static void a_promotion_during_a_silence_has_no_exact_time(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	link_state(&w, id_at(&w, NEW), LINK_SILENT, "no reply");
	link_refused(&w, OLD);
	w.now += 12000;
	info_orphan(&w, OTHER, 4900);
	link_up(&w, NEW);
	info_master(&w, NEW, 5000, "");
	tick(&w, 1000);
	write_page(&w);
	expect(", by this time", "was promoted |");
}

static void kept_writes_are_not_also_lost(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	link_refused(&w, OTHER);
	model_node_event(w.m, EVENT_DATA_LOST, node_at(&w, OLD), "1 kB of writes lost");
	model_node_event(w.m, EVENT_DATA_BACK, node_at(&w, OLD), LOSS_END_WRITES_KEPT);
	write_page(&w);
	expect("21003: crashed or stopped", "1 kB");
}

static void a_removed_shard_can_lose_all_keys(void **state)
{
	struct world w = shown_cluster("master", " 5461-10922", true);
	const struct group *g = only_deployment(&w)->groups[0];
	struct failover_record *f = failover_open(w.m, g, g->master_id, CAUSE_CRASH);

	(void)state;
	failover_finish(w.m, f, STEP_ABORTED, ABORT_NO_PROMOTION);
	f->group_id = UINT32_MAX;
	write_page(&w);
	expect("**Action:** none seen", "no replica");
	expect("can be missing: its shard was removed", "no loss seen");
}

/* Logs a +cause of the network, as cause_log.c does. */
static void log_network_cause(struct world *w, const char *text)
{
	model_event(w->m, &(struct event_args){.kind = EVENT_CAUSE,
					       .deployment_id = only_deployment(w)->id,
					       .detail = text,
					       .n = {(int64_t)strlen(text), ROOT_LINK_BLOCKED, 0}});
}

static void lose_and_regain(struct world *w, enum link_state how, const char *reason, int run)
{
	tick(w, 20000);
	info_replica(w, OTHER, OLD, 5000);
	w->now += 3000;
	info_master(w, OLD, 5000, "");
	link_state(w, id_at(w, OTHER), how, reason);
	w->now += 6000;
	link_up(w, OTHER);
	info_replica_as(w, id_at(w, OTHER), "standalone", run, HOST, OLD, 5000,
			"master_link_status:up\r\n");
}

static void a_silence_before_a_restart_gets_no_guess(void **state)
{
	struct world w = standalone_world();

	(void)state;
	lose_and_regain(&w, LINK_SILENT, "no reply", 77);
	write_page(&w);
	expect("21003: out of contact with redoubt, and later restarted", "hung");
}

static void simultaneous_restarts_share_a_sentence(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	info_replica_as(&w, id_at(&w, NEW), "standalone", 77, HOST, OLD, 5000,
			"master_link_status:up\r\n");
	info_replica_as(&w, id_at(&w, OTHER), "standalone", 78, HOST, OLD, 5000,
			"master_link_status:up\r\n");
	write_page(&w);
	expect("21002, 21003 restarted", "; 21003 restarted");
}

static void the_end_of_a_hang_is_no_slowness(void **state)
{
	struct world w = standalone_world();

	(void)state;
	lose_and_regain(&w, LINK_SILENT, "no reply", OTHER);
	model_node_event(w.m, EVENT_SLOW, node_at(&w, OTHER), "it answers late again and again");
	write_page(&w);
	expect("21003: hung or unreachable", "is slow");
}

static void hang_and_stall(int64_t stall_ms)
{
	struct world w = standalone_world();

	tick(&w, 20000);
	info_master(&w, OLD, 5000, "");
	w.now += 3000;
	link_state(&w, id_at(&w, OLD), LINK_SILENT, "no reply");
	w.now += 9000;
	link_up(&w, OLD);
	info_master(&w, OLD, 5000, "");
	model_event_of(w.m, node_at(&w, OLD),
		       (struct event_args){
			   .kind = EVENT_STOOD_STILL, .detail = "busy with KEYS", .n = {stall_ms}});
	write_page(&w);
}

static void a_command_explains_only_a_silence_of_its_length(void **state)
{
	(void)state;
	hang_and_stall(11000);
	expect("**Cause:** 21001 (master): busy with KEYS", "hung");
	hang_and_stall(1000);
	expect("**Cause:** 21001 (master): hung or unreachable", "(master): busy");
}

static void a_script_explains_the_silence_before_its_busy_replies(void **state)
{
	struct world w = standalone_world();
	struct observation o;

	(void)state;
	tick(&w, 20000);
	info_master(&w, OLD, 5000, "");
	w.now += 3000;
	link_state(&w, id_at(&w, OLD), LINK_SILENT, "no reply");
	w.now += 2500;
	link_up(&w, OLD);
	o = observe(&w, ASK_INFO, id_at(&w, OLD));
	o.answer = ANSWER_REFUSED;
	o.error = ERROR_BUSY;
	o.text = "BUSY Redis is busy running a script. You can only call SCRIPT KILL";
	apply(&w, &o);
	tick(&w, 5000);
	write_page(&w);
	expect("**Cause:** 21001 (master): a script blocks it", "refuses writes");
}

static void a_replica_as_master_is_an_outage(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	for (int second = 0; second < 25; second++) {
		info_replica_as(&w, id_at(&w, OLD), "standalone", OLD, HOST, NEW, 5000,
				"master_link_status:down\r\n");
		for (int port = 26001; port <= 26003; port++)
			masters(&w, port, OLD, 0, 0);
		tick(&w, 1000);
	}
	message(&w, 26001, "+sdown", ABOUT_MASTER);
	message(&w, 26001, "+odown", ABOUT_MASTER " #quorum 2/2");
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+elected-leader", ABOUT_MASTER);
	message(&w, 26001, "+selected-slave", ABOUT_REPLICA);
	message(&w, 26001, "+promoted-slave", ABOUT_REPLICA);
	write_page(&w);
	expect("no master for at least 25 s", "on request");
	expect("was promoted by the Sentinels", "**Cause:** not known");
}

static void a_long_series_of_promotions_has_a_total(void **state)
{
	struct world w = standalone_world();

	(void)state;
	for (int i = 0; i < 100; i++) {
		int old = i % 2 ? NEW : OLD, next = i % 2 ? OLD : NEW;

		tick(&w, 5000);
		info_replica(&w, old, next, 5000);
		info_master(&w, next, 5000, "");
	}
	tick(&w, 5000);
	write_page(&w);
	expect("**Action:** 100 promotions in all, from ", "incidents");
}

static void nobody_is_blamed_for_a_closed_connection(void **state)
{
	struct world w = standalone_world();

	(void)state;
	lose_and_regain(&w, LINK_FAILED, "connection closed by the server", OTHER);
	write_page(&w);
	expect("21003: out of contact with redoubt, and returned", "by the server");
}

static void reconnections_are_no_blocked_link(void **state)
{
	struct world w = standalone_world();

	(void)state;
	lose_and_regain(&w, LINK_SILENT, "no reply", 77);
	log_network_cause(&w, "a cannot reach b");
	write_page(&w);
	expect("later restarted", "cannot reach");
}

static void a_diagnosis_has_no_count_and_no_exact_start(void **state)
{
	struct world w = standalone_world();

	(void)state;
	for (int i = 0; i < 2; i++) {
		tick(&w, 20000);
		log_network_cause(&w, "a cannot reach b");
	}
	write_page(&w);
	expect("**Cause:** a cannot reach b (10:31:27 or earlier)", "2 times");
}

static void a_cause_is_reported_without_its_guesses(void **state)
{
	struct world w = standalone_world();
	struct root_cause cause = {.kind = ROOT_LINK_BLOCKED,
				   .subject = {1, {id_at(&w, OLD)}, true},
				   .others = {1, {id_at(&w, NEW)}, true},
				   .is_only_replication = true,
				   .accepts_writes = true};
	struct cause_text text;

	(void)state;
	cause_describe(&(struct format_ctx){.m = w.m}, &cause, &text);
	assert_string_equal(text.full + text.proven_bytes,
			    ": network, port, TLS or address, and still accepts writes");
	world_end(&w);
}

static void log_cause(struct world *w, enum root_kind kind, const char *text)
{
	model_event(w->m, &(struct event_args){.kind = EVENT_CAUSE,
					       .deployment_id = only_deployment(w)->id,
					       .detail = text,
					       .n = {0, kind, 1}});
}

static void a_cause_at_a_new_address_is_the_same_fault(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	link_refused(&w, OTHER);
	node_get(w.m, id_at(&w, OTHER))->addr.port = 21009;
	log_cause(&w, ROOT_PROCESS_DOWN, HOST ":21009 is down, or a firewall");
	write_page(&w);
	expect("crashed or stopped", "firewall");
}

static void a_later_diagnosis_replaces_the_blame_on_redoubt(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	link_state(&w, id_at(&w, OTHER), LINK_FAILED, "connection closed by the server");
	log_cause(&w, ROOT_REDOUBT_CUT_OFF, "only redoubt cannot reach " HOST ":21003");
	w.now += 8000;
	log_cause(&w, ROOT_HOST_DOWN, HOST ":21003 is down or cut off");
	write_page(&w);
	expect("21003: disconnected, then host down or cut off", "only redoubt");
	expect("21003: disconnected", "crashed");
}

static void the_blame_on_redoubt_stays_if_nothing_refutes_it(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	link_state(&w, id_at(&w, OTHER), LINK_SILENT, "no reply");
	log_cause(&w, ROOT_REDOUBT_CUT_OFF, "only redoubt cannot reach " HOST ":21003");
	w.now += 8000;
	write_page(&w);
	expect("only redoubt cannot reach 21003", "host down");
}

static void a_guess_between_two_silences_is_left_out(void **state)
{
	struct world w = standalone_world();

	(void)state;
	lose_and_regain(&w, LINK_SILENT, "no reply", OTHER);
	tick(&w, 1000);
	log_cause(&w, ROOT_PROCESS_HUNG, HOST ":21003 hangs, or the port is blocked");
	write_page(&w);
	expect("21003: hung or unreachable", "port is blocked");
}

static void a_total_is_not_shorter_than_its_part(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	info_master(&w, OLD, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 4000));
	tick(&w, 1500);
	model_node_event(w.m, EVENT_WRITES_REFUSED, node_at(&w, OLD), "out of memory");
	w.now += 1500;
	info_replica(&w, NEW, OLD, 5000);
	link_state(&w, id_at(&w, OLD), LINK_SILENT, "no reply");
	w.now += 11000;
	link_up(&w, OLD);
	info_master(&w, OLD, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 4000));
	model_node_event(w.m, EVENT_WRITES_REFUSED_OVER, node_at(&w, OLD), "after 12 s");
	write_page(&w);
	expect("and 14 s in all", "**Outage:** 12 s");
}

static void a_broken_link_has_only_a_diagnosed_reason(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	model_node_event(w.m, EVENT_REPLICA_STUCK, model_node(w.m, id_at(&w, NEW)),
			 "can't reach its master for 18 s");
	model_event_of(w.m, model_node(w.m, id_at(&w, OTHER)),
		       (struct event_args){.kind = EVENT_REPLICA_STUCK,
					   .detail = "cannot log in: set masterauth",
					   .n = {strlen("cannot log in")}});
	write_page(&w);
	expect("21002: no data from its master (10:31", "reach");
	expect("21003: no data from its master (cannot log in)", "masterauth");
}

static void a_warning_of_seconds_is_left_out(void **state)
{
	struct world w = standalone_world();
	const struct node *n = model_node(w.m, id_at(&w, NEW));

	(void)state;
	tick(&w, 20000);
	model_node_event(w.m, EVENT_PROBLEM, n, "lags");
	tick(&w, 2000);
	model_node_event(w.m, EVENT_PROBLEM_OVER, n, "lags");
	write_page(&w);
	expect("No incident", "lags");
}

static void a_loss_is_not_dated_by_its_discovery(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 20000);
	for (int keys = 500; keys >= 0; keys -= 500) {
		infof(&w, id_at(&w, OLD),
		      INFO_HEAD "uptime_in_seconds:%d\r\nloading:0\r\nrole:master\r\n# Keyspace\r\n"
				"db0:keys=%d,expires=0,avg_ttl=0\r\n",
		      "standalone", keys ? OLD : 77, keys + 1, keys);
		tick(&w, 2000);
	}
	write_page(&w);
	expect("**Data:** 21001: at least 500 keys lost", "| 21001: at least 500 keys lost");
}

static void counted_stray_writes_are_stated_once(void **state)
{
	struct world w = world_new();
	struct failover_record *f = start_in_failover(&w);

	(void)state;
	f->old_wrote = true;
	f->stray_changes = 98;
	f->discarded_ms = w.now;
	tick(&w, 3000);
	failover_tell_loss(w.m, f);
	write_page(&w);
	expect("accepted at least 98 writes", "are lost");
}

static void a_fault_before_the_start_leaves_the_data_unknown(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, OLD);
	target(&w, NEW);
	link_up(&w, OLD);
	info_master(&w, OLD, 5000, "");
	link_refused(&w, NEW);
	tick(&w, 5000);
	link_up(&w, NEW);
	info_replica(&w, NEW, OLD, 5000);
	write_page(&w);
	expect("**Data:** not known", "no loss seen");
}

static void the_outage_of_a_removed_shard_is_not_the_clusters(void **state)
{
	struct world w = shown_cluster("master", " 5461-10922", true);
	struct event_args args = {.kind = EVENT_WRITES_REFUSED,
				  .deployment_id = only_deployment(&w)->id,
				  .group_id = UINT32_MAX,
				  .addr = HOST ":7009",
				  .detail = "out of memory"};

	(void)state;
	tick(&w, 20000);
	model_event(w.m, &args);
	tick(&w, 5000);
	args.kind = EVENT_WRITES_REFUSED_OVER;
	model_event(w.m, &args);
	write_page(&w);
	expect("**Outage:** one shard: writes refused", "**Outage:** writes");
}

static void sentinels_promote(struct world *w)
{
	message(w, 26001, "+sdown", ABOUT_MASTER);
	message(w, 26001, "+odown", ABOUT_MASTER " #quorum 2/2");
	message(w, 26001, "+try-failover", ABOUT_MASTER);
	message(w, 26001, "+elected-leader", ABOUT_MASTER);
	message(w, 26001, "+selected-slave", ABOUT_REPLICA);
	message(w, 26001, "+promoted-slave", ABOUT_REPLICA);
	info_master(w, NEW, 5000, "");
	for (int port = 26001; port <= 26003; port++)
		masters(w, port, NEW, 1, 0);
}

static void a_script_explains_a_failover_that_precedes_its_busy_replies(void **state)
{
	struct world w = sentinel_world();
	struct observation o;

	(void)state;
	tick(&w, 20000);
	info_master(&w, OLD, 5000, "");
	w.now += 3000;
	link_state(&w, id_at(&w, OLD), LINK_SILENT, "no reply");
	w.now += 1000;
	sentinels_promote(&w);
	w.now += 1500;
	link_up(&w, OLD);
	o = observe(&w, ASK_INFO, id_at(&w, OLD));
	o.answer = ANSWER_REFUSED;
	o.error = ERROR_BUSY;
	o.text = "BUSY Redis is busy running a script. You can only call SCRIPT KILL";
	apply(&w, &o);
	tick(&w, 5000);
	write_page(&w);
	expect("**Cause:** 21001 (master): busy with a script", "hung");
}

static void a_full_disk_leaves_no_guess_at_a_password(void **state)
{
	struct world w = sentinel_world();
	struct observation o;

	(void)state;
	for (int second = 0; second < 5; second++) {
		tick(&w, 1000);
		info_master(&w, OLD, 5000, "rdb_last_bgsave_status:err\r\n");
		o = observe(&w, ASK_PING, id_at(&w, OLD));
		o.answer = ANSWER_REFUSED;
		o.error = ERROR_MISCONF;
		o.text = "MISCONF Redis is configured to save RDB snapshots";
		apply(&w, &o);
	}
	sentinels_promote(&w);
	failover_recent(w.m, 0)->old_refused = true;
	write_page(&w);
	expect("its last save to disk failed", "password");
}

static int free_page(void **state)
{
	(void)state;
	buf_free(&page);
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_master_that_returns_as_a_replica_ends_no_outage),
	    cmocka_unit_test(an_outage_can_precede_the_first_poll),
	    cmocka_unit_test(a_hang_begins_with_the_last_reply),
	    cmocka_unit_test(a_quick_restart_of_a_cluster_master_is_an_outage),
	    cmocka_unit_test(a_cluster_is_down_by_its_majority),
	    cmocka_unit_test(a_restart_of_the_master_is_a_cause),
	    cmocka_unit_test(a_fault_that_a_returning_master_shows_may_be_older),
	    cmocka_unit_test(a_backup_is_not_said_to_help),
	    cmocka_unit_test(a_stall_of_the_master_makes_clients_wait),
	    cmocka_unit_test(a_silent_master_is_a_possible_outage),
	    cmocka_unit_test(a_master_that_takes_no_new_connection_is_a_possible_outage),
	    cmocka_unit_test(one_peers_timeout_does_not_prove_that_there_is_no_master),
	    cmocka_unit_test(a_later_outage_is_not_caused_by_a_finished_switchover),
	    cmocka_unit_test(servers_that_are_down_are_named),
	    cmocka_unit_test(an_outage_that_begins_without_contact_has_two_limits),
	    cmocka_unit_test(a_master_that_was_only_silent_sets_no_lower_limit),
	    cmocka_unit_test(hidden_peers_may_have_ended_an_outage_in_a_gap),
	    cmocka_unit_test(a_lost_replica_does_not_explain_a_failed_save),
	    cmocka_unit_test(a_manual_promotion_precedes_the_sentinels_switch),
	    cmocka_unit_test(a_problem_of_one_shard_names_it),
	    cmocka_unit_test(a_switch_does_not_revive_an_aborted_attempt),
	    cmocka_unit_test(a_crash_limits_the_loss),
	    cmocka_unit_test(an_earlier_fault_is_named_but_is_no_cause),
	    cmocka_unit_test(a_logged_cause_names_its_servers),
	    cmocka_unit_test(the_sentinels_date_an_outage_before_the_first_poll),
	    cmocka_unit_test(an_inferred_promotion_has_no_exact_time),
	    cmocka_unit_test(the_pause_of_a_backup_blocks_a_second_master),
	    cmocka_unit_test(a_returning_cluster_master_aborts_no_failover),
	    cmocka_unit_test(a_promotion_during_a_silence_has_no_exact_time),
	    cmocka_unit_test(simultaneous_restarts_share_a_sentence),
	    cmocka_unit_test(the_end_of_a_hang_is_no_slowness),
	    cmocka_unit_test(kept_writes_are_not_also_lost),
	    cmocka_unit_test(a_removed_shard_can_lose_all_keys),
	    cmocka_unit_test(a_silence_before_a_restart_gets_no_guess),
	    cmocka_unit_test(a_command_explains_only_a_silence_of_its_length),
	    cmocka_unit_test(a_script_explains_the_silence_before_its_busy_replies),
	    cmocka_unit_test(a_replica_as_master_is_an_outage),
	    cmocka_unit_test(a_full_disk_leaves_no_guess_at_a_password),
	    cmocka_unit_test(a_script_explains_a_failover_that_precedes_its_busy_replies),
	    cmocka_unit_test(a_long_series_of_promotions_has_a_total),
	    cmocka_unit_test(nobody_is_blamed_for_a_closed_connection),
	    cmocka_unit_test(reconnections_are_no_blocked_link),
	    cmocka_unit_test(a_diagnosis_has_no_count_and_no_exact_start),
	    cmocka_unit_test(a_cause_is_reported_without_its_guesses),
	    cmocka_unit_test(a_cause_at_a_new_address_is_the_same_fault),
	    cmocka_unit_test(a_later_diagnosis_replaces_the_blame_on_redoubt),
	    cmocka_unit_test(the_blame_on_redoubt_stays_if_nothing_refutes_it),
	    cmocka_unit_test(a_guess_between_two_silences_is_left_out),
	    cmocka_unit_test(a_total_is_not_shorter_than_its_part),
	    cmocka_unit_test(a_broken_link_has_only_a_diagnosed_reason),
	    cmocka_unit_test(a_warning_of_seconds_is_left_out),
	    cmocka_unit_test(a_loss_is_not_dated_by_its_discovery),
	    cmocka_unit_test(counted_stray_writes_are_stated_once),
	    cmocka_unit_test(a_fault_before_the_start_leaves_the_data_unknown),
	    cmocka_unit_test(the_outage_of_a_removed_shard_is_not_the_clusters),
	};
	return cmocka_run_group_tests(tests, NULL, free_page);
}
