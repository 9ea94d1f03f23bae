/* Replication groups and clusters whose servers run on several hosts. */
#ifndef TESTS_PLACES_H
#define TESTS_PLACES_H

#include "observe.h"

#define A "10.0.0.1"
#define B "10.0.0.2"
#define C "10.0.0.3"

/* The hosts of Sentinels 26001 to 26003, master 21001 and its replicas. */
struct places {
	const char *sentinels[3], *master, *replicas[2];
};

static inline struct sentinel_instance instance_at(const char *host, int port, uint32_t flags)
{
	struct sentinel_instance s = instance("mymaster", port, flags);
	s.addr = at_host(host, port);
	s.info_refresh_ms = 1000;
	snprintf(s.run_id, sizeof(s.run_id), "%040d", port);
	if (flags & SFLAG_SLAVE)
		snprintf(s.name, sizeof(s.name), "%d", port);
	return s;
}

static inline uint32_t id_in(const struct world *w, const char *host, int port)
{
	const struct node *n = find_at(w, host, port);
	if (!n)
		fail_msg("no node at %s:%d", host, port);
	return n ? n->id : 0;
}

static inline void report_sentinel_view(struct world *w, const struct places *p, int i)
{
	uint32_t id = id_in(w, p->sentinels[i], 26001 + i);
	struct sentinel_instance items[2] = {instance_at(p->master, 21001, SFLAG_MASTER)};
	listed(w, ASK_SENTINEL_MASTERS, id, NULL, items, 1);
	for (int r = 0; r < 2; r++)
		items[r] = instance_at(p->replicas[r], 21002 + r, SFLAG_SLAVE);
	listed(w, ASK_SENTINEL_REPLICAS, id, "mymaster", items, 2);
	for (int s = 0, at = 0; s < 3; s++)
		if (s != i)
			items[at++] = instance_at(p->sentinels[s], 26001 + s, SFLAG_SENTINEL);
	listed(w, ASK_SENTINEL_SENTINELS, id, "mymaster", items, 2);
}

/* Applies INFO for all data nodes. The master reports `clients` and the extra lines in `more`. */
static inline void data_nodes(struct world *w, const struct places *p, int clients,
			      const char *more)
{
	infof(w, id_in(w, p->master, 21001),
	      INFO_HEAD "# Clients\r\nconnected_clients:%d\r\n# Replication\r\nrole:master\r\n"
			"slave0:ip=%s,port=21002,state=online,offset=10,lag=0\r\n"
			"slave1:ip=%s,port=21003,state=online,offset=10,lag=0\r\n%s"
			"master_replid:%040d\r\nmaster_repl_offset:10\r\n",
	      "standalone", 21001, clients, p->replicas[0], p->replicas[1], more, 1);
	for (int r = 0; r < 2; r++)
		info_replica_as(w, id_in(w, p->replicas[r], 21002 + r), "standalone", 21002 + r,
				p->master, 21001, 10, INFO_LINKED);
}

static inline struct world sentinel_group_at(const struct places *p)
{
	struct world w = world_new();
	target_host(&w, p->sentinels[0], 26001);
	for (int i = 0; i < 3; i++) {
		uint32_t id = id_in(&w, p->sentinels[i], 26001 + i);
		link_state(&w, id, LINK_UP, NULL);
		info_sentinel(&w, id, 26001 + i);
		report_sentinel_view(&w, p, i);
	}
	link_state(&w, id_in(&w, p->master, 21001), LINK_UP, NULL);
	for (int r = 0; r < 2; r++)
		link_state(&w, id_in(&w, p->replicas[r], 21002 + r), LINK_UP, NULL);
	data_nodes(&w, p, 12, "");
	return w;
}

#define NODE(id, host, port, my, role, of, slots)                                                  \
	id " " host ":" #port "@1" #port " " my role " " of " 0 0 1 connected" slots "\n"

/* Masters 7001 to 7003 and a replica of each, at the hosts given. */
static inline struct world cluster_at(const char *nodes, const char *const hosts[6])
{
	struct world w = world_new();
	struct cluster_scratch scratch = {0};
	struct cluster_nodes_facts facts = {0};
	uint32_t first = target_host(&w, hosts[0], 7001);
	link_state(&w, first, LINK_UP, NULL);
	info_master_as(&w, first, "cluster", 7001, 100, "");
	struct observation o = observe(&w, ASK_CLUSTER_NODES, first);
	assert_true(cluster_nodes_parse(&facts, &scratch, nodes, strlen(nodes)));
	o.u.cluster_nodes = &facts;
	apply(&w, &o);
	cluster_scratch_done(&scratch);
	for (int i = 0; i < 6; i++) {
		uint32_t id = id_in(&w, hosts[i], 7001 + i);
		link_state(&w, id, LINK_UP, NULL);
		if (i < 3)
			info_master_as(&w, id, "cluster", 7001 + i, 100, "");
		else
			info_replica_as(&w, id, "cluster", 7001 + i, hosts[i - 3], 7001 + i - 3,
					100, INFO_LINKED);
	}
	return w;
}

#endif
