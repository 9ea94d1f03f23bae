#include "features/lost_writes/db_proof.h"

#include "base/hash.h"
#include "base/number.h"
#include "features/lost_writes/command_words.h"

/* Commands that are replicated only if their first key exists afterwards. A command that removes
 * the key instead, such as PEXPIREAT with a past time, is replicated as DEL or UNLINK. */
static const char *const key_preserving_commands[] = {
    "SET",    "SETEX",    "PSETEX", "SETNX",   "GETSET",   "MSET",      "MSETNX",
    "APPEND", "SETRANGE", "SETBIT", "INCR",    "INCRBY",   "DECR",      "DECRBY",
    "HSET",   "HMSET",    "HSETNX", "HINCRBY", "LPUSH",    "RPUSH",     "LPUSHX",
    "RPUSHX", "LINSERT",  "LSET",   "SADD",    "ZADD",     "ZINCRBY",   "GEOADD",
    "PFADD",  "XADD",     "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT", "PERSIST",
};

/* Commands that can remove only keys named in their arguments. Other commands, such as FLUSHDB,
 * SWAPDB, scripts and module commands, might remove any key. */
static const char *const explicit_key_commands[] = {
    "DEL",
    "UNLINK",
    "RENAME",
    "RENAMENX",
    "COPY",
    "MOVE",
    "RESTORE",
    "SORT",
    "BITOP",
    "BITFIELD",
    "HDEL",
    "HPEXPIREAT",
    "HPERSIST",
    "HSETEX",
    "LPOP",
    "RPOP",
    "LREM",
    "LTRIM",
    "LMOVE",
    "RPOPLPUSH",
    "SREM",
    "SMOVE",
    "SINTERSTORE",
    "SUNIONSTORE",
    "SDIFFSTORE",
    "ZREM",
    "ZPOPMIN",
    "ZPOPMAX",
    "ZREMRANGEBYSCORE",
    "ZREMRANGEBYRANK",
    "ZREMRANGEBYLEX",
    "ZRANGESTORE",
    "ZINTERSTORE",
    "ZUNIONSTORE",
    "ZDIFFSTORE",
    "GEOSEARCHSTORE",
    "PFMERGE",
    "PFCOUNT",
    "XDEL",
    "XTRIM",
    "XACK",
    "XCLAIM",
    "XGROUP",
    "XSETID",
    "FUNCTION",
    "SCRIPT",
};

static bool is_one_of(const struct command_arg *w, const char *const *names, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (arg_is(w, names[i]))
			return true;
	return false;
}

#define IS_ONE_OF(arg, names) is_one_of(arg, names, sizeof(names) / sizeof(*(names)))

/* FNV-1a hash of a key name. A collision is safe: it can only discard evidence. */
static uint64_t hash_of(const struct command_arg *w)
{
	return hash_bytes(HASH_INIT, w->data, w->len);
}

static size_t find_witness(const struct db_proof *p, uint64_t key_hash)
{
	size_t i = 0;

	while (i < p->count && p->witnesses[i].key_hash != key_hash)
		i++;
	return i;
}

static void add_witness(struct db_proof *p, const struct command_arg *key, int64_t offset)
{
	uint64_t key_hash = hash_of(key);

	if (p->count < DB_PROOF_WITNESSES && find_witness(p, key_hash) == p->count)
		p->witnesses[p->count++] = (struct db_witness){key_hash, offset};
}

static void drop_witness(struct db_proof *p, const struct command_arg *key)
{
	size_t i = find_witness(p, hash_of(key));

	if (i < p->count)
		p->witnesses[i] = p->witnesses[--p->count];
}

void db_proof_add_write(struct db_proof *p, const struct command_arg *argv, size_t argc,
			int64_t offset, bool is_unknown_db)
{
	if (argc > 1 && IS_ONE_OF(&argv[0], key_preserving_commands)) {
		if (is_unknown_db)
			add_witness(p, &argv[1], offset);
	} else if (IS_ONE_OF(&argv[0], explicit_key_commands)) {
		for (size_t i = 1; i < argc && p->count > 0; i++)
			drop_witness(p, &argv[i]);
	} else {
		p->count = 0;
	}
}

bool db_proof_holds_at(const struct db_proof *p, int64_t offset)
{
	for (size_t i = 0; i < p->count; i++)
		if (p->witnesses[i].offset <= offset)
			return true;
	return false;
}

int db_proof_only_db(const char *info, size_t len)
{
	const char *end = info + len, *line_end;
	int only = STREAM_DB_UNKNOWN;

	for (const char *line = info; (line_end = memchr(line, '\n', (size_t)(end - line)));
	     line = line_end + 1) {
		const char *colon = memchr(line, ':', (size_t)(line_end - line));
		int64_t db;

		if (!colon || strncmp(line, "db", 2) != 0 ||
		    !number_parse(line + 2, (size_t)(colon - line) - 2, 0, INT32_MAX, &db))
			continue;
		if (only != STREAM_DB_UNKNOWN)
			return STREAM_DB_UNKNOWN;
		only = (int)db;
	}
	return only;
}
