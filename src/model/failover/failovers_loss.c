/* What a failover costs in writes: those that the new master never had, and those that the old one took beside it. */
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/failover/failovers_store.h"
#include "model/lost_writes/lost_writes.h"
#include "model/replication/second_master.h"

/* A keeper that has the writes says so within this time. */
#define KEEPER_TELLS_MS 2000
/* Fewer bytes may be pings and the Sentinels' messages that were on their way. */
#define MISSED_LEAST_BYTES 1000

/* What was written to the old master after the new one began a history of its own. */
static void take_stray(struct failover_record *f, const struct node *old, const struct node *now)
{
	int64_t bytes;

	if ((f->kind != KIND_SENTINEL && !f->old_wrote) || f->demoted_ms != 0 ||
	    f->discarded_ms != 0 || old->info_at_ms < f->step_ms[STEP_ROLE_MASTER] ||
	    old->info.role != ROLE_MASTER)
		return;
	bytes = stray_bytes(old, now);
	if (bytes > f->stray_bytes)
		f->stray_bytes = bytes;
}

/* The old master's last word before it was lost, and what it could take until then, against the offset at which the new
 * one began (server.c: second_repl_offset). */
static void take_crash(const struct group *g, struct failover_record *f, const struct node *old,
		       const struct node *now)
{
	int64_t lost_ms = f->step_ms[STEP_LOST], bytes;
	const struct info_facts *was = &old->info, *is = &now->info;

	if (lost_ms == 0 || f->crash_bytes != FACT_UNKNOWN || old->info_at_ms == 0 ||
	    old->info_at_ms > lost_ms || was->master_repl_offset == FACT_UNKNOWN ||
	    is->second_repl_offset <= 0 || strcmp(was->replid, is->replid2) != 0)
		return;
	bytes = was->master_repl_offset - (is->second_repl_offset - 1);
	if (bytes >= MISSED_LEAST_BYTES &&
	    ((g && g->comeback.looks_before > 0) || (is->keys >= 0 && is->keys < was->keys)))
		f->missed_bytes = bytes;
	if (old->repl_rate_bytes_s > 0)
		bytes +=
		    (int64_t)(old->repl_rate_bytes_s * (double)(lost_ms - old->info_at_ms) / 1000.);
	f->crash_bytes = bytes > 0 ? bytes : 0;
}

void failover_settle_loss(const struct model *m, struct failover_record *f)
{
	const struct node *old = node_get(m, f->old_master_id),
			  *now = node_get(m, f->new_master_id);

	if (!old || !now || f->step_ms[STEP_ROLE_MASTER] == 0)
		return;
	take_stray(f, old, now);
	take_crash(model_group(m, f->group_id), f, old, now);
}

bool failover_missed_writes(const struct failover_record *f)
{
	return f->missed_bytes > 0 && f->old_died;
}

int64_t failover_lost_bytes(const struct failover_record *f)
{
	if (f->crash_bytes == FACT_UNKNOWN)
		return f->stray_bytes;
	return f->crash_bytes + (f->stray_bytes > 0 ? f->stray_bytes : 0);
}

/* --- writes that are thrown away ------------------------------------------------------------------ */

/* Only changed keys count here, not the Sentinels' messages. A new process starts its count with what it has loaded. */
static void take_changes(struct failover_record *f, const struct node *old, const struct node *now)
{
	int64_t changes = old->info.rdb_changes_since_last_save;
	int64_t bytes = now ? stray_bytes(old, now) : FACT_UNKNOWN;
	bool is_new = f->old_died && old->link.since_ms > f->old_changes_ms;

	/* Writes from before the promotion have reached the new master, unless the old master's stream went further. */
	if (!is_new && f->old_changes != FACT_UNKNOWN && changes > f->old_changes &&
	    (bytes == FACT_UNKNOWN ? f->old_changes_ms != 0 : bytes > REPL_PING_BYTES))
		f->old_wrote = true;
	if (bytes == FACT_UNKNOWN && now && now->info_at_ms < f->step_ms[STEP_ROLE_MASTER])
		return;
	f->old_changes = old->info.loading == 1 ? FACT_UNKNOWN : changes;
	f->old_changes_ms = old->info_at_ms;
}

void failover_old_master_said(const struct model *m, struct failover_record *f,
			      const struct node *old)
{
	const struct node *now = node_get(m, f->new_master_id);
	const struct group *g = model_group(m, f->group_id);

	if (f->step_ms[STEP_ROLE_MASTER] == 0 || f->discarded_ms != 0)
		return;
	if (old->info.role == ROLE_MASTER && f->over && g &&
	    failover_same_node(m, g->master_id, old->id)) {
		f->old_wrote = false; /* it is the master again, so its writes stay */
		return;
	}
	if (old->info.role == ROLE_MASTER && f->demoted_ms == 0) {
		take_changes(f, old, now);
		failover_settle_loss(m, f);
		return;
	}
	f->discarded_ms = m->now_ms;
	if (f->step_ms[STEP_LOST] == 0 && f->demoted_ms == 0)
		f->demoted_ms = m->now_ms;
}

bool failover_discarded(const struct model *m, const struct failover_record *f)
{
	return f->old_wrote && f->loss_told && !lost_writes_of_failover(m, f);
}

char *failover_discarded_words(const struct failover_record *f,
			       char out[static FAILOVER_LOSS_BYTES])
{
	char bytes[UNITS_BYTES];

	if (f->stray_bytes > 0)
		text_format(out, FAILOVER_LOSS_BYTES, "up to %s of writes",
			    units_bytes(f->stray_bytes, bytes));
	else
		text_format(out, FAILOVER_LOSS_BYTES, "writes");
	return out;
}

static void say_lost(struct model *m, const struct failover_record *f, const char *detail)
{
	model_event(m, &(struct event_args){.kind = EVENT_WRITES_LOST,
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
	char words[FAILOVER_LOSS_BYTES], detail[FAILOVER_LOSS_BYTES + ENDPOINT_TEXT_BYTES + 60];

	if (failover_missed_writes(f) && !f->missed_told) {
		f->missed_told = true;
		text_format(detail, sizeof(detail),
			    "about %s of writes to %s never reached the new master",
			    units_bytes(f->missed_bytes, words), f->old_master);
		say_lost(m, f, detail);
	}
	if (f->loss_told || f->discarded_ms == 0 || m->now_ms - f->discarded_ms < KEEPER_TELLS_MS)
		return;
	f->loss_told = true;
	/* A keeper answers for them, also when its entry is gone. */
	f->old_wrote = failover_discarded(m, f);
	if (!f->old_wrote)
		return;
	text_format(detail, sizeof(detail), "%s to %s are lost", failover_discarded_words(f, words),
		    f->old_master);
	say_lost(m, f, detail);
}
