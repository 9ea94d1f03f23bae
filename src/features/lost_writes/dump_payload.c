#include "features/lost_writes/dump_payload.h"

/* Value types from the server's rdb.h. Type 22 is Valkey's hash with field expiry. Redis used 22
 * and 23 only in release candidates. */
enum { TYPE_VALKEY_HASH = 22, TYPE_REDIS_HASH = 24, TYPE_REDIS_LISTPACK = 25 };
enum { TYPE_EXPIRING_LISTPACK_SET = 34, TYPE_EXPIRING_SET = 35 };
enum { FIRST_VALKEY_VERSION = 80, FOOTER_BYTES = 10 }; /* footer: RDB version and checksum */
enum { ENCODED_LZF = 3 };

struct cursor {
	const unsigned char *at, *end;
	bool is_broken;
};

static const unsigned char *advance(struct cursor *c, uint64_t bytes)
{
	c->is_broken |= bytes > (uint64_t)(c->end - c->at);
	if (c->is_broken)
		return NULL;
	c->at += bytes;
	return c->at - bytes;
}

static uint64_t read_number(struct cursor *c, size_t bytes, bool is_big_endian)
{
	const unsigned char *data = advance(c, bytes);
	uint64_t number = 0;

	for (size_t i = 0; data && i < bytes; i++)
		number = number << 8 | data[is_big_endian ? i : bytes - 1 - i];
	return number;
}

/* Decodes an RDB length, like rdb.c:rdbLoadLenByRef in the server. */
static uint64_t read_length(struct cursor *c, bool *is_encoding)
{
	uint64_t first = read_number(c, 1, true);

	*is_encoding = first >> 6 == 3;
	if (first >> 6 == 1)
		return (first & 0x3f) << 8 | read_number(c, 1, true);
	if (first >> 6 == 2)
		return read_number(c, first == 0x80 ? 4 : 8, true);
	return first & 0x3f;
}

static void skip_string(struct cursor *c)
{
	bool is_encoding;
	uint64_t len = read_length(c, &is_encoding);

	if (is_encoding && len == ENCODED_LZF) {
		len = read_length(c, &is_encoding);
		read_length(c, &is_encoding); /* the length before compression */
	} else if (is_encoding) {
		len = (uint64_t)1 << len; /* an integer of 1, 2 or 4 bytes */
	}
	advance(c, len);
}

/* Returns the earliest field expiry of a Valkey hash, or 0 on a parse error. The format is the
 * field count, then each field's name, value and expiry (-1 for none). */
static int64_t read_valkey_hash(struct cursor *c)
{
	bool is_encoding;
	uint64_t fields = read_length(c, &is_encoding), first = INT64_MAX;

	for (; fields > 0 && !c->is_broken; fields--) {
		uint64_t expiry;

		skip_string(c);
		skip_string(c);
		expiry = read_number(c, 8, false);
		first = expiry < first ? expiry : first;
	}
	return c->is_broken || c->at != c->end ? 0 : (int64_t)first;
}

bool dump_has_member_expiry(const struct command_arg *payload)
{
	return payload->len > 0 && (payload->data[0] == TYPE_EXPIRING_LISTPACK_SET ||
				    payload->data[0] == TYPE_EXPIRING_SET);
}

int64_t dump_first_field_expiry(const struct command_arg *payload)
{
	const unsigned char *data = (const unsigned char *)payload->data;
	struct cursor c;
	uint64_t first;

	if (payload->len == 0 || data[0] < TYPE_VALKEY_HASH || data[0] > TYPE_REDIS_LISTPACK)
		return INT64_MAX;
	if (payload->len <= FOOTER_BYTES)
		return 0;
	c = (struct cursor){data + 1, data + payload->len - FOOTER_BYTES, false};
	if (c.end[0] >= FIRST_VALKEY_VERSION)
		return data[0] == TYPE_VALKEY_HASH ? read_valkey_hash(&c) : 0;
	/* Redis stores the earliest expiry first, and 0 if no field has one. */
	first = read_number(&c, 8, false);
	if (data[0] < TYPE_REDIS_HASH || c.is_broken)
		return 0;
	return first == 0 || first > INT64_MAX ? INT64_MAX : (int64_t)first;
}
