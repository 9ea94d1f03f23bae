/* Reports on standard error what a command without a dashboard waits for, and for how long. A wait
 * is reported once it has lasted 2 s, and then every 10 s. Writing never blocks the event loop. */
#ifndef OUTPUT_WAIT_NOTICE_H
#define OUTPUT_WAIT_NOTICE_H

#include <stdbool.h>
#include <stdint.h>

struct app;

struct wait {
	int64_t since_ms;
	int64_t limit_ms; /* 0: the wait has no limit, or its text states it */
};

/* The state of an app's notices. */
struct wait_notices {
	struct logfile *out; /* NULL until the first notice */
	int64_t since_ms;    /* of the wait that was reported last */
	int64_t printed_ms;
};

/* Starts a wait now. */
struct wait wait_begin(int64_t limit_ms);
bool wait_is_over(struct wait w);
/* Call on each turn of the waiting loop, with a text such as "waiting for the first replies". */
void wait_notice(struct app *app, struct wait w, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
/* True if wait_notice would print now. Spares a caller the cost of finding the reason. */
bool wait_notice_is_due(const struct app *app, struct wait w);
/* Calls wait_notice, and runs the event loop once. */
void wait_turn(struct app *app, struct wait w, const char *text);
/* wait_notice for a command that has no app. */
void wait_notices_add(struct wait_notices *n, struct wait w, const char *text);
void wait_notices_close(struct wait_notices *n);

#endif
