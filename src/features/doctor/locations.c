/* Finds nodes that share a location. Used by the rules on hosts and on zones. */
#include "features/doctor/rules.h"

#include <stdlib.h>
#include <strings.h>

#include "analysis/failover/ranking.h"
#include "analysis/maintenance/spare_replicas.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/inventory/node_labels.h"

static bool is_same(const char *a, const char *b)
{
	return a && b && strcasecmp(a, b) == 0;
}

bool doctor_replicas_share_location(const struct doctor_ctx *e, const struct group *g,
				    node_location_fn *place)
{
	const struct node *master = model_node(e->m, g->master_id);
	size_t replicas = 0;

	FOR_EACH_MEMBER(n, e->m, g) {
		if (!master || n == master || node_was_replaced(n))
			continue;
		if (!is_same(place(e, n), place(e, master)))
			return false;
		replicas++;
	}
	return replicas > 0;
}

void doctor_advise_swap(const struct doctor_ctx *e, const struct group *g, char *advice)
{
	char ours[ENDPOINT_TEXT_BYTES], theirs[ENDPOINT_TEXT_BYTES];
	struct replica_swap swap;

	if (replica_swap_find(e->m, g, &swap))
		text_format(advice, FINDING_ADVICE_BYTES,
			    "exchange the masters of %s and %s, with CLUSTER REPLICATE on each",
			    endpoint_format(&swap.ours->addr, ours),
			    endpoint_format(&swap.theirs->addr, theirs));
}

static int by_name(const void *a, const void *b)
{
	return strcasecmp(*(const char *const *)a, *(const char *const *)b);
}

void doctor_top_location(const struct doctor_ctx *e, node_location_fn *place,
			 struct location_count *out)
{
	const char **places = mem_alloc((e->d->group_count + 1) * sizeof(*places));
	size_t known = 0, run = 0;

	*out = (struct location_count){.place = ""};
	for (size_t i = 0; i < e->d->group_count; i++) {
		const struct node *n = model_node(e->m, e->d->groups[i]->master_id);

		if (!node_has_slots(n))
			continue;
		out->masters++;
		places[known] = place(e, n);
		known += places[known] != NULL;
	}
	qsort(places, known, sizeof(*places), by_name);
	for (size_t i = 0; i < known; i++) {
		run = i > 0 && is_same(places[i], places[i - 1]) ? run + 1 : 1;
		if (run <= out->most)
			continue;
		out->most = run;
		out->place = places[i];
	}
	free(places);
}

static size_t masters_in(const struct doctor_ctx *e, node_location_fn *place, const char *location)
{
	size_t count = 0;

	for (size_t i = 0; i < e->d->group_count; i++) {
		const struct node *n = model_node(e->m, e->d->groups[i]->master_id);

		count += node_has_slots(n) && is_same(place(e, n), location);
	}
	return count;
}

const struct node *doctor_spreading_replica(const struct doctor_ctx *e, node_location_fn *place)
{
	const struct node *best = NULL;
	struct location_count top;
	size_t fewest;

	doctor_top_location(e, place, &top);
	fewest = top.most;
	FOR_EACH_NODE(n, e->m, e->d->id) {
		const struct node *master = model_node(e->m, n->upstream_id);

		if (!node_has_slots(master) || !is_same(place(e, master), top.place) ||
		    !node_answers(n) || n->info.master_link_up != 1 || ranking_is_barred(n) ||
		    !place(e, n))
			continue;
		size_t after = masters_in(e, place, place(e, n)) + 1;

		if (after < fewest) {
			fewest = after;
			best = n;
		}
	}
	return best;
}
