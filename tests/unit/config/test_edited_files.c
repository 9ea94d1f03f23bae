/* Configuration and password files as people and their editors write them. */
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

#include "base/textfile.h"
#include "config/connection_string.h"
#include "config/configfile.h"
#include "app/net/network.h"
#include "tui/theme.h"

/* Asserts that the text gives the same settings as `plain` below. */
static void assert_standard_settings(const char *text, size_t len)
{
	struct config c;
	struct buf err = BUF_INIT;

	if (!config_parse(&c, text, len, "f", &err))
		fail_msg("%s", buf_str(&err));
	assert_int_equal(c.interval_ms, 2000);
	assert_int_equal(c.read_only, 1);
	assert_int_equal(c.deployment_count, 1);
	assert_string_equal(c.deployments[0].name, "Prod");
	assert_int_equal(c.deployments[0].target_count, 2);
	assert_string_equal(c.deployments[0].label, "PROD");
	assert_string_equal(c.deployments[0].password, "s3cret");
	config_done(&c);
	buf_free(&err);
}

static const char plain[] = "[ui]\ninterval = 2\nread-only = yes\n\n[deployment Prod]\n"
			    "targets = h:1, h:2\nlabel = PROD\npassword = s3cret\n";

static size_t to_utf16(const char *text, bool big, bool with_bom, char *out)
{
	size_t used = 0;

	if (with_bom) {
		out[used++] = (char)(big ? 0xfe : 0xff);
		out[used++] = (char)(big ? 0xff : 0xfe);
	}
	for (; *text; text++) {
		out[used++] = (char)(big ? 0 : *text);
		out[used++] = (char)(big ? *text : 0);
	}
	return used;
}

static void all_encodings_and_line_endings_give_same_settings(void **state)
{
	char text[1024], *to;
	size_t len;

	(void)state;
	assert_standard_settings(plain, strlen(plain));
	assert_standard_settings(plain, strlen(plain) - 1); /* no last newline */
	for (int big = 0; big < 2; big++) {
		len = to_utf16(plain, big, true, text);
		assert_standard_settings(text, len);
	}
	for (int kind = 0; kind < 2; kind++) { /* CRLF, CR */
		to = text;
		for (const char *s = plain; *s; s++) {
			if (*s != '\n')
				*to++ = *s;
			else
				*to++ = '\r';
			if (*s == '\n' && kind == 0)
				*to++ = '\n';
		}
		assert_standard_settings(text, (size_t)(to - text));
	}
	snprintf(text, sizeof(text), "\xef\xbb\xbf%s", plain);
	assert_standard_settings(text, strlen(text));
}

static void case_quotes_and_comments_do_not_change_settings(void **state)
{
	static const char *const texts[] = {
	    "[UI] # general\nInterval = \"2\"\nREAD-ONLY = Yes ; always\n[Deployment Prod]\n"
	    "Targets = \"h:1\", 'h:2' # both\nlabel = 'PROD' # eu\npassword=s3cret\n",
	    "[ui]\ninterval\xc2\xa0= 2\xc2\xa0\n\xc2\xa0read-only = "
	    "TRUE\n[deployment\xc2\xa0Prod]\n"
	    "targets = h:1,\xc2\xa0h:2\nlabel = PROD\xc2\xa0\n\tpassword\t=\ts3cret\t\n",
	    "[ui]\ninterval = 2 # seconds\nread-only = ON #yes\n[deployment Prod]\n"
	    "targets = \"h:1, h:2\"\nlabel = \"PROD\" ; eu\npassword = s3cret",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++)
		assert_standard_settings(texts[i], strlen(texts[i]));
}

static void assert_value(enum value_kind kind, const char *raw, const char *want, const char *why)
{
	struct buf out = BUF_INIT, err = BUF_INIT;
	bool ok = config_value(kind, raw, strlen(raw), &out, &err);

	assert_int_equal(ok, want != NULL);
	if (want)
		assert_string_equal(buf_str(&out), want);
	if (why)
		assert_non_null(strstr(buf_str(&err), why));
	else
		assert_string_equal(buf_str(&err), "");
	buf_free(&out);
	buf_free(&err);
}

/* Existing values keep their meaning, and ambiguous values produce a warning. */
static void hashes_and_quotes_inside_values_are_preserved(void **state)
{
	(void)state;
	assert_value(VALUE_TEXT, " TEAM #1", "TEAM #1", NULL);
	assert_value(VALUE_TEXT, " C#", "C#", NULL);
	assert_value(VALUE_TEXT, " say \"hi\"", "say \"hi\"", NULL);
	assert_value(VALUE_TEXT, " EU # old", "EU # old", "taken as a part of it: put a comment");
	assert_value(VALUE_TEXT, " \"EU # old\"", "EU # old", NULL);
	assert_value(VALUE_TEXT, " \"a\" and \"b\"", "\"a\" and \"b\"", NULL);
	assert_value(VALUE_SECRET, " a#b'c\"", "a#b'c\"", NULL);
	assert_value(VALUE_SECRET, " #a #b", "#a #b", NULL);
	assert_value(VALUE_SECRET, " \"a", "\"a", NULL);
	assert_value(VALUE_SECRET, " \"hunter2\"", "\"hunter2\"",
		     "the quotes are taken as a part of it");
	assert_value(VALUE_SECRET, " hunter2 # main", "hunter2 # main", "is taken as a part of it");
	assert_value(VALUE_KEYS, " \"F\" '<C-n>' '\"'", "F <C-n> \"", NULL);
	assert_value(VALUE_KEYS, " \"<PgDn> n\"", "<PgDn> n", NULL);
	assert_value(VALUE_KEYS, " \" x '", "\" x '", NULL);
	assert_value(VALUE_KEYS, " \"\"", "", NULL);
	assert_value(VALUE_KEYS, " ? # \"", "? # \"", NULL);
}

static void windows_1252_keeps_a_name_and_marks_a_label(void **state)
{
	static const char text[] =
	    "# \xc7\xe8\n[deployment caf\xe9]\ntargets = h\nlabel = M\xdcNCHEN\npassword = \xe9\n";
	struct config c;
	struct buf err = BUF_INIT;

	(void)state;
	assert_true(config_parse(&c, text, strlen(text), "f", &err));
	assert_string_equal(c.deployments[0].name, "caf\xc3\xa9");
	assert_string_equal(c.deployments[0].label, "M" TEXTFILE_REPLACEMENT "NCHEN");
	assert_string_equal(c.deployments[0].password, "\xe9");
	config_done(&c);
	buf_free(&err);
}

static void utf16_without_a_mark_is_rejected_with_the_cause(void **state)
{
	char text[1024];
	struct config c;
	struct buf err = BUF_INIT;

	(void)state;
	for (int big = 0; big < 2; big++) {
		assert_false(config_parse(&c, text, to_utf16(plain, big, false, text), "f", &err));
		assert_string_equal(buf_str(&err), "f:1: the file " TEXTFILE_HAS_NUL);
		config_done(&c);
		buf_reset(&err);
	}
	buf_free(&err);
}

static void per_master_credentials_are_parsed_and_masked(void **state)
{
	static const char text[] =
	    "[deployment a]\ntargets = h\nmaster-password = cache=a=b\n"
	    "master-user = cache = me\nmaster-pass-file = queue = \"/q # 1\" # old\n";
	static const char quoted[] =
	    "[deployment a]\ntargets = h\nmaster-password = cache=\"hunter2\"\n";
	struct config c;
	struct buf err = BUF_INIT, out = BUF_INIT;

	(void)state;
	if (!config_parse(&c, text, strlen(text), "f", &err))
		fail_msg("%s", buf_str(&err));
	assert_int_equal(c.deployments[0].master_count, 2);
	assert_string_equal(c.deployments[0].masters[0].password, "a=b");
	assert_string_equal(c.deployments[0].masters[0].user, "me");
	assert_string_equal(c.deployments[0].masters[1].pass_file, "/q # 1");
	assert_true(settings_have_password(&c.deployments[0]));
	settings_print(&c.deployments[0], &out);
	assert_non_null(strstr(out.data, "master-password = cache=******\n"));
	config_done(&c);
	assert_true(config_parse(&c, quoted, strlen(quoted), "f", &err));
	assert_int_equal(c.deployments[0].masters[0].password[0], '"');
	config_done(&c);
	buf_free(&err);
	buf_free(&out);
}

/* --- password files ----------------------------------------------------------------------- */

/* Asserts that a password file with these bytes makes AUTH send `want`. */
static void assert_password_sent(const char *bytes, size_t len, const char *want)
{
	char path[] = "typed-XXXXXX", host[] = "h", expect[128];
	int fd = mkstemp(path);
	struct options o = {.interval_ms = 1000};
	struct network n;
	struct endpoint node;
	struct buf err = BUF_INIT, out = BUF_INIT;

	assert_true(fd >= 0);
	assert_int_equal(write(fd, bytes, len), len);
	close(fd);
	assert_true(settings_add_target(&o.cli, host, &err));
	assert_true(settings_set(&o.cli, "pass-file", path, 0, &err));
	if (!network_build(&n, &o, NULL, &err))
		fail_msg("%s", buf_str(&err));
	endpoint_parse(&node, "h", 6379);
	assert_true(credentials_append_auth(n.profiles[0].credentials, &node, NULL, CREDENTIAL_DATA,
					    false, 0, &out));
	snprintf(expect, sizeof(expect), "*2\r\n$4\r\nAUTH\r\n$%zu\r\n%s\r\n", strlen(want), want);
	assert_string_equal(buf_str(&out), expect);
	network_free(&n);
	settings_done(&o.cli);
	buf_free(&out);
	buf_free(&err);
	unlink(path);
}

static void password_file_yields_its_first_line_in_any_encoding(void **state)
{
	/* In UTF-16, U+010A contains the byte 0x0a, which must not end the line. */
	static const char capital[] = "\xff\xfe\x0a\x01x\0\r\0\n\0";
	static const struct {
		const char *text, *want;
	} files[] = {
	    {"s3cret", "s3cret"},           {"s3cret\n", "s3cret"},
	    {"s3cret\r\n", "s3cret"},       {"s3cret\r", "s3cret"},
	    {"s3cret\rsecond\r", "s3cret"}, {"\xef\xbb\xbfs3cret\r\nsecond", "s3cret"},
	    {" s 3 \n", " s 3 "},           {"\"s#3\" ;\n", "\"s#3\" ;"},
	    {"caf\xe9\n", "caf\xe9"}, /* invalid UTF-8 is passed on unchanged */
	};
	char text[128];

	(void)state;
	for (size_t i = 0; i < sizeof(files) / sizeof(*files); i++)
		assert_password_sent(files[i].text, strlen(files[i].text), files[i].want);
	for (int big = 0; big < 2; big++)
		assert_password_sent(text, to_utf16("s3cret\r\nsecond\r\n", big, true, text),
				     "s3cret");
	assert_password_sent(capital, sizeof(capital) - 1, "\xc4\x8ax");
}

/* --- targets ------------------------------------------------------------------------------- */

static void uri_password_may_contain_reserved_characters(void **state)
{
	static const char *const passwords[] = {"a#b", "a/b",   "a?b",  "a@b",
						"a:b", "#/?@:", "a@b/0"};
	char uri[64];
	struct connection_string c;
	struct buf err = BUF_INIT;

	(void)state;
	for (size_t i = 0; i < sizeof(passwords) / sizeof(*passwords); i++) {
		snprintf(uri, sizeof(uri), "redis://me:%s@h:7/0", passwords[i]);
		if (!connection_string_parse(&c, uri, &err))
			fail_msg("%s", buf_str(&err));
		assert_string_equal(c.targets->password, passwords[i]);
		assert_string_equal(c.targets->addr.host, "h");
		assert_int_equal(c.targets->addr.port, 7);
		connection_string_done(&c);
	}
	assert_false(connection_string_parse(&c, "redis://:50%off@h", &err));
	assert_string_equal(buf_str(&err), "write a % in the password as %25");
	connection_string_done(&c);
	buf_free(&err);
}

static void assert_target_error(const char *before, const char *word, const char *why)
{
	struct settings s = {0};
	struct buf err = BUF_INIT;

	assert_true(!before || settings_add_target(&s, before, &err));
	assert_int_equal(settings_add_target(&s, word, &err), why == NULL);
	if (why && !strstr(buf_str(&err), why))
		fail_msg("%s: %s", word, buf_str(&err));
	settings_done(&s);
	buf_free(&err);
}

/* The resolver would expand each mistyped address to that of an unrelated host. */
static void mistyped_addresses_are_rejected_with_hint(void **state)
{
	static const char *const mistyped[] = {"10.1.2",     "10.1.2:6379",       "010.0.0.1",
					       "0x0a.1.2.3", "redis://:pw@26999", "26999:6379",
					       "3232235777"};
	static const char *const valid[] = {"10.0.0.1", "127.1:7000",   "0:6379", "0",
					    "1a",       "6379.example", "::1"};

	(void)state;
	assert_target_error("db1", "26999", "did you mean db1:26999?");
	assert_target_error("[::1]:26379", "26380", "did you mean [::1]:26380?");
	assert_target_error(NULL, "6379", "did you mean 127.0.0.1:6379?");
	for (size_t i = 0; i < sizeof(mistyped) / sizeof(*mistyped); i++)
		assert_target_error(NULL, mistyped[i], "four numbers");
	for (size_t i = 0; i < sizeof(valid) / sizeof(*valid); i++)
		assert_target_error(NULL, valid[i], NULL);
}

/* --- themes -------------------------------------------------------------------------------- */

static void themes_load_regardless_of_case_and_encoding(void **state)
{
	static const char text[] = "Critical = \"#FF0000\" Default BOLD # loud\r\n\xc2\xa0[16]\r\n"
				   "critical\xc2\xa0= Bright-Red\r\n";
	char wide[512], path[] = "./typed-XXXXXX";
	struct theme t;
	struct buf err = BUF_INIT;
	size_t len;
	int fd;

	(void)state;
	assert_true(theme_load(&t, "Light", &err));
	assert_string_equal(t.name, "light");
	assert_true(theme_load(&t, "DEFAULT", &err));
	for (int kind = 0; kind < 2; kind++) {
		fd = mkstemp(path);
		assert_true(fd >= 0);
		len = strlen(text);
		memcpy(wide, text, len);
		if (kind == 1)
			len = to_utf16(
			    "critical = #ff0000 default bold\r\n[16]\r\ncritical = bright-red\r\n",
			    false, true, wide);
		assert_int_equal(write(fd, wide, len), len);
		close(fd);
		if (!theme_load(&t, path, &err))
			fail_msg("%s", buf_str(&err));
		assert_int_equal(t.full[STYLE_CRITICAL].fg_rgb, 0xff0000);
		assert_int_equal(t.full[STYLE_CRITICAL].attrs, ATTR_BOLD);
		assert_int_equal(t.sixteen[STYLE_CRITICAL].fg, 9);
		unlink(path);
		strcpy(path + strlen(path) - 6, "XXXXXX");
	}
	buf_free(&err);
}

static void theme_in_utf16_without_a_mark_is_rejected(void **state)
{
	struct buf err = BUF_INIT;
	struct theme t;

	(void)state;
	for (int big = 0; big < 2; big++) {
		char text[128], path[] = "./typed-XXXXXX";
		size_t len = to_utf16("; mine\r\ntext = 77\r\n", big, false, text);
		int fd = mkstemp(path);

		assert_int_equal(write(fd, text, len), len);
		close(fd);
		bool is_loaded = theme_load(&t, path, &err);

		unlink(path);
		assert_false(is_loaded);
		assert_non_null(strstr(buf_str(&err), TEXTFILE_HAS_NUL));
		buf_reset(&err);
	}
	buf_free(&err);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(all_encodings_and_line_endings_give_same_settings),
	    cmocka_unit_test(case_quotes_and_comments_do_not_change_settings),
	    cmocka_unit_test(hashes_and_quotes_inside_values_are_preserved),
	    cmocka_unit_test(windows_1252_keeps_a_name_and_marks_a_label),
	    cmocka_unit_test(utf16_without_a_mark_is_rejected_with_the_cause),
	    cmocka_unit_test(per_master_credentials_are_parsed_and_masked),
	    cmocka_unit_test(password_file_yields_its_first_line_in_any_encoding),
	    cmocka_unit_test(uri_password_may_contain_reserved_characters),
	    cmocka_unit_test(mistyped_addresses_are_rejected_with_hint),
	    cmocka_unit_test(themes_load_regardless_of_case_and_encoding),
	    cmocka_unit_test(theme_in_utf16_without_a_mark_is_rejected),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
