#include "model/brief_info.h"

#include <string.h>

/* A master's sections include every counter from which a rate is computed. */
#define MASTER_SECTIONS  "clients persistence stats replication cpu errorstats keyspace"
#define REPLICA_SECTIONS "replication errorstats keyspace"

#define US_PER_S       1000000
#define ELAPSED_MAX_MS 86400000

/* A cache that may evict any key is always full, and still accepts writes. */
static bool may_run_out_of_memory(const struct info_facts *f)
{
	return f->maxmemory_bytes > 0 && f->used_memory_bytes >= f->maxmemory_bytes / 5 * 4 &&
	       strncmp(f->maxmemory_policy, "allkeys-", 8) != 0;
}

const char *brief_info_sections(const struct info_facts *known)
{
	if (known->program != PROGRAM_REDIS || known->loading != 0 ||
	    known->errors_oom == FACT_UNKNOWN || known->server_time_us <= 0 ||
	    known->uptime_s < 0 || may_run_out_of_memory(known))
		return NULL;
	if (known->role == ROLE_MASTER)
		return MASTER_SECTIONS;
	return known->role == ROLE_REPLICA && known->master_link_up == 1 ? REPLICA_SECTIONS : NULL;
}

static bool has_same_texts(const struct info_facts *known, const struct info_facts *brief)
{
	bool same = true;

#define X(kind, member, bytes, name)                                                               \
	same &= (brief->member[0] == '\0') | (strcmp(brief->member, known->member) == 0);
	INFO_TEXTS(X)
#undef X
	return same;
}

static bool has_same_errors(const struct info_facts *known, const struct info_facts *brief)
{
	bool same = true;

	/* A master's other errors can be judged without the missing sections. */
	if (known->role == ROLE_MASTER)
		return brief->errors_oom == known->errors_oom;
#define X(kind, member, name) same &= brief->member == known->member;
	INFO_ERRORS(X)
#undef X
	return same;
}

/* Only INFO's server section reports a SHUTDOWN in progress. A brief INFO shows its write pause as
 * more blocked clients and no new writes. */
static bool has_same_master_state(const struct info_facts *known, const struct info_facts *brief)
{
	return brief->loading == 0 && brief->aof_enabled == known->aof_enabled &&
	       (brief->blocked_clients <= known->blocked_clients ||
		brief->rdb_changes_since_last_save != known->rdb_changes_since_last_save);
}

static bool has_same_replication(const struct info_facts *known, const struct info_facts *brief)
{
	return brief->role == known->role && endpoint_equal(&brief->master, &known->master) &&
	       brief->master_link_up == known->master_link_up &&
	       brief->connected_slaves == known->connected_slaves &&
	       brief->good_replicas == known->good_replicas;
}

bool brief_info_is_unchanged(const struct info_facts *known, const struct info_facts *brief)
{
	if (!brief_info_sections(known) || !has_same_replication(known, brief))
		return false;
	return brief->keys >= known->keys / 2 && has_same_texts(known, brief) &&
	       has_same_errors(known, brief) &&
	       (known->role != ROLE_MASTER || has_same_master_state(known, brief));
}

static void update_number(int64_t *known, int64_t reported)
{
	if (reported != FACT_UNKNOWN)
		*known = reported;
}

static void update_ratio(double *known, double reported)
{
	if (reported >= 0)
		*known = reported;
}

/* The server's clock and uptime are compared with the time of the reply, so they must advance. */
static void advance_clock(struct info_facts *f, int64_t elapsed_ms)
{
	int64_t before_s = f->server_time_us / US_PER_S;

	if (elapsed_ms < 0 || elapsed_ms > ELAPSED_MAX_MS)
		return;
	f->server_time_us = fact_add(f->server_time_us, elapsed_ms * 1000);
	f->uptime_s = fact_add(f->uptime_s, f->server_time_us / US_PER_S - before_s);
}

struct info_facts brief_info_complete(const struct info_facts *known,
				      const struct info_facts *brief, int64_t elapsed_ms)
{
	struct info_facts f = *known;

	advance_clock(&f, elapsed_ms);
#define X(kind, member, name) update_number(&f.member, brief->member);
	INFO_ALL_NUMBERS(X)
#undef X
#define X(member, name) update_ratio(&f.member, brief->member);
	INFO_RATIOS(X)
#undef X
	memcpy(f.first_reader, brief->first_reader, sizeof(f.first_reader));
	memcpy(f.second_reader, brief->second_reader, sizeof(f.second_reader));
	f.replicas = brief->replicas;
	f.replica_count = brief->replica_count;
	f.replica_cap = brief->replica_cap;
	return f;
}
