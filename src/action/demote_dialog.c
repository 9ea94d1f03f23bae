/* Writes the sheet that is shown before a second master is made a replica: what is lost there, and what its clients will
 * notice. */
#include "config.h"

#include <stdio.h>

#include "action/demote_private.h"
#include "action/nodes.h"
#include "base/units.h"
#include "failover/failover.h"
#include "lost_writes/lost_writes.h"
#include "replication/rdb_version.h"

/* Says how much is lost, by how far the server's replication stream went on after the two masters parted. A server that was
 * restarted since then has no offset in common with the other one. */
static void say_lost(struct action *a, const struct model *m, const struct node *n,
		     const struct node *master)
{
	const struct group *g = model_group(m, master->group_id);
	int64_t bytes = stray_bytes(n, master), changes = n->info.rdb_changes_since_last_save;
	char text[UNITS_BYTES], age[UNITS_BYTES];

	if (bytes != 0 && g && lost_writes_growing_at(m, g, n->id))
		sheet_line_add(
		    &a->sheet, HEALTH_OK, "kept",
		    "%s%swrites there since the other one took over: :give-back brings them to it",
		    bytes == FACT_UNKNOWN ? "" : units_bytes(bytes, text),
		    bytes == FACT_UNKNOWN ? "" : " of ");
	else if (bytes != FACT_UNKNOWN)
		sheet_line_add(&a->sheet, bytes > 0 ? HEALTH_CRITICAL : HEALTH_OK, "lost",
			       "%s of writes there since the other one took over",
			       units_bytes(bytes, text));
	else if (changes != FACT_UNKNOWN && n->info.uptime_s != FACT_UNKNOWN)
		sheet_line_add(&a->sheet, changes > 0 ? HEALTH_CRITICAL : HEALTH_OK, "lost",
			       "changes there since its start %s ago or its last save: %s",
			       units_age(n->info.uptime_s * 1000, age), units_count(changes, text));
	else
		sheet_line_add(
		    &a->sheet, HEALTH_CRITICAL, "lost",
		    "what was written there since the other one took over (size unknown)");
}

static void say_data(struct action *a, const struct node *n, const struct node *master)
{
	char addr[ENDPOINT_TEXT_BYTES], own[UNITS_BYTES], there[UNITS_BYTES];

	endpoint_format(&master->addr, addr);
	sheet_line_add(&a->sheet, HEALTH_OK, "after it", "it is a replica of %s", addr);
	sheet_line_add(&a->sheet, HEALTH_WARNING, "keys",
		       "its %s keys are replaced by the %s of %s", units_count(n->info.keys, own),
		       units_count(master->info.keys, there), addr);
	if (!rdb_can_load(n, master))
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "versions",
			       "it cannot load that data: it would be EMPTIED and never get in "
			       "sync. Upgrade it first");
}

static void say_clients(struct action *a, const struct node *n)
{
	const struct demotion *d = a->plan;
	char clients[UNITS_BYTES];

	units_count(n->info.connected_clients, clients);
	if (d->down.how == STEP_DOWN_BARE)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "clients",
			       "%s connected: they stay, and get READONLY errors (the user lacks "
			       "+client|kill)",
			       clients);
	else if (d->by_sentinels)
		sheet_line_add(&a->sheet, HEALTH_OK, "clients",
			       "%s connected: each sees one closed connection, and finds the new "
			       "master through the Sentinels",
			       clients);
	else
		sheet_line_add(&a->sheet, HEALTH_OK, "clients",
			       "%s connected: each sees one closed connection, and can only read "
			       "there afterwards",
			       clients);
}

/* Warns of a Sentinel that has not heard of the new master yet, and still sends clients to the old one. */
static void say_unheard(struct action *a, const struct model *m, const struct node *n,
			const struct node *master)
{
	const struct group *g = model_group(m, master->group_id);
	const struct sentinel_view *by;
	char addr[ENDPOINT_TEXT_BYTES];

	if (!g || stray_word_of(m, g, n, master, &by) != STRAY_UNHEARD)
		return;
	sheet_line_add(&a->sheet, HEALTH_WARNING, "Sentinels",
		       "%s still sends clients to the old master: it has not heard of the new "
		       "one yet",
		       endpoint_format(&model_node(m, by->sentinel_id)->addr, addr));
}

static void say_commands(struct action *a, const struct node *master)
{
	const struct demotion *d = a->plan;
	char text[SENTENCE_BYTES];

	step_down_text(&d->down, &master->addr, text, sizeof(text));
	sheet_line_add(&a->sheet, HEALTH_OK, "commands", "%s%s", text,
		       d->by_sentinels ? "; CONFIG REWRITE" : "");
}

void demote_describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *master, *n = demote_find_second_master(m, &a->on, &master);

	if (!n || n->info_at_ms == 0)
		return;
	say_lost(a, m, n, master);
	say_data(a, n, master);
	say_clients(a, n);
	say_unheard(a, m, n, master);
	say_commands(a, master);
	failover_brief_permission(a, m, now_ms);
}
