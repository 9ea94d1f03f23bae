#include "config.h"

#include "io/logs/log_message.h"

#include <string.h>
#include <strings.h>

#include "base/number.h"
#include "base/text.h"
#include "io/redis/sentinel.h"

#define DIGITS "0123456789"
#define HEX    DIGITS "abcdef"

/*
 * A pattern matches the start of a message. The table is sorted by the first character.
 *   %w  any word, such as "master" or "primary"     %n  number
 *   %i  id, optionally with " (NAME or ADDRESS)"    %a  addr
 *   %h  a host, as name                             %*  text up to the next literal part
 */
static const struct pattern {
	const char *text;
	enum log_kind kind;
} patterns[] = {
    {"=== ASSERTION FAILED", LOG_CRASHED},
    {"Clear FAIL state for node %i", LOG_FAIL_OVER},
    {"Cluster state changed: fail", LOG_CLUSTER_DOWN},
    {"Cluster state changed: ok", LOG_CLUSTER_UP},
    {"Configuration change detected. Reconfiguring myself as a replica of %i", LOG_NEW_MASTER},
    {"Configuration change detected. Reconfiguring myself as a replica of node %i", LOG_NEW_MASTER},
    {"Connecting to %w %a", LOG_CONNECTING},
    {"Connection with %w lost", LOG_MASTER_LOST},
    {"Currently unable to failover: Disconnected from %w for longer", LOG_TOO_STALE},
    {"Currently unable to failover: Failover attempt expired", LOG_ELECTION_EXPIRED},
    {"Error condition on socket for SYNC: Connection refused", LOG_REFUSED},
    {"Errors trying to shut down the server", LOG_SHUTDOWN_FAILED},
    {"Executing user requested FAILOVER", LOG_REQUESTED},
    {"FAIL message received from %* about %i", LOG_FAIL},
    {"FAILOVER requested to %a", LOG_YIELD},
    {"FAILOVER requested to any replica", LOG_YIELD},
    {"FAILOVER to %a time out exceeded", LOG_YIELD},
    {"FAILOVER to %* aborted", LOG_YIELD_ABORTED},
    {"Failover auth granted to %i for epoch %n", LOG_VOTE},
    {"Failover election won", LOG_ELECTED},
    {"Failover target %a is synced", LOG_YIELD},
    {"Forced failover %w request accepted", LOG_REQUESTED},
    {"Full resync from %w %i", LOG_FULL_SYNC},
    {"Full resync requested by %w %a", LOG_SERVES_FULL},
    {"Guru Meditation", LOG_CRASHED},
    {"IP address for this node updated to %h", LOG_OWN_HOST},
    {"MASTER %w %w sync: Finished with success", LOG_SYNCED},
    {"MASTER MODE enabled", LOG_PROMOTED},
    {"Manual failover requested by %w %i", LOG_HANDOVER},
    {"Manual failover timed out", LOG_REQUEST_EXPIRED},
    {"Manual failover user request accepted", LOG_REQUESTED},
    {"Marking node %i as failing", LOG_FAIL},
    {"Master replication ID changed to %i", LOG_MASTER_ID},
    {"NODE %i possibly failing", LOG_PFAIL},
    {"No cluster configuration found, I'm %i", LOG_OWN_ID},
    {"Node configuration loaded, I'm %i", LOG_OWN_ID},
    {"PRIMARY %w %w sync: Finished with success", LOG_SYNCED},
    {"PRIMARY MODE enabled", LOG_PROMOTED},
    {"Partial resynchronization not accepted: %* asked for '%i", LOG_SERVES_FULL},
    {"Partial resynchronization not accepted: Requested offset %* was %n", LOG_SERVES_FULL},
    {"Partial resynchronization not possible", LOG_SYNC_REQUEST},
    {"Partial resynchronization request from %a accepted%* offset %n", LOG_SERVES_PARTIAL},
    {"Primary replication ID changed to %i", LOG_MASTER_ID},
    {"REPLICAOF %a enabled", LOG_REPLICAOF},
    {"Reconnecting to %w %a", LOG_CONNECTING},
    {"Redis %w crashed by signal", LOG_CRASHED},
    {"Redis is now ready to exit", LOG_EXITED},
    {"Replica %a asks for synchronization", LOG_REPLICA_ASKS},
    {"Replication backlog created, my new replication IDs are '%i", LOG_OWN_REPLID},
    {"Running mode=%w port=%n", LOG_PORT},
    {"SIGTERM received but errors trying to shut down", LOG_SHUTDOWN_FAILED},
    {"SLAVE OF %a enabled", LOG_REPLICAOF},
    {"Sentinel %w is %i", LOG_STARTED},
    {"Sentinel is now ready to exit", LOG_EXITED},
    {"Server initialized", LOG_STARTED},
    {"Server started, ", LOG_STARTED},
    {"Setting secondary replication ID to %* New replication ID is %i", LOG_OWN_REPLID},
    {"Slave %a asks for synchronization", LOG_REPLICA_ASKS},
    {"Starting a failover election for epoch %n", LOG_ELECTION},
    {"Successful partial resynchronization with", LOG_SYNCED},
    {"Taking %* (user request", LOG_TAKEOVER},
    {"Trying a partial resynchronization (request %i:%n", LOG_SYNC_REQUEST},
    {"Unable to partial resync with %w %a", LOG_SERVES_FULL},
    {"User requested shutdown", LOG_SHUTDOWN},
    {"Valkey %w crashed by signal", LOG_CRASHED},
    {"Valkey is now ready to exit", LOG_EXITED},
    {"valkey %w crashed by signal", LOG_CRASHED},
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
		len = strspn(s, DIGITS);
		return number_parse(s, len, 0, INT64_MAX, &out->entry.number) ? s + len : NULL;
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

static enum log_kind find_pattern(const char *text, struct log_message *out)
{
	size_t low = 0, high = PATTERN_COUNT;

	while (low < high) {
		size_t middle = (low + high) / 2;

		if (patterns[middle].text[0] < text[0])
			low = middle + 1;
		else
			high = middle;
	}
	for (; low < PATTERN_COUNT && patterns[low].text[0] == text[0]; low++)
		if (matches(patterns[low].text, text, out))
			return patterns[low].kind;
	return LOG_NONE;
}

/* A role change is logged with the CLIENT LIST line of the client that requested it. */
static void parse_client(const char *text, struct log_message *out)
{
	const char *local = strstr(text, " laddr=");

	if (local)
		parse_address(local + strlen(" laddr="), out->self);
	out->entry.number = strstr(text, " name=sentinel-") || strstr(text, " cmd=exec");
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

bool log_message_parse(const char *text, struct log_message *out)
{
	out->entry = (struct log_entry){.id = out->id,
					.name = out->name,
					.addr = out->addr,
					.master = out->master,
					.self = out->self};
	out->id[0] = out->name[0] = out->addr[0] = out->master[0] = out->self[0] = '\0';
	if (text[0] == '+' || text[0] == '-')
		return parse_sentinel_event(text, out);
	out->entry.kind = find_pattern(text, out);
	if (out->entry.kind == LOG_PROMOTED || out->entry.kind == LOG_REPLICAOF ||
	    out->entry.kind == LOG_REQUESTED)
		parse_client(text, out);
	return out->entry.kind != LOG_NONE;
}
