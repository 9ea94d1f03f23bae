#include "config.h"

#include "actions/lost_writes/ttl.h"

#include "actions/lost_writes/command_words.h"

/* Replaces a lifetime by the time of its end. False: it is no number, or not above 0. */
static bool put_end(struct command_arg *w, int64_t unit_ms, int64_t now_ms,
		    char number[NUMBER_BYTES])
{
	int64_t lifetime, most = (INT64_MAX - now_ms) / unit_ms;

	if (!number_parse(w->data, w->len, 1, most, &lifetime))
		return false;
	*w = (struct command_arg){number,
				  number_format(number, (uint64_t)(now_ms + lifetime * unit_ms))};
	return true;
}

/* EXPIRE key seconds */
static bool change_expire(struct command_arg *words, size_t count, int64_t unit_ms, int64_t now_ms,
			  char *number)
{
	if (count != 3 || !put_end(&words[2], unit_ms, now_ms, number))
		return false;
	words[0] = word_of("PEXPIREAT");
	return true;
}

/* SETEX key seconds value */
static bool change_setex(struct command_arg *words, size_t *count, int64_t unit_ms, int64_t now_ms,
			 char *number)
{
	if (*count != 4 || !put_end(&words[2], unit_ms, now_ms, number))
		return false;
	words[4] = words[2];
	words[2] = words[3];
	words[3] = word_of("PXAT");
	words[0] = word_of("SET");
	*count = 5;
	return true;
}

/* SET key value [...] EX seconds|PX milliseconds [...] */
static bool change_set(struct command_arg *words, size_t count, int64_t now_ms, char *number)
{
	for (size_t i = 3; i + 1 < count; i++) {
		bool seconds = word_is(&words[i], "EX");

		if (!seconds && !word_is(&words[i], "PX"))
			continue;
		if (!put_end(&words[i + 1], seconds ? 1000 : 1, now_ms, number))
			return false;
		words[i] = word_of("PXAT");
		return true;
	}
	return false;
}

/* RESTORE key milliseconds value [...]; 0 means for ever. */
static bool change_restore(struct command_arg *words, size_t *count, int64_t now_ms, char *number)
{
	for (size_t i = 4; i < *count; i++)
		if (word_is(&words[i], "ABSTTL"))
			return false;
	if (*count < 4 || !put_end(&words[2], 1, now_ms, number))
		return false;
	words[(*count)++] = word_of("ABSTTL");
	return true;
}

bool ttl_make_absolute(struct command_arg *words, size_t *count, int64_t now_ms,
		       char number[NUMBER_BYTES])
{
	if (word_is(&words[0], "SET"))
		return change_set(words, *count, now_ms, number);
	if (word_is(&words[0], "EXPIRE"))
		return change_expire(words, *count, 1000, now_ms, number);
	if (word_is(&words[0], "PEXPIRE"))
		return change_expire(words, *count, 1, now_ms, number);
	if (word_is(&words[0], "SETEX"))
		return change_setex(words, count, 1000, now_ms, number);
	if (word_is(&words[0], "PSETEX"))
		return change_setex(words, count, 1, now_ms, number);
	if (word_is(&words[0], "RESTORE"))
		return change_restore(words, count, now_ms, number);
	return false;
}
