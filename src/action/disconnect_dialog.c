/* The words of the sheets of disconnect and end-monitor. */
#include "config.h"

#include "action/disconnect.h"

#include <inttypes.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"

#define SHOWN_MAX 5

bool disconnect_is_one_application(const struct disconnect *d)
{
	for (size_t i = 1; i < d->count; i++)
		if (strcmp(d->clients[i].name, d->clients[0].name) != 0 ||
		    strcmp(d->clients[i].host, d->clients[0].host) != 0 ||
		    strcmp(d->clients[i].user, d->clients[0].user) != 0)
			return false;
	return d->count > 0;
}

char *disconnect_format_clients(const struct disconnect *d,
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

static void say_connection(struct sheet *s, const struct client_entry *c, bool with_owner)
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

static void say_clients(struct sheet *s, const struct disconnect *d)
{
	const struct client_entry *c = d->clients;
	bool is_one = disconnect_is_one_application(d);
	char whom[DISCONNECT_CLIENTS_BYTES];

	if (d->are_successors)
		sheet_line_add(s, HEALTH_WARNING, "gone",
			       "the connection that sent it is closed; these have the same name, "
			       "host and last command");
	if (is_one)
		sheet_line_add(s, HEALTH_OK, "client", "%s: %zu connection%s%s%s%s%s",
			       disconnect_format_clients(d, whom), d->count,
			       d->count == 1 ? "" : "s", c->user[0] ? ", user " : "", c->user,
			       c->library[0] ? ", " : "", c->library);
	for (size_t i = 0; i < d->count && i < SHOWN_MAX; i++)
		say_connection(s, &c[i], !is_one);
	if (d->count > SHOWN_MAX)
		sheet_line_add(s, HEALTH_WARNING, "", "and %zu more, which are closed too",
			       d->count - SHOWN_MAX);
	if (d->spared > 0)
		sheet_line_add(s, HEALTH_OK, "left open",
			       "%zu that only ask for INFO: maybe another redoubt", d->spared);
}

void disconnect_describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct disconnect *d = a->plan;
	const struct action_target *aim = &a->on.aim;
	bool monitors = aim->whom == ACTION_TARGET_MONITORS;

	(void)m;
	(void)now_ms;
	if (!d || d->count == 0)
		return;
	say_clients(&a->sheet, d);
	sheet_line_add(&a->sheet, monitors ? HEALTH_OK : HEALTH_WARNING, "then", "%s",
		       monitors ? "that program gets no more commands; no other client notices"
				: "its running commands fail, and most programs connect again: "
				  "stop the program too");
	if (disconnect_is_one_application(d) && (monitors || aim->command[0]))
		suggest_acl_deny(&a->sheet, d->clients[0].user,
				 monitors ? "MONITOR" : aim->command);
	suggest_remedies(&a->sheet,
			 aim->whom == ACTION_TARGET_SLOW_READERS ? PROBLEM_BUFFERS : aim->cause);
}

void disconnect_finish(struct action *a, const struct client_entry *back, int64_t now_ms)
{
	const struct disconnect *d = a->plan;
	char whom[DISCONNECT_CLIENTS_BYTES], closed[200], watched[UNITS_BYTES];

	text_format(closed, sizeof(closed), "closed %zu connection%s of %s", d->closed,
		    d->closed == 1 ? "" : "s", disconnect_format_clients(d, whom));
	if (!back) {
		action_end(a, ACTION_VERIFIED, "%s; not back after %s", closed,
			   units_age(now_ms - d->step_ms, watched));
		return;
	}
	action_end(a, ACTION_FAILED, "%s, but it is %sback: stop its program", closed,
		   back->name[0] ? "" : "likely ");
	a->sheet.own_words = true;
	say_connection(&a->sheet, back, true);
}
