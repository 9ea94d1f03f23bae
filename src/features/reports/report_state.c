/* The incident report: who is what now, and what is wrong with whom. */

#include "base/units.h"
#include "model/cluster/slots.h"
#include "model/short_names.h"
#include "features/reports/report_private.h"
#include "analysis/replication/lag.h"

/* --- the tree ---------------------------------------------------------------------------------------- */

/* The first page has the name, and the evidence the address. */
static void add_names(struct report *r, const struct node *n)
{
	char addr[ENDPOINT_TEXT_BYTES];
	report_code(r, endpoint_format(&n->addr, addr));
	buf_addstr(r->out, "  ");
	report_code(r, node_short_name(r->m, n));
}

static void node_line(struct report *r, const struct group *g, const struct node *n, const char *prefix)
{
	char offset[UNITS_BYTES], lag_text[UNITS_BYTES], age[UNITS_BYTES];
	const struct info_facts *f = &n->info;
	const struct node *upstream = model_node(r->m, n->upstream_id);
	struct lag lag;
	bool master = node_is_master_of(r->m, n, g);
	buf_addstr(r->out, prefix);
	add_names(r, n);
	buf_addf(r->out, "  %s  %s", role_name(node_role(r->m, n)), node_status_name(node_status(n)));
	if (n->info_at_ms != 0)
		buf_addf(r->out, "  offset %s",
			 units_exact(server_last_role(n) == ROLE_REPLICA ? f->slave_repl_offset : f->master_repl_offset,
				offset));
	if (n->info_at_ms != 0 && !node_answers(n))
		buf_addf(r->out, " %s ago", units_age(r->o->now_ms - n->info_at_ms, age));
	lag_shown(r->m, n, r->o->now_ms, &lag);
	if (!master && lag.bytes != FACT_UNKNOWN)
		buf_addf(r->out, "  lag %s%s", lag_qualifier(&lag), units_bytes(lag.bytes, lag_text));
	if (!master && lag.link_known)
		buf_addf(r->out, "  link %s", lag.link_up ? "up" : "down");
	if (!master && upstream != NULL && !node_is_master_of(r->m, upstream, g)) {
		buf_addstr(r->out, "  replicates from ");
		add_names(r, upstream);
	}
	buf_addch(r->out, '\n');
}

static void group_tree(struct report *r, const struct group *g)
{
	const struct node *master = model_node(r->m, g->master_id);
	const struct sentinel_view *best = group_best_answering(r->m, g);
	char epoch[UNITS_BYTES], quorum[UNITS_BYTES];
	report_code(r, g->name);
	if (best != NULL)
		buf_addf(r->out, "  Sentinel status %s  epoch %s  quorum %s of %zu", group_status(r->m, g),
			 units_exact(best->facts.config_epoch, epoch), units_exact(best->facts.quorum, quorum),
			 group_sentinels_known(r->m, g));
	if (r->d->kind == KIND_CLUSTER)
		buf_addf(r->out, "  %zu slots", slot_count_of(r->d, g->master_id));
	buf_addch(r->out, '\n');
	if (master == NULL)
		buf_addstr(r->out, "no master\n");
	else
		node_line(r, g, master, "");
	FOR_EACH_MEMBER(n, r->m, g)
		if (n != master)
			node_line(r, g, n, "  ");
}

static void loose(struct report *r, const char *heading, bool sentinels)
{
	bool any = false;
	FOR_EACH_NODE(n, r->m, r->d->id) {
		if (n->group_id != 0 || n->is_sentinel != sentinels)
			continue;
		buf_addstr(r->out, any ? "  " : heading);
		any = true;
		add_names(r, n);
		buf_addf(r->out, "  %s  %s\n", role_name(node_role(r->m, n)),
			 node_status_name(node_status(n)));
	}
}

void report_topology_now(struct report *r)
{
	buf_addstr(r->out, "\n### Topology at the end\n\n```text\n");
	for (size_t i = 0; i < r->d->group_count; i++)
		group_tree(r, r->d->groups[i]);
	loose(r, "Sentinels\n  ", true);
	loose(r, "in no group\n  ", false);
	buf_addstr(r->out, "```\n");
}

/* --- findings ------------------------------------------------------------------------------------------- */

void report_findings(struct report *r)
{
	bool any = false;
	FOR_EACH_NODE(n, r->m, r->d->id) {
		struct verdict v;
		char addr[ENDPOINT_TEXT_BYTES];
		health_node(r->m, n, r->o->now_ms, &v);
		if (v.health == HEALTH_OK)
			continue;
		if (!any)
			buf_addstr(r->out, "\n### Problems at the end\n\n| Node | Role | Severity | What |\n| --- | --- | --- | --- |\n");
		any = true;
		buf_addstr(r->out, "| ");
		report_text(r, endpoint_format(&n->addr, addr));
		buf_addf(r->out, " | %s | %s | ", role_name(node_role(r->m, n)), health_name(v.health));
		report_text(r, v.text);
		buf_addstr(r->out, " |\n");
	}
}
