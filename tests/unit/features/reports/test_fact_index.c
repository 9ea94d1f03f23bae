/* The index of an incident's facts answers as a scan of all facts does. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "features/reports/fact_index.h"

#define LAST_MS 12

/* The long fault outlasts those that start after it. */
static const struct incident_fact facts[] = {
    {.kind = IF_STATE, .from_ms = 5, .to_ms = 5},
    {.kind = IF_FAULT, .from_ms = 4, .to_ms = 4},
    {.kind = IF_FAULT, .from_ms = 11, .to_ms = 11},
    {.kind = IF_NO_MASTER, .from_ms = 3, .to_ms = 6},
    {.kind = IF_FAULT, .from_ms = 2, .to_ms = 8},
    {.kind = IF_FAULT, .from_ms = 4, .to_ms = 5},
};
#define FACT_COUNT (sizeof(facts) / sizeof(facts[0]))

static void assert_same_as_scan(const struct fact_index *index, enum fact_kind kind,
				int64_t from_ms, int64_t to_ms)
{
	struct fact_range range = fact_index_starting(index, kind, from_ms, to_ms);
	size_t starting = 0;
	bool has = false;

	for (const struct incident_fact *f = facts; f < facts + FACT_COUNT; f++) {
		has |= f->kind == kind && f->from_ms <= to_ms && f->to_ms >= from_ms;
		starting += f->kind == kind && f->from_ms <= to_ms && f->from_ms >= from_ms;
	}
	assert_int_equal(fact_index_has(index, kind, from_ms, to_ms), has);
	for (const struct indexed_fact *i = range.first; i < range.end; i++, starting--) {
		assert_int_equal(i->fact->kind, kind);
		assert_true(i->fact->from_ms >= from_ms && i->fact->from_ms <= to_ms);
	}
	assert_int_equal(starting, 0);
}

static void every_kind_and_period_agrees_with_a_scan(void **state)
{
	struct fact_index index;

	(void)state;
	fact_index_init(&index, facts, FACT_COUNT);
	for (enum fact_kind kind = 0; kind <= IF_STATE; kind++) {
		assert_same_as_scan(&index, kind, INT64_MIN, INT64_MAX);
		for (int64_t from_ms = 0; from_ms <= LAST_MS; from_ms++)
			for (int64_t to_ms = 0; to_ms <= LAST_MS; to_ms++)
				assert_same_as_scan(&index, kind, from_ms, to_ms);
	}
	fact_index_done(&index);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(every_kind_and_period_agrees_with_a_scan)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
