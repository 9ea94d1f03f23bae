/* Expands the placeholders in messages about a slow master. */
#include "analysis/load/slow.h"

#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "analysis/load/slow_clients.h"

#define WAIT_MIN_MS    20 /* shorter waits are scheduling noise, and are not shown */
#define CLIENT_COLUMNS 24

/* The context of the placeholder writers. A writer leaves `out` empty if it has no value. */
struct slow_ctx {
	const struct format_ctx *s;
	const struct problem *p;
	const struct node *n;
	const struct load_span *told;
	struct slow_call_source source;
	char *out;
	size_t size;
};

static void put(const struct slow_ctx *t, const char *text)
{
	text_format(t->out, t->size, "%s", text);
}

static void put_time(const struct slow_ctx *t, int64_t ms)
{
	char text[UNITS_BYTES];

	if (ms >= 100)
		put(t, units_duration(ms, text));
	else if (ms >= WAIT_MIN_MS)
		text_format(t->out, t->size, "%d ms", (int)(ms / 10 * 10));
}

static void write_wait(const struct slow_ctx *t)
{
	put_time(t, slow_longest_stall_ms(t->n));
}

static void write_call(const struct slow_ctx *t)
{
	int64_t mean_ms = t->told->calls > 0 ? t->told->command_ms / t->told->calls : 0;

	put_time(t, t->source.longest / 1000 > mean_ms ? t->source.longest / 1000 : mean_ms);
}

static void write_delay(const struct slow_ctx *t)
{
	put_time(t, t->p->needed);
}

static void write_rate(const struct slow_ctx *t)
{
	char text[UNITS_BYTES];

	put(t, units_count(units_calm(t->p->needed), text));
}

static void write_speed(const struct slow_ctx *t)
{
	char text[UNITS_BYTES];

	put(t, units_speed((double)units_calm(t->p->needed), text));
}

/* Takes the size from the log of large replies; an average would include small replies too. */
static void write_reply(const struct slow_ctx *t)
{
	char text[UNITS_BYTES];

	if (t->source.calls > 0)
		put(t, units_bytes(t->source.longest, text));
}

static void write_swapped(const struct slow_ctx *t)
{
	char text[UNITS_BYTES];

	put(t, units_bytes(units_calm(t->told->swapped_bytes), text));
}

static void write_command(const struct slow_ctx *t)
{
	put(t, slow_command_of(t->n, t->p->kind));
}

static void put_name(const struct slow_ctx *t, const char *name)
{
	size_t fits = text_fit(name, CLIENT_COLUMNS);

	text_format(t->out, t->size, "%.*s%s", (int)fits, name, name[fits] ? "..." : "");
}

static void write_name(const struct slow_ctx *t)
{
	put_name(t, t->source.client ? t->source.client->client : "");
}

static void write_client(const struct slow_ctx *t)
{
	char text[SLOW_ADDR_BYTES];

	if (t->source.client && t->source.client->client[0])
		write_name(t);
	else if (t->source.client)
		put(t, slow_call_client(t->source.client, text));
	else if (t->source.clients > 1)
		text_format(t->out, t->size, "%zu clients", t->source.clients);
}

static void write_addr(const struct slow_ctx *t)
{
	if (t->source.client)
		put(t, t->source.client->addr);
}

static void write_key(const struct slow_ctx *t)
{
	if (t->source.key && !t->s->is_stored)
		put(t, t->source.key->key);
}

static void write_alternative(const struct slow_ctx *t)
{
	static const char *const better[][2] = {
	    {"KEYS", "SCAN"},   {"DEL", "UNLINK"},     {"HGETALL", "HSCAN"}, {"HKEYS", "HSCAN"},
	    {"HVALS", "HSCAN"}, {"SMEMBERS", "SSCAN"}, {"SAVE", "BGSAVE"},
	};

	for (size_t i = 0; i < sizeof(better) / sizeof(better[0]); i++)
		if (strcmp(t->told->command, better[i][0]) == 0)
			put(t, better[i][1]);
}

static void write_replica(const struct slow_ctx *t)
{
	for (size_t i = 0; i < t->n->info.replica_count; i++) {
		const struct info_replica *r = &t->n->info.replicas[i];
		const struct node *replica =
		    model_find_node(t->s->m, t->n->deployment_id, &r->addr);
		char name[PROBLEM_NAME_BYTES];

		if (replica && strcmp(r->state, "online") != 0)
			put(t, problem_node_name(t->s, replica, name));
	}
}

/* With AOF enabled, a fork may be for an AOF rewrite instead of a save. */
static void write_or_rewrites(const struct slow_ctx *t)
{
	put(t, t->told->has_aof ? "or AOF rewrites" : "");
}

static void write_and_rewrite(const struct slow_ctx *t)
{
	put(t, t->told->has_aof ? "and rewrite" : "");
}

static void write_or_disk(const struct slow_ctx *t)
{
	put(t, slow_hides_disk(t->told) ? "or its disk" : "");
}

static void write_both(const struct slow_ctx *t)
{
	put(t, slow_hides_disk(t->told) ? "both" : "");
}

/* Where the log names the client, no guess is needed. */
static void write_likely_client(const struct slow_ctx *t)
{
	const struct application *a = slow_likely_client(t->n, t->p->kind);

	if (a && !t->source.client)
		put_name(t, application_short_name(a));
}

/* A low connection rate slows a master only if each connection is costly, as with TLS. */
static void write_costly(const struct slow_ctx *t)
{
	put(t, t->p->needed < SLOW_PLAIN_CONNECTIONS ? "costly" : "");
}

static void write_dominant_command(const struct slow_ctx *t)
{
	if (t->told->measured_ms > 0 && t->told->calls * 1000 / t->told->measured_ms * 2 >
					    slow_per_second(t->told, LOAD_COMMANDS))
		put(t, t->told->command);
}

static void write_cpu_given(const struct slow_ctx *t)
{
	if (slow_by_queue(t->told))
		text_format(t->out, t->size, "%d %% of a CPU", (int)t->p->of);
}

static const struct {
	const char *word;
	void (*write)(const struct slow_ctx *t);
} writers[] = {
    {"wait", write_wait},
    {"call", write_call},
    {"way", write_delay},
    {"rate", write_rate},
    {"speed", write_speed},
    {"reply", write_reply},
    {"swapped", write_swapped},
    {"command", write_command},
    {"name", write_name},
    {"sender", write_client},
    {"addr", write_addr},
    {"key", write_key},
    {"instead", write_alternative},
    {"taker", write_replica},
    {"likely by", write_likely_client},
    {"costly", write_costly},
    {"mostly", write_dominant_command},
    {"cpu given", write_cpu_given},
    {"both", write_both},
    {"or disk", write_or_disk},
    {"or rewrites", write_or_rewrites},
    {"and rewrite", write_and_rewrite},
};

static bool is_load_problem(enum problem_kind kind)
{
	return problem_row(kind)->alert == ALERT_SLOW || kind == PROBLEM_SLOW_NETWORK ||
	       kind == PROBLEM_SLOW_DISK_LIKELY || kind == PROBLEM_HOT_SHARD;
}

enum placeholder_result slow_placeholder(const struct format_ctx *s, const struct problem *p,
					 const char *word, char *out, size_t size)
{
	struct slow_ctx t = {.s = s, .p = p, .out = out, .size = size};

	if (!is_load_problem(p->kind))
		return PLACEHOLDER_UNKNOWN;
	t.n = s->m ? model_node(s->m, p->node_id) : NULL;
	for (size_t i = 0; i < sizeof(writers) / sizeof(writers[0]); i++) {
		if (strcmp(word, writers[i].word) != 0)
			continue;
		out[0] = '\0';
		if (!t.n || !t.n->load)
			return PLACEHOLDER_MISSING;
		t.told = &t.n->load->reported;
		slow_find_source(t.n, p->kind, &t.source);
		writers[i].write(&t);
		return out[0] ? PLACEHOLDER_WRITTEN : PLACEHOLDER_MISSING;
	}
	return PLACEHOLDER_UNKNOWN;
}
