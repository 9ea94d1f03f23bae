/* The failover dialog's lines for a cluster shard when the failover is not graceful: what data the
 * replica has, and the risks of FORCE and TAKEOVER. */
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "actions/failover/failover.h"
#include "actions/switchover/cluster_switchover.h"
#include "analysis/health/peer_report.h"
#include "analysis/failover/ranking.h"
#include "analysis/state/server_state.h"

/* Appends a text such as "the candidate has 301 keys, its master had 305". */
static void keys_text(const struct model *m, const struct group *g, const struct node *n, char *out,
		      size_t size)
{
	int64_t master_keys = manual_failover_master_keys(m, g);
	char text[UNITS_BYTES];
	text_append(out, size, "the candidate has %s key%s", failover_exact(n->info.keys, text),
		    n->info.keys == 1 ? "" : "s");
	/* Omit the master's key count if it is lower, because it may only be out of date. */
	if (master_keys != FACT_UNKNOWN && master_keys < n->info.keys)
		return;
	if (master_keys != FACT_UNKNOWN)
		text_append(out, size, ", its master %s %s",
			    node_answers(model_node(m, g->master_id)) ? "has" : "had",
			    failover_exact(master_keys, text));
	else
		text_append(out, size, "; how many its master had is not known");
}

/* Returns how many bytes replica n lacks, or FACT_UNKNOWN if the offsets are not comparable. Writes
 * after the master's last INFO are not counted. */
static int64_t missing_bytes(const struct node *master, const struct node *n)
{
	if (!master || server_last_role(master) != ROLE_MASTER ||
	    master->info.master_repl_offset == FACT_UNKNOWN ||
	    n->info.slave_repl_offset == FACT_UNKNOWN || n->info.replid[0] == '\0' ||
	    strcmp(master->info.replid, n->info.replid) != 0)
		return FACT_UNKNOWN;
	int64_t bytes = master->info.master_repl_offset - n->info.slave_repl_offset;
	return bytes > 0 ? bytes : 0;
}

static void age_text(const struct model *m, const struct group *g, const struct node *n,
		     int64_t now_ms, char *out, size_t size)
{
	const struct node *master = model_node(m, g->master_id);
	int64_t bytes = missing_bytes(master, n), down_s = n->info.master_link_down_s;
	char text[UNITS_BYTES];
	if (master && node_answers(master) && !server_was_unlinked(n))
		return; /* replication works; the dialog's "at risk" line shows the lag */
	if (!server_was_unlinked(n))
		text_append(out, size, ". Its master is silent");
	else if (down_s == FACT_UNKNOWN)
		text_append(out, size, ". It has lost its master");
	else if (down_s < 0)
		text_append(
		    out, size,
		    ". NOT SYNCHRONISED with its master since it started: its data may be stale");
	else
		text_append(out, size, ". It lost its master %s ago",
			    units_age(down_s * 1000 + now_ms - n->info_at_ms, text));
	if (bytes > 0)
		text_append(out, size, "; %s of writes or more are missing",
			    units_bytes(bytes, text));
	else if (bytes == 0)
		text_append(out, size, "; only the master's last writes can be missing");
	else if (down_s == FACT_UNKNOWN || down_s >= 0)
		text_append(out, size, "; how much is missing is not known");
}

static void add_data_line(struct action *a, const struct model *m, const struct group *g,
			  const struct node *n, int64_t now_ms)
{
	char text[sizeof(a->sheet.lines[0].text)] = "", addr[ENDPOINT_TEXT_BYTES],
	     keys[UNITS_BYTES];
	bool empty = manual_failover_replica_is_empty(m, g, n),
	     is_link_down = server_was_unlinked(n);
	keys_text(m, g, n, text, sizeof(text));
	age_text(m, g, n, now_ms, text, sizeof(text));
	sheet_line_add(&a->sheet,
		       empty || (is_link_down && n->info.master_link_down_s < 0) ? HEALTH_CRITICAL
		       : is_link_down                                            ? HEALTH_WARNING
										 : HEALTH_OK,
		       "data", "%s", text);
	if (!empty)
		return;
	const struct node *other = ranking_candidate(m, g, RANK_FOR_RECOVERY);
	if (other && other != n && !manual_failover_replica_is_empty(m, g, other))
		sheet_line_add(
		    &a->sheet, HEALTH_CRITICAL, "EMPTY", "%s has %s key%s: select that one instead",
		    endpoint_format(&other->addr, addr), failover_exact(other->info.keys, keys),
		    other->info.keys == 1 ? "" : "s");
	else
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "EMPTY",
			       "ALL KEYS of this shard will be gone: start its master if you can");
}

static void add_mode_warning(struct action *a, const struct model *m, const struct group *g,
			     const struct node *n)
{
	static const char takeover[] =
	    "%s takes the slots without a vote. If %s still runs behind a partition, TWO MASTERS "
	    "accept writes, and one side's are lost";
	static const char force[] =
	    "bypasses the master. Its unreplicated writes are lost, and so are those that it "
	    "accepts until it learns of the failover";
	const struct node *master = model_node(m, g->master_id);
	char addr[ENDPOINT_TEXT_BYTES], old[ENDPOINT_TEXT_BYTES] = "the old master";
	if (a->failover.mode == &mode_cluster_force) {
		sheet_detail_add(&a->sheet, HEALTH_CRITICAL, "FORCE", "%s", force);
		return;
	}
	if (master)
		endpoint_format(&master->addr, old);
	sheet_line_add(&a->sheet, HEALTH_CRITICAL, "TAKEOVER", takeover,
		       endpoint_format(&n->addr, addr), old);
	if (master && node_answers(master) && server_was_linked(n))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "not needed",
			       "its master works. Help the shards that lost theirs first");
}

/* True if each other shard that has lost its master has a replica that can still be elected. */
static bool others_can_elect(const struct model *m, const struct deployment *d,
			     const struct group *g)
{
	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *master = model_node(m, d->groups[i]->master_id);
		struct forecast f;

		if (d->groups[i] == g || !node_has_slots(master) || peer_report_is_up(m, master))
			continue;
		forecast_group(m, d->groups[i], FORECAST_CRASH, model_now_ms(m), &f, NULL);
		if (f.eligible == 0)
			return false;
	}
	return true;
}

/* Adds a line about other shards whose master is down. This failover restores one vote, which may
 * let those shards fail over automatically. */
static void add_next_shard(struct action *a, const struct model *m, const struct group *g)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	const struct group *first;
	struct cluster_votes votes;
	size_t waiting = d ? manual_failover_count_shards(m, d, g, &first) : 0;
	const struct node *master = waiting > 0 ? model_node(m, first->master_id) : NULL;
	char addr[ENDPOINT_TEXT_BYTES], more[40] = "";
	if (!master || node_is_connected(model_node(m, g->master_id)))
		return;
	if (waiting > 1)
		text_format(more, sizeof(more), " and %zu more", waiting - 1);
	cluster_votes_of(m, d, NULL, &votes);
	sheet_line_add(&a->sheet, HEALTH_WARNING, "next", "%s%s %s down, too. %s",
		       endpoint_format(&master->addr, addr), more, waiting > 1 ? "are" : "is",
		       votes.up + 1 < votes.needed || !others_can_elect(m, d, g)
			   ? "Select it after this one"
			   : "After this one the cluster can replace it by itself");
}

void failover_brief_cluster(struct action *a, const struct model *m, const struct group *g,
			    int64_t now_ms)
{
	const struct node *n = model_node(m, a->candidate_id);
	if (n && node_answers(n) && failover_forces_cluster(a)) {
		add_data_line(a, m, g, n, now_ms);
		add_mode_warning(a, m, g, n);
	}
	failover_hold_back(a, m, now_ms);
	cluster_switchover_describe(a, m, g);
	add_next_shard(a, m, g);
}
