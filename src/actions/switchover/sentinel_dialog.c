/* The dialog of a Sentinel switchover: planned commands, progress and result. */
#include <string.h>

#include "base/text.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/sentinel_switchover_private.h"
#include "analysis/state/server_state.h"
#include "actions/failover/failover.h"

#define PAUSE_BASE_MS     470 /* time for the Sentinel to promote the replica and poll it again */
#define PAUSE_ROUND_TRIPS 4

/* --- before anything is sent ---------------------------------------------------------------------
 */

static void describe_priorities(struct action *a, const struct model *m, bool is_restore)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;

	for (size_t i = 0; i < s->target.count; i++) {
		const struct priority_change *p = &s->target.changes[i];
		struct action_command c;

		sentinel_priority_command(p, is_restore ? p->before : p->during, &c);
		steps_describe_command(a, m, &c, is_restore ? "  (restores it)" : "  (temporary)");
	}
}

static void describe_stage(struct action *a, const struct model *m, enum sentinel_stage stage,
			   const char *note)
{
	struct action_command c;

	sentinel_switchover_command(a, m, stage, &c);
	steps_describe_command(a, m, &c, note);
}

static void describe_timeout(struct action *a, const struct model *m)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	struct action_command c;

	if (s->timeout.before == 0)
		return;
	sentinel_timeout_command(a, JOURNAL_TIMEOUT_END_MS, &c);
	steps_describe_command(a, m, &c, "  (temporary)");
	sentinel_timeout_command(a, s->timeout.before, &c);
	steps_describe_command(a, m, &c, "  (restores it)");
}

/*
 * Adds the dialog line about the fence. Without a fence, also adds a condition to the preceding
 * line, which promises that no write is lost.
 */
static void describe_fence(struct action *a, const struct model *m)
{
	struct sheet_line *lines = a->sheet.lines;
	size_t at = a->sheet.line_count;

	sentinel_fence_describe(a, m);
	if (a->sheet.line_count == at || lines[at].health != HEALTH_WARNING)
		return;
	a->failover.effect.loss_condition = "as long as redoubt stays connected";
	text_append(lines[at - 1].text, sizeof(lines[at - 1].text), " %s",
		    a->failover.effect.loss_condition);
}

const char *sentinel_switchover_start_text(const struct action *a, const struct model *m)
{
	const struct priority_plan *target = &a->switchover->sentinel->target;
	const struct group *g = model_group(m, a->on.group_id);

	if (sentinel_timing_is_useful(a, m))
		return "within 10 s; writes continue until then";
	if (target->count > 0 || (target->id == 0 && failover_preferred_replica(a, m, g)))
		return "within 10 s, when the Sentinel knows the candidate";
	return a->failover.stall_allowance_ms > 0 ? "with the master's next replies"
						  : "immediately";
}

void sentinel_switchover_describe(struct action *a, const struct model *m)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *chosen;
	size_t first;

	if (!sentinel_switchover_is_planned(a))
		return;
	a->failover.effect.pause_ms = steps_predict_pause_ms(m, model_group(m, a->on.group_id),
							     PAUSE_BASE_MS, PAUSE_ROUND_TRIPS);
	sheet_subject_add(&a->sheet, HEALTH_OK, ABOUT_WRITES,
			  "wait %.1f s (%.1f s at most if redoubt dies); none is lost",
			  (double)a->failover.effect.pause_ms / 1000.,
			  (double)s->run.limit_ms / 1000.);
	describe_fence(a, m);
	sheet_line_add(&a->sheet, HEALTH_OK, "clients",
		       "see one closed connection, and query the Sentinels again");
	sheet_line_add(&a->sheet, HEALTH_OK, "start", "%s", sentinel_switchover_start_text(a, m));
	first = a->sheet.line_count;
	describe_priorities(a, m, false);
	describe_stage(a, m, SWITCH_PAUSE, "");
	sentinel_fence_describe_command(a, m, false);
	describe_stage(a, m, SWITCH_FAILOVER, "  (or on a less busy Sentinel)");
	describe_priorities(a, m, true);
	sheet_line_add(&a->sheet, HEALTH_OK, "", "other replicas  REPLICAOF NEW-MASTER PORT");
	describe_timeout(a, m);
	chosen = model_node(m, s->target.id);
	steps_describe_step_down(
	    a, m, chosen ? &chosen->addr : &(struct endpoint){.host = STEP_DOWN_UNKNOWN_HOST});
	sentinel_fence_describe_command(a, m, true);
	describe_stage(a, m, SWITCH_UNPAUSE, "");
	if (action_rewrite_policy(a, m) != REWRITE_NEVER)
		describe_stage(a, m, SWITCH_REWRITE, "  (and every other member)");
	if (s->target.id == 0)
		sheet_line_add(&a->sheet, HEALTH_OK, "",
			       "one replica  CONFIG SET replica-priority 1  (temporary, only if "
			       "needed to steer the Sentinel's choice)");
	steps_label(a, first, "commands");
	sheet_mark_commands(&a->sheet, first, SHEET_COMMAND);
}

/* --- progress --------------------------------------------------------------------------------- */

static const char *const stage_texts[STEPS_MAX] = {
    [SWITCH_CHOOSE] = "replica-priority set",
    [SWITCH_SEEN] = "the Sentinel has read it",
    [SWITCH_CATCH_UP] = "replicas have caught up",
    [SWITCH_TIMING] = "timed for the shortest pause",
    [SWITCH_PAUSE] = "writes paused",
    [SWITCH_DRAIN] = "replicas have every write",
    [SWITCH_ARM] = "old master fenced, in case redoubt fails",
    [SWITCH_FAILOVER] = "failover requested",
    [SWITCH_PROMOTION] = "replica promoted",
    [SWITCH_EXPIRE] = "no replica promoted, making the Sentinel abort",
    [SWITCH_REASSIGN] = "the Sentinel does not answer, trying another one",
    [SWITCH_READ_ONLY] = "old master is read-only",
    [SWITCH_ANNOUNCE] = "Sentinels name the new master",
    [SWITCH_STEP_DOWN] =
	"old master replicates from the new one, its clients' connections are closed",
    [SWITCH_UNPAUSE] = "writes resumed",
    [SWITCH_REJOIN] = "old master replicates from the new one",
    [SWITCH_DISCONNECT] = "old connections closed",
    [SWITCH_REWRITE] = "old master's file has the replica role",
    [SWITCH_HOLD] = "old master demoted by the Sentinels",
};

static void describe_steps(struct action *a)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	const char *texts[STEPS_MAX];

	memcpy(texts, stage_texts, sizeof(texts));
	if (s->fence == FENCE_NONE)
		texts[SWITCH_ARM] = "old master prepared; no fence was raised";
	if (s->was_parked)
		texts[SWITCH_STEP_DOWN] =
		    "old master is read-only, its clients' connections are closed";
	steps_describe_done(a, s->target.count > 0 ? SWITCH_CHOOSE : SWITCH_CATCH_UP, texts);
}

void sentinel_switchover_checklist(const struct action *a, struct sheet_summary *out)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	const int64_t *done_ms = s->run.done_ms;

	summary_add_step(out, "Wait for the replicas and the Sentinel's next poll",
			 s->run.paused_ms != 0);
	summary_add_step(out, "Pause writes and sync the replicas", done_ms[SWITCH_DRAIN] != 0);
	summary_add_step(out, "Promote the replica",
			 done_ms[SWITCH_PROMOTION] != 0 || a->new_master_id != 0);
	summary_add_step(out, "Demote the old master",
			 done_ms[SWITCH_STEP_DOWN] != 0 || done_ms[SWITCH_HOLD] != 0);
	summary_add_step(out, "Resume writes",
			 done_ms[SWITCH_UNPAUSE] != 0 || s->run.released_ms != 0);
}

/* True if all other members of the group report a working replication link to `master`. */
static bool all_linked(const struct model *m, const struct group *g, const struct node *master)
{
	FOR_EACH_MEMBER(n, m, g)
		if (n != master &&
		    (server_last_role(n) != ROLE_REPLICA || !server_was_linked(n) ||
		     model_find_node(m, n->deployment_id, &n->info.master) != master))
			return false;
	return true;
}

/*
 * Reads the number of full resyncs from the new master's first INFO after all replicas have
 * connected.
 */
static void count_full_syncs(struct action *a, const struct model *m, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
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
	const struct sentinel_switchover *s = a->switchover->sentinel;
	size_t length;

	sentinel_priority_format_unrestored(&s->target, m, out, size);
	length = strlen(out);
	sentinel_timeout_format_unrestored(a, m, out + length, size - length);
}

void sentinel_switchover_describe_progress(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	char unrestored[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	count_full_syncs(a, m, now_ms);
	if (s->run.full_syncs > 0)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "resync",
			       "%lld replica%s needed a full resync", (long long)s->run.full_syncs,
			       s->run.full_syncs == 1 ? "" : "s");
	else if (s->run.full_syncs == 0)
		sheet_line_add(&a->sheet, HEALTH_OK, "resync", "no replica needed a full resync");
	sentinel_switchover_format_unrestored(a, m, unrestored, sizeof(unrestored));
	/* After an abort this line would not be updated again; the outcome lists what is left. */
	if (s->run.step >= SWITCH_CLEANUP && s->run.why[0] == '\0' && unrestored[0] != '\0')
		sheet_line_add(&a->sheet, HEALTH_WARNING, "settings", "%s", unrestored + 2);
	if (s->timeout.cannot_save)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "file",
			       "make the configuration directory of Sentinel %s writable, then run "
			       "SENTINEL FLUSHCONFIG on every Sentinel",
			       address_of(m, s->timeout.sentinel_id, addr));
	/* A master that is out of memory queues no transaction, and its clients already get errors. */
	if (s->requested_ms != 0 && !a->switchover->demotion.was_sent &&
	    action_reply_of(ANSWER_REFUSED, a->switchover->demotion.why).detail !=
		DETAIL_OUT_OF_MEMORY)
		sheet_line_add(
		    &a->sheet, HEALTH_WARNING, "clients",
		    "got the error READONLY while they waited: on each data node redoubt "
		    "needs " SWITCHOVER_QUIET_PERMISSIONS " (%s)",
		    a->switchover->demotion.why);
	client_impact_describe(a, m);
	describe_steps(a);
	if (sentinel_switchover_holds_writes(s))
		sheet_subject_add(&a->sheet, HEALTH_WARNING, ABOUT_WRITES, "wait for %.1f s",
				  (double)(now_ms - s->run.paused_ms) / 1000.);
}

/* --- result ----------------------------------------------------------------------------------- */

int64_t sentinel_switchover_waited_ms(const struct action *a)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	int64_t ms;

	if (s->run.why[0] != '\0')
		return !s->in_doubt && !s->run.maybe_demoted && s->run.paused_ms != 0 &&
			       s->run.released_ms != 0
			   ? s->run.released_ms - s->run.paused_ms
			   : FACT_UNKNOWN;
	/* If the clients could not be measured, use the duration of the write pause. */
	if (!client_impact_wait_ms(a, &ms) && s->run.done_ms[SWITCH_STEP_DOWN] != 0)
		ms = s->run.done_ms[SWITCH_STEP_DOWN] - s->run.done_ms[SWITCH_PAUSE];
	return ms;
}

bool sentinel_switchover_format_mismatch(const struct action *a, const struct model *m,
					 const struct node *master, char *out, size_t size)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *n = model_node(m, s->target.id);
	char addr[ENDPOINT_TEXT_BYTES];

	out[0] = '\0';
	if (s->target.id == 0 || s->target.is_automatic || n == master)
		return false;
	text_format(out, size, ", not %s as chosen", address_of(m, s->target.id, addr));
	return true;
}

bool sentinel_switchover_format_outcome(struct action *a, const struct model *m, char *out,
					size_t size)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	bool is_proved = steps_format_loss(a, m, out, size);
	char waited[SENTENCE_BYTES] = "", unrestored[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	client_impact_format(a, m, waited, sizeof(waited));
	sentinel_switchover_format_unrestored(a, m, unrestored, sizeof(unrestored));
	if (s->run.full_syncs == 0)
		loss_proof_append_resyncs(0, out, size);
	text_append(out, size, "%s%s%s", waited[0] != '\0' ? ", " : "", waited, unrestored);
	if (s->timeout.cannot_save)
		text_append(out, size,
			    "; Sentinel %s cannot save its configuration, and will forget the new "
			    "master at a restart",
			    address_of(m, s->timeout.sentinel_id, addr));
	return is_proved;
}
