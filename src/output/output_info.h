/* The INFO fields of a node in the JSON output. `make docs` copies them into the schema and the
 * manual. */
#ifndef OUTPUT_OUTPUT_INFO_H
#define OUTPUT_OUTPUT_INFO_H

/* X(field, member of struct info_facts, meaning) */
#define INFO_IN_JSON(X)                                                                            \
	X("uptime_seconds", uptime_s, "time since its start")                                      \
	X("clients", connected_clients, "connected clients")                                       \
	X("ops_per_sec", ops_per_sec, "commands per second")                                       \
	X("used_memory", used_memory_bytes, "bytes in use")                                        \
	X("maxmemory", maxmemory_bytes, "its limit in bytes; 0: none")                             \
	X("keys", keys, "keys in all databases")

#endif
