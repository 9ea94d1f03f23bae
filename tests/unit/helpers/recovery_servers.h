/* Simulated servers for the recovery tests, independent of src/actions. They have roles,
 * replication ids and offsets as in replication.c, a pause with a queued demotion, a fence,
 * settings in memory and in files, and Sentinels that lead a failover. Each acknowledged write is
 * one bit, so a lost write is easy to detect. */
#ifndef TESTS_RECOVERY_SERVERS_H
#define TESTS_RECOVERY_SERVERS_H

#include <stdbool.h>
#include <stdint.h>

#include "actions/switchover/journal.h"

/* OUTSIDER is a data node that is in no journal. */
enum { OLD, CANDIDATE, OTHER, LEADER, SENTINEL_2, SENTINEL_3, OUTSIDER, SERVERS };
enum { NOBODY = -1, PARKED = -2 }; /* values of `master` */

#define TICK_MS    250
#define PAUSE_MS   3000
#define FIRST_ID   1
#define OLD_EPOCH  4
#define WRITES_MAX 64

enum leader_state { IDLE, SELECTED, PROMOTED, ANNOUNCED };

struct server {
	bool is_dead;   /* no process runs */
	bool is_silent; /* running, but unreachable for redoubt */
	bool cannot_save;
	int run_id;
	int64_t memory[SETTING_KEYS], file[SETTING_KEYS];

	int master;         /* for a Sentinel, the master that it reports */
	int saved_master;   /* in the configuration file */
	bool cannot_log_in; /* to its master */
	int replid, replid2;
	int64_t offset, second_offset, full_syncs;
	bool is_linked, is_writable;
	uint64_t writes;

	bool monitors;
	int64_t epoch;
};

struct servers {
	struct server at[SERVERS];
	enum deployment_kind kind;
	int64_t now_ms;
	int last_id;
	uint64_t acknowledged;
	int write_count;
	int64_t paused_until_ms; /* end of OLD's write pause; 0: not paused */
	bool has_order;
	enum leader_state failover; /* failover state of LEADER or the cluster */
	int64_t failover_ms;
	bool is_stuck; /* the candidate does not get its promotion */
};

static inline bool is_sentinel(int i)
{
	return i >= LEADER && i <= SENTINEL_3;
}

static inline bool is_master(const struct servers *w, int i)
{
	return !is_sentinel(i) && !w->at[i].is_dead && w->at[i].master == NOBODY;
}

/* Returns the master of the highest epoch; NOBODY: no Sentinel runs and monitors the group. */
static inline int elected(const struct servers *w)
{
	const struct server *best = NULL;

	for (const struct server *s = w->at + LEADER; s <= w->at + SENTINEL_3; s++)
		if (!s->is_dead && s->monitors && (!best || s->epoch > best->epoch))
			best = s;
	if (best == &w->at[LEADER] && w->failover == ANNOUNCED)
		return CANDIDATE;
	return best ? best->master : NOBODY;
}

/* True if clients are sent there. Sentinels demote any other master by themselves. */
static inline bool serves(const struct servers *w, int i)
{
	return is_master(w, i) && (elected(w) == NOBODY || elected(w) == i);
}

static inline bool save(struct server *s)
{
	for (int key = 0; !s->cannot_save && key < SETTING_KEYS; key++)
		s->file[key] = s->memory[key];
	if (!s->cannot_save)
		s->saved_master = s->master;
	return !s->cannot_save;
}

static inline void promote(struct servers *w, int i)
{
	struct server *s = &w->at[i];

	if (s->master == NOBODY)
		return;
	s->master = NOBODY;
	s->is_linked = false;
	s->replid2 = s->replid;
	s->replid = ++w->last_id;
	s->second_offset = s->offset + 1;
}

static inline void follow(struct servers *w, int i, int master)
{
	w->at[i].is_linked &= w->at[i].master == master;
	w->at[i].master = master;
}

static inline void replicate(struct servers *w, struct server *s)
{
	struct server *m = s->master >= 0 ? &w->at[s->master] : NULL;

	s->is_linked =
	    m && !s->cannot_log_in && !m->is_dead && (m->master == NOBODY || m->is_linked);
	if (!s->is_linked)
		return;
	if (s->replid == m->replid2 && s->offset < m->second_offset) {
		s->replid2 = s->replid;
		s->second_offset = s->offset + 1;
	} else if (s->replid != m->replid || s->offset > m->offset) {
		s->replid2 = 0;
		s->second_offset = -1;
		m->full_syncs++;
	}
	s->replid = m->replid;
	s->offset = m->offset;
	s->writes = m->writes;
}

static inline void replicate_all(struct servers *w)
{
	for (int i = 0; i < SERVERS; i++)
		if (!is_sentinel(i) && !w->at[i].is_dead)
			replicate(w, &w->at[i]);
}

static inline int64_t replicas_of(const struct servers *w, int master)
{
	int64_t count = 0;

	for (int i = 0; i < SERVERS; i++)
		count += !w->at[i].is_dead && w->at[i].is_linked && w->at[i].master == master;
	return count;
}

/* A client sends one write to the server. */
static inline void write_to(struct servers *w, int i)
{
	struct server *s = &w->at[i];
	uint64_t write;

	if (w->write_count == WRITES_MAX || !is_master(w, i) ||
	    (i == OLD && w->paused_until_ms != 0) || replicas_of(w, i) < s->memory[SETTING_FENCE])
		return;
	write = UINT64_C(1) << w->write_count++;
	w->acknowledged |= write;
	s->writes |= write;
	s->offset += 10;
}

static inline void end_pause(struct servers *w)
{
	if (w->has_order && !w->at[OLD].is_dead)
		follow(w, OLD, PARKED);
	w->has_order = false;
	w->paused_until_ms = 0;
}

/* The running Sentinels name a new master in a new epoch. */
static inline void elect(struct servers *w, int master)
{
	int64_t epoch = w->at[SENTINEL_2].epoch + 1;

	for (int i = LEADER; i <= SENTINEL_3; i++) {
		if (w->at[i].is_dead)
			continue;
		w->at[i].master = master;
		w->at[i].epoch = epoch;
	}
}

/* The leader names the old master until the end of its failover, and leaves that server alone. */
static inline void step_failover(struct servers *w)
{
	struct server *leader = &w->at[LEADER];

	if (w->failover == SELECTED && (w->is_stuck || w->at[CANDIDATE].is_dead)) {
		if (w->now_ms - w->failover_ms > leader->memory[SETTING_TIMEOUT])
			w->failover = IDLE;
	} else if (w->failover == SELECTED) {
		promote(w, CANDIDATE);
		save(&w->at[CANDIDATE]);
		w->failover = PROMOTED;
	} else if (w->failover == PROMOTED) {
		elect(w, CANDIDATE);
		leader->master = OLD;
		w->failover = ANNOUNCED;
	} else if (w->failover == ANNOUNCED) {
		if (!w->at[OTHER].is_dead) {
			follow(w, OTHER, CANDIDATE);
			save(&w->at[OTHER]);
		}
		leader->master = CANDIDATE;
		w->failover = IDLE;
	}
}

/* The master holds its writes until the replica has them all and has won the election. */
static inline void step_cluster(struct servers *w)
{
	if (w->failover == IDLE || w->now_ms - w->failover_ms < 1000)
		return;
	w->failover = IDLE;
	if (w->is_stuck || w->at[CANDIDATE].is_dead || w->at[OLD].is_dead)
		return;
	promote(w, CANDIDATE);
	follow(w, OLD, CANDIDATE);
	follow(w, OTHER, CANDIDATE);
}

/* Clients write once a second. Those that are connected to the old master stay there. */
static inline void tick(struct servers *w)
{
	w->now_ms += TICK_MS;
	if (w->paused_until_ms != 0 && w->now_ms >= w->paused_until_ms)
		end_pause(w);
	if (w->kind == KIND_CLUSTER)
		step_cluster(w);
	else if (!w->at[LEADER].is_dead)
		step_failover(w);
	replicate_all(w);
	for (int i = 0; w->now_ms % 1000 == 0 && i < SERVERS; i++)
		if (i == OLD || serves(w, i))
			write_to(w, i);
	replicate_all(w);
}

static inline void run_for(struct servers *w, int64_t ms)
{
	for (; ms > 0; ms -= TICK_MS)
		tick(w);
}

static inline int64_t original_value(int key)
{
	return key == SETTING_PRIORITY ? 100 : key == SETTING_TIMEOUT ? 180000 : 0;
}

/* One master and two replicas, with one write. */
static inline void servers_start(struct servers *w, enum deployment_kind kind)
{
	*w = (struct servers){.kind = kind, .now_ms = 1000, .last_id = FIRST_ID};
	for (int i = 0; i < SERVERS; i++) {
		w->at[i] = (struct server){.is_dead = i == OUTSIDER ||
						      (is_sentinel(i) && kind != KIND_SENTINEL),
					   .run_id = 100 + i,
					   .master = i == OLD ? NOBODY : OLD,
					   .saved_master = i == OLD ? NOBODY : OLD,
					   .replid = FIRST_ID,
					   .second_offset = -1,
					   .monitors = true,
					   .epoch = OLD_EPOCH};
		for (int key = 0; key < SETTING_KEYS; key++)
			w->at[i].memory[key] = w->at[i].file[key] = original_value(key);
	}
	write_to(w, OLD);
	replicate_all(w);
}

#endif
