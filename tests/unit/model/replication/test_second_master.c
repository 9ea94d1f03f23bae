/* A plain set's old master that comes back as a second one: whom it has to follow, and how a redoubt that was started later
 * knows it. */
#include "config.h"

#include "model/replication/second_master.h"
#include "tests/unit/helpers/takeovers.h"

#define HISTORY                                                                                    \
	"master_replid:%040d\r\nmaster_replid2:%040d\r\nmaster_repl_offset:%d\r\n"                 \
	"second_repl_offset:%d\r\n"

/* Its own history, the one that it went on with, and from where. */
static void leads(struct world *w, int port, const char *replicas, int own, int before, int from)
{
	infof(w, id_at(w, port), INFO_HEAD "role:master\r\n%s" HISTORY, "standalone", port,
	      replicas, own, before, 5400, from);
}

static void to_follow(const struct world *w, int port, const char *command)
{
	struct action *a = open_on(w, &action_demote, port);

	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_string_equal(a->sheet.command, command);
	action_free(a);
}

/* --- seen ------------------------------------------------------------------------------------- */

static void dies(struct world *w, int port)
{
	w->now += 1000;
	link_lost(w, port);
	w->now += 1000;
}

static void follows_the_last_of_two(void **state)
{
	struct world w = dead_world();
	struct stray_master stray;

	(void)state;
	info_master(&w, NEW, 5100, LISTED(0, 21003, 5100));
	info_replica(&w, OTHER, NEW, 5100);
	dies(&w, NEW);
	info_master(&w, OTHER, 5200, "");
	assert_int_equal(group_of(&w, OTHER)->master_id, id_at(&w, OTHER));
	w.now += 5000;
	link_up(&w, OLD);
	info_master(&w, OLD, 5200, "");
	tick(&w, 1000);
	info_master(&w, OTHER, 5200, "");
	info_master(&w, OLD, 5200, "");
	assert_true(stray_master_of(w.m, group_of(&w, OTHER), &stray));
	assert_int_equal(stray.node_id, id_at(&w, OLD));
	to_follow(&w, OLD, "REPLICAOF 127.0.0.1 21003");
	world_end(&w);
}

/* --- by their histories ----------------------------------------------------------------------- */

/* Both are targets, and neither lists the other. */
static struct world two_masters(void)
{
	struct world w = world_new();

	for (int port = OLD; port <= NEW; port++) {
		target(&w, port);
		link_up(&w, port);
	}
	return w;
}

static void is_second(struct world *w, int64_t bytes)
{
	struct stray_master stray;

	assert_int_equal(model_deployment_count(w->m), 1);
	assert_int_equal(only_deployment(w)->group_count, 1);
	assert_int_equal(group_of(w, OLD)->master_id, id_at(w, NEW));
	assert_true(stray_master_of(w->m, group_of(w, NEW), &stray));
	assert_int_equal(stray.node_id, id_at(w, OLD));
	assert_int_equal(stray.since_ms, 0);
	assert_true(stray.bytes == bytes);
	to_follow(w, OLD, "REPLICAOF 127.0.0.1 21002");
}

/* NEW went on with its history at 5100, and has the replica. In either order. */
static void known_by_its_history(void **state)
{
	(void)state;
	for (int first = 0; first < 2; first++) {
		struct world w = two_masters();

		if (first == 0)
			leads(&w, OLD, "", 1, 0, -1);
		leads(&w, NEW, LISTED(0, 21003, 5400), 2, 1, 5101);
		if (first == 1)
			leads(&w, OLD, "", 1, 0, -1);
		is_second(&w, 300);
		world_end(&w);
	}
}

/* A restart gives it another id, and its file the one of before. */
static void known_after_its_restart(void **state)
{
	struct world w = two_masters();

	(void)state;
	leads(&w, NEW, LISTED(0, 21003, 5400), 2, 1, 5101);
	leads(&w, OLD, "", 7, 1, 5001);
	is_second(&w, FACT_UNKNOWN);
	link_up(&w, 21003);
	info_replica(&w, 21003, NEW, 5400);
	info_replica(&w, OLD, NEW, 5400);
	assert_false(stray_master_of(w.m, group_of(&w, NEW), &(struct stray_master){0}));
	blocked(&w, &action_demote, OLD, "it is not a second master");
	world_end(&w);
}

/* A replica that was made a master of its own, and servers that never had another master. */
static void others_are_sets_of_their_own(void **state)
{
	struct world w = two_masters();

	(void)state;
	leads(&w, OLD, LISTED(0, 21003, 5400), 1, 0, -1);
	leads(&w, NEW, "", 2, 1, 5101);
	assert_int_equal(model_deployment_count(w.m), 2);
	world_end(&w);
	w = two_masters();
	leads(&w, OLD, "", 1, 0, -1);
	leads(&w, NEW, LISTED(0, 21003, 5400), 2, 0, -1);
	assert_int_equal(model_deployment_count(w.m), 2);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(follows_the_last_of_two),
	    cmocka_unit_test(known_by_its_history),
	    cmocka_unit_test(known_after_its_restart),
	    cmocka_unit_test(others_are_sets_of_their_own),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
