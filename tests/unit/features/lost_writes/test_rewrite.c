/* Tests how lost writes are rewritten for replay. tests/differential checks the results against
 * real servers. */
#include "config.h"

#include "features/lost_writes/dump_payload.h"
#include "features/lost_writes/export.h"
#include "tests/unit/features/lost_writes/stream_rules.h"

#define FAR "32503680000000"

/* A current server version. On its clock, the test's writes arrived at 2 ms. */
static const struct rewrite_target current = {
    .has_pxat = true, .has_xx = true, .latest_ms = 1000, .clock_ahead_ms = 2 - STREAM_WALL_MS};

static void add_command(int db, size_t argc, const struct command_arg *argv, void *owner)
{
	struct buf *out = owner;

	buf_addstr(out, out->len > 0 ? "|" : "");
	if (db != 0)
		buf_addf(out, "%d:", db);
	for (size_t i = 0; i < argc; i++)
		buf_addf(out, "%s%.*s", i > 0 ? " " : "", (int)argv[i].len, argv[i].data);
}

/* Checks the rewritten commands for `lines`, which must form one key group. base_ms is the expiry
 * of every pre-existing hash field. `expected` is NULL if no exact rewrite should exist. */
static void expect(const char *lines, const struct rewrite_target *target, int64_t base_ms,
		   const char *expected)
{
	struct write_buffer *buffer = stream_to_buffer(lines);
	struct plan *p = plan_new(buffer, rules, &(struct plan_options){0});
	struct rewrite *r = rewrite_new(p, &p->groups[0], target);
	struct field_expiry *fields = rewrite_fields(r);
	struct buf text = BUF_INIT;
	struct command_arg name;
	size_t key;

	assert_int_equal(p->group_count, 1);
	for (size_t i = 0; fields && field_expiry_base(fields, i, &key, &name); i++)
		field_expiry_set_base(fields, i, base_ms);
	assert_int_equal(rewrite_start(r), expected != NULL);
	while (rewrite_next(r, add_command, &text))
		continue;
	if (expected)
		assert_string_equal(text.data, expected);
	buf_free(&text);
	rewrite_free(r);
	plan_free(p);
	write_buffer_free(buffer);
}

static void key_expiry_is_set_after_last_write(void **state)
{
	static const char *const examples[][2] = {
	    {"SET a 1 PXAT 5", "SET a 1 PXAT 5"},
	    {"PEXPIREAT a 5|PERSIST a", "PEXPIREAT a " FAR "|PERSIST a"},
	    {"INCR a|PEXPIREAT a 5 GT|INCR a", "INCR a|PEXPIREAT a " FAR "|INCR a|PEXPIREAT a 5"},
	    {"PEXPIREAT a 5|LPOP a|RPUSH a x",
	     "PEXPIREAT a " FAR "|LPOP a|RPUSH a x|PEXPIREAT a 5 XX"},
	    {"SET a PXAT PXAT 5|SET a 2 KEEPTTL",
	     "SET a PXAT PXAT " FAR "|SET a 2 KEEPTTL|PEXPIREAT a 5"},
	    {"SET a 1 PXAT 5|SET a 2", "SET a 1 PXAT " FAR "|SET a 2"},
	    {"SET a 1 PXAT 5|RENAME a b", "SET a 1 PXAT " FAR "|RENAME a b|PEXPIREAT b 5"},
	    {"SET b 1 PXAT 5|RENAME a b", "SET b 1 PXAT " FAR "|RENAME a b"},
	    {"RESTORE a 5 x ABSTTL|COPY a b DB 2",
	     "RESTORE a " FAR " x ABSTTL|COPY a b DB 2|PEXPIREAT a 5|2:PEXPIREAT b 5"},
	    {"XADD s 7-0 f v|XADD s IDMP p i * f v|XADD s IDMPAUTO p * f v", "XADD s 7-0 f v"},
	    {"XADD s NOMKSTREAM MINID = 3 LIMIT 9 7-0 LIMIT v|XTRIM s MAXLEN = 0 LIMIT 9",
	     "XADD s NOMKSTREAM MINID = 3 7-0 LIMIT v|XTRIM s MAXLEN = 0"},
	    {"MSETEX 1 a 1 EXAT 5|INCR a", "MSETEX 1 a 1 PXAT " FAR "|INCR a|PEXPIREAT a 5000"},
	    {"XADD s MAXLEN = 5 IDMP p i 7-0 f v",
	     "XADD s MAXLEN = 5 7-0 f v|XIDMPRECORD s p i 7-0"},
	    {"MSETEX 2 a 1 b 2 PXAT 5|DEL a", "MSETEX 2 a 1 b 2 PXAT " FAR "|DEL a|PEXPIREAT b 5"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++)
		expect(examples[i][0], &current, 0, examples[i][1]);
}

static void field_expiry_is_set_after_last_write(void **state)
{
	static const char *const examples[][2] = {
	    {"HSETEX h PXAT 5 FIELDS 2 a 1 b 1|HSET h a 2|HINCRBY h b 1|RENAME h i",
	     "HSETEX h PXAT " FAR " FIELDS 2 a 1 b 1|HSET h a 2|HINCRBY h b 1|RENAME h i|"
	     "HPEXPIREAT i 5 XX FIELDS 1 b"},
	    {"HSETEX h PXAT 9 FIELDS 1 a 1|HSET h b 1|HPEXPIREAT h 5 NX FIELDS 2 a b|HDEL h a",
	     "HSETEX h PXAT " FAR " FIELDS 1 a 1|HSET h b 1|HPEXPIREAT h " FAR
	     " FIELDS 1 b|HDEL h a|HPEXPIREAT h 5 XX FIELDS 1 b"},
	    {"HPEXPIREAT h 5 FIELDS 1 a|SUNIONSTORE h s",
	     "HPEXPIREAT h " FAR " FIELDS 1 a|SUNIONSTORE h s"},
	    /* No exact rewrite: the effect of NX depends on whether field `a` existed before. */
	    {"HPEXPIREAT h 5 FIELDS 2 a b|HINCRBY h a 1|HPEXPIREAT h 9 NX FIELDS 2 a b", NULL},
	    /* No exact rewrite: field `a` may have expired before HPERSIST ran. */
	    {"HSETEX h PXAT 1 FIELDS 1 a 1|HPERSIST h FIELDS 2 a b", NULL},
	    {"HSETEX h PXAT 1 FIELDS 1 a 1|HPERSIST h FIELDS 2 a b|HDEL h a",
	     "HSETEX h PXAT " FAR " FIELDS 1 a 1|HPERSIST h FIELDS 2 a b|HDEL h a"},
	    {"RESTORE h 0 \x18x|HINCRBY h a 1", NULL},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++)
		expect(examples[i][0], &current, 0, examples[i][1]);
}

static void expiry_conditions_use_field_times_of_new_master(void **state)
{
	static const char lines[] = "HPEXPIREAT h 5000 GT FIELDS 2 a b|HDEL h a";
	struct rewrite_target target = current;

	(void)state;
	target.has_expiring_fields = true;
	expect(lines, &target, 9000, "HDEL h a");
	expect(lines, &target, 4000,
	       "HPEXPIREAT h " FAR " FIELDS 2 a b|HDEL h a|HPEXPIREAT h 5000 XX FIELDS 1 b");
}

/* Valkey replicates all named fields, also those that did not meet the condition. */
static void field_gets_an_expiry_only_if_it_meets_the_condition(void **state)
{
	static const struct {
		const char *condition;
		int64_t base_ms;
		bool is_met;
	} examples[] = {
	    {"NX", FIELD_NO_EXPIRY, true},
	    {"NX", 4000, false},
	    {"XX", FIELD_NO_EXPIRY, false},
	    {"XX", 9000, true},
	    {"GT", 4999, true},
	    {"GT", 5000, false},
	    {"GT", FIELD_NO_EXPIRY, false},
	    {"LT", 5001, true},
	    {"LT", 5000, false},
	    {"LT", FIELD_NO_EXPIRY, true},
	    {"LT", FIELD_ABSENT, false},
	};
	struct rewrite_target target = current;
	char lines[100];

	(void)state;
	target.has_expiring_fields = true;
	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
		snprintf(lines, sizeof(lines), "HPEXPIREAT h 5000 %s FIELDS 2 a b|HDEL h a",
			 examples[i].condition);
		expect(lines, &target, examples[i].base_ms,
		       examples[i].is_met ? "HPEXPIREAT h " FAR " FIELDS 2 a b|HDEL h a|"
					    "HPEXPIREAT h 5000 XX FIELDS 1 b"
					  : "HDEL h a");
	}
}

/* The old master replicated the command, so its only field met the condition there. */
static void single_field_always_gets_its_expiry(void **state)
{
	struct rewrite_target target = current;

	(void)state;
	target.has_expiring_fields = true;
	expect("HPEXPIREAT h 5000 GT FIELDS 1 a|HSET h b 1", &target, 9000,
	       "HPEXPIREAT h " FAR " FIELDS 1 a|HSET h b 1|HPEXPIREAT h 5000 XX FIELDS 1 a");
	expect("HPEXPIREAT h 5000 XX FIELDS 1 a|HSET h b 1", &target, FIELD_NO_EXPIRY,
	       "HPEXPIREAT h " FAR " FIELDS 1 a|HSET h b 1|HPEXPIREAT h 5000 XX FIELDS 1 a");
}

static void older_servers_get_only_supported_options(void **state)
{
	struct rewrite_target target = {.has_pxat = true, .now_ms = 100, .latest_ms = 1000};

	(void)state;
	expect("PEXPIREAT a 5000|LPOP a", &target, 0, "PEXPIREAT a 5000|LPOP a");
	expect("PEXPIREAT a 500|LPOP a", &target, 0, NULL);
	target.has_pxat = false;
	expect("SET a 1 PXAT 500", &target, 0, "SET a 1 PX 400");
}

static void earliest_field_expiry_is_parsed_from_dump(void **state)
{
#define PAYLOAD(bytes, version)                                                                    \
	{                                                                                          \
		bytes version "\0checksum", sizeof(bytes version "\0checksum") - 1                 \
	}
	static const struct {
		struct command_arg payload;
		int64_t first_ms;
	} examples[] = {
	    {PAYLOAD("\x00\x01v", "\x0c"), INT64_MAX},
	    {PAYLOAD("\x19\x01\x02\0\0\0\0\0\0...", "\x0c"), 0x201},
	    {PAYLOAD("\x16\x02\x01g\xc0\x07\xff\xff\xff\xff\xff\xff\xff\xff"
		     "\x01h\xc3\x02\x09zz\x05\x01\0\0\0\0\0\0",
		     "\x50"),
	     0x105},
	    {PAYLOAD("\x16\x02\x01g\x01v", "\x50"), 0},
	    {PAYLOAD("\x16\x01\x02\0\0\0\0\0\0", "\x0c"), 0},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++)
		assert_int_equal(dump_first_field_expiry(&examples[i].payload),
				 examples[i].first_ms);
}

static bool put(const char *data, size_t len, void *owner)
{
	buf_add(owner, data, len);
	return true;
}

static struct buf export_all(struct write_buffer *buffer)
{
	struct plan *p = plan_new(buffer, rules, &(struct plan_options){0});
	struct buf bytes = BUF_INIT;
	struct exporter exporter = {.put = put, .owner = &bytes};

	for (size_t i = 0; i < p->group_count; i++) {
		struct rewrite *r = rewrite_new(p, &p->groups[i], &current);

		rewrite_start(r);
		export_group(&exporter, p, &p->groups[i], r);
		rewrite_free(r);
	}
	export_done(&exporter);
	plan_free(p);
	write_buffer_free(buffer);
	return bytes;
}

static void export_wraps_each_multi_write_group_in_transaction(void **state)
{
	struct buf file = export_all(stream_to_buffer("RPUSH q j|SET a 1|LPOP q|FLUSHALL|MOVE b 2|"
						      "SELECT 2|INCR b|INCR c|FUNCTION LOAD x"));
	struct buf expected = BUF_INIT;

	(void)state;
	stream_add(&expected,
		   "SELECT 0|SET a 1|MULTI|RPUSH q j|LPOP q|EXEC|"
		   "MULTI|MOVE b 2|SELECT 2|INCR b|EXEC|SELECT 2|INCR c|FUNCTION LOAD x");
	assert_string_equal(file.data, expected.data);
	buf_free(&expected);
	buf_free(&file);
}

static void export_marks_unknown_database(void **state)
{
	struct write_buffer *buffer = write_buffer_new(STREAM_ROOM);
	struct buf bytes = BUF_INIT, file;

	(void)state;
	stream_add(&bytes, "INCR a");
	assert_true(write_buffer_feed(buffer, bytes.data, bytes.len, STREAM_WALL_MS));
	file = export_all(buffer);
	assert_non_null(strstr(file.data, "MULTI\r\n" EXPORT_NO_DATABASE "\r\n*2\r\n$4\r\nINCR"));
	buf_free(&file);
	buf_free(&bytes);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(key_expiry_is_set_after_last_write),
	    cmocka_unit_test(field_expiry_is_set_after_last_write),
	    cmocka_unit_test(expiry_conditions_use_field_times_of_new_master),
	    cmocka_unit_test(field_gets_an_expiry_only_if_it_meets_the_condition),
	    cmocka_unit_test(single_field_always_gets_its_expiry),
	    cmocka_unit_test(older_servers_get_only_supported_options),
	    cmocka_unit_test(earliest_field_expiry_is_parsed_from_dump),
	    cmocka_unit_test(export_wraps_each_multi_write_group_in_transaction),
	    cmocka_unit_test(export_marks_unknown_database),
	};

	return cmocka_run_group_tests(tests, load_rules, free_rules);
}
