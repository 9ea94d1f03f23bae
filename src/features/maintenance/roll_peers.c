#include "features/maintenance/roll_peers.h"

#include <inttypes.h>
#include <string.h>

#include "base/clock.h"
#include "base/number.h"
#include "base/text.h"
#include "model/clients/clients.h"

#define NAME_PREFIX    "redoubt-roll:"
#define OPERATOR_BYTES 23
#define SINCE_S_MAX    (INT64_C(1) << 37)

/* Prefers a non-master, to keep the cost of CLIENT LIST off masters. */
static bool is_better_server(const struct node *n, const struct node *best)
{
	if (!best || node_says_master(n) != node_says_master(best))
		return !best || !node_says_master(n);
	return endpoint_compare(&n->addr, &best->addr) < 0;
}

const struct node *roll_peers_server(const struct model *m, const struct deployment *d)
{
	const struct node *best = NULL;

	FOR_EACH_NODE(n, m, d->id)
		if (node_answers(n) && n->info.connected_clients <= CLIENTS_LISTED_MAX &&
		    is_better_server(n, best))
			best = n;
	return best;
}

/* CLIENT SETNAME accepts only printable ASCII without spaces. */
static void sanitize_name(char *text, char forbidden)
{
	for (; *text != '\0'; text++)
		if (*text < '!' || *text > '~' || *text == forbidden)
			*text = '_';
}

char *roll_client_name(const struct roll_goal *g, const char *user, const char *host,
		       char out[static CLIENT_NAME_BYTES])
{
	char operator_name[OPERATOR_BYTES];

	text_format(operator_name, sizeof(operator_name), "%.*s@%.*s", (int)strcspn(user, " "),
		    user, (int)strcspn(host, "."), host);
	sanitize_name(operator_name, ':');
	text_format(out, CLIENT_NAME_BYTES, NAME_PREFIX "%s:%" PRId64 ":%d:%s", operator_name,
		    g->since_wall_ms / 1000, g->by_hosts, g->to);
	sanitize_name(out, ' ');
	return out;
}

/* Returns the ":SINCE:HOSTS:TO" part of a client name; NULL if it is not from roll_client_name. */
static const char *goal_in(const char *name)
{
	return strncmp(name, NAME_PREFIX, strlen(NAME_PREFIX)) == 0
		   ? strchr(name + strlen(NAME_PREFIX), ':')
		   : NULL;
}

/* Writes the command that joins the plan of ":SINCE:HOSTS:TO". */
static void add_command(struct buf *out, const char *goal)
{
	char time[CLOCK_ISO_BYTES];
	size_t len = strcspn(++goal, ":");
	int64_t since_s;

	if (!number_parse(goal, len, 0, SINCE_S_MAX, &since_s) || strlen(goal + len) < 3)
		return;
	buf_addf(out, "; to join it, type :roll%s%s", goal[len + 1] == '1' ? " hosts" : "",
		 goal[len + 3] ? " to " : "");
	for (const char *at = goal + len + 3; *at != '\0'; at++)
		buf_addch(out, *at == '_' ? ' ' : *at);
	if (since_s != 0)
		buf_addf(out, " since %s", clock_format_iso(since_s * 1000, time));
}

static void add_operator(struct buf *out, const char *name, size_t more)
{
	buf_addstr(out, "another redoubt, ");
	for (const char *at = name + strlen(NAME_PREFIX); *at != ':'; at++)
		if (*at == '@')
			buf_addstr(out, " on ");
		else
			buf_addch(out, *at);
	if (more > 0)
		buf_addf(out, " (and %zu more)", more);
}

/* Prefers to name a process with a different goal, because it counts other nodes as done. */
char *roll_peers_text(const struct client_list_reply *client_list, const char *own_name,
		      char out[static ROLL_PEERS_BYTES])
{
	const char *named = NULL, *other_goal = NULL, *own_goal = goal_in(own_name);
	struct buf text = BUF_INIT;
	bool has_own = false;
	size_t count = 0;

	for (size_t i = 0; own_goal && i < client_list->count; i++) {
		const char *name = client_list->clients[i].name, *goal = goal_in(name);

		if (!has_own && strcmp(name, own_name) == 0) {
			has_own = true;
		} else if (goal && (count++ == 0 || !other_goal)) {
			named = name;
			other_goal = strcmp(goal, own_goal) != 0 ? goal : NULL;
		}
	}
	if (named) {
		add_operator(&text, named, count - 1);
		buf_addstr(&text, other_goal ? ", runs another plan" : ", runs this plan too");
	}
	if (other_goal)
		add_command(&text, other_goal);
	text_clean(out, ROLL_PEERS_BYTES, buf_str(&text), text.len);
	buf_free(&text);
	return out;
}
