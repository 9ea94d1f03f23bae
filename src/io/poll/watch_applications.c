/* When a data node is asked about its clients: while somebody looks at them, and where a problem needs a name. */
#include "config.h"
#include "io/poll/watch_private.h"

#include "base/clock.h"
#include "model/clients/client_errors.h"
#include "model/load/load.h"
#include "analysis/load/slow_clients.h"
#include "io/redis/applications.h"
#include "io/redis/client_list_parse.h"

#define EVERY_MS        10000
#define REQUESTS_MS     1000 /* a key that is held down asks no more often */
#define LOOKED_AT_MS    3000
#define MONITOR_LOOK_MS 8000
#define BARRED_MS       600000 /* each refusal is an entry in the ACL LOG there */

static bool is_due(const struct node *n, int64_t every_ms)
{
	const struct clients *c = n->clients;

	if (!c || c->answered_ms == 0)
		return true;
	if (c->refused == ERROR_NOPERM || c->refused == ERROR_UNKNOWN_COMMAND)
		every_ms = BARRED_MS;
	return clock_mono_ms() - c->answered_ms >= every_ms;
}

static bool is_looked_at(const struct watch *w, const struct node *n)
{
	const struct clients *c = node_clients(n);
	int64_t now_ms = clock_mono_ms();

	if (n->id != w->clients_of || now_ms >= w->clients_until_ms ||
	    n->info.connected_clients > CLIENTS_LISTED_MAX)
		return false;
	if (n->clients && n->clients->refused != ERROR_NONE)
		return is_due(n, EVERY_MS);
	return !c || (now_ms - c->listed_ms >= EVERY_MS &&
		      now_ms - c->listed_ms >= clients_list_pause_ms(n));
}

/* A list of MONITORs alone is an answer too, but costs next to nothing: the pause counts from the last whole one. */
static bool is_needed(const struct node *n, enum client_list_need need)
{
	const struct clients *c = node_clients(n);
	int64_t pause_ms;

	if (need == NEEDS_NO_LIST || client_list_is_long(n))
		return false;
	pause_ms = clients_list_pause_ms(n) + (need == NEEDS_LIST_NOW ? 0 : EVERY_MS);
	if (n->clients && n->clients->refused != ERROR_NONE)
		return is_due(n, pause_ms);
	return !c || clock_mono_ms() - c->listed_ms >= pause_ms;
}

/* Valkey 9 filters the list, which then costs next to nothing. */
static void ask_monitors(struct entry *e, const struct node *n)
{
	enum client_list_need need = client_list_need_for_monitors(n);

	if (!n->info.valkey || !node_version_from(n, 9, 0)) {
		if (is_needed(n, need))
			watch_ask_once(e, ASK_APPLICATIONS);
	} else if (need != NEEDS_NO_LIST && !link_has_pending(e->link, ASK_APPLICATIONS) &&
		   is_due(n, need == NEEDS_LIST_NOW ? 0 : EVERY_MS)) {
		link_ask(e->link, ASK_APPLICATIONS, "monitors", 0);
	}
}

void watch_ask_applications(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	const struct script *script = n ? node_script(n) : NULL;

	if (script && script->kind == SCRIPT_FUNCTION && !script->was_asked)
		watch_ask_once(e, ASK_FUNCTION);
	if (!n || n->is_sentinel || !node_answers(n) || !e->link)
		return;
	if (is_looked_at(e->watch, n) || is_needed(n, client_list_need_for_growth(n)) ||
	    is_needed(n, client_list_need_for_load(n)) ||
	    is_needed(n, client_list_need_for_users(e->watch->config.model, n)) ||
	    (!e->watch->config.low_bandwidth && is_needed(n, client_list_need_for_scripts(n))))
		watch_ask_once(e, ASK_APPLICATIONS);
	ask_monitors(e, n);
}

/* Only commandstats show a MONITOR, and a calm master is asked for them once a minute. A new connection may be one. */
void watch_look_for_monitor(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);

	if (!n || !n->load || !node_answers(n) || e->watch->config.low_bandwidth)
		return;
	if (e->connections == 0 || link_has_pending(e->link, ASK_COMMANDS) ||
	    (n->info.connections_received != e->connections &&
	     clock_mono_ms() - n->load->asked_ms >= MONITOR_LOOK_MS &&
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
	w->clients_until_ms = clock_mono_ms() + LOOKED_AT_MS;
	if (on_request && (!n->clients || clock_mono_ms() - n->clients->answered_ms >= REQUESTS_MS))
		watch_ask_once(e, ASK_APPLICATIONS);
	else
		watch_ask_applications(e);
}

const struct reply *watch_pick_applications(struct entry *e, const struct reply *reply,
					    struct reply *out)
{
	struct buf *picked = &e->watch->picked;
	struct client_list_reply census = {0};

	if (reply->type == REPLY_ERROR)
		return reply;
	buf_reset(picked);
	if (watch_read_clients(e->watch, e->id, reply, &census))
		applications_summarize(picked, &census);
	client_list_done(&census);
	*out = (struct reply){.type = REPLY_STRING, .str = buf_str(picked), .len = picked->len};
	return out;
}

/* Of FUNCTION STATS only the name is read: the rest has the arguments of the call. */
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
