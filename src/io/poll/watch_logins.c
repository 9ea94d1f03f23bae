/* Polls a group's ACL rules and, only where it has those, the members' login for replication and the
 * commands that they lack: see model/node_settings.h. */
#include "io/poll/watch_private.h"

#include <string.h>

#include "model/acl_rights.h"
#include "model/logins.h"
#include "base/mem.h"
#include "io/redis/acl_rules.h"
#include "io/redis/parse.h"
#include "model/load/load.h"

#define MISMATCH_INTERVAL_MS 5000 /* an operator may be changing the passwords */
#define DIALOG_INTERVAL_MS   2000

/* Predicts whether ACL LIST is allowed. Trying it, or querying the user's permissions, could add a
 * denial to the server's ACL LOG. */
static bool may_list_acl(const struct entry *e, const struct node *n, const struct deployment *d)
{
	const struct watch_config *c = &e->watch->config;

	if (e->acl_list_refused || !node_version_from(n, 6, 0))
		return false;
	return (d->profile < c->profile_count && c->profiles[d->profile].compares_acls) ||
	       (n->config_refused != ERROR_NOPERM && strcmp(link_user(e->link), "default") == 0);
}

/* A cluster promotes without a command. Only a restart renames one. */
static void ask_commands(struct entry *e, const struct node *n)
{
	if (n->info.mode != MODE_CLUSTER && !e->has_asked_commands)
		e->has_asked_commands = link_ask(e->link, ASK_ACL_RULES, ARG_ROLE_COMMANDS, 0);
}

void watch_ask_acl_rules(struct entry *e, const struct node *n, const struct deployment *d)
{
	if (!may_list_acl(e, n, d) || !watch_ask_once(e, ASK_ACL_RULES))
		return;
	e->logins_ms = model_now_ms(e->watch->config.model);
	if (n->config_refused == ERROR_NONE)
		link_ask(e->link, ASK_ACL_RULES, ARG_REPLICATION_LOGIN, 0);
	/* For any other user, its rules show whether that is allowed. */
	if (n->config_refused != ERROR_NOPERM && strcmp(link_user(e->link), "default") == 0)
		ask_commands(e, n);
}

/* --- reading them again ----------------------------------------------------------------------- */

/* Skips a member whose rules redoubt does not have. */
static void ask_again(struct watch *w, const struct node *n, int64_t interval_ms)
{
	const struct model *m = w->config.model;
	struct entry *e = watch_find_up(w, n->id);

	if (e && node_answers(n) && node_settings_of(n)->acl_rules &&
	    model_now_ms(m) - e->logins_ms >= interval_ms)
		watch_ask_acl_rules(e, n, model_deployment(m, n->deployment_id));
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
		e->logins_differ = differ;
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

	if (!n || !e->link || obs->answer != ANSWER_OK)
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

	FOR_EACH_MEMBER(member, m, g)
		for (const char *rules = node_settings_of(member)->acl_rules;
		     acl_next_user(&rules, name);)
			buf_addf(&users, "%s ", name);
	if (g && node_settings_of(n)->acl_rules)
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
	else
		acl_commands_strip(&w->picked, reply);
	*out =
	    (struct reply){.type = REPLY_STRING, .str = buf_str(&w->picked), .len = w->picked.len};
	return out;
}
