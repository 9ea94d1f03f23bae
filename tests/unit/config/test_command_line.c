/* The options of redis-cli, the selection of deployments, and password commands. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "app/net/password_source.h"
#include "base/process_capture.h"
#include "config/options.h"

static char path[] = "/tmp/redoubt-test-XXXXXX";

static int write_config(void **state)
{
	int fd = mkstemp(path);

	(void)state;
	setenv("HOME", "/home/u", 1);
	dprintf(fd, "[deployment one]\ntargets = a\npassword = Sekr3t\nsentinel-pass-command = "
		    "get\nmap = x=y\n"
		    "[deployment two]\ntargets = redis://app:Sekr3t@b\npass-command = get 'a "
		    "b'\ncacert = ~/ca\nmaster-user = m=app\nmaster-pass-env = m=OF_M\n");
	return close(fd);
}

static int remove_config(void **state)
{
	(void)state;
	return unlink(path);
}

/* `has` and `lacks` are searched in the error, or else in the notes and effective configuration. */
static void expect(const char *arguments, const char *has, const char *lacks)
{
	char line[300] = "", *argv[20];
	struct buf out = BUF_INIT;
	struct options o;
	int argc = 0;

	snprintf(line, sizeof(line), "redoubt -c %s %s", path, arguments);
	for (char *word = strtok(line, " "); word; word = strtok(NULL, " "))
		argv[argc++] = word;
	if (options_parse(&o, argc, argv, &out) && options_load_config(&o, &out)) {
		buf_addstr(&out, buf_str(&o.config.notes));
		options_print_config(&o, &out);
	}
	if (!strstr(buf_str(&out), has) || (lacks && strstr(buf_str(&out), lacks)))
		fail_msg("%s: %s", arguments, out.len > 400 ? out.data + out.len - 400 : out.data);
	assert_null(strstr(buf_str(&out), "Sekr3t"));
	assert_null(memmem(line, sizeof(line), "Sekr3t", 6));
	options_free(&o);
	buf_free(&out);
}

static void options_of_redis_cli_name_a_target(void **state)
{
	(void)state;
	expect("-p 7 -h one -n 2 -a Sekr3t", "targets = one:7\npassword = *", NULL);
	expect("-h ::1 -p 7 --pass=Sekr3t", "targets = [::1]:7\npassword = *", NULL);
	expect("-p7 -a Sekr3t", "targets = 127.0.0.1:7\npassword = *", NULL);
	expect("-s ~/sock --pass a,pass=Sekr3t", "targets = unix:///home/u/sock\n", NULL);
	expect("-u rediss://Sekr3t@h/1", "targets = rediss://:******@h:6379\n", NULL);
}

static void no_host_or_password_is_dropped_silently(void **state)
{
	(void)state;
	expect("-h a -h b -a Sekr3t", "-h: can be given once", NULL);
	expect("--ok-to-stop a --ok-to-stop b", "can be given once", NULL);
	expect("--user -a Sekr3t -h h", "--user: needs a value", NULL);
	expect("--pass-file --pass=Sekr3t", "needs a value", NULL);
	expect("h -aSekr3t", "needs a space", NULL);
	expect("h -a Sekr3t --pass-file f", "cannot be used with", NULL);
	expect("redis://:other@h?password=Sekr3t", "is ignored", "sentinel-password");
	expect("h -p 7", "-p: applies only to -h", NULL);
	expect("-h h:1 -p 2", "-p: differs", NULL);
	expect("redis://h?sentinelAuth=Sekr3t", "is ignored", NULL);
	expect("redis://h?timeout=1", "h:6379", "is ignored");
	expect("--deployment one h:1", "takes no targets", NULL);
}

/* Every local user can read the arguments in the process list. */
static void proxy_password_is_wiped_from_the_arguments(void **state)
{
	(void)state;
	expect("h --proxy socks5://u:Sekr3t@p:1080", "proxy = socks5://u:******@p:1080\n", NULL);
	expect("h --proxy=socks5://u:Sekr3t@p:1080", "proxy = socks5://u:******@p:1080\n", NULL);
	expect("h --proxy socks5://u:Sekr3t@p:99999", "--proxy: ", "proxy = ");
}

static void cluster_flag_gets_a_hint(void **state)
{
	(void)state;
	expect("-c -h h --pass Sekr3t", "omit it for a cluster", NULL);
	expect("-h h -c", "omit it for a cluster", NULL);
	expect("-c h:7000", "omit it for a cluster", NULL);
}

static void deployments_are_selected_by_name(void **state)
{
	(void)state;
	expect("--deployment two", "pass-command = get ******\ncacert = /home/u/ca\n", "a:6379");
	expect("--deployment two --deployment one", "a:6379", NULL);
	expect("--deployment three", "three is not configured; choose from one, two", NULL);
	expect("one --map one=h", "use --deployment one", "[deployment one]");
	expect("one --proxy socks5://p", "use --deployment one", "targets");
	expect("one:6379 --proxy socks5://p", "targets = one:6379", "[deployment one]");
}

static void options_override_the_file(void **state)
{
	(void)state;
	expect("--deployment one --pass-file=~/p", "pass-file = /home/u/p\n", "password =");
	expect("--deployment one --map x=z --map v=w", "map = x=z\nmap = v=w\n", "x=y");
	expect("--deployment two -a Sekr3t", "password = *", "pass-command");
	expect("--deployment two -a Sekr3t", "targets = b:6379", NULL);
	expect("-a Sekr3t", "add --deployment", NULL);
	expect("--tls", "OF_M\ntls = yes\n", NULL);
	setenv("OF_M", "Sekr3t", 1);
	expect("--deployment two --user ops", "master-user = m=ops", NULL);
	expect("--deployment two --sentinel-pass-file f", "master-user = m=app", NULL);
	assert_non_null(getenv("OF_M"));
	expect("--deployment two --pass-file f", "pass-file = f", "master-");
	expect("--deployment two --askpass", "targets = b:6379", "master-");
	assert_null(getenv("OF_M"));
}

static void command_needs_a_protected_file(void **state)
{
	(void)state;
	chmod(path, 0620);
	expect("", "chmod go-w", "[ui]");
	chmod(path, 0600);
}

static void expect_output(const char *command, const char *password_or_error)
{
	struct buf err = BUF_INIT;
	char *password = password_from_command(command, false, &err);

	assert_string_equal(password ? password : buf_str(&err), password_or_error);
	password_free(password);
	buf_free(&err);
}

static void first_line_of_a_successful_command_is_the_password(void **state)
{
	(void)state;
	expect_output("printf ' a b\\r\\nuser: c'", " a b");
	expect_output("echo ~/a", "/home/u/a");
	expect_output("sh -c 'echo warning >&2; cat; seq 50000'", "1");
	expect_output("sh -c 'echo Sekr3t; exit 3'", "sh exited with status 3");
	expect_output("true", "the output of true is empty");
	expect_output("/nonexistent", "/nonexistent cannot be started: No such file or directory");
}

static void command_is_killed_after_its_timeout(void **state)
{
	char program[] = "sleep", seconds[] = "60", output[8];
	struct process_capture c = {.argv = (char *[]){program, seconds, NULL},
				    .timeout_s = 1,
				    .output = output,
				    .size = sizeof(output)};
	struct buf err = BUF_INIT;

	(void)state;
	assert_false(process_capture(&c, &err));
	assert_string_equal(buf_str(&err), "did not finish within 1 s");
	buf_free(&err);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(options_of_redis_cli_name_a_target),
	    cmocka_unit_test(no_host_or_password_is_dropped_silently),
	    cmocka_unit_test(proxy_password_is_wiped_from_the_arguments),
	    cmocka_unit_test(cluster_flag_gets_a_hint),
	    cmocka_unit_test(deployments_are_selected_by_name),
	    cmocka_unit_test(options_override_the_file),
	    cmocka_unit_test(command_needs_a_protected_file),
	    cmocka_unit_test(first_line_of_a_successful_command_is_the_password),
	    cmocka_unit_test(command_is_killed_after_its_timeout),
	};

	return cmocka_run_group_tests(tests, write_config, remove_config);
}
