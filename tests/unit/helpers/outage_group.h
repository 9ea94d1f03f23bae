/* A simulated group of three servers under load, for the tests of copies and losses. */
#ifndef TESTS_OUTAGE_GROUP_H
#define TESTS_OUTAGE_GROUP_H

#include "analysis/copies/copies.h"
#include "tests/unit/helpers/outage.h"

#define FOR_EACH_KIND(kind)                                                                        \
	for (enum deployment_kind kind = KIND_SENTINEL; (kind) <= KIND_REPLICATION; (kind)++)

static struct outage o;

static inline void write_for(int seconds, int index)
{
	while (seconds-- > 0) {
		outage_write(&o, index, 100);
		outage_run(&o, 1);
	}
}

static inline void start(enum deployment_kind kind, enum persistence persistence)
{
	world_end(&o.w);
	outage_init(&o, kind, 3, persistence);
	outage_run(&o, 100);
	outage_watch(&o);
	write_for(5, 0);
}

static inline struct copy copy(int index)
{
	return copy_of(o.w.m, outage_node(&o, index));
}

static inline void restart(int index, int upstream)
{
	outage_fail(&o, index, IS_STOPPED);
	outage_start(&o, index, upstream);
}

static inline int free_model(void **state)
{
	(void)state;
	return world_end(&o.w);
}

static inline const struct group *group(void)
{
	return model_group(o.w.m, outage_node(&o, o.master)->group_id);
}

#endif
