#include "features/lost_writes/effects.h"

#include <ctype.h>

#include "base/number.h"
#include "features/lost_writes/command_words.h"
#include "features/lost_writes/dump_payload.h"

static void read_time(struct effects *e, const struct buffered_write *w, size_t at)
{
	if (at < w->argc &&
	    number_parse(w->argv[at].data, w->argv[at].len, INT64_MIN + 1, INT64_MAX, &e->time_ms))
		e->time_at = at;
	else
		e->is_malformed = true;
}

/* Parses a PXAT or EXAT option, and moves *at to its time argument. Returns false for any other
 * option. */
static bool read_time_option(struct effects *e, const struct buffered_write *w, size_t *at)
{
	bool is_seconds = arg_is(&w->argv[*at], "EXAT");

	if (!is_seconds && !arg_is(&w->argv[*at], "PXAT"))
		return false;
	read_time(e, w, ++*at);
	if (is_seconds && e->time_ms > 0 && e->time_ms <= INT64_MAX / 1000)
		e->time_ms *= 1000;
	return true;
}

/* Parses the count in argv[at]. Returns 0 unless at least count * step arguments follow. */
static size_t read_count(const struct buffered_write *w, size_t at, size_t step)
{
	int64_t count;

	if (at < w->argc && number_parse(w->argv[at].data, w->argv[at].len, 1,
					 (int64_t)((w->argc - at - 1) / step), &count))
		return (size_t)count;
	return 0;
}

static bool is_relative_time(const struct command_arg *option)
{
	return arg_is(option, "EX") || arg_is(option, "PX");
}

/* --- keys ------------------------------------------------------------------------------------- */

static void read_set_options(struct effects *e, const struct buffered_write *w, size_t first)
{
	for (size_t i = first; i < w->argc; i++) {
		const struct command_arg *option = &w->argv[i];

		if (arg_is(option, "KEEPTTL")) {
			e->key = EFFECT_KEEPS;
		} else if (!read_time_option(e, w, &i)) {
			e->is_conditional = true;
			e->is_malformed |= is_relative_time(option);
			i += option->len > 2 &&
			     strncasecmp(option->data, "IF", 2) == 0; /* skip IFEQ's value */
		}
	}
}

static void read_set(struct effects *e, const struct buffered_write *w)
{
	read_set_options(e, w, 3);
}

/* MSETEX 2 key value key value [options] */
static void read_msetex(struct effects *e, const struct buffered_write *w)
{
	read_set_options(e, w, 2 + 2 * read_count(w, 1, 2));
}

static void read_pexpireat(struct effects *e, const struct buffered_write *w)
{
	read_time(e, w, 2);
}

/* RESTORE key time payload [options]. The time 0 means no expiry. */
static void read_restore(struct effects *e, const struct buffered_write *w)
{
	read_time(e, w, 2);
	if (e->time_ms == 0)
		e->time_at = 0;
	e->restored_ms = w->argc > 3 ? dump_first_field_expiry(&w->argv[3]) : INT64_MAX;
	e->restores_fields = e->restored_ms != INT64_MAX;
	e->is_malformed |= w->argc > 3 && dump_has_member_expiry(&w->argv[3]);
}

static int64_t leading_number(const struct command_arg *arg)
{
	const char *dash = memchr(arg->data, '-', arg->len);
	int64_t number = INT64_MAX;

	number_parse(arg->data, dash ? (size_t)(dash - arg->data) : arg->len, 0, INT64_MAX,
		     &number);
	return number;
}

/* Reads the options of XADD and XTRIM, and returns the index after them. */
static size_t read_stream_options(struct effects *e, const struct buffered_write *w,
				  int64_t *min_id, int64_t *max_len)
{
	size_t i = 2;

	for (; i + 1 < w->argc && w->argv[i].len > 0 && isalpha((unsigned char)w->argv[i].data[0]);
	     i++) {
		const struct command_arg *option = &w->argv[i++];

		if (arg_is(option, "MAXLEN") || arg_is(option, "MINID")) {
			i += i + 1 < w->argc && arg_is(&w->argv[i], "=");
			*(arg_is(option, "MINID") ? min_id : max_len) = leading_number(&w->argv[i]);
		} else if (arg_is(option, "LIMIT")) {
			e->is_for_replicas |= e->limit_at != 0;
			e->limit_at = i - 1;
		} else if (arg_is(option, "IDMP")) {
			e->idmp_at = i++ - 1;
		} else if (arg_is(option, "IDMPAUTO")) {
			e->is_for_replicas = true;
		} else {
			i--; /* an option without a value */
		}
	}
	return i;
}

/* An approximate XTRIM is replicated as an exact XTRIM that still has the LIMIT option. Only a
 * replica accepts that combination. */
static void read_xtrim(struct effects *e, const struct buffered_write *w)
{
	int64_t unused;

	read_stream_options(e, w, &unused, &unused);
	e->idmp_at = 0;
}

/* Parses XADD key [options] id field value...
 * Redis 8.8 replicates IDMP together with an explicit id, which only a replica accepts. A client
 * can recreate the idempotency record with XIDMPRECORD, unless the entry is trimmed immediately or
 * IDMPAUTO generated the record's name. */
static void read_xadd(struct effects *e, const struct buffered_write *w)
{
	int64_t min_id = -1, max_len = 1;
	size_t i = read_stream_options(e, w, &min_id, &max_len);

	e->id_at = i;
	if (e->idmp_at && (i >= w->argc || max_len == 0 || min_id >= leading_number(&w->argv[i])))
		e->is_for_replicas = true;
	/* A duplicate that the server has ignored is replicated too, without an id. */
	if ((e->idmp_at || e->is_for_replicas) && i < w->argc && arg_is(&w->argv[i], "*"))
		*e = (struct effects){.key = e->key, .is_void = true};
}

/* Marks as malformed an expiry command that should never be in the buffer. The server, or else
 * ttl.c, converts such commands to forms with an absolute time. */
static void read_unexpected(struct effects *e, const struct buffered_write *w)
{
	(void)w;
	e->is_malformed = true;
}

static void read_growth(struct effects *e, const struct buffered_write *w)
{
	(void)w;
	e->grows_string = true;
}

static void read_attribute(struct effects *e, const struct buffered_write *w)
{
	(void)w;
	e->ignores_type = true;
}

/* --- hash fields ------------------------------------------------------------------------------ */

static void set_fields(struct effects *e, size_t first, size_t count, size_t step)
{
	e->first_field = first;
	e->field_count = count;
	e->field_step = step;
}

static void read_pairs(struct effects *e, const struct buffered_write *w)
{
	set_fields(e, 2, w->argc > 2 ? (w->argc - 2) / 2 : 0, 2);
}

static void read_names(struct effects *e, const struct buffered_write *w)
{
	set_fields(e, 2, w->argc > 2 ? w->argc - 2 : 0, 1);
}

static void read_field_option(struct effects *e, const struct command_arg *option)
{
	if (arg_is(option, "KEEPTTL"))
		e->fields = FIELDS_UPDATE;
	else
		e->is_conditional = true;
	e->is_malformed |= is_relative_time(option);
	e->conditions |= arg_is(option, "NX")   ? IF_NO_EXPIRY
			 : arg_is(option, "XX") ? IF_EXPIRY
			 : arg_is(option, "GT") ? IF_LATER
			 : arg_is(option, "LT") ? IF_EARLIER
						: 0;
}

/* [options] FIELDS count field [value]... [options] */
static void read_field_list(struct effects *e, const struct buffered_write *w, size_t first,
			    size_t step)
{
	for (size_t i = first; i < w->argc; i++) {
		if (arg_is(&w->argv[i], "FIELDS")) {
			set_fields(e, i + 2, read_count(w, i + 1, step), step);
			i += 1 + e->field_count * step;
		} else if (!read_time_option(e, w, &i)) {
			read_field_option(e, &w->argv[i]);
		}
	}
	e->is_malformed |= e->field_count == 0;
}

static void read_hsetex(struct effects *e, const struct buffered_write *w)
{
	read_field_list(e, w, 2, 2);
}

static void read_listed(struct effects *e, const struct buffered_write *w)
{
	read_field_list(e, w, 2, 1);
}

static void read_hpexpireat(struct effects *e, const struct buffered_write *w)
{
	read_time(e, w, 2);
	read_field_list(e, w, 3, 1);
}

/* --- command table ---------------------------------------------------------------------------- */

#define COMMAND(name, key, fields, read)                                                           \
	{                                                                                          \
		name, sizeof(name) - 1, key, fields, read                                          \
	}

/* Unlisted commands get EFFECT_OTHER, which is correct for any command that sets no expiry. */
static const struct {
	const char *name;
	size_t len;
	enum key_effect key;
	enum field_effect fields;
	void (*read)(struct effects *e, const struct buffered_write *w);
} commands[] = {
    COMMAND("SET", EFFECT_REPLACES, FIELDS_NONE, read_set),
    COMMAND("MSET", EFFECT_REPLACES, FIELDS_NONE, NULL),
    COMMAND("MSETEX", EFFECT_REPLACES, FIELDS_NONE, read_msetex),
    COMMAND("RESTORE", EFFECT_REPLACES, FIELDS_NONE, read_restore),
    COMMAND("RESTORE-ASKING", EFFECT_REPLACES, FIELDS_NONE, read_restore),
    COMMAND("DEL", EFFECT_DELETES, FIELDS_NONE, NULL),
    COMMAND("UNLINK", EFFECT_DELETES, FIELDS_NONE, NULL),
    COMMAND("PEXPIREAT", EFFECT_EXPIRES, FIELDS_NONE, read_pexpireat),
    COMMAND("PERSIST", EFFECT_PERSISTS, FIELDS_NONE, NULL),
    COMMAND("RENAME", EFFECT_MOVES, FIELDS_NONE, NULL),
    COMMAND("RENAMENX", EFFECT_MOVES, FIELDS_NONE, NULL),
    COMMAND("MOVE", EFFECT_MOVES, FIELDS_NONE, NULL),
    COMMAND("COPY", EFFECT_COPIES, FIELDS_NONE, NULL),
    COMMAND("INCR", EFFECT_KEEPS, FIELDS_NONE, NULL),
    COMMAND("INCRBY", EFFECT_KEEPS, FIELDS_NONE, NULL),
    COMMAND("DECR", EFFECT_KEEPS, FIELDS_NONE, NULL),
    COMMAND("DECRBY", EFFECT_KEEPS, FIELDS_NONE, NULL),
    COMMAND("APPEND", EFFECT_KEEPS, FIELDS_NONE, read_growth),
    COMMAND("SETRANGE", EFFECT_KEEPS, FIELDS_NONE, read_growth),
    COMMAND("SETBIT", EFFECT_KEEPS, FIELDS_NONE, read_growth),
    COMMAND("BITFIELD", EFFECT_KEEPS, FIELDS_NONE, read_growth),
    COMMAND("LPUSH", EFFECT_KEEPS, FIELDS_NONE, NULL),
    COMMAND("RPUSH", EFFECT_KEEPS, FIELDS_NONE, NULL),
    COMMAND("SADD", EFFECT_KEEPS, FIELDS_NONE, NULL),
    COMMAND("ZADD", EFFECT_KEEPS, FIELDS_NONE, NULL),
    COMMAND("ZINCRBY", EFFECT_KEEPS, FIELDS_NONE, NULL),
    COMMAND("XADD", EFFECT_KEEPS, FIELDS_NONE, read_xadd),
    COMMAND("XTRIM", EFFECT_KEEPS, FIELDS_NONE, read_xtrim),
    COMMAND("PFADD", EFFECT_KEEPS, FIELDS_NONE, NULL),
    COMMAND("BLESS", EFFECT_KEEPS, FIELDS_NONE, read_attribute),
    COMMAND("HSET", EFFECT_KEEPS, FIELDS_REPLACE, read_pairs),
    COMMAND("HMSET", EFFECT_KEEPS, FIELDS_REPLACE, read_pairs),
    COMMAND("HSETEX", EFFECT_KEEPS, FIELDS_REPLACE, read_hsetex),
    COMMAND("HSETNX", EFFECT_KEEPS, FIELDS_UPDATE, read_pairs),
    COMMAND("HINCRBY", EFFECT_KEEPS, FIELDS_UPDATE, read_pairs),
    COMMAND("HINCRBYFLOAT", EFFECT_KEEPS, FIELDS_UPDATE, read_pairs),
    COMMAND("HDEL", EFFECT_OTHER, FIELDS_DELETE, read_names),
    COMMAND("HGETDEL", EFFECT_OTHER, FIELDS_DELETE, read_listed),
    COMMAND("HPEXPIREAT", EFFECT_KEEPS, FIELDS_EXPIRE, read_hpexpireat),
    COMMAND("HPERSIST", EFFECT_KEEPS, FIELDS_PERSIST, read_listed),
    COMMAND("EXPIRE", EFFECT_OTHER, FIELDS_NONE, read_unexpected),
    COMMAND("EXPIREAT", EFFECT_OTHER, FIELDS_NONE, read_unexpected),
    COMMAND("PEXPIRE", EFFECT_OTHER, FIELDS_NONE, read_unexpected),
    COMMAND("SETEX", EFFECT_OTHER, FIELDS_NONE, read_unexpected),
    COMMAND("PSETEX", EFFECT_OTHER, FIELDS_NONE, read_unexpected),
    COMMAND("GETEX", EFFECT_OTHER, FIELDS_NONE, read_unexpected),
    COMMAND("INCREX", EFFECT_OTHER, FIELDS_NONE, read_unexpected),
    COMMAND("HEXPIRE", EFFECT_OTHER, FIELDS_NONE, read_unexpected),
    COMMAND("HEXPIREAT", EFFECT_OTHER, FIELDS_NONE, read_unexpected),
    COMMAND("HPEXPIRE", EFFECT_OTHER, FIELDS_NONE, read_unexpected),
    COMMAND("HGETEX", EFFECT_OTHER, FIELDS_NONE, read_unexpected),
    /* The expiry of set members (Redis 8.12) is not deferred. Repeating one that has passed would
     * delete a member that a later write has kept. */
    COMMAND("SADDEX", EFFECT_OTHER, FIELDS_NONE, read_unexpected),
    COMMAND("SPEXPIREAT", EFFECT_OTHER, FIELDS_NONE, read_unexpected),
    COMMAND("SPERSIST", EFFECT_OTHER, FIELDS_NONE, read_unexpected),
};

struct effects effects_of(const struct buffered_write *w)
{
	struct effects e = {.key = EFFECT_OTHER};

	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		if (w->argv[0].len != commands[i].len || !arg_is(&w->argv[0], commands[i].name))
			continue;
		e.key = commands[i].key;
		e.fields = commands[i].fields;
		if (commands[i].read)
			commands[i].read(&e, w);
		break;
	}
	return e;
}
