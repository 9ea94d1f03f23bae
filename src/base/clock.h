/* The two clocks. Ages and intervals come from the monotonic one, display and logs from the wall
 * clock. The pure layers never call these: time is an argument there. */
#ifndef BASE_CLOCK_H
#define BASE_CLOCK_H

#include <stdbool.h>
#include <stdint.h>
#include <time.h>

int64_t clock_mono_us(void);
int64_t clock_mono_ms(void);
int64_t clock_wall_ms(void);
/* What the wall clock said, or will say, at a moment of the monotonic one, if nobody sets it. */
int64_t clock_wall_at_ms(int64_t mono_ms);
/* A moment from now on, as the timed waits of threads count. */
struct timespec clock_mono_in(int ms);
void clock_sleep_ms(int ms);

#define CLOCK_ISO_BYTES 32
/* "2026-11-21T10:27:03.120Z" (UTC). Returns out. */
char *clock_format_iso(int64_t wall_ms, char out[CLOCK_ISO_BYTES]);
/* That, and nothing else. */
bool clock_parse_iso(const char *text, int64_t *wall_ms);
/* "10:27:03" local time. */
char *clock_format_hms(int64_t wall_ms, char out[CLOCK_ISO_BYTES]);
/* "2026-11-21 10:27:03" local time. */
char *clock_format_day_hms(int64_t wall_ms, char out[CLOCK_ISO_BYTES]);
/* "10:27:03.120" local time. */
char *clock_format_hms_ms(int64_t wall_ms, char out[CLOCK_ISO_BYTES]);
bool clock_is_same_day(int64_t a_wall_ms, int64_t b_wall_ms);
/* As clock_format_hms and clock_format_hms_ms, but "11-21 10:27:03" unless it is today. */
char *clock_format_dated(int64_t wall_ms, int64_t now_wall_ms, char out[CLOCK_ISO_BYTES]);
char *clock_format_dated_ms(int64_t wall_ms, int64_t now_wall_ms, char out[CLOCK_ISO_BYTES]);
#define CLOCK_DAY_COLUMNS 6 /* "11-21 " */
/* " EST", or "" in UTC. It follows a local time in an event, which logs and reports stamp in UTC. */
char *clock_format_zone(int64_t wall_ms, char out[CLOCK_ISO_BYTES]);
/* While on, this thread's local time is UTC: a report quotes sentences of the screen. */
void clock_display_utc(bool on);

#endif
