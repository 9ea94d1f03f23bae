#include "config.h"

#include "figures.h"

#include <math.h>

#include "base/clock.h"

#define WAVE_S      40. /* period of the load wave */
#define SWING       .4  /* amplitude, relative to the mean */
#define VALUE_BYTES 90
#define MB          (1 << 20)

static const double turn = 6.283185307179586;

/* Computes the commands per second and their integral, the total number of commands. */
static void load_of(const struct group *group, double at_s, double *ops, double *commands)
{
	double mean = 200. + stable_random(group->index, 5, 1800);
	double phase = turn * at_s / WAVE_S + group->index;

	*ops = mean * (1. + SWING * sin(phase));
	*commands = mean * (at_s - SWING * WAVE_S / turn * cos(phase) + WAVE_S);
}

int64_t group_offset(const struct group *group)
{
	double ops, commands;

	load_of(group, (double)clock_mono_ms() / 1e3, &ops, &commands);
	return (int64_t)(commands / 10.) * VALUE_BYTES; /* every tenth command is a write */
}

static void add_load(struct figures *f, const struct group *group)
{
	double ops, commands;

	load_of(group, (double)clock_mono_ms() / 1e3, &ops, &commands);
	f->ops = (int64_t)ops;
	f->commands = (int64_t)commands;
	f->offset = group_offset(group);
	f->keys = 100000 + stable_random(group->index, 6, 400000) + f->commands % 1000;
	f->hits = f->commands / 10 * 8;
	f->misses = f->commands / 10;
}

struct figures figures_of(const struct server *s)
{
	int64_t uptime = (clock_mono_ms() - s->started_ms) / 1000, wall_ms = clock_wall_ms();
	struct figures f = {
	    .process = 1000 + s->index,
	    .port = s->port,
	    .time_us = wall_ms * 1000,
	    .uptime = uptime,
	    .days = uptime / 86400,
	    .started = wall_ms / 1000 - uptime,
	    .lru_clock = wall_ms / 1000 % (1 << 24),
	    .clients = 5 + stable_random(s->index, 7, 40),
	    .links = s->world->is_cluster ? 2 * (s->world->server_count - 1) : 0,
	    .maxmemory = (int64_t)1024 * MB,
	    .connections = 50 + uptime / 10,
	    .cpu = uptime / 50,
	};

	if (s->group)
		add_load(&f, s->group);
	f.memory_data = f.keys * 2 * VALUE_BYTES;
	f.memory = f.memory_data + 2 * MB;
	f.memory_mb = f.memory / MB;
	f.memory_rss = f.memory / 100 * 106;
	f.memory_rss_mb = f.memory_rss / MB;
	f.net_in = f.commands * VALUE_BYTES;
	f.net_out = f.commands * VALUE_BYTES * 2;
	f.kbps_in = f.ops * VALUE_BYTES / 1024;
	f.kbps_out = f.kbps_in * 2;
	return f;
}
