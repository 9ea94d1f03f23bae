/* The commands of a master over the last ten seconds and the last ten minutes. */
#include "load/commandstats.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

struct keeping {
	int64_t step_ms; /* stretches are joined until they are so long */
	int64_t for_ms;
	size_t commands;     /* of one stretch */
	int64_t least_share; /* thousandths */
};

static const struct keeping recent = {0, 11000, 32, 0}, past = {10000, 600000, 4, 5};
/* Without a screen a busy master's commandstats come every 6 s, a calm one's once a minute. */
#define RECENT_STALE_MS 70000

static bool is_head(const struct command_use *u)
{
	return u->name[0] == '\0';
}

static size_t next_head(const struct command_uses *list, size_t at)
{
	do
		at++;
	while (at < list->count && !is_head(&list->items[at]));
	return at;
}

static size_t last_head(const struct command_uses *list)
{
	size_t at = list->count - 1;

	while (at > 0 && !is_head(&list->items[at]))
		at--;
	return at;
}

static struct command_use *append(struct command_uses *list, const char *name)
{
	struct command_use *u;

	list->items = mem_realloc(list->items, (list->count + 1) * sizeof(*list->items));
	u = &list->items[list->count++];
	*u = (struct command_use){0};
	memcpy(u->name, name, strlen(name));
	return u;
}

static struct command_use *row_of(struct command_uses *list, size_t head, const char *name)
{
	for (size_t i = head + 1; i < list->count; i++)
		if (strcmp(list->items[i].name, name) == 0)
			return &list->items[i];
	return append(list, name);
}

/* Returns the head of the stretch that the last `ms` belong to. */
static size_t extend(struct command_uses *list, const struct keeping *k, int64_t now_ms, int64_t ms)
{
	size_t head = list->count > 0 ? last_head(list) : 0;

	if (list->count == 0 || list->items[head].ms + ms > k->step_ms + k->step_ms / 10 ||
	    list->items[head].until_ms != now_ms - ms) {
		append(list, "");
		head = list->count - 1;
	}
	list->items[head].until_ms = now_ms;
	list->items[head].ms += ms;
	return head;
}

/* The newest stretch stays, however long it is. */
static void drop_old(struct command_uses *list, const struct keeping *k, int64_t now_ms)
{
	size_t at = 0;

	while (at < last_head(list) &&
	       (now_ms - list->items[at].until_ms + list->items[at].ms > k->for_ms ||
		list->count - at > LOAD_USES_MAX))
		at = next_head(list, at);
	list->count -= at;
	memmove(list->items, list->items + at, list->count * sizeof(*list->items));
	if (list->count > LOAD_USES_MAX)
		list->count = LOAD_USES_MAX;
}

static void note(struct command_uses *list, const struct keeping *k,
		 const struct command_stat *grown, size_t count, int64_t now_ms, int64_t ms)
{
	size_t head = extend(list, k, now_ms, ms);

	for (size_t i = 0; i < count && i < k->commands && grown[i].us >= k->least_share * ms;
	     i++) {
		struct command_use *u = row_of(list, head, grown[i].name);

		u->calls = load_clamp(u->calls + grown[i].calls);
		u->us = load_clamp(u->us + grown[i].us);
	}
	drop_old(list, k, now_ms);
}

void command_history_add(struct load_detail *d, const struct command_stat *grown, size_t count,
			 int64_t now_ms, int64_t ms)
{
	note(&d->recent, &recent, grown, count, now_ms, ms);
	note(&d->past, &past, grown, count, now_ms, ms);
}

/* --- reading ------------------------------------------------------------------------------------- */

/* Keeps the largest first. Returns the new count. */
static size_t add_use(struct command_stat *sums, size_t count, const struct command_use *u)
{
	struct command_stat sum = {0};
	size_t at = 0;

	while (at < count && strcmp(sums[at].name, u->name) != 0)
		at++;
	if (at == COMMAND_STATS_MAX)
		return count;
	if (at < count)
		sum = sums[at];
	else
		count++;
	memcpy(sum.name, u->name, sizeof(sum.name));
	sum.calls += u->calls;
	sum.us += u->us;
	for (; at > 0 && sums[at - 1].us < sum.us; at--)
		sums[at] = sums[at - 1];
	sums[at] = sum;
	return count;
}

size_t command_history_recent(const struct load *l, int64_t now_ms,
			      struct command_stat out[static COMMAND_STATS_MAX], int64_t *ms)
{
	const struct command_uses *list = l && l->detail ? &l->detail->recent : NULL;
	size_t count = 0;

	*ms = 0;
	if (!list || now_ms - l->commands_ms > RECENT_STALE_MS)
		return 0;
	for (size_t i = 0; i < list->count; i++)
		if (is_head(&list->items[i]))
			*ms += list->items[i].ms;
		else
			count = add_use(out, count, &list->items[i]);
	return *ms > 0 ? count : 0;
}

static float share_at(const struct command_uses *list, const char *name, int64_t at_ms)
{
	for (size_t head = 0; head < list->count; head = next_head(list, head)) {
		const struct command_use *h = &list->items[head];

		if (at_ms > h->until_ms || at_ms <= h->until_ms - h->ms)
			continue;
		for (size_t i = head + 1; i < next_head(list, head); i++)
			if (strcmp(list->items[i].name, name) == 0)
				return list->items[i].us >= h->ms * 1000
					   ? 100
					   : (float)list->items[i].us / (float)h->ms / 10;
		return 0;
	}
	return NAN;
}

void command_history_series(const struct load *l, const char *name, int64_t now_ms, int64_t step_ms,
			    float *out, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		int64_t at_ms = now_ms - (int64_t)(count - 1 - i) * step_ms;

		if (l && at_ms > l->commands_ms && at_ms - l->commands_ms < step_ms)
			at_ms = l->commands_ms;
		out[i] = l && l->detail ? share_at(&l->detail->past, name, at_ms) : NAN;
	}
}
