/* SENTINEL MASTERS, REPLICAS and SENTINELS: flat lists of names and values. */
#include "config.h"

#include <stdio.h>
#include <string.h>

#include "answers.h"
#include "base/clock.h"
#include "figures.h"

struct fields {
	struct buf text;
	unsigned count;
};

static void add(struct fields *f, const char *name, const char *value)
{
	answer_string(&f->text, name);
	answer_string(&f->text, value);
	f->count += 2;
}

static void add_number(struct fields *f, const char *name, int64_t value)
{
	char text[24];

	snprintf(text, sizeof(text), "%lld", (long long)value);
	add(f, name, text);
}

static void add_all(struct buf *out, struct fields *f)
{
	buf_addf(out, "*%u\r\n", f->count);
	buf_add(out, f->text.data, f->text.len);
	buf_reset(&f->text);
	f->count = 0;
}

static void add_flags(struct fields *f, const struct server *observer, const struct server *s,
		      const char *kind)
{
	int64_t now_ms = clock_mono_ms();
	char flags[80];

	snprintf(flags, sizeof(flags), "%s%s%s%s%s",
		 sentinel_reports_sdown(observer, s, now_ms) ? "s_down," : "",
		 s->failed ? "o_down," : "", kind, s->down_since_ms ? ",disconnected" : "",
		 s->group && s->group->leader == observer && s == s->group->old_master
		     ? ",failover_in_progress"
		     : "");
	add(f, "flags", flags);
}

/* Adds the fields common to all instance types, as Redis's addReplySentinelRedisInstance does. */
static void add_instance(struct fields *f, const struct server *observer, const struct server *s,
			 const char *name, const char *kind)
{
	int64_t now_ms = clock_mono_ms(),
		silent_ms = s->down_since_ms ? now_ms - s->down_since_ms : 0;
	int64_t pong_ms = silent_ms + stable_random(s->index, (unsigned)(now_ms / 1000), 1000);

	add(f, "name", name);
	add(f, "ip", s->host);
	add_number(f, "port", s->port);
	add(f, "runid", s->group ? s->run_id : s->id);
	add_flags(f, observer, s, kind);
	add_number(f, "link-pending-commands", 0);
	add_number(f, "link-refcount", s->group ? 1 : s->world->group_count);
	if (s->group && s->group->leader == observer && s == s->group->old_master)
		add(f, "failover-state", s->group->failover_state);
	add_number(f, "last-ping-sent", silent_ms);
	add_number(f, "last-ok-ping-reply", pong_ms);
	add_number(f, "last-ping-reply", pong_ms);
	if (sentinel_reports_sdown(observer, s, now_ms))
		add_number(f, "s-down-time", silent_ms - s->world->timeout_ms);
	if (s->failed)
		add_number(f, "o-down-time", silent_ms - s->world->timeout_ms);
	add_number(f, "down-after-milliseconds", s->world->timeout_ms);
}

static void add_role(struct fields *f, const struct server *s, const char *role)
{
	int64_t now_ms = clock_mono_ms();

	add_number(f, "info-refresh", (now_ms + s->index * 37) % 10000);
	add(f, "role-reported", role);
	add_number(f, "role-reported-time", now_ms - s->started_ms);
}

void answer_sentinel_master(struct buf *out, const struct server *s, const struct group *group)
{
	static struct fields f;
	const struct world *w = s->world;
	const struct server *m = sentinel_master_of(s, group);

	add_instance(&f, s, m, group->name, "master");
	add_role(&f, m, "master");
	add_number(&f, "config-epoch", group->epoch);
	add_number(&f, "num-slaves", w->group_size - 1);
	add_number(&f, "num-other-sentinels", w->sentinel_count - 1);
	add_number(&f, "quorum", w->sentinel_count / 2 + 1);
	add_number(&f, "failover-timeout", 60000);
	add_number(&f, "parallel-syncs", 1);
	add_all(out, &f);
}

void answer_sentinel_masters(struct buf *out, const struct server *s)
{
	buf_addf(out, "*%u\r\n", s->world->group_count);
	for (unsigned i = 0; i < s->world->group_count; i++)
		answer_sentinel_master(out, s, &s->world->groups[i]);
}

static void add_replica(struct buf *out, const struct server *s, const struct server *r,
			const struct server *m)
{
	static struct fields f;
	char name[32];

	snprintf(name, sizeof(name), "%s:%d", r->host, r->port);
	add_instance(&f, s, r, name, "slave");
	add_role(&f, r, "slave");
	add_number(&f, "master-link-down-time",
		   m->down_since_ms ? clock_mono_ms() - m->down_since_ms : 0);
	add(&f, "master-link-status", m->down_since_ms || r->down_since_ms ? "err" : "ok");
	add(&f, "master-host", m->host);
	add_number(&f, "master-port", m->port);
	add_number(&f, "slave-priority", 100);
	add_number(&f, "slave-repl-offset", group_offset(r->group));
	add_number(&f, "replica-announced", 1);
	add_all(out, &f);
}

void answer_sentinel_replicas(struct buf *out, const struct server *s, const struct group *group)
{
	const struct server *m = sentinel_master_of(s, group);

	buf_addf(out, "*%u\r\n", s->world->group_size - 1);
	for (const struct server *r = group->members; r < group->members + s->world->group_size;
	     r++)
		if (r != m)
			add_replica(out, s, r, m);
}

void answer_sentinel_peers(struct buf *out, const struct server *s, const struct group *group)
{
	static struct fields f;
	const struct world *w = s->world;

	buf_addf(out, "*%u\r\n", w->sentinel_count - 1);
	for (unsigned i = 0; i < w->sentinel_count; i++) {
		const struct server *peer = world_sentinel(w, i);

		if (peer == s)
			continue;
		add_instance(&f, s, peer, peer->id, "sentinel");
		add_number(&f, "last-hello-message",
			   stable_random(peer->index, (unsigned)clock_mono_ms(), 2000));
		add(&f, "voted-leader",
		    group->epoch > 0 && group->leader ? group->leader->id : "?");
		add_number(&f, "voted-leader-epoch", group->leader ? group->epoch : 0);
		add_all(out, &f);
	}
}
