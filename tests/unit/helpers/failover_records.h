/* For tests of failovers' records: which steps one has, and when. */
#ifndef TESTS_FAILOVER_RECORDS_H
#define TESTS_FAILOVER_RECORDS_H

#include "model/failover/failovers.h"
#include "published.h"

#define LEADER "d0720514b8dc3eaa2da1927eb79dcc6554ecd4b0"

static inline size_t records(const struct world *w)
{
	return model_failover_count(w->m);
}

static inline const struct failover_record *record(const struct world *w, size_t index)
{
	const struct failover_record *f = model_failover_at(w->m, index);
	assert_non_null(f);
	return f;
}

/* Times are since the beginning of the play. */
static inline void step_is(const struct failover_record *f, int64_t start_ms, enum failover_step step,
		    int64_t at_ms, int64_t spread_ms, unsigned sources)
{
	if (f->step_ms[step] - start_ms != at_ms || failover_spread_ms(f, step) != spread_ms ||
	    f->step_sources[step] != sources)
		fail_msg("%s: %lld ms, spread %lld, %u sources", failover_step_name(step),
			 (long long)(f->step_ms[step] - start_ms),
			 (long long)failover_spread_ms(f, step), f->step_sources[step]);
}

static inline void none_but(const struct failover_record *f, unsigned steps)
{
	for (int i = 0; i < STEP_COUNT; i++)
		if ((f->step_ms[i] != 0) != ((steps >> i & 1) != 0))
			fail_msg("%s is %s", failover_step_name((enum failover_step)i),
				 f->step_ms[i] != 0 ? "there" : "not there");
}
#define S(step) (1u << (step))

static inline void myid(struct world *w, int port, const char *id)
{
	struct observation o = observe(w, ASK_SENTINEL_MYID, id_at(w, port));
	o.u.myid = id;
	apply(w, &o);
}

static inline void act(struct world *w, int port, enum action_stage stage, const char *subject)
{
	struct action_facts facts = { .action_id = 1,
				      .stage = stage,
				      .name = "failover",
				      .command = "SENTINEL FAILOVER mymaster",
				      .operator_name = "op",
				      .outcome = "" };
	struct observation o = observe(w, ASK_ACTION, id_at(w, port));
	snprintf(facts.subject, sizeof(facts.subject), "%s", subject);
	o.u.action = &facts;
	apply(w, &o);
}

#endif
