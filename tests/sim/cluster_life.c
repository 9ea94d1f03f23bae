/* Simulates failure detection as in Redis's cluster.c: each node suspects an unresponsive peer
 * (fail?), the masters agree (fail), and a replica is elected in a new epoch. */
#include "config.h"

#include "world.h"

#include "base/clock.h"

#define AGREEMENT_MS         500 /* from the first PFAIL to the majority's FAIL */
#define ELECTION_DELAY_MS    500 /* plus a random delay of up to the same length */
#define BETWEEN_ELECTIONS_MS 20
#define RECOGNISED_MS        1000 /* until a returning node's FAIL flag is cleared */
#define OPEN_SLOT_S          .05

/* --- slots --- */

static void write_range(struct server *s, unsigned first, unsigned last)
{
	s->slot_count += last - first + 1;
	if (first == last)
		buf_addf(&s->slots, " %u", first);
	else
		buf_addf(&s->slots, " %u-%u", first, last);
}

/* Rebuilds each node's slot ranges for CLUSTER NODES. */
static void write_slots(struct world *w)
{
	unsigned first = 0;

	for (unsigned i = 0; i < w->server_count; i++) {
		buf_reset(&w->servers[i].slots);
		w->servers[i].slot_count = 0;
	}
	for (unsigned slot = 1; slot <= SIM_SLOTS; slot++) {
		if (slot < SIM_SLOTS && w->owner[slot] == w->owner[first])
			continue;
		write_range(&w->servers[w->owner[first]], first, slot - 1);
		first = slot;
	}
}

void cluster_share_slots(struct world *w)
{
	for (unsigned slot = 0; slot < SIM_SLOTS; slot++)
		w->owner[slot] =
		    (uint16_t)w->groups[slot * w->group_count / SIM_SLOTS].master->index;
	write_slots(w);
}

static void on_migration_step(struct ev_loop *loop, ev_timer *timer, int events)
{
	struct world *w = timer->data;
	struct migration *m = &w->migration;

	(void)events;
	if (m->is_open) {
		w->owner[m->slot++] = (uint16_t)m->to->index;
		write_slots(w);
	}
	m->is_open = m->slot <= m->last;
	if (!m->is_open) {
		ev_timer_stop(loop, timer);
		m->to = NULL;
		return;
	}
	m->from = &w->servers[w->owner[m->slot]];
}

/* Bumps the target's epoch once, like clusterBumpConfigEpochWithoutConsensus in Redis. */
void cluster_migrate(struct world *w, unsigned first, unsigned last, struct server *to)
{
	ev_timer_stop(w->loop, &w->migration.timer);
	w->migration = (struct migration){.slot = first, .last = last, .to = to};
	if (to->epoch < w->epoch)
		to->epoch = to->group->epoch = ++w->epoch;
	ev_timer_init(&w->migration.timer, on_migration_step, 0., OPEN_SLOT_S);
	w->migration.timer.data = w;
	ev_timer_start(w->loop, &w->migration.timer);
}

/* --- failures --- */

/* Nodes are pinged every half timeout, so detection times vary by that much. */
static int64_t pinged_after_ms(const struct server *s)
{
	return stable_random(s->index, 2, (unsigned)s->world->timeout_ms / 2 + 1);
}

static int64_t suspected_after_ms(const struct server *s)
{
	return pinged_after_ms(s) + s->world->timeout_ms;
}

int64_t cluster_ping_age_ms(const struct server *s, int64_t now_ms)
{
	int64_t age_ms = now_ms - s->down_since_ms - pinged_after_ms(s);

	return age_ms > 0 ? age_ms : 0;
}

bool cluster_suspects(const struct server *observer, const struct server *s, int64_t now_ms)
{
	return s->down_since_ms != 0 && !s->failed &&
	       now_ms - s->down_since_ms >
		   suspected_after_ms(s) + stable_random(observer->index, s->index, AGREEMENT_MS);
}

static struct server *running_replica(const struct group *group)
{
	for (struct server *s = group->members;
	     s < group->members + group->master->world->group_size; s++)
		if (s->down_since_ms == 0 && s != group->master)
			return s;
	return NULL;
}

static void elect(struct server *old)
{
	struct world *w = old->world;
	struct group *group = old->group;
	struct server *next = running_replica(group);

	if (group->master != old || old->down_since_ms == 0 || !next)
		return;
	group->master = next;
	old->deposed = true;
	group->epoch = next->epoch = ++w->epoch;
	for (unsigned slot = 0; slot < SIM_SLOTS; slot++)
		if (w->owner[slot] == old->index)
			w->owner[slot] = (uint16_t)next->index;
	write_slots(w);
}

static void agree_on_failure(struct server *s)
{
	struct world *w = s->world;
	int64_t now_ms = clock_mono_ms(), at_ms;

	if (s->down_since_ms == 0)
		return;
	s->failed = true;
	if (s != s->group->master)
		return;
	at_ms = now_ms + ELECTION_DELAY_MS + stable_random(s->index, 3, ELECTION_DELAY_MS);
	if (at_ms < w->elected_ms + BETWEEN_ELECTIONS_MS)
		at_ms = w->elected_ms + BETWEEN_ELECTIONS_MS;
	w->elected_ms = at_ms;
	schedule(w, at_ms - now_ms, elect, s);
}

void cluster_lost(struct server *s)
{
	schedule(s->world, suspected_after_ms(s) + AGREEMENT_MS, agree_on_failure, s);
}

static void clear_failure(struct server *s)
{
	s->failed = s->failed && s->down_since_ms != 0;
}

void cluster_found(struct server *s)
{
	s->deposed = false;
	schedule(s->world, RECOGNISED_MS, clear_failure, s);
}
