/* What a recording is made of: line deltas, numbers, heads. */
#include "config.h"

#include "tests/unit/helpers/recorded.h"

#include "io/recording/recording.h"
#include "io/recording/recording_delta.h"
#include "io/recording/recording_entry.h"
#include "io/recording/reply_cache.h"

/* --- line deltas ------------------------------------------------------------------------------- */

/* Returns how many bytes the text takes in memory. */
static size_t assert_kept(const char *like, size_t like_len, const char *text, size_t len)
{
	struct buf pattern = BUF_INIT, reply = BUF_INIT, packed = BUF_INIT, back = BUF_INIT;
	size_t bytes;

	buf_add(&pattern, like, like_len);
	buf_add(&reply, text, len);
	reply_cache_pack(&pattern, &reply, &packed);
	reply_cache_unpack(&pattern, &packed, &back);
	assert_int_equal(back.len, len);
	assert_memory_equal(buf_str(&back), text, len);
	bytes = packed.len;
	buf_free(&pattern);
	buf_free(&reply);
	buf_free(&packed);
	buf_free(&back);
	return bytes;
}

static void kept_replies_are_without_their_names(void **state)
{
	static const char first[] = "connected_clients:7\r\nblocked_clients:0\r\nused_memory:1234\r\n";
	static const char other[] = "connected_clients:12\r\nblocked_clients:0\r\nused_memory:1299\r\n";

	(void)state;
	assert_in_range(assert_kept(first, strlen(first), other, strlen(other)), 1, 14);
}

static void a_reply_of_another_kind_gets_its_own_pattern(void **state)
{
	struct reply_patterns patterns = { .count = 0 };
	struct buf sentinel = BUF_INIT, master = BUF_INIT;
	const struct buf *first;

	(void)state;
	for (int i = 0; i < 100; i++) {
		buf_addf(&sentinel, "master%d:status=ok\r\n", i);
		buf_addf(&master, "counter_%d:0\r\n", i);
	}
	first = reply_patterns_choose(&patterns, &sentinel);
	assert_ptr_not_equal(reply_patterns_choose(&patterns, &master), first);
	assert_ptr_equal(reply_patterns_choose(&patterns, &sentinel), first);
	reply_patterns_clear(&patterns);
	buf_free(&sentinel);
	buf_free(&master);
}

static size_t assert_delta(const char *before, size_t before_len, const char *now, size_t now_len)
{
	struct buf delta = BUF_INIT, back = BUF_INIT;
	size_t len;

	assert_kept(before, before_len, now, now_len);
	line_delta_make(before, before_len, now, now_len, &delta);
	assert_true(line_delta_apply(before, before_len, delta.data, delta.len, now_len, &back));
	assert_int_equal(back.len, now_len);
	assert_memory_equal(buf_str(&back), now, now_len);
	if (now_len > 0) {
		buf_reset(&back);
		assert_false(
		    line_delta_apply(before, before_len, delta.data, delta.len, now_len - 1, &back));
	}
	for (size_t cut = 0; cut < delta.len; cut++) {
		buf_reset(&back);
		if (line_delta_apply(before, before_len, delta.data, cut, 1 << 20, &back))
			assert_true(back.len < now_len || cut == delta.len);
	}
	len = delta.len;
	buf_free(&delta);
	buf_free(&back);
	return len;
}

static void deltas(void **state)
{
	static const char *const texts[] = {
		"", "\n", "a", "a\n", "a:1\r\nb:2\r\nc:3\r\n", "a:1\r\nb:999\r\nc:3\r\n",
		"a:1\r\nb:1000\r\nc:3\r\n", "a:1\r\nc:3\r\n", "a:1\r\nb:2\r\nx\r\ny\r\nc:3\r\n",
		"t:0.099999\r\n", "t:0.100000\r\n", "t:1.000001\r\n", "n:007\r\n", "n:8\r\n",
		"n:0\r\n", "n:00\r\n", "n:-5\r\n", "n:-17\r\n", "n:999999999999999999\r\n",
		"n:1000000000000000000\r\n", "n:99999999999999999999999\r\n", "a1b22c333", "a2b1c10",
		"no newline", "no newlinf", "12", "13", "1\n2\n3\n4\n5\n", "5\n4\n3\n2\n1\n",
	};
	const size_t count = sizeof(texts) / sizeof(texts[0]);

	(void)state;
	for (size_t i = 0; i < count; i++)
		for (size_t k = 0; k < count; k++)
			assert_delta(texts[i], strlen(texts[i]), texts[k], strlen(texts[k]));
	/* Other numbers in the same lines cost little more than the numbers. */
	assert_true(assert_delta("a:1\r\nb:25\r\nc:3\r\n", 15, "a:1\r\nb:26\r\nc:3\r\n", 15) <= 4);
}

/* Lines that are changed, doubled, moved and lost at random. */
static void deltas_of_noise(void **state)
{
	unsigned seed = 7;

	(void)state;
	for (int round = 0; round < 60; round++) {
		struct buf a = BUF_INIT, b = BUF_INIT;

		for (int line = 0; line < 60; line++) {
			char text[80];
			int kind;

			seed = seed * 1103515245u + 12345u;
			kind = (int)(seed >> 16 & 15);
			snprintf(text, sizeof(text), "field%d:%u,x=%u.%03u\r\n", line, seed >> 10 & 1023,
				 seed >> 5 & 15, seed >> 7 & 511);
			if (kind != 1)
				buf_addstr(&a, text);
			if (kind == 2)
				snprintf(text, sizeof(text), "field%d:%u,x=%u.%03u\r\n", line, seed >> 3 & 4095,
					 seed >> 15 & 31, seed >> 17 & 511);
			if (kind == 3)
				snprintf(text, sizeof(text), "other %u\n", seed);
			if (kind != 4)
				buf_addstr(&b, text);
			if (kind == 5)
				buf_addstr(&b, text);
		}
		assert_delta(buf_str(&a), a.len, buf_str(&b), b.len);
		buf_free(&a);
		buf_free(&b);
	}
}

/* --- heads and numbers -------------------------------------------------------------------------- */

static void numbers(void **state)
{
	static const int64_t values[] = { 0, 1, -1, 63, 64, -64, -65, 300, INT64_MAX, INT64_MIN };
	struct buf out = BUF_INIT;
	const char *at, *end;
	int64_t value;

	(void)state;
	for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++)
		varint_put_signed(&out, values[i]);
	at = out.data;
	end = at + out.len;
	for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
		assert_true(varint_get_signed(&at, end, &value));
		assert_int_equal(value, values[i]);
	}
	assert_false(varint_get_signed(&at, end, &value));
	at = "\xff\xff\xff\xff\xff\xff\xff\xff\xff\x02";
	assert_false(varint_get_signed(&at, at + 10, &value));
	buf_free(&out);
}

static void heads(void **state)
{
	const struct chunk_head h = { .type = CHUNK_ENTRIES, .new_stream = true, .bytes = 77,
				      .raw_bytes = 99, .first_ms = T0, .span_ms = 900,
				      .wall_ms = WALL, .check = 0x0123456789abcdefu };
	struct chunk_head back;
	struct buf out = BUF_INIT;
	uint32_t format;

	(void)state;
	chunk_head_put(&h, &out);
	assert_int_equal(out.len, CHUNK_HEAD_BYTES);
	assert_true(chunk_head_get(&back, out.data));
	assert_memory_equal(&back.check, &h.check, 8);
	assert_true(back.new_stream && !back.difference && back.bytes == 77 && back.raw_bytes == 99 &&
		    back.first_ms == T0 && back.span_ms == 900 && back.wall_ms == WALL);
	for (size_t bit = 0; bit < 8 * CHUNK_HEAD_BYTES; bit++) {
		out.data[bit / 8] = (char)(out.data[bit / 8] ^ 1 << bit % 8);
		assert_false(chunk_head_get(&back, out.data));
		out.data[bit / 8] = (char)(out.data[bit / 8] ^ 1 << bit % 8);
	}
	buf_reset(&out);
	recording_put_head(&out);
	for (size_t len = 0; len <= out.len; len++)
		assert_int_equal(recording_judge_head(out.data, len, &format),
				 len < out.len ? RECORDING_SHORT : RECORDING_GOOD);
	out.data[16]++;
	assert_int_equal(recording_judge_head(out.data, out.len, &format), RECORDING_LATER);
	assert_int_equal(format, RECORDING_FORMAT + 1);
	assert_int_equal(recording_judge_head("#!/bin/sh\necho hello; exit", 20, &format),
			 RECORDING_FOREIGN);
	buf_free(&out);
}

/* One of each format there ever was stays among the golden recordings, and opens whole. */
static void samples(void **state)
{
	static const char *const names[] = {"sentinel-crash.rec", "migration.rec", "kept.rec", "endpoint.rec", "operator.rec",
					    "outage.rec", "discarded.rec", "limited.rec", "retired.rec", "hosts/named.rec", "stray.rec",
					    "unread.rec", "hosts/alias.rec"};
	const char *srcdir = getenv("REDOUBT_SRCDIR");

	(void)state;
	for (size_t i = 0; i < RECORDING_FORMAT; i++) {
		char path[600];
		struct buf err = BUF_INIT, bytes;
		struct player *p;
		uint32_t format;

		snprintf(path, sizeof(path), "%s/tests/golden/%s", srcdir ? srcdir : ".", names[i]);
		bytes = file_bytes(path);
		assert_int_equal(recording_judge_head(bytes.data, RECORDING_HEAD_BYTES, &format),
				 RECORDING_GOOD);
		assert_int_equal(format, i + 1);
		p = player_open(path, &err);
		assert_non_null(p);
		assert_string_equal(player_damage(p), "");
		assert_true(player_mark_count(p) > 0);
		player_free(p);
		buf_free(&bytes);
		buf_free(&err);
	}
	assert_int_equal(RECORDING_FORMAT, sizeof(names) / sizeof(names[0]));
}

/* --- entries ------------------------------------------------------------------------------------ */

static enum link_cause read_back(enum link_cause cause, const char *text)
{
	const struct link_facts link = { .state = LINK_FAILED, .cause = cause };
	const struct observation o = { .question = ASK_LINK, .node_id = 1, .recv_ms = T0,
				       .wall_ms = WALL, .rtt_us = -1, .text = text, .u.link = &link };
	struct entry_writer *out = entry_writer_new();
	struct entry_reader *in = entry_reader_new();
	struct buf bytes = BUF_INIT;
	const char *at;
	struct entry e;

	assert_true(entry_put_observation(out, &o, NULL, &bytes));
	at = bytes.data;
	assert_true(entry_get(in, &at, bytes.data + bytes.len, &e));
	cause = e.obs.u.link->cause;
	buf_free(&bytes);
	entry_writer_free(out);
	entry_reader_free(in);
	return cause;
}

/* Only where there is none the words are read. */
static void causes_of_links(void **state)
{
	(void)state;
	assert_int_equal(read_back(LINK_CAUSE_OTHER, "certificate refused"), LINK_CAUSE_OTHER);
	assert_int_equal(read_back(LINK_CAUSE_REFUSED, "nobody there"), LINK_CAUSE_REFUSED);
	assert_int_equal(read_back(LINK_CAUSE_DESCRIPTORS, "no room"), LINK_CAUSE_DESCRIPTORS);
	assert_int_equal(read_back(LINK_CAUSE_NONE, "Connection refused"), LINK_CAUSE_REFUSED);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(deltas),
		cmocka_unit_test(deltas_of_noise),
		cmocka_unit_test(kept_replies_are_without_their_names),
		cmocka_unit_test(a_reply_of_another_kind_gets_its_own_pattern),
		cmocka_unit_test(numbers),
		cmocka_unit_test(heads), cmocka_unit_test(samples),
		cmocka_unit_test(causes_of_links),
	};

	return cmocka_run_group_tests(tests, recorded_make_folder, recorded_remove_folder);
}
