/* The whole dialogs and closing lines of :meet for a lost node, and of :unmonitor. */
#include "config.h"

#include "tests/unit/helpers/action_transcript.h"
#include "tests/unit/helpers/members.h"

struct meet_case {
	const char *name;
	const char *own_line; /* all that 7006 lists */
	int keys;
	int last_informed; /* the nodes up to this port list it afterwards */
	int stopped;       /* a port */
	bool has_second_lost;
	bool stops_midway; /* 7006 does, after the command */
	bool has_unpolled; /* 7005 has just reconnected */
};

#define ALONE(slots) LINE_MASTER(CID6, 7006, "myself,", "", 0, slots)

static void follow_meet(struct world *w, struct action *a, const struct meet_case *c)
{
	int seconds = 0;

	sent(a, w);
	reply_with(w, a, 0, "OK");
	action_follow(a, w->m, w->now);
	note_state(a);
	if (c->stops_midway)
		link_lost(w, 7006);
	while (!action_is_over(a) && seconds++ < 60) {
		w->now += 1000;
		for (int port = 7001; port <= 7005; port++)
			if (port != c->stopped && !(port == 7005 && c->has_second_lost))
				report_nodes(w, port, port <= c->last_informed ? "" : ",noaddr");
		if (c->last_informed)
			report_nodes(w, 7006, "");
		action_follow(a, w->m, w->now);
	}
	NOTE("  after %d s", seconds);
	note_state(a);
}

static void a_lost_node_has_joined_when_most_nodes_know_it(void **state)
{
	static const struct meet_case cases[] = {
	    {"all learn of it", ALONE(""), .last_informed = 7005},
	    {"three of five do", ALONE(""), .keys = 5, .last_informed = 7003},
	    {"two of four do", ALONE(""), .last_informed = 7002, .stopped = 7005},
	    {"nobody does", CID6 " " HOST ":7006@9000 myself,master - 0 0 0 connected\n",
	     .keys = 0},
	    {"it has slots and keys", ALONE(" 0-99"), .keys = 5},
	    {"it has only slots", ALONE(" 0-99"), .last_informed = 7005},
	    {"another node is lost too", ALONE(""), .last_informed = 7005, .has_second_lost = true},
	    {"another node has not been polled yet", ALONE(""), .last_informed = 7005,
	     .has_unpolled = true},
	    {"it stops after the command", ALONE(""), .stops_midway = true},
	    {"it is down", ALONE(""), .stopped = 7006},
	};
	const struct meet_case *c;

	(void)state;
	FOR_EACH_CASE(c, cases) {
		struct world w = cluster_world();
		char keys[60];

		NOTE("# %s", c->name);
		all_report_nodes(&w, "");
		w.now += 1000;
		if (c->has_second_lost) {
			info_master_as(&w, id_at(&w, 7005), "cluster", 7005, 0, "");
			cluster_nodes(&w, 7005, LINE_MASTER(CID5, 7005, "myself,", "", 0, ""));
		}
		if (c->has_unpolled) {
			link_lost(&w, 7005);
			link_state(&w, id_at(&w, 7005), LINK_UP, NULL);
		}
		text_format(keys, sizeof(keys), "# Keyspace\r\ndb0:keys=%d,expires=0\r\n", c->keys);
		info_master_as(&w, id_at(&w, 7006), "cluster", 7006, 0, keys);
		cluster_nodes(&w, 7006, c->own_line);
		if (c->stopped)
			link_lost(&w, c->stopped);
		struct action *a = open_on(&w, &action_meet, 7006);

		note_dialog(&w, a);
		if (a->sheet.state == SHEET_CONFIRM)
			follow_meet(&w, a, c);
		action_free(a);
		world_end(&w);
	}
	assert_transcript("action/meet");
}

/* All Sentinels also monitor the replica 21003 as the master of "second". */
static struct action *open_unmonitor(struct world *w)
{
	struct sentinel_instance items[] = {instance("mymaster", 21001, SFLAG_MASTER),
					    instance("second", 21003, SFLAG_MASTER)};
	const struct deployment *d = only_deployment(w);
	struct action_context on = {.deployment_id = d->id};

	for (int port = 26001; port <= 26003; port++) {
		listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, items, 2);
		replicas(w, port, 21002, 0, 21003, 0);
	}
	for (size_t i = 0; i < d->group_count; i++)
		if (strcmp(d->groups[i]->name, "second") == 0)
			on.group_id = d->groups[i]->id;
	return action_open(&action_unmonitor, &on, w->m, NULL, w->now);
}

static void a_name_is_removed_only_if_all_sentinels_agree(void **state)
{
	static const char *const replies[][3] = {{"OK", "OK", "OK"},
						 {"OK", "-ERR no", "OK"},
						 {"-ERR no", "-ERR no", "-ERR no"},
						 {"OK", "timeout", "OK"},
						 {"timeout", "-ERR no", "-ERR no"}};

	(void)state;
	for (size_t i = 0; i < sizeof(replies) / sizeof(replies[0]); i++) {
		struct world w = known_world();
		struct action *a = open_unmonitor(&w);

		NOTE("# %s, %s, %s", replies[i][0], replies[i][1], replies[i][2]);
		note_dialog(&w, a);
		sent(a, &w);
		for (size_t k = 0; k < 3; k++) {
			assert_false(action_is_over(a));
			reply_with(&w, a, k, replies[i][k]);
		}
		note_lines(a);
		note_state(a);
		action_free(a);
		world_end(&w);
	}
	assert_transcript("action/unmonitor");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_lost_node_has_joined_when_most_nodes_know_it),
	    cmocka_unit_test(a_name_is_removed_only_if_all_sentinels_agree),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
