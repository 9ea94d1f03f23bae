/* Which selections an action fits. */
#include "tests/unit/helpers/actions.h"

#include "actions/action/fitting.h"
#include "actions/setting/set_setting.h"
#include "base/text.h"

/* Returns the ports that are offered without a selection; a group is "group". */
static const char *offered(const struct world *w, const struct action_kind *kind,
			   const char *setting)
{
	static char text[SENTENCE_BYTES];
	const struct action_context on = {.deployment_id = only_deployment(w)->id,
					  .setting = {.name = setting}};
	struct action_fits fits;

	assert_false(action_fits(kind, &on, w->m, w->now));
	action_fits_find(kind, &on, w->m, w->now, &fits);
	text_format(text, sizeof(text), "%s", fits.count == 0 ? fits.shared_obstacle : "");
	for (size_t i = 0; i < fits.count; i++) {
		const struct node *n = model_node(w->m, fits.items[i].node_id);

		assert_true(action_fits(kind, &fits.items[i], w->m, w->now));
		if (n)
			text_append(text, sizeof(text), "%u ", n->addr.port);
		else
			text_append(text, sizeof(text), "group ");
	}
	action_fits_free(&fits);
	return text;
}

static void test_cluster(void **state)
{
	struct world w = cluster_world();

	(void)state;
	assert_string_equal(offered(&w, &action_failover, NULL), "7004 7005 7006 ");
	assert_string_equal(offered(&w, &action_set_setting, "maxmemory"), "7001 7002 7003 ");
	assert_string_equal(offered(&w, &action_bgsave, NULL), "7001 7004 7002 7005 7003 7006 ");
	assert_has(offered(&w, &action_set_setting, "replica-priority"), "no effect in a cluster");
	link_lost(&w, 7001);
	assert_string_equal(offered(&w, &action_bgsave, NULL), "7004 7002 7005 7003 7006 7001 ");
	world_end(&w);
}

static void test_sentinel(void **state)
{
	struct world w = known_world();

	(void)state;
	assert_string_equal(offered(&w, &action_set_quorum, NULL), "group ");
	assert_string_equal(offered(&w, &action_set_setting, "replica-priority"),
			    "21001 21002 21003 ");
	assert_has(offered(&w, &action_forget, NULL), "under Sentinel, type :reset");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_cluster),
	    cmocka_unit_test(test_sentinel),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
