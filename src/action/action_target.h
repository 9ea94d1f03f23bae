/*
 * Describes the target of an action within a server: clients, a script, a slow log entry, or the
 * cause of a problem. A view stores the target in its selection, and the action menu offers the
 * actions that apply to it. All zeros means the server itself.
 */
#ifndef ACTION_ACTION_TARGET_H
#define ACTION_ACTION_TARGET_H

#include "clients/clients.h"
#include "health/problem.h"

enum action_target_kind {
	ACTION_TARGET_NONE,
	ACTION_TARGET_APPLICATION, /* all connections with this name and host, and this user if set */
	ACTION_TARGET_CONNECTION, /* the connection from this host and port */
	ACTION_TARGET_MONITORS,   /* all MONITOR clients; if host is set, only that application's */
	ACTION_TARGET_SLOW_READERS, /* all clients that do not read their replies */
};

struct action_target {
	enum action_target_kind whom;
	char name[CLIENT_NAME_BYTES], host[CLIENT_HOST_BYTES], user[48];
	uint16_t port;
	int64_t client_id;                /* 0: unknown */
	char command[COMMAND_NAME_BYTES]; /* the client's harmful command: "KEYS"; "": none */
	bool has_key;                     /* the slow log entry slow_id names a key */
	int64_t slow_id;
	bool is_large_reply;     /* that entry is in Valkey's log of large replies */
	enum problem_kind cause; /* PROBLEM_NONE: none is selected */
};

bool action_target_is_empty(const struct action_target *aim);
bool action_target_is_same(const struct action_target *a, const struct action_target *b);
/* Sentinels, replicas and redoubt give ACTION_TARGET_NONE. */
struct action_target action_target_of_application(const struct application *a);
struct action_target action_target_of_connection(const struct application *a,
						 const struct connection *c);
/*
 * Returns the target for a slow log entry. addr is like "10.0.0.7:5000"; name and command may be
 * "".
 */
struct action_target action_target_of_slow_call(int64_t slow_id, bool has_key, const char *command,
						const char *name, const char *addr);
/*
 * Returns the target for a server's problem: the client, command and key that the model blames for
 * it.
 */
struct action_target action_target_of_problem(const struct model *m, const struct problem *p);

#endif
