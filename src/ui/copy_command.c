/* Copies the selection to the operator's clipboard. */
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/arena.h"
#include "base/mem.h"
#include "base/process.h"
#include "base/text.h"
#include "ui/copy_command.h"
#include "ui/ui_private.h"
#include "ui/ui_step.h"

/*
 * By default, tmux ignores OSC 52 from its panes. From version 3.2, it sends the sequence itself
 * for "load-buffer -w". The event loop reaps the child.
 */
static void copy_through_tmux(const char *text, size_t len)
{
	const char *session = getenv("TMUX"), *path = getenv("PATH"), *pane = getenv("TMUX_PANE");
	struct arena a = {0};
	int fds[2];

	if (!session || !path || !pane || pipe(fds) != 0)
		return;
	char *const argv[] = {arena_copy(&a, "sh"), arena_copy(&a, "-c"),
			      arena_copy(&a, "exec tmux load-buffer -w -"), NULL};
	char *const env[] = {arena_format(&a, "TMUX=%s", session),
			     arena_format(&a, "TMUX_PANE=%s", pane),
			     arena_format(&a, "PATH=%s", path), NULL};

	if (fcntl(fds[1], F_SETFL, O_NONBLOCK) == 0 && write(fds[1], text, len) == (ssize_t)len)
		process_start("/bin/sh", argv, env, fds[0], -1);
	close(fds[0]);
	close(fds[1]);
	arena_clear(&a);
}

/* The row of a group stands for its master. */
static void add_selected_address(struct ui *ui, struct buf *out)
{
	struct selection s = ui_selected(ui);
	const struct group *g = model_group(ui_model(ui), s.group_id);
	const struct node *n =
	    model_node(ui_model(ui), s.node_id == 0 && g ? g->master_id : s.node_id);
	char addr[ENDPOINT_TEXT_BYTES];

	if (n && endpoint_is_set(&n->addr))
		buf_addstr(out, endpoint_format(&n->addr, addr));
}

static bool send_text(struct ui *ui, const char *text)
{
	if (!screen_copy(ui->screen, text))
		return false;
	copy_through_tmux(text, strlen(text));
	return true;
}

static void report(struct ui *ui, bool was_sent, const char *summary)
{
	if (was_sent)
		app_notice(ui->app, HEALTH_OK, "sent to the clipboard: %s", summary);
	else
		app_notice(ui->app, HEALTH_UNKNOWN, "this terminal has no clipboard (OSC 52): %s",
			   summary);
}

/* Without a newline or control character, a paste runs nothing by itself. */
bool ui_copy_line(struct ui *ui, const char *line)
{
	char *text = mem_alloc(COPY_BYTES);

	text_clean(text, COPY_BYTES, line, strlen(line));
	bool was_sent = send_text(ui, text);

	free(text);
	return was_sent;
}

static void copy_line(struct ui *ui, const struct buf *selected)
{
	char summary[SENTENCE_BYTES];

	text_clean(summary, sizeof(summary), buf_str(selected), selected->len);
	report(ui, ui_copy_line(ui, buf_str(selected)), summary);
}

/* Each line becomes a comment, because a shell may run pasted lines immediately. */
static void copy_lines(struct ui *ui, const struct buf *selected)
{
	const char *at = buf_str(selected), *end = at + selected->len;
	char *line = mem_alloc(COPY_BYTES), summary[64];
	struct buf text = BUF_INIT;
	size_t copied = 0, total = 0;

	for (; at < end; at = text_next_line(at, end), total++) {
		size_t len = text_clean(line, COPY_BYTES, at, strcspn(at, "\n"));

		if (copied < total || text.len + strlen("\n# ") + len > COPY_BYTES)
			continue;
		buf_addf(&text, "%s# %s", copied > 0 ? "\n" : "", line);
		copied++;
	}
	if (copied < total)
		text_format(summary, sizeof(summary), "only the first %zu of %zu lines", copied,
			    total);
	else
		text_format(summary, sizeof(summary), "%zu line%s", total, total == 1 ? "" : "s");
	report(ui, send_text(ui, buf_str(&text)), summary);
	buf_free(&text);
	free(line);
}

void ui_copy(struct ui *ui, enum command cmd)
{
	struct view *v = ui_focused_view(ui);
	struct view_context c = ui_context(ui);
	const struct plan_step *step = problems_view_step(v);
	struct buf selected = BUF_INIT;

	(void)cmd;
	if (step)
		ui_copy_step(ui, step, &selected);
	else if (v->ops->copy)
		v->ops->copy(v, &c, &selected);
	if (selected.len == 0)
		add_selected_address(ui, &selected);
	if (selected.len == 0)
		app_notice(ui->app, HEALTH_UNKNOWN,
			   "nothing to copy: select a server, an event or a problem");
	else if (step && selected.len >= COPY_BYTES) /* half a command must never reach a shell */
		app_notice(ui->app, HEALTH_UNKNOWN,
			   "too many commands to copy; --once --format json lists them");
	else if (!step && strchr(buf_str(&selected), '\n'))
		copy_lines(ui, &selected);
	else
		copy_line(ui, &selected);
	buf_free(&selected);
}
