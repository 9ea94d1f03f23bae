/* A key that comes while a batch of replies is read is served before the rest of them. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>

#include <cmocka.h>

#include "ui/key_priority.h"

#define REPLIES 100

struct batch {
	int terminal[2]; /* a pipe */
	ev_io keys, replies[REPLIES];
	int served; /* replies */
	int served_at_key;
	int key_after; /* the key is pressed during this reply */
	int64_t now_ms, checked_ms;
	bool polls_keys;
};

static void on_key(struct ev_loop *loop, ev_io *w, int revents)
{
	struct batch *b = w->data;
	char key;

	(void)loop;
	(void)revents;
	assert_int_equal(read(w->fd, &key, 1), 1);
	b->served_at_key = b->served;
}

static void on_reply(struct ev_loop *loop, ev_io *w, int revents)
{
	struct batch *b = w->data;

	(void)revents;
	if (++b->served == b->key_after)
		assert_int_equal(write(b->terminal[1], "j", 1), 1);
	b->now_ms++; /* each reply takes 1 ms */
	if (b->polls_keys)
		key_priority_poll(loop, &b->keys, b->now_ms, &b->checked_ms);
}

static int replies_before_key(bool polls_keys, int key_after)
{
	struct ev_loop *loop = ev_loop_new(EVFLAG_AUTO);
	struct batch b = {.served_at_key = -1, .key_after = key_after, .polls_keys = polls_keys};

	assert_int_equal(pipe(b.terminal), 0);
	ev_io_init(&b.keys, on_key, b.terminal[0], EV_READ);
	key_priority_init(&b.keys);
	b.keys.data = &b;
	ev_io_start(loop, &b.keys);
	for (int i = 0; i < REPLIES; i++) {
		ev_io_init(&b.replies[i], on_reply, -1, EV_READ);
		b.replies[i].data = &b;
		ev_feed_event(loop, &b.replies[i], EV_READ);
	}
	ev_invoke_pending(loop);
	assert_int_equal(b.served, REPLIES);
	ev_io_stop(loop, &b.keys);
	ev_loop_destroy(loop);
	close(b.terminal[0]);
	close(b.terminal[1]);
	return b.served_at_key;
}

static void key_is_handled_before_remaining_replies(void **state)
{
	int at = replies_before_key(true, 10);

	(void)state;
	assert_in_range(at, 10, 10 + KEY_PRIORITY_MS);
	assert_int_equal(replies_before_key(false, 10), -1); /* without polling, the key waits */
}

static void inactive_key_watcher_is_not_polled(void **state)
{
	ev_io keys;
	int64_t checked_ms = 0;

	(void)state;
	ev_io_init(&keys, on_key, -1, EV_READ);
	key_priority_poll(NULL, &keys, 1000, &checked_ms); /* --dump has no terminal */
	assert_int_equal(checked_ms, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(key_is_handled_before_remaining_replies),
	    cmocka_unit_test(inactive_key_watcher_is_not_polled),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
