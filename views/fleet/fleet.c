/* The fleet: the masters of all deployments in one table, the worst first, above one log.
 *
 * A deployment has a row of its own if its shards are too many, or if its masters' rows do not show what
 * is wrong with it. The healthy shards of such a cluster get the rows that are left, and then the replicas.
 * What a master's row says is filled in when it is drawn. */
#include <stdlib.h>

#include "analysis/facts/write_stop.h"
#include "analysis/health/liveness.h"
#include "analysis/state/server_state.h"
#include "analysis/status_line/discovery.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "views/events/event_rows.h"
#include "views/master_name.h"
#include "views/nodes/node_cells.h"
#include "views/topology/server_table.h"

#define WEIGHED_MAX 64 /* masters for which the order considers whether they can fail over */
#define SUMMARY_COLUMNS 60 /* from which the frame also counts the deployments */
#define LOG_FROM    14 /* rows of the screen's body */
#define LOG_LEAST   6  /* four events in a frame */

/* A row before it has its place. */
struct candidate {
	const struct deployment *deployment;
	const struct group *group; /* NULL: the deployment's own row */
	const char *name;
	enum health health;
	double value; /* by which it is sorted */
	bool is_optional; /* it only gets a spare row */
};

struct fleet {
	struct topology table;
	struct candidate *candidates;
	size_t candidate_count, candidate_cap;
	size_t masters, weighed, steady_rows, optional_count;
	const char *fullest; /* the name of the master with the largest share of its maxmemory; or NULL */
	double fullest_percent;
};

static struct fleet *fleet_of(const struct view *v)
{
	return (struct fleet *)(void *)v;
}

static void fleet_init(struct view *v)
{
	topology_of(v)->is_fleet = true;
	topology_of(v)->form = FORM_FOLDED;
}

static void fleet_done(struct view *v)
{
	free(topology_of(v)->rows);
	free(fleet_of(v)->candidates);
}

static struct view_settings settings_of(const struct view_context *c, const struct deployment *d)
{
	return c->settings ? c->settings(c->settings_owner, d->id) : (struct view_settings){0};
}

/* --- which rows there are ------------------------------------------------------------------ */

static void add_server_names(struct buf *text, const struct model *m, const struct node *n)
{
	char addr[ENDPOINT_TEXT_BYTES];

	buf_addf(text, "\n%s %s %s %s", node_short_name(m, n), endpoint_format(&n->addr, addr), node_host(n),
		 n->host_name ? n->host_name : "");
}

static bool passes_filter(struct view *v, const struct view_context *c, const struct candidate *row, const char *problem)
{
	const struct deployment *d = row->deployment;
	struct view_settings settings = settings_of(c, d);
	struct buf text = BUF_INIT;

	if (!v->filter[0])
		return true;
	buf_addf(&text, "%s\n%s %s %s %s\n%s master %s", row->name, d->name, settings.label ? settings.label : "",
		 settings.read_only ? "read-only" : "", deployment_kind_name(d->kind), health_name(row->health), problem);
	if (row->group)
		FOR_EACH_MEMBER(n, c->model, row->group)
			add_server_names(&text, c->model, n);
	bool passes = filter_matches(v->filter, &v->filter_state, buf_str(&text), "");

	buf_free(&text);
	return passes;
}

static void add_candidate(struct fleet *f, const struct view_context *c, struct candidate row, const char *problem)
{
	if (!passes_filter(&f->table.view, c, &row, problem))
		return;
	*MEM_APPEND(f->candidates, f->candidate_count, f->candidate_cap) = row;
	f->optional_count += row.is_optional;
}

/* True if the master cannot fail over, or is about to refuse writes. Its health may still be fine. */
static bool is_at_risk(struct fleet *f, const struct view_context *c, const struct group *g, enum health health)
{
	if (write_stop_of(model_node(c->model, g->master_id), c->now_ms).cause != WRITE_STOP_NONE)
		return true;
	if (c->discovering || f->weighed == WEIGHED_MAX || (health == HEALTH_OK && f->masters > WEIGHED_MAX && g->member_count > 1))
		return false;
	f->weighed++;
	topology_weigh(&f->table, c, g);
	return f->table.failover.is_missing;
}

static void measure_master(struct fleet *f, const struct view_context *c, const struct candidate *row)
{
	const struct node *master = model_node(c->model, row->group->master_id);

	FOR_EACH_MEMBER(n, c->model, row->group) /* so that a failover moves no column */
		widen_to(&f->table.server_width, node_short_name(c->model, n), 0);
	if (!master || !node_answers(master))
		return;
	f->table.traffic_scale = larger(f->table.traffic_scale, (double)master->info.ops_per_sec);
	if (totals_memory_percent(master) > f->fullest_percent) {
		f->fullest = row->name;
		f->fullest_percent = totals_memory_percent(master);
	}
}

static const char *name_of(struct fleet *f, const struct master_names *names, const struct group *g)
{
	char name[FULL_NAME_BYTES];

	master_name_write(names, g, name);
	return arena_copy(&f->table.view.texts, name);
}

static bool is_folded(const struct deployment *d)
{
	return d->kind == KIND_CLUSTER && d->group_count > LETTERED_SHARDS;
}

/* Returns its health. */
static enum health add_master(struct fleet *f, const struct view_context *c, const struct master_names *names,
			      const struct group *g)
{
	struct candidate row = {names->deployment, g, name_of(f, names, g), HEALTH_OK, 0, false};
	struct verdict verdict;

	health_group(c->model, g, c->now_ms, &verdict);
	row.health = verdict.health;
	row.value = 2 * (int)row.health + is_at_risk(f, c, g, row.health);
	measure_master(f, c, &row);
	widen_to(&f->table.group_width, row.name, 0);
	bool is_minor = is_folded(row.deployment) && row.value <= 0 && !f->table.view.filter[0];

	row.is_optional = is_minor && g->id != f->table.wanted.group_id;
	if (f->table.view.is_sorted)
		row.value = table_order_of_group(&f->table, c, g).value;
	else if (row.is_optional && f->optional_count >= (size_t)f->table.height)
		return row.health;
	else if (is_minor)
		row.value = -1; /* comes last */
	add_candidate(f, c, row, verdict.text);
	return row.health;
}

/* The largest value of its masters. */
static double order_value_of_all(const struct fleet *f, const struct view_context *c, const struct deployment *d)
{
	double most = node_columns[f->table.order].has_value ? -1 : 0;

	for (size_t i = 0; is_folded(d) && i < d->group_count; i++)
		most = larger(most, table_order_of_group(&f->table, c, d->groups[i]).value);
	return most;
}

/* An old master counts too, so that a failover moves no pane. */
static size_t server_rows(const struct view_context *c, const struct deployment *d)
{
	size_t servers = d->member_count;

	if (d->kind == KIND_SENTINEL)
		FOR_EACH_NODE(n, c->model, d->id)
			servers -= n->is_sentinel;
	return servers > d->group_count ? servers : d->group_count;
}

static void add_deployment(struct fleet *f, const struct view_context *c, const struct deployment *d)
{
	struct master_names names = master_names_of(c->model, d);
	struct view_settings settings = settings_of(c, d);
	enum health worst = HEALTH_OK;
	struct verdict verdict;

	for (size_t i = 0; i < d->group_count; i++)
		worst = health_worse(worst, add_master(f, c, &names, d->groups[i]));
	health_deployment(c->model, d, c->now_ms, &verdict);
	struct candidate row = {d, NULL, name_of(f, &names, NULL), verdict.health, 2 * (int)verdict.health - 0.5, false};
	bool is_steady = is_folded(d) || d->group_count == 0;

	master_names_free(&names);
	row.value = f->table.view.is_sorted ? order_value_of_all(f, c, d) : larger(row.value, 0);
	f->steady_rows += is_steady + server_rows(c, d);
	widen_to(&f->table.badge_width, settings.label ? settings.label : "", settings.read_only ? 2 + !!settings.label : 0);
	if (is_steady || d->kind == KIND_CLUSTER)
		widen_to(is_steady ? &f->table.group_width : &f->table.deployment_width, row.name, 0);
	if (is_folded(d))
		widen_to(&f->table.server_width, "100 shards", 0);
	if (is_steady || verdict.health > worst || (verdict.health != HEALTH_OK && verdict.lead.group_id == 0))
		add_candidate(f, c, row, verdict.text);
}

/* --- a deployment's own row ---------------------------------------------------------------- */

static void sum_shards(struct topo_row *row, const struct view_context *c, const struct deployment *d)
{
	const struct totals totals = totals_now(c);

	row->server = arena_format(row->texts, "%zu shards", d->group_count);
	row->silent = totals.reporting == 0;
	row->ops = totals.ops;
	row->clients = totals.clients;
	row->memory_bytes = totals.memory_bytes;
	row->memory_percent = totals_memory_percent(totals.fullest);
	row->is_memory_short = totals_is_memory_short(totals.fullest);
	for (enum rate rate = 0; rate < RATE_COUNT; rate++)
		row->rates[rate] = totals.rates[rate];
	text_format(row->version, sizeof(row->version), "-");
	for (size_t i = 0; i < d->group_count; i++) {
		lag_cells_find_worst(c, d->groups[i], &row->lag);
		FOR_EACH_MEMBER(n, c->model, d->groups[i]) {
			row->replicas += n->id != d->groups[i]->master_id;
			row->replicas_up += n->id != d->groups[i]->master_id && !node_is_down(c->model, n) && !server_is_unlinked(n);
		}
	}
}

static void fill_deployment(struct topo_row *row, const struct view_context *fleet, const struct deployment *d)
{
	struct view_context c = *fleet;
	char text[SENTENCE_BYTES];
	struct verdict verdict;
	struct headline h;

	c.deployment_id = d->id;
	row->filled = row->silent = true;
	row->lag = LAG_CELLS_NONE;
	if (is_folded(d))
		sum_shards(row, &c, d);
	if (row->health == HEALTH_OK)
		return;
	health_deployment(c.model, d, c.now_ms, &verdict);
	headline_of_row(c.model, d, &verdict, c.now_ms, &h);
	if (c.discovering && discovery_replace_headline(c.model, d, &h))
		row->health = h.health;
	headline_join(&h, !h.is_health, text, sizeof(text));
	row->state = arena_copy(row->texts, text);
}

/* --- rebuild ------------------------------------------------------------------------------- */

static void add_row(struct topology *t, const struct view_context *c, const struct candidate *from)
{
	const struct group *g = from->group;
	struct topo_row *row = topology_row_add(t, g ? ID_GROUP | g->id : ID_DEPLOYMENT | from->deployment->id, ROW_GROUP);

	row->deployment_id = from->deployment->id;
	row->group_id = g ? g->id : 0;
	row->name = from->name;
	row->is_folded = true;
	if (from->health == HEALTH_CRITICAL && !t->view.is_sorted && (int)t->count <= t->height / 2)
		t->view.list.pinned = t->count;
	if (!g) {
		row->health = from->health;
		fill_deployment(row, c, from->deployment);
	}
}

static void add_sorted_rows(struct fleet *f, const struct view_context *c)
{
	struct order_entry *entries = mem_alloc((f->candidate_count + 1) * sizeof(*entries));
	size_t place = 0;
	int spare = f->table.height - (int)(f->candidate_count - f->optional_count);

	/* Equally healthy masters keep the order of their deployments, of which the header shows the first. */
	for (size_t i = 0; i < f->candidate_count; i++) {
		const struct candidate *row = &f->candidates[i];

		place += i > 0 && row->deployment != row[-1].deployment && !f->table.view.is_sorted;
		entries[i] = (struct order_entry){.value = row->value, .name = row->name, .item = row, .place = place};
	}
	table_order_sort(&f->table, entries, f->candidate_count);
	for (size_t i = 0; i < f->candidate_count; i++) {
		const struct candidate *row = entries[i].item;

		if (!row->is_optional || spare-- > 0)
			add_row(&f->table, c, row);
	}
	free(entries);
}

static void add_replicas(struct topology *t, const struct view_context *c)
{
	size_t spare = (size_t)max_int(t->height - (int)t->count, 0);

	t->replica_rows = 0;
	t->fits_all_servers = spare > 0 && replica_rows_wanted(t, c) <= spare;
	if (spare > t->word_rows)
		replica_rows_add(t, c, spare - t->word_rows);
}

/* If a selected replica has no row, the cursor goes to its master, not to another deployment. */
static void select_wanted_replica(struct view *v, const struct view_context *c)
{
	const struct selection *wanted = &topology_of(v)->wanted;

	if (wanted->node_id != 0 && wanted->node_id != v->list.selected_id)
		view_select(v, c, wanted);
}

static void fleet_rebuild(struct view *v, const struct view_context *c)
{
	struct fleet *f = fleet_of(v);
	struct topology *t = &f->table;

	if (v->list.chosen && t->wanted.node_id == 0) /* the selected shard keeps its row */
		topology_selection(v, &t->wanted);
	topology_clear(t);
	t->traffic_scale = TRAFFIC_SCALE_MIN;
	f->candidate_count = f->masters = f->weighed = f->steady_rows = f->optional_count = 0;
	f->fullest = NULL;
	f->fullest_percent = -1;
	FOR_EACH_DEPLOYMENT(d, c->model)
		f->masters += d->group_count;
	FOR_EACH_DEPLOYMENT(d, c->model)
		add_deployment(f, c, d);
	t->traffic_scale = totals_round_scale(t->traffic_scale);
	add_sorted_rows(f, c);
	add_replicas(t, c);
	topology_list_rows(t);
	select_wanted_replica(v, c);
	if (t->height > 0 || t->wanted.node_id == 0) /* replicas get their rows in the first frame */
		t->wanted = (struct selection){0};
	v->stale = false;
}

/* --- the view ------------------------------------------------------------------------------ */

/* The log has what the servers and some rows of words leave, whatever their health. */
static int log_height(const struct fleet *f, int height)
{
	int rows = (int)min_i64((int64_t)f->steady_rows, height);

	return height < LOG_FROM ? 0 : max_int(height - 3 - rows - max_int(rows / 4, 3), LOG_LEAST);
}

/* Among many masters, the fullest may be out of sight. */
static void draw_summary(const struct fleet *f, size_t deployments, const struct pane *p)
{
	const struct pane frame = pane_sub(p, p->height - 1, 1, 1, p->width - 2);
	int x = pane_textf(&frame, 0, 0, -1, STYLE_DIM, " %zu master%s ", f->masters, f->masters == 1 ? "" : "s");
	char share[UNITS_BYTES];

	if (deployments > 1 && p->width >= SUMMARY_COLUMNS)
		x = pane_textf(&frame, 0, x, -1, STYLE_DIM, "in %zu deployments ", deployments);
	if (!f->fullest)
		return;
	x = pane_text(&frame, 0, x, -1, STYLE_DIM, " fullest ");
	pane_textf(&frame, 0, x, -1, STYLE_TEXT, "%s %s ", f->fullest, totals_percent_text(f->fullest_percent, share));
}

static void fleet_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused)
{
	int rows = p->height - log_height(fleet_of(v), p->height);
	const struct pane table = pane_sub(p, 0, 0, rows, p->width), log = pane_sub(p, rows, 0, p->height - rows, p->width);

	topology_draw(v, c, &table, focused);
	if (view_is_framed(table.height, table.width))
		draw_summary(fleet_of(v), model_deployment_count(c->model), &table);
	if (log.height <= 0)
		return;
	const struct pane in = pane_box(&log, "Events of all deployments", false);

	if (!event_rows_draw_digest(c, 0, c->looked_ms, &in))
		view_say(&in, STYLE_DIM, "nothing important");
}

static unsigned fleet_act(struct view *v, const struct view_context *c, enum command cmd)
{
	(void)c;
	return cmd == CMD_ENTER && v->list.count > 0 ? EFFECT_OPEN_DEPLOYMENT : table_act(v, cmd);
}

static const enum command fleet_takes[] = {CMD_ENTER, CMD_SORT_NEXT, CMD_SORT_REVERSE, CMD_NONE};

const struct view_ops fleet_view = {
    .name = "fleet",
    .title = "Fleet",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct fleet),
    .uses_filter = true,
    .takes = fleet_takes,
    .enter_hint = "open",
    .first_hints = {CMD_ENTER},
    .columns = node_column_names,
    .sort = table_order_choose,
    .init = fleet_init,
    .done = fleet_done,
    .rebuild = fleet_rebuild,
    .draw = fleet_draw,
    .act = fleet_act,
    .of_all = true,
    .reveal = topology_reveal,
    .selection = topology_selection,
};
