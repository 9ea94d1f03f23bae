/* Decides when to request which settings with CONFIG GET: see model/node_settings.h. */
#include "io/poll/watch_private.h"

#include <string.h>

#include "base/buf.h"
#include "base/clock.h"
#include "model/load/load.h"
#include "model/node_settings.h"
#include "model/server_kind.h"

#define WANTED_MS                  10000
#define ALL_INTERVAL_MS            4500
#define COMPARED_INTERVAL_MS       30000
#define COMPARED_LARGE_INTERVAL_MS 600000
#define REWRITES_INTERVAL_MS       60000
#define UNSAVED_INTERVAL_MS        3000
#define DENIED_RETRY_MS            600000 /* each denial adds to the server's ACL LOG */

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
	/* Outside a round, ACL USERS is a request of watch_users.c. */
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
