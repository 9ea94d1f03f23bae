/* Tests the file format of saved acknowledgements, and their restoration after a restart. */
#include "config.h"

#include <stdio.h>

#include "analysis/alert/saved_acks.h"
#include "base/buf.h"
#include "tests/unit/helpers/worlds.h"

static struct saved_ack acks[SAVED_ACKS_MAX];

static uint32_t seed = 7;

static unsigned random_below(unsigned limit)
{
	seed = seed * 1103515245 + 12345;
	return (seed >> 16) % limit;
}

static void random_name(char *out, size_t size)
{
	static const char *const parts[] = {"my", "master", " ",         "\"", "\\",
					    "é",  ":",      "127.0.0.1", "#",  "0"};
	size_t len = 0;

	for (unsigned i = random_below(8); i > 0 && len + 10 < size; i--)
		len += (size_t)snprintf(out + len, size - len, "%s", parts[random_below(10)]);
	out[len] = '\0';
}

static struct saved_ack random_ack(void)
{
	struct saved_ack a = {.noted_wall_ms =
				  INT64_C(1795170667120) + random_below(30000) * INT64_C(86400007),
			      .health = HEALTH_UNKNOWN + random_below(3),
			      .kind = random_below(ALERT_COUNT)};

	a.until_wall_ms = a.noted_wall_ms + 1 + random_below(ACK_SECONDS_MAX) * INT64_C(1000);
	random_name(a.deployment, sizeof(a.deployment));
	random_name(a.subject, sizeof(a.subject));
	random_name(a.by, sizeof(a.by));
	return a;
}

static struct buf format_file(const struct saved_ack *from, size_t count)
{
	struct buf text = BUF_INIT;

	buf_addstr(&text, SAVED_ACKS_HEADER);
	for (size_t i = 0; i < count; i++)
		saved_ack_format(&from[i], &text);
	return text;
}

static void acks_survive_format_and_parse(void **state)
{
	struct saved_ack a;
	struct buf text;
	size_t count;

	(void)state;
	for (int i = 0; i < 2000; i++) {
		a = random_ack();
		text = format_file(&a, 1);
		assert_true(saved_acks_parse(buf_str(&text), acks, &count));
		assert_int_equal(count, 1);
		assert_int_equal(acks[0].until_wall_ms, a.until_wall_ms);
		assert_int_equal(acks[0].kind, a.kind);
		assert_string_equal(acks[0].subject, a.subject);
		buf_free(&text);
	}
}

static void file_of_release_1_7_is_read(void **state)
{
	static const char text[] = "redoubt acknowledgements 1\n"
				   "2027-01-04T17:25:24.400Z\t2027-01-04T18:25:24.400Z\twarning\t"
				   "replica\t127.0.0.1:13101\t127.0.0.1:13101\tanna\n";
	size_t count;

	(void)state;
	assert_true(saved_acks_parse(text, acks, &count));
	assert_int_equal(count, 1);
	assert_int_equal(acks[0].noted_wall_ms, INT64_C(1799083524400));
	assert_int_equal(acks[0].until_wall_ms - acks[0].noted_wall_ms, 3600000);
	assert_int_equal(acks[0].health, HEALTH_WARNING);
	assert_int_equal(acks[0].kind, ALERT_REPLICA);
	assert_string_equal(acks[0].subject, "127.0.0.1:13101");
	assert_string_equal(acks[0].by, "anna");
}

/* Any file that the parser accepts must format back to the same text. */
static void corrupted_file_is_rejected_or_round_trips(void **state)
{
	static const char bytes[] = "\t\n 09-:TZ\x1b\xff"
				    "aé";
	size_t accepted = 0, count;

	(void)state;
	for (int i = 0; i < 20000; i++) {
		struct saved_ack some[2] = {random_ack(), random_ack()};
		struct buf text = format_file(some, 2), again;

		for (unsigned changes = 1 + random_below(3); changes > 0; changes--)
			text.data[random_below((unsigned)text.len)] =
			    bytes[random_below(sizeof(bytes) - 1)];
		if (saved_acks_parse(buf_str(&text), acks, &count)) {
			again = format_file(acks, count);
			assert_string_equal(buf_str(&text), buf_str(&again));
			buf_free(&again);
			accepted++;
		}
		buf_free(&text);
	}
	assert_in_range(accepted, 1, 19000);
}

static void malformed_lines_are_rejected(void **state)
{
#define NOTED "2026-12-23T20:30:00.000Z\t"
	static const char *const bad[] = {
	    "",
	    NOTED "2026-12-23T21:30:00.000Z\tcritical\tno-master\tshop\tmymaster",
	    NOTED "2026-12-23T21:30:00.000Z\tcritical\tno-master\tshop\tmymaster\tada\t",
	    NOTED "2026-12-23T21:30:00Z\tcritical\tno-master\tshop\tmymaster\tada",
	    NOTED "2026-12-23T19:30:00.000Z\tcritical\tno-master\tshop\tmymaster\tada",
	    NOTED "2027-12-23T21:30:00.000Z\tcritical\tno-master\tshop\tmymaster\tada",
	    NOTED "2026-12-23T21:30:00.000Z\tok\tno-master\tshop\tmymaster\tada",
	    NOTED "2026-12-23T21:30:00.000Z\tcritical\tnothing\tshop\tmymaster\tada",
	    NOTED "2026-12-23T21:30:00.000Z\tcritical\tno-master\tshop\tmy\x1b[2Jmaster\tada",
	};
	struct saved_ack a;

	(void)state;
	assert_true(saved_ack_parse(
	    NOTED "2026-12-23T21:30:00.000Z\tcritical\tno-master\tshop\tmymaster\tada", &a));
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		if (saved_ack_parse(bad[i], &a))
			fail_msg("%s is taken", bad[i]);
}

/* --- after a restart ----------------------------------------------------------------------------- */

static struct saved_ack master_ack(const struct world *w, int64_t noted_wall_ms)
{
	struct saved_ack a = {.noted_wall_ms = noted_wall_ms,
			      .until_wall_ms = noted_wall_ms + 3600000,
			      .health = HEALTH_CRITICAL,
			      .kind = ALERT_NO_MASTER,
			      .subject = "mymaster",
			      .by = "ada"};

	snprintf(a.deployment, sizeof(a.deployment), "%s", only_deployment(w)->name);
	return a;
}

static int64_t wall(const struct world *w)
{
	return observe(w, ASK_PING, 0).wall_ms;
}

static void saved_ack_applies_only_to_same_incident(void **state)
{
	struct world w = sentinel_world();
	const struct deployment *d = only_deployment(&w);
	int64_t started = wall(&w);
	struct saved_ack a = master_ack(&w, started - 60000);

	(void)state;
	assert_false(saved_ack_still_applies(w.m, d, &a, started));
	link_lost(&w, 21001);
	tick(&w, 3000);
	assert_true(saved_ack_still_applies(w.m, d, &a, started));
	/* The master failed after the acknowledgement and before redoubt started: a new
	 * incident. */
	assert_false(saved_ack_still_applies(w.m, d, &a, started + 30000));
	a.kind = ALERT_DATA_LOSS;
	assert_false(saved_ack_still_applies(w.m, d, &a, started));
	a = master_ack(&w, started - 60000);
	a.health = HEALTH_WARNING; /* the alert is now more severe than acknowledged */
	assert_false(saved_ack_still_applies(w.m, d, &a, started));
	a = master_ack(&w, started - 60000);
	snprintf(a.deployment, sizeof(a.deployment), "another");
	assert_false(saved_ack_still_applies(w.m, d, &a, started));
	world_end(&w);
}

static void saved_ack_is_restored_unchanged(void **state)
{
	struct world w = sentinel_world();
	struct saved_ack a = master_ack(&w, wall(&w) - 60000);
	union local_facts facts = saved_ack_to_facts(&a);
	struct buf line = BUF_INIT, again = BUF_INIT;
	struct observation o;

	(void)state;
	link_lost(&w, 21001);
	tick(&w, 3000);
	saved_ack_format(&a, &line);
	o = observe(&w, ASK_SAVED_ACK, id_at(&w, 26001));
	o.u.local = &facts;
	apply(&w, &o);
	saved_acks_format(w.m, &again);
	assert_string_equal(buf_str(&again), buf_str(&line));
	buf_free(&line);
	buf_free(&again);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(acks_survive_format_and_parse),
	    cmocka_unit_test(file_of_release_1_7_is_read),
	    cmocka_unit_test(corrupted_file_is_rejected_or_round_trips),
	    cmocka_unit_test(malformed_lines_are_rejected),
	    cmocka_unit_test(saved_ack_applies_only_to_same_incident),
	    cmocka_unit_test(saved_ack_is_restored_unchanged),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
