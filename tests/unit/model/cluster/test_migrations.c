/*
 * Tests atomic slot migrations: parsing, events, progress, and the warning in the failover dialog.
 */
#include "config.h"

#include "model/cluster/migrations.h"
#include "tests/unit/helpers/observe.h"
#include "analysis/health/health_checks.h"

#define RUNNING "cluster-valkey-9.1.2-migrations-running.resp"
#define TARGET  "cluster-valkey-9.1.2-migrations-target.resp"
#define OVER    "cluster-valkey-9.1.2-migrations.resp"
#define OVER3   "cluster-valkey-9.1.2-migrations-resp3.resp"

static void captured_valkey_replies_are_parsed(void **state)
{
	struct parser *p = parser_new();

	(void)state;
	for (size_t step = 0; step < 2; step++) {
		struct observation o = captured_parse(p, RUNNING, ASK_MIGRATIONS, step);
		const struct migration_facts *f = &o.u.migrations->items[0];

		assert_int_equal(o.u.migrations->count, 1);
		assert_int_equal(f->slots, 1101);
		assert_int_equal(f->range_count, 2);
		assert_int_equal(f->ranges[1].first, 1500);
		assert_int_equal(f->ranges[1].last, 1600);
		assert_string_equal(f->state, "snapshotting");
		assert_int_equal(strlen(f->source), 40);
		o = captured_parse(p, OVER, ASK_MIGRATIONS, step);
		assert_int_equal(o.u.migrations->count, 2);
		assert_string_equal(o.u.migrations->items[0].state, "cancelled");
		assert_string_equal(o.u.migrations->items[1].state, "success");
		if (!CAPTURED_HAS_RESP3)
			continue;
		o = captured_parse(p, OVER3, ASK_MIGRATIONS, step);
		assert_int_equal(o.u.migrations->count, 2);
		assert_int_equal(o.u.migrations->items[1].slots, 1101);
	}
	parser_free(p);
}

/* --- a cluster in which 7001 sends 1000 slots to 7002 ----------------------------------------- */

static struct migration_facts make_migration(const struct world *w, const char *name,
					     const char *status)
{
	struct migration_facts f = {.ranges = {{0, 999}},
				    .range_count = 1,
				    .slots = 1000,
				    .created_s = FACT_UNKNOWN,
				    .updated_s = FACT_UNKNOWN,
				    .remaining_bytes = 0};

	snprintf(f.name, sizeof(f.name), "%s", name);
	snprintf(f.source, sizeof(f.source), "%s", node_at(w, 7001)->cluster_id);
	snprintf(f.target, sizeof(f.target), "%s", node_at(w, 7002)->cluster_id);
	snprintf(f.state, sizeof(f.state), "%s", status);
	return f;
}

static void listed_by(struct world *w, int port, const struct migration_facts *f)
{
	struct migrations_facts list = {.count = f != NULL};
	struct observation o = observe(w, ASK_MIGRATIONS, id_at(w, port));

	if (f)
		list.items[0] = *f;
	o.u.migrations = &list;
	apply(w, &o);
}

static void keys_sent(struct world *w, int keys)
{
	infof(w, id_at(w, 7001),
	      "redis_mode:cluster\r\nrun_id:%040d\r\nrole:master\r\ncurrent_save_keys_processed:%"
	      "d\r\n"
	      "total_net_cluster_slot_export_bytes:%d\r\ndb0:keys=54610,expires=0\r\n",
	      7001, keys, 100 + keys);
}

static const struct slot_migration *only_migration(const struct world *w)
{
	assert_int_equal(only_deployment(w)->cluster->migration_count, 1);
	return &only_deployment(w)->cluster->migrations[0];
}

static void migration_progress_is_tracked_until_success(void **state)
{
	struct world w = cluster_world();
	struct migration_facts f = make_migration(&w, "one", "snapshotting");
	char text[MIGRATION_TEXT_BYTES];

	(void)state;
	tick(&w, 10000);
	keys_sent(&w, 1);
	assert_true(migrations_need_poll(w.m, node_at(&w, 7001), 0));
	listed_by(&w, 7001, &f);
	assert_int_equal(migration_left_ms(w.m, only_migration(&w), w.now), FACT_UNKNOWN);
	assert_int_equal(events_of(&w, EVENT_MIGRATION), 1);
	assert_true(migrations_need_poll(w.m, node_at(&w, 7001), 101));
	assert_false(migrations_need_poll(w.m, node_at(&w, 7002), 0));
	assert_true(migrations_failover_warning(w.m, node_at(&w, 7002), text, sizeof(text)));
	assert_has(text, "1000 slots runs: this ENDS it");
	assert_false(migrations_failover_warning(w.m, node_at(&w, 7003), text, sizeof(text)));
	/*
	 * 10,000 keys move at 1,000 per second. The remaining time also counts down between polls.
	 */
	for (int second = 1; second <= 5; second++) {
		tick(&w, 1000);
		keys_sent(&w, 1 + 1000 * second);
		listed_by(&w, 7001, &f);
	}
	assert_in_range(100 * migration_progress(w.m, only_migration(&w)), 49, 51);
	assert_in_range(migration_left_ms(w.m, only_migration(&w), w.now), 4400, 5600);
	assert_in_range(migration_left_ms(w.m, only_migration(&w), w.now + 2000), 2400, 3600);
	/* The target's report is ignored while the source responds. */
	snprintf(f.state, sizeof(f.state), "receiving-snapshot");
	listed_by(&w, 7002, &f);
	assert_string_equal(only_migration(&w)->state, "snapshotting");
	snprintf(f.state, sizeof(f.state), "success");
	listed_by(&w, 7001, &f);
	listed_by(&w, 7002, &f);
	assert_int_equal(events_of(&w, EVENT_MIGRATION_OVER), 1);
	assert_false(migrations_need_poll(w.m, node_at(&w, 7001),
					  node_at(&w, 7001)->info.slot_export_bytes));
	tick(&w, 700000);
	assert_int_equal(only_deployment(&w)->cluster->migration_count, 0);
	world_end(&w);
}

/* --- Redis, where the target drives the migration --------------------------------------------- */

static void captured_redis_replies_are_parsed(void **state)
{
	struct parser *p = parser_new();
	struct observation o =
	    captured_parse(p, "cluster-8.8.0-migrations-running.resp", ASK_MIGRATIONS, 0);
	const struct migration_facts *f = o.u.migrations->items;

	(void)state;
	assert_int_equal(o.u.migrations->count, 1);
	assert_int_equal(f->slots, 2001);
	assert_int_equal(f->created_s, 1798223494);
	assert_int_equal(strlen(f->target), 40);
	assert_false(migration_has_ended(f));
	o = captured_parse(p, "cluster-8.8.0-migrations.resp", ASK_MIGRATIONS, 1);
	f = o.u.migrations->items;
	assert_string_equal(f[0].state, "failed");
	assert_has(f[0].message, "disconnected");
	assert_true(migration_has_ended(&f[1]));
	assert_int_equal(f[1].updated_s, 1798223510);
	o = captured_parse_text(p,
				"*1\r\n*10\r\n+id\r\n+a\r\n+slots\r\n+1-2\r\n+operation\r\n+"
				"import\r\n+state\r\n+failed\r\n+end_time\r\n:-1\r\n",
				ASK_MIGRATIONS);
	assert_false(migration_has_ended(o.u.migrations->items));
	parser_free(p);
}

static void redis_import_survives_failed_attempt(void **state)
{
	struct world w = cluster_world();
	struct migration_facts f = make_migration(&w, "one", "accumulate-buffer"),
			       try = make_migration(&w, "one", "canceled");
	const struct event *last = NULL;
	char text[MIGRATION_TEXT_BYTES];

	(void)state;
	for (int port = 7001; port <= 7002; port++)
		infof(
		    &w, id_at(&w, port),
		    "redis_version:8.4.0\r\nredis_mode:cluster\r\nrun_id:%040d\r\nrole:master\r\n",
		    port);
	listed_by(&w, 7002, &f);
	assert_true(migrations_need_poll(w.m, node_at(&w, 7002), 0));
	assert_false(migrations_need_poll(w.m, node_at(&w, 7001), 0));
	assert_true(migrations_failover_warning(w.m, node_at(&w, 7001), text, sizeof(text)));
	assert_has(text, "this restarts it");
	tick(&w, 11000);
	listed_by(&w, 7001, &try);
	listed_by(&w, 7001, NULL);
	assert_int_equal(events_of(&w, EVENT_MIGRATION_OVER), 0);
	f = make_migration(&w, "one", "completed");
	listed_by(&w, 7002, &f);
	assert_int_equal(count_events(&w, EVENT_MIGRATION_OVER, &last), 1);
	assert_true(last && last->severity != SEVERITY_WARNING);
	world_end(&w);
}

/* The migration waits for a BGSAVE, which reports its keys in the same INFO field. */
static void unrelated_bgsave_is_not_counted_as_progress(void **state)
{
	struct world w = cluster_world();
	struct migration_facts f = make_migration(&w, "one", "waiting-to-snapshot");

	(void)state;
	for (int second = 1; second <= 3; second++) {
		tick(&w, 1000);
		keys_sent(&w, 3000000 * second);
		listed_by(&w, 7001, &f);
	}
	snprintf(f.state, sizeof(f.state), "snapshotting");
	/* The last INFO predates the snapshot, so its key count is ignored. */
	listed_by(&w, 7001, &f);
	assert_true(migration_progress(w.m, only_migration(&w)) < 0);
	for (int second = 1; second <= 5; second++) {
		tick(&w, 1000);
		keys_sent(&w, 1000 * second);
		listed_by(&w, 7001, &f);
	}
	assert_in_range(100 * migration_progress(w.m, only_migration(&w)), 49, 51);
	assert_in_range(migration_left_ms(w.m, only_migration(&w), w.now), 4400, 5600);
	world_end(&w);
}

static void migration_ends_when_source_no_longer_lists_it(void **state)
{
	struct world w = cluster_world();
	const struct migration_facts f = make_migration(&w, "one", "streaming");

	(void)state;
	tick(&w, 10000);
	listed_by(&w, 7001, &f);
	listed_by(&w, 7001, NULL);
	assert_int_equal(events_of(&w, EVENT_MIGRATION_OVER), 1);
	assert_has(only_migration(&w)->message, "no longer knows");
	world_end(&w);
}

/* --- more migrations than MIGRATIONS_MAX ------------------------------------------------------ */

#define MANY (MIGRATIONS_MAX + 8)

static void add_text(struct buf *text, const char *field, const char *value)
{
	buf_addf(text, "$%zu\r\n%s\r\n$%zu\r\n%s\r\n", strlen(field), field,
		 value ? strlen(value) : 0, value ? value : "");
}

/*
 * Lists migrations 0 to count - 1, newest first as a server does. status[i] is the state of each.
 */
static void lists_many(struct world *w, const char *const status[], int count)
{
	struct parser *p = parser_new();
	struct buf text = BUF_INIT;
	struct observation o;
	char name[ID_BYTES];

	buf_addf(&text, "*%d\r\n", count);
	for (int i = count; i-- > 0;) {
		snprintf(name, sizeof(name), "%040d", i);
		buf_addstr(&text, "*12\r\n");
		add_text(&text, "name", name);
		add_text(&text, "source_node", node_at(w, 7001)->cluster_id);
		add_text(&text, "target_node", node_at(w, 7002)->cluster_id);
		add_text(&text, "slot_ranges", "7-7");
		add_text(&text, "state", status[i]);
		buf_addf(&text, "$16\r\nlast_update_time\r\n:%d\r\n",
			 strcmp(status[i], "success") == 0 ? 100 + MANY - i : 100);
	}
	o = captured_parse_text(p, buf_str(&text), ASK_MIGRATIONS);
	o.node_id = id_at(w, 7001);
	o.sent_ms = o.recv_ms = w->now;
	o.wall_ms = WALL + w->now - T0;
	apply(w, &o);
	buf_free(&text);
	parser_free(p);
}

static size_t running(const struct world *w)
{
	const struct cluster *c = only_deployment(w)->cluster;
	size_t count = 0;

	for (size_t i = 0; i < c->migration_count; i++)
		count += c->migrations[i].over_ms == 0;
	return count;
}

/* When the list is too long, the parser prefers running migrations to finished ones. */
static void running_migration_survives_list_truncation(void **state)
{
	struct world w = cluster_world();
	const struct event *e = NULL;
	const char *status[MANY];

	(void)state;
	tick(&w, 10000);
	for (int i = 0; i < MANY; i++)
		status[i] = i == 0 ? "replicating" : "cancelled";
	lists_many(&w, status, MANY);
	lists_many(&w, status, MANY);
	assert_int_equal(running(&w), 1);
	status[0] = "success";
	lists_many(&w, status, MANY);
	assert_int_equal(running(&w), 0);
	count_events(&w, EVENT_MIGRATION_OVER, &e);
	assert_has(e->detail, "success");
	world_end(&w);
}

static void migrations_beyond_list_limit_are_tracked_and_ended(void **state)
{
	struct world w = cluster_world();
	const struct event *e = NULL;
	const char *status[MANY];

	(void)state;
	tick(&w, 10000);
	for (int i = 0; i < MANY; i++)
		status[i] = "replicating";
	lists_many(&w, status, 20);
	lists_many(&w, status, MANY);
	assert_int_equal(running(&w), MANY);
	/* All migrations are cancelled at once, including those that the parser drops. */
	for (int i = 0; i < MANY; i++)
		status[i] = "cancelled";
	lists_many(&w, status, MANY);
	assert_int_equal(running(&w), 0);
	assert_int_equal(count_events(&w, EVENT_MIGRATION_OVER, &e), MANY);
	assert_has(e->detail, "its source lists newer ones only");
	world_end(&w);
}

static void migration_finished_before_startup_logs_no_event(void **state)
{
	struct world w = cluster_world();
	struct migration_facts f = make_migration(&w, "old", "success");

	(void)state;
	tick(&w, 10000);
	infof(&w, id_at(&w, 7001),
	      "redis_mode:cluster\r\nrun_id:%040d\r\nrole:master\r\nserver_time_usec:%lld\r\n",
	      7001, 5000000000LL);
	f.created_s = f.updated_s = 5000 - 3600;
	listed_by(&w, 7001, &f);
	assert_int_equal(only_deployment(&w)->cluster->migration_count, 0);
	f.created_s = f.updated_s = INT64_MAX; /* an invalid timestamp must not overflow */
	snprintf(f.name, sizeof(f.name), "odd");
	snprintf(f.state, sizeof(f.state), "snapshotting");
	listed_by(&w, 7001, &f);
	assert_int_equal(only_migration(&w)->since_ms, w.now);
	listed_by(&w, 7001, NULL);
	world_end(&w);
	w = cluster_world();
	tick(&w, 10000);
	infof(&w, id_at(&w, 7001),
	      "redis_mode:cluster\r\nrun_id:%040d\r\nrole:master\r\nserver_time_usec:%lld\r\n",
	      7001, 5000000000LL);
	snprintf(f.name, sizeof(f.name), "old");
	snprintf(f.state, sizeof(f.state), "success");
	/* A migration that ended a minute ago is listed, but logs no event either. */
	f.created_s = f.updated_s = 5000 - 60;
	listed_by(&w, 7001, &f);
	assert_string_equal(only_migration(&w)->state, "success");
	assert_int_equal(events_of(&w, EVENT_MIGRATION_OVER), 0);
	world_end(&w);
}

static void cancelled_import_is_no_flush(void **state)
{
	(void)state;
	for (int imports = 0; imports < 2; imports++) {
		struct world w = cluster_world();
		struct migration_facts f = make_migration(&w, "one", "snapshotting");

		listed_by(&w, 7001, imports ? &f : NULL);
		for (int poll = 0; poll < 4; poll++) {
			tick(&w, 1000);
			cluster_nodes(&w, 7002,
				      LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460")
					  LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922"));
			info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100,
				       poll == 0 ? "db0:keys=1500,expires=0\r\n"
						 : "db0:keys=1,expires=0\r\n");
		}
		assert_int_equal(events_of(&w, EVENT_FLUSHED), !imports);
		world_end(&w);
	}
}

static bool reports(const struct world *w, enum problem_kind kind)
{
	struct problems list = {.deployment_id = only_deployment(w)->id};
	bool found = false;

	find_cluster_problems(w->m, only_deployment(w), w->now, &list);
	for (size_t i = 0; i < list.count; i++)
		found |= list.items[i].kind == kind;
	problems_free(&list);
	return found;
}

static void repeated_failures_and_stalls_are_problems(void **state)
{
	struct world w = cluster_world();
	struct migration_facts f;

	(void)state;
	for (int i = 0; i < 2; i++) {
		tick(&w, 10000);
		f = make_migration(&w, i ? "two" : "one", "failed");
		listed_by(&w, 7001, &f);
		assert_int_equal(reports(&w, PROBLEM_MIGRATION_FAILING), i == 1);
	}
	f = make_migration(&w, "three", "snapshotting");
	for (int i = 1; i <= 20; i++) {
		w.now += 10000;
		keys_sent(&w, 100 * (i < 10 || i == 20 ? i : 10));
		listed_by(&w, 7001, &f);
		assert_false(reports(&w, PROBLEM_MIGRATION_FAILING));
		assert_int_equal(reports(&w, PROBLEM_MIGRATION_STUCK), i >= 16 && i < 20);
	}
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(repeated_failures_and_stalls_are_problems),
	    cmocka_unit_test(cancelled_import_is_no_flush),
	    cmocka_unit_test(captured_valkey_replies_are_parsed),
	    cmocka_unit_test(migration_progress_is_tracked_until_success),
	    cmocka_unit_test(captured_redis_replies_are_parsed),
	    cmocka_unit_test(redis_import_survives_failed_attempt),
	    cmocka_unit_test(unrelated_bgsave_is_not_counted_as_progress),
	    cmocka_unit_test(migration_ends_when_source_no_longer_lists_it),
	    cmocka_unit_test(running_migration_survives_list_truncation),
	    cmocka_unit_test(migrations_beyond_list_limit_are_tracked_and_ended),
	    cmocka_unit_test(migration_finished_before_startup_logs_no_event),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
