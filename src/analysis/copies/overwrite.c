#include "analysis/copies/overwrite.h"

#include <string.h>

/* The allowance for writes in flight is at least one packet, even at an unknown write rate. */
#define PACKET_BYTES 1500
/* Smaller data sets change by half in ordinary use. */
#define FLUSHED_KEYS_MIN 100

/* True if `kept` has the whole stream from which the replica `copy` may have received more. */
static bool has_whole_stream(const struct copy *kept, const struct copy *copy)
{
	const struct stream_position *reach =
	    data_set_reach(&kept->survives, copy->held.lineage[0].stream);

	return !copy->held.is_original && kept->state == COPY_RUNNING && reach &&
	       reach->margin == MARGIN_ALL;
}

/* This also holds for servers that report no replication ids. */
static bool replicates_from(const struct copy *copy, const struct copy *master)
{
	return copy->state == COPY_RUNNING && master->state == COPY_RUNNING &&
	       copy->node->copy.is_linked && copy->node->upstream_id == master->node->id &&
	       strcmp(copy->node->info.replid, master->node->info.replid) == 0;
}

/*
 * An AOF has no replication id. A replica that was seen before must have followed the present stream
 * of `kept`, and have begun to resync. For any other, a resync or a similar number of keys suffices.
 */
static bool has_older_aof(const struct copy *copy, const struct data_set *kept)
{
	const struct node *n = copy->node;
	bool resyncs = n->sync.listed_busy || n->sync.tries > 0;

	if (copy->held.keys > kept->keys)
		return false;
	if (n->copy.family != 0)
		return resyncs && n->copy.family == kept->lineage[0].stream;
	return resyncs || copy->held.keys >= kept->keys - kept->keys / 10;
}

/*
 * True if weaker evidence shows that an incomparable copy is an ordinary replica that is waiting
 * for its resync: it restarted from its AOF, or missed more failovers than the ids record.
 */
static bool is_probably_older(const struct copy *copy, const struct data_set *kept)
{
	const struct data_set *set = &copy->survives;

	if (copy->held.is_original || copy->node->copy.is_linked ||
	    copy_gap_of(set, kept).is_related)
		return false;
	if (copy->held.is_untraced)
		return has_older_aof(copy, kept);
	return kept->depth > 1 &&
	       copy->held.lineage[0].offset <= kept->lineage[kept->depth - 1].offset;
}

/* True if Sentinels still reached the unseen replica `copy` after `kept` had lost its master. */
static bool has_replicated_longer(const struct copy *copy, const struct copy *kept)
{
	return copy->held.at_ms == 0 &&
	       copy->replicated_until_ms > kept->replicated_until_ms + SAME_TIME_MS;
}

/* True if `kept` has the offset that Sentinels last saw on the unseen replica `copy`. */
static bool has_reported_offset(const struct copy *kept, const struct copy *copy)
{
	const struct stream_position *reach =
	    data_set_reach(&kept->survives, copy->held.lineage[0].stream);

	return copy->held.at_ms == 0 && copy->replicated_until_ms != 0 && reach &&
	       reach->offset >= copy->held.lineage[0].offset;
}

/* True for two replicas that followed their master to its end, and differ by its last writes. */
static bool differ_in_flight(const struct copy *kept, const struct copy *copy)
{
	int64_t bytes = copy_gap_of(&copy->held, &kept->held).bytes;

	if (!kept->held.is_live || !copy->held.is_live || copy->held.is_original ||
	    kept->held.is_original)
		return false;
	return bytes != FACT_UNKNOWN &&
	       bytes <= PACKET_BYTES + copy->held.rate * IN_FLIGHT_MS / 1000 &&
	       copy->replicated_until_ms <= kept->replicated_until_ms + SAME_TIME_MS;
}

bool overwrite_may_follow_flush(const struct copy *kept, const struct copy *copy)
{
	const struct data_set *theirs = &copy->survives;
	int64_t lasting = theirs->keys - theirs->expiring;

	if (copy->state != COPY_RUNNING || copy->node->copy.is_linked ||
	    !node_says_master(kept->node) || kept->state != COPY_RUNNING)
		return false;
	return theirs->kind == DATA_KEYS && lasting >= FLUSHED_KEYS_MIN &&
	       kept->survives.keys < lasting / 2;
}

enum overwrite_loss overwrite_loss_of(const struct copy *kept, const struct copy *copy)
{
	const struct data_set *ours = &kept->survives, *theirs = &copy->survives;

	if (copy->node == kept->node || replicates_from(copy, kept))
		return OVERWRITE_NONE;
	if (copy_covers(ours, theirs)) {
		if (overwrite_may_follow_flush(kept, copy))
			return OVERWRITE_MAYBE;
		bool is_proved = !theirs->is_open && copy_covers_exactly(ours, theirs);

		return is_proved || has_whole_stream(kept, copy) ? OVERWRITE_NONE
								 : OVERWRITE_UNSEEN;
	}
	if (theirs->kind != DATA_UNKNOWN && copy_compare(theirs, ours) != COPY_UNKNOWN)
		return differ_in_flight(kept, copy) ? OVERWRITE_UNSEEN : OVERWRITE_BETTER;
	if (has_replicated_longer(copy, kept))
		return OVERWRITE_MAYBE;
	if (has_reported_offset(kept, copy))
		return OVERWRITE_UNSEEN;
	/* Without any evidence against it, the data that clients have been using is the best. */
	if (ours->is_live &&
	    (theirs->last_write.stream == 0 || is_probably_older(copy, ours) ||
	     (theirs->is_outdated && !copy_gap_of(theirs, ours).is_related && ours->depth > 1)))
		return OVERWRITE_UNSEEN;
	return OVERWRITE_MAYBE;
}

void overwrite_add(const struct model *m, const struct node *n, struct overwrite *o)
{
	struct copy copy = copy_of(m, n);
	enum overwrite_loss loss = overwrite_loss_of(&o->kept, &copy);

	if (loss == OVERWRITE_NONE)
		return;
	o->count += loss >= OVERWRITE_MAYBE;
	if (loss >= OVERWRITE_MAYBE && copy.state == COPY_RUNNING && !o->reachable)
		o->reachable = n;
	if (loss > o->loss ||
	    (loss == o->loss && copy_prefer(&copy.survives, &o->lost.survives) > 0)) {
		o->loss = loss;
		o->lost = copy;
	}
}

struct overwrite overwrite_group(const struct model *m, const struct group *g,
				 const struct node *master)
{
	struct overwrite o = {.kept = copy_of(m, master)};

	FOR_EACH_MEMBER(n, m, g)
		overwrite_add(m, n, &o);
	return o;
}

struct overwrite overwrite_node(const struct model *m, const struct node *n,
				const struct node *master)
{
	const struct group *g = model_group(m, n->group_id);
	struct overwrite o = {.kept = copy_of(m, master)};

	overwrite_add(m, n, &o);
	FOR_EACH_MEMBER(replica, m, g)
		if (replica != n && replica->upstream_id == n->id)
			overwrite_add(m, replica, &o);
	return o;
}
