/* The remedies (remedy_table.h) of each rule, the most useful first. Without a row, Enter shows the
 * finding and where the log is. */
#include "features/doctor/findings.h"

#include <string.h>

#include "analysis/drift/differences.h"
#include "analysis/remedy/leads.h"
#include "base/text.h"
#include "model/node_settings.h"

static const struct {
	const char *id;
	enum remedy_id remedies[REMEDY_LIST_MAX];
} of_rule[] = {
    {"masterauth", {REMEDY_MASTERAUTH, REMEDY_CONFIG_FILE}},
    {"auth-pass", {REMEDY_AUTH_PASS, REMEDY_SENTINEL_FILES}},
    {"no-password", {REMEDY_CONFIG_FILE}},
    {"sentinel-no-password", {REMEDY_CONFIG_FILE}},
    {"settings-hidden", {REMEDY_CONFIG_FILE}},
    {"aof-new", {REMEDY_CONFIG_FILE}},
    {"huge-pages", {REMEDY_CONFIG_FILE}},
    {"promotion-not-kept", {REMEDY_CONFIG_FILE}},
    {"role-not-kept", {REMEDY_CONFIG_FILE}},
    {"module-rewritten", {REMEDY_CONFIG_FILE}},
    {"certificate-ends", {REMEDY_CERTIFICATE}},
    {"own-certificate-ends", {REMEDY_OWN_SETTINGS}},
    {"stream-on-kubernetes", {REMEDY_OWN_SETTINGS}},
    {"zone-missing", {REMEDY_OWN_SETTINGS}},
    {"quorum-out-of-reach", {REMEDY_SEE_QUORUM, REMEDY_SET_QUORUM}},
    {"no-candidate", {REMEDY_SEE_QUORUM, REMEDY_MOVE_SPARE, REMEDY_NEW_SERVER}},
    {"config-renamed", {REMEDY_SENTINEL_FILES}},
    {"sentinels-few", {REMEDY_NEW_SENTINEL}},
    {"sentinels-with-master", {REMEDY_NEW_SENTINEL}},
    {"sentinels-even", {REMEDY_NEW_SENTINEL}},
    {"sentinels-one-zone", {REMEDY_NEW_SENTINEL}},
    {"settings-differ",
     {REMEDY_SEE_QUORUM, REMEDY_SET_DOWN_AFTER, REMEDY_SET_QUORUM, REMEDY_SENTINEL_FILES}},
    {"down-after-long", {REMEDY_RESET_DOWN_AFTER}},
    {"down-after-short", {REMEDY_RESET_DOWN_AFTER}},
    {"parallel-syncs-none", {REMEDY_SET_PARALLEL_SYNCS}},
    {"parallel-syncs-all", {REMEDY_SET_PARALLEL_SYNCS}},
    {"entry-no-name", {REMEDY_RESET}},
    {"entry-no-port", {REMEDY_RESET}},
    {"failover-timeout", {REMEDY_SET_FAILOVER_TIMEOUT}},
    {"quorum-no-majority", {REMEDY_SET_QUORUM}},
    {"versions-clash", {REMEDY_VERSIONS}},
    {"versions-far-apart", {REMEDY_VERSIONS}},
    {"versions-apart", {REMEDY_ROLL, REMEDY_VERSIONS}},
    {"lag-high", {REMEDY_SLOWLOG}},
    {"backlog-short", {REMEDY_SET_BACKLOG}},
    {"buffer-short", {REMEDY_SET_REPLICA_BUFFER}},
    {"replica-writable", {REMEDY_READ_ONLY}},
    {"min-replicas-many", {REMEDY_NEW_SERVER, REMEDY_ADD_REPLICA}},
    {"min-replicas-unset", {REMEDY_MIN_REPLICAS, REMEDY_CONFIG_FILE}},
    {"switchover-priority", {REMEDY_CONFIG_FILE, REMEDY_SET_PRIORITY}},
    {"successor-worse", {REMEDY_CONFIG_FILE, REMEDY_SET_PRIORITY, REMEDY_SET_NO_FAILOVER}},
    {"replica-evicts", {REMEDY_IGNORE_MAXMEMORY}},
    {"maxmemory-smaller", {REMEDY_SET_MAXMEMORY}},
    {"memory-unlimited", {REMEDY_SET_MAXMEMORY}},
    {"save-fails", {REMEDY_DISK, REMEDY_SAVE}},
    {"memory-short", {REMEDY_MEMKEYS, REMEDY_SET_MAXMEMORY}},
    {"clients-refused", {REMEDY_SEE_LOAD, REMEDY_SET_MAXCLIENTS, REMEDY_CLIENT_LIST}},
    {"clients-many", {REMEDY_SEE_LOAD, REMEDY_SET_MAXCLIENTS, REMEDY_CLIENT_LIST}},
    {"nothing-saved", {REMEDY_APPENDONLY, REMEDY_CONFIG_FILE}},
    {"clocks-apart", {REMEDY_CLOCK}},
    {"hit-rate-low", {REMEDY_KEYSPACE}},
    {"queue-evicted", {REMEDY_SET_MAXMEMORY, REMEDY_NO_EVICTION}},
    {"cache-refuses", {REMEDY_MEMKEYS, REMEDY_SET_MAXMEMORY, REMEDY_CONFIG_FILE}},
    {"fragmentation", {REMEDY_MEMORY_PURGE}},
    {"failovers-needless",
     {REMEDY_SEE_LOAD, REMEDY_SLOWLOG, REMEDY_SET_DOWN_AFTER, REMEDY_NODE_TIMEOUT}},
    {"stops-long", {REMEDY_SEE_LOAD, REMEDY_SLOWLOG, REMEDY_SET_DOWN_AFTER, REMEDY_NODE_TIMEOUT}},
    {"slow-log-off", {REMEDY_SLOWLOG_ON, REMEDY_CONFIG_FILE}},
    {"latency-monitor-off", {REMEDY_LATENCY_MONITOR, REMEDY_CONFIG_FILE}},
    {"slots-uncovered", {REMEDY_CLUSTER_CHECK}},
    {"slots-open",
     {REMEDY_FINISH_MIGRATION, REMEDY_RESUME_MIGRATION, REMEDY_CLOSE_SLOT, REMEDY_CLUSTER_CHECK}},
    {"master-alone", {REMEDY_MOVE_SPARE, REMEDY_NEW_SERVER, REMEDY_ADD_REPLICA}},
    {"one-host", {REMEDY_NEW_SERVER, REMEDY_ADD_REPLICA}},
    {"replicas-with-master", {REMEDY_SWAP_REPLICAS, REMEDY_NEW_SERVER, REMEDY_ADD_REPLICA}},
    {"replicas-one-zone", {REMEDY_SWAP_REPLICAS, REMEDY_NEW_SERVER, REMEDY_ADD_REPLICA}},
    {"slots-on-one", {REMEDY_REBALANCE}},
    {"slots-uneven", {REMEDY_REBALANCE}},
    {"nodes-disagree", {REMEDY_CLUSTER_CHECK}},
    {"master-empty", {REMEDY_REBALANCE, REMEDY_REPLICATE, REMEDY_DEL_NODE}},
    {"migration-barred", {REMEDY_MIGRATION_BARRIER, REMEDY_REPLICA_MIGRATION}},
    {"full-coverage", {REMEDY_PARTIAL_COVERAGE}},
    {"load-uneven", {REMEDY_BIGKEYS, REMEDY_RESHARD}},
    {"masters-together", {REMEDY_SPREAD_MASTERS}},
    {"masters-one-zone", {REMEDY_SPREAD_MASTERS}},
    {"members-differ", {REMEDY_CONFIG_FILE}},
    {"command-stalled", {REMEDY_SLOWLOG, REMEDY_COMMANDSTATS}},
};

static const enum remedy_id *rule_remedies(const char *rule_id)
{
	static const enum remedy_id no_remedies[] = {REMEDY_NONE};

	for (size_t i = 0; i < sizeof(of_rule) / sizeof(of_rule[0]); i++)
		if (strcmp(of_rule[i].id, rule_id) == 0)
			return of_rule[i].remedies;
	return no_remedies;
}

static enum remedy_id remedy_for_setting(const char *name)
{
	for (enum remedy_id id = REMEDY_NONE; id < REMEDY_COUNT; id++)
		if (remedy_row(id)->setting && strcmp(remedy_row(id)->setting, name) == 0)
			return id;
	return REMEDY_CONFIG_GET;
}

/* Only the operator knows which side has the right value. */
static void add_differences(const struct model *m, const struct problem *about, struct leads *out)
{
	const struct group *g = model_group(m, about->group_id);
	struct differences d = {.count = 0};

	if (g)
		differences_of_group(m, g, &d);
	for (size_t i = 0; i < d.count && out->count + 1 < LEADS_MAX; i++) {
		struct remedy_choice choice = {.id = remedy_for_setting(d.rows[i].item),
					       .about = *about};
		char value[SETTING_VALUE_BYTES];

		text_format(choice.name, sizeof(choice.name), "%s", d.rows[i].item);
		if (choice.id != REMEDY_CONFIG_GET ||
		    settings_value(model_node(m, d.rows[i].master_id), d.rows[i].item, value))
			leads_add(m, &choice, out);
	}
}

static void add_save_points(const struct model *m, const struct problem *about, struct leads *out)
{
	struct remedy_choice choice = {
	    .id = REMEDY_CONFIG_SET, .scope = REMEDY_SCOPE_SERVER, .about = *about, .name = "save"};

	if (group_replica_save_points(m, model_group(m, about->group_id), choice.value))
		leads_add(m, &choice, out);
}

void leads_of_finding(const struct model *m, uint32_t deployment_id, const struct finding *f,
		      struct leads *out)
{
	const struct problem about = {
	    .deployment_id = deployment_id, .group_id = f->group_id, .node_id = f->node_id};

	if (f->rule->has_differences)
		add_differences(m, &about, out);
	if (strcmp(f->rule->id, "nothing-saved") == 0)
		add_save_points(m, &about, out);
	leads_of_row(m, rule_remedies(f->rule->id), &about, out);
}
