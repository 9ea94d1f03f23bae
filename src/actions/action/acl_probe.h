/*
 * Tests whether redoubt's user may send a command. ACL DRYRUN needs a permission of its own, so a
 * probe is the command itself, with arguments that no server carries out. The server checks the ACL
 * before the arguments, and by the subcommand at most (server.c:processCommand).
 */
#ifndef ACTION_ACL_PROBE_H
#define ACTION_ACL_PROBE_H

#include "actions/action/action.h"

enum acl_probe {
	ACL_PROBE_BGSAVE,
	ACL_PROBE_CLIENT_KILL,
	ACL_PROBE_CLIENT_LIST,
	ACL_PROBE_CLIENT_PAUSE,
	ACL_PROBE_CLUSTER_ADDSLOTS,
	ACL_PROBE_CLUSTER_ADDSLOTSRANGE,
	ACL_PROBE_CLUSTER_FAILOVER,
	ACL_PROBE_CLUSTER_FORGET,
	ACL_PROBE_CLUSTER_MEET,
	ACL_PROBE_CLUSTER_REPLICATE,
	ACL_PROBE_CLUSTER_SETSLOT,
	ACL_PROBE_CONFIG_SET,
	ACL_PROBE_FAILOVER,
	ACL_PROBE_HELLO,
	ACL_PROBE_REPLCONF,
	ACL_PROBE_REPLICAOF,
	ACL_PROBE_SENTINEL_FAILOVER,
	ACL_PROBE_SENTINEL_REMOVE,
	ACL_PROBE_SENTINEL_RESET,
	ACL_PROBE_SENTINEL_SET,
	ACL_PROBE_COUNT,
};

/* Writes the probe to *out. False: it needs a random name, and the system has no random bytes. */
bool acl_probe_command(enum acl_probe probe, uint32_t node_id, struct action_command *out);
/* Replaces *c with its probe. False: the command has none, or actions can do without it. */
bool acl_probe_replace(struct action_command *c);
/* False for an unknown node, and before Redis 6, which has no ACLs. */
bool acl_probe_is_needed(const struct model *m, uint32_t node_id);
/* Implements `ask` of struct action_kind: probes each command that the action lists. */
bool acl_probe_listed_commands(const struct action *a, const struct model *m, size_t probes_sent,
			       struct action_command *out);

#endif
