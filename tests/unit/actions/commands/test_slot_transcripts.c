/* The whole dialogs, commands and closing lines of :close-slot and :cover-slots. */
#include "config.h"

#include "tests/unit/helpers/action_transcript.h"

#include "actions/commands/cluster_common.h"

#define MIGRATING "0-5460 [42->-" CID2 "]"
#define IMPORTING "0-5460 [6000-<-" CID2 "]"
#define REDIS_8_4 "redis_version:8.4.0\r\n"
#define VALKEY_9  "server_name:valkey\r\nvalkey_version:9.0.0\r\n"

struct slot_case {
	const char *name;
	const char *slots;       /* of 7001 */
	const char *slots_after; /* its command; NULL: it is not polled again */
	const char *info;        /* further lines of each master's INFO */
	const char *replies[12]; /* to the requests, instead of 0 and OK */
	int stopped;             /* a port */
	bool is_recent;
};

struct run {
	const struct slot_case *c;
	struct world w;
	struct action *a;
	size_t requests;
};

static void poll_masters(struct world *w, const char *slots, int last_port)
{
	for (int port = 7001; port <= last_port; port++) {
		char text[1000];

		/* Only a node's own line has its open slots. */
		text_format(text, sizeof(text),
			    LINE_MASTER(CID1, 7001, "%s", "", 1, " %.*s")
				LINE_MASTER(CID2, 7002, "%s", "", 2, " 5461-10922")
				    LINE_MASTER(CID3, 7003, "%s", "", 3, " 10923-16383")
					LINE_SLAVE(CID4, 7004, "", "", CID1, 1)
					    LINE_SLAVE(CID5, 7005, "", "", CID2, 2)
						LINE_SLAVE(CID6, 7006, "", "", CID3, 3),
			    port == 7001 ? "myself," : "",
			    (int)(port > 7001 && strchr(slots, '[') ? strcspn(slots, "[") - 1
								    : strlen(slots)),
			    slots, port == 7002 ? "myself," : "", port == 7003 ? "myself," : "");
		cluster_nodes(w, port, text);
	}
}

static void open_dialog(struct run *r, const struct action_kind *kind, const struct slot_case *c)
{
	*r = (struct run){.c = c, .w = cluster_world()};
	NOTE("# %s", c->name);
	for (int i = 0; i < 3; i++) {
		r->w.now += c->is_recent ? 1000 : 8000;
		poll_masters(&r->w, c->slots, 7003);
	}
	for (int port = 7001; port <= 7003; port++)
		info_master_as(&r->w, id_at(&r->w, port), "cluster", port, 100,
			       c->info ? c->info : "db0:keys=5\r\n");
	if (c->stopped)
		link_lost(&r->w, c->stopped);
	r->a = open_on(&r->w, kind, 7001);
}

static const char *next_reply(struct run *r, const char *usual)
{
	const char *reply = r->requests < 12 ? r->c->replies[r->requests++] : NULL;

	return reply ? reply : usual;
}

static void confirm_and_follow(struct run *r)
{
	struct action_command c;
	int seconds = 0;

	sent(r->a, &r->w);
	while (action_next(r->a, r->w.m, r->w.now, &c)) {
		const char *reply =
		    next_reply(r, strcmp(c.argv[1], "COUNTKEYSINSLOT") == 0 ? "0" : "OK");

		note_command(&r->w, &c, reply);
		reply_with(&r->w, r->a, r->a->command_count - 1, reply);
	}
	action_follow(r->a, r->w.m, r->w.now);
	while (!action_is_over(r->a) && seconds++ < 60) {
		r->w.now += 1000;
		if (r->c->slots_after)
			poll_masters(&r->w, r->c->slots_after, 7003);
		action_follow(r->a, r->w.m, r->w.now);
	}
	NOTE("  after %d s", seconds);
	note_state(r->a);
}

static void finish(struct run *r)
{
	note_dialog(&r->w, r->a);
	if (r->a->sheet.state == SHEET_CONFIRM)
		confirm_and_follow(r);
	action_free(r->a);
	world_end(&r->w);
}

static void answer_checks(struct run *r)
{
	char argv[ACTION_ASK_ARGV][NAME_BYTES];
	struct action_facts facts;

	while (action_ask(r->a, r->w.m, argv, r->w.now) > 0) {
		const char *reply = strcmp(argv[1], "SETSLOT") == 0
					? "-ERR Invalid or out of range slot"
					: next_reply(r, "0");
		bool is_error = reply[0] == '-';

		action_asked(r->a, is_error ? ANSWER_REFUSED : ANSWER_OK, reply + is_error,
			     r->w.now, &facts);
		action_brief_again(r->a, r->w.m, r->w.now);
	}
}

static void a_slot_is_closed_only_if_no_key_is_lost(void **state)
{
	static const struct slot_case cases[] = {
	    {"no open slot", .slots = "0-5460"},
	    {"it has just opened", MIGRATING, .is_recent = true},
	    {"it has no owner", .slots = "0-41 43-5460 [42-<-" CID2 "]"},
	    {"its owner imports it", .slots = "0-5460 [42-<-" CID2 "]"},
	    {"the node is down", MIGRATING, .stopped = 7001},
	    {"a third master is down", MIGRATING, .stopped = 7003},
	    {"too many databases", MIGRATING, .info = VALKEY_9 "db256:keys=1\r\n"},
	    {"hidden keys", MIGRATING, .info = REDIS_8_4},
	    {"an import is not hidden", IMPORTING, "0-5460", .info = REDIS_8_4},
	    {"keys at a third master", MIGRATING, .replies[1] = "3"},
	    {"two databases", IMPORTING, "0-5460", .info = VALKEY_9 "db1:keys=1\r\n"},
	    {"SELECT 0 is denied", IMPORTING, "0-5460", .info = VALKEY_9,
	     .replies[2] = "-NOPERM no"},
	    {"SELECT 1 is denied", IMPORTING, .info = VALKEY_9 "db1:keys=1\r\n",
	     .replies[4] = "-NOPERM no"},
	    {"a key arrives", MIGRATING, .replies[3] = "1"},
	    {"the second count times out", IMPORTING, .replies[1] = "timeout"},
	    {"SETSLOT is refused", IMPORTING, .replies[2] = "-ERR not now"},
	    {"it stays open", IMPORTING, .slots_after = IMPORTING},
	    {"the node is not polled again", .slots = IMPORTING},
	};
	const struct slot_case *c;
	struct run r;

	(void)state;
	FOR_EACH_CASE(c, cases) {
		open_dialog(&r, &action_close_slot, c);
		if (r.a->sheet.state != SHEET_BLOCKED)
			answer_checks(&r);
		finish(&r);
	}
	assert_transcript("action/close_slot");
}

static void answer_counts(struct run *r)
{
	struct action_query q;

	while (r->a->kind->inquire(r->a, r->w.m, r->w.now, &q)) {
		const char *reply = next_reply(r, "0");
		struct query_reply count = {.number = reply[0] - '0'};

		if (reply[0] == '-')
			count = (struct query_reply){.answer = ANSWER_REFUSED, .why = reply + 1};
		NOTE("  %u> %s %s %s: %s", model_node(r->w.m, q.node_id)->addr.port, q.argv[0],
		     q.argv[1], q.argv[2], reply);
		r->a->kind->informed(r->a, r->w.m, &count, r->w.now);
	}
}

#define ONE_GAP  "0-41 43-5460"
#define TWO_GAPS "0-41 44-99 101-5460"

static void slots_go_to_the_only_master_with_their_keys(void **state)
{
	static const struct slot_case cases[] = {
	    {"no gap", .slots = "0-5460"},
	    {"a master is down", ONE_GAP, .stopped = 7002},
	    {"several databases", ONE_GAP, .info = VALKEY_9 "db1:keys=1\r\n"},
	    {"hidden keys in two ranges", TWO_GAPS, .info = REDIS_8_4},
	    {"a count fails", ONE_GAP, .replies[1] = "-ERR not now"},
	    {"no keys", .slots = ONE_GAP},
	    {"keys at two masters", ONE_GAP, .replies = {"1", "1"}},
	    {"both ranges at one master", TWO_GAPS, "0-5460", .replies = {"1", "1"}},
	    {"each range at another master", TWO_GAPS, "0-99 101-5460",
	     .replies = {"0", "1", "0", "0", "0", "1"}},
	    {"the slot is not taken", ONE_GAP, ONE_GAP, .replies[0] = "1"},
	    {"the command is refused", ONE_GAP,
	     .replies = {"1", [3] = "-ERR Slot 42 is already busy"}},
	};
	const struct slot_case *c;
	struct run r;

	(void)state;
	FOR_EACH_CASE(c, cases) {
		open_dialog(&r, &action_cover_slots, c);
		answer_counts(&r);
		finish(&r);
	}
	assert_transcript("action/cover_slots");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_slot_is_closed_only_if_no_key_is_lost),
	    cmocka_unit_test(slots_go_to_the_only_master_with_their_keys),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
