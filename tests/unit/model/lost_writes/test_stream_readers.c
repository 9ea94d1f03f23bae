/* Tests who may read a server's replication stream once a dashboard is detached. */
#include "config.h"

#include <string.h>

#include "model/lost_writes/stream_readers.h"
#include "tests/unit/helpers/captured.h"

#define SERVICE        "redoubt_tail_s0001_redoubt_bastion"
#define DASHBOARD      "redoubt_tail_d0002_anna_bastion"
#define DETACHED       "redoubt_tail_h0003_ben_bastion"
#define OTHER_DETACHED "redoubt_tail_h0004_ben_bastion"

static void add(struct info_facts *f, const char *name)
{
	stream_readers_add(f, name, strlen(name));
}

static bool admits(const struct info_facts *f, const char *name)
{
	return stream_readers_admit(f, (struct reader_counts){0}, name);
}

static void live_readers_displace_detached_ones(void **state)
{
	struct info_facts f = {0};

	(void)state;
	add(&f, DETACHED);
	add(&f, OTHER_DETACHED);
	assert_true(admits(&f, OTHER_DETACHED));
	add(&f, DASHBOARD);
	assert_string_equal(stream_readers_other(&f, ""), DASHBOARD);
	assert_true(admits(&f, DETACHED));
	assert_false(admits(&f, OTHER_DETACHED));
	add(&f, SERVICE);
	assert_string_equal(stream_readers_other(&f, ""), SERVICE);
	assert_true(admits(&f, DASHBOARD));
	assert_false(admits(&f, DETACHED));
}

static void a_dashboard_keeps_its_slot_while_it_detaches(void **state)
{
	char name[READER_NAME_BYTES] = DASHBOARD, text[READER_TEXT_BYTES];
	struct info_facts f = {0};

	(void)state;
	add(&f, SERVICE);
	add(&f, DASHBOARD);
	reader_name_detach(name);
	assert_true(admits(&f, name));
	assert_string_equal(reader_describe(name, text),
			    "the detached dashboard of anna on bastion");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(live_readers_displace_detached_ones),
	    cmocka_unit_test(a_dashboard_keeps_its_slot_while_it_detaches),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
