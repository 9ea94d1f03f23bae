/* Who started a failover by hand: what servers list of their clients, which of them it was, and what is
 * said where nobody can be named. */
#include "config.h"

#include "model/failover/failovers.h"
#include "tests/unit/helpers/observe.h"

#define ANNA "127.0.0.1:5001"
#define BEN  "127.0.0.1:5002"

/* --- lists ---------------------------------------------------------------------------------------
 */

static void is_starter(const char *file, const char *name, const char *library, const char *command)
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

static void lists_of_servers(void **state)
{
	(void)state;
	is_starter("clients-7.0.15-sentinel.resp", "anna", "", "sentinel|failover");
	is_starter("clients-7.0.15-failover.resp", "anna", "", "failover");
	is_starter("clients-7.0.15-replicaof.resp", "", "", "replicaof");
	is_starter("clients-8.0.6-sentinel.resp", "anna", "", "sentinel|failover");
	is_starter("clients-8.0.6-failover.resp", "anna", "", "failover");
	is_starter("clients-8.0.6-replicaof.resp", "", "redis-py(live)", "replicaof");
	is_starter("clients-valkey-9.1.2-sentinel.resp", "anna", "", "sentinel|failover");
	is_starter("clients-valkey-9.1.2-failover.resp", "anna", "", "failover");
	is_starter("clients-valkey-9.1.2-replicaof.resp", "", "redis-py(live)", "replicaof");
}

/* Of thousands a few lines are kept, and they say the same. */
static void long_list(void **state)
{
	struct buf all = BUF_INIT, kept = BUF_INIT;
	struct starters_facts facts;

	(void)state;
	for (int i = 0; i < 10000; i++)
		buf_addf(&all, "id=%d addr=10.0.0.1:%d name=a idle=0 cmd=%s user=u\n", i, i,
			 i % 1000 == 7 ? "cluster|failover" : "get");
	assert_true(starters_pick(&kept, all.data, all.len));
	assert_true(kept.len < 1000);
	starters_parse(&facts, kept.data, kept.len);
	assert_int_equal(facts.count, STARTERS_MAX);
	assert_string_equal(facts.items[1].addr, "10.0.0.1:1007");
	buf_reset(&kept);
	assert_true(starters_pick(&kept, "id=1 cmd=get idle=0", 19));
	assert_int_equal(kept.len, 0);
	assert_false(starters_pick(&kept, "what is this", 12));
	buf_free(&all);
	buf_free(&kept);
}

static size_t parse_line(struct starters_facts *out, const char *line)
{
	starters_parse(out, line, strlen(line));
	return out->count;
}

static void lines(void **state)
{
	struct starters_facts f;

	(void)state;
	/* Up to 6.2 this may be any question to a Sentinel or a cluster. */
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

/* A redoubt that fails over says so in its name: by now it has asked something else. */
static void other_redoubts(void **state)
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

/* --- which of them -------------------------------------------------------------------------------
 */

static const struct failover_record *newest(const struct world *w)
{
	assert_true(model_failover_count(w->m) > 0);
	return model_failover_at(w->m, model_failover_count(w->m) - 1);
}

/* The nodes that are to be asked, by their ports; 0: none. */
static void places_are(const struct world *w, int a, int b)
{
	uint32_t ids[STARTER_PLACES];
	size_t count = failover_starter_places(w->m, newest(w), ids);

	assert_int_equal(count, (a != 0) + (b != 0));
	if (a != 0)
		assert_int_equal(ids[0], id_at(w, a));
	if (b != 0)
		assert_int_equal(ids[1], id_at(w, b));
}

static void answers(struct world *w, int port, const char *text)
{
	struct starters_facts facts;
	struct observation o = observe(w, ASK_STARTERS, id_at(w, port));

	starters_parse(&facts, text, strlen(text));
	o.u.starters = &facts;
	apply(w, &o);
}

static void fails(struct world *w, int port, enum answer answer, enum server_error error)
{
	struct observation o = observe(w, ASK_STARTERS, id_at(w, port));

	o.answer = answer;
	o.error = error;
	o.text = "NOPERM no";
	apply(w, &o);
}

static void says(const struct world *w, const char *expected)
{
	char text[FAILOVER_STARTER_BYTES];

	failover_starter_text(newest(w), text, sizeof(text));
	assert_string_equal(text, expected);
}

#define LINE(addr, idle, cmd) "addr=" addr " name=anna user=ops idle=" #idle " cmd=" cmd "\n"

static struct world tried_by_hand(void)
{
	struct world w = sentinel_world();

	w.now += 100000;
	message(&w, 26002, "+try-failover", ABOUT_MASTER);
	assert_true(w.changed & TOPIC_STARTER);
	places_are(&w, 26002, 0);
	says(&w, "");
	return w;
}

static void through_sentinel(void **state)
{
	struct world w = tried_by_hand();
	const struct event *e = NULL;

	(void)state;
	w.now += 3;
	answers(&w, 26002,
		LINE(BEN, 90, "sentinel|failover") LINE(ANNA, 1, "sentinel|failover")
		    LINE(BEN, 0, "failover"));
	says(&w, "started by " ANNA ", name anna, user ops");
	assert_int_equal(count_events(&w, EVENT_STARTED_BY, &e), 1);
	assert_string_equal(e->detail, ANNA ", name anna, user ops");
	assert_string_equal(e->addr, HOST ":26002");
	assert_int_equal(newest(&w)->last_seq, e->seq);
	places_are(&w, 0, 0);
	/* Once. */
	w.now += 1000;
	message(&w, 26002, "+elected-leader", ABOUT_MASTER);
	assert_false(w.changed & TOPIC_STARTER);
	answers(&w, 26002, LINE(BEN, 0, "sentinel|failover"));
	says(&w, "started by " ANNA ", name anna, user ops");
	world_end(&w);
}

/* The one that stays is an earlier failover's; this one's has left. */
static void is_gone(void **state)
{
	struct world w = tried_by_hand();

	(void)state;
	answers(&w, 26002, LINE(BEN, 4, "sentinel|failover"));
	assert_int_equal(newest(&w)->starter.state, STARTER_GONE);
	says(&w, "started by a client that is gone or has sent other commands since");
	assert_int_equal(events_of(&w, EVENT_STARTED_BY), 0);
	world_end(&w);
}

static void several(void **state)
{
	struct world w = tried_by_hand();

	(void)state;
	w.now += 1000;
	answers(&w, 26002, LINE(BEN, 0, "sentinel|failover") LINE(ANNA, 1, "sentinel|failover"));
	says(&w, "started by " ANNA ", name anna, user ops, or 1 other");
	world_end(&w);
}

static void by_another_redoubt(void **state)
{
	struct world w = tried_by_hand();

	(void)state;
	answers(&w, 26002, "addr=" BEN " name=redoubt-ben-failover user=redoubt idle=0 cmd=info\n");
	says(&w, "started by ben, with another redoubt: " BEN ", user redoubt");
	world_end(&w);
}

/* It is no trouble of the node. */
static void may_not_ask(void **state)
{
	struct world w = tried_by_hand();

	(void)state;
	fails(&w, 26002, ANSWER_REFUSED, ERROR_NOPERM);
	says(&w, "started by an unknown client: " HOST ":26002 refuses CLIENT LIST");
	assert_int_equal(node_at(&w, 26002)->refused, ASK_NONE);
	assert_int_equal(events_of(&w, EVENT_REFUSED), 0);
	world_end(&w);
}

static void no_answer(void **state)
{
	struct world w = tried_by_hand();

	(void)state;
	tick(&w, 9000);
	assert_int_equal(newest(&w)->starter.state, STARTER_SOUGHT);
	tick(&w, 2000);
	assert_int_equal(newest(&w)->starter.state, STARTER_SILENT);
	says(&w, "");
	world_end(&w);
}

static void after_a_crash(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	message(&w, 26001, "+odown", ABOUT_MASTER " #quorum 2/2");
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	assert_int_equal(newest(&w)->cause, CAUSE_CRASH);
	places_are(&w, 0, 0);
	assert_int_equal(newest(&w)->starter.state, STARTER_NONE);
	world_end(&w);
}

/* --- without Sentinels ---------------------------------------------------------------------------
 */

static void in_a_cluster(void **state)
{
	struct world w = cluster_world();

	(void)state;
	w.now += 1000;
	info_replica_as(&w, id_at(&w, 7001), "cluster", 7001, HOST, 7004, 110, INFO_LINKED);
	assert_int_equal(newest(&w)->cause, CAUSE_MANUAL);
	places_are(&w, 7004, 0);
	answers(&w, 7004, LINE(BEN, 0, "replicaof") LINE(ANNA, 2, "cluster|failover"));
	says(&w, "started by " ANNA ", name anna, user ops");
	world_end(&w);
}

/* 21001 and its replica 21002, which takes over. */
static struct world plain_set(int64_t clients)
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

static void in_a_plain_set(void **state)
{
	struct world w = plain_set(3);

	(void)state;
	places_are(&w, 21002, 21001);
	/* FAILOVER went to the old one. */
	answers(&w, 21002, LINE(BEN, 0, "failover"));
	places_are(&w, 21001, 0);
	answers(&w, 21001, LINE(ANNA, 20, "failover"));
	says(&w, "started by " ANNA ", name anna, user ops");
	world_end(&w);
	w = plain_set(3);
	answers(&w, 21001, "");
	answers(&w, 21002, LINE(ANNA, 1, "replicaof"));
	says(&w, "started by " ANNA ", name anna, user ops");
	world_end(&w);
	w = plain_set(3);
	answers(&w, 21002, "");
	answers(&w, 21001, "");
	says(&w, "started by a client that is gone; the log of " HOST ":21002 may name it");
	world_end(&w);
	/* What one of them did not say may have been it. */
	w = plain_set(3);
	fails(&w, 21002, ANSWER_REFUSED, ERROR_NOPERM);
	answers(&w, 21001, "");
	says(&w, "started by an unknown client: " HOST ":21002 refuses CLIENT LIST");
	world_end(&w);
}

/* Nobody but an operator promotes there: whoever it was has not made the master crash. */
static void after_a_crash_of_a_plain_set(void **state)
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
	places_are(&w, 21002, 0);
	answers(&w, 21002, LINE(ANNA, 1, "replicaof"));
	says(&w, "promoted by " ANNA ", name anna, user ops");
	world_end(&w);
}

static void too_many_clients(void **state)
{
	struct world w = plain_set(STARTER_CLIENTS_MAX + 1);

	(void)state;
	places_are(&w, 21001, 0);
	answers(&w, 21001, "");
	says(&w, "started by an unknown client: " HOST ":21002 has too many");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(lists_of_servers),
	    cmocka_unit_test(long_list),
	    cmocka_unit_test(lines),
	    cmocka_unit_test(other_redoubts),
	    cmocka_unit_test(through_sentinel),
	    cmocka_unit_test(is_gone),
	    cmocka_unit_test(several),
	    cmocka_unit_test(by_another_redoubt),
	    cmocka_unit_test(may_not_ask),
	    cmocka_unit_test(no_answer),
	    cmocka_unit_test(after_a_crash),
	    cmocka_unit_test(in_a_cluster),
	    cmocka_unit_test(in_a_plain_set),
	    cmocka_unit_test(too_many_clients),
	    cmocka_unit_test(after_a_crash_of_a_plain_set),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
