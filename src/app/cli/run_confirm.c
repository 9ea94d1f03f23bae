#include "config.h"

#include "app/cli/run_confirm.h"

#include <stdio.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include "base/clock.h"

#define WAIT_MS    (5 * 60 * 1000)
#define LINE_BYTES 512
#define LONG_SHEET 12

/* A line that is typed. The terminal hands it over whole, so that reading it never waits. */
struct typed {
	char line[LINE_BYTES];
	bool over;
};

bool run_can_prompt(void)
{
	return isatty(STDIN_FILENO) && isatty(STDERR_FILENO);
}

static void on_typed(struct ev_loop *loop, ev_io *w, int revents)
{
	struct typed *t = w->data;
	ssize_t n = read(STDIN_FILENO, t->line, sizeof(t->line) - 1);

	(void)revents;
	t->line[n > 0 ? n : 0] = '\0';
	t->line[strcspn(t->line, "\r\n")] = '\0';
	t->over = true;
	ev_io_stop(loop, w);
}

static void print_line(const struct sheet_line *line)
{
	static const char *const marks[] = {
	    [HEALTH_OK] = " ",
	    [HEALTH_UNKNOWN] = "?",
	    [HEALTH_WARNING] = "!",
	    [HEALTH_CRITICAL] = "!!",
	};

	fprintf(stderr, "%-2s %-13s %s\n", marks[line->health], line->label, line->text);
}

/* The end of a long sheet is all that a terminal of 24 rows shows: what decides stands there again. */
static bool is_decisive(const struct sheet_line *line)
{
	static const char *const labels[] = {"promoted", "writes", "at risk"};

	for (size_t i = 0; i < sizeof(labels) / sizeof(labels[0]); i++)
		if (strcmp(line->label, labels[i]) == 0)
			return true;
	return line->health == HEALTH_CRITICAL;
}

static void print_sheet(const struct sheet *s)
{
	fprintf(stderr, "%s\n", s->title);
	if (s->command[0])
		fprintf(stderr, "   %-13s %s\n   %-13s %s\n", "command", s->command, "goes to",
			s->target);
	for (size_t i = 0; i < s->line_count; i++)
		print_line(&s->lines[i]);
	if (s->line_count < LONG_SHEET)
		return;
	fprintf(stderr, "\n%s\n", s->title);
	for (size_t i = 0; i < s->line_count; i++)
		if (is_decisive(&s->lines[i]))
			print_line(&s->lines[i]);
}

enum confirm run_prompt(struct app *app, const struct sheet *sheet)
{
	struct typed typed = {.over = false};
	int64_t deadline_ms = clock_mono_ms() + WAIT_MS;
	ev_io io;

	print_sheet(sheet);
	/* What was typed before the question is no answer to it. */
	tcflush(STDIN_FILENO, TCIFLUSH);
	fprintf(stderr, "Type %s to go ahead, Ctrl-C leaves: ", sheet->confirm);
	ev_io_init(&io, on_typed, STDIN_FILENO, EV_READ);
	io.data = &typed;
	ev_io_start(app->loop, &io);
	while (!typed.over && !app->quitting && sheet->state == SHEET_CONFIRM &&
	       clock_mono_ms() < deadline_ms)
		ev_run(app->loop, EVRUN_ONCE);
	ev_io_stop(app->loop, &io);
	if (!typed.over)
		fputc('\n', stderr);
	if (app->quitting)
		return CONFIRM_STOPPED;
	if (sheet->state != SHEET_CONFIRM)
		return CONFIRM_BLOCKED;
	if (!typed.over)
		return CONFIRM_LATE;
	return strcmp(typed.line, sheet->confirm) == 0 ? CONFIRM_YES : CONFIRM_OTHER;
}
