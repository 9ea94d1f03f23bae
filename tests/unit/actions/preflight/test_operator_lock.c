/* Tests the lock between operators, on generated replies to CLIENT LIST. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "actions/preflight/operator_lock.h"
#include "base/buf.h"

#define OPERATORS 4

static struct operator_lock lock_of(enum lock_rank rank, uint64_t token, const char *group)
{
	struct operator_lock lock = {.rank = rank, .token = token};

	operator_lock_identify(&lock, group, "on\033call from 10.0.0.9", "bastion.example.com");
	return lock;
}

static void add_client(struct buf *list, const struct operator_lock *lock, int age_s, int idle_s)
{
	char name[LOCK_NAME_BYTES];

	buf_addf(list, "id=7 name=%s age=%d idle=%d flags=N\n", operator_lock_name(lock, name),
		 age_s, idle_s);
}

static char rival[LOCK_OPERATOR_BYTES];

static enum lock_result against(struct operator_lock own, struct operator_lock holder,
				bool is_sentinel, int age_s, int idle_s)
{
	struct buf list = BUF_INIT;
	enum lock_result result;

	holder.is_held = true;
	buf_addstr(&list,
		   "id=5 name= age=1 idle=1 flags=N\nid=6 name=redoubt-lock:x age=1 flags=N\n");
	add_client(&list, &holder, age_s, idle_s);
	result = operator_lock_check(&own, is_sentinel, list.data, list.len, rival);
	buf_free(&list);
	return result;
}

/* Each operator sets a name, lists the clients and acts on the reply, at random moments. */
static int count_winners(uint64_t random)
{
	enum { ABSENT, NAMED, LISTED, HOLDS, GAVE_UP } states[OPERATORS] = {ABSENT};
	struct operator_lock locks[OPERATORS];
	enum lock_result results[OPERATORS] = {LOCK_FREE};
	int winners = 0;

	for (int turn = 0; turn < 300; turn++) {
		struct buf list = BUF_INIT;

		random = random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
		size_t i = (random >> 33) % OPERATORS;

		if (states[i] == ABSENT) {
			locks[i] = lock_of(LOCK_OPERATOR, random, "mymaster");
			states[i] = NAMED;
		} else if (states[i] == NAMED) {
			for (size_t k = 0; k < OPERATORS; k++)
				if (states[k] != ABSENT && states[k] != GAVE_UP)
					add_client(&list, &locks[k], 0, 0);
			results[i] =
			    operator_lock_check(&locks[i], true, list.data, list.len, rival);
			states[i] = LISTED;
		} else if (states[i] == LISTED && results[i] == LOCK_FREE) {
			locks[i].is_held = true;
			states[i] = HOLDS;
			winners++;
		} else if (states[i] == LISTED) {
			states[i] = results[i] == LOCK_TAKEN ? GAVE_UP : NAMED;
		}
		buf_free(&list);
	}
	return winners;
}

static void exactly_one_operator_wins_in_any_order(void **state)
{
	(void)state;
	for (unsigned seed = 0; seed < 2000; seed++)
		if (count_winners(seed) != 1)
			fail_msg("seed %u: %d winners", seed, count_winners(seed));
}

static void lock_names_its_holder_until_it_expires(void **state)
{
	struct operator_lock own = lock_of(LOCK_OPERATOR, 1, "a"),
			     other = lock_of(LOCK_OPERATOR, 2, "a");

	(void)state;
	assert_int_equal(against(own, other, true, 500, LOCK_EXPIRY_S), LOCK_TAKEN);
	assert_string_equal(rival, "on_call@bastion");
	assert_int_equal(against(own, other, true, 500, LOCK_EXPIRY_S + 1), LOCK_FREE);
	assert_int_equal(against(own, lock_of(LOCK_GUARD, 0, "a"), true, 0, 0), LOCK_TAKEN);
	assert_string_equal(rival, "the guard of on_call@bastion");
}

static void sentinel_has_one_lock_per_master(void **state)
{
	struct operator_lock own = lock_of(LOCK_OPERATOR, 1, "a"),
			     other = lock_of(LOCK_OPERATOR, 2, "b");

	(void)state;
	assert_int_equal(against(own, other, true, 0, 0), LOCK_FREE);
	assert_int_equal(against(own, other, false, 0, 0), LOCK_TAKEN);
}

static void emergency_yields_only_to_a_recent_emergency(void **state)
{
	struct operator_lock own = lock_of(LOCK_EMERGENCY, 1, "a"),
			     other = lock_of(LOCK_EMERGENCY, 2, "a");

	(void)state;
	own.yields_to = LOCK_EMERGENCY;
	assert_int_equal(against(own, lock_of(LOCK_OPERATOR, 2, "a"), true, 0, 0), LOCK_FREE);
	assert_int_equal(against(own, other, true, LOCK_EXPIRY_S, 0), LOCK_TAKEN);
	assert_int_equal(against(own, other, true, LOCK_EXPIRY_S + 1, 0), LOCK_FREE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(exactly_one_operator_wins_in_any_order),
	    cmocka_unit_test(lock_names_its_holder_until_it_expires),
	    cmocka_unit_test(sentinel_has_one_lock_per_master),
	    cmocka_unit_test(emergency_yields_only_to_a_recent_emergency),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
