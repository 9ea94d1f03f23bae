/* Headlines of what clients feel: a cluster that refuses all keys, or no master. */
#include "headline/headline_private.h"

#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "forecast/by_hand.h"
#include "forecast/takeover.h"
#include "health/health_private.h"
#include "model/slots.h"
#include "readiness/readiness.h"
#include "verdict/hearsay.h"
#include "verdict/writes.h"

#define STARTED_MS       1100 /* INFO counts whole seconds */
#define OTHERS_LOOKED_AT 8    /* masters in trouble, for one line */

/* --- the cluster as a whole ---------------------------------------------------------------------- */

static size_t slots_without_master(const struct telling *t)
{
	size_t count = SLOT_COUNT - t->d->cluster->assigned;

	for (size_t i = 0; i < t->d->group_count; i++) {
		const struct node *n = model_node(t->m, t->d->groups[i]->master_id);

		if (n && n->member && n->member->fail_since_ms != 0)
			count += slot_count_of(t->d, n->id);
	}
	return count;
}

/* What its outage comes from, behind h->brief. True: many servers went at once, and the rest follows from that. */
static bool say_cause(const struct telling *t, struct headline *h)
{
	size_t slots = slots_without_master(t);
	struct many many;

	if (headline_many_gone(t, &many)) {
		text_format(h->text, sizeof(h->text), "%s: no answer from %zu of %zu servers",
			    h->brief, many.gone, many.members);
		text_format(h->brief, sizeof(h->brief), "%s", h->text);
		text_format(h->text, sizeof(h->text), "%s%s", h->brief, many.where);
		return true;
	}
	text_format(h->text, sizeof(h->text), "%s", h->brief);
	if (slots > 0)
		text_format(h->text, sizeof(h->text), "%s: %zu slot%s no master", h->brief, slots,
			    slots == 1 ? " has" : "s have");
	return false;
}

/* True if a node that answers has heard of no lost master since its own start: all were restarted, perhaps elsewhere. A node
 * takes its start for the time of their last answer (cluster_legacy.c:clusterLoadConfig). */
static bool may_have_moved(const struct telling *t)
{
	for (size_t i = 0; i < t->d->group_count; i++) {
		const struct node *n = model_node(t->m, t->d->groups[i]->master_id);
		const struct node *by =
		    n && n->member ? model_node(t->m, n->member->claimed_by) : NULL;

		if (by && !node_answers(n) && n->member->pong_ms != 0 && by->info.uptime_s >= 0 &&
		    n->member->pong_ms <= by->info_at_ms - by->info.uptime_s * 1000 + STARTED_MS)
			return true;
	}
	return false;
}

void headline_cluster_down(const struct telling *t, struct headline *h)
{
	const struct group *waiting;
	bool replica_waits = by_hand_waiting(t->m, t->d, NULL, &waiting) > 0, many;
	char age[UNITS_FOR_BYTES], advice[60], text[sizeof(h->text)];

	by_hand_advice(t->m, t->d, t->now_ms, advice, sizeof(advice));
	headline_state(h, "CLUSTER DOWN", HEALTH_CRITICAL);
	units_for(t->now_ms, h->since_ms, age);
	text_format(h->brief, sizeof(h->brief), "%s%sall keys refused", age[0] ? age + 1 : "",
		    age[0] ? ", " : "");
	many = say_cause(t, h);
	if (replica_waits && !advice[0]) {
		if (many)
			return;
		text_format(h->brief, sizeof(h->brief), "%s", h->text);
		text_format(h->text, sizeof(h->text), "%s; a replica is about to take over",
			    h->brief);
		return;
	}
	if (many && !replica_waits)
		return;
	if (headline_start(t, START_FAILED, 0, h) && may_have_moved(t)) {
		text_format(h->todo_brief, sizeof(h->todo_brief), "%.150s, or CLUSTER MEET",
			    h->todo);
		text_format(text, sizeof(text), "%s", h->todo);
		text_format(h->todo, sizeof(h->todo),
			    "%s; if they run at new addresses, CLUSTER MEET them", text);
	}
	if (replica_waits) {
		h->key = HEADLINE_FAILOVER;
		text_format(h->key_does, sizeof(h->key_does), "promote a replica");
	}
}

/* --- no master ----------------------------------------------------------------------------------- */

/* What keeps a replica from taking over, and what to do. */
static void say_blocker(const struct telling *t, const struct readiness_reason *why, char *out,
			size_t size, struct headline *h)
{
	const struct problem_row *row = problem_row(why->problem.kind);
	char todo[200] = "";

	/* Only the reason itself has what another part of the program said. */
	if (!problem_write(&t->speech, &why->problem, row->line ? row->line : row->words, out,
			   size)) {
		text_format(out, size, "%s", why->text);
		headline_shorten(t, out);
	}
	/* Started again, a master ends the outage whatever is wrong with the Sentinels. */
	if (row->means[0])
		headline_start(t, START_MASTER, t->g->id, h);
	if (row->todo)
		problem_write(&t->speech, &why->problem, row->todo, todo, sizeof(todo));
	if (todo[0] && h->todo[0])
		text_format(h->todo + strlen(h->todo), sizeof(h->todo) - strlen(h->todo), ", or %s",
			    todo);
	else if (todo[0])
		text_format(h->todo, sizeof(h->todo), "%s", todo);
	h->key_follows = row->key != HEADLINE_NO_KEY;
}

/* An operator's failover asks neither for votes nor for time. */
static bool helps_by_hand(const struct telling *t, const struct readiness *r,
			  const struct readiness_reason *why)
{
	struct forecast f;

	if (r->by_hand || problem_row(why->problem.kind)->key != HEADLINE_NO_KEY)
		return true;
	if (why->problem.kind != PROBLEM_LAST_FAILED)
		return false;
	forecast_group(t->m, t->g, FORECAST_MANUAL, t->now_ms, &f, NULL);
	return f.eligible > 0;
}

/* since: "for 8 s", or "". False: somebody may replace it. */
static bool say_stuck(const struct telling *t, const char *since, const struct readiness *r,
		      struct headline *h)
{
	const struct readiness_reason *why = readiness_blocker(r);
	char words[200];

	if (t->d->kind != KIND_SENTINEL || !why)
		return false;
	headline_state(h, "NO MASTER", HEALTH_CRITICAL);
	say_blocker(t, why, words, sizeof(words), h);
	text_format(h->brief, sizeof(h->brief), "%s%sno automatic failover", since,
		    since[0] ? ", and " : "");
	text_format(h->text, sizeof(h->text), "%s: %s", h->brief, words);
	if (helps_by_hand(t, r, why))
		h->key = HEADLINE_FAILOVER;
	return true;
}

static void say_failover(const struct telling *t, const char *master, const char *age,
			 struct headline *h)
{
	const struct failover_record *f = failover_latest(t->m, t->g);
	uint32_t new_id = f ? model_node_resolve(t->m, f->new_master_id) : 0;
	char new[PROBLEM_NAME_BYTES] = "a replica";

	headline_state(h, "FAILOVER", HEALTH_CRITICAL);
	h->topic = HEADLINE_CHANGE;
	/* One that was promoted, and died before the failover had ended, does not take over from itself. */
	if (new_id != 0 && new_id != model_node_resolve(t->m, t->g->master_id))
		headline_name(t, model_node(t->m, new_id), new);
	text_format(h->text, sizeof(h->text), "%s is down, %s takes over", master, new);
	if (age[0])
		text_format(h->outage, sizeof(h->outage), "no master%s", age);
}

/* Who brings a replica in its place, where that is sure; else what is against it. False: nobody does. */
static bool say_successor(const struct telling *t, const struct readiness *r, char *out,
			  size_t size)
{
	char who[PROBLEM_NAME_BYTES] = "a replica";
	struct forecast f;

	if (r->verdict == READY_NO || r->by_hand || t->d->kind == KIND_REPLICATION)
		return false;
	if (r->verdict != READY_YES) {
		text_format(out, size, "; %s", r->text);
		headline_shorten(t, out);
		return true;
	}
	if (t->d->kind == KIND_SENTINEL) {
		text_format(out, size, ", the Sentinels are about to replace it");
		return true;
	}
	forecast_group(t->m, t->g, FORECAST_CRASH, t->now_ms, &f, NULL);
	if (f.candidate_id != 0)
		headline_name(t, model_node(t->m, f.candidate_id), who);
	text_format(out, size, ", %s is about to take over", who);
	return true;
}

/* Nobody promotes a replica by itself in a plain set. */
static void offer_takeover(const struct telling *t, struct headline *h)
{
	char name[PROBLEM_NAME_BYTES];
	struct takeover take;

	takeover_of(t->m, t->g, 0, t->now_ms, &take);
	if (take.candidate_id == 0)
		return;
	h->key = HEADLINE_FAILOVER;
	text_format(h->key_does, sizeof(h->key_does), "promote %s",
		    headline_name(t, model_node(t->m, take.candidate_id), name));
}

static void say_no_master(const struct telling *t, const char *master, const char *since,
			  const struct readiness *r, struct headline *h)
{
	char successor[200];

	headline_state(h, "NO MASTER", HEALTH_CRITICAL);
	text_format(h->brief, sizeof(h->brief), "%s%s%s is down", since, since[0] ? ": " : "",
		    master);
	text_format(h->text, sizeof(h->text), "%s", h->brief);
	if (headline_masters_down(t, since, h))
		return;
	if (say_successor(t, r, successor, sizeof(successor))) {
		text_format(h->text, sizeof(h->text), "%s%s", h->brief, successor);
		return;
	}
	if (t->d->kind == KIND_REPLICATION)
		offer_takeover(t, h);
	else if (start_replicas_up(t->m, t->g) > 0)
		h->key = HEADLINE_FAILOVER;
	headline_start(t, START_MASTER, t->g->id, h);
}

static void say_down(const struct telling *t, struct headline *h)
{
	const struct node *n = model_node(t->m, t->g->master_id);
	const struct failover_record *f = failover_latest(t->m, t->g);
	char master[PROBLEM_NAME_BYTES], age[UNITS_FOR_BYTES];
	bool runs = group_failover_running(t->m, t->g, t->now_ms);
	struct readiness r;

	h->since_ms = n ? node_down_since(t->m, n) : 0;
	headline_name(t, n, master);
	units_for(t->now_ms, h->since_ms, age);
	readiness_of(t->m, t->g, t->now_ms, &r);
	/* Where no replica can be promoted the Sentinels try again and again. */
	if (!(runs && f && f->new_master_id != 0) && say_stuck(t, age + (age[0] == ' '), &r, h))
		return;
	if (runs)
		say_failover(t, master, age, h);
	else
		say_no_master(t, master, age + (age[0] == ' '), &r, h);
}

/* --- only we have lost it, as far as is known ----------------------------------------------------- */

/* Each of the others has missed an answer by then, if it is gone. */
#define OTHERS_KNOW_MS 5000

static bool others_reach(const struct telling *t, const struct node *n)
{
	struct hearsay said;

	if (t->now_ms - n->link.lost_ms < OTHERS_KNOW_MS)
		return false;
	hearsay_of(t->m, n, &said);
	return said.word == HEARSAY_WELL;
}

static void say_no_answer(const struct telling *t, const struct node *n, struct headline *h)
{
	char master[PROBLEM_NAME_BYTES], age[UNITS_FOR_BYTES];

	headline_state(h, "NO ANSWER", HEALTH_CRITICAL);
	text_format(h->brief, sizeof(h->brief), "from master %s%s", headline_name(t, n, master),
		    units_for(t->now_ms, h->since_ms, age));
	if (headline_stands_still(t, n, h))
		return;
	if (others_reach(t, n)) {
		text_format(h->brief, sizeof(h->brief), "from master %s%s, but others reach it",
			    master, age);
		text_format(h->todo, sizeof(h->todo), "check the network from here to %s", master);
	} else if (t->d->kind == KIND_REPLICATION) {
		offer_takeover(t, h);
	}
	text_format(h->text, sizeof(h->text), "%s: %s", h->brief, n->link.reason);
}

/* A plain set's master whose connections stand is not dead: a replica that is promoted would be a second master. */
static bool hangs(const struct telling *t)
{
	struct takeover take;

	if (t->d->kind != KIND_REPLICATION)
		return false;
	takeover_of(t->m, t->g, 0, t->now_ms, &take);
	return take.hangs_ms != 0;
}

static void say_hang(const struct telling *t, const struct node *n, struct headline *h)
{
	char master[PROBLEM_NAME_BYTES], age[UNITS_FOR_BYTES];

	headline_state(h, "NO ANSWER", HEALTH_CRITICAL);
	text_format(h->brief, sizeof(h->brief), "%s hangs%s", headline_name(t, n, master),
		    units_for(t->now_ms, h->since_ms, age));
	text_format(h->text, sizeof(h->text), "master %s; its replicas are still linked to it",
		    h->brief);
	text_format(h->todo, sizeof(h->todo), "wait, or stop it before you promote");
}

void headline_master_down(const struct telling *t, struct headline *h)
{
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);
	struct service s;

	writes_of(t->m, t->g, t->now_ms, &s);
	if (n && hangs(t))
		say_hang(t, n, h);
	else if (s.why == DENIED_DOWN || s.why == DENIED_NO_MASTER || !n || n->link.lost_ms == 0)
		say_down(t, h);
	else
		say_no_answer(t, n, h);
}

/* A fault of the Sentinels that leads explains what else is missing: they list no replica of a master that they do not
 * reach. */
static const struct readiness_reason *cause_of(const struct telling *t, const struct readiness *r,
					       const struct readiness_reason *why)
{
	enum problem_kind lead = t->verdict->lead.kind;

	for (size_t i = 0; i < r->reason_count; i++)
		if (r->reasons[i].problem.kind == lead && problem_row(lead)->means[0])
			return &r->reasons[i];
	return why;
}

bool headline_unprotected(const struct telling *t, struct headline *h)
{
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);
	const struct readiness_reason *why;
	struct readiness r;
	char words[200];

	/* What is wrong with the master itself comes first. */
	if (t->d->kind != KIND_SENTINEL || !t->g || t->verdict->health != HEALTH_WARNING ||
	    (n && n->id == model_node_resolve(t->m, t->g->master_id) &&
	     problem_row(t->verdict->lead.kind)->of_node))
		return false;
	readiness_of(t->m, t->g, t->now_ms, &r);
	why = r.running ? NULL : readiness_blocker(&r);
	h->unprotected = why && why->problem.kind != PROBLEM_LAST_FAILED;
	/* They may still reach each other. */
	if (!why && r.lead < r.reason_count &&
	    r.reasons[r.lead].problem.kind == PROBLEM_SENTINELS_FEW)
		why = &r.reasons[r.lead];
	if (!why || why->problem.kind == PROBLEM_LAST_FAILED)
		return false;
	why = cause_of(t, &r, why);
	headline_state(h, NULL, HEALTH_WARNING);
	h->since_ms = why->problem.since_ms;
	say_blocker(t, why, words, sizeof(words), h);
	text_format(h->text, sizeof(h->text), "%s: %s",
		    h->unprotected ? "no automatic failover" : ready_words(&r), words);
	h->key_follows = false;
	if (!h->todo[0] && h->key == HEADLINE_NO_KEY)
		headline_advise(t, &t->verdict->lead, h);
	return true;
}

/* Returns why nobody would replace that master, or NULL. A cluster's shard that has no replica was set up so. */
static const struct readiness_reason *lasting_blocker(const struct telling *t,
						      const struct group *g, struct readiness *r)
{
	const struct readiness_reason *why;

	if (t->d->kind == KIND_CLUSTER && g->member_count < 2)
		return NULL;
	readiness_of(t->m, g, t->now_ms, r);
	why = r->running ? NULL : readiness_blocker(r);
	return why && why->problem.kind != PROBLEM_LAST_FAILED ? why : NULL;
}

/* Returns the master that the line is about if it is unprotected, else another one in trouble that is; or NULL. */
static const struct group *find_unprotected(const struct telling *t, struct readiness *r,
					    const struct readiness_reason **why)
{
	size_t left =
	    t->verdict->bad_groups < OTHERS_LOOKED_AT ? t->verdict->bad_groups : OTHERS_LOOKED_AT;

	*why = t->g ? lasting_blocker(t, t->g, r) : NULL;
	for (size_t i = 0; !*why && left > 0 && i < t->d->group_count; i++) {
		const struct group *g = t->d->groups[i];
		struct verdict v;

		health_group(t->m, g, t->now_ms, &v);
		if (v.health < HEALTH_WARNING)
			continue;
		left--;
		*why = g != t->g ? lasting_blocker(t, g, r) : NULL;
		if (*why)
			return g;
	}
	return *why ? t->g : NULL;
}

static bool tells_of_failovers(const struct telling *t, const struct headline *h)
{
	const struct problem_row *row = problem_row(t->verdict->lead.kind);

	return h->unprotected || h->topic == HEADLINE_CHANGE || t->verdict->lead.of_master ||
	       (t->verdict->lead.kind == PROBLEM_LOADING && h->health == HEALTH_CRITICAL) ||
	       row->event == EVENT_CLUSTER_DOWN || row->alert == TROUBLE_NO_FAILOVER;
}

/* none: "no automatic failover". is_cured: the line's advice is that for it. */
static void put_beside(struct headline *h, const char *none, const char *why, bool is_cured)
{
	bool is_news = h->topic == HEADLINE_WELL;
	char brief[sizeof(h->brief)], text[sizeof(h->text)];

	text_format(brief, sizeof(brief), "%s", h->brief[0] ? h->brief : h->text);
	text_format(text, sizeof(text), "%s; %s%s%s", is_news ? brief : h->text, none,
		    why[0] ? ": " : "", why);
	text_format(h->text, sizeof(h->text), "%s", text);
	/* A trouble with a word of its own is no smaller one, and keeps its room. */
	if (!is_news && (h->health == HEALTH_CRITICAL || !h->is_health)) {
		text_format(h->brief, sizeof(h->brief), "%s", brief);
		return;
	}
	text_format(h->brief, sizeof(h->brief), "%.90s; %s", brief, none);
	text_format(h->least, sizeof(h->least), "%s%s%s", none, is_news || is_cured ? "" : "; ",
		    is_news || is_cured ? "" : brief);
}

void headline_add_unprotected(const struct telling *t, struct headline *h)
{
	const struct readiness_reason *why;
	struct headline next = {0};
	struct telling of = *t;
	struct readiness r;
	char words[200], none[100] = "no automatic failover";

	if ((t->d->kind != KIND_SENTINEL && t->d->kind != KIND_CLUSTER) ||
	    h->health == HEALTH_UNKNOWN || !h->text[0] || tells_of_failovers(t, h))
		return;
	of.g = find_unprotected(t, &r, &why);
	if (!of.g)
		return;
	say_blocker(&of, why, words, sizeof(words), &next);
	/* The line has said that cause already. */
	if (of.g == t->g && h->topic != HEADLINE_WELL && why->problem.kind == t->verdict->lead.kind)
		words[0] = '\0';
	if (of.g != t->g || (t->d->kind == KIND_CLUSTER && h->topic != HEADLINE_WELL)) {
		text_format(none, sizeof(none), "no automatic failover of %.60s", of.g->name);
		headline_shorten(t, none);
	}
	if (h->topic == HEADLINE_WELL && next.todo[0] && strcmp(next.todo, h->todo) != 0) {
		text_format(h->todo, sizeof(h->todo), "%s", next.todo);
		h->todo_names_it = next.todo_names_it;
	}
	put_beside(h, none, words, next.todo[0] && strcmp(next.todo, h->todo) == 0);
}
