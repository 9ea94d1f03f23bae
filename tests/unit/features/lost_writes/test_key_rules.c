/* Compares the keys that redoubt finds in commands with those that servers find. */
#include "config.h"

#include "features/lost_writes/command_words.h"
#include "tests/unit/helpers/kept_streams.h"

#define KEYS_MAX 16

/* Returns "known a b", "none" or "unknown". */
static struct buf keys_text(const struct key_rules *rules, const struct buffered_write *w)
{
	static const char *const names[] = {"known", "none", "unknown"};
	struct buf out = BUF_INIT;
	size_t keys[KEYS_MAX], count;

	buf_addstr(&out, names[key_rules_find(rules, w, keys, KEYS_MAX, &count)]);
	assert_true(count < w->argc && count <= KEYS_MAX);
	for (size_t i = 0; i < count; i++) {
		buf_addstr(&out, " ");
		buf_add(&out, w->argv[keys[i]].data, w->argv[keys[i]].len);
	}
	return out;
}

static void check_line(const struct key_rules *rules, const char *line, const char *expected)
{
	struct command_arg args[KEYS_MAX];
	struct buffered_write w = {.argv = args};
	char *copy = strdup(line), *rest = NULL;
	struct buf text;

	for (char *arg = strtok_r(copy, " ", &rest); arg; arg = strtok_r(NULL, " ", &rest))
		args[w.argc++] = arg_of(arg);
	text = keys_text(rules, &w);
	if (strcmp(text.data, expected) != 0)
		fail_msg("%s: %s, not %s", line, text.data, expected);
	buf_free(&text);
	free(copy);
}

/* --- comparison with COMMAND GETKEYS ---------------------------------------------------------- */

static bool is_among(const struct reply *keys, const struct command_arg *key)
{
	for (size_t i = 0; i < keys->element_count; i++)
		if (keys->elements[i]->len == key->len &&
		    memcmp(keys->elements[i]->str, key->data, key->len) == 0)
			return true;
	return false;
}

/* Compares the keys of one write with the reply to COMMAND GETKEYS. Two differences are expected:
 * GETKEYS ignores the keys that a SORT pattern reads, and COMMAND lists the channel of SPUBLISH as
 * a key. */
static void check_keys(const struct key_rules *rules, const struct buffered_write *w,
		       const struct reply *expected)
{
	size_t keys[KEYS_MAX], count;
	enum keys_known known = key_rules_find(rules, w, keys, KEYS_MAX, &count);
	struct buf text = BUF_INIT;

	stream_write_text(w, &text);
	if (strstr(text.data, "BY w_*"))
		assert_int_equal(known, KEYS_UNKNOWN);
	else if (arg_is(&w->argv[0], "SPUBLISH"))
		known = KEYS_NONE;
	else if ((known == KEYS_KNOWN) != (expected->type == REPLY_ARRAY) || known == KEYS_UNKNOWN)
		fail_msg("%s: %d", text.data, known);
	if (known == KEYS_KNOWN) {
		assert_int_equal(count, expected->element_count);
		for (size_t i = 0; i < count; i++)
			if (!is_among(expected, &w->argv[keys[i]]))
				fail_msg("%s: word %zu is no key", text.data, keys[i]);
	}
	buf_free(&text);
}

/* Converts a parsed RESP array to a buffered_write, even for a command such as MULTI. */
static struct buffered_write as_write(const struct reply *r, struct command_arg args[KEYS_MAX])
{
	assert_true(r->type == REPLY_ARRAY && r->element_count <= KEYS_MAX);
	for (size_t i = 0; i < r->element_count; i++)
		args[i] = (struct command_arg){r->elements[i]->str, r->elements[i]->len};
	return (struct buffered_write){.argc = r->element_count, .argv = args};
}

static void keys_match_command_getkeys_of_each_server(void **state)
{
	(void)state;
	for (size_t i = 0; i < STREAM_SERVERS; i++) {
		struct key_rules *rules = stream_rules(stream_servers[i]);
		struct buf stream = stream_load(stream_servers[i], "stream");
		struct buf keys = stream_load(stream_servers[i], "keys");
		struct reply_reader *commands = reader_new(), *replies = reader_new();
		const struct reply *command, *getkeys;
		struct command_arg args[KEYS_MAX];

		reader_feed(commands, stream.data, stream.len);
		reader_feed(replies, keys.data, keys.len);
		while (reader_next(commands, &command) == 1) {
			struct buffered_write w = as_write(command, args);

			assert_int_equal(reader_next(replies, &getkeys), 1);
			check_keys(rules, &w, getkeys);
		}
		assert_true(reader_is_empty(commands) && reader_is_empty(replies));
		reader_free(commands);
		reader_free(replies);
		buf_free(&stream);
		buf_free(&keys);
		key_rules_free(rules);
	}
}

/* --- rare commands and invalid replies -------------------------------------------------------- */

static void movable_keys_are_found_or_reported_unknown(void **state)
{
	struct key_rules *rules = stream_rules("valkey-9.1.2");

	(void)state;
	/* A script can change keys that it does not name. */
	check_line(rules, "EVAL script 2 a b c", "unknown");
	check_line(rules, "ZUNIONSTORE d 2 a b WEIGHTS 1 2", "known d a b");
	check_line(rules, "ZUNIONSTORE d 3 a b", "unknown");
	check_line(rules, "ZUNIONSTORE d -1 a b", "unknown");
	check_line(rules, "ZUNIONSTORE d", "unknown");
	check_line(rules, "MSETEX 2 a 1 b 2 EX 10", "known a b");
	check_line(rules, "MSETEX 2 a 1 b", "unknown");
	check_line(rules, "SORT a STORE b STORE c", "known a c");
	check_line(rules, "SORT a STORE", "known a");
	check_line(rules, "SORT a GET # GET x* STORE b", "unknown");
	check_line(rules, "GEORADIUS a 1 2 3 km STORE b STOREDIST c", "known a b c");
	check_line(rules, "ZMPOP 1 a MIN", "unknown");
	key_rules_free(rules);
}

static void subcommands_have_their_own_key_rules(void **state)
{
	struct key_rules *rules = stream_rules("7.0.15");

	(void)state;
	check_line(rules, "xgroup CREATE a g 0", "known a");
	check_line(rules, "XGROUP HELP", "none");
	check_line(rules, "XGROUP NEWER a", "unknown");
	check_line(rules, "XGROUP", "none");
	check_line(rules, "FUNCTION LOAD code", "none");
	check_line(rules, "FLUSHALL", "none");
	check_line(rules, "NEWER a", "unknown");
	check_line(rules, "SET", "unknown");
	key_rules_free(rules);
}

static void invalid_command_reply_is_rejected(void **state)
{
	static const char *const replies[] = {
	    "-NOPERM\r\n",
	    "*0\r\n",
	    "*1\r\n*-1\r\n",
	    "*1\r\n*2\r\n$3\r\nset\r\n:1\r\n",
	    "*1\r\n*6\r\n$3\r\nset\r\n:1\r\n*0\r\n:1\r\n:99999999999\r\n:1\r\n",
	    "*1\r\n*6\r\n$0\r\n\r\n:1\r\n*0\r\n:1\r\n:1\r\n:1\r\n",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(replies) / sizeof(replies[0]); i++) {
		struct reply_reader *reader = reader_new();
		const struct reply *reply = NULL;

		reader_feed(reader, replies[i], strlen(replies[i]));
		assert_int_equal(reader_next(reader, &reply), 1);
		assert_null(key_rules_new(reply));
		reader_free(reader);
	}
	key_rules_free(NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(keys_match_command_getkeys_of_each_server),
	    cmocka_unit_test(movable_keys_are_found_or_reported_unknown),
	    cmocka_unit_test(subcommands_have_their_own_key_rules),
	    cmocka_unit_test(invalid_command_reply_is_rejected),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
