/* Tests that the watch for failovers outlasts changes of the model. */
#include "config.h"

#include "app/app.h"
#include "features/lost_writes/keeper.h"
#include "features/lost_writes/prefetch.h"
#include "features/lost_writes/write_store.h"
#include "tests/unit/helpers/observe.h"

/* The periodic tick and the one after a change of the model can fall into the same millisecond. */
static void a_group_is_removed_between_two_ticks(void **state)
{
	struct world w = sentinel_world();
	struct options options = {0};
	struct keeper keeper = {0};
	struct app app = {.model = w.m, .options = &options, .loop = ev_loop_new(0)};
	uint32_t group_id = group_of(&w, 21001)->id;
	int64_t tick_ms = w.now;

	(void)state;
	app.keeper = &keeper;
	keeper.store = write_store_new(&app);
	struct prefetch *p = write_store_prefetch(keeper.store);

	info_master(&w, 21001, 5000, "repl_backlog_active:1\r\n" LISTED(0, 21002, 5000));
	prefetch_tick(p, tick_ms);
	for (int second = 0; second < 60; second++) {
		struct sentinel_instance master = instance("renamed", 21001, SFLAG_MASTER);

		for (int port = 26001; port <= 26003; port++)
			listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &master, 1);
		tick(&w, 1000);
	}
	assert_null(model_group(w.m, group_id));
	info_master(&w, 21001, 5000, "repl_backlog_active:0\r\n");
	prefetch_tick(p, tick_ms);
	assert_false(prefetch_is_reading(p));
	write_store_free(keeper.store);
	ev_loop_destroy(app.loop);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_group_is_removed_between_two_ticks),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
