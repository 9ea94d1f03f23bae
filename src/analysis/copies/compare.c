/* Compares data sets; see copies.h. */
#include "analysis/copies/copies.h"

static bool reaches(const struct data_set *a, const struct data_set *b, bool is_exact)
{
	const struct stream_position *reach = data_set_reach(a, b->last_write.stream);
	int64_t in_flight = b->is_original && b->is_open ? a->rate * IN_FLIGHT_MS / 1000 : 0;

	if (!reach || (b->is_outdated && !a->is_outdated && !a->is_live))
		return false;
	return b->last_write.offset - reach->offset <= (is_exact ? 0 : reach->margin + in_flight);
}

/* True if the empty set is a later state of `other`: clients deleted the keys. */
static bool was_flushed(const struct data_set *empty, const struct data_set *other)
{
	return reaches(empty, other, true) && !reaches(other, empty, true);
}

static bool contains(const struct data_set *a, const struct data_set *b, bool is_exact)
{
	if (b->kind == DATA_EMPTY)
		return a->kind == DATA_EMPTY || !was_flushed(b, a);
	/* Keys with a TTL also vanish without a write. */
	if (a->kind == DATA_EMPTY && (b->keys == 0 || b->keys > b->expiring))
		return was_flushed(a, b);
	return reaches(a, b, is_exact);
}

const struct stream_position *copy_fork(const struct data_set *a, const struct data_set *b)
{
	for (size_t i = 0; i < a->depth; i++)
		if (data_set_reach(b, a->lineage[i].stream))
			return &a->lineage[i];
	return NULL;
}

static bool have_diverged(const struct data_set *a, const struct data_set *b)
{
	if (a->kind != DATA_KEYS || b->kind != DATA_KEYS)
		return false;
	if (copy_fork(a, b))
		return a->last_write.stream != b->last_write.stream;
	/* Different ids alone prove nothing, because servers forget their earlier ids. */
	return (a->began_empty || b->began_empty) && !a->is_untraced && !b->is_untraced;
}

enum copy_order copy_compare(const struct data_set *a, const struct data_set *b)
{
	bool has_b = contains(a, b, false), has_a = contains(b, a, false);

	if (has_b)
		return has_a ? COPY_EQUAL : COPY_NEWER;
	if (has_a)
		return COPY_OLDER;
	return have_diverged(a, b) ? COPY_DIVERGED : COPY_UNKNOWN;
}

bool copy_covers(const struct data_set *a, const struct data_set *b)
{
	return contains(a, b, false);
}

bool copy_covers_exactly(const struct data_set *a, const struct data_set *b)
{
	return contains(a, b, true);
}

bool copy_needs_choice(const struct data_set *a, const struct data_set *b)
{
	return a->kind == DATA_KEYS && b->kind == DATA_KEYS && !copy_covers(a, b) &&
	       !copy_covers(b, a);
}

static int64_t weight(const struct data_set *set)
{
	return set->kind == DATA_KEYS ? 1 + set->keys : set->kind == DATA_UNKNOWN;
}

int copy_prefer(const struct data_set *a, const struct data_set *b)
{
	bool has_b = copy_covers(a, b), has_a = copy_covers(b, a);

	if (has_a || has_b)
		return has_b - has_a;
	return (weight(a) > weight(b)) - (weight(a) < weight(b));
}

struct copy_gap copy_gap_of(const struct data_set *lost, const struct data_set *kept)
{
	const struct stream_position *fork = copy_fork(kept, lost);
	struct copy_gap gap = {fork != NULL, FACT_UNKNOWN, FACT_UNKNOWN};

	if (!fork || fork->offset < 0 || lost->kind == DATA_UNKNOWN)
		return gap;
	if (fork->stream == lost->last_write.stream && lost->last_write.offset > fork->offset)
		gap.bytes = lost->last_write.offset - fork->offset;
	if (kept->written_ms != 0 && lost->written_ms > kept->written_ms && copy_covers(lost, kept))
		gap.span_ms = lost->written_ms - kept->written_ms;
	return gap;
}

/* Without replicas, or after a restart from an AOF, two sets share no replication id. */
static enum loss_verdict judge_unrelated(const struct data_set *old, const struct data_set *kept,
					 struct loss_evidence e)
{
	bool began_empty = kept->kind == DATA_EMPTY || (kept->began_empty && !old->is_untraced);

	if (e.may_be_copied && old->kind != DATA_EMPTY)
		return VERDICT_NOT_KNOWN;
	if (e.replaced_ms != 0 && old->changed_after.stream != 0 && old->written_ms > e.replaced_ms)
		return VERDICT_LOST;
	if (old->kind == DATA_EMPTY)
		return VERDICT_NO_LOSS;
	if (e.lacks_keys || (began_empty && old->keys + e.lasting_keys > old->expiring))
		return VERDICT_LOST;
	return e.is_saved && kept->keys == old->keys ? VERDICT_NO_LOSS : VERDICT_NOT_KNOWN;
}

/* True if a client has changed the set's keys in a stream that began after `stream` ended. */
static bool has_changed_after_stream(const struct data_set *set, int64_t stream)
{
	for (size_t i = 0; i < set->depth && set->lineage[i].stream != stream; i++)
		if (set->lineage[i].stream == set->changed_after.stream)
			return true;
	return false;
}

static enum loss_verdict judge_related(const struct data_set *old, const struct data_set *kept,
				       struct loss_evidence e)
{
	const struct stream_position *fork = copy_fork(kept, old),
				     *end = data_set_reach(old, fork->stream);
	int64_t bytes = end->offset - fork->offset - fork->margin;
	/* The missing bytes alone may be heartbeats, Pub/Sub or expiry. */
	bool lacks_change = old->changed_after.stream == fork->stream &&
			    old->changed_after.offset >= fork->offset + fork->margin;
	bool lacks_keys = kept->keys < old->keys - old->expiring && old->rate == 0 &&
			  kept->changed_after.stream != kept->lineage[0].stream;

	if (old->kind == DATA_EMPTY && kept->kind == DATA_EMPTY)
		return VERDICT_NO_LOSS;
	/* The fork is in the last stream that both share, so `kept` lacks all later ones. */
	if (has_changed_after_stream(old, fork->stream))
		return VERDICT_LOST;
	if (reaches(kept, old, true) ||
	    (old->last_write.stream == fork->stream &&
	     (fork->margin == MARGIN_ALL || (fork == kept->lineage && kept->is_original))))
		return VERDICT_NO_LOSS;
	if (e.is_unsaved ||
	    ((lacks_change || lacks_keys) && bytes > old->rate * IN_FLIGHT_MS / 1000))
		return VERDICT_LOST;
	return e.is_saved ? VERDICT_NO_LOSS : VERDICT_NOT_KNOWN;
}

enum loss_verdict copy_verdict(const struct data_set *old, const struct data_set *kept,
			       struct loss_evidence e)
{
	enum loss_verdict seen =
	    copy_fork(kept, old) ? judge_related(old, kept, e) : judge_unrelated(old, kept, e);

	return seen == VERDICT_NO_LOSS && e.is_unseen ? VERDICT_NOT_KNOWN : seen;
}
