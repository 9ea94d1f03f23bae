/* Following a failover through Sentinels, to where the old master takes no writes any more. If the Sentinel
 * that was asked dies, what the others say is followed. */
#include <stdio.h>

#include "actions/failover/failover.h"
#include "analysis/state/group_state.h"
#include "actions/switchover/sentinel_switchover.h"
#include "base/text.h"
#include "base/units.h"
#include "model/replication/second_master.h"
#include "model/phase.h"
#include "model/server_timing.h"
#include "analysis/state/server_state.h"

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

/* --- the lines ----------------------------------------------------------------------------------- */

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

static void say_master(struct action *a, const struct progress *p)
{
	char addr[ENDPOINT_TEXT_BYTES], took[UNITS_BYTES];
	if (p->promoted)
		sheet_line_add(&a->sheet, HEALTH_OK, "new master",
			       "%s is master, %s after the command",
			       endpoint_format(&p->master->addr, addr),
			       units_duration(a->failover.promoted_ms - a->sent_ms, took));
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
	say_master(a, p);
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

/* --- the end ------------------------------------------------------------------------------------- */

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

void failover_follow_sentinel(struct action *a, const struct model *m, const struct group *g,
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
