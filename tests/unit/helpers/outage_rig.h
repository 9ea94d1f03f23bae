/*
 * The rig runs the real program (src/app and everything below it) against the servers of outage.h.
 * Time is virtual, so a run takes milliseconds and is the same every time.
 *
 *     rig_start(KIND_SENTINEL);
 *     rig_run("--switchover mymaster --to 127.0.0.1:7002 --yes");
 *     rig_end("switchover/sentinel");
 *
 * Each redoubt and each guard is a thread. Only one thread runs at a time, and time passes only
 * while all of them wait. Between two calls, a test may therefore read and change anything.
 * Commands, output, exits and remaining journals go into one transcript, which rig_end compares
 * with a file in tests/transcripts. With UPDATE_TRANSCRIPTS=1 it writes that file.
 * TRACE_POLLS=1 adds all other commands to the transcript, for debugging.
 *
 * One file of the test program includes outage_seams.h, which replaces the system's functions.
 * outage_processes.c has the clock and the threads, outage_wire.c the connections,
 * outage_replies.c the commands, outage_failovers.c the failovers that take time, and
 * outage_children.c the other programs that redoubt starts.
 */
#ifndef TESTS_OUTAGE_RIG_H
#define TESTS_OUTAGE_RIG_H

#include "app/app.h"
#include "outage.h"

/* The members of the group, by their roles in a switchover. The voters follow. */
enum { OLD, NEW, OTHER, VOTER };
enum { ANY_SERVER = -1, RIG_ARGV_MAX = 128, RIG_RULES_MAX = 8, RIG_SETTINGS_MAX = 24 };

/* A redoubt or a guard. It is valid until rig_end. */
struct rig_process {
	char name[24]; /* in the transcript: "redoubt", "guard", "redoubt2" */
	pid_t pid;
	struct app *app; /* of a dashboard, until it exits; otherwise NULL */
	bool has_exited;
	int status;
	bool is_frozen;    /* a test sets this, as SIGSTOP would */
	struct buf output; /* standard output and error, without the time at the start of a line */
};

struct rig_connection {
	int server, id;
	struct buf out;        /* the server sends what is appended here */
	bool is_closing;       /* the server closes it after `out` */
	char name[160];        /* of CLIENT SETNAME */
	char replica_name[64]; /* of REPLCONF ip-address */
	bool is_replica;       /* it has sent PSYNC, so the server lists it */
	int64_t held_until_ms; /* `out` is not sent before */
	struct rig_process *owner;
};

struct rig_command {
	struct rig_connection *from;
	int server;
	int argc;
	const char *argv[RIG_ARGV_MAX + 1]; /* ends with NULL; an argument may contain any bytes */
	size_t lengths[RIG_ARGV_MAX];
	const char *line; /* the arguments, joined by spaces */
};

/* What a server has beyond outage.h. A restart resets it. */
struct rig_server {
	const char *info;    /* lines that are appended to INFO, and override earlier ones */
	const char *clients; /* lines that are appended to CLIENT LIST */
	struct {
		char name[48], value[80];
	} settings[RIG_SETTINGS_MAX]; /* see rig_set */
	int role_changes, rewrites;
	int run;
};

struct rig {
	struct outage o; /* o.w.now is the time; o.w.m is NULL */
	struct rig_server servers[OUTAGE_SERVERS];
	int latency_ms;         /* of a round trip; 1 at first */
	bool is_offline;        /* nothing that redoubt sends arrives */
	bool has_terminal;      /* processes that start from now on have one */
	bool refuses_processes; /* no guard can be started */
	bool keeps_history;     /* otherwise each command line has --no-history */
	const char *targets;    /* on each command line; at first the address of one server */
	/* That option, unless the arguments have it. At first "try" if standalone, else NULL. */
	const char *rewrite_config;
	char directory[200]; /* the home, state and runtime directory */
	struct buf transcript;
	int changes;          /* commands so far that change a server */
	int refused_change;   /* the command with that number gets an error */
	const char *password; /* of all servers; NULL: none */
	/* What the commands do that redoubt starts. The transcript has their REDOUBT_ variables. */
	struct {
		const char *output;
		int status;
		bool hangs;
	} child;

	/* Hooks run in any thread, so they must not assert. */
	bool (*serve)(struct rig_command *c); /* true: it has replied in place of the server */
	void (*on_change)(const struct rig_command *c); /* before such a command is executed */
	void (*on_tick)(void);                          /* every OUTAGE_TICK_MS */
};

extern struct rig rig;

#define FOR_EACH_RIG_KIND(kind)                                                                    \
	for (enum deployment_kind kind = KIND_SENTINEL; (kind) <= KIND_REPLICATION; (kind)++)
#define RIG_SWITCHOVER "--switchover 127.0.0.1:7001 --to 127.0.0.1:7002 --yes"
#define RIG_NOPERM     "NOPERM this user has no permissions to run this command"

/* --- a scenario ------------------------------------------------------------------------------- */

/* Starts a master and two replicas with data, whose snapshots lack the last writes. */
void rig_start(enum deployment_kind kind);
/* Compares the transcript with tests/transcripts/NAME.txt unless `name` is NULL, and frees all. */
void rig_end(const char *name);
/* Ends this scenario and starts another, which continues the transcript under a heading.
 * The heading starts with the kind of deployment. */
void rig_next(enum deployment_kind kind, const char *heading, ...)
    __attribute__((format(printf, 2, 3)));
/* For the list of tests. After a failure, it prints the transcript and ends the scenario. */
#define RIG_TEST(function) cmocka_unit_test_teardown(function, rig_teardown)
int rig_teardown(void **state);
/* Adds a line to the transcript. */
void rig_note(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Removes the lines of this scenario so far, which another transcript has already. */
void rig_drop_lines(void);
/* Notes each member's role, each setting that has changed, and any writes that the master lacks. */
void rig_note_servers(void);
bool rig_master_has_all_writes(void);
/* Writes a file in rig.directory. redoubt.conf is the configuration file. */
void rig_write_file(const char *name, const char *text);
/* Notes each line of the files that match a pattern. */
void rig_note_file(const char *pattern);
/* Returns the number of files that match a pattern such as "redoubt/switchover-*". */
int rig_count_files(const char *pattern);

/* --- time ------------------------------------------------------------------------------------- */

void rig_pass(int64_t ms);
/* Lets time pass until the condition holds, and fails the test if that takes longer than limit_ms. */
#define RIG_UNTIL(condition, limit_ms)                                                             \
	for (int64_t until_ms = rig.o.w.now + (limit_ms); !(condition);)                           \
	rig_step(until_ms, #condition)
void rig_step(int64_t until_ms, const char *condition);
/* Lets time pass until a server has executed a command that matches the pattern (fnmatch). */
void rig_until_command(const char *pattern);
/* Lets time pass until rig.changes has reached `count`. False: `p` has exited first. */
bool rig_until_change(int count, const struct rig_process *p);

/* --- processes -------------------------------------------------------------------------------- */

/* Starts redoubt. Spaces separate the arguments, and ~ is rig.directory. */
struct rig_process *rig_spawn(const char *arguments);
/* Waits until it exits, and returns its status. */
int rig_wait(struct rig_process *p);
/* Both of these. It also waits for the guards. */
int rig_run(const char *arguments);
void rig_wait_for_guards(void);
/* Returns the guard that was started last, or NULL. */
struct rig_process *rig_guard(void);
/* SIGKILL closes its connections and releases its locks. */
void rig_signal(struct rig_process *p, int number);
/* Types a line into its terminal. */
void rig_type(struct rig_process *p, const char *line);

/* --- a dashboard without its screen ----------------------------------------------------------- */

/* Returns once it has polled all servers. Its notices go into the transcript. */
struct rig_process *rig_dashboard(const char *arguments);
const struct node *rig_node(const struct rig_process *p, int server);
/* Returns the context of an operator who has selected that server. */
struct action_context rig_selection(const struct rig_process *p, int server);
/* Opens the dialog, and waits for its permission checks. NULL: see the notice. */
struct action *rig_open(struct rig_process *p, const struct action_kind *kind,
			struct action_context on);
/* Confirms it, and waits for its end. Notes its steps and its result. */
void rig_confirm(struct rig_process *p, struct action *a);
/* The second half of that, after app_action_send. */
void rig_await(const struct action *a);
void rig_note_dialog(const struct sheet *dialog);
/* Notes the summary that the screen shows at the top of the action's dialog. */
void rig_note_summary(const struct rig_process *p, const struct action *a);

/* --- servers; outage.h has their failures ----------------------------------------------------- */

/* From now on, matching commands get this error. Returns a rule that rig_allow ends. */
int rig_refuse(int server, const char *pattern, const char *error);
void rig_allow(int rule);
/* Gives members 0 to 2 and the voters the addresses 10.0.0.1 to 10.0.0.3, in turn. */
void rig_use_hosts(void);
/* Changes what CONFIG GET returns. */
void rig_set(int server, const char *name, const char *value);
/* Lets the Sentinels poll the members in 0.3 s, which a switchover would await for up to 10 s. */
void rig_hasten_sentinels(void);
/* Returns the replica that SENTINEL FAILOVER would promote now, or -1. */
int rig_sentinel_choice(int sentinel);
/* Closes the server's connections, as a proxy might. */
void rig_disconnect(int server);
/* Calls `visit` for each open connection. */
void rig_each_connection(void (*visit)(struct rig_connection *c));

#endif
