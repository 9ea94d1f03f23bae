#include "actions/action/config_files.h"

#include <string.h>

#include "actions/action/action.h"
#include "analysis/maintenance/restart_config.h"
#include "base/text.h"
#include "model/failover/manager.h"

enum rewrite_policy action_rewrite_policy(const struct action *a, const struct model *m)
{
	return a->declines_rewrite ? REWRITE_NEVER : model_rewrite_policy(m, a->on.deployment_id);
}

static void add_once(struct sheet *s, enum health health, const char *label, const char *text)
{
	size_t count = s->line_count;

	for (size_t i = 0; i < count; i++)
		if (strcmp(s->lines[i].text, text) == 0)
			return;
	if (text[0] != '\0')
		sheet_line_add(s, health, label, "%s", text);
	if (s->line_count > count)
		s->lines[count].is_pinned = true;
}

static void warn_of_modules(const struct model *m, const struct group *g,
			    char out[static SENTENCE_BYTES])
{
	char other[SENTENCE_BYTES];
	size_t count = 0;

	FOR_EACH_MEMBER(n, m, g)
		count += restart_module_warning(n, count == 0 ? out : other);
	if (count > 1)
		text_append(out, SENTENCE_BYTES, " (%zu more likewise)", count - 1);
}

static enum deployment_kind kind_of(const struct model *m, const struct group *g)
{
	const struct deployment *d = g ? model_deployment(m, g->deployment_id) : NULL;

	return d ? d->kind : KIND_UNKNOWN;
}

static bool has_files(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (n->info_at_ms != 0 && !server_role_persistence_error(n))
			return true;
	return false;
}

void config_files_describe(struct sheet *s, const struct model *m, uint32_t group_id,
			   bool is_declined)
{
	const struct group *g = model_group(m, group_id);
	enum deployment_kind kind = kind_of(m, g);
	char modules[SENTENCE_BYTES] = "";

	if (!g || (kind != KIND_SENTINEL && kind != KIND_REPLICATION))
		return;
	if (!has_files(m, g))
		return;
	bool may_rewrite = model_rewrite_policy(m, g->deployment_id) != REWRITE_NEVER;
	bool rewrites = may_rewrite && !is_declined;

	if (may_rewrite)
		s->files_key = is_declined ? "rewrite files" : "do not rewrite";
	add_once(s, HEALTH_OK, "config files",
		 rewrites                ? "will be rewritten on every member (CONFIG REWRITE)"
		 : kind == KIND_SENTINEL ? "not rewritten by redoubt; Sentinel still rewrites some"
		 : group_manager(m, g)   ? "not rewritten: the failover manager sets the roles"
					 : "not rewritten: correct replicaof in them afterwards");
	if (rewrites || kind == KIND_SENTINEL)
		warn_of_modules(m, g, modules);
	add_once(s, HEALTH_WARNING, "restart", modules);
}

static void add_if_absent(const struct node *n, char *names, size_t size)
{
	char addr[ENDPOINT_TEXT_BYTES];

	if (n && !node_replies(n))
		text_append(names, size, "%s%s", names[0] ? ", " : "",
			    endpoint_format(&n->addr, addr));
}

void restart_notes_of(const struct model *m, const struct action *a, const struct node *master,
		      bool has_rewritten, struct restart_notes *out)
{
	const struct group *g = model_group(m, master->group_id);
	const struct node *old = model_node(m, a->old_master_id);
	char names[SENTENCE_BYTES / 2] = "";

	*out = (struct restart_notes){.has_rewritten = has_rewritten};
	if (!g)
		return;
	if (has_rewritten || kind_of(m, g) == KIND_SENTINEL)
		warn_of_modules(m, g, out->module);
	if (kind_of(m, g) != KIND_REPLICATION || group_manager(m, g))
		return;
	if (old && old->group_id != g->id)
		add_if_absent(old, names, sizeof(names));
	for (size_t i = 0; i < g->member_count; i++)
		add_if_absent(model_node(m, g->member_ids[i]), names, sizeof(names));
	if (names[0] != '\0')
		text_format(out->absent, sizeof(out->absent),
			    "%s missed the change, and would return in the old role%s: set "
			    "\"replicaof %s %u\" there before a restart",
			    names, old && !node_replies(old) ? " (a second master)" : "",
			    master->addr.host, master->addr.port);
}

void restart_notes_describe(const struct restart_notes *notes, struct sheet *s)
{
	add_once(s, HEALTH_WARNING, "restart", notes->absent);
	add_once(s, HEALTH_WARNING, "restart", notes->module);
	if (notes->has_rewritten)
		sheet_detail_add(s, HEALTH_OK, "restart", REWRITE_CAVEAT);
}
