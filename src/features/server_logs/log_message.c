#include "features/server_logs/log_message.h"

#include <string.h>
#include <zlib.h>

#include "base/number.h"
#include "base/text.h"
#include "io/redis/sentinel.h"

#define DIGITS "0123456789"
#define HEX    DIGITS "abcdef"

/*
 * A pattern matches the start of a message. The table is sorted by the first two characters.
 * The first match counts, so the most frequent messages come early.
 *   %w  any word, such as "master" or "primary"     %n  number     %q  quorum
 *   %i  id, optionally with " (NAME or ADDRESS)"    %a  addr
 *   %h  a host or id, as name                       %*  text up to the next literal part
 */
static const struct pattern {
	const char *text;
	enum log_kind kind;
	enum log_warning warning;
} patterns[] = {
    {"=== ASSERTION FAILED", LOG_CRASHED, 0},
    {"=== %w BUG REPORT START", LOG_CRASHED, 0},
    {"== CRITICAL == This ", LOG_WARNING, WARN_STREAM},
    {"AOF write error looks solved", LOG_SAVED, 0},
    {"AOF %*loaded anyway because", LOG_WARNING, WARN_AOF_TRUNCATED},
    {"Accepting client connection: ", LOG_WARNING, WARN_ACCEPT},
    {"Address updated for node ", LOG_WARNING, WARN_NEW_ADDRESS},
    {"Asynchronous AOF fsync is taking too long", LOG_WARNING, WARN_SLOW_DISK},
    {"BGSAVE for replication failed", LOG_WARNING, WARN_SYNC_SEND},
    {"Background saving terminated with success", LOG_SAVED, 0},
    {"Background saving started", LOG_NONE, 0},
    {"Bad protocol from ", LOG_WARNING, WARN_HANDSHAKE},
    {"Background transfer error", LOG_WARNING, WARN_SYNC_SEND},
    {"Background saving error", LOG_WARNING, WARN_BGSAVE},
    {"Background saving terminated by signal 9", LOG_WARNING, WARN_SAVE_KILLED},
    {"Background saving terminated by signal 11", LOG_WARNING, WARN_BGSAVE},
    {"Background RDB transfer error", LOG_WARNING, WARN_SYNC_SEND},
    {"Background transfer terminated by signal 9", LOG_WARNING, WARN_CHILD_KILLED},
    {"Background AOF rewrite terminated by signal 9", LOG_WARNING, WARN_CHILD_KILLED},
    {"Background AOF rewrite terminated with error", LOG_WARNING, WARN_AOF_REWRITE},
    {"Bad message length or signature", LOG_WARNING, WARN_BUS},
    {"Bad file format reading the append only", LOG_WARNING, WARN_AOF_DAMAGED},
    {"CONFIG REWRITE failed", LOG_WARNING, WARN_CONFIG_WRITE},
    {"Can't save in background: fork", LOG_WARNING, WARN_FORK},
    {"Can't rewrite append only file", LOG_WARNING, WARN_AOF_REWRITE},
    {"Can't open the append-only file: ", LOG_WARNING, WARN_AOF_FATAL},
    {"Can't open the append-only file", LOG_WARNING, WARN_AOF_OPEN},
    {"Can't open or create append-only dir", LOG_WARNING, WARN_AOF_OPEN},
    {"Can't handle RDB format version", LOG_WARNING, WARN_RDB_VERSION},
    {"Can't load module from", LOG_WARNING, WARN_MODULE},
    {"Can't recover from AOF write error", LOG_WARNING, WARN_AOF_FATAL},
    {"Can't persist AOF for fsync error", LOG_WARNING, WARN_AOF_FATAL},
    {"Clear FAIL state for node %i", LOG_FAIL_OVER, 0},
    {"Cluster state changed: fail", LOG_CLUSTER_DOWN, 0},
    {"Cluster state changed: ok", LOG_CLUSTER_UP, 0},
    {"Client %* flags=S%* for overcoming of output buffer", LOG_WARNING, WARN_REPLICA_BUFFER},
    {"Client %* for overcoming of output buffer", LOG_WARNING, WARN_CLIENT_BUFFER},
    {"Closing client that reached max query buffer", LOG_WARNING, WARN_QUERY_BUFFER},
    {"Cluster is currently down: I am part of a minority", LOG_WARNING, WARN_MINORITY},
    {"Cluster is currently down: At least one hash slot", LOG_WARNING, WARN_UNCOVERED},
    {"Configuration change detected. Reconfiguring myself as a replica of %i", LOG_NEW_MASTER, 0},
    {"Configuration change detected. Reconfiguring myself as a replica of node %i", LOG_NEW_MASTER,
     0},
    {"Connecting to %w %a", LOG_CONNECTING, 0},
    {"Connection with master lost", LOG_MASTER_LOST, 0},
    {"Connection with primary lost", LOG_MASTER_LOST, 0},
    {"Connection with %w %a lost", LOG_WARNING, WARN_REPLICA_LOST},
    {"Connection with replica %* lost", LOG_WARNING, WARN_REPLICA_LOST},
    {"Connection with slave %* lost", LOG_WARNING, WARN_REPLICA_LOST},
    {"Could not %w tmp %*config file", LOG_WARNING, WARN_CONFIG_WRITE},
    {"Could not open temp cluster config", LOG_WARNING, WARN_CONFIG_WRITE},
    {"Could not create server TCP listening %*already in use", LOG_WARNING, WARN_PORT},
    {"Could not create server TCP listening %*bind", LOG_WARNING, WARN_LISTEN},
    {"Creating Server TCP listening %*already in use", LOG_WARNING, WARN_PORT},
    {"Creating Server TCP listening %*bind", LOG_WARNING, WARN_LISTEN},
    {"Currently unable to failover: Disconnected from %w for longer", LOG_TOO_STALE, 0},
    {"Currently unable to failover: Failover attempt expired", LOG_ELECTION_EXPIRED, 0},
    {"Currently unable to failover: Waiting for votes", LOG_WARNING, WARN_NO_VOTES},
    {"DB loaded from disk", LOG_LOADED_RDB, 0},
    {"DB loaded from append only", LOG_LOADED_AOF, 0},
    {"Disconnecting timedout ", LOG_WARNING, WARN_REPLICA_TIMEOUT},
    {"Diskless rdb transfer, %w error", LOG_WARNING, WARN_SYNC_SEND},
    {"Done loading RDB, keys loaded: %n", LOG_KEYS, 0},
    {"Dual channel sync failed", LOG_WARNING, WARN_TRANSFER},
    {"Error condition on socket for SYNC: Connection refused", LOG_REFUSED, 0},
    {"Errors trying to shut down the server", LOG_SHUTDOWN_FAILED, 0},
    {"Error condition on socket for SYNC", LOG_WARNING, WARN_UNREACHABLE},
    {"Error reply to PING %*NOAUTH", LOG_WARNING, WARN_AUTH},
    {"Error reply to PING from", LOG_WARNING, WARN_HANDSHAKE},
    {"Error accepting a client connection", LOG_WARNING, WARN_ACCEPT},
    {"Error accepting cluster node", LOG_WARNING, WARN_ACCEPT},
    {"Error registering fd event for the new client", LOG_WARNING, WARN_ACCEPT},
    {"Error moving temp DB file", LOG_WARNING, WARN_RDB_WRITE},
    {"Error writing to the AOF file", LOG_WARNING, WARN_AOF_WRITE},
    {"Error trying to save the DB, can't exit", LOG_WARNING, WARN_NO_SHUTDOWN},
    {"Error reading the RDB %* AOF loading aborted", LOG_WARNING, WARN_AOF_DAMAGED},
    {"Executing user requested FAILOVER", LOG_REQUESTED, 0},
    {"FAIL message received from %h%* about %i", LOG_FAIL, 0},
    {"FAILOVER requested to %a", LOG_YIELD, 0},
    {"FAILOVER requested to any replica", LOG_YIELD, 0},
    {"FAILOVER to %a time out exceeded", LOG_YIELD, 0},
    {"FAILOVER to %* aborted", LOG_YIELD_ABORTED, 0},
    {"FATAL: AOF can't be turned on", LOG_WARNING, WARN_AOF_FATAL},
    {"FATAL: this replica instance finished", LOG_WARNING, WARN_AOF_FATAL},
    {"FATAL: Data file was created with", LOG_WARNING, WARN_LOAD},
    {"Failover auth granted to %i for epoch %n", LOG_VOTE, 0},
    {"Failover election won", LOG_ELECTED, 0},
    {"Failover target %a is synced", LOG_YIELD, 0},
    {"Failed trying to rename the temp DB", LOG_WARNING, WARN_SYNC_STORE},
    {"Failed trying to sync ", LOG_WARNING, WARN_SYNC_STORE},
    {"Failed trying to load the ", LOG_WARNING, WARN_SYNC_LOAD},
    {"Failed opening %* for saving", LOG_WARNING, WARN_RDB_WRITE},
    {"Fail to fsync the AOF file", LOG_WARNING, WARN_AOF_WRITE},
    {"Failed to read response from the server", LOG_WARNING, WARN_HANDSHAKE},
    {"Failed listening on port", LOG_WARNING, WARN_PORT},
    {"Failed to configure TLS", LOG_WARNING, WARN_TLS},
    {"Failed to resolve hostname", LOG_WARNING, WARN_RESOLVE},
    {"Failover auth denied to %* is up", LOG_WARNING, WARN_VOTE_MASTER_UP},
    {"Failover auth denied to ", LOG_WARNING, WARN_VOTE_DENIED},
    {"Fatal: can't update cluster config", LOG_WARNING, WARN_NODES_FILE},
    {"Fatal error: can't open the append log", LOG_WARNING, WARN_AOF_DAMAGED},
    {"Fatal error: the truncated file", LOG_WARNING, WARN_AOF_DAMAGED},
    {"Fatal error loading the DB", LOG_WARNING, WARN_LOAD},
    {"Forced failover %w request accepted", LOG_REQUESTED, 0},
    {"Freeing cluster link%* exceeding send buffer", LOG_WARNING, WARN_BUS_BUFFER},
    {"Full resync from %w %i:%n", LOG_FULL_SYNC, 0},
    {"Full resync requested by %w %a", LOG_SERVES_FULL, 0},
    {"Full resync from ", LOG_FULL_SYNC, 0},
    {"Guru Meditation: Replica was unable to write", LOG_WARNING, WARN_REPLICA_DISK},
    {"Guru Meditation", LOG_CRASHED, 0},
    {"I/O error trying to sync with", LOG_WARNING, WARN_TRANSFER},
    {"I/O error writing to", LOG_WARNING, WARN_HANDSHAKE},
    {"I/O error reading bulk count", LOG_WARNING, WARN_TRANSFER},
    {"IP address for this node updated to %h", LOG_OWN_HOST, 0},
    {"Internal error in RDB reading", LOG_WARNING, WARN_RDB_DAMAGED},
    {"Lua slow script detected", LOG_WARNING, WARN_SCRIPT},
    {"MASTER %w %w sync: Finished with success", LOG_SYNCED, 0},
    {"MASTER MODE enabled", LOG_PROMOTED, 0},
    {"MASTER timeout: no data", LOG_WARNING, WARN_MASTER_TIMEOUT},
    {"MASTER aborted replication %*NOAUTH", LOG_WARNING, WARN_AUTH},
    {"MASTER aborted replication", LOG_WARNING, WARN_HANDSHAKE},
    {"Manual failover requested by %w %i", LOG_HANDOVER, 0},
    {"Manual failover timed out", LOG_REQUEST_EXPIRED, 0},
    {"Manual failover user request accepted", LOG_REQUESTED, 0},
    {"Marking node %i as failing", LOG_FAIL, 0},
    {"Master replication ID changed to %i", LOG_MASTER_ID, 0},
    {"Master is currently unable to PSYNC", LOG_WARNING, WARN_NOT_READY},
    {"NODE %i possibly failing", LOG_PFAIL, 0},
    {"Next failover delay", LOG_WARNING, WARN_DELAY},
    {"No cluster configuration found, I'm %i", LOG_OWN_ID, 0},
    {"Node configuration loaded, I'm %i", LOG_OWN_ID, 0},
    {"Opening the temp file needed for", LOG_WARNING, WARN_SYNC_STORE},
    {"Opening the temp file for AOF rewrite", LOG_WARNING, WARN_AOF_REWRITE},
    {"Out Of Memory allocating", LOG_WARNING, WARN_NO_MEMORY},
    {"PRIMARY %w %w sync: Finished with success", LOG_SYNCED, 0},
    {"PRIMARY MODE enabled", LOG_PROMOTED, 0},
    {"PRIMARY timeout: no data", LOG_WARNING, WARN_MASTER_TIMEOUT},
    {"PRIMARY aborted replication %*NOAUTH", LOG_WARNING, WARN_AUTH},
    {"PRIMARY aborted replication", LOG_WARNING, WARN_HANDSHAKE},
    {"PSYNC is not possible, initialize RDB channel", LOG_FULL_SYNC, 0},
    {"Partial resynchronization not accepted: %* asked for '%i", LOG_SERVES_FULL, 0},
    {"Partial resynchronization not accepted: Requested offset %* was %n, but I can reply up to %q",
     LOG_SERVES_FULL, 0},
    {"Partial resynchronization not possible", LOG_SYNC_REQUEST, 0},
    {"Partial resynchronization request from %a accepted%* offset %n", LOG_SERVES_PARTIAL, 0},
    {"Primary replication ID changed to %i", LOG_MASTER_ID, 0},
    {"Primary is currently unable to PSYNC", LOG_WARNING, WARN_NOT_READY},
    {"Protocol error %* flags=M", LOG_WARNING, WARN_STREAM},
    {"RDB age %n", LOG_RDB_AGE, 0},
    {"REPLICAOF %a enabled", LOG_REPLICAOF, 0},
    {"Reconnecting to %w %a", LOG_CONNECTING, 0},
    {"Redis %w crashed by signal", LOG_CRASHED, 0},
    {"Redis is now ready to exit", LOG_EXITED, 0},
    {"Replica %a asks for synchronization", LOG_REPLICA_ASKS, 0},
    {"Replication backlog created, my new replication IDs are '%i", LOG_OWN_REPLID, 0},
    {"Ready to accept connections", LOG_READY, 0},
    {"Replication stream EOF marker is broken", LOG_WARNING, WARN_SYNC_LOAD},
    {"Reading the manifest file, at line", LOG_WARNING, WARN_AOF_DAMAGED},
    {"Read error sending DB", LOG_WARNING, WARN_SYNC_SEND},
    {"Received invalid %w packet", LOG_WARNING, WARN_BUS},
    {"Running mode=%w port=%n", LOG_PORT, 0},
    {"SIGTERM received but errors trying to shut down", LOG_SHUTDOWN_FAILED, 0},
    {"SLAVE OF %a enabled", LOG_REPLICAOF, 0},
    {"SYNC failed. ", LOG_WARNING, WARN_SYNC_SEND},
    {"Sentinel %w is %i", LOG_STARTED, 0},
    {"Sentinel is now ready to exit", LOG_EXITED, 0},
    {"Server initialized", LOG_STARTED, 0},
    {"Server started, ", LOG_STARTED, 0},
    {"Setting secondary replication ID to %* New replication ID is %i", LOG_OWN_REPLID, 0},
    {"Sending command to %w in ", LOG_WARNING, WARN_HANDSHAKE},
    {"Sentinel config file %* is not writable", LOG_WARNING, WARN_CONFIG_WRITE},
    {"Short write while writing to the AOF", LOG_WARNING, WARN_AOF_WRITE},
    {"Short read or OOM loading DB", LOG_WARNING, WARN_RDB_DAMAGED},
    {"Slave %a asks for synchronization", LOG_REPLICA_ASKS, 0},
    {"Slow script detected", LOG_WARNING, WARN_SCRIPT},
    {"Sorry, the cluster configuration file", LOG_WARNING, WARN_NODES_LOCKED},
    {"Starting a failover election for epoch %n", LOG_ELECTION, 0},
    {"Successful partial resynchronization with", LOG_SYNCED, 0},
    {"Synchronization with %w %a succeeded", LOG_SERVED, 0},
    {"Taking %* (user request", LOG_TAKEOVER, 0},
    {"Terminating server after rdb file", LOG_WARNING, WARN_LOAD},
    {"The server is now ready to accept connections", LOG_READY, 0},
    {"The append log file %* doesn't exist", LOG_WARNING, WARN_AOF_DAMAGED},
    {"The RDB file contains %*module", LOG_WARNING, WARN_MODULE},
    {"Timeout connecting to the ", LOG_WARNING, WARN_MASTER_TIMEOUT},
    {"Timeout receiving bulk data", LOG_WARNING, WARN_TRANSFER_TIMEOUT},
    {"Trying a partial resynchronization (request %i:%n", LOG_SYNC_REQUEST, 0},
    {"Unable to partial resync with %w %a", LOG_SERVES_FULL, WARN_BACKLOG},
    {"Unable to connect to MASTER", LOG_WARNING, WARN_UNREACHABLE},
    {"Unable to connect to PRIMARY", LOG_WARNING, WARN_UNREACHABLE},
    {"Unable to AUTH to ", LOG_WARNING, WARN_AUTH},
    {"Unexpected reply to PSYNC %*NOAUTH", LOG_WARNING, WARN_AUTH},
    {"Unexpected reply to PSYNC", LOG_WARNING, WARN_HANDSHAKE},
    {"Unable to send PSYNC", LOG_WARNING, WARN_HANDSHAKE},
    {"Unrecoverable error: corrupted cluster config", LOG_WARNING, WARN_NODES_FILE},
    {"Unexpected end of file reading the append only", LOG_WARNING, WARN_AOF_DAMAGED},
    {"Unrecoverable error reading the append only", LOG_WARNING, WARN_AOF_DAMAGED},
    {"Unknown command %* reading the append only", LOG_WARNING, WARN_AOF_DAMAGED},
    {"User requested shutdown", LOG_SHUTDOWN, 0},
    {"Valkey %w crashed by signal", LOG_CRASHED, 0},
    {"Valkey is now ready to exit", LOG_EXITED, 0},
    {"WARNING: Receiving inline protocol from", LOG_WARNING, WARN_STREAM},
    {"WARNING: Sentinel was not able to save", LOG_WARNING, WARN_CONFIG_WRITE},
    {"WARNING: the new maxmemory value", LOG_WARNING, WARN_MAXMEMORY},
    {"Warning: Could not create server TCP listening %*already in use", LOG_WARNING, WARN_PORT},
    {"Write error or short write writing to the DB", LOG_WARNING, WARN_SYNC_STORE},
    {"Write error sending ", LOG_WARNING, WARN_SYNC_SEND},
    {"Write error saving DB", LOG_WARNING, WARN_RDB_WRITE},
    {"Write error while saving DB", LOG_WARNING, WARN_RDB_WRITE},
    {"Write error writing append only file", LOG_WARNING, WARN_AOF_REWRITE},
    {"Wrong signature trying to load DB", LOG_WARNING, WARN_RDB_DAMAGED},
    {"Wrong RDB checksum", LOG_WARNING, WARN_RDB_DAMAGED},
    {"Writing initial AOF, can't exit", LOG_WARNING, WARN_NO_SHUTDOWN},
    {"valkey %w crashed by signal", LOG_CRASHED, 0},
};
#define PATTERN_COUNT (sizeof(patterns) / sizeof(patterns[0]))

static size_t word_length(const char *s)
{
	return strcspn(s, " \t\r\"'`,)|");
}

/* Servers print an IPv6 address with or without brackets. Returns the end, or NULL. */
static const char *parse_address(const char *s, char out[static ENDPOINT_TEXT_BYTES])
{
	size_t len = word_length(s), port_at = len, brackets = s[0] == '[';
	struct endpoint addr;
	int64_t port;

	while (port_at > 0 && s[port_at - 1] != ':')
		port_at--;
	if (port_at < 2 + 2 * brackets ||
	    !number_parse(s + port_at, strspn(s + port_at, DIGITS), 1, UINT16_MAX, &port) ||
	    !endpoint_set(&addr, s + brackets, port_at - 1 - 2 * brackets, port))
		return NULL;
	endpoint_format(&addr, out);
	return s + len;
}

static bool copy_id(const char *s, struct log_message *out)
{
	if (strspn(s, HEX) != ID_BYTES - 1)
		return false;
	memcpy(out->id, s, ID_BYTES - 1);
	out->id[ID_BYTES - 1] = '\0';
	return true;
}

static const char *parse_id(const char *s, struct log_message *out)
{
	const char *close;

	if (!copy_id(s, out))
		return NULL;
	s += ID_BYTES - 1;
	close = s[0] == ' ' && s[1] == '(' ? strchr(s, ')') : NULL;
	if (!close)
		return s;
	parse_address(s + 2, out->addr);
	return close + 1;
}

/* `pattern` is just after the percent sign. Returns the end of the value, or NULL. */
static const char *parse_value(const char *pattern, const char *s, struct log_message *out)
{
	size_t len;

	switch (pattern[0]) {
	case 'w':
		return strchr(s, ' ');
	case 'i':
		return parse_id(s, out);
	case 'a':
		return parse_address(s, out->addr);
	case 'n':
	case 'q':
		len = strspn(s, DIGITS);
		return number_parse(s, len, 0, INT64_MAX / 1024,
				    pattern[0] == 'n' ? &out->entry.number : &out->entry.quorum)
			   ? s + len
			   : NULL;
	case 'h':
		len = strspn(s, HEX ".:");
		text_clean(out->name, sizeof(out->name), s, len);
		return s + len;
	default:
		return memmem(s, strlen(s), pattern + 1, strcspn(pattern + 1, "%"));
	}
}

static bool matches(const char *pattern, const char *s, struct log_message *out)
{
	out->id[0] = out->addr[0] = '\0';
	for (; *pattern && s; pattern++) {
		if (*pattern == '%')
			s = parse_value(++pattern, s, out);
		else if (*pattern != *s++)
			return false;
	}
	return s != NULL;
}

static int sort_key(const char *s)
{
	return s[0] ? (unsigned char)s[0] << 8 | (unsigned char)s[1] : 0;
}

static enum log_kind find_pattern(const char *text, struct log_message *out)
{
	size_t low = 0, high = PATTERN_COUNT;
	int key = sort_key(text);

	while (low < high) {
		size_t middle = (low + high) / 2;

		if (sort_key(patterns[middle].text) < key)
			low = middle + 1;
		else
			high = middle;
	}
	for (; low < PATTERN_COUNT && sort_key(patterns[low].text) == key; low++)
		if (matches(patterns[low].text, text, out)) {
			out->entry.warning = patterns[low].warning;
			return patterns[low].kind;
		}
	return LOG_NONE;
}

const char *log_message_reason(const char *text)
{
	static const char *const reasons[][2] = {
	    {"No space left on device", NULL},
	    {"Disk quota exceeded", NULL},
	    {"File too large", NULL},
	    {"Read-only file system", NULL},
	    {"Input/output error", NULL},
	    {"Permission denied", NULL},
	    {"Operation not permitted", NULL},
	    {"No such file or directory", NULL},
	    {"Is a directory", NULL},
	    {"resource busy", "Device or resource busy"},
	    {"Cannot allocate memory", NULL},
	    {"Out of memory", NULL},
	    {"Too many open files", NULL},
	    {"Address already in use", NULL},
	    {"No route to host", NULL},
	    {"Host is unreachable", NULL},
	    {"Network is unreachable", NULL},
	    {"Connection refused", NULL},
	    {"Connection timed out", NULL},
	    {"Connection reset by peer", NULL},
	    {"Name or service not known", NULL},
	    {"Could not resolve hostname", NULL},
	    {"Host key verification failed", NULL},
	    {"command not found", NULL},
	    {"a password is required", NULL},
	    {"insufficient permissions", NULL},
	    {"No such container", NULL},
	    {"(NotFound)", "not found"},
	    {"(Forbidden)", "forbidden"},
	    {"(Unauthorized)", "unauthorized"},
	    {"certificate verify failed", NULL},
	    {"SSL routines", "TLS error"},
	    {"WRONGPASS", "wrong password"},
	    {"invalid password", "wrong password"},
	    {"NOAUTH", "password required"},
	    {"without any password", "the master has no password"},
	    {"no password is set", "the master has no password"},
	    {"NOPERM", "missing ACL permission"},
	    {"DENIED", "protected mode"},
	    {"MISCONF", "the master cannot save"},
	    {"LOADING", "it is loading its data"},
	    {"NOMASTERLINK", "it is a disconnected replica itself"},
	    {"max number of clients", "maxclients is reached"},
	    {"unknown command", NULL},
	};

	for (size_t i = 0; i < sizeof(reasons) / sizeof(reasons[0]); i++)
		if (strstr(text, reasons[i][0]))
			return reasons[i][reasons[i][1] != NULL];
	return NULL;
}

/* Messages of the kernel, with the pid as number, and of systemd. */
static bool parse_kill(const char *text, struct log_message *out)
{
	static const struct {
		const char *text;
		enum log_warning warning;
	} kills[] = {
	    {"%*Killed process %n", WARN_OOM_KILL},
	    {"%*.service: Failed with result 'oom-kill'", WARN_OOM_KILL},
	    {"%*.service: %w process exited, code=killed, status=9/", WARN_SIGKILL},
	    {"%*.service: %w process exited, code=killed", WARN_SIGNAL},
	    {"%*.service: %w process exited, code=dumped", WARN_SIGNAL},
	    {"%*.service: %w process exited, code=exited, status=1/", WARN_UNIT_FAILED},
	    {"%*.service%* timed out. ", WARN_UNIT_TIMEOUT},
	    {"%*.service: Watchdog timeout", WARN_UNIT_TIMEOUT},
	    {"%*.service: Start request repeated too quickly", WARN_START_LIMIT},
	};

	if ((!strstr(text, "redis") && !strstr(text, "valkey")) || strstr(text, "exporter") ||
	    strstr(text, "-cli") || strstr(text, "ontrol process"))
		return false;
	for (size_t i = 0; i < sizeof(kills) / sizeof(kills[0]); i++)
		if (matches(kills[i].text, text, out)) {
			out->entry.kind = LOG_WARNING;
			out->entry.warning = kills[i].warning;
			out->entry.about = strstr(text, "sentinel") ? ROLE_SENTINEL : ROLE_UNKNOWN;
			return true;
		}
	return false;
}

/* A role change is logged with the CLIENT LIST line of the client that requested it.
 * Before Redis 3.0 it is not, and the client may have been a Sentinel. */
static void parse_client(const char *text, struct log_message *out)
{
	const char *local = strstr(text, " laddr=");

	if (local)
		parse_address(local + strlen(" laddr="), out->self);
	out->entry.number = strstr(text, " name=sentinel-") || strstr(text, " cmd=exec") ||
			    strstr(text, "(user request)");
	out->entry.is_anonymous = strstr(text, " name=*redacted*") && strstr(text, "(user request");
}

/* --- Sentinel events -------------------------------------------------------------------------- */

static bool copy_instance(const struct sentinel_message *msg, struct log_message *out)
{
	bool is_switch = out->entry.event == EVENT_SWITCH_MASTER;
	int64_t n[EVENT_NUMBERS] = {0};

	if (!endpoint_is_set(&msg->addr))
		return false;
	endpoint_format(&msg->addr, out->addr);
	endpoint_format(is_switch ? &msg->new_master : &msg->master, out->master);
	memcpy(out->name, msg->master_name, sizeof(out->name));
	out->entry.about = strcmp(msg->instance_type, "slave") == 0      ? ROLE_REPLICA
			   : strcmp(msg->instance_type, "sentinel") == 0 ? ROLE_SENTINEL
									 : ROLE_MASTER;
	if (out->entry.about == ROLE_SENTINEL)
		copy_id(msg->name, out);
	if (out->entry.event == EVENT_ODOWN && msg->detail[0] == '#')
		event_read_quorum(msg->detail + 1, n);
	out->entry.number = n[ODOWN_AGREE];
	out->entry.quorum = n[ODOWN_NEEDED];
	/* A master's name has no space, so this line has run into other text. */
	return !strchr(out->name, ' ');
}

static bool parse_sentinel_event(const char *text, struct log_message *out)
{
	size_t name_len = strcspn(text, " "), len = strcspn(text, "\"");
	struct sentinel_message msg;

	while (len > 0 && strchr(" \t\r,'`|", text[len - 1]))
		len--;
	if (len <= name_len)
		return false;
	sentinel_message_parse(&msg, text, name_len, text + name_len + 1, len - name_len - 1);
	out->entry.kind = LOG_SENTINEL_EVENT;
	out->entry.event = event_kind_find(msg.channel);
	switch (out->entry.event) {
	case EVENT_UNKNOWN:
	case EVENT_SET: /* its value can be a password */
		return false;
	case EVENT_TILT:
	case EVENT_TILT_OVER:
		return true;
	case EVENT_NEW_EPOCH:
	case EVENT_VOTE_FOR_LEADER:
		copy_id(msg.run_id, out);
		out->entry.number = msg.epoch;
		return msg.epoch != FACT_UNKNOWN;
	default:
		return event_kind_info(out->entry.event)->origin == ORIGIN_SENTINEL &&
		       copy_instance(&msg, out);
	}
}

bool log_message_parse(const struct log_line *line, struct log_message *out)
{
	const char *text = line->message;

	out->entry = (struct log_entry){.id = out->id,
					.name = out->name,
					.addr = out->addr,
					.master = out->master,
					.self = out->self};
	out->id[0] = out->name[0] = out->addr[0] = out->master[0] = out->self[0] = '\0';
	if (text[0] == '+' || text[0] == '-')
		return parse_sentinel_event(text, out);
	if (line->is_syslog && parse_kill(text, out))
		return true;
	out->entry.kind = find_pattern(text, out);
	if (out->entry.kind == LOG_SYNCED)
		out->entry.number = text[0] == 'S';
	if (out->entry.kind == LOG_FAIL_OVER)
		out->entry.number = strstr(text, "nobody is serving its slots") != NULL;
	if (out->entry.kind == LOG_WARNING)
		out->entry.reason = log_message_reason(text);
	if ((line->role == ROLE_SENTINEL || (line->role == ROLE_UNKNOWN && !line->is_child)) &&
	    out->entry.kind == LOG_NONE && matches("%w voted for %i %n", text, out)) {
		out->entry.kind = LOG_PEER_VOTE;
		out->entry.quorum =
		    (int64_t)crc32(0, (const Bytef *)text, (uInt)strcspn(text, " "));
	}
	if (out->entry.kind == LOG_PROMOTED || out->entry.kind == LOG_REPLICAOF ||
	    out->entry.kind == LOG_REQUESTED)
		parse_client(text, out);
	return out->entry.kind != LOG_NONE;
}
