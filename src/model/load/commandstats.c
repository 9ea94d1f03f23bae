#include "model/load/commandstats.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

#define LONG_CALL_US        10000
#define LONG_CALLS_US       100000 /* minimum total time of the long calls */
#define STALL_CAUSE_PERCENT 70     /* a command that ran for this share of a stall caused it */
/* A request sent during a stall sees only part of the delay. */
#define STALL_LATENCY_MIN_MS 250
#define SPAN_SLACK_MS        1750
#define DETAIL_PERCENT       5
#define RELIABLE_DELTA_US    (INT64_C(5) * LOAD_COMMAND_LEAST_US)

/* The increase of each command's counters since the previous commandstats reply. */
struct stats_delta {
	struct command_stat
	    items[COMMAND_STATS_MAX]; /* most time first; `share` is from the previous reply */
	size_t count;
	struct command_stat transactions; /* EXEC, whose time includes that of its commands */
	int64_t ms;
};

struct retention {
	int64_t step_ms; /* intervals are merged up to this length */
	int64_t max_age_ms;
	size_t commands;   /* the most commands stored per interval */
	int64_t min_share; /* in thousandths of the interval */
	bool keeps_errors; /* commands with errors are stored besides */
};

static void command_history_add(struct load_detail *d, const struct command_stat *delta,
				size_t count, int64_t now_ms, int64_t ms);

static bool is_one_of(const char *name, const char *const *list)
{
	while (*list && strcmp(*list, name) != 0)
		list++;
	return *list != NULL;
}

bool command_is_script(const char *name)
{
	static const char *const scripts[] = {"EVAL",  "EVAL_RO",  "EVALSHA", "EVALSHA_RO",
					      "FCALL", "FCALL_RO", NULL};

	return is_one_of(name, scripts);
}

bool command_takes_keys(const char *name)
{
	static const char *const many[] = {
	    "BITOP",      "DEL",         "EXISTS",     "JSON.MGET",   "JSON.MSET",   "MGET",
	    "MSET",       "MSETEX",      "MSETNX",     "PFCOUNT",     "PFMERGE",     "SDIFF",
	    "SDIFFCARD",  "SDIFFSTORE",  "SINTER",     "SINTERCARD",  "SINTERSTORE", "SUNION",
	    "SUNIONCARD", "SUNIONSTORE", "TOUCH",      "UNLINK",      "WATCH",       "ZDIFF",
	    "ZDIFFSTORE", "ZINTER",      "ZINTERCARD", "ZINTERSTORE", "ZUNION",      "ZUNIONSTORE",
	    NULL};

	return is_one_of(name, many);
}

bool command_forks(const char *name)
{
	static const char *const forks[] = {"BGSAVE", "BGREWRITEAOF", "PSYNC", "SYNC", NULL};

	return is_one_of(name, forks);
}

/* Before Redis 7.0, commandstats have no subcommands. */
bool command_is_monitoring(const char *name)
{
	static const char *const own[] = {"ACL",
					  "ACL LIST",
					  "ACL LOG",
					  "ACL USERS",
					  "AUTH",
					  "CLIENT",
					  "CLIENT LIST",
					  "CLUSTER",
					  "CLUSTER COUNTKEYSINSLOT",
					  "CLUSTER GETSLOTMIGRATIONS",
					  "CLUSTER INFO",
					  "CLUSTER MIGRATION",
					  "CLUSTER NODES",
					  "CLUSTER SHARDS",
					  "CLUSTER SLOT-STATS",
					  "COMMAND",
					  "COMMAND INFO",
					  "COMMANDLOG GET",
					  "CONFIG",
					  "CONFIG GET",
					  "FUNCTION STATS",
					  "HELLO",
					  "INFO",
					  "PING",
					  "PUBSUB",
					  "PUBSUB NUMSUB",
					  "QUIT",
					  "RESET",
					  "ROLE",
					  "SLOWLOG",
					  "SLOWLOG GET",
					  NULL};

	return is_one_of(name, own);
}

/* True for the commands that a dialog sends with invalid arguments, to learn its permissions. */
static bool is_probed(const char *name)
{
	static const char *const probed[] = {"BGSAVE",
					     "CLIENT KILL",
					     "CLIENT PAUSE",
					     "CLUSTER ADDSLOTS",
					     "CLUSTER ADDSLOTSRANGE",
					     "CLUSTER FAILOVER",
					     "CLUSTER FORGET",
					     "CLUSTER MEET",
					     "CLUSTER REPLICATE",
					     "CLUSTER SETSLOT",
					     "CONFIG SET",
					     "FAILOVER",
					     "REPLCONF",
					     "REPLICAOF",
					     NULL};

	return is_one_of(name, probed);
}

/*
 * True if the command's errors since the last reply may be redoubt's own. A login is not among
 * them, because redoubt's connection is older than that reply.
 */
static bool may_have_own_errors(const struct load *l, const char *name)
{
	return l->was_refused && (command_is_monitoring(name) || is_probed(name)) &&
	       strcmp(name, "AUTH") != 0;
}

static bool has_errors(const struct command_stat *c)
{
	return c->refused > 0 || c->failed > 0;
}

static struct command_stat delta_of(const struct load *l, const struct command_stat *now)
{
	struct command_stat delta = *now;
	size_t i = 0;

	while (i < l->command_count && strcmp(l->commands[i].name, now->name) != 0)
		i++;
	/* A command that a complete list lacks had never been sent. */
	bool has_baseline =
	    i < l->command_count || (l->commands_whole && l->command_count < COMMAND_STATS_MAX);

	if (i < l->command_count) {
		delta.refused = load_clamp(delta.refused - l->commands[i].refused);
		delta.failed = load_clamp(delta.failed - l->commands[i].failed);
		delta.calls -= l->commands[i].calls;
		delta.us -= l->commands[i].us;
		delta.share = l->commands[i].share;
	} else if (!l->commands_whole && now->us < LOAD_COMMAND_LEAST_US) {
		delta.calls = 0;
	}
	bool is_own = has_errors(&delta) && may_have_own_errors(l, now->name);

	if (is_own)
		delta.calls -= delta.failed;
	if (is_own || !has_baseline)
		delta.refused = delta.failed = 0;
	delta.calls = load_clamp(delta.calls);
	delta.us = delta.calls > 0 ? load_clamp(delta.us) : 0;
	return delta;
}

static int by_time(const void *a, const void *b)
{
	const struct command_stat *x = a, *y = b;

	return x->us != y->us ? (x->us < y->us ? 1 : -1) : strcmp(x->name, y->name);
}

static void measure(const struct load *l, const struct commands_facts *f, struct stats_delta *out)
{
	for (size_t i = 0; i < f->count; i++) {
		struct command_stat c = delta_of(l, &f->items[i]);

		if (strcmp(c.name, "EXEC") == 0)
			out->transactions = c;
		else if (c.calls > 0 || has_errors(&c))
			out->items[out->count++] = c;
	}
	qsort(out->items, out->count, sizeof(*out->items), by_time);
}

static bool has_long_calls(const struct command_stat *c)
{
	return c->us >= LONG_CALLS_US && c->us >= c->calls * LONG_CALL_US;
}

/*
 * Returns the costliest command, but prefers one with long calls: these delay clients, whereas many
 * short calls do not.
 */
static struct command_stat heaviest(const struct stats_delta *g)
{
	for (size_t i = 0; i < g->count; i++)
		if (has_long_calls(&g->items[i]) && g->items[i].us * 3 > g->items[0].us)
			return g->items[i];
	return g->items[0].calls > 0 ? g->items[0] : (struct command_stat){0};
}

/*
 * Returns a lower bound of the time in commands. A script's time overlaps that of its commands, and
 * module commands (FT.SEARCH) are skipped because they include time in other threads.
 */
static int64_t in_commands_ms(const struct stats_delta *g)
{
	int64_t scripts = 0, others = 0;

	for (size_t i = 0; i < g->count; i++)
		if (!strchr(g->items[i].name, '.'))
			*(command_is_script(g->items[i].name) ? &scripts : &others) +=
			    g->items[i].us;
	return (scripts > others ? scripts : others) / 1000;
}

static void set_span_command(struct load_span *s, const struct command_stat *c, int64_t measured_ms)
{
	s->measured_ms = measured_ms;
	s->command_ms = c->us / 1000 < measured_ms ? c->us / 1000 : measured_ms;
	s->calls = c->calls;
	memcpy(s->command, c->name, sizeof(s->command));
}

static void explain_span(struct load_span *s, const struct stats_delta *g,
			 const struct command_stat *c)
{
	int64_t ms = in_commands_ms(g);

	if (g->ms <= 0 || g->ms > 2 * s->ms + SPAN_SLACK_MS)
		return;
	set_span_command(s, c, g->ms);
	if (s->deltas[LOAD_BUSY_MS] == 0)
		s->deltas[LOAD_COMMANDS_MS] =
		    ms >= g->ms ? s->ms : ms * 1000 / g->ms * s->ms / 1000;
}

/* --- stalls ----------------------------------------------------------------------------------- */

void load_set_stall_cause(const struct model *m, struct load *l, const struct command_stat *calls)
{
	struct load_span *s = load_pending_span(l);
	int64_t ms = calls->us / 1000;

	if (s) {
		if (s->measured_ms == 0 || strcmp(s->command, calls->name) != 0)
			set_span_command(s, calls, s->ms);
		s->command_stalled = true;
	}
	if (l->stall.is_logged || l->stall.ms == 0 || ms * 100 < l->stall.ms * STALL_CAUSE_PERCENT)
		return;
	memcpy(l->stall.command, calls->name, sizeof(l->stall.command));
	/*
	 * The stall may have begun before redoubt's request, so the call's duration is more exact.
	 */
	if (calls->calls == 1 && ms <= l->stall.ms + model_late_after(m))
		l->stall.ms = ms;
}

/*
 * Estimates the command's time within the last `ms`, by subtracting its previous rate for the rest
 * of the interval. Commandstats of an idle master are up to a minute apart.
 */
static struct command_stat limit_to_recent(const struct stats_delta *g, struct command_stat c,
					   int64_t ms)
{
	int64_t before_us = g->ms > ms ? c.share * (g->ms - ms) : 0;

	c.us = load_clamp(c.us - before_us);
	return c;
}

/* Attributes a stall to the top command if its calls were long, or ran in a long transaction. */
static void find_stall_cause(const struct model *m, struct load *l, const struct stats_delta *g,
			     const struct command_stat *top)
{
	const struct load_span *s = load_pending_span(l);
	int64_t late_ms = l->stall.is_open ? l->stall.ms : s ? s->late_ms : 0;
	int64_t min_us =
	    1000 * (l->stall.is_open ? late_ms * STALL_CAUSE_PERCENT / 100 : LOAD_STALL_MS);
	int64_t ms = s ? s->ms : late_ms;
	struct command_stat c = limit_to_recent(g, *top, ms);
	int64_t exec_us = limit_to_recent(g, g->transactions, ms).us;

	if (late_ms < STALL_LATENCY_MIN_MS)
		return;
	if (has_long_calls(top) ? c.us >= min_us : exec_us >= min_us && c.us * 2 >= exec_us)
		load_set_stall_cause(m, l, &c);
}

/* --- the reply -------------------------------------------------------------------------------- */

static int64_t thousandths(int64_t us, int64_t ms)
{
	return ms <= 0 ? 0 : us / ms < 1000 ? us / ms : 1000;
}

static void store_commands(struct load *l, const struct commands_facts *f, int64_t ms, bool whole)
{
	struct command_stat stored[COMMAND_STATS_MAX];
	size_t count = 0;

	for (size_t i = 0; i < f->count; i++)
		if (whole || f->items[i].us >= LOAD_COMMAND_LEAST_US) {
			stored[count] = f->items[i];
			stored[count++].share = thousandths(delta_of(l, &f->items[i]).us, ms);
		}
	free(l->commands);
	l->commands =
	    count > 0 ? memcpy(mem_alloc(count * sizeof(*stored)), stored, count * sizeof(*stored))
		      : NULL;
	l->command_count = count;
	l->commands_whole = whole;
}

static bool was_stored(const struct load *l, const char *name)
{
	for (size_t i = 0; i < l->command_count; i++)
		if (strcmp(l->commands[i].name, name) == 0)
			return true;
	return l->commands_whole;
}

/*
 * A command that was not stored has no baseline, so its delta includes older calls. It is recorded
 * only if the delta is large enough to make that error small.
 */
static void record_history(const struct model *m, struct load *l, const struct stats_delta *g)
{
	struct command_stat reliable[COMMAND_STATS_MAX];
	size_t count = 0;

	for (size_t i = 0; i < g->count; i++)
		if (g->items[i].us >= RELIABLE_DELTA_US || was_stored(l, g->items[i].name))
			reliable[count++] = g->items[i];
	if (count > 0 || l->commands_whole)
		command_history_add(l->detail, reliable, count, model_now_ms(m), g->ms);
}

static void apply_delta(const struct model *m, struct load *l, const struct stats_delta *g,
			const struct command_stat *top)
{
	struct load_span *s = load_pending_span(l);

	if (s)
		explain_span(s, g, top);
	find_stall_cause(m, l, g, top);
	if (model_node_count(m) <= LOAD_MANY_NODES &&
	    thousandths(top->us, g->ms) >= DETAIL_PERCENT * 10)
		load_obtain_detail(l, model_now_ms(m));
	if (l->detail && g->ms > 0)
		record_history(m, l, g);
}

static void count_flushes(struct load *l, const struct commands_facts *f, int64_t now_ms)
{
	int64_t calls = load_clamp(f->flushall_calls + f->flushdb_calls);

	if (calls > 0 && calls != l->flush_calls)
		l->flushed_ms = now_ms;
	l->flush_calls = calls;
}

void commandstats_observe(const struct model *m, const struct observation *obs, struct node *n)
{
	struct load *l = n->load;
	int64_t now_ms = model_now_ms(m);
	struct stats_delta g = {0};
	struct command_stat top;

	if (!l)
		return;
	g.ms = l->commands_ms != 0 ? load_clamp(now_ms - l->commands_ms)
				   : load_clamp(load_clamp(n->info.uptime_s) * 1000);
	measure(l, obs->u.commands, &g);
	top = heaviest(&g);
	/* The first reply covers the whole uptime, so its long calls only trigger another poll. */
	l->had_long_calls =
	    has_long_calls(&top) && (l->commands_ms != 0 || top.us >= LOAD_STALL_MS * 1000);
	l->had_scripts = command_is_script(top.name);
	if (l->had_long_calls || (obs->arg && strcmp(obs->arg, COMMANDSTATS_KEEP_ALL) == 0))
		load_obtain_detail(l, now_ms);
	if (l->commands_ms != 0)
		apply_delta(m, l, &g, &top);
	l->stall.is_open = l->was_refused = false;
	l->commands_ms = now_ms;
	count_flushes(l, obs->u.commands, now_ms);
	store_commands(l, obs->u.commands, g.ms, l->detail != NULL);
}

/* --- the last ten seconds and ten minutes ----------------------------------------------------- */

static const struct retention recent = {0, 11000, 32, 0, true}, past = {10000, 600000, 4, 5, false};
/*
 * Unless it is on screen, a busy master's commandstats are polled every 6 s, an idle one's every
 * minute.
 */
#define RECENT_STALE_MS 70000

static bool is_header(const struct command_use *u)
{
	return u->name[0] == '\0';
}

static size_t next_header(const struct command_uses *list, size_t at)
{
	do
		at++;
	while (at < list->count && !is_header(&list->items[at]));
	return at;
}

static size_t last_header(const struct command_uses *list)
{
	size_t at = list->count - 1;

	while (at > 0 && !is_header(&list->items[at]))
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

static struct command_use *row_of(struct command_uses *list, size_t header, const char *name)
{
	for (size_t i = header + 1; i < list->count; i++)
		if (strcmp(list->items[i].name, name) == 0)
			return &list->items[i];
	return append(list, name);
}

/*
 * Adds `ms` to the newest interval, or starts a new interval. Returns the index of its header row.
 */
static size_t extend(struct command_uses *list, const struct retention *k, int64_t now_ms,
		     int64_t ms)
{
	size_t header = list->count > 0 ? last_header(list) : 0;

	if (list->count == 0 || list->items[header].ms + ms > k->step_ms + k->step_ms / 10 ||
	    list->items[header].until_ms != now_ms - ms) {
		append(list, "");
		header = list->count - 1;
	}
	list->items[header].until_ms = now_ms;
	list->items[header].ms += ms;
	return header;
}

/* Drops expired intervals, but always keeps the newest. */
static void drop_old(struct command_uses *list, const struct retention *k, int64_t now_ms)
{
	size_t at = 0;

	while (at < last_header(list) &&
	       (now_ms - list->items[at].until_ms + list->items[at].ms > k->max_age_ms ||
		list->count - at > LOAD_USES_MAX))
		at = next_header(list, at);
	list->count -= at;
	memmove(list->items, list->items + at, list->count * sizeof(*list->items));
	if (list->count > LOAD_USES_MAX)
		list->count = LOAD_USES_MAX;
}

static void add_to_history(struct command_uses *list, const struct retention *k,
			   const struct command_stat *delta, size_t count, int64_t now_ms,
			   int64_t ms)
{
	size_t header = extend(list, k, now_ms, ms);

	for (size_t i = 0; i < count; i++) {
		bool is_costly = i < k->commands && delta[i].us >= k->min_share * ms;

		if (!is_costly && !(k->keeps_errors && has_errors(&delta[i])))
			continue;
		struct command_use *u = row_of(list, header, delta[i].name);

		u->calls = load_clamp(u->calls + delta[i].calls);
		u->us = load_clamp(u->us + delta[i].us);
		u->refused = load_clamp(u->refused + delta[i].refused);
		u->failed = load_clamp(u->failed + delta[i].failed);
	}
	drop_old(list, k, now_ms);
}

/* Stores the commandstats deltas of the last `ms`. `delta` is sorted by time, largest first. */
static void command_history_add(struct load_detail *d, const struct command_stat *delta,
				size_t count, int64_t now_ms, int64_t ms)
{
	add_to_history(&d->recent, &recent, delta, count, now_ms, ms);
	add_to_history(&d->past, &past, delta, count, now_ms, ms);
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Adds u to `sums`, which stays sorted by time, largest first. Returns the new count. */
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
	sum.refused += u->refused;
	sum.failed += u->failed;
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
		if (is_header(&list->items[i]))
			*ms += list->items[i].ms;
		else
			count = add_use(out, count, &list->items[i]);
	return *ms > 0 ? count : 0;
}

static float share_at(const struct command_uses *list, const char *name, int64_t at_ms)
{
	for (size_t header = 0; header < list->count; header = next_header(list, header)) {
		const struct command_use *h = &list->items[header];

		if (at_ms > h->until_ms || at_ms <= h->until_ms - h->ms)
			continue;
		for (size_t i = header + 1; i < next_header(list, header); i++)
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
