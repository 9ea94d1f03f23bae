#include "config.h"

#include "action/steps.h"

#include <stdio.h>

void steps_command(struct action_command *out, uint32_t node_id, const char *const *words)
{
	*out = (struct action_command){.node_id = node_id};
	for (; words[out->argc]; out->argc++)
		snprintf(out->argv[out->argc], NAME_BYTES, "%s", words[out->argc]);
}

void steps_follow_command(struct action_command *out, uint32_t node_id,
			  const struct endpoint *master)
{
	char port[8];

	snprintf(port, sizeof(port), "%u", master->port);
	STEPS_COMMAND(out, node_id, "REPLICAOF", master->host, port);
}
