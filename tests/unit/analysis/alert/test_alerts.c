/* Alerts: what fires when, what it says, and that a command is told each thing once. */
#include "config.h"

#include <stdio.h>

#include "analysis/alert/ack.h"
#include "analysis/alert/alert_state.h"
#include "tests/unit/helpers/worlds.h"

struct scene {
	struct world w;
	struct alerts rules;
	struct alert_state *book;
	struct alert_message last;
	size_t fired, over;
	/* as a pager has it: by deployment, subject and kind */
	char open[16][2 * NAME_BYTES + 44];
	size_t open_count;
};

static void scene_new(struct scene *s)
{
	*s = (struct scene){.w = sentinel_world(), .rules = ALERTS_DEFAULT};
	s->book = alert_state_new(&s->rules);
}

static void scene_end(struct scene *s)
{
	alert_state_free(s->book);
	world_end(&s->w);
}

/* The servers that are up say so. */
static void hear(struct scene *s)
{
	for (int port = 21001; port <= 21003; port++) {
		if (node_at(&s->w, port)->link.state != LINK_UP)
			continue;
		if (port == 21001)
			info_master(&s->w, port, 5000,
				    LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
		else
			info_replica(&s->w, port, 21001, 5000);
	}
	for (int port = 26001; port <= 26003; port++)
		if (node_at(&s->w, port)->link.state == LINK_UP) {
			info_sentinel(&s->w, id_at(&s->w, port), port);
			masters(&s->w, port, 21001, 0, 0);
			replicas(&s->w, port, 21002, 0, 21003, 0);
			peers(&s->w, port, port == 26001 ? 26002 : 26001,
			      port == 26003 ? 26002 : 26003);
		}
}

static void take(struct scene *s, const struct alert_message *message)
{
	char name[sizeof(s->open[0])];
	size_t i = 0;

	s->last = *message;
	s->fired += !message->resolved;
	s->over += message->resolved;
	snprintf(name, sizeof(name), "%s/%s/%s", message->deployment, message->subject,
		 alert_kind_name(message->kind));
	while (i < s->open_count && strcmp(s->open[i], name) != 0)
		i++;
	if (message->resolved) {
		assert_true(i < s->open_count);
		memmove(s->open[i], s->open[--s->open_count], sizeof(s->open[i]));
	} else if (i == s->open_count) {
		assert_true(s->open_count < 16);
		memcpy(s->open[s->open_count++], name, sizeof(name));
	}
}

/* So many seconds go by. How many messages came. */
static size_t after(struct scene *s, int seconds)
{
	struct alert_message message;
	size_t count = 0;

	for (; seconds > 0; seconds--) {
		hear(s);
		tick(&s->w, 1000);
		alert_state_update(s->book, s->w.m, s->w.now);
		for (; alert_state_next_message(s->book, s->w.m, s->w.now, &message); count++)
			take(s, &message);
	}
	return count;
}

static void ack_for(struct scene *s, const char *seconds)
{
	struct action_facts facts = {
	    .name = ACTION_ACK, .command = seconds, .operator_name = "ada", .outcome = ""};
	struct observation o = observe(&s->w, ASK_ACTION, id_at(&s->w, 26001));

	o.u.action = &facts;
	apply(&s->w, &o);
}

static void test_once_and_over(void **state)
{
	struct scene s;

	(void)state;
	scene_new(&s);
	assert_int_equal(after(&s, 30), 0);
	link_lost(&s.w, 21001);
	assert_int_equal(after(&s, 10), 0);
	assert_int_equal(after(&s, 1), 1);
	assert_false(s.last.resolved);
	assert_string_equal(alert_kind_name(s.last.kind), "no-master");
	assert_int_equal(s.last.health, HEALTH_CRITICAL);
	assert_string_equal(s.last.subject, "mymaster");
	assert_string_equal(s.last.addr, "127.0.0.1:21001");
	assert_int_equal(s.last.since_ms, s.w.now - 11000);
	assert_has(s.last.text, "NO ");
	assert_string_equal(s.last.held, "");
	assert_int_equal(after(&s, 600), 0);
	link_up(&s.w, 21001);
	assert_int_equal(after(&s, 10), 0);
	assert_int_equal(after(&s, 600), 1);
	assert_true(s.last.resolved);
	assert_string_equal(alert_kind_name(s.last.kind), "no-master");
	assert_string_equal(s.last.subject, "mymaster");
	assert_has(s.last.text, "RECOVERING  127.0.0.1:21001 accepts writes");
	scene_end(&s);
}

static void test_a_sentinel_beside_its_master(void **state)
{
	struct scene s;

	(void)state;
	scene_new(&s);
	after(&s, 30);
	link_lost(&s.w, 26003);
	assert_int_equal(after(&s, 600), 1);
	assert_string_equal(alert_kind_name(s.last.kind), "sentinel");
	assert_has(s.last.text, "WARNING  Sentinel 127.0.0.1:26003 lost");
	link_lost(&s.w, 21001);
	assert_int_equal(after(&s, 600), 1);
	assert_string_equal(alert_kind_name(s.last.kind), "no-master");
	assert_string_equal(s.last.subject, "mymaster");
	scene_end(&s);
}

/* redoubt is started while it is down. */
static void test_wrong_from_the_start(void **state)
{
	struct scene s;

	(void)state;
	scene_new(&s);
	s.rules.critical_for_s = 0;
	link_lost(&s.w, 21001);
	assert_int_equal(after(&s, 5), 0);
	assert_int_equal(after(&s, 60), 1);
	scene_end(&s);
}

static void test_a_blip(void **state)
{
	struct scene s;

	(void)state;
	scene_new(&s);
	for (int i = 0; i < 50; i++) {
		link_lost(&s.w, 21001);
		assert_int_equal(after(&s, 9), 0);
		link_up(&s.w, 21001);
		assert_int_equal(after(&s, 3), 0);
	}
	scene_end(&s);
}

/* Up and down for an hour, at any pace: few messages, and the last word is not that all is well. */
static void test_flapping(void **state)
{
	(void)state;
	for (int pace = 12; pace <= 300; pace += 72) {
		struct scene s;

		scene_new(&s);
		for (int second = 0; second < 3600; second += 2 * pace) {
			link_lost(&s.w, 21001);
			after(&s, pace);
			assert_false(s.last.resolved);
			link_up(&s.w, 21001);
			after(&s, pace);
		}
		assert_in_range(s.fired, 1, 9);
		assert_in_range(s.over, 0, s.fired);
		after(&s, 3700);
		assert_int_equal(s.over, s.fired);
		if (pace < 40)
			assert_has(s.last.held, "it was gone and came back ");
		scene_end(&s);
	}
}

/* A replica, then the master as well: what is behind it is not over, and not told either. */
static void test_behind_something_worse(void **state)
{
	struct scene s;

	(void)state;
	scene_new(&s);
	link_lost(&s.w, 21002);
	assert_int_equal(after(&s, 60), 0);
	assert_int_equal(after(&s, 1), 1);
	assert_string_equal(alert_kind_name(s.last.kind), "replica");
	assert_int_equal(s.last.health, HEALTH_WARNING);
	assert_string_equal(s.last.addr, "127.0.0.1:21002");
	link_lost(&s.w, 21001);
	assert_int_equal(after(&s, 300), 1);
	assert_string_equal(alert_kind_name(s.last.kind), "no-master");
	link_up(&s.w, 21001);
	assert_int_equal(after(&s, 300), 1);
	assert_true(s.last.resolved);
	assert_string_equal(alert_kind_name(s.last.kind), "no-master");
	link_up(&s.w, 21002);
	assert_int_equal(after(&s, 300), 1);
	assert_true(s.last.resolved);
	assert_string_equal(alert_kind_name(s.last.kind), "replica");
	scene_end(&s);
}

static void test_repeats_if_configured(void **state)
{
	struct scene s;

	(void)state;
	scene_new(&s);
	s.rules.repeat_s = 300;
	link_lost(&s.w, 21001);
	assert_int_equal(after(&s, 11 + 3 * 300), 4);
	ack_for(&s, "3600");
	assert_int_equal(after(&s, 3599), 0);
	assert_int_equal(after(&s, 2), 1);
	link_up(&s.w, 21001);
	assert_int_equal(after(&s, 3600), 1);
	scene_end(&s);
}

static void test_acknowledged(void **state)
{
	struct scene s;
	const struct ack *ack;
	char until[ACK_UNTIL_BYTES];
	size_t cursor = 0;

	(void)state;
	scene_new(&s);
	link_lost(&s.w, 21002);
	after(&s, 30);
	ack_for(&s, "3600");
	ack = ack_next(s.w.m, node_at(&s.w, 21002)->deployment_id, &cursor);
	assert_non_null(ack);
	assert_string_equal(ack->by, "ada");
	assert_string_equal(ack->kind, "replica");
	assert_int_equal(ack->until_ms, s.w.now + 3600000);
	assert_int_equal(strlen(ack_expiry_text(ack, s.w.now, until)), 5);
	assert_int_equal(after(&s, 600), 0);
	/* Something worse is news. */
	link_lost(&s.w, 21001);
	assert_int_equal(after(&s, 20), 1);
	link_up(&s.w, 21001);
	assert_int_equal(after(&s, 60), 1);
	/* Its time is over, and the replica is down still. */
	assert_int_equal(after(&s, 3600), 1);
	assert_string_equal(alert_kind_name(s.last.kind), "replica");
	cursor = 0;
	assert_null(ack_next(s.w.m, node_at(&s.w, 21002)->deployment_id, &cursor));
	scene_end(&s);
}

static void test_acknowledgement_ends_with_the_thing(void **state)
{
	struct scene s;
	size_t cursor = 0;

	(void)state;
	scene_new(&s);
	link_lost(&s.w, 21001);
	after(&s, 20);
	ack_for(&s, "36000");
	link_up(&s.w, 21001);
	assert_int_equal(after(&s, 90), 1);
	assert_true(s.last.resolved);
	assert_null(ack_next(s.w.m, node_at(&s.w, 21001)->deployment_id, &cursor));
	link_lost(&s.w, 21001);
	assert_int_equal(after(&s, 20), 1);
	scene_end(&s);
}

static void test_taken_back(void **state)
{
	struct scene s;

	(void)state;
	scene_new(&s);
	link_lost(&s.w, 21001);
	after(&s, 5);
	ack_for(&s, "3600");
	assert_int_equal(after(&s, 60), 0);
	ack_for(&s, "0");
	assert_int_equal(after(&s, 60), 1);
	scene_end(&s);
}

/* A message that did not arrive is told again, not for ever. */
static void test_not_arrived(void **state)
{
	struct scene s;

	(void)state;
	scene_new(&s);
	link_lost(&s.w, 21001);
	after(&s, 11);
	assert_int_equal(s.fired, 1);
	alert_state_message_done(s.book, s.last.number, false, s.w.now);
	assert_int_equal(after(&s, 59), 0);
	assert_int_equal(after(&s, 2), 1);
	alert_state_message_done(s.book, s.last.number, true, s.w.now);
	assert_int_equal(after(&s, 600), 0);
	for (int i = 0; i < 10; i++)
		alert_state_message_done(s.book, s.last.number, false, s.w.now);
	assert_int_equal(after(&s, 600), 1);
	scene_end(&s);
}

/* --- who knows of it ------------------------------------------------------------------------------ */

static void assert_drawn(const struct world *w, int width, const char *words)
{
	struct view_context c = context(w);
	char *text = draw_dashboard(&c, 30, width, false, "acknowledged");

	assert_has(text, words);
	free(text);
}

static void test_on_the_screen(void **state)
{
	struct scene s = {.w = shown_set()};
	struct action_facts facts = {.name = ACTION_ACK,
				     .command = "3600",
				     .operator_name = "ada from 10.0.0.7",
				     .outcome = ""};
	struct observation o;

	(void)state;
	kill_master(&s.w);
	o = observe(&s.w, ASK_ACTION, id_of(&s.w, "10.0.0.9", 26379));
	o.u.action = &facts;
	apply(&s.w, &o);
	assert_drawn(&s.w, 160, "  acknowledged by ada until ");
	assert_drawn(&s.w, 80, "  ack ada ");
	assert_drawn(&s.w, 80, " FAILOVER  10.0.0.1 is down, promoting 10.0.0.2");
	world_end(&s.w);
}

/* --- many at once -------------------------------------------------------------------------------- */

#define SETS 40

/* "firing: a no-master, firing: b no-master and 7 more" */
static size_t count_held(const char *held)
{
	const char *more = strstr(held, " and ");
	size_t count = more ? (size_t)atoi(more + 5) : 0;

	for (; (held = strstr(held, "firing: ")); held++)
		count++;
	return count;
}

static void test_a_storm(void **state)
{
	struct scene s = {.w = world_new(), .rules = ALERTS_DEFAULT};
	struct alert_message message;
	size_t told = 0, held = 0;

	(void)state;
	s.book = alert_state_new(&s.rules);
	for (int i = 0; i < SETS; i++) {
		target(&s.w, 22000 + i);
		link_up(&s.w, 22000 + i);
		info_master(&s.w, 22000 + i, 10, "");
	}
	for (int i = 0; i < SETS; i++)
		link_lost(&s.w, 22000 + i);
	for (int second = 0; second < 180; second++) {
		tick(&s.w, 1000);
		alert_state_update(s.book, s.w.m, s.w.now);
		for (; alert_state_next_message(s.book, s.w.m, s.w.now, &message); told++)
			held += count_held(message.held);
	}
	assert_int_equal(told, s.rules.per_minute + 1);
	assert_int_equal(told + held, SETS);
	scene_end(&s);
}

/* --- whatever happens ---------------------------------------------------------------------------- */

static uint32_t next_random(uint32_t *seed)
{
	*seed = *seed * 1664525u + 1013904223u;
	return *seed >> 16;
}

static void turn_one(struct scene *s, uint32_t *seed)
{
	static const int ports[] = {21001, 21002, 21003, 26001, 26002, 26003};
	int port = ports[next_random(seed) % 6];

	if (next_random(seed) % 20 == 0)
		ack_for(s, next_random(seed) % 4 ? "300" : "0");
	else if (node_at(&s->w, port)->link.state == LINK_UP)
		link_lost(&s->w, port);
	else
		link_up(&s->w, port);
}

/* Each alert that fired is over once all has been well for long; take sees to it that no other is. */
static void test_any_course(void **state)
{
	(void)state;
	for (uint32_t run = 1; run <= 4; run++) {
		uint32_t seed = run;
		struct scene s;

		scene_new(&s);
		for (int step = 0; step < 60; step++) {
			turn_one(&s, &seed);
			after(&s, (int)(next_random(&seed) % 90));
		}
		for (int port = 21001; port <= 21003; port++)
			link_up(&s.w, port);
		for (int port = 26001; port <= 26003; port++)
			link_up(&s.w, port);
		after(&s, 3700);
		if (s.open_count > 0)
			fail_msg("seed %u: %s is not over", run, s.open[0]);
		assert_true(s.fired > 0);
		assert_int_equal(after(&s, 600), 0);
		scene_end(&s);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_once_and_over),
	    cmocka_unit_test(test_a_sentinel_beside_its_master),
	    cmocka_unit_test(test_wrong_from_the_start),
	    cmocka_unit_test(test_a_blip),
	    cmocka_unit_test(test_flapping),
	    cmocka_unit_test(test_behind_something_worse),
	    cmocka_unit_test(test_repeats_if_configured),
	    cmocka_unit_test(test_acknowledged),
	    cmocka_unit_test(test_acknowledgement_ends_with_the_thing),
	    cmocka_unit_test(test_taken_back),
	    cmocka_unit_test(test_not_arrived),
	    cmocka_unit_test(test_on_the_screen),
	    cmocka_unit_test(test_a_storm),
	    cmocka_unit_test(test_any_course),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
