/* The node summary beside other panes: problems first, then facts that matter for a failover, then
 * load. A tall pane adds the other facts. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "views/node/node_private.h"

static const char *const summary_labels[] = {
    "headroom",  "lag",      "ready", "promotion", "replica of", "replicas", "writes",   "slots",
    "connected", "commands", "used",  "maxmemory", "RSS",        "master",   "last RDB",
};
#define SUMMARY_LABELS (sizeof(summary_labels) / sizeof(summary_labels[0]))

/* Failure reports are omitted, because the node's state above already includes them. */
static const char *const hidden_labels[] = {"down",     "flags",     "fail", "fail?",
					    "Sentinel", "Sentinels", "peers"};
#define HIDDEN_LABELS (sizeof(hidden_labels) / sizeof(hidden_labels[0]))

static size_t find_label(const char *const *labels, size_t count, const char *label)
{
	size_t i = 0;

	while (i < count && strcmp(labels[i], label) != 0)
		i++;
	return i;
}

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

/* Copies the facts with that label, either those with a problem or those without. The index
 * SUMMARY_LABELS stands for all other labels. Returns the number of lines. */
static size_t copy_facts(const struct node_facts *f, size_t label_index, bool with_problem,
			 struct node_fact *out)
{
	size_t count = 0, lines;

	for (size_t i = 0; i < f->count; i += lines) {
		lines = lines_of(f, i);
		if (!f->items[i].label || has_problem(f, i, lines) != with_problem ||
		    find_label(summary_labels, SUMMARY_LABELS, f->items[i].label) != label_index ||
		    find_label(hidden_labels, HIDDEN_LABELS, f->items[i].label) < HIDDEN_LABELS)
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
		if (!label || has_problem(f, i, lines) ||
		    find_label(summary_labels, SUMMARY_LABELS, label) < SUMMARY_LABELS ||
		    find_label(hidden_labels, HIDDEN_LABELS, label) < HIDDEN_LABELS)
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

	for (size_t i = 0; i <= SUMMARY_LABELS; i++)
		count += copy_facts(f, i, true, items + count);
	for (size_t i = 0; i < SUMMARY_LABELS; i++)
		count += copy_facts(f, i, false, items + count);
	if (f->tall)
		count += copy_other_facts(f, items + count);
	memcpy(f->items, items, count * sizeof(*items));
	f->count = count;
	free(items);
}
