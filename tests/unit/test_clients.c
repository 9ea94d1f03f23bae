/* A server's clients by application, and the problems that they cause. */
#include "told.h"

#include "client_lines.h"

static const struct clients *master_clients(const struct world *w)
{
	return node_clients(node_at(w, 21001));
}

static void clients_are_summed_up_by_application(void **state)
{
	struct world w = listed_world();
	struct buf list = BUF_INIT;
	const struct application *a;
	size_t count;

	(void)state;
	add_clients(&list, 1, 2, "", "flags=S cmd=replconf");
	add_clients(&list, 3, 1, "sentinel-ab-cmd", "");
	add_clients(&list, 4, 1, "sentinel-cd-cmd", "addr=10.0.0.8:4");
	add_clients(&list, 5, 1, "report", "cmd=client|setname");
	add_clients(&list, 6, 1, "", "cmd=client|list argv-mem=10");
	add_clients(&list, 7, 1, "redoubt-spy", "flags=O cmd=monitor");
	add_clients(&list, 10, 900, "web", "idle=9 tot-cmds=2");
	add_clients(&list, 1000, 1, "web", "cmd=set tot-cmds=5");
	lists_all(&w, 21001, NULL, &list);
	assert_int_equal(master_clients(&w)->total, 908);
	assert_int_equal(master_clients(&w)->application_count, 6);
	a = master_clients(&w)->applications;
	assert_int_equal(a[0].kind, CLIENT_MONITOR);
	assert_true(a[1].count == 901 && a[1].unused == 900 && a[1].commands == 1805);
	assert_string_equal(a[1].command, "SET");
	assert_int_equal(clients_connections(master_clients(&w), &a[1], &count)->id, 1000);
	assert_int_equal(count, CONNECTIONS_MAX - 7);
	assert_string_equal(a[2].command, "CLIENT SETNAME");
	assert_true(a[2].commands == FACT_UNKNOWN);
	assert_string_equal(application_label(&a[3]), "Sentinels");
	assert_string_equal(a[3].host, "");
	assert_string_equal(application_label(&a[4]), "replicas");
	assert_string_equal(application_label(&a[5]), "redoubt");
	world_end(&w);
}

static void an_unknown_list_has_a_reason(void **state)
{
	struct world w = listed_world();
	struct buf list = BUF_INIT;

	(void)state;
	assert_null(node_at(&w, 21001)->clients);
	master_adds(&w, "connected_clients:2001\r\n");
	assert_int_equal(clients_state(node_at(&w, 21001)), CLIENTS_MANY);
	answers(&w, 21001, ASK_APPLICATIONS, NULL, REPLY_ERROR, "NOPERM no");
	assert_int_equal(clients_state(node_at(&w, 21001)), CLIENTS_FORBIDDEN);
	assert_fine(&w);
	add_clients(&list, 1, 1, "web", "");
	lists_all(&w, 21001, NULL, &list);
	assert_int_equal(clients_state(node_at(&w, 21001)), CLIENTS_LISTED);
	tick(&w, 301000);
	assert_null(master_clients(&w));
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(clients_are_summed_up_by_application),
	    cmocka_unit_test(an_unknown_list_has_a_reason),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
