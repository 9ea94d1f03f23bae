/* The action `:set`: chooses the servers, decides whether the value may be set, and sets it. */
#include <stdlib.h>
#include <string.h>

#include "actions/action/acl_probe.h"
#include "actions/commands/targeted.h"
#include "actions/setting/set_setting_private.h"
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

/* Returns why the requested value must not be set now, or NULL. It writes into `why`. */
static const char *setting_obstacle(const struct action *a, const struct model *m, int64_t now_ms,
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

static enum sheet_state setting_awaits(const struct action *a)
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

/* --- the run ---------------------------------------------------------------------------------- */

/* All values are read again. One member after the other is set and verified, and then their files
 * are rewritten. No file is rewritten after an error. */

/* A replica must never have a lower limit than its master, not even between two commands. */
static int turn_of(const struct action *a, const struct setting_member *member)
{
	if (!member->is_master)
		return 1;
	return setting_member_falls(a, member) ? 0 : 2;
}

static struct setting_member *member_to_set(const struct action *a, size_t index)
{
	struct setting_plan *p = a->plan;

	for (int turn = 0; turn <= 2; turn++)
		for (size_t i = 0; i < p->count; i++)
			if (turn_of(a, &p->members[i]) == turn && index-- == 0)
				return &p->members[i];
	return NULL;
}

static struct setting_member *member_to_rewrite(const struct action *a, const struct model *m,
						size_t index)
{
	struct setting_plan *p = a->plan;

	for (size_t i = 0; action_rewrite_policy(a, m) != REWRITE_NEVER && i < p->count; i++)
		if (p->members[i].has_file && index-- == 0)
			return &p->members[i];
	return NULL;
}

static bool setting_command_at(const struct action *a, const struct model *m, size_t index,
			       struct action_command *out)
{
	const struct setting_plan *p = a->plan;
	const struct setting_member *member;

	if (!p || !a->on.setting.has_value)
		return false;
	if (index < p->count)
		return action_main_command(a, member_to_set(a, index)->node_id, out);
	member = member_to_rewrite(a, m, index - p->count);
	return member && ACTION_COMMAND(out, member->node_id, "CONFIG", "REWRITE");
}

/* --- the run: the end ------------------------------------------------------------------------- */

static void stop_at_error(struct action *a, const struct model *m, enum action_stage stage,
			  const char *why)
{
	char old[SENTENCE_BYTES / 2] = "";

	setting_append_old_values(a, m, old, sizeof(old));
	if (old[0])
		action_end(a, stage, "stopped, and no file was rewritten: %s. The old value was %s",
			   why, old);
	else
		action_end(a, stage, "nothing was changed: %s", why);
	setting_describe_result(a, m);
}

size_t setting_unknown_rewrites(const struct setting_plan *p)
{
	size_t count = 0;

	for (size_t i = 0; i < p->count; i++)
		count += p->members[i].progress == MEMBER_REWRITE_SENT;
	return count;
}

static enum action_stage final_stage(const struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;

	if (action_rewrite_policy(a, m) != REWRITE_REQUIRE)
		return ACTION_VERIFIED;
	if (p->rewrite_errors > 0)
		return ACTION_FAILED;
	return setting_unknown_rewrites(p) > 0 ? ACTION_UNKNOWN : ACTION_VERIFIED;
}

static void finish(struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;
	size_t unknown = setting_unknown_rewrites(p);
	char text[SENTENCE_BYTES], value[SETTING_TEXT_MAX];

	text_format(text, sizeof(text), "%s is %s on %zu of %zu server%s; it was ",
		    p->setting->name, setting_value_text(p->setting, &a->on.setting.value, value),
		    p->count, p->count + p->absent_count,
		    p->count + p->absent_count == 1 ? "" : "s");
	setting_append_old_values(a, m, text, sizeof(text));
	if (p->rewrite_errors > 0)
		text_append(text, sizeof(text), ". %zu file%s not rewritten (%s)",
			    p->rewrite_errors, p->rewrite_errors == 1 ? " was" : "s were",
			    p->rewrite_error);
	if (unknown > 0)
		text_append(text, sizeof(text), ". CONFIG REWRITE got no reply at %zu server%s",
			    unknown, unknown == 1 ? "" : "s");
	if (p->absent_count > 0)
		text_append(text, sizeof(text), ". Not changed: %s (no reply)", p->absent);
	action_end(a, final_stage(a, m), "%s", text);
	setting_describe_result(a, m);
}

/* --- the run: CONFIG GET ---------------------------------------------------------------------- */

static struct setting_member *member_to_read(const struct action *a)
{
	struct setting_plan *p = a->plan;

	if (!p || p->at >= p->count || action_is_over(a))
		return NULL;
	if (p->phase == SETTING_VERIFIES)
		return member_to_set(a, p->at);
	if (p->phase == SETTING_READS || (p->phase == SETTING_REREADS && a->stage == ACTION_SENT))
		return &p->members[p->at];
	return NULL;
}

static bool setting_next_query(struct action *a, const struct model *m, int64_t now_ms,
			       struct action_query *out)
{
	const struct setting_plan *p = a->plan;
	const struct setting_member *member = member_to_read(a);

	(void)m, (void)now_ms;
	if (member)
		*out = (struct action_query){.node_id = member->node_id,
					     .parser = READS_SETTING,
					     .argv = {"CONFIG", "GET", p->setting->name}};
	return member != NULL;
}

/* False: `why` explains the failure. */
static bool read_value(const struct data_setting *s, const char *server,
		       const struct query_reply *r, struct setting_value *out,
		       char why[static SENTENCE_BYTES])
{
	if (r->answer == ANSWER_OK && setting_value_of(s, r->settings, out))
		return true;
	if (r->answer == ANSWER_OK)
		text_format(why, SENTENCE_BYTES, "%s does not report %s", server, s->name);
	else if (r->error == ERROR_NOPERM)
		text_format(why, SENTENCE_BYTES,
			    "the user lacks +config|get at %s: grant it with ACL SETUSER", server);
	else if (r->error == ERROR_UNKNOWN_COMMAND)
		text_format(why, SENTENCE_BYTES,
			    "CONFIG is renamed or disabled at %s: change %s in its configuration "
			    "file, or through your provider",
			    server, s->name);
	else
		text_format(why, SENTENCE_BYTES, "CONFIG GET failed at %s: %s", server, r->why);
	return false;
}

/* Returns true if the phase has reached every member. */
static bool advance(struct setting_plan *p, enum setting_phase next)
{
	if (++p->at < p->count)
		return false;
	p->at = 0;
	p->phase = next;
	return true;
}

/* `why` is NULL if the member has reported its value. An earlier obstacle remains the reason. */
static void show_reading(struct action *a, const struct model *m, struct setting_member *member,
			 const char *why, int64_t now_ms)
{
	bool is_open = a->sheet.state != SHEET_BLOCKED;

	if (!why)
		member->progress = MEMBER_READ;
	advance(a->plan, SETTING_REREADS);
	if (is_open && why) {
		action_block(a, "%s", why);
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s", why);
	}
	if (is_open)
		a->sheet.state = why ? SHEET_BLOCKED : setting_awaits(a);
	action_brief_again(a, m, now_ms);
}

static void setting_query_replied(struct action *a, const struct model *m,
				  const struct query_reply *r, int64_t now_ms)
{
	struct setting_plan *p = a->plan;
	struct setting_member *member = member_to_read(a);
	char why[SENTENCE_BYTES], text[SETTING_TEXT_MAX];
	struct setting_value value;

	if (!member)
		return;
	const char *server = NAME_OF(m, member->node_id);
	bool is_read = read_value(p->setting, server, r, &value, why);
	bool verifies = p->phase == SETTING_VERIFIES;

	if (p->phase == SETTING_READS) {
		if (is_read)
			member->old = value;
		show_reading(a, m, member, is_read ? NULL : why, now_ms);
	} else if (!is_read) {
		stop_at_error(a, m, verifies ? ACTION_UNKNOWN : ACTION_FAILED, why);
	} else if (!setting_values_equal(&value, verifies ? &a->on.setting.value : &member->old)) {
		text_format(why, sizeof(why),
			    verifies ? "%s accepted the value, but reports %s"
				     : "%s has changed to %s since the dialog opened",
			    server, setting_value_text(p->setting, &value, text));
		stop_at_error(a, m, ACTION_FAILED, why);
	} else if (!verifies) {
		advance(p, SETTING_SETS);
	} else {
		member->progress = MEMBER_VERIFIED;
		p->phase = SETTING_SETS;
		advance(p, SETTING_REWRITES);
	}
}

/* --- the run: CONFIG SET and CONFIG REWRITE --------------------------------------------------- */

static bool setting_next_command(struct action *a, const struct model *m, int64_t now_ms,
				 struct action_command *out)
{
	const struct setting_plan *p = a->plan;
	char why[SENTENCE_BYTES];

	if (a->answered < a->command_count ||
	    (p->phase != SETTING_SETS && p->phase != SETTING_REWRITES))
		return false;
	if (setting_obstacle(a, m, now_ms, why))
		stop_at_error(a, m, ACTION_FAILED, why);
	else if (action_next_command(a, m, now_ms, out))
		return true;
	else
		finish(a, m);
	return false;
}

static void set_replied(struct action *a, const struct model *m, struct setting_member *member,
			const struct action_reply *reply)
{
	struct setting_plan *p = a->plan;
	char why[SENTENCE_BYTES];

	if (reply->answer != ANSWER_REFUSED)
		member->progress = MEMBER_SENT;
	if (reply->answer == ANSWER_OK) {
		p->phase = SETTING_VERIFIES;
		return;
	}
	text_format(why, sizeof(why), "CONFIG SET %s at %s: %s%s", action_reply_verb(reply),
		    NAME_OF(m, member->node_id),
		    reply->error == ERROR_NOPERM ? "the user lacks +config|set: " : "",
		    reply->text);
	stop_at_error(a, m, reply->answer == ANSWER_REFUSED ? ACTION_REFUSED : ACTION_UNKNOWN, why);
}

static void setting_command_replied(struct action *a, const struct model *m, size_t index,
				    const struct action_reply *reply, int64_t now_ms)
{
	struct setting_plan *p = a->plan;
	struct setting_member *member =
	    index < p->count ? member_to_set(a, index) : member_to_rewrite(a, m, index - p->count);

	a->answered++;
	a->replied_ms = now_ms;
	if (index < p->count)
		set_replied(a, m, member, reply);
	else if (member && reply->answer == ANSWER_OK)
		member->progress = MEMBER_REWRITTEN;
	else if (member && action_reply_is_missing(reply))
		member->progress = MEMBER_REWRITE_SENT;
	else if (member && p->rewrite_errors++ == 0)
		text_format(p->rewrite_error, sizeof(p->rewrite_error), "%s: %s%s",
			    NAME_OF(m, member->node_id),
			    reply->error == ERROR_NOPERM ? "the user lacks +config|rewrite: " : "",
			    reply->text);
}

/* --- its hooks -------------------------------------------------------------------------------- */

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
