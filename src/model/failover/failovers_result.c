/* Derives the result of a failover: its times, its durations, its outcome and the writes that it
 * lost. */
#include <string.h>
#include <sys/param.h>

#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/copies/change_counter.h"
#include "model/failover/failovers.h"
#include "model/failover/failovers_store.h"
#include "model/lost_writes/lost_writes.h"
#include "model/replication/second_master.h"
#include "model/sentinel/unlisted.h"

int64_t failover_begin_ms(const struct failover_record *f)
{
	int64_t begin = 0;
	if (failover_is_inferred(f) && failover_replaced_ms(f) != 0)
		return failover_replaced_ms(f);
	for (int i = 0; i < STEP_COUNT; i++)
		if (f->step_ms[i] != 0 && (begin == 0 || f->step_ms[i] < begin))
			begin = f->step_ms[i];
	return begin;
}

int64_t failover_replaced_ms(const struct failover_record *f)
{
	const int64_t *at = f->step_ms;
	return at[STEP_ROLE_MASTER] != 0 ? at[STEP_ROLE_MASTER]
	       : at[STEP_PROMOTED] != 0  ? at[STEP_PROMOTED]
					 : at[STEP_SWITCHED];
}

int64_t failover_end_ms(const struct failover_record *f)
{
	int64_t end = 0;
	for (int i = 0; i < STEP_COUNT; i++)
		if (f->step_ms[i] > end)
			end = f->step_ms[i];
	return end;
}

bool failover_time_is_known(const struct failover_record *f, int64_t at_ms)
{
	if (at_ms == 0 || f->gap_ms == 0)
		return at_ms != 0;
	return failover_is_inferred(f) ? at_ms == failover_begin_ms(f) : at_ms <= f->gap_ms;
}

size_t failover_steps_in_order(const struct failover_record *f, enum failover_step out[STEP_COUNT])
{
	size_t count = 0;
	for (int i = 0; i < STEP_COUNT; i++) {
		if (!failover_time_is_known(f, f->step_ms[i]))
			continue;
		size_t at = count++;
		for (; at > 0 && f->step_ms[out[at - 1]] > f->step_ms[i]; at--)
			out[at] = out[at - 1];
		out[at] = (enum failover_step)i;
	}
	return count;
}

int64_t failover_spread_ms(const struct failover_record *f, enum failover_step s)
{
	return f->step_ms[s] != 0 ? f->step_last_ms[s] - f->step_ms[s] : 0;
}

bool failover_unwritable_is_limit(const struct failover_record *f)
{
	int64_t lost = f->step_ms[STEP_LOST], to = f->step_ms[STEP_ROLE_MASTER];
	bool ran_until_promotion = to != 0 && (lost == 0 || lost > to);
	bool has_start = f->step_ms[STEP_LAST_REPLY] != 0 || f->step_ms[STEP_TRY] != 0;

	return f->origin == FAILOVER_OBSERVED && f->kind != KIND_SENTINEL &&
	       f->waited_ms == FACT_UNKNOWN && ran_until_promotion && has_start;
}

bool failover_may_have_waited(const struct failover_record *f)
{
	return failover_unwritable_is_limit(f) && f->cause != CAUSE_REDOUBT;
}

/* A switchover pauses writes from its start, although the master still responds. */
int64_t failover_unwritable_from_ms(const struct failover_record *f)
{
	if (f->waited_ms != FACT_UNKNOWN || failover_is_inferred(f))
		return 0;
	if (f->origin == FAILOVER_LOGGED)
		return f->step_ms[STEP_LOST];
	int64_t last = f->step_ms[STEP_LAST_REPLY], asked = f->step_ms[STEP_TRY];
	return failover_unwritable_is_limit(f) && asked != 0 ? asked : last;
}

/* True if the old master accepted writes after the promotion. */
static bool old_took_writes(const struct failover_record *f)
{
	return f->stray_bytes != FACT_UNKNOWN && f->stray_bytes > REPL_PING_BYTES;
}

bool failover_old_answered(const struct failover_record *f)
{
	return f->kind == KIND_SENTINEL && f->cause >= CAUSE_MANUAL &&
	       f->step_ms[STEP_ROLE_MASTER] != 0 && f->step_ms[STEP_LAST_REPLY] == 0 &&
	       f->origin == FAILOVER_OBSERVED && (f->step_ms[STEP_LOST] == 0 || old_took_writes(f));
}

int64_t failover_unwritable_ms(const struct failover_record *f)
{
	int64_t from = failover_unwritable_from_ms(f), to = f->step_ms[STEP_ROLE_MASTER];
	if (f->waited_ms != FACT_UNKNOWN)
		return f->waited_ms;
	if (to == 0)
		return FACT_UNKNOWN;
	if (f->served_ms != 0)
		to = f->served_ms;
	if (from == 0)
		return failover_old_answered(f) && old_took_writes(f) ? 0 : FACT_UNKNOWN;
	return to > from ? to - from : 0;
}

/* Sentinels demote a master at its second INFO reply, 10 s after their switch. A hang delays that. */
#define DEMOTION_ON_TIME_MS 12000

/* For a failover that redoubt did not watch. */
static bool old_kept_running(const struct failover_record *f)
{
	int64_t switched_ms =
	    f->step_ms[f->step_ms[STEP_SWITCHED] != 0 ? STEP_SWITCHED : STEP_ROLE_MASTER];
	return f->cause == CAUSE_MANUAL && f->logged_fate == FATE_NONE && !f->old_died &&
	       !f->old_unreachable && f->demoted_ms != 0 &&
	       f->demoted_ms - switched_ms <= DEMOTION_ON_TIME_MS;
}

int64_t failover_two_masters_ms(const struct failover_record *f, int64_t now_ms)
{
	int64_t from = f->step_ms[STEP_ROLE_MASTER];
	if (f->kind != KIND_SENTINEL || from == 0 || f->step_ms[STEP_LOST] != 0 || f->gap_ms != 0)
		return FACT_UNKNOWN;
	if (f->origin == FAILOVER_OBSERVED && f->old_offset == FACT_UNKNOWN &&
	    (f->demoted_ms == 0 || f->cause == CAUSE_CRASH))
		return FACT_UNKNOWN;
	if (f->origin != FAILOVER_OBSERVED && !old_kept_running(f))
		return FACT_UNKNOWN;
	if (f->origin != FAILOVER_OBSERVED ? f->stray_bytes == 0
					   : f->waited_ms != FACT_UNKNOWN && !old_took_writes(f))
		return 0;
	int64_t to = f->demoted_ms != 0 ? f->demoted_ms : now_ms;
	/* The record is not updated after that time. */
	if (f->demoted_ms == 0 && f->over && to > f->over_ms + FAILOVER_LATE_MS)
		to = f->over_ms + FAILOVER_LATE_MS;
	return to > from ? to - from : 0;
}

/* A cluster's record opens when the master fails, even if no replica can replace it. */
static bool has_begun(const struct failover_record *f)
{
	for (int s = STEP_TRY; s < STEP_COUNT; s++)
		if (f->step_ms[s] != 0)
			return true;
	return false;
}

static const char *failover_time_word(enum failover_origin origin)
{
	return origin == FAILOVER_INFERRED_BEFORE  ? "before"
	       : origin == FAILOVER_INFERRED_AFTER ? "after"
						   : "at";
}

void failover_outcome_text(const struct failover_record *f, char *out, size_t size)
{
	const char *why = abort_cause_text(f->abort_cause);
	if (!f->over)
		text_format(out, size,
			    has_begun(f) ? "running" : "no replica has been promoted yet");
	else if (failover_end_is_unknown(f))
		text_format(out, size, "unknown: it may have been carried out, or still be");
	else if (f->step_ms[STEP_ABORTED] != 0)
		text_format(out, size, "aborted: %s", why);
	else if (failover_is_inferred(f))
		text_format(out, size, "%s was promoted %s this time", f->new_master,
			    failover_time_word(f->origin));
	else if (f->origin == FAILOVER_LOGGED && f->leader[0] == '\0' &&
		 failover_replaced_ms(f) != 0)
		text_format(out, size, "%s was promoted", f->new_master);
	else if (f->endpoints == FOLLOW_PENDING)
		text_format(out, size, "%s is master, but the endpoint does not lead to it",
			    f->new_master);
	else if (f->step_ms[STEP_ENDED] != 0)
		text_format(out, size, "ended, %s is master%s%s",
			    f->new_master[0] != '\0' ? f->new_master : "(unknown)",
			    why[0] != '\0' ? ", but " : "", why);
	else if (f->step_ms[STEP_SWITCHED] != 0 || f->step_ms[STEP_ROLE_MASTER] != 0)
		text_format(out, size, "%s is master, its end was not seen%s%s", f->new_master,
			    why[0] != '\0' ? ": " : "", why);
	else
		text_format(out, size, "its end was not seen%s%s", why[0] != '\0' ? ": " : "", why);
}

/* --- lost writes ------------------------------------------------------------------------------ */

/* Estimates the writes lost in a failover: those that were never replicated, and those that the old
 * master accepted after the promotion. They have an upper limit only if it exited in redoubt's sight,
 * or if the same process later shows its final offset. */

/* If the write store has captured lost writes, it reports them within this time. */
#define STORE_REPORT_MS 2000
/* A smaller offset difference may be only PINGs and Sentinel hello messages. */
#define MISSED_MIN_BYTES 1000

/* Records how many bytes were written to the old master after the promotion. */
static void update_stray_bytes(struct failover_record *f, const struct node *old,
			       const struct node *promoted)
{
	int64_t bytes;

	if ((f->kind != KIND_SENTINEL && !f->old_wrote) || f->demoted_ms != 0 ||
	    f->discarded_ms != 0 || old->info_at_ms < f->step_ms[STEP_ROLE_MASTER] ||
	    old->info.role != ROLE_MASTER)
		return;
	bytes = stray_bytes(old, promoted);
	if (bytes > f->stray_bytes)
		f->stray_bytes = bytes;
}

/* Returns the time of the old master's last poll whose writes the promoted replica has, or 0. */
static int64_t last_replicated_poll_ms(const struct node *old, const struct node *promoted)
{
	const struct lag_meter *s = &promoted->lag_meter;
	int64_t offset = promoted->info.second_repl_offset - 1;

	if (old->info.master_repl_offset <= offset)
		return old->info_at_ms;
	for (size_t i = s->master_id == old->id ? s->mark_count : 0; i-- > 0;)
		if (s->marks[i].offset <= offset)
			return s->marks[i].at_ms;
	return 0;
}

/* Estimates the unreplicated bytes: the old master's last known offset, plus its estimated writes
 * until the crash, minus the offset of the promotion (second_repl_offset). */
static void estimate_crash_loss(const struct group *g, struct failover_record *f,
				const struct node *old, const struct node *promoted)
{
	int64_t lost_ms = f->step_ms[STEP_LOST], bytes;
	const struct info_facts *old_info = &old->info, *new_info = &promoted->info;
	bool has_old_offset = old->info_at_ms != 0 && old->info_at_ms <= lost_ms &&
			      old_info->master_repl_offset != FACT_UNKNOWN;
	bool continues_old =
	    new_info->second_repl_offset > 0 && strcmp(old_info->replid, new_info->replid2) == 0;

	if (lost_ms == 0 || f->crash_bytes != FACT_UNKNOWN || !has_old_offset || !continues_old)
		return;
	bytes = old_info->master_repl_offset - (new_info->second_repl_offset - 1);
	if (bytes >= MISSED_MIN_BYTES && ((g && g->comeback.looks_before > 0) ||
					  (new_info->keys >= 0 && new_info->keys < old_info->keys)))
		f->missed_bytes = bytes;
	f->replicated_ms = max_i64(f->replicated_ms, last_replicated_poll_ms(old, promoted));
	f->old_closed =
	    !old->link.fell_silent && !old->link.lost_with_all && !node_is_out_of_sight(old);
	if (old->link.lost_with_all)
		return;
	if (old->repl_rate_bytes_s > 0)
		bytes +=
		    (int64_t)(old->repl_rate_bytes_s * (double)(lost_ms - old->info_at_ms) / 1000.);
	f->crash_bytes = bytes > 0 ? bytes : 0;
}

void failover_settle_loss(const struct model *m, struct failover_record *f)
{
	const struct node *old = node_get(m, f->old_master_id),
			  *promoted = node_get(m, f->new_master_id);

	if (!old || !promoted || f->step_ms[STEP_ROLE_MASTER] == 0)
		return;
	update_stray_bytes(f, old, promoted);
	estimate_crash_loss(model_group(m, f->group_id), f, old, promoted);
}

bool failover_missed_writes(const struct failover_record *f)
{
	return f->missed_bytes > 0 && f->old_died && (f->verdict == VERDICT_LOST || f->missed_told);
}

int64_t failover_lost_bytes(const struct failover_record *f)
{
	bool has_exited_in_sight = f->old_closed && !f->old_lived;

	if (f->origin == FAILOVER_LOGGED)
		return f->stray_bytes;
	if (!has_exited_in_sight || f->old_wrote)
		return f->final_bytes;
	return f->crash_bytes == FACT_UNKNOWN ? FACT_UNKNOWN
					      : f->crash_bytes + max_i64(f->stray_bytes, 0);
}

/* --- writes discarded by the old master's resync ---------------------------------------------- */

/* Detects writes by rdb_changes_since_last_save, which ignores Sentinel messages. After a restart
 * that counter includes the loaded data, so the first value is only a baseline. */
static void detect_old_master_writes(struct failover_record *f, const struct node *old,
				     const struct node *promoted)
{
	int64_t changes = old->info.rdb_changes_since_last_save;
	int64_t bytes = promoted ? stray_bytes(old, promoted) : FACT_UNKNOWN;
	bool has_restarted = f->old_died && old->link.since_ms > f->old_changes_ms;

	/* The changes may date from before the promotion. They count as lost only if the old
	 * master's stream went past the promotion's offset. */
	if (!has_restarted && f->old_changes != FACT_UNKNOWN && changes > f->old_changes &&
	    !change_counter_may_be_expiry(old, f->old_changes_ms) &&
	    (bytes == FACT_UNKNOWN ? f->old_changes_ms != 0 : bytes > REPL_PING_BYTES)) {
		f->old_wrote = true;
		if (f->old_changes_ms != 0 && change_counter_expiry(&old->info) == 0)
			f->stray_changes = MAX(f->stray_changes, 0) + changes - f->old_changes;
	}
	if (bytes == FACT_UNKNOWN && promoted &&
	    promoted->info_at_ms < f->step_ms[STEP_ROLE_MASTER])
		return;
	f->old_changes = old->info.loading == 1 ? FACT_UNKNOWN : changes;
	f->old_changes_ms = old->info_at_ms;
}

static bool is_replaced_process(const struct failover_record *f, const struct node *old)
{
	int64_t begin_ms = failover_begin_ms(f);
	bool was_seen_as_master = f->old_offset != FACT_UNKNOWN || f->old_changes_ms != 0;

	return was_seen_as_master && f->old_lived && old->restarts.last_ms <= begin_ms &&
	       !node_may_have_started_since(old, begin_ms);
}

/* A demoted master keeps its offset until its resync. A partial one keeps its id as replid2. */
static void note_final_offset(struct failover_record *f, const struct node *old,
			      const struct node *promoted)
{
	if (f->final_bytes != FACT_UNKNOWN || !promoted || !node_says_master(promoted) ||
	    old->info.role != ROLE_REPLICA || !is_replaced_process(f, old))
		return;
	const struct info_facts *ours = &old->info, *theirs = &promoted->info;

	if (!replid_is_set(theirs->replid2))
		return;
	int64_t bytes = FACT_UNKNOWN;

	if (strcmp(ours->replid, theirs->replid2) == 0)
		bytes = stray_bytes(old, promoted);
	else if (strcmp(ours->replid2, theirs->replid2) == 0 &&
		 strcmp(ours->replid, theirs->replid) == 0)
		bytes = 0;
	if (bytes >= max_i64(f->stray_bytes, 0))
		f->final_bytes = bytes;
}

void failover_old_master_said(const struct model *m, struct failover_record *f,
			      const struct node *old)
{
	const struct node *promoted = node_get(m, f->new_master_id);
	const struct group *g = model_group(m, f->group_id);

	if (f->step_ms[STEP_ROLE_MASTER] == 0)
		return;
	note_final_offset(f, old, promoted);
	if (f->discarded_ms != 0)
		return;
	if (old->info.role == ROLE_MASTER && f->over && g &&
	    failover_same_node(m, g->master_id, old->id)) {
		f->old_wrote = false; /* the old master is master again, so its writes are safe */
		return;
	}
	if (old->info.role == ROLE_MASTER && f->demoted_ms == 0) {
		detect_old_master_writes(f, old, promoted);
		failover_settle_loss(m, f);
		return;
	}
	f->discarded_ms = m->now_ms;
	if (f->step_ms[STEP_LOST] == 0 && f->demoted_ms == 0)
		failover_note_demotion(m, f, old);
}

bool failover_discarded(const struct model *m, const struct failover_record *f)
{
	return f->old_wrote && f->loss_told && !lost_writes_of_failover(m, f) &&
	       (f->verdict == VERDICT_LOST || f->verdict == VERDICT_UNJUDGED);
}

char *failover_discarded_words(const struct failover_record *f,
			       char out[static FAILOVER_LOSS_BYTES])
{
	char bytes[UNITS_BYTES];

	if (f->final_bytes > 0)
		text_format(out, FAILOVER_LOSS_BYTES, "up to %s of writes",
			    units_bytes(f->final_bytes, bytes));
	else if (f->stray_bytes > 0)
		text_format(out, FAILOVER_LOSS_BYTES, "at least %s of writes",
			    units_bytes(f->stray_bytes, bytes));
	else
		text_format(out, FAILOVER_LOSS_BYTES, "writes");
	return out;
}

static void log_loss(struct model *m, const struct failover_record *f, enum event_what what,
		     const char *detail)
{
	model_event(m, &(struct event_args){.kind = EVENT_WRITES_LOST,
					    .what = what,
					    .deployment_id = f->deployment_id,
					    .node_id = model_node_resolve(m, f->old_master_id),
					    .group_id = f->group_id,
					    .subject = f->name,
					    .addr = f->old_master,
					    .detail = detail});
	m->changed |= TOPIC_HEALTH;
}

void failover_tell_loss(struct model *m, struct failover_record *f)
{
	char amount[FAILOVER_LOSS_BYTES], detail[FAILOVER_LOSS_BYTES + ENDPOINT_TEXT_BYTES + 60];

	if (failover_missed_writes(f) && !f->missed_told) {
		f->missed_told = true;
		text_format(detail, sizeof(detail),
			    "at least %s of writes to %s never reached the new master",
			    units_bytes(f->missed_bytes, amount), f->old_master);
		log_loss(m, f, WHAT_SAME_LOSS, detail);
	}
	if (f->loss_told || f->discarded_ms == 0 || m->now_ms - f->discarded_ms < STORE_REPORT_MS)
		return;
	f->loss_told = true;
	/* If the write store captured the writes, it reports them. Clear the flag, so that they are
	 * not reported here after the store's entry is dropped. */
	f->old_wrote = failover_discarded(m, f);
	if (!f->old_wrote)
		return;
	text_format(detail, sizeof(detail), "%s to %s are lost",
		    failover_discarded_words(f, amount), f->old_master);
	log_loss(m, f, WHAT_ELSE, detail);
}
