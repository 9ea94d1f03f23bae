/* Options of the command line, as a table: the parser, --help, the man page and the shells' completions
 * come from it. */
#ifndef CONFIG_OPTIONS_H
#define CONFIG_OPTIONS_H

#include <stdbool.h>
#include <stdint.h>

#include "config/configfile.h"
#include "config/demo_kind.h"
#include "config/history_limits.h"
#include "config/settings.h"

/* As in sysexits.h */
#define EXIT_USAGE       64
#define EXIT_UNAVAILABLE 69 /* the demo's servers could not be started */
#define EXIT_OUTPUT      74 /* what was to be written could not be: standard output, --log, --record */

/* Of --switchover, --drain and --give-back, whose 0 is: done and verified. */
#define EXIT_UNREACHED   3 /* as of --once: no node could be asked */
#define EXIT_UNCONFIRMED 4
#define EXIT_REFUSED     5 /* nothing was sent */
#define EXIT_UNCHANGED   6 /* sent, and all is as before */
#define EXIT_UNKNOWN     7
#define EXIT_PARTLY      8
#define EXIT_WORSE       9 /* nothing was sent: clients would be worse off with the new master */

enum run_mode { RUN_SCREEN, RUN_ONCE, RUN_EVENTS, RUN_DUMP, RUN_SWITCHOVER, RUN_DRAIN, RUN_SERVE, RUN_KEPT,
		RUN_ROLL, RUN_OK_TO_STOP, RUN_WAIT_READY, RUN_REPAIR, RUN_MODE_COUNT };
enum output_format { FORMAT_TEXT, FORMAT_JSON, FORMAT_SVG, FORMAT_PROMETHEUS };
enum completion_shell { SHELL_NONE, SHELL_BASH, SHELL_ZSH, SHELL_FISH };

struct word_list {
	char **words; /* owned; wiped when freed */
	size_t count, cap;
};

struct options {
	enum run_mode mode;
	enum output_format format;
	bool format_set;
	int64_t interval_ms, timeout_ms; /* 0 until known: the file, then the default, may say */
	struct settings cli;       /* the deployment of the command line */
	const char *cli_option;    /* the last option that set something of it, or NULL */
	struct word_list overrides;    /* key and value of each such option, in turn */
	struct word_list deployments;  /* of --deployment */
	struct word_list bare_targets; /* those without a port or scheme, which may name deployments */
	bool selects_by_name, list_deployments;
	char *host;                /* of -h */
	int64_t port;              /* of -p; 0: none */
	struct config config;      /* of the file; empty without one */
	struct endpoint serve;     /* of --serve */
	bool from_file[UI_KEY_COUNT]; /* a text of [ui] that the command line did not say */
	char *config_file;
	bool askpass;
	bool no_history, always_keep_writes, no_keep_writes;
	int keep_writes; /* enum keep_policy, from those two and the file */
	int cli_policy;  /* enum cli_policy, from the user's and the system's file */
	bool has_invalid_system_file;
	struct history_limits history_limits;
	bool low_bandwidth, read_only, reverse_dns, probe, ascii, no_color, color, mouse, title, bell;
	int truecolor, notify, graph; /* enum truecolor, screen_notify, graph_style */
	char *log_file, *theme, *node_columns, *muted_findings, *history, *history_group, *history_from;
	enum demo_kind demo;
	int dump_width, dump_height;
	char *keys;
	char *switchover, *to;     /* the set or master; who is to be promoted, NULL: whoever is best */
	char *repair;              /* the set or any of its data nodes */
	char *drain;               /* the host */
	char *accept_replicas;     /* the master or deployment */
	char *give_back;           /* the set or master */
	char *ok_to_stop, *wait_ready; /* addresses and hosts, with commas between; `to` is a version then, as with --roll */
	char *since;               /* a time, as replay_parse_past reads it */
	int64_t within_ms;         /* 0: not said */
	bool roll_hosts;           /* --roll=hosts */
	bool lost_writes, dry_run, save;
	bool yes, may_lose_writes, anyway;
	char *record_file, *replay_file, *at; /* at: understood when the recording is open */
	bool explain;
	char *until;               /* like `since` */
	struct argv_list server_logs; /* the files of --explain and --server-logs */
	int64_t record_max_bytes;  /* 0: no limit */
	double speed;              /* of the replay; 0: not said */
	bool help, version, man, print_config;
	enum completion_shell completion;
};

/* Fills o from the arguments; passwords in URIs are overwritten in argv. False with one line in err
 * that names the option. */
bool options_parse(struct options *o, int argc, char **argv, struct buf *err);
/* Reads the config file and lets it speak where the command line did not. */
bool options_load_config(struct options *o, struct buf *err);
/* Iterates over the selected deployments, from *cursor 0. If there is none, o->cli applies. */
const struct settings *options_next_deployment(const struct options *o, size_t *cursor);
/* The configuration in force, as a config file, without secrets. */
void options_print_config(const struct options *o, struct buf *out);
/* The program of on-alert, which is set. False with one line in err. */
bool options_find_command(const struct options *o, char *path, size_t size, struct buf *err);
/* That --log and --record could be written, without touching the files. False with one line in err. */
bool options_check_files(const struct options *o, struct buf *err);
/* Who said a text of [ui]: "FILE:LINE: key" or "--option", for messages. */
void options_place(const struct options *o, enum ui_index key, struct buf *out);
void options_free(struct options *o);
void options_print_help(void);

/* What the table says of an option. value_name: NULL without a value; words in lower case with |
 * between them are all that it may be; FILE, DIR and THEME in it are completed by the shell. */
struct option_doc {
	char short_name;     /* 0: none */
	const char *name, *value_name;
	bool value_optional; /* --name[=VALUE] */
	const char *help;
};
/* False behind the last one. */
bool option_at(size_t index, struct option_doc *out);

#endif
