/* Runs the files of tests/scenarios; see the README there. Usage: [--update | --print] [FILE...] */
#include <glob.h>

#include "model/rewrite_policy.h"
#include "tests/unit/helpers/outage.h"

#define SEPARATOR "----\n"

static bool updates, prints;

static struct buf read_scenario(const char *path)
{
	struct buf text = BUF_INIT;
	FILE *file = fopen(path, "r");

	assert_non_null(file);
	for (int c; (c = getc(file)) != EOF;)
		buf_addch(&text, (char)c);
	fclose(file);
	return text;
}

static int line_length(const char *line)
{
	return (int)strcspn(line, "\n");
}

static const char *next_line(const char *line)
{
	line += line_length(line);
	return *line ? line + 1 : line;
}

/* Returns the scenario with the actual output in place of the expected one. */
static struct buf run_lines(const char *line)
{
	struct buf actual = BUF_INIT, output = BUF_INIT;
	struct outage o = {0};

	while (*line) {
		buf_reset(&output);
		buf_addf(&actual, "%.*s\n", line_length(line), line);
		if (o.w.m) /* the commands of the steps then save each role */
			model_set_rewrite_policy(o.w.m, 0, REWRITE_TRY);
		outage_execute(&o, line, &output);
		line = next_line(line);
		if (strncmp(line, SEPARATOR, strlen(SEPARATOR)) == 0)
			while (line_length(line) > 0)
				line = next_line(line);
		if (output.len > 0)
			buf_addf(&actual, SEPARATOR "%s%s", buf_str(&output),
				 line_length(line) > 0 ? "\n" : "");
	}
	if (o.w.m)
		world_end(&o.w);
	buf_free(&output);
	return actual;
}

static bool matches(const char *path, const char *expected, const char *actual)
{
	for (int number = 1; *expected || *actual; number++) {
		if (strncmp(expected, actual, (size_t)line_length(expected) + 1) != 0) {
			print_error("%s:%d:\n-%.*s\n+%.*s\n", path, number, line_length(expected),
				    expected, line_length(actual), actual);
			return false;
		}
		expected = next_line(expected);
		actual = next_line(actual);
	}
	return true;
}

static void scenario_gives_its_expected_output(void **state)
{
	const char *path = *state;
	struct buf expected = read_scenario(path), actual = run_lines(buf_str(&expected));
	bool passes = updates || prints || matches(path, buf_str(&expected), buf_str(&actual));

	assert_has(buf_str(&actual), SEPARATOR);
	if (prints)
		fputs(buf_str(&actual), stdout);
	if (updates) {
		FILE *file = fopen(path, "w");

		assert_non_null(file);
		fputs(buf_str(&actual), file);
		assert_int_equal(fclose(file), 0);
	}
	buf_free(&expected);
	buf_free(&actual);
	if (!passes)
		fail_msg("%s differs: run test_scenarios --update, and read git diff", path);
}

static int run_files(char **paths, size_t count)
{
	struct CMUnitTest *tests = calloc(count, sizeof(*tests));
	int failures;

	for (size_t i = 0; i < count; i++)
		tests[i] = (struct CMUnitTest){.name = paths[i],
					       .test_func = scenario_gives_its_expected_output,
					       .initial_state = paths[i]};
	failures = _cmocka_run_group_tests("scenarios", tests, count, NULL, NULL);
	free(tests);
	return failures != 0;
}

int main(int argc, char **argv)
{
	const char *srcdir = getenv("REDOUBT_SRCDIR");
	char pattern[4096];
	int first, status;
	glob_t found;

	updates = argc > 1 && strcmp(argv[1], "--update") == 0;
	prints = argc > 1 && strcmp(argv[1], "--print") == 0;
	first = 1 + (updates || prints);
	if (first < argc)
		return run_files(argv + first, (size_t)(argc - first));
	snprintf(pattern, sizeof(pattern), "%s/tests/scenarios/*/*.txt", srcdir ? srcdir : ".");
	if (glob(pattern, 0, NULL, &found) != 0) {
		fprintf(stderr, "no files match %s\n", pattern);
		return 1;
	}
	status = run_files(found.gl_pathv, found.gl_pathc);
	globfree(&found);
	return status;
}
