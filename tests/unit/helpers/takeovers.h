/* Steps through a failover in standalone replication: asserts each command, and replies to it. */
#ifndef TESTS_TAKEOVERS_H
#define TESTS_TAKEOVERS_H

#include "actions/switchover/standalone_switchover.h"
#include "actions.h"
#include "io/redis/client_list_parse.h"
#include "io/redis/parse.h"

#define OLD   21001
#define NEW   21002
#define OTHER 21003

static inline struct world standalone_world(void)
{
	struct world w = world_new();

	target(&w, OLD);
	link_up(&w, OLD);
	info_master(&w, OLD, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 4000));
	for (int port = NEW; port <= OTHER; port++) {
		link_up(&w, port);
		info_replica_as(&w, id_at(&w, port), "standalone", port, HOST, OLD, 5000,
				INFO_LINKED "sync_full:0\r\n");
	}
	return w;
}

static inline void info_orphan(struct world *w, int port, int64_t offset)
{
	info_replica_as(w, id_at(w, port), "standalone", port, HOST, OLD, offset,
			"master_link_status:down\r\nmaster_link_down_since_seconds:2\r\n");
}

static inline struct world dead_world(void)
{
	struct world w = standalone_world();

	w.now += 1000;
	link_lost(&w, OLD);
	w.now += 1000;
	info_orphan(&w, NEW, 5100);
	info_orphan(&w, OTHER, 4900);
	return w;
}

struct run {
	struct world w;
	struct action *a;
};

static inline struct run begin(struct world w, int port)
{
	struct run r = {.w = w};

	r.a = open_on(&r.w, &action_failover, port);
	sent(r.a, &r.w);
	return r;
}

static inline void finish(struct run *r)
{
	action_free(r->a);
	world_end(&r->w);
}

static inline void no_command(struct run *r)
{
	struct action_command c;
	char text[SENTENCE_BYTES];

	if (action_next(r->a, r->w.m, r->w.now, &c))
		fail_msg("sent: %s", action_words(c.argc, c.argv, text, sizeof(text)));
}

/* Asserts the next command and its port, and replies 5 ms later. */
static inline void command_is(struct run *r, int port, const char *expected, enum answer answer,
			      const char *text)
{
	struct action_command c;
	char sent_text[SENTENCE_BYTES];

	if (!action_next(r->a, r->w.m, r->w.now, &c))
		fail_msg("nothing was sent, but should be: %s; %s", expected, r->a->outcome);
	assert_string_equal(action_words(c.argc, c.argv, sent_text, sizeof(sent_text)), expected);
	assert_int_equal(node_at(&r->w, port)->id, c.node_id);
	r->w.now += 5;
	action_replied(r->a, r->w.m, r->a->command_count - 1, answer, text, r->w.now);
}

/* Applies a reply to ROLE, which is polled during a failover. */
static inline void role_at(struct run *r, int port, enum role role, int master_port, int64_t offset)
{
	struct role_facts facts = {.role = role, .offset = offset};
	struct observation o = observe(&r->w, ASK_ROLE, id_at(&r->w, port));

	if (role == ROLE_REPLICA) {
		facts.master = at_host(HOST, master_port);
		snprintf(facts.state, sizeof(facts.state), "connected");
	}
	o.u.role = &facts;
	apply(&r->w, &o);
}

static inline void expect_permission_check(struct run *r, const char *expected, enum answer answer,
					   const char *text)
{
	char argv[ACTION_ASK_ARGV][NAME_BYTES], request[SENTENCE_BYTES];
	struct action_facts facts;
	int argc = action_ask(r->a, r->w.m, argv, r->w.now);

	assert_has(action_words(argc, argv, request, sizeof(request)), expected);
	action_asked(r->a, answer, text, r->w.now, &facts);
}

/* The old master makes itself a replica and closes its clients' connections, in one transaction. */
static inline void expect_demotion(struct run *r, enum answer answer, const char *text)
{
	bool has_reply = answer == ANSWER_OK || answer == ANSWER_REFUSED;
	enum answer before = has_reply ? ANSWER_OK : answer;

	command_is(r, OLD, "MULTI", before, "OK");
	command_is(r, OLD, "REPLICAOF " HOST " 21002", before, "QUEUED");
	command_is(r, OLD, "CLIENT KILL TYPE normal SKIPME yes", before, "QUEUED");
	command_is(r, OLD, "CLIENT KILL TYPE pubsub", before, "QUEUED");
	command_is(r, OLD, "EXEC", answer, text);
	role_at(r, OTHER, ROLE_REPLICA, OLD, 5100);
}

static inline void report_promotion(struct run *r)
{
	r->w.now += 100;
	role_at(r, NEW, ROLE_MASTER, 0, 5100);
}

static inline void report_full_syncs(struct run *r, int full_syncs)
{
	infof(&r->w, id_at(&r->w, NEW),
	      INFO_HEAD "role:master\r\n" LISTED(
		  0, 21003, 5100) "master_replid:%040d\r\nmaster_replid2:%040d\r\n"
				  "master_repl_offset:5100\r\nsecond_repl_offset:5101\r\n"
				  "sync_full:%d\r\n",
	      "standalone", NEW, 2, 1, full_syncs);
}

/* OTHER, and OLD if `old`, replicate from the new master, which reports `full_syncs` resyncs. */
static inline void all_replicate_after(struct run *r, bool old, int full_syncs)
{
	r->w.now += 100;
	if (old)
		role_at(r, OLD, ROLE_REPLICA, NEW, 5100);
	role_at(r, OTHER, ROLE_REPLICA, NEW, 5100);
	no_command(r);
	r->w.now += 100;
	report_full_syncs(r, full_syncs);
	no_command(r);
	action_follow(r->a, r->w.m, r->w.now);
}

static inline void all_replicate(struct run *r, bool old)
{
	all_replicate_after(r, old, 0);
}

#define NO_PAUSE "NOPERM this user has no permissions to run the 'client|pause' command"

/* For a user who may not pause writes. */
static inline struct run begin_with_failover(struct world w, int port)
{
	struct run r = {.w = w};

	r.a = open_on(&r.w, &action_failover, port);
	expect_permission_check(&r, "CLIENT PAUSE", ANSWER_REFUSED, NO_PAUSE);
	assert_true(failover_fall_back(r.a, r.w.m, r.w.now));
	sent(r.a, &r.w);
	return r;
}

static inline struct run begin_with_pause(void)
{
	struct run r = {.w = standalone_world()};

	r.a = open_on(&r.w, &action_failover, OLD);
	sent(r.a, &r.w);
	command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_OK, "OK");
	r.w.now += 50;
	role_at(&r, OLD, ROLE_MASTER, 0, 5100);
	role_at(&r, NEW, ROLE_REPLICA, OLD, 5100);
	return r;
}

/* Expects CLIENT LIST for the server at this port, and replies with `list`. */
static inline void expect_client_list(struct run *r, int port, const char *list)
{
	struct client_list_reply c;

	assert_int_equal(action_wants_clients(r->a, r->w.m, r->w.now), id_at(&r->w, port));
	assert_true(client_list_parse(&c, NULL, list, strlen(list)));
	action_sees_clients(r->a, id_at(&r->w, port), &c, r->w.now);
	client_list_done(&c);
}

#endif
