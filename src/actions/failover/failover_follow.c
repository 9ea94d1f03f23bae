/* A failover after it was sent: what is read back, and by whom. Kinds are in failover_follow_*.c. */
#include <string.h>

#include "actions/switchover/cluster_switchover.h"
#include "actions/failover/failover.h"
#include "actions/commands/sentinels.h"
#include "actions/switchover/sentinel_switchover.h"
#include "model/phase.h"
#include "analysis/state/server_state.h"

#define MISSING_MAX 64 /* replicas that are named or counted as not linked yet */

bool failover_is_another(const struct model *m, const struct action *a, const struct node *n)
{
	return n != NULL && !action_bound_is(m, &a->master, n);
}

const struct node *failover_bound_node(const struct model *m, uint32_t deployment_id, const struct action_bound *b)
{
	const struct node *n = model_find_node(m, deployment_id, &b->addr);
	if (action_bound_is(m, b, n))
		return n;
	n = model_node(m, b->id);
	return action_bound_is(m, b, n) ? n : NULL;
}

const struct node *failover_old_master(const struct action *a, const struct model *m,
				       uint32_t deployment_id)
{
	return failover_bound_node(m, deployment_id, &a->master);
}

bool failover_says_master_since(const struct node *n, int64_t since_ms)
{
	if (n == NULL)
		return false;
	return (n->info_at_ms > since_ms && server_last_role(n) == ROLE_MASTER) ||
	       (n->role_fast_at_ms > since_ms && n->role_fast.role == ROLE_MASTER);
}

/* --- the time line ------------------------------------------------------------------------------- */

/* Of two at once the one of the Sentinel that was asked, else the latest. */
const struct failover_record *failover_record_of(const struct action *a, const struct model *m,
						 const struct group *g)
{
	const struct failover_record *best = NULL;
	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);
		int64_t tried = f->step_ms[STEP_TRY] != 0 ? f->step_ms[STEP_TRY] : failover_end_ms(f);
		if (!failover_is_of(f, g) || tried < a->sent_ms)
			continue;
		if (a->target_count > 0 && f->leader_id != 0 &&
		    model_node_resolve(m, f->leader_id) == model_node_resolve(m, a->target_ids[0]))
			return f;
		best = best == NULL ? f : best;
	}
	return best;
}

/* As short as the labels of a sheet are. */
static const char *step_label(const struct failover_record *f, enum failover_step s)
{
	return s == STEP_SELECTED ? "selected" : failover_step_words(f, s);
}

static enum health step_health(const struct failover_record *f, enum failover_step s)
{
	/* Nobody has done anything by it, so nothing is well. */
	if (s == STEP_TRY && f->leader_id == 0)
		return HEALTH_UNKNOWN;
	if (s == STEP_ABORTED)
		return failover_end_is_unknown(f) ? HEALTH_WARNING : HEALTH_CRITICAL;
	return HEALTH_OK;
}

/* Each step with the ms since it was sent and since the step before. */
void failover_say_steps(struct action *a, const struct failover_record *f)
{
	int64_t before = a->sent_ms;
	bool said[STEP_COUNT] = { false };
	if (f == NULL)
		return;
	for (;;) {
		int next = -1;
		for (int s = 0; s < STEP_COUNT; s++)
			if (!said[s] && f->step_ms[s] >= a->sent_ms &&
			    (next < 0 || f->step_ms[s] < f->step_ms[next]))
				next = s;
		if (next < 0)
			return;
		said[next] = true;
		enum failover_step s = (enum failover_step)next;
		action_step(a, f->step_ms[next], "%s%s%s", failover_step_words(f, s),
			    s == STEP_SELECTED ? " " : "", s == STEP_SELECTED ? f->new_master : "");
		sheet_line_add(&a->sheet, step_health(f, s), step_label(f, s),
			       "%lld ms (+%lld)%s%s",
			       (long long)(f->step_ms[next] - a->sent_ms), (long long)(f->step_ms[next] - before),
			       next == STEP_ELECTED || next == STEP_TRY   ? "  " :
			       next == STEP_SELECTED			  ? "  " :
									    "",
			       next == STEP_ELECTED || next == STEP_TRY ? f->leader :
			       next == STEP_SELECTED			? f->new_master :
									  "");
		before = f->step_ms[next];
	}
}

/* --- replicas ------------------------------------------------------------------------------------ */

static bool is_attached(const struct model *m, const struct node *n, const struct node *master)
{
	if (n->is_hidden)
		return n->upstream_id == master->id && failover_node_serves(m, n);
	return node_is_connected(n) && server_last_role(n) == ROLE_REPLICA &&
	       server_was_linked(n) &&
	       model_find_node(m, n->deployment_id, &n->info.master) == master;
}

size_t failover_attached(const struct action *a, const struct model *m, const struct group *g,
			 const struct node *master, size_t *of)
{
	size_t attached = 0;
	*of = 0;
	FOR_EACH_MEMBER(n, m, g) {
		if (n == master || !failover_is_another(m, a, n))
			continue;
		(*of)++;
		attached += is_attached(m, n, master);
	}
	return attached;
}

void failover_say_attached(struct action *a, const struct model *m, const struct group *g,
			   const struct node *master)
{
	size_t of, attached = failover_attached(a, m, g, master, &of), count = 0;
	uint32_t missing[MISSING_MAX];
	char names[NODE_NAMES_BYTES];
	if (of == 0)
		return;
	for (size_t i = 0; i < g->member_count && count < MISSING_MAX; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);
		if (n == NULL || n == master || !failover_is_another(m, a, n) || is_attached(m, n, master))
			continue;
		missing[count++] = n->id;
	}
	sheet_detail_add(&a->sheet, attached == of ? HEALTH_OK : HEALTH_WARNING, "replicas",
		       "%zu of %zu linked to it%s%s", attached, of, count > 0 ? "; not yet " : "",
		       count > 0 ? node_names(m, missing, count, names, sizeof(names)) : "");
}

/* --- all kinds ----------------------------------------------------------------------------------- */

/* A shard's group may go with a merge, the node that takes over stays. */
static const struct deployment *followed_deployment(const struct action *a, const struct model *m,
						    const struct group *g)
{
	const struct node *n = model_node(m, a->candidate_id);
	if (g != NULL)
		return model_deployment(m, g->deployment_id);
	return n != NULL ? model_deployment(m, n->deployment_id) : NULL;
}

/* Two deployments that turn out to be one have their groups made anew; a Sentinels' set keeps its name. */
static const struct group *followed_group(struct action *a, const struct model *m)
{
	const struct node *n = model_node(m, a->master_id);
	const struct group *g = model_group(m, a->on.group_id);
	if (g == NULL && n != NULL)
		g = model_monitored_group(m, n->deployment_id, a->subject);
	if (g != NULL)
		a->on.group_id = g->id;
	return g;
}

static void end_without_group(struct action *a, const struct model *m)
{
	char proof[SENTENCE_BYTES];
	if (!switchover_is_sentinel(a)) {
		action_end(a, ACTION_UNKNOWN, "its master is no longer listed");
		return;
	}
	sentinel_switchover_format_outcome(a, m, proof, sizeof(proof));
	action_end(a, ACTION_UNKNOWN, "the Sentinels no longer watch %s; %s", a->subject, proof);
}

void failover_follow(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = followed_group(a, m);
	const struct deployment *d = followed_deployment(a, m, g);
	a->sheet.line_count = 0;
	/* It has to let writes go on, whatever becomes of the group. */
	if (switchover_is_sentinel(a) && !sentinel_switchover_is_done(a)) {
		sentinel_switchover_describe_progress(a, m, now_ms);
		return;
	}
	if (d == NULL || (g == NULL && d->kind != KIND_CLUSTER)) {
		end_without_group(a, m);
		return;
	}
	const struct node *n = model_node(m, a->candidate_id);
	if (g == NULL && n != NULL)
		g = model_group(m, n->group_id);
	if (d->kind == KIND_SENTINEL)
		failover_follow_sentinel(a, m, g, now_ms);
	else
		failover_follow_cluster(a, m, d, g, now_ms);
	int64_t since_ms = a->failover.promoted_ms != 0 ? node_free_since(m, model_node(m, a->master_id), a->sent_ms) : a->sent_ms;
	if (action_is_over(a) || now_ms - since_ms < a->deadline_ms ||
	    (d->kind == KIND_CLUSTER && !cluster_switchover_is_done(a)))
		return;
	if (g != NULL)
		failover_end_at_deadline(a, m, g, d->kind, now_ms);
	else
		end_without_group(a, m);
}
