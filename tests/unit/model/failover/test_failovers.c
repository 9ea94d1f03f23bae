/* Failover records: what was seen of each failover, whose word it was, when, and with what spread. */
#include "config.h"

#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/failover_records.h"
#include "model/failover/group_failover.h"

static void promoted(struct world *w, int good_replicas)
{
	infof(w, id_at(w, 21002),
	      INFO_HEAD "# Replication\r\nrole:master\r\nmin_slaves_good_slaves:%d\r\nmaster_replid:%040d\r\n",
	      "standalone", 21002, good_replicas, 2);
}

static void crash(void **state)
{
	struct play p = PLAY(kill9);
	(void)state;
	myid(&p.w, 26003, LEADER);
	p.w.now += 1500;
	link_lost(&p.w, 21001);
	play_to(&p, 26003, "+odown");
	assert_int_equal(records(&p.w), 0); /* no failover yet */
	play_to(&p, 26003, "+failover-state-wait-promotion");
	const struct failover_record *f = record(&p.w, 0);
	assert_false(f->over);
	assert_int_equal(f->cause, CAUSE_CRASH);
	assert_true(failover_unwritable_ms(f) == FACT_UNKNOWN);
	p.w.now = p.start_ms + 7200;
	role(&p.w, 21002, ROLE_MASTER);
	play_to(&p, 26003, "+failover-end");
	assert_true(record(&p.w, 0)->over);
	assert_int_equal(record(&p.w, 0)->step_ms[STEP_SWITCHED_ALL], 0);
	play_out(&p);
	assert_int_equal(records(&p.w), 1);
	f = record(&p.w, 0);
	assert_string_equal(f->name, "mymaster");
	assert_string_equal(f->old_master, HOST ":21001");
	assert_string_equal(f->new_master, HOST ":21002");
	assert_string_equal(f->leader, HOST ":26003");
	assert_int_equal(f->epoch, 1);
	step_is(f, p.start_ms, STEP_LAST_REPLY, 0, 0, 1);
	step_is(f, p.start_ms, STEP_LOST, 1500, 0, 1);
	step_is(f, p.start_ms, STEP_SDOWN, 6595, 37, 3);
	step_is(f, p.start_ms, STEP_ODOWN, 6687, 984, 3);
	step_is(f, p.start_ms, STEP_TRY, 6687, 0, 1);
	step_is(f, p.start_ms, STEP_ELECTED, 6740, 0, 1);
	step_is(f, p.start_ms, STEP_SELECTED, 6798, 0, 1);
	step_is(f, p.start_ms, STEP_PROMOTING, 6857, 0, 1);
	step_is(f, p.start_ms, STEP_ROLE_MASTER, 7200, 0, 1);
	step_is(f, p.start_ms, STEP_PROMOTED, 7749, 0, 1);
	step_is(f, p.start_ms, STEP_SWITCHED, 7827, 1006, 3);
	step_is(f, p.start_ms, STEP_SWITCHED_ALL, 8833, 0, 3);
	step_is(f, p.start_ms, STEP_RECONFIGURED, 8769, 0, 1);
	step_is(f, p.start_ms, STEP_ENDED, 8833, 0, 1);
	assert_int_equal(f->step_ms[STEP_ABORTED], 0);
	assert_int_equal(failover_unwritable_ms(f), 7200);
	assert_int_equal(failover_begin_ms(f), p.start_ms);
	assert_int_equal(failover_end_ms(f), p.start_ms + 8833);
	assert_int_equal(f->wall_ms, WALL + p.start_ms - T0);
	world_end(&p.w);
}

/* min-replicas-to-write: it is master, and has no replica yet. */
static void waits_for_replicas(void **state)
{
	struct play p = PLAY(kill9);
	(void)state;
	myid(&p.w, 26003, LEADER);
	p.w.now += 1500;
	link_lost(&p.w, 21001);
	play_to(&p, 26003, "+failover-state-wait-promotion");
	p.w.now = p.start_ms + 7200;
	promoted(&p.w, 0);
	play_out(&p);
	promoted(&p.w, 0);
	assert_int_equal(failover_unwritable_ms(record(&p.w, 0)), 7200);
	p.w.now = p.start_ms + 9200;
	apply_config_reply(&p.w, 21002, "min-replicas-to-write", "1");
	promoted(&p.w, 1);
	assert_int_equal(failover_unwritable_ms(record(&p.w, 0)), 9200);
	p.w.now += 60000;
	promoted(&p.w, 0);
	p.w.now += 1000;
	promoted(&p.w, 1);
	assert_int_equal(failover_unwritable_ms(record(&p.w, 0)), 9200);
	world_end(&p.w);
}

/* A hung master carried out a COORDINATED failover after the Sentinels had given it up: half a minute later they
 * hold it for down, since it says that it is a replica. */
static void a_replica_did_not_crash(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	w.now += 2000; /* a role from the first poll may be that of a restart */
	info_replica(&w, 21001, 21002, 5000);
	message(&w, 26001, "+sdown", ABOUT_MASTER);
	message(&w, 26001, "+odown", ABOUT_MASTER " #quorum 2/2");
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	assert_int_equal(record(&w, 0)->cause, CAUSE_MANUAL);
	world_end(&w);
}

/* What the replicas were before, who told whom when, and who voted. */
static void crash_members(void **state)
{
	struct play p = PLAY(kill9);
	(void)state;
	myid(&p.w, 26003, LEADER);
	link_lost(&p.w, 21001);
	play_out(&p);
	const struct failover_record *f = record(&p.w, 0);
	assert_int_equal(f->old_offset, 5000);
	assert_int_equal(f->replica_count, 2);
	assert_int_equal(f->replica_total, 2);
	for (size_t i = 0; i < 2; i++) {
		const struct failover_replica *r = &f->replicas[i];
		bool chosen = r->node_id == id_at(&p.w, 21002);
		assert_true(chosen || r->node_id == id_at(&p.w, 21003));
		assert_int_equal(r->offset, chosen ? 5000 : 4000);
		assert_int_equal(r->lag_bytes, chosen ? 0 : 1000);
		assert_int_equal(r->link_up, 1);
		assert_int_equal(r->sent_ms, chosen ? 0 : p.start_ms + 7825);
		assert_int_equal(r->done_ms, chosen ? 0 : p.start_ms + 8769);
	}
	assert_int_equal(f->observer_count, 3);
	for (size_t i = 0; i < 3; i++) {
		bool leads = f->observers[i].node_id == f->leader_id;
		assert_int_equal(f->observers[i].voted_ms, p.start_ms + (leads ? 6687 : 6690));
		assert_int_equal(f->observers[i].switched_ms, p.start_ms + (leads ? 8833 : 7827));
	}
	const struct event *first = event_log_from(model_events(p.w.m), f->first_seq);
	assert_int_equal(first->kind, EVENT_SDOWN);
	const struct event *last = event_log_from(model_events(p.w.m), f->last_seq);
	assert_true(last->mono_ms > p.start_ms + 8833);
	world_end(&p.w);
}

#define PING_BYTES 14 /* what a master sends although nobody writes */

static void by_hand(void **state)
{
	struct play p = PLAY(manual);
	(void)state;
	for (int port = 26001; port <= 26003; port++)
		masters(&p.w, port, 21002, 1, 0);
	replicas(&p.w, 26001, 21001, 0, 21003, 0);
	info_master(&p.w, 21002, 6000, "");
	info_replica(&p.w, 21001, 21002, 6000);
	info_replica(&p.w, 21003, 21002, 6000);
	size_t before = records(&p.w);
	play_to(&p, 26001, "+promoted-slave");
	info_master(&p.w, 21003, 6001, "");
	play_to(&p, 26001, "+switch-master");
	assert_int_equal(records(&p.w), before + 1);
	const struct failover_record *f = record(&p.w, before);
	assert_int_equal(f->cause, CAUSE_MANUAL);
	assert_int_equal(f->epoch, 2);
	none_but(f, S(STEP_TRY) | S(STEP_ELECTED) | S(STEP_SELECTED) | S(STEP_PROMOTING) |
			S(STEP_ROLE_MASTER) | S(STEP_PROMOTED) | S(STEP_SWITCHED) |
			S(STEP_SWITCHED_ALL) | S(STEP_RECONFIGURED) | S(STEP_ENDED));
	step_is(f, p.start_ms, STEP_TRY, 1504, 0, 1);
	step_is(f, p.start_ms, STEP_SWITCHED, 2628, 1064, 3);
	step_is(f, p.start_ms, STEP_SWITCHED_ALL, 3692, 0, 3);
	/* It answered all the time, but writes may have been held there, as in another redoubt's planned move. */
	assert_true(failover_old_answered(f));
	assert_int_equal(failover_unwritable_ms(f), FACT_UNKNOWN);
	infof(&p.w, id_at(&p.w, 21003),
	      INFO_HEAD "role:master\r\nmaster_replid:%040d\r\nmaster_replid2:%040d\r\n"
			"master_repl_offset:6001\r\nsecond_repl_offset:6001\r\n",
	      "standalone", 21003, 2, 1);
	info_master(&p.w, 21002, 6000 + PING_BYTES, "");
	assert_int_equal(failover_unwritable_ms(record(&p.w, before)), FACT_UNKNOWN);
	info_master(&p.w, 21002, 6100, "");
	assert_int_equal(failover_unwritable_ms(record(&p.w, before)), 0);
	assert_int_equal(f->demoted_ms, 0);
	play_to(&p, 26002, "+convert-to-slave");
	p.w.now += 100;
	info_replica(&p.w, 21002, 21003, 6002);
	assert_int_equal(record(&p.w, before)->demoted_ms, p.start_ms + 12743);
	world_end(&p.w);
}

/* Our own command and the Sentinel's word are one failover, told at the Sentinel's time. */
static void by_redoubt(void **state)
{
	struct play p = PLAY(manual);
	(void)state;
	p.w.now += 1500;
	act(&p.w, 26001, ACTION_SENT, "mymaster");
	assert_int_equal(records(&p.w), 1);
	assert_int_equal(group_now(&p)->failover.phase, PHASE_NONE);
	play_to(&p, 26001, "+try-failover");
	assert_int_equal(records(&p.w), 1);
	assert_int_equal(record(&p.w, 0)->cause, CAUSE_REDOUBT);
	step_is(record(&p.w, 0), p.start_ms, STEP_TRY, 1504, 0, 1);
	act(&p.w, 26001, ACTION_FAILED, "mymaster");
	assert_false(record(&p.w, 0)->over); /* its Sentinel goes on with it */
	world_end(&p.w);
}

/* Our own planned move: how long writes waited is what its closing line says, whatever the servers' messages look like. */
static void moved_by_redoubt(void **state)
{
	struct play p = PLAY(manual);
	size_t events;
	(void)state;
	p.w.now += 1500;
	act(&p.w, 26001, ACTION_SENT, "mymaster");
	play_to(&p, 26001, "+promoted-slave");
	info_master(&p.w, 21003, 6001, "");
	play_to(&p, 26001, "+switch-master");
	assert_int_equal(failover_unwritable_ms(record(&p.w, 0)), FACT_UNKNOWN);
	assert_true(failover_two_masters_ms(record(&p.w, 0), p.w.now) > 0);
	events = event_log_count(model_events(p.w.m));
	writes_waited(&p.w, 26001, 480);
	assert_int_equal(event_log_count(model_events(p.w.m)), events);
	assert_int_equal(records(&p.w), 1);
	assert_int_equal(failover_unwritable_ms(record(&p.w, 0)), 480);
	assert_int_equal(failover_two_masters_ms(record(&p.w, 0), p.w.now), 0); /* the old one held them back */
	world_end(&p.w);
}

static void refused(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	act(&w, 26001, ACTION_SENT, "mymaster");
	act(&w, 26001, ACTION_REFUSED, "mymaster");
	assert_int_equal(records(&w), 0);
	act(&w, 26001, ACTION_SENT, "mymaster");
	tick(&w, 12000);
	assert_true(record(&w, 0)->over);
	assert_string_equal(record(&w, 0)->abort_reason, "unknown");
	assert_int_equal(record(&w, 0)->id, 2); /* never used again */
	world_end(&w);
}

static void not_elected_record(void **state)
{
	struct play p = PLAY(not_elected);
	(void)state;
	play_out(&p);
	assert_int_equal(records(&p.w), 1);
	const struct failover_record *f = record(&p.w, 0);
	none_but(f, S(STEP_SDOWN) | S(STEP_ODOWN) | S(STEP_TRY) | S(STEP_ABORTED));
	step_is(f, p.start_ms, STEP_SDOWN, 16045, 0, 1);
	step_is(f, p.start_ms, STEP_ABORTED, 26167, 0, 1);
	assert_string_equal(f->abort_reason, "-failover-abort-not-elected");
	assert_string_equal(abort_cause_text(f->abort_cause),
			    "no majority of Sentinels elected this leader");
	assert_int_equal(f->cause, CAUSE_CRASH);
	assert_true(failover_unwritable_ms(f) == FACT_UNKNOWN);
	world_end(&p.w);
}

/* The second try belongs to the same outage: what led to it is told in both. */
static void tried_twice(void **state)
{
	struct play p = PLAY(no_good);
	(void)state;
	play_out(&p);
	assert_int_equal(records(&p.w), 2);
	const struct failover_record *a = record(&p.w, 0), *b = record(&p.w, 1);
	none_but(a, S(STEP_SDOWN) | S(STEP_ODOWN) | S(STEP_TRY) | S(STEP_ELECTED) | S(STEP_ABORTED));
	assert_string_equal(a->abort_reason, "-failover-abort-no-good-slave");
	step_is(a, p.start_ms, STEP_SDOWN, 15542, 84, 3);
	/* the others' odown came when this try was given up already */
	step_is(a, p.start_ms, STEP_ODOWN, 15686, 41, 2);
	step_is(b, p.start_ms, STEP_SDOWN, 15542, 84, 3);
	step_is(b, p.start_ms, STEP_ODOWN, 15686, 946, 3);
	step_is(b, p.start_ms, STEP_TRY, 35768, 0, 1);
	step_is(b, p.start_ms, STEP_ENDED, 37506, 0, 1);
	assert_string_equal(b->abort_reason, "");
	world_end(&p.w);
}

static void slave_timeout_record(void **state)
{
	struct play p = PLAY(slave_timeout);
	(void)state;
	play_out(&p);
	assert_int_equal(records(&p.w), 2);
	const struct failover_record *a = record(&p.w, 0), *b = record(&p.w, 1);
	assert_int_equal(a->cause, CAUSE_MANUAL);
	step_is(a, p.start_ms, STEP_ABORTED, 11218, 0, 1);
	assert_string_equal(a->abort_reason, "-failover-abort-slave-timeout");
	assert_int_equal(a->step_ms[STEP_PROMOTED], 0);
	/* one replica never followed: ended all the same, and says why */
	assert_int_equal(b->step_ms[STEP_RECONFIGURED], 0);
	step_is(b, p.start_ms, STEP_ENDED, 41192, 0, 1);
	assert_string_equal(b->abort_reason, "+failover-end-for-timeout");
	step_is(b, p.start_ms, STEP_SWITCHED, 27203, 13989, 3);
	world_end(&p.w);
}

/* Two operators at once: two leaders, one of which finds that the other was first. */
static void two_leaders(void **state)
{
	struct play p = PLAY(concurrent);
	(void)state;
	for (int port = 26001; port <= 26003; port++)
		masters(&p.w, port, 21003, 2, 0);
	replicas(&p.w, 26001, 21001, 0, 21002, 0);
	size_t before = records(&p.w);
	play_out(&p);
	assert_int_equal(records(&p.w), before + 2);
	const struct failover_record *lost = record(&p.w, before), *won = record(&p.w, before + 1);
	assert_string_equal(lost->leader, HOST ":26001");
	assert_string_equal(lost->abort_reason, "superseded");
	step_is(lost, p.start_ms, STEP_ABORTED, 2589, 0, 1);
	assert_string_equal(won->leader, HOST ":26002");
	assert_string_equal(won->abort_reason, "");
	step_is(won, p.start_ms, STEP_ENDED, 3712, 0, 1);
	step_is(won, p.start_ms, STEP_SWITCHED, 2589, 1123, 3);
	assert_int_equal(group_now(&p)->failover.phase, PHASE_ENDED);
	assert_int_equal(group_now(&p)->failover.leader_id, id_at(&p.w, 26002));
	world_end(&p.w);
}


/* A second election at a later epoch while the first leader hangs in the middle. */
static void overlapping(void **state)
{
	struct world w = sentinel_world();
	const struct group *g = only_deployment(&w)->groups[0];
	(void)state;
	message(&w, 26001, "+odown", ABOUT_MASTER " #quorum 2/2");
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	myid(&w, 26001, LEADER);
	message(&w, 26001, "+vote-for-leader", LEADER " 4");
	message(&w, 26001, "+elected-leader", ABOUT_MASTER);
	message(&w, 26001, "+selected-slave", ABOUT_REPLICA);
	w.now += 20000;
	message(&w, 26002, "+try-failover", ABOUT_MASTER);
	assert_int_equal(g->failover.leader_id, id_at(&w, 26001));
	myid(&w, 26002, "b5b8d6418d0992e88a460d59360264c3771afa85");
	message(&w, 26002, "+vote-for-leader", "b5b8d6418d0992e88a460d59360264c3771afa85 5");
	message(&w, 26002, "+elected-leader", ABOUT_MASTER);
	assert_int_equal(records(&w), 2);
	assert_false(record(&w, 0)->over);
	assert_false(record(&w, 1)->over);
	assert_int_equal(record(&w, 0)->epoch, 4);
	assert_int_equal(record(&w, 1)->epoch, 5);
	assert_int_equal(g->failover.leader_id, id_at(&w, 26002));
	/* each leader's words go to its own */
	message(&w, 26001, "-failover-abort-slave-timeout", ABOUT_MASTER);
	assert_true(record(&w, 0)->over);
	assert_false(record(&w, 1)->over);
	assert_int_equal(g->failover.phase, PHASE_ELECTED);
	message(&w, 26002, "+failover-end", ABOUT_MASTER);
	assert_int_equal(g->failover.phase, PHASE_ENDED);
	world_end(&w);
}

/* The leader dies in the middle: the record ends, and says that nobody saw how. */
static void leader_lost(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	link_lost(&w, 26001);
	tick(&w, 1000);
	assert_false(record(&w, 0)->over);
	tick(&w, 2000);
	assert_true(record(&w, 0)->over);
	assert_int_equal(record(&w, 0)->step_ms[STEP_ENDED], 0);
	assert_string_equal(record(&w, 0)->abort_reason, "out-of-sight");
	world_end(&w);
}

/* Nobody's messages came, only that a Sentinel names another master. */
static void switch_alone(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	message(&w, 26002, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21003");
	assert_int_equal(records(&w), 1);
	message(&w, 26003, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21003");
	assert_int_equal(records(&w), 1);
	const struct failover_record *f = record(&w, 0);
	assert_int_equal(f->cause, CAUSE_UNKNOWN);
	assert_string_equal(f->new_master, HOST ":21003");
	assert_int_equal(f->step_sources[STEP_SWITCHED], 2);
	assert_int_equal(f->step_ms[STEP_SWITCHED_ALL], 0);
	/* the third one cannot be asked any more */
	link_lost(&w, 26001);
	masters(&w, 26002, 21003, 1, 0);
	assert_int_equal(record(&w, 0)->step_sources[STEP_SWITCHED_ALL], 2);
	world_end(&w);
}

/* --- plain sets -------------------------------------------------------------------------------- */

static struct world plain_world(void)
{
	struct world w = world_new();
	target(&w, 21002); /* a replica: the set is found from below */
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 5000);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 4000));
	link_up(&w, 21003);
	info_replica(&w, 21003, 21001, 4000);
	assert_int_equal(records(&w), 0); /* finding out who leads is no failover */
	return w;
}

static void plain_by_hand(void **state)
{
	struct world w = plain_world();
	(void)state;
	w.now += 1000;
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 4000));
	w.now += 800;
	info_replica(&w, 21001, 21002, 5000);
	w.now += 200;
	info_master(&w, 21002, 5010, LISTED(0, 21001, 5000));
	assert_int_equal(records(&w), 1);
	assert_false(record(&w, 0)->over);
	w.now += 900;
	info_replica(&w, 21003, 21002, 5010);
	w.now += 100;
	info_replica(&w, 21001, 21002, 5010);
	const struct failover_record *f = record(&w, 0);
	assert_int_equal(records(&w), 1);
	assert_true(f->over);
	assert_int_equal(f->kind, KIND_REPLICATION);
	assert_int_equal(f->cause, CAUSE_MANUAL);
	assert_string_equal(f->old_master, HOST ":21001");
	assert_string_equal(f->new_master, HOST ":21002");
	step_is(f, T0, STEP_LAST_REPLY, 1000, 0, 1);
	step_is(f, T0, STEP_ROLE_MASTER, 2000, 0, 1);
	step_is(f, T0, STEP_RECONFIGURED, 2900, 0, 1);
	assert_int_equal(failover_unwritable_ms(f), 1000);
	world_end(&w);
}

/* The second operator takes it back before everybody was seen to follow. */
static void plain_forth_and_back(void **state)
{
	struct world w = plain_world();
	(void)state;
	w.now += 1000;
	info_replica(&w, 21001, 21002, 5000);
	info_master(&w, 21002, 5010, LISTED(0, 21001, 5000));
	assert_int_equal(records(&w), 1);
	assert_false(record(&w, 0)->over);
	w.now += 1000;
	info_master(&w, 21001, 5020, "");
	w.now += 1;
	info_replica(&w, 21002, 21001, 5010);
	w.now += 1000;
	info_master(&w, 21001, 5030, LISTED(0, 21002, 5030));
	assert_int_equal(records(&w), 2);
	assert_true(record(&w, 0)->over);
	assert_string_equal(record(&w, 0)->new_master, HOST ":21002");
	assert_string_equal(record(&w, 1)->old_master, HOST ":21002");
	assert_string_equal(record(&w, 1)->new_master, HOST ":21001");
	assert_int_equal(record(&w, 1)->cause, CAUSE_MANUAL);
	world_end(&w);
}

static void plain_by_redoubt(void **state)
{
	struct world w = plain_world();
	(void)state;
	act(&w, 21001, ACTION_SENT, HOST ":21001");
	w.now += 700;
	info_master(&w, 21002, 5010, LISTED(0, 21001, 5000));
	w.now += 300;
	info_replica(&w, 21001, 21002, 5000);
	info_replica(&w, 21003, 21002, 5000);
	info_replica(&w, 21001, 21002, 5000);
	assert_int_equal(records(&w), 1);
	const struct failover_record *f = record(&w, 0);
	assert_int_equal(f->cause, CAUSE_REDOUBT);
	assert_true(f->over);
	step_is(f, T0, STEP_TRY, 0, 0, 1);
	step_is(f, T0, STEP_ROLE_MASTER, 700, 0, 1);
	assert_int_equal(f->demoted_ms, T0 + 1000);
	world_end(&w);
}

/* Nobody promotes by itself here: an operator does, after the master died. */
static void plain_crash(void **state)
{
	struct world w = plain_world();
	(void)state;
	w.now += 1000;
	link_lost(&w, 21001);
	w.now += 30000;
	info_master(&w, 21002, 5000, "");
	w.now += 1000;
	info_replica(&w, 21003, 21002, 5000);
	assert_int_equal(records(&w), 1);
	const struct failover_record *f = record(&w, 0);
	assert_int_equal(f->cause, CAUSE_CRASH);
	step_is(f, T0, STEP_LOST, 1000, 0, 1);
	step_is(f, T0, STEP_ROLE_MASTER, 31000, 0, 1);
	assert_int_equal(failover_unwritable_ms(f), 31000);
	assert_true(f->over);
	world_end(&w);
}

/* A replica that is made a master beside a well one takes nothing over. */
static void plain_loner(void **state)
{
	struct world w = plain_world();
	(void)state;
	info_master(&w, 21003, 4000, "");
	for (int i = 0; i < 70; i++) {
		tick(&w, 1000);
		info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
		info_master(&w, 21003, 4000, "");
	}
	assert_int_equal(records(&w), 0);
	world_end(&w);
}

/* --- the store --------------------------------------------------------------------------------- */

/* A Sentinel that begins anew without end takes no memory without end. */
static void flood(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	for (int i = 0; i < 3 * FAILOVERS_MAX; i++) {
		w.now += 3000;
		message(&w, 26001, "+try-failover", ABOUT_MASTER);
	}
	assert_int_equal(records(&w), FAILOVERS_MAX);
	assert_int_equal(record(&w, FAILOVERS_MAX - 1)->id, 3 * FAILOVERS_MAX);
	assert_int_equal(record(&w, 0)->id, 2 * FAILOVERS_MAX + 1);
	assert_null(model_failover_at(w.m, FAILOVERS_MAX));
	world_end(&w);
}

static void words(void **state)
{
	(void)state;
	for (int i = 0; i < STEP_COUNT; i++)
		assert_true(failover_step_name((enum failover_step)i)[0] != '\0');
	assert_string_equal(abort_cause_text(abort_cause_find("")), "");
	assert_string_equal(abort_cause_text(abort_cause_find("-failover-abort-no-good-slave")),
			    "no replica can be promoted");
	assert_true(abort_cause_text(abort_cause_find("what?"))[0] != '\0');
}

/* redoubt's safe one: the old master takes no writes before there is another. */
static void demoted_before_the_promotion(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	w.now += 1000;
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+selected-slave", ABOUT_REPLICA);
	info_replica(&w, 21001, 21002, 5000);
	w.now += 100;
	info_master(&w, 21002, 5000, "");
	const struct failover_record *f = record(&w, 0);
	assert_int_equal(f->step_ms[STEP_ROLE_MASTER], w.now);
	assert_int_equal(f->demoted_ms, w.now);
	w.now += 900;
	info_replica(&w, 21001, 21002, 5000);
	assert_int_equal(record(&w, 0)->demoted_ms, w.now - 900);
	assert_int_equal(failover_two_masters_ms(record(&w, 0), w.now), 0);
	world_end(&w);
}

static struct world leader_stops_after_promotion(void)
{
	struct world w = sentinel_world();
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+selected-slave", ABOUT_REPLICA);
	info_master(&w, 21002, 5000, "");
	message(&w, 26001, "+promoted-slave", ABOUT_REPLICA);
	link_lost(&w, 26001);
	assert_true(group_failover_running(w.m, group_of(&w, 21002), w.now));
	tick(&w, 3000);
	assert_false(group_failover_running(w.m, group_of(&w, 21002), w.now));
	return w;
}

static void sentinels_outrank_the_record_of_a_stopped_leader(void **state)
{
	struct world w = leader_stops_after_promotion();
	(void)state;
	info_master(&w, 21003, 5000, "");
	masters(&w, 26002, 21003, 2, 0);
	masters(&w, 26003, 21003, 2, 0);
	tick(&w, 5000);
	assert_int_equal(master_port(&w, only_deployment(&w)->groups[0]), 21003);
	world_end(&w);
}

static void returning_leader_continues_its_record(void **state)
{
	struct world w = leader_stops_after_promotion();
	(void)state;
	tick(&w, 5000);
	link_up(&w, 26001);
	message(&w, 26001, "+failover-end", ABOUT_MASTER);
	assert_int_equal(records(&w), 1);
	assert_int_equal(record(&w, 0)->step_ms[STEP_ENDED], w.now);
	world_end(&w);
}

/* No Sentinel leads it, so only their +switch-master is heard. It may have waited for a slow server. */
static void direct_switchover_ends_when_the_sentinels_agree(void **state)
{
	(void)state;
	for (int wait_s = 0; wait_s <= 30; wait_s += 30) {
		struct world w = sentinel_world();
		char outcome[SENTENCE_BYTES];
		act(&w, 21002, ACTION_SENT, "mymaster");
		tick(&w, wait_s * 1000);
		act(&w, 21002, ACTION_ACCEPTED, "mymaster");
		for (int port = 26001; port <= 26003; port++)
			message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
		promoted(&w, 2);
		for (int second = 0; second < 20; second++)
			tick(&w, 1000);
		assert_int_equal(records(&w), 1);
		assert_int_equal(record(&w, 0)->cause, CAUSE_REDOUBT);
		failover_outcome_text(record(&w, 0), outcome, sizeof(outcome));
		assert_string_equal(outcome, "ended, 127.0.0.1:21002 is master");
		world_end(&w);
	}
}

static void direct_promotion_is_known_without_the_sentinels(void **state)
{
	struct world w = sentinel_world();
	char outcome[SENTENCE_BYTES];
	(void)state;
	act(&w, 21002, ACTION_SENT, "mymaster");
	act(&w, 21002, ACTION_ACCEPTED, "mymaster");
	promoted(&w, 2);
	for (int second = 0; second < 20; second++)
		tick(&w, 1000);
	failover_outcome_text(record(&w, 0), outcome, sizeof(outcome));
	assert_string_equal(outcome, "127.0.0.1:21002 is master, its end was not seen");
	world_end(&w);
}

static void master_stays_if_a_direct_promotion_is_rolled_back(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	act(&w, 21002, ACTION_SENT, "mymaster");
	act(&w, 21002, ACTION_ACCEPTED, "mymaster");
	promoted(&w, 2);
	for (int second = 0; second < 20; second++) {
		tick(&w, 1000);
		if (second < 8)
			info_replica(&w, 21001, 21001, 5000);
		else
			info_master(&w, 21001, 5000, "");
		masters(&w, 26001, 21001, 0, 0);
		info_replica(&w, 21003, second % 2 ? 21001 : 21002, 5000);
		assert_int_equal(only_deployment(&w)->groups[0]->master_id, id_at(&w, 21001));
	}
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(crash), cmocka_unit_test(waits_for_replicas),
		cmocka_unit_test(a_replica_did_not_crash),
		cmocka_unit_test(crash_members),
		cmocka_unit_test(by_hand),
		cmocka_unit_test(master_stays_if_a_direct_promotion_is_rolled_back),
		cmocka_unit_test(by_redoubt),
		cmocka_unit_test(moved_by_redoubt),
		cmocka_unit_test(refused),
		cmocka_unit_test(not_elected_record),
		cmocka_unit_test(tried_twice),
		cmocka_unit_test(slave_timeout_record),
		cmocka_unit_test(two_leaders),
		cmocka_unit_test(overlapping),
		cmocka_unit_test(leader_lost),
		cmocka_unit_test(switch_alone),
		cmocka_unit_test(plain_by_hand),
		cmocka_unit_test(plain_forth_and_back),
		cmocka_unit_test(plain_by_redoubt),
	    cmocka_unit_test(demoted_before_the_promotion),
		cmocka_unit_test(plain_crash),
		cmocka_unit_test(plain_loner),
		cmocka_unit_test(flood),
		cmocka_unit_test(words),
		cmocka_unit_test(sentinels_outrank_the_record_of_a_stopped_leader),
		cmocka_unit_test(returning_leader_continues_its_record),
		cmocka_unit_test(direct_switchover_ends_when_the_sentinels_agree),
		cmocka_unit_test(direct_promotion_is_known_without_the_sentinels),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
