#include "actions/action/config_files.h"

#include <string.h>

#include "actions/action/action.h"
#include "actions/failover/failover.h"
#include "actions/membership/newcomer.h"
#include "actions/preflight/preflight.h"
#include "analysis/restart/restart_config.h"
#include "base/text.h"
#include "model/failover/manager.h"

/* The facts about an action that decide whether it rewrites files. */
struct change {
	const struct deployment *d;
	const struct group *g;
	const struct node *only; /* the one server whose role changes; NULL: any member */
	bool is_of_role;         /* else of a setting */
	bool saves_promotion;
	enum rewrite_choice choice;
};

enum rule { RULE_NEVER, RULE_IF_CHOSEN, RULE_NEEDS_CHOICE, RULE_UNLESS_DECLINED };

/* --- the decision ----------------------------------------------------------------------------- */

static struct change change_of(const struct action *a, const struct model *m)
{
	struct change c = {.d = model_deployment(m, a->on.deployment_id),
			   .g = model_group(m, a->on.group_id),
			   .is_of_role = a->kind->role_files != ROLE_FILES_NONE,
			   .saves_promotion = a->saves_promotion,
			   .choice = a->files_choice};

	if (a->kind->adds_member) {
		c.only = newcomer_server(a);
		c.is_of_role = newcomer_changes_role(a);
	} else if (a->kind->role_files == ROLE_FILES_TARGET) {
		c.only = model_node(m, a->target_ids[0]);
	} else if (a->on.step.intent == INTENT_ATTACH) {
		c.only = model_node(m, a->on.step.node_id);
	}
	return c;
}

static bool any_server(const struct model *m, const struct change *c,
		       bool (*test)(const struct node *n))
{
	if (c->only || !c->g)
		return c->only && test(c->only);
	FOR_EACH_MEMBER(n, m, c->g)
		if (n->info_at_ms != 0 && test(n))
			return true;
	return false;
}

static bool has_file(const struct node *n)
{
	return !server_role_persistence_error(n);
}

static bool has_config_command(const struct node *n)
{
	return n->config_refused != ERROR_UNKNOWN_COMMAND;
}

static bool lacks_config_command(const struct node *n)
{
	return !has_config_command(n);
}

/* False also if the group has gone, as it may during an action. */
static bool is_config_disabled(const struct model *m, const struct change *c)
{
	return any_server(m, c, lacks_config_command) && !any_server(m, c, has_config_command);
}

/* Where CONFIG does not even exist, the file is most likely a provider's. */
static bool has_editable_file(const struct node *n)
{
	return has_file(n) && has_config_command(n);
}

static bool is_unset(const struct model *m, const struct change *c)
{
	return c->d && model_rewrite_policy(m, c->d->id) == REWRITE_UNSET;
}

static enum rule rule_of(const struct model *m, const struct change *c)
{
	if (!c->d)
		return RULE_NEVER;
	if (rewrite_is_configured(model_rewrite_policy(m, c->d->id)))
		return RULE_UNLESS_DECLINED;
	if (!is_unset(m, c) || deployment_manager(m, c->d))
		return RULE_NEVER;
	if (!c->is_of_role || c->d->kind == KIND_CLUSTER)
		return RULE_IF_CHOSEN;
	if (c->d->kind == KIND_SENTINEL)
		return is_config_disabled(m, c) ? RULE_NEVER : RULE_UNLESS_DECLINED;
	return any_server(m, c, has_editable_file) ? RULE_NEEDS_CHOICE : RULE_NEVER;
}

static bool rewrites(const struct model *m, const struct change *c)
{
	enum rule rule = rule_of(m, c);

	if (rule == RULE_UNLESS_DECLINED)
		return c->choice != FILES_KEEP;
	return rule != RULE_NEVER && c->choice == FILES_REWRITE;
}

enum rewrite_policy action_rewrite_policy(const struct action *a, const struct model *m)
{
	const struct change c = change_of(a, m);

	if (!rewrites(m, &c))
		return REWRITE_NEVER;
	return is_unset(m, &c) ? REWRITE_TRY : model_rewrite_policy(m, c.d->id);
}

bool action_spares_file(const struct action *a, const struct model *m, const struct node *n)
{
	const struct change c = change_of(a, m);
	const struct node *master = model_node(m, a->candidate_id);

	if (!is_unset(m, &c))
		return false;
	if (c.only)
		return n != c.only;
	if (n == master)
		return node_says_master(n);
	return master && node_says_replica(n) && n->upstream_id == master->id;
}

/* A detached server has most likely got back the role that its file has. */
bool action_tracks_role(const struct action *a, const struct model *m, const struct node *n)
{
	const struct change c = change_of(a, m);

	if (!c.is_of_role || !is_unset(m, &c) || a->on.step.intent == INTENT_DETACH)
		return false;
	return c.d->kind == KIND_REPLICATION && !deployment_manager(m, c.d) &&
	       (c.only ? n == c.only : node_answers(n)) && has_editable_file(n);
}

/* An action that changes several servers, and is never planned, always ends an outage. */
static bool is_in_outage(const struct action *a, const struct model *m, const struct change *c)
{
	if (failover_writes_fail(a, m))
		return true;
	if (c->only)
		return false;
	return a->kind->urgency != URGENCY_PLANNED ||
	       preflight_urgency(a, m) == URGENCY_EMERGENCY || failover_awaits_master(a, m);
}

/* Returns the server that an outage makes the action promote without a choice, or NULL. */
static const struct node *promoted_unasked(const struct action *a, const struct model *m)
{
	const struct change c = change_of(a, m);
	const struct node *n = model_node(m, a->candidate_id);

	if (!n || !node_says_replica(n) || !has_editable_file(n) || c.only)
		return NULL;
	if (c.choice != FILES_UNCHOSEN || rule_of(m, &c) != RULE_NEEDS_CHOICE)
		return NULL;
	return is_in_outage(a, m, &c) ? n : NULL;
}

bool config_files_saves_promotion(const struct action *a, const struct model *m)
{
	const struct node *n = promoted_unasked(a, m);

	return n && restart_has_data(n);
}

/* --- dialogs ---------------------------------------------------------------------------------- */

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

static bool rewrites_any(const struct model *m, const struct change *c)
{
	return c->saves_promotion || rewrites(m, c);
}

/* In a drain, a group that needs a choice decides what the key does. */
static void offer(struct sheet *s, const struct model *m, const struct change *c, bool may_wait)
{
	enum rule rule = rule_of(m, c);

	if (rule == RULE_NEVER || s->needs_files_choice)
		return;
	s->needs_files_choice =
	    rule == RULE_NEEDS_CHOICE && c->choice == FILES_UNCHOSEN && may_wait;
	s->files_choice = rewrites_any(m, c) ? FILES_KEEP : FILES_REWRITE;
	s->files_key = s->needs_files_choice           ? "choose"
		       : s->files_choice == FILES_KEEP ? "do not rewrite"
						       : "rewrite files";
	if (s->needs_files_choice)
		add_once(s, HEALTH_WARNING, "config files",
			 "choose with Ctrl-F. Without a rewrite, a restart undoes this "
			 "change. With one, a server may fail to start");
}

void config_files_offer(struct action *a, const struct model *m)
{
	const struct change c = change_of(a, m);

	offer(&a->sheet, m, &c, !is_in_outage(a, m, &c));
}

static const char *files_text(const struct model *m, const struct change *c, bool changes_all)
{
	if (rewrites(m, c))
		return changes_all || !is_unset(m, c)
			   ? "will be rewritten on every member (CONFIG REWRITE)"
			   : "will be rewritten where the role changes (CONFIG REWRITE)";
	if (c->saves_promotion)
		return "will be rewritten only on the new master (CONFIG REWRITE)";
	if (c->d->kind == KIND_SENTINEL)
		return "not rewritten by redoubt; Sentinel still rewrites some";
	if (group_manager(m, c->g))
		return "not rewritten: the failover manager sets the roles";
	return rule_of(m, c) == RULE_NEVER ? "not rewritten: correct replicaof in them afterwards"
					   : "not rewritten: a restart would undo this";
}

static void describe(struct sheet *s, const struct model *m, const struct change *c,
		     bool changes_all, bool may_wait)
{
	const struct change of_group = {.g = c->g};
	char modules[SENTENCE_BYTES] = "";

	if (!c->d || !c->g || (c->d->kind != KIND_SENTINEL && c->d->kind != KIND_REPLICATION) ||
	    !any_server(m, is_unset(m, c) ? c : &of_group, has_file))
		return;
	offer(s, m, c, may_wait);
	if (!s->needs_files_choice)
		add_once(s, HEALTH_OK, "config files", files_text(m, c, changes_all));
	if (rewrites_any(m, c) && rule_of(m, c) == RULE_NEEDS_CHOICE)
		add_once(s, HEALTH_WARNING, "restart", REWRITE_RISK);
	if (rewrites_any(m, c) || c->d->kind == KIND_SENTINEL)
		warn_of_modules(m, c->g, modules);
	add_once(s, HEALTH_WARNING, "restart", modules);
}

void config_files_describe(struct action *a, const struct model *m)
{
	const struct change c = change_of(a, m);

	describe(&a->sheet, m, &c, a->kind->role_files == ROLE_FILES_GROUP,
		 !is_in_outage(a, m, &c));
	if (promoted_unasked(a, m) && !a->saves_promotion)
		add_once(&a->sheet, HEALTH_WARNING, "if rewritten", REWRITE_WITHOUT_DATA);
}

void config_files_describe_planned(struct sheet *s, const struct model *m, uint32_t group_id,
				   enum rewrite_choice choice)
{
	const struct group *g = model_group(m, group_id);
	const struct change c = {.d = g ? model_deployment(m, g->deployment_id) : NULL,
				 .g = g,
				 .is_of_role = true,
				 .choice = choice};

	describe(s, m, &c, true, true);
}

/* --- results ---------------------------------------------------------------------------------- */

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
	const struct node *old = model_node(m, a->master_id);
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
