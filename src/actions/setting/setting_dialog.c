/* Writes the dialog of `:set`: each member's value, the warnings, and the result. */
#include "actions/setting/set_setting_private.h"

#include <stdlib.h>

#include "actions/failover/failover.h"
#include "analysis/failover/ranking.h"
#include "analysis/restart/restart_config.h"
#include "analysis/state/server_state.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/short_names.h"

#define OWN_LINES_MAX    9 /* more members than this share a line if their values are equal */
#define MEMBER_LINES_MAX 12

#define TEXT_OF(p, value) setting_value_text((p)->setting, value, (char[SETTING_TEXT_MAX]){0})

/* --- members ---------------------------------------------------------------------------------- */

typedef bool member_test(const struct setting_member *a, const struct setting_member *b);

static bool were_changed_alike(const struct setting_member *a, const struct setting_member *b)
{
	return a->progress >= MEMBER_SENT && b->progress >= MEMBER_SENT &&
	       setting_values_equal(&a->old, &b->old);
}

static bool are_alike(const struct setting_member *a, const struct setting_member *b)
{
	return a->progress == b->progress && setting_values_equal(&a->old, &b->old);
}

/* Names the members that are like the index-th, and counts them. 0: an earlier one is among them. */
static size_t name_alike(const struct model *m, const struct setting_plan *p, size_t index,
			 member_test *test, char *out, size_t size)
{
	size_t count = 0;

	for (size_t i = 0; i < index; i++)
		if (test(&p->members[i], &p->members[index]))
			return 0;
	uint32_t *ids = mem_alloc(p->count * sizeof(*ids));

	for (size_t i = index; i < p->count; i++)
		if (test(&p->members[i], &p->members[index]))
			ids[count++] = p->members[i].node_id;
	node_names(m, ids, count, out, size);
	free(ids);
	return count;
}

void setting_append_old_values(const struct action *a, const struct model *m, char *out,
			       size_t size)
{
	const struct setting_plan *p = a->plan;
	const char *separator = "";
	char names[NODE_NAMES_BYTES];

	for (size_t i = 0; i < p->count; i++) {
		size_t count = name_alike(m, p, i, were_changed_alike, names, sizeof(names));

		if (count == 0)
			continue;
		text_append(out, size, "%s%s", separator, TEXT_OF(p, &p->members[i].old));
		if (count < p->count)
			text_append(out, size, " at %s", names);
		separator = "; ";
	}
}

/* Writes what a line says after the name, and returns its health. */
typedef enum health member_writer(const struct action *a, const struct model *m,
				  const struct setting_member *member, char *out, size_t size);

static void append_use(const struct action *a, const struct node *n, char *out, size_t size)
{
	const struct setting_plan *p = a->plan;
	char amount[SETTING_TEXT_MAX];
	int64_t used = FACT_UNKNOWN, limit;

	if (n && p->setting->usage)
		p->setting->usage(n, &used, &limit);
	if (used != FACT_UNKNOWN)
		text_append(out, size, "  (uses %s)",
			    setting_amount_text(p->setting, used, amount));
}

static enum health write_change(const struct action *a, const struct model *m,
				const struct setting_member *member, char *out, size_t size)
{
	const struct setting_plan *p = a->plan;
	const struct setting_request *r = &a->on.setting;
	bool falls = setting_member_falls(a, member);

	if (member->progress == MEMBER_UNREAD) {
		text_format(out, size, "not read");
		return HEALTH_UNKNOWN;
	}
	text_format(out, size, "%s%s", TEXT_OF(p, &member->old),
		    member->old.parts[0] == 0 && p->setting->type == TYPE_SIZE ? " (no limit)"
									       : "");
	if (r->has_value && setting_values_equal(&member->old, &r->value))
		text_append(out, size, ", unchanged");
	else if (r->has_value)
		text_append(out, size, " %s to %s", falls ? "FALLS" : "changes",
			    TEXT_OF(p, &r->value));
	if (p->count <= OWN_LINES_MAX)
		append_use(a, model_node(m, member->node_id), out, size);
	return falls && !p->setting->is_per_server ? HEALTH_WARNING : HEALTH_OK;
}

static enum health write_result(const struct action *a, const struct model *m,
				const struct setting_member *member, char *out, size_t size)
{
	const struct setting_plan *p = a->plan;
	const char *old = TEXT_OF(p, &member->old), *value = TEXT_OF(p, &a->on.setting.value);

	(void)m;
	if (member->progress < MEMBER_SENT) {
		text_format(out, size, "not changed; was %s", old);
		return HEALTH_WARNING;
	}
	if (member->progress == MEMBER_SENT) {
		text_format(out, size, "not verified; was %s", old);
		return HEALTH_UNKNOWN;
	}
	if (member->progress == MEMBER_REWRITE_SENT) {
		text_format(out, size, "%s, perhaps only until a restart; was %s", value, old);
		return HEALTH_UNKNOWN;
	}
	text_format(out, size, "%s, %s; was %s", value,
		    member->progress == MEMBER_REWRITTEN ? "also in its file" : "until a restart",
		    old);
	return member->progress == MEMBER_REWRITTEN ? HEALTH_OK : HEALTH_WARNING;
}

static void list_members(struct action *a, const struct model *m, member_writer *write)
{
	const struct setting_plan *p = a->plan;
	char names[NODE_NAMES_BYTES], text[4 * SETTING_TEXT_MAX], label[24];
	size_t lines = 0;

	for (size_t i = 0; i < p->count && lines <= MEMBER_LINES_MAX; i++) {
		const struct setting_member *member = &p->members[i];
		size_t count = p->count <= OWN_LINES_MAX
				   ? 1
				   : name_alike(m, p, i, are_alike, names, sizeof(names));

		if (count == 0)
			continue;
		enum health health = write(a, m, member, text, sizeof(text));

		text_format(label, sizeof(label), "%zu servers", count);
		if (lines++ == MEMBER_LINES_MAX)
			WARN(a, "and more",
			     "further servers have other values: set one shard at a time");
		else if (count > 1)
			sheet_line_add(&a->sheet, health, label, "%s: %s", text, names);
		else
			sheet_line_add(&a->sheet, health, member->is_master ? "master" : "replica",
				       "%s  %s", NAME_OF(m, member->node_id), text);
	}
	if (p->absent_count > 0 && p->count > 0)
		WARN(a, "no reply", "%s %s the old value: repeat :set when %s back", p->absent,
		     p->absent_count == 1 ? "keeps" : "keep",
		     p->absent_count == 1 ? "it is" : "they are");
}

/* Lists what can keep a server from starting with its rewritten file. */
static void describe_restart(struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;
	char module[SENTENCE_BYTES];
	bool has_module = false;

	for (size_t i = 0; i < p->count; i++) {
		const struct node *n = model_node(m, p->members[i].node_id);
		const char *caveat = n ? restart_user_caveat(n) : NULL;

		has_module = has_module || (n && restart_module_warning(n, module));
		if (caveat)
			sheet_line_add_once(&a->sheet, HEALTH_OK, "restart", caveat);
	}
	if (has_module)
		WARN(a, "restart", "%s", module);
}

void setting_describe_result(struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;

	a->sheet.line_count = 0;
	list_members(a, m, write_result);
	if (p->rewrite_errors > 0 || setting_unknown_rewrites(p) > 0)
		WARN(a, "config files", "correct the cause, then repeat :set or type :rewrite");
	for (size_t i = 0; i < p->count; i++) {
		if (p->members[i].progress >= MEMBER_REWRITE_SENT) {
			describe_restart(a, m);
			break;
		}
	}
}

/* --- warnings --------------------------------------------------------------------------------- */

static void warn_of_memory(struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;
	int64_t bytes = setting_value_bytes(p->setting, &a->on.setting.value);
	char amount[SETTING_TEXT_MAX];

	if (p->setting->zero_is_unlimited && bytes == 0)
		WARN(a, "memory", "0 removes the limit: the host can run out of memory");
	for (size_t i = 0; i < p->count; i++) {
		const struct node *n = model_node(m, p->members[i].node_id);

		if (n && n->info.host_memory_bytes > 0 && bytes > n->info.host_memory_bytes) {
			WARN(a, "memory",
			     "the host of %s has only %s: the kernel may kill the server",
			     NAME_OF(m, n->id),
			     setting_amount_text(p->setting, n->info.host_memory_bytes, amount));
			return;
		}
	}
}

static void warn_of_use(struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;
	int64_t wanted = a->on.setting.value.parts[0], used, limit;

	for (size_t i = 0; p->setting->usage && wanted != 0 && i < p->count; i++) {
		const struct node *n = model_node(m, p->members[i].node_id);

		if (!n || setting_may_fall_below_use(p->setting, n))
			continue;
		p->setting->usage(n, &used, &limit);
		if (used >= wanted) {
			WARN(a, "too low", "%s already uses all of it", NAME_OF(m, n->id));
			return;
		}
	}
}

static void warn_of_timeout(struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;
	const struct node *n = model_node(m, p->members[0].node_id);
	int64_t period_s = n ? server_config_of(n, CONFIG_REPL_PING_PERIOD, NULL) : 0;

	if (p->setting->type == TYPE_SECONDS && a->on.setting.value.parts[0] <= period_s)
		WARN(a, "too low",
		     "an idle master pings its replicas only every %lld s: links will break",
		     (long long)period_s);
}

static void warn_of_candidates(struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;
	const struct group *g = model_group(m, a->on.group_id);

	if (!p->setting->is_per_server || !g || p->members[0].is_master ||
	    a->on.setting.value.parts[0] != p->setting->barring_value)
		return;
	FOR_EACH_MEMBER(n, m, g)
		if (n->id != p->members[0].node_id && server_is_replica(n) && !ranking_is_barred(n))
			return;
	sheet_line_add(&a->sheet, HEALTH_CRITICAL, "no candidate",
		       "no other replica of %s can be promoted, so no failover is possible",
		       g->name);
}

static void describe_files(struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;
	bool rewrites = action_rewrite_policy(a, m) != REWRITE_NEVER;
	size_t files = 0;

	for (size_t i = 0; i < p->count; i++)
		files += p->members[i].has_file;
	if (files > 0)
		config_files_offer(a, m);
	if (!rewrites && files > 0) {
		WARN(a, "config files",
		     "not rewritten: the value lasts until a restart, unless you put \"%s %s\" "
		     "there",
		     a->argv[2], a->argv[3]);
		return;
	}
	if (files > 0)
		NOTE(a, "config files",
		     "will be rewritten (CONFIG REWRITE); at a restart, the command line or an "
		     "included file can override the value");
	if (files < p->count)
		WARN(a, "config files",
		     "%zu of %zu server%s run%s without a file: a restart undoes this there",
		     p->count - files, p->count, p->count == 1 ? "" : "s",
		     p->count - files == 1 ? "s" : "");
	describe_restart(a, m);
}

void setting_describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct setting_plan *p = a->plan;

	if (!p)
		return;
	list_members(a, m, write_change);
	if (a->may.state == MAY_NO)
		failover_brief_permission(a, m, now_ms);
	if (!a->on.setting.has_value || a->blocked[0] != '\0')
		return;
	warn_of_memory(a, m);
	warn_of_use(a, m);
	setting_warn_of_backlog_growth(a, m);
	setting_describe_buffers(a, m);
	warn_of_timeout(a, m);
	warn_of_candidates(a, m);
	describe_files(a, m);
	action_describe_commands(a, m);
}

/* --- the summary ------------------------------------------------------------------------------ */

static void add_choices(const struct action *a, const struct model *m, struct sheet_summary *out)
{
	static const char *const names[] = {[SETTING_SCOPE_SERVER] = "one server",
					    [SETTING_SCOPE_GROUP] = "master and replicas",
					    [SETTING_SCOPE_CLUSTER] = "whole cluster"};
	const struct setting_plan *p = a->plan;
	enum setting_scope scopes[3];
	uint32_t other_id;

	out->mode_label = "applies to";
	out->mode_count = setting_scopes(a, m, scopes);
	out->mode = out->mode_count > 1 ? names[p->scope] : NULL;
	for (size_t i = 0; i < out->mode_count; i++)
		out->modes[i] = names[scopes[i]];
	out->candidate_label = "server";
	out->can_choose = a->kind->next_candidate(a, m, false, &other_id);
	if (out->can_choose)
		text_format(out->candidate, sizeof(out->candidate), "%s",
			    node_short_name(m, model_node(m, a->on.node_id)));
}

void setting_summarize(const struct action *a, const struct model *m, int64_t now_ms,
		       struct sheet_summary *out)
{
	const struct setting_plan *p = a->plan;
	bool falls = false;

	(void)now_ms;
	text_format(out->to, sizeof(out->to), "%s", a->sheet.target);
	if (!p || a->stage != ACTION_NONE)
		return;
	summary_set(out, SUMMARY_ACTION, HEALTH_OK, "set %s: %s", p->setting->name,
		    p->setting->help);
	add_choices(a, m, out);
	if (a->sheet.state != SHEET_CONFIRM)
		return;
	for (size_t i = 0; i < p->count; i++)
		falls |= p->setting->effect_of_fall &&
			 setting_member_falls_in_effect(a, m, &p->members[i]);
	summary_set(out, SUMMARY_LOSS, HEALTH_OK, "none");
	summary_set(out, SUMMARY_CLIENTS, falls ? HEALTH_WARNING : HEALTH_OK, "%s",
		    falls ? p->setting->effect_of_fall : "no interruption");
	setting_summarize_buffers(a, m, out);
	setting_summarize_memory(a, m, out);
}
