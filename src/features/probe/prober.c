/* Who is written to: one target for each master that is wanted, told of as the model changes. */
#include <stdlib.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/number.h"
#include "model/cluster/slots.h"
#include "features/probe/prober_private.h"

#define SUMMARY_MS 1000
#define LEAVE_MS   500
#define HELD_UP_MS (EYE_DEADLINE_MS / 2) /* between two turns, which are EYE_EVERY_MS apart */

/* --- what is told ------------------------------------------------------------------------------ */

void prober_tell(struct target *t, enum probe_news news, int64_t lost, const char *why)
{
	int64_t now_ms = clock_mono_ms();
	const struct probe_facts facts = { .news = news,
					   .group_id = t->group_id,
					   .acknowledged = t->acknowledged,
					   .failed = t->failed,
					   .latency_us = t->latency_us,
					   .first_failed_ms = t->outage_ms,
					   .outage_failed = t->outage_failed,
					   .lost = lost };
	const struct observation obs = { .question = ASK_PROBE,
					 .node_id = t->node_id,
					 .recv_ms = now_ms,
					 .wall_ms = clock_wall_ms(),
					 .rtt_us = -1,
					 .text = why,
					 .u.probe = &facts };

	t->told_ms = now_ms;
	t->untold = false;
	t->prober->config.sink(&obs, t->prober->config.owner);
}

/* --- who is written to ------------------------------------------------------------------------- */

static void target_free(struct target *t)
{
	prober_close_link(t);
	free(t);
}

static void drop_target(struct prober *e, size_t index)
{
	target_free(e->targets[index]);
	e->targets[index] = e->targets[--e->target_count];
}

/* By the word of those whom clients ask. A Sentinel names the new master from its +switch-master on,
 * later than it says master of itself. */
static uint32_t named_master(const struct prober *e, const struct deployment *d, const struct group *g,
			     const struct target *t)
{
	const struct model *m = e->config.model;
	const struct sentinel_view *best = group_best_view(g);
	const struct node *n;

	if (d->kind == KIND_SENTINEL && best)
		n = group_named(m, g, best);
	else if (d->kind == KIND_CLUSTER)
		n = model_node(m, slot_owner(d, t->slot));
	else
		n = model_node(m, g->master_id);
	return n ? n->id : 0;
}

static bool may_have_target(const struct deployment *d, const struct group *g)
{
	switch (d->kind) {
	case KIND_SENTINEL:
		return g->view_count > 0;
	case KIND_CLUSTER:
		return g->first_slot < SLOT_COUNT;
	case KIND_REPLICATION:
		return g->master_id != 0;
	case KIND_UNKNOWN:
		break;
	}
	return false;
}

/* What is told may change the model: d and g are not used behind it. */
static void add_target(struct prober *e, const struct deployment *d, const struct group *g)
{
	struct target *t = mem_alloc(sizeof(*t));

	t->prober = e;
	t->deployment_id = d->id;
	t->group_id = g->id;
	t->slot = SLOT_COUNT;
	t->latency_us = FACT_UNKNOWN;
	if (!prober_choose_key(t, d)) {
		free(t);
		return;
	}
	*MEM_APPEND(e->targets, e->target_count, e->target_cap) = t;
	t->generation = e->generation;
	HASH_ADD(hh, e->by_group, group_id, sizeof(t->group_id), t);
	t->named_id = t->node_id = named_master(e, d, g, t);
	prober_tell(t, PROBE_ON, FACT_UNKNOWN, NULL);
	prober_begin_write(t);
}

/* Another master is named. What is on its way to the old one goes to the new one instead; where others
 * have failed before, so has it. */
static void move_on(struct target *t, uint32_t named_id)
{
	bool follows = t->node_id == named_id && t->link; /* MOVED led there before */

	t->named_id = named_id;
	/* A client of an endpoint does not hear of the change. */
	if (t->via_endpoint && named_id != 0) {
		t->node_id = named_id;
		return;
	}
	if (follows || named_id == 0)
		return;
	prober_close_link(t);
	if (t->state != WRITE_IDLE && t->outage_ms != 0)
		prober_fail_write(t, "the master has changed");
	t->state = WRITE_IDLE;
	t->failures = 0;
	prober_begin_write(t);
}

static void follow_group(struct prober *e, uint32_t group_id)
{
	const struct group *g = model_group(e->config.model, group_id);
	const struct deployment *d = g ? model_deployment(e->config.model, g->deployment_id) : NULL;
	struct target *t;
	uint32_t named_id;

	if (!d || !may_have_target(d, g))
		return;
	HASH_FIND(hh, e->by_group, &group_id, sizeof(group_id), t);
	if (!t) {
		add_target(e, d, g);
		return;
	}
	t->generation = e->generation;
	/* The slot went to another shard, and the key with it. */
	if (d->kind == KIND_CLUSTER && slot_owner(d, t->slot) != 0 &&
	    !prober_fits_shard(e->config.model, d, group_id, t->slot))
		prober_choose_key(t, d);
	named_id = named_master(e, d, g, t);
	if (named_id != t->named_id)
		move_on(t, named_id);
}

static void leave(struct target *t)
{
	if (model_group(t->prober->config.model, t->group_id))
		prober_tell(t, PROBE_OFF, FACT_UNKNOWN, NULL);
	HASH_DEL(t->prober->by_group, t);
	t->leaving = true;
	t->leave_by_ms = prober_unlink_key(t) ? clock_mono_ms() + LEAVE_MS : 0;
}

bool prober_is_on(const struct prober *e, uint32_t deployment_id)
{
	if (!e->config.may_write(deployment_id, e->config.owner))
		return false;
	return e->all != ids_contain(e->exceptions, e->exception_count, deployment_id);
}

static void drop_left(struct prober *e)
{
	int64_t now_ms = clock_mono_ms();

	for (size_t i = e->target_count; i-- > 0;)
		if (e->targets[i]->leaving && e->targets[i]->leave_by_ms <= now_ms)
			drop_target(e, i);
	if (e->target_count == 0)
		ev_timer_stop(e->config.loop, &e->timer);
	else if (!ev_is_active(&e->timer))
		ev_timer_again(e->config.loop, &e->timer);
}

/* Their ids: what is told while they are gone through may change the model. */
static size_t collect_groups(struct prober *e)
{
	size_t count = 0;

	FOR_EACH_DEPLOYMENT(d, e->config.model) {
		if (!prober_is_on(e, d->id))
			continue;
		e->groups = mem_grow(e->groups, &e->group_cap, count + d->group_count + 1,
				     sizeof(*e->groups));
		for (size_t i = 0; i < d->group_count; i++)
			e->groups[count++] = d->groups[i]->id;
	}
	return count;
}

void prober_follow(struct prober *e)
{
	size_t count;

	if (!e->all && e->exception_count == 0 && e->target_count == 0)
		return;
	e->generation++;
	count = collect_groups(e);
	for (size_t i = 0; i < count; i++)
		follow_group(e, e->groups[i]);
	for (size_t i = 0; i < e->target_count; i++)
		if (e->targets[i]->generation != e->generation && !e->targets[i]->leaving)
			leave(e->targets[i]);
	drop_left(e);
}

/* --- time -------------------------------------------------------------------------------------- */

/* Timers come before sockets in a turn of the loop: where this process stood still the reply lies there, and it is no
 * client's trouble. Once a write, or one that hangs would never be late where this happens again and again. */
static bool is_late(struct target *t, int64_t now_ms)
{
	if (t->held_up_ms == 0 && t->prober->awake_ms > t->begun_ms)
		t->held_up_ms = t->prober->awake_ms;
	return t->state != WRITE_IDLE &&
	       now_ms - (t->held_up_ms ? t->held_up_ms : t->begun_ms) >= EYE_DEADLINE_MS;
}

static void target_tick(struct target *t, int64_t now_ms)
{
	if (is_late(t, now_ms)) {
		prober_close_link(t);
		prober_fail_write(t, t->state == WRITE_SENT ? "no reply within 0.5 s" :
						       "no connection within 0.5 s");
	}
	if (t->state == WRITE_IDLE && now_ms >= t->barred_until_ms)
		prober_begin_write(t);
	if (t->untold && now_ms - t->told_ms >= SUMMARY_MS)
		prober_tell(t, PROBE_SUMMARY, FACT_UNKNOWN, NULL);
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int events)
{
	struct prober *e = w->data;
	int64_t now_ms = clock_mono_ms();

	(void)loop, (void)events;
	if (now_ms - e->ticked_ms >= HELD_UP_MS)
		e->awake_ms = now_ms;
	e->ticked_ms = now_ms;
	for (size_t i = 0; i < e->target_count; i++)
		if (!e->targets[i]->leaving)
			target_tick(e->targets[i], now_ms);
	drop_left(e);
}

/* --- the interface ----------------------------------------------------------------------------- */

struct prober *prober_new(const struct prober_config *config)
{
	struct prober *e = mem_alloc(sizeof(*e));

	e->config = *config;
	ev_timer_init(&e->timer, on_timer, EYE_EVERY_MS / 1000., EYE_EVERY_MS / 1000.);
	e->timer.data = e;
	return e;
}

void prober_free(struct prober *e)
{
	int64_t by_ms = clock_mono_ms() + LEAVE_MS;

	if (!e)
		return;
	e->all = false;
	e->exception_count = 0;
	prober_follow(e);
	while (e->target_count > 0 && clock_mono_ms() < by_ms) {
		ev_run(e->config.loop, EVRUN_ONCE);
		drop_left(e);
	}
	while (e->target_count > 0)
		drop_target(e, e->target_count - 1);
	ev_timer_stop(e->config.loop, &e->timer);
	resolver_free(e->resolver);
	free(e->targets);
	free(e->exceptions);
	free(e->groups);
	free(e);
}

void prober_set(struct prober *e, uint32_t deployment_id, bool on)
{
	for (size_t i = e->exception_count; i-- > 0;)
		if (e->exceptions[i] == deployment_id)
			e->exceptions[i] = e->exceptions[--e->exception_count];
	if (on != e->all)
		*MEM_APPEND(e->exceptions, e->exception_count, e->exception_cap) = deployment_id;
	prober_follow(e);
}

void prober_set_all(struct prober *e)
{
	e->all = true;
	e->exception_count = 0;
	prober_follow(e);
}

bool prober_settled(const struct prober *e)
{
	for (size_t i = 0; i < e->target_count; i++)
		if (!e->targets[i]->tried)
			return false;
	return true;
}
