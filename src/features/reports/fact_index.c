#include "features/reports/fact_index.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/number.h"

static int by_kind_and_start(const void *a, const void *b)
{
	const struct indexed_fact *x = a, *y = b;

	return x->fact->kind != y->fact->kind ? COMPARE(x->fact->kind, y->fact->kind)
					      : COMPARE(x->fact->from_ms, y->fact->from_ms);
}

void fact_index_init(struct fact_index *index, const struct incident_fact *facts, size_t count)
{
	struct indexed_fact *items = mem_alloc((count + 1) * sizeof(*items));
	size_t at = 0;

	for (size_t i = 0; i < count; i++)
		items[i].fact = &facts[i];
	qsort(items, count, sizeof(*items), by_kind_and_start);
	*index = (struct fact_index){.items = items};
	for (enum fact_kind kind = 0; kind <= IF_STATE; kind++) {
		int64_t latest_ms = INT64_MIN;

		for (; at < count && items[at].fact->kind == kind; at++) {
			latest_ms = max_i64(latest_ms, items[at].fact->to_ms);
			items[at].latest_end_ms = latest_ms;
		}
		index->starts[kind + 1] = at;
	}
}

void fact_index_done(struct fact_index *index)
{
	free(index->items);
}

/* Returns the first fact of the kind that starts after at_ms, or the end of that kind. */
static const struct indexed_fact *first_after(const struct fact_index *index, enum fact_kind kind,
					      int64_t at_ms)
{
	size_t low = index->starts[kind], high = index->starts[kind + 1];

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (index->items[middle].fact->from_ms <= at_ms)
			low = middle + 1;
		else
			high = middle;
	}
	return &index->items[low];
}

struct fact_range fact_index_starting(const struct fact_index *index, enum fact_kind kind,
				      int64_t from_ms, int64_t to_ms)
{
	const struct indexed_fact *first = from_ms == INT64_MIN
					       ? &index->items[index->starts[kind]]
					       : first_after(index, kind, from_ms - 1);

	return (struct fact_range){first, first_after(index, kind, to_ms)};
}

bool fact_index_has(const struct fact_index *index, enum fact_kind kind, int64_t from_ms,
		    int64_t to_ms)
{
	struct fact_range begun = fact_index_starting(index, kind, INT64_MIN, to_ms);

	return begun.first < begun.end && begun.end[-1].latest_end_ms >= from_ms;
}
