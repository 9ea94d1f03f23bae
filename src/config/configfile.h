/* The config file: INI, read with inih. [ui], [alerts], [keys], and one [deployment NAME] section
 * each. */
#ifndef CONFIG_CONFIGFILE_H
#define CONFIG_CONFIGFILE_H

#include <stdint.h>

#include "base/buf.h"
#include "base/argv.h"
#include "config/settings.h"
#include "model/alert/alerts.h"
#include "model/lost_writes/keep_policy.h"
#include "views/keymap.h"

#define CONFIG_SYSTEM_FILE     "/etc/redoubt/redoubt.conf"
#define CONFIG_DEPLOYMENTS_MAX 256
#define CONFIG_FILE_BYTES_MAX  (1024 * 1024)
#define CONFIG_NAME_BYTES      1024

enum ui_key_type { UI_SECONDS, UI_FLAG, UI_TEXT, UI_TRUECOLOR, UI_NOTIFY, UI_GRAPH, UI_KEEP, UI_CLI, UI_COLUMNS, UI_FINDINGS };
enum cli_policy { CLI_AUTO, CLI_ALWAYS, CLI_NEVER }; /* of two files, the later value wins */

/* Keys of [ui]: X(type, key, member, default, help). member is the name in struct config and in
 * struct options alike: int64_t and int64_t, int and bool, char * in both, or int in both, which is
 * then the place in config_words of the type: an enum of tui/screen.h, tui/graph.h or keep_policy.h. The parser,
 * --print-config, the merge with the options and the man page come from here. default: "" none. */
#define UI_KEYS(X)                                                                                 \
	X(UI_SECONDS, "interval", interval_ms, "1", "seconds between two polls, 0.1 to 60")        \
	X(UI_SECONDS, "timeout", timeout_ms, "2", "connect and reply timeout in seconds, 0.1 to 60") \
	X(UI_FLAG, "low-bandwidth", low_bandwidth, "no", "poll and redraw less often, for slow connections and huge clusters: every 5 s unless interval is set") \
	X(UI_FLAG, "read-only", read_only, "no", "disable actions in every deployment")   \
	X(UI_CLI, "cli", cli_policy, "auto", "open redis-cli with :cli: auto (not under sudo or as an SSH command; it gets only a password that you typed or exported), yes or no") \
	X(UI_FLAG, "ascii", ascii, "no", "draw with ASCII only")                                   \
	X(UI_FLAG, "no-color", no_color, "no", "no colours")                                       \
	X(UI_TEXT, "theme", theme, "default", "colours: a name or a file")                         \
	X(UI_TRUECOLOR, "truecolor", truecolor, "terminfo", "exact colours: terminfo (where it has them), auto (also where COLORTERM announces them), yes or no") \
	X(UI_FLAG, "mouse", mouse, "no", "the wheel scrolls, a click selects")                     \
	X(UI_FLAG, "title", title, "yes", "show the health in the terminal's title")                  \
	X(UI_FLAG, "bell", bell, "no", "ring when something becomes critical")                     \
	X(UI_NOTIFY, "notify", notify, "no", "send a desktop notification then: osc9, osc777 or no")      \
	X(UI_GRAPH, "graph", graph, "auto", "draw graphs with braille, block or ascii; auto: what the terminal can show") \
	X(UI_COLUMNS, "node-columns", node_columns, "", "columns of the table of nodes, separated by commas; empty: as many as fit") \
	X(UI_FINDINGS, "mute-findings", muted_findings, "", "findings of the doctor that are not shown: their ids, separated by commas") \
	X(UI_TEXT, "history", history, "256M", "how much history to keep for time travel with <: a size, a time (24h, 7d), both (7d, 2G) or no; without a size 256M, without a time 24h; redoubt --serve: 1G and 7d") \
	X(UI_TEXT, "history-group", history_group, "", "a group, by name or number, that may read the history: for redoubt --serve") \
	X(UI_TEXT, "history-from", history_from, "/var/lib/redoubt", "read the history that redoubt --serve on this host keeps in this directory; no: disabled") \
	X(UI_KEEP, "keep-writes", keep_writes, "ask", "read replication streams, to give back an old master's writes: ask (only after a confirmation), yes (at every failover) or no") \
	X(UI_FLAG, "reverse-dns", reverse_dns, "yes", "show host names in place of numeric addresses, from reverse lookups") \
	X(UI_TEXT, "log", log_file, "", "append events and operator actions to this file")

enum ui_index {
#define X(type, name, member, standard, help) UI_INDEX_##member,
	UI_KEYS(X)
#undef X
	UI_KEY_COUNT
};

#define ON_ALERT "on-alert"

struct config {
	char file[CONFIG_NAME_BYTES]; /* its name, fit for messages; "" without one */
	struct buf notes;             /* lines "file:line: key: ...": values that somebody may have meant otherwise */
	int ui_lines[UI_KEY_COUNT];   /* where a key of [ui] was set; 0: it was not */
	/* [ui]: -1 or NULL where the file says nothing */
	int64_t interval_ms, timeout_ms;
	int low_bandwidth, read_only, cli_policy, keep_writes, reverse_dns, ascii, no_color, truecolor, mouse, title, bell, notify, graph;
	char *theme, *log_file, *node_columns, *muted_findings, *history, *history_group, *history_from;
	struct alerts alerts;
	char *on_alert;       /* as it stands in the file; NULL: none */
	struct argv_list command; /* that it means */
	int on_alert_line;
	struct keymap keys;
	struct settings *deployments; /* owned, in the file's order */
	size_t deployment_count, deployment_cap;
};

/* $XDG_CONFIG_HOME/redoubt/redoubt.conf, else under $HOME/.config; owned, NULL when neither is set. */
char *config_default_path(void);
/* False with "FILE:LINE: key: why" in err. A file with a password in it that others can read is
 * refused. missing_is_fine: the default file need not exist. /dev/null
 * is an empty one. */
bool config_load(struct config *c, const char *path, bool missing_is_fine, struct buf *err);
/* The same on text, for the fuzzer and tests: name stands for the file in messages. */
bool config_parse(struct config *c, const char *text, size_t len, const char *name, struct buf *err);
void config_done(struct config *c);
const char *config_file_of(const struct config *c, const struct settings *s); /* for messages */

/* Its member is a char *. */
bool ui_key_is_text(enum ui_key_type type);
/* What a key of this type may be; NULL ends them. NULL itself for other types. */
const char *const *config_words(enum ui_key_type type);

/* What the tables say of the keys of [ui], [alerts] and [deployment NAME]: for the documentation. */
struct config_key { const char *section, *name, *standard, *help; };
/* False behind the last one. standard: "" where there is none. */
bool config_key_at(size_t index, struct config_key *out);

#endif
