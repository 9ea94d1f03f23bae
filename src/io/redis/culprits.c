#include "io/redis/culprits.h"

#include <string.h>

#include "base/number.h"
#include "base/span.h"
#include "base/text.h"
#include "io/redis/client_list_parse.h"
#include "model/clients/command_traits.h"
#include "model/acl_users.h"

/* Clients idle for longer, and older ACL LOG entries, did not cause the current errors. */
#define RECENT_S         30
#define PEER_RECENT_S    3 /* a Sentinel repeats a refused command within a second */
#define VALUE_BYTES      64
#define SHORT_NAME_BYTES 3

/* Only these faults can be traced to a client. */
static const char *const fault_names[] = {
    [FAULT_WRITES_TO_REPLICA] = "writes", [FAULT_WRONG_PASSWORD] = "login",
    [FAULT_NO_PASSWORD] = "anonymous",    [FAULT_FORBIDDEN] = "forbidden",
    [FAULT_READS_NOT] = "memory",         [FAULT_NO_HELLO] = "hello",
    [FAULT_PUBLISHES] = "publishes",      [FAULT_IS_SENTINEL] = "sentinel",
    [FAULT_NO_PROMOTION] = "promotion",   [FAULT_LAST_LOGIN] = "last-login",
};
#define NAMED_FAULTS (sizeof(fault_names) / sizeof(fault_names[0]))

/* The most likely client for one kind of fault. */
struct suspect {
	int64_t weight; /* 0: no client was found */
	struct span line, user, command;
};

static struct span field(struct span line, const char *name)
{
	struct span value = client_field(line, name);

	return value.at ? value : (struct span){"", 0};
}

/* Returns the integer part of a number, or -1 if the text is not a number. */
static int64_t number_of(struct span t)
{
	const char *point = memchr(t.at, '.', t.len);
	int64_t value;

	return number_parse(t.at, point ? (size_t)(point - t.at) : t.len, 0, INT64_MAX, &value)
		   ? value
		   : -1;
}

static void keep_worst(struct suspect *best, struct suspect other)
{
	if (other.weight > best->weight)
		*best = other;
}

/* Cuts the value at the first space or control character, so that it stays one field. */
static void add_field(struct buf *out, const char *name, struct span value)
{
	size_t len = 0;

	while (len < value.len && len < VALUE_BYTES && (unsigned char)value.at[len] > ' ')
		len++;
	buf_addstr(out, name);
	buf_add(out, value.at, len);
}

static void add_lines(struct buf *out, const struct suspect suspects[static FAULT_COUNT])
{
	for (size_t i = 0; i < NAMED_FAULTS; i++) {
		if (suspects[i].weight == 0)
			continue;
		buf_addf(out, "fault=%s", fault_names[i]);
		add_field(out, " addr=", field(suspects[i].line, "addr="));
		add_field(out, " name=", field(suspects[i].line, "name="));
		add_field(out, " user=", suspects[i].user);
		add_field(out, " cmd=", suspects[i].command);
		if (i == FAULT_PUBLISHES)
			add_field(out, " idle=", field(suspects[i].line, "idle="));
		buf_addch(out, '\n');
	}
}

/* --- CLIENT LIST ------------------------------------------------------------------------------ */

/* A write command outranks a script or transaction, which might only read. Among equals, the most
 * recently active client wins. */
static int64_t weight_as_writer(const struct node *server, struct span line, struct span command)
{
	int64_t idle_s = number_of(field(line, "idle="));

	if (idle_s < 0 || idle_s >= RECENT_S)
		return 0;
	if (command_traits_of(server, command).writes)
		return RECENT_S + RECENT_S - idle_s;
	return span_is(command, "exec") || span_is(command, "eval") ||
		       span_is(command, "evalsha") || span_is(command, "fcall")
		   ? RECENT_S - idle_s
		   : 0;
}

/* Sentinels name their connections "sentinel-...": see sentinel.c:sentinelSetClientName. */
static bool is_sentinel_name(struct span name)
{
	static const char prefix[] = "sentinel-";

	return name.len >= sizeof(prefix) && memcmp(name.at, prefix, sizeof(prefix) - 1) == 0;
}

/* A named client ranks higher, because an unnamed client could be a Sentinel. */
static int64_t weight_as_publisher(struct span line, struct span command)
{
	int64_t idle_s = number_of(field(line, "idle="));
	struct span name = field(line, "name=");

	return idle_s >= 0 && idle_s < RECENT_S && span_is(command, "publish") &&
		       !is_sentinel_name(name)
		   ? (name.len > 0 ? RECENT_S : 0) + RECENT_S - idle_s
		   : 0;
}

/* Flag M is this server's master, and S a replica. A MONITOR client (O) can have S too. */
static bool is_replication(struct span flags)
{
	return (memchr(flags.at, 'M', flags.len) || memchr(flags.at, 'S', flags.len)) &&
	       !memchr(flags.at, 'O', flags.len);
}

void culprits_extract_clients(struct buf *out, const struct node *server, const char *text,
			      size_t len)
{
	struct suspect suspects[FAULT_COUNT] = {0};
	struct span rest = {text, len};
	bool has_sentinel = false, has_nameless_subscriber = false;

	while (rest.len > 0) {
		struct span line = span_cut(&rest, '\n'), name = field(line, "name=");
		struct suspect candidate = {
		    .line = line, .user = field(line, "user="), .command = field(line, "cmd=")};

		if (is_replication(field(line, "flags=")))
			continue;
		candidate.weight = weight_as_writer(server, line, candidate.command);
		keep_worst(&suspects[FAULT_WRITES_TO_REPLICA], candidate);
		candidate.weight = weight_as_publisher(line, candidate.command);
		keep_worst(&suspects[FAULT_PUBLISHES], candidate);
		has_sentinel |= is_sentinel_name(name);
		candidate.weight = is_sentinel_name(name) && candidate.user.len > 0;
		keep_worst(&suspects[FAULT_IS_SENTINEL], candidate);
		has_nameless_subscriber |= name.len == 0 && span_is(candidate.command, "subscribe");
		candidate.weight = number_of(field(line, "omem="));
		if (candidate.weight >= CLIENT_UNREAD_BYTES)
			keep_worst(&suspects[FAULT_READS_NOT], candidate);
	}
	/* Ignore an unnamed publisher that may be a Sentinel whose ACL forbids CLIENT SETNAME. */
	if (has_nameless_subscriber && !has_sentinel &&
	    suspects[FAULT_PUBLISHES].weight <= RECENT_S)
		suspects[FAULT_PUBLISHES].weight = 0;
	add_lines(out, suspects);
}

/* --- ACL LOG ---------------------------------------------------------------------------------- */

static struct span text_in(const struct reply *entry, const char *name)
{
	const struct reply *value = reply_value(entry, name);

	return value && value->str ? (struct span){value->str, value->len} : (struct span){"", 0};
}

/* The user of a failed login may be a misplaced password. So it is kept only if a server has such a
 * user, or if it is too short for a password. */
static struct span login_name(struct span user, const char *known_users)
{
	char name[SETTING_VALUE_BYTES];

	text_clean(name, sizeof(name), user.at, user.len);
	if (!known_users[0] || user.len >= sizeof(((struct culprit *)0)->user))
		return (struct span){"", 0};
	return user.len <= SHORT_NAME_BYTES || acl_users_contain(known_users, name)
		   ? user
		   : (struct span){UNNAMED_USER, 1};
}

static void rank_log_entry(struct suspect suspects[static FAULT_COUNT], const struct reply *entry,
			   const char *known_users)
{
	const struct reply *count = reply_value(entry, "count");
	struct span reason = text_in(entry, "reason"), object = text_in(entry, "object");
	struct suspect candidate = {.line = text_in(entry, "client-info"), .user = {"", 0}};
	int64_t age_s = number_of(text_in(entry, "age-seconds"));

	/* Sentinels retry a failed promotion only after minutes. */
	if (span_is(reason, "command") && span_is(text_in(entry, "context"), "multi") &&
	    is_sentinel_name(field(candidate.line, "name=")))
		keep_worst(&suspects[FAULT_NO_PROMOTION],
			   (struct suspect){1, candidate.line, text_in(entry, "username"), object});
	if (!count || count->type != REPLY_INTEGER || age_s < 0 || age_s >= RECENT_S)
		return;
	candidate.weight = count->integer;
	candidate.command = span_is(reason, "command") ? object : field(candidate.line, "cmd=");
	if (span_is(reason, "auth")) {
		candidate.user = login_name(text_in(entry, "username"), known_users);
		keep_worst(&suspects[FAULT_WRONG_PASSWORD], candidate);
		return;
	}
	candidate.user = text_in(entry, "username");
	if (span_is(reason, "channel") && span_is(object, SENTINEL_HELLO_CHANNEL))
		keep_worst(&suspects[FAULT_NO_HELLO], candidate);
	else
		keep_worst(&suspects[FAULT_FORBIDDEN], candidate);
}

/* The log starts with its newest entry, and a repeated failure moves its entry there. */
static void add_last_login(struct buf *out, const struct reply *log)
{
	for (size_t i = 0; i < log->element_count; i++) {
		if (!span_is(text_in(log->elements[i], "reason"), "auth"))
			continue;
		int64_t age_s = number_of(text_in(log->elements[i], "age-seconds"));

		if (age_s >= 0)
			buf_addf(out, "fault=%s idle=%d\n", fault_names[FAULT_LAST_LOGIN],
				 age_s < RECENT_S ? (int)age_s : RECENT_S - 1);
		return;
	}
}

void culprits_extract_acl_log(struct buf *out, const struct reply *log, const char *known_users)
{
	struct suspect suspects[FAULT_COUNT] = {0};

	for (size_t i = 0; i < log->element_count; i++)
		rank_log_entry(suspects, log->elements[i], known_users);
	add_lines(out, suspects);
	add_last_login(out, log);
}

/* Only Sentinels send these commands to a Sentinel. Their connections may have no name. */
static bool is_peer_command(struct span command)
{
	return span_is(command, "publish") || span_is(command, "sentinel|is-master-down-by-addr");
}

void culprits_extract_refused_peer(struct buf *out, const struct reply *log)
{
	struct suspect suspects[FAULT_COUNT] = {0};

	for (size_t i = 0; i < log->element_count; i++) {
		const struct reply *entry = log->elements[i];
		struct suspect peer = {1, text_in(entry, "client-info"), text_in(entry, "username"),
				       text_in(entry, "object")};
		int64_t age_s = number_of(text_in(entry, "age-seconds"));

		if (span_is(text_in(entry, "reason"), "command") && is_peer_command(peer.command) &&
		    age_s >= 0 && age_s < PEER_RECENT_S)
			keep_worst(&suspects[FAULT_NO_HELLO], peer);
	}
	add_lines(out, suspects);
}

/* --- parsing the extracted lines -------------------------------------------------------------- */

void culprits_parse(struct culprits_facts *out, const char *text, size_t len)
{
	struct span rest = {text, len};

	out->count = 0;
	while (rest.len > 0 && out->count < FAULT_COUNT) {
		struct span line = span_cut(&rest, '\n');
		struct culprit *c = &out->items[out->count];
		int64_t idle_s = number_of(field(line, "idle="));
		size_t fault = 0;

		while (fault < NAMED_FAULTS &&
		       !(fault_names[fault] && span_is(field(line, "fault="), fault_names[fault])))
			fault++;
		if (fault == NAMED_FAULTS)
			continue;
		c->fault = (enum client_fault)fault;
		text_clean(c->addr, sizeof(c->addr), field(line, "addr=").at,
			   field(line, "addr=").len);
		text_clean(c->name, sizeof(c->name), field(line, "name=").at,
			   field(line, "name=").len);
		text_clean(c->user, sizeof(c->user), field(line, "user=").at,
			   field(line, "user=").len);
		text_clean(c->command, sizeof(c->command), field(line, "cmd=").at,
			   field(line, "cmd=").len);
		c->idle_s = idle_s >= 0 && idle_s < RECENT_S ? idle_s : 0;
		out->count++;
	}
}
