/* A server's metrics, computed from the clock: load is a sine wave, and counters only grow. */
#ifndef SIM_FIGURES_H
#define SIM_FIGURES_H

#include "world.h"

/* X(name): in INFO as {name}; all are int64_t */
#define FIGURES(X)                                                                                 \
	X(process)                                                                                 \
	X(port)                                                                                    \
	X(time_us)                                                                                 \
	X(uptime)                                                                                  \
	X(days)                                                                                    \
	X(started)                                                                                 \
	X(lru_clock)                                                                               \
	X(clients)                                                                                 \
	X(links)                                                                                   \
	X(memory)                                                                                  \
	X(memory_mb)                                                                               \
	X(memory_data)                                                                             \
	X(memory_rss)                                                                              \
	X(memory_rss_mb)                                                                           \
	X(maxmemory)                                                                               \
	X(connections)                                                                             \
	X(commands)                                                                                \
	X(ops)                                                                                     \
	X(net_in)                                                                                  \
	X(net_out)                                                                                 \
	X(kbps_in)                                                                                 \
	X(kbps_out)                                                                                \
	X(hits)                                                                                    \
	X(misses)                                                                                  \
	X(cpu)                                                                                     \
	X(keys)                                                                                    \
	X(offset)

struct figures {
#define X(name) int64_t name;
	FIGURES(X)
#undef X
};

struct figures figures_of(const struct server *s);
/* Returns the group's current replication offset. */
int64_t group_offset(const struct group *group);

#endif
