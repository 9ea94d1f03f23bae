/* Statements about missing data, which stay until the operator has dealt with it. */
#include "analysis/status_line/headline_private.h"

#include <string.h>

#include "analysis/replication/data_loss.h"
#include "base/clock.h"
#include "model/lost_writes/lost_writes.h"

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

void headline_find_missing_data(struct headline_ctx *t)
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

const char *headline_loss_state(const struct headline_ctx *t)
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

void headline_word_kept(const struct headline_ctx *t, struct wording *out)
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

void headline_advise_acknowledging(const struct headline_ctx *t)
{
	const struct group *g = t->lost_group;
	const char *backup = SHORTEN(t, g->loss.record.backup);

	if (backup[0])
		PUT(t->h->todo, "recover the keys in the backup of %s, then type :ack", backup);
	else
		PUT(t->h->todo, "check which data %s lacks, then type :ack", SHORTEN(t, g->name));
}
