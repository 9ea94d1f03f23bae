/* Decides whether a cluster's shard can be moved without errors for its clients, and writes the lines of the sheet about
 * that. */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "failover/failover.h"
#include "switchover/cluster_switchover_private.h"

#define PAUSE_BASE_MS     80
#define PAUSE_ROUND_TRIPS 3

bool cluster_switchover_redirects(const struct node *master)
{
	return master->info.valkey && node_version_from(master, 9, 0);
}

/* True if CLIENT UNPAUSE clears the end of a pause. Before 6.2.6 the server remembers it, and the next pause lasts until
 * then if that is later. */
static bool ends_pauses(const struct node *master)
{
	const char *patch = strrchr(master->info.version, '.');

	return node_version_from(master, 7, 0) ||
	       (node_version_from(master, 6, 2) && patch && strtol(patch + 1, NULL, 10) >= 6);
}

/* Returns the master if the other commands can help there, else NULL. *why: the reason, if there is one to tell. */
static const struct node *master_of(const struct action *a, const struct model *m, const char **why)
{
	const struct node *master = model_node(m, a->old_master_id);

	*why = NULL;
	if (!master || !node_answers(master) || failover_cluster_form(a) != CLUSTER_SAFE)
		return NULL;
	if (!ends_pauses(master))
		*why = "Redis before 6.2.6 may not end a pause of writes";
	else if (master->info.connected_clients > MOVE_CLIENTS_MAX)
		*why = "there are too many clients to look for them";
	return *why ? NULL : master;
}

/* --- permissions ------------------------------------------------------------------------------ */

int cluster_switchover_permission_check(const struct action *a, const struct model *m,
					size_t questions, const char *word, uint32_t *node_id,
					char argv[ACTION_ASK_ARGV][NAME_BYTES])
{
	static const char *const asked[] = {"LIST", "KILL", "PAUSE"};
	const char *why;
	const struct node *master = master_of(a, m, &why);

	if (!master || a->close_lacks[0] != '\0' ||
	    questions >= (cluster_switchover_redirects(master) ? 2 : 3))
		return 0;
	*node_id = master->id;
	snprintf(argv[0], NAME_BYTES, "CLIENT");
	snprintf(argv[1], NAME_BYTES, "%s", asked[questions]);
	snprintf(argv[2], NAME_BYTES, "%s", word);
	return 3;
}

bool cluster_switchover_permission_replied(struct action *a, enum answer answer, const char *text)
{
	bool is_its = a->variant > 0 && a->may.node_id == a->old_master_id &&
		      strncmp(a->may.command, "CLIENT ", strlen("CLIENT ")) == 0;

	if (!is_its)
		return false;
	if (answer != ANSWER_REFUSED)
		return true;
	if (strncmp(text, "NOPERM", strlen("NOPERM")) == 0 || strstr(text, "unknown command"))
		permission_name(a->may.command, text, a->close_lacks);
	else
		a->close_answers++;
	return true;
}

/* --- the sheet before the move ---------------------------------------------------------------- */

static void say_commands(struct action *a, const struct node *master)
{
	char addr[ENDPOINT_TEXT_BYTES], blocked[UNITS_BYTES];

	endpoint_format(&master->addr, addr);
	if (cluster_switchover_redirects(master)) {
		sheet_line_add(&a->sheet, HEALTH_OK, "before it", "%s  CLIENT LIST", addr);
		sheet_line_add(&a->sheet, HEALTH_OK, "after it",
			       "%s  CLIENT KILL ID of each client with SSUBSCRIBE, so that it "
			       "subscribes again",
			       addr);
		return;
	}
	sheet_line_add(&a->sheet, HEALTH_OK, "before it",
		       "%s  CLIENT LIST, CLIENT PAUSE 1000 WRITE, and CLIENT KILL ID of each "
		       "blocked client (%s now), so that it asks the new master",
		       addr, units_count(master->info.blocked_clients, blocked));
	sheet_line_add(&a->sheet, HEALTH_OK, "after it",
		       "%s  CLIENT UNPAUSE, and CLIENT KILL ID of each client with SSUBSCRIBE",
		       addr);
}

/* Says what clients notice if CLUSTER FAILOVER is sent alone, and why it is. */
static void say_cost(struct action *a, const struct node *master, const char *why)
{
	bool redirects = cluster_switchover_redirects(master);
	enum health health =
	    redirects || master->info.blocked_clients == 0 ? HEALTH_OK : HEALTH_WARNING;

	sheet_line_add(&a->sheet, health, "clients", "%s",
		       redirects
			   ? "some libraries hear nothing more after SSUBSCRIBE"
			   : "whoever is blocked (BLPOP, XREADGROUP, WAIT) is told UNBLOCKED, "
			     "which some libraries never recover from");
	sheet_line_add(&a->sheet, health, "", "%s", why);
}

/* Writes also wait while redoubt looks for blocked clients and disconnects them. */
static void say_pause(struct action *a, const struct model *m, const struct group *g,
		      const struct node *master)
{
	bool pauses = a->close_lacks[0] == '\0' && !cluster_switchover_redirects(master);
	int round_trips = !pauses ? 0 : PAUSE_ROUND_TRIPS + (master->info.blocked_clients > 0);

	sheet_line_add(&a->sheet, HEALTH_OK, "writes", "wait %.1f s",
		       (double)steps_predict_pause_ms(m, g, PAUSE_BASE_MS, round_trips) / 1000.);
}

void cluster_switchover_describe(struct action *a, const struct model *m, const struct group *g)
{
	const char *why;
	const struct node *master = master_of(a, m, &why);
	char text[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	a->wrapped = master && a->close_answers >= (cluster_switchover_redirects(master) ? 2 : 3);
	if (master)
		say_pause(a, m, g, master);
	if (a->wrapped) {
		say_commands(a, master);
	} else if (master && a->close_lacks[0] != '\0') {
		text_format(
		    text, sizeof(text),
		    "the user lacks %s at %s; to avoid it, allow " CLUSTER_SWITCHOVER_PERMISSIONS,
		    a->close_lacks, endpoint_format(&master->addr, addr));
		say_cost(a, master, text);
	} else if (why) {
		snprintf(text, sizeof(text), "it cannot be avoided: %s", why);
		say_cost(a, model_node(m, g->master_id), text);
	}
}

/* --- the sheet after the move ----------------------------------------------------------------- */

static void say_closed(struct action *a, const struct clients_to_close *c, const char *whom,
		       const char *others)
{
	if (c->sent > 0)
		sheet_line_add(&a->sheet, HEALTH_OK, "clients",
			       "%zu %s disconnected, so that they ask the new master", c->sent,
			       whom);
	if (c->left_out > 0)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "", "%zu more %s", c->left_out, others);
}

void cluster_switchover_describe_result(struct action *a)
{
	const struct cluster_switchover *v = a->by_commands ? a->plan : NULL;

	if (!v)
		return;
	say_closed(a, &v->blocked, "blocked ones", "were told UNBLOCKED");
	say_closed(a, &v->listeners, "with SSUBSCRIBE", "may hear nothing more");
}
