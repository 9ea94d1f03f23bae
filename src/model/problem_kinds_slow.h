/* The rows of problem_kinds.h for a master that answers, and lets its clients wait: one for each cause of slow.c.
 *
 * {count} is the cause's share of the time in percent, {of} the share on a CPU; slow_words.c writes {command}, {rate},
 * {wait} and {lasted}. */

#define WAITS "[; clients wait up to {wait}]"

/* cause: after "is slow", where "it" is the server; told: the same for line 2; briefly: for 80 columns, in one clause. */
#define SLOW(id, row_name, cause, told, briefly, advice)                                           \
	NODE_PROBLEM(SLOW_##id, .name = "slow-" row_name, .event = EVENT_SLOW, .state = "SLOW",    \
		     .alert = TROUBLE_SLOW, .health = HEALTH_CRITICAL, .hurts = true,              \
		     .words = "is slow{for}: " cause WAITS "[; {todo}]",                           \
		     .line = "[for {lasted}: ]" told WAITS, .brief = briefly "[  for {lasted}]",   \
		     .todo = (advice))

SLOW(COMMAND, "command", "{command} takes {count} % of its time",
     "{command} blocks {node} {count} % of the time", "{command} blocks {node}[ up to {wait}]",
     "stop the {command} client[{in full}, which SLOWLOG GET there names]")
SLOW(FSYNC, "fsync", "its disk cannot keep up, an fsync takes over 2 s",
     "the disk of {node} cannot keep up, an fsync takes over 2 s",
     "the disk of {node} cannot keep up", "check its disk[{in full}, and what else writes to it]")
SLOW(DISK, "disk", "it waits for its disk {count} % of the time",
     "{node} waits for its disk {count} % of the time", "{node} waits for its disk",
     "check its disk[{in full}, and appendfsync]")
SLOW(FORK, "fork", "forks for saves or resyncs take {count} % of its time",
     "forks for saves or resyncs stop {node} {count} % of the time",
     "forks stop {node}[ up to {wait}]", "save less often[{in full}, or on a replica]")
SLOW(EVICTION, "eviction", "it evicts {rate} keys/s to get below maxmemory",
     "{node} evicts {rate} keys/s to get below maxmemory", "{node} evicts {rate} keys/s",
     "raise maxmemory")
SLOW(EXPIRY, "expiry", "{rate} keys expire each second", "{rate} keys expire each second on {node}",
     "{rate} keys/s expire on {node}", "spread expiry times[{in full}; this wave ends by itself]")
SLOW(CONNECTIONS, "connections", "{rate} new connections/s keep it {count} % busy",
     "{rate} new connections/s keep {node} {count} % busy", "{node} gets {rate} new connections/s",
     "use a pool[{in full} of connections in the clients]")
SLOW(HOST, "host", "busy {count} % of the time, but on a CPU for only {of} %",
     "{node} is busy {count} % of the time, but on a CPU for only {of} %",
     "{node} is held up[ by up to {wait}]", "check its host[{in full}: CPU, swap, disk]")
SLOW(BUSY, "busy", "busy {count} % of the time, with long stops",
     "{node} is busy {count} % of the time, with long stops",
     "{node} is busy[ and up to {wait} late]", "look at SLOWLOG GET[{in full} there]")
SLOW(LIMIT, "limit", "at its limit, {count} % busy with {rate} commands/s",
     "{node} is at its limit, {count} % busy with {rate} commands/s", "{node} is at its limit",
     "take load off it[{in full}: read from replicas, add a shard]")
SLOW(STOPS, "stops", "it answers late again and again", "{node} answers late again and again",
     "{node} answers[ up to {wait}] late",
     "check its host[{in full}, the network to it, and SLOWLOG GET]")

#undef SLOW
#undef WAITS
