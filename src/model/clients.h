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

/* The client that a problem names. host "": several, or nobody. */
struct client_name {
	char name[CLIENT_NAME_BYTES], host[CLIENT_HOST_BYTES], user[48];
	int64_t count; /* of connections */
};

struct monitors {
	struct client_name who; /* count 0: none runs */
	int64_t since_ms;
	int64_t calls;     /* of MONITOR since the server's start */
	bool is_due;       /* there were more, and no list since */
	int64_t listed_ms; /* 0: nobody knows whether one runs */
	int64_t clients;   /* connected_clients at that time */
};

struct unread_answers {
	int64_t memory_before_bytes; /* used while the clients' buffers were small */
	int64_t since_ms;            /* 0: they are not large */
};

/* connected_clients, looked at every so often. */
#define LEAK_PACES 3
struct client_growth {
	int64_t clients, at_ms;
	int64_t from, from_ms; /* since then each look has found more */
	int64_t steps;         /* such looks */
};

struct leak {
	struct client_name who;
	int64_t since_ms; /* 0: there is none */
	int64_t grew_ms, from, most, per_minute;
	int64_t pace; /* at which it was found: an index */
	bool is_due;  /* the clients grow steadily: the list is to tell whose they are */
	int64_t cleared_until_ms; /* a list has shown no leak: no other is needed before this */
};

enum script_kind {
	SCRIPT_NONE,
	SCRIPT_EVAL,
	SCRIPT_FUNCTION,
	SCRIPT_OTHER /* a module's command */
};
struct script {
	enum script_kind kind;
	char function[64];  /* "": not known */
	bool was_asked;     /* for that name */
	bool is_unkillable; /* it has written, and the server has refused to stop it */
};

/* The clients of one node; clients_judge.h has the problems. */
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
	struct monitors monitors;
	struct unread_answers unread;
	struct client_growth growth[LEAK_PACES];
	struct leak leak;
	struct script script;
	int64_t script_calls, scripts_grew_ms; /* by commandstats; when there were more */
	char doubled[48]; /* the detail of +clients-doubled, while it waits for a name; else "" */
	int64_t doubled_ms;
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
/* Returns the pause after a CLIENT LIST that keeps these lists below 0.1 % of the server's time. */
int64_t clients_list_pause_ms(const struct node *n);
/* Returns why there is no list: "needs +client|list". "" for CLIENTS_LISTED. */
const char *clients_why_unknown(enum clients_state state);
/* Returns the listed connections of that application. It may have more: see its count. */
const struct connection *clients_connections(const struct clients *c, const struct application *a,
					     size_t *count);
/* Returns its name, else "(no name)", "Sentinels", "replicas" or "redoubt". */
const char *application_label(const struct application *a);
/* Returns its name, else its host. */
const char *application_briefly(const struct application *a);
/* Returns the application that has half of all connections or more; NULL: there is none. */
const struct application *clients_largest(const struct clients *c);
struct client_name client_name_of(const struct application *a);
/* Writes "billing at 10.0.0.7"; without a name its user, else "a client at 10.0.0.7". */
void client_words(const char *name, const char *user, const char *host, char *out, size_t size);
/* Returns the script that blocks the server; NULL: it does not answer BUSY. */
const struct script *node_script(const struct node *n);
/* Writes "function report_all", or "a script". */
void script_words(const struct node *n, char *out, size_t size);

/* For model_apply and model_tick. */
struct clients *clients_keep(struct node *n); /* allocates where there is none */
void apply_applications(struct model *m, const struct observation *obs, struct node *n);
void clients_note_memory(struct node *n, const struct info_facts *f); /* f is newer than n->info */
/* Logs +clients-doubled once a list has told whose they are, or with the next INFO. */
void clients_doubled(struct model *m, struct node *n, const char *detail);
void clients_say_doubled(struct model *m, struct node *n);
void clients_expire(const struct model *m, struct node *n);
void clients_free(struct clients *c);

#endif
