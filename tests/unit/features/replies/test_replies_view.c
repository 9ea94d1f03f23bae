/* The Replies screen: marks, whole ids, untrusted text and the clipboard. */
#include "config.h"

#include "tests/unit/helpers/worlds.h"

#include "features/replies/reply_sources.h"
#include "io/redis/reply.h"
#include "features/replies/reply_text.h"
#include "features/replies/replies_private.h"

struct fixture {
	struct world w;
	struct view *v;
	char *screen;
	struct buf copied;
};

static int set_up(void **state)
{
	static struct fixture f;

	f = (struct fixture){.v = view_new(&replies_view)};
	*state = &f;
	return 0;
}

static int tear_down(void **state)
{
	struct fixture *f = *state;

	view_free(f->v);
	free(f->screen);
	buf_free(&f->copied);
	return world_end(&f->w);
}

static void open_server(struct fixture *f, int port, enum question q, bool compares)
{
	const struct node *n = node_at(&f->w, port);
	struct evidence start = {reply_subject_of(f->w.m, n, NULL), q, ""};

	start.subject.compares = compares;
	replies_view_open(f->v, &start);
	reply_sources_update(replies_view_set(f->v), f->w.m, n->deployment_id);
}

static void replies(struct fixture *f, int port, enum reply_type type, const char *text)
{
	const struct reply raw = {.type = type, .str = text, .len = strlen(text)};
	struct observation obs = observe(&f->w, replies_view_question(f->v), id_at(&f->w, port));

	obs.raw = &raw;
	reply_text_store(
	    reply_set_obtain(replies_view_set(f->v), &node_at(&f->w, port)->addr, obs.question, ""),
	    &obs, NULL, NULL);
	tick(&f->w, 1);
}

static const char *draw_at(struct fixture *f, int height, int width)
{
	const struct view_context c = context(&f->w);

	free(f->screen);
	view_rebuild(f->v, &c);
	f->screen = draw_view(f->v, &c, height, width, false);
	return f->screen;
}

static const char *draw(struct fixture *f)
{
	return draw_at(f, 22, 80);
}

static const char *copy_after(struct fixture *f, enum command move)
{
	const struct view_context c = context(&f->w);

	replies_view.act(f->v, &c, move);
	buf_reset(&f->copied);
	replies_view.copy(f->v, &c, &f->copied);
	return buf_str(&f->copied);
}

static void marks_changes_and_keeps_the_reply_before_an_error(void **state)
{
	struct fixture *f = *state;

	f->w = sentinel_world();
	open_server(f, 21001, ASK_INFO, false);
	replies(f, 21001, REPLY_STRING, "same:1\r\nmoves:1\r\n");
	assert_lacks(line_with(draw(f), "moves:1"), "•");
	replies(f, 21001, REPLY_STRING, "same:1\r\nmoves:2\r\nnew:1\r\n");
	assert_has(draw(f), "  same:1");
	assert_has(f->screen, "•moves:2");
	assert_has(f->screen, "•new:1");
	replies(f, 21001, REPLY_ERROR, "BUSY script");
	assert_has(draw(f), "(error) BUSY script");
	assert_has(f->screen, "moves:2");
	replies(f, 21001, REPLY_STRING, "same:1\r\n");
	assert_lacks(draw(f), "BUSY");
}

static void compares_members_without_cutting_ids(void **state)
{
	struct fixture *f = *state;

	f->w = sentinel_world();
	open_server(f, 21001, ASK_INFO, true);
	replies(f, 21001, REPLY_STRING,
		"role:master\r\ndb0:keys=1\r\nhz:10\r\nrun_id:" CID1 "\r\n");
	replies(f, 21002, REPLY_STRING, "role:slave\r\nlink:up\r\nhz:10\r\nrun_id:" CID2 "\r\n");
	assert_has(draw(f), "≠ role");
	assert_has(f->screen, "≠ db0");
	assert_lacks(line_with(f->screen, "hz"), "≠");
	assert_true(strstr(f->screen, "link") < strstr(f->screen, "hz"));
	assert_has(line_with(f->screen, CID1), "21001");
	assert_has(line_with(f->screen, CID2), "21002");
	assert_string_equal(copy_after(f, CMD_DOWN), "role:master | slave | ");
	for (size_t i = 0; i < SIZES; i++)
		draw_at(f, sizes[i][0], sizes[i][1]);
}

static void copies_everything_a_section_or_a_value(void **state)
{
	struct fixture *f = *state;

	f->w = sentinel_world();
	open_server(f, 21001, ASK_INFO, false);
	replies(f, 21001, REPLY_STRING,
		"# A\r\nrun_id:" CID1 "\r\n\r\n# B\r\nos:\x1b[2J\r\nhidden:1\r\n");
	view_set_filter(f->v, "!hidden");
	assert_has(draw(f), "os:\\x1b[2J");
	assert_string_equal(copy_after(f, CMD_NONE),
			    "INFO of 127.0.0.1:21001 (0 s old)\nA\nrun_id:" CID1
			    "\nB\nos:\\x1b[2J");
	assert_string_equal(copy_after(f, CMD_DOWN), "A\nrun_id:" CID1);
	assert_string_equal(copy_after(f, CMD_DOWN), CID1);
}

static void hides_the_password_of_an_old_sentinel(void **state)
{
	struct reply_set *set = replies_view_set(((struct fixture *)*state)->v);
	struct reply_slot *slot =
	    reply_set_obtain(set, &(struct endpoint){1, "a"}, ASK_MESSAGE, "+set");
	struct buf resp = BUF_INIT;

	((struct fixture *)*state)->w = world_new();
	buf_addstr(&resp, "*3\r\n+message\r\n++set\r\n+master m a 1 auth-pass two words\r\n");
	reply_text_store_encoded(slot, &resp, 0, NULL, NULL);
	assert_string_equal(slot->last.text, "master m a 1 auth-pass ******\n");
	buf_free(&resp);
}

static void a_problem_starts_at_its_fields(void **state)
{
	struct fixture *f = *state;

	f->w = sentinel_world();
	struct problem p = {.kind = PROBLEM_OUT_OF_MEMORY, .node_id = id_at(&f->w, 21001)};
	struct evidence start = evidence_of_problem(f->w.m, &p, NULL);

	replies_view_open(f->v, &start);
	replies(f, 21001, REPLY_STRING, "hz:10\r\nused_memory:9\r\nmaxmemory:8\r\n");
	assert_has(draw(f), "used_memory:9");
	assert_has(f->screen, "maxmemory:8");
	assert_lacks(f->screen, "hz:10");
	replies_view_choose(f->v, ASK_SENTINEL_MASTERS);
	assert_string_equal(f->v->filter, "");
	p.kind = PROBLEM_DOWN;
	assert_int_equal(evidence_of_problem(f->w.m, &p, NULL).question, ASK_SENTINEL_MASTERS);
	p.node_id = id_at(&f->w, 21002);
	assert_int_equal(evidence_of_problem(f->w.m, &p, NULL).question, ASK_SENTINEL_REPLICAS);
}

/* In a large cluster, the recording has CLUSTER NODES of only a few nodes. */
static void a_cluster_event_shows_the_node_that_reported_it(void **state)
{
	struct fixture *f = *state;
	struct reply_set *set = replies_view_set(f->v);
	struct event_source reporter = {"127.0.0.9:7000", T0};
	const struct node *n;

	f->w = cluster_world();
	n = model_next_node(f->w.m, &(size_t){0});
	const struct event e = {.kind = EVENT_NODE_FAIL,
				.name = "+node-fail",
				.mono_ms = T0,
				.deployment_id = n->deployment_id,
				.node_id = n->id,
				.sources = &reporter,
				.source_count = 1,
				.source_total = 1};
	const struct evidence start = evidence_of_event(f->w.m, &e, NULL);

	replies_view_open(f->v, &start);
	reply_sources_update(set, f->w.m, n->deployment_id);
	assert_int_equal(start.question, ASK_CLUSTER_NODES);
	assert_has(draw_at(f, 22, 200), reporter.addr);
	assert_lacks(f->screen, "message");
}

static void hides_application_data_in_error_counters(void **state)
{
	struct fixture *f = *state;

	f->w = sentinel_world();
	open_server(f, 21001, ASK_INFO, false);
	replies(f, 21001, REPLY_STRING,
		"errorstat_OOM:count=1\r\nerrorstat_alice@example.com:count=2\r\n"
		"errorstat_41111111:count=3\r\n");
	assert_has(draw(f), "errorstat_OOM:count=1");
	assert_has(line_with(f->screen, "count=2"), "errorstat_(hidden ");
	assert_lacks(f->screen, "alice");
	assert_lacks(copy_after(f, CMD_NONE), "41111111");
}

static void a_dead_sentinel_has_one_error_for_all_masters(void **state)
{
	struct fixture *f = *state;

	f->w = sentinel_world();
	link_state(&f->w, id_at(&f->w, 26001), LINK_FAILED, "refused");
	reply_set_obtain(replies_view_set(f->v), &node_at(&f->w, 26001)->addr,
			 ASK_SENTINEL_SENTINELS, "other");
	open_server(f, 26001, ASK_SENTINEL_SENTINELS, false);
	assert_has(draw(f), "26001: refused");
	assert_lacks(strstr(f->screen, "refused") + 1, "refused");
}

static void says_what_it_leaves_out(void **state)
{
	struct fixture *f = *state;

	f->w = cluster_world();
	open_server(f, 7001, ASK_CLUSTER_NODES, false);
	view_set_filter(f->v, "absent");
	assert_has(draw(f), "replies of 3 of 6 nodes");
	assert_lacks(f->screen, "nothing matches");
	replies(f, 7001, REPLY_STRING, CID1 " 127.0.0.1:7001@17001 master - 0 0 1 connected\n");
	assert_has(draw(f), "nothing matches");
}

static void follows_a_cluster_node_to_its_new_address(void **state)
{
	struct fixture *f = *state;

	f->w = cluster_world();
	open_server(f, 7004, ASK_INFO, false);
	link_lost(&f->w, 7004);
	tick(&f->w, 1000);
	cluster_nodes(&f->w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")
			  LINE_SLAVE(CID4, 7100, "", "", CID1, 1));
	reply_sources_update(replies_view_set(f->v), f->w.m, only_deployment(&f->w)->id);
	assert_has(draw(f), "Replies  7100");
}

static void mask_password(void *owner, char *text, size_t len)
{
	const char *password = owner;

	for (size_t i = 0; i + strlen(password) <= len; i++)
		if (memcmp(text + i, password, strlen(password)) == 0)
			memset(text + i, '*', strlen(password));
}

static void hides_passwords_in_every_type_of_reply(void **state)
{
	static const char *const encoded[] = {
	    "$10\r\nis hunter2\r\n",
	    "-ERR is hunter2\r\n",
	    "*1\r\n+is hunter2\r\n",
	    "*1\r\n*2\r\n+name\r\n+is hunter2\r\n",
	};
	struct fixture *f = *state;
	char password[] = "hunter2";

	f->w = sentinel_world();
	open_server(f, 21001, ASK_INFO, false);
	for (size_t i = 0; i < sizeof(encoded) / sizeof(encoded[0]); i++) {
		struct reply_slot *slot = reply_set_obtain(
		    replies_view_set(f->v), &node_at(&f->w, 21001)->addr, ASK_INFO, "");
		struct buf resp = BUF_INIT;

		buf_addstr(&resp, encoded[i]);
		reply_text_store_encoded(slot, &resp, f->w.now, mask_password, password);
		buf_free(&resp);
		tick(&f->w, 1);
		assert_has(draw(f), "is *******");
		assert_lacks(f->screen, password);
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(marks_changes_and_keeps_the_reply_before_an_error),
	    TEST(compares_members_without_cutting_ids),
	    TEST(copies_everything_a_section_or_a_value),
	    TEST(hides_the_password_of_an_old_sentinel),
	    TEST(hides_application_data_in_error_counters),
	    TEST(a_dead_sentinel_has_one_error_for_all_masters),
	    TEST(says_what_it_leaves_out),
	    TEST(follows_a_cluster_node_to_its_new_address),
	    TEST(a_problem_starts_at_its_fields),
	    TEST(a_cluster_event_shows_the_node_that_reported_it),
	    TEST(hides_passwords_in_every_type_of_reply),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
