/*
 * Describes the target of an action within a server: clients, a script, a slow log entry, or the
 * cause of a problem. A view stores the target in its selection, and the action menu offers the
 * actions that apply to it. All zeros means the server itself.
 */
#ifndef ACTION_ACTION_TARGET_H
#define ACTION_ACTION_TARGET_H

#include "clients/clients.h"
#include "health/problem.h"

enum aim_whom {
	AIM_NOBODY,
	AIM_APPLICATION, /* all connections with this name and host, and this user if set */
	AIM_CONNECTION,  /* the connection from this host and port */
	AIM_MONITORS,    /* all MONITOR clients; if host is set, only that application's */
	AIM_READERS,     /* all clients that do not read their replies */
};

struct aim {
	enum aim_whom whom;
	char name[CLIENT_NAME_BYTES], host[CLIENT_HOST_BYTES], user[48];
	uint16_t port;
	int64_t client_id;                /* 0: unknown */
	char command[COMMAND_NAME_BYTES]; /* the client's harmful command: "KEYS"; "": none */
	bool has_key;                     /* the slow log entry slow_id names a key */
	int64_t slow_id;
	bool is_large_reply;     /* that entry is in Valkey's log of large replies */
	enum problem_kind cause; /* PROBLEM_NONE: none is selected */
};

bool aim_is_empty(const struct aim *aim);
bool aim_is_same(const struct aim *a, const struct aim *b);
/* Sentinels, replicas and redoubt give AIM_NOBODY. */
struct aim aim_at_application(const struct application *a);
struct aim aim_at_connection(const struct application *a, const struct connection *c);
/*
 * Returns the target for a slow log entry. addr is like "10.0.0.7:5000"; name and command may be
 * "".
 */
struct aim aim_at_slow_call(int64_t slow_id, bool has_key, const char *command, const char *name,
			    const char *addr);
/*
 * Returns the target for a server's problem: the client, command and key that the model blames for
 * it.
 */
struct aim aim_at_problem(const struct model *m, const struct problem *p);

#endif
