/* Tests how the client that started a manual failover is identified from CLIENT LIST, and the
 * messages if none is found. */
#include "config.h"

#include "model/failover/failovers.h"
#include "tests/unit/helpers/observe.h"

#define ANNA "127.0.0.1:5001"
#define BEN  "127.0.0.1:5002"

/* --- parsing CLIENT LIST ---------------------------------------------------------------------- */

static void assert_captured_initiator(const char *file, const char *name, const char *library,
				      const char *command)
{
	for (size_t step = 0; step < 2; step++) {
		struct parser *p = parser_new();
		struct observation o = captured_parse(p, file, ASK_STARTERS, step);

		assert_int_equal(o.answer, ANSWER_OK);
		assert_int_equal(o.u.starters->count, 1);
		assert_has(o.u.starters->items[0].addr, "127.0.0.1:");
		assert_string_equal(o.u.starters->items[0].name, name);
		assert_string_equal(o.u.starters->items[0].user, "default");
		assert_string_equal(o.u.starters->items[0].library, library);
		assert_string_equal(o.u.starters->items[0].command, command);
		assert_string_equal(o.u.starters->items[0].operator_name, "");
		parser_free(p);
	}
}

static void initiator_is_parsed_from_captured_client_lists(void **state)
{
	(void)state;
	assert_captured_initiator("clients-7.0.15-sentinel.resp", "anna", "", "sentinel|failover");
	assert_captured_initiator("clients-7.0.15-failover.resp", "anna", "", "failover");
	assert_captured_initiator("clients-7.0.15-replicaof.resp", "", "", "replicaof");
	assert_captured_initiator("clients-8.0.6-sentinel.resp", "anna", "", "sentinel|failover");
	assert_captured_initiator("clients-8.0.6-failover.resp", "anna", "", "failover");
	assert_captured_initiator("clients-8.0.6-replicaof.resp", "", "redis-py(live)",
				  "replicaof");
	assert_captured_initiator("clients-valkey-9.1.2-sentinel.resp", "anna", "",
				  "sentinel|failover");
	assert_captured_initiator("clients-valkey-9.1.2-failover.resp", "anna", "", "failover");
	assert_captured_initiator("clients-valkey-9.1.2-replicaof.resp", "", "redis-py(live)",
				  "replicaof");
}

static void long_client_list_is_filtered_to_failover_commands(void **state)
{
	struct buf all = BUF_INIT, filtered = BUF_INIT;
	struct starters_facts facts;

	(void)state;
	for (int i = 0; i < 10000; i++)
		buf_addf(&all, "id=%d addr=10.0.0.1:%d name=a idle=0 cmd=%s user=u\n", i, i,
			 i % 1000 == 7 ? "cluster|failover" : "get");
	assert_true(starters_pick(&filtered, all.data, all.len));
	assert_true(filtered.len < 1000);
	starters_parse(&facts, filtered.data, filtered.len);
	assert_int_equal(facts.count, STARTERS_MAX);
	assert_string_equal(facts.items[1].addr, "10.0.0.1:1007");
	buf_reset(&filtered);
	assert_true(starters_pick(&filtered, "id=1 cmd=get idle=0", 19));
	assert_int_equal(filtered.len, 0);
	assert_false(starters_pick(&filtered, "what is this", 12));
	buf_free(&all);
	buf_free(&filtered);
}

static size_t parse_line(struct starters_facts *out, const char *line)
{
	starters_parse(out, line, strlen(line));
	return out->count;
}

static void client_lines_are_validated_and_escaped(void **state)
{
	struct starters_facts f;

	(void)state;
	/* Up to Redis 6.2, CLIENT LIST omits the subcommand, so "sentinel" does not prove a
	 * failover. */
	assert_int_equal(parse_line(&f, "addr=a:1 idle=0 cmd=sentinel user=u\n"), 0);
	assert_int_equal(parse_line(&f, "addr=a:1 idle=0 cmd=cluster|nodes\n"), 0);
	assert_int_equal(parse_line(&f, "addr=a:1 idle=90000 cmd=failover\n"), 0);
	assert_int_equal(parse_line(&f, "addr=a:1 idle=-1 cmd=failover\n"), 0);
	assert_int_equal(parse_line(&f, "cmd=failover\n"), 0);
	assert_int_equal(
	    parse_line(&f, "laddr=b:2 addr=a:1 name=\x1b[2J\xe2\x80\xae idle=3 cmd=slaveof"), 1);
	assert_string_equal(f.items[0].addr, "a:1");
	assert_string_equal(f.items[0].name, "\\x1b[2J\\u202e");
	assert_int_equal(f.items[0].idle_s, 3);
}

/* A redoubt that starts a failover shows that in its client name, because polling soon replaces its
 * last command. */
static void other_redoubt_is_recognized_after_its_own_client_list(void **state)
{
	char name[STARTER_NAME_BYTES], line[256];
	struct starters_facts list;

	(void)state;
	starter_name(name, "anna");
	for (int held = 0; held <= 20; held += 20) {
		snprintf(line, sizeof(line),
			 "id=1 addr=10.0.0.1:1 name=%s idle=0 argv-mem=%d cmd=client|list\n", name,
			 held);
		starters_parse(&list, line, strlen(line));
		assert_int_equal(list.count, held == 0);
	}
}

static void other_redoubt_is_recognized_by_client_name(void **state)
{
	char name[STARTER_NAME_BYTES], line[200];
	struct starters_facts f;

	(void)state;
	starter_name(name, "anna from 10.0.0.9");
	assert_string_equal(name, "redoubt-anna-failover");
	snprintf(line, sizeof(line), "addr=a:1 name=%s idle=0 cmd=info", name);
	assert_int_equal(parse_line(&f, line), 1);
	assert_string_equal(f.items[0].operator_name, "anna");
	assert_string_equal(f.items[0].command, "");
	snprintf(line, sizeof(line), "addr=a:1 name=%s idle=0 cmd=client|list", name);
	assert_int_equal(parse_line(&f, line), 0);
	assert_int_equal(parse_line(&f, "addr=a:1 name=redoubt-failover idle=0 cmd=info"), 0);
	starter_name(name, "j\xc3\xb6rg\x1b\"");
	assert_string_equal(name, "redoubt-j__rg_\"-failover");
	starter_name(name, "");
	assert_string_equal(name, "redoubt--failover");
	memset(line, 'x', sizeof(line) - 1);
	line[sizeof(line) - 1] = '\0';
	starter_name(name, line);
	assert_int_equal(strlen(name), STARTER_NAME_BYTES - 1);
	assert_has(name, "xx-failover");
}

/* --- identifying the initiator ---------------------------------------------------------------- */

static const struct failover_record *newest(const struct world *w)
{
	assert_true(model_failover_count(w->m) > 0);
	return model_failover_at(w->m, model_failover_count(w->m) - 1);
}

/* Checks the ports of the nodes that still need a CLIENT LIST; 0 means no node. */
static void assert_nodes_to_query(const struct world *w, int a, int b)
{
	uint32_t ids[STARTER_PLACES];
	size_t count = failover_starter_places(w->m, newest(w), ids);

	assert_int_equal(count, (a != 0) + (b != 0));
	if (a != 0)
		assert_int_equal(ids[0], id_at(w, a));
	if (b != 0)
		assert_int_equal(ids[1], id_at(w, b));
}

static void reply_client_list(struct world *w, int port, const char *text)
{
	struct starters_facts facts;
	struct observation o = observe(w, ASK_STARTERS, id_at(w, port));

	starters_parse(&facts, text, strlen(text));
	o.u.starters = &facts;
	apply(w, &o);
}

static void fail_client_list(struct world *w, int port, enum answer answer, enum server_error error)
{
	struct observation o = observe(w, ASK_STARTERS, id_at(w, port));

	o.answer = answer;
	o.error = error;
	o.text = "NOPERM no";
	apply(w, &o);
}

static void assert_initiator_text(const struct world *w, const char *expected)
{
	char text[FAILOVER_STARTER_BYTES];

	failover_starter_text(newest(w), text, sizeof(text));
	assert_string_equal(text, expected);
}

#define LINE(addr, idle, cmd) "addr=" addr " name=anna user=ops idle=" #idle " cmd=" cmd "\n"

static struct world manual_failover_world(void)
{
	struct world w = sentinel_world();

	w.now += 100000;
	message(&w, 26002, "+try-failover", ABOUT_MASTER);
	assert_true(w.changed & TOPIC_STARTER);
	assert_nodes_to_query(&w, 26002, 0);
	assert_initiator_text(&w, "");
	return w;
}

static void sentinel_failover_names_initiator_once(void **state)
{
	struct world w = manual_failover_world();
	const struct event *e = NULL;

	(void)state;
	w.now += 3;
	reply_client_list(&w, 26002,
			  LINE(BEN, 90, "sentinel|failover") LINE(ANNA, 1, "sentinel|failover")
			      LINE(BEN, 0, "failover"));
	assert_initiator_text(&w, "started by " ANNA ", name anna, user ops");
	assert_int_equal(count_events(&w, EVENT_STARTED_BY, &e), 1);
	assert_string_equal(e->detail, ANNA ", name anna, user ops");
	assert_string_equal(e->addr, HOST ":26002");
	assert_int_equal(newest(&w)->last_seq, e->seq);
	assert_nodes_to_query(&w, 0, 0);
	/* The search is not repeated for the same failover. */
	w.now += 1000;
	message(&w, 26002, "+elected-leader", ABOUT_MASTER);
	assert_false(w.changed & TOPIC_STARTER);
	reply_client_list(&w, 26002, LINE(BEN, 0, "sentinel|failover"));
	assert_initiator_text(&w, "started by " ANNA ", name anna, user ops");
	world_end(&w);
}

/* The listed client sent its command before this failover; the real initiator has disconnected. */
static void initiator_of_earlier_failover_is_ignored(void **state)
{
	struct world w = manual_failover_world();

	(void)state;
	reply_client_list(&w, 26002, LINE(BEN, 4, "sentinel|failover"));
	assert_int_equal(newest(&w)->starter.state, STARTER_GONE);
	assert_initiator_text(&w,
			      "started by a client that is gone or has sent other commands since");
	assert_int_equal(events_of(&w, EVENT_STARTED_BY), 0);
	world_end(&w);
}

static void earliest_of_several_clients_is_named(void **state)
{
	struct world w = manual_failover_world();

	(void)state;
	w.now += 1000;
	reply_client_list(&w, 26002,
			  LINE(BEN, 0, "sentinel|failover") LINE(ANNA, 1, "sentinel|failover"));
	assert_initiator_text(&w, "started by " ANNA ", name anna, user ops, or 1 other");
	world_end(&w);
}

static void operator_of_other_redoubt_is_named(void **state)
{
	struct world w = manual_failover_world();

	(void)state;
	reply_client_list(&w, 26002,
			  "addr=" BEN " name=redoubt-ben-failover user=redoubt idle=0 cmd=info\n");
	assert_initiator_text(&w, "started by ben, from another redoubt at " BEN ", user redoubt");
	world_end(&w);
}

/* The denied command is not reported as a problem of the node. */
static void denied_client_list_leaves_initiator_unknown(void **state)
{
	struct world w = manual_failover_world();

	(void)state;
	fail_client_list(&w, 26002, ANSWER_REFUSED, ERROR_NOPERM);
	assert_initiator_text(&w,
			      "started by an unknown client: " HOST ":26002 refuses CLIENT LIST");
	assert_int_equal(node_at(&w, 26002)->refused, ASK_NONE);
	assert_int_equal(events_of(&w, EVENT_REFUSED), 0);
	world_end(&w);
}

static void initiator_search_times_out_without_reply(void **state)
{
	struct world w = manual_failover_world();

	(void)state;
	tick(&w, 9000);
	assert_int_equal(newest(&w)->starter.state, STARTER_SOUGHT);
	tick(&w, 2000);
	assert_int_equal(newest(&w)->starter.state, STARTER_SILENT);
	assert_initiator_text(&w, "");
	world_end(&w);
}

static void automatic_failover_has_no_initiator(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	message(&w, 26001, "+odown", ABOUT_MASTER " #quorum 2/2");
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	assert_int_equal(newest(&w)->cause, CAUSE_CRASH);
	assert_nodes_to_query(&w, 0, 0);
	assert_int_equal(newest(&w)->starter.state, STARTER_NONE);
	world_end(&w);
}

/* --- without Sentinels ---------------------------------------------------------------------------
 */

static void cluster_initiator_is_found_on_promoted_node(void **state)
{
	struct world w = cluster_world();

	(void)state;
	w.now += 1000;
	info_replica_as(&w, id_at(&w, 7001), "cluster", 7001, HOST, 7004, 110, INFO_LINKED);
	assert_int_equal(newest(&w)->cause, CAUSE_MANUAL);
	assert_nodes_to_query(&w, 7004, 0);
	reply_client_list(&w, 7004, LINE(BEN, 0, "replicaof") LINE(ANNA, 2, "cluster|failover"));
	assert_initiator_text(&w, "started by " ANNA ", name anna, user ops");
	world_end(&w);
}

/* Builds a standalone group in which replica 21002 has replaced master 21001. */
static struct world standalone_failover_world(int64_t clients)
{
	struct world w = world_new();

	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 10, LISTED(0, 21002, 10));
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 10);
	w.now += 1000;
	infof(&w, id_at(&w, 21002),
	      INFO_HEAD "connected_clients:%lld\r\nrole:master\r\nmaster_repl_offset:20\r\n",
	      "standalone", 21002, (long long)clients);
	info_replica(&w, 21001, 21002, 20);
	assert_int_equal(newest(&w)->cause, CAUSE_MANUAL);
	return w;
}

static void standalone_initiator_is_searched_on_both_masters(void **state)
{
	struct world w = standalone_failover_world(3);

	(void)state;
	assert_nodes_to_query(&w, 21002, 21001);
	/* A FAILOVER command counts only on the old master. */
	reply_client_list(&w, 21002, LINE(BEN, 0, "failover"));
	assert_nodes_to_query(&w, 21001, 0);
	reply_client_list(&w, 21001, LINE(ANNA, 20, "failover"));
	assert_initiator_text(&w, "started by " ANNA ", name anna, user ops");
	world_end(&w);
	w = standalone_failover_world(3);
	reply_client_list(&w, 21001, "");
	reply_client_list(&w, 21002, LINE(ANNA, 1, "replicaof"));
	assert_initiator_text(&w, "started by " ANNA ", name anna, user ops");
	world_end(&w);
	w = standalone_failover_world(3);
	reply_client_list(&w, 21002, "");
	reply_client_list(&w, 21001, "");
	assert_initiator_text(&w, "started by a client that is gone; the log of " HOST
				  ":21002 may name it");
	world_end(&w);
	/* The initiator may be connected to the node that refused CLIENT LIST. */
	w = standalone_failover_world(3);
	fail_client_list(&w, 21002, ANSWER_REFUSED, ERROR_NOPERM);
	reply_client_list(&w, 21001, "");
	assert_initiator_text(&w,
			      "started by an unknown client: " HOST ":21002 refuses CLIENT LIST");
	world_end(&w);
}

/* The client did not cause the crash, so the text is "promoted by" instead of "started by". */
static void promoting_client_is_named_after_standalone_crash(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 10, LISTED(0, 21002, 10));
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 10);
	w.now += 1000;
	link_lost(&w, 21001);
	w.now += 5000;
	info_master(&w, 21002, 20, "");
	assert_int_equal(newest(&w)->cause, CAUSE_CRASH);
	assert_nodes_to_query(&w, 21002, 0);
	reply_client_list(&w, 21002, LINE(ANNA, 1, "replicaof"));
	assert_initiator_text(&w, "promoted by " ANNA ", name anna, user ops");
	world_end(&w);
}

static void node_with_too_many_clients_is_not_queried(void **state)
{
	struct world w = standalone_failover_world(STARTER_CLIENTS_MAX + 1);

	(void)state;
	assert_nodes_to_query(&w, 21001, 0);
	reply_client_list(&w, 21001, "");
	assert_initiator_text(&w, "started by an unknown client: " HOST ":21002 has too many");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(initiator_is_parsed_from_captured_client_lists),
	    cmocka_unit_test(long_client_list_is_filtered_to_failover_commands),
	    cmocka_unit_test(client_lines_are_validated_and_escaped),
	    cmocka_unit_test(other_redoubt_is_recognized_by_client_name),
	    cmocka_unit_test(other_redoubt_is_recognized_after_its_own_client_list),
	    cmocka_unit_test(sentinel_failover_names_initiator_once),
	    cmocka_unit_test(initiator_of_earlier_failover_is_ignored),
	    cmocka_unit_test(earliest_of_several_clients_is_named),
	    cmocka_unit_test(operator_of_other_redoubt_is_named),
	    cmocka_unit_test(denied_client_list_leaves_initiator_unknown),
	    cmocka_unit_test(initiator_search_times_out_without_reply),
	    cmocka_unit_test(automatic_failover_has_no_initiator),
	    cmocka_unit_test(cluster_initiator_is_found_on_promoted_node),
	    cmocka_unit_test(standalone_initiator_is_searched_on_both_masters),
	    cmocka_unit_test(node_with_too_many_clients_is_not_queried),
	    cmocka_unit_test(promoting_client_is_named_after_standalone_crash),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
