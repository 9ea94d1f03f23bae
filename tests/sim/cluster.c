/* CLUSTER INFO and CLUSTER NODES. */
#include "config.h"

#include "answers.h"

#include "base/clock.h"

/* --- CLUSTER INFO --- */

struct slot_counts {
	unsigned ok, suspected, failed;
};

static struct slot_counts count_slots(const struct server *observer)
{
	const struct world *w = observer->world;
	struct slot_counts c = {.ok = SIM_SLOTS};
	int64_t now_ms = clock_mono_ms();

	for (unsigned i = 0; i < w->group_count; i++) {
		const struct server *m = w->groups[i].master;

		if (m->failed)
			c.failed += m->slot_count;
		else if (m->down_since_ms != 0 && cluster_suspects(observer, m, now_ms))
			c.suspected += m->slot_count;
	}
	c.ok -= c.failed + c.suspected;
	return c;
}

void answer_cluster_info(struct buf *out, const struct server *s)
{
	const struct world *w = s->world;
	struct slot_counts c = count_slots(s);
	long long messages = (clock_mono_ms() - s->started_ms) / 10;
	struct buf text = BUF_INIT;

	buf_addf(&text,
		 "cluster_state:%s\r\ncluster_slots_assigned:%d\r\ncluster_slots_ok:%u\r\n"
		 "cluster_slots_pfail:%u\r\ncluster_slots_fail:%u\r\ncluster_known_nodes:%u\r\n"
		 "cluster_size:%u\r\ncluster_current_epoch:%lld\r\ncluster_my_epoch:%lld\r\n",
		 c.failed ? "fail" : "ok", SIM_SLOTS, c.ok, c.suspected, c.failed, w->server_count,
		 w->group_count, (long long)w->epoch, (long long)s->group->epoch);
	buf_addf(
	    &text,
	    "cluster_stats_messages_ping_sent:%lld\r\ncluster_stats_messages_pong_sent:%lld\r\n"
	    "cluster_stats_messages_sent:%lld\r\ncluster_stats_messages_ping_received:%lld\r\n"
	    "cluster_stats_messages_pong_received:%lld\r\n"
	    "cluster_stats_messages_received:%lld\r\n"
	    "total_cluster_links_buffer_limit_exceeded:0\r\n",
	    messages, messages, 2 * messages, messages, messages, 2 * messages);
	answer_text(out, text.data, text.len);
	buf_free(&text);
}

/* --- CLUSTER NODES --- */

static void add_flags(struct buf *out, const struct server *observer, const struct server *s,
		      int64_t now_ms)
{
	if (s == observer)
		buf_addstr(out, "myself,");
	buf_addstr(out, s == s->group->master || s->deposed ? "master" : "slave");
	if (s->failed)
		buf_addstr(out, ",fail");
	else if (cluster_suspects(observer, s, now_ms))
		buf_addstr(out, ",fail?");
}

/* Only the source and the target report a migrating slot, each in its own line. */
static void add_open_slot(struct buf *out, const struct server *s)
{
	const struct migration *m = &s->world->migration;

	if (m->is_open && s == m->from)
		buf_addf(out, " [%u->-%s]", m->slot, m->to->id);
	if (m->is_open && s == m->to)
		buf_addf(out, " [%u-<-%s]", m->slot, m->from->id);
}

/* A down node has a pending ping. For other nodes, the last pong is at most half the timeout
 * old. */
static void add_line(struct buf *out, const struct server *observer, const struct server *s,
		     int64_t now_ms, int64_t wall_ms)
{
	bool is_master = s == s->group->master || s->deposed;
	int64_t pong_ms = wall_ms - stable_random(observer->index + (unsigned)(wall_ms / 1000),
						  s->index, (unsigned)s->world->timeout_ms / 2 + 1);
	int64_t ping_ms = 0;

	if (s->down_since_ms) {
		ping_ms = wall_ms - cluster_ping_age_ms(s, now_ms);
		pong_ms = wall_ms - (now_ms - s->down_since_ms) - 100;
	}
	buf_addf(out, "%s %s:%d@%d ", s->id, s->host, s->port, s->port + 10000);
	add_flags(out, observer, s, now_ms);
	buf_addf(out, " %s %lld %lld %lld %s%s", is_master ? "-" : s->group->master->id,
		 (long long)ping_ms, (long long)pong_ms,
		 (long long)(s->deposed ? s->epoch : s->group->epoch),
		 s->down_since_ms && s != observer ? "disconnected" : "connected",
		 buf_str(&s->slots));
	if (s == observer)
		add_open_slot(out, s);
	buf_addch(out, '\n');
}

/* Each server lists the nodes in a different order, like a real server's hash table. */
static unsigned stride_of(const struct server *observer)
{
	static const unsigned primes[] = {1, 7, 11, 13, 17, 19, 23, 29};
	unsigned stride = primes[observer->index % 8];

	return observer->world->server_count % stride ? stride : 1;
}

void answer_cluster_nodes(struct buf *out, const struct server *s)
{
	const struct world *w = s->world;
	int64_t now_ms = clock_mono_ms(), wall_ms = clock_wall_ms();
	static struct buf text;
	unsigned stride = stride_of(s);

	buf_reset(&text);
	for (unsigned i = 0; i < w->server_count; i++)
		add_line(&text, s, &w->servers[(s->index + i * stride) % w->server_count], now_ms,
			 wall_ms);
	answer_text(out, text.data, text.len);
}
