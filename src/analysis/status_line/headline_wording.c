/* Writes the status word, the effect on clients, the statement in three lengths, and the note. */
#include <string.h>

#include "analysis/facts/server_facts.h"
#include "analysis/reach/cause_text.h"
#include "analysis/replication/data_loss.h"
#include "analysis/replication/redundancy.h"
#include "analysis/status_line/headline_private.h"
#include "base/clock.h"
#include "model/lost_writes/lost_writes.h"

char *headline_expand(const struct headline_ctx *t, const struct problem *p, const char *template,
		      char out[static SENTENCE_BYTES])
{
	problem_expand_template(&t->format, p, template, out, SENTENCE_BYTES);
	return out;
}

void headline_append(const struct headline_ctx *t, char text[static SENTENCE_BYTES],
		     const struct group *g, const char *clause)
{
	if (!clause[0])
		return;
	if (text[0])
		text_append(text, SENTENCE_BYTES, "; ");
	if (g && t->d->kind == KIND_SENTINEL && t->d->group_count > 1)
		text_append(text, SENTENCE_BYTES, "%s: ", g->name);
	text_append(text, SENTENCE_BYTES, "%s", clause);
}

/* Gives each empty form the text of the next longer one. */
static void complete_forms(struct wording *w)
{
	if (!w->brief[0])
		PUT(w->brief, "%s", w->text);
	if (!w->least[0])
		PUT(w->least, "%s", w->brief);
}

/* --- the effect on clients, which every headline begins with ---------------------------------- */

static const char *const impacts[] = {
    [IMPACT_UNOBSERVED] = "",
    [IMPACT_UNKNOWN] = "write status unknown",
    [IMPACT_NONE] = "clients can write",
    [IMPACT_ACCEPTED] = "servers accept writes",
    [IMPACT_SLOW] = "clients wait",
    [IMPACT_ERRORS] = "requests may fail",
    [IMPACT_AT_RISK] = "writes are at risk",
    [IMPACT_MAY_WAIT] = "writes may wait",
    [IMPACT_MAY_FAIL] = "writes may fail",
    [IMPACT_WAIT] = "writes wait",
    [IMPACT_NO_CONNECTIONS] = "new connections fail",
    [IMPACT_FAIL] = "writes fail",
};

static const char *const extents[] = {
    [EXTENT_ALL] = "",
    [EXTENT_SOME] = "some ",
    [EXTENT_SOME_OR_ALL] = "some or all ",
};

/* Writes the effect on clients, and the age of an outage. */
static void headline_write_effect(const struct headline_ctx *t)
{
	const struct writes_state *writes = &t->writes;
	const struct problem outage = {.since_ms = t->h->since_ms};
	bool has_extent = writes->impact == IMPACT_WAIT || writes->impact == IMPACT_FAIL;

	/* The nodes that redoubt reaches refuse all keys; only the other side is unknown. */
	if (writes->is_partial_view && writes->basis == BASIS_CLUSTER_DOWN)
		PUT(t->h->effect, "writes fail here");
	else
		PUT(t->h->effect, "%s%s", has_extent ? extents[writes->extent] : "",
		    impacts[writes->impact]);
	/* Other statements have their own age. */
	if (!t->line.is_outage)
		return;
	if (!writes->is_older)
		ADD(t->h->effect, "%s", EXPAND(t, &outage, "[ ({duration})]"));
	else if (t->now_ms - outage.since_ms >= 1000)
		ADD(t->h->effect, "%s", EXPAND(t, &outage, "[ (at least {duration})]"));
}

/* --- the remark ------------------------------------------------------------------------------- */

/*
 * Chooses what the status line's second row says while nothing is wrong.
 *
 * It prefers a current fact other than evictions, then a warning of the doctor that is news
 * (headline_risk), then evictions, undated counters and settings.
 */

#define BRIEF_COLUMNS 54 /* what a row of 80 columns leaves beside the key */

static void remark_on_fact(const struct headline_ctx *t, const struct server_fact *f)
{
	server_fact_sentence(&t->format, f, t->h->note);
	t->h->note_brief[0] = '\0';
	t->h->note_screen = HEADLINE_LOAD;
	t->h->note_group_id = f->node->group_id;
}

static void remark_on_risk(const struct headline_ctx *t, const struct headline_risk *f)
{
	struct headline *h = t->h;
	bool names_subject = f->is_of_node || (f->is_of_group && t->d->group_count > 1);
	char text[SENTENCE_BYTES];

	PUT(text, "%s%s%s", names_subject ? f->subject : "", names_subject ? ": " : "", f->text);
	PUT(h->note, "%s", SHORTEN(t, text));
	size_t clause = text_clause(h->note, BRIEF_COLUMNS);
	size_t subject = names_subject ? strlen(SHORTEN(t, f->subject)) : 0;

	if (clause > subject)
		PUT(h->note_brief, "%.*s", (int)clause, h->note);
	else
		PUT(h->note_brief, "the Doctor warns of %s", f->id);
	h->note_screen = HEADLINE_DOCTOR;
}

/* Sets the note to the most important fact or new risk. Returns false if there is none.
 * A cache that evicts all day must not hide a new risk. */
static bool headline_remark(const struct headline_ctx *t)
{
	struct server_fact fact;
	bool has_fact = server_fact_leading(t->m, t->d, t->now_ms, &fact);

	if (t->risk && !(has_fact && server_fact_is_urgent(&fact)))
		remark_on_risk(t, t->risk);
	else if (has_fact)
		remark_on_fact(t, &fact);
	return t->risk || has_fact;
}

/* --- missing data, which is stated until the operator has dealt with it ----------------------- */

/* True if the chosen line matters more than the data that is missing. */
static bool has_worse_matter(const struct headline_ctx *t, enum missing_data missing)
{
	const struct problem *lead = &t->verdict->lead;

	if (t->h->health == HEALTH_CRITICAL || t->line.topic == HEADLINE_CHANGE)
		return true;
	if (!t->has_panes || lead->is_progress)
		return false;
	/* A master that has fallen silent may be the start of an outage. */
	if (t->writes.impact >= IMPACT_MAY_WAIT)
		return true;
	/* A warning about some clients can last for days, so it must not hide a loss. */
	return missing == MISSING_KEPT && problem_row(lead->kind)->affects_clients;
}

/* True if the chosen line says only that the group with the kept writes has a master. */
static bool line_yields_to_kept_writes(const struct headline_ctx *t)
{
	if (t->line.topic != HEADLINE_HEALTHY || t->line.names_old_master)
		return false;
	return !t->change || t->g == t->kept_group;
}

/* The status line has one statement, which must explain its status word. */
static enum headline_subject subject_with_panes(const struct headline_ctx *t)
{
	if (t->lost_group)
		return SUBJECT_LOSS;
	if (!t->kept_group)
		return SUBJECT_LINE;
	bool is_only_warning = t->verdict->health == HEALTH_OK;

	if (is_only_warning || lost_writes_some_gone(&t->kept->facts) ||
	    line_yields_to_kept_writes(t))
		return SUBJECT_KEPT_WRITES;
	return SUBJECT_LINE;
}

/* Other outputs list missing data after the line, so they drop only a line that says nothing. */
static enum headline_subject subject_without_panes(const struct headline_ctx *t)
{
	if (t->kept_group)
		return line_yields_to_kept_writes(t) ? SUBJECT_KEPT_WRITES : SUBJECT_LINE;
	if (t->lost_group && t->h->health == HEALTH_OK && !t->change)
		return SUBJECT_LOSS;
	return SUBJECT_LINE;
}

/* Sets kept_group, lost_group and the subject, unless something worse leads. */
static void headline_find_missing_data(struct headline_ctx *t)
{
	if (t->is_alert || t->h->health == HEALTH_UNKNOWN)
		return;
	const struct group *worst = deployment_missing_data(t->d);

	if (!worst || has_worse_matter(t, group_data_state(worst).missing))
		return;
	/* Only the screen shows a loss after its alert has ended. */
	if (t->is_for_screen && group_data_state(worst).missing == MISSING_DATA)
		t->lost_group = worst;
	t->kept_group = deployment_kept_writes(t->d);
	if (t->kept_group)
		t->kept = group_data_state(t->kept_group).kept;
	t->subject = t->has_panes ? subject_with_panes(t) : subject_without_panes(t);
}

/* Returns "DATA LOSS" or "WRITES LOST" if these groups call for it; else NULL. */
static const char *headline_loss_state(const struct headline_ctx *t)
{
	if (t->lost_group)
		return "DATA LOSS";
	if (t->kept_group && lost_writes_some_gone(&t->kept->facts))
		return "WRITES LOST";
	return NULL;
}

/* Appends " since 12:28": the time of the promotion if known, else of the first missing write. */
static void add_promotion_time(const struct headline_ctx *t, char out[static SENTENCE_BYTES])
{
	const struct failover_record *f = failover_latest(t->m, t->kept_group);
	int64_t since_ms = t->kept->facts.since_ms;
	char at[CLOCK_ISO_BYTES];

	if (f && f->step_ms[STEP_ROLE_MASTER] != 0)
		since_ms = f->step_ms[STEP_ROLE_MASTER];
	if (since_ms == 0)
		return;
	clock_format_dated(model_wall_ms(t->m, since_ms), model_wall_ms(t->m, t->now_ms), at);
	text_append(out, SENTENCE_BYTES, " since %.*s", (int)(strlen(at) - strlen(":ss")), at);
}

static void word_writes(const struct headline_ctx *t, const char *old_master,
			char out[static LOST_WRITES_TEXT_BYTES])
{
	(t->is_for_screen ? lost_writes_screen_text : lost_writes_text)(&t->kept->facts, old_master,
									out);
}

/* Words writes that the last failover does not explain, such as those of a second master. */
static void word_stray_writes(const struct headline_ctx *t, const char *master, const char *stray,
			      struct wording *out)
{
	char writes[LOST_WRITES_TEXT_BYTES];

	word_writes(t, stray, writes);
	PUT(out->text, "%s is master; %s", master, writes);
	if (lost_writes_some_gone(&t->kept->facts)) {
		PUT(out->brief, "%s", writes);
		PUT(out->least, "writes were lost");
		return;
	}
	PUT(out->brief, "master %s lacks writes of %s", master, stray);
	PUT(out->least, "the master lacks writes");
}

static void headline_word_kept(const struct headline_ctx *t, struct wording *out)
{
	const struct kept_facts *facts = &t->kept->facts;
	const struct problem about = {.deployment_id = t->d->id, .group_id = t->kept_group->id};
	const char *master = EXPAND(t, &about, "{master}");
	const char *old =
	    SHORTEN(t, t->kept->old_master[0] ? t->kept->old_master : "its predecessor");
	char writes[LOST_WRITES_TEXT_BYTES];

	if (facts->old_master_id != 0 &&
	    model_node_resolve(t->m, facts->old_master_id) == t->kept_group->master_id) {
		/* After a failback, the writes are the master's own. */
		word_stray_writes(t, master,
				  lost_writes_some_gone(facts) ? old : "an earlier failover", out);
		return;
	}
	if (!group_master_state(t->m, t->kept_group).promotion) {
		word_stray_writes(t, master, old, out);
		return;
	}
	word_writes(t, "the old one", writes);
	PUT(out->text, "%s is master", master);
	add_promotion_time(t, out->text);
	ADD(out->text, "; %s", writes);

	if (lost_writes_some_gone(facts)) {
		lost_writes_text(facts, old, writes);
		PUT(out->brief, "%s", writes);
		PUT(out->least, "a failover lost writes");
		return;
	}
	PUT(out->brief, "new master %s lacks writes of %s", master, old);
	PUT(out->least, "the new master lacks writes");
}

void headline_word_loss(const struct headline_ctx *t, struct wording *out)
{
	const struct group *g = t->lost_group;
	const char *name = SHORTEN(t, g->name);
	char verdict[SENTENCE_BYTES], age[UNITS_BYTES];

	units_age(t->now_ms - g->loss.record.at_ms, age);
	data_loss_verdict(t->m, g, verdict);
	PUT(out->text, "%s, %s ago: %s", name, age, verdict);
	PUT(out->brief, "%s lost data %s ago", name, age);
}

/* Sets the step that ends the display of a loss. */
static void headline_advise_acknowledging(const struct headline_ctx *t)
{
	const struct group *g = t->lost_group;
	const char *backup = SHORTEN(t, g->loss.record.backup);

	if (backup[0])
		PUT(t->h->todo, "recover the keys in the backup of %s, then type :ack", backup);
	else
		PUT(t->h->todo, "check which data %s lacks, then type :ack", SHORTEN(t, g->name));
}

/* --- the statement ---------------------------------------------------------------------------- */

/* Returns a sentence for a kind whose own template is written for a table's row; else NULL. */
static const char *sentence_for(const struct headline_ctx *t, const struct problem *p)
{
	static const char *const sentences[PROBLEM_COUNT] = {
	    [PROBLEM_SILENT] = "[is {silence}|does not answer][ ({duration})]",
	    [PROBLEM_LATE] = "[is {silence}|does not answer][ ({duration})]",
	    [PROBLEM_RESYNC_RUNS] = "is in a full resync[: {silence}|: {progress}]",
	    [PROBLEM_RESYNC_RISK] = "lags and risks a full resync [in {left}|if the link drops]",
	    [PROBLEM_RESYNC_AHEAD] =
		"needs a full resync [unless it reconnects in {left}|when it reconnects]",
	    [PROBLEM_UNACKNOWLEDGED] = "has acknowledged nothing for {count} s",
	    [PROBLEM_BEHIND] = "is {bytes} behind",
	    [PROBLEM_PAUSE_BEGINS] = "is {refusal}",
	    [PROBLEM_ENTRY_REPLACED] =
		"is a stale entry[{in full}, because a new server has replaced it]",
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

/* Returns a template that is even shorter than the kind's brief one, or NULL. */
static const char *shortest_for(enum problem_kind kind)
{
	static const char *const templates[PROBLEM_COUNT] = {
	    [PROBLEM_KEYS_DELETED] = "keys were deleted",
	    [PROBLEM_DATA_DOUBTED] = "[{master} may have lost data|data may be lost]",
	    [PROBLEM_SECOND_MASTER] = "{node} is a second master",
	    [PROBLEM_SECOND_MASTER_KEPT] = "{node} is a second master",
	};

	if (problem_row(kind)->category == CATEGORY_DATA_LOST && !problem_row(kind)->brief)
		return "[{master} lost data|data was lost][ {duration} ago]";
	return templates[kind];
}

/* Words a problem that has no row in headline_sentences.h. */
static void word_problem(const struct headline_ctx *t, struct wording *out)
{
	const struct problem *p = &t->about;
	const struct problem_row *row = problem_row(p->kind);
	const char *sentence = sentence_for(t, p);
	/* In a cluster, also name the shard by its master. */
	enum problem_scope scope = t->d->kind == KIND_CLUSTER ? SCOPE_ALL : SCOPE_ROLE;
	struct format_ctx briefly = t->format;

	briefly.briefly = true;
	if (sentence) {
		problem_format(&t->format, p, scope, sentence, out->text, SENTENCE_BYTES);
		problem_format(&briefly, p, SCOPE_ROLE, sentence, out->brief, SENTENCE_BYTES);
		return;
	}
	problem_format(&t->format, p, row->line ? SCOPE_ROW : scope, row->line, out->text,
		       SENTENCE_BYTES);
	/* The brief form omits the server's role to leave room for the advice. */
	if (row->brief)
		problem_format_brief(&t->format, p, row->todo ? SCOPE_NAME : SCOPE_ROLE, out->brief,
				     SENTENCE_BYTES);
	if (p->kind == PROBLEM_DATA_LOST && t->d->cluster && t->has_panes)
		ADD(out->text, "%s", EXPAND(t, p, "[ on {master}]"));
	headline_expand(t, p, shortest_for(p->kind), out->least);
}

/* Words the chosen line, without its cause. */
static void word_line(const struct headline_ctx *t, struct wording *out)
{
	const struct line *line = &t->line;

	if (!line->text && !line->brief) {
		word_problem(t, out);
		return;
	}
	headline_expand(t, &t->about, line->text ? line->text : line->brief, out->text);
	ADD(out->text, "%s", EXPAND(t, &t->about, line->more));
	headline_expand(t, &t->about, line->brief, out->brief);
	headline_expand(t, &t->about, line->shortest, out->least);
}

/* --- its cause -------------------------------------------------------------------------------- */

static void word_cause(const struct headline_ctx *t, struct wording *out)
{
	struct format_ctx format = t->format;
	struct cause_text text;

	format.without_ages = t->h->dates_cause;
	cause_describe(&format, t->cause, &text);
	PUT(out->text, "%s", text.full);
	PUT(out->brief, "%s", text.brief);
	if (t->cause->accepts_writes && !t->cause_replaces)
		PUT(out->least, "%s: cut off, but accepting writes", text.subject);
	else if (t->cause->kind == ROOT_PROCESS_DOWN && t->cause->servers > 1)
		PUT(out->least, "%zu servers refuse connections", t->cause->servers);
	else if (t->cause->kind == ROOT_PARTITION)
		PUT(out->least, "a partition cuts off %s", text.subject);
	else if (t->cause->kind == ROOT_HOST_ISOLATED && t->cause->subject.count == 1)
		PUT(out->least, "%s is cut off from its peers", text.subject);
	else
		PUT(out->least, "%s", text.brief);
}

/* Words a cause that stands in for its symptoms. The line has only its consequence, if any. */
static void word_cause_first(const struct headline_ctx *t, struct wording *out)
{
	const char *consequence = t->line.text;

	if (!t->omits_cause)
		word_cause(t, out);
	if (!consequence)
		return;
	headline_append(t, out->text, NULL, consequence);
	headline_append(t, out->brief, NULL, consequence);
}

/* Adds the root cause to the statement. In the short forms, it may take the statement's place. */
static void add_cause(const struct headline_ctx *t, struct wording *w)
{
	struct wording cause;

	word_cause(t, &cause);
	ADD(w->text, "%scause: %s", w->text[0] ? "; " : "", cause.text);
	/* A new master, or the number of dead ones, matters more than the cause. */
	if (t->line.topic == HEADLINE_HEALTHY || t->line.counts_masters)
		return;
	/* The cause names the master, and the note has its failover. */
	if (t->verdict->lead.is_master_unresponsive && t->line.note && t->cause->masters > 0)
		PUT(w->brief, "%s", cause.brief);
	else
		ADD(w->brief, "; cause: %s", cause.brief);
	/* A failed replica does not explain which master refuses writes. */
	if (problem_row(t->verdict->lead.kind)->alert != ALERT_NO_WRITES ||
	    root_kind_is_network(t->cause->kind))
		PUT(w->least, "%s", cause.least);
}

static bool may_come_from_bus(enum problem_kind kind)
{
	switch (kind) {
	case PROBLEM_CLUSTER_DOWN:
	case PROBLEM_SLOTS_UNCOVERED:
	case PROBLEM_SLOTS_LOST:
	case PROBLEM_NODES_REFUSE:
	case PROBLEM_REFUSES_ALL:
	case PROBLEM_NODE_DOUBTED:
	case PROBLEM_CALLED_DOWN:
		return true;
	default:
		return false;
	}
}

/* Adds a fault of the cluster bus, if that can be the cause of the problem. */
static void add_bus_fault(const struct headline_ctx *t, struct wording *w)
{
	struct problems found = {.deployment_id = t->d->id};

	if (t->line.topic != HEADLINE_PROBLEM || t->is_electing ||
	    !may_come_from_bus(t->verdict->lead.kind))
		return;
	find_bus_fault(t->m, t->d, &found);
	if (found.count > 0)
		ADD(w->text, "; %s", EXPAND(t, found.items, problem_row(found.items->kind)->words));
	problems_free(&found);
}

/* Explains a lack of replicas by a second master that has them. Other outputs list it as a fact. */
static void add_lost_replicas(const struct headline_ctx *t, struct wording *w)
{
	if (!t->has_panes || !t->g || t->cause || !t->h->quotes_lead)
		return;
	if (t->about.kind != PROBLEM_REPLICAS_FEW)
		return;
	const struct node *second = group_second_master(t->m, t->g).node;
	struct problem about = t->about;

	if (!second || second->id == about.node_id || second->info.replica_count == 0)
		return;
	about.other_id = second->id;
	ADD(w->text, "; %s", EXPAND(t, &about, "second master {other} has its replicas"));
	headline_expand(t, &about, "{node} lost its replicas to second master {other}", w->brief);
	headline_expand(t, &about, "second master {other} has the replicas", w->least);
}

/* --- its consequence -------------------------------------------------------------------------- */

/* Adds that the reported change of master lost writes. */
static void add_discarded_writes(const struct headline_ctx *t, struct wording *w)
{
	char amount[FAILOVER_LOSS_BYTES];

	if (!t->change)
		return;
	if (!failover_discarded(t->m, t->change) && !failover_missed_writes(t->change))
		return;
	ADD(w->text, "; %s were lost", failover_discarded_words(t->change, amount));
	ADD(w->brief, "; writes were lost");
	ADD(w->least, "; writes were lost");
}

static bool has_dead_member(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (node_is_confirmed_down(m, n))
			return true;
	return false;
}

/* True if the statement is about a Sentinel, or about a cause such as a lost host. */
static bool states_lost_votes(const struct headline_ctx *t)
{
	const struct node *n = model_node(t->m, t->about.node_id);

	if (t->change)
		return false;
	return t->cause_replaces || (n && n->is_sentinel);
}

/* True if the statement reports why a replica of g cannot be promoted. */
static bool states_lost_replica(const struct headline_ctx *t, const struct group *g)
{
	const struct node *n = model_node(t->m, t->about.node_id);

	if (t->line.counts_exits)
		return has_dead_member(t->m, g);
	if (g->id != t->about.group_id)
		return false;
	/* The failover has used the last replica. */
	if (t->change)
		return true;
	if (!n || node_is_master_of(t->m, n, g))
		return false;
	/* The replica is catching up, silent, or without its link. */
	return t->line.is_progress || !node_answers(n) || !server_was_linked(n);
}

/* True if t->unprotected lacks its automatic failover because of what the statement reports. */
static bool statement_prevents_failover(struct headline_ctx *t)
{
	bool states_missing_data = t->subject != SUBJECT_LINE;

	if (!t->unprotected || states_missing_data)
		return false;
	const struct problem *why = &headline_failover(t, t->unprotected)->blocker->problem;
	bool states_blocker = why->kind == t->about.kind || t->about.ready == READY_NO;

	if (states_blocker)
		return true;
	if (t->h->health == HEALTH_CRITICAL)
		return false;
	if (headline_lacks_sentinels(why))
		return states_lost_votes(t);
	return states_lost_replica(t, t->unprotected);
}

/* Adds the missing failover where the status line has room. The master's row always has it. */
static void add_no_failover(struct headline_ctx *t)
{
	bool is_unsafe = headline_failover(t, t->unprotected)->is_unsafe;
	char warning[SENTENCE_BYTES];

	headline_add_no_failover(t, t->unprotected);
	/* After a change of master, the two masters' names need the room. */
	if (t->change)
		return;
	headline_word_no_failover(t, t->unprotected, warning);
	headline_append(t, t->h->brief, NULL, warning);
	/* A wait is less important than this warning, but an order is not. */
	if (t->h->waits || !t->h->todo[0])
		headline_append(t, t->h->least, NULL, warning);
	else if (t->h->keeps_files) /* a start is too long for the other forms */
		headline_append(t, t->h->least, NULL,
				is_unsafe ? "unsafe failover" : "can't fail over");
}

/* --- the whole line --------------------------------------------------------------------------- */

/* Words the chosen line with its cause. */
static void word_explained_line(const struct headline_ctx *t, struct wording *out)
{
	if (t->cause_replaces) {
		word_cause_first(t, out);
		return;
	}
	word_line(t, out);
	complete_forms(out);
	if (t->cause && !t->omits_cause)
		add_cause(t, out);
	add_bus_fault(t, out);
	add_lost_replicas(t, out);
	add_discarded_writes(t, out);
}

/* Returns the group whose name precedes the chosen line, or NULL. */
static const struct group *group_of_line(const struct headline_ctx *t)
{
	if (t->line.counts_servers || t->line.counts_masters)
		return NULL;
	if (t->h->health < HEALTH_WARNING && !t->change)
		return NULL;
	return model_group(t->m, t->about.group_id);
}

static void write_statement(const struct headline_ctx *t)
{
	const struct group *g = NULL;
	struct wording w = {0};

	switch (t->subject) {
	case SUBJECT_LINE:
		word_explained_line(t, &w);
		g = group_of_line(t);
		break;
	case SUBJECT_KEPT_WRITES:
		headline_word_kept(t, &w);
		g = t->kept_group;
		t->h->quotes_lost_writes = true;
		break;
	case SUBJECT_LOSS:
		headline_word_loss(t, &w);
		break;
	}
	complete_forms(&w);
	headline_append(t, t->h->text, g, w.text);
	headline_append(t, t->h->brief, g, w.brief);
	headline_append(t, t->h->least, g, w.least);
}

/* Returns the status word, or NULL if that is only the name of the severity. */
static const char *status_word(const struct headline_ctx *t)
{
	if (headline_loss_state(t))
		return headline_loss_state(t);
	/* A word such as RECOVERED fits kept writes only if they are from that failover. */
	if (t->subject == SUBJECT_KEPT_WRITES && t->g != t->kept_group)
		return NULL;
	if (t->line.state)
		return t->line.state;
	if (t->hides_master || t->access_health != HEALTH_OK)
		return "LIMITED";
	return NULL;
}

static void write_state(const struct headline_ctx *t)
{
	static const char *const severities[] = {"OK", "UNKNOWN", "WARNING", "CRITICAL"};
	const char *word = status_word(t);

	t->h->is_health = !word;
	PUT(t->h->state, "%s", word ? word : severities[t->h->health]);
}

/* Returns the server whose activity is what happens next, unless the statement has it; or NULL. */
static const struct node *node_to_note(const struct headline_ctx *t)
{
	if (t->line.is_progress && t->subject == SUBJECT_LINE)
		return NULL;
	if (t->line.topic == HEADLINE_HEALTHY)
		return headline_active_node(t);
	bool waits_in_outage = t->line.is_outage && t->h->waits && !t->line.note;

	return waits_in_outage && server_is_loading(t->all.busy) ? t->all.busy : NULL;
}

/* Ends the note with how long to wait, unless the output shows the plan's step as well. */
static void add_wait(const struct headline_ctx *t, const struct problem *p, const char *template)
{
	struct headline *h = t->h;
	const char *wait = EXPAND(t, p, template);

	if (!wait[0] || (!t->is_for_screen && h->todo[0]))
		return;
	if (!h->note_brief[0])
		PUT(h->note_brief, "%s", h->note);
	ADD(h->note, "%s%s", h->note[0] ? "; " : "", wait);
}

/* Adds whom the leading problem waits for. A load or a transfer shows its own progress instead. */
static void add_wait_for_progress(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	/* The statement or the note already names a server that reconnects. */
	bool is_named = lead->expected.actor == ACTOR_SERVER || lead->expected.actor == ACTOR_PEERS;

	if (!lead->is_progress || lead->expected.is_for_progress)
		return;
	add_wait(t, lead, is_named ? "[wait {how long}]" : "[wait {how long} for {actor}]");
}

/* Writes what happens next without the operator. The status line shows it unless it has an order. */
static void write_note(struct headline_ctx *t)
{
	struct headline *h = t->h;

	if (t->access[0] && !t->line.state) {
		PUT(h->note, "%s", t->access);
		return;
	}
	t->noted_node = node_to_note(t);
	if (t->noted_node) {
		const struct problem about = {.deployment_id = t->d->id,
					      .node_id = t->noted_node->id};

		headline_expand(t, &about, headline_activity(t, t->noted_node), h->note);
		add_wait_for_progress(t);
		return;
	}
	headline_expand(t, &t->about, t->line.note, h->note);
	headline_expand(t, &t->about, t->line.note_brief, h->note_brief);
	if (t->line.notes_candidate)
		h->candidate_id = t->about.other_id;
	if (t->line.adds_wait)
		add_wait(t, &t->about, "[wait {how long}]");
}

/* A past loss has no step in the plan. */
static void write_default_step(const struct headline_ctx *t)
{
	if (!t->h->todo[0] && t->subject == SUBJECT_LOSS)
		headline_advise_acknowledging(t);
}

/* True if the statement is about a dead replica that its master can do without. */
static bool states_dead_spare(const struct headline_ctx *t)
{
	const struct node *n = model_node(t->m, t->about.node_id);

	return t->h->quotes_lead && n && redundancy_is_surplus(t->m, n);
}

static bool states_second_master(const struct headline_ctx *t)
{
	if (!t->h->quotes_lead)
		return false;
	return t->about.kind == PROBLEM_SECOND_MASTER ||
	       t->about.kind == PROBLEM_SECOND_MASTER_KEPT ||
	       t->about.kind == PROBLEM_SECOND_MASTER_IDLE;
}

/* True if the status is OK, nothing is under way, and the second row has at most the candidate. */
static bool has_room_for_remark(const struct headline_ctx *t)
{
	const struct headline *h = t->h;
	bool is_ok = h->health == HEALTH_OK && h->is_health && h->topic == HEADLINE_HEALTHY;
	bool is_under_way = h->is_unsettled || t->line.is_progress;

	return is_ok && !is_under_way && !h->todo[0] && !t->access[0] && !t->noted_node;
}

/* Uses the second row of the status line, if there is neither a step nor a note. */
static void fill_second_row(struct headline_ctx *t)
{
	struct headline *h = t->h;

	if (has_room_for_remark(t) && headline_remark(t)) {
		h->candidate_id = 0;
		return;
	}
	if (h->todo[0] || h->note[0])
		return;
	if (t->line.is_progress) {
		PUT(h->note, "no action is needed");
		add_wait_for_progress(t);
	} else if (t->verdict->lead.is_progress && h->topic != HEADLINE_CHANGE) {
		PUT(h->note, "no action is needed yet");
		add_wait_for_progress(t);
	} else if (states_second_master(t)) {
		/* Says whether the Sentinels demote it. */
		/* When the Sentinels demote it, or why they do not; empty without Sentinels. */
		headline_expand(t, &t->about, "[{demotion}]", h->note);
	} else if (states_dead_spare(t)) {
		PUT(h->note, "its master has enough other replicas");
	} else if (t->verdict->health >= HEALTH_WARNING &&
		   problem_row(t->verdict->lead.kind)->facts) {
		problem_format_facts(&t->format, &t->verdict->lead, h->note, sizeof(h->note));
	} else if (h->health == HEALTH_OK && t->unprotected && !h->adds_no_failover) {
		/* The counterpart of "if it fails, 6380 is promoted". */
		headline_word_no_failover(t, t->unprotected, h->note);
		h->adds_no_failover = true;
	}
}

void headline_word(struct headline_ctx *t)
{
	struct headline *h = t->h;

	h->health = health_worse(t->verdict->health, t->line.min_health);
	h->topic = t->line.topic;
	headline_write_effect(t);

	headline_find_unprotected(t);
	headline_find_missing_data(t);
	if (t->kept_group || t->lost_group)
		h->health = HEALTH_WARNING;

	write_state(t);
	write_statement(t);
	write_note(t);
	write_default_step(t);
	if (t->has_panes) {
		if (statement_prevents_failover(t))
			add_no_failover(t);
		fill_second_row(t);
	} else {
		headline_add_facts(t);
	}
	h->health = health_worse(h->health, t->access_health);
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
