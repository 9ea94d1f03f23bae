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

enum loss_verdict copy_verdict(const struct data_set *old, const struct data_set *kept)
{
	const struct stream_position *fork = copy_fork(kept, old), *end, *change;
	bool lacks_keys = kept->keys < old->keys - old->expiring;
	int64_t bytes;

	if (old->kind == DATA_EMPTY && (!fork || kept->kind == DATA_EMPTY))
		return VERDICT_NO_LOSS;
	if (!fork)
		return old->keys > old->expiring && (kept->kind == DATA_EMPTY ||
						     (kept->began_empty && !old->is_untraced))
			   ? VERDICT_LOST
			   : VERDICT_NOT_KNOWN;
	end = data_set_reach(old, fork->stream);
	change = data_set_reach(old, old->changed_after.stream);
	if (change && change < end)
		return VERDICT_LOST;
	if (reaches(kept, old, true) ||
	    (old->last_write.stream == fork->stream &&
	     (fork->margin == MARGIN_ALL || (fork == kept->lineage && kept->is_original))))
		return VERDICT_NO_LOSS;
	bytes = end->offset - fork->offset - fork->margin;
	if (bytes <= old->rate * IN_FLIGHT_MS / 1000)
		return VERDICT_NOT_KNOWN;
	if (change == end && old->changed_after.offset >= fork->offset + fork->margin)
		return VERDICT_LOST;
	/* The missing bytes may be heartbeats, Pub/Sub or expiry. */
	return lacks_keys && old->rate == 0 && kept->changed_after.stream != kept->lineage[0].stream
		   ? VERDICT_LOST
		   : VERDICT_NOT_KNOWN;
}
