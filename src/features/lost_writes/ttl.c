#include "features/lost_writes/ttl.h"

#include "features/lost_writes/command_words.h"

/* Replaces a relative TTL with an absolute time. Returns false if the TTL is not a valid positive
 * number. */
static bool ttl_to_timestamp(struct command_arg *w, int64_t unit_ms, int64_t now_ms,
			     char number[NUMBER_BYTES])
{
	int64_t ttl, max_ttl = (INT64_MAX - now_ms) / unit_ms;

	if (!number_parse(w->data, w->len, 1, max_ttl, &ttl))
		return false;
	*w =
	    (struct command_arg){number, number_format(number, (uint64_t)(now_ms + ttl * unit_ms))};
	return true;
}

/* EXPIRE key seconds */
static bool convert_expire(struct command_arg *args, size_t count, int64_t unit_ms, int64_t now_ms,
			   char *number)
{
	if (count != 3 || !ttl_to_timestamp(&args[2], unit_ms, now_ms, number))
		return false;
	args[0] = arg_of("PEXPIREAT");
	return true;
}

/* SETEX key seconds value */
static bool convert_setex(struct command_arg *args, size_t *count, int64_t unit_ms, int64_t now_ms,
			  char *number)
{
	if (*count != 4 || !ttl_to_timestamp(&args[2], unit_ms, now_ms, number))
		return false;
	args[4] = args[2];
	args[2] = args[3];
	args[3] = arg_of("PXAT");
	args[0] = arg_of("SET");
	*count = 5;
	return true;
}

/* SET key value [...] EX seconds|PX milliseconds [...] */
static bool convert_set(struct command_arg *args, size_t count, int64_t now_ms, char *number)
{
	for (size_t i = 3; i + 1 < count; i++) {
		bool seconds = arg_is(&args[i], "EX");

		if (!seconds && !arg_is(&args[i], "PX"))
			continue;
		if (!ttl_to_timestamp(&args[i + 1], seconds ? 1000 : 1, now_ms, number))
			return false;
		args[i] = arg_of("PXAT");
		return true;
	}
	return false;
}

/* RESTORE key milliseconds value [...]; a TTL of 0 means no expiry. */
static bool convert_restore(struct command_arg *args, size_t *count, int64_t now_ms, char *number)
{
	for (size_t i = 4; i < *count; i++)
		if (arg_is(&args[i], "ABSTTL"))
			return false;
	if (*count < 4 || !ttl_to_timestamp(&args[2], 1, now_ms, number))
		return false;
	args[(*count)++] = arg_of("ABSTTL");
	return true;
}

bool ttl_make_absolute(struct command_arg *args, size_t *count, int64_t now_ms,
		       char number[NUMBER_BYTES])
{
	if (arg_is(&args[0], "SET"))
		return convert_set(args, *count, now_ms, number);
	if (arg_is(&args[0], "EXPIRE"))
		return convert_expire(args, *count, 1000, now_ms, number);
	if (arg_is(&args[0], "PEXPIRE"))
		return convert_expire(args, *count, 1, now_ms, number);
	if (arg_is(&args[0], "SETEX"))
		return convert_setex(args, count, 1000, now_ms, number);
	if (arg_is(&args[0], "PSETEX"))
		return convert_setex(args, count, 1, now_ms, number);
	if (arg_is(&args[0], "RESTORE"))
		return convert_restore(args, count, now_ms, number);
	return false;
}
