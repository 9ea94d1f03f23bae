#include "app/client/client_process.h"

#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <termios.h>
#include <unistd.h>

#include "app/app.h"
#include "app/client/child_env.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/process.h"
#include "base/text.h"

#define NOT_INSTALLED      127
#define INTERRUPT_GRACE_MS 1000
#define FAILED_START_MS    1000

struct client_process {
	struct app *app;
	ev_child child;
	uint32_t node_id;
	const char *name;
	int64_t started_ms;
	struct sigaction on_quit; /* Ctrl-\ is for the client alone */
	void (*ended)(void *owner);
	void *owner;
};

/* --- the environment -------------------------------------------------------------------------- */

static void set_variable(struct argv_list *env, const char *name, const char *value)
{
	size_t size = strlen(name) + strlen(value) + 2;
	char *text = mem_alloc(size);

	text_format(text, size, "%s=%s", name, value);
	argv_add(env, text);
	mem_wipe_free(text, size);
}

/* valkey-cli reads either prefix, depending on its version. */
static void make_environment(const struct app *app, const char *password, struct argv_list *env)
{
	char **inherited = child_env_new(app->options);

	for (char **v = inherited; *v; v++)
		if (!text_starts_with(*v, "REDISCLI_") && !text_starts_with(*v, "VALKEYCLI_"))
			argv_add(env, *v);
	child_env_free(inherited);
	set_variable(env, "REDISCLI_HISTFILE", "/dev/null");
	set_variable(env, "VALKEYCLI_HISTFILE", "/dev/null");
	if (password) {
		set_variable(env, "REDISCLI_AUTH", password);
		set_variable(env, "VALKEYCLI_AUTH", password);
	}
}

static void free_environment(struct argv_list *env)
{
	for (size_t i = 0; i < env->count; i++)
		mem_wipe(env->argv[i], strlen(env->argv[i]));
	argv_free(env);
}

/* --- the process ------------------------------------------------------------------------------ */

/* Runs in the child, where a slow disk or terminal holds up nothing. */
static void exec_client(const char *banner, char *const *argv, char *const *env)
{
	static const char *const any[] = {"redis-cli", "valkey-cli"};
	char path[PATH_MAX];

	if (process_find((const char *const *)argv, 1, path, sizeof(path)) ||
	    process_find(any, 2, path, sizeof(path))) {
		(void)!write(STDOUT_FILENO, banner, strlen(banner));
		/* Keys for the dashboard must not become commands. */
		tcflush(STDIN_FILENO, TCIFLUSH);
		execve(path, argv, env);
	}
	_exit(NOT_INSTALLED);
}

static pid_t spawn(const struct app *app, const struct client_start *s)
{
	struct argv_list arguments = {0}, env = {0};

	argv_add(&arguments, s->call->client);
	if (s->call->needs_password && !s->call->password)
		argv_add(&arguments, "--askpass");
	cli_call_add_options(s->call, true, &arguments);
	make_environment(app, s->call->password, &env);
	pid_t pid = process_fork_on_terminal(s->terminal);

	if (pid == 0)
		exec_client(s->banner, arguments.argv, env.argv);
	argv_free(&arguments);
	free_environment(&env);
	return pid;
}

static void log_change(const struct client_process *p, bool is_start)
{
	app_observe_local(p->app, ASK_CLI, p->node_id,
			  (union local_facts){.cli = {is_start, p->name, p->app->operator_name}});
}

static void finish(struct client_process *p)
{
	ev_child_stop(p->app->loop, &p->child);
	sigaction(SIGQUIT, &p->on_quit, NULL);
	log_change(p, false);
	p->app->client = NULL;
	p->app->client_ended_ms = clock_mono_ms();
	free(p);
}

static void on_end(struct ev_loop *loop, ev_child *w, int events)
{
	struct client_process *p = w->data;
	int status = WIFEXITED(w->rstatus) ? WEXITSTATUS(w->rstatus) : 0;

	(void)loop, (void)events;
	if (status == NOT_INSTALLED)
		app_notice(p->app, HEALTH_WARNING, "cli: install redis-cli or valkey-cli first");
	else if (status != 0 && clock_mono_ms() - p->started_ms < FAILED_START_MS)
		app_notice(p->app, HEALTH_WARNING, "%s failed; Ctrl-Z shows its message", p->name);
	p->ended(p->owner);
	finish(p);
}

bool client_process_start(struct app *app, const struct client_start *s)
{
	pid_t pid = spawn(app, s);

	if (pid < 0)
		return false;
	struct client_process *p = app->client = mem_alloc(sizeof(*p));

	*p = (struct client_process){.app = app,
				     .node_id = s->server->id,
				     .name = s->call->client,
				     .started_ms = clock_mono_ms(),
				     .ended = s->ended,
				     .owner = s->owner};
	sigaction(SIGQUIT, &(struct sigaction){.sa_handler = SIG_IGN}, &p->on_quit);
	ev_child_init(&p->child, on_end, pid, 0);
	p->child.data = p;
	ev_child_start(app->loop, &p->child);
	log_change(p, true);
	return true;
}

void client_process_stop(struct app *app)
{
	struct client_process *p = app->client;

	if (!p)
		return;
	/* If the loop has reaped the client already, its id may be another process's. */
	if (waitpid(p->child.pid, NULL, WNOHANG) == 0 && kill(p->child.pid, SIGKILL) == 0)
		waitpid(p->child.pid, NULL, 0);
	finish(p);
}

bool client_process_takes_interrupt(const struct app *app)
{
	return app->client || (app->client_ended_ms != 0 &&
			       clock_mono_ms() - app->client_ended_ms < INTERRUPT_GRACE_MS);
}
