#include "base/number.h"
#include "features/demo/demo_load.h"

#include <hiredis/hiredis.h>
#include <stdio.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include "features/demo/demo_servers.h"
#include "base/clock.h"

#define TICK_MS     50
#define ANSWER_MS   100
#define AWAY_MS     1000 /* before a node that failed, hangs or is no master is tried again */
#define MAX_BATCH   6
#define WAVE_TICKS  400  /* the load rises and falls in 20 s, so that graphs move */
#define VALUE_BYTES 1500
#define KEY_NUMBERS 2000
#define KEPT_KEYS   10000
#define READ_FACTOR 10   /* reads for each write */
#define HOT_FACTOR  4    /* the last shard of a cluster gets this many times the reads */
#define READ_KEYS   50   /* these are written in turn, and read */
#define MISS_EVERY  14
#define FILL_TICKS  400  /* the memory fills to nearly half in the first 20 s */
#define FILL_BYTES  28000
#define TAG_COUNT   8
#define TAG_BYTES   8
/* A pause also holds the Sentinels' commands, so it must end before down-after. */
#define LAG_PAUSE_MS 4000
#define LAG_WAVE_MS  6000
#define LAG_BATCH    20 /* large values a tick: about half of the backlog in one pause */
/* The spare's waves are a little longer than a poll interval, so each poll finds another delay. */
#define SPARE_PAUSE_MS   900
#define SPARE_WAVE_TICKS 23

struct target {
	redisContext *link;
	int64_t away_until_ms; /* 0: it took the last writes */
};

struct load {
	const struct demo_plan *plan;
	struct target targets[DEMO_MAX_NODES];
	char tags[DEMO_SHARDS][TAG_COUNT][TAG_BYTES]; /* hash tags whose slot is in the shard */
	char value[VALUE_BYTES];
	unsigned tick;
	uint32_t seed;
	bool is_heavy;
};

static void find_tags(struct load *load)
{
	size_t found[DEMO_SHARDS] = { 0 };

	for (unsigned i = 0; i < 1000; i++) {
		char tag[TAG_BYTES];
		unsigned shard;

		snprintf(tag, sizeof tag, "t%u", i);
		shard = number_crc16(tag, strlen(tag)) % DEMO_SLOTS * DEMO_SHARDS / DEMO_SLOTS;
		if (found[shard] < TAG_COUNT)
			memcpy(load->tags[shard][found[shard]++], tag, sizeof tag);
	}
}

static uint32_t next_random(struct load *load)
{
	load->seed = load->seed * 1664525u + 1013904223u;
	return load->seed >> 8;
}

static void go_away(struct target *target, bool drop)
{
	if (drop && target->link) {
		redisFree(target->link);
		target->link = NULL;
	}
	target->away_until_ms = clock_mono_ms() + AWAY_MS;
}

static bool open_link(const struct load *load, const struct demo_node *node, struct target *target)
{
	struct timeval wait = { .tv_usec = ANSWER_MS * 1000 };
	redisReply *reply;
	bool ok;

	target->link = redisConnectWithTimeout("127.0.0.1", node->port, wait);
	if (!target->link || target->link->err || redisSetTimeout(target->link, wait) != REDIS_OK)
		return false;
	reply = redisCommand(target->link, "AUTH %s", demo_node_password(load->plan, node));
	ok = reply && reply->type == REDIS_REPLY_STATUS;
	freeReplyObject(reply);
	return ok;
}

static void append_write(struct load *load, const struct demo_node *node, redisContext *link)
{
	char key[48];
	size_t bytes = 16 + next_random(load) % 200;
	unsigned number = next_random(load) % KEY_NUMBERS;

	/* One in sixteen is large: not all traffic is alike. */
	if (next_random(load) % 16 == 0)
		bytes += next_random(load) % (VALUE_BYTES - 216);
	if (load->is_heavy)
		bytes = VALUE_BYTES;
	if (node->shard >= 0)
		snprintf(key, sizeof key, "demo:{%s}:%u",
			 load->tags[node->shard][load->is_heavy ? 0 : next_random(load) % TAG_COUNT], number);
	else
		snprintf(key, sizeof key, "demo:%u", number);
	redisAppendCommand(link, "SET %s %b EX %u", key, load->value, bytes,
			   30 + next_random(load) % 90);
}

static const char *first_tag(const struct load *load, const struct demo_node *node)
{
	return load->tags[node->shard < 0 ? 0 : node->shard][0];
}

/* Reads cost little: they reach no replica and no AOF. Returns the number of commands. */
static unsigned append_reads(struct load *load, const struct demo_node *node, redisContext *link, unsigned writes)
{
	unsigned count = writes * READ_FACTOR * (node->shard == DEMO_SHARDS - 1 ? HOT_FACTOR : 1) / (node->shard < 0 ? 1 : 2);

	redisAppendCommand(link, "SET page:{%s}:%u cached EX 60", first_tag(load, node), load->tick % READ_KEYS);
	for (unsigned i = 0; i < count; i++)
		redisAppendCommand(link, "GET %s:{%s}:%u", next_random(load) % MISS_EVERY == 0 ? "absent" : "page",
				   first_tag(load, node), next_random(load) % READ_KEYS);
	return count + 1;
}

/* SETRANGE makes a large value from a short command, which keeps the AOF and the backlog small. */
static unsigned append_fill(struct load *load, const struct demo_node *node, redisContext *link)
{
	if (load->tick >= FILL_TICKS)
		return 0;
	redisAppendCommand(link, "SETRANGE image:{%s}:%u %d x", first_tag(load, node), load->tick, FILL_BYTES);
	return 1;
}

static void write_batch(struct load *load, const struct demo_node *node, struct target *target)
{
	unsigned phase = load->tick % WAVE_TICKS;
	unsigned rise = phase < WAVE_TICKS / 2 ? phase : WAVE_TICKS - phase;
	unsigned count = load->is_heavy ? LAG_BATCH : 1 + rise * (MAX_BATCH - 1) / (WAVE_TICKS / 2);
	bool refused = false;

	for (unsigned i = 0; i < count; i++)
		append_write(load, node, target->link);
	if (!load->is_heavy) {
		count += append_reads(load, node, target->link, count);
		count += append_fill(load, node, target->link);
	}
	for (unsigned i = 0; i < count; i++) {
		void *reply = NULL;

		if (redisGetReply(target->link, &reply) != REDIS_OK) {
			go_away(target, true);
			return;
		}
		refused |= ((redisReply *)reply)->type == REDIS_REPLY_ERROR;
		freeReplyObject(reply);
	}
	/* READONLY, MOVED, LOADING, CLUSTERDOWN: not the one to write to at present. */
	if (refused)
		go_away(target, false);
}

/* A write to a replica would be counted there as the error of a client. */
static bool is_master(struct target *target)
{
	redisReply *reply = redisCommand(target->link, "ROLE");
	bool yes = reply && reply->type == REDIS_REPLY_ARRAY && reply->elements > 0 &&
		   reply->element[0]->str && strcmp(reply->element[0]->str, "master") == 0;

	if (!yes)
		go_away(target, !reply);
	freeReplyObject(reply);
	return yes;
}

static void serve_target(struct load *load, size_t i)
{
	const struct demo_node *node = &load->plan->nodes[i];
	struct target *target = &load->targets[i];

	if (node->role == DEMO_ROLE_SENTINEL || clock_mono_ms() < target->away_until_ms)
		return;
	if (!target->link && !open_link(load, node, target)) {
		go_away(target, true);
		return;
	}
	if (target->away_until_ms != 0 && !is_master(target))
		return;
	target->away_until_ms = 0;
	write_batch(load, node, target);
}

static void load_init(struct load *load, const struct demo_plan *plan)
{
	*load = (struct load){ .plan = plan, .seed = 1 };
	memset(load->value, 'x', sizeof load->value);
	find_tags(load);
	for (size_t i = 0; i < plan->node_count; i++)
		load->targets[i].away_until_ms = 1;
}

/* Writes to the master of `replica`; if that is NULL, to all masters. */
static void load_tick(struct load *load, const struct demo_node *replica)
{
	const struct timespec tick = { .tv_nsec = TICK_MS * 1000000L };

	for (size_t i = 0; i < load->plan->node_count; i++)
		if (!replica || load->plan->nodes[i].shard == replica->shard)
			serve_target(load, i);
	load->tick++;
	nanosleep(&tick, NULL);
}

/* Stops a replica from applying writes. A promoted one is left alone. */
static void pause_replica(struct load *load, const struct demo_node *replica, int ms)
{
	struct target *t = &load->targets[replica - load->plan->nodes];

	if (!t->link && !open_link(load, replica, t))
		go_away(t, true);
	else if (!is_master(t) && t->link)
		freeReplyObject(redisCommand(t->link, "CLIENT PAUSE %d WRITE", ms));
}

_Noreturn void demo_load_run(const struct demo_plan *plan)
{
	const struct demo_node *spare = demo_plan_spare(plan);
	struct load load;

	load_init(&load, plan);
	for (;;) {
		load_tick(&load, NULL);
		if (spare && load.tick % SPARE_WAVE_TICKS == 0)
			pause_replica(&load, spare, SPARE_PAUSE_MS);
	}
}

_Noreturn void demo_lag_run(const struct demo_plan *plan, const struct demo_node *replica)
{
	struct load load;

	load_init(&load, plan);
	load.is_heavy = true;
	for (int wave = 0; wave < DEMO_LAG_S * 1000 / LAG_WAVE_MS; wave++) {
		int64_t end_ms = clock_mono_ms() + LAG_WAVE_MS;

		pause_replica(&load, replica, LAG_PAUSE_MS);
		while (clock_mono_ms() < end_ms)
			load_tick(&load, replica);
	}
	_exit(0);
}

_Noreturn void demo_outage_prepare(const struct demo_plan *plan, const struct demo_node *node)
{
	static const char fill[] = "for i = 1, ARGV[1] do redis.call('SET', KEYS[1] .. i, i) end";
	struct load load;

	load_init(&load, plan);
	for (size_t i = 0; i < plan->node_count; i++) {
		struct target *t = &load.targets[i];

		if (plan->nodes[i].shard != node->shard || !open_link(&load, &plan->nodes[i], t) || !is_master(t))
			continue;
		redisSetTimeout(t->link, (struct timeval){ .tv_sec = DEMO_OUTAGE_DELAY_S });
		freeReplyObject(redisCommand(t->link, "EVAL %s 1 order:{%s}: %d", fill,
					     first_tag(&load, node), KEPT_KEYS));
		freeReplyObject(redisCommand(t->link, "CONFIG SET appendonly no"));
		freeReplyObject(redisCommand(t->link, "CONFIG REWRITE"));
		go_away(t, true);
		sleep(DEMO_OUTAGE_DELAY_S);
		_exit(0);
	}
	_exit(1);
}
