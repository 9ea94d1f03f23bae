#include "app/client/client_access.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/app.h"
#include "base/text.h"

static bool runs_as_another_user(void)
{
	return getenv("SUDO_USER") || getenv("DOAS_USER") || getenv("PKEXEC_UID") ||
	       getuid() != geteuid() || getgid() != getegid();
}

static bool is_shell(const char *program)
{
	static const char *const shells[] = {"sh",  "ash", "bash", "dash", "ksh", "mksh",
					     "zsh", "csh", "tcsh", "fish", "nu"};
	const char *slash = strrchr(program, '/');
	const char *name = slash ? slash + 1 : program + (program[0] == '-');

	for (size_t i = 0; i < sizeof(shells) / sizeof(shells[0]); i++)
		if (strcmp(name, shells[i]) == 0)
			return true;
	return false;
}

static bool is_interactive_option(const char *word)
{
	if (text_starts_with(word, "--"))
		return !text_starts_with(word, "--command") && strcmp(word, "--restricted") != 0;
	return word[0] == '-' && !strpbrk(word, "cr");
}

bool client_is_interactive_shell(const char *arguments, size_t len)
{
	const char *end = arguments + len, *previous = arguments;

	if (len == 0 || end[-1] != '\0' || !is_shell(arguments))
		return false;
	for (const char *word; (word = previous + strlen(previous) + 1) < end; previous = word)
		if (!is_interactive_option(word) && strcmp(previous, "--rcfile") != 0 &&
		    strcmp(previous, "--init-file") != 0)
			return false;
	return true;
}

/* An interactive shell gives each job a process group. Without /proc, that is all the evidence. */
static bool has_interactive_parent(void)
{
	char path[64], arguments[4096];

	if (getpgrp() == getsid(0) || getpgrp() == getpgid(getppid()))
		return false;
	text_format(path, sizeof(path), "/proc/%ld/cmdline", (long)getppid());
	int fd = open(path, O_RDONLY | O_CLOEXEC);

	if (fd < 0)
		return access("/proc/self", F_OK) != 0;
	ssize_t len = read(fd, arguments, sizeof(arguments));

	close(fd);
	return len > 0 && client_is_interactive_shell(arguments, (size_t)len);
}

static const char *refusal_of_policy(const struct options *o)
{
	bool is_over_ssh = getenv("SSH_CONNECTION") || getenv("SSH_CLIENT") || getenv("SSH_TTY");

	if (o->cli_policy == CLI_NEVER)
		return "disabled by cli = no in the configuration";
	if (o->has_invalid_system_file)
		return "disabled until " CONFIG_SYSTEM_FILE " is valid";
	if (o->cli_policy == CLI_ALWAYS)
		return NULL;
	if (runs_as_another_user())
		return "under sudo, it needs cli = yes in the configuration";
	if (is_over_ssh && !has_interactive_parent())
		return "over SSH, start redoubt from a shell, or configure cli = yes";
	return NULL;
}

const char *client_access(const struct app *app, const struct node *n, struct cli_call *out)
{
	const char *refusal = refusal_of_policy(app->options);

	if (app->replay)
		return "a replay has no servers to connect to";
	if (app_is_read_only(app, n->deployment_id))
		return "disabled in read-only mode";
	if (refusal)
		return refusal;
	if (!cli_call_of(app, app->model, n, out))
		return endpoint_is_set(&app_settings(app, n->deployment_id)->proxy.addr)
			   ? "redoubt connects through a proxy, which the client cannot use"
			   : "no address is sure to lead to that server";
	if (!out->is_operators && app->options->cli_policy != CLI_ALWAYS)
		out->password = NULL;
	return NULL;
}
