/* Numbers for people: two or three digits, so that a cell changes only when its value does.
 * Each writes into out (UNITS_BYTES) and returns it; UNITS_UNKNOWN gives "?". */
#ifndef BASE_UNITS_H
#define BASE_UNITS_H

#include <stdint.h>

#define UNITS_BYTES   24
#define UNITS_UNKNOWN INT64_MIN

char *units_bytes(int64_t bytes, char *out);                /* "0 B" "1.2 MB" "41 MB"; k is 1024 */
char *units_rate(double bytes_per_second, char *out);       /* "+80 kB/s" "-1.2 MB/s" "0 B/s" */
char *units_speed(double bytes_per_second, char *out);      /* "80 kB/s", of what only goes one way */
char *units_count(int64_t count, char *out);                /* "950" "1.2k" "12M" */
char *units_exact(int64_t value, char *out);                /* "1234567" */
/* "0.4 s" below 10 s with one digit, "12 s", "3 m 20 s", "2 h 5 m", "4 d 3 h" */
char *units_duration(int64_t ms, char *out);
/* Whole seconds even below 10: "7 s"; for ages that tick in a row */
char *units_age(int64_t ms, char *out);
/* " for 12 s"; "" where since_ms is 0: nobody knows when it began. */
#define UNITS_FOR_BYTES (UNITS_BYTES + 5)
char *units_for(int64_t now_ms, int64_t since_ms, char out[static UNITS_FOR_BYTES]);

/* For "%.0f %%": that prints 100 only where part is the whole or more, and 0 only where it is nothing. */
double units_percent(double part, double whole);

/* To two digits: a cell changes when there is something to see. */
int64_t units_calm(int64_t value);

#endif
