/*
 * Alerts, --once, JSON and reports have no panes, so their headline continues with the facts that
 * the dashboard shows there. Each fact is one clause, in a fixed order.
 */
#include "analysis/status_line/headline_private.h"

#include <string.h>

#include "analysis/host/host.h"
#include "analysis/replication/obsolete.h"
#include "model/lost_writes/lost_writes.h"
#include "model/sentinel/sides.h"
#include "model/known_server.h"

static void add_fact(const struct headline_ctx *t, const struct group *g, const char *fact)
{
	headline_append(t, t->h->text, g, fact);
}

/* True if the statement is a problem's sentence, which names that server besides its subject. */
static bool statement_mentions(const struct headline_ctx *t, uint32_t node_id)
{
	return t->h->quotes_lead && node_id != 0 && t->verdict->lead.other_id == node_id;
}

/* True if the statement is a problem of one Sentinel group, to which a second master matters. */
static bool may_add_second_master(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;

	if (!t->g || t->d->kind != KIND_SENTINEL)
		return false;
	if (t->line.topic != HEADLINE_PROBLEM || t->cause_replaces)
		return false;
	if (!t->is_alert)
		return true;
	/* Of the alerts, only one about failing writes needs it. */
	return lead->is_master_unresponsive || problem_row(lead->kind)->alert == ALERT_NO_WRITES;
}

/*
 * Adds a second master that the Sentinels have not demoted, while another problem leads. The text
 * calls it "old" instead of "second" while the current master is down.
 */
static void add_second_master(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;

	if (!may_add_second_master(t))
		return;
	const struct second_master second = group_second_master(t->m, t->g);

	if (!second.node || second.node->id == lead->node_id || second.node->id == lead->other_id)
		return;
	const struct problem about = {
	    .deployment_id = t->d->id, .group_id = t->g->id, .node_id = second.node->id};

	if (second.kind == SECOND_WRITTEN && !lead->is_master_unresponsive)
		add_fact(t, NULL, EXPAND(t, &about, problem_row(PROBLEM_SECOND_MASTER)->brief));
	else
		add_fact(t, NULL, EXPAND(t, &about, "{node} is {second or old} master"));
}

/* Adds the progress of a load or a transfer. */
static void add_long_phase(const struct headline_ctx *t)
{
	const struct node *n = t->all.busy;

	if (!n || n == t->noted_node)
		return;
	bool states_phase =
	    t->line.is_progress || t->h->quotes_lead || t->about.kind == PROBLEM_NEXT_LOADS;
	const struct problem about = {.deployment_id = t->d->id, .node_id = n->id};

	if (states_phase && n->id == t->about.node_id)
		return;
	add_fact(t, NULL, EXPAND(t, &about, headline_activity(t, n)));
}

/* --- no automatic failover -------------------------------------------------------------------- */

/* True if the warning is about several masters. The status line stays with its own group. */
static bool warns_of_several(const struct headline_ctx *t)
{
	if (t->has_panes && t->about.group_id != 0)
		return false;
	return t->has_more_unprotected;
}

void headline_word_no_failover(struct headline_ctx *t, const struct group *g,
			       char out[static SENTENCE_BYTES])
{
	const struct failover_state *failover = headline_failover(t, g);
	const struct problem *why = &failover->blocker->problem;
	/* A lack of Sentinels usually affects all their groups, so it is not attributed to one. */
	bool is_other_group = g->id != t->about.group_id && !headline_lacks_sentinels(why);
	const char *name = warns_of_several(t) ? "several masters" : SHORTEN(t, g->name);

	/* The line reports a change of master in a cluster, and g has no candidate left. */
	bool has_used_replica = t->d->cluster && t->change && !failover->readiness.has_next;
	bool lacks_replica = why->kind == PROBLEM_NO_HEALTHY_REPLICA || has_used_replica ||
			     headline_is_failing_resync(t, why);

	if (failover->is_unsafe && is_other_group)
		text_format(out, SENTENCE_BYTES, "failover of %s is unsafe", name);
	else if (failover->is_unsafe)
		text_format(out, SENTENCE_BYTES, "failover is unsafe");
	else if (lacks_replica && !is_other_group)
		text_format(out, SENTENCE_BYTES, "no replica is ready");
	else if (is_other_group || t->d->cluster)
		text_format(out, SENTENCE_BYTES, "no automatic failover of %s", name);
	else if (t->change)
		text_format(out, SENTENCE_BYTES, "no further failover");
	else
		text_format(out, SENTENCE_BYTES, "no automatic failover");
}

/* False if the statement or the warning already says why, or each master has its own reason. */
static bool needs_reason(const struct headline_ctx *t, const struct group *g,
			 const struct problem *why)
{
	if (t->change || t->line.is_progress || why->kind == PROBLEM_NO_HEALTHY_REPLICA)
		return false;
	if (g == t->g && why->kind == t->verdict->lead.kind)
		return false;
	return !warns_of_several(t) || headline_lacks_sentinels(why);
}

/* True if the warning is about the statement's group, where an unsynced replica would be promoted. */
static bool promotes_unsynced(struct headline_ctx *t, const struct group *g)
{
	const struct failover_state *failover = headline_failover(t, g);

	return failover->is_unsafe && g->id == t->about.group_id &&
	       failover->blocker->problem.kind == PROBLEM_NO_HEALTHY_REPLICA;
}

void headline_add_no_failover(struct headline_ctx *t, const struct group *g)
{
	const struct readiness_reason *why = headline_failover(t, g)->blocker;
	char warning[SENTENCE_BYTES], reason[SENTENCE_BYTES];

	headline_word_no_failover(t, g, warning);
	if (promotes_unsynced(t, g)) {
		PUT(warning, "a failover would promote an unsynced replica");
	} else if (needs_reason(t, g, &why->problem)) {
		headline_describe_blocker(t, why, reason);
		ADD(warning, ": %s", reason);
	}
	add_fact(t, NULL, warning);
	t->h->adds_no_failover = true;
}

/* --- further servers that are down ------------------------------------------------------------ */

/* True if the step brings back n or its host, which implies that n is down. */
static bool step_restores(const struct headline_ctx *t, const struct node *n)
{
	const struct node *subject = model_node(t->m, t->h->about.node_id);

	if (!t->h->names_dead || !node_is_unresponsive(subject))
		return false;
	return n == subject ||
	       (nodes_share_host(n, subject) && node_hangs(n) == node_hangs(subject));
}

/* True if the headline gives the number of Sentinels that cannot vote. */
static bool counts_sentinels(struct headline_ctx *t)
{
	if (headline_lacks_sentinels(&t->about))
		return true;
	return t->unprotected &&
	       headline_lacks_sentinels(&headline_failover(t, t->unprotected)->blocker->problem);
}

/* True if a missing failover or a change of master is stated instead of the leading problem. */
static bool is_lead_displaced(const struct headline_ctx *t)
{
	return t->h->unprotected || t->line.topic == HEADLINE_CHANGE;
}

/* True if the headline's cause, or its number of dead servers, includes n. */
static bool is_in_summary(struct headline_ctx *t, const struct node *n)
{
	if (t->cause && root_cause_of_node(t->m, n) == t->cause)
		return true;
	if (n->is_sentinel && counts_sentinels(t))
		return true;
	return t->line.counts_exits && !node_hangs(n);
}

/* True if the headline already accounts for n, which is down. */
static bool is_accounted_for(struct headline_ctx *t, const struct node *n)
{
	/* add_long_phase has said why it is silent. */
	if (n == t->all.busy)
		return true;
	/* "6380 replaced 6379" calls no server down, so only the step can. */
	if (t->change && !t->line.names_old_master)
		return step_restores(t, n);
	if (is_in_summary(t, n))
		return true;
	if (n->id == t->verdict->lead.node_id)
		return !is_lead_displaced(t);
	return statement_mentions(t, n->id);
}

/* True if n is down, that matters, and the headline does not say so yet. */
static bool is_unreported_failure(struct headline_ctx *t, const struct node *n)
{
	bool is_reconnecting = node_presence(n) == PRESENCE_CLOSED;

	if (is_reconnecting || !node_is_confirmed_down(t->m, n) || node_is_stray_address(t->m, n))
		return false;
	return !is_accounted_for(t, n) && !obsolete_is_harmless(t->m, n);
}

/* Adds the server that failed last, and the number of others. */
static void add_down_servers(struct headline_ctx *t)
{
	struct problem about = {.deployment_id = t->d->id};
	const struct node *latest = NULL;
	char fact[SENTENCE_BYTES];

	if (t->h->health < HEALTH_WARNING)
		return;
	FOR_EACH_NODE(n, t->m, t->d->id) {
		if (!is_unreported_failure(t, n))
			continue;
		about.count++;
		if (!latest || node_down_since(t->m, n) > node_down_since(t->m, latest))
			latest = n;
	}
	if (!latest)
		return;
	/* The word "down" needs a peer that agrees, and a server that does not hang. */
	bool is_called_down = latest->said_down && !node_hangs(latest);

	about.node_id = latest->id;
	PUT(fact, "%s%s %s", latest->is_sentinel ? "Sentinel " : "",
	    EXPAND(t, &about, "{node}[ and {others} more]"),
	    EXPAND(t, &about, is_called_down ? "{is|are} down" : "{does|do} not answer"));
	add_fact(t, NULL, fact);
}

/* --- a new master, and missing data ----------------------------------------------------------- */

/* True if the statement already shows which server f has made master. */
static bool states_new_master(const struct headline_ctx *t, const struct failover_record *f)
{
	if (t->change && t->change->group_id == f->group_id)
		return true;
	/* This problem is about the next failover, and does not say that there was one. */
	if (t->about.kind == PROBLEM_NEXT_IS_WORSE)
		return false;
	/* A problem between the old and the new master says which is which. */
	return statement_mentions(t, f->new_master_id) || statement_mentions(t, f->old_master_id);
}

/* Adds a recent change of master, unless the next one is running. */
static void add_new_master(const struct headline_ctx *t)
{
	const struct failover_record *f = t->all.change;

	if (!headline_is_news(f, t->now_ms) || t->line.topic == HEADLINE_CHANGE)
		return;
	if (states_new_master(t, f))
		return;
	const struct problem about = {
	    .deployment_id = t->d->id, .node_id = f->new_master_id, .other_id = f->old_master_id};
	bool is_group_named = f->group_id == t->about.group_id && t->h->text[0];

	add_fact(t, is_group_named ? NULL : model_group(t->m, f->group_id),
		 EXPAND(t, &about, "{node} [replaced {other} as master|is master now]"));
}

static void add_kept_writes(const struct headline_ctx *t)
{
	const char *old = t->kept->old_master[0] ? t->kept->old_master : "the old master";
	char fact[LOST_WRITES_TEXT_BYTES];

	lost_writes_text(&t->kept->facts, SHORTEN(t, old), fact);
	add_fact(t, t->kept_group, fact);
	t->h->quotes_lost_writes = true;
}

static void add_loss(const struct headline_ctx *t)
{
	struct wording loss;

	headline_word_loss(t, &loss);
	add_fact(t, NULL, loss.text);
}

/* Adds that the Sentinels of another target use the name of one of the masters. */
static void add_same_name(const struct headline_ctx *t)
{
	char fact[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	for (size_t i = 0; i < t->d->group_count; i++) {
		const struct group *other = group_with_same_name(t->m, t->d->groups[i]);
		const struct node *master = other ? model_node(t->m, other->master_id) : NULL;

		if (!master)
			continue;
		PUT(fact, "other Sentinels report %s as %s: the two may be one deployment",
		    endpoint_format(&master->addr, addr), other->name);
		/* "If it fails" must directly follow the statement. */
		if (t->line.topic == HEADLINE_HEALTHY && t->h->note[0])
			ADD(t->h->note, "; %s", fact);
		else
			add_fact(t, NULL, fact);
		return;
	}
}

/* False during an outage, when single servers and past failovers would only distract. */
static bool lists_servers(const struct headline_ctx *t)
{
	if (t->line.is_outage || t->line.counts_servers || t->verdict->lead.is_master_unresponsive)
		return false;
	return t->line.topic == HEADLINE_HEALTHY || t->h->health != HEALTH_UNKNOWN;
}

/* Adds the kept writes and the loss, except for the one that is the statement. */
static void add_missing_data(const struct headline_ctx *t)
{
	if (t->kept_group && t->subject != SUBJECT_KEPT_WRITES)
		add_kept_writes(t);
	if (t->lost_group && t->subject != SUBJECT_LOSS)
		add_loss(t);
}

void headline_add_facts(struct headline_ctx *t)
{
	add_second_master(t);
	if (t->is_alert)
		return;
	size_t statement_end = strlen(t->h->text);

	if (lists_servers(t))
		add_long_phase(t);
	if (t->unprotected && !t->h->adds_no_failover)
		headline_add_no_failover(t, t->unprotected);
	if (lists_servers(t)) {
		add_down_servers(t);
		add_new_master(t);
	}
	add_missing_data(t);
	add_same_name(t);
	if (t->h->text[statement_end])
		t->h->warning_at = statement_end;
}
