/* One row for a master and its replicas: its own figures, their largest lag, and the worst news. */
#include <string.h>

#include "analysis/health/liveness.h"
#include "analysis/state/server_state.h"
#include "model/replication/second_master.h"
#include "views/topology/topology.h"

static void set_failover(struct topo_row *row, const char *text, enum style_role style)
{
	row->failover = text;
	row->failover_style = style;
}

static void fill_failover(struct topo_row *row, const struct failover_state *f, bool is_down,
			  int64_t now_ms)
{
	static const char *const neutral[] = {[FAILOVER_UNKNOWN] = "?",
					      [FAILOVER_IMPOSSIBLE] = "none",
					      [FAILOVER_MANUAL] = "manual",
					      [FAILOVER_MANAGED] = "manager",
					      [FAILOVER_EXTERNAL] = "external"};

	if (readiness_reason(&f->readiness, PROBLEM_NO_SLOTS))
		set_failover(row, "-", STYLE_DIM);
	else if (f->outlook == FAILOVER_RUNNING)
		set_failover(row, "running", STYLE_WARNING);
	else if (f->outlook == FAILOVER_DELAYED)
		set_failover(row, "delayed", STYLE_WARNING);
	else if (row->marks.lacks_votes_if_it_fails)
		set_failover(row, "at risk", STYLE_WARNING);
	else if (f->is_unsafe)
		set_failover(row, "unsafe", f->is_missing ? STYLE_ALERT_WARNING : STYLE_TEXT);
	else if (f->outlook == FAILOVER_IMPOSSIBLE && (f->is_missing || is_down))
		set_failover(row, "NO", STYLE_ALERT_WARNING);
	else if (f->outlook != FAILOVER_READY && f->outlook != FAILOVER_UNCERTAIN)
		set_failover(row, neutral[f->outlook], STYLE_TEXT);
	else if (is_down && f->outlook == FAILOVER_READY && f->due_ms > now_ms)
		set_failover(
		    row,
		    arena_format(row->texts, "in %d s", (int)((f->due_ms - now_ms + 999) / 1000)),
		    STYLE_WARNING);
	else if (is_down && f->outlook == FAILOVER_READY)
		set_failover(row, "due", STYLE_WARNING);
	else if (f->readiness.verdict == READY_YES)
		set_failover(row, f->readiness.uncompared ? "ok*" : "ok", STYLE_OK);
	else
		set_failover(row, "may fail", STYLE_WARNING);
}

/* `worst` is the health of the server that the row's words are about. */
static void add_replica(struct topo_row *row, const struct view_context *c, const struct node *n,
			enum health *worst)
{
	const struct topo_row own = topology_node_row(c, row->texts, n->id, row->group_id);
	const char *name = node_short_name(c->model, n);
	bool has_data = !server_was_loading(n) && (row->silent || !server_is_unlinked(n));
	bool is_up = has_data && !node_is_down(c->model, n);
	bool is_first_out = !is_up && row->replicas_up == row->replicas;

	row->replicas++;
	row->replicas_up += is_up;
	if (row->lists_replicas)
		return;
	if (own.health > *worst ||
	    (is_first_out && own.health == HEALTH_WARNING && *worst == HEALTH_WARNING)) {
		*worst = own.health;
		row->tells_of_replica = true;
		row->state = arena_format(row->texts, "%s %s", name,
					  own.is_resyncing ? "resyncing" : own.state);
	}
	if (own.fact && (!row->fact || (own.is_fact_urgent && !row->is_fact_urgent))) {
		row->fact = arena_format(row->texts, "%s: %s", name, own.fact);
		row->is_fact_urgent = own.is_fact_urgent;
	}
}

/* True if a mark says the same as the group's leading problem. */
static bool marks_say(const struct master_marks *marks, const struct problem *lead)
{
	if (lead->kind == PROBLEM_WRITES_KEPT)
		return marks->has[MARK_WRITES_KEPT] || marks->has[MARK_WRITES_LOST];
	return lead->kind == PROBLEM_CKQUORUM_FAILS && marks->has[MARK_NO_FAILOVER];
}

/* True if a mark or a listed replica's row says it. */
static bool is_said(const struct topo_row *row, const struct view_context *c, const struct group *g,
		    const struct problem *lead)
{
	const struct node *n = model_node(c->model, lead->node_id);

	if (row->lists_replicas && n && !n->is_sentinel && !node_is_master_of(c->model, n, g) &&
	    node_lead(c->model, n, c->now_ms).health >= HEALTH_WARNING)
		return true;
	return marks_say(&row->marks, lead);
}

static bool says_no_failover(const struct problem *lead)
{
	return lead->kind == PROBLEM_MASTER_STUCK ||
	       problem_row(lead->kind)->alert == ALERT_NO_FAILOVER;
}

/* The master's own fault comes first, then a replica's, then one of no single server. */
static void fill_words(struct topo_row *row, const struct view_context *c, const struct group *g)
{
	const struct node *master = model_node(c->model, g->master_id);
	const struct node *old = group_left_behind(c->model, g);
	enum health worst = row->health == HEALTH_OK ? HEALTH_OK : HEALTH_CRITICAL;
	struct verdict verdict;

	if (row->health == HEALTH_UNKNOWN && !row->silent)
		worst = HEALTH_UNKNOWN; /* a late answer hides no fault */
	FOR_EACH_MEMBER(n, c->model, g)
		if (n != master)
			add_replica(row, c, n, &worst);
	if (old)
		add_replica(row, c, old, &worst);
	health_group(c->model, g, c->now_ms, &verdict);
	/* A lost server's own row is critical at once, even while redoubt merely reconnects. */
	row->health = row->health == HEALTH_CRITICAL ? verdict.health
						     : health_worse(row->health, verdict.health);
	if (worst == HEALTH_OK && verdict.health != HEALTH_OK)
		row->state = is_said(row, c, g, &verdict.lead) ? "" : verdict.text;
	else if (worst == HEALTH_OK)
		row->state = row->fact ? row->fact : "";
	/* That mark must not merely repeat a column or the state. */
	if (!row->marks.no_failover ||
	    (row->state == verdict.text && says_no_failover(&verdict.lead)))
		row->marks.has[MARK_NO_FAILOVER] = false;
	row->state = view_copy_with_names(c, row->texts, row->state);
}

void topology_fill_master(struct topology *t, struct topo_row *row, const struct view_context *c)
{
	const struct group *g = model_group(c->model, row->group_id);
	const struct node *master = g ? model_node(c->model, g->master_id) : NULL;

	row->server = master ? arena_copy(row->texts, node_short_name(c->model, master)) : "?";
	row->lag = LAG_CELLS_NONE;
	row->silent = true;
	if (!g)
		return;
	if (master) {
		row->node_id = master->id;
		topology_fill_node(NULL, row, c);
		row->node_id = 0;
	} else {
		row->state = "master unknown";
		row->health = HEALTH_UNKNOWN;
	}
	lag_cells_find_worst(c, g, &row->lag);
	topology_fill_marks(t, row, c);
	if (row->marks.has[MARK_NEW_MASTER])
		master_marks_omit_new_master(&row->marks);
	fill_words(row, c, g);
	if (!c->discovering) /* voters and candidates are still being found */
		fill_failover(row, &t->failover, !master || node_is_down(c->model, master),
			      c->now_ms);
}
