/* What a row says: headings, notes, and a node's state in words. */
#include <stdarg.h>
#include <stdio.h>

#include "analysis/facts/server_facts.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/health/liveness.h"
#include "base/text.h"
#include "base/units.h"
#include "analysis/endpoint/describe.h"
#include "model/lost_writes/lost_writes.h"
#include "model/server_kind.h"
#include "model/probe/probe.h"
#include "analysis/failover/successor.h"
#include "analysis/health/problem_format.h"
#include "analysis/health/peer_report.h"
#include "analysis/replication/lag.h"
#include "views/nodes/node_cells.h"
#include "views/topology/topology.h"
#include "views/totals.h"
#include "analysis/failover/readiness_votes.h"
#include "analysis/reach/access.h"
#include "model/failover/manager.h"

#define STALE_SENTINEL_MS 15000
#define BRIEF_COLUMNS     24

/* One more thing, and how grave it is. */
static void __attribute__((format(printf, 3, 4)))
say(struct topo_row *row, enum health h, const char *fmt, ...)
{
	const char *text;
	va_list ap;

	row->health = health_worse(row->health, h);
	va_start(ap, fmt);
	text = arena_vformat(row->texts, fmt, ap);
	va_end(ap);
	if (text[0])
		row->state = row->state[0] ? arena_format(row->texts, "%s, %s", row->state, text) : text;
}

/* --- headings ------------------------------------------------------------------------------ */

static void fill_sentinel_heading(struct topo_row *row, const struct model *m,
				  const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	/* Of who does not answer now it would be no word of now. */
	const struct ckquorum_facts *asked = group_ckquorum_answering(m, g);

	size_t known = group_sentinels_known(m, g);

	if (!best || best->facts.quorum == FACT_UNKNOWN)
		say(row, HEALTH_OK, "quorum ?");
	else if (best->facts.quorum > (int64_t)known)
		say(row, HEALTH_OK, "quorum %lld, but only %zu Sentinel%s", (long long)best->facts.quorum, known,
		    known == 1 ? "" : "s");
	else
		say(row, HEALTH_OK, "quorum %lld (%zu Sentinel%s)", (long long)best->facts.quorum, known, known == 1 ? "" : "s");
	row->more_is_bad = asked && !asked->ok;
	row->more = arena_format(row->texts, "ckquorum %s",
		 !asked ? "?" : asked->ok ? "ok" : "NOT OK");
}

void topology_weigh(struct topology *t, const struct view_context *c, const struct group *g)
{
	if (t->weighed_id == g->id)
		return;
	t->weighed_id = g->id;
	t->has_chance = false;
	group_failover_state(c->model, g, c->now_ms, &t->failover);
}

/* Also sets t->chance, which only the rows of an unfolded group show. */
static void find_chance(struct topology *t, const struct view_context *c, const struct group *g)
{
	const struct node *master = model_node(c->model, g->master_id);
	const struct readiness *r = &t->failover.readiness;
	struct forecast f;

	topology_weigh(t, c, g);
	if (t->has_chance)
		return;
	t->has_chance = true;
	forecast_group(c->model, g, FORECAST_CRASH, c->now_ms, &f, NULL);
	t->chance = (struct topo_chance){
	    .verdict = ready_words(r),
	    .style = health_style(readiness_health(r)),
	    .uncompared = readiness_uncompared(r)[0] && !r->by_hand && t->failover.outlook != FAILOVER_IMPOSSIBLE ? r->uncompared : 0,
	    .tells_next = !r->running && (r->verdict == READY_YES || readiness_lead_is(r, PROBLEM_NEXT_IS_WORSE)),
	    .lost = node_is_down(c->model, master),
	    .candidate_id = f.candidate_id};
	t->chance.harm = successor_harm(c->model, g, &f, &t->chance.certain);
	if (t->failover.outlook == FAILOVER_IMPOSSIBLE) {
		t->chance.verdict = "NO automatic failover";
		t->chance.style = health_style(health_worse(readiness_health(r), HEALTH_WARNING));
		t->chance.tells_next = false;
	}
	if (!t->chance.lost && !r->running && (r->verdict == READY_NO || t->failover.outlook == FAILOVER_IMPOSSIBLE))
		t->chance.verdict = "NO automatic failover if it fails";
	if (t->failover.is_unsafe)
		t->chance.verdict = "UNSAFE failover";
	/* The candidate is marked in its own row. The heading names it only for the harm that it would do. */
	t->chance.tells_next &= t->chance.harm[0] != '\0';
}

static void fill_group(struct topology *t, struct topo_row *row, const struct view_context *c)
{
	const struct group *g = model_group(c->model, row->group_id);
	const struct deployment *d = g ? model_deployment(c->model, g->deployment_id) : NULL;
	struct verdict verdict;

	if (!g || !d || c->discovering) /* voters and candidates are still being found */
		return;
	health_group(c->model, g, c->now_ms, &verdict);
	row->health = verdict.health;
	if (d->kind == KIND_SENTINEL)
		fill_sentinel_heading(row, c->model, g);
	else if (d->kind == KIND_CLUSTER)
		say(row, HEALTH_OK, "%zu slots", row->owner != NONE ? t->owned[row->owner].slots : 0);
	else if (deployment_failover_owner(c->model, d))
		say(row, HEALTH_OK, "failovers are up to %s", deployment_failover_owner(c->model, d));
	else if (deployment_manager(c->model, d))
		say(row, HEALTH_OK, "failovers are up to %s", deployment_manager(c->model, d));
	else
		say(row, HEALTH_OK, access_hides_votes(c->model, d) ? "Sentinels watch it" : "no automatic failover");
	const struct node *other = server_find_untested(c->model, g, NULL);
	if (other)
		row->state = arena_format(row->texts, "%s %s, %s", server_name(other), server_release(other), row->state);
	if (row->owner != NONE) {
		char ranges[100];

		owned_text(&t->owned[row->owner], 6, ranges, sizeof(ranges));
		row->more = arena_copy(row->texts, ranges);
	}
	if (d->kind == KIND_REPLICATION)
		return;
	find_chance(t, c, g);
	if (!readiness_reason(&t->failover.readiness, PROBLEM_NO_SLOTS))
		row->chance = t->chance;
}

/* How long a step takes stands with the last failover: here it would be taken for the outage's age. */
static void fill_failover(struct topo_row *row, const struct view_context *c, const struct group *g)
{
	const struct node *leader = model_node(c->model, g->failover.leader_id);
	const char *phase = group_failover_phase(g, c->now_ms);
	char addr[ENDPOINT_TEXT_BYTES];

	say(row, HEALTH_WARNING, "%s", phase[0] ? phase : "failover running");
	if (leader && g->failover.phase != PHASE_TRY)
		say(row, HEALTH_WARNING, "led by %s", endpoint_format(&leader->addr, addr));
}

static void fill_endpoint(struct topo_row *row, const struct model *m)
{
	const struct client_endpoint *e = model_next_endpoint(m, &(size_t){(uint32_t)row->id});
	char text[SENTENCE_BYTES];

	if (e)
		say(row, client_endpoint_health(e), "%s", client_endpoint_sentence(m, e, text));
}

static void fill_note(struct topology *t, struct topo_row *row, const struct view_context *c)
{
	const struct group *g = model_group(c->model, row->group_id);
	const struct readiness *r = &t->failover.readiness;

	if (!g)
		return;
	if (row->id >= ID_REASON) {
		size_t nth = (size_t)((row->id - ID_REASON) >> 32);

		topology_weigh(t, c, g);
		if (nth < r->reason_count)
			say(row, ready_health(r->reasons[nth].verdict), "%s", r->reasons[nth].text);
	} else if (row->id >= ID_KEPT) {
		const struct kept_writes *k = group_data_state(g).kept;
		char words[LOST_WRITES_TEXT_BYTES];

		if (k) {
			lost_writes_screen_text(&k->facts, k->old_master, words);
			say(row, HEALTH_WARNING, "%s", words);
		}
	} else if (row->id >= ID_CLIENT) {
		char words[PROBE_WORDS_BYTES];

		say(row, probe_text(g, c->now_ms, words), "client: %s", words);
	} else if (row->id >= ID_CKQUORUM) {
		const struct ckquorum_facts *ckquorum = group_ckquorum_answering(c->model, g);

		say(row, HEALTH_CRITICAL, "%s", ckquorum ? ckquorum->message : "");
	} else {
		fill_failover(row, c, g);
	}
}

/* --- what a node's row says ---------------------------------------------------------------- */

/* What it said before it fell silent may be long over. */
static enum role own_role(const struct node *n)
{
	return node_is_connected(n) && n->info_at_ms != 0 ? server_last_role(n) : ROLE_UNKNOWN;
}

/* A node that takes itself for something else than its deployment does: the old master that came
 * back, or a replica turned by hand. */
static bool has_odd_role(const struct model *m, const struct node *n, const struct group *g)
{
	enum role expected = node_is_master_of(m, n, g) ? ROLE_MASTER : ROLE_REPLICA;

	return g->master_id != 0 && !server_is_loading(n) && own_role(n) != ROLE_UNKNOWN && own_role(n) != expected;
}

/* Returns "" where it stays what it is. INFO and CLUSTER NODES are asked at different times, and an election spreads by
 * gossip: that one of them is ahead of the other is no contradiction. */
static const char *role_change(const struct model *m, const struct node *n, const struct group *g,
			       int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct member_view *seen = group_replica_view(g, n->id);
	bool is_master = own_role(n) == ROLE_MASTER;

	if ((group_failover_running(m, g, now_ms) && model_node_resolve(m, g->failover.selected_id) == n->id) ||
	    (seen && (seen->facts.flags & SFLAG_PROMOTED) && !node_is_master_of(m, n, g) &&
	     !group_leader_waits_in_vain(m, g, now_ms)))
		return is_master ? "promoted" : "promoting";
	if (!has_odd_role(m, n, g) || !d || d->kind != KIND_CLUSTER || !n->member ||
	    is_master != ((n->member->flags & CFLAG_SLAVE) != 0))
		return "";
	return is_master ? "changing role, now master" : "changing role, now replica";
}

static bool is_about_role(enum problem_kind kind)
{
	return kind == PROBLEM_SECOND_MASTER || kind == PROBLEM_SECOND_MASTER_IDLE || kind == PROBLEM_SECOND_MASTER_KEPT ||
	       kind == PROBLEM_SECOND_MASTER_REFUSES || kind == PROBLEM_NOT_MASTER ||
	       kind == PROBLEM_MASTER_OF_ITSELF || kind == PROBLEM_ALONE;
}

static void fill_values(struct topo_row *row, const struct view_context *c, const struct node *n)
{
	bool said = n->info_at_ms != 0;
	struct lag lag = {.bytes = FACT_UNKNOWN};

	row->measured_id = n->id;
	row->memory_percent = totals_memory_percent(n);
	row->is_memory_short = totals_is_memory_short(n);
	for (enum rate rate = 0; rate < RATE_COUNT; rate++)
		row->rates[rate] = node_rate(n, rate);
	row->uptime_s = said ? n->info.uptime_s : FACT_UNKNOWN;
	row->clients = said ? n->info.connected_clients : FACT_UNKNOWN;
	row->ops = said ? n->info.ops_per_sec : FACT_UNKNOWN;
	row->memory_bytes = said ? n->info.used_memory_bytes : FACT_UNKNOWN;
	if (row->role == ROLE_REPLICA || n->info.is_active_replica)
		lag_shown(c->model, n, c->now_ms, &lag);
	row->lag = lag_cells_of(c, n, &lag);
	snprintf(row->version, sizeof(row->version), "%s", said ? server_release(n) : "");
}

/* Sentinels are asked for INFO rarely: any answer shows that the facts hold. */
static bool is_stale(const struct node *n, const struct view_context *c)
{
	if (n->is_sentinel)
		return n->link.last_reply_ms != 0 &&
		       (!node_is_connected(n) ||
			c->now_ms - n->link.last_reply_ms > STALE_SENTINEL_MS);
	return (n->info_at_ms != 0 && !node_answers(n)) ||
	       node_is_stale(n, c->now_ms, c->interval_ms);
}

static const struct problem *find_resync(const struct problems *list)
{
	for (size_t i = 0; i < list->count; i++)
		if (list->items[i].kind == PROBLEM_RESYNC_AHEAD ||
		    list->items[i].kind == PROBLEM_RESYNC_RISK)
			return &list->items[i];
	return NULL;
}

static void say_problem(struct topo_row *row, const struct view_context *c, const struct problem *p,
			const char *template)
{
	const struct format_ctx speech = {
	    .m = c->model, .now_ms = c->now_ms, .with_means = true, .with_todo = true};
	char text[PROBLEM_TEXT_BYTES];

	problem_format(&speech, p, SCOPE_ROW, template, text, sizeof(text));
	say(row, p->health, "%s", text);
}

static void say_reported(struct topo_row *row, const struct view_context *c, const struct node *n, enum health health)
{
	struct server_state s = server_state_of(c->model, n);
	char age[UNITS_BYTES];

	if (s.phase != SERVER_SERVING) {
		say(row, health, "running");
		return;
	}
	say(row, health, "peers say up");
	if (s.reported_ms != 0)
		say(row, health, "%s ago", units_age(c->now_ms - s.reported_ms, age));
}

/* Returns a template that suits a cell better than the problem's own; or NULL. */
static const char *words_for_row(const struct problem *p)
{
	if (p->kind == PROBLEM_REFUSES_ALL)
		return "refuses clients: cluster_state:fail";
	return p->kind == PROBLEM_STALE ? problem_row(p->kind)->brief : NULL;
}

/* That it will cost a full resync is worth more than why it is behind, or does not answer:
 * "down 4 s, full resync when it reconnects; Connection refused". A link that is down comes first. */
static void fill_trouble(struct topo_row *row, const struct view_context *c, const struct node *n,
			 const struct problems *list)
{
	const struct problem *lead = problems_worst(list), *resync = find_resync(list);
	const char *brief = lead ? problem_row(lead->kind)->brief : NULL;

	if (lead && lead->is_access && !(n->is_sentinel && (node_rejects_us(n) || !peer_report_is_up(c->model, n)))) {
		say_reported(row, c, n, lead->health);
		return;
	}
	if (!lead)
		return;
	if (lead->kind == PROBLEM_PERMISSION_LACKS && n->refused_error != ERROR_NOPERM &&
	    !row->state[0])
		row->refused = n->refused;
	if (lead->is_planned)
		say(row, lead->health, n->planned_stop.reason == PLANNED_ROLL ? "restarting" : "drained");
	row->is_resyncing = lead->kind == PROBLEM_RESYNC_RUNS;
	if (resync && lead->kind == PROBLEM_CUT_OFF) {
		say_problem(row, c, lead, "{sync}");
		say_problem(row, c, resync, NULL);
		return;
	}
	if (resync)
		row->resync = *resync;
	if (resync && row->silent && brief)
		say_problem(row, c, lead, brief);
	if (resync && resync != lead)
		say_problem(row, c, resync, NULL);
	if (!resync || !row->silent || !brief)
		say_problem(row, c, lead, words_for_row(lead));
	else if (lead->kind != PROBLEM_SILENT)
		row->state = arena_format(row->texts, "%s; %s", row->state, n->link.reason);
}

static void fill_state(struct topo_row *row, const struct view_context *c, const struct node *n,
		       const struct group *g, const struct problems *list)
{
	const char *change = row->old_master ? "" : role_change(c->model, n, g, c->now_ms);
	const struct problem *lead = problems_worst(list);
	bool tells_role = lead && is_about_role(lead->kind);

	say(row, HEALTH_OK, "%s", row->old_master && !row->silent ? "old master" : change);
	if (!change[0] && lead && problem_is_demotion(lead)) {
		say(row, lead->health, "about to become a replica; no client has written to it");
		return;
	}
	if (!change[0] || !tells_role) /* else that explains that there are two masters */
		fill_trouble(row, c, n, list);
	/* Until the Sentinels list it as a replica nobody says what it should be. */
	if (row->old_master)
		row->odd_role = second_master_of(c->model, g, n).kind != SECOND_NONE;
	else
		row->odd_role = !change[0] && has_odd_role(c->model, n, g);
	/* The verdict decides how severe that is. */
	if (row->odd_role && !tells_role)
		say(row, HEALTH_OK, "%s",
		    row->old_master               ? "still accepts writes"
		    : server_last_role(n) == ROLE_MASTER ? "is master, should be a replica"
						  : "is a replica, should be master");
}

static const char *brief_state(const struct topo_row *row, const struct view_context *c, const struct node *n,
			       const struct problem *lead)
{
	static const char *const phases[SERVER_DOWN + 1] = {
	    [SERVER_LOADING] = "loading", [SERVER_CONNECTING] = "link down", [SERVER_RECEIVING] = "full resync"};
	const char *phase = phases[server_state_of(c->model, n).phase];
	const struct group *g = model_group(c->model, row->group_id);
	char text[PROBLEM_TEXT_BYTES];

	if (g && node_says_master(n) && !node_is_master_of(c->model, n, g) && !phase)
		return "(second)";
	if (!row->silent || !lead || row->health == HEALTH_OK)
		return phase ? phase : "";
	problem_format_brief(&(struct format_ctx){.m = c->model, .now_ms = c->now_ms, .without_ages = true}, lead,
			     SCOPE_ROW, text, sizeof(text));
	if (text_clause(text, BRIEF_COLUMNS) > 0)
		text[text_clause(text, BRIEF_COLUMNS)] = '\0';
	return view_copy_with_names(c, row->texts, text);
}

/* True if g has no replica, and no mark warns of that. */
static bool lacks_replica_by_design(struct topology *t, const struct view_context *c, const struct group *g)
{
	if (g->member_count != 1)
		return false;
	topology_weigh(t, c, g);
	return !t->failover.is_missing;
}

static void say_facts(struct topo_row *row, const struct view_context *c, const struct node *n)
{
	const struct format_ctx format = {.m = c->model, .now_ms = c->now_ms};
	struct server_facts facts;
	char text[SENTENCE_BYTES];

	server_facts_of(c->model, n, c->now_ms, &facts);
	for (size_t i = 0; i < facts.count; i++) {
		server_fact_text(&format, &facts.items[i], text);
		if (i == 0) {
			row->fact = view_copy_with_names(c, row->texts, text);
			row->is_fact_urgent = server_fact_is_urgent(&facts.items[0]);
		}
		say(row, HEALTH_OK, "%s", text);
	}
}

/* The dashboard names the candidate once. Under a frozen screen, the status line is about another moment. */
static bool status_names_candidate(const struct view_context *c, const struct node *n)
{
	return c->dashboard && !c->frozen && c->status && c->status->candidate_id == n->id;
}

void topology_fill_node(struct topology *t, struct topo_row *row, const struct view_context *c)
{
	const struct node *n = model_node(c->model, row->node_id);
	const struct group *g = model_group(c->model, row->group_id);
	struct problems list = {0};
	char age[UNITS_BYTES];

	if (!n)
		return;
	row->role = node_role(c->model, n);
	row->stale = is_stale(n, c);
	row->silent = !node_is_connected(n);
	fill_values(row, c, n);
	problems_of_node(c->model, n, c->now_ms, &list);
	if (g)
		fill_state(row, c, n, g, &list);
	else
		fill_trouble(row, c, n, &list);
	bool has_role = row->role != ROLE_UNKNOWN || row->old_master || node_was_lost_as_master(c->model, n);
	row->role_text = arena_format(row->texts, "%s%s", has_role ? node_role_label(c->model, n) : "?",
				      row->odd_role ? "!" : "");
	row->brief = brief_state(row, c, n, problems_worst(&list));
	problems_free(&list);
	row->health = node_row_health(c->model, n, row->health);
	if (!row->state[0])
		say(row, HEALTH_OK, "%s", node_status_name(node_status(n)));
	if (t && g && row->role == ROLE_REPLICA && !row->silent && !group_failover_running(c->model, g, c->now_ms) &&
	    !status_names_candidate(c, n)) {
		find_chance(t, c, g);
		row->names_candidate = t->chance.candidate_id == row->node_id;
		say(row, HEALTH_OK, "%s", row->names_candidate ? "candidate" : "");
	}
	if (t && row->owner != NONE && row->health == HEALTH_OK) /* in place of the shard's heading */
		say(row, HEALTH_OK, "%zu slots%s", t->owned[row->owner].slots,
		    g && lacks_replica_by_design(t, c, g) ? ", no replica" : "");
	if (row->health == HEALTH_OK && !row->stale)
		say_facts(row, c, n);
	/* The trouble of a lost one says since when already. */
	if (row->stale && n->link.lost_ms == 0)
		say(row, HEALTH_UNKNOWN, "last answer %s ago",
		    units_age(c->now_ms - (n->is_sentinel ? n->link.last_reply_ms : n->info_at_ms), age));
}

/* Marks a folded group, or the master in a tree. */
void topology_fill_marks(struct topology *t, struct topo_row *row, const struct view_context *c)
{
	const struct group *g = model_group(c->model, row->group_id);
	const struct node *master = g ? model_node(c->model, g->master_id) : NULL;
	bool is_master = master && model_node(c->model, row->node_id) == master;

	if (!g || !(row->is_folded || is_master))
		return;
	topology_weigh(t, c, g);
	row->marks = master_marks_of(c, g, &t->failover);
	if (row->marks.has[MARK_DATA_LOST] && master &&
	    problem_row(node_lead(c->model, master, c->now_ms).kind)->event == EVENT_DATA_LOST)
		row->marks.has[MARK_DATA_LOST] = false; /* the state begins with these words */
	if (row->is_folded)
		return;
	row->marks.has[MARK_TWO_MASTERS] = false; /* the second one has its own row */
	if (!t->lettered && !t->is_list)
		row->marks.has[MARK_NO_FAILOVER] = false; /* the heading has that */
}

/* The last figures of a server that is down become "-": not every terminal shows a faint style. */
static void fill_cells(const struct topology *t, struct topo_row *row, const struct view_context *c)
{
	const struct node *n = model_node(c->model, row->node_id);
	bool is_down = row->stale && row->health >= HEALTH_WARNING;
	char text[NODE_CELL_BYTES];

	row->cells = arena_alloc(row->texts, (t->more.count + 1) * sizeof(*row->cells));
	for (size_t i = 0; i < t->more.count; i++) {
		const char *cell = n ? node_cell_text(t->more.ids[i], c, n, text) : "";

		row->cells[i] = is_down && cell[0] && node_column_gets_outdated(t->more.ids[i]) ? "-" : arena_copy(row->texts, cell);
	}
}

void topology_fill_row(struct topology *t, struct topo_row *row, const struct view_context *shown)
{
	struct view_context own = *shown, *c = &own;

	if (row->filled)
		return;
	row->filled = true;
	if (row->deployment_id != 0)
		own.deployment_id = row->deployment_id;
	if (row->kind == ROW_GROUP && row->is_folded) {
		topology_fill_master(t, row, c);
		return;
	}
	if (row->kind == ROW_GROUP)
		fill_group(t, row, c);
	else if (row->id >> 32 == ID_ENDPOINT >> 32)
		fill_endpoint(row, c->model);
	else if (row->kind == ROW_NOTE)
		fill_note(t, row, c);
	else if (row->kind == ROW_NODE)
		topology_fill_node(t, row, c);
	if (t->is_list)
		fill_cells(t, row, c);
	topology_fill_marks(t, row, c);
	row->state = view_copy_with_names(c, row->texts, row->state);
}

static struct topo_row node_row(struct topology *t, const struct view_context *c, struct arena *texts,
				uint32_t node_id, uint32_t group_id)
{
	struct topo_row row = {.kind = ROW_NODE, .node_id = node_id, .group_id = group_id, .texts = texts,
			       .name = "", .state = "", .more = "", .role_text = "", .filled = true, .owner = NONE};
	const struct node *n = model_node(c->model, node_id);
	const struct group *former = n ? node_former_group(c->model, n) : NULL;

	row.old_master = former != NULL;
	row.group_id = former ? former->id : group_id;
	topology_fill_node(t, &row, c);
	return row;
}

struct topo_row topology_node_row(const struct view_context *c, struct arena *texts, uint32_t node_id, uint32_t group_id)
{
	return node_row(NULL, c, texts, node_id, group_id);
}

struct topo_row topology_flat_row(struct topology *t, const struct view_context *c, struct arena *texts,
				  const struct node *n, const char *master_name)
{
	struct topo_row row = node_row(t, c, texts, n->id, n->group_id);
	const struct node *upstream = model_node(c->model, n->upstream_id);

	if (upstream && row.role == ROLE_REPLICA && !row.silent)
		master_name = node_short_name(c->model, upstream);
	if (master_name[0])
		row.role_text = arena_format(texts, "%s of %s", row.role_text, master_name);
	row.name = arena_copy(texts, node_short_name(c->model, n));
	row.state = view_copy_with_names(c, texts, row.state);
	topology_fill_marks(t, &row, c);
	widen_to(&t->name_width, row.name, 2);
	widen_to(&t->role_width, row.role_text, 2);
	return row;
}

void topology_fill_all(struct topology *t, const struct view_context *c)
{
	if (t->filled_all)
		return;
	t->filled_all = true;
	for (size_t i = 0; i < t->count; i++)
		topology_fill_row(t, &t->rows[i], c);
}
