#include "features/server_logs/log_line.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/number.h"
#include "base/text.h"
#include "base/textfile.h"

/* --- times ------------------------------------------------------------------------------------ */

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

static const char *parse_legacy_time(const char *s, struct log_time *t)
{
	if (!day_of_month(&s, &t->day) || !skip(&s, ' ') || !month_name(&s, &t->month) ||
	    !skip(&s, ' '))
		return NULL;
	if (digits(&s, 4, 1971, 2999, &t->year))
		skip(&s, ' ');
	return time_of_day(&s, &t->ms) ? parse_zone(s, t) : NULL;
}

static const char *parse_syslog_time(const char *s, struct log_time *t)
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
		return parse_syslog_time(s, out);
	end = parse_legacy_time(s, out);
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

#define DIGITS     "0123456789"
#define PID_DIGITS 9
#define ESCAPE     '\033'

/* --- escapes ---------------------------------------------------------------------------------- */

/* Returns the next character of JSON or Markdown text. */
static char unescape_next(const char **from)
{
	const char *s = *from;

	if (s[0] != '\\' || !s[1])
		return *(*from)++;
	if (strncmp(s, "\\u00", 4) == 0 && isxdigit((unsigned char)s[4]) &&
	    isxdigit((unsigned char)s[5])) {
		*from += 6;
		return (char)strtol((const char[]){s[4], s[5], '\0'}, NULL, 16);
	}
	*from += 2;
	return (char)(strchr("nrt", s[1]) ? ' ' : s[1]);
}

static void remove_escapes(char *text)
{
	for (const char *from = text; *from;) {
		char c = unescape_next(&from);

		if (c == ESCAPE && *from == '[') {
			from += 1 + strspn(from + 1, DIGITS ";");
			from += *from != '\0';
		} else {
			*text++ = c;
		}
	}
	*text = '\0';
}

/* --- headers ---------------------------------------------------------------------------------- */

static bool parse_pid_before(const char *end, struct log_line *out)
{
	const char *s = end;

	while (s > out->start && end - s < PID_DIGITS && s[-1] >= '0' && s[-1] <= '9')
		s--;
	out->header = s;
	return number_parse(s, (size_t)(end - s), 0, INT32_MAX, &out->pid);
}

/* "TIME LEVEL MESSAGE" */
static bool parse_time_and_level(char *s, struct log_line *out)
{
	const char *end = log_time_parse(s, &out->time);

	if (!end || end[0] != ' ' || !end[1] || !strchr("*#-.", end[1]) || end[2] != ' ')
		return false;
	out->message = s + (end - s) + 3;
	return true;
}

static bool parse_signal(char *s, struct log_line *out)
{
	static const char tag[] = "signal-handler", old_tag[] = "signal handler]";
	int64_t seconds;

	if (strncmp(s, tag, sizeof(tag) - 1) != 0 && strncmp(s, old_tag, sizeof(old_tag) - 1) != 0)
		return false;
	s += sizeof(tag) - 1;
	out->message = s + strspn(s, "] (");
	if (!number_parse(out->message, strspn(out->message, DIGITS), 1, UINT32_MAX, &seconds))
		return false;
	out->time = (struct log_time){1970, 1, 1, seconds * 1000, true};
	out->is_signal = true;
	return true;
}

/* The letter of a header, or a word of Valkey or of a collector: master, primary, slave, replica,
 * sentinel, child or RDB/AOF. */
static void set_role(const char *s, struct log_line *out)
{
	if (s[0] == 'M' || s[0] == 'm' || s[0] == 'p')
		out->role = ROLE_MASTER;
	else if (s[0] == 'X' || (s[0] == 's' && s[1] == 'e'))
		out->role = ROLE_SENTINEL;
	else if (s[0] == 'S' || s[0] == 's' || s[0] == 'r')
		out->role = ROLE_REPLICA;
	else
		out->is_child = s[0] == 'C' || s[0] == 'c' || s[0] == 'R';
}

/* "PID:ROLE TIME LEVEL MESSAGE" or "PID:signal-handler (SECONDS) MESSAGE" */
static bool parse_legacy(char *text, struct log_line *out)
{
	for (char *s = text; (s = strchr(s, ':')); s++) {
		char role = s[1];

		if (role == 's' && parse_pid_before(s, out) && parse_signal(s + 1, out))
			return true;
		if ((role != 'M' && role != 'S' && role != 'X' && role != 'C') || s[2] != ' ' ||
		    !parse_pid_before(s, out))
			continue;
		out->has_bad_time = !parse_time_and_level(s + 3, out);
		if (out->has_bad_time)
			continue;
		set_role(s + 1, out);
		return true;
	}
	return false;
}

/* Returns the value of the first field `name=VALUE` or `"name":VALUE` in s, which may be NULL. */
static char *field(char *s, const char *name)
{
	while (s && (s = strstr(s, name))) {
		s += strlen(name);
		if (s[0] == '=' || (s[0] == '"' && s[1] == ':'))
			return s + strspn(s, "=\": ");
	}
	return NULL;
}

/* Valkey's log-format logfmt and json. */
static bool parse_fields(char *text, struct log_line *out)
{
	char *pid = field(text, "pid"), *role = field(pid, "role"),
	     *time = field(role, "timestamp");

	out->message = field(time, "message");
	if (!out->message || !log_time_parse(time, &out->time) ||
	    !number_parse(pid, strspn(pid, DIGITS), 0, INT32_MAX, &out->pid))
		return false;
	for (out->header = pid; *out->header != 'p';)
		out->header--;
	set_role(role, out);
	return true;
}

/* "[PID] TIME LEVEL MESSAGE", before Redis 3.0 and on Windows. */
static bool parse_bracketed(char *text, struct log_line *out)
{
	char *bar = strstr(text, " | signal");

	if (bar && parse_pid_before(bar, out) && parse_signal(bar + 3, out))
		return true;
	for (char *s = text; (s = strchr(s, ']')); s++)
		if (s[1] == ' ' && parse_pid_before(s, out) && parse_time_and_level(s + 2, out))
			return true;
	return false;
}

/* "TIME HOST IDENT[PID]: MESSAGE", with syslog-enabled. The kernel has no pid. */
static bool parse_syslog(char *text, struct log_line *out)
{
	char *end = strstr(text, "]: ");

	if (end && parse_pid_before(end, out))
		end += 3;
	else if (!(end = strstr(text, "Killed process ")))
		return false;
	out->header = out->message = end;
	for (const char *s = text; s < end && !out->is_syslog; s += strcspn(s, " :") + 1)
		out->is_syslog = log_time_parse(s, &out->time) != NULL;
	return out->is_syslog;
}

bool log_line_parse(char *text, size_t len, struct log_line *out)
{
	if (memchr(text, '\\', len) || memchr(text, ESCAPE, len))
		remove_escapes(text);
	/* A log that was copied from a web page has no-break spaces, which begin with this byte. */
	if (memchr(text, 0xc2, len))
		textfile_plain_spaces(text);
	*out = (struct log_line){.start = text};
	return parse_legacy(text, out) || parse_fields(text, out) || parse_bracketed(text, out) ||
	       parse_syslog(text, out);
}

/* --- prefixes --------------------------------------------------------------------------------- */

static bool is_name_char(char c)
{
	return isalnum((unsigned char)c) || c == '.' || c == '_' || c == '-' || c == '/';
}

/* False for line numbers, dates, and the fixed words of container runtimes and journalctl. */
static bool identifies_server(const char *word, size_t len)
{
	static const char *const fixed[] = {"log", "message", "stdout", "stderr", "F",   "Mon",
					    "Tue", "Wed",     "Thu",    "Fri",    "Sat", "Sun"};
	size_t dots = 0, letters = 0;

	for (size_t i = 0; i < sizeof(fixed) / sizeof(fixed[0]); i++)
		if (strlen(fixed[i]) == len && memcmp(fixed[i], word, len) == 0)
			return false;
	for (size_t i = 0; i < len; i++) {
		dots += word[i] == '.';
		letters += isalpha((unsigned char)word[i]) != 0;
	}
	return letters > 0 || (dots == 3 && len > dots);
}

/* grep marks a context line with "FILE-" or "FILE-NUMBER-". */
static size_t without_context_mark(const char *word, size_t len)
{
	size_t end;

	if (len == 0 || word[len - 1] != '-')
		return len;
	for (end = --len; end > 0 && isdigit((unsigned char)word[end - 1]);)
		end--;
	return end > 0 && word[end - 1] == '-' ? end - 1 : len;
}

/* One process can have two tags in a journal: that of its output, and its syslog-ident. */
static bool is_own_tag(const char *after, int64_t own_pid)
{
	int64_t pid;

	return after[0] == '[' &&
	       number_parse(after + 1, strspn(after + 1, DIGITS), own_pid, own_pid, &pid);
}

/* Any other word can be a password that a start script printed without a newline. */
static bool is_from_collector(const struct log_line *line, const char *word, const char *end)
{
	const char *next = end + strspn(end, " "), *next_end = next + strcspn(next, " ");
	bool is_compose = next > end && *next == '|';
	bool is_kubectl = *end == ']' && strncmp(word, "pod/", 4) == 0;
	bool is_grep =
	    (*end == ':' || end[-1] == '-') && memmem(word, (size_t)(end - word), "log", 3);
	bool is_syslog =
	    next > end && next_end < line->header && strncmp(next_end - 2, "]:", 2) == 0;
	bool is_kernel = strncmp(next, "kernel: ", 8) == 0;
	bool is_stern = next > end && next_end < line->header &&
			memchr(word, '-', (size_t)(end - word)) &&
			(strncmp(next, "redis", 5) == 0 || strncmp(next, "valkey", 6) == 0 ||
			 strncmp(next, "sentinel", 8) == 0);
	bool is_loki = word - line->start >= 5 && strncmp(word - 5, "pod=\"", 5) == 0;
	bool is_from_host = is_kernel || is_syslog || is_grep;
	bool is_from_container = is_compose || is_kubectl || is_stern || is_loki;

	return is_from_host || is_from_container;
}

static const char *add_word(const struct log_line *line, const char *s, struct log_prefix *out)
{
	const char *end = s;
	size_t len;

	while (end < line->header && is_name_char(*end))
		end++;
	len = without_context_mark(s, (size_t)(end - s));
	if (identifies_server(s, len) && !is_own_tag(end, line->pid)) {
		if (!out->label[0])
			out->has_name = is_from_collector(line, s, end);
		text_append(out->label, sizeof(out->label), "%s%.*s", out->label[0] ? " " : "",
			    (int)len, s);
	}
	return end > s ? end : s + 1;
}

void log_line_prefix(const struct log_line *line, struct log_prefix *out)
{
	const char *docker_time = field(strchr(line->message, '"'), "time");
	const char *pod = memmem(line->start, (size_t)(line->header - line->start), "pod=\"", 5);
	struct log_time time;

	out->label[0] = '\0';
	out->has_name = false;
	out->time.has_zone = false;
	if (docker_time && log_time_parse(docker_time, &time))
		out->time = time;
	if (pod)
		add_word(line, pod + 5, out);
	for (const char *s = line->start; s < line->header;) {
		const char *end = log_time_parse(s, &time);

		if (end && time.has_zone)
			out->time = time;
		s = end ? end : add_word(line, s, out);
	}
}
