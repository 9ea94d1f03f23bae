#include "analysis/load/slow_causes.h"

#include <string.h>

#include "base/text.h"
#include "analysis/clients/client_checks.h"
#include "analysis/facts/server_facts.h"
#include "analysis/health/health.h"
#include "model/load/commandstats.h"

#define FAR_MS       20
#define COSTLY_SHARE 0.05 /* of the time; a few dashboards and Sentinels stay far below it */

bool slow_survives_failover(enum problem_kind kind)
{
	return problem_row(kind)->load == LOAD_SURVIVES_FAILOVER;
}

static bool has_cause(const struct slow_causes *c, enum problem_kind kind)
{
	for (size_t i = 0; i < c->count; i++)
		if (c->items[i].kind == kind)
			return true;
	return false;
}

/* Inserts p in order of decreasing share, but after the first `fixed` causes. */
static void add_cause(struct slow_causes *c, size_t fixed, const struct problem *p)
{
	size_t at = c->count;

	if (c->count == SLOW_CAUSES_MAX || has_cause(c, p->kind))
		return;
	for (; at > fixed && c->items[at - 1].share < p->share; at--)
		c->items[at] = c->items[at - 1];
	c->items[at] = *p;
	c->count++;
}

/*
 * Caps each share at the previous one, because the time lost to the host overlaps the other causes.
 */
static void add_measured_causes(const struct node *n, struct slow_causes *out)
{
	const struct slow_rule *found[SLOW_RULES_MAX];
	size_t count = slow_rules_of(&n->load->reported, found);
	struct problem p;

	for (size_t i = 0; i < count; i++) {
		slow_problem_for_rule(n, found[i], &p);
		if (i > 0 && p.share > out->items[i - 1].share)
			p.share = out->items[i - 1].share;
		add_cause(out, out->count, &p);
	}
	out->mean_wait_ms = slow_mean_wait_ms(&n->load->reported);
	out->longest_stall_ms = slow_longest_stall_ms(n);
}

/*
 * Makes p the main cause. Drops PROBLEM_SLOW_LIMIT, which a hot shard explains with better advice.
 */
static void put_first(struct slow_causes *c, const struct problem *p)
{
	struct slow_causes others = *c;

	c->count = 0;
	add_cause(c, 0, p);
	for (size_t i = 0; i < others.count; i++)
		if (others.items[i].kind != PROBLEM_SLOW_LIMIT)
			add_cause(c, c->count, &others.items[i]);
}

/* Adds the node's other load problems. The cause shown in the status line comes first. */
static void add_problems(const struct model *m, const struct node *n, int64_t now_ms,
			 struct slow_causes *out)
{
	struct problems list = {0};

	problems_of_node(m, n, now_ms, &list);
	for (size_t i = 0; i < list.count; i++) {
		const struct problem *p = &list.items[i];

		if (problem_row(p->kind)->load == LOAD_NO_CAUSE)
			continue;
		if (out->is_slow && problem_row(p->kind)->alert == ALERT_SLOW &&
		    problem_outranks(p, &out->items[0]))
			put_first(out, p);
		else
			add_cause(out, out->is_slow, p);
	}
	problems_free(&list);
}

/*
 * Lists a high base round-trip time as information: it is not a problem, but it explains latency.
 */
static void add_network_latency(const struct node *n, struct slow_causes *out)
{
	const struct load *l = n->load;
	struct problem p = {.kind = PROBLEM_SLOW_NETWORK,
			    .deployment_id = n->deployment_id,
			    .group_id = n->group_id,
			    .node_id = n->id,
			    .count = slow_percent(load_busy_ms(&l->reported), l->reported.ms),
			    .needed = load_base_rtt_ms(l)};

	if (!out->is_slow && l->reported.ms > 0 && !l->reported.has_many_nodes &&
	    p.needed >= FAR_MS && p.count < 30)
		add_cause(out, out->count, &p);
}

/* Where the master is slow, pressure that is too light to explain that is still ruled out. */
static void find_pressure(const struct model *m, const struct node *n, int64_t now_ms,
			  struct slow_causes *out)
{
	struct server_facts facts;

	if (out->is_slow)
		return;
	server_facts_of(m, n, now_ms, &facts);
	out->shows_evictions = server_facts_include(&facts, SERVER_FACT_EVICTIONS);
	out->shows_connections = server_facts_include(&facts, SERVER_FACT_CONNECTIONS) ||
				 server_facts_include(&facts, SERVER_FACT_REFUSED);
}

void slow_causes_of(const struct model *m, const struct node *n, int64_t now_ms,
		    struct slow_causes *out)
{
	struct problem p;

	*out = (struct slow_causes){.mean_wait_ms = FACT_UNKNOWN, .longest_stall_ms = FACT_UNKNOWN};
	/* A disconnected master does not count as slow; a connected but unresponsive master may. */
	out->is_slow = (node_is_connected(n) || node_hangs(n)) && slow_find(m, n, now_ms, &p) &&
		       problem_row(p.kind)->alert == ALERT_SLOW;
	if (out->is_slow && (p.kind == PROBLEM_SLOW_SCRIPT || p.kind == PROBLEM_SLOW_AGAIN))
		add_cause(out, 0, &p);
	else if (out->is_slow)
		add_measured_causes(n, out);
	add_problems(m, n, now_ms, out);
	find_pressure(m, n, now_ms, out);
	if (n->load)
		add_network_latency(n, out);
}

const struct node *slow_master_of(const struct model *m, const struct group *g, int64_t now_ms,
				  struct slow_causes *out)
{
	const struct node *n = model_node(m, g->master_id);
	struct problem p;

	if (!n || !slow_find(m, n, now_ms, &p))
		return NULL;
	slow_causes_of(m, n, now_ms, out);
	return out->is_slow ? n : NULL;
}

void slow_cause_name(const struct format_ctx *s, const struct problem *p, char *out, size_t size)
{
	const struct problem_row *row = problem_row(p->kind);

	if (row->cause)
		problem_expand_template(s, p, row->cause, out, size);
	else
		problem_format_brief(s, p, SCOPE_NAME, out, size);
}

void slow_cause_text(const struct format_ctx *s, const struct problem *p, char *out, size_t size)
{
	const struct problem_row *row = problem_row(p->kind);

	if (row->detail || row->line)
		problem_expand_template(s, p, row->detail ? row->detail : row->line, out, size);
	else
		problem_format(s, p, SCOPE_NAME, NULL, out, size);
}

/* --- causes that are ruled out ---------------------------------------------------------------- */

static void append_item(char *out, size_t size, const char *word)
{
	size_t len = strlen(out);

	if (len + strlen(word) + 2 < size)
		text_format(out + len, size - len, "%s%s", len > 0 ? ", " : "", word);
}

static void add_network(const struct load *l, bool briefly, char *out, size_t size)
{
	char word[40] = "network";

	if (load_base_rtt_ms(l) >= FAR_MS)
		return;
	if (!briefly)
		text_format(word, sizeof(word), "network (<%d ms)", (int)load_base_rtt_ms(l) + 1);
	append_item(out, size, word);
}

/* A cause is ruled out only if its measurement is far below the threshold of its rule. */
void slow_ruled_out_text(const struct node *n, const struct slow_causes *causes, bool briefly,
			 char *out, size_t size)
{
	const struct load_span *s = n->load ? &n->load->reported : NULL;
	const struct info_facts *f = &n->info;

	out[0] = '\0';
	if (!s || s->deltas[LOAD_COMMANDS] == 0 || !node_answers(n))
		return;
	const struct {
		const char *word;
		enum problem_kind kind;
		bool is_ruled_out;
	} others[] = {
	    {"saving", PROBLEM_SLOW_FORK, f->forks >= 0 && s->fork_ms < 50 && !s->syncs},
	    {"disk", PROBLEM_SLOW_DISK,
	     s->deltas[LOAD_LATE_FSYNCS] == 0 &&
		 (f->aof_enabled == 0 ||
		  (s->deltas[LOAD_BUSY_MS] > 0 &&
		   slow_percent(load_busy_ms(s) - s->deltas[LOAD_CPU_MS], s->ms) < 10))},
	    {"eviction", PROBLEM_SLOW_EVICTION,
	     f->evicted_keys >= 0 && !causes->shows_evictions &&
		 slow_per_second(s, LOAD_EVICTED) < 1000},
	    {"expiry", PROBLEM_SLOW_EXPIRY,
	     f->expiry_ms >= 0 && slow_percent(s->deltas[LOAD_EXPIRY_MS], s->ms) < 5},
	    {"connections", PROBLEM_SLOW_CONNECTIONS,
	     f->connections_received >= 0 && !causes->shows_connections &&
		 !has_cause(causes, PROBLEM_LEAK) && slow_per_second(s, LOAD_CONNECTIONS) < 20},
	    {"big replies", PROBLEM_SLOW_REPLIES,
	     f->net_output_bytes >= 0 && !has_cause(causes, PROBLEM_BUFFERS) &&
		 slow_per_second(s, LOAD_SENT_BYTES) < 10000000},
	    {"MONITOR", PROBLEM_MONITORED,
	     !briefly && clients_monitors_known(n) &&
		 (!n->clients || n->clients->monitors.client.count == 0)},
	};

	/* While every reply is late, the network latency cannot be measured. */
	if (n->load->delayed_ms == 0 || n->info_at_ms - n->load->delayed_ms < 8000 ||
	    slow_by_command(s))
		add_network(n->load, briefly, out, size);
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		if (others[i].is_ruled_out && !has_cause(causes, others[i].kind))
			append_item(out, size, others[i].word);
}

/* --- times and commands ----------------------------------------------------------------------- */

static double part_of(int64_t part_ms, int64_t ms)
{
	return part_ms >= ms ? 1 : (double)part_ms / (double)ms;
}

struct slow_times slow_times_of(const struct node *n)
{
	const struct load_span *s = n->load && node_answers(n) ? &n->load->reported : NULL;
	struct slow_times t = {-1, -1, -1};

	if (!s || s->deltas[LOAD_COMMANDS] == 0 || s->ms <= 0)
		return t;
	if (n->info.cpu_user_s >= 0)
		t.on_cpu = part_of(s->deltas[LOAD_CPU_MS], s->ms);
	if (n->info.in_commands_us >= 0 || s->measured_ms > 0)
		t.in_commands = part_of(s->deltas[LOAD_COMMANDS_MS], s->ms);
	if (t.on_cpu >= 0 || t.in_commands >= 0)
		t.busy = part_of(load_busy_ms(s), s->ms);
	return t;
}

int64_t slow_network_ms(const struct node *n)
{
	struct problem p;

	return slow_find_network_delay(n, &p) ? p.needed : load_base_rtt_ms(n->load);
}

static void fill_row(struct command_row *row, const struct load *l, const struct command_stat *c,
		     int64_t from_ms, int64_t ms)
{
	struct slow_call_source source;

	*row = (struct command_row){.share = part_of(c->us, ms * 1000),
				    .per_second = (double)c->calls * 1000 / (double)ms,
				    .refused_per_second = (double)c->refused * 1000 / (double)ms,
				    .failed_per_second = (double)c->failed * 1000 / (double)ms,
				    .each_ms =
					c->calls > 0 ? (double)c->us / 1000 / (double)c->calls : 0};
	memcpy(row->name, c->name, sizeof(row->name));
	slow_calls_find_source(slow_calls_of(l, ASK_SLOW_LOG), c->name, from_ms, &source);
	/* The slow log is read less often, and may lack the longest call. That took at least the average. */
	row->longest_us = source.longest;
	if (source.longest > 0 && c->calls > 0 && c->us / c->calls > source.longest)
		row->longest_us = c->us / c->calls;
	if (source.client)
		slow_call_client(source.client, row->client);
	else if (source.clients > 1)
		text_format(row->client, sizeof(row->client), "%zu clients", source.clients);
}

/*
 * Moves the command that slows the master to the top, with the same figures as in the list of
 * causes.
 */
static void put_cause_first(const struct load *l, struct command_table *t)
{
	struct command_stat c = {.calls = l->reported.calls, .us = l->reported.command_ms * 1000};
	size_t at = 0;

	memcpy(c.name, l->reported.command, sizeof(c.name));
	while (at < t->count && strcmp(t->rows[at].name, c.name) != 0)
		at++;
	if (at == COMMAND_STATS_MAX)
		at--;
	const struct command_row recent = at < t->count ? t->rows[at] : (struct command_row){0};

	t->count += at == t->count;
	memmove(t->rows + 1, t->rows, at * sizeof(*t->rows));
	fill_row(&t->rows[0], l, &c, l->reported.from_ms, l->reported.measured_ms);
	t->rows[0].share =
	    (double)slow_percent(l->reported.command_ms, l->reported.measured_ms) / 100;
	t->rows[0].refused_per_second = recent.refused_per_second;
	t->rows[0].failed_per_second = recent.failed_per_second;
	t->rows[0].is_cause = true;
	t->ms = t->ms > 0 ? t->ms : l->reported.measured_ms;
}

void slow_commands_of(const struct node *n, int64_t now_ms, struct command_table *out)
{
	const struct load *l = n->load;
	struct command_stat uses[COMMAND_STATS_MAX];

	out->count = command_history_recent(l, now_ms, uses, &out->ms);
	for (size_t i = 0; i < out->count; i++)
		fill_row(&out->rows[i], l, &uses[i], l->commands_ms - out->ms, out->ms);
	if (l && l->reported.measured_ms > 0 && slow_by_command(&l->reported) &&
	    (l->slow_ms != 0 ||
	     (l->stalled_ms != 0 && now_ms - l->stalled_ms < SLOW_STALL_SHOWN_MS)))
		put_cause_first(l, out);
}

static double error_rate(const struct command_row *row)
{
	return row->refused_per_second + row->failed_per_second;
}

static bool is_costly(const struct command_row *row)
{
	return row->is_cause || row->share >= COSTLY_SHARE;
}

void slow_client_commands_of(const struct node *n, int64_t now_ms, struct command_table *out)
{
	size_t count = 0;

	slow_commands_of(n, now_ms, out);
	for (size_t i = 0; i < out->count; i++) {
		const struct command_row row = out->rows[i];
		size_t at = count;

		if (!is_costly(&row) && error_rate(&row) <= 0 && command_is_monitoring(row.name))
			continue;
		for (; at > 0 && !is_costly(&out->rows[at - 1]) &&
		       error_rate(&out->rows[at - 1]) < error_rate(&row);
		     at--)
			out->rows[at] = out->rows[at - 1];
		out->rows[at] = row;
		count++;
	}
	out->count = count;
}
