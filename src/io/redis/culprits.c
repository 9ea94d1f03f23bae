#include "config.h"

#include "io/redis/culprits.h"

#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "io/redis/client_list_parse.h"

/* Clients and entries of the log that were idle for longer have no part in what is counted now. */
#define RECENT_S    30
#define VALUE_BYTES 64

/* Only these faults can be traced to a client. */
static const char *const fault_names[] = {
    [FAULT_WRITES_TO_REPLICA] = "writes", [FAULT_WRONG_PASSWORD] = "login",
    [FAULT_NO_PASSWORD] = "anonymous",    [FAULT_FORBIDDEN] = "forbidden",
    [FAULT_READS_NOT] = "memory",         [FAULT_NO_HELLO] = "hello",
    [FAULT_PUBLISHES] = "publishes",
};
#define NAMED_FAULTS (sizeof(fault_names) / sizeof(fault_names[0]))

struct text {
	const char *at;
	size_t len;
};

/* The worst client with one fault. */
struct pick {
	int64_t weight; /* 0: there is none */
	struct text line, user, command;
};

static bool is_text(struct text t, const char *word)
{
	return t.len == strlen(word) && memcmp(t.at, word, t.len) == 0;
}

static struct text next_line(struct text *rest)
{
	const char *end = memchr(rest->at, '\n', rest->len);
	struct text line = {rest->at, end ? (size_t)(end - rest->at) : rest->len};
	size_t taken = line.len + (end ? 1 : 0);

	*rest = (struct text){rest->at + taken, rest->len - taken};
	return line;
}

static struct text field(struct text line, const char *name)
{
	size_t len = 0;
	const char *value = client_field(line.at, line.len, name, &len);

	return (struct text){value ? value : "", len};
}

/* Returns the whole part of a number; -1 if it is none. */
static int64_t number_of(struct text t)
{
	const char *point = memchr(t.at, '.', t.len);
	int64_t value;

	return number_parse(t.at, point ? (size_t)(point - t.at) : t.len, 0, INT64_MAX, &value)
		   ? value
		   : -1;
}

static void offer(struct pick *best, struct pick other)
{
	if (other.weight > best->weight)
		*best = other;
}

/* A value ends at the first byte that would end its field. */
static void add_field(struct buf *out, const char *name, struct text value)
{
	size_t len = 0;

	while (len < value.len && len < VALUE_BYTES && (unsigned char)value.at[len] > ' ')
		len++;
	buf_addstr(out, name);
	buf_add(out, value.at, len);
}

static void add_lines(struct buf *out, const struct pick picks[static FAULT_COUNT])
{
	for (size_t i = 0; i < NAMED_FAULTS; i++) {
		if (picks[i].weight == 0)
			continue;
		buf_addf(out, "fault=%s", fault_names[i]);
		add_field(out, " addr=", field(picks[i].line, "addr="));
		add_field(out, " name=", field(picks[i].line, "name="));
		add_field(out, " user=", picks[i].user);
		add_field(out, " cmd=", picks[i].command);
		if (i == FAULT_PUBLISHES)
			add_field(out, " idle=", field(picks[i].line, "idle="));
		buf_addch(out, '\n');
	}
}

/* --- CLIENT LIST --------------------------------------------------------------------------------- */

/* A plain write is surer than a script or a transaction, which may only read; of equals the latest counts. */
static int64_t weight_as_writer(struct text line, struct text command)
{
	int64_t idle_s = number_of(field(line, "idle="));

	if (idle_s < 0 || idle_s >= RECENT_S)
		return 0;
	if (command_is_write(command.at, command.len))
		return RECENT_S + RECENT_S - idle_s;
	return is_text(command, "exec") || is_text(command, "eval") ||
		       is_text(command, "evalsha") || is_text(command, "fcall")
		   ? RECENT_S - idle_s
		   : 0;
}

/* sentinel.c:sentinelSetClientName */
static bool is_of_sentinel(struct text name)
{
	static const char prefix[] = "sentinel-";

	return name.len >= sizeof(prefix) && memcmp(name.at, prefix, sizeof(prefix) - 1) == 0;
}

/* A client with a name counts more, since it is surely no Sentinel. */
static int64_t weight_as_publisher(struct text line, struct text command)
{
	int64_t idle_s = number_of(field(line, "idle="));
	struct text name = field(line, "name=");

	return idle_s >= 0 && idle_s < RECENT_S && is_text(command, "publish") &&
		       !is_of_sentinel(name)
		   ? (name.len > 0 ? RECENT_S : 0) + RECENT_S - idle_s
		   : 0;
}

/* M is the master that this server follows, S a replica; a monitor (O) is listed as one too. */
static bool is_replication(struct text flags)
{
	return (memchr(flags.at, 'M', flags.len) || memchr(flags.at, 'S', flags.len)) &&
	       !memchr(flags.at, 'O', flags.len);
}

void culprits_extract_clients(struct buf *out, const char *text, size_t len)
{
	struct pick picks[FAULT_COUNT] = {0};
	struct text rest = {text, len};
	bool has_sentinel = false, has_nameless_subscriber = false;

	while (rest.len > 0) {
		struct text line = next_line(&rest), name = field(line, "name=");
		struct pick one = {
		    .line = line, .user = field(line, "user="), .command = field(line, "cmd=")};

		if (is_replication(field(line, "flags=")))
			continue;
		one.weight = weight_as_writer(line, one.command);
		offer(&picks[FAULT_WRITES_TO_REPLICA], one);
		one.weight = weight_as_publisher(line, one.command);
		offer(&picks[FAULT_PUBLISHES], one);
		has_sentinel |= is_of_sentinel(name);
		has_nameless_subscriber |= name.len == 0 && is_text(one.command, "subscribe");
		one.weight = number_of(field(line, "omem="));
		if (one.weight >= CLIENT_UNREAD_BYTES)
			offer(&picks[FAULT_READS_NOT], one);
	}
	/* Sentinels that may not name themselves publish and subscribe as any client does. */
	if (has_nameless_subscriber && !has_sentinel && picks[FAULT_PUBLISHES].weight <= RECENT_S)
		picks[FAULT_PUBLISHES].weight = 0;
	add_lines(out, picks);
}

/* --- ACL LOG ------------------------------------------------------------------------------------- */

static struct text text_in(const struct reply *entry, const char *name)
{
	const struct reply *value = reply_value(entry, name);

	return value && value->str ? (struct text){value->str, value->len} : (struct text){"", 0};
}

static void offer_entry(struct pick picks[static FAULT_COUNT], const struct reply *entry)
{
	const struct reply *count = reply_value(entry, "count");
	struct text reason = text_in(entry, "reason"), object = text_in(entry, "object");
	struct pick one = {.line = text_in(entry, "client-info"), .user = {"", 0}};
	int64_t age_s = number_of(text_in(entry, "age-seconds"));

	if (!count || count->type != REPLY_INTEGER || age_s < 0 || age_s >= RECENT_S)
		return;
	one.weight = count->integer;
	one.command = is_text(reason, "command") ? object : field(one.line, "cmd=");
	/* The name of a refused login may be a password that was typed in its place. */
	if (is_text(reason, "auth")) {
		offer(&picks[FAULT_WRONG_PASSWORD], one);
		return;
	}
	one.user = text_in(entry, "username");
	if (is_text(reason, "channel") && is_text(object, SENTINEL_HELLO_CHANNEL))
		offer(&picks[FAULT_NO_HELLO], one);
	else
		offer(&picks[FAULT_FORBIDDEN], one);
}

void culprits_extract_acl_log(struct buf *out, const struct reply *log)
{
	struct pick picks[FAULT_COUNT] = {0};

	for (size_t i = 0; i < log->element_count; i++)
		offer_entry(picks, log->elements[i]);
	add_lines(out, picks);
}

/* --- what was picked ----------------------------------------------------------------------------- */

static void take(char *out, size_t size, struct text value)
{
	text_clean(out, size, value.at, value.len);
}

void culprits_parse(struct culprits_facts *out, const char *text, size_t len)
{
	struct text rest = {text, len};

	out->count = 0;
	while (rest.len > 0 && out->count < FAULT_COUNT) {
		struct text line = next_line(&rest);
		struct culprit *c = &out->items[out->count];
		int64_t idle_s = number_of(field(line, "idle="));
		size_t fault = 0;

		while (fault < NAMED_FAULTS &&
		       !(fault_names[fault] && is_text(field(line, "fault="), fault_names[fault])))
			fault++;
		if (fault == NAMED_FAULTS)
			continue;
		c->fault = (enum client_fault)fault;
		take(c->addr, sizeof(c->addr), field(line, "addr="));
		take(c->name, sizeof(c->name), field(line, "name="));
		take(c->user, sizeof(c->user), field(line, "user="));
		take(c->command, sizeof(c->command), field(line, "cmd="));
		c->idle_s = idle_s >= 0 && idle_s < RECENT_S ? idle_s : 0;
		out->count++;
	}
}
