/* Headlines of a master that is gone, or that nobody would replace. */
#include "analysis/status_line/headline_private.h"

#include <string.h>

#include "analysis/failover/promotion_plan.h"
#include "analysis/health/availability.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/peer_report.h"
#include "analysis/load/slow.h"

#define OTHERS_LOOKED_AT 8    /* masters in trouble, for one line */
#define OTHERS_KNOW_MS   5000 /* each of the others has missed an answer by then, if it is gone */
#define PING_OWED_MS     1000
#define NOTICE_MS        2000 /* Sentinels count from their next PING, and are asked once a second */

/* Writes into t->said what keeps a replica from taking over, and into t->h what to do. */
static void say_blocker(struct headline_ctx *t, const struct readiness_reason *why)
{
	const struct problem_row *row = problem_row(why->problem.kind);
	struct headline *h = t->h;
	struct format_ctx brief = t->speech;
	char todo[SENTENCE_BYTES];

	t->said[0] = '\0';
	/* Only the reason itself has what another part of the program said. */
	if (!problem_expand_template(&t->speech, &why->problem, row->line ? row->line : row->words,
				     t->said, sizeof(t->said)))
		problem_shorten_addresses(&t->speech, why->text, t->said, sizeof(t->said));
	/* Started again, a master ends the outage whatever is wrong with the Sentinels. */
	if (row->means[0])
		headline_advise_start(t, START_MASTER, why->problem.group_id);
	brief.briefly = true;
	if (!h->todo[0])
		problem_expand_template(&brief, &why->problem, row->todo, h->todo_brief,
					sizeof(h->todo_brief));
	problem_expand_template(&t->speech, &why->problem, row->todo, todo, sizeof(todo));
	ADD(h->todo, "%s%s", todo[0] && h->todo[0] ? ", or " : "", todo);
}

/* --- no master ----------------------------------------------------------------------------------- */

/* An operator's failover asks neither for votes nor for time. */
static bool say_stuck(struct headline_ctx *t, const struct readiness *r,
		      const struct readiness_reason *why)
{
	struct forecast f;

	say_blocker(t, why);
	PUT(t->h->least, "no automatic failover");
	t->h->least_yields = true;
	t->h->key_follows = problem_row(why->problem.kind)->key != HEADLINE_NO_KEY;
	f.eligible = 0;
	if (why->problem.kind == PROBLEM_LAST_FAILED)
		forecast_group(t->m, t->g, FORECAST_MANUAL, t->now_ms, &f, NULL);
	/* An old master that has come back lacks what was written since it was replaced. */
	if (f.eligible > 0 && f.second_master && headline_advise_start(t, START_MASTER, t->g->id))
		return headline_format(t, LINE_STUCK);
	if (r->by_hand || t->h->key_follows || f.eligible > 0)
		t->h->key = HEADLINE_FAILOVER;
	return headline_format(t, LINE_STUCK);
}

/* Says who brings a replica in its place, where that is sure; else what is against it, or what an operator can do. */
static bool say_successor(struct headline_ctx *t, const struct readiness *r)
{
	enum deployment_kind kind = t->d->kind;

	t->about.other_id = r->next_id;
	if (r->verdict == READY_NO || r->by_hand || kind == KIND_REPLICATION) {
		if (kind == KIND_REPLICATION)
			headline_offer_failover(t, "promote {next}");
		else if (start_replicas_up(t->m, t->g) > 0)
			t->h->key = HEADLINE_FAILOVER;
		headline_advise_start(t, START_MASTER, t->g->id);
	} else if (r->verdict == READY_YES) {
		return headline_format(t, kind == KIND_SENTINEL ? LINE_SENTINELS_ACT
								: LINE_REPLICA_ACTS);
	} else {
		problem_shorten_addresses(&t->speech, r->text, t->said, sizeof(t->said));
	}
	return headline_format(t, LINE_DOWN);
}

static bool say_down(struct headline_ctx *t)
{
	const struct node *n = model_node(t->m, t->g->master_id);
	const struct failover_record *f = failover_latest(t->m, t->g);
	const struct readiness *r = headline_readiness(t, t->g);
	const struct readiness_reason *why = readiness_blocker(r);
	uint32_t new_id = f ? f->new_master_id : 0;

	t->h->since_ms = t->about.since_ms = n ? node_down_since(t->m, n) : 0;
	/* Where no replica can be promoted the Sentinels try again and again. */
	if (t->d->kind == KIND_SENTINEL && why &&
	    (!(r->running && new_id != 0) || why->problem.kind == PROBLEM_NEXT_LOADS ||
	     why->problem.kind == PROBLEM_PROMOTION_REFUSED))
		return say_stuck(t, r, why);
	if (!r->running)
		return headline_masters_down(t) || say_successor(t, headline_readiness(t, t->g));
	/* A node that was promoted, and died before the failover ended, does not take over from itself. */
	t->about.other_id = model_node(t->m, new_id) != n ? new_id : 0;
	return headline_format(t, LINE_REPLACING);
}

/* --- only we have lost it, as far as is known ----------------------------------------------------- */

/* True if a Sentinel also waits for the master's PONG: then our own link is not the cause. */
static bool sentinels_wait(const struct headline_ctx *t)
{
	for (size_t i = 0; i < t->g->view_count; i++)
		if (group_view_answers(t->m, &t->g->views[i]) &&
		    t->g->views[i].facts.last_ping_sent_ms >= PING_OWED_MS)
			return true;
	return false;
}

/* True if the Sentinels will replace the master after t->about.needed. */
static bool counts_down(struct headline_ctx *t)
{
	const struct sentinel_view *v = group_best_answering(t->m, t->g);

	t->about.needed = v ? v->facts.down_after_ms : 0;
	return t->about.needed >= PING_OWED_MS && t->about.since_ms != 0 &&
	       t->now_ms - t->about.since_ms - NOTICE_MS <= t->about.needed && sentinels_wait(t) &&
	       headline_readiness(t, t->g)->verdict == READY_YES;
}

/* Tells of a silent master of which more is known than that: its Sentinels wait for it as well, or it is slow. */
static bool say_silent(struct headline_ctx *t, const struct node *n)
{
	/* A master that wakes between its stops answers the Sentinels then. */
	bool wakes = n->load && n->load->timeouts > 1;
	const char *suspect = slow_suspect(n, t->now_ms);
	struct format_ctx ageless = t->speech;
	struct problem slow;

	PUT(t->said, "%s", suspect ? suspect : "");
	if (!wakes && counts_down(t))
		return headline_format(t, suspect ? LINE_STANDS_STILL_BY : LINE_STANDS_STILL);
	if (!slow_problem(n, &slow))
		return (wakes || suspect) && headline_format(t, wakes ? LINE_LATE : LINE_HELD_UP);
	ageless.without_ages = true;
	problem_format(&ageless, &slow, SCOPE_ROW, NULL, t->said, sizeof(t->said));
	headline_advise(t, &slow);
	return headline_format(t, LINE_SLOW);
}

static bool say_no_answer(struct headline_ctx *t, const struct node *n)
{
	struct peer_report others;

	if (n->link.state == LINK_SILENT && n->link.error != ERROR_PAUSED && say_silent(t, n))
		return true;
	peer_report_of(t->m, n, &others);
	if (t->now_ms - n->link.lost_ms >= OTHERS_KNOW_MS && others.word == PEER_REPORT_UP)
		return headline_format(t, LINE_LOST_HERE);
	if (t->d->kind == KIND_REPLICATION)
		headline_offer_failover(t, "promote {next}");
	return headline_format(t, LINE_LOST);
}

void headline_master_down(struct headline_ctx *t)
{
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);
	struct promotion_plan take = {0};
	struct availability s;

	availability_of_writes(t->m, t->g, t->now_ms, &s);
	if (t->d->kind == KIND_REPLICATION)
		promotion_plan_of(t->m, t->g, 0, t->now_ms, &take);
	/* A plain set's master whose connections stand is not dead: a replica that is promoted would be a second master. */
	if (n && take.hangs_ms != 0)
		headline_format(t, LINE_HANGS);
	else if (s.why == DENIED_DOWN || s.why == DENIED_NO_MASTER || !n || n->link.lost_ms == 0)
		say_down(t);
	else
		say_no_answer(t, n);
}

/* --- the master is there, and nobody would replace it --------------------------------------------- */

/* Returns why nobody would, or NULL. A cluster's shard that has no replica was set up so. */
static const struct readiness_reason *lasting_blocker(struct headline_ctx *t, const struct group *g)
{
	const struct readiness_reason *why;

	if ((t->d->kind == KIND_CLUSTER && g->member_count < 2) ||
	    headline_readiness(t, g)->running)
		return NULL;
	why = readiness_blocker(&t->ready);
	return why && why->problem.kind != PROBLEM_LAST_FAILED ? why : NULL;
}

bool headline_no_failover(struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct readiness *r = &t->ready;
	const struct readiness_reason *why, *cause;
	struct headline *h = t->h;

	/* What is wrong with the master itself comes first. */
	if (t->d->kind != KIND_SENTINEL || !t->g || t->verdict->health != HEALTH_WARNING ||
	    (problem_row(lead->kind)->of_node &&
	     node_is_master_of(t->m, model_node(t->m, lead->node_id), t->g)))
		return false;
	why = lasting_blocker(t, t->g);
	h->unprotected = why != NULL;
	/* Too few Sentinels answer here, but they may still reach each other. */
	if (!why && readiness_lead_is(r, PROBLEM_SENTINELS_FEW))
		why = &r->reasons[r->lead];
	if (!why)
		return false;
	/* A fault of the Sentinels that leads explains what else is missing: they list no replica of a master that they do not
	 * reach. */
	cause = problem_row(lead->kind)->means[0] ? readiness_reason(r, lead->kind) : NULL;
	why = cause ? cause : why;
	headline_set_state(h, NULL, HEALTH_WARNING);
	h->since_ms = why->problem.since_ms;
	say_blocker(t, why);
	PUT(h->text, "%s: %s", h->unprotected ? "no automatic failover" : ready_words(r), t->said);
	if (!h->todo[0])
		headline_advise(t, lead);
	return true;
}

/* Returns why the master that the line is about is unprotected, else another one that is in trouble; or NULL. */
static const struct readiness_reason *find_unprotected(struct headline_ctx *t)
{
	const struct readiness_reason *why = t->g ? lasting_blocker(t, t->g) : NULL;
	size_t left =
	    t->verdict->bad_groups < OTHERS_LOOKED_AT ? t->verdict->bad_groups : OTHERS_LOOKED_AT;

	for (size_t i = 0; !why && left > 0 && i < t->d->group_count; i++) {
		struct verdict v;

		health_group(t->m, t->d->groups[i], t->now_ms, &v);
		left -= v.health >= HEALTH_WARNING;
		if (v.health >= HEALTH_WARNING && t->d->groups[i] != t->g)
			why = lasting_blocker(t, t->d->groups[i]);
	}
	return why;
}

static bool tells_of_failovers(const struct headline_ctx *t)
{
	const struct problem_row *row = problem_row(t->verdict->lead.kind);

	return t->h->unprotected || t->h->topic == HEADLINE_CHANGE || t->verdict->lead.of_master ||
	       (t->verdict->lead.kind == PROBLEM_LOADING && t->h->health == HEALTH_CRITICAL) ||
	       row->event == EVENT_CLUSTER_DOWN || row->alert == ALERT_NO_FAILOVER ||
	       t->verdict->lead.kind == PROBLEM_OWNER_REPLACED;
}

/* Sentinels with a wrong password are counted among the clients that fail to log in. */
static bool may_be_sentinels(const struct problem *lead, const struct readiness_reason *why)
{
	return why->problem.kind == PROBLEM_SENTINEL_PASSWORD &&
	       (lead->kind == PROBLEM_NO_LOGINS || lead->kind == PROBLEM_WRONG_LOGINS);
}

/* none: "no automatic failover". is_cured: the line's advice is that for it. */
static void put_beside(struct headline *h, const char *none, const char *why, bool is_cured)
{
	bool is_news = h->topic == HEADLINE_HEALTHY;

	if (!h->brief[0])
		PUT(h->brief, "%s", h->text);
	if (is_news)
		PUT(h->text, "%s", h->brief);
	ADD(h->text, "; %s%s%s", none, why[0] ? ": " : "", why);
	/* A trouble with a word of its own is no smaller one, and keeps its room. */
	if (!is_news && (h->health == HEALTH_CRITICAL || !h->is_health))
		return;
	PUT(h->least, "%s", none);
	if (!is_news && !is_cured)
		ADD(h->least, "; %s", h->brief);
	ADD(h->brief, "; %s", none);
}

void headline_add_no_failover(struct headline_ctx *t)
{
	struct headline *h = t->h, cure = {0};
	bool is_news = h->topic == HEADLINE_HEALTHY;
	const struct readiness_reason *why;
	char none[SENTENCE_BYTES] = "no automatic failover", name[NAME_BYTES];

	if ((t->d->kind != KIND_SENTINEL && t->d->kind != KIND_CLUSTER) ||
	    h->health == HEALTH_UNKNOWN || !h->text[0] || tells_of_failovers(t) ||
	    !(why = find_unprotected(t)))
		return;
	t->h = &cure;
	say_blocker(t, why);
	t->h = h;
	/* The line has said that cause already. */
	if (t->weighed == t->g && !is_news && why->problem.kind == t->verdict->lead.kind)
		t->said[0] = '\0';
	if (t->weighed != t->g || (t->d->kind == KIND_CLUSTER && !is_news))
		ADD(none, " of %s",
		    problem_shorten_addresses(&t->speech, t->weighed->name, name, sizeof(name)));
	if ((is_news || may_be_sentinels(&t->verdict->lead, why)) && cure.todo[0] &&
	    strcmp(cure.todo, h->todo) != 0) {
		PUT(h->todo, "%s", cure.todo);
		PUT(h->todo_brief, "%s", cure.todo_brief);
		h->todo_names_it = cure.todo_names_it;
	}
	put_beside(h, none, t->said, cure.todo[0] && strcmp(cure.todo, h->todo) == 0);
}
