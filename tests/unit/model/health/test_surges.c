/* Tests that surges of evictions, refused connections and clients are each logged once. */
#include "config.h"

#include "tests/unit/helpers/observe.h"
#include "io/recording/keyframe.h"

#define MASTER                                                                                     \
	"# Server\r\nredis_version:7.0.15\r\nredis_mode:standalone\r\nrun_id:%040d\r\n"            \
	"uptime_in_seconds:1000\r\n# Clients\r\nconnected_clients:%d\r\nmaxclients:1000\r\n"       \
	"# Memory\r\nused_memory:1000\r\nmaxmemory:100000000\r\nmaxmemory_policy:allkeys-lru\r\n"  \
	"# Stats\r\nevicted_keys:%d\r\nrejected_connections:%d\r\n# "                              \
	"Replication\r\nrole:master\r\n"

struct numbers {
	int clients, evicted, rejected;
};

static void apply_info(struct world *w, const struct numbers *n)
{
	infof(w, id_at(w, 21001), MASTER, 21001, n->clients, n->evicted, n->rejected);
}

static struct world master_with(const struct numbers *n)
{
	struct world w = world_new();

	target(&w, 21001);
	link_up(&w, 21001);
	apply_info(&w, n);
	return w;
}

/* Polls once a second, and adds `more` to the counters each time. */
static void run_polls(struct world *w, struct numbers *n, int seconds, const struct numbers *more)
{
	for (int i = 0; i < seconds; i++) {
		w->now += 1000;
		n->clients += more->clients;
		n->evicted += more->evicted;
		n->rejected += more->rejected;
		apply_info(w, n);
	}
}

static void assert_logged_once(const struct world *w, enum event_kind kind, const char *detail)
{
	const struct event *e = NULL;

	assert_int_equal(count_events(w, kind, &e), 1);
	assert_string_equal(e->detail, detail);
}

static void eviction_surge_is_logged_once(void **state)
{
	struct numbers n = {10, 0, 0};
	struct world w = master_with(&n);

	(void)state;
	run_polls(&w, &n, 20, &(struct numbers){.evicted = 20});
	assert_int_equal(events_of(&w, EVENT_EVICTIONS), 0);
	run_polls(&w, &n, 30, &(struct numbers){.evicted = 1200});
	assert_logged_once(&w, EVENT_EVICTIONS,
			   "evicts 1.2k keys/s, usually 20: maxmemory 95 MB is full");
	/* Intermittent evictions belong to the same surge. */
	for (int i = 0; i < 5; i++) {
		run_polls(&w, &n, 10, &(struct numbers){0});
		run_polls(&w, &n, 10, &(struct numbers){.evicted = 1200});
	}
	assert_int_equal(events_of(&w, EVENT_EVICTIONS), 1);
	assert_int_equal(events_of(&w, EVENT_EVICTIONS_OVER), 0);
	run_polls(&w, &n, 40, &(struct numbers){0});
	assert_logged_once(&w, EVENT_EVICTIONS_OVER, "after 2 m 10 s: 96k keys evicted");
	assert_int_equal(world_end(&w), 0);
}

/* A full cache's steady eviction rate is not a surge; a much higher rate is. */
static void steady_evictions_are_not_a_surge(void **state)
{
	struct numbers n = {10, 500000, 0};
	struct world w = master_with(&n);

	(void)state;
	run_polls(&w, &n, 120, &(struct numbers){.evicted = 600});
	assert_int_equal(events_of(&w, EVENT_EVICTIONS), 0);
	run_polls(&w, &n, 10, &(struct numbers){.evicted = 5000});
	assert_int_equal(events_of(&w, EVENT_EVICTIONS), 1);
	assert_int_equal(world_end(&w), 0);
}

/* After CONFIG RESETSTAT, the counter does not show the usual rate. */
static void counter_reset_does_not_start_a_surge(void **state)
{
	struct numbers n = {10, 600, 0};
	struct world w = master_with(&n);

	(void)state;
	run_polls(&w, &n, 60, &(struct numbers){.evicted = 600});
	assert_int_equal(events_of(&w, EVENT_EVICTIONS), 0);
	n.evicted = 0;
	run_polls(&w, &n, 60, &(struct numbers){.evicted = 600});
	assert_int_equal(events_of(&w, EVENT_EVICTIONS), 0);
	run_polls(&w, &n, 10, &(struct numbers){.evicted = 5000});
	assert_int_equal(events_of(&w, EVENT_EVICTIONS), 1);
	assert_int_equal(world_end(&w), 0);
}

/* Each logged surge also gets an end event. */
static void counter_reset_ends_surges(void **state)
{
	struct numbers n = {10, 0, 0};
	struct world w = master_with(&n);

	(void)state;
	run_polls(&w, &n, 10, &(struct numbers){0});
	run_polls(&w, &n, 20, &(struct numbers){.evicted = 1200, .rejected = 35});
	assert_int_equal(events_of(&w, EVENT_EVICTIONS), 1);
	assert_int_equal(events_of(&w, EVENT_CLIENTS_REFUSED), 1);
	n.evicted = n.rejected = 0;
	run_polls(&w, &n, 60, &(struct numbers){0});
	assert_logged_once(&w, EVENT_EVICTIONS_OVER, "after 20 s: 24k keys evicted");
	assert_logged_once(&w, EVENT_CLIENTS_REFUSED_OVER, "after 20 s: 700 clients refused");
	assert_int_equal(world_end(&w), 0);
}

static void refused_clients_are_logged_once(void **state)
{
	struct numbers n = {10, 0, 70};
	struct world w = master_with(&n);

	(void)state;
	run_polls(&w, &n, 10, &(struct numbers){0});
	assert_int_equal(events_of(&w, EVENT_CLIENTS_REFUSED), 0);
	run_polls(&w, &n, 20, &(struct numbers){.rejected = 35});
	assert_logged_once(&w, EVENT_CLIENTS_REFUSED,
			   "refused 175 new clients in 5.0 s: maxclients is 1000");
	run_polls(&w, &n, 35, &(struct numbers){0});
	assert_logged_once(&w, EVENT_CLIENTS_REFUSED_OVER, "after 20 s: 700 clients refused");
	assert_int_equal(world_end(&w), 0);
}

static void doubled_client_count_is_logged_once(void **state)
{
	struct numbers n = {400, 0, 0};
	struct world w = master_with(&n);

	(void)state;
	run_polls(&w, &n, 120, &(struct numbers){0});
	run_polls(&w, &n, 50, &(struct numbers){.clients = 10});
	assert_logged_once(&w, EVENT_CLIENTS_DOUBLED, "clients 400 -> 800 in 60 s");
	/* Fluctuation at the higher level causes no second event. */
	run_polls(&w, &n, 60, &(struct numbers){0});
	run_polls(&w, &n, 60, &(struct numbers){.clients = -5});
	run_polls(&w, &n, 30, &(struct numbers){.clients = 10});
	assert_int_equal(events_of(&w, EVENT_CLIENTS_DOUBLED), 1);
	assert_int_equal(world_end(&w), 0);
}

static void small_or_slow_client_growth_is_not_logged(void **state)
{
	struct numbers few = {2, 0, 0}, slow = {400, 0, 0}, back = {400, 0, 0};
	struct world w = master_with(&few);

	(void)state;
	run_polls(&w, &few, 60, &(struct numbers){.clients = 0});
	run_polls(&w, &few, 10, &(struct numbers){.clients = 1});
	assert_int_equal(events_of(&w, EVENT_CLIENTS_DOUBLED), 0);
	world_end(&w);
	w = master_with(&slow);
	run_polls(&w, &slow, 500, &(struct numbers){.clients = 1});
	assert_int_equal(events_of(&w, EVENT_CLIENTS_DOUBLED), 0);
	world_end(&w);
	/* Nearly all clients disconnect, and then reconnect. */
	w = master_with(&back);
	run_polls(&w, &back, 120, &(struct numbers){0});
	run_polls(&w, &back, 1, &(struct numbers){.clients = -390});
	run_polls(&w, &back, 70, &(struct numbers){0});
	run_polls(&w, &back, 1, &(struct numbers){.clients = 390});
	run_polls(&w, &back, 20, &(struct numbers){0});
	assert_int_equal(events_of(&w, EVENT_CLIENTS_DOUBLED), 0);
	assert_int_equal(world_end(&w), 0);
}

/* The saved model, as used for frozen screens and recordings, must still load. */
static void negative_counters_keep_saved_model_loadable(void **state)
{
	struct numbers n = {-400, -1, -1};
	struct world w = master_with(&n);
	struct buf saved = BUF_INIT, err = BUF_INIT;
	struct model *again;

	(void)state;
	run_polls(&w, &n, 20, &(struct numbers){.evicted = -5000, .rejected = -7});
	model_save(w.m, &saved);
	again = model_load(saved.data, saved.len, &err);
	assert_string_equal(buf_str(&err), "");
	assert_non_null(again);
	model_free(again);
	buf_free(&saved);
	buf_free(&err);
	assert_int_equal(events_of(&w, EVENT_EVICTIONS), 0);
	assert_int_equal(world_end(&w), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(eviction_surge_is_logged_once),
	    cmocka_unit_test(steady_evictions_are_not_a_surge),
	    cmocka_unit_test(refused_clients_are_logged_once),
	    cmocka_unit_test(doubled_client_count_is_logged_once),
	    cmocka_unit_test(small_or_slow_client_growth_is_not_logged),
	    cmocka_unit_test(negative_counters_keep_saved_model_loadable),
	    cmocka_unit_test(counter_reset_does_not_start_a_surge),
	    cmocka_unit_test(counter_reset_ends_surges),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
