/* Tests how long writes waited while a master was moved, and which clients did not come along. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/buf.h"
#include "io/redis/client_list_parse.h"
#include "actions/switchover/reconnects.h"

#define PAUSED 100000 /* since when writes are held */
#define CLOSED 100500 /* the last look at the old master before its clients are closed */

#define WEB "addr=10.0.0.9:5000 name=web user=default lib-name=jedis "
#define JOB "addr=10.0.0.7:5000 name=job user=default "

/* The clients that one look at a server shows; add() adds some. */
struct look {
	struct buf text;
	int64_t next_id;
};

static void add(struct look *l, size_t count, const char *who, const char *rest)
{
	for (size_t i = 0; i < count; i++)
		buf_addf(&l->text, "id=%lld %s%s\n", (long long)l->next_id++, who, rest);
}

static struct look look_from(int64_t first_id)
{
	return (struct look){.text = BUF_INIT, .next_id = first_id};
}

typedef void see(struct reconnects *r, const struct client_list_reply *c, int64_t now_ms);

static void show(struct reconnects *r, see *how, int64_t at_ms, struct look *l)
{
	struct client_list_reply c;

	client_list_parse(&c, buf_str(&l->text), l->text.len);
	how(r, &c, at_ms);
	client_list_done(&c);
}

static void see_replica(struct reconnects *r, const struct client_list_reply *c, int64_t now_ms)
{
	(void)now_ms;
	reconnects_record_replica(r, c);
}

#define HELD  "age=60 idle=0 flags=b cmd=set"
#define IDLE  "age=60 idle=50 flags=N cmd=get"
#define FRESH "age=0 idle=0 flags=N cmd=set"

/* Shows `count` connections at the new master, the first one with id 100. */
static void at_new(struct reconnects *r, int64_t at_ms, size_t count, const char *who)
{
	struct look l = look_from(100);

	add(&l, count, who, FRESH);
	show(r, reconnects_record_new_master, at_ms, &l);
	buf_free(&l.text);
}

static void at_old(struct reconnects *r, int64_t at_ms, size_t count, const char *who,
		   const char *rest)
{
	struct look l = look_from(500);

	add(&l, count, who, rest);
	show(r, reconnects_record_old_master, at_ms, &l);
	buf_free(&l.text);
}

/* Begins a move: `waiting` connections are held in a write, and `idle` ones are not. The new master had a client before. */
static struct reconnects *move(size_t waiting, size_t idle, const char *who)
{
	struct reconnects *r = calloc(1, sizeof(*r));
	struct look old = look_from(10), replica = look_from(50);

	assert_non_null(r);
	reconnects_begin(r, PAUSED, false);
	add(&replica, 1, "addr=10.0.0.5:1 name=reports ", IDLE);
	show(r, see_replica, PAUSED, &replica);
	add(&old, waiting, who, HELD);
	add(&old, idle, who, IDLE);
	add(&old, 1, "addr=10.0.0.5:1 name=reports ", IDLE);
	show(r, reconnects_record_paused, CLOSED, &old);
	buf_free(&old.text);
	buf_free(&replica.text);
	return r;
}

static void says(const struct reconnects *r, const char *text)
{
	char said[300];

	reconnects_format(r, "6379", said, sizeof(said));
	assert_string_equal(said, text);
}

/* --- how long --------------------------------------------------------------------------------- */

static void until_the_last_one_is_back(void **state)
{
	struct reconnects *r = move(3, 0, WEB);

	(void)state;
	assert_int_equal(reconnects_waited_ms(r), FACT_UNKNOWN);
	at_new(r, CLOSED + 50, 0, WEB);
	assert_false(reconnects_is_over(r, CLOSED + 50));
	at_new(r, CLOSED + 100, 2, WEB);
	assert_false(reconnects_is_over(r, CLOSED + 100));
	at_new(r, CLOSED + 700, 3, WEB);
	assert_true(reconnects_is_over(r, CLOSED + 700));
	at_new(r, CLOSED + 900, 9, WEB);
	assert_int_equal(reconnects_waited_ms(r), 1200);
	says(r, "writes waited 1.2 s");
	free(r);
}

/* Twenty connections, of which one writes: that one waits, and the others are opened when they are needed. */
static void pool_with_idle_connections(void **state)
{
	struct reconnects *r = move(1, 19, WEB);

	(void)state;
	at_new(r, CLOSED + 100, 1, WEB);
	assert_true(reconnects_is_over(r, CLOSED + 100));
	at_new(r, CLOSED + 300, 2, WEB);
	at_new(r, CLOSED + 5000, 20, WEB);
	assert_int_equal(reconnects_waited_ms(r), 600);
	free(r);
}

/* Twenty connections wait, eight are enough afterwards, and a ninth is opened when there is more to do. */
static void pool_that_opens_fewer(void **state)
{
	struct reconnects *r = move(20, 0, WEB);

	(void)state;
	at_new(r, CLOSED + 100, 6, WEB);
	at_new(r, CLOSED + 200, 8, WEB);
	assert_false(reconnects_is_over(r, CLOSED + 900));
	assert_true(reconnects_is_over(r, CLOSED + 1300));
	at_new(r, CLOSED + 4000, 9, WEB);
	at_new(r, CLOSED + 4100, 10, WEB);
	assert_int_equal(reconnects_waited_ms(r), 700);
	assert_int_equal(reconnects_missing(r), 0);
	free(r);
}

/* The threads of a pool come back one after the other, and use the connections that are there. One that is opened because
 * two threads write at once is no end of a wait, however soon it comes. */
static void pool_that_grows_at_once(void **state)
{
	struct reconnects *r = move(20, 0, WEB);

	(void)state;
	at_new(r, CLOSED + 100, 2, WEB);
	at_new(r, CLOSED + 500, 3, WEB);
	at_new(r, CLOSED + 900, 4, WEB);
	at_new(r, CLOSED + 1400, 5, WEB);
	at_new(r, CLOSED + 1900, 20, WEB);
	assert_int_equal(reconnects_waited_ms(r), 600);
	free(r);
}

/* One of three processes asks a Sentinel that still names the old master. It is seen there, so its return counts however
 * late it is. */
static void late_by_way_of_the_old_master(void **state)
{
	struct reconnects *r = move(3, 0, WEB);

	(void)state;
	at_new(r, CLOSED + 100, 2, WEB);
	at_old(r, CLOSED + 900, 1, WEB, "age=0 idle=0 flags=b cmd=set");
	at_old(r, CLOSED + 1700, 1, WEB, "age=1 idle=0 flags=N cmd=set");
	assert_false(reconnects_is_over(r, CLOSED + 2000));
	at_new(r, CLOSED + 2400, 3, WEB);
	at_old(r, CLOSED + 2500, 0, WEB, "");
	assert_int_equal(reconnects_waited_ms(r), 2900);
	assert_int_equal(reconnects_staying(r), 0);
	free(r);
}

/* A client that left the old master uses a connection that its pool had opened already. It could not write before it
 * left. */
static void late_without_a_connection_of_its_own(void **state)
{
	struct reconnects *r = move(3, 0, WEB);

	(void)state;
	at_new(r, CLOSED + 100, 2, WEB);
	at_old(r, CLOSED + 800, 1, WEB, "age=0 idle=0 flags=N cmd=set");
	at_old(r, CLOSED + 1600, 0, WEB, "");
	assert_true(reconnects_is_over(r, CLOSED + 1900));
	assert_int_equal(reconnects_waited_ms(r), 1300);
	free(r);
}

#define NAMELESS "addr=10.0.0.9:5001 name= user=default "

/* A connection has no name before its first commands. Until then it belongs to no client, not even to one without a
 * name. */
static void not_named_yet(void **state)
{
	struct reconnects *r = move(1, 0, NAMELESS);
	struct look l = look_from(100);

	(void)state;
	add(&l, 1, NAMELESS, "age=0 idle=0 flags=N cmd=auth");
	show(r, reconnects_record_new_master, CLOSED + 100, &l);
	buf_free(&l.text);
	assert_false(reconnects_is_over(r, CLOSED + 100));
	at_new(r, CLOSED + 400, 1, WEB);
	assert_false(reconnects_is_over(r, CLOSED + 400));
	free(r);

	/* The connection counts from the time when it was first seen, though it had no name yet. */
	r = move(1, 0, WEB);
	l = look_from(100);
	add(&l, 1, NAMELESS, "age=0 idle=0 flags=N cmd=auth");
	show(r, reconnects_record_new_master, CLOSED + 100, &l);
	buf_free(&l.text);
	at_new(r, CLOSED + 400, 1, WEB);
	assert_int_equal(reconnects_waited_ms(r), 600);
	free(r);
}

/* One look in four seconds shows a connection that is three seconds old: it was there within the first second. */
static void age_where_looks_are_rare(void **state)
{
	struct reconnects *r = move(1, 0, WEB);
	struct look l = look_from(100);

	(void)state;
	at_new(r, CLOSED + 100, 0, WEB);
	add(&l, 1, WEB, "age=3 idle=0 flags=N cmd=set");
	show(r, reconnects_record_new_master, CLOSED + 4000, &l);
	buf_free(&l.text);
	assert_in_range(reconnects_waited_ms(r), 2000, 2700);
	free(r);
}

/* The only write came at most a second before the look, in a pause of 5 s. */
static void first_write_came_late(void **state)
{
	struct reconnects *r = calloc(1, sizeof(*r));
	struct look old = look_from(10);

	(void)state;
	assert_non_null(r);
	reconnects_begin(r, PAUSED - 5000, false);
	add(&old, 1, WEB, HELD);
	show(r, reconnects_record_paused, CLOSED, &old);
	buf_free(&old.text);
	at_new(r, CLOSED + 200, 1, WEB);
	assert_in_range(reconnects_waited_ms(r), 1200, 1400);
	free(r);
}

static void nobody_waited(void **state)
{
	struct reconnects *r = move(0, 5, WEB);

	(void)state;
	assert_true(reconnects_is_over(r, CLOSED));
	assert_int_equal(reconnects_waited_ms(r), 0);
	says(r, "no write had to wait");
	reconnects_begin(r, PAUSED, false);
	assert_int_equal(reconnects_waited_ms(r), FACT_UNKNOWN);
	says(r, "");
	free(r);
}

static void writers_that_timed_out_leave_the_wait_unknown(void **state)
{
	struct reconnects *r = move(0, 5, WEB);

	(void)state;
	r->had_writes = true;
	assert_int_equal(reconnects_waited_ms(r), FACT_UNKNOWN);
	says(r, "");
	free(r);
}

static void a_retry_on_a_new_connection_has_waited_since_the_pause(void **state)
{
	struct reconnects *r = calloc(1, sizeof(*r));
	struct look old = look_from(10);

	(void)state;
	assert_non_null(r);
	reconnects_begin(r, CLOSED - 5000, false);
	r->had_writes = true;
	add(&old, 1, WEB, "age=0 idle=0 flags=b cmd=set");
	show(r, reconnects_record_paused, CLOSED, &old);
	buf_free(&old.text);
	at_new(r, CLOSED + 200, 1, WEB);
	assert_int_equal(reconnects_waited_ms(r), 5200);
	free(r);
}

/* printf would round 0.85 down. */
static void the_wait_is_rounded_as_in_the_list_of_failovers(void **state)
{
	struct reconnects *r = move(1, 0, WEB);

	(void)state;
	at_new(r, PAUSED + 850, 1, WEB);
	says(r, "writes waited 0.9 s");
	free(r);
}

/* --- who did not come along ------------------------------------------------------------------- */

static void not_back(void **state)
{
	struct reconnects *r = move(2, 0, WEB);

	(void)state;
	at_new(r, CLOSED + 9000, 0, WEB);
	assert_false(reconnects_is_over(r, CLOSED + 9000));
	assert_true(reconnects_is_over(r, CLOSED + RECONNECTS_LIMIT_MS));
	assert_int_equal(reconnects_missing(r), 2);
	says(r, "2 clients have not reconnected: 10.0.0.9 web (jedis) x2");
	free(r);
}

static void stays_and_writes(void **state)
{
	struct reconnects *r = move(3, 0, WEB);

	(void)state;
	at_new(r, CLOSED + 100, 2, WEB);
	at_old(r, CLOSED + 3000, 1, WEB, "age=2 idle=0 flags=N cmd=set");
	assert_int_equal(reconnects_staying(r), 1);
	assert_int_equal(reconnects_missing(r), 0);
	says(r, "writes waited 0.6 s; 1 client is still connected to 6379: 10.0.0.9 web (jedis)");
	free(r);
}

/* A client that knows only the old master's address stays there, and is not waited for any longer. */
static void fixed_address(void **state)
{
	struct reconnects *r = move(1, 0, WEB);

	(void)state;
	at_new(r, CLOSED + 100, 0, WEB);
	at_old(r, CLOSED + 500, 1, WEB, "age=0 idle=0 flags=N cmd=set");
	assert_false(reconnects_is_over(r, CLOSED + 500));
	at_old(r, CLOSED + 3000, 1, WEB, "age=3 idle=0 flags=N cmd=set");
	assert_true(reconnects_is_over(r, CLOSED + 3000));
	says(r, "1 client is still connected to 6379: 10.0.0.9 web (jedis)");
	free(r);
}

/* A cluster's client has connections to every node, and the old master redirects it. */
static void cluster(void **state)
{
	struct reconnects *r = move(1, 1, WEB);
	struct look l = look_from(40);

	(void)state;
	r->redirects = true;
	add(&l, 1, WEB, "age=60 idle=0 flags=N cmd=set");
	show(r, reconnects_record_new_master, CLOSED + 100, &l);
	buf_free(&l.text);
	at_old(r, CLOSED + 3000, 2, WEB, "age=60 idle=1 flags=N cmd=set");
	assert_int_equal(reconnects_staying(r), 0);
	says(r, "writes waited 0.6 s");
	free(r);
}

/* Two clients are connected to the old master again. The others read from replicas, are new, or have just looked in. */
static void stays_and_reads(void **state)
{
	struct reconnects *r = move(0, 2, JOB);
	struct look l = look_from(500);

	(void)state;
	add(&l, 2, JOB, "age=3 idle=2 flags=N cmd=get");
	add(&l, 1, JOB, "age=0 idle=0 flags=N cmd=role");
	add(&l, 4, "addr=10.0.0.5:1 name=reports ", "age=3 idle=1 flags=N cmd=get");
	add(&l, 1, "addr=10.0.0.4:1 name=new ", "age=3 idle=1 flags=N cmd=get");
	show(r, reconnects_record_old_master, CLOSED + 3500, &l);
	buf_free(&l.text);
	says(r, "no write had to wait; 2 clients are still connected to 6379: 10.0.0.7 job x2");
	free(r);
}

static void lines_of_the_sheet(void **state)
{
	struct reconnects *r = move(2, 0, WEB);
	struct sheet *s = calloc(1, sizeof(*s));

	(void)state;
	assert_non_null(s);
	at_new(r, CLOSED + 100, 1, WEB);
	at_old(r, CLOSED + 3000, 1, WEB, "age=2 idle=0 flags=N cmd=set");
	reconnects_describe(r, "6379", s);
	assert_int_equal(s->line_count, 2);
	assert_string_equal(s->lines[0].text,
			    "writes waited 0.6 s, the last to reconnect was 10.0.0.9 web (jedis)");
	assert_string_equal(s->lines[1].text,
			    "1 client is still connected to 6379, which refuses its writes: "
			    "10.0.0.9 web (jedis)");
	assert_int_equal(s->lines[1].health, HEALTH_WARNING);
	free(s);
	free(r);
}

/* More groups of clients than there are places, and more than a line has room for. */
static void thousands(void **state)
{
	struct reconnects *r = calloc(1, sizeof(*r));
	struct look old = look_from(10);
	char said[120], who[64];

	(void)state;
	assert_non_null(r);
	reconnects_begin(r, PAUSED, false);
	for (int i = 0; i < 2000; i++) {
		snprintf(who, sizeof(who), "addr=10.0.%d.%d:1 name=web ", i / 200, i % 200);
		add(&old, 1, who, HELD);
	}
	show(r, reconnects_record_paused, CLOSED, &old);
	assert_int_equal(r->group_count + r->left_out, 2000);
	assert_true(r->left_out > 0 && r->group_count > 300);
	show(r, reconnects_record_old_master, CLOSED + 5000, &old);
	reconnects_format(r, "6379", said, sizeof(said));
	assert_non_null(strstr(said, " clients are still connected to 6379: 10.0."));
	assert_non_null(strstr(said, " others"));
	buf_free(&old.text);
	free(r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(until_the_last_one_is_back),
	    cmocka_unit_test(pool_with_idle_connections),
	    cmocka_unit_test(pool_that_opens_fewer),
	    cmocka_unit_test(pool_that_grows_at_once),
	    cmocka_unit_test(late_by_way_of_the_old_master),
	    cmocka_unit_test(late_without_a_connection_of_its_own),
	    cmocka_unit_test(not_named_yet),
	    cmocka_unit_test(age_where_looks_are_rare),
	    cmocka_unit_test(first_write_came_late),
	    cmocka_unit_test(nobody_waited),
	    cmocka_unit_test(writers_that_timed_out_leave_the_wait_unknown),
	    cmocka_unit_test(a_retry_on_a_new_connection_has_waited_since_the_pause),
	    cmocka_unit_test(the_wait_is_rounded_as_in_the_list_of_failovers),
	    cmocka_unit_test(not_back),
	    cmocka_unit_test(stays_and_writes),
	    cmocka_unit_test(fixed_address),
	    cmocka_unit_test(cluster),
	    cmocka_unit_test(stays_and_reads),
	    cmocka_unit_test(lines_of_the_sheet),
	    cmocka_unit_test(thousands),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
