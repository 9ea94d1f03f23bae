/* Parses the timestamps of servers and of log collectors. */
#ifndef SERVER_LOGS_LOG_TIME_H
#define SERVER_LOGS_LOG_TIME_H

#include <stdbool.h>
#include <stdint.h>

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

#endif
