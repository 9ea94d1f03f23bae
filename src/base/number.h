/* The one parser for numbers from outside. Whole input or nothing: no leading space, no trailing
 * bytes, no wrap-around; out of range is malformed. */
#ifndef BASE_NUMBER_H
#define BASE_NUMBER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

bool number_parse(const char *s, size_t len, int64_t min, int64_t max, int64_t *out);
/* Writes its digits and a NUL, at most NUMBER_BYTES; returns how many digits. For what is done thousands of times
 * a second, where snprintf would be most of it. */
#define NUMBER_BYTES 21
size_t number_format(char *out, uint64_t number);
/* Decimal with an optional fraction and exponent ("0.25", "1e3"); never inf or nan. */
bool number_parse_double(const char *s, size_t len, double min, double max, double *out);
/* A duration with units: "90s", "3m", "1h30m", "2d". */
bool number_parse_duration(const char *text, int64_t max_s, int64_t *seconds);

static inline bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

static inline int min_int(int a, int b)
{
	return a < b ? a : b;
}

static inline int max_int(int a, int b)
{
	return a > b ? a : b;
}

static inline int64_t min_i64(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static inline int64_t max_i64(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

/* How much a counter has grown. 0 if it was unknown before, or was reset. */
static inline int64_t counter_increase(int64_t now, int64_t before)
{
	return before >= 0 && now > before ? now - before : 0;
}

/* For times of which 0 means unknown. */
static inline void keep_earliest(int64_t *first_ms, int64_t ms)
{
	if (ms != 0 && (*first_ms == 0 || ms < *first_ms))
		*first_ms = ms;
}

/* If the limits cross, `least` wins. */
static inline int64_t clamp(int64_t value, int64_t least, int64_t most)
{
	return max_i64(least, min_i64(value, most));
}

/* -1, 0 or 1, as qsort expects. */
#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

/* Arrays of ids. In a sorted one, ids_lower_bound returns where id is, or would be. */
int id_compare(const void *a, const void *b);
size_t ids_lower_bound(const uint32_t *ids, size_t count, uint32_t id);
bool ids_contain(const uint32_t *ids, size_t count, uint32_t id);

/* CRC-16/XMODEM, which the cluster specification uses for key slots. */
uint16_t number_crc16(const char *data, size_t len);

#endif
