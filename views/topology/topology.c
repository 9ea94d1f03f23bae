/* Who follows whom: a tree per master or shard, then the Sentinels.
 *
 * rebuild makes the rows in order, linear in the nodes; what a row says is filled in when it is
 * first drawn, since most rows of a large deployment are out of sight. At the moment of
 * freezing all are filled, so that a frozen screen shows that moment wherever it is scrolled to. */
#include <stdlib.h>
#include <string.h>

#include "analysis/endpoint/describe.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/failover/readiness_votes.h"
#include "analysis/health/peer_report.h"
#include "analysis/reach/access.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/port.h"
#include "base/text.h"
#include "model/cluster/slots.h"
#include "model/contact.h"
#include "model/probe/probe.h"
#include "model/replication/second_master.h"
#include "model/sentinel/sides.h"
#include "views/health_order.h"
#include "views/nodes/node_cells.h"
#include "views/topology/server_table.h"

/* --- the rows of one group, in the order of who follows whom ---------------------------------- */

#define DEPTH_MAX 12 /* deeper chains are drawn at this depth */

struct topo_row *topology_row_add(struct topology *t, uint64_t id, enum row_kind kind)
{
	struct topo_row *row;

	row = MEM_APPEND(t->rows, t->count, t->cap);
	memset(row, 0, sizeof(*row));
	row->id = id;
	row->kind = kind;
	row->owner = NONE;
	row->texts = &t->view.texts;
	row->name = row->state = row->more = row->role_text = row->server = row->failover = "";
	return row;
}

void topology_row_add_node(struct topology *t, const struct model *m, const struct node *n, uint32_t group_id,
			   unsigned depth, bool last, uint16_t lines)
{
	struct topo_row *row = topology_row_add(t, n->id, ROW_NODE);

	row->node_id = n->id;
	row->group_id = group_id;
	row->depth = (uint8_t)depth;
	row->last = last;
	row->lines = lines;
	row->name = arena_copy(row->texts, node_short_name(m, n));
	widen_to(&t->name_width, row->name, (int)depth * 2 + 2);
}

struct tree_node {
	uint32_t id;
	const struct node *node;
	uint32_t first_child, next_sibling, last_child;
	bool visited, hung;
};

static void topology_index_sort(struct index_entry *index, size_t count)
{
	qsort(index, count, sizeof(*index), id_compare);
}

/* NONE when it is not there. */
static uint32_t topology_index_find(const struct index_entry *index, size_t count, uint32_t id)
{
	struct index_entry key = {id, 0};
	const struct index_entry *found;

	if (id == 0 || count == 0)
		return NONE;
	found = bsearch(&key, index, count, sizeof(*index), id_compare);
	return found ? found->at : NONE;
}

static void tree_hang(struct tree_node *nodes, uint32_t parent, uint32_t child)
{
	if (nodes[parent].first_child == NONE)
		nodes[parent].first_child = child;
	else
		nodes[nodes[parent].last_child].next_sibling = child;
	nodes[parent].last_child = child;
	nodes[child].hung = true;
}

struct tree_step {
	uint32_t at;
	uint8_t depth;
	uint16_t lines;
};

/* One root and all below it, without recursion: chains are as long as the servers say. */
static void tree_emit(struct topology *t, const struct model *m, struct tree_node *nodes, struct tree_step *stack,
		      uint32_t root, uint32_t group_id, unsigned depth, bool last)
{
	size_t top = 0;

	stack[top++] = (struct tree_step){root, (uint8_t)depth, 0};
	while (top > 0) {
		struct tree_step step = stack[--top];
		struct tree_node *n = &nodes[step.at];
		size_t first = top;
		uint16_t lines = step.lines;
		bool is_last = step.at == root ? last : n->next_sibling == NONE;

		if (n->visited) /* a cycle */
			continue;
		n->visited = true;
		topology_row_add_node(t, m, n->node, group_id, step.depth, is_last, lines);
		if (!is_last)
			lines |= (uint16_t)(1u << step.depth);
		for (uint32_t child = n->first_child; child != NONE;
		     child = nodes[child].next_sibling) {
			if (nodes[child].visited)
				continue;
			stack[top++] = (struct tree_step){
			    child, step.depth < DEPTH_MAX ? (uint8_t)(step.depth + 1) : DEPTH_MAX,
			    lines};
		}
		/* Popped in reverse: turn them round so that the first child comes first. */
		for (size_t i = first, j = top; i + 1 < j; i++) {
			struct tree_step swap = stack[i];

			j--;
			stack[i] = stack[j];
			stack[j] = swap;
		}
	}
}

static void tree_link(const struct model *m, const struct group *g, struct tree_node *nodes,
		      size_t count, const struct index_entry *index)
{
	uint32_t master = topology_index_find(index, count, model_node_resolve(m, g->master_id));

	for (uint32_t i = 0; i < count; i++) {
		uint32_t up = topology_index_find(
		    index, count, model_node_resolve(m, nodes[i].node->upstream_id));

		if (i == master)
			continue;
		/* Whom it follows is unknown or not of this group: it still belongs to the master.
		 */
		if (up == NONE || up == i)
			up = master;
		if (up != NONE && up != i)
			tree_hang(nodes, up, i);
	}
}

static void sort_members(struct topology *t, const struct view_context *c, const struct node **members, size_t count)
{
	struct order_entry *entries = mem_alloc((count + 1) * sizeof(*entries));

	for (size_t i = 0; i < count; i++)
		entries[i] = table_order_of_node(t, c, members[i]);
	table_order_sort(t, entries, count);
	for (size_t i = 0; i < count; i++)
		members[i] = entries[i].item;
	free(entries);
}

static size_t members_of(struct topology *t, const struct view_context *c, const struct group *g, bool worst_first,
			 const struct node **out)
{
	size_t count = 0;

	FOR_EACH_MEMBER(n, c->model, g)
		out[count++] = n;
	if (t->view.is_sorted)
		sort_members(t, c, out, count);
	if (worst_first)
		health_order_members(c, out, count);
	return count;
}

static void tree_add(struct topology *t, const struct view_context *c, const struct group *g, bool worst_first)
{
	const struct model *m = c->model;
	size_t want = g->member_count, count;
	const struct node **members;
	struct tree_node *nodes;
	struct index_entry *index;
	struct tree_step *stack;
	uint32_t master;

	if (want == 0)
		return;
	nodes = mem_alloc(want * sizeof(*nodes));
	index = mem_alloc(want * sizeof(*index));
	stack = mem_alloc((want + 1) * sizeof(*stack));
	members = mem_alloc(want * sizeof(const struct node *));
	count = members_of(t, c, g, worst_first, members);
	for (size_t i = 0; i < count; i++) {
		nodes[i] = (struct tree_node){members[i]->id, members[i], NONE, NONE, NONE, false, false};
		index[i] = (struct index_entry){members[i]->id, (uint32_t)i};
	}
	free(members);
	topology_index_sort(index, count);
	tree_link(m, g, nodes, count, index);
	master = topology_index_find(index, count, model_node_resolve(m, g->master_id));
	if (master != NONE)
		tree_emit(t, m, nodes, stack, master, g->id, 0, true);
	/* Without a master each loose replica is a root; a ring of replicas has none, so any will
	 * do. */
	for (uint32_t i = 0; i < count; i++)
		if (!nodes[i].visited && !nodes[i].hung)
			tree_emit(t, m, nodes, stack, i, g->id, 0, true);
	for (uint32_t i = 0; i < count; i++)
		if (!nodes[i].visited)
			tree_emit(t, m, nodes, stack, i, g->id, 0, true);
	free(stack);
	free(index);
	free(nodes);
}

void topology_members_add(struct topology *t, const struct view_context *c, const struct group *g, bool worst_first)
{
	const struct node *old = group_left_behind(c->model, g);

	tree_add(t, c, g, worst_first);
	if (!old)
		return;
	topology_row_add_node(t, c->model, old, g->id, 0, true, 0);
	t->rows[t->count - 1].old_master = true;
}

/* --- the rows of a deployment ----------------------------------------------------------------- */

static void topology_done(struct view *v)
{
	free(topology_of(v)->rows);
	free(topology_of(v)->owned);
}

/* --- rebuild ------------------------------------------------------------------------------- */

/* Those that are to come first are marked as silent before. */
static int loose_compare(const void *left, const void *right)
{
	const struct topo_row *a = left, *b = right;

	if (a->silent != b->silent)
		return a->silent ? -1 : 1;
	return strverscmp(a->name, b->name);
}

#define SENTINELS_HEADING 26 /* columns beside the names in a folded row */
#define SENTINEL_RESERVE  2  /* rows for those that fail */

/* How many Sentinels their heading can name. */
static size_t sentinel_names_fitting(const struct view_context *c, int width)
{
	return (size_t)(max_int(width - SENTINELS_HEADING + 2, 0) / (short_name_widths(c->model, c->deployment_id).sentinel + 2));
}

static bool needs_own_row(const struct view_context *c, const struct topo_row *row)
{
	const struct node *n = model_node(c->model, row->node_id);

	return !node_is_connected(n) || node_lead(c->model, n, c->now_ms).health != HEALTH_OK;
}

/* Healthy Sentinels give up their rows, and the heading names them. Those that it cannot name keep the spare rows. */
static void fold_sentinels(struct topology *t, const struct view_context *c, size_t heading)
{
	struct topo_row *head = &t->rows[heading];
	size_t kept = heading + 1, healthy = 0, names = sentinel_names_fitting(c, t->width), spare = t->sentinel_rows;

	for (size_t i = kept; i < t->count; i++)
		healthy += !needs_own_row(c, &t->rows[i]);
	head->can_fold = t->form != FORM_FOLDED || spare < healthy || t->words_need_rows || t->open_id == ID_SENTINELS;
	head->is_folded = head->can_fold && t->open_id != ID_SENTINELS;
	if (!head->is_folded)
		return;
	for (size_t i = kept; i < t->count; i++) {
		const struct topo_row row = t->rows[i];

		if (needs_own_row(c, &row)) {
			t->rows[kept++] = row;
		} else if (names > 0) {
			head->more = arena_format(head->texts, "%s%s%s", head->more, head->more[0] ? "  " : "", row.name);
			names--;
		} else if (spare > 0) {
			t->rows[kept++] = row;
			spare--;
		}
	}
	t->count = kept;
}

/* Sentinels, then what nobody has put anywhere yet. */
static void loose_add(struct topology *t, const struct view_context *c, bool sentinels)
{
	size_t total = 0, up = 0, well = 0, old_masters = 0, foreign = 0, with_role = 0, heading = 0;

	FOR_EACH_NODE(n, c->model, c->deployment_id) {
		struct topo_row *row;

		if (n->is_sentinel != sentinels ||
		    (!sentinels && (n->group_id != 0 || node_former_group(c->model, n))))
			continue;
		if (total++ == 0) {
			heading = t->count;
			row = topology_row_add(t, ID_HEADING | (sentinels ? 1 : 2), ROW_HEADING);
			row->name = sentinels ? "Sentinels" : "Unassigned";
		}
		up += node_replies(n) || node_is_up_but_out_of_reach(c->model, n);
		well += node_is_connected(n) || node_is_up_but_out_of_reach(c->model, n);
		old_masters += node_was_lost_as_master(c->model, n);
		foreign += node_may_be_foreign(c->model, n);
		with_role += node_replies(n) && node_role(c->model, n) != ROLE_UNKNOWN;
		topology_row_add_node(t, c->model, n, 0, 0, true, 0);
		t->rows[t->count - 1].silent = t->crowded && !node_is_connected(n);
	}
	if (total == 0)
		return;
	qsort(&t->rows[heading + 1], t->count - heading - 1, sizeof(*t->rows), loose_compare);
	if (sentinels && t->form >= FORM_TIGHT)
		fold_sentinels(t, c, heading);
	t->rows[heading].filled = true;
	t->rows[heading].health = well == total ? HEALTH_OK : HEALTH_WARNING;
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	if (sentinels && (contact_is_lost(d) || (up == 0 && access_hides_votes(c->model, d))))
		t->rows[heading].state = "state unknown";
	else if (sentinels)
		t->rows[heading].state = arena_format(&t->view.texts, "%zu of %zu up", up, total);
	else if (foreign == total)
		t->rows[heading].state = "may belong to another deployment";
	else if (with_role == total)
		t->rows[heading].state = "in no known replication group";
	else /* it has not said, and nobody else has: mostly since it cannot be asked */
		t->rows[heading].state = old_masters == total ? "shard not known" : "role and master not known";
}

#define WEIGHED_MAX 16 /* masters: of more the heads alone say whether they can fail over */

/* The server's own row shows that already, and with its true severity. */
static bool repeats_second_master(const struct model *m, const struct group *g, const struct problem *p)
{
	const struct node *n = model_node(m, p->node_id);

	return p->kind == PROBLEM_UNPROVEN && n && !n->is_sentinel && n->id != g->master_id && node_says_master(n);
}

/* The first reason, or where there is room all of them. What stands against a shard or a plain set its rows
 * show themselves; that our own user may not, they do not. */
static void reasons_add(struct topology *t, const struct view_context *c, const struct group *g,
			bool sentinels, bool ckquorum)
{
	const struct readiness *r = &t->failover.readiness;
	struct verdict verdict;
	size_t shown = 0;

	topology_weigh(t, c, g);
	if (r->verdict == READY_YES || group_failover_running(c->model, g, c->now_ms))
		return;
	health_group(c->model, g, c->now_ms, &verdict);
	for (int pass = READY_NO; pass > READY_UNKNOWN; pass--)
		for (size_t i = 0; i < r->reason_count; i++) {
			if (r->reasons[i].verdict != (enum ready)pass ||
			    (!sentinels && r->reasons[i].problem.kind != PROBLEM_REFUSED_BY_HAND) ||
			    (problem_is_demotion(&verdict.lead) && r->reasons[i].problem.kind == PROBLEM_DISAGREEMENT) ||
			    (ckquorum && r->reasons[i].problem.kind == PROBLEM_CKQUORUM_FAILS) ||
			    repeats_second_master(c->model, g, &r->reasons[i].problem))
				continue;
			if (shown++ > 0 && t->form != FORM_FULL)
				return;
			topology_row_add(t, ID_REASON + ((uint64_t)i << 32) + g->id, ROW_NOTE)
			    ->group_id = g->id;
		}
}

static bool lists_healthy_targets(const struct view_context *c, enum topo_form form)
{
	return !c->dashboard && form < FORM_TIGHT;
}

/* The configured endpoints of a group, or with 0 those of the whole deployment; or else all forwarded targets. */
static void endpoints_add(struct topology *t, const struct view_context *c, uint32_t group_id, bool targets)
{
	const struct client_endpoint *e;

	for (size_t cursor = 0; (e = model_next_endpoint(c->model, &cursor));)
		if (client_endpoint_is_listed(e, c->deployment_id) && e->spec.is_target == targets &&
		    (targets ? lists_healthy_targets(c, t->form) || client_endpoint_health(e) != HEALTH_OK : e->group_id == group_id))
			topology_row_add(t, ID_ENDPOINT | (cursor - 1), ROW_NOTE)->group_id = e->group_id;
}

static void notes_add(struct topology *t, const struct view_context *c, const struct group *g)
{
	const struct deployment *d = model_deployment(c->model, g->deployment_id);
	const struct ckquorum_facts *ckquorum = group_ckquorum_answering(c->model, g);

	if (t->form != FORM_BARE && group_failover_running(c->model, g, c->now_ms))
		topology_row_add(t, ID_FAILOVER | g->id, ROW_NOTE)->group_id = g->id;
	if (ckquorum && !ckquorum->ok)
		topology_row_add(t, ID_CKQUORUM | g->id, ROW_NOTE)->group_id = g->id;
	if (group_data_state(g).kept)
		topology_row_add(t, ID_KEPT | g->id, ROW_NOTE)->group_id = g->id;
	endpoints_add(t, c, g->id, false);
	if (probe_of(g) != NULL)
		topology_row_add(t, ID_CLIENT | g->id, ROW_NOTE)->group_id = g->id;
	if (t->form != FORM_BARE && !c->discovering && d && d->group_count <= WEIGHED_MAX)
		reasons_add(t, c, g, d->kind == KIND_SENTINEL, ckquorum);
}

/* Notes follow the nodes, so that a new note moves none of them. */
static void members_add(struct topology *t, const struct view_context *c, const struct ranked_group *ranked)
{
	topology_members_add(t, c, ranked->group, t->crowded && ranked->is_bad);
	notes_add(t, c, ranked->group);
}

static void heading_add(struct topology *t, const struct view_context *c, const struct group *g)
{
	struct topo_row *row = topology_row_add(t, ID_GROUP | g->id, ROW_GROUP);

	row->group_id = g->id;
	row->name = view_copy_with_names(c, &t->view.texts, g->name);
	row->can_fold = t->form == FORM_FOLDED;
	row->is_folded = row->can_fold && row->id != t->open_id;
	if (row->can_fold)
		widen_to(&t->group_width, t->owned ? "A 16384" : row->name, 0);
}

static void group_add(struct topology *t, const struct view_context *c,
		      const struct ranked_group *ranked, const struct index_entry *owners,
		      size_t owner_count)
{
	const struct group *g = ranked->group;
	size_t first = t->count;
	struct topo_row *row;

	if (!t->lettered)
		heading_add(t, c, g);
	if (t->lettered || !t->rows[first].is_folded)
		members_add(t, c, ranked);
	if (t->count == first)
		return;
	row = &t->rows[first];
	row->owner = topology_index_find(owners, owner_count, model_node_resolve(c->model, g->master_id));
	if (row->owner != NONE)
		row->rank =
		    (uint16_t)shard_letter(c->model, g->master_id, t->owned[row->owner].rank);
}

/* Keeps the rows so far in sight: failures in all but two rows of the pane, warnings in half of it. */
static void pin_rows(struct topology *t, bool is_critical)
{
	int most = is_critical ? t->height - 2 : t->height / 2;

	if (most > (int)t->view.list.pinned && !t->view.filter[0])
		t->view.list.pinned = t->count < (size_t)most ? t->count : (size_t)most;
}

/* Owners of slots by node id, so that each shard finds its own at once. */
static size_t owners_index(struct topology *t, const struct model *m, const struct cluster *cl,
			   struct index_entry **out)
{
	size_t count = cl ? cl->owner_count : 0;

	*out = NULL;
	free(t->owned);
	t->owned = NULL;
	if (count == 0)
		return 0;
	t->owned = mem_alloc(count * sizeof(*t->owned));
	owned_collect(cl, t->owned);
	*out = mem_alloc(count * sizeof(**out));
	for (size_t i = 0; i < count; i++) {
		uint32_t id =
		    t->owned[i].rank == RANK_NONE ? 0 : model_node_resolve(m, cl->owners[i]);

		(*out)[i] = (struct index_entry){id, (uint32_t)i};
	}
	topology_index_sort(*out, count);
	return count;
}

/* Keeps nodes that match, and what stands above them. */
static void filter_rows(struct topology *t, const struct view_context *c)
{
	size_t kept = 0, heading = SIZE_MAX;
	const char *group_name = "";

	topology_fill_all(t, c);
	for (size_t i = 0; i < t->count; i++) {
		struct topo_row *row = &t->rows[i];
		char text[SENTENCE_BYTES];

		if (row->kind == ROW_GROUP || row->kind == ROW_HEADING) {
			heading = i;
			group_name = row->name;
			continue;
		}
		text_format(text, sizeof(text), "%s %s %s %s %s",
			    row->kind == ROW_NODE ? group_name : "", row->name,
			    row->role_text, row->state,
			    row->version);
		if (!view_matches_node(&t->view, c, row->node_id, text))
			continue;
		/* kept <= heading < i: what is overwritten has been looked at. */
		if (heading != SIZE_MAX) {
			struct topo_row above = t->rows[heading];

			t->rows[kept++] = above;
			group_name = t->rows[kept - 1].name;
			heading = SIZE_MAX;
		}
		if (kept != i)
			t->rows[kept] = *row;
		kept++;
	}
	t->count = kept;
}

static bool a_sentinel_is_away(const struct view_context *c)
{
	FOR_EACH_NODE(n, c->model, c->deployment_id)
		if (n->is_sentinel && !node_is_connected(n) && !node_is_up_but_out_of_reach(c->model, n))
			return true;
	return false;
}

static void sort_groups(const struct topology *t, const struct view_context *c, struct ranked_group *ranked, size_t count)
{
	struct order_entry *entries = mem_alloc((count + 1) * sizeof(*entries));

	for (size_t i = 0; i < count; i++)
		entries[i] = table_order_of_group(t, c, ranked[i].group);
	table_order_sort(t, entries, count);
	for (size_t i = 0; i < count; i++)
		ranked[i] = (struct ranked_group){.group = entries[i].item};
	free(entries);
}

/* Unless they are sorted, those that need attention come first where not all fit; else nothing moves. */
static void groups_add(struct topology *t, const struct view_context *c, const struct deployment *d,
		       const struct index_entry *owners, size_t owner_count)
{
	struct ranked_group *ranked = health_order_groups(c, d, t->crowded);
	size_t count = d->group_count, sentinels_at = count;

	if (t->view.is_sorted)
		sort_groups(t, c, ranked, count);
	else if (t->crowded && a_sentinel_is_away(c))
		while (sentinels_at > 0 && !ranked[sentinels_at - 1].is_bad)
			sentinels_at--;
	for (size_t i = 0; i <= count; i++) {
		if (i == sentinels_at)
			loose_add(t, c, true);
		if (i < count)
			group_add(t, c, &ranked[i], owners, owner_count);
		if (i < count && ranked[i].is_bad)
			pin_rows(t, ranked[i].is_critical);
	}
	free(ranked);
	loose_add(t, c, false);
	endpoints_add(t, c, 0, false);
	endpoints_add(t, c, 0, true);
}

size_t topology_steady_rows(const struct view_context *c, enum topo_form form)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	const struct client_endpoint *e;
	const struct node *n;
	size_t rows;

	if (!d)
		return 0;
	rows = d->kind == KIND_SENTINEL;
	if (form == FORM_FOLDED)
		return rows + d->group_count;
	rows += d->member_count + (probe_is_on(d) ? d->group_count : 0);
	/* A target that has led to a server keeps its room while it is down. */
	for (size_t cursor = 0; (e = model_next_endpoint(c->model, &cursor));)
		rows += (client_endpoint_is_listed(e, d->id) || (e->deployment_id == d->id && e->server_id != 0)) &&
			(lists_healthy_targets(c, form) || !e->spec.is_target);
	if (form >= FORM_TIGHT && d->kind == KIND_CLUSTER)
		return rows;
	for (size_t cursor = 0; form >= FORM_TIGHT && (n = model_next_member(c->model, d->id, &cursor));)
		rows -= n->is_sentinel;
	return rows + d->group_count;
}

static size_t left_after(size_t rows, size_t taken)
{
	return rows > taken ? rows - taken : 0;
}

size_t topology_least_rows(const struct view_context *c, int width)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	size_t rows = topology_steady_rows(c, FORM_FULL) - (d && d->group_count > 1 ? d->group_count : 0);

	if (!d || d->kind != KIND_SENTINEL)
		return rows;
	size_t named = 0, names = sentinel_names_fitting(c, width);

	FOR_EACH_NODE(n, c->model, d->id)
		named += n->is_sentinel && named < names;
	return rows - left_after(named, SENTINEL_RESERVE);
}

static void rows_add(struct topology *t, const struct view_context *c, const struct deployment *d)
{
	struct index_entry *owners;
	size_t owner_count = owners_index(t, c->model, d->cluster, &owners);

	t->count = t->view.list.pinned = 0;
	t->lettered = d->kind == KIND_CLUSTER && (t->form == FORM_TIGHT || t->form == FORM_BARE);
	groups_add(t, c, d, owners, owner_count);
	free(owners);
}

/* All servers count, with or without a row, so that no fault or failover moves a column. */
static void measure_names(struct topology *t, const struct view_context *c)
{
	const struct name_widths widths = short_name_widths(c->model, c->deployment_id);

	t->name_width = max_int(t->name_width, max_int(widths.data_node + 4, widths.sentinel + 2));
	t->server_width = max_int(t->server_width, widths.data_node);
}

/* Spare rows go to the replicas of folded groups, and then to folded Sentinels. */
static void use_spare_rows(struct topology *t, const struct view_context *c, const struct deployment *d, size_t spare)
{
	size_t wanted = replica_rows_wanted(t, c);

	t->fits_all_servers = t->form == FORM_FOLDED && wanted <= spare;
	spare = left_after(spare, t->word_rows);
	t->sentinel_rows = left_after(spare, wanted);
	if (d->kind == KIND_SENTINEL && t->sentinel_rows > 0)
		rows_add(t, c, d);
	replica_rows_add(t, c, spare);
}

/* Trees of several masters need the Sentinels' rows as a reserve, or each incident would change the form. */
static size_t rows_needed(const struct view_context *c, const struct deployment *d, enum topo_form form)
{
	bool needs_reserve = d->kind == KIND_SENTINEL && d->group_count > 1 && form != FORM_FOLDED;

	return topology_steady_rows(c, needs_reserve ? FORM_FULL : form);
}

/* Tries the forms in turn. A filter searches the whole trees, and a single tree is never folded. */
static void fitting_rows_add(struct topology *t, const struct view_context *c, const struct deployment *d)
{
	enum topo_form last = t->view.filter[0] ? FORM_BRIEF : d->group_count > 1 ? FORM_FOLDED : FORM_BARE;
	size_t height = t->height > 0 ? (size_t)t->height : SIZE_MAX;

	topology_clear(t);
	measure_names(t, c);
	t->crowded = t->fits_all_servers = false;
	t->sentinel_rows = t->replica_rows = 0;
	for (t->form = FORM_FULL; t->form <= last; t->form++) {
		if (rows_needed(c, d, t->form) > height)
			continue;
		rows_add(t, c, d);
		if (t->count > height)
			continue;
		if (t->form >= FORM_TIGHT)
			use_spare_rows(t, c, d, height - t->count);
		return;
	}
	t->form = last;
	t->crowded = true;
	rows_add(t, c, d);
}

void topology_selection(const struct view *v, struct selection *out)
{
	const struct topology *t = topology_of(v);

	if (v->list.selected >= t->count)
		return;
	if (t->is_fleet)
		out->deployment_id = t->rows[v->list.selected].deployment_id;
	out->group_id = t->rows[v->list.selected].group_id;
	out->node_id = t->rows[v->list.selected].node_id;
}

void topology_reveal(struct view *v, const struct selection *s)
{
	topology_of(v)->wanted = *s;
}

static bool has_row(const struct topology *t, uint32_t node_id)
{
	for (size_t i = 0; i < t->count; i++)
		if (t->rows[i].node_id == node_id)
			return true;
	return false;
}

/* Opens the fold that would hide the wanted server. */
static void wanted_rows_add(struct topology *t, const struct view_context *c, const struct deployment *d)
{
	uint64_t fold_id = t->wanted.group_id != 0 ? ID_GROUP | t->wanted.group_id : ID_SENTINELS;

	fitting_rows_add(t, c, d);
	if (t->wanted.node_id == 0 || t->open_id == fold_id || has_row(t, t->wanted.node_id))
		return;
	if (t->wanted.group_id != 0 && t->fits_all_servers && t->word_rows == 0)
		return; /* it is a master, whose replicas are listed already */
	t->open_id = fold_id;
	fitting_rows_add(t, c, d);
}

void topology_list_rows(struct topology *t)
{
	list_begin(&t->view.list);
	for (size_t i = 0; i < t->count; i++)
		list_add(&t->view.list, t->rows[i].id);
	list_end(&t->view.list);
}

/* A cursor that nobody has moved, or whose row is gone, stays with its group. */
static void list_rows(struct topology *t, const struct view_context *c, uint32_t group_id)
{
	struct list *l = &t->view.list;
	bool chosen = l->chosen, held = l->held;

	topology_list_rows(t);
	if (!l->chosen && view_select(&t->view, c, &(struct selection){.group_id = group_id})) {
		l->chosen = chosen;
		l->held = held;
	}
}

void topology_clear(struct topology *t)
{
	t->view.list.selected_id &= ~ID_WORDS;
	t->count = t->view.list.pinned = 0;
	arena_clear(&t->view.texts);
	t->filled_all = t->has_word_rows = false;
	t->name_width = t->group_width = t->deployment_width = t->server_width = t->badge_width = 0;
	t->weighed_id = 0;
}

static void topology_rebuild(struct view *v, const struct view_context *c)
{
	struct topology *t = topology_of(v);
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	struct selection subject = {0};

	if (v->list.selected_id != 0 && d && (v->list.chosen || (t->height > 0 && !c->discovering)))
		topology_selection(v, &subject);
	if (v->list.chosen && !v->list.held && subject.node_id != 0 && !t->rows[v->list.selected].is_folded)
		topology_reveal(v, &subject);
	if (d)
		wanted_rows_add(t, c, d);
	else
		topology_clear(t);
	t->wanted = (struct selection){0};
	if (v->filter[0])
		filter_rows(t, c);
	else if (c->frozen)
		topology_fill_all(t, c);
	list_rows(t, c, subject.group_id);
	v->stale = false;
}

/* --- the view ------------------------------------------------------------------------------ */

const char *topology_view_enter(const struct view *v)
{
	const struct topology *t = topology_of(v);

	if ((v->ops != &topology_view && v->ops != &nodes_view) || v->list.selected >= t->count || !t->rows[v->list.selected].can_fold)
		return NULL;
	return t->rows[v->list.selected].is_folded || t->rows[v->list.selected].is_closed ? "open" : "close";
}

/* The list has at most one open row, and scrolls so that its members are visible. */
static unsigned set_open(struct topology *t, const struct view_context *c, bool is_open)
{
	struct list *l = &t->view.list;
	size_t heading;

	list_select_id(l, l->selected_id);
	t->open_id = is_open ? l->selected_id : 0;
	topology_rebuild(&t->view, c);
	heading = l->selected;
	while (l->selected + 1 < t->count && t->rows[l->selected + 1].kind == ROW_NODE)
		l->selected++;
	list_layout(l, t->height);
	l->selected = heading;
	return EFFECT_REDRAW;
}

static unsigned topology_act(struct view *v, const struct view_context *c, enum command cmd)
{
	struct topology *t = topology_of(v);

	if (topology_view_enter(v) && (cmd == CMD_ENTER || cmd == CMD_LEFT || cmd == CMD_RIGHT))
		return set_open(t, c, cmd == CMD_ENTER ? t->rows[v->list.selected].is_folded : cmd == CMD_RIGHT);
	if (cmd == CMD_BACK && t->form == FORM_FOLDED && !v->filter[0] && list_select_id(&v->list, t->open_id))
		return set_open(t, c, false);
	return table_act(v, cmd);
}

static const enum command topology_takes[] = {CMD_ENTER, CMD_SORT_NEXT, CMD_SORT_REVERSE, CMD_NONE};

const struct view_ops topology_view = {
    .name = "topology",
    .title = "Topology",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct topology),
    .uses_filter = true,
    .done = topology_done,
    .rebuild = topology_rebuild,
    .draw = topology_draw,
    .takes = topology_takes,
    .columns = node_column_names,
    .sort = table_order_choose,
    .by_hint = "map",
    .act = topology_act,
    .wanted_height = topology_wanted_height,
    .reveal = topology_reveal,
    .selection = topology_selection,
};
