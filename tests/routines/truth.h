/* The truth file of a routine, as a series of states. Times are in ms since its origin. */
#ifndef ROUTINES_TRUTH_H
#define ROUTINES_TRUTH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define TRUTH_SERVERS 32
#define TRUTH_SHARDS  16
#define SAMPLE_MS     250
#define NO_SERVER     (-1)

enum true_role { IS_ABSENT, IS_DOWN, IS_MASTER, IS_REPLICA, IS_SENTINEL };
enum true_writes { WRITE_NONE, WRITE_OK, WRITE_DELAYED, WRITE_FAILED, WRITE_LOST };

struct true_server {
	enum true_role role;
	int master; /* the one that it replicates from, or that this Sentinel names */
	int lag_s, slots;
	bool is_linked, is_cut_off, is_flagged, was_down;
	bool reports_down;           /* the cluster, or this Sentinel's master */
	bool is_retired, is_removed; /* no longer needed; and redoubt must know that by now */
};

struct true_state {
	int64_t at_ms;
	char line[160]; /* the change that led to this state */
	struct true_server servers[TRUTH_SERVERS];
	enum true_writes writes[TRUTH_SHARDS], ioredis;
	int server_count, shard_count;
	int late_ms; /* a change at this moment can be noted that much later */
	bool is_cluster;

	/* Derived from the above, and from earlier states. */
	bool lacks_master; /* for some keys, clients are sent to no running master */
	bool has_two_masters, is_cluster_down, had_loss, had_disruption;
	int killed, promoted;         /* since the operator's last step */
	bool is_switching;            /* a failover was requested, and nothing is promoted yet */
	int old_master;               /* of the last promotion */
	int64_t promoted_ms;          /* 0: never */
	int64_t outage_ms, served_ms; /* start and end of the servers' last outage */
};

struct truth {
	int64_t origin_wall_ms;
	char labels[TRUTH_SERVERS][64], ips[TRUTH_SERVERS][64];
	struct true_state *states;
	size_t count, capacity;
};

/* Returns false if a line is invalid. Free the truth in either case. */
bool truth_parse(struct truth *truth, const char *text);
void truth_free(struct truth *truth);
const struct true_state *truth_at(const struct truth *truth, int64_t at_ms);
/* Finds a server by any name that the screen has for it. The default port is 6379. */
int truth_find(const struct truth *truth, const char *name);

int truth_count_role(const struct true_state *state, enum true_role role);
int truth_count_writes(const struct true_state *state, enum true_writes writes);

#endif
