/* A group after a failover from 21001 to 21002, and observations of the old master's lost
 * writes. */
#ifndef TESTS_KEPT_WORLD_H
#define TESTS_KEPT_WORLD_H

#include "observe.h"

#include "model/lost_writes/lost_writes.h"

static inline void report_new_master(struct world *w)
{
	for (int port = 26001; port <= 26003; port++) {
		masters(w, port, 21002, 1, 0);
		replicas(w, port, 21001, 0, 21003, 0);
	}
	info_master(w, 21002, 6000, LISTED(0, 21001, 6000) LISTED(1, 21003, 6000));
	info_replica(w, 21001, 21002, 6000);
	info_replica(w, 21003, 21002, 6000);
}

static inline struct world replaced_world(void)
{
	struct world w = sentinel_world();

	w.now += 5000;
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	report_new_master(&w);
	/* The headline forgets the outage in that time. */
	tick(&w, 400000);
	report_new_master(&w);
	return w;
}

static inline struct kept_facts facts_of(const struct world *w, enum lost_writes_state state,
					 int64_t writes)
{
	return (struct kept_facts){.state = state,
				   .old_master_id = id_at(w, 21001),
				   .new_master_id = id_at(w, 21002),
				   .writes = writes,
				   .bytes = writes * 100,
				   .since_ms = T0 + 5100,
				   .until_ms = T0 + 15000};
}

static inline void apply_lost_writes_facts(struct world *w, const struct kept_facts *f)
{
	struct observation o = observe(w, ASK_KEPT, 0);

	o.sent_ms = 0;
	o.u.kept = f;
	apply(w, &o);
}

static inline void report_lost_writes(struct world *w, enum lost_writes_state state, int64_t writes)
{
	const struct kept_facts f = facts_of(w, state, writes);

	apply_lost_writes_facts(w, &f);
}

#endif
