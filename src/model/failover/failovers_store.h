/* Write access to the failover records, for the files that track failovers, the probe and the import of the history. */
#ifndef FAILOVER_FAILOVERS_STORE_H
#define FAILOVER_FAILOVERS_STORE_H

#include "model/failover/failovers.h"
#include "model/store.h"

/* Late words: a Sentinel's switch, the old master's demotion (8 to 20 s after the promotion). */
#define FAILOVER_LATE_MS 60000

/* --- the store (failovers.c) --- */
/* By age, 0 the newest; NULL past the oldest. */
struct failover_record *failover_recent(const struct model *m, size_t age);
/* Running, or over for less than FAILOVER_LATE_MS. */
bool failover_is_live(const struct model *m, const struct failover_record *f);
/* A blank record of the group, which is not in the store. */
void failover_init(const struct model *m, struct failover_record *f, const struct group *g);
/* A record of the group as it is now: members, offsets, and what is known of the loss of its master. */
struct failover_record *failover_open(struct model *m, const struct group *g, uint32_t old_master_id,
				      enum failover_cause cause);
/* Dates the promotion of g's master in the newest gap, and records it if no Sentinel's event did. */
void failover_date_in_gap(struct model *m, const struct group *g, int64_t at_ms, enum failover_origin origin);
void failover_drop(struct model *m, struct failover_record *f);
/* A word of a step. The earliest is the step's time. */
void failover_note(struct model *m, struct failover_record *f, enum failover_step step, int64_t at_ms);
/* The new master says so now; the old one may have stepped down before. */
void failover_note_demotion(const struct model *m, struct failover_record *f, const struct node *old);
void failover_note_master(struct model *m, struct failover_record *f);
/* sdown, odown, announced: each observer counts once. */
void failover_said(struct model *m, struct failover_record *f, enum failover_step step, uint32_t by,
		   int64_t at_ms);
/* Blank ones; the pointers hold until the next. */
struct failover_observer *failover_observer_add(struct failover_record *f);
struct failover_replica *failover_replica_add(struct failover_record *f);
/* The one of the node, or NULL where no further one is told apart. */
struct failover_observer *failover_observer(const struct model *m, struct failover_record *f,
					    uint32_t node_id);
struct failover_replica *failover_replica(const struct model *m, struct failover_record *f,
					  uint32_t node_id);
void failover_replica_done(struct model *m, struct failover_record *f, struct failover_replica *r);
void failover_set_new_master(const struct model *m, struct failover_record *f, const struct node *n);
void failover_finish(struct model *m, struct failover_record *f, enum failover_step step,
		     enum abort_cause cause); /* STEP_COUNT: over without a word */
void failover_set_abort(struct failover_record *f, enum abort_cause c);
bool failover_announced_by(const struct model *m, const struct failover_record *f, uint32_t id);
bool failover_same_node(const struct model *m, uint32_t a, uint32_t b);

/* --- what it costs (failovers_result.c) --- */
void failover_settle_loss(const struct model *m, struct failover_record *f);
/* The old master has just answered INFO, perhaps long after the failover. */
void failover_old_master_said(const struct model *m, struct failover_record *f, const struct node *old);
/* Makes the event of writes that were thrown away, when it is due. */
void failover_tell_loss(struct model *m, struct failover_record *f);

/* --- what was wrong with the old master (failovers_cause.c) --- */
void failover_fate_begin(const struct model *m, struct failover_record *f, const struct node *old);
void failover_fate_settle(const struct model *m, struct failover_record *f);

/* --- who started it (failovers_cause.c) --- */
void failovers_seek_starters(struct model *m);
void failovers_take_starters(struct model *m, const struct observation *obs, const struct node *n);
void failover_starter_expire(struct model *m, struct failover_record *f);

/* --- with Sentinels (failovers_sentinel.c) --- */
void failover_sentinel_settle(struct model *m, struct failover_record *f, const struct node *n,
			      enum question q);
void failover_sentinel_expire(struct model *m, struct failover_record *f);
/* redoubt has promoted n itself, in a direct switchover. No Sentinel will lead that failover. */
void failover_sentinel_bypassed(struct model *m, const struct group *g, const struct node *n);

/* --- clusters and plain sets (failovers_members.c) --- */
void failover_members_cue(struct model *m, struct node *n);
void failover_members_settle(struct model *m, struct failover_record *f, const struct node *n,
			     const struct observation *obs);
/* n seems to have been reset: withdraws a promotion that was only a symptom of that. */
void failover_members_rejoined(struct model *m, const struct node *n);
void failover_members_expire(struct model *m, struct failover_record *f);
void failover_members_master_changed(struct model *m, struct group *g, struct node *was, struct node *now);
void failover_members_fail(struct model *m, enum event_kind kind, struct node *n);
void failover_free_arrays(struct failover_record *f);

#endif
