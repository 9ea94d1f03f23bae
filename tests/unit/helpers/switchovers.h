/* Steps through a Sentinel switchover: asserts each command, and replies to it. */
#ifndef TESTS_SWITCHOVERS_H
#define TESTS_SWITCHOVERS_H

#include <stdlib.h>

#include "actions/switchover/sentinel_switchover.h"
#include "actions.h"
#include "candidates.h"
#include "published.h"

#define MASTER   21001
#define SENTINEL 26001

struct run {
	struct world w;
	struct action *a;
	struct journal *journal; /* NULL until write_journal */
};

static inline void role_at(struct world *w, int port, enum role role, int64_t offset)
{
	struct role_facts facts = {.role = role, .offset = offset};
	struct observation o = observe(w, ASK_ROLE, id_at(w, port));

	if (role == ROLE_REPLICA)
		facts.master = at_host(HOST, MASTER);
	o.u.role = &facts;
	apply(w, &o);
}

static inline void report_offsets(struct world *w, int64_t master, int64_t a, int64_t b)
{
	role_at(w, MASTER, ROLE_MASTER, master);
	role_at(w, 21002, ROLE_REPLICA, a);
	role_at(w, 21003, ROLE_REPLICA, b);
}

/* Sets how long ago the leading Sentinel last refreshed its replicas' INFO. */
static inline void set_info_refresh(struct world *w, int64_t ago_ms)
{
	struct sentinel_instance a = good(21002), b = good(21003);

	a.info_refresh_ms = b.info_refresh_ms = ago_ms;
	lists(w, SENTINEL, a, b);
}

#define RIGHT_MOMENT 725

static inline struct run begin(void)
{
	struct run r = {.w = listed_world()};

	set_info_refresh(&r.w, RIGHT_MOMENT);

	r.a = open_on(&r.w, &action_failover, MASTER);
	assert_string_equal(r.a->failover.mode->name, "graceful");
	r.a->switchover->demotion.state =
	    SAFEGUARD_IMPOSSIBLE; /* tests of the queued demotion override this */
	sent(r.a, &r.w);
	return r;
}

/* Sets a replica's priority in its INFO and, if is_listed, in every Sentinel's reply. */
static inline void priority_at(struct world *w, int port, int priority, bool is_listed)
{
	struct sentinel_instance a = good(21002), b = good(21003);

	infof(w, id_at(w, port),
	      INFO_HEAD
	      "# Replication\r\nrole:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21001\r\n"
	      "master_link_status:up\r\nslave_repl_offset:5000\r\nslave_priority:%d\r\n"
	      "master_replid:%040d\r\n",
	      "standalone", port, priority, 1);
	a.priority = node_at(w, 21002)->info.priority;
	b.priority = node_at(w, 21003)->info.priority;
	a.info_refresh_ms = b.info_refresh_ms = RIGHT_MOMENT;
	for (int sentinel = 26001; is_listed && sentinel <= 26003; sentinel++)
		lists(w, sentinel, a, b);
}

/* Opens the switchover dialog with the replica at `port` as the candidate. */
static inline struct run begin_with(int port, int priority, int other_priority)
{
	struct run r = {.w = listed_world()};

	info_replica(&r.w, 21002, MASTER, 5000);
	info_replica(&r.w, 21003, MASTER, 5000);
	priority_at(&r.w, port == 21002 ? 21003 : 21002, other_priority, true);
	priority_at(&r.w, port, priority, true);
	r.a = open_on(&r.w, &action_failover, port);
	r.a->switchover->demotion.state = SAFEGUARD_IMPOSSIBLE;
	return r;
}

static inline int finish(struct run *r)
{
	action_free(r->a);
	free(r->journal);
	return world_end(&r->w);
}

/* Creates the journal, as the supervisor does before the first command. */
static inline void write_journal(struct run *r)
{
	r->journal = malloc(sizeof(*r->journal));
	assert_true(switchover_journal(r->a, r->w.m, r->w.now, r->journal));
}

/* Returns how many settings may have a temporary value, as the guard knows it. */
static inline int unrestored(const struct run *r)
{
	r->a->switchover->ops->progress(r->a, r->journal);
	return __builtin_popcount(r->journal->progress.changed & ~r->journal->progress.restored);
}

/* Returns the original value that the journal has for a setting; -1: it has none. */
static inline int64_t journalled(const struct run *r, int port, enum setting_key key)
{
	const struct journal *j = r->journal;

	for (size_t i = 0; i < j->setting_count; i++)
		if (j->nodes[j->settings[i].node].addr.port == port && j->settings[i].key == key)
			return j->settings[i].before;
	return -1;
}

/* Polls a Sentinel, which still reports the old master. */
static inline void poll_sentinel(struct run *r, int sentinel)
{
	masters(&r->w, sentinel, MASTER, 0, 0);
}

static inline void no_command(struct run *r)
{
	struct action_command c;
	char text[256];

	if (action_next(r->a, r->w.m, r->w.now, &c))
		fail_msg("sent: %s", action_words(c.argc, c.argv, text, sizeof(text)));
}

/* Asserts the next command and its port, without replying. More commands may follow. */
static inline void command_is_first(struct run *r, int port, const char *expected)
{
	struct action_command c;
	char sent_text[256];

	assert_true(action_next(r->a, r->w.m, r->w.now, &c));
	assert_string_equal(action_words(c.argc, c.argv, sent_text, sizeof(sent_text)), expected);
	assert_int_equal(port_of(&r->w, c.node_id), port);
}

/* Asserts that only this command is sent, and replies 5 ms later. */
static inline void command_is(struct run *r, int port, const char *expected, enum answer answer,
			      const char *text)
{
	command_is_first(r, port, expected);
	no_command(r);
	r->w.now += 5;
	action_replied(r->a, r->w.m, r->a->command_count - 1, answer, text, r->w.now);
}

/* Advances the time, and asserts that only renewals of the pause are sent. */
static inline void expect_only_pauses(struct run *r, int64_t ms)
{
	struct action_command c;

	for (int64_t passed = 0; passed < ms; passed += 500) {
		r->w.now += 500;
		while (action_next(r->a, r->w.m, r->w.now, &c)) {
			assert_string_equal(c.argv[1], "PAUSE");
			action_replied(r->a, r->w.m, r->a->command_count - 1, ANSWER_OK, "OK",
				       r->w.now);
		}
	}
}

static inline void drained(struct run *r)
{
	command_is(r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	no_command(r); /* waits for the replicas' offsets */
	r->w.now += 50;
	report_offsets(&r->w, 7000, 7000, 6900);
	no_command(r); /* Sentinel may choose the one that lacks 100 bytes */
	r->w.now += 50;
	report_offsets(&r->w, 7000, 7000, 7000);
}

/* The replica reports the master role. Expects REPLICAOF for the other replica. */
static inline void promoted_at(struct run *r, int port)
{
	char expected[64];

	role_at(&r->w, port, ROLE_MASTER, 7000);
	snprintf(expected, sizeof(expected), "REPLICAOF 127.0.0.1 %d", port);
	command_is(r, port == 21002 ? 21003 : 21002, expected, ANSWER_OK, "OK");
}

/* Every Sentinel reports the node at `port` as the master. */
static inline void sentinels_report_master(struct run *r, int port)
{
	for (int sentinel = 26001; sentinel <= 26003; sentinel++)
		masters(&r->w, sentinel, port, 1, 0);
}

/* Expects the pipelined demotion transaction, then replies. `exec` is the result of EXEC. */
static inline void expect_demotion(struct run *r, int to, enum answer exec, const char *text)
{
	size_t first = r->a->command_count;
	char replicaof[64];

	snprintf(replicaof, sizeof(replicaof), "REPLICAOF 127.0.0.1 %d", to);
	command_is_first(r, MASTER, "MULTI");
	command_is_first(r, MASTER, replicaof);
	command_is_first(r, MASTER, "CLIENT KILL TYPE normal SKIPME yes");
	command_is_first(r, MASTER, "CLIENT KILL TYPE pubsub");
	command_is_first(r, MASTER, "EXEC");
	no_command(r);
	r->w.now += 5;
	for (size_t i = first; i < first + 4; i++)
		action_replied(r->a, r->w.m, i, ANSWER_OK, i == first ? "OK" : "QUEUED", r->w.now);
	action_replied(r->a, r->w.m, first + 4, exec, text, r->w.now);
}

static inline void frozen(struct run *r)
{
	drained(r);
	command_is(r, SENTINEL, "SENTINEL FAILOVER mymaster", ANSWER_OK, "OK");
	command_is(r, MASTER, "REPLICAOF 127.0.0.1 0", ANSWER_OK, "OK");
	no_command(r);
}

#endif
