/* Polls non-secret settings and ACL user names on demand: see model/maintenance/node_settings.h. */
#include "config.h"
#include "io/poll/watch_private.h"

#include "base/clock.h"
#include "model/maintenance/node_settings.h"

#define WANTED_MS        10000
#define POLL_INTERVAL_MS 4500
#define DENIED_RETRY_MS  600000 /* each denial adds to the server's ACL LOG */

static bool is_wanted(const struct watch *w, const struct node *n, int64_t now_ms)
{
	return now_ms < w->settings_until_ms && n && n->info_at_ms != 0 && !n->is_sentinel &&
	       (w->settings_of == 0 || w->settings_of == n->deployment_id);
}

static bool send_request(struct entry *e, enum question q, const char *name)
{
	if (!link_ask(e->link, q, name, 0))
		return false;
	e->asked |= QUESTION_BIT(q);
	return true;
}

/* Before 7.0, CONFIG GET accepts one name, and commandstats do not count subcommands separately. */
static bool request_values(struct entry *e, const struct node *n)
{
	if (server_config_gets_multiple(n))
		return send_request(e, ASK_SETTINGS, NULL) && send_request(e, ASK_UNWRITTEN, NULL);
	for (size_t i = 0; settings_name(i); i++)
		if (!send_request(e, ASK_SETTINGS, settings_name(i)))
			return false;
	return true;
}

void watch_ask_settings(struct entry *e)
{
	const struct watch *w = e->watch;
	const struct node *n;
	int64_t now_ms;

	if (w->settings_until_ms == 0 || !e->link || !link_is_up(e->link))
		return;
	n = model_node(w->config.model, e->id);
	now_ms = clock_mono_ms();
	if (!is_wanted(w, n, now_ms) || link_has_pending(e->link, ASK_USERS) ||
	    (e->asked & QUESTION_BIT(ASK_SETTINGS) && now_ms < e->settings_ms))
		return;
	e->settings_ms = now_ms + POLL_INTERVAL_MS;
	e->settings_round = true;
	if (request_values(e, n))
		send_request(e, ASK_USERS, NULL);
}

/* Backs off after NOPERM, unless the denied request was the ACL USERS that watch_users.c sends. */
void watch_note_settings(struct entry *e, const struct observation *obs)
{
	if (e->settings_round && obs->answer == ANSWER_REFUSED && obs->error == ERROR_NOPERM)
		e->settings_ms = clock_mono_ms() + DENIED_RETRY_MS;
	e->settings_round &= obs->question != ASK_USERS;
}

void watch_want_settings(struct watch *w, uint32_t deployment_id)
{
	int64_t now_ms = clock_mono_ms();
	bool is_active = now_ms < w->settings_until_ms;

	w->settings_of = is_active && w->settings_of != deployment_id ? 0 : deployment_id;
	w->settings_until_ms = now_ms + WANTED_MS;
	for (size_t i = 0; !is_active && i < w->entry_count; i++)
		watch_ask_settings(w->entries[i]);
}
