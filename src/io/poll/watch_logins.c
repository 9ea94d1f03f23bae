/*
 * Polls a group's ACL rules and, only where it has those, the members' login for replication and the
 * commands that they lack: see model/node_settings.h.
 *
 * With min-replicas-to-write, one outdated masterauth stops all writes after a switchover. So a
 * switchover reads these even where watching does not, and the model forgets them afterwards.
 */
#include "io/poll/watch_private.h"

#include <string.h>

#include "model/acl_rights.h"
#include "model/logins.h"
#include "base/clock.h"
#include "base/mem.h"
#include "io/redis/acl_rules.h"
#include "io/redis/parse.h"
#include "model/load/load.h"

#define MISMATCH_INTERVAL_MS 5000 /* an operator may be changing the passwords */
#define DIALOG_INTERVAL_MS   2000
#define KEPT_MS              5000 /* after the end of a switchover */

static enum acl_comparison comparison_of(const struct entry *e, const struct node *n)
{
	const struct watch_config *c = &e->watch->config;
	const struct deployment *d = model_deployment(c->model, n->deployment_id);

	return d && d->profile < c->profile_count ? c->profiles[d->profile].acl_comparison
						  : COMPARE_ACLS_UNSET;
}

static bool may_have_acl_list(const struct entry *e, const struct node *n)
{
	return !e->acl_list_refused && node_version_from(n, 6, 0);
}

static bool is_administrator(const struct entry *e, const struct node *n)
{
	return n->config_refused != ERROR_NOPERM && strcmp(link_user(e->link), "default") == 0;
}

/* Predicts whether ACL LIST is allowed. Trying it, or querying the user's permissions, could add a
 * denial to the server's ACL LOG. */
static bool is_always_compared(const struct entry *e, const struct node *n)
{
	return may_have_acl_list(e, n) &&
	       (comparison_of(e, n) == COMPARE_ACLS_YES || is_administrator(e, n));
}

static bool is_read_for_switchover(const struct entry *e)
{
	return model_now_ms(e->watch->config.model) < e->switchover_until_ms;
}

/* A cluster promotes without a command. Only a restart renames one. */
static void ask_commands(struct entry *e, const struct node *n)
{
	if (n->info.mode != MODE_CLUSTER && !e->has_asked_commands)
		e->has_asked_commands = link_ask(e->link, ASK_ACL_RULES, ARG_ROLE_COMMANDS, 0);
}

static void ask_logins(struct entry *e, const struct node *n)
{
	bool lists_acl = may_have_acl_list(e, n);

	if (link_has_pending(e->link, ASK_ACL_RULES) ||
	    !(lists_acl ? watch_ask_once(e, ASK_ACL_RULES)
			: link_ask(e->link, ASK_ACL_RULES, ARG_REQUIRED_PASSWORD, 0)))
		return;
	e->logins_ms = model_now_ms(e->watch->config.model);
	if (n->config_refused == ERROR_NONE)
		link_ask(e->link, ASK_ACL_RULES, ARG_REPLICATION_LOGIN, 0);
	/* For any other user, its rules show whether that is allowed. */
	if (lists_acl && is_administrator(e, n))
		ask_commands(e, n);
}

void watch_ask_acl_rules(struct entry *e, const struct node *n)
{
	if (is_always_compared(e, n))
		ask_logins(e, n);
}

/* --- for a switchover ------------------------------------------------------------------------- */

static bool needs_replicas_to_write(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (node_answers(n) && n->info.good_replicas != FACT_UNKNOWN)
			return true;
	return false;
}

void watch_read_logins(struct watch *w, uint32_t group_id)
{
	const struct model *m = w->config.model;
	const struct group *g = model_group(m, group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (!master || !node_answers(master) || !needs_replicas_to_write(m, g))
		return;
	FOR_EACH_MEMBER(n, m, g) {
		struct entry *e = watch_find_up(w, n->id);

		if (!e || !node_answers(n) || n->config_refused != ERROR_NONE ||
		    comparison_of(e, n) == COMPARE_ACLS_NO)
			continue;
		e->switchover_until_ms = model_now_ms(m) + KEPT_MS;
		ask_logins(e, n);
	}
}

void watch_keep_logins(struct watch *w, uint32_t group_id)
{
	const struct model *m = w->config.model;

	FOR_EACH_MEMBER(n, m, model_group(m, group_id)) {
		struct entry *e = watch_find_entry(w, n->id);

		if (e && e->switchover_until_ms != 0)
			e->switchover_until_ms = model_now_ms(m) + KEPT_MS;
	}
}

bool watch_awaits_logins(const struct watch *w, uint32_t group_id)
{
	const struct model *m = w->config.model;

	FOR_EACH_MEMBER(n, m, model_group(m, group_id)) {
		const struct entry *e = watch_find_up(w, n->id);

		if (e && is_read_for_switchover(e) &&
		    (link_has_pending(e->link, ASK_ACL_RULES) ||
		     link_has_pending(e->link, ASK_APPLICATIONS)))
			return true;
	}
	return false;
}

/* Nothing would keep them current. A list without rules deletes the logins too. */
static void forget_logins(struct entry *e)
{
	const struct reply nothing = {.type = REPLY_STRING, .str = ""};
	struct observation obs = {
	    .question = ASK_ACL_RULES, .node_id = e->id, .raw = &nothing, .rtt_us = -1};

	obs.sent_ms = obs.recv_ms = clock_mono_ms();
	obs.wall_ms = clock_wall_ms();
	parse_reply(e->watch->parser, &nothing, &obs);
	watch_give(e->watch, &obs);
}

static void end_switchover(struct entry *e, const struct node *n)
{
	if (e->switchover_until_ms == 0 || is_read_for_switchover(e) ||
	    link_has_pending(e->link, ASK_ACL_RULES))
		return;
	e->switchover_until_ms = 0;
	if (!is_always_compared(e, n))
		forget_logins(e);
}

/* --- reading them again ----------------------------------------------------------------------- */

/* Skips a member whose rules redoubt does not have. A switchover reads again only what differs. */
static void ask_again(struct watch *w, const struct node *n, int64_t interval_ms)
{
	struct entry *e = watch_find_up(w, n->id);

	if (!e || !node_answers(n) || model_now_ms(w->config.model) - e->logins_ms < interval_ms)
		return;
	if (is_read_for_switchover(e) && e->logins_differ)
		ask_logins(e, n);
	else if (node_settings_of(n)->acl_rules)
		watch_ask_acl_rules(e, n);
}

void watch_want_logins(struct watch *w, uint32_t group_id)
{
	const struct group *g = model_group(w->config.model, group_id);

	FOR_EACH_MEMBER(n, w->config.model, g)
		ask_again(w, n, DIALOG_INTERVAL_MS);
}

void watch_recheck_logins(struct entry *e, const struct node *n)
{
	const struct model *m = e->watch->config.model;

	if (e->logins_differ && model_node_count(m) <= LOAD_MANY_NODES)
		ask_again(e->watch, n, MISMATCH_INTERVAL_MS);
	end_switchover(e, n);
}

/* Sends the requests that confirm a difference at once, because --once waits only for pending ones. */
static void confirm_differences(struct watch *w, const struct group *g)
{
	const struct model *m = w->config.model;
	const struct node *master = model_node(m, g->master_id);
	bool differ = logins_differ(m, g);
	bool is_in_doubt = differ || logins_fail_with_master(m, g);
	struct entry *e;

	FOR_EACH_MEMBER(n, m, g) {
		if (!(e = watch_find_up(w, n->id)))
			continue;
		e->logins_differ = is_read_for_switchover(e) ? is_in_doubt : differ;
		if (is_in_doubt && e->logins_ms < logins_last_change_ms(m, g, n))
			ask_again(w, n, 0);
	}
	if (master && logins_rules_differ(m, master) && (e = watch_find_up(w, master->id)))
		watch_ask_applications(e);
}

/* --- replies ---------------------------------------------------------------------------------- */

void watch_note_logins(struct entry *e, const struct observation *obs)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	const struct group *g = n ? model_group(e->watch->config.model, n->group_id) : NULL;

	if (!n || !e->link)
		return;
	if (!obs->arg && e->acl_list_refused && is_read_for_switchover(e))
		link_ask(e->link, ASK_ACL_RULES, ARG_REQUIRED_PASSWORD, 0);
	if (obs->answer != ANSWER_OK)
		return;
	const char *own = obs->arg ? NULL : acl_rules_of(n, link_user(e->link));

	if (own && acl_allows(own, "@all @slow @connection command command|info"))
		ask_commands(e, n);
	if (g)
		confirm_differences(e->watch, g);
}

static void strip_login(struct entry *e, const struct reply *reply)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	const struct group *g = n ? model_group(m, n->group_id) : NULL;
	struct buf users = BUF_INIT;
	char name[SETTING_VALUE_BYTES];

	buf_addstr(&users, "default ");
	FOR_EACH_MEMBER(member, m, g)
		for (const char *rules = node_settings_of(member)->acl_rules;
		     acl_next_user(&rules, name);)
			buf_addf(&users, "%s ", name);
	if (g && (node_settings_of(n)->acl_rules || e->switchover_until_ms != 0))
		acl_login_strip(&e->watch->picked, reply, buf_str(&users),
				e->watch->password_numbers);
	buf_free(&users);
}

const struct reply *watch_strip_acl_rules(struct entry *e, const char *arg,
					  const struct reply *reply, struct reply *out)
{
	struct watch *w = e->watch;

	if (reply->type == REPLY_ERROR) {
		enum server_error error = error_classify(reply->str, reply->len);

		e->acl_list_refused |= !arg && error != ERROR_BUSY && error != ERROR_LOADING;
		return reply;
	}
	if (!w->password_numbers)
		w->password_numbers = mem_alloc(sizeof(*w->password_numbers));
	buf_reset(&w->picked);
	if (!arg)
		acl_rules_strip(&w->picked, reply, w->password_numbers);
	else if (strcmp(arg, ARG_REPLICATION_LOGIN) == 0)
		strip_login(e, reply);
	else if (strcmp(arg, ARG_REQUIRED_PASSWORD) == 0)
		acl_required_password_strip(&w->picked, reply, w->password_numbers);
	else
		acl_commands_strip(&w->picked, reply);
	*out =
	    (struct reply){.type = REPLY_STRING, .str = buf_str(&w->picked), .len = w->picked.len};
	return out;
}
