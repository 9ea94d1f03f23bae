/* Tests polls that request only some INFO sections: the model stays complete, and shows faults. */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "io/poll/watch_private.h"
#include "tests/unit/helpers/live.h"
#include "tests/unit/helpers/run_until.h"

/* The test starts each round itself, and one round in 20 is full. */
#define INTERVAL_MS 1000

static struct {
	struct live_server master, replica;
	struct ev_loop *loop;
	struct model *model;
	struct credentials *credentials;
	struct net_profile profile;
	struct watch *watch;
	uint32_t polled_id;
	enum question applied;
} t;

static unsigned on_observation(const struct observation *obs, void *owner)
{
	(void)owner;
	if (obs->node_id == t.polled_id &&
	    (obs->question == ASK_INFO || obs->question == ASK_INFO_BRIEF))
		t.applied = obs->question;
	return model_apply(t.model, obs);
}

static struct endpoint address_of(const struct live_server *s)
{
	return (struct endpoint){.host = "127.0.0.1", .port = s->port};
}

static const struct node *node_of(const struct live_server *s)
{
	struct endpoint addr = address_of(s);

	return model_find_node(t.model, 0, &addr);
}

static void send_command(const struct live_server *s, const char *command, const char *expected)
{
	char reply[200];

	live_command(s->port, command, reply, sizeof(reply));
	assert_memory_equal(reply, expected, strlen(expected));
}

/* Polls a node as if its group were stable. Returns whether the model got a full or a brief
 * INFO. */
static enum question poll_in_round(const struct live_server *s, unsigned round)
{
	struct entry *e = watch_find_up(t.watch, node_of(s)->id);

	RUN_LOOP_UNTIL(t.loop, !link_has_pending(e->link, ASK_INFO), (void)0);
	watch_find_group(t.watch, node_of(s)->group_id)->trouble_ms = 0;
	t.watch->config.brief_from = 1;
	t.watch->round = 100 + round - e->id;
	t.polled_id = e->id;
	t.applied = ASK_NONE;
	watch_poll_entry(e, false);
	RUN_LOOP_UNTIL(t.loop, t.applied != ASK_NONE, (void)0);
	return t.applied;
}

static bool is_replicating(void)
{
	const struct node *replica = node_of(&t.replica);

	return replica && replica->info.master_link_up == 1 &&
	       watch_find_group(t.watch, replica->group_id);
}

static void start(void)
{
	struct watch_config config = {.interval_ms = 50,
				      .timeout_ms = 60000,
				      .subscribe = true,
				      .sink = on_observation,
				      .profiles = &t.profile,
				      .profile_count = 1};
	struct endpoint target;
	char port[8];

	memset(&t, 0, sizeof(t));
	if (!live_available())
		skip();
	live_start(&t.master, (const char *const[]){"--repl-diskless-sync-delay", "0", NULL});
	snprintf(port, sizeof(port), "%u", t.master.port);
	live_start(&t.replica, (const char *const[]){"--replicaof", "127.0.0.1", port, NULL});
	config.loop = t.loop = ev_loop_new(0);
	config.model = t.model = model_new(1000);
	t.profile.credentials = t.credentials = credentials_new();
	t.watch = watch_new(&config);
	target = address_of(&t.master);
	watch_add_target(t.watch, &target, 0, NULL);
	RUN_LOOP_UNTIL(t.loop, is_replicating(), (void)0);
	t.watch->config.interval_ms = INTERVAL_MS;
	ev_prepare_stop(t.loop, &t.watch->follow);
	ev_timer_stop(t.loop, &t.watch->hurry_timer);
	ev_timer_stop(t.loop, &t.watch->slice_timer);
	ev_timer_stop(t.loop, &t.watch->replica_timer);
	if (node_of(&t.master)->info.version[0] < '7')
		skip();
	assert_int_equal(poll_in_round(&t.master, 0), ASK_INFO);
	assert_int_equal(poll_in_round(&t.replica, 0), ASK_INFO);
	assert_int_equal(poll_in_round(&t.master, 1), ASK_INFO_BRIEF);
	assert_int_equal(poll_in_round(&t.replica, 1), ASK_INFO_BRIEF);
}

static int tear_down(void **state)
{
	(void)state;
	if (!t.watch)
		return 0;
	watch_free(t.watch);
	model_free(t.model);
	credentials_free(t.credentials);
	ev_loop_destroy(t.loop);
	live_stop(&t.replica);
	live_stop(&t.master);
	return 0;
}

static void missing_sections_keep_their_values(void **state)
{
	struct info_facts before;
	const struct node *n;
	int64_t before_ms;

	(void)state;
	start();
	n = node_of(&t.master);
	before = n->info;
	before_ms = n->info_at_ms;
	send_command(&t.master, "SET a b", "+OK");
	assert_int_equal(poll_in_round(&t.master, 2), ASK_INFO_BRIEF);
	assert_int_equal(n->info.keys, 1);
	assert_true(n->info.master_repl_offset > before.master_repl_offset);
	assert_true(n->info.used_memory_bytes > 0);
	assert_string_equal(n->info.run_id, before.run_id);
	assert_int_equal(n->info.server_time_us - before.server_time_us,
			 (n->info_at_ms - before_ms) * 1000);
	watch_want_full_info(t.watch, n->id);
	assert_int_equal(poll_in_round(&t.master, 3), ASK_INFO);
}

static void a_changed_role_shows_in_the_next_poll(void **state)
{
	(void)state;
	start();
	send_command(&t.replica, "REPLICAOF NO ONE", "+OK");
	assert_int_equal(poll_in_round(&t.replica, 2), ASK_INFO);
	assert_int_equal(node_of(&t.replica)->info.role, ROLE_MASTER);
}

static void assert_refusal_shows(const char *command, const char *error)
{
	start();
	send_command(&t.master, command, "+OK");
	send_command(&t.master, "SET a b", error);
	assert_int_equal(poll_in_round(&t.master, 2), ASK_INFO);
	assert_true(model_group(t.model, node_of(&t.master)->group_id)->writes.refused);
}

static void a_memory_limit_shows_in_the_next_poll(void **state)
{
	(void)state;
	assert_refusal_shows("CONFIG SET maxmemory 1", "-OOM");
}

static void missing_replicas_show_in_the_next_poll(void **state)
{
	(void)state;
	assert_refusal_shows("CONFIG SET min-replicas-to-write 2", "-NOREPLICAS");
}

/* --dump waits only for the replies that it is promised. */
static void a_request_counts_on_a_poll_that_is_under_way(void **state)
{
	(void)state;
	start();
	struct entry *e = watch_find_up(t.watch, node_of(&t.master)->id);

	watch_ask_once(e, ASK_INFO);
	assert_true(watch_request_reply(t.watch, e->id, ASK_INFO, ""));
	assert_int_equal(link_pending_count(e->link, ASK_INFO), 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(missing_sections_keep_their_values, tear_down),
	    cmocka_unit_test_teardown(a_changed_role_shows_in_the_next_poll, tear_down),
	    cmocka_unit_test_teardown(a_memory_limit_shows_in_the_next_poll, tear_down),
	    cmocka_unit_test_teardown(missing_replicas_show_in_the_next_poll, tear_down),
	    cmocka_unit_test_teardown(a_request_counts_on_a_poll_that_is_under_way, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
