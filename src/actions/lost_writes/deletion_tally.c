#include "actions/lost_writes/deletion_tally.h"

#include <stdlib.h>

#include "base/mem.h"

#define LATEST_MAX 32768

struct command_total {
	bool is_counted;
	int64_t all, given;
};

struct deletion {
	int64_t position;
	uint32_t command; /* key_rules_number */
	bool is_given;
};

struct deletion_tally {
	const struct key_rules *rules;
	struct command_total *totals; /* by key_rules_number */
	struct deletion *latest;      /* a ring buffer once it has LATEST_MAX entries */
	size_t count, room;
	int64_t forgotten; /* position of the last entry that the ring has dropped */
};

struct deletion_tally *deletion_tally_new(const struct key_rules *rules)
{
	struct deletion_tally *t = mem_alloc(sizeof(*t));

	t->rules = rules;
	t->totals = mem_alloc(key_rules_count(rules) * sizeof(*t->totals));
	for (size_t i = 0; i < key_rules_count(rules); i++)
		t->totals[i].is_counted = deletions_count_command(rules, key_rules_name(rules, i));
	return t;
}

void deletion_tally_free(struct deletion_tally *t)
{
	free(t->totals);
	free(t->latest);
	free(t);
}

void deletion_tally_add(struct deletion_tally *t, const struct buffered_write *w, int64_t position,
			bool is_given)
{
	size_t command = key_rules_number(t->rules, w);

	if (command == SIZE_MAX || !t->totals[command].is_counted)
		return;
	t->totals[command].all++;
	t->totals[command].given += is_given;
	if (t->count < LATEST_MAX)
		t->latest = mem_grow(t->latest, &t->room, t->count + 1, sizeof(*t->latest));
	else
		t->forgotten = t->latest[t->count % LATEST_MAX].position;
	t->latest[t->count++ % LATEST_MAX] =
	    (struct deletion){position, (uint32_t)command, is_given};
}

static void add(const struct deletion_tally *t, size_t command, int64_t all, int64_t given,
		struct stream_deletions *out)
{
	call_counts_add(&out->all, key_rules_name(t->rules, command), all);
	call_counts_add(&out->given, key_rules_name(t->rules, command), given);
}

bool deletion_tally_until(const struct deletion_tally *t, int64_t position,
			  struct stream_deletions *out)
{
	if (t->forgotten > position)
		return false;
	for (size_t i = 0; i < key_rules_count(t->rules); i++)
		if (t->totals[i].all > 0)
			add(t, i, t->totals[i].all, t->totals[i].given, out);
	for (size_t age = 1; age <= t->count && age <= LATEST_MAX; age++) {
		const struct deletion *d = &t->latest[(t->count - age) % LATEST_MAX];

		if (d->position <= position)
			break;
		add(t, d->command, -1, d->is_given ? -1 : 0, out);
	}
	return true;
}
