/* Decides when to request which parts of a server's configuration: its settings, ACL users and
 * rules. See model/node_settings.h. */
#include <string.h>

#include "base/buf.h"
#include "base/clock.h"
#include "base/mem.h"
#include "io/poll/watch_private.h"
#include "io/redis/acl_rules.h"
#include "io/redis/parse.h"
#include "model/acl_rights.h"
#include "model/acl_users.h"
#include "model/clients/client_errors.h"
#include "model/load/load.h"
#include "model/logins.h"
#include "model/node_settings.h"
#include "model/server_kind.h"

/* --- the ACL user names of a master and its replicas: see model/acl_users.h ------------------- */

#define USERS_INTERVAL_MS 30000
#define USERS_DIFFER_MS   3000 /* an operator may be adding the missing user */

void watch_ask_users(struct entry *e)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	int64_t now_ms = model_now_ms(m), age_ms = now_ms - e->users_ms;

	if (!n || !acl_users_need_poll(m, n))
		return;
	if (e->users_ms != 0 && age_ms < USERS_INTERVAL_MS &&
	    (age_ms < USERS_DIFFER_MS ||
	     !(acl_users_differ(m, n) ||
	       (client_errors_of(n, FAULT_WRONG_PASSWORD) && acl_users_lack_login(n)))))
		return;
	if (watch_ask_once(e, ASK_USERS))
		e->users_ms = now_ms;
}

/* Sends the follow-up requests immediately, because --once waits only for pending requests. */
void watch_note_users(struct entry *e, bool is_barred)
{
	struct watch *w = e->watch;
	const struct node *n = model_node(w->config.model, e->id);
	const struct group *g = n ? model_group(w->config.model, n->group_id) : NULL;
	struct entry *other;

	if (is_barred)
		e->users_ms = clock_mono_ms() + DENIED_RETRY_MS;
	if (is_barred || !g || !acl_users_need_poll(w->config.model, n))
		return;
	for (size_t i = 0; i < g->member_count; i++)
		if ((other = watch_find_up(w, g->member_ids[i])))
			watch_ask_users(other);
	if ((other = watch_find_up(w, g->master_id)))
		watch_ask_applications(other);
}

/* --- ACL rules and logins --------------------------------------------------------------------- */

/*
 * Polls a group's ACL rules and, only where it has those, the members' login for replication and the
 * commands that they lack: see model/node_settings.h.
 *
 * With min-replicas-to-write, one outdated masterauth stops all writes after a switchover. So a
 * switchover reads these even where watching does not, and the model forgets them afterwards.
 */

#define MISMATCH_INTERVAL_MS 5000 /* an operator may be changing the passwords */
#define DIALOG_INTERVAL_MS   2000
#define KEPT_MS              5000 /* after the end of a switchover */
#define CONFIRMED_AT_ONCE    16 /* members; a larger group is compared once per turn of the loop */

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

static void watch_ask_acl_rules(struct entry *e, const struct node *n)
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
		    (e->has_new_logins || link_has_pending(e->link, ASK_ACL_RULES) ||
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

/* Polls more often while the logins in n's group differ. */
static void watch_recheck_logins(struct entry *e, const struct node *n)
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
		e->has_new_logins = false;
		e->logins_differ = is_read_for_switchover(e) ? is_in_doubt : differ;
		if (is_in_doubt && e->logins_ms < logins_last_change_ms(m, g, n))
			ask_again(w, n, 0);
	}
	if (master && logins_rules_differ(m, master) && (e = watch_find_up(w, master->id)))
		watch_ask_applications(e);
}

void watch_confirm_logins(struct watch *w)
{
	w->has_new_logins = false;
	for (size_t i = 0; i < w->entry_count; i++) {
		struct entry *e = w->entries[i];
		const struct node *n =
		    e->has_new_logins ? model_node(w->config.model, e->id) : NULL;
		const struct group *g = n ? model_group(w->config.model, n->group_id) : NULL;

		e->has_new_logins = false;
		if (g)
			confirm_differences(w, g);
	}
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
	if (g && g->member_count > CONFIRMED_AT_ONCE)
		e->has_new_logins = e->watch->has_new_logins = true;
	else if (g)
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

/* --- CONFIG GET ------------------------------------------------------------------------------- */

#define WANTED_MS                  10000
#define ALL_INTERVAL_MS            4500
#define COMPARED_INTERVAL_MS       30000
#define COMPARED_LARGE_INTERVAL_MS 600000
#define REWRITES_INTERVAL_MS       60000
#define UNSAVED_INTERVAL_MS        3000

static bool send_request(struct entry *e, enum question q, const char *name)
{
	if (!link_ask(e->link, q, name, 0))
		return false;
	e->asked |= QUESTION_BIT(q);
	return true;
}

/* Before 7.0, CONFIG GET accepts only one name. */
static bool request_scope(struct entry *e, const struct node *n, enum question q)
{
	const char *(*name)(size_t) = q == ASK_SETTINGS ? settings_name : compared_setting_name;

	if (server_config_gets_multiple(n))
		return send_request(e, q, NULL);
	for (size_t i = 0; name(i); i++)
		if (!send_request(e, q, name(i)))
			return false;
	return true;
}

/* --- settings that checks depend on ----------------------------------------------------------- */

static bool is_due(const struct entry *e, const struct node *n, enum server_config c,
		   int64_t now_ms)
{
	const struct model *m = e->watch->config.model;
	return (e->config_ms[c] == 0 ||
		now_ms - e->config_ms[c] >= server_config_poll_interval_ms(m, n, c)) &&
	       server_config_matters(m, n, c);
}

static void send_config_get(struct entry *e, struct buf *names)
{
	if (names->len > 0)
		send_request(e, ASK_CONFIG, names->data);
	buf_reset(names);
}

/* A setting with several values has consecutive rows in SERVER_CONFIG. */
static bool repeats_previous_name(unsigned c)
{
	return c > 0 && strcmp(server_config_name(c), server_config_name(c - 1)) == 0;
}

/* Sentinels send CONFIG REWRITE with each role change, so its result is checked immediately
 * then. */
static void request_rewrite_stats(struct entry *e, const struct node *n, int64_t now_ms)
{
	bool is_due = !(e->asked & QUESTION_BIT(ASK_REWRITES)) || n->role_ms > e->rewrites_ms ||
		      now_ms - e->rewrites_ms >= REWRITES_INTERVAL_MS;
	bool is_needed =
	    (is_due && server_config_needs_rewrite_check(n, e->rewrites_errors)) ||
	    (saved_role_needs_count(n) && now_ms - e->rewrites_ms >= UNSAVED_INTERVAL_MS);

	if (!is_needed || !watch_ask_once(e, ASK_REWRITES))
		return;
	e->rewrites_ms = now_ms;
	e->rewrites_errors = n->info.errors_err;
}

/* Called after each full INFO. Batches the names if the server supports that, up to MASTER_NAME_BYTES
 * per request, the link's limit for an argument. */
static void request_relevant(struct entry *e, const struct node *n, int64_t now_ms)
{
	struct buf names = BUF_INIT;

	request_rewrite_stats(e, n, now_ms);
	if (e->config_refused_ms != 0 && now_ms - e->config_refused_ms < DENIED_RETRY_MS)
		return;
	for (unsigned c = 0; c < CONFIG_COUNT; c++) {
		if (!is_due(e, n, c, now_ms))
			continue;
		e->config_ms[c] = now_ms;
		if (repeats_previous_name(c))
			continue;
		if (names.len + strlen(server_config_name(c)) + 1 >= MASTER_NAME_BYTES)
			send_config_get(e, &names);
		if (names.len > 0)
			buf_addch(&names, ' ');
		buf_addstr(&names, server_config_name(c));
		if (!server_config_gets_multiple(n))
			send_config_get(e, &names);
	}
	send_config_get(e, &names);
	buf_free(&names);
}

/* --- all settings, before restarts ------------------------------------------------------------ */

static bool is_wanted(const struct watch *w, const struct node *n, int64_t now_ms)
{
	return now_ms < w->settings_until_ms && n->info_at_ms != 0 && !n->is_sentinel &&
	       (w->settings_of == 0 || w->settings_of == n->deployment_id);
}

static void request_all(struct entry *e, const struct node *n, int64_t now_ms)
{
	if (!is_wanted(e->watch, n, now_ms) || link_has_pending(e->link, ASK_USERS) ||
	    (e->asked & QUESTION_BIT(ASK_SETTINGS) && now_ms < e->settings_ms))
		return;
	e->settings_ms = now_ms + ALL_INTERVAL_MS;
	e->settings_round = true;
	if (request_scope(e, n, ASK_SETTINGS) && send_request(e, ASK_UNWRITTEN, NULL))
		send_request(e, ASK_USERS, NULL);
}

/* --- settings that are compared within a group ------------------------------------------------ */

/* The members of a group are read together, so a change on all of them does not look like a
 * difference. */
static int64_t round_of(const struct model *m, const struct node *n, int64_t now_ms)
{
	if (model_node_count(m) <= LOAD_MANY_NODES)
		return 1 + now_ms / COMPARED_INTERVAL_MS;
	return 1 + (now_ms + (int64_t)n->group_id * 1000) / COMPARED_LARGE_INTERVAL_MS;
}

/* True if request_all keeps the compared settings current. */
static bool reads_all(const struct entry *e, const struct node *n, int64_t now_ms)
{
	return is_wanted(e->watch, n, now_ms + ALL_INTERVAL_MS) &&
	       e->asked & QUESTION_BIT(ASK_SETTINGS) && e->settings_ms <= now_ms + ALL_INTERVAL_MS;
}

static bool has_peers(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return n->info.role == ROLE_REPLICA || n->info.connected_slaves > 0 ||
	       (g && g->member_count > 1);
}

/* Waits for the first CONFIG GET, which shows whether that command is allowed. */
static void request_compared(struct entry *e, const struct node *n, int64_t now_ms)
{
	const struct model *m = e->watch->config.model;
	const struct deployment *d;
	bool has_values;

	if (!(e->done & QUESTION_BIT(ASK_CONFIG)) || e->compared_round == round_of(m, n, now_ms) ||
	    !node_answers(n))
		return;
	has_values = e->was_compared && node_settings_of(n)->values;
	bool is_alone = !has_peers(m, n) && !has_values && n->returned_ms == 0;

	/* A lone server is asked once, for the paths of its files. No round has the number -1. */
	if (is_alone && e->compared_round != 0)
		return;
	e->compared_round = is_alone ? -1 : round_of(m, n, now_ms);
	d = model_deployment(m, n->deployment_id);
	if (!d || deployment_provider(m, d) || program_counts_records(n->info.program))
		return;
	e->was_compared = !is_alone;
	if ((n->config_refused == ERROR_NONE || has_values) && !reads_all(e, n, now_ms) &&
	    !link_has_pending(e->link, ASK_COMPARED_SETTINGS))
		request_scope(e, n, ASK_COMPARED_SETTINGS);
	if (!is_alone)
		watch_ask_acl_rules(e, n);
}

/* --- entry points ----------------------------------------------------------------------------- */

static const struct node *connected_node(const struct entry *e)
{
	return e->link && link_is_up(e->link) ? model_node(e->watch->config.model, e->id) : NULL;
}

void watch_ask_settings(struct entry *e, enum question answered)
{
	const struct node *n = connected_node(e);
	int64_t now_ms = model_now_ms(e->watch->config.model);

	if (!n)
		return;
	if (answered != ASK_CONFIG && answered != ASK_INFO_BRIEF)
		request_relevant(e, n, now_ms);
	if (answered == ASK_INFO || answered == ASK_INFO_BRIEF)
		request_all(e, n, now_ms);
	request_compared(e, n, now_ms);
	watch_recheck_logins(e, n);
}

void watch_note_settings(struct entry *e, const struct observation *obs, bool is_barred)
{
	if (obs->question == ASK_CONFIG && is_barred)
		e->config_refused_ms = clock_mono_ms();
	/* Outside a round, ACL USERS is a request of watch_ask_users. */
	if (!e->settings_round || (obs->question != ASK_SETTINGS && obs->question != ASK_USERS))
		return;
	if (is_barred && obs->error == ERROR_NOPERM)
		e->settings_ms = clock_mono_ms() + DENIED_RETRY_MS;
	e->settings_round = obs->question != ASK_USERS;
}

bool watch_compared_is_pending(const struct entry *e)
{
	return link_has_pending(e->link, ASK_COMPARED_SETTINGS) ||
	       link_has_pending(e->link, ASK_ACL_RULES);
}

void watch_want_settings(struct watch *w, uint32_t deployment_id)
{
	int64_t now_ms = clock_mono_ms();
	bool is_active = now_ms < w->settings_until_ms;

	w->settings_of = is_active && w->settings_of != deployment_id ? 0 : deployment_id;
	w->settings_until_ms = now_ms + WANTED_MS;
	for (size_t i = 0; !is_active && i < w->entry_count; i++) {
		const struct node *n = connected_node(w->entries[i]);

		if (n)
			request_all(w->entries[i], n, now_ms);
	}
}

void watch_reread_settings(struct watch *w, uint32_t deployment_id)
{
	for (size_t i = 0; i < w->entry_count; i++) {
		struct entry *e = w->entries[i];
		const struct node *n = connected_node(e);

		if (!n || n->is_sentinel || n->deployment_id != deployment_id)
			continue;
		memset(e->config_ms, 0, sizeof(e->config_ms));
		e->compared_round = 0;
		watch_ask_once(e, ASK_INFO);
	}
}
