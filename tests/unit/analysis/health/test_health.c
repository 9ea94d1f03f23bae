/* Verdicts: each kind of trouble in its words, with its since, and nothing when all is well. */
#include "config.h"

#include "model/permission.h"
#include "analysis/failover/readiness.h"
#include "analysis/health/availability.h"
#include "tests/unit/helpers/observe.h"

static struct verdict of_node(const struct world *w, int port)
{
	struct verdict v;
	health_node(w->m, node_at(w, port), w->now, &v);
	return v;
}

static struct verdict of_group(const struct world *w)
{
	struct verdict v;
	health_group(w->m, only_deployment(w)->groups[0], w->now, &v);
	return v;
}

static void verdict_is(struct verdict v, enum health health, const char *text)
{
	assert_string_equal(v.text, text);
	assert_int_equal(v.health, health);
}

static const char *status(const struct world *w)
{
	return group_status(w->m, only_deployment(w)->groups[0]);
}

static void all_well(void **state)
{
	struct world w = sentinel_world();
	struct verdict v;
	(void)state;
	for (int port = 21001; port <= 21003; port++) {
		verdict_is(of_node(&w, port), HEALTH_OK, "");
		assert_int_equal(node_status(node_at(&w, port)), STATUS_UP);
	}
	verdict_is(of_node(&w, 26001), HEALTH_OK, "");
	verdict_is(of_group(&w), HEALTH_OK, "");
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	verdict_is(v, HEALTH_OK, "");
	assert_string_equal(status(&w), "ok");
	assert_false(group_in_trouble(w.m, only_deployment(&w)->groups[0], w.now));
	assert_int_equal(node_role(w.m, node_at(&w, 21001)), ROLE_MASTER);
	assert_int_equal(node_role(w.m, node_at(&w, 21002)), ROLE_REPLICA);
	assert_int_equal(node_role(w.m, node_at(&w, 26002)), ROLE_SENTINEL);
	world_end(&w);
}

static void links(void **state)
{
	static const struct {
		enum link_state state;
		enum health health;
		enum node_status status;
		const char *reason, *text;
	} cases[] = {
		{ LINK_LOST, HEALTH_WARNING, STATUS_UNREACHABLE, "closed", "lost 7 s: closed" },
		{ LINK_SILENT, HEALTH_WARNING, STATUS_UNREACHABLE, "late", "no reply for 7 s" },
		{ LINK_FAILED, HEALTH_WARNING, STATUS_UNREACHABLE, "refused", "down 7 s: refused" },
		{ LINK_AUTH_ERROR, HEALTH_WARNING, STATUS_AUTH_ERROR, "WRONGPASS no", "WRONGPASS no" },
		{ LINK_PROTOCOL, HEALTH_WARNING, STATUS_UNREACHABLE, "HTTP", "not a Redis server: HTTP" },
	};
	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = sentinel_world();
		link_state(&w, id_at(&w, 21002), cases[i].state, cases[i].reason);
		w.now += 7000;
		verdict_is(of_node(&w, 21002), cases[i].health, cases[i].text);
		assert_int_equal(of_node(&w, 21002).lead.since_ms, T0);
		assert_int_equal(node_status(node_at(&w, 21002)), cases[i].status);
		assert_int_equal(events_of(&w, EVENT_LINK_LOST), 1);
		/* trying again changes nothing of that; what went wrong then may */
		link_state(&w, id_at(&w, 21002), LINK_CONNECTING, NULL);
		assert_int_equal(node_status(node_at(&w, 21002)), cases[i].status);
		link_state(&w, id_at(&w, 21002), LINK_FAILED, "refused");
		assert_int_equal(of_node(&w, 21002).lead.since_ms, T0);
		assert_int_equal(events_of(&w, EVENT_LINK_LOST), 1);
		link_up(&w, 21002);
		verdict_is(of_node(&w, 21002), HEALTH_WARNING, "connected again, no INFO yet");
		info_replica(&w, 21002, 21001, 5000);
		verdict_is(of_node(&w, 21002), HEALTH_OK, "");
		assert_int_equal(events_of(&w, EVENT_LINK_BACK), 1);
		world_end(&w);
	}
}

/* The Sentinels close all clients of a new master; whether a server is gone shows when it is asked again. */
static void closed_by_a_server_that_lives(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	link_state(&w, id_at(&w, 21001), LINK_LOST, "closed");
	verdict_is(of_node(&w, 21001), HEALTH_WARNING, "reconnecting 0 s: closed");
	w.now += 1000;
	verdict_is(of_node(&w, 21001), HEALTH_CRITICAL, "lost 1 s: closed");
	link_up(&w, 21001);
	link_state(&w, id_at(&w, 21001), LINK_LOST, "closed");
	link_state(&w, id_at(&w, 21001), LINK_FAILED, "refused");
	verdict_is(of_node(&w, 21001), HEALTH_CRITICAL, "down 0 s: refused");
	world_end(&w);
}

/* For two intervals a client has got no answer either; the link counts as lost when --timeout is over. */
static void late(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	model_set_interval(w.m, 1000);
	w.now += 2000;
	info_replica(&w, 21002, 21001, 5000);
	verdict_is(of_node(&w, 21001), HEALTH_OK, "");
	w.now += 1;
	verdict_is(of_node(&w, 21001), HEALTH_WARNING, "no reply for 2 s");
	model_tick(w.m, w.now, w.now);
	assert_true(model_tick(w.m, w.now + 1, w.now + 1) & TOPIC_HEALTH);
	w.now += 1;
	verdict_is(of_node(&w, 21002), HEALTH_OK, "");
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
	verdict_is(of_node(&w, 21001), HEALTH_OK, "");
	model_set_interval(w.m, 5000);
	w.now += 10000;
	verdict_is(of_node(&w, 21001), HEALTH_OK, "");
	world_end(&w);
}

/* A script blocks it: the first reply that comes late is no sign that it serves. */
static void awake_is_not_well(void **state)
{
	struct world w = sentinel_world();
	struct availability s;
	(void)state;
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "late");
	w.now += 1000;
	link_up(&w, 21001);
	verdict_is(of_node(&w, 21001), HEALTH_CRITICAL, "no reply for 1 s");
	availability_of_writes(w.m, only_deployment(&w)->groups[0], &s);
	assert_int_equal(s.state, AVAILABILITY_UNKNOWN);
	world_end(&w);
}

static void replica_down(struct world *w, int port, int64_t for_ms)
{
	struct sentinel_instance item = instance("a", port, SFLAG_SLAVE | SFLAG_S_DOWN);
	item.s_down_time_ms = for_ms;
	listed(w, ASK_SENTINEL_REPLICAS, id_at(w, 26001), "mymaster", &item, 1);
}

static void master_down(struct world *w, int sentinel, uint32_t flags, int64_t for_ms)
{
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER | SFLAG_S_DOWN | flags);
	item.s_down_time_ms = for_ms;
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, sentinel), NULL, &item, 1);
}

static void never_reached(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	replicas(&w, 26001, 21002, 0, 21004, 0);
	assert_int_equal(node_status(node_at(&w, 21004)), STATUS_PENDING);
	verdict_is(of_node(&w, 21004), HEALTH_UNKNOWN, "not tried yet");
	replicas(&w, 26001, 21002, 0, 21004, SFLAG_S_DOWN);
	w.now += 3000;
	assert_int_equal(node_status(node_at(&w, 21004)), STATUS_DOWN);
	verdict_is(of_node(&w, 21004), HEALTH_WARNING, "down 3 s, not checked from here yet");
	replicas(&w, 26001, 21002, 0, 21004, 0);
	link_state(&w, id_at(&w, 21004), LINK_FAILED, "no route");
	verdict_is(of_node(&w, 21004), HEALTH_WARNING, "not reachable from here: no route");
	/* It may have been away for long when we came: the Sentinel knows since when. */
	replica_down(&w, 21004, 3600000);
	verdict_is(of_node(&w, 21004), HEALTH_WARNING, "down at least 1 h 0 m: no route");
	assert_int_equal(of_node(&w, 21004).lead.since_ms, w.now - 3600000);
	replicas(&w, 26001, 21002, 0, 21004, SFLAG_DISCONNECTED);
	verdict_is(of_node(&w, 21004), HEALTH_WARNING, "not reachable: no route");
	link_state(&w, id_at(&w, 21004), LINK_SILENT, "no reply within 2 s");
	verdict_is(of_node(&w, 21004), HEALTH_WARNING, "no reply");
	/* So long we have waited; for how long it hangs nobody knows. */
	w.now += 3000;
	verdict_is(of_node(&w, 21004), HEALTH_WARNING, "no reply for at least 3 s");
	assert_int_equal(of_node(&w, 21004).lead.since_ms, 0);
	link_up(&w, 21004);
	verdict_is(of_node(&w, 21004), HEALTH_UNKNOWN, "has sent no INFO yet");
	world_end(&w);
}

static void refused(struct world *w, int port, enum question q, enum server_error error,
		    const char *text)
{
	struct observation o = observe(w, q, id_at(w, port));
	o.answer = error == ERROR_NONE ? ANSWER_OK : ANSWER_REFUSED;
	o.error = error;
	o.text = text;
	struct cluster_info_facts facts = { .state_ok = true };
	o.u.cluster_info = &facts;
	apply(w, &o);
}

static size_t events_named(const struct world *w, const char *name)
{
	const struct event_log *log = model_events(w->m);
	size_t count = 0;
	for (size_t i = 0; i < event_log_count(log); i++)
		count += strcmp(event_log_at(log, i)->name, name) == 0;
	return count;
}

static void permissions(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	refused(&w, 21002, ASK_CLUSTER_INFO, ERROR_NOPERM, "NOPERM no permission for 'cluster|info'");
	verdict_is(of_node(&w, 21002), HEALTH_WARNING,
		   "the user lacks +cluster|info: NOPERM no permission for 'cluster|info'");
	assert_int_equal(node_status(node_at(&w, 21002)), STATUS_UP);
	refused(&w, 21002, ASK_CLUSTER_INFO, ERROR_NONE, NULL);
	verdict_is(of_node(&w, 21002), HEALTH_OK, "");
	assert_int_equal(events_named(&w, "+refused"), 1);
	assert_int_equal(events_named(&w, "-refused"), 1);
	refused(&w, 21002, ASK_CLUSTER_INFO, ERROR_NOAUTH, "NOAUTH Authentication required.");
	assert_int_equal(node_status(node_at(&w, 21002)), STATUS_AUTH_ERROR);
	refused(&w, 21002, ASK_CLUSTER_INFO, ERROR_NONE, NULL);
	assert_int_equal(node_status(node_at(&w, 21002)), STATUS_UP);
	world_end(&w);
}

/* Sentinels up to 6.0 have no id to tell: they are well. */
static void unknown_to_older_ones(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	refused(&w, 26001, ASK_SENTINEL_MYID, ERROR_UNKNOWN_COMMAND, "ERR Unknown sentinel subcommand 'MYID'");
	verdict_is(of_node(&w, 26001), HEALTH_OK, "");
	refused(&w, 26001, ASK_SENTINEL_MYID, ERROR_NOPERM, "NOPERM no permission for 'sentinel|myid'");
	assert_has(of_node(&w, 26001).text, "+sentinel|myid");
	world_end(&w);
}

/* ROLE is asked while masters change; INFO has the same for who may not ask it. */
static void role_without_its_permission(void **state)
{
	struct world w = sentinel_world();
	const struct node *n = node_at(&w, 21002);
	(void)state;
	w.now += 1000;
	info_replica(&w, 21002, 21001, 6000);
	assert_true(n->role_fast_at_ms < w.now);
	refused(&w, 21002, ASK_ROLE, ERROR_NOPERM, "NOPERM 'role'");
	assert_non_null(node_refusal(n, ASK_ROLE));
	w.now += 1000;
	info_replica(&w, 21002, 21001, 7000);
	assert_int_equal(n->role_fast_at_ms, w.now);
	assert_int_equal(n->role_fast.role, ROLE_REPLICA);
	assert_int_equal(n->role_fast.offset, 7000);
	assert_int_equal(n->role_fast.master.port, 21001);
	assert_string_equal(n->role_fast.state, "connected");
	world_end(&w);
}

static void permission_names(void **state)
{
	char name[PERMISSION_BYTES], text[30];
	(void)state;
	/* Redis 6 names no subcommand. */
	assert_string_equal(permission_name("SENTINEL FAILOVER mymaster",
					    "NOPERM this user has no permissions to run the 'sentinel' command",
					    name),
			    "+sentinel|failover");
	assert_string_equal(permission_name("FAILOVER TIMEOUT 10000", "NOPERM", name), "+failover");
	assert_string_equal(permission_name("cluster nodes", "NOPERM", name), "+cluster|nodes");
	assert_string_equal(permission_name("PSUBSCRIBE *", "NOPERM No permissions to access a channel", name),
			    "&*");
	assert_string_equal(permission_name("cluster", "NOPERM", name), "+cluster");
	assert_string_equal(permission_name("", "", name), "+");
	permission_format(text, sizeof(text), "INFO", "NOPERM and more words than fit");
	assert_string_equal(text, "the user lacks +info: NOPERM ");
}

static void two_permissions(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	refused(&w, 21002, ASK_CLUSTER_INFO, ERROR_NOPERM, "NOPERM 'cluster|info'");
	refused(&w, 21002, ASK_ROLE, ERROR_NOPERM, "NOPERM 'role'");
	verdict_is(of_node(&w, 21002), HEALTH_WARNING, "the user lacks +cluster|info +role");
	assert_int_equal(events_named(&w, "+refused"), 1);
	/* said again: still once each */
	refused(&w, 21002, ASK_ROLE, ERROR_NOPERM, "NOPERM 'role'");
	refused(&w, 21002, ASK_CLUSTER_INFO, ERROR_NONE, NULL);
	verdict_is(of_node(&w, 21002), HEALTH_WARNING, "the user lacks +role: NOPERM 'role'");
	assert_int_equal(events_named(&w, "+refused"), 1);
	assert_int_equal(events_named(&w, "-refused"), 0);
	/* not asked every second, so it stands for long, but not for ever */
	tick(&w, 100000);
	assert_has(of_node(&w, 21002).text, "the user lacks +role");
	tick(&w, 600000);
	verdict_is(of_node(&w, 21002), HEALTH_OK, "");
	world_end(&w);
}

static void refused_of(struct world *w, const char *arg, enum server_error error, const char *text)
{
	struct observation o = observe(w, ASK_SENTINEL_REPLICAS, id_at(w, 26001));
	o.answer = ANSWER_REFUSED;
	o.error = error;
	o.text = text;
	o.arg = arg;
	apply(w, &o);
}

/* What passes by itself goes even when the question is never asked again. */
static void refusals_pass(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	refused(&w, 21002, ASK_ROLE, ERROR_BUSY, "BUSY Redis is busy running a script");
	assert_has(of_node(&w, 21002).text, "BUSY");
	tick(&w, 9000);
	assert_has(of_node(&w, 21002).text, "BUSY");
	tick(&w, 2000);
	verdict_is(of_node(&w, 21002), HEALTH_OK, "");
	/* the master went while the question was on its way */
	refused_of(&w, "mymaster", ERROR_OTHER, "ERR No such master with that name");
	verdict_is(of_node(&w, 26001), HEALTH_OK, "");
	refused_of(&w, "other", ERROR_NOPERM, "NOPERM no");
	assert_has(of_node(&w, 26001).text, "NOPERM no");
	tick(&w, 1000);
	verdict_is(of_node(&w, 26001), HEALTH_OK, "");
	world_end(&w);
}

static void replica_troubles(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	w.now += 1000;
	info_master(&w, 21001, 5000, LISTED(0, 21003, 4000)); /* which does not hear of it */
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 10,
			"master_link_status:down\r\nmaster_link_down_since_seconds:12\r\n");
	verdict_is(of_node(&w, 21002), HEALTH_WARNING,
		   "can't reach its master for 12 s");
	w.now += 3000;
	verdict_is(of_node(&w, 21002), HEALTH_WARNING,
		   "can't reach its master for 15 s");
	assert_int_equal(of_node(&w, 21002).lead.since_ms, T0 - 11000);
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 10,
			"master_link_status:down\r\nmaster_link_down_since_seconds:-1\r\n");
	verdict_is(of_node(&w, 21002), HEALTH_WARNING,
		   "no contact with its master yet");
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 10,
			"uptime_in_seconds:2\r\nmaster_link_status:down\r\nmaster_link_down_since_seconds:-1\r\n");
	verdict_is(of_node(&w, 21002), HEALTH_WARNING,
		   "no contact with its master since its restart");
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 10,
			"master_link_status:down\r\nmaster_sync_in_progress:1\r\n"
			"master_sync_total_bytes:0\r\n");
	verdict_is(of_node(&w, 21002), HEALTH_WARNING, "full resync running");
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 10,
			INFO_LINKED "loading:1\r\nloading_loaded_perc:41.6\r\n");
	verdict_is(of_node(&w, 21002), HEALTH_WARNING, "loading 42 %");
	assert_int_equal(node_status(node_at(&w, 21002)), STATUS_LOADING);
	assert_has(of_group(&w).text, "replica 127.0.0.1:21002 loading 42 %");
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_LINKED "loading:1\r\nloading_loaded_perc:99.8\r\n");
	verdict_is(of_node(&w, 21002), HEALTH_WARNING, "loading 99 %");
	world_end(&w);
}

static void contradictions(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	info_master(&w, 21003, 10, "");
	verdict_is(of_node(&w, 21003), HEALTH_CRITICAL, "is a second master: no client has written to it");
	info_replica(&w, 21003, 21001, 10);
	info_replica(&w, 21001, 21009, 10);
	verdict_is(of_node(&w, 21001), HEALTH_CRITICAL, "is a replica, should be master");
	world_end(&w);
}

static void others_say_down(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	w.now += 2000;
	message(&w, 26001, "+sdown", "slave 127.0.0.1:21003 127.0.0.1 21003 @ mymaster 127.0.0.1 21001");
	w.now += 4000;
	verdict_is(of_node(&w, 21003), HEALTH_WARNING, "is reported down for 4 s, but redoubt reaches it");
	assert_int_equal(node_status(node_at(&w, 21003)), STATUS_UP);
	world_end(&w);
}

/* Sentinels are asked in turn. One of three that sees a replica down must not make "down since" begin
 * anew with each round. */
static void down_since_stays(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	link_lost(&w, 21003);
	replicas(&w, 26002, 21002, 0, 21003, SFLAG_S_DOWN);
	for (int i = 0; i < 3; i++) {
		w.now += 1000;
		replicas(&w, 26003, 21002, 0, 21003, 0);
		assert_true(node_at(&w, 21003)->said_down);
		replicas(&w, 26002, 21002, 0, 21003, SFLAG_S_DOWN);
		assert_int_equal(node_at(&w, 21003)->said_down_ms, T0);
	}
	/* its claim goes with itself, or when it takes it back */
	replicas(&w, 26002, 21002, 0, 21003, 0);
	assert_false(node_at(&w, 21003)->said_down);
	replicas(&w, 26002, 21002, 0, 21003, SFLAG_S_DOWN);
	link_lost(&w, 26002);
	replicas(&w, 26003, 21002, 0, 21003, 0);
	assert_false(node_at(&w, 21003)->said_down);
	world_end(&w);
}

/* SENTINEL REMOVE on the one that said down: it will never take that back. */
static void unwatched(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	replicas(&w, 26001, 21002, 0, 21003, SFLAG_S_DOWN);
	assert_true(node_at(&w, 21003)->said_down);
	w.now += 1000;
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26002), NULL, NULL, 0);
	assert_true(node_at(&w, 21003)->said_down);
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, NULL, 0);
	assert_false(node_at(&w, 21003)->said_down);
	masters(&w, 26003, 21001, 0, SFLAG_S_DOWN);
	assert_true(node_at(&w, 21001)->said_down);
	w.now += 1000;
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26003), NULL, NULL, 0);
	assert_false(node_at(&w, 21001)->said_down);
	world_end(&w);
}

static void sentinel_troubles(void **state)
{
	struct world w = sentinel_world();
	struct verdict v;
	(void)state;
	message(&w, 26002, "+tilt", "#tilt mode entered");
	verdict_is(of_node(&w, 26002), HEALTH_WARNING, "is in TILT mode, and starts no failover until 30 s after its last stall");
	message(&w, 26002, "-tilt", "#tilt mode exited");
	verdict_is(of_node(&w, 26002), HEALTH_OK, "");
	struct link_facts facts = { .state = LINK_FAILED, .events = true };
	struct observation o = observe(&w, ASK_LINK, id_at(&w, 26002));
	o.u.link = &facts;
	o.text = "NOPERM";
	apply(&w, &o);
	verdict_is(of_node(&w, 26002), HEALTH_WARNING, "sends no events: NOPERM");
	assert_int_equal(node_status(node_at(&w, 26002)), STATUS_UP);
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	verdict_is(v, HEALTH_WARNING, "Sentinel 127.0.0.1:26002 sends no events: NOPERM");
	world_end(&w);
}

static void ckquorum(struct world *w, bool ok, const char *message_text)
{
	struct ckquorum_facts facts = { .ok = ok };
	struct observation o = observe(w, ASK_SENTINEL_CKQUORUM, id_at(w, 26001));
	snprintf(facts.message, sizeof(facts.message), "%s", message_text);
	o.arg = "mymaster";
	o.u.ckquorum = &facts;
	apply(w, &o);
}

static void quorum(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	ckquorum(&w, false, "NOQUORUM 1 usable Sentinels.");
	verdict_is(of_group(&w), HEALTH_WARNING, "no automatic failover: CKQUORUM of 127.0.0.1:26001: NOQUORUM 1 usable Sentinels.");
	ckquorum(&w, true, "OK 3 usable Sentinels.");
	verdict_is(of_group(&w), HEALTH_OK, "");
	for (int port = 26001; port <= 26003; port++)
		link_lost(&w, port);
	verdict_is(of_group(&w), HEALTH_WARNING, "no Sentinel is up");
	assert_string_equal(status(&w), "ok");
	/* nobody is left who could say that it is down */
	link_lost(&w, 21001);
	assert_string_equal(status(&w), "sdown");
	world_end(&w);
}

#define TWO_NAMES "its master is watched as mymaster as well, and its replicas are shown there"

/* SENTINEL MONITOR of one address under two names. */
static void two_names(void **state)
{
	struct world w = sentinel_world();
	struct verdict v;
	struct readiness ready;
	(void)state;
	for (int port = 26001; port <= 26003; port++) {
		struct sentinel_instance items[2] = { instance("mymaster", 21001, SFLAG_MASTER),
						      instance("other", 21001, SFLAG_MASTER) };
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, items, 2);
	}
	assert_int_equal(only_deployment(&w)->group_count, 2);
	health_group(w.m, only_deployment(&w)->groups[0], w.now, &v);
	verdict_is(v, HEALTH_OK, "");
	health_group(w.m, only_deployment(&w)->groups[1], w.now, &v);
	verdict_is(v, HEALTH_WARNING, TWO_NAMES);
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	verdict_is(v, HEALTH_WARNING, "other: " TWO_NAMES);
	readiness_of(w.m, only_deployment(&w)->groups[1], w.now, &ready);
	bool said = false;
	for (size_t i = 0; i < ready.reason_count; i++)
		said |= strstr(ready.reasons[i].text, "watched as mymaster as well") != NULL;
	assert_true(said);
	world_end(&w);
}

static void group_statuses(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	/* It told us its INFO in the time in which it was silent, says that Sentinel: at fault is the Sentinel. */
	masters(&w, 26001, 21001, 0, SFLAG_S_DOWN);
	verdict_is(of_group(&w), HEALTH_WARNING, "1 of 3 Sentinels report the master down for 0 s, but redoubt reaches it");
	masters(&w, 26001, 21001, 0, 0);
	w.now += 5000;
	masters(&w, 26001, 21001, 0, SFLAG_S_DOWN);
	assert_string_equal(status(&w), "sdown");
	w.now += 2000;
	verdict_is(of_group(&w), HEALTH_CRITICAL, "1 of 3 Sentinels report the master down for 2 s");
	master_down(&w, 26001, SFLAG_O_DOWN, 2000);
	master_down(&w, 26002, 0, 1500);
	assert_string_equal(status(&w), "odown");
	verdict_is(of_group(&w), HEALTH_CRITICAL, "2 of 3 Sentinels report the master down for 2 s");
	assert_true(group_in_trouble(w.m, only_deployment(&w)->groups[0], w.now));
	/* what a Sentinel said before it fell silent does not count for ever */
	link_lost(&w, 26001);
	masters(&w, 26002, 21001, 0, 0);
	assert_string_equal(status(&w), "ok");
	assert_false(node_at(&w, 21001)->said_down);
	masters(&w, 26003, 21001, 0, SFLAG_FAILOVER_IN_PROGRESS);
	assert_true(group_failover_running(w.m, only_deployment(&w)->groups[0], w.now));
	world_end(&w);
}

/* A shard's name is its master's address: who is down must not be read as the other one. */
static void whose_replica_is_down(void **state)
{
	struct world w = cluster_world();
	struct verdict v;
	(void)state;
	link_lost(&w, 7005);
	w.now += 5000;
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	verdict_is(v, HEALTH_WARNING,
		   "replica 127.0.0.1:7005 of 127.0.0.1:7002 down 5 s: connection reset by peer");
	link_lost(&w, 7001);
	w.now += 2000;
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	verdict_is(v, HEALTH_CRITICAL,
		   "master 127.0.0.1:7001 down 2 s: connection reset by peer  (+1 more)");
	world_end(&w);
}

static void plain_master_down(void **state)
{
	struct world w = world_new();
	(void)state;
	target(&w, 21002);
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 10);
	link_up(&w, 21001);
	info_master(&w, 21001, 10, LISTED(0, 21002, 10));
	verdict_is(of_group(&w), HEALTH_OK, "");
	link_lost(&w, 21001);
	w.now += 5000;
	assert_string_equal(status(&w), "sdown");
	verdict_is(of_group(&w), HEALTH_CRITICAL,
		   "master 127.0.0.1:21001 down 5 s: connection reset by peer");
	world_end(&w);
}

static void worst_first(void **state)
{
	struct world w = sentinel_world();
	struct verdict v;
	(void)state;
	link_lost(&w, 21002);
	link_lost(&w, 21003);
	assert_has(of_group(&w).text, "replica 127.0.0.1:21002");
	link_lost(&w, 21001);
	assert_has(of_group(&w).text, "master 127.0.0.1:21001 down");
	assert_int_equal(of_group(&w).health, HEALTH_CRITICAL);
	link_lost(&w, 26003);
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	assert_has(v.text, "mymaster: master 127.0.0.1:21001");
	assert_has(v.text, "(+1 more)");
	world_end(&w);
}

static void stale(void **state)
{
	struct world w = sentinel_world();
	const struct node *n = node_at(&w, 21001);
	(void)state;
	assert_false(node_is_stale(n, T0 + 3000, 100));
	assert_true(node_is_stale(n, T0 + 3001, 100));
	assert_false(node_is_stale(n, T0 + 15000, 5000));
	assert_true(node_is_stale(n, T0 + 15001, 5000));
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(all_well),	     cmocka_unit_test(links), cmocka_unit_test(closed_by_a_server_that_lives),
		cmocka_unit_test(awake_is_not_well), cmocka_unit_test(late),
		cmocka_unit_test(never_reached),     cmocka_unit_test(permissions),
		cmocka_unit_test(permission_names), cmocka_unit_test(role_without_its_permission),  cmocka_unit_test(two_permissions),
		cmocka_unit_test(refusals_pass),     cmocka_unit_test(unknown_to_older_ones),
		cmocka_unit_test(unwatched),
		cmocka_unit_test(replica_troubles),  cmocka_unit_test(contradictions),
		cmocka_unit_test(others_say_down),   cmocka_unit_test(down_since_stays),
		cmocka_unit_test(sentinel_troubles), cmocka_unit_test(quorum),
		cmocka_unit_test(two_names),
		cmocka_unit_test(group_statuses),    cmocka_unit_test(plain_master_down),
		cmocka_unit_test(whose_replica_is_down), cmocka_unit_test(worst_first),	     cmocka_unit_test(stale),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
