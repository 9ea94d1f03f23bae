/* Follows a failover after it was sent, until the servers show its outcome or its time is up. */
#include <stdio.h>
#include <string.h>

#include "actions/commands/sentinels.h"
#include "actions/failover/failover.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/cluster_switchover.h"
#include "actions/switchover/sentinel_switchover.h"
#include "analysis/state/group_state.h"
#include "analysis/state/server_state.h"
#include "base/text.h"
#include "base/units.h"
#include "model/cluster/slots.h"
#include "model/phase.h"
#include "model/replication/second_master.h"
#include "model/server_timing.h"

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

static void say_master(struct action *a, const struct node *n)
{
	char addr[ENDPOINT_TEXT_BYTES], took[UNITS_BYTES];
	sheet_line_add(&a->sheet, HEALTH_OK, "new master", "%s is master, %s after the "
		       "command", endpoint_format(&n->addr, addr),
		       units_duration(a->failover.promoted_ms - a->sent_ms, took));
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
static void failover_say_steps(struct action *a, const struct failover_record *f)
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

/* Lines of the sheet: replicas attached, and the record's steps. */
static void failover_say_attached(struct action *a, const struct model *m, const struct group *g,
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

/* --- through Sentinels ------------------------------------------------------------------------ */

/* Followed to where the old master takes no writes any more. If the Sentinel that was asked dies,
 * what the others say is followed. */

/* Counts from the end of the old master's load, during which it refuses the demotion. */
#define DEMOTION_MAX_MS (2 * SENTINEL_DEMOTION_MS + SENTINEL_INFO_MS)
/* Who is demoted closes all connections, ours as well: that alone is no end. */
#define GONE_MS 5000

struct progress {
	const struct failover_record *record; /* NULL: nothing was heard of it */
	const struct node *master;            /* whom the group follows now */
	const struct node *old;
	bool promoted;                        /* another master, by its own word */
	size_t asked, naming;                 /* Sentinels */
	size_t replicas, attached;
	bool runs;                            /* the old master, by its own reply or the Sentinels' reports */
	bool is_reported;                     /* only the Sentinels can tell what the old master does */
	bool loads;                           /* the old master is loading its data */
	bool writes;                          /* the old master still takes them */
	bool undecided;                       /* so it may: it fell silent just now */
	struct stray_master stray;
};

size_t failover_sentinels_naming(const struct model *m, const struct group *g, const struct node *master,
			       size_t *asked)
{
	size_t naming = 0;
	*asked = 0;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);
		if (n == NULL || !node_is_connected(n))
			continue;
		(*asked)++;
		const struct node *named = group_named(m, g, &g->views[i]);
		naming += named != NULL && named == master;
	}
	return naming;
}

static void look(const struct action *a, const struct model *m, const struct group *g, int64_t now_ms,
		 struct progress *p)
{
	*p = (struct progress){ .record = failover_record_of(a, m, g),
				.master = model_node(m, g->master_id),
				.old = failover_old_master(a, m, g->deployment_id) };
	p->promoted = failover_is_another(m, a, p->master) &&
		      (failover_says_master_since(p->master, a->sent_ms) ||
		       (!switchover_is_sentinel(a) && failover_reported_role(m, p->master, a->sent_ms) == ROLE_MASTER));
	p->naming = failover_sentinels_naming(m, g, p->master, &p->asked);
	p->attached = failover_attached(a, m, g, p->master, &p->replicas);
	enum role role = failover_node_is_up(p->old) ? server_last_role(p->old) : failover_reported_role(m, p->old, a->sent_ms);
	p->is_reported = p->old != NULL && !failover_node_is_up(p->old) && (p->old->is_hidden || a->failover.effect.master_is_reported);
	/* A failover interrupts the Sentinels' reports, even if the old master still runs. */
	p->runs = failover_node_is_up(p->old) || role != ROLE_UNKNOWN ||
		  (p->is_reported && !p->old->said_down &&
		   (p->old->hidden_lost_ms == 0 || p->old->hidden_lost_ms > a->sent_ms));
	p->loads = p->promoted && p->runs && role != ROLE_REPLICA && server_state_of(m, p->old).phase == SERVER_LOADING;
	p->writes = p->promoted && !p->loads && p->runs &&
		    (role == ROLE_MASTER || (role == ROLE_UNKNOWN && p->is_reported));
	p->undecided = p->promoted && p->old != NULL && !p->writes && server_last_role(p->old) == ROLE_MASTER &&
		       now_ms - p->old->link.lost_ms < GONE_MS && p->old->link.lost_ms != 0;
	if (!stray_master_of(m, g, &p->stray))
		p->stray = (struct stray_master){ .bytes = FACT_UNKNOWN };
}

/* --- through Sentinels: the lines ------------------------------------------------------------- */

static void format_demotion(const struct action *a, const struct model *m, const struct group *g,
			    const struct progress *p, int64_t now_ms, char out[SENTENCE_BYTES])
{
	const char *obstacle = sentinel_demotion_obstacle(m, g, p->old, a->failover.promoted_ms, now_ms);
	bool is_demoting = a->failover.loses_writes || (a->failover.effect.demotes_later && failover_node_is_up(p->old));
	if (obstacle != NULL)
		text_format(out, SENTENCE_BYTES, "%s, because %s: press Esc, then ! for the plan",
			    is_demoting ? "redoubt demotes it now; should that fail, demote it yourself" : "Demote it yourself", obstacle);
	else
		text_format(out, SENTENCE_BYTES, "%s demote it 8 to 20 s after the promotion",
			    is_demoting ? "redoubt demotes it now; should that fail, the Sentinels" : "The Sentinels");
}

static void say_writes(struct action *a, const struct model *m, const struct group *g, const struct progress *p,
		       int64_t now_ms)
{
	char addr[ENDPOINT_TEXT_BYTES], age[UNITS_BYTES], text[UNITS_BYTES], bytes[40] = "", demotion[SENTENCE_BYTES];
	if (!p->writes)
		return;
	format_demotion(a, m, g, p, now_ms, demotion);
	if (p->stray.is_written && p->stray.bytes != FACT_UNKNOWN)
		snprintf(bytes, sizeof(bytes), ", %s", units_bytes(p->stray.bytes, text));
	sheet_line_add(&a->sheet, HEALTH_CRITICAL, "old master",
		       "%s %s writes that WILL BE LOST: for %s%s. %s", endpoint_format(&p->old->addr, addr),
		       failover_node_is_up(p->old) ? "still accepts" : "may still accept",
		       units_age(now_ms - a->failover.promoted_ms, age), bytes, demotion);
}

static void say_old(struct action *a, const struct progress *p)
{
	const struct failover_record *f = p->record;
	char addr[ENDPOINT_TEXT_BYTES], took[UNITS_BYTES];
	if (!p->promoted || p->writes || p->loads || p->old == NULL)
		return;
	endpoint_format(&p->old->addr, addr);
	if (!p->runs)
		sheet_detail_add(&a->sheet, HEALTH_WARNING, "old master", "%s does not answer", addr);
	else if (f != NULL && f->demoted_ms != 0)
		sheet_line_add(&a->sheet, HEALTH_OK, "old master", "%s was demoted %s after the promotion",
			       addr, units_duration(f->demoted_ms - a->failover.promoted_ms, took));
	else
		sheet_line_add(&a->sheet, HEALTH_OK, "old master", "%s is a replica", addr);
}

static void say_sentinels(struct action *a, const struct model *m, const struct group *g,
			  const struct progress *p)
{
	const struct node *asked = model_node(m, a->target_ids[0]);
	char addr[ENDPOINT_TEXT_BYTES];
	if (p->promoted)
		sheet_detail_add(&a->sheet, p->naming == p->asked ? HEALTH_OK : HEALTH_WARNING, "Sentinels",
			       "%zu of %zu reachable ones agree (%zu known)", p->naming, p->asked,
			       group_sentinels_known(m, g));
	if (asked != NULL && !node_is_connected(asked))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "leader", "%s no longer answers: redoubt watches "
				"the others", endpoint_format(&asked->addr, addr));
}

static void say_all(struct action *a, const struct model *m, const struct group *g,
		    const struct progress *p, int64_t now_ms)
{
	say_writes(a, m, g, p, now_ms);
	if (a->failover.mode == &mode_sentinel_coordinated && !p->promoted)
		failover_describe_coordinated(a, m, g, p->record, p->old, now_ms);
	if (p->promoted)
		say_master(a, p->master);
	say_sentinels(a, m, g, p);
	if (p->promoted)
		failover_say_attached(a, m, g, p->master);
	if (switchover_is_sentinel(a)) {
		sentinel_switchover_describe_progress(a, m, now_ms);
		return;
	}
	say_old(a, p);
	failover_say_steps(a, p->record);
}

/* --- through Sentinels: the end --------------------------------------------------------------- */

/* Returns the promoted replica if the old master has replaced it again. Either another failover led back, or the leader
 * died before it told the other Sentinels, which then demote a replica that reports itself as master
 * (sentinel.c:sentinelRefreshInstanceInfo, +convert-to-slave). */
static const struct node *undone_master(const struct action *a, const struct model *m, const struct group *g,
					const struct progress *p)
{
	int64_t promoted_ms = a->failover.promoted_ms;
	/* A switchover is followed here only after its last step, when the promotion may be history. */
	const struct node *was = model_node(m, promoted_ms == 0 && switchover_is_sentinel(a) ?
						   switchover_promoted_id(a, &promoted_ms) : a->new_master_id);
	size_t asked, naming = failover_sentinels_naming(m, g, p->old, &asked);
	bool undone = promoted_ms != 0 && !p->promoted && p->old != NULL && asked > 0 && naming == asked &&
		      failover_says_master_since(p->old, promoted_ms) && was != NULL &&
		      was->info_at_ms > promoted_ms && server_last_role(was) == ROLE_REPLICA;
	return undone ? was : NULL;
}

static void end_undone(struct action *a, const struct model *m, const struct node *was)
{
	const struct node *leader = model_node(m, a->target_ids[0]);
	bool lived = leader != NULL && node_is_connected(leader) && leader->link.since_ms <= a->sent_ms;
	char addr[ENDPOINT_TEXT_BYTES];
	a->new_master_id = was->id;
	action_end(a, ACTION_FAILED, "undone: %s was master for a while, but %s made it a replica again. "
		   "Writes to it are LOST", endpoint_format(&was->addr, addr),
		   lived ? "another failover" : "the Sentinel died before it informed the others, which");
}

static void end_verified(struct action *a, const struct model *m, const struct group *g,
			 const struct progress *p)
{
	const struct failover_record *f = p->record;
	char addr[ENDPOINT_TEXT_BYTES], first[UNITS_BYTES], all[UNITS_BYTES], known[40] = "", old[SENTENCE_BYTES] = "",
		took[UNITS_BYTES], proof[SENTENCE_BYTES];
	if (switchover_is_sentinel(a)) {
		bool missed = sentinel_switchover_format_mismatch(a, m, p->master, old, sizeof(old));
		bool is_proved = sentinel_switchover_format_outcome(a, m, proof, sizeof(proof));
		size_t sentinels = group_sentinels_known(m, g);
		char agreeing[48] = "all";
		if (p->naming < sentinels)
			text_format(agreeing, sizeof(agreeing), "%zu of %zu", p->naming, sentinels);
		action_end(a, p->writes || !is_proved ? ACTION_UNKNOWN : missed ? ACTION_FAILED : ACTION_VERIFIED,
			   "%s is master%s, %s Sentinels agree; %s%s",
			   endpoint_format(&p->master->addr, addr), old, agreeing,
			   p->writes ? FAILOVER_STILL_WRITES "; " : "", proof);
		return;
	}
	if (group_sentinels_known(m, g) > p->asked)
		snprintf(known, sizeof(known), " (%zu known)", group_sentinels_known(m, g));
	if (p->loads)
		snprintf(old, sizeof(old), "; the old master is still loading, and the Sentinels demote it afterwards");
	else if (!p->runs)
		snprintf(old, sizeof(old), "; the old master does not answer");
	else if (f != NULL && f->demoted_ms != 0)
		snprintf(old, sizeof(old), "; old master demoted after %s",
			 units_duration(f->demoted_ms - a->sent_ms, took));
	action_loss_verdict(a, m, g, proof);
	if (p->runs && !p->loads && (p->is_reported || p->master->info_at_ms == 0))
		text_format(proof, sizeof(proof), "any writes to the old master since the promotion are LOST");
	if (p->master->is_hidden && p->attached < p->replicas)
		text_append(proof, sizeof(proof), "; %zu of %zu other replicas are already linked", p->attached, p->replicas);
	text_append(old, sizeof(old), "; %s", proof);
	action_end(a, p->writes ? ACTION_UNKNOWN : ACTION_VERIFIED,
		   "%s is master after %s, %zu of %zu reachable Sentinels agree after %s%s%s%s",
		   endpoint_format(&p->master->addr, addr), units_duration(a->failover.promoted_ms - a->sent_ms, first),
		   p->naming, p->asked, units_duration(a->failover.agreed_ms - a->sent_ms, all), known, old,
		   p->writes ? "; " FAILOVER_STILL_WRITES : "");
}

static void say_waiting(struct action *a, const struct group *g, const struct progress *p, int64_t now_ms)
{
	char phase[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];
	if (!p->promoted) {
		group_failover_text(g, now_ms, phase, sizeof(phase));
		if (phase[0] != '\0')
			text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "accepted; %s", phase);
		return;
	}
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome),
		    "%s is master. %zu of %zu Sentinels agree%s",
		    endpoint_format(&p->master->addr, addr), p->naming, p->asked,
		    a->failover.agreed_ms != 0 && (p->writes || p->undecided) ? ", waiting until the old master is demoted" : "");
}

static bool is_aborted(const struct progress *p)
{
	return p->record != NULL && failover_leader_gave_up(p->record) && p->record->step_ms[STEP_PROMOTED] == 0;
}

/* What became of it, whom it was to be, and who is master then. */
static void end_aborted(struct action *a, const struct progress *p, int64_t now_ms)
{
	const struct failover_record *f = p->record;
	char what[SENTENCE_BYTES], still[SENTENCE_BYTES] = "", addr[ENDPOINT_TEXT_BYTES], waited[40] = "", took[UNITS_BYTES];
	int64_t paused_ms = failover_coordinated_paused_ms(a);
	if (a->failover.mode == &mode_sentinel_coordinated && failover_end_coordinated(a, f, p->old, now_ms))
		return;
	snprintf(what, sizeof(what), "%s", abort_cause_text(f->abort_cause));
	if (f->abort_cause == ABORT_SLAVE_TIMEOUT && f->new_master[0] != '\0')
		text_format(what, sizeof(what), "%s was not promoted in time", f->new_master);
	if (failover_node_is_up(p->old) && failover_says_master_since(p->old, a->sent_ms))
		text_format(still, sizeof(still), "; %s is still master", endpoint_format(&p->old->addr, addr));
	if (paused_ms > 0)
		snprintf(waited, sizeof(waited), ", writes waited at least %s", units_duration(paused_ms, took));
	action_end(a, ACTION_FAILED, "aborted: %s (%s)%s%s", what, f->abort_reason, still, waited);
}

static void note_promotion(struct action *a, const struct progress *p, int64_t now_ms)
{
	int64_t said = p->record != NULL ? p->record->step_ms[STEP_ROLE_MASTER] : 0;
	if (!p->promoted || a->failover.promoted_ms != 0)
		return;
	a->failover.promoted_ms = said > a->sent_ms ? said : now_ms;
	a->new_master_id = p->master->id;
}

/* Each phase ends after failover-timeout; with the leader gone there are no more phases. */
static void shorten(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *asked = model_node(m, a->target_ids[0]);
	if (a->failover.promoted_ms == 0 && asked != NULL && asked->link.lost_ms != 0 &&
	    now_ms - asked->link.lost_ms > FAILOVER_GRACE_MS &&
	    now_ms - a->sent_ms >= (a->deadline_ms + FAILOVER_GRACE_MS) / 2)
		a->deadline_ms = now_ms - a->sent_ms;
}

/* True if Sentinels name two new masters in the same epoch: they will never agree. */
static bool is_contested(const struct action *a, const struct model *m, const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	const struct node *named = best != NULL ? group_named(m, g, best) : NULL;
	for (size_t i = 0; failover_is_another(m, a, named) && i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *other = group_named(m, g, v);
		if (v->facts.config_epoch > a->epoch && v->facts.config_epoch == best->facts.config_epoch &&
		    failover_is_another(m, a, other) && other != named)
			return true;
	}
	return false;
}

static void failover_follow_sentinel(struct action *a, const struct model *m, const struct group *g,
				     int64_t now_ms)
{
	struct progress p;
	look(a, m, g, now_ms, &p);
	note_promotion(a, &p, now_ms);
	bool agreed = p.promoted && p.asked > 0 && p.naming == p.asked;
	if (agreed && a->failover.agreed_ms == 0)
		a->failover.agreed_ms = now_ms;
	say_all(a, m, g, &p, now_ms);
	say_waiting(a, g, &p, now_ms);
	shorten(a, m, now_ms);
	const struct node *undone = undone_master(a, m, g, &p);
	if (undone != NULL) {
		end_undone(a, m, undone);
		return;
	}
	if (!p.promoted && is_aborted(&p)) {
		end_aborted(a, &p, now_ms);
		return;
	}
	if (!agreed && switchover_is_sentinel(a) && !group_failover_running(m, g, now_ms) && is_contested(a, m, g))
		action_end(a, ACTION_UNKNOWN, "the Sentinels name different masters");
	if (!agreed)
		return;
	/* It is over when its leader says so; and the old master must take no writes any more. */
	bool runs = p.record != NULL && !p.record->over;
	if (now_ms - node_free_since(m, p.loads ? NULL : p.old, a->failover.agreed_ms) < DEMOTION_MAX_MS && (runs || p.writes || p.undecided))
		return;
	end_verified(a, m, g, &p);
}

/* --- in a cluster ----------------------------------------------------------------------------- */

static void say_shard_old(struct action *a, const struct node *old, bool follows)
{
	char addr[ENDPOINT_TEXT_BYTES];
	if (old == NULL || old->is_hidden)
		return;
	endpoint_format(&old->addr, addr);
	if (!failover_node_is_up(old) || master_runs_script(old))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "old master", "%s does not answer%s", addr,
			       failover_forces_cluster(a) ?
				       ": when it is back it becomes a replica, and writes that only it has are lost" : "");
	else if (!follows && server_is_loading(old))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "old master", "%s is still loading, and rejoins afterwards", addr);
	else if (follows)
		sheet_line_add(&a->sheet, HEALTH_OK, "old master", "%s replicates from the new one", addr);
	else
		sheet_line_add(&a->sheet, server_last_role(old) == ROLE_MASTER ? HEALTH_CRITICAL : HEALTH_WARNING,
			       "old master", "%s %s", addr,
			       server_last_role(old) == ROLE_MASTER ? "still master" :
							       "still replicates from another master");
}

static size_t nodes_at_epoch(const struct model *m, uint32_t deployment_id, int64_t epoch, size_t *asked)
{
	size_t reached = 0;
	*asked = 0;
	FOR_EACH_NODE(n, m, deployment_id) {
		if (!node_is_connected(n) || n->cluster_info_at_ms == 0 || server_was_loading(n) || master_runs_script(n))
			continue;
		(*asked)++;
		reached += n->cluster_info.current_epoch >= epoch;
	}
	return reached;
}

static bool old_follows(const struct action *a, const struct model *m, uint32_t deployment_id,
			const struct node *old, const struct node *n)
{
	return failover_node_is_up(old) && old->info_at_ms > a->sent_ms && server_last_role(old) == ROLE_REPLICA &&
	       model_find_node(m, deployment_id, &old->info.master) == n;
}

/* That it knows the epoch says nothing of the slots: somebody else must list the new master with
 * them, or the old one follow it by its own word. NULL: nobody yet. */
static const struct node *seconder(const struct action *a, const struct model *m,
				   const struct deployment *d, const struct node *n)
{
	const struct node *old = failover_old_master(a, m, d->id);
	if (old_follows(a, m, d->id, old, n))
		return old;
	const struct node *by = n->member != NULL ? model_node(m, n->member->seconded_by) : NULL;
	/* With access to this node alone, its own list is all the evidence. */
	if (by == NULL && old != NULL && old->is_hidden && (failover_forces_cluster(a) || old->upstream_id == n->id))
		return n;
	return by != NULL && by != n && n->member->seconded_ms > a->sent_ms ? by : NULL;
}

/* The majority held the old master for failed, and to us it has not said a word since: it cannot have handed
 * over. cluster.c:clusterHandleSlaveFailover then is the automatic one, whatever was asked for. */
static bool did_without(const struct action *a, const struct failover_record *f, const struct node *old)
{
	if (failover_forces_cluster(a))
		return false;
	if (f != NULL && f->step_ms[STEP_ODOWN] != 0 && f->step_ms[STEP_ODOWN] <= a->failover.promoted_ms)
		return true;
	return old != NULL && old->member != NULL && old->member->flags & CFLAG_FAIL &&
	       old->link.last_reply_ms <= a->sent_ms;
}

static void say_unconsented(struct action *a)
{
	if (!a->failover.unconsented)
		return;
	sheet_line_add(&a->sheet, HEALTH_CRITICAL, "consent",
		       "missing: the old master was down and did not pause writes, and the cluster failed over "
		       "by itself. Writes that were not replicated are LOST: size unknown");
}

static void say_cluster(struct action *a, const struct node *seconds, size_t slots, size_t reached,
			size_t asked, int64_t epoch)
{
	char by[ENDPOINT_TEXT_BYTES];
	sheet_line_add(&a->sheet, slots > 0 ? HEALTH_OK : HEALTH_WARNING, "slots", "%zu%s%s%s", slots,
		       seconds != NULL ? ", " : ", no other node knows it yet",
		       seconds != NULL ? endpoint_format(&seconds->addr, by) : "",
		       seconds != NULL ? " agrees" : "");
	sheet_line_add(&a->sheet, reached == asked ? HEALTH_OK : HEALTH_WARNING, "nodes",
		       "%zu of %zu reachable ones know epoch %lld", reached, asked, (long long)epoch);
}

static void failover_follow_cluster(struct action *a, const struct model *m, const struct deployment *d,
				    const struct group *g, int64_t now_ms)
{
	const struct node *n = model_node(m, a->candidate_id);
	const struct failover_record *f = g != NULL ? failover_record_of(a, m, g) : NULL;
	char addr[ENDPOINT_TEXT_BYTES], first[UNITS_BYTES], all[UNITS_BYTES], felt[SENTENCE_BYTES], waited[SENTENCE_BYTES] = "";
	size_t asked, reached;
	if (!action_bound_is(m, &a->candidate, n) || !failover_says_master_since(n, a->sent_ms)) {
		failover_say_steps(a, f);
		return;
	}
	if (a->failover.promoted_ms == 0)
		a->failover.promoted_ms = now_ms;
	a->new_master_id = n->id;
	const struct node *old = failover_old_master(a, m, d->id), *seconds = seconder(a, m, d, n);
	size_t slots = slot_count_of(d, n->id);
	int64_t epoch = n->member != NULL ? n->member->config_epoch : 0;
	reached = nodes_at_epoch(m, d->id, epoch, &asked);
	a->failover.unconsented = a->failover.unconsented || did_without(a, f, old);
	say_unconsented(a);
	say_master(a, n);
	say_cluster(a, seconds, slots, reached, asked, epoch);
	if (g != NULL)
		failover_say_attached(a, m, g, n);
	say_shard_old(a, old, old_follows(a, m, d->id, old, n));
	cluster_switchover_describe_result(a);
	failover_say_steps(a, f);
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome),
		    "%s is master. %zu of %zu nodes know it",
		    endpoint_format(&n->addr, addr), epoch > a->epoch ? reached : 0, asked);
	if (n->member == NULL || epoch <= a->epoch || slots == 0 || reached < asked || seconds == NULL ||
	    !cluster_switchover_is_done(a))
		return;
	if (a->failover.agreed_ms == 0)
		a->failover.agreed_ms = now_ms;
	if (client_impact_waits(a, now_ms))
		return;
	if (client_impact_format(a, m, felt, sizeof(felt)))
		text_format(waited, sizeof(waited), "; %s", felt);
	if (g != NULL && a->failover.loses_writes) {
		action_loss_verdict(a, m, g, felt);
		text_append(waited, sizeof(waited), "; %s", felt);
	}
	action_end(a, a->failover.unconsented ? ACTION_FAILED : ACTION_VERIFIED,
		   "%s%s is master of %zu slots after %s; %zu of %zu nodes agree after %s%s",
		   a->failover.unconsented ? "not by the switchover but by the cluster itself: " : "", addr, slots,
		   units_duration(a->failover.promoted_ms - a->sent_ms, first), reached, asked,
		   units_duration(a->failover.agreed_ms - a->sent_ms, all), waited);
}

/* --- at the deadline -------------------------------------------------------------------------- */

/* The end of a failover that shows no end: that nothing happened is said only where it shows, by the old
 * master's own fresh word and that of everybody else who answers. */

/* At the deadline the old master's own word must be this fresh to prove that nothing happened. */
#define FRESH_MS 3000

/* What the others say at the deadline. */
struct witnesses {
	size_t asked, name_old, name_other;
	const struct node *other; /* whom those name; NULL when they do not name the same */
};

static void witness(struct witnesses *w, const struct model *m, const struct action *a, const struct node *named)
{
	w->asked++;
	if (named == NULL)
		return;
	if (!failover_is_another(m, a, named)) {
		w->name_old++;
		return;
	}
	w->other = w->name_other == 0 || w->other == named ? named : NULL;
	w->name_other++;
}

static void ask_sentinels(struct witnesses *w, const struct action *a, const struct model *m,
			  const struct group *g)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *n = model_node(m, v->sentinel_id);
		if (n == NULL || !node_is_connected(n) ||
		    (v->at_ms <= a->sent_ms && v->switched_ms <= a->sent_ms))
			continue;
		witness(w, m, a, group_named(m, g, v));
	}
}

/* Without Sentinels the other members are the witnesses: whom they follow, or that they lead. */
static void ask_members(struct witnesses *w, const struct action *a, const struct model *m,
			const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g) {
		if (!failover_node_is_up(n) || !failover_is_another(m, a, n) || n->info_at_ms <= a->sent_ms)
			continue;
		witness(w, m, a, server_last_role(n) == ROLE_MASTER ? n : model_node(m, n->upstream_id));
	}
}

/* Why nothing can be said. */
static const char *doubt(const struct action *a, const struct node *old, bool fresh,
			 const struct witnesses *w)
{
	if (!failover_node_is_up(old))
		return "the old master does not answer";
	if (!fresh)
		return "the old master has not answered lately";
	if (server_last_role(old) != ROLE_MASTER)
		return "the old master is no longer master, and the new one is not known";
	if (w->name_old < w->asked)
		return "they disagree on which node is master";
	if (a->replied_ms == 0)
		return "all is as before, but the command was not answered and may still be carried out";
	return "no reachable node knows the master";
}

/* The Sentinel that was asked is gone, and with it what it had begun. */
static const char *whose_end(const struct action *a, const struct model *m, enum deployment_kind kind)
{
	const struct node *n = a->target_count > 0 ? model_node(m, a->target_ids[0]) : NULL;
	if (kind != KIND_SENTINEL || (n != NULL && node_is_connected(n)))
		return "";
	return "; the Sentinel that got the command is down, and no other one continues";
}

/* A Sentinel that died may have carried out what it did not answer to: it cannot any more. One that hangs
 * has the command in its socket, and carries it out when it goes on. */
static bool asked_is_dead(const struct action *a, const struct model *m, enum deployment_kind kind)
{
	const struct node *n = a->target_count > 0 ? model_node(m, a->target_ids[0]) : NULL;
	return whose_end(a, m, kind)[0] != '\0' && (n == NULL || !node_hangs(n));
}

static void failover_end_at_deadline(struct action *a, const struct model *m, const struct group *g,
				     enum deployment_kind kind, int64_t now_ms)
{
	const struct node *old = failover_old_master(a, m, g->deployment_id);
	struct witnesses w = { 0 };
	char took[UNITS_BYTES], addr[ENDPOINT_TEXT_BYTES];
	bool fresh = failover_node_is_up(old) && old->info_at_ms > now_ms - FRESH_MS;
	bool needed = kind == KIND_SENTINEL;
	bool answered = a->replied_ms != 0 || asked_is_dead(a, m, kind);
	if (kind == KIND_SENTINEL)
		ask_sentinels(&w, a, m, g);
	else
		ask_members(&w, a, m, g);
	units_duration(now_ms - a->sent_ms, took);
	if (a->failover.promoted_ms != 0 && needed && failover_node_is_up(old) && server_last_role(old) == ROLE_MASTER)
		action_end(a, ACTION_UNKNOWN, "promoted, " FAILOVER_STILL_WRITES);
	else if (a->failover.promoted_ms != 0)
		action_end(a, ACTION_UNKNOWN, "promoted, but after %s not all agree", took);
	else if (answered && fresh && server_last_role(old) == ROLE_MASTER && w.name_old == w.asked &&
		 (w.asked > 0 || !needed))
		action_end(a, ACTION_FAILED,
			   "nothing happened within %s: %zu of %zu %s still have the same master%s",
			   took, w.name_old, w.asked, needed ? "Sentinels" : "others", whose_end(a, m, kind));
	else if (w.asked > 0 && w.name_other == w.asked && w.other != NULL && !failover_node_is_up(w.other))
		action_end(a, ACTION_UNKNOWN,
			   "for %zu of %zu %s the master is now %s, which redoubt cannot reach",
			   w.name_other, w.asked, needed ? "Sentinels" : "nodes",
			   endpoint_format(&w.other->addr, addr));
	else
		action_end(a, ACTION_UNKNOWN, "not known after %s: %s", took, doubt(a, old, fresh, &w));
}

/* --- the group that is followed --------------------------------------------------------------- */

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
