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
/* SLOW: a reply is overdue; SILENT: for a second. STARTING loads a file, LOADING a full resync. */
enum true_phase { IS_SERVING, IS_SLOW, IS_SILENT, IS_STARTING, IS_LOADING };
enum true_access { SEES_ALL, SEES_PEERS, SEES_NO_INFO };

struct true_server {
	enum true_role role;
	enum true_phase phase;
	int master;              /* the one that it replicates from */
	int named[TRUTH_SHARDS]; /* a Sentinel's master of each group */
	int group, lag_s, slots, deaths, addresses;
	bool is_linked, is_flagged, is_sentinel, runs_failover;
	bool is_stopping,
	    has_paused; /* by SIGTERM; it answered long enough for a poll to see that */
	bool is_cut_off, is_isolated; /* from redoubt; from its peers */
	bool is_unready;       /* a master lacks min-replicas-to-write, or a Sentinel cannot act */
	unsigned reports_down; /* the cluster, or a bit for each master of this Sentinel */
	bool is_retired, is_removed; /* no longer needed; and redoubt must know that by now */
	bool is_target, is_hidden;   /* hidden: the operator's access never gives its INFO */
	bool is_unknown; /* it was down before this redoubt started, and nobody lists it */
	bool is_in_sync, has_synced; /* now; at some time since its start */
	bool may_have_more;          /* the master has changed or restarted since it was in sync */
	int64_t failed_ms;           /* since when it does not serve; 0: it does */
	int64_t ended_ms;            /* the same, but an isolated server still serves its clients */
	int64_t stop_ms;
	int64_t took_ms,
	    waited_ms;      /* from its predecessor's failed_ms and ended_ms to its promotion */
	bool announces_old; /* a cluster node gives clients its former address */
};

struct true_state {
	int64_t at_ms;
	char line[160]; /* the change that led to this state */
	struct true_server servers[TRUTH_SERVERS];
	enum true_writes writes[TRUTH_SHARDS], ioredis;
	int used[TRUTH_SHARDS];                     /* the master that new clients of a day find */
	int missing_ms[TRUTH_SHARDS];               /* the acknowledged writes that it lacks */
	int server_count, shard_count, group_count; /* shard_count: those with a writer */
	int late_ms; /* a change at this moment can be noted that much later */
	bool is_cluster, has_sentinels, has_min_replicas;

	/* The operator. A routine has full access and no gap. */
	bool is_day, is_away, is_offline;
	bool lacks_target; /* none has answered since this redoubt started */
	enum true_access access;
	int64_t gap_ms;                 /* the start of the last gap */
	int64_t started_ms, resumed_ms; /* this redoubt's start; that, or the end of its last gap */

	/* Derived from the above, and from earlier states. */
	bool lacks_master; /* for some keys, clients are sent to no running master */
	bool has_two_masters, is_cluster_down, had_loss, had_disruption;
	bool may_fail, must_fail, must_all_fail; /* writes, according to the servers */
	bool had_fault;                          /* more than graceful switchovers */
	bool had_switchover;
	int promotions;
	int killed, promoted;            /* since the operator's last step */
	bool is_switching;               /* a failover was requested, and nothing is promoted yet */
	int64_t requested_ms;            /* 0: never */
	int64_t refused_ms;              /* since when some writes must fail */
	int64_t trouble_ms, worsened_ms; /* since when writes may fail; a master's last failure */
	int64_t troubled_ms, unsettled_ms, changed_ms; /* the last such moments */
	bool is_settled;              /* every member serves, and every replica is in sync */
	int64_t loss_ms, lost_ms;     /* the moment of the last loss; the sum of missing writes */
	int64_t two_masters_ms;       /* in total */
	int old_master;               /* of the last promotion */
	int64_t promoted_ms;          /* 0: never */
	int64_t outage_ms, served_ms; /* start and end of the servers' last outage */
};

struct truth {
	int64_t origin_wall_ms;
	char labels[TRUTH_SERVERS][64], ips[TRUTH_SERVERS][128]; /* " IP:PORT " for each */
	struct true_state *states;
	size_t count, capacity;
};

/* Returns false if a line is invalid. Free the truth in either case. */
bool truth_parse(struct truth *truth, const char *text);
void truth_free(struct truth *truth);
const struct true_state *truth_at(const struct truth *truth, int64_t at_ms);
/* Finds a server by any name that the screen has for it. The default port is 6379. */
int truth_find(const struct truth *truth, const char *name);

/* For the parser: the state has lasted until now; and then a line has changed it. */
void truth_advance(struct true_state *state, int64_t now_ms);
void truth_derive(struct true_state *state);

/* It answers, and has loaded its data. */
bool truth_serves(const struct true_server *server);
int truth_count_role(const struct true_state *state, enum true_role role);
int truth_count_writes(const struct true_state *state, enum true_writes writes);

#endif
