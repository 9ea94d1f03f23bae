/* Filters: phrases, words, and their effect on the views. */
#include "config.h"

#include "base/text.h"
#include "features/doctor/doctor.h"
#include "tests/unit/helpers/named_hosts.h"
#include "tests/unit/helpers/worlds.h"

static void phrases_precede_words(void **state)
{
	static const char *const rows[] = {"+sdown master 6379", "+odown master 6379",
					   "+sdown replica 6380", "+sdown sentinel 26379",
					   "master was +sdown"};
	static const struct {
		const char *filter, *matches;
	} cases[] = {
	    {"", "01234"},
	    {"!", "01234"},
	    {"6379", "013"},
	    {"sdown master", "0"},
	    {"master sdown", "04"},
	    {" SDOWN  6379 ", "0"},
	    {"!sdown 6379", "1234"},
	    {"sdown|odown 6379", "01"},
	    {"6379 sdown|odown", "01"},
	    {"sdown 6380|odown 6379", "12"},
	    {"link down|replica", "2"},
	    {"odown 6380", ""},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct filter_state filter = {0};
		char found[16];

		do {
			found[0] = '\0';
			for (size_t k = 0; k < sizeof(rows) / sizeof(rows[0]); k++)
				if (filter_matches(cases[i].filter, &filter, rows[k], ""))
					text_append(found, sizeof(found), "%zu", k);
		} while (filter_choose_mode(&filter));
		assert_string_equal(found, cases[i].matches);
	}
}

static void views_find_words(void **state)
{
	static const struct {
		const struct view_ops *ops;
		const char *filter, *shown;
	} cases[] = {
	    {&topology_view, "10.0.0.2 eplic", "replica"},
	    {&map_view, "10.0.0.2 eplic", "6379"},
	    {&nodes_view, "10.0.0.2 eplic", "replica"},
	    {&replication_view, "10.0.0.2 ymaste", "mymaster"},
	    {&agreement_view, "aster myma", "mymaster"},
	    {&fleet_view, "aster myma", "mymaster"},
	    {&events_view, "10.0.0.1 sdown", "+sdown"},
	};
	struct world w = shown_set();

	(void)state;
	kill_master(&w);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char *text = draw_fresh(cases[i].ops, &w, cases[i].filter, 22, 120);

		assert_has(text, cases[i].shown);
		free(text);
	}
	world_end(&w);
}

/* Rows show names, raw replies have addresses, and either form must find both. */
static void views_find_names_and_addresses(void **state)
{
	static const struct view_ops *const views[] = {&topology_view, &map_view,   &nodes_view,
						       &doctor_view,   &fleet_view, &events_view,
						       &agreement_view};
	static const char *const forms[] = {"db-a", "10.0.0.1", "10.0.0.1:6379", "db-a.example"};
	const struct host_set hosts = {{"10.0.0.1", "10.0.0.2", "10.0.0.3"}};
	struct world w = world_on_hosts(&hosts);

	(void)state;
	for (int i = 0; i < 3; i++) {
		char name[32];

		text_format(name, sizeof(name), "db-%c.example", 'a' + i);
		apply_local_facts(&w, ASK_HOST_NAME, id_of(&w, hosts.names[i], 6379),
				  (union local_facts){.host_name = name});
	}
	link_state(&w, id_of(&w, hosts.names[0], 6379), LINK_LOST, "Connection refused");
	struct view_context c = context(&w);

	for (size_t i = 0; i < sizeof(views) / sizeof(views[0]); i++)
		for (size_t k = 0; k < sizeof(forms) / sizeof(forms[0]); k++) {
			struct view *v = view_new(views[i]);

			view_set_filter(v, forms[k]);
			view_rebuild(v, &c);
			if (v->list.count == 0)
				fail_msg("%s finds nothing for %s", views[i]->name, forms[k]);
			view_free(v);
		}
	world_end(&w);
}

static void selection_survives_polls(void **state)
{
	struct world w = shown_set();
	struct view_context c = context(&w);
	struct view *v = view_new(&nodes_view);

	(void)state;
	view_set_filter(v, "eplic ymaste");
	view_rebuild(v, &c);
	v->ops->act(v, &c, CMD_DOWN);
	view_rebuild(v, &c);
	assert_int_equal(v->list.selected, 1);
	view_free(v);
	world_end(&w);
}

static void new_event_with_the_phrase_replaces_words(void **state)
{
	struct world w = sentinel_world();
	struct view_context c = context(&w);
	struct view *v = view_new(&events_view);

	(void)state;
	view_set_filter(v, "by peer");
	link_state(&w, id_at(&w, 21002), LINK_LOST, "peer said bye");
	link_state(&w, id_at(&w, 21003), LINK_LOST, "peer said bye");
	for (int i = 0; i < 2; i++) {
		view_rebuild(v, &c);
		assert_int_equal(v->list.count, 2);
	}
	link_lost(&w, 26003);
	for (int i = 0; i < 2; i++) {
		view_rebuild(v, &c);
		assert_int_equal(v->list.count, 1);
	}
	view_free(v);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(phrases_precede_words),
	    cmocka_unit_test(views_find_words),
	    cmocka_unit_test(views_find_names_and_addresses),
	    cmocka_unit_test(selection_survives_polls),
	    cmocka_unit_test(new_event_with_the_phrase_replaces_words),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
