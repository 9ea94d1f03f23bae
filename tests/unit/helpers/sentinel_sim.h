/*
 * Simulates four data nodes (ports 21001 to 21004) and three Sentinels (26001 to 26003). It
 * reports its state to a model.
 */
#ifndef TESTS_SENTINEL_SIM_H
#define TESTS_SENTINEL_SIM_H

#include "actions.h"

enum { SIM_NODES = 4, SIM_SENTINELS = 3, SIM_PORT = 21001, SIM_SENTINEL_PORT = 26001, NOBODY = -1 };

struct sim_node {
	bool is_down, was_replica;
	bool is_blocked; /* it cannot log in to its master */
	int upstream;    /* an index; NOBODY for a master */
	int run, history, previous_history;
	int offset, promoted_at, keys, priority, changes;
	int64_t started_ms;
};

struct sim_sentinel {
	bool is_down, knows_peers;
	int master;
	unsigned replicas; /* a bit for each node */
	long long epoch;
};

struct sim {
	struct world w;
	struct sim_node nodes[SIM_NODES];
	struct sim_sentinel sentinels[SIM_SENTINELS];
	int last_id;
};

static inline bool sim_is_linked(const struct sim *s, const struct sim_node *n)
{
	return !n->is_down && !n->is_blocked && n->upstream != NOBODY &&
	       !s->nodes[n->upstream].is_down;
}

static inline bool sim_connect(struct sim *s, int port, bool is_down)
{
	const struct node *n = find_at(&s->w, HOST, port);

	if (n && is_down)
		link_refused(&s->w, port);
	else if (n && n->link.state != LINK_UP)
		link_up(&s->w, port);
	return n && !is_down;
}

static inline void sim_poll_node(struct sim *s, int index)
{
	struct sim_node *n = &s->nodes[index];
	char role[200] = "role:master";

	if (sim_is_linked(s, n)) {
		n->history = s->nodes[n->upstream].history;
		n->offset = s->nodes[n->upstream].offset;
		n->keys = s->nodes[n->upstream].keys;
		n->was_replica = true;
	}
	if (!sim_connect(s, SIM_PORT + index, n->is_down))
		return;
	if (n->upstream != NOBODY)
		snprintf(role, sizeof(role),
			 "role:slave\r\nmaster_host:" HOST
			 "\r\nmaster_port:%d\r\nmaster_link_status:%s\r\n"
			 "slave_repl_offset:%d\r\nslave_priority:%d",
			 SIM_PORT + n->upstream, sim_is_linked(s, n) ? "up" : "down", n->offset,
			 n->priority);
	infof(&s->w, id_at(&s->w, SIM_PORT + index),
	      INFO_HEAD
	      "uptime_in_seconds:%d\r\nrdb_changes_since_last_save:%d\r\n"
	      "total_net_repl_input_bytes:%d\r\n# Replication\r\n%s\r\nmaster_replid:%040d\r\n"
	      "master_replid2:%040d\r\nmaster_repl_offset:%d\r\nsecond_repl_offset:%d\r\n"
	      "# Keyspace\r\ndb0:keys=%d,expires=0,avg_ttl=0\r\n",
	      "standalone", n->run, (int)((s->w.now - n->started_ms) / 1000), n->changes,
	      n->was_replica, role, n->history, n->previous_history, n->offset, n->promoted_at + 1,
	      n->keys);
}

static inline void sim_poll_sentinel(struct sim *s, int index)
{
	const struct sim_sentinel *own = &s->sentinels[index];
	struct sentinel_instance items[SIM_NODES],
	    master = instance("mymaster", SIM_PORT + own->master,
			      SFLAG_MASTER | (s->nodes[own->master].is_down ? SFLAG_S_DOWN : 0));
	int port = SIM_SENTINEL_PORT + index;
	size_t count = 0;

	if (!sim_connect(s, port, own->is_down))
		return;
	for (int i = 0; i < SIM_NODES; i++)
		if (own->replicas & 1u << i)
			items[count++] =
			    instance("r", SIM_PORT + i,
				     SFLAG_SLAVE | (s->nodes[i].is_down ? SFLAG_S_DOWN : 0));
	master.config_epoch = own->epoch;
	master.num_slaves = (int64_t)count;
	master.num_other_sentinels = own->knows_peers ? 2 : 0;
	info_sentinel(&s->w, id_at(&s->w, port), port);
	listed(&s->w, ASK_SENTINEL_MASTERS, id_at(&s->w, port), NULL, &master, 1);
	listed(&s->w, ASK_SENTINEL_REPLICAS, id_at(&s->w, port), "mymaster", items, count);
	if (own->knows_peers)
		peers(&s->w, port, SIM_SENTINEL_PORT + (index + 1) % 3,
		      SIM_SENTINEL_PORT + (index + 2) % 3);
	else
		listed(&s->w, ASK_SENTINEL_SENTINELS, id_at(&s->w, port), "mymaster", items, 0);
}

static inline void sim_run(struct sim *s, int seconds)
{
	while (seconds-- > 0) {
		tick(&s->w, 1000);
		for (int i = 0; i < SIM_SENTINELS; i++)
			sim_poll_sentinel(s, i);
		for (int i = 0; i < SIM_NODES; i++)
			sim_poll_node(s, i);
	}
}

/* Node 0 is the master of the first `count` nodes. The others do not exist yet. */
static inline struct sim sim_new(int count)
{
	struct sim s = {.w = world_new(), .last_id = 100};

	for (int i = 0; i < SIM_NODES; i++)
		s.nodes[i] = (struct sim_node){.is_down = i >= count,
					       .upstream = i == 0 ? NOBODY : 0,
					       .run = i + 1,
					       .history = 1,
					       .offset = 5000,
					       .keys = 500,
					       .priority = 100};
	for (int i = 0; i < SIM_SENTINELS; i++)
		s.sentinels[i] = (struct sim_sentinel){
		    .knows_peers = true, .replicas = (1u << count) - 2, .epoch = 7};
	target(&s.w, SIM_SENTINEL_PORT);
	sim_run(&s, 4);
	return s;
}

static inline void sim_promote(struct sim *s, int index)
{
	struct sim_node *n = &s->nodes[index];

	n->upstream = NOBODY;
	n->previous_history = n->history;
	n->history = ++s->last_id;
	n->promoted_at = n->offset;
}

/* A master that loads its RDB file continues its history under a new id. */
static inline void sim_start(struct sim *s, int index)
{
	struct sim_node *n = &s->nodes[index];

	n->is_down = n->was_replica = false;
	n->run = ++s->last_id;
	n->started_ms = s->w.now;
	if (n->upstream == NOBODY)
		sim_promote(s, index);
}

static inline void sim_reset(struct sim *s)
{
	for (int i = 0; i < SIM_SENTINELS; i++) {
		s->sentinels[i].replicas = 0;
		s->sentinels[i].knows_peers = false;
	}
}

/* sentinel.c:sentinelProcessHelloMessage, sentinelResetMasterAndChangeAddress */
static inline void sim_hello(struct sim_sentinel *to, int master, long long epoch)
{
	if (epoch <= to->epoch)
		return;
	to->epoch = epoch;
	to->replicas = (to->replicas | 1u << to->master) & ~(1u << master);
	to->master = master;
}

#endif
