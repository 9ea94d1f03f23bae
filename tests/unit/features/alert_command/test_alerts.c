/* Tests when alerts fire and resolve, their text, and that each change is notified once. */
#include "config.h"

#include <stdio.h>

#include "analysis/alert/ack.h"
#include "features/alert_command/alert_state.h"
#include "tests/unit/helpers/worlds.h"
#include "analysis/replication/redundancy.h"

struct fixture {
	struct world w;
	struct alerts rules;
	struct alert_state *alerts;
	struct alert_message last;
	size_t fired, resolved;
	/* The firing alerts, keyed as in a pager: by deployment, subject and kind. */
	char open[16][2 * NAME_BYTES + 44];
	size_t open_count;
};

static void fixture_init(struct fixture *s)
{
	*s = (struct fixture){.w = sentinel_world(), .rules = ALERTS_DEFAULT};
	s->alerts = alert_state_new(&s->rules);
}

static void fixture_free(struct fixture *s)
{
	alert_state_free(s->alerts);
	world_end(&s->w);
}

/* Simulates a reply from every node that is up. */
static void poll_nodes(struct fixture *s)
{
	for (int port = 21001; port <= 21003; port++) {
		if (node_at(&s->w, port)->link.state != LINK_UP)
			continue;
		if (port == 21001)
			info_master(&s->w, port, 5000,
				    LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
		else
			info_replica(&s->w, port, 21001, 5000);
	}
	for (int port = 26001; port <= 26003; port++)
		if (node_at(&s->w, port)->link.state == LINK_UP) {
			info_sentinel(&s->w, id_at(&s->w, port), port);
			masters(&s->w, port, 21001, 0, 0);
			replicas(&s->w, port, 21002, 0, 21003, 0);
			peers(&s->w, port, port == 26001 ? 26002 : 26001,
			      port == 26003 ? 26002 : 26003);
		}
}

static void record_message(struct fixture *s, const struct alert_message *message)
{
	char name[sizeof(s->open[0])];
	size_t i = 0;

	s->last = *message;
	s->fired += !message->resolved;
	s->resolved += message->resolved;
	snprintf(name, sizeof(name), "%s/%s/%s", message->deployment, message->subject,
		 alert_kind_name(message->kind));
	while (i < s->open_count && strcmp(s->open[i], name) != 0)
		i++;
	if (message->resolved) {
		assert_true(i < s->open_count);
		memmove(s->open[i], s->open[--s->open_count], sizeof(s->open[i]));
	} else if (i == s->open_count) {
		assert_true(s->open_count < 16);
		memcpy(s->open[s->open_count++], name, sizeof(name));
	}
}

/* Advances the time, and returns the number of messages sent. */
static size_t run_seconds(struct fixture *s, int seconds)
{
	struct alert_message message;
	size_t count = 0;

	for (; seconds > 0; seconds--) {
		poll_nodes(s);
		tick(&s->w, 1000);
		alert_state_update(s->alerts, s->w.m, s->w.now);
		for (; alert_state_next_message(s->alerts, s->w.m, s->w.now, &message); count++)
			record_message(s, &message);
	}
	return count;
}

static void ack_for(struct fixture *s, int64_t seconds)
{
	apply_local_facts(&s->w, ASK_ACK, id_at(&s->w, 26001),
			  (union local_facts){.ack = {seconds, "ada"}});
}

static void alert_fires_once_and_resolves(void **state)
{
	struct fixture s;

	(void)state;
	fixture_init(&s);
	assert_int_equal(run_seconds(&s, 30), 0);
	link_lost(&s.w, 21001);
	assert_int_equal(run_seconds(&s, 10), 0);
	assert_int_equal(run_seconds(&s, 1), 1);
	assert_false(s.last.resolved);
	assert_string_equal(alert_kind_name(s.last.kind), "no-master");
	assert_int_equal(s.last.health, HEALTH_CRITICAL);
	assert_string_equal(s.last.subject, "mymaster");
	assert_string_equal(s.last.addr, "127.0.0.1:21001");
	assert_int_equal(s.last.since_ms, s.w.now - 11000);
	assert_has(s.last.text, "NO ");
	assert_string_equal(s.last.held, "");
	assert_int_equal(run_seconds(&s, 600), 0);
	link_up(&s.w, 21001);
	assert_int_equal(run_seconds(&s, 10), 0);
	assert_int_equal(run_seconds(&s, 600), 1);
	assert_true(s.last.resolved);
	assert_string_equal(alert_kind_name(s.last.kind), "no-master");
	assert_string_equal(s.last.subject, "mymaster");
	assert_has(s.last.text, "RECOVERING  servers accept writes; 127.0.0.1:21001 is master");
	fixture_free(&s);
}

static void sentinel_and_master_alert_separately(void **state)
{
	struct fixture s;

	(void)state;
	fixture_init(&s);
	run_seconds(&s, 30);
	link_lost(&s.w, 26003);
	assert_int_equal(run_seconds(&s, 600), 1);
	assert_string_equal(alert_kind_name(s.last.kind), "sentinel");
	assert_has(s.last.text,
		   "WARNING  clients can write; Sentinel 127.0.0.1:26003 is not reachable");
	link_lost(&s.w, 21001);
	assert_int_equal(run_seconds(&s, 600), 1);
	assert_string_equal(alert_kind_name(s.last.kind), "no-master");
	assert_string_equal(s.last.subject, "mymaster");
	fixture_free(&s);
}

/* The master is already down when redoubt starts. */
static void alert_at_startup_waits_for_grace_period(void **state)
{
	struct fixture s;

	(void)state;
	fixture_init(&s);
	s.rules.critical_for_s = 0;
	link_lost(&s.w, 21001);
	assert_int_equal(run_seconds(&s, 5), 0);
	assert_int_equal(run_seconds(&s, 60), 1);
	fixture_free(&s);
}

static void short_outages_fire_no_alert(void **state)
{
	struct fixture s;

	(void)state;
	fixture_init(&s);
	for (int i = 0; i < 50; i++) {
		link_lost(&s.w, 21001);
		assert_int_equal(run_seconds(&s, 9), 0);
		link_up(&s.w, 21001);
		assert_int_equal(run_seconds(&s, 3), 0);
	}
	fixture_free(&s);
}

/* The master flaps for an hour, at several rates. While it is down, the last message is never
 * "resolved". */
static void flapping_master_causes_few_messages(void **state)
{
	(void)state;
	for (int pace = 12; pace <= 300; pace += 72) {
		struct fixture s;

		fixture_init(&s);
		for (int second = 0; second < 3600; second += 2 * pace) {
			link_lost(&s.w, 21001);
			run_seconds(&s, pace);
			assert_false(s.last.resolved);
			link_up(&s.w, 21001);
			run_seconds(&s, pace);
		}
		assert_in_range(s.fired, 1, 9);
		assert_in_range(s.resolved, 0, s.fired);
		run_seconds(&s, 3700);
		assert_int_equal(s.resolved, s.fired);
		if (pace < 40)
			assert_has(s.last.held, "it was gone and came back ");
		fixture_free(&s);
	}
}

/* The master's alert masks the replica's, which is neither resolved nor sent again. */
static void masked_alert_is_not_resolved(void **state)
{
	struct fixture s;

	(void)state;
	fixture_init(&s);
	link_lost(&s.w, 21002);
	assert_int_equal(run_seconds(&s, 60), 0);
	assert_int_equal(run_seconds(&s, 1), 1);
	assert_string_equal(alert_kind_name(s.last.kind), "replica");
	assert_int_equal(s.last.health, HEALTH_WARNING);
	assert_string_equal(s.last.addr, "127.0.0.1:21002");
	link_lost(&s.w, 21001);
	assert_int_equal(run_seconds(&s, 300), 1);
	assert_string_equal(alert_kind_name(s.last.kind), "no-master");
	link_up(&s.w, 21001);
	assert_int_equal(run_seconds(&s, 300), 1);
	assert_true(s.last.resolved);
	assert_string_equal(alert_kind_name(s.last.kind), "no-master");
	link_up(&s.w, 21002);
	assert_int_equal(run_seconds(&s, 300), 1);
	assert_true(s.last.resolved);
	assert_string_equal(alert_kind_name(s.last.kind), "replica");
	fixture_free(&s);
}

static void alert_repeats_if_configured(void **state)
{
	struct fixture s;

	(void)state;
	fixture_init(&s);
	s.rules.repeat_s = 300;
	link_lost(&s.w, 21001);
	assert_int_equal(run_seconds(&s, 11 + 3 * 300), 4);
	ack_for(&s, 3600);
	assert_int_equal(run_seconds(&s, 3599), 0);
	assert_int_equal(run_seconds(&s, 2), 1);
	link_up(&s.w, 21001);
	assert_int_equal(run_seconds(&s, 3600), 1);
	fixture_free(&s);
}

static void ack_silences_alert_until_expiry(void **state)
{
	struct fixture s;
	const struct ack *ack;
	char until[ACK_UNTIL_BYTES];
	size_t cursor = 0;

	(void)state;
	fixture_init(&s);
	link_lost(&s.w, 21002);
	run_seconds(&s, 30);
	ack_for(&s, 3600);
	ack = ack_next(s.w.m, node_at(&s.w, 21002)->deployment_id, &cursor);
	assert_non_null(ack);
	assert_string_equal(ack->by, "ada");
	assert_string_equal(ack->kind, "replica");
	assert_int_equal(ack->until_ms, s.w.now + 3600000);
	assert_int_equal(strlen(ack_expiry_text(ack, s.w.now, until)), 5);
	assert_int_equal(run_seconds(&s, 600), 0);
	/* A more severe alert fires despite the acknowledgement. */
	link_lost(&s.w, 21001);
	assert_int_equal(run_seconds(&s, 20), 1);
	link_up(&s.w, 21001);
	assert_int_equal(run_seconds(&s, 60), 1);
	/* The acknowledgement expires while the replica is still down. */
	assert_int_equal(run_seconds(&s, 3600), 1);
	assert_string_equal(alert_kind_name(s.last.kind), "replica");
	cursor = 0;
	assert_null(ack_next(s.w.m, node_at(&s.w, 21002)->deployment_id, &cursor));
	fixture_free(&s);
}

static void ack_ends_when_alert_resolves(void **state)
{
	struct fixture s;
	size_t cursor = 0;

	(void)state;
	fixture_init(&s);
	link_lost(&s.w, 21001);
	run_seconds(&s, 20);
	ack_for(&s, 36000);
	link_up(&s.w, 21001);
	assert_int_equal(run_seconds(&s, 90), 1);
	assert_true(s.last.resolved);
	assert_null(ack_next(s.w.m, node_at(&s.w, 21001)->deployment_id, &cursor));
	link_lost(&s.w, 21001);
	assert_int_equal(run_seconds(&s, 20), 1);
	fixture_free(&s);
}

static void withdrawn_ack_lets_alert_fire(void **state)
{
	struct fixture s;

	(void)state;
	fixture_init(&s);
	link_lost(&s.w, 21001);
	run_seconds(&s, 5);
	ack_for(&s, 3600);
	assert_int_equal(run_seconds(&s, 60), 0);
	ack_for(&s, 0);
	assert_int_equal(run_seconds(&s, 60), 1);
	fixture_free(&s);
}

static void undelivered_message_is_retried(void **state)
{
	struct fixture s;

	(void)state;
	fixture_init(&s);
	link_lost(&s.w, 21001);
	run_seconds(&s, 11);
	assert_int_equal(s.fired, 1);
	alert_state_message_done(s.alerts, s.last.number, false, s.w.now);
	assert_int_equal(run_seconds(&s, 59), 0);
	assert_int_equal(run_seconds(&s, 2), 1);
	alert_state_message_done(s.alerts, s.last.number, true, s.w.now);
	assert_int_equal(run_seconds(&s, 600), 0);
	for (int i = 0; i < 10; i++)
		alert_state_message_done(s.alerts, s.last.number, false, s.w.now);
	assert_int_equal(run_seconds(&s, 600), 1);
	fixture_free(&s);
}

/* --- acknowledgements on the screen ----------------------------------------------------------- */

static void assert_drawn(const struct world *w, int width, const char *expected)
{
	struct view_context c = context(w);
	char *text = draw_dashboard(&c, 30, width, false, "acknowledged");

	assert_has(text, expected);
	free(text);
}

static void dashboard_shows_who_acknowledged(void **state)
{
	struct fixture s = {.w = shown_set()};
	union local_facts facts = {.ack = {3600, "ada from 10.0.0.7"}};
	struct observation o;

	(void)state;
	kill_master(&s.w);
	o = observe(&s.w, ASK_ACK, id_of(&s.w, "10.0.0.9", 26379));
	o.u.local = &facts;
	apply(&s.w, &o);
	assert_drawn(&s.w, 160, "  acknowledged by ada until ");
	assert_drawn(&s.w, 80, "  ack ada ");
	assert_drawn(&s.w, 80, "Writes fail (6 s). 10.0.0.1 is down.");
	world_end(&s.w);
}

/* --- rate limit ------------------------------------------------------------------------------- */

#define GROUPS 40

/* Counts the alerts in "firing: a no-master, firing: b no-master and 7 more". */
static size_t count_held(const char *held)
{
	const char *more = strstr(held, " and ");
	size_t count = more ? (size_t)atoi(more + 5) : 0;

	for (; (held = strstr(held, "firing: ")); held++)
		count++;
	return count;
}

static void alert_storm_is_rate_limited_without_loss(void **state)
{
	struct fixture s = {.w = world_new(), .rules = ALERTS_DEFAULT};
	struct alert_message message;
	size_t sent = 0, held = 0;

	(void)state;
	s.alerts = alert_state_new(&s.rules);
	for (int i = 0; i < GROUPS; i++) {
		target(&s.w, 22000 + i);
		link_up(&s.w, 22000 + i);
		info_master(&s.w, 22000 + i, 10, "");
	}
	for (int i = 0; i < GROUPS; i++)
		link_lost(&s.w, 22000 + i);
	for (int second = 0; second < 180; second++) {
		tick(&s.w, 1000);
		alert_state_update(s.alerts, s.w.m, s.w.now);
		for (; alert_state_next_message(s.alerts, s.w.m, s.w.now, &message); sent++)
			held += count_held(message.held);
	}
	assert_int_equal(sent, s.rules.per_minute + 1);
	assert_int_equal(sent + held, GROUPS);
	fixture_free(&s);
}

/* --- random faults ---------------------------------------------------------------------------- */

static uint32_t next_random(uint32_t *seed)
{
	*seed = *seed * 1664525u + 1013904223u;
	return *seed >> 16;
}

static void apply_random_change(struct fixture *s, uint32_t *seed)
{
	static const int ports[] = {21001, 21002, 21003, 26001, 26002, 26003};
	int port = ports[next_random(seed) % 6];

	if (next_random(seed) % 20 == 0)
		ack_for(s, next_random(seed) % 4 ? 300 : 0);
	else if (node_at(&s->w, port)->link.state == LINK_UP)
		link_lost(&s->w, port);
	else
		link_up(&s->w, port);
}

/* record_message also checks that only firing alerts are resolved. */
static void all_alerts_resolve_after_random_faults(void **state)
{
	(void)state;
	for (uint32_t run = 1; run <= 4; run++) {
		uint32_t seed = run;
		struct fixture s;

		fixture_init(&s);
		for (int step = 0; step < 60; step++) {
			apply_random_change(&s, &seed);
			run_seconds(&s, (int)(next_random(&seed) % 90));
		}
		for (int port = 21001; port <= 21003; port++)
			link_up(&s.w, port);
		for (int port = 26001; port <= 26003; port++)
			link_up(&s.w, port);
		run_seconds(&s, 3700);
		if (s.open_count > 0)
			fail_msg("seed %u: %s is not over", run, s.open[0]);
		assert_true(s.fired > 0);
		assert_int_equal(run_seconds(&s, 600), 0);
		fixture_free(&s);
	}
}

static void second_fault_is_neither_hidden_nor_acknowledged(void **state)
{
	struct fixture s;
	struct node *master;

	(void)state;
	fixture_init(&s);
	run_seconds(&s, 30);
	master = (struct node *)node_at(&s.w, 21001);
	master->restarts =
	    (struct streak){.count = 3, .first_ms = s.w.now - 300000, .last_ms = s.w.now};
	assert_int_equal(run_seconds(&s, 65), 1);
	assert_string_equal(s.last.problem, "restarts");
	ack_for(&s, 3600);
	link_lost(&s.w, 21003);
	assert_int_equal(run_seconds(&s, 65), 1);
	assert_string_equal(s.last.problem, "down");
	assert_has(s.last.text, "21003");
	assert_int_equal(s.open_count, 2);
	fixture_free(&s);
}

static void muting_dead_replicas_keeps_the_alert_for_the_master(void **state)
{
	struct fixture s;

	(void)state;
	fixture_init(&s);
	snprintf(s.rules.muted, sizeof(s.rules.muted), "restarts, Down");
	model_set_alerts(s.w.m, &s.rules);
	link_lost(&s.w, 21003);
	assert_int_equal(run_seconds(&s, 90), 0);
	link_lost(&s.w, 21001);
	assert_int_equal(run_seconds(&s, 15), 1);
	assert_int_equal(s.last.kind, ALERT_NO_MASTER);
	fixture_free(&s);
}

static void run_standalone(struct world *w, int minutes, int first_replica, int last_replica)
{
	for (int i = 0; i < minutes * 6; i++) {
		info_master(w, 21001, 5000,
			    first_replica < last_replica ? LISTED(0, 21002, 5000)
							       LISTED(1, 21003, 5000)
			    : first_replica == 21002 ? LISTED(0, 21002, 5000)
						     : LISTED(0, 21003, 5000));
		for (int port = first_replica; port <= last_replica; port++) {
			if (!node_is_connected(node_at(w, port)))
				link_up(w, port);
			info_replica(w, port, 21001, 5000);
		}
		tick(w, 10000);
	}
}

static void brief_overlap_is_a_replacement_and_a_long_one_is_growth(void **state)
{
	(void)state;
	for (int overlap = 2; overlap <= 12; overlap += 10) {
		struct world w = world_new();

		target(&w, 21001);
		link_up(&w, 21001);
		run_standalone(&w, 2, 21002, 21002);
		assert_int_equal(redundancy_wanted(group_of(&w, 21001)), 1);
		run_standalone(&w, overlap, 21002, 21003);
		link_lost(&w, 21002);
		run_standalone(&w, 5, 21003, 21003);
		assert_int_equal(redundancy_wanted(group_of(&w, 21001)), overlap == 2 ? 1 : 2);
		assert_int_equal(find_at(&w, HOST, 21002) != NULL, overlap == 12);
		world_end(&w);
	}
}

static void replica_with_a_broken_link_adds_no_redundancy(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	run_standalone(&w, 2, 21002, 21003);
	assert_true(redundancy_is_met(w.m, group_of(&w, 21001)));
	info_replica_as(&w, id_at(&w, 21003), "standalone", 21003, HOST, 21001, 5000,
			"master_link_status:down\r\n");
	assert_int_equal(redundancy_healthy(w.m, group_of(&w, 21001)), 1);
	assert_false(redundancy_is_met(w.m, group_of(&w, 21001)));
	world_end(&w);
}

static void hung_replica_is_not_replaced_by_an_earlier_scale_out(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	run_standalone(&w, 2, 21002, 21002);
	run_standalone(&w, 2, 21002, 21003);
	link_state(&w, node_at(&w, 21002)->id, LINK_SILENT, "no reply");
	run_standalone(&w, 5, 21003, 21003);
	assert_non_null(find_at(&w, HOST, 21002));
	assert_true(redundancy_awaits(w.m, node_at(&w, 21002)));
	world_end(&w);
}

static void list_fault(void *owner, const struct active_alert *t)
{
	if (active_alert_is_real(t))
		buf_addf(owner, "%s ", t->fault.name);
}

static void assert_faults(const struct world *w, const char *expected)
{
	struct buf names = BUF_INIT;

	active_alerts_each(w->m, model_deployment(w->m, context(w).deployment_id), w->now,
			   list_fault, &names);
	assert_string_equal(buf_str(&names), expected);
	buf_free(&names);
}

static void dead_replicas_on_two_hosts_are_two_faults(void **state)
{
	struct world w = world_new();
	struct link_facts refused = {.state = LINK_FAILED, .cause = LINK_CAUSE_REFUSED};
	uint32_t master;

	(void)state;
	target_host(&w, "10.0.0.1", 6379);
	master = id_of(&w, "10.0.0.1", 6379);
	link_state(&w, master, LINK_UP, NULL);
	shown_master(&w, master, "standalone", 1, 5000,
		     "slave0:ip=10.0.0.2,port=6379,state=online,offset=5000,lag=0\r\n"
		     "slave1:ip=10.0.0.3,port=6379,state=online,offset=5000,lag=0\r\n");
	for (int run = 2; run <= 3; run++) {
		uint32_t id = id_of(&w, run == 2 ? "10.0.0.2" : "10.0.0.3", 6379);
		struct observation refusal = observe(&w, ASK_LINK, id);

		link_state(&w, id, LINK_UP, NULL);
		shown_replica(&w, id, "standalone", run, "10.0.0.1", 6379, 5000, LINK_OK);
		link_state(&w, id, LINK_LOST, "connection closed by the server");
		refusal.u.link = &refused;
		apply(&w, &refusal);
	}
	for (int i = 0; i < 20; i++) {
		tick(&w, 1000);
		info_master_as(&w, master, "standalone", 1, 5000, "");
	}
	assert_faults(&w, "down down ");
	world_end(&w);
}

static void cluster_outage_does_not_hide_a_dead_former_master(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 7004);
	link_up(&w, 7004);
	info_master_as(&w, id_at(&w, 7004), "cluster", 7004, 100, "");
	cluster_nodes(&w, 7004,
		      LINE_MASTER(CID4, 7004, "myself,", "", 7, " 0-5460")
			  LINE_MASTER(CID1, 7001, "", ",fail", 1, "")
			      LINE_MASTER(CID2, 7002, "", ",fail", 2, " 5461-16383"));
	link_refused(&w, 7001);
	link_refused(&w, 7002);
	cluster_info(&w, 7004, false, 7);
	tick(&w, 1000);
	assert_faults(&w, "cluster-down down ");
	world_end(&w);
}

static void added_replica_is_missed_only_once_it_is_counted(void **state)
{
	(void)state;
	for (int minutes = 2; minutes <= 12; minutes += 10) {
		struct world w = world_new();

		target(&w, 21001);
		link_up(&w, 21001);
		run_standalone(&w, 2, 21002, 21002);
		run_standalone(&w, minutes, 21002, 21003);
		link_lost(&w, 21003);
		run_standalone(&w, 5, 21002, 21002);
		assert_faults(&w, minutes == 2 ? "" : "down ");
		world_end(&w);
	}
}

static void rejected_login_does_not_hide_a_missing_replica(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	run_standalone(&w, 2, 21002, 21002);
	apply_local_facts(&w, ASK_REPLICAS, id_at(&w, 21001),
			  (union local_facts){.replicas = {2, true}});
	link_state(&w, id_at(&w, 21001), LINK_AUTH_ERROR, "WRONGPASS");
	info_replica(&w, 21002, 21001, 5000);
	assert_faults(&w, "login-fails replicas-missing ");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(alert_fires_once_and_resolves),
	    cmocka_unit_test(sentinel_and_master_alert_separately),
	    cmocka_unit_test(alert_at_startup_waits_for_grace_period),
	    cmocka_unit_test(short_outages_fire_no_alert),
	    cmocka_unit_test(flapping_master_causes_few_messages),
	    cmocka_unit_test(masked_alert_is_not_resolved),
	    cmocka_unit_test(alert_repeats_if_configured),
	    cmocka_unit_test(ack_silences_alert_until_expiry),
	    cmocka_unit_test(ack_ends_when_alert_resolves),
	    cmocka_unit_test(withdrawn_ack_lets_alert_fire),
	    cmocka_unit_test(undelivered_message_is_retried),
	    cmocka_unit_test(dashboard_shows_who_acknowledged),
	    cmocka_unit_test(alert_storm_is_rate_limited_without_loss),
	    cmocka_unit_test(second_fault_is_neither_hidden_nor_acknowledged),
	    cmocka_unit_test(muting_dead_replicas_keeps_the_alert_for_the_master),
	    cmocka_unit_test(brief_overlap_is_a_replacement_and_a_long_one_is_growth),
	    cmocka_unit_test(replica_with_a_broken_link_adds_no_redundancy),
	    cmocka_unit_test(hung_replica_is_not_replaced_by_an_earlier_scale_out),
	    cmocka_unit_test(all_alerts_resolve_after_random_faults),
	    cmocka_unit_test(dead_replicas_on_two_hosts_are_two_faults),
	    cmocka_unit_test(cluster_outage_does_not_hide_a_dead_former_master),
	    cmocka_unit_test(added_replica_is_missed_only_once_it_is_counted),
	    cmocka_unit_test(rejected_login_does_not_hide_a_missing_replica),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
