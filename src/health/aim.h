/* The target of an action within a server: clients, a script, an entry of the slow log, or the cause of a problem. A view
 * puts it into its selection, and the menu of actions offers what applies to it. All zeros: the server as such. */
#ifndef HEALTH_AIM_H
#define HEALTH_AIM_H

#include "model/clients.h"
#include "verdict/problem.h"

enum aim_whom {
	AIM_NOBODY,
	AIM_APPLICATION, /* all connections with that name from that host; with a user: only as that one */
	AIM_CONNECTION, /* the one from that host and port */
	AIM_MONITORS,   /* all that run MONITOR; with a host: only those of that application */
	AIM_READERS,    /* all that do not read their answers */
};

struct aim {
	enum aim_whom whom;
	char name[CLIENT_NAME_BYTES], host[CLIENT_HOST_BYTES], user[48];
	uint16_t port;
	int64_t client_id;                /* 0: not known */
	char command[COMMAND_NAME_BYTES]; /* by which that client does harm: "KEYS"; "": none */
	bool has_key;                     /* the slow log's entry with slow_id names a key */
	int64_t slow_id;
	bool is_large_reply;     /* that entry is in Valkey's log of large replies */
	enum problem_kind cause; /* PROBLEM_NONE: none is selected */
};

bool aim_is_empty(const struct aim *aim);
bool aim_is_same(const struct aim *a, const struct aim *b);
/* Sentinels, replicas and redoubt give an aim at nobody. */
struct aim aim_at_application(const struct application *a);
struct aim aim_at_connection(const struct application *a, const struct connection *c);
/* An entry of the slow log. addr: "10.0.0.7:5000"; name and command may be "". */
struct aim aim_at_slow_call(int64_t slow_id, bool has_key, const char *command, const char *name,
			    const char *addr);
/* A problem of a server, with the client, command and key that the model holds responsible for it. */
struct aim aim_at_problem(const struct model *m, const struct problem *p);

#endif
