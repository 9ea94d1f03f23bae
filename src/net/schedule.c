#include "net/schedule.h"

const struct poll polls[] = {
	{ ASK_INFO, POLL_EVERY_NODE, 1, true, "role, lag, memory: everything a node says of itself" },
	{ ASK_SENTINEL_MYID, POLL_SENTINEL_ONCE, 1, false,
	  "two addresses with one id are one Sentinel" },
	{ ASK_SENTINEL_MASTERS, POLL_EVERY_SENTINEL, 1, true, "each Sentinel's word: agreement. Of hundreds: watch_masters.c" },
	{ ASK_SENTINEL_REPLICAS, POLL_ONE_SENTINEL_PER_MASTER, 1, true,
	  "what a promotion would choose from" },
	{ ASK_SENTINEL_SENTINELS, POLL_ONE_SENTINEL_PER_MASTER, 1, true,
	  "peers, their hellos and votes" },
	{ ASK_SENTINEL_CKQUORUM, POLL_ONE_SENTINEL_PER_MASTER, 5, false,
	  "the Sentinel's own verdict, behind by down-after anyway" },
	{ ASK_SENTINEL_WATCHERS, POLL_EVERY_PLAIN_NODE, 30, false,
	  "Sentinels that listen there would undo a failover past them" },
	{ ASK_CLUSTER_INFO, POLL_EVERY_CLUSTER_NODE, 1, true,
	  "short, and changes with nearly all that CLUSTER NODES would tell" },
	{ ASK_CLUSTER_NODES, POLL_ONE_CLUSTER_NODE, 1, false,
	  "100 bytes a node: from all of them it would grow with the square" },
	{ ASK_MIGRATIONS, POLL_IN_DOUBT, 1, false, "INFO or CLUSTER INFO shows one: how far is it, and how did it end?" },
	{ ASK_SLOT_KEYS, POLL_IN_DOUBT, 1, false, "a slot is open: how many keys are left, and for how long?" },
	{ ASK_SLOT_STATS, POLL_IN_DOUBT, 1, false, "somebody looks at the map: a part of its slots, every 20 s" },
	{ ASK_REWRITES, POLL_IN_DOUBT, 1, false, "INFO counts new errors: can it write down its role? Once a minute" },
	{ ASK_COMMANDS, POLL_IN_DOUBT, 1, false, "a master is busy or late: with which command? Else once a minute" },
	{ ASK_PING, POLL_IN_DOUBT, 1, false, "refused like a write where a save failed" },
	{ ASK_CLIENTS, POLL_IN_DOUBT, 1, false, "clients wait: for data, or because writes are paused?" },
	{ ASK_CULPRITS, POLL_IN_DOUBT, 5, false, "a client writes to a replica, or does not read: which one?" },
	{ ASK_APPLICATIONS, POLL_IN_DOUBT, 10, false, "somebody looks at the clients, a MONITOR was started, or connections pile up" },
	{ ASK_FUNCTION, POLL_IN_DOUBT, 1, false, "BUSY names FUNCTION KILL: which function is it? Once" },
	{ ASK_ACL_LOG, POLL_IN_DOUBT, 5, false, "logins or commands are refused: whose?" },
	{ ASK_STARTERS, POLL_AT_FAILOVER, 1, false, "who started it, while that client is still there" },
};

const unsigned poll_count = sizeof(polls) / sizeof(polls[0]);
