/* The pure parts of :memkeys. tests/live/memkeys.sh scans real servers. */
#include "tests/unit/helpers/observe.h"

#include "features/memkeys/pace.h"
#include "features/memkeys/prefix_rows.h"
#include "features/memkeys/scan_source.h"
#include "model/cluster/slots.h"

static uint64_t random_state;

static unsigned random_below(unsigned limit)
{
	random_state = random_state * UINT64_C(6364136223846793005) + 1442695040888963407;
	return (unsigned)(random_state >> 33) % limit;
}

static struct span span_of(const char *text)
{
	return (struct span){text, strlen(text)};
}

static struct census *census_of(const char *keyspace, unsigned slots)
{
	struct census *c = census_new(slots);

	random_state = 1;
	census_add_databases(c, span_of(keyspace));
	return c;
}

static void add_name(struct census *c, size_t database, struct span name, int64_t bytes)
{
	census_add_key(c, database, name, (struct measured_key){.name = name, .bytes = bytes});
}

/* In the pattern, % is a digit, ^ a hex digit, & a letter, $ either, and ` any byte. */
static void add_keys(struct census *c, const char *pattern, int count, int64_t bytes)
{
	static const char symbols[] = "0123456789abcdefghijklmnopqrstuvwxyz";
	char name[256];
	size_t len = strlen(pattern);

	for (int key = 0; key < count; key++) {
		for (size_t i = 0; i < len; i++)
			name[i] = (char)(pattern[i] == '%'   ? symbols[random_below(10)]
					 : pattern[i] == '^' ? symbols[random_below(16)]
					 : pattern[i] == '&' ? symbols[10 + random_below(26)]
					 : pattern[i] == '$' ? symbols[random_below(36)]
					 : pattern[i] == '`' ? (int)random_below(256)
							     : pattern[i]);
		add_name(c, 0, (struct span){name, len}, bytes);
	}
}

static struct prefix_rows rows;

static const struct prefix_row *row_named(const char *name)
{
	for (size_t i = 0; i < rows.count; i++)
		if (strcmp(rows.items[i].name, name) == 0)
			return &rows.items[i];
	fail_msg("no row %s; the first is %s", name, rows.items[0].name);
	return NULL;
}

static void finish(struct census *c)
{
	double bytes = 0, keys = 0;

	census_end_database(c, 0);
	prefix_rows_build(&rows, c, NULL, NULL);
	for (size_t i = 0; i < rows.count; i++) {
		bytes += rows.items[i].size.bytes;
		keys += rows.items[i].size.keys;
	}
	assert_int_equal(bytes, c->databases[0].root->tally.all.bytes);
	assert_int_equal(keys, c->databases[0].root->tally.all.keys);
}

#define UUID "^^^^^^^^-^^^^-4^^^-a^^^-^^^^^^^^^^^^"

static void the_first_row_names_the_cause(void **state)
{
	static const struct {
		const char *many, *few, *row;
	} layouts[] = {
	    {"cache:recommend:%%%%", "cache:page:%%", "cache:recommend:*"},
	    {"user:%%%%:cart", "user:%%%%:profile", "user:*"},
	    {"user:&&&&&&:cart", "order:%%", "user:*:cart"},
	    {"user%%%%%", "ec2:%%", "user<id>"},
	    {"{%%%%%}:inbox", "{%%%%%}:name", "{<id>}:inbox"},
	    {"v2:seen:20%%-%%-%%:1%%.%%.%.%", "v1:seen", "v2:seen:*:*"},
	    {UUID, "config", "<id>"},
	    {"blob:````````````", "config", "blob:*"},
	    {"\xac\xed\x01\x05t\x01\x10orders:%%%%", "config",
	     "\\xac\\xed\\x01\\x05t\\x01\\x10orders:*"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(layouts) / sizeof(layouts[0]); i++) {
		struct census *c = census_of("db0:keys=2200,expires=0", 0);

		add_keys(c, layouts[i].many, 2000, 500);
		add_keys(c, layouts[i].few, 200, 500);
		finish(c);
		assert_string_equal(rows.items[0].name, layouts[i].row);
		assert_in_range(rows.items[0].size.keys, 1900, 2200);
		census_free(c);
	}
}

static void many_small_tenants_are_summed(void **state)
{
	struct census *c = census_of("db0:keys=13010,expires=0", 0);

	(void)state;
	add_keys(c, "shop&&:report:%%%%", 10000, 100);
	add_keys(c, "acme:report:%%%%", 1000, 100);
	add_keys(c, "lock:%%%%", 2000, 100);
	add_keys(c, "billing:plan:%%%%", 10, 100);
	finish(c);
	assert_string_equal(rows.items[0].name, "<id>:report:*");
	assert_int_equal(rows.items[0].size.keys, 10000);
	assert_true(rows.items[0].size.is_exact);
	assert_int_equal(row_named("acme:report:*")->size.keys, 1000);
	assert_int_equal(row_named("billing:plan:*")->size.keys, 10);
	census_free(c);
}

static void a_prefix_opens_into_its_parts(void **state)
{
	struct census *c = census_of("db0:keys=401,expires=0", 0);

	(void)state;
	add_keys(c, "user:%%%%:cart", 300, 100);
	add_keys(c, "user:%%%%:profile", 100, 100);
	add_name(c, 0, span_of(""), 50);
	finish(c);
	assert_int_equal(row_named("\"\"")->prefix_id, 0);
	prefix_rows_build(&rows, c, NULL,
			  prefix_tree_find(&c->tree, row_named("user:*")->prefix_id));
	assert_int_equal(rows.count, 2);
	assert_int_equal(row_named("user:*:cart")->size.bytes, 30000);
	assert_true(row_named("user:*:profile")->size.is_exact);
	census_free(c);
}

static void a_large_key_has_its_ttl_beside_longer_names(void **state)
{
	struct census *c = census_of("db0:keys=2,expires=1", 0);
	const struct measured_key queue = {.name = span_of("celery"), .ttl = TTL_NONE};
	const struct measured_key result = {
	    .name = span_of("celery-task-1"), .bytes = 100, .ttl = TTL_SET};

	(void)state;
	add_name(c, 0, queue.name, 900);
	census_add_key(c, 0, result.name, result);
	prefix_tree_note_ttl(&c->tree, c->databases[0].root, &queue);
	finish(c);
	assert_true(row_named("celery")->without_ttl == 1);
	assert_true(row_named("celery-task-1")->without_ttl == 0);
	census_free(c);
}

static void the_tree_is_bounded_and_keeps_what_is_large(void **state)
{
	struct census *c = census_of("db0:keys=50000,expires=0", 0);

	(void)state;
	for (int round = 0; round < 500; round++) {
		add_keys(c, "&&&&&&&:&&&&&", 40, 100);
		add_keys(c, "&:&.&/&|&", 20, 100);
		add_keys(c, "````````````````", 30, 100);
		add_keys(c, "session:%%%%", 10, 1000);
		assert_in_range(c->tree.count, 1, PREFIXES_MAX);
		assert_in_range(c->tree.by_id->hh.tbl->num_buckets, 1, 2 * PREFIXES_MAX);
	}
	finish(c);
	assert_string_equal(rows.items[0].name, "session:*");
	assert_int_equal(rows.items[0].size.bytes, 5000 * 1000);
	assert_true(rows.items[0].size.is_exact);
	census_free(c);
}

static void one_huge_key_is_not_multiplied(void **state)
{
	struct census *c = census_of("db0:keys=100001,expires=0\r\ndb3:keys=1,expires=1", 0);

	(void)state;
	c->memory.used = 40000000;
	add_keys(c, "queue", 1, 5000000);
	add_keys(c, "order:%%%%", 1000, 100);
	add_name(c, 1, span_of("celery"), 700);
	census_end_database(c, 1);
	prefix_rows_build(&rows, c, NULL, NULL);
	assert_int_equal(row_named("queue")->size.bytes, 5000000);
	assert_in_range(row_named("order:*")->size.bytes, 9900000, 10100000);
	assert_false(row_named("order:*")->size.is_exact);
	assert_true(row_named("celery")->size.is_exact && row_named("celery")->without_ttl == 0);
	assert_in_range(census_explain(c).unexplained_bytes, 23000000, 25000000);
	assert_int_equal(census_percent(c), 1);
	assert_int_equal(c->largest[0].bytes, 5000000);
	census_free(c);
}

/* Adds keys as a newer cluster node lists them: those of the slots below 400, by slot. */
static void add_first_slots(struct census *c, unsigned tagged_slot)
{
	static int numbers[400][16];
	size_t counts[400] = {0};
	char name[32];

	for (int i = 0; i < 65536; i++) {
		unsigned slot =
		    slot_of_key(name, (size_t)snprintf(name, sizeof(name), "order:%d", i));

		if (slot < 400 && counts[slot] < 16)
			numbers[slot][counts[slot]++] = i;
	}
	for (unsigned slot = 0; slot < 400; slot++) {
		for (size_t i = 0; i < counts[slot]; i++) {
			snprintf(name, sizeof(name), "order:%d", numbers[slot][i]);
			add_name(c, 0, span_of(name), 100);
		}
		if (slot == tagged_slot)
			add_keys(c, "{06S}:job:%%%%", 30000, 100);
	}
}

static void a_hash_tag_does_not_distort_the_other_keys(void **state)
{
	(void)state;
	assert_int_equal(slot_of_key("06S", 3), 0);
	for (int is_early = 0; is_early < 2; is_early++) {
		struct census *c = census_of("db0:keys=95536,expires=0", SLOT_COUNT);

		c->memory.used = 12000000;
		add_first_slots(c, is_early ? 0 : SLOT_COUNT);
		assert_in_range(census_explain(c).total_bytes, 9000000, 10000000);
		prefix_rows_build(&rows, c, NULL, NULL);
		assert_in_range(row_named("order:*")->size.keys, 55000, 76000);
		if (is_early)
			assert_int_equal(row_named("{06S}:job:*")->size.keys, 30000);
		census_free(c);
	}
}

static void growth_shows_only_beyond_the_noise(void **state)
{
	struct census *before = census_of("db0:keys=20000,expires=0", 0);
	struct census *after = census_of("db0:keys=30000,expires=0", 0);

	(void)state;
	add_keys(before, "a:%%%%", 10000, 100);
	add_keys(before, "b:%%%%", 10000, 100);
	finish(before);
	add_keys(after, "a:%%%%", 1020, 100);
	add_keys(after, "b:%%%%", 1980, 100);
	prefix_rows_build(&rows, after, before, NULL);
	assert_true(row_named("a:*")->growth_bytes == 0);
	assert_in_range(row_named("b:*")->growth_bytes, 900000, 1100000);
	census_free(before);
	census_free(after);
}

/* A server needs 3 us for a key, and is `round_trip_us` away. Returns its share of the time. */
static double share_of_time(struct pace *p, int64_t round_trip_us, int64_t wait_us, bool lags)
{
	int64_t busy_us = 0, all_us = 0;

	pace_note_ping(p, round_trip_us);
	for (int i = 0; i < 100; i++) {
		int64_t elapsed_us = round_trip_us + wait_us + 3 * p->count;

		busy_us += 3 * p->count;
		all_us += elapsed_us + pace_after_batch(p, (size_t)p->count, elapsed_us, lags);
	}
	return (double)busy_us / (double)all_us;
}

static void the_pace_keeps_its_limits(void **state)
{
	struct pace master = pace_start(true), replica = pace_start(false), far = pace_start(true);

	(void)state;
	assert_in_range(1000 * share_of_time(&master, 100, 0, false), 240, 250);
	assert_in_range(3 * master.count, 1900, PACE_BATCH_US);
	assert_false(pace_is_slowed(&master));
	assert_in_range(1000 * share_of_time(&master, 100, 30000, false), 0, 10);
	assert_true(pace_is_slowed(&master));
	assert_in_range(1000 * share_of_time(&replica, 100, 0, false), 490, 500);
	assert_in_range(1000 * share_of_time(&replica, 100, 0, true), 0, 10);
	share_of_time(&far, 80000, 0, false);
	assert_in_range(3 * far.count, 1900, PACE_BATCH_US);
	assert_false(pace_is_slowed(&far));
}

static void a_replica_is_read_until_a_failover_begins(void **state)
{
	struct world w = sentinel_world();
	const struct scan_source s = scan_source_choose(w.m, group_of(&w, 21001));

	(void)state;
	assert_int_equal(s.master_id, id_at(&w, 21001));
	assert_int_not_equal(s.node_id, s.master_id);
	assert_int_equal(scan_source_trouble(w.m, &s, w.now), SOURCE_FINE);
	message(&w, 26001, "+try-failover", "master mymaster 127.0.0.1 21001");
	assert_int_equal(scan_source_trouble(w.m, &s, w.now), SOURCE_FAILOVER);
	link_lost(&w, 21002);
	link_lost(&w, 21003);
	assert_int_equal(scan_source_choose(w.m, group_of(&w, 21001)).node_id, s.master_id);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_first_row_names_the_cause),
	    cmocka_unit_test(many_small_tenants_are_summed),
	    cmocka_unit_test(a_prefix_opens_into_its_parts),
	    cmocka_unit_test(a_large_key_has_its_ttl_beside_longer_names),
	    cmocka_unit_test(the_tree_is_bounded_and_keeps_what_is_large),
	    cmocka_unit_test(one_huge_key_is_not_multiplied),
	    cmocka_unit_test(a_hash_tag_does_not_distort_the_other_keys),
	    cmocka_unit_test(growth_shows_only_beyond_the_noise),
	    cmocka_unit_test(the_pace_keeps_its_limits),
	    cmocka_unit_test(a_replica_is_read_until_a_failover_begins),
	};

	int failed = cmocka_run_group_tests(tests, NULL, NULL);

	free(rows.items);
	return failed;
}
