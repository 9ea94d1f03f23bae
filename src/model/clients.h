/* The clients of a data node by application: a summary of its CLIENT LIST. An application is all connections with one name,
 * from one host, as one user. */
#ifndef MODEL_CLIENTS_H
#define MODEL_CLIENTS_H

#include "model/census.h"
#include "model/model.h"

#define APPLICATIONS_MAX 64  /* further ones are only counted */
#define CONNECTIONS_MAX  256 /* of all applications together */
/* A server with more clients is only listed on request, or for a problem: 1,000 lines take it 1.5 ms. */
#define CLIENTS_LISTED_MAX 2000
#define CLIENT_FIGURE_MAX  (INT64_C(1) << 50)

struct application {
	enum client_kind kind;
	/* "": none. Sentinels, replicas and redoubts are one application each, without a name; its host is "" where they have
	 * several. */
	char name[CLIENT_NAME_BYTES], host[CLIENT_HOST_BYTES], user[48], library[48];
	char command
	    [COMMAND_NAME_BYTES]; /* the last one of its least idle connection: "KEYS"; "": none yet */
	int64_t count;            /* of its connections */
	int64_t unused; /* of these, idle for CLIENT_UNUSED_S, and neither blocked nor subscribed */
	int64_t scripts; /* of these, with EVAL, FCALL or the like as their last command */
	int64_t idle_s;  /* of the least idle one */
	int64_t youngest_s, oldest_s; /* ages of its connections */
	int64_t unread_bytes;         /* answers that wait in the server */
	int64_t commands,
	    sent_bytes; /* since they connected; FACT_UNKNOWN: the server does not count them */
};

struct connection {
	int64_t application; /* index */
	int64_t id, port;    /* port 0: a Unix socket */
	int64_t age_s, idle_s, unread_bytes, commands, sent_bytes;
	char command[COMMAND_NAME_BYTES];
};

struct applications_facts {
	struct application applications[APPLICATIONS_MAX];
	struct connection connections[CONNECTIONS_MAX];
	size_t application_count, connection_count;
	int64_t total; /* connections */
};

/* What a node keeps. */
struct clients {
	char run_id[ID_BYTES];
	int64_t listed_ms; /* 0: there is no list */
	int64_t total;
	/* MONITORs first, then applications by their number of connections, then Sentinels, replicas and redoubt; owned. */
	struct application *applications;
	size_t application_count;
	/* By application; of each those with most unread bytes first, then the least idle ones; owned. */
	struct connection *connections;
	size_t connection_count;
	int64_t answered_ms;       /* the last question for it, also with a refusal */
	enum server_error refused; /* ERROR_NONE: it was not */
};

enum clients_state {
	CLIENTS_LISTED,
	CLIENTS_UNASKED,   /* not asked for, or the answer is on its way */
	CLIENTS_MANY,      /* more than CLIENTS_LISTED_MAX: only on request */
	CLIENTS_FORBIDDEN, /* redoubt's user lacks +client|list */
	CLIENTS_REFUSED,   /* the server has no such command, or is busy */
};

/* Returns the node's list; NULL: there is none. It is forgotten after some minutes: listed_ms tells its age. */
const struct clients *node_clients(const struct node *n);
enum clients_state clients_state(const struct node *n);
/* Returns why there is no list: "needs +client|list". "" for CLIENTS_LISTED. */
const char *clients_why_unknown(enum clients_state state);
/* Returns the listed connections of that application. It may have more: see its count. */
const struct connection *clients_connections(const struct clients *c, const struct application *a,
					     size_t *count);
/* Returns its name, else "(no name)", "Sentinels", "replicas" or "redoubt". */
const char *application_label(const struct application *a);

/* For model_apply and model_tick. */
struct clients *clients_keep(struct node *n); /* allocates where there is none */
void apply_applications(struct model *m, const struct observation *obs, struct node *n);
void clients_expire(const struct model *m, struct node *n);
void clients_free(struct clients *c);

#endif
