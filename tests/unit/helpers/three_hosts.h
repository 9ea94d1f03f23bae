/* Three hosts with a data node and a Sentinel each, and links between them that can be cut. */
#ifndef TESTS_THREE_HOSTS_H
#define TESTS_THREE_HOSTS_H

#include "config.h"

#include "analysis/reach/partial_view.h"
#include "model/inventory/node_labels.h"
#include "model/store.h"
#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/headless.h"
#include "tests/unit/helpers/places.h"
#include "tests/unit/helpers/told.h"
#include "tests/unit/helpers/worlds.h"

enum { HOSTS = 3, REDOUBT = HOSTS, DATA_PORT = 21001, SENTINEL_PORT = 26001 };

static const char *const hosts[HOSTS] = {A, B, C};

struct net {
	struct world w;
	/* Since when a host, or redoubt, has not reached a host's data node [0] or Sentinel [1]. */
	int64_t lost_ms[HOSTS + 1][HOSTS][2];
	int64_t down_after_ms;
	int64_t info_age_ms; /* of the Sentinels' last INFO; 0: the default */
};

static inline uint32_t server(const struct net *n, int host, bool is_sentinel)
{
	return id_in(&n->w, hosts[host], (is_sentinel ? SENTINEL_PORT : DATA_PORT) + host);
}

static inline int64_t silence_ms(const struct net *n, int from, int to, bool is_sentinel)
{
	return n->lost_ms[from][to][is_sentinel] ? n->w.now - n->lost_ms[from][to][is_sentinel] : 0;
}

static inline struct sentinel_instance entry(const struct net *n, int from, int to, uint32_t role)
{
	bool is_sentinel = role == SFLAG_SENTINEL;
	struct sentinel_instance s =
	    instance_at(hosts[to], (is_sentinel ? SENTINEL_PORT : DATA_PORT) + to, role);

	s.down_after_ms = n->down_after_ms;
	if (n->info_age_ms != 0)
		s.info_refresh_ms = n->info_age_ms;
	s.last_ping_reply_ms = s.last_ok_ping_reply_ms = silence_ms(n, from, to, is_sentinel);
	if (s.last_ping_reply_ms > s.down_after_ms) {
		s.flags |= SFLAG_S_DOWN;
		s.s_down_time_ms = s.last_ping_reply_ms - s.down_after_ms;
	}
	return s;
}

static inline void poll_sentinel(struct net *n, int host)
{
	uint32_t id = server(n, host, true);
	struct sentinel_instance master = entry(n, host, 0, SFLAG_MASTER);
	struct sentinel_instance data[] = {entry(n, host, 1, SFLAG_SLAVE),
					   entry(n, host, 2, SFLAG_SLAVE)};
	struct sentinel_instance others[] = {entry(n, host, (host + 1) % HOSTS, SFLAG_SENTINEL),
					     entry(n, host, (host + 2) % HOSTS, SFLAG_SENTINEL)};

	info_sentinel(&n->w, id, SENTINEL_PORT + host);
	listed(&n->w, ASK_SENTINEL_MASTERS, id, NULL, &master, 1);
	listed(&n->w, ASK_SENTINEL_REPLICAS, id, "mymaster", data, 2);
	listed(&n->w, ASK_SENTINEL_SENTINELS, id, "mymaster", others, 2);
}

static inline void poll_data_node(struct net *n, int host)
{
	char lines[200];

	if (host > 0) {
		snprintf(lines, sizeof(lines), INFO_LINKED "master_last_io_seconds_ago:%d\r\n",
			 (int)(silence_ms(n, host, 0, false) / 1000));
		info_replica_as(&n->w, server(n, host, false), "standalone", DATA_PORT + host, A,
				DATA_PORT, 10, lines);
		return;
	}
	snprintf(lines, sizeof(lines),
		 "slave0:ip=" B ",port=21002,state=online,offset=10,lag=%d\r\n"
		 "slave1:ip=" C ",port=21003,state=online,offset=10,lag=%d\r\n",
		 (int)(silence_ms(n, 1, 0, false) / 1000),
		 (int)(silence_ms(n, 2, 0, false) / 1000));
	info_master_as(&n->w, server(n, 0, false), "standalone", DATA_PORT, 10, lines);
}

static inline void run(struct net *n, int seconds)
{
	while (seconds-- > 0) {
		tick(&n->w, 1000);
		for (int i = 0; i < 2 * HOSTS; i++)
			if (!n->lost_ms[REDOUBT][i / 2][i % 2])
				(i % 2 ? poll_sentinel : poll_data_node)(n, i / 2);
	}
}

static inline struct net net_new(void)
{
	struct net n = {.w = sentinel_group_at(&(struct places){{A, B, C}, A, {B, C}}),
			.down_after_ms = 5000};

	run(&n, 6);
	return n;
}

static inline void cut(struct net *n, int a, int b)
{
	for (int kind = 0; kind < 2; kind++) {
		n->lost_ms[a][b][kind] = n->w.now;
		if (a != REDOUBT)
			n->lost_ms[b][a][kind] = n->w.now;
		else
			link_state(&n->w, server(n, b, kind), LINK_FAILED,
				   "no connection within 2 s");
	}
}

static inline void lose_host(struct net *n, int host)
{
	for (int from = 0; from <= REDOUBT; from++)
		cut(n, from, host);
}

static inline void refuse(struct net *n, int host, bool is_sentinel)
{
	struct link_facts facts = {.state = LINK_FAILED, .cause = LINK_CAUSE_REFUSED};
	struct observation o = observe(&n->w, ASK_LINK, server(n, host, is_sentinel));

	o.u.link = &facts;
	apply(&n->w, &o);
}

static inline const struct root_causes *causes(const struct net *n)
{
	return root_causes_of(n->w.m, only_deployment(&n->w));
}

/* No other cause may be named on the way. */
static inline void expect(struct net *n, enum root_kind kind, const char *text)
{
	for (int second = 0; second < 12; second++) {
		run(n, 1);
		for (size_t i = 0; i < causes(n)->count; i++)
			assert_string_equal(root_kind_name(causes(n)->items[i].kind),
					    root_kind_name(kind));
	}
	assert_int_equal(causes(n)->count, 1);
	assert_int_equal(events_of(&n->w, EVENT_CAUSE), 1);
	assert_has(line_of(&n->w).text, text);
}

static inline struct sheet_summary summary_of(const struct net *n, const struct action_kind *kind)
{
	const struct deployment *d = only_deployment(&n->w);
	const struct action_context on = {.deployment_id = d->id, .group_id = d->groups[0]->id};
	struct action *a = action_open(kind, &on, n->w.m, NULL, n->w.now);
	struct sheet_summary s;

	action_summarize(a, n->w.m, n->w.now, &s);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	action_free(a);
	return s;
}

static inline struct sheet_summary failover_summary(const struct net *n)
{
	return summary_of(n, &action_failover);
}

static inline struct net standalone_net(void)
{
	struct net n = {.w = world_new()};

	target_host(&n.w, A, DATA_PORT);
	for (int host = 0; host < HOSTS; host++) {
		link_state(&n.w, server(&n, host, false), LINK_UP, NULL);
		poll_data_node(&n, host);
		n.lost_ms[REDOUBT][host][1] = n.w.now;
	}
	run(&n, 6);
	return n;
}

static inline void lose_server(struct net *n, int host, bool is_sentinel, enum link_state state)
{
	for (int from = 0; from <= REDOUBT; from++)
		n->lost_ms[from][host][is_sentinel] = n->w.now;
	link_state(&n->w, server(n, host, is_sentinel), state, "timeout");
}

static inline void assert_cautious(const struct net *n, const struct action_kind *kind)
{
	assert_int_equal(line_of(&n->w).key, HEADLINE_NO_KEY);
	assert_has(summary_of(n, kind).rows[SUMMARY_ADVICE].text, PARTIAL_VIEW_WARNING);
	assert_has(summary_of(n, kind).rows[SUMMARY_LOSS].text, PARTIAL_VIEW_LOSS);
}

#endif
