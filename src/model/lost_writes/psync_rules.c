#include "model/lost_writes/psync_rules.h"

#include <string.h>

#include "model/phase.h"

bool psync_counts_as_replica(const struct info_facts *f)
{
	return f->role == ROLE_MASTER && f->good_replicas != FACT_UNKNOWN;
}

static const char *server_state_error(const struct info_facts *f)
{
	/* At offset 0 the tail would count as up to date, and FAILOVER could choose it. */
	if (f->role == ROLE_MASTER && f->master_repl_offset <= 0)
		return "the server has written nothing yet";
	if (f->role == ROLE_REPLICA && f->master_link_up != 1)
		return "the server is a replica that is not linked to its master";
	if (info_shuts_down(f))
		return PSYNC_SHUTTING_DOWN;
	if (f->failover_state[0] != '\0' && strcmp(f->failover_state, "no-failover") != 0)
		return "the server is handing over to a replica";
	return NULL;
}

int64_t psync_history_end(const struct info_facts *f, const char *replid)
{
	if (replid[0] == '\0')
		return 0;
	if (strcmp(f->replid, replid) == 0)
		return INT64_MAX;
	return strcmp(f->replid2, replid) == 0 && f->second_repl_offset > 0 ? f->second_repl_offset
									    : 0;
}

const char *psync_setup_error(const struct info_facts *f)
{
	if (psync_counts_as_replica(f))
		return PSYNC_COUNTED_AS_REPLICA;
	if (program_counts_records(f->program) || f->is_active_replica)
		return "the server has another replication protocol";
	return NULL;
}

const char *psync_stream_error(const struct info_facts *f, const char *replid)
{
	if (psync_setup_error(f))
		return psync_setup_error(f);
	if (server_state_error(f))
		return server_state_error(f);
	if (psync_history_end(f, replid) == 0)
		return "the server has another replication id now";
	if (f->backlog_active != 1 || f->backlog_first_byte_offset == FACT_UNKNOWN ||
	    f->backlog_histlen_bytes == FACT_UNKNOWN || f->backlog_size_bytes <= 0)
		return "the server has no backlog";
	return NULL;
}
