/* The events pane: rows, columns and the ring behind it. */
#include "config.h"

#include "tests/unit/helpers/worlds.h"
#include "model/store.h"

static void test_events_row(void **state)
{
	struct world w = shown_set();
	struct view_context c;
	struct view *v;
	const char *line;
	char *text;

	(void)state;
	kill_master(&w);
	text = draw_fresh(&events_view, &w, "", 22, 80);
	line = line_with(text, "+sdown");
	assert_has(line, "3 Sentinels cannot reach 10.0.0.1 ");
	assert_has(line, "3/3 Sentinels");
	assert_has(line_with(text, "+odown"), "✖");
	assert_has(line_with(text, "+link-lost"), "connection closed");
	free(text);

	/* Scrolled back, the place is kept and what came since is counted. */
	c = context(&w);
	v = view_new(&events_view);
	free(draw_view(v, &c, 5, 80, false));
	v->ops->act(v, &c, CMD_TOP);
	text = draw_view(v, &c, 5, 80, false);
	assert_has(text, "+link-lost");
	assert_has(text, "newer below");
	free(text);
	shown_message(&w, 1, "-sdown");
	v->stale = true;
	text = draw_view(v, &c, 5, 80, false);
	assert_has(text, "+link-lost");
	assert_lacks(text, "-sdown");
	free(text);
	v->ops->act(v, &c, CMD_BOTTOM);
	text = draw_view(v, &c, 5, 80, false);
	assert_has(text, "-sdown");
	assert_lacks(text, "newer below");
	free(text);
	v->ops->act(v, &c, CMD_ENTER);
	text = draw_view(v, &c, 22, 80, false);
	assert_has(text, "no longer subjectively down");
	assert_has(text, "10.0.0.9:26380");
	free(text);
	view_free(v);
	model_free(w.m);
}

static void message_of(struct world *w, int sentinel, const char *channel, const char *host,
		       const char *detail)
{
	struct sentinel_message msg;
	struct observation o = observe(w, ASK_MESSAGE, id_of(w, "10.0.0.9", 26379 + sentinel));

	memset(&msg, 0, sizeof(msg));
	snprintf(msg.channel, sizeof(msg.channel), "%s", channel);
	snprintf(msg.instance_type, sizeof(msg.instance_type), "slave");
	snprintf(msg.name, sizeof(msg.name), "%s:6379", host);
	snprintf(msg.master_name, sizeof(msg.master_name), "mymaster");
	snprintf(msg.detail, sizeof(msg.detail), "%s", detail);
	msg.addr = at_host(host, 6379);
	msg.master = at_host("10.0.0.1", 6379);
	msg.epoch = FACT_UNKNOWN;
	o.sent_ms = 0;
	o.u.message = &msg;
	model_apply(w->m, &o);
}

/* Column at which `what` stands in the line with `word`. */
static int column_in(const char *text, const char *word, const char *what)
{
	const char *line = line_with(text, word), *hit = strstr(line, what);
	int column = 0;

	if (!hit)
		fail_msg("no \"%s\" in: %s", what, line);
	for (const char *s = line; s < hit; s++)
		column += ((unsigned char)*s & 0xc0) != 0x80;
	return column;
}

static char *draw_all(const struct world *w, int height, int width)
{
	struct view_context c = context(w);
	struct view *v = view_new(&events_view);
	char *text;

	v->ops->act(v, &c, CMD_ALL_EVENTS);
	text = draw_view(v, &c, height, width, false);
	view_free(v);
	return text;
}

/* Steps are counted, and a key or a filter shows them. */
static void test_events_important(void **state)
{
	struct world w = shown_set();
	struct view_context c;
	struct view *v = view_new(&events_view);
	char *text;

	(void)state;
	kill_master(&w);
	c = context(&w);
	c.dashboard = false;
	text = draw_view(v, &c, 22, 80, false);
	assert_has(text, "Events  3 more, press e");
	assert_has(text, "+try-failover");
	assert_lacks(text, "+elected-leader");
	free(text);
	view_set_filter(v, "leader");
	text = draw_view(v, &c, 22, 80, false);
	assert_has(text, "+elected-leader");
	assert_lacks(text, "more");
	free(text);
	view_set_filter(v, "");
	assert_int_equal(v->ops->act(v, &c, CMD_ALL_EVENTS), EFFECT_REDRAW);
	text = draw_view(v, &c, 22, 80, false);
	assert_has(text, "all events; e shows only important ones");
	assert_has(text, "+elected-leader");
	free(text);
	v->ops->act(v, &c, CMD_ALL_EVENTS);
	/* The replica that is promoted closes its connections: shown until it is back. */
	link_state(&w, id_of(&w, "10.0.0.2", 6379), LINK_LOST, "connection closed by the server");
	v->stale = true;
	text = draw_view(v, &c, 22, 80, false);
	assert_has(text, "3 more, press e");
	assert_has(line_with(text, "10.0.0.2: connection closed"), "+link-lost");
	free(text);
	w.now += 5;
	link_state(&w, id_of(&w, "10.0.0.2", 6379), LINK_UP, "");
	v->stale = true;
	text = draw_view(v, &c, 22, 80, false);
	assert_has(text, "5 more, press e");
	assert_lacks(text, "10.0.0.2");
	free(text);
	view_free(v);
	model_free(w.m);
}

/* A wide screen has columns for the wire names and for who saw it. */
static void test_events_columns(void **state)
{
	static const int widths[] = {120, 140, 200};
	static const char *const names[] = {"+failover-state-send-slaveof-noone",
					    "+slave-reconf-inprog", "+promoted-slave"};
	struct world w = shown_set();
	char *text;

	(void)state;
	kill_master(&w);
	for (size_t i = 0; i < 3; i++)
		message_of(&w, 0, names[i], "10.0.0.2", "");
	shown_message(&w, 1, "-odown");
	for (size_t i = 0; i < sizeof(widths) / sizeof(widths[0]); i++) {
		int name_at, seen_at;

		text = draw_all(&w, 30, widths[i]);
		name_at = column_in(text, names[0], "+");
		seen_at = column_in(text, "-odown", "1/3 Sentinels");
		for (size_t k = 0; k < 3; k++) {
			assert_int_equal(column_in(text, names[k], "+"), name_at);
			assert_int_equal(column_in(text, names[k], "10.0.0.9"), seen_at);
		}
		assert_int_equal(column_in(text, "+link-lost", "redoubt"), seen_at);
		free(text);
	}
	model_free(w.m);
}

/* With less room a row keeps its name and its subject. */
static void test_events_narrow(void **state)
{
	struct world w = shown_set();
	char *text;

	(void)state;
	kill_master(&w);
	text = draw_all(&w, 30, 80);
	assert_has(line_with(text, "is down: 3 Sentinels agree, 2 needed"), "+odown");
	assert_has(line_with(text, "10.0.0.1 is to be replaced"), "+try-failover");
	free(text);
	text = draw_all(&w, 30, 50);
	assert_has(line_with(text, "+sdown"), " 10.0.0.1 ");
	assert_has(line_with(text, "10.0.0.1 is down"), "+odown");
	free(text);
	model_free(w.m);
}

/* What stands on the row can be searched for, and so can the server's own name for it. */
static void test_events_search(void **state)
{
	static const char *const words[] = {"is to be replaced", "+try-failover", "10.0.0.1:6379"};
	struct world w = shown_set();
	char *text;

	(void)state;
	kill_master(&w);
	for (size_t i = 0; i < 3; i++) {
		text = draw_fresh(&events_view, &w, words[i], 22, 80);
		assert_has(text, "failover starts");
		free(text);
	}
	model_free(w.m);
}

/* A full ring that goes on turning: the rows are those that the log holds, in its order. */
static void test_events_ring(void **state)
{
	struct world w = {model_new(10000), T0, 0};
	struct view *v = view_new(&events_view);
	struct view_context c;
	uint32_t id;

	(void)state;
	target_host(&w, "10.0.0.1", 6379);
	id = id_of(&w, "10.0.0.1", 6379);
	c = context(&w);
	v->ops->act(v, &c, CMD_ALL_EVENTS);
	for (int round = 0; round < 3; round++) {
		const struct event_log *log = model_events(w.m);

		for (int i = 0; i < 4500; i++) {
			w.now += 100;
			link_state(&w, id, i % 2 ? LINK_UP : LINK_LOST, "gone");
		}
		c.now_ms = w.now;
		v->ops->rebuild(v, &c);
		assert_int_equal(v->list.count, event_log_count(log));
		for (size_t i = 0; i < v->list.count; i++)
			assert_int_equal(v->list.ids[i], event_log_at(log, i)->seq);
		assert_int_equal(v->list.selected, v->list.count - 1);
	}
	assert_int_equal(v->list.count, 10000);
	view_set_filter(v, "!link-lost");
	v->ops->rebuild(v, &c);
	assert_int_equal(v->list.count, 0);
	view_set_filter(v, "-link-lost");
	v->ops->rebuild(v, &c);
	assert_true(v->list.count > 4000);
	view_free(v);
	model_free(w.m);
}

static void test_names_at_every_width(void **state)
{
	static const char *const names[] = {"+sdown", "+odown", "+promoted-slave"};
	struct world w = shown_set();

	(void)state;
	kill_master(&w);
	message_of(&w, 0, "+promoted-slave", "10.0.0.2", "");
	for (int width = 20; width <= 200; width++) {
		char *text = draw_fresh(&events_view, &w, "", 22, width);

		for (size_t i = 0; i < 3; i++)
			assert_int_equal(column_in(text, names[i], "+"), column_in(text, "+link-lost", "+"));
		free(text);
	}
	model_free(w.m);
}

static void test_sentinel_is_named(void **state)
{
	struct world w = shown_set();
	char *text;

	(void)state;
	shown_message(&w, 1, "+sdown");
	shown_message(&w, 1, "+set");
	text = draw_fresh(&events_view, &w, "", 22, 120);
	assert_has(text, "Sentinel 10.0.0.9:26380 cannot reach 10.0.0.1");
	assert_has(text, "Sentinel 10.0.0.9:26380 ran SENTINEL SET mymaster");
	free(text);
	model_free(w.m);
}

static void dashboard_keeps_the_failover(void **state)
{
	struct world w = sentinel_world();
	struct view *v = view_new(&events_view);
	struct view_context c = context(&w);
	char *text;

	(void)state;
	link_lost(&w, 21001);
	message(&w, 26001, "+sdown", "master mymaster 127.0.0.1 21001");
	c.dashboard = false;
	free(draw_view(v, &c, 22, 80, false));
	assert_int_equal(v->ops->act(v, &c, CMD_UP), EFFECT_REDRAW);
	message(&w, 26001, "+odown", "master mymaster 127.0.0.1 21001 #quorum 2/2");
	message(&w, 26001, "+promoted-slave", "slave 127.0.0.1:21002 127.0.0.1 21002 @ mymaster 127.0.0.1 21001");
	message(&w, 26001, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	for (int i = 0; i < 10; i++) {
		link_lost(&w, 21003);
		w.now += 10000;
		link_up(&w, 21003);
	}
	link_up(&w, 21001);
	c = context(&w);
	v->stale = true;
	text = draw_view(v, &c, 6, 80, false);
	assert_has(line_with(text, "+switch-master"), "21002 replaced 21001");
	assert_has(strstr(text, "reaches 21003 again"), "reaches 21001 again");
	assert_lacks(text, "is down");
	assert_lacks(text, "✖");
	assert_lacks(text, "◐");
	free(text);
	link_lost(&w, 21002);
	text = draw_view(v, &c, 6, 80, false);
	assert_has(line_with(text, "◐ +link-lost"), "21002");
	free(text);
	text = draw_fresh(&events_view, &w, "sdown|odown|", 22, 80);
	assert_has(text, "+sdown");
	assert_has(text, "+odown");
	assert_lacks(text, "+switch-master");
	free(text);
	view_free(v);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(dashboard_keeps_the_failover),
	    cmocka_unit_test(test_names_at_every_width),
	    cmocka_unit_test(test_sentinel_is_named),
	    cmocka_unit_test(test_events_row),
	    cmocka_unit_test(test_events_important),
	    cmocka_unit_test(test_events_columns),
	    cmocka_unit_test(test_events_narrow),
	    cmocka_unit_test(test_events_search),
	    cmocka_unit_test(test_events_ring),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
