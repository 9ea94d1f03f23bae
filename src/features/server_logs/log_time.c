#include "features/server_logs/log_time.h"

#include <time.h>

#include "base/number.h"

#define DAY_MS       INT64_C(86400000)
#define EPOCH_DIGITS 13

/* Each of these parsers advances *s past what it has accepted. */
static bool skip(const char **s, char c)
{
	if (**s != c)
		return false;
	++*s;
	return true;
}

static bool digits(const char **s, int count, int min, int max, int *out)
{
	int value = 0;

	for (int i = 0; i < count; i++) {
		if (!is_digit((*s)[i]))
			return false;
		value = value * 10 + (*s)[i] - '0';
	}
	if (value < min || value > max)
		return false;
	*s += count;
	*out = value;
	return true;
}

static bool month_name(const char **s, int *out)
{
	const char *name = "JanFebMarAprMayJunJulAugSepOctNovDec", *p = *s;

	for (*out = 1; *name; name += 3, ++*out)
		if (p[0] == name[0] && p[1] == name[1] && p[2] == name[2]) {
			*s += 3;
			return true;
		}
	return false;
}

static bool day_of_month(const char **s, int *out)
{
	return digits(s, 2, 1, 31, out) || digits(s, 1, 1, 9, out);
}

static bool time_of_day(const char **s, int64_t *ms)
{
	int hour, minute, second;

	if (!digits(s, 2, 0, 23, &hour) || !skip(s, ':') || !digits(s, 2, 0, 59, &minute) ||
	    !skip(s, ':') || !digits(s, 2, 0, 60, &second))
		return false;
	*ms = ((hour * 60 + minute) * 60 + second) * INT64_C(1000);
	if (skip(s, '.'))
		for (int64_t unit = 100; is_digit(**s); ++*s, unit /= 10)
			*ms += (**s - '0') * unit;
	return true;
}

static const char *parse_zone(const char *s, struct log_time *t)
{
	const char *p = s + 1;
	int hours, minutes = 0;

	if (s[0] == ' ' && s[1] == 'U' && s[2] == 'T' && s[3] == 'C') {
		t->has_zone = true;
		return s + 4;
	}
	t->has_zone = skip(&s, 'Z');
	if (t->has_zone || (*s != '+' && *s != '-') || !digits(&p, 2, 0, 14, &hours))
		return s;
	skip(&p, ':');
	digits(&p, 2, 0, 59, &minutes);
	t->has_zone = true;
	t->ms += (hours * 60 + minutes) * (*s == '+' ? INT64_C(-60000) : INT64_C(60000));
	return p;
}

static const char *parse_iso(const char *s, struct log_time *t)
{
	bool has_date = digits(&s, 4, 1971, 2999, &t->year) && skip(&s, '-') &&
			digits(&s, 2, 1, 12, &t->month) && skip(&s, '-') &&
			day_of_month(&s, &t->day);

	if (has_date && (skip(&s, 'T') || skip(&s, ' ')) && time_of_day(&s, &t->ms))
		return parse_zone(s, t);
	return NULL;
}

static const char *parse_legacy(const char *s, struct log_time *t)
{
	if (!day_of_month(&s, &t->day) || !skip(&s, ' ') || !month_name(&s, &t->month) ||
	    !skip(&s, ' '))
		return NULL;
	if (digits(&s, 4, 1971, 2999, &t->year))
		skip(&s, ' ');
	return time_of_day(&s, &t->ms) ? parse_zone(s, t) : NULL;
}

static const char *parse_syslog(const char *s, struct log_time *t)
{
	if (!month_name(&s, &t->month) || !skip(&s, ' '))
		return NULL;
	skip(&s, ' ');
	if (!day_of_month(&s, &t->day))
		return NULL;
	if (skip(&s, ',') && !(skip(&s, ' ') && digits(&s, 4, 1971, 2999, &t->year) &&
			       skip(&s, ' ') && skip(&s, '@')))
		return NULL;
	return skip(&s, ' ') && time_of_day(&s, &t->ms) ? s : NULL;
}

static const char *parse_epoch(const char *s, struct log_time *t)
{
	*t = (struct log_time){.year = 1970, .month = 1, .day = 1, .has_zone = true};
	for (int i = 0; i < EPOCH_DIGITS; i++) {
		if (!is_digit(s[i]))
			return NULL;
		t->ms = t->ms * 10 + s[i] - '0';
	}
	return s[0] == '0' || is_digit(s[EPOCH_DIGITS]) ? NULL : s + EPOCH_DIGITS;
}

const char *log_time_parse(const char *s, struct log_time *out)
{
	const char *end;

	*out = (struct log_time){0};
	if (!is_digit(*s))
		return parse_syslog(s, out);
	end = parse_legacy(s, out);
	if (!end)
		end = parse_iso(s, out);
	return end ? end : parse_epoch(s, out);
}

static int64_t ms_in_year(const struct log_time *t, int64_t year)
{
	/* A year that starts in March has its leap day at the end. */
	int64_t y = year - (t->month <= 2), month = (t->month + 9) % 12;
	int64_t days = y * 365 + y / 4 - y / 100 + y / 400 + (153 * month + 2) / 5 + t->day;

	return (days - 719469) * DAY_MS + t->ms;
}

int64_t log_time_ms(const struct log_time *t, int64_t now_ms)
{
	int64_t year = t->year != 0 ? t->year : 1971 + now_ms / (365 * DAY_MS);

	while (t->year == 0 && ms_in_year(t, year) > now_ms + 2 * DAY_MS)
		year--;
	return ms_in_year(t, year);
}

int64_t log_time_from_local(int64_t local_ms)
{
	time_t seconds = (time_t)(local_ms / 1000);
	struct tm tm;

	if (!gmtime_r(&seconds, &tm))
		return local_ms;
	tm.tm_isdst = -1;
	return (int64_t)mktime(&tm) * 1000 + local_ms % 1000;
}
