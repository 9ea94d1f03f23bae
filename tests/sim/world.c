/* Creates the simulated servers, and assigns their groups, racks and addresses. */
#include "config.h"

#include "world.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/mem.h"

unsigned stable_random(unsigned a, unsigned b, unsigned below)
{
	uint64_t h = ((uint64_t)a << 32 | b) + 0x9e3779b97f4a7c15u;

	h = (h ^ h >> 30) * 0xbf58476d1ce4e5b9u;
	h = (h ^ h >> 27) * 0x94d049bb133111ebu;
	return (unsigned)((h ^ h >> 31) % below);
}

static void make_id(char out[SIM_ID_BYTES], unsigned a, unsigned b)
{
	for (unsigned i = 0; i < SIM_ID_BYTES - 1; i++)
		out[i] = "0123456789abcdef"[stable_random(a * 41 + i, b, 16)];
	out[SIM_ID_BYTES - 1] = '\0';
}

unsigned world_data_count(const struct world *w)
{
	return w->group_count * w->group_size;
}

struct server *world_sentinel(const struct world *w, unsigned i)
{
	return &w->servers[world_data_count(w) + i];
}

void server_new_process(struct server *s)
{
	s->started_ms = clock_mono_ms();
	make_id(s->run_id, s->index, (unsigned)clock_mono_us());
}

/* Derives the server's address from its rack and its position in that rack. */
static void server_place(struct server *s, unsigned rack, unsigned place, int base_port)
{
	struct world *w = s->world;

	s->rack = rack;
	snprintf(s->host, sizeof(s->host), "127.0.%u.%u", (rack + 1) % 256,
		 (place / w->per_host + 1) % 256);
	s->port = base_port + (int)(place % w->per_host);
}

static void group_build(struct world *w, unsigned index)
{
	struct group *group = &w->groups[index];

	group->index = index;
	snprintf(group->name, sizeof(group->name), "master-%03u", index + 1);
	group->members = group->master = &w->servers[index * w->group_size];
	group->second_offset = -1;
	group->epoch = w->is_cluster ? (int64_t)index + 1 : 0;
	make_id(group->replid, index, 1);
	memset(group->replid2, '0', SIM_ID_BYTES - 1);
	for (unsigned i = 0; i < w->group_size; i++)
		group->members[i].group = group;
}

void world_build(struct world *w, int base_port)
{
	unsigned *in_rack = mem_alloc(w->racks * sizeof(*in_rack));

	w->server_count = world_data_count(w) + w->sentinel_count;
	w->servers = mem_alloc(w->server_count * sizeof(*w->servers));
	w->groups = mem_alloc(w->group_count * sizeof(*w->groups));
	for (unsigned i = 0; i < w->group_count; i++)
		group_build(w, i);
	for (unsigned i = 0; i < w->server_count; i++) {
		struct server *s = &w->servers[i];
		unsigned rack = (s->group ? i / w->group_size + i % w->group_size : i) % w->racks;

		s->world = w;
		s->index = i;
		make_id(s->id, i, 0);
		server_new_process(s);
		s->epoch = s->group ? s->group->epoch : 0;
		server_place(s, rack, in_rack[rack]++, base_port);
	}
	free(in_rack);
	w->epoch = w->is_cluster ? w->group_count : 0;
	if (w->is_cluster)
		cluster_share_slots(w);
}

void world_free(struct world *w)
{
	for (unsigned i = 0; i < w->server_count; i++)
		buf_free(&w->servers[i].slots);
	free(w->servers);
	free(w->groups);
}

struct later {
	ev_timer timer;
	later_function *then;
	struct server *server;
};

static void on_later(struct ev_loop *loop, ev_timer *timer, int events)
{
	struct later *l = timer->data;

	(void)loop;
	(void)events;
	l->then(l->server);
	free(l);
}

void schedule(struct world *w, int64_t ms, later_function *then, struct server *s)
{
	struct later *l = mem_alloc(sizeof(*l));

	l->then = then;
	l->server = s;
	ev_timer_init(&l->timer, on_later, (double)(ms > 0 ? ms : 0) / 1e3, 0.);
	l->timer.data = l;
	ev_now_update(w->loop);
	ev_timer_start(w->loop, &l->timer);
}
