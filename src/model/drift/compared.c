#include "model/drift/compared.h"

#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/store.h"

#define UNKNOWN "?"

/*
 * Settings that matter after a promotion, and that INFO lacks. The parser accepts only those of
 * settings_name. Key frames have the values in this order, each with a semicolon after it: add new
 * names at the end.
 */
static const char *const names[] = {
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
};

const char *compared_setting_name(size_t index)
{
	return index < sizeof(names) / sizeof(names[0]) ? names[index] : NULL;
}

bool compared_setting(const struct compared *c, size_t index, char out[static SETTING_VALUE_BYTES])
{
	const char *end;

	for (const char *at = c->settings; at && (end = strchr(at, ';')); at = end + 1)
		if (index-- == 0) {
			text_format(out, SETTING_VALUE_BYTES, "%.*s", (int)(end - at), at);
			return strcmp(out, UNKNOWN) != 0;
		}
	return false;
}

void compared_clear(struct compared *c)
{
	free(c->settings);
	free(c->acl_rules);
	*c = (struct compared){0};
}

/* Before 7.0 a reply has only one setting. */
static char *merge_settings(const struct compared *c, const struct node_settings *reply)
{
	struct buf values = BUF_INIT;
	char old[SETTING_VALUE_BYTES], *merged;

	for (size_t i = 0; compared_setting_name(i); i++) {
		const char *value = compared_setting(c, i, old) ? old : UNKNOWN;

		for (size_t k = 0; k < reply->count; k++)
			if (strcmp(reply->items[k].name, compared_setting_name(i)) == 0)
				value = reply->items[k].value;
		buf_addf(&values, "%s;", value);
	}
	merged = mem_strdup(buf_str(&values));
	buf_free(&values);
	return merged;
}

void apply_compared(struct model *m, const struct observation *obs, struct node *n)
{
	bool is_acl = obs->question == ASK_ACL_RULES;
	char **stored = is_acl ? &n->compared.acl_rules : &n->compared.settings, *text = NULL;

	if (obs->answer == ANSWER_OK && n->leads_to == 0) {
		if (!is_acl)
			text = merge_settings(&n->compared, obs->u.settings);
		else if (obs->u.acl_rules[0])
			text = mem_strdup(obs->u.acl_rules);
	}
	free(*stored);
	*stored = text;
	m->changed |= TOPIC_VALUES;
}
