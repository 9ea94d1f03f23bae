/* Which of a server's clients an aim names. */
#include "config.h"

#include "action/disconnect.h"

#include <string.h>

#include "load/slow_calls.h"

#define AGE_SLACK_S 2 /* both ages are whole seconds */

static bool is_of_application(const struct action_target *aim, const struct client_entry *c)
{
	return strcmp(c->name, aim->name) == 0 &&
	       (!aim->host[0] || strcmp(c->host, aim->host) == 0) &&
	       (!aim->user[0] || strcmp(c->user, aim->user) == 0);
}

static bool is_that_connection(const struct action_target *aim, const struct client_entry *c)
{
	if (c->port != aim->port || strcmp(c->host, aim->host) != 0)
		return false;
	if (aim->client_id != 0)
		return c->id == aim->client_id;
	/* The slow log's copy of a name may be cut. Connections over a Unix socket have no port that tells them apart. */
	return strncmp(c->name, aim->name, strlen(aim->name)) == 0 &&
	       (aim->port != 0 || strcmp(c->name, aim->name) == 0);
}

static bool sent_the_command(const struct action_target *aim, const struct client_entry *c)
{
	char typed[COMMAND_NAME_BYTES];

	command_display_name(typed, c->command, strlen(c->command));
	return aim->command[0] && strcmp(typed, aim->command) == 0;
}

/* A client of the slow log may have connected anew since. Without a name it cannot be told from others. */
static bool is_its_successor(const struct action_target *aim, const struct client_entry *c)
{
	return aim->whom == ACTION_TARGET_CONNECTION && aim->name[0] && is_of_application(aim, c) &&
	       sent_the_command(aim, c);
}

static bool is_aimed_at(const struct action_target *aim, const struct client_entry *c)
{
	switch (aim->whom) {
	case ACTION_TARGET_APPLICATION:
		return c->kind == CLIENT_APPLICATION && is_of_application(aim, c);
	case ACTION_TARGET_CONNECTION:
		return is_that_connection(aim, c) &&
		       (aim->port != 0 || aim->client_id != 0 || sent_the_command(aim, c));
	case ACTION_TARGET_MONITORS:
		return c->kind == CLIENT_MONITOR && (!aim->host[0] || is_of_application(aim, c));
	case ACTION_TARGET_SLOW_READERS:
		return c->unread_bytes >= CLIENT_UNREAD_BYTES;
	case ACTION_TARGET_NONE:
		break;
	}
	return false;
}

/* Another redoubt has no name either. Selected by itself, such a connection is closed all the same. */
static bool may_be_redoubt(const struct action_target *aim, const struct client_entry *c)
{
	return aim->whom == ACTION_TARGET_APPLICATION && !c->name[0] &&
	       (strcmp(c->command, "info") == 0 || strcmp(c->command, "cluster|info") == 0);
}

typedef bool client_test(const struct action_target *aim, const struct client_entry *c);

static struct disconnect *gather(struct action *a, const struct client_list_reply *census,
				 client_test *fits)
{
	struct disconnect *d = a->plan;

	d = a->plan = mem_realloc(d, sizeof(*d) + census->count * sizeof(d->clients[0]));
	for (const struct client_entry *c = census->clients; c < census->clients + census->count;
	     c++) {
		if (!client_kind_may_be_closed(c->kind) || !fits(&a->on.aim, c))
			continue;
		if (may_be_redoubt(&a->on.aim, c))
			d->spared++;
		else
			d->clients[d->count++] = *c;
	}
	return d;
}

static bool is_protected(const struct action_target *aim, const struct client_list_reply *census)
{
	for (size_t i = 0; aim->whom <= ACTION_TARGET_CONNECTION && i < census->count; i++)
		if (!client_kind_may_be_closed(census->clients[i].kind) &&
		    (aim->whom == ACTION_TARGET_CONNECTION
			 ? is_that_connection
			 : is_of_application)(aim, &census->clients[i]))
			return true;
	return false;
}

const char *disconnect_no_match_reason(const struct action *a,
				       const struct client_list_reply *census)
{
	const struct disconnect *d = a->plan;

	if (is_protected(&a->on.aim, census))
		return "that is a replica, a Sentinel or redoubt: these are never disconnected";
	if (d->spared > 0)
		return "they may be other redoubts: select a single connection";
	if (census->left_out > 0)
		return "it is not among the first 10,000 clients, and redoubt reads no more";
	if (a->on.aim.whom == ACTION_TARGET_MONITORS)
		return "no MONITOR runs there";
	return a->on.aim.whom == ACTION_TARGET_SLOW_READERS
		   ? "no client has 2 MB of unread answers now"
		   : "that client is not connected now";
}

/* Returns how many seconds ago the slow log has the last call from the aim's address; 0: it has none. */
static int64_t logged_ago_s(const struct node *n, const struct action_target *aim, int64_t now_ms)
{
	const struct load_log *log = slow_calls_of(n ? n->load : NULL, ASK_SLOW_LOG);
	char host[CLIENT_HOST_BYTES];

	for (size_t i = 0; aim->command[0] && aim->port != 0 && i < log->count; i++) {
		const struct slow_call *call = &log->calls[i];

		if (client_address_split(call->addr, strlen(call->addr), host) == aim->port &&
		    strcmp(host, aim->host) == 0)
			return (now_ms - call->at_ms) / 1000;
	}
	return 0;
}

void disconnect_find(struct action *a, const struct model *m,
		     const struct client_list_reply *census, int64_t now_ms)
{
	const struct action_target *aim = &a->on.aim;
	int64_t ago_s = logged_ago_s(model_node(m, a->target_ids[0]), aim, now_ms);
	struct disconnect *d = gather(a, census, is_aimed_at);

	/* An entry may be days old, and its port another client's by now. */
	if (d->count == 1 && d->clients[0].age_s < ago_s - AGE_SLACK_S)
		d->count = 0;
	if (d->count > 0 || is_protected(aim, census))
		return;
	d = gather(a, census, is_its_successor);
	d->are_successors = d->count > 0;
}
