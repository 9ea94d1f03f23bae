/*
 * Lists the scalar fields that redoubt reads from INFO and from SENTINEL MASTERS, REPLICAS and
 * SENTINELS. Each row generates a struct member, its parser, its bounds, its entry in a recording's
 * key frames, and the fuzzer's check. Do not rename a member: recordings store its name.
 */
#ifndef MODEL_INFO_FIELDS_H
#define MODEL_INFO_FIELDS_H

/*
 * Lists the INFO fields that are stored as int64_t. Each row is X(kind, struct member, name in
 * INFO). A field of kind COUNT is never negative; in a SIGNED field a negative value has a meaning.
 */
#define INFO_NUMBERS(X)                                                                            \
	X(COUNT, server_time_us, "server_time_usec") /* since 1970; 7.0+ */                        \
	X(COUNT, uptime_s, "uptime_in_seconds")                                                    \
	X(COUNT, process_id, "process_id")                                                         \
	X(COUNT, connected_clients, "connected_clients")                                           \
	X(COUNT, blocked_clients, "blocked_clients")                                               \
	X(COUNT, pause_left_ms, "paused_timeout_milliseconds") /* Valkey 8.1+ */                   \
	X(COUNT, channels, "pubsub_channels")                                                      \
	X(COUNT, patterns, "pubsub_patterns")                                                      \
	X(COUNT, maxclients, "maxclients")                                                         \
	X(COUNT, priority_clients, "connected_priority_clients") /* Valkey 9.2+ */                 \
	X(COUNT, rejected_connections, "rejected_connections")                                     \
	X(COUNT, error_replies, "total_error_replies") /* 6.2+; Sentinels have it too */           \
	X(COUNT, closed_for_output, "client_output_buffer_limit_disconnections") /* 7.4+ */        \
	X(COUNT, closed_for_query, "client_query_buffer_limit_disconnections")   /* 7.4+ */        \
	X(COUNT, evicted_clients, "evicted_clients")                             /* 7.0+ */        \
	X(COUNT, ops_per_sec, "instantaneous_ops_per_sec")                                         \
	X(COUNT, keyspace_hits, "keyspace_hits")                                                   \
	X(COUNT, keyspace_misses, "keyspace_misses")                                               \
	X(COUNT, evicted_keys, "evicted_keys")                                                     \
	X(COUNT, commands_processed, "total_commands_processed")                                   \
	X(COUNT, net_input_bytes, "total_net_input_bytes")                                         \
	X(COUNT, net_output_bytes, "total_net_output_bytes")                                       \
	X(COUNT, used_memory_bytes, "used_memory")                                                 \
	X(COUNT, maxmemory_bytes, "maxmemory")                   /* 0: no limit */                 \
	X(COUNT, not_evicted_bytes, "mem_not_counted_for_evict") /* not counted for maxmemory */   \
	X(SIGNED, fragmentation_bytes, "mem_fragmentation_bytes")                                  \
	X(COUNT, blocking_keys, "total_blocking_keys") /* 7.2+ */                                  \
	X(COUNT, sync_full, "sync_full")                                                           \
	X(COUNT, sync_partial_ok, "sync_partial_ok")                                               \
	X(COUNT, sync_partial_err, "sync_partial_err")                                             \
	X(COUNT, cluster_connections, "cluster_connections")                                       \
	X(COUNT, expired_keys, "expired_keys")                                                     \
	X(COUNT, expired_fields, "expired_fields") /* of hashes; Valkey 9 */                       \
	X(COUNT, peak_memory_bytes, "used_memory_peak")                                            \
	X(COUNT, host_memory_bytes, "total_system_memory")                                         \
	X(COUNT, functions, "number_of_functions") /* 7.0+ */                                      \
	X(COUNT, loading, "loading")                                                               \
	X(COUNT, loading_eta_s, "loading_eta_seconds")                                             \
	X(COUNT, loading_total_bytes, "loading_total_bytes") /* 0: from a socket */                \
	X(COUNT, aof_enabled, "aof_enabled")                                                       \
	X(COUNT, aof_size_bytes, "aof_current_size")                                               \
	X(COUNT, aof_base_bytes, "aof_base_size")            /* at last load or rewrite; else 0 */ \
	X(COUNT, bus_buffers_bytes, "mem_cluster_links")     /* 7.0+ */                            \
	X(COUNT, client_buffers_bytes, "mem_clients_normal") /* 5.0+ */                            \
	X(COUNT, rdb_bgsave_in_progress, "rdb_bgsave_in_progress")                                 \
	X(COUNT, aof_rewrite_in_progress, "aof_rewrite_in_progress")                               \
	X(COUNT, rdb_last_save_time, "rdb_last_save_time") /* seconds since 1970 */                \
	X(COUNT, rdb_saves, "rdb_saves")                   /* 7.0+ */                              \
	X(COUNT, keys_loaded, "rdb_last_load_keys_loaded") /* 7.0+ */                              \
	X(COUNT, rdb_changes_since_last_save, "rdb_changes_since_last_save")                       \
	X(SIGNED, save_s, "rdb_current_bgsave_time_sec") /* -1: none runs */                       \
	X(SIGNED, last_save_s, "rdb_last_bgsave_time_sec")                                         \
	X(COUNT, save_keys_processed, "current_save_keys_processed") /* 6.2+ */                    \
	X(COUNT, save_keys_total, "current_save_keys_total")                                       \
	X(COUNT, slot_export_bytes, "total_net_cluster_slot_export_bytes") /* Valkey 9 */          \
	X(COUNT, busy_us, "eventloop_duration_sum")                        /* 7.2+ */              \
	X(COUNT, in_commands_us, "eventloop_duration_cmd_sum")             /* 7.2+ */              \
	X(COUNT, loop_cycle_us, "instantaneous_eventloop_duration_usec")                           \
	X(COUNT, slow_commands, "slowlog_commands_count") /* Redis 8.8+ */                         \
	X(COUNT, connections_received, "total_connections_received")                               \
	X(COUNT, forks, "total_forks")                                                             \
	X(COUNT, late_fsyncs, "aof_delayed_fsync")                                                 \
	X(COUNT, expiry_ms, "expire_cycle_cpu_milliseconds")                                       \
	X(COUNT, fork_us, "latest_fork_usec")                                                      \
	X(COUNT, pending_fsyncs, "aof_pending_bio_fsync")                                          \
	X(COUNT, io_threads_active, "io_threads_active")                                           \
	X(COUNT, above_maxmemory_ms, "current_eviction_exceeded_time") /* 7.0+ */                  \
	X(SIGNED, master_last_io_s, "master_last_io_seconds_ago")                                  \
	X(COUNT, sync_in_progress, "master_sync_in_progress")                                      \
	X(COUNT, sync_last_io_s, "master_sync_last_io_seconds_ago")                                \
	X(COUNT, sync_read_bytes, "master_sync_read_bytes")                                        \
	X(COUNT, sync_total_bytes, "master_sync_total_bytes") /* diskless: unknown or 0 */         \
	X(SIGNED, master_link_down_s, "master_link_down_since_seconds") /* -1: never linked */     \
	X(COUNT, master_link_up_s, "master_link_up_since_seconds")      /* Redis 8.2+ */           \
	X(COUNT, link_attempts, "master_current_sync_attempts")         /* since the link broke */ \
	X(COUNT, all_link_attempts, "master_total_sync_attempts")       /* since REPLICAOF */      \
	X(COUNT, disconnected_s, "total_disconnect_time_sec")                                      \
	X(COUNT, sync_buffer_bytes, "replica_full_sync_buffer_size") /* Redis 8.0+ */              \
	X(COUNT, dual_channel_bytes, "replicas_repl_buffer_size")    /* Valkey 8.0+ */             \
	X(SIGNED, slave_repl_offset, "slave_repl_offset")                                          \
	X(COUNT, priority, "slave_priority")                                                       \
	X(COUNT, replica_announced, "replica_announced")                                           \
	X(COUNT, read_only, "slave_read_only")                                                     \
	X(COUNT, replicated_bytes, "total_net_repl_input_bytes") /* 7.0+ */                        \
	X(COUNT, connected_slaves, "connected_slaves")                                             \
	X(SIGNED, master_repl_offset, "master_repl_offset")                                        \
	X(SIGNED, second_repl_offset, "second_repl_offset")                                        \
	X(COUNT, backlog_active, "repl_backlog_active")                                            \
	X(COUNT, backlog_size_bytes, "repl_backlog_size")                                          \
	X(SIGNED, backlog_first_byte_offset, "repl_backlog_first_byte_offset")                     \
	X(COUNT, backlog_histlen_bytes, "repl_backlog_histlen")                                    \
	X(COUNT, good_replicas, "min_slaves_good_slaves") /* with min-replicas-to-write */         \
	X(COUNT, unexpected_errors,                                                                \
	  "unexpected_error_replies") /* errors in replicated commands; 7.0+ */                    \
	X(COUNT, denied_logins, "acl_access_denied_auth")      /* 7.2+; Sentinels have it too */   \
	X(COUNT, denied_channels, "acl_access_denied_channel") /* 7.0+ */                          \
	X(COUNT, tilts, "sentinel_total_tilt")                                                     \
	X(SIGNED, tilt_since_s, "sentinel_tilt_since_seconds") /* 7.0+ */                          \
	X(COUNT, sentinel_tilt, "sentinel_tilt")

/*
 * Lists the counters of INFO errorstats (Redis 6.2+). Each row is X(kind, struct member, error
 * code). They count error replies since the server's start or CONFIG RESETSTAT.
 */
#define INFO_ERRORS(X)                                                                             \
	X(COUNT, errors_err, "ERR")                                                                \
	X(COUNT, errors_oom, "OOM")                                                                \
	X(COUNT, errors_misconf, "MISCONF")                                                        \
	X(COUNT, errors_noreplicas, "NOREPLICAS")                                                  \
	X(COUNT, errors_busy, "BUSY")                                                              \
	X(COUNT, errors_loading, "LOADING")                                                        \
	X(COUNT, errors_clusterdown, "CLUSTERDOWN")                                                \
	X(COUNT, errors_readonly, "READONLY")                                                      \
	X(COUNT, errors_masterdown, "MASTERDOWN")                                                  \
	X(COUNT, errors_execabort, "EXECABORT")                                                    \
	X(COUNT, errors_moved, "MOVED")                                                            \
	X(COUNT, errors_tryagain, "TRYAGAIN")                                                      \
	X(COUNT, errors_noscript, "NOSCRIPT")                                                      \
	X(COUNT, errors_nogroup, "NOGROUP")                                                        \
	X(COUNT, errors_noauth, "NOAUTH")                                                          \
	X(COUNT, errors_wrongpass, "WRONGPASS")                                                    \
	X(COUNT, errors_noperm, "NOPERM")

/*
 * Lists the numbers that the parser computes from INFO lines. Each row is X(kind, struct member,
 * description of the source).
 */
#define INFO_DERIVED(X)                                                                            \
	X(COUNT, has_config_file, "config_file: 0, 1")                                             \
	X(COUNT, master_link_up, "master_link_status: 0, 1")                                       \
	X(COUNT, keys, "the sum over dbN; 0 if the section is empty")                              \
	X(COUNT, applied_records, "slave_repl_offset of Dragonfly and Kvrocks")                    \
	X(COUNT, last_database, "the highest N of dbN")                                            \
	X(COUNT, volatile_keys, "the sum of their expires")                                        \
	X(COUNT, keys_ttl_ms, "the longest of their avg_ttl; 0: not measured")

#define INFO_ALL_NUMBERS(X) INFO_NUMBERS(X) INFO_ERRORS(X) INFO_DERIVED(X)

/*
 * Lists the INFO fields that are stored as a double and are never negative. Each row is X(struct
 * member, name in INFO).
 */
#define INFO_RATIOS(X)                                                                             \
	X(input_kbps, "instantaneous_input_kbps")   /* KiB */                                      \
	X(output_kbps, "instantaneous_output_kbps") /* KiB */                                      \
	X(fragmentation, "mem_fragmentation_ratio")                                                \
	X(loading_percent, "loading_loaded_perc")                                                  \
	X(cpu_user_s, "used_cpu_user_main_thread")            /* 6.2+ */                           \
	X(cpu_system_s, "used_cpu_sys_main_thread")           /* 6.2+ */                           \
	X(active_s, "used_active_time_main_thread")           /* Valkey 9.1+ */                    \
	X(slowest_command_ms, "slowlog_commands_time_ms_max") /* Redis 8.8+ */                     \
	X(stale_percent, "expired_stale_perc") /* % of keys with a TTL that expired */

/*
 * Lists the INFO fields that are stored as strings. Each row is X(kind, struct member, buffer size,
 * name in INFO). A value of kind TEXT is truncated to fit; an ID is either complete or empty.
 */
#define INFO_TEXTS(X)                                                                              \
	X(ID, run_id, ID_BYTES, "run_id")                                                          \
	X(TEXT, os, 24, "os") /* truncated, such as "Linux 6.1.0" */                               \
	X(TEXT, maxmemory_policy, 20, "maxmemory_policy")                                          \
	X(TEXT, availability_zone, 48, "availability_zone") /* Valkey 8+ */                        \
	X(TEXT, paused_reason, 32, "paused_reason")         /* "none"; Valkey 8.1+ */              \
	X(TEXT, paused_actions, 8, "paused_actions")                                               \
	X(TEXT, rdb_last_bgsave_status, 8, "rdb_last_bgsave_status")                               \
	X(TEXT, aof_last_write_status, 8, "aof_last_write_status")                                 \
	X(TEXT, aof_last_bgrewrite_status, 8, "aof_last_bgrewrite_status")                         \
	X(ID, replid, ID_BYTES, "master_replid")                                                   \
	X(ID, replid2, ID_BYTES, "master_replid2")                                                 \
	X(TEXT, failover_state, 24, "master_failover_state") /* 6.2+ */

/*
 * Lists the numbers that a Sentinel reports about a master, a replica or another Sentinel. Each row
 * is X(kind, struct member, name in the reply).
 */
#define LISTED_NUMBERS(X)                                                                          \
	X(COUNT, last_ping_sent_ms, "last-ping-sent")                                              \
	X(COUNT, last_ok_ping_reply_ms, "last-ok-ping-reply")                                      \
	X(COUNT, last_ping_reply_ms, "last-ping-reply")                                            \
	X(COUNT, s_down_time_ms, "s-down-time")                                                    \
	X(COUNT, o_down_time_ms, "o-down-time")                                                    \
	X(COUNT, down_after_ms, "down-after-milliseconds")                                         \
	X(COUNT, info_refresh_ms, "info-refresh")                                                  \
	X(COUNT, role_reported_time_ms, "role-reported-time")                                      \
	X(SIGNED, master_link_down_time_ms, "master-link-down-time") /* -1000: never linked */     \
	X(COUNT, priority, "slave-priority")                                                       \
	X(SIGNED, repl_offset, "slave-repl-offset")                                                \
	X(COUNT, replica_announced, "replica-announced")                                           \
	X(COUNT, last_hello_message_ms, "last-hello-message")                                      \
	X(COUNT, voted_leader_epoch, "voted-leader-epoch")
/* Those that only a master has. */
#define MASTER_NUMBERS(X)                                                                          \
	X(COUNT, config_epoch, "config-epoch")                                                     \
	X(COUNT, num_slaves, "num-slaves")                                                         \
	X(COUNT, num_other_sentinels, "num-other-sentinels")                                       \
	X(COUNT, quorum, "quorum")                                                                 \
	X(COUNT, failover_timeout_ms, "failover-timeout")                                          \
	X(COUNT, parallel_syncs, "parallel-syncs")
#define INSTANCE_NUMBERS(X) LISTED_NUMBERS(X) MASTER_NUMBERS(X)

#endif
