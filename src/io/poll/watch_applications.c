/* Requests CLIENT LIST while a node's clients are on the screen, or to find the client behind a
 * problem. */
#include "analysis/clients/client_recovery.h"
#include "io/poll/watch_private.h"

#include "base/clock.h"
#include "model/clients/client_errors.h"
#include "model/load/load.h"
#include "analysis/load/slow_clients.h"
#include "io/redis/applications.h"
#include "io/redis/client_list_parse.h"

#define POLL_INTERVAL_MS  10000
#define MANUAL_REFRESH_MS 1000 /* minimum interval, even if the key is held down */
#define VIEW_TIMEOUT_MS   3000
#define MONITOR_CHECK_MS  8000
#define DENIED_RETRY_MS   600000 /* each denial adds to the server's ACL LOG */

static bool is_due(const struct node *n, int64_t interval_ms)
{
	const struct clients *c = n->clients;

	if (!c || c->answered_ms == 0)
		return true;
	if (c->refused == ERROR_NOPERM || c->refused == ERROR_UNKNOWN_COMMAND)
		interval_ms = DENIED_RETRY_MS;
	return clock_mono_ms() - c->answered_ms >= interval_ms;
}

static bool view_needs_refresh(const struct watch *w, const struct node *n)
{
	const struct clients *c = node_clients(n);
	int64_t now_ms = clock_mono_ms();

	if (n->id != w->clients_of || now_ms >= w->clients_until_ms ||
	    n->info.connected_clients > CLIENTS_LISTED_MAX)
		return false;
	if (n->clients && n->clients->refused != ERROR_NONE)
		return is_due(n, POLL_INTERVAL_MS);
	return !c || (now_ms - c->listed_ms >= POLL_INTERVAL_MS &&
		      now_ms - c->listed_ms >= clients_list_pause_ms(n));
}

/* The interval counts from the last full list; cheap lists of only MONITOR clients do not count. */
static bool is_needed(const struct node *n, enum client_list_need need)
{
	const struct clients *c = node_clients(n);
	int64_t pause_ms;

	if (need == NEEDS_NO_LIST || client_list_is_long(n))
		return false;
	pause_ms = clients_list_pause_ms(n) + (need == NEEDS_LIST_NOW ? 0 : POLL_INTERVAL_MS);
	if (n->clients && n->clients->refused != ERROR_NONE)
		return is_due(n, pause_ms);
	return !c || clock_mono_ms() - c->listed_ms >= pause_ms;
}

/* Valkey 9 can list only the MONITOR clients, which is cheap. Other servers send the full list. */
static void request_monitors(struct entry *e, const struct node *n)
{
	enum client_list_need need = client_list_need_for_monitors(n);

	if (!n->info.valkey || !node_version_from(n, 9, 0)) {
		if (is_needed(n, need))
			watch_ask_once(e, ASK_APPLICATIONS);
	} else if (need != NEEDS_NO_LIST && !link_has_pending(e->link, ASK_APPLICATIONS) &&
		   is_due(n, need == NEEDS_LIST_NOW ? 0 : POLL_INTERVAL_MS)) {
		link_ask(e->link, ASK_APPLICATIONS, "monitors", 0);
	}
}

static bool check_needs_list(const struct watch *w, const struct node *n)
{
	if (is_needed(n, client_list_need_for_growth(n)) ||
	    is_needed(n, client_list_need_for_load(n)) ||
	    is_needed(n, client_list_need_for_users(w->config.model, n)))
		return true;
	if (w->config.low_bandwidth)
		return false;
	return is_needed(n, client_list_need_for_scripts(n)) ||
	       client_recovery_needs_list(w->config.model, n);
}

void watch_ask_applications(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	const struct script *script = n ? node_script(n) : NULL;

	if (script && script->kind == SCRIPT_FUNCTION && !script->name_requested)
		watch_ask_once(e, ASK_FUNCTION);
	if (!n || n->is_sentinel || !node_answers(n) || !e->link)
		return;
	if (view_needs_refresh(e->watch, n) || check_needs_list(e->watch, n))
		watch_ask_once(e, ASK_APPLICATIONS);
	request_monitors(e, n);
}

/* Requests commandstats early after a new connection, which may be a MONITOR client. Only
 * commandstats show MONITOR, and a healthy master is otherwise queried once a minute. */
void watch_look_for_monitor(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);

	if (!n || !n->load || !node_answers(n) || e->watch->config.low_bandwidth)
		return;
	if (e->connections == 0 || link_has_pending(e->link, ASK_COMMANDS) ||
	    (n->info.connections_received != e->connections &&
	     clock_mono_ms() - n->load->polled_ms >= MONITOR_CHECK_MS &&
	     watch_ask_once(e, ASK_COMMANDS)))
		e->connections = n->info.connections_received;
}

void watch_want_clients(struct watch *w, uint32_t node_id, bool on_request)
{
	const struct node *n = model_node(w->config.model, node_id);
	struct entry *e = n ? watch_find_up(w, n->id) : NULL;

	if (!e || n->is_sentinel)
		return;
	w->clients_of = n->id;
	w->clients_until_ms = clock_mono_ms() + VIEW_TIMEOUT_MS;
	if (on_request &&
	    (!n->clients || clock_mono_ms() - n->clients->answered_ms >= MANUAL_REFRESH_MS) &&
	    !link_has_pending(e->link, ASK_APPLICATIONS))
		link_ask(e->link, ASK_APPLICATIONS, NULL,
			 0); /* the operator's request never yields */
	else
		watch_ask_applications(e);
}

const struct reply *watch_pick_applications(struct entry *e, const struct reply *reply,
					    struct reply *out)
{
	struct buf *picked = &e->watch->picked;
	struct client_list_reply list = {0};

	if (reply->type == REPLY_ERROR)
		return reply;
	buf_reset(picked);
	if (watch_read_clients(e->watch, e->id, reply, &list))
		applications_summarize(picked, &list);
	client_list_done(&list);
	*out = (struct reply){.type = REPLY_STRING, .str = buf_str(picked), .len = picked->len};
	return out;
}

/* Extracts only the function's name from FUNCTION STATS, because the call's arguments are user
 * data. */
const struct reply *watch_pick_function(const struct reply *reply, struct reply *out)
{
	const struct reply *running = reply_value(reply, "running_script");
	const struct reply *name = running ? reply_value(running, "name") : NULL;

	if (reply->type == REPLY_ERROR)
		return reply;
	*out = name && name->type == REPLY_STRING ? *name
						  : (struct reply){.type = REPLY_STRING, .str = ""};
	return out;
}
