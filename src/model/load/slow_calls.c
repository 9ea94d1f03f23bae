#include "model/load/slow_calls.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "model/clients/client_list.h"
#include "model/load/commandstats.h"

#define DENIED_RETRY_MS 600000 /* each denied request adds to the server's ACL LOG */
#define LONG_CALL_US    10000  /* the default of slowlog-log-slower-than */
#define WINDOW_MS       10000
#define FRESH_MS        7000
#define ROUNDING_MS     1000 /* the log has whole seconds */
#define SERIES_MIN_MS   2500
#define SERIES_CALLS    3

#define REPEATS_WINDOW_MS 300000
#define REPEATS_QUIET_MS  15000 /* they end after three average intervals, but not before this */
#define REPEATS_POLL_MS   5000
#define ROUTINE_POLL_MS   60000

const struct load_log *slow_calls_of(const struct load *l, enum question q)
{
	static const struct load_log none;

	if (!l || !l->detail)
		return &none;
	return q == ASK_SLOW_LOG ? &l->detail->slow_log : &l->detail->large_replies;
}

bool slow_calls_are_older(const struct load_log *log, int64_t now_ms, int64_t ms)
{
	bool is_denied = log->refused != ERROR_NONE && log->refused != ERROR_BUSY &&
			 log->refused != ERROR_LOADING;

	return log->at_ms == 0 || now_ms - log->at_ms >= (is_denied ? DENIED_RETRY_MS : ms);
}

/* --- the responsible client and key ----------------------------------------------------------- */

char *slow_call_client(const struct slow_call *c, char out[static SLOW_ADDR_BYTES])
{
	const char *port = strrchr(c->addr, ':');

	if (c->client[0] || !port)
		text_format(out, SLOW_ADDR_BYTES, "%s", c->client[0] ? c->client : c->addr);
	else
		text_format(out, SLOW_ADDR_BYTES, "%.*s", (int)(port - c->addr), c->addr);
	return out;
}

static bool same_client(const struct slow_call *a, const struct slow_call *b)
{
	char x[SLOW_ADDR_BYTES], y[SLOW_ADDR_BYTES];

	return strcmp(slow_call_client(a, x), slow_call_client(b, y)) == 0;
}

static bool same_key(const struct slow_call *a, const struct slow_call *b)
{
	return a->key_number != 0 && a->key_number == b->key_number;
}

static size_t count_matching(const struct slow_call *const *calls, size_t count,
			     const struct slow_call *c,
			     bool (*same)(const struct slow_call *, const struct slow_call *))
{
	size_t matching = 0;

	for (size_t i = 0; i < count; i++)
		matching += same(calls[i], c);
	return matching;
}

/*
 * Selects the command's calls since from_ms. Skips those far shorter than the longest, because a
 * slow log with a low threshold also has ordinary calls.
 */
static size_t pick_calls(const struct load_log *log, const char *command, int64_t from_ms,
			 const struct slow_call *out[static SLOW_CALLS_MAX], int64_t *longest)
{
	size_t count = 0, kept = 0;

	for (size_t i = 0; i < log->count; i++) {
		const struct slow_call *c = &log->calls[i];

		if (c->at_ms < from_ms - ROUNDING_MS ||
		    (command && strcmp(c->command, command) != 0))
			continue;
		out[count++] = c;
		*longest = c->amount > *longest ? c->amount : *longest;
	}
	for (size_t i = 0; i < count; i++)
		if (out[i]->amount * 20 >= *longest && out[i]->amount >= LONG_CALL_US / 10)
			out[kept++] = out[i];
	return kept;
}

void slow_calls_find_source(const struct load_log *log, const char *command, int64_t from_ms,
			    struct slow_call_source *out)
{
	const struct slow_call *calls[SLOW_CALLS_MAX];

	*out = (struct slow_call_source){0};
	out->calls = pick_calls(log, command, from_ms, calls, &out->longest);
	for (size_t i = out->calls; i-- > 0;) {
		out->clients += count_matching(calls, i, calls[i], same_client) == 0;
		if (count_matching(calls, out->calls, calls[i], same_client) * 4 >= out->calls * 3)
			out->client = calls[i];
		if (count_matching(calls, out->calls, calls[i], same_key) * 4 >= out->calls * 3)
			out->key = calls[i];
	}
}

/* --- series of slow calls --------------------------------------------------------------------- */

static int64_t began_ms(const struct slow_call *c)
{
	return c->at_ms - c->amount / 1000;
}

static bool is_long_call(const struct slow_call *c, const char *command)
{
	return c->amount >= LONG_CALL_US && strcmp(c->command, command) == 0;
}

/* Sums the long calls since from_ms by command, and returns the command with the most time. */
static struct command_stat heaviest(const struct load_log *log, int64_t from_ms)
{
	struct command_stat top = {0};

	for (size_t i = 0; i < log->count; i++) {
		struct command_stat sum = {0};

		memcpy(sum.name, log->calls[i].command, sizeof(sum.name));
		for (size_t k = i; k < log->count && log->calls[k].at_ms >= from_ms; k++)
			if (is_long_call(&log->calls[k], sum.name)) {
				sum.calls++;
				sum.us = load_clamp(sum.us + log->calls[k].amount);
			}
		if (sum.us > top.us && strcmp(sum.name, "?") != 0)
			top = sum;
	}
	return top;
}

/*
 * On an overloaded host any call can be slow. So a command is blamed only if it is slow on average,
 * or if its slow calls mostly use one key.
 */
static bool is_inherently_slow(const struct load *l, const char *command, int64_t from_ms)
{
	struct slow_call_source b;

	for (size_t i = 0; i < l->command_count; i++)
		if (strcmp(l->commands[i].name, command) == 0 &&
		    l->commands[i].us / LONG_CALL_US >= l->commands[i].calls)
			return true;
	slow_calls_find_source(&l->detail->slow_log, command, from_ms, &b);
	return b.key != NULL;
}

/*
 * Walks back through the calls until a gap exceeds WINDOW_MS. Returns the end of the newest call.
 */
static int64_t find_series_start(const struct load_log *log, struct slow_call_series *series)
{
	int64_t newest_ms = 0;
	bool found = false;

	series->began_ms = series->span.from_ms = log->at_ms;
	series->begin_is_logged = log->count < SLOW_CALLS_MAX;
	for (size_t i = 0; i < log->count; i++) {
		const struct slow_call *c = &log->calls[i];

		if (series->began_ms - c->at_ms > WINDOW_MS) {
			series->begin_is_logged = true;
			break;
		}
		if (!is_long_call(c, series->span.command))
			continue;
		newest_ms = found ? newest_ms : c->at_ms;
		found = true;
		series->began_ms = began_ms(c) < series->began_ms ? began_ms(c) : series->began_ms;
		if (c->at_ms >= log->at_ms - WINDOW_MS)
			series->span.from_ms = series->began_ms;
	}
	return newest_ms;
}

bool slow_calls_find_series(const struct load *l, int64_t now_ms, struct slow_call_series *out)
{
	const struct load_log *log = slow_calls_of(l, ASK_SLOW_LOG);
	struct command_stat top = heaviest(log, log->at_ms - WINDOW_MS);
	struct load_span *s = &out->span;
	int64_t newest_ms;

	if (now_ms - log->at_ms > FRESH_MS || top.calls < SERIES_CALLS)
		return false;
	*out = (struct slow_call_series){.span.calls = top.calls};
	memcpy(s->command, top.name, sizeof(s->command));
	newest_ms = find_series_start(log, out);
	s->ms = s->measured_ms = load_clamp(log->at_ms - s->from_ms);
	s->command_ms = top.us / 1000 < s->ms ? top.us / 1000 : s->ms;
	return s->ms >= SERIES_MIN_MS && out->began_ms > 0 &&
	       log->at_ms - newest_ms <= s->ms / s->calls + ROUNDING_MS &&
	       is_inherently_slow(l, s->command, s->from_ms);
}

/* --- repeated slow calls ---------------------------------------------------------------------- */

/* A Sentinel sends CONFIG REWRITE in every failover, and that waits for the disk. */
static bool is_from_application(const struct slow_call *c)
{
	return !text_starts_with(c->client, POLL_CLIENT_NAME) &&
	       !text_starts_with(c->client, SENTINEL_CLIENT_PREFIX) &&
	       strcmp(c->command, "?") != 0 && !command_forks(c->command);
}

/* A command that is usually fast counts only if it fills half of the log. */
static bool is_repeated(const struct load *l, const char *command, struct repeated_calls *out)
{
	const struct load_log *log = &l->detail->slow_log;
	int64_t from_ms = log->at_ms - REPEATS_WINDOW_MS, newest_ms = 0, oldest_ms = 0;

	*out = (struct repeated_calls){.command = command};
	for (const struct slow_call *c = log->calls; c < log->calls + log->count; c++) {
		if (c->at_ms < from_ms || !is_long_call(c, command) || !is_from_application(c))
			continue;
		if (out->count++ == 0)
			newest_ms = c->at_ms;
		oldest_ms = c->at_ms;
		out->longest_ms = max_i64(out->longest_ms, c->amount / 1000);
	}
	if (out->count < SERIES_CALLS ||
	    (newest_ms - oldest_ms < 2 * ROUNDING_MS && out->count < SLOW_CALLS_MAX))
		return false;
	int64_t gap_ms = (newest_ms - oldest_ms) / (out->count - 1);

	return log->at_ms - newest_ms <= max_i64(3 * gap_ms, REPEATS_QUIET_MS) &&
	       (out->count >= SLOW_CALLS_MAX / 2 || is_inherently_slow(l, command, from_ms));
}

bool slow_calls_find_repeated(const struct load *l, int64_t now_ms, struct repeated_calls *out)
{
	const struct load_log *log = slow_calls_of(l, ASK_SLOW_LOG);
	struct repeated_calls calls;
	struct slow_call_source source;

	*out = (struct repeated_calls){0};
	if (log->refused != ERROR_NONE || now_ms - log->at_ms > ROUTINE_POLL_MS)
		return false;
	for (size_t i = 0; i < log->count; i++)
		if (is_repeated(l, log->calls[i].command, &calls) &&
		    calls.count * calls.longest_ms > out->count * out->longest_ms)
			*out = calls;
	if (out->count == 0)
		return false;
	slow_calls_find_source(log, out->command, log->at_ms - REPEATS_WINDOW_MS, &source);
	out->client = source.client;
	return true;
}

/* The log is read more often after a slow call, to see whether it recurs. */
bool slow_calls_need_routine_poll(const struct model *m, const struct load *l)
{
	const struct load_log *log = slow_calls_of(l, ASK_SLOW_LOG);
	int64_t now_ms = model_now_ms(m);
	struct repeated_calls calls;

	if (model_node_count(m) > LOAD_MANY_NODES ||
	    !slow_calls_are_older(log, now_ms, REPEATS_POLL_MS))
		return false;
	bool had_recent_call = log->count > 0 && log->calls[0].amount >= LONG_CALL_US &&
			       log->at_ms - log->calls[0].at_ms < REPEATS_POLL_MS;

	return had_recent_call || slow_calls_are_older(log, now_ms, ROUTINE_POLL_MS) ||
	       slow_calls_find_repeated(l, now_ms, &calls);
}

/* --- storing the reply ------------------------------------------------------------------------ */

/* The server's clock may differ from ours. */
static int64_t server_wall_ms(const struct model *m, const struct node *n)
{
	int64_t now_ms = model_now_ms(m), reported_ms = n->info.server_time_us / 1000;

	return reported_ms > 0 ? reported_ms + now_ms - n->info_at_ms : model_wall_ms(m, now_ms);
}

static void store_calls(const struct model *m, const struct node *n, const struct slow_log_facts *f,
			struct load_log *log)
{
	int64_t wall_ms = server_wall_ms(m, n);

	free(log->calls);
	log->calls = f->count > 0 ? mem_alloc(f->count * sizeof(*log->calls)) : NULL;
	log->count = f->count;
	for (size_t i = 0; i < f->count; i++) {
		log->calls[i] = f->items[i];
		log->calls[i].at_ms = model_now_ms(m) - load_clamp(wall_ms - ROUNDING_MS / 2 -
								   f->items[i].wall_s * 1000);
	}
}

/*
 * Finds the cause of a stall in the slow log. Commandstats hide one long call among many short
 * ones.
 */
static void explain_stall(const struct model *m, struct load *l, const struct load_log *log)
{
	struct command_stat top = heaviest(log, l->stall.from_ms - ROUNDING_MS / 2);

	if (l->stall.ms != 0 && !l->stall.is_logged && !l->stall.command[0] &&
	    top.us >= l->stall.ms * 1000 && top.calls <= SERIES_CALLS)
		load_set_stall_cause(m, l, &top);
}

void slow_calls_observe(const struct model *m, const struct observation *obs, struct node *n)
{
	struct load_detail *d;
	struct load_log *log;

	if (!n->load || obs->answer == ANSWER_TIMEOUT || obs->answer == ANSWER_LOST)
		return;
	d = load_obtain_detail(n->load, model_now_ms(m));
	log = obs->question == ASK_SLOW_LOG ? &d->slow_log : &d->large_replies;
	log->at_ms = model_now_ms(m);
	log->is_due = false;
	log->refused = obs->answer == ANSWER_MALFORMED ? ERROR_OTHER : obs->error;
	if (obs->answer != ANSWER_OK)
		return;
	store_calls(m, n, obs->u.slow_log, log);
	if (obs->question == ASK_SLOW_LOG)
		explain_stall(m, n->load, log);
}
