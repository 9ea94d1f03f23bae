#include "analysis/replication/loss_record.h"

#include "analysis/copies/copies.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/replication/data_loss.h"
#include "analysis/replication/loss_settled.h"
#include "base/number.h"
#include "model/lost_writes/lost_writes.h"
#include "model/lost_writes/stream_readers.h"
#include "model/replication/lag_meter.h"
#include "model/store.h"

/* A flush is shown only briefly: it is either intended or soon noticed. */
#define DELETED_SHOWN_MS 300000
/* If the write store has captured an old master's writes, it reports them within this time. */
#define STORE_REPORT_MS 2000

bool loss_was_busy(const struct data_set *set)
{
	return set->written_ms != 0 && set->at_ms - set->written_ms < LOSS_RECENT_MS;
}

/* True if +writes-lost reports the loss: a replaced master accepted these writes. */
static bool has_own_event(const struct model *m, const struct group *g)
{
	const struct failover_record *f = failover_latest(m, g);
	const struct kept_writes *k = f ? lost_writes_of_failover(m, f) : NULL;

	return f && f->verdict == VERDICT_LOST && g->loss.cause == LOSS_FAILOVER &&
	       g->loss.record.keys_after > 0 &&
	       (k ? lost_writes_some_gone(&k->facts) : f->old_wrote && f->discarded_ms != 0);
}

void loss_alert_begin(struct model *m, struct group *g, const struct node *master,
		      enum loss_cause cause, int64_t since_ms)
{
	struct data_loss loss;

	g->loss.cause = cause;
	g->loss.since_ms = since_ms;
	m->changed |= TOPIC_HEALTH;
	/* A hint is only a suspicion, so it gets no event. */
	if (cause < LOSS_HINT && data_loss_of(m, g, m->now_ms, &loss))
		model_event_of(m, master,
			       (struct event_args){
				   .kind = cause == LOSS_DELETED ? EVENT_FLUSHED : EVENT_DATA_LOST,
				   .what = has_own_event(m, g)     ? WHAT_SAME_LOSS
					   : cause == LOSS_RESTART ? WHAT_RESTART
								   : WHAT_ELSE,
				   .detail = loss.text + loss.summary_at,
				   .n = {loss.before, loss.now, (int64_t)loss.summary_len}});
}

void loss_alert_end(struct model *m, struct group *g, const char *reason)
{
	const struct node *master = node_get(m, g->master_id);

	if (master && g->loss.since_ms != 0 && g->loss.cause < LOSS_DELETED)
		model_node_event(m, EVENT_DATA_BACK, master, reason);
	g->loss.since_ms = 0;
	m->changed |= TOPIC_HEALTH;
}

bool loss_return_to_earlier(struct loss *l)
{
	if (l->earlier.verdict != VERDICT_LOST)
		return false;
	l->record = l->earlier;
	l->earlier = (struct loss_record){0};
	l->cause = l->record.is_restart ? LOSS_RESTART : LOSS_FAILOVER;
	l->since_ms = l->since_ms != 0 ? l->record.at_ms : 0;
	return true;
}

/* Makes room for a further loss. Only the largest earlier one is recognised if it is restored. */
static void keep_as_earlier(struct loss *l)
{
	struct loss_amount a = data_loss_amount(&l->record), b = data_loss_amount(&l->earlier);
	bool is_larger = a.keys != b.keys ? a.keys > b.keys : a.bytes >= b.bytes;

	if (is_larger)
		l->earlier = l->record;
	l->earlier.more_keys += is_larger ? b.keys : a.keys;
	l->earlier.more_bytes += is_larger ? b.bytes : a.bytes;
}

static bool has_stream_reader(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (node_answers(n) && stream_readers_other(&n->info, ""))
			return true;
	return false;
}

/* True while this redoubt, or one that ran before it, may still report that it has the writes. */
static bool awaits_write_store(const struct model *m, const struct group *g)
{
	const struct loss_record *r = &g->loss.record;
	const struct node *old = node_get(m, g->comeback.left_id);

	if (r->is_restart || r->keys_after == 0)
		return false;
	if (m->now_ms - g->loss.first_ms < LOSS_FIRST_REPLIES_MS && has_stream_reader(m, g))
		return true;
	return old && node_answers(old) && loss_was_busy(&r->lost) &&
	       m->now_ms - r->at_ms < STORE_REPORT_MS;
}

void loss_alert_update(struct model *m, struct group *g, const struct node *master)
{
	struct loss *l = &g->loss;
	struct loss_record *r = &l->record;

	loss_mark_captured(m, g);
	if (r->verdict == VERDICT_LOST && loss_captured(m, g) && !loss_return_to_earlier(l)) {
		if (r->is_announced)
			loss_alert_end(m, g, LOSS_END_WRITES_KEPT);
		r->is_announced = false;
	} else if (r->verdict == VERDICT_LOST && !r->is_announced && !awaits_write_store(m, g)) {
		r->is_announced = true;
		loss_alert_begin(m, g, master, r->is_restart ? LOSS_RESTART : LOSS_FAILOVER,
				 r->at_ms);
	}
	int64_t shown_ms = l->cause == LOSS_DELETED ? DELETED_SHOWN_MS : DATA_LOSS_ALERT_MS;

	if (l->since_ms != 0 && m->now_ms - l->since_ms > shown_ms)
		loss_alert_end(m, g,
			       "the data is not known to be back; its alert ends after an hour");
}

int64_t loss_initial_keys(const struct node *master, bool is_restart)
{
	const struct info_facts *f = &master->info;

	return is_restart && f->aof_enabled == 0 && f->keys_loaded >= 0 ? f->keys_loaded
									: master->copy.held.keys;
}

static bool is_same_loss(const struct loss_record *r, const struct data_set *old,
			 const struct stream_position *fork)
{
	return r->verdict == VERDICT_LOST &&
	       (fork ? fork->stream == r->fork.stream
		     : r->fork.stream == 0 && (copy_fork(old, &r->lost) || !old->is_original));
}

/* Returns how far the writes of `old` reach beyond the fork. */
static int64_t bytes_after(const struct data_set *old, const struct stream_position *fork)
{
	bool has_later_stream = old->last_write.stream != fork->stream &&
				old->changed_after.stream != old->lineage[0].stream;
	const struct stream_position *end =
	    has_later_stream ? data_set_reach(old, fork->stream) : &old->last_write;

	return max_i64(end->offset - fork->offset, 0);
}

/*
 * Dates the first write that a promoted replica lacks; 0: unknown. Its lag meter has the old master's
 * offsets over time. The write rate changes, so it dates only a write after the meter's last sample.
 */
static int64_t first_missing_ms(const struct node *master, const struct data_set *old,
				const struct stream_position *fork)
{
	const struct lag_meter *s = &master->lag_meter;
	const struct offset_mark *last = s->mark_count > 0 ? &s->marks[s->mark_count - 1] : NULL;
	int64_t bytes = bytes_after(old, fork);

	if (bytes == 0 || !last || last->at_ms > old->at_ms)
		return 0;
	if (fork->offset < last->offset)
		return lag_meter_passed_ms(s, fork->offset);
	if (old->rate <= 0 || bytes / old->rate >= DATA_LOSS_ALERT_MS / 1000)
		return 0;
	return max_i64(last->at_ms,
		       old->written_ms - (int64_t)(1000.0 * (double)bytes / (double)old->rate));
}

/* An old master may have hung while it was silent, and expires keys as it resumes. */
static void update_lost_set(const struct model *m, const struct group *g, struct loss_record *r,
			    const struct data_set *old)
{
	const struct node *left = model_node(m, g->comeback.left_id);
	int64_t written_ms = r->lost.written_ms;

	if (left && r->from_ms != 0 && written_ms != 0)
		r->is_span_open |=
		    written_ms < left->link.resumed_ms && left->link.resumed_ms <= old->written_ms;
	r->lost = *old;
	if (r->is_span_open)
		r->lost.written_ms = written_ms;
}

void loss_record_reduce(struct loss_record *r, const struct node *master)
{
	const struct data_set *kept = &master->copy.held;
	const struct stream_position *fork = copy_fork(kept, &r->lost);

	if (r->verdict != VERDICT_LOST || r->is_after_return || kept->kind != DATA_KEYS || !fork)
		return;
	bool reaches_further = r->fork.stream == 0 ||
			       (fork->stream == r->fork.stream && fork->offset > r->fork.offset);

	if (!reaches_further || fork->offset < 0)
		return;
	r->fork = *fork;
	r->bytes = bytes_after(&r->lost, fork);
	r->from_ms = first_missing_ms(master, &r->lost, fork);
	r->keys_after = kept->keys;
	r->is_remainder = true;
}

/* True if `old` is a later state of the recorded data. Without a fork, only its keys measure it. */
static bool adds_to_loss(const struct loss_record *r, const struct data_set *old,
			 const struct stream_position *fork)
{
	if (fork)
		return bytes_after(old, fork) > r->bytes;
	return !r->is_restart && old->keys > r->lost.keys && copy_fork(old, &r->lost) &&
	       old->written_ms > r->lost.written_ms;
}

void loss_record_verdict(struct model *m, struct group *g, const struct data_set *old,
			 enum loss_verdict verdict, bool is_restart)
{
	const struct node *master = node_get(m, g->master_id);
	const struct data_set *kept = &master->copy.held;
	const struct stream_position *fork = copy_fork(kept, old);
	struct loss_record *r = &g->loss.record;
	/* A master in a crash loop returns to the same snapshot, and loses other writes each time. */
	bool is_new = is_restart && old == &g->loss.served && verdict == VERDICT_LOST;
	/* The next master may lack the writes that were given back, which is a loss of its own. */
	bool follows_capture = old == &g->loss.served && !r->is_announced && loss_captured(m, g);
	bool is_same = !is_new && !follows_capture && is_same_loss(r, old, fork);
	bool is_shown = r->is_announced && !r->is_acknowledged;
	const struct kept_writes *k = is_restart ? NULL : lost_writes_latest_open(g, NULL);
	bool is_captured = k && fork && k->facts.lost_bytes == 0 &&
			   model_node_resolve(m, k->facts.new_master_id) == g->master_id;

	if (!is_new && g->loss.earlier.verdict == VERDICT_LOST &&
	    data_set_reach(&g->loss.earlier.lost, old->lineage[0].stream))
		return;
	if (is_same ? verdict != VERDICT_LOST || !adds_to_loss(r, old, fork)
		    : (is_shown || (g->loss.earlier.is_announced && !r->is_acknowledged)) &&
			  (verdict != VERDICT_LOST || is_captured))
		return;
	if (!is_same) {
		if (is_shown)
			keep_as_earlier(&g->loss);
		else if (r->is_acknowledged)
			g->loss.earlier = (struct loss_record){0};
		*r = (struct loss_record){
		    .verdict = verdict,
		    .at_ms = m->now_ms,
		    .keys_after =
			!fork && kept->began_empty ? 0 : loss_initial_keys(master, is_restart),
		    .is_restart = is_restart,
		    .is_unseen = old == &g->loss.served && g->loss.is_out_of_sight};
		if (fork && is_restart && g->loss.saved_ms != 0)
			r->from_ms = g->loss.saved_ms;
		else if (fork && !is_restart)
			r->from_ms = first_missing_ms(master, old, fork);
	}
	update_lost_set(m, g, r, old);
	r->fork = fork ? *fork : r->fork;
	r->bytes = fork ? bytes_after(old, fork) : 0;
	m->changed |= TOPIC_HEALTH;
}

/* While a server still has the data, the rescue matters more than the acknowledgement. */
void loss_acknowledge(struct model *m, const struct deployment *d, int64_t seconds)
{
	for (size_t i = 0; d && i < d->group_count; i++) {
		struct group *g = d->groups[i];
		struct loss_record *r = &g->loss.record;
		struct data_loss loss;

		if (seconds == 0 && r->is_acknowledged && m->now_ms < r->acked_until_ms) {
			r->is_acknowledged = false;
			g->loss.acknowledged = (struct stream_position){0};
			if (node_get(m, g->master_id) && m->now_ms - r->at_ms < DATA_LOSS_ALERT_MS)
				loss_alert_begin(m, g, node_get(m, g->master_id),
						 r->is_restart ? LOSS_RESTART : LOSS_FAILOVER,
						 r->at_ms);
			m->changed |= TOPIC_HEALTH;
		} else if (seconds > 0 && r->is_announced && !r->is_acknowledged &&
			   !data_loss_is_imminent(m, g, m->now_ms, &loss)) {
			r->is_acknowledged = true;
			g->loss.acknowledged = loss_branch(r);
			r->acked_until_ms = m->now_ms + seconds * 1000;
			loss_alert_end(m, g, "the loss was acknowledged");
		}
	}
}
