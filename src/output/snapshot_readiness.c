#include "output/snapshot_private.h"

#include "analysis/cluster/dissent.h"
#include "analysis/failover/readiness.h"
#include "analysis/failover/successor.h"
#include "analysis/reach/cause.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "base/text.h"
#include "base/units.h"
#include "model/cluster/agreement_cluster.h"
#include "model/server_kind.h"
#include "analysis/failover/readiness_votes.h"
#include "analysis/state/group_state.h"
#include "model/failover/manager.h"

#define DISSENTS_MAX 8

static void add_sentinels(struct snapshot *s, const struct group *g)
{
	const struct sentinel_view *best = group_best_answering(s->m, g);
	const struct ckquorum_facts *check = group_ckquorum_answering(s->m, g);
	size_t known = group_sentinels_known(s->m, g);
	char quorum[UNITS_BYTES], epoch[UNITS_BYTES];
	struct agreement a;

	text_page_row(&s->page, "Sentinels", "%s has quorum %s of %zu, epoch %s%s", g->name,
		      units_exact(best ? best->facts.quorum : FACT_UNKNOWN, quorum), known,
		      units_exact(best ? best->facts.config_epoch : FACT_UNKNOWN, epoch),
		      check && !check->ok ? "; CKQUORUM fails" : "");
	agreement_of(s->m, g, s->now_ms, &a);
	if (!a.known)
		text_page_row(&s->page, "agreement", "not known: no Sentinel answers");
	else if (a.agree && a.answering < known)
		text_page_row(&s->page, "agreement", "yes, among %zu of %zu Sentinels", a.answering,
			      known);
	else if (a.agree || a.passing)
		text_page_row(&s->page, "agreement", "%s", a.agree ? "yes" : a.text);
	else /* the readiness has the details */
		text_page_row(&s->page, "agreement", "NO%s", a.split_brain ? ": split brain" : "");
}

static void add_dissents(struct snapshot *s)
{
	struct cluster_dissent found[DISSENTS_MAX];
	size_t count = cluster_find_dissents(s->m, s->d, s->now_ms, found, DISSENTS_MAX);
	char text[CLUSTER_DISSENT_BYTES];

	for (size_t i = 0; i < count && i < DISSENTS_MAX; i++)
		text_page_row(&s->page, "agreement", "%s: %s",
			      cluster_dissent_text(&found[i], text, sizeof(text)),
			      cluster_dissent_impact(&found[i]));
	if (count > DISSENTS_MAX)
		text_page_row(&s->page, "agreement", "and %zu more", count - DISSENTS_MAX);
}

static void add_cluster_agreement(struct snapshot *s)
{
	char addr[ENDPOINT_TEXT_BYTES];
	struct agreement_cluster a;
	struct agreement_cell cell;
	const struct node *n;

	agreement_cluster_of(s->m, s->d, &a);
	if (a.known)
		text_page_row(&s->page, "agreement", "%s, among %zu of %zu nodes",
			      a.agree ? "yes" : "NO", a.answering, s->d->member_count);
	if (root_cause_in_network(s->m, s->d))
		return;
	for (size_t at = 0; a.known && !a.agree && (n = model_next_member(s->m, s->d->id, &at));)
		for (enum cluster_agreement_field f = 0; f < CLUSTER_AGREE_COUNT; f++) {
			agreement_cluster_cell(n, f, &cell);
			if (cell.dissents)
				text_page_row(&s->page, "agreement",
					      "%s disagrees on the %s: %s, but most report %s",
					      endpoint_format(&n->addr, addr),
					      agreement_cluster_field_name(f), cell.text,
					      a.most[f]);
		}
	add_dissents(s);
}

/* The table already shows the replicas that are down. */
static void add_candidates(struct snapshot *s, const struct group *g, const struct readiness *r)
{
	char addr[ENDPOINT_TEXT_BYTES], bytes[UNITS_BYTES], why[FORECAST_REASONS_BYTES],
	    text[SUCCESSOR_TEXT_BYTES];
	struct successor successor;
	struct forecast f;
	const struct node *n;

	forecast_group(s->m, g, FORECAST_CRASH, s->now_ms, &f, NULL);
	if (s->d->kind == KIND_SENTINEL && r->verdict == READY_YES && !r->running && r->has_next)
		text_page_row(&s->page, "readiness", "choice: %s%s%s", f.text,
			      f.loss_bytes > 0 ? "; could lose " : "",
			      f.loss_bytes > 0 ? units_bytes(f.loss_bytes, bytes) : "");
	for (size_t at = 0; (n = successor_next_drawback(s->m, g, &f, &at, &successor));)
		text_page_row(&s->page, "readiness", "%s",
			      successor_text(n, &successor, text, sizeof(text)));
	/* Without any candidate, the readiness has these reasons. */
	for (size_t i = 0; !readiness_reason(r, PROBLEM_NOT_PROMOTABLE) && i < f.count; i++) {
		n = model_node(s->m, f.replicas[i].node_id);
		if (n && f.replicas[i].passed_over != 0 && node_status(n) != STATUS_DOWN)
			text_page_row(&s->page, "readiness", "%s cannot be promoted: %s",
				      endpoint_format(&n->addr, addr),
				      forecast_reasons(&f.replicas[i], why));
	}
}

static bool is_repeated(const struct snapshot *s, const struct problem *p)
{
	const struct node *n = model_node(s->m, p->node_id);

	return snapshot_has_stated(s, p) || p->kind == PROBLEM_CKQUORUM_FAILS ||
	       (p->kind == PROBLEM_NOT_PROMOTABLE && n && node_status(n) == STATUS_DOWN);
}

static void add_group(struct snapshot *s, const struct group *g)
{
	char shard[WITH_ADDRESSES(1, 16)] = "";
	struct failover_state failover;
	const struct readiness *r = &failover.readiness;

	if (s->d->kind == KIND_SENTINEL)
		add_sentinels(s, g);
	else if (s->d->group_count > 1)
		text_format(shard, sizeof(shard), "%s  ", g->name);
	group_failover_outlook(s->m, g, s->now_ms, &failover);
	readiness_add_manual_choice(s->m, g, s->now_ms, &failover.readiness);
	s->page.label = NULL;
	text_page_row(&s->page, "readiness", "%s%s", shard, r->text);
	for (size_t i = 0; i < r->reason_count; i++)
		if (i != r->lead && !is_repeated(s, &r->reasons[i].problem))
			text_page_row(&s->page, "readiness", "%s", r->reasons[i].text);
	add_candidates(s, g, r);
}

void snapshot_readiness(struct snapshot *s)
{
	if (s->d->kind == KIND_REPLICATION && !deployment_failover_owner(s->m, s->d) &&
	    !deployment_manager(s->m, s->d))
		return;
	if (s->d->kind == KIND_CLUSTER)
		add_cluster_agreement(s);
	for (size_t i = 0; i < s->d->group_count; i++)
		add_group(s, s->d->groups[i]);
}
