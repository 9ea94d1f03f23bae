#include "config/options.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "config/connection_string.h"
#include "config/options_private.h"
#include "config/target.h"
#include "io/recording/recording_writer.h"

enum option_type {
	OPTION_FLAG,     /* bool */
	OPTION_TEXT,     /* char *, copied */
	OPTION_SECONDS,  /* int64_t ms */
	OPTION_SETTING,  /* of the command line's deployment, by the same name as in the config file */
	OPTION_SPECIAL,  /* a function of its own */
};

struct option_info {
	char short_name;        /* 0: none */
	const char *name;
	enum option_type type;
	const char *value_name; /* NULL: takes no value */
	bool value_optional;    /* --name[=VALUE] */
	size_t offset;          /* into struct options */
	double min, max;        /* OPTION_SECONDS */
	bool (*special)(struct options *o, const char *value, struct buf *err);
	const char *help;
};

/* Those that need no screen exclude one another. */
static bool set_mode(struct options *o, enum run_mode mode, struct buf *err)
{
	if (o->mode != RUN_SCREEN && o->mode != mode)
		buf_addstr(err, "only one of --once, --events, --dump, --serve, --switchover, --repair, --drain, --roll, --ok-to-stop, --wait-ready, --lost-writes and --give-back");
	o->mode = mode;
	return err->len == 0;
}

static bool set_once(struct options *o, const char *value, struct buf *err)
{
	(void)value;
	return set_mode(o, RUN_ONCE, err);
}

#define SERVE_DEFAULT "127.0.0.1"
#define SERVE_PORT    9379

static bool set_serve(struct options *o, const char *value, struct buf *err)
{
	if (!endpoint_parse(&o->serve, value != NULL ? value : SERVE_DEFAULT, SERVE_PORT))
		buf_addstr(err, "must be ADDRESS:PORT");
	return err->len == 0 && set_mode(o, RUN_SERVE, err);
}

static bool set_events(struct options *o, const char *value, struct buf *err)
{
	(void)value;
	return set_mode(o, RUN_EVENTS, err);
}

static void add_word(struct word_list *list, const char *word)
{
	*MEM_APPEND(list->words, list->count, list->cap) = mem_strdup(word);
}

static void free_words(struct word_list *list)
{
	for (size_t i = 0; i < list->count; i++)
		mem_wipe_free(list->words[i], strlen(list->words[i]));
	free(list->words);
	*list = (struct word_list){ 0 };
}

static bool set_key(struct options *o, const char *key, const char *value, struct buf *err)
{
	add_word(&o->overrides, key);
	add_word(&o->overrides, value);
	return settings_set(&o->cli, key, value, 0, err);
}

static bool set_deployment(struct options *o, const char *value, struct buf *err)
{
	(void)err;
	add_word(&o->deployments, value);
	return true;
}

static bool set_pass(struct options *o, const char *value, struct buf *err)
{
	return set_key(o, "password", value, err);
}

static bool set_uri(struct options *o, const char *value, struct buf *err)
{
	return settings_add_target(&o->cli, value, err);
}

static bool set_db(struct options *o, const char *value, struct buf *err)
{
	int64_t number;
	(void)o;
	if (!number_parse(value, strlen(value), 0, INT32_MAX, &number))
		buf_addstr(err, "must be a database number");
	return err->len == 0;
}

static bool set_tls(struct options *o, const char *value, struct buf *err)
{
	(void)value;
	return set_key(o, "tls", "yes", err);
}

static bool ignore(struct options *o, const char *value, struct buf *err)
{
	(void)o, (void)value, (void)err;
	return true;
}

static bool set_insecure(struct options *o, const char *value, struct buf *err)
{
	(void)value;
	return set_key(o, "insecure", "yes", err);
}

/* The place of value among the words of "this|that|other", -1 with the reason in err. */
static int choose(const char *words, const char *value, struct buf *err)
{
	struct buf must = BUF_INIT;
	size_t len = strcspn(words, "|"), value_len = strlen(value);
	int place = 0;
	buf_addf(&must, "must be %.*s", (int)len, words);
	while (len != value_len || memcmp(words, value, len) != 0) {
		if (words[len] == '\0') {
			buf_addstr(err, must.data);
			place = -1;
			break;
		}
		words += len + 1;
		len = strcspn(words, "|");
		buf_addf(&must, "%s%.*s", words[len] == '\0' ? " or " : ", ", (int)len, words);
		place++;
	}
	buf_free(&must);
	return place;
}

#define FORMAT_WORDS "text|json|svg|prometheus"         /* as enum output_format */
#define SPEED_LEAST  0.25
#define SPEED_MOST   64.0
#define DEMO_WORDS   "sentinel|cluster|all"  /* as enum demo_kind, behind DEMO_NONE */
#define ROLL_WORDS   "nodes|hosts"
#define SHELL_WORDS  "bash|zsh|fish"         /* as enum completion_shell, behind SHELL_NONE */

static bool set_format(struct options *o, const char *value, struct buf *err)
{
	int place = choose(FORMAT_WORDS, value, err);
	o->format_set = true;
	o->format = place >= 0 ? (enum output_format)place : FORMAT_TEXT;
	return place >= 0;
}

static bool set_dump(struct options *o, const char *value, struct buf *err)
{
	const char *x = strchr(value, 'x');
	int64_t width, height;
	if (x == NULL || !number_parse(value, (size_t)(x - value), 1, 1000, &width) ||
	    !number_parse(x + 1, strlen(x + 1), 1, 1000, &height)) {
		buf_addstr(err, "must be WIDTHxHEIGHT, each 1 to 1000");
		return false;
	}
	o->dump_width = (int)width;
	o->dump_height = (int)height;
	return set_mode(o, RUN_DUMP, err);
}

static bool set_demo(struct options *o, const char *value, struct buf *err)
{
	int place = choose(DEMO_WORDS, value != NULL ? value : "all", err);
	o->demo = (enum demo_kind)(place + 1);
	return place >= 0;
}

static bool set_roll(struct options *o, const char *value, struct buf *err)
{
	int place = choose(ROLL_WORDS, value != NULL ? value : "nodes", err);
	o->roll_hosts = place == 1;
	return place >= 0 && set_mode(o, RUN_ROLL, err);
}

static bool set_completion(struct options *o, const char *value, struct buf *err)
{
	int place = choose(SHELL_WORDS, value, err);
	o->completion = (enum completion_shell)(place + 1);
	return place >= 0;
}

/* "64M": bytes, or so many times 1024, 1024^2 or 1024^3 of them. */
static bool set_record_max(struct options *o, const char *value, struct buf *err)
{
	static const char units[] = "KMG";
	size_t len = strlen(value);
	const char *unit = len > 0 ? strchr(units, toupper((unsigned char)value[len - 1])) : NULL;
	int shift = unit != NULL ? 10 * (int)(unit - units + 1) : 0;
	int64_t count;
	if (!number_parse(value, len - (unit != NULL), 1, INT64_C(1) << (50 - shift), &count) ||
	    count << shift < RECORDING_LEAST_BYTES) {
		buf_addf(err, "must be at least %dK: bytes, or a number with K, M or G",
			 RECORDING_LEAST_BYTES / 1024);
		return false;
	}
	o->record_max_bytes = count << shift;
	return true;
}

static bool set_speed(struct options *o, const char *value, struct buf *err)
{
	if (number_parse_double(value, strlen(value), SPEED_LEAST, SPEED_MOST, &o->speed))
		return true;
	buf_addf(err, "must be a number from %g to %g", SPEED_LEAST, SPEED_MOST);
	return false;
}

static bool add_server_logs(struct options *o, const char *value, struct buf *err)
{
	if (value[0] == '\0' || strcmp(value, "-") == 0)
		buf_addstr(err, "needs a file; only --explain reads standard input");
	else
		argv_add(&o->server_logs, value);
	return err->len == 0;
}

#define AT(member) offsetof(struct options, member)

static const struct option_info options[] = {
	{ 'c', "config", OPTION_TEXT, "FILE", false, AT(config_file), 0, 0, NULL,
	  "read this configuration file; the default is $XDG_CONFIG_HOME/redoubt/redoubt.conf. Give /dev/null to read no file" },
	{ 0, "deployment", OPTION_SPECIAL, "DEPLOYMENT", false, 0, 0, 0, set_deployment,
	  "use only this configured deployment; repeatable" },
	{ 0, "list-deployments", OPTION_FLAG, NULL, false, AT(list_deployments), 0, 0, NULL,
	  "print the configured deployments' names" },
	{ 0, "print-config", OPTION_FLAG, NULL, false, AT(print_config), 0, 0, NULL,
	  "check the configuration, and print the effective settings without passwords" },
	{ 'i', "interval", OPTION_SECONDS, "SECONDS", false, AT(interval_ms), 0.1, 60, NULL,
	  "poll interval, 0.1 to 60; default 1" },
	{ 0, "low-bandwidth", OPTION_FLAG, NULL, false, AT(low_bandwidth), 0, 0, NULL,
	  "poll and redraw less often, for slow connections and huge clusters; the default interval becomes 5 s" },
	{ 0, "timeout", OPTION_SECONDS, "SECONDS", false, AT(timeout_ms), 0.1, 60, NULL,
	  "timeout for connecting and for each reply, 0.1 to 60; default 2" },
	{ 0, "host", OPTION_SPECIAL, "HOST", false, 0, 0, 0, options_set_host, "a target's host; also -h HOST" },
	{ 'p', "port", OPTION_SPECIAL, "PORT", false, 0, 0, 0, options_set_port, "a target's port; default 6379" },
	{ 's', "socket", OPTION_SPECIAL, "FILE", false, 0, 0, 0, options_set_socket, "a target's Unix socket" },
	{ 'u', "uri", OPTION_SPECIAL, "URI", false, 0, 0, 0, set_uri, "a target's URI" },
	{ 'n', "db", OPTION_SPECIAL, "N", false, 0, 0, 0, set_db, "ignored: all databases are watched" },
	{ 'a', "pass", OPTION_SPECIAL, "PASSWORD", false, 0, 0, 0, set_pass, "the data nodes' password; --pass-file is safer" },
	{ 0, "user", OPTION_SETTING, "NAME", false, 0, 0, 0, NULL,
	  "ACL user on data nodes" },
	{ 0, "pass-file", OPTION_SETTING, "FILE", false, 0, 0, 0, NULL,
	  "file with the data nodes' password (or set REDISCLI_AUTH)" },
	{ 0, "askpass", OPTION_FLAG, NULL, false, AT(askpass), 0, 0, NULL,
	  "prompt for the data nodes' password on the terminal" },
	{ 0, "no-auth-warning", OPTION_SPECIAL, NULL, false, 0, 0, 0, ignore, "ignored; accepted for compatibility with redis-cli" },
	{ 0, "sentinel-user", OPTION_SETTING, "NAME", false, 0, 0, 0, NULL,
	  "ACL user on Sentinels" },
	{ 0, "sentinel-pass-file", OPTION_SETTING, "FILE", false, 0, 0, 0, NULL,
	  "file with the Sentinels' password (or set REDOUBT_SENTINEL_AUTH)" },
	{ 0, "tls", OPTION_SPECIAL, NULL, false, 0, 0, 0, set_tls,
	  "use TLS; without --cacert, trust the system's certificate authorities" },
	{ 0, "cacert", OPTION_SETTING, "FILE", false, 0, 0, 0, NULL,
	  "certificate of the CA that signed the servers' certificates" },
	{ 0, "cacertdir", OPTION_SETTING, "DIR", false, 0, 0, 0, NULL,
	  "directory of CA certificates, as made by openssl rehash" },
	{ 0, "cert", OPTION_SETTING, "FILE", false, 0, 0, 0, NULL, "client certificate" },
	{ 0, "key", OPTION_SETTING, "FILE", false, 0, 0, 0, NULL, "private key of the client certificate" },
	{ 0, "sni", OPTION_SETTING, "NAME", false, 0, 0, 0, NULL,
	  "send and verify this TLS server name instead of each host name" },
	{ 0, "insecure", OPTION_SPECIAL, NULL, false, 0, 0, 0, set_insecure,
	  "with --tls: do not verify the servers' certificates" },
	{ 0, "map", OPTION_SETTING, "FROM=TO", false, 0, 0, 0, NULL,
	  "when servers announce the address FROM, connect to TO instead; repeatable" },
	{ 0, "nodes-file", OPTION_SETTING, "FILE", false, 0, 0, 0, NULL,
	  "read names, hosts and zones of nodes from FILE, and reload it when it changes" },
	{ 0, "endpoint", OPTION_SETTING, "HOST:PORT", false, 0, 0, 0, NULL,
	  "check that your applications' address leads to the master; repeatable" },
	{ 0, "proxy", OPTION_SETTING, "URI", false, 0, 0, 0, NULL,
	  "connect to all servers through socks5://[USER:PASSWORD@]HOST[:PORT], such as ssh -D" },
	{ 0, "read-only", OPTION_FLAG, NULL, false, AT(read_only), 0, 0, NULL,
	  "disable every action; the screen shows READ-ONLY" },
	{ 0, "rewrite-config", OPTION_SETTING, "try|require|never", false, 0, 0, 0, NULL,
	  "choose whether redoubt saves new roles and settings with CONFIG REWRITE. A switchover without Sentinel or Cluster requires this option" },
	{ 0, "failover-manager", OPTION_SETTING, "NAME", false, 0, 0, 0, NULL,
	  "the tool that manages failovers, such as Pacemaker or keepalived" },
	{ 0, "probe", OPTION_FLAG, NULL, false, AT(probe), 0, 0, NULL,
	  "measure outages by writing a small expiring key to each master every 100 ms" },
	{ 0, "once", OPTION_SPECIAL, NULL, false, 0, 0, 0, set_once,
	  "print a snapshot. Exit status: 0 ok, 1 warning, 2 critical, 3 unknown" },
	{ 0, "events", OPTION_SPECIAL, NULL, false, 0, 0, 0, set_events,
	  "print the events of all servers, one per line, until interrupted" },
	{ 0, "switchover", OPTION_TEXT, "NAME", false, AT(switchover), 0, 0, NULL,
	  "pause writes on the master NAME (a name or address), then promote a replica" },
	{ 0, "to", OPTION_TEXT, "ADDRESS|VERSION", false, AT(to), 0, 0, NULL,
	  "with --switchover: the replica to promote. With --roll, --ok-to-stop or --wait-ready: the server version that you upgrade to" },
	{ 0, "repair", OPTION_TEXT, "NAME", false, AT(repair), 0, 0, NULL,
	  "finish or roll back an interrupted switchover of the master NAME (a name or address)" },
	{ 0, "drain", OPTION_TEXT, "HOST", false, AT(drain), 0, 0, NULL,
	  "switch over every master on HOST, and report whether HOST can be rebooted" },
	{ 0, "roll", OPTION_SPECIAL, ROLL_WORDS, true, 0, 0, 0, set_roll,
	  "print the plan of a rolling restart. Exit status: 0 all done, 1 next step safe, 2 next step unsafe, 3 unknown" },
	{ 0, "ok-to-stop", OPTION_TEXT, "ADDRESS,...", false, AT(ok_to_stop), 0, 0, NULL,
	  "check whether these nodes or hosts can stop together now. Exit status: 0 yes, 1 yes with less safety, 2 no, 3 unknown" },
	{ 0, "wait-ready", OPTION_TEXT, "ADDRESS,...", false, AT(wait_ready), 0, 0, NULL,
	  "wait until these nodes or hosts are ready after a restart. Exit status: 0 ready, 2 timed out or stuck, 3 unknown" },
	{ 0, "since", OPTION_TEXT, "TIME", false, AT(since), 0, 0, NULL,
	  "with --roll or --wait-ready: count only restarts after TIME. "
	  "With --explain: start the report at TIME. "
	  "TIME is HH:MM[:SS], ISO 8601 or an age like 3m" },
	{ 0, "within", OPTION_SECONDS, "SECONDS", false, AT(within_ms), 1, 86400, NULL,
	  "how long to wait. "
	  "--wait-ready waits for the nodes (default 900). "
	  "--ok-to-stop waits until the nodes can stop. "
	  "--switchover and --drain wait for a busy server (default 60)" },
	{ 0, "accept-replicas", OPTION_TEXT, "NAME", false, AT(accept_replicas), 0, 0, NULL,
	  "after you retire a replica of the master NAME, make a running redoubt expect fewer replicas" },
	{ 0, "lost-writes", OPTION_FLAG, NULL, false, AT(lost_writes), 0, 0, NULL,
	  "list the writes that failovers lost and a running redoubt has copied" },
	{ 0, "give-back", OPTION_TEXT, "NAME", false, AT(give_back), 0, 0, NULL,
	  "apply the writes that redoubt copied from an old master to the new master" },
	{ 0, "dry-run", OPTION_FLAG, NULL, false, AT(dry_run), 0, 0, NULL,
	  "with --give-back: list what would happen to each key, and write nothing" },
	{ 0, "save", OPTION_FLAG, NULL, false, AT(save), 0, 0, NULL,
	  "with --give-back: save the writes to files in the current directory, and do not apply them" },
	{ 0, "yes", OPTION_FLAG, NULL, false, AT(yes), 0, 0, NULL,
	  "with --switchover, --repair, --drain or --give-back: skip the confirmation; required without a terminal" },
	{ 0, "may-lose-writes", OPTION_FLAG, NULL, false, AT(may_lose_writes), 0, 0, NULL,
	  "with --switchover and --yes: proceed even if writes can be lost" },
	{ 0, "anyway", OPTION_FLAG, NULL, false, AT(anyway), 0, 0, NULL,
	  "with --switchover: accept a replica that would lose keys or refuse writes as master. "
	  "With --switchover or --drain: proceed even if a restart would restore the old roles. "
	  "With --give-back --yes: apply the old master's writes even if they can undo newer changes" },
	{ 0, "serve", OPTION_SPECIAL, "ADDRESS:PORT", true, 0, 0, 0, set_serve,
	  "run without a screen, and serve http://ADDRESS:PORT/metrics, /snapshot and /healthz; default 127.0.0.1:9379" },
	{ 0, "format", OPTION_SPECIAL, FORMAT_WORDS, false, 0, 0, 0, set_format,
	  "output format; default text. "
	  "--once, --events, --switchover, --drain, --roll, --ok-to-stop, --wait-ready, --lost-writes and --give-back can print json. "
	  "--once can also print prometheus, and --dump can print svg" },
	{ 0, "log", OPTION_TEXT, "FILE", false, AT(log_file), 0, 0, NULL,
	  "append events and operator actions to FILE" },
	{ 0, "record", OPTION_TEXT, "FILE", false, AT(record_file), 0, 0, NULL,
	  "record everything redoubt sees to FILE for --replay; an earlier recording is kept as FILE.TIME" },
	{ 0, "record-max", OPTION_SPECIAL, "SIZE", false, 0, 0, 0, set_record_max,
	  "limit the total size of the recording and its earlier files; SIZE is in bytes, or ends in K, M or G" },
	{ 0, "no-history", OPTION_FLAG, NULL, false, AT(no_history), 0, 0, NULL,
	  "do not record this session automatically" },
	{ 0, "keep-writes", OPTION_FLAG, NULL, false, AT(always_keep_writes), 0, 0, NULL,
	  "keep a copy of the writes that each failover loses. redoubt then reads replication streams, so servers count it as a replica" },
	{ 0, "no-keep-writes", OPTION_FLAG, NULL, false, AT(no_keep_writes), 0, 0, NULL,
	  "never read a replication stream to copy lost writes, even for an action that you confirm; overrides --keep-writes" },
	{ 0, "explain", OPTION_FLAG, NULL, false, AT(explain), 0, 0, NULL,
	  "print an incident report from the server logs given as arguments (- is standard input); accepts --events and --format json" },
	{ 0, "until", OPTION_TEXT, "TIME", false, AT(until), 0, 0, NULL,
	  "with --explain: end the report at TIME" },
	{ 0, "server-logs", OPTION_SPECIAL, "FILE", false, 0, 0, 0, add_server_logs,
	  "add earlier events from this server log to the dashboard; repeatable" },
	{ 0, "log-command", OPTION_SETTING, "COMMAND", false, 0, 0, 0, NULL,
	  "run COMMAND to get each server's log; redoubt fills in {host}, {port} and {name}" },
	{ 0, "replay", OPTION_TEXT, "FILE", false, AT(replay_file), 0, 0, NULL,
	  "show a recording, on the screen or with --once, --events or --dump" },
	{ 0, "at", OPTION_TEXT, "TIME", false, AT(at), 0, 0, NULL,
	  "with --replay: go to TIME, given as HH:MM[:SS], ISO 8601, +SECONDS from the start or -SECONDS from the end" },
	{ 0, "speed", OPTION_SPECIAL, "N", false, 0, 0, 0, set_speed,
	  "with --replay: playback speed, 0.25 to 64; default 1" },
	{ 0, "dump", OPTION_SPECIAL, "WxH", false, 0, 0, 0, set_dump,
	  "print the screen once as text, W columns wide and H rows high" },
	{ 0, "keys", OPTION_TEXT, "TEXT", false, AT(keys), 0, 0, NULL,
	  "with --dump: keys to press first, such as 2jj<Tab><Enter>" },
	{ 0, "color", OPTION_FLAG, NULL, false, AT(color), 0, 0, NULL,
	  "with --dump: ANSI colours" },
	{ 0, "theme", OPTION_TEXT, "THEME|FILE", false, AT(theme), 0, 0, NULL,
	  "use this colour theme" },
	{ 0, "ascii", OPTION_FLAG, NULL, false, AT(ascii), 0, 0, NULL,
	  "draw with ASCII only" },
	{ 0, "no-color", OPTION_FLAG, NULL, false, AT(no_color), 0, 0, NULL,
	  "no colours; NO_COLOR in the environment does the same" },
	{ 0, "mouse", OPTION_FLAG, NULL, false, AT(mouse), 0, 0, NULL,
	  "the wheel scrolls, a click selects; to select text, hold Shift" },
	{ 0, "demo", OPTION_SPECIAL, DEMO_WORDS, true, 0, 0, 0, set_demo,
	  "start throw-away servers on this machine and watch them" },
	{ 'h', "help", OPTION_FLAG, NULL, false, AT(help), 0, 0, NULL, "list all options" },
	{ 'V', "version", OPTION_FLAG, NULL, false, AT(version), 0, 0, NULL,
	  "print the versions of redoubt and its libraries, and the build type" },
	{ 0, "man", OPTION_FLAG, NULL, false, AT(man), 0, 0, NULL,
	  "print the manual page; read it with man -l" },
	{ 0, "completion", OPTION_SPECIAL, SHELL_WORDS, false, 0, 0, 0, set_completion,
	  "print the completion script for that shell" },
};
#define OPTION_COUNT (sizeof(options) / sizeof(options[0]))

bool option_at(size_t index, struct option_doc *out)
{
	if (index >= OPTION_COUNT)
		return false;
	const struct option_info *info = &options[index];
	*out = (struct option_doc){ info->short_name, info->name, info->value_name,
				    info->value_optional, info->help };
	return true;
}

static bool set_seconds(const struct option_info *info, void *field, const char *value,
			struct buf *err)
{
	double seconds;
	if (!number_parse_double(value, strlen(value), info->min, info->max, &seconds)) {
		buf_addf(err, "must be a number from %g to %g", info->min, info->max);
		return false;
	}
	*(int64_t *)field = (int64_t)(seconds * 1000.0 + 0.5);
	return true;
}

/* If the last of several won, status 0 would seem to cover all of them. */
static bool names_subject(const struct option_info *info)
{
	size_t at = info->offset;
	return at == AT(ok_to_stop) || at == AT(wait_ready) || at == AT(drain) || at == AT(switchover) || at == AT(repair) ||
	       at == AT(give_back) || at == AT(accept_replicas);
}

static bool set_option(struct options *o, const struct option_info *info, const char *value,
		       struct buf *err)
{
	void *field = (char *)o + info->offset;
	switch (info->type) {
	case OPTION_FLAG:
		*(bool *)field = true;
		return true;
	case OPTION_TEXT:
		if (names_subject(info) && *(char **)field != NULL && strcmp(*(char **)field, value) != 0) {
			buf_addf(err, "can be given once, with %s", info->value_name);
			return false;
		}
		free(*(char **)field);
		*(char **)field = (strstr(info->value_name, "FILE") != NULL ? file_expand_home : mem_strdup)(value);
		if (value[0] == '\0')
			buf_addstr(err, "must not be empty");
		return value[0] != '\0';
	case OPTION_SETTING:
		return set_key(o, info->name, value, err);
	case OPTION_SECONDS:
		return set_seconds(info, field, value, err);
	case OPTION_SPECIAL:
		return info->special(o, value, err);
	}
	return false;
}

static const struct option_info *find_long(const char *name, size_t len)
{
	for (size_t i = 0; i < OPTION_COUNT; i++)
		if (strlen(options[i].name) == len && memcmp(options[i].name, name, len) == 0)
			return &options[i];
	return NULL;
}

static const struct option_info *find_short(char c)
{
	for (size_t i = 0; i < OPTION_COUNT; i++)
		if (options[i].short_name == c)
			return &options[i];
	return NULL;
}

/* "what: why", with foreign bytes cleaned: it goes to a terminal. */
static bool fail(struct buf *err, const char *what, size_t len, const char *why)
{
	char clean[ENDPOINT_TEXT_BYTES];
	text_clean(clean, sizeof(clean), what, len);
	struct buf whole = BUF_INIT;
	buf_addf(&whole, "%s: %s", clean, why);
	buf_reset(err);
	buf_addstr(err, whole.data);
	buf_free(&whole);
	return false;
}

/* Selects servers, or says how to reach them. */
static bool sets_deployment(const struct option_info *info)
{
	return info->type == OPTION_SETTING || info->special == set_tls || info->special == set_pass || info->special == set_deployment ||
	       info->special == set_insecure || info->offset == AT(askpass);
}

/* True for one host with a port that the servers' own manuals use, or a neighbouring port. */
static bool looks_like_server(const struct endpoint *e)
{
	uint16_t port = e->port;

	if (strcmp(e->host, "0.0.0.0") == 0 || strcmp(e->host, "::") == 0)
		return false;
	return (port >= 6379 && port <= 6399) || (port >= 26379 && port <= 26399) || (port >= 7000 && port <= 7009);
}

/* --serve ADDRESS:PORT, as most people type it. A name or a server's port is a target: nobody serves metrics there. */
static bool is_serve_address(const struct option_info *info, const char *next)
{
	struct endpoint e;
	return info->special == set_serve && next != NULL && next[0] != '-' && endpoint_parse(&e, next, 0) &&
	       !endpoint_is_unix(&e) && e.port != 0 && !looks_like_server(&e) && endpoint_is_numeric(&e);
}

static void wipe(char *text)
{
	memset(text, '*', strlen(text));
}

static bool is_pass_option(const char *arg)
{
	return strcmp(arg, "-a") == 0 || strcmp(arg, "--pass") == 0 || strncmp(arg, "--pass=", 7) == 0;
}

/* No password stays in the process list, even in the arguments after an error. */
static void wipe_unread(const char *previous, char *arg)
{
	if (is_pass_option(previous))
		wipe(arg);
	else if (strncmp(arg, "-a", 2) == 0)
		wipe(arg + 2);
	else
		target_wipe_refused(arg);
}

/* Takes argv[*i] and, where the option needs one, the next as its value. */
static bool parse_option(struct options *o, int argc, char **argv, int *i, struct buf *err)
{
	const char *arg = argv[*i], *value = NULL;
	bool is_long = arg[1] == '-';
	size_t len = is_long ? 2 + strcspn(arg + 2, "=") : 2;
	const struct option_info *info = is_long ? find_long(arg + 2, len - 2) : find_short(arg[1]);
	if (strcmp(arg, "-h") == 0 && *i + 1 < argc && argv[*i + 1][0] != '-')
		info = find_long("host", 4);
	if (strcmp(arg, "-c") == 0 && (*i + 1 == argc || (argv[*i + 1][0] == '-' && access(argv[*i + 1], F_OK) != 0)))
		return fail(err, arg, len, "needs a value (" CLUSTER_FLAG_HINT ")");
	if (info == NULL)
		return fail(err, arg, len, "unknown option (see --help)");
	if (is_long && arg[len] == '=')
		value = arg + len + 1;
	else if (!is_long && arg[2] != '\0')
		value = arg + 2;
	if (!is_long && info->special == set_pass && value != NULL) { /* -askpass is no password */
		wipe(argv[*i] + 2);
		return fail(err, arg, len, "needs a space before the password");
	}
	if (info->value_name == NULL && value != NULL)
		return fail(err, arg, len, "takes no value");
	if (info->value_name != NULL && value == NULL && !info->value_optional) {
		if (*i + 1 >= argc || (info->special != set_pass && is_pass_option(argv[*i + 1])))
			return fail(err, arg, len, "needs a value");
		value = argv[++*i];
	}
	if (value == NULL && *i + 1 < argc && is_serve_address(info, argv[*i + 1]))
		value = argv[++*i];
	/* Messages repeat the values of options, so a forgotten value must not make a target one. */
	if (value != NULL && info->special != set_pass && info->special != set_uri && connection_string_has_password(value)) {
		fail(err, arg, len, "its value is missing, or is a target with a password");
		target_wipe_refused(argv[*i]);
		return false;
	}
	if (sets_deployment(info))
		o->cli_option = info->name;
	bool ok = set_option(o, info, value, err);
	if (info->type == OPTION_SETTING && strcmp(info->name, "proxy") == 0)
		target_wipe_argument(argv[*i]);
	if (value != NULL && (info->special == set_pass || (info->special == set_uri && target_hides_secret(value))))
		wipe(argv[*i] + (value - argv[*i]));
	if (ok)
		return true;
	struct buf why = BUF_INIT;
	buf_addstr(&why, buf_str(err));
	fail(err, arg, len, buf_str(&why));
	buf_free(&why);
	return false;
}

static bool parse_target(struct options *o, char *arg, struct buf *err)
{
	if (settings_add_target(&o->cli, arg, err)) {
		if (strpbrk(arg, ":/,;=") == NULL)
			add_word(&o->bare_targets, arg);
		if (connection_string_is_compound(arg))
			target_wipe_refused(arg);
		else
			target_wipe_argument(arg);
		return true;
	}
	struct buf why = BUF_INIT;
	buf_addstr(&why, buf_str(err));
	char place[32];
	snprintf(place, sizeof(place), "target %zu", o->cli.target_count + 1);
	const char *what = target_hides_secret(arg) ? place : arg[0] != '\0' ? arg : "''";
	fail(err, what, strlen(what), buf_str(&why));
	target_wipe_refused(arg);
	buf_free(&why);
	return false;
}

/* A recording has its own deployments, and nothing is asked. */
static void check_replay(const struct options *o, struct buf *err)
{
	if (o->replay_file == NULL && o->at != NULL)
		buf_addstr(err, "--at: requires --replay");
	else if (o->replay_file == NULL && o->speed > 0)
		buf_addstr(err, "--speed: requires --replay");
	else if (o->replay_file == NULL)
		return;
	else if (o->cli.target_count > 0)
		buf_addstr(err, "--replay: takes no targets");
	else if (o->demo != DEMO_NONE)
		buf_addstr(err, "--replay: cannot be used with --demo");
	else if (o->record_file != NULL)
		buf_addstr(err, "--replay: cannot be used with --record");
	else if (o->log_file != NULL)
		buf_addstr(err, "--replay: cannot be used with --log, its events are old");
	else if (o->probe)
		buf_addstr(err, "--probe: cannot be used with --replay, nothing is written");
	else if (o->cli_option != NULL)
		buf_addf(err, "--%s: cannot be used with --replay, no server is polled", o->cli_option);
	else if (o->speed > 0 && o->mode != RUN_SCREEN)
		buf_addstr(err, "--speed: requires the interactive screen");
}

static void check_moves(const struct options *o, struct buf *err)
{
	bool moves = o->mode == RUN_SWITCHOVER || o->mode == RUN_REPAIR || o->mode == RUN_DRAIN || o->give_back != NULL;
	if (o->yes && !moves)
		buf_addstr(err, "--yes: requires --switchover, --repair, --drain or --give-back");
	else if (o->may_lose_writes && (o->mode != RUN_SWITCHOVER || !o->yes))
		buf_addstr(err, "--may-lose-writes: requires --switchover and --yes");
	else if ((o->dry_run || o->save) && o->give_back == NULL)
		buf_addf(err, "--%s: requires --give-back", o->dry_run ? "dry-run" : "save");
	else if (o->dry_run && o->save)
		buf_addstr(err, "--dry-run: cannot be used with --save");
	else if (o->anyway && o->save)
		buf_addstr(err, "--anyway: cannot be used with --save");
	else if (o->anyway && o->mode != RUN_SWITCHOVER && o->mode != RUN_DRAIN && o->give_back == NULL)
		buf_addstr(err, "--anyway: requires --switchover, --drain or --give-back");
	else if (moves && o->replay_file != NULL)
		buf_addf(err, "--%s: cannot be used with --replay, nothing is sent",
			 o->mode == RUN_DRAIN  ? "drain"
			 : o->mode == RUN_REPAIR ? "repair"
			 : o->mode == RUN_KEPT ? "give-back"
					       : "switchover");
	else if (o->lost_writes && o->replay_file != NULL)
		buf_addstr(err, "--lost-writes: cannot be used with --replay, nothing is kept there");
}

static void check_restarts(const struct options *o, struct buf *err)
{
	bool is_gate = o->mode == RUN_OK_TO_STOP || o->mode == RUN_WAIT_READY;
	if (o->to != NULL && o->mode != RUN_SWITCHOVER && o->mode != RUN_ROLL && !is_gate)
		buf_addstr(err, "--to: requires --switchover, --roll, --ok-to-stop or --wait-ready");
	else if (o->since != NULL && !o->explain && o->mode != RUN_ROLL && o->mode != RUN_WAIT_READY)
		buf_addstr(err, "--since: requires --roll, --wait-ready or --explain");
	else if (o->until != NULL && !o->explain)
		buf_addstr(err, "--until: requires --explain");
	else if (o->within_ms != 0 && !is_gate && o->mode != RUN_SWITCHOVER && o->mode != RUN_DRAIN)
		buf_addstr(err, "--within: requires --switchover, --drain, --ok-to-stop or --wait-ready");
	else if (is_gate && o->replay_file != NULL)
		buf_addf(err, "--%s: cannot be used with --replay, it needs live servers",
			 o->mode == RUN_OK_TO_STOP ? "ok-to-stop" : "wait-ready");
}

static void check_logs(const struct options *o, struct buf *err)
{
	if (o->server_logs.count > 0 && o->replay_file != NULL)
		buf_addstr(err, "--replay: cannot be used with server logs");
	else if (!o->explain)
		return;
	else if (o->server_logs.count == 0 || o->cli.target_count > 0)
		buf_addstr(err, "--explain: needs log files after it (- is standard input), and takes no targets");
	else if ((o->mode != RUN_SCREEN && o->mode != RUN_EVENTS) || o->demo != DEMO_NONE || o->record_file != NULL ||
		 o->log_file != NULL || o->probe || o->cli.log_command != NULL)
		buf_addstr(err, "--explain: contacts no server; it works with --events and --format");
}

static bool check_together(const struct options *o, struct buf *err)
{
	check_logs(o, err);
	if (err->len == 0)
		check_restarts(o, err);
	if (err->len == 0)
		check_moves(o, err);
	if (err->len == 0)
		check_replay(o, err);
	if (err->len > 0)
		return false;
	if (o->mode == RUN_SERVE && o->replay_file != NULL)
		buf_addstr(err, "--serve: cannot be used with --replay");
	else if (o->cli.password != NULL && (o->cli.pass_file != NULL || o->askpass))
		buf_addstr(err, "--pass: cannot be used with --pass-file or --askpass");
	else if (o->probe && o->read_only)
		buf_addstr(err, "--probe: writes, which --read-only forbids");
	else if (o->probe && o->mode == RUN_DUMP)
		buf_addstr(err, "--probe: cannot be used with --dump, which sends nothing");
	else if (o->record_max_bytes > 0 && o->record_file == NULL)
		buf_addstr(err, "--record-max: requires --record");
	else if (o->format_set && !o->explain && (o->mode == RUN_SCREEN || o->mode == RUN_SERVE || (o->mode == RUN_DUMP && o->format == FORMAT_JSON)))
		buf_addstr(err, "--format: requires --once, --events, --switchover, --drain, --roll, --ok-to-stop, --wait-ready, --lost-writes or --give-back");
	else if (o->format == FORMAT_SVG && o->mode != RUN_DUMP)
		buf_addstr(err, "--format: svg requires --dump");
	else if (o->format == FORMAT_PROMETHEUS && o->mode != RUN_ONCE)
		buf_addstr(err, "--format: prometheus requires --once");
	else if (o->keys != NULL && o->mode != RUN_DUMP)
		buf_addstr(err, "--keys: requires --dump");
	else if (o->color && o->mode != RUN_DUMP)
		buf_addstr(err, "--color: requires --dump");
	else if (o->demo != DEMO_NONE && o->cli.target_count + o->deployments.count > 0)
		buf_addstr(err, "--demo: takes no targets, it starts its own");
	return err->len == 0;
}

bool options_parse(struct options *o, int argc, char **argv, struct buf *err)
{
	*o = (struct options){ .cli = { .tls = TLS_USE_NONE } };
	bool only_targets = false, ok = true;
	for (int i = 1; i < argc; i++) {
		char *arg = argv[i];
		if (!ok)
			wipe_unread(argv[i - 1], arg);
		else if (!only_targets && strcmp(arg, "--") == 0)
			only_targets = true;
		else if (!only_targets && arg[0] == '-' && arg[1] != '\0')
			ok = parse_option(o, argc, argv, &i, err);
		else if (o->explain && !connection_string_has_password(arg))
			argv_add(&o->server_logs, arg);
		else
			ok = parse_target(o, arg, err);
	}
	ok = ok && options_add_host(o, err);
	if (o->switchover != NULL)
		ok = ok && set_mode(o, RUN_SWITCHOVER, err);
	if (o->repair != NULL)
		ok = ok && set_mode(o, RUN_REPAIR, err);
	if (o->drain != NULL)
		ok = ok && set_mode(o, RUN_DRAIN, err);
	if (o->ok_to_stop != NULL)
		ok = ok && set_mode(o, RUN_OK_TO_STOP, err);
	if (o->wait_ready != NULL)
		ok = ok && set_mode(o, RUN_WAIT_READY, err);
	if (ok && o->accept_replicas != NULL && (o->mode != RUN_SCREEN || o->give_back != NULL || o->lost_writes || o->replay_file != NULL))
		ok = fail(err, "--accept-replicas", 17, "cannot be used with another mode");
	if (o->give_back != NULL || o->lost_writes || o->accept_replicas != NULL)
		ok = ok && set_mode(o, RUN_KEPT, err);
	if (ok && o->give_back != NULL && o->lost_writes)
		ok = fail(err, "--give-back", 11, "cannot be used with --lost-writes");
	return ok && check_together(o, err);
}

static void free_text(void *field)
{
	free(*(char **)field);
	*(char **)field = NULL;
}

void options_free(struct options *o)
{
	settings_done(&o->cli);
	config_done(&o->config);
	free_words(&o->overrides);
	free_words(&o->deployments);
	free_words(&o->bare_targets);
	free_text(&o->host);
	argv_free(&o->server_logs);
	for (size_t i = 0; i < OPTION_COUNT; i++)
		if (options[i].type == OPTION_TEXT)
			free_text((char *)o + options[i].offset);
	options_free_ui(o);
}
