/*
 * Tracks a script that blocks a server. The BUSY error names the command that kills the script, and
 * FUNCTION STATS names the function.
 */
#include "analysis/clients/client_checks.h"

#include <string.h>

#include "base/text.h"
#include "model/load/commandstats.h"
#include "model/store.h"

#define LIST_INTERVAL_MS 60000
#define LIST_MAX_AGE_MS  150000 /* maximum age of the client list when the script starts */

enum problem_kind script_problem(const struct node *n)
{
	const struct script *s = node_script(n);

	if (!s || s->kind == SCRIPT_OTHER)
		return PROBLEM_BLOCKED;
	return s->is_unkillable ? PROBLEM_SCRIPT_UNKILLABLE : PROBLEM_SCRIPT_RUNS;
}

/* --- the script's sender ---------------------------------------------------------------------- */

static bool sends_same_script_kind(const struct clients *c, const struct application *a)
{
	size_t count;
	const struct connection *listed = clients_connections(c, a, &count);

	for (size_t i = 0; i < count; i++)
		if (command_is_script(listed[i].command) &&
		    (listed[i].command[0] == 'F') == (c->script.kind == SCRIPT_FUNCTION))
			return true;
	return false;
}

/* A blocked server refuses CLIENT LIST, so this guesses the senders from the previous list. */
size_t script_senders(const struct node *n,
		      const struct application *out[static SCRIPT_SENDERS_MAX])
{
	const struct clients *c = node_clients(n);
	size_t count = 0;

	if (!c || script_problem(n) == PROBLEM_BLOCKED ||
	    n->info_at_ms - c->listed_ms > LIST_MAX_AGE_MS)
		return 0;
	for (size_t i = 0; i < c->application_count; i++) {
		if (!sends_same_script_kind(c, &c->applications[i]))
			continue;
		if (count == SCRIPT_SENDERS_MAX)
			return 0;
		out[count++] = &c->applications[i];
	}
	return count;
}

void script_senders_text(const struct node *n, char *out, size_t size)
{
	const struct application *a[SCRIPT_SENDERS_MAX];
	size_t count = script_senders(n, a);

	out[0] = '\0';
	if (count == 1)
		client_text(a[0]->name, a[0]->user, a[0]->host, out, size);
	else if (count == 2)
		text_format(out, size, "%s or %s", application_short_name(a[0]),
			    application_short_name(a[1]));
}

/* Lists the clients of a server that runs scripts in advance, before a script blocks it. */
enum client_list_need client_list_need_for_scripts(const struct node *n)
{
	const struct clients *c = n->clients;

	if (!c || !n->load || c->scripts_grew_ms <= c->listed_ms ||
	    n->info.connected_clients > CLIENTS_LISTED_MAX ||
	    n->info_at_ms - n->load->first_ms < LOAD_HELD_MS)
		return NEEDS_NO_LIST;
	return c->listed_ms == 0 || n->info_at_ms - c->listed_ms >= LIST_INTERVAL_MS
		   ? NEEDS_LIST_AGAIN
		   : NEEDS_NO_LIST;
}

static void record_script_calls(const struct model *m, struct node *n,
				const struct commands_facts *f)
{
	int64_t calls = 0;

	for (size_t i = 0; i < f->count; i++)
		if (command_is_script(f->items[i].name))
			calls = load_clamp(calls + f->items[i].calls);
	if (calls == 0 || calls == clients_obtain(n)->script_calls)
		return;
	n->clients->script_calls = calls;
	n->clients->scripts_grew_ms = m->now_ms;
}

/* --- the running script ----------------------------------------------------------------------- */

/* For a group's master, +writes-refused names the script. A failover may have come first. */
static void log_replaced_master(struct model *m, const struct node *n)
{
	char script[NAME_BYTES + 16], detail[sizeof(script) + 16];

	if (n->info.role != ROLE_MASTER || node_is_master_of(m, n, model_group(m, n->group_id)))
		return;
	script_text(n, script, sizeof(script));
	text_format(detail, sizeof(detail), "busy with %s", script);
	model_node_event(m, EVENT_STOOD_STILL, n, detail);
}

static void record_busy_error(struct model *m, struct node *n, const char *error_text)
{
	struct script *s = &clients_obtain(n)->script;
	enum script_kind kind = strstr(error_text, "FUNCTION KILL") ? SCRIPT_FUNCTION
				: strstr(error_text, "SCRIPT KILL") ? SCRIPT_EVAL
								    : SCRIPT_OTHER;

	if (s->kind == kind)
		return;
	*s = (struct script){.kind = kind};
	log_replaced_master(m, n);
	m->changed |= TOPIC_HEALTH;
}

static bool is_unkillable(const struct observation *obs)
{
	return obs->question == ASK_ACTION && obs->u.action->stage == ACTION_REFUSED && obs->text &&
	       strncmp(obs->text, "UNKILLABLE", strlen("UNKILLABLE")) == 0;
}

void script_observe(struct model *m, const struct observation *obs, struct node *n)
{
	struct script *s;

	if (obs->question == ASK_COMMANDS && obs->answer == ANSWER_OK &&
	    model_node_count(m) <= LOAD_MANY_NODES)
		record_script_calls(m, n, obs->u.commands);
	if (obs->question == ASK_INFO && obs->error == ERROR_BUSY)
		record_busy_error(m, n, obs->text ? obs->text : "");
	if (!node_script(n))
		return;
	s = &n->clients->script;
	if (obs->question == ASK_INFO && obs->error != ERROR_BUSY) {
		*s = (struct script){.kind = SCRIPT_NONE};
	} else if (obs->question == ASK_FUNCTION) {
		s->name_requested = true;
		text_format(s->function, sizeof(s->function), "%s",
			    obs->answer == ANSWER_OK ? obs->u.function : "");
	} else if (is_unkillable(obs)) {
		s->is_unkillable = true;
	} else {
		return;
	}
	m->changed |= TOPIC_HEALTH;
}
