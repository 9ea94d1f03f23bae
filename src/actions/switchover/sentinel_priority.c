/*
 * Makes the Sentinel promote a chosen replica. SENTINEL FAILOVER takes no address: the Sentinel
 * prefers the lowest non-zero replica-priority, then the highest offset, then the lowest run id
 * (sentinel.c:sentinelSelectSlave). So, where needed, the chosen replica temporarily gets priority
 * 1, and other replicas with priority 1 get 2. The Sentinel reads the change within 10 s.
 *
 * The priorities are restored once the Sentinel has selected a replica. The Sentinel sends CONFIG
 * REWRITE when it reconfigures a node, so a node that still had its temporary priority then must
 * rewrite its file again.
 */
#include <stdio.h>

#include "actions/action/acl_probe.h"
#include "base/hash.h"
#include "base/text.h"
#include "actions/failover/failover.h"
#include "actions/switchover/sentinel_switchover_private.h"

#define LOWEST         1
#define RETRY_MS       500
#define POLL_SPREAD_MS 40 /* a Sentinel's polls within this time belong to one round */

/* --- the plan ------------------------------------------------------------------------------------
 */

static const struct forecast_replica *replica_of(const struct model *m, const struct forecast *f,
						 uint32_t id)
{
	for (size_t i = 0; i < f->count; i++)
		if (model_node_resolve(m, f->replicas[i].node_id) == id)
			return &f->replicas[i];
	return NULL;
}

/* The data node that is selected, if it is not the master. */
static const struct node *chosen_node(const struct action *a, const struct model *m,
				      const struct group *g)
{
	const struct node *n = model_node(m, a->on.node_id);

	return n != NULL && !n->is_sentinel && n->id != model_node_resolve(m, g->master_id) ? n
											    : NULL;
}

static bool was_last_read_as_master(const struct model *m, const struct sentinel_view *v,
				    uint32_t node_id)
{
	for (size_t i = 0; i < v->replica_count; i++)
		if (model_node_resolve(m, v->replicas[i].node_id) == model_node_resolve(m, node_id))
			return v->replicas[i].facts.role_reported == ROLE_MASTER;
	return false;
}

/* A master's INFO has no priority, so the Sentinel lists a former master with the default until its
 * next INFO. The server's own value counts then, unless it is one that a switchover sets. */
static void use_server_priority(const struct model *m, struct forecast_replica *r)
{
	const struct node *n = model_node(m, r->node_id);

	if (n == NULL || n->info_at_ms == 0 || n->info.priority == FACT_UNKNOWN ||
	    n->info.priority == LOWEST || n->info.priority == LOWEST + 1)
		return;
	r->priority = n->info.priority;
	if (r->priority == 0)
		r->passed_over |= PASS_PRIORITY_0;
}

static void forecast_of(const struct action *a, const struct model *m, const struct group *g,
			struct forecast *f)
{
	const struct sentinel_view *v = group_view_of(m, g, a->target_ids[0]);

	*f = (struct forecast){.known = false};
	if (v == NULL)
		return;
	forecast_by_sentinel(m, g, v, FORECAST_MANUAL, model_now_ms(m), f);
	for (size_t i = 0; i < f->count; i++)
		if (was_last_read_as_master(m, v, f->replicas[i].node_id))
			use_server_priority(m, &f->replicas[i]);
}

static bool sentinel_accepts(struct action *a, const struct model *m, const struct node *n,
			     const struct forecast *f)
{
	const struct forecast_replica *r = replica_of(m, f, n->id);
	char addr[ENDPOINT_TEXT_BYTES], why[FORECAST_REASONS_BYTES];

	endpoint_format(&n->addr, addr);
	if (!f->known || f->more > 0)
		return action_block(a, "%s cannot be chosen: the Sentinel's replicas are not known",
				    addr);
	if (r == NULL || r->hidden)
		return action_block(a, "%s cannot be chosen: the Sentinel does not list it", addr);
	if (r->passed_over != 0)
		return action_block(a, "%s cannot be promoted: %s", addr,
				    forecast_main_reason(r, why));
	if (r->says_master)
		return action_block(a,
				    "%s cannot be promoted yet: it runs as a second master. The "
				    "Sentinels make it a replica "
				    "within some 20 s: try again then",
				    addr);
	return true;
}

/*
 * Blocks the action if the Sentinel has not yet read a replica's current priority. The value may be
 * a temporary one from another switchover.
 */
static bool priorities_are_stable(struct action *a, const struct model *m, const struct forecast *f)
{
	for (size_t i = 0; i < f->count; i++) {
		const struct forecast_replica *r = &f->replicas[i];
		const struct node *n = model_node(m, r->node_id);
		char addr[ENDPOINT_TEXT_BYTES];

		if (n == NULL || n->info_at_ms == 0 || n->info.priority == FACT_UNKNOWN ||
		    n->info.priority == r->priority)
			continue;
		return action_block(a,
				    "replica-priority of %s has just changed: another switchover "
				    "may be on its way. Try again in 10 s",
				    endpoint_format(&n->addr, addr));
	}
	return true;
}

static bool add_change(struct action *a, const struct model *m, struct priority_plan *t,
		       const struct forecast_replica *r, int64_t during)
{
	const struct node *n = model_node(m, r->node_id);
	char addr[ENDPOINT_TEXT_BYTES];

	if (n == NULL || !node_is_connected(n) || n->info_at_ms == 0)
		return action_block(a, "replica-priority cannot be set at %s: it does not answer",
				    address_of(m, r->node_id, addr));
	if (t->count == SWITCH_CHANGES_MAX)
		return action_block(a, "more than %d replicas have replica-priority %d",
				    SWITCH_CHANGES_MAX, LOWEST);
	t->changes[t->count++] = (struct priority_change){
	    .node_id = n->id,
	    .before = r->priority,
	    .during = during,
	    .upstream = n->info.master,
	};
	if (!t->is_automatic) /* the dialog has shown this change */
		a->fingerprint = hash_add(hash_add(a->fingerprint, n->id), (uint64_t)r->priority);
	return true;
}

/*
 * Returns the lowest non-zero priority of the other replicas, including currently ineligible ones.
 */
static int64_t lowest_other(const struct forecast *f, const struct forecast_replica *chosen)
{
	int64_t lowest = INT64_MAX;

	for (size_t i = 0; i < f->count; i++) {
		const struct forecast_replica *r = &f->replicas[i];

		if (r != chosen && r->priority > 0 && r->priority < lowest)
			lowest = r->priority;
	}
	return lowest;
}

/* Plans the priority changes that give the chosen replica alone the lowest priority. */
static bool plan_changes(struct action *a, const struct model *m, struct priority_plan *t,
			 const struct forecast *f)
{
	const struct forecast_replica *r = replica_of(m, f, t->id);
	int64_t lowest = lowest_other(f, r);

	if (r->priority < lowest)
		return true;
	if (r->priority != LOWEST && !add_change(a, m, t, r, LOWEST))
		return false;
	for (size_t i = 0; lowest == LOWEST && i < f->count; i++)
		if (&f->replicas[i] != r && f->replicas[i].priority == LOWEST &&
		    !add_change(a, m, t, &f->replicas[i], LOWEST + 1))
			return false;
	return true;
}

bool sentinel_priority_plan(struct action *a, const struct model *m, const struct group *g,
			    struct priority_plan *t)
{
	const struct node *n = chosen_node(a, m, g);
	struct forecast f;

	*t = (struct priority_plan){.id = 0};
	if (n == NULL)
		return true;
	t->id = a->candidate_id = n->id;
	forecast_of(a, m, g, &f);
	return priorities_are_stable(a, m, &f) && sentinel_accepts(a, m, n, &f) &&
	       plan_changes(a, m, t, &f);
}

/* --- automatic choice of the replica ---------------------------------------------------------- */

static int64_t last_poll_ms(const struct model *m, const struct sentinel_view *v, uint32_t node_id)
{
	for (size_t i = 0; i < v->replica_count; i++)
		if (model_node_resolve(m, v->replicas[i].node_id) ==
			model_node_resolve(m, node_id) &&
		    v->replicas[i].facts.info_refresh_ms > 0)
			return v->replicas[i].at_ms - v->replicas[i].facts.info_refresh_ms;
	return FACT_UNKNOWN;
}

bool sentinel_priority_poll_times(const struct model *m, const struct group *g,
				  const struct sentinel_view *v, const struct priority_plan *t,
				  int64_t *first_ms, int64_t *last_ms)
{
	uint32_t id = model_node_resolve(m, t->id);
	struct forecast f = {.known = false};

	*first_ms = INT64_MAX;
	*last_ms = INT64_MIN;
	forecast_by_sentinel(m, g, v, FORECAST_MANUAL, model_now_ms(m), &f);
	for (size_t i = 0; i < f.count; i++) {
		int64_t at_ms = last_poll_ms(m, v, f.replicas[i].node_id);
		bool is_candidate = id != 0 ? model_node_resolve(m, f.replicas[i].node_id) == id
					    : f.replicas[i].passed_over == 0 &&
						  f.replicas[i].priority == f.replicas[0].priority;

		if (!is_candidate || at_ms == FACT_UNKNOWN)
			continue;
		*first_ms = at_ms < *first_ms ? at_ms : *first_ms;
		*last_ms = at_ms > *last_ms ? at_ms : *last_ms;
	}
	return *first_ms <= *last_ms;
}

static bool polls_are_staggered(const struct model *m, const struct group *g,
				const struct sentinel_view *v, const struct priority_plan *t)
{
	int64_t first_ms, last_ms;

	return sentinel_priority_poll_times(m, g, v, t, &first_ms, &last_ms) &&
	       last_ms - first_ms > POLL_SPREAD_MS;
}

void sentinel_priority_choose(struct action *a, const struct model *m, const struct group *g)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct sentinel_view *v = group_view_of(m, g, a->target_ids[0]);
	struct priority_plan t = {.is_automatic = true};
	const struct node *preferred = failover_preferred_replica(a, m, g);
	struct forecast f;

	forecast_of(a, m, g, &f);
	const struct node *best = failover_best_listed(m, g, &f);

	if (s->target.id != 0 || v == NULL || best == NULL || !f.known || f.count < 2)
		return;
	if (preferred == NULL &&
	    !(sentinel_timing_is_useful(a, m) && polls_are_staggered(m, g, v, &s->target)))
		return;
	t.id = best->id;
	if (priorities_are_stable(a, m, &f) && sentinel_accepts(a, m, best, &f) &&
	    plan_changes(a, m, &t, &f))
		s->target = t;
}

const struct node *sentinel_switchover_steered(const struct action *a, const struct model *m,
					       const struct group *g)
{
	if (!switchover_is_sentinel(a))
		return NULL;
	const struct sentinel_switchover *s = a->switchover->sentinel;

	return s->target.id != 0 || s->run.since_ms != 0 ? model_node(m, s->target.id)
							 : failover_preferred_replica(a, m, g);
}

void sentinel_priority_drop(struct priority_plan *t, int64_t now_ms)
{
	t->id = 0;
	sentinel_priority_restore(t, now_ms);
}

void sentinel_switchover_describe_selected(struct action *a, const struct model *m,
					   const struct group *g)
{
	const struct node *n = chosen_node(a, m, g);
	char addr[ENDPOINT_TEXT_BYTES];

	if (n != NULL)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "selected",
			       "%s may not be the one: in this mode the Sentinel chooses",
			       endpoint_format(&n->addr, addr));
}

bool sentinel_priority_is_seen_by(const struct model *m, const struct group *g,
				  const struct sentinel_view *v, const struct priority_plan *t)
{
	struct forecast f = {.known = false};
	const struct forecast_replica *r;

	forecast_by_sentinel(m, g, v, FORECAST_MANUAL, model_now_ms(m), &f);
	r = replica_of(m, &f, model_node_resolve(m, t->id));
	return f.known && r != NULL && r->passed_over == 0 && r->priority < lowest_other(&f, r);
}

bool sentinel_priority_is_seen(const struct action *a, const struct model *m, const struct group *g,
			       const struct priority_plan *t)
{
	const struct sentinel_view *v = group_view_of(m, g, a->target_ids[0]);

	return v != NULL && sentinel_priority_is_seen_by(m, g, v, t);
}

/* --- changing and restoring priorities -------------------------------------------------------- */

void sentinel_priority_command(const struct priority_change *c, int64_t priority,
			       struct action_command *out)
{
	char text[24];

	snprintf(text, sizeof(text), "%lld", (long long)priority);
	ACTION_COMMAND(out, c->node_id, "CONFIG", "SET", "replica-priority", text);
}

void sentinel_priority_check_files(struct priority_plan *t, const struct model *m)
{
	for (size_t i = 0; i < t->count; i++) {
		struct priority_change *c = &t->changes[i];
		const struct node *n = model_node(m, c->node_id);

		if (c->state == PRIORITY_RESTORED && n != NULL && n->role_fast_at_ms > c->since_ms)
			c->state = action_file_is_stale(&c->upstream, &n->role_fast)
				       ? PRIORITY_STALE
				       : PRIORITY_DONE;
	}
}

static bool next_command(struct priority_plan *t, struct priority_change *c, int64_t now_ms,
			 struct action_command *out, enum sentinel_stage *stage)
{
	if (now_ms < c->retry_ms)
		return false;
	if (c->state == PRIORITY_PLANNED && t->restore_ms == 0) {
		*stage = SWITCH_CHOOSE;
		sentinel_priority_command(c, c->during, out);
		c->state = PRIORITY_CHANGING;
		return true;
	}
	if ((c->state == PRIORITY_CHANGING || c->state == PRIORITY_CHANGED) && t->restore_ms != 0) {
		*stage = SWITCH_RESTORE_PRIORITY;
		sentinel_priority_command(c, c->before, out);
		c->state = PRIORITY_RESTORING;
		return true;
	}
	return false;
}

bool sentinel_priority_next(struct priority_plan *t, int64_t now_ms, struct action_command *out,
			    enum sentinel_stage *stage, size_t *change)
{
	for (size_t i = 0; i < t->count; i++) {
		if (!next_command(t, &t->changes[i], now_ms, out, stage))
			continue;
		*change = i;
		return true;
	}
	return false;
}

static void handle_restore_reply(struct priority_plan *t, struct priority_change *c,
				 const struct action_reply *reply, int64_t now_ms)
{
	c->since_ms = now_ms;
	c->state = reply->answer == ANSWER_OK ? PRIORITY_RESTORED : PRIORITY_CHANGED;
	c->retry_ms = now_ms + RETRY_MS;
	if (reply->answer == ANSWER_REFUSED)
		text_format(t->refusal, sizeof(t->refusal), "%s", reply->text);
}

bool sentinel_priority_replied(struct priority_plan *t, enum sentinel_stage stage, size_t change,
			       const struct action_reply *reply, int64_t now_ms)
{
	struct priority_change *c = &t->changes[change];

	if (stage != SWITCH_CHOOSE) {
		handle_restore_reply(t, c, reply, now_ms);
		return true;
	}
	if (c->state != PRIORITY_CHANGING) /* the priority is already being restored */
		return true;
	c->since_ms = now_ms;
	/* After any other error, the value may have changed. */
	c->state = action_reply_denies_command(reply) ? PRIORITY_DONE : PRIORITY_CHANGED;
	return reply->answer == ANSWER_OK;
}

bool sentinel_priority_is_set(const struct priority_plan *t)
{
	for (size_t i = 0; i < t->count; i++)
		if (t->changes[i].state < PRIORITY_CHANGED)
			return false;
	return true;
}

void sentinel_priority_restore(struct priority_plan *t, int64_t now_ms)
{
	if (t->restore_ms == 0)
		t->restore_ms = now_ms;
}

bool sentinel_priority_is_restored(const struct priority_plan *t)
{
	for (size_t i = 0; i < t->count; i++)
		if (t->changes[i].state < PRIORITY_STALE && t->changes[i].state != PRIORITY_PLANNED)
			return false;
	return true;
}

bool sentinel_switchover_permission_check(const struct action *a, size_t index,
					  struct action_command *out)
{
	const struct priority_plan *t = &a->switchover->sentinel->target;

	return index < t->count &&
	       acl_probe_command(ACL_PROBE_CONFIG_SET, t->changes[index].node_id, out);
}

void sentinel_priority_format_unrestored(const struct priority_plan *t, const struct model *m,
					 char *out, size_t size)
{
	out[0] = '\0';
	for (size_t i = 0; i < t->count; i++) {
		const struct priority_change *c = &t->changes[i];
		const struct node *n = model_node(m, c->node_id);
		char addr[ENDPOINT_TEXT_BYTES];

		if (c->state >= PRIORITY_STALE || c->state == PRIORITY_PLANNED)
			continue;
		text_format(out, size, "; %s%s replica-priority %lld, it was %lld%s%s",
			    n != NULL ? endpoint_format(&n->addr, addr) : "(unknown)",
			    c->state < PRIORITY_RESTORED ? " may still have"
							 : ": its configuration file may have",
			    (long long)c->during, (long long)c->before,
			    t->refusal[0] != '\0' ? ": " : "", t->refusal);
		return;
	}
}
