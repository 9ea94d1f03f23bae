/* Polls the key counts of open slots and atomic slot migrations. Also polls slot statistics while
 * they are on the screen or a shard is hot. */
#include "io/poll/watch_private.h"

#include <stdio.h>

#include "base/clock.h"
#include "base/text.h"
#include "model/cluster/migrations.h"
#include "analysis/cluster/open_slots.h"
#include "analysis/cluster/slot_heat.h"
#include "analysis/load/hot_shard.h"

#define OPEN_INTERVAL_MS  1900 /* every second poll at the default interval */
#define STATS_INTERVAL_MS 20000
#define VIEW_TIMEOUT_MS   3000

void watch_count_open_slot(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	int slot = n ? open_slots_next_to_count(n) : -1;
	int64_t now_ms = model_now_ms(e->watch->config.model);
	/* COUNTKEYSINSLOT counts only in the selected database, SLOT-STATS in all. */
	enum question q = n && n->info.last_database > 0 ? ASK_SLOT_STATS : ASK_SLOT_KEYS;
	char arg[16];

	if (slot < 0 || !e->link || now_ms < e->slot_keys_ms || link_has_pending(e->link, q))
		return;
	snprintf(arg, sizeof(arg), "%d", slot);
	if (q == ASK_SLOT_STATS)
		text_append(arg, sizeof(arg), " %d", slot);
	if (!link_ask(e->link, q, arg, 0))
		return;
	e->asked |= QUESTION_BIT(q);
	e->slot_keys_ms = now_ms + OPEN_INTERVAL_MS;
}

void watch_note_slot_keys(struct entry *e, bool is_barred)
{
	if (is_barred)
		e->slot_keys_ms = clock_mono_ms() + DENIED_RETRY_MS;
}

void watch_ask_migrations(struct entry *e)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);

	if (!n || !e->link || model_now_ms(m) < e->migrations_ms ||
	    !migrations_need_poll(m, n, e->migrations_mark) ||
	    link_has_pending(e->link, ASK_MIGRATIONS))
		return;
	if (link_ask(e->link, ASK_MIGRATIONS, migrations_are_imports(n) ? "status" : NULL, 0))
		e->migrations_mark = migrations_change_counter(n);
}

void watch_note_migrations(struct entry *e, bool is_barred)
{
	if (is_barred)
		e->migrations_ms = clock_mono_ms() + DENIED_RETRY_MS;
}

void watch_want_slot_stats(struct watch *w, uint32_t deployment_id)
{
	w->stats_of = deployment_id;
	w->stats_until_ms = clock_mono_ms() + VIEW_TIMEOUT_MS;
}

static bool stats_are_due(struct entry *e, const struct node *n, int64_t now_ms)
{
	const struct watch *w = e->watch;

	if (!n || !e->link)
		return false;
	bool is_shown = n->deployment_id == w->stats_of && now_ms < w->stats_until_ms;

	if (!is_shown && hot_shard_poll_interval_ms(w->config.model, n) == 0)
		return false;
	return (e->stats_from > 0 || now_ms >= e->stats_ms) && slot_heat_is_supported(n) &&
	       !link_has_pending(e->link, ASK_SLOT_STATS);
}

static int64_t stats_interval_ms(const struct entry *e, const struct node *n)
{
	int64_t hot_ms = hot_shard_poll_interval_ms(e->watch->config.model, n);

	return hot_ms != 0 &&
		       (hot_ms < STATS_INTERVAL_MS || clock_mono_ms() >= e->watch->stats_until_ms)
		   ? hot_ms
		   : STATS_INTERVAL_MS;
}

/* Requests one range of slots per call, because the reply for 1,024 slots has up to 130 kB. */
void watch_ask_slot_stats(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	int64_t now_ms = model_now_ms(e->watch->config.model);
	unsigned first, last;
	char arg[32];

	if (!stats_are_due(e, n, now_ms))
		return;
	first = slot_heat_next_owned(n, e->stats_from);
	if (e->stats_from == 0)
		e->stats_ms = now_ms + stats_interval_ms(e, n);
	e->stats_from = 0;
	if (first == SLOT_COUNT)
		return;
	last =
	    first + SLOT_STATS_MAX - 1 < SLOT_COUNT ? first + SLOT_STATS_MAX - 1 : SLOT_COUNT - 1;
	snprintf(arg, sizeof(arg), "%u %u", first, last);
	if (link_ask(e->link, ASK_SLOT_STATS, arg, 0) &&
	    slot_heat_next_owned(n, last + 1) < SLOT_COUNT)
		e->stats_from = last + 1;
}

void watch_note_slot_stats(struct entry *e, bool is_barred)
{
	const struct node *n = model_node(e->watch->config.model, e->id);

	if (!is_barred)
		return;
	watch_note_slot_keys(e, n && n->info.last_database > 0);
	e->stats_from = 0;
	e->stats_ms = clock_mono_ms() + DENIED_RETRY_MS;
}
