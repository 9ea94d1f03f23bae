/* Tests how lost writes are sorted into key groups, and which groups may be given back. */
#include "config.h"

#include "model/cluster/slots.h"
#include "features/lost_writes/effects.h"
#include "features/lost_writes/plan.h"
#include "tests/unit/features/lost_writes/stream_rules.h"

#define MARKER "marker:"
#define NOW_MS 5000

struct fixture {
	struct write_buffer *buffer;
	struct key_changes *changes;
	struct plan *plan;
};

static void check_all(struct fixture *s, bool is_current)
{
	for (size_t i = 0; i < s->plan->group_count; i++)
		plan_check(s->plan, &s->plan->groups[i], s->changes, is_current, NOW_MS);
	plan_summarize(s->plan);
}

static struct fixture fixture_of(struct write_buffer *buffer, const struct buf *newer,
				 const struct plan_options *options)
{
	struct fixture s = {buffer, key_changes_new(rules, MARKER),
			    plan_new(buffer, rules, options)};

	assert_true(key_changes_feed(s.changes, buf_str(newer), newer->len));
	check_all(&s, true);
	return s;
}

static struct fixture fixture_with(struct write_buffer *buffer, const char *newer_lines,
				   struct plan_options options)
{
	struct buf newer = BUF_INIT;
	struct fixture s;

	stream_add(&newer, "SELECT 0");
	stream_add(&newer, newer_lines);
	s = fixture_of(buffer, &newer, &options);
	buf_free(&newer);
	return s;
}

static void fixture_done(struct fixture *s)
{
	plan_free(s->plan);
	key_changes_free(s->changes);
	write_buffer_free(s->buffer);
}

/* Compares the plan's rows with text such as "b changed, 2:a give-back", and frees the fixture. */
static void expect_rows(struct fixture s, const char *expected)
{
	struct buf text = BUF_INIT;

	for (size_t i = 0; i < s.plan->row_count; i++) {
		struct plan_row row = plan_row_at(s.plan, i);

		buf_addstr(&text, i > 0 ? ", " : "");
		if (row.key.db != 0)
			buf_addf(&text, "%d:", row.key.db);
		buf_addf(&text, "%.*s %s", (int)row.key.name.len, row.key.name.data,
			 row.action == PLAN_LEAVE ? plan_reason_name(row.reason)
						  : plan_action_name(row.action));
	}
	assert_string_equal(buf_str(&text), expected);
	buf_free(&text);
	fixture_done(&s);
}

/* --- examples --------------------------------------------------------------------------------- */

static const struct {
	const char *old, *newer, *rows;
} examples[] = {
    {"SET a 1|SET b 1", "SET b 2", "b changed, a give-back"},
    {"set a 1", "GETSET A 2|INCR a", "a changed"},
    /* The same name in another database is another key. */
    {"SET a 1|SELECT 2|SET a 1", "SELECT 2|SET a 2", "2:a changed, a give-back"},
    {"MOVE a 2", "SELECT 2|SET a 2", "a tied, 2:a changed"},
    {"COPY a b DB 2|SET b 1", "SELECT 2|SET a 2", "a give-back, 2:b give-back, b give-back"},
    {"SELECT 2|SET b 1", "COPY a b DB 2", "2:b changed"},
    /* Commands and transactions tie keys together. */
    {"SET a 1|RENAME a b|SET c 1|SUNIONSTORE d b x", "SET x 1",
     "a tied, b tied, d tied, x changed, c give-back"},
    {"MULTI|SET a 1|SELECT 2|SET b 1|EXEC|MULTI|SET c 1|SET d 1|EXEC", "SET a 2",
     "a changed, 2:b tied, 2:c give-back, 2:d give-back"},
    /* A deletion on the new master is a change, unless the old master lacks the key too. */
    {"SET a 1|DEL b|SET b 1", "DEL a|UNLINK b", "a changed, b changed"},
    {"SET a 1|DEL a b|DEL c", "UNLINK a|DEL c|SET c 1", "c changed, a same, b give-back"},
    {"INCR a|PEXPIREAT a 4000|INCR a|SET b 1 PXAT 6000", "DEL a b", "b changed, a same"},
    {"PEXPIREAT a 4000|LPOP a|RPUSH a 1", "DEL a", "a changed"},
    {"COPY a b|DEL a", "DEL a", "a changed, b tied"},
    /* Commands without keys. */
    {"SET a 1|FUNCTION LOAD x", "FUNCTION LOAD x|SCRIPT FLUSH", "FUNCTION keyless, a give-back"},
    {"SET a 1|SELECT 2|SET a 1|FLUSHDB", "", "2:a flushed, 2:FLUSHDB keyless, a give-back"},
    {"SET a 1|SWAPDB 0 1|SELECT 3|SET b 1", "", "a flushed, SWAPDB keyless, 3:b give-back"},
    {"SELECT 3|SET b 1|EVAL x 1 a", "", "3:b flushed, 3:EVAL keyless"},
    {"SET a 1|SELECT 2|SET a 1", "SELECT 2|FLUSHDB", "2:a changed, a give-back"},
    {"SET a 1|SELECT 2|SET a 1", "FLUSHALL", "a changed, 2:a changed"},
    {"SET a 1", "EVAL x 1 b", "a changed"},
    /* Commands whose keys are not known. */
    {"NEWCOMMAND x a y|SET a 1|SET b 1", "", "x keys, a keys, b give-back"},
    {"SET a 1|SET b 1", "NEWCOMMAND x a", "a changed, b give-back"},
    {"SORT a BY w_* STORE b|INCR b|LPUSH a 1", "", "b keys, a give-back"},
    {"XADD s IDMPAUTO p 7-0 f v|XADD t MAXLEN 0 IDMP p i 7-0 f v|XADD u 7-0 IDMPAUTO v", "",
     "s command, t command, u give-back"},
    {"PEXPIREAT a soon|INCR a", "", "a expiry"},
    {"RESTORE a 0 #set-with-expiring-members", "", "a expiry"},
    /* An earlier give-back counts only if its marker's write count covers all writes of the key. */
    {"INCR a|INCR b", "MULTI|SET marker: 2|DEL marker:|INCR a|EXEC|INCR a", "a given, b give-back"},
    {"INCR a|INCR a", "MULTI|SET marker: 1|DEL marker:|INCR a|EXEC", "a changed"},
};

static void example_streams_give_expected_plans(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++)
		expect_rows(fixture_with(stream_to_buffer(examples[i].old), examples[i].newer,
					 (struct plan_options){0}),
			    examples[i].rows);
}

static void incomplete_stream_prevents_give_back(void **state)
{
	struct fixture s = fixture_with(stream_to_buffer("SET a 1|DEL b|SET c 1"), "DEL b|SET c 2",
					(struct plan_options){0});

	(void)state;
	check_all(&s, false);
	expect_rows(s, "a unproven, b unproven, c changed");
	expect_rows(fixture_with(stream_to_buffer("SET a 1|DEL b"), "DEL b",
				 (struct plan_options){.has_gap = true}),
		    "a gap, b gap");
}

static void write_to_unknown_database_excludes_keys_of_same_name(void **state)
{
	struct write_buffer *buffer = write_buffer_new(STREAM_ROOM);
	struct buf bytes = BUF_INIT;

	(void)state;
	stream_add(&bytes, "SET a 1|SELECT 3|SET a 1|SET b 1");
	assert_true(write_buffer_feed(buffer, bytes.data, bytes.len, STREAM_WALL_MS));
	expect_rows(fixture_with(buffer, "", (struct plan_options){0}),
		    "-1:a database, 3:a database, 3:b give-back");
	buf_free(&bytes);
}

static void older_new_master_gets_only_single_write_groups(void **state)
{
	(void)state;
	expect_rows(fixture_with(stream_to_buffer("INCR a|INCR a|INCR b"), "",
				 (struct plan_options){.target_is_older = true}),
		    "a version, b give-back");
}

static void cross_slot_group_is_not_given_back(void **state)
{
	(void)state;
	expect_rows(fixture_with(stream_to_buffer("MULTI|SET a 1|SET b 1|EXEC|MSET {x}1 1 {x}2 1|"
						  "MULTI|DEL c|DEL d|EXEC"),
				 "", (struct plan_options){.slot_of = slot_of_key}),
		    "a slots, b slots, {x}1 give-back, {x}2 give-back, c give-back, d give-back");
}

static void oversized_group_is_not_given_back(void **state)
{
	struct buf lines = BUF_INIT;
	struct fixture s;

	(void)state;
	for (int i = 0; i < GROUP_KEYS_MAX; i++)
		buf_addf(&lines, "MSET all 1 k%d 1|", i);
	buf_addstr(&lines, "SET other 1");
	s = fixture_with(stream_to_buffer(lines.data), "", (struct plan_options){0});
	assert_int_equal(s.plan->totals.left_keys[REASON_SIZE], GROUP_KEYS_MAX + 1);
	assert_int_equal(s.plan->totals.writes[PLAN_GIVE], 1);
	fixture_done(&s);
	buf_free(&lines);
}

/* A worker that pops a job must find the job's data. */
static void queue_is_applied_after_its_job_data(void **state)
{
	struct fixture s = fixture_with(stream_to_buffer("SET j1 x|RPUSH q j1|SET j2 x|RPUSH q j2"),
					"", (struct plan_options){0});

	(void)state;
	assert_int_equal(s.plan->group_count, 3);
	assert_memory_equal(plan_member(s.plan, &s.plan->groups[2], 0).name.data, "q", 1);
	assert_string_equal(s.plan->commands[0].name, "rpush");
	assert_int_equal(s.plan->commands[0].count, 2);
	fixture_done(&s);
}

/* --- compared with a naive algorithm ---------------------------------------------------------- */

#define RANDOM_WRITES 24
#define RANDOM_KEYS   20

struct random_write {
	bool keys[RANDOM_KEYS];
	unsigned transaction;
};

static unsigned random_below(unsigned *seed, unsigned limit)
{
	*seed = *seed * 1103515245 + 12345;
	return (*seed >> 16) % limit;
}

static unsigned random_stream(unsigned *seed, struct random_write *writes, unsigned max_writes,
			      struct buf *bytes)
{
	unsigned count = random_below(seed, max_writes + 1), transaction = 0;

	for (unsigned i = 0; i < count; i++) {
		unsigned keys = 1 + random_below(seed, 2) * random_below(seed, 3),
			 change = random_below(seed, 6);

		if (change == 0 && !transaction) {
			transaction = i + 1;
			stream_add(bytes, "MULTI");
		} else if (change < 3 && transaction) {
			transaction = 0;
			stream_add(bytes, "EXEC");
		}
		writes[i] = (struct random_write){.transaction = transaction};
		buf_addf(bytes, "*%u\r\n$4\r\nMSET\r\n", 1 + 2 * keys);
		for (unsigned k = 0; k < keys; k++) {
			unsigned key = random_below(seed, RANDOM_KEYS);

			writes[i].keys[key] = true;
			buf_addf(bytes, "$1\r\n%c\r\n$1\r\nv\r\n", 'a' + (int)key);
		}
	}
	if (transaction)
		stream_add(bytes, "EXEC");
	return count;
}

static bool belong_together(const struct random_write *one, const struct random_write *other)
{
	for (unsigned k = 0; k < RANDOM_KEYS; k++)
		if (one->keys[k] && other->keys[k])
			return true;
	return one->transaction && one->transaction == other->transaction;
}

/* Reference algorithm: spreads conflicts between related writes until nothing changes. */
static void find_conflicts_naively(const struct random_write *old, unsigned count,
				   const struct random_write *newer, unsigned newer_count,
				   bool *collides)
{
	for (unsigned i = 0; i < count; i++) {
		collides[i] = false;
		for (unsigned k = 0; k < newer_count; k++)
			for (unsigned key = 0; key < RANDOM_KEYS; key++)
				collides[i] |= old[i].keys[key] && newer[k].keys[key];
	}
	for (bool again = true; again;) {
		again = false;
		for (unsigned i = 0; i < count; i++)
			for (unsigned k = 0; k < count; k++)
				if (collides[i] && !collides[k] &&
				    belong_together(&old[i], &old[k]))
					collides[k] = again = true;
	}
}

static struct write_buffer *buffer_of(const struct buf *bytes)
{
	struct write_buffer *k = write_buffer_new(STREAM_ROOM);

	write_buffer_set_first_db(k, 0);
	assert_true(write_buffer_feed(k, buf_str(bytes), bytes->len, STREAM_WALL_MS));
	return k;
}

static void random_plans_match_naive_algorithm(void **state)
{
	struct random_write writes[RANDOM_WRITES], newer_writes[RANDOM_WRITES];
	bool collides[RANDOM_WRITES];
	size_t given = 0, left = 0;

	(void)state;
	for (unsigned round = 1; round <= 1000; round++) {
		unsigned seed = round;
		struct buf bytes = BUF_INIT, newer = BUF_INIT;
		unsigned count = random_stream(&seed, writes, RANDOM_WRITES, &bytes);
		unsigned newer_count = random_stream(&seed, newer_writes, 4, &newer);
		struct fixture s = fixture_of(buffer_of(&bytes), &newer, &(struct plan_options){0});
		const struct plan *p = s.plan;

		find_conflicts_naively(writes, count, newer_writes, newer_count, collides);
		assert_int_equal(p->totals.writes[PLAN_GIVE] + p->totals.writes[PLAN_LEAVE], count);
		for (const struct plan_group *g = p->groups; g < p->groups + p->group_count; g++)
			for (size_t i = g->first_write; i < g->first_write + g->write_count; i++)
				if ((g->action == PLAN_LEAVE) != collides[p->writes[i]] ||
				    (i > g->first_write && p->writes[i] <= p->writes[i - 1]))
					fail_msg("round %u, write %u", round, p->writes[i]);
		given += p->totals.writes[PLAN_GIVE];
		left += p->totals.writes[PLAN_LEAVE];
		fixture_done(&s);
		buf_free(&bytes);
		buf_free(&newer);
	}
	assert_true(given > 500 && left > 500);
}

static void expiry_of_set_members_is_never_repeated(void **state)
{
	static const char *const names[] = {"SADDEX", "SPEXPIREAT", "SPERSIST"};

	(void)state;
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		const struct command_arg argv[] = {{names[i], strlen(names[i])}, {"a", 1}};
		const struct buffered_write w = {.argc = 2, .argv = argv};

		assert_true(effects_of(&w).is_malformed);
	}
}

static void bless_does_not_show_a_keys_type(void **state)
{
	const struct command_arg argv[] = {{"BLESS", 5}, {"SET", 3}, {"a", 1}, {"NO-EVICT", 8}};
	const struct buffered_write w = {.argc = 4, .argv = argv};

	(void)state;
	assert_true(effects_of(&w).ignores_type);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(bless_does_not_show_a_keys_type),
	    cmocka_unit_test(expiry_of_set_members_is_never_repeated),
	    cmocka_unit_test(example_streams_give_expected_plans),
	    cmocka_unit_test(incomplete_stream_prevents_give_back),
	    cmocka_unit_test(write_to_unknown_database_excludes_keys_of_same_name),
	    cmocka_unit_test(older_new_master_gets_only_single_write_groups),
	    cmocka_unit_test(cross_slot_group_is_not_given_back),
	    cmocka_unit_test(oversized_group_is_not_given_back),
	    cmocka_unit_test(queue_is_applied_after_its_job_data),
	    cmocka_unit_test(random_plans_match_naive_algorithm),
	};

	return cmocka_run_group_tests(tests, load_rules, free_rules);
}
