/*
 * Holds one parsed CLIENT LIST reply. The model and recordings keep only a summary of it
 * (clients.h). All strings are sanitized.
 */
#ifndef CLIENTS_CLIENT_LIST_H
#define CLIENTS_CLIENT_LIST_H

#include "model/facts.h"

/* The most clients stored from one reply; further ones are only counted. */
#define CLIENT_LIST_ENTRIES_MAX 10000

/* The name of a polling connection. Connections with another job are named "redoubt-...". */
#define POLL_CLIENT_NAME "redoubt"
/* The names of a Sentinel's connections start with this. */
#define SENTINEL_CLIENT_PREFIX "sentinel-"

#define CLIENT_NAME_BYTES 64
#define CLIENT_HOST_BYTES 64
#define CLIENT_UNUSED_S   3
/*
 * From this size on, a client's output buffer suggests that the client does not read its replies. A
 * smaller buffer may be a single large reply in transit.
 */
#define CLIENT_UNREAD_BYTES (2 << 20)

/* The kinds of connections in CLIENT LIST. Recordings store the numbers: do not reorder them. */
enum client_kind {
	CLIENT_MONITOR,
	CLIENT_APPLICATION, /* an application or an interactive user */
	CLIENT_SENTINEL,
	CLIENT_REPLICA, /* a replica, the server's own master, or a node that migrates slots */
	CLIENT_REDOUBT,
	CLIENT_KINDS
};

enum client_wait {
	CLIENT_NOT_BLOCKED,
	CLIENT_BLOCKED_BY_PAUSE,  /* blocked in a non-blocking command: the server is paused */
	CLIENT_BLOCKED_BY_COMMAND /* in a blocking or unknown command, paused or not */
};

struct client_entry {
	int64_t id; /* the server's client id; newer connections have higher ids */
	enum client_wait wait;
	enum client_kind kind;
	bool runs_script;             /* its last command is EVAL, FCALL or the like */
	bool writes;                  /* its last command is a write */
	bool is_in_handshake;         /* has sent only a client library's handshake commands */
	uint16_t port;                /* the client's TCP port; 0 for a Unix socket */
	char host[CLIENT_HOST_BYTES]; /* the client's address; IPv6 has no brackets */
	char name[CLIENT_NAME_BYTES]; /* the name from CLIENT SETNAME, or "" */
	/* The client library's name, if the library reports it (Redis 7.2+, Valkey 8+); else "". */
	char library[48];
	/* The ACL user, or "". */
	char user[48];
	/* The last command, such as "client|list" (only "client" before Redis 7.0); or "". */
	char command[COMMAND_NAME_BYTES];
	int64_t age_s;  /* whole seconds since it connected, or FACT_UNKNOWN */
	int64_t idle_s; /* whole seconds since its last command came, or FACT_UNKNOWN */
	int64_t channels, patterns, shard_channels; /* numbers of its subscriptions */
	int64_t unread_bytes;                       /* size of the output buffer */
	/*
	 * Commands processed for the client and bytes sent to it since it connected; FACT_UNKNOWN
	 * in older servers.
	 */
	int64_t commands, sent_bytes;
};

struct client_list_reply {
	struct client_entry *clients; /* application clients, the oldest connection first */
	/*
	 * count is the number of stored clients; left_out is the number omitted beyond
	 * CLIENT_LIST_ENTRIES_MAX.
	 */
	size_t count, left_out;
	int64_t newest_id; /* the highest id of all connections */
};

/* True if redoubt may close such a connection. False for Sentinels, replicas and redoubt itself. */
bool client_kind_may_be_closed(enum client_kind kind);
/*
 * True if the connection has been idle for CLIENT_UNUSED_S, and is neither blocked nor subscribed.
 */
bool client_is_unused(const struct client_entry *c);
/*
 * Splits "10.0.0.9:5000", "[::1]:5000" or "/run/redis.sock:0". Writes the sanitized host and
 * returns the port.
 */
uint16_t client_address_split(const char *addr, size_t len, char host[static CLIENT_HOST_BYTES]);
/* Converts a command name such as "client|list" to "CLIENT LIST", and sanitizes it. */
void command_display_name(char out[static COMMAND_NAME_BYTES], const char *name, size_t len);

#endif
