/* What is said of a switchover: each command beforehand, each step, and what is proved at the end. */
#include "config.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/sentinel_switchover_private.h"

#define PAUSE_BASE_MS     470 /* the Sentinel's timer, and its next poll of the replica */
#define PAUSE_ROUND_TRIPS 4

/* --- before anything is sent ---------------------------------------------------------------------
 */

static void say_priorities(struct action *a, const struct model *m, bool back)
{
	const struct sentinel_switchover *s = a->plan;

	for (size_t i = 0; i < s->target.count; i++) {
		const struct priority_change *p = &s->target.changes[i];
		struct action_command c;

		sentinel_priority_command(p, back ? p->before : p->during, &c);
		steps_describe_command(a, m, &c, back ? "  (back)" : "  (for a moment)");
	}
}

static void say_stage(struct action *a, const struct model *m, enum sentinel_stage stage,
		      const char *note)
{
	struct action_command c;

	sentinel_switchover_command(a, m, stage, &c);
	steps_describe_command(a, m, &c, note);
}

static void say_timeout(struct action *a, const struct model *m)
{
	const struct sentinel_switchover *s = a->plan;
	struct action_command c;

	if (s->recall.before == 0)
		return;
	sentinel_timeout_command(a, JOURNAL_TIMEOUT_END_MS, &c);
	steps_describe_command(a, m, &c, "  (for a moment)");
	sentinel_timeout_command(a, s->recall.before, &c);
	steps_describe_command(a, m, &c, "  (back)");
}

/* Follows the line about writes, whose promise needs a condition if the next line warns that there is no fence. */
static void brief_fence(struct action *a, const struct model *m)
{
	struct sheet_line *lines = a->sheet.lines;
	size_t at = a->sheet.line_count;

	sentinel_fence_describe(a, m);
	if (a->sheet.line_count == at || lines[at].health != HEALTH_WARNING)
		return;
	a->effect.loss_condition = "as long as redoubt stays connected";
	text_append(lines[at - 1].text, sizeof(lines[at - 1].text), " %s",
		    a->effect.loss_condition);
}

void sentinel_switchover_describe(struct action *a, const struct model *m)
{
	const struct sentinel_switchover *s = a->plan;
	const struct node *chosen;
	size_t first;

	if (!sentinel_switchover_is_planned(a))
		return;
	a->effect.pause_ms = steps_predict_pause_ms(m, model_group(m, a->on.group_id),
						    PAUSE_BASE_MS, PAUSE_ROUND_TRIPS);
	sheet_line_add(&a->sheet, HEALTH_OK, "writes",
		       "wait %.1f s (%.1f s at most if redoubt dies); none is lost",
		       (double)a->effect.pause_ms / 1000., (double)s->run.limit_ms / 1000.);
	brief_fence(a, m);
	sheet_line_add(&a->sheet, HEALTH_OK, "clients",
		       "see one closed connection, and query the Sentinels again");
	sheet_line_add(&a->sheet, HEALTH_OK, "start", "within 10 s; writes continue until then");
	first = a->sheet.line_count;
	say_priorities(a, m, false);
	say_stage(a, m, SWITCH_PAUSE, "");
	sentinel_fence_describe_command(a, m, false);
	say_stage(a, m, SWITCH_ASK, "  (or one with fewer clients)");
	say_priorities(a, m, true);
	sheet_line_add(&a->sheet, HEALTH_OK, "", "other replicas  REPLICAOF NEW-MASTER PORT");
	say_timeout(a, m);
	chosen = model_node(m, s->target.id);
	steps_describe_step_down(
	    a, m, chosen ? &chosen->addr : &(struct endpoint){.host = STEP_DOWN_UNKNOWN_HOST});
	sentinel_fence_describe_command(a, m, true);
	say_stage(a, m, SWITCH_RELEASE, "");
	say_stage(a, m, SWITCH_WRITE, "");
	if (s->target.id == 0)
		sheet_line_add(
		    &a->sheet, HEALTH_OK, "",
		    "one replica  CONFIG SET replica-priority 1  (for a moment, if it is "
		    "nearer, or the Sentinel polls them at different times)");
	steps_label(a, first, "commands");
	sheet_mark_commands(&a->sheet, first, SHEET_COMMAND);
}

/* --- on its way ----------------------------------------------------------------------------------
 */

static const char *const stage_words[STEPS_MAX] = {
    [SWITCH_CHOOSE] = "replica-priority set",
    [SWITCH_SEEN] = "the Sentinel has read it",
    [SWITCH_LEVEL] = "replicas have caught up",
    [SWITCH_MOMENT] = "timed for the shortest pause",
    [SWITCH_PAUSE] = "writes paused",
    [SWITCH_DRAIN] = "replicas have every write",
    [SWITCH_ARM] = "old master is safe without redoubt",
    [SWITCH_ASK] = "failover requested",
    [SWITCH_PROMOTION] = "replica promoted",
    [SWITCH_RECALL] = "no replica promoted, making the Sentinel abort",
    [SWITCH_ASK_OTHER] = "the Sentinel does not answer, trying another one",
    [SWITCH_FREEZE] = "old master is read-only",
    [SWITCH_NAMED] = "Sentinels name the new master",
    [SWITCH_STEP_DOWN] =
	"old master replicates from the new one, its clients' connections are closed",
    [SWITCH_RELEASE] = "writes resumed",
    [SWITCH_SEND_AWAY] = "old connections closed",
    [SWITCH_WRITE] = "old master's file has the replica role",
    [SWITCH_HOLD] = "old master demoted by the Sentinels",
};

static void say_steps(struct action *a)
{
	const struct sentinel_switchover *s = a->plan;
	const char *words[STEPS_MAX];

	memcpy(words, stage_words, sizeof(words));
	if (s->fence == FENCE_NONE)
		words[SWITCH_ARM] = "old master prepared; no fence was raised";
	steps_describe_done(a, s->target.count > 0 ? SWITCH_CHOOSE : SWITCH_LEVEL, words);
}

void sentinel_switchover_checklist(const struct action *a, struct sheet_summary *out)
{
	const struct sentinel_switchover *s = a->plan;
	const int64_t *over_ms = s->run.over_ms;

	summary_add_step(out, "Wait for the replicas and the Sentinel's next poll",
			 s->run.paused_ms != 0);
	summary_add_step(out, "Pause writes and sync the replicas", over_ms[SWITCH_DRAIN] != 0);
	summary_add_step(out, "Promote the replica",
			 over_ms[SWITCH_PROMOTION] != 0 || a->new_master_id != 0);
	summary_add_step(out, "Demote the old master",
			 over_ms[SWITCH_STEP_DOWN] != 0 || over_ms[SWITCH_HOLD] != 0);
	summary_add_step(out, "Resume writes",
			 over_ms[SWITCH_RELEASE] != 0 || s->run.released_ms != 0);
}

/* All others follow the new master by their own word. */
static bool all_linked(const struct model *m, const struct group *g, const struct node *master)
{
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (n != NULL && n != master &&
		    (n->info.role != ROLE_REPLICA || n->info.master_link_up != 1 ||
		     model_find_node(m, n->deployment_id, &n->info.master) != master))
			return false;
	}
	return true;
}

/* The new master counts them: known by its first INFO after everybody was linked. */
static void count_full_syncs(struct action *a, const struct model *m, int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *n = model_node(m, s->run.new_id);

	if (g == NULL || n == NULL || s->run.full_syncs != FACT_UNKNOWN)
		return;
	if (!all_linked(m, g, n))
		s->linked_ms = 0;
	else if (s->linked_ms == 0)
		s->linked_ms = now_ms;
	else if (n->info_at_ms > s->linked_ms)
		steps_count_full_syncs(&s->run, n);
	s->run.rejoined = s->linked_ms != 0;
}

void sentinel_switchover_format_unrestored(const struct action *a, const struct model *m, char *out,
					   size_t size)
{
	const struct sentinel_switchover *s = a->plan;
	size_t length;

	sentinel_priority_format_unrestored(&s->target, m, out, size);
	length = strlen(out);
	sentinel_timeout_format_unrestored(a, m, out + length, size - length);
}

void sentinel_switchover_describe_progress(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct sentinel_switchover *s = a->plan;
	char left[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	count_full_syncs(a, m, now_ms);
	if (s->run.full_syncs > 0)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "resync",
			       "%lld replicas needed a full resync", (long long)s->run.full_syncs);
	else if (s->run.full_syncs == 0)
		sheet_line_add(&a->sheet, HEALTH_OK, "resync", "no replica needed a full resync");
	sentinel_switchover_format_unrestored(a, m, left, sizeof(left));
	if (s->run.step >= SWITCH_TIDY && left[0] != '\0')
		sheet_line_add(&a->sheet, HEALTH_WARNING, "settings", "%s", left + 2);
	if (s->recall.cannot_save)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "file",
			       "make the configuration directory of Sentinel %s writable, then run "
			       "SENTINEL FLUSHCONFIG on every Sentinel",
			       steps_addr(m, s->recall.sentinel_id, addr));
	if (s->unwritten[0] != '\0')
		sheet_line_add(
		    &a->sheet, HEALTH_WARNING, "file",
		    "after a restart the old master is master again, unless you run CONFIG REWRITE "
		    "there: %s",
		    s->unwritten);
	if (s->asked_ms != 0 && !s->ordered)
		sheet_line_add(
		    &a->sheet, HEALTH_WARNING, "clients",
		    "got the error READONLY while they waited: on each data node redoubt "
		    "needs " SWITCHOVER_QUIET_PERMISSIONS " (%s)",
		    a->order.why);
	client_impact_describe(a, m);
	say_steps(a);
	if (sentinel_switchover_holds_writes(s))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "writes", "wait for %.1f s",
			       (double)(now_ms - s->run.paused_ms) / 1000.);
}

/* --- at the end ----------------------------------------------------------------------------------
 */

int64_t sentinel_switchover_waited_ms(const struct action *a)
{
	const struct sentinel_switchover *s = a->plan;
	int64_t ms;

	if (!s)
		return FACT_UNKNOWN;
	if (s->run.why[0] != '\0')
		return !s->in_doubt && s->run.paused_ms != 0 && s->run.released_ms != 0
			   ? s->run.released_ms - s->run.paused_ms
			   : FACT_UNKNOWN;
	/* Where nobody may look at the clients: until they could find the new master. */
	if (!client_impact_wait_ms(a, &ms) && s->run.over_ms[SWITCH_RELEASE] != 0)
		ms = s->run.over_ms[SWITCH_RELEASE] - s->run.over_ms[SWITCH_PAUSE];
	return ms;
}

static void say_waited(const struct action *a, const struct model *m, char *out, size_t size)
{
	int64_t ms = sentinel_switchover_waited_ms(a);
	char took[UNITS_BYTES];

	if (!client_impact_format(a, m, out, size) && ms != FACT_UNKNOWN)
		snprintf(out, size, "writes were paused for %s", units_duration(ms, took));
}

bool sentinel_switchover_format_mismatch(const struct action *a, const struct model *m,
					 const struct node *master, char *out, size_t size)
{
	const struct sentinel_switchover *s = a->plan;
	const struct node *n = model_node(m, s->target.id);
	char addr[ENDPOINT_TEXT_BYTES];

	out[0] = '\0';
	if (s->target.id == 0 || s->target.is_ours || n == master)
		return false;
	text_format(out, size, ", not %s as chosen",
		    n != NULL ? endpoint_format(&n->addr, addr) : "?");
	return true;
}

bool sentinel_switchover_format_outcome(struct action *a, const struct model *m, char *out,
					size_t size)
{
	const struct sentinel_switchover *s = a->plan;
	bool is_proved = steps_format_loss(a, m, out, size);
	char waited[SENTENCE_BYTES] = "", left[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	say_waited(a, m, waited, sizeof(waited));
	sentinel_switchover_format_unrestored(a, m, left, sizeof(left));
	if (s->run.full_syncs == 0)
		loss_proof_append_resyncs(0, out, size);
	text_append(out, size, "%s%s%s", waited[0] != '\0' ? ", " : "", waited, left);
	if (s->recall.cannot_save)
		text_append(out, size,
			    "; Sentinel %s cannot save its configuration, and will forget the new "
			    "master at a restart",
			    steps_addr(m, s->recall.sentinel_id, addr));
	return is_proved;
}
