#include "analysis/facts/write_stop.h"

#include <string.h>

#include "analysis/health/availability.h"
#include "base/number.h"
#include "base/text.h"
#include "model/node_settings.h"
#include "model/series.h"
#include "model/server_config.h"

#define HORIZON_S     600
#define PARTS         3 /* of the observed time; each must have its share of the growth */
#define PART_CELLS    2
#define GROWTH_MIN    0.005 /* of the used memory; less is lost in the rounding of the series */
#define ACK_OVERDUE_S 3

/* Returns the steady growth of the used memory in bytes per second, or 0. */
static double steady_growth(const struct node *n, int64_t now_ms)
{
	float cells[PARTS * PART_CELLS + 1];
	const size_t last = (size_t)PARTS * PART_CELLS;

	series_read(n->series, SERIES_MEMORY, now_ms - SERIES_STEP_MS, SERIES_STEP_MS, 1, cells,
		    last + 1);
	double growth = (double)(cells[last] - cells[0]);

	for (size_t i = 0; i < last; i += PART_CELLS)
		if (!((double)(cells[i + PART_CELLS] - cells[i]) > growth / PARTS / 2))
			return 0; /* also for a gap */
	/* The buffers of a slow replica grow steadily too, but they do not count. */
	if (growth < GROWTH_MIN * (double)cells[last] ||
	    (double)n->info.not_evicted_bytes > growth / 2)
		return 0;
	return growth * 1000 / (double)(last * SERIES_STEP_MS);
}

/* Returns the seconds until maxmemory is reached; negative: not within the horizon. */
static int64_t seconds_until_full(const struct node *n, int64_t now_ms)
{
	int64_t limit = n->info.maxmemory_bytes, used = maxmemory_counted_bytes(&n->info);

	if (limit <= 0 || used < 0 || used >= limit || !maxmemory_evicts_nothing(&n->info))
		return -1;
	double growth = steady_growth(n, now_ms), left = (double)(limit - used);

	return left < growth * HORIZON_S ? (int64_t)(left / growth) + 1 : -1;
}

static int64_t setting_number(const struct node *n, const char *name)
{
	char text[SETTING_VALUE_BYTES];
	const char *value = settings_value(n, name, text);
	int64_t number;

	return value && number_parse(value, strlen(value), 0, INT32_MAX, &number) ? number : 0;
}

static int64_t replicas_heard_within(const struct info_facts *f, int64_t seconds)
{
	int64_t count = 0;

	for (size_t i = 0; i < f->replica_count; i++)
		count += strcmp(f->replicas[i].state, "online") == 0 && f->replicas[i].lag_s >= 0 &&
			 f->replicas[i].lag_s <= seconds;
	return count;
}

/*
 * A replica counts while its last acknowledgement is at most min-replicas-max-lag old
 * (replication.c:refreshGoodSlavesCount). Negative: enough of them are on time, or too few count.
 */
static int64_t seconds_until_too_few(const struct node *n)
{
	const struct info_facts *f = &n->info;

	if (f->good_replicas <= 0 ||
	    replicas_heard_within(f, ACK_OVERDUE_S - 1) >= f->good_replicas)
		return -1;
	int64_t needed = server_config_of(n, CONFIG_MIN_REPLICAS, NULL);
	int64_t max_lag_s = setting_number(n, "min-replicas-max-lag"), silence_s = INT64_MAX;

	/* The replica that completes the minimum decides. */
	for (size_t i = 0; i < f->replica_count; i++)
		if (replicas_heard_within(f, f->replicas[i].lag_s) >= needed)
			silence_s = min_i64(silence_s, f->replicas[i].lag_s);
	if (needed == 0 || silence_s < ACK_OVERDUE_S || silence_s > max_lag_s)
		return -1;
	return max_lag_s + 1 - silence_s;
}

struct write_stop write_stop_of(const struct node *master, int64_t now_ms)
{
	if (!master || !node_answers(master) || !node_says_master(master))
		return (struct write_stop){WRITE_STOP_NONE, 0};
	int64_t full_s = seconds_until_full(master, now_ms), few_s = seconds_until_too_few(master);

	if (few_s >= 0 && (full_s < 0 || few_s <= full_s))
		return (struct write_stop){WRITE_STOP_REPLICAS, few_s};
	return (struct write_stop){full_s >= 0 ? WRITE_STOP_MEMORY : WRITE_STOP_NONE, full_s};
}

void write_stop_text(struct write_stop stop, char out[static WRITE_STOP_BYTES])
{
	int seconds = (int)stop.in_s;

	if (stop.cause == WRITE_STOP_NONE)
		out[0] = '\0';
	else if (stop.cause == WRITE_STOP_REPLICAS)
		text_format(out, WRITE_STOP_BYTES, "writes stop in %d s: too few replicas",
			    seconds);
	else if (seconds >= 100)
		text_format(out, WRITE_STOP_BYTES, "full in about %d min", (seconds + 30) / 60);
	else
		text_format(out, WRITE_STOP_BYTES, "full in about %d s",
			    seconds < 10 ? seconds : (seconds + 2) / 5 * 5);
}
