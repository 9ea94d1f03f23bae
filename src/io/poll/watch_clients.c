/* Requests a server's list of clients: for a caller, for the screen, or for a check. */
#include <stdlib.h>
#include <string.h>

#include "analysis/clients/client_recovery.h"
#include "analysis/load/slow_clients.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "io/poll/watch_private.h"
#include "io/redis/applications.h"
#include "io/redis/client_list_parse.h"
#include "model/clients/client_errors.h"
#include "model/clients/clients.h"
#include "model/load/load.h"

/* --- the commands in CLIENT LIST that redoubt does not know ----------------------------------- */

static bool contains(const struct span *names, size_t count, struct span name)
{
	for (size_t i = 0; i < count; i++)
		if (names[i].len == name.len && memcmp(names[i].at, name.at, name.len) == 0)
			return true;
	return false;
}

void watch_ask_about_commands(struct entry *e, const struct reply *list)
{
	const struct node *n = e && e->link ? model_node(e->watch->config.model, e->id) : NULL;
	struct span asked[DESCRIBED_COMMANDS_MAX];
	size_t count = 0;

	if (!n || n->is_sentinel || list->type != REPLY_STRING ||
	    clock_mono_ms() < e->command_info_ms || link_has_pending(e->link, ASK_COMMAND_INFO))
		return;
	for (struct span rest = {list->str, list->len};
	     rest.len > 0 && count < command_traits_room(n);) {
		struct span name = client_field(span_cut(&rest, '\n'), "cmd=");
		char arg[COMMAND_NAME_BYTES];

		if (!name.at || contains(asked, count, name) || !command_needs_description(n, name))
			continue;
		asked[count++] = name;
		text_format(arg, sizeof(arg), "%.*s", (int)name.len, name.at);
		link_ask(e->link, ASK_COMMAND_INFO, arg, 0);
	}
}

void watch_note_command_info(struct entry *e, bool is_barred)
{
	if (is_barred)
		e->command_info_ms = clock_mono_ms() + DENIED_RETRY_MS;
	else if (e->link && !link_has_pending(e->link, ASK_COMMAND_INFO))
		watch_ask_in_doubt(e);
}

/* --- for a caller ----------------------------------------------------------------------------- */

/* CLIENT LIST or another long reply. The reply does not enter the model. */

struct pending_client_list {
	struct pending_client_list *next;
	uint32_t token, tag, node_id;
	watch_census_done *done;
	watch_reply_done *on_reply; /* if set, replaces `done` and gets the unparsed reply */
	void *owner;
};

/* Unlinks the request before calling its callback, which may add a new request. */
static void complete_request(struct pending_client_list **slot,
			     const struct client_list_reply *clients, const char *why)
{
	struct pending_client_list *p = *slot;

	*slot = p->next;
	if (p->on_reply)
		p->on_reply(p->tag, NULL, why, p->owner);
	else
		p->done(p->tag, clients, why, p->owner);
	free(p);
}

static void complete_with_reply(struct pending_client_list **slot, const struct reply *reply)
{
	struct pending_client_list *p = *slot;

	*slot = p->next;
	p->on_reply(p->tag, reply, NULL, p->owner);
	free(p);
}

static void handle_client_list(struct watch *w, struct pending_client_list **slot,
			       const struct reply *reply)
{
	const struct node *n = model_node(w->config.model, (*slot)->node_id);
	struct client_list_reply clients = {0};
	char why[160] = "its reply is not a client list";

	watch_ask_about_commands(watch_find_up(w, (*slot)->node_id), reply);
	if (reply->type == REPLY_STRING && client_list_parse(&clients, n, reply->str, reply->len)) {
		complete_request(slot, &clients, NULL);
	} else {
		if (reply->type == REPLY_ERROR)
			text_clean(why, sizeof(why), reply->str, reply->len);
		complete_request(slot, NULL, why);
	}
	client_list_done(&clients);
}

bool watch_take_clients(struct watch *w, uint32_t token, const struct reply *reply,
			enum answer failure)
{
	struct pending_client_list **slot = &w->censuses;

	while (*slot && (*slot)->token != token)
		slot = &(*slot)->next;
	if (!*slot)
		return false;
	if (reply && (*slot)->on_reply)
		complete_with_reply(slot, reply);
	else if (reply)
		handle_client_list(w, slot, reply);
	else
		complete_request(
		    slot, NULL, failure == ANSWER_TIMEOUT ? "no reply in time" : "connection lost");
	return true;
}

/* Fails a node's pending requests, because closing a link invokes no callbacks. Restarts the scan
 * after each callback, which may have changed the list. */
void watch_abandon_censuses(struct watch *w, uint32_t node_id)
{
	struct pending_client_list **slot = &w->censuses;

	while (*slot) {
		if ((*slot)->node_id == node_id) {
			complete_request(slot, NULL, "connection closed");
			slot = &w->censuses;
		} else {
			slot = &(*slot)->next;
		}
	}
}

void watch_forget_censuses(struct watch *w)
{
	while (w->censuses) {
		struct pending_client_list *p = w->censuses;

		w->censuses = p->next;
		free(p);
	}
}

static struct pending_client_list *add_pending(struct entry *e, uint32_t tag, void *owner)
{
	struct watch *w = e->watch;
	struct pending_client_list *p = mem_alloc(sizeof(*p));

	*p = (struct pending_client_list){.next = w->censuses,
					  .token = w->last_token,
					  .tag = tag,
					  .node_id = e->id,
					  .owner = owner};
	w->censuses = p;
	return p;
}

bool watch_request_client_list(struct watch *w, uint32_t node_id, uint32_t tag,
			       watch_census_done *done, void *owner)
{
	static const char *const list[] = {"CLIENT", "LIST"};
	struct entry *e = watch_find_up(w, node_id);

	if (!e || !link_ask_argv(e->link, 2, list, ++w->last_token))
		return false;
	add_pending(e, tag, owner)->done = done;
	return true;
}

bool watch_ask_reply(struct watch *w, uint32_t node_id, const struct buf *command, uint32_t tag,
		     watch_reply_done *done, void *owner)
{
	struct entry *e = watch_find_up(w, node_id);

	if (!e || !link_ask_wire(e->link, command->data, command->len, ++w->last_token))
		return false;
	add_pending(e, tag, owner)->on_reply = done;
	return true;
}

bool watch_read_clients(const struct watch *w, uint32_t node_id, const struct reply *reply,
			struct client_list_reply *out)
{
	const struct entry *e = watch_find_entry(w, node_id);
	const struct node *n = model_node(w->config.model, node_id);

	*out = (struct client_list_reply){0};
	if (!reply->str ||
	    (!client_list_parse_all(out, n, reply->str, reply->len) && reply->len > 0))
		return false;
	if (e && e->link)
		link_mark_own(e->link, out);
	return true;
}

/* --- for the screen, or to find the client behind a problem ----------------------------------- */

#define POLL_INTERVAL_MS  10000
#define MANUAL_REFRESH_MS 1000 /* minimum interval, even if the key is held down */
#define VIEW_TIMEOUT_MS   3000
#define MONITOR_CHECK_MS  8000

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
