/* The columns of the table of nodes, by name: for the view, for the config file and for the
 * documents. */
#ifndef VIEWS_NODES_COLUMNS_H
#define VIEWS_NODES_COLUMNS_H

/* X(id, name, title, shape, help), in the order on the screen. The functions are in node_cells.c. A shape is one of
 *   INFO(width, rank, member of struct info_facts, how, format); how: OF_ALL if Sentinels have it too, ROUNDED
 *   NUMERIC(width, rank, value, format)
 *   ORDERED(least width, most, rank, largest first, value, text)
 *   TEXTUAL(least width, most, rank, text)
 * On a narrow screen the highest rank goes first. */
#define NODE_COLUMNS(X)                                                                            \
	X(COLUMN_ADDRESS, "address", "node", TEXTUAL(12, 48, 0, NULL),                             \
	  "address, always the first column")                                                      \
	X(COLUMN_ROLE, "role", "role", ORDERED(9, 9, 1, false, role_value, NULL),                  \
	  "master, replica or sentinel")                                                           \
	X(COLUMN_STATE, "state", "state", ORDERED(11, 60, 2, true, state_value, NULL),             \
	  "its state in words")                                                                    \
	X(COLUMN_GROUP, "group", "group", TEXTUAL(10, 24, 16, put_group),                          \
	  "the master or shard that it belongs to")                                                \
	X(COLUMN_VERSION, "version", "version", ORDERED(10, 14, 8, false, version_value, put_version), \
	  "version of the server")                                                                 \
	X(COLUMN_UPTIME, "uptime", "uptime", INFO(8, 10, uptime_s, OF_ALL, put_age),               \
	  "time since the server started")                                                         \
	X(COLUMN_OPS, "ops", "ops/s", INFO(7, 3, ops_per_sec, OF_ALL | ROUNDED, put_count),        \
	  "commands per second")                                                                   \
	X(COLUMN_CPU, "cpu", "cpu", NUMERIC(6, 7, cpu_value, put_percent),                         \
	  "CPU use of the main thread")                                                            \
	X(COLUMN_ERRORS, "errors", "err/s", NUMERIC(7, 7, errors_value, put_count),                \
	  "error replies per second, without those to redoubt")                                    \
	X(COLUMN_EVICTIONS, "evictions", "evict/s", NUMERIC(9, 11, evictions_value, put_count),    \
	  "keys evicted per second")                                                               \
	X(COLUMN_CLIENTS, "clients", "clients", INFO(9, 6, connected_clients, OF_ALL | ROUNDED, put_count), \
	  "connected clients, without replicas")                                                   \
	X(COLUMN_BLOCKED, "blocked", "blocked", INFO(9, 18, blocked_clients, ROUNDED, put_count),  \
	  "clients in a blocking command")                                                         \
	X(COLUMN_MEMORY, "memory", "memory", INFO(8, 4, used_memory_bytes, 0, put_bytes),          \
	  "used memory")                                                                           \
	X(COLUMN_SHARE, "memory-share", "mem%", NUMERIC(6, 7, share_value, put_percent),           \
	  "used memory as a share of maxmemory")                                                   \
	X(COLUMN_MAXMEMORY, "maxmemory", "maxmem", INFO(8, 19, maxmemory_bytes, 0, put_limit),     \
	  "memory limit; none: there is no limit")                                                 \
	X(COLUMN_EVICTED, "evicted", "evicted", INFO(9, 21, evicted_keys, ROUNDED, put_count),     \
	  "keys evicted since the server started")                                                 \
	X(COLUMN_HIT_RATE, "hit-rate", "hit%", NUMERIC(6, 11, hit_rate_value, put_percent),        \
	  "reads that found a key, in the last interval with reads")                               \
	X(COLUMN_INPUT, "in", "in/s", NUMERIC(8, 12, input_value, put_bytes),                      \
	  "bytes per second to the server")                                                        \
	X(COLUMN_OUTPUT, "out", "out/s", NUMERIC(8, 13, output_value, put_bytes),                  \
	  "bytes per second from the server")                                                      \
	X(COLUMN_KEYS, "keys", "keys", INFO(7, 14, keys, ROUNDED, put_count),                      \
	  "keys in all databases")                                                                 \
	X(COLUMN_SLOTS, "slots", "slots", NUMERIC(7, 17, slots_value, put_number),                 \
	  "cluster: slots that it owns")                                                           \
	X(COLUMN_DELAY, "delay", "lag time", NUMERIC(9, 6, delay_value, NULL),                     \
	  "replica: age of the oldest write that it lacks")                                        \
	X(COLUMN_DELAY_BAR, "delay-bar", "", NUMERIC(13, 6, delay_value, NULL),                    \
	  "replica: the lag time as a bar")                                                        \
	X(COLUMN_LAG, "lag", "lag size", NUMERIC(9, 8, lag_value, NULL),                           \
	  "replica: replication lag in bytes")                                                     \
	X(COLUMN_OFFSET, "offset", "offset", INFO(17, 24, master_repl_offset, 0, put_number),      \
	  "replication offset")                                                                    \
	X(COLUMN_PRIORITY, "priority", "prio", NUMERIC(7, 23, priority_value, put_priority),       \
	  "replica: priority for promotion; never: 0")                                             \
	X(COLUMN_REPLICAS, "replicas", "replicas", INFO(10, 20, connected_slaves, 0, put_count),   \
	  "number of its replicas")                                                                \
	X(COLUMN_FOLLOWS, "follows", "follows", TEXTUAL(16, 24, 22, put_follows),                  \
	  "replica: its master")                                                                   \
	X(COLUMN_LATENCY, "latency", "latency", NUMERIC(9, 9, latency_value, put_latency),         \
	  "round trip of the last INFO")                                                           \
	X(COLUMN_LINK, "link", "link", NUMERIC(7, 15, link_value, put_age),                        \
	  "how long the connection has been in its present state")                                 \
	X(COLUMN_HEARD, "heard", "heard", NUMERIC(8, 25, heard_value, put_heard),                  \
	  "time since its last answer")                                                            \
	X(COLUMN_RUN_ID, "run-id", "run id", TEXTUAL(10, 41, 26, put_run_id),                      \
	  "id of the server's process")

enum node_column {
#define X(id, name, title, shape, help) id,
	NODE_COLUMNS(X)
#undef X
	COLUMN_COUNT
};

#endif
