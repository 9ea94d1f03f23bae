/*
 * Holds one parsed CLIENT LIST reply. The model and recordings keep only a summary of it
 * (clients.h). All strings are sanitized.
 */
#ifndef CLIENTS_CLIENT_LIST_H
#define CLIENTS_CLIENT_LIST_H

#include "model/facts.h"

#define CLIENT_LIST_ENTRIES_MAX 10000 /* further clients are only counted */

#define CLIENT_NAME_BYTES 64
#define CLIENT_HOST_BYTES 64
#define CLIENT_UNUSED_S   3
/* A smaller output buffer may be a single large reply in transit. */
#define CLIENT_UNREAD_BYTES (2 << 20)

/* Recordings store these values as numbers: do not reorder them. */
enum client_kind {
	CLIENT_MONITOR,
	CLIENT_APPLICATION, /* or an interactive user */
	CLIENT_SENTINEL,
	CLIENT_REPLICA, /* also the server's own master, and a node that moves slots */
	CLIENT_REDOUBT,
	CLIENT_KINDS
};

enum client_wait {
	CLIENT_NOT_BLOCKED,
	CLIENT_BLOCKED_BY_PAUSE,  /* blocked in a non-blocking command: the server is paused */
	CLIENT_BLOCKED_BY_COMMAND /* in a blocking command (BLPOP, WAIT), paused or not */
};

struct client_entry {
	int64_t id; /* increases with each new connection */
	enum client_wait wait;
	enum client_kind kind;
	bool runs_script;             /* its last command is EVAL, FCALL or the like */
	bool writes;                  /* its last command is a write */
	bool greets;                  /* it has sent only a client library's handshake commands */
	uint16_t port;                /* 0: a Unix socket */
	char host[CLIENT_HOST_BYTES]; /* "::1" without brackets */
	char name[CLIENT_NAME_BYTES]; /* this and the following strings are "" if absent */
	char library[48];             /* Redis 7.2+ and Valkey 8+, if the library reports it */
	char version[24];             /* of the library */
	char user[48];
	char flags[16];
	char command[COMMAND_NAME_BYTES]; /* last command: "client|list", before 7.0 "client" */
	int64_t age_s;                    /* whole seconds since it connected, or FACT_UNKNOWN */
	int64_t idle_s; /* whole seconds since its last command came, or FACT_UNKNOWN */
	int64_t channels, patterns, shard_channels; /* numbers of its subscriptions */
	int64_t unread_bytes;                       /* size of the output buffer */
	int64_t commands, sent_bytes; /* since it connected; FACT_UNKNOWN in older servers */
};

struct client_list_reply {
	struct client_entry *clients; /* application clients, the oldest connection first */
	size_t count, left_out;       /* left_out: clients beyond CLIENT_LIST_ENTRIES_MAX */
	size_t replicas, sentinels;   /* connection counts; replicas includes the master link */
	size_t redoubts;              /* our connections, and others named redoubt-... */
	int64_t newest_id;            /* the highest id of all connections */
};

/* False for Sentinels, replicas and redoubt. */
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
