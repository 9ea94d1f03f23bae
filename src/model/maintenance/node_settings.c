#include "model/maintenance/node_settings.h"

#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/store.h"

/* Settings that operators change by CONFIG SET, the worst to lose first. None holds a password, a path or an address.
 * Stored lines have the values in this order: add new names at the end. */
static const char *const names[] = {
    "maxmemory",
    "maxmemory-policy",
    "appendonly",
    "save",
    "appendfsync",
    "min-replicas-to-write",
    "min-replicas-max-lag",
    "replica-priority",
    "maxclients",
    "repl-backlog-size",
    "client-output-buffer-limit",
    "notify-keyspace-events",
    "timeout",
    "tcp-keepalive",
    "protected-mode",
    "stop-writes-on-bgsave-error",
    "shutdown-on-sigterm",
    "shutdown-timeout",
    "repl-timeout",
    "repl-backlog-ttl",
    "repl-ping-replica-period",
    "repl-diskless-sync",
    "repl-diskless-sync-delay",
    "repl-diskless-load",
    "replica-read-only",
    "replica-serve-stale-data",
    "replica-ignore-maxmemory",
    "replica-announced",
    "cluster-node-timeout",
    "cluster-require-full-coverage",
    "cluster-allow-reads-when-down",
    "cluster-replica-no-failover",
    "cluster-replica-validity-factor",
    "cluster-migration-barrier",
    "cluster-allow-replica-migration",
    "cluster-preferred-endpoint-type",
    "maxmemory-clients",
    "maxmemory-samples",
    "client-query-buffer-limit",
    "proto-max-bulk-len",
    "lua-time-limit",
    "auto-aof-rewrite-percentage",
    "auto-aof-rewrite-min-size",
    "no-appendfsync-on-rewrite",
    "activedefrag",
    "active-expire-effort",
    "hz",
    "io-threads",
    "databases",
    "lazyfree-lazy-eviction",
    "lazyfree-lazy-expire",
    "lazyfree-lazy-user-del",
    "slowlog-log-slower-than",
    "slowlog-max-len",
    "latency-monitor-threshold",
    "loglevel",
};
#define NAME_COUNT (sizeof(names) / sizeof(names[0]))
_Static_assert(NAME_COUNT <= SETTINGS_MAX, "a node has room for each setting");

const char *settings_name(size_t index)
{
	return index < NAME_COUNT ? names[index] : NULL;
}

bool settings_are_read(const struct node *n)
{
	return n->settings && n->settings->at_ms != 0 &&
	       strcmp(n->settings->run_id, n->info.run_id) == 0;
}

static size_t index_of(const struct node_settings *s, const char *name)
{
	size_t i = 0;

	while (i < s->count && strcmp(s->items[i].name, name) != 0)
		i++;
	return i;
}

const char *settings_value(const struct node *n, const char *name)
{
	size_t i;

	if (!settings_are_read(n))
		return NULL;
	i = index_of(n->settings, name);
	return i < n->settings->count ? n->settings->items[i].value : NULL;
}

static void merge_values(struct node_settings *s, const struct node_settings *reported)
{
	for (size_t i = 0; i < reported->count; i++) {
		size_t at = index_of(s, reported->items[i].name);

		if (at == SETTINGS_MAX)
			continue;
		s->items[at] = reported->items[i];
		s->count += at == s->count;
	}
}

/* ACL USERS is sent last, so its reply completes a read of the settings; it may also be sent alone.
 * BUSY and LOADING errors are ignored, so that the request is repeated. */
void apply_settings(struct model *m, const struct observation *obs, struct node *n)
{
	struct node_settings *s = n->settings;
	bool refused = obs->answer == ANSWER_REFUSED && obs->error != ERROR_BUSY &&
		       obs->error != ERROR_LOADING;

	if ((obs->answer != ANSWER_OK && !refused) || n->leads_to != 0)
		return;
	if (!s)
		s = n->settings = mem_alloc(sizeof(*s));
	if (strcmp(s->run_id, n->info.run_id) != 0) {
		memset(s, 0, sizeof(*s));
		memcpy(s->run_id, n->info.run_id, sizeof(s->run_id));
	}
	m->changed |= TOPIC_VALUES;
	if (obs->question == ASK_USERS) {
		text_format(s->users, sizeof(s->users), "%s",
			    refused ? "" : obs->u.settings->users);
		s->at_ms = s->read_in_progress ? m->now_ms : s->at_ms;
		m->changed |= TOPIC_HEALTH;
	} else if (obs->question == ASK_UNWRITTEN) {
		s->sets = refused ? 0 : obs->u.settings->sets;
		s->user_sets = refused ? 0 : obs->u.settings->user_sets;
	} else if (refused) {
		s->count = 0;
	} else {
		merge_values(s, obs->u.settings);
	}
	s->read_in_progress = obs->question != ASK_USERS;
}
