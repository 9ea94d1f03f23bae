/*
 * Formats the status line, clause by clause and in three lengths: client impact, then new faults
 * and failovers, then older warnings. A clause is never changed once it is written.
 */
#include "analysis/status_line/headline_private.h"

#include <string.h>

#include "analysis/reach/cause_text.h"
#include "analysis/replication/data_loss.h"
#include "analysis/replication/obsolete.h"
#include "base/clock.h"
#include "model/lost_writes/lost_writes.h"
#include "model/replication/second_master.h"
#include "analysis/maintenance/host.h"

#define TEXT                   ((char[SENTENCE_BYTES]){""})
#define EXPAND(t, p, template) expand(t, p, template, TEXT)
#define ABOUT(t, ...)          (&(struct problem){.deployment_id = (t)->d->id, __VA_ARGS__})
#define SHORT(t, text)         problem_shorten_addresses(&(t)->format, text, TEXT, SENTENCE_BYTES)

struct clause {
	char text[SENTENCE_BYTES], brief[SENTENCE_BYTES], least[SENTENCE_BYTES];
};

static char *expand(const struct headline_ctx *t, const struct problem *p, const char *template,
		    char *out)
{
	problem_expand_template(&t->format, p, template, out, SENTENCE_BYTES);
	return out;
}

/* An empty form is left out. g is named if the Sentinels monitor several: "cache: 6379 is down". */
static void say(const struct headline_ctx *t, const struct group *g, const char *text,
		const char *brief, const char *least)
{
	char *const to[] = {t->h->text, t->h->brief, t->h->least};
	const char *const forms[] = {text, brief, least};
	bool has_name = g && t->d->kind == KIND_SENTINEL && t->d->group_count > 1;

	for (size_t i = 0; i < 3; i++)
		if (forms[i][0])
			text_append(to[i], SENTENCE_BYTES, "%s%s%s%s", to[i][0] ? "; " : "",
				    has_name ? g->name : "", has_name ? ": " : "", forms[i]);
	if (least[0] && t->h->clause_count + 1 < HEADLINE_CLAUSES)
		t->h->clause_ends[t->h->clause_count++] = strlen(t->h->least);
	t->h->is_minor[t->h->clause_count] = false;
}

static void rank_next_clause(const struct headline_ctx *t, bool is_minor)
{
	t->h->is_minor[t->h->clause_count] = is_minor;
}

static const char *either(const char *text, const char *otherwise)
{
	return text[0] ? text : otherwise;
}

/* True if the leading problem does not currently affect clients. */
static bool is_standing(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;

	return lead->health < HEALTH_CRITICAL
		   ? lead->is_progress || !problem_row(lead->kind)->affects_clients
		   : lead->kind == PROBLEM_DATA_LOST;
}

/* Returns the time since the promotion, or since the end of the gap that hid it. */
static int64_t news_age_ms(const struct headline_ctx *t, const struct failover_record *f)
{
	return t->now_ms - (f->gap_ms != 0 && f->gap_ms == t->d->gaps[0].from_ms
				? t->d->gaps[0].to_ms
				: failover_replaced_ms(f));
}

/* --- the statement ---------------------------------------------------------------------------- */

/* The templates of these kinds are written for table rows. Returns NULL for other kinds. */
static const char *sentence_for(const struct headline_ctx *t, const struct problem *p)
{
	static const char *const sentences[PROBLEM_COUNT] = {
	    [PROBLEM_SILENT] = "[is {silence}|does not answer][ ({duration})]",
	    [PROBLEM_LATE] = "[is {silence}|does not answer][ ({duration})]",
	    [PROBLEM_RESYNC_RUNS] = "is in a full resync[: {silence}|: {progress}]",
	    [PROBLEM_RESYNC_RISK] = "risks a full resync [in {left}|if the link drops]",
	    [PROBLEM_RESYNC_AHEAD] = "needs a full resync [in {left}|when it reconnects]",
	    [PROBLEM_UNACKNOWLEDGED] = "has acknowledged nothing for {count} s",
	    [PROBLEM_BEHIND] = "is {bytes} behind",
	    [PROBLEM_PAUSE_BEGINS] = "is {refusal}",
	    [PROBLEM_ENTRY_REPLACED] =
		"is a stale entry[{in full}, likely replaced by a new server]",
	};
	const struct node *n = model_node(t->m, p->node_id);

	if (p->kind == PROBLEM_DOWN && node_hangs(n))
		return sentences[PROBLEM_SILENT];
	if (p->kind != PROBLEM_DOWN && p->kind != PROBLEM_LOST && p->kind != PROBLEM_UNREACHABLE)
		return sentences[p->kind];
	return node_is_down(t->m, n)
		   ? "is [{hung}|down][ ({duration})]{former}[{in full}: {reason}]"
		   : "is not reachable from here[ ({duration})][{in full}: {reason}]";
}

static void word_statement(const struct headline_ctx *t, struct clause *c)
{
	const struct problem *p = &t->about;
	const struct problem_row *row = problem_row(p->kind);
	/* In a cluster, also name the shard by its master. */
	enum problem_scope scope = t->d->kind == KIND_CLUSTER ? SCOPE_ALL : SCOPE_ROLE;
	struct format_ctx briefly = t->format;

	briefly.briefly = true;
	if (t->line.text || t->line.brief) {
		expand(t, p, t->line.brief, c->brief);
		expand(t, p, t->line.shortest, c->least);
		PUT(c->text, "%s%s", t->line.text ? EXPAND(t, p, t->line.text) : c->brief,
		    EXPAND(t, p, t->line.more));
	} else if (sentence_for(t, p)) {
		problem_format(&t->format, p, scope, sentence_for(t, p), c->text, SENTENCE_BYTES);
		problem_format(&briefly, p, SCOPE_ROLE, sentence_for(t, p), c->brief,
			       SENTENCE_BYTES);
	} else {
		problem_format(&t->format, p, row->line ? SCOPE_ROW : scope, row->line, c->text,
			       SENTENCE_BYTES);
		expand(t, p,
		       p->kind == PROBLEM_KEYS_DELETED         ? "keys were deleted"
		       : p->kind == PROBLEM_SECOND_MASTER_KEPT ? "{node} is a second master"
							       : NULL,
		       c->least);
		/* The brief form omits the server's role to leave room for the advice. */
		if (row->brief)
			problem_format_brief(&t->format, p, row->todo ? SCOPE_NAME : SCOPE_ROLE,
					     c->brief, SENTENCE_BYTES);
	}
}

static void word_cause(const struct headline_ctx *t, const char *label, struct clause *c)
{
	struct format_ctx format = t->format;
	struct cause_text text;

	format.without_ages = t->h->dates_cause;
	cause_describe(&format, t->cause, &text);
	PUT(c->text, "%s%s", t->cause_replaces ? "" : "cause: ", text.full);
	PUT(c->brief, "%s%s", label, text.brief);
	if (t->cause->accepts_writes && !t->cause_replaces)
		PUT(c->least, "%s: cut off, but accepting writes", text.subject);
	else if (t->cause->kind == ROOT_PROCESS_DOWN && t->cause->servers > 1)
		PUT(c->least, "%zu servers refuse connections", t->cause->servers);
	else
		PUT(c->least, "%s", text.brief);
}

static void say_statement(const struct headline_ctx *t)
{
	const struct line *l = &t->line;
	const struct group *g =
	    l->counts_servers || l->counts_masters || (t->h->health < HEALTH_WARNING && !t->change)
		? NULL
		: model_group(t->m, t->about.group_id);
	bool has_cause = t->cause && !t->omits_cause;
	bool is_in_short = has_cause && l->topic != HEADLINE_HEALTHY && !l->counts_masters;
	/* The cause of a master's outage says all that its short form does. */
	bool is_alone =
	    is_in_short && t->verdict->lead.of_master && l->note && t->cause->masters > 0;
	bool is_loss = t->h->quotes_lead && problem_row(t->about.kind)->event == EVENT_DATA_LOST;
	struct clause own = {0}, cause = {0};

	if (has_cause)
		word_cause(t, t->cause_replaces || is_alone ? "" : "cause: ", &cause);
	if (t->cause_replaces) {
		say(t, g, cause.text, cause.brief, cause.least);
		say(t, has_cause ? NULL : g, l->text ? l->text : "", l->text ? l->text : "",
		    t->h->unprotected && l->text ? l->text : "");
		return;
	}
	word_statement(t, &own);
	rank_next_clause(
	    t, t->change ? !l->names_old_master && news_age_ms(t, t->change) > PEERS_NOTICE_MS
			 : (is_standing(t) || (t->all.without_writes == 0 &&
					       (t->h->health == HEALTH_WARNING || is_loss))) &&
			       !has_cause && !t->h->unprotected &&
			       !node_is_unresponsive(model_node(t->m, t->verdict->lead.node_id)));
	say(t, g, own.text,
	    is_alone                                  ? cause.brief
	    : t->change && t->blocker && own.least[0] ? own.least
						      : either(own.brief, own.text),
	    is_in_short                ? cause.least
	    : is_loss && !own.brief[0] ? "data was lost"
				       : either(own.least, either(own.brief, own.text)));
	say(t, NULL, cause.text, is_in_short && !is_alone ? cause.brief : "", "");
}

/* --- additional clauses ----------------------------------------------------------------------- */

/* An old master may still accept writes while the new master is unavailable. */
static void say_second_master(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct failover_record *f = failover_latest(t->m, t->g);
	const struct node *old = f ? model_node(t->m, f->old_master_id) : NULL;

	if (!old || t->d->kind != KIND_SENTINEL || !server_acts_as_master(old) ||
	    node_is_master_of(t->m, old, t->g) || lead->node_id == old->id ||
	    lead->other_id == old->id ||
	    (t->is_of_group && !lead->of_master &&
	     problem_row(lead->kind)->alert != ALERT_NO_WRITES) ||
	    group_promotes(t->m, t->g, old))
		return;
	const char *text =
	    EXPAND(t, ABOUT(t, .node_id = old->id, .group_id = t->g->id),
		   node_lead(t->m, old, t->now_ms).kind == PROBLEM_SECOND_MASTER &&
			   !lead->of_master && server_state_of(t->m, old).writes == WRITES_YES
		       ? problem_row(PROBLEM_SECOND_MASTER)->brief
		       : "{node} is {a second} master");

	say(t, NULL, text, text, text);
}

static void say_bus_fault(const struct headline_ctx *t)
{
	enum problem_kind kind = t->verdict->lead.kind;
	struct problems found = {.deployment_id = t->d->id};

	if (kind == PROBLEM_CLUSTER_DOWN || kind == PROBLEM_SLOTS_UNCOVERED ||
	    kind == PROBLEM_SLOTS_LOST || kind == PROBLEM_NODES_REFUSE ||
	    kind == PROBLEM_REFUSES_ALL || kind == PROBLEM_NODE_DOUBTED ||
	    kind == PROBLEM_CALLED_DOWN)
		find_bus_fault(t->m, t->d, &found);
	if (found.count > 0)
		say(t, NULL, EXPAND(t, found.items, problem_row(found.items->kind)->words), "", "");
	problems_free(&found);
}

static const char *activity_of(const struct headline_ctx *t, const struct node *n)
{
	if (server_has_progress(t->m, n))
		return node_phase(t->m, n) == SERVER_LOADING ? "{node} is loading[: {progress}]"
		       : node_phase(t->m, n) == SERVER_SHUTTING_DOWN
			   ? "{node} is shutting down"
			   : "{node} is in a full resync[: {silence}|: {progress}]";
	if (t->verdict->health == HEALTH_OK)
		return n->is_sentinel ? "Sentinel {node} is joining" : "{node} is joining";
	if (n->is_sentinel)
		return "Sentinel {node} is back, and is reconnecting";
	if (node_is_master_of(t->m, n, model_group(t->m, n->group_id)) && !node_is_former_master(n))
		return "{node} is back, and is reconnecting";
	if (server_is_rejoining(t->m, n))
		return "{node} is back, and rejoins as a replica";
	if (problem_is_demotion(&t->verdict->lead))
		return "{node} becomes a replica next";
	return node_is_busy(t->m, n) ? "{node} is in a full resync"
				     : "{node} is connecting to its master";
}

static bool is_named(const struct headline_ctx *t, uint32_t node_id)
{
	return t->h->quotes_lead && node_id != 0 && t->verdict->lead.other_id == node_id;
}

static bool is_lack_of_votes(const struct problem *p)
{
	return p->kind >= PROBLEM_NO_SENTINEL && p->kind <= PROBLEM_CKQUORUM_FAILS;
}

/* True if another clause accounts for the server n, which is down. */
static bool is_told(const struct headline_ctx *t, const struct node *n)
{
	const struct problem *blocker = t->h->unprotected ? &t->about
					: t->blocker      ? &t->blocker->problem
							  : NULL;
	/* After a failover, the advice to start a server implies that it or its host is down. */
	const struct node *ordered =
	    t->h->names_dead ? model_node(t->m, t->h->about.node_id) : NULL;

	if (n == t->all.busy)
		return true;
	if (t->change && !t->line.names_old_master)
		return node_is_unresponsive(ordered) && node_hangs(n) == node_hangs(ordered) &&
		       (n == ordered || nodes_share_host(n, ordered) || t->h->step_count == 1);
	if (t->cause && root_cause_of_node(t->m, n) == t->cause)
		return true;
	/* The short forms omit the reason of a missing failover. */
	if (blocker && n->is_sentinel && is_lack_of_votes(blocker) &&
	    (t->h->unprotected || !t->is_for_screen || t->verdict->health < HEALTH_CRITICAL))
		return true;
	return (n->id == t->verdict->lead.node_id && !t->h->unprotected &&
		t->line.topic != HEADLINE_CHANGE) ||
	       is_named(t, n->id) || (t->counts_exits && !node_hangs(n));
}

/* Returns the other servers that are down: their count, and the latest of them. */
static struct problem find_untold(struct headline_ctx *t)
{
	struct problem p = {.deployment_id = t->d->id};
	const struct node *n;

	for (size_t cursor = 0;
	     (t->verdict->health >= HEALTH_WARNING || t->verdict->kept_group_id) &&
	     (n = model_next_member(t->m, t->d->id, &cursor));) {
		if (node_presence(n) == PRESENCE_CLOSED || !node_is_confirmed_down(t->m, n) ||
		    is_told(t, n) || obsolete_is_harmless(t->m, n))
			continue;
		if (p.count++ == 0 || node_down_since(t->m, n) > p.since_ms) {
			p.since_ms = node_down_since(t->m, n);
			p.node_id = n->id;
		}
	}
	return p;
}

/* True to show an event before an older, harmless statement. An undated node fault may be new. */
static bool leads(const struct headline_ctx *t, int64_t since_ms)
{
	const struct problem *lead = &t->verdict->lead;

	return is_standing(t) && !t->omits_cause && !t->change && !t->h->unprotected &&
	       since_ms != 0 &&
	       (t->h->since_ms == 0 ? !problem_row(lead->kind)->of_node
				    : since_ms > t->h->since_ms + PEERS_CONNECT_MS);
}

static void say_news(const struct headline_ctx *t, const struct problem *down, bool is_leading)
{
	const struct failover_record *f = t->all.change;
	const struct node *n = model_node(t->m, down->node_id);
	char text[SENTENCE_BYTES];

	if (n && leads(t, down->since_ms) == is_leading) {
		/* As in node_status, a server is down only if a peer agrees. */
		PUT(text, "%s%s", n->is_sentinel ? "Sentinel " : "",
		    EXPAND(t, down,
			   node_hangs(n) || !n->said_down
			       ? "{node}[ and {others} more] {does|do} not answer"
			       : "{node}[ and {others} more] {is|are} down"));
		say(t, NULL, text, text,
		    t->all.without_writes > 0 && t->all.masters_down == 0 ? ""
		    : down->count > 1 ? EXPAND(t, down, "{count} servers do not answer")
				      : text);
	}
	if (!headline_has_change(t) || t->line.topic == HEADLINE_CHANGE ||
	    (t->change && t->change->group_id == f->group_id) ||
	    leads(t, failover_replaced_ms(f)) != is_leading)
		return;
	const struct problem *p =
	    ABOUT(t, .node_id = f->new_master_id, .other_id = f->old_master_id);
	const char *brief = t->all.without_writes == 0 && news_age_ms(t, f) < ONE_INCIDENT_MS
				? EXPAND(t, p, "{node} is master now")
				: "";

	rank_next_clause(t, news_age_ms(t, f) > PEERS_NOTICE_MS);
	say(t,
	    f->group_id == t->about.group_id && t->h->text[0] ? NULL
							      : model_group(t->m, f->group_id),
	    (is_named(t, f->new_master_id) || is_named(t, f->old_master_id)) &&
		    t->about.kind != PROBLEM_NEXT_IS_WORSE
		? ""
		: EXPAND(t, p, "{node} [replaced {other} as master|is master now]"),
	    brief, brief);
}

static void say_unprotected(const struct headline_ctx *t, const struct readiness_reason *why,
			    bool is_note)
{
	/* During an outage, the short forms omit this warning. */
	bool is_in_short = t->all.without_writes == 0 && !t->line.counts_servers,
	     is_own = t->state_of == t->g;
	char warning[SENTENCE_BYTES] = "no automatic failover", reason[SENTENCE_BYTES] = "",
	     text[SENTENCE_BYTES];

	if (why->problem.kind == PROBLEM_NO_HEALTHY_REPLICA)
		PUT(warning, "no replica is ready");
	else if ((!is_own && !is_lack_of_votes(&why->problem)) || (t->d->cluster && !t->change))
		ADD(warning, " of %s",
		    t->blocks_several ? "several masters" : SHORT(t, t->state_of->name));
	else if (t->change)
		PUT(warning, "%s", t->d->cluster ? "no replica is ready" : "no further failover");
	if (is_note) {
		PUT(t->h->note, "%s until then", warning);
		return;
	}
	if (!t->change && (!t->blocks_several || is_lack_of_votes(&why->problem)) &&
	    why->problem.kind != PROBLEM_NO_HEALTHY_REPLICA &&
	    !(is_own && why->problem.kind == t->verdict->lead.kind))
		headline_describe_blocker(t, why, reason);
	PUT(text, "%s%s%s", warning, reason[0] ? ": " : "", reason);
	say(t, NULL, text, is_in_short ? warning : "",
	    !is_in_short          ? ""
	    : is_own && t->change ? warning
				  : "no automatic failover");
}

/* --- persistent warnings ---------------------------------------------------------------------- */

static void say_discarded(const struct headline_ctx *t)
{
	char lost[FAILOVER_LOSS_BYTES], text[SENTENCE_BYTES];

	if (!t->change ||
	    !(failover_discarded(t->m, t->change) || failover_missed_writes(t->change)))
		return;
	PUT(text, "%s were lost", failover_discarded_words(t->change, lost));
	rank_next_clause(t, true);
	say(t, NULL, text, "writes were lost", "writes were lost");
}

/* The time is that of the promotion if known, else that of the first lost write. */
static void say_master_since(const struct headline_ctx *t, const struct group *g, int64_t write_ms)
{
	const struct failover_record *f = failover_latest(t->m, g);
	int64_t since_ms =
	    f && f->step_ms[STEP_ROLE_MASTER] != 0 ? f->step_ms[STEP_ROLE_MASTER] : write_ms;
	const char *brief = EXPAND(t, ABOUT(t, .group_id = g->id), "{master} is master");
	char at[CLOCK_ISO_BYTES], text[SENTENCE_BYTES];

	clock_format_dated(model_wall_ms(t->m, since_ms), model_wall_ms(t->m, t->now_ms), at);
	PUT(text, "%s since %.*s", brief, (int)strlen(at) - 3, at); /* without the seconds */
	rank_next_clause(t, t->now_ms - since_ms > PEERS_NOTICE_MS);
	say(t, g, since_ms != 0 ? text : brief, brief, brief);
}

static void say_kept(const struct headline_ctx *t, const struct group *g,
		     const struct kept_writes *k, bool follows_master)
{
	char text[LOST_WRITES_TEXT_BYTES];
	const char *least = k->facts.state == LOST_WRITES_ELSEWHERE
				? "another redoubt kept the old one's writes"
			    : lost_writes_some_gone(&k->facts) ? "writes were lost"
							       : "writes are kept";

	lost_writes_text(&k->facts,
			 follows_master ? "the old one"
					: SHORT(t, either(k->old_master, "the old master")),
			 text);
	rank_next_clause(t, true);
	say(t, follows_master ? NULL : g, text, text, least);
	t->h->quotes_lost_writes = true;
}

/* A loss stays on the screen after its alert has ended, until it is acknowledged. */
static void say_loss(const struct headline_ctx *t, const struct group *g, bool is_alone)
{
	const char *name = SHORT(t, g->name), *backup = SHORT(t, g->loss.record.backup);
	char verdict[SENTENCE_BYTES], text[SENTENCE_BYTES], brief[SENTENCE_BYTES], age[UNITS_BYTES];

	units_age(t->now_ms - g->loss.record.at_ms, age);
	data_loss_verdict(t->m, g, verdict);
	PUT(text, "%s, %s ago: %s", name, age, verdict);
	PUT(brief, "%s lost data %s ago (:ack)", name, age);
	rank_next_clause(t, true);
	say(t, NULL, is_alone ? text : brief, is_alone ? text : brief,
	    is_alone ? brief : "data was lost (:ack)");
	if (is_alone && !t->h->todo[0])
		PUT(t->h->todo, "%s%s%stype :ack",
		    backup[0] ? "recover the keys in the backup of " : "", backup,
		    backup[0] ? ", then " : "");
}

/* --- the whole line --------------------------------------------------------------------------- */

static void word_state(const struct headline_ctx *t, const struct kept_writes *kept, bool has_loss,
		       enum health of_access)
{
	static const char *const names[] = {"OK", "UNKNOWN", "WARNING", "CRITICAL"};
	const char *state = has_loss                                      ? "DATA LOSS"
			    : kept && lost_writes_some_gone(&kept->facts) ? "WRITES LOST"
			    : !t->line.state && (t->hides_master || of_access != HEALTH_OK)
				? "LIMITED"
				: t->line.state;
	struct headline *h = t->h;

	PUT(h->effect, "%s%s", t->line.effect ? t->line.effect : headline_effect(t),
	    t->line.is_outage && !(t->all.is_outage_older && t->now_ms - h->since_ms < 1000)
		? EXPAND(t, ABOUT(t, .since_ms = h->since_ms),
			 t->all.is_outage_older ? "[ (at least {duration})]" : "[ ({duration})]")
		: "");
	h->health = kept || has_loss ? HEALTH_WARNING : h->health;
	h->is_health = !state;
	PUT(h->state, "%s", state ? state : names[h->health]);
}

/* Reports a long phase in the second row if that is free, else as a clause; true for a clause. */
static bool say_activity(const struct headline_ctx *t, bool has_room)
{
	const struct node *n =
	    t->line.topic == HEADLINE_HEALTHY ? headline_node_in_progress(t)
	    : t->line.is_outage && t->h->waits && !t->line.note && server_is_loading(t->all.busy)
		? t->all.busy
		: NULL;
	bool is_clause = t->all.busy && has_room &&
			 !((t->h->quotes_lead || t->about.kind == PROBLEM_NEXT_LOADS) &&
			   t->all.busy->id == t->about.node_id) &&
			 (!n || !t->h->text[0] || (t->h->todo[0] && !t->h->waits));

	n = is_clause || (n && t->all.busy) ? t->all.busy : node_is_unresponsive(n) ? NULL : n;
	const char *text = n ? EXPAND(t, ABOUT(t, .node_id = n->id), activity_of(t, n)) : "";

	is_clause |= n && !t->h->text[0] && !t->h->effect[0];
	rank_next_clause(t, is_clause && !node_hangs(n));
	if (is_clause)
		say(t, NULL, text, text,
		    t->line.topic == HEADLINE_HEALTHY ||
			    (node_hangs(n) && t->all.without_writes == 0)
			? text
			: "");
	PUT(t->h->note, "%s", n && !is_clause ? text : EXPAND(t, &t->about, t->line.note));
	return is_clause && t->all.busy;
}

/* Fills an unused second row with the access limit or the statement's own advice. */
static void word_defaults(const struct headline_ctx *t)
{
	if (t->access[0] && !t->line.state)
		PUT(t->h->note, "%s", t->access);
	if (!t->h->todo[0])
		expand(t, &t->about, t->line.todo, t->h->todo);
}

void headline_word(struct headline_ctx *t)
{
	struct headline *h = t->h;
	enum health of_access = h->health;

	h->health = health_worse(t->verdict->health, t->line.least);
	h->topic = t->line.topic;

	bool is_whole = !t->is_of_group && !t->is_electing && h->topic != HEADLINE_CHANGE;
	bool has_news = (is_whole || (!t->is_of_group && h->topic == HEADLINE_CHANGE)) &&
			!t->line.is_outage && !t->verdict->lead.of_master &&
			!t->line.counts_servers && h->health != HEALTH_UNKNOWN;
	bool has_standing = is_whole && h->health <= HEALTH_WARNING;
	const struct group *keeper =
	    has_standing ? model_group(t->m, t->verdict->kept_group_id) : NULL;
	const struct kept_writes *kept = keeper ? lost_writes_latest_open(keeper, NULL) : NULL;
	const struct group *loser = has_standing && t->is_for_screen && h->health != HEALTH_UNKNOWN
					? data_loss_unacknowledged(t->d)
					: NULL;
	bool is_of_kept = kept && h->topic == HEADLINE_HEALTHY && !t->line.names_old_master &&
			  (!t->change || t->g == keeper);
	bool is_of_loss = loser && !kept && h->health == HEALTH_OK && !t->change;

	t->blocker = is_whole ? headline_unprotected(t) : NULL;
	const struct problem down = has_news ? find_untold(t) : (struct problem){0};

	word_state(t, kept, loser, of_access);
	if (has_news)
		say_news(t, &down, true);
	if (is_of_kept)
		say_master_since(t, keeper, kept->facts.since_ms);
	else if (!is_of_loss)
		say_statement(t);
	if (h->topic == HEADLINE_PROBLEM && !t->cause_replaces && !t->is_electing) {
		say_second_master(t);
		say_bus_fault(t);
	}
	if (!is_of_kept)
		say_discarded(t);
	size_t statement_end = strlen(h->text);
	bool is_busy = say_activity(t, has_news || h->topic == HEADLINE_HEALTHY);

	/* Further clauses can take the note's row. */
	bool has_more = down.count > 0 || kept || loser || headline_has_change(t);

	if (t->blocker)
		say_unprotected(t, t->blocker,
				is_busy && !has_more && h->waits && !h->note[0] &&
				    h->health < HEALTH_CRITICAL &&
				    t->all.busy->group_id == t->state_of->id);
	if (has_news)
		say_news(t, &down, false);
	if (kept)
		say_kept(t, keeper, kept, is_of_kept);
	if (loser)
		say_loss(t, loser, is_of_loss);
	word_defaults(t);
	h->health = health_worse(h->health, of_access);
	h->adds_no_failover = t->blocker != NULL;
	h->warning_at = h->text[statement_end] ? statement_end : 0;
}

void headline_join(const struct headline *h, bool with_state, char *out, size_t size)
{
	const char *const fields[] = {h->effect, h->text, h->note};
	const char *gap = with_state ? "  " : "";

	text_format(out, size, "%s", with_state ? h->state : "");
	for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++) {
		if (!fields[i][0])
			continue;
		text_append(out, size, "%s%s", gap, fields[i]);
		gap = "; ";
	}
}
