#include "app/output/wait_notice.h"

#include <stdarg.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/text.h"
#include "base/units.h"

#define FIRST_MS  2000
#define REPEAT_MS 10000
#define CLOSE_MS  1000

struct wait wait_begin(int64_t limit_ms)
{
	return (struct wait){.since_ms = clock_mono_ms(), .limit_ms = limit_ms};
}

bool wait_is_over(struct wait w)
{
	return w.limit_ms != 0 && clock_mono_ms() - w.since_ms >= w.limit_ms;
}

static bool is_due(const struct wait_notices *n, struct wait w)
{
	int64_t now_ms = clock_mono_ms();

	return now_ms - w.since_ms > FIRST_MS &&
	       now_ms - n->printed_ms >= (w.since_ms == n->since_ms ? REPEAT_MS : FIRST_MS);
}

void wait_notices_add(struct wait_notices *n, struct wait w, const char *text)
{
	char time[UNITS_BYTES];
	struct buf line = BUF_INIT;

	if (!is_due(n, w))
		return;
	n->since_ms = w.since_ms;
	n->printed_ms = clock_mono_ms();
	buf_addf(&line, "redoubt: %s (waited %s", text,
		 units_age(n->printed_ms - w.since_ms, time));
	if (w.limit_ms != 0)
		buf_addf(&line, ", at most %s", units_age(w.limit_ms, time));
	buf_addstr(&line, ")\n");
	if (!n->out)
		n->out = logfile_open_fd(STDERR_FILENO);
	if (n->out)
		logfile_add(n->out, line.data, line.len);
	buf_free(&line);
}

/* True if a notice would end up in output that a program parses, as with `--format json 2>&1`. */
static bool would_break_output(const struct app *app)
{
	struct stat out, err;

	return app->options->format != FORMAT_TEXT && !isatty(STDERR_FILENO) &&
	       fstat(STDOUT_FILENO, &out) == 0 && fstat(STDERR_FILENO, &err) == 0 &&
	       out.st_dev == err.st_dev && out.st_ino == err.st_ino;
}

bool wait_notice_is_due(const struct app *app, struct wait w)
{
	bool has_dashboard = app->options->mode == RUN_SCREEN && !app->is_finishing;

	return !has_dashboard && is_due(&app->wait_notices, w) && !would_break_output(app);
}

void wait_notice(struct app *app, struct wait w, const char *fmt, ...)
{
	char text[2 * SENTENCE_BYTES];
	va_list ap;

	if (!wait_notice_is_due(app, w))
		return;
	va_start(ap, fmt);
	text_vformat(text, sizeof(text), fmt, ap);
	va_end(ap);
	wait_notices_add(&app->wait_notices, w, text);
}

void wait_turn(struct app *app, struct wait w, const char *text)
{
	wait_notice(app, w, "%s", text);
	ev_run(app->loop, EVRUN_ONCE);
}

void wait_notices_close(struct wait_notices *n)
{
	logfile_close(n->out, CLOSE_MS, NULL);
	n->out = NULL;
}
