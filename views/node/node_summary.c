/* What is said of a node beside other panes: what is wrong with it, then what decides in a failover, then
 * its load. A tall pane adds the other facts. */
#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "views/node/node_private.h"

static const char *const worth[] = {
    "headroom", "lag",       "ready",    "promotion", "replica of", "replicas", "writes",
    "slots",    "connected", "commands", "used",      "maxmemory",  "master",   "last RDB",
};
#define WORTH (sizeof(worth) / sizeof(worth[0]))

/* Who calls it down is behind its state, which stands above. */
static const char *const told[] = {"down",     "flags",     "fail", "fail?",
				   "Sentinel", "Sentinels", "peers"};
#define TOLD (sizeof(told) / sizeof(told[0]))

static size_t find(const char *const *labels, size_t count, const char *label)
{
	size_t i = 0;

	while (i < count && strcmp(labels[i], label) != 0)
		i++;
	return i;
}

static bool is_trouble(const struct node_fact *fact)
{
	return fact->role == STYLE_WARNING || fact->role == STYLE_CRITICAL;
}

/* A fact goes on over lines without a label. Returns how many lines it has. */
static size_t lines_of(const struct node_facts *f, size_t at)
{
	size_t end = at + 1;

	while (end < f->count && f->items[end].label && !f->items[end].label[0])
		end++;
	return end - at;
}

static bool has_trouble(const struct node_facts *f, size_t at, size_t lines)
{
	for (size_t i = at; i < at + lines; i++)
		if (is_trouble(&f->items[i]))
			return true;
	return false;
}

/* Facts of that worth, whether they are trouble or not. */
static size_t take(const struct node_facts *f, size_t wanted, bool trouble, struct node_fact *out)
{
	size_t count = 0, lines;

	for (size_t i = 0; i < f->count; i += lines) {
		lines = lines_of(f, i);
		if (!f->items[i].label || has_trouble(f, i, lines) != trouble ||
		    find(worth, WORTH, f->items[i].label) != wanted ||
		    find(told, TOLD, f->items[i].label) < TOLD)
			continue;
		memcpy(&out[count], &f->items[i], lines * sizeof(*out));
		count += lines;
	}
	return count;
}

/* The facts that the summary omits, under their section titles. */
static size_t take_rest(const struct node_facts *f, struct node_fact *out)
{
	const struct node_fact *title = NULL;
	size_t count = 0, lines;

	for (size_t i = 0; i < f->count; i += lines) {
		const char *label = f->items[i].label;

		lines = lines_of(f, i);
		if (!label)
			title = &f->items[i];
		if (!label || has_trouble(f, i, lines) || find(worth, WORTH, label) < WORTH ||
		    find(told, TOLD, label) < TOLD)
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

	for (size_t i = 0; i <= WORTH; i++)
		count += take(f, i, true, items + count);
	for (size_t i = 0; i < WORTH; i++)
		count += take(f, i, false, items + count);
	if (f->tall)
		count += take_rest(f, items + count);
	memcpy(f->items, items, count * sizeof(*items));
	f->count = count;
	free(items);
}
