/* The clients of one server at one moment, by its CLIENT LIST. The model and recordings keep only a summary of it
 * (clients.h). All strings are cleaned. */
#ifndef MODEL_CENSUS_H
#define MODEL_CENSUS_H

#include "facts/facts.h"

#define CENSUS_CLIENTS_MAX 10000 /* more than these are only counted */

#define CLIENT_NAME_BYTES 64
#define CLIENT_HOST_BYTES 64
#define CLIENT_UNUSED_S   3
/* Less than this may be one large answer on its way. */
#define CLIENT_UNREAD_BYTES (2 << 20)

/* Recordings have these by number. */
enum client_kind {
	CLIENT_MONITOR,
	CLIENT_APPLICATION, /* or a person */
	CLIENT_SENTINEL,
	CLIENT_REPLICA, /* also the server's own master, and a node that moves slots */
	CLIENT_REDOUBT,
	CLIENT_KINDS
};

enum client_wait {
	CLIENT_WAITS_NOT,
	CLIENT_HELD,   /* in a command that never waits by itself: the server is paused */
	CLIENT_LISTENS /* in a command that waits by its nature (BLPOP, WAIT), paused or not */
};

struct census_client {
	int64_t id; /* a later connection has a higher one */
	enum client_wait wait;
	enum client_kind kind;
	bool runs_script;             /* its last command is EVAL, FCALL or the like */
	bool writes;                  /* its last command is one that changes data */
	bool greets;                  /* it has sent only what libraries send first */
	uint16_t port;                /* 0: a Unix socket */
	char host[CLIENT_HOST_BYTES]; /* "::1" without brackets */
	char name[CLIENT_NAME_BYTES]; /* "" where there is none, as below */
	char library[48];             /* from Redis 7.2 and Valkey 8 on, if the library tells */
	char version[24];             /* the library's */
	char user[48];
	char flags[16];
	char command[COMMAND_NAME_BYTES]; /* its last one: "client|list", before 7.0 "client" */
	int64_t age_s;                    /* whole seconds since it connected, or FACT_UNKNOWN */
	int64_t idle_s; /* whole seconds since its last command came, or FACT_UNKNOWN */
	int64_t channels, patterns, shard_channels; /* numbers of its subscriptions */
	int64_t unread_bytes;                       /* answers that wait in the server */
	int64_t commands, sent_bytes; /* since it connected; FACT_UNKNOWN in older servers */
};

struct client_census {
	struct census_client *clients; /* applications' and people's, the oldest connection first */
	size_t count, left_out;        /* left_out: beyond the maximum */
	size_t replicas, sentinels;    /* connections to them; replicas: to its master, too */
	size_t redoubts;               /* ours, and those that are named redoubt-... */
	int64_t newest_id;             /* of all connections */
};

/* False for Sentinels, replicas and redoubt. */
bool client_kind_may_be_closed(enum client_kind kind);
/* True for a connection that has been idle for some seconds, and waits for nothing. */
bool client_is_unused(const struct census_client *c);
/* Returns the port of "10.0.0.9:5000", "[::1]:5000" or "/run/redis.sock:0", and writes the cleaned host. */
uint16_t client_address_split(const char *addr, size_t len, char host[static CLIENT_HOST_BYTES]);
/* Writes "CLIENT LIST" for "client|list", cleaned. */
void command_as_typed(char out[static COMMAND_NAME_BYTES], const char *name, size_t len);

#endif
