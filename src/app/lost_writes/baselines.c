#include "app/lost_writes/baselines.h"

#include <stdlib.h>

#include "actions/lost_writes/command_words.h"
#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"
#include "io/poll/watch.h"
#include "io/redis/reply.h"

#define SCAN_MS           250
#define REQUESTS_PER_SCAN 10
#define URGENT_MS         1000  /* between two samples, if the master has failed or changed */
#define ROUTINE_MS        2000  /* between any other two, at least */
#define PER_NODE_MS       100   /* a large fleet is sampled less often */
#define RARE_MS           60000 /* after a failure, or with --low-bandwidth */
#define DRIFT_MAX_BYTES   ((int64_t)1 << 20)

struct baseline {
	struct call_sample sample;
	bool has_sample, has_failed, was_reset;
	int64_t asked_ms;
	int64_t processed; /* total_commands_processed at the node's last poll */
};

struct baselines {
	struct app *app;
	struct baseline **by_id; /* by node id; NULL: the node was never a replica */
	size_t count, room;
	int64_t scanned_ms;
};

static struct baseline *find(const struct baselines *b, uint32_t node_id)
{
	return node_id < b->count ? b->by_id[node_id] : NULL;
}

static struct baseline *add(struct baselines *b, uint32_t node_id)
{
	b->by_id = mem_grow(b->by_id, &b->room, (size_t)node_id + 1, sizeof(struct baseline *));
	while (b->count <= node_id)
		b->by_id[b->count++] = NULL;
	return b->by_id[node_id] = mem_alloc(sizeof(struct baseline));
}

static void drop(struct baselines *b, size_t node_id)
{
	if (b->by_id[node_id])
		call_counts_done(&b->by_id[node_id]->sample.counts);
	free(b->by_id[node_id]);
	b->by_id[node_id] = NULL;
}

/* --- sampling --------------------------------------------------------------------------------- */

static void on_reply(uint32_t node_id, const struct reply *reply, const char *why, void *owner)
{
	const struct app *app = owner;
	struct baseline *line = app->baselines ? find(app->baselines, node_id) : NULL;
	struct call_sample sample = {0};

	(void)why;
	if (!line || !reply)
		return;
	line->has_failed =
	    reply->type != REPLY_STRING || !call_sample_parse(&sample, reply->str, reply->len);
	if (line->has_failed || !sample.is_replica) {
		call_counts_done(&sample.counts);
		return;
	}
	call_counts_done(&line->sample.counts);
	line->sample = sample;
	line->has_sample = true;
	line->was_reset = false;
}

static void request(struct app *app, const struct node *n)
{
	struct command_arg argv[CALL_REQUEST_ARGS];
	struct buf wire = BUF_INIT;

	command_encode(&wire, call_sample_request(node_version_from(n, 7, 0), argv), argv);
	watch_ask_reply(app->watch, n->id, &wire, n->id, on_reply, app);
	buf_free(&wire);
}

static bool has_lost_master(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	return n->info.master_link_up == 0 || !master || !node_answers(master);
}

static bool is_due(const struct app *app, const struct baseline *line, const struct node *n,
		   int64_t now_ms)
{
	int64_t age_ms = now_ms - line->asked_ms, drift;

	if (line->asked_ms == 0)
		return true;
	if (age_ms < (line->has_failed ? RARE_MS : URGENT_MS))
		return false;
	if (!line->has_sample || line->was_reset || strcmp(line->sample.run_id, n->run_id) != 0 ||
	    strcmp(line->sample.replid, n->info.replid) != 0)
		return true;
	if (n->info.master_repl_offset <= line->sample.offset)
		return false;
	if (has_lost_master(app->model, n))
		return true;
	drift = n->info.master_repl_offset - line->sample.offset;
	return (drift > n->info.backlog_size_bytes / 4 || drift > DRIFT_MAX_BYTES) &&
	       age_ms >= (app->options->low_bandwidth ? RARE_MS : ROUTINE_MS) &&
	       age_ms >= (int64_t)model_node_count(app->model) * PER_NODE_MS;
}

/* A counter could regain its old value before the next sample, but hardly before the next poll. */
static void watch_for_reset(struct baseline *line, const struct node *n)
{
	if (n->info.commands_processed == FACT_UNKNOWN)
		return;
	line->was_reset |= n->info.commands_processed < line->processed;
	line->processed = n->info.commands_processed;
}

void baselines_tick(struct baselines *b)
{
	int64_t now_ms = clock_mono_ms();
	int requests = 0;

	if (!b || now_ms - b->scanned_ms < SCAN_MS)
		return;
	b->scanned_ms = now_ms;
	for (size_t id = 0; id < b->count; id++)
		if (b->by_id[id] && !model_node(b->app->model, (uint32_t)id))
			drop(b, id);
	FOR_EACH_MODEL_NODE(n, b->app->model) {
		struct baseline *line = find(b, n->id);

		if (!line && node_says_replica(n))
			line = add(b, n->id);
		if (!line)
			continue;
		watch_for_reset(line, n);
		if (requests == REQUESTS_PER_SCAN || !node_says_replica(n) ||
		    !is_due(b->app, line, n, now_ms))
			continue;
		line->asked_ms = now_ms;
		requests++;
		request(b->app, n);
	}
}

/* --- public functions ------------------------------------------------------------------------- */

const struct call_sample *baselines_of(const struct baselines *b, uint32_t node_id)
{
	const struct baseline *line = find(b, node_id);

	return line && line->has_sample ? &line->sample : NULL;
}

bool baselines_saw_reset(const struct baselines *b, uint32_t node_id)
{
	const struct baseline *line = find(b, node_id);

	return line && line->was_reset;
}

struct baselines *baselines_new(struct app *app)
{
	struct baselines *b = mem_alloc(sizeof(*b));

	b->app = app;
	return b;
}

void baselines_free(struct baselines *b)
{
	if (!b)
		return;
	for (size_t id = 0; id < b->count; id++)
		drop(b, id);
	free(b->by_id);
	free(b);
}
