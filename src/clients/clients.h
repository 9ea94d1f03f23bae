/*
 * Summarizes a data node's CLIENT LIST by application. An application is the set of connections
 * with the same name, host and user.
 */
#ifndef CLIENTS_CLIENTS_H
#define CLIENTS_CLIENTS_H

#include "clients/client_list.h"
#include "model/model.h"

#define APPLICATIONS_MAX 64  /* further ones are only counted */
#define CONNECTIONS_MAX  256 /* of all applications together */
/*
 * A server with more clients is listed only on request or to explain a problem, because CLIENT LIST
 * takes 1.5 ms per 1,000 clients.
 */
#define CLIENTS_LISTED_MAX 2000
#define CLIENT_FIGURE_MAX  (INT64_C(1) << 50)

struct application {
	enum client_kind kind;
	/*
	 * "": none. All Sentinels count as one unnamed application, and so do all replicas and all
	 * redoubt processes. Its host is "" if they are on several hosts.
	 */
	char name[CLIENT_NAME_BYTES], host[CLIENT_HOST_BYTES], user[48], library[48];
	/* Last command of the least idle connection; "": none yet. */
	char command[COMMAND_NAME_BYTES];
	int64_t count;   /* number of connections */
	int64_t unused;  /* those idle for CLIENT_UNUSED_S, neither blocked nor subscribed */
	int64_t scripts; /* those whose last command is EVAL, FCALL or the like */
	int64_t idle_s;  /* of the least idle connection */
	int64_t youngest_s, oldest_s; /* ages of its connections */
	int64_t unread_bytes;         /* total size of the output buffers */
	int64_t commands,
	    sent_bytes; /* since they connected; FACT_UNKNOWN: the server does not count them */
};

struct connection {
	int64_t application; /* index into applications */
	int64_t id, port;    /* port 0: a Unix socket */
	int64_t age_s, idle_s, unread_bytes, commands, sent_bytes;
	char command[COMMAND_NAME_BYTES];
};

struct applications_facts {
	struct application applications[APPLICATIONS_MAX];
	struct connection connections[CONNECTIONS_MAX];
	size_t application_count, connection_count;
	int64_t total; /* number of connections */
};

/* Identifies the client in a problem. host is "" for several clients or none. */
struct client_name {
	char name[CLIENT_NAME_BYTES], host[CLIENT_HOST_BYTES], user[48];
	int64_t count; /* number of connections */
};

struct monitors {
	struct client_name who; /* count 0: no MONITOR is running */
	int64_t since_ms;
	int64_t calls;     /* MONITOR calls since the server's start */
	bool is_due;       /* calls has grown since the last CLIENT LIST */
	int64_t listed_ms; /* 0: unknown whether a MONITOR is running */
	int64_t clients;   /* connected_clients at listed_ms */
};

struct unread_answers {
	int64_t memory_before_bytes; /* used_memory before the output buffers grew */
	int64_t since_ms;            /* since when the buffers are large; 0: they are not */
};

/* To find connection leaks, connected_clients is sampled at this many different intervals. */
#define LEAK_INTERVALS 3
struct client_growth {
	int64_t clients, at_ms;
	int64_t from, from_ms; /* every sample since this one was higher than the last */
	int64_t steps;         /* number of such samples */
};

struct leak {
	struct client_name who;
	int64_t since_ms; /* 0: no leak */
	int64_t grew_ms, from, most, per_minute;
	int64_t pace; /* index of the sampling interval that found the leak */
	bool is_due;  /* connections grow steadily: CLIENT LIST is needed to find the owner */
	/* CLIENT LIST showed no leak; do not repeat it before this time. */
	int64_t cleared_until_ms;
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
	bool was_asked;     /* the function's name has been requested */
	bool is_unkillable; /* the script has written, so the server refused to kill it */
};

/* The client state of one node. client_checks.h derives problems from it. */
struct clients {
	char run_id[ID_BYTES];
	int64_t listed_ms; /* 0: there is no list */
	int64_t total;
	/* MONITORs first, then applications by their number of connections, then Sentinels, replicas and redoubt; owned. */
	struct application *applications;
	size_t application_count;
	/*
	 * Sorted by application, then by unread bytes (most first), then by idle time (least
	 * first); owned.
	 */
	struct connection *connections;
	size_t connection_count;
	int64_t answered_ms;       /* time of the last reply or error to CLIENT LIST */
	enum server_error refused; /* ERROR_NONE: the request was not refused */
	struct monitors monitors;
	struct unread_answers unread;
	struct client_growth growth[LEAK_INTERVALS];
	struct leak leak;
	struct script script;
	/* Script calls in commandstats; when they last grew. */
	int64_t script_calls, scripts_grew_ms;
	/* Detail of a +clients-doubled event that waits for a client name, or "". */
	char doubled[48];
	int64_t doubled_ms;
};

enum clients_state {
	CLIENTS_LISTED,
	CLIENTS_NOT_REQUESTED, /* not requested, or the reply is pending */
	CLIENTS_MANY,          /* more than CLIENTS_LISTED_MAX: only on request */
	CLIENTS_FORBIDDEN,     /* redoubt's user lacks +client|list */
	CLIENTS_REFUSED,       /* the server has no such command, or is busy */
};

/*
 * Returns the node's client list, or NULL if there is none. A list expires after five minutes;
 * listed_ms gives its age.
 */
const struct clients *node_clients(const struct node *n);
enum clients_state clients_state(const struct node *n);
/*
 * Returns the interval between CLIENT LIST requests that keeps their cost below 0.1 % of the
 * server's time.
 */
int64_t clients_list_pause_ms(const struct node *n);
/* Returns why there is no list: "needs +client|list". "" for CLIENTS_LISTED. */
const char *clients_why_unknown(enum clients_state state);
/* Returns the stored connections of an application. a->count may be higher than *count. */
const struct connection *clients_connections(const struct clients *c, const struct application *a,
					     size_t *count);
/* Returns the application's name, else "(no name)", "Sentinels", "replicas" or "redoubt". */
const char *application_label(const struct application *a);
/* Returns the application's name, else its host. */
const char *application_short_name(const struct application *a);
/* Returns the application that has half of all connections or more; NULL: there is none. */
const struct application *clients_largest(const struct clients *c);
struct client_name client_name_of(const struct application *a);
/* Writes "billing at 10.0.0.7". Without a name it uses the user, or else "a client". */
void client_text(const char *name, const char *user, const char *host, char *out, size_t size);
/* Returns the script that blocks the server; NULL if the server does not reply with BUSY. */
const struct script *node_script(const struct node *n);
/* Writes "function report_all", or "a script". */
void script_text(const struct node *n, char *out, size_t size);

/* For model_apply and model_tick. */
struct clients *clients_obtain(struct node *n); /* allocates n->clients if needed */
void apply_applications(struct model *m, const struct observation *obs, struct node *n);
/* Before f replaces n->info. */
void clients_record_memory(struct node *n, const struct info_facts *f);
/*
 * Defers a +clients-doubled event until CLIENT LIST has identified the application, or until the
 * next INFO. clients_log_doubled_event then logs the event.
 */
void clients_defer_doubled_event(struct model *m, struct node *n, const char *detail);
void clients_log_doubled_event(struct model *m, struct node *n);
void clients_expire(const struct model *m, struct node *n);
void clients_free(struct clients *c);

#endif
