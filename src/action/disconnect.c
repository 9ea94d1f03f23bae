/* disconnect, end-monitor: CLIENT KILL ID of each connection that the aim names.
 *
 * The model's list may be old or cut short, so the server is asked when the sheet opens. Right before anything is closed it is
 * asked again, and then for its run id: ids of clients begin anew with each process. */
#include "config.h"

#include "action/disconnect.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"

#define PENDING_MAX 64 /* a link takes 128, and polling goes on */

/* --- the sheet ----------------------------------------------------------------------------------- */

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	(void)now_ms;
	return targeted_node(m, on) && on->aim.whom != ACTION_TARGET_NONE &&
	       on->aim.whom != ACTION_TARGET_MONITORS;
}

static bool applies_to_monitors(const struct model *m, const struct action_context *on,
				int64_t now_ms)
{
	const struct node *n = targeted_node(m, on);

	(void)now_ms;
	return n && (on->aim.whom == ACTION_TARGET_MONITORS ||
		     (n->clients && n->clients->monitors.who.count > 0));
}

/* Builds the command from the aim alone, so that the check before sending prepares the same one. */
static void write_command(struct action *a)
{
	const struct action_target *aim = &a->on.aim;
	char id[24] = "<id>";

	if (aim->client_id != 0)
		text_format(id, sizeof(id), "%" PRId64, aim->client_id);
	memset(a->argv, 0, sizeof(a->argv));
	action_set_argv(a, 4, (const char *const[]){"CLIENT", "KILL", "ID", id});
	if (aim->name[0]) {
		text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", aim->name);
		a->sheet.confirm_what = "the client";
	}
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = targeted_prepare(a, m);
	struct disconnect *d;

	a->by_commands = true;
	if (a->kind == &action_end_monitor && a->on.aim.whom != ACTION_TARGET_MONITORS)
		a->on.aim = (struct action_target){.whom = ACTION_TARGET_MONITORS};
	write_command(a);
	if (!n)
		return false;
	if (a->on.aim.whom == ACTION_TARGET_NONE)
		return action_block(a,
				    "select a client on the screen Load, or type :disconnect NAME");
	if (node_script(n))
		return action_block(a, "a script blocks the server: stop that first");
	d = a->plan = mem_alloc(sizeof(*d));
	d->step_ms = now_ms;
	return true;
}

static void found(struct action *a, const struct model *m, const struct client_list_reply *census,
		  int64_t now_ms)
{
	struct disconnect *d;

	disconnect_find(a, m, census, now_ms);
	d = a->plan;
	d->step = DISCONNECT_WAITS;
	if (d->count == 0) {
		targeted_block(a, "%s", disconnect_no_match_reason(a, census));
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

/* --- once it is confirmed ------------------------------------------------------------------------ */

static void enter(struct disconnect *d, enum disconnect_step step, int64_t now_ms)
{
	d->step = step;
	d->step_ms = now_ms;
}

static int compare_id(const void *key, const void *item)
{
	const struct client_entry *a = key, *b = item;

	return (a->id > b->id) - (a->id < b->id);
}

static bool is_still_there(const struct client_entry *c, const struct client_list_reply *census)
{
	const struct client_entry *now =
	    census->count > 0 ? bsearch(c, census->clients, census->count, sizeof(*c), compare_id)
			      : NULL;

	return now && now->kind == c->kind && now->port == c->port &&
	       strcmp(now->host, c->host) == 0 && strcmp(now->name, c->name) == 0;
}

static void check_clients(struct action *a, const struct client_list_reply *census, int64_t now_ms)
{
	struct disconnect *d = a->plan;
	size_t kept = 0;

	for (size_t i = 0; i < d->count; i++)
		if (is_still_there(&d->clients[i], census))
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

/* A connection that is younger than the last CLIENT KILL, of the same kind and owner as one that was closed. */
static bool is_back(const struct disconnect *d, const struct client_entry *c, int64_t now_ms)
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

static void check_reconnect(struct action *a, const struct client_list_reply *census,
			    int64_t now_ms)
{
	size_t i = 0;

	while (i < census->count && !is_back(a->plan, &census->clients[i], now_ms))
		i++;
	if (i == census->count && census->left_out > 0)
		action_end(a, ACTION_UNKNOWN,
			   "it was disconnected, and may be back: redoubt reads only the first "
			   "10,000 clients");
	else
		disconnect_finish(a, i < census->count ? &census->clients[i] : NULL, now_ms);
}

static bool is_due(const struct disconnect *d, int64_t now_ms)
{
	if (d->step == DISCONNECT_WATCHES)
		return now_ms - d->step_ms >= DISCONNECT_WATCH_MS;
	return d->step != DISCONNECT_WAITS && d->step != DISCONNECT_CLOSES;
}

static bool inquire(struct action *a, const struct model *m, int64_t now_ms,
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
	    .node_id = a->target_ids[0], .reads = READS_CLIENTS, .words = {"CLIENT", "LIST"}};
	if (d->step == DISCONNECT_FINDS)
		targeted_wait(a, "asking the server for its clients");
	if (d->step == DISCONNECT_CHECKS_SERVER)
		*out =
		    (struct action_query){.node_id = a->target_ids[0], .words = {"INFO", "server"}};
	if (d->step == DISCONNECT_CHECKS_CLIENTS && d->count == 1 && n &&
	    node_version_from(n, 6, 2)) {
		text_format(d->id_text, sizeof(d->id_text), "%" PRId64, d->clients[0].id);
		out->words[2] = "ID";
		out->words[3] = d->id_text;
	}
	return true;
}

static void unanswered(struct action *a, const struct query_reply *r, int64_t now_ms)
{
	struct disconnect *d = a->plan;
	char why[TARGETED_ERROR_BYTES], whom[DISCONNECT_CLIENTS_BYTES];

	if (targeted_should_retry(
		r, d->step_ms + (d->step == DISCONNECT_WATCHES ? DISCONNECT_WATCH_MS : 0), now_ms))
		return;
	targeted_format_error(d->step == DISCONNECT_CHECKS_SERVER ? "INFO" : "CLIENT LIST", r, why);
	if (d->step == DISCONNECT_FINDS) {
		targeted_block(a, "its clients are not known: %s", why);
		d->step = DISCONNECT_WAITS;
	} else if (d->step == DISCONNECT_WATCHES) {
		action_end(a, ACTION_UNKNOWN, "%s was disconnected, and may be back: %s",
			   disconnect_format_clients(d, whom), why);
	} else {
		action_end(a, ACTION_FAILED, "nothing was closed, since the check failed: %s", why);
	}
}

static void informed(struct action *a, const struct model *m, const struct query_reply *r,
		     int64_t now_ms)
{
	const struct disconnect *d = a->plan;

	if (r->answer != ANSWER_OK)
		unanswered(a, r, now_ms);
	else if (d->step == DISCONNECT_FINDS)
		found(a, m, r->clients, now_ms);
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
static void replied(struct action *a, const struct model *m, size_t index, enum answer answer,
		    const char *text, int64_t now_ms)
{
	struct disconnect *d = a->plan;
	char why[TARGETED_ERROR_BYTES], whom[DISCONNECT_CLIENTS_BYTES];

	(void)m;
	(void)index;
	if (answer == ANSWER_REFUSED) {
		action_end(a, ACTION_REFUSED, "refused: %s",
			   targeted_format_error(
			       "CLIENT KILL",
			       &(struct query_reply){.error = a->refused, .why = text}, why));
		return;
	}
	if (answer != ANSWER_OK) {
		action_end(a, ACTION_UNKNOWN, "%zu of %zu were closed, more may be: %s", d->closed,
			   d->count, text);
		return;
	}
	d->closed += strcmp(text, "0") != 0;
	if (++d->answered < d->count)
		return;
	enter(d, DISCONNECT_WATCHES, now_ms);
	if (d->closed == 0)
		action_end(a, ACTION_FAILED, "nothing was closed: that client has just left");
	else
		action_go_on(
		    a, ACTION_ACCEPTED,
		    "closed %zu connection%s of %s; watching for 10 s whether it comes back",
		    d->closed, d->closed == 1 ? "" : "s", disconnect_format_clients(d, whom));
}

#define DISCONNECTS                                                                                \
	.needs_confirm = true, .changes = true, .yields = true, .prepare = prepare,                \
	.brief = disconnect_describe, .inquire = inquire, .informed = informed, .next = next,      \
	.command_replied = replied

const struct action_kind action_disconnect = {
    .name = "disconnect",
    .label = "Disconnect the client",
    .help = "closes its connections; a program that still runs connects again",
    .is_aimed = true,
    .applies = applies,
    DISCONNECTS,
};

const struct action_kind action_end_monitor = {
    .name = "end-monitor",
    .label = "End MONITOR",
    .help = "closes the connections that are sent a copy of every command",
    .is_aimed = true,
    .applies = applies_to_monitors,
    DISCONNECTS,
};
