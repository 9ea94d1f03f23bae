/* The causes that logs state. features/server_logs/log_message.c has the messages that lead to each. */
#ifndef SERVER_LOGS_LOG_WARNINGS_H
#define SERVER_LOGS_LOG_WARNINGS_H

enum warning_effect {
	IMPLIES_NONE,
	IMPLIES_CONTEXT, /* worth a mention only as part of an incident */
	IMPLIES_NO_SAVE, /* a master refuses writes, by default */
	IMPLIES_NO_LINK, /* the replica does not reach its master */
	IMPLIES_NO_SYNC, /* it does, but replication fails */
	IMPLIES_EXIT,    /* the process ends */
	IMPLIES_LOSS,
};

/* X(id, effect, the sentence after the server's name) */
/* clang-format off */
#define LOG_WARNINGS(X) \
	X(WARN_NONE, NONE, "") \
	X(WARN_UNREACHABLE, NO_LINK, "could not connect to its master") \
	X(WARN_MASTER_TIMEOUT, NO_LINK, "timed out waiting for its master (repl-timeout)") \
	X(WARN_AUTH, NO_SYNC, "could not authenticate to its master (masterauth, masteruser)") \
	X(WARN_HANDSHAKE, NO_SYNC, "failed the replication handshake with its master") \
	X(WARN_NOT_READY, NO_SYNC, "had to wait for a master that could not serve a resync") \
	X(WARN_TRANSFER_TIMEOUT, NO_SYNC, "timed out during a full resync (repl-timeout)") \
	X(WARN_TRANSFER, NO_SYNC, "lost the connection during a full resync") \
	X(WARN_SYNC_STORE, NO_SYNC, "could not store the snapshot from its master") \
	X(WARN_SYNC_LOAD, NO_SYNC, "could not load the snapshot from its master") \
	X(WARN_STREAM, NONE, "rejected a command on a replication link") \
	X(WARN_REPLICA_BUFFER, NONE, "disconnected a replica at its output buffer limit (client-output-buffer-limit)") \
	X(WARN_CLIENT_BUFFER, NONE, "disconnected a client at its output buffer limit (client-output-buffer-limit)") \
	X(WARN_QUERY_BUFFER, NONE, "closed a connection at client-query-buffer-limit") \
	X(WARN_REPLICA_TIMEOUT, NONE, "disconnected a replica that timed out (repl-timeout)") \
	X(WARN_REPLICA_LOST, CONTEXT, "lost the connection to a replica") \
	X(WARN_BACKLOG, NONE, "lacked the backlog for a partial resync (repl-backlog-size)") \
	X(WARN_SYNC_SEND, NONE, "could not send a snapshot to a replica") \
	X(WARN_SLOW_DISK, NONE, "logged slow disk writes (AOF fsync)") \
	X(WARN_SCRIPT, NONE, "was blocked by a slow script") \
	X(WARN_MAXMEMORY, NONE, "had its maxmemory set below its memory usage") \
	X(WARN_ACCEPT, NONE, "could not accept a connection") \
	X(WARN_FORK, NO_SAVE, "could not fork to save a snapshot") \
	X(WARN_BGSAVE, NO_SAVE, "failed a background save") \
	X(WARN_SAVE_KILLED, NO_SAVE, "lost a background save to SIGKILL, which the OOM killer sends") \
	X(WARN_CHILD_KILLED, NONE, "lost a background child process to SIGKILL, which the OOM killer sends") \
	X(WARN_CHILD_CRASH, NONE, "logged the crash of a background child process") \
	X(WARN_AOF_OPEN, NONE, "could not open its AOF") \
	X(WARN_RDB_WRITE, NONE, "could not write its snapshot") \
	X(WARN_AOF_WRITE, NO_SAVE, "could not write its AOF") \
	X(WARN_AOF_REWRITE, NONE, "could not rewrite its AOF") \
	X(WARN_AOF_TRUNCATED, LOSS, "dropped the incomplete end of its AOF") \
	X(WARN_RDB_VERSION, NONE, "could not read a snapshot from a newer server version") \
	X(WARN_RDB_DAMAGED, NONE, "read a damaged or incomplete snapshot") \
	X(WARN_MODULE, NONE, "could not load a module, or its data") \
	X(WARN_NO_SHUTDOWN, NONE, "refused to shut down, because it could not save") \
	X(WARN_CONFIG_WRITE, NONE, "could not write its configuration file") \
	X(WARN_LISTEN, NONE, "could not listen on its port") \
	X(WARN_TLS, NONE, "could not configure TLS") \
	X(WARN_RESOLVE, NONE, "could not resolve a host name (DNS)") \
	X(WARN_DELAY, CONTEXT, "had to postpone its next failover attempt (failover-timeout)") \
	X(WARN_VOTE_MASTER_UP, NONE, "denied a vote, because it saw the candidate's master as up") \
	X(WARN_VOTE_DENIED, CONTEXT, "denied a vote in a failover election") \
	X(WARN_NO_VOTES, CONTEXT, "waited for the votes of a majority of masters") \
	X(WARN_MINORITY, NONE, "could not reach a majority of masters") \
	X(WARN_UNCOVERED, CONTEXT, "saw hash slots without an available master") \
	X(WARN_BUS, NONE, "received an invalid message on the cluster bus") \
	X(WARN_BUS_BUFFER, NONE, "closed a cluster bus link at cluster-link-sendbuf-limit") \
	X(WARN_NEW_ADDRESS, CONTEXT, "saw a cluster node change its address") \
	X(WARN_NODES_LOCKED, NONE, "found its cluster configuration file in use") \
	X(WARN_PORT, EXIT, "exited: it could not listen on its port") \
	X(WARN_NODES_FILE, EXIT, "exited: its cluster configuration file is damaged or not writable") \
	X(WARN_AOF_DAMAGED, EXIT, "exited: it could not load its AOF") \
	X(WARN_AOF_FATAL, EXIT, "exited: it could not write its AOF") \
	X(WARN_LOAD, EXIT, "exited: it could not load its snapshot") \
	X(WARN_REPLICA_DISK, EXIT, "crashed: as a replica, it could not write to its disk") \
	X(WARN_NO_MEMORY, EXIT, "crashed: it could not allocate memory") \
	/* From the kernel or systemd: this one and all later ones. */ \
	X(WARN_OOM_KILL, EXIT, "was killed by the kernel: out of memory (OOM)") \
	X(WARN_SIGKILL, EXIT, "was killed with SIGKILL") \
	X(WARN_SIGNAL, EXIT, "was terminated by a signal") \
	X(WARN_UNIT_FAILED, EXIT, "exited with an error status") \
	X(WARN_UNIT_TIMEOUT, NONE, "exceeded a timeout of its systemd unit") \
	X(WARN_START_LIMIT, NONE, "reached the restart limit of its systemd unit")
/* clang-format on */

enum log_warning {
#define X(id, effect, text) id,
	LOG_WARNINGS(X)
#undef X
	    WARN_COUNT
};

enum warning_effect log_warning_effect(enum log_warning w);
const char *log_warning_text(enum log_warning w);

#endif
