#include "io/redis/info.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "model/lost_writes/stream_readers.h"
#include "io/redis/field.h"

/* A line of 40 bytes becomes a struct of 300: more than any master has, and 1 MB. */
#define REPLICAS_MAX 4096

enum special {
	SPECIAL_VERSION, SPECIAL_VALKEY_VERSION, SPECIAL_MODE, SPECIAL_CLUSTER_ENABLED, SPECIAL_ROLE,
	SPECIAL_MASTER_HOST, SPECIAL_MASTER_PORT, SPECIAL_MASTER_LINK, SPECIAL_SHUTDOWN,
	SPECIAL_CONFIG_FILE, SPECIAL_MODULE, SPECIAL_DRAGONFLY, SPECIAL_KVROCKS, SPECIAL_ENTERPRISE, SPECIAL_UPSTASH,
	SPECIAL_BUILD_ID,
	SPECIAL_ERRORS, /* and more: where the count goes */
};

static const struct field fields[] = {
#define X(kind, member, name) FIELD_MEMBER(info_facts, name, FIELD_##kind, member),
	INFO_NUMBERS(X)
#undef X
#define X(member, name) FIELD_MEMBER(info_facts, name, FIELD_RATIO, member),
	INFO_RATIOS(X)
#undef X
#define X(kind, member, bytes, name) FIELD_MEMBER(info_facts, name, FIELD_##kind, member),
	INFO_TEXTS(X)
#undef X
	{ "redis_version", FIELD_SPECIAL, SPECIAL_VERSION, 0 },
	{ "valkey_version", FIELD_SPECIAL, SPECIAL_VALKEY_VERSION, 0 },
	{ "dragonfly_version", FIELD_SPECIAL, SPECIAL_DRAGONFLY, 0 },
	{ "kvrocks_version", FIELD_SPECIAL, SPECIAL_KVROCKS, 0 },
	{ "rlec_version", FIELD_SPECIAL, SPECIAL_ENTERPRISE, 0 },
	{ "redis_build_id", FIELD_SPECIAL, SPECIAL_BUILD_ID, 0 },
	{ "upstash_version", FIELD_SPECIAL, SPECIAL_UPSTASH, 0 },
	{ "module", FIELD_SPECIAL, SPECIAL_MODULE, 0 },
	{ "redis_mode", FIELD_SPECIAL, SPECIAL_MODE, 0 },
	{ "server_mode", FIELD_SPECIAL, SPECIAL_MODE, 0 },
	{ "cluster_enabled", FIELD_SPECIAL, SPECIAL_CLUSTER_ENABLED, 0 },
	{ "config_file", FIELD_SPECIAL, SPECIAL_CONFIG_FILE, 0 },
	{ "role", FIELD_SPECIAL, SPECIAL_ROLE, 0 },
	{ "master_host", FIELD_SPECIAL, SPECIAL_MASTER_HOST, 0 },
	{ "master_port", FIELD_SPECIAL, SPECIAL_MASTER_PORT, 0 },
	{ "master_link_status", FIELD_SPECIAL, SPECIAL_MASTER_LINK, 0 },
	{ "shutdown_in_milliseconds", FIELD_SPECIAL, SPECIAL_SHUTDOWN, 0 },
#define X(kind, member, word)                                                                      \
	{ "errorstat_" word, FIELD_SPECIAL,                                                        \
	  SPECIAL_ERRORS + offsetof(struct info_facts, member), 0 },
	INFO_ERRORS(X)
#undef X
};

static struct field_table table = FIELD_TABLE(fields);

/* Lines come in the same order each time: the name that followed another one is tried first, so
 * that most lines cost one comparison. Names that a hostile server makes up fill the memory and
 * cost no more than the look-up that is saved by it. */
#define LINES_MAX      400
#define LINE_BUCKETS   1024
#define LINE_KEY_BYTES 44

struct line {
	const struct field *field; /* NULL: not wanted */
	struct line *next;         /* what followed it last; NULL: nothing yet */
	uint16_t chain;
	uint8_t key_len;
	char key[LINE_KEY_BYTES + 1]; /* with its colon */
};

/* Number 0 is the start of the text. */
static struct line lines[LINES_MAX];
static uint16_t line_count = 1, line_buckets[LINE_BUCKETS];

/* What comes in several lines and is put together at the end. */
struct info_parse {
	struct info_facts *out;
	const char *master_host;
	size_t master_host_len;
	int64_t master_port;
	bool cluster_enabled;
	bool any;
	struct line *before;
};

static void parse_version(struct info_facts *out, const char *value, size_t len, bool valkey)
{
	/* Valkey also says redis_version, 7.2.4 for ever. */
	if (out->valkey && !valkey)
		return;
	out->valkey = valkey;
	text_clean(out->version, sizeof(out->version), value, len);
}

static enum server_mode parse_mode(const char *value, size_t len)
{
	if (text_is(value, len, "standalone"))
		return MODE_STANDALONE;
	if (text_is(value, len, "cluster"))
		return MODE_CLUSTER;
	return text_is(value, len, "sentinel") ? MODE_SENTINEL : MODE_UNKNOWN;
}

enum role info_parse_role(const char *value, size_t len)
{
	if (text_is(value, len, "master") || text_is(value, len, "primary"))
		return ROLE_MASTER;
	if (text_is(value, len, "slave") || text_is(value, len, "replica"))
		return ROLE_REPLICA;
	return text_is(value, len, "sentinel") ? ROLE_SENTINEL : ROLE_UNKNOWN;
}

/* Dragonfly writes "df-v1.27.1". */
static void parse_program(struct info_facts *out, enum program program, const char *value, size_t len)
{
	size_t prefix = len > 4 && memcmp(value, "df-v", 4) == 0 ? 4 : 0;

	out->program = program;
	text_clean(out->program_version, sizeof(out->program_version), value + prefix, len - prefix);
}

static void module_line(struct info_facts *out, const char *s, size_t len);

static void parse_special(struct info_parse *p, unsigned special, const char *value, size_t len)
{
	switch ((enum special)special) {
	case SPECIAL_VERSION:
	case SPECIAL_VALKEY_VERSION:
		parse_version(p->out, value, len, special == SPECIAL_VALKEY_VERSION);
		break;
	case SPECIAL_MODE:
		p->out->mode = parse_mode(value, len);
		break;
	case SPECIAL_CLUSTER_ENABLED:
		p->cluster_enabled = text_is(value, len, "1");
		break;
	case SPECIAL_ROLE:
		p->out->is_active_replica = text_is(value, len, "active-replica");
		p->out->role = p->out->is_active_replica ? ROLE_MASTER : info_parse_role(value, len);
		break;
	case SPECIAL_MASTER_HOST:
		p->master_host = value;
		p->master_host_len = len;
		break;
	case SPECIAL_MASTER_PORT:
		number_parse(value, len, 1, UINT16_MAX, &p->master_port);
		break;
	case SPECIAL_MASTER_LINK:
		if (text_is(value, len, "up") || text_is(value, len, "down"))
			p->out->master_link_up = value[0] == 'u';
		break;
	case SPECIAL_SHUTDOWN: /* only there while it waits for replicas, with writes paused */
		snprintf(p->out->paused_reason, sizeof(p->out->paused_reason), "shutdown_in_progress");
		snprintf(p->out->paused_actions, sizeof(p->out->paused_actions), "write");
		break;
	case SPECIAL_CONFIG_FILE:
		p->out->has_config_file = len > 0;
		break;
	case SPECIAL_MODULE:
		module_line(p->out, value, len);
		break;
	case SPECIAL_DRAGONFLY:
	case SPECIAL_KVROCKS:
		parse_program(p->out, special == SPECIAL_KVROCKS ? PROGRAM_KVROCKS : PROGRAM_DRAGONFLY, value, len);
		break;
	case SPECIAL_ENTERPRISE:
	case SPECIAL_UPSTASH:
		p->out->provider = special == SPECIAL_UPSTASH ? PROVIDER_UPSTASH : PROVIDER_REDIS_ENTERPRISE;
		break;
	case SPECIAL_BUILD_ID: /* the INFO that clients get from its proxy has no rlec_version */
		if (p->out->provider == PROVIDER_NONE && text_is(value, len, "0000000000000000000000000000000000000000"))
			p->out->provider = PROVIDER_REDIS_ENTERPRISE;
		break;
	case SPECIAL_ERRORS:
		break;
	}
}

/* Takes one "key=value" off a list with commas. False at the end. */
static bool next_pair(const char **s, const char *end, const char **key, size_t *key_len,
		      const char **value, size_t *value_len)
{
	while (*s < end) {
		const char *comma = memchr(*s, ',', (size_t)(end - *s));
		const char *stop = comma ? comma : end;
		const char *equals = memchr(*s, '=', (size_t)(stop - *s));

		*key = *s;
		*s = comma ? comma + 1 : end;
		if (!equals)
			continue;
		*key_len = (size_t)(equals - *key);
		*value = equals + 1;
		*value_len = (size_t)(stop - equals - 1);
		return true;
	}
	return false;
}

/* "name=search,ver=20810,..." A list that does not fit is unknown: a part of it would show modules as missing. */
static void module_line(struct info_facts *out, const char *s, size_t len)
{
	const char *end = s + len, *key, *value;
	size_t key_len, value_len, used = strlen(out->modules);
	char name[48] = "", entry[80];
	int64_t version = 0;

	for (int i = 0; i < 2 && next_pair(&s, end, &key, &key_len, &value, &value_len); i++) {
		if (text_is(key, key_len, "name"))
			text_clean(name, sizeof(name), value, value_len);
		else if (text_is(key, key_len, "ver"))
			number_parse(value, value_len, 0, INT32_MAX, &version);
	}
	for (char *at = name; (at = strpbrk(at, " ="));)
		*at = '_';
	len = (size_t)snprintf(entry, sizeof(entry), "%s=%d ", name, (int)version);
	if (name[0] && used + len < sizeof(out->modules))
		memcpy(out->modules + used, entry, len + 1);
	else
		out->lists_modules = false;
}

#define READER_PORT 65536

static void replica_line(struct info_facts *out, const char *s, size_t len)
{
	struct info_replica r = { .offset = FACT_UNKNOWN, .lag_s = FACT_UNKNOWN, .lag_records = FACT_UNKNOWN };
	const char *end = s + len, *key, *value, *ip = NULL;
	size_t key_len, value_len, ip_len = 0;
	int64_t port = 0;

	while (next_pair(&s, end, &key, &key_len, &value, &value_len)) {
		if (text_is(key, key_len, "ip")) {
			ip = value;
			ip_len = value_len;
		} else if (text_is(key, key_len, "port")) {
			number_parse(value, value_len, 1, READER_PORT, &port);
		} else if (text_is(key, key_len, "state")) {
			text_clean(r.state, sizeof(r.state), value, value_len);
		} else if (text_is(key, key_len, "offset")) {
			number_parse(value, value_len, 0, INT64_MAX, &r.offset);
		} else if (text_is(key, key_len, "lag")) {
			number_parse(value, value_len, 0, INT64_MAX, &r.lag_s);
		}
	}
	/* A redoubt that reads along (features/lost_writes/tail.h) is nobody's replica. */
	if (port == READER_PORT) {
		out->connected_slaves -= out->connected_slaves > 0;
		if (ip)
			stream_readers_add(out, ip, ip_len);
		return;
	}
	if (!ip || out->replica_count >= REPLICAS_MAX || !endpoint_set(&r.addr, ip, ip_len, port))
		return;
	*MEM_APPEND(out->replicas, out->replica_count, out->replica_cap) = r;
}

static void add_keys(int64_t *sum, const char *value, size_t len)
{
	int64_t keys;

	if (!number_parse(value, len, 0, INT64_MAX / 2, &keys))
		return;
	if (*sum == FACT_UNKNOWN)
		*sum = 0;
	if (*sum <= INT64_MAX / 2)
		*sum += keys;
}

static void db_number(struct info_facts *out, const char *digits, size_t len)
{
	int64_t number;

	if (number_parse(digits, len, 0, INT32_MAX, &number) && number > out->last_database)
		out->last_database = number;
}

static void db_line(struct info_facts *out, const char *s, size_t len)
{
	const char *end = s + len, *key, *value;
	size_t key_len, value_len;
	int64_t ttl_ms;

	while (next_pair(&s, end, &key, &key_len, &value, &value_len)) {
		if (text_is(key, key_len, "keys"))
			add_keys(&out->keys, value, value_len);
		else if (text_is(key, key_len, "expires"))
			add_keys(&out->volatile_keys, value, value_len);
		else if (text_is(key, key_len, "avg_ttl") &&
			 number_parse(value, value_len, 0, INT64_MAX / 2, &ttl_ms) && ttl_ms > out->keys_ttl_ms)
			out->keys_ttl_ms = ttl_ms;
	}
}

/* "count=12" */
static void error_count(struct info_facts *out, size_t offset, const char *s, size_t len)
{
	const char *end = s + len, *key, *value;
	size_t key_len, value_len;
	int64_t count;

	while (next_pair(&s, end, &key, &key_len, &value, &value_len))
		if (text_is(key, key_len, "count") &&
		    number_parse(value, value_len, 0, INT64_MAX, &count))
			memcpy((char *)out + offset, &count, sizeof(count));
}

/* "slave0", "db15": a word and a number. */
static bool is_numbered(const char *key, size_t len, const char *word, size_t word_len)
{
	int64_t n;

	return len > word_len && memcmp(key, word, word_len) == 0 &&
	       number_parse(key + word_len, len - word_len, 0, INT32_MAX, &n);
}

/* False when the line is not known. Three of four lines end here: the digit is looked at first. */
static bool numbered_line(struct info_facts *out, const char *key, size_t key_len,
			  const char *value, size_t value_len)
{
	if (key_len == 0 || key[key_len - 1] < '0' || key[key_len - 1] > '9')
		return false;
	if (is_numbered(key, key_len, "slave", 5)) {
		replica_line(out, value, value_len);
	} else if (is_numbered(key, key_len, "db", 2)) {
		db_number(out, key + 2, key_len - 2);
		db_line(out, value, value_len);
	} else if (!is_numbered(key, key_len, "master", 6)) { /* a Sentinel's: SENTINEL MASTERS says more */
		return false;
	}
	return true;
}

static void errors_set(struct info_facts *out, int64_t count)
{
#define X(kind, member, word) out->member = count;
	INFO_ERRORS(X)
#undef X
}

static void section_line(struct info_parse *p, const char *line, size_t len)
{
	p->any = true;
	/* The section is there and empty when there is no key at all. */
	if (text_is(line, len, "# Keyspace") && p->out->keys == FACT_UNKNOWN)
		p->out->keys = p->out->volatile_keys = 0;
	/* An error that never happened has no line. */
	if (text_is(line, len, "# Errorstats"))
		errors_set(p->out, 0);
	if (text_is(line, len, "# Modules"))
		p->out->lists_modules = true;
	if (text_is(line, len, "# KeyDB"))
		p->out->program = PROGRAM_KEYDB;
}

static void take_value(struct info_parse *p, const struct field *f, const char *value, size_t len)
{
	p->any = true;
	if (f->kind == FIELD_SPECIAL && f->offset >= SPECIAL_ERRORS)
		error_count(p->out, f->offset - SPECIAL_ERRORS, value, len);
	else if (f->kind == FIELD_SPECIAL)
		parse_special(p, f->offset, value, len);
	else
		field_store(f, p->out, value, len);
}

static uint16_t *line_bucket(const char *key, size_t len)
{
	return &line_buckets[hash_bytes(HASH_INIT, key, len) % LINE_BUCKETS];
}

/* The number of the line with that name, learned if need be; 0 when there is no room. */
static uint16_t line_number(const char *key, size_t len, const struct field *f)
{
	uint16_t *bucket = line_bucket(key, len), i;

	for (i = *bucket; i != 0; i = lines[i].chain)
		if (lines[i].key_len == len && memcmp(lines[i].key, key, len) == 0)
			return i;
	if (line_count == LINES_MAX || len >= LINE_KEY_BYTES)
		return 0;
	i = line_count++;
	lines[i] = (struct line){ .field = f, .chain = *bucket, .key_len = (uint8_t)len };
	memcpy(lines[i].key, key, len);
	lines[i].key[len] = ':';
	*bucket = i;
	return i;
}

static void info_line(struct info_parse *p, const char *line, size_t len)
{
	const char *colon = memchr(line, ':', len);
	const struct field *f;
	size_t key_len, value_len;
	uint16_t number;

	if (len >= 2 && line[0] == '#' && line[1] == ' ') {
		section_line(p, line, len);
		return;
	}
	if (!colon)
		return;
	key_len = (size_t)(colon - line);
	value_len = len - key_len - 1;
	f = field_find(&table, line, key_len);
	if (f) {
		take_value(p, f, colon + 1, value_len);
	} else if (numbered_line(p->out, line, key_len, colon + 1, value_len)) {
		p->any = true;
		return;
	}
	number = key_len ? line_number(line, key_len, f) : 0;
	if (number != 0)
		p->before = p->before->next = &lines[number];
}

static size_t without_return(const char *line, size_t len)
{
	return len && line[len - 1] == '\r' ? len - 1 : len;
}

/* Returns where the next line begins; *len is that of the value. Most values are one digit. */
static inline const char *pass_value(const char *value, const char *end, size_t *len)
{
	const char *newline;

	*len = 1;
	if (end - value > 2 && memcmp(value + 1, "\r\n", 2) == 0 && value[0] != '\n')
		return value + 3;
	newline = memchr(value, '\n', (size_t)(end - value));
	*len = without_return(value, (size_t)((newline ? newline : end) - value));
	return newline ? newline + 1 : end;
}

/* Takes lines while they come in the order of the last time. Returns the first one that does not. */
static const char *take_expected(struct info_parse *p, const char *text, const char *end)
{
	struct line *before = p->before;

	for (struct line *l; (l = before->next); before = l) {
		const struct field *f = l->field;
		size_t key_len = l->key_len + 1u, len;
		const char *value;

		if ((size_t)(end - text) < key_len || memcmp(text, l->key, key_len) != 0)
			break;
		value = text + key_len;
		text = pass_value(value, end, &len);
		if (!f)
			continue;
		p->any = true;
		if (f->kind == FIELD_COUNT)
			number_parse(value, len, 0, INT64_MAX, (void *)((char *)p->out + f->offset));
		else
			take_value(p, f, value, len);
	}
	p->before = before;
	return text;
}

/* Offsets and lag count records (server_family.cc of Dragonfly, server.cc of Kvrocks), so they must not be read as
 * bytes or seconds. Kvrocks lists only connected replicas, without a state. */
static void convert_records(struct info_facts *out)
{
	out->applied_records = out->slave_repl_offset;
	out->master_repl_offset = out->slave_repl_offset = FACT_UNKNOWN;
	for (size_t i = 0; i < out->replica_count; i++) {
		struct info_replica *r = &out->replicas[i];

		if (!r->state[0] || strcmp(r->state, "stable_sync") == 0)
			snprintf(r->state, sizeof(r->state), "online");
		if (strcmp(r->state, "online") == 0)
			r->lag_records = r->lag_s;
		r->offset = r->lag_s = FACT_UNKNOWN;
	}
}

/* Whether the seconds can be a Unix time: from 2001 to 2106. */
static bool is_unix_time(int64_t seconds)
{
	return seconds > 1000000000 && seconds <= UINT32_MAX;
}

static void info_finish(struct info_parse *p)
{
	struct info_facts *out = p->out;

	if (program_counts_records(out->program))
		convert_records(out);
	if (strcmp(out->os, "Amazon ElastiCache") == 0)
		out->provider = PROVIDER_ELASTICACHE;
	else if (strcmp(out->os, "Amazon MemoryDB") == 0)
		out->provider = PROVIDER_MEMORYDB;
	if (out->mode == MODE_UNKNOWN && p->cluster_enabled)
		out->mode = MODE_CLUSTER;
	/* A Sentinel's INFO has no replication section. */
	if (out->role == ROLE_UNKNOWN && out->mode == MODE_SENTINEL)
		out->role = ROLE_SENTINEL;
	if (out->role == ROLE_REPLICA && p->master_host)
		endpoint_set(&out->master, p->master_host, p->master_host_len, p->master_port);
	/* Redis 5.0 and 6.0 report the time since 1970 for a replica that was never linked. */
	if (is_unix_time(out->master_link_down_s))
		out->master_link_down_s = -1;
}

bool info_parse(struct info_facts *out, const char *text, size_t len)
{
	struct info_parse p = { .out = out, .before = lines };
	const char *end = text + len;

	info_reset(out);
	while ((text = take_expected(&p, text, end)) < end) {
		const char *line = text;

		text = pass_value(line, end, &len);
		if (len)
			info_line(&p, line, len);
	}
	info_finish(&p);
	return p.any;
}

static const struct info_facts *nothing_known(void)
{
	static struct info_facts f;

	if (f.keys == FACT_UNKNOWN)
		return &f;
	field_reset(&table, &f);
#define X(kind, member, name) f.member = FACT_UNKNOWN;
	INFO_ERRORS(X) INFO_DERIVED(X)
#undef X
	return &f;
}

void info_reset(struct info_facts *out)
{
	struct info_replica *replicas = out->replicas;
	size_t cap = out->replica_cap;

	*out = *nothing_known();
	out->replicas = replicas;
	out->replica_cap = cap;
}

void info_done(struct info_facts *out)
{
	free(out->replicas);
	out->replicas = NULL;
	out->replica_count = 0;
	out->replica_cap = 0;
}
