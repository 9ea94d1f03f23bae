/* Connection strings as applications spell them, on the command line and in the file. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "config/options.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static const struct {
	const char *text, *targets;
} examples[] = {
    {"a:1,b:2", "a:1 b:2"},
    {"a;b, [::1]:3", "a:6379 b:6379 [::1]:3"},
    {"redis+sentinel://:Sekr3t@a:1,b/mymaster/0", ":Sekr3t@a:1 :Sekr3t@b:26379"},
    {"redis-sentinel://Sekr3t@a,b/0#mymaster", ":Sekr3t@a:26379 :Sekr3t@b:26379"},
    {"rediss-sentinel://u:Sekr3t@a?sentinelMasterId=m", "tls+u:Sekr3t@a:26379"},
    {"sentinel://:Sekr3t@a:1/0;sentinel://:Sekr3t@b:2/0", ":Sekr3t@a:1 :Sekr3t@b:2"},
    {"sentinel://a;b", "a:26379 b:26379"},
    {"a,b:2,serviceName=m,password=Sekr3t", ":Sekr3t@a:26379 :Sekr3t@b:2"},
    {"a:1, Password=Sekr3t@;=, ssl=True, abortConnect=False, user=u", "tls+u:Sekr3t@;=@a:1"},
    {"password=Sekr3t,a:1,ssl=False", ":Sekr3t@a:1"},
    {"redis://default:Sekr3t@a:1/2?protocol=3", "default:Sekr3t@a:1"},
    {"redis://a?db=1&username=u&password=Sekr3t%40", "u:Sekr3t@@a:6379"},
    {"redis://u@a?password=Sekr3t", "u:Sekr3t@a:6379"},
    {"redis://a/0?protocol=3, redis://b/0", "a:6379 b:6379"},
    {"redis://Sekr3t@a/0", ":Sekr3t@a:6379"},
    {"redis://u:@a", "u:@a:6379"},
    {"redis+ssl://:Sekr3t@a", "tls+:Sekr3t@a:6379"},
    {"unix://:Sekr3t@/run/r.sock", ":Sekr3t@/run/r.sock"},
    {"redis+socket:///run/r.sock?virtual_host=1", "/run/r.sock"},
    {"redis://:Sekr3t@a?addr=b:2&addr=c%3A3", ":Sekr3t@a:6379 :Sekr3t@b:2 :Sekr3t@c:3"},
    {"redis://s:other@a:1?master_name=m&password=Sekr3t", ":Sekr3t@a:1 sentinels:other"},
    {"REDIS://:Sekr3t@a", ":Sekr3t@a:6379"},
    {"redis://:Sekr3t@a,redis://:other@b", ":Sekr3t@a:6379 :other@b:6379"},
    {"unix:///run/r.sock?db=0&password=Sekr3t", ":Sekr3t@/run/r.sock"},
    {"redis+sentinel://a/m?sentinel_password=Sekr3t", "a:26379 sentinels:Sekr3t"},
};

static void assert_targets(const struct settings *s, const char *expected)
{
	struct buf out = BUF_INIT;
	char addr[ENDPOINT_TEXT_BYTES];

	for (size_t i = 0; i < s->target_count; i++) {
		const struct target *t = &s->targets[i];

		buf_addf(&out, "%s%s", i > 0 ? " " : "", t->tls ? "tls+" : "");
		if (t->password)
			buf_addf(&out, "%s:%s@", t->user ? t->user : "", t->password);
		buf_addstr(&out, endpoint_format(&t->addr, addr));
	}
	if (s->sentinel_password)
		buf_addf(&out, " sentinels:%s", s->sentinel_password);
	assert_string_equal(buf_str(&out), expected);
	buf_free(&out);
}

/* Returns whether the argument is accepted. Fails if the error or argv still contains the
 * password. */
static bool parse_argument(const char *text, const char *expected)
{
	char program[] = "redoubt", argument[200], *argv[] = {program, argument, NULL};
	struct buf err = BUF_INIT;
	struct options o;
	bool ok;

	snprintf(argument, sizeof(argument), "%s", text);
	ok = options_parse(&o, 2, argv, &err);
	if (strstr(buf_str(&err), "Sekr3t") || strstr(argument, "Sekr3t"))
		fail_msg("%s leaves %s: %s", text, argument, buf_str(&err));
	if (expected)
		assert_targets(&o.cli, expected);
	options_free(&o);
	buf_free(&err);
	return ok;
}

static void parse_setting(const char *text, const char *expected)
{
	struct settings s = {0};
	struct buf err = BUF_INIT;

	assert_true(settings_set(&s, "targets", text, 1, &err));
	assert_targets(&s, expected);
	settings_done(&s);
	buf_free(&err);
}

static void all_connection_string_formats_are_accepted(void **state)
{
	(void)state;
	for (size_t i = 0; i < COUNT(examples); i++) {
		assert_true(parse_argument(examples[i].text, examples[i].targets));
		parse_setting(examples[i].text, examples[i].targets);
	}
}

static void target_syntax_of_earlier_releases_is_unchanged(void **state)
{
	(void)state;
	assert_true(parse_argument("unix:///run/a b,c@/d", "/run/a b,c@/d"));
	parse_setting("redis://:pw@a,b", ":pw@a:6379 b:6379");
	assert_true(parse_argument("redis://:Sekr3t,;?#=/@@a/0", ":Sekr3t,;?#=/@@a:6379"));
}

static void ambiguous_connection_strings_are_rejected(void **state)
{
	static const char *const texts[] = {"a:1,password=x,Sekr3t",
					    "redis://a:1?password=x@Sekr3t",
					    "a:1;password=Sekr3t",
					    "password=Sekr3t",
					    "a,ssl=maybe,password=Sekr3t",
					    "a,user=Sekr3t",
					    "amqp://a/?password=Sekr3t",
					    "user:Sekr3t",
					    "a:1 Sekr3t",
					    "a,6379",
					    "a:1,pwd=x,Sekr3t",
					    "redis://a:1?pass=x@Sekr3t",
					    "redis://:Sekr3t@a/0,ssl=true",
					    "redis://a/0,b",
					    "redis://a?protocol=3 b",
					    "--switchover=redis://:Sekr3t@a",
					    "--config=a:1,password=Sekr3t",
					    "sentinel://"};

	(void)state;
	for (size_t i = 0; i < COUNT(texts); i++)
		if (parse_argument(texts[i], NULL))
			fail_msg("accepted: %s", texts[i]);
}

static void no_typing_error_reveals_the_password(void **state)
{
	char text[200];

	(void)state;
	for (size_t i = 0; i < COUNT(examples); i++)
		for (size_t at = 0; examples[i].text[at] != '\0'; at++)
			for (const char *typo = ",;:/@?=#% x"; *typo != '\0'; typo++) {
				snprintf(text, sizeof(text), "%s", examples[i].text);
				text[at] = *typo;
				if (strchr(text, '@') || strchr(text, '='))
					parse_argument(text, NULL);
			}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(all_connection_string_formats_are_accepted),
	    cmocka_unit_test(target_syntax_of_earlier_releases_is_unchanged),
	    cmocka_unit_test(ambiguous_connection_strings_are_rejected),
	    cmocka_unit_test(no_typing_error_reveals_the_password),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
