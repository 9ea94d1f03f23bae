/* redoubt: a terminal dashboard for Redis and Valkey high availability. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "about.h"
#include "app/app.h"
#include "base/locale.h"
#include "base/port.h"
#include "features/demo/demo.h"
#include "app/switchover/guard.h"
#include "app/net/network.h"
#include "config/options.h"
#include "features/lost_writes/lost_writes.h"
#include "tui/screen.h"
#include "ui/ui.h"
#include "features/server_logs/server_logs.h"

/* Of what was printed; 0, or the status with one line said. */
static int finish_stdout(void)
{
	/* What failed already has told why. */
	if (!ferror(stdout))
		errno = 0;
	if (fflush(stdout) == 0 && !ferror(stdout))
		return 0;
	return output_failed("standard output", errno);
}

/* What the program says about itself; false when it was not asked for any of that. */
static bool print_about(const struct options *o)
{
	if (o->help)
		options_print_help();
	else if (o->version)
		about_print_version();
	else if (o->man)
		about_print_man();
	else if (o->completion != SHELL_NONE)
		about_print_completion(o->completion);
	else
		return false;
	return true;
}

static int usage_error(const char *what)
{
	fprintf(stderr, "redoubt: %s\n", what);
	return EXIT_USAGE;
}

/* Ends --help and similar options. A script would take status 0 for the result of its check or action. */
static int finish_without_running(const struct options *o)
{
	int status = finish_stdout();
	if (status != 0 || o->mode == RUN_SCREEN || o->mode == RUN_SERVE || o->mode == RUN_EVENTS || o->mode == RUN_DUMP)
		return status;
	return usage_error("the check or action did not run: another option, such as --help or --print-config, only prints and exits");
}

/* What was closed at the start would be taken by the next file or socket, and our words would go into
 * that one. The wrong way round, so that using it is the error that it is without. */
static void keep_standard_descriptors(void)
{
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
		if (fcntl(fd, F_GETFD) < 0 && errno == EBADF)
			open("/dev/null", fd == STDIN_FILENO ? O_WRONLY : O_RDONLY);
}

/* A connection a node, two a Sentinel: 1,024 descriptors are too few for a large fleet. */
static void raise_descriptor_limit(void)
{
	struct rlimit limit;
	if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= limit.rlim_max)
		return;
	limit.rlim_cur = limit.rlim_max;
	setrlimit(RLIMIT_NOFILE, &limit);
}

/* Passwords are in memory: no core file, and no other process of this user looks inside. */
static void keep_memory_private(void)
{
	const struct rlimit none = { 0, 0 };
	setrlimit(RLIMIT_CORE, &none);
#ifndef WITH_SANITIZERS /* the leak checker looks inside */
	port_hide_memory();
#endif
}

static int run_on(const struct options *o, struct demo *demo)
{
	struct network network;
	struct buf err = BUF_INIT;
	int status = EXIT_USAGE;
	if (network_build(&network, o, demo != NULL ? demo_servers(demo) : NULL, &err))
		status = app_run(o, &network, demo, &ui_screen_ops);
	else
		usage_error(buf_str(&err));
	network_free(&network);
	buf_free(&err);
	return status;
}

static int run_demo(const struct options *o)
{
	struct buf err = BUF_INIT;
	struct demo *demo = demo_new(o->demo, &err);
	if (demo == NULL) {
		fprintf(stderr, "redoubt: --demo: %s\n", buf_str(&err));
		buf_free(&err);
		return EXIT_UNAVAILABLE;
	}
	buf_free(&err);
	int status = run_on(o, demo);
	demo_free(demo);
	return status;
}

static int run(const struct options *o)
{
	raise_descriptor_limit();
	if (o->mode == RUN_SCREEN || o->mode == RUN_DUMP)
		screen_init_environment();
	if (o->mode == RUN_KEPT)
		return run_lost_writes(o);
	if (o->mode == RUN_SCREEN && (!isatty(STDIN_FILENO) || !isatty(STDOUT_FILENO)))
		return usage_error("not a terminal: use --once or --events where there is none");
	return o->demo != DEMO_NONE ? run_demo(o) : run_on(o, NULL);
}

/* What a start would check as well: passwords are where they are said to be, certificates can be read,
 * files can be written. Nothing is asked, connected to or opened for writing. */
static int check_config(const struct options *o)
{
	struct network network;
	struct buf err = BUF_INIT;
	char path[4096];
	int status = network_build(&network, o, NULL, &err) &&
				     (o->config.on_alert == NULL ||
				      options_find_command(o, path, sizeof(path), &err)) ?
			     0 :
			     usage_error(buf_str(&err));
	if (status == 0 && !options_check_files(o, &err)) {
		usage_error(buf_str(&err));
		status = EXIT_OUTPUT;
	}
	network_free(&network);
	buf_free(&err);
	return status;
}

static int print_config(const struct options *o)
{
	struct buf out = BUF_INIT;
	int status = check_config(o);
	if (status != 0)
		return status;
	options_print_config(o, &out);
	fputs(buf_str(&out), stdout);
	buf_free(&out);
	return finish_without_running(o);
}

static int list_deployments(const struct options *o)
{
	for (size_t i = 0; i < o->config.deployment_count; i++)
		puts(o->config.deployments[i].name);
	return finish_without_running(o);
}

/* What was read in one of two ways: it works, or this is why it does not. */
static void print_notes(const char *lines)
{
	for (; lines[0] != '\0'; lines += strcspn(lines, "\n"), lines += lines[0] != '\0')
		fprintf(stderr, "redoubt: %.*s\n", (int)strcspn(lines, "\n"), lines);
}

int main(int argc, char **argv)
{
	struct options o;
	struct buf err = BUF_INIT;
	int status = 0;
	/* Before anything is read: a password may be among the arguments already. */
	keep_memory_private();
	keep_standard_descriptors();
	port_return_large_blocks();
	locale_init();
	if (argc == 1 && strcmp(argv[0], GUARD_NAME) == 0)
		return guard_main();
	guard_set_program(argv[0]);
	if (!options_parse(&o, argc, argv, &err))
		status = usage_error(buf_str(&err));
	else if (print_about(&o))
		status = finish_without_running(&o);
	else if (o.explain)
		status = run_explain(&o);
	else if (!options_load_config(&o, &err))
		status = usage_error(buf_str(&err));
	else {
		print_notes(buf_str(&o.config.notes));
		status = o.list_deployments ? list_deployments(&o) : o.print_config ? print_config(&o) : run(&o);
	}
	buf_free(&err);
	options_free(&o);
	return status;
}
