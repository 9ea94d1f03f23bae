/* Chooses the servers of `:set`, and decides whether the value may be set. */
#include "actions/action/acl_probe.h"
#include "actions/setting/set_setting_private.h"

#include <stdlib.h>
#include <string.h>

#include "actions/commands/targeted.h"
#include "base/hash.h"
#include "base/text.h"
#include "model/failover/group_failover.h"
#include "model/switchover/unfinished_switchover.h"

static bool is_cluster(const struct model *m, const struct action_context *on)
{
	const struct deployment *d = model_deployment(m, on->deployment_id);

	return d && d->kind == KIND_CLUSTER;
}

static bool has_effect(const struct data_setting *s, const struct model *m,
		       const struct action_context *on)
{
	return !s->is_per_server || s->needs_cluster == is_cluster(m, on);
}

static enum setting_scope scope_of(const struct data_setting *s, const struct action_context *on)
{
	if (s->is_per_server)
		return SETTING_SCOPE_SERVER;
	return on->setting.scope != SETTING_SCOPE_DEFAULT ? on->setting.scope : SETTING_SCOPE_GROUP;
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct data_setting *s = data_setting_named(on->setting.name);

	(void)now_ms;
	if (!s || !has_effect(s, m, on))
		return false;
	if (scope_of(s, on) == SETTING_SCOPE_SERVER)
		return on->node_id != 0 && targeted_node(m, on);
	return scope_of(s, on) == SETTING_SCOPE_CLUSTER ? is_cluster(m, on)
							: model_group(m, on->group_id) != NULL;
}

/* --- the members ------------------------------------------------------------------------------ */

static bool is_in_scope(const struct action *a, const struct model *m, enum setting_scope scope,
			const struct node *n)
{
	if (scope == SETTING_SCOPE_SERVER)
		return n == targeted_node(m, &a->on);
	return !n->is_sentinel && (scope == SETTING_SCOPE_CLUSTER || n->group_id == a->on.group_id);
}

static void add_member(struct action *a, const struct model *m, const struct node *n)
{
	struct setting_plan *p = a->plan;
	struct setting_member *member = &p->members[p->count++];

	member->node_id = n->id;
	member->is_master = node_is_master_of(m, n, model_group(m, n->group_id));
	member->has_file = n->info.has_config_file != 0;
	memcpy(member->run_id, n->run_id, sizeof(member->run_id));
	if (a->target_count < ACTION_TARGETS_MAX)
		a->target_ids[a->target_count++] = n->id;
	a->fingerprint = hash_text(hash_add(a->fingerprint, member->is_master), n->run_id);
}

static void make_plan(struct action *a, const struct model *m, const struct data_setting *s)
{
	size_t most = model_node_count(m) + 1;
	struct setting_plan *p = mem_alloc(sizeof(*p) + most * sizeof(p->members[0]));
	uint32_t *absent_ids = mem_alloc(most * sizeof(*absent_ids));

	a->plan = p;
	a->target_count = 0;
	p->setting = s;
	p->scope = scope_of(s, &a->on);
	FOR_EACH_NODE(n, m, a->on.deployment_id) {
		if (!is_in_scope(a, m, p->scope, n))
			continue;
		if (node_answers(n))
			add_member(a, m, n);
		else
			absent_ids[p->absent_count++] = n->id;
	}
	if (p->absent_count > 0)
		node_names(m, absent_ids, p->absent_count, p->absent, sizeof(p->absent));
	free(absent_ids);
}

static void name_subject(struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;

	if (p->scope == SETTING_SCOPE_SERVER) {
		endpoint_format(&targeted_node(m, &a->on)->addr, a->subject);
	} else {
		text_format(a->subject, sizeof(a->subject), "%s",
			    p->scope == SETTING_SCOPE_GROUP
				? model_group(m, a->on.group_id)->name
				: model_deployment(m, a->on.deployment_id)->name);
		text_format(a->whom, sizeof(a->whom), "%zu server%s of %s%s", p->count,
			    p->count == 1 ? "" : "s",
			    p->scope == SETTING_SCOPE_CLUSTER ? "the whole cluster" : a->subject,
			    p->scope == SETTING_SCOPE_GROUP && is_cluster(m, &a->on)
				? ", one shard; Tab selects the whole cluster"
				: "");
	}
	text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", a->subject);
}

bool setting_member_falls(const struct action *a, const struct setting_member *member)
{
	const struct setting_plan *p = a->plan;

	return a->on.setting.has_value && member->progress != MEMBER_UNREAD &&
	       setting_value_falls(p->setting, &member->old, &a->on.setting.value);
}

/* --- refusals --------------------------------------------------------------------------------- */

/* A switchover changes some of these settings, and its recovery would restore the old values. */
static bool is_changing_master(const struct model *m, const struct node *n, int64_t now_ms,
			       char why[static SENTENCE_BYTES])
{
	const struct group *g = model_group(m, n->group_id);

	if (g && group_has_unfinished_switchover(m, g))
		text_format(why, SENTENCE_BYTES,
			    "a switchover of %s is unfinished: type :repair first", g->name);
	else if (g && group_failover_running(m, g, now_ms) && !group_failover_awaits_replicas(m, g))
		text_format(why, SENTENCE_BYTES,
			    "a failover of %s is running: wait for the new master", g->name);
	else
		return false;
	return true;
}

static bool falls_below_use(const struct data_setting *s, const struct model *m,
			    const struct node *n, int64_t wanted, char why[static SENTENCE_BYTES])
{
	char amount[SETTING_TEXT_MAX];
	int64_t used, limit;

	if (!s->usage || wanted == 0)
		return false;
	s->usage(n, &used, &limit);
	if (limit > 0 && wanted >= limit)
		return false;
	if (used == FACT_UNKNOWN)
		text_format(why, SENTENCE_BYTES, "%s does not report its use, so %s cannot fall",
			    NAME_OF(m, n->id), s->name);
	else
		text_format(why, SENTENCE_BYTES, "%s uses %s, so %s cannot fall below that",
			    NAME_OF(m, n->id), setting_amount_text(s, used, amount), s->name);
	return used == FACT_UNKNOWN || (used > wanted && !setting_may_fall_below_use(s, n));
}

const char *setting_obstacle(const struct action *a, const struct model *m, int64_t now_ms,
			     char why[static SENTENCE_BYTES])
{
	const struct setting_plan *p = a->plan;
	const struct setting_request *r = &a->on.setting;

	for (size_t i = 0; i < p->count; i++) {
		const struct node *n = model_node(m, p->members[i].node_id);

		if (p->members[i].progress > MEMBER_READ)
			continue;
		if (!n || text_conflicts(n->run_id, p->members[i].run_id)) {
			text_format(why, SENTENCE_BYTES, "%s was restarted",
				    NAME_OF(m, p->members[i].node_id));
			return why;
		}
		if (is_changing_master(m, n, now_ms, why))
			return why;
		if (r->has_value && (falls_below_use(p->setting, m, n, r->value.parts[0], why) ||
				     setting_leaves_no_room(a, m, &p->members[i], why)))
			return why;
	}
	return NULL;
}

/* --- the action ------------------------------------------------------------------------------- */

static void set_command(struct action *a, const struct data_setting *s)
{
	char value[SETTING_TEXT_MAX] = "VALUE";

	if (a->on.setting.has_value)
		setting_value_argument(s, &a->on.setting.value, value);
	memset(a->argv, 0, sizeof(a->argv)); /* the check before sending compares all bytes */
	action_set_argv(a, 4, (const char *const[]){"CONFIG", "SET", s->name, value});
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct data_setting *s = data_setting_named(a->on.setting.name);
	const struct setting_plan *p;
	char why[SENTENCE_BYTES];

	a->by_commands = a->sheet.lists_commands = true;
	if (!s)
		return action_block(a, "type :set and the name of a setting");
	if (!has_effect(s, m, &a->on))
		return action_block(a, "%s has no effect %s", s->name,
				    s->needs_cluster
					? "outside a cluster: type :set replica-priority"
					: "in a cluster: type :set cluster-replica-no-failover");
	if (!applies(m, &a->on, now_ms))
		return action_block(a, "select a master or a replica first");
	set_command(a, s);
	make_plan(a, m, s);
	name_subject(a, m);
	p = a->plan;
	text_format(a->sheet.value, sizeof(a->sheet.value), "%s", s->form);
	if (p->count == 0)
		return action_block(a, "no reply from %s", p->absent[0] ? p->absent : a->subject);
	return !setting_obstacle(a, m, now_ms, why) || action_block(a, "%s", why);
}

enum sheet_state setting_awaits(const struct action *a)
{
	const struct setting_plan *p = a->plan;

	if (!a->on.setting.has_value)
		return SHEET_VALUE;
	return p->phase == SETTING_READS ? SHEET_ASKS : SHEET_CONFIRM;
}

static bool take_value(struct action *a, const struct model *m, const char *typed, int64_t now_ms)
{
	const struct setting_plan *p = a->plan;
	struct setting_request *r = &a->on.setting;
	char why[SENTENCE_BYTES];

	r->has_value = setting_value_parse(p->setting, typed, &r->value);
	if (!r->has_value) {
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "Not a valid value for %s",
			    p->setting->name);
	} else if (setting_obstacle(a, m, now_ms, why)) {
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s", why);
		r->has_value = false;
	} else {
		set_command(a, p->setting);
		a->sheet.outcome[0] = '\0';
		a->sheet.state = setting_awaits(a);
	}
	action_brief_again(a, m, now_ms);
	return r->has_value;
}

size_t setting_scopes(const struct action *a, const struct model *m, enum setting_scope out[3])
{
	const struct setting_plan *p = a->plan;
	size_t count = 0;

	if (!p || p->setting->is_per_server)
		return 0;
	if (model_group(m, a->on.group_id))
		out[count++] = SETTING_SCOPE_GROUP;
	if (is_cluster(m, &a->on))
		out[count++] = SETTING_SCOPE_CLUSTER;
	if (targeted_node(m, &a->on) || model_group(m, a->on.group_id))
		out[count++] = SETTING_SCOPE_SERVER;
	return count;
}

static bool next_scope(const struct action *a, const struct model *m, struct action_context *on)
{
	const struct setting_plan *p = a->plan;
	enum setting_scope scopes[3];
	size_t count = setting_scopes(a, m, scopes), at = 0;

	if (count < 2)
		return false;
	while (at < count - 1 && scopes[at] != p->scope)
		at++;
	on->setting.scope = scopes[(at + 1) % count];
	if (on->setting.scope == SETTING_SCOPE_SERVER &&
	    (on->node_id == 0 || !targeted_node(m, on)))
		on->node_id = model_group(m, on->group_id)->master_id;
	return true;
}

static bool next_server(const struct action *a, const struct model *m, bool backwards,
			uint32_t *node_id)
{
	const struct setting_plan *p = a->plan;
	const struct group *g = model_group(m, a->on.group_id);
	size_t at = 0;

	if (!p || p->scope != SETTING_SCOPE_SERVER || !g || g->member_count < 2)
		return false;
	while (at < g->member_count - 1 && g->member_ids[at] != a->on.node_id)
		at++;
	*node_id = g->member_ids[(at + (backwards ? g->member_count - 1 : 1)) % g->member_count];
	return true;
}

/* Checks every member first, so that a missing permission does not stop the change halfway. */
static bool check_permission(const struct action *a, const struct model *m, size_t checks_sent,
			     struct action_command *out)
{
	const struct setting_plan *p = a->plan;

	for (size_t i = 0; p && a->argc > 0 && i < p->count; i++)
		if (acl_probe_is_needed(m, p->members[i].node_id) && checks_sent-- == 0)
			return acl_probe_command(ACL_PROBE_CONFIG_SET, p->members[i].node_id, out);
	return false;
}

/* The rest takes only a few round trips, and would otherwise leave the members unequal. */
static bool finish_first(struct action *a, int64_t now_ms)
{
	(void)a, (void)now_ms;
	return true;
}

const struct action_kind action_set_setting = {
    .name = "set",
    .label = "Change a setting",
    .help = "change a setting of data nodes (CONFIG SET)",
    .needs_confirm = true,
    .changes = true,
    .live = true,
    .urgency = URGENCY_IMMEDIATE,
    .undoable = UNDOABLE_SETTINGS,
    .applies = applies,
    .prepare = prepare,
    .awaits = setting_awaits,
    .take_value = take_value,
    .next_scope = next_scope,
    .next_candidate = next_server,
    .command_at = setting_command_at,
    .ask = check_permission,
    .brief = setting_describe,
    .summarize = setting_summarize,
    .next = setting_next_command,
    .replied = setting_command_replied,
    .stop = finish_first,
    .inquire = setting_next_query,
    .informed = setting_query_replied,
};
