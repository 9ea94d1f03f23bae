/* The failover dialog's warning about a member that could not log in to the new master. */
#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/acl_said.h"

enum { MASTER = 21001, SUCCESSOR = 21002 };

#define GUARDED "user default on #" HASH_OF_NEW " ~* &* +@all"

static void assert_warning(const char *rules, const char *masterauth, const char *words)
{
	struct world w = known_world();

	apply_acl_list(&w, MASTER, rules);
	apply_acl_list(&w, SUCCESSOR, rules);
	if (masterauth)
		apply_replication_login(&w, MASTER, "", masterauth);
	struct action *a = open_on(&w, &action_failover, SUCCESSOR);

	assert_int_equal(has_line(a, "old master", words ? words : "masterauth"), words != NULL);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	action_free(a);
	world_end(&w);
}

static void a_refused_master_warns_without_blocking(void **state)
{
	(void)state;
	assert_warning(GUARDED, "", "21001 has no masterauth");
	assert_warning(GUARDED, "old", "21001 has a wrong masterauth");
}

static void an_accepted_or_unknown_login_is_silent(void **state)
{
	(void)state;
	assert_warning(GUARDED, "new", NULL);
	assert_warning(GUARDED, NULL, NULL);
	assert_warning("user default on nopass ~* &* +@all", "", NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_refused_master_warns_without_blocking),
	    cmocka_unit_test(an_accepted_or_unknown_login_is_silent),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
