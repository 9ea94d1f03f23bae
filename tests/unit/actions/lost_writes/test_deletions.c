/* Tests the evidence about deletions that found nothing, and what a write may add. */
#include "config.h"

#include "actions/lost_writes/additions.h"
#include "actions/lost_writes/command_words.h"
#include "actions/lost_writes/key_changes.h"
#include "base/mem.h"
#include "tests/unit/helpers/stream_rules.h"

/* `counters` is a list such as "del:calls=2 expired_keys:1". */
static struct call_sample sample_of(const char *counters)
{
	struct buf text = BUF_INIT;
	char *copy = mem_strdup(counters);
	struct call_sample sample;

	buf_addstr(&text, "role:master\r\nmaster_repl_offset:7\r\n# Commandstats\r\n");
	for (char *rest = copy, *word; (word = strsep(&rest, " "));)
		buf_addf(&text, "%s%s\r\n", strstr(word, ":calls=") ? "cmdstat_" : "", word);
	assert_true(call_sample_parse(&sample, text.data, text.len));
	buf_free(&text);
	free(copy);
	return sample;
}

/* Counts the deletions in `lines`, although the stream has gone on with others. */
static struct stream_deletions deletions_in(const char *lines)
{
	struct key_changes *c = key_changes_new(rules, "marker:");
	struct stream_deletions found = {0};
	struct buf bytes = BUF_INIT;
	size_t len;

	stream_add(&bytes, lines ? lines : "PING");
	len = bytes.len;
	stream_add(&bytes, "DEL later|HDEL later f|LPOP later");
	assert_true(key_changes_feed(c, bytes.data, bytes.len));
	assert_true(deletion_tally_until(key_changes_deletions(c), (int64_t)len, &found));
	buf_free(&bytes);
	key_changes_free(c);
	return found;
}

struct trial {
	unsigned expected;
	const char *now, *after, *baseline, *before, *own;
};

static unsigned judge(const struct trial *t)
{
	struct call_sample now = sample_of(t->now), own = sample_of(t->own ? t->own : "");
	struct call_sample baseline = sample_of(t->baseline ? t->baseline : "");
	struct stream_deletions before = deletions_in(t->before), after = deletions_in(t->after);
	struct call_counts *used[] = {&now.counts,   &own.counts, &baseline.counts, &before.all,
				      &before.given, &after.all,  &after.given};
	struct deletion_doubt doubt = deletions_judge(&(struct deletion_evidence){
	    rules, &now, t->baseline ? &baseline : NULL, &before.all, &after, &own.counts});

	for (size_t i = 0; i < sizeof(used) / sizeof(used[0]); i++)
		call_counts_done(used[i]);
	return doubt.kinds;
}

#define GIVE_BACK(writes) "MULTI|SET marker: 1|DEL marker:|" writes "|EXEC"

static void calls_must_match_the_stream(void **state)
{
	static const struct trial trials[] = {
	    {0, .now = "set:calls=9 get:calls=9"},
	    {ITEM_KEY, .now = "del:calls=1"},
	    {0, "del:calls=1 getdel:calls=1", .after = "DEL a|DEL b"},
	    {ITEM_KEY, "unlink:calls=2", .after = "UNLINK a b"},
	    {ITEM_KEY, .now = "expire:calls=1"},
	    {0, "expire:calls=2", .after = "PEXPIREAT a 5|DEL b"},
	    {ITEM_KEY, .now = "rename:calls=1"},
	    {ITEM_KEY, .now = "flushdb:calls=1"},
	    {ITEM_HASH_FIELD | ITEM_SORTED_MEMBER, .now = "hdel:calls=1 zremrangebyscore:calls=1"},
	    {0, "blpop:calls=1", .after = "LPOP a"},
	    {ITEM_LIST_ELEMENT, "blpop:calls=1 lrem:calls=1", .after = "LPOP a"},
	    {ITEM_STREAM_ENTRY, .now = "xdel:calls=1"},
	    {ITEM_KEY | ITEM_MODULE_PART, .now = "MY.DEL:calls=1"},
	    {ITEM_KEY, "del:calls=1", .after = "RENAMED-DEL a"},
	    /* Other commands that the stream shows as deletions. */
	    {0, "expired_keys:2", .after = "DEL a|DEL b"},
	    {0, "del:calls=1 expired_keys:1", .after = "DEL a|DEL b"},
	    {ITEM_KEY, "del:calls=1 expired_keys:1", .after = "DEL a"},
	    {ITEM_KEY, "del:calls=1 evicted_keys:1", .after = "DEL a"},
	    {ITEM_HASH_FIELD, "hdel:calls=1 expired_subkeys:1", .after = "HDEL a f"},
	    {ITEM_SET_MEMBER, "srem:calls=1 spop:calls=1", .after = "SREM a 1|SREM a 2"},
	    {ITEM_KEY | ITEM_SET_MEMBER, "del:calls=1 spop:calls=1", .after = "DEL a"},
	    /* Replicated deletions. */
	    {0, "del:calls=5", .baseline = "del:calls=5"},
	    {0, "del:calls=6", .baseline = "del:calls=5", .before = "DEL a"},
	    {ITEM_KEY, "del:calls=7", .baseline = "del:calls=5", .before = "DEL a"},
	    {ITEM_KEY, "del:calls=1", .before = "DEL a"},
	    {ITEM_KEY, "del:calls=5 run_id:0123456789012345678901234567890123456789",
	     .baseline = "del:calls=5"},
	    /* Resets. */
	    {ITEM_ANY, .now = "config|resetstat:calls=1"},
	    {ITEM_ANY, "config|resetstat:calls=1", .baseline = ""},
	    {0, "config|resetstat:calls=1", .baseline = "config|resetstat:calls=1"},
	    {ITEM_ANY, "info:calls=2", .baseline = "info:calls=3"},
	    {ITEM_ANY, .now = "config:calls=1"},
	    {0, .now = "config:calls=1 slaveof:calls=1,failed_calls=0"},
	    {ITEM_ANY, .now = "config:calls=1 slaveof:calls=1,failed_calls=1"},
	    /* Give-backs. */
	    {0, "del:calls=2", .after = GIVE_BACK("DEL a")},
	    {0, "del:calls=2", .after = GIVE_BACK("SET a 1"), .own = "del:calls=1"},
	    {0, "del:calls=1 expired_keys:1", GIVE_BACK("SET a 1"), .own = "expired_keys:1"},
	    {ITEM_KEY, "del:calls=3", .after = GIVE_BACK("DEL a"), .own = "del:calls=1"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(trials) / sizeof(trials[0]); i++)
		if (judge(&trials[i]) != trials[i].expected)
			fail_msg("trial %zu (%s): %u", i, trials[i].now, judge(&trials[i]));
}

static void a_sample_needs_valid_commandstats(void **state)
{
	static const char *const texts[] = {
	    "", "master_repl_offset:7\r\n", "role:master\r\n# Commandstats\r\n",
	    "master_repl_offset:7\r\n# Commandstats\r\ncmdstat_del:calls=many\r\n"};
	struct call_sample sample;

	(void)state;
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		assert_false(call_sample_parse(&sample, texts[i], strlen(texts[i])));
		call_counts_done(&sample.counts);
	}
}

static void the_tally_admits_what_it_has_forgotten(void **state)
{
	const struct buffered_write del = {.argc = 2,
					   .argv = (struct command_arg[]){{"DEL", 3}, {"a", 1}}};
	struct deletion_tally *t = deletion_tally_new(rules);
	struct stream_deletions found = {0};

	(void)state;
	for (int64_t position = 1; position <= 100000; position++)
		deletion_tally_add(t, &del, position, false);
	assert_false(deletion_tally_until(t, 10, &found));
	assert_true(deletion_tally_until(t, 90000, &found));
	assert_int_equal(call_counts_of(&found.all, "del"), 90000);
	call_counts_done(&found.all);
	call_counts_done(&found.given);
	deletion_tally_free(t);
}

static void expect_additions(const char *line, unsigned kinds, const char *members)
{
	struct command_arg argv[10];
	struct buffered_write w = {.argv = argv};
	struct buf named = BUF_INIT;
	char *copy = mem_strdup(line);
	struct additions a;

	for (char *rest = copy; rest;)
		argv[w.argc++] = arg_of(strsep(&rest, " "));
	a = additions_of(rules, &w);
	for (size_t i = 0; i < a.count; i++)
		buf_addstr(&named, argv[a.first + i * a.step].data);
	assert_int_equal(a.kinds, kinds);
	assert_string_equal(buf_str(&named), members);
	buf_free(&named);
	free(copy);
}

static void writes_name_the_members_that_they_may_add(void **state)
{
	(void)state;
	expect_additions("SET k v", 0, "");
	expect_additions("HDEL k a", 0, "");
	expect_additions("HSET k a 1 b 2", ITEM_HASH_FIELD, "ab");
	expect_additions("sadd k nx b", ITEM_SET_MEMBER, "nxb");
	expect_additions("ZADD k GT CH 1 a 2 b", ITEM_SORTED_MEMBER, "ab");
	expect_additions("GEOADD k NX 1 2 a", ITEM_SORTED_MEMBER, "a");
	expect_additions("RPUSH k a", ITEM_LIST_ELEMENT, "");
	expect_additions("RENAME k l", ITEM_ANY & ~ITEM_KEY, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(calls_must_match_the_stream),
	    cmocka_unit_test(a_sample_needs_valid_commandstats),
	    cmocka_unit_test(the_tally_admits_what_it_has_forgotten),
	    cmocka_unit_test(writes_name_the_members_that_they_may_add),
	};

	return cmocka_run_group_tests(tests, load_rules, free_rules);
}
