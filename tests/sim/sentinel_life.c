/* Simulates a Sentinel failover. The events and their timing are those of a real failover (Redis
 * 7.0.15, three Sentinels). */
#include "config.h"

#include "world.h"

#include <stdio.h>
#include <string.h>

#include "answers.h"
#include "base/clock.h"
#include "figures.h"

#define HELLO_CHANNEL "__sentinel__:hello"
#define HELLO_S       2.
#define SPREAD_MS     100 /* between the first and the last Sentinel's +sdown */

bool sentinel_reports_sdown(const struct server *observer, const struct server *s, int64_t now_ms)
{
	return s->down_since_ms != 0 &&
	       now_ms - s->down_since_ms >
		   s->world->timeout_ms + stable_random(observer->index, s->index, SPREAD_MS);
}

struct server *sentinel_master_of(const struct server *sentinel, const struct group *group)
{
	return sentinel == group->leader && group->old_master ? group->old_master : group->master;
}

/* --- messages --- */

enum publisher { LEADER, OTHERS, ALL };

static void publish(const struct group *group, enum publisher from, const char *channel,
		    const char *text)
{
	const struct world *w = group->members->world;

	for (unsigned i = 0; i < w->sentinel_count; i++) {
		struct server *s = world_sentinel(w, i);

		if (from == ALL || (from == LEADER) == (s == group->leader))
			server_publish(s, channel, text);
	}
}

/* "master NAME IP PORT" */
static void publish_master(const struct group *group, enum publisher from, const char *channel,
			   const struct server *m, const char *end)
{
	char text[200];

	snprintf(text, sizeof(text), "master %s %s %d%s", group->name, m->host, m->port, end);
	publish(group, from, channel, text);
}

/* "slave IP:PORT IP PORT @ NAME IP PORT" */
static void publish_replica(const struct group *group, enum publisher from, const char *channel,
			    const struct server *r, const struct server *m)
{
	char text[200];

	snprintf(text, sizeof(text), "slave %s:%d %s %d @ %s %s %d", r->host, r->port, r->host,
		 r->port, group->name, m->host, m->port);
	publish(group, from, channel, text);
}

static void publish_switch(const struct group *group, enum publisher from)
{
	const struct server *old = group->old_master, *m = group->master;
	char text[200];

	snprintf(text, sizeof(text), "%s %s %d %s %d", group->name, old->host, old->port, m->host,
		 m->port);
	publish(group, from, "+switch-master", text);
	for (const struct server *r = group->members; r < group->members + m->world->group_size;
	     r++)
		if (r != m)
			publish_replica(group, from, "+slave", r, m);
}

/* --- a failover, step by step --- */

static struct server *running_replica(const struct group *group)
{
	for (struct server *s = group->members;
	     s < group->members + group->master->world->group_size; s++)
		if (s->down_since_ms == 0 && s != group->master)
			return s;
	return NULL;
}

static void end(struct server *old)
{
	struct group *group = old->group;

	publish_master(group, LEADER, "+failover-end", old, "");
	publish_switch(group, LEADER);
	group->old_master = group->leader = NULL;
	group->failover_state = NULL;
	old->failed = false;
}

static void promote(struct server *old)
{
	struct group *group = old->group;
	struct server *next = running_replica(group);
	char text[200];

	if (!next) {
		publish_master(group, LEADER, "-failover-abort-no-good-slave", old, "");
		group->leader = group->old_master = NULL;
		return;
	}
	publish_replica(group, LEADER, "+promoted-slave", next, old);
	publish_master(group, LEADER, "+failover-state-reconf-slaves", old, "");
	group->failover_state = "reconf_slaves";
	memcpy(group->replid2, group->replid, sizeof(group->replid));
	memcpy(group->replid, next->run_id, sizeof(group->replid));
	group->second_offset = group_offset(group) + 1;
	group->master = next;
	snprintf(text, sizeof(text), "sentinel %s %s %d @ %s %s %d", group->leader->id,
		 group->leader->host, group->leader->port, group->name, old->host, old->port);
	publish(group, OTHERS, "+config-update-from", text);
	publish_switch(group, OTHERS);
	schedule(old->world, 1000, end, old);
}

static void select_replica(struct server *old)
{
	struct group *group = old->group;
	const struct server *next = running_replica(group);

	publish_master(group, LEADER, "+elected-leader", old, "");
	publish_master(group, LEADER, "+failover-state-select-slave", old, "");
	if (next) {
		publish_replica(group, LEADER, "+selected-slave", next, old);
		publish_replica(group, LEADER, "+failover-state-send-slaveof-noone", next, old);
		publish_replica(group, LEADER, "+failover-state-wait-promotion", next, old);
	}
	group->failover_state = "wait_promotion";
	schedule(old->world, next ? 900 : 0, promote, old);
}

static void begin_failover(struct server *old)
{
	struct world *w = old->world;
	struct group *group = old->group;
	char text[80];

	if (old->down_since_ms == 0 || group->master != old || group->leader)
		return;
	old->failed = true;
	group->leader = world_sentinel(w, stable_random(group->index, 8, w->sentinel_count));
	group->old_master = old;
	group->failover_state = "wait_start";
	group->epoch = ++w->epoch;
	snprintf(text, sizeof(text), " #quorum %u/%u", w->sentinel_count,
		 w->sentinel_count / 2 + 1);
	publish_master(group, ALL, "+odown", old, text);
	snprintf(text, sizeof(text), "%lld", (long long)group->epoch);
	publish(group, ALL, "+new-epoch", text);
	publish_master(group, LEADER, "+try-failover", old, "");
	snprintf(text, sizeof(text), "%s %lld", group->leader->id, (long long)group->epoch);
	publish(group, ALL, "+vote-for-leader", text);
	schedule(w, 50, select_replica, old);
}

static void report_sdown(struct server *s)
{
	const struct group *group = s->group;

	if (s->down_since_ms == 0)
		return;
	if (s != group->master) {
		publish_replica(group, ALL, "+sdown", s, group->master);
		return;
	}
	publish_master(group, ALL, "+sdown", s, "");
	schedule(s->world, 60, begin_failover, s);
}

void sentinel_lost(struct server *s)
{
	if (s->group)
		schedule(s->world, s->world->timeout_ms + SPREAD_MS, report_sdown, s);
}

void sentinel_found(struct server *s)
{
	const struct group *group = s->group;

	s->failed = false;
	if (group && s == group->master)
		publish_master(group, ALL, "-sdown", s, "");
	else if (group)
		publish_replica(group, ALL, "-sdown", s, group->master);
}

/* --- hellos on the data nodes, by which Sentinels find each other --- */

static void publish_hello(const struct server *observer, const struct group *group)
{
	const struct server *m = sentinel_master_of(observer, group);
	char text[300];

	snprintf(text, sizeof(text), "%s,%d,%s,%lld,%s,%s,%d,%lld", observer->host, observer->port,
		 observer->id, (long long)observer->world->epoch, group->name, m->host, m->port,
		 (long long)group->epoch);
	for (struct server *s = group->members; s < group->members + observer->world->group_size;
	     s++)
		server_publish(s, HELLO_CHANNEL, text);
}

static void on_hello(struct ev_loop *loop, ev_timer *timer, int events)
{
	const struct world *w = timer->data;

	(void)loop;
	(void)events;
	for (unsigned i = 0; i < w->sentinel_count; i++)
		for (unsigned k = 0; k < w->group_count; k++)
			publish_hello(world_sentinel(w, i), &w->groups[k]);
}

void sentinel_start_hellos(struct world *w)
{
	ev_timer_init(&w->hello, on_hello, HELLO_S, HELLO_S);
	w->hello.data = w;
	ev_timer_start(w->loop, &w->hello);
}
