/* Whether a cluster can elect a replica in a master's place. */
#include "readiness/readiness_private.h"

#include "base/text.h"
#include "forecast/by_hand.h"
#include "verdict/hearsay.h"

static bool has_slots(const struct node *n)
{
	return n && n->member && n->member->slot_count > 0;
}

/* cluster_legacy.c:clusterHandleSlaveFailover: a majority of the masters with slots must vote, the lost
 * one counted but unable to. */
void readiness_judge_cluster(struct weighing *w, char *who, size_t size)
{
	const struct node *own = model_node(w->m, w->g->master_id);
	bool is_up = own && hearsay_is_up(w->m, own);
	int64_t voting = 0, up = 0, needed;
	struct problem p;

	for (size_t i = 0; i < w->d->group_count; i++) {
		const struct node *n = model_node(w->m, w->d->groups[i]->master_id);

		voting += has_slots(n);
		up += has_slots(n) && w->d->groups[i] != w->g && hearsay_is_up(w->m, n);
	}
	needed = voting / 2 + 1;
	text_format(who, size, "%lld of %lld others can vote", (long long)up,
		    (long long)(voting > 0 ? voting - 1 : 0));
	if (!has_slots(own)) {
		readiness_against(w, (struct problem){.kind = PROBLEM_NO_SLOTS}, NULL);
	} else if (up < needed) {
		w->r->by_hand = up + is_up >= needed;
		p = (struct problem){
		    .kind = PROBLEM_VOTE_NEEDED, .count = up, .of = voting, .needed = needed};
		if (!w->r->by_hand) {
			p.kind = PROBLEM_VOTES_FEW;
			p.count += is_up;
			p.what = !is_up && w->f.count > 0; /* TAKEOVER asks for no votes */
		}
		readiness_against(w, p, NULL);
	}
}

void readiness_judge_unelected(struct weighing *w)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	bool failed = !master || !hearsay_is_up(w->m, master);

	for (size_t i = 0; i < w->f.count; i++) {
		const struct forecast_replica *one = &w->f.replicas[i];
		const struct node *n = model_node(w->m, one->node_id);
		char why[FORECAST_REASONS_BYTES];
		enum cluster_form form;

		if (!n || (one->passed_over & ~PASS_BY_HAND) != 0)
			continue;
		form = cluster_form_for(w->m, w->g, n);
		if (form == CLUSTER_SAFE && (failed || forecast_needs_force(one)))
			form = CLUSTER_FORCE;
		w->r->by_hand = true;
		readiness_against(
		    w,
		    (struct problem){.kind = PROBLEM_NEEDS_FORCE, .node_id = n->id, .what = form},
		    forecast_reasons(one, why));
	}
}
