/* A server's clients by application, and the problems that they cause. */
#include "told.h"

#include "client_lines.h"
#include "model/clients_judge.h"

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

static const struct node *master(const struct world *w)
{
	return node_at(w, 21001);
}

static void assert_todo(const struct world *w, const char *on_screen, const char *elsewhere)
{
	const struct headline h = line_of(w);
	char todo[HEADLINE_TODO_BYTES];

	headline_todo(&h, "a", todo, sizeof(todo));
	assert_string_equal(todo, on_screen);
	headline_todo(&h, NULL, todo, sizeof(todo));
	assert_has(todo, elsewhere);
}

static void counts_monitors(struct world *w, const char *calls)
{
	char text[80];

	snprintf(text, sizeof(text), "cmdstat_monitor:calls=%s,usec=1,usec_per_call=1\r\n", calls);
	answers(w, 21001, ASK_COMMANDS, NULL, REPLY_STRING, text);
}

static void a_monitor_is_told_while_it_runs(void **state)
{
	struct world w = listed_world();
	struct buf list = BUF_INIT;

	(void)state;
	counts_monitors(&w, "1");
	assert_int_equal(clients_need_for_monitors(master(&w)), NEEDS_LIST_NOW);
	assert_fine(&w);
	add_clients(&list, 1, 1, "profiler", "flags=O idle=7 cmd=monitor");
	lists_all(&w, 21001, "monitors", &list);
	assert_null(master_clients(&w));
	assert_has(line_of(&w).text, "profiler at 10.0.0.7 reads every command of 21001 for 7 s");
	assert_todo(&w, "press a to end it", "end that MONITOR");
	add_clients(&list, 1, 1, "profiler", "flags=O");
	add_clients(&list, 2, 3, "", "flags=O");
	lists_all(&w, 21001, NULL, &list);
	assert_string_equal(line_of(&w).brief, "4 clients run MONITOR on 21001");
	lists_all(&w, 21001, "monitors", &list);
	assert_fine(&w);
	counts_monitors(&w, "1");
	assert_int_equal(clients_need_for_monitors(master(&w)), NEEDS_NO_LIST);
	world_end(&w);
}

static void has_memory(struct world *w, int seconds, int used_mb, int buffers_mb)
{
	char lines[100];

	snprintf(lines, sizeof(lines), "used_memory:%d000000\r\nmem_clients_normal:%d000000\r\n",
		 used_mb, buffers_mb);
	for (; seconds > 0; seconds--) {
		tick(w, 1000);
		master_adds(w, lines);
	}
}

static void unread_answers_have_to_stay_and_take_memory(void **state)
{
	struct world w = listed_world();

	(void)state;
	has_memory(&w, 9, 4000, 0);
	has_memory(&w, 9, 4000, 300);
	assert_fine(&w);
	has_memory(&w, 1, 4000, 0);
	has_memory(&w, 2, 4300, 300);
	assert_fine(&w);
	has_memory(&w, 3, 4300, 300);
	assert_has(line_of(&w).text, "6 % of its memory (300 MB) on answers that clients do not");
	has_memory(&w, 1, 4000, 0);
	assert_fine(&w);
	world_end(&w);
}

/* The master gets `each` more clients every so many seconds, and lists them when that is needed. Returns after how many seconds
 * a leak was told; 0: it was not. */
static int grows(struct world *w, int *clients, int seconds, int each, int every_s,
		 const char *more)
{
	for (int second = 1; second <= seconds; second++) {
		struct buf list = BUF_INIT;
		char line[60];

		*clients += second % every_s == 0 ? each : 0;
		snprintf(line, sizeof(line), "connected_clients:%d\r\nmaxclients:10000\r\n",
			 *clients);
		tick(w, 1000);
		master_adds(w, line);
		if (clients_need_for_growth(master(w)) == NEEDS_LIST_NOW) {
			add_clients(&list, 1, *clients, "cart-api", more);
			lists_all(w, 21001, NULL, &list);
		}
		if (strstr(line_of(w).text, "leak"))
			return second;
	}
	return 0;
}

static int leak_is_told_after(int seconds, int each, int every_s, const char *more)
{
	struct world w = listed_world();
	int clients = 40, after;

	grows(&w, &clients, 10, 0, 1, "");
	after = grows(&w, &clients, seconds, each, every_s, more);
	world_end(&w);
	return after;
}

static void the_slower_a_leak_the_later_it_is_told(void **state)
{
	(void)state;
	assert_in_range(leak_is_told_after(20, 47, 1, "idle=9"), 10, 13);
	assert_in_range(leak_is_told_after(90, 3, 1, "idle=9"), 50, 62);
	assert_in_range(leak_is_told_after(700, 1, 5, "idle=9"), 500, 610);
	/* A pool that fills at once, one that is used, workers that wait, subscribers. */
	assert_int_equal(leak_is_told_after(50, 200, 40, "idle=9"), 0);
	assert_int_equal(leak_is_told_after(20, 47, 1, "idle=0"), 0);
	assert_int_equal(leak_is_told_after(20, 47, 1, "idle=9 flags=b cmd=blpop"), 0);
	assert_int_equal(leak_is_told_after(20, 47, 1, "idle=9 sub=1"), 0);
}

static void a_leak_is_named_until_it_is_closed(void **state)
{
	struct world w = listed_world();
	int clients = 40;

	(void)state;
	grows(&w, &clients, 10, 0, 1, "");
	grows(&w, &clients, 20, 50, 1, "idle=9");
	assert_has(line_of(&w).text, "cart-api at 10.0.0.7 has ");
	assert_has(line_of(&w).text, "connections to 21001, 50 more each second");
	assert_has(line_of(&w).todo, "restart cart-api");
	for (int second = 0; second < 4; second++)
		grows(&w, &clients, 1, 50, 1, "idle=9");
	assert_int_equal(events_of(&w, EVENT_PROBLEM), 1);
	clients = 40;
	grows(&w, &clients, 1, 0, 1, "");
	assert_fine(&w);
	world_end(&w);
}

static void doubled_clients_get_a_name(void **state)
{
	struct world w = listed_world();
	const struct event *e = NULL;
	int clients = 10;

	(void)state;
	grows(&w, &clients, 20, 0, 1, "");
	clients = 210;
	grows(&w, &clients, 6, 0, 1, "idle=9");
	assert_int_equal(count_events(&w, EVENT_CLIENTS_DOUBLED, &e), 1);
	assert_has(e->detail, "; 210 are of cart-api at 10.0.0.7");
	world_end(&w);
}

static void a_busy_server_tells_what_runs(void **state)
{
	struct world w = listed_world();
	struct buf list = BUF_INIT;

	(void)state;
	add_clients(&list, 1, 1, "report", "cmd=fcall");
	add_clients(&list, 2, 9, "web", "");
	lists_all(&w, 21001, NULL, &list);
	answers(&w, 21001, ASK_INFO, NULL, REPLY_ERROR, BUSY_WITH("FUNCTION"));
	assert_has(line_of(&w).brief, "a function blocks 21001");
	answers(&w, 21001, ASK_FUNCTION, NULL, REPLY_STRING, "report_all");
	assert_has(line_of(&w).text, "function report_all blocks it, likely sent by report at");
	assert_todo(&w, "press a to stop it", "FUNCTION KILL");
	master_adds(&w, "");
	assert_fine(&w);
	/* Of two that send scripts neither is named. */
	add_clients(&list, 1, 1, "report", "cmd=eval");
	add_clients(&list, 2, 9, "web", "cmd=evalsha");
	lists_all(&w, 21001, NULL, &list);
	answers(&w, 21001, ASK_INFO, NULL, REPLY_ERROR, BUSY_WITH("SCRIPT"));
	assert_null(strstr(line_of(&w).text, "likely"));
	assert_todo(&w, "press a to stop it", "SCRIPT KILL;");
	answers(&w, 21001, ASK_INFO, NULL, REPLY_ERROR,
		"BUSY Redis is busy running a module command.");
	assert_int_equal(line_of(&w).key, HEADLINE_NO_KEY);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(clients_are_summed_up_by_application),
	    cmocka_unit_test(an_unknown_list_has_a_reason),
	    cmocka_unit_test(a_monitor_is_told_while_it_runs),
	    cmocka_unit_test(unread_answers_have_to_stay_and_take_memory),
	    cmocka_unit_test(the_slower_a_leak_the_later_it_is_told),
	    cmocka_unit_test(a_leak_is_named_until_it_is_closed),
	    cmocka_unit_test(doubled_clients_get_a_name),
	    cmocka_unit_test(a_busy_server_tells_what_runs),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
