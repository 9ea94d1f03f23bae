/* The simulated deployment: one cluster, or several masters that Sentinels monitor. Metrics are
 * computed from the clock, not stored. */
#ifndef SIM_WORLD_H
#define SIM_WORLD_H

#include <ev.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/buf.h"

#define SIM_ID_BYTES 41
#define SIM_SLOTS    16384

struct client;
struct world;

struct server {
	struct world *world;
	unsigned index;      /* in world->servers */
	struct group *group; /* NULL for a Sentinel */
	char host[16];
	int port;
	unsigned rack;
	char id[SIM_ID_BYTES];     /* of the cluster's node, or of the Sentinel */
	char run_id[SIM_ID_BYTES]; /* changes at each start */
	int64_t started_ms;
	int64_t down_since_ms; /* 0: the server is up */
	bool hangs;            /* down, but its connections stay open */
	bool failed;           /* marked FAIL in a cluster, or ODOWN by Sentinels */
	bool deposed;          /* replaced while it was gone, and not back yet */
	int64_t epoch;
	struct buf slots; /* slot ranges, formatted for CLUSTER NODES */
	unsigned slot_count;
	ev_io listener;
	struct client *clients;
};

/* A master and its replicas: a cluster shard, or a group that Sentinels monitor. */
struct group {
	unsigned index;
	char name[24];
	struct server *members; /* in world->servers */
	struct server *master;
	char replid[SIM_ID_BYTES], replid2[SIM_ID_BYTES];
	int64_t second_offset; /* -1 before the first failover */
	int64_t epoch;
	const char *failover_state; /* as the leader reports it; NULL: no failover */
	struct server *leader;      /* reports the old master until the failover ends */
	struct server *old_master;
};

/* The migration of a slot range, one slot at a time. */
struct migration {
	unsigned slot, last;
	struct server *from, *to; /* `to` is NULL if no migration runs */
	bool is_open;
	ev_timer timer;
};

struct world {
	struct ev_loop *loop;
	bool is_cluster;
	unsigned group_count, group_size; /* group_size includes the master */
	unsigned sentinel_count;
	unsigned racks, per_host;
	int64_t timeout_ms;     /* cluster-node-timeout, or down-after-milliseconds */
	struct server *servers; /* ordered by group, then the Sentinels */
	unsigned server_count;
	struct group *groups;
	uint16_t owner[SIM_SLOTS]; /* index of each slot's master in `servers` */
	int64_t epoch;
	int64_t elected_ms; /* the last election: there is one at a time */
	struct migration migration;
	ev_timer hello;
};

/* world.c */

/* Creates the servers. The caller has set the counts and the rack layout in w. */
void world_build(struct world *w, int base_port);
void world_free(struct world *w);
unsigned world_data_count(const struct world *w);
struct server *world_sentinel(const struct world *w, unsigned i);
void server_new_process(struct server *s);
/* Returns a pseudo-random number less than `below` that depends only on a and b. */
unsigned stable_random(unsigned a, unsigned b, unsigned below);
/* Calls back with the server some time later. */
typedef void later_function(struct server *s);
void schedule(struct world *w, int64_t ms, later_function *then, struct server *s);

/* cluster_life.c: failure detection and failover in a cluster */

void cluster_share_slots(struct world *w);
void cluster_lost(struct server *s);
void cluster_found(struct server *s);
void cluster_migrate(struct world *w, unsigned first, unsigned last, struct server *to);
/* True if the observer flags s as PFAIL. Observers detect a failure at different times. */
bool cluster_suspects(const struct server *observer, const struct server *s, int64_t now_ms);
/* For a node that is down. Its peers suspect it once that age exceeds the timeout. */
int64_t cluster_ping_age_ms(const struct server *s, int64_t now_ms);

/* sentinel_life.c: failure detection and failover by Sentinels */

void sentinel_lost(struct server *s);
void sentinel_found(struct server *s);
void sentinel_start_hellos(struct world *w);
/* True if the observer considers s subjectively down. */
bool sentinel_reports_sdown(const struct server *observer, const struct server *s, int64_t now_ms);
/* Returns the group's master according to that Sentinel. */
struct server *sentinel_master_of(const struct server *sentinel, const struct group *group);

/* script.c: the commands on stdin */

void script_start(struct world *w);

#endif
