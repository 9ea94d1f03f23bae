/* Divides the servers into sets whose lines share an address or an id, because one journal can have
 * the logs of several deployments. A master's name links nothing: many are called "mymaster". */
#include "features/server_logs/log_resolve.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/number.h"

#define MENTIONS_PER_ENTRY 4

struct mention {
	const char *text; /* pooled; may be NULL */
	uint32_t server;
};

struct set {
	uint32_t parent;
	bool has_address;
};

static int by_text(const void *a, const void *b)
{
	const struct mention *x = a, *y = b;

	return COMPARE((uintptr_t)x->text, (uintptr_t)y->text);
}

static struct set *set_of(struct set *sets, uint32_t i)
{
	while (sets[i].parent != i) {
		sets[i].parent = sets[sets[i].parent].parent;
		i = sets[i].parent;
	}
	return &sets[i];
}

/* The watched members count as one more server, with the index `watched`. */
static void join_sets(const struct server_logs *logs, struct set *sets, uint32_t watched)
{
	struct mention *all =
	    mem_alloc((MENTIONS_PER_ENTRY * logs->count + logs->member_count + 1) * sizeof(*all));
	size_t count = 0;

	for (size_t i = 0; i < logs->member_count; i++)
		all[count++] = (struct mention){logs->members[i], watched};
	for (size_t i = 0; i < logs->count; i++) {
		const struct log_entry *e = &logs->entries[i];
		const char *texts[MENTIONS_PER_ENTRY] = {e->self, e->addr, e->master, e->id};

		for (size_t k = 0; k < MENTIONS_PER_ENTRY; k++)
			all[count++] = (struct mention){texts[k], e->writer};
	}
	qsort(all, count, sizeof(*all), by_text);
	for (size_t i = 1; i < count; i++)
		if (all[i].text && all[i].text == all[i - 1].text)
			set_of(sets, all[i].server)->parent =
			    set_of(sets, all[i - 1].server)->parent;
	free(all);
}

/* A set without any address shows no sign of another deployment, so it stays. */
static void drop_unlinked(struct server_logs *logs, struct set *sets, const struct set *watched)
{
	size_t kept = 0;

	for (size_t i = 0; i < logs->count; i++) {
		const struct set *set = set_of(sets, logs->entries[i].writer);

		if (set == watched || !set->has_address)
			logs->entries[kept++] = logs->entries[i];
	}
	logs->unlinked = logs->count - kept;
	logs->count = kept;
}

void log_links_find(struct server_logs *logs)
{
	uint32_t watched = (uint32_t)logs->writer_count;
	struct set *sets = mem_alloc((logs->writer_count + 1) * sizeof(*sets));

	for (uint32_t i = 0; i <= watched; i++)
		sets[i].parent = i;
	join_sets(logs, sets, watched);
	for (size_t i = 0; i < logs->count; i++) {
		const struct log_entry *e = &logs->entries[i];
		struct set *set = set_of(sets, e->writer);

		if (!set->has_address && (e->self || e->addr)) {
			set->has_address = true;
			logs->set_count++;
		}
	}
	if (set_of(sets, watched)->has_address)
		drop_unlinked(logs, sets, set_of(sets, watched));
	free(sets);
}
