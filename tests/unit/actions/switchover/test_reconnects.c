/*
 * Tests how long writes waited during a switchover, and which clients did not reach the new master.
 */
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

#define PAUSED 100000 /* when writes were paused */
#define CLOSED 100500 /* time of the old master's last CLIENT LIST before the disconnect */

#define WEB "addr=10.0.0.9:5000 name=web user=default lib-name=jedis "
#define JOB "addr=10.0.0.7:5000 name=job user=default "

/* A CLIENT LIST reply, built with add(). */
struct listing {
	struct buf text;
	int64_t next_id;
};

static void add(struct listing *l, size_t count, const char *identity, const char *rest)
{
	for (size_t i = 0; i < count; i++)
		buf_addf(&l->text, "id=%lld %s%s\n", (long long)l->next_id++, identity, rest);
}

static struct listing listing_from(int64_t first_id)
{
	return (struct listing){.text = BUF_INIT, .next_id = first_id};
}

typedef void record_fn(struct reconnects *r, const struct client_list_reply *c, int64_t now_ms);

static void feed(struct reconnects *r, record_fn *record, int64_t at_ms, struct listing *l)
{
	struct client_list_reply c;

	client_list_parse(&c, NULL, buf_str(&l->text), l->text.len);
	record(r, &c, at_ms);
	client_list_done(&c);
}

static void record_replica(struct reconnects *r, const struct client_list_reply *c, int64_t now_ms)
{
	(void)now_ms;
	reconnects_record_replica(r, c);
}

#define HELD  "age=60 idle=0 flags=b cmd=set"
#define IDLE  "age=60 idle=50 flags=N cmd=get"
#define FRESH "age=0 idle=0 flags=N cmd=set"

/* Shows `count` connections at the new master, the first one with id 100. */
static void poll_new_master(struct reconnects *r, int64_t at_ms, size_t count, const char *identity)
{
	struct listing l = listing_from(100);

	add(&l, count, identity, FRESH);
	feed(r, reconnects_record_new_master, at_ms, &l);
	buf_free(&l.text);
}

static void poll_old_master(struct reconnects *r, int64_t at_ms, size_t count, const char *identity,
			    const char *rest)
{
	struct listing l = listing_from(500);

	add(&l, count, identity, rest);
	feed(r, reconnects_record_old_master, at_ms, &l);
	buf_free(&l.text);
}

/*
 * Starts a switchover with `waiting` connections blocked in a write, and `idle` other connections.
 * The replica already has one client.
 */
static struct reconnects *begin_switchover(size_t waiting, size_t idle, const char *identity)
{
	struct reconnects *r = calloc(1, sizeof(*r));
	struct listing old = listing_from(10), replica = listing_from(50);

	assert_non_null(r);
	reconnects_begin(r, PAUSED, false);
	add(&replica, 1, "addr=10.0.0.5:1 name=reports ", IDLE);
	feed(r, record_replica, PAUSED, &replica);
	add(&old, waiting, identity, HELD);
	add(&old, idle, identity, IDLE);
	add(&old, 1, "addr=10.0.0.5:1 name=reports ", IDLE);
	feed(r, reconnects_record_paused, CLOSED, &old);
	buf_free(&old.text);
	buf_free(&replica.text);
	return r;
}

static void assert_summary(const struct reconnects *r, const char *text)
{
	char summary[300];

	reconnects_format(r, "6379", summary, sizeof(summary));
	assert_string_equal(summary, text);
}

/* --- duration of the wait --------------------------------------------------------------------- */

static void wait_ends_when_the_last_client_reconnects(void **state)
{
	struct reconnects *r = begin_switchover(3, 0, WEB);

	(void)state;
	assert_int_equal(reconnects_waited_ms(r), FACT_UNKNOWN);
	poll_new_master(r, CLOSED + 50, 0, WEB);
	assert_false(reconnects_is_over(r, CLOSED + 50));
	poll_new_master(r, CLOSED + 100, 2, WEB);
	assert_false(reconnects_is_over(r, CLOSED + 100));
	poll_new_master(r, CLOSED + 650, 2, WEB);
	poll_new_master(r, CLOSED + 700, 3, WEB);
	assert_true(reconnects_is_over(r, CLOSED + 700));
	poll_new_master(r, CLOSED + 900, 9, WEB);
	assert_int_equal(reconnects_waited_ms(r), 1200);
	assert_summary(r, "writes waited 1.2 s");
	free(r);
}

/* Only one of twenty connections is blocked in a write. The pool reopens the others on demand. */
static void idle_pool_connections_do_not_extend_the_wait(void **state)
{
	struct reconnects *r = begin_switchover(1, 19, WEB);

	(void)state;
	poll_new_master(r, CLOSED + 100, 1, WEB);
	assert_true(reconnects_is_over(r, CLOSED + 100));
	poll_new_master(r, CLOSED + 300, 2, WEB);
	poll_new_master(r, CLOSED + 5000, 20, WEB);
	assert_int_equal(reconnects_waited_ms(r), 600);
	free(r);
}

/*
 * Twenty connections wait, eight are enough afterwards, and a ninth is opened when there is more to
 * do.
 */
static void smaller_pool_counts_as_reconnected(void **state)
{
	struct reconnects *r = begin_switchover(20, 0, WEB);

	(void)state;
	poll_new_master(r, CLOSED + 100, 6, WEB);
	poll_new_master(r, CLOSED + 200, 8, WEB);
	assert_false(reconnects_is_over(r, CLOSED + 900));
	assert_true(reconnects_is_over(r, CLOSED + 1300));
	poll_new_master(r, CLOSED + 4000, 9, WEB);
	poll_new_master(r, CLOSED + 4100, 10, WEB);
	assert_int_equal(reconnects_waited_ms(r), 700);
	assert_int_equal(reconnects_missing(r), 0);
	free(r);
}

/*
 * A pool's threads share its first new connections. Connections added later for concurrent writes
 * are not reconnects.
 */
static void pool_growth_does_not_extend_the_wait(void **state)
{
	struct reconnects *r = begin_switchover(20, 0, WEB);

	(void)state;
	poll_new_master(r, CLOSED + 100, 2, WEB);
	poll_new_master(r, CLOSED + 500, 3, WEB);
	poll_new_master(r, CLOSED + 900, 4, WEB);
	poll_new_master(r, CLOSED + 1400, 5, WEB);
	poll_new_master(r, CLOSED + 1900, 20, WEB);
	assert_int_equal(reconnects_waited_ms(r), 600);
	free(r);
}

/*
 * One of three processes asks a Sentinel that still names the old master. It is seen there, so its
 * return counts however late it is.
 */
static void detour_to_old_master_extends_the_wait(void **state)
{
	struct reconnects *r = begin_switchover(3, 0, WEB);

	(void)state;
	poll_new_master(r, CLOSED + 100, 2, WEB);
	poll_old_master(r, CLOSED + 900, 1, WEB, "age=0 idle=0 flags=b cmd=set");
	poll_old_master(r, CLOSED + 1700, 1, WEB, "age=1 idle=0 flags=N cmd=set");
	assert_false(reconnects_is_over(r, CLOSED + 2000));
	poll_new_master(r, CLOSED + 2350, 2, WEB);
	poll_new_master(r, CLOSED + 2400, 3, WEB);
	poll_old_master(r, CLOSED + 2500, 0, WEB, "");
	assert_int_equal(reconnects_waited_ms(r), 2900);
	assert_int_equal(reconnects_staying(r), 0);
	free(r);
}

/*
 * A client leaves the old master and reuses a pooled connection, so its wait ends when it leaves.
 */
static void wait_of_pooled_client_ends_on_leaving_old_master(void **state)
{
	struct reconnects *r = begin_switchover(3, 0, WEB);

	(void)state;
	poll_new_master(r, CLOSED + 100, 2, WEB);
	poll_old_master(r, CLOSED + 800, 1, WEB, "age=0 idle=0 flags=N cmd=set");
	poll_old_master(r, CLOSED + 1600, 0, WEB, "");
	assert_true(reconnects_is_over(r, CLOSED + 1900));
	assert_int_equal(reconnects_waited_ms(r), 1300);
	free(r);
}

#define NAMELESS "addr=10.0.0.9:5001 name= user=default "

/*
 * A connection that is still authenticating may set a name later, so it must not match an unnamed
 * client.
 */
static void connection_is_matched_only_after_its_handshake(void **state)
{
	struct reconnects *r = begin_switchover(1, 0, NAMELESS);
	struct listing l = listing_from(100);

	(void)state;
	add(&l, 1, NAMELESS, "age=0 idle=0 flags=N cmd=auth");
	feed(r, reconnects_record_new_master, CLOSED + 100, &l);
	buf_free(&l.text);
	assert_false(reconnects_is_over(r, CLOSED + 100));
	poll_new_master(r, CLOSED + 400, 1, WEB);
	assert_false(reconnects_is_over(r, CLOSED + 400));
	free(r);

	/* The connection counts from the time when it was first seen, though it had no name yet. */
	r = begin_switchover(1, 0, WEB);
	l = listing_from(100);
	add(&l, 1, NAMELESS, "age=0 idle=0 flags=N cmd=auth");
	feed(r, reconnects_record_new_master, CLOSED + 100, &l);
	buf_free(&l.text);
	poll_new_master(r, CLOSED + 400, 1, WEB);
	assert_int_equal(reconnects_waited_ms(r), 600);
	free(r);
}

/* redoubt has to reconnect before its first poll, so the client may have been back much earlier. */
static void late_client_list_leaves_the_write_delay_unknown(void **state)
{
	struct reconnects *r = begin_switchover(1, 0, WEB);

	(void)state;
	poll_new_master(r, CLOSED + 900, 1, WEB);
	assert_true(reconnects_is_over(r, CLOSED + 900));
	assert_int_equal(reconnects_waited_ms(r), FACT_UNKNOWN);
	free(r);
}

/* The pause lasts 5 s, but the only write arrives in its last second. */
static void wait_starts_at_the_first_blocked_write(void **state)
{
	struct reconnects *r = calloc(1, sizeof(*r));
	struct listing old = listing_from(10);

	(void)state;
	assert_non_null(r);
	reconnects_begin(r, PAUSED - 5000, false);
	add(&old, 1, WEB, HELD);
	feed(r, reconnects_record_paused, CLOSED, &old);
	buf_free(&old.text);
	poll_new_master(r, CLOSED + 200, 1, WEB);
	assert_in_range(reconnects_waited_ms(r), 1200, 1400);
	free(r);
}

static void wait_is_zero_without_blocked_writes(void **state)
{
	struct reconnects *r = begin_switchover(0, 5, WEB);

	(void)state;
	assert_true(reconnects_is_over(r, CLOSED));
	assert_int_equal(reconnects_waited_ms(r), 0);
	assert_summary(r, "no write had to wait");
	reconnects_begin(r, PAUSED, false);
	assert_int_equal(reconnects_waited_ms(r), FACT_UNKNOWN);
	assert_summary(r, "");
	free(r);
}

static void early_client_list_does_not_prove_that_no_write_waited(void **state)
{
	struct reconnects *r = begin_switchover(0, 5, WEB);

	(void)state;
	r->closed_ms = CLOSED + 1700;
	assert_int_equal(reconnects_waited_ms(r), FACT_UNKNOWN);
	free(r);
}

static void writers_that_timed_out_leave_the_wait_unknown(void **state)
{
	struct reconnects *r = begin_switchover(0, 5, WEB);

	(void)state;
	r->had_writes = true;
	assert_int_equal(reconnects_waited_ms(r), FACT_UNKNOWN);
	assert_summary(r, "");
	free(r);
}

static void a_retry_on_a_new_connection_has_waited_since_the_pause(void **state)
{
	struct reconnects *r = calloc(1, sizeof(*r));
	struct listing old = listing_from(10);

	(void)state;
	assert_non_null(r);
	reconnects_begin(r, CLOSED - 5000, false);
	r->had_writes = true;
	add(&old, 1, WEB, "age=0 idle=0 flags=b cmd=set");
	feed(r, reconnects_record_paused, CLOSED, &old);
	buf_free(&old.text);
	poll_new_master(r, CLOSED + 200, 1, WEB);
	assert_int_equal(reconnects_waited_ms(r), 5200);
	free(r);
}

/* printf would round 0.85 down. */
static void the_wait_is_rounded_as_in_the_list_of_failovers(void **state)
{
	struct reconnects *r = begin_switchover(1, 0, WEB);

	(void)state;
	poll_new_master(r, PAUSED + 800, 0, WEB);
	poll_new_master(r, PAUSED + 850, 1, WEB);
	assert_summary(r, "writes waited 0.9 s");
	free(r);
}

/* --- clients that did not reach the new master ------------------------------------------------ */

static void client_that_never_reconnects_is_reported(void **state)
{
	struct reconnects *r = begin_switchover(2, 0, WEB);

	(void)state;
	poll_new_master(r, CLOSED + 9000, 0, WEB);
	assert_false(reconnects_is_over(r, CLOSED + 9000));
	assert_true(reconnects_is_over(r, CLOSED + RECONNECTS_LIMIT_MS));
	assert_int_equal(reconnects_missing(r), 2);
	assert_summary(r, "2 clients have not reconnected: 10.0.0.9 web (jedis) x2");
	free(r);
}

static void writer_on_old_master_is_reported(void **state)
{
	struct reconnects *r = begin_switchover(3, 0, WEB);

	(void)state;
	poll_new_master(r, CLOSED + 100, 2, WEB);
	poll_old_master(r, CLOSED + 3000, 1, WEB, "age=2 idle=0 flags=N cmd=set");
	assert_int_equal(reconnects_staying(r), 1);
	assert_int_equal(reconnects_missing(r), 0);
	assert_summary(
	    r, "writes waited 0.6 s; 1 client is still connected to 6379: 10.0.0.9 web (jedis)");
	free(r);
}

/*
 * A client that knows only the old master's address stays there, and is not waited for any longer.
 */
static void client_with_fixed_address_is_not_awaited(void **state)
{
	struct reconnects *r = begin_switchover(1, 0, WEB);

	(void)state;
	poll_new_master(r, CLOSED + 100, 0, WEB);
	poll_old_master(r, CLOSED + 500, 1, WEB, "age=0 idle=0 flags=N cmd=set");
	assert_false(reconnects_is_over(r, CLOSED + 500));
	poll_old_master(r, CLOSED + 3000, 1, WEB, "age=3 idle=0 flags=N cmd=set");
	assert_true(reconnects_is_over(r, CLOSED + 3000));
	assert_summary(r, "1 client is still connected to 6379: 10.0.0.9 web (jedis)");
	free(r);
}

/* A cluster's client has connections to every node, and the old master redirects it. */
static void cluster_clients_on_old_master_are_not_reported(void **state)
{
	struct reconnects *r = begin_switchover(1, 1, WEB);
	struct listing l = listing_from(40);

	(void)state;
	r->redirects = true;
	add(&l, 1, WEB, "age=60 idle=0 flags=N cmd=set");
	feed(r, reconnects_record_new_master, CLOSED + 100, &l);
	buf_free(&l.text);
	poll_old_master(r, CLOSED + 3000, 2, WEB, "age=60 idle=1 flags=N cmd=set");
	assert_int_equal(reconnects_staying(r), 0);
	assert_summary(r, "writes waited 0.6 s");
	free(r);
}

/*
 * Two clients have returned to the old master. The others read from replicas, are new, or only
 * query the role.
 */
static void only_former_master_clients_count_as_staying(void **state)
{
	struct reconnects *r = begin_switchover(0, 2, JOB);
	struct listing l = listing_from(500);

	(void)state;
	add(&l, 2, JOB, "age=3 idle=2 flags=N cmd=get");
	add(&l, 1, JOB, "age=0 idle=0 flags=N cmd=role");
	add(&l, 4, "addr=10.0.0.5:1 name=reports ", "age=3 idle=1 flags=N cmd=get");
	add(&l, 1, "addr=10.0.0.4:1 name=new ", "age=3 idle=1 flags=N cmd=get");
	feed(r, reconnects_record_old_master, CLOSED + 3500, &l);
	buf_free(&l.text);
	assert_summary(
	    r, "no write had to wait; 2 clients are still connected to 6379: 10.0.0.7 job x2");
	free(r);
}

static void dialog_shows_wait_and_remaining_clients(void **state)
{
	struct reconnects *r = begin_switchover(2, 0, WEB);
	struct sheet *s = calloc(1, sizeof(*s));

	(void)state;
	assert_non_null(s);
	poll_new_master(r, CLOSED + 100, 1, WEB);
	poll_old_master(r, CLOSED + 3000, 1, WEB, "age=2 idle=0 flags=N cmd=set");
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

/* There are more client groups than fit into the hash table or the message. */
static void thousands_of_clients_are_truncated_in_the_summary(void **state)
{
	struct reconnects *r = calloc(1, sizeof(*r));
	struct listing old = listing_from(10);
	char summary[120], identity[64];

	(void)state;
	assert_non_null(r);
	reconnects_begin(r, PAUSED, false);
	for (int i = 0; i < 2000; i++) {
		snprintf(identity, sizeof(identity), "addr=10.0.%d.%d:1 name=web ", i / 200,
			 i % 200);
		add(&old, 1, identity, HELD);
	}
	feed(r, reconnects_record_paused, CLOSED, &old);
	assert_int_equal(r->group_count + r->left_out, 2000);
	assert_true(r->left_out > 0 && r->group_count > 300);
	feed(r, reconnects_record_old_master, CLOSED + 5000, &old);
	reconnects_format(r, "6379", summary, sizeof(summary));
	assert_non_null(strstr(summary, " clients are still connected to 6379: 10.0."));
	assert_non_null(strstr(summary, " others"));
	buf_free(&old.text);
	free(r);
}

static bool may_return(const char *client, bool had_writes)
{
	static struct reconnects r;
	struct listing l = listing_from(1);

	reconnects_begin(&r, PAUSED, false);
	r.had_writes = had_writes;
	add(&l, client != NULL, WEB, client);
	feed(&r, reconnects_record_paused, CLOSED, &l);
	buf_free(&l.text);
	return reconnects_may_return(&r);
}

/* An application with a connection for each request shows only in the master's writes. */
static void old_master_is_watched_only_if_it_had_clients(void **state)
{
	(void)state;
	assert_true(may_return(HELD, false));
	assert_true(may_return(IDLE, false));
	assert_true(may_return(NULL, true));
	assert_false(may_return(NULL, false));
	assert_false(may_return("age=60 idle=0 flags=N cmd=info", false));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(old_master_is_watched_only_if_it_had_clients),
	    cmocka_unit_test(wait_ends_when_the_last_client_reconnects),
	    cmocka_unit_test(idle_pool_connections_do_not_extend_the_wait),
	    cmocka_unit_test(smaller_pool_counts_as_reconnected),
	    cmocka_unit_test(pool_growth_does_not_extend_the_wait),
	    cmocka_unit_test(detour_to_old_master_extends_the_wait),
	    cmocka_unit_test(wait_of_pooled_client_ends_on_leaving_old_master),
	    cmocka_unit_test(connection_is_matched_only_after_its_handshake),
	    cmocka_unit_test(late_client_list_leaves_the_write_delay_unknown),
	    cmocka_unit_test(wait_starts_at_the_first_blocked_write),
	    cmocka_unit_test(wait_is_zero_without_blocked_writes),
	    cmocka_unit_test(early_client_list_does_not_prove_that_no_write_waited),
	    cmocka_unit_test(writers_that_timed_out_leave_the_wait_unknown),
	    cmocka_unit_test(a_retry_on_a_new_connection_has_waited_since_the_pause),
	    cmocka_unit_test(the_wait_is_rounded_as_in_the_list_of_failovers),
	    cmocka_unit_test(client_that_never_reconnects_is_reported),
	    cmocka_unit_test(writer_on_old_master_is_reported),
	    cmocka_unit_test(client_with_fixed_address_is_not_awaited),
	    cmocka_unit_test(cluster_clients_on_old_master_are_not_reported),
	    cmocka_unit_test(only_former_master_clients_count_as_staying),
	    cmocka_unit_test(dialog_shows_wait_and_remaining_clients),
	    cmocka_unit_test(thousands_of_clients_are_truncated_in_the_summary),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
