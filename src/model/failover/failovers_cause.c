/* Finds out why an old master was replaced: it crashed, it hung, or it was cut off. */
#include "model/failover/failovers_store.h"

#define UPTIME_ROUNDING_MS 1000
/* A reply this slow indicates a server stall rather than network latency. */
#define STALLED_US 500000

static bool answers_promptly(const struct model *m, const struct node *n)
{
	return node_answers(n) && n->info.loading != 1 && n->link.rtt_us < STALLED_US &&
	       m->now_ms - n->info_at_ms <= m->late_after_ms;
}

/* The kernel accepts connections for a process that hangs, so a failed connection is no sign of a
 * hang. */
static void record_link_state(struct failover_record *f, const struct node *old)
{
	f->old_locked |= old->link.state == LINK_AUTH_ERROR && old->info_at_ms != 0 &&
			 f->step_ms[STEP_ROLE_MASTER] == 0;
	if (old->link.state != LINK_FAILED || old->info_at_ms == 0)
		return;
	f->old_unreachable = true;
	f->old_died |= old->link.cause == LINK_CAUSE_REFUSED;
}

/* True if redoubt saw a stall or a pause that explains why the Sentinels got no reply. */
static bool was_stalled(const struct failover_record *f, const struct node *old)
{
	int64_t flagged_ms = f->step_ms[STEP_SDOWN];

	if (flagged_ms == 0 || f->step_ms[STEP_ODOWN] == 0)
		return false;
	return old->link.resumed_ms >= flagged_ms || old->denials.paused_ms != 0;
}

void failover_fate_begin(const struct model *m, struct failover_record *f, const struct node *old)
{
	const struct group *g = model_group(m, f->group_id);

	f->old_heard = answers_promptly(m, old) && !was_stalled(f, old);
	f->old_was_replica = node_says_replica(old) && old->role_ms < f->step_ms[STEP_SDOWN];
	for (size_t i = 0; f->old_heard && g && i < g->view_count; i++)
		f->old_refused |= group_view_is_refused(&g->views[i]);
	record_link_state(f, old);
}

/* Uses the uptime to determine whether the old master's process survived the failover. Once it is
 * known to have survived, later restarts are ignored. */
static void record_survival(struct failover_record *f, const struct node *old)
{
	int64_t started_ms = old->info_at_ms - old->info.uptime_s * 1000;
	int64_t begin_ms = failover_begin_ms(f);

	if (f->gap_ms != 0 && f->gap_ms < begin_ms)
		begin_ms = f->gap_ms;
	f->old_lived = started_ms < begin_ms - UPTIME_ROUNDING_MS;
	f->old_died = !f->old_lived;
}

void failover_fate_settle(const struct model *m, struct failover_record *f)
{
	const struct node *old = node_get(m, f->old_master_id);
	int64_t promoted_ms = f->step_ms[STEP_ROLE_MASTER];

	if (!old || f->old_lived)
		return;
	record_link_state(f, old);
	/* With a short down-after, a hung master can still look responsive when the failover
	 * begins. Correct that if the next reply is slow or missing. */
	if (old->link.rtt_us >= STALLED_US ||
	    (old->link.state != LINK_UP && old->info_at_ms <= failover_begin_ms(f)))
		f->old_heard = false;
	if (promoted_ms != 0 && old->info_at_ms > promoted_ms && old->info.uptime_s != FACT_UNKNOWN)
		record_survival(f, old);
}

enum old_fate failover_old_fate(const struct failover_record *f)
{
	if (f->cause != CAUSE_CRASH)
		return FATE_NONE;
	if (f->logged_fate != FATE_NONE)
		return f->logged_fate;
	if (f->old_was_replica)
		return FATE_REPLICA;
	if (f->old_locked)
		return FATE_LOCKED;
	if (f->old_refused)
		return FATE_REFUSED;
	if (f->old_heard && f->step_ms[STEP_LOST] == 0)
		return FATE_CUT_OFF;
	if (f->old_lived)
		return f->old_unreachable ? FATE_UNREACHABLE : FATE_HUNG;
	return f->old_died ? FATE_CRASHED : FATE_OPEN;
}

static const struct {
	const char *name, *text;
} fates[FATE_COUNT] = {
    [FATE_NONE] = {"", ""},
    [FATE_OPEN] = {"down", "the old master had failed or was unreachable"},
    [FATE_CRASHED] = {"crash", "the old master crashed or was stopped"},
    [FATE_SHUT_DOWN] = {"shutdown", "the old master was shut down"},
    [FATE_CRASH_REPORT] = {"crash", "the old master crashed"},
    [FATE_KILLED] = {"crash", "the old master restarted; no shutdown is logged"},
    [FATE_SILENT] = {"silence", "the old master did not answer"},
    [FATE_HUNG] = {"hang", "the old master kept running, but stalled or was cut off: see its log"},
    [FATE_CUT_OFF] = {"partition", "the old master was cut off: it still answered redoubt"},
    [FATE_UNREACHABLE] = {"partition",
			  "the old master kept running, but its host was cut off or frozen"},
    [FATE_REFUSED] = {"refused",
		      "the old master refused the Sentinels: their password, or its disk was full"},
    [FATE_LOCKED] = {"password", "the old master refused redoubt's password"},
    [FATE_REPLICA] = {"replica", "the old master had become a replica, and refused writes"},
};

const char *old_fate_name(enum old_fate fate)
{
	return fates[fate].name;
}

const char *old_fate_text(enum old_fate fate)
{
	return fates[fate].text;
}

bool failover_is_switchover(const struct failover_record *f)
{
	int64_t lost_ms = f->step_ms[STEP_LOST], promoted_ms = f->step_ms[STEP_ROLE_MASTER];
	/* A switchover closes the old master's connections, and it answers again at once. */
	bool was_lost = lost_ms != 0 && (promoted_ms == 0 || lost_ms <= promoted_ms) &&
			(f->old_died || f->old_unreachable || !f->old_lived);

	if (f->cause != CAUSE_MANUAL && f->cause != CAUSE_REDOUBT)
		return false;
	return f->waited_ms != FACT_UNKNOWN ||
	       ((f->old_heard || (f->old_lived && f->kind == KIND_REPLICATION)) && !was_lost &&
		f->step_ms[STEP_ODOWN] == 0);
}

const char *failover_cause_words(const struct failover_record *f)
{
	if (failover_is_inferred(f))
		return "inferred";
	if (failover_is_switchover(f))
		return "switchover";
	if (f->cause == CAUSE_REDOUBT)
		return failover_cause_name(CAUSE_MANUAL);
	return f->cause == CAUSE_CRASH ? old_fate_name(failover_old_fate(f))
				       : failover_cause_name(f->cause);
}
