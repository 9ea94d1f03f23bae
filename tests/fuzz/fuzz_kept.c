/* Fuzzes lost writes: buffers a replication stream at once and in chunks, plans a give-back against
 * the stream's first half, and exports it. */
#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "fuzz.h"
#include "features/lost_writes/export.h"

#define BUFFER_BYTES ((size_t)1 << 20)

/* [name, arity, [flag...], first, last, step] */
#define RULE(name_len, name, flags, first, last, step)                                             \
	"*6\r\n$" #name_len "\r\n" name "\r\n:-1\r\n" flags ":" #first "\r\n:" #last "\r\n:" #step \
	"\r\n"

#define PLAIN "*0\r\n"

static const char *const commands[] = {
    "*15\r\n",
    RULE(3, "set", PLAIN, 1, 1, 1),
    RULE(4, "mset", PLAIN, 1, -1, 2),
    RULE(3, "del", PLAIN, 1, -1, 1),
    RULE(4, "move", PLAIN, 1, 1, 1),
    RULE(4, "copy", PLAIN, 1, 2, 1),
    RULE(6, "rename", PLAIN, 1, 2, 1),
    RULE(7, "restore", PLAIN, 1, 1, 1),
    RULE(9, "pexpireat", PLAIN, 1, 1, 1),
    RULE(6, "hsetex", PLAIN, 1, 1, 1),
    RULE(7, "hincrby", PLAIN, 1, 1, 1),
    RULE(10, "hpexpireat", PLAIN, 1, 1, 1),
    RULE(4, "xadd", PLAIN, 1, 1, 1),
    RULE(7, "flushdb", PLAIN, 0, 0, 0),
    RULE(6, "swapdb", PLAIN, 0, 0, 0),
    RULE(4, "sort", "*1\r\n+movablekeys\r\n", 1, 1, 1),
};

static struct key_rules *make_rules(void)
{
	struct reply_reader *reader = reader_new();
	const struct reply *reply = NULL;
	struct key_rules *rules;

	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++)
		reader_feed(reader, commands[i], strlen(commands[i]));
	FUZZ_ASSERT(reader_next(reader, &reply) == 1);
	rules = key_rules_new(reply);
	FUZZ_ASSERT(rules != NULL);
	reader_free(reader);
	return rules;
}

/* Feeds the data in chunks of random size, or all at once if seed is 0. */
static struct write_buffer *buffer_stream(const uint8_t *data, size_t size, unsigned seed)
{
	struct write_buffer *buffer = write_buffer_new(BUFFER_BYTES);
	bool more = true;

	FUZZ_ASSERT(buffer != NULL);
	for (size_t at = 0, len; at < size && more; at += len) {
		char *chunk;

		seed = seed * 1103515245 + 12345 * (seed != 0);
		len = seed ? 1 + (seed >> 16) % 23 : size;
		len = len < size - at ? len : size - at;
		chunk = fuzz_copy(data + at, len);
		more = write_buffer_feed(buffer, chunk, len, 1700000000000);
		free(chunk);
	}
	FUZZ_ASSERT(more == (write_buffer_error(buffer)[0] == '\0'));
	FUZZ_ASSERT(write_buffer_bytes(buffer) <= BUFFER_BYTES);
	return buffer;
}

static void check_same(const struct write_buffer *one, const struct write_buffer *other)
{
	struct buffered_write w, v;

	FUZZ_ASSERT(write_buffer_count(one) == write_buffer_count(other));
	for (size_t i = 0; write_buffer_at(one, i, &w) && write_buffer_at(other, i, &v); i++) {
		FUZZ_ASSERT(w.argc > 0 && w.argc == v.argc && w.db == v.db);
		FUZZ_ASSERT(!w.transaction == !v.transaction);
	}
}

static void check_same_bytes(const struct write_buffer *one, const struct write_buffer *other)
{
	struct command_arg a, b, last;
	struct buffered_write w;

	for (size_t i = 0; write_buffer_at(one, i, &w); i++) {
		FUZZ_ASSERT(write_buffer_wire_at(one, i, &a) && write_buffer_wire_at(other, i, &b));
		FUZZ_ASSERT(a.len == b.len && memcmp(a.data, b.data, a.len) == 0);
		last = w.argv[w.argc - 1];
		FUZZ_ASSERT(last.data + last.len + 2 == a.data + a.len);
	}
}

static bool put(const char *data, size_t len, void *owner)
{
	buf_add(owner, data, len);
	return true;
}

/* The export of PLAN_GIVE must be a valid command stream that starts in a known database. */
static void check_export(const struct plan *p, enum plan_action action, uint8_t choice)
{
	const struct rewrite_target target = {
	    .has_pxat = choice & 1, .has_xx = choice & 2, .has_expiring_fields = choice & 4};
	struct buf bytes = BUF_INIT;
	struct exporter exporter = {.put = put, .owner = &bytes};
	struct buffered_write w;
	struct write_buffer *again;

	for (size_t i = 0; i < p->group_count; i++) {
		struct rewrite *r = rewrite_new(p, &p->groups[i], &target);

		rewrite_start(r);
		if (p->groups[i].action == action)
			export_group(&exporter, p, &p->groups[i], r);
		rewrite_free(r);
	}
	again = buffer_stream((const uint8_t *)buf_str(&bytes), bytes.len, 0);
	if (action == PLAN_GIVE) {
		FUZZ_ASSERT(strcmp(write_buffer_error(again), "no stream of commands") != 0);
		FUZZ_ASSERT(!write_buffer_at(again, 0, &w) || w.db != STREAM_DB_UNKNOWN);
	}
	write_buffer_free(again);
	export_done(&exporter);
	buf_free(&bytes);
}

static void check_plan(const struct write_buffer *old, const uint8_t *newer, size_t len,
		       uint8_t choice)
{
	struct key_rules *rules = make_rules();
	struct key_changes *changes = key_changes_new(rules, "m");
	struct plan *p = plan_new(old, rules, &(struct plan_options){0});
	bool is_current = key_changes_feed(changes, (const char *)newer, len);
	size_t writes = 0;

	for (size_t i = 0; i < p->group_count; i++)
		plan_check(p, &p->groups[i], changes, is_current, 1000);
	plan_summarize(p);
	for (int action = 0; action < PLAN_ACTIONS; action++)
		writes += p->totals.writes[action];
	FUZZ_ASSERT(writes == write_buffer_count(old));
	FUZZ_ASSERT(!p->totals.writes[PLAN_LEAVE] == !p->totals.keys[PLAN_LEAVE]);
	check_export(p, PLAN_GIVE, choice);
	check_export(p, PLAN_LEAVE, choice);
	plan_free(p);
	key_changes_free(changes);
	key_rules_free(rules);
}

void fuzz_kept(const uint8_t *data, size_t size)
{
	struct write_buffer *whole, *chunked;

	if (size < 1)
		return;
	whole = buffer_stream(data + 1, size - 1, 0);
	chunked = buffer_stream(data + 1, size - 1, data[0] + 1u);
	FUZZ_ASSERT(strcmp(write_buffer_error(whole), write_buffer_error(chunked)) == 0);
	check_same(whole, chunked);
	check_same_bytes(whole, chunked);
	check_plan(whole, data + 1, (size - 1) / 2, data[0]);
	write_buffer_free(whole);
	write_buffer_free(chunked);
}
