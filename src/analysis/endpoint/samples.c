/* Derives from a sequence of samples whether an endpoint has one destination or several. */
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "analysis/endpoint/tracking.h"
#include "model/store.h"

/* A failover's CLIENT KILL may close redoubt's connection, so one sample proves nothing. */
#define CONFIRMED_STREAK 2
/* A failover causes two changes at most: old master, no server, new master. */
#define MIXED_CHANGES 3
#define STABLE_STREAK 8
/* Leaving the mixed state takes more samples, because a random balancer also produces streaks. */
#define UNMIXED_STREAK 24
#define FORGET_MS      15000
/* A failed sample that took this long is reported without a retry. */
#define SLOW_MS 900

/* Any node of a cluster serves its clients equally well, and so does any Sentinel. */
static bool is_interchangeable(const struct destination *d)
{
	return d->mode == MODE_CLUSTER || d->mode == MODE_SENTINEL;
}

static bool is_same(const struct destination *a, const struct destination *b)
{
	return a->kind == b->kind && a->mode == b->mode &&
	       (is_interchangeable(a) || strcmp(a->run_id, b->run_id) == 0);
}

static struct destination destination_of(const struct endpoint_facts *f, int64_t now_ms)
{
	struct destination d = {.kind = f->kind,
				.role = f->role,
				.mode = f->mode,
				.running_ms = now_ms,
				.seen_ms = now_ms};

	text_format(d.run_id, sizeof(d.run_id), "%s", f->run_id);
	/* The uptime is a difference of whole seconds, so it may be one too high. */
	if (f->uptime_s > 1)
		d.running_ms = f->uptime_s < now_ms / 1000 ? now_ms - (f->uptime_s - 1) * 1000 : 0;
	return d;
}

static void move_to_front(struct client_endpoint *e, const struct destination *d)
{
	size_t at = 0;

	while (at < e->recent_count && at < DESTINATIONS_MAX - 1 && !is_same(&e->recent[at], d))
		at++;
	if (at == e->recent_count)
		e->recent_count++;
	memmove(e->recent + 1, e->recent, at * sizeof(*d));
	e->recent[0] = *d;
	while (e->recent_count > 2 &&
	       e->recent[1].seen_ms - e->recent[e->recent_count - 1].seen_ms > FORGET_MS)
		e->recent_count--;
}

static void add_sample(struct client_endpoint *e, const struct destination *d, bool was_slow)
{
	/* A refused login is not retried, because servers count and log each one. */
	bool is_final = d->kind == SAMPLE_DENIED || (d->kind == SAMPLE_FAILED && was_slow);
	bool was_mixed = e->is_mixed, is_stable;

	if (e->recent_count > 0 && !is_same(&e->recent[0], d)) {
		e->changes += e->changes < MIXED_CHANGES;
		e->streak = 0;
	}
	e->streak += e->streak < UNMIXED_STREAK;
	move_to_front(e, d);
	is_stable = e->streak >= (is_final    ? MIXED_CHANGES
				  : was_mixed ? UNMIXED_STREAK
					      : STABLE_STREAK);
	if (is_stable) {
		e->changes = 0;
		e->recent_count = 1;
	}
	e->is_mixed = e->changes >= MIXED_CHANGES;
	is_final |= e->spec.is_target && is_interchangeable(d);
	e->is_conclusive = is_stable || is_final || (e->is_mixed && e->streak == 1);
	if (e->streak < CONFIRMED_STREAK && !is_final)
		return;
	if (was_mixed || !is_same(&e->current, d))
		e->arrived_ms = d->seen_ms;
	e->current = *d;
}

static struct client_endpoint *obtain(struct model *m, const struct endpoint_spec *spec)
{
	const struct client_endpoint *known = model_find_endpoint(m, spec->profile, &spec->addr);

	if (known)
		return &m->endpoints[known - m->endpoints];
	if (m->endpoint_count == CLIENT_ENDPOINTS_MAX)
		return NULL;
	m->endpoints = mem_realloc(m->endpoints, (m->endpoint_count + 1) * sizeof(*m->endpoints));
	m->endpoints[m->endpoint_count] =
	    (struct client_endpoint){.spec = *spec, .declared_ms = m->now_ms};
	m->changed |= TOPIC_HEALTH;
	return &m->endpoints[m->endpoint_count++];
}

void apply_endpoint(struct model *m, const struct observation *obs)
{
	struct client_endpoint *e = obtain(m, &obs->u.endpoint->spec);
	const struct destination d = destination_of(obs->u.endpoint, m->now_ms);

	if (!e)
		return;
	if (obs->text)
		text_format(e->reason, sizeof(e->reason), "%s", obs->text);
	if (d.kind != SAMPLE_NONE)
		add_sample(e, &d, obs->recv_ms - obs->sent_ms >= SLOW_MS);
	client_endpoint_update(m, e);
}
