/* The commands that redoubt starts in the rig, such as on-alert. None is really executed. */
#include <errno.h>
#include <unistd.h>

#include "outage_rig_private.h"

enum { CHILDREN_MAX = 256, FIRST_PID = 9001, STATUS_SHIFT = 8 };

static struct child {
	int output; /* open while it runs; then -1 */
	int wait_status;
	struct ev_loop *loop;
	ev_child *watcher;
} children[CHILDREN_MAX];
static int child_count;

static struct child *child_of(pid_t pid)
{
	return pid >= FIRST_PID && pid < FIRST_PID + child_count ? &children[pid - FIRST_PID]
								 : NULL;
}

static void report_exit(const struct child *c)
{
	if (!c->watcher || c->output >= 0)
		return;
	c->watcher->rstatus = c->wait_status;
	ev_feed_event(c->loop, c->watcher, EV_CHILD);
}

static void end_child(struct child *c, int wait_status)
{
	close(c->output);
	c->output = -1;
	c->wait_status = wait_status;
	report_exit(c);
}

static bool is_inherited(const char *assignment)
{
	char name[128];

	snprintf(name, sizeof(name), "%.*s", (int)strcspn(assignment, "="), assignment);
	return getenv(name) != NULL;
}

static void note_start(char *const *argv, char *const *env)
{
	struct buf line = BUF_INIT;

	for (; *argv; argv++)
		buf_addf(&line, " %s", *argv);
	transcript_add("command", "runs%s", buf_str(&line));
	buf_free(&line);
	for (; *env; env++)
		if (strncmp(*env, "REDOUBT_", strlen("REDOUBT_")) == 0 && !is_inherited(*env))
			transcript_add("command", "  %s", *env);
}

pid_t children_start(char *const *argv, char *const *env, int output)
{
	const char *text = rig.child.output ? rig.child.output : "";
	struct child *c = &children[child_count];

	if (child_count == CHILDREN_MAX || write(output, text, strlen(text)) < 0)
		abort();
	note_start(argv, env);
	*c = (struct child){.output = dup(output)};
	if (!rig.child.hangs)
		end_child(c, rig.child.status << STATUS_SHIFT);
	return FIRST_PID + child_count++;
}

void seam_watch_child(struct ev_loop *loop, ev_child *w, bool is_on)
{
	struct child *c = child_of(w->pid);

	w->active = is_on;
	ev_clear_pending(loop, w);
	if (!c)
		return;
	c->loop = loop;
	c->watcher = is_on ? w : NULL;
	report_exit(c);
}

int seam_kill(pid_t pid, int number)
{
	struct child *c = child_of(-pid);

	if (!c || c->output < 0) {
		errno = ESRCH;
		return -1;
	}
	transcript_add("command", "gets signal %d", number);
	end_child(c, number);
	return 0;
}

pid_t seam_waitpid(pid_t pid)
{
	const struct child *c = child_of(pid);

	return !c ? -1 : c->output < 0 ? pid : 0;
}

void children_end(void)
{
	while (child_count > 0)
		if (children[--child_count].output >= 0)
			close(children[child_count].output);
}
