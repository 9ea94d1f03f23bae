/* Acknowledgements that outlive a restart: what is read is what was written, and only what it was about is known again. */
#include "config.h"

#include <stdio.h>

#include "analysis/alert/saved_acks.h"
#include "base/buf.h"
#include "tests/unit/helpers/worlds.h"

static struct saved_ack acks[SAVED_ACKS_MAX];

static uint32_t seed = 7;

static unsigned below(unsigned limit)
{
	seed = seed * 1103515245 + 12345;
	return (seed >> 16) % limit;
}

static void any_name(char *out, size_t size)
{
	static const char *const parts[] = {"my", "master", " ",         "\"", "\\",
					    "é",  ":",      "127.0.0.1", "#",  "0"};
	size_t len = 0;

	for (unsigned i = below(8); i > 0 && len + 10 < size; i--)
		len += (size_t)snprintf(out + len, size - len, "%s", parts[below(10)]);
	out[len] = '\0';
}

static struct saved_ack any_ack(void)
{
	struct saved_ack a = {.noted_wall_ms =
				  INT64_C(1795170667120) + below(30000) * INT64_C(86400007),
			      .health = HEALTH_UNKNOWN + below(3),
			      .kind = below(ALERT_COUNT)};

	a.until_wall_ms = a.noted_wall_ms + 1 + below(ACK_SECONDS_MAX) * INT64_C(1000);
	any_name(a.deployment, sizeof(a.deployment));
	any_name(a.subject, sizeof(a.subject));
	any_name(a.by, sizeof(a.by));
	return a;
}

static struct buf written(const struct saved_ack *from, size_t count)
{
	struct buf text = BUF_INIT;

	buf_addstr(&text, SAVED_ACKS_HEADER);
	for (size_t i = 0; i < count; i++)
		saved_ack_format(&from[i], &text);
	return text;
}

static void what_was_written_is_read(void **state)
{
	struct saved_ack a;
	struct buf text;
	size_t count;

	(void)state;
	for (int i = 0; i < 2000; i++) {
		a = any_ack();
		text = written(&a, 1);
		assert_true(saved_acks_parse(buf_str(&text), acks, &count));
		assert_int_equal(count, 1);
		assert_int_equal(acks[0].until_wall_ms, a.until_wall_ms);
		assert_int_equal(acks[0].kind, a.kind);
		assert_string_equal(acks[0].subject, a.subject);
		buf_free(&text);
	}
}

/* Whatever it takes, it would write the same. */
static void damage_is_refused(void **state)
{
	static const char bytes[] = "\t\n 09-:TZ\x1b\xff"
				    "aé";
	size_t taken = 0, count;

	(void)state;
	for (int i = 0; i < 20000; i++) {
		struct saved_ack some[2] = {any_ack(), any_ack()};
		struct buf text = written(some, 2), again;

		for (unsigned changes = 1 + below(3); changes > 0; changes--)
			text.data[below((unsigned)text.len)] = bytes[below(sizeof(bytes) - 1)];
		if (saved_acks_parse(buf_str(&text), acks, &count)) {
			again = written(acks, count);
			assert_string_equal(buf_str(&text), buf_str(&again));
			buf_free(&again);
			taken++;
		}
		buf_free(&text);
	}
	assert_in_range(taken, 1, 19000);
}

static void single_lines(void **state)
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

static struct saved_ack of_master(const struct world *w, int64_t noted_wall_ms)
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

static void only_what_it_was_about(void **state)
{
	struct world w = sentinel_world();
	const struct deployment *d = only_deployment(&w);
	int64_t started = wall(&w);
	struct saved_ack a = of_master(&w, started - 60000);

	(void)state;
	assert_false(saved_ack_still_applies(w.m, d, &a, started));
	link_lost(&w, 21001);
	tick(&w, 3000);
	assert_true(saved_ack_still_applies(w.m, d, &a, started));
	/* It died while nobody watched, after the other time. */
	assert_false(saved_ack_still_applies(w.m, d, &a, started + 30000));
	a.kind = ALERT_DATA_LOSS;
	assert_false(saved_ack_still_applies(w.m, d, &a, started));
	a = of_master(&w, started - 60000);
	a.health = HEALTH_WARNING; /* it is worse now */
	assert_false(saved_ack_still_applies(w.m, d, &a, started));
	a = of_master(&w, started - 60000);
	snprintf(a.deployment, sizeof(a.deployment), "another");
	assert_false(saved_ack_still_applies(w.m, d, &a, started));
	world_end(&w);
}

static void it_holds_again(void **state)
{
	struct world w = sentinel_world();
	struct saved_ack a = of_master(&w, wall(&w) - 60000);
	struct action_facts facts = {.name = ACTION_ACK, .operator_name = "bob", .outcome = ""};
	struct buf line = BUF_INIT, again = BUF_INIT;
	struct observation o;

	(void)state;
	link_lost(&w, 21001);
	tick(&w, 3000);
	saved_ack_format(&a, &line);
	line.data[line.len - 1] = '\0';
	facts.command = line.data;
	o = observe(&w, ASK_ACTION, id_at(&w, 26001));
	o.u.action = &facts;
	apply(&w, &o);
	line.data[line.len - 1] = '\n';
	saved_acks_format(w.m, &again);
	assert_string_equal(buf_str(&again), buf_str(&line));
	buf_free(&line);
	buf_free(&again);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(what_was_written_is_read),
	    cmocka_unit_test(damage_is_refused),
	    cmocka_unit_test(single_lines),
	    cmocka_unit_test(only_what_it_was_about),
	    cmocka_unit_test(it_holds_again),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
