/*
 * Summarizes a data node's CLIENT LIST by application. An application is the set of connections
 * with the same name, host and user.
 */
#ifndef CLIENTS_CLIENTS_H
#define CLIENTS_CLIENTS_H

#include "model/clients/client_list.h"
#include "model/clients/command_traits.h"
#include "model/model.h"

#define LEAK_CLIENTS_MIN 24 /* servers with fewer clients are not tracked */
#define LEAK_GROWTH_MIN  20

#define APPLICATIONS_MAX 64  /* the most applications stored; further ones are only counted */
#define CONNECTIONS_MAX  256 /* the most connections stored, over all applications */
/*
 * Above this many clients, redoubt sends CLIENT LIST only when the operator asks for it, or to
 * explain a problem. The command blocks the server for 1.5 ms per 1,000 clients.
 */
#define CLIENTS_LISTED_MAX 2000
/* Above this many, CLIENT LIST takes milliseconds, and yields to pauses and failovers. */
#define CLIENTS_COSTLY    1000
#define CLIENT_FIGURE_MAX (INT64_C(1) << 50)

#define DESCRIBED_COMMANDS_MAX 32

struct application {
	enum client_kind kind;
	/*
	 * The client name, host, ACL user and library of the connections; "" if absent. All
	 * Sentinels form one unnamed application, as do all replicas and all redoubt processes. The
	 * host of such an application is "" if it has several.
	 */
	char name[CLIENT_NAME_BYTES], host[CLIENT_HOST_BYTES], user[48], library[48];
	/* Last command of the least idle connection; "": none yet. */
	char command[COMMAND_NAME_BYTES];
	int64_t count; /* number of connections */
	/*
	 * Number of connections that have been idle for CLIENT_UNUSED_S and are neither blocked nor
	 * subscribed.
	 */
	int64_t unused;
	int64_t scripts; /* number of connections whose last command is EVAL, FCALL or the like */
	int64_t idle_s;  /* idle time of the most recently used connection */
	int64_t youngest_s, oldest_s; /* ages of the newest and the oldest connection */
	int64_t unread_bytes;         /* total size of the output buffers */
	/*
	 * Commands processed for the connections and bytes sent to them, in total; FACT_UNKNOWN if
	 * the server does not count them.
	 */
	int64_t commands, sent_bytes;
};

struct connection {
	int64_t application; /* index of the connection's application in the array `applications` */
	int64_t id, port;    /* the client id and TCP port; the port is 0 for a Unix socket */
	int64_t age_s, idle_s, unread_bytes, commands, sent_bytes;
	char command[COMMAND_NAME_BYTES];
};

struct applications_facts {
	struct application applications[APPLICATIONS_MAX];
	struct connection connections[CONNECTIONS_MAX];
	size_t application_count, connection_count;
	int64_t total; /* number of connections */
};

/* Identifies the client that causes a problem. host is "" if there are several clients or none. */
struct client_name {
	char name[CLIENT_NAME_BYTES], host[CLIENT_HOST_BYTES], user[48];
	int64_t count; /* number of connections */
};

struct monitors {
	struct client_name client; /* the client that runs MONITOR; its count is 0 if none does */
	int64_t since_ms;
	int64_t calls; /* MONITOR calls since the server's start */
	bool is_due;   /* MONITOR was called since the last CLIENT LIST, so a new list is needed */
	/* When CLIENT LIST last checked for MONITOR clients; 0: unknown whether any is running. */
	int64_t listed_ms;
	int64_t clients; /* connected_clients at the last check for MONITOR clients */
};

struct unread_answers {
	int64_t memory_before_bytes; /* used_memory before the output buffers grew */
	int64_t since_ms; /* when the output buffers became large; 0: they are not large */
};

/*
 * The number of sampling rates for connected_clients, to find both fast and slow connection leaks.
 */
#define LEAK_INTERVALS 3
struct client_growth {
	int64_t clients, at_ms;
	/* The client count and the time at which the current uninterrupted growth began. */
	int64_t from, from_ms;
	int64_t steps; /* number of consecutive samples in which the client count grew */
};

struct leak {
	struct client_name client;
	int64_t since_ms; /* when the leak began; 0: no leak */
	int64_t grew_ms, from, peak, per_minute;
	int64_t interval; /* index of the sampling interval that found the leak */
	bool is_due;      /* connections grow steadily: CLIENT LIST is needed to find the owner */
	/*
	 * The last CLIENT LIST showed no leak. Do not send another one to look for a leak before
	 * this time.
	 */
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
	char function[64];   /* name of the running function; "": unknown */
	bool name_requested; /* the function's name has been requested */
	bool is_unkillable;  /* the script has written, so the server refused to kill it */
};

/* The client state of one node. client_checks.h derives problems from it. */
struct clients {
	char run_id[ID_BYTES];
	int64_t listed_ms; /* when the stored CLIENT LIST reply arrived; 0: none is stored */
	int64_t total;
	/*
	 * The applications; owned. MONITOR clients come first, then ordinary applications by their
	 * number of connections, then Sentinels, replicas and redoubt.
	 */
	struct application *applications;
	size_t application_count;
	/*
	 * The stored connections, sorted by application, then by unread bytes (most first), then by
	 * idle time (least first); owned.
	 */
	struct connection *connections;
	size_t connection_count;
	int64_t answered_ms; /* time of the last reply or error to CLIENT LIST */
	/* The server's error reply to CLIENT LIST; ERROR_NONE if there was none. */
	enum server_error refused;
	struct monitors monitors;
	struct unread_answers unread;
	struct client_growth growth[LEAK_INTERVALS];
	struct leak leak;
	struct script script;
	/* The total number of script calls in commandstats, and when that number last grew. */
	int64_t script_calls, scripts_grew_ms;
	/*
	 * The text of a +clients-doubled event that is delayed until CLIENT LIST identifies the
	 * application; "" if no event is pending.
	 */
	char doubled[48];
	int64_t doubled_ms;
	struct described_command described[DESCRIBED_COMMANDS_MAX];
	size_t described_count;
};

enum clients_state {
	CLIENTS_LISTED,
	CLIENTS_NOT_REQUESTED, /* CLIENT LIST was not sent, or its reply is pending */
	/*
	 * The server has more than CLIENTS_LISTED_MAX clients, so CLIENT LIST is sent only when the
	 * operator asks for it.
	 */
	CLIENTS_MANY,
	CLIENTS_FORBIDDEN, /* redoubt's user lacks +client|list */
	CLIENTS_REFUSED,   /* the server lacks CLIENT LIST, or is busy */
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
/* Returns why no client list is available, such as "needs +client|list"; "" if there is a list. */
const char *clients_why_unknown(enum clients_state state);
/*
 * Returns the stored connections of application a, and sets *count to their number. Not all
 * connections are stored, so *count may be lower than a->count.
 */
const struct connection *clients_connections(const struct clients *c, const struct application *a,
					     size_t *count);
/* Returns the application's name, else "(no name)", "Sentinels", "replicas" or "redoubt". */
const char *application_label(const struct application *a);
/* Returns the application's name, else its host. */
const char *application_short_name(const struct application *a);
/* Returns the application that has half of all connections or more; NULL: there is none. */
const struct application *clients_largest(const struct clients *c);
struct client_name client_name_of(const struct application *a);
/* Names a client: "billing at 10.0.0.7". Without a name, it writes the user, or else "a client". */
void client_text(const char *name, const char *user, const char *host, char *out, size_t size);
/* Returns the script that blocks the server; NULL if the server does not reply with BUSY. */
const struct script *node_script(const struct node *n);
/* Names the script that blocks n: "function report_all", or "a script". */
void script_text(const struct node *n, char *out, size_t size);

/* --- called by model_apply and model_tick --- */
struct clients *clients_obtain(struct node *n); /* returns n->clients, allocated if needed */
void apply_applications(struct model *m, const struct observation *obs, struct node *n);
/*
 * Remembers used_memory from before the client output buffers grew. Call with the new INFO reply f
 * before it replaces n->info.
 */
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
