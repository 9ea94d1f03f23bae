#include "config.h"

#include "statement_words.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

bool has_one_of(const char *text, const char *const *phrases)
{
	for (; *phrases; phrases++)
		if (strcasestr(text, *phrases))
			return true;
	return false;
}

/* --- numbers --------------------------------------------------------------------------------- */

static const char *const units[] = {"ms", "s", "m", "h", "d", "B", "kB", "MB", "GB"};
static const int64_t unit_ms[] = {1, 1000, 60000, 3600000, 86400000};
#define TIME_UNITS (sizeof(unit_ms) / sizeof(unit_ms[0]))
#define UNITS      (sizeof(units) / sizeof(units[0]))

/* Returns the index of the unit at the start of the text, or UNITS. */
static size_t unit_at(const char *text)
{
	size_t i = 0, len = 0;

	while (isalpha((unsigned char)text[len]))
		len++;
	while (i < UNITS && (strlen(units[i]) != len || strncmp(units[i], text, len) != 0))
		i++;
	return i;
}

static const char *skip_numbers(const char *text)
{
	while (isdigit((unsigned char)*text)) {
		size_t unit;

		text += strspn(text, "0123456789.:");
		unit = *text == ' ' ? unit_at(text + 1) : UNITS;
		if (unit < UNITS)
			text += 1 + strlen(units[unit]);
		if (*text == ' ' && isdigit((unsigned char)text[1]))
			text++;
	}
	return text;
}

bool same_but_numbers(const char *a, const char *b)
{
	for (;; a++, b++) {
		a = skip_numbers(a);
		b = skip_numbers(b);
		if (*a != *b)
			return false;
		if (*a == '\0')
			return true;
	}
}

bool duration_at(const char *text, int64_t *ms)
{
	char *end;
	double number = strtod(text, &end);
	size_t unit = end != text && *end == ' ' ? unit_at(end + 1) : UNITS;
	int64_t rest;

	if (unit >= TIME_UNITS)
		return false;
	*ms = (int64_t)(number * (double)unit_ms[unit]);
	end += 1 + strlen(units[unit]);
	if (*end == ' ' && isdigit((unsigned char)end[1]) && duration_at(end + 1, &rest) &&
	    rest < unit_ms[unit])
		*ms += rest;
	return true;
}

/* --- outages --------------------------------------------------------------------------------- */

static bool is_preceded_by(const char *text, const char *at, const char *const *words)
{
	for (; *words; words++) {
		size_t len = strlen(*words);

		if ((size_t)(at - text) >= len && strncmp(at - len, *words, len) == 0)
			return true;
	}
	return false;
}

/* "NO ANSWER  master 127.0.0.1:6400 does not answer (0 s)" */
static bool outage_of_state(const char *text, int64_t *ms)
{
	static const char *const states[] = {"NO MASTER", "NO ANSWER", "CLUSTER DOWN"};
	const char *age = strstr(text, " (");

	for (size_t i = 0; age && i < sizeof(states) / sizeof(states[0]); i++)
		if (strncmp(text, states[i], strlen(states[i])) == 0)
			return duration_at(age + 2, ms);
	return false;
}

bool outage_in(const char *text, int64_t *ms)
{
	static const char *const begins[] = {"down ", "down (", "from here (",
					     "lost ", "(for ",  NULL};
	/* "A failover 3 s ago lost 8 s of writes" gives an amount, and no age. */
	static const char *const other_things[] = {"link ", "report it ", "reports it ", "ago ",
						   NULL};

	for (const char *const *begin = begins; *begin; begin++)
		for (const char *hit = strstr(text, *begin); hit; hit = strstr(hit + 1, *begin))
			if (!is_preceded_by(text, hit, other_things) &&
			    duration_at(hit + strlen(*begin), ms))
				return true;
	return outage_of_state(text, ms);
}

/* --- failovers ------------------------------------------------------------------------------- */

/* "1 of 3 Sentinels up, 2 needed" */
static bool lacks_votes(const char *text)
{
	for (; *text; text++) {
		int available, all, needed, end = 0;

		if (isdigit((unsigned char)*text) &&
		    sscanf(text, "%d of %d %*[^,;:], %d needed%n", &available, &all, &needed,
			   &end) == 3 &&
		    end > 0 && available < needed)
			return true;
	}
	return false;
}

enum claim claim_in(const char *text)
{
	static const char *const claims[] = {"Sentinels replace it",
					     " replaces it",
					     "is promoted",
					     "failover ok",
					     "can fail over now: yes",
					     "redoubt_failover_possible 1",
					     NULL};
	static const char *const denials[] = {"no automatic failover",
					      "no failover",
					      "can't fail over",
					      "won't fail over",
					      "no replica is promoted",
					      "can fail over now: no",
					      "no replica is ready",
					      "no further failover",
					      "redoubt_failover_possible 0",
					      "unsafe failover",
					      "UNSAFE failover",
					      " is unsafe",
					      "an unsynced replica",
					      NULL};

	/* A running failover implies no claim on whether a failover is possible. */
	if (strstr(text, "FAILOVER") || strstr(text, "SWITCHOVER") ||
	    strstr(text, "failover running") || strstr(text, "replace it in about 1 s"))
		return CLAIMS_NOTHING;
	if (has_one_of(text, denials) || lacks_votes(text))
		return DENIES_FAILOVER;
	return has_one_of(text, claims) ? CLAIMS_FAILOVER : CLAIMS_NOTHING;
}

unsigned obstacles_in(const char *text)
{
	static const char *const votes[] = {"needed", "Sentinels are down", "can vote", NULL};
	static const char *const agreement[] = {"agree", "different", "differ", NULL};
	static const char *const no_candidate[] = {"no replica", "be promoted", "nobody", NULL};
	static const char *const *const all[] = {votes, agreement, no_candidate};
	const char *why = strcasestr(text, "failover");
	unsigned found = 0;

	for (unsigned i = 0; why && i < sizeof(all) / sizeof(all[0]); i++)
		found |= has_one_of(why, all[i]) ? 1u << i : 0;
	return found;
}

bool sentinels_up_in(const char *text, int *up)
{
	for (; *text; text++) {
		int some, all, end = 0;

		if (!isdigit((unsigned char)*text) ||
		    sscanf(text, "%d of %d Sentinels %n", &some, &all, &end) != 2 || end == 0)
			continue;
		*up = strncmp(text + end, "up", 2) == 0 ? some : all - some;
		return *up == some || strncmp(text + end, "are down", 8) == 0;
	}
	return false;
}

/* --- sentences ------------------------------------------------------------------------------- */

static size_t to_skip(const char *text, const char *const *names)
{
	int others, len = 0;

	if (*text == '(' && sscanf(text, "(+%d more)%n", &others, &len) == 1 && len > 0)
		return (size_t)len;
	for (; *names; names++)
		if ((*names)[0] && strncmp(text, *names, strlen(*names)) == 0)
			return strlen(*names);
	return strspn(text, " ,:;.\\");
}

void copy_normalized(char *out, size_t size, const char *text, const char *const *names)
{
	size_t len = 0, skip;

	while (*text && len + 1 < size) {
		skip = to_skip(text, names);
		text += skip;
		if (skip == 0)
			out[len++] = (char)tolower((unsigned char)*text++);
	}
	out[len] = '\0';
}
