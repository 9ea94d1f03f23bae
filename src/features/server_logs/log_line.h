/* Splits a log line into the prefix of a log collector, the server's header, and the message, and
 * parses their timestamps. */
#ifndef SERVER_LOGS_LOG_LINE_H
#define SERVER_LOGS_LOG_LINE_H

#include "features/server_logs/log_line.h"

#include <stdbool.h>
#include <stdint.h>

#include "model/facts.h"

struct log_time {
	int year; /* 0: not given */
	int month, day;
	int64_t ms;    /* since midnight; can exceed a day */
	bool has_zone; /* the time is in UTC */
};

/*
 * Parses "30 Sep 2025 15:06:45.815", the same without the year, "Sep 30 15:06:45", Kibana's
 * "Sep 30, 2025 @ 15:06:45.815", ISO 8601, or milliseconds since 1970. Returns its end, or NULL.
 */
const char *log_time_parse(const char *s, struct log_time *out);
/* Returns milliseconds since 1970, as if the time were in UTC. A missing year is the latest one
 * that does not put the time long after now_ms. */
int64_t log_time_ms(const struct log_time *t, int64_t now_ms);
/* Converts such a result from the local time zone to UTC. */
int64_t log_time_from_local(int64_t local_ms);

#define LOG_LABEL_BYTES 200

struct log_line {
	const char *start, *header; /* the prefix is between these two */
	char *message;              /* to the end of the line */
	int64_t pid;
	enum role role;
	struct log_time time;
	bool is_child;     /* from a background save or rewrite */
	bool has_bad_time; /* after a server's pid and role */
	bool is_signal;    /* from the signal handler */
	bool is_syslog;    /* without the server's header, so any program may have written it */
};

/* The prefix that a collector such as journald, Docker, kubectl or grep adds to a line. */
struct log_prefix {
	char label[LOG_LABEL_BYTES]; /* the words that identify the server, with spaces between */
	bool has_name;        /* the first word is from a known collector, so it may be shown */
	struct log_time time; /* valid if it has a zone */
};

/* Parses a line of len bytes and a NUL. Removes colour codes and escapes in place. Returns false if
 * the line is in none of the formats of server.c:serverLogRaw. */
bool log_line_parse(char *text, size_t len, struct log_line *out);
void log_line_prefix(const struct log_line *line, struct log_prefix *out);

#endif
