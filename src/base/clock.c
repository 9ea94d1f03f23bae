#include "base/clock.h"

#include <stdio.h>
#include <string.h>

#include "base/port.h"

static int64_t clock_us(clockid_t id)
{
	struct timespec now;

	clock_gettime(id, &now);
	return (int64_t)now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

int64_t clock_mono_us(void)
{
	return clock_us(PORT_ELAPSED_CLOCK);
}

int64_t clock_mono_ms(void)
{
	return clock_mono_us() / 1000;
}

int64_t clock_wall_ms(void)
{
	return clock_us(CLOCK_REALTIME) / 1000;
}

int64_t clock_wall_at_ms(int64_t mono_ms)
{
	return clock_wall_ms() - (clock_mono_ms() - mono_ms);
}

struct timespec clock_mono_in(int ms)
{
	struct timespec t;

	clock_gettime(PORT_WAIT_CLOCK, &t);
	t.tv_sec += ms / 1000;
	t.tv_nsec += (long)(ms % 1000) * 1000000;
	if (t.tv_nsec >= 1000000000) {
		t.tv_sec++;
		t.tv_nsec -= 1000000000;
	}
	return t;
}

/* Floor division: a time before 1970 has positive milliseconds too. */
static void split_ms(int64_t wall_ms, time_t *seconds, unsigned *ms)
{
	int64_t rest = wall_ms % 1000;

	if (rest < 0)
		rest += 1000;
	*ms = (unsigned)rest;
	*seconds = (time_t)((wall_ms - rest) / 1000);
}

/* tail: "" for no milliseconds, else "." and what follows them. */
static char *clock_format(int64_t wall_ms, char *out, const char *fmt,
			  struct tm *(*convert)(const time_t *, struct tm *), const char *tail)
{
	struct tm tm;
	time_t seconds;
	unsigned ms;
	size_t len;

	split_ms(wall_ms, &seconds, &ms);
	out[0] = '\0';
	/* NULL for a year that does not fit: only a forged time stamp does that. */
	if (!convert(&seconds, &tm) || !(len = strftime(out, CLOCK_ISO_BYTES, fmt, &tm))) {
		snprintf(out, CLOCK_ISO_BYTES, "?");
		return out;
	}
	if (tail[0] == '.')
		snprintf(out + len, CLOCK_ISO_BYTES - len, ".%03u%s", ms, tail + 1);
	return out;
}

char *clock_format_iso(int64_t wall_ms, char out[CLOCK_ISO_BYTES])
{
	return clock_format(wall_ms, out, "%Y-%m-%dT%H:%M:%S", gmtime_r, ".Z");
}

bool clock_parse_iso(const char *text, int64_t *wall_ms)
{
	struct tm tm = {0};
	int ms;
	char again[CLOCK_ISO_BYTES];

	if (strlen(text) >= CLOCK_ISO_BYTES ||
	    sscanf(text, "%4d-%2d-%2dT%2d:%2d:%2d.%3dZ", &tm.tm_year, &tm.tm_mon, &tm.tm_mday,
		   &tm.tm_hour, &tm.tm_min, &tm.tm_sec, &ms) != 7)
		return false;
	tm.tm_year -= 1900;
	tm.tm_mon--;
	*wall_ms = (int64_t)timegm(&tm) * 1000 + ms;
	return strcmp(clock_format_iso(*wall_ms, again), text) == 0;
}

static _Thread_local int utc_depth; /* calls may be nested */

void clock_display_utc(bool on)
{
	utc_depth += on ? 1 : -1;
}

static struct tm *display_time(const time_t *seconds, struct tm *out)
{
	return utc_depth > 0 ? gmtime_r(seconds, out) : localtime_r(seconds, out);
}

char *clock_format_zone(int64_t wall_ms, char out[CLOCK_ISO_BYTES])
{
	if (strcmp(clock_format(wall_ms, out, "%z", display_time, ""), "+0000") != 0)
		return clock_format(wall_ms, out, " %Z", display_time, "");
	out[0] = '\0';
	return out;
}

char *clock_format_hms(int64_t wall_ms, char out[CLOCK_ISO_BYTES])
{
	return clock_format(wall_ms, out, "%H:%M:%S", display_time, "");
}

char *clock_format_day_hms(int64_t wall_ms, char out[CLOCK_ISO_BYTES])
{
	return clock_format(wall_ms, out, "%Y-%m-%d %H:%M:%S", display_time, "");
}

char *clock_format_hms_ms(int64_t wall_ms, char out[CLOCK_ISO_BYTES])
{
	return clock_format(wall_ms, out, "%H:%M:%S", display_time, ".");
}

bool clock_is_same_day(int64_t a_wall_ms, int64_t b_wall_ms)
{
	char a[CLOCK_ISO_BYTES], b[CLOCK_ISO_BYTES];

	return strcmp(clock_format(a_wall_ms, a, "%F", display_time, ""),
		      clock_format(b_wall_ms, b, "%F", display_time, "")) == 0;
}

#define DATED(wall_ms, now_wall_ms) (clock_is_same_day(wall_ms, now_wall_ms) ? "%T" : "%m-%d %T")

char *clock_format_dated(int64_t wall_ms, int64_t now_wall_ms, char out[CLOCK_ISO_BYTES])
{
	return clock_format(wall_ms, out, DATED(wall_ms, now_wall_ms), display_time, "");
}

char *clock_format_dated_ms(int64_t wall_ms, int64_t now_wall_ms, char out[CLOCK_ISO_BYTES])
{
	return clock_format(wall_ms, out, DATED(wall_ms, now_wall_ms), display_time, ".");
}

void clock_sleep_ms(int ms)
{
	const struct timespec ts = { .tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000L };

	nanosleep(&ts, NULL);
}
