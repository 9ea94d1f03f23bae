#include "model/load.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

#define SPAN_MS     1750 /* two polls, also where the first was answered a little late */
#define QUICKEST_MS 300000
#define STOP_MS     1000

/* When commandstats are asked for. */
#define LATE_MS       100
#define BUSY_PERCENT  15
#define BUSY_AGAIN_MS 5000
#define CALM_AGAIN_MS 60000

#define LONG_CALL_US  10000
#define LONG_CALLS_US 100000 /* in all */
#define STOP_PERCENT  70     /* a command that ran for so much of a stop was its cause */

void load_free(struct load *l)
{
	if (!l)
		return;
	free(l->spans);
	free(l->commands);
	free(l);
}

int64_t load_busy_ms(const struct load_span *s)
{
	return s->grown[LOAD_BUSY_MS] > 0 ? s->grown[LOAD_BUSY_MS] : s->grown[LOAD_CPU_MS];
}

static int64_t bounded(int64_t figure)
{
	return figure < 0 ? 0 : figure < LOAD_FIGURE_MAX ? figure : LOAD_FIGURE_MAX;
}

/* --- how late it answers ------------------------------------------------------------------------- */

static void note_late(struct load *l, int64_t late_ms, int64_t now_ms)
{
	late_ms = bounded(late_ms);
	if (late_ms > l->late_ms)
		l->late_ms = late_ms;
	if (late_ms >= STOP_MS && !l->stop.is_open)
		l->stop =
		    (struct load_stop){.from_ms = now_ms - late_ms, .ms = late_ms, .is_open = true};
}

/* A far server is not slow: only what an answer takes beyond the quickest one counts. */
static void note_round_trip(struct load *l, int64_t ms, int64_t now_ms)
{
	if (now_ms - l->quickest_from_ms >= QUICKEST_MS) {
		l->was_quickest_ms = l->quickest_ms;
		l->quickest_ms = ms;
		l->quickest_from_ms = now_ms;
	}
	if (ms < l->quickest_ms)
		l->quickest_ms = ms;
	ms -= l->quickest_ms < l->was_quickest_ms ? l->quickest_ms : l->was_quickest_ms;
	note_late(l, ms, now_ms);
}

static void note_timeout(struct load *l, const struct observation *obs, int64_t now_ms)
{
	if (l->owed_ms == 0)
		l->owed_ms = obs->sent_ms;
	if (obs->question != ASK_INFO)
		return;
	l->timeouts = bounded(l->timeouts + 1);
	l->timeout_ms = now_ms;
	l->overdue |= l->timeouts > 1;
}

void load_answer(const struct model *m, const struct observation *obs, struct node *n)
{
	struct load *l = n->load;
	int64_t now_ms = model_now_ms(m);
	bool was_given_up;

	if (!l || obs->answer == ANSWER_LOST || obs->sent_ms == 0)
		return;
	if (obs->answer == ANSWER_TIMEOUT) {
		note_timeout(l, obs, now_ms);
		return;
	}
	/* The link hands on an answer after its time-out where the one before was as late. */
	was_given_up = obs->sent_ms < l->timeout_ms;
	if (obs->question == ASK_INFO && !was_given_up)
		l->timeouts = 0;
	if (obs->question == ASK_COMMANDS) {
		l->asked_ms = now_ms;
		l->commands_due = false;
		l->stop.is_open &= obs->answer == ANSWER_OK;
	}
	if (l->owed_ms != 0)
		note_late(l, now_ms - (was_given_up ? obs->sent_ms : l->owed_ms), now_ms);
	l->owed_ms = 0;
}

/* --- counters ------------------------------------------------------------------------------------ */

static int64_t cpu_ms(const struct info_facts *f)
{
	double ms = (f->cpu_user_s + f->cpu_system_s) * 1000;

	return ms > 0 && ms < (double)LOAD_FIGURE_MAX ? (int64_t)ms : 0;
}

static void read_counters(const struct info_facts *f, int64_t out[static LOAD_COUNTER_COUNT])
{
	const int64_t counts[LOAD_COUNTER_COUNT] = {[LOAD_BUSY_MS] = f->busy_us / 1000,
						    [LOAD_COMMANDS_MS] = f->in_commands_us / 1000,
						    [LOAD_CPU_MS] = cpu_ms(f),
						    [LOAD_COMMANDS] = f->commands_processed,
						    [LOAD_CONNECTIONS] = f->connections_received,
						    [LOAD_FORKS] = f->forks,
						    [LOAD_LATE_FSYNCS] = f->late_fsyncs,
						    [LOAD_EVICTED] = f->evicted_keys,
						    [LOAD_EXPIRED] = f->expired_keys,
						    [LOAD_EXPIRY_MS] = f->expiry_ms};

	for (size_t i = 0; i < LOAD_COUNTER_COUNT; i++)
		out[i] = counts[i] > 0 && counts[i] < INT64_C(1) << 53 ? counts[i] : 0;
}

void load_drop_spans(struct load *l, size_t count)
{
	if (count == 0)
		return;
	l->span_count -= count;
	memmove(l->spans, l->spans + count, l->span_count * sizeof(*l->spans));
	if (l->span_count > 0)
		return;
	free(l->spans);
	l->spans = NULL;
}

static void begin_span(struct load *l, const struct info_facts *f, int64_t now_ms)
{
	read_counters(f, l->counts);
	l->counted_ms = now_ms;
	l->late_ms = 0;
	l->overdue = false;
}

/* A counter that fell (CONFIG RESETSTAT) has not grown. */
static const struct load_span *end_span(const struct model *m, struct load *l,
					const struct info_facts *f)
{
	int64_t now_ms = model_now_ms(m);
	struct load_span s = {.from_ms = l->counted_ms,
			      .ms = bounded(now_ms - l->counted_ms),
			      .late_ms = l->late_ms,
			      .overdue = l->overdue,
			      .crowded = model_node_count(m) > LOAD_MANY_NODES,
			      .appends = f->aof_enabled == 1,
			      .io_threads = f->io_threads_active == 1};

	read_counters(f, s.grown);
	for (size_t i = 0; i < LOAD_COUNTER_COUNT; i++)
		s.grown[i] = bounded(s.grown[i] - l->counts[i]);
	if (s.grown[LOAD_FORKS] > 0)
		s.fork_ms = bounded(f->fork_us / 1000);
	load_drop_spans(l, l->span_count == LOAD_SPANS_MAX);
	l->spans = mem_realloc(l->spans, (l->span_count + 1) * sizeof(*l->spans));
	l->spans[l->span_count++] = s;
	l->unjudged = true;
	begin_span(l, f, now_ms);
	return &l->spans[l->span_count - 1];
}

/* A calm master is asked once a minute, so that there is something to compare with after a stop. */
static bool wants_commands(const struct model *m, const struct load *l, const struct load_span *s)
{
	int64_t ago_ms = model_now_ms(m) - l->asked_ms;
	bool is_busy = load_busy_ms(s) * 100 >= s->ms * BUSY_PERCENT;

	if (l->span_count > 1 || l->had_long_calls || (s->late_ms >= LATE_MS && !s->crowded))
		return true;
	return ago_ms >= (is_busy ? BUSY_AGAIN_MS : CALM_AGAIN_MS);
}

/* Gives each master its own turn in the minute, where there are many. */
static void begin(const struct model *m, const struct observation *obs, struct node *n)
{
	int64_t now_ms = model_now_ms(m);
	struct load *l = n->load = mem_alloc(sizeof(*n->load));

	memcpy(l->run_id, n->run_id, sizeof(l->run_id));
	l->first_ms = l->quickest_from_ms = now_ms;
	l->quickest_ms = l->was_quickest_ms = bounded(obs->rtt_us / 1000);
	l->asked_ms = now_ms - (int64_t)n->id * 1000 % CALM_AGAIN_MS;
	l->commands_due = model_node_count(m) <= LOAD_MANY_NODES;
	begin_span(l, &n->info, now_ms);
}

void load_info(const struct model *m, const struct observation *obs, struct node *n)
{
	int64_t now_ms = model_now_ms(m);
	struct load *l = n->load;

	if (!l) {
		begin(m, obs, n);
		return;
	}
	if (obs->rtt_us >= 0)
		note_round_trip(l, obs->rtt_us / 1000, now_ms);
	if (now_ms - l->counted_ms >= SPAN_MS)
		l->commands_due |= wants_commands(m, l, end_span(m, l, &n->info));
	l->commands_due |= l->stop.is_open;
}

/* --- commands ------------------------------------------------------------------------------------ */

static struct command_stat growth_of(const struct load *l, const struct command_stat *now)
{
	struct command_stat grown = *now;

	for (size_t i = 0; i < l->command_count; i++)
		if (strcmp(l->commands[i].name, now->name) == 0) {
			grown.calls -= l->commands[i].calls;
			grown.us -= l->commands[i].us;
			break;
		}
	grown.calls = bounded(grown.calls);
	grown.us = grown.calls > 0 ? bounded(grown.us) : 0;
	return grown;
}

static bool has_long_calls(const struct command_stat *c)
{
	return c->us >= LONG_CALLS_US && c->us >= c->calls * LONG_CALL_US;
}

/* Long calls let clients wait, many short ones do not. A script's time includes that of its commands. */
static struct command_stat heaviest(const struct load *l, const struct commands_facts *f)
{
	struct command_stat most = {0};

	for (size_t i = 0; i < f->count; i++) {
		struct command_stat c = growth_of(l, &f->items[i]);

		if (c.us * (has_long_calls(&c) ? 3 : 1) > most.us * (has_long_calls(&most) ? 3 : 1))
			most = c;
	}
	return most;
}

static void explain_stop(struct load_stop *stop, const struct command_stat *c, int64_t interval_ms)
{
	int64_t ms = c->us / 1000;

	if (!has_long_calls(c) || ms * 100 < stop->ms * STOP_PERCENT)
		return;
	memcpy(stop->command, c->name, sizeof(stop->command));
	/* It began before our question was sent. */
	if (c->calls == 1 && ms <= stop->ms + interval_ms)
		stop->ms = ms;
}

static void explain_span(struct load_span *s, const struct command_stat *c, int64_t measured_ms)
{
	if (measured_ms <= 0 || measured_ms > 2 * s->ms + SPAN_MS)
		return;
	s->measured_ms = bounded(measured_ms);
	s->command_ms = c->us / 1000 < measured_ms ? c->us / 1000 : s->measured_ms;
	s->calls = c->calls;
	memcpy(s->command, c->name, sizeof(s->command));
}

static void keep_commands(struct load *l, const struct commands_facts *f)
{
	free(l->commands);
	l->commands = f->count > 0 ? mem_alloc(f->count * sizeof(*l->commands)) : NULL;
	l->command_count = f->count;
	for (size_t i = 0; i < f->count; i++)
		l->commands[i] = f->items[i];
}

void load_commands(const struct model *m, const struct observation *obs, struct node *n)
{
	struct load *l = n->load;
	int64_t now_ms = model_now_ms(m);
	struct command_stat most;

	if (!l)
		return;
	most = heaviest(l, obs->u.commands);
	/* The first ones count from the server's start: a reason to look again, and no more. */
	l->had_long_calls =
	    has_long_calls(&most) && (l->commands_ms != 0 || most.us >= STOP_MS * 1000);
	if (l->commands_ms != 0 && l->stop.is_open)
		explain_stop(&l->stop, &most, model_late_after(m));
	if (l->commands_ms != 0 && l->unjudged && l->span_count > 0)
		explain_span(&l->spans[l->span_count - 1], &most, now_ms - l->commands_ms);
	l->stop.is_open = false;
	l->commands_ms = now_ms;
	keep_commands(l, obs->u.commands);
}
