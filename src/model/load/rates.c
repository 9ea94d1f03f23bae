#include "model/load/rates.h"

#include <string.h>

#include "base/number.h"
#include "model/load/load.h"

#define FIRST_PERIOD_MS 750  /* the second poll gives the first figures */
#define PERIOD_MS       2500 /* three polls at the default interval */

static int64_t cpu_ms(const struct info_facts *f)
{
	double ms = (f->cpu_user_s + f->cpu_system_s) * 1000;

	if (f->cpu_user_s < 0 || f->cpu_system_s < 0 || ms >= (double)LOAD_FIGURE_MAX)
		return FACT_UNKNOWN;
	return (int64_t)ms;
}

/* A restart and CONFIG RESETSTAT set the counters back, and an upgrade may add some. */
static bool was_reset(const struct node *n, const struct info_facts *f,
		      const int64_t counts[static RATE_COUNT])
{
	for (enum rate rate = 0; rate < RATE_COUNT; rate++)
		if (counts[rate] < n->rates.counts[rate] ||
		    (counts[rate] >= 0 && n->rates.counts[rate] < 0))
			return true;
	return f->commands_processed < n->info.commands_processed;
}

static void end_period(struct node_rates *r, const int64_t counts[static RATE_COUNT], int64_t ms)
{
	for (enum rate rate = 0; rate < RATE_COUNT; rate++) {
		int64_t added = counter_increase(counts[rate], r->counts[rate]) -
				(rate == RATE_ERRORS ? r->own_errors : 0);
		int64_t value = (load_clamp(added) * (rate == RATE_CPU ? 100 : 1000) + ms / 2) / ms;

		r->values[rate] = rate == RATE_CPU ? min_i64(value, 100) : load_clamp(value);
		if (r->counts[rate] < 0)
			r->values[rate] = FACT_UNKNOWN;
	}
	r->has_values = true;
}

void rates_observe(struct node *n, const struct info_facts *f, int64_t now_ms)
{
	struct node_rates *r = &n->rates;
	const int64_t counts[RATE_COUNT] = {[RATE_CPU] = cpu_ms(f),
					    [RATE_ERRORS] = f->error_replies,
					    [RATE_EVICTIONS] = f->evicted_keys};
	int64_t ms = now_ms - r->from_ms;
	/* INFO counts itself, so only a replica's brief INFO (brief_info.h) leaves this unchanged. */
	bool lacks_counters = f->commands_processed == n->info.commands_processed;

	if (r->from_ms == 0 || was_reset(n, f, counts))
		r->has_values = false;
	else if (!lacks_counters && ms >= (r->has_values ? PERIOD_MS : FIRST_PERIOD_MS))
		end_period(r, counts, ms);
	else
		return;
	r->from_ms = now_ms;
	r->own_errors = 0;
	memcpy(r->counts, counts, sizeof(counts));
}

int64_t node_rate(const struct node *n, enum rate rate)
{
	return n->rates.has_values ? n->rates.values[rate] : FACT_UNKNOWN;
}
