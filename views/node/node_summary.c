/* The node summary beside other panes: problems first, then facts that matter for a failover, then
 * load. A tall pane adds the other facts. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "views/node/node_private.h"

static bool is_problem(const struct node_fact *fact)
{
	return fact->role == STYLE_WARNING || fact->role == STYLE_CRITICAL;
}

/* Returns the number of lines of a fact. Continuation lines have an empty label. */
static size_t lines_of(const struct node_facts *f, size_t at)
{
	size_t end = at + 1;

	while (end < f->count && f->items[end].label && !f->items[end].label[0])
		end++;
	return end - at;
}

static bool has_problem(const struct node_facts *f, size_t at, size_t lines)
{
	for (size_t i = at; i < at + lines; i++)
		if (is_problem(&f->items[i]))
			return true;
	return false;
}

/* Copies the facts of that rank, either those with a problem or those without. Returns the number
 * of lines. */
static size_t copy_facts(const struct node_facts *f, enum fact_rank rank, bool with_problem,
			 struct node_fact *out)
{
	size_t count = 0, lines;

	for (size_t i = 0; i < f->count; i += lines) {
		lines = lines_of(f, i);
		if (!f->items[i].label || has_problem(f, i, lines) != with_problem ||
		    f->items[i].rank != rank)
			continue;
		memcpy(&out[count], &f->items[i], lines * sizeof(*out));
		count += lines;
	}
	return count;
}

/* The facts that the summary omits, under their section titles. */
static size_t copy_other_facts(const struct node_facts *f, struct node_fact *out)
{
	const struct node_fact *title = NULL;
	size_t count = 0, lines;

	for (size_t i = 0; i < f->count; i += lines) {
		const char *label = f->items[i].label;

		lines = lines_of(f, i);
		if (!label)
			title = &f->items[i];
		if (!label || has_problem(f, i, lines) || f->items[i].rank != RANK_OTHER)
			continue;
		if (title)
			out[count++] = *title;
		title = NULL;
		memcpy(&out[count], &f->items[i], lines * sizeof(*out));
		count += lines;
	}
	return count;
}

void node_facts_shorten(struct node_facts *f)
{
	struct node_fact *items = mem_alloc((f->count + 1) * sizeof(*items));
	size_t count = 0;

	for (enum fact_rank i = 0; i <= RANK_OTHER; i++)
		count += copy_facts(f, i, true, items + count);
	for (enum fact_rank i = 0; i < RANK_OTHER; i++)
		count += copy_facts(f, i, false, items + count);
	if (f->tall)
		count += copy_other_facts(f, items + count);
	memcpy(f->items, items, count * sizeof(*items));
	f->count = count;
	free(items);
}
