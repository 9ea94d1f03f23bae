/* Checks whether an automatic failover would get enough votes: a verdict, the conditions of
 * a failover, and a row per voter. Sentinels get CKQUORUM. A cluster has no such command, so its verdict comes from the model. */
#include <stdlib.h>
#include <string.h>

#include "actions/commands/sentinels.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/failover/readiness_votes.h"
#include "analysis/health/liveness.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"
#include "model/short_names.h"
#include "analysis/reach/access.h"
#include "model/contact.h"
#include "analysis/state/group_state.h"
#include "model/logins.h"

#define VOTERS_LISTED  30
#define MASTERS_LISTED 5
#define REPLY_BYTES    80

struct replies {
	char texts[ACTION_TARGETS_MAX][REPLY_BYTES];
};

struct voter {
	const struct node *node;
	enum health health;
	char state[2 * REPLY_BYTES];
};

static const struct deployment *cluster_of(const struct model *m, const struct action_context *on)
{
	const struct deployment *d = model_deployment(m, on->deployment_id);

	return d && d->kind == KIND_CLUSTER ? d : NULL;
}

/* Standalone replication has no voters, so only the other conditions are shown. */
static const struct group *standalone_of(const struct model *m, const struct action_context *on)
{
	const struct deployment *d = model_deployment(m, on->deployment_id);

	return d && d->kind == KIND_REPLICATION ? model_group(m, on->group_id) : NULL;
}

static bool is_blind(const struct model *m, const struct action_context *on)
{
	const struct deployment *d = model_deployment(m, on->deployment_id);

	return access_hides_votes(m, d) || (contact_is_lost(d) && d->kind != KIND_REPLICATION) ||
	       (cluster_of(m, on) && !(d->cluster && d->cluster->mapped));
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	return cluster_of(m, on) || standalone_of(m, on) || is_blind(m, on) ||
	       sentinels_watch(m, on, now_ms);
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	(void)now_ms;
	if (standalone_of(m, &a->on)) {
		text_format(a->subject, sizeof(a->subject), "%s", standalone_of(m, &a->on)->name);
		return true;
	}
	if (cluster_of(m, &a->on) || is_blind(m, &a->on)) {
		text_format(a->subject, sizeof(a->subject),
			    cluster_of(m, &a->on) ? "cluster" : "Sentinels");
		return a->on.group_id == 0 || action_group(a, m);
	}
	const struct group *g = sentinels_prepare(a, m);

	if (g)
		action_set_argv(a, 3, (const char *const[]){"SENTINEL", "CKQUORUM", g->name});
	return g != NULL;
}

/* Adds the verdict on the votes, and whether g then has an automatic failover. g may be NULL. */
static void add_verdict(struct sheet *s, const struct model *m, const struct group *g,
			enum health health, const char *count, int64_t now_ms)
{
	bool has_quorum = health != HEALTH_CRITICAL;
	struct failover_state failover = {0};

	if (g)
		group_failover_state(m, g, now_ms, &failover);
	if (!has_quorum) {
		sheet_line_add(s, health, "", "No quorum: %s.%s", count,
			       failover.blocker ? " No automatic failover." : "");
		return;
	}
	sheet_line_add(s, health, "", "Quorum reached: %s.", count);
	if (!g || !failover.blocker)
		return;
	/* A cluster may be meant to have no replicas, but that matters once a master is down. */
	bool is_needed =
	    failover.outlook == FAILOVER_IMPOSSIBLE && node_is_down(m, model_node(m, g->master_id));

	if (failover.is_missing || is_needed || failover.outlook == FAILOVER_DELAYED)
		sheet_line_add(s, HEALTH_WARNING, "", "%s failover of %s: %s.",
			       failover.is_unsafe ? "Unsafe" : "No automatic", g->name,
			       failover.blocker->text);
}

/* Returns the selected shard, or else the first one with slots; NULL if there is none. */
static const struct group *checked_shard(const struct model *m, const struct deployment *d,
					 uint32_t selected_id)
{
	const struct group *g = model_group(m, selected_id);

	for (size_t i = 0; !g && i < d->group_count; i++)
		if (node_has_slots(model_node(m, d->groups[i]->master_id)))
			g = d->groups[i];
	return g;
}

static void add_cluster_verdict(struct action *a, const struct model *m, const struct deployment *d,
				int64_t now_ms)
{
	enum health health = HEALTH_OK;
	struct cluster_votes v;
	char count[96];

	cluster_votes_of(m, d, NULL, &v);
	text_format(count, sizeof(count), "%zu of %zu masters can vote, %zu needed", v.up, v.voting,
		    v.needed);
	if (v.up < v.needed)
		health = HEALTH_CRITICAL;
	else if (v.up == v.needed || v.up < v.voting)
		health = HEALTH_WARNING;
	add_verdict(&a->sheet, m, checked_shard(m, d, a->on.group_id), health, count, now_ms);
	if (v.up == v.needed)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "",
			       "If one of these masters fails, it is not replaced automatically.");
}

static void add_sentinel_verdict(struct action *a, const struct model *m, const struct group *g,
				 int64_t now_ms)
{
	struct sheet *s = &a->sheet;
	char count[96];
	struct votes v;

	readiness_count_votes(m, g, NULL, 0, now_ms, &v);
	text_format(count, sizeof(count), "%zu of %zu Sentinels can vote, %zu needed", v.usable,
		    v.known, v.needed);
	if (group_lacks_votes(m, g))
		add_verdict(s, m, g, HEALTH_CRITICAL, count, now_ms);
	else if (a->answered < a->target_count)
		sheet_line_add(s, HEALTH_UNKNOWN, "", "Waiting for the Sentinels' replies.");
	else if (a->agreed + a->missing < a->answered)
		sheet_line_add(s, HEALTH_CRITICAL, "",
			       "Quorum not confirmed: CKQUORUM failed on %zu of %zu Sentinels.",
			       a->answered - a->agreed - a->missing, a->answered);
	else if (a->missing > 0)
		sheet_line_add(s, HEALTH_UNKNOWN, "",
			       "Quorum not confirmed: no reply from %zu of %zu Sentinels.",
			       a->missing, a->answered);
	else
		add_verdict(s, m, g, v.usable < v.known ? HEALTH_WARNING : HEALTH_OK, count,
			    now_ms);
}

/* Names the other masters that have no failover or a doubtful one, and counts the rest. */
static void add_other_masters(struct sheet *s, const struct model *m, const struct group *checked,
			      int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, checked->deployment_id);
	size_t others = 0, ready = 0;
	unsigned uncompared = 0;
	struct failover_state failover;
	const struct readiness *r = &failover.readiness;

	for (size_t i = 0; i < d->group_count; i++) {
		const struct group *g = d->groups[i];

		group_failover_state(m, g, now_ms, &failover);
		if (g == checked || readiness_reason(r, PROBLEM_NO_SLOTS))
			continue;
		others++;
		ready += r->verdict == READY_YES;
		uncompared |= r->verdict == READY_YES ? r->uncompared : 0;
		if (r->verdict == READY_YES || others - ready > MASTERS_LISTED)
			continue;
		if (failover.blocker)
			sheet_line_add(s, HEALTH_WARNING, "", "%s cannot fail over: %s.", g->name,
				       failover.blocker->text);
		else
			sheet_line_add(s, readiness_health(r), "", "%s: %s.", g->name, r->text);
	}
	if (others > 0)
		sheet_line_add(s, ready == others ? HEALTH_OK : HEALTH_WARNING, "",
			       "Other masters: %zu of %zu can fail over%s%s%s.", ready, others,
			       uncompared ? "; " : "", logins_uncompared_text(uncompared),
			       uncompared ? " not checked" : "");
}

/* g may be NULL. */
static void add_proof(struct sheet *s, const struct model *m, const struct group *g, int64_t now_ms)
{
	struct proof_line lines[PROOF_LINES_MAX];
	struct failover_state failover;
	const struct readiness *r = &failover.readiness;

	if (!g)
		return;
	group_failover_outlook(m, g, now_ms, &failover);
	size_t count = readiness_list(r, lines);
	bool has_quorum = s->line_count > 0 && s->lines[0].health != HEALTH_CRITICAL;

	if (s->line_count < 2) /* else the verdict has said that there is no failover */
		sheet_line_add(s, readiness_health(r), "", "%s: %s.", g->name,
			       readiness_heading(r));
	for (size_t i = 0; i < count; i++)
		sheet_line_add(s, ready_health(lines[i].state),
			       lines[i].name[0] ? lines[i].name : " ", "%s", lines[i].text);
	if (has_quorum)
		add_other_masters(s, m, g, now_ms);
}

/* A Sentinel flags a new peer as disconnected while it connects. Only s_down has a time. */
static bool is_reported_down(const struct model *m, const struct node *n)
{
	struct peer_report report;

	peer_report_of(m, n, &report);
	return report.state == PEER_REPORT_DOWN &&
	       (!n->is_sentinel || n->said_down || report.since_ms != 0);
}

static struct voter voter_of(const struct model *m, const struct node *n, int64_t now_ms)
{
	struct liveness l = liveness_of(m, n);
	struct voter v = {n, HEALTH_OK, "up"};
	char age[UNITS_FOR_BYTES];

	if (l.state == LIVENESS_DOWN) {
		v.health = HEALTH_CRITICAL;
		text_format(v.state, sizeof(v.state), "down%s", units_for(now_ms, l.since_ms, age));
	} else if (is_reported_down(m, n)) {
		v = (struct voter){n, HEALTH_WARNING, "running, but reported down"};
	} else if (!peer_report_is_up(m, n)) {
		v = (struct voter){n, HEALTH_UNKNOWN, "unknown: redoubt cannot query it"};
	} else if (!node_is_connected(n)) {
		v = (struct voter){n, HEALTH_OK, "up according to its peers"};
	} else if (n->info.sentinel_tilt == 1) {
		v = (struct voter){n, HEALTH_WARNING, "in TILT mode"};
	}
	return v;
}

static void add_reply(struct voter *v, const struct action *a, bool lacks_votes)
{
	const struct replies *r = a->plan;

	for (size_t i = 0; r && node_is_connected(v->node) && i < a->target_count; i++) {
		bool is_ok = a->reply_ms[i] != 0;

		if (a->target_ids[i] != v->node->id || !r->texts[i][0])
			continue;
		text_append(v->state, sizeof(v->state), ", %s: %s",
			    is_ok && lacks_votes ? "outdated reply" : "CKQUORUM", r->texts[i]);
		if (!is_ok || lacks_votes)
			v->health = HEALTH_WARNING;
	}
}

static bool is_voter(const struct model *m, const struct group *g, const struct node *n)
{
	if (!g) {
		g = model_group(m, n->group_id);
		return g && node_is_master_of(m, n, g) && node_has_slots(n);
	}
	for (size_t i = 0; i < g->peer_count; i++)
		if (g->peers[i].node_id == n->id)
			return true;
	return g->view_count == 0 ? n->is_sentinel : group_view_of(m, g, n->id) != NULL;
}

static int worst_first(const void *left, const void *right)
{
	const struct voter *a = left, *b = right;

	return a->health != b->health ? (int)b->health - (int)a->health
				      : endpoint_compare(&a->node->addr, &b->node->addr);
}

/* g is NULL in a cluster. */
static void add_voters(struct action *a, const struct model *m, const struct group *g,
		       int64_t now_ms)
{
	char addr[ENDPOINT_TEXT_BYTES];
	struct voter *all = NULL;
	size_t count = 0, cap = 0;
	int width = 0;

	FOR_EACH_NODE(n, m, a->on.deployment_id) {
		if (!is_voter(m, g, n))
			continue;
		all = mem_grow(all, &cap, count + 1, sizeof(*all));
		all[count] = voter_of(m, n, now_ms);
		add_reply(&all[count++], a, g && group_lacks_votes(m, g));
		if (text_width(node_short_name(m, n)) > width)
			width = text_width(node_short_name(m, n));
	}
	mem_sort(all, count, sizeof(*all), worst_first);
	/* The padding aligns the states once names have replaced the addresses. */
	for (size_t i = 0; i < count && i < VOTERS_LISTED; i++)
		sheet_line_add(&a->sheet, all[i].health, "", "%s%*s  %s",
			       endpoint_format(&all[i].node->addr, addr),
			       width - text_width(node_short_name(m, all[i].node)), "",
			       all[i].state);
	if (count > VOTERS_LISTED)
		sheet_line_add(&a->sheet, all[VOTERS_LISTED].health, "", "and %zu more",
			       count - VOTERS_LISTED);
	free(all);
}

static void brief(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct deployment *cluster = cluster_of(m, &a->on);
	const struct group *g = cluster ? NULL : model_group(m, a->on.group_id);

	a->sheet.line_count = 0;
	a->sheet.is_check = a->subject[0] && applies(m, &a->on, now_ms);
	if (!a->sheet.is_check)
		return;
	if (standalone_of(m, &a->on)) {
		add_proof(&a->sheet, m, g, now_ms);
		return;
	}
	if (is_blind(m, &a->on) || (!cluster && a->target_count == 0))
		sheet_line_add(&a->sheet, HEALTH_UNKNOWN, "", "The quorum cannot be checked.");
	else if (cluster)
		add_cluster_verdict(a, m, cluster, now_ms);
	else
		add_sentinel_verdict(a, m, g, now_ms);
	add_proof(&a->sheet, m, cluster ? checked_shard(m, cluster, a->on.group_id) : g, now_ms);
	add_voters(a, m, g, now_ms);
}

static enum action_stage stage_of(enum health verdict)
{
	if (verdict == HEALTH_UNKNOWN)
		return ACTION_UNKNOWN;
	return verdict == HEALTH_CRITICAL ? ACTION_FAILED : ACTION_VERIFIED;
}

static void replied(struct action *a, const struct model *m, size_t index,
		    const struct action_reply *reply, int64_t now_ms)
{
	const struct sheet_line *verdict = &a->sheet.lines[0];
	struct replies *r = a->plan ? a->plan : (a->plan = mem_alloc(sizeof(*r)));

	if (index < a->target_count) /* the first sentence has the result */
		text_clean(r->texts[index], REPLY_BYTES, reply->text, strcspn(reply->text, "."));
	brief(a, m, now_ms);
	if (!a->sheet.is_check)
		action_end(a, ACTION_FAILED, "no Sentinel watches this master");
	else if (a->answered == a->target_count)
		action_end(a, stage_of(verdict->health), "%s", verdict->text);
}

const struct action_kind action_ckquorum = {
    .name = "ckquorum",
    .label = "Check the quorum",
    .help = "check that an automatic failover would get enough votes",
    .applies = applies,
    .prepare = prepare,
    .brief = brief,
    .replied = replied,
};
