#include "analysis/load/slow.h"

#include <string.h>

#include "base/number.h"
#include "model/load/commandstats.h"
#include "model/node_settings.h"
#include "model/poll/poll_lag.h"
#include "model/server_timing.h"

#define SPANS_MIN       3
#define VAGUE_SPANS_MIN 4 /* for causes that no server counter confirms */
#define STALLS_MIN      2 /* fewer suffice, as stalls and late fsyncs are strong evidence */

#define MEAN_WAIT_CRITICAL_MS 1000
/* How long a command that caused a stall is suspected of the next. */
#define SUSPECT_MS      60000
#define DELAYED_MS      10000
#define DELAYED_REPLIES 8

#define ONCE_LATE_MS 100
#define ONCE_MAX_MS  20000
#define ONCE_DISK_MS 4000 /* a late fsync is counted after 2 s: aof.c:flushAppendOnlyFile */
#define STARTUP_MS   3000 /* slowness this soon after the first poll has an unknown start */

/* --- summing measurement intervals ------------------------------------------------------------ */

static void add(int64_t *sum, int64_t more)
{
	*sum = load_clamp(*sum + more);
}

static void add_span(struct load_span *sum, const struct load_span *s)
{
	add(&sum->ms, s->ms);
	add(&sum->replies, s->replies);
	add(&sum->queued, s->queued);
	add(&sum->fork_ms, s->fork_ms);
	add(&sum->measured_ms, s->measured_ms);
	add(&sum->mean_late_ms, s->mean_late_ms);
	for (size_t i = 0; i < LOAD_COUNTER_COUNT; i++)
		add(&sum->deltas[i], s->deltas[i]);
	if (strcmp(s->command, sum->command) == 0) {
		add(&sum->command_ms, s->command_ms);
		add(&sum->calls, s->calls);
		sum->command_stalled |= s->command_stalled;
	}
	if (s->late_ms > sum->late_ms)
		sum->late_ms = s->late_ms;
	sum->overdue |= s->overdue;
	sum->fork_stalled |= s->fork_stalled;
	sum->above_maxmemory |= s->above_maxmemory;
	sum->syncs = s->syncs;
	sum->swapped_bytes = s->swapped_bytes;
	sum->has_many_nodes = s->has_many_nodes;
	sum->has_aof = s->has_aof;
	sum->io_threads = s->io_threads;
}

/* Returns the top command of the latest span that a command made slow, else of the latest span. */
static const char *latest_command(const struct load *l)
{
	for (size_t i = l->span_count; i-- > 0;)
		if (slow_by_command(&l->spans[i]))
			return l->spans[i].command;
	return l->spans[l->span_count - 1].command;
}

static bool is_one_call(const struct load_span *s)
{
	return s->command_stalled && s->calls == 1;
}

bool slow_is_sustained(const struct load *l, struct load_span *sum)
{
	size_t slow = 0, stalls = 0;
	enum problem_kind cause;
	bool is_vague;

	if (l->span_count == 0)
		return false;
	*sum = (struct load_span){.from_ms = l->spans[0].from_ms};
	memcpy(sum->command, latest_command(l), sizeof(sum->command));
	for (const struct load_span *s = l->spans; s < l->spans + l->span_count; s++) {
		add_span(sum, s);
		slow += slow_cause(s) != PROBLEM_NONE;
		stalls += slow_has_stall(s) || s->deltas[LOAD_LATE_FSYNCS] > 0;
	}
	sum->mean_late_ms /= (int64_t)l->span_count;
	cause = slow_cause(sum);
	is_vague =
	    cause == PROBLEM_SLOW_STOPS || (cause == PROBLEM_SLOW_LIMIT && slow_by_queue(sum));
	return cause != PROBLEM_NONE &&
	       (slow >= (is_vague ? VAGUE_SPANS_MIN : SPANS_MIN) || stalls >= STALLS_MIN ||
		(sum->overdue && !is_one_call(sum)));
}

bool slow_needs_more_replies(const struct node *n)
{
	const struct load *l = n ? n->load : NULL;
	const struct load_span *s;

	if (!l)
		return false;
	s = l->slow_ms == 0 && l->span_count > 0 ? l->spans : &l->reported;
	return slow_may_queue(s) && (slow_cause(s) == PROBLEM_NONE ||
				     (slow_cause(s) == PROBLEM_SLOW_LIMIT && slow_by_queue(s)));
}

/* --- the responsible client and key ----------------------------------------------------------- */

void slow_find_source(const struct node *n, enum problem_kind kind, struct slow_call_source *out)
{
	const struct load *l = n->load;
	const struct load_log *slow_log = slow_calls_of(l, ASK_SLOW_LOG);

	*out = (struct slow_call_source){0};
	if (!l)
		return;
	if (kind == PROBLEM_SLOW_COMMAND || kind == PROBLEM_SLOW_BIG_KEY)
		slow_calls_find_source(slow_log, l->reported.command, l->reported.from_ms, out);
	else if (kind == PROBLEM_SLOW_AGAIN)
		slow_calls_find_source(slow_log, l->stall.command, l->stall.from_ms, out);
	else if (kind == PROBLEM_SLOW_REPLIES)
		slow_calls_find_source(slow_calls_of(l, ASK_LARGE_REPLIES), NULL,
				       l->reported.from_ms, out);
}

const char *slow_command_of(const struct node *n, enum problem_kind kind)
{
	struct slow_call_source source;

	if (kind == PROBLEM_SLOW_COMMAND || kind == PROBLEM_SLOW_BIG_KEY)
		return n->load->reported.command;
	if (kind == PROBLEM_SLOW_AGAIN)
		return n->load->stall.command;
	slow_find_source(n, kind, &source);
	return source.key ? source.key->command : "";
}

int64_t slow_longest_stall_ms(const struct node *n)
{
	int64_t ms = slow_wait_ms(&n->load->reported);
	struct slow_call_source source;

	slow_find_source(n, PROBLEM_SLOW_COMMAND, &source);
	return slow_by_command(&n->load->reported) && source.longest / 1000 > ms
		   ? source.longest / 1000
		   : ms;
}

/*
 * True if one big key explains the slow calls. Excludes KEYS, scripts and multi-key calls, whose
 * duration does not depend on the size of their first key.
 */
static bool is_about_one_key(const struct node *n)
{
	const char *command = n->load->reported.command;
	struct slow_call_source source;

	slow_find_source(n, PROBLEM_SLOW_COMMAND, &source);
	return source.key && strcmp(command, "KEYS") != 0 && !command_is_script(command) &&
	       !(command_takes_keys(command) && source.key->arguments > 1);
}

/* --- problems --------------------------------------------------------------------------------- */

static struct problem problem_of(const struct node *n, enum problem_kind kind, int64_t since_ms)
{
	return (struct problem){.kind = kind,
				.health = HEALTH_WARNING,
				.deployment_id = n->deployment_id,
				.group_id = n->group_id,
				.node_id = n->id,
				.since_ms = since_ms};
}

static int64_t slow_since(const struct load *l)
{
	if (l->slow_ms == 0)
		return l->reported.from_ms;
	return l->begin_is_logged || l->slow_ms - l->first_ms >= STARTUP_MS ? l->slow_ms : 0;
}

void slow_problem_for_rule(const struct node *n, const struct slow_rule *rule, struct problem *out)
{
	const struct load_span *s = &n->load->reported;
	bool is_command = rule->kind == PROBLEM_SLOW_COMMAND;

	*out = problem_of(n, is_command && is_about_one_key(n) ? PROBLEM_SLOW_BIG_KEY : rule->kind,
			  slow_since(n->load));
	if (n->load->slow_ms != 0 && (s->overdue || slow_mean_wait_ms(s) >= MEAN_WAIT_CRITICAL_MS))
		out->health = HEALTH_CRITICAL;
	out->share = (uint8_t)slow_percent(rule->took_ms(s), s->ms);
	out->count = is_command || rule->kind == PROBLEM_SLOW_FORK
			 ? out->share
			 : slow_percent(load_busy_ms(s), s->ms);
	out->of = slow_percent(s->deltas[LOAD_CPU_MS], s->ms);
	out->needed = slow_per_second(s, rule->rate);
}

static bool reported_problem(const struct node *n, struct problem *out)
{
	const struct slow_rule *found[SLOW_RULES_MAX];

	if (slow_rules_of(&n->load->reported, found) == 0)
		return false;
	slow_problem_for_rule(n, found[0], out);
	return true;
}

bool slow_problem(const struct node *n, struct problem *out)
{
	return n->load && n->load->slow_ms != 0 && reported_problem(n, out);
}

static bool stalled_recently(const struct load *l, int64_t now_ms)
{
	return l->stall.command[0] && now_ms - l->stall.from_ms - l->stall.ms < SUSPECT_MS;
}

/* After lua-time-limit, a server that runs a script replies BUSY. A limit of 0 disables that. */
static bool script_explains_silence(const struct model *m, const struct node *n, int64_t now_ms)
{
	char text[SETTING_VALUE_BYTES];
	int64_t limit_ms = SCRIPT_BUSY_MS;

	if (settings_value(n, "lua-time-limit", text))
		number_parse(text, strlen(text), 0, INT64_MAX, &limit_ms);
	return limit_ms == 0 || node_late_ms(m, n, now_ms) <= limit_ms;
}

const char *slow_suspect(const struct model *m, const struct node *n, int64_t now_ms)
{
	if (!n->load)
		return NULL;
	if (stalled_recently(n->load, now_ms))
		return n->load->stall.command;
	return n->load->had_scripts && script_explains_silence(m, n, now_ms) ? "a script" : NULL;
}

static bool find_ongoing_stall(const struct model *m, const struct node *n, int64_t now_ms,
			       struct problem *out)
{
	if (node_late_ms(m, n, now_ms) == 0 || !slow_suspect(m, n, now_ms))
		return false;
	*out = problem_of(
	    n, stalled_recently(n->load, now_ms) ? PROBLEM_SLOW_AGAIN : PROBLEM_SLOW_SCRIPT,
	    n->link.last_reply_ms);
	return true;
}

/* A slow network delays all replies equally, whereas an overloaded host delays them unevenly. */
bool slow_find_network_delay(const struct node *n, struct problem *out)
{
	const struct load *l = n->load;
	int64_t busy;

	if (l->delayed_ms == 0 || n->info_at_ms - l->delayed_ms < DELAYED_MS ||
	    l->delayed_replies < DELAYED_REPLIES || l->even_replies * 4 < l->delayed_replies * 3)
		return false;
	busy = slow_percent(load_busy_ms(&l->reported), l->reported.ms);
	if (l->reported.has_many_nodes || l->reported.deltas[LOAD_CPU_MS] == 0 || busy >= 30)
		return false;
	*out = problem_of(n, PROBLEM_SLOW_NETWORK, l->delayed_ms);
	out->count = busy;
	out->needed = l->delay_ms;
	return true;
}

static bool find_fsync_waits(const struct node *n, struct problem *out)
{
	const struct load *l = n->load;

	if (!l->fsyncs.is_reported ||
	    slow_percent(load_busy_ms(&l->reported), l->reported.ms) >= 30)
		return false;
	*out = problem_of(n, PROBLEM_SLOW_DISK_LIKELY, l->fsyncs.from_ms);
	out->needed = l->fsyncs.max_ms;
	return true;
}

bool slow_find(const struct model *m, const struct node *n, int64_t now_ms, struct problem *out)
{
	const struct load *l = n->load;

	if (!l)
		return false;
	if (l->slow_ms != 0 || (l->stalled_ms != 0 && now_ms - l->stalled_ms < SLOW_STALL_SHOWN_MS))
		return reported_problem(n, out);
	return find_ongoing_stall(m, n, now_ms, out) || find_fsync_waits(n, out) ||
	       slow_find_network_delay(n, out);
}

/* --- one-time runs (--once) ------------------------------------------------------------------- */

static bool waits_for_disk(const struct info_facts *f)
{
	return f->late_fsyncs > 0 && f->pending_fsyncs > 0;
}

/* Commandstats cover the whole uptime; the slow log shows whether the long calls are recent. */
static bool has_long_calls(const struct model *m, const struct load *l)
{
	const struct load_log *log = slow_calls_of(l, ASK_SLOW_LOG);

	return l->had_long_calls &&
	       (log->count == 0 || model_now_ms(m) - log->calls[0].at_ms < ONCE_MAX_MS / 2);
}

/* True if the first INFO and commandstats replies suggest that the master may be slow. */
static bool has_symptoms(const struct model *m, const struct node *n)
{
	const struct info_facts *f = &n->info;

	if (has_long_calls(m, n->load) || f->stale_percent >= 25 ||
	    (f->above_maxmemory_ms > 0 && f->evicted_keys >= 10000))
		return true;
	if (model_node_count(m) > LOAD_MANY_NODES)
		return false;
	return n->load->was_quickest_ms >= ONCE_LATE_MS || f->ops_per_sec >= 20000 ||
	       f->output_kbps >= 100000 ||
	       (f->ops_per_sec >= 1000 && f->connections_received >= 10000 &&
		f->connections_received >= f->commands_processed / 10);
}

bool slow_needs_another_poll(const struct model *m, const struct node *n)
{
	const struct load *l = n->load;

	if (!l || !node_answers(n) || model_now_ms(m) - n->joined_ms > ONCE_MAX_MS)
		return false;
	if (l->slow_ms != 0)
		return load_lacks_counters(l);
	if (waits_for_disk(&n->info) && model_now_ms(m) - n->joined_ms < ONCE_DISK_MS)
		return true;
	if (l->counted_ms == l->first_ms)
		return has_symptoms(m, n);
	for (size_t i = l->span_count > 2 ? l->span_count - 2 : 0; i < l->span_count; i++)
		if (slow_cause(&l->spans[i]) != PROBLEM_NONE)
			return true;
	return false;
}
