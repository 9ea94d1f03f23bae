#include "actions/commands/unowned_keys.h"

#include <sys/param.h>

#include "actions/commands/targeted.h"
#include "analysis/cluster/node_listing.h"
#include "analysis/cluster/open_slots.h"
#include "analysis/state/server_state.h"
#include "base/text.h"
#include "model/cluster/slots.h"
#include "model/short_names.h"

#define FAIL(k, ...) text_format((k)->failure, sizeof((k)->failure), __VA_ARGS__)

/* A replica without a link may have the keys of a master that is gone. */
static bool is_searched(const struct node *n)
{
	return n && n->member && n->info.keys != 0 && !server_is_linked(n);
}

static const struct node *searched_server(const struct unowned_keys *k, const struct model *m,
					  const struct deployment *d)
{
	return k->member < d->member_count ? model_node(m, d->member_ids[k->member]) : NULL;
}

static void check_server(struct unowned_keys *k, const struct model *m, const struct node *n)
{
	const char *name = node_short_name(m, n);

	if (!cluster_node_responds(n)) {
		if (server_last_role(n) != ROLE_REPLICA)
			FAIL(k, "%s does not answer, and may have keys of these slots", name);
	} else if (n->info.last_database > 0) {
		FAIL(k, "%s uses several databases, and only the first can be counted", name);
	} else if (hides_keys_of_other_slots(n) && k->range_count > 1) {
		FAIL(k,
		     "from Redis 8.4 on, a server does not tell which of these slots has its keys");
	}
}

bool unowned_keys_begin(struct unowned_keys *k, const struct model *m, const struct deployment *d)
{
	*k = (struct unowned_keys){.total = FACT_UNKNOWN};
	k->range_count = slot_uncovered(d, k->ranges, UNOWNED_RANGES_MAX);
	k->range_count = MIN(k->range_count, UNOWNED_RANGES_MAX);
	if (k->range_count == 0)
		FAIL(k, "every slot has an owner");
	FOR_EACH_NODE(n, m, d->id)
		if (is_searched(n) && !k->failure[0])
			check_server(k, m, n);
	return !k->failure[0];
}

/* Returns the index of the first range that ends at or after the slot; `count` if there is none. */
static size_t range_from(const struct slot_range *ranges, size_t count, unsigned slot)
{
	size_t i = 0;

	while (i < count && ranges[i].last < slot)
		i++;
	return i;
}

/* Moves the cursor to the next slot that n must count. Returns false if none is left. */
static bool find_slot(struct unowned_keys *k, const struct node *n)
{
	bool counts_own = hides_keys_of_other_slots(n);
	const struct slot_range *ranges = counts_own ? n->member->slots : k->ranges;
	size_t count = counts_own ? n->member->slot_count : k->range_count;
	size_t i = range_from(ranges, count, k->cursor);

	k->cursor = i < count ? MAX(k->cursor, ranges[i].first) : SLOT_COUNT;
	return i < count;
}

static void next_server(struct unowned_keys *k)
{
	k->member++;
	k->cursor = 0;
	k->total = FACT_UNKNOWN;
	k->in_own_slots = 0;
}

bool unowned_keys_next(struct unowned_keys *k, const struct model *m, const struct deployment *d,
		       struct action_query *out)
{
	for (; !k->failure[0] && k->member < d->member_count; next_server(k)) {
		const struct node *n = searched_server(k, m, d);

		if (!is_searched(n) || !cluster_node_responds(n))
			continue;
		bool has_slot = find_slot(k, n);

		if (hides_keys_of_other_slots(n) && (k->total == FACT_UNKNOWN || !has_slot)) {
			*out = (struct action_query){.node_id = n->id, .argv = {"DBSIZE"}};
			return true;
		}
		if (!has_slot)
			continue;
		text_format(k->slot, sizeof(k->slot), "%u", k->cursor);
		*out = (struct action_query){.node_id = n->id,
					     .argv = {"CLUSTER", "COUNTKEYSINSLOT", k->slot}};
		return true;
	}
	return false;
}

static void add_holder(struct unowned_keys *k, size_t range, const struct node *n)
{
	k->holders[range].node_id = n->id;
	k->holders[range].count++;
}

/* Skips the rest of a range once one of its slots has a key. */
static void apply_unowned_count(struct unowned_keys *k, const struct node *n, int64_t keys)
{
	size_t range = range_from(k->ranges, k->range_count, k->cursor);

	if (keys > 0) {
		add_holder(k, range, n);
		k->cursor = k->ranges[range].last;
	}
	k->cursor++;
}

/* The replies are DBSIZE, the count of each slot of n, and DBSIZE again. */
static void apply_own_count(struct unowned_keys *k, const struct model *m, const struct node *n,
			    int64_t keys)
{
	if (k->total == FACT_UNKNOWN) {
		k->total = keys;
	} else if (k->cursor < SLOT_COUNT) {
		k->in_own_slots += keys;
		k->cursor++;
	} else if (keys != k->total) {
		FAIL(k, "the keys of %s changed while they were counted", node_short_name(m, n));
	} else {
		if (k->total > k->in_own_slots)
			add_holder(k, 0, n);
		next_server(k);
	}
}

void unowned_keys_apply(struct unowned_keys *k, const struct model *m, const struct deployment *d,
			const struct query_reply *r)
{
	const struct node *n = searched_server(k, m, d);
	char why[TARGETED_ERROR_BYTES];

	if (!n || !n->member)
		FAIL(k, "a node left the cluster while the keys were counted");
	else if (r->answer != ANSWER_OK || r->number < 0)
		FAIL(k, "the keys of %s cannot be counted: %s", node_short_name(m, n),
		     targeted_format_error("CLUSTER COUNTKEYSINSLOT", r->error, r->why, why));
	else if (hides_keys_of_other_slots(n))
		apply_own_count(k, m, n, r->number);
	else
		apply_unowned_count(k, n, r->number);
}
