#include "app/cli/run_confirm.h"

#include <stdio.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include "base/clock.h"

#define WAIT_MS           (5 * 60 * 1000)
#define LINE_BYTES        512
#define LONG_DIALOG_LINES 12

/* The operator's reply. The terminal delivers whole lines, so the read never blocks. */
struct prompt_input {
	char line[LINE_BYTES];
	bool done;
};

bool run_can_prompt(void)
{
	return isatty(STDIN_FILENO) && isatty(STDERR_FILENO);
}

static void on_input(struct ev_loop *loop, ev_io *w, int revents)
{
	struct prompt_input *t = w->data;
	ssize_t n = read(STDIN_FILENO, t->line, sizeof(t->line) - 1);

	(void)revents;
	t->line[n > 0 ? n : 0] = '\0';
	t->line[strcspn(t->line, "\r\n")] = '\0';
	t->done = true;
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

/* True for the key lines that are repeated after a long dialog, whose top may have scrolled off. */
static bool is_decisive(const struct sheet_line *line)
{
	return line->subject == ABOUT_CANDIDATE || line->subject == ABOUT_WRITES ||
	       line->subject == ABOUT_RISK || line->health == HEALTH_CRITICAL;
}

static void print_dialog(const struct sheet *s)
{
	fprintf(stderr, "%s\n", s->title);
	if (s->command[0])
		fprintf(stderr, "   %-13s %s\n   %-13s %s\n", "command", s->command, "goes to",
			s->target);
	for (size_t i = 0; i < s->line_count; i++)
		print_line(&s->lines[i]);
	if (s->line_count < LONG_DIALOG_LINES)
		return;
	fprintf(stderr, "\n%s\n", s->title);
	for (size_t i = 0; i < s->line_count; i++)
		if (is_decisive(&s->lines[i]))
			print_line(&s->lines[i]);
}

enum confirm run_prompt(struct app *app, uint32_t deployment_id, const struct sheet *dialog)
{
	struct prompt_input prompt_input = {.done = false};
	int64_t deadline_ms = clock_mono_ms() + WAIT_MS;
	struct sheet shown = *dialog;
	ev_io io;

	sheet_shorten_confirmation(&shown, app->model, deployment_id);
	sheet_use_short_names(&shown, app->model, deployment_id);
	print_dialog(&shown);
	if (dialog->files_key)
		fprintf(stderr, "With --rewrite-config %s.\n",
			dialog->files_choice == FILES_KEEP ? "never, redoubt rewrites no file"
							   : "try, redoubt rewrites the files");
	/* Discards input that was typed before the prompt. */
	tcflush(STDIN_FILENO, TCIFLUSH);
	fprintf(stderr, "Type %s to go ahead, Ctrl-C cancels: ", sheet_confirmation(&shown));
	ev_io_init(&io, on_input, STDIN_FILENO, EV_READ);
	io.data = &prompt_input;
	ev_io_start(app->loop, &io);
	while (!prompt_input.done && !app->quitting && dialog->state == SHEET_CONFIRM &&
	       clock_mono_ms() < deadline_ms)
		ev_run(app->loop, EVRUN_ONCE);
	ev_io_stop(app->loop, &io);
	if (!prompt_input.done)
		fputc('\n', stderr);
	if (app->quitting)
		return CONFIRM_STOPPED;
	if (dialog->state != SHEET_CONFIRM)
		return CONFIRM_BLOCKED;
	if (!prompt_input.done)
		return CONFIRM_TIMEOUT;
	return sheet_accepts(&shown, prompt_input.line) ? CONFIRM_YES : CONFIRM_MISMATCH;
}
