#include "actions/action/acl_probe.h"

#include <inttypes.h>
#include <string.h>

#include "base/port.h"
#include "base/text.h"

#define LISTED_COMMANDS_MAX 64

#define INVALID "redoubt-asks-permission"
/* As long as a node id: some versions read past the end of a shorter one. */
#define INVALID_ID (INVALID "-with-invalid-arg")

/* The comments give the reply to a user who has the permission. */
static const struct {
	const char *words[ACTION_ARGV_MAX];
	bool is_optional;       /* an action that lists this command works without it */
	bool needs_random_name; /* a Sentinel that had a master of that name would fail it over */
} probes[ACL_PROBE_COUNT] = {
    /* syntax error */
    [ACL_PROBE_BGSAVE] = {.words = {"BGSAVE", INVALID}},
    [ACL_PROBE_CLIENT_LIST] = {.words = {"CLIENT", "LIST", INVALID}},
    [ACL_PROBE_CLUSTER_FAILOVER] = {.words = {"CLUSTER", "FAILOVER", INVALID}},
    [ACL_PROBE_FAILOVER] = {.words = {"FAILOVER", INVALID}},
    [ACL_PROBE_REPLCONF] = {.words = {"REPLCONF", INVALID}},
    /* the timeout, slot or port is not a number */
    [ACL_PROBE_CLIENT_PAUSE] = {.words = {"CLIENT", "PAUSE", INVALID}},
    [ACL_PROBE_CLUSTER_ADDSLOTS] = {.words = {"CLUSTER", "ADDSLOTS", INVALID}},
    [ACL_PROBE_CLUSTER_ADDSLOTSRANGE] = {.words = {"CLUSTER", "ADDSLOTSRANGE", INVALID, INVALID}},
    [ACL_PROBE_CLUSTER_MEET] = {.words = {"CLUSTER", "MEET", INVALID, INVALID}},
    [ACL_PROBE_CLUSTER_SETSLOT] = {.words = {"CLUSTER", "SETSLOT", INVALID, INVALID}},
    [ACL_PROBE_REPLICAOF] = {.words = {"REPLICAOF", INVALID, INVALID}},
    /* no such client type, node, setting or master */
    [ACL_PROBE_CLIENT_KILL] = {.words = {"CLIENT", "KILL", "TYPE", INVALID}, .is_optional = true},
    [ACL_PROBE_CLUSTER_FORGET] = {.words = {"CLUSTER", "FORGET", INVALID_ID}},
    [ACL_PROBE_CLUSTER_REPLICATE] = {.words = {"CLUSTER", "REPLICATE", INVALID_ID}},
    [ACL_PROBE_CONFIG_SET] = {.words = {"CONFIG", "SET", INVALID, INVALID}},
    [ACL_PROBE_SENTINEL_FAILOVER] = {.words = {"SENTINEL", "FAILOVER", INVALID},
				     .needs_random_name = true},
    [ACL_PROBE_SENTINEL_REMOVE] = {.words = {"SENTINEL", "REMOVE", INVALID_ID}},
    [ACL_PROBE_SENTINEL_SET] = {.words = {"SENTINEL", "SET", INVALID_ID, INVALID, INVALID}},
    /* 0, because no master matches */
    [ACL_PROBE_SENTINEL_RESET] = {.words = {"SENTINEL", "RESET", INVALID}},
    /* 1; a Sentinel ignores a malformed hello */
    [ACL_PROBE_HELLO] = {.words = {"PUBLISH", SENTINEL_HELLO_CHANNEL, INVALID}},
};

bool acl_probe_command(enum acl_probe probe, uint32_t node_id, struct action_command *out)
{
	uint64_t random[2];

	action_command(out, node_id, probes[probe].words);
	if (!probes[probe].needs_random_name)
		return true;
	if (!port_random(random, sizeof(random)))
		return false;
	text_append(out->argv[out->argc - 1], NAME_BYTES, "-%016" PRIx64 "%016" PRIx64, random[0],
		    random[1]);
	return true;
}

/* True if c starts with the words that precede the probe's invalid arguments. */
static bool tests_command(enum acl_probe probe, const struct action_command *c)
{
	const char *const *words = probes[probe].words;

	for (int i = 0; !text_starts_with(words[i], INVALID); i++)
		if (i == c->argc || strcmp(c->argv[i], words[i]) != 0)
			return false;
	return true;
}

bool acl_probe_replace(struct action_command *c)
{
	for (enum acl_probe probe = 0; probe < ACL_PROBE_COUNT; probe++)
		if (!probes[probe].is_optional && tests_command(probe, c))
			return acl_probe_command(probe, c->node_id, c);
	return false;
}

bool acl_probe_is_needed(const struct model *m, uint32_t node_id)
{
	const struct node *n = model_node(m, node_id);

	return n && node_version_from(n, 6, 0);
}

bool acl_probe_listed_commands(const struct action *a, const struct model *m, size_t probes_sent,
			       struct action_command *out)
{
	if (a->target_count == 0)
		return false;
	for (size_t i = 0; i < LISTED_COMMANDS_MAX && action_command_at(a, m, i, out); i++)
		if (acl_probe_is_needed(m, out->node_id) && acl_probe_replace(out) &&
		    probes_sent-- == 0)
			return true;
	return false;
}
