/* Copies the selection to the operator's clipboard. */
#include <stdlib.h>
#include <unistd.h>

#include "base/arena.h"
#include "base/process.h"
#include "base/text.h"
#include "ui/ui_private.h"
#include "ui/ui_step.h"

#define COPY_BYTES 4096 /* an empty pipe takes this much without blocking */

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

	if (write(fds[1], text, len) == (ssize_t)len)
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

void ui_copy(struct ui *ui, enum command cmd)
{
	struct view *v = ui_focused_view(ui);
	struct view_context c = ui_context(ui);
	struct buf selected = BUF_INIT;
	char text[COPY_BYTES];
	size_t len;

	(void)cmd;
	if (problems_view_step(v))
		ui_copy_step(ui, problems_view_step(v), &selected);
	else if (v->ops->copy)
		v->ops->copy(v, &c, &selected);
	if (selected.len == 0)
		add_selected_address(ui, &selected);
	/* Half a command must never reach a shell. */
	if (problems_view_step(v) && selected.len >= sizeof(text)) {
		app_notice(ui->app, HEALTH_UNKNOWN,
			   "too many commands to copy; --once --format json lists them");
		buf_free(&selected);
		return;
	}
	/* Without a newline or control character, a paste runs nothing by itself. */
	len = text_clean(text, sizeof(text), buf_str(&selected), selected.len);
	buf_free(&selected);
	if (len == 0) {
		app_notice(ui->app, HEALTH_UNKNOWN,
			   "nothing to copy: select a server, an event or a problem");
	} else if (screen_copy(ui->screen, text)) {
		copy_through_tmux(text, len);
		app_notice(ui->app, HEALTH_OK, "sent to the clipboard: %s", text);
	} else {
		app_notice(ui->app, HEALTH_UNKNOWN, "this terminal has no clipboard (OSC 52): %s",
			   text);
	}
}
