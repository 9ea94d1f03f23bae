#include "model/node_settings.h"

#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/mem.h"
#include "base/string_map.h"
#include "base/text.h"
#include "model/copies/copy_record.h"
#include "model/store.h"
#include "model/replication/full_resync.h"

#define UNKNOWN "?"

/* Settings that operators change by CONFIG SET, the worst to lose first. None holds a password or an address.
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
    "dir",
    "dbfilename",
    "tls-cluster",
    "cluster-databases",
    "appenddirname",
    "appendfilename",
    "preload-file",
};
#define NAME_COUNT (sizeof(names) / sizeof(names[0]))
_Static_assert(NAME_COUNT <= SETTINGS_MAX, "a node has room for each setting");

/* Those of the names above that matter after a promotion, and that INFO lacks. Key frames of format
 * 4 have the values in this order: add new names at the end. */
static const char *const compared[] = {
    "save",
    "appendfsync",
    "stop-writes-on-bgsave-error",
    "min-replicas-to-write",
    "min-replicas-max-lag",
    "notify-keyspace-events",
    "databases",
    "timeout",
    "protected-mode",
    "client-output-buffer-limit",
    "client-query-buffer-limit",
    "maxmemory-clients",
    "proto-max-bulk-len",
    "lua-time-limit",
    "repl-timeout",
    "replica-read-only",
    "replica-serve-stale-data",
    "cluster-node-timeout",
    "cluster-require-full-coverage",
    "cluster-allow-reads-when-down",
    "cluster-preferred-endpoint-type",
    "dir",
    "dbfilename",
    "cluster-databases",
    "appenddirname",
    "appendfilename",
    "preload-file",
};

bool setting_is_path(const char *name)
{
	return strcmp(name, "dir") == 0 || strcmp(name, "dbfilename") == 0 ||
	       strcmp(name, "appenddirname") == 0 || strcmp(name, "appendfilename") == 0 ||
	       strcmp(name, "preload-file") == 0;
}

/* In a cluster, Redis 8 reports `databases` as 1, and other servers report the configured value. */
bool setting_has_effect(const struct node *n, const char *name)
{
	bool limits_databases = strcmp(name, server_config_name(CONFIG_DATABASES)) == 0 ||
				strcmp(name, server_config_name(CONFIG_CLUSTER_DATABASES)) == 0;

	return !limits_databases ||
	       strcmp(name, server_config_name(server_databases_setting(n))) == 0;
}

const char *compared_setting_name(size_t index)
{
	return index < sizeof(compared) / sizeof(compared[0]) ? compared[index] : NULL;
}

const char *settings_name(size_t index)
{
	return index < NAME_COUNT ? names[index] : NULL;
}

size_t settings_index(const char *name)
{
	static struct string_map *places; /* the index plus 1 */

	if (!places)
		for (size_t i = 0; i < NAME_COUNT; i++)
			*string_map_put(&places, names[i]) = i + 1;
	size_t place = string_map_get(places, name);

	return place > 0 ? place - 1 : NAME_COUNT;
}

const struct node_settings *node_settings_of(const struct node *n)
{
	static const struct node_settings none = {.users = (char *)""};

	return n->settings && strcmp(n->settings->run_id, n->info.run_id) == 0 ? n->settings
									       : &none;
}

bool settings_are_read(const struct node *n)
{
	return node_settings_of(n)->at_ms != 0;
}

const char *settings_next_value(const char **list, char out[static SETTING_VALUE_BYTES])
{
	const char *end = *list ? strchr(*list, ';') : NULL;

	if (!end)
		return NULL;
	text_clean(out, SETTING_VALUE_BYTES, *list, (size_t)(end - *list));
	*list = end + 1;
	return strcmp(out, UNKNOWN) != 0 ? out : NULL;
}

const char *settings_value(const struct node *n, const char *name,
			   char out[static SETTING_VALUE_BYTES])
{
	const char *at = node_settings_of(n)->values;
	size_t index = settings_index(name);

	if (!at || index == NAME_COUNT)
		return NULL;
	for (; index > 0 && *at; at++)
		index -= *at == ';';
	return settings_next_value(&at, out);
}

void node_settings_free(struct node_settings *s)
{
	if (!s)
		return;
	free(s->values);
	free(s->acl_rules);
	free(s->replication_login);
	free(s->required_password);
	free(s->missing_commands);
	free(s->users);
	free(s->items);
	free(s);
}

struct node_settings *node_settings_edit(struct node *n)
{
	if (n->settings && node_settings_of(n) == n->settings)
		return n->settings;
	node_settings_free(n->settings);
	n->settings = mem_alloc(sizeof(*n->settings));
	n->settings->users = mem_strdup("");
	memcpy(n->settings->run_id, n->info.run_id, sizeof(n->settings->run_id));
	return n->settings;
}

static void replace_text(char **stored, const char *text)
{
	free(*stored);
	*stored = text[0] ? mem_strdup(text) : NULL;
}

void node_settings_merge(struct node_settings *s, const struct setting *items, size_t count)
{
	struct buf merged = BUF_INIT;
	const char *list = s->values;
	const char *fresh[NAME_COUNT + 1] = {0}; /* the last one takes unknown names */
	char old[SETTING_VALUE_BYTES];

	if (count == 0)
		return;
	for (size_t k = 0; k < count; k++)
		fresh[settings_index(items[k].name)] = items[k].value;
	for (size_t i = 0; i < NAME_COUNT; i++) {
		const char *value = settings_next_value(&list, old);

		if (fresh[i])
			value = fresh[i];
		buf_addstr(&merged, value ? value : UNKNOWN);
		buf_addch(&merged, ';');
	}
	replace_text(&s->values, buf_str(&merged));
	buf_free(&merged);
}

/* A setting that no check depends on stays unknown, because nothing would keep it current. */
static void store_numbers(struct model *m, const struct observation *obs, struct node *n)
{
	for (unsigned c = 0; c < CONFIG_COUNT; c++) {
		int64_t value = obs->u.settings->numbers[c];

		if (value == FACT_UNKNOWN ||
		    (obs->question != ASK_CONFIG && !server_config_matters(m, n, c)))
			continue;
		bound_number(&value);
		if (n->config[c] != value)
			m->changed |= TOPIC_HEALTH;
		if ((c == CONFIG_BUFFER_HARD || c == CONFIG_BUFFER_SOFT) && n->config[c] > 0 &&
		    (value == 0 || value > n->config[c]))
			full_resync_note_higher_limit(m, n);
		n->config[c] = value;
	}
}

static void store_acl(const struct model *m, const struct observation *obs, struct node_settings *s)
{
	const char *text = obs->answer == ANSWER_OK ? obs->u.acl_rules : "";
	const char *arg = obs->arg ? obs->arg : "";
	bool is_login = strcmp(arg, ARG_REPLICATION_LOGIN) == 0;
	char **rules = arg[0] ? &s->required_password : &s->acl_rules;
	char **stored = is_login ? &s->replication_login : rules;

	if (strcmp(arg, ARG_ROLE_COMMANDS) == 0) {
		replace_text(&s->missing_commands, text);
		return;
	}
	if (strcmp(*stored ? *stored : "", text) != 0)
		s->logins_changed_ms = m->now_ms;
	replace_text(stored, text);
	if (is_login)
		s->login_ms = m->now_ms;
	else
		s->rules_ms = m->now_ms;
	/* Without the rules, nothing keeps these current. */
	if (!arg[0] && !s->acl_rules) {
		replace_text(&s->replication_login, "");
		replace_text(&s->required_password, "");
	}
}

/* A refusal deletes what the request had reported before. ACL USERS is sent last, so its reply
 * completes a read of all settings; it may also be sent alone. */
static void store_texts(struct model *m, const struct observation *obs, struct node_settings *s)
{
	const struct settings_facts *f = obs->u.settings;
	bool is_ok = obs->answer == ANSWER_OK;

	m->changed |= TOPIC_VALUES;
	s->read_in_progress |= obs->question == ASK_SETTINGS || obs->question == ASK_UNWRITTEN;
	if (obs->question == ASK_USERS) {
		mem_replace(&s->users, is_ok ? f->users : "");
		if (s->read_in_progress)
			s->at_ms = m->now_ms;
		s->read_in_progress = false;
		m->changed |= TOPIC_HEALTH;
	} else if (obs->question == ASK_UNWRITTEN) {
		s->role_commands = is_ok ? f->role_commands : (struct role_commands){0};
		s->sets = is_ok ? f->sets : 0;
		s->user_sets = is_ok ? f->user_sets : 0;
	} else if (obs->question == ASK_ACL_RULES) {
		store_acl(m, obs, s);
	} else if (is_ok) {
		node_settings_merge(s, f->items, f->count);
	} else {
		replace_text(&s->values, "");
	}
}

/* Timeouts, BUSY and LOADING change nothing: the request is repeated later. */
void apply_settings(struct model *m, const struct observation *obs, struct node *n)
{
	enum question q = obs->question;
	bool is_group_read = q == ASK_SETTINGS || q == ASK_COMPARED_SETTINGS;
	bool is_refused = obs->answer == ANSWER_REFUSED && obs->error != ERROR_BUSY &&
			  obs->error != ERROR_LOADING;

	if ((obs->answer != ANSWER_OK && !is_refused) || n->leads_to != 0)
		return;
	if (!is_refused && (is_group_read || q == ASK_CONFIG))
		store_numbers(m, obs, n);
	if (is_group_read || q == ASK_USERS || q == ASK_UNWRITTEN || q == ASK_ACL_RULES)
		store_texts(m, obs, node_settings_edit(n));
	if (is_group_read)
		copy_record_note_settings(n);
}
