/*
 * disconnect, disconnect-stuck, end-monitor: send CLIENT KILL ID for each connection that matches
 * the target. The model's client list may be stale or truncated, so CLIENT LIST is sent when the
 * dialog opens, and again before closing. The run id is checked too, because a restarted server
 * reuses client ids.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "actions/commands/targeted.h"
#include "base/text.h"
#include "base/units.h"
#include "actions/endpoint/dialog.h"
#include "io/redis/client_list_parse.h"
#include "model/load/slow_calls.h"

#define DISCONNECT_WATCH_MS 10000 /* how long to watch whether the client reconnects */

enum disconnect_step {
	DISCONNECT_FINDS, /* lists the clients when the dialog opens */
	DISCONNECT_WAITS, /* waits for the operator's confirmation */
	DISCONNECT_CHECKS_CLIENTS,
	DISCONNECT_CHECKS_SERVER,
	DISCONNECT_CLOSES,
	DISCONNECT_WATCHES,
};

struct disconnect {
	enum disconnect_step step;
	int64_t step_ms;
	char id_text[24];
	size_t sent, answered, closed;
	/* Connections that match, but stay open because they may be another redoubt. */
	size_t spared;
	/* The selected connection is gone; `clients` have the same name and last command. */
	bool are_successors;
	size_t count;
	/* The connections to close, sorted by id; the final check drops those that have left. */
	struct client_entry clients[];
};

/* Formats "report at 10.0.0.7", or "3 clients" if they belong to different applications. */
#define DISCONNECT_CLIENTS_BYTES 140

#define AGE_SLACK_S 2 /* the ages of connections and slow log entries are whole seconds */

#define SHOWN_MAX 5

#define PENDING_MAX 64 /* half of a link's 128 pending commands; the rest is for polling */

/* --- which clients ---------------------------------------------------------------------------- */

static bool is_of_application(const struct action_target *target, const struct client_entry *c)
{
	return strcmp(c->name, target->name) == 0 &&
	       (!target->host[0] || strcmp(c->host, target->host) == 0) &&
	       (!target->user[0] || strcmp(c->user, target->user) == 0);
}

static bool is_target_connection(const struct action_target *target, const struct client_entry *c)
{
	if (c->port != target->port || strcmp(c->host, target->host) != 0)
		return false;
	if (target->client_id != 0)
		return c->id == target->client_id;
	/*
	 * The slow log's copy of a name may be cut. Connections over a Unix socket have no port
	 * that tells them apart.
	 */
	return strncmp(c->name, target->name, strlen(target->name)) == 0 &&
	       (target->port != 0 || strcmp(c->name, target->name) == 0);
}

static bool sent_the_command(const struct action_target *target, const struct client_entry *c)
{
	char typed[COMMAND_NAME_BYTES];

	command_display_name(typed, c->command, strlen(c->command));
	return target->command[0] && strcmp(typed, target->command) == 0;
}

/* True if c looks like a new connection of the target client. This requires a client name. */
static bool is_reconnected_target(const struct action_target *target, const struct client_entry *c)
{
	return target->kind == ACTION_TARGET_CONNECTION && target->name[0] &&
	       is_of_application(target, c) && sent_the_command(target, c);
}

static bool matches_target(const struct action_target *target, const struct client_entry *c)
{
	switch (target->kind) {
	case ACTION_TARGET_APPLICATION:
		return c->kind == CLIENT_APPLICATION && is_of_application(target, c);
	case ACTION_TARGET_CONNECTION:
		return is_target_connection(target, c) &&
		       (target->port != 0 || target->client_id != 0 || sent_the_command(target, c));
	case ACTION_TARGET_MONITORS:
		return c->kind == CLIENT_MONITOR &&
		       (!target->host[0] || is_of_application(target, c));
	case ACTION_TARGET_SLOW_READERS:
		return c->unread_bytes >= CLIENT_UNREAD_BYTES;
	case ACTION_TARGET_STUCK:
		return c->kind == CLIENT_APPLICATION && c->age_s >= target->min_age_s;
	case ACTION_TARGET_NONE:
		break;
	}
	return false;
}

/*
 * True for an unnamed client that polls INFO, as another redoubt does. It is closed only if
 * selected individually.
 */
static bool may_be_redoubt(const struct action_target *target, const struct client_entry *c)
{
	return (target->kind == ACTION_TARGET_APPLICATION || target->kind == ACTION_TARGET_STUCK) &&
	       !c->name[0] &&
	       (strcmp(c->command, "info") == 0 || strcmp(c->command, "cluster|info") == 0);
}

typedef bool client_test(const struct action_target *target, const struct client_entry *c);

static struct disconnect *collect_clients(struct action *a, const struct client_list_reply *list,
					  client_test *matches)
{
	struct disconnect *d = a->plan;

	d = a->plan = mem_realloc(d, sizeof(*d) + list->count * sizeof(d->clients[0]));
	for (const struct client_entry *c = list->clients; c < list->clients + list->count; c++) {
		if (!client_kind_may_be_closed(c->kind) || !matches(&a->on.aim, c))
			continue;
		if (may_be_redoubt(&a->on.aim, c))
			d->spared++;
		else
			d->clients[d->count++] = *c;
	}
	return d;
}

static bool is_protected(const struct action_target *target, const struct client_list_reply *list)
{
	for (size_t i = 0; target->kind <= ACTION_TARGET_CONNECTION && i < list->count; i++)
		if (!client_kind_may_be_closed(list->clients[i].kind) &&
		    (target->kind == ACTION_TARGET_CONNECTION
			 ? is_target_connection
			 : is_of_application)(target, &list->clients[i]))
			return true;
	return false;
}

static const char *disconnect_no_match_reason(const struct action *a,
					      const struct client_list_reply *list)
{
	const struct disconnect *d = a->plan;

	if (is_protected(&a->on.aim, list))
		return "that is a replica, a Sentinel or redoubt: these are never disconnected";
	if (a->on.aim.kind == ACTION_TARGET_STUCK && list->left_out == 0)
		return "no application is still connected from before the endpoint moved";
	if (d->spared > 0)
		return "they may be other redoubts: select a single connection";
	if (list->left_out > 0)
		return "it is not among the first 10,000 clients, and redoubt reads no more";
	if (a->on.aim.kind == ACTION_TARGET_MONITORS)
		return "no MONITOR runs there";
	return a->on.aim.kind == ACTION_TARGET_SLOW_READERS
		   ? "no client has 2 MB of unread replies now"
		   : "that client is not connected now";
}

/*
 * Returns the age in seconds of the latest slow log entry from the target's address, or 0 if there
 * is none.
 */
static int64_t logged_ago_s(const struct node *n, const struct action_target *target,
			    int64_t now_ms)
{
	const struct load_log *log = slow_calls_of(n ? n->load : NULL, ASK_SLOW_LOG);
	char host[CLIENT_HOST_BYTES];

	for (size_t i = 0; target->command[0] && target->port != 0 && i < log->count; i++) {
		const struct slow_call *call = &log->calls[i];

		if (client_address_split(call->addr, strlen(call->addr), host) == target->port &&
		    strcmp(host, target->host) == 0)
			return (now_ms - call->at_ms) / 1000;
	}
	return 0;
}

/* Stores the clients that match the action's target in a->plan, which is reallocated. */
static void disconnect_find(struct action *a, const struct model *m,
			    const struct client_list_reply *list, int64_t now_ms)
{
	const struct action_target *target = &a->on.aim;
	int64_t ago_s = logged_ago_s(model_node(m, a->target_ids[0]), target, now_ms);
	struct disconnect *d = collect_clients(a, list, matches_target);

	/* A connection that is younger than the slow log entry has only reused the port. */
	if (d->count == 1 && d->clients[0].age_s < ago_s - AGE_SLACK_S)
		d->count = 0;
	if (d->count > 0 || is_protected(target, list))
		return;
	d = collect_clients(a, list, is_reconnected_target);
	d->are_successors = d->count > 0;
}

/* --- the dialog ------------------------------------------------------------------------------- */

static bool disconnect_is_one_application(const struct disconnect *d)
{
	for (size_t i = 1; i < d->count; i++)
		if (strcmp(d->clients[i].name, d->clients[0].name) != 0 ||
		    strcmp(d->clients[i].host, d->clients[0].host) != 0 ||
		    strcmp(d->clients[i].user, d->clients[0].user) != 0)
			return false;
	return d->count > 0;
}

static char *disconnect_format_clients(const struct disconnect *d,
				       char out[static DISCONNECT_CLIENTS_BYTES])
{
	const struct client_entry *c = d->clients;

	if (disconnect_is_one_application(d))
		client_text(c->name, c->user, c->host, out, DISCONNECT_CLIENTS_BYTES);
	else
		text_format(out, DISCONNECT_CLIENTS_BYTES, "%zu clients", d->count);
	return out;
}

static char *seconds_text(int64_t seconds, char out[static UNITS_BYTES])
{
	return units_age(seconds >= 0 && seconds < INT32_MAX ? seconds * 1000 : UNITS_UNKNOWN, out);
}

static void describe_connection(struct sheet *s, const struct client_entry *c, bool with_owner)
{
	char label[sizeof(s->lines[0].label)], owner[DISCONNECT_CLIENTS_BYTES] = "",
					       unread[48] = "";
	char command[COMMAND_NAME_BYTES], age[UNITS_BYTES], idle[UNITS_BYTES], bytes[UNITS_BYTES];
	char last[80];

	text_format(label, sizeof(label), "id %" PRId64, c->id);
	command_display_name(command, c->command, strlen(c->command));
	if (c->kind == CLIENT_MONITOR)
		text_format(last, sizeof(last), "runs MONITOR");
	else if (strcmp(command, "NULL") == 0)
		text_format(last, sizeof(last), "no command yet");
	else
		text_format(last, sizeof(last), "%s %s ago", command,
			    seconds_text(c->idle_s, idle));
	if (with_owner)
		client_text(c->name, c->user, c->host, owner, sizeof(owner));
	if (c->unread_bytes >= CLIENT_UNREAD_BYTES)
		text_format(unread, sizeof(unread), ", %s unread",
			    units_bytes(c->unread_bytes, bytes));
	sheet_line_add(s, HEALTH_OK, label, "%s%sport %u, %s old, %s%s", owner,
		       with_owner ? ", " : "", c->port, seconds_text(c->age_s, age), last, unread);
}

static void describe_clients(struct sheet *s, const struct disconnect *d)
{
	const struct client_entry *c = d->clients;
	bool is_one_application = disconnect_is_one_application(d);
	char clients_text[DISCONNECT_CLIENTS_BYTES];

	if (d->are_successors)
		sheet_line_add(s, HEALTH_WARNING, "gone",
			       "the connection that sent it is closed; these have the same name, "
			       "host and last command");
	if (is_one_application)
		sheet_line_add(s, HEALTH_OK, "client", "%s: %zu connection%s%s%s%s%s",
			       disconnect_format_clients(d, clients_text), d->count,
			       d->count == 1 ? "" : "s", c->user[0] ? ", user " : "", c->user,
			       c->library[0] ? ", " : "", c->library);
	for (size_t i = 0; i < d->count && i < SHOWN_MAX; i++)
		describe_connection(s, &c[i], !is_one_application);
	if (d->count > SHOWN_MAX)
		sheet_line_add(s, HEALTH_WARNING, "", "and %zu more, which are closed too",
			       d->count - SHOWN_MAX);
	if (d->spared > 0)
		sheet_line_add(s, HEALTH_OK, "left open",
			       "%zu that only send INFO: maybe another redoubt", d->spared);
}

static void disconnect_describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct disconnect *d = a->plan;
	const struct action_target *target = &a->on.aim;
	bool monitors = target->kind == ACTION_TARGET_MONITORS;

	(void)m;
	(void)now_ms;
	if (!d || d->count == 0)
		return;
	describe_clients(&a->sheet, d);
	if (target->kind == ACTION_TARGET_STUCK) {
		sheet_line_add(&a->sheet, HEALTH_WARNING, "then",
			       "clients of the endpoint reconnect to the master; clients that read "
			       "from this server on purpose must reconnect too");
		return;
	}
	sheet_line_add(&a->sheet, monitors ? HEALTH_OK : HEALTH_WARNING, "then", "%s",
		       monitors ? "that program gets no more commands; no other client notices"
				: "its running commands fail, and most programs connect again: "
				  "stop the program too");
	if (disconnect_is_one_application(d) && (monitors || target->command[0]))
		suggest_acl_deny(&a->sheet, d->clients[0].user,
				 monitors ? "MONITOR" : target->command);
	suggest_remedies(&a->sheet, target->kind == ACTION_TARGET_SLOW_READERS ? PROBLEM_BUFFERS
									       : target->cause);
}

/*
 * Ends the action. `reconnected` is the client's oldest new connection, or NULL if it has not
 * reconnected.
 */
static void disconnect_finish(struct action *a, const struct client_entry *reconnected,
			      int64_t now_ms)
{
	const struct disconnect *d = a->plan;
	char clients_text[DISCONNECT_CLIENTS_BYTES], closed[200], watched[UNITS_BYTES];

	text_format(closed, sizeof(closed), "closed %zu connection%s of %s", d->closed,
		    d->closed == 1 ? "" : "s", disconnect_format_clients(d, clients_text));
	if (!reconnected) {
		action_end(a, ACTION_VERIFIED, "%s; not back after %s", closed,
			   units_age(now_ms - d->step_ms, watched));
		return;
	}
	action_end(a, ACTION_FAILED, "%s, but it is %sback: %s", closed,
		   reconnected->name[0] ? "" : "likely ",
		   a->on.aim.kind == ACTION_TARGET_STUCK
		       ? "it caches the old address, or bypasses the endpoint"
		       : "stop its program");
	a->sheet.own_words = true;
	describe_connection(&a->sheet, reconnected, true);
}

/* --- while the dialog is open ----------------------------------------------------------------- */

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	(void)now_ms;
	return targeted_node(m, on) && on->aim.kind != ACTION_TARGET_NONE &&
	       on->aim.kind != ACTION_TARGET_MONITORS && on->aim.kind != ACTION_TARGET_STUCK;
}

static bool applies_to_stuck(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	(void)now_ms;
	return stuck_clients_node(m, on) != NULL;
}

static bool applies_to_monitors(const struct model *m, const struct action_context *on,
				int64_t now_ms)
{
	const struct node *n = targeted_node(m, on);

	(void)now_ms;
	return n && (on->aim.kind == ACTION_TARGET_MONITORS ||
		     (n->clients && n->clients->monitors.client.count > 0));
}

/*
 * Builds the command from the target alone, so that the check before sending builds the same
 * command.
 */
static void write_command(struct action *a)
{
	const struct action_target *target = &a->on.aim;
	char id[24] = "<id>";

	if (target->client_id != 0)
		text_format(id, sizeof(id), "%" PRId64, target->client_id);
	memset(a->argv, 0, sizeof(a->argv));
	action_set_argv(a, 4, (const char *const[]){"CLIENT", "KILL", "ID", id});
	if (target->name[0]) {
		text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", target->name);
		a->sheet.confirm_what = "the client";
	}
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n;
	struct disconnect *d;

	if (a->kind == &action_disconnect_stuck && a->on.aim.kind != ACTION_TARGET_STUCK)
		a->on.aim = (struct action_target){.kind = ACTION_TARGET_STUCK};
	if (a->on.aim.kind == ACTION_TARGET_STUCK && !stuck_clients_prepare(a, m, now_ms))
		return false;
	n = targeted_prepare(a, m);
	a->by_commands = true;
	if (a->kind == &action_end_monitor && a->on.aim.kind != ACTION_TARGET_MONITORS)
		a->on.aim = (struct action_target){.kind = ACTION_TARGET_MONITORS};
	write_command(a);
	if (!n)
		return false;
	if (a->on.aim.kind == ACTION_TARGET_NONE)
		return action_block(a,
				    "select a client on the Load screen, or type :disconnect NAME");
	if (node_script(n))
		return action_block(a, "a script blocks the server: stop that first");
	d = a->plan = mem_alloc(sizeof(*d));
	d->step_ms = now_ms;
	return true;
}

static void handle_first_list(struct action *a, const struct model *m,
			      const struct client_list_reply *list, int64_t now_ms)
{
	struct disconnect *d;

	disconnect_find(a, m, list, now_ms);
	d = a->plan;
	d->step = DISCONNECT_WAITS;
	if (d->count == 0) {
		targeted_block(a, "%s", disconnect_no_match_reason(a, list));
		return;
	}
	a->on.aim.client_id = d->count == 1 ? d->clients[0].id : 0;
	if (disconnect_is_one_application(d))
		memcpy(a->on.aim.name, d->clients[0].name, sizeof(a->on.aim.name));
	write_command(a);
	action_command_text(a, a->sheet.command, sizeof(a->sheet.command));
	action_brief_again(a, m, now_ms);
	targeted_resume(a);
}

/* --- after the confirmation ------------------------------------------------------------------- */

static void enter(struct disconnect *d, enum disconnect_step step, int64_t now_ms)
{
	d->step = step;
	d->step_ms = now_ms;
}

static bool is_still_connected(const struct client_entry *c, const struct client_list_reply *list)
{
	const struct client_entry *now =
	    list->count > 0 ? bsearch(c, list->clients, list->count, sizeof(*c), client_compare_ids)
			    : NULL;

	return now && now->kind == c->kind && now->port == c->port &&
	       strcmp(now->host, c->host) == 0 && strcmp(now->name, c->name) == 0;
}

static void check_clients(struct action *a, const struct client_list_reply *list, int64_t now_ms)
{
	struct disconnect *d = a->plan;
	size_t kept = 0;

	for (size_t i = 0; i < d->count; i++)
		if (is_still_connected(&d->clients[i], list))
			d->clients[kept++] = d->clients[i];
	d->count = kept;
	if (kept == 0)
		action_end(a, ACTION_FAILED,
			   "nothing was closed: that client has left, or is another one by now");
	enter(d, DISCONNECT_CHECKS_SERVER, now_ms);
}

static void check_server(struct action *a, const struct query_reply *r, int64_t now_ms)
{
	char line[ID_BYTES + 16];

	text_format(line, sizeof(line), "\nrun_id:%s\r", a->targets[0].run_id);
	if (!r->bytes || !strstr(r->bytes, line))
		action_end(a, ACTION_FAILED, "nothing was closed: the server was restarted");
	enter(a->plan, DISCONNECT_CLOSES, now_ms);
}

/*
 * True if c was opened after the last CLIENT KILL, and has the kind and owner of a closed
 * connection.
 */
static bool is_reconnect(const struct disconnect *d, const struct client_entry *c, int64_t now_ms)
{
	if (c->id <= d->clients[d->count - 1].id || c->age_s > (now_ms - d->step_ms) / 1000 + 1)
		return false;
	for (const struct client_entry *old = d->clients; old < d->clients + d->count; old++)
		if (old->kind == c->kind && strcmp(old->name, c->name) == 0 &&
		    strcmp(old->host, c->host) == 0 && strcmp(old->user, c->user) == 0 &&
		    (c->name[0] || strcmp(old->command, c->command) == 0))
			return true;
	return false;
}

static void check_reconnect(struct action *a, const struct client_list_reply *list, int64_t now_ms)
{
	size_t i = 0;

	/* Clients that read from a replica are expected to return. */
	while (i < list->count &&
	       (!is_reconnect(a->plan, &list->clients[i], now_ms) ||
		(a->on.aim.kind == ACTION_TARGET_STUCK && !list->clients[i].writes)))
		i++;
	if (i == list->count && list->left_out > 0)
		action_end(a, ACTION_UNKNOWN,
			   "it was disconnected, and may be back: redoubt reads only the first "
			   "10,000 clients");
	else
		disconnect_finish(a, i < list->count ? &list->clients[i] : NULL, now_ms);
}

static bool is_due(const struct disconnect *d, int64_t now_ms)
{
	if (d->step == DISCONNECT_WATCHES)
		return now_ms - d->step_ms >= DISCONNECT_WATCH_MS;
	return d->step != DISCONNECT_WAITS && d->step != DISCONNECT_CLOSES;
}

static bool next_query(struct action *a, const struct model *m, int64_t now_ms,
		       struct action_query *out)
{
	const struct node *n = model_node(m, a->target_ids[0]);
	struct disconnect *d = a->plan;

	if (!d || action_is_over(a) || a->sheet.state == SHEET_BLOCKED)
		return false;
	if (d->step == DISCONNECT_WAITS && a->stage == ACTION_SENT)
		enter(d, DISCONNECT_CHECKS_CLIENTS, now_ms);
	if (!is_due(d, now_ms))
		return false;
	*out = (struct action_query){
	    .node_id = a->target_ids[0], .parser = READS_CLIENTS, .argv = {"CLIENT", "LIST"}};
	if (d->step == DISCONNECT_FINDS)
		targeted_wait(a, "reading the client list");
	if (d->step == DISCONNECT_CHECKS_SERVER)
		*out =
		    (struct action_query){.node_id = a->target_ids[0], .argv = {"INFO", "server"}};
	if (d->step == DISCONNECT_CHECKS_CLIENTS && d->count == 1 && n &&
	    node_version_from(n, 6, 2)) {
		text_format(d->id_text, sizeof(d->id_text), "%" PRId64, d->clients[0].id);
		out->argv[2] = "ID";
		out->argv[3] = d->id_text;
	}
	return true;
}

static void handle_query_failure(struct action *a, const struct query_reply *r, int64_t now_ms)
{
	struct disconnect *d = a->plan;
	char why[TARGETED_ERROR_BYTES], clients_text[DISCONNECT_CLIENTS_BYTES];

	if (targeted_should_retry(
		r, d->step_ms + (d->step == DISCONNECT_WATCHES ? DISCONNECT_WATCH_MS : 0), now_ms))
		return;
	targeted_format_error(d->step == DISCONNECT_CHECKS_SERVER ? "INFO" : "CLIENT LIST",
			      r->error, r->why, why);
	if (d->step == DISCONNECT_FINDS) {
		targeted_block(a, "its clients are not known: %s", why);
		d->step = DISCONNECT_WAITS;
	} else if (d->step == DISCONNECT_WATCHES) {
		action_end(a, ACTION_UNKNOWN, "%s was disconnected, and may be back: %s",
			   disconnect_format_clients(d, clients_text), why);
	} else {
		action_end(a, ACTION_FAILED, "nothing was closed, since the check failed: %s", why);
	}
}

static void handle_query_reply(struct action *a, const struct model *m, const struct query_reply *r,
			       int64_t now_ms)
{
	const struct disconnect *d = a->plan;

	if (r->answer != ANSWER_OK)
		handle_query_failure(a, r, now_ms);
	else if (d->step == DISCONNECT_FINDS)
		handle_first_list(a, m, r->clients, now_ms);
	else if (d->step == DISCONNECT_CHECKS_CLIENTS)
		check_clients(a, r->clients, now_ms);
	else if (d->step == DISCONNECT_CHECKS_SERVER)
		check_server(a, r, now_ms);
	else
		check_reconnect(a, r->clients, now_ms);
}

static bool next(struct action *a, const struct model *m, int64_t now_ms,
		 struct action_command *out)
{
	struct disconnect *d = a->plan;

	(void)m;
	(void)now_ms;
	if (d->step != DISCONNECT_CLOSES || d->sent == d->count ||
	    d->sent - d->answered >= PENDING_MAX)
		return false;
	targeted_send(a, out);
	text_format(out->argv[3], NAME_BYTES, "%" PRId64, d->clients[d->sent++].id);
	return true;
}

/* After a lost connection another process may answer, so nothing more is sent. */
static void replied(struct action *a, const struct model *m, size_t index,
		    const struct action_reply *reply, int64_t now_ms)
{
	struct disconnect *d = a->plan;
	char why[TARGETED_ERROR_BYTES], clients_text[DISCONNECT_CLIENTS_BYTES];

	(void)m;
	(void)index;
	if (reply->answer == ANSWER_REFUSED) {
		action_end(a, ACTION_REFUSED, "refused: %s",
			   targeted_format_error("CLIENT KILL", reply->error, reply->text, why));
		return;
	}
	if (reply->answer != ANSWER_OK) {
		action_end(a, ACTION_UNKNOWN, "%zu of %zu were closed, more may be: %s", d->closed,
			   d->count, reply->text);
		return;
	}
	d->closed += strcmp(reply->text, "0") != 0;
	if (++d->answered < d->count)
		return;
	enter(d, DISCONNECT_WATCHES, now_ms);
	if (d->closed == 0)
		action_end(a, ACTION_FAILED, "nothing was closed: that client has just left");
	else
		action_go_on(
		    a, ACTION_ACCEPTED,
		    "closed %zu connection%s of %s; watching for 10 s whether it comes back",
		    d->closed, d->closed == 1 ? "" : "s",
		    disconnect_format_clients(d, clients_text));
}

#define DISCONNECTS                                                                                \
	.needs_confirm = true, .changes = true, .yields = true, .prepare = prepare,                \
	.brief = disconnect_describe, .inquire = next_query, .informed = handle_query_reply,       \
	.next = next, .replied = replied

const struct action_kind action_disconnect = {
    .name = "disconnect",
    .label = "Disconnect the client",
    .help = "closes its connections; a program that still runs connects again",
    .data_loss = "unread replies and open transactions of these connections",
    .impact = "the connections below are closed",
    .is_aimed = true,
    .applies = applies,
    DISCONNECTS,
};

const struct action_kind action_disconnect_stuck = {
    .name = "disconnect-stuck",
    .label = "Disconnect stuck clients",
    .help = "close connections that stayed on the old master",
    .data_loss = "unread replies and open transactions of these connections",
    .impact = "the connections below are closed",
    .is_aimed = true,
    .applies = applies_to_stuck,
    DISCONNECTS,
};

const struct action_kind action_end_monitor = {
    .name = "end-monitor",
    .label = "End MONITOR",
    .help = "disconnect the clients that run MONITOR",
    .impact = "the MONITOR connections are closed",
    .is_aimed = true,
    .applies = applies_to_monitors,
    DISCONNECTS,
};
